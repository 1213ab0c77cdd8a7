/* Conditions that delay a restart or the discarding of a node's data. */

#include "gates.h"

#include "internal/effects.h"
#include "internal/observed.h"
#include "model/facts-unready.h"
#include "model/request-record.h"
#include "naming.h"
#include "pace.h"
#include "reconcile/renewal.h"
#include "reconcile/report/advice.h"
#include "resize.h"
#include "sdk/adoption.h"
#include "sdk/restart.h"
#include "sdk/stored.h"
#include "str.h"

/* The end of a node's minute with new limits causes no event. */
#define TRIAL_RECHECK_SEC 5
#define WAIT_MOVING "MovingData"
#define STARTING_WAITS "it is still starting, and may be recovering its storage"
#define UNPROBED_WAITS                                                                             \
        "its machine reports it as not started, and it gets two minutes to serve again"

bool gates_is_up(MrNodeState state) {
        return state == MR_NODE_RUNNING || state == MR_NODE_STARTING || state == MR_NODE_STOPPING;
}

const char *gates_unseen(const PlanInput *input, const char *node) {
        const MrNodeFact *fact = mr_facts_node(input->facts, node);

        if (!fact || fact->state != MR_NODE_UNKNOWN)
                return NULL;
        return fact->message ? fact->message : "its machine cannot be observed";
}

const char *gates_silent_disk(const PlanInput *input, const char *node) {
        return node ? mr_observed_node(input->facts, node)->silent_disk : NULL;
}

const char *gates_hold(const PlanInput *input, const char *node) {
        const char *reason = input->holds ? mr_pairs_get(input->holds, node) : NULL;
        MrNodeState state = gates_state(input, node);

        if (reason || gates_is_up(state) || state == MR_NODE_UNKNOWN)
                return reason;
        if (state == MR_NODE_HELD)
                return "its unit is masked";
        const MrNodeWanted *wanted = mr_manifests_find_node(input->wanted, node);
        return wanted ? wanted->rests : NULL;
}

const Wait *gates_held(const PlanInput *input, Plan *plan, const char *node) {
        const char *hold = gates_hold(input, node);

        return hold ? plan_waitf(plan, (Wait){WAIT_HOLD, "Held", node}, "it is held: %s", hold)
                    : NULL;
}

const Wait *gates_behind(Plan *plan, const char *node) {
        return plan_waitf(plan, (Wait){WAIT_STEP, WAIT_TURN, node}, "%s comes first", node);
}

const Wait *gates_after(Plan *plan, const char *node, const char *does) {
        return plan_waitf(plan, (Wait){WAIT_STEP, "OtherNode", node}, "%s %s first", node, does);
}

bool gates_has_expired(const PlanInput *input, const char *node) {
        const MrNodeHealth *health = gates_health(input, node);

        return gates_state(input, node) == MR_NODE_RUNNING && health && health->has_expired;
}

bool gates_is_slow(const PlanInput *input, const char *node) {
        return gates_has_reason(input, node, MR_HEALTH_CATCHING_UP) ||
               gates_has_reason(input, node, MR_HEALTH_RESUMING) ||
               gates_has_reason(input, node, MR_HEALTH_LAGGING);
}

bool gates_serves(const PlanInput *input, const char *node) {
        const MrNodeHealth *health = gates_health(input, node);
        static const char *const reasons[] = {HEALTH_WORKS_UNREADY, MR_HEALTH_CATCHING_UP,
                                              MR_HEALTH_RESUMING,   MR_HEALTH_LAGGING,
                                              MR_HEALTH_DAMAGED,    MR_HEALTH_IMPAIRED,
                                              MR_HEALTH_UNFOLLOWED, MR_HEALTH_READDRESSED};

        for (size_t i = 0; health && i < MR_ELEMENTS(reasons); i++)
                if (mr_streq(health->reason, reasons[i]))
                        return true;
        return health && gate_is_open(input, HELD_READINESS, node);
}

bool gates_awaits_retained(const PlanInput *input, const char *node) {
        return !mr_manifests_find_node(input->wanted, node) &&
               gates_state(input, node) != MR_NODE_ABSENT &&
               !gate_is_open(input, HELD_READINESS, node) &&
               !gate_is_open(input, HELD_REMOVAL, node);
}

/* The wanted nodes, then the foreign ones and the retained ones that are not ready. NULL at the
 * end. */
