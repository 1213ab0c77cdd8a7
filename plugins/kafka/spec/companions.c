/* Rows of what may run beside a cluster: the entity operator, Cruise Control, Kafka Exporter, and
 * JmxTrans, which is gone. They are checked and kept. */

#include "kafka.h"

#include "template-spec.h"

/* Every row below fills an MrUnread. */
#define TEXT(n, d) MR_STRING(n, MrUnread, text, .flags = MR_NOT_YET, .doc = (d))
#define COUNT(n, u, d)                                                                             \
        MR_INT(n, MrUnread, integer, .min = 0, .max = INT32_MAX, .flags = MR_NOT_YET, .unit = (u), \
               .doc = (d))
#define OBJECT(n, f, d) MR_OBJECT(n, MrUnread, object, MrUnread, f, .doc = (d))
#define IMAGE(f, d) MR_STRING("image", MrUnread, text, .flags = (f), .doc = (d))
#define OBSOLETE(n, d)                                                                             \
        MR_INT(n, MrUnread, integer, .min = 0, .max = INT32_MAX, .flags = MR_OBSOLETE, .doc = (d))
#define RESOURCES(f)                                                                               \
        MR_UNREAD_OBJECT("resources", MrUnread, object, Resources, resources_fields, .flags = (f), \
                         .doc = "Memory and processor time.")
#define JAVA(f)                                                                                    \
        MR_UNREAD_OBJECT("jvmOptions", MrUnread, object, JavaOptions, java_options_fields,         \
                         .flags = (f), .rule = java_options_rule,                                  \
                         .doc = "Options of the Java virtual machine.")

#define AT_LEAST_ONCE(n, u, d)                                                                     \
        MR_INT(n, MrUnread, integer, .min = 1, .max = INT32_MAX, .unit = (u), .doc = (d))

static const MrField probe_rows[] = {
        COUNT("initialDelaySeconds", "seconds", "Seconds from the start to the first probe."),
        AT_LEAST_ONCE("periodSeconds", "seconds", "Seconds between probes."),
        AT_LEAST_ONCE("timeoutSeconds", "seconds", "Timeout of one probe."),
        AT_LEAST_ONCE("successThreshold", "answers",
                      "Consecutive successes that make the probe pass."),
        AT_LEAST_ONCE("failureThreshold", "answers",
                      "Consecutive failures that make the probe fail."),
        {},
};

#define PROBES(f)                                                                                  \
        MR_OBJECT("livenessProbe", MrUnread, object, MrUnread, probe_rows, .flags = (f),           \
                  .doc = "The liveness probe."),                                                   \
                MR_OBJECT("readinessProbe", MrUnread, object, MrUnread, probe_rows, .flags = (f),  \
                          .doc = "The readiness probe.")

#define LOGGING(f)                                                                                 \
        MR_UNREAD_OBJECT("logging", MrUnread, object, Logging, logging_fields, .flags = (f),       \
                         .rule = logging_rule, .doc = "Levels of the loggers.")

static const MrEnum sidecar_levels[] = {
        {"emerg", 0, "Only fatal errors."},
        {"alert", 1, "And alerts."},
        {"crit", 2, "And critical errors."},
        {"err", 3, "And errors."},
        {"warning", 4, "And warnings."},
        {"notice", 5, "And notices."},
        {"info", 6, "And information."},
        {"debug", 7, "Everything."},
        {},
};

static const MrField sidecar_rows[] = {
        IMAGE(MR_POD | MR_NOT_YET, "Container image of the sidecar."),
        MR_ENUM("logLevel", MrUnread, word, sidecar_levels, .doc = "How much it logs."),
        PROBES(MR_POD | MR_NOT_YET),
        RESOURCES(MR_NOT_YET),
        {},
};

#define SIDECAR                                                                                    \
        MR_OBJECT("tlsSidecar", MrUnread, object, MrUnread, sidecar_rows, .flags = MR_OBSOLETE,    \
                  .doc = "The TLS sidecar of older Strimzi releases.")

