#pragma once

/* Decides whether a broker may lose its data, or start without it. */

#include "plugins/kafka/cluster/cluster.h"

/* Call it after kafka_health() and kafka_probes(). */
void kafka_guard_data(const KafkaCluster *cluster, MrDesired *out);
/* What may be lost with the data of a broker that is down. NULL: nothing. */
const char *kafka_loss_without(const KafkaCluster *cluster, const KafkaNode *node);
