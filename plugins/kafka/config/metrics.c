/* Metrics, JMX and rack of a node. */

#include "metrics.h"

#include <string.h>

#include "plugins/common/java/software.h"

#define REPORTER "prometheus.metrics.reporter."

/* Strimzi's server-side reporters by jar, newest first. Each jar has one class for Kafka metrics
 * and one for Yammer metrics. client-metrics-reporter is absent because it crashes a broker. */
static const struct Reporter {
        const char *jar;
        const char *kafka, *yammer;
} reporters[] = {
        {"server-metrics-reporter",
         "io.strimzi.kafka.metrics.prometheus.ServerKafkaMetricsReporter",
         "io.strimzi.kafka.metrics.prometheus.ServerYammerMetricsReporter"},
        {"metrics-reporter", "io.strimzi.kafka.metrics.KafkaPrometheusMetricsReporter",
         "io.strimzi.kafka.metrics.YammerPrometheusMetricsReporter"},
};

static bool wants_reporter(const KafkaCluster *cluster) {
        const Metrics *metrics = cluster->spec->kafka->metrics;

        return metrics && metrics->type == METRICS_STRIMZI_REPORTER;
}

/* Returns NULL if no reporter is requested or its jar is missing. */
static const struct Reporter *reporter_of(const KafkaCluster *cluster) {
        for (size_t i = 0; wants_reporter(cluster) && i < MR_ELEMENTS(reporters); i++)
                if (software_has_jar(cluster->facts, CLUSTER_SOFTWARE, cluster->version->name,
                                     reporters[i].jar))
                        return &reporters[i];
        return NULL;
}

/* The reporter goes last, because the launcher drops the rest of the line if its jar is missing. */
static void append(const KafkaCluster *cluster, MrPairs *properties, const char *key,
                   const char *jar, const char *value) {
        const char *before = mr_pairs_get(properties, key);
        const char *condition = software_condition(cluster->arena, cluster->facts, CLUSTER_SOFTWARE,
                                                   cluster->version->name, jar);

        mr_pairs_set(cluster->arena, properties, key,
                     mr_is_empty(before)
                             ? mr_arena_strf(cluster->arena, "%s%s", condition, value)
                             : mr_arena_strf(cluster->arena, "%s%s,%s", before, condition, value));
}

static void keep_jmx(const KafkaCluster *cluster, MrPairs *properties) {
        const char *before = mr_pairs_get(properties, REPORTERS_OPTION),
                   *list = metrics_reporters(cluster->arena, cluster->spec->kafka->metrics, before);

        if (list && (cluster->version->major >= 4 || !mr_is_empty(before)))
                mr_pairs_set(cluster->arena, properties, REPORTERS_OPTION, list);
}

static const char *allowed(const KafkaCluster *cluster, MrParts *parts) {
        const MetricsValues *values = cluster->spec->kafka->metrics->values;
        const char *list = NULL;

        for (size_t i = 0; values && i < values->allow_list.n; i++) {
                const char *item = mr_parts_literal(parts, values->allow_list.items[i]);
                list = list ? mr_arena_strf(cluster->arena, "%s,%s", list, item) : item;
        }
        return list;
}

static void add_reporter(const KafkaCluster *cluster, MrPairs *properties, MrParts *parts) {
        const struct Reporter *reporter = reporter_of(cluster);
        MrArena *arena = cluster->arena;

        if (!reporter)
                return;
        append(cluster, properties, "metric.reporters", reporter->jar, reporter->kafka);
        append(cluster, properties, "kafka.metrics.reporters", reporter->jar, reporter->yammer);
        const char *list = allowed(cluster, parts);
        if (list)
                mr_pairs_set(arena, properties, REPORTER "allowlist", list);
        mr_pairs_set(arena, properties, REPORTER "listener",
                     "http://:@{bind:" METRICS_ENDPOINT "}");
        mr_pairs_set(arena, properties, REPORTER "listener.enable", "true");
}

void kafka_metrics_options(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *properties,
                           MrParts *parts) {
        const char *rack =
                rack_reference(cluster->arena, cluster->spec->kafka->rack, cluster->facts);

        keep_jmx(cluster, properties);
        add_reporter(cluster, properties, parts);
        if (rack && node->is_broker)
                mr_pairs_set(cluster->arena, properties, "broker.rack", rack);
}

static const char *jmx_secret(const KafkaCluster *cluster) {
        return mr_arena_strf(cluster->arena, "%s-kafka-jmx", cluster->resource->name);
}

/* Whether every probed broker refuses connections on the metrics port. An image's content is
 * unknown, so this is the only sign that the launcher found no jar. */
static bool is_silent(const KafkaCluster *cluster) {
        const MrTree *shown = mr_facts_view(cluster->facts, "tls");
        size_t n = 0;

        for (size_t i = 0; kafka_metrics_looked_at(cluster) && i < cluster->n_nodes; i++) {
                const MrTree *entry =
                        mr_tree_get(mr_tree_get(shown, cluster->nodes[i].name), METRICS_ENDPOINT);
                const char *error = mr_tree_get_string(entry, "error");
                if (entry && (!error || !strstr(error, "Connection refused")))
                        return false;
                n += entry != NULL;
        }
        return n > 0;
}

static void warn(const KafkaCluster *cluster, MrParts *parts) {
        rack_warn(parts, cluster->spec->kafka->rack, cluster->facts, "spec.kafka.rack");
        if (is_silent(cluster))
                mr_parts_warn(parts, "MetricsUnavailable",
                              "spec.kafka.metricsConfig has no effect: nothing listens on port %d "
                              "of the brokers, because their image has no %s jar; %s",
                              METRICS_PORT,
                              wants_reporter(cluster) ? reporters[0].jar : METRICS_AGENT,
                              wants_reporter(cluster) ? "use one that has it in Kafka's libs"
                                                      : "restart them, and millrace supplies it");
        if (wants_reporter(cluster) && !reporter_of(cluster))
                mr_parts_warn(parts, "MetricsUnavailable",
                              "spec.kafka.metricsConfig has no effect: the distribution of Kafka "
                              "%s has neither %s nor %s; put one into its libs or extras, with "
                              "what it needs",
                              cluster->version->name, reporters[0].jar, reporters[1].jar);
}

int kafka_metrics_prepare(const KafkaCluster *cluster, MrParts *parts, const char **ret_rules,
                          MrError *err) {
        const KafkaServer *server = cluster->spec->kafka;
        MetricsRequest request = {
                .metrics = server->metrics,
                .where = "spec.kafka.metricsConfig",
                .version = cluster->version->name,
                .facts = cluster->facts,
        };

        *ret_rules = NULL;
        jmx_add_secret(parts, server->jmx, jmx_secret(cluster),
                       cluster_labels(cluster->arena, cluster->resource, "kafka"));
        if (cluster->resource->is_deleted)
                return 0;
        jmx_warn(parts, cluster->resource, cluster->facts, server->jmx, "spec.kafka.jmxOptions");
        warn(cluster, parts);
        return metrics_agent_rules(parts, &request, ret_rules, err);
}

void kafka_metrics_add(const KafkaCluster *cluster, const char *rules, MrParts *parts,
                       MrWorkload *workload) {
        const char *group = kafka_group(cluster);

        metrics_add_agent(parts, rules, group, workload);
        if (reporter_of(cluster))
                metrics_add_endpoint(parts, workload->node, group);
        jmx_add(parts, cluster->resource, cluster->facts, cluster->spec->kafka->jmx,
                jmx_secret(cluster), workload);
}
