/* A lower `replicas` empties and removes brokers. world/replicas.c checks every move: it is
 * recorded and throttled, producers can write, and no broker restarts meanwhile. */

#include "tenant-cluster.h"

#include "approvals.h"
#include "kafka/trees.h"
#include "several-hosts.h"
#include "sim/world/replicas.h"
#include "store/recovery.h"

#define MIB (INT64_C(1) << 20)
#define MINIMUM "config[\"min.insync.replicas\"]"
#define PROCEDURE "millrace.io/procedure"
#define MODE "millrace.io/scale-down"
#define RATE "millrace.io/replication-throttle"

static void assert_safe(Sim *sim) {
        if (sim->violation) {
                fputs(mr_buf_text(&sim->trace) +
                              (sim->trace.size > 3000 ? sim->trace.size - 3000 : 0),
                      stderr);
                fail_msg("%s", sim->violation);
        }
}

static void settle(Sim *sim) {
        must_settle(sim, 900);
        assert_safe(sim);
}

static void run(Sim *sim, uint64_t sec) {
        sim_run(sim, sec * SIM_SEC);
        assert_safe(sim);
}

static Sim *five_empty_brokers(Shape shape) {
        void *sim;

        (void) set_up_empty(&sim);
        apply_spec(sim, &(Spec){shape, 5, shape == COMBINED ? 5 : 1});
        settle(sim);
        return sim;
}

static Sim *five_brokers(Shape shape) {
        Sim *sim = five_empty_brokers(shape);

        sim_add_topic(sim, (SimTopic){"orders", 5, 3, 100 * MIB});
        sim_add_topic(sim, (SimTopic){"single", 5, 1, MIB});
        run(sim, 61);
        return sim;
}

static int set_up_five(void **state) {
        *state = five_brokers(ZOOKEEPER);
        return 0;
}

static void scale(Sim *sim, int n) {
        _cleanup_free_ char *patch = mr_strf("spec: {kafka: {replicas: %d}}", n);

        sim_patch(sim, "Kafka", "c", patch);
}

static void annotate(Sim *sim, const char *key, const char *value) {
        _cleanup_free_ char *patch = mr_strf("metadata: {annotations: {%s: %s}}", key, value);

        sim_patch(sim, "Kafka", "c", patch);
}

static const char *phase(Sim *sim) {
        return stored(sim, "Kafka", "c", "status.procedure.phase");
}

static const char *progress(Sim *sim) {
        return stored(sim, "Kafka", "c", "status.conditions[Reconciling].message");
}

static void assert_says(MrTree *take_tree, const char *words) {
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(take_tree, 0, &text);
        mr_tree_free(take_tree);
        assert_has(mr_buf_text(&text), words);
}

static int64_t n_started(const Sim *sim) {
        return mr_tree_get_int(sim->replicas, "started", 0);
}

static void run_until_moving(Sim *sim) {
        for (int i = 0; i < 600 && sim_count_moving(sim) == 0; i++)
                sim_run(sim, 100 * SIM_MSEC);
        assert_safe(sim);
        assert_true(sim_count_moving(sim) > 0);
}

/* The first batch then takes 100 seconds. */
static void begin_slowly(Sim *sim) {
        annotate(sim, RATE, "1Mi");
        scale(sim, 3);
        run_until_moving(sim);
}

static void assert_unthrottled(Sim *sim) {
        assert_int_equal(sim_count_moving(sim), 0);
        MR_TREE_EACH_IN (rates, sim->replicas, "rates")
                assert_int_equal(mr_tree_size(rates), 0);
        MR_TREE_EACH_IN (topic, sim->entities, "Topic")
                assert_string_equal(text_at(topic, "config"), "{}");
}

static void assert_ends_with(Sim *sim, size_t n_brokers) {
        size_t n = 0;

        settle(sim);
        for (size_t i = 0; i < sim->n_nodes; i++)
                n += sim_node_has_role(sim, sim->nodes[i], "broker");
        assert_int_equal(n, n_brokers);
        run(sim, 2);
        assert_unthrottled(sim);
        assert_string_equal(phase(sim), "");
}

