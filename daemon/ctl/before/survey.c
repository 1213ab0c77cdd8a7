/* Describes what each folder of one side would apply. */

#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "io/appliers.h"
#include "kafka/trees.h"
#include "private.h"
#include "sdk/str.h"

/* The reader applies these fields, or they cannot take anything from a cluster. */
#define HARMLESS                                                                                   \
        "apiVersion|kind|metadata|resources|bases|images|sortOptions|generatorOptions|"            \
        "(configMap|secret)Generator"
#define REMOTE ".*(:|//|\\?).*|github\\.com/.*"
#define STEERING "(strimzi|millrace)\\.io|fluxcd\\.io/force|argoproj\\.io/hook|(Force|Replace)=true"
#define APPLIED "namespace|labels|commonLabels"

/* The search from one folder. */
typedef struct Search {
        const Folders *folders;
        const MrTree *files; /* real path → the keys of its resources and appliers */
        const char *root;
        MrTree *folder; /* its entry in the survey */
} Search;

static void add_file(MrTree *files, const char *source, const char *key) {
        _cleanup_free_ char *real = folders_resolve(".", source);

        mr_tree_set(mr_tree_need_map(files, real), key, NULL);
}

static MrTree *files_of(const Documents *documents, const MrTree *appliers) {
        MrTree *files = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(documents->places); i++) {
                const Document *one =
                        documents->items[mr_tree_int(mr_tree_at(documents->places, i), 0)];
                if (!one->resource.kind->is_data)
                        add_file(files, one->source, mr_tree_key(documents->places, i));
        }
        for (size_t i = 0; i < mr_tree_size(documents->flaws); i++) {
                const MrTree *list = mr_tree_at(documents->flaws, i);
                for (size_t k = 0; k < mr_tree_size(list); k++)
                        add_file(files, mr_tree_get_string(mr_tree_at(list, k), "source"),
                                 mr_tree_key(documents->flaws, i));
        }
        for (size_t i = 0; i < mr_tree_size(appliers); i++)
                add_file(files, mr_tree_get_string(mr_tree_at(appliers, i), "source"),
                         mr_tree_key(appliers, i));
        return files;
}

static bool is_read(const Search *search, const char *path) {
        _cleanup_free_ char *parent = mr_strndup(path, (size_t) (strrchr(path, '/') - path));

        return mr_tree_get(search->folders->read, folders_is_document(path) ? parent : path) ||
               mr_tree_get(search->files, path);
}

/* The old files may be an extract, so only what is below the root must be there. */
static bool is_missing(const char *path, const char *name) {
        return !mr_matches(name, REMOTE "|\\.\\..*") && access(path, F_OK) < 0;
}

static bool is_hint(const char *text) {
        return strcasestr(text, "kafka") && !strstr(text, "strimzi-kafka-operator");
}

bool survey_has_hint(const MrTree *tree) {
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(tree, 0, &text);
        return is_hint(text.data);
}

static void add_unread(const Search *search, const char *path, const char *name) {
        const bool is_remote = mr_matches(name, REMOTE);

        mr_tree_set_bool(mr_tree_get(search->folder, "unread"), name, is_remote);
        if (is_remote || access(path, F_OK) < 0 ? is_hint(name) : folders_may_hold_ours(path))
                mr_tree_set_bool(search->folder, "may_hold_more", true);
}

