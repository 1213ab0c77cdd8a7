/* Reports nodes that exited and were restarted by the platform. The store remembers each node's
 * last run, so a new daemon also reports restarts that happened while it was down. */

#include "private.h"
#include "store/records.h"

static bool is_running(const MrTree *node) {
        return mr_streq(mr_tree_get_string(node, "state"), "running");
}

static bool has_ended(const MrTree *node) {
        return mr_matches(mr_tree_get_string(node, "state") ?: "", "stopped|failed");
}

static int64_t number(const MrTree *node, const char *key) {
        return mr_tree_get_int(node, key, 0);
}

/* An in-memory store knows no earlier run, so nothing is reported. */
static bool ended_unseen(Monitor *monitor, const char *ns, const char *name, const MrTree *node) {
        _cleanup_free_ char *seen = NULL;
        int64_t since;

        if (number(node, "restarts") == 0 ||
            store_record_get(monitor->args->store, MR_RECORD_RUN, ns, name, &seen, NULL) < 0 ||
            mr_parse_int(seen, &since) < 0)
                return false;
        return !is_running(node) || since != number(node, "since");
}

static void emit_unseen(Monitor *monitor, const Tracked *tracked, const MrTree *node,
                        const char *when) {
        const char *where = mr_tree_get_string(node, "unit");
        _cleanup_free_ char *last = mr_strf("this happened while %s; see the log of %s", when,
                                            where ? where : mr_tree_get_string(node, "name"));

        emitter_revival(monitor->emitter, tracked, node, last);
}

/* A process that exits before it is ever ready may be seen only as starting. */
static const char *last_words(const MrTree *node, const MrTree *old) {
        const char *before = mr_tree_get_string(old, "message");

        if (is_running(old))
                return NULL;
        return mr_is_empty(before) && !is_running(node) ? mr_tree_get_string(node, "message")
                                                        : before;
}

static void look_at(Monitor *monitor, const Tracked *tracked, const MrTree *node,
                    const MrTree *old) {
        const char *ns = tracked->document->resource.ns, *name = mr_tree_get_string(node, "name");
        _cleanup_free_ char *since = mr_strf("%lld", (long long) number(node, "since"));
        const bool was_seen = old && !mr_streq(mr_tree_get_string(old, "state"), "unknown");

        if (was_seen && number(old, "restarts") < number(node, "restarts"))
                emitter_revival(monitor->emitter, tracked, node, last_words(node, old));
        else if (!was_seen && ended_unseen(monitor, ns, name, node))
                emit_unseen(monitor, tracked, node,
                            old ? "its host did not answer" : "millraced was not running");
        /* Its data goes only on a view from after the end of its process. */
        if (old && has_ended(node) &&
            !mr_tree_equal(mr_tree_get(old, "state"), mr_tree_get(node, "state")))
                monitor_acted(tracked, false);
        if (!is_running(node) || (is_running(old) && number(old, "since") == number(node, "since")))
                return;
        (void) store_record_set(monitor->args->store, MR_RECORD_RUN, ns, name, since, NULL);
        /* Whoever started it, an older view may show its previous process as in sync. */
        if (old)
                monitor_acted(tracked, false);
}

void monitor_emit_revivals(Monitor *monitor, const Tracked *tracked, const MrTree *nodes) {
        const MrTree *before = tracked_nodes(tracked);

        for (size_t i = 0; i < mr_tree_size(nodes); i++) {
                const MrTree *node = mr_tree_at(nodes, i);
                look_at(monitor, tracked, node,
                        mr_tree_element(before, "name", mr_tree_get_string(node, "name")));
        }
}
