/* Builds server.properties: the user's options, overridden by those derived from the spec. */

#include "properties.h"

#include <inttypes.h>
#include <string.h>

#include "authorization.h"
#include "defaults.h"
#include "inherited.h"
#include "internal/kafka-rules.h"
#include "metrics.h"
#include "overrides.h"
#include "plugins/common/secret-settings.h"
#include "plugins/kafka/adoption/frozen.h"
#include "plugins/kafka/adoption/inherited.h"
#include "plugins/kafka/cluster/look.h"
#include "plugins/kafka/cluster/relocation.h"
#include "plugins/kafka/listeners/ids.h"
#include "plugins/kafka/listeners/listener.h"
#include "plugins/kafka/listeners/moved.h"
#include "plugins/kafka/listeners/oauth.h"
#include "plugins/kafka/listeners/outer.h"
#include "plugins/kafka/options/options.h"
#include "plugins/kafka/quorum/dynamic.h"
#include "plugins/kafka/quorum/quorum.h"
#include "plugins/kafka/spec/listener-lists.h"
#include "providers.h"
#include "quotas.h"
#include "same-values.h"
#include "sdk/properties.h"
#include "tiered-change.h"
#include "tiered.h"

typedef struct Writer {
        const KafkaCluster *cluster;
        const KafkaNode *node;
        MrPairs pairs;
} Writer;

static void set(Writer *writer, const char *key, const char *value) {
        mr_pairs_set(writer->cluster->arena, &writer->pairs, key, value);
}

static void set_for(Writer *writer, const char *listener, const char *key, const char *value) {
        set(writer, listener_key(writer->cluster->arena, listener, key), value);
}

static void set_keystore(Writer *writer, const char *listener, const char *file) {
        set_for(writer, listener, "ssl.keystore.type", "PEM");
        set_for(writer, listener, "ssl.keystore.location",
                mr_arena_strf(writer->cluster->arena, "@{file:%s}", file));
}

static void set_truststore(Writer *writer, const char *listener, const char *file) {
        set_for(writer, listener, "ssl.truststore.type", "PEM");
        set_for(writer, listener, "ssl.truststore.location",
                mr_arena_strf(writer->cluster->arena, "@{file:%s}", file));
        set_for(writer, listener, "ssl.client.auth", "required");
}

static const char *key_pair_of_node(const Writer *writer) {
        return mr_arena_strf(writer->cluster->arena, "%s.pem", writer->node->name);
}

/* A listener only nodes of the cluster may use. */
static void set_internal(Writer *writer, const char *listener) {
        set_keystore(writer, listener, key_pair_of_node(writer));
        set_truststore(writer, listener, "cluster-ca.crt");
}

static void set_custom(Writer *writer, const char *id, const Listener *listener, MrParts *parts) {
        const MrPairs *config = &listener->authentication->config;

        /* A per-listener option in spec.kafka.config wins over listenerConfig. */
        for (size_t i = 0; i < config->n; i++)
                if (!listener_option_is_forbidden(config->items[i].key) &&
                    !mr_pairs_get(&writer->pairs,
                                  listener_key(writer->cluster->arena, id, config->items[i].key)))
                        set_for(writer, id, mr_parts_literal(parts, config->items[i].key),
                                listener_secret_text(parts, listener,
                                                     properties_value(writer->cluster->arena,
                                                                      config->items[i].value)));
}

static void set_listener(Writer *writer, const Listener *listener, MrParts *parts) {
        MrArena *arena = writer->cluster->arena;
        const char *id = listener_id(arena, listener),
                   *file = listener_keystore_file(writer->cluster, listener);

        if (listener->inherited) {
                if (file)
                        set_keystore(writer, id, file);
                return listener_add_limits(arena, listener, &writer->pairs);
        }
        /* Custom options go first, so that the reserved options below override them. */
        if (listener_has(listener, AUTHENTICATION_CUSTOM))
                set_custom(writer, id, listener, parts);
        if (listener->tls)
                set_keystore(writer, id, file ? file : key_pair_of_node(writer));
        if (listener_has(listener, AUTHENTICATION_TLS))
                set_truststore(writer, id, "clients-ca.crt");
        if (listener_has(listener, AUTHENTICATION_SCRAM_SHA_512)) {
                set_for(writer, id, "sasl.enabled.mechanisms", "SCRAM-SHA-512");
                set_for(writer, id, "scram-sha-512.sasl.jaas.config",
                        "org.apache.kafka.common.security.scram.ScramLoginModule required;");
                if (listener_limits_sessions(writer->cluster, listener))
                        set_for(writer, id, "scram-sha-512." SESSION_OPTION, SESSION_MS);
        }
        if (listener_has(listener, AUTHENTICATION_OAUTH))
                oauth_add_options(writer->cluster, listener, id, &writer->pairs, parts);
        listener_add_limits(arena, listener, &writer->pairs);
}

