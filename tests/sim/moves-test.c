/* Moves against what real Kafka does with eligible leaders, throttles, cordons and registrations.
 * tests/stack/moves.py shows each of those rules on real brokers. */

#include "tenant-cluster.h"

#include "approvals.h"
#include "reconcile/report/summary.h"
#include "slips/slips.h"

#define MINIMUM "min.insync.replicas"
#define CORDON "cordoned.log.dirs"
#define FOLLOWER_RATE "follower.replication.throttled.rate"
#define CLAIM "storage: {type: persistent-claim, size: 1Gi}"
#define POOL(name, n, roles)                                                                       \
        "---\napiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaNodePool\n"                         \
        "metadata: {name: " name ", labels: {strimzi.io/cluster: c}}\n"                            \
        "spec: {replicas: " #n ", roles: [" roles "], " CLAIM "}\n"
#define KAFKA(version, more)                                                                       \
        "---\napiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\n"            \
        "spec: {kafka: {version: " version ", config: {" MINIMUM ": 2}, "                          \
        "listeners: [{name: plain, port: 9092, type: internal, tls: false}]}" more "}\n"
/* The topics are orders on 4,3,2; pairs on 4,3 and 3,2 and 2,1; and single on 4. */
#define FIVE(version) POOL("b", 5, "broker") POOL("v", 1, "controller") KAFKA(version, "")
#define ENSEMBLE(version)                                                                          \
        POOL("b", 5, "broker") KAFKA(version, ", zookeeper: {replicas: 1, " CLAIM "}")
#define SCALE(n) "set KafkaNodePool/b spec.replicas=" #n
#define SET_TOPIC(name, n) "set KafkaTopic/" name " spec.config[\"" MINIMUM "\"]=" #n
#define SET_CLUSTER(n) "set Kafka/c spec.kafka.config[\"" MINIMUM "\"]=" #n
#define ANNOTATE(key, value) "set Kafka/c metadata.annotations[\"" key "\"]=\"" value "\""

static int set_up_cluster(void **state) {
        Slip *slip = mr_new(Slip, 1);

        *slip = slip_set_up(&(SlipCluster){"moves", SIM_HOSTS, 0, *state}, 1);
        *state = slip;
        assert_well(slip->sim);
        return 0;
}

static int tear_down_cluster(void **state) {
        if (getenv("MILLRACE_SIM_TEST"))
                fputs(mr_buf_text(&((Slip *) *state)->sim->trace), stderr);
        slip_done(*state);
        free(*state);
        return 0;
}

static Sim *sim_of(void **state) {
        return ((Slip *) *state)->sim;
}

static void run(void **state, uint64_t sec) {
        sim_run(sim_of(state), sec * SIM_SEC);
        assert_well(sim_of(state));
}

static void play(void **state, const char *steps) {
        slip_play(*state, steps);
        run(state, 20);
}

static SimCluster *cluster_of(void **state) {
        return sim_of(state)->kafka->clusters.items[0];
}

static const SimAssignment *seen(void **state, const char *topic, int index) {
        return &sim_kafka_partition(sim_of(state), topic, index)->assignment;
}

static MrTree *topic_options(void **state, const char *topic) {
        return sim_kafka_partition(sim_of(state), topic, 0)->topic->config;
}

/* The id "" is for all brokers. */
static MrTree *broker_options(void **state, const char *id) {
        return mr_tree_need_map(cluster_of(state)->configs, id);
}

static const char *option(const MrTree *options, const char *key) {
        return mr_tree_get_string(options, key) ?: "";
}

static const char *status(void **state, const char *path) {
        _cleanup_free_ char *whole = mr_strf("status.%s", path);

        return stored(sim_of(state), "Kafka", "c", whole);
}

static void assert_plan_says(void **state, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim_of(state), "Kafka", "c");
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(plan, 0, &text);
        assert_has(mr_buf_text(&text), words);
}

static bool exists(void **state, const char *node) {
        return sim_node(sim_of(state), node);
}

static bool is_registered(void **state, int id) {
        SIM_EACH (broker, cluster_of(state)->brokers)
                if (broker->id == id && broker->process)
                        return true;
        return false;
}

