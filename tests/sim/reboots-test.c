/* An administrator reboots hosts. The invariant: what `wait` and `ok-to-stop` confirm was true at
 * some time after the question, and an empty plan names what it waits for. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "fleet-cases.h"
#include "sim/world/migration.h"

static const Spec three = {COMBINED, .voters = 3};

static void assert_has(MrTree *take_tree, const char *text) {
        _cleanup_(mr_tree_freep) MrTree *tree = take_tree;
        _cleanup_buf_ MrBuf json = {};

        mr_json_write(tree, 0, &json);
        if (!strstr(mr_buf_text(&json), text))
                fail_msg("%s lacks %s", mr_buf_text(&json), text);
}

static bool is_true(Sim *sim, const char *kind, const char *name, const char *type) {
        bool is_met = sim_user_condition(sim, kind, name, type);

        assert_safe(sim);
        return is_met;
}

static void wait_for(Sim *sim, const char *kind, const char *name, const char *type) {
        for (int i = 0; !is_true(sim, kind, name, type); i++) {
                if (i == 300)
                        violated_with_plan(sim, "a wait does not end");
                sim_run(sim, SIM_SEC);
        }
}

static void maintain(Sim *sim, size_t index, bool is_on) {
        SimMachine *machine = sim->machines[index];

        machine->is_maintained = is_on;
        sim_patch(sim, "Host", machine->name,
                  is_on ? "spec: {maintenance: true}" : "spec: {maintenance: false}");
}

static void reboot(Sim *sim, SimMachine *machine) {
        sim_machine_power(sim, machine, false);
        sim_run(sim, SIM_MSEC + sim_random(sim, sim_chance(sim, 50) ? SIM_SEC : 30 * SIM_SEC));
        sim_machine_power(sim, machine, true);
}

/* The next host goes down as soon as either command allows it. */
static void random_reboots_never_overlap(void **state _unused_) {
        for (Shape shape = 0; shape < N_SHAPES; shape++) {
                _cleanup_(sim_freep) Sim *sim = cluster_on(3, &(Spec){shape, 3, 3});
                for (int i = 0, n = 0; n < 12; i++) {
                        SimMachine *machine = sim->machines[sim_random(sim, 3)];
                        bool may = sim_chance(sim, 50) ? sim_user_may_stop(sim, machine)
                                                       : is_true(sim, "Kafka", "c", "Ready");
                        assert_safe(sim);
                        assert_in_range(i, 0, 2000);
                        n += may;
                        if (may)
                                reboot(sim, machine);
                        else
                                sim_run(sim, sim_random(sim, 2 * SIM_SEC));
                }
                settle(sim);
        }
}

static void a_status_from_before_a_reboot_is_not_confirmed(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &three);

        reboot(sim, sim->machines[0]);
        assert_status_has(sim, "\"status\":\"True\",\"type\":\"Ready\"");
        assert_false(is_true(sim, "KafkaNodePool", "a", "Ready"));
        wait_for(sim, "Kafka", "c", "Ready");
}

static void a_silent_host_is_not_confirmed_as_ready(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &three);

        sim_machine_power(sim, sim->machines[1], false);
        assert_false(is_true(sim, "Host", "h2", "Ready"));
}

static void a_frozen_broker_shows_in_wait_and_plan(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &three);

        sim_node(sim, "c-a-1")->is_isolated = true;
        sim_nodes_review(sim);
        sim_run(sim, SIM_MSEC);
        assert_false(is_true(sim, "Kafka", "c", "Ready"));
        assert_has(sim_plan(sim, "Kafka", "c"), "c-a-1 is not ready: is not registered");
}

