#pragma once

/* The cluster's part of internal/assumed.h. */

#include "plugins/kafka/cluster/cluster.h"

/* Call it last. It does nothing in a daemon. */
void kafka_assume(const KafkaCluster *cluster);
