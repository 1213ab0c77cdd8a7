#pragma once

/* Decides where replicas go. No rule undoes an earlier one:
 *
 * 1. Forced moves, largest partition first: a broker leaves, or the replication factor changes.
 * 2. Racks: the replicas of a partition are as even over them as they can be.
 * 3. Topics: each broker gets its share of the replicas of each, rounded up or down.
 * 4. Bytes: while a broker is more than 5% off its share, the fullest gives to the emptiest. No
 *    move takes either of them past its share.
 * 5. Replica counts, in the same way and with the smallest partitions.
 * 6. Preferred leaders, which moves no data; see leaders.h.
 *
 * The result does not depend on the order of the input, and a plan of the result is empty. No move
 * leaves a partition in fewer known racks, unless it has fewer replicas than that. */

#include <stdbool.h>

#include "sdk/alloc.h"

typedef struct RebalanceBroker {
        int32_t id;
        const char *rack; /* brokers with NULL count as one rack */
        int64_t capacity; /* its share is proportional to this; if any is 0, shares are equal */
        int64_t limit;    /* no move fills it beyond so many bytes; 0: no limit */
        bool leaves;
        bool is_closed;  /* it keeps its replicas and gets no others, as does an unlisted broker */
        bool only_gives; /* it has a share, but gets no replica */
        bool is_demoted; /* it comes last among the replicas of a partition */
        bool is_refused; /* it is closed, and no move may list it; see cordon_plan() */
        int64_t largest; /* it gets no replica of more bytes; 0: no limit */
} RebalanceBroker;

/* Ids of brokers, the preferred leader first. */
typedef struct Replicas {
        int32_t *ids;
        size_t n;
} Replicas;

typedef enum RebalanceReason {
        REBALANCE_STAYS,
        REBALANCE_BROKER_LEAVES,
        REBALANCE_FACTOR,
        REBALANCE_RACKS,
        REBALANCE_TOPIC,
        REBALANCE_BYTES,
        REBALANCE_COUNTS,
        REBALANCE_LEADERS,
} RebalanceReason;

typedef enum RebalanceLack {
        REBALANCE_LACKS_NOTHING,
        REBALANCE_LACKS_BROKERS,
        REBALANCE_LACKS_RACKS,
        REBALANCE_LACKS_SPACE,
} RebalanceLack;

typedef struct RebalancePartition {
        const char *topic;
        int32_t index;
        int64_t bytes; /* of one replica */
        Replicas replicas;
        size_t factor;  /* the wanted number of replicas; 0: as now */
        bool is_pinned; /* only a leaving broker or its factor moves it */
        int64_t writes; /* bytes a second; 0 if unknown */
        Replicas shuns; /* brokers that must not get a replica of it */

        /* The result. */
        Replicas target;
        RebalanceReason reason; /* the first rule that changed it */
        RebalanceLack lack;     /* why its forced move is impossible; it then does not move */
        bool is_weakened;       /* the brokers that stay force less even racks on it */
} RebalancePartition;

typedef struct Rebalance {
        const RebalanceBroker *brokers;
        size_t n_brokers;
        RebalancePartition *partitions;
        size_t n_partitions;
        bool balances;     /* false: only leaving brokers and replication factors cause moves */
        bool only_leaders; /* no replica moves, whatever else is set */
} Rebalance;

/* Sets the result of each partition, in memory of the arena. */
void rebalance_plan(const Rebalance *rebalance, MrArena *arena);

bool replicas_have(Replicas replicas, int64_t id);
bool replicas_equal(Replicas a, Replicas b);
