/* Compares a client with the listener that it names. The Kafka belongs to another plugin, so it is
 * read as a tree. */

#include "client.h"

#include <inttypes.h>
#include <string.h>

#include "internal/tenant-notes.h"
#include "plugins/common/in-force.h"
#include "plugins/common/java/sasl.h"
#include "plugins/common/version.h"
#include "spelling.h"
#include "strays.h"

/* What a client does, by its options. */
typedef struct Offer {
        bool has_tls, has_trust, has_certificate;
        const char *mechanism; /* NULL: no SASL */
} Offer;

static const char *option_of(const Client *client, const MrPairs *security, const char *key) {
        return mr_pairs_get(&client->config, key) ?: mr_pairs_get(security, key);
}

/* The source of a mirror may have security options in its config. */
static Offer offer_of(const Workers *workers, const Client *client, const MrPairs *security) {
        const char *protocol = option_of(client, security, "security.protocol");
        const MrTree *properties = mr_tree_find(workers->resource->tree,
                                                "spec.jvmOptions.javaSystemProperties", false);

        return (Offer){
                .has_tls = strcasestr(protocol, "SSL"),
                .has_trust = option_of(client, security, "ssl.truststore.certificates") ||
                             option_of(client, security, "ssl.truststore.location") ||
                             mr_tree_element(properties, "name", "javax.net.ssl.trustStore"),
                .has_certificate = option_of(client, security, "ssl.keystore.key") ||
                                   option_of(client, security, "ssl.keystore.location"),
                .mechanism = strcasestr(protocol, "SASL")
                                     ? option_of(client, security, "sasl.mechanism") ?: "GSSAPI"
                                     : NULL,
        };
}

/* The SASL mechanisms of a listener. NULL: it has no SASL. Empty: they are unknown. */
static const char *mechanisms_of(const MrTree *login) {
        const char *type = mr_tree_get_string(login, "type");

        if (mr_streq(type, "scram-sha-512"))
                return "SCRAM-SHA-512";
        if (mr_streq(type, "oauth"))
                return !mr_tree_get_bool(login, "enablePlain", false)       ? "OAUTHBEARER"
                       : mr_tree_get_bool(login, "enableOauthBearer", true) ? "OAUTHBEARER,PLAIN"
                                                                            : "PLAIN";
        if (!mr_streq(type, "custom") || !mr_tree_get_bool(login, "sasl", false))
                return NULL;
        const char *own =
                mr_tree_get_string(mr_tree_get(login, "listenerConfig"), "sasl.enabled.mechanisms");
        return own && !strstr(own, "${") ? own : "";
}

static const char *login_problem(MrArena *arena, const MrTree *login, const Offer *offer) {
        const char *type = mr_tree_get_string(login, "type"), *mechanisms = mechanisms_of(login),
                   *asks = mr_tree_get_string(mr_tree_get(login, "listenerConfig"),
                                              "ssl.client.auth");

        if (!offer->has_certificate &&
            (mr_streq(type, "tls") || (mr_streq(type, "custom") && mr_is_word(asks, "required"))))
                return "needs a client certificate; use authentication of the type tls";
        if (!mechanisms)
                return offer->mechanism ? "takes no SASL login; remove that authentication" : NULL;
        if (offer->mechanism && (!*mechanisms || strcasestr(mechanisms, offer->mechanism) ||
                                 strstr(offer->mechanism, "${")))
                return NULL;
        return mr_arena_strf(arena, "needs a login with %.100s; use authentication for that",
                             *mechanisms ? mechanisms : "SASL");
}

/* Java may know a CA that the user has supplied. */
static const char *tls_problem(MrArena *arena, const MrResource *kafka, const MrTree *listener,
                               const Offer *offer) {
        const MrTree *ca = mr_tree_find(kafka->tree, "spec.clusterCa", false);
        bool is_ours = !mr_tree_find(listener, "configuration.brokerCertChainAndKey", false) &&
                       mr_tree_get_bool(ca, "generateCertificateAuthority", true) &&
                       !mr_tree_get(ca, "certManager");

        if (!mr_tree_get_bool(listener, "tls", false))
                return offer->has_tls ? "has no TLS; remove tls and any client certificate" : NULL;
        if (offer->has_tls && (offer->has_trust || !is_ours))
                return NULL;
        return mr_arena_strf(
                arena, "%s; add tls.trustedCertificates with %s",
                offer->has_tls ? "has a CA that Java does not trust by itself" : "needs TLS",
                is_ours ? mr_arena_strf(arena, "the Secret %s-cluster-ca-cert", kafka->name)
                        : "its CA");
}

static const MrTree *listener_of(const NamedKafka *named, MrBuf *ports) {
        const MrTree *listeners = mr_tree_find(named->kafka->tree, "spec.kafka.listeners", false);

        MR_TREE_EACH (listener, listeners) {
                int64_t port = mr_tree_get_int(listener, "port", 0);
                if (named->is_internal &&
                    !mr_streq(mr_tree_get_string(listener, "type"), "internal"))
                        continue;
                if (port == named->port)
                        return listener;
                mr_buf_printf(ports, "%s%" PRId64, ports->size > 0 ? " or " : "", port);
        }
        return NULL;
}

