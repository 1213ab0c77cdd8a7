/* The status of a cluster during its adoption. The other operator replaces a status at each change
 * of the resource, also while it is paused. So ours is kept in an annotation. */

#include "sdk/adoption.h"

#include "follow.h"
#include "foreign-names.h"
#include "procedure.h"
#include "spelling.h"
#include "str.h"

MrAdoptionPhase status_adoption_phase(const MrTree *status) {
        return mr_adoption_phase_of(mr_tree_get(status, MR_PROCEDURE_KEY));
}

/* The other operator keeps its condition while it works again, and never writes the same one twice.
 * So an old one must be removed, and only the next is an answer. That answer also shows an undo
 * that the operator still runs the cluster. */
static void read_confirmation(Watched *watched, const MrTree *resource, const MrTree *annotations) {
        bool has_condition = mr_tree_find(
                     resource, "status.conditions[" MR_FOREIGN_PAUSED_CONDITION "]", false),
             has_pause = mr_is_word(mr_tree_get_string(annotations, MR_PAUSE_ANNOTATION), "true"),
             is_undone = mr_streq(
                     mr_take_over_request(mr_tree_get_string(annotations, MR_TAKE_OVER_ANNOTATION),
                                          mr_tree_get_string(annotations, MR_PROCEDURE_ANNOTATION),
                                          watched->adoption.saved),
                     MR_TAKE_OVER_UNDO),
             begins_undo = is_undone && !watched->adoption.is_undone &&
                           watched->adoption.saved < MR_ADOPTION_RETURNING;

        watched->adoption.is_undone = is_undone;
        watched->adoption.is_outdated =
                has_condition && (watched->adoption.is_outdated || !has_pause || begins_undo);
        watched->adoption.is_confirmed = has_condition && !watched->adoption.is_outdated;
}

void watched_read_adoption(Watched *watched, MrTree *resource) {
        MrTree *metadata = mr_tree_get(resource, "metadata"),
               *annotations = mr_tree_get(metadata, "annotations");

        if (!mr_foreign_may_run(watched->of->kind))
                return;
        _cleanup_(mr_tree_freep) MrTree *saved =
                mr_json_parse(mr_tree_get_string(annotations, MR_ADOPTION_STATUS_ANNOTATION));
        /* A backup may bring the annotation back, but not the uid. */
        bool is_own =
                mr_streq(mr_tree_get_string(saved, "uid"), mr_tree_get_string(metadata, "uid"));

        watched->adoption.saved =
                is_own ? status_adoption_phase(mr_tree_get(saved, "status")) : MR_ADOPTION_NONE;
        read_confirmation(watched, resource, annotations);
        if (watched->adoption.saved)
                mr_tree_set(resource, "status", mr_tree_copy(mr_tree_get(saved, "status")));
        if (saved)
                mr_tree_remove(annotations, MR_ADOPTION_STATUS_ANNOTATION);
}

MrTree *watched_adoption_patch(const Watched *watched) {
        _cleanup_free_ char *text =
                watched->adoption.wanted
                        ? mr_strf("{\"uid\":\"%s\",\"status\":%s}", watched->uid, watched->wanted)
                        : NULL;
        MrTree *patch = mr_tree_new_map(), *metadata = mr_tree_need_map(patch, "metadata");

        mr_tree_set_string(metadata, "uid", watched->uid);
        mr_tree_set(mr_tree_need_map(metadata, "annotations"), MR_ADOPTION_STATUS_ANNOTATION,
                    mr_tree_new_string(text));
        return patch;
}

MrAdoptionPhase watched_adoption_phase(const Watched *watched) {
        return watched ? watched->adoption.saved ?: watched->adoption.wanted : MR_ADOPTION_NONE;
}

const char *watched_request(const Watched *watched) {
        return mr_take_over_request(watched_annotation(watched, MR_TAKE_OVER_ANNOTATION),
                                    watched_annotation(watched, MR_PROCEDURE_ANNOTATION),
                                    watched_adoption_phase(watched));
}

bool watched_has_pause(const Watched *watched) {
        return mr_is_word(watched_annotation(watched, MR_PAUSE_ANNOTATION), "true");
}

bool watched_is_quiet(const Watched *watched) {
        return watched->adoption.is_confirmed && watched_has_pause(watched);
}
