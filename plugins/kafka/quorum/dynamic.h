#pragma once

/* How a static quorum becomes dynamic, and how nodes find the controllers of a dynamic one. */

#include "plugins/kafka/cluster/cluster.h"

/* "NODE:DIRECTORY …", and up to 0.5 only the directory ids. It is recorded on every node until the
 * quorum has formed. */
#define FOUNDERS "quorum.founders"
#define STATIC_ADVICE                                                                              \
        "a static quorum keeps its controllers; put the pools back, or, on Kafka 4.1 or newer, "   \
        "annotate the Kafka with " QUORUM_ANNOTATION "=dynamic"

bool dynamic_is_asked(const MrResource *resource);
int dynamic_admit(const MrResource *resource, MrError *err);
/* Whether the quorum is dynamic, although its claims may have been made for a static one. */
bool dynamic_is_reached(const KafkaCluster *cluster);
/* Whether the quorum is dynamic, and a controller remains once the dropped ones are gone. A spec
 * without one can never be reached, so the quorum must not shrink towards it. */
bool dynamic_may_shrink(const KafkaCluster *cluster);
/* "CONTROLPLANE-9090://h1:9090" from a controller's settings, or NULL. */
const char *dynamic_listener(const KafkaCluster *cluster, const MrTree *settings);
/* The node's present BOOTSTRAP_SERVERS if it can keep them, which saves a restart. Else NULL. */
const char *dynamic_kept_servers(const KafkaCluster *cluster, const KafkaNode *node);
/* Whether a running broker needs this leaving controller until the broker has restarted. */
bool dynamic_is_needed(const KafkaCluster *cluster, const KafkaNode *leaving);
/* quorum.c: whether the quorum lists the id as an observer, with another disk than its vote. */
bool dynamic_follows_with_another(const KafkaCluster *cluster, const KafkaNode *node);
