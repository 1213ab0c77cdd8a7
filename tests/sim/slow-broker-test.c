/* A slow broker, and the remedy stop-slow-broker. MILLRACE_SIM_TEST=NAME runs one of the tests. */

#include "played.h"
#include "sim/world/clocks.h"
#include "tenant-cluster.h"

#define CONSENT "metadata: {annotations: {millrace.io/stop-slow-broker: 'true'}}"
#define OFF "metadata: {annotations: {millrace.io/disabled-remedies: stop-slow-broker}}"
#define SLOW "c-dual-1"

/* Each partition of the broker 1 can spare it. */
static Slip begin(const char *name, const char *patch) {
        Slip slip = slip_set_up(cluster_named(name), 1);

        slip_play(&slip, "set KafkaTopic/pairs "
                         "metadata.annotations[\"millrace.io/confirm-deletion\"]=\"true\"; "
                         "delete KafkaTopic/pairs");
        if (patch)
                sim_patch(slip.sim, "Kafka", "c", patch);
        sim_run(slip.sim, 90 * SIM_SEC);
        slip.sim->kafka->slow_ids = 1U << 1;
        return slip;
}

/* Returns the seconds until the node runs, or until it does not. */
static int64_t await(Sim *sim, const char *node, bool runs, int64_t max_sec) {
        int64_t sec = 0;

        for (; sec < max_sec && !process_of(sim, node) == runs; sec++)
                sim_run(sim, SIM_SEC);
        CHECK(sim, sec < max_sec);
        return sec;
}

static void check_undisturbed(Sim *sim, uint64_t sec) {
        const size_t before = sim->kafka->processes.n;

        for (uint64_t i = 0; i < sec; i += 10) {
                sim_run(sim, 10 * SIM_SEC);
                CHECK(sim, process_of(sim, SLOW) && sim->kafka->processes.n == before);
        }
}

static void it_is_reported_and_stops_only_with_an_approval(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-dual", "pods-dual") {
                _cleanup_slip_ slip = begin(*name, NULL);
                _cleanup_buf_ MrBuf metrics = {};
                Sim *sim = slip.sim;

                sim_run(sim, 45 * SIM_SEC);
                CHECK(sim, !is_told(sim, "SlowBroker", ""));
                check_undisturbed(sim, 300);
                CHECK(sim, is_told(sim, "SlowBroker", SLOW " answers much slower"));
                assert_string_equal(stored(sim, "Kafka", "c", "status.verdict.state"),
                                    "WaitingForYou");
                sim_metrics(sim, &metrics);
                assert_true(mr_matches(mr_buf_text(&metrics),
                                       ".*\nmillrace_node_slow[^\n]*node_id=\"1\"[}] 1\n.*"));
                CHECK(sim, sim_approve(sim, "Kafka", "c", "StopSlowBroker"));
                await(sim, SLOW, false, 60);
                assert_in_range(await(sim, SLOW, true, 900), 540, 660);
                check_undisturbed(sim, 600);
                CHECK(sim, *sim_approval(sim, "Kafka", "c", "StopSlowBroker", "token"));
        }
}

static void each_relapse_doubles_the_stop(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-dual", "pods-dual") {
                _cleanup_slip_ slip = begin(*name, CONSENT);
                Sim *sim = slip.sim;

                for (int64_t sec = 600; sec <= 1200; sec *= 2) {
                        await(sim, SLOW, false, 180);
                        assert_in_range(await(sim, SLOW, true, 2 * sec), sec - 60, sec + 60);
                }
                sim->kafka->slow_ids = 0;
                check_undisturbed(sim, 300);
                check_whole(sim);
                assert_string_equal(stored(sim, "Kafka", "c", "status.verdict.state"), "Healthy");
        }
}

static void other_restarts_wait_for_it_with_a_way_out(void **state _unused_) {
        _cleanup_slip_ slip = begin("hosts-dual", NULL);
        Sim *sim = slip.sim;

        sim_run(sim, 120 * SIM_SEC);
        slip_play(&slip, "restart c-dual-0");
        check_undisturbed(sim, 120);
        CHECK(sim, plan_says(sim, SLOW " is slow; restart it first"));
        size_t starts = count_starts(sim, "c-dual-0");
        sim_patch(sim, "Kafka", "c", OFF);
        sim_run(sim, 180 * SIM_SEC);
        CHECK(sim, count_starts(sim, "c-dual-0") == starts + 1);
}

static void its_own_restart_does_not_wait(void **state _unused_) {
        _cleanup_slip_ slip = begin("hosts-dual", NULL);
        const size_t starts = count_starts(slip.sim, SLOW);

        sim_run(slip.sim, 120 * SIM_SEC);
        slip_play(&slip, "restart " SLOW);
        sim_run(slip.sim, 120 * SIM_SEC);
        CHECK(slip.sim, count_starts(slip.sim, SLOW) == starts + 1);
}

static void brokers_that_are_all_slow_are_no_finding(void **state _unused_) {
        _cleanup_slip_ slip = begin("hosts-dual", CONSENT);

        slip.sim->kafka->slow_ids = UINT64_MAX;
        check_undisturbed(slip.sim, 600);
        CHECK(slip.sim, !is_told(slip.sim, "SlowBroker", ""));
}