static void assert_stays(Sim *sim, const char *words) {
        run(sim, 30);
        assert_says(sim_plan(sim, "Kafka", "c"), words);
        assert_int_equal(n_started(sim), 0);
        assert_unthrottled(sim);
}

static void patch_status(Sim *sim, const char *yaml) {
        _cleanup_(mr_tree_freep)
                MrTree *patch = tree_of(yaml),
                       *status = mr_tree_merge_patch(sim_status(sim, "Kafka", "c"), patch);

        assert_int_equal(store_update_status(sim->store, "Kafka", "default", "c", status, 0, NULL),
                         1);
}

static void five_brokers_become_three_in_every_shape(void **state _unused_) {
        for (Shape shape = 0; shape < N_SHAPES; shape++) {
                _cleanup_(sim_freep) Sim *sim = five_brokers(shape);
                apply_spec(sim, &(Spec){shape, 3, shape == COMBINED ? 3 : 1});
                assert_ends_with(sim, 3);
                assert_int_equal(n_started(sim), 6);
                sim_check_settled(sim);
                assert_safe(sim);
        }
}

static void the_cluster_stays_ready_and_reconciling_through_many_batches(void **state) {
        Sim *sim = *state;

        sim_add_topic(sim, (SimTopic){"__consumer_offsets", 70, 3, 0});
        scale(sim, 3);
        run_until_moving(sim);
        assert_string_equal(in_kafka(sim, "Topic", "__consumer_offsets", "config"), "{}");
        for (int i = 0; sim_node(sim, "c-kafka-3") || sim_node(sim, "c-kafka-4"); i++) {
                assert_in_range(i, 0, 3000);
                assert_in_range(sim_count_moving(sim), 0, 10);
                assert_ready(sim, "Kafka", "c");
                assert_string_not_equal(progress(sim), "");
                sim_run(sim, 100 * SIM_MSEC);
        }
        assert_ends_with(sim, 3);
        assert_false(is_told(sim, "Flapping", ""));
}

/* Crashes after each write to Kafka or the host, and after each change of the phase. */
static void crash_until_done(Sim *sim, MrBuf *phases) {
        for (int i = 0; !mr_ends_with(mr_buf_text(phases), "Planning  "); i++) {
                assert_in_range(i, 0, 30000);
                sim->crash_after = sim->n_actions + 1;
                sim_run(sim, 10 * SIM_MSEC);
                _cleanup_free_ char *now = mr_strf(" %s ", phase(sim));
                if (mr_ends_with(mr_buf_text(phases), now) || (phases->size == 0 && !*phase(sim)))
                        continue;
                mr_buf_puts(phases, now + (phases->size > 0));
                sim_crash(sim);
        }
        sim->crash_after = SIZE_MAX;
}

static void a_crash_around_every_phase_repeats_no_move(void **state) {
        _cleanup_buf_ MrBuf phases = {};

        scale(*state, 3);
        crash_until_done(*state, &phases);
        assert_string_equal(phases.data, " Planning Throttling Moving Cleaning Planning  ");
        assert_ends_with(*state, 3);
        assert_int_equal(n_started(*state), 6);
}

static void the_former_replicas_cancel_the_moves_despite_crashes(void **state) {
        _cleanup_buf_ MrBuf phases = {};

        begin_slowly(*state);
        scale(*state, 5);
        crash_until_done(*state, &phases);
        assert_has(phases.data, " Cancelling Cleaning Planning  ");
        assert_ends_with(*state, 5);
        assert_string_equal(text_at(((Sim *) *state)->replicas, "partitions[2].on"), "[2,3,4]");
}

