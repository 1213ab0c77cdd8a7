/* Turns differences into ordered steps:
 *
 * 1. Shared objects come first: secrets, distributions.
 * 2. Stopped nodes get their objects and start together, because a cold quorum needs them all.
 * 3. A running node whose fingerprint matches is repaired in place.
 * 4. Running nodes whose fingerprint differs restart one at a time: unready ones first, then in
 *    the operand's order. Each waits until the rest is back and the operand allows the stop,
 *    so the first failure halts the roll. Nodes that fail to start do not wait for others.
 *    An operand may ask for batches, pauses and windows; see pace.c.
 * 5. A node with a refused certificate restarts first, because others may depend on it. It waits
 *    for them only as long as a start takes.
 * 6. A node's objects change with its restart, except its claims and its fence. Its ways (services,
 *    routes) are created before and removed after. Shared ways and policies serve old and new nodes
 *    during the whole roll. A node whose new files are incomplete keeps all that; see incomplete.h.
 * 7. A discard, a move or a rest comes before the roll; see leave.c.
 * 8. Removals come last. Data is removed only if the spec says so.
 * 9. A node on a machine that cannot be observed gets no step. See also outdated.h.
 * 10. A foreign node counts for these rules, but its process and its files are left alone.
 * 11. A lower limit takes turns, and a higher request needs room first; see resize.h and room.h.
 * 12. Certificates and trust do not wait for the rest without end; see renew.h.
 * 13. None of this applies while the whole cluster stops; see cluster-stop.c. */

#include "order.h"
#include "claim-fact.h"
#include "cluster-stop.h"
#include "drain.h"
#include "empty.h"
#include "gates.h"
#include "incomplete.h"
#include "internal/effects.h"
#include "internal/peers.h"
#include "model/drains.h"
#include "naming.h"
#include "outdated.h"
#include "pace.h"
#include "reconcile/renewal.h"
#include "reconcile/secrets/left.h"
#include "reconcile/secrets/withhold.h"
#include "renew.h"
#include "resize.h"
#include "room.h"
#include "sdk/adoption.h"
#include "sdk/restart.h"
#include "str.h"

/* Why a node with a current configuration must restart, or NULL. */
static const char *reason_beside_files(const Order *order, const MrNodeWanted *wanted) {
        /* Peers reject its certificate. */
        if (gates_has_expired(order->input, wanted->node))
                return "it cannot be reached to reload its files";
        if (wanted->restart && wanted->restart_sec <= 0)
                return wanted->restart;
        return mr_parts_restart_reason(order->input->parts, wanted->node);
}

/* Why the running node has to restart, or NULL. */
const char *order_restart_reason(Order *order, const MrNodeWanted *wanted) {
        const MrNodeFact *fact = mr_facts_node(order->input->facts, wanted->node);
        const char *asked =
                order->input->restarts ? mr_pairs_get(order->input->restarts, wanted->node) : NULL;

        if (mr_node_is_foreign(order->input->facts, wanted->node))
                return NULL;
        if (asked)
                return mr_arena_strf(plan_arena(order->plan), "asked for: %s", asked);
        if (wanted->is_moving)
                return "clients will reach it elsewhere";
        if (!wanted->fingerprint || !fact)
                return NULL;
        /* Between its two processes, it must not get the files that wait. */
        if (!fact->fingerprint)
                return renewal_is_returning(order->input->facts, wanted->node)
                               ? "it starts with an older configuration"
                               : NULL;
        if (mr_streq(wanted->fingerprint, fact->fingerprint))
                return reason_beside_files(order, wanted);
        return diff_restart_reason(plan_arena(order->plan), order->diff, wanted, fact);
}

/* What a change means for the running process. `is_in_roll`: its node restarts in this plan. */
static Outcome outcome_of(const Order *order, const Change *change, bool is_in_roll) {
        if (change->wanted->probe)
                return OUTCOME_ALTER;
        if (!change->node || !gates_is_up(gates_state(order->input, change->node)))
                return OUTCOME_NONE;
        if (is_in_roll)
                return change->wanted->restarts || change->wanted->reloads ? OUTCOME_ROLL
                                                                           : OUTCOME_NONE;
        if (change->wanted->reloads)
                return OUTCOME_RELOAD;
        return change->is_limit ? OUTCOME_LIMIT : OUTCOME_NONE;
}

