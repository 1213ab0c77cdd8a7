#include "arrival.h"

#include "engine/cache/proposed.h"
#include "internal/tenant-notes.h"
#include "model/annotations.h"
#include "model/facts-stored.h"
#include "model/facts.h"
#include "private.h"

/* A tenant that is not settled may need something else of the new spec. */
static void doubt_tenants(const Tenants *tenants, const System *system) {
        TRACKED_EACH (tracked, cache_tenants(tenants->cache))
                if (tracked->tenant->system == system && !tracked->is_settled)
                        tracked->arrival.is_unplanned = true;
}

/* The time starts with the first pass that sees an edit, so a daemon that could not observe has not
 * used it up. `known` is NULL for a new resource in a preview. */
static int64_t seconds_left(const Tenants *tenants, Tracked *known, const MrResource *resource,
                            bool is_preview) {
        if (!known || known->arrival.generation != resource->generation) {
                if (is_preview || !known)
                        return MR_ARRIVAL_SEC;
                known->arrival.generation = resource->generation;
                known->arrival.end = deadline_in(MR_ARRIVAL_SEC * SEC);
                if (known->system)
                        doubt_tenants(tenants, known->system);
        }
        return (int64_t) ((deadline_left_usec(known->arrival.end) + SEC - 1) / SEC);
}

/* A tenant without a system has not named its cluster yet. */
static bool is_unplanned(const Tracked *tracked, const Tracked *cluster) {
        const System *system = tracked->tenant->system;

        return tracked->arrival.is_unplanned && workqueue_is_pending(tracked) &&
               (system ? system->cluster == cluster
                       : mr_streq(tracked->kind->about_kind, cluster->kind->name));
}

/* A team must not hold the cluster of others with a resource that is paused or refused. */
static bool is_awaited(const Tracked *tracked, const Tracked *cluster) {
        const Tenant *tenant = tracked->tenant;

        return tenant->system && tenant->system->cluster == cluster &&
               (!tenant->is_of_team || tenant->is_unknown || workqueue_is_pending(tracked));
}

static void add_tenants(const Tenants *tenants, const Tracked *cluster, MrTree *fact) {
        TRACKED_EACH (tracked, cache_tenants(tenants->cache)) {
                const MrTree *subjects = tracked->arrival.unwritten;
                if (tracked->arrival.is_unplanned && !mr_tree_get(fact, "unplanned") &&
                    is_unplanned(tracked, cluster))
                        mr_tree_set_string(fact, "unplanned", tracked->key);
                for (size_t i = 0; i < mr_tree_size(subjects) && is_awaited(tracked, cluster);
                     i++) {
                        MrTree *all = mr_tree_need_map(fact, "unwritten");
                        if (!mr_tree_get(all, mr_tree_key(subjects, i)))
                                mr_tree_set_string(all, mr_tree_key(subjects, i), tracked->key);
                }
        }
}

/* Returns the seconds that are left for the cluster of a tenant. */
static int64_t add_cluster(Tenants *tenants, const Tracked *tracked, MrFacts *facts, MrTree *fact) {
        const System *system = system_of_tenant(tenants, &tracked->document->resource);
        const MrResource *stored = system ? system_resource(system) : NULL;

        if (!stored)
                return 0;
        const Document *proposed = documents_find(tracked->instead, stored);
        if (proposed && !mr_streq(stored->ns, tracked->document->resource.ns))
                facts_add_resource(facts, &proposed->resource);
        mr_tree_set_bool(fact, "refused", !proposed && resource_is_refused(stored));
        return seconds_left(tenants, system->cluster, proposed ? &proposed->resource : stored,
                            tracked->instead);
}

/* Whether a preview also edits a running cluster. */
static bool proposes_other(const Tracked *tracked) {
        const MrResource *other;

        for (size_t i = 0; (other = proposed_next_shared(tracked->instead, &i));) {
                if (other == &tracked->document->resource)
                        continue;
                const Tracked *known =
                        cache_get(tracked->cache, other->kind->name, other->ns, other->name);
                if (known && known->system && known->document &&
                    known->document->resource.generation != other->generation)
                        return true;
        }
        return false;
}

void arrival_add_facts(Tenants *tenants, Tracked *tracked, MrFacts *facts) {
        const MrResource *resource = &tracked->document->resource;
        Tracked *known =
                cache_get(tenants->cache, resource->kind->name, resource->ns, resource->name);
        _cleanup_(mr_tree_freep) MrTree *fact = mr_tree_new_map();
        const int64_t own = seconds_left(tenants, known, resource, tracked->instead);

        mr_tree_set_bool(fact, "proposed", proposes_other(tracked));
        const int64_t other =
                resource->kind->about_kind ? add_cluster(tenants, tracked, facts, fact) : 0;
        mr_tree_set_int(fact, "seconds", own > other ? own : other);
        if (known && known->system)
                add_tenants(tenants, known, fact);
        facts_store(facts, MR_ARRIVAL_FACT, fact);
}

void arrival_note_pass(Tracked *tracked, const Desire *desire) {
        const MrStrings *subjects = &mr_parts_notes(desire->parts)->unwritten;

        mr_tree_free(tracked->arrival.unwritten);
        tracked->arrival.unwritten = subjects->n > 0 ? mr_tree_new_map() : NULL;
        for (size_t i = 0; i < subjects->n; i++)
                mr_tree_set(tracked->arrival.unwritten, subjects->items[i], NULL);
        tracked->arrival.is_unplanned = false;
}
