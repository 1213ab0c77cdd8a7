/* Chosen cases with several machines, and the cost of fifty. Times are those of the simulation.
 * The CPU time includes the simulated hosts, and excludes ssh and the parsing of answers. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <time.h>

#include <cmocka.h>

#include "several-hosts.h"

#define MANY 50
#define IDLE_MINUTES 10

static void assert_safe(const Sim *sim) {
        if (sim->violation)
                fail_msg("%s", mr_buf_text(&sim->trace));
}

static void settle(Sim *sim) {
        must_settle(sim, 1800);
        sim_check_fingerprints(sim);
        assert_safe(sim);
}

static Sim *cluster_on(size_t n_hosts, const Spec *spec) {
        Sim *sim = sim_new(1);

        start_hosts(sim, n_hosts, false);
        apply_spec(sim, spec);
        settle(sim);
        return sim;
}

static size_t count_of(const Sim *sim, const char *step) {
        for (size_t i = 0; i < sim->n_happened; i++)
                if (mr_streq(sim->happened[i].what, step))
                        return sim->happened[i].n;
        return 0;
}

static double cpu_sec(void) {
        return (double) clock() / CLOCKS_PER_SEC;
}

static void a_roll_waits_for_a_host_that_is_cut_off(void **state _unused_) {
        for (Shape shape = 0; shape < N_SHAPES; shape++) {
                Spec spec = {shape, .brokers = 3, .voters = 3};
                _cleanup_(sim_freep) Sim *sim = cluster_on(3, &spec);

                spec.heap = 64;
                sim->has_cause_to_restart = true;
                apply_spec(sim, &spec);
                for (int i = 0; i < 1000 && count_of(sim, "restart") == 0; i++)
                        sim_run(sim, 10 * SIM_MSEC);
                SimMachine *machine = sim->machines[1];
                for (size_t i = 0; i < sim->n_nodes; i++)
                        if (sim->nodes[i]->by_us && sim->nodes[i]->machine == machine)
                                machine = sim->machines[2];
                sim_machine_connect(sim, machine, true, false);
                assert_false(sim_settle(sim, 300));
                assert_in_range(count_of(sim, "restart"), 1, sim->n_nodes - 1);
                sim_machine_connect(sim, machine, false, false);
                settle(sim);
                assert_int_equal(count_of(sim, "restart"), sim->n_nodes);
        }
}

static void an_offline_host_slows_the_probes(void **state _unused_) {
        const Spec spec = {COMBINED, .voters = 3};
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &spec);

        sim_machine_power(sim, sim->machines[1], false);
        sim_run(sim, 30 * SIM_SEC);
        const uint64_t rounds = sim->engine->n_rounds;
        sim_run(sim, 30 * SIM_SEC);
        assert_in_range(sim->engine->n_rounds - rounds, 1, 30);
}

static void a_drain_moves_nodes_to_a_new_host(void **state _unused_) {
        for (Shape shape = 0; shape < N_SHAPES; shape++) {
                const Spec spec = {shape, .brokers = 3, .voters = 3};
                _cleanup_(sim_freep) Sim *sim = cluster_on(3, &spec);
                const size_t steps = sim->n_actions;
                SimMachine *spare = sim_machine_add(sim);

                sim_machine_enrol(sim, spare);
                sim_run(sim, 60 * SIM_SEC);
                assert_int_equal(sim->n_actions, steps);
                sim->has_cause_to_restart = true;
                sim_machine_drain(sim, sim->machines[1], true);
                sim_run(sim, 60 * SIM_SEC);
                settle(sim);
                assert_int_equal(sim_machine_count(sim, sim->machines[1]), 0);
                assert_int_equal(sim_machine_count(sim, spare), sim->n_nodes / 3);
        }
}

static void an_unknown_address_restarts_no_node(void **state _unused_) {
        const Spec spec = {COMBINED, .voters = 3};
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &spec);
        const size_t steps = sim->n_actions;

        sim->observe_fails = 100;
        sim_run(sim, 60 * SIM_SEC);
        sim->observe_fails = 0;
        sim_run(sim, 60 * SIM_SEC);
        settle(sim);
        assert_int_equal(sim->n_actions, steps);
}

static void a_discarded_voter_waits_for_a_majority(void **state _unused_) {
        const Spec spec = {ZOOKEEPER, .brokers = 3, .voters = 3};
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &spec);
        SimNode *node = sim_node(sim, "c-zookeeper-0");

        sim_node_down(sim, node, SIM_FAILED);
        sim_lose_disk(sim, sim_claim_of(sim, node), false);
        sim_machine_power(sim, sim->machines[2], false);
        sim_run(sim, 30 * SIM_SEC);
        sim->discarded = node->instance;
        assert_int_equal(sim_discard(sim, node->instance), 0);
        sim_run(sim, 60 * SIM_SEC);
        assert_false(sim_node_is_up(node));
        sim_machine_power(sim, sim->machines[2], true);
        settle(sim);
}

/* The safety rules forbid this start, which only the user may decide. */
static void assert_renew_starts(Sim *sim, SimNode *node) {
        sim_run(sim, 60 * SIM_SEC);
        assert_false(sim_node_is_up(node));
        node->was_well = false;
        assert_int_equal(sim_renew(sim, node->instance), 0);
        sim_run(sim, 30 * SIM_SEC);
        assert_safe(sim);
        assert_true(sim_node_is_up(node));
        assert_true(sim_renew(sim, node->instance) < 0);
}

