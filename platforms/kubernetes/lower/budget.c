/* The PodDisruptionBudget of a group of nodes.
 *
 * It uses minAvailable. For maxUnavailable, the disruption controller counts only sets that have a
 * pod. It would miss a node whose pod cannot be created, and allow a second eviction.
 *
 * Admission policies and the upgrades of AKS refuse maxUnavailable 0, so only a spec can ask for
 * that; see shut().
 *
 * To follow the restart rules (sdk/drain.h), a group has two budgets that share no pod:
 *
 * - The first selects the pods with CAUGHT_UP_LABEL, which no template has. So the successor of an
 *   evicted pod does not count when it becomes ready, however late the daemon is.
 * - The second selects the other pods, and is always shut.
 *
 * Unless the spec asks for those two, a group keeps its plain budget until all its pods have taken
 * the label. It returns to that budget if the daemon could not open the first one again.
 *
 * A guard can leave some of its nodes to another; see internal/guards.h. Their budgets are written
 * first and removed last, so a pod may briefly have two budgets, but never none.
 *
 * A closed budget needs all its pods. It does not select the exempt ones, so those can be evicted.
 */

#include <inttypes.h>

#include "internal/effects.h"
#include "internal/guards.h"
#include "internal/names.h"
#include "lower.h"
#include "owner.h"
#include "sdk/drain.h"
#include "spelling.h"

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