/* What the resource lacks as a whole, in the words of its operand; NULL: nothing. */
static const Wait *what_all_lacks(const Order *order) {
        return plan_wait(order->plan,
                         (Wait){WAIT_DEPENDENCY, WAIT_LACK,
                                .message = gate_judge(order->input, HELD_RESOURCE, NULL).message});
}

/* `pending` names what must exist first, and may be NULL. An operand may put an approval there. */
const Wait *order_object_wait(const Order *order, const char *pending) {
        return plan_operand_wait(order->plan, (Wait){WAIT_DEPENDENCY, "Pending", pending, pending});
}

/* For a pending secret, the resource's missing dependency is the more useful reason. */
static const Wait *pending_of(const Order *order, const Change *change) {
        const Wait *lacks = what_all_lacks(order);

        return change->pending && lacks && mr_streq(change->wanted->kind, "Secret")
                       ? lacks
                       : order_object_wait(order, change->pending);
}

void order_add_change(Order *order, const Change *change, const Wait *waits, bool is_in_roll) {
        bool is_running =
                change->node && !is_in_roll && gates_is_up(gates_state(order->input, change->node));

        if (is_running && change->found &&
            withhold_waits_for_restart(order->input->parts, change->wanted))
                return;
        plan_add(order->plan,
                 (Step){
                         .verb = change->verb,
                         .manifest = change->wanted,
                         .ns = change->wanted->ns,
                         .node = change->node,
                         .subject = change->subject,
                         .reason = change->reason,
                         .wait = waits ? waits : pending_of(order, change),
                         .is_repair = is_running || change->is_repair,
                         .outcome = outcome_of(order, change, is_in_roll),
                         .is_gated = is_in_roll,
                         .is_memory = change->is_memory || change->wanted->is_of_procedure,
                         .follows_spec =
                                 !change->found || !mr_tree_get(change->found->body, "reissue"),
                 });
}

static bool goes_ahead(const Order *order, const Change *change) {
        return (change->wanted && mr_ends_with(change->wanted->name, "/" MR_FENCE_FILE)) ||
               (change->verb == MR_VERB_UPDATE &&
                mr_claim_fact(order->input->facts, change->wanted->name).is_seen);
}

/* A roll can wait for long. Meanwhile the cluster may be deleted, or a replaced machine return. */
static void add_changes_ahead(Order *order, const char *node) {
        for (size_t i = 0; i < diff_size(order->diff); i++) {
                const Change *change = diff_at(order->diff, i);
                if (mr_streq(change->node, node) && goes_ahead(order, change))
                        order_add_change(order, change, NULL, false);
        }
}

/* `turn` is why the node cannot restart yet. Its ways wait only for that, because its other objects
 * may need their addresses. */
static void add_changes(Order *order, const char *node, const Wait *turn, const Wait *waits,
                        bool is_in_roll) {
        for (size_t i = 0; i < diff_size(order->diff); i++) {
                const Change *change = diff_at(order->diff, i);
                if (!mr_streq(change->node, node) || change->verb == MR_VERB_REMOVE ||
                    order_is_new_way(change) || (is_in_roll && goes_ahead(order, change)))
                        continue;
                const Wait *own = change->wanted->is_way ? turn : waits;
                if (!own && !is_in_roll)
                        own = incomplete_change_waits(order, change);
                order_make_room(order, change, own, is_in_roll);
                order_add_change(order, change, own, is_in_roll);
        }
}

/* Adds the new ways that had to wait for the node's restart. */
static void add_ways(Order *order, const char *node, const Wait *turn) {
        for (size_t i = 0; i < diff_size(order->diff); i++) {
                const Change *change = diff_at(order->diff, i);
                if (mr_streq(change->node, node) && order_is_new_way(change))
                        order_add_way(order, change, turn, true);
        }
}

#define NOT_IN_ROLL INT64_MAX

/* Lower restarts first: expired certificates, unready nodes, unready nodes that wait for the
 * others, and then overdue certificates. Ties go by workload order, then by the operand's order. */
static int64_t roll_weight(Order *order, const MrNodeWanted *wanted) {
        const MrNodeHealth *health = gates_health(order->input, wanted->node);
        bool runs = gates_state(order->input, wanted->node) == MR_NODE_RUNNING,
             is_urgent = gates_is_urgent(order->input, wanted->node),
             lags = !is_urgent && gates_has_reason(order->input, wanted->node, MR_HEALTH_LAGGING),
             is_ready = runs && (lags || gate_is_open(order->input, HELD_READINESS, wanted->node));

        return (gates_has_expired(order->input, wanted->node) ? 0 : INT64_C(1) << 41) +
               (is_ready ? INT64_C(1) << 40 : 0) +
               (runs && !is_ready && !is_urgent ? INT64_C(1) << 39 : 0) +
               (renew_reason(order, wanted) ? 0 : INT64_C(1) << 38) +
               ((int64_t) wanted->order << 20) + (health ? health->order : 0);
}

