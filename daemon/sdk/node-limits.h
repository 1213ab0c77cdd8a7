#pragma once

/* The CPU and memory of an observed node. A lower limit reaches one node at a time. */

#include "facts.h"

/* In the map of an observed node: the map that mr_limits_copy() makes of what is in force. */
#define MR_LIMITS_KEY "limits"
/* There too: true if the platform has refused to change them for this process. */
#define MR_FIXED_LIMITS_KEY "fixed_limits"

/* Copies cpu_limit, cpu_request, memory_limit and memory_request from a map, which may be NULL.
 * Each is a quantity, or a number as in MrWorkload. The caller frees the result. */
MrTree *mr_limits_copy(const MrTree *map);
bool mr_node_has_fixed_limits(const MrFacts *facts, const char *node);
