/* What a pass needs to know and do about one tenant. */

#include <assert.h>
#include <errno.h>
#include <string.h>

#include "internal/tenant-notes.h"
#include "internal/tenants.h"
#include "model/annotations.h"
#include "private.h"
#include "reconcile/readiness.h"
#include "sdk/take-over.h"

#define ROUNDS_MAX 8U
#define UNKNOWN_RETRY_USEC (15 * SEC)
#define BEHIND_RETRY_USEC SEC
/* What the cluster calls invalid may become valid when its own settings change. */
#define INVALID_RETRY_USEC (600 * SEC)
/* Checks of certificates are spread out, so their cost stays flat with many tenants. */
#define RESYNC_EACH_USEC (SEC / 2)

int tenant_load(Tracked *tracked, MrError *err) {
        Tenant *tenant = tracked->tenant;
        Tenants *tenants = tenant->tenants;
        _cleanup_resource_ StoreResource stored = {};

        assert(!tracked->document);
        tenants->n_handled++;
        int r = store_get(tenants->args->store, tenant->tracked->kind->name, tenant->tracked->ns,
                          tenant->tracked->name, &stored, err);
        if (r >= 0)
                r = document_read(tenants->args->registry, TAKE(stored.tree), NULL,
                                  &tracked->document, err);
        if (r >= 0)
                tenant_keep_in_former(tenants, tracked->document);
        tenants->n_unreadable = tenants->n_unreadable - tenant->is_unreadable + (r < 0);
        tenant->is_unreadable = r < 0;
        tenant->is_read_only = stored.source && mr_starts_with(stored.source, "file:");
        tenant->is_of_platform = mr_streq(stored.source, STORE_SOURCE_PLATFORM);
        if (r < 0)
                tenant->is_deleted = stored.is_deleting;
        return r;
}

bool tenant_is_deleted(const Tenant *tenant) {
        return tenant->is_deleted;
}

void tenant_reset_writes(Tenant *tenant) {
        if (tenant)
                tenant->rounds = 0;
}

void tenant_suspend(Tenant *tenant, List *list, const char *what) {
        assert(tenant->system);
        list_remove(&tenant->entry);
        list_append(list, &tenant->entry);
        workqueue_suspend(tenant->tracked, what);
}

void tenant_release(Tenant *tenant, unsigned flags, const char *why) {
        list_remove(&tenant->entry);
        workqueue_resume(tenant->tracked, flags, why);
}

void tenant_release_all(List *list, unsigned flags, const char *why) {
        LIST_EACH (Tenant, tenant, list)
                tenant_release(tenant, flags, why);
}

void tenant_written(Tenant *tenant, const char *error, bool is_invalid) {
        _cleanup_free_ char *reason = mr_strf("%sError", tenant->tracked->kind->about_kind);
        _cleanup_error_ MrError err = {};

        if (!error && ++tenant->rounds > ROUNDS_MAX)
                error = "the cluster accepts the change but does not show it";
        int r = error ? mr_fail(&err, is_invalid ? MR_INVALID : MR_TRANSIENT, NULL, "%s", error)
                      : 0;
        if (is_invalid)
                tenant_note_stuck(tenant);
        tenant_release(tenant, 0, "its entities were written");
        tenant->tenants->written(tenant->tenants->userdata, tenant->tracked,
                                 r < 0 ? &(Failure){r, &err, .reason = reason} : NULL);
        /* A tenant in a queue has a new spec already. */
        if (is_invalid && !workqueue_is_pending(tenant->tracked)) {
                workqueue_cancel_timer(tenant->tracked);
                workqueue_retry_after(tenant->tracked, INVALID_RETRY_USEC);
        }
}

int system_submit(const Tracked *tracked, MrTree *take_changes, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *changes = take_changes;
        Tenant *tenant = tracked->tenant;

        if (!(tenant ? tenant->system : tracked->system))
                return mr_fail(err, MR_BUG, NULL, "%s has no running system", tracked->key);
        if (!tenant) {
                system_submit_own(tracked->system, changes);
                return 0;
        }
        assert(!tenant->entry.in);
        mr_tree_free(tenant->changes);
        tenant->changes = TAKE(changes);
        tenant_await_write(tenant);
        return 0;
}

