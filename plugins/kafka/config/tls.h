#pragma once

#include "plugins/kafka/cluster/cluster.h"

/* Calls tls_guard() for each listener over which the node reaches other nodes. */
void tls_keep_options(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *options,
                      MrParts *parts);
