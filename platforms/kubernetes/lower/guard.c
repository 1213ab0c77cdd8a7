/* The PodDisruptionBudget of a group of nodes.
 *
 * It uses minAvailable. For maxUnavailable, the disruption controller counts only sets that have a
 * pod. It would miss a node whose pod cannot be created, and allow a second eviction.
 *
 * A budget that follows the restart rules has two forms; see sdk/drain.h:
 *
 * - Closed, it needs all pods. It does not select the exempt ones, so those can be evicted.
 * - Open, it selects only pods with CAUGHT_UP_LABEL, which no template has. So the successor of an
 *   evicted pod does not count when it becomes ready, however late the daemon is. */

#include "lower.h"
#include "owner.h"
#include "sdk/drain.h"

#define POD_NAME_LABEL "statefulset.kubernetes.io/pod-name"

/* The group's workloads, and its nodes that left the spec but still run. The budget's selector
 * matches their pods, so each would otherwise allow one more eviction while it still holds data or
 * a vote. */
static MrStrings nodes_of(const Lowering *lowering, const MrGuard *guard) {
        const char *role = NULL;
        const MrNodeFact *fact;
        MrStrings nodes = {};

        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD) {
                if (!mr_streq(part->workload.group, guard->group))
                        continue;
                role = part->workload.role;
                mr_strings_add(lowering->arena, &nodes, part->workload.node);
        }
        if (!role || !guard->tags.owner)
                return nodes;
        const char *owner = mr_owner_of_tags(lowering->arena, &guard->tags);
        const MrResource *cluster = guard->tags.whole ? guard->tags.whole : guard->tags.owner;
        for (size_t i = 0; (fact = mr_facts_next_node(lowering->facts, cluster->name, &i));)
                if (fact->state != MR_NODE_ABSENT && fact->state != MR_NODE_STOPPED &&
                    mr_streq(fact->role, role) && mr_streq(fact->owner, owner) &&
                    !mr_parts_find_workload(lowering->parts, fact->node))
                        mr_strings_add(lowering->arena, &nodes, fact->node);
        return nodes;
}

static const char *pod_name(const Lowering *lowering, const char *node) {
        return mr_arena_strf(lowering->arena, "%s-0", node);
}

/* The step belongs to no node, so that it waits for no hold and no restart. It replaces any other
 * change of the pod, which the next pass plans again. */
static void label_pod(Lowering *lowering, const MrNodeFact *fact) {
        MrTree *body = mr_tree_copy(fact->object);

        mr_tree_set_string(mr_tree_need_map(body, "labels"), CAUGHT_UP_LABEL, "true");
        const MrManifest *pod =
                mr_manifests_add(lowering->out, (MrManifest){.kind = "Pod",
                                                             .ns = lowering->ns,
                                                             .name = pod_name(lowering, fact->node),
                                                             .rank = RANK_POD,
                                                             .keep = true,
                                                             .body = body});
        mr_manifests_gate_drains(lowering->out, pod, NULL);
}

/* The open budget would not guard a pod without the label. Returns why it must wait, or NULL. */
static const char *label_pods(Lowering *lowering, const MrStrings *nodes) {
        const char *waits = NULL;

        for (size_t i = 0; i < nodes->n; i++) {
                const MrNodeFact *fact = mr_facts_node(lowering->facts, nodes->items[i]);
                if (fact && mr_tree_get(mr_tree_get(fact->object, "labels"), CAUGHT_UP_LABEL))
                        continue;
                waits = mr_arena_strf(lowering->arena, "the pod of %s is being checked",
                                      nodes->items[i]);
                if (fact && fact->object && fact->state == MR_NODE_RUNNING)
                        label_pod(lowering, fact);
        }
        return waits;
}

/* Only this platform knows of a claim that would go with its pod. */
static const char *first_terminating(const Lowering *lowering, const MrStrings *nodes) {
        const char *why = NULL;

        for (size_t i = 0; !why && i < nodes->n; i++)
                why = lower_terminating(lowering, nodes->items[i]);
        return why;
}

static void leave_out(const Lowering *lowering, const MrStrings *exempt, MrTree *selector) {
        _cleanup_(mr_tree_freep) MrTree *rule = mr_tree_new_map();

        mr_tree_set_string(rule, "key", POD_NAME_LABEL);
        mr_tree_set_string(rule, "operator", "NotIn");
        for (size_t i = 0; i < exempt->n; i++)
                if (!lower_terminating(lowering, exempt->items[i]))
                        mr_tree_append(mr_tree_need_list(rule, "values"),
                                       mr_tree_new_string(pod_name(lowering, exempt->items[i])));
        if (mr_tree_get(rule, "values"))
                mr_tree_append(mr_tree_need_list(selector, "matchExpressions"), TAKE(rule));
}

/* Gives the budget one of its two forms. Returns why it is closed, or NULL. */
static const char *follow(Lowering *lowering, const MrDrain *drain, const MrStrings *nodes,
                          MrTree *body) {
        const char *waits = first_terminating(lowering, nodes) ?: drain->waits ?: label_pods(lowering, nodes);
        MrTree *spec = mr_tree_get(body, "spec"), *selector = mr_tree_get(spec, "selector");

        if (!waits) {
                mr_tree_set_string(mr_tree_need_map(selector, "matchLabels"), CAUGHT_UP_LABEL,
                                   "true");
                return NULL;
        }
        mr_tree_set_string(mr_tree_need_map(mr_tree_get(body, "metadata"), "annotations"),
                           CLOSED_ANNOTATION, "true");
        mr_tree_set_int(spec, "minAvailable", (int64_t) nodes->n);
        leave_out(lowering, &drain->exempt, selector);
        return waits;
}

/* No daemon would ever open a budget that is printed for a user to apply. */
static const MrDrain *drain_of(const Lowering *lowering, const MrGuard *guard) {
        return guard->max_unavailable > 0 && !mr_environment(lowering->facts)->is_printed
                       ? mr_parts_drain(lowering->parts, guard->group)
                       : NULL;
}

void lower_guard(Lowering *lowering, const MrGuard *guard) {
        if (lowering->kube.disruption_budgets.no)
                return;
        MrTree *body = object_new(lowering, "policy/v1", "PodDisruptionBudget", guard->group,
                                  &guard->tags);
        MrTree *spec = mr_tree_need_map(body, "spec");
        const MrStrings nodes = nodes_of(lowering, guard);
        const MrDrain *drain = drain_of(lowering, guard);
        const int64_t least = (int64_t) nodes.n - guard->max_unavailable;

        /* Drain tools and apply/evict.c recognize maxUnavailable 0 as "never evict". */
        if (guard->max_unavailable <= 0)
                mr_tree_set_int(spec, "maxUnavailable", 0);
        else
                mr_tree_set_int(spec, "minAvailable", least > 0 ? least : 0);
        object_set_labels(mr_tree_need_map(spec, "selector"), "matchLabels", &guard->selector);
        const char *waits = drain ? follow(lowering, drain, &nodes, body) : NULL;
        const MrManifest *budget =
                mr_manifests_add(lowering->out, (MrManifest){.kind = "PodDisruptionBudget",
                                                             .ns = lowering->ns,
                                                             .name = guard->group,
                                                             .rank = RANK_SHARED,
                                                             .body = body});
        if (drain)
                mr_manifests_gate_drains(lowering->out, budget, waits);
}
