/* Finds what the path of an applier holds. That path begins at the root of a repository, and the
 * command does not say where this is. */

#include <fnmatch.h>
#include <string.h>
#include <unistd.h>

#include "io/appliers.h"
#include "private.h"
#include "sdk/str.h"

/* Adds the folders that are read and are `path` below `root`. If the command names only a part of
 * that path, its top folders stand for it. */
static void match_below(const Survey *survey, const char *root, const char *path, MrTree *found) {
        _cleanup_free_ char *whole = mr_strf("%s%s%s", root, *path ? "/" : "", path),
                            *real = folders_resolve(".", whole);
        const char *last = NULL;

        for (size_t i = 0; i < mr_tree_size(survey->names); i++) {
                const char *folder = mr_tree_key(survey->names, i), *rest = mr_below(folder, root);
                if (last && mr_below(folder, last))
                        continue;
                if (mr_streq(folder, real) || (*real && mr_below(folder, real)) ||
                    (rest && strchr(path, '*') && fnmatch(path, rest, 0) == 0))
                        mr_tree_set(found, last = folder, NULL);
        }
}

/* A copy of a subfolder lacks the start of the path. */
static void match_end(const Survey *survey, const char *path, MrTree *found) {
        for (; mr_tree_size(found) == 0 && (path = strchr(path, '/'));) {
                _cleanup_free_ char *name = mr_strf("%s/kustomization.yaml", ++path);
                for (size_t i = 0; i < mr_tree_size(survey->names); i++)
                        if (mr_streq(mr_tree_string(mr_tree_at(survey->names, i)), name))
                                mr_tree_set(found, mr_tree_key(survey->names, i), NULL);
        }
}

/* Takes the nearest folder above the applier's file that has the path. The place gets `folders`,
 * the set of their real paths, and `unread` if the path exists but is not read. */
static void locate(const Survey *survey, const char *source, MrTree *target, MrTree *place) {
        const char *path = mr_tree_get_string(target, "path");
        _cleanup_free_ char *root = folders_resolve(".", source);
        MrTree *found = mr_tree_need_map(place, "folders");

        for (char *slash; (slash = strrchr(root, '/')) && slash > root;) {
                *slash = '\0';
                _cleanup_free_ char *whole = mr_strf("%s/%s", root, path);
                /* Each folder has the root of a repository, so all count. */
                if (!*path && !mr_tree_get(survey->names, root))
                        break;
                match_below(survey, root, path, found);
                if (*path && mr_tree_size(found) > 0)
                        return;
                if (*path && access(whole, F_OK) == 0 && !mr_tree_get(place, "unread"))
                        mr_tree_set_bool(place, "unread", folders_may_hold_ours(whole));
        }
        if (!mr_tree_get(place, "unread"))
                match_end(survey, path, found);
}

static void add_keys(const MrTree *keys, MrTree *set) {
        for (size_t i = 0; i < mr_tree_size(keys); i++)
                mr_tree_set(set, mr_tree_key(keys, i), NULL);
}

static void add_folder(const MrTree *folder, MrTree *place) {
        add_keys(mr_tree_get(folder, "builds"), mr_tree_need_map(place, "builds"));
        if (mr_tree_get_bool(folder, "may_hold_more", false))
                mr_tree_set_bool(place, "unread", true);
}

/* The first subfolder on the way to a file that has a kustomization, or NULL. */
static const MrTree *kustomization_above(const Survey *survey, const char *root, const char *file) {
        for (const char *end = file; (end = strchr(end, '/')); end++) {
                _cleanup_free_ char *path = mr_strf("%s/%.*s", root, (int) (end - file), file);
                if (mr_tree_get_bool(survey_folder(survey, path), "exists", false))
                        return survey_folder(survey, path);
        }
        return NULL;
}

/* A chart or a plugin may read more, so `builds` keeps the other files of the folder. */
static void add_reads(const Survey *survey, const char *root, const MrTree *target,
                      MrTree *applier) {
        const MrTree *folder = survey_folder(survey, root), *files = mr_tree_get(folder, "files");
        MrTree *reads = mr_tree_need_map(applier, "reads");

        if (!files)
                add_keys(mr_tree_get(folder, "builds"), reads);
        for (size_t i = 0; i < mr_tree_size(files); i++) {
                const MrTree *above = kustomization_above(survey, root, mr_tree_key(files, i));
                if (applier_reads(mr_tree_get(applier, "tree"), target, mr_tree_key(files, i)))
                        add_keys(mr_tree_get(above, "builds") ?: mr_tree_at(files, i), reads);
        }
}

