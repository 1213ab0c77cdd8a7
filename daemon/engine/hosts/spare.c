/* A replacement moves the nodes of all clusters, but each cluster judges only its own. */

#include "internal/spares.h"
#include "model/core-kinds.h"
#include "private.h"

/* The store keeps kinds without a namespace here. */
#define HOSTS_NAMESPACE "default"

static const char *find_hold(const Hosts *hosts, const char *dead, MrArena *arena) {
        _cleanup_(mr_tree_freep) MrTree *holds = NULL;

        if (store_holds(hosts->args->store, NULL, &holds, NULL) < 0)
                return "the holds of nodes cannot be read";
        for (size_t i = 0; i < mr_tree_size(holds); i++) {
                const char *ns = mr_tree_get_string(mr_tree_at(holds, i), "namespace"),
                           *node = mr_tree_get_string(mr_tree_at(holds, i), "node");
                if (mr_streq(observer_node(hosts->observer, ns, node).fact.host, dead))
                        return mr_arena_strf(arena, "%s is held; run 'millctl release %s -n %s'",
                                             node, node, ns);
        }
        return NULL;
}

/* A daemon that has never reached the machine knows only the names of its nodes. */
static bool has_node_on(const Hosts *hosts, const Tracked *cluster, const char *machine) {
        const MrTree *nodes = observer_machine(hosts->observer, machine).nodes;
        _cleanup_free_ char *prefix = mr_strf("%s/%s-", cluster->ns, cluster->name);

        for (size_t i = 0; i < mr_tree_size(nodes); i++) {
                const char *key = mr_tree_key(nodes, i),
                           *owner = observer_node_by_key(hosts->observer, key).fact.owner;
                if (owner ? mr_streq(owner, cluster->key) : mr_starts_with(key, prefix))
                        return true;
        }
        return false;
}

/* As with 'millctl host replace', only resources of the asking kind have data to lose. */
static const char *find_objector(const Hosts *hosts, const Tracked *asker, const Step *step,
                                 const char *dead, MrArena *arena) {
        TRACKED_EACH (other, cache_resources(hosts->cache))
                if (other->kind == asker->kind && !mr_streq(other->key, asker->key) &&
                    has_node_on(hosts, other, dead) &&
                    (other->error || !mr_tree_element(other->steps, "subject", step->subject)))
                        return mr_arena_strf(arena,
                                             "%s has nodes on %s too, and does not ask for this "
                                             "spare; see its status, or run 'millctl host replace'",
                                             other->key, dead);
        return NULL;
}

static const char *find_file(const Hosts *hosts, const char *spare, MrArena *arena) {
        _cleanup_resource_ StoreResource stored = {};

        if (store_get(hosts->args->store, host_kind.name, HOSTS_NAMESPACE, spare, &stored, NULL) <
                    0 ||
            !mr_starts_with(stored.source, "file:"))
                return NULL;
        return mr_arena_strf(arena, "the Host %s is from %s; set its spec.replaces there", spare,
                             stored.source);
}

void hosts_guard_replacement(const Hosts *hosts, const Tracked *tracked, Plan *plan) {
        MrArena *arena = plan_arena(plan);

        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                if (!step->manifest || step->manifest->carrier != MR_CARRIER_RESOURCE ||
                    !mr_streq(step->manifest->kind, MR_REPLACEMENT_KIND))
                        continue;
                const char *dead = mr_tree_get_string(step->manifest->body, MR_REPLACES_KEY),
                           *why = find_hold(hosts, dead, arena)
                                          ?: find_objector(hosts, tracked, step, dead, arena)
                                          ?: find_file(hosts, step->manifest->name, arena);
                if (why)
                        plan_hold_step(plan, i,
                                       plan_waitf(plan, (Wait){WAIT_DEPENDENCY, "SpareWaits", dead},
                                                  "%s", why));
        }
}

int hosts_replace(Store *store, const MrManifest *wanted, MrError *err) {
        _cleanup_resource_ StoreResource spare = {}, dead = {};

        int r = store_get(store, host_kind.name, HOSTS_NAMESPACE, wanted->name, &spare, err);
        if (r >= 0)
                r = store_get(store, host_kind.name, HOSTS_NAMESPACE,
                              mr_tree_get_string(wanted->body, MR_REPLACES_KEY), &dead, err);
        if (r < 0)
                return r;
        _cleanup_(mr_tree_freep) MrTree *patch = mr_replacement_patch(
                spare.tree, dead.tree, mr_tree_find_string(spare.tree, "status.zone"));
        spare.tree = mr_tree_merge_patch(spare.tree, patch);
        return store_update(store, spare.tree, NULL, err);
}
