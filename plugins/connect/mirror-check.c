/* Warns of options that MirrorMaker's connectors ignore or refuse. */

#include <string.h>

#include "mirror.h"
#include "plugins/common/client-options.h"
#include "plugins/common/java/syntax.h"
#include "plugins/common/safe-defaults.h"
#include "spelling.h"

#define POLICY "replication.policy.class"
#define PACKAGE "org.apache.kafka.connect.mirror."
#define SYNCS_GROUPS "sync.group.offsets.enabled"
#define OF_PRODUCER                                                                                \
        "acks|batch.size|buffer.memory|compression.type|delivery.timeout.ms|linger.ms|max."        \
        "request.size"
#define OF_CONSUMER                                                                                \
        "auto.offset.reset|fetch.max.bytes|fetch.max.wait.ms|fetch.min.bytes|isolation.level|max." \
        "partition.fetch.bytes|max.poll.records"

/* From the ConfigDefs of the three connectors in Kafka 4.3. */
static const char *const names[] = {
        "checkpoints.topic.replication.factor",
        "config.properties.exclude",
        "emit.checkpoints.enabled",
        "emit.checkpoints.interval.seconds",
        "emit.heartbeats.enabled",
        "emit.heartbeats.interval.seconds",
        "emit.offset-syncs.enabled",
        "groups",
        "groups.exclude",
        "heartbeats.replication.enabled",
        "heartbeats.topic.replication.factor",
        "offset-syncs.topic.location",
        "offset-syncs.topic.replication.factor",
        "offset.lag.max",
        "refresh.groups.enabled",
        "refresh.groups.interval.seconds",
        "refresh.topics.enabled",
        "refresh.topics.interval.seconds",
        "replication.factor",
        POLICY,
        "replication.policy.separator",
        SYNCS_GROUPS,
        "sync.group.offsets.interval.seconds",
        "sync.topic.acls.enabled",
        "sync.topic.acls.interval.seconds",
        "sync.topic.configs.enabled",
        "sync.topic.configs.interval.seconds",
        "topics",
        "topics.exclude",
};

static const struct {
        const char *suffix, *pattern, *words;
} forms[] = {
        {".enabled", " *([Tt][Rr][Uu][Ee]|[Ff][Aa][Ll][Ss][Ee]) *", "true or false"},
        {".seconds", " *-?[0-9]+ *", "a whole number"},
        {"replication.factor", " *(-1|[1-9][0-9]*) *", "a positive number or -1"},
        {".location", "source|target", "source or target"},
};

static void check_option(MrParts *parts, const char *where, const MrPair *pair) {
        const char *meant = NULL;

        if (!mr_is_among(pair->key, names, MR_ELEMENTS(names))) {
                for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                        meant = mr_nearer_option(pair->key, meant, names[i]);
                if (meant)
                        java_warn(parts, "UnknownOption",
                                  "%s.config: MirrorMaker has no option %s; did you mean %s?",
                                  where, pair->key, meant);
                return;
        }
        for (size_t i = 0; i < MR_ELEMENTS(forms); i++)
                if (mr_ends_with(pair->key, forms[i].suffix) &&
                    !syntax_has_reference(pair->value) &&
                    !mr_matches(pair->value, forms[i].pattern))
                        java_warn(parts, "InvalidOption",
                                  "%s.config: Connect refuses the connector, because %s must be "
                                  "%s; correct it",
                                  where, pair->key, forms[i].words);
}

/* Connect knows short names only for its plugins, and a policy is none. */
static void check_policy(MrParts *parts, const char *where, const char *class) {
        if (mr_matches(class, " *([A-Za-z]+|org\\.apache\\.kafka\\..*) *") &&
            !mr_matches(class, " *" PACKAGE "(Default|Identity)ReplicationPolicy *"))
                java_warn(parts, "InvalidOption",
                          "%s.config: Kafka has no class %.200s; set " POLICY " to " PACKAGE
                          "IdentityReplicationPolicy, or remove it",
                          where, class);
}

