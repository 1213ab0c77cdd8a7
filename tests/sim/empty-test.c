/* A broker loses its data, or starts without it, only when other brokers lead its partitions. The
 * model's invariant counts the messages. MILLRACE_SIM_TEST=NAME runs one of the tests. */

#include "played.h"

/* --- removing data */

static void check_keeps_disk(const char *name, const char *steps) {
        _cleanup_slip_ slip = slip_set_up(cluster_named(name), 1);
        const SimDisk *disk = sim_kafka_disk(slip.sim, cluster_named(name)->brokers[0], 0);

        play(&slip, name, steps);
        CHECK(slip.sim, !disk->is_gone && plan_says(slip.sim, "on no other broker: single-0"));
        play(&slip, name, "heal A");
        CHECK(slip.sim, !disk->is_gone);
        play(&slip, name, "delete KafkaTopic/single");
        check_whole(slip.sim);
        CHECK(slip.sim, disk->is_gone);
}

static void a_broker_that_is_down_keeps_the_only_copy(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-dual", "hosts-zookeeper", "pods-dual")
        check_keeps_disk(*name, "down A; discard A");
        check_keeps_disk("pods-dual", "discard A; kill A");
        check_keeps_disk("machines-dual", "down A; move A");
        check_keeps_disk("machines-dual", "kill A & drain A");
}

static void a_broker_with_an_offline_directory_keeps_the_only_copy(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-jbod"), 1);
        SimDisk *disk = sim_kafka_disk(slip.sim, "c-brokers-2", 1);

        sim_kafka_partition(slip.sim, "single", 0)->logs.items[0]->disk = disk;
        play(&slip, "hosts-jbod", "offline A; discard A");
        CHECK(slip.sim, process_of(slip.sim, "c-brokers-2"));
        CHECK(slip.sim, !disk->is_gone && plan_says(slip.sim, "single-0"));
}

/* Requests a discard, and returns when the daemon has decided on its first step. */
static void begin_discard(Sim *sim, const char *node) {
        unsigned before = sim->batches;

        assert_int_equal(sim_discard(sim, node), 0);
        for (int i = 0; i < 60000 && sim->batches == before; i++)
                sim_run(sim, SIM_MSEC);
}

static void a_partition_made_just_before_the_stop_brings_the_broker_back(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-dual", "pods-dual") {
                _cleanup_slip_ slip = slip_set_up(cluster_named(*name), 1);
                Sim *sim = slip.sim;
                SimProcess *process = process_of(sim, "c-dual-1");
                size_t starts = count_starts(sim, "c-dual-1");

                begin_discard(sim, "c-dual-1");
                SimKafkaTopic *topic = sim_topic_create(sim->kafka, process->cluster, "late", 1, 0);
                sim_topic_add_partition(topic, (SimIds){{1}, 1});
                partition_review(sim->kafka, topic->partitions.items[0]);
                CHECK(sim, sim_partition_produce(sim->kafka, topic->partitions.items[0], 0));
                for (int i = 0; i < 600 && !plan_says(sim, "to approve"); i++)
                        sim_run(sim, 100 * SIM_MSEC);
                /* It does not sit out the 30 seconds of a check that may yet pass. */
                sim_run(sim, 15 * SIM_SEC);
                CHECK(sim, process->has_ended && process_of(sim, "c-dual-1"));
                sim_run(sim, 600 * SIM_SEC);
                CHECK(sim, !process->home->is_gone && plan_says(sim, "late-0"));
                CHECK(sim, process_of(sim, "c-dual-1"));
                CHECK(sim, count_starts(sim, "c-dual-1") == starts + 1);
        }
}

