/* What each verb of `millctl procedure` acts on, and when it is refused. */

#include "ctl/procedures.h"
#include "ctl/verbs/procedure.h"
#include "kafka/trees.h"
#include "sdk/adoption.h"
#include "sdk/alloc.h"
#include "sdk/annotation.h"
#include "sdk/str.h"

static bool has(const MrTree *procedure, const char *key) {
        return mr_tree_get_bool(procedure, key, false);
}

static const char *text_of(const MrTree *procedure, const char *key) {
        return mr_tree_get_string(procedure, key) ?: "";
}

/* The command can be repeated, so it also follows work that is past its point of no return. */
static bool is_finishing(const MrTree *procedure) {
        return mr_matches(text_of(procedure, "kind"), "Migration|Join|" MR_ADOPTION_PROCEDURE) &&
               !has(procedure, "needsFinish") && !has(procedure, "isUndoing");
}

bool procedure_is_affected(const MrTree *procedure, ProcedureVerb verb) {
        if (verb == PROCEDURE_FINISH)
                return has(procedure, "needsFinish") || is_finishing(procedure);
        if (verb == PROCEDURE_UNDO)
                return !mr_tree_get(procedure, "noWayBack") || has(procedure, "isUndoing");
        return true;
}

bool procedure_is_unlisted(const MrTree *description) {
        const char *kind = mr_tree_find_string(description, "status.procedure.kind");

        return kind && !mr_tree_element(mr_tree_get(description, "procedures"), "kind", kind);
}

static char *command(const Follower *cluster, const char *verb) {
        return procedures_command(cluster->ctl, verb, cluster->kind->name, cluster->name);
}

static int refuse_idle(const Follower *cluster, ProcedureVerb verb, MrError *err) {
        static const char *const advice[] = {
                [PROCEDURE_PAUSE] = "'millctl pause' pauses the whole resource",
                [PROCEDURE_RESUME] = "'millctl resume' ends a pause of the whole resource",
                [PROCEDURE_FINISH] =
                        "only a migration, an adoption and a relocation wait for a finish",
                [PROCEDURE_UNDO] = "work that has ended cannot be undone",
        };

        return mr_fail(err, MR_INVALID, NULL, "no procedure of %s is under way; %s", cluster->name,
                       advice[verb]);
}

/* The annotation has one value, so the work would turn forward again. */
static int check_pause(const Follower *cluster, const MrTree *procedures, const char *asked,
                       MrError *err) {
        MR_TREE_EACH (procedure, procedures)
                if (has(procedure, "isUndoing") && mr_matches(asked, "undo|cancel"))
                        return mr_fail(err, MR_INVALID, NULL,
                                       "a pause would withdraw the undo of %s; let that end, or "
                                       "pause the whole of %s with 'millctl pause'",
                                       text_of(procedure, "title"), cluster->name);
        return 0;
}

static int check_finish(const Follower *cluster, const MrTree *procedures, const char *asked,
                        MrError *err) {
        _cleanup_free_ char *resume = command(cluster, "resume");

        MR_TREE_EACH (procedure, procedures) {
                if (has(procedure, "isUndoing"))
                        return mr_fail(err, MR_INVALID, NULL,
                                       "there is nothing to finish during the undo of %s; let that "
                                       "end, and begin again",
                                       text_of(procedure, "title"));
                if (mr_streq(text_of(procedure, "kind"), "HandOver"))
                        return mr_fail(
                                err, MR_INVALID, NULL,
                                "this is the source of a relocation; finish it at the target");
                if (mr_streq(text_of(procedure, "kind"), "Join") &&
                    mr_streq(text_of(procedure, "phase"), "Waiting"))
                        return mr_fail(
                                err, MR_INVALID, NULL,
                                "the relocation has not begun; run 'millctl relocate start'");
                if (!procedure_is_affected(procedure, PROCEDURE_FINISH))
                        continue;
                if (has(procedure, "awaitsFinish") || is_finishing(procedure) ||
                    mr_streq(asked, "finish"))
                        return 0;
                return mr_fail(err, MR_INVALID, NULL,
                               "%s is in the phase %s, and cannot finish yet; %s follows it until "
                               "it can",
                               text_of(procedure, "title"), text_of(procedure, "phase"), resume);
        }
        return mr_fail(err, MR_INVALID, NULL,
                       "no finish is needed for %s; %s follows it to its end",
                       text_of(mr_tree_at(procedures, 0), "title"), resume);
}

static int check_undo(const MrTree *procedures, MrError *err) {
        _cleanup_buf_ MrBuf text = {};

        MR_TREE_EACH (procedure, procedures) {
                if (procedure_is_affected(procedure, PROCEDURE_UNDO))
                        return 0;
                mr_buf_printf(&text, "%s%s cannot be undone: %s", text.size > 0 ? "\n" : "",
                              text_of(procedure, "title"), text_of(procedure, "noWayBack"));
        }
        return mr_fail(err, MR_INVALID, NULL, "%s", mr_buf_text(&text));
}

int procedure_check(const Follower *cluster, const MrTree *description, ProcedureVerb verb,
                    MrError *err) {
        const MrTree *procedures = mr_tree_get(description, "procedures");
        const char *asked = follower_annotation(cluster, MR_PROCEDURE_ANNOTATION) ?: "";

        if (verb == PROCEDURE_RESUME && *asked)
                return 0;
        if (procedure_is_unlisted(description))
                return mr_fail(err, MR_INVALID, NULL,
                               "the daemon does not describe the procedure of %s now; see 'millctl "
                               "describe %s %s', or set the annotation " MR_PROCEDURE_ANNOTATION,
                               cluster->name, cluster->kind->plural, cluster->name);
        if (mr_tree_size(procedures) == 0)
                return refuse_idle(cluster, verb, err);
        if (verb == PROCEDURE_PAUSE)
                return check_pause(cluster, procedures, asked, err);
        if (verb == PROCEDURE_FINISH)
                return check_finish(cluster, procedures, asked, err);
        return verb == PROCEDURE_UNDO ? check_undo(procedures, err) : 0;
}
