/* A broker uses its own override, else the cluster-wide one, else the file that it started with
 * (DynamicBrokerConfig.updateCurrentConfig). A change applies to all logs at once. So:
 *
 * - An override is removed only if what lies beneath keeps as much as the spec does, and all nodes
 *   run with their current files. Until then it has the spec's value.
 * - A value that the status never recorded, and that keeps more, changes only after an approval. It
 *   was set by hand, or by a newer spec; see internal/tenants.h. If it is in a broker's file, it
 * becomes an override meanwhile, which outlasts a restart. */

#include "overrides.h"

#include <string.h>

#include "claim-fact.h"
#include "inherited.h"
#include "internal/tenants.h"
#include "plugins/kafka/cluster/entity.h"
#include "plugins/kafka/cluster/look.h"
#include "plugins/kafka/options/options.h"
#include "plugins/kafka/options/retention.h"
#include "sdk/approval.h"
#include "sdk/interim.h"
#include "sdk/stored.h"

#define RECORDED_MAX 8
#define STARTED_SEC 10

/* One option of a cluster. */
typedef struct Override {
        const KafkaCluster *cluster;
        const Retention *option;
        const char *asked;  /* the spec's value under the option's own key, or NULL */
        const char *goal;   /* what the spec means; NULL: unknown */
        const char *shared; /* the cluster-wide override, or NULL */
        MrStrings had;      /* values from the status */
} Override;

static const char *value_of(const Override *o, SeenTrees options, const char *id) {
        const char *value = mr_tree_get_string(view_tree(options, id), o->option->key);

        return value ? option_canonical(o->cluster->arena, o->option->key, value) : NULL;
}

static Override override_of(const KafkaCluster *cluster, const Retention *option,
                            const MrTree *status) {
        const MrPairs *config = &cluster->spec->kafka->config;
        const MrTree *had = mr_tree_get(mr_tree_get(status, OVERRIDES_STATUS_KEY), option->key);
        Override o = {cluster, option, mr_pairs_get(config, option->key),
                      retention_in(cluster->arena, option, config)};

        /* Up to 3.8.0, Kafka may forget minutes and hours at any dynamic change of a log's option
         * (KAFKA-17584), so it keeps an override in milliseconds. */
        if (!o.asked && retention_is_in(option, config) &&
            kafka_version_compare(cluster->version->name, "3.8.1") < 0)
                o.asked = o.goal;
        o.shared = value_of(&o, cluster->raw_view->overrides, "");
        for (size_t i = 0; i < mr_tree_size(had) && i < RECORDED_MAX; i++)
                if (mr_tree_string(mr_tree_at(had, i)))
                        mr_strings_add(cluster->arena, &o.had,
                                       mr_arena_strdup(cluster->arena,
                                                       mr_tree_string(mr_tree_at(had, i))));
        return o;
}

static const char *id_of(const Override *o, const KafkaNode *node) {
        return kafka_id_text(o->cluster, node->id);
}

static bool is_seen(const Override *o, const KafkaNode *node) {
        return node->is_broker && view_tree(o->cluster->raw_view->configs, id_of(o, node));
}

/* A view may be older than the broker's stop. */
static bool is_running(const Override *o, const KafkaNode *node) {
        return is_seen(o, node) && look_takes_options(o->cluster, node);
}

/* The value in the file that the broker started with. */
static const char *file_value(const Override *o, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(o->cluster->facts, node->name);
        const MrTree *maps[] = {fact ? fact->settings : NULL,
                                view_tree(o->cluster->raw_view->read, id_of(o, node)),
                                view_tree(o->cluster->raw_view->hidden, id_of(o, node))};
        MrPairs file = {};

        for (size_t i = 0; i < MR_ELEMENTS(maps); i++)
                for (size_t k = 0; k < mr_tree_size(maps[i]); k++)
                        if (mr_starts_with(mr_tree_key(maps[i], k), "log.") &&
                            mr_tree_string(mr_tree_at(maps[i], k)))
                                mr_pairs_set(o->cluster->arena, &file, mr_tree_key(maps[i], k),
                                             mr_tree_string(mr_tree_at(maps[i], k)));
        return retention_in(o->cluster->arena, o->option, &file);
}

