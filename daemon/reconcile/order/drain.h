#pragma once

/* Applies the rules for a restart to drains; see sdk/drain.h. Pure. */

#include "reconcile/plan.h"

/* Gives each guard its verdict, if an operand has asked for that. */
void drain_judge(MrParts *parts, const MrFacts *facts, const MrHealth *health);
/* Marks the steps that carry a verdict out. */
void drain_mark_steps(const PlanInput *input, Plan *plan);
/* Before the first probe, running nodes count as unready. That is no reason to change a guard. */
void drain_await_views(const MrProbes *probes, const PlanInput *input, Plan *plan);
