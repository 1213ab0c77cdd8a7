/* The recent deletions of a system, as {SCOPE: {ID: time}}. A scope is a kind, or a kind and a
 * namespace. The id keeps a later daemon from counting a deletion twice.
 *
 * The log is in the status of the cluster, or in the store for a standalone system. Deletions that
 * lose no data and no access count only while they follow each other closely, in a second log that
 * is not saved. */

#include <inttypes.h>
#include <string.h>

#include "base/clock.h"
#include "internal/tenants.h"
#include "model/annotations.h"
#include "private.h"

#define STANDALONE_KEY "deletions/standalone"
#define BURST_GAP_SEC 10
#define ID_LENGTH 10

static MrTree *log_of(System *system) {
        _cleanup_(mr_tree_freep) MrTree *stored = NULL;
        const MrTree *saved =
                mr_tree_get(mr_resource_status(system_resource(system)), MR_DELETIONS_KEY);

        if (system->deletions)
                return system->deletions;
        if (!system->cluster)
                (void) store_remembered(system->tenants->args->store, STANDALONE_KEY, &stored,
                                        NULL);
        system->deletions = saved ? mr_tree_copy(saved)
                                  : mr_json_parse(mr_tree_get_string(stored, STANDALONE_KEY));
        if (mr_tree_type(system->deletions) != MR_TREE_MAP) {
                mr_tree_free(system->deletions);
                system->deletions = mr_tree_new_map();
        }
        return system->deletions;
}

/* A time in the future is from a clock that has been corrected since. */
static int64_t age_of(const MrTree *entry, int64_t now) {
        const int64_t at = mr_tree_int(entry, 0);

        return at < 0 ? INT64_MAX : at > now ? at - now : now - at;
}

void system_expire_deletions(System *system) {
        MrTree *log = log_of(system);
        const int64_t now = now_realtime_sec();

        for (size_t i = mr_tree_size(log); now != system->expired_sec && i-- > 0;) {
                MrTree *scope = mr_tree_at(log, i);
                for (size_t k = mr_tree_size(scope); k-- > 0;)
                        if (age_of(mr_tree_at(scope, k), now) >= DELETION_WINDOW_SEC) {
                                mr_tree_remove_at(scope, k);
                                system->has_new_deletions = true;
                        }
                if (mr_tree_size(scope) > 0)
                        continue;
                mr_tree_remove_at(log, i);
                system->has_new_deletions = true;
        }
        system->expired_sec = now;
}

static int save(System *system, const MrTree *log) {
        Store *store = system->tenants->args->store;
        const MrResource *cluster = system_resource(system);
        _cleanup_buf_ MrBuf json = {};

        if (!cluster) {
                mr_json_write(log, 0, &json);
                return store_remember(store, STANDALONE_KEY, json.data, NULL);
        }
        const MrTree *old = mr_resource_status(cluster);
        _cleanup_(mr_tree_freep) MrTree *status = old ? mr_tree_copy(old) : mr_tree_new_map();
        mr_tree_remove(status, MR_DELETIONS_KEY);
        if (mr_tree_size(log) > 0)
                mr_tree_set(status, MR_DELETIONS_KEY, mr_tree_copy(log));
        return store_update_status(store, cluster->kind->name, cluster->ns, cluster->name, status,
                                   0, NULL);
}

void system_save_deletions(System *system) {
        if (system->has_new_deletions && save(system, system->deletions) >= 0)
                system->has_new_deletions = false;
}

/* --- counting */

static void id_of(const MrResource *tenant, char id[MR_DIGEST_MAX]) {
        _cleanup_free_ char *text = mr_strf("%s %" PRId64, tenant->uid, tenant->generation);

        mr_digest(text, strlen(text), id);
        id[ID_LENGTH] = '\0';
}

static size_t count_living(const System *system, const MrKind *kind) {
        size_t n = 0;

        TRACKED_EACH (tracked, cache_tenants(system->tenants->cache))
                n += tracked->kind == kind && tracked->tenant->system == system &&
                     !tracked->tenant->is_deleted && !tracked->tenant->deleted_usec;
        return n;
}

static void drop_oldest(MrTree *scope, const char *except) {
        size_t oldest = 0;
        int64_t least = INT64_MAX;

        MR_TREE_EACH (entry, scope)
                if (mr_tree_int(entry, 0) < least &&
                    !mr_streq(mr_tree_key(scope, entry_at), except)) {
                        least = mr_tree_int(entry, 0);
                        oldest = entry_at;
                }
        mr_tree_remove_at(scope, oldest);
}

