/* Gathers what reconcile/status/judge.h needs, and stores its result with the operands' fields. */

#include "base/build-id.h"
#include "base/clock.h"
#include "engine/entities/entities.h"
#include "engine/monitor/progress.h"
#include "model/annotations.h"
#include "model/host-states.h"
#include "presence.h"
#include "private.h"
#include "reconcile/expiry.h"
#include "reconcile/readiness.h"
#include "reconcile/status/carry.h"
#include "store/credentials.h"

#define EXPIRY_WARNING_SEC (INT64_C(30) * 86400)

/* One status in the making. */
typedef struct Draft {
        Reporter *reporter;
        const Tracked *tracked;
        MrTree *old; /* may be NULL */
        JudgeInput input;
} Draft;

static void draft_done(Draft *draft) {
        mr_tree_free(draft->old);
        mr_arena_free(draft->input.arena);
}

/* `resource` has the last status, or is NULL. */
static Draft draft_from(Reporter *reporter, const Tracked *tracked, const MrTree *resource) {
        const MrKind *kind = tracked->document ? tracked->document->resource.kind : NULL;
        MrTree *old = mr_tree_get(resource, "status");
        JudgeInput input = {.arena = mr_arena_new(),
                            .platform = reporter->args->platform->platform,
                            .kind = tracked->kind,
                            .document = tracked->document,
                            .nodes = tracked_nodes(tracked)};

        input.last = last_status_read(input.arena, old);
        if (kind && tracked->cluster && kind->scale.wanted && kind->owner_kind) {
                input.pool_of = tracked->cluster;
                input.nodes = tracked_nodes(cache_get(reporter->cache, kind->owner_kind,
                                                      tracked->ns, tracked->cluster));
        }
        return (Draft){reporter, tracked, old ? mr_tree_share(old) : NULL, input};
}

static Draft draft_from_store(Reporter *reporter, const Tracked *tracked) {
        _cleanup_resource_ StoreResource stored = {};

        (void) store_get_key(reporter->args->store, tracked->key, &stored, NULL);
        return draft_from(reporter, tracked, stored.tree);
}

/* --- the input */

/* Call it after the clocks have seen the pass. `desire` may be NULL. */
static void gather_pass(Draft *draft, const Desire *desire) {
        const Tracked *tracked = draft->tracked;
        JudgeInput *input = &draft->input;

        input->desire = desire;
        input->error = mr_arena_strdup(input->arena, tracked->error);
        input->refusal = tracked->document ? cache_refusal(tracked->cache, tracked) : NULL;
        input->held_up = emitter_held_up(tracked);
        input->approvals = mr_tree_get(desire ? desire->status : draft->old, MR_APPROVALS_KEY);
        input->pace.is_stalled = progress_is_stalled(tracked);
        input->pace.has_crash_loop = progress_has_crash_loop(tracked);
        if (tracked->kind && mr_kind_has_verdict(tracked->kind))
                input->presence =
                        presence_of(observer_last(draft->reporter->observer), tracked, draft->old);
}

/* For a pass that renews no certificate. */
static void gather_expiry(Draft *draft) {
        const Tracked *tracked = draft->tracked;
        _cleanup_(mr_tree_freep) MrTree *stored =
                store_certificates_of(draft->reporter->args->store, tracked->ns, tracked->key);

        draft->input.expiry = expiry_warning(draft->input.arena, tracked->key, stored,
                                             observer_last(draft->reporter->observer)->nodes,
                                             now_realtime_sec() + EXPIRY_WARNING_SEC);
}

static void gather_running(Draft *draft, const Desire *desire, const MrFacts *facts) {
        const Tracked *tracked = draft->tracked;
        JudgeInput *input = &draft->input;

        input->facts = facts;
        input->sight.is_unprobed = desire->probes.n > 0 &&
                                   views_are_empty(monitor_views(tracked)) &&
                                   desire_has_running_node(desire, facts);
        input->failed_tenants = status_tenants_in_need(tracked, desire->parts, TENANT_FAILED);
}

static void gather_plan(Draft *draft, const Plan *plan, const MrFacts *facts) {
        const Tracked *tracked = draft->tracked;
        const Desire *desire = draft->input.desire;
        JudgeInput *input = &draft->input;

        if (input->refusal)
                gather_expiry(draft);
        input->plan = plan;
        input->effects = mr_effects(desire->parts);
        input->pace.is_planned_outage = progress_is_planned_outage(tracked);
        input->pace.nodes_move = progress_is_healthy(tracked) ||
                                 monitor_unchanged_usec(tracked) < PROGRESS_PATIENCE_USEC;
        gather_running(draft, desire, facts);
        input->sight.is_outdated = views_are_outdated(monitor_views(tracked));
        input->sight.is_unseen = monitor_is_unseen(tracked, desire);
        input->strays = (MrPair){REASON_STRAYS, system_strays(tracked->system)};
        input->blocking = monitor_blocking(tracked);
        input->tenants_to_approve =
                status_tenants_in_need(tracked, desire->parts, TENANT_AWAITS_APPROVAL);
}

