/* Compares the two routes of a subject. */

#include <string.h>

#include "internal/assumed.h"
#include "private.h"

/* With these, the cluster gets other resources than the files show. */
#define REWRITING "components|helm|namePrefix|nameSuffix|patches|plugin|values"
#define DELETED ", which may be deleted"

static void add_step(Sides *sides, const char *step, const char *verb, const char *key,
                     const char *end) {
        _cleanup_free_ char *start = mr_strf("%s %s ", step, verb);

        steering_add(sides, start, key, end);
}

/* `kept` matches the fields that get a warning if they stay. */
static void compare_fields(const Sides *sides, const char *step, const MrTree *old,
                           const MrTree *next, const char *kept) {
        for (size_t i = 0, n = mr_tree_size(old); i < n + mr_tree_size(next); i++) {
                const char *name = i < n ? mr_tree_key(old, i) : mr_tree_key(next, i - n);
                if (!mr_tree_equal(mr_tree_get(old, name), mr_tree_get(next, name)))
                        before_add(sides->report, MR_UNKNOWN, NULL,
                                   "the field %s of %s changes, but is not applied; " CHECK,
                                   mr_streq(name, "entry") ? "generators" : name, step);
                else if (mr_matches(name, kept))
                        before_add(sides->report, "warnings", NULL,
                                   "the field %s of %s is not applied", name, step);
        }
        before_note_edit(sides->report, old, next);
}

/* --- kustomizations */

static char *name_of(const char *folder) {
        return mr_strf("%s%skustomization.yaml", folder + !!*folder, *folder ? "/" : "");
}

/* `from` is NULL for one that is new on the route. */
static void compare_kustomization(Sides *sides, const char *from, const char *to, bool is_applied) {
        if (!set_add(sides->compared,
                     mr_strf("kustomization %s\n%s %d", from ?: "?", to, is_applied)))
                return;
        _cleanup_(mr_tree_freep)
                MrTree *old = from ? fields_of_kustomization(sides, &sides->old, from, is_applied)
                                   : NULL,
                       *next = fields_of_kustomization(sides, &sides->next, to, is_applied);
        _cleanup_free_ char *name = name_of(to);

        compare_fields(sides, name, old, next, ".*");
}

/* Takes a kustomization from `added` that has moved there, and returns its folder. */
static char *take_successor(const Sides *sides, const char *folder, MrTree *added) {
        for (size_t i = 0; !survey_kustomization(&sides->next, folder) && i < mr_tree_size(added);
             i++)
                if (!survey_kustomization(&sides->old, mr_tree_key(added, i))) {
                        char *found = mr_strdup(mr_tree_key(added, i));
                        mr_tree_remove_at(added, i);
                        return found;
                }
        return NULL;
}

/* A new overlay in a new folder leaves the others as they are. */
static bool is_new_overlay(const Sides *sides, const char *folder, bool is_applied) {
        return !is_applied && !mr_tree_get(sides->old.files, folder) &&
               !mr_tree_get(sides->next.listers, folder);
}

/* Returns whether each old one is still on the route. */
static bool compare_kustomizations(Sides *sides, const char *key, const MrTree *old,
                                   const MrTree *next) {
        _cleanup_(mr_tree_freep) MrTree *added = mr_tree_copy(next);
        bool has_all = true;

        for (size_t i = 0; i < mr_tree_size(old); i++)
                mr_tree_remove(added, mr_tree_key(old, i));
        MR_TREE_EACH (is_applied, old) {
                const char *folder = mr_tree_key(old, is_applied_at);
                _cleanup_free_ char *name = name_of(folder),
                                    *now = mr_tree_get(next, folder)
                                                   ? mr_strdup(folder)
                                                   : take_successor(sides, folder, added);
                if (now)
                        compare_kustomization(sides, folder, now,
                                              mr_tree_bool(is_applied, false) &&
                                                      mr_tree_get_bool(next, now, false));
                else
                        add_step(sides, name, "no longer includes", key, DELETED);
                has_all &= !!now;
        }
        MR_TREE_EACH (is_applied, added) {
                const char *folder = mr_tree_key(added, is_applied_at);
                if (!is_new_overlay(sides, folder, mr_tree_bool(is_applied, false)))
                        compare_kustomization(sides, NULL, folder, mr_tree_bool(is_applied, false));
        }
        return has_all;
}

