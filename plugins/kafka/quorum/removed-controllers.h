#pragma once

/* Below the metadata version 4.4-IV2, Kafka cannot unregister a removed controller. It refuses each
 * feature level that the controller's last release lacks. Only such a refusal shows that release.
 */

#include "plugins/kafka/cluster/cluster.h"
#include "plugins/kafka/cluster/entity.h"

#define REMOVED_CONTROLLERS_REASON "RemovedControllers"

/* members.c. The registered ones as "0, 1, 2"; NULL if there are none, or they are unknown. */
const char *removed_controllers(const KafkaCluster *cluster);

/* upgrade.c. Whether the controllers must be asked for their registrations. */
bool removed_controllers_matter(const KafkaCluster *cluster);
/* Whether an upgrade can go no further because of them. */
bool removed_controllers_block(const KafkaCluster *cluster);
const char *removed_controllers_remedy(const KafkaCluster *cluster, const char *ids);
void removed_controllers_warn(const KafkaCluster *cluster, MrDesired *out);
/* Adds the feature's setting, unless Kafka has refused it because of them. */
void kafka_raise_feature(const KafkaCluster *cluster, KafkaSetting setting, MrParts *parts);
