#include "mirrors.h"

#include <string.h>

#include "internal/assumed.h"
#include "plugins/common/mirrored.h"
#include "plugins/common/nodes/pools.h"
#include "plugins/kafka/options/options.h"
#include "plugins/kafka/options/retention.h"
#include "plugins/kafka/options/table.h"
#include "plugins/kafka/policy/policy.h"
#include "sdk/approval.h"
#include "sdk/interim.h"
#include "sdk/loss.h"

static const MrPairs *options_of(const MrResource *kafka) {
        return &((const KafkaSpec *) kafka->spec)->kafka->config;
}

static bool is_same(const MrResource *a, const MrResource *b) {
        return mr_streq(a->name, b->name) && mr_streq(a->ns, b->ns);
}

/* A write to the source. */
typedef struct Write {
        const MrFacts *facts;
        MrParts *parts;
        size_t at; /* of its entity among the parts */
        const Retention *option;
        const char *topic; /* NULL for a default of the brokers */
} Write;

/* The user has named a change of the source, and no loss in the target. */
static void await_approval(const Write *write, const Mirrored *one, const char *values,
                           const char *loss) {
        MrArena *arena = mr_parts_arena(write->parts);
        const char *waits = mr_approval_wait(
                write->parts, write->facts,
                (MrApproval){"MirroredRetention", write->topic ?: write->option->key,
                             mr_arena_strf(arena, "%s/%s %s %s", one->target->ns, one->target->name,
                                           write->option->topic_key, values),
                             mr_arena_strf(arena, "%s would lose messages, because %s",
                                           one->target->name, loss)});
        MrEntity *entity = &mr_parts_edit(write->parts, write->at)->entity;

        entity->pending = entity->pending ?: waits;
}

/* `from` and `to` are the values that the mirror finds in the source; NULL: none is set. Returns
 * whether that is a loss. */
static bool guard(const Write *write, const Mirrored *one, const char *from, const char *to) {
        const Retention *option = write->option;
        MrArena *arena = mr_parts_arena(write->parts);
        const char *usual = retention_in(arena, option, options_of(one->target));

        /* Without an override, the source has a value from its file, which the mirror skips. */
        if (!mirrored_has_option(one, option->topic_key) ||
            (!to && retention_is_in(option, options_of(one->source))))
                return false;
        from = from ? option_canonical(arena, option->key, from) : usual;
        to = to                           ? option_canonical(arena, option->key, to)
             : mirrored_has_defaults(one) ? option->usual
                                          : usual;
        if (!retention_loses(option, from, to))
                return false;
        const char *loss = mr_arena_strf(
                arena, "the %s %s copies %s%s to %s, where %s; " MIRRORED_ADVICE,
                one->mirror->kind->name, one->mirror->name,
                write->topic ? option->topic_key : option->key,
                write->topic ? mr_arena_strf(arena, " of topic %s", write->topic) : "",
                one->target->name, retention_loss_text(arena, option, from, to));
        retention_state(write->parts, option, loss);
        if (topic_option_find(option->topic_key, NULL)->effect.kind == EFFECT_LOSS)
                await_approval(write, one, mr_arena_strf(arena, "%s %s", from ?: "", to ?: ""),
                               loss);
        return true;
}

/* --- the defaults of brokers */

static void guard_setting(const KafkaCluster *cluster, const Write *write, const char *id,
                          const char *to) {
        const SeenTrees overrides = cluster->raw_view->overrides;
        const char *key = write->option->key,
                   *from = mr_tree_get_string(view_tree(overrides, id), key)
                                   ?: mr_tree_get_string(view_tree(overrides, ""), key);
        /* Old files do not tell whether brokers have their value as an override. */
        bool may_be_first = mr_assumed(cluster->facts) && to &&
                            mr_pairs_get(options_of(cluster->resource), key);

        MIRRORED_EACH(one, cluster->facts)
        if (is_same(one.source, cluster->resource) && !guard(write, &one, from, to) && may_be_first)
                (void) guard(write, &one, NULL, to);
}

