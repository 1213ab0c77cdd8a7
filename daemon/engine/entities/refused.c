/* Which entities may belong to a tenant that the store lacks. They are no strays. */

#include <string.h>

#include "private.h"
#include "sdk/binding.h"

static bool is_tenant_of(const System *system, const MrKind *kind) {
        return !mr_kind_is_binding(kind) &&
               mr_streq(kind->about_kind, system->cluster ? system->cluster->kind->name
                                                          : system->ops->standalone_kind);
}

/* Without the help of its operand, a tenant may own anything in its system. */
static void add_tenant(const System *system, const MrKind *kind, const char *key,
                       const MrTree *written, MrTree *holders) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *names = mr_tree_new_map();
        Tenants *tenants = system->tenants;
        const MrSharingOps *sharing = registry_operand_of(tenants->args->registry, kind)->sharing;
        const MrResource tenant = {
                .kind = kind,
                .name = mr_tree_find_string(written, "metadata.name"),
                .ns = mr_tree_find_string(written, "metadata.namespace") ?: "default",
                .labels = mr_pairs_of(arena, mr_tree_find(written, "metadata.labels", false)),
                .tree = written};

        if ((system_of_tenant(tenants, &tenant) ?: system_of_former(tenants, &tenant)) != system)
                return;
        if (sharing)
                sharing->could_own(system_resource(system), &tenant, names);
        else
                mr_tree_set(names, HOLDS_ALL, NULL);
        for (size_t i = 0; i < mr_tree_size(names); i++)
                mr_tree_set_string(holders, mr_tree_key(names, i), key);
}

static void add_unreadable(const Tenants *tenants, MrTree *refused) {
        TRACKED_EACH (tracked, cache_tenants(tenants->cache)) {
                _cleanup_resource_ StoreResource stored = {};
                if (!tracked->tenant->is_unreadable)
                        continue;
                (void) store_get_key(tenants->args->store, tracked->key, &stored, NULL);
                mr_tree_set(refused, tracked->key, TAKE(stored.tree));
        }
}

/* Adds the resources that are refused. Returns false while their kinds are not listed yet. */
static bool add_refused(const System *system, MrTree *refused) {
        const EngineArgs *args = system->tenants->args;

        for (const MrKind *const *kind = registry_kinds(args->registry); *kind; kind++)
                if (is_tenant_of(system, *kind) && args->may_lack &&
                    args->may_lack(args->userdata, (*kind)->name, NULL, NULL))
                        return false;
        if (args->add_refused)
                args->add_refused(args->userdata, refused);
        if (system->tenants->n_unreadable > 0)
                add_unreadable(system->tenants, refused);
        return true;
}

MrTree *system_holders(const System *system) {
        _cleanup_(mr_tree_freep) MrTree *refused = mr_tree_new_map(), *holders = mr_tree_new_map();
        const MrTree *unseen = observer_last(system->tenants->observer)->unseen;

        if (!add_refused(system, refused))
                return NULL;
        for (size_t i = 0; i < mr_tree_size(refused); i++) {
                const MrTree *written = mr_tree_at(refused, i);
                const char *key = mr_tree_key(refused, i);
                _cleanup_free_ char *name = mr_strndup(key, strcspn(key, "/"));
                const MrKind *kind = registry_find(system->tenants->args->registry, name);
                /* The refused spec of the cluster may protect more than its last one. */
                if (!kind || !mr_tree_find_string(written, "metadata.name") ||
                    (system->cluster && mr_streq(key, system->cluster->key)))
                        mr_tree_set_string(holders, HOLDS_ALL, key);
                else if (is_tenant_of(system, kind))
                        add_tenant(system, kind, key, written, holders);
        }
        if (mr_tree_size(unseen) > 0) {
                _cleanup_free_ char *text = mr_strf("the namespace %s", mr_tree_key(unseen, 0));
                mr_tree_set_string(holders, HOLDS_ALL, text);
        }
        return TAKE(holders);
}

const char *entry_holder(const Entry *entry, const MrTree *holders) {
        if (mr_tree_size(holders) == 0)
                return NULL;
        _cleanup_free_ char *key = mr_strf("%s/%s", entry->kind, entry->name);

        return mr_tree_get_string(holders, key) ?: mr_tree_get_string(holders, HOLDS_ALL);
}
