/* The guard against mass deletion, such as after a removed file or a restore from an old backup.
 *
 * Deletions arrive one by one. Those with short gaps between them form a burst. Each waits until
 * its burst pauses, and all wait for a confirmation once the burst is large. */

#include "model/deletions.h"
#include "base/message-ids.h"
#include "model/annotation-table.h"
#include "model/annotations.h"
#include "model/file-grace.h"
#include "private.h"
#include "reconcile/diff.h"
#include "reconcile/readiness.h"

#define PAUSE_USEC (2 * SEC)
#define GAP_USEC (10 * SEC)

/* Entities of a deleted resource go, or a resource goes because its entity has. */
static bool deletes(const Tenant *tenant, const Plan *plan) {
        MrCarrier carrier = tenant->is_deleted ? MR_CARRIER_SYSTEM : MR_CARRIER_RESOURCE;

        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                if (step->verb == MR_VERB_REMOVE && step->manifest &&
                    step->manifest->carrier == carrier)
                        return true;
        }
        return false;
}

static size_t count_siblings(const Tenant *tenant) {
        const TrackedList *all = cache_tenants(tenant->tenants->cache);
        size_t n = 0;

        TRACKED_EACH (tracked, all)
                n += tracked->kind == tenant->tracked->kind &&
                     tracked->tenant->system == tenant->system;
        return n;
}

/* Its members may get their next pass only after a later burst has begun. */
static void mark_as_large(const Tenant *member) {
        TRACKED_EACH (tracked, cache_tenants(member->tenants->cache))
                if (tracked->kind == member->tracked->kind &&
                    tracked->tenant->system == member->system &&
                    tracked->tenant->burst_usec == member->burst_usec)
                        tracked->tenant->is_one_of_many = true;
}

/* Returns the latest burst of its kind, a map: n, total (tenants when it began), first and last
 * (times), and large. */
static const MrTree *join_burst(Tenant *tenant) {
        MrTree *burst = mr_tree_need_map(tenant->system->bursts, tenant->tracked->kind->name);
        uint64_t now = now_usec(), last = (uint64_t) mr_tree_get_int(burst, "last", 0);

        if (tenant->burst_usec > 0)
                return burst;
        if (last == 0 || now > last + GAP_USEC) {
                burst = mr_tree_set(tenant->system->bursts, tenant->tracked->kind->name,
                                    mr_tree_new_map());
                mr_tree_set_int(burst, "first", (int64_t) now);
                mr_tree_set_int(burst, "total", (int64_t) count_siblings(tenant));
        }
        const int64_t n = mr_tree_get_int(burst, "n", 0) + 1;
        mr_tree_set_int(burst, "n", n);
        mr_tree_set_int(burst, "last", (int64_t) now);
        tenant->burst_usec = (uint64_t) mr_tree_get_int(burst, "first", 0);
        tenant->is_one_of_many =
                deletions_are_many((size_t) n, (size_t) mr_tree_get_int(burst, "total", 0));
        if (tenant->is_one_of_many && !mr_tree_get_bool(burst, "large", false))
                mark_as_large(tenant);
        mr_tree_set_bool(burst, "large", tenant->is_one_of_many);
        return burst;
}

/* Each pass of a topic asks, so this jumps over the Secrets, which may be thousands. */
const char *entry_user(const System *system, const Entry *entry) {
        const Tenants *tenants = system->tenants;
        const MrResource *cluster = system_resource(system);
        const MrOperandOps *own =
                cluster ? registry_operand_of(tenants->args->registry, cluster->kind) : NULL;
        const TrackedList *all = cache_resources(tenants->cache);
        size_t first = tracked_list_place(all, SECRETS_BEGIN),
               n_secrets = tracked_list_place(all, SECRETS_END) - first;

        for (size_t i = 0; i < all->n - n_secrets; i++) {
                const Tracked *other = all->items[i < first ? i : i + n_secrets];
                if (!other->document || other->document->resource.is_deleted)
                        continue;
                const MrResource *resource = &other->document->resource;
                const MrOperandOps *ops =
                        registry_operand_of(tenants->args->registry, resource->kind);
                if (ops && ops->uses &&
                    ops->uses(resource, (MrEntityName){entry->kind, entry->name}) &&
                    !is_foreign_data(own, cluster, resource, entry->name))
                        return other->key;
        }
        return NULL;
}

/* Why even a single deletion needs a confirmation, or NULL. */
static const char *why_protected(const Tenant *tenant, MrArena *arena) {
        if (!tenant->is_deleted)
                return NULL;
        for (size_t i = 0; i < tenant->n_entries; i++) {
                const char *user = entry_user(tenant->system, tenant->entries[i]);
                if (user)
                        return mr_arena_strf(arena, "%s keeps its state there", user);
        }
        const MrResource *resource = &tenant->tracked->document->resource;
        const char *missed = registry_missed_switch(tenant->tenants->args->registry, resource);
        if (missed)
                return mr_arena_strf(arena, "the annotation %s is misspelled or misplaced", missed);
        return mr_pairs_get(&resource->labels, LABEL_IMPORTED)
                       ? "the resource was imported, so an application may still need the data"
                       : NULL;
}

