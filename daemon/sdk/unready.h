#pragma once

#include "facts.h"

/* A platform may know what an operand cannot see: that it keeps clients from a node that runs, or
 * that a node cannot end. It then puts the cause under this key of the node's observation.
 *
 * Such a node is not ready, so it stops a roll. If it runs, it still serves its peers: it restarts
 * only when its operand allows that. */
#define MR_UNREADY_KEY "unready"

bool mr_node_is_unready(const MrFacts *facts, const char *node);

/* The message of a starting node may have these words, followed by "12 of 4000". A rising first
 * number is progress. */
#define MR_LOADING_TEXT "loading logs: "

/* If the node's last stop ran out of time, this key has the time of the kill, in seconds since the
 * epoch. */
#define MR_KILLED_KEY "killed"
