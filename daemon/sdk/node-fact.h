#pragma once

/* How a platform reports a node, in MrObservation.nodes. */

#include "fact-table.h"
#include "facts.h"

/* MrNodeFact, and what only the engine needs. */
typedef struct MrObservedNode {
        bool is_seen;
        MrNodeFact fact; /* without its name, which is the entry's key */
        const char *run; /* identifies its pod, which changes with each restart; may be NULL */
        const char *started_with; /* its fingerprint before mr_node_count_as(); else NULL */
} MrObservedNode;

extern const MrFactField mr_node_fields[];
#define MR_NODE_KEY(member) mr_fact_key(mr_node_fields, offsetof(MrObservedNode, member))

/* Without a map the node is absent. With a state that is missing or new, it is MR_NODE_UNKNOWN. */
MrObservedNode mr_node_read(const MrTree *map);
/* The caller frees the map. */
MrTree *mr_node_write(const MrObservedNode *node);
/* Lets the running process count as started with this fingerprint. */
void mr_node_count_as(MrTree *map, const char *fingerprint);
