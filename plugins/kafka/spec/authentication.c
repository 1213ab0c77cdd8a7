/* Rows of spec.kafka.listeners[].authentication and spec.kafka.authorization. */

#include "kafka.h"
#include "str.h"

/* --- authentication */

#define OAUTH_FLAG(n, m, usual, d)                                                                 \
        MR_BOOL(n, ListenerAuthentication, oauth.m, .fallback = (usual), .doc = d)
#define OAUTH_TEXT(n, m, d) MR_STRING(n, ListenerAuthentication, oauth.m, .doc = d)
#define OAUTH_NUMBER(n, m, least, ...)                                                             \
        MR_INT(n, ListenerAuthentication, oauth.m, .min = (least), .max = INT32_MAX, __VA_ARGS__)

static const MrEnum authentication_types[] = {
        {"tls", AUTHENTICATION_TLS, "Clients present a certificate signed by the clients CA."},
        {"scram-sha-512", AUTHENTICATION_SCRAM_SHA_512, "Clients log in with a password."},
        {"oauth", AUTHENTICATION_OAUTH, "Clients present a token from an authorization server."},
        {"custom", AUTHENTICATION_CUSTOM, "Whatever listenerConfig configures."},
        {},
};

const MrField listener_authentication_fields[] = {
        MR_ENUM("type", ListenerAuthentication, type, authentication_types, .flags = MR_REQUIRED,
                .doc = "How clients authenticate."),
        MR_BOOL("sasl", ListenerAuthentication, sasl, .fallback = "false",
                .doc = "Whether a custom authentication uses SASL."),
        MR_MAP("listenerConfig", ListenerAuthentication, config,
               .doc = "Options of the listener for a custom authentication. Each is written to the "
                      "brokers' configuration behind the prefix of this listener; those that "
                      "begin with ssl.keystore. are left out."),
        MR_LIST("secrets", ListenerAuthentication, secrets, SecretKey, secret_key_fields,
                .max = 100,
                .doc = "Secrets a custom authentication needs as files. In listenerConfig they are "
                       "named "
                       "/opt/kafka/custom-authn-secrets/custom-listener-NAME-PORT/SECRET/KEY, "
                       "which becomes the place where the file is."),
        OAUTH_FLAG("accessTokenIsJwt", is_jwt, "true",
                   "OAuth: whether access tokens are JSON Web Tokens."),
        OAUTH_FLAG("checkAccessTokenType", checks_type, "true",
                   "OAuth: whether the type of access tokens is checked."),
        OAUTH_FLAG("checkAudience", checks_audience, "false",
                   "OAuth: whether the audience of a token must name the broker."),
        OAUTH_FLAG("checkIssuer", checks_issuer, "true",
                   "OAuth: whether the issuer of a token is checked."),
        OAUTH_TEXT("clientAudience", audience, "OAuth: audience the broker asks tokens for."),
        OAUTH_TEXT("clientId", client_id, "OAuth: name of the broker at the authorization server."),
        OAUTH_TEXT("clientScope", scope, "OAuth: scope the broker asks tokens for."),
        MR_OBJECT("clientSecret", ListenerAuthentication, oauth.client_secret, SecretKey,
                  secret_key_fields,
                  .doc = "OAuth: secret of the broker at the authorization server."),
        OAUTH_NUMBER("connectTimeoutSeconds", connect_sec, 0, .unit = "seconds",
                     .doc = "OAuth: how long connecting to the authorization server may take."),
        OAUTH_TEXT("customClaimCheck", claim_check, "OAuth: a JSON path a token must match."),
        OAUTH_FLAG("disableTlsHostnameVerification", skips_host_name, "false",
                   "OAuth: whether the authorization server's name goes unchecked."),
        MR_BOOL("enableECDSA", ListenerAuthentication, unread.word, .flags = MR_OBSOLETE,
                .doc = "OAuth: no effect any more."),
        OAUTH_FLAG("enableMetrics", has_metrics, "false", "OAuth: whether metrics are collected."),
        OAUTH_FLAG("enableOauthBearer", has_bearer, "true",
                   "OAuth: whether tokens are accepted with OAUTHBEARER."),
        OAUTH_FLAG("enablePlain", has_plain, "false",
                   "OAuth: whether tokens are accepted with PLAIN."),
        OAUTH_FLAG("failFast", fails_fast, "true",
                   "OAuth: whether a broker exits when the authorization server fails at start."),
        OAUTH_TEXT("fallbackUserNameClaim", fallback_claim,
                   "OAuth: claim with the user's name when the first has none."),
        OAUTH_TEXT("fallbackUserNamePrefix", fallback_prefix,
                   "OAuth: prefix of names from the fallback claim."),
        OAUTH_TEXT("groupsClaim", groups_claim, "OAuth: JSON path of the user's groups."),
        OAUTH_TEXT("groupsClaimDelimiter", groups_delimiter,
                   "OAuth: the separator of groups in a string claim."),
        OAUTH_NUMBER("httpRetries", retries, 0,
                     .doc = "OAuth: how often a failed request is tried again."),
        OAUTH_NUMBER("httpRetryPauseMs", retry_pause_ms, 0, .unit = "ms",
                     .doc = "OAuth: pause before a request is tried again."),
        OAUTH_FLAG("includeAcceptHeader", has_accept_header, "true",
                   "OAuth: whether requests carry an Accept header."),
        OAUTH_TEXT("introspectionEndpointUri", introspection_uri,
                   "OAuth: where opaque tokens are checked."),
        OAUTH_TEXT("jwksEndpointUri", keys_uri, "OAuth: the JWKS endpoint with the signing keys."),
        OAUTH_NUMBER("jwksExpirySeconds", expiry_sec, 1, .unit = "seconds",
                     .doc = "OAuth: how long keys are trusted without asking again."),
        OAUTH_FLAG("jwksIgnoreKeyUse", ignores_key_use, "false",
                   "OAuth: whether the stated use of a key is ignored."),
        OAUTH_NUMBER("jwksMinRefreshPauseSeconds", pause_sec, 0, .unit = "seconds",
                     .doc = "OAuth: shortest pause between two fetches of keys."),
        OAUTH_NUMBER("jwksRefreshSeconds", refresh_sec, 1, .unit = "seconds",
                     .doc = "OAuth: how often keys are fetched."),
        OAUTH_NUMBER("maxSecondsWithoutReauthentication", session_sec, 0, .unit = "seconds",
                     .doc = "OAuth: how long a session lasts without a new token."),
        OAUTH_NUMBER("readTimeoutSeconds", read_sec, 0, .unit = "seconds",
                     .doc = "OAuth: how long an answer of the authorization server may take."),
        OAUTH_TEXT("serverBearerTokenLocation", token_location,
                   "OAuth: file with the broker's own token."),
        MR_LIST("tlsTrustedCertificates", ListenerAuthentication, oauth.trusted, TrustedCertificate,
                trusted_certificate_fields, .rule = trusted_certificate_rule, .max = 100,
                .doc = "OAuth: certificates trusted for the authorization server."),
        OAUTH_TEXT("tokenEndpointUri", token_uri, "OAuth: the token endpoint."),
        OAUTH_TEXT("userInfoEndpointUri", user_info_uri, "OAuth: the user info endpoint."),
        OAUTH_TEXT("userNameClaim", name_claim, "OAuth: claim with the user's name."),
        OAUTH_TEXT("userNamePrefix", name_prefix, "OAuth: prefix of names from the claim."),
        OAUTH_TEXT("validIssuerUri", issuer, "OAuth: the issuer that is accepted."),
        OAUTH_TEXT("validTokenType", valid_token_type,
                   "OAuth: the type of token that introspection must report."),
        {},
};

