/* Checks object names, which are built from the names of the cluster, its pools and its listeners.
 * Container platforms allow shorter names and fewer characters than hosts. */

#include "plugins/kafka/cluster/cluster.h"

#include <string.h>

#include "desire.h"
#include "internal/names.h"

static int check_name(const char *what, const char *name, MrError *err) {
        size_t n = strlen(name);

        if (n > MR_LABEL_MAX)
                return mr_fail(err, MR_INVALID, "metadata.name",
                               "%s would be called %s, which has %zu characters, and the limit is "
                               "%u; use shorter names for the cluster, its pools and listeners",
                               what, name, n, MR_LABEL_MAX);
        if (strchr(name, '.'))
                return mr_fail(err, MR_INVALID, "metadata.name",
                               "%s would be called %s, and that name may not contain dots; use "
                               "another name for the cluster",
                               what, name);
        return 0;
}

/* An existing cluster is exempt from the name checks. */
static bool is_there(const KafkaCluster *cluster) {
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                if (fact && fact->state != MR_NODE_ABSENT)
                        return true;
        }
        return false;
}

int kafka_names_check(const KafkaCluster *cluster, const MrParts *parts, MrError *err) {
        int r = 0;

        if (!java_is_in_container(cluster->facts) || cluster->resource->is_deleted ||
            is_there(cluster))
                return 0;
        for (size_t i = 0; r >= 0 && i < cluster->n_nodes; i++)
                r = check_name("a node", cluster->nodes[i].name, err);
        if (r >= 0 && !cluster->is_kraft)
                r = check_name("a service",
                               mr_arena_strf(cluster->arena, "%s-zookeeper-client",
                                             cluster->resource->name),
                               err);
        for (size_t i = 0; r >= 0 && i < mr_parts_size(parts); i++)
                if (mr_parts_at(parts, i)->kind == MR_PART_SERVICE)
                        r = check_name("a service", mr_parts_at(parts, i)->service.name, err);
        return r;
}