/* The override in force, or NULL. */
static const char *top_value(const Override *o, const KafkaNode *node) {
        const char *own = value_of(o, o->cluster->raw_view->overrides, id_of(o, node));

        return own ? own : o->shared;
}

static const char *value_now(const Override *o, const KafkaNode *node) {
        const char *top = top_value(o, node);

        top = top ? top : value_of(o, o->cluster->raw_view->configs, id_of(o, node));
        return top ? top : file_value(o, node);
}

const char *overrides_value_now(const KafkaCluster *cluster, const KafkaNode *node,
                                const Retention *option) {
        const Override o = override_of(cluster, option, NULL);

        return value_now(&o, node);
}

const char *overrides_value_lost(const KafkaCluster *cluster, const KafkaNode *node,
                                 const Retention *option, const char *next) {
        Override o = override_of(cluster, option, NULL);
        const char *file = file_value(&o, node);

        return file && retention_loses(option, file, next) &&
                               retention_loses(option, value_now(&o, node), next)
                       ? file
                       : NULL;
}

static bool keeps_enough(const Override *o, const char *value) {
        return o->goal && !retention_loses(o->option, o->goal, value);
}

/* A status without a record stands for Kafka's default. */
static bool is_in_doubt(const Override *o, const char *value) {
        return value && o->goal && retention_loses(o->option, value, o->goal) &&
               !(o->had.n > 0 ? mr_strings_has(&o->had, value)
                              : mr_streq(value, o->option->usual)) &&
               !mr_is_under_review(o->cluster->facts);
}

/* What a change of this value waits for, or NULL. */
static const char *consent(const Override *o, const char *value, MrParts *parts) {
        MrArena *arena = o->cluster->arena;

        if (!is_in_doubt(o, value))
                return NULL;
        return mr_approval_wait(
                parts, o->cluster->facts,
                (MrApproval){"RetentionOverride", o->option->key,
                             mr_arena_strf(arena, "%s %s", value, o->goal),
                             mr_arena_strf(arena,
                                           "brokers run with %s=%s, which is not in "
                                           "spec.kafka.config; without it %s",
                                           o->option->key, value,
                                           retention_loss_text(arena, o->option, value, o->goal))});
}

/* An adoption has an approval of its own. */
static bool guards_files(const Override *o) {
        return !o->cluster->is_adopting && !o->cluster->resource->is_deleted &&
               !inherited_keeps(o->cluster, o->option->key);
}

/* The value in the file of a running broker, if it is in force and must stay. Otherwise NULL. */
static const char *value_held(const Override *o, const KafkaNode *node, MrParts *parts) {
        const char *now = guards_files(o) && is_running(o, node) && !top_value(o, node)
                                  ? value_now(o, node)
                                  : NULL;

        return consent(o, now, parts) ? mr_arena_strdup(o->cluster->arena, now) : NULL;
}

/* The value in force on any broker, if its change waits. */
static const char *value_in_doubt(const Override *o, const KafkaNode *node, const MrTree *status) {
        const MrTree *last =
                mr_tree_get(mr_tree_find(status, MR_DEFAULTS_PATH, false), o->option->topic_key);

        if (is_running(o, node))
                return is_in_doubt(o, value_now(o, node)) ? value_now(o, node) : NULL;
        for (size_t i = 0; i < mr_tree_size(last); i++)
                if (is_in_doubt(o, mr_tree_string(mr_tree_at(last, i))))
                        return mr_tree_string(mr_tree_at(last, i));
        return NULL;
}

/* A starting broker may check the retention before it has read its overrides. In place of a time in
 * hours or minutes, the value is a static setting too, so that an approval ends it by a restart. */
