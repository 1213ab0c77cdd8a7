/* Rows of metricsConfig, and the agent. */

#include "metrics.h"

#include <string.h>

#include "internal/certificates.h"
#include "plugins/common/nodes/cluster.h"
#include "software.h"
#include "str.h"

static const MrEnum types[] = {
        {"jmxPrometheusExporter", METRICS_JMX_EXPORTER, "The Java agent of Prometheus."},
        {"strimziMetricsReporter", METRICS_STRIMZI_REPORTER, "Strimzi's reporter inside Kafka."},
        {},
};

static const MrField values_fields[] = {
        MR_STRINGS("allowList", MetricsValues, allow_list,
                   .doc = "Regular expressions for the names of metrics that are served; all "
                          "metrics when absent."),
        {},
};

/* clang-format off */
#define EXPORTER_ROWS                                                                              \
        MR_ENUM("type", Metrics, type, types, .flags = MR_REQUIRED,                                \
                .doc = "The exporter that serves the metrics."),                                                 \
        MR_OBJECT("valueFrom", Metrics, source, ConfigSource, config_source_fields,                \
                  .doc = "Rules of the agent of Prometheus, in its format. A changed rule is "     \
                         "read again with the next scrape.")
/* clang-format on */

const MrField metrics_exporter_fields[] = {EXPORTER_ROWS, {}};

#define RULES "self.type != 'jmxPrometheusExporter' || has(self.valueFrom)"
#define NO_RULES "valueFrom says which metrics the exporter shows; add it"

const MrCheck metrics_checks[] = {{RULES, NO_RULES}, {}};

const MrCheck metrics_exporter_checks[] = {
        {RULES, NO_RULES},
        {"self.type != 'strimziMetricsReporter'",
         "strimziMetricsReporter runs only inside Kafka; use jmxPrometheusExporter here"},
        {},
};

const MrField metrics_fields[] = {
        EXPORTER_ROWS,
        MR_OBJECT("values", Metrics, values, MetricsValues, values_fields,
                  .doc = "Settings of Strimzi's reporter."),
        {},
};

int metrics_rule(const void *object, MrError *err) {
        const Metrics *metrics = object;

        if (metrics->type == METRICS_JMX_EXPORTER &&
            (!metrics->source || !metrics->source->config_map))
                return mr_fail(err, MR_INVALID, "valueFrom",
                               "the type jmxPrometheusExporter takes its rules from a ConfigMap; "
                               "add valueFrom.configMapKeyRef");
        return 0;
}

int metrics_exporter_rule(const void *object, MrError *err) {
        const Metrics *metrics = object;

        if (metrics->type == METRICS_STRIMZI_REPORTER)
                return mr_fail(err, MR_INVALID, "type",
                               "strimziMetricsReporter runs only inside Kafka; use "
                               "jmxPrometheusExporter here");
        return metrics_rule(object, err);
}

#define ONLY_JVM "includeObjectNames: [\"java.lang:type=Runtime\"]\n"

/* Earlier releases accepted such rules, so they are no error. A running agent would keep its former
 * rules, but no node could start again. */
static void replace_faulty(MrParts *parts, const MetricsRequest *request, const MrTree *documents,
                           const char **text) {
        const ConfigMapKey *key = request->metrics->source->config_map;
        const char *scrape, *fault = metrics_rules_fault(mr_parts_arena(parts), documents, &scrape);

        if (fault || scrape)
                mr_parts_warn(parts, "MetricsUnavailable", "%s %s: in %s of the ConfigMap %s, %s",
                              request->where,
                              fault ? "gives only the metrics of the JVM" : "may fail each scrape",
                              key->key, key->name, fault ?: scrape);
        if (fault)
                *text = ONLY_JVM;
}

/* kubectl reads a plain y or n as a boolean, and the agent as a text. */
static bool reads_otherwise(const MrTree *booleans) {
        for (size_t i = 0; i < mr_tree_size(booleans); i++)
                if (mr_matches(mr_tree_get_string(mr_tree_at(booleans, i), "message"), "[YyNn] .*"))
                        return true;
        return false;
}

