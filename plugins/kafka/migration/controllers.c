/* The controllers of a migration: how they are asked, restarted, and given up in a rollback. */

#include "migration.h"

#include "approval.h"
#include "restart.h"
#include "retained.h"

#include <string.h>

#define REGISTRATION_SEC 120

/* A controller whose pool is gone has its address in the list of voters: "ID@HOST:PORT,…". */
static bool add_address(const KafkaCluster *cluster, const KafkaLeftover *leftover,
                        MrParts *parts) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, leftover->name);
        const char *voters = mr_tree_get_string(mr_node_told(fact), "controller.quorum.voters"),
                   *key = mr_arena_strf(cluster->arena, ",%s@",
                                        kafka_id_text(cluster, leftover->id)),
                   *item = strstr(mr_arena_strf(cluster->arena, ",%s", voters ?: ""), key);
        MrAddress address = {
                .node = leftover->name, .endpoint = ENDPOINT_CONTROL, .at = fact->address};

        if (!item)
                return false;
        item += strlen(key);
        char *host = mr_arena_strndup(cluster->arena, item, strcspn(item, ",")),
             *colon = strrchr(host, ':');
        if (!colon || mr_parse_int(colon + 1, &address.port) < 0)
                return false;
        *colon = '\0';
        host[strcspn(host, "]")] = '\0';
        address.host = host + (host[0] == '[');
        address.at_port = address.port;
        mr_parts_add_address(parts, address);
        return true;
}

/* Brokers that use ZooKeeper cannot tell the state of the quorum. A rollback needs it also when the
 * pool of the controllers is gone. */
void migration_probe_controllers(const KafkaCluster *cluster, MrDesired *out) {
        MrStrings nodes = {};

        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (cluster->nodes[i].is_controller)
                        mr_strings_add(cluster->arena, &nodes, cluster->nodes[i].name);
        for (size_t i = 0; i < cluster->n_leftovers; i++)
                if (cluster->migration.phase == MIGRATION_REVERTING_BROKERS &&
                    cluster->leftovers[i].was_controller &&
                    add_address(cluster, &cluster->leftovers[i], out->parts))
                        mr_strings_add(cluster->arena, &nodes, cluster->leftovers[i].name);
        if (nodes.n == 0)
                return;
        MrProbe *probe = migration_add_probe(cluster, MIGRATION_PROBE, out);
        probe->endpoint = ENDPOINT_CONTROL;
        probe->nodes = nodes;
}

/* The copy begins only when all controllers have registered. Kafka 3.9 never retries a registration
 * that it could not send within five seconds (KAFKA-20247). A restart disturbs no client, because a
 * broker is still the cluster's controller. */
const char *migration_await_registrations(const KafkaCluster *cluster, MrDesired *out) {
        const MrTree *registered = view_tree(cluster->migration_view->controllers, "");

        for (size_t i = 0; registered && i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
                if (!fact || !node->is_controller ||
                    mr_tree_get(registered, kafka_id_text(cluster, node->id)))
                        continue;
                if (mr_facts_now(cluster->facts) - fact->since >= REGISTRATION_SEC)
                        mr_parts_restart(out->parts, node->name,
                                         "it has not registered, and Kafka does not retry that");
                return mr_arena_strf(cluster->arena,
                                     "%s has not registered with the active controller",
                                     node->name);
        }
        return NULL;
}

/* Their pool may be gone already. */
bool migration_lost_controllers(const KafkaCluster *cluster) {
        size_t n = 0, n_lost = 0;

        if (kafka_controllers(cluster) > 0)
                return cluster->voters.loss;
        for (size_t i = 0; i < cluster->n_leftovers; i++) {
                const KafkaLeftover *leftover = &cluster->leftovers[i];
                n += leftover->was_controller;
                n_lost += leftover->was_controller && !leftover->has_data;
        }
        return 2 * n_lost >= n;
}

const char *migration_ask_to_go_back(const KafkaCluster *cluster, const char *why, MrDesired *out) {
        return mr_approval_wait(
                out->parts, cluster->facts,
                (MrApproval){"RemoveControllers", cluster->resource->name,
                             .loss = mr_arena_strf(cluster->arena,
                                                   "%s; without the controllers, the changes of "
                                                   "topics and ACLs that ZooKeeper lacks are lost",
                                                   why)});
}
