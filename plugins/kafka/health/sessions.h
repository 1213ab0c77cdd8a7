#pragma once

/* A broker that is cut off keeps its last metadata, in which all brokers are alive and in sync.
 * Only ZooKeeper or the active controller knows better. Where millrace cannot reach them, the
 * metadata has to do. */

#include "plugins/kafka/cluster/look.h"

/* Adds the probe of ZooKeeper, if the cluster has one that serves. `secured` has the credentials.
 */
void sessions_add_probe(const KafkaCluster *cluster, MrProbe secured, MrProbes *probes);
/* Says which other broker has lost its session or its disk although the metadata lists it, or
 * returns NULL. */
const char *sessions_lapse(const KafkaCluster *cluster, const KafkaNode *node);
/* Names the running brokers that the metadata lists although they have no session, or returns NULL.
 */
const char *sessions_unknown_to_view(const KafkaCluster *cluster);
/* Whether ZooKeeper or the active controller confirms that some process has the broker's id. */
bool sessions_is_alive(const KafkaCluster *cluster, const KafkaNode *node);
/* Whether one of them confirms that no process has the node's id. */
bool sessions_is_gone(const KafkaCluster *cluster, const KafkaNode *node);
