/* Nodes that exist although the spec does not have them, as when their pool is gone. They keep the
 * files that they have, and count like other nodes until Kafka no longer needs them. */

#include "cluster.h"

#include <inttypes.h>
#include <string.h>

#include "plugins/common/nodes/pools.h"
#include "strays.h"

static bool is_recorded_voter(const KafkaCluster *cluster, int64_t id) {
        for (size_t i = 0; i < cluster->voters.n; i++)
                if (cluster->voters.items[i].id == id)
                        return true;
        return false;
}

/* A node on a host that has never answered shows no roles. */
static KafkaLeftover leftover_of(const KafkaCluster *cluster, const IdHolder *holder) {
        const MrTree *told = mr_node_told(holder->fact);
        const char *roles = mr_tree_get_string(told, "process.roles");
        bool is_unseen = !told && holder->fact->state == MR_NODE_UNKNOWN;

        return (KafkaLeftover){
                .name = holder->node,
                .id = holder->id,
                .was_broker = !roles || strstr(roles, "broker"),
                .was_controller = is_unseen ? is_recorded_voter(cluster, holder->id)
                                            : roles && strstr(roles, "controller"),
                .has_data = holder->claim != NULL,
                .has_lost_id = holder_yields_to(cluster->holders, holder) != NULL,
        };
}

const char *kafka_orphan_pool(const KafkaCluster *cluster) {
        const char *name = cluster->resource->name, *ns = cluster->resource->ns, *why = NULL;
        const MrResource *pool;

        for (size_t cursor = 0;
             !why && (pool = mr_facts_next_resource(cluster->facts, POOL_KIND, &cursor));) {
                const char *label = mr_pairs_get(&pool->labels, CLUSTER_LABEL);
                if (!label)
                        continue;
                if (!mr_streq(pool->ns, ns) && mr_streq(label, name))
                        why = mr_arena_strf(cluster->arena,
                                            "the pool %s is in the namespace %s, the cluster in "
                                            "%s; name the same namespace in both, or use -n %s",
                                            pool->name, pool->ns, ns, ns);
                else if (mr_streq(pool->ns, ns) &&
                         !mr_facts_resource(cluster->facts, "Kafka", label))
                        why = mr_arena_strf(cluster->arena,
                                            "the pool %s has the label " CLUSTER_LABEL
                                            "=%s, and there is no such cluster; did you mean %s?",
                                            pool->name, label, name);
        }
        return why;
}

/* Without pools, the brokers are those of spec.kafka. A pool named kafka continues them. */
static const char *advice(const KafkaCluster *cluster, const IdHolder *holder) {
        const char *stray = kafka_orphan_pool(cluster);

        if (stray)
                return mr_arena_strf(cluster->arena, ": %s", stray);
        return !cluster->is_kraft && mr_streq(holder_pool(holder, cluster->resource->name,
                                                          cluster->arena),
                                              "kafka")
                       ? ": the brokers of spec.kafka need a pool named kafka"
                       : "";
}

static void tell(KafkaCluster *cluster, const IdHolder *holder, const KafkaLeftover *leftover) {
        int64_t n = kafka_kept_by(cluster, leftover->id);

        if (leftover->has_lost_id)
                return kafka_note(cluster, "NodeIdInUse",
                                  "%s is removed, because %s has its id; its claims stay",
                                  leftover->name, holder_yields_to(cluster->holders, holder)->node);
        if (leftover->was_controller && cluster->is_kraft && !cluster->is_dynamic &&
            !cluster->resource->is_deleted)
                kafka_wait(cluster, MR_ENDS_WITH_CAUSE, "ScaleDownPreventionCheck",
                           "%s votes among the controllers of a static quorum, but "
                           "no node pool has a node with its id; put the pool back",
                           leftover->name);
        if (n > 0)
                kafka_wait(cluster, MR_ENDS_WITH_CAUSE, "ScaleDownPreventionCheck",
                           "%s hosts %" PRId64 " partition%s, but no node pool has a node with "
                           "its id; put the pool back until they are moved%s",
                           leftover->name, n, n == 1 ? "" : "s", advice(cluster, holder));
}

void kafka_leftovers_find(KafkaCluster *cluster) {
        cluster->leftovers =
                mr_arena_new_array(cluster->arena, KafkaLeftover, cluster->holders.n + 1);
        HOLDER_EACH (holder, cluster->holders) {
                if (!holder->fact || kafka_node_of_holder(cluster, holder) ||
                    (!holder->fact->owner && holder->fact->state != MR_NODE_UNKNOWN))
                        continue;
                KafkaLeftover *leftover = &cluster->leftovers[cluster->n_leftovers++];
                *leftover = leftover_of(cluster, holder);
                tell(cluster, holder, leftover);
        }
}

KafkaNode kafka_leftover_node(const KafkaLeftover *leftover) {
        return (KafkaNode){
                .name = leftover->name,
                .id = leftover->id,
                .is_broker = leftover->was_broker && !leftover->has_lost_id,
                .is_controller = leftover->was_controller && !leftover->has_lost_id,
        };
}

bool kafka_member_at(const KafkaCluster *cluster, size_t i, KafkaNode *ret) {
        if (i >= cluster->n_nodes + cluster->n_leftovers)
                return false;
        *ret = i < cluster->n_nodes
                       ? cluster->nodes[i]
                       : kafka_leftover_node(&cluster->leftovers[i - cluster->n_nodes]);
        return true;
}

KafkaNode kafka_predecessor(const KafkaCluster *cluster, const KafkaNode *node) {
        KafkaNode other;

        for (size_t i = 0;
             node->is_broker && cluster->n_leftovers > 0 && kafka_member_at(cluster, i, &other);
             i++)
                if (other.is_broker && mr_facts_node(cluster->facts, other.name))
                        return i < cluster->n_nodes ? *node : other;
        return *node;
}

const char *kafka_advertised(MrArena *arena, const MrNodeFact *fact, const char *listener,
                             int64_t *ret_port) {
        const char *all = fact ? mr_tree_get_string(fact->settings ?: fact->applied,
                                                    "advertised.listeners")
                               : NULL,
                   *key = mr_arena_strf(arena, ",%s://", listener),
                   *item = all ? strstr(mr_arena_strf(arena, ",%s", all), key) : NULL;

        if (!item)
                return NULL;
        item += strlen(key);
        char *host = mr_arena_strndup(arena, item, strcspn(item, ",")), *colon = strrchr(host, ':');
        if (!colon || mr_parse_int(colon + 1, ret_port) < 0)
                return NULL;
        *colon = '\0';
        host[strcspn(host, "]")] = '\0';
        return host + (host[0] == '[');
}

bool kafka_leftover_address(const KafkaCluster *cluster, const KafkaLeftover *leftover,
                            const char *listener, const char **ret_host, int64_t *ret_port) {
        const char *host = kafka_advertised(
                cluster->arena, mr_facts_node(cluster->facts, leftover->name), listener, ret_port);

        if (!host || strchr(host, '@') || leftover->has_lost_id)
                return false;
        *ret_host = host;
        return true;
}
