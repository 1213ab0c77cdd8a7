#include "exposure.h"

#include <ctype.h>
#include <string.h>

#include "listener.h"
#include "plugins/common/advisories.h"
#include "plugins/common/java/sasl.h"
#include "plugins/common/java/syntax.h"
#include "plugins/common/java/variables.h"
#include "plugins/kafka/adoption/inherited.h"
#include "plugins/kafka/cluster/objects.h"
#include "spelling.h"

#define PACKAGE "org\\.apache\\.kafka\\.common\\.security\\.oauthbearer\\."
#define HANDLER_OPTION "oauthbearer.sasl.server.callback.handler.class"
#define VALIDATOR_OPTION "sasl.oauthbearer.jwt.validator.class"
#define MECHANISMS_OPTION "sasl.enabled.mechanisms"
#define KEYS_OPTION "sasl.oauthbearer.jwks.endpoint.url"
#define EXPECTED "sasl.oauthbearer.expected."
#define WAIVER "sasl.oauthbearer.allow.unverified."

typedef struct Port {
        const KafkaCluster *cluster;
        const MrPairs *properties;
        const char *name; /* of the listener in Kafka: "TOKENS-9094" */
        ClusterExposure *out;
} Port;

static const char *own_option(const Port *port, const char *key) {
        const char *value =
                mr_pairs_get(port->properties, listener_key(port->cluster->arena, port->name, key));

        return mr_is_empty(value) ? NULL : value;
}

/* Kafka asks the listener's mechanism, then the listener, then the broker. */
static const char *bearer_option(const Port *port, const char *key) {
        const char *value =
                own_option(port, mr_arena_strf(port->cluster->arena, "oauthbearer.%s", key))
                        ?: own_option(port, key) ?: mr_pairs_get(port->properties, key);

        return value && value[strspn(value, " ")] ? value : NULL;
}

/* Empty for a listener without SASL. */
static MrStrings mechanisms_of(const Port *port) {
        MrArena *arena = port->cluster->arena;

        if (!mr_starts_with(inherited_protocol(arena, port->properties, port->name), "SASL_"))
                return (MrStrings){};
        return inherited_split(arena, own_option(port, MECHANISMS_OPTION)
                                              ?: mr_pairs_get(port->properties, MECHANISMS_OPTION));
}

static bool is_class(const char *value, const char *pattern) {
        _cleanup_free_ char *whole = mr_strf(" *" PACKAGE "([a-z]+\\.)*(%s) *", pattern);

        return mr_matches(value, whole);
}

/* An inherited listener may be missing from the spec's list. */
static const char *field_of(const Port *port) {
        const MrList *listeners = &port->cluster->spec->kafka->listeners;
        MrArena *arena = port->cluster->arena;

        for (size_t i = 0; i < listeners->n; i++)
                if (mr_streq(listener_id(arena, (const Listener *) listeners->items + i),
                             port->name))
                        return mr_arena_strf(arena, "spec.kafka.listeners[%zu]", i);
        return "spec.inherited";
}

static const char *warn(const Port *port, const char *problem, const char *remedy) {
        const char *text = mr_arena_strf(port->cluster->arena, "%s: the listener %s %s; %s",
                                         field_of(port), port->name, problem, remedy);

        if (!mr_strings_has(&port->out->unchecked, text))
                mr_strings_add(port->cluster->arena, &port->out->unchecked, text);
        return text;
}

/* `harm` is what the release does with this fault. NULL: it does not start. */
static void warn_of_release(const Port *port, const char *fault, const char *harm,
                            const char *remedy) {
        const char *problem = mr_arena_strf(port->cluster->arena, "%s, so Kafka %s %s", fault,
                                            port->cluster->version->name, harm ?: "does not start"),
                   *text = warn(port, problem, remedy);

        if (!harm && !port->out->refusal)
                port->out->refusal = text;
}

static void warn_of_keys(const Port *port, bool is_default) {
        const char *id =
                is_default ? advisories_find(port->cluster->version, EXPOSES_NO_KEYS) : NULL;

        warn_of_release(port, "has Kafka's OAuth validator and no source of keys",
                        id ? mr_arena_strf(port->cluster->arena, "checks no signature (%s)", id)
                           : NULL,
                        "set " KEYS_OPTION " in its options");
}

