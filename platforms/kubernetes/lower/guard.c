/* The PodDisruptionBudget of a group of nodes.
 *
 * It uses minAvailable. For maxUnavailable, the disruption controller counts only sets that have a
 * pod. It would miss a node whose pod cannot be created, and allow a second eviction.
 *
 * A stopped cluster has no pods, so it uses maxUnavailable; see need_none().
 *
 * To follow the restart rules (sdk/drain.h), a group has two budgets that share no pod:
 *
 * - The first selects the pods with CAUGHT_UP_LABEL, which no template has. So the successor of an
 *   evicted pod does not count when it becomes ready, however late the daemon is.
 * - The second selects the other pods, and is always closed.
 *
 * A guard can leave some of its nodes to another; see internal/guards.h. Their budgets are written
 * first and removed last, so a pod may briefly have two budgets, but never none.
 *
 * A closed budget needs all pods. It does not select the exempt ones, so those can be evicted. */

#include "internal/effects.h"
#include "internal/guards.h"
#include "internal/names.h"
#include "lower.h"
#include "owner.h"
#include "sdk/drain.h"

#define POD_NAME_LABEL "statefulset.kubernetes.io/pod-name"

/* The group's workloads, and its nodes that left the spec but still run. The budget's selector
 * matches their pods, so each would otherwise allow one more eviction while it still holds data or
 * a vote. A group whose pools are all deleted has no role, and counts all nodes of its owner. */
static MrStrings nodes_of(const Lowering *lowering, const MrGuard *guard) {
        const char *role = NULL, *group = guard_whole_group(lowering->parts, guard);
        const MrNodeFact *fact;
        MrStrings nodes = {};

        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD) {
                if (!mr_streq(part->workload.group, group))
                        continue;
                role = part->workload.role;
                if (guard_takes(lowering->parts, lowering->facts, guard, part->workload.node))
                        mr_strings_add(lowering->arena, &nodes, part->workload.node);
        }
        if (!guard->tags.owner)
                return nodes;
        const char *owner = mr_owner_of_tags(lowering->arena, &guard->tags);
        const MrResource *cluster = guard->tags.whole ? guard->tags.whole : guard->tags.owner;
        for (size_t i = 0; (fact = mr_facts_next_node(lowering->facts, cluster->name, &i));)
                if (fact->state != MR_NODE_ABSENT && fact->state != MR_NODE_STOPPED &&
                    (!role || mr_streq(fact->role, role)) && mr_streq(fact->owner, owner) &&
                    !mr_parts_find_workload(lowering->parts, fact->node) &&
                    guard_takes(lowering->parts, lowering->facts, guard, fact->node))
                        mr_strings_add(lowering->arena, &nodes, fact->node);
        return nodes;
}

