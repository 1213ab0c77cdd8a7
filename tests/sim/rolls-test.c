/* Rolls in batches, with pauses and in windows. world/racks.c checks every batch. */

#include "tenant-cluster.h"

#include "kafka/trees.h"
#include "several-hosts.h"
#include "sim/world/racks.h"
#include "sim/world/replicas.h"

#define BATCH "millrace.io/roll-batch"
#define PAUSE "millrace.io/roll-pause"
#define WINDOWS "millrace.io/roll-windows"
#define NEVER "* * * * * ? 1999"

static void run(Sim *sim, uint64_t msec) {
        sim_run(sim, msec * SIM_MSEC);
        if (sim->violation)
                fail_msg("%s", sim->violation);
}

static void settle(Sim *sim) {
        must_settle(sim, 900);
        run(sim, 1);
}

static void annotate(Sim *sim, const char *key, const char *value) {
        _cleanup_free_ char *patch = mr_strf("metadata: {annotations: {%s: '%s'}}", key, value);

        sim_patch(sim, "Kafka", "c", patch);
}

/* Brokers take their racks from the letters of `racks` in turn. So do the replicas of a partition.
 */
static Sim *fill(Sim *sim, Spec spec, const char *racks, int factor) {
        apply_spec(sim, &spec);
        settle(sim);
        sim_add_topic(sim, (SimTopic){"orders", spec.brokers, factor, 1000});
        for (size_t i = 0, n = 0; *racks && i < sim->n_nodes; i++)
                if (sim_node_has_role(sim, sim->nodes[i], "broker"))
                        mr_tree_set(mr_tree_need_map(sim->replicas, "racks"),
                                    NUMBER_KEY(sim->nodes[i]->id),
                                    mr_tree_new_string_n(racks + n++ % strlen(racks), 1));
        sim->has_cause_to_restart = true;
        return sim;
}

static Sim *cluster(Spec spec, const char *racks, int factor) {
        void *sim;

        (void) set_up_empty(&sim);
        return fill(sim, spec, racks, factor);
}

static void allow_batches(Sim *sim, const char *key, const char *value) {
        mr_tree_set_int(sim->replicas, "batch", atoi(value) ?: SIM_NODES_MAX);
        annotate(sim, key, value);
}

static void change_heap(Sim *sim) {
        _cleanup_free_ char *patch =
                mr_strf("spec: {jvmOptions: {-Xmx: %zum}}", 600 + sim->n_actions % 400);

        sim_patch(sim, "KafkaNodePool", sim_is_stored(sim, "KafkaNodePool", "b") ? "b" : "a",
                  patch);
}

static size_t n_restarts(const Sim *sim) {
        for (size_t i = 0; i < sim->n_happened; i++)
                if (mr_starts_with(sim->happened[i].what, "restart"))
                        return sim->happened[i].n;
        return 0;
}

/* Waits for `n` restarts. Returns the most nodes that were away at once. */
static size_t await_restarts(Sim *sim, size_t n) {
        size_t end = n_restarts(sim) + n, most = 0;

        for (int i = 0; i < 50000 && (n_restarts(sim) < end || sim_count_restarting(sim) > 0);
             i++) {
                run(sim, 100);
                most = sim_count_restarting(sim) > most ? sim_count_restarting(sim) : most;
        }
        assert_int_equal(n_restarts(sim), end);
        return most;
}

static size_t roll(Sim *sim, size_t n) {
        change_heap(sim);
        size_t most = await_restarts(sim, n);
        settle(sim);
        sim_check_fingerprints(sim);
        run(sim, 1);
        return most;
}

static bool says(MrTree *take_tree, const char *words) {
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(take_tree, 0, &text);
        mr_tree_free(take_tree);
        return strstr(mr_buf_text(&text), words);
}

