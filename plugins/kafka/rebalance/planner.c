/* The order of the planner's rules, and the first of them: forced moves and racks. */

#include "leaders.h"

#include <string.h>

bool replicas_have(Replicas replicas, int64_t id) {
        for (size_t i = 0; i < replicas.n; i++)
                if (replicas.ids[i] == id)
                        return true;
        return false;
}

bool replicas_equal(Replicas a, Replicas b) {
        return a.n == b.n && (a.n == 0 || memcmp(a.ids, b.ids, a.n * sizeof(*a.ids)) == 0);
}

/* --- racks */

/* The replicas that stay in the rack of the bin, other than `except`. */
static int count_in_rack(const Packing *packing, const RebalancePartition *partition, size_t except,
                         const Bin *bin) {
        int n = 0;

        for (size_t i = 0; i < partition->target.n; i++) {
                const Bin *other = bin_at(packing, partition, i);
                n += i != except && other->rack == bin->rack && !other->broker.leaves;
        }
        return n;
}

/* How many replicas remain if each rack counts at most `most`. With 1 it is the number of racks. */
static size_t count_up_to(const Packing *packing, Replicas bins, size_t most) {
        size_t n = 0;

        for (size_t i = 0; i < bins.n; i++) {
                size_t n_earlier = 0;
                for (size_t k = 0; k < i; k++)
                        n_earlier +=
                                packing->bins[bins.ids[k]].rack == packing->bins[bins.ids[i]].rack;
                n += n_earlier < most;
        }
        return n;
}

/* A broker whose rack is unknown may be in any of the others. */
static size_t count_known(const Packing *packing, Replicas bins) {
        bool has_unknown = false;

        for (size_t i = 0; i < bins.n; i++)
                has_unknown |= !packing->bins[bins.ids[i]].broker.rack;
        return count_up_to(packing, bins, 1) - has_unknown;
}

/* Whether the loss of some number of racks can take more replicas of `a` than of `b`. */
static bool is_less_even(const Packing *packing, Replicas a, Replicas b) {
        for (size_t most = 1; most < a.n; most++)
                if (a.n - count_up_to(packing, a, most) > b.n - count_up_to(packing, b, most))
                        return true;
        return false;
}

/* --- what a bin may take */

static bool may_take(const Packing *packing, const RebalancePartition *partition, const Bin *bin) {
        return bin->is_open && !bin->broker.only_gives &&
               !replicas_have(partition->target, bin - packing->bins) &&
               !replicas_have(partition->shuns, bin->broker.id);
}

static bool has_room(const Bin *bin, int64_t bytes) {
        if (bin->broker.largest > 0 && bytes > bin->broker.largest)
                return false;
        return bin->broker.limit == 0 || bytes == 0 ||
               bin->load[BYTES] + bytes <= bin->broker.limit;
}

bool packing_may_move(const Packing *packing, const RebalancePartition *partition, size_t slot,
                      const Bin *to) {
        const Bin *from = bin_at(packing, partition, slot);

        return from->is_open && may_take(packing, partition, to) &&
               has_room(to, partition->bytes) &&
               count_in_rack(packing, partition, slot, to) <=
                       count_in_rack(packing, partition, slot, from);
}

void packing_move(const Packing *packing, RebalancePartition *partition, size_t slot, const Bin *to,
                  RebalanceReason reason) {
        packing_book(packing, partition, -1);
        partition->target.ids[slot] = (int32_t) (to - packing->bins);
        packing_book(packing, partition, 1);
        packing_explain(partition, reason);
}

/* --- forced moves */

/* How badly a bin suits a replica. The first field that differs decides. */
typedef struct Rank {
        bool leaves;
        int n_in_rack;
        bool follows;
        int excess;
        double fill;
} Rank;

