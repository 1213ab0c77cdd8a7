/* When a broker or a member of an ensemble counts as ready, and when it may be stopped: the gates
 * of every restart. */

#include "operand-health.h"

/* What is nowhere else may not be lost, whether its node runs or not. */
static void data_that_is_only_there_stays(void **state _unused_) {
        _cleanup_(case_freep) Case *c = judge(
                ZOOKEEPER_CLUSTER("3", "3"),
                "{\"c-kafka-0\": " RUNNING ", \"c-kafka-2\": " RUNNING
                ", \"c-kafka-1\": {\"state\": \"failed\"}, " THREE_MEMBERS "}",
                "{\"controller\": 0, \"brokers\": {\"0\": {}, \"2\": {}}, \"partitions\": "
                "{\"only_here\": {\"1\": 2}}}",
                "{\"members\": {\"c-zookeeper-0\": {\"state\": \"leader\"}, \"c-zookeeper-1\": "
                "{\"state\": \"follower\"}, \"c-zookeeper-2\": {\"error\": \"refused\"}}}");

        assert_true(of(c, "c-kafka-0")->may_lose_data);
        assert_false(of(c, "c-kafka-1")->may_lose_data);
        assert_says(of(c, "c-kafka-1")->discard_blocker,
                    "2 partitions are in sync on no other broker");
        assert_false(of(c, "c-zookeeper-0")->may_lose_data);
        assert_says(of(c, "c-zookeeper-0")->discard_blocker, "not a majority");
        assert_true(of(c, "c-zookeeper-2")->may_lose_data);
        _cleanup_(case_freep) Case *unknown =
                judge(ZOOKEEPER_CLUSTER("3", "1"), "{" THREE_BROKERS "}", NULL, NULL);
        assert_false(of(unknown, "c-kafka-0")->may_lose_data);
        assert_says(of(unknown, "c-kafka-0")->discard_blocker, "not been asked yet");
        assert_false(of(unknown, "c-zookeeper-0")->may_lose_data);
}

/* Kafka may still elect it, so the leaders of this view prove nothing. */
static void a_broker_that_is_down_but_still_listed_keeps_its_data(void **state _unused_) {
        _cleanup_(case_freep) Case *c = judge(
                ZOOKEEPER_CLUSTER("3", "3"),
                "{\"c-kafka-0\": " RUNNING ", \"c-kafka-2\": " RUNNING
                ", \"c-kafka-1\": {\"state\": \"failed\"}, " THREE_MEMBERS "}",
                "{\"controller\": 0, " REGISTERED ", \"partitions\": {\"only_here\": {}}}", NULL);

        assert_false(of(c, "c-kafka-1")->may_lose_data);
        assert_says(of(c, "c-kafka-1")->discard_blocker, "does not know yet that it is down");
}

static void a_broker_that_kafka_lists_on_another_host_names_that_host(void **state _unused_) {
        _cleanup_(case_freep) Case *c =
                judge(ZOOKEEPER_CLUSTER("3", "3"),
                      "{\"c-kafka-0\": " RUNNING ", \"c-kafka-2\": " RUNNING
                      ", \"c-kafka-1\": {\"state\": \"failed\", \"host\": \"h3\", "
                      "\"address\": \"h3\"}, " THREE_MEMBERS "}",
                      "{\"controller\": 0, \"brokers\": {\"0\": {}, \"1\": {\"host\": \"h4\"}, "
                      "\"2\": {}}, \"partitions\": {\"only_here\": {}}}",
                      NULL);

        assert_says(of(c, "c-kafka-1")->discard_blocker, "Kafka lists it at h4");
}

static void healthy_brokers_are_ready_and_can_be_spared(void **state _unused_) {
        _cleanup_(case_freep) Case *c = judge(
                ZOOKEEPER_CLUSTER("3", "1"), "{" THREE_BROKERS "}",
                "{\"controller\": 1, " REGISTERED ", \"partitions\": {\"hosted\": {}}}", NULL);

        for (int i = 0; i < 3; i++) {
                _cleanup_free_ char *node = mr_strf("c-kafka-%d", i);
                assert_true(of(c, node)->is_ready);
                assert_true(of(c, node)->may_stop);
        }
        assert_true(of(c, "c-kafka-1")->order > of(c, "c-kafka-0")->order);
        assert_int_equal(of(c, "c-kafka-0")->order, of(c, "c-kafka-2")->order);
}

