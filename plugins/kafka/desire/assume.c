/* The cluster's part of internal/assumed.h.
 *
 * The view has the members and the options of the spec. It has no partitions, because files do not
 * tell where those are. So each rule that needs them takes its careful branch. */

#include "desire.h"

#include <inttypes.h>
#include <string.h>

#include "internal/assumed.h"
#include "plugins/kafka/config/minimum.h"
#include "plugins/kafka/config/replication.h"
#include "plugins/kafka/options/table.h"
#include "sdk/loss.h"

/* In the view */
#define SPEC_CONFIG "spec_config"
#define SPEC_CHOSEN "spec_chosen"

static MrTree *section(MrTree *view, const char *name, const char *id) {
        return mr_tree_need_map(mr_tree_need_map(view, name), id);
}

static void show_node(const KafkaCluster *cluster, const KafkaNode *node, MrTree *view) {
        const char *id = kafka_id_text(cluster, node->id);
        const MrPairs *config = &cluster->spec->kafka->config;

        if (node->is_controller && cluster->is_dynamic)
                mr_tree_set_string(section(view, "voters", ""),
                                   mr_arena_strf(cluster->arena, "%s/%s", id,
                                                 kafka_directory_id(cluster, node) ?: ""),
                                   "votes");
        if (node->is_controller)
                mr_tree_set_int(section(mr_tree_need_map(view, "quorum"), "voters", id), "lag", 0);
        if (!node->is_broker)
                return;
        section(view, "brokers", id);
        mr_tree_set_string(section(view, "configs", id), MINIMUM_OPTION,
                           mr_pairs_get(config, MINIMUM_OPTION) ?: "1");
}

static void show_setting(const MrTree *body, MrTree *view) {
        static const MrPair sections[] = {{"broker", "overrides"},
                                          {"logger", "loggers"},
                                          {"quota", "quotas"},
                                          {"feature", "features"}};
        const char *scope = mr_tree_get_string(body, "scope"),
                   *key = mr_tree_get_string(body, "key"),
                   *value = mr_tree_get_string(body, "value"), *id;
        const MrTree *configs = mr_tree_get(view, "configs");

        for (size_t i = 0; i < MR_ELEMENTS(sections); i++)
                if ((id = mr_below(scope, sections[i].key)))
                        mr_tree_set_string(section(view, sections[i].value, id), key, value);
        id = mr_below(scope, "broker");
        for (size_t i = 0; id && i < mr_tree_size(configs); i++)
                if (!*id || mr_streq(id, mr_tree_key(configs, i)))
                        mr_tree_set_string(mr_tree_at(configs, i), key, value);
}

/* In an upgrade, the brokers learn a newly chosen option only with the new release. */
static bool comes_with_release(const KafkaCluster *cluster, const char *key) {
        HOLDER_EACH (holder, cluster->holders)
                if (holder->fact && holder->fact->version)
                        return mr_pairs_get(&cluster->chosen, key) &&
                               !mr_streq(holder->fact->version, cluster->version->name);
        return false;
}

static MrTree *make_view(const KafkaCluster *cluster) {
        const MrTree *last = mr_facts_view(cluster->facts, KAFKA_PROBE);
        const KafkaMetadata *metadata = kafka_metadata(cluster->metadata_version);
        MrTree *view = last ? mr_tree_copy(last) : mr_tree_new_map();

        mr_tree_set_string(view, "cluster_id", cluster->id);
        mr_tree_set(view, SPEC_CONFIG, mr_pairs_tree(&cluster->spec->kafka->config));
        mr_tree_set(view, SPEC_CHOSEN, mr_pairs_tree(&cluster->chosen));
        for (size_t i = 0; i < cluster->n_nodes; i++)
                show_node(cluster, &cluster->nodes[i], view);
        if (cluster->is_kraft && metadata)
                mr_tree_set_string(section(view, "features", ""), "metadata.version",
                                   ID_KEY(metadata->level));
        for (size_t i = 0; i < mr_parts_size(cluster->parts); i++) {
                MrPart *part = mr_parts_edit(cluster->parts, i);
                if (part->kind != MR_PART_ENTITY || part->entity.reloads ||
                    !mr_tree_get(part->entity.wanted, "value"))
                        continue;
                show_setting(part->entity.wanted, view);
                /* A running broker also lists the options that are not set. */
                const char *id = strchr(mr_tree_get_string(part->entity.wanted, "scope"), '/') + 1;
                if ((*id ? mr_tree_get(mr_tree_get(last, "brokers"), id) : last) &&
                    !comes_with_release(cluster, mr_tree_get_string(part->entity.wanted, "key")))
                        part->entity.is_unknown = false;
        }
        return view;
}

/* --- comparisons with the old files. The view still has their values, and gets the new ones. */

