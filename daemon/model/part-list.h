#pragma once

/* Parts in the order in which they were added, chained by kind, and by kind and node. */

#include "part.h"

/* Positions count from 1, so that 0 means none. A cursor is the position of the last part seen. */
typedef struct PartChain {
        size_t first, last;
} PartChain;

typedef struct PartLink {
        MrPart *part;
        MrPartKind kind;  /* under which it is chained */
        const char *node; /* likewise */
        size_t next_of_kind, next_of_node;
} PartLink;

typedef struct PartsOfNode {
        const char *node;
        PartChain *kinds;
} PartsOfNode;

typedef struct PartList {
        MrArena *arena;
        PartLink *items;
        size_t n, allocated;
        PartChain kinds[_MR_PART_KIND_MAX];
        PartsOfNode *nodes; /* sorted */
        size_t n_nodes, allocated_nodes;
        /* The indices of the parts that a caller may have changed since the last lookup. */
        size_t edited_from, edited_to, last_edited;
} PartList;

void part_list_add(PartList *list, MrPart *part);
/* A caller may give the part another kind or node, until it has added or edited another part and
 * looked one up. */
MrPart *part_list_edit(PartList *list, size_t i);
void part_list_done(PartList *list);
const MrPart *part_list_next(PartList *list, MrPartKind kind, size_t *cursor);
const MrPart *part_list_next_of(PartList *list, MrPartKind kind, const char *node, size_t *cursor);
