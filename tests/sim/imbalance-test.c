/* The remedy level-brokers. world/replicas.c checks every move, and each test checks that no
 * replica returns to a broker that it has left. */

#include "tenant-cluster.h"

#include "kafka/trees.h"
#include "several-hosts.h"
#include "sim/world/clocks.h"
#include "sim/world/producers.h"
#include "sim/world/replicas.h"

#define MIB (INT64_C(1) << 20)
#define LASTS_SEC 60
#define REST_SEC (4 * LASTS_SEC)
#define N_PARTITIONS_MAX 64
#define AUTO(more)                                                                                 \
        "spec: {cruiseControl: {config: {anomaly.detection.interval.ms: 60000}, "                  \
        "autoRebalance: [{mode: imbalance" more "}]}}"

/* Sets of brokers, by the partition's place in the world's list. */
typedef struct World {
        Sim *sim;
        unsigned on[N_PARTITIONS_MAX], left[N_PARTITIONS_MAX];
} World;

static void run(World *world, uint64_t sec) {
        for (; sec > 0; sec--) {
                sim_run(world->sim, SIM_SEC);
                assert_well(world->sim);
                MR_TREE_EACH_IN (partition, world->sim->replicas, "partitions") {
                        unsigned on = 0;
                        MR_TREE_EACH_IN (id, partition, "on")
                                on |= 1U << mr_tree_int(id, 0);
                        assert_int_equal(on & world->left[partition_at], 0);
                        if (on != world->on[partition_at])
                                world->left[partition_at] = world->on[partition_at] & ~on;
                        world->on[partition_at] = on;
                }
        }
}

static void scale(World *world, const char *patch) {
        sim_patch(world->sim, "Kafka", "c", patch);
        run(world, 2);
        must_settle(world->sim, 900);
}

/* Three brokers have eight replicas each, and a fourth is empty. */
static int set_up_uneven(void **state) {
        World *world = *state = mr_new(World, 1);

        (void) set_up_empty((void **) &world->sim);
        apply_spec(world->sim, &(Spec){ZOOKEEPER, 3, 1});
        must_settle(world->sim, 900);
        sim_add_topic(world->sim, (SimTopic){"logs", 12, 2, 100 * MIB});
        scale(world, "spec: {kafka: {replicas: 4}}");
        sim_patch(world->sim, "Kafka", "c", AUTO(""));
        return 0;
}

static int tear_down_world(void **state) {
        sim_clocks = (SimClocks){};
        sim_free(((World *) *state)->sim);
        free(*state);
        return 0;
}

static int64_t n_started(const World *world) {
        return mr_tree_get_int(world->sim->replicas, "started", 0);
}

static const char *status(const World *world, const char *path) {
        _cleanup_(mr_tree_freep) MrTree *tree = sim_status(world->sim, "Kafka", "c");

        return text_at(tree, path);
}

static bool has_warning(const World *world, const char *reason) {
        _cleanup_(mr_tree_freep) MrTree *tree = sim_status(world->sim, "Kafka", "c");

        return mr_tree_element(mr_tree_get(tree, "conditions"), "reason", reason);
}

static int64_t mib_on(const World *world, int id) {
        int64_t bytes = 0;

        MR_TREE_EACH_IN (partition, world->sim->replicas, "partitions")
                if (tree_has_number(mr_tree_get(partition, "on"), id))
                        bytes += mr_tree_get_int(partition, "bytes", 0);
        return bytes / MIB;
}

static void run_until(World *world, const char *state, int sec) {
        for (; !mr_streq(status(world, "autoRebalance.state"), state); sec--) {
                if (sec == 0)
                        violated_with_plan(world->sim, state);
                run(world, 1);
        }
}

static void run_once(World *world) {
        run_until(world, "RebalanceOnImbalance", REST_SEC + 2 * LASTS_SEC);
        run_until(world, "Idle", 900);
}

static void run_until_moving(World *world) {
        for (int i = 0; i < REST_SEC + 2 * LASTS_SEC && sim_count_moving(world->sim) == 0; i++)
                run(world, 1);
        assert_true(sim_count_moving(world->sim) > 0);
}

static void assert_level(World *world) {
        must_settle(world->sim, 900);
        run(world, 2);
        for (int id = 0; id < 4; id++)
                assert_int_equal(mib_on(world, id), 600);
        MR_TREE_EACH_IN (rates, world->sim->replicas, "rates")
                assert_int_equal(mr_tree_size(rates), 0);
        assert_string_equal(status(world, "verdict.state"), "Healthy");
}

