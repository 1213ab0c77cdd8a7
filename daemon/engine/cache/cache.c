#include <assert.h>
#include <string.h>

#include "base/clock.h"
#include "cache.h"
#include "model/annotations.h"
#include "model/core-kinds.h"
#include "sdk/binding.h"

struct ResourceCache {
        const EngineArgs *args;
        TrackedList resources, tenants, bindings;
        size_t n_settled_tenants;
        /* Most tenants read the same data, such as their CA, so they share these. */
        CertificateMemo *certificates;
        MrTree *followed;
};

ResourceCache *cache_new(const EngineArgs *args) {
        ResourceCache *cache = mr_new(ResourceCache, 1);

        *cache = (ResourceCache){.args = args, .certificates = certificate_memo_new()};
        return cache;
}

void cache_free(ResourceCache *cache) {
        assert(cache->resources.n + cache->tenants.n + cache->n_settled_tenants == 0);
        free(cache->resources.items);
        free(cache->tenants.items);
        free(cache->bindings.items);
        certificate_memo_free(cache->certificates);
        mr_tree_free(cache->followed);
        free(cache);
}

bool tracked_is_tenant(const Tracked *tracked) {
        return tracked->kind && tracked->kind->about_kind;
}

static TrackedList *list_of(const Tracked *tracked) {
        return tracked_is_tenant(tracked) ? &tracked->cache->tenants : &tracked->cache->resources;
}

Tracked *cache_add(ResourceCache *cache, const char *kind, const char *ns, const char *name) {
        Tracked *tracked = mr_new(Tracked, 1);

        *tracked = (Tracked){.cache = cache,
                             .key = mr_resource_key(kind, ns, name),
                             .kind = registry_find(cache->args->registry, kind),
                             .ns = mr_strdup(ns),
                             .arrived_usec = now_usec()};
        assert(!cache_get_key(cache, tracked->key));
        tracked->name = strrchr(tracked->key, '/') + 1;
        tracked->certificates =
                tracked_is_tenant(tracked) ? cache->certificates : certificate_memo_new();
        tracked_list_add(list_of(tracked), tracked);
        if (mr_kind_is_binding(tracked->kind))
                tracked_list_add(&cache->bindings, tracked);
        return tracked;
}

void cache_delete(Tracked *tracked) {
        tracked_set_settled(tracked, false);
        tracked_list_remove(list_of(tracked), tracked);
        if (mr_kind_is_binding(tracked->kind))
                tracked_list_remove(&tracked->cache->bindings, tracked);
}

void tracked_free(Tracked *tracked) {
        if (!tracked_is_tenant(tracked))
                certificate_memo_free(tracked->certificates);
        document_free(tracked->document);
        mr_tree_free(tracked->followed);
        mr_tree_free(tracked->secrets);
        mr_tree_free(tracked->arrival.unwritten);
        mr_tree_free(tracked->steps);
        mr_tree_free(tracked->worst);
        mr_tree_free(tracked->losses);
        node_states_free(tracked->nodes);
        mr_tree_free(tracked->snapshot);
        mr_tree_free(tracked->findings);
        free(tracked->error);
        free(tracked->deleted_copy);
        free(tracked->cluster);
        free(tracked->ns);
        free(tracked->key);
        free(tracked);
}

void tracked_set_settled(Tracked *tracked, bool is_settled) {
        size_t *n = &tracked->cache->n_settled_tenants;

        if (tracked_is_tenant(tracked))
                *n = *n - tracked->is_settled + is_settled;
        tracked->is_settled = is_settled;
}

const TrackedList *cache_resources(const ResourceCache *cache) {
        return &cache->resources;
}

const TrackedList *cache_tenants(const ResourceCache *cache) {
        return &cache->tenants;
}

const TrackedList *cache_bindings(const ResourceCache *cache) {
        return &cache->bindings;
}

size_t cache_unsettled_tenants(const ResourceCache *cache) {
        return cache->tenants.n - cache->n_settled_tenants;
}