/* The share rises both when ephemeral volumes come and when persistent ones beside them go. */
static void compare_storage(const KafkaCluster *cluster, bool of_brokers, MrTree *view) {
        const char *role = of_brokers ? "brokers" : "controllers";
        MrTree *old = section(view, "spec_volumes", role);
        int64_t all = 0, ephemeral = 0;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                bool has_role = of_brokers ? node->is_broker && !node->sheds_broker_role
                                           : node->is_controller && !node->leaves;
                if (!has_role || node->kept_because)
                        continue;
                for (size_t k = 0; k < storage_volumes(node->storage); k++) {
                        const Storage *volume = storage_volume_at(node->storage, k);
                        if (of_brokers ? volume->is_dropped : k != node->metadata)
                                continue;
                        all++;
                        ephemeral += volume->type == STORAGE_EPHEMERAL;
                }
        }
        if (all == 0 && mr_tree_get_int(old, "all", 0) > 0 && !cluster->lacks)
                mr_remark(cluster->facts, MR_UNKNOWN,
                          "the new files leave the cluster without %s; check the replicas and "
                          "roles of its pools",
                          role);
        if (ephemeral * mr_tree_get_int(old, "all", 0) > mr_tree_get_int(old, "ephemeral", 0) * all)
                mr_parts_loss(cluster->parts, MR_LOSS_TOLERANCE,
                              "the %s keep more of their data on ephemeral storage (%" PRId64
                              " of %" PRId64 " volumes)",
                              role, ephemeral, all);
        mr_tree_set_int(old, "all", all);
        mr_tree_set_int(old, "ephemeral", ephemeral);
}

/* --- what the files do not tell */

static void remark_on_providers(const KafkaCluster *cluster) {
        const MrTree *old = mr_tree_get(mr_facts_view(cluster->facts, KAFKA_PROBE), SPEC_CONFIG);
        const Option *option;

        for (size_t i = 0; old && (option = option_at(i)); i++) {
                const char *from = mr_tree_get_string(old, option->key) ?: "",
                           *to = mr_pairs_get(&cluster->spec->kafka->config, option->key) ?: "";
                if (option->effect.kind > EFFECT_NONE && !mr_streq(from, to) &&
                    (strstr(from, "${") || strstr(to, "${")))
                        mr_remark(cluster->facts, MR_UNKNOWN,
                                  "%s changes, and a config provider has its value", option->key);
        }
}

/* The plan takes the cluster for a new one. */
static void remark_on_defaults(const KafkaCluster *cluster) {
        const MrTree *old = mr_facts_view(cluster->facts, KAFKA_PROBE);

        MR_EACH (pair, cluster->chosen)
                if (mr_tree_get(mr_tree_get(old, SPEC_CONFIG), pair->key) &&
                    !mr_tree_get(mr_tree_get(old, SPEC_CHOSEN), pair->key))
                        mr_remark(cluster->facts, MR_UNKNOWN,
                                  "%s leaves the spec; it becomes %s only if the Kafka has "
                                  "status.safeDefaults, and else Kafka's default",
                                  pair->key, pair->value);
}

static void remark_on_node(const KafkaCluster *cluster, const KafkaNode *node, bool factors_fall) {
        if (!node->kept_because && factors_fall)
                mr_remark(cluster->facts, MR_LATER, "%s restarts with lower replication factors",
                          node->name);
        if (node->is_broker && (node->kept_because || node->sheds_broker_role))
                mr_remark(cluster->facts, MR_DEPENDS,
                          "the broker %s goes only if the others can take its partitions",
                          node->name);
        if (node->sheds_broker_role)
                mr_remark(cluster->facts, MR_LATER, "%s restarts without the role broker",
                          node->name);
        for (size_t i = 0; i < storage_volumes(node->storage); i++)
                if (storage_volume_at(node->storage, i)->is_dropped)
                        mr_remark(cluster->facts, MR_LATER,
                                  "%s restarts without volume %" PRId64 ", once that is empty",
                                  node->name, storage_volume_at(node->storage, i)->id);
}

void kafka_assume(const KafkaCluster *cluster) {
        MrAssumed *assumed = mr_assumed(cluster->facts);

        if (!assumed)
                return;
        MrTree *view = mr_tree_set(assumed->views, KAFKA_PROBE, make_view(cluster));
        compare_storage(cluster, true, view);
        compare_storage(cluster, false, view);
        remark_on_providers(cluster);
        remark_on_defaults(cluster);
        const bool factors_fall = replication_will_fall(cluster);
        for (size_t i = 0; i < cluster->n_nodes; i++)
                remark_on_node(cluster, &cluster->nodes[i], factors_fall);
        for (size_t i = 0; i < cluster->n_leftovers; i++)
                if (cluster->leftovers[i].was_broker &&
                    kafka_kept_by(cluster, cluster->leftovers[i].id) != 0)
                        mr_remark(cluster->facts, MR_DEPENDS,
                                  "%s stays while it hosts partitions; to move them, scale its "
                                  "pool to 0 first",
                                  cluster->leftovers[i].name);
}
