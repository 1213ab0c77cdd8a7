#pragma once

/* Each type of listener has its own bootstrap Service, which is named after the listener. A
 * broker's certificate gets the name of a new Service only at its restart. So after a change of the
 * type or the name, clients are told the old address until the last broker's turn, and the new
 * certificates have its host too. */

#include "plugins/kafka/cluster/cluster.h"

/* The bootstrap host from before the listener's last such change, or NULL. */
const char *listener_former_host(const KafkaCluster *cluster, const Listener *listener,
                                 const KafkaNode *node);
/* Adds the changed types and those hosts to a broker's restart settings, where the next pass finds
 * them. */
void listeners_record_types(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *settings);
/* Copies the addresses of the last status into `entry`. Returns false if the new ones apply. */
bool listener_keep_addresses(const KafkaCluster *cluster, const Listener *listener, MrTree *entry);
