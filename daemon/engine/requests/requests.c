#include <assert.h>
#include <string.h>

#include "internal/tenant-notes.h"
#include "private.h"
#include "reconcile/order/stops.h"
#include "sdk/fact-list.h"

Requests *requests_new(const EngineArgs *args, ResourceCache *cache, Observer *observer,
                       WorkQueue *queue, NodeRecords *records) {
        Requests *requests = mr_new(Requests, 1);

        *requests = (Requests){.args = args,
                               .cache = cache,
                               .observer = observer,
                               .queue = queue,
                               .records = records};
        return requests;
}

void requests_free(Requests *requests) {
        mr_tree_free(requests->seen_triggers);
        mr_tree_free(requests->withdrawable);
        free(requests);
}

static const char *reason_text(const char *reason) {
        return mr_is_empty(reason) ? "no reason was given" : reason;
}

static int holds_of(Requests *requests, const char *ns, MrArena *arena, MrPairs *ret,
                    MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *holds = NULL;

        int r = store_holds(requests->args->store, ns, &holds, err);
        for (size_t i = 0; r >= 0 && i < mr_tree_size(holds); i++) {
                const MrTree *hold = mr_tree_at(holds, i);
                const char *reason = reason_text(mr_tree_get_string(hold, "reason"));
                mr_pairs_set(arena, ret, mr_arena_strdup(arena, mr_tree_get_string(hold, "node")),
                             mr_arena_strdup(arena, reason));
        }
        return r;
}

int requests_store(Requests *requests, MrRecordType type, const char *ns, const char *node,
                   const char *reason, MrError *err) {
        assert(type <= MR_RECORD_MOVE);
        return store_record_set(requests->args->store, type, ns, node, reason_text(reason), err);
}

static int load_type(Requests *requests, MrRecordType type, const char *ns, MrArena *arena,
                     MrPairs *ret, MrError *err) {
        _cleanup_records_ StoreRecords all = {};

        int r = store_records(requests->args->store, (RecordQuery){type, ns}, &all, err);
        RECORD_EACH (one, all)
                mr_pairs_set(arena, ret, mr_arena_strdup(arena, one->name),
                             mr_arena_strdup(arena, one->value));
        return r;
}

int requests_load(Requests *requests, const char *ns, MrArena *arena, UserRequests *ret,
                  MrError *err) {
        int r = holds_of(requests, ns, arena, &ret->holds, err);

        if (r >= 0)
                r = load_type(requests, MR_RECORD_RESTART, ns, arena, &ret->restarts, err);
        if (r >= 0)
                r = load_type(requests, MR_RECORD_DISCARD, ns, arena, &ret->discards, err);
        return r < 0 ? r : load_type(requests, MR_RECORD_RENEW, ns, arena, &ret->renewals, err);
}

int requests_submit(Requests *requests, MrRecordType type, const char *ns, const char *node,
                    const char *reason, MrError *err) {
        _cleanup_free_ char *stops = stops_key(ns, node);

        /* A user who asks again does not wait out the pause between two attempts. */
        int r = store_remember(requests->args->store, stops, NULL, err);
        if (r >= 0)
                r = requests_store(requests, type, ns, node, reason, err);
        if (r < 0)
                return r;
        workqueue_resync(requests->queue, "a user made a request");
        return 0;
}

/* A request ends when the node started empty or got its data back. It must not apply to a later
 * loss. */
int requests_end_renewals(Requests *requests, const char *ns, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrPairs renewals = {};

        int r = load_type(requests, MR_RECORD_RENEW, ns, arena, &renewals, err);
        for (size_t i = 0; r >= 0 && i < renewals.n; i++) {
                const char *node = renewals.items[i].key;
                r = records_may_renew(requests->records, ns, node, err);
                if (r == 0)
                        r = requests_end(requests, MR_RECORD_RENEW, ns, node, err);
        }
        return r < 0 ? r : 0;
}

/* A discard usually ends when its start is sent. But a boot or an administrator may start the node
 * first, and its new data must not be discarded too. */
int requests_end_discards(Requests *requests, const char *ns, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrPairs discards = {};

        int r = load_type(requests, MR_RECORD_DISCARD, ns, arena, &discards, err);
        for (size_t i = 0; r >= 0 && i < discards.n; i++) {
                const char *node = discards.items[i].key;
                r = records_has_data_again(requests->records, ns, node, err);
                if (r > 0)
                        r = requests_end(requests, MR_RECORD_DISCARD, ns, node, err);
        }
        return r < 0 ? r : 0;
}

int requests_discard(Requests *requests, const char *ns, const char *node, const char *reason,
                     MrError *err) {
        int r = records_is_gone(requests->records, ns, node, err);
        if (r != 0)
                return r < 0 ? r
                             : records_remove_leftover(requests->records, ns, node, reason, err);
        r = records_has_data(requests->records, ns, node, false, err);
        if (r < 0)
                return r;
        if (r == 0)
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "no node %s has data, so there is nothing to discard; check the name",
                        node);
        return requests_submit(requests, MR_RECORD_DISCARD, ns, node, reason, err);
}

int requests_of_notes(Requests *requests, const char *ns, const Desire *desire, MrError *err) {
        int r = 0;

        MR_EACH (one, mr_parts_notes(desire->parts)->discards)
                if (r >= 0)
                        r = requests_start_empty(requests, ns, one->key, one->value, err);
        return r < 0 ? r : 0;
}