static bool may_label(const Lowering *lowering, const MrNodeFact *fact) {
        return fact && fact->object && fact->state == MR_NODE_RUNNING &&
               !mr_tree_get(lower_seen_set(lowering, fact->node), "unwritable");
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
                if (may_label(lowering, fact))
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

static void exclude_label(MrTree *body, const char *label, const MrStrings *values) {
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

/* The pods that a closed budget leaves out. */
static MrStrings exempt_pods(const Lowering *lowering, const MrDrain *drain) {
        MrStrings pods = {};

        for (size_t i = 0; i < drain->exempt.n; i++)
                if (!lower_terminating(lowering, drain->exempt.items[i]))
                        mr_strings_add(lowering->arena, &pods,
                                       pod_name(lowering, drain->exempt.items[i]));
        return pods;
}

static void mark_closed(MrTree *body) {
        mr_tree_set_string(mr_tree_need_map(mr_tree_get(body, "metadata"), "annotations"),
                           CLOSED_ANNOTATION, "true");
}

/* With neither bound, the disruption controller expects no pod and allows no eviction, not even of
 * an unready pod. It needs no healthy pod either, so no stock alert fires. */
static void shut(MrTree *body) {
        mark_closed(body);
        mr_tree_remove(mr_tree_get(body, "spec"), "minAvailable");
}

/* Checks before an upgrade refuse a budget that needs more pods than it has. But one that needs
 * fewer than all nodes but one would let an unready pod go beside a missing one. Pods that are
 * about to be labelled count, or their label would open the budget under a restart. */
static void close_first(const Lowering *lowering, const MrStrings *nodes, const MrStrings *exempt,
                        bool labels_all, MrTree *body) {
        size_t n = 0;

        for (size_t i = 0; i < nodes->n; i++) {
                const MrNodeFact *fact = mr_facts_node(lowering->facts, nodes->items[i]);
                n += (is_labelled(fact) || (labels_all && may_label(lowering, fact))) &&
                     !mr_strings_has(exempt, pod_name(lowering, nodes->items[i]));
        }
        mark_closed(body);
        mr_tree_set_int(mr_tree_get(body, "spec"), "minAvailable",
                        (int64_t) (n < nodes->n ? nodes->n - 1 : n));
        exclude_label(body, POD_NAME_LABEL, exempt);
}

static MrTree *budget_new(const Lowering *lowering, const MrGuard *guard, const char *name) {
        MrTree *body = object_new(lowering, "policy/v1", "PodDisruptionBudget", name, &guard->tags);

        object_set_labels(mr_tree_need_map(mr_tree_need_map(body, "spec"), "selector"),
                          "matchLabels", &guard->selector);
        PART_EACH (part, lowering->parts, MR_PART_GUARD) {
                const MrPair *label = guard_label_within(&part->guard, guard);
                if (label)
                        exclude_label(body, label->key,
                                      &(MrStrings){(const char *[]){label->value}, 1});
        }
        return body;
}

static int rank_of(const Lowering *lowering, const MrGuard *guard) {
        return mr_streq(guard_whole_group(lowering->parts, guard), guard->group) ? RANK_SHARED
                                                                                 : RANK_SHARED - 2;
}

static const MrManifest *add_budget(Lowering *lowering, MrTree *take_body, int rank) {
        return mr_manifests_add(
                lowering->out, (MrManifest){.kind = "PodDisruptionBudget",
                                            .ns = lowering->ns,
                                            .name = mr_tree_find_string(take_body, "metadata.name"),
                                            .rank = rank,
                                            .body = take_body});
}

static const char *second_name(const Lowering *lowering, const MrGuard *guard) {
        return mr_arena_strf(lowering->arena, "%s" RETURNING_SUFFIX, guard->group);
}

/* The second budget is made first, so that no pod is ever without one. */
static void add_safe_drain_budgets(Lowering *lowering, const MrGuard *guard, const MrDrain *drain,
                                   const MrStrings *nodes, MrTree *take_first) {
        const char *obstacle = first_irreplaceable(lowering, nodes) ?: drain->wait.message;
        const char *waits = obstacle ?: label_pods(lowering, nodes);
        const MrStrings exempt = exempt_pods(lowering, drain);
        MrTree *second = budget_new(lowering, guard, second_name(lowering, guard));

        mr_tree_set_string(
                mr_tree_need_map(mr_tree_find(take_first, "spec.selector", false), "matchLabels"),
                CAUGHT_UP_LABEL, "true");
        if (waits)
                close_first(lowering, nodes, &exempt, !obstacle, take_first);
        if (mr_effects(lowering->parts).keeps_nodes_down)
                shut(take_first);
        shut(second);
        exclude_label(second, POD_NAME_LABEL, &exempt);
        exclude_label(second, CAUGHT_UP_LABEL, &(MrStrings){(const char *[]){"true"}, 1});
        mr_manifests_gate_drains(lowering->out,
                                 add_budget(lowering, second, rank_of(lowering, guard) - 1), waits);
        mr_manifests_gate_drains(lowering->out,
                                 add_budget(lowering, take_first, rank_of(lowering, guard)), waits);
}

/* --- which budgets a group gets */

/* See KubeEnvironment.budgets. */
static const MrTree *seen_budget(const Lowering *lowering, const char *name) {
        return mr_tree_get(lowering->kube.budgets,
                           mr_arena_strf(lowering->arena, "%s/%s", lowering->ns, name));
}

/* No daemon would ever open a budget that is printed for a user to apply. */
static const MrDrain *asked_drain(const Lowering *lowering, const MrGuard *guard) {
        return mr_environment(lowering->facts)->is_printed
                       ? NULL
                       : mr_parts_drain(lowering->parts, guard->group);
}

static bool is_explicit(const MrGuard *guard) {
        return mr_is_word(guard_annotation(guard, SAFE_DRAIN_ANNOTATION), "true");
}

/* How the user has chosen another budget, or NULL. The restart rules check only one node. */
static const char *other_choice(const Lowering *lowering, const MrGuard *guard) {
        if (lowering->kube.disruption_budgets.no)
                return "the daemon is set to make no budgets";
        if (guard->max_unavailable == 0 || (guard->max_unavailable > 1 && !is_explicit(guard)))
                return mr_arena_strf(lowering->arena,
                                     "maxUnavailable of its podDisruptionBudget is %" PRId64,
                                     guard->max_unavailable);
        return NULL;
}

/* Only a spec that asks for the label restarts a node for it, or waits for a policy that may refuse
 * no more than the daemon's dry run. */
static const char *refusal_of_node(const Lowering *lowering, const MrGuard *guard,
                                   const char *node) {
        const MrTree *seen = lower_seen_set(lowering, node);
        const char *why = mr_tree_get_string(seen, "label_refused");

        if (!why && (!is_explicit(guard) || mr_tree_get(seen, "stays_unwritable")))
                why = mr_tree_get_string(seen, "unwritable");
        if (why && !is_labelled(mr_facts_node(lowering->facts, node)))
                return mr_arena_strf(lowering->arena, "the pod %s cannot get the label %s: %s",
                                     pod_name(lowering, node), CAUGHT_UP_LABEL, why);
        if (mr_tree_get(seen, "next_denied") && !is_explicit(guard))
                return mr_arena_strf(lowering->arena,
                                     "a policy denies the dry run for the next pod of %s", node);
        return NULL;
}

/* Why the daemon cannot keep the two budgets, or NULL. */
static const char *refusal_of(const Lowering *lowering, const MrGuard *guard,
                              const MrStrings *nodes) {
        const char *why = mr_tree_string(seen_budget(lowering, guard->group));

        if (why)
                return mr_arena_strf(lowering->arena, "the budget %s cannot be created: %s",
                                     second_name(lowering, guard), why);
        for (size_t i = 0; !why && i < nodes->n; i++)
                why = refusal_of_node(lowering, guard, nodes->items[i]);
        return why;
}

bool budget_lacks_label(const Lowering *lowering, const MrWorkload *workload) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, workload->node);

        PART_EACH (part, lowering->parts, MR_PART_GUARD)
                if (mr_streq(part->guard.group, workload->group))
                        return asked_drain(lowering, &part->guard) && is_explicit(&part->guard) &&
                               !other_choice(lowering, &part->guard) && !is_labelled(fact);
        return false;
}

