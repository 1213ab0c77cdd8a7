#include "planner-private.h"

#include <string.h>

#include "sdk/str.h"

#define TOLERANCE 0.05
#define NO_SLOT SIZE_MAX
#define COMPARE(a, b) (((a) > (b)) - ((a) < (b)))

bool replicas_have(Replicas replicas, int64_t id) {
        for (size_t i = 0; i < replicas.n; i++)
                if (replicas.ids[i] == id)
                        return true;
        return false;
}

bool replicas_equal(Replicas a, Replicas b) {
        return a.n == b.n && (a.n == 0 || memcmp(a.ids, b.ids, a.n * sizeof(*a.ids)) == 0);
}

static size_t factor_of(const RebalancePartition *partition) {
        return partition->factor > 0 ? partition->factor : partition->replicas.n;
}

static int64_t amount_of(const RebalancePartition *partition, Measure measure) {
        return measure == BYTES ? partition->bytes : 1;
}

static Bin *bin_at(const Packing *packing, const RebalancePartition *partition, size_t slot) {
        return &packing->bins[partition->target.ids[slot]];
}

/* Adds the partition to the load of its bins, or with a sign of -1 takes it off. */
static void book(const Packing *packing, const RebalancePartition *partition, int sign) {
        for (size_t i = 0; i < partition->target.n; i++) {
                bin_at(packing, partition, i)->load[BYTES] += sign * partition->bytes;
                bin_at(packing, partition, i)->load[COUNT] += sign;
        }
}

/* --- shares */

/* A rack holds at most `most`. The excess of a large rack goes to the others. */
static void divide(const Packing *packing, Measure measure, double total, double most) {
        _cleanup_free_ double *weights = mr_new(double, packing->n_bins + 1);
        _cleanup_free_ bool *is_full = mr_new(bool, packing->n_bins + 1);
        double weight = 0;

        for (size_t i = 0; i < packing->n_bins; i++) {
                weights[packing->bins[i].rack] += packing->bins[i].weight;
                weight += packing->bins[i].weight;
        }
        for (size_t rack = 0; rack < packing->n_bins;) {
                if (is_full[rack] || total * weights[rack] <= most * weight) {
                        rack++;
                        continue;
                }
                is_full[rack] = true;
                total -= most;
                weight -= weights[rack];
                rack = 0;
        }
        for (Bin *bin = packing->bins; bin < packing->bins + packing->n_bins; bin++)
                if (bin->is_open)
                        bin->share[measure] = is_full[bin->rack]
                                                      ? most * bin->weight / weights[bin->rack]
                                                      : total * bin->weight / weight;
}

static size_t count_open_racks(const Packing *packing) {
        _cleanup_free_ bool *is_counted = mr_new(bool, packing->n_bins + 1);
        size_t n = 0;

        for (const Bin *bin = packing->bins; bin < packing->bins + packing->n_bins; bin++)
                if (bin->is_open && !is_counted[bin->rack]) {
                        is_counted[bin->rack] = true;
                        n++;
                }
        return n;
}

static void set_shares(const Packing *packing, Measure measure) {
        size_t n_racks = count_open_racks(packing);
        int64_t total = 0, most = 0;

        for (size_t i = 0; i < packing->n_partitions; i++) {
                const RebalancePartition *partition = packing->partitions[i];
                size_t factor = factor_of(partition);
                total += amount_of(partition, measure) * (int64_t) factor;
                most += amount_of(partition, measure) *
                        (int64_t) (factor > n_racks ? factor - n_racks + 1 : 1);
        }
        for (const Bin *bin = packing->bins; bin < packing->bins + packing->n_bins; bin++)
                if (!bin->is_open && !bin->broker.leaves)
                        total -= bin->load[measure];
        divide(packing, measure, (double) total, (double) most);
}

/* The load after a change, as a multiple of the share. */
static double fill_of(const Bin *bin, Measure measure, int64_t change) {
        return bin->share[measure] > 0
                       ? (double) (bin->load[measure] + change) / bin->share[measure]
                       : 1;
}

/* --- what a bin may take */

/* Whether a replica that stays, other than `except`, is in the rack of the bin. */
static bool shares_rack(const Packing *packing, const RebalancePartition *partition, size_t except,
                        const Bin *bin) {
        for (size_t i = 0; i < partition->target.n; i++) {
                const Bin *other = bin_at(packing, partition, i);
                if (i != except && other->rack == bin->rack && !other->broker.leaves)
                        return true;
        }
        return false;
}