/* MILLRACE_SIM_BROKERS=50 gives the figures of the manual. */
static void a_rack_restarts_at_once_only_on_request(void **state _unused_) {
        int n = atoi(getenv("MILLRACE_SIM_BROKERS") ?: "10");
        _cleanup_(sim_freep) Sim *sim = cluster((Spec){SEPARATE, n, 1}, "abcde", 3);

        sim->start_usec = 30 * SIM_SEC;
        uint64_t begin = sim->now;
        assert_int_equal(roll(sim, (size_t) n), 1);
        uint64_t middle = sim->now;
        allow_batches(sim, BATCH, "rack");
        assert_int_equal(roll(sim, (size_t) n), n / 5);
        print_message("# %d brokers: %" PRIu64 " s one at a time, %" PRIu64 " s by rack\n", n,
                      (middle - begin) / SIM_SEC, (sim->now - middle) / SIM_SEC);
}

static void a_batch_is_as_large_as_partitions_and_quorum_allow(void **state _unused_) {
        static const struct {
                Spec spec;
                const char *racks, *batch;
                int factor;
                size_t most;
        } cases[] = {
                {{SEPARATE, 4, 1}, "a", "rack", 3, 1}, /* any two share a partition */
                {{SEPARATE, 4, 1}, "a", "rack", 4, 2}, /* a partition can spare two, not three */
                {{SEPARATE, 4, 1}, "a", "rack", 2, 2}, /* neighbors share one without a spare */
                {{SEPARATE, 4, 1}, "a", "3", 1, 3},    {{SEPARATE, 3, 1}, "", "rack", 1, 1},
                {{COMBINED, 3, 3}, "a", "rack", 1, 1}, {{COMBINED, 5, 5}, "a", "rack", 1, 2},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(sim_freep) Sim *sim =
                        cluster(cases[i].spec, cases[i].racks, cases[i].factor);
                allow_batches(sim, BATCH, cases[i].batch);
                assert_int_equal(roll(sim, (size_t) cases[i].spec.brokers), cases[i].most);
        }
}

static void a_batch_spans_hosts_and_leaves_out_zookeeper(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(1);

        start_hosts(sim, 6, false);
        fill(sim, (Spec){ZOOKEEPER, 6, 3}, "abc", 3);
        allow_batches(sim, BATCH, "rack");
        apply_spec(sim, &(Spec){ZOOKEEPER, 6, 3, .heap = 1});
        annotate(sim, BATCH, "rack");
        assert_int_equal(await_restarts(sim, 9), 2);
}

static void a_held_broker_shrinks_the_batches(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster((Spec){SEPARATE, 4, 1}, "aaab", 4);

        allow_batches(sim, BATCH, "rack");
        sim_hold(sim, "c-b-4", "repair");
        sim_node_down(sim, sim_node(sim, "c-b-4"), SIM_DOWN);
        change_heap(sim);
        assert_int_equal(await_restarts(sim, 3), 1);
}

static void a_broker_that_does_not_return_stops_the_roll_after_its_batch(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster((Spec){SEPARATE, 6, 1}, "abc", 3);

        allow_batches(sim, BATCH, "rack");
        sim_node(sim, "c-b-4")->is_broken = true;
        change_heap(sim);
        run(sim, 60000);
        assert_int_equal(n_restarts(sim), 2);
        sim_node(sim, "c-b-4")->is_broken = false;
        assert_int_equal(await_restarts(sim, 4), 2);
}

static void each_broker_restarts_once_despite_a_crash_after_any_step(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster((Spec){SEPARATE, 4, 1}, "ab", 4);
        size_t before = sim->n_actions;

        allow_batches(sim, BATCH, "rack");
        assert_int_equal(roll(sim, 4), 2);
        for (size_t i = 0, n = sim->n_actions - before; i < 2 * n; i++) {
                unsigned life = sim->life;
                sim->crash_after = sim->n_actions + 1 + i / 2;
                sim->cut_batch = i % 2;
                (void) roll(sim, 4);
                assert_true(sim->life > life);
        }
}

static void each_kind_of_change_has_its_own_batches(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster((Spec){SEPARATE, 4, 1}, "ab", 4);

        allow_batches(sim, BATCH, "rack");
        annotate(sim, BATCH ".configuration", "1");
        assert_int_equal(roll(sim, 4), 1);
        annotate(sim, "strimzi.io/manual-rolling-update", "1");
        assert_int_equal(await_restarts(sim, 5), 2);
}

