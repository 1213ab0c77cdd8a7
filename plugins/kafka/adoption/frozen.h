#pragma once

/* A cluster during its adoption, on any platform. */

#include "plugins/kafka/cluster/cluster.h"

/* Says what is frozen, and stops the adoption if the spec does not describe the running cluster. */
void frozen_report(const KafkaCluster *cluster, MrParts *parts);