static void random_crashes_failures_and_changes_of_mind_leave_no_throttle(void **state _unused_) {
        for (uint64_t seed = 0; seed < (getenv("MILLRACE_QUICK") ? 3 : 20); seed++) {
                _cleanup_(sim_freep) Sim *sim = five_brokers(ZOOKEEPER);
                sim->random = seed;
                sim->apply_fails = sim->look_fails = 15;
                sim_add_topic(sim, (SimTopic){"wide", 30, 2, 200 * MIB});
                for (int i = 0; i < 30; i++) {
                        if (sim_chance(sim, 30))
                                scale(sim, 3 + (int) sim_random(sim, 3));
                        if (sim_chance(sim, 50))
                                sim_crash(sim);
                        sim_run(sim, sim_random(sim, 2 * SIM_SEC));
                }
                sim->apply_fails = sim->look_fails = 0;
                scale(sim, 3);
                assert_ends_with(sim, 3);
        }
}

static void a_preview_shows_the_bytes_and_moves_nothing(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = five_brokers(SEPARATE);
        const char *three = "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"
                            "metadata: {name: b, labels: {strimzi.io/cluster: c}}\n"
                            "spec: {replicas: 3, roles: [broker], " STORAGE "}\n";

        assert_says(sim_preview(sim, three), "\"procedure\":\"Moves\"");
        assert_says(sim_preview(sim, three),
                    "the scale-down moves 602.0 MiB: 201.0 MiB in 3 replicas to c-b-1, ");
        assert_ends_with(sim, 5);
        assert_int_equal(n_started(sim), 0);
}

static void status_and_metrics_show_the_progress(void **state) {
        _cleanup_buf_ MrBuf metrics = {};
        Sim *sim = *state;

        begin_slowly(sim);
        run(sim, 20);
        assert_has(progress(sim), " MiB of 602.0 MiB done, about 2 min left");
        sim_metrics(sim, &metrics);
        assert_has(metrics.data,
                   "millrace_procedure_planned_bytes{resource=\"Kafka/default/c\"} 631242752\n");
}

static void moves_end_before_their_target_is_full(void **state) {
        Sim *sim = *state;

        begin_slowly(sim);
        mr_tree_set_int(sim->replicas, "usable", 50 * MIB);
        run(sim, 20);
        assert_unthrottled(sim);
        assert_says(sim_plan(sim, "Kafka", "c"), "too little disk space");
        mr_tree_remove(sim->replicas, "usable");
        run(sim, 61);
        assert_ends_with(sim, 3);
}

static void brokers_that_stay_unevenly_over_the_racks_give_a_warning(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = five_empty_brokers(SEPARATE);
        const char *four = "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"
                           "metadata: {name: b, labels: {strimzi.io/cluster: c}}\n"
                           "spec: {replicas: 4, roles: [broker], " STORAGE "}\n",
                   *warning = "the loss of a rack will take more replicas of wide";

        sim_add_topic(sim, (SimTopic){"wide", 2, 4, 100 * MIB});
        mr_tree_set(sim->replicas, "racks", tree_of("{'1': a, '2': a, '3': a, '4': b, '5': b}"));
        run(sim, 61);
        assert_says(sim_preview(sim, four), warning);
        sim_patch(sim, "KafkaNodePool", "b", "spec: {replicas: 4}");
        settle(sim);
        assert_event(sim, "Kafka", "c", warning);
        assert_null(sim_node(sim, "c-b-5"));
}

static void nothing_moves_if_the_rest_lacks_brokers_racks_or_space(void **state) {
        Sim *sim = *state;

        scale(sim, 2);
        assert_stays(sim, "too few brokers would remain for the replicas of orders;");
        settle(sim);
        mr_tree_set(sim->replicas, "racks", tree_of("{'0': a, '1': a, '2': b, '3': c, '4': c}"));
        scale(sim, 3);
        assert_stays(sim, "too few racks would remain for the replicas of orders;");
        mr_tree_remove(sim->replicas, "racks");
        mr_tree_set_int(sim->replicas, "usable", 150 * MIB);
        run(sim, 60);
        assert_stays(sim, "too little disk space would remain for the replicas of orders;");
        mr_tree_remove(sim->replicas, "usable");
        run(sim, 120);
        assert_ends_with(sim, 3);
}

