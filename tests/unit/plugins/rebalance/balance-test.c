/* What a plan does to racks, topics and leaders, over generated layouts. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "fixture.h"

#define N_SEEDS 400
#define N_RACKS 4
#define MIB (INT64_C(1) << 20)
#define PARTITION_EACH(p, sample)                                                                  \
        for (RebalancePartition *p = (sample)->input.partitions;                                   \
             p < (sample)->input.partitions + (sample)->input.n_partitions; p++)

/* `racks` has a letter for each broker. */
static Sample cluster_new(uint64_t seed, const char *racks) {
        Sample sample = sample_new(seed, strlen(racks), 200);

        sample.input.n_partitions = 0;
        for (size_t i = 0; racks[i]; i++)
                sample.brokers[i].rack = mr_arena_strf(sample.arena, "%c", racks[i]);
        return sample;
}

typedef struct NewTopic {
        size_t n_partitions, factor;
        size_t n_brokers; /* it is on the first so many */
        int64_t bytes;
        bool is_random; /* otherwise round robin, and with equal sizes */
} NewTopic;

static RebalancePartition *add_topic(Sample *sample, NewTopic topic) {
        RebalancePartition *first = sample->input.partitions + sample->input.n_partitions;
        const char *name = mr_arena_strf(sample->arena, "t%zu", sample->input.n_partitions);

        for (size_t i = 0; i < topic.n_partitions; i++) {
                Replicas on = {mr_arena_new_array(sample->arena, int32_t, topic.factor)};
                while (on.n < topic.factor) {
                        size_t id = topic.is_random ? sample_random(sample, topic.n_brokers)
                                                    : (i + on.n) % topic.n_brokers;
                        if (!replicas_have(on, (int64_t) id))
                                on.ids[on.n++] = (int32_t) id;
                }
                int64_t percent = topic.is_random ? 50 + (int64_t) sample_random(sample, 100) : 100;
                first[i] = (RebalancePartition){name, (int32_t) i, topic.bytes * percent / 100, on};
        }
        sample->input.n_partitions += topic.n_partitions;
        return first;
}

/* Up to nine equal brokers in up to four racks, and up to six topics with up to six replicas. */
static Sample random_cluster(uint64_t seed, size_t n_racks) {
        Sample sample = cluster_new(seed, &"aaaaaaaaa"[seed % 7]);
        size_t n_used = 3 + sample_random(&sample, sample.input.n_brokers - 2);

        for (size_t i = 0; i < sample.input.n_brokers; i++)
                sample.brokers[i].rack = mr_arena_strf(
                        sample.arena, "%c", (int) ('a' + sample_random(&sample, n_racks)));
        for (size_t n = 1 + sample_random(&sample, 6); n > 0; n--) {
                NewTopic topic = {.n_brokers = n_used, .is_random = true};
                topic.n_partitions = 1 + sample_random(&sample, 30);
                topic.factor = 1 + sample_random(&sample, n_used < 6 ? n_used : 6);
                topic.bytes = MIB * (sample_skewed(&sample, 8) - 1);
                add_topic(&sample, topic);
        }
        return sample;
}

static unsigned set_of(Replicas replicas) {
        unsigned set = 0;

        for (size_t i = 0; i < replicas.n; i++)
                set |= 1U << replicas.ids[i];
        return set;
}

/* --- racks */

/* The fewest replicas that remain when any `n_lost` racks fail. */
static int survivors(const Sample *sample, unsigned set, int n_lost) {
        int fewest = __builtin_popcount(set);

        for (unsigned lost = 0; lost < 1U << N_RACKS; lost++) {
                if (__builtin_popcount(lost) != n_lost)
                        continue;
                int n = 0;
                for (size_t i = 0; i < sample->input.n_brokers; i++)
                        n += set >> i & 1 && !(lost >> (*sample->brokers[i].rack - 'a') & 1);
                fewest = n < fewest ? n : fewest;
        }
        return fewest;
}

static bool survives_less(const Sample *sample, unsigned set, unsigned other) {
        for (int n_lost = 1; n_lost < N_RACKS; n_lost++)
                if (survivors(sample, set, n_lost) < survivors(sample, other, n_lost))
                        return true;
        return false;
}

