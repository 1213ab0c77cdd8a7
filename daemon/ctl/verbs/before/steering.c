/* Compares the subjects themselves, and writes the findings. */

#include <string.h>
#include <unistd.h>

#include "internal/assumed.h"
#include "private.h"
#include "sdk/verdict.h"

void steering_add(Sides *sides, const char *start, const char *key, const char *end) {
        mr_tree_set(mr_tree_need_map(mr_tree_need_map(sides->lines, start), end), key, NULL);
}

/* A line names only the first keys, but its code depends on all. */
static void write_lines(const Sides *sides) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        MR_TREE_EACH (ends, sides->lines)
                MR_TREE_EACH (keys, ends) {
                        before_note_edit(sides->report, keys, NULL);
                        before_add(sides->report, MR_UNKNOWN, NULL, "%s%s%s",
                                   mr_tree_key(sides->lines, ends_at), mr_names_text(arena, keys),
                                   mr_tree_key(ends, keys_at));
                }
}

/* The labels, annotations and comments of an object that a tool may obey. Kubernetes deletes an
 * object whose owner is gone. */
static MrTree *directives_of(const Sides *sides, const Survey *survey, const char *key) {
        static const char *const fields[] = {"tree.metadata.annotations", "tree.metadata.labels"};
        MrTree *all = mr_tree_new_map();

        MR_TREE_EACH_IN (entry, survey->objects, key) {
                const char *mark = mr_tree_get_string(survey->documents->parsed,
                                                      mr_tree_get_string(entry, "source") ?: "");
                mr_tree_set_string(all, mark, "comment");
                tree_carry(all, "ownerReferences", mr_tree_find(entry, "tree.metadata", false),
                           "ownerReferences");
                for (size_t i = 0; i < MR_ELEMENTS(fields); i++) {
                        const MrTree *map = mr_tree_find(entry, fields[i], false);
                        _cleanup_(mr_tree_freep) MrTree *own = applier_directives(map);
                        for (size_t k = 0; mr_tree_key(map, k); k++)
                                if (mr_tree_get(own, mr_tree_key(map, k)) ||
                                    strstr(sides->selectors.data ?: "", mr_tree_key(map, k)))
                                        mr_tree_set(all, mr_tree_key(map, k),
                                                    mr_tree_copy(mr_tree_at(map, k)));
                }
        }
        return all;
}

static void compare_directives(Sides *sides, const char *key) {
        _cleanup_(mr_tree_freep) MrTree *old = directives_of(sides, &sides->old, key),
                                        *next = directives_of(sides, &sides->next, key);

        for (size_t i = 0, n = mr_tree_size(old); i < n + mr_tree_size(next); i++) {
                const char *name = i < n ? mr_tree_key(old, i) : mr_tree_key(next, i - n);
                if (mr_tree_equal(mr_tree_get(old, name), mr_tree_get(next, name)))
                        continue;
                _cleanup_free_ char *start = mr_strf(
                        "the %s %s of ", mr_matches(name, "[+#].*") ? "comment" : "metadata", name);
                steering_add(
                        sides, start, key,
                        " changes, so your tool may skip it, or delete it and create it again");
        }
        before_note_edit(sides->report, old, next);
}

/* A code is posted in public, so the values of a Secret stay out of it. */
static void compare_content(Sides *sides, const char *key, Use use, const char *end) {
        _cleanup_(mr_tree_freep)
                MrTree *old = objects_content(sides, mr_tree_get(sides->old.objects, key), use),
                       *next = objects_content(sides, mr_tree_get(sides->next.objects, key), use);

        if (mr_tree_equal(old, next))
                return;
        if (!mr_starts_with(key, "Secret/"))
                before_note_edit(sides->report, old, next);
        steering_add(sides, "the edit changes ", key, end);
}

static bool is_plain(const Survey *survey, const char *key) {
        MR_TREE_EACH_IN (entry, survey->objects, key)
                if (mr_tree_get_int(entry, "role", 0) != ROLE_DATA)
                        return false;
        return true;
}

/* The planner judges the Secrets and ConfigMaps that it reads, and the flawed ones. */
static void compare_used(Sides *sides, const char *key, const MrTree *old, const MrTree *next) {
        const bool is_planned =
                is_plain(&sides->old, key) && is_plain(&sides->next, key) &&
                (mr_tree_get(sides->read, key) || mr_tree_get(sides->old.documents->flaws, key) ||
                 mr_tree_get(sides->next.documents->flaws, key));
        const unsigned all = subjects_use(sides, old) | subjects_use(sides, next);
        const Use use = (Use) (is_planned ? all & ~(unsigned) USE_PLAIN : all);

        if (use == 0 || (!old && !(use & USE_VARIABLES)) || (!next && is_planned))
                return;
        if (!next)
                steering_add(sides, "the edit removes ", key,
                             ", which a resource or a tool still reads");
        else if (use == USE_VARIABLES || !old)
                compare_content(sides, key, USE_VARIABLES,
                                ", which has the value of a variable; check its uses by hand");
        else
                compare_content(sides, key, use,
                                ", which a resource or a tool reads; check its effect by hand");
}

