#include "option-changes.h"

#include <string.h>

#include "authorization.h"
#include "inherited.h"
#include "minimum.h"
#include "option-check.h"
#include "plugins/common/secret-settings.h"
#include "plugins/kafka/options/options.h"
#include "plugins/kafka/options/retention.h"
#include "sdk/loss.h"
#include "sdk/stored.h"

#define STATUS_KEY "config"       /* in EFFECT_RECORD */
#define OTHERS_KEY "otherOptions" /* likewise */

/* overrides.c states the retention, under all its names, losses.c the minimum, and tiered-change.c
 * the plugins of tiered storage. */
static bool is_stated_here(const KafkaCluster *cluster, const Option *option) {
        return (option->effect.kind == EFFECT_CLIENTS || option->effect.kind == EFFECT_LOSS) &&
               option_find(option->key, cluster->version) == option &&
               !retention_of_broker(option->key) &&
               !mr_starts_with(option->key, "log.retention.") &&
               !mr_streq(option->key, MINIMUM_OPTION) && !mr_ends_with(option->key, ".class.path");
}

static const MrTree *recorded(const KafkaCluster *cluster) {
        return mr_tree_find(mr_resource_status(cluster->resource), EFFECT_RECORD "." STATUS_KEY,
                            false);
}

/* The static options of a broker. NULL for another node, or a new one. */
static const MrTree *started_with(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = node->is_broker ? mr_facts_node(cluster->facts, node->name) : NULL;

        return fact ? fact->settings ?: fact->applied : NULL;
}

static void state(const KafkaCluster *cluster, const KafkaNode *node,
                  const ServerProperties *wanted, const char *key, MrParts *parts) {
        const Option *option = option_find(option_without_listener(key), cluster->version);
        const char *from = mr_tree_get_string(started_with(cluster, node), key),
                   *to = mr_pairs_get(&wanted->restart, key) ?: mr_pairs_get(&wanted->all, key);

        if (!option)
                return;
        if (!from && option_is_dynamic(key, cluster->version)) {
                bool is_stopped =
                        mr_facts_node(cluster->facts, node->name)->state == MR_NODE_STOPPED;
                if (inherited_keeps(cluster, key) || !(kafka_reported_options(cluster, node) ||
                                                       (is_stopped && mr_streq(key, option->key))))
                        return;
                from = mr_tree_get_string(
                        kafka_reported_options(cluster, node) ?: recorded(cluster), key);
        }
        from = setting_recorded(cluster->arena, key, from);
        to = setting_recorded(cluster->arena, key, to);
        /* A new field of the spec may bring options that millrace has chosen. */
        if (mr_streq(from, to) || (!from && !mr_pairs_get(&cluster->spec->kafka->config, key)))
                return;
        from = from ? option_canonical(cluster->arena, key, from) : NULL;
        to = to ? option_canonical(cluster->arena, key, to) : NULL;
        if (!mr_ends_with(key, ".key"))
                effect_state(parts, &option->effect, key, from, to);
        else if (from) /* the values are secret */
                mr_parts_caution(parts,
                                 effect_text(cluster->arena, &option->effect, key, NULL, NULL));
}

/* --- options without a row. A node's settings do not tell them from millrace's own entries, so
 * the status has their names. */

static bool lacks_row(const KafkaCluster *cluster, const char *key) {
        return !option_find(option_without_listener(key), NULL) &&
               !option_is_forbidden(cluster->spec->kafka, key) && !authorization_has_option(key) &&
               !mr_starts_with(key, "rsm.config.") && !mr_starts_with(key, "rlmm.config.") &&
               !strstr(key, "@{");
}

static bool is_on_a_broker(const KafkaCluster *cluster, const char *key) {
        KafkaNode node;

        for (size_t i = 0; kafka_member_at(cluster, i, &node); i++)
                if (mr_tree_get(started_with(cluster, &node), key))
                        return true;
        return false;
}

