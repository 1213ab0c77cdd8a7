#pragma once

/* Decides whether a node can stop without breaking guarantees to clients. */

#include "plugins/kafka/cluster/look.h"

/* Returns what blocks the stop, or NULL. *ret_passes_sec is the number of seconds until the block
 * expires, or 0 if it does not expire. */
const char *stop_waits(const KafkaCluster *cluster, const KafkaNode *node, int64_t *ret_passes_sec);
/* Says which other broker is down but still registered, or returns NULL. */
const char *stop_uncounted_loss(const KafkaCluster *cluster, const KafkaNode *node);
/* See MR_HEALTH_UNFOLLOWED. */
bool stop_may_cure_followers(const KafkaCluster *cluster, const KafkaNode *node);
/* For how long clients may still look for the broker at its former address. */
int64_t stop_cached_address_sec(const KafkaCluster *cluster, const KafkaNode *node);

/* Says which topics keep a broker, and how to move them. */
const char *kafka_hosted_text(const KafkaCluster *cluster, int64_t id);
