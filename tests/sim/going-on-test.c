/* A fault of one node holds back only what it must. MILLRACE_SIM_TEST=NAME runs one of the tests.
 */

#include "played.h"

static void options_and_topics_change_while_a_node_cannot_start(void **state _unused_) {
        CLUSTER_EACH(name, "pods-dual", "hosts-dual") {
                _cleanup_slip_ slip = slip_set_up(cluster_named(*name), 1);
                Sim *sim = slip.sim;

                play(&slip, *name,
                     "down B; set Kafka/c spec.kafka.config[\"log.retention.ms\"]=9592000000; "
                     "set KafkaTopic/single spec.partitions=2");
                sim_run(sim, 300 * SIM_SEC);
                CHECK(sim, sim_kafka_partition(sim, "single", 1));
                CHECK(sim, options_retention_ms(options_of(process_of(sim, "c-dual-0"), NULL)) ==
                                   INT64_C(9592000000));
        }
}

static Slip with_failed_disk(void) {
        Slip slip = slip_set_up(cluster_named("hosts-jbod"), 1);

        slip_play(&slip, SLIP_ADD_POOL("\"broker\""));
        sim_run(slip.sim, 600 * SIM_SEC);
        play(&slip, "hosts-jbod", "offline A");
        sim_run(slip.sim, 60 * SIM_SEC);
        return slip;
}

static void an_offline_volume_holds_no_restart_that_partitions_allow(void **state _unused_) {
        _cleanup_slip_ slip = with_failed_disk();

        play(&slip, "hosts-jbod", "restart A & restart X & restart c-other-8");
        CHECK(slip.sim, count_starts(slip.sim, "c-voters-3") == 2);
        CHECK(slip.sim, count_starts(slip.sim, "c-other-8") == 2);
}

static void a_volume_that_is_offline_since_a_restart_stops_the_roll(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-jbod"), 1);
        Sim *sim = slip.sim;

        sim_run(sim, 600 * SIM_SEC);
        sim_ask_restart(sim, "c-brokers-2", "a test");
        for (int i = 0; i < 60000 && process_of(sim, "c-brokers-2"); i++)
                sim_run(sim, SIM_MSEC);
        play(&slip, "hosts-jbod", "offline A; restart X");
        sim_run(sim, 600 * SIM_SEC);
        CHECK(sim, count_starts(sim, "c-voters-3") == 1 && plan_says(sim, "is offline"));
}

static void an_offline_volume_holds_no_move_between_other_brokers(void **state _unused_) {
        _cleanup_slip_ slip = with_failed_disk();
        Sim *sim = slip.sim;
        SimCluster *cluster = process_of(sim, "c-other-8")->cluster;
        SimKafkaTopic *topic = sim_topic_create(sim->kafka, cluster, "moved", 1, 1),
                      *tight = sim_topic_create(sim->kafka, cluster, "tight", 1, 0);

        /* Broker 2 cannot follow, so broker 1 must not restart. */
        sim_topic_add_partition(tight, (SimIds){{1, 2}, 2});
        SIM_APPEND(tight->partitions.items[0]->logs, SimLog)->disk =
                sim_kafka_disk(sim, "c-brokers-2", 1);
        play(&slip, "hosts-jbod", "daemon; restart B; set KafkaNodePool/other spec.replicas=2");
        sim_run(sim, 300 * SIM_SEC);
        CHECK(sim, !process_of(sim, "c-other-8") && log_of_leader(topic->partitions.items[0]));
        CHECK(sim, count_starts(sim, "c-brokers-1") == 1 && plan_says(sim, "too many replicas"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(options_and_topics_change_while_a_node_cannot_start),
                cmocka_unit_test(an_offline_volume_holds_no_restart_that_partitions_allow),
                cmocka_unit_test(a_volume_that_is_offline_since_a_restart_stops_the_roll),
                cmocka_unit_test(an_offline_volume_holds_no_move_between_other_brokers),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
