#pragma once

/* Kafka places no new replica on a cordoned broker (KIP-1066). The option outlasts the broker, and
 * would apply to the next one with its id. So status.cordonedBrokers lists the cordons that
 * millrace has set, until a broker with that id is seen without one. Other cordons stay. */

#include "batch.h"

#define CORDON_STATUS_KEY "cordonedBrokers"

/* Cordons the brokers of `leaving` if `begins`, keeps their cordons, and lifts those of all others.
 * Adds the steps and the status. */
void cordon_desire(const KafkaCluster *cluster, Replicas leaving, bool begins, MrDesired *out);
/* Names a broker of the spec that still has a cordon of millrace. NULL: there is none. */
const char *cordon_unlifted(const KafkaCluster *cluster);
/* Whether Kafka refuses each reassignment that lists this broker, even to keep a replica. */
bool cordon_refuses(const KafkaCluster *cluster, int64_t id);
/* As rebalance_plan(), but no move lists a refused broker. A partition that must move leaves such
 * a broker too, and all others on it stay as they are. */
void cordon_plan(const Rebalance *rebalance, MrArena *arena);
