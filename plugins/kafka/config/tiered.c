/* The options that tieredStorage stands for. */

#include "tiered.h"

#include <string.h>

#include "sdk/properties.h"

#define STORAGE "remote.log.storage."
#define METADATA "remote.log.metadata."
#define STORAGE_PREFIX "rsm.config."
#define METADATA_PREFIX "rlmm.config."
#define CLIENT METADATA_PREFIX METADATA "common.client."
#define TOPIC_REPLICATION METADATA_PREFIX METADATA "topic.replication.factor"
#define USUAL_REPLICATION 3

/* The metadata manager is a client of the cluster's own brokers. */
static void add_client(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *properties) {
        MrArena *arena = cluster->arena;

        mr_pairs_set(arena, properties, METADATA "manager.listener.name",
                     cluster->replication_listener);
        mr_pairs_set(arena, properties, CLIENT "security.protocol", "SSL");
        mr_pairs_set(arena, properties, CLIENT "ssl.keystore.type", "PEM");
        mr_pairs_set(arena, properties, CLIENT "ssl.keystore.location",
                     mr_arena_strf(arena, "@{file:%s.pem}", node->name));
        mr_pairs_set(arena, properties, CLIENT "ssl.truststore.type", "PEM");
        mr_pairs_set(arena, properties, CLIENT "ssl.truststore.location", "@{file:cluster-ca.crt}");
        size_t n = kafka_brokers(cluster);
        if (n < USUAL_REPLICATION && !mr_pairs_get(properties, TOPIC_REPLICATION))
                mr_pairs_set(arena, properties, TOPIC_REPLICATION, mr_arena_strf(arena, "%zu", n));
}

void tiered_renew_client(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *properties) {
        if (strstr(mr_pairs_get(properties, CLIENT "ssl.truststore.location") ?: "",
                   "cluster-ca.crt"))
                add_client(cluster, node, properties);
}

/* Controllers need these options too. Otherwise they refuse topics with remote storage. */
void tiered_add_options(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *properties,
                        MrParts *parts) {
        const TieredStorage *tiered = cluster->spec->kafka->tiered;
        MrArena *arena = cluster->arena;

        if (!tiered)
                return;
        const StorageManager *manager = tiered->manager;
        mr_pairs_set(arena, properties, STORAGE "system.enable", "true");
        mr_pairs_set(arena, properties, STORAGE "manager.class.name",
                     mr_parts_literal(parts, manager->class_name));
        if (!mr_is_empty(manager->class_path))
                mr_pairs_set(arena, properties, STORAGE "manager.class.path",
                             mr_parts_literal(parts, manager->class_path));
        mr_pairs_set(arena, properties, STORAGE "manager.impl.prefix", STORAGE_PREFIX);
        for (size_t i = 0; i < manager->config.n; i++)
                mr_pairs_set(
                        arena, properties,
                        mr_arena_strf(arena, STORAGE_PREFIX "%s",
                                      mr_parts_literal(parts, manager->config.items[i].key)),
                        mr_parts_literal(parts,
                                         properties_value(arena, manager->config.items[i].value)));
        mr_pairs_set(arena, properties, METADATA "manager.class.name",
                     "org.apache.kafka.server.log.remote.metadata.storage."
                     "TopicBasedRemoteLogMetadataManager");
        mr_pairs_set(arena, properties, METADATA "manager.impl.prefix", METADATA_PREFIX);
        add_client(cluster, node, properties);
}
