#include "remedies.h"

#include "base/clock.h"
#include "internal/remedies.h"
#include "model/annotations.h"
#include "model/facts-stored.h"

/* A cluster at rest has a pass each minute. A longer gap was not watched. */
#define GAP_USEC (180 * SEC)

void remedies_add_facts(RemedyState *state, const Observer *observer, const Tracked *tracked,
                        MrFacts *facts) {
        _cleanup_(mr_tree_freep) MrTree *fact = mr_tree_new_map();
        const Views *views = monitor_views(tracked);

        state->is_late = tracked->document &&
                         !observer_has_saved_record(observer, &tracked->document->resource,
                                                    MR_REMEDIES_KEY, &state->saved);
        mr_tree_set_int(fact, "now", (int64_t) (now_usec() / 1000));
        mr_tree_set_int(fact, "view", views ? (int64_t) (views_since(views) / 1000) : 0);
        if (tracked->document && (resource_is_paused(&tracked->document->resource) ||
                                  cache_refusal(tracked->cache, tracked)))
                mr_tree_set_bool(fact, "paused", true);
        if (state->watch && now_usec() - state->watch_usec < GAP_USEC)
                mr_tree_set(fact, "last", mr_tree_share(state->watch));
        facts_store(facts, MR_WATCH_FACT, fact);
        facts_store(facts, MR_SAVED_REMEDIES_FACT, state->saved);
}

void remedies_follow(RemedyState *state, Tracked *tracked, const Desire *desire) {
        mr_tree_free(state->watch);
        state->watch = mr_tree_share(mr_parts_watch(desire->parts));
        state->watch_usec = now_usec();
        if (!mr_tree_equal(mr_tree_get(desire->status, MR_REMEDIES_KEY), state->saved))
                workqueue_add_after(tracked, state->is_late ? SEC : SEC / 4);
}

void remedies_done(RemedyState *state) {
        mr_tree_free(state->saved);
        mr_tree_free(state->watch);
}