static void renew_starts_a_discarded_voter_without_a_majority(void **state _unused_) {
        const Spec spec = {ZOOKEEPER, .brokers = 3, .voters = 3};
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &spec);
        SimNode *node = sim_node(sim, "c-zookeeper-0");

        sim->discarded = node->instance;
        assert_int_equal(sim_discard(sim, node->instance), 0);
        for (int i = 0; i < 10000 && sim_claim_of(sim, node); i++)
                sim_run(sim, SIM_MSEC);
        sim_machine_power(sim, sim->machines[2], false);
        assert_renew_starts(sim, node);
}

static void an_empty_voter_still_waits_after_a_failed_start(void **state _unused_) {
        const Spec spec = {SEPARATE, .brokers = 3, .voters = 3};
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &spec);
        SimNode *node = sim_node(sim, "c-a-1");

        sim->discarded = node->instance;
        assert_int_equal(sim_discard(sim, node->instance), 0);
        for (int i = 0; i < 10000 && sim_claim_of(sim, node); i++)
                sim_run(sim, SIM_MSEC);
        sim->apply_fails = 100;
        sim_run(sim, 5 * SIM_SEC);
        sim_machine_power(sim, sim->machines[2], false);
        sim_run(sim, 30 * SIM_SEC);
        sim->apply_fails = 0;
        sim_run(sim, 30 * SIM_SEC);
        assert_safe(sim);
        assert_false(sim_node_is_up(node));
        sim_machine_power(sim, sim->machines[2], true);
        settle(sim);
}

static void renew_starts_a_replaced_voter_without_a_majority(void **state _unused_) {
        const Spec spec = {COMBINED, .voters = 3};
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &spec);

        sim->has_cause_to_restart = true;
        sim_machine_power(sim, sim->machines[1], false);
        sim_machine_power(sim, sim->machines[2], false);
        sim_run(sim, 30 * SIM_SEC);
        sim_machine_replace(sim, sim->machines[1]);
        assert_renew_starts(sim, sim_node(sim, "c-a-1"));
}

