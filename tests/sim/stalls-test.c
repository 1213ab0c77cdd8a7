/* A slow change is no failure, and one that stands still is: in the conditions that GitOps tools
 * read, and in the metrics that the alerts read. */

#include "slips/slips.h"
#include "tenant-cluster.h"

#define MINUTE (60 * SIM_SEC)
#define FIRST "c-kafka-1" /* of a roll */
#define KAFKA(path) stored(sim, "Kafka", "c", "status." path)
#define FAILURE(kind, name) stored(sim, kind, name, "status.conditions[NotReady].reason")
#define PROGRESSING "\nmillrace_resource_progressing{"
#define STALLED "\nmillrace_resource_roll_stalled{"

static bool is_set(Sim *sim, const char *metric) {
        _cleanup_buf_ MrBuf text = {};

        sim_metrics(sim, &text);
        assert_has(mr_buf_text(&text), metric);
        return strchr(strstr(text.data, metric), '}')[2] == '1';
}

static void expect_progress(Sim *sim, uint64_t minutes) {
        while (minutes-- > 0) {
                sim_run(sim, MINUTE);
                assert_true(is_set(sim, PROGRESSING));
                assert_false(is_set(sim, STALLED));
                assert_string_equal(FAILURE("Kafka", "c"), "");
                assert_string_equal(ready(sim), "True");
                assert_false(is_told(sim, "RestartHeldUp", ""));
        }
        assert_well(sim);
}

static void expect_stall(Sim *sim, const char *words) {
        assert_false(is_set(sim, PROGRESSING));
        assert_true(is_set(sim, STALLED));
        assert_string_equal(ready(sim), "False");
        assert_string_equal(FAILURE("Kafka", "c"), "TimeoutException");
        assert_has(KAFKA("conditions[NotReady].message"), words);
        assert_string_equal(KAFKA("conditions[Stalled]"), "");
}

/* The roll's first broker never gets past that phase. */
static void begin_roll(Sim *sim, uint64_t *phase_usec) {
        *phase_usec = 1000 * MINUTE;
        sim_apply(sim, SPEC("640m"));
        sim_run(sim, MINUTE);
}

static void set_behind(Sim *sim, int64_t n) {
        mr_tree_set_int(mr_tree_get(sim->instances, FIRST), "behind", n);
}

static void a_catch_up_makes_progress_while_its_backlog_shrinks(void **state) {
        Sim *sim = *state;

        begin_roll(sim, &sim->catch_up_usec);
        for (int n = 5000; n > 0; n -= 1000) {
                set_behind(sim, n);
                expect_progress(sim, 3);
        }
        _cleanup_(mr_tree_freep) MrTree *description = sim_describe(sim, "Kafka", "c");
        assert_string_equal(
                text_at(mr_tree_element(mr_tree_get(description, "nodes"), "name", FIRST),
                        "behind"),
                "1000");
        for (int i = 0; i < 4; i++) {
                set_behind(sim, i % 2 ? 1000 : 2000);
                sim_run(sim, MINUTE);
        }
        expect_stall(sim, "not in sync");
        set_behind(sim, 500);
        sim_run(sim, MINUTE);
        assert_string_equal(FAILURE("Kafka", "c"), "");
}

static void a_recovery_makes_progress_while_it_loads_logs(void **state) {
        Sim *sim = *state;

        begin_roll(sim, &sim->start_usec);
        expect_progress(sim, 2);
        for (int n = 1; n <= 3; n++) {
                _cleanup_free_ char *text =
                        mr_strf("waiting for port 9091; loading logs: %d of 9", n);
                mr_tree_set_string(mr_tree_get(sim->instances, FIRST), "message", text);
                expect_progress(sim, 8);
        }
        assert_has(KAFKA("conditions[Reconciling].message"), "loading logs: 3 of 9");
        sim_run(sim, 9 * MINUTE);
        expect_stall(sim, "loading logs: 3 of 9");
}

static void a_second_change_waits_for_its_window_while_a_backlog_shrinks(void **state) {
        Sim *sim = *state;

        sim_run(sim, MINUTE);
        begin_roll(sim, &sim->catch_up_usec);
        const uint64_t started = sim_node(sim, FIRST)->epoch;
        sim_patch(sim, "Kafka", "c",
                  ANNOTATION("millrace.io/roll-windows",
                             "* * 3 29 2 ?") "\n"
                                             "spec: {kafka: {config: {queued.max.requests: 400}}}");
        for (int n = 5000; n > 0; n -= 1000) {
                set_behind(sim, n);
                sim_run(sim, MINUTE);
        }
        assert_int_equal(sim_node(sim, FIRST)->epoch, started);
        sim_run(sim, 2 * MINUTE);
        assert_int_not_equal(sim_node(sim, FIRST)->epoch, started);
}