/* Kafka 4.4 lets a user waive the check. A provider's reference may stand for "true". */
static bool lacks_claim(const Port *port, const char *claim) {
        MrArena *arena = port->cluster->arena;
        const char *expected = bearer_option(port, mr_arena_strf(arena, EXPECTED "%s", claim)),
                   *waiver = bearer_option(port, mr_arena_strf(arena, WAIVER "%s", claim));

        return !expected && !mr_matches(waiver ?: "", " *[Tt][Rr][Uu][Ee] *|.*[$@][{].*");
}

static void warn_of_claims(const Port *port) {
        bool issuer = lacks_claim(port, "issuer"), audience = lacks_claim(port, "audience");
        const char *one = issuer ? "issuer" : "audience";
        MrArena *arena = port->cluster->arena;

        if (!issuer && !audience)
                return;
        warn_of_release(port,
                        mr_arena_strf(arena, "expects no %s%s", one,
                                      issuer && audience ? " and no audience" : ""),
                        kafka_version_is_at_least(port->cluster->version, 4, 4)
                                ? NULL
                                : "accepts tokens that are not meant for it (CVE-2026-110952), and "
                                  "4.4 does not start",
                        mr_arena_strf(arena, "set " EXPECTED "%s%s in its options", one,
                                      issuer && audience ? " and " EXPECTED "audience" : ""));
}

static unsigned exposure_of_validator(const Port *port) {
        const char *keys = bearer_option(port, KEYS_OPTION),
                   *validator = kafka_version_is_at_least(port->cluster->version, 4, 1)
                                        ? bearer_option(port, VALIDATOR_OPTION)
                                        : NULL;
        bool is_default = !validator || is_class(validator, "DefaultJwtValidator");

        if (!is_default && is_class(validator, "ClientJwtValidator"))
                warn(port, "has ClientJwtValidator, which checks no signature",
                     "remove " VALIDATOR_OPTION ", and set " KEYS_OPTION);
        if (!is_default && !is_class(validator, "BrokerJwtValidator"))
                return 0;
        if (keys) {
                port->out->reads_keys = true;
                warn_of_claims(port);
        } else {
                warn_of_keys(port, is_default);
        }
        return is_default ? EXPOSES_VALIDATOR | (keys ? 0 : EXPOSES_NO_KEYS) : 0;
}

static unsigned exposure_of_tokens(const Port *port) {
        const char *handler = own_option(port, HANDLER_OPTION);

        if (!handler || is_class(handler, "OAuthBearerUnsecuredValidatorCallbackHandler")) {
                warn(port, "accepts unsigned OAuth tokens, so anyone logs in under any name",
                     "set " HANDLER_OPTION " in its options to a class that checks them");
                return 0;
        }
        if (!is_class(handler, "OAuthBearerValidatorCallbackHandler"))
                return 0;
        if (strstr(handler, ".secured.") && port->cluster->version->major >= 4)
                warn_of_release(port, "names a class of Kafka 3", NULL,
                                "remove \"secured.\" from the names of its handlers");
        return exposure_of_validator(port);
}

/* --- SASL options that cannot work */

static void check_mechanism(const Port *port, const Sasl *sasl, const char *mechanism) {
        MrArena *arena = port->cluster->arena;
        char *prefix = mr_arena_strdup(arena, mechanism);

        for (char *c = prefix; *c; c++)
                *c = (char) tolower((unsigned char) *c);
        SaslLogin login = {mechanism,
                           .jaas_key = mr_arena_strf(arena, "%s.sasl.jaas.config", prefix)};

        login.jaas = own_option(port, login.jaas_key);
        login.login_handler = own_option(
                port, mr_arena_strf(arena, "%s.sasl.login.callback.handler.class", prefix));
        login.server_handler = own_option(
                port, mr_arena_strf(arena, "%s.sasl.server.callback.handler.class", prefix));
        sasl_check_login(sasl, &login);
        if (port->cluster->version->major >= 4 && mr_streq(mechanism, "OAUTHBEARER") &&
            is_class(login.server_handler ?: "", "OAuthBearerValidatorCallbackHandler"))
                sasl_check_allowed_url(sasl, KEYS_OPTION, bearer_option(port, KEYS_OPTION));
}