static const char *next_counted(const PlanInput *input, size_t *cursor) {
        size_t n = mr_manifests_nodes(input->wanted);

        if (*cursor < n)
                return mr_manifests_node_at(input->wanted, (*cursor)++)->node;
        while (input->health && *cursor - n < input->health->n) {
                const char *node = input->health->items[(*cursor)++ - n].node;
                if (gates_awaits_retained(input, node) || mr_node_is_foreign(input->facts, node))
                        return node;
        }
        return NULL;
}

/* A node that the spec adds during an adoption is not created yet. It must not block an undo. */
static bool is_postponed(const PlanInput *input, const char *node) {
        return gates_state(input, node) == MR_NODE_ABSENT &&
               mr_has_effect(input->facts, NULL, MR_EFFECT_FOREIGN_NODES) &&
               mr_foreign_fact(input->facts, node).state == MR_FOREIGN_NONE;
}

/* Whether the node does its work, and only its platform calls it unready. */
static bool works_unready(const PlanInput *input, const char *node) {
        return gates_has_reason(input, node, HEALTH_WORKS_UNREADY) &&
               gates_state(input, node) == MR_NODE_RUNNING;
}

static bool is_ready(const PlanInput *input, const char *node) {
        return gates_state(input, node) == MR_NODE_RUNNING &&
               gate_is_open(input, HELD_READINESS, node);
}

static const char *why_not_ready(const PlanInput *input, const char *node) {
        return gates_unseen(input, node) ?: gate_judge(input, HELD_READINESS, node).message
                       ?: mr_node_state_name(gates_state(input, node));
}

/* Whether no step on `waiter` waits for this node to be ready. Both may have the same broken
 * sidecar, which only a restart replaces, or the same silent disk. */
static bool is_excused(const PlanInput *input, const char *node, const char *waiter) {
        return mr_streq(node, waiter) || gates_hold(input, node) || is_postponed(input, node) ||
               naming_excuses(input, node) ||
               (gates_silent_disk(input, node) && gates_silent_disk(input, waiter)) ||
               (works_unready(input, node) && facts_node_unready(input->facts, waiter));
}

/* Whether the node stays down until its data is discarded, as when its volumes are on a lost
 * machine. Two such nodes would wait for each other for ever. */
static bool is_stranded(const PlanInput *input, const char *node) {
        return mr_observed_node(input->facts, node)->is_unplaced ||
               (gates_state(input, node) == MR_NODE_STOPPED && input->discards &&
                mr_pairs_get(input->discards, node));
}

/* The wait for the first node that holds this step on `waiter`. */
static const Wait *who_is_not_ready(const PlanInput *input, Plan *plan, const char *waiter,
                                    Held step) {
        const char *node;

        for (size_t i = 0; (node = next_counted(input, &i));) {
                /* The certificate may be valid by the nodes' clocks, and clients are then served.
                 */
                const bool doubts_expiry = mr_observed_node(input->facts, node)->has_other_clock &&
                                           gates_has_expired(input, waiter) &&
                                           !gates_has_expired(input, node);
                const Held held =
                        doubts_expiry && step == HELD_OTHER_REPAIR ? HELD_OTHER_RESTART : step;
                if (gate_is_open(input, held, node) || is_excused(input, node, waiter) ||
                    (step == HELD_OTHER_DISCARD && is_stranded(input, node) &&
                     is_stranded(input, waiter)))
                        continue;
                Wait wait = {WAIT_HEALTH, "NodeNotReady", node};
                if (doubts_expiry && !gates_unseen(input, node))
                        return plan_waitf(
                                plan, wait,
                                "%s is not ready, and its machine has another time; synchronize "
                                "the clocks, and then restart that node if it stays unready",
                                node);
                if (held == HELD_OTHER_REPAIR && !gates_unseen(input, node))
                        plan_set_recheck(plan, gates_patience(input, node));
                return plan_waitf(plan, wait, "%s is not ready: %s", node,
                                  why_not_ready(input, node));
        }
        return NULL;
}

