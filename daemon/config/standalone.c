#include "standalone.h"

#include <string.h>

#include "base/pattern.h"
#include "sdk/platform.h"
#include "sdk/str.h"

#define PORT                                                                                       \
        "([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])"
#define SERVER "([A-Za-z0-9._-]+|[[][0-9A-Fa-f:.]+[]]):" PORT
#define TEXT(n, d) MR_STRING(n, MrUnread, text, .doc = (d))
#define DAYS(n, d) MR_INT(n, MrUnread, integer, .min = 1, .max = 36500, .unit = "days", .doc = (d))

static const MrField fields[] = {
        MR_STRING("bootstrap_servers", MrUnread, text, .flags = MR_REQUIRED,
                  .pattern = "^" SERVER "(, *" SERVER ")*$",
                  .form = "HOST:PORT, or several with commas between them",
                  .doc = "Addresses of some brokers."),
        TEXT("namespace", "Namespace of the Secrets below, and of imported topics."),
        MR_STRINGS("namespaces", MrUnread, texts, .pattern = "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$",
                   .form = "the name of one namespace",
                   .doc = "While a Kafka has teams, only these and that one get new topics, users "
                          "and rights."),
        MR_MAP("labels", MrUnread, pairs, .flags = MR_STRICT,
               .doc = "Only topics and users with these labels are managed."),
        MR_BOOL("tls", MrUnread, word, .doc = "Whether TLS is required; trust_secret implies it."),
        TEXT("trust_secret", "Secret whose ca.crt has the certificates to trust."),
        TEXT("certificate_secret", "Secret with the daemon's client certificate and key."),
        TEXT("certificate_name", "Key of the certificate in that Secret."),
        TEXT("key_name", "Key of the private key in that Secret."),
        TEXT("user", "The daemon's SCRAM-SHA-512 user."),
        TEXT("password_secret", "Secret whose key \"password\" has the password of that user."),
        MR_STRING("password", MrUnread, text, .flags = MR_SECRET,
                  .doc = "Set by STRIMZI_SASL_PASSWORD; in a file, use password_secret."),
        MR_STRING("topic_sync", MrUnread, text, .pattern = "^(one|two)-way$",
                  .form = "one-way or two-way",
                  .doc = "Whether changes in Kafka reach the resources."),
        MR_INT("sweep_ms", MrUnread, integer, .min = 1, .max = INT32_MAX, .unit = "ms",
               .doc = "How often the cluster is compared with the resources."),
        MR_BOOL("finalizers", MrUnread, word, .doc = "Whether topics and users get a finalizer."),
        TEXT("alterable_topic_config", "Options that may change after a topic is created: ALL, "
                                       "NONE, or names with commas between them."),
        MR_BOOL("acls", MrUnread, word, .doc = "Whether the cluster takes ACLs through its API."),
        TEXT("ignored_users", "Shell patterns of users that are not reported."),
        TEXT("ignored_users_pattern", "The same as a regular expression for the whole name."),
        TEXT("secret_prefix", "What the names of users' Secrets begin with."),
        TEXT("clients_ca", "Secret with ca.key; the Secret NAME-cert has ca.crt."),
        DAYS("validity_days", "How long certificates of users are valid."),
        DAYS("renewal_days", "How long before they expire they are renewed."),
        MR_INT("password_length", MrUnread, integer, .min = 8, .max = 256,
               .doc = "Characters of a generated password."),
        {},
};

static int check_pairs(const MrTree *standalone, MrError *err) {
        bool has_password =
                mr_tree_get(standalone, "password") || mr_tree_get(standalone, "password_secret");

        if (!mr_tree_get(standalone, "trust_secret") &&
            (mr_tree_get_bool(standalone, "tls", false) ||
             mr_tree_get(standalone, "certificate_secret")))
                return mr_fail(err, MR_INVALID, "trust_secret",
                               "TLS needs the cluster's CA; name its Secret here, or in "
                               "STRIMZI_TLS_TRUSTED_CERTS_SECRET_NAME");
        if (has_password != (mr_tree_get(standalone, "user") != NULL))
                return mr_fail(err, MR_INVALID, "user",
                               "user and password_secret go together; set both or none");
        if (mr_tree_get_int(standalone, "renewal_days", 30) >=
            mr_tree_get_int(standalone, "validity_days", 365))
                return mr_fail(err, MR_INVALID, "renewal_days", "must be less than validity_days");
        return 0;
}

