/* Levels preferred leaders as a flow. A broker hands a partition to one of its followers, which may
 * hand on another. The result is optimal once no such path ends at a broker with two fewer. */

#include "planner-private.h"

#include <string.h>

typedef struct Flow {
        const Packing *packing;
        int64_t *n_led;
        RebalancePartition **edges; /* [leader * n_bins + follower]: one such partition, or NULL */
} Flow;

static void hand_over(Flow *flow, RebalancePartition *partition, size_t to) {
        int32_t *ids = partition->target.ids;
        size_t slot = 0;

        while (ids[slot] != (int32_t) to)
                slot++;
        flow->n_led[ids[0]]--;
        flow->n_led[to]++;
        ids[slot] = ids[0];
        ids[0] = (int32_t) to;
        packing_explain(partition, REBALANCE_LEADERS);
}

/* Takes all paths of one step, which is most of the work. If there is none, the edges are valid. */
static bool take_short_paths(Flow *flow) {
        const Packing *packing = flow->packing;
        bool has_moved = false;

        memset(flow->edges, 0, packing->n_bins * packing->n_bins * sizeof(RebalancePartition *));
        for (size_t i = packing->n_partitions; i-- > 0;) {
                RebalancePartition *partition = packing->partitions[i];
                for (size_t k = 1;
                     !partition->lack && !partition->is_pinned && k < partition->target.n; k++) {
                        size_t from = (size_t) partition->target.ids[0],
                               to = (size_t) partition->target.ids[k];
                        if (!packing->bins[to].is_open)
                                continue;
                        flow->edges[from * packing->n_bins + to] = partition;
                        if (flow->n_led[from] > flow->n_led[to] + 1) {
                                hand_over(flow, partition, to);
                                has_moved = true;
                        }
                }
        }
        return has_moved;
}

/* A breadth-first search. */
static bool take_path_from(Flow *flow, size_t start) {
        size_t n = flow->packing->n_bins, n_queued = 1;
        _cleanup_free_ RebalancePartition **via = mr_new(RebalancePartition *, n);
        _cleanup_free_ size_t *queue = mr_new(size_t, n);

        queue[0] = start;
        for (size_t head = 0; head < n_queued; head++) {
                size_t at = queue[head];
                if (flow->n_led[start] > flow->n_led[at] + 1) {
                        for (size_t from; at != start; at = from) {
                                from = (size_t) via[at]->target.ids[0];
                                hand_over(flow, via[at], at);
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

void packing_level_leaders(const Packing *packing) {
        size_t n = packing->n_bins;
        _cleanup_free_ RebalancePartition **edges = mr_new(RebalancePartition *, n * n + 1);
        _cleanup_free_ int64_t *n_led = mr_new(int64_t, n + 1);
        Flow flow = {packing, n_led, edges};

        for (size_t i = 0; i < packing->n_partitions; i++)
                if (packing->partitions[i]->target.n > 0)
                        n_led[packing->partitions[i]->target.ids[0]]++;
        for (bool has_moved = true; has_moved;) {
                has_moved = take_short_paths(&flow);
                for (size_t start = 0; !has_moved && start < n; start++)
                        has_moved = take_path_from(&flow, start);
        }
}