/* Tries all sets of that size that have `kept` and nothing of `gone`. */
static void assert_best(const Sample *sample, unsigned set, unsigned kept, unsigned gone) {
        for (unsigned other = 0; other < 1U << sample->input.n_brokers; other++)
                if (__builtin_popcount(other) == __builtin_popcount(set) &&
                    (other & kept) == kept && !(other & gone))
                        assert_false(survives_less(sample, set, other));
}

static void after_a_rebalance_no_other_brokers_survive_the_loss_of_racks_better(
        void **state _unused_) {
        for (uint64_t seed = 0; seed < N_SEEDS / 4; seed++) {
                _cleanup_sample_ Sample sample = random_cluster(seed, 2 + seed % 3);
                sample_plan(&sample);
                PARTITION_EACH (p, &sample)
                        assert_best(&sample, set_of(p->target), 0, 0);
        }
}

static void a_scale_down_weakens_a_partition_only_without_a_choice_and_says_so(
        void **state _unused_) {
        size_t n_weakened = 0;

        for (uint64_t seed = 0; seed < N_SEEDS; seed++) {
                _cleanup_sample_ Sample sample = random_cluster(seed, 2 + seed % 3);
                sample.input.balances = false;
                sample.brokers[0].leaves = sample.brokers[1].leaves = true;
                sample_plan(&sample);
                PARTITION_EACH (p, &sample) {
                        unsigned before = set_of(p->replicas), after = set_of(p->target);
                        assert_int_equal(p->is_weakened, survives_less(&sample, after, before));
                        n_weakened += p->is_weakened;
                        if (p->reason)
                                assert_best(&sample, after, before & ~3U, 3);
                }
        }
        assert_true(n_weakened > 0);
}

static void a_full_disk_does_not_push_a_replica_into_the_other_rack(void **state _unused_) {
        _cleanup_sample_ Sample sample = cluster_new(1, "ababab");
        const RebalancePartition *p = add_topic(&sample, (NewTopic){1, 4, 4, MIB});

        sample.brokers[3].leaves = true;
        sample.brokers[5].limit = 1;
        sample_plan(&sample);
        assert_int_equal(p->lack, REBALANCE_LACKS_SPACE);
}

/* --- topics */

static int count_on(const Sample *sample, const char *topic, size_t id, bool of_leaders) {
        int n = 0;

        PARTITION_EACH (p, sample)
                if (!topic || p->topic == topic)
                        n += of_leaders ? p->target.ids[0] == (int32_t) id
                                        : replicas_have(p->target, (int64_t) id);
        return n;
}

static void brokers_of_a_rack_differ_by_at_most_one_replica_of_a_topic(void **state _unused_) {
        for (uint64_t seed = 0; seed < N_SEEDS; seed++) {
                _cleanup_sample_ Sample sample = random_cluster(seed, 1 + seed % 4);
                size_t n = sample.input.n_brokers;
                sample_plan(&sample);
                PARTITION_EACH (p, &sample)
                        for (size_t i = 0; p->index == 0 && i < n * n; i++)
                                if (*sample.brokers[i / n].rack == *sample.brokers[i % n].rack)
                                        assert_true(count_on(&sample, p->topic, i / n, false) <=
                                                    count_on(&sample, p->topic, i % n, false) + 1);
        }
}

static void a_small_topic_is_not_piled_up_to_level_the_large_ones(void **state _unused_) {
        _cleanup_sample_ Sample sample = cluster_new(1, "abca");
        const char *small = add_topic(&sample, (NewTopic){4, 1, 3, MIB})->topic;

        add_topic(&sample, (NewTopic){7, 3, 3, 100 * MIB});
        sample_plan(&sample);
        for (size_t id = 0; id < 4; id++)
                assert_int_equal(count_on(&sample, small, id, false), 1);
}

static void new_brokers_get_their_share_of_each_topic_and_of_its_leaders(void **state _unused_) {
        _cleanup_sample_ Sample sample = cluster_new(1, "aaaaaa");

        for (int64_t mib = 10; mib <= 40; mib += 10)
                add_topic(&sample, (NewTopic){12, 3, 3, mib * MIB});
        add_topic(&sample, (NewTopic){50, 3, 3, 0});
        sample.brokers[0].only_gives = sample.brokers[1].only_gives = true;
        sample.brokers[2].only_gives = true;
        sample_plan(&sample);
        PARTITION_EACH (p, &sample)
                for (size_t id = 0; p->bytes > 0 && id < 6; id++) {
                        assert_int_equal(count_on(&sample, p->topic, id, false), 6);
                        assert_int_equal(count_on(&sample, p->topic, id, true), 2);
                }
}

