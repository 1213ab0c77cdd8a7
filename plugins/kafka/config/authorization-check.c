/* Warns of an authorizer that does not start, and of super users that match no client. */

#include <string.h>

#include "authorization.h"
#include "plugins/common/java/sasl.h"
#include "plugins/common/java/syntax.h"
#include "plugins/common/java/variables.h"
#include "plugins/kafka/cluster/templates.h"
#include "plugins/kafka/options/authorizer.h"
#include "str.h"

#define OAUTH "io.strimzi.kafka.oauth.server."
#define KEYCLOAK OAUTH "authorizer.Keycloak"
#define BUILDER "principal.builder.class"

/* What the authorizers whose class begins so need. A system property or a variable can stand for an
 * option of Strimzi's. */
static const struct {
        const char *class, *option, *other, *field;
        bool is_url;
} needs[] = {
        {KEYCLOAK, BUILDER, NULL, "a listener of the type oauth"},
        {KEYCLOAK, "strimzi.authorization.token.endpoint.uri", "oauth.token.endpoint.uri",
         "tokenEndpointUri", true},
        {KEYCLOAK, "strimzi.authorization.client.id", "oauth.client.id", "clientId"},
        {OAUTH "OAuthSessionAuthorizer", "strimzi.authorizer.delegate.class.name",
         "strimzi.authorizer.grant.when.no.delegate"},
        {"org.openpolicyagent.kafka.", "opa.authorizer.url", NULL, "url", true},
};

static void check_class(const KafkaCluster *cluster, const Sasl *sasl, const MrPairs *properties) {
        const char *class = mr_pairs_get(properties, AUTHORIZER_OPTION) ?: "";
        const bool is_custom = cluster->spec->kafka->authorization->type == AUTHORIZATION_CUSTOM;

        if (is_custom && !syntax_has_reference(class) && !mr_streq(class, OF_KRAFT) &&
            !mr_streq(class, OF_ZOOKEEPER) &&
            mr_matches(class, "(org\\.apache\\.)?kafka\\..*|[^.]*"))
                java_warn(cluster->parts, "InvalidOption",
                          "%s: Kafka has no class %.200s, so no node starts; use the type simple",
                          sasl->where, class);
        for (size_t i = 0; i < MR_ELEMENTS(needs); i++) {
                if (!mr_starts_with(class, needs[i].class))
                        continue;
                const char *value = mr_pairs_get(properties, needs[i].option),
                           *name = is_custom ? needs[i].option : needs[i].field;
                if (value && needs[i].is_url && !oauth_is_url(value))
                        java_warn(cluster->parts, "InvalidOption",
                                  "%s: %s must be a URL such as https://host/path; correct it",
                                  sasl->where, name);
                if (!value && !(needs[i].other && mr_pairs_get(properties, needs[i].other)) &&
                    (mr_streq(needs[i].option, BUILDER) ||
                     !(sasl_setting(sasl, "STRIMZI_AUTH") || sasl_setting(sasl, "strimzi.auth") ||
                       sasl_setting(sasl, "OAUTH_") || sasl_setting(sasl, "oauth."))))
                        java_warn(cluster->parts, "InvalidOption",
                                  "%s: this authorizer does not start without %s; add that",
                                  sasl->where, name);
        }
}

/* --- super users */

typedef struct Names {
        bool has_subjects, has_words; /* what the listeners' clients can be called */
} Names;

static Names names_of(const KafkaCluster *cluster) {
        Names names = {};

        LISTENER_EACH (listener, cluster->spec->kafka) {
                names.has_subjects |= listener->authentication &&
                                      !listener_has(listener, AUTHENTICATION_SCRAM_SHA_512);
                names.has_words |=
                        listener->authentication && !listener_has(listener, AUTHENTICATION_TLS);
        }
        return names;
}

/* A builder or a mapping can give any client any name. */
static bool maps_names(const KafkaCluster *cluster, const MrPairs *properties) {
        for (size_t i = 0; i < properties->n; i++)
                if (mr_ends_with(properties->items[i].key, BUILDER) ||
                    mr_ends_with(properties->items[i].key, "ssl.principal.mapping.rules"))
                        return true;
        return cluster->spec->inherited;
}

static const char *login_of(const KafkaCluster *cluster, const char *user) {
        const MrResource *resource = mr_facts_resource(cluster->facts, "KafkaUser", user);

        return resource && mr_streq(mr_pairs_get(&resource->labels, "strimzi.io/cluster"),
                                    cluster->resource->name)
                       ? mr_tree_find_string(resource->tree, "spec.authentication.type") ?: ""
                       : "";
}

/* Kafka compares whole texts, and Java writes a subject as in RFC 2253. The cluster's own programs
 * log in at the internal ports. */
static const char *mismatch_of(const KafkaCluster *cluster, const Names *names, const char *name) {
        const bool is_subject = strchr(name, '=');

        if (mr_streq(name, "ANONYMOUS") || strstr(name, CLUSTER_ORGANIZATION))
                return NULL;
        if (is_subject && (mr_matches(name, "(.*[^\\\\],)?( [A-Za-z]+=|[A-Za-z]+ =|cn=).*|/.*")))
                return "a certificate's subject has no blanks between its parts, as in CN=a,O=b";
        if (is_subject && names->has_words && !names->has_subjects)
                return "a user with a password has no CN=; remove that prefix";
        if (mr_starts_with(name, "CN=") && mr_starts_with(login_of(cluster, name + 3), "scram"))
                return "that KafkaUser has a password; remove the prefix CN=";
        if (!is_subject && ((names->has_subjects && !names->has_words) ||
                            mr_starts_with(login_of(cluster, name), "tls")))
                return "a user with a certificate is called by its subject; add the prefix CN=";
        return NULL;
}

static void check_super_users(const KafkaCluster *cluster, const MrPairs *properties) {
        const MrStrings *list = &cluster->spec->kafka->authorization->super_users;
        const Names names = names_of(cluster);

        for (size_t i = 0; i < list->n; i++) {
                const char *name = list->items[i],
                           *problem = syntax_has_reference(name) ? NULL
                                      : mr_starts_with(name, "User:")
                                              ? "millrace adds User: itself; remove that prefix"
                                      : mr_streq(name, "*")
                                              ? "Kafka has no wildcard there; name each user"
                                      : maps_names(cluster, properties)
                                              ? NULL
                                              : mismatch_of(cluster, &names, name);
                if (problem)
                        java_warn(cluster->parts, "SuperUser",
                                  "spec.kafka.authorization.superUsers[%zu]: %.200s matches no "
                                  "client: %s",
                                  i, name, problem);
        }
}

void authorization_warn(const KafkaCluster *cluster, const KafkaNode *node,
                        const MrPairs *properties) {
        const Sasl sasl = {cluster->parts,
                           "spec.kafka.authorization",
                           {cluster->resource, kafka_node_pool(cluster, node)}};

        if (!cluster->spec->kafka->authorization)
                return;
        check_class(cluster, &sasl, properties);
        check_super_users(cluster, properties);
}