static bool has_objects(const MrManifests *manifests) {
        for (size_t i = 0; i < mr_manifests_size(manifests); i++)
                if (mr_manifests_at(manifests, i)->carrier == MR_CARRIER_PLATFORM)
                        return true;
        return false;
}

static void wake_unknown(const System *system) {
        TRACKED_EACH (tracked, cache_tenants(system->tenants->cache))
                if (tracked->tenant->system == system && tracked->tenant->is_unknown &&
                    !workqueue_is_pending(tracked))
                        workqueue_add(tracked, WORK_READ, "its cluster can be read again");
}

/* The retries of thousands of unreadable tenants are minutes away, but they mostly share one cause.
 * So one of them, the scout, retries sooner, and wakes the others when it succeeds. */
static void retry_unknown(Tenant *tenant, const MrFacts *facts) {
        System *system = tenant->system;

        tenant->is_unknown = facts_entities_have(facts, "unknown");
        tenant->is_behind = facts_entities_have(facts, MR_ENTITY_BEHIND);
        if (!system || system_trouble(system) || system->custody >= CUSTODY_MOVING)
                return;
        if (tenant->is_unknown) {
                workqueue_retry_after(tenant->tracked, UNKNOWN_RETRY_USEC);
                if (!system->scout || (tenant->is_behind && !system->scout->is_behind))
                        system->scout = tenant;
        }
        if (system->scout != tenant)
                return;
        if (tenant->is_unknown)
                return workqueue_add_after(tenant->tracked, tenant->is_behind ? BEHIND_RETRY_USEC
                                                                              : UNKNOWN_RETRY_USEC);
        system->scout = NULL;
        wake_unknown(system);
}

void tenant_schedule(Tenant *tenant, const Desire *desire, const MrFacts *facts) {
        const Tenants *tenants = tenant->tenants;

        workqueue_cancel_timer(tenant->tracked);
        tenant->has_objects = has_objects(desire->wanted) || has_objects(desire->found);
        tenant->has_certificate = false;
        for (size_t i = 0; i < mr_parts_size(desire->parts); i++)
                tenant->has_certificate |=
                        mr_parts_at(desire->parts, i)->kind == MR_PART_CERTIFICATE;
        if (tenant->has_certificate || tenant->has_objects)
                workqueue_add_after(tenant->tracked, (uint64_t) tenants->args->resync_sec * SEC +
                                                             (cache_tenants(tenants->cache)->n -
                                                              1) * RESYNC_EACH_USEC);
        if (desire->recheck_sec > 0)
                workqueue_add_after(tenant->tracked, (uint64_t) desire->recheck_sec * SEC);
        tenant_set_note(tenant, note_of(&tenant->tracked->document->resource, desire->parts));
        tenant->is_certified |=
                !!mr_tree_find(desire->status, STATUS_MANAGES "." MR_CERTIFIED_NAME, false);
        tenant_set_revoked(tenant, mr_parts_notes(desire->parts)->revoked);
        retry_unknown(tenant, facts);
        tenant->awaits_budget =
                tenant->is_of_team && desire_lack(desire).message && desire->recheck_sec > 0;
        const uint32_t reserved = (uint32_t) mr_parts_shared(desire->parts)->reserved;
        if (tenant->is_unknown || tenant->reserved == reserved)
                return;
        tenant->reserved = reserved;
        system_survey_soon(tenant->system);
}

/* An outage of the cluster, a lagging node or a start of the daemon must not rewrite thousands of
 * statuses. */
bool tenant_keeps_status(const Tenant *tenant, const MrFacts *facts, const MrTree *status,
                         const Plan *plan) {
        const MrResource *resource = &tenant->tracked->document->resource;

        if (!facts_entities_have(facts, "unknown"))
                return false;
        /* Only the pass that makes a secret can record that. */
        if (plan_has_ready(plan, STEP_BIT(MR_VERB_CREATE) | STEP_BIT(MR_VERB_UPDATE),
                           STEP_BIT(MR_CARRIER_STORE)) &&
            !mr_tree_equal(mr_tree_get(status, STATUS_MANAGES),
                           mr_tree_get(mr_resource_status(resource), STATUS_MANAGES)))
                return false;
        bool will_pass =
                system_trouble(tenant->system) || facts_entities_have(facts, MR_ENTITY_BEHIND);
        return mr_deletion_waits(resource) ||
               (will_pass && tenant->system->custody < CUSTODY_MOVING &&
                resource_is_said_in_force(resource));
}