static void bytes_are_levelled_within_a_topic_whose_counts_are_even(void **state _unused_) {
        _cleanup_sample_ Sample sample = cluster_new(1, "aa");
        RebalancePartition *first = add_topic(&sample, (NewTopic){8, 1, 2, MIB});
        int64_t bytes = 0;

        for (size_t i = 0; i < 8; i += 2)
                first[i].bytes = 9 * MIB;
        sample_plan(&sample);
        PARTITION_EACH (p, &sample)
                bytes += p->bytes * replicas_have(p->target, 0);
        assert_int_equal(bytes, 20 * MIB);
        assert_int_equal(count_on(&sample, NULL, 0, false), 4);
}

static void assert_nothing_follows(Sample *sample) {
        sample_carry_out(sample);
        sample_plan(sample);
        PARTITION_EACH (p, sample)
                assert_int_equal(p->reason, REBALANCE_STAYS);
}

static void a_second_plan_is_empty_also_with_many_replicas(void **state _unused_) {
        for (uint64_t seed = 0; seed < N_SEEDS; seed++) {
                _cleanup_sample_ Sample sample = random_cluster(seed, 1 + seed % 4);
                PARTITION_EACH (p, &sample)
                        p->writes = seed % 3 ? p->bytes / 100 : 0;
                sample_plan(&sample);
                assert_nothing_follows(&sample);
        }
}

/* --- leaders */

static void the_busiest_leader_is_near_the_mean_and_stays_when_rates_vary(void **state _unused_) {
        for (uint64_t seed = 0; seed < 20; seed++) {
                _cleanup_sample_ Sample sample = sample_busy(seed);
                sample_plan(&sample);
                assert_in_range(1000 * sample_busiest(&sample), 1000, 1050);
                assert_in_range(100 * sample_moved(&sample) / sample_bound(&sample), 100, 115);
                sample_carry_out(&sample);
                int64_t least = INT64_MAX, total = 0;
                PARTITION_EACH (p, &sample) {
                        p->writes += p->writes * (int64_t) sample_random(&sample, 10) / 1000;
                        total += p->writes;
                }
                sample_plan(&sample);
                PARTITION_EACH (p, &sample)
                        least = p->reason && p->writes < least ? p->writes : least;
                assert_true(least == INT64_MAX || least < total / 10000);
        }
}

static void two_leaders_are_exchanged_if_no_single_change_helps(void **state _unused_) {
        _cleanup_sample_ Sample sample = cluster_new(1, "aa");

        add_topic(&sample, (NewTopic){4, 2, 2, MIB});
        PARTITION_EACH (p, &sample)
                p->writes = p->index % 2 ? 2 * MIB : 3 * MIB;
        sample_plan(&sample);
        assert_int_equal(100 * sample_busiest(&sample), 100);
}

static void a_trickle_of_writes_does_not_upset_the_counts(void **state _unused_) {
        _cleanup_sample_ Sample sample = cluster_new(1, "aaa");

        add_topic(&sample, (NewTopic){6, 3, 3, MIB});
        PARTITION_EACH (p, &sample)
                p->writes = p->index == 0 ? 1000 : 100;
        sample_plan(&sample);
        for (size_t id = 0; id < 3; id++)
                assert_int_equal(count_on(&sample, NULL, id, true), 2);
}

static void a_plan_for_leaders_copies_nothing_and_demoted_brokers_come_last(void **state _unused_) {
        for (uint64_t seed = 0; seed < N_SEEDS; seed++) {
                _cleanup_sample_ Sample sample = random_cluster(seed, 2);
                sample.input.only_leaders = sample.brokers[1].is_demoted = true;
                PARTITION_EACH (p, &sample) {
                        p->writes = seed % 2 ? p->bytes / 100 : 0;
                        p->is_pinned = p->index % 5 == 4;
                }
                sample_plan(&sample);
                PARTITION_EACH (p, &sample) {
                        assert_int_equal(set_of(p->target), set_of(p->replicas));
                        assert_false(replicas_have((Replicas){p->target.ids, p->target.n - 1}, 1));
                }
                assert_nothing_follows(&sample);
        }
}

