#pragma once

/* An id belongs to the disk that last ran under it. So it is held by each Kafka node of the cluster
 * that exists, and by each claim with data, whatever the spec says now. ZooKeeper has its own ids.
 */

#include "facts.h"

/* A node, or the claims that it has left. */
typedef struct IdHolder {
        const char *node; /* CLUSTER-POOL-ID */
        int64_t id;
        const MrNodeFact *fact; /* NULL: the node does not exist */
        const char *claim;      /* one with data, or NULL */
        /* Only its name ties it to the cluster: its host has never answered, or its claim has no
         * identity. */
        bool is_presumed;
} IdHolder;

typedef struct IdHolders {
        IdHolder *items; /* by id, then by name */
        size_t n;
} IdHolders;

#define HOLDER_EACH(holder, holders)                                                               \
        for (const IdHolder *holder = (holders).items; holder < (holders).items + (holders).n;     \
             holder++)

IdHolders holders_find(const char *cluster, const MrFacts *facts, MrArena *arena);
/* Those with this id. There are several after a version that reused ids. */
IdHolders holders_of_id(IdHolders all, int64_t id);
/* The holder with this node's name, or NULL. */
const IdHolder *holders_get(IdHolders all, const char *node);
/* The node to which this one has lost its id, or NULL. Kafka refuses the second process of an id,
 * but only until the first one stops. */
const IdHolder *holder_yields_to(IdHolders all, const IdHolder *holder);
/* The name of its pool. */
const char *holder_pool(const IdHolder *holder, const char *cluster, MrArena *arena);
