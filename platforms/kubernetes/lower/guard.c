/* The PodDisruptionBudget of a group of nodes.
 *
 * It uses minAvailable. For maxUnavailable, the disruption controller counts only sets that have a
 * pod. It would miss a node whose pod cannot be created, and allow a second eviction. */

#include "lower.h"
#include "owner.h"

/* Workloads of the group, and their role. */
static int64_t count_wanted(const Lowering *lowering, const char *group, const char **ret_role) {
        int64_t n = 0;

        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD) {
                if (!mr_streq(part->workload.group, group))
                        continue;
                *ret_role = part->workload.role;
                n++;
        }
        return n;
}

/* Counts the nodes that left the spec but still run. The budget's selector matches their pods, so
 * each would otherwise allow one more eviction while it still holds data or a vote. */
static int64_t count_leaving(const Lowering *lowering, const MrGuard *guard, const char *role) {
        const char *owner = mr_owner_of_tags(lowering->arena, &guard->tags);
        const MrResource *cluster = guard->tags.whole ? guard->tags.whole : guard->tags.owner;
        const MrNodeFact *fact;
        int64_t n = 0;

        for (size_t i = 0; (fact = mr_facts_next_node(lowering->facts, cluster->name, &i));)
                n += fact->state != MR_NODE_ABSENT && fact->state != MR_NODE_STOPPED &&
                     mr_streq(fact->role, role) && mr_streq(fact->owner, owner) &&
                     !mr_parts_find_workload(lowering->parts, fact->node);
        return n;
}

static int64_t least_available(const Lowering *lowering, const MrGuard *guard) {
        const char *role = NULL;
        int64_t n = count_wanted(lowering, guard->group, &role);

        if (role && guard->tags.owner)
                n += count_leaving(lowering, guard, role);
        return n > guard->max_unavailable ? n - guard->max_unavailable : 0;
}

void lower_guard(Lowering *lowering, const MrGuard *guard) {
        if (lowering->kube.disruption_budgets.no)
                return;
        MrTree *body = object_new(lowering, "policy/v1", "PodDisruptionBudget", guard->group,
                                  &guard->tags);
        MrTree *spec = mr_tree_need_map(body, "spec");

        /* Drain tools and apply/evict.c recognize maxUnavailable 0 as "never evict". */
        if (guard->max_unavailable <= 0)
                mr_tree_set_int(spec, "maxUnavailable", 0);
        else
                mr_tree_set_int(spec, "minAvailable", least_available(lowering, guard));
        object_set_labels(mr_tree_need_map(spec, "selector"), "matchLabels", &guard->selector);
        mr_manifests_add(lowering->out, (MrManifest){.kind = "PodDisruptionBudget",
                                                     .ns = lowering->ns,
                                                     .name = guard->group,
                                                     .rank = RANK_SHARED,
                                                     .body = body});
}
