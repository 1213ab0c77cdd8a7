#pragma once

/* Chooses preferred leaders by changing the order of replicas:
 *
 * 1. Demoted brokers go last.
 * 2. Busy partitions are levelled by their writes.
 * 3. The others are levelled by count, within each topic and then in all. */

#include "planner-private.h"

typedef struct Leaders {
        const Packing *packing;
        int64_t quiet_writes; /* up to this rate a partition is not busy */
        int32_t *n_led;       /* for each bin */
        int64_t *writes;      /* for each bin, of the busy partitions that it leads */
        bool takes_all;       /* false: only partitions that move anyway change their leader */
} Leaders;

static inline int64_t busy_writes(const Leaders *leaders, const RebalancePartition *partition) {
        return partition->writes > leaders->quiet_writes ? partition->writes : 0;
}

static inline bool may_lead(const Bin *bin) {
        return bin->is_open && !bin->broker.is_demoted;
}

static inline bool may_change_leader(const Leaders *leaders, const RebalancePartition *partition) {
        return leaders->takes_all ? is_movable(partition) : partition->reason != REBALANCE_STAYS;
}

void leaders_choose(const Packing *packing, bool takes_all);
/* `to` is the index of a follower's bin. */
void leaders_hand_over(const Leaders *leaders, RebalancePartition *partition, size_t to);
/* Whether the leader has more of the topic than that bin. */
bool leaders_keep_spread(const Leaders *leaders, const RebalancePartition *partition, size_t to);

/* leader-writes.c */
int64_t leaders_quiet_writes(const Packing *packing);
void leaders_level_writes(const Leaders *leaders);
