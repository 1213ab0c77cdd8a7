#pragma once

/* Questions about the result of planning: which nodes are ready, and which steps may run. Pure. */

#include "desire.h"
#include "order/gate-table.h"

/* Sets of verbs or carriers. */
#define STEP_BIT(value) (1U << (value))
#define STEP_ANY (~0U)

/* What the desire has of the input of a plan. */
PlanInput desire_input(const Desire *desire, const MrFacts *facts);
/* See gate_judge(). `facts` may be NULL for HELD_READINESS, HELD_REMOVAL and HELD_RESOURCE. */
MrWait desire_wait(const Desire *desire, const MrFacts *facts, Held step, const char *subject);
/* What the resource as a whole waits for. */
MrWait desire_lack(const Desire *desire);
/* Why its operand does not count the node as ready, or NULL. */
const char *desire_why_unready(const Desire *desire, const char *node);
/* The node's health according to its operand, or NULL. */
const MrNodeHealth *desire_health_of(const Desire *desire, const char *node);
/* Whether the node runs, and its operand has no objection. */
bool desire_node_is_ready(const Desire *desire, const MrFacts *facts, const char *node);
bool desire_has_node_in(const Desire *desire, const MrFacts *facts, MrNodeState state);
bool desire_has_running_node(const Desire *desire, const MrFacts *facts);
bool desire_all_ready(const Desire *desire);
/* Whether the node is ready, or has been since its start and now only lags. */
bool desire_node_is_back(const Desire *desire, const MrFacts *facts, const char *node);
/* Whether such lag is all that keeps nodes from being ready. */
bool desire_only_lags(const Desire *desire);
/* The restart that would be next, when none may be carried out. */
const Step *plan_waiting_restart(const Plan *plan);
/* Whether the next restart only waits for time to pass. */
bool desire_waits_for_time(const Desire *desire, const Plan *plan);
MrCarrier step_carrier(const Step *step);
/* Whether a step with one of these verbs and one of these carriers waits for nothing. */
bool plan_has_ready(const Plan *plan, unsigned verbs, unsigned carriers);
/* Whether any entity in the view of a tenant has the key: "unknown" if it could not be read, and
 * MR_ENTITY_BEHIND if the reason is a lagging node. */
bool facts_entities_have(const MrFacts *facts, const char *key);
/* The progress of its procedure in words. NULL if none is at work. */
const char *desire_progress(const Desire *desire);

/* The reason of a wait that only the user may be able to end. The status shows it first. */
#define WAIT_DEADLOCK "Deadlock"
