/* Carries out a command on storage, which no plan would: it applies manifests, and answers with
 * their bodies. */

#include "base/message-ids.h"
#include "records.h"

typedef struct Running {
        WorkJob job;
        NodeRecords *records;
        StorageCommand command;
        MrManifests *chosen;
        MrAction *actions;
} Running;

static void running_free(WorkJob *job) {
        Running *running = LIST_ITEM(Running, job, job);
        _cleanup_error_ MrError err = {};

        if (running->command.done)
                running->command.done(
                        running->command.userdata,
                        mr_fail(&err, MR_TRANSIENT, NULL, "the daemon stops; try again"), &err,
                        NULL);
        workqueue_end_job(running->records->queue, job);
        mr_manifests_free(running->chosen);
        free(running->actions);
        free(running);
}

static void on_applied(void *userdata, int r, const MrError *err, MrResults results) {
        Running *running = userdata;
        _cleanup_(mr_tree_freep) MrTree *answer = mr_tree_new_map();
        size_t n = r < 0 ? results.n_done : mr_manifests_size(running->chosen);
        MrAnswered done = TAKE(running->command.done);

        for (size_t i = 0; i < n; i++) {
                const MrManifest *one = mr_manifests_at(running->chosen, i);
                const LogScope scope = {.ns = one->ns, .station = "apply"};
                log_notice(&scope, MSG_PART_APPLIED, "The claim %s %s.", one->name,
                           running->command.outcome);
                mr_tree_append(mr_tree_need_list(answer, "items"), mr_tree_copy(one->body));
        }
        mr_tree_set_string(answer, "warning", running->command.warning);
        records_observe_again(running->records, "a command has changed the storage");
        done(running->command.userdata, r, err, r < 0 ? NULL : answer);
        running_free(&running->job);
}

int records_check_idle(const NodeRecords *records, MrError *err) {
        if (workqueue_jobs(records->queue)->n > 0 || observer_is_wanted(records->observer))
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "other steps are running; try again in a moment");
        return 0;
}

int records_run(NodeRecords *records, StorageCommand command, MrManifests *take_chosen,
                MrError *err) {
        size_t n = mr_manifests_size(take_chosen);
        Running *running = mr_new(Running, 1);

        *running = (Running){
                .job = {.key = command.name, .is_of_platform = true, .cancel = running_free},
                .records = records,
                .command = command,
                .chosen = take_chosen,
                .actions = mr_new(MrAction, n),
        };
        for (size_t i = 0; i < n; i++) {
                const MrManifest *one = mr_manifests_at(take_chosen, i);
                running->actions[i] =
                        (MrAction){command.verb, one, one->ns, .machine = one->machine};
        }
        workqueue_begin_job(records->queue, &running->job);
        int r = records->args->platform->platform->apply(observer_platform(records->observer),
                                                         running->actions, n, on_applied, running,
                                                         err);
        if (r < 0) {
                running->command.done = NULL;
                running_free(&running->job);
        }
        return r;
}
