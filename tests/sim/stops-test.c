/* A broker takes minutes to stop, is killed at its timeout, or could not start again. */

#include "played.h"
#include "sim/world/large.h"
#include "sim/world/messages/origins.h"

#define AWAIT(sim, holds)                                                                          \
        do {                                                                                       \
                for (int sec = 0; sec < 1800 && !(sim)->violation && !(holds); sec++)              \
                        sim_run(sim, SIM_SEC);                                                     \
                CHECK(sim, holds);                                                                 \
        } while (0)

static void step(Slip *slip, const char *text) {
        _cleanup_free_ char *copy = mr_strdup(text);

        slip_step(slip, copy);
}

static bool has(MrTree *take_tree, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *tree = take_tree;
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(tree, 0, &text);
        return strstr(mr_buf_text(&text), words);
}

static bool status_says(Sim *sim, const char *words) {
        return has(sim_status(sim, "Kafka", "c"), words);
}

static SimNode *stopping(Sim *sim) {
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (sim->nodes[i]->exits_usec > sim->now)
                        return sim->nodes[i];
        return NULL;
}

/* Only the next stop is slow. Neither this daemon nor the next may send a step again meanwhile. */
static void wait_out_slow_stop(Slip *slip) {
        Sim *sim = slip->sim;

        AWAIT(sim, stopping(sim));
        sim->is_large = false;
        sim_run(sim, 30 * SIM_SEC);
        const size_t n = sim->batches;
        step(slip, "daemon");
        sim_run(sim, 60 * SIM_SEC);
        CHECK(sim, stopping(sim) && sim->batches == n);
        AWAIT(sim, !stopping(sim));
}

static void an_outage_shows_during_a_slow_stop(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("machines-dual"), 1);
        Sim *sim = slip.sim;
        SimMachine *machine = sim_node(sim, "c-dual-1")->machine;

        sim_large_begin(sim);
        machine->is_maintained = true;
        sim_patch(sim, "Host", machine->name, "spec: {maintenance: true}");
        AWAIT(sim, stopping(sim));
        sim->is_large = false;
        sim_run(sim, 10 * SIM_SEC);
        CHECK(sim, has(sim_user_ok_to_stop(sim, machine), "c-dual-1 is still stopping"));
        CHECK(sim, !sim_user_condition(sim, "Host", machine->name, "Drained"));
        step(&slip, "kill c-dual-2");
        sim_run(sim, 30 * SIM_SEC);
        CHECK(sim, stopping(sim) && status_says(sim, "\"state\":\"Offline\""));
        AWAIT(sim, !stopping(sim));
        CHECK(sim, sim_user_condition(sim, "Host", machine->name, "Drained"));
}

static void a_deletion_removes_claims_only_after_their_stops(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-static"), 1);

        sim_large_begin(slip.sim);
        step(&slip, "delete Kafka/c");
        AWAIT(slip.sim, stopping(slip.sim));
        sim_run(slip.sim, 10 * SIM_SEC);
        CHECK(slip.sim, plan_says(slip.sim, "ends first"));
        wait_out_slow_stop(&slip);
        AWAIT(slip.sim, mr_tree_size(slip.sim->instances) == 0 &&
                                !mr_tree_get(slip.sim->claims, "data-c-brokers-0"));
}

static void a_discard_needs_only_one_slow_stop(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-static"), 1);
        const size_t n = count_starts(slip.sim, "c-brokers-1");

        sim_large_begin(slip.sim);
        step(&slip, "discard c-brokers-1");
        wait_out_slow_stop(&slip);
        AWAIT(slip.sim, count_starts(slip.sim, "c-brokers-1") > n);
        CHECK(slip.sim, slip.sim->n_data_removed == 1);
}

static void an_adoption_starts_its_node_after_the_old_one_has_stopped(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up_foreign(1);

        sim_large_begin(slip.sim);
        MR_TREE_EACH (document, slip.original)
                slip_apply(&slip, document);
        AWAIT(slip.sim, stopping(slip.sim));
        sim_run(slip.sim, 5 * SIM_SEC);
        CHECK(slip.sim, !plan_says(slip.sim, "the old process of"));
        wait_out_slow_stop(&slip);
        AWAIT(slip.sim, mr_tree_size(slip.sim->instances) == 3);
}

