#include "templates.h"

#include <string.h>

#include "internal/kafka-rules.h"
#include "plugins/common/nodes/pools.h"
#include "sdk/adoption.h"

const TieredNeed tiered_needs[] = {
        {"kafkaContainer", "env", "name"},   {"kafkaContainer", "volumeMounts", "mountPath"},
        {"pod", "volumes", "name"},          {"pod", "templatedVolumes", "name"},
        {"pod", "imagePullSecrets", "name"}, {"pod", "automountServiceAccountToken"},
        {"serviceAccount", "metadata"},      {},
};

bool tiered_is_on(const MrNodeFact *node) {
        const char *value =
                node ? mr_tree_get_string(mr_node_told(node), TIERED_STORAGE_OPTION) : NULL;

        return value && strcasecmp(value, "true") == 0;
}

/* A new node has no settings of its own. */
const MrTree *tiered_kept_settings(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = node ? mr_facts_node(cluster->facts, node->name) : NULL;

        return tiered_is_on(fact) && !mr_node_is_foreign(cluster->facts, fact->node)
                       ? mr_node_told(fact)
                       : cluster->kept_tiers;
}

MrTree *tiered_note_of(const MrTree *told) {
        return mr_json_parse(mr_tree_get_string(told, TIERED_NOTE));
}

/* The old elements keep their order, or the node would restart. Other options may need the new. */
static MrTree *joined(const MrTree *old, const MrTree *asked, const char *id) {
        MrTree *list = mr_tree_new_list();

        MR_TREE_EACH (one, old) {
                const MrTree *new = mr_tree_element(asked, id, mr_tree_get_string(one, id));
                mr_tree_append(list, mr_tree_copy(new &&mr_tree_size(one) == 1 ? new : one));
        }
        for (size_t i = 0; i < mr_tree_size(asked); i++)
                if (!mr_tree_element(old, id, mr_tree_get_string(mr_tree_at(asked, i), id)))
                        mr_tree_append(list, mr_tree_copy(mr_tree_at(asked, i)));
        return list;
}

static const MrTree *tiered_keep_template(const KafkaCluster *cluster, const KafkaNode *node,
                                          const char *name, const MrTree *asked) {
        _cleanup_(mr_tree_freep) MrTree *note =
                cluster->kept_tiers ? tiered_note_of(tiered_kept_settings(cluster, node)) : NULL;
        MrTree *kept = NULL;

        for (size_t i = 0; note && tiered_needs[i].field; i++) {
                const MrTree *old = mr_tree_get(note, tiered_needs[i].field);
                if (!old || !mr_streq(tiered_needs[i].template, name))
                        continue;
                if (!kept)
                        kept = mr_parts_own(cluster->parts, mr_tree_size(asked) > 0
                                                                    ? mr_tree_copy(asked)
                                                                    : mr_tree_new_map());
                mr_tree_set(kept, tiered_needs[i].field,
                            tiered_needs[i].id
                                    ? joined(old, mr_tree_get(asked, tiered_needs[i].field),
                                             tiered_needs[i].id)
                                    : mr_tree_copy(old));
        }
        return kept ?: asked;
}

const MrResource *kafka_node_pool(const KafkaCluster *cluster, const KafkaNode *node) {
        return node->pool ? mr_facts_resource(cluster->facts, POOL_KIND, node->pool) : NULL;
}

const MrTree *kafka_template(const KafkaCluster *cluster, const KafkaNode *node, const char *name) {
        const MrResource *pool = node ? kafka_node_pool(cluster, node) : NULL;
        const MrTree *own =
                pool ? mr_tree_get(mr_tree_find(pool->tree, "spec.template", false), name) : NULL;
        const MrTree *shared = mr_tree_find(cluster->resource->tree, "spec.kafka.template", false);

        return tiered_keep_template(cluster, node, name, own ?: mr_tree_get(shared, name));
}

MrTags kafka_node_tags(const KafkaCluster *cluster, const KafkaNode *node) {
        MrTags tags = cluster_tags(cluster->arena, cluster->resource,
                                   kafka_node_pool(cluster, node), "kafka");

        tags_label(cluster->arena, &tags, POOL_LABEL, node->pool ? node->pool : "kafka");
        return tags;
}

MrPairs kafka_node_selector(const KafkaCluster *cluster, const KafkaNode *node) {
        MrPairs selector = cluster_selector(cluster->arena, cluster->resource, "kafka");

        mr_pairs_set(cluster->arena, &selector, POD_NAME_LABEL, node->name);
        mr_pairs_set(cluster->arena, &selector, POOL_LABEL, node->pool ? node->pool : "kafka");
        return selector;
}
