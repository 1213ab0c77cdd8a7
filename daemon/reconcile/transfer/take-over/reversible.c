/* Finds the first step after which the other operator may be unable to run a cluster. */

#include "internal/node-parts.h"
#include "private.h"
#include "reconcile/identity.h"
#include "reconcile/secrets/secrets.h"

static bool changes_version(const Desire *desire, const MrFacts *facts, const char *node) {
        const MrNodeFact *fact = node ? mr_facts_node(facts, node) : NULL;

        NODE_PART_EACH (part, desire->parts, MR_PART_WORKLOAD, node)
                if (fact && fact->version)
                        return !mr_streq(part->workload.version, fact->version);
        return false;
}

static bool gets_new_key(const MrManifest *manifest, MrArena *arena) {
        MrCertificate certificate;
        CertificateTerms terms;

        return secrets_certificate(manifest, arena, &certificate, &terms) > 0 && terms.has_new_key;
}

bool take_over_is_irreversible(const Step *step, const Desire *desire, const MrFacts *facts) {
        const MrManifest *manifest = step->manifest;

        if (changes_version(desire, facts, step->node))
                return true;
        if (!manifest)
                return false;
        if (manifest->carrier == MR_CARRIER_SYSTEM)
                return mr_starts_with(manifest->name, MR_FEATURE_SCOPE);
        if (manifest->carrier == MR_CARRIER_STORE)
                return manifest->rank == RANK_AUTHORITY &&
                       (step->verb == MR_VERB_CREATE || gets_new_key(manifest, desire->arena));
        if (step->verb == MR_VERB_REMOVE)
                return manifest->lingers || identity_is_carried(manifest);
        return step->verb == MR_VERB_CREATE && identity_is_carried(manifest);
}

void take_over_guard(const MrResource *resource, const MrFacts *facts, Desire *desire, Plan *plan) {
        if (desire->state.reason || resource->is_deleted || !transfer_is_reversible(resource))
                return;
        for (size_t i = 0; i < plan_size(plan); i++) {
                if (plan_at(plan, i)->waits ||
                    !take_over_is_irreversible(plan_at(plan, i), desire, facts))
                        continue;
                mr_strings_add(desire->arena, &desire->answered, MR_REVERSIBLE_ANNOTATION);
                return plan_hold(
                        plan,
                        plan_wait(plan, (Wait){WAIT_SAVE, "Reversible",
                                               .message = "the change is irreversible, so the "
                                                          "daemon first removes the "
                                                          "annotation " MR_REVERSIBLE_ANNOTATION}));
        }
}