static void follow(const Search *search, const char *path) {
        const MrTree *inputs = mr_tree_get(mr_tree_get(search->folders->read, path), "inputs");

        if (mr_tree_get(mr_tree_get(search->folder, "seen"), path))
                return;
        mr_tree_set_bool(mr_tree_get(search->folder, "seen"), path, true);
        for (size_t i = 0; i < mr_tree_size(inputs); i++) {
                const char *name = mr_tree_string(mr_tree_at(inputs, i));
                if (mr_streq(path, search->root) && is_missing(mr_tree_key(inputs, i), name))
                        mr_tree_set(mr_tree_get(search->folder, "missing"), name, NULL);
                else if (is_read(search, mr_tree_key(inputs, i)))
                        follow(search, mr_tree_key(inputs, i));
                else if (!mr_tree_get(search->folders->skipped, mr_tree_key(inputs, i)))
                        add_unread(search, mr_tree_key(inputs, i), name);
        }
        for (size_t i = mr_tree_place(search->files, path);
             !inputs && i < mr_tree_size(search->files); i++) {
                const char *file = mr_tree_key(search->files, i);
                const MrTree *keys = mr_tree_at(search->files, i);
                if (!mr_starts_with(file, path))
                        break;
                for (size_t k = 0; strchr("/", file[strlen(path)]) && k < mr_tree_size(keys); k++)
                        mr_tree_set_bool(mr_tree_get(search->folder, "builds"),
                                         mr_tree_key(keys, k), mr_below(file, search->root));
                if (mr_streq(path, search->root) && file[strlen(path)] == '/')
                        mr_tree_set(mr_tree_need_map(search->folder, "files"),
                                    file + strlen(path) + 1, mr_tree_copy(keys));
        }
}

/* Whether a patch with this target, or this patch itself, is for other programs. The kind and the
 * name of a target are regular expressions. */
static bool is_foreign(const Survey *survey, const MrTree *tree) {
        const char *kind = mr_tree_get_string(tree, "kind"),
                   *name = mr_tree_get_string(mr_tree_get(tree, "metadata") ?: tree, "name");

        if (!kind || !mr_matches(kind, "[A-Za-z]+") || registry_find(survey->registry, kind))
                return false;
        for (size_t i = 0; i < mr_tree_size(survey->appliers); i++) {
                const MrTree *applier = mr_tree_get(mr_tree_at(survey->appliers, i), "tree");
                if (mr_streq(kind, mr_tree_get_string(applier, "kind")) &&
                    (!name || !mr_matches(name, "[a-z0-9-]+") ||
                     mr_streq(name, mr_tree_string(mr_tree_find(applier, "metadata.name", false)))))
                        return false;
        }
        return true;
}

/* Whether a patch deletes or replaces something. */
static bool removes(const MrTree *patch) {
        for (size_t i = 0; i < mr_tree_size(patch); i++)
                if (mr_streq(mr_tree_key(patch, i), "$patch") ||
                    mr_tree_type(mr_tree_at(patch, i)) == MR_TREE_NULL ||
                    removes(mr_tree_at(patch, i)))
                        return true;
        return false;
}

/* A patch of an applier counts with the fields that would count in the applier itself. */
static void add_document(const Survey *survey, const MrTree *document, MrTree *list) {
        static const char *const without_path[] = {
                "spec.destination", "spec.generators", "spec.template.metadata.name",
                "spec.template.spec.destination", "spec.templatePatch"};

        if (!applier_is(document) || removes(document))
                return (void) mr_tree_append(list, mr_tree_copy(document));
        _cleanup_(mr_tree_freep) MrTree *targets = applier_targets(document),
                                        *fields = applier_hazards(document);
        for (size_t i = 0; i < mr_tree_size(targets); i++) {
                const MrTree *target = mr_tree_at(targets, i);
                for (size_t k = 0; k < mr_tree_size(target); k++)
                        if (!mr_streq(mr_tree_string(mr_tree_at(target, k)), ""))
                                survey_add_field(survey, NULL, mr_tree_key(target, k),
                                                 mr_tree_at(target, k), fields);
        }
        for (size_t i = 0; mr_tree_size(targets) == 0 && i < MR_ELEMENTS(without_path); i++)
                survey_add_field(survey, NULL, without_path[i],
                                 mr_tree_find(document, without_path[i], false), fields);
        if (mr_tree_size(fields) > 0)
                mr_tree_append(list, TAKE(fields));
}

/* Lists the values of a field, with the content of each file in `root` that they name. It leaves
 * out the patches of other programs' kinds. */
