/* This operand's rows in the table of annotations. */

#include "annotation-rows.h"

#include "plugins/common/peers.h"
#include "rest-tls.h"

const MrAnnotation connect_annotations[] = {
        {REST_TLS_ANNOTATION, .value = "true", .kinds = "KafkaConnect KafkaMirrorMaker2",
         .doc = "its [REST API](connect.md#the-rest-api) needs a client certificate"},
        {BRIDGE_NETWORKS_ANNOTATION, .kinds = "KafkaBridge",
         .doc = "further networks that [may connect](http-bridge.md)"},
        {BRIDGE_NAMESPACES_ANNOTATION, .kinds = "KafkaBridge",
         .doc = "in pods, further namespaces that [may connect](http-bridge.md), or `*`"},
        {"strimzi.io/force-rebuild", .kinds = "KafkaConnect", .use = MR_ANNOTATION_ACTION,
         .doc = "in pods, [builds its image](connect.md#building-an-image) again, and is removed"},
        {"strimzi.io/restart", .kinds = "KafkaConnector", .use = MR_ANNOTATION_ACTION,
         .doc = "[restarts](connect.md#restarts) the connector"},
        {"strimzi.io/restart-task", .kinds = "KafkaConnector", .use = MR_ANNOTATION_ACTION,
         .doc = "[restarts](connect.md#restarts) a task"},
        {"strimzi.io/restart-connector", .kinds = "KafkaMirrorMaker2", .use = MR_ANNOTATION_ACTION,
         .doc = "[restarts](mirroring.md#connectors-of-a-mirror) the connector that it names"},
        {"strimzi.io/restart-connector-task", .kinds = "KafkaMirrorMaker2",
         .use = MR_ANNOTATION_ACTION,
         .doc = "[restarts](mirroring.md#connectors-of-a-mirror) the task that it names"},
        {"strimzi.io/connector-offsets", .kinds = "KafkaConnector KafkaMirrorMaker2",
         .use = MR_ANNOTATION_ACTION,
         .doc = "lists, alters or resets [offsets](connect.md#offsets)"},
        {"strimzi.io/mirrormaker-connector", .kinds = "KafkaMirrorMaker2",
         .use = MR_ANNOTATION_ACTION, .doc = "names the connector whose offsets are meant"},
        {"strimzi.io/use-connector-resources", .value = "true", .kinds = "KafkaConnect",
         .doc = "[resources manage](connect.md#connectors) its connectors, and all others are "
                "removed after an approval"},
        {},
};
