#pragma once

/* A proposal is a fixed list of moves. It is made once, and each batch takes some that are left:
 *
 *      {moves: {TOPIC: TEXT},      see move-text.h
 *       brokers: [ID],             those that could take replicas
 *       demoted: [ID],             if there were any
 *       weakness: TEXT,            see moves_weakness()
 *       bytes,
 *       partial: true}             more moves were planned than fit into a status */

#include "request.h"

/* Returns {proposal, optimizationResult, brokerLoad} or {obstacle}, which lasts for the pass. NULL:
 * it is being planned, and job->waits says so. A new `key` starts a new plan. */
const MrTree *proposal_make(Job *job, const char *key, const RebalanceSpec *spec);
/* Sets `brokers` and `demoted`. */
void proposal_set_brokers(MrTree *proposal, const Rebalance *input);
/* Whether a broker or volume that the spec empties has replicas. */
bool proposal_is_needed(const Job *job, const RebalanceSpec *spec);

/* replay.c */

typedef struct Replay {
        const char *stale; /* why the moves no longer fit the cluster, or NULL */
        bool is_done;
} Replay;

/* How many of `to` are not in `from`. */
int64_t replicas_added(Replicas from, Replicas to);
/* Such a move copies nothing. */
static inline bool replicas_are_reordered(Replicas from, Replicas to) {
        return from.n == to.n && replicas_added(from, to) == 0;
}
/* Sets the targets of the moves that are left. If no batch may begin, it sets job->waits. It
 * skips partitions that have changed, such as those of a topic that was created again. Unless the
 * proposal `has_begun`, many of them make it stale. */
Replay proposal_replay(Job *job, const MrTree *proposal, bool has_begun);
/* The brokers that get a replica, or become a preferred leader. `proposal` may be NULL. */
Replicas proposal_receivers(const KafkaCluster *cluster, const MrTree *proposal);
int64_t proposal_bytes_left(const Job *job, const MrTree *proposal);
/* Whether the brokers that get a replica are still in the spec. */
bool proposal_keeps(const Job *job, Move move);
/* Gives the batch the throttle and the size that the spec asks for. `spec` may be NULL. */
void proposal_limit(const Job *job, const RebalanceSpec *spec);
