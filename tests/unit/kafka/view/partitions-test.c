/* What the answers of a cluster say of its partitions and members, and which brokers may stop. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "kafka/trees.h"
#include "kafka/view/layout.h"
#include "kafka/view/stranded.h"
#include "kafka/view/view.h"
#include "sdk/alloc.h"
#include "unit/kafka/kafka-fixture.h"

/* One partition "t-0" with these lists; the brokers that it blocks, as JSON. */
static void expect_blocked(const char *replicas, const char *in_sync, int minimum,
                           const char *wanted) {
        _cleanup_free_ char *metadata =
                mr_strf("{\"topics\":[{\"name\":\"t\",\"partitions\":[{\"partition_index\":0,"
                        "\"leader_id\":0,\"replica_nodes\":%s,\"isr_nodes\":%s}]}]}",
                        replicas, in_sync);
        _cleanup_(mr_tree_freep) MrTree *tree = json(metadata);
        _cleanup_(mr_tree_freep) MrTree *minimums = mr_tree_new_map();

        if (minimum > 0)
                mr_tree_set_int(minimums, "t", minimum);
        _cleanup_(mr_tree_freep) MrTree *partitions = kafka_view_partitions(tree, minimums, NULL);
        expect_text(mr_tree_get(partitions, "blocked_counts"), wanted);
}

static void a_broker_may_stop_when_enough_stay_in_sync(void **state) {
        (void) state;
        expect_blocked("[0,1,2]", "[0,1,2]", 2, "{}");
        expect_blocked("[0,1,2]", "[0,1,2]", 1, "{}");
        expect_blocked("[0,1,2]", "[0,1]", 1, "{}");
        expect_blocked("[0,1,2]", "[0,1]", 2, "{\"0\":1,\"1\":1}");
        expect_blocked("[0,1,2]", "[2]", 2, "{\"0\":1,\"1\":1,\"2\":1}");
        expect_blocked("[0,1,2]", "[2]", 1, "{\"2\":1}");
        expect_blocked("[0,1]", "[0,1]", 1, "{}");
        expect_blocked("[0,1]", "[1]", 1, "{\"1\":1}");
        expect_blocked("[0,1]", "[1]", 0, "{\"1\":1}");
}

static void topics_without_spare_replicas_block_only_while_one_is_missing(void **state) {
        (void) state;
        expect_blocked("[0]", "[0]", 1, "{}");
        expect_blocked("[0]", "[0]", 2, "{}");
        expect_blocked("[0,1]", "[0,1]", 2, "{}");
        expect_blocked("[0,1]", "[0]", 2, "{\"0\":1}");
        expect_blocked("[0,1,2]", "[0,1,2]", 3, "{}");
        expect_blocked("[0,1,2]", "[0,2]", 3, "{\"0\":1,\"2\":1}");
        expect_blocked("[0]", "[]", 1, "{}");
}

static MrTree *one_partition(int leader, const char *replicas, const char *in_sync) {
        _cleanup_free_ char *text =
                mr_strf("{\"topics\":[{\"name\":\"t\",\"partitions\":[{\"partition_index\":0,"
                        "\"leader_id\":%d,\"replica_nodes\":%s,\"isr_nodes\":%s}]}]}",
                        leader, replicas, in_sync);

        return json(text);
}

static void expect_only_here(MrTree *take_metadata, const char *wanted) {
        _cleanup_(mr_tree_freep) MrTree *metadata = take_metadata,
                                        *partitions = kafka_view_partitions(metadata, NULL, NULL);

        expect_text(mr_tree_get(partitions, "only_here"), wanted);
}

static void a_partition_without_a_leader_depends_on_each_replica(void **state _unused_) {
        expect_only_here(one_partition(0, "[0,1]", "[0,1]"), "{}");
        expect_only_here(one_partition(0, "[0,1]", "[0]"), "{\"0\":1}");
        expect_only_here(one_partition(-1, "[0]", "[]"), "{\"0\":1}");
        expect_only_here(one_partition(-1, "[0,1]", "[]"), "{\"0\":1,\"1\":1}");
        expect_only_here(one_partition(-1, "[0,1]", "[0,1]"), "{\"0\":1,\"1\":1}");
}

static void the_ends_of_stranded_copies_are_read(void **state _unused_) {
        static const char *const results[] = {"\"error_code\":0,\"offset\":7",
                                              "\"error_code\":56,\"offset\":-1",
                                              "\"error_code\":6,\"offset\":-1"};
        _cleanup_(mr_tree_freep) MrTree *metadata = one_partition(-1, "[0,1,2]", "[]"),
                                        *stranded = kafka_view_stranded(metadata),
                                        *request = kafka_ends_request(stranded, 1, KAFKA_LOG_END);

        expect_text(request, "{\"replica_id\":-2,\"topics\":[{\"name\":\"t\",\"partitions\":"
                             "[{\"partition_index\":0,\"timestamp\":-1}]}]}");
        assert_null(kafka_ends_request(stranded, 3, KAFKA_LOG_END));
        for (size_t i = 0; i < MR_ELEMENTS(results); i++) {
                _cleanup_free_ char *text = mr_strf("{\"topics\":[{\"name\":\"t\",\"partitions\":"
                                                    "[{\"partition_index\":0,%s}]}]}",
                                                    results[i]);
                _cleanup_(mr_tree_freep) MrTree *response = json(text);
                kafka_view_ends(response, (int64_t) i, stranded);
        }
        expect_text(stranded, "{\"t\":{\"0\":{\"ends\":{\"0\":7,\"1\":-1},\"leader\":-1,"
                              "\"replicas\":[0,1,2]}}}");
}

