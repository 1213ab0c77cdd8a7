/* Listener checks that need the brokers and Secrets. */

#include "listener.h"

#include <inttypes.h>
#include <string.h>

#include "environment.h"
#include "internal/certificates.h"
#include "internal/tls-names.h"
#include "plugins/kafka/spec/listener-template.h"
#include "spelling.h"

#define ALLOW_EVERYONE "allow.everyone.if.no.acl.found"
#define LABEL "[a-z0-9]([-a-z0-9]*[a-z0-9])?"

static const Listener *listener_at(const KafkaCluster *cluster, size_t i) {
        return (const Listener *) cluster->spec->kafka->listeners.items + i;
}

static size_t n_listeners(const KafkaCluster *cluster) {
        return cluster->spec->kafka->listeners.n;
}

static bool has_reference(const char *text) {
        return strstr(text, "@{") != NULL;
}

/* --- one broker */

/* A platform with services would refuse the object with this host, in each pass. */
static int check_host_name(const KafkaCluster *cluster, const char *host, const char *field,
                           MrError *err) {
        if (mr_is_empty(host) || !mr_environment(cluster->facts)->has_services ||
            mr_matches(host, "(\\*\\.)?" LABEL "(\\." LABEL ")*"))
                return 0;
        return mr_fail(err, MR_INVALID, field,
                       "the host \"%.253s\" is not a DNS name; use lower-case letters, digits and "
                       "hyphens, with dots between them",
                       host);
}

static int check_host(const KafkaCluster *cluster, const Listener *listener, const KafkaNode *node,
                      MrError *err) {
        const char *host = listener_routed_host(cluster->arena, listener, node);

        if (!listener_is(listener, LISTENER_ROUTED))
                return 0;
        int r = check_host_name(cluster, listener_bootstrap_host(listener), "bootstrap.host", err);
        if (r < 0)
                return r;
        if (host || !listener_is(listener, LISTENER_NEEDS_HOSTS))
                return check_host_name(cluster, host, "brokers", err);
        return mr_fail(err, MR_INVALID, "brokers",
                       "broker %" PRId64 " has no host; add one, or a hostTemplate for all",
                       node->id);
}

static int check_advertised_port(const Listener *listener, const KafkaNode *node, MrError *err) {
        const char *template =
                listener->configuration ? listener->configuration->advertised_port_template : NULL;
        int64_t port;

        int r = template ? template_port(template, node->id, &port, err) : 0;
        return r < 0 ? mr_error_within(err, r, "advertisedPortTemplate") : 0;
}

/* A nodePort can be any port, so it may collide with another one. */
static int check_port(const KafkaCluster *cluster, size_t i, const KafkaNode *node, MrError *err) {
        static const int64_t reserved[] = {9090, 9091, 9404, 9999};
        int64_t port = listener_port(listener_at(cluster, i), node->id);

        for (size_t k = 0; k < MR_ELEMENTS(reserved); k++)
                if (port == reserved[k])
                        return mr_fail(err, MR_INVALID, NULL,
                                       "broker %" PRId64 " would listen on port %" PRId64
                                       ", which is reserved; choose another nodePort",
                                       node->id, port);
        for (size_t k = 0; k < n_listeners(cluster); k++)
                if (k != i && port == listener_port(listener_at(cluster, k), node->id) &&
                    port != listener_at(cluster, i)->port)
                        return mr_fail(err, MR_INVALID, NULL,
                                       "broker %" PRId64 " would listen on port %" PRId64
                                       " for the listener %s, too; choose another nodePort",
                                       node->id, port, listener_at(cluster, k)->name);
        return 0;
}

/* If two brokers advertise the same address, clients can reach only one of them. */
static int check_address(const KafkaCluster *cluster, const Listener *listener,
                         const KafkaNode *node, MrError *err) {
        MrArena *arena = cluster->arena;
        const char *host = listener_host(arena, listener, node),
                   *port = listener_advertised_port(arena, listener, node);

        if (has_reference(host) || has_reference(port))
                return 0;
        for (const KafkaNode *other = cluster->nodes; other < node; other++)
                if (other->is_broker && mr_streq(host, listener_host(arena, listener, other)) &&
                    mr_streq(port, listener_advertised_port(arena, listener, other)))
                        return mr_fail(err, MR_INVALID, NULL,
                                       "brokers %" PRId64 " and %" PRId64
                                       " both advertise %s; give each a host or a port of its own",
                                       other->id, node->id, listener_address(arena, host, port));
        return 0;
}