static const char *pod_name(const Lowering *lowering, const char *node) {
        return mr_arena_strdup(lowering->arena, mr_pod_name(node).text);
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

static bool is_labelled(const MrNodeFact *fact) {
        return fact && mr_tree_get(mr_tree_get(fact->object, "labels"), CAUGHT_UP_LABEL);
}

/* Returns why the first budget must stay closed, or NULL. */
static const char *label_pods(Lowering *lowering, const MrStrings *nodes) {
        const char *waits = NULL;

        for (size_t i = 0; i < nodes->n; i++) {
                const MrNodeFact *fact = mr_facts_node(lowering->facts, nodes->items[i]);
                if (is_labelled(fact))
                        continue;
                waits = mr_arena_strf(lowering->arena, "the pod of %s is being checked",
                                      nodes->items[i]);
                if (fact && fact->object && fact->state == MR_NODE_RUNNING &&
                    !mr_tree_get(lower_seen_set(lowering, fact->node), "unwritable"))
                        label_pod(lowering, fact);
        }
        return waits;
}

/* Only this platform knows of a claim that would go with its pod, or of a pod without a successor.
 */
static const char *first_irreplaceable(const Lowering *lowering, const MrStrings *nodes) {
        const char *why = NULL;

        for (size_t i = 0; !why && i < nodes->n; i++)
                why = lower_terminating(lowering, nodes->items[i])
                              ?: lower_no_return(lowering, nodes->items[i]);
        return why;
}

static void leave_out(MrTree *body, const char *label, const MrStrings *values) {
        if (values->n == 0)
                return;
        MrTree *rule = mr_tree_append(
                mr_tree_need_list(mr_tree_find(body, "spec.selector", false), "matchExpressions"),
                mr_tree_new_map());
        mr_tree_set_string(rule, "key", label);
        mr_tree_set_string(rule, "operator", "NotIn");
        for (size_t i = 0; i < values->n; i++)
                mr_tree_append(mr_tree_need_list(rule, "values"),
                               mr_tree_new_string(values->items[i]));
}

static void close_budget(const Lowering *lowering, const MrDrain *drain, const MrStrings *nodes,
                         MrTree *body) {
        MrStrings exempt = {};

        mr_tree_set_string(mr_tree_need_map(mr_tree_get(body, "metadata"), "annotations"),
                           CLOSED_ANNOTATION, "true");
        mr_tree_set_int(mr_tree_get(body, "spec"), "minAvailable", (int64_t) nodes->n);
        for (size_t i = 0; i < drain->exempt.n; i++)
                if (!lower_terminating(lowering, drain->exempt.items[i]))
                        mr_strings_add(lowering->arena, &exempt,
                                       pod_name(lowering, drain->exempt.items[i]));
        leave_out(body, POD_NAME_LABEL, &exempt);
}

/* Stock alerts fire on a budget that lacks healthy pods, so one without pods must not need any. It
 * still keeps each new pod. This change also makes the disruption controller count again, which it
 * does not do when a pod leaves a selector. */
static void need_none(MrTree *body, int64_t max_unavailable) {
        mr_tree_remove(mr_tree_get(body, "spec"), "minAvailable");
        mr_tree_set_int(mr_tree_get(body, "spec"), "maxUnavailable", max_unavailable);
}

static void need_none_if_empty(const Lowering *lowering, const MrStrings *nodes, MrTree *second) {
        for (size_t i = 0; i < nodes->n; i++)
                if (!is_labelled(mr_facts_node(lowering->facts, nodes->items[i])))
                        return;
        need_none(second, 0);
}

static MrTree *budget_new(const Lowering *lowering, const MrGuard *guard, const char *name) {
        MrTree *body = object_new(lowering, "policy/v1", "PodDisruptionBudget", name, &guard->tags);

        object_set_labels(mr_tree_need_map(mr_tree_need_map(body, "spec"), "selector"),
                          "matchLabels", &guard->selector);
        PART_EACH (part, lowering->parts, MR_PART_GUARD) {
                const MrPair *label = guard_label_within(&part->guard, guard);
                if (label)
                        leave_out(body, label->key,
                                  &(MrStrings){(const char *[]){label->value}, 1});
        }
        return body;
}

static int rank_of(const Lowering *lowering, const MrGuard *guard) {
        return mr_streq(guard_whole_group(lowering->parts, guard), guard->group) ? RANK_SHARED
                                                                                 : RANK_SHARED - 2;
}

static const MrManifest *add_budget(Lowering *lowering, MrTree *take_body, int rank) {
        return mr_manifests_add(lowering->out,
                                (MrManifest){.kind = "PodDisruptionBudget",
                                             .ns = lowering->ns,
                                             .name = mr_tree_string(mr_tree_find(
                                                     take_body, "metadata.name", false)),
                                             .rank = rank,
                                             .body = take_body});
}

/* The second budget is made first, so that no pod is ever without one. */
static void follow(Lowering *lowering, const MrGuard *guard, const MrDrain *drain,
                   const MrStrings *nodes, MrTree *take_first) {
        const char *obstacle = first_irreplaceable(lowering, nodes) ?: drain->waits;
        const char *waits = obstacle ?: label_pods(lowering, nodes);
        MrTree *second = budget_new(lowering, guard,
                                    mr_arena_strf(lowering->arena, "%s-returning", guard->group));

        mr_tree_set_string(
                mr_tree_need_map(mr_tree_find(take_first, "spec.selector", false), "matchLabels"),
                CAUGHT_UP_LABEL, "true");
        if (waits)
                close_budget(lowering, drain, nodes, take_first);
        close_budget(lowering, drain, nodes, second);
        need_none_if_empty(lowering, nodes, second);
        if (mr_effects(lowering->parts).keeps_nodes_down) {
                need_none(take_first, 0);
                need_none(second, 0);
        }
        leave_out(second, CAUGHT_UP_LABEL, &(MrStrings){(const char *[]){"true"}, 1});
        mr_manifests_gate_drains(lowering->out,
                                 add_budget(lowering, second, rank_of(lowering, guard) - 1), waits);
        mr_manifests_gate_drains(lowering->out,
                                 add_budget(lowering, take_first, rank_of(lowering, guard)), waits);
}

/* No daemon would ever open a budget that is printed for a user to apply. */
static const MrDrain *asked_drain(const Lowering *lowering, const MrGuard *guard) {
        return mr_environment(lowering->facts)->is_printed
                       ? NULL
                       : mr_parts_drain(lowering->parts, guard->group);
}

static const char *obstacle_of(const Lowering *lowering, const MrGuard *guard) {
        if (lowering->kube.disruption_budgets.no)
                return "the daemon is set to make no budgets";
        return guard->max_unavailable <= 0 ? "maxUnavailable of its podDisruptionBudget is 0"
                                           : NULL;
}

bool guard_lacks_label(const Lowering *lowering, const MrWorkload *workload) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, workload->node);

        PART_EACH (part, lowering->parts, MR_PART_GUARD)
                if (mr_streq(part->guard.group, workload->group))
                        return asked_drain(lowering, &part->guard) &&
                               !obstacle_of(lowering, &part->guard) && !is_labelled(fact);
        return false;
}

