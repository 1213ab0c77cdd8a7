/* millrace resets dynamic options and default quotas that differ from the spec. Those that it finds
 * at an adoption stay, until the spec says something new about them. So the status records what the
 * spec said then. */

#include "inherited.h"
#include "plugins/kafka/options/options.h"
#include "plugins/kafka/options/retention.h"
#include "properties.h"
#include "quotas.h"
#include "sdk/stored.h"

static bool is_in(const MrPairs *config, const char *key) {
        const Retention *retention = retention_of_broker(key);

        return retention ? retention_is_in(retention, config) : mr_pairs_get(config, key) != NULL;
}

bool inherited_sets(const KafkaCluster *cluster, const char *key) {
        if (!cluster->spec->inherited)
                return false;
        bool is_in_spec = is_in(&cluster->spec->kafka->config, key);

        for (const KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes;
             node++)
                if (node->is_broker &&
                    (is_in_spec ? node->entry && is_in(&node->entry->options.config, key)
                                : is_in(&node->inherited, key)))
                        return true;
        return false;
}

static const char *said_of(const KafkaCluster *cluster, const char *key) {
        MrPairs wanted = options_wanted(cluster);
        const MrPairs *config = &cluster->spec->kafka->config;
        const Retention *retention = retention_of_broker(key);
        const char *value = retention && is_in(config, key)
                                    ? retention_in(cluster->arena, retention, config)
                                    : mr_pairs_get(&wanted, key);

        return value ?: quotas_wanted(cluster, key) ?: "";
}

static const MrTree *recorded(const KafkaCluster *cluster) {
        return mr_tree_get(mr_resource_status(cluster->resource), KEPT_STATUS_KEY);
}

static bool is_unchanged(const KafkaCluster *cluster, const char *key) {
        const char *said = mr_tree_get_string(recorded(cluster), key);

        return said && mr_streq(said, said_of(cluster, key));
}

bool inherited_keeps(const KafkaCluster *cluster, const char *key) {
        return cluster->spec->inherited &&
               (inherited_sets(cluster, key) || is_unchanged(cluster, key));
}

static void record(const KafkaCluster *cluster, const char *key, MrTree *status) {
        const char *said = mr_tree_get_string(recorded(cluster), key) ?: said_of(cluster, key);

        mr_tree_set_string(mr_tree_need_map(status, KEPT_STATUS_KEY), key, said);
}

static void record_found(const KafkaCluster *cluster, MrTree *status) {
        const MrTree *quotas = view_tree(cluster->raw_view->quotas, "");

        MR_EACH (scope, cluster->raw_view->overrides)
                for (size_t i = 0; i < mr_tree_size(scope->tree); i++)
                        if (option_is_dynamic(mr_tree_key(scope->tree, i), cluster->version))
                                record(cluster, mr_tree_key(scope->tree, i), status);
        for (size_t i = 0; i < mr_tree_size(quotas); i++)
                if (mr_tree_string(mr_tree_at(quotas, i)))
                        record(cluster, mr_tree_key(quotas, i), status);
}

void inherited_keep_overrides(const KafkaCluster *cluster, MrDesired *out) {
        if (!cluster->spec->inherited)
                return;
        if (cluster->is_adopting)
                record_found(cluster, out->status);
        for (size_t i = 0; i < mr_tree_size(recorded(cluster)); i++)
                if (cluster->is_adopting ||
                    is_unchanged(cluster, mr_tree_key(recorded(cluster), i)))
                        record(cluster, mr_tree_key(recorded(cluster), i), out->status);
        for (size_t i = 0; i < mr_parts_size(out->parts); i++) {
                MrPart *part = mr_parts_edit(out->parts, i);
                if (part->kind == MR_PART_ENTITY && !part->entity.reloads &&
                    mr_matches(part->entity.name, "(broker|quota/)/.*") &&
                    inherited_keeps(cluster, mr_tree_get_string(part->entity.wanted, "key")))
                        part->entity.is_unknown = true;
        }
}
