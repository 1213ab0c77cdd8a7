/* millctl procedure: sets the annotation that steers a cluster's long work, and follows that work.
 * Each verb can be repeated. After a migration, only the resources go to standard output. */

#include "ctl/verbs/procedure.h"

#include "ctl/fresh.h"
#include "ctl/names.h"
#include "ctl/procedures.h"
#include "ctl/verbs/adopt/adopt.h"
#include "ctl/verbs/approvals.h"
#include "ctl/verbs/migrate.h"
#include "model/kubectl-options.h"
#include "model/refused.h"
#include "sdk/procedure.h"

#define CONFIRM_MSEC 5000

static const struct {
        const char *name, *value; /* of the annotation */
        const char *preview;
} verbs[] = {
        [PROCEDURE_PAUSE] = {"pause", "pause", "would stop after the current batch, phase or node"},
        [PROCEDURE_RESUME] = {"resume", NULL, "would go on"},
        [PROCEDURE_FINISH] = {"finish", "finish", "would finish, which cannot be undone"},
        [PROCEDURE_UNDO] = {"undo", "undo", "would be undone"},
};

static void command_done(ProcedureCommand *command) {
        follower_done(&command->cluster);
        mr_tree_free(command->description);
        mr_tree_free(command->followed);
        mr_tree_free(command->approvals);
}

static int describe(ProcedureCommand *command, MrError *err) {
        const Follower *cluster = &command->cluster;
        _cleanup_free_ char *target = api_own_target(
                api_namespace(cluster->ctl), cluster->kind->plural, cluster->name, "describe");

        command->description = mr_tree_free(command->description);
        int r = api_get(cluster->ctl, target, &command->description, err);
        MR_TREE_EACH_IN (procedure, command->description, "procedures")
                if (procedure_is_affected(procedure, command->verb))
                        mr_tree_set_string(command->followed,
                                           mr_tree_get_string(procedure, "kind") ?: "",
                                           mr_tree_get_string(procedure, "title"));
        return r;
}

/* --- the request */

static int ask(ProcedureCommand *command, MrError *err) {
        Follower *cluster = &command->cluster;
        const char *value = verbs[command->verb].value;

        if (mr_streq(follower_annotation(cluster, MR_PROCEDURE_ANNOTATION), value))
                return 0;
        if (procedures_may_steer(cluster->ctl, command->description))
                return follower_patch(cluster, patch_annotate(NULL, MR_PROCEDURE_ANNOTATION, value),
                                      err);
        return mr_fail(err, MR_DENIED, NULL,
                       "the API server keeps %s. Run this, and then the same command again to "
                       "follow it:\n  " KUBECTL_ANNOTATE " -n %s %s %s " MR_PROCEDURE_ANNOTATION
                       "%s%s",
                       cluster->name, api_namespace(cluster->ctl), cluster->kind->plural,
                       cluster->name, value ? "=" : "-", value ?: "");
}

static void print_preview(const ProcedureCommand *command) {
        FILE *out = command->cluster.ctl->out;

        for (size_t i = 0; i < mr_tree_size(command->followed); i++)
                fprintf(out, "%s: %s %s\n", command->cluster.name,
                        mr_tree_string(mr_tree_at(command->followed, i)),
                        command->verb == PROCEDURE_UNDO &&
                                        mr_streq(mr_tree_key(command->followed, i), "Moves")
                                ? "would stop; replicas that have already moved would stay"
                                : verbs[command->verb].preview);
        if (mr_tree_size(command->followed) == 0)
                fprintf(out,
                        "%s: what the annotation " MR_PROCEDURE_ANNOTATION
                        " holds back would begin\n",
                        command->cluster.name);
}

/* --- following */

/* The stored record, if it is that of this entry. */
static const MrTree *record_of(const ProcedureCommand *command, const MrTree *procedure) {
        const MrTree *record = mr_tree_find(command->description, "status.procedure", false);

        return mr_streq(mr_tree_get_string(record, "kind"), mr_tree_get_string(procedure, "kind"))
                       ? record
                       : NULL;
}

/* Whether a batch, or a phase that restarts nodes, has yet to end. */
static bool is_busy(const MrTree *record) {
        return mr_procedure_locks(record) ||
               (mr_tree_get_bool(record, "changesNodes", false) && mr_procedure_progress(record));
}

static bool has_arrived(const ProcedureCommand *command, const MrTree *procedure) {
        if (command->verb == PROCEDURE_PAUSE)
                return mr_tree_get_bool(procedure, "isPaused", false) &&
                       !is_busy(record_of(command, procedure));
        return command->verb == PROCEDURE_RESUME &&
               mr_tree_get_bool(procedure, "awaitsFinish", false);
}

/* The first procedure that the command still waits for. */
static const MrTree *find_pending(const ProcedureCommand *command) {
        MR_TREE_EACH_IN (procedure, command->description, "procedures")
                if (mr_tree_get(command->followed, mr_tree_get_string(procedure, "kind") ?: "") &&
                    !has_arrived(command, procedure))
                        return procedure;
        return NULL;
}

static bool seems_done(const ProcedureCommand *command) {
        return !find_pending(command) && !procedure_is_unlisted(command->description);
}

/* A description may be older than the request, or come from a daemon that has just started. */
static int confirm(ProcedureCommand *command, MrError *err) {
        Follower *cluster = &command->cluster;
        _cleanup_(fresh_done) Fresh fresh = {cluster->kind, cluster->name, "fresh"};
        _cleanup_error_ MrError ignored = MR_ERROR_INIT;

        /* A standby replica has only what is stored. */
        (void) !fresh_ask(cluster->ctl, &fresh, CONFIRM_MSEC, &ignored);
        int r = follower_read(cluster, err);
        if (r >= 0)
                r = describe(command, err);
        return r < 0 ? r : seems_done(command);
}

