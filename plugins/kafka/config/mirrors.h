#pragma once

/* States what a changed retention deletes in the clusters that a mirror copies it to, and lets that
 * change wait for an approval. Both functions edit the entities among the parts, so call them last.
 */

#include "plugins/kafka/cluster/cluster.h"

void mirrors_state_defaults(const KafkaCluster *cluster, MrParts *parts);
void mirrors_state_topic(const MrResource *topic, const MrFacts *facts, MrParts *parts);