static void a_successor_may_be_drained_at_once(void **state _unused_) {
        const Spec spec = {COMBINED, .voters = 3};
        _cleanup_(sim_freep) Sim *sim = cluster_on(4, &spec);

        sim->has_cause_to_restart = true;
        sim_machine_power(sim, sim->machines[1], false);
        sim_run(sim, 30 * SIM_SEC);
        SimMachine *successor = sim_machine_replace(sim, sim->machines[1]);
        sim_machine_drain(sim, successor, true);
        settle(sim);
        assert_int_equal(sim_machine_count(sim, sim->machines[3]), 1);
}

/* With two voters, the other one alone is no majority. */
static void a_voter_that_moves_before_its_first_start_needs_no_majority(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(1);

        start_hosts(sim, 3, false);
        apply_spec(sim, &(Spec){COMBINED, .voters = 2});
        for (int i = 0; i < 1000 && count_of(sim, "create File") == 0; i++)
                sim_run(sim, SIM_MSEC);
        sim->has_cause_to_restart = true;
        sim_machine_drain(sim, sim->nodes[0]->machine ? sim->nodes[0]->machine : sim->machines[0],
                          true);
        sim_crash(sim);
        settle(sim);
}

static void a_quorum_is_founded_only_when_all_its_hosts_answer(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(1);

        start_hosts(sim, 3, false);
        sim_run(sim, SIM_SEC);
        apply_spec(sim, &(Spec){SEPARATE, .brokers = 3, .voters = 3});
        sim_machine_connect(sim, sim->machines[1], true, false);
        sim_machine_connect(sim, sim->machines[2], true, false);
        sim_run(sim, 60 * SIM_SEC);
        assert_int_equal(count_of(sim, "create Unit"), 0);
        sim_machine_connect(sim, sim->machines[1], false, false);
        sim_machine_connect(sim, sim->machines[2], false, false);
        settle(sim);
}

static void a_node_never_returns_to_its_old_data(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &(Spec){COMBINED, .voters = 3});
        SimMachine *lost = sim->machines[1];

        sim->has_cause_to_restart = true;
        sim_machine_power(sim, lost, false);
        SimMachine *successor = sim_machine_replace(sim, lost);
        sim_run(sim, 30 * SIM_SEC);
        settle(sim);
        sim_machine_power(sim, lost, true);
        sim_run(sim, 40 * SIM_SEC);
        SimMachine *spare = sim_machine_add(sim);
        sim_machine_enrol(sim, spare);
        sim_machine_drain(sim, successor, true);
        settle(sim);
        assert_int_equal(sim_machine_count(sim, spare), 1);
        assert_int_equal(mr_tree_size(mr_tree_get(lost->relics, "instances")), 0);
        assert_int_equal(mr_tree_size(mr_tree_get(lost->relics, "claims")), 1);
}

static void a_drain_spares_the_last_two_voters(void **state _unused_) {
        const Spec spec = {SEPARATE, .brokers = 3, .voters = 3};
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &spec);
        SimNode *node = sim_node(sim, "c-a-0");

        sim_node_down(sim, node, SIM_FAILED);
        sim_lose_disk(sim, sim_claim_of(sim, node), false);
        sim_run(sim, SIM_SEC);
        assert_int_equal(sim_quorum_size(sim), 2);
        sim_machine_drain(sim, sim->machines[0], true);
        sim_machine_drain(sim, sim->machines[1], true);
        sim_run(sim, 5 * SIM_SEC);
        assert_safe(sim);
        assert_true(sim_node_is_up(sim_node(sim, "c-a-1")));
}

static void assert_status_has(Sim *sim, const char *text) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        _cleanup_buf_ MrBuf json = {};

        mr_json_write(status, 0, &json);
        if (!strstr(mr_buf_text(&json), text))
                fail_msg("%s", mr_buf_text(&json));
}

