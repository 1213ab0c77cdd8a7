/* OAuth listeners. github.com/strimzi/strimzi-kafka-oauth documents the options. Names and defaults
 * are those of its releases 0.15 and later. */

#include "oauth.h"

#include <inttypes.h>
#include <string.h>

#include "listener.h"
#include "plugins/common/java/jaas.h"
#include "plugins/common/java/software.h"
#include "plugins/kafka/cluster/trust.h"

#define BEARER_MODULE "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule"
#define PLAIN_MODULE "org.apache.kafka.common.security.plain.PlainLoginModule"
#define HANDLERS "io.strimzi.kafka.oauth.server."

/* --- rules, as in Strimzi: a violation stops the broker from starting or admits any client */

static size_t listeners_with_tokens(const KafkaCluster *cluster, size_t *ret_first) {
        const MrList *listeners = &cluster->spec->kafka->listeners;
        size_t n = 0;

        for (size_t i = listeners->n; i > 0; i--)
                if (listener_has((const Listener *) listeners->items + i - 1,
                                 AUTHENTICATION_OAUTH)) {
                        *ret_first = i - 1;
                        n++;
                }
        return n;
}

int oauth_check(const KafkaCluster *cluster, MrError *err) {
        size_t i;

        if (listeners_with_tokens(cluster, &i) == 0 ||
            software_has_jar(cluster->facts, CLUSTER_SOFTWARE, cluster->version->name, OAUTH_JAR))
                return 0;
        int r = mr_fail(err, MR_INVALID, "authentication.type",
                        "oauth needs classes that the distribution of Kafka %s does not have; put "
                        "the jar " OAUTH_JAR " and those it needs into its libs or extras",
                        cluster->version->name);
        return mr_error_within(err, r, "spec.kafka.listeners[%zu]", i);
}

/* Strimzi 1.x has no type oauth. Its specs use type custom and name the classes. */
static bool names_classes(const Listener *listener) {
        const MrPairs *config = &listener->authentication->config;

        for (size_t i = 0; i < config->n; i++)
                if (strstr(config->items[i].value, HANDLERS))
                        return true;
        return false;
}

void oauth_add_jar(const KafkaCluster *cluster, MrStrings *jars) {
        LISTENER_EACH (listener, cluster->spec->kafka) {
                if (!listener_has(listener, AUTHENTICATION_OAUTH) &&
                    !(listener_has(listener, AUTHENTICATION_CUSTOM) && names_classes(listener)))
                        continue;
                mr_strings_add(cluster->arena, jars, OAUTH_JAR);
                return;
        }
}

/* --- options */

/* Options for the token's issuer and validation. */
static void add_tokens(Jaas *jaas, const OAuth *oauth) {
        jaas_add_text(jaas, "oauth.client.id", oauth->client_id);
        jaas_add_text(jaas, "oauth.valid.issuer.uri", oauth->issuer);
        jaas_add_flag(jaas, "oauth.check.issuer", oauth->checks_issuer, true);
        jaas_add_flag(jaas, "oauth.check.audience", oauth->checks_audience, false);
        jaas_add_text(jaas, "oauth.custom.claim.check", oauth->claim_check);
        jaas_add_text(jaas, "oauth.scope", oauth->scope);
        jaas_add_text(jaas, "oauth.audience", oauth->audience);
        jaas_add_text(jaas, "oauth.jwks.endpoint.uri", oauth->keys_uri);
        jaas_add_number(jaas, "oauth.jwks.refresh.seconds", oauth->refresh_sec, 1);
        jaas_add_number(jaas, "oauth.jwks.expiry.seconds", oauth->expiry_sec, 1);
        jaas_add_number(jaas, "oauth.jwks.refresh.min.pause.seconds", oauth->pause_sec, 0);
        jaas_add_text(jaas, "oauth.server.bearer.token.location", oauth->token_location);
        jaas_add_flag(jaas, "oauth.jwks.ignore.key.use", oauth->ignores_key_use, false);
        jaas_add_text(jaas, "oauth.introspection.endpoint.uri", oauth->introspection_uri);
        jaas_add_text(jaas, "oauth.userinfo.endpoint.uri", oauth->user_info_uri);
}

static void add_names(Jaas *jaas, const OAuth *oauth) {
        jaas_add_text(jaas, "oauth.username.claim", oauth->name_claim);
        jaas_add_text(jaas, "oauth.username.prefix", oauth->name_prefix);
        jaas_add_text(jaas, "oauth.fallback.username.claim", oauth->fallback_claim);
        jaas_add_text(jaas, "oauth.fallback.username.prefix", oauth->fallback_prefix);
        jaas_add_text(jaas, "oauth.groups.claim", oauth->groups_claim);
        jaas_add_text(jaas, "oauth.groups.claim.delimiter", oauth->groups_delimiter);
        jaas_add_flag(jaas, "oauth.access.token.is.jwt", oauth->is_jwt, true);
        jaas_add_flag(jaas, "oauth.check.access.token.type", oauth->checks_type, true);
        jaas_add_text(jaas, "oauth.valid.token.type", oauth->valid_token_type);
}