static void a_topic_without_a_spare_replica_is_named_for_its_broker(void **state _unused_) {
        _cleanup_(case_freep) Case *c = judge(
                ZOOKEEPER_CLUSTER("3", "1"), "{" THREE_BROKERS "}",
                "{" REGISTERED ", \"partitions\": {\"no_spare\": {\"1\": {\"logs\": 2}}}}", NULL);

        assert_null(of(c, "c-kafka-0")->interrupts);
        assert_says(of(c, "c-kafka-1")->interrupts, "logs fall below min.insync.replicas");
}

static void without_a_view_no_broker_is_stopped(void **state _unused_) {
        _cleanup_(case_freep) Case *c =
                judge(ZOOKEEPER_CLUSTER("3", "1"), "{" THREE_BROKERS "}", NULL, NULL);

        assert_false(of(c, "c-kafka-0")->is_ready);
        assert_false(of(c, "c-kafka-0")->may_stop);
        assert_says(of(c, "c-kafka-0")->stop_blocker, "not been asked yet");
}

static void a_failed_look_stops_no_broker(void **state _unused_) {
        _cleanup_(case_freep) Case *c = judge(ZOOKEEPER_CLUSTER("3", "1"), "{" THREE_BROKERS "}",
                                              "{\"error\": \"connection refused\", " REGISTERED
                                              ", \"partitions\": {\"hosted\": {}}}",
                                              NULL);

        assert_false(of(c, "c-kafka-0")->may_stop);
        assert_says(of(c, "c-kafka-0")->stop_blocker, "connection refused");
        assert_says(of(c, "c-kafka-0")->waits, "connection refused");
}

static void a_view_without_partitions_stops_no_broker(void **state _unused_) {
        _cleanup_(case_freep) Case *c =
                judge(ZOOKEEPER_CLUSTER("3", "1"), "{" THREE_BROKERS "}", "{" REGISTERED "}", NULL);

        assert_false(of(c, "c-kafka-0")->may_stop);
}

static void partitions_keep_a_broker_up(void **state _unused_) {
        _cleanup_(case_freep) Case *c =
                judge(ZOOKEEPER_CLUSTER("3", "1"), "{" THREE_BROKERS "}",
                      "{" REGISTERED ", \"partitions\": {\"blocked_counts\": {\"0\": 12}, "
                      "\"blocking\": {\"0\": [\"t-1 has 2 of 3\"]}, \"not_in_sync\": {\"1\": 5}}}",
                      NULL);

        assert_false(of(c, "c-kafka-0")->may_stop);
        assert_says(of(c, "c-kafka-0")->stop_blocker, "12 partitions");
        assert_says(of(c, "c-kafka-0")->stop_blocker, "t-1 has 2 of 3");
        assert_true(of(c, "c-kafka-1")->may_stop);
        assert_false(of(c, "c-kafka-1")->is_ready);
        assert_says(of(c, "c-kafka-1")->waits, "5 of its partitions");
        assert_true(of(c, "c-kafka-1")->order < of(c, "c-kafka-2")->order);
}

#define MOVED "{\"state\": \"running\", \"moved\": %lld}"

/* Whether the first broker may stop when the second got its address that many seconds ago. */
static bool may_stop_after(const char *yaml, int sec) {
        _cleanup_free_ char *nodes = mr_strf("{\"c-kafka-0\": " MOVED ", \"c-kafka-1\": " MOVED "}",
                                             (long long) WORLD_NOW, (long long) WORLD_NOW - sec);
        _cleanup_(case_freep) Case *c = judge(
                yaml, nodes, "{\"brokers\": {\"0\": {}, \"1\": {}}, \"partitions\": {}}", NULL);

        assert_true(of(c, "c-kafka-0")->is_ready);
        assert_false(of(c, "c-kafka-1")->may_stop);
        assert_says(of(c, "c-kafka-1")->stop_blocker, "look for c-kafka-0 at its former address");
        assert_int_equal(of(c, "c-kafka-1")->passes_sec, 31);
        return of(c, "c-kafka-0")->may_stop;
}

static void clients_forget_a_former_address_first(void **state _unused_) {
        assert_false(may_stop_after(ZOOKEEPER_CLUSTER("2", "1"), 1));
        assert_false(may_stop_after(ZOOKEEPER_CLUSTER("2", "1"), 30));
        assert_true(may_stop_after(ZOOKEEPER_CLUSTER("2", "1"), 31));
        /* By another clock. */
        assert_false(may_stop_after(ZOOKEEPER_CLUSTER("2", "1"), -20));
        assert_true(may_stop_after(ZOOKEEPER_CLUSTER("2", "1"), -3600));
}