static bool is_leaving(const Order *order, const MrNodeWanted *wanted) {
        return order->leaving && mr_streq(order->leaving, wanted->node);
}

/* The node's weight in the roll, or NOT_IN_ROLL. */
static int64_t weigh(Order *order, const MrNodeWanted *wanted) {
        bool rolls = !is_leaving(order, wanted) &&
                     gates_is_up(gates_state(order->input, wanted->node)) &&
                     (order_restart_reason(order, wanted) || renew_reason(order, wanted));

        return rolls ? roll_weight(order, wanted) : NOT_IN_ROLL;
}

/* Returns `n` when no node is left. */
static size_t next_of_roll(const int64_t *weights, size_t n) {
        size_t best = 0;

        for (size_t i = 1; i < n; i++)
                if (weights[i] < weights[best])
                        best = i;
        return n > 0 && weights[best] != NOT_IN_ROLL ? best : n;
}

static const char *roll_reason(Order *order, const MrNodeWanted *wanted) {
        const char *reason = order_restart_reason(order, wanted) ?: renew_reason(order, wanted);

        return gates_has_expired(order->input, wanted->node)
                       ? mr_arena_strf(plan_arena(order->plan),
                                       "%s; the certificate it uses has expired or lacks its name",
                                       reason)
                       : reason;
}

static bool restarts_for_config(const Order *order, const MrNodeWanted *wanted) {
        const PlanInput *input = order->input;
        const MrNodeFact *fact = mr_facts_node(input->facts, wanted->node);

        if ((input->restarts && mr_pairs_get(input->restarts, wanted->node)) ||
            gates_has_expired(input, wanted->node))
                return false;
        return wanted->is_moving || !mr_streq(wanted->fingerprint, fact->fingerprint);
}

/* The restarts that are planned so far. */
typedef struct Roll {
        const char *first;         /* the node that the others wait for, or NULL */
        int64_t weight, delay_sec; /* of that node */
        MrStrings batch;           /* the nodes that restart now */
} Roll;

/* Only nodes of one weight share a batch, so the leader of a quorum still comes last. */
static Delay turn_of(Order *order, const Roll *roll, const MrNodeWanted *wanted, int64_t weight) {
        if (roll->first &&
            (weight != roll->weight || !pace_joins(order->input, &roll->batch, wanted->node)))
                return (Delay){gates_behind(order->plan, roll->first), roll->delay_sec};
        const Wait *waits = gates_turn(order->input, order->plan, wanted);
        return waits ? (Delay){waits} : pace_pause(order->input, order->plan, wanted->node);
}

/* What keeps a node out of the roll for now. */
typedef struct Absence {
        Delay delay;
        const char *renews; /* why it restarts with its present configuration instead, or NULL */
} Absence;

static Absence absence_of(Order *order, const MrNodeWanted *wanted, bool is_for_config) {
        const Wait *lack = incomplete_input(order, wanted)
                                   ?: naming_restart_waits(order->input, order->plan, wanted->node);
        const Delay window = pace_window(order->input, order->plan, wanted->node, is_for_config);
        const char *overdue = renew_reason(order, wanted);
        const bool is_complete = !lack && !wanted->pending && wanted->fingerprint;

        if (overdue && window.waits && window.waits->kind == WAIT_HOLD)
                return (Absence){window};
        if (!overdue || (is_complete && !window.waits))
                return (Absence){lack ? (Delay){lack} : window};
        return (Absence){.renews = is_complete && renew_is_all(order, wanted) ? NULL : overdue};
}