void mirrors_state_defaults(const KafkaCluster *cluster, MrParts *parts) {
        for (size_t i = 0; i < mr_parts_size(parts); i++) {
                const MrPart part = *mr_parts_at(parts, i);
                const MrTree *wanted = part.kind == MR_PART_ENTITY ? part.entity.wanted : NULL;
                const char *id = mr_below(mr_tree_get_string(wanted, "scope") ?: "", "broker"),
                           *to = mr_tree_get_string(wanted, "value"),
                           *interim = mr_tree_get_string(mr_tree_get(wanted, MR_ENTITY_INTERIM),
                                                         "value");
                const Write write = {cluster->facts, parts, i,
                                     id ? retention_of_broker(mr_tree_get_string(wanted, "key"))
                                        : NULL};
                if (!write.option || part.entity.is_unknown ||
                    mr_streq(to, mr_tree_get_string(part.entity.found, "value")))
                        continue;
                guard_setting(cluster, &write, id, to);
                /* Until an override can go, it has the value of the spec. */
                if (interim)
                        guard_setting(cluster, &write, id, interim);
        }
}

/* --- the options of a topic */

static bool is_copy(const Mirrored *one, const char *topic) {
        _cleanup_free_ char *prefix = mirrored_prefix(one);

        return prefix && mr_starts_with(topic, prefix) &&
               mirrored_has_topic(one, topic + strlen(prefix));
}

/* The mirror's own pass does that; see plugins/connect/copies.c. */
static void state_raise(const Write *write, const Mirrored *one, const char *from, const char *to) {
        MrArena *arena = mr_parts_arena(write->parts);
        const Retention *option = write->option;
        const char *usual = retention_in(arena, option, options_of(one->source));
        _cleanup_free_ char *prefix = mirrored_prefix(one);

        if (!prefix || mirrored_has_option(one, option->topic_key) ||
            mirrored_excludes_option(one, option->topic_key) ||
            !mr_matches(option->topic_key, "retention[.].*|" TOPIC_POLICY) ||
            !retention_loses(option, to ? option_canonical(arena, option->key, to) : usual,
                             from ? option_canonical(arena, option->key, from) : usual))
                return;
        mr_parts_caution(
                write->parts,
                mr_arena_strf(arena,
                              "the copy %s%s in %s then keeps as much too, unless it has a "
                              "KafkaTopic",
                              prefix, write->topic, one->target->name));
}

static void guard_option(const MrResource *kafka, const MrEntity *entity, const Write *write) {
        const Retention *option = write->option;
        MrParts *parts = write->parts;
        const MrTree *config = mr_tree_get(entity->wanted, "config");
        const char *from = mr_tree_get_string(mr_tree_get(entity->found, "config"),
                                              option->topic_key),
                   *to = mr_tree_get_string(config, option->topic_key);
        MrArena *arena = mr_parts_arena(parts);

        /* Compaction alone ignores the retention. */
        if (mr_streq(from, to) || (mr_starts_with(option->topic_key, "retention.") &&
                                   mr_streq(mr_tree_get_string(config, TOPIC_POLICY), "compact")))
                return;
        MIRRORED_EACH(one, write->facts) {
                if (entity->found && is_same(one.source, kafka) &&
                    mirrored_has_topic(&one, entity->name)) {
                        /* The brokers may have their default as an override. */
                        (void) guard(write, &one, from,
                                     to ?: mr_pairs_get(options_of(kafka), option->key));
                        state_raise(write, &one, from, to);
                }
                if (to && is_same(one.target, kafka) && is_copy(&one, entity->name) &&
                    mirrored_has_option(&one, option->topic_key))
                        mr_parts_caution(parts,
                                         mr_arena_strf(arena,
                                                       "the %s %s may replace %s of topic %s with "
                                                       "the value in %s; " MIRRORED_ADVICE,
                                                       one.mirror->kind->name, one.mirror->name,
                                                       option->topic_key, entity->name,
                                                       one.source->name));
        }
}

void mirrors_state_topic(const MrResource *topic, const MrFacts *facts, MrParts *parts) {
        const MrResource *kafka = mr_facts_resource(
                facts, "Kafka", mr_pairs_get(&topic->labels, CLUSTER_LABEL) ?: "");

        for (size_t at = 0; kafka && at < mr_parts_size(parts); at++) {
                const MrPart part = *mr_parts_at(parts, at);
                if (part.kind != MR_PART_ENTITY || !part.entity.wanted ||
                    !mr_streq(part.entity.kind, TOPIC_ENTITY))
                        continue;
                for (size_t i = 0; retention_at(i); i++)
                        guard_option(kafka, &part.entity,
                                     &(Write){facts, parts, at, retention_at(i), part.entity.name});
        }
}