/* A cluster that was refused, or is not listed yet, is not gone. A tenant that never had a cluster
 * here may belong to another operator, which uses the same finalizer. */
static bool has_lost_cluster(const Tenant *tenant) {
        const EngineArgs *args = tenant->tenants->args;
        const char *cluster = mr_tree_find_string(
                mr_resource_status(&tenant->tracked->document->resource), MR_TENANT_CLUSTER);

        if (tenant->system || !cluster)
                return false;
        _cleanup_free_ char *ns = mr_strndup(cluster, strcspn(cluster, "/"));
        return !args->may_lack || !args->may_lack(args->userdata, tenant->tracked->kind->about_kind,
                                                  ns, mr_below(cluster, ns));
}

static bool declines_finalizers(const Tenant *tenant) {
        return tenant->system && !tenant->system->cluster &&
               !mr_tree_get_bool(tenant->tenants->args->standalone, "finalizers", true);
}

static bool lacks_finalizer(const Tenant *tenant) {
        const MrResource *resource = &tenant->tracked->document->resource;

        return tenant->is_of_platform &&
               !mr_pairs_get(&resource->annotations, MR_FOREIGN_ANNOTATION) &&
               !mr_has_finalizer(resource->kind, resource->tree);
}

/* Only creations may rely on the platform's record. An update needs all of the status, and only a
 * finalizer saves the Secret of a declined deletion from the garbage collector. */
static int record(const Tenant *tenant, const MrPlatformOps *ops, const MrTree *status,
                  const Plan *plan) {
        const MrResource *resource = &tenant->tracked->document->resource;

        if (!ops->record || !lacks_finalizer(tenant) ||
            mr_streq(mr_pairs_get(&resource->annotations, ANNOTATION_CONFIRM), "false") ||
            !mr_tree_get(status, STATUS_MANAGES) ||
            !plan_has_ready(plan, STEP_BIT(MR_VERB_CREATE), STEP_BIT(MR_CARRIER_SYSTEM)) ||
            plan_has_ready(plan, ~STEP_BIT(MR_VERB_CREATE), STEP_BIT(MR_CARRIER_SYSTEM)))
                return -EOPNOTSUPP;
        _cleanup_(mr_tree_freep) MrTree *copy = mr_tree_copy(resource->tree);
        mr_tree_set(copy, "status", mr_tree_copy(status));
        return ops->record(observer_platform(tenant->tenants->observer), copy);
}

static bool creates_secret(const Plan *plan) {
        for (size_t i = 0; i < plan_size(plan); i++)
                if (plan_at(plan, i)->verb == MR_VERB_CREATE && plan_at(plan, i)->manifest &&
                    step_carrier(plan_at(plan, i)) != MR_CARRIER_SYSTEM)
                        return true;
        return false;
}

/* The order is Secret, finalizer or record, entities. A finalizer without the Secret looks like a
 * restored backup, and an entity without the finalizer could outlast its resource. */
static int add_finalizer(const Tenant *tenant, const MrPlatformOps *ops, const MrTree *status,
                         Plan *plan) {
        const Tracked *tracked = tenant->tracked;
        const bool lacks_secret = creates_secret(plan);

        const int r = lacks_secret ? -EAGAIN : record(tenant, ops, status, plan);
        if (!lacks_secret)
                ops->hold(observer_platform(tenant->tenants->observer), tracked->kind->name,
                          tracked->ns, tracked->name);
        for (size_t i = 0; r < 0 && i < plan_size(plan) && lacks_finalizer(tenant); i++) {
                const Step *step = plan_at(plan, i);
                if (step->waits || step->verb != MR_VERB_CREATE ||
                    step_carrier(step) != MR_CARRIER_SYSTEM)
                        continue;
                plan_hold_step(
                        plan, i,
                        plan_waitf(
                                plan, (Wait){WAIT_SAVE, "Finalizer"}, "%s",
                                lacks_secret
                                        ? "the Secret is created first"
                                        : "the resource gets its finalizer first; if this lasts, "
                                          "allow the daemon to patch the resource"));
                workqueue_retry_after(tracked, UNKNOWN_RETRY_USEC);
        }
        return r;
}

