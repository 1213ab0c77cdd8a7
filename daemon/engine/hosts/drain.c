/* Decides when the drain of a host is done. A node that has left the host no longer shows where it
 * came from, so the status lists it until it runs elsewhere. */

#include <string.h>

#include "private.h"
#include "reconcile/order/gates.h"
#include "store/records.h"

/* `key` is "NS/NODE". A node without a home has left the spec. */
static bool is_leaving(const Hosts *hosts, const char *host, const char *key) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_free_ char *text = NULL;
        const MrNodeFact node = observer_node_by_key(hosts->observer, key).fact;
        const bool is_here = mr_streq(node.host, host);
        const char *ns = mr_arena_strndup(arena, key, strcspn(key, "/"));

        if (is_here ? gates_is_up(node.state) : node.state == MR_NODE_RUNNING)
                return is_here;
        if (store_record_get(hosts->args->store, MR_RECORD_HOME, ns, mr_below(key, ns) ?: "", &text,
                             NULL) < 0)
                return true;
        return text && mr_home_record_read(arena, text).state != MR_HOME_RESTS;
}

static void add_leaving(const Hosts *hosts, const char *host, const MrTree *keys, MrTree *out) {
        for (size_t i = 0; i < mr_tree_size(keys); i++) {
                const char *key = mr_tree_string(mr_tree_at(keys, i));
                if (key && !mr_tree_has_string(out, key) && is_leaving(hosts, host, key))
                        mr_tree_append(out, mr_tree_new_string(key));
        }
}

void hosts_report_leaving(const Hosts *hosts, const Tracked *tracked, MrTree *status) {
        _cleanup_(mr_tree_freep) MrTree *leaving = mr_tree_new_list();
        _cleanup_resource_ StoreResource stored = {};

        (void) store_get_key(hosts->args->store, tracked->key, &stored, NULL);
        const MrTree *before = mr_tree_get(stored.tree, "status");
        add_leaving(hosts, tracked->name, mr_tree_get(before, HOST_LEAVING), leaving);
        add_leaving(hosts, tracked->name, mr_tree_get(status, "nodes"), leaving);
        if (mr_tree_size(leaving) > 0)
                mr_tree_set(status, HOST_LEAVING, TAKE(leaving));
}