/* The agent exits the JVM if it cannot parse its rules. */
static int check_rules(MrParts *parts, const MetricsRequest *request, const char **text,
                       MrError *err) {
        const ConfigMapKey *key = request->metrics->source->config_map;
        _cleanup_(mr_tree_freep) MrTree *documents = NULL, *booleans = mr_tree_new_list();
        _cleanup_error_ MrError local = {};

        int r = mr_yaml_read(*text, strlen(*text), NULL, &documents, booleans, &local);
        const MrTree *rules = mr_tree_at(documents, 0);
        if (r >= 0 && (!rules || mr_tree_type(rules) == MR_TREE_MAP)) {
                if (!reads_otherwise(booleans))
                        replace_faulty(parts, request, documents, text);
                return 0;
        }
        _cleanup_free_ char *path = mr_strf("%s.valueFrom.configMapKeyRef", request->where);
        if (r >= 0)
                return mr_fail(err, MR_INVALID, path,
                               "%s of the ConfigMap %s is %s, not a map of rules for the agent; "
                               "correct it there",
                               key->key, key->name, mr_tree_type_name(mr_tree_type(rules)));
        return mr_fail(err, MR_INVALID, path, "%s of the ConfigMap %s is not YAML, line %u: %s",
                       key->key, key->name, local.line, local.message);
}

static int read_rules(MrParts *parts, const MetricsRequest *request, const char **ret,
                      MrError *err) {
        const char *text;

        int r = config_source_text(request->metrics->source, request->where, request->facts, &text,
                                   err);
        if (r >= 0 && text && !mr_facts_renews_only(request->facts))
                r = check_rules(parts, request, &text, err);
        if (r >= 0)
                *ret = mr_parts_literal(parts, text ? text : "{}\n");
        return r;
}

int metrics_agent_rules(MrParts *parts, const MetricsRequest *request, const char **ret,
                        MrError *err) {
        const Metrics *metrics = request->metrics;

        *ret = NULL;
        if (!metrics || metrics->type != METRICS_JMX_EXPORTER)
                return 0;
        if (software_has_jar(request->facts, CLUSTER_SOFTWARE, request->version, METRICS_AGENT))
                return read_rules(parts, request, ret, err);
        /* The platform supplies the agent. Earlier releases ran such a cluster whatever its rules
         * were, so bad rules must not stop it. */
        _cleanup_error_ MrError fault = {};
        if (read_rules(parts, request, ret, &fault) < 0) {
                mr_parts_warn(parts, "MetricsUnavailable",
                              "%s gives only the metrics of the JVM: %s", request->where,
                              fault.message);
                *ret = ONLY_JVM;
        }
        return 0;
}

const char *metrics_reporters(MrArena *arena, const Metrics *metrics, const char *list) {
        static const char reporter[] = "org.apache.kafka.common.metrics.JmxReporter";

        if (!metrics || metrics->type != METRICS_JMX_EXPORTER || strstr(list ?: "", reporter))
                return list;
        return mr_is_empty(list) ? reporter : mr_arena_strf(arena, "%s,%s", list, reporter);
}

void metrics_add_endpoint(MrParts *parts, const char *node, const char *group) {
        mr_parts_add(parts, (MrPart){
                                    .kind = MR_PART_ENDPOINT,
                                    .endpoint = {.node = node,
                                                 .name = METRICS_ENDPOINT,
                                                 .group = group,
                                                 .port = METRICS_PORT,
                                                 .is_aside = true},
                            });
}

void metrics_add_agent(MrParts *parts, const char *rules, const char *group, MrWorkload *workload) {
        if (!rules)
                return;
        metrics_add_endpoint(parts, workload->node, group);
        /* The agent checks the file's timestamp before each scrape. */
        mr_parts_add(parts, (MrPart){
                                    .kind = MR_PART_FILE,
                                    .file = {.node = workload->node,
                                             .name = METRICS_FILE,
                                             .content = rules,
                                             .effect = MR_EFFECT_RELOAD},
                            });
        mr_strings_add(mr_parts_arena(parts), &workload->jvm_options,
                       "-javaagent:@{jar:" METRICS_AGENT "}=@{bind:" METRICS_ENDPOINT
                       "}:@{file:" METRICS_FILE "}");
}