static void compare_subject(Sides *sides, const char *key, const MrTree *subject) {
        const MrTree *old = mr_tree_get(sides->old.objects, key),
                     *next = mr_tree_get(sides->next.objects, key);
        const Role role = objects_role(old ?: next);

        if (old && next) {
                steps_compare(sides, key, mr_tree_get(subject, "old"),
                              mr_tree_get(subject, "next"));
                compare_directives(sides, key);
        }
        if (role == ROLE_APPLIER)
                steps_compare_unread(sides, key);
        else if ((role == ROLE_OPAQUE || role == ROLE_OPERATOR) && old && !next)
                steering_add(sides, "the edit removes ", key,
                             ", and resources or CRDs may go with it");
        else if (role == ROLE_OPAQUE && old)
                compare_content(sides, key, USE_OPAQUE,
                                ", which may produce resources; render it, and compare the output");
        else if (role != ROLE_RESOURCE && role != ROLE_HOLDER && role != ROLE_OPERATOR)
                compare_used(sides, key, old, next);
}

/* Even that of another program may hold something of ours that the files do not show. */
static void compare_holders(Sides *sides) {
        MR_TREE_EACH (entries, sides->old.objects) {
                const char *key = mr_tree_key(sides->old.objects, entries_at);
                if (objects_role(entries) == ROLE_HOLDER && !mr_tree_get(sides->next.objects, key))
                        steering_add(sides, "the edit removes ", key,
                                     ", and all that is in it may be deleted");
        }
}

/* --- flaws of the new files */

/* Like any file that the command does not name, a kept input is no part of the edit. But a review
 * that has read nothing else must not pass. */
static void check_unread(const Sides *sides) {
        bool has_resources = false;

        MR_TREE_EACH (entries, sides->next.objects)
                has_resources |= objects_role(entries) == ROLE_RESOURCE;
        MR_TREE_EACH (entries, sides->next.objects) {
                const char *key = mr_tree_key(sides->next.objects, entries_at);
                if (mr_tree_get(mr_tree_at(entries, 0), "unread"))
                        before_add(sides->report, has_resources ? "warnings" : MR_UNKNOWN, NULL,
                                   "%s of a kustomization is not read; name it too, or " ADVICE,
                                   key);
                else if (mr_tree_find(entries, "[0].tree.has_ours", false) && !has_resources)
                        before_add(sides->report, "warnings", NULL,
                                   "%s is not read; render it, and compare the output", key);
        }
}

/* A new file is easily left out of the list. */
static void check_unlisted(const Sides *sides) {
        MR_TREE_EACH (entries, sides->next.objects) {
                const char *key = mr_tree_key(sides->next.objects, entries_at);
                if (objects_role(entries) != ROLE_RESOURCE || mr_tree_get(sides->old.objects, key))
                        continue;
                _cleanup_(mr_tree_freep) MrTree *route = route_of(&sides->next, key);
                const char *file = mr_tree_get_string(mr_tree_at(entries, 0), "file");
                _cleanup_free_ char *folder = path_folder(file ?: "");
                if (tree_count(route, "unlisted") > 0 && !mr_tree_get(route, "kustomizations") &&
                    (survey_kustomization(&sides->next, folder) ||
                     !mr_tree_get(sides->next.covers, folder)))
                        before_add(sides->report, "warnings", NULL,
                                   "no kustomization lists %s, which has the new %s",
                                   mr_tree_get_string(mr_tree_at(entries, 0), "source"), key);
        }
}

static void check_missing(const Sides *sides) {
        const MrTree *listers = sides->next.listers;

        MR_TREE_EACH (folders, listers) {
                const char *path = mr_tree_key(listers, folders_at),
                           *folder = mr_tree_key(folders, 0), *name = mr_below(path, folder);
                _cleanup_free_ char *real = mr_strf("%s%s", sides->next.top, path);
                if (name && mr_tree_get(sides->next.steps, folder) &&
                    !mr_matches(name, REMOTE "|\\.\\..*") && access(real, F_OK) < 0)
                        before_add(sides->report, "warnings", NULL,
                                   "a kustomization lists %s, which does not exist", path + 1);
        }
}

void steering_compare(const Registry *registry, const Documents *old, const Documents *next,
                      const MrTree *read, MrTree *report) {
        _cleanup_(sides_done) Sides sides = {};

        survey_make(registry, old, next, &sides);
        sides.report = report;
        sides.read = read;
        subjects_choose(&sides);
        MR_TREE_EACH (subject, sides.subjects)
                compare_subject(&sides, mr_tree_key(sides.subjects, subject_at), subject);
        compare_holders(&sides);
        files_compare(&sides);
        variables_check(&sides);
        write_lines(&sides);
        check_unread(&sides);
        check_unlisted(&sides);
        check_missing(&sides);
}