static void flatten(const Survey *survey, const char *root, const MrTree *tree, bool is_patch,
                    MrTree *list) {
        const char *text = mr_tree_string(tree);
        _cleanup_free_ char *path = text && root ? folders_resolve(root, text) : NULL;
        const MrTree *target = mr_tree_get(tree, "target");
        _cleanup_(mr_tree_freep) MrTree *documents = NULL;
        _cleanup_buf_ MrBuf file = {};
        const size_t start = mr_tree_size(list);

        if (is_foreign(survey, target))
                return;
        for (size_t i = 0; i < mr_tree_size(tree); i++) {
                const size_t n = mr_tree_size(list);
                /* The target comes last. Its patch may have nothing that counts. */
                if (!is_patch || mr_tree_at(tree, i) != target || n > start)
                        flatten(survey, root, mr_tree_at(tree, i), is_patch && !target, list);
                if (mr_tree_size(list) > n)
                        mr_tree_append(list, mr_tree_new_string(mr_tree_key(tree, i)));
        }
        if (path && (mr_below(path, root) || folders_is_document(path)) &&
            read_file_text(path, MR_DOCUMENT_MAX, &file, NULL) >= 0)
                text = mr_buf_text(&file);
        if (text && mr_yaml_read(text, strlen(text), NULL, &documents, NULL, NULL) < 0)
                mr_tree_append(list, mr_tree_new_string(text));
        else if (!text && tree && mr_tree_type(tree) < MR_TREE_LIST)
                mr_tree_append(list, mr_tree_copy(tree));
        for (size_t i = 0; i < mr_tree_size(documents); i++)
                if (!is_patch || !is_foreign(survey, mr_tree_at(documents, i)))
                        add_document(survey, mr_tree_at(documents, i), list);
}

/* Our own labels and annotations steer a resource. Some of the tools' make them recreate it. */
static bool is_foreign_metadata(const char *key, const MrTree *value) {
        _cleanup_buf_ MrBuf text = {};

        if (!mr_matches(key, "labels|commonLabels|commonAnnotations|commonMetadata"))
                return false;
        mr_json_write(value, 0, &text);
        return !mr_matches(text.data, ".*(" STEERING ").*");
}

void survey_add_field(const Survey *survey, const char *root, const char *key, const MrTree *value,
                      MrTree *fields) {
        const bool has_variables = mr_streq(key, "postBuild");
        _cleanup_(mr_tree_freep) MrTree *used =
                has_variables ? variables_used(value, survey->used) : NULL;

        if (is_foreign_metadata(key, value))
                return;
        flatten(survey, root, has_variables ? used : value, mr_starts_with(key, "patches"),
                mr_tree_need_list(fields, key));
        if (mr_tree_size(mr_tree_get(fields, key)) == 0)
                mr_tree_remove(fields, key);
}

static void add_fields(const Survey *survey, const char *root, const MrTree *kustomization,
                       MrTree *folder) {
        const MrTree *builds = mr_tree_get(folder, "builds");
        const bool is_component = mr_streq(mr_tree_get_string(kustomization, "kind"), "Component");
        bool is_overlay = mr_tree_size(mr_tree_get(folder, "unread")) > 0 || is_component ||
                          mr_tree_get(kustomization, "helmCharts");

        for (size_t i = 0; i < mr_tree_size(builds); i++)
                is_overlay |= !mr_tree_bool(mr_tree_at(builds, i), false);
        mr_tree_set_bool(folder, "is_overlay", is_overlay);
        mr_tree_set_bool(folder, "is_component", is_component);
        for (size_t i = 0; i < mr_tree_size(kustomization); i++) {
                const char *key = mr_tree_key(kustomization, i) ?: "";
                if (!mr_matches(key, HARMLESS))
                        survey_add_field(survey, root, key, mr_tree_at(kustomization, i),
                                         mr_tree_get(folder, mr_matches(key, APPLIED) ? "applied"
                                                                                      : "fields"));
        }
}

MrTree *survey_folder(const Survey *survey, const char *path) {
        return mr_tree_get(survey->folders, mr_tree_get_string(survey->names, path ?: "") ?: "");
}

