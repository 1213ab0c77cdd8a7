/* The pass that reconciles one resource: gather facts, plan, write the status, begin the ready
 * steps. The status comes first, so an operand can record there what it is about to change. */

#include <assert.h>
#include <errno.h>

#include "attempts.h"
#include "base/clock.h"
#include "base/message-ids.h"
#include "engine/entities/arrival.h"
#include "engine/entities/leaving.h"
#include "engine/entities/stalled.h"
#include "engine/plan/guards.h"
#include "engine/secrets/hand-over.h"
#include "internal/effects.h"
#include "internal/tenant-notes.h"
#include "internal/tenants.h"
#include "private.h"
#include "reconcile/readiness.h"
#include "reconcile/report/worst.h"
#include "reconcile/secrets/left.h"
#include "store/disk.h"

/* How long the documents of one `kubectl apply` or `kubectl delete` may take to arrive. */
#define ARRIVAL_USEC SEC
#define STATUS_RETRY_USEC (15 * SEC)
#define APPROVED_USEC (5 * SEC)

typedef struct Pass {
        Tracked *tracked;
        MrFacts *facts;
        Desire *desire;
        Plan *plan;
        const char *reason; /* see Guarded */
        MrError unusable;   /* why its hand-over cannot be read */
} Pass;

/* The results of a pass and of its hooks, beside a negative errno. */
enum {
        PASS_GOES_ON,
        PASS_WAITS, /* its next pass is arranged */
        PASS_GONE,  /* the resource may be freed */
};

typedef int (*PassHook)(Engine *engine, Pass *pass, MrError *err);

/* What differs between resources with nodes and tenants. */
typedef struct PassHooks {
        PassHook prepare;         /* sets the facts */
        PassHook finalize;        /* the resource is deleted, and its plan is empty */
        PassHook follow;          /* takes note of the desired state */
        PassHook report;          /* writes the status, and decides whether steps may begin */
        void (*idle)(Pass *pass); /* no batch is under way; may be NULL */
} PassHooks;

static void pass_done(Pass *pass) {
        mr_error_done(&pass->unusable);
        plan_free(pass->plan);
        desire_free(pass->desire);
        facts_free(pass->facts);
}

/* Whether the next batch makes secrets, which the other steps wait for. */
static bool is_making_secrets(const Plan *plan) {
        return plan_has_ready(plan, STEP_BIT(MR_VERB_CREATE), STEP_BIT(MR_CARRIER_STORE));
}

int engine_load(Engine *engine, Tracked *tracked, MrError *err) {
        if (!tracked->tenant)
                return 0;
        status_flush(engine->writer, tracked);
        int r = tenant_load(tracked, err);
        if (!tracked->document)
                return r;
        const MrTree *status = mr_resource_status(&tracked->document->resource);
        meter_note_status(tracked, status);
        status_note_tenant(tracked, status);
        return r;
}

void engine_unload(Tracked *tracked) {
        if (tracked->tenant)
                tracked->document = document_free(tracked->document);
}

void engine_clear_failure(Tracked *tracked) {
        workqueue_reset_backoff(tracked);
        tenant_reset_writes(tracked->tenant);
        free(TAKE(tracked->error));
}

/* --- resources with nodes */

static int prepare_cluster(Engine *engine, Pass *pass, MrError *err) {
        if (!engine->are_ports_checked)
                engine->are_ports_checked = records_free_ports(&engine->records);
        /* The pass goes on, because its status is needed for another hand-over. */
        (void) !hand_over_receive(&engine->secrets, pass->tracked, &pass->unusable);
        int r = requests_end_discards(engine->requests, pass->tracked->ns, err);
        if (r < 0)
                return r;
        pass->facts = planner_facts(&engine->planner, pass->tracked, err);
        r = pass->facts ? requests_follow_annotations(engine->requests, pass->tracked, err)
                        : -EAGAIN;
        return r < 0 ? r : requests_end_renewals(engine->requests, pass->tracked->ns, err);
}

static int finalize_cluster(Engine *engine, Pass *pass, MrError *err) {
        summaries_follow(engine->summaries, pass->tracked, NULL);
        int r = records_end_deletion(&engine->records, pass->tracked, pass->desire, err);

        engine->are_ports_checked = false;
        return r < 0 ? r : PASS_GONE;
}

static void warn_of_state(const Engine *engine, Desire *desire) {
        if (store_known_fault(engine->args.store))
                mr_parts_warn(desire->parts, "StateNotStored", "%s",
                              store_known_fault(engine->args.store));
}

