#pragma once

/* The settings that a batch needs while it moves: throttled replicas and a lower minimum on topics,
 * and rates on brokers. Each is in the record before it is written. A rate that exists already, and
 * an option that another client changes meanwhile, are left alone. */

#include "batch.h"

#define THROTTLE_UNLIMITED (INT64_C(1) << 40)

/* Records the topic options for the move of a partition. */
void throttle_record(const Mover *mover, const RebalancePartition *partition);
/* Whether the move of a partition has to lower the minimum of its topic. */
bool throttle_lowers(const Mover *mover, const RebalancePartition *partition, Replicas to);
/* Whether an offline partition keeps the batch from lowering a minimum. */
bool throttle_is_held(const Mover *mover);
/* Records the rate, and the brokers that get it. */
void throttle_adapt(const Mover *mover);
/* What a broker copies in about ten minutes. Restarts and a pause wait for the end of a batch. */
int64_t throttle_batch_bytes(const Mover *mover);
/* These add steps, and return true once the view shows that none is left. */
bool throttle_set(const Mover *mover);
bool throttle_remove(const Mover *mover);
/* Adds the steps that let former replicas catch up. throttle_set() includes them. */
void throttle_yield(const Mover *mover);

/* A copy of a topic's entity without the options of a batch. `found` may be NULL. */
const MrTree *throttle_hide(const MrFacts *facts, const char *topic, const MrTree *found,
                            MrParts *parts);

/* A rate that the batch did not set, and that applies instead of its own. */
typedef struct ForeignRate {
        const char *option; /* NULL: there is none */
        const char *broker; /* "": all brokers */
        int64_t rate;
} ForeignRate;

ForeignRate throttle_foreign(const Mover *mover);
