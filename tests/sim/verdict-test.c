/* The verdict of a cluster, against a Kafka that holds messages. The topic "single" has its only
 * replica on the last broker. "orders" has three replicas and needs two, and "pairs" has two. */

#include "sdk/verdict.h"
#include "slips/slips.h"
#include "tenant-cluster.h"

#define _cleanup_slip_ _cleanup_(slip_done)
#define KAFKA(sim, path) stored((sim), "Kafka", "c", "status." path)
#define assert_verdict(sim, state, words)                                                          \
        do {                                                                                       \
                assert_well(sim);                                                                  \
                assert_has(KAFKA(sim, "verdict"), "\"state\":\"" state "\"");                      \
                assert_has(KAFKA(sim, "verdict"), words);                                          \
                assert_in_range(strlen(KAFKA(sim, "verdict.message")), 10, 100);                   \
        } while (0)
#define LABELS                                                                                     \
        "{kind=\"Kafka\",namespace=\"default\",resource_namespace=\"default\","                    \
        "strimzi_io_cluster=\"c\",name=\"c\""

static Slip cluster(const char *name) {
        const SlipCluster *one = slip_clusters;

        while (!mr_streq(one->name, name))
                one++;
        return slip_set_up(one, 1);
}

static const char *of_topics(Sim *sim) {
        _cleanup_(mr_tree_freep) MrTree *answer = mr_tree_new_map();

        mr_tree_set(answer, "all", sim_verdicts(sim, "Kafka", "c"));
        return text_at(answer, "all");
}

static void an_offline_topic_is_named_without_a_write_to_its_resource(void **state _unused_) {
        static const char *const names[] = {"hosts-dual", "hosts-zookeeper", "pods-dual"};

        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                _cleanup_slip_ Slip slip = cluster(names[i]);
                const char *node = i == 1 ? "c-kafka-2" : "c-dual-2";
                Sim *sim = slip.sim;
                assert_verdict(sim, "Healthy", "all nodes are ready");
                _cleanup_free_ char *version =
                        mr_strdup(stored(sim, TOPIC, "single", "metadata.resourceVersion"));
                sim_kafka_take_down(sim, node, false);
                sim_run(sim, 50 * SIM_SEC);
                assert_verdict(sim, "Offline", "1 partition of single has no leader; ");
                assert_has(KAFKA(sim, "verdict.message"), node);
                assert_string_equal(KAFKA(sim, "verdict.affected"), "[\"single\"]");
                assert_string_equal(of_topics(sim),
                                    "{\"entities\":{\"orders\":\"RedundancyLost\",\"pairs\":"
                                    "\"RedundancyLost\",\"single\":\"Offline\"},\"others\":"
                                    "\"Healthy\"}");
                assert_string_equal(stored(sim, TOPIC, "single", "metadata.resourceVersion"),
                                    version);
                sim_kafka_heal(sim, node);
                assert_true(sim_settle(sim, 600));
                assert_verdict(sim, "Healthy", "");
                assert_string_equal(of_topics(sim), "{\"entities\":{},\"others\":\"Healthy\"}");
        }
}

static void the_verdict_worsens_with_each_lost_broker(void **state _unused_) {
        _cleanup_slip_ Slip slip = cluster("hosts-jbod");
        _cleanup_buf_ MrBuf metrics = {};

        slip_play(&slip, "set KafkaTopic/pairs "
                         "metadata.annotations[\"millrace.io/confirm-deletion\"]=\"true\"; "
                         "delete KafkaTopic/pairs; down c-voters-3");
        assert_verdict(slip.sim, "RedundancyLost", "c-voters-3 is down");
        slip_play(&slip, "heal c-voters-3; down c-brokers-0");
        assert_verdict(slip.sim, "RedundancyLost", "1 partition of orders lacks a replica");
        slip_play(&slip, "down c-brokers-1");
        assert_verdict(slip.sim, "WritesRefused", "of orders is below min.insync.replicas");
        assert_string_equal(KAFKA(slip.sim, "verdict.details"),
                            "c-brokers-0 and c-brokers-1 are down");
        sim_metrics(slip.sim, &metrics);
        assert_has(mr_buf_text(&metrics),
                   "\nmillrace_verdict" LABELS ",verdict=\"WritesRefused\"} 1\n");
        assert_has(mr_buf_text(&metrics), "\nmillrace_verdict_affected" LABELS
                                          ",verdict=\"WritesRefused\",affected=\"orders\"} 1\n");
        slip_play(&slip, "down c-brokers-2");
        assert_verdict(slip.sim, "Offline", "no broker runs");
        assert_string_equal(of_topics(slip.sim), "{\"entities\":{},\"others\":\"Offline\"}");
}