CacheCounts cache_count(const ResourceCache *cache) {
        CacheCounts counts = {.resources = cache->resources.n + cache->tenants.n,
                              .settled = cache->n_settled_tenants};

        TRACKED_EACH (tracked, &cache->resources) {
                /* A member, such as a pool, has no plan. Its work counts as its owner's. */
                counts.settled +=
                        tracked->is_settled || (tracked->document && tracked->kind->owner_kind);
                counts.nodes += tracked_nodes(tracked)->n;
                counts.ready_nodes += node_states_ready(tracked_nodes(tracked));
        }
        return counts;
}

MrTree *cache_share_followed(ResourceCache *cache, MrTree *take_names) {
        return mr_tree_share_equal(&cache->followed, take_names);
}

Tracked *cache_get_key(const ResourceCache *cache, const char *key) {
        Tracked *tracked = tracked_list_find(&cache->resources, key);

        return tracked ? tracked : tracked_list_find(&cache->tenants, key);
}

Tracked *cache_get(const ResourceCache *cache, const char *kind, const char *ns, const char *name) {
        _cleanup_free_ char *key = mr_resource_key(kind, ns, name);
        return cache_get_key(cache, key);
}

void cache_give_status(const ResourceCache *cache, Document *other) {
        const MrResource *named = &other->resource;
        const Tracked *tracked = cache_get(cache, named->kind->name, named->ns, named->name);

        document_set_status(other, tracked && tracked->document
                                           ? mr_resource_status(&tracked->document->resource)
                                           : NULL);
}

/* Other kinds are skipped as a whole: '0' follows the '/' of their keys. */
Tracked *cache_next_member(const ResourceCache *cache, const MrResource *owner, size_t *cursor) {
        while (*cursor < cache->resources.n) {
                Tracked *tracked = cache->resources.items[(*cursor)++];
                const MrResource *resource =
                        tracked->document ? &tracked->document->resource : NULL;
                if (resource && resource_is_member(resource, owner))
                        return tracked;
                if (!resource || mr_streq(resource->kind->owner_kind, owner->kind->name))
                        continue;
                _cleanup_free_ char *end = mr_strf("%s0", resource->kind->name);
                *cursor = tracked_list_place(&cache->resources, end);
        }
        return NULL;
}

bool cache_lasts_with_owner(const ResourceCache *cache, const MrResource *member) {
        const char *name = member->kind->owner_label && !member->kind->is_task
                                   ? mr_pairs_get(&member->labels, member->kind->owner_label)
                                   : NULL;
        const Tracked *owner =
                name ? cache_get(cache, member->kind->owner_kind, member->ns, name) : NULL;

        return owner && owner->document && owner->document->resource.is_deleted;
}

int cache_secret(ResourceCache *cache, const char *ns, const char *name, const char *key,
                 MrBuf *out) {
        const Tracked *secret = cache_get(cache, "Secret", ns, name);

        if (secret && secret->document && !secret->document->resource.is_deleted &&
            document_secret_value(&secret->document->resource, key, out) > 0)
                return 1;
        return store_secret_get(cache->args->store, ns, name, key, out, NULL) > 0;
}

static bool has_refused_member(const ResourceCache *cache, const Tracked *owner) {
        const Tracked *member;

        for (size_t i = 0; (member = cache_next_member(cache, &owner->document->resource, &i));)
                if (resource_is_refused(&member->document->resource))
                        return true;
        return cache->args->lacks_member &&
               cache->args->lacks_member(cache->args->userdata, owner->key);
}

const char *cache_refusal(const ResourceCache *cache, const Tracked *tracked) {
        const MrResource *resource = &tracked->document->resource;

        if (resource_is_refused(resource))
                return "its spec is refused; nothing is done until it is corrected";
        if (resource->is_deleted || resource->kind->about_kind ||
            !has_refused_member(cache, tracked))
                return NULL;
        return "the spec of one of its pools is refused; nothing is done until it is corrected";
}
