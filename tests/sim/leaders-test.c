/* Preferred leaders: by writes, on request, after a roll, and away from a demoted broker. */

#include "tenant-cluster.h"

#include "kafka/trees.h"
#include "several-hosts.h"
#include "sim/world/replicas.h"

#define MIB (INT64_C(1) << 20)
#define KIND "KafkaRebalance"
#define APPROVE ANNOTATION("strimzi.io/rebalance", "approve")
#define DEMOTE(ids) ANNOTATION("millrace.io/demoted-brokers", ids)
#define LEADERS "goals: [PreferredLeaderElectionGoal]"

static void settle(Sim *sim) {
        sim_run(sim, 2 * SIM_SEC);
        must_settle(sim, 900);
        sim_run(sim, 61 * SIM_SEC);
        if (sim->violation)
                fail_msg("%s", sim->violation);
}

/* Each of three brokers has all six partitions, and leads two. */
static int set_up_three(void **state) {
        (void) set_up_empty(state);
        Sim *sim = *state;

        apply_spec(sim, &(Spec){ZOOKEEPER, 3, 1});
        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {config: {auto.leader.rebalance.enable: false}}}");
        settle(sim);
        sim_add_topic(sim, (SimTopic){"orders", 6, 3, 100 * MIB});
        mr_tree_set_bool(sim->replicas, "keeps_leaders", true);
        return 0;
}

static int64_t leader_of(const MrTree *partition) {
        return mr_tree_get_int(partition, "leader", atoi(text_at(partition, "on[0]")));
}

static void assert_leads(const Sim *sim, int first, int second, int third) {
        int n_led[4] = {};

        MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                n_led[leader_of(partition)]++;
        assert_int_equal(n_led[0], first);
        assert_int_equal(n_led[1], second);
        assert_int_equal(n_led[2], third);
}

static const char *field(Sim *sim, const char *path) {
        return stored(sim, KIND, "r", path);
}

static void propose(Sim *sim, const char *spec) {
        put(sim, KIND, "r", spec);
        settle(sim);
}

static void approve(Sim *sim) {
        sim_patch(sim, KIND, "r", APPROVE);
        settle(sim);
}

static void the_preferred_leaders_return_after_a_roll(void **state) {
        sim_patch(*state, "Kafka", "c", ANNOTATION("strimzi.io/manual-rolling-update", "true"));
        settle(*state);
        assert_leads(*state, 2, 2, 2);
}

static void roll_with_kafkas_elections(Sim *sim) {
        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {config: {auto.leader.rebalance.enable: true}}}");
        settle(sim);
        sim_check_fingerprints(sim);
        assert_null(sim->violation);
}

static void a_roll_ends_although_kafka_refuses_its_elections(void **state) {
        Sim *sim = *state;

        mr_tree_set_bool(sim->replicas, "refuses_elections", true);
        roll_with_kafkas_elections(sim);
        assert_non_null(strstr(mr_buf_text(&sim->trace), "leaders/1"));
        assert_ready(sim, "Kafka", "c");
}

static void a_roll_gives_a_demoted_broker_no_leaders(void **state) {
        sim_patch(*state, "Kafka", "c", DEMOTE("[1]"));
        settle(*state);
        roll_with_kafkas_elections(*state);
        assert_leads(*state, 3, 0, 3);
}

static void a_roll_returns_more_leaders_than_one_request_takes(void **state) {
        sim_add_topic(*state, (SimTopic){"wide", 3030, 3, 1});
        roll_with_kafkas_elections(*state);
        assert_leads(*state, 1012, 1012, 1012);
}

static void a_broker_that_crashed_leads_again_only_after_a_rebalance(void **state) {
        Sim *sim = *state;
        SimNode *node = sim_node(sim, "c-kafka-0");

        node->restarts++;
        sim_node_restart(sim, node, 5 * SIM_SEC);
        settle(sim);
        assert_leads(sim, 0, 4, 2);
        propose(sim, "");
        assert_string_equal(field(sim, "status.optimizationResult.numLeaderMovements"), "2");
        assert_leads(sim, 0, 4, 2);
        approve(sim);
        assert_string_equal(field(sim, "status.state"), "Ready");
        assert_leads(sim, 2, 2, 2);
}

