#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "fixture.h"
#include "plugins/kafka/rebalance/skew.h"

#define MIB (INT64_C(1) << 20)

/* One topic with one replica. Partition i is on broker i % 2. */
static Sample two_brokers(size_t n_partitions, int64_t bytes) {
        Sample sample = sample_new(1, 2, n_partitions);

        for (size_t i = 0; i < n_partitions; i++) {
                RebalancePartition *partition = &sample.input.partitions[i];
                partition->bytes = bytes;
                partition->replicas.ids[partition->replicas.n++] = (int32_t) (i % 2);
        }
        return sample;
}

static const char *found(Sample *sample) {
        return skew_find(&sample->input, sample->arena) ?: "";
}

static void a_fifth_of_the_share_is_the_threshold(void **state _unused_) {
        _cleanup_sample_ Sample sample = two_brokers(2, 1000 * MIB);

        sample.input.partitions[0].bytes = 1490 * MIB;
        assert_string_equal(found(&sample), "");
        sample.input.partitions[0].bytes = 1510 * MIB;
        assert_string_equal(found(&sample), "broker 0 has over 20% more data than its share");
        sample.input.only_leaders = true;
        assert_string_equal(found(&sample), "");
}

static void a_nearly_empty_cluster_is_even(void **state _unused_) {
        _cleanup_sample_ Sample sample = two_brokers(3, MIB);

        assert_string_equal(found(&sample), "");
        sample.input.n_partitions = 0;
        assert_string_equal(found(&sample), "");
}

static void shares_follow_disks_and_leave_closed_brokers_out(void **state _unused_) {
        _cleanup_sample_ Sample sample = two_brokers(2, 1000 * MIB);

        sample.input.partitions[0].bytes = 3000 * MIB;
        sample.brokers[0].capacity = 3;
        sample.brokers[1].capacity = 1;
        assert_string_equal(found(&sample), "");
        sample.brokers[0].capacity = 1;
        assert_string_not_equal(found(&sample), "");
        sample.brokers[1].is_closed = true;
        assert_string_equal(found(&sample), "");
}

static void a_demoted_broker_needs_no_leaders(void **state _unused_) {
        _cleanup_sample_ Sample sample = two_brokers(10, 0);

        for (size_t i = 0; i < 10; i++)
                sample.input.partitions[i].replicas =
                        (Replicas){sample.input.partitions[0].replicas.ids, 2};
        sample.input.partitions[0].replicas.ids[1] = 1;
        assert_string_equal(found(&sample), "broker 0 has over 20% more leaders than its share");
        sample.brokers[1].is_demoted = true;
        assert_string_equal(found(&sample), "");
}

static void new_brokers_are_worth_a_plan_and_its_result_is_even(void **state _unused_) {
        _cleanup_sample_ Sample sample = sample_scaled(6, 9, 1000);

        assert_string_not_equal(found(&sample), "");
        sample_plan(&sample);
        assert_true(skew_is_worth_it(&sample.input));
        sample_carry_out(&sample);
        assert_string_equal(found(&sample), "");
        sample_plan(&sample);
        assert_false(skew_is_worth_it(&sample.input));
}

/* Each broker has a topic to itself, so the plan copies half of all data to level a tenth. */
static void a_plan_that_mostly_spreads_topics_is_not_worth_it(void **state _unused_) {
        _cleanup_sample_ Sample sample = two_brokers(40, 100 * MIB);

        for (size_t i = 0; i < 40; i += 2) {
                sample.input.partitions[i].topic = "large";
                sample.input.partitions[i].bytes = 155 * MIB;
        }
        assert_string_not_equal(found(&sample), "");
        sample_plan(&sample);
        assert_true(sample_moved(&sample) > 2000.0 * MIB);
        assert_false(skew_is_worth_it(&sample.input));
}

static void no_replica_goes_to_a_broker_that_it_shuns(void **state _unused_) {
        _cleanup_sample_ Sample sample = sample_scaled(6, 9, 300);
        int32_t shunned[] = {6, 7, 8};

        for (size_t i = 0; i < 300; i += 2)
                sample.input.partitions[i].shuns = (Replicas){shunned, 3};
        sample_plan(&sample);
        assert_true(sample_moved(&sample) > 0);
        for (size_t i = 0; i < 300; i += 2)
                for (size_t k = 0; k < 3; k++)
                        assert_false(replicas_have(sample.input.partitions[i].target, shunned[k]));
}

int main(void) {
        static const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_fifth_of_the_share_is_the_threshold),
                cmocka_unit_test(a_nearly_empty_cluster_is_even),
                cmocka_unit_test(shares_follow_disks_and_leave_closed_brokers_out),
                cmocka_unit_test(a_demoted_broker_needs_no_leaders),
                cmocka_unit_test(new_brokers_are_worth_a_plan_and_its_result_is_even),
                cmocka_unit_test(a_plan_that_mostly_spreads_topics_is_not_worth_it),
                cmocka_unit_test(no_replica_goes_to_a_broker_that_it_shuns),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
