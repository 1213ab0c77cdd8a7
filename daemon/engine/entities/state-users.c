/* Finds the resources that keep their state in an entity of another system. */

#include "private.h"

static bool uses(const System *system, const Document *document, const Entry *entry) {
        const Registry *registry = system->tenants->args->registry;
        const MrResource *cluster = system_resource(system),
                         *resource = document ? &document->resource : NULL;
        const MrOperandOps *ops = resource ? registry_operand_of(registry, resource->kind) : NULL;

        return ops && ops->uses && !resource->is_deleted &&
               ops->uses(resource, (MrEntityName){entry->kind, entry->name}) &&
               !is_foreign_data(cluster ? registry_operand_of(registry, cluster->kind) : NULL,
                                cluster, resource, entry->name);
}

/* Each pass of a topic asks, so this jumps over the Secrets, which may be thousands. */
const char *entry_user(const System *system, const Entry *entry) {
        const TrackedList *all = cache_resources(system->tenants->cache);
        size_t first = tracked_list_place(all, SECRETS_BEGIN),
               n_secrets = tracked_list_place(all, SECRETS_END) - first;

        for (size_t i = 0; i < all->n - n_secrets; i++) {
                const Tracked *other = all->items[i < first ? i : i + n_secrets];
                if (uses(system, other->document, entry))
                        return other->key;
        }
        TRACKED_EACH (other, &system->tenants->for_clusters)
                if (uses(system, other->tenant->for_cluster, entry))
                        return other->key;
        return NULL;
}