static void a_request_for_leaders_levels_their_writes_and_fills_no_new_broker(void **state) {
        Sim *sim = *state;

        sim_patch(sim, "Kafka", "c", "spec: {kafka: {replicas: 4}}");
        mr_tree_set(sim->replicas, "writes",
                    tree_of("orders: {'0': 4096000, '1': 1024000, '2': 1024000, '3': 4096000, "
                            "'4': 1024000, '5': 1024000}"));
        settle(sim);
        propose(sim, LEADERS);
        assert_string_equal(field(sim, "status.optimizationResult.numReplicaMovements"), "0");
        assert_string_equal(field(sim, "status.brokerLoad.0.leaderWritesKB"),
                            "{\"after\":4000,\"before\":8000,\"diff\":-4000}");
        assert_string_equal(field(sim, "status.conditions[Warning]"), "");
        approve(sim);
        assert_string_equal(field(sim, "status.state"), "Ready");
        int64_t writes[4] = {};
        MR_TREE_EACH_IN (partition, sim->replicas, "partitions") {
                assert_false(tree_has_number(mr_tree_get(partition, "on"), 3));
                writes[leader_of(partition)] += partition_at % 3 ? 1 : 4;
        }
        assert_memory_equal(writes, ((int64_t[]){4, 4, 4, 0}), sizeof(writes));
}

static void a_demoted_broker_keeps_its_replicas_and_leads_none(void **state) {
        Sim *sim = *state;

        settle(sim); /* until a probe has seen the topic */
        sim_patch(sim, "Kafka", "c", DEMOTE("[1]"));
        settle(sim);
        assert_leads(sim, 3, 0, 3);
        sim_add_topic(sim, (SimTopic){"late", 2, 3, MIB});
        settle(sim);
        settle(sim);
        MR_TREE_EACH_IN (partition, sim->replicas, "partitions") {
                assert_string_equal(text_at(partition, "on[2]"), "1");
                assert_int_not_equal(leader_of(partition), 1);
        }
        assert_string_equal(stored(sim, "Kafka", "c", "status.procedure"), "");
        sim_patch(sim, "Kafka", "c", DEMOTE("[]"));
        propose(sim, LEADERS);
        approve(sim);
        assert_in_range(atoi(field(sim, "status.brokerLoad.1.leaders.after")), 2, 3);
}

static void a_demoted_broker_hands_back_what_it_got_in_a_failure(void **state) {
        Sim *sim = *state;

        sim_patch(sim, "Kafka", "c", DEMOTE("[1]"));
        settle(sim);
        sim_run(sim, 3600 * SIM_SEC);
        mr_tree_set_int(mr_tree_find(sim->replicas, "partitions[0]", false), "leader", 1);
        settle(sim);
        assert_leads(sim, 3, 0, 3);
}

static void changing_leaders_keeps_min_insync_replicas(void **state) {
        Sim *sim = *state;

        sim_add_topic(sim, (SimTopic){"pairs", 3, 2, MIB});
        MrTree *options = mr_tree_need_map(sim_entity(sim, "Topic", "pairs"), "config");
        mr_tree_set_string(options, "min.insync.replicas", "3");
        settle(sim);
        sim_patch(sim, "Kafka", "c", DEMOTE("[1]"));
        for (int i = 0; i < 600; i++) {
                sim_run(sim, 100 * SIM_MSEC);
                assert_string_equal(mr_tree_get_string(options, "min.insync.replicas"), "3");
        }
        assert_string_equal(text_at(sim->replicas, "partitions[7].on"), "[2,1]");
}

static void a_proposal_from_before_a_demotion_is_stale(void **state) {
        propose(*state, "");
        sim_patch(*state, "Kafka", "c", DEMOTE("[0]"));
        approve(*state);
        assert_unready(*state, KIND, "r", "other brokers are demoted now");
        assert_leads(*state, 0, 3, 3);
}

#define THREE(f) cmocka_unit_test_setup_teardown(f, set_up_three, tear_down)

int main(void) {
        const struct CMUnitTest tests[] = {
                THREE(the_preferred_leaders_return_after_a_roll),
                THREE(a_roll_ends_although_kafka_refuses_its_elections),
                THREE(a_roll_gives_a_demoted_broker_no_leaders),
                THREE(a_roll_returns_more_leaders_than_one_request_takes),
                THREE(a_broker_that_crashed_leads_again_only_after_a_rebalance),
                THREE(a_request_for_leaders_levels_their_writes_and_fills_no_new_broker),
                THREE(a_demoted_broker_keeps_its_replicas_and_leads_none),
                THREE(a_demoted_broker_hands_back_what_it_got_in_a_failure),
                THREE(changing_leaders_keeps_min_insync_replicas),
                THREE(a_proposal_from_before_a_demotion_is_stale),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