/* --- authorization */

#define AUTHZ_FLAG(n, m, usual, d) MR_BOOL(n, Authorization, m, .fallback = (usual), .doc = d)
#define AUTHZ_TEXT(n, m, d) MR_STRING(n, Authorization, m, .doc = d)
#define AUTHZ_NUMBER(n, m, least, ...)                                                             \
        MR_INT(n, Authorization, m, .min = (least), .max = INT32_MAX, __VA_ARGS__)

static const MrEnum authorization_types[] = {
        {"simple", AUTHORIZATION_SIMPLE, "Kafka's own access control lists."},
        {"custom", AUTHORIZATION_CUSTOM, "A class of your own, named by authorizerClass."},
        {"opa", AUTHORIZATION_OPA, "Open Policy Agent."},
        {"keycloak", AUTHORIZATION_KEYCLOAK, "Keycloak's authorization services."},
        {},
};

const MrField authorization_fields[] = {
        MR_ENUM("type", Authorization, type, authorization_types, .flags = MR_REQUIRED,
                .doc = "The authorizer."),
        MR_STRINGS("superUsers", Authorization, super_users, .max = 1000,
                   .pattern = "^[^;[:cntrl:]]+$",
                   .form = "one name, without ';'; the next one is an element of its own",
                   .doc = "Users who may do everything, such as CN=admin for a client with that "
                          "certificate, or the name of a user with a password."),
        MR_STRING("authorizerClass", Authorization, authorizer_class,
                  .pattern = "^[A-Za-z_$][A-Za-z0-9_$]*(\\.[A-Za-z_$][A-Za-z0-9_$]*)*$",
                  .form = "the name of a Java class with its package",
                  .doc = "Class that decides, for the type custom; it must be among the jars of "
                         "the distribution."),
        MR_BOOL("supportsAdminApi", Authorization, has_admin_api,
                .doc = "Whether a custom authorizer takes access control lists through Kafka's own "
                       "interface, so that those of users can be written to it."),
        AUTHZ_FLAG("allowOnError", allows_on_error, "false",
                   "Open Policy Agent: whether requests pass when it fails."),
        AUTHZ_TEXT("clientId", client_id, "Keycloak: name of the broker."),
        AUTHZ_NUMBER("connectTimeoutSeconds", connect_sec, 1, .unit = "seconds",
                     .doc = "Keycloak: how long connecting may take."),
        AUTHZ_FLAG("delegateToKafkaAcls", delegates, "false",
                   "Keycloak: whether Kafka's ACLs decide when Keycloak denies."),
        AUTHZ_FLAG("disableTlsHostnameVerification", skips_host_name, "false",
                   "Keycloak: whether its name goes unchecked."),
        AUTHZ_FLAG("enableMetrics", has_metrics, "false",
                   "Whether metrics of the authorizer are collected."),
        AUTHZ_NUMBER("expireAfterMs", expire_ms, 0, .fallback = "3600000", .unit = "ms",
                     .doc = "Open Policy Agent: how long a decision is kept."),
        AUTHZ_FLAG("grantsAlwaysLatest", always_latest, "false",
                   "Keycloak: whether grants are fetched for each session."),
        AUTHZ_NUMBER("grantsGcPeriodSeconds", gc_sec, 1, .unit = "seconds",
                     .doc = "Keycloak: how often old grants are dropped."),
        AUTHZ_NUMBER("grantsMaxIdleTimeSeconds", idle_sec, 1, .unit = "seconds",
                     .doc = "Keycloak: how long unused grants are kept."),
        AUTHZ_NUMBER("grantsRefreshPeriodSeconds", refresh_sec, 0, .unit = "seconds",
                     .doc = "Keycloak: how often grants are fetched again."),
        AUTHZ_NUMBER("grantsRefreshPoolSize", pool_size, 1,
                     .doc = "Keycloak: how many fetches run at once."),
        AUTHZ_NUMBER("httpRetries", retries, 0,
                     .doc = "Keycloak: how often a failed request is tried again."),
        AUTHZ_FLAG("includeAcceptHeader", has_accept_header, "true",
                   "Keycloak: whether requests carry an Accept header."),
        AUTHZ_NUMBER("initialCacheCapacity", cache_initial, 0, .fallback = "5000",
                     .doc = "Open Policy Agent: decisions the cache starts with room for."),
        AUTHZ_NUMBER("maximumCacheSize", cache_max, 0, .fallback = "50000",
                     .doc = "Open Policy Agent: most decisions in the cache."),
        AUTHZ_NUMBER("readTimeoutSeconds", read_sec, 1, .unit = "seconds",
                     .doc = "Keycloak: how long an answer may take."),
        MR_LIST("tlsTrustedCertificates", Authorization, trusted, TrustedCertificate,
                trusted_certificate_fields, .rule = trusted_certificate_rule, .max = 100,
                .doc = "Certificates trusted for the server that decides."),
        AUTHZ_TEXT("tokenEndpointUri", token_uri, "Keycloak: the token endpoint."),
        AUTHZ_TEXT("url", url, "Open Policy Agent: the URL of the policy."),
        {},
};

