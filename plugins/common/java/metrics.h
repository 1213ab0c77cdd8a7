#pragma once

/* spec.*.metricsConfig: metrics of a node for Prometheus, by its Java agent or by Strimzi's
 * reporter inside Kafka. */

#include "part.h"
#include "plugins/common/config-map.h"

typedef enum MetricsType {
        METRICS_JMX_EXPORTER,
        METRICS_STRIMZI_REPORTER,
} MetricsType;

typedef struct MetricsValues {
        MrStrings allow_list;
} MetricsValues;

typedef struct Metrics {
        int type;
        ConfigSource *source;
        MetricsValues *values;
} Metrics;

/* The fields with and without the choice of Strimzi's reporter. */
extern const MrField metrics_fields[], metrics_exporter_fields[];
extern const MrCheck metrics_checks[], metrics_exporter_checks[];
/* The rule of every metricsConfig row, and that of those without the reporter. */
int metrics_rule(const void *object, MrError *err);
int metrics_exporter_rule(const void *object, MrError *err);

#define METRICS_ENDPOINT "tcp-prometheus"
#define METRICS_PORT 9404
#define METRICS_FILE "metrics.yaml"
#define METRICS_AGENT "jmx_prometheus_javaagent"

typedef struct MetricsRequest {
        const Metrics *metrics; /* may be NULL */
        const char *where;      /* "spec.kafka.metricsConfig" */
        const char *version;    /* of the software */
        const MrFacts *facts;
} MetricsRequest;

/* Returns the agent's rules for all nodes. They are NULL if the agent is not requested. */
int metrics_agent_rules(MrParts *parts, const MetricsRequest *request, const char **ret,
                        MrError *err) _must_check_;
/* The agent in one node: its option, its file, its port. `group` is that of the node's endpoints.
 */
void metrics_add_agent(MrParts *parts, const char *rules, const char *group, MrWorkload *workload);
/* Only the port, for metrics that the node serves itself. */
void metrics_add_endpoint(MrParts *parts, const char *node, const char *group);

#define REPORTERS_OPTION "metric.reporters"
/* The list with JmxReporter, if the agent needs it. Kafka 4 drops it when other reporters are
 * named, and in older releases an option can do the same. `metrics` and `list` may be NULL. */
const char *metrics_reporters(MrArena *arena, const Metrics *metrics, const char *list);

/* metrics-rules.c: why the agent ends the JVM with a file of these documents, or NULL.
 * `ret_scrape` gets why each scrape would fail, or NULL. */
const char *metrics_rules_fault(MrArena *arena, const MrTree *documents, const char **ret_scrape);
