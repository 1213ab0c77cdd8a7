/* The options and settings that spec.kafka.quotas produces. */

#include "quotas.h"

#include <math.h>

#include "plugins/common/java/software.h"
#include "plugins/kafka/certificates/issuers.h"
#include "plugins/kafka/cluster/entity.h"
#include "plugins/kafka/options/options.h"
#include "slowed.h"

#define PLUGIN_JAR "kafka-quotas-plugin"
#define MUTATION_RATE "controller_mutation_rate"
#define OWN_MUTATION_RATE "1000000"
#define PREFIX "client.quota.callback.static."
#define ADMIN PREFIX "kafka.admin."
#define VOLUME PREFIX "storage.per.volume.limit.min.available."

typedef struct Limit {
        const char *field, *key; /* its name in the spec and in Kafka */
        double value;            /* NAN: not set */
} Limit;

#define LIMITS 4

static double whole(int64_t number) {
        return number == MR_INT_UNSET ? NAN : (double) number;
}

/* Kafka's own quotas. */
static void limits_of(const Quotas *quotas, Limit ret[LIMITS]) {
        ret[0] = (Limit){"producerByteRate", "producer_byte_rate",
                         whole(quotas->producer_byte_rate)};
        ret[1] = (Limit){"consumerByteRate", "consumer_byte_rate",
                         whole(quotas->consumer_byte_rate)};
        ret[2] = (Limit){"requestPercentage", "request_percentage",
                         whole(quotas->request_percentage)};
        ret[3] = (Limit){"controllerMutationRate", MUTATION_RATE, quotas->controller_mutation_rate};
}

int quotas_admit(const MrResource *resource, const Quotas *quotas, MrError *err) {
        Limit limits[LIMITS];

        /* With ZooKeeper, Kafka accepts a quota of 0 and blocks all traffic. */
        if (!quotas || quotas->type != QUOTAS_KAFKA || cluster_has_zookeeper(resource))
                return 0;
        limits_of(quotas, limits);
        for (size_t i = 0; i < LIMITS; i++)
                if (limits[i].value <= 0)
                        return mr_fail(err, MR_INVALID, limits[i].field,
                                       "Kafka refuses a quota of 0; use a larger value, or leave "
                                       "it out for no limit");
        return 0;
}

static const Quotas *quotas_of(const KafkaCluster *cluster) {
        return cluster->spec->kafka->quotas;
}

static bool has_plugin(const KafkaCluster *cluster) {
        return software_has_jar(cluster->facts, CLUSTER_SOFTWARE, cluster->version->name,
                                PLUGIN_JAR);
}

void quotas_warn(const KafkaCluster *cluster, MrParts *parts) {
        const Quotas *quotas = quotas_of(cluster);
        const char *where = "spec.kafka.quotas";

        if (!quotas)
                return;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        if (quotas_admit(cluster->resource, quotas, &err) < 0)
                mr_parts_warn(parts, "InvalidQuota",
                              "%s.%s: %s; the previous quota stays in effect", where, err.path,
                              err.message);
        if (quotas->type == QUOTAS_STRIMZI && !has_plugin(cluster))
                mr_parts_warn(parts, "QuotasUnavailable",
                              "%s has no effect: the distribution of Kafka %s has no " PLUGIN_JAR
                              " jar; put it into its libs or extras",
                              where, cluster->version->name);
        if (quotas->type == QUOTAS_STRIMZI && (quotas->request_percentage != MR_INT_UNSET ||
                                               !isnan(quotas->controller_mutation_rate)))
                mr_parts_warn(parts, "Quotas",
                              "%s.requestPercentage and controllerMutationRate have no effect with "
                              "the type strimzi",
                              where);
        if (quotas->type == QUOTAS_KAFKA &&
            (quotas->min_available_bytes != MR_INT_UNSET || quotas->excluded.n > 0 ||
             !isnan(quotas->min_available_ratio)))
                mr_parts_warn(parts, "Quotas",
                              "%s.minAvailable…PerVolume and excludedPrincipals have no effect "
                              "with the type kafka",
                              where);
}

