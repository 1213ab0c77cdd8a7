/* The options of one Kafka client. They hold no secret: a configuration provider reads each from a
 * file of the node. So the same options also serve connectors, which Connect stores in a topic. */

#include "client.h"

#include <inttypes.h>
#include <string.h>

#include "plugins/common/client-options.h"
#include "plugins/common/java/jaas.h"
#include "trusted.h"

#define MODULES "org.apache.kafka.common.security."
#define PROTOCOL "security.protocol"
#define OAUTH_JAR "kafka-oauth-client"

typedef struct Making {
        Workers *workers;
        const char *where;
        const Login *login;
        MrPairs *options;
        Jaas jaas;
} Making;

static void set(Making *making, const char *key, const char *value) {
        mr_pairs_set(making->workers->arena, making->options, key, value);
}

/* The name follows from the content, so clients with the same certificates share the file. */
static const char *trust_file(Workers *workers, const MrList *trusted) {
        const char *text = trusted_certificates_text(workers->arena, workers->facts, trusted);
        const char *name = trusted_certificates_file(workers->arena, text);

        workers_share(workers, name, text);
        return name;
}

static const char *secret_value(Workers *workers, const char *secret, const char *key) {
        const char *name = workspace_file_name(workers->arena, "secret", secret, key);

        workers_share(workers, name, mr_arena_strf(workers->arena, "@{secret:%s/%s}", secret, key));
        return workers_value(workers, name);
}

/* The provider inserts the value between quotes without escaping it. */
static int add_secret(Making *making, const char *option, const SecretKey *from, MrError *err) {
        if (!from)
                return 0;
        const char *value = mr_facts_secret(making->workers->facts, from->secret, from->key);
        if (value && strpbrk(value, "\"\\\r\n") && !making->workers->resource->is_deleted)
                return mr_fail(err, MR_INVALID, "authentication",
                               "%s of the Secret %s has a quote, a backslash or a line break, "
                               "which Kafka cannot read there; use a value without them",
                               from->key, from->secret);
        jaas_add_reference(&making->jaas, option,
                           secret_value(making->workers, from->secret, from->key));
        return 0;
}

static void set_module(Making *making, const char *mechanism, const char *module) {
        set(making, "sasl.mechanism", mechanism);
        set(making, "sasl.jaas.config",
            mr_arena_strf(making->workers->arena, MODULES "%s required%s;", module,
                          mr_buf_text(&making->jaas.text)));
}

static int set_password(Making *making, const char *mechanism, const char *module, MrError *err) {
        jaas_add_text(&making->jaas, "username", making->login->user);
        int r = add_secret(making, "password", making->login->password, err);
        set_module(making, mechanism, module);
        return r;
}

/* github.com/strimzi/strimzi-kafka-oauth documents these options. */
static void add_oauth_texts(Making *making) {
        const LoginOAuth *oauth = &making->login->oauth;
        Jaas *jaas = &making->jaas;

        jaas_add_text(jaas, "oauth.client.id", oauth->client_id);
        jaas_add_text(jaas, "oauth.password.grant.username", making->login->user);
        jaas_add_text(jaas, "oauth.token.endpoint.uri", oauth->token_uri);
        jaas_add_text(jaas, "oauth.scope", oauth->scope);
        jaas_add_text(jaas, "oauth.audience", oauth->audience);
        jaas_add_text(jaas, "oauth.access.token.location", oauth->token_location);
        jaas_add_text(jaas, "oauth.client.assertion.location", oauth->assertion_location);
        jaas_add_text(jaas, "oauth.client.assertion.type", oauth->assertion_type);
        jaas_add_flag(jaas, "oauth.access.token.is.jwt", oauth->is_jwt, true);
        jaas_add_number(jaas, "oauth.max.token.expiry.seconds", oauth->expiry_sec, 1);
        for (size_t i = 0; i < oauth->extensions.n; i++)
                jaas_add_text(jaas,
                              mr_arena_strf(making->workers->arena, "oauth.sasl.extension.%s",
                                            oauth->extensions.items[i].key),
                              oauth->extensions.items[i].value);
}

