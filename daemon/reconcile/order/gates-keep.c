/* Keeps the steps of a finished plan from what is paused, held, unseen or foreign. */

#include "gates.h"

#include "claim-fact.h"
#include "reconcile/secrets/left.h"
#include "reconcile/secrets/withhold.h"
#include "sdk/adoption.h"
#include "str.h"
#include "unreadable.h"

/* A node that is held before it exists is provisioned, but not started. */
static bool provisions(const PlanInput *input, const Step *step) {
        const MrNodeFact *fact = mr_facts_node(input->facts, step->node);

        return step->verb == MR_VERB_CREATE && (!fact || fact->state == MR_NODE_ABSENT);
}

/* Whether the step tells a claim to outlive its cluster. No hold or pause delays that, because a
 * deletion would come first: on Kubernetes the garbage collector does not ask. */
static bool protects_data(const PlanInput *input, const Step *step) {
        const MrManifest *wanted = step->manifest;

        if (step->verb != MR_VERB_UPDATE || !wanted->keep ||
            !mr_claim_fact(input->facts, wanted->name).is_seen)
                return false;
        const MrManifest *found =
                mr_manifests_find(input->found, wanted->kind, wanted->ns, wanted->name);
        return found && !found->keep && mr_streq(found->owner, input->owner);
}

/* The budgets of drains stay up to date, because a closed one would keep drains waiting for good.
 */
void gates_keep_paused(const PlanInput *input, Plan *plan) {
        const Wait *waits = plan_wait(plan, (Wait){WAIT_HOLD, "Paused", .message = input->paused});

        if (!waits)
                return;
        for (size_t i = 0; i < plan_size(plan); i++)
                if (!protects_data(input, plan_at(plan, i)) && !plan_at(plan, i)->is_of_drain &&
                    !step_ends_remedy(plan_at(plan, i)) &&
                    !(!input->is_deleted &&
                      left_is_record(input->parts, plan_at(plan, i)->manifest)) &&
                    !(input->parts && !input->is_deleted &&
                      withhold_removes_copy(input->parts, input->facts,
                                            plan_at(plan, i)->manifest)))
                        plan_hold_step(plan, i, waits);
        plan_set_recheck(plan, 0);
}

static void keep_unreadable(const PlanInput *input, Plan *plan, size_t i) {
        const MrManifest *manifest = plan_at(plan, i)->manifest;
        const char *why =
                manifest ? mr_facts_unreadable(input->facts, manifest->kind, manifest->ns) : NULL;

        if (why)
                plan_hold_step(plan, i,
                               plan_wait(plan, (Wait){WAIT_DEPENDENCY, "Unreadable", manifest->kind,
                                                      why}));
}

void gates_keep_held(const PlanInput *input, Plan *plan) {
        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                bool expires = step->manifest && step->manifest->expires;
                const Wait *hold = step->node && !expires && !input->is_deleted
                                           ? gates_held(input, plan, step->node)
                                           : NULL;
                const char *unseen = step->node ? gates_unseen(input, step->node) : NULL;
                keep_unreadable(input, plan, i);
                if (unseen)
                        plan_hold_step(plan, i,
                                       plan_wait(plan, (Wait){WAIT_HEALTH, "Offline", step->node,
                                                              unseen}));
                if (hold && !provisions(input, step) && !protects_data(input, step))
                        plan_hold_step(plan, i, hold);
        }
}

/* Whether the step gets a foreign node's replacement ready, and the node does not notice. */
static bool prepares_node(const PlanInput *input, const Step *step) {
        const MrManifest *manifest = step->manifest;

        if (!manifest || step->verb == MR_VERB_REMOVE)
                return false;
        return manifest->carrier == MR_CARRIER_STORE ||
               (step->verb == MR_VERB_CREATE ? manifest->is_way
                                             : mr_claim_fact(input->facts, manifest->name).is_seen);
}

void gates_spare_foreign(const PlanInput *input, Plan *plan) {
        for (size_t i = plan_size(plan); !input->is_deleted && i-- > 0;) {
                Step *step = plan_step(plan, i);
                if (!mr_node_is_foreign(input->facts, step->node))
                        continue;
                step->is_repair = false;
                if (!prepares_node(input, step))
                        plan_remove(plan, i);
        }
}
