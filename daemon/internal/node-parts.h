#pragma once

/* The parts of one node, found by an index. A loop over all parts for each node would take the
 * square of the nodes. */

#include "part.h"

/* The node's next part of a kind, in the order in which they were added, or NULL. The cursor starts
 * at 0. A NULL node gives the parts that belong to no node. */
const MrPart *mr_parts_next_of(const MrParts *parts, MrPartKind kind, const char *node,
                               size_t *cursor);
/* Like PART_EACH(). */
#define NODE_PART_EACH(part, parts, kind, node)                                                    \
        for (size_t part##_at = 0; part##_at == 0; part##_at = 1)                                  \
                for (const MrPart *part;                                                           \
                     (part = mr_parts_next_of((parts), (kind), (node), &part##_at));)
