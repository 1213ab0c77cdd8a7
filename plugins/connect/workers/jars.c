/* Features that need jars beyond Kafka's own: tracing and Strimzi's metrics reporter. */

#include "plugins/common/java/software.h"
#include "plugins/connect/client.h"

#define TRACING_JAR "opentelemetry-kafka-clients-2.6"
#define TRACING_AGENT "-javaagent:@{jar:tracing-agent}=opentelemetry"
#define REPORTER_JAR "client-metrics-reporter"

static bool has_jar(const Workers *workers, const char *jar) {
        return software_has_jar(workers->facts, workers->software, workers->version, jar);
}

static const char *condition_of(const Workers *workers, const char *jar) {
        return software_condition(workers->arena, workers->facts, workers->software,
                                  workers->version, jar);
}

/* Warns if the jar is missing. */
static bool is_available(const Workers *workers, const char *jar, const char *reason,
                         const char *path) {
        if (has_jar(workers, jar))
                return true;
        java_warn(workers->parts, reason,
                  "%s has no effect: the distribution of %s %s has no %s jar; put it into its "
                  "libs or extras",
                  path, workers->software, workers->version, jar);
        return false;
}

int workers_need_jar(Workers *workers, const char *jar, const char *path, MrError *err) {
        if (!has_jar(workers, jar) && !workers->resource->is_deleted)
                return mr_fail(err, MR_INVALID, path,
                               "needs classes that the distribution of %s %s does not have; put "
                               "the jar %s and those it needs into its libs or extras",
                               workers->software, workers->version, jar);
        if (!mr_strings_has(&workers->jars, jar))
                mr_strings_add(workers->arena, &workers->jars, jar);
        return 0;
}

bool workers_are_traced(const Workers *workers) {
        const Tracing *tracing = workers->spec->tracing;

        if (tracing && tracing->type == TRACING_JAEGER)
                java_warn(workers->parts, "TracingUnavailable",
                          "spec.tracing has no effect: the type jaeger is no longer supported; "
                          "use opentelemetry");
        return tracing && tracing->type == TRACING_OPEN_TELEMETRY;
}

void workers_trace(Workers *workers, const char *client, const char *key, MrPairs *options) {
        if (!workers_are_traced(workers) ||
            !is_available(workers, TRACING_JAR, "TracingUnavailable", "spec.tracing") ||
            !is_available(workers, "tracing-agent", "TracingUnavailable", "spec.tracing"))
                return;
        options_append(workers->arena, options, key, condition_of(workers, TRACING_JAR),
                       mr_arena_strf(workers->arena,
                                     "io.opentelemetry.instrumentation.kafkaclients.v2_6."
                                     "Tracing%sInterceptor",
                                     client));
        if (!mr_strings_has(&workers->jvm_options, TRACING_AGENT))
                mr_strings_add(workers->arena, &workers->jvm_options, TRACING_AGENT);
}

void workers_report(Workers *workers, MrPairs *options) {
        const Metrics *metrics = workers->spec->metrics;
        MrArena *arena = workers->arena;

        if (!metrics || metrics->type != METRICS_STRIMZI_REPORTER ||
            !is_available(workers, REPORTER_JAR, "MetricsUnavailable", "spec.metricsConfig"))
                return;
        options_append(arena, options, "metric.reporters", condition_of(workers, REPORTER_JAR),
                       REPORTER_CLASS);
        mr_pairs_set(arena, options, REPORTER "listener.enable", "true");
        mr_pairs_set(arena, options, REPORTER "listener", "http://:@{bind:" METRICS_ENDPOINT "}");
        for (size_t i = 0; metrics->values && i < metrics->values->allow_list.n; i++)
                options_append(
                        arena, options, REPORTER "allowlist", "",
                        mr_parts_literal(workers->parts, metrics->values->allow_list.items[i]));
        workers->has_reporter = true;
}