static void keep_in_file(const Override *o, const KafkaNode *node, const MrTree *status,
                         MrPairs *file, MrPairs *restart) {
        MrArena *arena = o->cluster->arena;
        const MrNodeFact *fact = mr_facts_node(o->cluster->facts, node->name);
        MrPairs told = mr_pairs_of(arena, fact ? mr_node_told(fact) : NULL);
        bool may_be_static = fact && mr_streq(o->option->key, RETENTION_TIME) && !o->asked;
        const char *value = value_in_doubt(o, node, status),
                   *last = may_be_static ? retention_in(arena, o->option, &told) : NULL;
        bool is_static = is_in_doubt(o, last) && retention_is_in(o->option, &told);

        if (!value && is_static && !is_running(o, node))
                value = last;
        if (!value)
                return;
        value = mr_arena_strdup(arena, value);
        if (is_static || (is_in_doubt(o, last) && retention_is_in(o->option, file)))
                mr_pairs_set(arena, restart, o->option->key, value);
        mr_pairs_set(arena, file, o->option->key, value);
}

void overrides_keep_in_file(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *file,
                            MrPairs *restart) {
        const MrTree *status = mr_resource_status(cluster->resource);

        for (size_t i = 0; node->is_broker && retention_at(i); i++) {
                Override o = override_of(cluster, retention_at(i), status);
                if (guards_files(&o))
                        keep_in_file(&o, node, status, file, restart);
        }
}

