/* Plans writes without making them. */

#include <errno.h>

#include "api/access/access.h"
#include "api/objects/objects.h"
#include "api/operations/operations.h"
#include "base/clock.h"
#include "sdk/resource.h"
#include "sdk/str.h"

#define DELETIONS_MAX 1000U

static const char *namespace_of(const MrTree *item) {
        return api_metadata(item, "namespace") ?: "default";
}

static bool has_resource(const MrTree *resources, const char *kind, const char *ns,
                         const char *name) {
        MR_TREE_EACH (one, resources)
                if (mr_streq(api_metadata(one, "name"), name) && mr_streq(namespace_of(one), ns) &&
                    mr_streq(mr_tree_get_string(one, "kind"), kind))
                        return true;
        return false;
}

/* A resource that is absent, or comes from a file, loses nothing. kubectl can delete one that an
 * API server keeps. */
static void add_deleted(Store *store, const MrTree *item, MrTree *resources) {
        const char *kind = mr_tree_get_string(item, "kind"), *name = api_metadata(item, "name");
        _cleanup_resource_ StoreResource stored = {};
        char now[TIME_TEXT_MAX];

        if (!kind || !name || has_resource(resources, kind, namespace_of(item), name) ||
            store_get(store, kind, namespace_of(item), name, &stored, NULL) < 0)
                return;
        store_rehearse(store, true);
        int r = store_delete(store, kind, stored.ns, name, NULL);
        store_rehearse(store, false);
        if (r < 0 && r != -EREMOTE)
                return;
        time_text(now_realtime_sec(), now);
        mr_tree_set_string(mr_tree_need_map(stored.tree, "metadata"), "deletionTimestamp", now);
        mr_tree_append(resources, TAKE(stored.tree));
}

static int preview_update(Store *store, const MrTree *item, MrTree **ret, MrError *err) {
        _cleanup_resource_ StoreResource updated = {};

        store_rehearse(store, true);
        int r = store_update(store, item, &updated, err);
        store_rehearse(store, false);
        *ret = TAKE(updated.tree);
        return r;
}

/* Adds what the write of this item would store. */
static int add_resource(Call *call, const char *write, const MrTree *item, MrTree *resources) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        Store *store = call->api->store;
        MrTree *tree = NULL;

        if (call_check_reach(call, mr_tree_get_string(item, "kind"), namespace_of(item)) < 0)
                return -EACCES;
        if (mr_streq(write, "delete")) {
                add_deleted(store, item, resources);
                return 0;
        }
        int r = (mr_streq(write, "update") ? preview_update : store_preview)(store, item, &tree,
                                                                             &err);
        if (r < 0) {
                call_fail_error(call, r, &err);
                return r;
        }
        return call_admit(call, mr_tree_append(resources, tree));
}

/* A Secret may concern resources that the caller may not see. */
static void drop_foreign(const Call *call, MrTree *plans) {
        for (size_t i = mr_tree_size(plans); call->caller.namespaces && i-- > 0;) {
                _cleanup_free_ char *kind =
                        mr_strdup(mr_tree_get_string(mr_tree_at(plans, i), "resource"));
                char *ns = NULL, *name = NULL;
                if (!mr_resource_key_split(kind, &ns, &name) ||
                    !caller_reaches(&call->caller, api_kind_named(call->api->kinds, kind), ns))
                        mr_tree_remove_at(plans, i);
        }
}

void api_handle_previews(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *body = NULL, *resources = mr_tree_new_list(),
                                        *answer = api_object_new("millrace.io/v1", "PreviewList");
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        MrTree *plans = NULL;

        if (!call->api->ops->preview)
                return call_fail(call, 501, "previews are not available here");
        if (call_body(call, &body) < 0)
                return;
        const MrTree *items = mr_tree_get(body, "items");
        const char *write = mr_tree_get_string(body, "write") ?: "apply";
        if (!mr_matches(write, "apply|update|delete"))
                return call_fail(call, 400, "write must be apply, update or delete");
        /* Each short item has a whole resource read. */
        if (mr_streq(write, "delete") && mr_tree_size(items) > DELETIONS_MAX)
                return call_fail(call, 413, "preview at most %u deletions at once", DELETIONS_MAX);
        for (size_t i = 0; i < mr_tree_size(items); i++)
                if (add_resource(call, write, mr_tree_at(items, i), resources) < 0)
                        return;
        int r = mr_tree_size(resources) == 0
                        ? 0
                        : call->api->ops->preview(call->api->engine, resources, &plans, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        drop_foreign(call, plans);
        api_add_summaries(plans);
        mr_tree_set(answer, "items", plans ?: mr_tree_new_list());
        mr_tree_set_string(answer, "write", write);
        http_response_json(call->response, 200, answer);
}
