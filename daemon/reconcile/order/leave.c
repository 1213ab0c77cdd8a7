/* Orders the steps that take a node down on purpose, one node at a time:
 *
 * - A discard stops the node and removes its claims, once no data is lost by that; see empty.h.
 * - A move is a discard that also removes the node's other objects. The node is then new.
 * - A rest only stops the node.
 *
 * A node cannot stop on a disk that does not answer. So a move or a drain kills it. */

#include "aside.h"
#include "claim.h"
#include "empty.h"
#include "environment.h"
#include "gates.h"
#include "incomplete.h"
#include "internal/observed.h"
#include "naming.h"
#include "records.h"
#include "str.h"

const char *order_discard_reason(const Order *order, const char *node) {
        return order->input->discards ? mr_pairs_get(order->input->discards, node) : NULL;
}

/* A host knows the node of a claim only from its unit, which may not exist yet. Such a claim is
 * left alone if it does not show whether it holds data. */
static bool is_of_node(const Order *order, const MrManifest *found, const char *node) {
        if (found->node)
                return mr_streq(found->node, node);
        const MrManifest *wanted =
                mr_manifests_find(order->input->wanted, found->kind, found->ns, found->name);
        return wanted && mr_streq(wanted->node, node) &&
               mr_truth_is_known(mr_claim_fact(order->input->facts, found->name).held_data);
}

/* Whether this is a claim of the node with data. A claim that was just recreated has none. */
static bool holds_data(const Order *order, const MrManifest *found, const char *node) {
        MrClaimFact claim = mr_claim_fact(order->input->facts, found->name);

        return claim.held_data.yes && is_of_node(order, found, node);
}

const MrManifest *order_object_of(const Order *order, const char *node) {
        const MrManifest *found;

        for (size_t i = 0; node && (found = mr_manifests_at(order->input->found, i)); i++)
                if (mr_streq(found->node, node))
                        return found;
        return NULL;
}

bool order_has_data(const Order *order, const char *node) {
        for (size_t i = 0; i < mr_manifests_size(order->input->found); i++)
                if (holds_data(order, mr_manifests_at(order->input->found, i), node))
                        return true;
        return false;
}

bool order_begins_anew(const Order *order, const char *node) {
        if (!order_discard_reason(order, node))
                return false;
        for (size_t i = 0; i < mr_manifests_size(order->input->found); i++) {
                const MrManifest *found = mr_manifests_at(order->input->found, i);
                if (holds_data(order, found, node) &&
                    !mr_claim_fact(order->input->facts, found->name).lost_data.yes)
                        return false;
        }
        return true;
}

/* A node that never ran has no data and has cast no vote, so its next start needs no gate. */
static bool has_run(const Order *order, const char *node) {
        const PlanInput *input = order->input;

        for (size_t i = 0; i < mr_manifests_size(input->wanted); i++) {
                const MrManifest *wanted = mr_manifests_at(input->wanted, i);
                if (!mr_streq(wanted->node, node))
                        continue;
                if (mr_claim_held_data(
                            mr_record_get(input->facts, MR_RECORD_CLAIM, wanted->ns, wanted->name),
                            NULL))
                        return true;
        }
        return gates_is_up(gates_state(input, node)) || order_has_data(order, node);
}

static void add_stop(Order *order, const MrNodeWanted *wanted, Step step) {
        if (!gates_is_up(gates_state(order->input, wanted->node)))
                return;
        step.verb = MR_VERB_STOP;
        step.subject = wanted->node;
        step.role = wanted->role;
        plan_add(order->plan, step);
}

/* A node whose disk is missing leaves without a check, and may still need that disk. */
static const MrManifest *to_remove(Order *order, const MrNodeWanted *wanted,
                                   const MrManifest *found, bool is_claim) {
        if (!wanted->leaves || found->is_file ||
            !(is_claim || gate_is_open(order->input, HELD_DISCARD, wanted->node)))
                return found;
        MrTree *body = mr_body_unpack(found->body);
        mr_tree_set_bool(body, MR_REMOVAL_ABANDON, true);
        return plan_manifest(order->plan, found, body);
}

static void add_removals(Order *order, const MrNodeWanted *wanted, Step step, bool of_claims) {
        step.verb = MR_VERB_REMOVE;
        for (size_t i = mr_manifests_size(order->input->found); i-- > 0;) {
                const MrManifest *found = mr_manifests_at(order->input->found, i);
                bool is_claim = mr_claim_fact(order->input->facts, found->name).is_seen;
                bool goes = wanted->leaves ? is_of_node(order, found, wanted->node) &&
                                                     mr_streq(found->machine, wanted->machine)
                                           : holds_data(order, found, wanted->node);
                if (!goes || is_claim != of_claims)
                        continue;
                step.manifest = to_remove(order, wanted, found, is_claim);
                step.subject =
                        is_claim ? mr_arena_strf(plan_arena(order->plan), "volume %s", found->name)
                                 : diff_subject(plan_arena(order->plan), found);
                plan_add(order->plan, step);
        }
}

/* Maintenance does not give a disk up. */
static bool is_killed(const Order *order, const MrNodeWanted *wanted) {
        const MrTree *machines = mr_environment(order->input->facts)->machines;

        return gates_silent_disk(order->input, wanted->node) &&
               (wanted->leaves ||
                (wanted->rests &&
                 !mr_machine_read(mr_tree_get(machines, wanted->machine ?: "")).is_in_maintenance));
}