static void assert_waits(World *world, const char *words) {
        const int64_t before = n_started(world);

        run(world, 3 * LASTS_SEC);
        assert_int_equal(n_started(world), before);
        if (words && !is_told(world->sim, "RemedyWaits", words))
                violated_with_plan(world->sim, words);
        assert_well(world->sim);
}

static void use_slow_template(const World *world) {
        sim_apply(world->sim, "apiVersion: kafka.strimzi.io/v1\nkind: KafkaRebalance\n"
                              "metadata: {name: t, annotations: {strimzi.io/rebalance-template: "
                              "'true'}}\nspec: {replicationThrottle: 1048576}\n");
        sim_patch(world->sim, "Kafka", "c", AUTO(", template: {name: t}"));
}

/* The partitions on that broker get large, and the others small. */
static void shift_load(const World *world, int id) {
        MR_TREE_EACH_IN (partition, world->sim->replicas, "partitions")
                mr_tree_set_int(partition, "bytes",
                                tree_has_number(mr_tree_get(partition, "on"), id) ? 200 * MIB
                                                                                  : 20 * MIB);
}

static void an_imbalance_that_lasts_is_levelled_once(void **state) {
        World *world = *state;

        run(world, LASTS_SEC - 5);
        assert_string_equal(status(world, "autoRebalance.state"), "Idle");
        run_until_moving(world);
        assert_string_equal(status(world, "autoRebalance.modes"), "[{\"mode\":\"imbalance\"}]");
        assert_true(is_told(world->sim, "LevellingBrokers", "than its share"));
        run_until(world, "Idle", 900);
        assert_level(world);
        run(world, 3 * REST_SEC);
        assert_int_equal(n_started(world), 6);
        assert_false(has_warning(world, "LevellingBrokers") || has_warning(world, "RemedyWaits"));
}

static void nothing_moves_without_the_mode_or_with_the_remedy_off(void **state) {
        World *world = *state;

        sim_patch(world->sim, "Kafka", "c",
                  ANNOTATION("millrace.io/disabled-remedies", "level-brokers"));
        assert_waits(world, NULL);
        sim_patch(world->sim, "Kafka", "c",
                  "spec: {cruiseControl: {autoRebalance: [{mode: add-brokers}]}}");
        sim_patch(world->sim, "Kafka", "c", ANNOTATION("millrace.io/disabled-remedies", ""));
        assert_waits(world, NULL);
}

static void the_annotation_cancels_a_run_at_the_rate_of_its_template(void **state) {
        World *world = *state;

        use_slow_template(world);
        run_until_moving(world);
        assert_has(text_at(world->sim->replicas, "rates"), "\"1048576\"");
        sim_patch(world->sim, "Kafka", "c",
                  ANNOTATION("millrace.io/disabled-remedies", "level-brokers"));
        run(world, 30);
        assert_int_equal(sim_count_moving(world->sim), 0);
        assert_int_equal(mib_on(world, 3), 0);
        assert_string_equal(status(world, "procedure"), "");
}

static void a_missing_template_suspends_it(void **state) {
        World *world = *state;

        sim_patch(world->sim, "Kafka", "c", AUTO(", template: {name: t}"));
        assert_waits(world, "create the KafkaRebalance t");
        assert_true(is_told(world->sim, "RebalanceTemplate", "the template of imbalance"));
}

static void no_batch_begins_outside_a_window(void **state) {
        World *world = *state;

        use_slow_template(world);
        sim_patch(world->sim, "Kafka", "c", "spec: {maintenanceTimeWindows: ['* * * * * ? 2199']}");
        assert_waits(world, "maintenanceTimeWindows");
        MR_TREE_EACH_IN (partition, world->sim->replicas, "partitions")
                mr_tree_set_int(partition, "bytes", 500 * MIB);
        sim_patch(world->sim, "Kafka", "c", "spec: {maintenanceTimeWindows: ['* * * * * ?']}");
        run_until_moving(world);
        const int64_t n = n_started(world);
        sim_patch(world->sim, "Kafka", "c", "spec: {maintenanceTimeWindows: ['* * * * * ? 2199']}");
        run_until(world, "Idle", 900);
        assert_true(n < 6);
        assert_int_equal(n_started(world), n);
        assert_int_equal(mib_on(world, 3), 500 * n);
        assert_string_equal(status(world, "remedies.level-brokers.tries"), "0");
}

