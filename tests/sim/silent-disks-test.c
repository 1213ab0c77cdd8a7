/* A node leaves a disk that never answers. The world checks that no message is lost, and that the
 * data is given up only after Kafka has fenced the broker. */

#include "played.h"
#include "sim/world/hung.h"

static Slip set_up(const char *cluster) {
        Slip slip = slip_set_up(cluster_named(cluster), 1);

        play(&slip, cluster, "reassign A");
        return slip;
}

static void hang(Sim *sim, const char *node) {
        sim_disk_hang(sim, node);
        sim_run(sim, 30 * SIM_SEC);
}

static bool status_says(Sim *sim, const char *kind, const char *name, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, kind, name);
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(status, 0, &text);
        return strstr(mr_buf_text(&text), words);
}

static bool is_drained(Sim *sim, const SimMachine *machine) {
        return sim_user_condition(sim, "Host", machine->name, "Drained");
}

static void await_drain(Sim *sim, const SimMachine *machine, const char *node) {
        for (int i = 0; i < 600 && !is_drained(sim, machine) && !sim->violation; i++)
                sim_run(sim, 500 * SIM_MSEC);
        CHECK(sim, is_drained(sim, machine));
        CHECK(sim, sim_home_of(sim, node) != machine && process_of(sim, node));
}

static SimMachine *drain(Sim *sim, const char *node) {
        SimMachine *machine = sim_home_of(sim, node);

        sim_machine_drain(sim, machine, true);
        return machine;
}

static void add_host(Sim *sim) {
        sim_machine_enrol(sim, sim_machine_add(sim));
}

static void each_kind_of_node_leaves_its_disk_only_when_asked(void **state _unused_) {
        static const char *const cases[][2] = {{"machines-dual", "c-dual-1"},
                                               {"machines-split", "c-brokers-1"},
                                               {"machines-split", "c-voters-4"},
                                               {"machines-zookeeper", "c-kafka-1"},
                                               {"machines-zookeeper", "c-zookeeper-1"}};

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_slip_ slip = set_up(cases[i][0]);
                Sim *sim = slip.sim;
                const char *node = cases[i][1];
                const SimProcess *before = process_of(sim, node);
                add_host(sim);
                hang(sim, node);
                sim_run(sim, 300 * SIM_SEC);
                CHECK(sim, process_of(sim, node) == before);
                CHECK(sim, status_says(sim, "Kafka", "c", "run 'millctl host drain h"));
                await_drain(sim, drain(sim, node), node);
                check_whole(sim);
                sim_disk_answer(sim, node);
                check_whole(sim);
        }
}

static void a_move_leaves_the_other_nodes_of_the_host_alone(void **state _unused_) {
        _cleanup_slip_ slip = set_up("machines-split");
        Sim *sim = slip.sim;
        const SimMachine *machine = sim_home_of(sim, "c-brokers-1");

        _cleanup_free_ char *step = mr_strf("move c-voters-4 %s", machine->name);
        slip_play(&slip, step);
        check_whole(sim);
        const SimProcess *neighbour = process_of(sim, "c-voters-4");
        hang(sim, "c-brokers-1");
        slip_play(&slip, "move c-brokers-1");
        check_whole(sim);
        CHECK(sim, sim_home_of(sim, "c-brokers-1") != machine);
        CHECK(sim, process_of(sim, "c-voters-4") == neighbour);

        /* It must not give its new data up for the same disk. */
        free(step);
        step = mr_strf("move c-brokers-1 %s", machine->name);
        slip_play(&slip, step);
        CHECK(sim, status_says(sim, "Kafka", "c", "has a disk that does not answer"));
        sim_disk_answer(sim, "c-brokers-1");
        check_whole(sim);
        CHECK(sim, sim_home_of(sim, "c-brokers-1") == machine);
}

static void two_nodes_on_one_disk_do_not_wait_for_each_other(void **state _unused_) {
        _cleanup_slip_ slip = set_up("machines-zookeeper");
        Sim *sim = slip.sim;
        _cleanup_free_ char *step =
                mr_strf("move c-zookeeper-1 %s", sim_home_of(sim, "c-kafka-1")->name);

        slip_play(&slip, step);
        check_whole(sim);
        add_host(sim);
        sim_disk_hang(sim, "c-zookeeper-1");
        hang(sim, "c-kafka-1");
        const SimMachine *machine = drain(sim, "c-kafka-1");
        await_drain(sim, machine, "c-kafka-1");
        check_whole(sim);
        CHECK(sim, sim_machine_count(sim, machine) == 0);
}

