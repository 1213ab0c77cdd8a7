/* The edits of a kustomization: a changed patch, and a resource that stays in its file but is no
 * longer listed. */

#include <string.h>

#include "internal/assumed.h"
#include "private.h"
#include "sdk/str.h"

static const MrTree *part_of(const MrTree *side, const char *name, const char *part) {
        return mr_tree_get(mr_tree_get(side, name), part);
}

/* Whether the file of a resource is now in a folder outside that of `from`, which builds it. */
static bool has_moved(const Sides *sides, const char *from, const char *key) {
        const size_t n = strlen(from) - strlen("kustomization.yaml");

        for (size_t i = 0; i < mr_tree_size(sides->next.folders); i++) {
                const char *name = mr_tree_key(sides->next.folders, i);
                if (strncmp(name, from, n) != 0 &&
                    mr_tree_get_bool(part_of(sides->next.folders, name, "builds"), key, false) &&
                    (!mr_tree_get(sides->next.folders, from) ||
                     !mr_tree_get(part_of(sides->old.folders, name, "builds"), key)))
                        return true;
        }
        return false;
}

static bool exists(const MrTree *side, const char *name) {
        return mr_tree_bool(part_of(side, name, "exists"), false);
}

/* Whether a kustomization below the folder of `name` builds a resource, or exists if `key` is NULL.
 */
static bool is_built_below(const MrTree *side, const char *name, const char *key) {
        _cleanup_free_ char *folder = mr_strndup(name, strlen(name) - strlen("kustomization.yaml"));

        for (size_t i = mr_tree_place(side, folder); i < mr_tree_size(side); i++) {
                const char *other = mr_tree_key(side, i);
                if (!mr_starts_with(other, folder))
                        break;
                if (!mr_streq(other, name) && exists(side, other) &&
                    (!key || mr_tree_get(part_of(side, other, "builds"), key)))
                        return true;
        }
        return false;
}

/* A tool applies a plain folder as a whole, but hardly one that has kustomizations below it. */
static bool includes(const MrTree *side, const char *name, const char *key) {
        return mr_tree_get(part_of(side, name, "builds"), key) &&
               (exists(side, name) || !is_built_below(side, name, NULL) ||
                is_built_below(side, name, key));
}

static bool has_resources(const Documents *documents) {
        for (size_t i = 0; i < documents->n; i++)
                if (!documents->items[i]->resource.kind->is_data)
                        return true;
        return mr_tree_size(documents->flaws) > 0;
}

/* Like any file that the command does not name, a kept input is no part of the edit. But a review
 * that has read nothing else must not pass. */
static void compare_unread(const Sides *sides, const char *name) {
        const MrTree *unread = part_of(sides->old.folders, name, "unread");

        for (size_t i = 0; i < mr_tree_size(unread); i++) {
                const char *input = mr_tree_key(unread, i);
                bool is_kept = mr_tree_get(part_of(sides->next.folders, name, "unread"), input);
                if (is_kept && mr_tree_bool(mr_tree_at(unread, i), false))
                        continue;
                before_add(sides->report,
                           is_kept && has_resources(sides->next.documents) ? "warnings"
                                                                           : MR_UNKNOWN,
                           NULL, "%s, an input of %s, is not read; name it too, or " ADVICE, input,
                           name);
        }
}

static bool is_dropped(const Sides *sides, const char *name, const char *key, bool is_below) {
        if (includes(sides->next.folders, name, key) || (is_below && has_moved(sides, name, key)))
                return false;
        return exists(sides->old.folders, name) || !is_built_below(sides->old.folders, name, NULL);
}

static void compare_inputs(const Sides *sides, const char *name) {
        const MrTree *builds = part_of(sides->old.folders, name, "builds"),
                     *missing = part_of(sides->next.folders, name, "missing");

        for (size_t i = 0; i < mr_tree_size(builds); i++) {
                const char *key = mr_tree_key(builds, i);
                if (!survey_has(&sides->next, key) ||
                    !is_dropped(sides, name, key, mr_tree_bool(mr_tree_at(builds, i), false)))
                        continue;
                mr_tree_set(sides->dropped, key, NULL);
                before_add(sides->report, MR_UNKNOWN, NULL,
                           "%s no longer includes %s, which may delete %s", name, key,
                           mr_tree_get(sides->next.appliers, key) ? "all that it applies" : "it");
        }
        for (size_t i = 0; i < mr_tree_size(missing); i++)
                before_add(sides->report, "warnings", NULL, "%s lists %s, which does not exist",
                           name, mr_tree_key(missing, i));
}