/* A MiB a second. */
static void see_filling(Sim *sim, const MrProbe *probe _unused_, MrTree *view) {
        const int64_t used = (int64_t) ((sim->now - sim->start) / SIM_SEC) * MIB;
        MrTree *space =
                mr_tree_need_map(mr_tree_need_map(mr_tree_need_map(view, "space"), "0"), "/data");

        mr_tree_set_int(space, "size", 4000 * MIB);
        mr_tree_set_int(space, "free", 600 * MIB - used);
        sim_producers_see_bytes(view, 0, used);
}

static void no_run_begins_while_the_producers_are_slowed(void **state) {
        World *world = *state;

        sim_patch(world->sim, "Kafka", "c", "spec: {maintenanceTimeWindows: ['* * * * * ? 2199']}");
        world->sim->on_look = see_filling;
        for (int i = 0; i < 500 && !*status(world, "remedies.slow-producers"); i++)
                run(world, 1);
        sim_patch(world->sim, "Kafka", "c", "spec: {maintenanceTimeWindows: ['* * * * * ?']}");
        run(world, LASTS_SEC);
        assert_true(is_told(world->sim, "RemedyWaits", "a disk is filling"));
        assert_int_equal(n_started(world), 0);
}

static void a_flapping_broker_keeps_it_back(void **state) {
        World *world = *state;
        SimNode *node = sim_node(world->sim, "c-kafka-1");

        for (int i = 0; i < 6; i++) {
                run(world, LASTS_SEC - 20);
                world->sim->is_fault = true;
                sim_node_restart(world->sim, node, 10 * SIM_SEC);
                world->sim->is_fault = false;
        }
        assert_int_equal(n_started(world), 0);
        run_once(world);
        assert_level(world);
}

static void a_users_rebalance_comes_first_and_its_empty_broker_stays_empty(void **state) {
        World *world = *state;

        use_slow_template(world);
        run_until_moving(world);
        put(world->sim, "KafkaRebalance", "r", "mode: remove-brokers, brokers: [3]");
        run(world, 40);
        assert_string_equal(stored(world->sim, "KafkaRebalance", "r", "status.state"),
                            "ProposalReady");
        assert_int_equal(sim_count_moving(world->sim), 0);
        run(world, REST_SEC);
        assert_waits(world, "the KafkaRebalance r keeps broker 3 empty");
        assert_int_equal(mib_on(world, 3), 0);
}

static void a_scale_down_comes_first(void **state) {
        World *world = *state;

        use_slow_template(world);
        run_until_moving(world);
        scale(world, "spec: {kafka: {replicas: 3}}");
        assert_null(sim_node(world->sim, "c-kafka-3"));
        assert_waits(world, NULL);
}

static void a_plan_that_gains_little_is_skipped_and_no_try(void **state) {
        World *world = *state;

        run_once(world);
        mr_tree_set_int(mr_tree_at(mr_tree_get(world->sim->replicas, "partitions"), 0), "bytes",
                        100000 * MIB);
        run(world, 5 * REST_SEC);
        assert_int_equal(n_started(world), 6);
        assert_true(is_told(world->sim, "RemedyWaits", "no plan gains enough"));
        assert_string_equal(status(world, "remedies.level-brokers.tries"), "1");
}

static void uneven_leaders_change_without_a_copy(void **state) {
        World *world = *state;
        int n_led = 0;

        run_once(world);
        MR_TREE_EACH_IN (partition, world->sim->replicas, "partitions") {
                MrTree *on = mr_tree_get(partition, "on");
                if (mr_tree_int(mr_tree_at(on, 1), -1) != 0)
                        continue;
                mr_tree_append(on, mr_tree_copy(mr_tree_at(on, 0)));
                mr_tree_remove_at(on, 0);
        }
        run_once(world);
        MR_TREE_EACH_IN (partition, world->sim->replicas, "partitions")
                n_led += mr_streq(text_at(partition, "on[0]"), "0");
        assert_int_equal(n_led, 3);
        assert_int_equal(n_started(world), 6);
}

/* Each shift undoes the last run. A crash between them must not make it forget where replicas were.
 */
