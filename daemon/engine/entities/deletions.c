/* Carries out the verdict of reconcile/deletion.h on a tenant.
 *
 * Deletions arrive one by one. Each waits until no other has arrived for a moment, so that all of
 * one command are counted before the first runs. */

#include "base/clock.h"
#include "base/message-ids.h"
#include "internal/tenants.h"
#include "model/annotations.h"
#include "model/file-grace.h"
#include "private.h"
#include "reconcile/diff.h"
#include "reconcile/readiness.h"

#define PAUSE_USEC (2 * SEC)
#define IN_USE_RECHECK_USEC (5 * SEC)
/* A usage or an answer of the platform that is older decides nothing. */
#define FRESH_USEC (30 * SEC)
#define FRESH_EACH_USEC (SEC / 50)
/* A cluster whose status cannot be written must not block the deletion of its tenants. */
#define SAVE_PATIENCE_USEC (10 * SEC)

/* Without a finalizer the resource is gone from the API server, and so is its status. */
static void log_held(const Tracked *tracked, const char *loss) {
        LogScope scope = tracked_scope(tracked, "report", NULL);

        log_warning(&scope, MSG_RESOURCE_WARNING,
                    "%s: the deletion waits: %s; to go on, run 'millctl annotate -n %s %s "
                    "%s " ANNOTATION_CONFIRM "=true'",
                    tracked->key, loss, tracked->ns, tracked->kind->plural, tracked->name);
}

/* Clients keep their access meanwhile. So the tenant still gets what the cluster lacks, and a
 * password that a broker has lost, unless something else holds the plan. */
static void hold_removals(const Desire *desire, const Wait *waits, Plan *plan) {
        const bool may_write = plan_has_ready(plan, STEP_BIT(MR_VERB_REMOVE), STEP_ANY);
        const MrManifest *wanted;

        for (size_t i = 0; i < plan_size(plan); i++)
                if (plan_at(plan, i)->verb == MR_VERB_REMOVE)
                        plan_hold_step(plan, i, waits);
        for (size_t i = 0; may_write && (wanted = mr_manifests_at(desire->wanted, i)); i++) {
                const bool exists =
                        mr_manifests_find(desire->found, wanted->kind, wanted->ns, wanted->name);
                if (wanted->carrier == MR_CARRIER_SYSTEM && !wanted->pending &&
                    (!exists || wanted->is_secret))
                        plan_add(plan,
                                 (Step){.verb = exists ? MR_VERB_UPDATE : MR_VERB_CREATE,
                                        .manifest = wanted,
                                        .ns = wanted->ns,
                                        .subject = diff_subject(plan_arena(plan), wanted),
                                        .reason = "clients need it while the deletion waits"});
        }
}

/* A cluster that has lost its data soon has its internal entities again. An entity that cannot be
 * read may not exist. */
static bool has_ordinary_entity(const Inventory *inventory, const char *kind) {
        for (size_t i = inventory_place(inventory, kind, "");
             i < inventory->n && mr_streq(inventory->entries[i]->kind, kind); i++) {
                _cleanup_(mr_tree_freep) MrTree *body = entry_body(inventory->entries[i]);
                if (body && !mr_tree_get(body, "error") &&
                    !mr_tree_get_bool(body, MR_ENTITY_INTERNAL, false))
                        return true;
        }
        return false;
}

static uint64_t fresh_usec(const Tenant *tenant) {
        return FRESH_USEC + cache_tenants(tenant->tenants->cache)->n * FRESH_EACH_USEC;
}

/* Returns whether the platform has answered. */
static bool find_closing(const Tenant *tenant, DeletionFacts *facts) {
        const MrPlatformOps *ops = tenant->tenants->args->platform->platform;
        const bool is_old = now_usec() > tenant->deleted_usec + FRESH_USEC;

        return !ops->find_closing || !tenant->is_of_platform || !facts->usage ||
               ops->find_closing(observer_platform(tenant->tenants->observer),
                                 tenant->tracked->kind->name, tenant->tracked->ns,
                                 is_old ? now_usec() - FRESH_USEC : tenant->deleted_usec,
                                 &facts->closing);
}

