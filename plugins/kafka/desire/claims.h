#pragma once

#include "plugins/kafka/cluster/cluster.h"

/* Says for each claim of a removed volume or node whether it may be deleted. Call it after
 * kafka_health() and before kafka_probes(). */
void claims_judge(KafkaCluster *cluster, MrDesired *out);
