#pragma once

/* How a node reaches ZooKeeper. */

#include "plugins/kafka/cluster/cluster.h"

void zookeeper_link_add_options(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *pairs);
