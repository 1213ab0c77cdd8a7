/* Changes of replication factors. world/replicas.c checks every move of the procedure: it is
 * recorded and throttled, producers can write, and no broker restarts meanwhile. */

#include "tenant-cluster.h"

#include "kafka/trees.h"
#include "several-hosts.h"
#include "sim/world/replicas.h"
#include "store/recovery.h"

#define MIB (INT64_C(1) << 20)
#define OFFSETS "__consumer_offsets"
#define PAUSED ANNOTATION("strimzi.io/pause-reconciliation", "true")
#define RATE_OF_0 "rates.0[\"follower.replication.throttled.rate\"]"

static void run(Sim *sim, uint64_t sec) {
        sim_run(sim, sec * SIM_SEC);
        if (sim->violation)
                fail_msg("%s", sim->violation);
}

static void ask(Sim *sim, int replicas) {
        _cleanup_free_ char *patch = mr_strf("spec: {replicas: %d}", replicas);

        sim_patch(sim, TOPIC, "t", patch);
}

/* Three replicas of the topic need two batches. Kafka's changes are taken into the resource. */
static int set_up_topic(void **state) {
        (void) set_up_empty(state);
        Sim *sim = *state;

        apply_spec(sim, &(Spec){ZOOKEEPER, 3, 1});
        must_settle(sim, 300);
        sim_add_topic(sim, (SimTopic){"t", 9, 1, 50 * MIB});
        mr_tree_set_bool(sim->replicas, "resizes", true);
        put(sim, TOPIC, "t", "replicas: 1");
        sim_patch(sim, "Kafka", "c", "spec: {entityOperator: {topicOperator: {}}}");
        run(sim, 5);
        return 0;
}

static int64_t n_started(const Sim *sim) {
        return mr_tree_get_int(sim->replicas, "started", 0);
}

static const char *phase(Sim *sim) {
        return stored(sim, "Kafka", "c", "status.procedure.phase");
}

static void assert_ends_with(Sim *sim, const char *topic, int replicas) {
        run(sim, 1);
        must_settle(sim, 900);
        run(sim, 3);
        MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                if (mr_streq(mr_tree_get_string(partition, "topic"), topic))
                        assert_int_equal(tree_count(partition, "on"), replicas);
        assert_int_equal(sim_count_moving(sim), 0);
        MR_TREE_EACH_IN (rates, sim->replicas, "rates")
                assert_int_equal(mr_tree_size(rates), 0);
        assert_null(strstr(in_kafka(sim, "Topic", topic, "config"), "throttled"));
        assert_string_equal(phase(sim), "");
        assert_string_equal(stored(sim, TOPIC, "t", "status.replicasChange"), "");
        assert_string_equal(stored(sim, TOPIC, "t", "spec.replicas"),
                            in_kafka(sim, "Topic", "t", "replicas"));
        assert_ready(sim, TOPIC, "t");
}

/* The first batch then takes 50 seconds. */
static void begin_slowly(Sim *sim) {
        sim_patch(sim, TOPIC, "t", ANNOTATION("millrace.io/replication-throttle", "1Mi"));
        ask(sim, 3);
        run(sim, 10);
        assert_true(sim_count_moving(sim) > 0);
}

static void replicas_are_added_and_dropped_in_batches(void **state) {
        Sim *sim = *state;

        begin_slowly(sim);
        assert_true(sim_count_moving(sim) < 9);
        assert_string_equal(text_at(sim->replicas, RATE_OF_0), "1048576");
        assert_string_equal(stored(sim, TOPIC, "t", "status.replicasChange.state"), "ongoing");
        assert_has(stored(sim, "Kafka", "c", "status.procedure.progress"), "of 900.0 MiB done");
        assert_ready(sim, TOPIC, "t");
        run(sim, 60);
        assert_string_equal(stored(sim, TOPIC, "t", "status.replicasChange.message"),
                            "7 of 9 partitions done");
        assert_ends_with(sim, "t", 3);
        ask(sim, 1);
        assert_ends_with(sim, "t", 1);
        assert_int_equal(n_started(sim), 18);
        assert_string_equal(in_kafka(sim, "Topic", "t", "config"), "{}");
        assert_at_rest(sim);
}

static void a_minimum_that_rises_with_the_replicas_blocks_no_writes(void **state) {
        put(*state, TOPIC, "t", "replicas: 3, config: {min.insync.replicas: 3}");
        assert_ends_with(*state, "t", 3);
        assert_string_equal(in_kafka(*state, "Topic", "t", "config[\"min.insync.replicas\"]"), "3");
}

