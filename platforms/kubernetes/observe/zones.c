/* The zones of pods. The daemon may not read Nodes, and a pod gets the label only from Kubernetes
 * 1.35 on. But the EndpointSlices of a headless Service have the zone of each pod. */

#include "zones.h"

#include <string.h>

static const char *pod_of(const MrTree *endpoint) {
        return mr_tree_get_string(endpoint, "zone")
                       ? mr_tree_get_string(mr_tree_get(endpoint, "targetRef"), "name")
                       : NULL;
}

bool zones_are_in(const MrTree *slice) {
        const MrTree *endpoints = mr_tree_get(slice, "endpoints");

        for (size_t i = 0; i < mr_tree_size(endpoints); i++)
                if (pod_of(mr_tree_at(endpoints, i)))
                        return true;
        return false;
}

void zones_read(MrTree *state, const MrTree *slice) {
        const MrTree *endpoints = mr_tree_get(slice, "endpoints");
        MrTree *zones = mr_tree_need_map(state, "zones");

        MR_TREE_EACH (endpoint, endpoints)
                if (pod_of(endpoint))
                        mr_tree_set_string(zones, pod_of(endpoint),
                                           mr_tree_get_string(endpoint, "zone"));
        /* Any of its sets tells which cluster a change concerns. */
        const char *pod = mr_tree_key(zones, 0) ?: "", *dash = strrchr(pod, '-');
        _cleanup_free_ char *set = dash ? mr_strndup(pod, (size_t) (dash - pod)) : NULL;
        mr_tree_set_string(state, "set", set);
}

void zones_add_pods(const Seen *seen, MrTree *changes) {
        _cleanup_(mr_tree_freep) MrTree *pods = mr_tree_new_map();

        for (size_t i = mr_tree_place(changes, ZONE_SLICE "/");
             i < mr_tree_size(changes) && mr_below(mr_tree_key(changes, i), ZONE_SLICE); i++) {
                char *key = mr_arena_strdup(seen->arena, mr_tree_key(changes, i)), *ns, *name;
                const Object *slice = mr_resource_key_split(key, &ns, &name)
                                              ? seen_find(seen, ZONE_SLICE, ns, name)
                                              : NULL;
                const MrTree *zones = slice ? mr_tree_get(slice->state, "zones") : NULL;
                for (size_t k = 0; k < mr_tree_size(zones); k++) {
                        _cleanup_free_ char *pod =
                                mr_resource_key("Pod", ns, mr_tree_key(zones, k));
                        mr_tree_set(pods, pod, NULL);
                }
        }
        for (size_t i = 0; i < mr_tree_size(pods); i++)
                if (!mr_tree_get(changes, mr_tree_key(pods, i)))
                        mr_tree_set(changes, mr_tree_key(pods, i), NULL);
}

static const char *zone_of(const Seen *seen, const Object *pod) {
        const char *zone = mr_tree_get_string(mr_tree_find(pod->state, "object.labels", false),
                                              MR_ZONE_LABEL),
                   *cluster = object_cluster(seen->cache, pod);

        if (zone || !cluster)
                return zone;
        CacheRange slices =
                cache_range(seen->cache, api_kind_of_manifest(ZONE_SLICE), pod->ns, cluster);
        for (size_t i = 0; !zone && i < slices.n; i++)
                zone = mr_tree_get_string(mr_tree_get(slices.items[i]->state, "zones"), pod->name);
        return zone;
}

void zones_tell(const Seen *seen, const Object *pod, MrTree *node) {
        const char *zone = zone_of(seen, pod);
        const MrTree *known = mr_tree_get(node, "learned");

        /* A failed pod with any value would count as answered; see still_asks(). */
        if (mr_is_empty(zone) || mr_tree_get(pod->state, "failed"))
                return;
        MrTree *learned = known ? mr_tree_copy(known) : mr_tree_new_map();
        mr_tree_set_string(learned, MR_ZONE_LABEL, zone);
        mr_tree_set(node, "learned", learned);
}