/* Whether the first broker may stop just after the second has got another pod. */
static bool may_stop_with(const char *listener, const char *aliases) {
        _cleanup_free_ char *nodes = mr_strf(
                "{\"c-kafka-0\": " RUNNING
                ", \"c-kafka-1\": {\"state\": \"running\", \"moved\": %lld, \"aliases\": %s}}",
                (long long) WORLD_NOW, aliases);
        _cleanup_free_ char *yaml =
                mr_strf("apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\n"
                        "spec: {kafka: {replicas: 2, storage: {type: ephemeral}, "
                        "listeners: [{name: plain, port: 9092, tls: false, %s}]}, "
                        "zookeeper: {replicas: 1, storage: {type: ephemeral}}}\n",
                        listener);
        _cleanup_(case_freep) Case *c = judge(
                yaml, nodes, "{\"brokers\": {\"0\": {}, \"1\": {}}, \"partitions\": {}}", NULL);

        return of(c, "c-kafka-0")->may_stop;
}

/* Service addresses stay. */
static void who_is_reached_by_a_service_is_not_waited_for(void **state _unused_) {
        static const char pinned[] =
                "type: internal, configuration: {advertisedHostTemplate: 'b{nodeId}'}";

        assert_true(may_stop_with("type: cluster-ip", "null"));
        assert_false(may_stop_with("type: internal", "null"));
        assert_true(may_stop_with("type: internal", "\"created\""));
        assert_false(may_stop_with(pinned, "\"created\""));
        assert_true(may_stop_with(pinned, "\"adopted\""));
}

static void a_broker_that_is_not_registered_serves_nobody(void **state _unused_) {
        _cleanup_(case_freep) Case *c =
                judge(ZOOKEEPER_CLUSTER("3", "1"), "{" THREE_BROKERS "}",
                      "{\"brokers\": {\"1\": {}}, \"partitions\": {}}", NULL);

        assert_false(of(c, "c-kafka-0")->is_ready);
        assert_true(of(c, "c-kafka-0")->may_stop);
        assert_says(of(c, "c-kafka-0")->waits, "not registered");
}

static void log_recovery_is_left_alone(void **state _unused_) {
        _cleanup_(case_freep) Case *c =
                judge(ZOOKEEPER_CLUSTER("3", "1"),
                      "{\"c-kafka-0\": {\"state\": \"starting\", \"message\": \"port 9091\"}, "
                      "\"c-kafka-1\": {\"state\": "
                      "\"starting\", \"restarts\": 4}, \"c-kafka-2\": {\"state\": \"failed\"}}",
                      NULL, NULL);

        assert_false(of(c, "c-kafka-0")->may_stop);
        assert_says(of(c, "c-kafka-0")->stop_blocker, "still starting: port 9091");
        assert_true(of(c, "c-kafka-1")->may_stop);
        assert_true(of(c, "c-kafka-2")->may_stop);
        assert_says(of(c, "c-kafka-2")->waits, "is failed");
}

static void the_only_broker_has_nobody_to_wait_for(void **state _unused_) {
        _cleanup_(case_freep) Case *c =
                judge(ZOOKEEPER_CLUSTER("1", "1"), "{\"c-kafka-0\": " RUNNING "}", NULL, NULL);

        assert_true(of(c, "c-kafka-0")->may_stop);
        assert_false(of(c, "c-kafka-0")->is_ready);
}

static void members_keep_their_majority(void **state _unused_) {
        _cleanup_(case_freep) Case *c =
                judge(ZOOKEEPER_CLUSTER("1", "3"), "{" THREE_MEMBERS "}", NULL,
                      "{\"members\": {\"c-zookeeper-0\": {\"state\": \"follower\"}, "
                      "\"c-zookeeper-1\": {\"state\": "
                      "\"leader\"}, \"c-zookeeper-2\": {\"state\": \"looking\"}}}");

        assert_false(of(c, "c-zookeeper-0")->may_stop);
        assert_says(of(c, "c-zookeeper-0")->stop_blocker,
                    "only 1 of the other 2 members serve, the quorum needs 2");
        assert_true(of(c, "c-zookeeper-2")->may_stop);
        assert_false(of(c, "c-zookeeper-2")->is_ready);
        assert_says(of(c, "c-zookeeper-2")->waits, "no leader");
        assert_true(of(c, "c-zookeeper-1")->order > of(c, "c-zookeeper-0")->order);
        assert_true(of(c, "c-zookeeper-0")->order > of(c, "c-zookeeper-2")->order);
}

