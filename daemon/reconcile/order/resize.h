#pragma once

/* A new or lower limit can stall a node without any restart. So it takes turns like a restart, and
 * each node must stay ready with it for a minute before the next one gets it. The same holds for a
 * lower request. A higher limit may be what ends an outage, so it waits for nothing. Pure. */

#include "order.h"

/* Whether the spec gives the node less than it has, or a higher limit. Both can be true. */
bool resize_lowers(const PlanInput *input, const char *node);
bool resize_raises(const PlanInput *input, const char *node);
/* Whether the spec raises a CPU limit that is so low that a start may never end. */
bool resize_ends_starving(const PlanInput *input, const char *node);
/* Whether the node has yet to stay ready for a minute with the limits that it has. */
bool resize_is_unproven(const PlanInput *input, const char *node);
/* Whether it has limits, and needs no lower ones. */
bool resize_is_done(const PlanInput *input, const char *node);
/* For a node that fails: names its limits if they may be the cause. Otherwise NULL. */
const char *resize_suspects(const MrFacts *facts, const char *node, MrArena *arena);
/* Applies these rules to the steps of all nodes. */
void resize_take_turns(Order *order);
