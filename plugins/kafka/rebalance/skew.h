#pragma once

/* How far brokers are from the shares that the planner would give them. */

#include "planner.h"

/* A broker is uneven if it is further than this from its share. The planner levels to 5%. */
#define SKEW_PERCENT 20

/* Names the first uneven broker: "broker 3 has over 20% less data than its share". NULL: there is
 * none. With `only_leaders`, only preferred leaders count. */
const char *skew_find(const Rebalance *rebalance, MrArena *arena);
/* Whether a finished plan makes the brokers more even, by enough for the bytes that it moves. */
bool skew_is_worth_it(const Rebalance *planned);
