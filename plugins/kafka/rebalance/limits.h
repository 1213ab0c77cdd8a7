#pragma once

/* The limits that users set on moves, and those that apply instead. */

#include "batch.h"

#define LIMITS_REASON "ReplicationThrottle"

/* topics.excluded.from.partition.movement of spec.cruiseControl.config, or NULL. */
const char *limits_excluded_topics(const KafkaCluster *cluster);
/* How long brokers must be uneven before they are levelled, by the same options. */
int64_t limits_imbalance_sec(const KafkaCluster *cluster);
/* Why the throttle of a Kafka or a KafkaRebalance is probably a mistake, or NULL. */
const char *limits_doubt(const MrResource *resource, MrArena *arena);
/* Warns about limits in the Kafka and its rebalances that have no effect, or cannot be meant. */
void limits_warn(const KafkaCluster *cluster, MrParts *parts);
/* The rate of the current batch in words: "at up to 50.0 MiB/s". */
const char *limits_rate_text(const Mover *mover);
/* Warns while the copies of the current batch fall further behind their leaders. */
void limits_watch(const Mover *mover);