#define OWN_MINIMUM in_kafka(sim, "Topic", "t", "config[\"min.insync.replicas\"]")

static void a_short_topic_has_its_own_minimum_until_it_has_three_replicas(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(7);

        sim_start(sim);
        sim_apply(sim,
                  "{apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, metadata: {name: c}, spec: {"
                  "kafka: {version: 3.9.1, replicas: 3, storage: {type: persistent-claim, size: "
                  "1Gi}, "
                  "listeners: [{name: plain, port: 9092, type: internal, tls: false}]}, "
                  "zookeeper: {replicas: 1, storage: {type: persistent-claim, size: 1Gi}}}}");
        must_settle(sim, 300);
        sim_add_topic(sim, (SimTopic){"t", 9, 1, 50 * MIB});
        mr_tree_set_bool(sim->replicas, "resizes", true);
        put(sim, TOPIC, "t", "replicas: 1");
        run(sim, 20);
        assert_string_equal(OWN_MINIMUM, "1");
        /* The export of a relocation writes the same line. */
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {config: {min.insync.replicas: 2}}}");
        sweep(sim);
        sweep(sim);
        assert_string_equal(OWN_MINIMUM, "1");
        begin_slowly(sim);
        assert_string_equal(OWN_MINIMUM, "1");
        assert_ends_with(sim, "t", 3);
        run(sim, 20);
        assert_string_equal(in_kafka(sim, "Topic", "t", "config"), "{}");
}

static void the_former_number_undoes_finished_batches_too(void **state) {
        begin_slowly(*state);
        run(*state, 60);
        ask(*state, 1);
        run(*state, 20);
        assert_int_equal(sim_count_moving(*state), 0);
        assert_ends_with(*state, "t", 1);
}

static void a_crash_keeps_the_copy_and_its_rate(void **state) {
        Sim *sim = *state;

        begin_slowly(sim);
        sim->link_fails = 100;
        sim_crash(sim);
        run(sim, 10);
        assert_string_equal(text_at(sim->replicas, RATE_OF_0), "1048576");
        sim->link_fails = 0;
        assert_ends_with(sim, "t", 3);
        assert_int_equal(n_started(sim), 9);
}

static void a_crash_in_any_phase_loses_neither_the_change_nor_a_throttle(void **state) {
        static const char *const phases[] = {"Planning", "Throttling", "Moving", "Cleaning"};
        Sim *sim = *state;

        /* For more and fewer replicas, at the start of the phase and after its first writes. */
        for (size_t i = 0; i < 4 * MR_ELEMENTS(phases); i++) {
                if (getenv("MILLRACE_QUICK") && !(i & 2))
                        continue;
                ask(sim, i % 2 ? 1 : 3);
                for (int k = 0; !mr_streq(phase(sim), phases[i / 4]); k++) {
                        assert_true(k < 2000);
                        sim_run(sim, 20 * SIM_MSEC);
                }
                sim_run(sim, i & 2 ? 400 * SIM_MSEC : 0);
                sim_crash(sim);
                assert_ends_with(sim, "t", i % 2 ? 1 : 3);
                assert_string_equal(in_kafka(sim, "Topic", "t", "config"), "{}");
        }
        begin_slowly(sim);
        ask(sim, 1);
        for (int k = 0; !mr_streq(phase(sim), "Cancelling"); k++) {
                assert_true(k < 2000);
                sim_run(sim, 20 * SIM_MSEC);
        }
        sim_crash(sim);
        assert_ends_with(sim, "t", 1);
}

static void a_roll_and_a_change_of_replicas_take_turns(void **state) {
        begin_slowly(*state);
        sim_patch(*state, "Kafka", "c", "spec: {kafka: {jvmOptions: {-Xmx: 600m}}}");
        assert_ends_with(*state, "t", 3);
}

static void more_replicas_than_brokers_wait_for_more_brokers(void **state) {
        Sim *sim = *state;

        ask(sim, 4);
        run(sim, 15);
        assert_unready(sim, TOPIC, "t", "t cannot get 4 replicas: the cluster has too few brokers");
        assert_ready(sim, "Kafka", "c");
        assert_string_equal(phase(sim), "");
        assert_null(strstr(stored(sim, "Kafka", "c", "status.verdict"), "WaitingForYou"));
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {replicas: 4}}");
        assert_ends_with(sim, "t", 4);
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {replicas: 3}}");
        ask(sim, 3);
        assert_ends_with(sim, "t", 3);
        assert_null(sim_node(sim, "c-kafka-3"));
        assert_int_equal(n_started(sim), 18);
}

