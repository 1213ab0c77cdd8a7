#pragma once

/* The mode imbalance of autoRebalance. The remedy of this name decides when a run begins, and this
 * purpose makes its moves: those of a KafkaRebalance in the mode full, with the mode's template.
 *
 * status.autoRebalance.moved has the last move of each partition, as in move-text.h. No replica
 * returns to a broker that it has left there. It ends a week after the last batch. */

#include "request.h"

#define IMBALANCE_MODE "imbalance"
#define IMBALANCE_REMEDY "level-brokers"
/* The key of the remedy's request that ends the run. */
#define IMBALANCE_OUTCOME "outcome"

extern const Purpose imbalance_purpose;

/* Why no batch may begin: a closed window, a missing template, or a request of a user. Or NULL. */
const char *imbalance_obstacle(const KafkaCluster *cluster, const MrDesired *out);
/* Why the cluster is too unwell for a batch, or NULL. */
const char *imbalance_unhealthy(const KafkaCluster *cluster);
/* If the run has ended in this pass: {outcome: TEXT, counts: whether it was a whole try}. */
const MrTree *imbalance_result(const KafkaCluster *cluster);
