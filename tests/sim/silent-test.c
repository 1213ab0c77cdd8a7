/* A broker runs and does not answer the daemon. It may be frozen, or only out of the daemon's
 * reach. */

#include "played.h"

static void a_restart_just_after_a_freeze_waits_for_the_frozen_broker(void **state _unused_) {
        static const char *const cases[][3] = {{"hosts-dual", "c-dual-0", "c-dual-1"},
                                               {"hosts-zookeeper", "c-kafka-0", "c-kafka-1"},
                                               {"pods-jbod", "c-brokers-0", "c-brokers-1"}};

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_slip_ slip = slip_set_up(cluster_named(cases[i][0]), 1);
                const SimProcess *before = process_of(slip.sim, cases[i][1]);
                _cleanup_free_ char *step = mr_strf("restart %s", cases[i][1]);
                sim_kafka_freeze(slip.sim, cases[i][2]);
                slip_step(&slip, step);
                sim_run(slip.sim, 60 * SIM_SEC);
                CHECK(slip.sim, true);
                assert_ptr_equal(process_of(slip.sim, cases[i][1]), before);
                sim_kafka_heal(slip.sim, cases[i][2]);
                assert_true(sim_settle(slip.sim, 600));
                assert_ptr_not_equal(process_of(slip.sim, cases[i][1]), before);
        }
}

static void a_broker_that_only_the_daemon_cannot_reach_holds_no_restart(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-dual"), 1);
        const SimProcess *before = process_of(slip.sim, "c-dual-0");
        char step[] = "restart c-dual-0";

        process_of(slip.sim, "c-dual-1")->is_out_of_reach = true;
        slip_step(&slip, step);
        sim_run(slip.sim, 120 * SIM_SEC);
        CHECK(slip.sim, true);
        assert_ptr_not_equal(process_of(slip.sim, "c-dual-0"), before);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_restart_just_after_a_freeze_waits_for_the_frozen_broker),
                cmocka_unit_test(a_broker_that_only_the_daemon_cannot_reach_holds_no_restart),
        };

        return cmocka_run_group_tests_name("silent", tests, NULL, NULL);
}
