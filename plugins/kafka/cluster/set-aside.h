#pragma once

#include "cluster.h"

/* Whether a broker that is added again may have left the only replica of a partition in data that
 * is set aside. It then counts as a broker with a lost disk. */
bool set_aside_is_missed(const KafkaCluster *cluster, const KafkaNode *node);
/* Holds such brokers back, and warns of other data that is set aside. */
void set_aside_guard(const KafkaCluster *cluster, MrParts *parts);
