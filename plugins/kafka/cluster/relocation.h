#pragma once

/* Moves a running cluster to another daemon. The target's nodes join the cluster, and the target
 * empties the source's brokers while the source is frozen. An undo gives the cluster back, and the
 * source then empties the target's brokers in the same way.
 *
 * The daemons never talk to each other. They leave marks among Kafka's cluster-wide options, and
 * each derives its phase from those, its claims and its last status. */

#include "cluster.h"
#include "plugins/common/safe-defaults.h"
#include "sdk/relocation.h"

/* A restart setting of a broker that has the source's controllers among its bootstrap servers. */
#define JOIN_SETTING "relocation.id"
#define RELOCATION_REASON "Relocation"

/* Addresses are "HOST:PORT", and NULL while the platform has not assigned them. */
typedef struct SideNode {
        const char *name;
        MrNumber id;
        bool is_broker, is_controller;
        const char *replication, *control;
        const MrTree *clients; /* listener → address */
} SideNode;

/* What one daemon tells the other. */
typedef struct Side {
        const char *id;  /* of the relocation */
        const char *key; /* the target's certificate */
        const char *cluster_id, *version;
        const MrTree *terms;    /* a map of what must be equal on both sides */
        const MrTree *values;   /* a map: what the digests among those stand for */
        const MrTree *names;    /* a list: the bootstrap names in its certificates */
        const MrTree *problems; /* a list */
        MR_LIST_OF(SideNode) nodes;
        MrNumber room;    /* bytes of the brokers' volumes */
        MrNumber rate;    /* of its throttle */
        bool lacks_names; /* the names of its nodes resolve only once those run */
} Side;

typedef struct Relocation {
        RelocationPhase phase, before;
        const char *id;      /* NULL while the target has no key */
        Side peer;           /* without nodes if it is unknown */
        const char *refused; /* why the other side's description cannot be read, or NULL */
        MrWorkRequest request;
        bool is_deleted;
        bool has_nodes;   /* some exist on this side */
        bool has_tenants; /* see MR_HAS_TENANTS_KEY */

        /* The rest is from the view, and zero unless `is_seen`. */
        bool is_seen;
        Ids foreign; /* the brokers of the other side that are registered or have replicas */
        int64_t own_replicas, foreign_replicas;
        size_t own_voters, foreign_voters;
} Relocation;

/* Also while the deletion waits for the relocation. */
static inline bool relocation_is_deleted(const KafkaCluster *cluster) {
        return cluster->resource->is_deleted || mr_parts_relocation(cluster->parts)->is_deleted;
}

static inline RelocationPhase relocation_phase(const KafkaCluster *cluster) {
        return cluster->relocation ? cluster->relocation->phase : RELOCATION_NONE;
}

static inline bool relocation_is_between(const KafkaCluster *cluster, RelocationPhase first,
                                         RelocationPhase last) {
        return relocation_phase(cluster) >= first && relocation_phase(cluster) <= last;
}

/* Until the finish, the target's CAs and the data in its claims belong to the source's cluster.
 * After an undo, the CAs do not stay with the claims, and no node starts from those. */
static inline bool relocation_is_lent(const KafkaCluster *cluster) {
        return relocation_is_between(cluster, RELOCATION_JOINING, RELOCATION_AWAITING_FINISH) ||
               relocation_is_between(cluster, RELOCATION_UNDOING, RELOCATION_RETURNED);
}

static inline const MrStage *relocation_stage(RelocationPhase phase) {
        return &(phase < RELOCATION_WAITING ? &hand_over_work : &join_work)->stages[phase];
}

static inline bool relocation_is_target(const KafkaCluster *cluster) {
        return relocation_stage(relocation_phase(cluster))->flags & KAFKA_JOINS;
}

static inline bool relocation_is_frozen(const KafkaCluster *cluster) {
        return relocation_stage(relocation_phase(cluster))->flags & KAFKA_FROZEN;
}

bool side_has_node(const Side *side, int64_t id);
/* NULL if no work is under way in this phase. */
const MrWork *relocation_work(const KafkaCluster *cluster);
bool relocation_is_own(const KafkaCluster *cluster, int64_t id);

/* The source's controllers for the bootstrap servers, or NULL. */
const char *relocation_servers(const KafkaCluster *cluster);
/* Lets the probe ask the other side's brokers. */
void relocation_redirect(const KafkaCluster *cluster, MrProbe *probe);