static void a_scale_down_makes_no_demoted_broker_a_leader(void **state _unused_) {
        _cleanup_sample_ Sample sample = cluster_new(1, "aaa");

        add_topic(&sample, (NewTopic){4, 2, 2, MIB});
        sample.input.balances = false;
        sample.brokers[0].leaves = sample.brokers[2].is_demoted = true;
        sample_plan(&sample);
        assert_int_equal(count_on(&sample, NULL, 2, false), 4);
        assert_int_equal(count_on(&sample, NULL, 2, true), 0);
}

/* Seven partitions move in a batch, and each batch is planned anew. `leaving` is a set of ids. */
static void move_off(Sample *sample, unsigned leaving, size_t n_batches) {
        sample->input.balances = false;
        for (size_t i = 0; i < sample->input.n_brokers; i++)
                sample->brokers[i].leaves = leaving >> i & 1;
        while (n_batches-- > 0) {
                size_t n = 0;
                sample_plan(sample);
                PARTITION_EACH (p, sample) {
                        assert_int_equal(!p->reason, !(set_of(p->replicas) & leaving));
                        if (p->reason && n++ < 7)
                                p->replicas = p->target;
                }
        }
}

static void emptying_brokers_and_its_undo_leave_the_leaders_level(void **state _unused_) {
        static const struct {
                const char *racks;
                size_t n_used;
                unsigned undone, leaving;
        } cases[] = {{"aaaaaa", 3, 0, 007},  {"abcabc", 3, 0, 007}, {"aaaaaa", 3, 007, 070},
                     {"aaaaaaa", 3, 0, 007}, {"aaaaa", 5, 0, 030},  {"aaaaaa", 6, 0, 070}};

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_sample_ Sample sample = cluster_new(1, cases[i].racks);
                size_t n = sample.input.n_brokers - (size_t) __builtin_popcount(cases[i].leaving);
                add_topic(&sample, (NewTopic){36, 3, cases[i].n_used, MIB});
                /* Twelve of the partitions become topics of their own. */
                for (int k = 24; k < 36; k++)
                        sample.input.partitions[k].topic = mr_arena_strf(sample.arena, "u%d", k);
                move_off(&sample, cases[i].undone, 4);
                move_off(&sample, cases[i].leaving, 6);
                for (int32_t id = 0; id < (int32_t) sample.input.n_brokers; id++)
                        assert_int_equal(count_on(&sample, NULL, id, true),
                                         sample.brokers[id].leaves ? 0 : 36 / n);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(
                        after_a_rebalance_no_other_brokers_survive_the_loss_of_racks_better),
                cmocka_unit_test(
                        a_scale_down_weakens_a_partition_only_without_a_choice_and_says_so),
                cmocka_unit_test(a_full_disk_does_not_push_a_replica_into_the_other_rack),
                cmocka_unit_test(brokers_of_a_rack_differ_by_at_most_one_replica_of_a_topic),
                cmocka_unit_test(a_small_topic_is_not_piled_up_to_level_the_large_ones),
                cmocka_unit_test(new_brokers_get_their_share_of_each_topic_and_of_its_leaders),
                cmocka_unit_test(bytes_are_levelled_within_a_topic_whose_counts_are_even),
                cmocka_unit_test(a_second_plan_is_empty_also_with_many_replicas),
                cmocka_unit_test(the_busiest_leader_is_near_the_mean_and_stays_when_rates_vary),
                cmocka_unit_test(two_leaders_are_exchanged_if_no_single_change_helps),
                cmocka_unit_test(a_trickle_of_writes_does_not_upset_the_counts),
                cmocka_unit_test(a_plan_for_leaders_copies_nothing_and_demoted_brokers_come_last),
                cmocka_unit_test(a_scale_down_makes_no_demoted_broker_a_leader),
                cmocka_unit_test(emptying_brokers_and_its_undo_leave_the_leaders_level),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
