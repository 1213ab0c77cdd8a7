#include "response-times.h"

#include <stdlib.h>

#include "alloc.h"

#define WINDOW_ROUNDS 13U
#define SLOW_ROUNDS 6
#define PEERS_FACTOR 10

static int compare(const void *a, const void *b) {
        return (*(const int64_t *) a > *(const int64_t *) b) -
               (*(const int64_t *) a < *(const int64_t *) b);
}

/* The lower median of the values of a list or a map, without the one at `skipped`. -1: none. */
static int64_t median_of(const MrTree *values, size_t skipped) {
        _cleanup_free_ int64_t *sorted = mr_new(int64_t, mr_tree_size(values) + 1);
        size_t n = 0;

        MR_TREE_EACH (value, values)
                if (value_at != skipped)
                        sorted[n++] = mr_tree_int(value, 0);
        qsort(sorted, n, sizeof(*sorted), compare);
        return n > 0 ? sorted[(n - 1) / 2] : -1;
}

MrTree *response_times_medians(const MrTree *times) {
        MrTree *medians = mr_tree_new_map();

        MR_TREE_EACH (broker, times)
                mr_tree_set_int(medians, mr_tree_key(times, broker_at),
                                median_of(mr_tree_get(broker, "samples"), SIZE_MAX));
        return medians;
}

void response_times_add(MrTree *times, const MrTree *round) {
        MR_TREE_EACH (msec, round) {
                MrTree *samples = mr_tree_need_list(
                        mr_tree_need_map(times, mr_tree_key(round, msec_at)), "samples");
                if (mr_tree_size(samples) == WINDOW_ROUNDS)
                        mr_tree_remove_at(samples, 0);
                mr_tree_append(samples, mr_tree_copy(msec));
        }
        _cleanup_(mr_tree_freep) MrTree *medians = response_times_medians(times);
        for (size_t i = 0; i < mr_tree_size(times); i++) {
                MrTree *broker = mr_tree_at(times, i);
                const int64_t own = mr_tree_int(mr_tree_at(medians, i), 0);
                const bool is_slow =
                        own > SLOW_MSEC && mr_tree_size(medians) > 1 &&
                        mr_tree_size(mr_tree_get(broker, "samples")) > WINDOW_ROUNDS / 2 &&
                        own / PEERS_FACTOR > median_of(medians, i);
                /* A median outlasts a short fault, so only late answers count. */
                const bool is_late = mr_tree_get_int(round, mr_tree_key(times, i), 0) > SLOW_MSEC;
                mr_tree_set_int(broker, "slow",
                                is_slow ? mr_tree_get_int(broker, "slow", 0) + is_late : 0);
        }
}

MrTree *response_times_slow(const MrTree *times) {
        MrTree *slow = NULL;

        MR_TREE_EACH (broker, times) {
                if (mr_tree_get_int(broker, "slow", 0) <= SLOW_ROUNDS)
                        continue;
                slow = slow ?: mr_tree_new_map();
                mr_tree_set(slow, mr_tree_key(times, broker_at), NULL);
        }
        return slow;
}