/* The service manager has tried to start it again. */
static void lose_broker(void **state, const char *node) {
        sim_node(sim_of(state), node)->restarts = 1;
        sim_kafka_take_down(sim_of(state), node, false);
        run(state, 15);
}

static void begin_slowly(void **state, const char *steps) {
        sim_of(state)->kafka->is_slow = true;
        play(state, steps);
        assert_string_equal(status(state, "procedure.phase"), "Moving");
}

/* --- eligible leaders */

static void a_batch_lowers_no_minimum_over_an_offline_partition(void **state) {
        /* Broker 3 gets single-1. */
        play(state, "set KafkaTopic/single spec.partitions=2");
        lose_broker(state, "c-b-4");
        play(state, SCALE(3));
        run(state, 30);
        assert_false(sim_ids_has(&seen(state, "orders", 0)->replicas, 4));
        assert_true(sim_ids_has(&seen(state, "single", 0)->elr, 4));
        play(state, "heal c-b-4");
        assert_false(exists(state, "c-b-3") || exists(state, "c-b-4"));
        assert_string_equal(option(topic_options(state, "single"), MINIMUM), "");
}

static void a_lowered_minimum_waits_for_the_leader_and_other_moves_go_on(void **state) {
        play(state, "set KafkaTopic/single spec.partitions=2");
        begin_slowly(state, SCALE(4));
        assert_string_equal(option(topic_options(state, "single"), MINIMUM), "1");
        lose_broker(state, "c-b-3");
        play(state, SCALE(3) "; daemon");
        sim_of(state)->kafka->is_slow = false;
        run(state, 40);
        assert_true(sim_ids_has(&seen(state, "single", 1)->elr, 3));
        assert_false(sim_ids_has(&seen(state, "orders", 0)->replicas, 3));
        assert_plan_says(state, "stays at 1, as a move left it, until single-1 has a leader");
        play(state, SCALE(4) "; heal c-b-3");
        assert_int_equal(seen(state, "single", 1)->leader, 3);
        assert_string_equal(option(topic_options(state, "single"), MINIMUM), "");
        assert_string_equal(status(state, "procedure"), "");
}

static void a_drift_of_the_minimum_is_undone_only_when_all_have_leaders(void **state) {
        play(state, SET_TOPIC("single", 1));
        play(state, "down c-b-4; daemon");
        mr_tree_set_string(broker_options(state, ""), MINIMUM, "1");
        mr_tree_set_string(topic_options(state, "single"), MINIMUM, "2");
        run(state, 60);
        assert_true(sim_ids_has(&seen(state, "single", 0)->elr, 4));
        assert_under_way(sim_of(state), "single", "1 offline partition");
        assert_plan_says(state, "would make Kafka forget");
        play(state, "heal c-b-4");
        assert_string_equal(option(broker_options(state, ""), MINIMUM), "2");
        assert_string_equal(option(topic_options(state, "single"), MINIMUM), "1");
}

static void a_users_minimum_that_loses_nothing_goes_ahead_with_a_warning(void **state) {
        play(state, "down c-b-4; " SET_TOPIC("orders", 1) "; " SET_CLUSTER(1));
        assert_string_equal(option(topic_options(state, "orders"), MINIMUM), "1");
        assert_string_equal(option(broker_options(state, ""), MINIMUM), "1");
        assert_event(sim_of(state), TOPIC, "orders", "makes Kafka forget");
        assert_event(sim_of(state), "Kafka", "c", "millrace elects the only replica");
        assert_int_equal(seen(state, "single", 0)->elr.n, 0);
        play(state, "heal c-b-4");
        assert_int_equal(seen(state, "single", 0)->leader, 4);
}

