#pragma once

#include "plugins/kafka/cluster/cluster.h"

/* Adds what the verdict says about the partitions. Its entities are topics. */
void kafka_findings(const KafkaCluster *cluster, MrParts *parts);
/* Why a running node is not ready while the view has an error. */
const char *kafka_unread_text(const KafkaCluster *cluster, const KafkaNode *node);
/* Whether Kafka still hears a broker that has long stopped answering the daemon. */
bool kafka_is_out_of_reach(const KafkaCluster *cluster, const KafkaNode *node);

/* The remedy for a slow broker. Turning it off also ends the waits for such a broker. */
#define SLOW_BROKER_REMEDY "stop-slow-broker"
/* See daemon/protocols/response-times.h. */
bool kafka_is_slow(const KafkaCluster *cluster, const KafkaNode *node);