/* No operator runs beside a cluster, so rows about its process have no effect. */
#define OPERATOR_ROWS                                                                              \
        MR_STRING("watchedNamespace", MrUnread, text,                                              \
                  .doc = "One more namespace that is watched, beside the cluster's own."),         \
                IMAGE(MR_COMPANION, "Container image of the operator."),                           \
                MR_INT("reconciliationIntervalMs", MrUnread, integer, .min = 0, .max = INT32_MAX,  \
                       .unit = "ms", .doc = "How often Kafka is checked for changes."),            \
                OBSOLETE("reconciliationIntervalSeconds",                                          \
                         "The same in seconds; reconciliationIntervalMs replaces it."),            \
                OBSOLETE("zookeeperSessionTimeoutSeconds",                                         \
                         "Session of the operator with ZooKeeper, which it no longer has."),       \
                RESOURCES(MR_COMPANION), LOGGING(MR_COMPANION), JAVA(MR_COMPANION),                \
                PROBES(MR_COMPANION)

static const MrField topic_operator_rows[] = {
        OPERATOR_ROWS,
        MR_OBJECT("startupProbe", MrUnread, object, MrUnread, probe_rows, .flags = MR_COMPANION,
                  .doc = "The startup probe."),
        OBSOLETE("topicMetadataMaxAttempts", "Number of attempts to read a topic's metadata."),
        {},
};

static const MrField user_operator_rows[] = {
        OPERATOR_ROWS,
        MR_STRING("secretPrefix", MrUnread, text,
                  .doc = "What the names of users' Secrets begin with."),
        {},
};

static const MrField entity_template_rows[] = {
        DETAIL("deployment", deployment_template, MR_POD, "The Deployment of the operators."),
        DETAIL("pod", pod_template, MR_POD, "The pod of the operators."),
        DETAIL("topicOperatorContainer", container_template, MR_POD,
               "The container of the topic operator."),
        DETAIL("userOperatorContainer", container_template, MR_POD,
               "The container of the user operator."),
        DETAIL("tlsSidecarContainer", container_template, MR_OBSOLETE,
               "The container of the sidecar."),
        DETAIL("serviceAccount", metadata_template, MR_POD, "The account the pod runs under."),
        DETAIL("entityOperatorRole", metadata_template, MR_POD, "The Role of that account."),
        DETAIL("topicOperatorRoleBinding", metadata_template, MR_POD,
               "The RoleBinding of the Topic Operator."),
        DETAIL("userOperatorRoleBinding", metadata_template, MR_POD,
               "The RoleBinding of the User Operator."),
        DETAIL("podDisruptionBudget", budget_template, MR_BUDGET, "The PodDisruptionBudget."),
        {},
};

const MrField entity_operator_fields[] = {
        OBJECT("topicOperator", topic_operator_rows,
               "With this section, changes of topics in Kafka reach their resources. KafkaTopic "
               "works without it, one way."),
        OBJECT("userOperator", user_operator_rows,
               "With this section, users without a resource are reported. KafkaUser works without "
               "it."),
        SIDECAR,
        DETAIL("template", entity_template_rows, MR_COMPANION, "Details of the generated objects."),
        {},
};

#define CAPACITY_RATE "^[0-9]+([KMG]i?)?B/s$"
#define CAPACITY_CPU "^[0-9]+([.][0-9]{0,3}|m)?$"
#define CAPACITY_CPU_FORM "an amount such as 2, 1.5 or 1500m"
#define CAPACITY_RATE_FORM "a rate such as 10000KiB/s"

#define CAPACITY_ROWS                                                                              \
        MR_STRING("cpu", MrUnread, text, .pattern = CAPACITY_CPU, .form = CAPACITY_CPU_FORM,       \
                  .doc = "Processor time of a broker, such as 2 or 1500m."),                       \
                MR_STRING("inboundNetwork", MrUnread, text, .pattern = CAPACITY_RATE,              \
                          .form = CAPACITY_RATE_FORM,                                              \
                          .doc = "What a broker can receive, such as 10000KiB/s."),                \
                MR_STRING("outboundNetwork", MrUnread, text, .pattern = CAPACITY_RATE,             \
                          .form = CAPACITY_RATE_FORM,                                              \
                          .doc = "What a broker can send, such as 10000KiB/s.")

static const MrField capacity_override_rows[] = {
        MR_INTS("brokers", MrUnread, integers, .min = 0, .max = INT32_MAX, .flags = MR_REQUIRED,
                .doc = "Ids of the brokers this is about."),
        CAPACITY_ROWS,
        {},
};

