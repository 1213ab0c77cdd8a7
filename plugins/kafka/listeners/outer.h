#pragma once

/* How nodes outside the platform reach the listeners between nodes. It has no effect where nodes
 * have no services, because they use their host's address there. */

#include "plugins/kafka/cluster/cluster.h"

#define OUTER_KEY "nodeAddresses" /* in status.relocation */
#define OUTER_ANNOTATION "millrace.io/node-addresses"
#define OUTER_KINDS "route, loadbalancer or routable"
/* A restart setting of a node that advertises other addresses: its own address for controllers. */
#define OUTER_SETTING "inner.address"

typedef enum OuterKind {
        OUTER_NONE,
        OUTER_ROUTABLE, /* the nodes keep their addresses, and only the firewall opens */
        OUTER_ROUTE,
        OUTER_BALANCER,
} OuterKind;

OuterKind outer_kind(const KafkaCluster *cluster);
/* The annotation's value that is in force, or NULL. */
const char *outer_name(const KafkaCluster *cluster);
/* Whether the internal ports must be open to all, because a node is or will be reached outside. */
bool outer_is_open(const KafkaCluster *cluster);
/* "HOST:PORT" with references. NULL: the node advertises its usual address. */
const char *outer_address(const KafkaCluster *cluster, const KafkaNode *node, const char *endpoint);
void outer_add_names(const KafkaCluster *cluster, const KafkaNode *node, MrStrings *names);
void outer_add_services(const KafkaCluster *cluster, MrParts *parts);
void outer_record(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *settings);
/* Whether the node's process has the addresses that it should have. */
bool outer_is_in_force(const KafkaCluster *cluster, const KafkaNode *node);
int outer_admit(const MrResource *resource, MrError *err) _must_check_;
