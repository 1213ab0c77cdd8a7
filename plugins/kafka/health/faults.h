#pragma once

/* Faults of a broker's storage that last until its process ends. Kafka never brings an offline
 * volume back, and before 4.2 it never cleans a log again after a copy of it was cancelled.
 *
 * The status remembers what no view shows, for one process of each broker:
 *
 *      brokerFaults: {NODE: {process, cancelledCopy: true, claims: {CLAIM: {full, capacity}}}}
 *
 * So each fault causes at most one restart. The record also has `unprovoked` if the first volume
 * failed long after a start. Only that outlasts the process, until all volumes are online. */

#include "plugins/kafka/cluster/cluster.h"

#define FAULTS_KEY "brokerFaults"

/* Whether the broker runs, and has taken this volume offline. With -1: any volume. */
bool faults_is_offline(const KafkaCluster *cluster, const KafkaNode *node, int64_t volume);
/* "its volume 1 is offline", or NULL. */
const char *faults_offline_text(const KafkaCluster *cluster, const KafkaNode *node);
/* Names full and offline volumes, asks for the restarts that help, and blocks those that would
 * fail. `out` must have the probes and the health. */
void faults_desire(const KafkaCluster *cluster, MrDesired *out);
/* Call it after faults_desire(), and before a copy between the broker's volumes is cancelled. */
void faults_note_cancelled_copy(const KafkaCluster *cluster, const KafkaNode *node, MrTree *status);
