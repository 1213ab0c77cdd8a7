/* Authorizer options. See github.com/strimzi/strimzi-kafka-oauth for Keycloak and
 * github.com/StyraInc/opa-kafka-plugin for Open Policy Agent. */

#include "authorization.h"

#include <string.h>

#include "plugins/common/java/software.h"
#include "plugins/common/safe-defaults.h"
#include "plugins/kafka/acls/rollout.h"
#include "plugins/kafka/certificates/issuers.h"
#include "plugins/kafka/cluster/trust.h"
#include "plugins/kafka/options/authorizer.h"
#include "plugins/kafka/options/options.h"
#include "sdk/properties.h"
#include "str.h"

#define TRUST_FILE "authorizer.crt"
#define KEYCLOAK "strimzi.authorization."
#define OPA "opa.authorizer."

static const char *jar_of(const Authorization *authorization) {
        switch (authorization ? authorization->type : AUTHORIZATION_SIMPLE) {
        case AUTHORIZATION_KEYCLOAK:
                return "kafka-oauth-keycloak-authorizer";
        case AUTHORIZATION_OPA:
                return "opa-authorizer";
        default:
                return NULL;
        }
}

static bool has_class(const KafkaCluster *cluster, const char *class) {
        const Authorization *authorization = cluster->spec->kafka->authorization;

        return authorization && authorization->type == AUTHORIZATION_CUSTOM &&
               mr_streq(authorization->authorizer_class, class);
}

const char *authorization_needs_zookeeper(const KafkaCluster *cluster) {
        return has_class(cluster, OF_ZOOKEEPER) ? "AclAuthorizer needs ZooKeeper; use "
                                                  "spec.kafka.authorization.type: simple, "
                                                  "which becomes " OF_KRAFT " with KRaft"
                                                : NULL;
}

int authorization_check(const KafkaCluster *cluster, MrError *err) {
        const char *jar = jar_of(cluster->spec->kafka->authorization),
                   *needs = authorization_needs_zookeeper(cluster);

        /* A migration that an earlier version began must still be able to go back. */
        if (needs && cluster->migration.is_active)
                mr_parts_warn(cluster->parts, "Authorizer", "%s", needs);
        else if (needs && cluster->is_kraft)
                return mr_fail(err, MR_INVALID, "spec.kafka.authorization.authorizerClass", "%s",
                               needs);
        if (!cluster->is_kraft && has_class(cluster, OF_KRAFT))
                mr_parts_warn(cluster->parts, "Authorizer",
                              "StandardAuthorizer reads its ACLs only from KRaft; use "
                              "spec.kafka.authorization.type: simple");
        if (!jar || software_has_jar(cluster->facts, CLUSTER_SOFTWARE, cluster->version->name, jar))
                return 0;
        return mr_fail(err, MR_INVALID, "spec.kafka.authorization.type",
                       "the distribution of Kafka %s has no jar %s; put it and those it needs into "
                       "its libs or extras",
                       cluster->version->name, jar);
}

void authorization_add_jar(const KafkaCluster *cluster, MrStrings *jars) {
        const char *jar = jar_of(cluster->spec->kafka->authorization);

        if (jar)
                mr_strings_add(cluster->arena, jars, jar);
}

static void add_super_user(MrArena *arena, const char *name, MrPairs *properties) {
        const char *list = mr_pairs_get(properties, "super.users") ?: "";

        mr_pairs_set(arena, properties, "super.users",
                     mr_arena_strf(arena, "%s%sUser:%s", list,
                                   *list && !mr_ends_with(list, ";") ? ";" : "", name));
}

/* They follow the inherited ones. An issuer's CA may sign for others too, so it gets only the
 * subjects in use. */
static void add_own_super_users(const KafkaCluster *cluster, MrPairs *properties) {
        static const char *const components[] = {"kafka", "entity-topic-operator",
                                                 "entity-user-operator", "kafka-exporter",
                                                 "cruise-control"};
        MrStrings issued = issuers_principals(cluster);
        MrArena *arena = cluster->arena;

        for (size_t i = 0; i < issued.n; i++)
                add_super_user(arena, issued.items[i], properties);
        if (issued.n > 0)
                return;
        for (size_t i = 0; i < MR_ELEMENTS(components); i++)
                add_super_user(arena,
                               mr_arena_strf(arena, "CN=%s-%s,O=" CLUSTER_ORGANIZATION,
                                             cluster->resource->name, components[i]),
                               properties);
        add_super_user(arena, "CN=cluster-operator,O=" CLUSTER_ORGANIZATION, properties);
}

static void add_all(MrArena *arena, const MrPair *options, size_t n, MrPairs *properties) {
        for (size_t i = 0; i < n; i++)
                if (options[i].value)
                        mr_pairs_set(arena, properties, options[i].key, options[i].value);
}

