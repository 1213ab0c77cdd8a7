/* bench-rebalance BROKERS: plans 100,000 partitions from 30 brokers onto BROKERS. Prints the
 * processor time in milliseconds of the forced moves, which the daemon plans on its event loop, and
 * of the whole plan, for which it uses a thread. Then come the moved bytes as a multiple of the
 * lower bound. Last it prints that multiple for the targets on stdin, which has three ids for each
 * partition. */

#include <stdio.h>
#include <time.h>

#include "sdk/str.h"
#include "unit/plugins/rebalance/fixture.h"

static bool read_targets(const Sample *sample, FILE *file) {
        char line[64];

        for (size_t i = 0; i < sample->input.n_partitions; i++) {
                char *at = fgets(line, sizeof(line), file);
                if (!at)
                        return false;
                for (size_t k = 0; k < 3; k++)
                        sample->input.partitions[i].target.ids[k] = (int32_t) strtol(at, &at, 10);
        }
        return true;
}

int main(int argc, char **argv) {
        int64_t n;

        if (argc < 2 || mr_parse_int(argv[1], &n) < 0 || n < 3 || n > BROKERS_MAX)
                return EXIT_FAILURE;
        _cleanup_(sample_done) Sample sample = sample_scaled(30, (size_t) n, 100000);
        for (int balances = 0; balances < 2; balances++) {
                clock_t start = clock();
                sample.input.balances = balances;
                rebalance_plan(&sample.input, sample.arena);
                printf("%.0f ", (double) (clock() - start) * 1000 / CLOCKS_PER_SEC);
        }
        printf("%.3f ", sample_moved(&sample) / sample_bound(&sample));
        if (!read_targets(&sample, stdin))
                return EXIT_FAILURE;
        printf("%.3f\n", sample_moved(&sample) / sample_bound(&sample));
        return EXIT_SUCCESS;
}
