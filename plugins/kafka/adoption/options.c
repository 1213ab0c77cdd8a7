/* The inherited options of a node. */

#include "inherited.h"

#include <inttypes.h>
#include <string.h>

#include "plugins/kafka/listeners/listener.h"
#include "plugins/kafka/spec/listener-lists.h"

static const char *secret_name(const KafkaCluster *cluster) {
        return mr_arena_strf(cluster->arena, "%s-inherited", cluster->resource->name);
}

static const char *secret_key(MrArena *arena, const InheritedNode *entry, const char *option) {
        return entry ? mr_arena_strf(arena, "%" PRId64 ".%s", entry->id, option) : option;
}

/* Without an entry, adds the options of all nodes. */
static void add_written(const KafkaCluster *cluster, const InheritedNode *entry, MrPairs *pairs) {
        const InheritedOptions *options =
                entry ? &entry->options : &cluster->spec->inherited->options;
        MrArena *arena = cluster->arena;

        for (size_t i = 0; i < options->config.n; i++)
                mr_pairs_set(arena, pairs,
                             mr_parts_literal(cluster->parts, options->config.items[i].key),
                             mr_parts_literal(cluster->parts, options->config.items[i].value));
        for (size_t i = 0; i < options->secret_config.n; i++) {
                const char *key = options->secret_config.items[i];
                mr_pairs_set(arena, pairs, key,
                             mr_arena_strf(arena, "@{secret:%s/%s}", secret_name(cluster),
                                           secret_key(arena, entry, key)));
        }
}

static MrPairs options_of(const KafkaCluster *cluster, const InheritedNode *entry) {
        MrPairs pairs = {};

        add_written(cluster, NULL, &pairs);
        add_written(cluster, entry, &pairs);
        return pairs;
}

/* The listeners tell the former roles, also of a node that has left since. */
static bool had_role(const KafkaCluster *cluster, const InheritedNode *entry, bool of_broker) {
        MrPairs options = options_of(cluster, entry);
        MrStrings names = inherited_names(cluster->arena, &options);

        for (size_t i = 0; inherited_is_adopted(entry) && i < names.n; i++)
                if (inherited_is_of_controllers(cluster->arena, &options, names.items[i]) !=
                    of_broker)
                        return true;
        return false;
}

MrPairs inherited_broker_options(const KafkaCluster *cluster) {
        INHERITED_EACH (entry, cluster->spec->inherited)
                if (had_role(cluster, entry, true))
                        return options_of(cluster, entry);
        return options_of(cluster, NULL);
}

static const char *own_value(const KafkaCluster *cluster, const InheritedNode *entry,
                             const char *key) {
        if (!mr_strings_has(&entry->options.secret_config, key))
                return mr_pairs_get(&entry->options.config, key);
        return mr_facts_secret(cluster->facts, secret_name(cluster),
                               secret_key(cluster->arena, entry, key))
                       ?: "";
}

/* A later node gets what all adopted nodes of its role agree on. */
static void add_of_role(const KafkaCluster *cluster, bool of_broker, MrPairs *pairs) {
        const InheritedNode *first = NULL;
        MrStrings differing = {};
        MrPairs own = {};

        INHERITED_EACH (entry, cluster->spec->inherited) {
                if (!had_role(cluster, entry, of_broker))
                        continue;
                if (!first)
                        add_written(cluster, first = entry, &own);
                for (size_t i = 0; i < own.n; i++)
                        if (!mr_streq(own_value(cluster, first, own.items[i].key),
                                      own_value(cluster, entry, own.items[i].key)))
                                mr_strings_add(cluster->arena, &differing, own.items[i].key);
        }
        for (size_t i = 0; i < own.n; i++)
                if (!mr_strings_has(&differing, own.items[i].key))
                        mr_pairs_set(cluster->arena, pairs, own.items[i].key, own.items[i].value);
}

MrPairs inherited_options(const KafkaCluster *cluster, const KafkaNode *node) {
        MrPairs pairs = {};

        add_written(cluster, NULL, &pairs);
        if (!inherited_is_adopted(node->entry))
                add_of_role(cluster, node->is_broker, &pairs);
        if (node->entry)
                add_written(cluster, node->entry, &pairs);
        return pairs;
}

/* --- in server.properties */

bool inherited_uses_own_tls(const KafkaCluster *cluster) {
        LISTENER_EACH (listener, cluster->spec->kafka)
                if (listener->tls &&
                    (!listener->inherited || listener_key_pair_file(cluster->arena, listener)))
                        return true;
        return cluster->traffic > TRAFFIC_INHERITED;
}

/* Whether the key is of a listener whose option millrace derives from the spec. */
static bool is_of_own_listener(const KafkaCluster *cluster, const char *key) {
        const Listener *listeners = cluster->spec->kafka->listeners.items;
        MrArena *arena = cluster->arena;

        for (size_t i = 0; i < cluster->spec->kafka->listeners.n; i++) {
                const Listener *listener = &listeners[i];
                if ((!listener->inherited || listener_key_pair_file(arena, listener)) &&
                    mr_starts_with(key, listener_key(arena, listener_id(arena, listener),
                                                     listener->inherited ? "ssl.key" : "")))
                        return true;
        }
        return false;
}