/* Connect's producer writes the copies, and MirrorMaker's own consumer reads them. The prefix
 * "producer." reaches only the producer of offset syncs. Returns the key that works, or NULL. */
static const char *working_key(MrArena *arena, const char *key, bool is_of_source) {
        static const char *const prefixes[] = {"source.",   "target.",   "cluster.",
                                               "producer.", "consumer.", "override."};
        const char *name = key;

        for (size_t i = 0; i < MR_ELEMENTS(prefixes); i++)
                name += mr_starts_with(name, prefixes[i]) ? strlen(prefixes[i]) : 0;
        const char *works =
                mr_matches(name, OF_PRODUCER)   ? mr_arena_strf(arena, "producer.override.%s", name)
                : mr_matches(name, OF_CONSUMER) ? mr_arena_strf(arena, "consumer.%s", name)
                                                : NULL;
        return works && !is_of_source &&
                               (mr_streq(key, works) ||
                                mr_streq(key, mr_arena_strf(arena, "source.consumer.%s", name)))
                       ? NULL
                       : works;
}

/* `config` is that of the source connector, or with `is_of_source` that of its source cluster. */
static void check_clients(MrParts *parts, const char *where, const MrPairs *config,
                          const MrPairs *connector) {
        for (size_t i = 0; i < config->n; i++) {
                const char *key = config->items[i].key,
                           *works = working_key(mr_parts_arena(parts), key, config != connector);
                if (works && !mr_pairs_get(connector, works))
                        java_warn(parts, "IgnoredOption",
                                  "%s.config: %s does not reach the client that copies messages; "
                                  "set %s in the source connector",
                                  where, key, works);
        }
}

static void check_switches(MrParts *parts, const char *where, const char *class,
                           const MrPairs *config) {
        const bool is_checkpoint = strstr(class, "MirrorCheckpoint");
        bool needs_syncs = is_checkpoint;

        for (size_t i = 0; strstr(class, "MirrorSource") && i < config->n; i++)
                needs_syncs |= mr_matches(config->items[i].key, "offset-syncs(-|\\.topic\\.).*");
        for (size_t i = 0; i < config->n; i++) {
                const MrPair *pair = &config->items[i];
                if (mr_streq(pair->value, "false") &&
                    ((is_checkpoint && mr_streq(pair->key, "emit.checkpoints.enabled")) ||
                     (needs_syncs && mr_streq(pair->key, "emit.offset-syncs.enabled"))))
                        java_warn(parts, "InvalidOption",
                                  "%s.config: Connect refuses this connector with a false %s; "
                                  "remove that option, or %s",
                                  where, pair->key,
                                  is_checkpoint ? "the connector"
                                                : "those that begin with offset-syncs");
        }
}

void mirror_check_connector(MrParts *parts, const char *where, const char *class,
                            const MrPairs *config) {
        if (!mr_matches(class ?: "", "(org\\.apache\\.kafka\\..*\\.)?Mirror(Source|Checkpoint|"
                                     "Heartbeat)(Connector)?"))
                return;
        for (size_t i = 0; i < config->n; i++) {
                check_option(parts, where, &config->items[i]);
                if (mr_ends_with(config->items[i].key, ".cluster.bootstrap.servers"))
                        client_check_servers(
                                parts, mr_arena_strf(mr_parts_arena(parts), "%s.config", where),
                                config->items[i].value);
        }
        check_policy(parts, where, mr_pairs_get(config, POLICY) ?: "");
        if (strstr(class, "MirrorSource"))
                check_clients(parts, where, config, config);
        check_switches(parts, where, class, config);
}

/* --- one mirror */

