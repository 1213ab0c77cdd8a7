#pragma once

/* The voters of the controller quorum, and the versions that Kafka stores. */

#include "plugins/kafka/cluster/cluster.h"

/* quorum.c: the kind of quorum, and which nodes may be controllers. */
int kafka_quorum_check(KafkaCluster *cluster, MrError *err);
void kafka_roles_settle(KafkaCluster *cluster);
/* Records the initial voters, so that one created late is still recognized. */
void kafka_note_founders(const KafkaCluster *cluster, MrPairs *notes);
/* The voter list in the first configured controller: "0@host:9090,1@host:9090". NULL if there is
 * none, as in a dynamic quorum. */
const char *kafka_told_voters(const KafkaCluster *cluster);
/* "ID/DIRECTORY" of the disk that votes for the id; NULL: none does, or it is not known. */
const char *kafka_vote_of(const KafkaCluster *cluster, int64_t id);
/* Whether the id votes; unknown counts as a yes. */
bool kafka_may_vote(const KafkaCluster *cluster, int64_t id);
/* Whether a controller is known to have no vote yet. Without a view, `joins` only says that it is
 * no founder. */
bool kafka_is_joining(const KafkaCluster *cluster, const KafkaNode *node);

/* voters.c: sets `voters`, and records them in the status. */
void kafka_voters_settle(KafkaCluster *cluster);
void kafka_voters_record(const KafkaCluster *cluster, MrTree *status);
/* Whether the node ever held data of this cluster. */
bool kafka_had_data(const KafkaCluster *cluster, const KafkaNode *node);
/* Whether an empty controller needs a new directory id. With its old one it would vote as if it
 * still had its log, and could help to elect a leader that lacks records. */
bool kafka_must_join(const KafkaCluster *cluster, const KafkaNode *node);
/* Why an emptied controller may neither format its disk nor start; NULL: it may. */
const char *kafka_format_waits(const KafkaCluster *cluster, const KafkaNode *node);

/* members.c */
size_t kafka_voters_stage(const KafkaCluster *cluster);
/* Adds settings that add and remove voters and unregister removed brokers. */
void kafka_add_members(const KafkaCluster *cluster, MrParts *parts);

/* registrations.c: removed brokers, and status.registeredNodeIds. */
void kafka_unregister_brokers(const KafkaCluster *cluster, MrParts *parts);
void kafka_registrations_record(const KafkaCluster *cluster, MrTree *status);
/* Whether removed brokers are still registered. */
bool kafka_has_gone(const KafkaCluster *cluster);

/* release.c: versions of protocol and metadata, never below what storage has. */
int kafka_release_check(KafkaCluster *cluster, MrError *err);
size_t kafka_upgrade_stage(const KafkaCluster *cluster);
/* Keeps the protocol during a pause, and while other work forbids an upgrade. */
void kafka_hold_protocol(KafkaCluster *cluster);
/* The running release. It is the old one until the last node has been upgraded. */
const char *kafka_version_now(const KafkaCluster *cluster);
/* The metadata version of the running cluster if known, otherwise that of the spec. */
const char *kafka_metadata_now(const KafkaCluster *cluster);
bool kafka_metadata_is_seen(const KafkaCluster *cluster);
/* Adds a restart setting for a broker that must register again after an upgrade. */
void kafka_record_registration(const KafkaCluster *cluster, const KafkaNode *node,
                               MrPairs *settings);
/* Raises the metadata version once all nodes run the new release. */
void kafka_add_metadata(const KafkaCluster *cluster, MrParts *parts);

/* upgrade.c: warns before an upgrade makes an irreversible change. */
void kafka_note_upgrade(KafkaCluster *cluster);
