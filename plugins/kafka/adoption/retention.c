/* A broker that starts with a shorter retention deletes messages, and no undo brings them back. An
 * old or incomplete spec does that by a slip, so the adoption asks first. A broker that has moved
 * can start again at any time, so its file keeps the old value meanwhile. */

#include "frozen.h"

#include "inherited.h"
#include "plugins/common/effect.h"
#include "plugins/kafka/config/overrides.h"
#include "plugins/kafka/config/retention.h"
#include "sdk/adoption.h"
#include "sdk/approval.h"
#include "sdk/stored.h"

#define REASON "ShortenRetention"
#define STATUS_KEY "retention" /* in EFFECT_RECORD */

static bool is_still_to_move(const KafkaCluster *cluster, const KafkaNode *node) {
        return node->is_broker &&
               mr_foreign_fact(cluster->facts, node->name).state == MR_FOREIGN_RUNS;
}

static bool is_seen(const KafkaCluster *cluster, const KafkaNode *node) {
        return view_tree(cluster->raw_view->configs, kafka_id_text(cluster, node->id));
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

/* The value that a broker would lose, or NULL. The record stands in for a failed view, because an
 * approval ends with the first pass that does not ask for it. */
static const char *value_lost(const KafkaCluster *cluster, const KafkaNode *node,
                              const Retention *option, const char *to) {
        if (is_seen(cluster, node))
                return overrides_value_lost(cluster, node, option, to);
        const MrTree *record = mr_tree_find(mr_facts_status(cluster->facts, cluster->resource),
                                            EFFECT_RECORD "." STATUS_KEY, false);
        const char *last = mr_tree_get_string(record, option->key);

        return last && retention_loses(option, last, to) ? last : NULL;
}

/* The identity has the values of all brokers, so it stays the same while they move. */
static void ask(KafkaCluster *cluster, const Retention *option, MrDesired *out) {
        const char *identity = NULL, *loss = NULL, *from = NULL;
        MrArena *arena = cluster->arena;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                const char *to = node->is_broker ? value_wanted(cluster, node, option) : NULL;
                identity = list_append(arena, identity, to ?: "");
                if (!to || from)
                        continue;
                from = value_lost(cluster, node, option, to);
                if (from)
                        loss = mr_arena_strf(arena, "in topics without their own %s, %s",
                                             option->topic_key,
                                             retention_loss_text(arena, option, from, to));
        }
        if (!from)
                return;
        mr_tree_set_string(
                mr_tree_need_map(mr_tree_need_map(out->status, EFFECT_RECORD), STATUS_KEY),
                option->key, from);
        const char *waits = mr_approval_wait(out->parts, cluster->facts,
                                             (MrApproval){REASON, option->key, identity, loss});
        if (!waits)
                return;
        mr_pairs_set(arena, &cluster->kept_retention, option->key, mr_arena_strdup(arena, from));
        mr_adoption_refuse(out->parts, "the spec changes %s; put the brokers' value back, or: %s",
                           option->key, waits);
}

void frozen_settle_retention(KafkaCluster *cluster, MrDesired *out) {
        for (size_t i = 0; cluster->is_adopting && retention_at(i); i++)
                ask(cluster, retention_at(i), out);
}

void frozen_keep_retention(const KafkaCluster *cluster, MrPairs *file) {
        for (size_t i = 0; i < cluster->kept_retention.n; i++) {
                const MrPair *kept = &cluster->kept_retention.items[i];
                const Retention *option = retention_of_broker(kept->key);
                const char *to = retention_in(cluster->arena, option, file);
                if (to && retention_loses(option, kept->value, to))
                        mr_pairs_set(cluster->arena, file, kept->key, kept->value);
        }
}

void frozen_guard_retention(const KafkaCluster *cluster, MrDesired *out) {
        if (!cluster->is_adopting)
                return;
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                MrNodeHealth *health = &out->health.items[i];
                if (!health->may_stop || !is_still_to_move(cluster, &cluster->nodes[i]) ||
                    is_seen(cluster, &cluster->nodes[i]))
                        continue;
                health->may_stop = false;
                health->in_the_way = "it has not reported its retention yet";
        }
}