static void rules_of_the_template_place_new_nodes(void **state _unused_) {
        const Spec spec = {SEPARATE, .brokers = 3, .voters = 3};
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &spec);

        sim_patch(sim, "KafkaNodePool", "b",
                  "spec: {replicas: 4, template: {pod: {tolerations: [{key: a, tolerationSeconds: "
                  "1}], affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution"
                  ": [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: "
                  "{strimzi.io/pool-name: b}}}]}}}}}");
        sim_run(sim, 60 * SIM_SEC);
        assert_null(sim_node(sim, "c-b-6"));
        assert_status_has(sim, "h1 has c-b-3; h2 has c-b-4; h3 has c-b-5");
        assert_status_has(sim, "tolerations[0].tolerationSeconds has no meaning on hosts");
        sim_machine_enrol(sim, sim_machine_add(sim));
        settle(sim);
        assert_int_equal(sim_machine_count(sim, sim->machines[3]), 1);
}

/* A cluster with the one node NAME-NAME-0. */
static void apply_single(Sim *sim, const char *name, const char *pod) {
        _cleanup_free_ char *text = mr_strf(
                "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"
                "metadata: {name: %s, labels: {strimzi.io/cluster: %s}}\n"
                "spec: {replicas: 1, roles: [controller, broker], template: {pod: {%s}}, " STORAGE
                "}\n---\napiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: %s}\n"
                "spec: {kafka: {version: 4.3.1, listeners: [{name: plain, port: 9092, "
                "type: internal, tls: false}]}}\n",
                name, name, pod, name);

        sim_apply(sim, text);
}

#define BY_HOST(affinity, cluster)                                                                 \
        "affinity: {" affinity ": {requiredDuringSchedulingIgnoredDuringExecution: "               \
        "[{topologyKey: kubernetes.io/hostname, "                                                  \
        "labelSelector: {matchLabels: {strimzi.io/cluster: " cluster "}}}]}}"

static void rules_see_the_nodes_of_other_resources(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(1);

        /* The nodes stay in their start, because the world has only one Kafka. */
        sim->start_usec = 100 * SIM_SEC;
        start_hosts(sim, 2, false);
        apply_single(sim, "a", BY_HOST("podAntiAffinity", "c"));
        apply_single(sim, "b", BY_HOST("podAffinity", "a"));
        apply_single(sim, "d", BY_HOST("podAntiAffinity", "c"));
        sim_run(sim, 10 * SIM_SEC);
        assert_safe(sim);
        assert_non_null(sim_home_of(sim, "b-b-0"));
        assert_ptr_equal(sim_home_of(sim, "b-b-0"), sim_home_of(sim, "a-a-0"));
        assert_ptr_not_equal(sim_home_of(sim, "d-d-0"), sim_home_of(sim, "a-a-0"));

        sim_stop(sim);
        apply_single(sim, "c", "");
        sim_start(sim);
        sim_run(sim, 10 * SIM_SEC);
        assert_status_has(sim, "h1 has a-a-0, whose anti-affinity forbids it; h2 has d-d-0");
        sim->discarded = "d-d-0";
        sim_delete(sim, "Kafka", "d");
        sim_run(sim, 30 * SIM_SEC);
        assert_safe(sim);
        assert_ptr_equal(sim_home_of(sim, "c-c-0"), sim->machines[1]);
}

/* Begins a roll, and returns while h2 is in the middle of a batch. */
static SimMachine *busy_machine(Sim *sim, Spec *spec) {
        SimMachine *machine = sim->machines[1];

        machine->step_usec = 15 * SIM_SEC;
        spec->heap = 64;
        sim->has_cause_to_restart = true;
        mr_buf_clear(&sim->trace);
        apply_spec(sim, spec);
        for (int i = 0; i < 1000 && !strstr(mr_buf_text(&sim->trace), "h2: "); i++)
                sim_run(sim, 100 * SIM_MSEC);
        assert_non_null(sim->engine->batches);
        return machine;
}