static void a_pause_separates_restarts_and_outlasts_a_crash(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster((Spec){SEPARATE, 3, 1}, "", 3);

        annotate(sim, PAUSE, "2m");
        change_heap(sim);
        (void) await_restarts(sim, 1);
        sim_crash(sim);
        run(sim, 110000);
        assert_int_equal(n_restarts(sim), 1);
        assert_true(says(sim_plan(sim, "Kafka", "c"), "the roll pauses for 120 s"));
        run(sim, 15000);
        assert_int_equal(n_restarts(sim), 2);
}

static void a_change_waits_for_its_window_without_a_warning(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster((Spec){SEPARATE, 3, 1}, "", 3);
        _cleanup_free_ char *patch = mr_strf("spec: {maintenanceTimeWindows: ['* %d * * * ?']}",
                                             (int) ((sim->nodes[0]->since / 60 + 13) % 60));

        sim_patch(sim, "Kafka", "c", patch);
        annotate(sim, WINDOWS, "maintenance");
        change_heap(sim);
        run(sim, 660000);
        assert_int_equal(n_restarts(sim), 0);
        assert_true(says(sim_plan(sim, "Kafka", "c"), "no window of " WINDOWS " is open"));
        assert_true(says(sim_status(sim, "Kafka", "c"), "nodes done; no window of"));
        assert_true(says(sim_plan(sim, "Kafka", "c"), "windowClosedSeconds"));
        assert_false(says(sim_status(sim, "Kafka", "c"), "RestartHeldUp"));
        assert_ready(sim, "Kafka", "c");
        run(sim, 180000);
        assert_int_equal(n_restarts(sim), 3);
}

static void a_closed_window_delays_no_request_repair_or_move(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster((Spec){SEPARATE, 4, 1}, "", 3);

        annotate(sim, WINDOWS, NEVER "; " NEVER);
        change_heap(sim);
        sim_ask_restart(sim, "c-b-3", "now");
        (void) await_restarts(sim, 1);
        sim_node_down(sim, sim_node(sim, "c-b-2"), SIM_FAILED);
        sim_patch(sim, "KafkaNodePool", "b", "spec: {replicas: 3}");
        run(sim, 120000);
        assert_null(sim_node(sim, "c-b-4"));
        assert_int_equal(n_restarts(sim), 1);
        annotate(sim, WINDOWS ".configuration", "always");
        (void) await_restarts(sim, 1);
        settle(sim);
}

static void the_window_of_upgrades_delays_only_upgrades(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster((Spec){SEPARATE, 3, 1}, "", 3);

        annotate(sim, WINDOWS ".upgrade", NEVER);
        for (int i = 0; i < 2; i++) {
                for (size_t k = 0; k < sim->n_nodes; k++)
                        mr_tree_set_string(sim->nodes[k]->running, "version",
                                           i ? "4.3.0" : "4.3.1");
                sim_host_changed(sim);
                change_heap(sim);
                run(sim, 30000);
                assert_int_equal(n_restarts(sim), 3);
        }
        assert_true(says(sim_plan(sim, "Kafka", "c"), WINDOWS ".upgrade is open"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_rack_restarts_at_once_only_on_request),
                cmocka_unit_test(a_batch_is_as_large_as_partitions_and_quorum_allow),
                cmocka_unit_test(a_batch_spans_hosts_and_leaves_out_zookeeper),
                cmocka_unit_test(a_held_broker_shrinks_the_batches),
                cmocka_unit_test(a_broker_that_does_not_return_stops_the_roll_after_its_batch),
                cmocka_unit_test(each_broker_restarts_once_despite_a_crash_after_any_step),
                cmocka_unit_test(each_kind_of_change_has_its_own_batches),
                cmocka_unit_test(a_pause_separates_restarts_and_outlasts_a_crash),
                cmocka_unit_test(a_change_waits_for_its_window_without_a_warning),
                cmocka_unit_test(a_closed_window_delays_no_request_repair_or_move),
                cmocka_unit_test(the_window_of_upgrades_delays_only_upgrades),
        };

        return cmocka_run_group_tests_name("rolls", tests, NULL, NULL);
}