/* An inherited map may have the name already. */
static void add_protocol(const Writer *writer, Addresses *addresses, const char *id,
                         const char *protocol) {
        MrArena *arena = writer->cluster->arena;
        MrStrings known = inherited_split(arena, addresses->protocols);
        const char *item = mr_arena_strf(arena, "%s:%s", id, protocol);

        if (!mr_strings_has(&known, item))
                addresses->protocols = list_append(arena, addresses->protocols, item);
}

static void add_address(const Writer *writer, Addresses *addresses, const char *id,
                        const char *endpoint, const char *protocol) {
        MrArena *arena = writer->cluster->arena;

        addresses->bound =
                list_append(arena, addresses->bound,
                            mr_arena_strf(arena, "%s://0.0.0.0:@{bind:%s}", id, endpoint));
        add_protocol(writer, addresses, id, protocol);
}

static void advertise(const Writer *writer, Addresses *addresses, const char *id,
                      const char *address) {
        MrArena *arena = writer->cluster->arena;

        addresses->advertised = list_append(arena, addresses->advertised,
                                            mr_arena_strf(arena, "%s://%s", id, address));
}

static const char *address_of(const Writer *writer, const char *endpoint) {
        const char *node = writer->node->name;

        return outer_address(writer->cluster, writer->node, endpoint)
                       ?: mr_arena_strf(writer->cluster->arena, "@{addr:%s}:@{port:%s/%s}", node,
                                        node, endpoint);
}

static void add_listener_address(Writer *writer, Addresses *addresses, const Listener *listener) {
        MrArena *arena = writer->cluster->arena;
        const char *id = listener_id(arena, listener);

        add_address(writer, addresses, id, listener_endpoint(arena, listener),
                    listener_protocol(listener));
        advertise(writer, addresses, id,
                  listener_address(arena,
                                   listener_host_in_use(writer->cluster, listener, writer->node),
                                   listener_advertised_port(arena, listener, writer->node)));
}

static void add_internal_address(Writer *writer, Addresses *addresses, const char *id,
                                 const char *endpoint) {
        add_address(writer, addresses, id, endpoint, "SSL");
        advertise(writer, addresses, id, address_of(writer, endpoint));
        set_internal(writer, id);
}

static void add_broker_addresses(Writer *writer, Addresses *addresses, MrParts *parts) {
        if (frozen_has_control_plane(writer->cluster))
                add_internal_address(writer, addresses, LISTENER_CONTROL, ENDPOINT_CONTROL);
        if (writer->cluster->traffic > TRAFFIC_INHERITED)
                add_internal_address(writer, addresses, writer->cluster->replication_listener,
                                     ENDPOINT_REPLICATION);
        if (writer->cluster->traffic >= TRAFFIC_SWITCHED)
                set(writer, "inter.broker.listener.name", writer->cluster->replication_listener);
        LISTENER_EACH (listener, writer->cluster->spec->kafka) {
                if (!listener->inherited)
                        add_listener_address(writer, addresses, listener);
                set_listener(writer, listener, parts);
        }
}

static void add_controller_address(Writer *writer, Addresses *addresses) {
        add_address(writer, addresses, writer->cluster->control_listener, ENDPOINT_CONTROL, "SSL");
        /* Controllers advertise an address since 3.9. Older releases reject it. */
        if (kafka_version_is_at_least(writer->cluster->version, 3, 9))
                advertise(writer, addresses, writer->cluster->control_listener,
                          address_of(writer, ENDPOINT_CONTROL));
}