static void plan_restart(Order *order, Roll *roll, const MrNodeWanted *wanted, int64_t weight) {
        const bool is_for_config = restarts_for_config(order, wanted);
        const Absence absence = absence_of(order, wanted, is_for_config);
        const Delay window = absence.delay,
                    turn = window.waits ? window : turn_of(order, roll, wanted, weight);
        const Wait *waits = turn.waits || absence.renews
                                    ? turn.waits
                                    : order_object_wait(order, wanted->pending);

        if (absence.renews) {
                renew_add_changes(order, wanted, waits);
        } else if (order_restart_reason(order, wanted)) {
                add_ways(order, wanted->node, turn.waits);
                add_changes(order, wanted->node, turn.waits, waits, true);
        }
        plan_add(order->plan, (Step){
                                      .verb = MR_VERB_RESTART,
                                      .ns = wanted->ns,
                                      .node = wanted->node,
                                      .role = wanted->role,
                                      .subject = wanted->node,
                                      .reason = absence.renews ?: roll_reason(order, wanted),
                                      .follows_spec = is_for_config && !absence.renews,
                                      .wait = waits,
                                      .delay_sec = turn.sec,
                                      .outcome = OUTCOME_ROLL,
                                      .is_gated = true,
                              });
        /* A node that is held, paused or outside its window does not block the roll. Neither does a
         * waiting node that is first only because its certificate expired, or because it is
         * impaired. */
        if (!roll->first && !window.waits && !gates_hold(order->input, wanted->node) &&
            !(turn.waits && gates_has_reason(order->input, wanted->node, MR_HEALTH_IMPAIRED)) &&
            !(waits && gates_has_expired(order->input, wanted->node)))
                *roll = (Roll){wanted->node, weight, turn.sec};
        /* A node whose turn it is may lose its ways already, so it counts even if it is pending. */
        if (!turn.waits)
                mr_strings_add(plan_arena(order->plan), &roll->batch, wanted->node);
}

static void plan_roll(Order *order) {
        size_t n = mr_manifests_nodes(order->input->wanted);
        _cleanup_free_ int64_t *weights = mr_new(int64_t, n);
        Roll roll = {.first = order->leaving};

        for (size_t i = 0; i < n; i++)
                weights[i] = weigh(order, mr_manifests_node_at(order->input->wanted, i));
        for (size_t next; (next = next_of_roll(weights, n)) < n; weights[next] = NOT_IN_ROLL)
                plan_restart(order, &roll, mr_manifests_node_at(order->input->wanted, next),
                             weights[next]);
}

static bool is_left_alone(const Order *order, const MrNodeWanted *wanted) {
        return is_leaving(order, wanted) || gates_unseen(order->input, wanted->node);
}

static void plan_nodes(Order *order) {
        size_t n = mr_manifests_nodes(order->input->wanted);

        for (size_t i = 0; i < n; i++) {
                const MrNodeWanted *wanted = mr_manifests_node_at(order->input->wanted, i);
                bool is_running = gates_is_up(gates_state(order->input, wanted->node));
                if (!is_left_alone(order, wanted) &&
                    (!is_running || !order_restart_reason(order, wanted)))
                        add_changes(order, wanted->node, NULL,
                                    gates_empty_start(order->input, order->plan, wanted), false);
                else if (!is_left_alone(order, wanted))
                        add_changes_ahead(order, wanted->node);
                if (wanted->restart_sec > 0)
                        plan_set_recheck(order->plan, wanted->restart_sec);
        }
        /* Starts come after all writes, so that the service manager reloads once. */
        for (size_t i = 0; i < n; i++) {
                const MrNodeWanted *wanted = mr_manifests_node_at(order->input->wanted, i);
                if (!is_left_alone(order, wanted) &&
                    !gates_is_up(gates_state(order->input, wanted->node)))
                        order_add_start(order, wanted);
        }
        for (size_t i = 0; order->input->health && i < order->input->health->n; i++)
                order_start_retained(order, order->input->health->items[i].node);
        const size_t roll_at = plan_size(order->plan);
        plan_roll(order);
        const size_t roll_end = plan_size(order->plan);
        incomplete_mend_files(order);
        /* A disruption budget refuses the first restart until the other nodes are ready. */
        for (size_t i = roll_end; i < plan_size(order->plan); i++)
                plan_move(order->plan, i, roll_at);
}

/* --- shared objects */

const char *order_runs_as_before(Order *order) {
        for (size_t i = 0; i < mr_manifests_nodes(order->input->wanted); i++) {
                const MrNodeWanted *wanted = mr_manifests_node_at(order->input->wanted, i);
                if (mr_foreign_fact(order->input->facts, wanted->node).state == MR_FOREIGN_RUNS ||
                    (gates_is_up(gates_state(order->input, wanted->node)) &&
                     order_restart_reason(order, wanted)))
                        return wanted->node;
        }
        return NULL;
}

/* Keeps the parts of a shared object that some node still needs. Returns false if there are none.
 */
