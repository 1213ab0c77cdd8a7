/* Finds the steps that may apply a file: the kustomizations that list it, and each applier whose
 * path is a folder above it or above one of those. */

#include <string.h>
#include <unistd.h>

#include "private.h"

/* Flux leaves out JSON, and the settings of some CI systems. */
#define SKIPPED_BY_FLUX                                                                            \
        "appveyor\\.yml|cloudbuild\\.yaml|codeship-services\\.yml|codeship-steps\\.yml"

/* --- the index */

/* A name may be "KEY=FILE" in a generator, or begin at the root of a repository in Argo CD. */
static void add_named(Survey *survey, const char *folder, const MrTree *tree) {
        const char *text = mr_tree_string(tree) ?: "";
        const char *name = strchr(text, '=') ? strchr(text, '=') + 1 : text;
        _cleanup_(mr_tree_freep) MrTree *found = mr_tree_new_map();

        mr_tree_set(survey->named, survey_resolve(survey, folder, name), NULL);
        if ((*text == '$' || *text == '/') && strchr(text, '/') && !strchr(text, '*'))
                survey_locate(survey, NULL, strchr(text, '/') + 1, found);
        for (size_t i = 0; i < mr_tree_size(found); i++)
                mr_tree_set(survey->named, mr_tree_key(found, i), NULL);
        MR_TREE_EACH (part, tree)
                add_named(survey, folder, part);
}

static void add_listers(Survey *survey) {
        const MrTree *read = survey->documents->folders.read;

        MR_TREE_EACH (entry, read) {
                const char *folder = survey_path(survey, mr_tree_key(read, entry_at));
                const MrTree *inputs = mr_tree_get(entry, "inputs");
                for (size_t i = 0; i < mr_tree_size(inputs); i++) {
                        const char *path = survey_path(survey, mr_tree_key(inputs, i));
                        if (path)
                                mr_tree_set(mr_tree_need_map(survey->listers, path), folder, NULL);
                }
                add_named(survey, folder, mr_tree_get(entry, "kustomization"));
        }
}

typedef struct Generating {
        Survey *survey;
        const char *file;
} Generating;

/* Argo CD adds the folder of the file to its values, as `path`. */
static void read_entries(const void *userdata, const char *glob, MrTree *list) {
        const Generating *generating = userdata;
        _cleanup_(mr_tree_freep) MrTree *found = mr_tree_new_map();

        survey_locate(generating->survey, generating->file, glob, found);
        for (size_t i = 0; i < mr_tree_size(found); i++) {
                const char *path = mr_tree_key(found, i);
                _cleanup_(mr_tree_freep) MrTree *documents = survey_read(generating->survey, path);
                _cleanup_free_ char *folder = path_folder(path);
                const MrTree *values = mr_tree_at(documents, 0);
                MrTree *entry = mr_tree_append(list, mr_tree_type(values) == MR_TREE_MAP
                                                             ? mr_tree_copy(values)
                                                             : mr_tree_new_map());
                mr_tree_set(generating->survey->named, path, NULL);
                mr_tree_set_string(entry, "path", *folder ? folder + 1 : "*");
                mr_tree_set_string(entry, "path.filename", path);
                mr_tree_set(entry, "path.content", TAKE(documents));
        }
}

/* Returns whether a path that the command does not name exists. */
static bool look_outside(const MrTree *entry, MrTree *target) {
        _cleanup_free_ char *root = folders_resolve(".", mr_tree_get_string(entry, "source"));
        const char *path = mr_tree_find_string(target, "fields.path");

        for (char *slash; *path && (slash = strrchr(root, '/')) && slash > root;) {
                *slash = '\0';
                _cleanup_free_ char *whole = mr_strf("%s/%s", root, path);
                if (access(whole, F_OK) == 0)
                        return mr_tree_set_bool(target, "is_unread", folders_may_hold_ours(whole));
        }
        return false;
}

