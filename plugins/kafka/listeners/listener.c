/* A listener of one broker. For every type, the broker advertises its declared host, or else the
 * node's address. By default it advertises the port it listens on. */

#include "listener.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#include "environment.h"
#include "internal/peers.h"
#include "moved.h"
#include "plugins/common/safe-defaults.h"
#include "plugins/kafka/spec/listener-lists.h"
#include "plugins/kafka/spec/listener-template.h"

/* --- names */

/* Strimzi's original two listeners keep their legacy port names. */
const char *listener_endpoint(MrArena *arena, const Listener *listener) {
        if (listener_is(listener, LISTENER_OWN_SERVICES))
                return mr_arena_strf(arena, "tcp-%s", listener->name);
        if (listener->port == 9092 && mr_streq(listener->name, "plain"))
                return "tcp-clients";
        if (listener->port == 9093 && mr_streq(listener->name, "tls"))
                return "tcp-clientstls";
        return mr_arena_strf(arena, "tcp-%s", listener->name);
}

const char *listener_id(MrArena *arena, const Listener *listener) {
        if (listener->inherited || listener->kept)
                return listener->inherited ?: listener->kept;
        char *id = mr_arena_strf(arena, "%s-%" PRId64, listener->name, listener->port);

        for (char *c = id; *c; c++)
                *c = (char) toupper((unsigned char) *c);
        return id;
}

const char *listener_protocol(const Listener *listener) {
        bool is_sasl = listener_has(listener, AUTHENTICATION_SCRAM_SHA_512) ||
                       listener_has(listener, AUTHENTICATION_OAUTH) ||
                       (listener_has(listener, AUTHENTICATION_CUSTOM) &&
                        listener->authentication->sasl > 0);

        if (is_sasl)
                return listener->tls ? "SASL_SSL" : "SASL_PLAINTEXT";
        return listener->tls ? "SSL" : "PLAINTEXT";
}

const char *listener_login(const Listener *listener) {
        if (!listener->authentication)
                return "none";
        switch (listener->authentication->type) {
        case AUTHENTICATION_TLS:
                return "tls";
        case AUTHENTICATION_SCRAM_SHA_512:
                return "scram-sha-512";
        case AUTHENTICATION_OAUTH:
                return "oauth";
        default:
                return "custom";
        }
}

/* --- addresses */

static const ListenerBroker *find_broker(const Listener *listener, int64_t id) {
        const ListenerConfiguration *configuration = listener->configuration;

        for (size_t i = 0; configuration && i < configuration->brokers.n; i++) {
                const ListenerBroker *broker =
                        (const ListenerBroker *) configuration->brokers.items + i;
                if (broker->id == id)
                        return broker;
        }
        return NULL;
}

bool listener_has_domain(const Listener *listener) {
        return listener->configuration && listener->configuration->uses_service_domain > 0;
}

int64_t listener_port(const Listener *listener, int64_t id) {
        const ListenerBroker *broker = find_broker(listener, id);
        const ListenerBootstrap *bootstrap =
                listener->configuration ? listener->configuration->bootstrap : NULL;

        if (broker && broker->node_port != MR_INT_UNSET)
                return broker->node_port;
        if (bootstrap && bootstrap->node_port != MR_INT_UNSET)
                return bootstrap->node_port;
        return listener->port;
}

bool listener_port_is_fixed(const Listener *listener, int64_t id) {
        const ListenerBroker *broker = find_broker(listener, id);

        return broker && broker->node_port != MR_INT_UNSET;
}

static const char *declared(MrArena *arena, const char *host, const char *template,
                            const KafkaNode *node) {
        if (host)
                return host;
        return template ? template_host(arena, template, node->id, node->name) : NULL;
}

const char *listener_routed_host(MrArena *arena, const Listener *listener, const KafkaNode *node) {
        const ListenerBroker *broker = find_broker(listener, node->id);
        const ListenerConfiguration *configuration = listener->configuration;

        return configuration ? declared(arena, broker ? broker->host : NULL,
                                        configuration->host_template, node)
                             : NULL;
}

static const char *advertised_host(MrArena *arena, const Listener *listener,
                                   const KafkaNode *node) {
        const ListenerBroker *broker = find_broker(listener, node->id);
        const ListenerConfiguration *configuration = listener->configuration;

        return configuration ? declared(arena, broker ? broker->advertised_host : NULL,
                                        configuration->advertised_host_template, node)
                             : NULL;
}