static void set_addresses(Writer *writer, MrParts *parts) {
        const KafkaCluster *cluster = writer->cluster;
        Addresses addresses = {};

        inherited_add_addresses(cluster, writer->node, &addresses);
        if (writer->node->is_controller && cluster->traffic > TRAFFIC_INHERITED)
                add_controller_address(writer, &addresses);
        if (writer->node->is_broker)
                add_broker_addresses(writer, &addresses, parts);
        /* A migrating controller sends the metadata to brokers that still use ZooKeeper. */
        if (!writer->node->is_broker && writer->node->mode == MODE_BOTH) {
                add_protocol(writer, &addresses, writer->cluster->replication_listener, "SSL");
                set_internal(writer, writer->cluster->replication_listener);
                set(writer, "inter.broker.listener.name", writer->cluster->replication_listener);
        }
        if (writer->node->mode != MODE_ZOOKEEPER && !writer->node->is_controller &&
            cluster->traffic > TRAFFIC_INHERITED)
                add_protocol(writer, &addresses, writer->cluster->control_listener, "SSL");
        set(writer, "listeners", addresses.bound);
        set(writer, "listener.security.protocol.map", addresses.protocols);
        if (addresses.advertised)
                set(writer, "advertised.listeners", addresses.advertised);
        if (!cluster->spec->inherited)
                set(writer, "sasl.enabled.mechanisms", "");
        if (!inherited_uses_own_tls(cluster))
                return;
        set(writer, "ssl.endpoint.identification.algorithm", "HTTPS");
        /* A reloaded certificate may have different names. */
        set(writer, "ssl.allow.dn.changes", "true");
        set(writer, "ssl.allow.san.changes", "true");
}

/* A static quorum has no other source of addresses. So `reader` gets the former address of a voter
 * whose certificate still names only that one. */
static const char *controller_address(const KafkaCluster *cluster, const KafkaNode *reader,
                                      const KafkaNode *node) {
        const char *former = reader && reader->id != node->id && !cluster->is_dynamic
                                     ? look_former_address(cluster, node)
                                     : NULL;

        return former ? former : mr_arena_strf(cluster->arena, "@{addr:%s}", node->name);
}

/* Lists controllers as "ID@ADDRESS:PORT", with ":DIRECTORY" when founding a dynamic quorum. */
static const char *list_controllers(const KafkaCluster *cluster, const KafkaNode *reader,
                                    bool has_ids, bool has_directories) {
        _cleanup_buf_ MrBuf list = {};

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                const char *directory = has_directories ? kafka_directory_id(cluster, node) : NULL;
                if (!node->is_controller || (has_directories && !directory))
                        continue;
                mr_buf_puts(&list, list.size > 0 ? "," : "");
                if (has_ids)
                        mr_buf_printf(&list, "%" PRId64 "@{at}", node->id);
                mr_buf_printf(&list, "%s:@{port:%s/" ENDPOINT_CONTROL "}",
                              controller_address(cluster, reader, node), node->name);
                if (directory)
                        mr_buf_printf(&list, ":%s", directory);
        }
        return list.size > 0 ? mr_arena_strdup(cluster->arena, mr_buf_text(&list)) : NULL;
}

const char *kafka_initial_controllers(const KafkaCluster *cluster) {
        return list_controllers(cluster, NULL, true, true);
}

/* A static quorum keeps its voter list even if a controller's pool is deleted. With a shorter list,
 * one controller could form a majority alone. */
static const char *former_voters(const KafkaCluster *cluster) {
        for (size_t i = 0; i < cluster->n_leftovers; i++)
                if (cluster->leftovers[i].was_controller)
                        return kafka_told_voters(cluster);
        /* A rollback removes the controllers before the brokers forget them. */
        return kafka_controllers(cluster) > 0 ? NULL : kafka_told_voters(cluster);
}

static void set_quorum(Writer *writer) {
        const KafkaCluster *cluster = writer->cluster;
        /* The file of a broker has what its settings record, because restarts depend on that. */
        const char *former = !cluster->is_dynamic ? former_voters(cluster)
                             : writer->node->is_controller
                                     ? NULL
                                     : dynamic_kept_servers(cluster, writer->node);
        const char *list =
                former ? former
                       : list_controllers(cluster, writer->node, !cluster->is_dynamic, false);

        if (!former && relocation_servers(cluster))
                list = list ? list_append(cluster->arena, relocation_servers(cluster), list)
                            : relocation_servers(cluster);
        /* The list is empty while every controller still waits to be created. */
        if (list)
                set(writer, cluster->is_dynamic ? BOOTSTRAP_SERVERS : "controller.quorum.voters",
                    list);
}

static void set_kraft(Writer *writer) {
        const KafkaCluster *cluster = writer->cluster;
        const KafkaNode *node = writer->node;

        if (kafka_has_roles(node)) {
                set(writer, "node.id", mr_arena_strf(cluster->arena, "%" PRId64, node->id));
                set(writer, "process.roles",
                    !node->is_controller ? "broker"
                    : node->is_broker    ? "broker,controller"
                                         : "controller");
        }
        set(writer, OPTION_OF_CONTROLLERS, inherited_controller_names(cluster, node));
        set(writer, "metadata.log.dir", kafka_log_dir(cluster, node, node->metadata));
        if (cluster->traffic > TRAFFIC_INHERITED)
                set_internal(writer, writer->cluster->control_listener);
        if (cluster->traffic >= TRAFFIC_SWITCHED)
                set_quorum(writer);
}