static void a_users_minimum_over_an_offline_pair_needs_an_approval(void **state) {
        Sim *sim = sim_of(state);

        play(state, "down c-b-4; down c-b-3; " SET_CLUSTER(1) "; " SET_TOPIC(
                            "pairs", 1) " spec.config[\"segment.ms\"]=7000000");
        assert_int_equal(seen(state, "pairs", 0)->elr.n, 2);
        assert_string_equal(option(topic_options(state, "pairs"), "segment.ms"), "7000000");
        assert_has(sim_approval(sim, "Kafka", "c", "EligibleLeaders", "loss"),
                   "1 offline partition;");
        assert_true(sim_approve(sim, TOPIC, "pairs", "EligibleLeaders"));
        run(state, 30);
        assert_string_equal(option(topic_options(state, "pairs"), MINIMUM), "1");
        assert_string_equal(option(broker_options(state, ""), MINIMUM), "2");
        assert_true(sim_approve(sim, "Kafka", "c", "EligibleLeaders"));
        run(state, 30);
        assert_string_equal(option(broker_options(state, ""), MINIMUM), "1");
}

static void a_users_minimum_that_waits_goes_ahead_when_the_brokers_return(void **state) {
        play(state, "down c-b-4; down c-b-3; " SET_CLUSTER(1) "; " SET_TOPIC(
                            "pairs", 1) "; heal c-b-3; heal c-b-4");
        assert_int_equal(seen(state, "pairs", 0)->isr.n, 2);
        assert_string_equal(option(broker_options(state, ""), MINIMUM), "1");
        assert_string_equal(option(topic_options(state, "pairs"), MINIMUM), "1");
}

/* --- rates */

static void a_restarted_broker_catches_up_during_a_batch(void **state) {
        begin_slowly(state, ANNOTATE("millrace.io/replication-throttle", "1Mi") "; " SCALE(4));
        play(state, "down c-b-2; heal c-b-2");
        assert_true(sim_ids_has(&seen(state, "orders", 0)->isr, 2));
        assert_int_equal(seen(state, "orders", 0)->adding.n, 1);
        assert_has(option(topic_options(state, "orders"), "leader.replication.throttled.replicas"),
                   "0:4");
}

static void a_cluster_wide_rate_is_named_and_yields_to_a_users_throttle(void **state) {
        mr_tree_set_string(broker_options(state, ""), FOLLOWER_RATE, "1073741824");
        begin_slowly(state, SCALE(4));
        assert_has(status(state, "conditions[Reconciling].message"),
                   "at up to 1.0 GiB/s, the cluster-wide " FOLLOWER_RATE);
        assert_string_equal(option(broker_options(state, "4"), FOLLOWER_RATE), "");
        play(state, ANNOTATE("millrace.io/replication-throttle", "1Mi"));
        assert_has(status(state, "conditions[Reconciling].message"), "at up to 1.0 MiB/s");
        assert_string_equal(option(broker_options(state, "4"), FOLLOWER_RATE), "1048576");
        assert_string_equal(option(broker_options(state, ""), FOLLOWER_RATE), "1073741824");
}

static void kafka_3_8_is_throttled_despite_a_cluster_wide_rate(void **state) {
        mr_tree_set_string(broker_options(state, ""), FOLLOWER_RATE, "1000");
        begin_slowly(state, SCALE(4));
        assert_string_not_equal(option(broker_options(state, "4"), FOLLOWER_RATE), "");
}

static void the_throttle_of_cruise_control_applies(void **state) {
        begin_slowly(
                state,
                "set Kafka/c "
                "spec.cruiseControl.config={\"default.replication.throttle\":5000000}; " SCALE(4));
        run(state, 100);
        assert_string_equal(option(broker_options(state, "4"), FOLLOWER_RATE), "5000000");
}

static void the_excluded_topics_of_cruise_control_apply(void **state) {
        play(state, "set Kafka/c "
                    "spec.cruiseControl.config={\"topics.excluded.from.partition.movement\":\"pa.*"
                    "\",\"goals\":\"x\"}");
        put(sim_of(state), "KafkaRebalance", "r", "");
        run(state, 30);
        assert_string_equal(stored(sim_of(state), "KafkaRebalance", "r",
                                   "status.optimizationResult.excludedTopics"),
                            "[\"pairs\"]");
        assert_event(sim_of(state), "Kafka", "c", "no effect of goals;");
}

