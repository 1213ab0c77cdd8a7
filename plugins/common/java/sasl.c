/* From JaasContext, SaslChannelBuilder and the login modules of Kafka. */

#include "sasl.h"

#include <string.h>

#include "spelling.h"
#include "str.h"
#include "syntax.h"
#include "variables.h"

#define MODULES "org.apache.kafka.common.security."
#define SUBJECT "unsecuredLoginStringClaim_sub"

static const struct Mechanism {
        const char *name, *module;
} mechanisms[] = {
        {"PLAIN", MODULES "plain.PlainLoginModule"},
        {"SCRAM-SHA-256", MODULES "scram.ScramLoginModule"},
        {"SCRAM-SHA-512", MODULES "scram.ScramLoginModule"},
        {"OAUTHBEARER", MODULES "oauthbearer.OAuthBearerLoginModule"},
        {"GSSAPI", "com.sun.security.auth.module.Krb5LoginModule"},
};

#define WARN(sasl, format, ...)                                                                    \
        java_warn((sasl)->parts, "InvalidOption", "%s: " format, (sasl)->where, ##__VA_ARGS__)

/* The value of the system property or variable whose name begins so. A property in a variable such
 * as KAFKA_OPTS gives "$", because its value is not known here. */
static const char *setting_in(const MrTree *tree, const char *name, const char *flag) {
        const char *value = NULL;

        if (mr_starts_with(mr_tree_get_string(tree, "name") ?: "", name))
                return mr_tree_get_string(tree, "value") ?: "$";
        for (size_t i = 0; !value && i < mr_tree_size(tree); i++)
                value = setting_in(mr_tree_at(tree, i), name, flag);
        return value ?: strstr(mr_tree_string(tree) ?: "", flag) ? "$" : NULL;
}

const char *sasl_setting(const Sasl *sasl, const char *name) {
        _cleanup_free_ char *flag = mr_strf("-D%s", name);
        const char *value = NULL;

        for (size_t i = 0; i < MR_ELEMENTS(sasl->resources); i++)
                if (sasl->resources[i])
                        value = setting_in(mr_tree_get(sasl->resources[i]->tree, "spec"), name,
                                           flag)
                                        ?: value;
        return value;
}

/* Kafka compares whole texts, so a wildcard allows nothing. */
void sasl_check_allowed_url(const Sasl *sasl, const char *option, const char *url) {
        const char *list = url ? sasl_setting(sasl, ALLOWED_URLS) : NULL;

        if (url &&
            (!list || !(strstr(list, url) || syntax_has_reference(url) || strchr(list, '$'))))
                WARN(sasl,
                     "Kafka 4 does not start with a %s that is not allowed; list that URL "
                     "as " ALLOWED_URLS " in jvmOptions.javaSystemProperties",
                     option);
}

static const struct Mechanism *mechanism_like(const char *name) {
        for (size_t i = 0; i < MR_ELEMENTS(mechanisms); i++)
                if (mr_is_spelled_like(name, mechanisms[i].name))
                        return &mechanisms[i];
        return NULL;
}

static bool has_option(const MrPairs *options, const char *prefix) {
        for (size_t i = 0; i < options->n; i++)
                if (mr_starts_with(options->items[i].key, prefix))
                        return true;
        return false;
}

/* What Kafka's own handlers need of the module's options. */
static void check_options(const Sasl *sasl, const SaslLogin *login, const MrPairs *options) {
        if (mr_streq(login->mechanism, "OAUTHBEARER")) {
                if (!login->login_handler && (options->n > 0 || !sasl->is_broker) &&
                    !mr_pairs_get(options, SUBJECT) &&
                    !has_option(options, "unsecuredLoginPrincipalClaimName"))
                        WARN(sasl, "Kafka's default login makes a token of its own, and fails; %s",
                             sasl->is_broker ? "add " SUBJECT "=\"unused\" to the JAAS options"
                                             : "set sasl.login.callback.handler.class");
        } else if (sasl->is_broker) {
                if (mr_streq(login->mechanism, "PLAIN") && !login->server_handler &&
                    !has_option(options, "user_"))
                        java_warn(sasl->parts, "RiskyOption",
                                  "%s: %s has no user, so each login fails; add "
                                  "user_NAME=\"PASSWORD\", or "
                                  "set plain.sasl.server.callback.handler.class",
                                  sasl->where, login->jaas_key);
        } else if (!mr_streq(login->mechanism, "GSSAPI") &&
                   !mr_pairs_get(options, "username") != !mr_pairs_get(options, "password"))
                WARN(sasl, "%s needs both username and password; add the other", login->jaas_key);
}

static bool is_module(const char *name) {
        for (size_t i = 0; i < MR_ELEMENTS(mechanisms); i++)
                if (mr_streq(name, mechanisms[i].module))
                        return true;
        return false;
}

/* Java has its own client for PLAIN, which takes the password from either module. */
static bool fits(const Sasl *sasl, const struct Mechanism *known, const char *module) {
        return mr_streq(module, known->module) ||
               (!sasl->is_broker && mr_streq(known->name, "PLAIN") &&
                mr_streq(module, MODULES "scram.ScramLoginModule"));
}

/* A broker starts with the module of another mechanism. A third party may have its own module for a
 * mechanism. */
static void check_module(const Sasl *sasl, const SaslLogin *login, const struct Mechanism *known,
                         const JaasEntry *entry) {
        if (mr_streq(entry->module, "com.sun.security.auth.module.JndiLoginModule") &&
            !sasl_setting(sasl, "org.apache.kafka.disallowed.login.modules") &&
            !sasl_setting(sasl, "org.apache.kafka.allowed.login.modules"))
                WARN(sasl, "Kafka forbids JndiLoginModule, and does not start; use another module");
        else if (known && fits(sasl, known, entry->module))
                check_options(sasl, login, &entry->options);
        else if (known && (mr_starts_with(entry->module, "org.apache.kafka.") ||
                           !strchr(entry->module, '.')))
                java_warn(sasl->parts,
                          sasl->is_broker && is_module(entry->module) ? "RiskyOption"
                                                                      : "InvalidOption",
                          "%s: %s has no login module for %s; write %s", sasl->where,
                          login->jaas_key, known->name, known->module);
}

void sasl_check_login(const Sasl *sasl, const SaslLogin *login) {
        const struct Mechanism *known = mechanism_like(login->mechanism);
        const char *handler = sasl->is_broker ? login->server_handler : login->login_handler;

        if (known && !mr_streq(known->name, login->mechanism))
                return java_warn(sasl->parts, sasl->is_broker ? "RiskyOption" : "InvalidOption",
                                 "%s: Kafka has no SASL mechanism %s; write %s", sasl->where,
                                 login->mechanism, known->name);
        if (mr_is_empty(login->jaas) && !sasl_setting(sasl, "java.security.auth.login.config"))
                return WARN(sasl, "Kafka does not start with %.100s and no login module; set %s",
                            login->mechanism, login->jaas_key);
        JaasEntry entry = syntax_read_jaas(mr_parts_arena(sasl->parts), login->jaas ?: "${file}");
        if (entry.problem)
                WARN(sasl, "Kafka does not start with this %s, because %s; correct it",
                     login->jaas_key, entry.problem);
        if (!entry.module)
                return;
        check_module(sasl, login, known, &entry);
        if (mr_starts_with(handler ?: "", "io.strimzi.kafka.oauth."))
                oauth_check_options(sasl, &entry.options);
}
