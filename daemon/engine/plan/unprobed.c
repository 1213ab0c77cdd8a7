/* Decides whether an unprobed node runs or starts; see sdk/fact-keys.h. A starting node can be
 * stopped without the gates, so the platform's word alone must not make it one.
 *
 * The node runs while its operand sees it serve, and for STARTING_PATIENCE_SEC after that. An
 * operand judges only nodes that run. So a pass first assumes that it does, and is repeated if that
 * was wrong.
 *
 * The times are only in memory. A new daemon counts from its first pass. */

#include "base/clock.h"
#include "internal/observed.h"
#include "model/facts-unready.h"
#include "private.h"
#include "reconcile/order/gates.h"
#include "reconcile/readiness.h"
#include "sdk/strays.h"

/* The record of a process has these keys:
 *
 *      process    differs for each one
 *      served     it has served at some time
 *      usec       when it was last seen to serve, or else first seen unprobed
 *      starting   its `since` as a starting node */

static uint64_t patience_left_usec(const MrTree *record) {
        const uint64_t passed = now_usec() - (uint64_t) mr_tree_get_int(record, "usec", 0);

        return passed < STARTING_PATIENCE_SEC * SEC ? STARTING_PATIENCE_SEC * SEC - passed : 0;
}

static void restart_patience(MrTree *record, int64_t since) {
        mr_tree_set_int(record, "usec", (int64_t) now_usec());
        mr_tree_set_int(record, "starting", since);
}

static void count_as_starting(MrFacts *facts, const char *node, const MrTree *record) {
        const int64_t since = mr_tree_get_int(record, "starting", 0), now = mr_facts_now(facts);

        facts_count_node_as(facts, node, MR_NODE_STARTING, since < now ? since : now);
}

/* `last` has the records of the last pass, and is NULL in a daemon's first. */
static MrTree *assume(MrFacts *facts, const char *node, const MrTree *seen, const MrTree *last) {
        const MrObservedNode told = mr_node_read(seen);
        const int64_t began = told.began.value;
        _cleanup_free_ char *process = mr_strf("%s/%lld/%lld", told.run,
                                               (long long) told.fact.restarts, (long long) began);
        const MrTree *old = mr_tree_get(last, node);
        const bool is_same = mr_streq(mr_tree_get_string(old, "process"), process),
                   has_served = told.fact.state == MR_NODE_RUNNING ||
                                (is_same && mr_tree_get_bool(old, "served", false)),
                   is_unprobed = mr_observed_node(facts, node)->is_unprobed;
        MrTree *record = is_same && is_unprobed ? mr_tree_copy(old) : mr_tree_new_map();

        mr_tree_set_string(record, "process", process);
        mr_tree_set_bool(record, "served", has_served);
        if (!is_unprobed)
                return record;
        if (!mr_tree_get(record, "usec"))
                restart_patience(record,
                                 has_served || !last ? mr_facts_now(facts) : told.fact.since);
        /* For a new process, the views may still show the one before it. */
        if (has_served || patience_left_usec(record) == 0)
                facts_count_node_as(facts, node, MR_NODE_RUNNING, began ?: told.fact.since);
        else
                count_as_starting(facts, node, record);
        return record;
}

MrTree *planner_assume_running(const Planner *planner, const Tracked *tracked, MrFacts *facts) {
        const MrResource *resource = &tracked->document->resource;
        const MrNodeFact *fact;

        if (resource->kind->about_kind)
                return NULL;
        /* For a preview, this is the stored resource instead of `tracked`. */
        const Tracked *known =
                cache_get(tracked->cache, resource->kind->name, resource->ns, resource->name);
        const MrTree *last = known && known->planning ? known->planning->processes : NULL;
        MrTree *records = mr_tree_new_map();

        for (size_t i = 0; (fact = mr_facts_next_node_of(facts, resource, &i));) {
                _cleanup_free_ char *key = mr_strf("%s/%s", resource->ns, fact->node);
                const MrTree *seen = mr_tree_get(observer_last(planner->observer)->nodes, key);
                if (mr_tree_get(seen, MR_NODE_KEY(run)))
                        mr_tree_set(records, fact->node, assume(facts, fact->node, seen, last));
        }
        return records;
}

bool planner_check_running(const Tracked *tracked, MrTree *records, const Desire *desire,
                           MrFacts *facts) {
        bool was_wrong = false;

        for (size_t i = 0; i < mr_tree_size(records); i++) {
                const char *node = mr_tree_key(records, i);
                MrTree *record = mr_tree_at(records, i);
                if (!mr_observed_node(facts, node)->is_unprobed ||
                    mr_facts_node(facts, node)->state != MR_NODE_RUNNING)
                        continue;
                if (desire &&
                    gates_serves(&(PlanInput){.health = &desire->health, .parts = desire->parts},
                                 node)) {
                        mr_tree_set_bool(record, "served", true);
                        restart_patience(record, mr_facts_now(facts));
                } else if (patience_left_usec(record) == 0) {
                        count_as_starting(facts, node, record);
                        was_wrong = true;
                } else if (!tracked->instead)
                        workqueue_add_after(tracked, patience_left_usec(record));
        }
        return was_wrong;
}

void planner_keep_running(Tracked *tracked, MrTree **records) {
        if (tracked->instead || !*records)
                return;
        PlanState *state = TRACKED_STATE(tracked->planning);

        mr_tree_free(state->processes);
        state->processes = TAKE(*records);
}
