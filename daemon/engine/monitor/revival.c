/* Reports nodes that exited and were restarted by the platform. The store remembers each node's
 * last run, so a new daemon also reports restarts that happened while it was down. */

#include "private.h"
#include "store/records.h"

static bool is_running(const NodeState *node) {
        return node && node->state == MR_NODE_RUNNING;
}

/* An in-memory store knows no earlier run, so nothing is reported. */
static bool ended_unseen(Monitor *monitor, const char *ns, const char *name,
                         const NodeState *node) {
        _cleanup_free_ char *seen = NULL;
        int64_t since;

        if (node->restarts == 0 ||
            store_record_get(monitor->args->store, MR_RECORD_RUN, ns, name, &seen, NULL) < 0 ||
            mr_parse_int(seen, &since) < 0)
                return false;
        return !is_running(node) || since != node->since;
}

static void emit_unseen(Monitor *monitor, const Tracked *tracked, const NodeState *node,
                        const char *when) {
        _cleanup_free_ char *last = mr_strf("this happened while %s; see the log of %s", when,
                                            node->where ?: node->name);

        emitter_revival(monitor->emitter, tracked, node, last);
}

/* A process that exits before it is ever ready may be seen only as starting. */
static const char *last_words(const NodeState *node, const NodeState *old) {
        if (is_running(old))
                return NULL;
        return !old->message && !is_running(node) ? node->message : old->message;
}

static void look_at(Monitor *monitor, const Tracked *tracked, const NodeState *node,
                    const NodeState *old) {
        const char *ns = tracked->document->resource.ns, *name = node->name;
        _cleanup_free_ char *since = mr_strf("%lld", (long long) node->since);
        const bool was_seen = old && old->state != MR_NODE_UNKNOWN;

        if (was_seen && old->restarts < node->restarts)
                emitter_revival(monitor->emitter, tracked, node, last_words(node, old));
        else if (!was_seen && ended_unseen(monitor, ns, name, node))
                emit_unseen(monitor, tracked, node,
                            old ? "its host did not answer" : "millraced was not running");
        /* Its data goes only on a view from after the end of its process. */
        if (old && old->state != node->state &&
            (node->state == MR_NODE_STOPPED || node->state == MR_NODE_FAILED))
                monitor_acted(tracked, false);
        if (!is_running(node) || (is_running(old) && old->since == node->since))
                return;
        (void) store_record_set(monitor->args->store, MR_RECORD_RUN, ns, name, since, NULL);
        /* Whoever started it, an older view may show its previous process as in sync. */
        if (old)
                monitor_acted(tracked, false);
}

void monitor_emit_revivals(Monitor *monitor, const Tracked *tracked, const NodeStates *nodes) {
        MR_EACH (node, *nodes)
                look_at(monitor, tracked, node,
                        node_states_find(tracked_nodes(tracked), node->name));
}