static void a_node_goes_back_after_its_slow_stop(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-adopted"), 1);

        sim_large_begin(slip.sim);
        step(&slip, "undo");
        wait_out_slow_stop(&slip);
        AWAIT(slip.sim, sim_origins_count(slip.sim, "taken") == 0);
}

static void the_stop_before_a_removal_is_final(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-zookeeper"), 1);

        slip_play(&slip, "set Kafka/c spec.kafka.replicas=4; revert");
        CHECK(slip.sim, strstr(mr_buf_text(&slip.sim->trace), "stop c-kafka-3 final"));
}

static void report_kill(Sim *sim, int64_t time) {
        mr_tree_set_int(mr_tree_get(sim->instances, "c-dual-1"), "killed", time);
        sim_host_changed(sim);
        sim_run(sim, 5 * SIM_SEC);
}

static void a_killed_stop_names_the_setting_for_a_day(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("machines-dual"), 1);
        const int64_t time = sim_node(slip.sim, "c-dual-1")->since;

        report_kill(slip.sim, time);
        CHECK(slip.sim, status_says(slip.sim, "raise template.pod.terminationGracePeriodSeconds"));
        report_kill(slip.sim, time - 86400);
        CHECK(slip.sim, !status_says(slip.sim, "StopTimedOut"));
}

static void a_restart_waits_for_a_usable_java(void **state _unused_) {
        static const char *const cases[][2] = {
                {"{\"java\": {\"version\": \"11.0.2\"}}", "is Java 11.0.2; install Java 17"},
                {"{\"java\": {\"version\": \"1.8.0_402\"}}", "is Java 1.8.0_402"},
                {"{\"java\": {\"missing\": true}}", "is missing; install Java 17"}};
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-dual"), 1);
        Sim *sim = slip.sim;
        const size_t n = count_starts(sim, "c-dual-1");

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                sim->host_facts = cases[i][0];
                step(&slip, "restart c-dual-1");
                sim_run(sim, 40 * SIM_SEC);
                CHECK(sim, count_starts(sim, "c-dual-1") == n && plan_says(sim, cases[i][1]));
                CHECK(sim, status_says(sim, "JavaUnusable"));
        }
        sim->host_facts = "{\"java\": {\"version\": \"21\"}}";
        AWAIT(sim, count_starts(sim, "c-dual-1") > n);
}

static void a_discard_waits_for_a_usable_java(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-static"), 1);
        Sim *sim = slip.sim;

        sim->host_facts = "{\"java\": {\"missing\": true}}";
        sim_host_changed(sim);
        step(&slip, "discard c-brokers-1");
        sim_run(sim, 60 * SIM_SEC);
        CHECK(sim, sim->n_data_removed == 0 && plan_says(sim, "is missing; install Java 17"));
        sim->host_facts = "{\"java\": {\"version\": \"21\"}}";
        AWAIT(sim, sim->n_data_removed == 1);
}

#define WRONG_MODE "[{\"message\": \"a wrong mode\", \"repairable\": true}]"

static void report_faults(Sim *sim, const char *node, const char *json) {
        const SimNode *own = sim_node(sim, node);

        mr_tree_set(mr_tree_get(sim->instances, node), "start_faults", mr_json_parse(json));
        if (own->machine)
                sim_wire_signal(sim, own->machine);
        else
                sim_host_changed(sim);
        sim_run(sim, 10 * SIM_SEC);
}

static bool has_faults(Sim *sim, const char *node) {
        return mr_tree_size(mr_tree_get(mr_tree_get(sim->instances, node), "start_faults")) > 0;
}

static bool stop_says(Sim *sim, const char *node, const char *words) {
        return has(sim_user_ok_to_stop(sim, sim_node(sim, node)->machine), words);
}

static void a_wrong_mode_is_repaired_unless_the_node_is_held(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("machines-dual"), 1);
        Sim *sim = slip.sim;
        const size_t n = count_starts(sim, "c-dual-1");

        sim_hold(sim, "c-dual-1", "a test");
        report_faults(sim, "c-dual-1", WRONG_MODE);
        CHECK(sim, has_faults(sim, "c-dual-1") && status_says(sim, "CannotStart"));
        CHECK(sim, stop_says(sim, "c-dual-1", "c-dual-1 could not start again"));
        sim_release(sim, "c-dual-1");
        sim_run(sim, 20 * SIM_SEC);
        CHECK(sim, !has_faults(sim, "c-dual-1") && !status_says(sim, "CannotStart"));
        CHECK(sim, count_starts(sim, "c-dual-1") == n);
}

