#pragma once

/* Warnings about specs that can run, but not as their author expects. */

#include "plugins/kafka/cluster/cluster.h"

void pitfalls_warn(const KafkaCluster *cluster, MrParts *parts);
