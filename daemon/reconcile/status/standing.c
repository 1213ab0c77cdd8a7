/* How far a change of a cluster is, whether clients are served meanwhile, and whether it has
 * failed. */

#include "model/failed.h"
#include "private.h"
#include "reconcile/entities.h"
#include "reconcile/order/empty.h"
#include "reconcile/order/resize.h"

/* A node that restarts for a change comes back by itself, unless it fails. */
static bool is_broken(const NodeState *node) {
        return node->state == MR_NODE_FAILED ||
               (node->restarts > 0 && node->state != MR_NODE_RUNNING);
}

static bool has_ready_node(const NodeStates *nodes, const char *group) {
        MR_EACH (node, *nodes)
                if (node->is_ready && mr_streq(node->group, group))
                        return true;
        return false;
}

/* Whether each group has a ready node, and no other node is broken. */
static bool are_nodes_serving(const NodeStates *nodes) {
        MR_EACH (node, *nodes)
                if (!node->is_ready && (is_broken(node) || !has_ready_node(nodes, node->group)))
                        return false;
        return true;
}

/* The node has been told to stop, and its removal follows by itself. */
static bool is_under_way(const Step *step) {
        return !step->waits || (step_wait(step, WAIT_SECOND_CHECK) && !step->waits_for->next);
}

/* A removal may wait for as long as the user likes, and the rest of the spec is in force. */
static bool is_changing(const Plan *plan) {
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
static bool is_stuck(const JudgeInput *input) {
        for (size_t i = 0; i < plan_size(input->plan); i++) {
                const Step *step = plan_at(input->plan, i);
                if (is_under_way(step) || is_reloading(step) || step->verb == MR_VERB_RESTART ||
                    (step->is_gated && step->outcome == OUTCOME_LIMIT))
                        return false;
        }
        return node_states_ready(input->nodes) == input->nodes->n && plan_size(input->plan) > 0 &&
               !desire_progress(input->desire);
}

static const char *reconciling_reason(const JudgeInput *input) {
        if (!input->last.was_ready)
                return CREATING;
        /* The last node of a roll needs no further step, and is not back yet. */
        return is_changing(input->plan) || desire_progress(input->desire) || input->last.is_updating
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
static bool is_in_time(const JudgeInput *input) {
        if (input->pace.is_stalled)
                return desire_all_ready(input->desire) && !pending_restart(input->plan);
        return desire_all_ready(input->desire) || input->pace.nodes_move;
}

/* After a failure it is ready again only when the change is done. */
static bool is_served(const JudgeInput *input) {
        if (input->error || input->effects.outage || input->last.has_lost_service)
                return false;
        return mr_streq(reconciling_reason(input), UPDATING) && !is_stuck(input) &&
               is_in_time(input) && are_nodes_serving(input->nodes);
}

static bool has_step(const Plan *plan, const char *node) {
        for (size_t i = 0; i < plan_size(plan); i++)
                if (mr_streq(plan_at(plan, i)->node, node))
                        return true;
        return false;
}

/* What a change waits for, or NULL. A quick roll is spared a status for each state of each node. */
static const char *cause_of_wait(const JudgeInput *input) {
        const Plan *plan = input->plan;
        const Step *pending = pending_restart(plan),
                   *restart = pending
                                      ?: input->pace.is_stalled ? plan_waiting_restart(plan)
                                                                : NULL;
        const char *held = restart ? mr_arena_strf(input->arena, "restart %s waits: %s",
                                                   restart->subject, restart->waits)
                                   : NULL;

        MR_EACH (node, *input->nodes) {
                if (!node->is_late)
                        continue;
                const char *missing = status_missing(input->desire, plan, input->nodes);
                /* The late node explains the core's waits, but not those of an operand. */
                return held && restart->wait && restart->wait->gate
                               ? mr_arena_strf(input->arena, "%s; %s", missing, held)
                               : missing;
        }
        if (held)
                return held;
        for (size_t i = 0; i < plan_size(plan); i++)
                if (step_wait(plan_at(plan, i), "Window") ||
                    step_wait(plan_at(plan, i), "ProcedurePaused"))
                        return plan_at(plan, i)->waits;
        return NULL;
}

static const char *progress_of(const JudgeInput *input) {
        size_t n_done = 0;

        if (desire_progress(input->desire) || input->nodes->n == 0)
                return desire_progress(input->desire);
        MR_EACH (node, *input->nodes)
                n_done += node->is_ready && !has_step(input->plan, node->name);
        const char *cause = cause_of_wait(input);
        return mr_arena_strf(input->arena, "%zu of %zu nodes done%s%s", n_done, input->nodes->n,
                             cause ? "; " : "", cause ?: "");
}

static const char *missing_of(const JudgeInput *input) {
        const char *missing =
                input->error ?: status_missing(input->desire, input->plan, input->nodes);

        MR_EACH (node, *input->nodes) {
                const char *limits =
                        missing && input->facts && (node->is_late || is_broken(node))
                                ? resize_suspects(input->facts, node->name, input->arena)
                                : NULL;
                if (limits)
                        return mr_arena_strf(input->arena, "%s; %s", missing, limits);
        }
        if (!missing && input->sight.is_outdated)
                return "the changed settings are being read back";
        /* A view from before the last steps may show a restarted node as still ready. */
        if (!missing && input->last.is_reconciling && input->sight.is_unseen)
                return "the cluster is being checked after the last change";
        return missing;
}

/* See model/failed.h. The reason of Ready cannot tell: a healthy roll of a single node has the same
 * one as a crash. A crash loop never has the reason "Creating", which Argo CD takes for progress.
 */
static const char *failure_of(const JudgeInput *input) {
        const char *lack = input->desire ? desire_lack(input->desire).reason : NULL;

        if (input->pass == JUDGE_INVALID || input->refusal)
                return REASON_INVALID;
        if (input->pace.has_crash_loop)
                return NOT_READY;
        if (lack && mr_ends_with(lack, "Failed"))
                return lack;
        return input->pace.is_stalled ? REASON_TIMEOUT : NULL;
}

/* A planned outage replaces what the nodes would report, until they start again. */
static void note_outage(const MrEffects *effects, Standing *standing) {
        if (!effects->keeps_nodes_down) {
                standing->reason = "Starting";
                return;
        }
        standing->reason = effects->rests ? MR_STOPPED : "Stopping";
        standing->missing = effects->outage;
        standing->progress = effects->rests ? NULL : effects->outage;
}

Standing judge_standing(const JudgeInput *input) {
        const Desire *desire = input->desire;

        if (input->pass != JUDGE_PLANNED)
                return (Standing){input->error, input->error_reason, failure_of(input)};
        if (desire->state.reason)
                return (Standing){.missing = input->error ?: desire->state.message,
                                  .reason = desire->state.reason,
                                  .activity = desire->state.reason,
                                  .progress = desire_progress(desire),
                                  .has_nodes = true};
        Standing standing = {.missing = missing_of(input),
                             .reason = input->error            ? "Error"
                                       : input->last.was_ready ? NOT_READY
                                                               : CREATING,
                             .failure = failure_of(input),
                             .activity = reconciling_reason(input),
                             .is_served = is_served(input),
                             .has_nodes = input->nodes->n > 0};
        if (standing.missing || is_changing(input->plan) || desire_progress(desire))
                standing.progress = progress_of(input);
        if (input->pace.is_planned_outage && !input->error)
                note_outage(&input->effects, &standing);
        return standing;
}
