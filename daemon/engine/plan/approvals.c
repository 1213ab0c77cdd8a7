/* Connects the approvals of a pass with the stored status. */

#include "model/approvals.h"
#include "engine/monitor/monitor.h"
#include "internal/tenants.h"
#include "private.h"
#include "reconcile/readiness.h"

void planner_add_approvals(Planner *planner, const Tracked *tracked, MrFacts *facts) {
        const MrResource *resource = &tracked->document->resource;
        _cleanup_(mr_tree_freep) MrTree *holds = NULL;

        /* Without its finalizer, a deleted tenant is no longer there for kubectl to annotate. */
        const bool is_gone = resource->is_deleted && resource->kind->finalizer &&
                             !mr_has_finalizer(resource->kind, resource->tree);
        approvals_add_facts(facts, resource, is_gone || !planner->args->platform->platform->answer);
        if (!tracked->tenant)
                (void) store_holds(planner->args->store, resource->ns, &holds, NULL);
        for (size_t i = 0; i < mr_tree_size(holds); i++)
                approvals_add_hold(facts, mr_tree_get_string(mr_tree_at(holds, i), "node"));
}

typedef struct Sight {
        const Plan *plan;
        const MrFacts *facts;
        bool is_blind;
} Sight;

/* Between the stop of a node and the next look at it, nothing may ask about that node. */
static bool is_undecided(const char *subject, void *userdata) {
        const Sight *sight = userdata;

        if (!subject)
                return sight->is_blind;
        const MrNodeFact *node = mr_facts_node(sight->facts, subject);
        if (node && (node->state == MR_NODE_STOPPING || node->state == MR_NODE_UNKNOWN))
                return true;
        for (size_t i = 0; sight->plan && i < plan_size(sight->plan); i++) {
                const Step *step = plan_at(sight->plan, i);
                if ((step->verb == MR_VERB_STOP || step->verb == MR_VERB_REMOVE ||
                     step->verb == MR_VERB_START) &&
                    (mr_streq(step->node, subject) ||
                     (step->manifest && mr_streq(step->manifest->name, subject))))
                        return true;
        }
        return false;
}

bool planner_is_blind(const Tracked *tracked, const Desire *desire, const MrFacts *facts) {
        if (tracked->tenant)
                return facts_entities_have(facts, "unknown") ||
                       mr_tree_get(mr_facts_view(facts, MR_SYSTEM_VIEW), "unknown");
        return desire_has_running_node(desire, facts) && desire->probes.n > 0 &&
               (monitor_is_new(tracked) || views_lack_any(monitor_views(tracked), &desire->probes));
}

MrTree *planner_asked(const Desire *desire, const Plan *plan) {
        MrTree *list = mr_tree_new_list();

        approvals_list(*approvals_of_parts(desire->parts), list);
        approvals_list(plan ? plan_asked(plan) : NULL, list);
        return list;
}

void planner_record_approvals(const Tracked *tracked, const Desire *desire, const Plan *plan,
                              const MrFacts *facts, MrTree *status) {
        /* A pass without a plan has failed, and probes nothing. */
        Sight sight = {plan, facts, plan && planner_is_blind(tracked, desire, facts)};

        approvals_record(facts, planner_asked(desire, plan), is_undecided, &sight, status);
}