/* A tool applies a plain folder as a whole, but of one with a kustomization only what that lists.
 */
static void compare_unlisted(Sides *sides, const char *key, const MrTree *from, const MrTree *to) {
        const MrTree *next = mr_tree_get(to, "unlisted");

        for (size_t i = 0; i < mr_tree_size(next); i++) {
                _cleanup_free_ char *name = name_of(mr_tree_key(next, i));
                if (!mr_tree_get(mr_tree_get(from, "unlisted"), mr_tree_key(next, i)))
                        add_step(sides, name, "no longer includes", key, DELETED);
        }
}

/* --- appliers */

static MrTree *fields_of(const Sides *sides, const Survey *survey, const MrTree *targets,
                         bool with_path) {
        MrTree *list = mr_tree_new_list();

        MR_TREE_EACH (target, targets) {
                MrTree *fields = mr_tree_append(list, fields_of_target(sides, survey, target));
                if (with_path)
                        tree_carry(fields, "path", mr_tree_get(target, "fields"), "path");
        }
        return list;
}

static bool take_equal(MrTree *list, const MrTree *tree) {
        for (size_t i = 0; i < mr_tree_size(list); i++)
                if (mr_tree_equal(mr_tree_at(list, i), tree)) {
                        mr_tree_remove_at(list, i);
                        return true;
                }
        return false;
}

static void compare_hazards(const Sides *sides, const char *applier) {
        _cleanup_(mr_tree_freep)
                MrTree *from = applier_hazards(mr_tree_find(
                               mr_tree_get(sides->old.objects, applier), "[0].tree", false)),
                       *to = applier_hazards(mr_tree_find(mr_tree_get(sides->next.objects, applier),
                                                          "[0].tree", false));

        for (size_t i = 0; i < mr_tree_size(to); i++)
                if (!mr_tree_get(from, mr_tree_key(to, i)))
                        before_add(sides->report, MR_UNKNOWN, NULL,
                                   "%s gets %s, which may delete or replace resources", applier,
                                   mr_tree_key(to, i));
}

/* A further entry of a set only adds an Application, unless it excludes or overrides one. */
static void compare_targets(Sides *sides, const char *applier, const MrTree *from, const MrTree *to,
                            bool may_add) {
        const MrTree *folders = mr_tree_get(mr_tree_at(from, 0), "folders");
        /* A path may follow its folder, so it counts only while the old folder exists. */
        const bool with_path = mr_tree_size(from) != 1 || mr_tree_size(folders) != 1 ||
                               mr_tree_get(sides->next.files, mr_tree_key(folders, 0));
        _cleanup_(mr_tree_freep) MrTree *old = fields_of(sides, &sides->old, from, with_path),
                                        *next = fields_of(sides, &sides->next, to, with_path);

        for (size_t i = mr_tree_size(old); i-- > 0;)
                if (take_equal(next, mr_tree_at(old, i))) {
                        compare_fields(sides, applier, mr_tree_at(old, i), mr_tree_at(old, i),
                                       REWRITING);
                        mr_tree_remove_at(old, i);
                }
        MR_TREE_EACH (fields, old)
                if (mr_tree_size(next) > 0)
                        compare_fields(sides, applier, fields,
                                       mr_tree_at(next, fields_at) ?: mr_tree_at(next, 0),
                                       REWRITING);
                else {
                        before_note_edit(sides->report, fields, NULL);
                        before_add(sides->report, MR_UNKNOWN, NULL,
                                   "%s loses a source or an entry of a generator; " CHECK, applier);
                }
        for (size_t i = mr_tree_size(old); i < mr_tree_size(next); i++)
                if (mr_tree_find(mr_tree_at(next, i), "entry[0].exclude", false) ||
                    mr_tree_has_string(mr_tree_get(mr_tree_at(next, i), "generators"), "merge") ||
                    (!may_add && !mr_tree_get(mr_tree_at(next, i), "entry"))) {
                        before_note_edit(sides->report, NULL, mr_tree_at(next, i));
                        before_add(
                                sides->report, MR_UNKNOWN, NULL,
                                "%s gets another source, or its generators override more; " CHECK,
                                applier);
                }
        compare_hazards(sides, applier);
}

