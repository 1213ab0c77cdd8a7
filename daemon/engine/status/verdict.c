/* Makes the verdict of a cluster from the findings of its operands, its nodes, its tenants and its
 * waits. See sdk/verdict.h. */

#include <string.h>

#include "engine/entities/entities.h"
#include "engine/monitor/progress.h"
#include "model/approvals.h"
#include "model/cluster-stop.h"
#include "model/secret-text.h"
#include "private.h"
#include "reconcile/readiness.h"

#define AFFECTED_MAX 10U
#define MESSAGE_MAX 100U

typedef struct Judge {
        const Tracked *tracked;
        const Desire *desire;
        const Plan *plan;
        const MrFacts *facts;
        const Standing *standing;
        MrArena *arena;
        MrTree *unready, *down; /* maps: the names of nodes */
        MrFinding worst;
} Judge;

/* Of two equal verdicts the first stays. Does nothing without a message. */
static void find(Judge *judge, MrVerdict verdict, const char *message, MrTree *entities) {
        if (message && verdict > judge->worst.verdict)
                judge->worst = (MrFinding){verdict, message, entities};
}

static MrVerdict verdict_of(const MrTree *finding) {
        return (MrVerdict) mr_tree_get_int(finding, "verdict", MR_VERDICT_UNKNOWN);
}

/* The first `mark` outside parentheses and quotes that follows at least three words, or the end.
 * Fewer words are only the name of a node or field. */
static size_t clause_size(const char *text, const char *mark) {
        size_t n = 0;

        for (int spaces = 0, depth = 0, quotes = 0; text[n]; n++) {
                if (spaces >= 2 && depth <= 0 && quotes % 2 == 0 && mr_starts_with(text + n, mark))
                        break;
                spaces += text[n] == ' ';
                quotes += text[n] == '"';
                depth += (text[n] == '(') - (text[n] == ')');
        }
        return n;
}

/* Findings say what is wrong first, and then why and what to do. A long one is cut at ever weaker
 * marks until its start is short. One with a secret stays whole, because the mask for viewers finds
 * a secret by the words before it. */
static void set_message(MrTree *verdict, const char *text) {
        static const char *const marks[] = {"\n",         ". ",     "; ",     ": ",      ", so ",
                                            ", because ", ", but ", ", and ", ", which "};
        const bool may_cut =
                secret_text_find(text, NULL, NULL) == SIZE_MAX && !strstr(text, "PRIVATE KEY-----");
        size_t size = strlen(text);

        for (size_t i = 0; may_cut && i < MR_ELEMENTS(marks) && size > MESSAGE_MAX; i++) {
                size_t n = clause_size(text, marks[i]);
                size = n < size ? n : size;
        }
        mr_tree_set(verdict, "message", mr_tree_new_string_n(text, size));
        if (text[size])
                mr_tree_set_string(verdict, "details",
                                   text + size + 1 + strspn(text + size + 1, " "));
}

void status_set_verdict(MrTree *status, MrFinding finding) {
        MrTree *verdict = mr_tree_set(status, MR_VERDICT_KEY, mr_tree_new_map());

        mr_tree_set_string(verdict, "state", mr_verdict_name(finding.verdict));
        set_message(verdict, finding.message ?: "");
        for (size_t i = 0; i < mr_tree_size(finding.entities) && i < AFFECTED_MAX; i++)
                mr_tree_append(mr_tree_need_list(verdict, "affected"),
                               mr_tree_new_string(mr_tree_key(finding.entities, i)));
}

/* --- nodes and data */

static bool is_repairing(const Judge *judge) {
        return mr_streq(judge->standing->activity, REPAIRING);
}

/* A node that is new, or that starts or stops for a change, is not down. */
static bool is_down(const MrNodeFact *fact, bool is_unplanned) {
        if (!fact || fact->state == MR_NODE_RUNNING || fact->state == MR_NODE_ABSENT)
                return false;
        if (fact->state == MR_NODE_STARTING || fact->state == MR_NODE_STOPPING)
                return fact->restarts > 0 || is_unplanned;
        return fact->state != MR_NODE_STOPPED || fact->since > 0;
}

static void sort_nodes(Judge *judge) {
        for (size_t i = 0; i < mr_manifests_nodes(judge->desire->wanted); i++) {
                const char *node = mr_manifests_node_at(judge->desire->wanted, i)->node;
                if (!desire_node_is_ready(judge->desire, judge->facts, node))
                        mr_tree_set(judge->unready, node, NULL);
                if (is_down(mr_facts_node(judge->facts, node), is_repairing(judge)))
                        mr_tree_set(judge->down, node, NULL);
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
                          desire_has_node_in(judge->desire, judge->facts, MR_NODE_UNKNOWN)
                                  ? "down or out of reach"
                                  : "down");
}

