#include "sasl-check.h"

#include <ctype.h>

#include "listener.h"
#include "options.h"
#include "plugins/common/java/sasl.h"
#include "plugins/common/java/syntax.h"
#include "plugins/common/java/variables.h"
#include "plugins/common/safe-defaults.h"
#include "plugins/kafka/cluster/templates.h"
#include "spelling.h"

const char *listeners_allow_urls(const KafkaCluster *cluster, const KafkaNode *node,
                                 const MrPairs *properties) {
        const char *urls = NULL;

        for (size_t i = 0; cluster->version->major >= 4 && i < properties->n; i++) {
                const char *url = properties->items[i].value;
                if (!mr_ends_with(properties->items[i].key, KEYS_OPTION))
                        continue;
                /* Every user can read an argument, and a login or a query may hold a secret. */
                if (!mr_matches(url, "[-A-Za-z0-9._~:/%]+"))
                        return NULL;
                urls = urls ? mr_arena_strf(cluster->arena, "%s,%s", urls, url) : url;
        }
        const Sasl sasl = {.resources = {cluster->resource, kafka_node_pool(cluster, node)}};
        const MrTree *told = kafka_node_settings(cluster, node->name);
        /* An older node would restart for it. One that a restore or a relocation creates needs it.
         */
        if (!urls || sasl_setting(&sasl, ALLOWED_URLS) ||
            (told && !mr_tree_get(told, ALLOWED_URLS_NOTE) &&
             !safe_defaults_apply(cluster->resource, cluster->facts, MR_DEFAULTS_0_9)))
                return NULL;
        return mr_arena_strf(cluster->arena, "-D" ALLOWED_URLS "=%s", urls);
}

static void check_mechanism(const KafkaCluster *cluster, const KafkaNode *node,
                            const ListenerOptions *options, const Sasl *sasl,
                            const char *mechanism) {
        MrArena *arena = cluster->arena;
        char *prefix = mr_arena_strdup(arena, mechanism);

        for (char *c = prefix; *c; c++)
                *c = (char) tolower((unsigned char) *c);
        SaslLogin login = {mechanism,
                           .jaas_key = mr_arena_strf(arena, "%s.sasl.jaas.config", prefix)};

        login.jaas = listener_own_option(options, login.jaas_key);
        login.login_handler = listener_own_option(
                options, mr_arena_strf(arena, "%s.sasl.login.callback.handler.class", prefix));
        login.server_handler = listener_own_option(
                options, mr_arena_strf(arena, "%s.sasl.server.callback.handler.class", prefix));
        sasl_check_login(sasl, &login);
        if (cluster->version->major >= 4 && mr_streq(mechanism, "OAUTHBEARER") &&
            is_oauth_class(login.server_handler ?: "", "OAuthBearerValidatorCallbackHandler") &&
            !listeners_allow_urls(cluster, node, options->properties))
                sasl_check_allowed_url(sasl, KEYS_OPTION,
                                       listener_oauth_option(options, KEYS_OPTION));
}

/* Kafka ignores an option that the listener's protocol does not use, and lets everyone in. */
static void check_protocol(const KafkaCluster *cluster, const ListenerOptions *options,
                           const Listener *listener, const char *where) {
        const char *asks = listener_own_option(options, "ssl.client.auth"), *problem = NULL;

        if (listener->authentication->sasl <= 0 && listener_own_option(options, MECHANISMS_OPTION))
                problem = "its SASL options have no effect; set sasl to true";
        else if (listener->authentication->sasl > 0 && listener_mechanisms(options).n == 0)
                problem = "it has no mechanism, so each login fails; set " MECHANISMS_OPTION
                          " in listenerConfig";
        else if (asks && listener->tls <= 0 && !mr_is_word(asks, "none"))
                problem = "ssl.client.auth has no effect without TLS; set tls to true";
        else if (asks && !syntax_has_reference(asks) && !mr_is_word(asks, "none") &&
                 !mr_is_word(asks, "required") && !mr_is_word(asks, "requested"))
                problem = "Kafka takes this ssl.client.auth for none; write required or requested";
        if (problem)
                java_warn(cluster->parts, "IgnoredOption", "%s: %s", where, problem);
}

void listeners_check_sasl(const KafkaCluster *cluster, const KafkaNode *node,
                          const MrPairs *properties) {
        const MrList *listeners = &cluster->spec->kafka->listeners;
        MrArena *arena = cluster->arena;

        for (size_t i = 0; i < listeners->n; i++) {
                const Listener *listener = (const Listener *) listeners->items + i;
                const bool is_oauth = listener_has(listener, AUTHENTICATION_OAUTH);
                if (!is_oauth && !listener_has(listener, AUTHENTICATION_CUSTOM))
                        continue;
                const ListenerOptions options = {arena, properties, listener_id(arena, listener)};
                const Sasl sasl = {
                        cluster->parts,
                        mr_arena_strf(arena, "spec.kafka.listeners[%zu].authentication", i),
                        {cluster->resource, kafka_node_pool(cluster, node)},
                        .is_broker = true,
                        .has_fields = is_oauth};
                if (!is_oauth)
                        check_protocol(cluster, &options, listener, sasl.where);
                MrStrings mechanisms = listener_mechanisms(&options);
                for (size_t k = 0; k < mechanisms.n; k++)
                        check_mechanism(cluster, node, &options, &sasl, mechanisms.items[k]);
        }
}