/* What a deletion that may go still waits for, or NULL. Only a second reading shows a client that
 * writes messages with old timestamps. */
static const char *why_early(const Tenant *tenant, const DeletionFacts *facts) {
        System *system = tenant->system;
        const Usage *usage = facts->usage ? tenant_data_entry(tenant)->usage : NULL;
        const uint64_t now = now_usec();

        if (now < system->deleted_usec + PAUSE_USEC)
                return "deletions are delayed by 2 s, in case many more follow";
        if (facts->has_data && (!usage || usage->seen_usec < usage->first_usec + PAUSE_USEC / 2 ||
                                now > usage->seen_usec + fresh_usec(tenant)))
                return "the deletion waits for a check whether clients use the data";
        if ((facts->has_data || !facts->usage) && now < tenant->deleted_usec + SAVE_PATIENCE_USEC &&
            (system->has_new_deletions ||
             (system->cluster &&
              !observer_has_saved_record(system->tenants->observer, system_resource(system),
                                         MR_DELETIONS_KEY, &system->saved_deletions))))
                return "the count of recent deletions is saved first";
        return NULL;
}

static const char *delay(const Tenant *tenant, Plan *plan, const char *reason, const char *why,
                         uint64_t usec) {
        plan_hold(plan, plan_waitf(plan, (Wait){WAIT_TIME, "DeletionDelay"}, "%s", why));
        workqueue_add_after(tenant->tracked, usec);
        return reason;
}

static const char *delay_text(const DeletionFacts *facts, const char *why, MrArena *arena) {
        const char *usage = deletion_usage_text(facts->usage, arena);

        return mr_arena_strf(
                arena,
                "the deletion of %s%s%s%s waits, because %s; it goes on by itself if that "
                "ends within five minutes, and else needs an approval",
                facts->entities, usage ? " (" : "", usage ?: "", usage ? ")" : "", why);
}

/* Its next pass sees no entity, and ends the deletion. */
static const char *keep(Tenant *tenant, const DeletionFacts *facts, const char *why, Plan *plan) {
        const char *text =
                mr_arena_strf(plan_arena(plan), "%s stays in the cluster: %s is gone because %s",
                              facts->entities, tenant->tracked->key, why);

        emitter_warning(tenant->tenants->emitter, tenant->system->cluster ?: tenant->tracked,
                        "NotDeleted", text);
        tenant_uncount_deletion(tenant);
        tenant->is_kept = true;
        workqueue_add(tenant->tracked, 0, "its entities stay");
        plan_hold(plan, plan_waitf(plan, (Wait){WAIT_STEP, "NotDeleted"}, "%s", text));
        return "Deleting";
}

/* Returns whether it waits. */
static bool ask(const Tenant *tenant, MrApproval approval, const Desire *desire,
                const MrFacts *facts, Plan *plan) {
        const Wait *waits = plan_approval_wait(plan, facts, approval);

        if (!waits)
                return false;
        if (!mr_deletion_waits(&tenant->tracked->document->resource)) {
                log_held(tenant->tracked, approval.loss);
                /* The next pass reads the wait in the status, and keeps secrets and passwords. */
                if (tenant->is_deleted)
                        workqueue_add_after(tenant->tracked, SEC);
        }
        if (tenant->is_deleted)
                hold_removals(desire, waits, plan);
        else
                plan_hold(plan, waits);
        /* The approval shows the present use, and the namespace may be deleted meanwhile. */
        if (tenant->needs_usage && tenant_data_entry(tenant))
                workqueue_add_after(tenant->tracked, fresh_usec(tenant));
        return true;
}