/* A new file is easily left out of the list. */
static void add_unlisted(const Sides *sides, const Documents *old) {
        _cleanup_(mr_tree_freep) MrTree *listed = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(sides->next.folders); i++) {
                const MrTree *builds = mr_tree_get(mr_tree_at(sides->next.folders, i), "builds");
                for (size_t k = 0; k < mr_tree_size(builds); k++)
                        if (exists(sides->next.folders, mr_tree_key(sides->next.folders, i)))
                                mr_tree_set(listed, mr_tree_key(builds, k), NULL);
        }
        for (size_t i = 0; mr_tree_size(listed) > 0 && i < mr_tree_size(sides->next.appliers);
             i++) {
                const MrTree *builds = mr_tree_get(mr_tree_at(sides->next.appliers, i), "builds");
                for (size_t k = 0; k < mr_tree_size(builds); k++)
                        mr_tree_set(listed, mr_tree_key(builds, k), NULL);
        }
        for (size_t i = 0; i < mr_tree_size(sides->next.documents->places); i++) {
                const char *key = mr_tree_key(sides->next.documents->places, i);
                const Document *one = sides->next.documents->items[mr_tree_int(
                        mr_tree_at(sides->next.documents->places, i), 0)];
                if (mr_tree_size(listed) > 0 && !one->resource.kind->is_data &&
                    !mr_tree_get(listed, key) && !mr_tree_get(old->places, key))
                        before_add(sides->report, "warnings", NULL,
                                   "no kustomization lists %s, which has the new %s", one->source,
                                   key);
        }
}

static void compare_fields(const Sides *sides, const char *name) {
        const MrTree *from = mr_tree_get(sides->old.folders, name),
                     *to = mr_tree_get(sides->next.folders, name);
        const bool is_overlay = mr_tree_get_bool(from, "is_overlay", false) ||
                                mr_tree_get_bool(to, "is_overlay", false);
        _cleanup_(mr_tree_freep) MrTree *old = survey_fields(from, is_overlay),
                                        *next = survey_fields(to, is_overlay);
        const size_t n = mr_tree_size(old);

        for (size_t i = 0; i < n + mr_tree_size(next); i++) {
                const char *key = i < n ? mr_tree_key(old, i) : mr_tree_key(next, i - n);
                bool is_kept = mr_tree_equal(mr_tree_get(old, key), mr_tree_get(next, key));
                before_add(sides->report, is_kept ? "warnings" : MR_UNKNOWN, NULL,
                           "the field %s of %s %sis not applied; " ADVICE, key, name,
                           is_kept ? "" : "changes, but ");
        }
        before_note_edit(sides->report, old, next);
}

/* Whether a kustomization may change a resource that both sides have. A repository also has many
 * for other applications. */
static bool may_change_ours(const Survey *survey, const Survey *other, const char *name) {
        const MrTree *folder = mr_tree_get(survey->folders, name),
                     *builds = mr_tree_get(folder, "builds");

        for (size_t i = 0; i < mr_tree_size(builds); i++)
                if (survey_has(other, mr_tree_key(builds, i)))
                        return true;
        if (mr_tree_get(folder, "may_hold_more") || mr_tree_get(folder, "is_used"))
                return true;
        return mr_tree_get_bool(folder, "is_overlay", false) &&
               ((!has_resources(survey->documents) && !has_resources(other->documents)) ||
                survey_has_hint(mr_tree_get(folder, "fields")));
}

void kustomize_compare(const Registry *registry, const Documents *old, const Documents *next,
                       MrTree *report) {
        _cleanup_free_ char *used = variables_text(old);
        Sides sides = {survey_make(registry, old, appliers_of(old, next), used),
                       survey_make(registry, next, appliers_of(next, old), used), report,
                       mr_tree_new_map()};
        const MrTree *from = sides.old.folders, *to = sides.next.folders;

        for (size_t i = 0; i < mr_tree_size(from); i++) {
                const char *name = mr_tree_key(from, i);
                if ((!exists(from, name) && !exists(to, name)) ||
                    (!may_change_ours(&sides.old, &sides.next, name) &&
                     !may_change_ours(&sides.next, &sides.old, name)))
                        continue;
                compare_inputs(&sides, name);
                compare_unread(&sides, name);
                compare_fields(&sides, name);
        }
        add_unlisted(&sides, old);
        appliers_compare(&sides);
        variables_compare(&sides);
        survey_done(&sides.old);
        survey_done(&sides.next);
        mr_tree_free(sides.dropped);
}
