#pragma once

/* The names that the certificate in a listener's brokerCertChainAndKey needs. */

#include "plugins/kafka/cluster/cluster.h"

/* Asks the core to check them: all for the cluster, and for each proposal those of the brokers that
 * it gives work. Call it once `desired` has its tasks. */
void own_names_check(const KafkaCluster *cluster, const MrDesired *desired);
