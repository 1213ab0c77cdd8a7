#include "mirrors.h"

#include <string.h>

#include "internal/assumed.h"
#include "options.h"
#include "plugins/common/mirrored.h"
#include "plugins/common/nodes/pools.h"
#include "plugins/kafka/topic/topic.h"
#include "retention.h"
#include "sdk/loss.h"

static const MrPairs *options_of(const MrResource *kafka) {
        return &((const KafkaSpec *) kafka->spec)->kafka->config;
}

static bool is_same(const MrResource *a, const MrResource *b) {
        return mr_streq(a->name, b->name) && mr_streq(a->ns, b->ns);
}

/* `from` and `to` are the values that the mirror finds in the source; NULL: none is set. `topic` is
 * NULL for a default of the brokers. Returns whether that is a loss. */
static bool state(const Mirrored *one, const Retention *option, const char *topic, const char *from,
                  const char *to, MrParts *parts) {
        MrArena *arena = mr_parts_arena(parts);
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
        retention_state(
                parts, option,
                mr_arena_strf(arena, "the %s %s copies %s%s to %s, where %s; " MIRRORED_ADVICE,
                              one->mirror->kind->name, one->mirror->name,
                              topic ? option->topic_key : option->key,
                              topic ? mr_arena_strf(arena, " of topic %s", topic) : "",
                              one->target->name, retention_loss_text(arena, option, from, to)));
        return true;
}

/* --- the defaults of brokers */

static void state_setting(const KafkaCluster *cluster, const Retention *option, const char *id,
                          const char *to, MrParts *parts) {
        const SeenTrees overrides = cluster->raw_view->overrides;
        const char *from = mr_tree_get_string(view_tree(overrides, id), option->key)
                                   ?: mr_tree_get_string(view_tree(overrides, ""), option->key);
        /* Old files do not tell whether brokers have their value as an override. */
        bool may_be_first = mr_assumed(cluster->facts) && to &&
                            mr_pairs_get(options_of(cluster->resource), option->key);

        MIRRORED_EACH(one, cluster->facts)
        if (is_same(one.source, cluster->resource) && !state(&one, option, NULL, from, to, parts) &&
            may_be_first)
                (void) state(&one, option, NULL, NULL, to, parts);
}

void mirrors_state_defaults(const KafkaCluster *cluster, MrParts *parts) {
        PART_EACH (part, parts, MR_PART_ENTITY) {
                const MrTree *wanted = part->entity.wanted;
                const char *id = mr_below(mr_tree_get_string(wanted, "scope") ?: "", "broker"),
                           *to = mr_tree_get_string(wanted, "value");
                const Retention *option =
                        id ? retention_of_broker(mr_tree_get_string(wanted, "key")) : NULL;
                if (option && !part->entity.is_unknown &&
                    !mr_streq(to, mr_tree_get_string(part->entity.found, "value")))
                        state_setting(cluster, option, id, to, parts);
        }
}

/* --- the options of a topic */

static bool is_copy(const Mirrored *one, const char *topic, MrArena *arena) {
        const char *prefix =
                mr_ends_with(mr_tree_get_string(one->config, "replication.policy.class") ?: "",
                             "IdentityReplicationPolicy")
                        ? ""
                        : mr_arena_strf(
                                  arena, "%s%s", one->alias,
                                  mr_tree_get_string(one->config, "replication.policy.separator")
                                          ?: ".");

        return mr_starts_with(topic, prefix) && mirrored_has_topic(one, topic + strlen(prefix));
}

static void state_option(const MrResource *kafka, const MrFacts *facts, const MrEntity *entity,
                         const Retention *option, MrParts *parts) {
        const MrTree *config = mr_tree_get(entity->wanted, "config");
        const char *from = mr_tree_get_string(mr_tree_get(entity->found, "config"),
                                              option->topic_key),
                   *to = mr_tree_get_string(config, option->topic_key);
        MrArena *arena = mr_parts_arena(parts);

        /* Compaction alone ignores the retention. */
        if (mr_streq(from, to) || (mr_starts_with(option->topic_key, "retention.") &&
                                   mr_streq(mr_tree_get_string(config, TOPIC_POLICY), "compact")))
                return;
        MIRRORED_EACH(one, facts) {
                if (entity->found && is_same(one.source, kafka) &&
                    mirrored_has_topic(&one, entity->name))
                        (void) state(&one, option, entity->name, from, to, parts);
                if (to && is_same(one.target, kafka) && is_copy(&one, entity->name, arena) &&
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
        PART_EACH (part, parts, MR_PART_ENTITY) {
                const MrEntity entity = part->entity;
                const MrResource *kafka =
                        entity.wanted && mr_streq(entity.kind, TOPIC_ENTITY)
                                ? mr_facts_resource(facts, "Kafka",
                                                    mr_pairs_get(&topic->labels, CLUSTER_LABEL)
                                                            ?: "")
                                : NULL;
                for (size_t i = 0; kafka && retention_at(i); i++)
                        state_option(kafka, facts, &entity, retention_at(i), parts);
        }
}
