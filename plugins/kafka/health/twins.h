#pragma once

/* A twin is a process that millrace does not run, and that holds the id of one of its brokers. It
 * usually runs on a clone of the broker's machine, and takes the id when the broker restarts. */

#include "plugins/kafka/cluster/look.h"

/* The host in Kafka's registration of the node's id, or NULL. */
const char *twins_listed_host(const KafkaCluster *cluster, const KafkaNode *node);
/* Names each such broker in a warning and in the verdict. */
void twins_report(const KafkaCluster *cluster, MrDesired *out);
