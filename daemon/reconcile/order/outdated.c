#include "outdated.h"

#include "environment.h"
#include "internal/observed.h"
#include "reconcile/readiness.h"

static const char *machine_of(const PlanInput *input, const Step *step) {
        if (step->manifest && step->manifest->machine)
                return step->manifest->machine;
        if (!step->node)
                return NULL;
        const MrNodeWanted *wanted = mr_manifests_find_node(input->wanted, step->node);
        const MrNodeFact *fact = mr_facts_node(input->facts, step->node);
        return wanted ? wanted->machine : fact ? fact->host : NULL;
}

/* Running pods need no new launcher for their certificates, their options or a drain. */
static bool changes_pod(const Step *step) {
        const MrManifest *manifest = step->manifest;

        return step->node && (!manifest || (manifest->carrier == MR_CARRIER_PLATFORM &&
                                            !manifest->expires && !step->is_of_drain));
}

static const char *refusal_of(const PlanInput *input, const Step *step) {
        const char *machine = machine_of(input, step);

        if (mr_environment(input->facts)->machines)
                return machine ? mr_facts_outdated(input->facts, machine) : NULL;
        return changes_pod(step) ? mr_facts_outdated(input->facts, NULL) : NULL;
}

/* A node's files change only in its turn, so they wait with its restart. */
static bool ends_anything(const Step *step) {
        return step->verb == MR_VERB_STOP || step->verb == MR_VERB_RESTART ||
               (step->is_gated && step->node) ||
               (step->verb == MR_VERB_REMOVE && !step->is_of_drain &&
                step_carrier(step) != MR_CARRIER_SYSTEM);
}

static void hold(Plan *plan, size_t i, const char *why) {
        plan_hold_step(plan, i,
                       plan_wait(plan, (Wait){WAIT_DEPENDENCY, "Outdated", .message = why}));
}

/* A roll, a stop or a deletion would stand still halfway, so none begins on other hosts either. */
void outdated_hold(const PlanInput *input, Plan *plan) {
        const char *first = NULL;

        for (size_t i = 0; !first && i < plan_size(plan); i++)
                first = refusal_of(input, plan_at(plan, i));
        for (size_t i = 0; first && i < plan_size(plan); i++) {
                const char *why = refusal_of(input, plan_at(plan, i));
                if (why || ends_anything(plan_at(plan, i)))
                        hold(plan, i, why ?: first);
        }
}