/* In seconds: the JWKS defaults, and the margin by which expiry must exceed refresh. */
#define USUAL_REFRESH 300
#define USUAL_EXPIRY 360
#define EXPIRY_MARGIN 60

static int fail(MrError *err, const char *field, const char *message) {
        return mr_fail(err, MR_INVALID, field, "%s", message);
}

static int check_keys(const OAuth *oauth, MrError *err) {
        int64_t refresh = oauth->refresh_sec == MR_INT_UNSET ? USUAL_REFRESH : oauth->refresh_sec,
                expiry = oauth->expiry_sec == MR_INT_UNSET ? USUAL_EXPIRY : oauth->expiry_sec;
        bool is_said = oauth->refresh_sec != MR_INT_UNSET || oauth->expiry_sec != MR_INT_UNSET ||
                       oauth->pause_sec != MR_INT_UNSET;

        if (!oauth->keys_uri)
                return is_said ? fail(err, "jwksEndpointUri",
                                      "jwksRefreshSeconds, jwksExpirySeconds and "
                                      "jwksMinRefreshPauseSeconds need it; add it")
                               : 0;
        if (!oauth->is_jwt)
                return fail(err, "accessTokenIsJwt",
                            "with jwksEndpointUri tokens are JSON Web Tokens; set it to true, or "
                            "use introspectionEndpointUri");
        if (expiry < refresh + EXPIRY_MARGIN)
                return fail(err, "jwksExpirySeconds",
                            "keys would expire before new ones are fetched; make it at least 60 "
                            "seconds longer than jwksRefreshSeconds");
        return 0;
}