static void a_second_check_that_keeps_failing_causes_no_loop_of_stops(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-dual", "pods-dual") {
                _cleanup_slip_ slip = slip_set_up(cluster_named(*name), 1);
                Sim *sim = slip.sim;
                const SimDisk *disk = sim_kafka_disk(sim, "c-dual-1", 0);
                size_t starts = count_starts(sim, "c-dual-1");

                assert_int_equal(sim_discard(sim, "c-dual-1"), 0);
                for (int i = 0; i < 600000; i++) {
                        sim->look_fails = process_of(sim, "c-dual-1") ? 0 : 100;
                        sim_run(sim, SIM_MSEC);
                }
                CHECK(sim, !disk->is_gone && count_starts(sim, "c-dual-1") == starts + 2);
                CHECK(sim, plan_says(sim, "has failed 2 times"));
                play(&slip, *name, "discard B");
                check_whole(sim);
                CHECK(sim, disk->is_gone);
        }
}

static void a_discard_happens_once_whenever_the_daemon_crashes(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-jbod", "pods-jbod") {
                _cleanup_slip_ slip = slip_set_up(cluster_named(*name), 1);
                Sim *sim = slip.sim;

                for (unsigned i = 0; i < 6; i++) {
                        size_t disks = sim->kafka->disks.n;
                        unsigned last = sim->batches + 1 + i / 2;
                        assert_int_equal(sim_discard(sim, "c-brokers-1"), 0);
                        for (int k = 0; k < 120000 && sim->batches < last; k++)
                                sim_run(sim, SIM_MSEC);
                        sim_run(sim, i % 2 * 100 * SIM_MSEC);
                        sim_crash(sim);
                        check_whole(sim);
                        CHECK(sim, sim->kafka->disks.n == disks + 2);
                }
        }
}

/* The daemon ends before it sends the start, and the host's next boot starts the node. */
static void a_discarded_node_that_starts_at_boot_keeps_its_new_data(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-jbod", "hosts-zookeeper", "machines-dual") {
                _cleanup_slip_ slip = slip_set_up(cluster_named(*name), 1);
                const char *node = cluster_named(*name)->brokers[1];
                Sim *sim = slip.sim;
                const size_t begin = sim->trace.size;

                assert_int_equal(sim_discard(sim, node), 0);
                for (int i = 0; i < 120000 && !strstr(sim->trace.data + begin, "claim.create"); i++)
                        sim_run(sim, SIM_MSEC);
                sim_run(sim, 5 * SIM_MSEC);
                sim_stop(sim);
                CHECK(sim, !process_of(sim, node));
                sim_node_start(sim, sim_node(sim, node));
                sim_run(sim, 30 * SIM_SEC);
                const SimProcess *process = process_of(sim, node);
                sim_start(sim);
                check_whole(sim);
                CHECK(sim, process && !process->has_ended);
                /* The first discard does not cancel the next one. */
                play(&slip, *name, "discard B");
                check_whole(sim);
                CHECK(sim, process->has_ended);
        }
}

/* A new daemon has no answer of that host, so it sees no data there. */
static void a_discard_outlasts_an_outage_of_its_host(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("machines-dual"), 1);
        Sim *sim = slip.sim;
        SimMachine *host = sim_home_of(sim, "c-dual-1");
        const SimDisk *disk = sim_kafka_disk(sim, "c-dual-1", 0);

        sim_hold(sim, "c-dual-1", "a test");
        assert_int_equal(sim_discard(sim, "c-dual-1"), 0);
        sim_machine_power(sim, host, false);
        play(&slip, "machines-dual", "daemon; wait 120");
        sim_machine_power(sim, host, true);
        sim_run(sim, 60 * SIM_SEC);
        CHECK(sim, !disk->is_gone);
        sim_release(sim, "c-dual-1");
        check_whole(sim);
        CHECK(sim, disk->is_gone);
}

static void an_approved_discard_gives_up_the_only_copy(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-dual", "pods-dual") {
                _cleanup_slip_ slip = slip_set_up(cluster_named(*name), 1);
                SimDisk *disk = sim_kafka_disk(slip.sim, "c-dual-2", 0);

                play(&slip, *name, "discard A");
                CHECK(slip.sim, plan_says(slip.sim, "1 of them loses every message"));
                slip.sim->kafka->has_producer = false;
                sim_kafka_partition(slip.sim, "single", 0)->owed = (SimMessages){};
                CHECK(slip.sim, sim_approve(slip.sim, "Kafka", "c", "LoseMessages"));
                check_whole(slip.sim);
                CHECK(slip.sim, disk->is_gone);
        }
}