static int follow_cluster(Engine *engine, Pass *pass, MrError *err) {
        Tracked *tracked = pass->tracked;

        int r = records_inherit(&engine->records, tracked, pass->desire, pass->facts, err);
        if (r > 0)
                workqueue_add(tracked, 0, "its nodes were started by an earlier version");
        r = r ?: requests_of_notes(engine->requests, tracked->ns, pass->desire, err);
        if (r != 0)
                return r < 0 ? r : PASS_WAITS;
        system_follow_cluster(engine->tenants, tracked, pass->desire, pass->facts);
        summaries_follow(engine->summaries, tracked, pass->desire);
        warn_of_state(engine, pass->desire);
        standby_warn(engine->standbys, pass->desire);
        hosts_check_issuers(&engine->hosts, tracked, pass->desire);
        if (pass->unusable.message)
                mr_parts_warn(pass->desire->parts, "Relocation", "%s", pass->unusable.message);
        monitor_warn_if_slow(tracked, pass->desire, pass->plan);
        monitor_note_contact(&engine->monitor, tracked, pass->desire);
        if (pass->desire->recheck_sec > 0)
                workqueue_add_after(tracked, (uint64_t) pass->desire->recheck_sec * SEC);
        if (plan_recheck(pass->plan) > 0)
                workqueue_add_after(tracked, (uint64_t) plan_recheck(pass->plan) * SEC);
        return PASS_GOES_ON;
}

/* Whether any host reports its sockets. Kubernetes does not. */
static bool reports_sockets(const Observer *observer) {
        const MrTree *machines = observer_machines(observer);

        for (size_t i = 0; i < mr_tree_size(machines); i++)
                if (mr_machine_read(mr_tree_at(machines, i)).listening)
                        return true;
        return observer_environment(observer)->host.listening;
}

/* A port is allocated for good, and no host reports when another program starts to listen. Clusters
 * that arrive together share one observation. */
static bool allocates_from_old_facts(const Engine *engine, const Pass *pass) {
        const MrPairs *records = mr_manifests_remembered(pass->desire->wanted);
        uint64_t since_usec = observer_since_usec(engine->observer);

        if (workqueue_is_observed(pass->tracked) ||
            (since_usec > pass->tracked->arrived_usec && now_usec() < since_usec + SEC))
                return false;
        for (size_t i = 0; i < records->n; i++)
                if (mr_below(records->items[i].key, mr_record_type_name(MR_RECORD_PORT)) &&
                    !mr_streq(mr_facts_remembered(pass->facts, records->items[i].key),
                              records->items[i].value))
                        return reports_sockets(engine->observer);
        return false;
}

static bool may_end_anything(const Pass *pass) {
        const unsigned ending =
                STEP_BIT(MR_VERB_STOP) | STEP_BIT(MR_VERB_RESTART) | STEP_BIT(MR_VERB_REMOVE);

        return plan_has_ready(pass->plan, pass->desire->adoption ? STEP_ANY : ending, STEP_ANY);
}

static bool is_settled(const Pass *pass) {
        const Views *views = monitor_views(pass->tracked);

        if (plan_size(pass->plan) > 0)
                return false;
        return mr_effects(pass->desire->parts).rests ||
               (desire_all_ready(pass->desire) && !desire_progress(pass->desire) &&
                !views_are_outdated(views) && !views_lack_any(views, &pass->desire->probes));
}

static int report_cluster(Engine *engine, Pass *pass, MrError *err _unused_) {
        Tracked *tracked = pass->tracked;

        /* Nothing can fail any more, so the status must not repeat an earlier error. */
        if (plan_ready(pass->plan) == 0 &&
            !applier_has_new_records(pass->desire->wanted, pass->facts))
                engine_clear_failure(tracked);
        monitor_snapshot(&engine->monitor, tracked, pass->desire, pass->facts);
        monitor_note_plan(tracked, pass->plan);
        meter_note_pass(tracked, pass->desire, pass->facts);
        planner_record_approvals(tracked, pass->desire, pass->plan, pass->facts,
                                 pass->desire->status);
        status_report(&engine->reporter, tracked, pass->desire, pass->plan, pass->facts);
        /* A power cut may follow a stop at any moment. But a full disk must not prevent the stop.
         */
        if (mr_effects(pass->desire->parts).keeps_nodes_down && may_end_anything(pass))
                (void) store_sync(engine->args.store, NULL);
        monitor_note_fresh(&engine->monitor, tracked, pass->desire, pass->facts);
        tracked_set_settled(tracked, is_settled(pass));
        tracked->is_in_force = tracked->is_in_force || tracked->is_settled;
        if (allocates_from_old_facts(engine, pass)) {
                observer_refresh(engine->observer);
                workqueue_add(tracked, WORK_OBSERVE, "it allocates ports");
                return PASS_WAITS;
        }
        /* A step that fails in each pass leaves no idle pass, which would probe. */
        if (tracked->error)
                monitor_probe_beside_steps(tracked, pass->desire, pass->facts);
        /* An old observation is enough to create objects. Stopping anything needs a new one. */
        if (workqueue_is_observed(tracked) || !may_end_anything(pass))
                return PASS_GOES_ON;
        workqueue_add(tracked, WORK_OBSERVE, "its plan stops or removes something");
        return PASS_WAITS;
}