static void add_oauth_server(Making *making) {
        const LoginOAuth *oauth = &making->login->oauth;
        Jaas *jaas = &making->jaas;

        if (oauth->skips_host_name > 0)
                jaas_add_reference(jaas, "oauth.ssl.endpoint.identification.algorithm", "");
        jaas_add_number(jaas, "oauth.connect.timeout.seconds", oauth->connect_sec, 1);
        jaas_add_number(jaas, "oauth.read.timeout.seconds", oauth->read_sec, 1);
        jaas_add_number(jaas, "oauth.http.retries", oauth->retries, 1);
        jaas_add_number(jaas, "oauth.http.retry.pause.millis", oauth->retry_pause_ms, 1);
        jaas_add_flag(jaas, "oauth.enable.metrics", oauth->has_metrics, false);
        jaas_add_flag(jaas, "oauth.include.accept.header", oauth->has_accept_header, true);
        if (oauth->trusted.n == 0)
                return;
        jaas_add_reference(jaas, "oauth.ssl.truststore.location",
                           mr_arena_strf(making->workers->arena, SHARED_DIRECTORY "/%s",
                                         trust_file(making->workers, &oauth->trusted)));
        jaas_add_reference(jaas, "oauth.ssl.truststore.type", "PEM");
}

static int set_oauth(Making *making, MrError *err) {
        const LoginOAuth *oauth = &making->login->oauth;
        const struct {
                const char *option;
                const SecretKey *from;
        } secrets[] = {
                {"oauth.client.secret", oauth->client_secret},
                {"oauth.access.token", oauth->access_token},
                {"oauth.refresh.token", oauth->refresh_token},
                {"oauth.client.assertion", oauth->assertion},
                {"oauth.password.grant.password", making->login->password},
        };

        int r = workers_need_jar(making->workers, OAUTH_JAR, "authentication.type", err);
        add_oauth_texts(making);
        add_oauth_server(making);
        for (size_t i = 0; r >= 0 && i < MR_ELEMENTS(secrets); i++)
                r = add_secret(making, secrets[i].option, secrets[i].from, err);
        set_module(making, "OAUTHBEARER", "oauthbearer.OAuthBearerLoginModule");
        set(making, "sasl.login.callback.handler.class",
            "io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler");
        return r;
}

/* `source` is `key`, or stands for its converted value. That one's file has another name. */
static const char *pair_value(Workers *workers, const KeyPairSecret *pair, const char *key,
                              const char *source, const char *refused) {
        const bool is_plain = mr_streq(source, key);
        const char *name = workspace_file_name(workers->arena, is_plain ? "secret" : "pkcs8",
                                               pair->secret, key);

        workers_share(workers, name,
                      refused
                              ?: mr_arena_strf(workers->arena, "@{secret:%s/%s}%s", pair->secret,
                                               source, is_plain ? "" : "\n"));
        return workers_value(workers, name);
}

static void set_key_pair(Making *making, const KeyPairSecret *pair) {
        Workers *workers = making->workers;
        const char *key = key_pair_key(workers->arena, workers->facts, pair) ?: pair->key;
        const char *refused = workers_refuse_pair(
                workers, pair, MR_TLS_CLIENT,
                mr_arena_strf(workers->arena, "%s.authentication.certificateAndKey",
                              making->where));

        set(making, "ssl.keystore.type", "PEM");
        set(making, "ssl.keystore.certificate.chain",
            pair_value(workers, pair, pair->certificate, pair->certificate, refused));
        set(making, "ssl.keystore.key", pair_value(workers, pair, pair->key, key, refused));
}

