#pragma once

/* Finds SASL and TLS options with which a listener's authentication cannot work. */

#include "plugins/kafka/cluster/cluster.h"
#include "sdk/node-notes.h"

/* On a node that has got the option of listeners_allow_urls(). */
#define ALLOWED_URLS_NOTE MR_NODE_NOTE "allowed-urls"

/* Kafka 4 reads OAuth keys only from the URLs in a system property. Returns the JVM option that
 * allows those in `properties`, or NULL if the user has to set it or none is needed. */
const char *listeners_allow_urls(const KafkaCluster *cluster, const KafkaNode *node,
                                 const MrPairs *properties);
/* Warns of each listener of the type oauth or custom that cannot work on this broker. */
void listeners_check_sasl(const KafkaCluster *cluster, const KafkaNode *node,
                          const MrPairs *properties);