static size_t count_racks(const Packing *packing, Replicas bins) {
        size_t n = 0;

        for (size_t i = 0; i < bins.n; i++) {
                size_t first = 0;
                while (packing->bins[bins.ids[first]].rack != packing->bins[bins.ids[i]].rack)
                        first++;
                n += first == i;
        }
        return n;
}

static bool may_take(const Packing *packing, const RebalancePartition *partition, const Bin *bin) {
        return bin->is_open && !bin->broker.only_gives &&
               !replicas_have(partition->target, bin - packing->bins);
}

static bool has_room(const Bin *bin, int64_t bytes) {
        return bin->broker.limit == 0 || bytes == 0 ||
               bin->load[BYTES] + bytes <= bin->broker.limit;
}

static void move(const Packing *packing, RebalancePartition *partition, size_t slot, const Bin *to,
                 RebalanceReason reason) {
        book(packing, partition, -1);
        partition->target.ids[slot] = (int32_t) (to - packing->bins);
        book(packing, partition, 1);
        packing_explain(partition, reason);
}

/* --- forced moves */

/* The emptiest bin with room for `bytes`, in a new rack if there is one. NULL: there is none. */
static const Bin *best_bin(const Packing *packing, const RebalancePartition *partition,
                           int64_t bytes) {
        Measure measure = partition->bytes > packing->small_bytes ? BYTES : COUNT;
        const Bin *best = NULL;
        bool best_shares = true;

        for (const Bin *bin = packing->bins; bin < packing->bins + packing->n_bins; bin++) {
                if (!may_take(packing, partition, bin) || !has_room(bin, bytes))
                        continue;
                bool shares = shares_rack(packing, partition, NO_SLOT, bin);
                if (!best || (shares != best_shares
                                      ? !shares
                                      : fill_of(bin, measure, 0) < fill_of(best, measure, 0))) {
                        best = bin;
                        best_shares = shares;
                }
        }
        return best;
}

/* Drops a leaving replica, or else one that shares its rack, or else the fullest follower. */
static void drop_replica(const Packing *packing, RebalancePartition *partition) {
        Replicas *target = &partition->target;
        size_t worst = 0;
        int worst_rank = -1;

        for (size_t i = 0; i < target->n; i++) {
                const Bin *bin = bin_at(packing, partition, i);
                int rank = 4 * bin->broker.leaves + 2 * shares_rack(packing, partition, i, bin) +
                           (i > 0);
                if (rank > worst_rank ||
                    (rank == worst_rank &&
                     fill_of(bin, BYTES, 0) >
                             fill_of(bin_at(packing, partition, worst), BYTES, 0))) {
                        worst = i;
                        worst_rank = rank;
                }
        }
        memmove(target->ids + worst, target->ids + worst + 1,
                (--target->n - worst) * sizeof(*target->ids));
}

static void set_target(RebalancePartition *partition, Replicas bins) {
        partition->target.n = bins.n;
        memcpy(partition->target.ids, bins.ids, bins.n * sizeof(*bins.ids));
}

static RebalanceLack replace_replicas(const Packing *packing, RebalancePartition *partition,
                                      Replicas before, int64_t bytes) {
        Replicas *target = &partition->target;

        set_target(partition, before);
        while (target->n > factor_of(partition))
                drop_replica(packing, partition);
        for (size_t i = 0; i < factor_of(partition); i++) {
                if (i < target->n && !bin_at(packing, partition, i)->broker.leaves)
                        continue;
                const Bin *bin = best_bin(packing, partition, bytes);
                if (!bin)
                        return REBALANCE_LACKS_BROKERS;
                target->ids[i] = (int32_t) (bin - packing->bins);
                target->n += i == target->n;
        }
        size_t n_racks = count_racks(packing, *target);
        return n_racks < target->n && n_racks < count_racks(packing, before)
                       ? REBALANCE_LACKS_RACKS
                       : REBALANCE_LACKS_NOTHING;
}

static RebalanceReason forced_by(const Packing *packing, const RebalancePartition *partition) {
        for (size_t i = 0; i < partition->target.n; i++)
                if (bin_at(packing, partition, i)->broker.leaves)
                        return REBALANCE_BROKER_LEAVES;
        return partition->target.n != factor_of(partition) ? REBALANCE_FACTOR : REBALANCE_STAYS;
}