static void a_node_that_could_not_start_is_not_stopped(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("machines-dual"), 1);
        Sim *sim = slip.sim;
        const size_t n = count_starts(sim, "c-dual-1");

        report_faults(sim, "c-dual-1", "[{\"message\": \"run chmod\"}]");
        CHECK(sim, status_says(sim, "CannotStart") && stop_says(sim, "c-dual-1", "run chmod"));
        CHECK(sim, !stop_says(sim, "c-dual-2", "run chmod"));
        step(&slip, "restart c-dual-1");
        sim_run(sim, 60 * SIM_SEC);
        CHECK(sim, count_starts(sim, "c-dual-1") == n && plan_says(sim, "run chmod"));
        /* The restart does not use that release. */
        report_faults(sim, "c-dual-1", "[{\"message\": \"run chmod\", \"version\": \"1.0\"}]");
        AWAIT(sim, sim_node(sim, "c-dual-1")->state != SIM_RUNNING);
}

static void maintenance_waits_for_a_ready_node_that_could_not_start(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("machines-dual"), 1);
        Sim *sim = slip.sim;
        SimNode *node = sim_node(sim, "c-dual-1");

        report_faults(sim, "c-dual-1", "[{\"message\": \"run chmod\"}]");
        sim_patch(sim, "Host", node->machine->name, "spec: {maintenance: true}");
        sim_run(sim, 60 * SIM_SEC);
        CHECK(sim, node->state == SIM_RUNNING && plan_says(sim, "run chmod"));
        step(&slip, "expire c-dual-1");
        AWAIT(sim, node->state != SIM_RUNNING);
}

static void reboot(Sim *sim, SimMachine *machine) {
        sim_run(sim, 5 * SIM_SEC);
        sim_machine_power(sim, machine, false);
        sim_machine_power(sim, machine, true);
        sim_run(sim, 60 * SIM_SEC);
}

static void a_held_node_comes_back_from_a_reboot_as_it_was(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("machines-dual"), 1);
        Sim *sim = slip.sim;
        SimNode *node = sim_node(sim, "c-dual-1");

        step(&slip, "hold c-dual-1");
        step(&slip, "stop c-dual-1");
        reboot(sim, node->machine);
        CHECK(sim, node->state == SIM_DOWN);
        sim_node_start(sim, node);
        sim_run(sim, 30 * SIM_SEC);
        reboot(sim, node->machine);
        CHECK(sim, node->state == SIM_RUNNING);
        step(&slip, "stop c-dual-1");
        sim_run(sim, 5 * SIM_SEC);
        step(&slip, "release c-dual-1");
        check_whole(sim);
}

static void a_silent_disk_is_named_and_holds_all_restarts(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("machines-dual"), 1);
        Sim *sim = slip.sim;
        const size_t n = count_starts(sim, "c-dual-1") + count_starts(sim, "c-dual-2");

        report_faults(sim, "c-dual-1", "[{\"message\": \"thaw it\", \"silent\": true}]");
        CHECK(sim, status_says(sim, "DiskUnresponsive") && status_says(sim, "WritesRefused"));
        CHECK(sim, stop_says(sim, "c-dual-2", "the disk of c-dual-1"));
        CHECK(sim, !stop_says(sim, "c-dual-1", "thaw it"));
        step(&slip, "restart c-dual-1");
        step(&slip, "restart c-dual-2");
        sim_run(sim, 60 * SIM_SEC);
        CHECK(sim, count_starts(sim, "c-dual-1") + count_starts(sim, "c-dual-2") == n);
        CHECK(sim, plan_says(sim, "thaw it"));
        report_faults(sim, "c-dual-1", "[]");
        AWAIT(sim, count_starts(sim, "c-dual-1") + count_starts(sim, "c-dual-2") > n);
}

static void a_silent_disk_does_not_excuse_a_stop_beside_another(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("machines-dual"), 1);

        report_faults(slip.sim, "c-dual-1", "[{\"message\": \"thaw it\", \"silent\": true}]");
        report_faults(slip.sim, "c-dual-2", "[{\"message\": \"thaw it\", \"silent\": true}]");
        CHECK(slip.sim, stop_says(slip.sim, "c-dual-2", "the disk of c-dual-1"));
}