/* Returns whether its path exists. */
static bool add_target(Survey *survey, const char *key, const MrTree *entry, MrTree *fields) {
        MrTree *target = tree_add_named(survey->targets, key, "applier", key),
               *folders = mr_tree_need_map(target, "folders");

        mr_tree_set(target, "fields", mr_tree_share(fields));
        mr_tree_set_int(target, "index", (int64_t) tree_count(survey->targets, key));
        survey_locate(survey, mr_tree_get_string(entry, "file"), mr_tree_get_string(fields, "path"),
                      folders);
        for (size_t i = mr_tree_size(folders); i-- > 0;)
                if (mr_tree_type(mr_tree_get(survey->files, mr_tree_key(folders, i))) ==
                    MR_TREE_MAP)
                        mr_tree_remove_at(folders, i);
        for (size_t i = 0; i < mr_tree_size(folders); i++)
                mr_tree_append(mr_tree_need_list(survey->covers, mr_tree_key(folders, i)),
                               mr_tree_share(target));
        add_named(survey, mr_tree_size(folders) == 1 ? mr_tree_key(folders, 0) : NULL,
                  mr_tree_get(entry, "tree"));
        const bool is_here = mr_tree_size(folders) > 0 || look_outside(entry, target);
        if (files_tree_has_ours(survey,
                                mr_tree_get(fields, "helm") ?: mr_tree_get(fields, "values")))
                mr_tree_set_bool(target, "is_unread", true);
        return is_here;
}

/* A path that is missing may be in another repository. If other paths are here, it counts only with
 * a name that suggests our resources. */
void routes_index(Survey *survey) {
        bool is_any_here = false;

        add_listers(survey);
        MR_TREE_EACH (entries, survey->objects)
                MR_TREE_EACH (entry, objects_role(entries) == ROLE_APPLIER ? entries : NULL) {
                        const Generating generating = {survey, mr_tree_get_string(entry, "file")};
                        _cleanup_(mr_tree_freep) MrTree *list =
                                applier_targets(mr_tree_get(entry, "tree"),
                                                &(ApplierFiles){read_entries, &generating});
                        MR_TREE_EACH (fields, list)
                                is_any_here |=
                                        add_target(survey, mr_tree_key(survey->objects, entries_at),
                                                   entry, fields);
                }
        MR_TREE_EACH (targets, survey->targets)
                MR_TREE_EACH (target, targets)
                        if (tree_count(target, "folders") == 0 && !mr_tree_get(target, "is_unread"))
                                mr_tree_set_bool(target, "is_unread",
                                                 !is_any_here ||
                                                         objects_is_hint(mr_tree_get_string(
                                                                 target, "applier")) ||
                                                         objects_is_hint(mr_tree_find_string(
                                                                 target, "fields.path")));
}

/* --- routes */

/* A place says where a file is, as seen from the path of an applier. With a wildcard, the name of
 * the folder may be that of the Application. */
static void add_applier(MrTree *target, const char *folder, const char *rest, const char *spot,
                        MrTree *route) {
        const char *key = mr_tree_get_string(target, "applier"),
                   *path = mr_tree_find_string(target, "fields.path");

        mr_tree_set(mr_tree_need_map(mr_tree_need_map(route, "appliers"), key),
                    NUMBER_KEY(mr_tree_get_int(target, "index", 0)), mr_tree_share(target));
        if (!spot)
                return;
        _cleanup_free_ char *place =
                mr_strf("%.1s %s %s", spot, key, strpbrk(path, "*?[") ? folder : rest);
        mr_tree_set_string(mr_tree_need_map(route, "places"), place, spot);
}

static void add_kustomization(const Survey *survey, const char *folder, bool is_applied,
                              MrTree *route);

/* `spot` is NULL if a kustomization lists the file, which may then be anywhere. A folder that is
 * listed may get its kustomization from a tool. */
static void add_folders_above(const Survey *survey, const char *folder, const char *spot,
                              MrTree *route) {
        _cleanup_free_ char *above = mr_strdup(folder);
        bool is_covered = false;

        for (char *slash = above; slash; (slash = strrchr(above, '/')) ? *slash = '\0' : 0) {
                if (survey_kustomization(survey, above))
                        mr_tree_set(mr_tree_need_map(route, "unlisted"), above, NULL);
                else
                        MR_TREE_EACH_IN (lister, survey->listers, above)
                                add_kustomization(
                                        survey,
                                        mr_tree_key(mr_tree_get(survey->listers, above), lister_at),
                                        false, route);
                MR_TREE_EACH_IN (target, survey->covers, above) {
                        add_applier(target, folder, folder + strlen(above), spot, route);
                        is_covered = true;
                }
        }
        if (spot && !is_covered)
                mr_tree_set_string(mr_tree_need_map(route, "places"), spot, spot);
}

