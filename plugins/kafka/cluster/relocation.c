#include "relocation.h"

#include <inttypes.h>
#include <string.h>

#include "plugins/kafka/spec/listener-lists.h"
#include "retained.h"

bool side_has_node(const Side *side, int64_t id) {
        MR_EACH (node, side->nodes)
                if (node->id.value == id)
                        return true;
        return false;
}

/* A pool of the source may grow into the ids of the target, so there only what exists counts. */
bool relocation_is_own(const KafkaCluster *cluster, int64_t id) {
        for (size_t i = 0; relocation_is_target(cluster) && i < cluster->n_nodes; i++)
                if (cluster->nodes[i].id == id && !side_has_node(&cluster->relocation->peer, id))
                        return true;
        return holders_of_id(cluster->holders, id).n > 0;
}

const MrWork *relocation_work(const KafkaCluster *cluster) {
        if (relocation_is_between(cluster, RELOCATION_FREEZING, RELOCATION_LEAVING))
                return &hand_over_work;
        if (relocation_phase(cluster) == RELOCATION_RETURNING)
                return &take_back_work;
        if (relocation_phase(cluster) == RELOCATION_RETURNED && !cluster->relocation->has_nodes)
                return NULL;
        return relocation_is_target(cluster) ? &join_work : NULL;
}

const char *relocation_servers(const KafkaCluster *cluster) {
        const char *list = NULL;

        if (!relocation_is_target(cluster))
                return NULL;
        MR_EACH (node, cluster->relocation->peer.nodes)
                if (node->control)
                        list = list_append(cluster->arena, list, node->control);
        return list;
}

static void add_to_probe(const KafkaCluster *cluster, const SideNode *node, MrStrings *nodes) {
        const char *colon = strrchr(node->replication, ':');
        const size_t brackets = node->replication[0] == '[';
        MrAddress address = {
                .node = mr_arena_strf(cluster->arena, "broker %" PRId64, node->id.value),
                .endpoint = ENDPOINT_REPLICATION,
                .host = mr_arena_strndup(cluster->arena, node->replication + brackets,
                                         (size_t) (colon - node->replication) - 2 * brackets),
        };

        if (mr_parse_int(colon + 1, &address.port) < 0)
                return;
        mr_parts_add_address(cluster->parts, address);
        mr_strings_add(cluster->arena, nodes, address.node);
        mr_parts_relocation(cluster->parts)->probes_peer = true;
}

/* A side that leaves asks only the other, because its own brokers may be fenced. */
void relocation_redirect(const KafkaCluster *cluster, MrProbe *probe) {
        const RelocationPhase phase = relocation_phase(cluster);
        const bool leaves = phase == RELOCATION_LEAVING ||
                            (phase == RELOCATION_RETURNED && cluster->relocation->has_nodes);
        MrStrings nodes = leaves || phase == RELOCATION_JOINING ? (MrStrings){} : probe->nodes;

        if (!leaves && phase != RELOCATION_UNDOING &&
            !relocation_is_between(cluster, RELOCATION_JOINING, RELOCATION_AWAITING_FINISH))
                return;
        MR_EACH (node, cluster->relocation->peer.nodes)
                if (node->replication)
                        add_to_probe(cluster, node, &nodes);
        if (nodes.n > 0)
                probe->nodes = nodes;
}
