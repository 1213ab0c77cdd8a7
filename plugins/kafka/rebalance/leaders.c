/* Levels the numbers of preferred leaders as a flow. A broker hands a partition to one of its
 * followers, which may hand on another. The result is optimal once no such path ends at a broker
 * with two fewer. */

#include "leaders.h"

#include <string.h>

static void book(const Leaders *leaders, const RebalancePartition *partition, int sign) {
        int32_t leader = partition->target.ids[0];

        leaders->n_led[leader] += sign;
        leaders->writes[leader] += sign * busy_writes(leaders, partition);
        topic_of(leaders->packing, partition)->counts[leader] += sign;
}

void leaders_hand_over(const Leaders *leaders, RebalancePartition *partition, size_t to) {
        int32_t *ids = partition->target.ids;
        size_t slot = 0;

        while (ids[slot] != (int32_t) to)
                slot++;
        book(leaders, partition, -1);
        ids[slot] = ids[0];
        ids[0] = (int32_t) to;
        book(leaders, partition, 1);
        packing_explain(partition, REBALANCE_LEADERS);
}

bool leaders_keep_spread(const Leaders *leaders, const RebalancePartition *partition, size_t to) {
        const int32_t *counts = topic_of(leaders->packing, partition)->counts;

        return counts[partition->target.ids[0]] > counts[to];
}

/* --- counts */

typedef struct Flow {
        const Leaders *leaders;
        bool takes_changed;         /* also busy partitions, if the plan changes them anyway */
        RebalancePartition **edges; /* [leader * n_bins + follower]: one such partition, or NULL */
        /* One topic, or all. */
        RebalancePartition **partitions;
        size_t n_partitions;
        const int32_t *n_led;
} Flow;

static bool may_hand_over(const Flow *flow, const RebalancePartition *partition, size_t to) {
        const Leaders *leaders = flow->leaders;

        return may_change_leader(leaders, partition) && may_lead(&leaders->packing->bins[to]) &&
               (busy_writes(leaders, partition) == 0 ||
                (flow->takes_changed && partition->reason)) &&
               (flow->n_led != leaders->n_led || leaders_keep_spread(leaders, partition, to));
}

/* Takes all paths of one step, which is most of the work. If there is none, the edges are valid. */
static bool take_short_paths(const Flow *flow) {
        size_t n = flow->leaders->packing->n_bins;
        bool has_moved = false;

        memset(flow->edges, 0, n * n * sizeof(RebalancePartition *));
        for (size_t i = flow->n_partitions; i-- > 0;) {
                RebalancePartition *partition = flow->partitions[i];
                for (size_t k = 1; k < partition->target.n; k++) {
                        size_t from = (size_t) partition->target.ids[0],
                               to = (size_t) partition->target.ids[k];
                        if (!may_hand_over(flow, partition, to))
                                continue;
                        flow->edges[from * n + to] = partition;
                        if (flow->n_led[from] > flow->n_led[to] + 1) {
                                leaders_hand_over(flow->leaders, partition, to);
                                has_moved = true;
                        }
                }
        }
        return has_moved;
}

/* A breadth-first search. */
static bool take_path_from(const Flow *flow, size_t start) {
        size_t n = flow->leaders->packing->n_bins, n_queued = 1;
        _cleanup_free_ RebalancePartition **via = mr_new(RebalancePartition *, n);
        _cleanup_free_ size_t *queue = mr_new(size_t, n);

        queue[0] = start;
        for (size_t head = 0; head < n_queued; head++) {
                size_t at = queue[head];
                if (flow->n_led[start] > flow->n_led[at] + 1) {
                        for (size_t from; at != start; at = from) {
                                from = (size_t) via[at]->target.ids[0];
                                leaders_hand_over(flow->leaders, via[at], at);
                        }
                        return true;
                }
                for (size_t to = 0; to < n; to++)
                        if (to != start && !via[to] && flow->edges[at * n + to]) {
                                via[to] = flow->edges[at * n + to];
                                queue[n_queued++] = to;
                        }
        }
        return false;
}

static void level_flow(const Flow *flow) {
        const Packing *packing = flow->leaders->packing;

        for (bool has_moved = flow->n_partitions > 1; has_moved;) {
                int32_t fewest = INT32_MAX;
                has_moved = take_short_paths(flow);
                for (size_t i = 0; i < packing->n_bins; i++)
                        if (may_lead(&packing->bins[i]) && flow->n_led[i] < fewest)
                                fewest = flow->n_led[i];
                for (size_t start = 0; !has_moved && start < packing->n_bins; start++)
                        has_moved = flow->n_led[start] - 1 > fewest && take_path_from(flow, start);
        }
}

static void level_counts(const Leaders *leaders, bool takes_changed) {
        const Packing *packing = leaders->packing;
        _cleanup_free_ RebalancePartition **edges =
                mr_new(RebalancePartition *, packing->n_bins * packing->n_bins + 1);

        for (size_t i = 0; i < packing->n_topics; i++) {
                const Topic *topic = packing->topics[i];
                level_flow(&(Flow){leaders, takes_changed, edges, topic->partitions,
                                   topic->n_partitions, topic->counts});
        }
        level_flow(&(Flow){leaders, takes_changed, edges, packing->partitions,
                           packing->n_partitions, leaders->n_led});
}

/* --- the steps */

/* When a leader fails, Kafka elects the first replica that is in sync. */
static void demote(const Packing *packing, RebalancePartition *partition) {
        int32_t *ids = partition->target.ids;

        for (size_t i = 0, n_kept = 0; i < partition->target.n; i++) {
                int32_t id = ids[i];
                if (packing->bins[id].broker.is_demoted)
                        continue;
                if (i > n_kept)
                        packing_explain(partition, REBALANCE_LEADERS);
                memmove(ids + n_kept + 1, ids + n_kept, (i - n_kept) * sizeof(*ids));
                ids[n_kept++] = id;
        }
}

void leaders_choose(const Packing *packing, bool takes_all) {
        for (size_t i = 0; i < packing->n_partitions; i++)
                if (!packing->partitions[i]->lack && (takes_all || packing->partitions[i]->reason))
                        demote(packing, packing->partitions[i]);
        Leaders leaders = {packing, leaders_quiet_writes(packing),
                           mr_arena_new_array(packing->scratch, int32_t, packing->n_bins + 1),
                           mr_arena_new_array(packing->scratch, int64_t, packing->n_bins + 1),
                           takes_all};
        for (size_t i = 0; i < packing->n_topics; i++)
                memset(packing->topics[i]->counts, 0, packing->n_bins * sizeof(int32_t));
        for (size_t i = 0; i < packing->n_partitions; i++)
                if (packing->partitions[i]->target.n > 0)
                        book(&leaders, packing->partitions[i], 1);
        /* A moved replica has taken the place of the old one, which is a poor start. */
        level_counts(&leaders, true);
        leaders_level_writes(&leaders);
        level_counts(&leaders, false);
}