static const char *number_text(MrArena *arena, double number) {
        _cleanup_(mr_tree_freep) MrTree *tree = mr_tree_new_real(number);
        _cleanup_buf_ MrBuf text = {};

        if (isnan(number))
                return NULL;
        mr_json_write(tree, 0, &text);
        return mr_arena_strdup(arena, mr_buf_text(&text));
}

/* Brokers and millrace are exempt from quotas. */
static const char *excluded(const KafkaCluster *cluster, MrParts *parts) {
        const MrStrings *users = &quotas_of(cluster)->excluded;
        MrArena *arena = cluster->arena;
        const char *list = mr_arena_strf(arena,
                                         "User:CN=%s,O=" CLUSTER_ORGANIZATION
                                         ";User:CN=cluster-operator,O=" CLUSTER_ORGANIZATION,
                                         kafka_group(cluster));
        MrStrings issued = issuers_principals(cluster);

        for (size_t i = 0; i < issued.n; i++)
                list = mr_arena_strf(arena, "%s%sUser:%s", i > 0 ? list : "", i > 0 ? ";" : "",
                                     issued.items[i]);
        for (size_t i = 0; i < users->n; i++)
                list = mr_arena_strf(arena, "%s;%s%s", list,
                                     mr_starts_with(users->items[i], "User:") ? "" : "User:",
                                     mr_parts_literal(parts, users->items[i]));
        return list;
}

/* Returns the node if it is a broker, otherwise the first broker. */
static const KafkaNode *asked_broker(const KafkaCluster *cluster, const KafkaNode *node) {
        for (size_t i = 0; i < cluster->n_nodes && !node->is_broker; i++)
                if (cluster->nodes[i].is_broker)
                        return &cluster->nodes[i];
        return node;
}

/* The plugin's admin client reads volume usage. It needs an address even without volume limits. */
static void add_admin(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *properties) {
        MrArena *arena = cluster->arena;
        const char *broker = asked_broker(cluster, node)->name;
        const char *address = mr_arena_strf(arena, "@{addr:%s}:@{port:%s/" ENDPOINT_REPLICATION "}",
                                            broker, broker);

        mr_pairs_set(arena, properties, ADMIN "bootstrap.servers", address);
        mr_pairs_set(arena, properties, ADMIN "security.protocol", "SSL");
        mr_pairs_set(arena, properties, ADMIN "ssl.keystore.type", "PEM");
        mr_pairs_set(arena, properties, ADMIN "ssl.keystore.location",
                     mr_arena_strf(arena, "@{file:%s.pem}", node->name));
        mr_pairs_set(arena, properties, ADMIN "ssl.truststore.type", "PEM");
        mr_pairs_set(arena, properties, ADMIN "ssl.truststore.location", "@{file:cluster-ca.crt}");
}

/* Controllers serve requests, so they get the plugin too, but without volume limits. They start
 * before the brokers, and the plugin exits the process if it cannot resolve a broker. */
void quotas_add_options(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *properties,
                        MrParts *parts) {
        const Quotas *quotas = quotas_of(cluster);
        MrArena *arena = cluster->arena;

        if (!quotas || quotas->type != QUOTAS_STRIMZI || !has_plugin(cluster))
                return;
        const MrPair options[] = {
                {"client.quota.callback.class",
                 mr_arena_strf(arena, "%sio.strimzi.kafka.quotas.StaticQuotaCallback",
                               software_condition(arena, cluster->facts, CLUSTER_SOFTWARE,
                                                  cluster->version->name, PLUGIN_JAR))},
                {PREFIX "produce", option_of_number(arena, quotas->producer_byte_rate)},
                {PREFIX "fetch", option_of_number(arena, quotas->consumer_byte_rate)},
                {VOLUME "bytes", option_of_number(arena, quotas->min_available_bytes)},
                {VOLUME "ratio", number_text(arena, quotas->min_available_ratio)},
                {PREFIX "excluded.principal.name.list", excluded(cluster, parts)},
        };
        for (size_t i = 0; i < MR_ELEMENTS(options); i++)
                if (options[i].value &&
                    (node->is_broker || !mr_starts_with(options[i].key, VOLUME)))
                        mr_pairs_set(arena, properties, options[i].key, options[i].value);
        add_admin(cluster, node, properties);
}

