#pragma once

/* Applies an operand's windows, pauses and batches to a roll; see sdk/roll.h. Pure. */

#include "reconcile/plan.h"

/* A wait for time, or for the end of a pause. Both members are zero if there is none. */
typedef struct Delay {
        const Wait *waits;
        int64_t sec;
} Delay;

/* These take a node that is up and has to restart. Neither delays the repair of a node.
 * Paused work also closes the window. */
Delay pace_window(const PlanInput *input, Plan *plan, const char *node, bool follows_spec);
Delay pace_pause(const PlanInput *input, Plan *plan, const char *node);
/* Whether the node may restart together with those of `batch`, if it could do so alone. */
bool pace_joins(const PlanInput *input, const MrStrings *batch, const char *node);
/* Whether the step is delayed for so long that other disruptions need not wait for it. */
bool pace_is_distant(const Step *step);
