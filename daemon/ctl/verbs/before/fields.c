/* What is left of a step without its harmless fields. A field that names a file stands for the
 * content of that file. */

#include <string.h>

#include "private.h"

/* The fields are those of api/types/kustomization.go in kustomize. These change no kind of ours, or
 * the review compares each thing that they add as an object. */
#define HARMLESS                                                                                   \
        "apiVersion|bases|buildMetadata|configMapGenerator|generatorOptions|helmCharts|imageTags|" \
        "images|kind|metadata|replicas|resources|secretGenerator|sortOptions"
#define APPLIED "commonLabels|labels|namespace"
#define METADATA "commonAnnotations|commonLabels|commonMetadata|labels"
#define NAMES_FOLDERS "generators|helmGlobals|transformers|validators"
/* A file may name further files, and a component further components. */
#define FILES_MAX 1000

typedef struct Field {
        const Sides *sides;
        const Survey *survey;
        const char *folder; /* where names begin; may be NULL */
        MrTree *seen;       /* the set of the paths that the step has read */
        const char *key;
} Field;

static bool is_plain(const char *name) {
        return name && mr_is_object_name(name);
}

/* Whether a patch with this target, or this patch itself, is for other programs. The kind and the
 * name of a target are regular expressions. */
static bool is_foreign(const Field *field, const MrTree *tree) {
        const char *kind = mr_tree_get_string(tree, "kind"),
                   *name = mr_tree_get_string(mr_tree_get(tree, "metadata") ?: tree, "name");
        const MrKind *own = kind ? registry_find(field->survey->registry, kind) : NULL;
        const MrTree *subjects = field->sides->subjects;

        if (!kind || !mr_matches(kind, "[A-Za-z]+") || (own && !own->is_data) ||
            (own && (!is_plain(name) || mr_tree_get(field->sides->names, name))))
                return false;
        _cleanup_free_ char *start = mr_strf("%s/", kind), *end = mr_strf("/%s", name ?: "");
        for (size_t i = mr_tree_place(subjects, start);
             mr_starts_with(mr_tree_key(subjects, i) ?: "", start); i++) {
                _cleanup_free_ char *key = mr_strndup(mr_tree_key(subjects, i),
                                                      strcspn(mr_tree_key(subjects, i), " "));
                if (!is_plain(name) || mr_ends_with(key, end))
                        return false;
        }
        return true;
}

/* Whether a patch deletes or replaces something. */
static bool removes(const MrTree *patch) {
        MR_TREE_EACH (part, patch)
                if (mr_streq(mr_tree_key(patch, part_at), "$patch") ||
                    mr_tree_type(part) == MR_TREE_NULL || removes(part))
                        return true;
        return false;
}

static void add_field(Field field, const MrTree *value, MrTree *fields);

/* A patch of Flux's Kustomization counts with the fields that would count in that itself. */
static void add_patch(const Field *field, const MrTree *patch, MrTree *list) {
        if (is_foreign(field, patch))
                return;
        if (!applier_is(patch) || !mr_streq(mr_tree_get_string(patch, "kind"), "Kustomization") ||
            removes(patch))
                return (void) mr_tree_append(list, mr_tree_copy(patch));
        _cleanup_(mr_tree_freep) MrTree *targets = applier_targets(patch, NULL),
                                        *directives =
                                                applier_directives(mr_tree_get(patch, "metadata"));
        MrTree *fields = mr_tree_merge_patch(applier_hazards(patch), directives);
        const MrTree *target = mr_tree_at(targets, 0);
        for (size_t i = 0; i < mr_tree_size(target); i++)
                if (!mr_streq(mr_tree_string(mr_tree_at(target, i)), ""))
                        add_field((Field){field->sides, field->survey, NULL, field->seen,
                                          mr_tree_key(target, i)},
                                  mr_tree_at(target, i), fields);
        if (mr_tree_size(fields) > 0)
                mr_tree_append(list, TAKE(fields));
        mr_tree_free(fields);
}

