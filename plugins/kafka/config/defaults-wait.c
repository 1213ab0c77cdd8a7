/* A default changes only when the topics of the same commit have their own values. Deleted messages
 * do not come back, so a shorter retention also waits for topics that may still arrive.
 *
 * A brief wait holds back the restarts. A wait for a topic may last, so restarts then go on, and
 * the files keep the present values. */

#include "defaults.h"

#include "inherited.h"
#include "internal/assumed.h"
#include "internal/tenant-notes.h"
#include "overrides.h"
#include "plugins/common/effect.h"
#include "plugins/kafka/cluster/look.h"
#include "same-values.h"
#include "sdk/stored.h"

/* In EFFECT_RECORD, from the edit until the wait has ended. Brokers may keep a longer retention for
 * long after that, and no other edit or new daemon then makes them wait again. */
#define WAITING_KEY "shorterRetentionWaits"

static const char *const time_keys[] = {"log.retention.hours", "log.retention.minutes"};

typedef struct Hold {
        const char *waits; /* NULL: nothing is held back */
        const char *value; /* that the brokers keep */
        bool is_brief;
} Hold;

static const char *goal_of(const KafkaCluster *cluster, const Retention *option) {
        return retention_in(cluster->arena, option, &cluster->spec->kafka->config);
}

/* A value that brokers run and the spec ends, or NULL. Of a retention, it is the longest. */
static const char *value_ending(const KafkaCluster *cluster, const Retention *option) {
        const char *goal = goal_of(cluster, option), *most = goal;

        if (!goal || cluster->is_adopting || cluster->resource->is_deleted ||
            inherited_keeps(cluster, option->key))
                return NULL;
        const MrStrings values = defaults_running(cluster, option);
        for (size_t i = 0; i < values.n; i++)
                if (retention_of_broker(option->key)
                            ? retention_loses(option, values.items[i], most)
                            : !mr_streq(values.items[i], goal))
                        most = values.items[i];
        return most == goal ? NULL : most;
}

static bool is_shortening(const KafkaCluster *cluster) {
        const MrTree *status = mr_resource_status(cluster->resource);
        const bool waited = mr_tree_get(mr_tree_get(status, EFFECT_RECORD), WAITING_KEY);
        const Retention *option;

        for (size_t i = 0; (option = retention_at(i)); i++) {
                const MrTree *had =
                        mr_tree_get(mr_tree_get(status, OVERRIDES_STATUS_KEY), option->key);
                if ((waited || !mr_streq(mr_tree_string(mr_tree_at(had, 0)) ?: option->usual,
                                         goal_of(cluster, option))) &&
                    value_ending(cluster, option))
                        return true;
        }
        return false;
}

static Hold hold_of(const KafkaCluster *cluster, const Retention *option) {
        const MrArrival arrival = mr_arrival(cluster->facts);
        const bool is_retention = retention_of_broker(option->key),
                   is_early = is_retention && arrival.seconds > 0;
        const char *topic = mr_tree_get_string(arrival.unwritten, is_retention ? DEFAULTS_RETENTION
                                                                               : option->topic_key);
        const bool may_wait = (is_early || topic || arrival.unplanned) &&
                              (!is_retention || is_shortening(cluster));
        const char *value = may_wait ? value_ending(cluster, option) : NULL;

        if (!value)
                return (Hold){};
        if (is_early)
                return (Hold){DEFAULTS_EARLY_TEXT, value, true};
        if (!topic)
                return (Hold){"the edited topics are read first", value, true};
        return (Hold){mr_arena_strf(cluster->arena,
                                    "the brokers keep their default %s until %s is applied, "
                                    "because that topic still needs it; if this lasts, see the "
                                    "topic's status, or take its edit back",
                                    option->topic_key, topic),
                      value};
}

static const MrTree *told_to(const KafkaCluster *cluster, const KafkaNode *node) {
        return node->is_broker ? kafka_node_settings(cluster, node->name) : NULL;
}

static bool restarts_for_time(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrTree *told = told_to(cluster, node);

        return told && look_node_runs(cluster, node) &&
               !same_values_of_time(cluster, told, &cluster->spec->kafka->config, time_keys[0]);
}

