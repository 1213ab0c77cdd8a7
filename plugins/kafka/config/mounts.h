#pragma once

/* The mounts of a Kafka node without a container. They differ from a worker's in two ways. They are
 * among the node's settings, so the node keeps them while their Secret is missing. And they hide no
 * more of /mnt than they must, because brokers often have data there. */

#include "plugins/common/java/workspace.h"
#include "plugins/kafka/cluster/cluster.h"

/* Adds the files to `space`. A mount that cannot be made only warns. */
void mounts_add(const KafkaCluster *cluster, const KafkaNode *node, const MrPairs *options,
                Workspace *space, MrPairs *settings);
