/* Scrape targets, with the ports and labels of packaging/kubernetes/monitoring/nodes.yaml. */

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#include "private.h"

#define METRICS_PORT "tcp-prometheus"
/* The bridge has this port even without metrics. */
#define MANAGEMENT_PORT "rest-api-mgmt"

static void add_pod_labels(MrTree *labels, const MrPairs *pairs) {
        for (size_t i = 0; i < pairs->n; i++) {
                _cleanup_free_ char *name = mr_strdup(pairs->items[i].key);
                for (char *c = name; *c; c++)
                        if (!isalnum((unsigned char) *c))
                                *c = '_';
                if (mr_starts_with(name, "strimzi_io_"))
                        mr_tree_set_string(labels, name, pairs->items[i].value);
        }
}

static MrTree *target_of(const MrWorkload *workload, const MrNodeWanted *node,
                         const MrAddress *address) {
        bool is_ipv6 = strchr(address->host, ':') && address->host[0] != '[';
        _cleanup_free_ char *text = mr_strf("%s%s%s:%" PRId64, is_ipv6 ? "[" : "", address->host,
                                            is_ipv6 ? "]" : "", address->port);
        MrTree *target = mr_tree_new_map(), *labels = mr_tree_need_map(target, "labels");

        add_pod_labels(labels, &workload->pod_tags.labels);
        mr_tree_set_string(labels, "namespace", node->ns);
        mr_tree_set_string(labels, "kubernetes_pod_name", node->node);
        mr_tree_set_string(labels, "pod", node->node);
        mr_tree_set_string(labels, "node", node->node);
        mr_tree_set_string(labels, "node_name", node->machine);
        mr_tree_set_string(labels, "container",
                           mr_streq(address->endpoint, MANAGEMENT_PORT) ? workload->group
                                                                        : workload->role);
        mr_tree_append(mr_tree_need_list(target, "targets"), mr_tree_new_string(text));
        return target;
}

MrTree *meter_targets_of(const MrResource *resource, const Desire *desire) {
        const MrTree *spec = mr_tree_get(resource->tree, "spec");
        bool has_metrics = mr_tree_get(spec, "metricsConfig") ||
                           mr_tree_get_bool(spec, "enableMetrics", false);
        MrTree *targets = mr_tree_new_list();

        PART_EACH (part, desire->parts, MR_PART_WORKLOAD) {
                const char *name = part->workload.node;
                const MrNodeWanted *node = mr_manifests_find_node(desire->wanted, name);
                const MrAddress *address =
                        mr_manifests_find_address(desire->wanted, name, METRICS_PORT);
                if (!address && has_metrics)
                        address = mr_manifests_find_address(desire->wanted, name, MANAGEMENT_PORT);
                if (node && address && address->host)
                        mr_tree_append(targets, target_of(&part->workload, node, address));
        }
        return targets;
}

MrTree *meter_targets(const Meter *meter) {
        MrTree *all = mr_tree_new_list();

        TRACKED_EACH (tracked, cache_resources(meter->cache)) {
                const MrTree *targets = mr_tree_get(tracked->metrics->pass, "targets");
                for (size_t i = 0; i < mr_tree_size(targets); i++)
                        mr_tree_append(all, mr_tree_copy(mr_tree_at(targets, i)));
        }
        return all;
}
