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