static void a_paused_topic_moves_nothing(void **state) {
        sim_patch(*state, TOPIC, "t", PAUSED);
        ask(*state, 2);
        run(*state, 30);
        assert_int_equal(n_started(*state), 0);
}

static void a_restored_topic_moves_nothing_without_consent(void **state) {
        Sim *sim = *state;

        sim_stop(sim);
        ask(sim, 2);
        assert_true(store_mark_restored(sim->store, 1, NULL) >= 0);
        sim_start(sim);
        run(sim, 30);
        assert_string_equal(phase(sim), "");
        assert_int_equal(n_started(sim), 0);
}

/* --- without a procedure */

static void assert_direct_change_ends(Sim *sim) {
        assert_string_equal(in_kafka(sim, "Topic", "t", "replicas"), "2");
        assert_string_equal(in_kafka(sim, "Topic", "t", "throttled"), "true");
        mr_tree_remove(sim_entity(sim, "Topic", "t"), "moving");
        run(sim, 10);
        assert_string_equal(in_kafka(sim, "Topic", "t", "throttled"), "");
        assert_string_equal(stored(sim, TOPIC, "t", "status.replicasChange"), "");
        assert_string_equal(phase(sim), "");
        assert_int_equal(n_started(sim), 0);
}

static bool drops_record(const MrPlatform *platform _unused_, const char *kind,
                         const char *ns _unused_, const char *name _unused_) {
        return !mr_streq(kind, "Kafka");
}

static void the_change_waits_until_the_record_is_saved(void **state) {
        ((Sim *) *state)->ops.has_status = drops_record;
        ask(*state, 2);
        run(*state, 120);
        assert_string_equal(in_kafka(*state, "Topic", "t", "replicas"), "1");
        ((Sim *) *state)->ops.has_status = NULL;
        assert_ends_with(*state, "t", 2);
}

static void the_change_is_direct_if_a_broker_stays_away(void **state) {
        sim_hold(*state, "c-kafka-2", "repair");
        sim_node_down(*state, sim_node(*state, "c-kafka-2"), SIM_DOWN);
        ask(*state, 2);
        run(*state, 250);
        assert_string_equal(in_kafka(*state, "Topic", "t", "replicas"), "1");
        run(*state, 100);
        assert_direct_change_ends(*state);
}

static void the_change_waits_for_a_slow_restart(void **state) {
        Sim *sim = *state;

        sim->start_usec = 800 * SIM_SEC;
        sim_ask_restart(sim, "c-kafka-2", "a test");
        run(sim, 10);
        ask(sim, 2);
        run(sim, 350);
        assert_has(stored(sim, "Kafka", "c", "status.procedure.progress.message"),
                   "c-kafka-2 is not ready");
        assert_string_equal(in_kafka(sim, "Topic", "t", "replicas"), "1");
}

static void the_change_is_direct_if_the_cluster_keeps_failing(void **state) {
        Sim *sim = *state;

        sim->apply_fails = 100;
        sim->fails_at_once = true;
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {jvmOptions: {-Xmx: 600m}}}");
        run(sim, 200);
        ask(sim, 2);
        run(sim, 10);
        assert_direct_change_ends(sim);
}

static void a_change_that_an_earlier_version_began_finishes(void **state) {
        Sim *sim = *state;
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, TOPIC, "t");

        sim_stop(sim);
        ask(sim, 2);
        mr_tree_set(status, "replicasChange", tree_of("{targetReplicas: 2, state: ongoing}"));
        assert_int_equal(store_update_status(sim->store, TOPIC, "default", "t", status, 0, NULL),
                         1);
        mr_tree_set_int(sim_entity(sim, "Topic", "t"), "replicas", 2);
        mr_tree_set_int(sim_entity(sim, "Topic", "t"), "moving", 9);
        mr_tree_set_bool(sim_entity(sim, "Topic", "t"), "throttled", true);
        sim_start(sim);
        run(sim, 10);
        assert_direct_change_ends(sim);
}

static void a_batch_removes_the_rates_that_a_direct_change_left(void **state) {
        Sim *sim = *state;

        mr_tree_set(sim->replicas, "rates",
                    tree_of("'0': {follower.replication.throttled.rate: '52428613'}"));
        ask(sim, 2);
        assert_ends_with(sim, "t", 2);
}

/* --- Kafka's own topics */