static void add_keycloak(const KafkaCluster *cluster, MrPairs *properties, MrParts *parts) {
        const Authorization *asked = cluster->spec->kafka->authorization;
        MrArena *arena = cluster->arena;
        bool has_trust = asked->trusted.n > 0;
        const MrPair options[] = {
                {"authorizer.class.name",
                 "io.strimzi.kafka.oauth.server.authorizer.KeycloakAuthorizer"},
                {KEYCLOAK "token.endpoint.uri", mr_parts_literal(parts, asked->token_uri)},
                {KEYCLOAK "client.id", mr_parts_literal(parts, asked->client_id)},
                {KEYCLOAK "delegate.to.kafka.acl", asked->delegates ? "true" : "false"},
                {KEYCLOAK "grants.refresh.period.seconds",
                 option_of_number(arena, asked->refresh_sec)},
                {KEYCLOAK "grants.refresh.pool.size", option_of_number(arena, asked->pool_size)},
                {KEYCLOAK "grants.max.idle.time.seconds", option_of_number(arena, asked->idle_sec)},
                {KEYCLOAK "grants.gc.period.seconds", option_of_number(arena, asked->gc_sec)},
                {KEYCLOAK "connect.timeout.seconds", option_of_number(arena, asked->connect_sec)},
                {KEYCLOAK "read.timeout.seconds", option_of_number(arena, asked->read_sec)},
                {KEYCLOAK "http.retries", option_of_number(arena, asked->retries)},
                {KEYCLOAK "reuse.grants", asked->always_latest ? "false" : NULL},
                {KEYCLOAK "enable.metrics", asked->has_metrics ? "true" : NULL},
                {KEYCLOAK "include.accept.header", asked->has_accept_header ? NULL : "false"},
                {KEYCLOAK "kafka.cluster.name", cluster->resource->name},
                {KEYCLOAK "ssl.truststore.location", has_trust ? "@{file:" TRUST_FILE "}" : NULL},
                {KEYCLOAK "ssl.truststore.type", has_trust ? "PEM" : NULL},
                {KEYCLOAK "ssl.endpoint.identification.algorithm", !has_trust ? NULL
                                                                   : asked->skips_host_name
                                                                           ? ""
                                                                           : "HTTPS"},
        };

        add_all(arena, options, MR_ELEMENTS(options), properties);
}

static void add_opa(const KafkaCluster *cluster, MrPairs *properties, MrParts *parts) {
        const Authorization *asked = cluster->spec->kafka->authorization;
        MrArena *arena = cluster->arena;
        const MrPair options[] = {
                {"authorizer.class.name", "org.openpolicyagent.kafka.OpaAuthorizer"},
                {OPA "url", mr_parts_literal(parts, asked->url)},
                {OPA "allow.on.error", asked->allows_on_error ? "true" : "false"},
                {OPA "metrics.enabled", asked->has_metrics ? "true" : "false"},
                {OPA "cache.initial.capacity", option_of_number(arena, asked->cache_initial)},
                {OPA "cache.maximum.size", option_of_number(arena, asked->cache_max)},
                {OPA "cache.expire.after.seconds",
                 option_of_number(arena, asked->expire_ms / 1000)},
        };

        add_all(arena, options, MR_ELEMENTS(options), properties);
}

static const char *doubled(MrArena *arena, const char *name) {
        _cleanup_buf_ MrBuf text = {};

        for (; *name; name++)
                mr_buf_printf(&text, "%c%s", *name, *name == '\\' ? "\\" : "");
        return mr_arena_strdup(arena, text.data);
}

static bool is_super_user(const InForce *one, const char *name) {
        _cleanup_(mr_tree_freep) MrTree *all =
                super_users_set(in_force_get(one, SUPER_USERS_OPTION) ?: "");
        _cleanup_free_ char *principal = mr_strf("User:%s", name);

        return mr_tree_get(all, principal);
}

/* Strimzi and millrace 0.9 drop a single backslash. Nodes that run with such a name keep it,
 * because an upgrade restarts none. */
static const char *super_user_in_force(const KafkaCluster *cluster, size_t i, MrParts *parts) {
        const char *written = cluster->spec->kafka->authorization->super_users.items[i],
                   *name = super_user_name(cluster->arena, written),
                   *former = properties_value(cluster->arena, written);

        if (!strchr(written, '\\'))
                return former;
        if (mr_streq(name, former) ||
            safe_defaults_apply(cluster->resource, cluster->facts, MR_DEFAULTS_0_10))
                return name;
        IN_FORCE_EACH (one, cluster->facts, cluster->resource)
                if (is_super_user(&one, former) && !is_super_user(&one, name)) {
                        safe_defaults_advise(
                                parts,
                                mr_arena_strf(cluster->arena,
                                              "%s is a super user in place of %s, until each "
                                              "backslash is doubled",
                                              former, name),
                                mr_arena_strf(cluster->arena,
                                              "spec.kafka.authorization.superUsers[%zu]: %s", i,
                                              doubled(cluster->arena, name)));
                        return former;
                }
        return name;
}

void authorization_add_options(const KafkaCluster *cluster, const KafkaNode *node,
                               MrPairs *properties, MrParts *parts) {
        const Authorization *authorization = cluster->spec->kafka->authorization;
        const char *own = kafka_has_roles(node) ? OF_KRAFT : OF_ZOOKEEPER;

        if (cluster->traffic > TRAFFIC_INHERITED &&
            (authorization || mr_pairs_get(properties, "authorizer.class.name")))
                add_own_super_users(cluster, properties);
        if (!authorization)
                return;
        if (authorization->type == AUTHORIZATION_KEYCLOAK)
                add_keycloak(cluster, properties, parts);
        else if (authorization->type == AUTHORIZATION_OPA)
                add_opa(cluster, properties, parts);
        else
                mr_pairs_set(cluster->arena, properties, "authorizer.class.name",
                             authorization->type == AUTHORIZATION_CUSTOM
                                     ? mr_parts_literal(parts, authorization->authorizer_class)
                                     : own);
        for (size_t i = 0; i < authorization->super_users.n; i++)
                add_super_user(cluster->arena,
                               mr_parts_literal(parts, super_user_in_force(cluster, i, parts)),
                               properties);
        rollout_add_options(cluster, properties);
}

void authorization_add_files(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts) {
        const Authorization *authorization = cluster->spec->kafka->authorization;

        if (authorization && authorization->type == AUTHORIZATION_KEYCLOAK)
                trust_add_file(cluster, node, TRUST_FILE, &authorization->trusted, parts);
}
