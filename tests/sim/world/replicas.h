#pragma once

/* Partitions with replicas that can move. A world has them after sim_add_topic(). Until then each
 * partition is on every broker that is not drained, so none can move.
 *
 * sim->replicas: {partitions: [{topic, index, bytes, on: [ID], to: [ID], copied, leader}],
 *                 rates: {ID: {KEY: VALUE}}, racks: {ID: NAME}, usable: free bytes of each broker,
 *                 resizes: true if moves may change replication factors,
 *                 keeps_leaders: true if a broker that returns leads only after an election,
 *                 refuses_elections: true if those after a restart have no effect,
 *                 writes: as in a view,
 *                 stalled: how many replicas were throttled as followers at the end of their move,
 *                 started: the number of moves so far, cordoned: [ID]}
 *
 * The move of a partition with the key `foreign` belongs to another client, and never ends.
 * The options of a topic are in its entity. The default of min.insync.replicas is 2. */

#include "sim.h"

typedef struct SimTopic {
        const char *name;
        int n_partitions, factor;
        int64_t bytes;
} SimTopic;

/* Places its replicas round robin on the present brokers. */
void sim_add_topic(Sim *sim, SimTopic topic);
size_t sim_count_moving(const Sim *sim);
void sim_see_replicas(Sim *sim, const MrProbe *probe, MrTree *view);
/* Returns false if the setting has nothing to do with moves. */
bool sim_replicas_alter(Sim *sim, const char *scope, const char *key, const char *value);

/* volumes.c: the replicas on a JBOD volume, and those that a broker is copying to another. */
size_t sim_count_on_volume(const Sim *sim, int broker, int volume);
size_t sim_count_copies(const Sim *sim, int broker);
void sim_volumes_tick(Sim *sim);
void sim_volumes_alter(Sim *sim, int broker, const char *name, const char *path);
void sim_volumes_see(const Sim *sim, MrTree *view);
/* From now on the volume has so much free space. A move that fills it is a violation. */
void sim_limit_volume(Sim *sim, int broker, int volume, int64_t free_bytes);
/* The node's present process takes the volume offline. */
void sim_fail_volume(Sim *sim, const char *node, int volume);
bool sim_replica_is_offline(const Sim *sim, const MrTree *partition, int broker);
