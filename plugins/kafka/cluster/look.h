#pragma once

/* The probe's view of the running cluster, for health and restart decisions. */

#include "cluster.h"

/* Uses the platform's state, which is more current than Kafka's. */
bool look_node_runs(const KafkaCluster *cluster, const KafkaNode *node);
/* False for a broker that is down or starting, which gets its options from its file. */
bool look_takes_options(const KafkaCluster *cluster, const KafkaNode *node);
/* See former.h. */
const char *look_former_address(const KafkaCluster *cluster, const KafkaNode *node);
/* Whether the process tells other nodes this address. */
bool look_runs_under(const KafkaCluster *cluster, const KafkaNode *node, const char *address);
/* Whether the disk of a controller has lost the metadata log. */
bool look_has_lost_log(const KafkaCluster *cluster, const KafkaNode *node);
/* Whether it runs without that log, but with the rest of its disk. A restart then copies the log.
 */
bool look_has_lost_only_log(const KafkaCluster *cluster, const KafkaNode *node);
/* Whether the stop of `node` must not rely on the log of `voter`. */
bool look_may_lack_log(const KafkaCluster *cluster, const KafkaNode *voter, const KafkaNode *node);
/* Whether the leader lists the node as a voter that has not caught up. */
bool look_lags(const KafkaCluster *cluster, const KafkaNode *node);
/* Voters other than this one that have caught up. */
int64_t look_others_caught_up(const KafkaCluster *cluster, const KafkaNode *node);
/* Whether the cluster can unregister a removed controller. That needs Kafka 4.4 and metadata
 * version 4.4-IV2. Only then does the probe list the registered controllers. */
bool look_may_unregister_controllers(const KafkaCluster *cluster);
/* Whether the node is still starting, and the quorum has its majority only with it. */
bool look_needs_starting_voter(const KafkaCluster *cluster, const KafkaNode *node);