static void idle_cluster(Pass *pass) {
        /* Steps that only wait for a fresh view are no success yet: their next failure backs off
         * further. */
        if (plan_ready(pass->plan) == 0)
                engine_clear_failure(pass->tracked);
        monitor_probe(pass->tracked, pass->desire, pass->plan, pass->facts);
        if (views_are_looking(monitor_views(pass->tracked)))
                workqueue_log_wait(pass->tracked, "its nodes to answer a probe");
}

static const PassHooks cluster_hooks = {prepare_cluster, finalize_cluster, follow_cluster,
                                        report_cluster, idle_cluster};

/* --- tenants */

static int end_leaving(Engine *engine, Pass *pass, MrError *err) {
        MrTree *status = NULL;

        int r = tenant_end_leaving(pass->tracked->tenant, pass->desire, &status, err);
        if (r < 0)
                return r;
        status_write(engine->writer, pass->tracked, status);
        return PASS_WAITS;
}

/* The store reports the removal, which frees the tenant. */
static int finalize_tenant(Engine *engine, Pass *pass, MrError *err) {
        _cleanup_free_ char *ns = mr_strdup(pass->tracked->ns),
                            *name = mr_strdup(pass->tracked->name);
        const char *kind = pass->tracked->kind->name;

        if (pass->desire && mr_tenant_is_leaving(&pass->tracked->document->resource))
                return end_leaving(engine, pass, err);
        int r = store_remove(engine->args.store, kind, ns, name, err);
        if (r < 0)
                return r;
        log_notice(NULL, MSG_RESOURCE_DELETED, "%s/%s/%s is gone.", kind, ns, name);
        return PASS_GONE;
}

static int prepare_tenant(Engine *engine, Pass *pass, MrError *err) {
        Tenant *tenant = pass->tracked->tenant;

        int r = engine_load(engine, pass->tracked, err);
        if (r < 0)
                return tenant_is_deleted(tenant) ? finalize_tenant(engine, pass, err) : r;
        if (tenant_read_first(tenant))
                return PASS_WAITS;
        r = secret_sync_follow_tenant(&engine->secrets, pass->tracked, err);
        if (r < 0)
                return r;
        pass->facts = planner_facts(&engine->planner, pass->tracked, err);
        return pass->facts ? PASS_GOES_ON : -EAGAIN;
}

static int follow_tenant(Engine *engine _unused_, Pass *pass, MrError *err _unused_) {
        tenant_schedule(pass->tracked->tenant, pass->desire, pass->facts);
        arrival_note_pass(pass->tracked, pass->desire);
        return PASS_GOES_ON;
}

/* The status records which changes are ours. If a new daemon lacked that record, it would take them
 * for changes by another client. A creation needs it only for STATUS_MANAGES. */
static bool needs_status(const Engine *engine, const Pass *pass) {
        bool grants = engine->args.platform->platform->has_status &&
                      mr_tree_get(pass->desire->status, STATUS_MANAGES);

        return plan_has_ready(pass->plan,
                              STEP_BIT(MR_VERB_UPDATE) | (grants ? STEP_BIT(MR_VERB_CREATE) : 0),
                              STEP_BIT(MR_CARRIER_SYSTEM) | STEP_BIT(MR_CARRIER_RESOURCE));
}

