#include "kustomization.h"

#include <string.h>

#include "alloc.h"
#include "base/file.h"
#include "str.h"

static const char *const names[] = {"kustomization.yaml", "kustomization.yml", "Kustomization"};

bool kustomization_is(const char *path) {
        const char *slash = path ? strrchr(path, '/') : NULL, *name = slash ? slash + 1 : path;

        return mr_is_among(name, names, MR_ELEMENTS(names));
}

/* The Kustomization of Flux may have the same file name. Only that one has a spec. */
MrTree *kustomization_read(const char *folder) {
        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                _cleanup_free_ char *path = mr_strf("%s/%s", folder, names[i]);
                _cleanup_(mr_tree_freep) MrTree *documents = NULL;
                _cleanup_buf_ MrBuf text = {};
                if (read_file_text(path, MR_DOCUMENT_MAX, &text, NULL) >= 0 &&
                    mr_yaml_read(mr_buf_text(&text), text.size, path, &documents, NULL, NULL) >=
                            0 &&
                    !mr_tree_get(mr_tree_at(documents, 0), "spec"))
                        return mr_tree_size(documents) > 0 ? mr_tree_copy(mr_tree_at(documents, 0))
                                                           : mr_tree_new_map();
        }
        return NULL;
}

/* An entry is either a name or inline text. Only names are added. */
static MrTree *names_in(const MrTree *kustomization, const char *const *fields) {
        MrTree *set = mr_tree_new_map();

        for (; *fields; fields++) {
                const MrTree *list = mr_tree_get(kustomization, *fields);
                MR_TREE_EACH (entry, list) {
                        const char *path =
                                mr_tree_string(entry) ?: mr_tree_get_string(entry, "path");
                        if (path && strlen(path) <= MR_KEY_MAX && !strchr(path, '\n'))
                                mr_tree_set_bool(set, path, true);
                }
        }
        return set;
}

MrTree *kustomization_patches(const MrTree *kustomization) {
        return names_in(kustomization, (const char *[]){"patches", "patchesStrategicMerge",
                                                        "patchesJson6902", NULL});
}

MrTree *kustomization_inputs(const MrTree *kustomization) {
        return names_in(kustomization, (const char *[]){"resources", "bases", "components", NULL});
}

static void add_labels(const MrTree *pairs, MrTree *metadata) {
        if (mr_tree_type(pairs) == MR_TREE_MAP)
                mr_tree_set(
                        metadata, "labels",
                        mr_tree_merge_patch(mr_tree_copy(mr_tree_get(metadata, "labels")), pairs));
}

void kustomization_apply(const MrTree *kustomization, bool is_global, MrTree *document) {
        const MrTree *labels = mr_tree_get(kustomization, "labels");
        const char *ns = mr_tree_get_string(kustomization, "namespace");
        MrTree *metadata = mr_tree_get(document, "metadata");

        if (mr_tree_type(metadata) != MR_TREE_MAP)
                return;
        if (!is_global && !mr_is_empty(ns))
                mr_tree_set_string(metadata, "namespace", ns);
        for (size_t i = 0; i < mr_tree_size(labels); i++)
                add_labels(mr_tree_get(mr_tree_at(labels, i), "pairs"), metadata);
        add_labels(mr_tree_get(kustomization, "commonLabels"), metadata);
}