static void a_whole_ensemble_can_spare_one(void **state _unused_) {
        _cleanup_(case_freep) Case *c =
                judge(ZOOKEEPER_CLUSTER("1", "3"), "{" THREE_MEMBERS "}", NULL,
                      "{\"members\": {\"c-zookeeper-0\": {\"state\": \"follower\"}, "
                      "\"c-zookeeper-1\": {\"state\": "
                      "\"leader\"}, \"c-zookeeper-2\": {\"state\": \"follower\"}}}");

        assert_true(of(c, "c-zookeeper-0")->may_stop);
        assert_true(of(c, "c-zookeeper-1")->may_stop);
        assert_true(of(c, "c-zookeeper-0")->is_ready);
}

static void a_member_the_platform_saw_stop_does_not_count(void **state _unused_) {
        _cleanup_(case_freep) Case *c =
                judge(ZOOKEEPER_CLUSTER("1", "3"),
                      "{\"c-zookeeper-0\": " RUNNING ", \"c-zookeeper-1\": " RUNNING
                      ", \"c-zookeeper-2\": {\"state\": \"stopped\"}}",
                      NULL,
                      "{\"members\": {\"c-zookeeper-0\": {\"state\": \"follower\"}, "
                      "\"c-zookeeper-1\": {\"state\": "
                      "\"leader\"}, \"c-zookeeper-2\": {\"state\": \"follower\"}}}");

        assert_false(of(c, "c-zookeeper-0")->may_stop);
}

static void without_a_view_no_member_is_stopped(void **state _unused_) {
        _cleanup_(case_freep) Case *c =
                judge(ZOOKEEPER_CLUSTER("1", "3"), "{" THREE_MEMBERS "}", NULL, NULL);
        _cleanup_(case_freep) Case *alone =
                judge(ZOOKEEPER_CLUSTER("1", "1"), "{\"c-zookeeper-0\": " RUNNING "}", NULL, NULL);

        assert_false(of(c, "c-zookeeper-0")->may_stop);
        assert_says(of(c, "c-zookeeper-0")->stop_blocker, "is not known yet");
        assert_true(of(alone, "c-zookeeper-0")->may_stop);
}

static bool may_stop_beside(const char *cached, const char *configs) {
        _cleanup_free_ char *nodes =
                mr_strf("{\"c-kafka-0\": " RUNNING ", \"c-kafka-1\": " RUNNING
                        ", \"c-kafka-2\": {\"state\": \"running\", \"cached\": %s}}",
                        cached);
        _cleanup_free_ char *view =
                mr_strf("{" REGISTERED ", \"partitions\": {}, \"configs\": {%s}}", configs);
        _cleanup_(case_freep) Case *c = judge(ZOOKEEPER_CLUSTER("3", "1"), nodes, view, NULL);

        return of(c, "c-kafka-0")->may_stop;
}

static void a_silent_broker_with_a_cached_state_blocks_restarts(void **state _unused_) {
        assert_false(may_stop_beside("true", ""));
        assert_true(may_stop_beside("true", "\"2\": {}"));
        assert_true(may_stop_beside("false", ""));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_silent_broker_with_a_cached_state_blocks_restarts),
                cmocka_unit_test(data_that_is_only_there_stays),
                cmocka_unit_test(a_broker_that_is_down_but_still_listed_keeps_its_data),
                cmocka_unit_test(a_broker_that_kafka_lists_on_another_host_names_that_host),
                cmocka_unit_test(healthy_brokers_are_ready_and_can_be_spared),
                cmocka_unit_test(a_topic_without_a_spare_replica_is_named_for_its_broker),
                cmocka_unit_test(without_a_view_no_broker_is_stopped),
                cmocka_unit_test(a_failed_look_stops_no_broker),
                cmocka_unit_test(a_view_without_partitions_stops_no_broker),
                cmocka_unit_test(partitions_keep_a_broker_up),
                cmocka_unit_test(clients_forget_a_former_address_first),
                cmocka_unit_test(who_is_reached_by_a_service_is_not_waited_for),
                cmocka_unit_test(a_broker_that_is_not_registered_serves_nobody),
                cmocka_unit_test(log_recovery_is_left_alone),
                cmocka_unit_test(the_only_broker_has_nobody_to_wait_for),
                cmocka_unit_test(members_keep_their_majority),
                cmocka_unit_test(a_whole_ensemble_can_spare_one),
                cmocka_unit_test(a_member_the_platform_saw_stop_does_not_count),
                cmocka_unit_test(without_a_view_no_member_is_stopped),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
