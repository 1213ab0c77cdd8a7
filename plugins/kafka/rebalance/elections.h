#pragma once

/* Asks Kafka to elect preferred leaders. By itself it does so minutes later, and with
 * auto.leader.rebalance.enable: false never. */

#include "moves.h"

/* These two return true while they wait for an election. */
bool elections_end_batch(const Mover *mover);
/* For all partitions. It changes the job's notes. */
bool elections_end_proposal(Job *job);
/* For a broker that was restarted, and in place of a demoted one. It extends the probe, and changes
 * the health of a broker that has yet to lead. */
void elections_desire(const Mover *mover, MrDesired *out);
