/* Connect keeps the position of a sink in its consumer group. That of a source is in a topic, under
 * the connector's name and a key that its plugin chooses. Only the values of options with a known
 * effect are shown, and none of them is secret. */

#include "connector.h"

#include <string.h>

#include "plugins/common/java/classes.h"
#include "plugins/common/mirrored.h"
#include "plugins/connect/mirror.h"

#define CLASS "connector.class"
#define GROUP "consumer.override.group.id"
#define OFFSETS "offsets.storage.topic"
#define SYNCS "offset-syncs.topic.location"
#define DEBEZIUM "io\\.debezium\\..*|(Postgres|MySql|MariaDb|MongoDb|SqlServer|Oracle)(Connector)?"

static const EffectRow effects[] = {
        /* A mirror has patterns here, and copies all topics by default. */
        {"topics",
         {EFFECT_CLIENTS, WHEN_LOSES, "a topic that only the old value matches is no longer read",
          ".*"},
         .hides_values = true},
        {"errors.tolerance",
         {EFFECT_CLIENTS, WHEN_GAINS, "it skips each message that fails", "none", "all"}},
        {"producer.override.acks",
         {EFFECT_CLIENTS, WHEN_GAINS, "a broker that fails may lose its messages", "all", "0,1"}},
        {MIRRORED_SYNC
         "|name|tasks.max|errors.log.*|consumer.override.@(heartbeat.interval|session.timeout).ms",
         {EFFECT_NONE}},
        {},
};

typedef struct Edit {
        const Connector *connector;
        const MrTree *from, *to;
        MrTree *stated; /* keys */
} Edit;

/* Connect also accepts a class without its package, and without the word at its end. */
static char *short_class(const char *class) {
        const char *dot = strrchr(class, '.'), *name = dot ? dot + 1 : class;

        return mr_strndup(
                name, strlen(name) - (mr_ends_with(name, "Connector") ? strlen("Connector") : 0));
}

bool connector_is_mirror(const char *class) {
        _cleanup_free_ char *name = short_class(class);

        return mr_streq(name, "MirrorSource");
}

bool connector_is_of_mirror_maker(const char *class) {
        _cleanup_free_ char *name = short_class(class);

        return mr_matches(name, "Mirror(Source|Checkpoint|Heartbeat)");
}

static const char *value_in(const MrTree *config, const char *key, const char *former) {
        return class_current(mr_tree_get_string(config, key)
                                     ?: former ? mr_tree_get_string(config, former)
                                               : NULL);
}

/* `former` is an earlier name of the option, or NULL. */
static void state_as(const Edit *edit, const char *key, const char *former, Effect effect) {
        const Connector *connector = edit->connector;

        mr_tree_set_bool(edit->stated, key, true);
        mr_tree_set_bool(edit->stated, former ?: key, true);
        effect_state(connector->out->parts, &effect,
                     mr_arena_strf(connector->arena, "in connector %s, %s", connector->name, key),
                     value_in(edit->from, key, former), value_in(edit->to, key, former));
}

static void state_if(const Edit *edit, bool applies, const char *key, Effect effect) {
        state_as(edit, key, NULL, applies ? effect : (Effect){EFFECT_NONE});
}

static void state_class(const Edit *edit) {
        const char *old = mr_tree_get_string(edit->from, CLASS) ?: "";
        _cleanup_free_ char *from = short_class(old), *to = short_class(edit->connector->class);

        state_if(edit,
                 !mr_streq(from, to) || (strchr(old, '.') && strchr(edit->connector->class, '.')),
                 CLASS,
                 (Effect){EFFECT_CLIENTS,
                          .what = "the new class may not go on from the old offsets"});
}

/* Only its name tells what a class is. Even a first topic of its own loses the offsets of a source;
 * see mirror_effects. */
static void state_offsets(const Edit *edit, const Client *home) {
        const Connector *connector = edit->connector;
        _cleanup_free_ char *name = short_class(connector->class);

        state_if(edit, !mr_ends_with(name, "Sink"), OFFSETS,
                 (Effect){EFFECT_LOSS, .what = "it may lose its offsets, and send messages again",
                          .usual = connect_offsets_topic(connector->arena, connector->cluster)});
        state_if(edit, !mr_ends_with(name, "Source"), GROUP,
                 (Effect){EFFECT_LOSS,
                          .what = "the sink loses its offsets, so it reads messages again or skips "
                                  "them",
                          .usual = mr_pairs_get(&home->config, "consumer.group.id")
                                           ?: mr_arena_strf(connector->arena, "connect-%s",
                                                            connector->name)});
}

static void state_servers(const Edit *edit, const char *key, const char *usual) {
        const Connector *connector = edit->connector;

        state_if(edit,
                 client_may_move(connector->facts, connector->resource->ns,
                                 mr_tree_get_string(edit->from, key) ?: usual,
                                 mr_tree_get_string(edit->to, key) ?: usual),
                 key,
                 (Effect){EFFECT_CLIENTS,
                          .what = "if that is another Kafka, its offsets do not fit, and it may "
                                  "skip or repeat messages",
                          .usual = usual});
}