static void set_custom(Making *making) {
        const MrPairs *config = &making->login->config;
        const char *protocol = mr_pairs_get(making->options, PROTOCOL);
        Workers *workers = making->workers;

        for (size_t i = 0; i < config->n; i++) {
                const char *key = config->items[i].key;
                if (mr_starts_with(key, "sasl.") && making->login->sasl <= 0)
                        java_warn(workers->parts, "IgnoredOption",
                                  "%s.authentication: the client uses %s, so its SASL options "
                                  "have no effect; set sasl to true",
                                  making->where, protocol);
                if (mr_starts_with(key, "sasl.") || mr_starts_with(key, "ssl.keystore."))
                        set(making, mr_parts_literal(workers->parts, key),
                            mr_parts_literal(workers->parts, config->items[i].value));
                else if (mr_streq(key, PROTOCOL))
                        java_warn(workers->parts, "IgnoredOption",
                                  "%s.authentication.config: " PROTOCOL
                                  " is ignored, and the client uses %s; choose the protocol "
                                  "with tls and authentication.sasl",
                                  making->where, protocol);
                else
                        java_warn(workers->parts, "IgnoredOption",
                                  "%s.authentication.config: %s is ignored; only options that "
                                  "begin with sasl. or ssl.keystore. belong there",
                                  making->where, key);
        }
}

static int set_login(Making *making, MrError *err) {
        const Login *login = making->login;

        switch (login->type) {
        case LOGIN_TLS:
                set_key_pair(making, login->key_pair);
                return 0;
        case LOGIN_SCRAM_SHA_256:
                return set_password(making, "SCRAM-SHA-256", "scram.ScramLoginModule", err);
        case LOGIN_SCRAM_SHA_512:
                return set_password(making, "SCRAM-SHA-512", "scram.ScramLoginModule", err);
        case LOGIN_PLAIN:
                return set_password(making, "PLAIN", "plain.PlainLoginModule", err);
        case LOGIN_OAUTH:
                return set_oauth(making, err);
        default:
                set_custom(making);
                return 0;
        }
}

/* A client certificate implies TLS. */
static const char *protocol_of(const Client *client) {
        const Login *login = client->login;
        bool has_tls = client->tls || (login && login->type == LOGIN_TLS);

        if (login && (login->type == LOGIN_CUSTOM ? login->sasl > 0 : login->type != LOGIN_TLS))
                return has_tls ? "SASL_SSL" : "SASL_PLAINTEXT";
        return has_tls ? "SSL" : "PLAINTEXT";
}

int client_options(Workers *workers, const Client *client, const char *where, MrPairs *ret,
                   MrError *err) {
        Making making = {.workers = workers,
                         .where = where,
                         .login = client->login,
                         .options = ret,
                         .jaas = {.parts = workers->parts}};
        const char *servers;

        int r = client_servers(workers, client, &servers, err);
        if (r < 0)
                return mr_error_within(err, r, "%s", where);
        client_rely_on_kafka(workers, client);
        set(&making, SERVERS_OPTION, servers);
        set(&making, PROTOCOL, protocol_of(client));
        if (client->tls && client->tls->trusted.n > 0) {
                set(&making, "ssl.truststore.type", "PEM");
                set(&making, "ssl.truststore.certificates",
                    workers_value(workers, trust_file(workers, &client->tls->trusted)));
        }
        if (client->login)
                r = set_login(&making, err);
        mr_buf_done(&making.jaas.text);
        client_check_listeners(workers, client, where, ret);
        return r < 0 ? mr_error_within(err, r, "%s", where) : 0;
}

static bool has_prefix(const char *key, const char *const *prefixes) {
        for (; prefixes && *prefixes; prefixes++)
                if (mr_starts_with(key, *prefixes))
                        return true;
        return false;
}

static bool is_security_option(const char *key) {
        static const char *const security[] = {"ssl.", "sasl.", "security.", NULL};
        static const char *const allowed[] = {"ssl.endpoint.identification.algorithm",
                                              "ssl.cipher.suites", "ssl.protocol",
                                              "ssl.enabled.protocols", NULL};

        return has_prefix(key, security) && !has_prefix(key, allowed);
}

static const char *remedy_for(const char *key) {
        if (mr_starts_with(key, "ssl.truststore."))
                return "use tls.trustedCertificates";
        if (mr_starts_with(key, "sasl.") || mr_starts_with(key, "ssl.keystore."))
                return "use authentication, whose type custom takes this option";
        return "only tls and authentication secure the connection, so use those";
}