static bool is_replaced(const KafkaCluster *cluster, const KafkaNode *node, const char *key) {
        static const char *const of_traffic[] = {
                OPTION_OF_BROKERS, "security.inter.broker.protocol", OPTION_CONTROL_PLANE,
                OPTION_VOTERS, BOOTSTRAP_SERVERS};

        return mr_streq(key, OPTION_ADVERTISED) || mr_streq(key, OPTION_AUTO_JOIN) ||
               is_of_own_listener(cluster, key) ||
               (cluster->traffic >= TRAFFIC_SWITCHED &&
                mr_is_among(key, of_traffic, MR_ELEMENTS(of_traffic))) ||
               (cluster->traffic >= TRAFFIC_OPENED && mr_streq(key, "early.start.listeners")) ||
               (node->mode == MODE_KRAFT && mr_starts_with(key, "zookeeper."));
}

/* These must not reach millrace's listeners. Kafka refuses a PEM file beside a password, and a
 * listener cannot unset an option. */
static bool is_of_identity(const char *key) {
        return mr_matches(key,
                          "ssl\\.(keystore\\..*|truststore\\..*|key\\.password|client\\.auth|"
                          "principal\\.mapping\\.rules|endpoint\\.identification\\.algorithm)");
}

/* Turns an option for all listeners into one for each inherited listener that it applies to. */
static void confine(const KafkaCluster *cluster, const KafkaNode *node, MrPair option,
                    MrPairs *pairs) {
        MrArena *arena = cluster->arena;
        MrStrings names = inherited_open(cluster, node),
                  controllers = inherited_words(arena, &node->inherited, OPTION_OF_CONTROLLERS);

        for (size_t i = 0; cluster->traffic < TRAFFIC_OWN && i < controllers.n; i++)
                mr_strings_add(arena, &names, controllers.items[i]);
        for (size_t i = 0; i < names.n; i++) {
                const char *protocol = inherited_protocol(arena, &node->inherited, names.items[i]),
                           *key = listener_key(arena, names.items[i], option.key);
                /* A listener with SASL ignores the general ssl.client.auth (KIP-684). */
                bool applies =
                        mr_streq(protocol, "SSL") || (mr_streq(protocol, "SASL_SSL") &&
                                                      !mr_streq(option.key, "ssl.client.auth"));
                if (applies && !mr_pairs_get(&node->inherited, key) &&
                    !is_of_own_listener(cluster, key))
                        mr_pairs_set(arena, pairs, key, option.value);
        }
}

static bool has_path(const KafkaNode *node, const char *path) {
        for (size_t i = 0; i < storage_volumes(node->storage); i++)
                if (mr_streq(inherited_directory(node, i), path))
                        return true;
        return false;
}

/* A broker does not start if its cordon names a directory that it lacks. */
static const char *cordon_of(const KafkaCluster *cluster, const KafkaNode *node, const char *list) {
        MrStrings paths = inherited_split(cluster->arena, list);
        const char *kept = NULL;
        bool is_whole = true;

        for (size_t i = 0; i < paths.n; i++) {
                bool was_its = false;
                for (int64_t id = 0; inherited_path(node->entry, id); id++)
                        was_its |= mr_streq(inherited_path(node->entry, id), paths.items[i]);
                if (was_its ? has_path(node, paths.items[i])
                            : inherited_is_adopted(node->entry) || mr_streq(paths.items[i], "*"))
                        kept = list_append(cluster->arena, kept, paths.items[i]);
                else
                        is_whole = false;
        }
        return is_whole ? list : kept ?: "";
}

void inherited_add_options(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *pairs) {
        for (size_t i = 0; i < node->inherited.n; i++) {
                MrPair option = node->inherited.items[i];
                if (is_replaced(cluster, node, option.key))
                        continue;
                if (node->is_broker && mr_streq(option.key, "cordoned.log.dirs"))
                        option.value = cordon_of(cluster, node, option.value);
                if (is_of_identity(option.key) && inherited_uses_own_tls(cluster))
                        confine(cluster, node, option, pairs);
                else if (!mr_pairs_get(pairs, option.key) ||
                         (node->entry && own_value(cluster, node->entry, option.key)))
                        mr_pairs_set(cluster->arena, pairs, option.key, option.value);
        }
}

void inherited_record_auto_join(const KafkaCluster *cluster, const KafkaNode *node,
                                MrPairs *settings) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        const char *value = fact ? mr_tree_get_string(mr_node_told(fact), OPTION_AUTO_JOIN) : NULL;

        if (value && !node->leaves)
                mr_pairs_set(cluster->arena, settings, OPTION_AUTO_JOIN,
                             mr_arena_strdup(cluster->arena, value));
}

bool inherited_joins_by_itself(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        return fact &&
               strcasestr(mr_tree_get_string(fact->settings, OPTION_AUTO_JOIN) ?: "", "true");
}