static void only_a_request_for_the_node_interrupts_its_recovery(void **state) {
        Sim *sim = *state;

        begin_roll(sim, &sim->start_usec);
        mr_tree_set_string(mr_tree_get(sim->instances, FIRST), "message", "loading logs: 1 of 9");
        sim_run(sim, 3 * MINUTE);
        const uint64_t started = sim_node(sim, FIRST)->epoch;
        sim_patch(sim, "Kafka", "c", ANNOTATION("strimzi.io/manual-rolling-update", "true"));
        sim_run(sim, MINUTE);
        assert_true(engine_restart(sim->engine, "default", "c", NULL, NULL, NULL) >= 0);
        sim_run(sim, MINUTE);
        assert_int_equal(sim_node(sim, FIRST)->epoch, started);
        sim_ask_restart(sim, FIRST, "it hangs");
        sim_run(sim, MINUTE);
        assert_int_not_equal(sim_node(sim, FIRST)->epoch, started);
}

static void a_second_fault_during_a_roll_is_no_progress(void **state) {
        Sim *sim = *state;
        SimNode *other = sim_node(sim, "c-kafka-0");

        begin_roll(sim, &sim->catch_up_usec);
        expect_progress(sim, 1);
        other->restarts++;
        sim_node_restart(sim, other, SIM_SEC);
        sim_run(sim, MINUTE);
        assert_int_equal(other->state, SIM_RUNNING);
        assert_false(is_set(sim, PROGRESSING));
}

static void a_crash_loop_of_a_new_cluster_is_a_failure(void **state) {
        Sim *sim = *state;

        sim->start_usec = 1000 * MINUTE;
        sim_apply(sim, SPEC("512m"));
        sim_run(sim, 20 * SIM_SEC);
        for (int i = 0; i < 3; i++) {
                assert_string_equal(FAILURE("Kafka", "c"), "");
                sim_node(sim, "c-zookeeper-0")->restarts++;
                sim_node_restart(sim, sim_node(sim, "c-zookeeper-0"), SIM_SEC);
                sim_run(sim, 20 * SIM_SEC);
        }
        assert_string_equal(KAFKA("conditions[Ready].reason"), "Creating");
        assert_string_equal(FAILURE("Kafka", "c"), "NotReady");
}

static void the_clock_rests_during_a_hold_and_a_pause(void **state) {
        Sim *sim = *state;

        sim_hold(sim, FIRST, "a new disk");
        sim_node(sim, FIRST)->is_broken = true;
        sim_node_down(sim, sim_node(sim, FIRST), SIM_DOWN);
        sim_run(sim, 7 * MINUTE);
        assert_string_equal(ready(sim), "False");
        assert_string_equal(FAILURE("Kafka", "c"), "");
        sim_patch(sim, "Kafka", "c", ANNOTATION("strimzi.io/pause-reconciliation", "true"));
        sim_release(sim, FIRST);
        sim_run(sim, 7 * MINUTE);
        assert_string_equal(FAILURE("Kafka", "c"), "");
        sim_patch(sim, "Kafka", "c", ANNOTATION("strimzi.io/pause-reconciliation", "false"));
        sim_run(sim, 7 * MINUTE);
        assert_string_not_equal(FAILURE("Kafka", "c"), "");
        sim_node(sim, FIRST)->is_broken = false;
        assert_true(sim_settle(sim, 900));
        assert_string_equal(FAILURE("Kafka", "c"), "");
}

static void steps_that_keep_failing_time_out_and_do_not_flap(void **state) {
        Sim *sim = *state;

        sim->apply_fails = 100;
        sim->fails_at_once = true;
        sim_apply(sim, SPEC("640m"));
        for (int sec = 5; sec < 600; sec += 5) {
                sim_run(sim, 5 * SIM_SEC);
                if (sec < 280 || sec > 400)
                        assert_string_equal(FAILURE("Kafka", "c"),
                                            sec < 280 ? "" : "TimeoutException");
        }
}