static void a_throttle_of_a_few_bytes_is_a_warning(void **state) {
        put(sim_of(state), "KafkaRebalance", "r", "replicationThrottle: 10");
        run(state, 10);
        assert_event(sim_of(state), "Kafka", "c", "the KafkaRebalance r is 10 bytes a second");
        assert_has(stored(sim_of(state), "KafkaRebalance", "r", "status.conditions[Warning]"),
                   "10 bytes a second");
}

static void a_plan_shows_the_steps_of_a_batch_as_one_line(void **state) {
        Sim *sim = sim_of(state);
        _cleanup_buf_ MrBuf text = {};

        sim_patch(sim, "KafkaNodePool", "b", "spec: {replicas: 4}");
        for (int i = 0; i < 3000 && text.size == 0; i++) {
                sim_run(sim, 10 * SIM_MSEC);
                _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", "c");
                if (mr_streq(status(state, "procedure.phase"), "Throttling"))
                        summary_print(mr_tree_get(plan, "steps"), "", &text);
        }
        assert_has(mr_buf_text(&text), " settings: throttle the move of 3 partitions (alter)\n");
        assert_null(strstr(mr_buf_text(&text), "→"));
}

/* --- cordons */

static void a_leaving_broker_is_cordoned_and_the_next_with_its_id_is_not(void **state) {
        begin_slowly(state, SCALE(4));
        put(sim_of(state), TOPIC, "late", "partitions: 5, replicas: 1");
        run(state, 10);
        for (int i = 0; i < 5; i++)
                assert_int_not_equal(seen(state, "late", i)->leader, 4);
        sim_of(state)->kafka->is_slow = false;
        play(state, "daemon");
        assert_false(exists(state, "c-b-4"));
        play(state, SCALE(5));
        assert_true(exists(state, "c-b-4"));
        assert_string_equal(option(broker_options(state, "4"), CORDON), "");
        assert_string_equal(status(state, "cordonedBrokers"), "");
}

static void a_cancelled_or_impossible_scale_down_leaves_no_cordon(void **state) {
        begin_slowly(state, SCALE(4));
        assert_string_equal(option(broker_options(state, "4"), CORDON), "*");
        play(state, ANNOTATE("millrace.io/procedure", "cancel"));
        assert_string_equal(option(broker_options(state, "4"), CORDON), "");
        play(state, SCALE(2) " & " ANNOTATE("millrace.io/procedure", "pause"));
        assert_plan_says(state, "too few brokers");
        assert_string_equal(option(broker_options(state, "4"), CORDON), "");
}

static void a_scale_down_takes_its_partitions_off_a_cordoned_broker_too(void **state) {
        mr_tree_set_string(broker_options(state, "2"), CORDON, "*");
        play(state, SCALE(4));
        assert_false(exists(state, "c-b-4"));
        assert_false(sim_ids_has(&seen(state, "orders", 0)->replicas, 2));
        assert_true(sim_ids_has(&seen(state, "pairs", 1)->replicas, 2));
        assert_string_equal(option(broker_options(state, "2"), CORDON), "*");
}

static void a_scale_down_that_a_cordon_prevents_holds_back_no_restart(void **state) {
        int pid = sim_node(sim_of(state), "c-b-0")->pid;

        mr_tree_set_string(broker_options(state, "2"), CORDON, "*");
        play(state, SCALE(3) "; restart c-b-0");
        assert_plan_says(state, "too few brokers would remain for the replicas of orders");
        assert_event(sim_of(state), "Kafka", "c", "c-b-2 is cordoned");
        assert_int_not_equal(sim_node(sim_of(state), "c-b-0")->pid, pid);
}

static void a_rebalance_leaves_the_partitions_of_a_cordoned_broker_alone(void **state) {
        mr_tree_set_string(broker_options(state, "3"), CORDON, "*");
        put(sim_of(state), "KafkaRebalance", "r", "");
        sim_patch(sim_of(state), "KafkaRebalance", "r",
                  ANNOTATION("strimzi.io/rebalance-auto-approval", "true"));
        run(state, 120);
        assert_ready(sim_of(state), "KafkaRebalance", "r");
        assert_true(sim_ids_has(&seen(state, "orders", 0)->replicas, 3));
}

/* --- registrations, and a cold start */