static void a_lost_quorum_with_lost_brokers_is_an_outage(void **state _unused_) {
        _cleanup_slip_ Slip slip = cluster("hosts-dual");

        slip_play(&slip, "kill c-dual-1 & kill c-dual-2");
        sim_run(slip.sim, 60 * SIM_SEC);
        assert_verdict(slip.sim, "Offline", "c-dual-1 and c-dual-2 are down");
}

static void a_broker_that_only_the_daemon_cannot_reach_is_no_outage(void **state _unused_) {
        _cleanup_slip_ Slip slip = cluster("hosts-dual");

        SIM_EACH (process, slip.sim->kafka->processes)
                process->is_out_of_reach = process->id > 0;
        for (int i = 0; i < 90; i++) {
                sim_run(slip.sim, SIM_SEC);
                assert_string_equal(KAFKA(slip.sim, "verdict.state"), "Healthy");
        }
}

static void a_frozen_broker_shows_within_half_a_minute(void **state _unused_) {
        for (uint64_t phase = 0; phase < 60; phase += 20) {
                _cleanup_slip_ Slip slip = cluster("hosts-jbod");
                sim_run(slip.sim, phase * SIM_SEC);
                sim_kafka_freeze(slip.sim, "c-brokers-2");
                sim_run(slip.sim, 30 * SIM_SEC);
                assert_verdict(slip.sim, "Offline", "1 partition of single has no leader");
        }
}

static void a_frozen_majority_is_an_outage_within_half_a_minute(void **state _unused_) {
        _cleanup_slip_ Slip slip = cluster("hosts-dual");

        sim_kafka_freeze(slip.sim, "c-dual-1");
        sim_kafka_freeze(slip.sim, "c-dual-2");
        for (int i = 0; i < 3; i++) {
                sim_run(slip.sim, 30 * SIM_SEC);
                assert_verdict(slip.sim, "Offline", "c-dual-1 and c-dual-2 do not answer");
        }
        _cleanup_(mr_tree_freep) MrTree *description = sim_describe(slip.sim, "Kafka", "c");
        assert_has(text_at(description, "nodes[0].waits"), "answers, but");
        assert_has(text_at(description, "nodes[1].waits"), "does not answer");
}

static void a_quorum_that_has_grown_counts_all_its_voters(void **state _unused_) {
        _cleanup_slip_ Slip slip = cluster("hosts-jbod");
        Sim *sim = slip.sim;

        slip_play(&slip, "set KafkaNodePool/voters spec.replicas=1");
        assert_true(sim_settle(sim, 600));
        sim_patch(sim, "KafkaNodePool", "voters", "spec: {replicas: 3}");
        for (int i = 0; i < 600; i++) {
                sim_run(sim, 100 * SIM_MSEC);
                assert_string_not_equal(KAFKA(sim, "verdict.state"), "WaitingForYou");
        }
        assert_verdict(sim, "Healthy", "");
        slip_play(&slip, "kill c-voters-4 & kill c-voters-5 & kill c-brokers-0");
        assert_verdict(sim, "Offline", "no majority");
        assert_null(strstr(KAFKA(sim, "conditions[Warning]"), "vote yet"));
}