const char *quotas_wanted(const KafkaCluster *cluster, const char *key) {
        const Quotas *asked = quotas_of(cluster);
        Limit limits[LIMITS];

        if (!asked || asked->type != QUOTAS_KAFKA)
                return NULL;
        limits_of(asked, limits);
        for (size_t i = 0; i < LIMITS; i++)
                if (mr_streq(limits[i].key, key))
                        return number_text(cluster->arena, limits[i].value);
        return NULL;
}

/* millrace creates the topics of all users. Under the default rate, one large topic would delay all
 * others. An adopted cluster may have a default that its spec lacks. */
MrStrings quotas_own_scopes(const KafkaCluster *cluster) {
        if (!quotas_wanted(cluster, MUTATION_RATE) &&
            !(cluster->spec->inherited &&
              mr_tree_get_string(view_tree(cluster->raw_view->quotas, ""), MUTATION_RATE)))
                return (MrStrings){};
        const MrStrings scopes = issuers_own_principals(cluster);
        for (size_t i = 0; i < scopes.n; i++)
                scopes.items[i] = mr_arena_strf(cluster->arena, "quota/%s", scopes.items[i]);
        return scopes;
}

/* A rate that an administrator has set stays. */
static void add_own_settings(const KafkaCluster *cluster, MrParts *parts) {
        const MrStrings scopes = quotas_own_scopes(cluster);

        for (size_t i = 0; i < scopes.n; i++) {
                const MrTree *seen =
                        view_tree(cluster->raw_view->quotas, mr_below(scopes.items[i], "quota"));
                KafkaSetting setting = {.scope = scopes.items[i],
                                        .key = MUTATION_RATE,
                                        .value = mr_tree_get_string(seen, MUTATION_RATE)
                                                         ?: OWN_MUTATION_RATE};
                kafka_add_setting(cluster->raw_view, setting, parts);
        }
}

/* The spec's value comes back after the remedy, unless it is even lower. */
static bool is_slowed(const KafkaCluster *cluster, Limit limit) {
        const char *text = mr_tree_get_string(view_tree(cluster->raw_view->quotas, ""), limit.key);
        const double seen = text ? strtod(text, NULL) : 0;

        return mr_streq(limit.key, SLOW_QUOTA) && !(limit.value < seen) &&
               slowed_own(cluster->arena, mr_resource_status(cluster->resource), NULL, seen);
}

void quotas_add_settings(const KafkaCluster *cluster, MrParts *parts) {
        static const Quotas none = {
                .producer_byte_rate = MR_INT_UNSET,
                .consumer_byte_rate = MR_INT_UNSET,
                .request_percentage = MR_INT_UNSET,
                .controller_mutation_rate = NAN,
        };
        const Quotas *asked = quotas_of(cluster);
        const MrTree *seen = view_tree(cluster->view->quotas, "");
        MrArena *arena = cluster->arena;
        Limit limits[LIMITS];

        limits_of(asked && asked->type == QUOTAS_KAFKA ? asked : &none, limits);
        for (size_t i = 0; i < LIMITS; i++) {
                const char *key = limits[i].key, *value = number_text(arena, limits[i].value);
                /* An earlier millrace accepted this value, but Kafka refuses it. */
                if ((limits[i].value <= 0 && cluster->is_kraft) || is_slowed(cluster, limits[i]))
                        continue;
                if (value)
                        value = option_as_reported(arena, key, value,
                                                   mr_tree_get_string(seen, key));
                KafkaSetting setting = {.scope = "quota/", .key = key, .value = value};
                kafka_add_setting(cluster->raw_view, setting, parts);
        }
        add_own_settings(cluster, parts);
}
