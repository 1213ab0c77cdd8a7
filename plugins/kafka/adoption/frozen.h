#pragma once

/* A cluster during its adoption, on any platform. */

#include "plugins/kafka/cluster/cluster.h"

/* Says what is frozen, and stops the adoption if the spec does not describe the running cluster. */
void frozen_report(const KafkaCluster *cluster, MrParts *parts);
/* Whether brokers open the listener of controllers. With ZooKeeper, a controller that Strimzi runs
 * reaches brokers only there. Ours do not get control.plane.listener.name, so one roll can close
 * it. */
bool frozen_has_control_plane(const KafkaCluster *cluster);
/* False while an adoption runs the node on the data of its old unit. After `start-empty` there is
 * none, and only a formatted directory lets either unit start. */
bool frozen_may_format(const KafkaCluster *cluster, const KafkaNode *node);
