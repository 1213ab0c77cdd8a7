#pragma once

/* Nodes may restart together only if a test sets `batch` in sim->replicas to their most. */

#include "sim.h"

size_t sim_count_restarting(const Sim *sim);
/* Whether batches are allowed, and another restart would join one. */
bool sim_has_batch(const Sim *sim);
/* Why the node must not join it, or NULL. */
const char *sim_batch_obstacle(Sim *sim, const SimNode *node);
