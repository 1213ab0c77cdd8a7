/* How far a change of a resource is, and whether clients are served meanwhile. */

#include "engine/monitor/progress.h"
#include "model/conditions.h"
#include "model/facts-unready.h"
#include "private.h"
#include "reconcile/entities.h"
#include "reconcile/order/empty.h"
#include "reconcile/readiness.h"

#define CREATING "Creating"
#define UPDATING "Updating"
#define QUICK_SEC 30

/* A node that restarts for a change comes back by itself, unless it fails. */
static bool is_broken(const MrFacts *facts, const char *node) {
        const MrNodeFact *fact = mr_facts_node(facts, node);

        return fact && (fact->state == MR_NODE_FAILED ||
                        (fact->restarts > 0 && fact->state != MR_NODE_RUNNING));
}

static bool has_ready_node(const Desire *desire, const MrFacts *facts, const char *group) {
        for (size_t i = 0; i < mr_manifests_nodes(desire->wanted); i++) {
                const MrNodeWanted *wanted = mr_manifests_node_at(desire->wanted, i);
                if (mr_streq(wanted->group, group) &&
                    desire_node_is_ready(desire, facts, wanted->node))
                        return true;
        }
        return false;
}

/* Whether each group has a ready node, and no other node is broken. */
static bool are_nodes_serving(const Desire *desire, const MrFacts *facts) {
        for (size_t i = 0; i < mr_manifests_nodes(desire->wanted); i++) {
                const MrNodeWanted *wanted = mr_manifests_node_at(desire->wanted, i);
                if (!desire_node_is_ready(desire, facts, wanted->node) &&
                    (is_broken(facts, wanted->node) ||
                     !has_ready_node(desire, facts, wanted->group)))
                        return false;
        }
        return true;
}

/* The node has been told to stop, and its removal follows by itself. */
static bool is_under_way(const Step *step) {
        return !step->waits || (step_wait(step, WAIT_SECOND_CHECK) && !step->waits_for->next);
}

/* A removal may wait for as long as the user likes, and the rest of the spec is in force. */
bool status_is_changing(const Plan *plan) {
        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                if (!step->is_repair && (step->verb != MR_VERB_REMOVE || is_under_way(step)))
                        return true;
        }
        return false;
}

static bool is_reloading(const Step *step) {
        return step->manifest && step->manifest->pending &&
               mr_tree_get(step->manifest->body, ENTITY_RELOADS);
}

/* Whether steps wait for something that no other step or node will provide. */
static bool is_stuck(const Desire *desire, const Plan *plan, const MrFacts *facts) {
        for (size_t i = 0; i < plan_size(plan); i++)
                if (is_under_way(plan_at(plan, i)) || is_reloading(plan_at(plan, i)) ||
                    plan_at(plan, i)->verb == MR_VERB_RESTART)
                        return false;
        for (size_t i = 0; i < mr_manifests_nodes(desire->wanted); i++)
                if (!desire_node_is_ready(desire, facts,
                                          mr_manifests_node_at(desire->wanted, i)->node))
                        return false;
        return plan_size(plan) > 0 && !desire_progress(desire);
}

/* Only a Kafka's status has LAST_VERSION. The condition Reconciling outlasts failed passes, so it
 * remembers the same for other kinds. */
bool status_was_ready(const MrTree *old) {
        const MrTree *last =
                mr_tree_element(mr_tree_get(old, "conditions"), "type", CONDITION_RECONCILING);

        return mr_tree_get(old, LAST_VERSION) ||
               (last && !mr_streq(mr_tree_get_string(last, "reason"), CREATING));
}

const char *status_activity(const MrTree *old, const Desire *desire, const Plan *plan) {
        const MrTree *last =
                mr_tree_element(mr_tree_get(old, "conditions"), "type", CONDITION_RECONCILING);

        if (!status_was_ready(old))
                return CREATING;
        /* The last node of a roll needs no further step, and is not back yet. */
        return status_is_changing(plan) || desire_progress(desire) ||
                               mr_streq(mr_tree_get_string(last, "reason"), UPDATING)
                       ? UPDATING
                       : REPAIRING;
}