/* Even lag counts here, because that is how a node with too little CPU fails first. */
const Wait *gates_trial(const PlanInput *input, Plan *plan, const char *waiter) {
        const char *node, *unproven = NULL;

        for (size_t i = 0; (node = next_counted(input, &i));) {
                if (!resize_is_unproven(input, node) || is_excused(input, node, waiter) ||
                    gates_has_reason(input, node, MR_HEALTH_IMPAIRED))
                        continue;
                if (!is_ready(input, node) && resize_is_done(input, node) &&
                    !gates_unseen(input, node))
                        return plan_waitf(plan, (Wait){WAIT_HEALTH, "NodeNotReady", node},
                                          "%s is not ready: %s; if its limits are too low, put the "
                                          "former ones back",
                                          node, why_not_ready(input, node));
                if (!unproven || !is_ready(input, node))
                        unproven = node;
        }
        if (!unproven)
                return NULL;
        if (!is_ready(input, unproven))
                return plan_waitf(plan, (Wait){WAIT_HEALTH, "NodeNotReady", unproven},
                                  "%s is not ready: %s", unproven, why_not_ready(input, unproven));
        plan_set_recheck(plan, TRIAL_RECHECK_SEC);
        return who_is_not_ready(input, plan, waiter, HELD_OTHER_RESTART)
                       ?: plan_waitf(plan, (Wait){WAIT_TIME, "RollPause", unproven},
                                     "%s must first stay ready for a minute with its limits",
                                     unproven);
}

/* Whether another node is on its way back from a restart. */
static bool is_other_returning(const PlanInput *input, const char *except) {
        const char *node;

        for (size_t i = 0; (node = next_counted(input, &i));) {
                if (!mr_streq(node, except) && !gate_is_open(input, HELD_READINESS, node) &&
                    gates_is_up(gates_state(input, node)) &&
                    mr_facts_node(input->facts, node)->restarts == 0 &&
                    !gates_has_reason(input, node, MR_HEALTH_LAGGING))
                        return true;
        }
        return false;
}

/* A slow node counts as broken only if the user asks for its restart, or raises its limit. That may
 * be for all nodes, so passing lag must not let one overtake the last. */
static bool is_broken(const PlanInput *input, const char *node) {
        if (!gates_is_slow(input, node))
                return !gate_is_open(input, HELD_READINESS, node) && !works_unready(input, node);
        if (!input->restarts || !mr_pairs_get(input->restarts, node))
                return resize_raises(input, node) && !is_other_returning(input, node);
        return gates_has_reason(input, node, MR_HEALTH_CATCHING_UP) ||
               !is_other_returning(input, node);
}

/* A procedure may need the restart of a broken node to go on, so its lock spares that one. */
static const Wait *lock_waits(const PlanInput *input, Plan *plan, const char *node) {
        const MrNodeHealth *health = gates_health(input, node);
        const MrTree *record = mr_facts_stored(input->facts, MR_PROCEDURE_KEY);

        if (!mr_procedure_locks(record) || !health || health->has_expired || is_broken(input, node))
                return NULL;
        return plan_waitf(plan, (Wait){WAIT_STEP, WAIT_MOVING},
                          "data is being moved, and the current batch ends first");
}

static bool is_any_impaired(const PlanInput *input) {
        for (size_t i = 0; input->health && i < input->health->n; i++)
                if (mr_streq(input->health->items[i].reason, MR_HEALTH_IMPAIRED) ||
                    mr_streq(input->health->items[i].reason, MR_HEALTH_DAMAGED))
                        return true;
        return false;
}

const char *gates_who_stops(const PlanInput *input, const Plan *plan) {
        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                if ((step->verb == MR_VERB_RESTART && !gates_hold(input, step->node) &&
                     !pace_is_distant(step) && !step_wait(step, WAIT_NAME) &&
                     !(step->waits && is_any_impaired(input))) ||
                    (step->verb == MR_VERB_STOP && !step->waits) ||
                    (step->is_gated && step->outcome == OUTCOME_LIMIT &&
                     (!step->waits || step_wait(step, WAIT_MOVING))))
                        return step->node;
        }
        return NULL;
}

/* The data comes first, because the others may be unready only for the lack of it. */
const Wait *gates_discard(const PlanInput *input, Plan *plan, const char *node) {
        const Wait *waits =
                gates_held(input, plan, node) ?: gate_wait(input, plan, HELD_DISCARD, node);

        /* On a silent disk, it holds up its clients and the other nodes until it is killed. */
        if (waits || (gates_silent_disk(input, node) && gates_is_up(gates_state(input, node))))
                return waits;
        return who_is_not_ready(input, plan, node, HELD_OTHER_DISCARD) ?: lock_waits(input, plan, node)
                       ?: gate_wait(input, plan, HELD_STOP, node);
}

bool gates_is_urgent(const PlanInput *input, const char *node) {
        return gates_has_expired(input, node) ||
               (gate_is_open(input, HELD_STOP, node) && is_broken(input, node));
}

bool gates_is_repair(const PlanInput *input, const char *node) {
        return gates_state(input, node) != MR_NODE_RUNNING ||
               (gates_is_urgent(input, node) && !gates_is_slow(input, node) &&
                !renewal_is_returning(input->facts, node));
}