static void a_manual_scale_down_waits_for_the_user(void **state) {
        annotate(*state, MODE, "manual");
        scale(*state, 3);
        assert_stays(*state, "move them off broker 4 with kafka-reassign-partitions.sh");
        annotate(*state, MODE, "null");
        assert_ends_with(*state, 3);
}

static void a_scale_down_from_before_the_upgrade_needs_an_annotation(void **state) {
        sim_stop(*state);
        scale(*state, 3);
        patch_status(*state, "specifiedNodes: null");
        sim_start(*state);
        assert_stays(*state, MODE "=automatic");
        sim_crash(*state);
        assert_stays(*state, MODE "=automatic");
        annotate(*state, MODE, "automatic");
        assert_ends_with(*state, 3);
}

static void a_scale_down_without_a_record_can_be_approved(void **state) {
        Sim *sim = *state;

        sim_stop(sim);
        scale(sim, 3);
        patch_status(sim, "specifiedNodes: null");
        sim_start(sim);
        assert_stays(sim, "millctl approve");
        assert_true(sim_approve(sim, "Kafka", "c", "EmptyBroker"));
        assert_ends_with(sim, 3);
}

#define SKIP "strimzi.io/skip-broker-scaledown-check"

static void a_skipped_check_does_not_remove_the_brokers_of_a_deleted_pool(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = five_brokers(SEPARATE);

        annotate(sim, SKIP, "'true'");
        apply_pool(sim, "other", "broker", 3, 0);
        settle(sim);
        size_t n_nodes = sim->n_nodes;
        sim_delete(sim, "KafkaNodePool", "b");
        run(sim, 120);
        assert_int_equal(sim->n_nodes, n_nodes);
        assert_has(sim_approval(sim, "Kafka", "c", "RemoveBroker", "loss"),
                   "its node pool is gone");
}

static void a_skipped_check_removes_no_broker_without_a_view(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = five_empty_brokers(ZOOKEEPER);

        annotate(sim, SKIP, "'true'");
        sim->look_fails = 100;
        sim_crash(sim);
        scale(sim, 4);
        run(sim, 120);
        assert_non_null(sim_node(sim, "c-kafka-4"));
        assert_has(sim_approval(sim, "Kafka", "c", "RemoveBroker", "loss"), "it is not known");
        assert_true(sim_approve(sim, "Kafka", "c", "RemoveBroker"));
        sim_node(sim, "c-kafka-4")->is_drained = true;
        run(sim, 120);
        assert_null(sim_node(sim, "c-kafka-4"));
}

static void a_restored_scale_down_waits_for_consent(void **state) {
        Sim *sim = *state;

        sim_stop(sim);
        scale(sim, 3);
        assert_true(store_mark_restored(sim->store, 1, NULL) >= 0);
        sim_start(sim);
        assert_stays(sim, "millctl review");
        assert_has(progress(sim), "millctl review");
        MrTree *review = NULL;
        assert_int_equal(sim_review(sim, NULL, &review), 0);
        assert_says(review, "\"procedure\":\"Moves\"");
}

static void the_brokers_of_a_deleted_pool_are_not_emptied(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = five_brokers(SEPARATE);

        apply_pool(sim, "other", "broker", 3, 0);
        settle(sim);
        sim_delete(sim, "KafkaNodePool", "b");
        assert_stays(sim, "put the pool back");
}

static void a_lost_pool_that_uncovers_fewer_replicas_moves_nothing(void **state) {
        apply_pool(*state, "kafka", "broker", 5, 0);
        scale(*state, 3);
        settle(*state);
        sim_delete(*state, "KafkaNodePool", "kafka");
        assert_stays(*state, MODE "=automatic");
}

static bool lacks_status(const MrPlatform *platform _unused_, const char *kind _unused_,
                         const char *ns _unused_, const char *name _unused_) {
        return false;
}