/* Its release 2 has renamed two of these options. */
static void state_debezium(const Edit *edit) {
        static const struct {
                const char *key, *former, *usual, *what;
        } rows[] = {
                {"topic.prefix", "database.server.name",
                 .what = "it loses its offsets, and begins again in other topics"},
                {"schema.history.internal.kafka.topic", "database.history.kafka.topic",
                 .what = "it loses the history of the schemas, and cannot go on from its offsets"},
                {"slot.name", .usual = "debezium",
                 .what = "a new slot lacks the changes since its offsets"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(rows); i++)
                if (rows[i].usual || value_in(edit->from, rows[i].key, rows[i].former))
                        state_as(edit, rows[i].key, rows[i].former,
                                 (Effect){EFFECT_LOSS, .what = rows[i].what,
                                          .usual = rows[i].usual});
}

/* Here the connector's name has no aliases. Without that of its source it has never run, and that
 * of its target only names a topic of syncs in the source. */
static void state_mirror_option(const Edit *edit, const char *key) {
        bool is_target = mr_streq(key, "target.cluster.alias");
        const EffectRow *row = effect_row(mirror_effects, is_target ? SYNCS : key);

        if (!row || mr_streq(key, OFFSETS))
                return;
        Effect effect = row->effect;
        effect.kind = effect.kind == EFFECT_HIDES ? EFFECT_LOSS : effect.kind;
        effect.usual = is_target ? "target" : effect.usual;
        state_if(edit,
                 is_target ? !mr_streq(mr_tree_get_string(edit->from, SYNCS), "target")
                           : effect.usual || mr_tree_get(edit->from, key),
                 key, effect);
}

static void state_position(const Edit *edit) {
        const Connector *connector = edit->connector;
        const Client *home = &((const ConnectSpec *) connector->cluster->spec)->home.client;

        state_class(edit);
        state_offsets(edit, home);
        state_servers(edit, "consumer.override." SERVERS_OPTION, home->servers);
        state_servers(edit, "producer.override." SERVERS_OPTION, home->servers);
        if (mr_matches(connector->class, DEBEZIUM))
                state_debezium(edit);
        if (!connector_is_mirror(connector->class))
                return;
        /* resource.c asks for an approval of another source. */
        state_if(edit, false, "source.cluster." SERVERS_OPTION, (Effect){});
        for (size_t i = 0; i < mr_tree_size(edit->from); i++)
                state_mirror_option(edit, mr_tree_key(edit->from, i));
        for (size_t i = 0; i < mr_tree_size(edit->to); i++)
                state_mirror_option(edit, mr_tree_key(edit->to, i));
}

/* No pass sees the topics of both clusters, so each option that is newly copied counts as a loss.
 */
static void state_copied_retention(const Edit *edit) {
        static const char *const keys[] = {"retention.ms", "retention.bytes", "cleanup.policy"};
        const Connector *connector = edit->connector;
        const Mirrored from = {.config = edit->from, .is_before_4 = true},
                       to = {.config = edit->to, .is_before_4 = true};
        const char *key = NULL, *ns = connector->resource->ns;

        for (size_t i = 0; !key && i < MR_ELEMENTS(keys); i++)
                if (mirrored_has_option(&to, keys[i]) &&
                    (!mirrored_has_option(&from, keys[i]) ||
                     (mirrored_has_defaults(&to) && !mirrored_has_defaults(&from))))
                        key = keys[i];
        if (!key)
                return;
        const MrResource *source = mirrored_kafka(
                                 connector->facts, ns,
                                 mr_tree_get_string(edit->to, "source.cluster." SERVERS_OPTION)),
                         *target = mirrored_kafka(
                                 connector->facts, ns,
                                 mr_tree_get_string(edit->to, "target.cluster." SERVERS_OPTION));
        effect_line(connector->out->parts, source && target ? EFFECT_LOSS : EFFECT_CLIENTS,
                    mr_arena_strf(connector->arena,
                                  "connector %s begins to copy %s from %s to %s: where the source "
                                  "keeps less, messages of the copies are deleted",
                                  connector->name, key, source ? source->name : "its source",
                                  target ? target->name : "its target"));
}

/* mirror-change.c states the clusters and the position of a KafkaMirrorMaker2. */
static MrPairs others_in(const Edit *edit, const MrTree *config) {
        const Connector *connector = edit->connector;
        MrPairs all = mr_pairs_of(connector->arena, config), others = {};

        for (const MrPair *one = all.items; one && one < all.items + all.n; one++)
                if (connector->resource->kind == &connector_kind
                            ? !mr_tree_get(edit->stated, one->key)
                            : !effect_row(mirror_effects, one->key) &&
                                      !mr_matches(one->key, "(source|target)\\.cluster\\..*"))
                        mr_pairs_set(connector->arena, &others, one->key,
                                     class_current(one->value));
        return others;
}

void connector_state_changes(const Connector *connector) {
        _cleanup_(mr_tree_freep) MrTree *stated = mr_tree_new_map();
        const Edit edit = {connector, mr_tree_get(connector->fact.found, "config"),
                           mr_tree_get(connector->wanted, "config"), stated};

        if (!edit.from || !edit.to || !connector->change)
                return;
        if (connector->resource->kind == &connector_kind)
                state_position(&edit);
        if (connector_is_mirror(connector->class))
                state_copied_retention(&edit);
        const char *where = mr_arena_strf(connector->arena, "in connector %s, ", connector->name);
        const MrPairs from = others_in(&edit, edit.from), to = others_in(&edit, edit.to);
        effects_compare(connector->out->parts, effects, where, &from, &to);
        effects_state_others(connector->out->parts, effects, where, &from, &to);
}
