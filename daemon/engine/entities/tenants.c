/* Which tenants there are, and which events concern them. */

#include <assert.h>
#include <malloc.h>
#include <string.h>

#include "model/facts.h"
#include "private.h"
#include "sdk/strays.h"

/* So many changes are sent while further tenants are still being planned. The cluster and the
 * worker threads then work beside the loop. */
#define WRITE_EARLY 200U
/* After so many turns or listed entities, several MiB are free. */
#define TRIM_AFTER 2000U

Tenants *tenants_new(const EngineArgs *args, const LookMeans *means, ResourceCache *cache,
                     Observer *observer, WorkQueue *queue, Emitter *emitter, Review *review,
                     StepsEnded written, void *userdata) {
        Tenants *tenants = mr_new(Tenants, 1);

        *tenants = (Tenants){.args = args,
                             .means = means,
                             .cache = cache,
                             .observer = observer,
                             .queue = queue,
                             .emitter = emitter,
                             .review = review,
                             .written = written,
                             .userdata = userdata};
        return tenants;
}

void tenants_free(Tenants *tenants) {
        system_free(tenants->standalone);
        assert(tenants->systems.n + tenants->for_clusters.n + tenants->n_unreadable == 0);
        free(tenants->for_clusters.items);
        free(tenants);
}

void tenants_cluster_written(Tenants *tenants) {
        tenants->knows_teams = false;
}

static void queue_cluster(Tenants *tenants, const MrResource *resource) {
        const char *name = mr_pairs_get(&resource->labels, resource->kind->about_label);
        Tracked *cluster =
                name ? cache_get(tenants->cache, resource->kind->about_kind, resource->ns, name)
                     : NULL;

        if (cluster)
                workqueue_add(cluster, 0, "one of its tenants changed");
}

static void set_for_cluster(Tenants *tenants, Tenant *tenant, Document *take_document) {
        if (tenant->for_cluster) {
                queue_cluster(tenants, &tenant->for_cluster->resource);
                tracked_list_remove(&tenants->for_clusters, tenant->tracked);
        }
        document_free(tenant->for_cluster);
        tenant->for_cluster = take_document;
        if (!take_document)
                return;
        queue_cluster(tenants, &take_document->resource);
        tracked_list_add(&tenants->for_clusters, tenant->tracked);
}

/* This cannot wait for the tenant's turn, because clusters are planned first. A deleted tenant
 * stays until its entities are gone, since those still need what the nodes have for them. */
static void read_for_cluster(Tenants *tenants, Tenant *tenant) {
        const MrTenantOps *ops =
                registry_operand_of(tenants->args->registry, tenant->tracked->kind)->tenants;
        _cleanup_(document_freep) Document *document = NULL;
        _cleanup_resource_ StoreResource stored = {};

        if (ops && ops->concerns_cluster &&
            store_get(tenants->args->store, tenant->tracked->kind->name, tenant->tracked->ns,
                      tenant->tracked->name, &stored, NULL) >= 0 &&
            document_read(tenants->args->registry, TAKE(stored.tree), NULL, &document, NULL) >= 0)
                set_for_cluster(tenants, tenant,
                                ops->concerns_cluster(&document->resource) ? TAKE(document) : NULL);
}

static bool concerns(const MrResource *tenant, const MrResource *resource) {
        if (tenant->kind == resource->kind)
                return !mr_streq(tenant->name, resource->name);
        return mr_streq(tenant->kind->about_kind, resource->kind->name) &&
               mr_streq(mr_pairs_get(&tenant->labels, tenant->kind->about_label), resource->name);
}

/* A connector may mirror the topics of any cluster, so other operands see it as a stranger. */
void tenants_add_facts(const Tenants *tenants, const MrResource *resource, MrFacts *facts) {
        const TrackedList *list = &tenants->for_clusters;
        const Registry *registry = tenants->args->registry;
        const MrOperandOps *own = registry_operand_of(registry, resource->kind);

        for (size_t i = 0; i < list->n; i++) {
                const MrResource *tenant = &list->items[i]->tenant->for_cluster->resource;
                if (mr_streq(tenant->ns, resource->ns) && concerns(tenant, resource))
                        facts_add_resource(facts, tenant);
                else if (registry_operand_of(registry, tenant->kind) != own)
                        facts_add_stranger(facts, tenant);
        }
}

void tenants_stored(Tenants *tenants, Tracked *tracked) {
        Tenant *tenant = TRACKED_STATE(tracked->tenant);

        tenant->tenants = tenants;
        tenant->tracked = tracked;
        tenant->has_noted = false;
        read_for_cluster(tenants, tenant);
        /* A start stores every tenant. Its first pass tells whether it is new. */
        if (tenant->system)
                workqueue_set_asked(tracked, true);
}