/* A recovery would begin again, so only a request for this very node interrupts it. */
static bool is_asked_to_interrupt(const PlanInput *input, const MrNodeFact *fact) {
        const RestartScope scope = restart_record_scope(
                input->restarts ? mr_pairs_get(input->restarts, fact->node) : NULL);

        return scope == RESTART_OF_NODE ||
               (scope == RESTART_OF_ALL && facts_node_loaded_logs(fact) <= 0);
}

static const Wait *starting_waits(const PlanInput *input, Plan *plan, const MrNodeFact *fact) {
        bool is_asked = is_asked_to_interrupt(input, fact);
        int64_t patience = fact->since + STARTING_PATIENCE_SEC - mr_facts_now(input->facts);

        /* The engine counts it as starting when that has lasted. */
        if (fact->state == MR_NODE_RUNNING &&
            mr_observed_node(input->facts, fact->node)->is_unprobed &&
            !gates_serves(input, fact->node))
                return plan_wait(plan, (Wait){WAIT_HEALTH, "Starting", .message = UNPROBED_WAITS});
        if (fact->state != MR_NODE_STARTING)
                return NULL;
        const Wait *needed = gate_wait(input, plan, HELD_INTERRUPT, fact->node);
        if (needed || (is_asked && patience <= 0) || resize_ends_starving(input, fact->node))
                return needed;
        Wait wait = {WAIT_HEALTH, "Starting", .message = STARTING_WAITS};
        if (is_asked) {
                plan_set_recheck(plan, patience);
                return plan_wait(plan, wait);
        }
        return plan_waitf(plan, wait, STARTING_WAITS "; %s",
                          advice_to_restart(plan_arena(plan), input->platform, fact->node));
}

/* A repair does not wait for that. */
static const Wait *trial_before_restart(const PlanInput *input, Plan *plan, const char *node) {
        return resize_lowers(input, node) && !gates_is_repair(input, node)
                       ? gates_trial(input, plan, node)
                       : NULL;
}

/* The node may be lost to its new limits, so they need all that a restart needs. */
const Wait *gates_resize(const PlanInput *input, Plan *plan, const char *node) {
        return gates_trial(input, plan, node) ?: who_is_not_ready(input, plan, node, HELD_OTHER_RESTART)
                       ?: lock_waits(input, plan, node) ?: gate_wait(input, plan, HELD_STOP, node);
}

const Wait *gates_turn(const PlanInput *input, Plan *plan, const MrNodeWanted *wanted) {
        const MrNodeFact *fact = mr_facts_node(input->facts, wanted->node);
        const Wait *hold = gates_held(input, plan, wanted->node);

        if (hold)
                return hold;
        if (fact->state == MR_NODE_STOPPING)
                return plan_waitf(plan, (Wait){WAIT_HEALTH, "Stopping"}, "%s",
                                  facts_node_unready(input->facts, fact->node) ?: "it is stopping");
        const Wait *starting = starting_waits(input, plan, fact);
        if (starting)
                return starting;
        const Held step =
                gates_is_urgent(input, wanted->node) ? HELD_OTHER_REPAIR : HELD_OTHER_RESTART;
        /* Nodes that do not come up do not wait for each other: all may have the same wrong
         * configuration. */
        const Wait *other = NULL;
        if (fact->state != MR_NODE_STARTING)
                other = trial_before_restart(input, plan, wanted->node)
                                ?: who_is_not_ready(input, plan, wanted->node, step);
        return other ?: lock_waits(input, plan, wanted->node) ?: gate_wait(input, plan, HELD_STOP, wanted->node);
}

const Wait *gates_empty_start(const PlanInput *input, Plan *plan, const MrNodeWanted *wanted) {
        /* On several machines the others may be offline, and not lost with it. */
        bool is_discarded = wanted->machine && input->discards &&
                            mr_pairs_get(input->discards, wanted->node) &&
                            !gates_is_up(gates_state(input, wanted->node));
        const char *waits = wanted->replaces_lost || is_discarded
                                    ? gate_judge(input, HELD_REPLACE, wanted->node).message
                                    : NULL;

        if (!waits)
                return NULL;
        waits = mr_arena_strf(plan_arena(plan),
                              "%s; if they are lost too, 'millctl start-empty %s' starts it anyway",
                              waits, wanted->node);
        if (!wanted->replaces_lost)
                waits = mr_arena_strf(
                        plan_arena(plan),
                        "%s; if it still has its data, 'millctl withdraw %s' starts it with that",
                        waits, wanted->node);
        return plan_objection(plan, waits);
}