/* `value` NULL removes the key. */
static void put(MrArena *arena, MrPairs *file, const char *key, const char *value) {
        MrPairs next = {};

        for (size_t i = 0; i < file->n; i++)
                if (!mr_streq(file->items[i].key, key))
                        mr_pairs_set(arena, &next, file->items[i].key, file->items[i].value);
        if (value)
                mr_pairs_set(arena, &next, key, mr_arena_strdup(arena, value));
        *file = next;
}

/* Minutes and hours stay as they were, so that the end of the wait restarts the broker. A new
 * broker gets those of another one. */
static void keep_time(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *file) {
        const MrTree *told = told_to(cluster, node);

        for (size_t i = 0; !told && i < cluster->n_nodes; i++)
                told = told_to(cluster, &cluster->nodes[i]);
        for (size_t i = 0; i < MR_ELEMENTS(time_keys); i++)
                put(cluster->arena, file, time_keys[i], mr_tree_get_string(told, time_keys[i]));
}

/* A running broker gets the file of a restart only in its turn, which a brief wait holds back. */
void defaults_keep_in_file(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *file) {
        const MrTree *unwritten = mr_arrival(cluster->facts).unwritten;
        MrArena *arena = cluster->arena;
        Retention option;

        for (size_t i = 0; node->is_broker && default_at(i, cluster->version, &option); i++) {
                /* Such a wait is brief. This spares each broker a look at all others. */
                if (!retention_of_broker(option.key) &&
                    !mr_tree_get_string(unwritten, option.topic_key))
                        continue;
                const Hold hold = hold_of(cluster, &option);
                if (!hold.waits || mr_streq(retention_in(arena, &option, file), hold.value) ||
                    (hold.is_brief && restarts_for_time(cluster, node)))
                        continue;
                if (mr_streq(option.key, RETENTION_TIME))
                        keep_time(cluster, node, file);
                put(arena, file, option.key, NULL);
                if (!mr_streq(retention_in(arena, &option, file), hold.value))
                        put(arena, file, option.key, hold.value);
        }
}

/* Returns whether a step waits. */
static bool hold_settings(const Retention *option, Hold hold, MrParts *parts) {
        bool any = false;

        for (size_t i = 0; i < mr_parts_size(parts); i++) {
                MrPart *part = mr_parts_edit(parts, i);
                MrEntity *setting = &part->entity;
                if (part->kind != MR_PART_ENTITY || !mr_starts_with(setting->name, "broker/") ||
                    !mr_streq(mr_tree_get_string(setting->wanted, "key"), option->key))
                        continue;
                const char *value = mr_tree_get_string(setting->wanted, "value");
                if (retention_of_broker(option->key) && !retention_loses(option, hold.value, value))
                        continue;
                setting->pending = setting->pending ?: hold.waits;
                any |= !setting->is_unknown && !mr_tree_equal(setting->found, setting->wanted);
        }
        return any;
}

static void hold_restarts(const KafkaCluster *cluster, const char *waits, bool of_all) {
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                if (of_all ? node->is_broker : restarts_for_time(cluster, node))
                        mr_wait(cluster->parts, (MrWait){MR_GATE_STOP, node->name, DEFAULTS_REASON,
                                                         waits, MR_ENDS_BY_ITSELF,
                                                         mr_arrival(cluster->facts).seconds ?: 1});
        }
}

void defaults_guard(const KafkaCluster *cluster, MrDesired *out) {
        Retention option;

        if (mr_assumed(cluster->facts) && is_shortening(cluster))
                mr_remark(cluster->facts, MR_LATER, DEFAULTS_EARLY_TEXT);
        for (size_t i = 0; default_at(i, cluster->version, &option); i++) {
                const Hold hold = hold_of(cluster, &option);
                const bool is_retention = retention_of_broker(option.key);
                if (!hold.waits || !(hold_settings(&option, hold, out->parts) || is_retention))
                        continue;
                if (is_retention)
                        mr_tree_set_bool(mr_tree_need_map(out->status, EFFECT_RECORD), WAITING_KEY,
                                         true);
                if (!hold.is_brief) {
                        mr_wait(out->parts,
                                (MrWait){MR_GATE_SPEC, NULL, DEFAULTS_REASON, hold.waits});
                        continue;
                }
                hold_restarts(cluster, hold.waits, !is_retention);
                mr_parts_notes(out->parts)->progress = hold.waits;
                out->recheck_sec = 1;
        }
}