static int check_pattern(const MrTree *standalone, MrError *err) {
        const char *text = mr_tree_get_string(standalone, "ignored_users_pattern");
        _cleanup_(pattern_freep) Pattern *pattern = NULL;

        int r = text ? pattern_new_whole(text, &pattern, err) : 0;
        return r < 0 ? mr_error_within(err, r, "ignored_users_pattern") : 0;
}

int standalone_check(const MrTree *standalone, MrError *err) {
        _cleanup_(mr_arena_wipep) MrArena *arena = mr_arena_new();
        MrUnread unread = {};

        int r = mr_decode_strict(fields, standalone, arena, &unread, err);
        if (r >= 0)
                r = check_pairs(standalone, err);
        if (r >= 0)
                r = check_pattern(standalone, err);
        return r < 0 ? mr_error_within(err, r, "standalone") : 0;
}

/* --- variables. Each reader returns NULL for a wrong value. */

static MrTree *read_number(const char *value) {
        int64_t number;

        return mr_parse_int(value, &number) == 0 ? mr_tree_new_int(number) : NULL;
}

static MrTree *read_flag(const char *value) {
        bool is_true = strcasecmp(value, "true") == 0;

        return is_true || strcasecmp(value, "false") == 0 ? mr_tree_new_bool(is_true) : NULL;
}

static MrTree *read_protocol(const char *value) {
        return mr_matches(value, "(SASL_)?(SSL|PLAINTEXT)")
                       ? mr_tree_new_bool(mr_ends_with(value, "SSL"))
                       : NULL;
}

static MrTree *read_mechanism(const char *value) {
        return strcasecmp(value, "scram-sha-512") == 0 ? mr_tree_new_null() : NULL;
}

static MrTree *read_authority(const char *value) {
        return mr_ends_with(value, "-cert")
                       ? mr_tree_new_string_n(value, strlen(value) - strlen("-cert"))
                       : NULL;
}

static MrTree *read_namespace(const char *value) {
        return *value == '*' ? mr_tree_new_null()
                             : mr_tree_new_string_n(value, strcspn(value, ", "));
}

static MrTree *read_labels(const char *value) {
        _cleanup_(mr_tree_freep) MrTree *labels = mr_tree_new_map();
        _cleanup_free_ char *copy = mr_strdup(value);
        char *rest = NULL;

        for (char *key = strtok_r(copy, ", ", &rest); key; key = strtok_r(NULL, ", ", &rest)) {
                char *sign = strchr(key, '=');
                if (!sign || sign == key)
                        return NULL;
                *sign = '\0';
                mr_tree_set_string(labels, key, sign + 1);
        }
        return TAKE(labels);
}

static const struct Variable {
        const char *name;
        const char *setting;                /* NULL: the value is only checked */
        MrTree *(*read)(const char *value); /* NULL: any text */
        const char *form;
} variables[] = {
        {"KAFKA_BOOTSTRAP_SERVERS", "bootstrap_servers"},
        {"NAMESPACE", "namespace", read_namespace},
        {"RESOURCE_LABELS", "labels", read_labels, "KEY=VALUE,…"},
        {"LABELS", "labels", read_labels, "KEY=VALUE,…"},
        {"FULL_RECONCILIATION_INTERVAL_MS", "sweep_ms", read_number, "a number"},
        {"SECURITY_PROTOCOL", "tls", read_protocol, "PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL"},
        {"TLS_ENABLED", "tls", read_flag, "true or false"},
        {"TLS_TRUSTED_CERTS_SECRET_NAME", "trust_secret"},
        {"CLUSTER_CA_CERT_SECRET_NAME", "trust_secret"},
        {"TLS_SECRET_NAME", "certificate_secret"},
        {"EO_KEY_SECRET_NAME", "certificate_secret"},
        {"TLS_CERT_NAME", "certificate_name"},
        {"EO_CERT_NAME", "certificate_name"},
        {"TLS_KEY_NAME", "key_name"},
        {"EO_KEY_NAME", "key_name"},
        {"SASL_ENABLED", NULL, read_flag, "true or false"},
        {"SASL_MECHANISM", NULL, read_mechanism, "scram-sha-512"},
        {"SASL_USERNAME", "user"},
        {"SASL_PASSWORD", "password"},
        {"ACLS_ADMIN_API_SUPPORTED", "acls", read_flag, "true or false"},
        {"USE_FINALIZERS", "finalizers", read_flag, "true or false"},
        {"ALTERABLE_TOPIC_CONFIG", "alterable_topic_config"},
        {"IGNORED_USERS_PATTERN", "ignored_users_pattern"},
        {"SECRET_PREFIX", "secret_prefix"},
        {"CA_KEY_NAME", "clients_ca"},
        {"CA_CERT_NAME", NULL, read_authority,
         "the value of STRIMZI_CA_KEY_NAME with -cert at its end"},
        {"CA_VALIDITY", "validity_days", read_number, "a number"},
        {"CA_RENEWAL", "renewal_days", read_number, "a number"},
        {"SCRAM_SHA_PASSWORD_LENGTH", "password_length", read_number, "a number"},
};

