#include "serving.h"

#include "plugins/kafka/cluster/look.h"

/* Whether every partition takes reads and writes. */
static bool serves_all(const KafkaCluster *cluster) {
        const SeenPartitions *partitions = &cluster->view->partitions;
        KafkaNode node;

        /* The counts do not show the loss of a broker that is still registered. */
        for (size_t i = 0; kafka_member_at(cluster, i, &node); i++)
                if (!look_node_runs(cluster, &node) && view_lists_broker(cluster->view, node.id))
                        return false;
        if (cluster->is_kraft && view_leader(cluster->quorum) < 0)
                return false;
        return partitions->are_known && partitions->offline.value == 0 &&
               partitions->outages.below_minimum == 0;
}

void kafka_serving(const KafkaCluster *cluster, MrDesired *ret) {
        const SeenTrees no_spare = cluster->view->partitions.no_spare;
        bool are_ready = true;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                MrNodeHealth *health = &ret->health.items[i];
                const MrTree *topics = view_tree(no_spare, ID_KEY(cluster->nodes[i].id));
                are_ready = are_ready && kafka_is_ready(cluster, health->node);
                if (mr_tree_size(topics) > 0)
                        health->interrupts = mr_arena_strf(
                                cluster->arena,
                                "partitions of %s%s fall below min.insync.replicas; add replicas",
                                mr_tree_key(topics, 0),
                                mr_tree_size(topics) > 1 ? " and other topics" : "");
        }
        if (!are_ready && serves_all(cluster))
                ret->condition = "Degraded";
}
