#include "empty.h"

#include "gates.h"
#include "naming.h"
#include "records.h"
#include "sdk/empty.h"
#include "sdk/retained.h"
#include "stops.h"
#include "str.h"

#include <inttypes.h>

/* How long a stopped node stays down for a second check that passes. The others need a moment to
 * notice the stop, and perhaps an election. */
#define PATIENCE_SEC 30
/* Some platforms do not say when a process has ended. */
#define USUAL_STOP_SEC 30
/* A node that went down this long after its stop timeout was not stopped by the daemon. */
#define LATE_STOP_SEC 600
/* After this many stops in vain, each further one waits twice as long as the last. */
#define ATTEMPTS 2
#define PAUSE_SEC INT64_C(3600)
#define DOUBLINGS_MAX 5

/* A failed pod still exists, and the kubelet starts it again. */
static bool has_ended(const Order *order, const char *node) {
        const MrNodeFact *fact = mr_facts_node(order->input->facts, node);

        return !fact ||
               (!gates_is_up(fact->state) && fact->state != MR_NODE_UNKNOWN && !fact->object);
}

static bool can_be_stopped(const Order *order, const char *node) {
        MrNodeState state = gates_state(order->input, node);

        return !has_ended(order, node) && state != MR_NODE_STOPPING && state != MR_NODE_UNKNOWN;
}

static void add_stop(Order *order, const MrNodeWanted *wanted, Step step) {
        step.verb = MR_VERB_STOP;
        step.subject = wanted->node;
        step.role = wanted->role;
        step.is_move = false;
        plan_add(order->plan, step);
        if (!step.wait)
                order->leaving = wanted->node;
}

static const Wait *stop_comes_first(const Order *order, const char *node) {
        return plan_waitf(order->plan, (Wait){WAIT_STEP, WAIT_SECOND_CHECK, node},
                          "it stops first, and the check is then repeated");
}

/* --- removing data */

static int64_t stop_timeout(const Order *order, const char *node) {
        const MrPart *part =
                order->input->parts ? mr_parts_find_workload(order->input->parts, node) : NULL;

        return part ? part->workload.stop_timeout_sec : 0;
}

/* When the stop that this gate made has ended, or will at the latest. 0: it made none. */
static int64_t end_of_stop(const Order *order, const MrNodeWanted *wanted) {
        const MrNodeFact *fact = mr_facts_node(order->input->facts, wanted->node);
        Stops stops = stops_of(order->input->facts, wanted->ns, wanted->node);

        if (stops.n == 0 || !fact ||
            fact->since - stops.last - LATE_STOP_SEC > stop_timeout(order, wanted->node))
                return 0;
        return fact->since > 0 ? fact->since : stops.last + USUAL_STOP_SEC;
}

static const Wait *pause_waits(Order *order, Stops stops, bool is_requested) {
        int64_t doublings = stops.n - ATTEMPTS;

        if (doublings < 0)
                return NULL;
        int64_t pause = PAUSE_SEC << (doublings < DOUBLINGS_MAX ? doublings : DOUBLINGS_MAX),
                left = stops.last + pause - mr_facts_now(order->input->facts);
        if (left <= 0 || left > pause)
                return NULL;
        plan_set_recheck(order->plan, left);
        return plan_waitf(order->plan, (Wait){WAIT_TIME, "CheckFailed"},
                          "the check after its stop has failed %" PRId64 " times, so the next stop "
                          "comes %" PRId64 " h after the last%s",
                          stops.n, pause / 3600,
                          is_requested ? "; repeat the request to try now" : "");
}

/* Whether a node that this gate has stopped stays down, because its second check may yet pass. */
static bool awaits_check(const Order *order, const MrNodeWanted *wanted) {
        int64_t left =
                end_of_stop(order, wanted) + PATIENCE_SEC - mr_facts_now(order->input->facts);

        if (left <= 0 || left > LATE_STOP_SEC ||
            gates_has_reason(order->input, wanted->node, MR_HEALTH_NEEDED))
                return false;
        plan_set_recheck(order->plan, left);
        return true;
}

const Wait *empty_add_stop(Order *order, const MrNodeWanted *wanted, Step step) {
        Stops stops = stops_of(order->input->facts, wanted->ns, wanted->node);

        /* A kill also ends a stop that hangs. It is never in vain, because no start follows. */
        if (step.is_kill ? !has_ended(order, wanted->node) : can_be_stopped(order, wanted->node)) {
                if (!step.wait && !step.is_kill)
                        step.wait = pause_waits(order, stops, true);
                step.n_stops = stops.n + 1;
                add_stop(order, wanted, step);
        } else if (!order->leaving && awaits_check(order, wanted)) {
                /* Otherwise it is not left alone, so it starts with its data. */
                order->leaving = wanted->node;
        }
        if (step.wait || has_ended(order, wanted->node))
                return step.wait;
        return stop_comes_first(order, wanted->node);
}

/* --- removing a node */