static void a_topic_is_read_again_before_it_is_confirmed(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &three);

        sim_patch(sim, "Kafka", "c", "spec: {entityOperator: {topicOperator: {}}}");
        sim_apply(sim, "apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\n"
                       "metadata: {name: t, labels: {strimzi.io/cluster: c}}\nspec: {}\n");
        wait_for(sim, "KafkaTopic", "t", "Ready");
        sim->link_fails = 100;
        assert_false(is_true(sim, "KafkaTopic", "t", "Ready"));
        assert_has(sim_plan(sim, "KafkaTopic", "t"), "timed out");
        sim->link_fails = 0;
        wait_for(sim, "KafkaTopic", "t", "Ready");
}

static void plan_names_a_waiting_scale_down(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(4, &(Spec){SEPARATE, 4, 3});

        apply_pool(sim, "b", "broker", 3, 0);
        sim_run(sim, 10 * SIM_SEC);
        assert_has(sim_plan(sim, "Kafka", "c"), "stays: it hosts ");
}

static void one_lost_host_degrades_and_two_lose_the_quorum(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &three);

        assert_false(is_true(sim, "Kafka", "c", "Degraded"));
        sim_machine_power(sim, sim->machines[1], false);
        assert_true(is_true(sim, "Kafka", "c", "Degraded"));
        assert_false(is_true(sim, "Kafka", "c", "Ready"));
        sim_machine_power(sim, sim->machines[2], false);
        assert_false(is_true(sim, "Kafka", "c", "Degraded"));
        assert_has(sim_plan(sim, "Kafka", "c"), "the quorum needs 2 of 3 voters");
}

static void controllers_that_join_do_not_count_as_a_lost_quorum(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &three);
        _cleanup_buf_ MrBuf json = {};

        sim->start_usec = 60 * SIM_SEC;
        apply_pool(sim, "b", "controller", 4, 0);
        sim_run(sim, 10 * SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", "c");
        mr_json_write(plan, 0, &json);
        assert_non_null(strstr(mr_buf_text(&json), "c-b-3"));
        assert_null(strstr(mr_buf_text(&json), "the quorum needs"));
}

static void maintenance_moves_nothing_and_takes_one_host_at_a_time(void **state _unused_) {
        for (Shape shape = 0; shape < N_SHAPES; shape++) {
                _cleanup_(sim_freep) Sim *sim = cluster_on(3, &(Spec){shape, 3, 3});
                sim_machine_enrol(sim, sim_machine_add(sim));
                assert_false(is_true(sim, "Host", "h2", "Drained"));
                maintain(sim, 1, true);
                sim_patch(sim, "Host", "h2", "spec: {drain: true}");
                wait_for(sim, "Host", "h2", "Drained");
                assert_true(sim_user_may_stop(sim, sim->machines[1]));
                assert_false(sim_user_may_stop(sim, sim->machines[2]));
                reboot(sim, sim->machines[1]);
                wait_for(sim, "Host", "h2", "Drained");
                maintain(sim, 2, true);
                sim_crash(sim);
                sim_run(sim, 60 * SIM_SEC);
                assert_false(is_true(sim, "Host", "h3", "Drained"));
                sim_patch(sim, "Host", "h2", "spec: {drain: false}");
                maintain(sim, 1, false);
                wait_for(sim, "Host", "h3", "Drained");
                maintain(sim, 2, false);
                settle(sim);
                assert_int_equal(sim->n_data_removed, 0);
                assert_int_equal(sim_machine_count(sim, sim->machines[3]), 0);
        }
}

static void hosts_inhibit_shutdown_while_another_is_down(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &three);
        const SimMachine *control = sim->machines[0], *other = sim->machines[1];

        assert_false(control->is_inhibited || other->is_inhibited || control->needs_daemon);
        assert_true(other->needs_daemon);
        sim_machine_power(sim, sim->machines[2], false);
        sim_run(sim, 30 * SIM_SEC);
        sim_crash(sim);
        for (int i = 0; i < 2000; i++) {
                assert_true(control->is_inhibited && other->is_inhibited);
                sim_run(sim, 5 * SIM_MSEC);
        }
        sim_machine_power(sim, sim->machines[2], true);
        settle(sim);
        assert_false(control->is_inhibited || other->is_inhibited);
}

