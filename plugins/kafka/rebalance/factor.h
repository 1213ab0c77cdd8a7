#pragma once

/* Changes replication factors: those that KafkaTopics request, and those of Kafka's own topics.
 *
 * A request:  {topic, replicas, rate}
 * Its notes:  lacks: {TOPIC: why it cannot change}
 *             unready, unreadySince    what keeps all moves from starting */

#include "moves.h"

#define FACTOR_PURPOSE "change of replication factors"
/* A field of the status. See follow_internal(). */
#define FACTOR_STATUS_KEY "internalTopics"

extern const Purpose factor_purpose;
