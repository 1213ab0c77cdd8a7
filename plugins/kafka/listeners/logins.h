#pragma once

/* One commit may change both a listener's authentication and who can reach it. The brokers get the
 * first one by one, while Services and policies are shared. So an anonymous listener could be open
 * to clients for which only the one with authentication was meant. These functions say what stays
 * closed meanwhile. Call them when the parts have the workloads. */

#include "plugins/kafka/cluster/cluster.h"

/* Whether a broker has another authentication at the listener's port. */
bool logins_differ_at_port(const KafkaCluster *cluster, const Listener *listener);
/* Whether the listener's own Service for this broker must lead nowhere. NULL asks for the bootstrap
 * Service, which a listener may still have from its former type. */
bool logins_close_service(const KafkaCluster *cluster, const Listener *listener,
                          const KafkaNode *node);
