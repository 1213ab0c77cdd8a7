#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "fixture.h"

#define N_SEEDS 1500

static void scatter(Sample *sample, size_t n_brokers, size_t factor_max) {
        for (size_t i = 0; i < sample->input.n_partitions; i++) {
                Replicas *on = &sample->input.partitions[i].replicas;
                for (size_t factor = 1 + sample_random(sample, factor_max); on->n < factor;) {
                        int32_t id = (int32_t) sample_random(sample, n_brokers);
                        if (!replicas_have(*on, id))
                                on->ids[on->n++] = id;
                }
        }
}

static Sample random_sample(uint64_t seed) {
        static const char *const racks[] = {"a", "b", "c", "d"};
        Sample sample = sample_new(seed, 3 + seed % 7, 1 + seed % 97);
        size_t n_racks = 1 + sample_random(&sample, 4);

        scatter(&sample, 3 + sample_random(&sample, sample.input.n_brokers - 2), 3);
        sample.input.balances = seed % 4 > 0;
        for (RebalanceBroker *b = sample.brokers; b < sample.brokers + sample.input.n_brokers;
             b++) {
                b->rack = racks[sample_random(&sample, n_racks)];
                b->capacity = 1 + (int64_t) sample_random(&sample, 3);
                b->limit = seed % 3 ? 0 : (int64_t) sample_random(&sample, 2000000);
                b->leaves = sample_random(&sample, 5) == 0;
                b->is_closed = sample_random(&sample, 10) == 0;
                b->is_demoted = seed % 5 == 0 && sample_random(&sample, 4) == 0;
        }
        for (size_t i = 0; seed % 2 && i < sample.input.n_partitions; i++)
                sample.input.partitions[i].writes = 1000 * sample_skewed(&sample, 10);
        for (size_t i = 0; i < sample.input.n_partitions; i += 5)
                sample.input.partitions[i].factor = sample_random(&sample, 5);
        return sample;
}

static int64_t load_of(const Sample *sample, size_t id, bool counts) {
        int64_t load = 0;

        for (size_t i = 0; i < sample->input.n_partitions; i++)
                if (replicas_have(sample->input.partitions[i].replicas, (int64_t) id))
                        load += counts ? 1 : sample->input.partitions[i].bytes;
        return load;
}

static unsigned set_of(Replicas replicas) {
        unsigned set = 0;

        for (size_t i = 0; i < replicas.n; i++)
                set |= 1U << replicas.ids[i];
        return set;
}

static int count_racks(const Sample *sample, unsigned set) {
        unsigned racks = 0;

        for (size_t i = 0; i < sample->input.n_brokers; i++)
                racks |= (set >> i & 1) << (*sample->brokers[i].rack - 'a');
        return __builtin_popcount(racks);
}

static bool is_legal(const Sample *sample, const RebalancePartition *partition, unsigned set) {
        int factor = (int) (partition->factor ? partition->factor : partition->replicas.n);
        unsigned before = set_of(partition->replicas);

        for (size_t i = 0; i < sample->input.n_brokers; i++)
                if (set >> i & 1 && (sample->brokers[i].leaves ||
                                     (sample->brokers[i].is_closed && !(before >> i & 1))))
                        return false;
        return __builtin_popcount(set) == factor &&
               (count_racks(sample, set) == factor ||
                count_racks(sample, set) >= count_racks(sample, before));
}

static void every_move_is_legal_and_has_a_reason(void **state _unused_) {
        unsigned reasons = 0, lacks = 0;

        for (uint64_t seed = 0; seed < N_SEEDS; seed++) {
                _cleanup_sample_ Sample sample = random_sample(seed);
                sample_plan(&sample);
                for (size_t i = 0; i < sample.input.n_partitions; i++) {
                        const RebalancePartition *p = &sample.input.partitions[i];
                        assert_int_equal(p->reason == REBALANCE_STAYS,
                                         replicas_equal(p->replicas, p->target));
                        assert_int_equal(__builtin_popcount(set_of(p->target)), p->target.n);
                        assert_true(p->lack ? !p->reason : is_legal(&sample, p, set_of(p->target)));
                        assert_true(sample.input.balances || p->reason <= REBALANCE_FACTOR);
                        reasons |= 1U << p->reason;
                        lacks |= 1U << p->lack;
                }
        }
        assert_int_equal(reasons, (2U << REBALANCE_LEADERS) - 1);
        assert_int_equal(lacks, (2U << REBALANCE_LACKS_SPACE) - 1);
}

static void brute_force_finds_no_place_where_brokers_or_racks_are_lacking(void **state _unused_) {
        for (uint64_t seed = 0; seed < N_SEEDS; seed++) {
                _cleanup_sample_ Sample sample = random_sample(seed);
                sample_plan(&sample);
                for (size_t i = 0; i < sample.input.n_partitions; i++) {
                        const RebalancePartition *p = &sample.input.partitions[i];
                        if (!p->lack || p->lack == REBALANCE_LACKS_SPACE || p->factor)
                                continue;
                        for (unsigned set = 0; set < 1U << sample.input.n_brokers; set++)
                                assert_false(is_legal(&sample, p, set));
                }
        }
}

