/* A broker that starts with a shorter retention deletes messages, and no undo brings them back. An
 * old or incomplete spec does that by a slip, so the adoption asks first. */

#include "frozen.h"

#include "inherited.h"
#include "plugins/kafka/config/overrides.h"
#include "plugins/kafka/config/retention.h"
#include "sdk/adoption.h"
#include "sdk/approval.h"
#include "sdk/stored.h"

#define REASON "ShortenRetention"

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

/* An approval ends with the first pass that does not ask for it, so it must outlast a failed view.
 */
static const char *last_loss(const KafkaCluster *cluster, const Retention *option) {
        const MrTree *all =
                mr_tree_get(mr_facts_status(cluster->facts, cluster->resource), MR_APPROVALS_KEY);
        const MrTree *last = mr_tree_element(all, "subject", option->key);

        return mr_streq(mr_tree_get_string(last, "reason"), REASON)
                       ? mr_tree_get_string(last, "loss")
                       : NULL;
}

/* The identity has the values of all brokers, so it stays the same while they move. */
static void ask(const KafkaCluster *cluster, const Retention *option, MrParts *parts) {
        const char *identity = NULL, *loss = NULL, *unseen_loss = NULL;
        MrArena *arena = cluster->arena;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                const char *to = node->is_broker ? value_wanted(cluster, node, option) : NULL;
                identity = list_append(arena, identity, to ?: "");
                if (!to || loss || !is_still_to_move(cluster, node))
                        continue;
                const char *from = overrides_value_lost(cluster, node, option, to);
                if (!is_seen(cluster, node))
                        unseen_loss = last_loss(cluster, option);
                else if (from)
                        loss = mr_arena_strf(arena, "in topics without their own %s, %s",
                                             option->topic_key,
                                             retention_loss_text(arena, option, from, to));
        }
        loss = loss ?: unseen_loss;
        const char *waits =
                loss ? mr_approval_wait(parts, cluster->facts,
                                        (MrApproval){REASON, option->key, identity, loss})
                     : NULL;
        if (waits)
                mr_adoption_refuse(parts,
                                   "the spec changes %s; put the brokers' value back, or: %s",
                                   option->key, waits);
}

void frozen_guard_retention(const KafkaCluster *cluster, MrDesired *out) {
        if (!cluster->is_adopting)
                return;
        for (size_t i = 0; retention_at(i); i++)
                ask(cluster, retention_at(i), out->parts);
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                MrNodeHealth *health = &out->health.items[i];
                if (!health->may_stop || !is_still_to_move(cluster, &cluster->nodes[i]) ||
                    is_seen(cluster, &cluster->nodes[i]))
                        continue;
                health->may_stop = false;
                health->in_the_way = "it has not reported its retention yet";
        }
}
