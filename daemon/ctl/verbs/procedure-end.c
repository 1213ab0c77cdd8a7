/* What `millctl procedure` tidies and says once the work has arrived. */

#include "ctl/procedures.h"
#include "ctl/verbs/adopt/adopt.h"
#include "ctl/verbs/migrate.h"
#include "ctl/verbs/procedure.h"
#include "sdk/adoption.h"

const char *procedure_source(const ProcedureCommand *command) {
        return mr_tree_get_string(command->description, "source") ?: "";
}

/* Files and API servers own their resources. Only some annotations of a file can be overridden. */
static bool may_edit(const ProcedureCommand *command) {
        return !mr_matches(procedure_source(command), "platform|file:.*");
}

int procedure_end_migration(ProcedureCommand *command, MrError *err) {
        Ctl *ctl = command->cluster.ctl;

        int r = migrate_clean_up(&command->cluster, may_edit(command), err);
        if (r < 0 || ctl->options.dry_run)
                return r;
        fputs(MIGRATE_FINISHED, ctl->errors);
        if (!may_edit(command))
                fprintf(ctl->errors, "millctl cannot change %s, so do that now.\n",
                        mr_starts_with(procedure_source(command), "file:")
                                ? "their file"
                                : "them in the API server");
        return 0;
}

static int end_undo(ProcedureCommand *command, MrError *err) {
        Follower *cluster = &command->cluster;
        Ctl *ctl = cluster->ctl;
        _cleanup_free_ char *resume =
                procedures_command(ctl, "resume", cluster->kind->name, cluster->name);
        bool is_migration = mr_tree_get(command->followed, "Migration");

        if (mr_tree_get(command->followed, MR_ADOPTION_PROCEDURE) &&
            !mr_streq(procedure_source(command), "platform"))
                adopt_print_end(ctl, cluster->name, MR_TAKE_OVER_UNDO);
        else if (is_migration && may_edit(command)) {
                fputs(MIGRATE_UNDONE, ctl->out);
                return migrate_withdraw(cluster, err);
        } else if (mr_tree_get(command->followed, "Moves"))
                fprintf(ctl->out,
                        "The move has stopped. Unfinished copies are cancelled, and replicas that "
                        "have already moved stay where they are.\n"
                        "No replica moves, also for a new rebalance, until you run %s.\n"
                        "If a change of a spec began the move, take that back first, or it goes "
                        "on.\n",
                        resume);
        else
                fprintf(ctl->out,
                        "It is undone, and no such work begins until you run %s.\n%s first, or it "
                        "begins again.\n",
                        resume,
                        is_migration ? "Set strimzi.io/kraft to disabled"
                                     : "Take back the change that began it");
        return 0;
}

/* False if the command has followed no relocation. */
static bool end_relocation(const ProcedureCommand *command) {
        FILE *out = command->cluster.ctl->out;

        if (mr_tree_get(command->followed, "HandOver") ||
            mr_tree_get(command->followed, "TakeBack"))
                fputs("This side manages the cluster again. Delete the target's Kafka and "
                      "claims.\n",
                      out);
        else if (!mr_tree_get(command->followed, "Join"))
                return false;
        else if (command->verb == PROCEDURE_UNDO)
                fputs("The source manages the cluster again. Delete this Kafka and its claims.\n",
                      out);
        else
                fputs("The cluster has moved here. 'millctl relocate clean-up' removes the "
                      "source.\n",
                      out);
        return true;
}

int procedure_end(ProcedureCommand *command, MrError *err) {
        const Follower *cluster = &command->cluster;
        Ctl *ctl = cluster->ctl;
        const MrTree *procedures = mr_tree_get(command->description, "procedures");
        _cleanup_free_ char *resume =
                procedures_command(ctl, "resume", cluster->kind->name, cluster->name);

        if (command->verb >= PROCEDURE_FINISH && end_relocation(command))
                return 0;
        if (command->verb == PROCEDURE_UNDO)
                return end_undo(command, err);
        if (command->verb == PROCEDURE_FINISH && mr_tree_get(command->followed, "Migration"))
                return procedure_end_migration(command, err);
        if (command->verb == PROCEDURE_FINISH)
                adopt_print_end(ctl, cluster->name, MR_TAKE_OVER_FINISH);
        else if (command->verb == PROCEDURE_PAUSE)
                fprintf(ctl->out, "It is paused. Nothing further starts until you run %s.\n",
                        resume);
        else if (mr_tree_size(procedures) > 0) {
                fputs("It waits for its finish. ", ctl->out);
                procedures_print_choice(ctl, cluster->kind->name, cluster->name, ctl->out);
        } else
                fprintf(ctl->out, "No procedure of %s is under way.\n", cluster->name);
        return 0;
}