static char *key_of_targets(const char *applier, const MrTree *from, const MrTree *to) {
        MrBuf key = {};

        mr_buf_printf(&key, "applier %s", applier);
        for (size_t i = 0; i < mr_tree_size(from); i++)
                mr_buf_printf(&key, " -%s", mr_tree_key(from, i));
        for (size_t i = 0; i < mr_tree_size(to); i++)
                mr_buf_printf(&key, " +%s", mr_tree_key(to, i));
        return mr_buf_take(&key);
}

/* Returns whether each old one is still on the route. */
static bool compare_appliers(Sides *sides, const char *key, const MrTree *old, const MrTree *next) {
        bool has_all = true;

        MR_TREE_EACH (from, old) {
                const char *applier = mr_tree_key(old, from_at);
                const MrTree *to = mr_tree_get(next, applier);
                if (!to)
                        add_step(sides, applier, "no longer applies", key, DELETED);
                else if (set_add(sides->compared, key_of_targets(applier, from, to)))
                        compare_targets(sides, applier, from, to, false);
                has_all &= !!to;
        }
        MR_TREE_EACH (to, next) {
                const char *applier = mr_tree_key(next, to_at);
                if (mr_tree_get(old, applier) || mr_streq(applier, key))
                        continue;
                add_step(sides, applier, "begins to apply", key, "; " CHECK);
                if (set_add(sides->compared, mr_strf("new %s", applier)))
                        before_note_edit(sides->report, NULL,
                                         mr_tree_get(mr_tree_at(to, 0), "fields"));
        }
        return has_all;
}

void steps_compare_unread(Sides *sides, const char *applier) {
        _cleanup_(mr_tree_freep) MrTree *unread = mr_tree_new_list();
        const MrTree *next = mr_tree_get(sides->next.targets, applier);

        MR_TREE_EACH_IN (target, sides->old.targets, applier)
                if (mr_tree_get_bool(target, "is_unread", false))
                        mr_tree_append(unread, mr_tree_share(target));
        if (mr_tree_size(unread) > 0 && next)
                compare_targets(sides, applier, unread, next, true);
        else if (mr_tree_size(unread) > 0)
                add_step(sides, applier, "no longer applies", "the files in its path (not read)",
                         DELETED);
}

void steps_compare(Sides *sides, const char *key, const MrTree *from, const MrTree *to) {
        if (!mr_tree_get(from, "files") || !mr_tree_get(to, "files"))
                return;
        const bool is_listed =
                           compare_kustomizations(sides, key, mr_tree_get(from, "kustomizations"),
                                                  mr_tree_get(to, "kustomizations")),
                   is_applied = compare_appliers(sides, key, mr_tree_get(from, "appliers"),
                                                 mr_tree_get(to, "appliers"));

        compare_unlisted(sides, key, from, to);
        if (!is_listed || !is_applied || !route_has_moved(&sides->old, from, to))
                return;
        before_note_edit(sides->report, mr_tree_get(from, "files"), mr_tree_get(to, "files"));
        steering_add(sides, "the move of ", key, " may make a tool skip or delete it; " CHECK);
}
