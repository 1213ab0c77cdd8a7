#pragma once

/* The one gate for nodes that do not exist yet. No node starts under an id that another node or a
 * claim with data holds, and no quorum is founded beside such a claim. */

#include "plugins/kafka/cluster/cluster.h"

/* Takes the nodes that must wait out of the cluster, and says why. */
void ids_settle(KafkaCluster *cluster);
/* Whether the holder has data that no node of the spec will use, and still owns its id. */
bool ids_is_unused(const KafkaCluster *cluster, const IdHolder *holder);
/* Whether data of the cluster exists without its node. Then a quorum has existed before. */
bool ids_has_retained_data(const KafkaCluster *cluster);
/* Names the unused data, and says how to reuse or discard it. NULL if there is none. */
const char *ids_unused_text(const KafkaCluster *cluster);
/* Why the node must not start, because an earlier version gave its id to another one too; or NULL.
 */
const char *ids_conflict(const KafkaCluster *cluster, const char *node);
