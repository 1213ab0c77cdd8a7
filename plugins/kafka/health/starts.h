#pragma once

/* How far each broker has come since its start. A view cannot tell a broker that has fallen behind
 * from one that never caught up, so the status remembers it:
 *
 *      brokerStarts.NODE: {since, caughtUp, elected, behind, backlog, behindSince, configuration}
 *
 * `since` identifies the process, and `caughtUp` is when it was first in sync. `behind` counts its
 * partitions that are out of sync, and `backlog` is what they lack. `behindSince` is its last
 * progress. `configuration` is the last one with which the broker was in sync. Only that outlasts
 * the process. */

#include "plugins/kafka/cluster/cluster.h"

/* Updates the records, and refines the reason MR_HEALTH_CATCHING_UP by them. */
void starts_desire(const KafkaCluster *cluster, MrDesired *out);
/* For how long it has been out of sync without progress. 0: it is in sync. */
int64_t starts_stalled_sec(const KafkaCluster *cluster, const KafkaNode *node);

/* These come after starts_desire(). The first is true from a stop until the broker has its leaders
 * back, or the time for that is over. */
bool starts_awaits_leaders(const MrDesired *out, const KafkaNode *node);
void starts_note_elected(MrDesired *out, const KafkaNode *node);
/* Whether the node at this index is ready, or has only passing lag. Long work goes on then. */
bool starts_is_working(const KafkaCluster *cluster, const MrHealth *health, size_t i);