static void a_broker_that_flaps_is_left_alone(void **state _unused_) {
        _cleanup_slip_ slip = begin("hosts-dual", CONSENT);

        for (unsigned i = 0; i < 20; i++) {
                slip.sim->kafka->slow_ids = i % 2 ? 0 : 1U << 1;
                check_undisturbed(slip.sim, i % 2 ? 50 : 30);
        }
}

static void the_only_replica_keeps_it_running(void **state _unused_) {
        _cleanup_slip_ slip = begin("hosts-dual", CONSENT);

        slip.sim->kafka->slow_ids = 1U << 2;
        check_undisturbed(slip.sim, 600);
        CHECK(slip.sim, process_of(slip.sim, "c-dual-2"));
        CHECK(slip.sim, is_told(slip.sim, "RemedyWaits", "have no replica to spare"));
}

static void it_returns_when_another_turns_slow_or_fails(void **state _unused_) {
        for (int fails = 0; fails < 2; fails++) {
                _cleanup_slip_ slip = begin("hosts-dual", CONSENT);
                Sim *sim = slip.sim;

                await(sim, SLOW, false, 180);
                sim_run(sim, 30 * SIM_SEC);
                sim->kafka->slow_ids = fails ? 0 : 1U << 0;
                if (fails)
                        sim_kafka_take_down(sim, "c-dual-0", false);
                await(sim, SLOW, true, 150);
                check_undisturbed(sim, 300);
                CHECK(sim,
                      fails || is_told(sim, "StoppingSlowBroker", "the cause is probably load"));
        }
}

static void turning_the_remedy_off_starts_it(void **state _unused_) {
        _cleanup_slip_ slip = begin("pods-dual", CONSENT);

        await(slip.sim, SLOW, false, 180);
        sim_patch(slip.sim, "Kafka", "c", OFF);
        await(slip.sim, SLOW, true, 90);
        check_undisturbed(slip.sim, 300);
}

/* The first crashes follow the record, and the others each batch of the stop and the start. */
static void a_crash_at_any_step_stops_it_once(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-dual", "pods-dual")
        for (unsigned i = 0; i < 6; i++) {
                _cleanup_slip_ slip = begin(*name, CONSENT);
                Sim *sim = slip.sim;
                const size_t starts = count_starts(sim, SLOW);
                const unsigned last = sim->batches + i / 2;

                for (int k = 0; k < 2000 && !*stored(sim, "Kafka", "c", "status.remedies"); k++)
                        sim_run(sim, 100 * SIM_MSEC);
                for (int k = 0; k < 3500 && sim->batches < last; k++) {
                        sim_run(sim, 200 * SIM_MSEC);
                        if (!process_of(sim, SLOW))
                                sim->kafka->slow_ids = 0;
                }
                sim_run(sim, i % 2 * 100 * SIM_MSEC);
                sim_crash(sim);
                if (count_starts(sim, SLOW) == starts)
                        await(sim, SLOW, false, 180);
                sim->kafka->slow_ids = 0;
                await(sim, SLOW, true, 700);
                check_whole(sim);
                CHECK(sim, count_starts(sim, SLOW) == starts + 1);
        }
}

static void a_jump_of_the_clock_neither_shortens_nor_extends_the_stop(void **state _unused_) {
        for (int sign = -1; sign <= 1; sign += 2) {
                _cleanup_slip_ slip = begin("hosts-dual", CONSENT);

                await(slip.sim, SLOW, false, 180);
                sim_clocks.daemon = sign * 7200;
                const int64_t sec = await(slip.sim, SLOW, true, 900);
                sim_clocks = (SimClocks){};
                assert_in_range(sec, 540, 660);
        }
}

/* level-brokers would otherwise move the partitions of the stopped broker. */
static void no_other_remedy_acts_on_the_stop(void **state _unused_) {
        _cleanup_slip_ slip = begin("machines-dual", CONSENT);
        Sim *sim = slip.sim;

        sim_patch(sim, "Host", "h4", "spec: {spareAfter: 1m}");
        sim_patch(sim, "Kafka", "c",
                  "spec: {cruiseControl: {config: {anomaly.detection.interval.ms: 60000}, "
                  "autoRebalance: [{mode: imbalance}]}}");
        await(sim, SLOW, false, 240);
        sim->kafka->slow_ids = 0;
        sim_run(sim, 500 * SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        assert_int_equal(mr_tree_size(mr_tree_get(status, "remedies")), 1);
        await(sim, SLOW, true, 200);
        check_whole(sim);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(it_is_reported_and_stops_only_with_an_approval),
                cmocka_unit_test(each_relapse_doubles_the_stop),
                cmocka_unit_test(other_restarts_wait_for_it_with_a_way_out),
                cmocka_unit_test(its_own_restart_does_not_wait),
                cmocka_unit_test(brokers_that_are_all_slow_are_no_finding),
                cmocka_unit_test(a_broker_that_flaps_is_left_alone),
                cmocka_unit_test(the_only_replica_keeps_it_running),
                cmocka_unit_test(it_returns_when_another_turns_slow_or_fails),
                cmocka_unit_test(turning_the_remedy_off_starts_it),
                cmocka_unit_test(a_crash_at_any_step_stops_it_once),
                cmocka_unit_test(a_jump_of_the_clock_neither_shortens_nor_extends_the_stop),
                cmocka_unit_test(no_other_remedy_acts_on_the_stop),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