/* `value` NULL removes the override. */
static void add(const Override *o, const char *id, const char *value, const char *seen,
                const char *waits, MrParts *parts) {
        KafkaSetting setting = {mr_arena_strf(o->cluster->arena, "broker/%s", id), o->option->key,
                                value};
        MrEntity entity = kafka_setting_entity(setting, seen, parts);

        if (!value) {
                MrTree *wanted = mr_parts_own(parts, mr_tree_copy(entity.wanted));
                MrTree *interim = mr_tree_copy(entity.wanted);
                mr_tree_set_string(
                        interim, "value",
                        option_as_reported(o->cluster->arena, setting.key, o->goal, seen));
                mr_tree_set(wanted, MR_ENTITY_INTERIM, interim);
                entity.wanted = wanted;
        }
        entity.pending = waits;
        entity.is_unknown =
                !seen && !mr_tree_get(view_tree(o->cluster->raw_view->configs, id), setting.key);
        mr_parts_add(parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
}

/* Removes an override that the spec lacks, or gives it the spec's value. */
static void retire(const Override *o, const char *id, bool may_go, MrParts *parts) {
        const char *seen =
                mr_tree_get_string(view_tree(o->cluster->raw_view->overrides, id), o->option->key);

        if (!seen || !o->goal)
                return;
        add(o, id,
            may_go ? NULL : option_as_reported(o->cluster->arena, o->option->key, o->goal, seen),
            seen, consent(o, value_of(o, o->cluster->raw_view->overrides, id), parts), parts);
}

/* Whether the file has milliseconds that hide the spec's value, and no restart will end that. */
static bool is_hidden(const Override *o, const KafkaNode *node) {
        const MrPairs told =
                mr_pairs_of(o->cluster->arena, kafka_node_settings(o->cluster, node->name));
        const char *read = value_of(o, o->cluster->raw_view->read, id_of(o, node));

        return read && o->goal && !mr_streq(read, o->goal) && !top_value(o, node) &&
               mr_streq(retention_in(o->cluster->arena, o->option, &told), o->goal);
}

/* For hours or minutes, an override stays until the file has the same; see same-values.c. */
static void add_of_broker(const Override *o, const KafkaNode *node, MrParts *parts) {
        const char *id = id_of(o, node),
                   *seen = mr_tree_get_string(view_tree(o->cluster->raw_view->configs, id),
                                              o->option->key),
                   *held = value_held(o, node, parts), *file = file_value(o, node);
        const bool has_synonym = retention_is_in(o->option, &o->cluster->spec->kafka->config);

        if (held)
                add(o, id, held, NULL, NULL, parts);
        else if (o->asked)
                add(o, id, option_as_reported(o->cluster->arena, o->option->key, o->asked, seen),
                    seen, consent(o, top_value(o, node), parts), parts);
        else if ((has_synonym || !keeps_enough(o, file)) && is_hidden(o, node))
                add(o, id, o->goal, seen, NULL, parts);
        else
                retire(o, id,
                       (has_synonym ? mr_streq(file, o->goal) : keeps_enough(o, file)) &&
                               (!o->shared || keeps_enough(o, o->shared)),
                       parts);
}

static void add_settings(const Override *o, MrParts *parts) {
        bool files_keep_enough = true;

        for (size_t i = 0; i < o->cluster->n_nodes; i++) {
                const KafkaNode *node = &o->cluster->nodes[i];
                if (!look_takes_options(o->cluster, node))
                        continue;
                add_of_broker(o, node, parts);
                if (o->shared && !(is_seen(o, node) && keeps_enough(o, file_value(o, node))))
                        files_keep_enough = false;
        }
        if (!o->asked)
                retire(o, "", files_keep_enough, parts);
}

/* A new policy "delete" applies at once, but a longer retention in hours only at a restart. So the
 * brokers get that retention first. Returns whether the policy has to wait for it. */
static bool lengthen_first(const Override *policy, const Override *time, MrParts *parts) {
        bool waits = false;

        for (size_t i = 0; policy->goal && time->goal && i < policy->cluster->n_nodes; i++) {
                const KafkaNode *node = &policy->cluster->nodes[i];
                const char *now = is_seen(policy, node) ? value_now(policy, node) : NULL;
                if (!now || strstr(now, "delete") || !strstr(policy->goal, "delete") ||
                    keeps_enough(time, value_now(time, node)) ||
                    inherited_keeps(time->cluster, time->option->key) ||
                    !look_takes_options(time->cluster, node))
                        continue;
                waits = true;
                if (!time->asked && !top_value(time, node))
                        add(time, id_of(time, node), time->goal, NULL, NULL, parts);
        }
        return waits;
}

/* "; the brokers hold 1.5 GiB in all", or "" if a claim's use is unknown. */
static const char *held_text(const KafkaCluster *cluster) {
        int64_t sum = 0;

        if (cluster->n_leftovers > 0)
                return "";
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                for (size_t k = 0; node->is_broker && k < storage_volumes(node->storage); k++) {
                        MrClaimFact claim =
                                mr_claim_fact(cluster->facts, kafka_claim(cluster, node, k));
                        int64_t used = claim.is_seen ? mr_number_or(claim.used, -1) : 0;
                        if (used < 0)
                                return "";
                        sum += used;
                }
        }
        return mr_arena_strf(cluster->arena, "; the brokers hold %s in all",
                             mr_size_text(cluster->arena, sum));
}

/* Without a view, the last spec tells what the brokers have. */
static void state_loss(const Override *o, MrParts *parts) {
        const KafkaCluster *cluster = o->cluster;
        const char *most = NULL;

        for (size_t i = 0; o->goal && i < cluster->n_nodes; i++) {
                const KafkaNode node = kafka_predecessor(cluster, &cluster->nodes[i]);
                if (!node.is_broker || !mr_facts_node(cluster->facts, node.name))
                        continue;
                const char *now = is_seen(o, &node) ? value_now(o, &node)
                                  : o->had.n > 0    ? o->had.items[0]
                                                    : o->option->usual;
                if (now && retention_loses(o->option, now, o->goal) &&
                    (!most || retention_loses(o->option, now, most)))
                        most = now;
        }
        if (most)
                retention_state(
                        parts, o->option,
                        mr_arena_strf(cluster->arena, "in topics without their own %s, %s%s",
                                      o->option->topic_key,
                                      retention_loss_text(cluster->arena, o->option, most, o->goal),
                                      held_text(cluster)));
}