/* A record has no progress while only the user can help. */
static const char *find_obstacle(const ProcedureCommand *command, const MrTree *pending) {
        const MrTree *record = record_of(command, pending);
        bool is_blocked = record && !mr_tree_get(record, "progress");

        return adopt_obstacle(command->cluster.tree)
                       ?: is_blocked ? mr_tree_get_string(pending, "message")
                                     : NULL;
}

static int judge(Follower *cluster, void *userdata, MrError *err) {
        ProcedureCommand *command = userdata;
        const char *asked = follower_annotation(cluster, MR_PROCEDURE_ANNOTATION);

        if (asked && !mr_streq(asked, verbs[command->verb].value))
                return mr_fail(err, MR_INVALID, NULL, "the request has changed to '%s'", asked);
        int r = command->verb == PROCEDURE_RESUME
                        ? adopt_handle_failure(cluster, &command->may_retry, err)
                        : 0;
        if (r >= 0 && cluster->ctl->options.no_wait && !command->may_retry)
                return 1;
        if (r >= 0)
                r = describe(command, err);
        if (r >= 0)
                r = seems_done(command) ? confirm(command, err) : 0;
        if (r != 0)
                return r;
        /* The daemon itself removes a finish. */
        if (!asked && (command->verb == PROCEDURE_PAUSE || command->verb == PROCEDURE_UNDO))
                return mr_fail(err, MR_INVALID, NULL, "the request was withdrawn");
        const MrTree *pending = find_pending(command);
        follower_report(cluster, mr_tree_get_string(pending, "phase"),
                        mr_tree_get_string(pending, "message"));
        if (!command->may_retry)
                approvals_report(cluster->ctl, cluster->name, cluster->tree, command->approvals);
        return follower_check_obstacle(cluster, find_obstacle(command, pending), err);
}

/* --- the command */

static int run(ProcedureCommand *command, MrError *err) {
        Follower *cluster = &command->cluster;
        const Options *options = &cluster->ctl->options;

        /* An earlier command did not wait for the end. */
        if (command->verb == PROCEDURE_FINISH && migrate_has_remains(cluster) &&
            mr_tree_size(command->followed) == 0 && !procedure_is_unlisted(command->description))
                return procedure_end_migration(command, err);
        int r = procedure_check(cluster, command->description, command->verb, err);
        if (r >= 0 && options->dry_run)
                print_preview(command);
        if (r < 0 || options->dry_run)
                return r;
        r = ask(command, err);
        if (r >= 0)
                r = follower_run(cluster, judge, command, err);
        if (r < 0 || !options->no_wait)
                return r < 0 ? r : procedure_end(command, err);
        fprintf(cluster->ctl->out,
                "%s: %s is requested; the same command without --no-wait follows it\n",
                cluster->name, verbs[command->verb].name);
        return 0;
}

static void print_status(const ProcedureCommand *command) {
        const Follower *cluster = &command->cluster;
        const char *asked = follower_annotation(cluster, MR_PROCEDURE_ANNOTATION);
        FILE *out = cluster->ctl->out;

        procedures_print(cluster->ctl, command->description, "");
        if (procedure_is_unlisted(command->description))
                fputs("The daemon does not describe status.procedure now.\n", out);
        else if (mr_tree_size(command->followed) == 0)
                fprintf(out, "No procedure of %s is under way.\n", cluster->name);
        if (asked)
                fprintf(out, "The annotation " MR_PROCEDURE_ANNOTATION " is %s.\n", asked);
}

int verb_procedure(Ctl *ctl) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_names_ Names names = {};
        const char *word = ctl->options.n_arguments > 0 ? ctl->options.arguments[0] : "";
        size_t verb = 0;

        while (verb < MR_ELEMENTS(verbs) && !mr_streq(verbs[verb].name, word))
                verb++;
        bool shows = verb == MR_ELEMENTS(verbs);
        if (names_read(ctl, !shows || mr_streq(word, "status"), &names, &err) < 0 || names.n != 1)
                return ctl_misused(ctl, "give status, pause, resume, finish or undo, and one "
                                        "cluster: millctl procedure pause kafka my-cluster");
        const Name *name = &names.items[0];
        if (name->kind->owner_kind || name->kind->about_kind)
                return ctl_fail_text(ctl, "a %s has no procedures; name its cluster",
                                     name->kind->name);
        _cleanup_(command_done) ProcedureCommand command = {
                follower_make(ctl, name->kind, name->name, ctl->errors),
                shows ? PROCEDURE_PAUSE : (ProcedureVerb) verb, .followed = mr_tree_new_map(),
                .approvals = mr_tree_new_map(), .may_retry = verb == PROCEDURE_RESUME};
        int r = describe(&command, &err);
        if (r >= 0)
                r = follower_read(&command.cluster, &err);
        if (refusal_message(command.cluster.tree))
                fprintf(ctl->errors,
                        "warning: until the spec is corrected, only a new pause takes effect: %s\n",
                        refusal_message(command.cluster.tree));
        if (r >= 0 && shows)
                print_status(&command);
        else if (r >= 0)
                r = run(&command, &err);
        if (r < 0)
                return follower_fail(ctl, r, &err);
        return ctl->options.dry_run ? ctl_end_preview(ctl) : CTL_OK;
}