/* Returns whether the path is here. */
static bool add_place(const Survey *survey, MrTree *applier, MrTree *target, MrTree *places) {
        MrTree *place = mr_tree_append(places, mr_tree_new_map());

        mr_tree_set(place, "target", mr_tree_share(target));
        locate(survey, mr_tree_get_string(applier, "source"), target, place);
        const MrTree *found = mr_tree_get(place, "folders");
        for (size_t i = 0; i < mr_tree_size(found); i++) {
                add_folder(survey_folder(survey, mr_tree_key(found, i)), place);
                add_reads(survey, mr_tree_key(found, i), target, applier);
        }
        return mr_tree_size(found) > 0 || mr_tree_get(place, "unread");
}

/* If other paths are here, one that is not belongs to another repository, or is gone. */
static void guess_absent(MrTree *applier, bool is_any_here) {
        const MrTree *places = mr_tree_get(applier, "places");

        for (size_t i = 0; i < mr_tree_size(places); i++) {
                MrTree *place = mr_tree_at(places, i);
                if (mr_tree_size(mr_tree_get(place, "folders")) > 0 ||
                    mr_tree_get(place, "unread")) {
                        mr_tree_set_bool(applier, "is_here", true);
                        continue;
                }
                mr_tree_set_bool(place, "unread",
                                 !is_any_here || survey_has_hint(mr_tree_get(place, "target")) ||
                                         survey_has_hint(mr_tree_find(applier, "tree.metadata.name",
                                                                      false)));
        }
}

/* `others` has the appliers that are not known to hold ours. */
static bool holds_ours(const MrTree *place, const MrTree *others) {
        const MrTree *builds = mr_tree_get(place, "builds");

        for (size_t i = 0; i < mr_tree_size(builds); i++)
                if (!mr_tree_get(others, mr_tree_key(builds, i)))
                        return true;
        return mr_tree_get_bool(place, "unread", false);
}

/* An applier also holds what the appliers in its path hold. */
static MrTree *find_others(const MrTree *appliers) {
        MrTree *others = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(appliers); i++)
                mr_tree_set(others, mr_tree_key(appliers, i), NULL);
        for (size_t n = SIZE_MAX; mr_tree_size(others) < n;) {
                n = mr_tree_size(others);
                for (size_t i = 0; i < mr_tree_size(appliers); i++) {
                        const MrTree *places = mr_tree_get(mr_tree_at(appliers, i), "places");
                        for (size_t k = 0; k < mr_tree_size(places); k++)
                                if (holds_ours(mr_tree_at(places, k), others))
                                        mr_tree_remove(others, mr_tree_key(appliers, i));
                }
        }
        return others;
}

static void remove_keys(MrTree *map, const MrTree *keys) {
        for (size_t i = mr_tree_size(map); i-- > 0;)
                if (mr_tree_get(keys, mr_tree_key(map, i)))
                        mr_tree_remove_at(map, i);
}

static void keep_ours(MrTree *applier, const MrTree *others) {
        MrTree *places = mr_tree_get(applier, "places");

        for (size_t i = mr_tree_size(places); i-- > 0;) {
                MrTree *place = mr_tree_at(places, i), *builds = mr_tree_get(place, "builds");
                remove_keys(builds, others);
                if (!holds_ours(place, others))
                        mr_tree_remove_at(places, i);
                else if (mr_tree_get_bool(place, "unread", false))
                        mr_tree_set_bool(applier, "unread", true);
        }
        for (size_t i = 0; i < mr_tree_size(places); i++)
                add_folder(mr_tree_at(places, i), applier);
}

void paths_follow(const Survey *survey) {
        bool is_any_here = false;

        for (size_t i = 0; i < mr_tree_size(survey->appliers); i++) {
                MrTree *applier = mr_tree_at(survey->appliers, i);
                _cleanup_(mr_tree_freep) MrTree *targets =
                        applier_targets(mr_tree_get(applier, "tree"));
                for (size_t k = 0; k < mr_tree_size(targets); k++)
                        is_any_here |= add_place(survey, applier, mr_tree_at(targets, k),
                                                 mr_tree_need_list(applier, "places"));
        }
        for (size_t i = 0; i < mr_tree_size(survey->appliers); i++)
                guess_absent(mr_tree_at(survey->appliers, i), is_any_here);
        _cleanup_(mr_tree_freep) MrTree *others = find_others(survey->appliers);
        remove_keys(survey->appliers, others);
        for (size_t i = 0; i < mr_tree_size(survey->appliers); i++)
                keep_ours(mr_tree_at(survey->appliers, i), others);
        for (size_t i = 0; i < mr_tree_size(survey->folders); i++)
                remove_keys(mr_tree_get(mr_tree_at(survey->folders, i), "builds"), others);
}
