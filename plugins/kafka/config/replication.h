#pragma once

/* The replication of topics that name none, and of Kafka's own. */

#include "plugins/kafka/cluster/cluster.h"

/* Gives a new cluster the factors and minimums that its spec leaves out. All other code finds them
 * in spec.kafka.config. Call it when the nodes are known. */
void replication_choose(KafkaCluster *cluster);

/* Warns about options that block writes, always or while a broker restarts. */
void kafka_warn_of_replication(const KafkaCluster *cluster, MrParts *parts);