static void a_stop_that_began_before_the_disk_was_silent_ends(void **state _unused_) {
        _cleanup_slip_ slip = set_up("machines-dual");

        sim_disk_hang(slip.sim, "c-dual-1");
        sim_machine_drain(slip.sim, sim_home_of(slip.sim, "c-dual-1"), true);
        await_drain(slip.sim, sim_home_of(slip.sim, "c-dual-1"), "c-dual-1");
        check_whole(slip.sim);
}

static void the_only_replica_is_given_up_only_with_an_approval(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("machines-dual"), 1);
        Sim *sim = slip.sim;

        hang(sim, "c-dual-2");
        const SimMachine *machine = drain(sim, "c-dual-2");
        sim_run(sim, 120 * SIM_SEC);
        CHECK(sim, plan_says(sim, "'millctl delete-data c-dual-2'") && !is_drained(sim, machine));
        play(&slip, "machines-dual", "discard A");
        CHECK(sim, sim_home_of(sim, "c-dual-2") == machine && !is_drained(sim, machine));
        play(&slip, "machines-dual", "approve Kafka/c");
        await_drain(sim, machine, "c-dual-2");
        check_whole(sim);
}

static void a_node_without_another_host_stays_and_names_the_way_out(void **state _unused_) {
        _cleanup_slip_ slip = set_up("machines-dual");
        Sim *sim = slip.sim;

        for (size_t i = 0; i < sim->n_machines; i++)
                if (sim_machine_count(sim, sim->machines[i]) == 0)
                        sim_machine_drain(sim, sim->machines[i], true);
        hang(sim, "c-dual-1");
        const SimMachine *machine = drain(sim, "c-dual-1");
        sim_run(sim, 60 * SIM_SEC);
        CHECK(sim, !process_of(sim, "c-dual-1") && is_drained(sim, machine));
        CHECK(sim, status_says(sim, "Host", machine->name, "'millctl host add'"));
        CHECK(sim, status_says(sim, "Kafka", "c", "'millctl host add'"));
        add_host(sim);
        sim_run(sim, SIM_SEC);
        await_drain(sim, machine, "c-dual-1");
        check_whole(sim);
}

static void a_killed_node_keeps_its_data_if_the_drain_ends(void **state _unused_) {
        _cleanup_slip_ slip = set_up("machines-split");
        Sim *sim = slip.sim;
        const size_t n_disks = sim->kafka->disks.n;

        hang(sim, "c-brokers-1");
        SimMachine *machine = drain(sim, "c-brokers-1");
        for (int i = 0; i < 600 && process_of(sim, "c-brokers-1"); i++)
                sim_run(sim, 100 * SIM_MSEC);
        sim_machine_drain(sim, machine, false);
        sim_run(sim, 120 * SIM_SEC);
        CHECK(sim, sim_node(sim, "c-brokers-1")->state == SIM_DOWN);
        sim_disk_answer(sim, "c-brokers-1");
        check_whole(sim);
        CHECK(sim, sim_home_of(sim, "c-brokers-1") == machine && sim->kafka->disks.n == n_disks);
}

static void reboot(Sim *sim, SimMachine *machine) {
        sim_machine_power(sim, machine, false);
        sim_run(sim, 5 * SIM_SEC);
        sim_machine_power(sim, machine, true);
}

static void a_crash_a_reboot_or_a_thaw_may_come_after_any_step(void **state _unused_) {
        for (size_t n = 0; n < 3 * 5; n++) {
                _cleanup_slip_ slip = set_up("machines-dual");
                Sim *sim = slip.sim;
                hang(sim, "c-dual-1");
                const size_t until = sim->n_actions + (size_t[]){1, 2, 3, 12, 24}[n / 3];
                SimMachine *machine = drain(sim, "c-dual-1");
                for (int i = 0; i < 60000 && sim->n_actions < until; i++)
                        sim_run(sim, SIM_MSEC);
                if (n % 3 == 0)
                        sim_crash(sim);
                else if (n % 3 == 1)
                        reboot(sim, machine);
                else
                        sim_disk_answer(sim, "c-dual-1");
                await_drain(sim, machine, "c-dual-1");
                check_whole(sim);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(each_kind_of_node_leaves_its_disk_only_when_asked),
                cmocka_unit_test(a_move_leaves_the_other_nodes_of_the_host_alone),
                cmocka_unit_test(two_nodes_on_one_disk_do_not_wait_for_each_other),
                cmocka_unit_test(a_stop_that_began_before_the_disk_was_silent_ends),
                cmocka_unit_test(the_only_replica_is_given_up_only_with_an_approval),
                cmocka_unit_test(a_node_without_another_host_stays_and_names_the_way_out),
                cmocka_unit_test(a_killed_node_keeps_its_data_if_the_drain_ends),
                cmocka_unit_test(a_crash_a_reboot_or_a_thaw_may_come_after_any_step),
        };

        return cmocka_run_group_tests_name("silent-disks", tests, NULL, NULL);
}