static void no_step_runs_until_the_api_server_has_the_record(void **state) {
        Sim *sim = *state;

        sim->ops.has_status = lacks_status;
        scale(sim, 3);
        assert_stays(sim, "the API server must store status.procedure first");
        assert_string_equal(phase(sim), "Planning");
        sim->ops.has_status = NULL;
        for (int i = 0; i < 1000 && !mr_streq(phase(sim), "Throttling"); i++)
                sim_run(sim, 10 * SIM_MSEC);
        sim->ops.has_status = lacks_status;
        assert_stays(sim, "the API server must store status.procedure first");
        assert_string_equal(phase(sim), "Throttling");
        sim->ops.has_status = NULL;
        assert_ends_with(sim, 3);
}

static void a_record_of_another_version_is_kept_until_it_is_cancelled(void **state) {
        patch_status(*state,
                     "procedure: {kind: Moves, version: 2, phase: Moving, since: 1, data: {}}");
        scale(*state, 3);
        assert_stays(*state, "cannot continue status.procedure");
        assert_string_equal(phase(*state), "Moving");
        annotate(*state, PROCEDURE, "cancel");
        assert_ends_with(*state, 5);
}

static void a_damaged_record_ends_without_a_move(void **state) {
        static const char *const batches[] = {
                "7",
                "{moves: [1, {}, {topic: gone, partition: 0}], topics: [1], rates: [1]}",
                "{moves: [{topic: single, partition: 0, from: [0], to: [0]}], topics: {single: 1}}",
                "{moves: [{topic: orders, partition: 0, from: [0, 1, 2], to: [0]}]}",
                "{moves: [{topic: single, partition: 0, from: [0], to: [x]}], rates: {x: true}}",
        };

        for (size_t i = 0; i < MR_ELEMENTS(batches); i++) {
                _cleanup_free_ char *patch =
                        mr_strf("procedure: {kind: Moves, version: 1, phase: Moving, since: 1, "
                                "data: {purpose: scale-down, rate: -1, batch: %s}}",
                                batches[i]);
                patch_status(*state, patch);
                sim_crash(*state);
                assert_ends_with(*state, 5);
                assert_int_equal(n_started(*state), 0);
        }
}

static void a_throttle_that_shows_only_after_the_cancel_is_removed(void **state) {
        Sim *sim = *state;

        scale(sim, 3);
        for (int i = 0; i < 1000 && !mr_streq(phase(sim), "Throttling"); i++)
                sim_run(sim, 10 * SIM_MSEC);
        scale(sim, 5);
        run(sim, 30);
        mr_tree_set(sim->replicas, "rates",
                    tree_of("'0': {leader.replication.throttled.rate: '52428800'}"));
        assert_ends_with(sim, 5);
}

static void a_pause_ends_the_batch_and_a_cancel_undoes_it(void **state) {
        Sim *sim = *state;

        sim_add_topic(sim, (SimTopic){"wide", 20, 3, 100 * MIB});
        begin_slowly(sim);
        int64_t n = n_started(sim);
        annotate(sim, PROCEDURE, "pause");
        run(sim, 150);
        assert_has(progress(sim), "it is paused");
        assert_int_equal(n_started(sim), n);
        assert_unthrottled(sim);
        annotate(sim, PROCEDURE, "null");
        run_until_moving(sim);
        annotate(sim, PROCEDURE, "cancel");
        run(sim, 15);
        assert_says(sim_plan(sim, "Kafka", "c"), "the scale-down is cancelled; to continue");
        assert_says(sim_plan(sim, "Kafka", "c"),
                    "to resume the scale-down, run 'millctl procedure resume'");
        assert_unthrottled(sim);
        assert_ends_with(sim, 5);
}

static void a_cancel_restores_the_order_of_the_replicas(void **state) {
        Sim *sim = *state;

        sim_add_topic(sim, (SimTopic){"wide", 10, 2, 100 * MIB});
        _cleanup_(mr_tree_freep) MrTree *before = mr_tree_copy(sim->replicas);
        begin_slowly(sim);
        annotate(sim, PROCEDURE, "cancel");
        run(sim, 15);
        assert_string_equal(phase(sim), "");
        MR_TREE_EACH_IN (old, before, "partitions") {
                const MrTree *now = mr_tree_at(mr_tree_get(sim->replicas, "partitions"), old_at);
                if (tree_count(old, "on") > 1)
                        assert_string_equal(text_at(now, "on"), text_at(old, "on"));
        }
}