/* Returns whether all pods have the label. They first get it in a ready cluster, because a daemon
 * that cannot reach the nodes would never open their budget. */
static bool prepare_pods(Lowering *lowering, const MrStrings *nodes) {
        const MrDrain *all = mr_parts_drain(lowering->parts, GUARD_ALL_NODES);
        size_t n = 0;

        for (size_t i = 0; i < nodes->n; i++)
                n += is_labelled(mr_facts_node(lowering->facts, nodes->items[i]));
        if (mr_effects(lowering->parts).keeps_nodes_down)
                return false;
        if (all && !all->wait.message)
                (void) label_pods(lowering, nodes);
        return n > 0 && n == nodes->n;
}

/* The verdict that the group's budgets follow, or NULL for the plain budget. */
static const MrDrain *drain_of(Lowering *lowering, const MrGuard *guard, const MrStrings *nodes) {
        const MrDrain *drain = asked_drain(lowering, guard);
        const char *choice = other_choice(lowering, guard);

        if (!drain || (choice && !is_explicit(guard)))
                return NULL;
        const char *why = choice ?: refusal_of(lowering, guard, nodes);
        if (why) {
                mr_manifests_warn(lowering->out, "SafeDrainIgnored",
                                  "drains of %s do not wait for replicas, because %s; change that, "
                                  "or set the annotation " SAFE_DRAIN_ANNOTATION " to false",
                                  guard->group, why);
                return NULL;
        }
        const bool has_second = seen_budget(lowering, second_name(lowering, guard));
        /* A pause adds no budget, and brings back none that the user has deleted. */
        if (guard_is_paused(guard))
                return has_second && seen_budget(lowering, guard->group) ? drain : NULL;
        return has_second || is_explicit(guard) || prepare_pods(lowering, nodes) ? drain : NULL;
}

void lower_budget(Lowering *lowering, const MrGuard *guard) {
        const MrStrings nodes = nodes_of(lowering, guard);
        const MrDrain *drain = drain_of(lowering, guard, &nodes);
        const bool is_stopped = mr_effects(lowering->parts).keeps_nodes_down;
        const int64_t most = guard->max_unavailable;

        if (lowering->kube.disruption_budgets.no)
                return;
        if (most == 0)
                mr_manifests_warn(
                        lowering->out, "DrainsBlocked",
                        "the podDisruptionBudget of %s has maxUnavailable: 0, which blocks every "
                        "drain, and AKS refuses to upgrade while it exists; remove that field",
                        guard->group);
        MrTree *body = budget_new(lowering, guard, guard->group), *spec = mr_tree_get(body, "spec");

        /* Drain tools recognize maxUnavailable 0 as "never evict". Stock alerts fire on a budget
         * that lacks healthy pods, so that of a stopped cluster must not need any. */
        if (most == GUARD_SHUT)
                shut(body);
        else if (most == 0 || (is_stopped && !drain))
                mr_tree_set_int(spec, "maxUnavailable", most);
        else
                mr_tree_set_int(spec, "minAvailable",
                                (int64_t) nodes.n > most ? (int64_t) nodes.n - most : 0);
        if (drain)
                return add_safe_drain_budgets(lowering, guard, drain, &nodes, body);
        const MrManifest *plain = add_budget(lowering, body, rank_of(lowering, guard));
        if (is_stopped)
                mr_manifests_gate_drains(lowering->out, plain, NULL);
}