static void offsets_get_replicas_with_more_brokers_but_not_with_an_upgrade(void **state) {
        Sim *sim = *state;
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");

        sim_stop(sim);
        sim_add_topic(sim, (SimTopic){OFFSETS, 12, 1, MIB});
        mr_tree_remove(status, "internalTopics");
        assert_int_equal(store_update_status(sim->store, "Kafka", "default", "c", status, 0, NULL),
                         1);
        sim_start(sim);
        run(sim, 130);
        assert_ends_with(sim, OFFSETS, 1);
        assert_event(sim, "Kafka", "c", OFFSETS " has fewer replicas than");
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {replicas: 4}}");
        for (int i = 0; i < 6; i++) {
                run(sim, 3);
                sim_crash(sim);
        }
        assert_ends_with(sim, OFFSETS, 3);
        assert_ends_with(sim, "t", 1);
}

static void offsets_follow_a_higher_factor_but_not_a_lower_one(void **state) {
        sim_add_topic(*state, (SimTopic){OFFSETS, 3, 2, MIB});
        sim_patch(*state, "Kafka", "c",
                  "spec: {kafka: {config: {offsets.topic.replication.factor: 1}}}");
        assert_ends_with(*state, OFFSETS, 2);
        sim_patch(*state, "Kafka", "c",
                  "spec: {kafka: {config: {offsets.topic.replication.factor: 3}}}");
        assert_ends_with(*state, OFFSETS, 3);
}

static void a_resource_takes_a_replica_from_the_offsets(void **state) {
        sim_add_topic(*state, (SimTopic){OFFSETS, 3, 3, MIB});
        sim_patch(*state, "Kafka", "c",
                  "spec: {kafka: {config: {offsets.topic.replication.factor: 2}}}");
        put(*state, TOPIC, "offsets", "topicName: " OFFSETS ", replicas: 3");
        assert_ends_with(*state, OFFSETS, 3);
        sim_patch(*state, TOPIC, "offsets", "spec: {replicas: 2}");
        assert_ends_with(*state, OFFSETS, 2);
}

static void the_index_of_remote_segments_follows_its_factor(void **state) {
        sim_add_topic(*state, (SimTopic){"__remote_log_metadata", 3, 1, MIB});
        for (int n = 1; n <= 2; n++) {
                _cleanup_free_ char *patch =
                        mr_strf("spec: {kafka: {config: "
                                "{rlmm.config.remote.log.metadata.topic.replication.factor: %d}}}",
                                n);
                sim_patch(*state, "Kafka", "c", patch);
                assert_ends_with(*state, "__remote_log_metadata", n);
        }
}

#define TEST_TOPIC(f) cmocka_unit_test_setup_teardown(f, set_up_topic, tear_down)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST_TOPIC(replicas_are_added_and_dropped_in_batches),
                cmocka_unit_test(a_short_topic_has_its_own_minimum_until_it_has_three_replicas),
                TEST_TOPIC(a_minimum_that_rises_with_the_replicas_blocks_no_writes),
                TEST_TOPIC(the_former_number_undoes_finished_batches_too),
                TEST_TOPIC(a_crash_keeps_the_copy_and_its_rate),
                TEST_TOPIC(a_crash_in_any_phase_loses_neither_the_change_nor_a_throttle),
                TEST_TOPIC(a_roll_and_a_change_of_replicas_take_turns),
                TEST_TOPIC(more_replicas_than_brokers_wait_for_more_brokers),
                TEST_TOPIC(a_paused_topic_moves_nothing),
                TEST_TOPIC(a_restored_topic_moves_nothing_without_consent),
                TEST_TOPIC(the_change_waits_until_the_record_is_saved),
                TEST_TOPIC(the_change_is_direct_if_a_broker_stays_away),
                TEST_TOPIC(the_change_waits_for_a_slow_restart),
                TEST_TOPIC(the_change_is_direct_if_the_cluster_keeps_failing),
                TEST_TOPIC(a_change_that_an_earlier_version_began_finishes),
                TEST_TOPIC(a_batch_removes_the_rates_that_a_direct_change_left),
                TEST_TOPIC(offsets_get_replicas_with_more_brokers_but_not_with_an_upgrade),
                TEST_TOPIC(offsets_follow_a_higher_factor_but_not_a_lower_one),
                TEST_TOPIC(a_resource_takes_a_replica_from_the_offsets),
                TEST_TOPIC(the_index_of_remote_segments_follows_its_factor),
        };

        return cmocka_run_group_tests_name("factors", tests, NULL, NULL);
}
