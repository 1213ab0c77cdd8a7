/* Checks an object before it is stored. */

#include <errno.h>

#include "api/objects/objects.h"
#include "sdk/str.h"

static bool is_version_of(const MrKind *kind, const char *api_version) {
        for (size_t i = 0; kind->versions[i]; i++) {
                _cleanup_free_ char *text = api_version_text(kind->group, kind->versions[i]);
                if (mr_streq(text, api_version))
                        return true;
        }
        return false;
}

/* Cluster-scoped resources are stored in the default namespace. */
static int check_names(Call *call, MrTree *metadata) {
        const char *ns = mr_tree_get_string(metadata, "namespace");

        if (call->name && mr_tree_type(mr_tree_get(metadata, "name")) == MR_TREE_NULL)
                mr_tree_set_string(metadata, "name", call->name);
        if (call->kind->is_global)
                mr_tree_remove(metadata, "namespace");
        else if (!mr_streq(ns, call->ns))
                ns = NULL;
        if ((ns || call->kind->is_global) &&
            (!call->name || mr_streq(mr_tree_get_string(metadata, "name"), call->name)))
                return 0;
        call_fail(call, 400, "name or namespace of the object differ from those of the address %s",
                  call->request->path);
        return -EINVAL;
}

/* As on Kubernetes, the address gives a built-in object its type. Typed clients leave it out. */
static void complete_type(const Call *call, MrTree *object) {
        _cleanup_free_ char *api_version = api_version_text(call->group, call->api_version);

        if (call->kind->is_data && !mr_tree_get(object, "apiVersion"))
                mr_tree_set_string(object, "apiVersion", api_version);
        if (call->kind->is_data && !mr_tree_get(object, "kind"))
                mr_tree_set_string(object, "kind", call->kind->name);
}

/* A deleted object passes without its checks, so only the store may say that it is one. */
static void drop_claimed_deletion(const Call *call, MrTree *object) {
        _cleanup_resource_ StoreResource stored = {};

        if (!api_metadata(object, "deletionTimestamp"))
                return;
        if (!call->name ||
            store_get(call->api->store, call->kind->name, call->ns, call->name, &stored, NULL) <
                    0 ||
            !stored.is_deleting)
                mr_tree_remove(mr_tree_get(object, "metadata"), "deletionTimestamp");
}

int call_check_object(Call *call, MrTree *object) {
        drop_claimed_deletion(call, object);
        complete_type(call, object);
        const char *api_version = mr_tree_get_string(object, "apiVersion");
        const char *kind = mr_tree_get_string(object, "kind");
        MrTree *metadata = mr_tree_need_map(object, "metadata");

        if (!mr_streq(kind, call->kind->name) || !is_version_of(call->kind, api_version)) {
                _cleanup_free_ char *wanted = api_version_text(call->group, call->api_version);
                call_fail(call, 400, "the object is %s of %s, this address takes %s of %s",
                          kind ? kind : "of no kind", api_version ? api_version : "no apiVersion",
                          call->kind->name, wanted);
                return -EINVAL;
        }
        if (call->kind->is_global)
                return check_names(call, metadata);
        if (mr_tree_type(mr_tree_get(metadata, "namespace")) == MR_TREE_NULL)
                mr_tree_set_string(metadata, "namespace", call->ns);
        return check_names(call, metadata);
}

static bool is_unknown_field(const MrTree *warning) {
        return mr_streq(mr_tree_get_string(warning, "reason"), "UnknownField");
}

static void add_warnings(Call *call, const MrTree *warnings) {
        MR_TREE_EACH (warning, warnings) {
                const char *path = mr_tree_get_string(warning, "path");
                const char *message = mr_tree_get_string(warning, "message");
                _cleanup_free_ char *text = mr_strf("%s%s%s", path ? path : "", path ? ": " : "",
                                                    message ? message : "");

                if (!call->options.is_lenient || !is_unknown_field(warning))
                        http_response_warn(call->response, text);
        }
}

/* Reports all unknown fields in one response, as Kubernetes does. */
static int check_strictly(Call *call, const MrTree *warnings) {
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; call->options.is_strict && i < mr_tree_size(warnings); i++)
                if (is_unknown_field(mr_tree_at(warnings, i)))
                        mr_buf_printf(&text, "%s unknown field \"%s\"", text.size > 0 ? "," : "",
                                      mr_tree_get_string(mr_tree_at(warnings, i), "path"));
        if (text.size == 0)
                return 0;
        call_fail(call, 400, "strict decoding error:%s", mr_buf_text(&text));
        return -EINVAL;
}

/* Patches can grow an object until the store could not read it back, which would break each list
 * of its kind. The margin is for its status and its field managers. */
static bool is_storable(const MrTree *tree, unsigned depth, size_t *n_values) {
        for (size_t i = 0; i < mr_tree_size(tree); i++)
                if (!is_storable(mr_tree_at(tree, i), depth + 1, n_values))
                        return false;
        return ++*n_values <= MR_NODES_MAX / 8 * 7 && depth < MR_DEPTH_MAX;
}

static int check_size(Call *call, const MrTree *object) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};
        size_t n_values = 0;

        mr_json_write(object, 0, &text);
        if (text.size <= MR_DOCUMENT_MAX / 8 * 7 && is_storable(object, 0, &n_values))
                return 0;
        call_fail(call, 413,
                  "the object would have more than 3.5 MiB or 175000 values; make it smaller");
        return -E2BIG;
}

int call_admit(Call *call, const MrTree *object) {
        _cleanup_(mr_tree_freep) MrTree *warnings = mr_tree_new_list();
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const ApiOps *ops = call->api->ops;

        if (check_size(call, object) < 0)
                return -E2BIG;
        int r = ops->admit ? ops->admit(call->api->userdata, object, warnings, &err) : 0;
        add_warnings(call, warnings);
        if (r < 0)
                call_fail_error(call, r, &err);
        return r < 0 ? r : check_strictly(call, warnings);
}