/* A failed pass decides no phase, so only the observation shows a start by hand. A start that is
 * taken back restores the verdict, but only if each node is seen to be down without a failure. */
static bool stays_stopped(const Draft *draft) {
        const JudgeInput *input = &draft->input;
        const bool was_stopped = input->last.verdict.kind == VERDICT_STOPPED;

        if (!input->document || !mr_outage_lasts(&input->document->resource, draft->old))
                return false;
        const MrTree *nodes = observer_last(draft->reporter->observer)->nodes;
        bool is_down = input->pass != JUDGE_UNOBSERVED && mr_effects_of_status(draft->old).rests;
        for (size_t i = 0; i < mr_tree_size(nodes); i++) {
                const MrNodeFact fact = mr_node_read(mr_tree_at(nodes, i)).fact;
                if (!mr_streq(fact.owner, draft->tracked->key))
                        continue;
                if (fact.state == MR_NODE_RUNNING && !(fact.object && fact.is_cached))
                        return false;
                is_down &= fact.state == MR_NODE_ABSENT || fact.state == MR_NODE_STOPPED ||
                           fact.state == MR_NODE_HELD;
        }
        return was_stopped || is_down;
}

/* --- the result */

/* A copy of a status, which may be NULL, without its conditions. */
static MrTree *fields_of(const MrTree *known) {
        MrTree *status = known ? mr_tree_copy(known) : mr_tree_new_map();

        mr_tree_remove(status, "conditions");
        return status;
}

/* A new warning also raises an event. So does WritesRefused, which may leave no other trace. */
static void add_judgement(const Draft *draft, const Judgement *judgement, MrTree *status) {
        const LastStatus *last = &draft->input.last;
        const MrFinding *finding = &judgement->verdict.finding;
        char now[TIME_TEXT_MAX];

        for (const Condition *one = judgement->conditions.first; one; one = one->next)
                if (mr_streq(one->type, CONDITION_WARNING) &&
                    !conditions_find_like(&last->conditions, one))
                        emitter_warning(draft->reporter->emitter, draft->tracked, one->reason,
                                        one->message);
        if (finding->verdict == MR_VERDICT_WRITES_REFUSED &&
            last->verdict.finding.verdict < finding->verdict)
                emitter_warning(draft->reporter->emitter, draft->tracked,
                                mr_verdict_name(finding->verdict), finding->message);
        time_text(now_realtime_sec(), now);
        judgement_write(judgement, last, now, status);
        if (draft->input.document)
                mr_tree_set_int(status, "observedGeneration",
                                draft->input.document->resource.generation);
}

/* Only for kinds whose status has this field. */
static void add_last_version(const MrKind *kind, MrTree *status) {
        if (kind->status && mr_field_find(kind->status, LAST_VERSION))
                mr_tree_set_string(status, LAST_VERSION, MILLRACE_VERSION);
        if (kind->status && mr_field_find(kind->status, LAST_BUILD))
                mr_tree_set_string(status, LAST_BUILD, build_id());
}

/* A resource that cannot be planned keeps its previous fields. */
static void report_pass(const Draft *draft, Tracked *tracked, const Judgement *judgement) {
        const Desire *desire = draft->input.desire;
        _cleanup_(mr_tree_freep) MrTree *status = fields_of(desire ? desire->status : draft->old);

        add_judgement(draft, judgement, status);
        if (!judgement->standing.missing)
                add_last_version(tracked->document->resource.kind, status);
        requests_add_to_status(draft->reporter->requests, tracked, status);
        if (!mr_tree_equal(status, draft->old))
                status_write(draft->reporter->writer, tracked, TAKE(status));
}

/* Also keeps the findings, for status_entity_verdicts(). */
static Judgement judge(const Draft *draft, Tracked *tracked) {
        const Judgement judgement = judge_cluster(&draft->input);
        const Desire *desire = draft->input.desire ?: draft->input.stand_in;

        if (desire || judgement.voids_findings)
                tracked->findings = mr_tree_free(tracked->findings);
        if (desire && !judgement.voids_findings)
                tracked->findings = mr_tree_share(mr_parts_findings(desire->parts));
        return judgement;
}

/* --- each kind of resource */

