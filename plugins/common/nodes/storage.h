#pragma once

/* spec.storage of brokers, pools and ZooKeeper: rows, rules, and the volumes of one node. */

#include "facts.h"
#include "operand.h"
#include "part.h"

typedef enum StorageType {
        STORAGE_EPHEMERAL,
        STORAGE_PERSISTENT,
        STORAGE_JBOD,
} StorageType;

typedef struct StorageOverride {
        int64_t node_id;
        const char *storage_class;
} StorageOverride;

typedef struct Storage {
        int type;
        int64_t id;
        uint64_t size;
        uint64_t size_limit;
        const char *storage_class;
        int delete_claim;
        int kraft_metadata; /* 0 when this volume holds the metadata log, MR_UNSET otherwise */
        MrList volumes;     /* of Storage, for jbod */
        MrPairs selector;
        const char *attributes_class;
        MrList overrides; /* of StorageOverride */
        /* These are not fields of the spec. */
        bool is_dropped; /* the spec no longer has this volume */
        bool is_emptied; /* its data is to be moved to the node's other volumes */
} Storage;

extern const MrField storage_fields[];        /* with jbod */
extern const MrField single_storage_fields[]; /* without */
int storage_rule(const void *object, MrError *err);

/* The number of volumes: several for JBOD, one for the other types. */
size_t storage_volumes(const Storage *storage);
const Storage *storage_volume_at(const Storage *storage, size_t i);
/* "data" or "data-ID", the name inside the node. */
const char *storage_volume_name(MrArena *arena, const Storage *storage, const Storage *volume);
/* Index of the volume with the metadata log: the one marked so, else the one with the lowest id. */
size_t storage_metadata_volume(const Storage *storage);
/* The storage class of a volume for one node, NULL for the platform's default. */
const char *storage_class_of(const Storage *volume, int64_t node_id);
/* Builds a volume part from the spec. The caller sets its identity. */
MrVolume storage_volume_part(MrArena *arena, const Storage *storage, const Storage *volume,
                             const char *node);
#define STORAGE_STAYS_PERSISTENT "storage %s stays a persistent claim: its type cannot change"
/* Undoes a change of `volume` to ephemeral if its claim is persistent. Returns whether it did. */
bool storage_keep_persistent(Storage *volume, const MrResource *cluster, const MrFacts *facts,
                             const char *node, const char *claim);
/* The observed claims "data-NODE" and "data-ID-NODE" whose NODE begins with `prefix`, as sorted
 * pairs of the claim's name and NODE. The claims of other clusters are not read. */
MrPairs storage_claims(MrArena *arena, const MrFacts *facts, const char *prefix);
/* Those whose NODE has the name of the cluster. */
MrPairs storage_cluster_claims(MrArena *arena, const MrFacts *facts, const char *cluster);

/* On a pool: the size up to which its volumes may be enlarged. */
#define MAX_SIZE_ANNOTATION "millrace.io/max-volume-size"
/* In the status, where claims cannot shrink: the size that the spec last had for each claim. */
#define SPECIFIED_SIZES_KEY "specifiedSizes"

/* The bytes of that annotation, or 0. `pool` may be NULL. */
int64_t storage_size_limit(const MrResource *pool);
int storage_admit_limit(const MrResource *resource, MrError *err);
/* Whether a claim is above the spec's `size` because it has grown, and not because the spec has
 * shrunk. `pool` may be NULL. */
bool storage_is_enlarged(const MrResource *cluster, const MrResource *pool, const MrFacts *facts,
                         const char *claim, uint64_t size);
/* Gives the volume parts of a role the sizes of their enlarged claims, and records the spec's. */
void storage_keep_sizes(const MrResource *cluster, const MrFacts *facts, const char *role,
                        MrDesired *out);
