/* The requests to one running system. Writes come first, then reads by name, then a sweep. */

#include <assert.h>

#include "engine/monitor/monitor.h"
#include "internal/tenants.h"
#include "private.h"

/* Bounds the memory of one request, and the time that the next one waits. */
#define CHANGES_MAX 1000U
/* Likewise for the routine checks in one read. Each read of many users lists all ACLs. */
#define ROUTINE_READS_MAX 2000U

System *system_new(Tenants *tenants, Tracked *cluster, const MrTenantOps *ops) {
        System *system = mr_new(System, 1);

        *system = (System){.tenants = tenants,
                           .cluster = cluster,
                           .ops = ops,
                           .protocol = protocol_find(tenants->args->registry, ops->protocol),
                           .own = mr_tree_new_list(),
                           .disabled = mr_tree_new_map(),
                           .swept = mr_tree_new_map()};
        list_append(&tenants->systems, &system->entry);
        return system;
}

void write_free(Write *write) {
        assert(write->tenants.n == 0);
        list_remove(&write->entry);
        mr_tree_free(write->changes);
        free(write);
}

void system_free(System *system) {
        if (!system)
                return;
        list_remove(&system->entry);
        if (system->cluster)
                system->cluster->system = NULL;
        TRACKED_EACH (tracked, cache_tenants(system->tenants->cache)) {
                Tenant *tenant = tracked->tenant;
                if (tenant->system != system)
                        continue;
                tenant_unindex(tenant);
                tenant_release(tenant, 0, "its cluster is gone");
        }
        system_free_remotes(system);
        link_free(system->link);
        LIST_EACH (Write, write, &system->writes)
                write_free(write);
        inventory_done(&system->inventory);
        mr_tree_free(system->access);
        mr_tree_free(system->query);
        mr_tree_free(system->request);
        mr_tree_free(system->deletions);
        mr_tree_free(system->saved_deletions);
        mr_tree_free(system->bursts);
        mr_tree_free(system->written);
        mr_tree_free(system->pruning);
        mr_tree_free(system->defaults);
        mr_tree_free(system->own);
        mr_tree_free(system->serving);
        mr_tree_free(system->swept);
        mr_tree_free(system->notes);
        mr_tree_free(system->revoked);
        mr_tree_free(system->record);
        mr_tree_free(system->notice);
        mr_tree_free(system->watched);
        mr_tree_free(system->disabled);
        free(system->watched_kind);
        mr_tree_free(system->options);
        mr_tree_free(system->survey);
        free(system->left_alone);
        free(system->down);
        free(system->error);
        free(system->id);
        free(system->strays);
        free(system);
}

const MrResource *system_resource(const System *system) {
        return system->cluster ? &system->cluster->document->resource : NULL;
}

const char *system_trouble(const System *system) {
        return system->down ? system->down : system->error;
}

bool system_is_busy(const System *system) {
        return system->request || (system->writes.n > 0 && !system->protocol->is_parallel);
}

void system_connect(System *system, MrTree *take_access, const char *down) {
        _cleanup_(mr_tree_freep) MrTree *access = take_access;

        if (mr_streq(system->down, down) && (down || mr_tree_equal(access, system->access)))
                return;
        free(system->down);
        system->down = mr_strdup(down);
        mr_tree_free(system->access);
        system->access = TAKE(access);
        system->is_link_outdated = true;
        system->is_listed = system->is_listed && !down;
        if (system->error || system->sweep_usec == 0 || system->protocol->lists_all)
                system->sweep_usec = now_usec();
        system_wake_unsettled(system);
        workqueue_wake(system->tenants->queue);
}

Entry *system_entry(System *system, const MrTree *change) {
        return inventory_need(&system->inventory, mr_tree_get_string(change, "kind"),
                              mr_tree_get_string(change, "name"));
}

void system_request(System *system, const char *kind, const char *name) {
        system->query = system->query ? system->query : mr_tree_new_map();
        mr_tree_set(mr_tree_need_map(system->query, kind), name, NULL);
        workqueue_wake(system->tenants->queue);
}

/* A link that cannot be opened counts as a failed read. */
static bool open_link(System *system) {
        const LookMeans *means = system->cluster ? views_means(monitor_views(system->cluster))
                                                 : system->tenants->means;
        _cleanup_error_ MrError err = {};

        if (system->link || link_new(means, system->access, &system->link, &err) >= 0)
                return true;
        MrTree *result = mr_tree_new_map();
        mr_tree_set_string(result, "error", err.message);
        system_described(system, result);
        return false;
}

static void add_tenant(Write *write, Tenant *tenant) {
        _cleanup_(mr_tree_freep) MrTree *changes = TAKE(tenant->changes);

        tenant->first = mr_tree_size(write->changes);
        tenant->count = mr_tree_size(changes);
        for (size_t i = 0; i < tenant->count; i++)
                mr_tree_append(write->changes, mr_tree_share(mr_tree_at(changes, i)));
        tenant_suspend(tenant, &write->tenants, "its cluster to answer a write");
}

static void begin_write(System *system) {
        size_t most = system->protocol->is_parallel ? 1 : CHANGES_MAX;
        Write *write = mr_new(Write, 1);

        *write = (Write){.system = system, .changes = mr_tree_new_list()};
        list_append(&system->writes, &write->entry);
        while (mr_tree_size(system->own) > 0 && mr_tree_size(write->changes) < most) {
                mr_tree_append(write->changes, mr_tree_share(mr_tree_at(system->own, 0)));
                mr_tree_remove_at(system->own, 0);
        }
        /* Half of the request is left for those that have waited longest. */
        LIST_EACH (Tenant, tenant, &system->to_write)
                if (workqueue_is_asked(tenant->tracked) && mr_tree_size(write->changes) < most / 2)
                        add_tenant(write, tenant);
        while (system->to_write.first && mr_tree_size(write->changes) < most)
                add_tenant(write, LIST_ITEM(Tenant, entry, system->to_write.first));
        link_change(system->link, write->changes, system_changed, write);
}

