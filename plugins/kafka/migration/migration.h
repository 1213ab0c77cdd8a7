#pragma once

/* The migration from ZooKeeper to KRaft. The phase gives each node a mode, and ordinary rolls do
 * the rest. */

#include "plugins/kafka/cluster/cluster.h"

#define MIGRATION_REASON "Migration"

/* --- modes.c */

/* Refuses ZooKeeper for a cluster whose status says that it has left it. */
int migration_admit(const MrResource *resource, MrError *err);
/* Refuses a spec that contradicts where the metadata is. */
int migration_check_spec(KafkaCluster *cluster, MrError *err);
/* Leaves out the controllers of a cluster that does not migrate, and refuses impossible roles. */
int migration_select_nodes(KafkaCluster *cluster, MrError *err);
/* Sets the ids of the cluster and the mode of each node. Storage must be settled. */
int migration_settle(KafkaCluster *cluster, MrError *err);
/* Whether a claim has, or gets, the identity of the cluster's time with ZooKeeper. Hosts never
 * rewrite an identity, and Kafka never rewrites meta.properties. */
bool migration_is_old_claim(const KafkaCluster *cluster, const KafkaNode *node, const char *claim);
/* Whether the claims of this node go when it does, whatever the spec says. */
bool migration_discards(const KafkaCluster *cluster, const KafkaNode *node);
const char *migration_state(const KafkaCluster *cluster); /* status.kafkaMetadataState */

/* --- phases.c */

/* Sets the procedure if the cluster migrates. `out` must have the probes and the health. */
void migration_desire(const KafkaCluster *cluster, MrDesired *out);
/* Adds a probe with the credentials and nodes of the brokers' probe. The name is its protocol. */
MrProbe *migration_add_probe(const KafkaCluster *cluster, const char *name, MrDesired *out);

/* --- adopted.c */

const char *migration_obstacle_of_adopted(const KafkaCluster *cluster); /* may be NULL */
/* Adds a probe without nodes, for the port on which the ensemble can be asked now. */
MrProbe *migration_probe_zookeeper(const KafkaCluster *cluster, const char *name, MrDesired *out);
/* Asks the members of an ensemble that millrace does not run. */
void migration_probe_external(const KafkaCluster *cluster, MrDesired *out);

/* --- controllers.c */

void migration_probe_controllers(const KafkaCluster *cluster, MrDesired *out);
/* Call it only before the copy. Returns what it waits for, or NULL, and may ask for a restart. */
const char *migration_await_registrations(const KafkaCluster *cluster, MrDesired *out);
/* Whether the controllers have lost so many disks that their log can never be read again. */
bool migration_lost_controllers(const KafkaCluster *cluster);
/* Asks for the approval to remove the controllers unchecked; see mr_approval_wait(). */
const char *migration_ask_to_go_back(const KafkaCluster *cluster, const char *why, MrDesired *out);

/* --- compare.c */

typedef struct MetadataList {
        const char *waits; /* why there is no list, or NULL */
        const char *error, *moving;
        const MrTree *digests; /* {KIND: {NAME: DIGEST}} */
} MetadataList;

/* Asks for a list of all metadata; see daemon/kafka/view/migration.h. */
MetadataList metadata_list(const KafkaCluster *cluster, MrDesired *out);
/* A copy of bounded size for the record. The caller frees it. */
MrTree *metadata_summary(const MrTree *digests);
/* The summary without what millrace itself has written since that time. */
const MrTree *metadata_without_own_changes(const KafkaCluster *cluster, const MrTree *summary,
                                           int64_t since);
/* What is missing or has changed since the summary, and how to accept that. NULL: nothing, or the
 * user has accepted it. The summary keeps only what differs: the rest has survived the step, and
 * its later changes by clients must not change the token. */
const char *metadata_compare(const KafkaCluster *cluster, const MrTree **summary,
                             const MrTree *digests);

/* --- znodes.c; each returns what it waits for, or NULL */

/* Whether the controllers have copied the metadata, and keep ZooKeeper up to date. */
const char *znodes_await_copy(const KafkaCluster *cluster, MrDesired *out);
/* After znodes_await_copy(): false if ZooKeeper shows that no controller has taken over. */
bool znodes_have_copy(const KafkaCluster *cluster);
/* Adds the next step that removes the traces of controllers. None of them may exist. */
const char *znodes_reset(const KafkaCluster *cluster, MrDesired *out);
/* After znodes_reset(): whether the brokers have elected a controller. */
const char *znodes_await_election(const KafkaCluster *cluster);

size_t dynamic_stage(const KafkaCluster *cluster);
/* Raises kraft.version if the annotation asks for it. Call it after kafka_health(). */
void dynamic_convert(const KafkaCluster *cluster, MrDesired *out);
