#pragma once

/* Stops a whole cluster on request, and keeps it down; see model/cluster-stop.h. Pure. */

#include "model/cluster-stop.h"
#include "reconcile/desire.h"

/* Decides the phase, once all other long work is declared. */
void stop_decide(const MrResource *resource, const MrFacts *facts, Desire *desire);
/* Adds the stops, while stop_is_in_force(). */
void stop_add_steps(const PlanInput *input, Plan *plan);
