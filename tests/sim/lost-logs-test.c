/* Nodes that run, but that the others cannot count on: a voter without its log, and a broker
 * without its session. */

#include "small-cluster.h"

#define STORAGE "storage: {type: persistent-claim, size: 1Gi}"
#define LISTENERS "listeners: [{name: plain, port: 9092, type: internal, tls: false}]"
#define POOL(name, role)                                                                           \
        "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\nmetadata: {name: " name             \
        ", labels: {strimzi.io/cluster: c}}\nspec: {replicas: 3, roles: [" role "], " STORAGE      \
        "}\n---\n"
#define KRAFT(version)                                                                             \
        POOL("kafka", "broker")                                                                    \
        POOL("voters", "controller")                                                               \
        "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\n"                      \
        "spec: {kafka: {version: " version ", " LISTENERS "}}\n"
#define ZOOKEEPER                                                                                  \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\n"                 \
        "spec: {kafka: {version: 3.9.1, replicas: 3, " STORAGE ", " LISTENERS "}, "                \
        "zookeeper: {replicas: 3, " STORAGE "}}\n"

static Sim *running(void **state, const char *yaml) {
        sim_apply(*state, yaml);
        assert_true(sim_settle(*state, 300));
        return *state;
}

static void assert_plan_says(Sim *sim, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", "c");
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(plan, 0, &text);
        if (!strstr(mr_buf_text(&text), words))
                fail_msg("no \"%s\" in %s", words, mr_buf_text(&text));
}

static void assert_restart_waits(Sim *sim, const char *node, const char *words) {
        const int pid = sim_node(sim, node)->pid;

        sim_ask_restart(sim, node, "a test");
        sim_run(sim, 120 * SIM_SEC);
        assert_well(sim);
        assert_int_equal(sim_node(sim, node)->pid, pid);
        assert_plan_says(sim, words);
}

static void lose_log(Sim *sim, const char *node) {
        _cleanup_free_ char *claim = mr_strf("data-%s", node);

        sim_lose_disk(sim, claim, false);
        sim_run(sim, 5 * SIM_SEC);
        assert_true(sim_node_is_up(sim_node(sim, node)));
}

/* A hold takes the node out of the rule that all others must be ready. */
static void assert_does_not_count(Sim *sim, const char *lost, const char *other) {
        lose_log(sim, lost);
        assert_restart_waits(sim, other, "has lost its");
        sim_hold(sim, lost, "a test");
        assert_restart_waits(sim, other, "the quorum needs 2");
}

static void a_controller_without_its_log_does_not_count_in_a_static_quorum(void **state) {
        assert_does_not_count(running(state, KRAFT("3.9.1")), "c-voters-4", "c-voters-5");
}

static void a_zookeeper_server_without_its_log_does_not_count(void **state) {
        assert_does_not_count(running(state, ZOOKEEPER), "c-zookeeper-1", "c-zookeeper-2");
}

static void zookeeper_does_not_grow_while_a_server_lacks_its_log(void **state) {
        Sim *sim = running(state, ZOOKEEPER);

        lose_log(sim, "c-zookeeper-1");
        sim_patch(sim, "Kafka", "c", "spec: {zookeeper: {replicas: 5}}");
        sim_run(sim, 60 * SIM_SEC);
        assert_null(sim_node(sim, "c-zookeeper-3"));
}

/* The second time, its configuration is already that of an empty server. */
static void start_empty_restarts_a_running_zookeeper_server(void **state) {
        Sim *sim = running(state, ZOOKEEPER);

        for (int i = 0; i < 2; i++) {
                const int pid = sim_node(sim, "c-zookeeper-1")->pid;
                lose_log(sim, "c-zookeeper-1");
                assert_int_equal(sim_renew(sim, "c-zookeeper-1"), 0);
                assert_true(sim_settle(sim, 300));
                assert_well(sim);
                assert_int_not_equal(sim_node(sim, "c-zookeeper-1")->pid, pid);
        }
}

static void assert_lapse_holds_restart(Sim *sim) {
        const int pid = sim_node(sim, "c-kafka-2")->pid;

        sim->lapsed = "c-kafka-1";
        assert_restart_waits(sim, "c-kafka-2", "c-kafka-1 has ");
        sim->lapsed = NULL;
        assert_true(sim_settle(sim, 300));
        assert_int_not_equal(sim_node(sim, "c-kafka-2")->pid, pid);
}

static void no_broker_restarts_while_zookeeper_lacks_the_session_of_another(void **state) {
        assert_lapse_holds_restart(running(state, ZOOKEEPER));
}

static void no_broker_restarts_while_the_controller_does_not_hear_from_another(void **state) {
        assert_lapse_holds_restart(running(state, KRAFT("4.3.1")));
}

static void a_stopped_broker_keeps_its_data_while_another_lacks_its_session(void **state) {
        Sim *sim = running(state, ZOOKEEPER);

        assert_int_equal(sim_discard(sim, "c-kafka-2"), 0);
        for (int i = 0; i < 6000 && sim_node_is_up(sim_node(sim, "c-kafka-2")); i++)
                sim_run(sim, 10 * SIM_MSEC);
        sim->lapsed = "c-kafka-1";
        sim_run(sim, 20 * SIM_SEC);
        assert_plan_says(sim, "c-kafka-1 has lost its session");
}

static void a_broker_without_its_session_may_restart(void **state) {
        Sim *sim = running(state, ZOOKEEPER);
        const int pid = sim_node(sim, "c-kafka-1")->pid;

        sim->lapsed = "c-kafka-1";
        sim_ask_restart(sim, "c-kafka-1", "a test");
        sim_run(sim, 60 * SIM_SEC);
        assert_int_not_equal(sim_node(sim, "c-kafka-1")->pid, pid);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST_EMPTY(a_controller_without_its_log_does_not_count_in_a_static_quorum),
                TEST_EMPTY(a_zookeeper_server_without_its_log_does_not_count),
                TEST_EMPTY(zookeeper_does_not_grow_while_a_server_lacks_its_log),
                TEST_EMPTY(start_empty_restarts_a_running_zookeeper_server),
                TEST_EMPTY(no_broker_restarts_while_zookeeper_lacks_the_session_of_another),
                TEST_EMPTY(no_broker_restarts_while_the_controller_does_not_hear_from_another),
                TEST_EMPTY(a_stopped_broker_keeps_its_data_while_another_lacks_its_session),
                TEST_EMPTY(a_broker_without_its_session_may_restart),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
