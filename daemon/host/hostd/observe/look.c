#include "look.h"

#include "changes.h"
#include "facts.h"
#include "faults.h"
#include "growth.h"
#include "host/common/aside.h"
#include "host/common/distribution.h"
#include "host/common/issuers.h"
#include "host/common/render.h"
#include "silence.h"
#include "storage.h"

static bool is_fetching(const HostDistribution *distribution, void *userdata) {
        const HostLook *look = userdata;
        _cleanup_free_ char *unit = host_distribution_unit(distribution);

        return mr_tree_has_string(look->fetching, unit);
}

void host_look_at_storage(const HostLook *look, MrTree *out) {
        MrTree *claims = mr_tree_need_map(out, "claims"),
               *problems = host_problems_of_nodes(look->config);
        HostLook copy = *look;

        if (look->last)
                mr_tree_set(out, "usage", mr_tree_copy(mr_tree_get(look->last, "usage")));
        host_watch_storage(look->watch, look->config);
        host_storage_observe(look->root, look->config, mr_tree_need_map(out, "usage"), claims,
                             problems);
        MrTree *host =
                mr_tree_set(out, "host", host_facts(look->root, look->config, is_fetching, &copy));
        host_aside_observe(look->root, look->config, host, claims);
        mr_tree_set(host, "problems", problems);
        host_javas_observe(look->root, mr_tree_get(look->last, "javas"),
                           mr_tree_need_map(out, "javas"));
        host_silence_remember(look->root, claims);
        host_silence_recall(look->root, look->config, look->last, out);
        _cleanup_(mr_tree_freep) MrTree *paths = host_storage_paths(look->config, claims);
        host_growth_measure(look->root, paths, mr_tree_need_map(out, "samples"));
}

void host_look_at_node(const HostLook *look, const char *name, const HostNode *node,
                       const HostUnitState *state, MrTree *out) {
        _cleanup_free_ char *unit = state->pid > 0 ? host_unit_name(node->class_name, name) : NULL;
        /* Its software may be on the avoided disk too, so nothing of the node is looked at. */
        MrTree *faults =
                host_silence_check(look->root, look->config, node->properties, unit, out)
                        ? mr_tree_copy(mr_tree_get(mr_tree_get(look->last, "faults"), name))
                        : host_faults_observe(
                                  (HostUnit){look->root, look->config, name, node->properties},
                                  node->class_name, state, look->n_nodes);

        if (faults)
                mr_tree_set(mr_tree_need_map(out, "faults"), name, faults);
}