/* Writes the status of a member such as a pool. NULL `facts` keeps its previous fields. */
static void report_member(Reporter *reporter, const Tracked *member, const MrFacts *facts,
                          const Standing *standing) {
        const MrResource *resource = &member->document->resource;
        _cleanup_(draft_done) Draft draft = draft_from_store(reporter, member);
        const Judgement judgement = judge_member(&draft.input, *standing);
        MrTree *status = fields_of(facts ? NULL : draft.old);

        for (size_t k = 0; facts && k < registry_operands(reporter->args->registry); k++) {
                const MrOperandOps *ops = registry_operand_at(reporter->args->registry, k);
                const void *spec = document_spec_for(reporter->args->registry, member->document, k);
                _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
                if (spec)
                        (void) ops->desire(resource, spec, facts,
                                           &(MrDesired){.parts = parts, .status = status}, NULL);
        }
        status_carry_records(resource, status);
        add_judgement(&draft, &judgement, status);
        status_write(reporter->writer, member, TAKE(status));
}

/* Members get their status together with their owner. */
static void report_members(Reporter *reporter, const Tracked *owner, const MrFacts *facts,
                           const Standing *standing) {
        const Tracked *member;

        for (size_t i = 0;
             (member = cache_next_member(reporter->cache, &owner->document->resource, &i));)
                report_member(reporter, member, facts, standing);
}

/* The next pass of the owner acts on a new status. */
static void report_task(Reporter *reporter, Tracked *owner, const MrTaskReport *report,
                        const MrParts *parts) {
        const MrResource *resource = report->resource;
        const Tracked *task =
                cache_get(reporter->cache, resource->kind->name, resource->ns, resource->name);
        _cleanup_(draft_done) Draft draft = draft_from_store(reporter, task);
        _cleanup_(mr_tree_freep) MrTree *status = mr_tree_copy(report->status);
        const Judgement judgement = judge_task(&draft.input, report, parts);

        add_judgement(&draft, &judgement, status);
        if (mr_tree_equal(status, draft.old))
                return;
        status_write(reporter->writer, task, TAKE(status));
        workqueue_add_after(owner, SEC / 4);
}

void status_report_stray(Reporter *reporter, const Tracked *member) {
        const MrResource *resource = &member->document->resource;
        const MrKind *kind = resource->kind;
        const char *name =
                kind->owner_label ? mr_pairs_get(&resource->labels, kind->owner_label) : NULL;

        if (!name || cache_get(reporter->cache, kind->owner_kind, resource->ns, name))
                return;
        _cleanup_free_ char *text = mr_strf(
                "there is no valid %s %s in this namespace yet; create it, or correct the label %s",
                kind->owner_kind, name, kind->owner_label);
        report_member(reporter, member, NULL, &(Standing){.missing = text, .reason = NOT_READY});
}

void status_report_state(Reporter *reporter, const Tracked *tracked, MrTree *status,
                         const char *reason, const char *message) {
        _cleanup_(draft_done) Draft draft = draft_from_store(reporter, tracked);
        Conditions list = {draft.input.arena};

        conditions_add(&list, CONDITION_READY, message ? "False" : "True", reason, message);
        conditions_add(&list, CONDITION_DRAINED, host_state_drained(reason), reason,
                       message ? message : "it is in service");
        add_judgement(&draft, &(Judgement){list}, status);
        status_write(reporter->writer, tracked, mr_tree_copy(status));
}

/* After a start of the daemon, running nodes are not ready until the first probe has ended. That is
 * no news about a cluster that was ready, so its status stays. */
static bool awaits_first_view(const Tracked *tracked, const Desire *desire, const Plan *plan,
                              const LastStatus *last) {
        const NodeStates *nodes = tracked_nodes(tracked);

        if (desire->probes.n == 0 || !monitor_is_new(tracked) || tracked->error ||
            plan_ready(plan) > 0)
                return false;
        return nodes->n > 0 && node_states_in(nodes, MR_NODE_RUNNING) == nodes->n &&
               last->is_ready && last->generation == tracked->document->resource.generation;
}

static void emit_state(const Draft *draft, const DesireState *state) {
        const char *message = draft->tracked->error ?: state->message;

        for (const Condition *one = draft->input.last.conditions.first; one; one = one->next)
                if (state->is_answer ? mr_streq(one->message, message)
                                     : mr_streq(one->reason, state->reason))
                        return;
        if (!state->is_quiet)
                emitter_notice(draft->reporter->emitter, draft->tracked, state->reason,
                               state->message);
}

