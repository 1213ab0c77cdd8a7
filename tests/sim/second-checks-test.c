/* A broker is removed on a view that began after the request, and comes back if Kafka has given it
 * a partition by the time that it has stopped. MILLRACE_SIM_TEST=NAME runs one of the tests. */

#include "played.h"

#define BROKER "c-other-8"

static Slip with_empty_brokers(const char *name) {
        Slip slip = slip_set_up(cluster_named(name), 1);

        slip_play(&slip, SLIP_ADD_POOL("\"broker\""));
        check_whole(slip.sim);
        CHECK(slip.sim, process_of(slip.sim, BROKER));
        return slip;
}

/* Unlike a step of a slip, this lets no time pass. */
static void remove_broker(Sim *sim, bool with_pool) {
        if (with_pool)
                sim_delete(sim, "KafkaNodePool", "other");
        else
                sim_patch(sim, "KafkaNodePool", "other", "spec: {replicas: 2}");
}

static const SimPartition *give_it_a_partition(Sim *sim) {
        const SimProcess *process = process_of(sim, BROKER);
        SimKafkaTopic *topic = sim_topic_create(sim->kafka, process->cluster, "late", 1, 0);

        sim_topic_add_partition(topic, (SimIds){{process->id}, 1});
        partition_review(sim->kafka, topic->partitions.items[0]);
        CHECK(sim, sim_partition_produce(sim->kafka, topic->partitions.items[0], 0));
        return topic->partitions.items[0];
}

static void a_topic_made_just_before_a_scale_down_stays_online(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-static", "hosts-jbod", "pods-jbod")
        for (int with_pool = 0; with_pool < 2; with_pool++) {
                _cleanup_slip_ slip = with_empty_brokers(*name);
                Sim *sim = slip.sim;

                /* A new daemon looks at once. */
                sim_crash(sim);
                sim_run(sim, SIM_SEC);
                const SimPartition *late = give_it_a_partition(sim);
                remove_broker(sim, with_pool);
                for (int i = 0; i < 1200; i++) {
                        sim_run(sim, 100 * SIM_MSEC);
                        CHECK(sim, log_of_leader(late));
                }
                CHECK(sim, (process_of(sim, BROKER) != NULL) == with_pool);
        }
}

/* Returns when the daemon has decided on its first step. */
static void begin_removal(Sim *sim, bool with_pool) {
        unsigned before = sim->batches;

        remove_broker(sim, with_pool);
        for (int i = 0; i < 60000 && sim->batches == before; i++)
                sim_run(sim, SIM_MSEC);
}

static void a_removed_broker_comes_back_for_a_partition_made_during_its_stop(
        void **state _unused_) {
        CLUSTER_EACH(name, "hosts-static", "hosts-jbod", "pods-jbod")
        for (int with_pool = 0; with_pool < 2; with_pool++) {
                _cleanup_slip_ slip = with_empty_brokers(*name);
                Sim *sim = slip.sim;

                begin_removal(sim, with_pool);
                const SimPartition *late = give_it_a_partition(sim);
                sim_run(sim, 300 * SIM_SEC);
                CHECK(sim, log_of_leader(late) && count_starts(sim, BROKER) == 2);
                CHECK(sim, (process_of(sim, BROKER) != NULL) == with_pool);
        }
}

static void a_crash_of_the_daemon_does_not_start_an_empty_broker_again(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-static", "pods-jbod")
        for (int with_pool = 0; with_pool < 2; with_pool++) {
                _cleanup_slip_ slip = with_empty_brokers(*name);
                Sim *sim = slip.sim;

                begin_removal(sim, with_pool);
                for (int i = 0; i < 60000 && process_of(sim, BROKER); i++)
                        sim_run(sim, SIM_MSEC);
                sim_crash(sim);
                check_whole(sim);
                CHECK(sim, !process_of(sim, BROKER) && count_starts(sim, BROKER) == 1);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_topic_made_just_before_a_scale_down_stays_online),
                cmocka_unit_test(a_removed_broker_comes_back_for_a_partition_made_during_its_stop),
                cmocka_unit_test(a_crash_of_the_daemon_does_not_start_an_empty_broker_again),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
