/* Finds the worst about a cluster: in the findings of its operands, its nodes, its tenants and its
 * waits. See sdk/verdict.h. */

#include "internal/observed.h"
#include "private.h"
#include "reconcile/order/empty.h"

typedef struct Judge {
        const JudgeInput *input;
        const Standing *standing;
        const Conditions *conditions;
        MrArena *arena;
        MrTree *unready, *down; /* maps: the names of nodes */
        MrFinding worst;
        bool is_unread; /* a finding is Unknown, so unready nodes may well serve */
} Judge;

/* Of two equal verdicts the first stays. Does nothing without a message. */
static void find(Judge *judge, MrVerdict verdict, const char *message, MrTree *entities) {
        judge->is_unread |= message && verdict == MR_VERDICT_UNKNOWN;
        if (message && verdict > judge->worst.verdict)
                judge->worst = (MrFinding){verdict, message, entities};
}

/* --- nodes and data */

/* Without a plan, no change explains a node that is not ready. */
static bool is_repairing(const Judge *judge) {
        return judge->input->stand_in || mr_streq(judge->standing->activity, REPAIRING);
}

/* A node that is new, or that starts or stops for a change, is not down. */
static bool is_down(const NodeState *node, bool is_unplanned) {
        if (node->state == MR_NODE_RUNNING || node->state == MR_NODE_ABSENT)
                return false;
        if (node->state == MR_NODE_STARTING || node->state == MR_NODE_STOPPING)
                return node->restarts > 0 || is_unplanned;
        return node->state != MR_NODE_STOPPED || node->since > 0;
}

static void sort_nodes(Judge *judge) {
        MR_EACH (node, *judge->input->nodes) {
                if (!node->is_ready)
                        mr_tree_set(judge->unready, node->name, NULL);
                if (is_down(node, is_repairing(judge) || judge->input->pace.has_crash_loop))
                        mr_tree_set(judge->down, node->name, NULL);
        }
}

/* "a and b are down", or NULL without nodes. */
static const char *nodes_text(const Judge *judge, const MrTree *nodes, const char *how) {
        return mr_tree_size(nodes) == 0
                       ? NULL
                       : mr_arena_strf(judge->arena, "%s %s %s", mr_names_text(judge->arena, nodes),
                                       mr_tree_size(nodes) == 1 ? "is" : "are", how);
}

static const char *down_text(const Judge *judge) {
        return nodes_text(judge, judge->down,
                          node_states_in(judge->input->nodes, MR_NODE_UNKNOWN) > 0
                                  ? "down or out of reach"
                                  : "down");
}

/* A cluster that was never ready has nothing to lose, unless a finding names it. */
static void judge_findings(Judge *judge, const MrTree *findings, bool was_ready) {
        MR_TREE_EACH (finding, findings)
                if (was_ready || mr_tree_get(finding, "entities"))
                        find(judge,
                             (MrVerdict) mr_tree_get_int(finding, "verdict", MR_VERDICT_UNKNOWN),
                             mr_tree_get_string(finding, "message"),
                             mr_tree_get(finding, "entities"));
        if (judge->worst.verdict < MR_VERDICT_REDUNDANCY_LOST)
                return;
        const char *cause = down_text(judge);
        /* Without a view, no node counts as ready. */
        if (!cause && mr_tree_size(judge->unready) < judge->input->nodes->n)
                cause = nodes_text(judge, judge->unready, "not ready");
        if (cause)
                judge->worst.message =
                        mr_arena_strf(judge->arena, "%s; %s", judge->worst.message, cause);
}

static void judge_nodes(Judge *judge) {
        const size_t n = judge->input->nodes->n;
        const char *unready = nodes_text(judge, judge->unready, "not ready");

        /* Nodes that cannot be read may serve, but only if any runs. */
        if (n > 0 && mr_tree_size(judge->unready) == n &&
            (!judge->is_unread || node_states_in(judge->input->nodes, MR_NODE_RUNNING) == 0))
                find(judge,
                     node_states_in(judge->input->nodes, MR_NODE_UNKNOWN) > 0 ? MR_VERDICT_UNKNOWN
                                                                              : MR_VERDICT_OFFLINE,
                     down_text(judge) ?: unready, judge->unready);
        find(judge, MR_VERDICT_REDUNDANCY_LOST, down_text(judge), judge->down);
        if (is_repairing(judge))
                find(judge, MR_VERDICT_REDUNDANCY_LOST, unready, judge->unready);
}

/* A silent disk causes the other findings, so it comes first. The warnings name any others. */
static void judge_disks(Judge *judge) {
        MR_EACH (node, *judge->input->nodes) {
                const char *disk = mr_observed_node(judge->input->facts, node->name)->silent_disk;
                if (!disk)
                        continue;
                const char *cause = mr_arena_strf(judge->arena, "%s: %s", node->name, disk);
                if (judge->worst.verdict >= MR_VERDICT_REDUNDANCY_LOST)
                        judge->worst.message =
                                mr_arena_strf(judge->arena, "%s; %s", cause, judge->worst.message);
                return find(judge,
                            judge->input->last.was_ready ? MR_VERDICT_REDUNDANCY_LOST
                                                         : MR_VERDICT_WAITING_FOR_YOU,
                            cause, NULL);
        }
}

/* --- tenants */

/* `verbs` has the singular and the plural. */
static void judge_tenants(Judge *judge, MrTree *names, MrVerdict verdict, MrPair verbs) {
        if (mr_tree_size(names) > 0)
                find(judge, verdict,
                     mr_arena_strf(judge->arena, "%s %s", mr_names_text(judge->arena, names),
                                   mr_tree_size(names) == 1 ? verbs.key : verbs.value),
                     names);
}

