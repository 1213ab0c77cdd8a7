/* KafkaConnect: its rows. */

#include "plugins/connect/workers/spec.h"
#include "connect.h"

static const MrEnum artifact_types[] = {{"image", 0, "The files of a container image."}, {}};

static const MrField artifact_fields[] = {
        MR_ENUM("type", PluginArtifact, type, artifact_types, .flags = MR_REQUIRED,
                .doc = "The kind of artifact."),
        MR_STRING("reference", PluginArtifact, reference, .flags = MR_REQUIRED,
                  .doc = "Name of the image."),
        MR_STRING("pullPolicy", PluginArtifact, pull_policy,
                  .pattern = "^(Always|IfNotPresent|Never)$",
                  .form = "Always, IfNotPresent or Never", .doc = "When the image is fetched."),
        {},
};

static const MrField plugin_fields[] = {
        MR_STRING("name", Plugin, name, .pattern = "^[a-z0-9][-_a-z0-9]*[a-z0-9]$",
                  .form = "lower-case letters, digits, '-' and '_'", .flags = MR_REQUIRED,
                  .doc = "Name of the plugin's directory."),
        MR_LIST("artifacts", Plugin, artifacts, PluginArtifact, artifact_fields, .max = 100,
                .flags = MR_REQUIRED, .doc = "The images with its jars."),
        {},
};

static const MrField connect_fields[] = {
        CONNECT_ROWS(ConnectSpec, connect_template_fields),
        HOME_ROWS(ConnectSpec),
        MR_OBJECT("build", ConnectSpec, build, Build, build_fields, .rule = build_rule,
                  .doc = "Connector plugins to download, and the image to build with them."),
        MR_LIST("plugins", ConnectSpec, plugins, Plugin, plugin_fields, .max = 100, .flags = MR_POD,
                .doc = "Connector plugins in container images, which are mounted as volumes."),
        {},
};

const MrField connector_plugin_fields[] = {
        MR_STRING("class", MrUnread, text, .doc = "Class of the connector."),
        MR_STRING("type", MrUnread, text, .doc = "Either source or sink."),
        MR_STRING("version", MrUnread, text, .doc = "Version of the plugin."),
        {},
};

static const MrField status_fields[] = {
        STATUS_ROWS,
        URL_ROW,
        IN_FORCE_ROW,
        MR_LIST("connectorPlugins", MrUnread, list, MrUnread, connector_plugin_fields,
                .if_lost = MR_LOST_OBSERVED_AGAIN, .doc = "Connectors that the workers can run."),
        {},
};

static const char *const short_names[] = {"kc", NULL};

const MrKind connect_kind = {
        .group = "kafka.strimzi.io",
        .versions = served_versions,
        .name = CONNECT_KIND,
        .plural = "kafkaconnects",
        .short_names = short_names,
        .spec = connect_fields,
        .spec_size = sizeof(ConnectSpec),
        .columns = workers_columns,
        .status = status_fields,
        .scale = WORKERS_SCALE,
        .doc = "A cluster of Kafka Connect workers, which run connectors.",
};