int standalone_take_variable(const char *name, const char *value, MrTree *settings, MrError *err) {
        MrTree *standalone = mr_tree_get(settings, "standalone");

        for (size_t i = 0; mr_tree_type(standalone) == MR_TREE_MAP && i < MR_ELEMENTS(variables);
             i++) {
                const struct Variable *variable = &variables[i];
                if (!mr_streq(variable->name, name))
                        continue;
                _cleanup_(mr_tree_freep) MrTree *read =
                        variable->read ? variable->read(value) : mr_tree_new_string(value);
                if (!read)
                        return mr_fail(err, MR_INVALID, NULL,
                                       MR_VARIABLE_PREFIX "%s: \"%s\" is not supported; use %s",
                                       name, value, variable->form);
                /* Two variables can ask for TLS, and either is enough. */
                bool would_end_tls =
                        mr_streq(variable->setting, "tls") && !mr_tree_bool(read, false);
                if (variable->setting && mr_tree_type(read) != MR_TREE_NULL && !would_end_tls)
                        mr_tree_set(standalone, variable->setting, TAKE(read));
                return 1;
        }
        return 0;
}

/* NULL: it is not set, or empty. */
static const char *value_of(char *const *environment, const char *name) {
        _cleanup_free_ char *start = mr_strf(MR_VARIABLE_PREFIX "%s=", name);

        for (; environment && *environment; environment++)
                if (mr_starts_with(*environment, start) && (*environment)[strlen(start)])
                        return *environment + strlen(start);
        return NULL;
}

static int turn_sasl_off(char *const *environment, MrTree *standalone, MrError *err) {
        const char *enabled = value_of(environment, "SASL_ENABLED"),
                   *protocol = value_of(environment, "SECURITY_PROTOCOL");

        if (!enabled || strcasecmp(enabled, "false") != 0)
                return 0;
        if (protocol && mr_starts_with(protocol, "SASL_"))
                return mr_fail(err, MR_INVALID, NULL,
                               "STRIMZI_SECURITY_PROTOCOL: %s needs SASL; set STRIMZI_SASL_ENABLED "
                               "to true",
                               protocol);
        mr_tree_remove(standalone, "user");
        mr_tree_remove(standalone, "password");
        mr_tree_remove(standalone, "password_secret");
        return 0;
}

/* The certificate is always read from the key's name with -cert at its end. */
static int check_authority(char *const *environment, const MrTree *standalone, MrError *err) {
        const char *certificate = value_of(environment, "CA_CERT_NAME"),
                   *key = mr_tree_get_string(standalone, "clients_ca");
        _cleanup_free_ char *expected = key ? mr_strf("%s-cert", key) : NULL;

        if (!certificate || mr_streq(certificate, expected))
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "STRIMZI_CA_CERT_NAME: \"%s\" does not match STRIMZI_CA_KEY_NAME; use the "
                       "key's name with -cert at its end",
                       certificate);
}

int standalone_end_variables(char *const *environment, MrTree *settings, MrError *err) {
        MrTree *standalone = mr_tree_get(settings, "standalone");

        if (mr_tree_type(standalone) != MR_TREE_MAP)
                return 0;
        int r = turn_sasl_off(environment, standalone, err);
        return r < 0 ? r : check_authority(environment, standalone, err);
}
