#include "cache.h"

#include <stdlib.h>
#include <string.h>

#include "foreign.h"
#include "internal/names.h"
#include "kubernetes/lower/lower.h"
#include "owned.h"
#include "state.h"
#include "str.h"

static Object *object_free(Object *object) {
        free(object->uid);
        mr_tree_free(object->body);
        mr_tree_free(object->state);
        mr_tree_free(object->sent);
        mr_tree_free(object->became);
        free(object->instance);
        free(object->component);
        free(object->node);
        free(object->resource);
        free(object->revision);
        free(object->size_refusal);
        free(object->no_successor);
        free(object->lost_machine);
        mr_tree_free(object->unwritable);
        mr_tree_free(object->drain_refusal);
        free(object->first_unwritable);
        free(object);
        return NULL;
}

static void observed_done(Observed *observed) {
        mr_tree_free(observed->changes);
        mr_tree_free(observed->users);
        mr_tree_free(observed->claims);
        mr_tree_free(observed->asks);
}

void cache_done(Cache *cache) {
        observed_done(&cache->observed);
        for (size_t i = 0; i < cache->n; i++)
                object_free(cache->items[i]);
        free(cache->items);
        *cache = (Cache){};
}

static int compare(const Object *object, const ApiKind *kind, const char *ns, const char *name) {
        if (object->kind != kind)
                return object->kind < kind ? -1 : 1;
        int order = strcmp(object->ns, ns);
        return order ? order : strcmp(object->name, name);
}

/* The index of the object, or its insertion point. */
static size_t place_of(const Cache *cache, const ApiKind *kind, const char *ns, const char *name,
                       bool *ret_is_there) {
        size_t low = 0, high = cache->n;

        *ret_is_there = false;
        while (low < high) {
                size_t middle = low + (high - low) / 2;
                int order = compare(cache->items[middle], kind, ns, name);
                if (order == 0) {
                        *ret_is_there = true;
                        return middle;
                }
                *(order < 0 ? &low : &high) = order < 0 ? middle + 1 : middle;
        }
        return low;
}

Object *cache_find(const Cache *cache, const ApiKind *kind, const char *ns, const char *name) {
        bool is_there;
        size_t i = place_of(cache, kind, ns, name, &is_there);

        return is_there ? cache->items[i] : NULL;
}

const Object *cache_set(const Cache *cache, const char *ns, const char *node) {
        return cache_find(cache, api_kind_of_manifest("StatefulSet"), ns, node);
}

const Object *cache_pod(const Cache *cache, const char *ns, const char *node) {
        return cache_find(cache, api_kind_of_manifest("Pod"), ns, mr_pod_name(node).text);
}

static bool is_of(const Object *object, const ApiKind *kind, const char *ns) {
        return object->kind == kind && (!ns || mr_streq(object->ns, ns));
}

CacheRange cache_range(const Cache *cache, const ApiKind *kind, const char *ns,
                       const char *prefix) {
        bool is_there;
        size_t first = place_of(cache, kind, ns ?: "", prefix, &is_there), end = first;

        while (end < cache->n && is_of(cache->items[end], kind, ns) &&
               mr_starts_with(cache->items[end]->name, prefix))
                end++;
        return (CacheRange){end > first ? cache->items + first : NULL, end - first};
}

const char *cache_node_of_set(const Cache *cache, const char *ns, const char *set) {
        if (strlen(set) != MR_SET_NAME_MAX)
                return set;
        _cleanup_free_ char *head = mr_strndup(set, MR_NAME_HEAD_MIN);
        CacheRange sets = cache_range(cache, api_kind_of_manifest("StatefulSet"), ns, head);
        for (size_t i = 0; i < sets.n; i++)
                if (mr_streq(mr_set_name(sets.items[i]->name).text, set))
                        return sets.items[i]->name;
        return set;
}

/* The value of a label that `set` is short for, or NULL. */
static const char *node_among(const MrTree *labels, const char *set) {
        for (size_t i = 0; i < mr_tree_size(labels); i++) {
                const char *value = mr_tree_string(mr_tree_at(labels, i));
                if (value && strlen(value) > MR_SET_NAME_MAX &&
                    mr_streq(mr_set_name(value).text, set))
                        return value;
        }
        return NULL;
}