static void a_load_that_keeps_shifting_moves_nothing_back_and_ends_with_the_user(void **state) {
        World *world = *state;

        for (int i = 0; i < 12 && !mr_streq(status(world, "remedies.level-brokers.tries"), "3");
             i++) {
                const uint64_t ended_usec = world->sim->now;
                run_until(world, "RebalanceOnImbalance", REST_SEC + 2 * LASTS_SEC);
                assert_true(i == 0 || world->sim->now - ended_usec >= REST_SEC * SIM_SEC);
                run_until(world, "Idle", 900);
                shift_load(world, 3 - i % 4);
                sim_crash(world->sim);
        }
        const int64_t n = n_started(world);
        run(world, 2 * REST_SEC);
        assert_int_equal(n_started(world), n);
        assert_true(n > 6);
        assert_string_equal(status(world, "verdict.state"), "WaitingForYou");
        assert_true(is_told(world->sim, "RemedyExhausted", "after 3 tries"));
}

static void a_jump_of_the_clock_neither_hastens_nor_delays_it(void **state) {
        World *world = *state;

        run(world, 10);
        sim_clocks.daemon = 7200;
        run(world, LASTS_SEC - 20);
        assert_string_equal(status(world, "autoRebalance.state"), "Idle");
        sim_clocks.daemon = -7200;
        run_until(world, "RebalanceOnImbalance", 2 * LASTS_SEC);
        run_until(world, "Idle", 900);
        sim_clocks.daemon = 0;
        assert_level(world);
}

/* The daemon ends after the first change of the status, then after the second, and so on. */
static void a_crash_at_any_step_moves_each_replica_once(void **state _unused_) {
        for (int n = 1, is_crashed = true; is_crashed; n++) {
                World *world;
                (void) set_up_uneven((void **) &world);
                run(world, LASTS_SEC - 1);
                _cleanup_(mr_tree_freep) MrTree *last = sim_status(world->sim, "Kafka", "c");
                int n_changes = 0;
                while (n_changes < n && (n_started(world) == 0 || mr_tree_get(last, "procedure"))) {
                        sim_run(world->sim, 50 * SIM_MSEC);
                        MrTree *now = sim_status(world->sim, "Kafka", "c");
                        n_changes += !mr_streq(text_at(last, "procedure.phase"),
                                               text_at(now, "procedure.phase")) ||
                                     !mr_tree_equal(mr_tree_get(last, "remedies"),
                                                    mr_tree_get(now, "remedies")) ||
                                     !mr_tree_equal(mr_tree_find(last, "procedure.data", false),
                                                    mr_tree_find(now, "procedure.data", false));
                        mr_tree_free(last);
                        last = now;
                }
                is_crashed = n_changes == n;
                assert_true(is_crashed || n > 6);
                sim_crash(world->sim);
                run_until(world, "Idle", 900);
                assert_level(world);
                assert_int_equal(n_started(world), 6);
                (void) tear_down_world((void **) &world);
        }
}

#define WORLD_TEST(f) cmocka_unit_test_setup_teardown(f, set_up_uneven, tear_down_world)

int main(void) {
        static const struct CMUnitTest tests[] = {
                WORLD_TEST(an_imbalance_that_lasts_is_levelled_once),
                WORLD_TEST(nothing_moves_without_the_mode_or_with_the_remedy_off),
                WORLD_TEST(the_annotation_cancels_a_run_at_the_rate_of_its_template),
                WORLD_TEST(a_missing_template_suspends_it),
                WORLD_TEST(no_batch_begins_outside_a_window),
                WORLD_TEST(no_run_begins_while_the_producers_are_slowed),
                WORLD_TEST(a_flapping_broker_keeps_it_back),
                WORLD_TEST(a_users_rebalance_comes_first_and_its_empty_broker_stays_empty),
                WORLD_TEST(a_scale_down_comes_first),
                WORLD_TEST(a_plan_that_gains_little_is_skipped_and_no_try),
                WORLD_TEST(uneven_leaders_change_without_a_copy),
                WORLD_TEST(a_load_that_keeps_shifting_moves_nothing_back_and_ends_with_the_user),
                WORLD_TEST(a_jump_of_the_clock_neither_hastens_nor_delays_it),
                cmocka_unit_test(a_crash_at_any_step_moves_each_replica_once),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
