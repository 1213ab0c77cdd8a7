/* Levels the writes that brokers lead. Each change leaves all brokers that it touches below the
 * busiest of them, so it ends. */

#include "leaders.h"

/* A cluster with fewer bytes a second is levelled by count alone. */
#define CLUSTER_WRITES_MIN (INT64_C(100) * 1024)
/* It starts when a broker is 5% above the mean or 10% below it, and goes on until brokers differ by
 * this share of the mean. The room between keeps the next plan empty although rates vary. */
#define GAP 0.03
/* So many of the busiest partitions are tried in pairs. */
#define PAIRED_MAX 1000

typedef struct Busy {
        const Leaders *leaders;
        RebalancePartition **partitions; /* those that can change their leader, busiest first */
        size_t n;
        double mean;
} Busy;

int64_t leaders_quiet_writes(const Packing *packing) {
        int64_t total = 0;

        for (size_t i = 0; i < packing->n_partitions; i++)
                total += packing->partitions[i]->writes;
        return total < CLUSTER_WRITES_MIN ? INT64_MAX
                                          : total / (int64_t) (packing->n_partitions + 1) / 50;
}

static int busiest_first(const void *a, const void *b) {
        const RebalancePartition *x = *(RebalancePartition *const *) a,
                                 *y = *(RebalancePartition *const *) b;

        return x->writes != y->writes ? COMPARE(y->writes, x->writes)
                                      : partition_compare_names(x, y);
}

static double mean_of(const Leaders *leaders) {
        int64_t total = 0, n = 0;

        for (size_t i = 0; i < leaders->packing->n_bins; i++) {
                total += leaders->writes[i];
                n += may_lead(&leaders->packing->bins[i]);
        }
        return (double) total / (double) (n ?: 1);
}

static bool is_over(const Busy *busy, size_t bin) {
        return (double) busy->leaders->writes[bin] > busy->mean * (1 + TOLERANCE);
}

static bool is_uneven(const Busy *busy) {
        const Packing *packing = busy->leaders->packing;

        for (size_t i = 0; i < packing->n_bins; i++)
                if (is_over(busy, i) ||
                    (may_lead(&packing->bins[i]) &&
                     (double) busy->leaders->writes[i] < busy->mean * (1 - 2 * TOLERANCE)))
                        return true;
        return false;
}

/* The least busy follower that may lead, or NO_SLOT. Both are indexes of bins. */
static size_t idlest_follower(const Leaders *leaders, const RebalancePartition *partition,
                              bool keeps_spread) {
        size_t best = NO_SLOT;

        for (size_t k = 1; k < partition->target.n; k++) {
                size_t to = (size_t) partition->target.ids[k];
                if (may_lead(&leaders->packing->bins[to]) &&
                    (!keeps_spread || leaders_keep_spread(leaders, partition, to)) &&
                    (best == NO_SLOT || leaders->writes[to] < leaders->writes[best]))
                        best = to;
        }
        return best;
}

static bool hand_over_singly(const Busy *busy, bool keeps_spread) {
        const int64_t *writes = busy->leaders->writes;
        bool has_moved = false;

        for (size_t i = 0; i < busy->n; i++) {
                RebalancePartition *partition = busy->partitions[i];
                size_t to = idlest_follower(busy->leaders, partition, keeps_spread);
                int64_t gap = to == NO_SLOT ? 0 : writes[partition->target.ids[0]] - writes[to];
                if (gap <= partition->writes || (double) gap <= busy->mean * GAP)
                        continue;
                leaders_hand_over(busy->leaders, partition, to);
                has_moved = true;
        }
        return has_moved;
}

/* `via` takes the first partition, and hands on another: to a third broker, or back. */
static bool hand_over_through(const Busy *busy, RebalancePartition *first, size_t via) {
        const Leaders *leaders = busy->leaders;
        size_t from = (size_t) first->target.ids[0];
        int64_t below = leaders->writes[from] - (int64_t) (busy->mean * GAP / 3);

        for (size_t i = busy->n < PAIRED_MAX ? busy->n : PAIRED_MAX; i-- > 0;) {
                RebalancePartition *second = busy->partitions[i];
                if ((size_t) second->target.ids[0] != via ||
                    leaders->writes[via] + first->writes - second->writes >= below)
                        continue;
                for (size_t k = 1; k < second->target.n; k++) {
                        size_t to = (size_t) second->target.ids[k];
                        int64_t after = leaders->writes[to] + second->writes -
                                        (to == from ? first->writes : 0);
                        if (after >= below || !may_lead(&leaders->packing->bins[to]))
                                continue;
                        leaders_hand_over(leaders, first, via);
                        leaders_hand_over(leaders, second, to);
                        return true;
                }
        }
        return false;
}

static bool hand_over_in_pairs(const Busy *busy) {
        bool has_moved = false;

        for (size_t i = 0; i < busy->n && i < PAIRED_MAX; i++) {
                RebalancePartition *first = busy->partitions[i];
                for (size_t k = 1; k < first->target.n; k++)
                        has_moved |= is_over(busy, (size_t) first->target.ids[0]) &&
                                     may_lead(bin_at(busy->leaders->packing, first, k)) &&
                                     hand_over_through(busy, first, (size_t) first->target.ids[k]);
        }
        return has_moved;
}

void leaders_level_writes(const Leaders *leaders) {
        const Packing *packing = leaders->packing;
        _cleanup_free_ RebalancePartition **all =
                mr_new(RebalancePartition *, packing->n_partitions + 1);
        Busy busy = {leaders, all, .mean = mean_of(leaders)};

        if (!is_uneven(&busy))
                return;
        for (size_t i = 0; i < packing->n_partitions; i++) {
                RebalancePartition *partition = packing->partitions[i];
                if (may_change_leader(leaders, partition) && partition->target.n > 1 &&
                    busy_writes(leaders, partition) > 0)
                        all[busy.n++] = partition;
        }
        qsort(all, busy.n, sizeof(RebalancePartition *), busiest_first);
        while (hand_over_singly(&busy, true) || hand_over_singly(&busy, false) ||
               hand_over_in_pairs(&busy))
                ;
}