static int report_tenant(Engine *engine, Pass *pass, MrError *err _unused_) {
        Tracked *tracked = pass->tracked;
        const MrResource *resource = &tracked->document->resource;
        Plan *plan = pass->plan;
        /* A new tenant begins with its secrets, and the next pass has more to say. But only this
         * pass knows that it has made them, which matters if its entities are unread or exist. */
        bool is_too_early = !mr_resource_status(resource) && is_making_secrets(plan) &&
                            !facts_entities_have(pass->facts, "unknown") &&
                            !mr_parts_notes(pass->desire->parts)->needs_secret_first;
        const int recorded = tenant_set_finalizer(tracked->tenant, pass->desire->status, plan);
        bool is_needed = needs_status(engine, pass);
        if (plan_ready(plan) == 0)
                engine_clear_failure(tracked);
        planner_record_approvals(tracked, pass->desire, plan, pass->facts, pass->desire->status);
        if (!tenant_keeps_status(tracked->tenant, pass->facts, pass->desire->status, plan) &&
            (is_needed || !is_too_early))
                status_report_tenant(&engine->reporter, tracked, pass->desire, plan, pass->facts,
                                     pass->reason);
        /* Requests to the system leave after the commit that ends the time slice. Other steps begin
         * at once, and a change must know whether the platform has its status. */
        if (is_needed || plan_has_ready(plan, ~STEP_BIT(MR_VERB_CREATE), STEP_ANY) ||
            plan_has_ready(plan, STEP_ANY, ~STEP_BIT(MR_CARRIER_SYSTEM)))
                status_commit(engine->writer);
        tracked_set_settled(tracked, plan_size(plan) == 0 && pass->desire->recheck_sec == 0);
        if (pass->reason || (plan_size(plan) == 0 && !facts_entities_have(pass->facts, "unknown")))
                workqueue_set_asked(tracked, false);
        bool waits = is_needed &&
                     !(recorded >= 0 ? recorded : observer_has_status(engine->observer, resource));
        if (waits)
                workqueue_retry_after(tracked, STATUS_RETRY_USEC);
        if (mr_tree_get(pass->desire->status, STATUS_MANAGES))
                waits = tenant_await_record(tracked->tenant, plan, waits);
        if (!waits)
                return PASS_GOES_ON;
        workqueue_log_wait(tracked, "the platform to store its status");
        return PASS_WAITS;
}

static const PassHooks tenant_hooks = {prepare_tenant, finalize_tenant, follow_tenant,
                                       report_tenant, NULL};

/* --- the pass */

static void log_first_wait(const Tracked *tracked, const Plan *plan) {
        if (plan_size(plan) == 0 || plan_ready(plan) > 0)
                return;
        const Step *step = plan_at(plan, 0);
        LogScope scope = tracked_scope(tracked, "queue", step->node);
        log_debug(&scope, NULL, "%s: %s %s waits: %s", tracked->key, mr_verb_name(step->verb),
                  step->subject, step->waits);
}

/* An approval that changes only the status begins no step, so no other pass would use it up. */
static void recheck_approved(const Tracked *tracked, const Desire *desire) {
        const MrTree *list = mr_tree_get(desire->status, MR_APPROVALS_KEY);

        for (size_t i = 0; i < mr_tree_size(list); i++)
                if (!approval_is_open(mr_tree_at(list, i)))
                        return workqueue_add_after(tracked, APPROVED_USEC);
}

static void keep_plan(const Engine *engine, const Pass *pass) {
        _cleanup_(mr_tree_freep) MrTree *worst = mr_tree_new_map();
        Tracked *tracked = pass->tracked;

        worst_find(&(WorstInput){pass->desire, pass->plan, pass->facts,
                                 review_is_open(engine->review, tracked)},
                   worst);
        mr_tree_free(tracked->worst);
        tracked->worst = mr_tree_size(worst) > 0 ? TAKE(worst) : NULL;
        mr_tree_free(tracked->steps);
        tracked->steps = plan_to_tree(pass->plan);
}

