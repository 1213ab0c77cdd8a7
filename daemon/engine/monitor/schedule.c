/* Decides how often to probe the running system. */

#include "base/clock.h"
#include "internal/remedies.h"
#include "model/annotations.h"
#include "model/drains.h"
#include "private.h"
#include "reconcile/readiness.h"

/* The probe interval while something is not ready. It grows to a twelfth of the time without a
 * change, up to LOOK_STUCK_USEC, because a wait for a user can last days. */
#define LOOK_UNSETTLED_USEC (250 * UINT64_C(1000))
#define LOOK_SHARE 12
/* A probe costs the daemon and the brokers as much as there are partitions. */
#define LOOK_PARTITION_USEC 700
/* Probe rarely while a node starts or stops, or when only time has to pass. The platform reports
 * state changes, and handshakes are expensive for a starting JVM. */
#define LOOK_MOVING_USEC (15 * SEC)
#define LOOK_STUCK_USEC (5 * SEC)
#define STUCK_DOWN_AFTER_USEC SEC
#define LOOK_SETTLED_USEC (60 * SEC)
/* A drain may come at any time, and only a probe shows that a replica has fallen behind. */
#define LOOK_GUARDED_USEC (15 * SEC)

static bool is_any_down(const Desire *desire, const MrFacts *facts) {
        return desire_has_node_in(desire, facts, MR_NODE_UNKNOWN) ||
               desire_has_node_in(desire, facts, MR_NODE_FAILED) ||
               desire_has_node_in(desire, facts, MR_NODE_STOPPED);
}

bool monitor_is_unseen(const Tracked *tracked, const Desire *desire) {
        uint64_t since = views_since(tracked->probing->views);

        return desire->probes.n > 0 && since > 0 && since <= tracked->probing->started_usec;
}

static bool is_waited_for(const Desire *desire) {
        for (size_t i = 0; i < desire->probes.n; i++)
                if (desire->probes.items[i].is_waited_for)
                        return true;
        return desire_progress(desire) || drains_wait(desire->wanted);
}

/* It counts from the last probe. An interval that grew while its timer ran would be missed again
 * and again, each time with a pass. */
static uint64_t growing_interval(const Probing *state) {
        const uint64_t since = views_since(state->views),
                       usec = since > state->state_usec
                                      ? (since - state->state_usec) / (LOOK_SHARE - 1)
                                      : 0;

        return usec > LOOK_UNSETTLED_USEC ? usec : LOOK_UNSETTLED_USEC;
}

static uint64_t at_least_for_size(uint64_t interval, const Desire *desire, const MrFacts *facts) {
        for (size_t i = 0; i < desire->probes.n; i++) {
                const MrTree *view = mr_facts_view(facts, desire->probes.items[i].name);
                uint64_t usec =
                        (uint64_t) mr_tree_get_int(mr_tree_get(view, "partitions"), "total", 0) *
                        LOOK_PARTITION_USEC;
                usec = usec < LOOK_STUCK_USEC ? usec : LOOK_STUCK_USEC;
                interval = usec > interval ? usec : interval;
        }
        return interval;
}

static uint64_t look_interval(const Tracked *tracked, const Desire *desire, const Plan *plan,
                              const MrFacts *facts) {
        if (!views_lack_any(tracked->probing->views, &desire->probes) &&
            ((plan_size(plan) == 0 && desire_all_ready(desire) && !is_waited_for(desire) &&
              !monitor_is_unseen(tracked, desire)) ||
             resource_is_paused(&tracked->document->resource)))
                return LOOK_SETTLED_USEC;
        /* In a busy cluster, some replica lags every few minutes. */
        if (plan_size(plan) == 0 && !is_waited_for(desire) && desire_only_lags(desire))
                return LOOK_STUCK_USEC;
        const uint64_t unchanged = now_usec() - tracked->probing->state_usec;
        if (unchanged / LOOK_SHARE > LOOK_STUCK_USEC)
                return LOOK_STUCK_USEC;
        if (desire_has_node_in(desire, facts, MR_NODE_STARTING) ||
            desire_has_node_in(desire, facts, MR_NODE_STOPPING))
                return LOOK_MOVING_USEC;
        /* The platform reports the return of an offline machine or of a node that is down. */
        if (unchanged > STUCK_DOWN_AFTER_USEC && is_any_down(desire, facts))
                return LOOK_STUCK_USEC;
        if (plan_ready(plan) == 0 && desire_all_ready(desire) &&
            desire_waits_for_time(desire, plan))
                return LOOK_MOVING_USEC;
        return at_least_for_size(growing_interval(tracked->probing), desire, facts);
}

static uint64_t at_most_for_watch(uint64_t interval, const Desire *desire) {
        const int64_t sec = mr_tree_get_int(mr_parts_watch(desire->parts), MR_WATCH_PROBE_KEY, 0);

        return sec > 0 && (uint64_t) sec * SEC < interval ? (uint64_t) sec * SEC : interval;
}

static bool has_pending_node(const Desire *desire) {
        for (size_t i = 0; i < mr_manifests_nodes(desire->wanted); i++)
                if (mr_manifests_node_at(desire->wanted, i)->pending)
                        return true;
        return false;
}

void monitor_probe(Tracked *tracked, const Desire *desire, const Plan *plan, const MrFacts *facts) {
        uint64_t since = views_since(tracked->probing->views),
                 age = since ? now_usec() - since : UINT64_MAX;
        uint64_t interval = look_interval(tracked, desire, plan, facts);
        const bool is_at_rest = interval == LOOK_SETTLED_USEC;

        if (is_at_rest && drains_are_gated(desire->wanted))
                interval = LOOK_GUARDED_USEC;
        interval = at_most_for_watch(interval, desire);
        if (desire->probes.n == 0)
                return;
        if (!desire_has_running_node(desire, facts)) {
                if (!views_are_empty(tracked->probing->views) && plan_ready(plan) > 0)
                        workqueue_add(tracked, 0, "its last node has stopped");
                views_clear(tracked->probing->views);
                /* Placement can wait for time alone, and no probe causes the next pass. */
                if (!is_at_rest && has_pending_node(desire))
                        workqueue_add_after(tracked, LOOK_STUCK_USEC);
                return;
        }
        const bool is_asked = since < tracked->probing->asked_usec;
        if (since < tracked->probing->ping_usec || age >= interval || is_asked)
                views_look(tracked->probing->views, &desire->probes, desire->wanted, facts,
                           is_at_rest && !desire->lacks_handshake);
        if (views_are_looking(tracked->probing->views))
                return;
        /* A look that fails at once causes no turn. */
        if (is_asked)
                workqueue_add(tracked, 0, "a user waits for a fresh status");
        workqueue_add_after(tracked, age < interval ? interval - age : interval);
}

void monitor_probe_beside_steps(Tracked *tracked, const Desire *desire, const MrFacts *facts) {
        if (desire->probes.n > 0 && desire_has_running_node(desire, facts) &&
            now_usec() - views_since(tracked->probing->views) >= LOOK_STUCK_USEC)
                views_look(tracked->probing->views, &desire->probes, desire->wanted, facts, false);
}