static Sim *applied_while_a_host_is_off(void) {
        Sim *sim = sim_new(1);

        sim->resync_sec = 300;
        start_hosts(sim, 3, false);
        sim_machine_power(sim, sim->machines[2], false);
        assert_false(is_true(sim, "Host", sim->machines[2]->name, "Ready"));
        apply_spec(sim, &three);
        sim_run(sim, SIM_SEC);
        assert_has(sim_plan(sim, "Kafka", "c"), "to return before new nodes are placed");
        return sim;
}

static void a_host_that_is_offline_for_seconds_still_gets_its_node(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = applied_while_a_host_is_off();

        sim_machine_power(sim, sim->machines[2], true);
        settle(sim);
        for (size_t i = 0; i < 3; i++)
                assert_int_equal(sim_machine_count(sim, sim->machines[i]), 1);
}

static void new_nodes_are_placed_without_a_host_that_stays_offline(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = applied_while_a_host_is_off();

        /* No event comes in this time, so a timer must cause the pass. */
        sim_run(sim, 32 * SIM_SEC);
        assert_int_equal(sim_machine_count(sim, sim->machines[0]) +
                                 sim_machine_count(sim, sim->machines[1]),
                         3);
}

static void zookeeper_does_not_count_for_the_majority_of_controllers(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(1);

        sim_migration_init(sim);
        start_hosts(sim, 3, false);
        apply_spec(sim, &(Spec){ZOOKEEPER, 3, 3});
        settle(sim);
        apply_pool(sim, "kafka", "broker", 3, 0);
        apply_pool(sim, "a", "controller", 1, 0);
        sim->has_cause_to_restart = true;
        sim_patch(sim, "Kafka", "c", "metadata: {annotations: {strimzi.io/kraft: migration}}");
        settle(sim);
        assert_has(sim_user_ok_to_stop(sim, sim->machines[0]), "the quorum needs 1 of 1 voters");
}

static void a_host_with_a_majority_is_never_ok_but_does_not_inhibit(void **state _unused_) {
        for (size_t n_hosts = 1; n_hosts <= 2; n_hosts++) {
                _cleanup_(sim_freep) Sim *sim = cluster_on(n_hosts, &three);
                SimMachine *full = sim->machines[sim_machine_count(sim, sim->machines[0]) < 2];
                assert_has(sim_user_ok_to_stop(sim, full),
                           n_hosts == 1 ? "all its nodes are on this host"
                                        : "the quorum needs 2 of 3 voters, and would have 1");
                if (n_hosts == 2)
                        assert_has(sim_user_ok_to_stop(sim, full), "copies of the same data");
                assert_false(full->is_inhibited);
        }
}

static void a_voter_without_its_metadata_log_keeps_the_other_hosts_up(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &three);
        size_t n_ok = 0;

        mr_tree_set_bool(mr_tree_at(sim->claims, 0), "no_log", true);
        for (size_t i = 0; i < 3; i++)
                if (sim_user_may_stop(sim, sim->machines[i]))
                        n_ok++;
                else
                        assert_has(sim_user_ok_to_stop(sim, sim->machines[i]), "'millctl restart ");
        assert_int_equal(n_ok, 1);
}

static void no_host_is_ok_to_stop_while_others_have_yet_to_restart(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &three);

        sim->has_cause_to_restart = true;
        apply_spec(sim, &(Spec){COMBINED, .voters = 3, .heap = 64});
        for (size_t i = 0; i < 3; i++)
                assert_has(sim_user_ok_to_stop(sim, sim->machines[i]), "is about to restart");
        settle(sim);
        assert_true(sim_user_may_stop(sim, sim->machines[0]));
}

static void listen_on(SimMachine *machine, const char *port) {
        mr_tree_set_bool(mr_tree_need_map(mr_tree_need_map(machine->relics, "host"), "listening"),
                         port, true);
}