/* "topic t", or "password u, quota u". */
static const char *entities_removed(const Plan *plan, MrArena *arena) {
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                if (step->verb == MR_VERB_REMOVE && step_carrier(step) == MR_CARRIER_SYSTEM)
                        mr_buf_printf(&text, "%s%s", text.size > 0 ? ", " : "", step->subject);
        }
        return mr_arena_strdup(arena, mr_buf_text(&text));
}

static MrApproval approval_of(const Tenant *tenant, Plan *plan) {
        MrArena *arena = plan_arena(plan);

        if (!tenant->is_deleted)
                return (MrApproval){
                        "DeleteResource", tenant->tracked->name,
                        .loss = "it is missing in the cluster, which may have lost data, so the "
                                "resource would be deleted; a change of its spec creates it again"};
        return (MrApproval){
                "DeleteInCluster", tenant->tracked->name,
                .loss = mr_arena_strf(
                        arena,
                        "%s would be deleted, and %s; the annotation " ANNOTATION_CONFIRM
                        "=false leaves the cluster unchanged",
                        entities_removed(plan, arena),
                        why_protected(tenant, arena)
                                ?: mr_tenant_is_leaving(&tenant->tracked->document->resource)
                                   ? "many resources were deleted or got another cluster's label "
                                     "at once"
                                   : "many resources were deleted at once")};
}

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

static const char *hold_for_approval(Tenant *tenant, const Desire *desire, const MrFacts *facts,
                                     Plan *plan) {
        MrApproval approval = approval_of(tenant, plan);
        const Wait *waits = plan_approval_wait(plan, facts, approval);

        if (!waits)
                return NULL;
        if (!tenant->was_held &&
            !mr_streq(resource_last_reason(&tenant->tracked->document->resource),
                      REASON_UNCONFIRMED)) {
                log_held(tenant->tracked, approval.loss);
                tenant->was_held = tenant->is_deleted;
                /* The next pass reads the wait in the status, and keeps secrets and passwords. */
                if (tenant->is_deleted)
                        workqueue_add_after(tenant->tracked, SEC);
        }
        if (tenant->is_deleted)
                hold_removals(desire, waits, plan);
        else
                plan_hold(plan, waits);
        return REASON_UNCONFIRMED;
}

static bool is_listed(const MrResource *resource) {
        const MrTree *list = mr_tree_find(resource->tree, "status." MR_APPROVALS_KEY, false);

        return mr_tree_element(list, "reason",
                               resource->is_deleted ? "DeleteInCluster" : "DeleteResource");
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

const char *tenant_guard_deletion(Tenant *tenant, const Desire *desire, const MrFacts *facts,
                                  Plan *plan) {
        const MrResource *resource = &tenant->tracked->document->resource;

        /* A deletion joins a burst only when its grace time is over. */
        if (file_grace_end(resource->tree) && plan_size(plan) > 0 && plan_ready(plan) == 0)
                return REASON_FILE_REMOVED;
        /* A deletion during an outage counts when it arrives, and not when the cluster returns. */
        const bool is_early = !deletes(tenant, plan) && tenant->is_deleted && tenant->system &&
                              facts_entities_have(facts, "unknown");
        if (!(is_early || deletes(tenant, plan)) || tenant->system->ops->deletes_at_once ||
            mr_streq(mr_pairs_get(&resource->annotations, ANNOTATION_CONFIRM), "true")) {
                tenant->burst_usec = 0;
                return NULL;
        }
        if (is_early) {
                (void) join_burst(tenant);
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
        /* The status keeps the verdict through restarts, and while others are confirmed. Such a
         * deletion still counts, because a crash may leave the rest of its burst without one. */
        const MrTree *burst = join_burst(tenant);
        if (mr_streq(resource_last_reason(resource), REASON_UNCONFIRMED) || is_listed(resource) ||
            tenant->is_one_of_many || why_protected(tenant, plan_arena(plan)))
                return hold_for_approval(tenant, desire, facts, plan);
        uint64_t now = now_usec(),
                 pause = (uint64_t) mr_tree_get_int(burst, "last", 0) + PAUSE_USEC;
        if (now < pause) {
                plan_hold(plan,
                          plan_waitf(plan, (Wait){WAIT_TIME, "DeletionDelay"},
                                     "deletions are delayed by 2 s, in case many more follow"));
                workqueue_add_after(tenant->tracked, pause - now);
                return "Deleting";
        }
        /* An empty list is more likely a fault than a wish. */
        if (!tenant->is_deleted &&
            !has_ordinary_entity(&tenant->system->inventory, tenant->entries[0]->kind))
                return hold_for_approval(tenant, desire, facts, plan);
        return NULL;
}
