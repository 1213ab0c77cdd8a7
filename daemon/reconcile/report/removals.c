#include "removals.h"

#include "claim-fact.h"
#include "internal/tenant-notes.h"
#include "reconcile/deletion.h"
#include "reconcile/diff.h"
#include "str.h"
#include "verdict.h"
#include "worst.h"

const char *removals_of_access(const MrResource *tenant, MrParts *parts) {
        return mr_parts_notes(parts)->kept_access
                       ?: mr_arena_strf(mr_parts_arena(parts), LOSS_OF_ACCESS, tenant->name);
}

static void add(const MrTenantOps *ops, const MrResource *tenant, const MrManifest *removed,
                const MrFacts *facts, MrParts *parts, MrTree *report) {
        MrArena *arena = mr_parts_arena(parts);
        const char *usage =
                deletion_usage_text(deletion_usage(facts, removed->kind, removed->name), arena);

        if (mr_streq(removed->kind, ops->data_entity))
                worst_add_loss(report, "Messages",
                               mr_arena_strf(arena, LOSS_OF_DATA "%s%s%s",
                                             diff_subject(arena, removed), usage ? " (" : "",
                                             usage ?: "", usage ? ")" : ""));
        else
                worst_add_loss(report, "Trust", removals_of_access(tenant, parts));
}

/* A volume without a claim ends with its process, and so has no step. */
static void add_ephemeral(const MrParts *parts, const MrFacts *facts, MrArena *arena,
                          MrTree *report) {
        _cleanup_(mr_tree_freep) MrTree *nodes = mr_tree_new_map();

        PART_EACH (part, parts, MR_PART_VOLUME)
                if (part->volume.is_ephemeral && mr_facts_node(facts, part->volume.node) &&
                    !mr_claim_fact(facts, part->volume.claim).is_seen)
                        mr_tree_set(nodes, part->volume.node, NULL);
        if (mr_tree_size(nodes) > 0)
                worst_add_loss(
                        report, "Copies",
                        mr_arena_strf(arena, LOSS_OF_EPHEMERAL, mr_names_text(arena, nodes)));
}

void removals_find(const Registry *registry, const MrResource *resource, const MrFacts *facts,
                   MrParts *parts, Plan *plan, MrTree *report) {
        const MrTenantOps *ops = resource->is_deleted && resource->kind->about_kind
                                         ? registry_operand_of(registry, resource->kind)->tenants
                                         : NULL;
        MrOwned owned = {};

        if (resource->is_deleted)
                add_ephemeral(parts, facts, plan_arena(plan), report);
        if (!ops || ops->deletes_at_once)
                return;
        if (mr_parts_notes(parts)->kept_access)
                worst_add_loss(report, "Trust", removals_of_access(resource, parts));
        for (size_t i = 0; i < plan_size(plan); i++)
                if (plan_at(plan, i)->verb == MR_VERB_REMOVE && plan_at(plan, i)->manifest)
                        add(ops, resource, plan_at(plan, i)->manifest, facts, parts, report);
        /* What cannot be read now has no step, but goes once the cluster answers. */
        ops->owns(resource, plan_arena(plan), &owned);
        for (size_t i = 0; !owned.is_passive && i < owned.n; i++) {
                const MrManifest entity = {.kind = owned.items[i].kind,
                                           .name = owned.items[i].name};
                const MrEntityFact fact = mr_facts_entity(facts, entity.kind, entity.name);
                if (fact.unknown && !fact.owner)
                        add(ops, resource, &entity, facts, parts, report);
        }
}
