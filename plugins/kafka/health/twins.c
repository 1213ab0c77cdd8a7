/* Kafka does not tell which process has registered, and a clone advertises the address of its
 * original. But a session that outlives the node's process must belong to another. */

#include "twins.h"

#include <inttypes.h>
#include <string.h>

#include "findings.h"
#include "plugins/kafka/cluster/relocation.h"
#include "sdk/adoption.h"
#include "sdk/stored.h"
#include "sdk/verdict.h"
#include "sessions.h"

/* In the status: node → since when its id seems to be held. */
#define STATUS_KEY "heldNodeIds"
#define KRAFT_SESSION_MS 9000
#define ZOOKEEPER_SESSION_MS 18000
/* For the end of a session to reach the brokers and the next view. */
#define MARGIN_SEC 10

/* The last process of the node keeps its id for so long after a crash. */
static int64_t grace_sec(const KafkaCluster *cluster) {
        const char *text = mr_pairs_get(&cluster->spec->kafka->config,
                                        cluster->is_kraft ? "broker.session.timeout.ms"
                                                          : "zookeeper.session.timeout.ms");
        int64_t ms;

        if (!text || mr_parse_int(text, &ms) < 0 || ms < 0)
                ms = cluster->is_kraft ? KRAFT_SESSION_MS : ZOOKEEPER_SESSION_MS;
        return ms / 1000 + MARGIN_SEC;
}

const char *twins_listed_host(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrTree *brokers = mr_tree_get(mr_facts_view(cluster->facts, KAFKA_PROBE), "brokers");

        return mr_tree_get_string(mr_tree_get(brokers, ID_KEY(node->id)), "host");
}

/* The host of the id's registration if it is not the node's, or else NULL. */
static const char *other_host(const KafkaCluster *cluster, const KafkaNode *node) {
        const char *host = twins_listed_host(cluster, node), *own;
        int64_t port;

        if (cluster->traffic != TRAFFIC_OWN || !mr_facts_node(cluster->facts, node->name) ||
            !kafka_leftover_address(cluster, &(KafkaLeftover){.name = node->name},
                                    cluster->replication_listener, &own, &port))
                return NULL;
        /* A pod fills in a variable itself. */
        return strchr(own, '$') || mr_streq(own, host) ? NULL : host;
}

/* A broker opens its ports once it has registered. One that runs and is silent may just be out of
 * the daemon's reach. */
static bool seems_held(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        const MrNodeState state = fact ? fact->state : MR_NODE_ABSENT;

        if (state == MR_NODE_UNKNOWN || state == MR_NODE_STOPPING ||
            mr_node_is_foreign(cluster->facts, node->name))
                return false;
        return (other_host(cluster, node) ||
                (state != MR_NODE_RUNNING && kafka_is_out_of_reach(cluster, node))) &&
               sessions_is_alive(cluster, node);
}

static void report(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts) {
        const char *host = other_host(cluster, node);
        const char *message = mr_arena_strf(
                cluster->arena,
                "another process holds the id %" PRId64 " of %s, so %s refuses that node with %s; "
                "%s%s",
                node->id, node->name, cluster->is_kraft ? "Kafka" : "ZooKeeper",
                cluster->is_kraft ? "DUPLICATE_BROKER_REGISTRATION" : "NodeExists",
                host ? "stop the broker at "
                     : "look for a clone of its machine, or a former machine that still runs, and "
                       "power that off",
                host ?: "");

        mr_parts_warn(parts, "NodeIdInUse", "%s", message);
        mr_parts_finding(parts, (MrFinding){MR_VERDICT_FAILED, message});
}

void twins_report(const KafkaCluster *cluster, MrDesired *out) {
        const MrTree *stored = mr_tree_get(mr_resource_status(cluster->resource), STATUS_KEY);
        const int64_t now = mr_facts_now(cluster->facts);

        /* The nodes of a relocation have addresses outside, and may run on its other side. */
        if (cluster->resource->is_deleted || relocation_work(cluster))
                return;
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                if (!seems_held(cluster, node))
                        continue;
                int64_t since = mr_tree_get_int(stored, node->name, now);
                since = since < 0 || since > now ? now : since;
                mr_tree_set_int(mr_tree_need_map(out->status, STATUS_KEY), node->name, since);
                const int64_t left = since + grace_sec(cluster) - now;
                if (left <= 0)
                        report(cluster, node, out->parts);
                else if (out->recheck_sec == 0 || left < out->recheck_sec)
                        out->recheck_sec = left;
        }
}
