#pragma once

/* A host or a launcher of an older millrace. Its nodes are observed and planned as any others, so
 * they count as running, and adopt their new fingerprints after an upgrade. Only the steps wait. */

#include "reconcile/plan.h"

void outdated_hold(const PlanInput *input, Plan *plan);