MrPairs mirror_checkpoint_config(const Workers *workers, const Mirror *mirror) {
        const ConnectorSpec *source = mirror->connectors[MIRROR_SOURCE];
        bool follows =
                source && safe_defaults_apply(workers->resource, workers->facts, MR_DEFAULTS_0_9);
        MrPairs config = {};

        for (size_t i = 0; follows && i < source->config.n; i++) {
                const MrPair *pair = &source->config.items[i];
                if (mr_matches(pair->key,
                               "replication\\.policy\\..*|offset-syncs\\.topic\\.location"))
                        mr_pairs_set(workers->arena, &config, pair->key, pair->value);
        }
        options_add(workers->arena, "", &mirror->connectors[MIRROR_CHECKPOINT]->config, &config);
        return config;
}

/* With other values, checkpoints name topics that do not exist, or look for syncs elsewhere. */
static void check_agreement(MrParts *parts, const MrPairs *source, const MrPairs *checkpoint,
                            size_t i) {
        static const MrPair shared[] = {{POLICY, PACKAGE "DefaultReplicationPolicy"},
                                        {"replication.policy.separator", "."},
                                        {"offset-syncs.topic.location", "source"},
                                        {"emit.offset-syncs.enabled", "true"}};

        for (size_t k = 0; k < MR_ELEMENTS(shared); k++)
                if (!mr_streq(class_current(mr_pairs_get(source, shared[k].key) ?: shared[k].value),
                              class_current(mr_pairs_get(checkpoint, shared[k].key)
                                                    ?: shared[k].value)))
                        java_warn(parts, "ReplicationPolicy",
                                  "spec.mirrors[%zu]: the connectors differ in %s, so offsets of "
                                  "groups are not translated; give both the same",
                                  i, shared[k].key);
}

/* Kafka splits each field at its commas. Java refuses "*", and "orders-*" silently matches no
 * "orders-eu". */
static void check_patterns(MrParts *parts, const MrTree *mirror, size_t i) {
        for (size_t k = 0; k < mr_tree_size(mirror); k++) {
                const char *field = mr_tree_key(mirror, k),
                           *text = mr_tree_string(mr_tree_at(mirror, k));
                if (!text || !mr_ends_with(field, "Pattern") || syntax_has_reference(text))
                        continue;
                const char *problem = syntax_check_regex(text, NULL);
                const bool is_read = !mr_starts_with(field, "groups") ||
                                     mr_tree_get(mirror, "checkpointConnector");
                const char *reason = problem && is_read ? "InvalidOption" : "RiskyOption";
                if (mr_matches(text, "^([^[\\\\]*[-_,|(])? *\\*.*"))
                        java_warn(parts, reason,
                                  "spec.mirrors[%zu].%s: this is a regular expression, where * "
                                  "only repeats the character before it; write .* for any text",
                                  i, field);
                else if (problem)
                        java_warn(parts, reason,
                                  "spec.mirrors[%zu].%s: this is not a regular expression, because "
                                  "%s; correct it",
                                  i, field, problem);
        }
}

void mirror_check(const Workers *workers, const MirrorSpec *spec, size_t i, const char *of_source) {
        const Mirror *mirror = (const Mirror *) spec->mirrors.items + i;
        const ConnectorSpec *source = mirror->connectors[MIRROR_SOURCE],
                            *checkpoint = mirror->connectors[MIRROR_CHECKPOINT];

        check_patterns(workers->parts,
                       mr_tree_at(mr_tree_find(workers->resource->tree, "spec.mirrors", false), i),
                       i);
        if (!source)
                return;
        if (mirror_source(spec, mirror) != mirror_home_cluster(spec))
                check_clients(workers->parts, of_source,
                              &mirror_source(spec, mirror)->home.client.config, &source->config);
        if (checkpoint) {
                MrPairs config = mirror_checkpoint_config(workers, mirror);
                check_agreement(workers->parts, &source->config, &config, i);
        }
        if (mr_is_word(mr_pairs_get(&source->config, SYNCS_GROUPS), "true") &&
            !(checkpoint && mr_pairs_get(&checkpoint->config, SYNCS_GROUPS)))
                java_warn(workers->parts, "IgnoredOption",
                          "spec.mirrors[%zu].sourceConnector.config: only the checkpointConnector "
                          "reads " SYNCS_GROUPS "; set it there",
                          i);
}