static void add_option(Workers *workers, const MrPair *pair, MrPairs *options) {
        mr_pairs_set(workers->arena, options, mr_parts_literal(workers->parts, pair->key),
                     mr_parts_literal(workers->parts, pair->value));
}

/* Plugins read options too, so an unknown name alone is no mistake. */
static void warn_of_spelling(const Workers *workers, const char *where, const char *key) {
        const char *name = client_option_name(key), *meant = client_option_meant(name);

        if (meant)
                java_warn(workers->parts, "UnknownOption",
                          "%s.config: Kafka has no option %s; did you mean %.*s%s?", where, key,
                          (int) (name - key), key, meant);
}

void client_add_config(Workers *workers, const MrPairs *config, const char *where,
                       const char *const *ours, MrPairs *options) {
        for (size_t i = 0; i < config->n; i++) {
                const MrPair *pair = &config->items[i];
                bool is_security = is_security_option(pair->key);
                warn_of_spelling(workers, where, pair->key);
                if (has_prefix(pair->key, ours) || mr_starts_with(pair->key, SERVERS_OPTION) ||
                    (is_security && mr_streq(mr_pairs_get(options, pair->key), pair->value)))
                        java_warn(workers->parts, "IgnoredOption",
                                  "%s.config: millrace sets %s itself; remove it", where,
                                  pair->key);
                else if (is_security)
                        java_warn(workers->parts, "IgnoredOption", "%s.config: %s is ignored; %s",
                                  where, pair->key, remedy_for(pair->key));
                else
                        add_option(workers, pair, options);
        }
}

void client_check_heartbeat(MrParts *parts, const char *where, const MrPairs *config,
                            const char *prefix, int64_t session) {
        _cleanup_free_ char *low = mr_strf("%sheartbeat.interval.ms", prefix),
                            *high = mr_strf("%ssession.timeout.ms", prefix);
        const char *asked = mr_pairs_get(config, high);
        int64_t heartbeat;

        if (mr_parse_int(mr_pairs_get(config, low) ?: "3000", &heartbeat) < 0 ||
            (asked && mr_parse_int(asked, &session) < 0) || heartbeat < session)
                return;
        java_warn(parts, "InvalidOption",
                  "%s.config: %s is %" PRId64 ", not below %s, which is %" PRId64
                  ", so the client does not start; lower the first or raise the other",
                  where, low, heartbeat, high, session);
}

/* Whether an option would undo what `tls` and `authentication` ask for. */
static bool contradicts(const Client *client, const MrPair *pair, const MrPairs *options) {
        const char *protocol = protocol_of(client);

        if (mr_streq(pair->key, PROTOCOL))
                return (strstr(protocol, "SSL") && !strcasestr(pair->value, "SSL")) ||
                       (strstr(protocol, "SASL") && !strcasestr(pair->value, "SASL"));
        if (mr_starts_with(pair->key, "ssl.truststore."))
                return client->tls && client->tls->trusted.n > 0;
        if (mr_starts_with(pair->key, "ssl.key") && client->login &&
            client->login->type == LOGIN_TLS)
                return true;
        return mr_pairs_get(options, pair->key);
}

void client_add_source_config(Workers *workers, const Client *client, const char *where,
                              MrPairs *options) {
        MrPairs rest = {};

        for (size_t i = 0; i < client->config.n; i++) {
                const MrPair *pair = &client->config.items[i];
                if (is_security_option(pair->key) && !contradicts(client, pair, options))
                        add_option(workers, pair, options);
                else
                        mr_pairs_set(workers->arena, &rest, pair->key, pair->value);
        }
        client_add_config(workers, &rest, where, NULL, options);
}

void options_add(MrArena *arena, const char *prefix, const MrPairs *from, MrPairs *to) {
        for (size_t i = 0; i < from->n; i++)
                mr_pairs_set(arena, to, mr_arena_strf(arena, "%s%s", prefix, from->items[i].key),
                             from->items[i].value);
}
