#pragma once

/* The record of how often a node was stopped to be emptied, and when last. It ends when the node's
 * data is removed. Pure. */

#include "facts.h"
#include "part.h"

typedef struct Stops {
        int64_t n;    /* 0: there is no record */
        int64_t last; /* seconds since the epoch */
} Stops;

/* The caller frees it. */
char *stops_key(const char *ns, const char *node);
Stops stops_of(const MrFacts *facts, const char *ns, const char *node);
/* Adds the record to `values`, or its deletion. */
void stops_stage(MrArena *arena, MrPairs *values, const char *ns, const char *node, Stops stops);