static bool add_joined(Order *order, const Change *change) {
        const MrPlatformOps *platform = order->input->platform;
        bool may_be = change->verb == MR_VERB_UPDATE && !change->node && platform && platform->join;
        Laggard who = may_be ? order_laggard(order, change->found) : (Laggard){};
        MrTree *body = who.node ? platform->join(change->wanted, change->found) : NULL;
        Change both = *change;

        if (!body)
                return false;
        if (mr_tree_equal(body, change->found->body)) {
                const Wait *waits = gates_after(order->plan, who.node, who.does);
                mr_tree_free(body);
                order_make_room(order, change, waits, false);
                order_add_change(order, change, waits, false);
                return true;
        }
        order_make_room(order, change, NULL, false);
        both.wanted = plan_manifest(order->plan, change->wanted, body);
        order_add_change(order, &both, NULL, false);
        return true;
}

static void plan_shared(Order *order) {
        for (size_t i = 0; i < diff_size(order->diff); i++) {
                const Change *change = diff_at(order->diff, i);
                if (order_is_new_way(change)) {
                        order_add_way(order, change, NULL, false);
                } else if (!add_joined(order, change) && change->verb != MR_VERB_REMOVE &&
                           !change->node) {
                        order_make_room(order, change, NULL, false);
                        order_add_change(order, change, NULL, false);
                }
        }
}

/* Reports a missing dependency even if no step waits for it. */
static void plan_lack(Order *order) {
        const Wait *lacks = what_all_lacks(order);

        for (size_t i = 0; i < plan_size(order->plan); i++)
                if (step_wait(plan_at(order->plan, i), WAIT_LACK))
                        return;
        plan_add(order->plan,
                 (Step){
                         .verb = order->input->is_deleted ? MR_VERB_REMOVE : MR_VERB_CREATE,
                         .subject = order->input->is_deleted ? "what is left"
                                                             : "what is still missing",
                         .reason = "it depends on something else",
                         .wait = lacks,
                 });
}

static void plan_all(Order *order) {
        const PlanInput *input = order->input;

        if (!input->is_deleted) {
                plan_shared(order);
                drain_mark_steps(input, order->plan);
                order_add_repairs(order);
                order_leaves(order);
                plan_nodes(order);
                resize_take_turns(order);
                room_hold_templates(order);
                empty_hold_starts(order);
        }
        if (what_all_lacks(order))
                plan_lack(order);
        order_removals(order);
        naming_hold_steps(order);
        if (!input->is_deleted)
                renew_add_reloads(order);
        order_name_way_out(order);
        gates_spare_foreign(input, order->plan);
        gates_keep_held(input, order->plan);
        if (!input->is_deleted)
                order_add_boots(order);
}

/* Changes wait for the start, because most checks need a running system. But the claims must be
 * right for a deletion, and a new daemon may need the copies of the secrets. A guard against
 * drains must not miss the stopped nodes. */
static void plan_stopped(Order *order) {
        outage_add_stops(order->input, order->plan);
        for (size_t i = 0; i < diff_size(order->diff); i++) {
                const Change *change = diff_at(order->diff, i);
                if (change->pending || (change->node && gates_unseen(order->input, change->node)))
                        continue;
                if ((goes_ahead(order, change) &&
                     (!change->found || change->wanted->keep != change->found->keep)) ||
                    (change->verb != MR_VERB_REMOVE &&
                     drains_wait_at(order->input->wanted, change->wanted)) ||
                    left_is_record(order->input->parts, change->wanted) ||
                    (change->verb == MR_VERB_CREATE &&
                     mr_streq(change->wanted->kind, MR_SECRET_COPY)))
                        order_add_change(order, change, NULL, false);
        }
}

int plan_make(const PlanInput *input, Plan **ret, MrError *err) {
        _cleanup_(plan_freep) Plan *plan = plan_new();
        _cleanup_(diff_freep) Diff *diff = NULL;

        int r = diff_make(plan_arena(plan), input, &diff, err);
        if (r < 0)
                return r;
        Order order = {.input = input, .plan = plan, .diff = diff};
        plan_know_asked(plan, input->asked);
        if (mr_effects(input->parts).keeps_nodes_down)
                plan_stopped(&order);
        else
                plan_all(&order);
        outdated_hold(input, plan);
        if (input->unsaved)
                plan_hold(plan, plan_wait(plan, (Wait){WAIT_SAVE, "UnsavedRequest",
                                                       .message = input->unsaved}));
        gates_keep_paused(input, plan);
        *ret = TAKE(plan);
        return 0;
}
