/* Which system a tenant lives in, and how the system of a managed cluster is reached. */

#include "protocols/access.h"
#include "private.h"
#include "sdk/adoption.h"
#include "sdk/environment.h"

static char *not_running(const Tracked *cluster) {
        return mr_strf("the cluster %s does not answer yet", cluster->document->resource.name);
}

/* The warning about strays stands until the first sweep, so a start does not rewrite the status. */
static System *need_system(Tenants *tenants, Tracked *cluster, const MrTenantOps *ops) {
        if (cluster->system)
                return cluster->system;
        const MrTree *conditions =
                mr_tree_find(cluster->document->tree, "status.conditions", false);
        System *system = cluster->system = system_new(tenants, cluster, ops);
        system->down = not_running(cluster);
        system->strays = mr_strdup(mr_tree_get_string(
                mr_tree_element(conditions, "reason", REASON_STRAYS), "message"));
        return system;
}

/* A cluster in the tenant's own namespace comes first. */
static Tracked *find_cluster(const Tenants *tenants, const MrResource *tenant,
                             const MrTenantOps *ops) {
        const MrKind *kind = tenant->kind;
        const char *name = mr_pairs_get(&tenant->labels, kind->about_label);
        Tracked *own = name ? cache_get(tenants->cache, kind->about_kind, tenant->ns, name) : NULL;

        for (size_t i = 0; !own && i < cache_resources(tenants->cache)->n; i++) {
                Tracked *tracked = cache_resources(tenants->cache)->items[i];
                const MrResource *cluster = tracked->document ? &tracked->document->resource : NULL;
                if (cluster && mr_streq(cluster->name, name) &&
                    mr_streq(cluster->kind->name, kind->about_kind) &&
                    ops->serves(cluster, kind, tenant->ns))
                        return tracked;
        }
        return own;
}

System *system_of_tenant(Tenants *tenants, const MrResource *resource) {
        const MrTenantOps *ops =
                registry_operand_of(tenants->args->registry, resource->kind)->tenants;
        Tracked *cluster = find_cluster(tenants, resource, ops);

        /* What a deleted cluster leaves behind must not move into the standalone one. */
        if (!cluster && mr_tree_find(resource->tree, "status." MR_TENANT_CLUSTER, false))
                return NULL;
        System *standalone = tenants->standalone;
        if (!cluster)
                return standalone && standalone->ops == ops &&
                                       mr_labels_match(
                                               mr_tree_get(tenants->args->standalone, "labels"),
                                               resource->tree)
                               ? standalone
                               : NULL;
        return cluster->document && !cluster->document->resource.is_deleted
                       ? need_system(tenants, cluster, ops)
                       : NULL;
}

/* The next record counts, because a platform reports tenants as soon as that is saved. */
static Custody custody_of(const Desire *desire, const MrFacts *facts) {
        MrAdoptionPhase phase = desire->procedure.kind ? (MrAdoptionPhase) desire->procedure.phase
                                                       : mr_adoption_phase(facts);

        if (!desire->adoption)
                return CUSTODY_OURS;
        if (phase == MR_ADOPTION_ADOPTED || phase == MR_ADOPTION_FINISHING)
                return mr_environment(facts)->foreign ? CUSTODY_SHARED : CUSTODY_OURS;
        return phase == MR_ADOPTION_NONE ? CUSTODY_FOREIGN : CUSTODY_MOVING;
}

static void set_custody(System *system, Custody custody) {
        static const char why[] = "the adoption of its cluster has another phase";

        if (system->custody == custody)
                return;
        system->custody = custody;
        tenant_release_all(&system->to_write, 0, why);
        TRACKED_EACH (tracked, cache_tenants(system->tenants->cache))
                if (tracked->tenant->system == system)
                        workqueue_add(tracked, WORK_READ, why);
        system->has_new_strays = true;
        system_sweep_soon(system);
        workqueue_wake(system->tenants->queue);
}

void system_follow_cluster(Tenants *tenants, Tracked *cluster, const Desire *desire,
                           const MrFacts *facts) {
        const MrResource *resource = &cluster->document->resource;
        const MrTenantOps *ops =
                registry_operand_of(tenants->args->registry, resource->kind)->tenants;
        const MrProbe *probe = ops ? desire_probe(desire, ops->protocol) : NULL;

        if (!probe && !cluster->system && !(ops && desire->adoption))
                return;
        System *system = need_system(tenants, cluster, ops);
        const MrTree *view = probe ? mr_facts_view(facts, probe->name) : NULL;
        MrTree *access = view && !mr_tree_get(view, "error") && !resource->is_deleted
                                 ? access_of_probe(probe, desire->wanted, facts, NULL)
                                 : NULL;
        _cleanup_free_ char *down = access ? NULL : not_running(cluster);
        set_custody(system, custody_of(desire, facts));
        system->sweep_ms = desire->sweep_ms;
        system_connect(system, access, down);
        system_retry_own(system);
        if (desire->recheck_sec > 0)
                workqueue_add_after(cluster, (uint64_t) desire->recheck_sec * SEC);
}

void system_sweep_soon(System *system) {
        if (system)
                system->sweep_usec = now_usec();
}
