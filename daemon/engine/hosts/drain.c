/* Decides when the drain of a host is done. A node that has left the host no longer shows where it
 * came from, so the status lists it until it runs elsewhere. */

#include <string.h>

#include "private.h"
#include "reconcile/order/gates.h"
#include "store/records.h"

bool hosts_is_unmanaged(const Hosts *hosts, const char *key) {
        const char *owner = observer_node_by_key(hosts->observer, key).fact.owner;
        const Tracked *tracked = owner ? cache_get_key(hosts->cache, owner) : NULL;

        return tracked && !tracked->document;
}

const char *hosts_why_unmanaged(const Hosts *hosts, const char *key, MrArena *arena) {
        const MrNodeFact node = observer_node_by_key(hosts->observer, key).fact;

        if (!gates_is_up(node.state) || !hosts_is_unmanaged(hosts, key))
                return NULL;
        return mr_arena_strf(arena,
                             "%s still runs, and the daemon lacks the plugin or a valid spec for "
                             "%s; provide that, or run 'systemctl stop %s' on %s",
                             key, node.owner, node.where, node.host);
}

/* `key` is "NS/NODE". A node without a home has left the spec. */
static bool is_leaving(const Hosts *hosts, const char *host, const char *key) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_free_ char *text = NULL;
        const MrNodeFact node = observer_node_by_key(hosts->observer, key).fact;
        const bool is_here = mr_streq(node.host, host);
        const char *ns = mr_arena_strndup(arena, key, strcspn(key, "/"));

        if (is_here ? gates_is_up(node.state) : node.state == MR_NODE_RUNNING)
                return is_here;
        if (hosts_is_unmanaged(hosts, key))
                return false;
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