static void a_cancel_restores_an_order_that_kraft_has_sorted(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = five_empty_brokers(SEPARATE);

        sim_add_topic(sim, (SimTopic){"orders", 1, 3, 100 * MIB});
        MrTree *partition = mr_tree_at(mr_tree_get(sim->replicas, "partitions"), 0);
        mr_tree_set(partition, "on", mr_json_parse("[5,4,3]"));
        sim_add_topic(sim, (SimTopic){"single", 5, 1, MIB});
        run(sim, 61);
        annotate(sim, RATE, "1Mi");
        sim_patch(sim, "KafkaNodePool", "b", "spec: {replicas: 3}");
        run_until_moving(sim);
        run(sim, 2);
        assert_non_null(mr_tree_get(partition, "to"));
        annotate(sim, PROCEDURE, "cancel");
        run(sim, 15);
        assert_string_equal(phase(sim), "");
        assert_string_equal(text_at(partition, "on"), "[5,4,3]");
}

static void a_roll_waits_for_the_batch_and_goes_before_the_next(void **state) {
        Sim *sim = *state;

        sim_add_topic(sim, (SimTopic){"wide", 10, 3, 20 * MIB});
        begin_slowly(sim);
        int64_t n = n_started(sim);
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {jvmOptions: {-Xmx: 600m}}}");
        run(sim, 10);
        assert_says(sim_plan(sim, "Kafka", "c"), "the current batch ends first");
        for (int i = 0; i < 300 && n_started(sim) == n; i++)
                run(sim, 1);
        assert_true(n_started(sim) > n);
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", "c");
        assert_null(mr_tree_element(mr_tree_get(plan, "steps"), "verb", "restart"));
        assert_ends_with(sim, 3);
}

static void break_node(Sim *sim, const char *name) {
        sim_node(sim, name)->is_broken = true;
        sim_node_down(sim, sim_node(sim, name), SIM_FAILED);
}

static const char *rate_of_broker_0(const Sim *sim) {
        return text_at(mr_tree_get(mr_tree_get(sim->replicas, "rates"), "0"),
                       "[\"follower.replication.throttled.rate\"]");
}

static void the_rate_doubles_while_all_is_well_and_halves_when_a_broker_dies(void **state) {
        Sim *sim = *state;

        sim_add_topic(sim, (SimTopic){"huge", 5, 3, 10000 * MIB});
        scale(sim, 3);
        run(sim, 40);
        assert_string_equal(rate_of_broker_0(sim), "104857600");
        break_node(sim, "c-kafka-1");
        run(sim, 45);
        assert_string_equal(rate_of_broker_0(sim), "52428800");
        assert_has(progress(sim), "c-kafka-1 is not ready");
        sim_node(sim, "c-kafka-1")->is_broken = false;
        assert_ends_with(sim, 3);
}

static void a_higher_limit_applies_at_once(void **state) {
        begin_slowly(*state);
        annotate(*state, RATE, "4Mi");
        run(*state, 5);
        assert_string_equal(rate_of_broker_0(*state), "4194304");
}

static void a_dead_broker_is_emptied_but_stays_for_its_only_copies(void **state) {
        Sim *sim = *state;

        break_node(sim, "c-kafka-4");
        scale(sim, 4);
        run(sim, 200);
        assert_int_equal(n_started(sim), 3);
        assert_has(progress(sim), "single-4 has no leader");
        sim_node(sim, "c-kafka-4")->is_broken = false;
        assert_ends_with(sim, 4);
}

static void a_topic_that_is_created_meanwhile_moves_too(void **state) {
        begin_slowly(*state);
        sim_add_topic(*state, (SimTopic){"late", 4, 1, MIB});
        assert_ends_with(*state, 3);
        assert_int_equal(n_started(*state), 7);
}

