#pragma once

/* One commit may change both a listener's authentication, or the authorizer, and who can reach it.
 * The brokers get the first one by one, while Services and policies are shared. So an anonymous
 * listener could be open to clients for which only the one with authentication was meant. These
 * functions say what stays closed meanwhile. Call them when the parts have the workloads. */

#include "plugins/kafka/cluster/cluster.h"

/* The listener's entry for MR_STRICT_PORTS_ANNOTATION. NULL if its brokers have the spec's
 * authentication and authorization. A policy asks `by_port`, and a Service by the listener's name.
 */
const char *logins_strict_port(const KafkaCluster *cluster, const Listener *listener, bool by_port);
/* The value of that annotation for its bootstrap Service, or NULL. */
const char *logins_service_ports(const KafkaCluster *cluster, const Listener *listener);
/* Whether the listener's own Service for this broker must lead nowhere. NULL asks for the bootstrap
 * Service, which a listener may still have from its former type. */
bool logins_close_service(const KafkaCluster *cluster, const Listener *listener,
                          const KafkaNode *node);
