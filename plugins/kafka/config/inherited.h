#pragma once

/* The options that an adopted cluster keeps. */

#include "plugins/kafka/cluster/cluster.h"

/* No broker gets a shorter retention without an approval. Call these in this order:
 * before the nodes' files, for each of them, and after kafka_health(). */
void frozen_settle_retention(KafkaCluster *cluster, MrDesired *out);
void frozen_keep_retention(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *file,
                           MrPairs *restart);
void frozen_guard_retention(const KafkaCluster *cluster);

#define KEPT_STATUS_KEY "inheritedOverrides"

/* Whether a broker has this dynamic option from spec.inherited, so that only a restart changes it.
 */
bool inherited_sets(const KafkaCluster *cluster, const char *key);
/* Whether millrace leaves this dynamic option or default quota as Kafka has it. */
bool inherited_keeps(const KafkaCluster *cluster, const char *key);
/* Withdraws the settings that would change those, and records them in the status. */
void inherited_keep_overrides(const KafkaCluster *cluster, MrDesired *out);
