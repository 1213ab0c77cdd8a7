#pragma once

/* Each type of listener has its own bootstrap Service, which is named after the listener. A
 * broker's certificate gets the name of a new Service only at its restart. So after a change of the
 * type or the name, clients are told the old address until the last broker's turn. */

#include "plugins/kafka/cluster/cluster.h"

/* Adds the changed types to a broker's restart settings, where the next pass finds them. */
void listeners_record_types(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *settings);
/* Copies the addresses of the last status into `entry`. Returns false if the new ones apply. */
bool listener_keep_addresses(const KafkaCluster *cluster, const Listener *listener, MrTree *entry);
