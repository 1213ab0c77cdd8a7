/* Drains, the eviction API and the disruption controller. The controller is never late, and a drain
 * asks again at every tick. */

#include "objects.h"

#define BUDGET "PodDisruptionBudget"

static MrTree *find(const MrTree *tree, const char *path) {
        return mr_tree_find(tree, path, false);
}

/* The only operator of an expression is NotIn. */
static bool selects(const MrTree *budget, const MrTree *pod) {
        const MrTree *labels = find(pod, "metadata.labels"),
                     *wanted = find(budget, "spec.selector.matchLabels");

        MR_TREE_EACH (value, wanted)
                if (!mr_tree_equal(value, mr_tree_get(labels, mr_tree_key(wanted, value_at))))
                        return false;
        MR_TREE_EACH (rule, find(budget, "spec.selector.matchExpressions"))
                MR_TREE_EACH_IN (value, rule, "values")
                        if (mr_tree_equal(value,
                                          mr_tree_get(labels, mr_tree_get_string(rule, "key"))))
                                return false;
        return true;
}

static const MrTree *budget_of(const SimKafka *kafka, const MrTree *pod) {
        MR_TREE_EACH (budget, objects_of(kafka, BUDGET))
                if (selects(budget, pod))
                        return budget;
        return NULL;
}

size_t evictions_count_budgets(const SimKafka *kafka, const MrTree *pod) {
        size_t n = 0;

        MR_TREE_EACH (budget, objects_of(kafka, BUDGET))
                n += selects(budget, pod);
        return n;
}

int64_t evictions_count_pods(const SimKafka *kafka, const MrTree *budget) {
        int64_t n = 0;

        MR_TREE_EACH (pod, objects_of(kafka, POD))
                n += selects(budget, pod);
        return n;
}

static bool is_healthy(const MrTree *pod) {
        return !object_is_deleted(pod) &&
               mr_streq(mr_tree_string(find(pod, "status.conditions[Ready].status")), "True");
}

/* A pod that does not run yet needs no budget. An unready one needs a budget that is met. A budget
 * without a bound expects no pods, and so allows nothing. */
static bool evictions_allow(const SimKafka *kafka, const MrTree *pod) {
        const MrTree *budget = budget_of(kafka, pod);
        int64_t n_healthy = 0, n = 0;

        if (!budget || !find(pod, "status.phase"))
                return true;
        if (evictions_count_budgets(kafka, pod) > 1 ||
            (!find(budget, "spec.minAvailable") && !find(budget, "spec.maxUnavailable")))
                return false;
        MR_TREE_EACH (other, objects_of(kafka, POD))
                if (selects(budget, other)) {
                        n++;
                        n_healthy += is_healthy(other);
                }
        const int64_t desired =
                mr_tree_int(find(budget, "spec.minAvailable"),
                            n - mr_tree_int(find(budget, "spec.maxUnavailable"), 0));
        return n_healthy > desired || (!is_healthy(pod) && n_healthy == desired && desired > 0);
}

/* Only a budget that follows the restart rules is asked. The daemon deletes the pod if that one is
 * closed, and after a minute if any other refuses. */
bool evictions_refuse_restart(const SimKafka *kafka, const MrTree *pod) {
        return is_healthy(pod) &&
               find(budget_of(kafka, pod),
                    "spec.selector.matchLabels[\"millrace.io/caught-up\"]") &&
               !find(budget_of(kafka, pod), "metadata.annotations[\"millrace.io/closed\"]") &&
               !evictions_allow(kafka, pod);
}

const char *sim_kubernetes_held_drain(const Sim *sim) {
        const MrTree *all = sim->kafka->kubernetes->neighbours;

        MR_TREE_EACH (neighbours, all)
                if (mr_tree_get(neighbours, "drain"))
                        return mr_tree_key(all, neighbours_at);
        return NULL;
}

void evictions_review(SimKafka *kafka) {
        const MrTree *all = kafka->kubernetes->neighbours;

        MR_TREE_EACH (neighbours, all) {
                MrTree *pod = pod_of(kafka, mr_tree_key(all, neighbours_at));
                if (!mr_tree_get(neighbours, "drain") || (pod && !evictions_allow(kafka, pod)))
                        continue;
                mr_tree_remove((MrTree *) neighbours, "drain");
                if (!pod)
                        continue;
                model_changed(kafka, "a drain evicts %s", object_name(pod));
                mr_tree_set_bool(mr_tree_get(pod, "sim"), "is_evicted", true);
                object_delete(kafka, POD, object_name(pod));
        }
}

void sim_kubernetes_drain(Sim *sim, const char *node) {
        mr_tree_set_bool(mr_tree_need_map(sim->kafka->kubernetes->neighbours, node), "drain", true);
}