static void a_silent_disk_is_named_without_a_plan(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("machines-dual"), 1);

        step(&slip, "set Kafka/c "
                    "spec.kafka.logging={\"type\":\"external\",\"valueFrom\":{\"configMapKeyRef\":{"
                    "\"name\":\"absent\",\"key\":\"log\"}}}");
        report_faults(slip.sim, "c-dual-1", "[{\"message\": \"thaw it\", \"silent\": true}]");
        AWAIT(slip.sim,
              status_says(slip.sim, "c-dual-1: thaw it") && status_says(slip.sim, "absent"));
}

static void a_discard_does_not_wait_for_the_data_that_it_replaces(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-static"), 1);
        Sim *sim = slip.sim;
        const MrTree *unit = mr_tree_get(mr_tree_get(sim->instances, "c-brokers-1"), "unit");
        _cleanup_free_ char *faults =
                mr_strf("[{\"message\": \"run chown\", \"claim\": \"%s\"}]",
                        mr_tree_get_string(mr_tree_at(mr_tree_get(unit, "volumes"), 0), "claim"));

        report_faults(sim, "c-brokers-1", faults);
        step(&slip, "restart c-brokers-1");
        sim_run(sim, 20 * SIM_SEC);
        CHECK(sim, plan_says(sim, "run chown"));
        step(&slip, "discard c-brokers-1");
        AWAIT(sim, sim->n_data_removed == 1);
}

/* Each start ends at once, and systemd does not repeat it. A controller has no partitions that
 * would give the verdict. */
static void repeated_starts_back_off_and_are_no_change(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-static"), 1);
        Sim *sim = slip.sim;
        SimNode *node = sim_node(sim, cluster_named("hosts-static")->voters[0]);
        _cleanup_free_ char *restart = mr_strf("restart %s", node->instance);
        size_t n_starts = 0;

        step(&slip, restart);
        for (int i = 0; i < 3000; i++) {
                sim_run(sim, 100 * SIM_MSEC);
                _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
                const char *verdict = mr_tree_get_string(mr_tree_get(status, "verdict"), "state");
                CHECK(sim, verdict && (n_starts < 4 || !mr_streq(verdict, "Changing")));
                if (node->state != SIM_STARTING || sim->now - node->state_usec < 300 * SIM_MSEC)
                        continue;
                n_starts++;
                sim_node_down(sim, node, SIM_FAILED);
        }
        CHECK(sim, n_starts > 4 && n_starts < 15);
        check_whole(sim);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(an_outage_shows_during_a_slow_stop),
                cmocka_unit_test(a_deletion_removes_claims_only_after_their_stops),
                cmocka_unit_test(a_discard_needs_only_one_slow_stop),
                cmocka_unit_test(an_adoption_starts_its_node_after_the_old_one_has_stopped),
                cmocka_unit_test(a_node_goes_back_after_its_slow_stop),
                cmocka_unit_test(the_stop_before_a_removal_is_final),
                cmocka_unit_test(a_killed_stop_names_the_setting_for_a_day),
                cmocka_unit_test(a_restart_waits_for_a_usable_java),
                cmocka_unit_test(a_discard_waits_for_a_usable_java),
                cmocka_unit_test(a_held_node_comes_back_from_a_reboot_as_it_was),
                cmocka_unit_test(a_silent_disk_is_named_and_holds_all_restarts),
                cmocka_unit_test(a_silent_disk_does_not_excuse_a_stop_beside_another),
                cmocka_unit_test(a_silent_disk_is_named_without_a_plan),
                cmocka_unit_test(a_wrong_mode_is_repaired_unless_the_node_is_held),
                cmocka_unit_test(a_node_that_could_not_start_is_not_stopped),
                cmocka_unit_test(maintenance_waits_for_a_ready_node_that_could_not_start),
                cmocka_unit_test(a_discard_does_not_wait_for_the_data_that_it_replaces),
                cmocka_unit_test(repeated_starts_back_off_and_are_no_change),
        };

        return cmocka_run_group_tests_name("stops", tests, NULL, NULL);
}
