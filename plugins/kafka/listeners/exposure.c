#include "exposure.h"

#include <string.h>

#include "listener.h"
#include "plugins/common/advisories.h"
#include "plugins/kafka/adoption/inherited.h"

#define PACKAGE "org\\.apache\\.kafka\\.common\\.security\\.oauthbearer\\."
#define HANDLER_OPTION "oauthbearer.sasl.server.callback.handler.class"
#define VALIDATOR_OPTION "sasl.oauthbearer.jwt.validator.class"
#define KEYS_OPTION "sasl.oauthbearer.jwks.endpoint.url"

typedef struct Port {
        const KafkaCluster *cluster;
        const MrPairs *properties;
        const char *name; /* of the listener in Kafka: "TOKENS-9094" */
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

        return mr_is_empty(value) ? NULL : value;
}

static bool takes_tokens(const Port *port) {
        MrArena *arena = port->cluster->arena;
        const char *key = "sasl.enabled.mechanisms";
        MrStrings mechanisms = inherited_split(
                arena, own_option(port, key) ?: mr_pairs_get(port->properties, key));

        return mr_starts_with(inherited_protocol(arena, port->properties, port->name), "SASL_") &&
               mr_strings_has(&mechanisms, "OAUTHBEARER");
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

static void warn(const Port *port, const char *problem, const char *remedy, MrStrings *warnings) {
        const char *text = mr_arena_strf(port->cluster->arena, "%s: the listener %s %s; %s",
                                         field_of(port), port->name, problem, remedy);

        if (!mr_strings_has(warnings, text))
                mr_strings_add(port->cluster->arena, warnings, text);
}

/* Other releases refuse to start. */
static void warn_of_keys(const Port *port, MrStrings *warnings) {
        const KafkaVersion *version = port->cluster->version;
        const char *advisory = advisories_find(version, EXPOSES_NO_KEYS);

        warn(port,
             mr_arena_strf(port->cluster->arena,
                           "has Kafka's OAuth validator and no source of keys, so Kafka %s %s%s%s",
                           version->name, advisory ? "checks no signature (" : "does not start",
                           advisory ?: "", advisory ? ")" : ""),
             "set " KEYS_OPTION " in its options", warnings);
}

static unsigned exposure_of_tokens(const Port *port, MrStrings *warnings) {
        const char *handler = own_option(port, HANDLER_OPTION),
                   *validator = kafka_version_is_at_least(port->cluster->version, 4, 1)
                                        ? bearer_option(port, VALIDATOR_OPTION)
                                        : NULL;

        if (!handler || is_class(handler, "OAuthBearerUnsecuredValidatorCallbackHandler")) {
                warn(port, "accepts unsigned OAuth tokens, so anyone logs in under any name",
                     "set " HANDLER_OPTION " in its options to a class that checks them", warnings);
                return 0;
        }
        if (!is_class(handler, "OAuthBearerValidatorCallbackHandler"))
                return 0;
        if (validator && is_class(validator, "ClientJwtValidator"))
                warn(port, "has ClientJwtValidator, which checks no signature",
                     "remove " VALIDATOR_OPTION ", and set " KEYS_OPTION, warnings);
        if (validator && !is_class(validator, "DefaultJwtValidator"))
                return 0;
        if (bearer_option(port, KEYS_OPTION))
                return EXPOSES_VALIDATOR;
        warn_of_keys(port, warnings);
        return EXPOSES_VALIDATOR | EXPOSES_NO_KEYS;
}

void exposure_add_node(const KafkaCluster *cluster, const MrPairs *properties,
                       ClusterExposure *exposure) {
        MrStrings bound = inherited_words(cluster->arena, properties, OPTION_BOUND);

        exposure->bits |= EXPOSES_BROKER;
        if (!mr_is_empty(mr_pairs_get(properties, "authorizer.class.name")))
                exposure->bits |= EXPOSES_ACLS;
        for (size_t i = 0; i < bound.n; i++) {
                Port port = {cluster, properties,
                             mr_arena_strndup(cluster->arena, bound.items[i],
                                              strcspn(bound.items[i], ":"))};
                if (takes_tokens(&port))
                        exposure->bits |= exposure_of_tokens(&port, &exposure->unchecked);
        }
}

void exposure_warn(const KafkaCluster *cluster, const ClusterExposure *exposure, MrParts *parts) {
        if (cluster->resource->is_deleted)
                return;
        for (size_t i = 0; i < exposure->unchecked.n; i++)
                mr_parts_warn(parts, "UncheckedTokens", "%s", exposure->unchecked.items[i]);
        advisories_warn(&(Exposed){cluster->version, "spec.kafka.version", exposure->bits,
                                   !cluster->is_kraft || cluster->migration.is_active},
                        parts);
}