static const MrField capacity_rows[] = {
        CAPACITY_ROWS,
        MR_LIST("overrides", MrUnread, list, MrUnread, capacity_override_rows,
                .doc = "Brokers that differ."),
        MR_STRING("disk", MrUnread, text, .pattern = "^[0-9]+([.][0-9]*)?([KMGTPE]i?|e[0-9]+)?$",
                  .form = "a size such as 100Gi", .flags = MR_OBSOLETE,
                  .doc = "Size of a broker's disks; taken from its volumes instead."),
        MR_INT("cpuUtilization", MrUnread, integer, .min = 0, .max = 100, .unit = "percent",
               .flags = MR_OBSOLETE,
               .doc = "Share of its processors a broker may use; has no effect any more."),
        {},
};

static const MrEnum user_types[] = {
        {"hashLoginService", 0, "A file of names and passwords, as Jetty reads it."},
        {},
};

static const MrField secret_source_rows[] = {
        OBJECT("secretKeyRef", key_reference_fields, "A key of a Secret."),
        {},
};

static const MrField api_user_rows[] = {
        MR_ENUM("type", MrUnread, word, user_types, .flags = MR_REQUIRED,
                .doc = "How names and passwords are written."),
        MR_OBJECT("valueFrom", MrUnread, object, MrUnread, secret_source_rows, .flags = MR_REQUIRED,
                  .doc = "Where they are stored."),
        {},
};

static const MrEnum rebalance_modes[] = {
        {"add-brokers", 0, "After brokers were added."},
        {"remove-brokers", 1, "Before brokers are removed."},
        {"imbalance", 2, "When a broker has been more than 20% off its share for a while."},
        {},
};

static const MrField rebalance_template_rows[] = {
        MR_STRING("name", MrUnread, text,
                  .doc = "Name of a KafkaRebalance with the annotation "
                         "strimzi.io/rebalance-template."),
        {},
};

static const MrField rebalance_rows[] = {
        MR_ENUM("mode", MrUnread, word, rebalance_modes, .flags = MR_REQUIRED,
                .doc = "When partitions are rebalanced automatically."),
        OBJECT("template", rebalance_template_rows, "The options of these moves."),
        {},
};

static const MrField cruise_control_template_rows[] = {
        DETAIL("deployment", deployment_template, MR_POD, "The Deployment of Cruise Control."),
        DETAIL("pod", pod_template, MR_POD, "The pod of Cruise Control."),
        DETAIL("cruiseControlContainer", container_template, MR_POD,
               "The container of Cruise Control."),
        DETAIL("tlsSidecarContainer", container_template, MR_OBSOLETE,
               "The container of the sidecar."),
        DETAIL("apiService", service_template, MR_SERVICE, "The service of its interface."),
        DETAIL("serviceAccount", metadata_template, MR_POD, "The account the pod runs under."),
        DETAIL("podDisruptionBudget", budget_template, MR_BUDGET, "The PodDisruptionBudget."),
        {},
};

const MrField cruise_control_fields[] = {
        IMAGE(MR_COMPANION, "Container image of Cruise Control."),
        MR_MAP("config", MrUnread, pairs,
               .doc = "Options of Cruise Control. Only anomaly.detection.interval.ms, "
                      "default.replication.throttle and topics.excluded.from.partition.movement "
                      "apply."),
        DETAIL("brokerCapacity", capacity_rows, MR_COMPANION, "The capacity of the brokers."),
        DETAIL("apiUsers", api_user_rows, MR_COMPANION, "Further users of its interface."),
        MR_LIST("autoRebalance", MrUnread, list, MrUnread, rebalance_rows, .min = 1, .max = 3,
                .doc = "When partitions are rebalanced automatically."),
        RESOURCES(MR_COMPANION),
        JAVA(MR_COMPANION),
        LOGGING(MR_COMPANION),
        MR_UNREAD_OBJECT("metricsConfig", MrUnread, object, Metrics, metrics_fields,
                         .flags = MR_COMPANION, .rule = metrics_exporter_rule,
                         .checks = metrics_exporter_checks, .doc = "Which metrics are exported."),
        PROBES(MR_COMPANION),
        SIDECAR,
        DETAIL("template", cruise_control_template_rows, MR_COMPANION,
               "Details of the generated objects."),
        {},
};