static void no_broker_is_filled_beyond_its_limit(void **state _unused_) {
        for (uint64_t seed = 0; seed < N_SEEDS; seed += 3) {
                _cleanup_sample_ Sample before = random_sample(seed), after = random_sample(seed);
                sample_plan(&after);
                sample_carry_out(&after);
                for (size_t i = 0; i < after.input.n_brokers; i++)
                        assert_true(load_of(&after, i, false) <= after.brokers[i].limit ||
                                    load_of(&after, i, false) <= load_of(&before, i, false));
        }
}

static void a_second_plan_is_empty(void **state _unused_) {
        for (uint64_t seed = 0; seed < N_SEEDS; seed++) {
                _cleanup_sample_ Sample sample = random_sample(seed);
                sample_plan(&sample);
                sample_carry_out(&sample);
                sample_plan(&sample);
                for (size_t i = 0; i < sample.input.n_partitions; i++)
                        assert_int_equal(sample.input.partitions[i].reason, REBALANCE_STAYS);
        }
}

static void the_order_of_the_input_does_not_matter(void **state _unused_) {
        for (uint64_t seed = 0; seed < N_SEEDS; seed++) {
                _cleanup_sample_ Sample a = random_sample(seed), b = random_sample(seed);
                size_t n = a.input.n_partitions;
                for (size_t i = 0; i < n; i++)
                        b.input.partitions[i] = a.input.partitions[n - 1 - i];
                for (size_t i = 0; i < a.input.n_brokers; i++)
                        b.brokers[i] = a.brokers[a.input.n_brokers - 1 - i];
                sample_plan(&a);
                sample_plan(&b);
                for (size_t i = 0; i < n; i++)
                        assert_true(replicas_equal(b.input.partitions[i].target,
                                                   a.input.partitions[n - 1 - i].target));
        }
}

static void scaling_balances_with_at_most_a_tenth_more_than_the_lower_bound(void **state _unused_) {
        static const size_t sizes[] = {24, 31, 36};

        for (size_t i = 0; i < MR_ELEMENTS(sizes); i++) {
                _cleanup_sample_ Sample sample = sample_scaled(30, sizes[i], 100000);
                sample_plan(&sample);
                assert_in_range(1000 * sample_moved(&sample) / sample_bound(&sample), 1000, 1100);
                sample_carry_out(&sample);
                assert_true(sample_bound(&sample) < 1);
        }
}

static void bytes_and_counts_follow_the_capacity(void **state _unused_) {
        _cleanup_sample_ Sample sample = sample_new(1, 3, 4000);

        scatter(&sample, 1, 1);
        /* Empty partitions move only for the counts. */
        for (size_t i = 0; i < sample.input.n_partitions; i += 2)
                sample.input.partitions[i].bytes = 0;
        int64_t total = load_of(&sample, 0, false);
        sample.brokers[0].capacity = sample.brokers[1].capacity = 1;
        sample.brokers[2].capacity = 2;
        sample_plan(&sample);
        sample_carry_out(&sample);
        assert_in_range(load_of(&sample, 2, false) * 200 / total, 95, 105);
        assert_in_range(load_of(&sample, 2, true), 1900, 2100);
}

/* The sum of squares of the leader counts. The digits of `choice` pick each partition's leader. */
static size_t leader_spread(const Sample *sample, size_t choice) {
        size_t n_led[BROKERS_MAX] = {}, sum = 0;

        for (size_t i = 0; i < sample->input.n_partitions; i++, choice /= 2) {
                Replicas on = sample->input.partitions[i].target;
                sum += 2 * n_led[on.ids[choice % on.n]]++ + 1;
        }
        return sum;
}

static void brute_force_finds_no_better_preferred_leaders(void **state _unused_) {
        for (uint64_t seed = 0; seed < N_SEEDS; seed++) {
                _cleanup_sample_ Sample sample = sample_new(seed, 4, 8);
                scatter(&sample, 4, 2);
                sample_plan(&sample);
                for (size_t choice = 1; choice < 256; choice++)
                        assert_true(leader_spread(&sample, 0) <= leader_spread(&sample, choice));
        }
}

static void a_broker_whose_zone_is_unknown_may_leave(void **state _unused_) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const RebalanceBroker brokers[] = {{0, "a"}, {1, "a"}, {2, "a"}, {3, .leaves = true}};
        RebalancePartition partition = {"t", .replicas = {(int32_t[]){0, 1, 3}, 3}};

        rebalance_plan(&(Rebalance){brokers, MR_ELEMENTS(brokers), &partition, 1}, arena);
        assert_int_equal(partition.lack, REBALANCE_LACKS_NOTHING);
        assert_true(replicas_have(partition.target, 2));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(every_move_is_legal_and_has_a_reason),
                cmocka_unit_test(a_broker_whose_zone_is_unknown_may_leave),
                cmocka_unit_test(brute_force_finds_no_place_where_brokers_or_racks_are_lacking),
                cmocka_unit_test(no_broker_is_filled_beyond_its_limit),
                cmocka_unit_test(a_second_plan_is_empty),
                cmocka_unit_test(the_order_of_the_input_does_not_matter),
                cmocka_unit_test(scaling_balances_with_at_most_a_tenth_more_than_the_lower_bound),
                cmocka_unit_test(bytes_and_counts_follow_the_capacity),
                cmocka_unit_test(brute_force_finds_no_better_preferred_leaders),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