void status_report(Reporter *reporter, Tracked *tracked, const Desire *desire, const Plan *plan,
                   const MrFacts *facts) {
        _cleanup_(draft_done) Draft draft = draft_from_store(reporter, tracked);
        const MrEffects effects = mr_effects(desire->parts);

        progress_note(tracked, desire, plan, facts, draft.input.last.was_ready);
        if (desire->state.reason)
                emit_state(&draft, &desire->state);
        else if (awaits_first_view(tracked, desire, plan, &draft.input.last))
                return;
        else {
                if (effects.rests && !mr_effects_of_status(draft.old).rests)
                        emitter_notice(reporter->emitter, tracked, MR_STOPPED, effects.outage);
                emitter_waiting(reporter->emitter, tracked, desire, plan,
                                progress_is_restarting(tracked));
        }
        gather_pass(&draft, desire);
        gather_plan(&draft, plan, facts);
        const Judgement judgement = judge(&draft, tracked);
        report_pass(&draft, tracked, &judgement);
        /* While the operands have no say, members keep their statuses with the ids of their nodes.
         */
        if (desire->state.reason)
                return;
        report_members(reporter, tracked, facts, &judgement.standing);
        for (const MrTaskReport *task = desire->tasks; task; task = task->next)
                report_task(reporter, tracked, task, desire->parts);
}

/* A paused tenant records no intent, as it does not act. */
void status_report_tenant(Reporter *reporter, Tracked *tracked, const Desire *desire,
                          const Plan *plan, const MrFacts *facts, const char *reason) {
        const MrResource *resource = &tracked->document->resource;
        const MrParts *paused = resource_is_paused(resource) ? desire->parts : NULL;
        const Standing standing =
                status_tenant_standing(reporter, tracked, desire, plan, facts, reason);
        _cleanup_(draft_done) Draft draft = draft_from(reporter, tracked, resource->tree);

        gather_pass(&draft, paused ? NULL : desire);
        const Judgement judgement = judge_tenant(&draft.input, standing, paused);
        report_pass(&draft, tracked, &judgement);
}

/* Decoding fails if a newer version wrote the resource, or a rule has changed. */
static void report_undecoded(const Draft *draft, const Judgement *judgement) {
        _cleanup_resource_ StoreResource stored = {};

        if (store_get_key(draft->reporter->args->store, draft->tracked->key, &stored, NULL) < 0)
                return;
        MrTree *status = fields_of(draft->old);
        add_judgement(draft, judgement, status);
        mr_tree_set_int(status, "observedGeneration", stored.generation);
        status_write(draft->reporter->writer, draft->tracked, TAKE(status));
}

static JudgeCase case_of(const Failure *failure) {
        if (failure->is_of_steps)
                return JUDGE_STEPS_FAILED;
        return mr_error_kind(failure->err, failure->r) == MR_INVALID ? JUDGE_INVALID
                                                                     : JUDGE_UNPLANNED;
}

void status_report_failure(Reporter *reporter, Tracked *tracked, const Failure *failure,
                           bool renews, const Desire *stand_in, const MrFacts *facts) {
        _cleanup_(draft_done) Draft draft = draft_from_store(reporter, tracked);
        const char *reason = failure->reason ?: "Error",
                   *of_tenant = tracked->tenant ? status_tenant_failure(reporter, tracked, failure)
                                                : NULL;
        char *text = failure_text(failure);

        free(tracked->error);
        tracked->error = text;
        draft.input.pass = case_of(failure);
        draft.input.error_reason = reason;
        draft.input.stays_stopped = stays_stopped(&draft);
        progress_note_failure(tracked, draft.input.stays_stopped);
        gather_pass(&draft, NULL);
        draft.input.stand_in = stand_in;
        if (stand_in)
                gather_running(&draft, stand_in, facts);
        if (tracked->document && !tracked->tenant &&
            (draft.input.refusal || (!renews && !failure->is_of_steps)))
                gather_expiry(&draft);
        const Judgement judgement =
                tracked->tenant
                        ? judge_tenant(&draft.input, (Standing){text, reason, of_tenant}, NULL)
                        : judge(&draft, tracked);
        if (!tracked->document)
                return report_undecoded(&draft, &judgement);
        report_pass(&draft, tracked, &judgement);
        report_members(reporter, tracked, NULL, &judgement.standing);
}

void status_report_unobserved(Reporter *reporter, const char *why) {
        TRACKED_EACH (tracked, cache_resources(reporter->cache)) {
                if (!tracked->kind)
                        continue;
                _cleanup_(draft_done) Draft draft = draft_from_store(reporter, tracked);
                if (tracked->kind->is_machine) {
                        _cleanup_(mr_tree_freep) MrTree *fields = fields_of(draft.old);
                        status_report_state(reporter, tracked, fields, HOST_OFFLINE, why);
                        continue;
                }
                draft.input.pass = JUDGE_UNOBSERVED;
                draft.input.error = why;
                draft.input.stays_stopped = stays_stopped(&draft);
                const Judgement judgement = judge(&draft, tracked);
                if (judgement.verdict.kind == VERDICT_NONE)
                        continue;
                _cleanup_(mr_tree_freep) MrTree *status = mr_tree_copy(draft.old);
                judgement_write(&judgement, &draft.input.last, NULL, status);
                if (!mr_tree_equal(status, draft.old))
                        status_write(reporter->writer, tracked, TAKE(status));
        }
}
