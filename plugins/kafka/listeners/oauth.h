#pragma once

/* Listeners of type oauth. Clients present a token, and Strimzi's kafka-oauth-server validates it
 * with an authorization server. Its jars must be in the distribution. */

#include "plugins/kafka/cluster/cluster.h"

#define OAUTH_JAR "kafka-oauth-server"

/* Refuses a distribution without these jars, because no broker would start. */
int oauth_check(const KafkaCluster *cluster, MrError *err);
void oauth_add_jar(const KafkaCluster *cluster, MrStrings *jars);

/* Options of the listener; `id` as listener_id() gives it. */
void oauth_add_options(const KafkaCluster *cluster, const Listener *listener, const char *id,
                       MrPairs *properties, MrParts *parts);
/* Options of every node of a cluster that has such a listener. */
void oauth_add_common(const KafkaCluster *cluster, MrPairs *properties);
void oauth_add_files(const KafkaCluster *cluster, const KafkaNode *node, const Listener *listener,
                     MrParts *parts);
