#pragma once

/* Before TLS 1.3, a cipher suite names the algorithm of the server's key. A node's key has the
 * algorithm of the cluster CA. */

#include "plugins/kafka/cluster/cluster.h"

#define KEY_TYPE_ANNOTATION "millrace.io/ca-key-type"

/* The key type of new CAs, or NULL for the default. */
const char *ciphers_key_type(const KafkaCluster *cluster);
/* Refuses cipher suites with which no node could connect to another. */
int ciphers_check(const KafkaCluster *cluster, MrParts *parts, MrError *err);