static int check_node(const KafkaCluster *cluster, size_t i, const KafkaNode *node, MrError *err) {
        const Listener *listener = listener_at(cluster, i);

        int r = check_host(cluster, listener, node, err);
        if (r >= 0)
                r = check_advertised_port(listener, node, err);
        if (r >= 0)
                r = check_port(cluster, i, node, err);
        return r < 0 ? r : check_address(cluster, listener, node, err);
}

/* `users` maps each node port so far to whom it leads. */
static int use_node_port(MrArena *arena, MrPairs *users, int64_t port, const char *user,
                         MrError *err) {
        const char *key = mr_arena_strf(arena, "%" PRId64, port), *other = mr_pairs_get(users, key);

        if (other)
                return mr_fail(err, MR_INVALID, "configuration",
                               "%s and %s both have the nodePort %s; give each its own", other,
                               user, key);
        mr_pairs_set(arena, users, key, user);
        return 0;
}

/* Two services cannot have one node port. Without services, a broker may have the bootstrap port.
 */
static int check_node_ports(const KafkaCluster *cluster, const Listener *listener, MrPairs *users,
                            MrError *err) {
        MrArena *arena = cluster->arena;
        int r = 0;

        if (!listener->configuration || !mr_environment(cluster->facts)->has_services)
                return 0;
        const ListenerBootstrap *bootstrap = listener->configuration->bootstrap;
        if (bootstrap && bootstrap->node_port != MR_INT_UNSET &&
            listener_first_contact(cluster, listener))
                r = use_node_port(
                        arena, users, bootstrap->node_port,
                        mr_arena_strf(arena, "the bootstrap service of %s", listener->name), err);
        for (size_t i = 0; i < cluster->n_nodes && r >= 0; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                if (node->is_broker && listener_port_is_fixed(listener, node->id))
                        r = use_node_port(arena, users, listener_port(listener, node->id),
                                          mr_arena_strf(arena, "broker %" PRId64 " of %s", node->id,
                                                        listener->name),
                                          err);
        }
        return r;
}

/* --- secrets */

static int fail_pem(const KeyPairSecret *pair, const char *field, const char *found, MrError *err) {
        const char *name = mr_streq(field, "key") ? pair->key : pair->certificate;

        if (strstr(found, "-----BEGIN ENCRYPTED PRIVATE KEY-----"))
                return mr_fail(err, MR_INVALID, field,
                               "%s of the secret %s is encrypted; put it there without a password",
                               name, pair->secret);
        if (strstr(found, " PRIVATE KEY-----"))
                return mr_fail(err, MR_INVALID, field,
                               "%s of the secret %s is not a PKCS#8 key, which Kafka needs; "
                               "convert it with \"openssl pkcs8 -topk8 -nocrypt\"",
                               name, pair->secret);
        return mr_fail(err, MR_INVALID, field,
                       "%s of the secret %s is not PEM; put it there as PEM", name, pair->secret);
}

/* A missing Secret is not an error: the plan waits for it. */
static int check_key_pair(const KafkaCluster *cluster, const KeyPairSecret *pair, MrError *err) {
        const char *certificate = mr_facts_secret(cluster->facts, pair->secret, pair->certificate);
        const char *key = mr_facts_secret(cluster->facts, pair->secret, pair->key);

        if ((!certificate && !key) || mr_facts_renews_only(cluster->facts))
                return 0;
        if (!certificate || !key)
                return mr_fail(err, MR_INVALID, certificate ? "key" : "certificate",
                               "the secret %s has no key %s; add it, or name another", pair->secret,
                               certificate ? pair->key : pair->certificate);
        if (!strstr(certificate, "-----BEGIN CERTIFICATE-----"))
                return fail_pem(pair, "certificate", certificate, err);
        if (!key_pair_key(cluster->arena, cluster->facts, pair))
                return fail_pem(pair, "key", key, err);
        return 0;
}

static int check_secrets(const KafkaCluster *cluster, const Listener *listener, MrError *err) {
        const KeyPairSecret *pair =
                listener->configuration ? listener->configuration->key_pair : NULL;

        int r = pair ? check_key_pair(cluster, pair, err) : 0;
        return r < 0 ? mr_error_within(err, r, "configuration.brokerCertChainAndKey") : 0;
}