/* A set is known by its node's name, which api_path() shortens again. The selector has that name,
 * and cannot be edited. */
static const char *cached_name(const ApiKind *kind, const MrTree *object) {
        const char *name = mr_tree_get_string(mr_tree_get(object, "metadata"), "name");

        if (!mr_streq(kind->kind, "StatefulSet"))
                return name;
        return node_among(mr_tree_find(object, "spec.selector.matchLabels", false), name) ?: name;
}

/* Objects may come and go for long without an observation, so the record is bounded. */
void cache_touch(Cache *cache, const Object *object) {
        Observed *observed = &cache->observed;

        if (mr_tree_size(observed->changes) > cache->n + CHANGES_MIN)
                observed->changes = mr_tree_free(observed->changes);
        if (!observed->changes)
                return;
        _cleanup_free_ char *key =
                mr_resource_key(object->kind->manifest, object->ns, object->name);
        mr_tree_set(observed->changes, key, mr_tree_copy(mr_tree_get(object->state, "set")));
}

void cache_touch_all(Cache *cache) {
        observed_done(&cache->observed);
        cache->observed = (Observed){.changes = mr_tree_new_map(),
                                     .users = mr_tree_new_map(),
                                     .claims = mr_tree_new_map(),
                                     .asks = mr_tree_new_map()};
        for (size_t i = 0; i < cache->n; i++)
                cache_touch(cache, cache->items[i]);
}

static void notify(const Cache *cache, const Object *object, const MrTree *whole) {
        if (cache->seen)
                cache->seen(cache->userdata, object, whole);
}

static void report_changed(Cache *cache, const Object *object) {
        cache_touch(cache, object);
        if (cache->changed)
                cache->changed(cache->userdata, object);
}

static void drop_at(Cache *cache, size_t i) {
        Object *object = cache->items[i];

        notify(cache, object, NULL);
        memmove(&cache->items[i], &cache->items[i + 1], (--cache->n - i) * sizeof(Object *));
        report_changed(cache, object);
        object_free(object);
}

static Object *insert(Cache *cache, size_t i, const ApiKind *kind, const char *ns,
                      const char *name) {
        size_t ns_size = strlen(ns) + 1, name_size = strlen(name) + 1;
        Object *object = mr_calloc(1, sizeof(Object) + ns_size + name_size);

        object->kind = kind;
        object->ns = memcpy(object->texts, ns, ns_size);
        object->name = memcpy(object->texts + ns_size, name, name_size);
        MR_GROW(cache->items, cache->n, cache->allocated);
        memmove(&cache->items[i + 1], &cache->items[i], (cache->n++ - i) * sizeof(Object *));
        cache->items[i] = object;
        return object;
}

static const char *namespace_of(const ApiKind *kind, const MrTree *object) {
        const MrTree *subject = mr_tree_at(mr_tree_get(object, "subjects"), 0);

        return mr_tree_get_string(kind->is_global ? subject : mr_tree_get(object, "metadata"),
                                  "namespace");
}

uint64_t cache_version_of(const MrTree *object) {
        const char *text = mr_tree_get_string(mr_tree_get(object, "metadata"), "resourceVersion");

        return text ? strtoull(text, NULL, 10) : 0;
}

/* Lowering does not know which API version the server has, so compare in the preferred one. */
static MrTree *body_of(const ApiKind *kind, const MrTree *tree) {
        MrTree *body = owned_body(tree);

        if (kind->others)
                mr_tree_set_string(body, "apiVersion", api_version(kind));
        return body;
}

/* The result can be compared with the object's body. Each node has a set and a ConfigMap, and each
 * user a Secret, so those are packed to save memory. */
static MrTree *as_kept(const Object *object, MrTree *take_body) {
        if (mr_streq(object->kind->manifest, "StatefulSet") ||
            mr_streq(object->kind->manifest, "ConfigMap") ||
            mr_streq(object->kind->manifest, SECRET_OBJECT))
                return mr_body_pack(take_body);
        return take_body;
}

