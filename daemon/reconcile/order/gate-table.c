#include "gate-table.h"

#include "internal/certificates.h"
#include "records.h"
#include "sdk/restart.h"
#include "str.h"

#define HELD_TURNS (HELD_OTHER_RESTART | HELD_OTHER_REPAIR)
#define HELD_DRAINS (HELD_DRAIN | HELD_OTHER_EXEMPTION)
#define HELD_OTHER_STOPS (HELD_TURNS | HELD_OTHER_DISCARD | HELD_OTHER_MACHINE)

/* Each column but the last is a set of steps. An `unless` column lets its steps go ahead in one
 * situation. The waits stay, and still hold the other steps. */
typedef struct Gate {
        unsigned holds;
        unsigned needs_process;   /* it holds these also while the node does not run */
        unsigned unless_down;     /* a node that does not run serves no client */
        unsigned unless_lagging;  /* lag comes and goes, so MR_GATE_STOP of each node decides */
        unsigned unless_impaired; /* it never becomes ready, and a restart was not the cause */
        unsigned unless_late; /* it keeps exiting or has had its time, and may need the repair */
        unsigned unless_unplanned; /* it waits to get its work back, which needs a whole plan */
        unsigned unless_requested; /* a user has asked for its start without data */
        unsigned unless_assumed;   /* `plan --before` takes the system to be healthy */
        const char *ungranted;     /* the message without a grant; NULL: it needs none */
} Gate;

static const Gate gates[_MR_GATE_MAX] = {
        [MR_GATE_READY] = {.holds = HELD_READINESS | HELD_DRAINS | HELD_OTHER_STOPS,
                           .needs_process = HELD_OTHER_STOPS,
                           .unless_lagging = HELD_TURNS | HELD_OTHER_MACHINE | HELD_DRAIN,
                           .unless_impaired = HELD_TURNS | HELD_OTHER_DISCARD | HELD_DRAINS,
                           .unless_late = HELD_OTHER_REPAIR,
                           .unless_unplanned = HELD_DRAINS,
                           .unless_assumed = HELD_READINESS | HELD_OTHER_STOPS},
        [MR_GATE_STOP] = {.holds = HELD_STOP | HELD_REMOVAL | HELD_DRAIN,
                          .unless_down = HELD_STOP,
                          .ungranted = "its plugin has not checked whether it may stop"},
        [MR_GATE_INTERRUPT] = {.holds = HELD_INTERRUPT},
        [MR_GATE_DISCARD] = {.holds = HELD_DISCARD,
                             .ungranted = "it is not known whether other nodes have its data"},
        [MR_GATE_START] = {.holds = HELD_START},
        [MR_GATE_REPLACE] = {.holds = HELD_REPLACE, .unless_requested = HELD_REPLACE},
        [MR_GATE_EMPTY_START] = {.holds = HELD_EMPTY_START},
        [MR_GATE_CLAIM] = {.holds = HELD_CLAIM},
        [MR_GATE_RESOURCE] = {.holds = HELD_RESOURCE, .unless_assumed = HELD_RESOURCE},
        [MR_GATE_SPEC] = {}, /* the operand plans no step for what it leaves out */
};

const MrNodeHealth *gates_health(const PlanInput *input, const char *node) {
        const MrHealth *health = input->health;

        for (size_t i = 0; health && i < health->n; i++)
                if (mr_streq(health->items[i].node, node))
                        return &health->items[i];
        return NULL;
}

bool gates_has_reason(const PlanInput *input, const char *node, const char *reason) {
        const MrNodeHealth *health = gates_health(input, node);

        return health && mr_streq(health->reason, reason);
}

MrNodeState gates_state(const PlanInput *input, const char *node) {
        const MrNodeFact *fact = mr_facts_node(input->facts, node);
        return fact ? fact->state : MR_NODE_ABSENT;
}

int64_t gates_patience(const PlanInput *input, const char *node) {
        const MrNodeFact *fact = mr_facts_node(input->facts, node);

        /* A node that keeps exiting would never reach the timeout. */
        if (!fact || fact->since <= 0 || fact->restarts > 0 ||
            gates_has_reason(input, node, MR_HEALTH_RESUMING))
                return 0;
        const int64_t left = fact->since + LATE_PATIENCE_SEC - mr_facts_now(input->facts);
        return left > 0 ? left : 0;
}

/* A node that cannot be observed may run, so even a repair could break a quorum. */
static bool is_late(const PlanInput *input, const char *node) {
        return gates_state(input, node) != MR_NODE_UNKNOWN && gates_patience(input, node) == 0;
}

static bool is_empty_start_requested(const PlanInput *input, const char *node) {
        const MrNodeWanted *wanted = mr_manifests_find_node(input->wanted, node);

        return wanted && mr_record_get(input->facts, MR_RECORD_RENEW, wanted->ns, node);
}

static bool is_lifted(const PlanInput *input, const Gate *gate, Held step, const char *node) {
        return (step & gate->unless_down && gates_state(input, node) != MR_NODE_RUNNING) ||
               (step & gate->unless_lagging && gates_has_reason(input, node, MR_HEALTH_LAGGING)) ||
               (step & gate->unless_impaired &&
                gates_has_reason(input, node, MR_HEALTH_IMPAIRED)) ||
               (step & gate->unless_late && is_late(input, node)) ||
               (step & gate->unless_unplanned && mr_facts_renews_only(input->facts) &&
                gates_has_reason(input, node, MR_HEALTH_RESUMING)) ||
               (step & gate->unless_requested && is_empty_start_requested(input, node));
}

static MrWait wait_at(const PlanInput *input, MrGate at, Held step, const char *subject) {
        const Gate *gate = &gates[at];
        const MrWait *added = mr_waiting(input->parts, at, subject);

        if (added && !(step & gate->unless_assumed && input->assumes_health))
                return *added;
        if (step & gate->needs_process && gates_state(input, subject) != MR_NODE_RUNNING)
                return (MrWait){at, subject,
                                .message = mr_node_state_name(gates_state(input, subject))};
        if (gate->ungranted && !mr_is_granted(input->parts, at, subject))
                return (MrWait){at, subject, .message = gate->ungranted, .ends = MR_ENDS_BY_USER};
        return (MrWait){};
}

MrWait gate_judge(const PlanInput *input, Held step, const char *subject) {
        for (MrGate at = MR_GATE_READY; at < _MR_GATE_MAX; at++) {
                const MrWait wait =
                        gates[at].holds & step ? wait_at(input, at, step, subject) : (MrWait){};
                if (wait.message && !is_lifted(input, &gates[at], step, subject))
                        return wait;
        }
        return (MrWait){};
}

bool gate_is_open(const PlanInput *input, Held step, const char *subject) {
        return !gate_judge(input, step, subject).message;
}

const Wait *gate_wait(const PlanInput *input, Plan *plan, Held step, const char *subject) {
        const MrWait wait = gate_judge(input, step, subject);

        if (wait.seconds > 0)
                plan_set_recheck(plan, wait.seconds);
        return plan_operand_wait(plan, (Wait){WAIT_HEALTH, wait.reason ?: "Unsafe",
                                              .message = wait.message, .gate = wait.gate});
}