static const MrDrain *drain_of(Lowering *lowering, const MrGuard *guard) {
        const MrDrain *drain = asked_drain(lowering, guard);
        const char *obstacle = obstacle_of(lowering, guard);

        if (drain && obstacle)
                mr_manifests_warn(lowering->out, "SafeDrainIgnored",
                                  "drains of %s do not follow the restart rules, because %s; "
                                  "change that, or remove the annotation millrace.io/safe-drain",
                                  guard->group, obstacle);
        return obstacle ? NULL : drain;
}

void lower_guard(Lowering *lowering, const MrGuard *guard) {
        const MrDrain *drain = drain_of(lowering, guard);

        if (lowering->kube.disruption_budgets.no)
                return;
        MrTree *body = budget_new(lowering, guard, guard->group), *spec = mr_tree_get(body, "spec");
        const MrStrings nodes = nodes_of(lowering, guard);
        const int64_t least = (int64_t) nodes.n - guard->max_unavailable;

        /* Drain tools and apply/evict.c recognize maxUnavailable 0 as "never evict". */
        if (guard->max_unavailable <= 0)
                need_none(body, 0);
        else if (mr_effects(lowering->parts).keeps_nodes_down)
                need_none(body, guard->max_unavailable);
        else
                mr_tree_set_int(spec, "minAvailable", least > 0 ? least : 0);
        if (drain)
                follow(lowering, guard, drain, &nodes, body);
        else if (mr_effects(lowering->parts).keeps_nodes_down)
                mr_manifests_gate_drains(
                        lowering->out, add_budget(lowering, body, rank_of(lowering, guard)), NULL);
        else
                (void) add_budget(lowering, body, rank_of(lowering, guard));
}