static void approve_loss_of_single(Sim *sim) {
        sim_kafka_partition(sim, "single", 0)->owed = (SimMessages){};
        CHECK(sim, sim_approve(sim, "Kafka", "c", "LoseMessages"));
}

static bool is_loss_open(Sim *sim) {
        return *sim_approval(sim, "Kafka", "c", "LoseMessages", "token") &&
               !*sim_approval(sim, "Kafka", "c", "LoseMessages", "approvedBy");
}

static void an_approval_does_not_cover_a_partition_that_is_stranded_later(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-jbod"), 1);
        Sim *sim = slip.sim;
        const SimDisk *disk = sim_kafka_disk(sim, "c-brokers-2", 0);

        play(&slip, "hosts-jbod", "discard A");
        CHECK(sim, !strstr(sim_approval(sim, "Kafka", "c", "LoseMessages", "loss"), "pairs-0"));
        approve_loss_of_single(sim);
        play(&slip, "hosts-jbod", "kill B; down A; heal B");
        CHECK(sim, !disk->is_gone && is_loss_open(sim));
        CHECK(sim, strstr(sim_approval(sim, "Kafka", "c", "LoseMessages", "loss"), "pairs-0"));
}

static void an_approval_ends_when_its_request_is_withdrawn(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-jbod"), 1);
        _cleanup_(mr_tree_freep) MrTree *what = mr_json_parse("{\"node\": \"c-brokers-2\"}"),
                                        *withdrawn = NULL;
        Sim *sim = slip.sim;
        const SimDisk *disk = sim_kafka_disk(sim, "c-brokers-2", 0);

        sim_hold(sim, "c-brokers-2", "a test");
        play(&slip, "hosts-jbod", "down A; discard A");
        approve_loss_of_single(sim);
        sim_run(sim, 30 * SIM_SEC);
        assert_int_equal(sim_withdraw(sim, what, &withdrawn), 0);
        sim_run(sim, 30 * SIM_SEC);
        sim_release(sim, "c-brokers-2");
        play(&slip, "hosts-jbod", "discard A");
        CHECK(sim, !disk->is_gone && is_loss_open(sim));
}

/* --- starting without data */

static void an_approval_elects_no_survivor_while_its_node_is_held(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-jbod"), 1);
        Sim *sim = slip.sim;

        play(&slip, "hosts-jbod", "down B; down C; wipe A; heal B & heal C; renew A");
        sim_hold(sim, "c-brokers-2", "its disk may come back");
        CHECK(sim, sim_approve(sim, "Kafka", "c", "LoseMessages"));
        sim_run(sim, 60 * SIM_SEC);
        CHECK(sim, sim_kafka_partition(sim, "pairs", 0)->assignment.leader == SIM_NOBODY);
        sim_release(sim, "c-brokers-2");
        check_whole(sim);
}

static void a_waiting_discard_does_not_let_a_broker_start_empty(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-dual", "pods-dual") {
                _cleanup_slip_ slip = slip_set_up(cluster_named(*name), 1);

                play(&slip, *name, "discard A; wipe A");
                CHECK(slip.sim, !process_of(slip.sim, "c-dual-2"));
                CHECK(slip.sim, plan_says(slip.sim, "single-0"));
        }
}

static void renew_gives_up_partitions_without_another_replica(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-dual", "pods-dual", "hosts-zookeeper") {
                _cleanup_slip_ slip = slip_set_up(cluster_named(*name), 1);

                play(&slip, *name, "wipe A; renew A");
                check_whole(slip.sim);
        }
}