/* "[::1]" → "::1" */
static const char *without_brackets(MrArena *arena, const char *host) {
        size_t n = strlen(host);

        return host[0] == '[' ? mr_arena_strndup(arena, host + 1, n - 2) : host;
}

static const char *host_reference(MrArena *arena, const Listener *listener, const KafkaNode *node) {
        return mr_arena_strf(arena, "@{host:%s/%s}", node->name,
                             listener_endpoint(arena, listener));
}

/* A router may refuse a declared host. Where routes are observed, the platform says which host is
 * in use. */
static bool asks_router(const KafkaCluster *cluster, const Listener *listener) {
        return listener_is(listener, LISTENER_ADMITTED) && mr_environment(cluster->facts)->routes;
}

const char *listener_host(MrArena *arena, const Listener *listener, const KafkaNode *node) {
        const char *old = inherited_advertised(arena, node->entry, &node->inherited,
                                               listener->inherited)
                                  .host,
                   *host = mr_is_empty(old) ? advertised_host(arena, listener, node) : old;

        if (!host)
                host = listener_routed_host(arena, listener, node);
        return host ? without_brackets(arena, host) : host_reference(arena, listener, node);
}

const char *listener_host_in_use(const KafkaCluster *cluster, const Listener *listener,
                                 const KafkaNode *node) {
        return asks_router(cluster, listener) && !advertised_host(cluster->arena, listener, node)
                       ? host_reference(cluster->arena, listener, node)
                       : listener_host(cluster->arena, listener, node);
}

/* The declared port, or 0. */
static int64_t declared_port(const Listener *listener, int64_t id) {
        const ListenerBroker *broker = find_broker(listener, id);
        const ListenerConfiguration *configuration = listener->configuration;
        int64_t port;

        if (broker && broker->advertised_port != MR_INT_UNSET)
                return broker->advertised_port;
        if (configuration && configuration->advertised_port_template &&
            template_port(configuration->advertised_port_template, id, &port, NULL) >= 0)
                return port;
        return 0;
}

const char *listener_advertised_port(MrArena *arena, const Listener *listener,
                                     const KafkaNode *node) {
        int64_t port =
                inherited_advertised(arena, node->entry, &node->inherited, listener->inherited).port
                        ?: declared_port(listener, node->id);

        if (port > 0)
                return mr_arena_strf(arena, "%" PRId64, port);
        return mr_arena_strf(arena, "@{port:%s/%s}", node->name,
                             listener_endpoint(arena, listener));
}

const char *listener_address(MrArena *arena, const char *host, const char *port) {
        bool is_v6 = host[0] != '@' && strchr(host, ':');

        return mr_arena_strf(arena, is_v6 ? "[%s]:%s" : "%s:%s", host, port);
}

const char *listener_bootstrap_host(const Listener *listener) {
        const ListenerConfiguration *configuration = listener->configuration;

        return configuration && configuration->bootstrap ? configuration->bootstrap->host : NULL;
}

int64_t listener_shared_port(const KafkaCluster *cluster, const Listener *listener) {
        int64_t port = -1;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const int64_t own = declared_port(listener, cluster->nodes[i].id);
                if (cluster->nodes[i].is_broker)
                        port = port < 0 || port == own ? own : 0;
        }
        return port < 0 ? 0 : port;
}

bool listener_overrides_address(const KafkaCluster *cluster, const Listener *listener) {
        for (const KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes;
             node++)
                if (node->is_broker && (declared_port(listener, node->id) > 0 ||
                                        advertised_host(cluster->arena, listener, node)))
                        return true;
        return false;
}

const char *listener_bootstrap_port(const KafkaCluster *cluster, const Listener *listener) {
        const int64_t port = listener_shared_port(cluster, listener);
        const KafkaNode *first = cluster->nodes;

        while (!first->is_broker)
                first++;
        if (port > 0)
                return mr_arena_strf(cluster->arena, "%" PRId64, port);
        return mr_arena_strf(cluster->arena, "@{port:%s/%s}", first->name,
                             listener_endpoint(cluster->arena, listener));
}

/* --- certificates */

static void add_name(MrArena *arena, MrStrings *names, const char *name) {
        if (!name)
                return;
        name = without_brackets(arena, name);
        for (size_t i = 0; i < names->n; i++)
                if (mr_streq(names->items[i], name))
                        return;
        mr_strings_add(arena, names, name);
        /* Java drops the last dot of a name before it checks the certificate. */
        if (mr_matches(name, ".*[^.]\\."))
                add_name(arena, names, mr_arena_strndup(arena, name, strlen(name) - 1));
}