/* A spot is a folder, after a letter for what the route has there. */
static void visit(const Survey *survey, const char *path, bool is_folder, bool is_applied,
                  MrTree *route) {
        const MrTree *listers = mr_tree_get(survey->listers, path);
        _cleanup_free_ char *folder = is_folder ? mr_strdup(path) : path_folder(path);
        const bool is_skipped = mr_ends_with(path, ".json") ||
                                (*path && mr_matches(strrchr(path, '/') + 1, SKIPPED_BY_FLUX));
        _cleanup_free_ char *spot = mr_strf("%c%s",
                                            is_folder    ? 'k'
                                            : is_skipped ? 's'
                                                         : 'f',
                                            folder);

        mr_tree_set(mr_tree_need_map(route, "files"), path, NULL);
        mr_tree_set(mr_tree_need_map(route, "spots"), spot, NULL);
        add_folders_above(survey, folder, listers ? NULL : spot, route);
        for (size_t i = 0; i < mr_tree_size(listers); i++)
                add_kustomization(survey, mr_tree_key(listers, i),
                                  is_applied && mr_below(path, mr_tree_key(listers, i)), route);
}

static void add_kustomization(const Survey *survey, const char *folder, bool is_applied,
                              MrTree *route) {
        MrTree *all = mr_tree_need_map(route, "kustomizations");

        if (mr_tree_get(all, folder) && (is_applied || !mr_tree_get_bool(all, folder, false)))
                return;
        mr_tree_set_bool(all, folder, is_applied);
        visit(survey, folder, true, is_applied, route);
}

static void add_entry(const Survey *survey, const MrTree *entry, MrTree *route) {
        if (mr_tree_get(entry, "file"))
                visit(survey, mr_tree_get_string(entry, "file"), false, true, route);
        else if (mr_tree_get(entry, "folder"))
                add_kustomization(survey, mr_tree_get_string(entry, "folder"),
                                  mr_tree_get_int(entry, "role", 0) == ROLE_PRODUCER, route);
        const MrTree *listing = mr_tree_get(route, "kustomizations");
        for (size_t i = 0; i < mr_tree_size(listing); i++)
                mr_tree_remove(mr_tree_get(route, "unlisted"), mr_tree_key(listing, i));
}

MrTree *route_of_entry(const Survey *survey, const MrTree *entry) {
        MrTree *route = mr_tree_new_map();

        add_entry(survey, entry, route);
        return route;
}

MrTree *route_of(const Survey *survey, const char *key) {
        MrTree *route = mr_tree_get(survey->objects, key) ? mr_tree_new_map() : NULL;

        MR_TREE_EACH_IN (entry, survey->objects, key)
                add_entry(survey, entry, route);
        return route;
}

/* Whether something may choose files by their names. */
static bool has_filter(const Survey *survey, const MrTree *route) {
        MR_TREE_EACH_IN (targets, route, "appliers")
                MR_TREE_EACH (target, targets)
                        if (mr_tree_find(target, "fields.directory.include", false) ||
                            mr_tree_find(target, "fields.directory.exclude", false) ||
                            mr_tree_find(target, "fields.plugin", false))
                                return true;
        for (size_t i = 0; i < mr_tree_size(survey->files); i++)
                if (mr_ends_with(mr_tree_key(survey->files, i), "/.sourceignore") ||
                    mr_ends_with(mr_tree_key(survey->files, i), "/.helmignore"))
                        return true;
        MR_TREE_EACH (entries, survey->objects)
                if (objects_role(entries) == ROLE_SOURCE &&
                    (mr_tree_find(entries, "[0].tree.spec.ignore", false) ||
                     mr_tree_find(entries, "[0].tree.spec.sparseCheckout", false)))
                        return true;
        return false;
}

bool route_has_moved(const Survey *old, const MrTree *from, const MrTree *to) {
        const MrTree *places = mr_tree_get(from, "places"), *files = mr_tree_get(from, "files");

        MR_TREE_EACH (spot, places)
                if (!mr_tree_get(mr_tree_get(to, "places"), mr_tree_key(places, spot_at)) &&
                    !mr_tree_get(mr_tree_get(to, "spots"), mr_tree_string(spot)))
                        return true;
        for (size_t i = 0; i < mr_tree_size(files); i++)
                if (!mr_tree_get(mr_tree_get(to, "files"), mr_tree_key(files, i)))
                        return has_filter(old, from);
        return false;
}