static void kafka_3_forgets_a_removed_broker_but_not_one_that_is_down(void **state) {
        play(state, SCALE(4) "; daemon; down c-b-0");
        assert_false(is_registered(state, 4));
        assert_true(is_registered(state, 0));
        assert_string_equal(status(state, "registeredNodeIds"), "[1,2,3,0]");
}

static void a_node_that_loses_its_broker_role_is_unregistered(void **state) {
        play(state, "set KafkaNodePool/v spec.roles=[\"controller\"]");
        assert_true(exists(state, "c-v-3"));
        assert_false(is_registered(state, 3));
}

/* The brokers have run for longer than a start takes. */
static void a_view_without_topics_after_a_cold_start_changes_nothing(void **state) {
        int pid = sim_node(sim_of(state), "c-b-0")->pid;

        play(state, ANNOTATE("millrace.io/scale-down", "manual") "; " SCALE(4));
        cluster_of(state)->is_cold = true;
        play(state, "daemon; restart c-b-0");
        assert_true(exists(state, "c-b-4"));
        assert_int_equal(sim_node(sim_of(state), "c-b-0")->pid, pid);
        cluster_of(state)->is_cold = false;
        run(state, 90);
        assert_int_not_equal(sim_node(sim_of(state), "c-b-0")->pid, pid);
}

#define TEST_ON(f, yaml)                                                                           \
        cmocka_unit_test_prestate_setup_teardown(f, set_up_cluster, tear_down_cluster,             \
                                                 (void *) (yaml))

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST_ON(a_batch_lowers_no_minimum_over_an_offline_partition, FIVE("4.3.1")),
                TEST_ON(a_lowered_minimum_waits_for_the_leader_and_other_moves_go_on,
                        FIVE("4.3.1")),
                TEST_ON(a_drift_of_the_minimum_is_undone_only_when_all_have_leaders, FIVE("4.3.1")),
                TEST_ON(a_users_minimum_that_loses_nothing_goes_ahead_with_a_warning,
                        FIVE("4.3.1")),
                TEST_ON(a_users_minimum_over_an_offline_pair_needs_an_approval, FIVE("4.3.1")),
                TEST_ON(a_users_minimum_that_waits_goes_ahead_when_the_brokers_return,
                        FIVE("4.3.1")),
                TEST_ON(a_restarted_broker_catches_up_during_a_batch, FIVE("4.3.1")),
                TEST_ON(a_cluster_wide_rate_is_named_and_yields_to_a_users_throttle, FIVE("4.3.1")),
                TEST_ON(kafka_3_8_is_throttled_despite_a_cluster_wide_rate, ENSEMBLE("3.8.1")),
                TEST_ON(the_throttle_of_cruise_control_applies, FIVE("4.3.1")),
                TEST_ON(the_excluded_topics_of_cruise_control_apply, FIVE("4.3.1")),
                TEST_ON(a_throttle_of_a_few_bytes_is_a_warning, FIVE("4.3.1")),
                TEST_ON(a_plan_shows_the_steps_of_a_batch_as_one_line, FIVE("4.3.1")),
                TEST_ON(a_leaving_broker_is_cordoned_and_the_next_with_its_id_is_not,
                        FIVE("4.4.0")),
                TEST_ON(a_cancelled_or_impossible_scale_down_leaves_no_cordon, FIVE("4.4.0")),
                TEST_ON(a_scale_down_takes_its_partitions_off_a_cordoned_broker_too, FIVE("4.4.0")),
                TEST_ON(a_scale_down_that_a_cordon_prevents_holds_back_no_restart, FIVE("4.4.0")),
                TEST_ON(a_rebalance_leaves_the_partitions_of_a_cordoned_broker_alone,
                        FIVE("4.4.0")),
                TEST_ON(kafka_3_forgets_a_removed_broker_but_not_one_that_is_down, FIVE("3.9.1")),
                TEST_ON(a_node_that_loses_its_broker_role_is_unregistered,
                        POOL("b", 3, "broker") POOL("v", 1, "controller, broker")
                                KAFKA("4.3.1", "")),
                TEST_ON(a_view_without_topics_after_a_cold_start_changes_nothing,
                        ENSEMBLE("3.9.1")),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
