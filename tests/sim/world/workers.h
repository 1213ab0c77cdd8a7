#pragma once

/* The REST API of Connect's workers. */

#include "sim.h"

/* What a client with this access sees; see daemon/connect/view.h. */
MrTree *sim_see_workers(Sim *sim, const MrTree *access);
/* Any worker may become the leader, so each must be able to forward to each other one. */
void sim_workers_check(Sim *sim);
bool sim_worker_has_tls(const SimNode *node);
/* Whether the worker answers such a client. One without `trust` speaks plain HTTP. */
bool sim_worker_admits(const SimNode *node, const char *certificate, const char *trust);
