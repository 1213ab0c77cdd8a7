#pragma once

/* The settings that a batch needs while it moves: throttled replicas and a lower minimum on topics,
 * and rates on brokers. Each is in the record before it is written. A rate that exists already, and
 * an option that another client changes meanwhile, are left alone. */

#include "batch.h"

/* Records the topic options for the move of a partition. */
void throttle_record(const Mover *mover, const RebalancePartition *partition);
/* Records the rate, and the brokers that get it. */
void throttle_adapt(const Mover *mover);
/* These add steps, and return true once the view shows that none is left. */
bool throttle_set(const Mover *mover);
bool throttle_remove(const Mover *mover);

/* A copy of a topic's entity without the options of a batch. `found` may be NULL. */
const MrTree *throttle_hide(const MrFacts *facts, const char *topic, const MrTree *found,
                            MrParts *parts);
/* Names a rate that the batch did not set, and that applies instead of its own. NULL: none. */
const char *throttle_foreign(const Mover *mover);
