#pragma once

/* The one judge of the operands' waits, for the plan, the status, drains and `ok-to-stop`. Pure. */

#include "reconcile/plan.h"

/* A node that takes longer to become ready may itself be waiting for an expired or unready node. */
#define LATE_PATIENCE_SEC 30

/* What can be held. Each is about the subject of the waits. */
typedef enum Held {
        HELD_READINESS = 1U << 0, /* counting it as ready, if it runs */
        HELD_STOP = 1U << 1, /* for a restart, a lower limit, a discard or its machine's stop */
        HELD_INTERRUPT = 1U << 2, /* its restart while it starts */
        HELD_REMOVAL = 1U << 3,   /* of a node that has left the spec */
        HELD_DISCARD = 1U << 4,
        HELD_START = 1U << 5,
        HELD_REPLACE = 1U << 6, /* its start in place of a lost node */
        HELD_EMPTY_START = 1U << 7,
        HELD_DRAIN = 1U << 8, /* a drain of any node of its guard */

        /* These are steps on other nodes. */
        HELD_OTHER_RESTART = 1U << 9,
        HELD_OTHER_REPAIR = 1U << 10, /* a restart that other nodes may depend on */
        HELD_OTHER_DISCARD = 1U << 11,
        HELD_OTHER_MACHINE = 1U << 12,   /* the stop of another machine */
        HELD_OTHER_EXEMPTION = 1U << 13, /* letting a drain stop another unready node */

        /* The subject of these is no node. */
        HELD_CLAIM = 1U << 14,    /* its deletion */
        HELD_RESOURCE = 1U << 15, /* counting it as complete */
} Held;

/* What holds the step. It has no message if the step may go ahead. Of `input`, this reads `parts`,
 * `assumes_health`, and for steps on nodes also `facts`, `health` and `wanted`. */
MrWait gate_judge(const PlanInput *input, Held step, const char *subject);
/* The same as the wait of a step, or NULL. The plan is made again when that wait ends. */
const Wait *gate_wait(const PlanInput *input, Plan *plan, Held step, const char *subject);

/* Whether nothing holds the step. */
bool gate_is_open(const PlanInput *input, Held step, const char *subject);

const MrNodeHealth *gates_health(const PlanInput *input, const char *node); /* NULL: unknown */
bool gates_has_reason(const PlanInput *input, const char *node, const char *reason);
MrNodeState gates_state(const PlanInput *input, const char *node);
/* The seconds for which an unready node still holds the repair of another; 0: none. */
int64_t gates_patience(const PlanInput *input, const char *node);
