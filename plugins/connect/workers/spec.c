#include "spec.h"
#include "passed.h"

const char *const served_versions[] = {"v1beta2", "v1", NULL};

const MrColumn workers_columns[] = {
        {"DESIRED REPLICAS", "spec.replicas", false},
        {"NODES", "status.conditions[NodesReady].message", false},
        {"READY", "status.conditions[Ready].status", false},
        {},
};

static const MrEnum tracing_types[] = {
        {"opentelemetry", TRACING_OPEN_TELEMETRY, "OpenTelemetry."},
        {"jaeger", TRACING_JAEGER, "OpenTracing, which is no longer supported. It has no effect."},
        {},
};

const MrField tracing_fields[] = {
        MR_ENUM("type", Tracing, type, tracing_types, .flags = MR_REQUIRED,
                .doc = "The tracing system."),
        {},
};

const MrField external_fields[] = {
        MR_LIST("env", MrUnread, list, MrUnread, variable_fields, .flags = MR_PASSED,
                .doc = "Environment variables of the workers."),
        MR_LIST("volumes", MrUnread, list, MrUnread, file_volume_fields, .flags = MR_PASSED,
                .doc = "Files in /opt/kafka/external-configuration/NAME."),
        {},
};

static const MrField labels_fields[] = {
        MR_MAP("labels", MrUnread, pairs, .flags = MR_STRICT, .doc = "Further labels."),
        MR_MAP("annotations", MrUnread, pairs, .flags = MR_STRICT, .doc = "Further annotations."),
        {},
};

#define METADATA DETAIL("metadata", labels_fields, 0, "Labels and annotations of the object.")

const MrField set_fields[] = {
        METADATA,
        MR_STRING("deploymentStrategy", MrUnread, text, .flags = MR_OBSOLETE,
                  .doc = "Has no effect: nodes restart one at a time."),
        {},
};

static const MrField build_config_template[] = {
        METADATA,
        MR_STRING("pullSecret", MrUnread, text, .doc = "Secret for fetching the base image."),
        {},
};

/* clang-format off */
#define CONNECT_DETAILS(build)                                                                     \
        WORKERS_DETAILS,                                                                           \
        SERVICE_DETAILS,                                                                           \
        DETAIL("podSet", metadata_template, MR_POD, "The StrimziPodSet."),  \
        DETAIL("deployment", deployment_template, MR_OBSOLETE,                                     \
               "The deployment of the workers; there is none any more."),                          \
        DETAIL("connectContainer", worker_container_template, 0, "The container of a worker."),    \
        DETAIL("headlessService", service_template, MR_SERVICE,                                    \
               "The headless service that gives each worker a DNS name."),                                      \
        DETAIL("jmxSecret", metadata_template, MR_METADATA,                                        \
               "The Secret with the name and password for JMX."),                                  \
        DETAIL("buildConfig", build_config_template, build, "The BuildConfig of an image."),       \
        DETAIL("buildServiceAccount", metadata_template, build, "The account of a build.")
/* clang-format on */

#define BUILD_POD "The pod that builds an image."
#define BUILD_CONTAINER "The container that builds an image."

const MrField connect_template_fields[] = {
        CONNECT_DETAILS(MR_POD),
        DETAIL("buildPod", pod_template, MR_POD, BUILD_POD),
        DETAIL("buildContainer", container_template, MR_POD, BUILD_CONTAINER),
        {},
};

/* MirrorMaker 2 has the fields of a build, but never builds. */
const MrField mirror_template_fields[] = {
        CONNECT_DETAILS(MR_OBSOLETE),
        MR_TREE("buildPod", MrUnread, tree, .flags = MR_ONLY_MAP | MR_OBSOLETE, .doc = BUILD_POD),
        MR_TREE("buildContainer", MrUnread, tree, .flags = MR_ONLY_MAP | MR_OBSOLETE,
                .doc = BUILD_CONTAINER),
        {},
};
