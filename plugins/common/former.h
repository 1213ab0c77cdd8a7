#pragma once

/* A machine can get a new address while its nodes run. Until its restart, such a node advertises
 * the former address, and its certificate names only that one. */

#include "facts.h"
#include "operand.h"

/* The address that a running node was started with, if its machine has another one now. Otherwise
 * NULL. `setting` begins with the node's own address from its settings, followed by `n_ports` times
 * ":PORT". It ends at a comma, and may be NULL. An IPv6 address keeps its brackets. */
const char *former_address(MrArena *arena, const MrFacts *facts, const char *node,
                           const char *setting, unsigned n_ports);
/* Both do nothing if `former` is NULL. The second makes the node unready, so it restarts first and
 * does not wait for nodes that cannot reach it. */
void former_add_to_probe(MrArena *arena, const char *node, const char *former, MrProbe *probe);
/* Adds the waits of a node that has its `former` address, or is `unready` for that reason. Each may
 * be NULL. */
void former_add_unready(MrParts *parts, MrNodeHealth *health, const char *former,
                        const char *unready);
