#pragma once

/* Finds room for the new replicas of a batch. Kafka would put each on the volume with the fewest
 * partitions, however full, and takes a full volume offline. So a move on a broker with several
 * volumes names one in its record. */

#include "batch.h"

/* Chooses the volumes of a move, and adds its bytes to the map `due`. If a replica finds no room,
 * returns false and changes nothing. */
bool room_reserve(const Mover *mover, Move move, MrTree *due, MoveRecord *entry);
/* Whether the volumes can still take the rest of the batch. */
bool room_suffices(const Mover *mover);
/* Adds the steps that tell the brokers where the new replicas of a move belong. */
void room_announce(const Mover *mover, Move move);
