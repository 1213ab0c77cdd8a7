#pragma once

#include "plugins/kafka/cluster/cluster.h"

/* Adds settings for the dynamic options in spec.kafka.config. Warns about
 * removed options that stay in effect until a restart. */
void options_add_settings(const KafkaCluster *cluster, MrParts *parts);
/* The dynamic options of the spec: those of all brokers, and the limits of listeners. */
MrPairs options_wanted(const KafkaCluster *cluster);
