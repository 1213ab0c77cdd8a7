#include "resize.h"

#include <inttypes.h>

#include "gates.h"
#include "internal/observed.h"
#include "model/limits.h"
#include "reconcile/report/words.h"
#include "sdk/stored.h"
#include "str.h"

/* Both are equal if either is unknown. */
typedef struct Resize {
        Limits from, to;
} Resize;

/* Where requests need room, a limit without a request is also the request. */
static Resize resize_of(const PlanInput *input, const char *node) {
        const MrObservedNode *fact = mr_observed_node(input->facts, node);
        const MrPart *part =
                fact->limits && input->parts ? mr_parts_find_workload(input->parts, node) : NULL;

        if (!part)
                return (Resize){};
        Resize resize = {limits_read(fact->limits), limits_of_workload(&part->workload)};
        if (fact->next_limits && resize.from.cpu_request)
                resize.to.cpu_request = resize.to.cpu_request ?: resize.to.cpu_limit;
        if (fact->next_limits && resize.from.memory_request)
                resize.to.memory_request = resize.to.memory_request ?: resize.to.memory_limit;
        return resize;
}

bool resize_lowers(const PlanInput *input, const char *node) {
        const Resize resize = resize_of(input, node);

        return limits_fall(resize.from, resize.to);
}

bool resize_raises(const PlanInput *input, const char *node) {
        const Resize resize = resize_of(input, node);

        return limits_rise(resize.from, resize.to);
}

bool resize_ends_starving(const PlanInput *input, const char *node) {
        const Resize resize = resize_of(input, node);

        return resize.from.cpu_limit < ONE_CORE &&
               limits_loosest(resize.from, resize.to).cpu_limit != resize.from.cpu_limit;
}

bool resize_is_unproven(const PlanInput *input, const char *node) {
        const MrTree *all = mr_facts_stored(input->facts, PROVEN_LIMITS_FACT),
                     *proven = mr_tree_get(all, node);
        const Limits limits = resize_of(input, node).from;

        return all && mr_observed_node(input->facts, node)->limits &&
               (!proven || limits_fall(limits_read(proven), limits));
}

bool resize_is_done(const PlanInput *input, const char *node) {
        const Resize resize = resize_of(input, node);

        return !limits_equal(resize.from, (Limits){}) && !limits_fall(resize.from, resize.to);
}

/* A new daemon or node has no proven limits, and most failures have other causes. So limits then
 * count only for a process that keeps ending, or that has less than a core. */
const char *resize_suspects(const MrFacts *facts, const char *node, MrArena *arena) {
        const MrTree *proven = mr_tree_get(mr_facts_stored(facts, PROVEN_LIMITS_FACT), node);
        const MrNodeFact *fact = mr_facts_node(facts, node);
        const Limits now = limits_read(mr_observed_node(facts, node)->limits),
                     enough = proven ? limits_read(proven) : (Limits){.cpu_limit = ONE_CORE},
                     loosest = limits_loosest(enough, now);
        _cleanup_buf_ MrBuf text = {};

        if (now.cpu_limit != loosest.cpu_limit)
                mr_buf_printf(&text, "%" PRIu64 "m of CPU", now.cpu_limit);
        if (now.memory_limit != loosest.memory_limit && (proven || fact->restarts > 0))
                mr_buf_printf(&text, "%s%" PRIu64 "Mi of memory", text.size > 0 ? " and " : "",
                              now.memory_limit >> 20);
        return text.size > 0 ? mr_arena_strf(arena,
                                             "%s may fail for its limit of %s; if so, raise that "
                                             "in resources.limits",
                                             node, mr_buf_text(&text))
                             : NULL;
}

/* --- the steps */

/* The limits of a unit are among its properties, and those of a pod at the top of its body. */
static MrTree *properties_of(const MrTree *body) {
        return mr_tree_get(body, "properties");
}

static Resize resize_in(const Change *change) {
        const MrTree *found = change->found->body, *wanted = change->wanted->body;

        return (Resize){limits_read(properties_of(found) ?: found),
                        limits_read(properties_of(wanted) ?: wanted)};
}

/* The place of the step that changes limits, or the size of the plan. */
static size_t place_of(const Order *order, const Change *change) {
        size_t i = change->is_limit && change->node ? 0 : plan_size(order->plan);

        while (i < plan_size(order->plan) && plan_at(order->plan, i)->manifest != change->wanted)
                i++;
        return i;
}

/* One write of a unit changes all its limits. So an earlier write takes the part that cannot hurt,
 * on top of `base`. Returns whether it has added that step at `at`. */
static bool split_unit(Order *order, const Change *change, const MrTree *base, size_t at) {
        const Resize resize = resize_in(change);
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_copy(base);
        Change part = *change;

        limits_write(limits_loosest(resize.from, resize.to), properties_of(body));
        if (mr_tree_equal(body, change->found->body))
                return false;
        const char *reason =
                words_of_change(plan_arena(order->plan), change->found->body, body, NULL);
        part.reason = reason ?: change->reason;
        part.is_memory = !reason;
        part.is_limit = !limits_equal(limits_read(properties_of(body)), resize.from);
        part.wanted = plan_manifest(order->plan, change->wanted, TAKE(body));
        order_add_change(order, &part, NULL, false);
        plan_move(order->plan, plan_size(order->plan) - 1, at);
        return true;
}

