#include "relocation.h"

#include <string.h>

#include "reconcile/order/gates.h"
#include "reconcile/secrets/secrets.h"
#include "sdk/claim-fact.h"
#include "sdk/relocation.h"
#include "sdk/stored.h"
#include "sdk/str.h"

bool relocation_precedes_deletion(const MrResource *resource) {
        return resource->is_deleted && !resource->kind->about_kind &&
               mr_tree_get_bool(mr_tree_get(mr_resource_status(resource), MR_RELOCATION_KEY),
                                MR_KEEPS_NODES_KEY, false);
}

static bool may_remove_node(const PlanInput *input, const Step *step) {
        return (!gates_health(input, step->node) ||
                gate_is_open(input, HELD_REMOVAL, step->node)) &&
               !(step->manifest && mr_claim_fact(input->facts, step->manifest->name).is_seen);
}

/* What is left keeps the nodes as they are: a start, and a repair that needs no restart. */
static bool is_frozen(const PlanInput *input, const Step *step) {
        const MrRelocation *relocation = mr_parts_relocation(input->parts);
        const MrManifest *manifest = step->manifest;
        const bool ends = step->verb == MR_VERB_STOP || step->verb == MR_VERB_REMOVE;

        if (manifest && manifest->carrier == MR_CARRIER_SYSTEM)
                return !strstr(manifest->name, MR_RELOCATION_MARK);
        if (manifest && manifest->carrier == MR_CARRIER_STORE)
                return ends || !mr_starts_with(manifest->name, relocation->only_secrets ?: "");
        if (ends)
                return !step->node || mr_manifests_find_node(input->wanted, step->node) ||
                       !may_remove_node(input, step);
        if (!step->node || (step->verb == MR_VERB_CREATE && manifest && manifest->is_way))
                return false;
        return step->is_gated || (relocation->updates_no_node && step->verb == MR_VERB_UPDATE) ||
               (relocation->adds_no_node && gates_state(input, step->node) == MR_NODE_ABSENT);
}

static bool changes_authority(const Step *step) {
        return step->verb == MR_VERB_UPDATE && step->manifest &&
               step->manifest->carrier == MR_CARRIER_STORE &&
               step->manifest->rank == RANK_AUTHORITY;
}

void relocation_hold(const PlanInput *input, Plan *plan) {
        const MrRelocation *relocation = mr_parts_relocation(input->parts);

        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                const char *why = relocation->frozen && is_frozen(input, step) ? relocation->frozen
                                  : changes_authority(step)                    ? relocation->shared
                                                                               : NULL;
                if (why && !step_wait(step, WAIT_LACK))
                        plan_hold_step(
                                plan, i,
                                plan_wait(plan, (Wait){WAIT_HOLD, "Relocation", .message = why}));
        }
}
