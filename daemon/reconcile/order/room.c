#include "room.h"

#include "gates.h"
#include "incomplete.h"
#include "internal/clocks.h"
#include "internal/observed.h"
#include "model/limits.h"
#include "sdk/adoption.h"
#include "str.h"

/* A limit without a request is also the request. */
static Limits requests_of(Limits limits) {
        return (Limits){.cpu_request = limits.cpu_request ?: limits.cpu_limit,
                        .memory_request = limits.memory_request ?: limits.memory_limit};
}

static Limits requests_in(const MrTree *map) {
        return requests_of(limits_read(map));
}

/* The requests of `asked` that are above those of `has`. The others are 0. */
static Limits above(Limits asked, Limits has) {
        return (Limits){.cpu_request = asked.cpu_request > has.cpu_request ? asked.cpu_request : 0,
                        .memory_request = asked.memory_request > has.memory_request
                                                  ? asked.memory_request
                                                  : 0};
}

static bool is_any(Limits requests) {
        return !limits_equal(requests, (Limits){});
}

/* Whether the requests are above those that the node has in its template and from its machine. */
static bool exceeds(Limits asked, const MrObservedNode *node) {
        return is_any(
                above(above(asked, requests_in(node->next_limits)), requests_in(node->granted)));
}

/* The requests of the template that the node has yet to get from a machine. */
static Limits awaited_by(const MrObservedNode *node) {
        if (node->fact.state == MR_NODE_STOPPED)
                return (Limits){};
        return above(requests_in(node->next_limits),
                     node->granted ? requests_in(node->limits) : (Limits){});
}

/* --- the steps of a node */

static bool is_template(const Change *change) {
        return change->verb == MR_VERB_UPDATE && mr_streq(change->wanted->name, change->node) &&
               (change->is_limit || change->wanted->restarts);
}

static const Change *template_change(const Order *order, const char *node) {
        for (size_t i = 0; i < diff_size(order->diff); i++)
                if (mr_streq(diff_at(order->diff, i)->node, node) &&
                    is_template(diff_at(order->diff, i)))
                        return diff_at(order->diff, i);
        return NULL;
}

static Step *step_of(const Order *order, const char *node, MrVerb verb, const MrManifest *object) {
        for (size_t i = 0; i < plan_size(order->plan); i++) {
                Step *step = plan_step(order->plan, i);
                if (step->verb == verb && step->manifest == object && mr_streq(step->node, node))
                        return step;
        }
        return NULL;
}

static void hold(Order *order, const Step *step, const Wait *wait) {
        if (step)
                plan_hold_step(order->plan, (size_t) (step - plan_at(order->plan, 0)), wait);
}

/* The files go with the template: a larger heap needs the larger limit. An expired certificate
 * cannot wait, so that node restarts with what it has. */
static void hold_node(Order *order, const char *node, const Wait *wait) {
        for (size_t i = 0; i < plan_size(order->plan); i++) {
                const Step *step = plan_at(order->plan, i);
                if (!mr_streq(step->node, node))
                        continue;
                if (step->verb == MR_VERB_RESTART
                            ? !gates_has_expired(order->input, node)
                            : step->verb == MR_VERB_UPDATE && incomplete_needs_rest(step->manifest))
                        plan_hold_step(order->plan, i, wait);
        }
}

/* --- whose turn it is */

/* Another node that waits for more room than this node has, or NULL. */
static const MrObservedNode *who_awaits_room(const PlanInput *input, const MrObservedNode *node) {
        for (size_t i = 0; i < mr_manifests_nodes(input->wanted); i++) {
                const MrObservedNode *other = mr_observed_node(
                        input->facts, mr_manifests_node_at(input->wanted, i)->node);
                if (other != node && exceeds(awaited_by(other), node))
                        return other;
        }
        return NULL;
}

/* A node that no machine takes with the template of the spec, or NULL. */
static const char *who_is_unplaced(const Order *order) {
        for (size_t i = 0; i < mr_manifests_nodes(order->input->wanted); i++) {
                const char *node = mr_manifests_node_at(order->input->wanted, i)->node;
                if (mr_observed_node(order->input->facts, node)->is_unplaced &&
                    !template_change(order, node))
                        return node;
        }
        return NULL;
}