/* Two followers with expired certificates would otherwise wait for each other. */
static void a_replica_out_of_sync_is_not_counted_under_its_leader(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree
                *metadata =
                        json("{\"topics\":[{\"name\":\"a\",\"partitions\":[{\"partition_index\":0,"
                             "\"leader_id\":0,\"replica_nodes\":[0,1,2],\"isr_nodes\":[0]}]}]}"),
                *minimums = json("{\"a\":2}"),
                *partitions = kafka_view_partitions(metadata, minimums, NULL);

        expect_text(mr_tree_get(partitions, "blocked_led_by"),
                    "{\"0\":{\"0\":1},\"1\":{\"-1\":1},\"2\":{\"-1\":1}}");
}

static void partitions_are_counted(void **state) {
        _cleanup_(mr_tree_freep) MrTree *metadata =
                json("{\"topics\":[{\"name\":\"a\",\"partitions\":["
                     "{\"partition_index\":0,\"leader_id\":0,\"replica_nodes\":[0,1],\"isr_nodes\":"
                     "[0,1]},"
                     "{\"partition_index\":1,\"leader_id\":-1,\"replica_nodes\":[1,2],\"isr_"
                     "nodes\":[2]}]},"
                     "{\"name\":\"b\",\"partitions\":["
                     "{\"partition_index\":0,\"leader_id\":2,\"replica_nodes\":[2],\"isr_nodes\":["
                     "2]}]}]}");
        _cleanup_(mr_tree_freep) MrTree *partitions = kafka_view_partitions(metadata, NULL, NULL);

        (void) state;
        expect_text(partitions,
                    "{\"below_three\":3,"
                    "\"blocked_counts\":{\"2\":1},\"blocked_led_by\":{\"2\":{\"-1\":1}},"
                    "\"blocked_unserved\":{\"2\":1},"
                    "\"blocking\":{\"2\":[\"a-1: 1 of 2 in sync, "
                    "needs 1\"]},"
                    "\"hosted\":{\"0\":1,\"1\":2,\"2\":2},\"no_spare\":{\"2\":{\"b\":1}},\"not_in_"
                    "sync\":{\"1\":1},\"offline\":1,"
                    "\"only_here\":{\"1\":1,\"2\":2},"
                    "\"only_here_names\":{\"1\":{\"a-1\":1},\"2\":{\"a-1\":1,\"b-0\":1}},"
                    "\"topics\":{\"0\":{\"a\":1},\"1\":{\"a\":2},\"2\":{"
                    "\"a\":1,\"b\":1}},\"total\":3,\"under_replicated\":1,"
                    "\"unwell\":{\"offline\":{\"a\":1}}}");
        _cleanup_(mr_tree_freep) MrTree *minimums = json("{\"a\":2}"),
                                        *strict = kafka_view_partitions(metadata, minimums, NULL);
        assert_int_equal(mr_tree_get_int(strict, "below_minimum", 0), 1);
}

static void only_ten_partitions_are_named(void **state) {
        _cleanup_(mr_tree_freep) MrTree *metadata =
                json("{\"topics\":[{\"name\":\"t\",\"partitions\":[]}]}");
        MrTree *list = mr_tree_find(metadata, "topics[0].partitions", false);

        (void) state;
        for (int i = 0; i < 25; i++) {
                MrTree *partition =
                        json("{\"leader_id\":0,\"replica_nodes\":[0,1],\"isr_nodes\":[0]}");
                mr_tree_set_int(partition, "partition_index", i);
                mr_tree_append(list, partition);
        }
        _cleanup_(mr_tree_freep) MrTree *partitions = kafka_view_partitions(metadata, NULL, NULL);
        assert_int_equal(mr_tree_size(mr_tree_find(partitions, "blocking.0", false)), 10);
        assert_int_equal(mr_tree_get_int(mr_tree_get(partitions, "blocked_counts"), "0", 0), 25);
}