MrTree *survey_fields(const MrTree *folder, bool is_overlay) {
        MrTree *fields = folder ? mr_tree_copy(mr_tree_get(folder, "fields")) : mr_tree_new_map();
        const MrTree *applied = is_overlay ? mr_tree_get(folder, "applied") : NULL;

        for (size_t i = 0; i < mr_tree_size(applied); i++)
                mr_tree_set(fields, mr_tree_key(applied, i), mr_tree_copy(mr_tree_at(applied, i)));
        return fields;
}

static void mark_components(const Survey *survey, const MrTree *folder) {
        const MrTree *seen = mr_tree_get(folder, "seen");

        for (size_t i = 0; i < mr_tree_size(seen); i++) {
                MrTree *one = survey_folder(survey, mr_tree_key(seen, i));
                if (mr_tree_get_bool(one, "is_component", false))
                        mr_tree_set_bool(one, "is_used", true);
        }
}

/* A component changes the resources of the kustomization or the applier that names it. */
static void find_components(const Survey *survey) {
        for (size_t i = 0; i < mr_tree_size(survey->folders); i++) {
                const MrTree *folder = mr_tree_at(survey->folders, i);
                if (mr_tree_size(mr_tree_get(folder, "builds")) > 0 ||
                    mr_tree_get(folder, "may_hold_more"))
                        mark_components(survey, folder);
        }
        for (size_t i = 0; i < mr_tree_size(survey->appliers); i++)
                TREE_EACH_IN (place, mr_tree_at(survey->appliers, i), "places")
                        TREE_EACH_IN (name, mr_tree_get(place, "target"), "components") {
                                _cleanup_free_ char *path = folders_resolve(
                                        mr_tree_key(mr_tree_get(place, "folders"), 0) ?: "/",
                                        mr_tree_string(name) ?: "");
                                mark_components(survey, survey_folder(survey, path));
                        }
}

static void add_folders(const Survey *survey) {
        static const char *const parts[] = {"applied", "builds", "fields",
                                            "missing", "seen",   "unread"};
        _cleanup_(mr_tree_freep) MrTree *files = files_of(survey->documents, survey->appliers);
        const Folders *folders = &survey->documents->folders;
        const size_t n = folders_common_length(folders);

        for (size_t i = 0; i < mr_tree_size(folders->read); i++) {
                const char *root = mr_tree_key(folders->read, i);
                _cleanup_free_ char *name = mr_strf("%s/kustomization.yaml", root + n);
                MrTree *folder = mr_tree_need_map(survey->folders, name + 1);
                mr_tree_set_string(survey->names, root, name + 1);
                mr_tree_set_bool(folder, "exists",
                                 mr_tree_get(mr_tree_at(folders->read, i), "kustomization"));
                for (size_t k = 0; k < MR_ELEMENTS(parts); k++)
                        mr_tree_need_map(folder, parts[k]);
                follow(&(Search){folders, files, root, folder}, root);
        }
}

Survey survey_make(const Registry *registry, const Documents *documents, MrTree *take_appliers,
                   const char *used) {
        const Survey survey = {registry,          documents,     mr_tree_new_map(),
                               mr_tree_new_map(), take_appliers, used};
        const MrTree *read = documents->folders.read;

        add_folders(&survey);
        paths_follow(&survey);
        for (size_t i = 0; i < mr_tree_size(read); i++)
                add_fields(
                        &survey, mr_tree_key(read, i),
                        mr_tree_get(mr_tree_at(read, i), "kustomization"),
                        mr_tree_get(survey.folders, mr_tree_string(mr_tree_at(survey.names, i))));
        find_components(&survey);
        return survey;
}

void survey_done(Survey *survey) {
        mr_tree_free(survey->folders);
        mr_tree_free(survey->names);
        mr_tree_free(survey->appliers);
}

bool survey_has(const Survey *survey, const char *key) {
        return mr_tree_get(survey->documents->places, key) ||
               mr_tree_get(survey->documents->flaws, key) || mr_tree_get(survey->appliers, key);
}