static void brokers_that_were_empty_at_the_last_probe_are_emptied(void **state _unused_) {
        static const Shape shapes[] = {ZOOKEEPER, SEPARATE, COMBINED};

        for (size_t i = 0; i < MR_ELEMENTS(shapes); i++) {
                _cleanup_(sim_freep) Sim *sim = five_empty_brokers(shapes[i]);
                sim_add_topic(sim, (SimTopic){"first", 1, 1, MIB});
                run(sim, 75);
                sim_add_topic(sim, (SimTopic){"late", 5, 3, MIB});
                apply_spec(sim, &(Spec){shapes[i], 3, shapes[i] == COMBINED ? 3 : 1});
                assert_ends_with(sim, 3);
        }
}

static void a_broker_is_emptied_after_one_with_a_lower_id_has_gone(void **state) {
        Sim *sim = *state;

        begin_slowly(sim);
        sim_add_topic(sim, (SimTopic){"late", 1, 1, MIB});
        mr_tree_set(mr_tree_find(sim->replicas, "partitions[10]", false), "on", tree_of("[4]"));
        assert_ends_with(sim, 3);
}

static void write_to_orders(Sim *sim, int64_t bytes_per_sec, int sec) {
        for (; sec > 0; sec--) {
                MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                        if (mr_streq(mr_tree_get_string(partition, "topic"), "orders"))
                                tree_increase(partition, "bytes", bytes_per_sec);
                run(sim, 1);
        }
}

static bool warns_of_writes(Sim *sim) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");

        MR_TREE_EACH_IN (condition, status, "conditions")
                if (mr_streq(mr_tree_get_string(condition, "reason"), "ReplicationThrottle"))
                        return true;
        return false;
}

static void a_throttle_below_the_rate_of_writes_is_a_warning(void **state) {
        Sim *sim = *state;

        begin_slowly(sim);
        write_to_orders(sim, MIB / 2, 130);
        assert_false(warns_of_writes(sim));
        write_to_orders(sim, 2 * MIB, 130);
        assert_true(warns_of_writes(sim));
        annotate(sim, RATE, "3Mi");
        write_to_orders(sim, 2 * MIB, 130);
        assert_string_equal(phase(sim), "Moving");
        assert_false(warns_of_writes(sim));
}

static void the_reassignment_and_throttle_of_an_administrator_stay(void **state) {
        static const char *const config = "{\"follower.replication.throttled.replicas\":\"0:4\"}";
        Sim *sim = *state;
        MrTree *partition = mr_tree_find(sim->replicas, "partitions[0]", false);

        mr_tree_set(sim->replicas, "rates",
                    tree_of("'0': {follower.replication.throttled.rate: '9000000'}"));
        mr_tree_set(sim_entity(sim, "Topic", "orders"), "config", tree_of(config));
        mr_tree_set(partition, "to", tree_of("[0, 1, 4]"));
        mr_tree_set_bool(partition, "foreign", true);
        scale(sim, 3);
        run(sim, 30);
        assert_has(progress(sim), "another reassignment of orders ends first");
        assert_int_equal(n_started(sim), 0);
        mr_tree_remove(partition, "to");
        annotate(sim, RATE, "1Mi");
        run_until_moving(sim);
        run(sim, 5);
        assert_has(progress(sim), "broker 0 keeps its own follower.replication.throttled.rate");
        settle(sim);
        assert_null(sim_node(sim, "c-kafka-4"));
        assert_string_equal(rate_of_broker_0(sim), "9000000");
        assert_string_equal(in_kafka(sim, "Topic", "orders", "config"), config);
}

static void a_kafka_topic_neither_takes_nor_reverts_the_lowered_minimum(void **state) {
        Sim *sim = *state;

        put(sim, TOPIC, "single", "config: {min.insync.replicas: 3}");
        sim_patch(sim, "Kafka", "c", "spec: {entityOperator: {topicOperator: {}}}");
        sweep(sim);
        begin_slowly(sim);
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "single", MINIMUM), "1");
        settle(sim);
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "single", MINIMUM), "3");
        assert_string_equal(stored(sim, TOPIC, "single", "metadata.generation"), "1");
}