static void take_text(char **text, const MrTree *map, const char *key) {
        if (mr_streq(*text, mr_tree_get_string(map, key)))
                return;
        free(*text);
        *text = mr_strdup(mr_tree_get_string(map, key));
}

static void index_fields(Object *object, const MrTree *body, const MrTree *whole) {
        const MrTree *metadata = mr_tree_get(body, "metadata"),
                     *labels = mr_tree_get(metadata, "labels"),
                     *annotations = mr_tree_get(metadata, "annotations");

        take_text(&object->component, labels, "app.kubernetes.io/name");
        take_text(&object->node, annotations, NODE_ANNOTATION);
        /* A hand-back removes this annotation but not our labels, and the next take-over patches it
         * in. */
        if (labels && !mr_tree_get(annotations, RESOURCE_ANNOTATION))
                annotations = mr_tree_find(whole, "metadata.annotations", false);
        take_text(&object->resource, annotations, RESOURCE_ANNOTATION);
        /* A template may override the label, so it counts only where the annotation is missing. */
        const char *slash = object->resource ? strrchr(object->resource, '/') : NULL;
        free(object->instance);
        object->instance = mr_strdup(
                slash ? slash + 1 : mr_tree_get_string(labels, "app.kubernetes.io/instance"));
}

/* An equal tree stays, because the observation shares it. Returns whether it differed. */
static bool replace(MrTree **tree, MrTree *take_new) {
        bool differs = !mr_tree_equal(*tree, take_new);

        mr_tree_free(differs ? *tree : take_new);
        if (differs)
                *tree = take_new;
        return differs;
}

/* A pod usually has the settings of its set, which are a large part of both states. */
static MrTree *state_for(const Cache *cache, const Object *object, const MrTree *tree) {
        MrTree *state = state_of(object->kind, tree);
        const char *named = mr_tree_get_string(state, "set"),
                   *name = named ? node_among(mr_tree_find(tree, "metadata.labels", false), named)
                                           ?: cache_node_of_set(cache, object->ns, named)
                                 : NULL;
        const Object *set = name ? cache_set(cache, object->ns, name) : NULL;
        MrTree *settings = set ? mr_tree_get(set->state, "settings") : NULL;

        if (!mr_streq(name, named))
                mr_tree_set_string(state, "set", name);
        if (settings && mr_tree_equal(settings, mr_tree_get(state, "settings")))
                mr_tree_set(state, "settings", mr_tree_share(settings));
        return state;
}

/* The pod is gone a moment after its end, so its set remembers how it ended. */
static void remember_kill(const Cache *cache, const Object *pod) {
        const char *name = mr_tree_get_string(pod->state, "set");
        Object *set =
                name ? cache_find(cache, api_kind_of_manifest("StatefulSet"), pod->ns, name) : NULL;

        if (set)
                set->killed = mr_tree_get_int(pod->state, "killed", set->killed);
}

/* Returns true if anything relevant changed. */
static bool fill(Cache *cache, Object *object, const MrTree *tree) {
        const MrTree *metadata = mr_tree_get(tree, "metadata");
        bool was_deleting = object->is_deleting;
        MrTree *body = body_of(object->kind, tree);
        _cleanup_free_ char *foreign_owner = mr_foreign_owner(tree);

        index_fields(object, body, tree);
        bool is_changed = replace(&object->body, as_kept(object, body));
        is_changed |= replace(&object->state, state_for(cache, object, tree));
        remember_kill(cache, object);
        object->version = cache_version_of(tree);
        object->is_deleting = mr_tree_get_string(metadata, "deletionTimestamp") != NULL;
        object->is_foreign = foreign_owner;
        object->is_seen = true;
        if (!mr_streq(object->uid, mr_tree_get_string(metadata, "uid"))) {
                free(object->uid);
                object->uid = mr_strdup(mr_tree_get_string(metadata, "uid"));
                object->is_refused = object->is_unpinned = false;
                free(TAKE(object->size_refusal));
                free(TAKE(object->no_successor));
                free(TAKE(object->lost_machine));
                object->unwritable = mr_tree_free(object->unwritable);
                object->drain_refusal = mr_tree_free(object->drain_refusal);
                is_changed = true;
        }
        return is_changed || was_deleting != object->is_deleting;
}

