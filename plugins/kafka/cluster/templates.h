#pragma once

/* The templates, tags and selectors of a node's objects. While a change of tiered storage waits, a
 * template keeps what the plugin may need of the former one; see config/tiered-change.h. */

#include "cluster.h"

#include "sdk/node-notes.h"
#include "sdk/spelling.h"
#include "tags.h"

#define POD_NAME_LABEL "strimzi.io/pod-name"
#define POOL_LABEL "strimzi.io/pool-name"

/* The pool of a node, or NULL. */
const MrResource *kafka_node_pool(const KafkaCluster *cluster, const KafkaNode *node);
/* The template for one kind of object, from the pool or else the cluster. `node` may be NULL. */
const MrTree *kafka_template(const KafkaCluster *cluster, const KafkaNode *node, const char *name);
/* Tags for the objects of one node. */
MrTags kafka_node_tags(const KafkaCluster *cluster, const KafkaNode *node);
/* Labels that select one node. */
MrPairs kafka_node_selector(const KafkaCluster *cluster, const KafkaNode *node);

#define TIERED_NOTE MR_NODE_NOTE "tiered-storage"

/* Where a plugin may get its jars and credentials. `id` tells the elements of a list apart. */
typedef struct TieredNeed {
        const char *template, *field, *id;
} TieredNeed;
extern const TieredNeed tiered_needs[];

bool tiered_is_on(const MrNodeFact *node);
const MrTree *tiered_kept_settings(const KafkaCluster *cluster, const KafkaNode *node);
/* The parsed TIERED_NOTE, which the caller frees. May be NULL. */
MrTree *tiered_note_of(const MrTree *told);
