/* Nodes whose machine has got a new address while they run. */

#include "operand-health.h"

#define ON(address, key, told)                                                                     \
        "{\"state\": \"running\", \"host\": \"h\", \"address\": \"" address                        \
        "\", \"settings\": {\"" key "\": \"" told "\"}}"
#define BROKER(address, told)                                                                      \
        ON(address, "advertised.listeners", "REPLICATION-9091://" told ":9091,PLAIN-9092://x:9092")
#define BROKERS(last)                                                                              \
        "{\"c-kafka-0\": " RUNNING ", \"c-kafka-1\": " RUNNING ", \"c-kafka-2\": " last
#define MOVED BROKER("fd00::33", "[fd00::3]")
#define MEMBER                                                                                     \
        "{\"state\": \"running\", \"host\": \"h\", \"address\": \"10.0.0.3\", \"settings\": {"     \
        "\"server.1\": \"h1:1:2\", \"server.2\": \"h2:1:2\", \"server.3\": \"h3:2888:3888\"}}"
#define VIEW(partitions) "{\"controller\": 2, " REGISTERED ", \"partitions\": {" partitions "}}"
#define UNFOLLOWED(blocked)                                                                        \
        VIEW("\"not_in_sync\": {\"0\": 2, \"1\": 2}, \"unfollowed\": {\"2\": 2}, "                 \
             "\"blocked_counts\": {\"0\": 2, \"1\": 2, \"2\": " blocked "}")

static const char *probe_expects(const Case *c, const char *probe, const char *node) {
        MrDesired desired = {};

        assert_int_equal(world_desire(c->world, world_find(c->world, "Kafka", "c"), &desired, NULL),
                         0);
        for (size_t i = 0; i < desired.probes.n; i++)
                if (mr_streq(desired.probes.items[i].name, probe))
                        return mr_pairs_get(&desired.probes.items[i].former, node);
        return NULL;
}

static void a_broker_that_followers_cannot_reach_restarts_first(void **state _unused_) {
        _cleanup_(case_freep) Case *c =
                judge(ZOOKEEPER_CLUSTER("3", "1"), BROKERS(MOVED) "}", UNFOLLOWED("2"), NULL);

        assert_false(of(c, "c-kafka-2")->is_ready);
        assert_says(of(c, "c-kafka-2")->waits, "its former address [fd00::3]");
        assert_true(of(c, "c-kafka-2")->may_stop);
        assert_true(of(c, "c-kafka-2")->order < of(c, "c-kafka-0")->order);
        assert_false(of(c, "c-kafka-0")->may_stop);
        assert_string_equal(probe_expects(c, "kafka", "c-kafka-2"), "fd00::3");
        assert_null(probe_expects(c, "kafka", "c-kafka-0"));
}

/* The leader of the third partition may share its machine, and wait for it in turn. */
static void a_partition_that_it_cannot_follow_does_not_hold_it(void **state _unused_) {
        _cleanup_(case_freep) Case *c =
                judge(ZOOKEEPER_CLUSTER("3", "1"), BROKERS(MOVED) "}",
                      VIEW("\"unfollowed\": {\"2\": 2}, \"blocked_unserved\": {\"2\": 1}, "
                           "\"blocked_counts\": {\"2\": 3}"),
                      NULL);

        assert_true(of(c, "c-kafka-2")->may_stop);
}

static void other_obstacles_still_count(void **state _unused_) {
        static const char *const views[] = {UNFOLLOWED("3"), "{\"error\": \"refused\"}", NULL};

        for (size_t i = 0; i < MR_ELEMENTS(views); i++) {
                _cleanup_(case_freep) Case *c =
                        judge(ZOOKEEPER_CLUSTER("3", "1"), BROKERS(MOVED) "}", views[i], NULL);
                assert_false(of(c, "c-kafka-2")->may_stop);
        }
}

static void an_address_that_is_only_written_differently_is_not_new(void **state _unused_) {
        static const char *const nodes[] = {
                BROKERS(BROKER("h3", "h3")) "}",
                BROKERS(BROKER("fd00::3", "[fd00::3]")) "}",
                BROKERS(BROKER("fd00::3", "fd00::3")) "}",
                BROKERS(BROKER("h3", "@{x}")) "}",
                BROKERS("{\"state\": \"running\", \"address\": \"10.1.0.3\", \"settings\": "
                        "{\"advertised.listeners\": \"REPLICATION-9091://pod.svc:9091\"}}") "}",
        };

        for (size_t i = 0; i < MR_ELEMENTS(nodes); i++) {
                _cleanup_(case_freep) Case *c =
                        judge(ZOOKEEPER_CLUSTER("3", "1"), nodes[i], UNFOLLOWED("2"), NULL);
                assert_true(of(c, "c-kafka-2")->is_ready);
                assert_false(of(c, "c-kafka-2")->may_stop);
        }
}

static void a_member_is_probed_by_its_former_name(void **state _unused_) {
        _cleanup_(case_freep) Case *c = judge(
                ZOOKEEPER_CLUSTER("1", "3"),
                "{\"c-zookeeper-0\": " RUNNING ", \"c-zookeeper-1\": " RUNNING
                ", \"c-zookeeper-2\": " MEMBER "}",
                NULL,
                "{\"members\": {\"c-zookeeper-0\": {\"state\": \"follower\"}, \"c-zookeeper-1\": "
                "{\"state\": \"follower\"}, \"c-zookeeper-2\": {\"state\": \"leader\"}}}");

        assert_says(of(c, "c-zookeeper-2")->waits, "its former address h3");
        assert_true(of(c, "c-zookeeper-2")->may_stop);
        assert_string_equal(probe_expects(c, "zookeeper", "c-zookeeper-2"), "h3");
}

static void a_controller_of_an_old_release_is_known_by_the_voters(void **state _unused_) {
        _cleanup_(case_freep) Case *c =
                judge(KRAFT_CLUSTER(POOL("a", "1", "broker") POOL("b", "3", "controller")),
                      "{\"c-b-1\": " ON("new", "controller.quorum.voters",
                                        "11@x:9090,1@old:9090,2@y:9090") "}",
                      NULL, NULL);

        assert_says(of(c, "c-b-1")->waits, "its former address old");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_broker_that_followers_cannot_reach_restarts_first),
                cmocka_unit_test(other_obstacles_still_count),
                cmocka_unit_test(a_partition_that_it_cannot_follow_does_not_hold_it),
                cmocka_unit_test(an_address_that_is_only_written_differently_is_not_new),
                cmocka_unit_test(a_member_is_probed_by_its_former_name),
                cmocka_unit_test(a_controller_of_an_old_release_is_known_by_the_voters),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