/* A list is much cheaper than many names, but may lag or hide what is denied. That does no harm to
 * new tenants of entities that were never seen: their creation fails and is retried. */
static bool may_list(System *system, const MrTree *query) {
        if (!system->is_listed || system->reading.n <= TENANTS_MANY || mr_tree_get(query, MR_USAGE))
                return false;
        LIST_EACH (Tenant, tenant, &system->reading)
                if (tenant->has_status)
                        return false;
        for (size_t i = 0; i < mr_tree_size(query); i++) {
                const char *kind = mr_tree_key(query, i);
                const MrTree *names = mr_tree_at(query, i);
                if (inventory_count(&system->inventory, kind) > mr_tree_size(names))
                        return false;
                for (size_t k = 0; k < mr_tree_size(names); k++)
                        if (inventory_need(&system->inventory, kind, mr_tree_key(names, k))->json)
                                return false;
        }
        return true;
}

static MrTree *whole_kinds(const MrTree *query) {
        MrTree *all = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(query); i++)
                mr_tree_set_bool(all, mr_tree_key(query, i), true);
        return all;
}

/* This read also serves whatever has asked for another one while the tenant waited. */
static void choose_readers(System *system) {
        size_t n_routine = 0;

        LIST_EACH (Tenant, tenant, &system->to_read) {
                if (!workqueue_is_asked(tenant->tracked) && n_routine++ >= ROUTINE_READS_MAX)
                        continue;
                for (size_t i = 0; i < tenant->n_entries; i++)
                        system_request(system, tenant->entries[i]->kind, tenant->entries[i]->name);
                if (tenant->needs_usage && tenant_data_entry(tenant))
                        system_request(system, MR_USAGE, tenant_data_entry(tenant)->name);
                workqueue_clear_read(tenant->tracked);
                tenant_suspend(tenant, &system->reading, "its cluster to answer a read");
        }
}

static void begin_read(System *system, MrTree *take_query) {
        _cleanup_(mr_tree_freep) MrTree *sent =
                may_list(system, take_query) ? whole_kinds(take_query) : mr_tree_share(take_query);

        system->request = take_query;
        system->request_usec = now_usec();
        if (open_link(system))
                link_describe(system->link, sent, system_described, system);
}

static void begin_sweep(System *system) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *query = mr_tree_new_map();
        MrStrings kinds = system->ops->lists(system_resource(system), arena);

        for (size_t i = 0; i < kinds.n; i++)
                mr_tree_set_bool(query, kinds.items[i], true);
        const MrTree *further = mr_tree_get(system->options, MR_SHARED_KINDS);
        for (size_t i = 0; i < mr_tree_size(further); i++)
                mr_tree_set_bool(query, mr_tree_key(further, i), true);
        if (system->watched_kind)
                mr_tree_set_bool(query, system->watched_kind, true);
        for (size_t i = 0; i < system->inventory.n; i++) {
                const Entry *entry = system->inventory.entries[i];
                if (!mr_tree_get(query, entry->kind))
                        mr_tree_set_bool(query, entry->kind, true);
        }
        system->sweep_usec = 0;
        if (mr_tree_size(query) > 0 || system->error)
                begin_read(system, TAKE(query));
}

/* Their next pass says what they wait for. */
static void turn_back(System *system) {
        tenant_release_all(&system->to_read, 0, "its cluster cannot be reached");
        tenant_release_all(&system->to_write, 0, "its cluster cannot be reached");
        system->query = mr_tree_free(system->query);
        for (size_t i = mr_tree_size(system->own); i-- > 0;) {
                system_end_own(system, mr_tree_at(system->own, i), NULL);
                mr_tree_remove_at(system->own, i);
        }
}

/* A parallel link may have a write that hangs, so it is closed without waiting. The write may have
 * been applied, and its entities are read again. */
static void close_link(System *system) {
        system->link = link_free(system->link);
        system->is_link_outdated = false;
        LIST_EACH (Write, write, &system->writes) {
                MR_TREE_EACH (change, write->changes) {
                        entry_forget(system_entry(system, change));
                        system_end_own(system, change, NULL);
                }
                tenant_release_all(&write->tenants, WORK_READ, "its write was cancelled");
                write_free(write);
        }
}

static bool may_write(const System *system) {
        return system->to_write.n + mr_tree_size(system->own) > 0 && !system->is_link_outdated &&
               (system->protocol->is_parallel || !system_is_busy(system));
}

void system_run(System *system) {
        if (!system_is_busy(system)) {
                if (system->is_link_outdated)
                        close_link(system);
                if (system_trouble(system))
                        turn_back(system);
                else if (system->has_new_strays)
                        system_judge_strays(system);
        }
        while (!system_trouble(system) && may_write(system) && open_link(system))
                begin_write(system);
        if (system_is_busy(system) || system->is_link_outdated)
                return;
        choose_readers(system);
        if (system->query)
                begin_read(system, TAKE(system->query));
        else if (!system->down && system->sweep_usec > 0 && now_usec() >= system->sweep_usec)
                begin_sweep(system);
}