int listeners_check_nodes(const KafkaCluster *cluster, MrError *err) {
        MrPairs node_ports = {};

        for (size_t i = 0; i < n_listeners(cluster); i++) {
                int r = check_secrets(cluster, listener_at(cluster, i), err);
                for (size_t k = 0; k < cluster->n_nodes && r >= 0; k++) {
                        if (!cluster->nodes[k].is_broker)
                                continue;
                        r = check_node(cluster, i, &cluster->nodes[k], err);
                        if (r < 0)
                                r = mr_error_within(err, r, "configuration");
                }
                if (r >= 0 && !cluster->resource->is_deleted)
                        r = check_node_ports(cluster, listener_at(cluster, i), &node_ports, err);
                if (r < 0)
                        return mr_error_within(err, r, "spec.kafka.listeners[%zu]", i);
        }
        return 0;
}

/* --- warnings */

static void warn_of_brokers(const KafkaCluster *cluster, size_t i, MrParts *parts) {
        const ListenerConfiguration *configuration = listener_at(cluster, i)->configuration;

        for (size_t k = 0; configuration && k < configuration->brokers.n; k++) {
                const ListenerBroker *broker =
                        (const ListenerBroker *) configuration->brokers.items + k;
                if (!kafka_broker_of_id(cluster, broker->id))
                        mr_parts_warn(parts, "UnusedBroker",
                                      "spec.kafka.listeners[%zu].configuration.brokers[%zu] names "
                                      "broker %" PRId64 ", which does not exist",
                                      i, k, broker->id);
        }
}

/* "HOST:PORT" if the spec tells it where services lead to the brokers, or else NULL. */
static const char *address_at_service(const KafkaCluster *cluster, const Listener *listener,
                                      const KafkaNode *node) {
        MrArena *arena = cluster->arena;
        const char *host = listener_host(arena, listener, node),
                   *port = listener_advertised_port(arena, listener, node);

        if (!node->is_broker || has_reference(host) ||
            (has_reference(port) && listener_is(listener, LISTENER_MACHINE_PORT)))
                return NULL;
        if (has_reference(port))
                port = listener_is(listener, LISTENER_ROUTED)
                               ? "443"
                               : mr_arena_strf(arena, "%" PRId64, listener->port);
        return listener_address(arena, host, port);
}

/* check_address() refuses this only for declared ports, because stored specs must stay valid. */
static void warn_of_same_address(const KafkaCluster *cluster, size_t i, MrParts *parts) {
        const Listener *listener = listener_at(cluster, i);
        MrPairs ids = {};

        if (!listener->configuration || !mr_environment(cluster->facts)->has_services)
                return;
        for (size_t k = 0; k < cluster->n_nodes; k++) {
                const char *address = address_at_service(cluster, listener, &cluster->nodes[k]);
                if (!address)
                        continue;
                const char *id = kafka_id_text(cluster, cluster->nodes[k].id),
                           *other = mr_pairs_get(&ids, address);
                if (other)
                        return mr_parts_warn(parts, "AdvertisedAddress",
                                             "spec.kafka.listeners[%zu].configuration: brokers %s "
                                             "and %s both advertise %s, so clients reach only one; "
                                             "give each a host or a port of its own",
                                             i, other, id, address);
                mr_pairs_set(cluster->arena, &ids, address, id);
        }
}

/* A template may hold colons for IPv6, so only its result shows a port. */
static void warn_of_host(const KafkaCluster *cluster, size_t i, MrParts *parts) {
        for (size_t k = 0; k < cluster->n_nodes; k++) {
                const KafkaNode *node = &cluster->nodes[k];
                const char *host = node->is_broker ? listener_host(cluster->arena,
                                                                   listener_at(cluster, i), node)
                                                   : "";
                if (!has_reference(host) && mr_matches(host, "[^:]*:[0-9]+|0\\.0\\.0\\.0"))
                        return mr_parts_warn(
                                parts, "AdvertisedAddress",
                                "spec.kafka.listeners[%zu].configuration: no client can reach "
                                "broker %" PRId64 " at the host %s; write its own name or "
                                "address, without a port",
                                i, node->id, host);
        }
}

/* The first name under which TLS clients reach the listener, and which Java refuses. */
static const char *refused_name(const KafkaCluster *cluster, const Listener *listener) {
        const ListenerBootstrap *bootstrap =
                listener->configuration ? listener->configuration->bootstrap : NULL;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                const char *host =
                        node->is_broker ? listener_host(cluster->arena, listener, node) : NULL;
                if (tls_name_is_refused(host))
                        return host;
        }
        for (size_t i = 0; bootstrap && i < bootstrap->alternative_names.n; i++)
                if (tls_name_is_refused(bootstrap->alternative_names.items[i]))
                        return bootstrap->alternative_names.items[i];
        return tls_name_is_refused(listener_bootstrap_host(listener))
                       ? listener_bootstrap_host(listener)
                       : NULL;
}

