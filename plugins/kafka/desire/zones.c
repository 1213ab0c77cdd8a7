/* The pods of a new cluster prefer different zones. An older one gets this advice. */

#include "desire.h"

#include "environment.h"
#include "plugins/common/safe-defaults.h"
#include "plugins/kafka/cluster/templates.h"

static bool chooses_its_zones(const KafkaCluster *cluster) {
        if (mr_tree_find(cluster->resource->tree, "spec.kafka.rack", false))
                return true;
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrTree *pod = kafka_template(cluster, &cluster->nodes[i], "pod");
                if (mr_tree_find(pod, "affinity.podAntiAffinity", false) ||
                    mr_tree_get(pod, "topologySpreadConstraints"))
                        return true;
        }
        return false;
}

void kafka_advise_zones(const KafkaCluster *cluster, MrParts *parts) {
        if (!mr_environment(cluster->facts)->has_services || cluster->n_nodes < 3 ||
            safe_defaults_apply(cluster->resource, cluster->facts, MR_DEFAULTS_0_10) ||
            chooses_its_zones(cluster))
                return;
        safe_defaults_advise(
                parts, "its nodes do not avoid sharing a zone",
                mr_arena_strf(cluster->arena,
                              "spec.kafka.template.pod.affinity.podAntiAffinity."
                              "preferredDuringSchedulingIgnoredDuringExecution: [{weight: 50, "
                              "podAffinityTerm: {topologyKey: " MR_ZONE_LABEL
                              ", labelSelector: {matchLabels: {strimzi.io/name: %s}}}}]",
                              kafka_group(cluster)));
}
