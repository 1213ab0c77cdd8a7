#pragma once

/* Rows that several kinds of this operand have. T has a WorkersSpec in its member `workers`. */

#include "plugins/common/safe-defaults.h"
#include "plugins/common/version.h"
#include "probe.h"
#include "template-spec.h"
#include "workers.h"

extern const MrField tracing_fields[], set_fields[], external_fields[];
extern const MrField connect_template_fields[], mirror_template_fields[];
extern const char *const served_versions[];
extern const MrColumn workers_columns[];

#define WORKERS_SCALE                                                                              \
        { "spec.replicas", "status.replicas", "status.labelSelector" }

/* clang-format off */
#define WORKERS_ROWS(T, usual_replicas)                                                            \
        MR_INT("replicas", T, workers.replicas, .min = 0, .max = 1000,                             \
               .fallback = (usual_replicas), .doc = "Number of nodes."),                           \
        MR_STRING("image", T, workers.unread.text, .flags = MR_POD,                                \
                  .doc = "Container image of the nodes."),                                         \
        MR_OBJECT("resources", T, workers.resources, Resources, resources_fields,                  \
                  .doc = "Memory and processor time of each node."),                               \
        MR_OBJECT("jvmOptions", T, workers.jvm, JavaOptions, java_options_fields,                  \
                  .rule = java_options_rule, .doc = "Options of the Java virtual machine."),       \
        MR_OBJECT("livenessProbe", T, workers.unread.object, MrUnread, probe_fields,               \
                  .doc = "When a node counts as dead."),                                           \
        MR_OBJECT("readinessProbe", T, workers.unread.object, MrUnread, probe_fields,              \
                  .flags = MR_PROBE, .doc = "When a node counts as ready."),                       \
        MR_OBJECT("logging", T, workers.logging, Logging, logging_fields, .rule = logging_rule,    \
                  .doc = "Levels of the loggers. Before Kafka 4 a change restarts the nodes."),    \
        MR_OBJECT("metricsConfig", T, workers.metrics, Metrics, metrics_fields,                    \
                  .rule = metrics_rule, .checks = metrics_checks,                                  \
                  .doc = "Metrics of each node for Prometheus."),                                  \
        MR_OBJECT("tracing", T, workers.tracing, Tracing, tracing_fields,                          \
                  .doc = "Traces messages. It needs Strimzi's jars for tracing.")

#define VERSION_ROW(T, d)                                                                          \
        MR_STRING("version", T, workers.version, .pattern = KAFKA_VERSION_PATTERN,          \
                  .form = "three numbers such as 3.9.1", .doc = (d))

#define TEMPLATE_ROW(T, fields)                                                                    \
        MR_OBJECT("template", T, workers.unread.object, MrUnread, fields,                          \
                  .doc = "Labels, annotations and details of the generated objects.")

#define RACK_ROWS(T)                                                                               \
        MR_OBJECT("rack", T, workers.rack, Rack, rack_fields, .rule = rack_rule,                   \
                  .checks = rack_checks,                                                           \
                  .doc = "How a node learns its rack, to read from the nearest replica."),         \
        MR_STRING("clientRackInitImage", T, workers.unread.text, .flags = MR_OBSOLETE,             \
                  .doc = "Has no effect: the launcher's image finds out the rack.")

/* The rows that KafkaConnect and KafkaMirrorMaker2 share. */
#define CONNECT_ROWS(T, template_fields)                                                           \
        VERSION_ROW(T, "Release of Kafka that the workers run. By default 4.3.2 for new workers."),               \
        WORKERS_ROWS(T, "3"),                                                                      \
        RACK_ROWS(T),                                                                              \
        MR_OBJECT("jmxOptions", T, workers.jmx, Jmx, jmx_fields,                                   \
                  .doc = "Opens the JMX port of each worker."),                                    \
        MR_OBJECT("externalConfiguration", T, workers.unread.object, MrUnread, external_fields,    \
                  .doc = "Secrets and ConfigMaps for connectors, as variables and files."),        \
        TEMPLATE_ROW(T, template_fields)

/* The fields of spec.template that all kinds have. */
#define WORKERS_DETAILS                                                                            \
        DETAIL("pod", worker_pod_template, 0, "The pod of each node."),                            \
        DETAIL("podDisruptionBudget", budget_template, MR_BUDGET,                                  \
               "The PodDisruptionBudget."),                                        \
        DETAIL("serviceAccount", metadata_template, MR_POD, "The account the pods run under.")

#define DEPLOYMENT_DETAIL                                                                          \
        DETAIL("deployment", set_fields, MR_POD, "The object that runs each pod.")

/* Those of kinds with a service and a rack. */
#define SERVICE_DETAILS                                                                            \
        DETAIL("apiService", service_template, MR_SERVICE, "The service of the REST API."),        \
        DETAIL("initContainer", container_template, MR_POD,                                        \
               "The container that finds out the rack first."),                                    \
        DETAIL("clusterRoleBinding", metadata_template, MR_POD,                                    \
               "What lets the pods' account read the racks of machines.")

#define STATUS_ROWS                                                                                \
        MR_INT("replicas", MrUnread, integer, .doc = "Number of nodes."),                          \
        MR_STRING("labelSelector", MrUnread, text, .doc = "Selector of the nodes' pods."),           \
        SAFE_DEFAULTS_ROWS,                                                                        \
        MR_TREE("procedure", MrUnread, tree, .flags = MR_ONLY_MAP | MR_REWRITTEN,                                 \
                .if_lost = MR_LOST_STARTS_OVER, .doc = "A take-over or hand-back under way: its phase and progress.")
#define URL_ROW MR_STRING("url", MrUnread, text, .doc = "Address of the REST API.")
/* clang-format on */
