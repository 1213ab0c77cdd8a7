#include "defaults.h"

#include "internal/tenants.h"
#include "overrides.h"
#include "plugins/common/effect.h"
#include "plugins/kafka/options/options.h"
#include "sdk/stored.h"

#define RECORDED_MAX 8

/* NULL: the broker does not run, or has not told its options. */
static const char *value_of(const KafkaCluster *cluster, const KafkaNode *node,
                            const Retention *option) {
        const MrTree *seen =
                view_tree(cluster->raw_view->configs, kafka_id_text(cluster, node->id));
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        if (!seen || (fact && fact->state != MR_NODE_RUNNING))
                return NULL;
        if (retention_of_broker(option->key))
                return overrides_value_now(cluster, node, option);
        /* The view lacks an option that is not dynamic in this release. */
        const char *value =
                mr_tree_get_string(seen, option->key)
                        ?: option_is_dynamic(option->key, cluster->version)
                           ? retention_in(cluster->arena, option, &cluster->spec->kafka->config)
                           : mr_tree_get_string(fact ? fact->settings : NULL, option->key);
        return value ? option_canonical(cluster->arena, option->key, value) : option->usual;
}

static void note(MrArena *arena, MrStrings *values, const char *value) {
        if (value && values->n < RECORDED_MAX && !mr_strings_has(values, value))
                mr_strings_add(arena, values, mr_arena_strdup(arena, value));
}

static void note_all(MrArena *arena, MrStrings *values, const MrTree *list) {
        for (size_t i = 0; i < mr_tree_size(list); i++)
                note(arena, values, mr_tree_string(mr_tree_at(list, i)));
}

/* A view lacks all options for a moment after each write, and a broker that is down keeps its
 * overrides. So the last record stays until all brokers are seen. Up to 0.7 that record left out
 * the spec's value, and only that of a retention is in the record of overrides.c. */
MrStrings defaults_running(const KafkaCluster *cluster, const Retention *option) {
        const MrTree *status = mr_resource_status(cluster->resource);
        MrArena *arena = cluster->arena;
        MrStrings values = {};
        bool lacks_broker = false;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                const char *value = node->is_broker ? value_of(cluster, node, option) : NULL;
                note(arena, &values, value);
                lacks_broker |=
                        node->is_broker && !value && mr_facts_node(cluster->facts, node->name);
        }
        if (lacks_broker || values.n == 0)
                note_all(arena, &values,
                         mr_tree_get(mr_tree_find(status, MR_DEFAULTS_PATH, false),
                                     option->topic_key));
        if (values.n == 0)
                note_all(arena, &values,
                         mr_tree_get(mr_tree_get(status, OVERRIDES_STATUS_KEY), option->key));
        if (values.n == 0)
                note(arena, &values,
                     mr_tree_get(status, EFFECT_RECORD) && retention_of_broker(option->key)
                             ? option->usual
                             : retention_in(arena, option, &cluster->spec->kafka->config));
        return values;
}

void defaults_record(const KafkaCluster *cluster, MrTree *status) {
        Retention option;

        for (size_t i = 0; default_at(i, cluster->version, &option); i++) {
                const MrStrings values = defaults_running(cluster, &option);
                if (values.n == 1 && mr_streq(values.items[0], option.usual) &&
                    !retention_is_in(&option, &cluster->spec->kafka->config))
                        continue;
                MrTree *list = mr_tree_need_list(
                        mr_tree_need_map(mr_tree_need_map(status, EFFECT_RECORD), MR_DEFAULTS),
                        option.topic_key);
                for (size_t k = 0; k < values.n; k++)
                        mr_tree_append(list, mr_tree_new_string(values.items[k]));
        }
}