static void add_documents(const Field *field, const MrTree *documents, bool is_patch,
                          MrTree *list) {
        MR_TREE_EACH (document, documents)
                if (is_patch)
                        add_patch(field, document, list);
                else
                        mr_tree_append(list, mr_tree_copy(document));
}

static void flatten(const Field *field, const MrTree *tree, bool is_patch, MrTree *list);

static void add_file(const Field *field, const char *path, bool is_patch, MrTree *list) {
        _cleanup_(mr_tree_freep) MrTree *documents = survey_read(field->survey, path);

        if (mr_tree_type(documents) != MR_TREE_LIST)
                return (void) mr_tree_append(list, TAKE(documents));
        add_documents(field, documents, is_patch, list);
        if (!mr_starts_with(field->key, "patches") && !mr_tree_get(field->seen, path) &&
            mr_tree_size(field->seen) < FILES_MAX && mr_tree_set(field->seen, path, NULL))
                flatten(field, documents, false, list);
}

/* Argo CD names a file from the root of a repository as "/PATH" or "$SOURCE/PATH". Returns whether
 * the text is a name. */
static bool add_files(const Field *field, const char *text, bool is_patch, MrTree *list) {
        _cleanup_(mr_tree_freep) MrTree *found = mr_tree_new_map();
        const MrTree *files = field->survey->files;
        bool has_any = false;

        mr_tree_set(found, survey_resolve(field->survey, field->folder, text), NULL);
        if (mr_streq(field->key, "helm") && (*text == '$' || *text == '/') && strchr(text, '/'))
                survey_locate(field->survey, NULL, strchr(text, '/') + 1, found);
        for (size_t i = 0; mr_tree_size(found) > 0 && i < mr_tree_size(files); i++) {
                const char *path = mr_tree_key(files, i);
                if (mr_tree_type(mr_tree_at(files, i)) == MR_TREE_MAP &&
                    (mr_tree_get(found, path) ||
                     (mr_below(path, mr_tree_key(found, 0)) &&
                      mr_matches(field->key, NAMES_FOLDERS) &&
                      survey_kustomization(field->survey, field->folder ?: "/")))) {
                        add_file(field, path, is_patch, list);
                        has_any = true;
                }
        }
        return has_any;
}

static void add_text(const Field *field, const char *text, bool is_patch, MrTree *list) {
        _cleanup_(mr_tree_freep) MrTree *documents = NULL;

        if (add_files(field, text, is_patch, list))
                return;
        if (mr_yaml_read(text, strlen(text), NULL, &documents, NULL, NULL) < 0)
                mr_tree_append(list, mr_tree_new_string(text));
        add_documents(field, documents, is_patch, list);
}

/* Lists the values of a field. It leaves out the patches of other programs' objects. With a target,
 * kustomize ignores the kind and the name in the patch. */
static void flatten(const Field *field, const MrTree *tree, bool is_patch, MrTree *list) {
        const MrTree *target =
                mr_starts_with(field->key, "patches") ? mr_tree_get(tree, "target") : NULL;
        const bool is_of_applier = mr_streq(mr_tree_get_string(target, "kind"), "Kustomization");
        const size_t start = mr_tree_size(list);

        if (is_foreign(field, target))
                return;
        MR_TREE_EACH (part, tree) {
                const size_t n = mr_tree_size(list);
                /* The target comes last. Its patch may have nothing that counts. */
                if (part == target && n > start)
                        mr_tree_append(list, mr_tree_copy(target));
                else if (part != target)
                        flatten(field, part, is_patch && (!target || is_of_applier), list);
                if (mr_tree_size(list) > n)
                        mr_tree_append(list, mr_tree_new_string(mr_tree_key(tree, part_at)));
        }
        if (mr_tree_string(tree))
                add_text(field, mr_tree_string(tree), is_patch, list);
        else if (tree && mr_tree_type(tree) < MR_TREE_LIST)
                mr_tree_append(list, mr_tree_copy(tree));
}