/* Returns true if the progress of the set's controller changed. */
static bool fill_progress(Object *set, const MrTree *tree) {
        const MrTree *status = mr_tree_get(tree, "status");
        bool is_taken = mr_tree_get_int(status, "observedGeneration", 0) >=
                        mr_tree_get_int(mr_tree_get(tree, "metadata"), "generation", 0);
        const char *revision = is_taken ? mr_tree_get_string(status, "updateRevision") : NULL;

        if (set->is_taken == is_taken && mr_streq(set->revision, revision))
                return false;
        set->is_taken = is_taken;
        free(set->revision);
        set->revision = mr_strdup(revision);
        return true;
}

static void report_progress(Cache *cache, const Object *set) {
        cache_touch(cache, set);
        if (cache->progressed)
                cache->progressed(cache->userdata, set);
}

void cache_put(Cache *cache, const ApiKind *kind, const MrTree *object) {
        const char *ns = namespace_of(kind, object), *name = cached_name(kind, object);
        bool is_there;

        if (!ns || !name || state_is_irrelevant(kind, object))
                return;
        size_t i = place_of(cache, kind, ns, name, &is_there);
        Object *known = is_there ? cache->items[i] : insert(cache, i, kind, ns, name);
        if (known->is_seen && known->version >= cache_version_of(object))
                return;
        notify(cache, known, object);
        bool has_progressed = mr_streq(kind->kind, "StatefulSet") && fill_progress(known, object);
        if (fill(cache, known, object))
                report_changed(cache, known);
        else if (has_progressed)
                report_progress(cache, known);
}

void cache_drop(Cache *cache, const ApiKind *kind, const char *ns, const char *name) {
        bool is_there;
        size_t i = place_of(cache, kind, ns, name, &is_there);

        if (is_there)
                drop_at(cache, i);
}

void cache_remove(Cache *cache, const ApiKind *kind, const MrTree *object) {
        const char *ns = namespace_of(kind, object), *name = cached_name(kind, object);
        const Object *known = ns && name ? cache_find(cache, kind, ns, name) : NULL;

        /* A new object of this name may exist already. */
        if (known && known->version <= cache_version_of(object))
                cache_drop(cache, kind, ns, name);
}

void cache_list_begins(Cache *cache, const ApiKind *kind, const char *ns) {
        for (size_t i = 0; i < cache->n; i++)
                if (is_of(cache->items[i], kind, ns))
                        cache->items[i]->is_seen = false;
}

void cache_list_ends(Cache *cache, const ApiKind *kind, const char *ns) {
        for (size_t i = cache->n; i-- > 0;)
                if (is_of(cache->items[i], kind, ns) && !cache->items[i]->is_seen)
                        drop_at(cache, i);
}

void cache_sent(Cache *cache, Object *object, const MrTree *body) {
        _cleanup_(mr_tree_freep) MrTree *sent = as_kept(object, mr_tree_copy(body));
        bool differs = !mr_tree_equal(object->body, sent);

        cache_touch(cache, object);
        mr_tree_free(object->sent);
        mr_tree_free(object->became);
        object->sent = differs ? TAKE(sent) : NULL;
        object->became = differs ? mr_tree_share(object->body) : NULL;
        object->is_refused = false;
}

void cache_refused(Cache *cache, Object *object, const MrTree *body) {
        cache_sent(cache, object, body);
        object->is_refused = true;
}

void cache_written(Cache *cache, const ApiKind *kind, const MrTree *answer, const MrTree *sent) {
        const char *ns = namespace_of(kind, answer), *name = cached_name(kind, answer);
        _cleanup_(mr_tree_freep) MrTree *became = NULL;

        cache_put(cache, kind, answer);
        Object *object = ns && name ? cache_find(cache, kind, ns, name) : NULL;
        if (!object || !sent)
                return;
        if (object->version != cache_version_of(answer))
                became = as_kept(object, body_of(kind, answer));
        if (!became || mr_tree_equal(became, object->body))
                cache_sent(cache, object, sent);
}

MrTree *object_body(const Object *object) {
        bool is_as_sent = object->sent && mr_tree_equal(object->body, object->became);

        return mr_tree_share(is_as_sent ? object->sent : object->body);
}