/* Kafka reserves ids above reserved.broker.max.id for generated ids. A broker configured with one
 * does not start. */
static void set_reserved_ids(Writer *writer) {
        const char *own = mr_pairs_get(&writer->pairs, "reserved.broker.max.id");
        int64_t last = 1000;

        if ((!own || mr_parse_int(own, &last) >= 0) && writer->node->id > last)
                set(writer, "reserved.broker.max.id",
                    kafka_id_text(writer->cluster, writer->node->id));
}

static void set_zookeeper(Writer *writer) {
        const KafkaCluster *cluster = writer->cluster;

        if (writer->node->is_broker) {
                set(writer, "broker.id",
                    mr_arena_strf(cluster->arena, "%" PRId64, writer->node->id));
                set_reserved_ids(writer);
        }
        zookeeper_link_add_options(cluster, writer->node, &writer->pairs);
        if (writer->node->is_broker)
                set(writer, "inter.broker.protocol.version", cluster->protocol);
        if (writer->node->mode == MODE_BOTH)
                set(writer, MIGRATION_FLAG, "true");
}

static void set_log_dirs(Writer *writer) {
        const char *list = NULL;

        for (size_t i = 0; i < storage_volumes(writer->node->storage); i++)
                if (!inherited_has_only_metadata(writer->node, i))
                        list = list_append(writer->cluster->arena, list,
                                           kafka_log_dir(writer->cluster, writer->node, i));
        set(writer, "log.dirs", list);
}

/* A migrated node drops these at once, so that it does not restart when the spec drops them. */
static bool is_obsolete(const Writer *writer, const char *key) {
        const KafkaCluster *cluster = writer->cluster;

        if (!kafka_has_roles(writer->node) || (!mr_streq(key, "inter.broker.protocol.version") &&
                                               !mr_streq(key, "log.message.format.version")))
                return false;
        const MrNodeFact *fact = mr_facts_node(cluster->facts, writer->node->name);
        return cluster->migration.is_active || (cluster->migration.zookeeper_claim &&
                                                !(fact && mr_tree_get(mr_node_told(fact), key)));
}

static void set_user_options(Writer *writer, MrParts *parts) {
        const MrPairs *config = &writer->cluster->spec->kafka->config;

        for (size_t i = 0; i < config->n; i++)
                if (!option_is_forbidden(writer->cluster->spec->kafka, config->items[i].key) &&
                    !is_obsolete(writer, config->items[i].key))
                        set(writer, mr_parts_literal(parts, config->items[i].key),
                            mr_parts_literal(parts, config->items[i].value));
}

void kafka_warn_of_options(const KafkaCluster *cluster, MrParts *parts) {
        const MrPairs *config = &cluster->spec->kafka->config;

        for (size_t i = 0; i < config->n; i++)
                if (option_is_forbidden(cluster->spec->kafka, config->items[i].key))
                        mr_parts_warn(parts, "ForbiddenOption",
                                      "spec.kafka.config.%s is set by millrace and was left out; "
                                      "remove it",
                                      config->items[i].key);
}

/* Fingerprints have some values as digests. Any other choice of them would restart nodes. */
static const char *compared(const KafkaCluster *cluster, const char *key, const char *value) {
        bool is_inherited = cluster->spec->inherited;
        char digest[MR_DIGEST_MAX];

        if (!(is_inherited || mr_starts_with(key, "listener.name.")) ||
            !((is_inherited && strstr(value, "@{secret:")) ||
              mr_ends_with(key, "sasl.jaas.config") || strstr(key, "password") ||
              strstr(key, "secret") || mr_ends_with(key, ".key")) ||
            (!is_inherited && mr_starts_with(value, "org.apache.kafka.common.security.scram.")))
                return value;
        mr_digest(value, strlen(value), digest);
        return mr_arena_strf(cluster->arena, HIDDEN_SETTING "%.6s)", digest);
}

static const char *recorded(const Writer *writer, const char *key) {
        const MrNodeFact *fact = mr_facts_node(writer->cluster->facts, writer->node->name);
        const char *value = fact ? mr_tree_get_string(mr_node_told(fact), key) : NULL;

        return value ? mr_arena_strdup(writer->cluster->arena, value) : NULL;
}

