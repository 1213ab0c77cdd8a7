#include "logins.h"

#include "change.h"
#include "ids.h"
#include "listener.h"

#define OUTSIDE "route|tlsroute|ingress|loadbalancer|nodeport"

/* `wanted` has the settings that the same broker gets. */
static bool has_login(const KafkaCluster *cluster, const InForce *one,
                      const RunningListener *running, const Listener *listener,
                      const MrPairs *wanted) {
        static const char *const options[] = {"ssl.client.auth", "sasl.enabled.mechanisms"};
        MrArena *arena = cluster->arena;

        for (size_t i = 0; i < MR_ELEMENTS(options); i++) {
                const char *old = in_force_get(one, listener_key(arena, running->id, options[i])),
                           *key = listener_key(arena, listener_id(arena, listener), options[i]);
                if (!mr_streq(old ?: "", mr_pairs_get(wanted, key) ?: ""))
                        return false;
        }
        return true;
}

/* A policy knows a listener by its port, and a Service by its name. NULL asks for any node. */
static bool differs(const KafkaCluster *cluster, const Listener *listener, const KafkaNode *node,
                    bool by_port) {
        IN_FORCE_EACH (one, cluster->facts, cluster->resource) {
                const MrPart *part = mr_parts_find_workload(cluster->parts, one.node->node);
                if (!part || (node && !mr_streq(node->name, one.node->node)))
                        continue;
                MrList list = listeners_running(cluster, &one);
                const RunningListener *running = list.items;
                for (size_t i = 0; i < list.n; i++)
                        if ((by_port ? running[i].port == listener->port
                                     : mr_streq(running[i].name, listener->name)) &&
                            !has_login(cluster, &one, &running[i], listener,
                                       &part->workload.settings))
                                return true;
        }
        return false;
}

bool logins_differ_at_port(const KafkaCluster *cluster, const Listener *listener) {
        return differs(cluster, listener, NULL, true);
}

bool logins_close_service(const KafkaCluster *cluster, const Listener *listener,
                          const KafkaNode *node) {
        const MrTree *before = listener_record(cluster, listener);
        bool is_outside = listener_is_outside(listener),
             moves = mr_matches(mr_tree_get_string(before, "type") ?: "", OUTSIDE) != is_outside,
             /* Brokers then run an edit that was taken back, and its type is not known. */
                is_reverted = mr_streq(mr_tree_get_string(before, "authentication.type") ?: "none",
                                       listener_login(listener));

        return before && (node ? is_outside && (moves || is_reverted) : moves) &&
               differs(cluster, listener, node, false);
}