/* This and the following rules return whether they moved anything. */
static bool force(const Packing *packing, RebalancePartition *partition) {
        RebalanceReason reason = forced_by(packing, partition);

        if (reason == REBALANCE_STAYS)
                return false;
        _cleanup_free_ int32_t *ids = mr_new(int32_t, partition->target.n + 1);
        Replicas before = {ids, partition->target.n};
        memcpy(ids, partition->target.ids, before.n * sizeof(*ids));
        book(packing, partition, -1);
        partition->lack = replace_replicas(packing, partition, before, partition->bytes);
        if (partition->lack) {
                RebalanceLack if_empty = replace_replicas(packing, partition, before, 0);
                partition->lack = if_empty ? if_empty : REBALANCE_LACKS_SPACE;
                set_target(partition, before);
        } else {
                packing_explain(partition, reason);
        }
        book(packing, partition, 1);
        return !partition->lack;
}

static bool spread_over_racks(const Packing *packing, RebalancePartition *partition) {
        for (size_t i = partition->target.n; i-- > 0;) {
                const Bin *from = bin_at(packing, partition, i);
                if (!from->is_open || !shares_rack(packing, partition, i, from))
                        continue;
                const Bin *to = best_bin(packing, partition, partition->bytes);
                if (!to || shares_rack(packing, partition, NO_SLOT, to))
                        return false;
                move(packing, partition, i, to, REBALANCE_RACKS);
                return true;
        }
        return false;
}

/* --- levelling */

typedef struct Sweep {
        Measure measure;
        int n_outside; /* how many ends of a move must be outside of the tolerance */
} Sweep;

/* Levelling the counts must not give the bytes a reason to move again. */
static bool upsets_bytes(const Bin *from, const Bin *to, int64_t bytes) {
        return bytes > 0 && (fill_of(from, BYTES, -bytes) < 1 - TOLERANCE ||
                             fill_of(to, BYTES, bytes) > 1 + TOLERANCE);
}

static const Bin *find_taker(const Packing *packing, const RebalancePartition *partition,
                             size_t slot, Sweep sweep) {
        const Bin *from = bin_at(packing, partition, slot), *best = NULL;
        int64_t amount = amount_of(partition, sweep.measure);
        bool is_over = fill_of(from, sweep.measure, 0) > 1 + TOLERANCE;
        double lowest = is_over >= sweep.n_outside ? 1 : 1 - TOLERANCE;

        if (!from->is_open || amount == 0 || is_over + 1 < sweep.n_outside ||
            fill_of(from, sweep.measure, -amount) < 1)
                return NULL;
        for (const Bin *to = packing->bins; to < packing->bins + packing->n_bins; to++) {
                double fill = fill_of(to, sweep.measure, 0);
                if (fill >= lowest || fill_of(to, sweep.measure, amount) > 1 ||
                    !may_take(packing, partition, to) || !has_room(to, partition->bytes))
                        continue;
                if (shares_rack(packing, partition, slot, to) &&
                    !shares_rack(packing, partition, slot, from))
                        continue;
                if (sweep.measure == COUNT && upsets_bytes(from, to, partition->bytes))
                        continue;
                best = to;
                lowest = fill;
        }
        return best;
}

/* One replica at a time, or new brokers would get every copy of a few partitions. */
static bool level_partition(const Packing *packing, RebalancePartition *partition, Sweep sweep) {
        const Bin *to = NULL;
        double highest = 1;
        size_t slot = 0;

        for (size_t i = 0; i < partition->target.n; i++) {
                double fill = fill_of(bin_at(packing, partition, i), sweep.measure, 0);
                const Bin *taker = fill > highest ? find_taker(packing, partition, i, sweep) : NULL;
                if (taker) {
                        to = taker;
                        highest = fill;
                        slot = i;
                }
        }
        if (to)
                move(packing, partition, slot, to,
                     sweep.measure == BYTES ? REBALANCE_BYTES : REBALANCE_COUNTS);
        return to;
}

static bool level(const Packing *packing, Sweep sweep) {
        size_t n = packing->n_partitions;
        bool has_moved = false;

        for (size_t i = 0; i < n; i++) {
                RebalancePartition *partition =
                        packing->partitions[sweep.measure == BYTES ? i : n - 1 - i];
                has_moved |= !partition->lack && !partition->is_pinned &&
                             level_partition(packing, partition, sweep);
        }
        return has_moved;
}

/* Applies the first rule that moves anything. No rule undoes an earlier one, so this ends. */
static bool improve(const Packing *packing, bool balances) {
        static const Sweep sweeps[] = {{BYTES, 2}, {BYTES, 1}, {COUNT, 2}, {COUNT, 1}};
        bool has_moved = false;

        set_shares(packing, BYTES);
        set_shares(packing, COUNT);
        for (size_t i = 0; i < packing->n_partitions; i++)
                has_moved |= force(packing, packing->partitions[i]);
        for (size_t i = 0; balances && i < packing->n_partitions; i++)
                has_moved |= !packing->partitions[i]->lack && !packing->partitions[i]->is_pinned &&
                             spread_over_racks(packing, packing->partitions[i]);
        for (size_t i = 0; balances && !has_moved && i < MR_ELEMENTS(sweeps); i++)
                has_moved = level(packing, sweeps[i]);
        return has_moved;
}

