#include "exposure.h"

#include <string.h>

#include "listener.h"
#include "options.h"
#include "plugins/common/advisories.h"
#include "plugins/kafka/spec/listener-lists.h"
#include "spelling.h"

#define HANDLER_OPTION "oauthbearer.sasl.server.callback.handler.class"
#define VALIDATOR_OPTION "sasl.oauthbearer.jwt.validator.class"
#define EXPECTED "sasl.oauthbearer.expected."
#define WAIVER "sasl.oauthbearer.allow.unverified."

typedef struct Port {
        const KafkaCluster *cluster;
        ListenerOptions options;
        ClusterExposure *out;
} Port;

/* An inherited listener may be missing from the spec's list. */
static const char *field_of(const Port *port) {
        const MrList *listeners = &port->cluster->spec->kafka->listeners;
        MrArena *arena = port->cluster->arena;

        for (size_t i = 0; i < listeners->n; i++)
                if (mr_streq(listener_id(arena, (const Listener *) listeners->items + i),
                             port->options.name))
                        return mr_arena_strf(arena, "spec.kafka.listeners[%zu]", i);
        return "spec.inherited";
}

static const char *warn(const Port *port, const char *problem, const char *remedy) {
        const char *text = mr_arena_strf(port->cluster->arena, "%s: the listener %s %s; %s",
                                         field_of(port), port->options.name, problem, remedy);

        if (!mr_strings_has(&port->out->unchecked, text))
                mr_strings_add(port->cluster->arena, &port->out->unchecked, text);
        return text;
}

/* `harm` is what the release does with this fault. NULL: it does not start. */
static const char *warn_of_release(const Port *port, const char *fault, const char *harm,
                                   const char *remedy) {
        const char *problem = mr_arena_strf(port->cluster->arena, "%s, so Kafka %s %s", fault,
                                            port->cluster->version->name, harm ?: "does not start"),
                   *text = warn(port, problem, remedy);

        if (!harm && !port->out->refusal)
                port->out->refusal = text;
        return text;
}

static void warn_of_keys(const Port *port, bool is_default) {
        const char *id =
                is_default ? advisories_find(port->cluster->version, EXPOSES_NO_KEYS) : NULL;
        const char *text = warn_of_release(
                port, "has Kafka's OAuth validator and no source of keys",
                id ? mr_arena_strf(port->cluster->arena, "checks no signature (%s)", id) : NULL,
                "set " KEYS_OPTION " in its options");

        if (id)
                port->out->no_signature = text;
}

/* Kafka 4.4 lets a user waive the check. A provider's reference may stand for "true". */
static bool lacks_claim(const Port *port, const char *claim) {
        MrArena *arena = port->cluster->arena;
        const char *expected = listener_oauth_option(&port->options,
                                                     mr_arena_strf(arena, EXPECTED "%s", claim)),
                   *waiver = listener_oauth_option(&port->options,
                                                   mr_arena_strf(arena, WAIVER "%s", claim));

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
        const char *keys = listener_oauth_option(&port->options, KEYS_OPTION),
                   *validator = kafka_version_is_at_least(port->cluster->version, 4, 1)
                                        ? listener_oauth_option(&port->options, VALIDATOR_OPTION)
                                        : NULL;
        bool is_default = !validator || is_oauth_class(validator, "DefaultJwtValidator");

        if (!is_default && is_oauth_class(validator, "ClientJwtValidator"))
                port->out->no_signature =
                        warn(port, "has ClientJwtValidator, which checks no signature",
                             "remove " VALIDATOR_OPTION ", and set " KEYS_OPTION);
        if (!is_default && !is_oauth_class(validator, "BrokerJwtValidator"))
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
        const char *handler = listener_own_option(&port->options, HANDLER_OPTION);

        if (!handler || is_oauth_class(handler, "OAuthBearerUnsecuredValidatorCallbackHandler")) {
                port->out->no_signature = warn(
                        port, "accepts unsigned OAuth tokens, so anyone logs in under any name",
                        "set " HANDLER_OPTION " in its options to a class that checks them");
                return 0;
        }
        if (!is_oauth_class(handler, "OAuthBearerValidatorCallbackHandler"))
                return 0;
        if (strstr(handler, ".secured.") && port->cluster->version->major >= 4)
                warn_of_release(port, "names a class of Kafka 3", NULL,
                                "remove \"secured.\" from the names of its handlers");
        return exposure_of_validator(port);
}

/* A provider may give the mechanisms. A login module for tokens then shows what they include. */
static bool takes_tokens(const ListenerOptions *options) {
        const MrStrings mechanisms = listener_mechanisms(options);

        for (size_t i = 0; i < mechanisms.n; i++)
                if (mr_is_word(mechanisms.items[i], "OAUTHBEARER") ||
                    (strstr(mechanisms.items[i], "${") &&
                     listener_own_option(options, "oauthbearer.sasl.jaas.config")))
                        return true;
        return false;
}

void exposure_add_listener(const KafkaCluster *cluster, const MrPairs *properties, const char *name,
                           ClusterExposure *exposure) {
        const Port port = {cluster, {cluster->arena, properties, name}, exposure};

        if (takes_tokens(&port.options))
                exposure->bits |= exposure_of_tokens(&port);
}

void exposure_add_node(const KafkaCluster *cluster, const MrPairs *properties,
                       ClusterExposure *exposure) {
        MrStrings bound = inherited_words(cluster->arena, properties, OPTION_BOUND);

        exposure->bits |= EXPOSES_BROKER;
        if (!mr_is_empty(mr_pairs_get(properties, "authorizer.class.name")))
                exposure->bits |= EXPOSES_ACLS;
        for (size_t i = 0; i < bound.n; i++)
                exposure_add_listener(cluster, properties,
                                      mr_arena_strndup(cluster->arena, bound.items[i],
                                                       strcspn(bound.items[i], ":")),
                                      exposure);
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
