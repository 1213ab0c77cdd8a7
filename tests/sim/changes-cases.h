#pragma once

/* Clusters, and edits of them. Include it after cmocka. */

#include "sim/world/sim.h"

static const char with_zookeeper[] =
        "apiVersion: kafka.strimzi.io/v1beta2\n"
        "kind: Kafka\n"
        "metadata: {name: z}\n"
        "spec:\n"
        "  kafka:\n"
        "    version: 3.9.1\n"
        "    replicas: 2\n"
        "    listeners: [{name: plain, port: 9092, type: internal, tls: false}]\n"
        "    storage: {type: persistent-claim, size: 1Gi}\n"
        "  zookeeper:\n"
        "    replicas: 1\n"
        "    resources: {limits: {memory: 1Gi}}\n"
        "    storage: {type: persistent-claim, size: 1Gi}\n";

#define VOLUME(id) "{id: " id ", type: persistent-claim, size: 1Gi}"
#define TWO_VOLUMES VOLUME("0") ", " VOLUME("1")
#define WITHOUT_ZOOKEEPER(volumes)                                                                 \
        "apiVersion: kafka.strimzi.io/v1\n"                                                        \
        "kind: KafkaNodePool\n"                                                                    \
        "metadata: {name: a, labels: {strimzi.io/cluster: k}}\n"                                   \
        "spec:\n"                                                                                  \
        "  replicas: 3\n"                                                                          \
        "  roles: [broker]\n"                                                                      \
        "  storage: {type: jbod, volumes: [" volumes "]}\n"                                        \
        "---\n"                                                                                    \
        "apiVersion: v1\n"                                                                         \
        "kind: ConfigMap\n"                                                                        \
        "metadata: {name: own}\n"                                                                  \
        "data:\n"                                                                                  \
        "  log4j2.properties: rootLogger.level = WARN\n"                                           \
        "  metrics.yaml: 'rules: []'\n"                                                            \
        "---\n"                                                                                    \
        "apiVersion: kafka.strimzi.io/v1\n"                                                        \
        "kind: KafkaNodePool\n"                                                                    \
        "metadata: {name: b, labels: {strimzi.io/cluster: k}}\n"                                   \
        "spec:\n"                                                                                  \
        "  replicas: 1\n"                                                                          \
        "  roles: [controller]\n"                                                                  \
        "  storage: {type: persistent-claim, size: 1Gi}\n"                                         \
        "---\n"                                                                                    \
        "apiVersion: kafka.strimzi.io/v1\n"                                                        \
        "kind: Kafka\n"                                                                            \
        "metadata: {name: k}\n"                                                                    \
        "spec:\n"                                                                                  \
        "  kafka:\n"                                                                               \
        "    version: 4.3.1\n"                                                                     \
        "    jvmOptions: {-Xmx: 512m}\n"                                                           \
        "    resources: {limits: {memory: 1Gi, cpu: 1}}\n"                                         \
        "    config: {log.retention.ms: 1000, num.partitions: 1}\n"                                \
        "    logging: {type: inline, loggers: {rootLogger.level: INFO}}\n"                         \
        "    listeners:\n"                                                                         \
        "    - {name: plain, port: 9092, type: internal, tls: false}\n"

typedef struct Change {
        const char *before, *after; /* a text of the spec, and what takes its place */
        const char *adds;           /* or a field of spec.kafka that was not there */
        const char *drained;        /* a node that no partition is on any more; NULL: none */
} Change;

static const Change of_kraft[] = {
        {"memory: 1Gi", "memory: 2Gi"},
        {"cpu: 1", "cpu: 1500m"},
        {"-Xmx: 512m", "-Xmx: 640m"},
        {"-Xmx: 512m", "-Xmx: 512m, gcLoggingEnabled: true"},
        {"-Xmx: 512m", "-Xmx: 512m, javaSystemProperties: [{name: a.b, value: c}]"},
        {"log.retention.ms: 1000", "log.retention.ms: 2000"},
        {"num.partitions: 1", "num.partitions: 2"},
        {"rootLogger.level: INFO", "rootLogger.level: DEBUG"},
        {"{type: inline, loggers: {rootLogger.level: INFO}}",
         "{type: external, valueFrom: {configMapKeyRef: {name: own, key: "
         "log4j2.properties}}}"},
        {.adds = "metricsConfig: {type: jmxPrometheusExporter, valueFrom: "
                 "{configMapKeyRef: {name: own, key: metrics.yaml}}}"},
        {.adds = "metricsConfig: {type: strimziMetricsReporter}"},
        {.adds = "jmxOptions: {}"},
        {.adds = "jmxOptions: {authentication: {type: password}}"},
        {.adds = "quotas: {type: kafka, producerByteRate: 1000}"},
        {.adds = "quotas: {type: strimzi, producerByteRate: 1000}"},
        {.adds = "rack: {topologyKey: zone}"},
        {.adds = "tieredStorage: {type: custom, remoteStorageManager: {className: a.B, "
                 "classPath: /opt/b.jar}}"},
        {.adds = "template: {pod: {terminationGracePeriodSeconds: 60}}"},
        {.adds = "livenessProbe: {timeoutSeconds: 60}"},
        {"tls: false}", "tls: false, configuration: {maxConnections: 9}}"},
        {"tls: false}", "tls: false, configuration: {maxConnectionCreationRate: 9}}"},
        {"tls: false}", "tls: false, networkPolicyPeers: [{ipBlock: {cidr: 10.0.0.0/8}}]}"},
        {"tls: false}", "tls: false}\n    - {name: tls, port: 9093, type: internal, tls: "
                        "true}"},
        {"size: 1Gi}]", "size: 2Gi}]"},
        {"size: 1Gi}]", "size: 1Gi}, {id: 1, type: persistent-claim, size: 1Gi}]"},
        {"{type: jbod, volumes: [{id: 0, type: persistent-claim, size: 1Gi}]}",
         "{type: persistent-claim, size: 1Gi}"},
        {"{type: persistent-claim, size: 1Gi}",
         "{type: jbod, volumes: [{id: 0, type: persistent-claim, size: 1Gi}]}"},
        {"replicas: 3", "replicas: 4"},
        {"replicas: 3", "replicas: 2"},
        {"replicas: 3", "replicas: 2", .drained = "k-a-2"},
        {"version: 4.3.1", "version: 4.4.0"},
};
static const Change of_zookeeper[] = {
        {"memory: 1Gi", "memory: 2Gi"},
        {"replicas: 2", "replicas: 3"},
        {"version: 3.9.1", "version: 3.9.2"},
};
static const Change of_jbod[] = {
        {TWO_VOLUMES, VOLUME("0")},
        {TWO_VOLUMES, VOLUME("0"), .drained = "k-a-2"},
};

/* Free it. */
static inline char *change_spec(const char *spec, const Change *change) {
        const char *before = change->adds ? "    listeners:" : change->before;
        const char *at = strstr(spec, before);

        if (!at)
                fail_msg("\"%s\" is not in the spec", before);
        if (change->adds)
                return mr_strf("%.*s    %s\n%s", (int) (at - spec), spec, change->adds, at);
        return mr_strf("%.*s%s%s", (int) (at - spec), spec, change->after, at + strlen(before));
}

/* Every release is there already: a change of it is about the nodes. */
static inline void fetch_all(Sim *sim) {
        for (size_t i = 0; i < mr_tree_size(sim->distributions); i++) {
                MrTree *entry = mr_tree_at(sim->distributions, i);
                mr_tree_set_string(entry, "state", "ready");
                mr_tree_set_string(entry, "directory", "/opt/distribution");
        }
}
