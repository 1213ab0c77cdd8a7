#pragma once

/* What a cluster loses with its nodes and volumes; see sdk/loss.h. */

#include "plugins/kafka/cluster/cluster.h"

void losses_state(const KafkaCluster *cluster, MrParts *parts);
