#pragma once

/* Builds the KafkaCluster, and makes its parts and its status with all lower folders. */

#include "plugins/kafka/cluster/cluster.h"

/* work.c: declares the long work that is under way, and then lets each kind decide. */
void kafka_work_settle(KafkaCluster *cluster);
/* Call it after the other parts and the health are made, because it changes them. */
void kafka_work_desire(const KafkaCluster *cluster, MrDesired *out);
/* nodes.c: the nodes the spec asks for, and those that must stay. */
int kafka_nodes_make(KafkaCluster *cluster, MrError *err);
/* hidden.c: warns about cluster-wide fields that a pool overrides. */
void kafka_note_hidden(KafkaCluster *cluster);
/* storage.c: brings a node's storage in line with what exists. */
void kafka_storage_settle(KafkaCluster *cluster, KafkaNode *node);
/* Refuses brokers with several volumes where the metadata cannot tell them apart. */
int kafka_storage_check(const KafkaCluster *cluster, MrError *err);

/* Derives the rest from `resource`, `spec`, `facts`, `parts` and `stays_on`. */
int kafka_cluster_make(KafkaCluster *given, MrError *err);
void kafka_status(const KafkaCluster *cluster, MrTree *status);
/* Adds services, firewall and account, then tags all parts. Call it after adding all others. */
void kafka_add_objects(const KafkaCluster *cluster, MrParts *parts);
void kafka_add_services(const KafkaCluster *cluster, MrParts *parts);
/* Refuses a new cluster whose node or service names are invalid on the platform. */
int kafka_names_check(const KafkaCluster *cluster, const MrParts *parts, MrError *err) _must_check_;

/* kafka_cluster_make(), but an upgrade that cannot start waits. Fails instead if the spec works
 * with neither release, if the upgrade has begun, or for a downgrade. The rollback of an unfinished
 * upgrade is not checked. */
int refusals_make_cluster(KafkaCluster *cluster, MrError *err) _must_check_;
/* Whether the options that Kafka has stored keep the nodes from an upgrade to the release of
 * `cluster`, or have to be read first. */
bool stored_options_hold(const KafkaCluster *cluster);
/* Reads them during an upgrade, and says what it waits for. Call it after kafka_probes(). */
void stored_options_guard(const KafkaCluster *cluster, MrDesired *out);
/* Says for each claim of a removed volume or node whether it may be deleted. Call it after
 * kafka_health() and before kafka_probes(). */
void claims_judge(KafkaCluster *cluster, MrDesired *out);
/* Asks the core to check the names in own certificates: all for the cluster, and for each proposal
 * those of the brokers that it gives work. Call it once `desired` has its tasks. */
void own_names_check(const KafkaCluster *cluster, const MrDesired *desired);
void pitfalls_warn(const KafkaCluster *cluster, MrParts *parts);
void losses_state(const KafkaCluster *cluster, MrParts *parts);
/* Call it last. It does nothing in a daemon. */
void kafka_assume(const KafkaCluster *cluster);

int kafka_desire(const MrResource *resource, const KafkaSpec *spec, const MrFacts *facts,
                 MrDesired *ret, MrError *err);
int pool_status(const MrResource *resource, const PoolSpec *spec, const MrFacts *facts,
                MrTree *status, MrError *err);

/* zones.c */
void kafka_advise_zones(const KafkaCluster *cluster, MrParts *parts);
