/* Takes requests back. What has been done for them stays done. */

#include "model/approvals.h"
#include "model/request-record.h"
#include "private.h"
#include "sdk/approval.h"

static const MrRecordType types[] = {MR_RECORD_RESTART, MR_RECORD_DISCARD, MR_RECORD_RENEW,
                                     MR_RECORD_MOVE};

/* Once its data is gone, only the request lets the node start again. */
static int is_too_late(Requests *requests, const char *ns, const char *node, MrError *err) {
        _cleanup_free_ char *discard = NULL;

        int r = store_record_get(requests->args->store, MR_RECORD_DISCARD, ns, node, &discard, err);
        if (r < 0 || !discard)
                return r < 0 ? r : 0;
        r = records_has_data(requests->records, ns, node, false, err);
        return r < 0 ? r : r == 0;
}

static int end_approvals(Requests *requests, const Tracked *owner, const char *node, MrError *err) {
        _cleanup_resource_ StoreResource stored = {};

        int r = store_get_key(requests->args->store, owner->key, &stored, err);
        if (r < 0)
                return r;
        MrTree *status = mr_tree_get(stored.tree, "status");
        const MrTree *list = mr_tree_get(status, MR_APPROVALS_KEY);
        bool is_any = false;
        MR_TREE_EACH (entry, list) {
                _cleanup_free_ char *token = mr_strdup(mr_tree_get_string(entry, "token"));
                if (token && mr_streq(mr_tree_get_string(entry, "subject"), node))
                        is_any |= approvals_withdraw(status, token);
        }
        return is_any ? store_update_status(requests->args->store, owner->kind->name, owner->ns,
                                            owner->name, status, 0, err)
                      : 0;
}

/* The approvals go first, so that none outlives its request in a crash. */
int requests_end(Requests *requests, MrRecordType type, const char *ns, const char *node,
                 MrError *err) {
        const char *key = observer_node(requests->observer, ns, node).fact.owner;
        int r = 0;

        TRACKED_EACH (tracked, cache_resources(requests->cache))
                if (r >= 0 && type != MR_RECORD_RESTART &&
                    (mr_streq(tracked->key, key) || tracked_has_node(tracked, ns, node)))
                        r = end_approvals(requests, tracked, node, err);
        return r < 0 ? r : store_record_set(requests->args->store, type, ns, node, NULL, err);
}

/* Returns 1 if there was such a request. With an `annotation`, only one that it made counts. */
static int withdraw(Requests *requests, MrRecordType type, const char *ns, const char *node,
                    const char *annotation, MrError *err) {
        _cleanup_free_ char *value = NULL;

        int r = store_record_get(requests->args->store, type, ns, node, &value, err);
        if (r < 0 || !value || (annotation && !request_is_of_annotation(value, annotation)))
                return r < 0 ? r : 0;
        r = type == MR_RECORD_DISCARD || type == MR_RECORD_MOVE
                    ? is_too_late(requests, ns, node, err)
                    : 0;
        if (r != 0)
                return r < 0 ? r : 0;
        r = requests_end(requests, type, ns, node, err);
        if (r < 0)
                return r;
        log_notice((&(LogScope){.ns = ns, .node = node}), NULL,
                   "The request to %s %s/%s is withdrawn.", mr_record_type_name(type), ns, node);
        return 1;
}

int requests_withdraw_annotation(Requests *requests, const char *annotation, const char *ns,
                                 const char *node, MrError *err) {
        int r = 0;

        for (size_t i = 0; r >= 0 && i < MR_ELEMENTS(types); i++)
                r = withdraw(requests, types[i], ns, node, annotation, err);
        return r;
}

int requests_withdraw(Requests *requests, const char *ns, const char *node, MrTree *withdrawn,
                      MrError *err) {
        for (size_t i = 0; i < MR_ELEMENTS(types); i++) {
                int r = withdraw(requests, types[i], ns, node, NULL, err);
                if (r < 0)
                        return r;
                if (r == 0)
                        continue;
                MrTree *entry = mr_tree_append(withdrawn, mr_tree_new_map());
                mr_tree_set_string(entry, "action", mr_record_type_name(types[i]));
                mr_tree_set_string(entry, "node", node);
                workqueue_resync(requests->queue, "a user withdrew a request");
        }
        int r = is_too_late(requests, ns, node, err);
        return r <= 0 ? r
                      : mr_fail(err, MR_INVALID, NULL,
                                "the data of %s is removed already, so its request stays; 'millctl "
                                "hold %s' keeps it from starting",
                                node, node);
}
