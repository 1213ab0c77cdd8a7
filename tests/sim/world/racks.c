/* The rules for nodes that restart together. */

#include "racks.h"

#include "kafka/trees.h"

static bool is_restarting(const SimNode *node) {
        return node->by_us && node->unwell_since > 0;
}

size_t sim_count_restarting(const Sim *sim) {
        size_t n = 0;

        for (size_t i = 0; i < sim->n_nodes; i++)
                n += is_restarting(sim->nodes[i]);
        return n;
}

bool sim_has_batch(const Sim *sim) {
        return mr_tree_get(sim->replicas, "batch") && sim_count_restarting(sim) > 0;
}

static const char *rack_of(const Sim *sim, const SimNode *node) {
        return sim_node_has_role(sim, node, "broker")
                       ? mr_tree_get_string(mr_tree_get(sim->replicas, "racks"),
                                            NUMBER_KEY(node->id))
                       : NULL;
}

/* A fault counts only if it came before the decision. */
static bool stays(const Sim *sim, const SimNode *other, const SimNode *node) {
        return other != node && !is_restarting(other) &&
               (other->unwell_since == 0 || other->unwell_since > sim->batch_seen_usec);
}

static bool is_spared(Sim *sim, const MrTree *partition, const SimNode *node) {
        const MrTree *on = mr_tree_get(partition, "on"),
                     *topic = sim_entity(sim, "Topic", mr_tree_get_string(partition, "topic"));
        int n = 0;

        for (size_t i = 0; i < sim->n_nodes; i++)
                n += mr_streq(sim->nodes[i]->role, "kafka") &&
                     tree_has_number(on, sim->nodes[i]->id) && stays(sim, sim->nodes[i], node);
        return !tree_has_number(on, node->id) || n + 1 == (int) mr_tree_size(on) ||
               n >= atoi(mr_tree_get_string(mr_tree_get(topic, "config"), "min.insync.replicas")
                                 ?: "2");
}

const char *sim_batch_obstacle(Sim *sim, const SimNode *node) {
        size_t n_voters = 0;

        if ((int64_t) sim_count_restarting(sim) >= mr_tree_get_int(sim->replicas, "batch", 1))
                return "the batch is full";
        for (size_t i = 0; i < sim->n_nodes; i++) {
                const SimNode *other = sim->nodes[i];
                n_voters += sim_quorum_has(sim, other) && stays(sim, other, node);
                if (!is_restarting(other))
                        continue;
                if (other->unwell_since < sim->batch_seen_usec)
                        return "a node has not come back from the last batch";
                if (!rack_of(sim, node) || !mr_streq(rack_of(sim, node), rack_of(sim, other)))
                        return "a node outside its rack restarts";
        }
        if (sim_quorum_has(sim, node) && n_voters <= sim_quorum_size(sim) / 2)
                return "the voters outside the batch are not a majority";
        MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                if (!is_spared(sim, partition, node))
                        return "a partition has too few replicas in sync outside the batch";
        return NULL;
}