static void a_recent_socket_diverts_a_new_node_and_no_existing_one(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(1);
        size_t n_diverted = 0;

        start_hosts(sim, 3, false);
        listen_on(sim->machines[1], "22");
        sim_kick(sim);
        sim_run(sim, 5 * SIM_SEC);
        listen_on(sim->machines[1], "9090");
        apply_spec(sim, &(Spec){COMBINED, .voters = 3});
        assert_true(sim_settle(sim, 300));
        for (size_t i = 0; i < mr_tree_size(sim->instances); i++) {
                const MrTree *ports =
                        mr_tree_find(mr_tree_at(sim->instances, i), "unit.ready_ports", false);
                n_diverted += mr_tree_int(mr_tree_at(ports, 0), 0) == 19091;
                assert_int_equal(mr_tree_int(mr_tree_at(ports, 1), 0), 9092);
        }
        assert_int_equal(n_diverted, 1);

        unsigned batches = sim->batches;
        listen_on(sim->machines[0], "9090");
        listen_on(sim->machines[1], "19090");
        sim_kick(sim);
        sim_run(sim, 30 * SIM_SEC);
        assert_int_equal(sim->batches, batches);
        assert_null(sim->violation);
}

#define PAUSE "metadata: {annotations: {millrace.io/procedure: pause}}"

static void hosts_may_reboot_during_a_paused_upgrade(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &three);

        sim_patch(sim, "Kafka", "c", PAUSE "\nspec: {kafka: {version: 4.4.0}}");
        sim_run(sim, 60 * SIM_SEC);
        assert_has(sim_plan(sim, "Kafka", "c"), "the upgrade of Kafka is paused");
        assert_true(sim_user_may_stop(sim, sim->machines[0]));
        assert_safe(sim);
}

static void hosts_may_reboot_during_a_paused_change_of_voters(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(5, &(Spec){SEPARATE, 3, 3});

        sim_patch(sim, "Kafka", "c", PAUSE);
        apply_pool(sim, "a", "controller", 5, 0);
        sim_run(sim, 60 * SIM_SEC);
        assert_int_equal(sim_quorum_size(sim), 3);
        assert_status_has(sim, "the voters do not change");
        assert_true(sim_user_may_stop(sim, sim->machines[0]));
        assert_safe(sim);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(random_reboots_never_overlap),
                cmocka_unit_test(a_recent_socket_diverts_a_new_node_and_no_existing_one),
                cmocka_unit_test(a_status_from_before_a_reboot_is_not_confirmed),
                cmocka_unit_test(a_silent_host_is_not_confirmed_as_ready),
                cmocka_unit_test(a_frozen_broker_shows_in_wait_and_plan),
                cmocka_unit_test(a_topic_is_read_again_before_it_is_confirmed),
                cmocka_unit_test(plan_names_a_waiting_scale_down),
                cmocka_unit_test(one_lost_host_degrades_and_two_lose_the_quorum),
                cmocka_unit_test(controllers_that_join_do_not_count_as_a_lost_quorum),
                cmocka_unit_test(maintenance_moves_nothing_and_takes_one_host_at_a_time),
                cmocka_unit_test(hosts_inhibit_shutdown_while_another_is_down),
                cmocka_unit_test(a_host_that_is_offline_for_seconds_still_gets_its_node),
                cmocka_unit_test(new_nodes_are_placed_without_a_host_that_stays_offline),
                cmocka_unit_test(zookeeper_does_not_count_for_the_majority_of_controllers),
                cmocka_unit_test(a_host_with_a_majority_is_never_ok_but_does_not_inhibit),
                cmocka_unit_test(a_voter_without_its_metadata_log_keeps_the_other_hosts_up),
                cmocka_unit_test(no_host_is_ok_to_stop_while_others_have_yet_to_restart),
                cmocka_unit_test(hosts_may_reboot_during_a_paused_upgrade),
                cmocka_unit_test(hosts_may_reboot_during_a_paused_change_of_voters),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
