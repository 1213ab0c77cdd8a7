/* The handlers of the local API that request something. */

#include <errno.h>

#include "internal/observed.h"
#include "model/request-record.h"
#include "private.h"
#include "sdk/empty.h"

static int restart_all(Engine *engine, const Tracked *tracked, const char *reason, MrError *err) {
        const NodeStates *nodes = tracked_nodes(tracked);
        _cleanup_free_ char *text =
                restart_record_of_all(mr_is_empty(reason) ? "no reason was given" : reason);
        int r = 0;

        for (size_t i = 0; r >= 0 && i < nodes->n; i++)
                r = requests_store(engine->requests, MR_RECORD_RESTART,
                                   tracked->document->resource.ns, nodes->items[i].name, text, err);
        return r;
}

/* `cluster` is NAME or KIND/NAME. Clusters of different kinds may share a name. */
static bool is_named(const MrResource *resource, const char *cluster) {
        _cleanup_free_ char *full = mr_strf("%s/%s", resource->kind->name, resource->name);

        return mr_streq(cluster, resource->name) || mr_streq(cluster, full);
}

int engine_restart(Engine *engine, const char *ns, const char *cluster, const char *node,
                   const char *reason, MrError *err) {
        bool is_found = false;
        int r = 0;

        for (size_t i = 0; r >= 0 && i < cache_resources(engine->cache)->n; i++) {
                const Tracked *tracked = cache_resources(engine->cache)->items[i];
                if (node ? !tracked_has_node(tracked, ns, node)
                         : !tracked->document || !mr_streq(tracked->document->resource.ns, ns) ||
                                    !is_named(&tracked->document->resource, cluster) ||
                                    tracked_nodes(tracked)->n == 0)
                        continue;
                is_found = true;
                r = node ? requests_store(engine->requests, MR_RECORD_RESTART, ns, node, reason,
                                          err)
                         : restart_all(engine, tracked, reason, err);
        }
        if (r < 0)
                return r;
        if (!is_found) {
                (void) mr_fail(err, MR_INVALID, NULL, "there is no %s %s in namespace %s",
                               node ? "node" : "cluster", node ? node : cluster, ns);
                return -ENOENT;
        }
        workqueue_resync(engine->queue, "a user made a request");
        return 0;
}

static int refuse_renewal(const Engine *engine, const char *ns, const char *node, MrError *err) {
        _cleanup_free_ char *key = mr_strf("%s/%s", ns, node);
        const MrTree *seen = mr_tree_get(observer_last(engine->observer)->nodes, key);
        const char *advice = mr_node_read(seen).replacement;

        if (advice)
                return mr_fail(err, MR_INVALID, NULL, "%s still has its claims; %s", node, advice);
        return mr_fail(err, MR_INVALID, NULL,
                       "no node %s is known to have lost its data; check the name with "
                       "'millctl plan', where a loss can take a minute to show",
                       node);
}

int engine_renew(Engine *engine, const char *ns, const char *node, const char *reason,
                 bool may_lose_data, MrError *err) {
        if (observer_seen(engine->observer) == 0)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the storage of %s has not been observed yet; try again", node);
        int r = records_may_renew(&engine->records, ns, node, err);
        if (r < 0)
                return r;
        if (r == 0)
                return refuse_renewal(engine, ns, node, err);
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const char *text = mr_renew_record_text(arena, (MrRenewRecord){reason, may_lose_data});
        return requests_submit(engine->requests, MR_RECORD_RENEW, ns, node, text, err);
}

int engine_discard(Engine *engine, const char *ns, const char *node, const char *reason,
                   MrError *err) {
        return requests_discard(engine->requests, ns, node, reason, err);
}

bool engine_is_removed(Engine *engine, const char *ns, const char *node) {
        return records_is_gone(&engine->records, ns, node, NULL) > 0;
}

int engine_list_aside(Engine *engine, const char *ns, MrTree **ret, MrError *err) {
        return records_list_aside(&engine->records, ns, ret, err);
}

int engine_undelete(Engine *engine, const char *ns, const char *name, MrAnswered done,
                    void *userdata, MrError *err) {
        return records_undelete(&engine->records, ns, name, done, userdata, err);
}

int engine_free_reserve(Engine *engine, const char *ns, const char *node, MrAnswered done,
                        void *userdata, MrError *err) {
        return records_free_reserve(&engine->records, ns, node, done, userdata, err);
}

int engine_move(Engine *engine, const char *ns, const char *node, const char *host, MrError *err) {
        MrMachine machine = observer_machine(engine->observer, host);

        if (observer_seen(engine->observer) == 0)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the hosts have not been observed yet; try again");
        if (!machine.is_seen || machine.is_unlisted)
                return mr_fail(err, MR_INVALID, NULL,
                               "there is no Host %.64s; see 'millctl get hosts'", host);
        if (!observer_has_node(engine->observer, ns, node))
                return mr_fail(err, MR_INVALID, NULL, "there is no node %.64s in namespace %s",
                               node, ns);
        return requests_submit(engine->requests, MR_RECORD_MOVE, ns, node, host, err);
}

int engine_review(Engine *engine, const MrTree *accepted, MrTree **ret, MrError *err) {
        return review_accept(engine->review, accepted, ret, err);
}