/* A node whose stop hangs has had its turn. */
static const Wait *turn_waits(Order *order, const MrNodeWanted *wanted) {
        return is_killed(order, wanted) &&
                               gates_state(order->input, wanted->node) != MR_NODE_RUNNING
                       ? gates_held(order->input, order->plan, wanted->node)
                       : gates_turn(order->input, order->plan, wanted);
}

/* The other nodes must know the address of the last node that moved, before the next one does. */
static const Wait *move_waits(Order *order, const MrNodeWanted *wanted) {
        const PlanInput *input = order->input;
        bool is_up = gates_is_up(gates_state(input, wanted->node));
        const char *first = is_up && !is_killed(order, wanted) ? order_runs_as_before(order) : NULL;

        if (first)
                return gates_after(order->plan, first, "restarts");
        if (order_has_data(order, wanted->node))
                return gates_discard(input, order->plan, wanted->node);
        return is_up ? turn_waits(order, wanted) : NULL;
}

/* A running node stays if its machine could not start it again. With a fingerprint and no object of
 * its own, that is all that it can be pending for. Any other cause may be a disk, which a discard
 * replaces. */
static const Wait *machine_waits(Order *order, const MrNodeWanted *wanted) {
        const MrNodeFact *fact = mr_facts_node(order->input->facts, wanted->node);

        if (!fact || fact->state != MR_NODE_RUNNING || fact->object || !wanted->fingerprint)
                return NULL;
        return plan_wait(order->plan,
                         (Wait){WAIT_DEPENDENCY, "Pending", wanted->pending, wanted->pending});
}

/* A node that rests must start again later. An unready one may need the maintenance first. */
static const Wait *return_waits(Order *order, const char *node) {
        const char *fault = mr_observed_node(order->input->facts, node)->cannot_start;

        if (!fault || !gates_health(order->input, node) ||
            !gate_is_open(order->input, HELD_READINESS, node))
                return NULL;
        return plan_waitf(order->plan, (Wait){WAIT_DEPENDENCY, "Pending"},
                          "it could not start again: %s", fault);
}

static const Wait *waits_of(Order *order, const MrNodeWanted *wanted, bool discards) {
        if (order->leaving)
                return gates_behind(order->plan, order->leaving);
        const Wait *lack = incomplete_input(order, wanted);
        if (lack && gates_is_up(gates_state(order->input, wanted->node)))
                return lack;
        const Wait *name = wanted->leaves || discards ? naming_leave_waits(order, wanted) : NULL;
        if (name)
                return name;
        if (wanted->leaves)
                return move_waits(order, wanted);
        if (!discards)
                return turn_waits(order, wanted) ?: return_waits(order, wanted->node);
        /* Its new storage would be on the same disk. */
        return order_object_wait(order, gates_silent_disk(order->input, wanted->node))
                       ?: gates_discard(order->input, order->plan, wanted->node)
                       ?: machine_waits(order, wanted);
}

static void plan_one(Order *order, const MrNodeWanted *wanted) {
        const char *asked = order_discard_reason(order, wanted->node);
        bool discards = asked && order_has_data(order, wanted->node),
             rests = wanted->rests && gates_is_up(gates_state(order->input, wanted->node));
        size_t before = plan_size(order->plan);

        if (!wanted->leaves && !discards && !rests)
                return;
        Step step = {
                .ns = wanted->ns,
                .node = wanted->node,
                .reason = wanted->leaves ? wanted->leaves
                          : discards     ? mr_arena_strf(plan_arena(order->plan),
                                                         "its data is discarded: %s", asked)
                                         : wanted->rests,
                .wait = waits_of(order, wanted, discards),
                .is_gated = true,
                .is_kill = is_killed(order, wanted),
                .is_move = wanted->leaves && has_run(order, wanted->node),
        };
        if ((wanted->leaves || discards) && order_has_data(order, wanted->node))
                step.wait = empty_add_stop(order, wanted, step);
        else
                add_stop(order, wanted, step);
        /* Claims go first: a replaced host's claim without a unit is no longer observed. */
        if (wanted->leaves || discards)
                add_removals(order, wanted, step, true);
        if (wanted->leaves)
                add_removals(order, wanted, step, false);
        if (!step.wait && plan_size(order->plan) > before)
                order->leaving = wanted->node;
}

/* A node that waits does not block the others. One on a silent disk comes first, because its
 * clients hang meanwhile. Nodes rest in the reverse order of a cold start. */
void order_leaves(Order *order) {
        const MrManifests *all = order->input->wanted;

        for (size_t i = 0; i < mr_manifests_nodes(all); i++)
                if (is_killed(order, mr_manifests_node_at(all, i)))
                        plan_one(order, mr_manifests_node_at(all, i));
        for (size_t i = 0; i < mr_manifests_nodes(all); i++)
                if (!mr_manifests_node_at(all, i)->rests &&
                    !is_killed(order, mr_manifests_node_at(all, i)))
                        plan_one(order, mr_manifests_node_at(all, i));
        for (size_t i = 0; i < mr_manifests_nodes(all); i++)
                empty_add_renewal(order, mr_manifests_node_at(all, i));
        for (size_t i = mr_manifests_nodes(all); i-- > 0;)
                if (mr_manifests_node_at(all, i)->rests &&
                    !is_killed(order, mr_manifests_node_at(all, i)))
                        plan_one(order, mr_manifests_node_at(all, i));
        for (size_t i = 0; order->input->health && i < order->input->health->n; i++)
                empty_add_departure(order, &order->input->health->items[i]);
}