static void warn_of_names(const KafkaCluster *cluster, size_t i, MrParts *parts) {
        const char *name = listener_at(cluster, i)->tls
                                   ? refused_name(cluster, listener_at(cluster, i))
                                   : NULL;

        if (name)
                mr_parts_warn(parts, "InvalidHostName",
                              "spec.kafka.listeners[%zu].configuration: %s " TLS_NAME_FAULT, i,
                              name);
}

static void warn_of_bootstrap(const KafkaCluster *cluster, size_t i, MrParts *parts) {
        const Listener *listener = listener_at(cluster, i);
        const ListenerBootstrap *bootstrap =
                listener->configuration ? listener->configuration->bootstrap : NULL;

        /* On a platform with services, the bootstrap service uses this port. */
        if (!bootstrap || bootstrap->node_port == MR_INT_UNSET ||
            mr_environment(cluster->facts)->has_services)
                return;
        for (size_t k = 0; k < cluster->n_nodes; k++)
                if (cluster->nodes[k].is_broker &&
                    listener_port(listener, cluster->nodes[k].id) == bootstrap->node_port)
                        return;
        mr_parts_warn(parts, "UnusedPort",
                      "spec.kafka.listeners[%zu].configuration.bootstrap.nodePort: every broker "
                      "has a nodePort of its own, so nothing listens on %" PRId64
                      "; clients can bootstrap from any broker",
                      i, bootstrap->node_port);
}

static void warn_of_authentication(const KafkaCluster *cluster, size_t i, MrParts *parts) {
        const Listener *listener = listener_at(cluster, i);
        const ListenerAuthentication *authentication = listener->authentication;

        if (!authentication)
                return;
        if (authentication->type != AUTHENTICATION_CUSTOM &&
            (authentication->sasl > 0 || authentication->config.n > 0 ||
             authentication->secrets.n > 0))
                mr_parts_warn(parts, "IgnoredOption",
                              "spec.kafka.listeners[%zu].authentication: sasl, listenerConfig and "
                              "secrets have an effect only with the type custom",
                              i);
        for (size_t k = 0;
             authentication->type == AUTHENTICATION_CUSTOM && k < authentication->config.n; k++)
                if (listener_option_is_forbidden(authentication->config.items[k].key))
                        mr_parts_warn(parts, "ForbiddenOption",
                                      "spec.kafka.listeners[%zu].authentication.listenerConfig.%s "
                                      "is set by millrace and was left out; remove it",
                                      i, authentication->config.items[k].key);
}

/* Other authorizers have rules of their own, and an adopted cluster has inherited options. */
static void warn_of_anonymous(const KafkaCluster *cluster, size_t i, MrParts *parts) {
        const KafkaServer *server = cluster->spec->kafka;
        const Authorization *authorization = server->authorization;

        if (authorization && listener_is_anonymous(listener_at(cluster, i)) &&
            !cluster->spec->inherited &&
            (authorization->type == AUTHORIZATION_SIMPLE ||
             authorization->type == AUTHORIZATION_KEYCLOAK) &&
            !mr_strings_has(&authorization->super_users, "ANONYMOUS") &&
            !mr_pairs_get(&server->config, PRINCIPAL_BUILDER) &&
            mr_is_word(mr_pairs_get(&server->config, ALLOW_EVERYONE) ?: "false", "false"))
                mr_parts_warn(
                        parts, "Authorizer",
                        "spec.kafka.listeners[%zu]: the listener %s has no authentication, so "
                        "its clients are ANONYMOUS, whom no KafkaUser can give a right under "
                        "spec.kafka.authorization; add authentication, or remove the listener",
                        i, listener_at(cluster, i)->name);
}

void listeners_warn(const KafkaCluster *cluster, MrParts *parts) {
        for (size_t i = 0; i < n_listeners(cluster); i++) {
                warn_of_brokers(cluster, i, parts);
                warn_of_same_address(cluster, i, parts);
                warn_of_host(cluster, i, parts);
                warn_of_names(cluster, i, parts);
                warn_of_bootstrap(cluster, i, parts);
                warn_of_authentication(cluster, i, parts);
                warn_of_anonymous(cluster, i, parts);
                listener_advise(cluster, i, parts);
        }
}

bool listener_is_preferred(const Listener *a, const Listener *b) {
        const bool is_indirect = listener_is(a, LISTENER_OWN_SERVICES);

        if ((a->tls > 0) != (b->tls > 0))
                return a->tls > 0;
        return is_indirect != listener_is(b, LISTENER_OWN_SERVICES) ? !is_indirect
                                                                    : strcmp(a->name, b->name) < 0;
}
