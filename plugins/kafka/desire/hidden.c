/* Warns when a pool's own field hides values that the Kafka sets for all nodes. */

#include "plugins/kafka/cluster/cluster.h"

#include "desire.h"
#include "plugins/common/nodes/pools.h"
#include "sdk/verdict.h"

/* A pool replaces these fields as a whole; they are not merged with the cluster's. */
static const char *const whole[] = {
        "jvmOptions",
        "resources",
        "template.initContainer",
        "template.kafkaContainer",
        "template.persistentVolumeClaim",
        "template.pod",
        "template.podSet",
};

/* Lists the paths that `general` has and `own` lacks. A path in both is a deliberate override. */
static void add_hidden(const MrTree *own, const MrTree *general, const char *above, MrBuf *out) {
        for (size_t i = 0; mr_tree_type(general) == MR_TREE_MAP && i < mr_tree_size(general); i++) {
                const char *key = mr_tree_key(general, i);
                _cleanup_free_ char *path = mr_strf("%s%s%s", above, *above ? "." : "", key);
                if (mr_tree_get(own, key))
                        add_hidden(mr_tree_get(own, key), mr_tree_at(general, i), path, out);
                else
                        mr_buf_printf(out, "%s%s", out->size > 0 ? ", " : "", path);
        }
}

/* Pools that hide the same values share a warning. */
static void note_field(KafkaCluster *cluster, const char *field, const MrResource *const *pools,
                       size_t n) {
        const MrTree *server = mr_tree_find(cluster->resource->tree, "spec.kafka", false);
        _cleanup_(mr_tree_freep) MrTree *groups = mr_tree_new_map();

        for (size_t i = 0; i < n; i++) {
                const MrTree *own = mr_tree_find(mr_tree_get(pools[i]->tree, "spec"), field, false);
                _cleanup_buf_ MrBuf hidden = {};
                if (own)
                        add_hidden(own, mr_tree_find(server, field, false), "", &hidden);
                if (hidden.size > 0)
                        mr_tree_set(mr_tree_need_map(groups, hidden.data), pools[i]->name, NULL);
        }
        for (size_t i = 0; i < mr_tree_size(groups); i++) {
                const MrTree *names = mr_tree_at(groups, i);
                const bool is_one = mr_tree_size(names) == 1;
                kafka_note(cluster, "HiddenByPool",
                           "spec.%s of the %s %s replaces spec.kafka.%s, whose %s has no effect on "
                           "%s nodes; repeat it in %s pool",
                           field, is_one ? "pool" : "pools", mr_names_text(cluster->arena, names),
                           field, mr_tree_key(groups, i), is_one ? "its" : "their",
                           is_one ? "the" : "each");
        }
}

void kafka_note_hidden(KafkaCluster *cluster) {
        const MrResource *const *pools;
        size_t n = mr_facts_members(cluster->facts, POOL_KIND, cluster->resource->name, &pools);

        if (n > 0 &&
            (cluster->spec->kafka->replicas != MR_INT_UNSET || cluster->spec->kafka->storage))
                kafka_note(cluster, "HiddenByPool",
                           "spec.kafka.replicas and spec.kafka.storage have no effect, because "
                           "node pools define the nodes");
        for (size_t i = 0; i < MR_ELEMENTS(whole); i++)
                note_field(cluster, whole[i], pools, n);
}
