#pragma once

#include "plugins/kafka/cluster/cluster.h"

void kafka_probes(const KafkaCluster *cluster, MrParts *parts, MrProbes *ret);
void kafka_health(const KafkaCluster *cluster, MrDesired *out);