void tenants_status_written(Tenants *tenants, const StoreEvent *event) {
        const Tracked *tracked = cache_get(tenants->cache, event->kind, event->ns, event->name);
        Document *copy = tracked && tracked->tenant ? tracked->tenant->for_cluster : NULL;
        _cleanup_(mr_tree_freep) MrTree *stored = NULL;

        if (copy && event->json &&
            mr_json_read(event->json, strlen(event->json), NULL, &stored, NULL) >= 0 &&
            mr_tree_get(stored, "status"))
                document_set_status(copy, mr_tree_get(stored, "status"));
}

void tenants_forget(Tracked *tracked) {
        Tenant *tenant = tracked->tenant;

        system_free(tracked->system);
        if (!tenant)
                return;
        set_for_cluster(tenant->tenants, tenant, NULL);
        tenant_unindex(tenant);
        list_remove(&tenant->entry);
        tenant->tenants->n_unreadable -= tenant->is_unreadable;
        mr_tree_free(tenant->changes);
        free(TAKE(tracked->tenant));
}

void tenants_authority_changed(Tenants *tenants, const char *cluster) {
        const TrackedList *all = cache_tenants(tenants->cache);

        TRACKED_EACH (tracked, all)
                if (tracked->tenant->has_certificate &&
                    (!cluster || mr_streq(tracked->cluster, cluster)))
                        workqueue_add(tracked, 0, "its CA may have changed");
}

void tenants_data_changed(Tenants *tenants, const MrResource *data) {
        _cleanup_free_ char *key = mr_resource_key(data->kind->name, data->ns, data->name);
        const TrackedList *all = cache_tenants(tenants->cache);

        standalone_connect(tenants);
        TRACKED_EACH (tracked, all) {
                if (!mr_tree_get(tracked->followed, key) &&
                    !(mr_tree_get(tracked->secrets, data->name) && mr_streq(tracked->ns, data->ns)))
                        continue;
                /* A user waits for a new password, but thousands of tenants share a CA. */
                if (tracked->is_settled && !tracked->tenant->has_certificate)
                        workqueue_set_asked(tracked, true);
                workqueue_add(tracked, WORK_READ, "data that it reads changed");
        }
}

static void observe_again(Tracked *tracked) {
        workqueue_add(tracked, tracked->tenant->has_objects ? WORK_OBSERVE : 0,
                      "the platform reported a change");
}

void tenants_platform_changed(Tenants *tenants, const char *ns, const char *name) {
        const TrackedList *all = cache_tenants(tenants->cache);
        bool is_named = ns && name;

        for (const MrKind *const *kind = registry_kinds(tenants->args->registry); is_named && *kind;
             kind++) {
                Tracked *tracked = (*kind)->about_kind
                                           ? cache_get(tenants->cache, (*kind)->name, ns, name)
                                           : NULL;
                if (tracked)
                        observe_again(tracked);
        }
        for (size_t i = 0; !is_named && i < all->n; i++) {
                const Tenant *tenant = all->items[i]->tenant;
                if (tenant->has_objects && (!ns || mr_streq(tenant->tracked->ns, ns)))
                        observe_again(all->items[i]);
        }
}

uint64_t tenants_next_usec(const Tenants *tenants) {
        uint64_t next = 0;

        if (observer_trouble(tenants->observer))
                return 0;
        LIST_EACH (System, system, &tenants->systems) {
                next = earlier_usec(next, system->gathered.usec);
                next = earlier_usec(next, system_next_remote_usec(system));
                if (!system->down && !system_is_busy(system))
                        next = earlier_usec(next, system->sweep_usec);
        }
        return next;
}

void tenants_send(Tenants *tenants, bool has_more) {
        bool is_busy = false;

        standalone_follow_teams(tenants);
        if (observer_trouble(tenants->observer))
                return;
        LIST_EACH (System, system, &tenants->systems) {
                system_save_deletions(system);
                system_end_gathering(system);
                system_read_remotes(system);
                if (!has_more || system->to_write.n >= WRITE_EARLY ||
                    (system->to_read.n + system->to_write.n > 0 &&
                     workqueue_has_only_routine(tenants->queue)))
                        system_run(system);
                is_busy = is_busy || system_is_busy(system);
        }
        if (is_busy || tenants->n_handled < TRIM_AFTER || workqueue_has_tenants(tenants->queue))
                return;
        tenants->n_handled = 0;
        (void) malloc_trim(0);
}