/* Each order of the stops makes another survivor the best. */
static void renew_of_the_last_broker_in_sync_elects_the_best_survivor_first(void **state _unused_) {
        static const char *const outages[] = {"down B; down C; wipe A; heal B & heal C; renew A",
                                              "down C; down B; wipe A; heal B & heal C; renew A"};

        CLUSTER_EACH(name, "hosts-jbod", "hosts-static", "pods-zookeeper")
        for (size_t i = 0; i < MR_ELEMENTS(outages); i++) {
                _cleanup_slip_ slip = slip_set_up(cluster_named(*name), 1);
                const char *node = cluster_named(*name)->brokers[0];
                Sim *sim = slip.sim;

                play(&slip, *name, outages[i]);
                CHECK(sim, !process_of(sim, node) && plan_says(sim, "pairs-"));
                if (i == 0)
                        CHECK(sim, sim_approve(sim, "Kafka", "c", "LoseMessages"));
                else
                        play(&slip, *name, "lose-data A");
                check_whole(sim);
        }
}

static void a_reason_cannot_give_the_consent_of_lose_data(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-static"), 1);
        Sim *sim = slip.sim;

        play(&slip, "hosts-static", "down B; down C; wipe A; heal B & heal C; renew A");
        assert_int_equal(engine_renew(sim->engine, "default", "c-brokers-2",
                                      "with --lose-data: a test", false, NULL),
                         0);
        sim_run(sim, 300 * SIM_SEC);
        CHECK(sim, !process_of(sim, "c-brokers-2") && plan_says(sim, "pairs-"));
}

static void a_consent_to_lose_data_that_a_release_stored_holds(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-static"), 1);
        Sim *sim = slip.sim;

        play(&slip, "hosts-static", "down B; down C; wipe A; heal B & heal C; renew A");
        CHECK(sim, !process_of(sim, "c-brokers-2"));
        assert_true(store_remember(sim->store, "renew/default/c-brokers-2",
                                   "with --lose-data: a test", NULL) >= 0);
        sim_consent_start_empty(sim, "c-brokers-2", true);
        play(&slip, "hosts-static", "daemon");
        check_whole(sim);
}

/* The first leader had taken messages that nobody copied, and that were never acknowledged. */
static void lose_data_prefers_a_later_epoch_to_a_longer_log(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-static"), 1);
        Sim *sim = slip.sim;
        SimKafkaTopic *topic =
                sim_topic_create(sim->kafka, process_of(sim, "c-brokers-0")->cluster, "t", 1, 0);

        sim_topic_add_partition(topic, (SimIds){{1, 0, 2}, 3});
        sim_run(sim, 10 * SIM_SEC);
        SimLog *first = log_of_leader(topic->partitions.items[0]);
        play(&slip, "hosts-static", "down B; down C; wipe A");
        first->end += 100;
        play(&slip, "hosts-static", "heal B & heal C; lose-data A");
        check_whole(sim);
}

static void lose_data_waits_for_a_survivor_that_is_down(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-static"), 1);
        Sim *sim = slip.sim;

        play(&slip, "hosts-static", "down B; down C; wipe A; heal B");
        play(&slip, "hosts-static", "lose-data A");
        CHECK(sim, !process_of(sim, "c-brokers-2") && plan_says(sim, "down on c-brokers-0"));
        play(&slip, "hosts-static", "heal C");
        check_whole(sim);
}

static void a_replaced_host_does_not_erase_the_survivors(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("machines-dual"), 1);
        Sim *sim = slip.sim;
        SimMachine *lost = sim_home_of(sim, "c-dual-1");

        play(&slip, "machines-dual", "down C");
        sim_kafka_disk(sim, "c-dual-1", 0)->is_given_up = true;
        sim_machine_power(sim, lost, false);
        play(&slip, "machines-dual", "heal C");
        sim_machine_replace(sim, lost);
        sim_run(sim, 120 * SIM_SEC);
        CHECK(sim, !process_of(sim, "c-dual-1") && plan_says(sim, "pairs-"));
        CHECK(sim, sim_approve(sim, "Kafka", "c", "LoseMessages"));
        check_whole(sim);
}

