#pragma once

/* Authorization: Kafka's built-in ACLs, or an authorizer plugin and its options. */

#include "plugins/kafka/cluster/cluster.h"

#define OF_ZOOKEEPER "kafka.security.authorizer.AclAuthorizer"
#define OF_KRAFT "org.apache.kafka.metadata.authorizer.StandardAuthorizer"

/* Refuses a distribution without the plugin, because no node would start. */
int authorization_check(const KafkaCluster *cluster, MrError *err);
void authorization_add_jar(const KafkaCluster *cluster, MrStrings *jars);

/* Options and files of every node. */
void authorization_add_options(const KafkaCluster *cluster, const KafkaNode *node,
                               MrPairs *properties, MrParts *parts);
void authorization_add_files(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts);
/* Why the authorizer cannot run with KRaft, and what replaces it; or NULL. */
const char *authorization_needs_zookeeper(const KafkaCluster *cluster);
/* authorization-change.c: warns if a broker's new settings let more clients in, or refuse some. */
void authorization_state_changes(const KafkaCluster *cluster, const MrTree *old,
                                 const MrPairs *wanted);
/* Whether that function covers the option. */
bool authorization_has_option(const char *key);

/* authorization-check.c. `properties` are the node's final options. */
void authorization_warn(const KafkaCluster *cluster, const KafkaNode *node,
                        const MrPairs *properties);
