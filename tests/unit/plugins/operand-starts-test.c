/* When the restart of a broker that does not catch up counts as a repair. */

#include "operand-health.h"
#include "sdk/restart.h"
#include "unit/stored.h"

typedef struct Outcome {
        bool is_repair;
        int64_t stalled_sec; /* by the new record */
} Outcome;

/* Broker 1 has a new configuration. `sec` ago, it lacked 1000 messages in 5 partitions. */
static Outcome after(int sec, int partitions, int messages) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_(world_freep) World *world = world_new();
        _cleanup_(mr_tree_freep) MrTree *status = mr_tree_new_map();
        _cleanup_free_ char *view = mr_strf(
                "{\"controller\": 0, " REGISTERED
                ", \"partitions\": {\"not_in_sync\": {\"1\": %d}}, \"behind\": {\"1\": %d}}",
                partitions, messages);
        _cleanup_free_ char *stored =
                mr_strf("{\"brokerStarts\": {\"c-kafka-1\": {\"since\": 7, \"configuration\": "
                        "\"old\", \"behind\": 5, \"backlog\": 1000, \"behindSince\": %lld}}}",
                        (long long) WORLD_NOW - sec);
        MrDesired out = {.status = status};

        assert_int_equal(world_read(world, ZOOKEEPER_CLUSTER("3", "1"), &err), 0);
        world_see_nodes(world, "{\"c-kafka-0\": " RUNNING ", \"c-kafka-2\": " RUNNING
                               ", \"c-kafka-1\": {\"state\": \"running\", \"since\": 7, "
                               "\"fingerprint\": \"new\"}}");
        world_see_view(world, "kafka", view);
        store_status(world_find(world, "Kafka", "c"), stored);
        assert_int_equal(world_desire(world, world_find(world, "Kafka", "c"), &out, &err), 0);
        const MrTree *record = mr_tree_get(mr_tree_get(status, "brokerStarts"), "c-kafka-1");
        assert_int_equal(mr_tree_get_int(record, "behind", 0), partitions);
        return (Outcome){!mr_streq(of(&(Case){world, desired_nodes(&out)}, "c-kafka-1")->reason,
                                   MR_HEALTH_CATCHING_UP),
                         WORLD_NOW - mr_tree_get_int(record, "behindSince", 0)};
}

static void a_repair_waits_for_two_minutes_without_progress(void **state _unused_) {
        assert_false(after(119, 5, 1000).is_repair);
        assert_true(after(120, 5, 1000).is_repair);
}

static void any_change_of_the_lagging_partitions_delays_a_repair(void **state _unused_) {
        assert_false(after(120, 4, 1000).is_repair);
        assert_false(after(120, 6, 2000).is_repair);
        assert_int_equal(after(1, 6, 2000).stalled_sec, 0);
}

static void only_a_backlog_that_shrinks_delays_a_repair(void **state _unused_) {
        assert_false(after(120, 5, 999).is_repair);
        assert_true(after(120, 5, 1001).is_repair);
        assert_true(after(120, 5, -1).is_repair);
}

static void a_shrinking_backlog_is_recorded_twice_a_minute(void **state _unused_) {
        assert_int_equal(after(29, 5, 999).stalled_sec, 29);
        assert_int_equal(after(30, 5, 999).stalled_sec, 0);
}

static void a_clock_that_is_set_back_hastens_no_repair(void **state _unused_) {
        assert_false(after(-3600, 5, 1000).is_repair);
        assert_int_equal(after(-3600, 5, 1000).stalled_sec, 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_repair_waits_for_two_minutes_without_progress),
                cmocka_unit_test(any_change_of_the_lagging_partitions_delays_a_repair),
                cmocka_unit_test(only_a_backlog_that_shrinks_delays_a_repair),
                cmocka_unit_test(a_shrinking_backlog_is_recorded_twice_a_minute),
                cmocka_unit_test(a_clock_that_is_set_back_hastens_no_repair),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
