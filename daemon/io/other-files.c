#include "other-files.h"

#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "folders.h"
#include "kustomization.h"
#include "model/kind-names.h"
#include "str.h"
#include "tree/yaml-parts.h"

/* A resource that only lacks a line must not be skipped. */
static bool resembles_resource(const Registry *registry, const MrTree *tree) {
        const char *kind = mr_tree_get_string(tree, "kind"),
                   *api_version = mr_tree_get_string(tree, "apiVersion");

        if (mr_tree_type(tree) == MR_TREE_LIST)
                return document_is_resource(mr_tree_at(tree, 0));
        if (kind)
                return api_version || !registry_is_foreign(registry, "v1", kind) ||
                       mr_ends_with(kind, "List");
        return (api_version && strstr(api_version, "strimzi")) || mr_tree_get(tree, "spec") ||
               (api_version && mr_tree_get(tree, "metadata"));
}

static bool is_any(const MrTree *tree _unused_, const void *userdata _unused_) {
        return true;
}

bool other_file_is(const Registry *registry, const char *path) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL;
        _cleanup_buf_ MrBuf text = {};

        if (kustomization_is(path) || read_file_text(path, MR_DOCUMENT_MAX, &text, NULL) < 0)
                return false;
        if (read_yaml_parts(mr_buf_text(&text), text.size, path, (YamlSkip){is_any}, &list, NULL,
                            NULL) < 0)
                return false;
        for (size_t i = 0; i < mr_tree_size(list); i++)
                if (resembles_resource(registry, mr_tree_at(list, i)))
                        return false;
        return mr_tree_size(list) > 0;
}

static bool is_in_chart(const char *path) {
        for (const char *at = path; (at = strstr(at, "/templates/")); at++) {
                _cleanup_free_ char *chart = mr_strf("%.*s/Chart.yaml", (int) (at - path), path);
                if (access(chart, F_OK) == 0)
                        return true;
        }
        return false;
}

/* A broken kustomization no longer gives the resources below it their namespace. */
bool other_file_is_unreadable(const char *path) {
        _cleanup_free_ char *folder = mr_strndup(path, (size_t) (strrchr(path, '/') - path));
        _cleanup_(mr_tree_freep) MrTree *list = NULL;
        _cleanup_buf_ MrBuf file = {};

        if (read_file_text(path, MR_DOCUMENT_MAX, &file, NULL) < 0)
                return false;
        const char *text = mr_buf_text(&file);
        if (is_in_chart(path) && strstr(text, "{{"))
                return true;
        if (folders_text_has_ours(text) || strstr(text, "\nkind: Kafka"))
                return false;
        if (is_in_chart(path))
                return true;
        return (strstr(text, "apiVersion:") || strstr(strrchr(path, '/'), "values")) &&
               read_yaml_parts(text, file.size, path, (YamlSkip){is_any}, &list, NULL, NULL) < 0 &&
               !(kustomization_is(path) && folders_have_ours(folder));
}
