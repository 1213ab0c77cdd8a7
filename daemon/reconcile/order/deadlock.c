/* A restart may wait for nodes that cannot recover without it. Where it would interrupt clients,
 * the choice is the user's, so its wait names the way out. */

#include "gates.h"
#include "internal/observed.h"
#include "naming.h"
#include "reconcile/readiness.h"
#include "reconcile/report/advice.h"
#include "resize.h"
#include "sdk/restart.h"
#include "str.h"

/* A node that could not start again must not be stopped by hand either. */
static const char *how_to_force(Order *order, const char *ns, const char *node) {
        const MrObservedNode *seen = mr_observed_node(order->input->facts, node);
        MrArena *arena = plan_arena(order->plan);

        return seen->cannot_start
                       ? mr_arena_strf(arena, "first let it start again: %s", seen->cannot_start)
                       : advice_to_force(arena, order->input->platform, ns, &seen->fact);
}

/* `step` is the next restart, and `wanted` may be the cause of its wait. */
static const char *way_out(Order *order, const Step *step, const MrNodeWanted *wanted) {
        const PlanInput *input = order->input;
        const Wait *unready = step_wait(step, "NodeNotReady");
        MrArena *arena = plan_arena(order->plan);

        if (naming_needs_roll(input, wanted->node) &&
            (!unready || mr_streq(unready->subject, wanted->node)))
                return mr_arena_strf(arena, "%s cannot serve before this restart; %s", wanted->node,
                                     how_to_force(order, step->ns, step->node));
        if (gates_has_reason(input, wanted->node, MR_HEALTH_UNFOLLOWED) &&
            order_restart_reason(order, wanted) && !naming_lacks_any(input, wanted->node))
                return mr_arena_strf(arena, "if no node can catch up with %s, %s", wanted->node,
                                     how_to_force(order, step->ns, wanted->node));
        if (mr_streq(wanted->node, step->node) && resize_ends_starving(input, step->node) &&
            !gate_is_open(input, HELD_READINESS, step->node) &&
            !gate_is_open(input, HELD_STOP, step->node))
                return mr_arena_strf(arena, "if its CPU limit keeps %s from serving, %s",
                                     step->node, how_to_force(order, step->ns, step->node));
        return NULL;
}

void order_name_way_out(Order *order) {
        const MrManifests *all = order->input->wanted;

        for (size_t i = 0; i < plan_size(order->plan); i++) {
                const Step *step = plan_at(order->plan, i);
                if (step->verb != MR_VERB_RESTART || !step->waits ||
                    step->waits_for->wait->kind != WAIT_HEALTH ||
                    gates_state(order->input, step->node) != MR_NODE_RUNNING)
                        continue;
                for (size_t k = 0; k < mr_manifests_nodes(all); k++) {
                        const char *advice = way_out(order, step, mr_manifests_node_at(all, k));
                        if (advice)
                                return plan_hold_step(
                                        order->plan, i,
                                        plan_wait(order->plan, (Wait){WAIT_HEALTH, WAIT_DEADLOCK,
                                                                      .message = advice}));
                }
        }
}
