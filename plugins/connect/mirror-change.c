/* Connect keeps the offsets of a mirror under the names of its connectors, which have both aliases.
 * The policy names the copies of the topics. A change of either, or of the source, waits for an
 * approval, and the connectors meanwhile keep their names and these options. */

#include "mirror.h"

#include <string.h>

#include "plugins/common/effect.h"
#include "plugins/common/java/classes.h"
#include "plugins/common/mirrored.h"

#define SOURCE_ALIAS "source.cluster.alias"
#define SOURCE_SERVERS "source.cluster." SERVERS_OPTION
#define SOURCES "sources" /* in EFFECT_RECORD: connector → the servers in the spec */
#define RENAMED "the mirror goes on in other topics, which lack what it has copied"
#define SYNCS "the mirror forgets how to translate the offsets of groups"

const EffectRow mirror_effects[] = {
        {"@(source|target).cluster.alias",
         {EFFECT_HIDES, .what = "the mirror loses its offsets, and copies all messages again"}},
        {"replication.policy.class",
         {EFFECT_HIDES, .what = RENAMED,
          .usual = "org.apache.kafka.connect.mirror.DefaultReplicationPolicy"}},
        {"replication.policy.separator", {EFFECT_HIDES, .what = RENAMED, .usual = "."}},
        {"replication.policy.internal.topic.separator.enabled",
         {EFFECT_CLIENTS, .what = "with a separator of its own, " SYNCS, .usual = "true"}},
        {"offset-syncs.topic.location", {EFFECT_HIDES, .what = SYNCS, .usual = "source"}},
        /* Also a first one. Connect documents a fallback to the workers' topic, but a missing
         * offset overwrites that one with null (ConnectorOffsetBackingStore.get). */
        {"offsets.storage.topic", {EFFECT_HIDES, .what = "the mirror may lose its offsets"}},
        {},
};

static const Effect other_mirror = {
        EFFECT_CLIENTS, .what = "if its source is the same Kafka, it copies all messages again"};

static const MrTree *config_of(const Workers *workers, const char *name) {
        return mr_tree_get(mr_facts_entity(workers->facts, CONNECTOR_ENTITY, name).found, "config");
}

static bool has_same_source(const Workers *workers, const MrTree *old, const MrPairs *config) {
        const char *ns = workers->resource->ns, *servers = mr_tree_get_string(old, SOURCE_SERVERS);

        return !servers || client_servers_overlap(workers, ns, servers, ns,
                                                  mr_pairs_get(config, SOURCE_SERVERS));
}

/* The name under which it runs, or NULL. A mirror from another alias and address is a new one. */
static const char *present_name(const Workers *workers, const MirrorConnectors *all,
                                const MirrorConnector *one) {
        const MrTree *entities =
                mr_tree_get(mr_facts_view(workers->facts, MR_SYSTEM_VIEW), "entities");
        const char *replaced = NULL;

        if (config_of(workers, one->name))
                return one->name;
        for (size_t i = 0; i < mr_tree_size(entities); i++) {
                const char *name = mr_below(mr_tree_key(entities, i), CONNECTOR_ENTITY);
                for (size_t k = 0; k < all->n; k++)
                        name = mr_streq(name, all->items[k].name) ? NULL : name;
                const MrTree *old = name ? config_of(workers, name) : NULL;
                if (!mr_streq(mr_tree_get_string(old, "connector.class"), one->class))
                        continue;
                if (strncmp(name, one->name, strcspn(name, ">") + 1) == 0 ||
                    has_same_source(workers, old, &one->config))
                        return mr_arena_strdup(workers->arena, name);
                replaced = name;
        }
        if (replaced)
                effect_state(workers->parts, &other_mirror, "a connector", replaced, one->name);
        return NULL;
}

/* Adds the options that have a row, or those that have none. */
static void pick(MrArena *arena, const MrPairs *options, bool with_row, MrPairs *to) {
        for (size_t i = 0; i < options->n; i++)
                if (!!effect_row(mirror_effects, options->items[i].key) == with_row)
                        mr_pairs_set(arena, to, options->items[i].key,
                                     class_current(options->items[i].value));
}