static const char *judge(Tenant *tenant, const Desire *desire, const MrFacts *all, Plan *plan) {
        const MrResource *resource = &tenant->tracked->document->resource;
        DeletionFacts facts =
                deletion_facts(tenant->tenants->args->registry, resource, all, desire->parts, plan);

        tenant_count_deletion(tenant, &facts);
        facts.is_system_empty =
                !tenant->is_deleted &&
                !has_ordinary_entity(&tenant->system->inventory, tenant->entries[0]->kind);
        bool knows_closing = find_closing(tenant, &facts);
        const DeletionVerdict verdict = deletion_judge(&facts, plan_arena(plan));
        knows_closing |= verdict.fate == DELETION_GOES && !facts.has_data;
        if (verdict.fate == DELETION_KEEPS)
                return keep(tenant, &facts, verdict.why, plan);
        if (!knows_closing)
                workqueue_add_after(tenant->tracked, PAUSE_USEC);
        if (verdict.fate == DELETION_ASKS && (knows_closing || mr_deletion_approval(resource)) &&
            ask(tenant, verdict.approval, desire, all, plan))
                return MR_UNCONFIRMED_DELETION;
        if (verdict.fate == DELETION_IS_DELAYED)
                return delay(tenant, plan, MR_IN_USE,
                             delay_text(&facts, verdict.why, plan_arena(plan)),
                             IN_USE_RECHECK_USEC);
        const uint64_t pause_ends = tenant->system->deleted_usec + PAUSE_USEC, now = now_usec();
        const char *early = why_early(tenant, &facts);
        if (early)
                return delay(tenant, plan, "Deleting", early,
                             now < pause_ends ? pause_ends - now : SEC / 2);
        return knows_closing ? NULL
                             : delay(tenant, plan, "Deleting",
                                     "the deletion waits until the API server tells whether its "
                                     "namespace or its CRD is being deleted; the "
                                     "annotation " ANNOTATION_CONFIRM " answers instead",
                                     PAUSE_USEC);
}

const char *tenant_guard_deletion(Tenant *tenant, const Desire *desire, const MrFacts *facts,
                                  Plan *plan) {
        const MrResource *resource = &tenant->tracked->document->resource;

        /* A deletion counts only when its grace time is over. */
        if (file_grace_end(resource->tree) && plan_size(plan) > 0 && plan_ready(plan) == 0)
                return REASON_FILE_REMOVED;
        if (!deletion_needs_verdict(tenant->tenants->args->registry, resource, plan)) {
                tenant->deleted_usec = 0;
                return NULL;
        }
        /* The cluster may answer until its next pass, and its storage may be kept. */
        if (tenant->system->cluster && system_resource(tenant->system)->is_deleted) {
                plan_hold(
                        plan,
                        plan_waitf(plan, (Wait){WAIT_STEP, "ClusterDeleted"},
                                   "its cluster is being deleted, so the cluster stays unchanged"));
                return "Deleting";
        }
        return judge(tenant, desire, facts, plan);
}

void tenant_preview_deletion(Tenants *tenants, const Tracked *trial, const Desire *desire,
                             const MrFacts *all, Plan *plan) {
        const MrResource *resource = &trial->document->resource;
        System *system = system_of_tenant(tenants, resource);

        if (!system || !deletion_needs_verdict(tenants->args->registry, resource, plan))
                return;
        DeletionFacts facts =
                deletion_facts(tenants->args->registry, resource, all, desire->parts, plan);
        system_count_proposed(system, trial->instead, &facts);
        const DeletionVerdict verdict = deletion_judge(&facts, plan_arena(plan));
        if (verdict.fate == DELETION_ASKS)
                mr_parts_warn(desire->parts, MR_UNCONFIRMED_DELETION,
                              "the deletion would wait for an approval, because %s", verdict.why);
        else if (verdict.fate == DELETION_IS_DELAYED)
                mr_parts_warn(desire->parts, MR_IN_USE, "%s",
                              delay_text(&facts, verdict.why, plan_arena(plan)));
}
