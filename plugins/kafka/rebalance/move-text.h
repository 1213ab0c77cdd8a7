#pragma once

/* The moves of one topic as text, with spaces between them. A tree would be ten times as large.
 *
 *      7:0,1,2>0,1,5     partition 7 goes from these brokers to those
 *      7@1:0>2           its replica on broker 1 goes from volume 0 to volume 2 */

#include "planner.h"
#include "sdk/buf.h"

typedef struct FixedMove {
        int32_t partition;
        int32_t broker;    /* -1 for a move between brokers */
        Replicas from, to; /* equally long, not empty, and without duplicates */
} FixedMove;

void move_text_write(FixedMove move, MrBuf *out);
/* Advances `text`. Returns false at its end or at a malformed move, which `text` then points to. */
bool move_text_read(const char **text, MrArena *arena, FixedMove *ret);
