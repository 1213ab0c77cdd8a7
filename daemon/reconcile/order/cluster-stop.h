#pragma once

/* Stops a whole cluster on request, and keeps it down; see model/cluster-stop.h. Pure. */

#include "model/cluster-stop.h"
#include "reconcile/desire.h"

/* The operands and the platform come before the decision, so they get the last phase's effects. */
void stop_recall(const MrResource *resource, MrParts *parts);
/* Decides the phase, once all other long work is declared. */
void stop_decide(const MrResource *resource, const MrFacts *facts, Desire *desire);

/* These serve any work that keeps the nodes down. The second sets the condition MR_STOPPED. */
void outage_add_stops(const PlanInput *input, Plan *plan);
void outage_note_rest(const MrFacts *facts, Desire *desire);
