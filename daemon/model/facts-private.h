#pragma once

#include "environment.h"
#include "facts.h"
#include "internal/resources.h"
#include "internal/sharing.h"
#include "part.h"

typedef struct ResourceList {
        const MrResource **items;
        size_t n, allocated;
} ResourceList;

typedef struct Indexed Indexed;
typedef struct ResourceIndex {
        MrResourceKey key_of;
        Indexed *items; /* sorted by key */
        size_t n;
} ResourceIndex;

typedef struct SeenNode {
        const char *name;
        const MrTree *observed;
        MrNodeFact *fact; /* inside a MrObservedNode; NULL: not decoded yet */
} SeenNode;

typedef struct SeenClaim SeenClaim;
typedef struct SeenClaims {
        SeenClaim *items; /* sorted by name */
        size_t n, allocated;
} SeenClaims;

/* Everything looked up often is sorted: thousands of lookups walk no list. */
struct MrFacts {
        MrArena *arena;
        int64_t now, day_sec;
        const char *platform;
        ResourceList resources;      /* sorted by kind and name */
        ResourceList members;        /* those with an owner, sorted by kind, owner and name */
        ResourceList strangers;      /* of other namespaces, sorted by kind and name */
        ResourceIndex *index;        /* see mr_facts_indexed() */
        FactsFindSecret find_secret; /* may be NULL */
        const void *finder;
        MrPairs secrets;     /* "name/key" → value */
        MrPairs annotations; /* the same */
        MrPairs remembered;
        MrTree *stored;       /* a map; see facts-stored.c */
        MrPairs *lookups;     /* see facts_lookups() */
        MrPairs *read;        /* see facts_read_resources() */
        struct Bound **bound; /* see facts-bound.h */
        SeenNode *nodes;      /* sorted by name */
        size_t n_nodes, allocated_nodes;
        const MrTree *all_nodes; /* by "NS/NODE"; may be NULL */
        struct {
                const char *probe;
                const MrTree *view;
        } views[10]; /* of eight probes, the ping and the checks of addresses */
        size_t n_views;
        MrTree *system;
        MrListing listing;
        const char *ns;
        const MrTree *claims;
        size_t first_claim; /* of the namespace */
        SeenClaims *decoded;
        const MrTree *host;
        MrEnvironment environment;
        struct CertificateMemo *memo;
        struct MrAssumed *assumed;
};