static void a_new_replication_factor_waits_for_the_batch(void **state) {
        Sim *sim = *state;

        mr_tree_set_bool(sim->replicas, "resizes", true);
        put(sim, TOPIC, "single", "replicas: 1");
        begin_slowly(sim);
        put(sim, TOPIC, "single", "replicas: 2");
        run(sim, 20);
        assert_under_way(sim, "single", "the cluster is moving partitions");
        assert_string_equal(in_kafka(sim, "Topic", "single", "replicas"), "1");
        run(sim, 120);
        assert_string_equal(in_kafka(sim, "Topic", "single", "replicas"), "2");
}

#define TEST_FIVE(f) cmocka_unit_test_setup_teardown(f, set_up_five, tear_down)

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(brokers_that_stay_unevenly_over_the_racks_give_a_warning),
                cmocka_unit_test(brokers_that_were_empty_at_the_last_probe_are_emptied),
                cmocka_unit_test(five_brokers_become_three_in_every_shape),
                TEST_FIVE(the_cluster_stays_ready_and_reconciling_through_many_batches),
                TEST_FIVE(a_crash_around_every_phase_repeats_no_move),
                TEST_FIVE(the_former_replicas_cancel_the_moves_despite_crashes),
                cmocka_unit_test(random_crashes_failures_and_changes_of_mind_leave_no_throttle),
                cmocka_unit_test(a_preview_shows_the_bytes_and_moves_nothing),
                TEST_FIVE(status_and_metrics_show_the_progress),
                TEST_FIVE(moves_end_before_their_target_is_full),
                TEST_FIVE(nothing_moves_if_the_rest_lacks_brokers_racks_or_space),
                TEST_FIVE(a_manual_scale_down_waits_for_the_user),
                TEST_FIVE(a_scale_down_from_before_the_upgrade_needs_an_annotation),
                cmocka_unit_test(a_skipped_check_does_not_remove_the_brokers_of_a_deleted_pool),
                cmocka_unit_test(a_skipped_check_removes_no_broker_without_a_view),
                TEST_FIVE(a_scale_down_without_a_record_can_be_approved),
                TEST_FIVE(a_restored_scale_down_waits_for_consent),
                cmocka_unit_test(the_brokers_of_a_deleted_pool_are_not_emptied),
                TEST_FIVE(a_lost_pool_that_uncovers_fewer_replicas_moves_nothing),
                TEST_FIVE(no_step_runs_until_the_api_server_has_the_record),
                TEST_FIVE(a_record_of_another_version_is_kept_until_it_is_cancelled),
                TEST_FIVE(a_damaged_record_ends_without_a_move),
                TEST_FIVE(a_throttle_that_shows_only_after_the_cancel_is_removed),
                TEST_FIVE(a_pause_ends_the_batch_and_a_cancel_undoes_it),
                TEST_FIVE(a_cancel_restores_the_order_of_the_replicas),
                cmocka_unit_test(a_cancel_restores_an_order_that_kraft_has_sorted),
                TEST_FIVE(a_roll_waits_for_the_batch_and_goes_before_the_next),
                TEST_FIVE(the_rate_doubles_while_all_is_well_and_halves_when_a_broker_dies),
                TEST_FIVE(a_higher_limit_applies_at_once),
                TEST_FIVE(a_dead_broker_is_emptied_but_stays_for_its_only_copies),
                TEST_FIVE(a_topic_that_is_created_meanwhile_moves_too),
                TEST_FIVE(a_broker_is_emptied_after_one_with_a_lower_id_has_gone),
                TEST_FIVE(a_throttle_below_the_rate_of_writes_is_a_warning),
                TEST_FIVE(the_reassignment_and_throttle_of_an_administrator_stay),
                TEST_FIVE(a_kafka_topic_neither_takes_nor_reverts_the_lowered_minimum),
                TEST_FIVE(a_new_replication_factor_waits_for_the_batch),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
