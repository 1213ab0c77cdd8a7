#pragma once

/* How a platform reports a node, in MrObservation.nodes. */

#include "fact-table.h"
#include "facts.h"

/* What another supervisor may do with a node; see adoption.h. */
typedef enum MrForeignState {
        MR_FOREIGN_NONE,
        MR_FOREIGN_RUNS,     /* its process exists, or it may start one */
        MR_FOREIGN_STOPPING, /* it cannot start one, and its last process is being stopped */
        MR_FOREIGN_TAKEN,    /* it has no process, and cannot start one until the node returns */
        MR_FOREIGN_UNSEEN,   /* only probes can see it. The core reports it; see MrOrigin */
} MrForeignState;

/* In the states RUNS and STOPPING, the node's MrNodeFact describes the foreign process: state,
 * since, address, host, where, owner, role and version. It has no fingerprint. */
typedef struct MrForeignFact {
        MrForeignState state;
        bool has_own;      /* our process exists, or an object that could start it */
        bool is_withdrawn; /* that process is ending, and nothing starts it again */
} MrForeignFact;

/* MrNodeFact, and what only the engine needs. */
typedef struct MrObservedNode {
        bool is_seen;
        MrNodeFact fact; /* without its name, which is the entry's key */
        const char *run; /* identifies its pod, which changes with each restart; may be NULL */
        const char *started_with; /* its fingerprint before mr_node_count_as(); else NULL */
        MrForeignFact foreign;
        const char *aliases; /* see alias.h */

        /* fact-keys.h explains these. */
        const char *applied_version, *applied_image;
        MrNumber began, killed;
        bool has_other_clock;
        const char *stop_refusal;
        const MrTree *limits, *next_limits, *granted;
        bool has_fixed_limits, lacks_memory;
        const char *unready;
        bool fails_check, passed_check;
        bool is_unprobed, is_unplaced;
        const char *replacement, *stranded;
        const char *cannot_start, *wrong_permissions, *silent_disk;
        bool sets_boot;
} MrObservedNode;

extern const MrFactField mr_node_fields[];
#define MR_NODE_KEY(member) mr_fact_key(mr_node_fields, offsetof(MrObservedNode, member))

/* Without a map the node is absent. With a state that is missing or new, it is MR_NODE_UNKNOWN. */
MrObservedNode mr_node_read(const MrTree *map);
/* The caller frees the map. */
MrTree *mr_node_write(const MrObservedNode *node);
/* Lets the running process count as started with this fingerprint. */
void mr_node_count_as(MrTree *map, const char *fingerprint);