/* `millctl wait` asks for a view, and the broker may go while that is being read. */
static void a_removal_is_complete_only_with_a_view_from_after_it(void **state _unused_) {
        _cleanup_slip_ Slip slip = cluster("hosts-zookeeper");
        Sim *sim = slip.sim;

        sim_patch(sim, "Kafka", "c", ANNOTATION("strimzi.io/skip-broker-scaledown-check", "true"));
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {replicas: 2}}");
        for (int i = 0; i < 3000 && sim_node(sim, "c-kafka-2"); i++)
                sim_run(sim, 20 * SIM_MSEC);
        for (int i = 0; i < 3000 && mr_streq(KAFKA(sim, "conditions[Reconciling].status"), "True");
             i++)
                sim_run(sim, 20 * SIM_MSEC);
        assert_verdict(sim, "Offline", "single");
}

static void a_description_says_what_a_restart_and_a_deletion_cost(void **state _unused_) {
        _cleanup_slip_ Slip slip = cluster("hosts-dual");

        sim_run(slip.sim, 70 * SIM_SEC); /* until a view has the topics */
        _cleanup_(mr_tree_freep) MrTree *description = sim_describe(slip.sim, "Kafka", "c");
        assert_string_equal(text_at(description, "nodes[0].interrupts"), "");
        assert_has(text_at(description, "nodes[2].interrupts"), "single");
        assert_string_equal(text_at(description, "nodes[2].storage[0].deleteClaim"), "true");
}

static void brokers_whose_pool_is_gone_are_described_in_plain_words(void **state _unused_) {
        _cleanup_slip_ Slip slip = cluster("hosts-static");

        slip_play(&slip, "delete KafkaNodePool/brokers; " SLIP_ADD_POOL("\"broker\""));
        _cleanup_(mr_tree_freep) MrTree *description = sim_describe(slip.sim, "Kafka", "c");
        _cleanup_buf_ MrBuf text = {};
        mr_json_write(description, 0, &text);
        assert_string_equal(text_at(description, "unspecified[2].name"), "c-brokers-2");
        assert_string_equal(text_at(description, "unspecified[2].state"), "running");
        assert_null(strstr(text.data, "kafka-reassign-partitions"));
        assert_null(strstr(KAFKA(slip.sim, "conditions[Ready].message"), "what is still missing"));
}

static void an_outage_outranks_a_move(void **state _unused_) {
        _cleanup_slip_ Slip slip = cluster("hosts-jbod");
        Sim *sim = slip.sim;

        slip_play(&slip, "set KafkaNodePool/brokers spec.replicas=4");
        put(sim, TOPIC, "wide", "partitions: 8, replicas: 2");
        assert_true(sim_settle(sim, 600));
        sim_patch(sim, "KafkaNodePool", "brokers", "spec: {replicas: 3}");
        for (int i = 0; i < 600 && !*KAFKA(sim, "procedure.progress"); i++)
                sim_run(sim, 100 * SIM_MSEC);
        assert_verdict(sim, "Changing", "");
        sim_kafka_take_down(sim, "c-brokers-2", false);
        sim_run(sim, 20 * SIM_SEC);
        assert_string_not_equal(KAFKA(sim, "procedure"), "");
        assert_verdict(sim, "Offline", "single");
}

static void a_pause_and_an_approval_wait_for_the_user(void **state _unused_) {
        _cleanup_slip_ Slip slip = cluster("hosts-dual");
        Sim *sim = slip.sim;

        sim_patch(sim, "Kafka", "c", ANNOTATION("strimzi.io/pause-reconciliation", "true"));
        sim_run(sim, 5 * SIM_SEC);
        assert_verdict(sim, "WaitingForYou", "pause-reconciliation");
        sim_patch(sim, "Kafka", "c", ANNOTATION("strimzi.io/pause-reconciliation", "false"));
        slip_play(&slip, "set KafkaNodePool/dual spec.storage={\"type\":\"ephemeral\"}");
        assert_verdict(sim, "WaitingForYou", "");
}