static void a_quorum_knows_how_far_its_voters_are(void **state) {
        _cleanup_(mr_tree_freep) MrTree *response = json(
                "{\"topics\":[{\"partitions\":[{\"leader_id\":1,\"leader_epoch\":7,\"current_"
                "voters\":["
                "{\"replica_id\":0,\"log_end_offset\":90,\"last_caught_up_timestamp\":500},"
                "{\"replica_id\":1,\"log_end_offset\":100,\"last_caught_up_timestamp\":1000},"
                "{\"replica_id\":2,\"log_end_offset\":-1,\"last_caught_up_timestamp\":-1}]}]}]}");
        _cleanup_(mr_tree_freep) MrTree *quorum = kafka_view_quorum(response);

        (void) state;
        expect_text(quorum, "{\"leader\":1,\"leader_epoch\":7,\"voters\":{\"0\":{\"lag\":10,\"last_"
                            "caught_up_ms\":500},"
                            "\"1\":{\"lag\":0,\"last_caught_up_ms\":1000},\"2\":{\"lag\":-1,\"last_"
                            "caught_up_ms\":-1}}}");
}

static void a_voter_that_fetches_is_not_silent_however_far_it_lags(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *response = json(
                "{\"topics\":[{\"partitions\":[{\"leader_id\":0,\"current_voters\":["
                "{\"replica_id\":0,\"log_end_offset\":900,\"last_fetch_timestamp\":60000},"
                "{\"replica_id\":1,\"log_end_offset\":1,\"last_fetch_timestamp\":59000},"
                "{\"replica_id\":2,\"log_end_offset\":900,\"last_fetch_timestamp\":50000}]}]}]}");
        _cleanup_(mr_tree_freep) MrTree *quorum = kafka_view_quorum(response);

        for (size_t i = 0; i < 3; i++)
                assert_int_equal(mr_tree_get_bool(mr_tree_at(mr_tree_get(quorum, "voters"), i),
                                                  "silent", false),
                                 i == 2);
}

static void fenced_brokers_are_registered_still(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *answer =
                json("{\"brokers\":[{\"broker_id\":0},{\"broker_id\":7,\"is_fenced\":true}]}");
        _cleanup_(mr_tree_freep) MrTree *view = kafka_view_registrations(answer);

        expect_text(view, "{\"\":{\"7\":\"fenced\"}}");
}

static void only_replicas_that_stay_count_during_a_reassignment(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *metadata =
                json("{\"topics\":[{\"name\":\"t\",\"partitions\":[{\"partition_index\":0,\"leader_"
                     "id\":0,\"replica_nodes\":[0,1,3,2],\"isr_nodes\":[0,1,2]}]}]}");
        _cleanup_(mr_tree_freep) MrTree *minimums = json("{\"t\":2}");
        _cleanup_(mr_tree_freep) MrTree *moves =
                json("{\"t\":{\"0\":{\"adding_replicas\":[3],\"removing_replicas\":[2]}}}");
        _cleanup_(mr_tree_freep) MrTree *view = kafka_view_partitions(metadata, minimums, moves);

        expect_text(mr_tree_get(view, "blocked_counts"), "{\"0\":1,\"1\":1,\"2\":1}");
        expect_text(mr_tree_get(view, "not_in_sync"), "{}");
}

static void cordoned_and_failed_directories_offer_no_space(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *answer =
                json("{\"results\":[{\"total_bytes\":9,\"usable_bytes\":5},{\"error_code\":56},{"
                     "\"is_cordoned\":true,\"total_bytes\":9,\"usable_bytes\":5}]}");
        _cleanup_(mr_tree_freep) MrTree *view = mr_tree_new_map();

        kafka_view_sizes(answer, "1", view);
        expect_text(view,
                    "{\"disks\":{\"1\":{\"cordoned\":1,\"open\":1,\"total\":9,\"usable\":5}}}");
}

static void numbers_are_keys_in_decimal(void **state _unused_) {
        assert_string_equal(NUMBER_KEY(0), "0");
        assert_string_equal(NUMBER_KEY(-10), "-10");
        assert_string_equal(NUMBER_KEY(INT64_MAX), "9223372036854775807");
        assert_string_equal(NUMBER_KEY(INT64_MIN), "-9223372036854775808");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(numbers_are_keys_in_decimal),
                cmocka_unit_test(a_broker_may_stop_when_enough_stay_in_sync),
                cmocka_unit_test(topics_without_spare_replicas_block_only_while_one_is_missing),
                cmocka_unit_test(only_replicas_that_stay_count_during_a_reassignment),
                cmocka_unit_test(cordoned_and_failed_directories_offer_no_space),
                cmocka_unit_test(a_partition_without_a_leader_depends_on_each_replica),
                cmocka_unit_test(the_ends_of_stranded_copies_are_read),
                cmocka_unit_test(partitions_are_counted),
                cmocka_unit_test(a_replica_out_of_sync_is_not_counted_under_its_leader),
                cmocka_unit_test(only_ten_partitions_are_named),
                cmocka_unit_test(a_quorum_knows_how_far_its_voters_are),
                cmocka_unit_test(a_voter_that_fetches_is_not_silent_however_far_it_lags),
                cmocka_unit_test(fenced_brokers_are_registered_still),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
