/* millctl rebalance: makes, shows, approves and stops the KafkaRebalance CLUSTER-rebalance. */

#include <errno.h>
#include <inttypes.h>

#include "base/clock.h"
#include "ctl/follower.h"
#include "ctl/obstacles.h"
#include "ctl/table.h"
#include "internal/certificates.h"
#include "kafka/trees.h"
#include "sdk/alloc.h"
#include "sdk/labels.h"
#include "sdk/procedure.h"
#include "sdk/str.h"

#define ACTION "strimzi.io/rebalance"
#define TAKEN_USEC 3000000U

typedef struct Command {
        Ctl *ctl;
        const char *cluster, *action;
        Follower kafka;
        Follower task; /* without a tree if it does not exist */
        uint64_t started;
} Command;

static void command_done(Command *command) {
        follower_done(&command->kafka);
        follower_done(&command->task);
}

static const char *text_at(const Command *command, const char *path) {
        return follower_text(&command->task, path);
}

static bool is_in(const Command *command, const char *state) {
        return mr_streq(text_at(command, "status.state"), state);
}

static int open_command(Command *command, MrError *err) {
        Ctl *ctl = command->ctl;
        const MrKind *kafka = NULL, *kind = NULL;

        int r = ctl_kind(ctl, "Kafka", &kafka, err);
        if (r >= 0)
                r = ctl_kind(ctl, "KafkaRebalance", &kind, err);
        if (r < 0)
                return r;
        command->kafka = follower_make(ctl, kafka, command->cluster, ctl->errors);
        r = follower_read(&command->kafka, err);
        if (r < 0)
                return r;
        _cleanup_free_ char *name = mr_strf("%s-rebalance", command->cluster);
        command->task = follower_make(ctl, kind, name, ctl->errors);
        r = follower_read(&command->task, err);
        if (r == -ENOENT) {
                mr_error_done(err);
                return 0;
        }
        if (r >= 0 &&
            !mr_streq(text_at(command, "metadata.labels[\"" MR_CREATOR_LABEL "\"]"), "millctl"))
                return mr_fail(err, MR_INVALID, NULL,
                               "this command did not make the KafkaRebalance %s; use its "
                               "annotation " ACTION ", or delete it",
                               command->task.name);
        return r;
}

/* A merge patch for the spec, or NULL for wrong arguments. */
static MrTree *spec_of(const char *mode, const Options *options) {
        _cleanup_(mr_tree_freep) MrTree *spec = mr_tree_new_map();
        bool has_ids = options->n_arguments > 2, is_of_disks = mr_streq(mode, "disks");

        if (!mr_matches(mode, has_ids ? "add-brokers|remove-brokers" : "full|disks|leaders"))
                return NULL;
        mr_tree_set_string(spec, "mode", has_ids ? mode : "full");
        mr_tree_set(spec, "rebalanceDisk", is_of_disks ? mr_tree_new_bool(true) : NULL);
        mr_tree_set(spec, "goals",
                    mr_streq(mode, "leaders") ? mr_json_parse("[\"PreferredLeaderElectionGoal\"]")
                                              : NULL);
        MrTree *ids = mr_tree_set(spec, "brokers", has_ids ? mr_tree_new_list() : NULL);
        for (size_t i = 2; i < options->n_arguments; i++) {
                int64_t id;
                if (mr_parse_int(options->arguments[i], &id) < 0)
                        return NULL;
                mr_tree_append(ids, mr_tree_new_int(id));
        }
        return TAKE(spec);
}

static int create(const Command *command, const MrTree *spec, MrError *err) {
        const MrKind *kind = command->task.kind;
        _cleanup_free_ char *target = api_target(kind, api_namespace(command->ctl), NULL),
                            *version = mr_strf("%s/%s", kind->group, kind->versions[0]);
        _cleanup_(mr_tree_freep) MrTree *object = mr_tree_new_map();
        MrTree *metadata = mr_tree_need_map(object, "metadata"),
               *labels = mr_tree_need_map(metadata, "labels");
        _cleanup_reply_ ApiReply reply = {};

        mr_tree_set_string(object, "apiVersion", version);
        mr_tree_set_string(object, "kind", kind->name);
        mr_tree_set_string(metadata, "name", command->task.name);
        mr_tree_set_string(labels, kind->owner_label, command->cluster);
        mr_tree_set_string(labels, MR_CREATOR_LABEL, "millctl");
        mr_tree_set(object, "spec", mr_tree_merge_patch(mr_tree_new_map(), spec));
        return api_call(command->ctl, "POST", target, "application/json", object, &reply, err);
}

