#pragma once

/* Metrics and JMX of the nodes of a cluster, and the rack each is in. */

#include "plugins/kafka/cluster/cluster.h"

/* Options of Strimzi's reporter and of the rack, for one node. */
void kafka_metrics_options(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *properties,
                           MrParts *parts);
/* Adds Secrets and warnings once per cluster. *ret_rules gets the agent's rules, or NULL. */
int kafka_metrics_prepare(const KafkaCluster *cluster, MrParts *parts, const char **ret_rules,
                          MrError *err) _must_check_;
/* Agent and JMX port of one node. */
void kafka_metrics_add(const KafkaCluster *cluster, const char *rules, MrParts *parts,
                       MrWorkload *workload);