/* `living` is NULL if the share does not matter. A scope keeps no more than make it many. One that
 * waits for an approval does not enter again, and no later deletion is held against it. */
static DeletionCount enter(System *system, MrTree *log, const char *key, const MrResource *tenant,
                           const size_t *living) {
        char id[MR_DIGEST_MAX];

        id_of(tenant, id);
        if (!mr_tree_get(mr_tree_get(log, key), id)) {
                if (mr_deletion_approval(tenant))
                        return (DeletionCount){};
                mr_tree_set_int(mr_tree_need_map(log, key), id, now_realtime_sec());
                system->has_new_deletions |= log == system->deletions;
        }
        MrTree *scope = mr_tree_get(log, key);
        const size_t n = mr_tree_size(scope), total = living ? *living + n : 0;
        if (deletions_are_many((DeletionCount){n - 1, total}))
                drop_oldest(scope, id);
        return (DeletionCount){n, total};
}

void tenant_count_deletion(Tenant *tenant, DeletionFacts *facts) {
        System *system = tenant->system;
        const MrResource *resource = facts->resource;
        _cleanup_free_ char *scope = mr_strf("%s/%s", resource->kind->name, resource->ns);
        char id[MR_DIGEST_MAX];

        system_expire_deletions(system);
        if (!tenant->deleted_usec && now_usec() > system->deleted_usec + BURST_GAP_SEC * SEC)
                system->bursts = mr_tree_free(system->bursts);
        if (!tenant->deleted_usec)
                tenant->deleted_usec = system->deleted_usec = now_usec();
        const size_t living = count_living(system, resource->kind);
        if (resource->is_deleted && !tenant_data_entry(tenant)) {
                facts->count =
                        enter(system, log_of(system), resource->kind->name, resource, &living);
                return;
        }
        system->bursts = system->bursts ?: mr_tree_new_map();
        facts->count = enter(system, system->bursts, scope, resource, &living);
        id_of(resource, id);
        /* It has counted while its size was unknown. */
        if (!facts->has_data && mr_tree_get(mr_tree_get(log_of(system), scope), id))
                tenant_uncount_deletion(tenant);
        if (!facts->has_data)
                return;
        facts->n_with_data = enter(system, log_of(system), scope, resource, NULL).n;
        facts->waited_sec =
                age_of(mr_tree_get(mr_tree_get(log_of(system), scope), id), now_realtime_sec());
}

void tenant_uncount_deletion(const Tenant *tenant) {
        const MrResource *resource = &tenant->tracked->document->resource;
        _cleanup_free_ char *scope = mr_strf("%s/%s", resource->kind->name, resource->ns);
        char id[MR_DIGEST_MAX];

        id_of(resource, id);
        mr_tree_remove(mr_tree_get(log_of(tenant->system), scope), id);
        tenant->system->has_new_deletions = true;
}

void system_count_proposed(System *system, const Documents *proposed, DeletionFacts *facts) {
        const MrResource *resource = facts->resource;
        _cleanup_free_ char *scope = mr_strf("%s/%s", resource->kind->name, resource->ns);
        const bool by_namespace = facts->usage || facts->has_data;

        system_expire_deletions(system);
        const size_t earlier = mr_tree_size(mr_tree_get(log_of(system), resource->kind->name));
        facts->count = (DeletionCount){earlier, earlier + count_living(system, resource->kind)};
        facts->n_with_data = mr_tree_size(mr_tree_get(log_of(system), scope));
        for (size_t i = 0; i < proposed->n; i++) {
                const MrResource *other = &proposed->items[i]->resource;
                const Tracked *known = cache_get(system->tenants->cache, other->kind->name,
                                                 other->ns, other->name);
                if (other->kind != resource->kind || !other->is_deleted || !known ||
                    known->tenant->system != system || known->tenant->deleted_usec ||
                    mr_pairs_get(&other->annotations, ANNOTATION_CONFIRM) ||
                    (by_namespace && !mr_streq(other->ns, resource->ns)))
                        continue;
                const Entry *data = tenant_data_entry(known->tenant);
                facts->count.n++;
                facts->n_with_data += data && data->usage &&
                                      mr_tree_get_int(data->usage->body, "messages", 1) > 0;
        }
}
