/* Finds the resources that keep their state in an entity of another system. */

#include "private.h"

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