static bool awaits_finish(const Command *command) {
        _cleanup_free_ char *target =
                api_own_target(api_namespace(command->ctl), command->kafka.kind->plural,
                               command->cluster, "describe");
        _cleanup_(mr_tree_freep) MrTree *description = NULL;

        if (!follower_text(&command->kafka, "status.procedure.kind") ||
            api_get(command->ctl, target, &description, NULL) < 0)
                return false;
        MR_TREE_EACH_IN (procedure, description, "procedures")
                if (mr_tree_get_bool(procedure, "needsFinish", false) &&
                    !mr_tree_get_bool(procedure, "isFinishAsked", false) &&
                    mr_tree_has_string(mr_tree_get(procedure, "holdsUp"), "moves of replicas"))
                        return true;
        return false;
}

/* A pause of the procedures holds only the moves, and not a proposal. */
static const char *find_obstacle(const Command *command) {
        const Follower *kafka = &command->kafka;
        bool is_paused = mr_streq(follower_annotation(kafka, MR_PROCEDURE_ANNOTATION), "pause");

        if (mr_streq(command->action, "stop"))
                return NULL;
        if (awaits_finish(command))
                return "no replica moves until you finish or undo the cluster's procedure; "
                       "see 'millctl procedure status'";
        if (is_paused && !mr_streq(command->action, "approve"))
                return obstacle_of_pause(kafka->tree);
        return obstacle_of_pause(kafka->tree) ?: obstacle_of_request(kafka->tree);
}

/* With a spec, it asks for a proposal. */
static int ask(Command *command, const char *action, const MrTree *spec, MrError *err) {
        bool runs = is_in(command, "Rebalancing"), is_pending = is_in(command, "PendingProposal");
        const char *obstacle = find_obstacle(command);

        if (obstacle)
                return mr_fail(err, MR_INVALID, NULL, "%s: %s", command->cluster, obstacle);
        if (spec && !command->task.tree)
                return create(command, spec, err);
        if (spec && runs)
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "a rebalance is running; wait for it, or run 'millctl rebalance %s stop'",
                        command->cluster);
        if (mr_streq(action, "approve") && runs)
                return 0;
        if (mr_streq(action, "approve") && is_pending)
                return mr_fail(err, MR_INVALID, NULL,
                               "the proposal is not ready yet; see why with 'millctl describe "
                               "kafkarebalance %s', and approve it when it is",
                               command->task.name);
        if (!spec && !runs && !is_pending && !is_in(command, "ProposalReady"))
                return mr_fail(err, MR_INVALID, NULL,
                               "there is no proposal to %s; make one with 'millctl rebalance %s'",
                               action, command->cluster);
        MrTree *patch = patch_annotate(NULL, ACTION, spec ? "refresh" : action);
        if (spec)
                mr_tree_set(patch, "spec", mr_tree_copy(spec));
        return follower_patch(&command->task, patch, err);
}

/* It ends when the daemon has nothing more to do. */
static int judge(Follower *task, void *userdata, MrError *err) {
        Command *command = userdata;

        if (is_in(command, "PendingProposal") || is_in(command, "Rebalancing"))
                follower_report(task, task->name,
                                text_at(command, "status.conditions[Ready].message"));
        else if (text_at(command, "status.state") && !follower_annotation(task, ACTION))
                return 1;
        else if (now_usec() - command->started > TAKEN_USEC)
                follower_report(task, task->name,
                                "the cluster has not taken the request yet; see 'millctl describe "
                                "kafka'");
        int r = follower_read(&command->kafka, err);
        return r < 0 ? r
                     : follower_check_obstacle(task,
                                               find_obstacle(command)
                                                       ?: obstacle_of_status(command->kafka.tree),
                                               err);
}