static void add_kustomization(Field field, bool is_applied, MrTree *fields) {
        const MrTree *kustomization = survey_kustomization(field.survey, field.folder);

        for (size_t i = 0; (field.key = mr_tree_key(kustomization, i)); i++)
                if (!mr_matches(field.key, HARMLESS) &&
                    (!is_applied || !mr_matches(field.key, APPLIED)))
                        add_field(field, mr_tree_at(kustomization, i), fields);
}

/* A component changes the resources of the step that names it. */
static void add_components(Field field, const MrTree *names, MrTree *list) {
        const char *start = field.folder;

        MR_TREE_EACH (name, names) {
                _cleanup_(mr_tree_freep) MrTree *fields = mr_tree_new_map();
                field.folder = survey_resolve(field.survey, start, mr_tree_string(name) ?: "");
                if (!field.folder || !survey_kustomization(field.survey, field.folder))
                        mr_tree_append(list, mr_tree_copy(name));
                else if (!mr_tree_get(field.seen, field.folder) &&
                         mr_tree_set(field.seen, field.folder, NULL))
                        add_kustomization(field, false, fields);
                if (mr_tree_size(fields) > 0)
                        mr_tree_append(list, TAKE(fields));
        }
}

/* Whether a step selects objects by a key that `tree` has at any depth. */
static bool is_selected(const char *selectors, const MrTree *tree) {
        MR_TREE_EACH (part, selectors ? tree : NULL) {
                const char *key = mr_tree_key(tree, part_at);
                if (mr_tree_size(part) > 0 ? is_selected(selectors, part)
                                           : key && strstr(selectors, key))
                        return true;
        }
        return false;
}

/* Our own labels and annotations steer a resource, and a patch may select it by any other. */
static bool is_foreign_metadata(const Field *field, const MrTree *value) {
        _cleanup_(mr_tree_freep) MrTree *directives = applier_directives(value);
        _cleanup_free_ char *text = tree_json(value);

        return mr_tree_size(directives) == 0 && !strstr(text, "strimzi.io") &&
               !strstr(text, "millrace.io") && !strstr(text, "\"fields\"") &&
               !is_selected(field->sides->selectors.data, value);
}

static void add_field(Field field, const MrTree *value, MrTree *fields) {
        _cleanup_(mr_tree_freep) MrTree *list = mr_tree_new_list();

        if (mr_streq(field.key, "postBuild"))
                mr_tree_append(list, variables_used(field.sides, value));
        else if (mr_streq(field.key, "components"))
                add_components(field, value, list);
        else if (mr_matches(field.key, "destination|entry|namespace|path|targetNamespace"))
                mr_tree_append(list, mr_tree_copy(value));
        else if (!mr_matches(field.key, METADATA) || !is_foreign_metadata(&field, value))
                flatten(&field, value, mr_starts_with(field.key, "patches"), list);
        if (mr_tree_size(list) > 1 || mr_tree_type(mr_tree_at(list, 0)) != MR_TREE_NULL)
                mr_tree_set(fields, field.key, TAKE(list));
}

MrTree *fields_of_kustomization(const Sides *sides, const Survey *survey, const char *folder,
                                bool is_applied) {
        _cleanup_(mr_tree_freep) MrTree *seen = mr_tree_new_map();
        MrTree *fields = mr_tree_new_map();

        add_kustomization((Field){sides, survey, folder, seen}, is_applied, fields);
        return fields;
}

/* Where the path has several folders, files.c compares the files that the fields name. */
MrTree *fields_of_target(const Sides *sides, const Survey *survey, const MrTree *target) {
        const MrTree *all = mr_tree_get(target, "fields"),
                     *folders = mr_tree_get(target, "folders");
        _cleanup_(mr_tree_freep) MrTree *seen = mr_tree_new_map();
        MrTree *fields = mr_tree_new_map();
        const char *folder = mr_tree_size(folders) == 1 ? mr_tree_key(folders, 0) : NULL;

        MR_TREE_EACH (value, all)
                if (!mr_streq(mr_tree_key(all, value_at), "path"))
                        add_field((Field){sides, survey, folder, seen, mr_tree_key(all, value_at)},
                                  value, fields);
        return fields;
}
