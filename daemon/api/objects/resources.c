/* Resources of the registered kinds: get, list, create, update, patch, delete, status. */

#include <errno.h>
#include <string.h>

#include "api/objects/objects.h"
#include "sdk/adoption.h"
#include "sdk/alloc.h"
#include "sdk/annotation.h"
#include "sdk/str.h"

static void answer(Call *call, unsigned status, StoreResource *resource) {
        call_answer_object(call, status, TAKE(resource->tree));
}

static void handle_get(Call *call) {
        _cleanup_resource_ StoreResource resource = {};

        if (call_get_stored(call, &resource) >= 0)
                answer(call, 200, &resource);
}

static void handle_list(Call *call) {
        _cleanup_resources_ StoreResources resources = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        int r = store_list(call->api->store, call->kind->name, call->ns, &resources, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        MrTree *objects = mr_tree_new_list();
        for (size_t i = 0; i < resources.n; i++)
                mr_tree_append(objects, TAKE(resources.items[i].tree));
        call_answer_list(call, objects, store_version(call->api->store));
}

/* The creator manages its fields, or else the next `millctl apply` would remove those that it
 * omits. A local client without a name counts as millctl. */
static int create_managed(const Call *call, const MrTree *object, StoreResource *ret,
                          MrError *err) {
        bool is_named = !mr_is_empty(http_request_parameter(call->request, "fieldManager"));
        const char *name = api_metadata(object, "name");
        _cleanup_resource_ StoreResource stored = {};
        Store *store = call->api->store;

        if ((!is_named && call->request->is_local) || !name ||
            store_get(store, call->kind->name, call->ns, name, &stored, NULL) != -ENOENT)
                return store_create(store, object, ret, err);
        return store_apply_as(store, is_named ? call->options.manager : "create", object, ret, err);
}

void call_create(Call *call, const MrTree *object) {
        _cleanup_resource_ StoreResource resource = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (call_admit(call, object) < 0)
                return;
        int r = create_managed(call, object, &resource, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        answer(call, 201, &resource);
}

void call_update(Call *call, const MrTree *object) {
        _cleanup_resource_ StoreResource resource = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_(mr_tree_freep) MrTree *refused =
                api_refused(call->api, call->kind, call->ns, call->name);

        if (refused) {
                (void) mr_fail(&err, MR_DENIED, NULL,
                               "%s %s/%s has a refused spec in the API server of the "
                               "cluster; change it there, with kubectl",
                               call->kind->name, call->ns, call->name);
                return call_fail_error(call, -EREMOTE, &err);
        }
        if (call_admit(call, object) < 0)
                return;
        int r = store_update(call->api->store, object, &resource, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        answer(call, 200, &resource);
}

static void handle_post(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *object = NULL;

        if (call_body(call, &object) < 0 || call_check_object(call, object) < 0)
                return;
        call_create(call, object);
}

static void handle_put(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *object = NULL;

        if (call_body(call, &object) < 0 || call_check_object(call, object) < 0)
                return;
        call_keep_hidden(call, object);
        call_update(call, object);
}

/* Validates the merged object, because stored fields may conflict with the applied ones. */
static void handle_apply(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *object = NULL, *whole = NULL;
        _cleanup_resource_ StoreResource stored = {}, resource = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        Store *store = call->api->store;

        if (call_body(call, &object) < 0 || call_check_object(call, object) < 0)
                return;
        call_keep_hidden(call, object);
        bool is_new = store_get(store, call->kind->name, call->ns, call->name, &stored, NULL) < 0;
        int r = store_preview_as(store, call->options.manager, object, &whole, &err);
        if (r >= 0 && call_admit(call, whole) < 0)
                return;
        if (r >= 0)
                r = store_apply_as(store, call->options.manager, object, &resource, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        answer(call, is_new ? 201 : 200, &resource);
}

/* The store would only advise kubectl, and the other operator would then wake up. */
static bool refuses_resumption(Call *call, const MrTree *patched) {
        const MrTree *annotations = mr_tree_find(patched, "metadata.annotations", false);

        if (!mr_streq(mr_tree_get_string(annotations, MR_FOREIGN_ANNOTATION),
                      MR_FOREIGN_ADOPTING) ||
            mr_tree_get(annotations, MR_PAUSE_ANNOTATION))
                return false;
        call_fail(call, 403,
                  "%s is being adopted, and its pause keeps Strimzi away; end the adoption with "
                  "'millctl procedure finish' or 'millctl procedure undo'",
                  call->name);
        return true;
}

static void handle_patch(Call *call) {
        _cleanup_resource_ StoreResource stored = {};

        if (mr_streq(call->request->content_type, APPLY_PATCH))
                return handle_apply(call);
        if (call_get_stored(call, &stored) >= 0 && call_patch(call, &stored.tree) >= 0 &&
            call_check_object(call, stored.tree) >= 0 && !refuses_resumption(call, stored.tree))
                call_update(call, stored.tree);
}

static void answer_gone(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *status = mr_tree_new_map();

        mr_tree_set_string(status, "apiVersion", "v1");
        mr_tree_set_string(status, "kind", "Status");
        mr_tree_set_string(status, "status", "Success");
        http_response_json(call->response, 200, status);
}

/* A cluster and its pools describe the way back of an adoption. */
static bool refuses_deletion(Call *call, const MrTree *object) {
        const MrKind *kind = call->kind;
        _cleanup_resource_ StoreResource cluster = {};
        const char *name =
                kind->owner_kind
                        ? mr_tree_get_string(mr_tree_find(object, "metadata.labels", false),
                                             kind->owner_label)
                        : call->name;

        if (!name || kind->is_task || kind->about_kind ||
            store_get(call->api->store, kind->owner_kind ?: kind->name, call->ns, name, &cluster,
                      NULL) < 0 ||
            mr_adoption_phase_of(mr_tree_find(cluster.tree, "status.procedure", false)) ==
                    MR_ADOPTION_NONE)
                return false;
        call_fail(call, 403,
                  "%s is being adopted; first end that with 'millctl procedure undo' or 'millctl "
                  "procedure finish'",
                  name);
        return true;
}

static void handle_delete(Call *call) {
        _cleanup_resource_ StoreResource stored = {}, resource = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        Store *store = call->api->store;

        int r = store_get(store, call->kind->name, call->ns, call->name, &stored, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        if (call_read_deletion(call, stored.tree) < 0 || refuses_deletion(call, stored.tree))
                return;
        store_rehearse(store, call->options.is_dry_run);
        r = store_delete(store, call->kind->name, call->ns, call->name, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        /* A subscriber may have completed the deletion already. */
        r = store_get(store, call->kind->name, call->ns, call->name, &resource, NULL);
        if (r == 0)
                return answer(call, 200, &resource);
        answer_gone(call);
}

static void handle_write_status(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *body = NULL, *status = NULL;
        _cleanup_resource_ StoreResource stored = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (call_body(call, &body) < 0)
                return;
        if (mr_tree_type(mr_tree_get(body, "status")) != MR_TREE_MAP)
                return call_fail(call, 400, "the object has no status; write one as a map");
        int r = store_get(call->api->store, call->kind->name, call->ns, call->name, &stored, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        if (call_check_same(call, mr_tree_get(body, "metadata"), stored.tree) < 0)
                return;
        status = mr_tree_copy(mr_tree_get(call_is(call, "PATCH") ? stored.tree : body, "status"));
        if (call_is(call, "PATCH"))
                status = mr_tree_merge_patch(TAKE(status), mr_tree_get(body, "status"));
        r = store_update_status(call->api->store, call->kind->name, call->ns, call->name, status, 0,
                                &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        if (!call->options.is_dry_run)
                return handle_get(call);
        mr_tree_set(stored.tree, "status", TAKE(status));
        answer(call, 200, &stored);
}

static void handle_status(Call *call) {
        if (call_is(call, "GET"))
                return handle_get(call);
        if (call_is(call, "PUT") ||
            (call_is(call, "PATCH") && mr_streq(call->request->content_type, MERGE_PATCH)))
                return handle_write_status(call);
        call_refuse_method(call);
}

static void handle_collection(Call *call) {
        if (call_is(call, "GET"))
                return http_request_flag(call->request, "watch") ? api_start_watch(call)
                                                                 : handle_list(call);
        if (call_is(call, "POST") && call->ns)
                return handle_post(call);
        call_refuse_method(call);
}

static void handle_object(Call *call) {
        static const struct {
                const char *method;
                void (*handle)(Call *call);
        } methods[] = {{"GET", handle_get},
                       {"PUT", handle_put},
                       {"PATCH", handle_patch},
                       {"DELETE", handle_delete}};

        for (size_t i = 0; i < MR_ELEMENTS(methods); i++)
                if (call_is(call, methods[i].method))
                        return methods[i].handle(call);
        call_refuse_method(call);
}

static void handle_path(Call *call) {
        if (!call->name)
                return handle_collection(call);
        if (!call->ns)
                return call_fail(call, 404,
                                 "say in which namespace: /apis/%s/%s/namespaces/NAMESPACE/%s/%s",
                                 call->group, call->api_version, call->plural, call->name);
        if (!call->sub)
                return handle_object(call);
        if (mr_streq(call->sub, "scale"))
                return call_handle_scale(call);
        if (mr_streq(call->sub, "status") && !call->kind->is_data)
                return handle_status(call);
        call_fail(call, 404, "there is nothing at %s", call->request->path);
}

void api_handle_resource(Call *call) {
        call->kind = api_kind(call->api, call->group, call->plural);
        if (!call->kind || !api_kind_serves(call->kind, call->api_version))
                return call_refuse_unknown(call);
        if (call->kind->is_global)
                call->ns = "default";
        if (!call_is(call, "GET") && call_read_options(call) < 0)
                return;
        store_rehearse(call->api->store, call->options.is_dry_run);
        handle_path(call);
        store_rehearse(call->api->store, false);
}