/* How the authorization server is reached. */
static void add_server(Jaas *jaas, const Listener *listener, const OAuth *oauth, const char *id) {
        if (oauth->skips_host_name > 0)
                jaas_add_reference(jaas, "oauth.ssl.endpoint.identification.algorithm", "");
        jaas_add_number(jaas, "oauth.connect.timeout.seconds", oauth->connect_sec, 1);
        jaas_add_number(jaas, "oauth.read.timeout.seconds", oauth->read_sec, 1);
        jaas_add_number(jaas, "oauth.http.retries", oauth->retries, 1);
        jaas_add_number(jaas, "oauth.http.retry.pause.millis", oauth->retry_pause_ms, 1);
        jaas_add_flag(jaas, "oauth.enable.metrics", oauth->has_metrics, false);
        jaas_add_flag(jaas, "oauth.fail.fast", oauth->fails_fast, true);
        jaas_add_flag(jaas, "oauth.include.accept.header", oauth->has_accept_header, true);
        jaas_add_reference(jaas, "oauth.config.id", id);
        if (oauth->client_secret)
                mr_buf_printf(&jaas->text, " oauth.client.secret=\"@{secret:%s/%s}\"",
                              oauth->client_secret->secret, oauth->client_secret->key);
        if (oauth->trusted.n == 0)
                return;
        mr_buf_printf(&jaas->text,
                      " oauth.ssl.truststore.location=\"@{file:oauth-%s-%" PRId64 ".crt}\"",
                      listener->name, listener->port);
        jaas_add_reference(jaas, "oauth.ssl.truststore.type", "PEM");
}

void oauth_add_options(const KafkaCluster *cluster, const Listener *listener, const char *id,
                       MrPairs *properties, MrParts *parts) {
        const OAuth *oauth = &listener->authentication->oauth;
        MrArena *arena = cluster->arena;
        Jaas jaas = {.parts = parts};
#define SET(key, ...)                                                                              \
        mr_pairs_set(arena, properties, listener_key(arena, id, key),                              \
                     mr_arena_strf(arena, __VA_ARGS__))

        add_tokens(&jaas, oauth);
        add_names(&jaas, oauth);
        add_server(&jaas, listener, oauth, id);
        if (oauth->has_bearer) {
                SET("oauthbearer.sasl.server.callback.handler.class",
                    HANDLERS "JaasServerOauthValidatorCallbackHandler");
                /* Kafka requires this claim option, but it is not used. */
                SET("oauthbearer.sasl.jaas.config",
                    BEARER_MODULE " required unsecuredLoginStringClaim_sub=\"thePrincipalName\"%s;",
                    mr_buf_text(&jaas.text));
        }
        if (oauth->has_plain) {
                jaas_add_text(&jaas, "oauth.token.endpoint.uri", oauth->token_uri);
                SET("plain.sasl.server.callback.handler.class",
                    HANDLERS "plain.JaasServerOauthOverPlainValidatorCallbackHandler");
                SET("plain.sasl.jaas.config", PLAIN_MODULE " required%s;", mr_buf_text(&jaas.text));
        }
        SET("sasl.enabled.mechanisms", "%s%s%s", oauth->has_bearer ? "OAUTHBEARER" : "",
            oauth->has_bearer && oauth->has_plain ? "," : "", oauth->has_plain ? "PLAIN" : "");
        if (oauth->session_sec != MR_INT_UNSET)
                SET("connections.max.reauth.ms", "%" PRId64, oauth->session_sec * 1000);
#undef SET
        mr_buf_done(&jaas.text);
}

void oauth_add_common(const KafkaCluster *cluster, MrPairs *properties) {
        size_t first;

        if (listeners_with_tokens(cluster, &first) > 0)
                mr_pairs_set(cluster->arena, properties, "principal.builder.class",
                             HANDLERS "OAuthKafkaPrincipalBuilder");
}

void oauth_add_files(const KafkaCluster *cluster, const KafkaNode *node, const Listener *listener,
                     MrParts *parts) {
        const OAuth *oauth = &listener->authentication->oauth;
        const char *id =
                mr_arena_strf(cluster->arena, "%s-%" PRId64, listener->name, listener->port);

        trust_add_file(cluster, node, mr_arena_strf(cluster->arena, "oauth-%s.crt", id),
                       &oauth->trusted, parts);
        /* The options hold only a reference to the secret, so they do not change with it. This
         * otherwise unused file does change, and triggers the restart. */
        if (oauth->client_secret)
                kafka_add_file(node, mr_arena_strf(cluster->arena, "oauth-%s.secret", id),
                               mr_arena_strf(cluster->arena, "@{secret:%s/%s}",
                                             oauth->client_secret->secret,
                                             oauth->client_secret->key),
                               MR_EFFECT_RESTART, parts);
}
