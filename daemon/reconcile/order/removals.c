/* Orders removals. An object is removed only when nothing needs it. */

#include "claim-fact.h"
#include "claim.h"
#include "empty.h"
#include "gates.h"
#include "incomplete.h"
#include "order.h"
#include "str.h"

/* The position of a node in a cold start. Shared objects come first. A node that left the spec
 * keeps its last position. */
static int start_order(const Order *order, const char *node) {
        const MrNodeFact *fact = node ? mr_facts_node(order->input->facts, node) : NULL;

        const MrNodeWanted *wanted = mr_manifests_find_node(order->input->wanted, node);

        if (wanted)
                return wanted->order;
        return !node ? -1 : fact ? fact->order : 0;
}

/* Why a node that left the spec must stay, or NULL. Without a verdict from its operand it stays,
 * because it may hold the only copy of some data. */
static const Wait *leftover_waits(const Order *order, const char *node) {
        const MrNodeHealth *health = gates_health(order->input, node);
        const Wait *hold = gates_held(order->input, order->plan, node);

        if (hold)
                return hold;
        if (health)
                return gate_wait(order->input, order->plan, HELD_REMOVAL, node)
                               ?: empty_removal_waits(order, node);
        return plan_waitf(
                order->plan, (Wait){WAIT_HEALTH, "Unsafe"},
                "the data of %s must be moved to other nodes first; set the replicas back", node);
}

/* During a deletion, returns a later node that is stopping or about to stop, or NULL. It may need
 * the earlier nodes to shut down cleanly. */
static const char *who_ends_first(const Order *order, int place) {
        const MrNodeFact *fact;

        for (size_t i = 0;
             order->input->is_deleted && (fact = mr_facts_node_at(order->input->facts, i)); i++)
                if (fact->state == MR_NODE_STOPPING && start_order(order, fact->node) > place &&
                    (!fact->owner || mr_streq(fact->owner, order->input->owner)))
                        return fact->node;
        for (size_t i = 0; order->input->is_deleted && i < diff_size(order->diff); i++) {
                const Change *change = diff_at(order->diff, i);
                if (change->verb == MR_VERB_REMOVE && change->found->lingers &&
                    start_order(order, change->node) > place)
                        return change->node;
        }
        return NULL;
}

/* Whether a remaining node still uses the object. Until its restart a node may read any of its old
 * files again. A claim reports its own use. */
static bool is_needed(Order *order, const Change *change) {
        const MrNodeWanted *wanted = mr_manifests_find_node(order->input->wanted, change->node);

        if (order->input->is_deleted || !wanted)
                return false;
        return change->found->is_in_use ||
               (!mr_claim_fact(order->input->facts, change->found->name).is_seen &&
                (incomplete_waits(order, wanted) ||
                 (gates_is_up(gates_state(order->input, wanted->node)) &&
                  order_restart_reason(order, wanted))));
}

/* For a shared route, returns the first node that still needs it. Returns none if a new
 * route needs its name or port, because the roll would wait for that. */
static Laggard who_needs(Order *order, const Change *change) {
        if (change->node || !change->found->is_way || order->input->is_deleted ||
            order_is_had(order, change->found))
                return (Laggard){};
        return order_laggard(order, change->found);
}

void order_add_removal(Order *order, const Change *change, const Wait *waits, bool is_gated) {
        plan_add(order->plan, (Step){
                                      .verb = MR_VERB_REMOVE,
                                      .manifest = change->found,
                                      .ns = change->found->ns,
                                      .node = change->node,
                                      .subject = change->subject,
                                      .reason = change->reason,
                                      .follows_spec = true,
                                      .wait = waits,
                                      .is_gated = is_gated,
                              });
}

/* A node that waited for its certificate may have got only files and an empty claim. The claim
 * has its own rules. One that no node uses may not show whether it is empty, so the record counts.
 */
static bool is_file_of_no_node(const Order *order, const Change *change) {
        const char *node = change->node;
        const MrManifest *found;

        if (mr_facts_node(order->input->facts, node) || gates_health(order->input, node) ||
            mr_claim_fact(order->input->facts, change->found->name).is_seen)
                return false;
        for (size_t i = 0; (found = mr_manifests_at(order->input->found, i)); i++) {
                if (!mr_streq(found->node, node))
                        continue;
                MrClaimFact claim = mr_claim_fact(order->input->facts, found->name);
                const MrVolume volume = {.claim = found->name,
                                         .cluster_id = claim.identity.cluster_id};
                if (claim.is_seen
                            ? mr_claim_may_have_data(claim) &&
                                      mr_claim_is_known(order->input->facts, found->ns, &volume)
                            : found->keep)
                        return false;
        }
        return true;
}

static void plan_removal(Order *order, const Change *change, const char *first) {
        const char *name = change->found->name;
        const bool is_claim = mr_claim_fact(order->input->facts, name).is_seen,
                   is_judged = is_claim && mr_is_granted(order->input->parts, MR_GATE_CLAIM, name);
        /* A claim outlasts its node, of which the operand then says nothing. */
        bool is_leftover =
                !order->input->is_deleted && change->node &&
                !mr_manifests_find_node(order->input->wanted, change->node) &&
                !is_file_of_no_node(order, change) &&
                (!is_judged || gates_state(order->input, change->node) != MR_NODE_ABSENT);
        const Wait *waits = is_leftover ? leftover_waits(order, change->node) : NULL;
        Laggard who = who_needs(order, change);

        if (!waits && is_needed(order, change))
                waits = plan_waitf(order->plan, (Wait){WAIT_STEP, "InUse", change->node},
                                   "%s uses it until it restarts", change->node);
        if (!waits && is_claim)
                waits = gate_wait(order->input, order->plan, HELD_CLAIM, name);
        if (!waits && who.node)
                waits = gates_after(order->plan, who.node, who.does);
        if (!waits && first)
                waits = gates_after(order->plan, first, "ends");
        order_add_removal(order, change, waits, is_leftover || is_judged);
}

/* A stopping process still uses its files and claims. Only a platform with an object for it keeps
 * those by itself. The removal of what lingers goes ahead, because it may shorten the stop. */
static void hold_until_stopped(Order *order) {
        for (size_t i = 0; i < plan_size(order->plan); i++) {
                const Step *step = plan_at(order->plan, i);
                const MrNodeFact *fact = mr_facts_node(order->input->facts, step->node);
                if (step->verb == MR_VERB_REMOVE && !step->waits && fact &&
                    fact->state == MR_NODE_STOPPING && !fact->object && !step->manifest->lingers)
                        plan_hold_step(order->plan, i,
                                       gates_after(order->plan, step->node, "ends"));
        }
}

/* Removes in the reverse order of creation, because a stopping node may need earlier nodes. */
void order_removals(Order *order) {
        int last = -1;

        for (size_t i = 0; i < diff_size(order->diff); i++) {
                const Change *change = diff_at(order->diff, i);
                int place = start_order(order, change->node);
                if (change->verb == MR_VERB_REMOVE && place > last)
                        last = place;
        }
        for (int place = last; place >= -1; place--) {
                const char *first = who_ends_first(order, place);
                for (size_t i = diff_size(order->diff); i-- > 0;) {
                        const Change *change = diff_at(order->diff, i);
                        if (change->verb == MR_VERB_REMOVE &&
                            start_order(order, change->node) == place &&
                            !order_is_replaced(order, change))
                                plan_removal(order, change, first);
                }
        }
        hold_until_stopped(order);
}