static void print_load(const MrTree *load, FILE *out) {
        static const MrPair columns[] = {{"diskUsedMB", "MIB"},
                                         {"replicas", "REPLICAS"},
                                         {"leaders", "LEADERS"},
                                         {"leaderWritesKB", "LEADS KIB/S"}};
        _cleanup_table_ Table table = {};

        table_init(&table, MR_ELEMENTS(columns) + 1);
        table_add(&table, "BROKER");
        for (size_t k = 0; k < MR_ELEMENTS(columns); k++)
                table_add(&table, columns[k].value);
        for (size_t i = 0; i < mr_tree_size(load); i++) {
                table_add(&table, mr_tree_key(load, i));
                for (size_t k = 0; k < MR_ELEMENTS(columns); k++) {
                        const MrTree *pair = mr_tree_get(mr_tree_at(load, i), columns[k].key);
                        _cleanup_free_ char *cell = mr_strf("%" PRId64 " -> %" PRId64,
                                                            mr_tree_get_int(pair, "before", 0),
                                                            mr_tree_get_int(pair, "after", 0));
                        table_add(&table, cell);
                }
        }
        table_print(&table, out);
}

static void print_warnings(const Command *command, FILE *out) {
        const MrTree *conditions = mr_tree_find(command->task.tree, "status.conditions", false);

        MR_TREE_EACH (one, conditions)
                if (mr_streq(mr_tree_get_string(one, "reason"), MR_CERTIFICATE_NAMES))
                        fprintf(out, "\nWarning: %s\n", mr_tree_get_string(one, "message") ?: "");
        if (text_at(command, "status.proposal.weakness"))
                fprintf(out, "\nWarning: %s\n", text_at(command, "status.proposal.weakness"));
}

static void print_proposal(const Command *command) {
        const MrTree *status = mr_tree_get(command->task.tree, "status"),
                     *result = mr_tree_get(status, "optimizationResult");
        FILE *out = command->ctl->out;

        print_load(mr_tree_get(status, "brokerLoad"), out);
        print_warnings(command, out);
        if (mr_tree_size(mr_tree_find(status, "proposal.moves", false)) == 0 &&
            mr_tree_get_int(result, "numLeaderMovements", 0) == 0) {
                fputs("\nNothing has to move.\n", out);
                return;
        }
        fprintf(out,
                "\nReplicas to move: %" PRId64 " (%" PRId64 " MiB)\nLeaders to change: %" PRId64
                "\nTo start: millctl rebalance %s approve%s%s\n",
                mr_tree_get_int(result, "numReplicaMovements", 0) +
                        mr_tree_get_int(result, "numIntraBrokerReplicaMovements", 0),
                mr_tree_get_int(result, "dataToMoveMB", 0) +
                        mr_tree_get_int(result, "intraBrokerDataToMoveMB", 0),
                mr_tree_get_int(result, "numLeaderMovements", 0), command->cluster,
                command->ctl->options.ns ? " -n " : "", command->ctl->options.ns ?: "");
}

int verb_rebalance(Ctl *ctl) {
        const Options *options = &ctl->options;
        const char *word = options->n_arguments > 1 ? options->arguments[1] : "full";
        _cleanup_(mr_tree_freep) MrTree *spec = spec_of(word, options);
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (options->n_arguments == 0 ||
            (!spec && (options->n_arguments > 2 || !mr_matches(word, "approve|stop"))))
                return ctl_misused(ctl,
                                   "name a cluster, and then at most one of full, disks, leaders, "
                                   "add-brokers ID…, remove-brokers ID…, approve and stop");
        _cleanup_(command_done)
                Command command = {ctl, options->arguments[0], word, .started = now_usec()};
        if (open_command(&command, &err) < 0 || ask(&command, word, spec, &err) < 0)
                return ctl_fail(ctl, &err);
        int r = follower_run(&command.task, judge, &command, &err);
        if (r < 0)
                return follower_fail(ctl, r, &err);
        if (is_in(&command, "ProposalReady")) {
                print_proposal(&command);
                return spec ? CTL_OK : ctl_fail_text(ctl, "further moves remain; approve them too");
        }
        if (!is_in(&command, "Ready") && !mr_streq(word, "stop"))
                return ctl_fail_text(ctl, "%s: %s", command.task.name,
                                     text_at(&command, "status.conditions[Ready].message")
                                             ?: "it failed");
        fprintf(ctl->out, "%s %s\n", command.task.name,
                is_in(&command, "Ready") ? "done" : "stopped");
        return CTL_OK;
}
