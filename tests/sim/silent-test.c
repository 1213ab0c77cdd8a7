/* A broker runs and does not answer the daemon. It may be frozen, or only out of the daemon's
 * reach. */

#include "slips/slips.h"
#include "tenant-cluster.h"

#define _cleanup_slip_ _cleanup_(slip_done)

static Slip cluster(const char *name) {
        const SlipCluster *one = slip_clusters;

        while (!mr_streq(one->name, name))
                one++;
        return slip_set_up(one, 1);
}

static SimProcess *running(Sim *sim, const char *node) {
        SIM_EACH (process, sim->kafka->processes)
                if (mr_streq(process->name, node) && !process->has_ended)
                        return process;
        return NULL;
}

static void a_restart_just_after_a_freeze_waits_for_the_frozen_broker(void **state _unused_) {
        static const char *const cases[][3] = {{"hosts-dual", "c-dual-0", "c-dual-1"},
                                               {"hosts-zookeeper", "c-kafka-0", "c-kafka-1"},
                                               {"pods-jbod", "c-brokers-0", "c-brokers-1"}};

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_slip_ Slip slip = cluster(cases[i][0]);
                const SimProcess *before = running(slip.sim, cases[i][1]);
                _cleanup_free_ char *step = mr_strf("restart %s", cases[i][1]);
                sim_kafka_freeze(slip.sim, cases[i][2]);
                slip_step(&slip, step);
                sim_run(slip.sim, 60 * SIM_SEC);
                assert_well(slip.sim);
                assert_ptr_equal(running(slip.sim, cases[i][1]), before);
                sim_kafka_heal(slip.sim, cases[i][2]);
                assert_true(sim_settle(slip.sim, 600));
                assert_ptr_not_equal(running(slip.sim, cases[i][1]), before);
        }
}

static void a_broker_that_only_the_daemon_cannot_reach_holds_no_restart(void **state _unused_) {
        _cleanup_slip_ Slip slip = cluster("hosts-dual");
        const SimProcess *before = running(slip.sim, "c-dual-0");
        char step[] = "restart c-dual-0";

        running(slip.sim, "c-dual-1")->is_out_of_reach = true;
        slip_step(&slip, step);
        sim_run(slip.sim, 120 * SIM_SEC);
        assert_well(slip.sim);
        assert_ptr_not_equal(running(slip.sim, "c-dual-0"), before);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_restart_just_after_a_freeze_waits_for_the_frozen_broker),
                cmocka_unit_test(a_broker_that_only_the_daemon_cannot_reach_holds_no_restart),
        };

        return cmocka_run_group_tests_name("silent", tests, NULL, NULL);
}