static int run_pass(Engine *engine, Tracked *tracked, MrError *err) {
        const PassHooks *hooks = tracked->tenant ? &tenant_hooks : &cluster_hooks;
        _cleanup_(pass_done) Pass pass = {.tracked = tracked};

        int r = hooks->prepare(engine, &pass, err);
        if (r != PASS_GOES_ON)
                return r;
        r = attempt_begin(&engine->args, tracked, err);
        if (r < 0)
                return r;
        r = planner_plan(&engine->planner, tracked, pass.facts, &pass.desire, &pass.plan, err);
        attempts_reset(&engine->args, tracked);
        if (r < 0 || pass.plan)
                planner_binding_planned(&engine->planner, tracked, pass.plan);
        if (r < 0 && pass.desire && approvals_are_required(pass.desire->parts))
                engine_list_approvals(engine, tracked, pass.desire, pass.facts);
        if (r < 0)
                return r;
        if (!pass.plan) {
                workqueue_log_wait(tracked, "the data that it refers to");
                return PASS_WAITS;
        }
        if (!is_making_secrets(pass.plan))
                workqueue_set_priority(tracked, PRIORITY_NORMAL);
        if (tracked->tenant)
                tenant_keep_secrets(tracked->tenant, pass.desire, pass.facts, pass.plan);
        else if (workqueue_failures(tracked) < LEFT_FAILURES_MAX)
                left_add_steps(&tracked->document->resource, pass.desire, pass.plan);
        if (tracked->document->resource.is_deleted && plan_size(pass.plan) == 0 &&
            !desire_defers_deletion(pass.desire))
                return hooks->finalize(engine, &pass, err);
        r = hooks->follow(engine, &pass, err);
        if (r != PASS_GOES_ON)
                return r;
        Guarded guarded = {tracked, pass.facts, pass.desire, pass.plan};
        planner_guard(&engine->planner, IN_REPORT, &guarded);
        pass.reason = guarded.reason;
        r = hooks->report(engine, &pass, err);
        recheck_approved(tracked, pass.desire);
        keep_plan(engine, &pass);
        if (!planner_is_blind(tracked, pass.desire, pass.facts))
                emitter_losses(engine->emitter, tracked, pass.desire, pass.plan);
        log_first_wait(tracked, pass.plan);
        if (r != PASS_GOES_ON)
                return r;
        applier_ask_issuers(&engine->applier, tracked, pass.desire, pass.facts);
        r = applier_begin(&engine->applier, tracked, &pass.desire, &pass.plan, pass.facts, err);
        if (r > 0)
                workqueue_log_wait(tracked, "its steps to end");
        if (r != 0)
                return r < 0 ? r : PASS_WAITS;
        if (hooks->idle)
                hooks->idle(&pass);
        applier_serve_tasks(&engine->applier, tracked, pass.desire);
        applier_remove_answered(&engine->applier, tracked, pass.desire);
        return PASS_GOES_ON;
}

/* Hosts, data and members such as pools have no plan. An owner reports for its members. */
static void reconcile_unplanned(Engine *engine, Tracked *tracked) {
        const MrResource *resource = &tracked->document->resource;

        workqueue_set_priority(tracked, PRIORITY_NORMAL);
        if (resource->kind->is_task && resource->is_deleted)
                applier_end_task(&engine->applier, resource);
        if (resource->kind->is_machine)
                hosts_reconcile(&engine->hosts, tracked);
        else if (!resource->is_deleted)
                status_report_stray(&engine->reporter, tracked);
        else if (!cache_lasts_with_owner(engine->cache, resource)) {
                requests_forget_annotations(engine->requests, resource);
                (void) store_remove(engine->args.store, resource->kind->name, resource->ns,
                                    resource->name, NULL);
        }
}

/* A cluster and its pools arrive one by one and in any order, so the spec may be invalid only for a
 * moment. Returns true if the pass is repeated later, without a report. */
static bool await_members(Engine *engine, Tracked *tracked, int r, const MrError *err) {
        uint64_t until_usec = tracked->arrived_usec + ARRIVAL_USEC;

        if (!engine->args.platform->platform->follow || mr_error_kind(err, r) != MR_INVALID ||
            now_usec() >= until_usec)
                return false;
        workqueue_delay(tracked, until_usec);
        tracked_set_settled(tracked, false);
        workqueue_add(tracked, 0, "its members may still arrive");
        return true;
}

static int reconcile(Engine *engine, Tracked *tracked) {
        _cleanup_error_ MrError err = {};

        workqueue_take(tracked);
        if (!tracked->tenant && !tracked->document)
                return PASS_WAITS;
        if (tracked->document && !mr_kind_is_planned(tracked->document->resource.kind)) {
                reconcile_unplanned(engine, tracked);
                return PASS_GONE;
        }
        const MrKind *kind = tracked->kind;
        int r = run_pass(engine, tracked, &err);
        if (r >= 0)
                meter_count_pass(engine->meter, kind, false);
        if (engine->current)
                engine_unload(tracked);
        if (r < 0 && tracked->tenant)
                tenant_note_failure(tracked->tenant, mr_error_kind(&err, r) == MR_TRANSIENT);
        if (r < 0 && (tracked->tenant || !await_members(engine, tracked, r, &err)))
                engine_fail(engine, tracked, (Failure){.r = r, .err = &err});
        return r;
}

void engine_reconcile(Engine *engine, Tracked *tracked) {
        assert(!engine->current);
        const bool is_tenant = tracked->tenant;

        engine->current = tracked;
        engine->had_passes = engine->had_passes || !is_tenant;
        /* A user that has just got its password must not wait for all other tenants before the
         * cluster gets it. */
        if (reconcile(engine, tracked) == PASS_GOES_ON && tracked->tenant &&
            workqueue_is_ready(tracked))
                (void) reconcile(engine, tracked);
        engine->current = NULL;
        engine_load_statuses(engine);
        if (!is_tenant)
                summaries_write(engine->summaries);
}
