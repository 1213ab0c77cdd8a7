/* Finds how the brokers log in to each other. The daemon does the same, so it needs no new user. */

#include <strings.h>

#include "private.h"

#define RESOLVED_MAX ((size_t) 1024 * 1024)

/* The value of PROVIDER:PATH:KEY, from a file or a directory. */
static const char *provided(Survey *survey, const Found *node, const char *reference) {
        const MrTree *parts = survey_split(survey, reference, ':');
        const char *path = mr_tree_string(mr_tree_at(parts, 1)),
                   *key = mr_tree_string(mr_tree_at(parts, 2));

        if (!key)
                return NULL;
        return mr_tree_get_string(found_properties(survey, node, path), key)
                       ?: found_text(survey, node,
                                     mr_arena_strf(survey->arena, "%s/%s", path, key));
}

static const char *resolved_on(Survey *survey, const Found *node, const char *listener,
                               const char *key) {
        const char *at = listener_option(survey, node, listener, key);
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        if (!at)
                return NULL;
        for (const char *start, *end;
             text.size < RESOLVED_MAX && (start = strstr(at, "${")) && (end = strchr(start, '}'));
             at = end + 1) {
                const char *value = provided(
                        survey, node,
                        mr_arena_strndup(survey->arena, start + 2, (size_t) (end - start) - 2));
                mr_buf_append(&text, at, (size_t) ((value ? start : end + 1) - at));
                mr_buf_puts(&text, value ?: "");
        }
        mr_buf_puts(&text, at);
        return mr_tree_string(mr_tree_at(survey_split(survey, mr_buf_text(&text), '\0'), 0));
}

static const char *resolved(Survey *survey, const char *listener, const char *key) {
        return resolved_on(survey, survey->broker, listener, key);
}

static void add_address(Survey *survey, const Found *node, const char *listener) {
        const MrTree *texts = survey_split(
                survey,
                found_option(node, "advertised.listeners") ?: found_option(node, "listeners"), ',');

        MR_TREE_EACH (text, texts) {
                Endpoint endpoint = endpoint_read(survey, mr_tree_string(text));
                const char *host = *endpoint.host ? endpoint.host
                                                  : mr_tree_find_string(node->host, "host.fqdn");
                if (host && strcasecmp(endpoint.name, listener) == 0)
                        mr_tree_set_int(
                                tree_add_named(survey->out.login, "addresses", "host", host),
                                "port", endpoint.port);
        }
}

/* `pem` is the content if the options have it, or empty. */
static void add_store(Survey *survey, const char *listener, const char *key, const char *prefix,
                      const char *pem) {
        const char *path =
                resolved(survey, listener, mr_arena_strf(survey->arena, "%s.location", prefix));
        _cleanup_(mr_buf_wipe) MrBuf encoded = {};

        if (!path && !*pem)
                return;
        MrTree *store = mr_tree_need_map(survey->out.login, key);
        mr_base64(pem, strlen(pem), &encoded);
        mr_tree_set_string(store, "path", *pem ? prefix : path);
        mr_tree_set_string(store, "content",
                           *pem ? encoded.data : found_encoded(survey->broker, path));
        mr_tree_set_string(
                store, "password",
                resolved(survey, listener, mr_arena_strf(survey->arena, "%s.password", prefix)));
        mr_tree_set_string(store, "key_password", resolved(survey, listener, "ssl.key.password"));
}

static MrTree *find_module(Survey *survey, const Found *node, const char *listener,
                           const char *mechanism) {
        const char *option = resolved_on(survey, node, listener,
                                         mr_arena_strf(survey->arena, "%s.sasl.jaas.config",
                                                       survey_lower(survey, mechanism))),
                   *path = found_property(node, JAAS_PROPERTY) ?: "",
                   *file = found_text(survey, node, path + (path[0] == '=')) ?: "";

        if (option)
                return jaas_options(option, NULL);
        return jaas_options(file, mr_arena_strf(survey->arena, "%s.KafkaServer",
                                                survey_lower(survey, listener)))
                       ?: jaas_options(file, "KafkaServer");
}

void survey_find_keytabs(Survey *survey, const char *listener) {
        FOUND_EACH (node, survey->nodes) {
                _cleanup_(mr_tree_freep) MrTree *module =
                        find_module(survey, node, listener, "GSSAPI");
                const char *path = mr_tree_get_string(module, "keyTab");
                if (node->is_broker && path && path[0] == '/' && !strstr(path, "${"))
                        (void) found_reads(survey, node, path);
        }
}

static void add_password(Survey *survey, const char *listener) {
        const char *mechanism =
                found_option(survey->broker, "sasl.mechanism.inter.broker.protocol") ?: "GSSAPI";
        _cleanup_(mr_tree_freep) MrTree *module =
                find_module(survey, survey->broker, listener, mechanism);

        if (!mr_matches(mechanism, "PLAIN|SCRAM-SHA-(256|512)")) {
                mr_tree_remove(survey->out.login, "addresses");
                return survey_block(survey, NULL,
                                    "the brokers log in to each other with %s, which millraced "
                                    "cannot use; move them to a listener with SCRAM or mTLS first",
                                    mechanism);
        }
        mr_tree_set_string(survey->out.login, "mechanism", mechanism);
        tree_carry(survey->out.login, "username", module, "username");
        tree_carry(survey->out.login, "password", module, "password");
}

static bool accepts_any_name(Survey *survey, const char *listener) {
        static const char key[] = "ssl.endpoint.identification.algorithm";
        const char *own = mr_arena_strf(survey->arena, "listener.name.%s.%s",
                                        survey_lower(survey, listener), key);

        return mr_streq(mr_tree_get_string(survey->broker->options, own)
                                ?: mr_tree_get_string(survey->broker->options, key),
                        "");
}

void survey_find_login(Survey *survey) {
        const char *listener = found_option(survey->broker, "inter.broker.listener.name") ?: found_option(survey->broker, "security.inter.broker.protocol") ?: "PLAINTEXT",
                   *protocol = listener_protocol(survey, survey->broker, listener);

        FOUND_EACH (node, survey->nodes)
                if (node->is_broker)
                        add_address(survey, node, listener);
        if (mr_starts_with(protocol, "sasl_"))
                add_password(survey, listener);
        if (!mr_ends_with(protocol, "ssl"))
                return;
        mr_tree_set_bool(survey->out.login, "tls", true);
        mr_tree_set_bool(survey->out.login, "any_name", accepts_any_name(survey, listener));
        add_store(survey, listener, "trust", "ssl.truststore",
                  resolved(survey, listener, "ssl.truststore.certificates") ?: "");
        add_store(
                survey, listener, "identity", "ssl.keystore",
                mr_arena_strf(survey->arena, "%s%s",
                              resolved(survey, listener, "ssl.keystore.key") ?: "",
                              resolved(survey, listener, "ssl.keystore.certificate.chain") ?: ""));
}