static void await_listener(Workers *workers, const NamedKafka *named, const Offer *offer) {
        const char *protocol =
                           mr_arena_strf(workers->arena, "%s%s", offer->mechanism ? "SASL_" : "",
                                         offer->has_tls ? "SSL" : "PLAINTEXT"),
                   *mechanism = strstr(offer->mechanism ?: "", "${") ? NULL : offer->mechanism;
        const char *waits = in_force_listener_waits(
                workers->arena, workers->facts, named->kafka,
                (InForceClient){named->port, protocol, mechanism, offer->has_certificate,
                                .follows_port =
                                        java_is_in_container(workers->facts) || named->is_listed,
                                .needs_port = named->is_listed});

        if (waits)
                mr_arrives_first(workers->parts, workers->facts, named->kafka, workers->resource,
                                 "the workers may restart before the brokers have their listener");
        workers->listener_waits = workers->listener_waits ?: waits;
}

/* Whether a worker or a connector has these servers already. */
static bool is_in_use(const Workers *workers, const char *servers) {
        const MrTree *entities =
                mr_tree_get(mr_facts_view(workers->facts, MR_SYSTEM_VIEW), "entities");
        const MrNodeFact *node;

        for (size_t i = 0; (node = mr_facts_next_node_of(workers->facts, workers->resource, &i));)
                if (mr_tree_has_string(node->settings, servers))
                        return true;
        for (size_t i = 0; i < mr_tree_size(entities); i++)
                if (mr_tree_has_string(mr_tree_find(mr_tree_at(entities, i), "found.config", false),
                                       servers))
                        return true;
        return false;
}

/* The Kafka of the same commit may arrive later. Servers that are in use hold nothing back, because
 * another server of the list may work. */
static void miss_listener(Workers *workers, const Client *client, const char *where,
                          const NamedKafka *named, const MrBuf *ports) {
        const char *lack = mr_arena_strf(
                workers->arena,
                "%s.bootstrapServers: the Kafka %s has no %slistener with the port %" PRId64
                "; %s%s",
                where, named->kafka->name, named->is_internal ? "internal " : "", named->port,
                ports->size > 0 ? "use " : "add one", mr_buf_text(ports));

        java_warn(workers->parts, "NoListener", "%s", lack);
        if (mr_facts_next_node_of(workers->facts, workers->resource, &(size_t){0}) &&
            !is_in_use(workers, client->servers))
                workers->listener_waits = workers->listener_waits ?: lack;
}

static void check_listener(Workers *workers, const Client *client, const char *where,
                           const NamedKafka *named, const Offer *offer) {
        _cleanup_buf_ MrBuf ports = {};
        const MrTree *listener = listener_of(named, &ports);

        if (!listener)
                return miss_listener(workers, client, where, named, &ports);
        const char *problems[] = {
                tls_problem(workers->arena, named->kafka, listener, offer),
                login_problem(workers->arena, mr_tree_get(listener, "authentication"), offer),
        };
        for (size_t i = 0; i < MR_ELEMENTS(problems); i++)
                if (problems[i])
                        java_warn(
                                workers->parts, "NoListener",
                                "%s.bootstrapServers: the listener %s of the Kafka %s %s, or name "
                                "another listener",
                                where, mr_tree_get_string(listener, "name"), named->kafka->name,
                                problems[i]);
        /* No roll would end the wait of a client that does not suit the listener. */
        if (!problems[0] && !problems[1])
                await_listener(workers, named, offer);
}

static void check_login(const Workers *workers, const Login *own, const char *where,
                        const MrPairs *options) {
        static const char url[] = "sasl.oauthbearer.token.endpoint.url";
        const Sasl sasl = {workers->parts,
                           mr_arena_strf(workers->arena, "%s.authentication", where),
                           {workers->resource},
                           .has_fields = own->type == LOGIN_OAUTH};
        const SaslLogin login = {mr_pairs_get(options, "sasl.mechanism") ?: "GSSAPI",
                                 mr_pairs_get(options, "sasl.jaas.config"), "sasl.jaas.config",
                                 mr_pairs_get(options, "sasl.login.callback.handler.class")};

        if (!sasl.has_fields && (own->type != LOGIN_CUSTOM || own->sasl <= 0))
                return;
        sasl_check_login(&sasl, &login);
        if (workers->version && kafka_version_compare(workers->version, "4.0.0") >= 0 &&
            mr_starts_with(login.login_handler ?: "", "org.apache.kafka."))
                sasl_check_allowed_url(&sasl, url, mr_pairs_get(options, url));
}

void client_check_listeners(Workers *workers, const Client *client, const char *where,
                            const MrPairs *security) {
        Offer offer = offer_of(workers, client, security);
        const char *field = mr_arena_strf(workers->arena, "%s.bootstrapServers", where);

        client_check_servers(workers->parts, field, client->servers);
        if (offer.has_tls &&
            !mr_streq(option_of(client, security, "ssl.endpoint.identification.algorithm"), ""))
                client_check_names(workers->parts, field, client->servers);
        if (client->login)
                check_login(workers, client->login, where, security);
        for (const char *list = client->servers;
             *list && mr_parts_warnings(workers->parts) < MR_ERRORS_MAX;) {
                NamedKafka named = client_next_kafka(workers, &list);
                /* The spec does not describe the listeners that an adopted cluster has inherited.
                 */
                if (named.kafka && !mr_tree_find(named.kafka->tree, "spec.inherited", false))
                        check_listener(workers, client, where, &named, &offer);
        }
}