/* The keys of the result: those of the spec, and those that it had and a broker still has. */
static MrPairs other_options(const KafkaCluster *cluster) {
        const MrPairs *config = &cluster->spec->kafka->config;
        const MrTree *last = mr_tree_find(mr_resource_status(cluster->resource),
                                          EFFECT_RECORD "." OTHERS_KEY, false);
        MrPairs keys = {};

        for (size_t i = 0; i < config->n; i++)
                if (lacks_row(cluster, config->items[i].key))
                        mr_pairs_set(cluster->arena, &keys, config->items[i].key, "");
        for (size_t i = 0; i < mr_tree_size(last); i++) {
                const char *key = mr_tree_string(mr_tree_at(last, i));
                if (key && lacks_row(cluster, key) && is_on_a_broker(cluster, key))
                        mr_pairs_set(cluster->arena, &keys, key, "");
        }
        return keys;
}

/* Any value may be a password. One with a reference cannot be compared. */
static void state_others(const KafkaCluster *cluster, const MrTree *old, const MrPairs *wanted) {
        const MrPairs keys = other_options(cluster);

        for (size_t i = 0; i < keys.n; i++) {
                const char *key = keys.items[i].key, *from = mr_tree_get_string(old, key),
                           *to = mr_pairs_get(wanted, key);
                if (mr_streq(setting_recorded(cluster->arena, key, from),
                             setting_recorded(cluster->arena, key, to)) ||
                    (from && to && strstr(to, "@{")))
                        continue;
                mr_parts_caution(cluster->parts,
                                 mr_arena_strf(cluster->arena,
                                               "%s %s, and the effect of this option is not known",
                                               key,
                                               !from ? "is added"
                                               : to  ? "changes"
                                                     : "is removed"));
        }
}

/* --- all options */

void option_changes_state(const KafkaCluster *cluster, const KafkaNode *next,
                          const ServerProperties *wanted, MrParts *parts) {
        const MrPairs *config = &cluster->spec->kafka->config;
        const KafkaNode present = kafka_predecessor(cluster, next), *node = &present;
        const Option *option;

        if (cluster->resource->is_deleted || mr_tree_size(started_with(cluster, node)) == 0)
                return;
        for (size_t i = 0; (option = option_at(i)); i++)
                if (is_stated_here(cluster, option))
                        state(cluster, node, wanted, option->key, parts);
        for (size_t i = 0; i < config->n; i++)
                if (!mr_streq(option_without_listener(config->items[i].key), config->items[i].key))
                        state(cluster, node, wanted, config->items[i].key, parts);
        if (cluster->is_adopting)
                return;
        authorization_state_changes(cluster, started_with(cluster, node), &wanted->restart);
        state_others(cluster, started_with(cluster, node), &wanted->restart);
}

void option_changes_record(const KafkaCluster *cluster, MrTree *status) {
        const MrTree *seen = NULL;
        const Option *option;
        const MrPairs others = other_options(cluster);
        bool is_new = true;

        for (size_t i = 0; i < others.n; i++)
                mr_tree_append(
                        mr_tree_need_list(mr_tree_need_map(status, EFFECT_RECORD), OTHERS_KEY),
                        mr_tree_new_string(others.items[i].key));
        for (size_t i = 0; i < cluster->n_nodes && !seen; i++) {
                seen = kafka_reported_options(cluster, &cluster->nodes[i]);
                is_new = is_new && !seen && !started_with(cluster, &cluster->nodes[i]);
        }
        for (size_t i = 0; (option = option_at(i)); i++) {
                if (!option->dynamic || !is_stated_here(cluster, option))
                        continue;
                const char *value =
                        is_new ? mr_pairs_get(&cluster->spec->kafka->config, option->key)
                               : mr_tree_get_string(seen ?: recorded(cluster), option->key);
                if (!mr_is_empty(value) && !mr_streq(value, option->effect.usual))
                        mr_tree_set_string(mr_tree_need_map(mr_tree_need_map(status, EFFECT_RECORD),
                                                            STATUS_KEY),
                                           option->key, mr_parts_literal(cluster->parts, value));
        }
}