/* The first restart of a node that could not start, or NULL. */
static const Step *pending_restart(const Plan *plan) {
        for (size_t i = 0; i < plan_size(plan); i++)
                if (plan_at(plan, i)->verb == MR_VERB_RESTART &&
                    step_wait(plan_at(plan, i), "Pending"))
                        return plan_at(plan, i);
        return NULL;
}

/* A hold stops the clock of a change, but a node that stays down is no longer restarting. */
static bool is_in_time(const Tracked *tracked, const Desire *desire, const Plan *plan) {
        if (progress_is_stalled(tracked))
                return desire_all_ready(desire) && !pending_restart(plan);
        return desire_all_ready(desire) || progress_is_healthy(tracked) ||
               monitor_unchanged_usec(tracked) < PROGRESS_PATIENCE_USEC;
}

bool status_is_served(const Tracked *tracked, const MrTree *old, const Desire *desire,
                      const Plan *plan, const MrFacts *facts) {
        const MrTree *ready =
                mr_tree_element(mr_tree_get(old, "conditions"), "type", CONDITION_READY);

        /* After a failure it is ready again when the change is done. */
        if (mr_streq(mr_tree_get_string(ready, "reason"), NOT_READY))
                return false;
        return mr_streq(status_activity(old, desire, plan), UPDATING) &&
               !is_stuck(desire, plan, facts) && is_in_time(tracked, desire, plan) &&
               are_nodes_serving(desire, facts);
}

static bool has_step(const Plan *plan, const char *node) {
        for (size_t i = 0; i < plan_size(plan); i++)
                if (mr_streq(plan_at(plan, i)->node, node))
                        return true;
        return false;
}

/* What a change waits for, or NULL. A quick roll is spared a status for each state of each node. */
static char *cause_of_wait(const Tracked *tracked, const Desire *desire, const Plan *plan,
                           const MrFacts *facts) {
        const Step *pending = pending_restart(plan),
                   *restart = pending ?: plan_waiting_restart(plan);

        for (size_t i = 0; i < mr_manifests_nodes(desire->wanted); i++) {
                const char *node = mr_manifests_node_at(desire->wanted, i)->node;
                const MrNodeFact *fact = mr_facts_node(facts, node);
                if (fact && !desire_node_is_ready(desire, facts, node) &&
                    (facts_node_unready(facts, node) ||
                     (fact->since > 0 && mr_facts_now(facts) - fact->since >= QUICK_SEC)))
                        return status_missing(desire, plan, facts);
        }
        if (pending || (restart && progress_is_stalled(tracked)))
                return mr_strf("restart %s waits: %s", restart->subject, restart->waits);
        for (size_t i = 0; i < plan_size(plan); i++)
                if (step_wait(plan_at(plan, i), "Window") ||
                    step_wait(plan_at(plan, i), "ProcedurePaused"))
                        return mr_strdup(plan_at(plan, i)->waits);
        return NULL;
}

char *status_progress(const Tracked *tracked, const Desire *desire, const Plan *plan,
                      const MrFacts *facts) {
        size_t n = mr_manifests_nodes(desire->wanted), n_done = 0;

        if (desire_progress(desire))
                return mr_strdup(desire_progress(desire));
        for (size_t i = 0; i < n; i++) {
                const char *node = mr_manifests_node_at(desire->wanted, i)->node;
                n_done += desire_node_is_ready(desire, facts, node) && !has_step(plan, node);
        }
        _cleanup_free_ char *cause = cause_of_wait(tracked, desire, plan, facts);
        return n > 0 ? mr_strf("%zu of %zu nodes done%s%s", n_done, n, cause ? "; " : "",
                               cause ?: "")
                     : NULL;
}