/* A cluster that was never ready has nothing to lose, unless a finding names it. */
static void judge_findings(Judge *judge, bool was_ready) {
        const MrTree *findings = judge->tracked->findings;

        for (size_t i = 0; i < mr_tree_size(findings); i++) {
                const MrTree *finding = mr_tree_at(findings, i);
                if (was_ready || mr_tree_get(finding, "entities"))
                        find(judge, verdict_of(finding), mr_tree_get_string(finding, "message"),
                             mr_tree_get(finding, "entities"));
        }
        if (judge->worst.verdict < MR_VERDICT_REDUNDANCY_LOST)
                return;
        const char *cause = down_text(judge);
        /* Without a view, no node counts as ready. */
        if (!cause && mr_tree_size(judge->unready) < mr_manifests_nodes(judge->desire->wanted))
                cause = nodes_text(judge, judge->unready, "not ready");
        if (cause)
                judge->worst.message =
                        mr_arena_strf(judge->arena, "%s; %s", judge->worst.message, cause);
}

static void judge_nodes(Judge *judge) {
        const size_t n = mr_manifests_nodes(judge->desire->wanted);
        const char *unready = nodes_text(judge, judge->unready, "not ready");

        if (n > 0 && mr_tree_size(judge->unready) == n &&
            judge->worst.verdict != MR_VERDICT_UNKNOWN)
                find(judge,
                     desire_has_node_in(judge->desire, judge->facts, MR_NODE_UNKNOWN)
                             ? MR_VERDICT_UNKNOWN
                             : MR_VERDICT_OFFLINE,
                     down_text(judge) ?: unready, judge->unready);
        find(judge, MR_VERDICT_REDUNDANCY_LOST, down_text(judge), judge->down);
        if (is_repairing(judge))
                find(judge, MR_VERDICT_REDUNDANCY_LOST, unready, judge->unready);
}

/* --- tenants */

void status_note_tenant(const Tracked *tracked, const MrTree *status) {
        const char *reason =
                mr_tree_string(mr_tree_find(status, "conditions[Ready].reason", false));
        const MrTree *approvals = mr_tree_get(status, MR_APPROVALS_KEY);
        unsigned needs = reason && mr_ends_with(reason, "Failed") ? TENANT_FAILED : 0;

        for (size_t i = 0; i < mr_tree_size(approvals); i++)
                needs |= approval_is_awaited(mr_tree_at(approvals, i)) ? TENANT_AWAITS_APPROVAL : 0;
        if (tracked->tenant)
                tenant_set_needs(tracked->tenant, needs);
}

/* `verbs` has the singular and the plural. */
static void judge_tenants(Judge *judge, unsigned need, MrVerdict verdict, MrPair verbs) {
        MrTree *names = mr_parts_own(judge->desire->parts, mr_tree_new_map());
        const Tracked *tenant;

        for (size_t i = 0; (tenant = system_next_in_need(judge->tracked->system, need, &i));)
                mr_tree_set(names,
                            mr_arena_strf(judge->arena, "%s/%s", tenant->kind->name, tenant->name),
                            NULL);
        if (mr_tree_size(names) > 0)
                find(judge, verdict,
                     mr_arena_strf(judge->arena, "%s %s", mr_names_text(judge->arena, names),
                                   mr_tree_size(names) == 1 ? verbs.key : verbs.value),
                     names);
}

/* --- waits and changes */

static const char *blocking_warning(const Tracked *tracked, const MrTree *status) {
        const MrTree *conditions = mr_tree_get(status, "conditions");

        for (size_t i = 0; i < mr_tree_size(conditions); i++)
                if (monitor_is_blocking(tracked,
                                        mr_tree_get_string(mr_tree_at(conditions, i), "reason")))
                        return mr_tree_get_string(mr_tree_at(conditions, i), "message");
        return NULL;
}

static const char *open_approval(const Judge *judge, const MrTree *status) {
        const MrTree *list = mr_tree_get(status, MR_APPROVALS_KEY);

        for (size_t i = 0; i < mr_tree_size(list); i++)
                if (approval_is_awaited(mr_tree_at(list, i)))
                        return mr_arena_strf(judge->arena, "this needs your approval: %s",
                                             mr_tree_get_string(mr_tree_at(list, i), "loss") ?: "");
        return NULL;
}

/* A relocation holds steps until it ends, and says itself when it needs the user. */
static const char *held_step(const Judge *judge) {
        for (size_t i = 0; i < plan_size(judge->plan); i++) {
                const Step *step = plan_at(judge->plan, i);
                if (step->waits && step->waits_for->wait->kind == WAIT_HOLD &&
                    !mr_streq(step->waits_for->wait->reason, "Relocation"))
                        return mr_arena_strf(judge->arena, "%s %s waits: %s",
                                             mr_verb_name(step->verb), step->subject, step->waits);
        }
        return NULL;
}