static int check_introspection(const OAuth *oauth, MrError *err) {
        if (oauth->introspection_uri && (!oauth->client_id || !oauth->client_secret))
                return fail(err, oauth->client_id ? "clientSecret" : "clientId",
                            "the broker must authenticate at introspectionEndpointUri; add "
                            "clientId and clientSecret");
        if (!oauth->introspection_uri && (oauth->user_info_uri || oauth->valid_token_type))
                return fail(err, oauth->user_info_uri ? "userInfoEndpointUri" : "validTokenType",
                            "it has an effect only with introspectionEndpointUri; add that");
        if (!oauth->checks_type && (oauth->introspection_uri || !oauth->is_jwt))
                return fail(err, "checkAccessTokenType",
                            "it can be false only for JSON Web Tokens that the broker checks "
                            "itself; set it to true");
        return 0;
}

int oauth_rule(const OAuth *oauth, MrError *err) {
        if (!oauth->has_bearer && !oauth->has_plain)
                return fail(err, "enableOauthBearer",
                            "no client could connect; set it or enablePlain to true");
        if (!oauth->keys_uri && !oauth->introspection_uri)
                return fail(err, "jwksEndpointUri",
                            "tokens cannot be validated without it; add it, or "
                            "introspectionEndpointUri");
        if (!oauth->issuer && oauth->checks_issuer)
                return fail(err, "validIssuerUri",
                            "tokens of any issuer would be accepted; add it, or set checkIssuer to "
                            "false");
        if (oauth->checks_audience && !oauth->client_id)
                return fail(err, "clientId", "checkAudience looks for it in the tokens; add it");
        int r = check_keys(oauth, err);
        return r < 0 ? r : check_introspection(oauth, err);
}

int authorization_rule(const void *object, MrError *err) {
        const Authorization *authorization = object;
        bool is_keycloak = authorization->type == AUTHORIZATION_KEYCLOAK;

        if (authorization->type == AUTHORIZATION_CUSTOM &&
            mr_is_empty(authorization->authorizer_class))
                return mr_fail(err, MR_INVALID, "authorizerClass",
                               "a custom authorization needs a class; name one");
        if (is_keycloak && (!authorization->token_uri || !authorization->client_id))
                return mr_fail(err, MR_INVALID,
                               authorization->token_uri ? "clientId" : "tokenEndpointUri",
                               "is needed to get permissions from Keycloak; add it");
        if (authorization->type == AUTHORIZATION_OPA && !authorization->url)
                return mr_fail(err, MR_INVALID, "url",
                               "is needed to reach Open Policy Agent; add it");
        /* The OPA plugin reads only Java key stores, not PEM text. */
        if (authorization->type == AUTHORIZATION_OPA && authorization->trusted.n > 0)
                return mr_fail(err, MR_INVALID, "tlsTrustedCertificates",
                               "Open Policy Agent's plugin cannot read them; add the server's CA "
                               "to Java's truststore, or run the agent beside the broker");
        return 0;
}