static const MrField exporter_template_rows[] = {
        DETAIL("deployment", deployment_template, MR_POD, "The Deployment of the exporter."),
        DETAIL("pod", pod_template, MR_POD, "The pod of the exporter."),
        DETAIL("container", container_template, MR_POD, "The container of the exporter."),
        DETAIL("service", service_template, MR_SERVICE, "The service of the exporter."),
        DETAIL("serviceAccount", metadata_template, MR_POD, "The account the pod runs under."),
        DETAIL("podDisruptionBudget", budget_template, MR_BUDGET, "The PodDisruptionBudget."),
        {},
};

const MrField kafka_exporter_fields[] = {
        IMAGE(MR_COMPANION, "Container image of the exporter."),
        MR_STRING("groupRegex", MrUnread, text, .fallback = ".*",
                  .doc = "Consumer groups that are reported."),
        MR_STRING("topicRegex", MrUnread, text, .fallback = ".*",
                  .doc = "Topics that are reported."),
        MR_STRING("groupExcludeRegex", MrUnread, text, .doc = "Consumer groups that are left out."),
        MR_STRING("topicExcludeRegex", MrUnread, text, .doc = "Topics that are left out."),
        MR_STRING("logging", MrUnread, text, .fallback = "info", .flags = MR_COMPANION,
                  .doc = "How much the exporter logs."),
        MR_BOOL("enableSaramaLogging", MrUnread, word, .flags = MR_COMPANION,
                .doc = "Whether its Kafka client logs as well."),
        MR_BOOL("showAllOffsets", MrUnread, word,
                .doc = "Whether offsets of partitions without a consumer are reported; true when "
                       "absent."),
        RESOURCES(MR_COMPANION),
        PROBES(MR_COMPANION),
        DETAIL("template", exporter_template_rows, MR_COMPANION,
               "Details of the generated objects."),
        {},
};

static const MrField jmx_output_rows[] = {
        MR_STRING("name", MrUnread, text, .flags = MR_REQUIRED,
                  .doc = "Name, to which queries refer."),
        MR_STRING("outputType", MrUnread, text, .flags = MR_REQUIRED,
                  .doc = "Class that wrote the values."),
        TEXT("host", "Host that received them."),
        MR_INT("port", MrUnread, integer, .min = 1, .max = 65535, .doc = "On which port."),
        COUNT("flushDelayInSeconds", "seconds", "How long values were collected."),
        MR_STRINGS("typeNames", MrUnread, texts, .doc = "Types that became part of the name."),
        {},
};

static const MrField jmx_query_rows[] = {
        MR_STRING("targetMBean", MrUnread, text, .flags = MR_REQUIRED,
                  .doc = "Which beans were read."),
        MR_STRINGS("attributes", MrUnread, texts, .flags = MR_REQUIRED,
                   .doc = "Which of their attributes."),
        MR_STRINGS("outputs", MrUnread, texts, .flags = MR_REQUIRED,
                   .doc = "Where the values were written."),
        {},
};

static const MrField jmx_trans_template_rows[] = {
        DETAIL("deployment", deployment_template, MR_POD, "The Deployment of JmxTrans."),
        DETAIL("pod", pod_template, MR_POD, "The pod of JmxTrans."),
        DETAIL("container", container_template, MR_POD, "The container of JmxTrans."),
        DETAIL("serviceAccount", metadata_template, MR_POD, "The account the pod ran under."),
        {},
};

const MrField jmx_trans_fields[] = {
        IMAGE(MR_POD | MR_NOT_YET, "Container image of JmxTrans."),
        MR_LIST("outputDefinitions", MrUnread, list, MrUnread, jmx_output_rows,
                .flags = MR_REQUIRED, .doc = "Where values were written."),
        MR_LIST("kafkaQueries", MrUnread, list, MrUnread, jmx_query_rows, .flags = MR_REQUIRED,
                .doc = "Which values were read."),
        TEXT("logLevel", "How much JmxTrans logged."),
        RESOURCES(MR_NOT_YET),
        DETAIL("template", jmx_trans_template_rows, 0, "Details of the generated objects."),
        {},
};