static void passing_lag_does_not_hide_a_roll_that_stands_still(void **state) {
        Sim *sim = *state;

        sim->apply_fails = 1000;
        sim->fails_at_once = true;
        sim_apply(sim, SPEC("640m"));
        for (int i = 0; i < 8; i++) {
                sim_run(sim, 2 * MINUTE);
                sim_node(sim, FIRST)->unwell_since = i % 2 == 0;
                if (i >= 3)
                        assert_string_equal(FAILURE("Kafka", "c"), "TimeoutException");
        }
}

static void a_spec_that_cannot_be_planned_is_stalled(void **state) {
        Sim *sim = *state;

        sim_patch(sim, "Kafka", "c", "spec: {zookeeper: null}");
        sim_run(sim, 5 * SIM_SEC);
        assert_string_equal(FAILURE("Kafka", "c"), "InvalidResourceException");
        assert_string_equal(KAFKA("conditions[2].type"), "Stalled");
        sim_apply(sim, SPEC("512m"));
        sim_run(sim, 5 * SIM_SEC);
        assert_string_equal(FAILURE("Kafka", "c"), "");
        assert_string_equal(KAFKA("conditions[Stalled]"), "");
}

static void a_failed_user_has_the_condition_and_a_failed_topic_has_not(void **state) {
        Sim *sim = *state;

        sim->refuses = "x";
        sim->refusal = MR_INVALID;
        put(sim, TOPIC, "x", "");
        put(sim, USER, "x", "authentication: {type: scram-sha-512}");
        put(sim, USER, "z",
            "authentication: {type: scram-sha-512, password: {valueFrom: {secretKeyRef: {name: "
            "lost, key: k}}}}");
        sweep(sim);
        assert_string_equal(FAILURE(USER, "x"), "KafkaError");
        assert_string_equal(FAILURE(USER, "z"), "");
        sim_run(sim, 6 * MINUTE);
        assert_string_equal(FAILURE(USER, "z"), "TimeoutException");
        assert_string_equal(stored(sim, TOPIC, "x", "status.conditions[Ready].status"), "False");
        assert_string_equal(FAILURE(TOPIC, "x"), "");
}

static void a_slow_creation_fails_neither_the_cluster_nor_its_user(void **state) {
        Sim *sim = *state;

        sim->start_usec = sim->catch_up_usec = 3 * MINUTE;
        sim_apply(sim, SPEC("512m") "  entityOperator: {userOperator: {}}\n");
        put(sim, USER, "u", "authentication: {type: scram-sha-512}");
        for (int i = 0; i < 300; i++) {
                sim_run(sim, 4 * SIM_SEC);
                assert_string_equal(FAILURE("Kafka", "c"), "");
                assert_string_equal(FAILURE(USER, "u"), "");
        }
        assert_string_equal(stored(sim, USER, "u", "status.conditions[Ready].status"), "True");
}

static void a_roll_names_the_sidecar_that_it_waits_for(void **state _unused_) {
        const SlipCluster *one = slip_clusters;

        while (!mr_streq(one->name, "pods-dual"))
                one++;
        _cleanup_(slip_done) Slip slip = slip_set_up(one, 1);
        Sim *sim = slip.sim;
        slip_play(&slip, "sidecar c-dual-1");
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {jvmOptions: {-Xmx: 777m}}}");
        sim_run(sim, 2 * MINUTE);
        assert_has(KAFKA("conditions[Reconciling].message"), "its container sidecar is not ready");
        sim_run(sim, 6 * MINUTE);
        expect_stall(sim, "its container sidecar is not ready");
        assert_string_equal(KAFKA("verdict.state"), "WaitingForYou");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(a_catch_up_makes_progress_while_its_backlog_shrinks),
                TEST(a_recovery_makes_progress_while_it_loads_logs),
                TEST(a_second_change_waits_for_its_window_while_a_backlog_shrinks),
                TEST(only_a_request_for_the_node_interrupts_its_recovery),
                TEST(a_second_fault_during_a_roll_is_no_progress),
                TEST_EMPTY(a_crash_loop_of_a_new_cluster_is_a_failure),
                TEST(the_clock_rests_during_a_hold_and_a_pause),
                TEST(steps_that_keep_failing_time_out_and_do_not_flap),
                TEST(passing_lag_does_not_hide_a_roll_that_stands_still),
                TEST(a_spec_that_cannot_be_planned_is_stalled),
                TENANT_TEST(a_failed_user_has_the_condition_and_a_failed_topic_has_not),
                TEST_EMPTY(a_slow_creation_fails_neither_the_cluster_nor_its_user),
                cmocka_unit_test(a_roll_names_the_sidecar_that_it_waits_for),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
