#pragma once

/* What clients notice of nodes that are down. */

#include "plugins/kafka/cluster/cluster.h"

/* Sets `interrupts` in the health of the nodes, and the condition Degraded. Call it after
 * kafka_health(). */
void kafka_serving(const KafkaCluster *cluster, MrDesired *ret);