/* What keeps the spec from being in force, or NULL. */
static const char *missing_of(const Judge *judge) {
        const MrNodeHealth *lack = desire_health_of(judge->desire, NULL);

        return judge->standing->missing ?: lack ? lack->waits : NULL;
}

static bool is_at_work(const Judge *judge) {
        return plan_ready(judge->plan) > 0 || desire_progress(judge->desire);
}

static void judge_waits(Judge *judge, const MrTree *status) {
        const MrProcedure *procedure = &judge->desire->procedure;
        const char *const waits[] = {
                mr_tree_string(
                        mr_tree_find(status, "conditions[ReconciliationPaused].message", false)),
                open_approval(judge, status),
                judge->tracked->error,
                procedure->kind && procedure->is_blocked ? procedure->activity : NULL,
                is_at_work(judge) ? NULL : blocking_warning(judge->tracked, status),
                emitter_held_up(judge->tracked),
                held_step(judge),
                mr_tree_size(judge->down) > 0 || progress_is_stalled(judge->tracked)
                        ? missing_of(judge)
                        : NULL,
        };

        for (size_t i = 0; i < MR_ELEMENTS(waits); i++)
                find(judge, MR_VERDICT_WAITING_FOR_YOU, waits[i], NULL);
}

static void judge_change(Judge *judge) {
        if (judge->tracked->document->resource.is_deleted)
                find(judge, MR_VERDICT_CHANGING, "it is being deleted", NULL);
        if (!is_repairing(judge))
                find(judge, MR_VERDICT_CHANGING, judge->standing->progress, NULL);
        find(judge, MR_VERDICT_CHANGING, missing_of(judge), NULL);
}

/* --- the whole */

/* Before the first probe of a new daemon, no node counts as ready. */
static bool is_unprobed(const Judge *judge) {
        return judge->desire->probes.n > 0 && views_are_empty(monitor_views(judge->tracked)) &&
               desire_has_running_node(judge->desire, judge->facts);
}

static void judge_all(Judge *judge, const MrTree *status, bool was_ready) {
        sort_nodes(judge);
        if (!judge->tracked->document->resource.is_deleted) {
                judge_findings(judge, was_ready);
                if (was_ready)
                        judge_nodes(judge);
                judge_tenants(judge, TENANT_FAILED, MR_VERDICT_FAILED,
                              (MrPair){"has failed", "have failed"});
        }
        judge_waits(judge, status);
        judge_tenants(judge, TENANT_AWAITS_APPROVAL, MR_VERDICT_WAITING_FOR_YOU,
                      (MrPair){"needs your approval", "need your approval"});
        judge_change(judge);
}

void status_add_verdict(Tracked *tracked, const Standing *standing, const MrTree *old,
                        MrTree *status) {
        const Desire *desire = standing->desire;
        Judge judge = {.tracked = tracked,
                       .desire = desire,
                       .plan = standing->plan,
                       .facts = standing->facts,
                       .standing = standing,
                       .arena = mr_parts_arena(desire->parts),
                       .unready = mr_parts_own(desire->parts, mr_tree_new_map()),
                       .down = mr_parts_own(desire->parts, mr_tree_new_map()),
                       .worst.message = mr_manifests_nodes(desire->wanted) > 0
                                                ? "all nodes are ready"
                                                : "it has no nodes"};

        if (status_set_stop_verdict(tracked, desire, status))
                return;
        mr_tree_free(tracked->findings);
        tracked->findings = mr_tree_share(mr_parts_findings(desire->parts));
        if (is_unprobed(&judge) && mr_tree_get(old, MR_VERDICT_KEY)) {
                mr_tree_set(status, MR_VERDICT_KEY, mr_tree_copy(mr_tree_get(old, MR_VERDICT_KEY)));
                return;
        }
        judge_all(&judge, status, status_was_ready(old));
        status_set_verdict(status, judge.worst);
}

MrTree *status_entity_verdicts(const Tracked *tracked) {
        MrTree *answer = mr_tree_new_map(), *entities = mr_tree_need_map(answer, "entities");

        mr_tree_set_string(answer, "others",
                           progress_is_planned_outage(tracked)
                                   ? STOPPED
                                   : mr_verdict_name(MR_VERDICT_UNKNOWN));
        for (MrVerdict verdict = MR_VERDICT_HEALTHY; verdict <= MR_VERDICT_OFFLINE; verdict++)
                for (size_t i = 0; i < mr_tree_size(tracked->findings); i++) {
                        const MrTree *finding = mr_tree_at(tracked->findings, i),
                                     *names = mr_tree_get(finding, "entities");
                        if (verdict_of(finding) != verdict)
                                continue;
                        if (mr_tree_get(finding, "of_all"))
                                mr_tree_set_string(answer, "others", mr_verdict_name(verdict));
                        for (size_t k = 0; k < mr_tree_size(names); k++)
                                mr_tree_set_string(entities, mr_tree_key(names, k),
                                                   mr_verdict_name(verdict));
                }
        return answer;
}
