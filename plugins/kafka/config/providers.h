#pragma once

/* Strimzi's configuration providers on brokers and controllers. A node gets only those that its
 * options use. */

#include "properties.h"

/* Whether a value has a placeholder for any provider. Only the node can resolve it, at its start.
 */
bool providers_are_used(const char *value);
/* Adds them to the properties. Without containers, it also adds the files that they read, and the
 * mounts. */
int providers_add(const KafkaCluster *cluster, const KafkaNode *node, ServerProperties *properties,
                  MrError *err) _must_check_;
