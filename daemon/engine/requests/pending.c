/* Pending user requests are recorded in the resource's status, so a new pod or another replica can
 * recover them. On a platform that stores resources, a request runs only after it is recorded. A
 * crash then neither loses nor repeats it. */

#include <assert.h>

#include "base/clock.h"
#include "private.h"

#define REQUESTS "requests"
#define HOLD "hold"
/* The poll interval and timeout for the status write. After the timeout the request runs anyway,
 * because status writes may be forbidden. */
#define LOOK_USEC UINT64_C(100000)
#define PATIENCE_USEC UINT64_C(10000000)

static const char *const actions[] = {HOLD, "restart", "discard", "renew"};

typedef struct PendingRequests {
        MrTree *list;         /* as of the last pass, or NULL */
        MrTree *saved;        /* the list that the platform has, or NULL */
        uint64_t noting_usec; /* start of the wait for that record; 0: no wait */
} PendingRequests;

void requests_forget(Tracked *tracked) {
        if (!tracked->requests)
                return;
        mr_tree_free(tracked->requests->list);
        mr_tree_free(tracked->requests->saved);
        free(TAKE(tracked->requests));
}

/* Identifies the node's pod, which changes with each restart. NULL: no pod. */
static const char *run_of(const Requests *requests, const char *ns, const char *node) {
        return observer_node(requests->observer, ns, node).run;
}

static const MrTree *find(const MrTree *list, const char *action, const char *node) {
        MR_TREE_EACH (request, list)
                if (mr_streq(mr_tree_get_string(request, "action"), action) &&
                    mr_streq(mr_tree_get_string(request, "node"), node))
                        return request;
        return NULL;
}

/* `run` keeps naming the pod that the request was made for. */
static void add_request(Requests *requests, const Tracked *tracked, MrTree *list,
                        const char *action, const MrNodeWanted *node, const char *reason) {
        const MrTree *before = find(tracked->requests->list, action, node->node);
        const char *run =
                before ? mr_tree_get_string(before, "run") : run_of(requests, node->ns, node->node);
        MrTree *request = mr_tree_append(list, mr_tree_new_map());

        mr_tree_set_string(request, "action", action);
        mr_tree_set_string(request, "node", node->node);
        mr_tree_set_string(request, "reason", reason);
        if (!mr_streq(action, HOLD))
                mr_tree_set_string(request, "run", run);
}

static MrTree *requests_of(Requests *requests, const Tracked *tracked,
                           const UserRequests *requested, const MrManifests *wanted) {
        const MrPairs *reasons[MR_ELEMENTS(actions)] = {&requested->holds, &requested->restarts,
                                                        &requested->discards, &requested->renewals};
        _cleanup_(mr_tree_freep) MrTree *list = mr_tree_new_list();

        for (size_t k = 0; k < MR_ELEMENTS(actions); k++)
                for (size_t i = 0; reasons[k]->n > 0 && i < mr_manifests_nodes(wanted); i++) {
                        const MrNodeWanted *node = mr_manifests_node_at(wanted, i);
                        const char *reason = mr_pairs_get(reasons[k], node->node);
                        if (reason)
                                add_request(requests, tracked, list, actions[k], node, reason);
                }
        return mr_tree_size(list) > 0 ? TAKE(list) : NULL;
}

static bool has_room(const MrKind *kind) {
        return kind->status && mr_field_find(kind->status, REQUESTS);
}

void requests_add_to_status(Requests *requests, const Tracked *tracked, MrTree *status) {
        /* The requests are not recovered yet. */
        if (observer_is_recovering(requests->observer, tracked->document->resource.ns))
                return;
        if (tracked->requests && tracked->requests->list)
                mr_tree_set(status, REQUESTS, mr_tree_copy(tracked->requests->list));
        else
                mr_tree_remove(status, REQUESTS);
}

/* --- recording requests before acting */

/* An annotation may repeat a pending request. It must be removed first, or a daemon with a new
 * store would run the request again. */
static bool is_noted(Requests *requests, Tracked *tracked) {
        const MrResource *resource = &tracked->document->resource;

        if (!tracked->requests->list || resource->is_deleted ||
            !requests->args->platform->platform->has_status)
                return true;
        return observer_has_saved_record(requests->observer, resource, REQUESTS,
                                         &tracked->requests->saved) &&
               mr_tree_equal(tracked->requests->saved, tracked->requests->list) &&
               requests_answer_nodes(requests, tracked->requests->list);
}

const char *requests_note(Requests *requests, Tracked *tracked, const UserRequests *requested,
                          const MrManifests *wanted) {
        assert(!tracked->instead);
        if (!has_room(tracked->document->resource.kind))
                return NULL;
        PendingRequests *pending = TRACKED_STATE(tracked->requests);
        MrTree *list = requests_of(requests, tracked, requested, wanted);

        if (!mr_tree_equal(list, pending->list))
                pending->saved = mr_tree_free(pending->saved);
        mr_tree_free(pending->list);
        pending->list = list;
        if (is_noted(requests, tracked)) {
                pending->noting_usec = 0;
                return NULL;
        }
        if (pending->noting_usec == 0)
                pending->noting_usec = now_usec();
        if (now_usec() - pending->noting_usec >= PATIENCE_USEC)
                return NULL;
        workqueue_add_after(tracked, LOOK_USEC);
        return "the request is saved in status.requests first";
}

/* --- recovering requests */

/* A request is complete if the node has restarted since. */
static void take(Requests *requests, const char *ns, const MrTree *request) {
        const char *action = mr_tree_get_string(request, "action"),
                   *node = mr_tree_get_string(request, "node"),
                   *reason = mr_tree_get_string(request, "reason"),
                   *run = mr_tree_get_string(request, "run");
        const char *runs = node ? run_of(requests, ns, node) : NULL;

        if (!node || (run && runs && !mr_streq(run, runs)))
                return;
        if (mr_streq(action, HOLD))
                (void) store_hold(requests->args->store, ns, node, reason, NULL);
        for (MrRecordType type = MR_RECORD_RESTART; type <= MR_RECORD_RENEW; type++)
                if (mr_streq(action, mr_record_type_name(type)))
                        (void) requests_store(requests, type, ns, node, reason, NULL);
}

/* Whether the resource's namespace is observed for the first time. */
static bool is_new_here(const Requests *requests, const MrResource *resource) {
        return observer_is_recovering(requests->observer, resource->ns) &&
               !mr_tree_get(observer_last(requests->observer)->unseen, resource->ns);
}

void requests_recover(Requests *requests) {
        if (!requests->args->platform->platform->has_status)
                return;
        TRACKED_EACH (tracked, cache_resources(requests->cache)) {
                const Document *document = tracked->document;
                if (!document || !has_room(document->resource.kind) ||
                    !is_new_here(requests, &document->resource))
                        continue;
                const MrTree *list = mr_tree_get(mr_resource_status(&document->resource), REQUESTS);
                mr_tree_free(TRACKED_STATE(tracked->requests)->list);
                tracked->requests->list = list ? mr_tree_copy(list) : NULL;
                for (size_t k = 0; k < mr_tree_size(list); k++)
                        take(requests, document->resource.ns, mr_tree_at(list, k));
        }
}