/* `slot` is that of the bin's replica, or NO_SLOT if it has none. */
static Rank rank_of(const Packing *packing, const RebalancePartition *partition, size_t slot,
                    const Bin *bin) {
        return (Rank){bin->broker.leaves, count_in_rack(packing, partition, slot, bin), slot > 0,
                      topic_excess(packing, topic_of(packing, partition), bin, 0),
                      fill_of(bin, partition->bytes > packing->small_bytes ? BYTES : COUNT, 0)};
}

static bool is_worse(Rank a, Rank b) {
        return (COMPARE(a.leaves, b.leaves)
                        ?: COMPARE(a.n_in_rack, b.n_in_rack)
                        ?: COMPARE(a.follows, b.follows)
                        ?: COMPARE(a.excess, b.excess)
                        ?: COMPARE(a.fill, b.fill)) > 0;
}

/* NULL: no bin has room for `bytes`. */
static const Bin *best_bin(const Packing *packing, const RebalancePartition *partition,
                           int64_t bytes) {
        const Bin *best = NULL;
        Rank best_rank = {};

        for (const Bin *bin = packing->bins; bin < packing->bins + packing->n_bins; bin++) {
                if (!may_take(packing, partition, bin) || !has_room(bin, bytes))
                        continue;
                Rank rank = rank_of(packing, partition, NO_SLOT, bin);
                if (!best || is_worse(best_rank, rank)) {
                        best = bin;
                        best_rank = rank;
                }
        }
        return best;
}

static void drop_replica(const Packing *packing, RebalancePartition *partition) {
        Replicas *target = &partition->target;
        size_t worst = 0;

        for (size_t i = 1; i < target->n; i++)
                if (is_worse(rank_of(packing, partition, i, bin_at(packing, partition, i)),
                             rank_of(packing, partition, worst, bin_at(packing, partition, worst))))
                        worst = i;
        memmove(target->ids + worst, target->ids + worst + 1,
                (--target->n - worst) * sizeof(*target->ids));
}

static Replicas copy_target(const Packing *packing, const RebalancePartition *partition) {
        size_t n = partition->target.n;

        return (Replicas){memcpy(mr_arena_new_array(packing->scratch, int32_t, n + 1),
                                 partition->target.ids, n * sizeof(int32_t)),
                          n};
}

static void set_target(RebalancePartition *partition, Replicas bins) {
        partition->target.n = bins.n;
        memcpy(partition->target.ids, bins.ids, bins.n * sizeof(*bins.ids));
}

static RebalanceLack replace_replicas(const Packing *packing, RebalancePartition *partition,
                                      Replicas before, int64_t bytes) {
        Replicas *target = &partition->target;

        set_target(partition, before);
        while (target->n > wanted_factor(partition))
                drop_replica(packing, partition);
        for (size_t i = 0; i < wanted_factor(partition); i++) {
                if (i < target->n && !bin_at(packing, partition, i)->broker.leaves)
                        continue;
                const Bin *bin = best_bin(packing, partition, bytes);
                if (!bin)
                        return REBALANCE_LACKS_BROKERS;
                target->ids[i] = (int32_t) (bin - packing->bins);
                target->n += i == target->n;
        }
        size_t n_racks = count_up_to(packing, *target, 1);
        return n_racks < target->n && n_racks < count_known(packing, before)
                       ? REBALANCE_LACKS_RACKS
                       : REBALANCE_LACKS_NOTHING;
}

/* A full disk is no reason for less even racks: it can be enlarged. */
static RebalanceLack place_replicas(const Packing *packing, RebalancePartition *partition,
                                    Replicas before) {
        RebalanceLack lack = replace_replicas(packing, partition, before, partition->bytes);

        if (!lack && !is_less_even(packing, partition->target, before))
                return lack;
        Replicas with_room = copy_target(packing, partition);
        RebalanceLack if_empty = replace_replicas(packing, partition, before, 0);
        if (if_empty || lack || is_less_even(packing, with_room, partition->target))
                return if_empty ?: REBALANCE_LACKS_SPACE;
        set_target(partition, with_room);
        return REBALANCE_LACKS_NOTHING;
}

