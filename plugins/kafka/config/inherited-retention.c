/* A broker that starts with a shorter retention deletes messages, and no undo brings them back. An
 * old or incomplete spec does that by a slip, so the adoption asks first. A broker that has moved
 * can start again at any time, so its file keeps the old value meanwhile. The finish would end
 * that, so it waits too. */

#include "inherited.h"
#include "overrides.h"
#include "plugins/common/effect.h"
#include "plugins/kafka/adoption/inherited.h"
#include "plugins/kafka/options/retention.h"
#include "plugins/kafka/spec/listener-lists.h"
#include "sdk/adoption.h"
#include "sdk/approval.h"
#include "sdk/stored.h"

#define REASON "ShortenRetention"
#define STATUS_KEY "retention" /* in EFFECT_RECORD */

static bool is_still_to_move(const KafkaCluster *cluster, const KafkaNode *node) {
        return node->is_broker &&
               mr_foreign_fact(cluster->facts, node->name).state == MR_FOREIGN_RUNS;
}

static const char *value_wanted(const KafkaCluster *cluster, const KafkaNode *node,
                                const Retention *option) {
        const MrPairs *config = &cluster->spec->kafka->config;
        MrPairs file = {};

        for (size_t i = 0; i < config->n; i++)
                mr_pairs_set(cluster->arena, &file, config->items[i].key, config->items[i].value);
        inherited_add_options(cluster, node, &file);
        return retention_in(cluster->arena, option, &file);
}

/* The value that a broker would lose, or NULL. The status remembers it, or else the harmless `to`,
 * for the time when the broker is not seen. That record leaves out Kafka's defaults. */
static const char *value_lost(const KafkaCluster *cluster, const KafkaNode *node,
                              const Retention *option, const char *to, MrTree *status) {
        const MrTree *old = mr_tree_get(mr_tree_find(mr_resource_status(cluster->resource),
                                                     EFFECT_RECORD "." STATUS_KEY, false),
                                        node->name);
        const char *value = kafka_reported_options(cluster, node)
                                    ? overrides_value_lost(cluster, node, option, to) ?: to
                            : old ? mr_tree_get_string(old, option->key) ?: option->usual
                                  : NULL;

        if (!value)
                return NULL;
        MrTree *record = mr_tree_need_map(
                mr_tree_need_map(mr_tree_need_map(status, EFFECT_RECORD), STATUS_KEY), node->name);
        if (!mr_streq(value, option->usual))
                mr_tree_set_string(record, option->key, value);
        return !mr_streq(value, to) && retention_loses(option, value, to)
                       ? mr_arena_strdup(cluster->arena, value)
                       : NULL;
}

/* The identity has the values of all brokers, so it stays the same while they move. */
static void ask(KafkaCluster *cluster, const Retention *option, MrDesired *out) {
        const char *identity = NULL, *loss = NULL;
        MrArena *arena = cluster->arena;
        MrPairs lost = {};

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                const char *to = node->is_broker ? value_wanted(cluster, node, option) : NULL,
                           *from = to ? value_lost(cluster, node, option, to, out->status) : NULL;
                identity = list_append(arena, identity, to ?: "");
                if (!from)
                        continue;
                mr_pairs_set(arena, &lost, node->name, from);
                loss = loss
                               ?: mr_arena_strf(arena, "in topics without their own %s, %s",
                                                option->topic_key,
                                                retention_loss_text(arena, option, from, to));
        }
        const char *waits =
                loss ? mr_approval_wait(out->parts, cluster->facts,
                                        (MrApproval){REASON, option->key, identity, loss})
                     : NULL;
        if (!waits)
                return;
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                KafkaNode *node = &cluster->nodes[i];
                if (mr_pairs_get(&lost, node->name))
                        mr_pairs_set(arena, &node->kept_retention, option->key,
                                     mr_pairs_get(&lost, node->name));
        }
        waits = mr_arena_strf(arena, "the spec changes %s; put the brokers' value back, or: %s",
                              option->key, waits);
        mr_adoption_refuse(out->parts, "%s", waits);
        mr_parts_adoption(out->parts)->finish_waits = waits;
}

void frozen_settle_retention(KafkaCluster *cluster, MrDesired *out) {
        for (size_t i = 0; cluster->is_adopting && retention_at(i); i++)
                ask(cluster, retention_at(i), out);
}

void frozen_keep_retention(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *file,
                           MrPairs *restart) {
        for (size_t i = 0; i < node->kept_retention.n; i++) {
                const MrPair *kept = &node->kept_retention.items[i];
                /* Milliseconds hide the spec's hours, which only a restart brings into force. */
                if (!mr_pairs_get(file, kept->key) &&
                    retention_is_in(retention_of_broker(kept->key), file))
                        mr_pairs_set(cluster->arena, restart, kept->key, kept->value);
                mr_pairs_set(cluster->arena, file, kept->key, kept->value);
        }
}

void frozen_guard_retention(const KafkaCluster *cluster) {
        for (size_t i = 0; cluster->is_adopting && i < cluster->n_nodes; i++)
                if (is_still_to_move(cluster, &cluster->nodes[i]) &&
                    !kafka_reported_options(cluster, &cluster->nodes[i]))
                        mr_wait(cluster->parts,
                                (MrWait){MR_GATE_STOP, cluster->nodes[i].name, "RetentionUnknown",
                                         "it has not reported its retention yet"});
}