bool listener_is_historic(const Listener *listener) {
        return listener->port == 9094 && mr_streq(listener->name, "external");
}

const char *listener_service(const KafkaCluster *cluster, const Listener *listener,
                             const KafkaNode *node) {
        const char *dash = strrchr(node->name, '-');

        if (listener_is_historic(listener))
                return node->name;
        return mr_arena_strf(cluster->arena, "%.*s-%s-%" PRId64, (int) (dash - node->name),
                             node->name, listener->name, node->id);
}

static void add_service_names(const KafkaCluster *cluster, const Listener *listener,
                              const KafkaNode *node, MrStrings *names) {
        MrArena *arena = cluster->arena;
        cluster_add_service_names(
                arena, cluster->facts, names,
                mr_arena_strf(arena, "%s-%s-bootstrap", kafka_group(cluster), listener->name),
                cluster->resource->ns);
        cluster_add_service_names(arena, cluster->facts, names,
                                  listener_service(cluster, listener, node), cluster->resource->ns);
}

const char *listener_first_contact(const KafkaCluster *cluster, const Listener *listener) {
        const char *endpoint = listener_endpoint(cluster->arena, listener);

        if (listener->configuration && listener->configuration->creates_bootstrap == 0)
                return NULL;
        if (!listener_is(listener, LISTENER_OWN_SERVICES))
                return mr_arena_strf(cluster->arena, "%s-bootstrap/%s", kafka_group(cluster),
                                     endpoint);
        return mr_arena_strf(cluster->arena, "%s-%s-bootstrap/%s", kafka_group(cluster),
                             listener->name, endpoint);
}

/* Adds the host that the platform assigns to the bootstrap service. */
static void add_first_contact(const KafkaCluster *cluster, const Listener *listener,
                              MrStrings *names) {
        const char *contact = listener_first_contact(cluster, listener);

        if (contact && (!listener_bootstrap_host(listener) || asks_router(cluster, listener)))
                add_name(cluster->arena, names,
                         mr_arena_strf(cluster->arena, "@{host:%s}", contact));
}

static void add_configured(const KafkaCluster *cluster, const Listener *listener,
                           const KafkaNode *node, MrStrings *names) {
        const ListenerConfiguration *configuration = listener->configuration;
        const ListenerBootstrap *bootstrap = configuration->bootstrap;
        MrArena *arena = cluster->arena;

        if (listener->tls && asks_router(cluster, listener)) {
                if (listener_routed_host(arena, listener, node))
                        add_name(arena, names, host_reference(arena, listener, node));
        } else if (listener->tls) {
                add_name(arena, names, listener_bootstrap_host(listener));
                add_name(arena, names, listener_routed_host(arena, listener, node));
        }
        /* An external plaintext listener may sit behind a TLS proxy. */
        if (listener->tls || listener_is(listener, LISTENER_OUTSIDE))
                add_name(arena, names, advertised_host(arena, listener, node));
        for (size_t k = 0; bootstrap && k < bootstrap->alternative_names.n; k++)
                add_name(arena, names, bootstrap->alternative_names.items[k]);
}

void listener_add_names(const KafkaCluster *cluster, const Listener *listener,
                        const KafkaNode *node, MrStrings *names) {
        MrArena *arena = cluster->arena;

        if (listener->tls && listener_is(listener, LISTENER_INSIDE) &&
            listener_is(listener, LISTENER_OWN_SERVICES))
                add_service_names(cluster, listener, node, names);
        if (listener->configuration)
                add_configured(cluster, listener, node, names);
        if (listener->tls &&
            (listener_is(listener, LISTENER_OUTSIDE) || listener_has_domain(listener)))
                add_name(arena, names, listener_host_in_use(cluster, listener, node));
        if (listener->tls && listener_is(listener, LISTENER_OUTSIDE))
                add_first_contact(cluster, listener, names);
        add_name(arena, names, listener_former_host(cluster, listener, node));
}

void listeners_add_names(const KafkaCluster *cluster, const KafkaNode *node, MrStrings *names) {
        LISTENER_EACH (listener, cluster->spec->kafka)
                listener_add_names(cluster, listener, node, names);
}

/* --- peers */

bool listener_admits_machines(const KafkaCluster *cluster, const Listener *listener) {
        return !mr_environment(cluster->facts)->has_services &&
               listener_is(listener, LISTENER_INSIDE) && listener_is_anonymous(listener);
}