static void a_host_that_dies_in_a_batch_delays_no_other_cluster(void **state _unused_) {
        Spec spec = {COMBINED, .voters = 3};
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &spec);

        sim_machine_power(sim, busy_machine(sim, &spec), false);
        apply_single(sim, "d", "");
        sim_run(sim, 4 * SIM_SEC);
        assert_non_null(sim_home_of(sim, "d-d-0"));
}

static bool is_offline(const Sim *sim, const SimMachine *machine) {
        const MrTree *machines = mr_tree_get(sim->engine->observation.host, "machines");

        return mr_tree_get(mr_tree_get(machines, machine->name), "offline");
}

/* Fails `node`, and cuts the link to the host of `cut`. Returns how many starts were sent before
 * that host was offline. */
static size_t starts_before_offline(Sim *sim, const char *node, const char *cut) {
        SimMachine *machine = sim_home_of(sim, cut);
        const size_t starts = count_of(sim, "start");
        size_t n = 0;

        assert_ptr_not_equal(sim_home_of(sim, node), machine);
        sim_machine_connect(sim, machine, true, false);
        sim_node_down(sim, sim_node(sim, node), SIM_FAILED);
        for (int i = 0; i < 3000 && !is_offline(sim, machine); i++) {
                n = count_of(sim, "start") - starts;
                sim_run(sim, 10 * SIM_MSEC);
        }
        assert_true(is_offline(sim, machine));
        return n;
}

static void a_silent_host_delays_no_other_cluster(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(1);

        /* The simulation has only one quorum, so the nodes must not come up. */
        sim->start_usec = 3600 * SIM_SEC;
        start_hosts(sim, 2, true);
        apply_single(sim, "a", "");
        apply_single(sim, "b", BY_HOST("podAntiAffinity", "a"));
        sim_run(sim, 10 * SIM_SEC);
        assert_int_equal(starts_before_offline(sim, "a-a-0", "b-b-0"), 1);
}

static void a_cluster_is_not_planned_from_an_old_answer(void **state _unused_) {
        const Spec spec = {COMBINED, .voters = 3};
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &spec);

        assert_int_equal(starts_before_offline(sim, "c-a-2", "c-a-1"), 0);
        sim_run(sim, 60 * SIM_SEC);
        assert_true(sim_node_is_up(sim_node(sim, "c-a-2")));
}

static void a_slow_batch_is_not_given_up(void **state _unused_) {
        Spec spec = {COMBINED, .voters = 3};
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &spec);

        busy_machine(sim, &spec);
        settle(sim);
        assert_int_equal(sim->engine->n_failures, 0);
}

static void a_host_is_not_observed_during_a_batch_that_was_given_up(void **state _unused_) {
        Spec spec = {COMBINED, .voters = 3};
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &spec);
        SimMachine *machine = busy_machine(sim, &spec);
        const size_t observed = machine->n_observed;

        sim_machine_connect(sim, machine, true, false);
        sim_run(sim, 5 * SIM_SEC);
        assert_status_has(sim, "h2");
        sim_machine_connect(sim, machine, false, false);
        sim_run(sim, 9 * SIM_SEC);
        assert_int_equal(machine->n_observed, observed);
        settle(sim);
        assert_int_equal(count_of(sim, "restart"), sim->n_nodes);
}

static void a_late_answer_does_not_end_a_batch_that_was_given_up(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(4, &(Spec){COMBINED, .voters = 3});
        SimMachine *spare = sim->machines[3];

        assert_int_equal(sim_machine_count(sim, spare), 0);
        spare->step_usec = 5 * SIM_SEC;
        sim_machine_connect(sim, spare, true, false);
        sim->has_cause_to_restart = true;
        sim_kick(sim);
        sim_run(sim, SIM_SEC / 2);
        apply_spec(sim, &(Spec){COMBINED, .voters = 4});
        sim_run(sim, 6 * SIM_SEC);
        sim_machine_connect(sim, spare, false, false);
        settle(sim);
}

