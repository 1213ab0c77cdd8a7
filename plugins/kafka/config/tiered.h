#pragma once

/* spec.kafka.tieredStorage: a plugin moves segments to remote storage. An internal topic records
 * their location. */

#include "plugins/kafka/cluster/cluster.h"

void tiered_add_options(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *properties,
                        MrParts *parts);
/* For options that were copied from another node: makes them name the files of this one. */
void tiered_renew_client(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *properties);
