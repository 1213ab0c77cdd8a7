/* Brings an observation up to date with the cache. Only what depends on a changed object is
 * converted again, so a change costs the same among any number of clusters. */

#include <stdlib.h>
#include <string.h>

#include "artifacts.h"
#include "internal/names.h"
#include "observe.h"
#include "reader.h"
#include "retained.h"
#include "zones.h"

#define CHANGES_PER_OBJECT 4

typedef struct Change {
        const ApiKind *kind;
        const char *ns, *name;
} Change;

static Change change_at(const Seen *seen, const MrTree *changes, size_t i) {
        char *manifest = mr_arena_strdup(seen->arena, mr_tree_key(changes, i)), *ns, *name;

        if (!mr_resource_key_split(manifest, &ns, &name))
                abort();
        return (Change){api_kind_of_manifest(manifest), ns, name};
}

static void add_change(MrTree *changes, const char *manifest, const char *ns, const char *name) {
        _cleanup_free_ char *key = mr_resource_key(manifest, ns, name);

        mr_tree_set(changes, key, NULL);
}

/* The node that is derived from the object, or NULL. `set` is the set that an Event is about. */
static const char *concerned_node(const Seen *seen, Change change, const char *set) {
        const char *kind = change.kind->manifest;

        if (mr_streq(kind, "StatefulSet") || mr_streq(kind, "ConfigMap"))
                return change.name;
        if (!mr_streq(kind, "Pod") || (set && mr_streq(mr_pod_name(set).text, change.name)))
                return set;
        return cache_node_of_set(seen->cache, change.ns, seen_node_of_pod(seen, change.name));
}

/* Claims depend on the set, the pod and the files of their node. Secrets depend on its files. */
static void add_dependents(const Seen *seen, const char *ns, const char *node, MrTree *changes) {
        const MrTree *claims = mr_tree_get(seen->index->claims, seen_key(seen, ns, node));

        for (size_t i = 0; i < mr_tree_size(claims); i++)
                add_change(changes, "PersistentVolumeClaim", ns, mr_tree_key(claims, i));
        add_change(changes, SECRET_OBJECT, ns, node);
        add_change(changes, SECRET_OBJECT, ns, mr_arena_strf(seen->arena, "%s-files", node));
}

/* An Event may be gone by now, so its name must tell its claim. */
static void add_resized(const Seen *seen, MrTree *changes) {
        _cleanup_(mr_tree_freep) MrTree *claims = mr_tree_new_map();

        for (size_t i = mr_tree_place(changes, "ResizeEvent/");
             i < mr_tree_size(changes) && mr_below(mr_tree_key(changes, i), "ResizeEvent"); i++) {
                Change event = change_at(seen, changes, i);
                const char *dot = strrchr(event.name, '.');
                if (dot)
                        add_change(claims, "PersistentVolumeClaim", event.ns,
                                   mr_arena_strndup(seen->arena, event.name,
                                                    (size_t) (dot - event.name)));
        }
        for (size_t i = 0; i < mr_tree_size(claims); i++)
                mr_tree_set(changes, mr_tree_key(claims, i), NULL);
}

static void convert_changes(Seen *seen, MrTree *changes) {
        _cleanup_(mr_tree_freep) MrTree *nodes = mr_tree_new_map();

        add_resized(seen, changes);
        zones_add_pods(seen, changes);
        for (size_t i = 0; i < mr_tree_size(changes); i++) {
                Change change = change_at(seen, changes, i);
                const char *node =
                        concerned_node(seen, change, mr_tree_string(mr_tree_at(changes, i)));
                if (node)
                        add_change(nodes, "StatefulSet", change.ns, node);
        }
        for (size_t i = 0; i < mr_tree_size(nodes); i++) {
                Change node = change_at(seen, nodes, i);
                observe_mounts(seen, node.ns, node.name);
                add_dependents(seen, node.ns, node.name, changes);
        }
        for (size_t i = 0; i < mr_tree_size(changes); i++) {
                Change change = change_at(seen, changes, i);
                observe_object(seen, change.kind, change.ns, change.name);
        }
        for (size_t i = 0; i < mr_tree_size(nodes); i++) {
                Change node = change_at(seen, nodes, i);
                observe_node(seen, node.ns, node.name);
        }
        seen->index->n_converted += mr_tree_size(changes);
}

static void begin_anew(Cache *cache, MrObservation *observation) {
        mr_observation_done(observation);
        *observation = (MrObservation){.found = mr_manifests_new(),
                                       .nodes = mr_tree_new_map(),
                                       .claims = mr_tree_new_map()};
        cache_touch_all(cache);
}

/* The settings may have changed. The facts of objects are kept. */
static void renew_host(MrObservation *observation, const MrTree *host) {
        const char *const kept[] = {MR_ENVIRONMENT_KEY(services),
                                    MR_ENVIRONMENT_KEY(routes),
                                    KUBE_KEY(tlsroutes),
                                    MR_ENVIRONMENT_KEY(builds),
                                    KUBE_KEY(readers),
                                    KUBE_KEY(terminating),
                                    KUBE_KEY(growths),
                                    KUBE_KEY(streams),
                                    KUBE_KEY(budgets),
                                    KUBE_KEY(sets)};
        _cleanup_(mr_tree_freep) MrTree *old = observation->host;

        observation->host = host ? mr_tree_copy(host) : mr_tree_new_map();
        mr_tree_set_bool(observation->host, MR_ENVIRONMENT_KEY(stores_secrets), true);
        mr_tree_set_bool(observation->host, MR_FINAL_STOP, true);
        for (size_t i = 0; i < MR_ELEMENTS(kept); i++)
                mr_tree_set(observation->host, kept[i],
                            old ? mr_tree_share(mr_tree_get(old, kept[i])) : mr_tree_new_map());
}

static MrTree *list_asks(const MrTree *asks) {
        MrTree *list = mr_tree_size(asks) > 0 ? mr_tree_new_list() : NULL;

        for (size_t i = 0; i < mr_tree_size(asks); i++)
                mr_tree_append(list, mr_tree_copy(mr_tree_at(asks, i)));
        return list;
}

void observation_update(Cache *cache, const MrTree *host, MrObservation *observation) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        Observed *index = &cache->observed;
        Seen seen = {.arena = arena, .cache = cache, .index = index, .out = observation};

        /* Replaced manifests and index entries are freed only by a new beginning. It is so rare
         * that its cost per change is constant. */
        if (!observation->found || !index->changes ||
            index->n_converted > CHANGES_PER_OBJECT * cache->n + CHANGES_MIN)
                begin_anew(cache, observation);
        _cleanup_(mr_tree_freep) MrTree *changes = index->changes;
        index->changes = mr_tree_new_map();
        renew_host(observation, host);
        convert_changes(&seen, changes);
        mr_tree_free(observation->asks);
        observation->asks = list_asks(index->asks);
}