/* Whether the spec is back at what the process has, after a resize that its machine did not grant.
 */
static bool is_return(const PlanInput *input, const char *node) {
        const Resize resize = resize_of(input, node);

        return mr_observed_node(input->facts, node)->granted &&
               limits_equal(resize.from, resize.to);
}

/* Lets a higher limit or a return go ahead of the restart that the step at `at` is part of. Without
 * `restarts`, an object needs nothing else of that restart. Its step comes last, because a platform
 * may refuse it, and a batch ends at its first failure. */
static void raise_early(Order *order, const Change *change, size_t at) {
        const Resize resize = resize_in(change);

        if (change->pending ||
            !(resize_raises(order->input, change->node) || is_return(order->input, change->node)))
                return;
        if (properties_of(change->wanted->body))
                (void) split_unit(order, change, change->found->body, at);
        else if (!change->wanted->restarts && !limits_fall(resize.from, resize.to)) {
                /* A template that goes with the restart must be written before it. */
                if (limits_equal(resize.from, resize.to) && !plan_at(order->plan, at)->waits)
                        return;
                plan_remove(order->plan, at);
                order_add_change(order, change, NULL, false);
        }
}

/* Whether the step at `at` lowers limits without a restart, and nothing else delays it. */
static bool needs_turn(const Order *order, const Change *change, size_t at) {
        const Step *step = plan_at(order->plan, at);

        if (!step || step->is_gated || step->waits || !resize_lowers(order->input, change->node))
                return false;
        const Resize resize = resize_in(change);
        return change->wanted->restarts || limits_fall(resize.from, resize.to);
}

static int64_t weight_of(const PlanInput *input, const char *node) {
        const MrNodeWanted *wanted = mr_manifests_find_node(input->wanted, node);
        const MrNodeHealth *health = gates_health(input, node);

        return ((int64_t) wanted->order << 20) + (health ? health->order : 0);
}

static bool may_have_turn(const PlanInput *input, const char *node) {
        return gates_state(input, node) == MR_NODE_RUNNING && !gates_hold(input, node);
}

/* Nodes take turns in the order of a roll. */
static const char *next_node(const Order *order) {
        const char *next = NULL;

        for (size_t i = 0; i < diff_size(order->diff); i++) {
                const Change *change = diff_at(order->diff, i);
                if (needs_turn(order, change, place_of(order, change)) &&
                    may_have_turn(order->input, change->node) &&
                    (!next ||
                     weight_of(order->input, change->node) < weight_of(order->input, next)))
                        next = change->node;
        }
        return next;
}

typedef struct Turns {
        const char *next;
        const Wait *of_next, *of_others;
} Turns;

static Turns turns_of(Order *order) {
        const char *next = next_node(order);

        if (!next)
                return (Turns){};
        const char *first = order->leaving ?: gates_who_stops(order->input, order->plan);
        const Wait *behind = gates_behind(order->plan, first ?: next);
        return (Turns){next, first ? behind : gates_resize(order->input, order->plan, next),
                       behind};
}

/* A pod that cannot be placed or created may need the lower values, and has no clients to lose.
 * One that is only being replaced keeps its template. */
static bool needs_less_to_start(Order *order, const Change *change) {
        const MrNodeFact *fact = mr_facts_node(order->input->facts, change->node);

        if (properties_of(change->wanted->body))
                return false;
        if (!gates_is_up(fact->state))
                return true;
        return !fact->fingerprint &&
               (fact->message || !gates_trial(order->input, order->plan, change->node));
}

static void take_turn(Order *order, const Turns *turns, const Change *change, size_t at) {
        const Wait *waits = mr_streq(change->node, turns->next) ? turns->of_next : turns->of_others;

        if (needs_less_to_start(order, change))
                return;
        if (!may_have_turn(order->input, change->node))
                waits = plan_wait(order->plan, (Wait){WAIT_HEALTH, "NodeNotReady", change->node,
                                                      "it runs with its present limits first"});
        if (properties_of(change->wanted->body))
                at += split_unit(order, change, change->wanted->body, at);
        Step *step = plan_step(order->plan, at);
        step->is_gated = true;
        step->is_repair = false;
        step->outcome = OUTCOME_LIMIT;
        if (waits)
                plan_hold_step(order->plan, at, waits);
}

void resize_take_turns(Order *order) {
        const Turns turns = turns_of(order);

        for (size_t i = 0; i < diff_size(order->diff); i++) {
                const Change *change = diff_at(order->diff, i);
                const size_t at = place_of(order, change);
                if (needs_turn(order, change, at))
                        take_turn(order, &turns, change, at);
                else if (at < plan_size(order->plan) && plan_at(order->plan, at)->is_gated)
                        raise_early(order, change, at);
        }
}
