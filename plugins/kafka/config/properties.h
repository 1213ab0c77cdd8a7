#pragma once

/* server.properties of one node. */

#include "plugins/kafka/cluster/cluster.h"

typedef struct ServerProperties {
        MrPairs all;     /* the file */
        MrPairs restart; /* those that need a restart to change */
        MrPairs masks;   /* recorded in place of the secret ones among those */
} ServerProperties;

ServerProperties kafka_properties(const KafkaCluster *cluster, const KafkaNode *node,
                                  MrParts *parts);
/* Warns about ignored options. Call it once per cluster. */
void kafka_warn_of_options(const KafkaCluster *cluster, MrParts *parts);
/* "ID@HOST:PORT:DIRECTORY,…" of the initial voters of a dynamic quorum. */
const char *kafka_initial_controllers(const KafkaCluster *cluster);

/* Whether only brokers read the option, so a controller-only node need not restart for it. */
bool option_is_of_brokers(const char *key);
/* Calls tls_guard() for each listener over which the node reaches other nodes. */
void tls_keep_options(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *options,
                      MrParts *parts);
void zookeeper_link_add_options(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *pairs);

/* settings.c: adds settings for the dynamic options in spec.kafka.config. Warns about
 * removed options that stay in effect until a restart. */
void options_add_settings(const KafkaCluster *cluster, MrParts *parts);
/* The dynamic options of the spec: those of all brokers, and the limits of listeners. */
MrPairs options_wanted(const KafkaCluster *cluster);