/* Our value for this option follows the number of brokers, but Kafka reads it only when tiered
 * storage first starts. After that, a node keeps what it has recorded, so scaling restarts none. */
#define TIERED_FACTOR "rlmm.config.remote.log.metadata.topic.replication.factor"
static bool keeps_tiered_factor(const Writer *writer) {
        const KafkaServer *server = writer->cluster->spec->kafka;

        return (server->tiered || writer->cluster->kept_tiers) &&
               !mr_pairs_get(&server->config, TIERED_FACTOR) &&
               recorded(writer, TIERED_STORAGE_OPTION);
}

/* The value to record in the restart settings, or NULL to omit it. Broker-only options do not
 * restart a controller. If a controller has one recorded already, it keeps that value, because
 * dropping it would cause a restart. */
static const char *of_restart(const Writer *writer, const char *key, const char *value) {
        if (mr_streq(key, TIERED_FACTOR) && keeps_tiered_factor(writer))
                return NULL;
        if (mr_streq(key, BOOTSTRAP_SERVERS))
                return dynamic_kept_servers(writer->cluster, writer->node) ?: value;
        if (writer->node->is_broker || !option_is_of_brokers(key) ||
            (writer->node->mode == MODE_BOTH && mr_starts_with(key, "zookeeper.")))
                return compared(writer->cluster, key, value);
        const char *kept = recorded(writer, key), *now = compared(writer->cluster, key, value);
        /* The fingerprint has the value for which the mask stands. */
        return setting_is_masked(kept) &&
                               mr_streq(kept, setting_recorded(writer->cluster->arena, key, now))
                       ? now
                       : kept;
}

ServerProperties kafka_properties(const KafkaCluster *cluster, const KafkaNode *node,
                                  MrParts *parts) {
        Writer writer = {.cluster = cluster, .node = node};
        ServerProperties result = {};

        set_user_options(&writer, parts);
        inherited_add_options(cluster, node, &writer.pairs);
        frozen_keep_retention(cluster, node, &writer.pairs, &result.restart);
        overrides_keep_in_file(cluster, node, &writer.pairs, &result.restart);
        defaults_keep_in_file(cluster, node, &writer.pairs);
        set_log_dirs(&writer);
        set_addresses(&writer, parts);
        if (node->mode != MODE_ZOOKEEPER)
                set_kraft(&writer);
        if (node->mode != MODE_KRAFT)
                set_zookeeper(&writer);
        authorization_add_options(cluster, node, &writer.pairs, parts);
        oauth_add_common(cluster, &writer.pairs);
        kafka_metrics_options(cluster, node, &writer.pairs, parts);
        quotas_add_options(cluster, node, &writer.pairs, parts);
        tiered_add_options(cluster, node, &writer.pairs, parts);
        tiered_keep_options(cluster, node, &writer.pairs, parts);
        tls_keep_options(cluster, node, &writer.pairs, parts);
        result.all = writer.pairs;
        for (size_t i = 0; i < writer.pairs.n; i++) {
                const char *key = writer.pairs.items[i].key;
                const char *value = option_is_dynamic(key, cluster->version) &&
                                                    !inherited_sets(cluster, key) &&
                                                    !providers_are_used(writer.pairs.items[i].value)
                                            ? NULL
                                            : of_restart(&writer, key, writer.pairs.items[i].value);
                if (!value)
                        continue;
                mr_pairs_set(cluster->arena, &result.restart, key, value);
                /* A controller could not get an outdated value back from a mask, and would restart.
                 */
                if (mr_streq(value, compared(cluster, key, writer.pairs.items[i].value)))
                        setting_hide(cluster->arena, key, value, &result.masks);
        }
        if (keeps_tiered_factor(&writer) && recorded(&writer, TIERED_FACTOR))
                mr_pairs_set(cluster->arena, &result.restart, TIERED_FACTOR,
                             recorded(&writer, TIERED_FACTOR));
        same_values_keep(cluster, node, &result.all, &result.restart);
        inherited_record(cluster, node, &result.restart);
        listeners_record_ids(cluster, node, &result.restart);
        listeners_record_types(cluster, node, &result.restart);
        inherited_record_auto_join(cluster, node, &result.restart);
        outer_record(cluster, node, &result.restart);
        kafka_record_registration(cluster, node, &result.restart);
        if (!node->is_controller && relocation_servers(cluster))
                mr_pairs_set(cluster->arena, &result.restart, JOIN_SETTING,
                             cluster->relocation->id);
        return result;
}
