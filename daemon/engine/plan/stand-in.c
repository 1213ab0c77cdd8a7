/* A cluster goes on serving while its spec cannot be planned, so it still needs a verdict. A
 * stand-in says how to probe and judge it: the desired state of the last spec that had a plan,
 * without the inputs that are missing. Nothing is ever planned from it.
 *
 * That spec is only in memory. A new daemon has a stand-in if the present spec only lacks an input.
 */

#include "internal/certificates.h"
#include "internal/effects.h"
#include "private.h"

static bool is_pool_of(const MrResource *resource, const Tracked *owner) {
        return resource->kind->scale.wanted && !resource->kind->about_kind &&
               resource_is_member(resource, &owner->document->resource);
}

void planner_keep_spec(const Planner *planner, Tracked *tracked) {
        PlanState *state = TRACKED_STATE(tracked->planning);
        const Tracked *member;

        documents_done(&state->stand_in);
        mr_tree_free(state->planned);
        state->planned = mr_tree_new_list();
        mr_tree_append(state->planned, mr_tree_share(tracked->document->tree));
        for (size_t i = 0;
             (member = cache_next_member(planner->cache, &tracked->document->resource, &i));)
                if (is_pool_of(&member->document->resource, tracked))
                        mr_tree_append(state->planned, mr_tree_share(member->document->tree));
}

bool planner_hides(const Tracked *whose, const MrResource *resource) {
        return whose->planning && whose->instead == &whose->planning->stand_in &&
               is_pool_of(resource, whose);
}

static void decode_planned(const Planner *planner, PlanState *state) {
        _cleanup_(mr_tree_freep) MrTree *trees = TAKE(state->planned);

        for (size_t i = 0; i < mr_tree_size(trees); i++) {
                Document *document = NULL;
                if (document_read(planner->args->registry, mr_tree_copy(mr_tree_at(trees, i)), NULL,
                                  &document, NULL) < 0)
                        return documents_done(&state->stand_in);
                documents_add(&state->stand_in, document);
        }
}

/* It follows no data, because the next pass needs that of the present spec. */
static Desire *desire_of(Planner *planner, Tracked *tracked, MrFacts **ret_facts) {
        _cleanup_(facts_freep) MrFacts *facts = planner_facts(planner, tracked, NULL);
        _cleanup_(desire_freep) Desire *desire = NULL;
        int r, more;

        if (!facts)
                return NULL;
        _cleanup_(mr_tree_freep) MrTree *processes =
                planner_assume_running(planner, tracked, facts);
        facts_remember(facts, MR_RENEWS_ONLY_FACT, "its spec cannot be planned");
        do {
                _cleanup_error_ MrError why = {};
                desire = desire_free(desire);
                facts_clear_lookups(facts);
                r = desire_make(planner->args->registry, planner->args->platform->platform,
                                tracked->document, facts, observer_last(planner->observer)->found,
                                &desire, &why);
                more = planner_complete_facts(planner, tracked, desire, facts, NULL)
                               ?: planner_check_running(tracked, processes, r < 0 ? NULL : desire,
                                                        facts);
        } while (more > 0);
        /* Only a real plan can say whether an outage is intended. */
        if (r < 0 || more < 0 || desire->state.reason || mr_effects(desire->parts).outage)
                return NULL;
        *ret_facts = TAKE(facts);
        return TAKE(desire);
}

Desire *planner_stand_in(Planner *planner, Tracked *tracked, MrFacts **ret_facts) {
        PlanState *state = tracked->planning;
        Document *present = tracked->document;
        Desire *desire = NULL;

        if (!state || !state->has_failed || !present || present->resource.is_deleted)
                return NULL;
        decode_planned(planner, state);
        for (size_t i = 0; i < state->stand_in.n; i++)
                cache_give_status(planner->cache, state->stand_in.items[i]);
        if (state->stand_in.n > 0) {
                tracked->document = state->stand_in.items[0];
                tracked->instead = &state->stand_in;
                desire = desire_of(planner, tracked, ret_facts);
                tracked->instead = NULL;
                tracked->document = present;
        }
        return desire || !state->would_renew ? desire : desire_of(planner, tracked, ret_facts);
}
