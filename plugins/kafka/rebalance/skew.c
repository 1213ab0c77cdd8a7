#include "skew.h"

#include <inttypes.h>

#include "leaders.h"

#define LEADERS _MEASURE_MAX
#define N_MEASURES (_MEASURE_MAX + 1)
/* A plan must level so much of one broker's share, and a quarter of what it moves. */
#define GAIN_MIN 0.05
#define COST_PER_GAIN 4

static const struct {
        double slack; /* a smaller difference is even, however small the share */
        const char *more, *less;
} measures[N_MEASURES] = {
        [BYTES] = {16 << 20, "more data", "less data"},
        [COUNT] = {2, "more replicas", "fewer replicas"},
        [LEADERS] = {2, "more leaders", "fewer leaders"},
};

typedef struct Skew {
        double excess[N_MEASURES], total[N_MEASURES]; /* sums over the open brokers */
        size_t n_open;
        int32_t broker;  /* the first uneven one */
        const char *has; /* NULL: none is */
} Skew;

static void add_broker(Skew *skew, const Bin *bin, size_t measure, double load, double share) {
        const double off = load > share ? load - share : share - load;

        skew->excess[measure] += load > share ? off : 0;
        skew->total[measure] += load;
        if (skew->has || off < measures[measure].slack || 100 * off <= SKEW_PERCENT * share)
                return;
        skew->broker = bin->broker.id;
        skew->has = load > share ? measures[measure].more : measures[measure].less;
}

static void add_leaders(const Packing *packing, Skew *skew) {
        _cleanup_free_ double *n_led = mr_new(double, packing->n_bins + 1);
        double total = 0, n = 0;

        for (size_t i = 0; i < packing->n_partitions; i++)
                if (packing->partitions[i]->target.n > 0)
                        n_led[packing->partitions[i]->target.ids[0]]++;
        for (size_t i = 0; i < packing->n_bins; i++) {
                total += may_lead(&packing->bins[i]) ? n_led[i] : 0;
                n += may_lead(&packing->bins[i]);
        }
        for (size_t i = 0; i < packing->n_bins; i++)
                if (may_lead(&packing->bins[i]))
                        add_broker(skew, &packing->bins[i], LEADERS, n_led[i], total / n);
}

/* A packing changes its partitions, so it gets copies. */
static Skew skew_of(const Rebalance *rebalance, bool is_after) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(packing_done) Packing packing = {};
        Rebalance copy = *rebalance;
        Skew skew = {};

        copy.partitions = mr_arena_new_array(arena, RebalancePartition, copy.n_partitions + 1);
        for (size_t i = 0; i < copy.n_partitions; i++) {
                copy.partitions[i] = rebalance->partitions[i];
                if (is_after && copy.partitions[i].reason)
                        copy.partitions[i].replicas = copy.partitions[i].target;
        }
        packing_init(&packing, &copy, arena);
        for (size_t i = 0; i < packing.n_bins; i++)
                skew.n_open += packing.bins[i].is_open;
        for (Measure measure = 0; !copy.only_leaders && measure < _MEASURE_MAX; measure++) {
                packing_set_shares(&packing, measure);
                for (const Bin *bin = packing.bins; bin < packing.bins + packing.n_bins; bin++)
                        if (bin->is_open)
                                add_broker(&skew, bin, measure, (double) bin->load[measure],
                                           bin->share[measure]);
        }
        add_leaders(&packing, &skew);
        return skew;
}

const char *skew_find(const Rebalance *rebalance, MrArena *arena) {
        const Skew skew = skew_of(rebalance, false);

        return skew.has ? mr_arena_strf(arena, "broker %" PRId32 " has over %d%% %s than its share",
                                        skew.broker, SKEW_PERCENT, skew.has)
                        : NULL;
}

/* As a fraction of the total. */
static double gain_of(const Skew *before, const Skew *after, size_t measure) {
        return before->total[measure] > 0
                       ? (before->excess[measure] - after->excess[measure]) / before->total[measure]
                       : 0;
}

/* Leaders change without a copy, so they never pay for one. */
bool skew_is_worth_it(const Rebalance *planned) {
        const Skew before = skew_of(planned, false), after = skew_of(planned, true);
        const double gain = planned->only_leaders ? gain_of(&before, &after, LEADERS)
                                                  : gain_of(&before, &after, BYTES) +
                                                            gain_of(&before, &after, COUNT);
        double moved = 0;

        for (size_t i = 0; i < planned->n_partitions; i++) {
                const RebalancePartition *partition = &planned->partitions[i];
                for (size_t k = 0; partition->reason && k < partition->target.n; k++)
                        if (!replicas_have(partition->replicas, partition->target.ids[k]))
                                moved += (double) partition->bytes;
        }
        return gain * (double) before.n_open >= GAIN_MIN &&
               gain * before.total[BYTES] * COST_PER_GAIN >= moved;
}
