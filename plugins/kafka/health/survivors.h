#pragma once

/* The other copies of the partitions that depend on one broker. */

#include "plugins/kafka/cluster/look.h"

typedef struct Survivors {
        size_t n_alone;     /* partitions with no other copy */
        size_t n_behind;    /* partitions whose other copies may lack messages */
        bool is_any_away;   /* one of those copies cannot be elected now */
        bool is_any_unread; /* a broker that runs has not said where its copy ends */
        const char *digest; /* of the names of the partitions with no other copy */
        MrTree *behind;     /* map with the names of the others; it belongs to the parts */
} Survivors;

/* Whether a broker may have messages that the user has not given up. */
bool survivor_may_have_data(const KafkaCluster *cluster, const KafkaNode *node);
/* Both need a view with the part `stranded`. */
Survivors survivors_of(const KafkaCluster *cluster, const KafkaNode *node);
/* Adds the steps that make the best copies lead. Returns false if none is left to elect. */
bool survivors_elect(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts);
/* Elects the only replica of a partition that stays offline although its broker is back; see
 * config/minimum.h. That loses nothing. `out` must have the probes. */
void survivors_elect_only_replicas(const KafkaCluster *cluster, MrDesired *out);