static void the_approval_of_a_topic_is_named_until_it_is_given(void **state _unused_) {
        _cleanup_slip_ Slip slip = cluster("hosts-dual");
        Sim *sim = slip.sim;

        sim_topic_create(sim->kafka, sim->kafka->clusters.items[0], "old", 1, 3);
        put(sim, TOPIC, "old", "config: {retention.ms: 1000}");
        sim_run(sim, 5 * SIM_SEC);
        assert_verdict(sim, "WaitingForYou", "KafkaTopic/old needs your approval");
        sim_crash(sim);
        sim_run(sim, 5 * SIM_SEC);
        assert_verdict(sim, "WaitingForYou", "KafkaTopic/old needs your approval");
        _cleanup_(mr_tree_freep) MrTree *description = sim_describe(sim, "Kafka", "c");
        assert_string_equal(text_at(description, "awaiting[0].name"), "old");
        assert_int_equal(sim_give_approval(sim, TOPIC, "old",
                                           stored(sim, TOPIC, "old", "status.approvals[0].token")),
                         0);
        sim_run(sim, 3 * SIM_SEC);
        assert_verdict(sim, "Healthy", "");
}

/* The simulator has no Connect, so a topic stands in for a connector. */
static void a_failed_tenant_is_named_until_it_is_gone(void **state) {
        Sim *sim = *state;

        put(sim, TOPIC, "t", "");
        sweep(sim);
        sim_write_status(
                sim, TOPIC "/default/t",
                tree_of("conditions: [{type: Ready, status: 'False', reason: TaskFailed}]"));
        sim_run(sim, SIM_SEC);
        assert_verdict(sim, "Failed", "KafkaTopic/t has failed");
        sim_delete(sim, TOPIC, "t");
        sim_run(sim, 3 * SIM_SEC);
        assert_verdict(sim, "Healthy", "");
}

static void a_new_cluster_is_changing_and_not_offline(void **state) {
        Sim *sim = *state;

        sim_apply(sim, SPEC("512m"));
        for (int i = 0; i < 3000 && !mr_streq(KAFKA(sim, "verdict.state"), "Healthy"); i++) {
                if (*KAFKA(sim, "verdict"))
                        assert_verdict(sim, "Changing", "");
                sim_run(sim, 20 * SIM_MSEC);
        }
        assert_verdict(sim, "Healthy", "");
}

static void what_cannot_be_read_is_unknown(void **state) {
        Sim *sim = *state;

        sim->look_fails = 100;
        sim_run(sim, 90 * SIM_SEC);
        assert_verdict(sim, "Unknown", "Kafka cannot be read");
        assert_string_equal(of_topics(sim), "{\"entities\":{},\"others\":\"Unknown\"}");
        sim->look_fails = 0;
        assert_true(sim_settle(sim, 300));
        assert_verdict(sim, "Healthy", "");
        sim->observe_fails = 100;
        sim_run(sim, 60 * SIM_SEC);
        assert_verdict(sim, "Unknown", "it is not checked");
        sim->observe_fails = 0;
        sim_run(sim, 120 * SIM_SEC);
        assert_verdict(sim, "Healthy", "");
}

static void an_invalid_spec_has_a_short_verdict_and_a_marked_plan(void **state) {
        Sim *sim = *state;

        sim_patch(sim, "Kafka", "c", "spec: {kafka: {version: 3.9.99}}");
        sim_run(sim, 5 * SIM_SEC);
        assert_verdict(sim, "WaitingForYou", "run 'millctl install kafka 3.9.99");
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", "c");
        assert_string_equal(text_at(plan, "invalid"), "true");
}

#define NO_CONTROLLERS "set KafkaNodePool/dual spec.roles=[\"broker\"]"