static bool is_restricted(const KafkaCluster *cluster, const Listener *listener) {
        return listener->peers.n > 0 || listener_admits_machines(cluster, listener);
}

/* Before 0.9, a host restricted a listener only if its peers named a network. */
bool listener_is_guarded(const KafkaCluster *cluster, const Listener *listener) {
        const ListenerPeer *peers = listener->peers.items;

        for (size_t i = 0; i < listener->peers.n; i++)
                if (peers[i].network)
                        return true;
        return is_restricted(cluster, listener) &&
               (mr_environment(cluster->facts)->has_services ||
                safe_defaults_apply(cluster->resource, cluster->facts, MR_DEFAULTS_0_9));
}

void listener_advise_peers(const KafkaCluster *cluster, size_t i, MrParts *parts) {
        const Listener *listener = (const Listener *) cluster->spec->kafka->listeners.items + i;

        if (!is_restricted(cluster, listener) || listener_is_guarded(cluster, listener))
                return;
        safe_defaults_advise(
                parts,
                mr_arena_strf(cluster->arena,
                              "any address may connect to listener %s, until its peers name the "
                              "networks of its clients",
                              listener->name),
                mr_arena_strf(cluster->arena,
                              "spec.kafka.listeners[%zu].networkPolicyPeers: [{ipBlock: {cidr: "
                              "127.0.0.1/32}}]",
                              i));
}

static void add_peers(const KafkaCluster *cluster, const Listener *listener, MrEndpoint *endpoint) {
        const ListenerPeer *peers = listener->peers.items;
        MrArena *arena = cluster->arena;

        endpoint->is_guarded = listener_is_guarded(cluster, listener);
        if (!endpoint->is_guarded)
                return;
        if (listener_admits_machines(cluster, listener))
                mr_strings_add(arena, &endpoint->peers, MR_PEER_MACHINES);
        for (size_t i = 0; i < listener->peers.n; i++) {
                const PeerNetwork *network = peers[i].network;
                if (!network) {
                        endpoint->has_other_peers = true;
                        continue;
                }
                mr_strings_add(arena, &endpoint->peers, network->cidr);
                for (size_t k = 0; k < network->except.n; k++)
                        mr_strings_add(arena, &endpoint->peers,
                                       mr_arena_strf(arena, "!%s", network->except.items[k]));
        }
}

bool listener_is_pinned(MrArena *arena, const Listener *listener, const KafkaNode *node) {
        return listener_key_pair_file(arena, listener) || advertised_host(arena, listener, node);
}

MrEndpoint listener_endpoint_part(const KafkaCluster *cluster, const Listener *listener,
                                  const KafkaNode *node) {
        MrEndpoint endpoint = {
                .name = listener_endpoint(cluster->arena, listener),
                .port = listener_port(listener, node->id),
                .inner_port = listener->port,
                .is_fixed = listener_port_is_fixed(listener, node->id),
                .is_external = true,
                /* This also reports a port conflict before the JVM starts. */
                .is_ready_check = true,
                .listener = listener->name,
                .with_domain = listener_has_domain(listener),
        };

        add_peers(cluster, listener, &endpoint);
        return endpoint;
}

const char *listener_key_pair_file(MrArena *arena, const Listener *listener) {
        if (!listener->tls || !listener->configuration || !listener->configuration->key_pair)
                return NULL;
        return mr_arena_strf(arena, "listener-%s-%" PRId64 ".pem", listener->name, listener->port);
}

/* --- options */

bool listener_option_is_forbidden(const char *key) {
        return mr_starts_with(key, "ssl.keystore.");
}

static void add_limit(MrArena *arena, const Listener *listener, const char *name, int64_t limit,
                      MrPairs *pairs) {
        const char *key = listener_key(arena, listener_id(arena, listener), name);

        if (limit != MR_INT_UNSET && !mr_pairs_get(pairs, key))
                mr_pairs_set(arena, pairs, key, mr_arena_strf(arena, "%" PRId64, limit));
}

void listener_add_limits(MrArena *arena, const Listener *listener, MrPairs *pairs) {
        const ListenerConfiguration *configuration = listener->configuration;

        if (!configuration)
                return;
        add_limit(arena, listener, "max.connections", configuration->max_connections, pairs);
        add_limit(arena, listener, "max.connection.creation.rate",
                  configuration->max_connection_creation_rate, pairs);
}