/* A finalizer with nothing to remove or record would only block a deletion while the daemon is
 * away. */
int tenant_set_finalizer(const Tenant *tenant, const MrTree *status, Plan *plan) {
        const Tenants *tenants = tenant->tenants;
        const MrPlatformOps *ops = tenants->args->platform->platform;

        if (!ops->hold || !tenant->tracked->kind->finalizer || tenant->is_deleted)
                return -EOPNOTSUPP;
        if (tenant->is_passive || has_lost_cluster(tenant) || declines_finalizers(tenant))
                ops->release(observer_platform(tenants->observer), tenant->tracked->kind->name,
                             tenant->tracked->ns, tenant->tracked->name);
        else if (tenant->n_entries > 0 || tenant->is_certified)
                return add_finalizer(tenant, ops, status, plan);
        return -EOPNOTSUPP;
}

/* Without the record, its deletion leaves the entities too. */
void tenant_await_secret(const Tenant *tenant, Desire *desire, Plan *plan) {
        const MrTree *old = mr_tree_get(mr_resource_status(&tenant->tracked->document->resource),
                                        STATUS_MANAGES);
        MrTree *record = mr_tree_get(desire->status, STATUS_MANAGES);

        if (!mr_parts_notes(desire->parts)->needs_secret_first || !creates_secret(plan))
                return;
        for (size_t i = mr_tree_size(record); i-- > 0;)
                for (size_t k = 0; k < tenant->n_entries; k++)
                        if (mr_streq(mr_tree_string(mr_tree_at(record, i)),
                                     tenant->entries[k]->name) &&
                            !mr_tree_get(old, mr_tree_key(record, i))) {
                                mr_tree_remove_at(record, i);
                                break;
                        }
        for (size_t i = 0; i < plan_size(plan); i++)
                if (step_carrier(plan_at(plan, i)) == MR_CARRIER_SYSTEM)
                        plan_hold_step(plan, i,
                                       plan_waitf(plan, (Wait){WAIT_STEP, "Secret"},
                                                  "the Secret is created first"));
}

bool tenant_read_first(Tenant *tenant) {
        bool is_new = tenant_index(tenant), is_stale = workqueue_needs_read(tenant->tracked);

        assert(!tenant->entry.in);
        workqueue_clear_read(tenant->tracked);
        /* Deletions keep their order, so that all of one command are counted before the first runs.
         */
        if (tenant->is_deleted || !resource_is_said_seen(&tenant->tracked->document->resource))
                workqueue_set_asked(tenant->tracked, !tenant->is_deleted);
        if (tenant->n_entries == 0 || !(is_new || (is_stale && !system_trouble(tenant->system))))
                return false;
        tenant_suspend(tenant, &tenant->system->to_read, "the next read of its cluster");
        return true;
}

/* A tenant keeps its good status while its system cannot be read. */
static const char *tenant_trouble(const Tenant *tenant, const MrTree *status) {
        const char *ready = mr_tree_find_string(status, "conditions[Ready].status");

        for (size_t i = 0; mr_streq(ready, "True") && i < tenant->n_entries; i++) {
                if (system_trouble(tenant->system))
                        return system_trouble(tenant->system);
                if (tenant->entries[i]->seen_usec == 0)
                        return "the cluster has not been read yet";
        }
        return NULL;
}

/* Tenants are too many to keep times. One that was woken reads its entities before it sleeps again.
 * If that read has failed, `since` becomes 0, so the next question wakes it once more. */
const char *tenant_need_fresh(Tenant *tenant, const MrTree *status, uint64_t *since) {
        const char *trouble = observer_trouble(tenant->tenants->observer);

        trouble = trouble ? trouble : tenant_trouble(tenant, status);
        if (*since == 0) {
                *since = now_usec();
                workqueue_set_asked(tenant->tracked, true);
                workqueue_add(tenant->tracked, WORK_READ, "a user waits for a fresh status");
        }
        if (trouble) {
                *since = 0;
                return trouble;
        }
        return workqueue_needs_read(tenant->tracked) || workqueue_is_pending(tenant->tracked)
                       ? "it has not been read again yet"
                       : NULL;
}