/* A node that is down may need the edit to start, or may be about to return without it. */
static bool may_need_edit(Order *order, const MrObservedNode *node) {
        const MrNodeFact *fact = &node->fact;
        const int64_t left = STARTING_PATIENCE_SEC - mr_facts_age(order->input->facts, fact->since);

        if (node->lacks_memory || fact->state == MR_NODE_STOPPED)
                return true;
        if (fact->state != MR_NODE_FAILED)
                return !fact->object && fact->message;
        if (left > 0)
                plan_set_recheck(order->plan, left);
        return left <= 0;
}

/* A quota or a policy may refuse a higher limit, and the resize of the process shows that. */
static bool has_untried_limit(const Order *order, const MrObservedNode *node, Limits wanted) {
        bool is_resized = false;

        for (size_t i = 0; i < diff_size(order->diff); i++) {
                const Change *change = diff_at(order->diff, i);
                is_resized |= mr_streq(change->node, node->fact.node) && change->is_limit &&
                              !is_template(change);
        }
        return (is_resized || node->has_fixed_limits) &&
               limits_rise(limits_read(node->next_limits), wanted);
}

/* The process goes on, or returns as it was. Then its machine is asked. */
static void await_grant(Order *order, const MrObservedNode *node, Step *step) {
        const MrNodeFact *fact = &node->fact;
        const Wait *wait =
                plan_waitf(order->plan, (Wait){WAIT_STEP, WAIT_TURN, fact->node},
                           "%s must first get the new CPU and memory from its machine, "
                           "or restart in its turn%s%s",
                           fact->node, fact->unresized ? ": " : "", fact->unresized ?: "");

        step->is_gated = true;
        step->is_repair = false;
        step->outcome = OUTCOME_LIMIT;
        if (fact->object && gates_is_up(fact->state))
                hold(order, step, wait);
        else
                hold_node(order, fact->node, wait);
}

/* A stopped node starts with what it has as soon as the first is known to find no room. */
static void await_other(Order *order, const char *node, const MrObservedNode *other) {
        const char *name = other->fact.node;
        const Wait *wait = plan_waitf(order->plan, (Wait){WAIT_HEALTH, "NodeNotReady", name},
                                      "%s must first find a machine with room; if none has any, "
                                      "put the former resources back",
                                      name);

        hold_node(order, node, wait);
        if (gates_state(order->input, node) == MR_NODE_STOPPED && !other->granted &&
            !other->is_unplaced && !other->fact.message)
                hold(order, step_of(order, node, MR_VERB_START, NULL), wait);
}

/* An affinity, for example, may fit no machine either. */
static void spare_returning(Order *order, const MrObservedNode *node) {
        const MrNodeFact *fact = &node->fact;
        const char *first = (fact->object && gates_is_up(fact->state)) || node->is_unplaced
                                    ? NULL
                                    : who_is_unplaced(order);

        if (first && !may_need_edit(order, node))
                hold_node(order, fact->node, gates_behind(order->plan, first));
}

/* `first` has its turn in this plan, and may be NULL. Returns whether this node has its turn. */
static bool judge(Order *order, const MrWorkload *workload, Step *step,
                  const MrObservedNode *first) {
        const MrObservedNode *node = mr_observed_node(order->input->facts, workload->node);
        const Step *restart = step_of(order, workload->node, MR_VERB_RESTART, NULL);
        const Limits wanted = limits_of_workload(workload);
        const bool asks_more = exceeds(requests_of(wanted), node),
                   has_turn = (restart && !restart->waits) || may_need_edit(order, node);

        if (!has_turn && (asks_more || has_untried_limit(order, node, wanted)))
                await_grant(order, node, step);
        else if (!asks_more)
                spare_returning(order, node);
        else if ((first = first ?: who_awaits_room(order->input, node)))
                await_other(order, workload->node, first);
        else
                return true;
        return false;
}

void room_hold_templates(Order *order) {
        const PlanInput *input = order->input;
        const MrObservedNode *first = NULL;

        for (size_t i = 0; input->parts && i < mr_manifests_nodes(input->wanted); i++) {
                const char *name = mr_manifests_node_at(input->wanted, i)->node;
                const MrObservedNode *node = mr_observed_node(input->facts, name);
                const Change *change = node->next_limits ? template_change(order, name) : NULL;
                Step *step = change ? step_of(order, name, MR_VERB_UPDATE, change->wanted) : NULL;
                if (step && !step->waits && !gates_hold(input, name) &&
                    !mr_node_is_foreign(input->facts, name) &&
                    judge(order, &mr_parts_find_workload(input->parts, name)->workload, step,
                          first))
                        first = node;
        }
}