/* --- waits and changes */

static const char *blocking_warning(const Judge *judge) {
        for (const Condition *one = judge->conditions->first; one; one = one->next)
                if (one->reason && mr_tree_get(judge->input->blocking, one->reason))
                        return one->message;
        return NULL;
}

static const char *open_approval(const Judge *judge) {
        const MrTree *list = judge->input->approvals;

        for (size_t i = 0; i < mr_tree_size(list); i++)
                if (approval_is_awaited(mr_tree_at(list, i)))
                        return mr_arena_strf(judge->arena, "this needs your approval: %s",
                                             mr_tree_get_string(mr_tree_at(list, i), "loss") ?: "");
        return NULL;
}

/* Long work that holds steps until it ends says itself when it needs the user. */
static const char *held_step(const Judge *judge) {
        for (size_t i = 0; i < plan_size(judge->input->plan); i++) {
                const Step *step = plan_at(judge->input->plan, i);
                if (step->waits && step->waits_for->wait->kind == WAIT_HOLD &&
                    !mr_streq(step->waits_for->wait->reason, judge->input->effects.own_hold))
                        return mr_arena_strf(judge->arena, "%s %s waits: %s",
                                             mr_verb_name(step->verb), step->subject, step->waits);
        }
        return NULL;
}

/* What keeps the spec from being in force, or NULL. */
static const char *missing_of(const Judge *judge) {
        return judge->standing->missing ?: desire_lack(judge->input->desire).message;
}

static bool is_at_work(const Judge *judge) {
        return plan_ready(judge->input->plan) > 0 || desire_progress(judge->input->desire);
}

/* A node that was stopped for its removal is removed or started within a moment. */
static bool is_any_down_for_good(const Judge *judge) {
        size_t n = mr_tree_size(judge->down);

        for (size_t i = 0; i < plan_size(judge->input->plan); i++) {
                const Step *step = plan_at(judge->input->plan, i);
                n -= step->verb == MR_VERB_START && step_wait(step, WAIT_SECOND_CHECK) &&
                     mr_tree_get(judge->down, step->node);
        }
        return n > 0;
}

static void judge_waits(Judge *judge) {
        const MrProcedure *procedure = &judge->input->desire->procedure;
        const Condition *pause = conditions_find(judge->conditions, CONDITION_PAUSED);
        const char *const waits[] = {
                pause ? pause->message : NULL,
                open_approval(judge),
                judge->input->error,
                procedure->kind && procedure->is_blocked ? procedure->activity : NULL,
                is_at_work(judge) ? NULL : blocking_warning(judge),
                judge->input->held_up,
                held_step(judge),
                is_any_down_for_good(judge) || judge->input->pace.is_stalled ? missing_of(judge)
                                                                             : NULL,
        };

        for (size_t i = 0; i < MR_ELEMENTS(waits); i++)
                find(judge, MR_VERDICT_WAITING_FOR_YOU, waits[i], NULL);
}

static void judge_change(Judge *judge) {
        if (judge->input->document->resource.is_deleted)
                find(judge, MR_VERDICT_CHANGING, "it is being deleted", NULL);
        if (!is_repairing(judge))
                find(judge, MR_VERDICT_CHANGING, judge->standing->progress, NULL);
        find(judge, MR_VERDICT_CHANGING, missing_of(judge), NULL);
}

/* --- the whole */

/* Judges what runs, without the waits and changes. */
static Judge judge_running(const JudgeInput *input, const Judgement *so_far, MrParts *parts) {
        Judge judge = {.input = input,
                       .standing = &so_far->standing,
                       .conditions = &so_far->conditions,
                       .arena = input->arena,
                       .unready = mr_parts_own(parts, mr_tree_new_map()),
                       .down = mr_parts_own(parts, mr_tree_new_map()),
                       .worst.message =
                               input->nodes->n > 0 ? "all nodes are ready" : "it has no nodes"};

        sort_nodes(&judge);
        if (!input->document->resource.is_deleted) {
                judge_findings(&judge, mr_parts_findings(parts), input->last.was_ready);
                if (input->last.was_ready)
                        judge_nodes(&judge);
                if (input->facts)
                        judge_disks(&judge);
                judge_tenants(&judge, input->failed_tenants, MR_VERDICT_FAILED,
                              (MrPair){"has failed", "have failed"});
        }
        return judge;
}

/* The error also keeps the daemon from repairing a fault, so each verdict names it. */
MrFinding judge_unplanned(const JudgeInput *input, const Judgement *so_far) {
        MrFinding worst = judge_running(input, so_far, input->stand_in->parts).worst;

        if (worst.verdict <= MR_VERDICT_WAITING_FOR_YOU)
                return (MrFinding){MR_VERDICT_WAITING_FOR_YOU, input->error};
        worst.message = mr_arena_strf(input->arena, "%s; repairs wait until this is solved: %s",
                                      worst.message, input->error);
        return worst;
}

MrFinding judge_worst(const JudgeInput *input, const Judgement *so_far) {
        Judge judge = judge_running(input, so_far, input->desire->parts);

        judge_waits(&judge);
        judge_tenants(&judge, input->tenants_to_approve, MR_VERDICT_WAITING_FOR_YOU,
                      (MrPair){"needs your approval", "need your approval"});
        judge_change(&judge);
        return judge.worst;
}