void overrides_add_settings(const KafkaCluster *cluster, MrParts *parts) {
        const MrTree *status = mr_resource_status(cluster->resource);
        Override time = override_of(cluster, retention_of_broker(RETENTION_TIME), status);
        const Retention *option;

        for (size_t i = 0; !cluster->resource->is_deleted && (option = retention_at(i)); i++) {
                if (inherited_keeps(cluster, option->key))
                        continue;
                Override o = override_of(cluster, option, status);
                state_loss(&o, parts);
                if (option->unit != RETENTION_POLICY || !lengthen_first(&o, &time, parts))
                        add_settings(&o, parts);
        }
}

static void note(const Override *o, MrStrings *values, const char *value) {
        if (value && values->n < RECORDED_MAX && !mr_strings_has(values, value))
                mr_strings_add(o->cluster->arena, values, value);
}

/* Notes what a broker has, unless that waits for an approval. */
static void note_broker(const Override *o, const KafkaNode *node, MrStrings *values) {
        const char *top = top_value(o, node);

        if (!is_running(o, node)) {
                if (o->had.n == 0 && mr_facts_node(o->cluster->facts, node->name))
                        note(o, values, o->option->usual);
                return;
        }
        if (top ? !guards_files(o) || consent(o, top, o->cluster->parts)
                : !!value_held(o, node, o->cluster->parts))
                return;
        note(o, values, value_now(o, node));
        /* It applies again once the override is gone. */
        if (top && !o->asked)
                note(o, values, file_value(o, node));
}

static void set_list(MrTree *map, const char *key, const MrStrings *values) {
        MrTree *list = mr_tree_need_list(map, key);

        for (size_t i = 0; i < values->n; i++)
                mr_tree_append(list, mr_tree_new_string(values->items[i]));
}

/* The view may still show the options of the broker's last process. */
static bool has_just_started(const Override *o, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(o->cluster->facts, node->name);

        return fact && fact->since > 0 &&
               llabs(mr_facts_now(o->cluster->facts) - fact->since) < STARTED_SEC;
}

/* The newest value comes first. Older ones are forgotten once all brokers have it, so that the same
 * value counts as foreign if an administrator sets it again. */
static void record(const Override *o, MrTree *status) {
        bool is_used = retention_is_in(o->option, &o->cluster->spec->kafka->config) || o->shared,
             is_settled = true;
        MrStrings values = {};

        note(o, &values, o->goal);
        for (size_t i = 0; i < o->cluster->n_nodes; i++) {
                const KafkaNode *node = &o->cluster->nodes[i];
                if (!node->is_broker)
                        continue;
                is_used = is_used || top_value(o, node);
                note_broker(o, node, &values);
                is_settled = is_settled && is_running(o, node) && !has_just_started(o, node) &&
                             mr_streq(value_now(o, node), o->goal);
        }
        for (size_t i = 0; !is_settled && i < o->had.n; i++)
                note(o, &values, o->had.items[i]);
        if (is_used || values.n > 1)
                set_list(mr_tree_need_map(status, OVERRIDES_STATUS_KEY), o->option->key, &values);
}

void overrides_record(const KafkaCluster *cluster, MrTree *status) {
        const MrTree *old = mr_resource_status(cluster->resource);
        const Retention *option;
        bool is_stopped = mr_effects(cluster->parts).keeps_nodes_down;

        /* A stopped cluster gets no settings. Its record stays, to tell what the start will lose.
         */
        if (is_stopped && mr_tree_get(old, OVERRIDES_STATUS_KEY))
                mr_tree_set(status, OVERRIDES_STATUS_KEY,
                            mr_tree_copy(mr_tree_get(old, OVERRIDES_STATUS_KEY)));
        for (size_t i = 0; (option = retention_at(i)); i++) {
                Override o = override_of(cluster, option, old);
                if (!is_stopped)
                        record(&o, status);
                else if (!inherited_keeps(cluster, option->key))
                        state_loss(&o, cluster->parts);
        }
}
