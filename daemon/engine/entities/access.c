/* Which system a tenant lives in, and how the system of a managed cluster is reached. */

#include <string.h>

#include "engine/metrics/metrics.h"
#include "engine/monitor/progress.h"
#include "internal/effects.h"
#include "internal/tenants.h"
#include "private.h"
#include "protocols/access.h"
#include "reconcile/readiness.h"
#include "sdk/adoption.h"
#include "sdk/environment.h"
#include "sdk/relocation.h"

static char *not_running(const Tracked *cluster, MrEffects effects) {
        return mr_strf("the cluster %s %s", cluster->name,
                       effects.keeps_nodes_down ? "was asked to stop" : "does not answer yet");
}

/* The warning about strays stands until the first sweep, so a start does not rewrite the status. */
static System *need_system(Tenants *tenants, Tracked *cluster, const MrTenantOps *ops) {
        if (cluster->system)
                return cluster->system;
        const MrTree *conditions =
                mr_tree_find(cluster->document->tree, "status.conditions", false);
        System *system = cluster->system = system_new(tenants, cluster, ops);
        system->down = not_running(
                cluster, mr_effects_of_status(mr_resource_status(&cluster->document->resource)));
        system->is_new = ops->data_entity &&
                         !mr_tree_find(cluster->document->tree, "status." LAST_VERSION, false);
        system->strays = mr_strdup(mr_tree_get_string(
                mr_tree_element(conditions, "reason", REASON_STRAYS), "message"));
        return system;
}

static const char *recorded_cluster(const MrResource *tenant) {
        return mr_tree_get_string(mr_resource_status(tenant), MR_TENANT_CLUSTER);
}

static const MrTenantOps *ops_of(const Tenants *tenants, const MrResource *tenant) {
        return registry_operand_of(tenants->args->registry, tenant->kind)->tenants;
}

static bool is_live(const Tracked *cluster) {
        return cluster && cluster->document && !cluster->document->resource.is_deleted;
}

static bool accepts(const Tenants *tenants, const Tracked *cluster, const MrResource *tenant) {
        return is_live(cluster) &&
               ops_of(tenants, tenant)
                       ->serves(&cluster->document->resource, tenant->kind, tenant->ns);
}

/* The cluster of a tenant, or why it has none. Both are NULL if there is simply no such cluster. */
typedef struct Home {
        Tracked *cluster;
        char *why_not;
} Home;

static void home_done(Home *home) {
        free(home->why_not);
}

static Home find_recorded(const Tenants *tenants, const MrResource *tenant, const char *name) {
        const char *recorded = recorded_cluster(tenant), *kind = tenant->kind->about_kind;
        _cleanup_free_ char *ns = mr_strndup(recorded, strcspn(recorded, "/"));
        Tracked *cluster = cache_get(tenants->cache, kind, ns, name);

        if (mr_streq(ns, tenant->ns) || accepts(tenants, cluster, tenant))
                return (Home){cluster};
        return (Home){.why_not = mr_strf("it belongs to the %s %s, which %s; ask its owner to undo "
                                         "that, or delete this "
                                         "resource, which leaves the cluster unchanged, and create "
                                         "it again for another one",
                                         kind, recorded,
                                         is_live(cluster) ? "no longer accepts this namespace"
                                                          : "is gone")};
}

static int compare_ages(const Tracked *a, const Tracked *b) {
        static const char path[] = "metadata.creationTimestamp";

        return strcmp(mr_tree_find_string(a->document->tree, path) ?: "",
                      mr_tree_find_string(b->document->tree, path) ?: "");
}

/* A team stays with the oldest cluster, or another team could stop it with a namesake. */
static Home find_accepting(const Tenants *tenants, const MrResource *tenant, const char *name) {
        const char *kind = tenant->kind->about_kind;
        _cleanup_buf_ MrBuf names = {};
        const MrSharingOps *sharing =
                registry_operand_of(tenants->args->registry, tenant->kind)->sharing;
        Tracked *found = NULL;
        bool is_oldest = false;
        size_t n = 0;

        TRACKED_EACH (tracked, cache_resources(tenants->cache)) {
                if (!is_live(tracked) || !mr_streq(tracked->name, name) ||
                    !mr_streq(tracked->kind->name, kind) || !accepts(tenants, tracked, tenant))
                        continue;
                mr_buf_printf(&names, "%s%s/%s", n++ > 0 ? " and " : "", tracked->ns, name);
                const int order = found ? compare_ages(tracked, found) : -1;
                if (order <= 0) {
                        found = tracked;
                        is_oldest = order < 0;
                }
        }
        if (n <= 1 ||
            (is_oldest && sharing && sharing->is_team(&found->document->resource, tenant->ns)))
                return (Home){found};
        return (Home){.why_not = mr_strf("more than one %s accepts this namespace: %s; let only "
                                         "one of them accept it",
                                         kind, mr_buf_text(&names))};
}

/* A tenant stays with its cluster for as long as its label names it. Otherwise whoever creates a
 * namesake would get its data and its passwords. For a new one, its own namespace comes first. */
