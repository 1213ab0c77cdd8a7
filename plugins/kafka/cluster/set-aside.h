#pragma once

#include "cluster.h"

/* Whether a new broker's id may have the only replica of a partition, in data that is set aside or
 * on a volume that the daemon does not know. It then counts as a broker with a lost disk. */
bool set_aside_is_missed(const KafkaCluster *cluster, const KafkaNode *node);
/* Holds such brokers back, and warns of other data that is set aside. */
void set_aside_guard(const KafkaCluster *cluster, MrDesired *out);
