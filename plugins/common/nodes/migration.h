#pragma once

/* How far a cluster is on its way from ZooKeeper to KRaft (KIP-866), on which both operands must
 * agree. The record of the procedure names the phase. A status can be lost or restored, so the
 * settings of the nodes overrule a record that does not fit them. */

#include "fact-table.h"
#include "plugins/common/nodes/work.h"

#define MIGRATION_FLAG "zookeeper.metadata.migration.enable"

/* Where a broker or controller expects the metadata. */
typedef enum MetadataMode {
        MODE_UNKNOWN,
        MODE_ZOOKEEPER,
        MODE_BOTH, /* it has MIGRATION_FLAG */
        MODE_KRAFT,
        _MODE_MAX,
} MetadataMode;

typedef struct Migration {
        MigrationPhase phase;
        MigrationPhase recorded; /* MIGRATION_NONE without a readable record */
        bool is_active;          /* the phase decides how nodes are configured */
        bool has_zookeeper;      /* outside a migration: the spec's ZooKeeper is in use */
        const char *version;     /* of Kafka: the spec's, or the one that a migration keeps */
        const char *cluster_id;  /* Kafka's own; may be NULL */

        /* What exists. A node counts with its running and its applied settings. */
        bool brokers[_MODE_MAX], controllers[_MODE_MAX];
        const char *zookeeper_node, *unseen_node, *zookeeper_claim, *kraft_claim; /* one, or NULL */
} Migration;

/* The data of the procedure. */
typedef struct MigrationRecord {
        const char *cluster_id, *kafka_version;
        MrNumber elected;       /* when a rollback saw a broker as the controller */
        const MrTree *metadata; /* {KIND: {NAME: DIGEST}}, as listed before the phase began */
} MigrationRecord;

extern const MrFactField migration_record_fields[];

Migration migration_of(const MrResource *resource, const MrFacts *facts, MrArena *arena);
bool migration_wants_zookeeper(const Migration *migration);
bool migration_wants_controllers(const Migration *migration);
/* Whether the user asks to remove the controllers again. */
bool migration_is_abandoned(const MrResource *resource);
MetadataMode migration_mode(const MrTree *settings);
