/* Chosen cases with machines that are offline, late or slow, or whose answers are damaged. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "fleet-cases.h"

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

static size_t count_revivals(Sim *sim) {
        _cleanup_(mr_tree_freep) MrTree *events = sim_events(sim, "Kafka", "c");
        size_t n = 0;

        for (size_t i = 0; i < mr_tree_size(events); i++)
                n += strstr(mr_tree_get_string(mr_tree_at(events, i), "message"),
                            "ended by itself") != NULL;
        return n;
}

static void a_host_that_returns_reports_no_old_crash_again(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &(Spec){COMBINED, .voters = 3});
        SimNode *node = sim_node(sim, "c-a-1");

        assert_ptr_not_equal(node->machine, sim->machines[0]);
        node->restarts++;
        sim_node_restart(sim, node, SIM_MSEC);
        settle(sim);
        assert_int_equal(count_revivals(sim), 1);
        sim_machine_connect(sim, node->machine, true, false);
        sim_crash(sim);
        sim_run(sim, 60 * SIM_SEC);
        sim_machine_connect(sim, node->machine, false, false);
        settle(sim);
        assert_int_equal(count_revivals(sim), 0);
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

static void a_node_that_stays_down_slows_the_probes(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &(Spec){COMBINED, .voters = 3});
        SimNode *node = sim_node(sim, "c-a-1");

        sim_node_down(sim, node, SIM_FAILED);
        sim_lose_disk(sim, sim_claim_of(sim, node), false);
        sim_run(sim, 5 * SIM_SEC);
        const uint64_t rounds = sim->engine->n_rounds;
        sim_run(sim, 20 * SIM_SEC);
        assert_in_range(sim->engine->n_rounds - rounds, 1, 20);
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
        assert_non_null(workqueue_jobs(sim->engine->queue)->first);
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
        const MrTree *machines = observer_machines(sim->engine->observer);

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
        assert_int_equal(emitter_counts(sim->engine->emitter).failures, 0);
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

static void an_incomplete_answer_hides_no_node(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(3, &(Spec){COMBINED, .voters = 3});
        const size_t steps = sim->n_actions;

        sim->observe_fails = 30;
        for (int i = 0; i < 20; i++) {
                sim_kick(sim);
                sim_run(sim, 3 * SIM_SEC);
        }
        sim->observe_fails = 0;
        settle(sim);
        assert_int_equal(sim->n_actions, steps);
}

static void a_discard_waits_for_a_new_answer_from_every_host(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(30, &(Spec){COMBINED, .voters = 3});

        sim->look_fails = 100;
        sim_run(sim, 5 * SIM_SEC);
        sim->discarded = "c-a-1";
        assert_int_equal(sim_discard(sim, sim->discarded), 0);
        sim_run(sim, 500 * SIM_MSEC);
        for (size_t i = 0; i < sim->n_machines; i++)
                sim->machines[i]->n_observed = 0;
        sim->look_fails = 0;
        for (int i = 0; i < 60000 && count_of(sim, "remove Volume") == 0; i++)
                sim_run(sim, SIM_MSEC);
        assert_int_equal(count_of(sim, "remove Volume"), 1);
        for (size_t i = 0; i < sim->n_machines; i++)
                assert_true(sim->machines[i]->n_observed > 0);
        settle(sim);
}

static MrPlatformOps real_ops;

static int apply_uncached(MrPlatform *platform, const MrAction *actions, size_t n, MrApplied done,
                          void *userdata, MrError *err) {
        for (size_t i = 0; i < n; i++)
                if (actions[i].verb == MR_VERB_RESTART &&
                    mr_tree_get(observer_last(sim_now->engine->observer)->host, "cached"))
                        sim_violated(sim_now, "%s restarts, but a host was not asked",
                                     actions[i].node);
        return real_ops.apply(platform, actions, n, done, userdata, err);
}

static void a_voter_restarts_only_after_a_new_answer_from_every_host(void **state _unused_) {
        Spec spec = {COMBINED, .voters = 3};
        _cleanup_(sim_freep) Sim *sim = cluster_on(20, &spec);

        real_ops = sim->ops;
        sim->ops.apply = apply_uncached;
        sim->has_cause_to_restart = true;
        spec.heap = 64;
        apply_spec(sim, &spec);
        settle(sim);
        assert_int_equal(count_of(sim, "restart"), 3);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_discard_waits_for_a_new_answer_from_every_host),
                cmocka_unit_test(a_voter_restarts_only_after_a_new_answer_from_every_host),
                cmocka_unit_test(a_roll_waits_for_a_host_that_is_cut_off),
                cmocka_unit_test(a_host_that_returns_reports_no_old_crash_again),
                cmocka_unit_test(an_offline_host_slows_the_probes),
                cmocka_unit_test(a_node_that_stays_down_slows_the_probes),
                cmocka_unit_test(an_unknown_address_restarts_no_node),
                cmocka_unit_test(a_host_that_dies_in_a_batch_delays_no_other_cluster),
                cmocka_unit_test(a_silent_host_delays_no_other_cluster),
                cmocka_unit_test(a_cluster_is_not_planned_from_an_old_answer),
                cmocka_unit_test(a_slow_batch_is_not_given_up),
                cmocka_unit_test(a_host_is_not_observed_during_a_batch_that_was_given_up),
                cmocka_unit_test(a_late_answer_does_not_end_a_batch_that_was_given_up),
                cmocka_unit_test(an_incomplete_answer_hides_no_node),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
