/* Changes that a cluster makes in its own system: it prunes strays, or it owns the entities itself,
 * as a mirror owns its connectors. Its passes never wait for such a change. They see the entity as
 * unknown until the change has ended. */

#include <string.h>

#include "internal/tenants.h"
#include "model/facts-stored.h"
#include "model/facts.h"
#include "private.h"

#define RETRY_USEC (10 * SEC)

static bool is_owner(const MrTenantOps *ops, const MrResource *cluster) {
        return ops && ops->is_owner && cluster && ops->is_owner(cluster);
}

/* An operand that can own entities sees them in each of its clusters, also where tenants own them.
 */
static bool sees_entities(const MrTenantOps *ops, const MrResource *cluster) {
        return ops && ops->is_owner && cluster;
}

void system_wake_owner(const System *system) {
        if (system->watched_kind || sees_entities(system->ops, system_resource(system)))
                workqueue_add(system->cluster, 0, "one of its entities changed");
}

static void set_own(Entry *entry, uint64_t retry_usec, const char *error) {
        OwnWrite *own = mr_calloc(1, sizeof(OwnWrite) + strlen(error) + 1);

        own->retry_usec = retry_usec;
        memcpy(own->error, error, strlen(error) + 1);
        free(entry->own);
        entry->own = own;
}

/* An error stands until an attempt succeeds. */
void system_submit_own(System *system, const MrTree *changes) {
        for (size_t i = 0; i < mr_tree_size(changes); i++) {
                MrTree *change = mr_tree_append(system->own, mr_tree_copy(mr_tree_at(changes, i)));
                Entry *entry = system_entry(system, change);
                set_own(entry, 0, entry->own ? entry->own->error : "");
                mr_tree_set_bool(change, "own", true);
        }
        workqueue_wake(system->tenants->queue);
}

void system_end_own(System *system, const MrTree *change, const char *error) {
        if (!mr_tree_get(change, "own"))
                return system_wake_owner(system);
        Entry *entry = system_entry(system, change);
        if (error)
                set_own(entry, now_usec() + RETRY_USEC, error);
        else
                free(TAKE(entry->own));
        system_wake_owner(system);
}

void system_retry_own(const System *system) {
        uint64_t now = now_usec();

        if (!system->watched_kind && !is_owner(system->ops, system_resource(system)))
                return;
        for (size_t i = 0; i < system->inventory.n; i++) {
                const OwnWrite *own = system->inventory.entries[i]->own;
                if (own && own->retry_usec > now)
                        workqueue_add_after(system->cluster, own->retry_usec - now);
        }
}

static void add_entity(const Entry *entry, MrTree *entities) {
        _cleanup_free_ char *key = mr_strf("%s/%s", entry->kind, entry->name);
        MrTree *view = mr_tree_need_map(entities, key);

        if (entry_is_awaited(entry))
                mr_tree_set_string(view, "unknown",
                                   *entry->own->error ? entry->own->error : "it is being changed");
        else if (entry->seen_usec == 0)
                mr_tree_set_string(view, "unknown", "it has not been read yet");
        else if (entry->json)
                mr_tree_set(view, "found", entry_body(entry));
}

void system_add_facts(Tenants *tenants, const MrResource *resource, MrFacts *facts) {
        const MrOperandOps *operand = registry_operand_of(tenants->args->registry, resource->kind);
        const Tracked *known =
                cache_get(tenants->cache, resource->kind->name, resource->ns, resource->name);

        if (known && review_is_open(tenants->review, known))
                facts_remember(facts, MR_REVIEW_FACT, "true");
        tenants_add_facts(tenants, resource, facts);
        if (resource->kind->about_kind)
                return;
        System *system = known ? known->system : NULL;
        system_add_notes(tenants, system, facts);
        if (known)
                cluster_add_record(tenants, known, facts);
        if (system) {
                system_add_written(system, facts);
                system_add_remotes(system, facts);
                facts_store(facts, MR_SURVEY_FACT, system->survey);
                system_add_unaccepted(system, resource, facts);
                facts_set_listing(facts, system_current_listing(system));
        }
        if (!operand || !sees_entities(operand->tenants, resource))
                return;
        MrTree *whole = mr_tree_new_map(), *view = is_owner(operand->tenants, resource)
                                                           ? whole
                                                           : mr_tree_need_map(whole, MR_OF_TENANTS);
        if (system && system_trouble(system))
                mr_tree_set_string(view, "unknown", system_trouble(system));
        else if (!system || !system->is_listed)
                mr_tree_set_string(view, "unknown", "the cluster has not been read yet");
        else
                for (size_t i = 0; i < system->inventory.n; i++)
                        add_entity(system->inventory.entries[i],
                                   mr_tree_need_map(view, "entities"));
        facts_take_system(facts, whole);
}
