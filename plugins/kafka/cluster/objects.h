#pragma once

/* A cluster's services, account and firewall, on platforms that have them. */

#include "cluster.h"

#include "sdk/spelling.h"
#include "tags.h"

#define POD_NAME_LABEL "strimzi.io/pod-name"
#define POOL_LABEL "strimzi.io/pool-name"

/* Adds services, firewall and account, then tags all parts. Call it after adding all others. */
void kafka_add_objects(const KafkaCluster *cluster, MrParts *parts);
/* listeners/services.c */
void kafka_add_services(const KafkaCluster *cluster, MrParts *parts);

/* The pool of a node, or NULL. */
const MrResource *kafka_node_pool(const KafkaCluster *cluster, const KafkaNode *node);
/* The template for one kind of object, from the pool or else the cluster. `node` may be NULL. */
const MrTree *kafka_template(const KafkaCluster *cluster, const KafkaNode *node, const char *name);
/* Tags for the objects of one node. */
MrTags kafka_node_tags(const KafkaCluster *cluster, const KafkaNode *node);
/* Labels that select one node. */
MrPairs kafka_node_selector(const KafkaCluster *cluster, const KafkaNode *node);
/* Refuses a new cluster whose node or service names are invalid on the platform. */
int kafka_names_check(const KafkaCluster *cluster, const MrParts *parts, MrError *err) _must_check_;
