#pragma once

/* What an adoption reads from the objects of Strimzi, and writes to them. */

#include "take-over.h"

/* Only Strimzi's own pods have this label. */
#define MR_FOREIGN_POD_LABEL "strimzi.io/controller"
#define MR_FOREIGN_POD_VALUE "strimzipodset"
#define MR_FOREIGN_VERSION_ANNOTATION "strimzi.io/kafka-version"
/* A pod is due to restart if its entry in the set has another value. */
#define MR_FOREIGN_REVISION_ANNOTATION "strimzi.io/revision"
/* The user of Strimzi's images. Its group is 0. */
#define MR_FOREIGN_USER 1001
/* Keys of a node's ConfigMap. */
#define MR_FOREIGN_OPTIONS_KEY "server.config"
#define MR_FOREIGN_ID_KEY "cluster.id"
/* The label app.kubernetes.io/name of the processes whose work millraced does itself. */
#define MR_FOREIGN_COMPANIONS "entity(-topic|-user)?-operator|cruise-control|kafka-exporter"
/* Strimzi answers each change of such a tenant, also while its cluster is paused. */
#define MR_FOREIGN_UNPAUSED_KIND "KafkaConnector"
/* Its operators in managedFields. */
#define MR_FOREIGN_FIELD_MANAGERS "strimzi-(kafka|cluster|user)-operator"
/* The Secrets and ConfigMaps that several nodes of Strimzi 0.45 share. */
#define MR_FOREIGN_SHARED_FILES ".*-(kafka-brokers|zookeeper-nodes|zookeeper-config)"
#define MR_FOREIGN_PAUSED_CONDITION "ReconciliationPaused"
/* A cluster with this field gets this annotation, which keeps Strimzi's handling of topics. */
#define MR_FOREIGN_SYNC_FIELD "spec.entityOperator.topicOperator"
#define MR_FOREIGN_SYNC_ANNOTATION "millrace.io/topic-sync"
#define MR_FOREIGN_SYNC_VALUE "one-way"

/* On a cluster during its adoption: JSON with its uid and its status. */
#define MR_ADOPTION_STATUS_ANNOTATION "millrace.io/adoption-status"
/* On an adopted cluster: a JSON map from "ROLE/VERSION" to the image that Strimzi ran. */
#define MR_ADOPTED_IMAGES_ANNOTATION "millrace.io/adopted-images"
/* On a copy that an adoption keeps: the name of the original. */
#define MR_COPY_OF_ANNOTATION "millrace.io/copy-of"

/* Long work of Strimzi that this object or resource shows to be under way, or NULL. */
const char *mr_foreign_work(const MrTree *object);