void empty_add_departure(Order *order, const MrNodeHealth *health) {
        const PlanInput *input = order->input;

        if (!mr_streq(health->reason, MR_HEALTH_UNCHECKED) ||
            !gate_is_open(input, HELD_REMOVAL, health->node) ||
            mr_manifests_find_node(input->wanted, health->node) ||
            !can_be_stopped(order, health->node) || gates_hold(input, health->node))
                return;
        const MrManifest *found = order_object_of(order, health->node);
        if (!found)
                return;
        Stops stops = stops_of(input->facts, found->ns, found->node);
        plan_add(order->plan, (Step){
                                      .verb = MR_VERB_STOP,
                                      .ns = found->ns,
                                      .node = found->node,
                                      .role = mr_facts_node(input->facts, found->node)->role,
                                      .subject = found->node,
                                      .reason = "it is no longer wanted",
                                      .follows_spec = true,
                                      .wait = pause_waits(order, stops, false),
                                      .n_stops = stops.n + 1,
                                      .is_gated = true,
                              });
}

const Wait *empty_removal_waits(const Order *order, const char *node) {
        return gates_has_reason(order->input, node, MR_HEALTH_UNCHECKED)
                       ? stop_comes_first(order, node)
                       : NULL;
}

const Wait *empty_return_waits(const Order *order, const MrNodeWanted *wanted) {
        if (!gates_has_reason(order->input, wanted->node, MR_HEALTH_UNCHECKED) ||
            !awaits_check(order, wanted))
                return NULL;
        return plan_waitf(order->plan, (Wait){WAIT_TIME, WAIT_SECOND_CHECK, wanted->node},
                          "it was stopped for its removal, and the check is being repeated");
}

/* --- starting without data */

static bool is_renewed(const Order *order, const MrNodeWanted *wanted) {
        return mr_record_get(order->input->facts, MR_RECORD_RENEW, wanted->ns, wanted->node);
}

/* Without a request, the platform keeps a node with a lost disk from starting. */
static const MrEmptyStart *asked_start(const Order *order, const MrNodeWanted *wanted) {
        return is_renewed(order, wanted) || order_discard_reason(order, wanted->node) ||
                               wanted->replaces_lost
                       ? mr_parts_empty_start(order->input->parts, wanted->node)
                       : NULL;
}

/* Only a node that runs needs the stop, because the launcher refuses any other. A discard has a
 * stop of its own. A node that cannot start again keeps running: its claim may only seem lost, and
 * last until the process ends. */
void empty_add_renewal(Order *order, const MrNodeWanted *wanted) {
        const MrEmptyStart *start = asked_start(order, wanted);

        if (!start || !gate_is_open(order->input, HELD_EMPTY_START, wanted->node) ||
            order->leaving || gates_state(order->input, wanted->node) != MR_NODE_RUNNING ||
            (!is_renewed(order, wanted) && order_has_data(order, wanted->node)))
                return;
        const Wait *wait = plan_objection(order->plan, wanted->pending)
                                   ?: naming_waits(order->input, order->plan, wanted->node);
        add_stop(order, wanted,
                 (Step){
                         .ns = wanted->ns,
                         .node = wanted->node,
                         .reason = "it starts again without the disk that it has lost",
                         .wait = wait ?: gates_turn(order->input, order->plan, wanted),
                         .is_gated = true,
                 });
}

bool empty_has_stopped(const Order *order, const MrNodeWanted *wanted) {
        return asked_start(order, wanted) || end_of_stop(order, wanted) > 0;
}

static bool leads_to_start(const Step *step, const char *node) {
        return mr_streq(step->node, node) && step->verb != MR_VERB_STOP &&
               step->verb != MR_VERB_REMOVE &&
               (!step->manifest ||
                (step->manifest->carrier == MR_CARRIER_PLATFORM && !step->manifest->expires));
}

static void hold_start(Order *order, const MrEmptyStart *start) {
        MrNodeState state = gates_state(order->input, start->node);
        const Wait *waits = gate_wait(order->input, order->plan, HELD_EMPTY_START, start->node);

        if (!waits && (state == MR_NODE_RUNNING || state == MR_NODE_STOPPING))
                waits = stop_comes_first(order, start->node);
        for (size_t i = 0; i < plan_size(order->plan); i++) {
                Step *step = plan_step(order->plan, i);
                if (!leads_to_start(step, start->node))
                        continue;
                step->is_gated |= start->needs_view;
                if (waits)
                        plan_hold_step(order->plan, i, waits);
        }
}

/* A discard ends when its start is sent. If that batch failed halfway, the node's files would still
 * expect the old disk, and no request would lift that. */
static void start_after_storage(Order *order, const char *node) {
        bool is_prepared = true;

        for (size_t i = 0; i < plan_size(order->plan); i++) {
                const Step *step = plan_at(order->plan, i);
                if (!leads_to_start(step, node) || step->waits)
                        continue;
                if (step->begins_anew && !is_prepared)
                        plan_hold_step(order->plan, i,
                                       plan_waitf(order->plan, (Wait){WAIT_STEP, "NewStorage"},
                                                  "it gets its new storage first"));
                is_prepared = false;
        }
}

void empty_hold_starts(Order *order) {
        for (size_t i = 0; i < mr_manifests_nodes(order->input->wanted); i++) {
                const MrNodeWanted *wanted = mr_manifests_node_at(order->input->wanted, i);
                const MrEmptyStart *start = asked_start(order, wanted);
                if (start)
                        hold_start(order, start);
                if (order_discard_reason(order, wanted->node))
                        start_after_storage(order, wanted->node);
        }
}