Hiding mirror_source_change(MrArena *arena, const MrFacts *facts, const char *ns, const MrTree *old,
                            const MrPairs *config) {
        static const Effect effect = {
                EFFECT_HIDES,
                .what = "if that is another Kafka, the mirror keeps its offsets and may skip "
                        "messages; give such a source another alias"};
        const char *from = mr_tree_get_string(old, SOURCE_SERVERS),
                   *to = mr_pairs_get(config, SOURCE_SERVERS);

        if (!to || !client_may_move(facts, ns, from, to))
                return (Hiding){};
        const MrResource *kafka = mirrored_kafka(facts, ns, from);
        if (kafka && kafka == mirrored_kafka(facts, ns, to))
                return (Hiding){};
        return (Hiding){effect_text(arena, &effect, "the source", from, to),
                        mr_arena_strf(arena, "%s\n%s", from, to)};
}

static Hiding joined(MrArena *arena, Hiding a, Hiding b) {
        if (!a.text || !b.text)
                return a.text ? a : b;
        return (Hiding){mr_arena_strf(arena, "%s; %s", a.text, b.text),
                        mr_arena_strf(arena, "%s\n%s", a.identity, b.identity)};
}

/* On hosts, the addresses of a Kafka's service change with its brokers. So only an edit of the
 * spec counts, if the status has the servers that it had. */
static const char *recorded_source(const Workers *workers, const char *name) {
        return mr_tree_get_string(mr_tree_find(mr_resource_status(workers->resource),
                                               EFFECT_RECORD "." SOURCES, false),
                                  name);
}

/* Returns whether a change waits. */
static bool guard(const Workers *workers, const char *name, MirrorConnector *connector) {
        const MrTree *old = config_of(workers, name);
        MrArena *arena = workers->arena;
        MrPairs options = mr_pairs_of(arena, old), from = {}, to = {};
        /* The connectors of one mirror share an approval for the same change. */
        const char *mirror = mr_arena_strf(arena, "the mirror from %s",
                                           mr_pairs_get(&options, SOURCE_ALIAS) ?: name);

        pick(arena, &options, true, &from);
        pick(arena, &connector->config, true, &to);
        Hiding change = effects_compare(workers->parts, mirror_effects,
                                        mr_arena_strf(arena, "in %s, ", mirror), &from, &to);
        /* A connector's own options can replace the aliases, but not those in its name. */
        if (!change.text && !mr_streq(name, connector->name))
                change = (Hiding){effect_text(arena,
                                              &effect_row(mirror_effects, SOURCE_ALIAS)->effect,
                                              "the name of a connector", name, connector->name),
                                  mr_arena_strf(arena, "%s\n%s", name, connector->name)};
        const char *recorded = recorded_source(workers, name);
        if (!recorded || client_may_move(workers->facts, workers->resource->ns, recorded,
                                         connector->written_source))
                change = joined(arena, change,
                                mirror_source_change(arena, workers->facts, workers->resource->ns,
                                                     old, &connector->config));
        if (!change.text || !effect_wait(workers->parts, workers->facts, mirror, change, NULL))
                return false;
        pick(arena, &connector->config, false, &from);
        connector->config = from;
        /* With its old offsets, it would skip messages of another source. */
        connector->keeps_config = mr_tree_get(old, SOURCE_SERVERS) &&
                                  !mr_streq(mr_pairs_get(&options, SOURCE_SERVERS),
                                            mr_pairs_get(&from, SOURCE_SERVERS));
        connector->name = name;
        return true;
}

/* A source is recorded once its connector runs with it. */
void mirror_guard_state(const Workers *workers, MirrorConnectors *connectors, MrTree *status) {
        for (size_t i = 0; !workers->resource->is_deleted && i < connectors->n; i++) {
                MirrorConnector *one = &connectors->items[i];
                const char *name = present_name(workers, connectors, one),
                           *servers = mr_pairs_get(&one->config, SOURCE_SERVERS);
                const bool runs =
                        name && !guard(workers, name, one) &&
                        mr_streq(mr_tree_get_string(config_of(workers, name), SOURCE_SERVERS),
                                 servers);
                const char *source =
                        runs ? one->written_source : recorded_source(workers, one->name);
                if (source)
                        mr_tree_set_string(
                                mr_tree_need_map(mr_tree_need_map(status, EFFECT_RECORD), SOURCES),
                                one->name, source);
        }
}
