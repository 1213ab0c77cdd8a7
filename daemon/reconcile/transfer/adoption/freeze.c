/* Holds every change that the other supervisor could not run with. */

#include "private.h"
#include "reconcile/entities.h"
#include "reconcile/order/gates.h"
#include "reconcile/transfer/take-over/take-over.h"
#include "sdk/claim-fact.h"
#include "sdk/environment.h"
#include "sdk/interim.h"
#include "sdk/records.h"

/* A node that is down tells no version, so the record has it. */
static const char *other_version(const Adoption *adoption, MrTree *versions) {
        const char *found = NULL;

        PART_EACH (part, adoption->usual->parts, MR_PART_WORKLOAD) {
                const char *node = part->workload.node;
                const MrNodeFact *fact = mr_facts_node(adoption->facts, node);
                if (fact && fact->version)
                        mr_tree_set_string(versions, node, fact->version);
                const char *version = mr_tree_get_string(versions, node);
                if (!found && version && !mr_streq(version, part->workload.version))
                        found = mr_arena_strf(adoption->out->arena,
                                              "%s runs version %s, and the spec has %s", node,
                                              version, part->workload.version);
        }
        return found;
}

static const char *other_nodes(const Adoption *adoption) {
        const MrParts *parts = adoption->usual->parts;
        MrArena *arena = adoption->out->arena;

        for (size_t i = 0; i < adoption->nodes.n; i++)
                if (!mr_parts_find_workload(parts, adoption->nodes.items[i]))
                        return mr_arena_strf(arena, "the spec lacks the node %s",
                                             adoption->nodes.items[i]);
        /* Only in the other phases does the platform report all nodes and claims. */
        if (adoption->out->dropped || adoption->phase == MR_ADOPTION_FINISHING || adoption->unknown)
                return NULL;
        PART_EACH (part, parts, MR_PART_WORKLOAD)
                if (mr_foreign_fact(adoption->facts, part->workload.node).state == MR_FOREIGN_NONE)
                        return mr_arena_strf(arena, "the spec adds the node %s",
                                             part->workload.node);
        PART_EACH (part, parts, MR_PART_VOLUME)
                if (mr_strings_has(&adoption->nodes, part->volume.node) &&
                    !part->volume.is_ephemeral &&
                    !mr_claim_fact(adoption->facts, part->volume.claim).is_seen)
                        return mr_arena_strf(arena, "the spec adds the volume %s",
                                             part->volume.claim);
        return NULL;
}

const char *adoption_check_spec(const Adoption *adoption, MrTree *data) {
        const char *change = other_version(adoption, mr_tree_need_map(data, DATA_VERSIONS))
                                     ?: other_nodes(adoption);

        return change ? mr_arena_strf(adoption->out->arena,
                                      "%s; make that change after the adoption has finished",
                                      change)
                      : NULL;
}

static bool grows_claim(const Adoption *adoption, const MrManifest *manifest) {
        MrNumber size = mr_claim_fact(adoption->facts, manifest->name).size;

        PART_EACH (part, adoption->usual->parts, MR_PART_VOLUME)
                if (size.value > 0 && mr_streq(part->volume.claim, manifest->name))
                        return part->volume.size > (uint64_t) size.value;
        return false;
}

static bool is_frozen(const Adoption *adoption, const PlanInput *input, const Step *step) {
        const MrManifest *manifest = step->manifest;

        if (step->verb == MR_VERB_REMOVE)
                return true;
        /* Any stop but that for maintenance leads to the removal of data. */
        if (step->verb == MR_VERB_STOP) {
                const MrNodeWanted *wanted = mr_manifests_find_node(input->wanted, step->node);
                return !wanted || !wanted->rests;
        }
        if (!manifest)
                return false;
        /* An entity without a probe is like a tenant's, as the connector of a mirror is. */
        if (manifest->carrier == MR_CARRIER_SYSTEM && !manifest->probe)
                return adoption->phase != MR_ADOPTION_ADOPTED;
        if (manifest->carrier == MR_CARRIER_SYSTEM)
                return !mr_tree_get(manifest->body, ENTITY_RELOADS) &&
                       !mr_tree_get(manifest->body, MR_ENTITY_REPAIRS);
        /* Where the other supervisor shares no secrets with us, a first CA replaces none. */
        if (manifest->carrier == MR_CARRIER_STORE && step->verb == MR_VERB_CREATE &&
            !mr_environment(input->facts)->stores_secrets)
                return false;
        return grows_claim(adoption, manifest) ||
               take_over_is_irreversible(step, adoption->usual, input->facts);
}

/* The plan was made without them, because a node that awaits its discard does not start, and the
 * finish would wait for that node. A start without the lost disk leaves nothing to discard. */
static void add_discards(const Adoption *adoption, const PlanInput *input, Plan *plan) {
        const char *ns = mr_arena_strdup(plan_arena(plan), adoption->resource->ns);

        for (size_t i = 0; input->discards && i < adoption->nodes.n; i++) {
                const char *node = adoption->nodes.items[i],
                           *asked = mr_pairs_get(input->discards, node);
                if (!asked)
                        continue;
                for (size_t k = 0; k < plan_size(plan); k++)
                        if (plan_at(plan, k)->verb == MR_VERB_START &&
                            mr_streq(plan_at(plan, k)->node, node))
                                plan_step(plan, k)->begins_anew =
                                        mr_record_get(input->facts, MR_RECORD_RENEW, ns, node);
                plan_add(plan,
                         (Step){MR_VERB_REMOVE, .ns = ns, .node = node,
                                .subject = mr_arena_strf(plan_arena(plan), "the data of %s", node),
                                .reason = mr_arena_strf(plan_arena(plan),
                                                        "its data is discarded: %s", asked)});
        }
}

void adoption_freeze(const Adoption *adoption, const PlanInput *input, Plan *plan) {
        const Wait *waits = plan_wait(
                plan, (Wait){WAIT_HOLD, "Adoption",
                             .message = adoption->frozen ?: "the adoption must finish first"});

        add_discards(adoption, input, plan);
        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                MrForeignFact foreign = mr_foreign_fact(input->facts, step->node);
                /* A start without new files runs the node as it was. */
                bool repairs = step->verb == MR_VERB_START && foreign.has_own,
                     is_stranger = step->node && foreign.state == MR_FOREIGN_NONE &&
                                   !gates_is_up(gates_state(input, step->node));
                if ((adoption->frozen && !repairs) || is_stranger ||
                    is_frozen(adoption, input, step))
                        plan_hold_step(plan, i, waits);
        }
}