/* Kafka ignores an option that the listener's protocol does not use, and lets everyone in. */
static void check_protocol(const Port *port, const Listener *listener, const char *where) {
        const char *asks = own_option(port, "ssl.client.auth"), *problem = NULL;

        if (listener->authentication->sasl <= 0 && own_option(port, MECHANISMS_OPTION))
                problem = "its SASL options have no effect; set sasl to true";
        else if (listener->authentication->sasl > 0 && mechanisms_of(port).n == 0)
                problem = "it has no mechanism, so each login fails; set " MECHANISMS_OPTION
                          " in listenerConfig";
        else if (asks && listener->tls <= 0 && !mr_is_word(asks, "none"))
                problem = "ssl.client.auth has no effect without TLS; set tls to true";
        else if (asks && !syntax_has_reference(asks) && !mr_is_word(asks, "none") &&
                 !mr_is_word(asks, "required") && !mr_is_word(asks, "requested"))
                problem = "Kafka takes this ssl.client.auth for none; write required or requested";
        if (problem)
                java_warn(port->cluster->parts, "IgnoredOption", "%s: %s", where, problem);
}

void exposure_check_logins(const KafkaCluster *cluster, const KafkaNode *node,
                           const MrPairs *properties) {
        const MrList *listeners = &cluster->spec->kafka->listeners;
        MrArena *arena = cluster->arena;

        for (size_t i = 0; i < listeners->n; i++) {
                const Listener *listener = (const Listener *) listeners->items + i;
                const bool is_oauth = listener_has(listener, AUTHENTICATION_OAUTH);
                if (!is_oauth && !listener_has(listener, AUTHENTICATION_CUSTOM))
                        continue;
                const Port port = {cluster, properties, listener_id(arena, listener)};
                const Sasl sasl = {
                        cluster->parts,
                        mr_arena_strf(arena, "spec.kafka.listeners[%zu].authentication", i),
                        {cluster->resource, kafka_node_pool(cluster, node)},
                        .is_broker = true,
                        .has_fields = is_oauth};
                if (!is_oauth)
                        check_protocol(&port, listener, sasl.where);
                MrStrings mechanisms = mechanisms_of(&port);
                for (size_t k = 0; k < mechanisms.n; k++)
                        check_mechanism(&port, &sasl, mechanisms.items[k]);
        }
}

/* --- all listeners */

void exposure_add_node(const KafkaCluster *cluster, const MrPairs *properties,
                       ClusterExposure *exposure) {
        MrStrings bound = inherited_words(cluster->arena, properties, OPTION_BOUND);

        exposure->bits |= EXPOSES_BROKER;
        if (!mr_is_empty(mr_pairs_get(properties, "authorizer.class.name")))
                exposure->bits |= EXPOSES_ACLS;
        for (size_t i = 0; i < bound.n; i++) {
                Port port = {cluster, properties,
                             mr_arena_strndup(cluster->arena, bound.items[i],
                                              strcspn(bound.items[i], ":")),
                             exposure};
                MrStrings mechanisms = mechanisms_of(&port);
                if (mr_strings_has(&mechanisms, "OAUTHBEARER"))
                        exposure->bits |= exposure_of_tokens(&port);
        }
}

void exposure_warn(const KafkaCluster *cluster, const ClusterExposure *exposure, MrParts *parts) {
        if (cluster->resource->is_deleted)
                return;
        for (size_t i = 0; i < exposure->unchecked.n; i++)
                mr_parts_warn(parts, "UncheckedTokens", "%s", exposure->unchecked.items[i]);
        advisories_warn(&(Exposed){cluster->version, "spec.kafka.version", exposure->bits,
                                   kafka_uses_zookeeper(cluster)},
                        parts);
}