static void brokers_that_are_all_lost_start_when_all_are_renewed(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-static", "pods-zookeeper") {
                _cleanup_slip_ slip = slip_set_up(cluster_named(*name), 1);

                play(&slip, *name, "wipe A & wipe B & wipe C; renew A");
                CHECK(slip.sim, plan_says(slip.sim, "no other broker runs"));
                play(&slip, *name, "renew B & renew C");
                check_whole(slip.sim);
        }
}

static void without_any_view_an_approval_starts_a_renewed_broker(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-static"), 1);

        play(&slip, "hosts-static", "wipe A & wipe B & wipe C; renew A");
        CHECK(slip.sim, sim_approve(slip.sim, "Kafka", "c", "LoseMessages"));
        sim_run(slip.sim, 60 * SIM_SEC);
        CHECK(slip.sim, process_of(slip.sim, "c-brokers-2"));
}

static void two_renewed_zookeeper_servers_never_replace_the_survivor(void **state _unused_) {
        static const char *const losses[] = {
                "down X; wipe Y & wipe Z; renew Y & renew Z; heal X",
                "down Z; wipe X & wipe Y; renew Y; renew X; heal Z",
                "wipe Y & wipe Z; renew Y & renew Z",
                /* The survivor was once told not to vote while it is empty. */
                "discard X; down X; wipe Y & wipe Z; renew Y; renew Z; heal X",
        };

        CLUSTER_EACH(name, "hosts-zookeeper", "pods-zookeeper")
        for (size_t i = 0; i < MR_ELEMENTS(losses); i++) {
                _cleanup_slip_ slip = slip_set_up(cluster_named(*name), 1);

                play(&slip, *name, losses[i]);
                check_whole(slip.sim);
                CHECK(slip.sim, slip.sim->kafka->clusters.n == 1);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_broker_that_is_down_keeps_the_only_copy),
                cmocka_unit_test(a_broker_with_an_offline_directory_keeps_the_only_copy),
                cmocka_unit_test(a_partition_made_just_before_the_stop_brings_the_broker_back),
                cmocka_unit_test(a_second_check_that_keeps_failing_causes_no_loop_of_stops),
                cmocka_unit_test(a_discard_happens_once_whenever_the_daemon_crashes),
                cmocka_unit_test(a_discarded_node_that_starts_at_boot_keeps_its_new_data),
                cmocka_unit_test(a_discard_outlasts_an_outage_of_its_host),
                cmocka_unit_test(an_approved_discard_gives_up_the_only_copy),
                cmocka_unit_test(an_approval_does_not_cover_a_partition_that_is_stranded_later),
                cmocka_unit_test(an_approval_ends_when_its_request_is_withdrawn),
                cmocka_unit_test(an_approval_elects_no_survivor_while_its_node_is_held),
                cmocka_unit_test(a_waiting_discard_does_not_let_a_broker_start_empty),
                cmocka_unit_test(renew_gives_up_partitions_without_another_replica),
                cmocka_unit_test(renew_of_the_last_broker_in_sync_elects_the_best_survivor_first),
                cmocka_unit_test(a_reason_cannot_give_the_consent_of_lose_data),
                cmocka_unit_test(a_consent_to_lose_data_that_a_release_stored_holds),
                cmocka_unit_test(lose_data_prefers_a_later_epoch_to_a_longer_log),
                cmocka_unit_test(lose_data_waits_for_a_survivor_that_is_down),
                cmocka_unit_test(a_replaced_host_does_not_erase_the_survivors),
                cmocka_unit_test(brokers_that_are_all_lost_start_when_all_are_renewed),
                cmocka_unit_test(without_any_view_an_approval_starts_a_renewed_broker),
                cmocka_unit_test(two_renewed_zookeeper_servers_never_replace_the_survivor),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
