#pragma once

/* spec.kafka.quotas: default limits for all clients. Kafka enforces them per user; Strimzi's plugin
 * enforces them per broker. */

#include "plugins/kafka/cluster/cluster.h"

/* Refuses quotas that Kafka refuses. This is an admission check and not a rule, because an earlier
 * millrace accepted them. `quotas` may be NULL. */
int quotas_admit(const MrResource *resource, const Quotas *quotas, MrError *err);

/* Options of the plugin, for one node. */
void quotas_add_options(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *properties,
                        MrParts *parts);
/* The scopes of millrace's own quotas. Each is also a question of the probe. */
MrStrings quotas_own_scopes(const KafkaCluster *cluster);
/* Adds settings for Kafka's built-in quotas. Quotas absent from the spec are removed. */
void quotas_add_settings(const KafkaCluster *cluster, MrParts *parts);
void quotas_warn(const KafkaCluster *cluster, MrParts *parts);
/* The default quota that the spec has for a key such as "producer_byte_rate", or NULL. */
const char *quotas_wanted(const KafkaCluster *cluster, const char *key);