static RebalanceReason forced_by(const Packing *packing, const RebalancePartition *partition) {
        for (size_t i = 0; i < partition->target.n; i++)
                if (bin_at(packing, partition, i)->broker.leaves)
                        return REBALANCE_BROKER_LEAVES;
        return partition->target.n != wanted_factor(partition) ? REBALANCE_FACTOR : REBALANCE_STAYS;
}

/* This and the following rules return whether they moved anything. */
static bool force(const Packing *packing, RebalancePartition *partition) {
        RebalanceReason reason = forced_by(packing, partition);

        if (reason == REBALANCE_STAYS)
                return false;
        Replicas before = copy_target(packing, partition);
        packing_book(packing, partition, -1);
        partition->lack = place_replicas(packing, partition, before);
        if (partition->lack)
                set_target(partition, before);
        else
                packing_explain(partition, reason);
        packing_book(packing, partition, 1);
        return !partition->lack;
}

static bool spread_over_racks(const Packing *packing, RebalancePartition *partition) {
        const Bin *to = NULL;
        size_t slot = 0;
        Rank worst = {};

        for (size_t i = 0; i < partition->target.n; i++) {
                const Bin *from = bin_at(packing, partition, i);
                if (!from->is_open || count_in_rack(packing, partition, i, from) == 0)
                        continue;
                Rank rank = rank_of(packing, partition, i, from);
                if (is_worse(rank, worst)) {
                        worst = rank;
                        slot = i;
                }
        }
        if (worst.n_in_rack > 0)
                to = best_bin(packing, partition, partition->bytes);
        if (!to || count_in_rack(packing, partition, slot, to) >= worst.n_in_rack)
                return false;
        packing_move(packing, partition, slot, to, REBALANCE_RACKS);
        return true;
}

/* --- the order of the rules */

/* Applies the first rule that moves anything. No rule undoes an earlier one, so this ends. */
static bool improve(const Packing *packing, bool balances) {
        bool has_moved = false;

        packing_set_shares(packing, BYTES);
        packing_set_shares(packing, COUNT);
        for (size_t i = 0; i < packing->n_partitions; i++)
                has_moved |= force(packing, packing->partitions[i]);
        for (size_t i = 0; balances && i < packing->n_partitions; i++)
                has_moved |= is_movable(packing->partitions[i]) &&
                             spread_over_racks(packing, packing->partitions[i]);
        return has_moved ||
               (balances && (packing_spread_topics(packing) || packing_level(packing)));
}

static bool is_weakened(const Packing *packing, const RebalancePartition *partition) {
        if (partition->reason != REBALANCE_BROKER_LEAVES ||
            partition->target.n != partition->replicas.n)
                return false;
        Replicas before = copy_target(packing, partition);
        for (size_t i = 0; i < before.n; i++)
                before.ids[i] = (int32_t) packing_place(packing, partition->replicas.ids[i]);
        return is_less_even(packing, partition->target, before);
}

void rebalance_plan(const Rebalance *rebalance, MrArena *arena) {
        _cleanup_(packing_done) Packing packing = {};

        packing_init(&packing, rebalance, arena);
        packing_share_topics(&packing);
        while (!rebalance->only_leaders && improve(&packing, rebalance->balances))
                ;
        leaders_choose(&packing, rebalance->balances || rebalance->only_leaders);
        for (size_t i = 0; i < packing.n_partitions; i++) {
                RebalancePartition *partition = packing.partitions[i];
                partition->is_weakened = is_weakened(&packing, partition);
                for (size_t k = 0; k < partition->target.n; k++)
                        partition->target.ids[k] = bin_at(&packing, partition, k)->broker.id;
                if (replicas_equal(partition->target, partition->replicas))
                        partition->reason = REBALANCE_STAYS;
        }
}
