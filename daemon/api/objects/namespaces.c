/* A namespace is only a part of a resource's name, so each one exists and none is stored. Writes
 * succeed without effect, because files for Kubernetes often begin with their Namespace. */

#include <string.h>

#include "api/objects/objects.h"
#include "sdk/str.h"

static const char *const versions[] = {"v1", NULL}, *const short_names[] = {"ns", NULL};
static const MrColumn columns[] = {{"Status", "status.phase"}, {}};

const MrKind api_namespace_kind = {
        .group = "",
        .versions = versions,
        .name = "Namespace",
        .plural = "namespaces",
        .short_names = short_names,
        .columns = columns,
        .is_data = true,
        .is_global = true,
};

static MrTree *namespace_new(const char *name) {
        MrTree *object = api_object_new("v1", "Namespace");

        mr_tree_set_string(mr_tree_need_map(object, "metadata"), "name", name);
        mr_tree_set_string(mr_tree_need_map(object, "status"), "phase", "Active");
        return object;
}

static void add(MrTree *all, const char *name) {
        if (name && !mr_tree_get(all, name))
                mr_tree_set(all, name, namespace_new(name));
}

static void handle_list(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *all = mr_tree_new_map();
        _cleanup_resources_ StoreResources stored = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const MrTree *own = call->caller.namespaces;

        int r = own ? 0 : store_list_names(call->api->store, NULL, &stored, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        if (!own)
                add(all, "default");
        for (size_t i = 0; i < stored.n; i++)
                add(all, stored.items[i].ns);
        for (size_t i = 0; i < mr_tree_size(own); i++)
                add(all, mr_tree_string(mr_tree_at(own, i)));
        call_answer_list(call, TAKE(all), store_version(call->api->store));
}

void api_handle_namespaces(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *body = NULL;
        bool is_read = call_is(call, "GET");

        call->kind = &api_namespace_kind;
        if (is_read && !call->name)
                return handle_list(call);
        if ((!is_read && call_read_options(call) < 0) ||
            (!call->name && call_body(call, &body) < 0))
                return;
        const char *name = call->name ? call->name : api_metadata(body, "name");
        if (!name || !mr_is_object_name(name) || strchr(name, '.') || strlen(name) > 63)
                return call_fail(call, 400,
                                 "a namespace has a name of at most 63 lower-case letters, digits "
                                 "and \"-\"");
        if (call->caller.namespaces && !mr_tree_has_string(call->caller.namespaces, name))
                return call_fail(call, 403, "%s is limited to other namespaces", call->caller.name);
        if (call_is(call, "DELETE"))
                return call_fail(
                        call, 405,
                        "a namespace cannot be deleted here; delete its resources by name");
        if (!is_read)
                http_response_warn(
                        call->response,
                        "millrace stores no Namespace; any namespace can be used without one");
        call_answer_object(call, call->name ? 200 : 201, namespace_new(name));
}