static Home find_home(const Tenants *tenants, const MrResource *tenant) {
        const char *name = mr_pairs_get(&tenant->labels, tenant->kind->about_label),
                   *recorded = recorded_cluster(tenant),
                   *slash = recorded ? strchr(recorded, '/') : NULL;

        if (!name)
                return (Home){};
        if (slash && mr_streq(slash + 1, name))
                return find_recorded(tenants, tenant, name);
        Tracked *own = cache_get(tenants->cache, tenant->kind->about_kind, tenant->ns, name);
        return own ? (Home){own} : find_accepting(tenants, tenant, name);
}

char *tenant_why_homeless(Tenants *tenants, const MrResource *resource) {
        const Home home = find_home(tenants, resource);

        return home.why_not || home.cluster || recorded_cluster(resource)
                       ? home.why_not
                       : standalone_why_limited(tenants, resource);
}

System *system_of_tenant(Tenants *tenants, const MrResource *resource) {
        const MrTenantOps *ops = ops_of(tenants, resource);
        _cleanup_(home_done) Home home = find_home(tenants, resource);
        Tracked *cluster = home.cluster;

        /* What a deleted cluster leaves behind must not move into the standalone one. */
        if (home.why_not || (!cluster && recorded_cluster(resource)))
                return NULL;
        if (!cluster)
                return standalone_of(tenants, resource);
        return is_live(cluster) ? need_system(tenants, cluster, ops) : NULL;
}

/* A CRD without our fields keeps only STATUS_MANAGES. */
const char *tenant_last_cluster(const MrResource *resource) {
        return recorded_cluster(resource)
                       ?: mr_tree_find_string(mr_resource_status(resource),
                                              STATUS_MANAGES "." MR_TENANT_CLUSTER);
}

System *system_of_former(Tenants *tenants, const MrResource *resource) {
        const char *former = tenant_last_cluster(resource);
        _cleanup_free_ char *key = mr_strf("%s/%s", resource->kind->about_kind, former ?: "");
        const MrTenantOps *ops = ops_of(tenants, resource);
        Tracked *cluster = former ? cache_get_key(tenants->cache, key) : NULL;

        return is_live(cluster) && !mr_streq(cluster->ns, resource->ns)
                       ? need_system(tenants, cluster, ops)
                       : NULL;
}

/* The next record counts, because a platform reports tenants as soon as that is saved. */
static Custody custody_of(const Desire *desire, const MrFacts *facts) {
        MrAdoptionPhase phase = desire->procedure.kind ? (MrAdoptionPhase) desire->procedure.phase
                                                       : mr_adoption_phase(facts);
        const MrRelocation *relocation = mr_parts_relocation(desire->parts);

        if (relocation->tenants_wait)
                return relocation->drops_tenants ? CUSTODY_FOREIGN : CUSTODY_MOVING;
        if (!desire->adoption)
                return relocation->shared ? CUSTODY_SHARED : CUSTODY_OURS;
        if (phase == MR_ADOPTION_ADOPTED || phase == MR_ADOPTION_FINISHING)
                return mr_environment(facts)->foreign ? CUSTODY_SHARED : CUSTODY_OURS;
        return phase == MR_ADOPTION_NONE ? CUSTODY_FOREIGN : CUSTODY_MOVING;
}

static void set_custody(System *system, Custody custody, const char *reason) {
        static const char why[] = "the adoption or relocation of its cluster has another phase";

        if (system->custody == custody && mr_streq(system->left_alone, reason))
                return;
        free(system->left_alone);
        system->left_alone = mr_strdup(reason);
        system->custody = custody;
        tenant_release_all(&system->to_write, 0, why);
        tenant_release_all(&system->gathering, 0, why);
        TRACKED_EACH (tracked, cache_tenants(system->tenants->cache))
                if (tracked->tenant->system == system)
                        workqueue_add(tracked, WORK_READ, why);
        system->has_new_strays = true;
        system_sweep_soon(system);
        workqueue_wake(system->tenants->queue);
}

/* `defaults` may be NULL. */
static void set_defaults(System *system, const MrTree *defaults) {
        _cleanup_(mr_tree_freep) MrTree *old = system->defaults;

        system->defaults = defaults ? mr_tree_copy(defaults) : mr_tree_new_map();
        if (old && !mr_tree_equal(old, system->defaults))
                system_wake_unsettled(system);
}

static void follow_creation(System *system, const Desire *desire) {
        if (!system->is_new || system->down)
                return;
        system->answered_usec = system->answered_usec ?: now_usec();
        system->is_new = !desire_all_ready(desire) &&
                         now_usec() - system->answered_usec < PROGRESS_PATIENCE_USEC;
        if (!system->is_new)
                system_wake_unsettled(system);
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
        _cleanup_free_ char *down = access ? NULL : not_running(cluster, mr_effects(desire->parts));
        set_custody(system, custody_of(desire, facts),
                    mr_parts_relocation(desire->parts)->tenants_wait);
        meter_note_transfer(cluster, system->custody == CUSTODY_MOVING);
        system->sweep_ms = desire->sweep_ms;
        set_defaults(system, mr_tree_find(desire->status, MR_DEFAULTS_PATH, false));
        system_connect(system, access, down);
        system_follow_starts(system, desire, facts, view);
        follow_creation(system, desire);
        system_follow_remotes(system, desire);
        system_retry_own(system);
        system_expire_deletions(system);
}

void system_sweep_soon(System *system) {
        if (system)
                system->sweep_usec = now_usec();
        system_survey_soon(system);
}