/* --- input and result */

/* The index of the first bin whose id is not lower. */
static size_t place_of(const Packing *packing, int32_t id) {
        size_t low = 0, high = packing->n_bins;

        while (low < high) {
                size_t middle = (low + high) / 2;
                if (packing->bins[middle].broker.id < id)
                        low = middle + 1;
                else
                        high = middle;
        }
        return low;
}

static void need_bin(Packing *packing, RebalanceBroker broker) {
        size_t at = place_of(packing, broker.id);

        if (at < packing->n_bins && packing->bins[at].broker.id == broker.id)
                return;
        packing->bins = mr_realloc_array(packing->bins, packing->n_bins + 1, sizeof(Bin));
        memmove(packing->bins + at + 1, packing->bins + at, (packing->n_bins++ - at) * sizeof(Bin));
        packing->bins[at] = (Bin){.broker = broker, .is_open = !broker.leaves && !broker.is_closed};
}

static void make_bins(Packing *packing, const Rebalance *rebalance) {
        bool are_equal = false;

        for (size_t i = 0; i < rebalance->n_brokers; i++)
                need_bin(packing, rebalance->brokers[i]);
        for (size_t i = 0; i < rebalance->n_partitions; i++) {
                Replicas replicas = rebalance->partitions[i].replicas;
                for (size_t k = 0; k < replicas.n; k++)
                        need_bin(packing, (RebalanceBroker){replicas.ids[k], .is_closed = true});
        }
        for (size_t i = 0; i < packing->n_bins; i++)
                are_equal |= packing->bins[i].is_open && packing->bins[i].broker.capacity <= 0;
        for (Bin *bin = packing->bins; bin < packing->bins + packing->n_bins; bin++) {
                while (!mr_streq(packing->bins[bin->rack].broker.rack, bin->broker.rack))
                        bin->rack++;
                if (bin->is_open)
                        bin->weight = are_equal ? 1 : (double) bin->broker.capacity;
        }
}

static int largest_first(const void *a, const void *b) {
        const RebalancePartition *x = *(RebalancePartition *const *) a,
                                 *y = *(RebalancePartition *const *) b;
        int order = x->bytes != y->bytes ? COMPARE(y->bytes, x->bytes) : strcmp(x->topic, y->topic);

        return order ? order : COMPARE(x->index, y->index);
}

static void add_partitions(Packing *packing, const Rebalance *rebalance, MrArena *arena) {
        int64_t total = 0;

        for (size_t i = 0; i < rebalance->n_partitions; i++) {
                RebalancePartition *partition = packing->partitions[i] = &rebalance->partitions[i];
                size_t n = partition->replicas.n;
                partition->target = (Replicas){
                        mr_arena_new_array(arena, int32_t, n + partition->factor + 1), n};
                partition->reason = REBALANCE_STAYS;
                partition->lack = REBALANCE_LACKS_NOTHING;
                for (size_t k = 0; k < n; k++)
                        partition->target.ids[k] =
                                (int32_t) place_of(packing, partition->replicas.ids[k]);
                book(packing, partition, 1);
                total += partition->bytes;
        }
        packing->small_bytes = total / (int64_t) (packing->n_partitions + 1) / 20;
        qsort(packing->partitions, packing->n_partitions, sizeof(RebalancePartition *),
              largest_first);
}

void rebalance_plan(const Rebalance *rebalance, MrArena *arena) {
        Packing packing = {.bins = mr_new(Bin, 1),
                           .partitions = mr_new(RebalancePartition *, rebalance->n_partitions + 1),
                           .n_partitions = rebalance->n_partitions};

        make_bins(&packing, rebalance);
        add_partitions(&packing, rebalance, arena);
        while (improve(&packing, rebalance->balances))
                ;
        if (rebalance->balances)
                packing_level_leaders(&packing);
        for (size_t i = 0; i < packing.n_partitions; i++) {
                RebalancePartition *partition = packing.partitions[i];
                for (size_t k = 0; k < partition->target.n; k++)
                        partition->target.ids[k] = bin_at(&packing, partition, k)->broker.id;
                if (replicas_equal(partition->target, partition->replicas))
                        partition->reason = REBALANCE_STAYS;
        }
        free(packing.bins);
        free(packing.partitions);
}