static void idle(Sim *sim) {
        const size_t steps = sim->n_actions, observed = sim->machines[1]->n_observed;
        const double cpu = cpu_sec();

        sim_run(sim, SIM_SEC * 60 * IDLE_MINUTES);
        const size_t calls = sim->machines[1]->n_observed - observed;
        print_message("idle: %.1f calls a host and minute, %.2f %% of a CPU\n",
                      (double) calls / IDLE_MINUTES, (cpu_sec() - cpu) * 100 / (60 * IDLE_MINUTES));
        assert_int_equal(sim->n_actions, steps);
        assert_in_range(calls, 1, 3 * IDLE_MINUTES);
}

static void change(Sim *sim, const Spec *spec, const char *what) {
        const uint64_t start = sim->now;
        const size_t observed = sim->machines[1]->n_observed;
        const double cpu = cpu_sec();

        apply_spec(sim, spec);
        settle(sim);
        print_message("%s: %.1f s, %zu calls a host, %.2f s of CPU\n", what,
                      (double) (sim->now - start) / SIM_SEC,
                      sim->machines[1]->n_observed - observed, cpu_sec() - cpu);
}

static void fifty_hosts(void **state _unused_) {
        Spec spec = {SEPARATE, .brokers = MANY, .voters = 3};
        _cleanup_(sim_freep) Sim *sim = cluster_on(MANY, &spec);

        for (size_t i = 0; i < MANY; i++)
                assert_in_range(sim_machine_count(sim, sim->machines[i]), 1, 2);
        sim_run(sim, 60 * SIM_SEC);
        idle(sim);

        spec.retention = 1;
        change(sim, &spec, "a dynamic option");
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (sim_node_has_role(sim, sim->nodes[i], "broker"))
                        assert_string_equal(
                                mr_tree_get_string(sim->nodes[i]->configs, "log.retention.ms"),
                                "600001");

        if (!mr_is_empty(getenv("MILLRACE_QUICK")))
                return;
        spec.heap = 64;
        sim->has_cause_to_restart = true;
        sim->start_usec = sim->catch_up_usec = 100 * SIM_MSEC;
        change(sim, &spec, "a roll");
        assert_int_equal(count_of(sim, "restart"), sim->n_nodes);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_roll_waits_for_a_host_that_is_cut_off),
                cmocka_unit_test(an_offline_host_slows_the_probes),
                cmocka_unit_test(a_drain_moves_nodes_to_a_new_host),
                cmocka_unit_test(an_unknown_address_restarts_no_node),
                cmocka_unit_test(a_discarded_voter_waits_for_a_majority),
                cmocka_unit_test(renew_starts_a_discarded_voter_without_a_majority),
                cmocka_unit_test(an_empty_voter_still_waits_after_a_failed_start),
                cmocka_unit_test(renew_starts_a_replaced_voter_without_a_majority),
                cmocka_unit_test(a_successor_may_be_drained_at_once),
                cmocka_unit_test(a_voter_that_moves_before_its_first_start_needs_no_majority),
                cmocka_unit_test(a_quorum_is_founded_only_when_all_its_hosts_answer),
                cmocka_unit_test(a_node_never_returns_to_its_old_data),
                cmocka_unit_test(a_drain_spares_the_last_two_voters),
                cmocka_unit_test(rules_of_the_template_place_new_nodes),
                cmocka_unit_test(rules_see_the_nodes_of_other_resources),
                cmocka_unit_test(a_host_that_dies_in_a_batch_delays_no_other_cluster),
                cmocka_unit_test(a_silent_host_delays_no_other_cluster),
                cmocka_unit_test(a_cluster_is_not_planned_from_an_old_answer),
                cmocka_unit_test(a_slow_batch_is_not_given_up),
                cmocka_unit_test(a_host_is_not_observed_during_a_batch_that_was_given_up),
                cmocka_unit_test(a_late_answer_does_not_end_a_batch_that_was_given_up),
                cmocka_unit_test(fifty_hosts),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
