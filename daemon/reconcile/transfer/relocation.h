#pragma once

/* The core's part of a relocation; see sdk/relocation.h. */

#include "reconcile/plan.h"

/* Whether a deleted resource still counts as one that exists. */
bool relocation_precedes_deletion(const MrResource *resource);
/* Holds the steps that this daemon must not take. */
void relocation_hold(const PlanInput *input, Plan *plan);