static void a_cluster_without_a_plan_pages_only_for_an_outage(void **state _unused_) {
        static const struct {
                const char *cluster, *slip, *words, *node;
        } cases[] = {
                {"pods-dual", "inputs & use logging; no-inputs", "no ConfigMap input"},
                {"pods-dual", "use logging; daemon", "no ConfigMap input"},
                {"hosts-dual", "use metrics; daemon", "no ConfigMap input"},
                {"hosts-zookeeper", "use zookeeper-logging; daemon", "no ConfigMap", "c-kafka-2"},
                {"hosts-dual", "set Kafka/c spec.kafka.version=\"3.9.1\"", "3.9.1"},
                {"pods-dual", NO_CONTROLLERS, "controller"},
                {"hosts-dual", "delete KafkaNodePool/dual", "add a KafkaNodePool"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_slip_ Slip slip = cluster(cases[i].cluster);
                const char *node = cases[i].node ?: "c-dual-2";
                Sim *sim = slip.sim;
                slip_play(&slip, cases[i].slip);
                sim_run(sim, 90 * SIM_SEC);
                assert_has(KAFKA(sim, "verdict"), "WaitingForYou");
                assert_has(KAFKA(sim, "verdict"), cases[i].words);
                assert_has(of_topics(sim), "\"others\":\"Healthy\"");
                sim_kafka_freeze(sim, node);
                sim_run(sim, 40 * SIM_SEC);
                assert_verdict(sim, "Offline", "1 partition of single has no leader");
                sim_kafka_heal(sim, node);
                sim_run(sim, 90 * SIM_SEC);
                assert_has(KAFKA(sim, "verdict"), "WaitingForYou");
        }
}

static void a_cluster_without_any_pod_is_offline(void **state _unused_) {
        static const char *const causes[] = {"wait 1", "use logging", NO_CONTROLLERS "; daemon"};

        for (size_t i = 0; i < MR_ELEMENTS(causes); i++) {
                _cleanup_slip_ Slip slip = cluster("pods-dual");
                slip_play(&slip, causes[i]);
                slip_play(&slip, "quota & delete-pod c-dual-0-0 & delete-pod c-dual-1-0 & "
                                 "delete-pod c-dual-2-0");
                sim_run(slip.sim, 60 * SIM_SEC);
                assert_verdict(slip.sim, "Offline", "");
        }
}

static void long_lists_of_names_are_cut(void **state _unused_) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *names =
                tree_of("{a: 1, b: 1, c: 1, d: 1, e: 1, f: 1, g: 1}");

        assert_string_equal(mr_names_text(arena, names), "a, b, c, d, e and 2 more");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(an_offline_topic_is_named_without_a_write_to_its_resource),
                cmocka_unit_test(the_verdict_worsens_with_each_lost_broker),
                cmocka_unit_test(a_lost_quorum_with_lost_brokers_is_an_outage),
                cmocka_unit_test(a_broker_that_only_the_daemon_cannot_reach_is_no_outage),
                cmocka_unit_test(a_frozen_broker_shows_within_half_a_minute),
                cmocka_unit_test(a_frozen_majority_is_an_outage_within_half_a_minute),
                cmocka_unit_test(a_quorum_that_has_grown_counts_all_its_voters),
                cmocka_unit_test(a_removal_is_complete_only_with_a_view_from_after_it),
                cmocka_unit_test(a_description_says_what_a_restart_and_a_deletion_cost),
                cmocka_unit_test(brokers_whose_pool_is_gone_are_described_in_plain_words),
                cmocka_unit_test(an_outage_outranks_a_move),
                cmocka_unit_test(a_pause_and_an_approval_wait_for_the_user),
                cmocka_unit_test(the_approval_of_a_topic_is_named_until_it_is_given),
                TENANT_TEST(a_failed_tenant_is_named_until_it_is_gone),
                TEST_EMPTY(a_new_cluster_is_changing_and_not_offline),
                TEST(what_cannot_be_read_is_unknown),
                TEST(an_invalid_spec_has_a_short_verdict_and_a_marked_plan),
                cmocka_unit_test(a_cluster_without_a_plan_pages_only_for_an_outage),
                cmocka_unit_test(a_cluster_without_any_pod_is_offline),
                cmocka_unit_test(long_lists_of_names_are_cut),
        };

        return cmocka_run_group_tests_name("verdict", tests, NULL, NULL);
}
