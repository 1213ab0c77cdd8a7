#pragma once

/* A migration from ZooKeeper, with the mistakes that Kafka does not forgive. `sim->migration` is a
 * map, or NULL in a world without migrations:
 *
 *      znodes: {PATH: {data, version}}
 *      topics: {NAME: DIGEST}
 *      final: true     a controller has run without the flag
 *      lag: N          records that ZooKeeper lacks
 *      timeouts: N     so many starts of controllers end without a registration
 *      unregistered: {NODE}
 *      origins: {}     turns on messages/origins.h */

#include "sim.h"

#define SIM_CLUSTER_ID "-simulated-cluster-idA"

void sim_migration_init(Sim *sim);
/* These do nothing in a world without migrations. */
void sim_migration_started(Sim *sim, const SimNode *node);
bool sim_migration_spares(const Sim *sim, const SimNode *node); /* it may be removed */
bool sim_migration_spares_claim(const Sim *sim, const char *claim);
void sim_migration_removed(Sim *sim); /* after a node was removed */
/* NULL: the probe is none of a migration. */
MrTree *sim_migration_see(Sim *sim, const MrProbe *probe);
MrTree *sim_write_znodes(Sim *sim, const MrTree *changes);
