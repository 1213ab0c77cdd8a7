/* What people ask of a cluster that runs: to hold a node, to restart some, to leave all as it is.
 * What was asked for once is done once. */

#include "small-cluster.h"

static void a_hold_is_respected(void **state) {
        Sim *sim = *state;
        SimNode *node = sim_node(sim, "c-kafka-1");

        sim_hold(sim, "c-kafka-1", "a disk is replaced");
        sim_run(sim, 5 * SIM_SEC);
        sim_node_down(sim, node, SIM_DOWN);
        sim_run(sim, 200 * SIM_SEC);
        assert_int_equal(node->state, SIM_DOWN);
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", "c");
        assert_string_equal(mr_tree_string(mr_tree_find(plan, "steps[0].waits", false)),
                            "it is held: a disk is replaced");
        sim_release(sim, "c-kafka-1");
        assert_true(sim_settle(sim, 60));
        assert_well(sim);
}

static void a_node_stopped_by_hand_comes_back(void **state) {
        Sim *sim = *state;
        SimNode *node = sim_node(sim, "c-kafka-1");

        sim_node_down(sim, node, SIM_DOWN);
        sim_run(sim, 8 * SIM_SEC);
        assert_int_equal(node->state, SIM_DOWN);
        sim_run(sim, 4 * SIM_SEC);
        assert_int_not_equal(node->state, SIM_DOWN);
        assert_true(sim_settle(sim, 60));
        assert_true(is_told(sim, "Repaired",
                            "it was stopped by hand; 'millctl hold c-kafka-1' keeps it down"));
        assert_well(sim);
}

static void a_restart_that_was_asked_for_happens_once(void **state) {
        Sim *sim = *state;
        size_t actions = sim->n_actions;

        sim_ask_restart(sim, "c-kafka-1", "a new kernel");
        assert_true(sim_settle(sim, 60));
        sim_run(sim, 20 * SIM_SEC);
        assert_int_equal(sim->n_actions, actions + 1);
        assert_true(is_told(sim, "Restarted", "asked for: a new kernel"));
        sim_check_settled(sim);
        assert_well(sim);
}

#define PAUSE ", annotations: {strimzi.io/pause-reconciliation: \"true\"}"
#define ROLL(value) ", annotations: {strimzi.io/manual-rolling-update: \"" value "\"}"

/* The plan still says what would be done. */
static void a_paused_cluster_is_left_as_it_is(void **state) {
        Sim *sim = *state;

        sim_apply(sim, ANNOTATED(PAUSE, "640m"));
        sim_run(sim, 60 * SIM_SEC);
        assert_false(is_told(sim, "Restarted", "512m"));
        assert_string_equal(condition(sim, "conditions[ReconciliationPaused].status"), "True");
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", "c");
        const MrTree *first = mr_tree_at(mr_tree_get(plan, "steps"), 0);
        assert_non_null(strstr(mr_tree_get_string(first, "waits"), "is paused"));
        sim_apply(sim, SPEC("640m"));
        assert_true(sim_settle(sim, 300));
        assert_true(is_told(sim, "Restarted", "heap 512m → 640m"));
        assert_string_equal(condition(sim, "conditions[ReconciliationPaused].status"), "");
        assert_well(sim);
}

static size_t rolls(Sim *sim) {
        _cleanup_(mr_tree_freep) MrTree *events = sim_events(sim, "Kafka", "c");
        size_t n = 0;

        for (size_t i = 0; i < mr_tree_size(events); i++)
                n += strstr(mr_tree_get_string(mr_tree_at(events, i), "message"),
                            "manual-rolling-update") != NULL;
        return n;
}

static void an_annotation_rolls_once(void **state) {
        Sim *sim = *state;

        sim_apply(sim, ANNOTATED(ROLL("true"), "512m"));
        assert_true(sim_settle(sim, 300));
        assert_int_equal(rolls(sim), 3);
        sim_apply(sim, ANNOTATED(ROLL("true"), "512m"));
        sim_crash(sim);
        sim_run(sim, 60 * SIM_SEC);
        assert_true(sim_settle(sim, 300));
        size_t before = rolls(sim);
        sim_apply(sim, ANNOTATED(ROLL("false"), "512m"));
        sim_run(sim, 60 * SIM_SEC);
        assert_int_equal(rolls(sim), before);
        sim_apply(sim, ANNOTATED(ROLL("2026-11-23"), "512m"));
        sim_run(sim, 60 * SIM_SEC);
        assert_true(sim_settle(sim, 300));
        assert_int_equal(rolls(sim), before + 3);
        assert_well(sim);
}

/* As when a pod of the daemon ends: what it remembered ends with it, and the annotation is still
 * there. */
static void a_new_memory_rolls_nothing_again(void **state) {
        Sim *sim = *state;

        sim_apply(sim, ANNOTATED(ROLL("true"), "512m"));
        assert_true(sim_settle(sim, 300));
        assert_int_equal(rolls(sim), 3);
        assert_true(store_remember(sim->store, "rolled/Kafka/default/c", NULL, NULL) >= 0);
        sim_crash(sim);
        sim_run(sim, 60 * SIM_SEC);
        assert_true(sim_settle(sim, 300));
        assert_int_equal(rolls(sim), 0);
        sim_apply(sim, ANNOTATED(ROLL("again"), "512m"));
        sim_run(sim, 60 * SIM_SEC);
        assert_true(sim_settle(sim, 300));
        assert_int_equal(rolls(sim), 3);
        assert_well(sim);
}

#define TWO_POOLS(annotations)                                                                     \
        "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"                                   \
        "metadata: {name: b, labels: {strimzi.io/cluster: c}" annotations "}\n"                    \
        "spec: {replicas: 2, roles: [broker], storage: {type: persistent-claim, size: 1Gi}}\n"     \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"                              \
        "metadata: {name: b-1, labels: {strimzi.io/cluster: c}}\n"                                 \
        "spec: {replicas: 3, roles: [controller], storage: {type: persistent-claim, size: 1Gi}}\n" \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\n"                 \
        "spec: {kafka: {version: 4.3.1, listeners: "                                               \
        "[{name: plain, port: 9092, type: internal, tls: false}]}}\n"

/* Its nodes, and not those of a pool whose name begins like it. */
static void an_annotation_of_a_pool_rolls_its_nodes(void **state) {
        Sim *sim = *state;
        int before[SIM_NODES_MAX];

        sim_apply(sim, TWO_POOLS(""));
        assert_true(sim_settle(sim, 300));
        assert_int_equal(sim->n_nodes, 5);
        for (size_t i = 0; i < sim->n_nodes; i++)
                before[i] = sim->nodes[i]->pid;
        sim_apply(sim, TWO_POOLS(ROLL("true")));
        sim_run(sim, 60 * SIM_SEC);
        assert_true(sim_settle(sim, 300));
        assert_int_equal(rolls(sim), 2);
        for (size_t i = 0; i < sim->n_nodes; i++) {
                bool is_meant = strlen(sim->nodes[i]->instance) == strlen("c-b-0");
                if ((sim->nodes[i]->pid != before[i]) != is_meant)
                        fail_msg("%s %s restarted", sim->nodes[i]->instance,
                                 is_meant ? "has not" : "has");
        }
        assert_well(sim);
}

/* --- what was asked for stands in the status, for who goes on without our memory */

static bool is_written;
static bool has_status(const MrPlatform *platform _unused_, const char *kind _unused_,
                       const char *ns _unused_, const char *name _unused_) {
        return is_written;
}

/* A platform that writes what changes half a second later. */
static bool has_old_status(const MrPlatform *platform _unused_, const char *kind, const char *ns,
                           const char *name) {
        static char known[65];
        static uint64_t since;
        _cleanup_resource_ StoreResource stored = {};
        char digest[65];

        assert_true(store_get(sim_now->store, kind, ns, name, &stored, NULL) >= 0);
        mr_tree_digest(mr_tree_get(stored.tree, "status"), digest);
        if (!mr_streq(digest, known))
                since = sim_now->now;
        memcpy(known, digest, sizeof(digest));
        return sim_now->now >= since + SIM_SEC / 2;
}

static int set_up_keeping(void **state) {
        int r = set_up(state);

        ((Sim *) *state)->ops.has_status = has_status;
        is_written = true;
        return r;
}
#define TEST_KEEPING(f) cmocka_unit_test_setup_teardown(f, set_up_keeping, tear_down)

/* Nothing is left but what is kept elsewhere, as when the pod of the daemon ends. */
static void lose_memory(Sim *sim) {
        assert_true(store_release(sim->store, "default", "c-kafka-1", NULL) >= 0);
        assert_true(store_remember(sim->store, "restart/default/c-kafka-1", NULL, NULL) >= 0);
        sim_crash(sim);
}

static void a_hold_outlives_the_memory(void **state) {
        Sim *sim = *state;
        SimNode *node = sim_node(sim, "c-kafka-1");

        sim_hold(sim, "c-kafka-1", "a disk is replaced");
        sim_run(sim, 5 * SIM_SEC);
        assert_string_equal(condition(sim, "requests[0].action"), "hold");
        lose_memory(sim);
        sim_node_down(sim, node, SIM_DOWN);
        sim_run(sim, 200 * SIM_SEC);
        assert_int_equal(node->state, SIM_DOWN);
        sim_release(sim, "c-kafka-1");
        assert_true(sim_settle(sim, 60));
        assert_string_equal(condition(sim, "requests[0].action"), "");
        assert_well(sim);
}

/* Nobody may look there when the next one begins. */
static void also_where_nothing_is_seen_at_first(void **state) {
        Sim *sim = *state;
        SimNode *node = sim_node(sim, "c-kafka-1");

        sim_hold(sim, "c-kafka-1", "a disk is replaced");
        sim_run(sim, 5 * SIM_SEC);
        sim->unseen = "default";
        lose_memory(sim);
        sim_run(sim, 20 * SIM_SEC);
        sim->unseen = "other";
        sim_run(sim, 20 * SIM_SEC);
        sim_node_down(sim, node, SIM_DOWN);
        sim_run(sim, 200 * SIM_SEC);
        assert_int_equal(node->state, SIM_DOWN);
        assert_string_equal(condition(sim, "requests[0].action"), "hold");
        sim_release(sim, "c-kafka-1");
        assert_true(sim_settle(sim, 60));
        assert_well(sim);
}

/* It has to wait for another node, and meanwhile the memory is lost. */
static void so_does_a_restart_and_happens_once(void **state) {
        Sim *sim = *state;
        int before = sim_node(sim, "c-kafka-1")->pid;

        sim_hold(sim, "c-kafka-0", "a new disk");
        sim_run(sim, 5 * SIM_SEC);
        sim_node_down(sim, sim_node(sim, "c-kafka-0"), SIM_DOWN);
        sim_ask_restart(sim, "c-kafka-1", "a new kernel");
        sim_run(sim, 20 * SIM_SEC);
        assert_int_equal(sim_node(sim, "c-kafka-1")->pid, before);
        lose_memory(sim);
        sim_run(sim, 20 * SIM_SEC);
        assert_int_equal(sim_node(sim, "c-kafka-1")->pid, before);
        sim_release(sim, "c-kafka-0");
        assert_true(sim_settle(sim, 60));
        int after = sim_node(sim, "c-kafka-1")->pid;
        assert_int_not_equal(after, before);
        lose_memory(sim);
        assert_true(sim_settle(sim, 60));
        assert_int_equal(sim_node(sim, "c-kafka-1")->pid, after);
        assert_well(sim);
}

/* Unless it can never be noted. */
static void nothing_is_done_before_it_is_noted(void **state) {
        Sim *sim = *state;
        int before = sim_node(sim, "c-kafka-1")->pid;

        is_written = false;
        sim_ask_restart(sim, "c-kafka-1", "a new kernel");
        sim_run(sim, 5 * SIM_SEC);
        assert_int_equal(sim_node(sim, "c-kafka-1")->pid, before);
        is_written = true;
        sim_run(sim, 2 * SIM_SEC);
        int after = sim_node(sim, "c-kafka-1")->pid;
        assert_int_not_equal(after, before);
        assert_true(sim_settle(sim, 60));
        is_written = false;
        sim_ask_restart(sim, "c-kafka-1", "another kernel");
        sim_run(sim, 20 * SIM_SEC);
        assert_int_not_equal(sim_node(sim, "c-kafka-1")->pid, after);
        assert_true(sim_settle(sim, 60));
        assert_well(sim);
}

/* What is told of a node that is about to stop changes the status, too. */
static void a_status_that_changes_keeps_nothing_waiting(void **state) {
        Sim *sim = *state;
        int before = sim_node(sim, "c-kafka-1")->pid;

        sim->ops.has_status = has_old_status;
        sim_ask_restart(sim, "c-kafka-1", "a new kernel");
        sim_run(sim, 5 * SIM_SEC);
        assert_int_not_equal(sim_node(sim, "c-kafka-1")->pid, before);
        assert_true(sim_settle(sim, 60));
        assert_well(sim);
}

static void take_off(MrPlatform *platform _unused_, const char *kind _unused_,
                     const char *ns _unused_, const char *name _unused_,
                     const char *annotation _unused_) {
        sim_now->asked = NULL;
}

/* The annotation of a set is gone before that is done, also when somebody was impatient. */
static void what_is_asked_twice_happens_once(void **state) {
        Sim *sim = *state;
        int before = sim_node(sim, "c-kafka-1")->pid;

        sim->ops.answer = take_off;
        sim_hold(sim, "c-kafka-0", "a new disk");
        sim_run(sim, 5 * SIM_SEC);
        sim_node_down(sim, sim_node(sim, "c-kafka-0"), SIM_DOWN);
        for (size_t i = 0; i < 2; i++) {
                sim->asked = "c-kafka-1";
                sim_run(sim, 60 * SIM_SEC);
                assert_null(sim->asked);
                assert_int_equal(sim_node(sim, "c-kafka-1")->pid, before);
        }
        sim_release(sim, "c-kafka-0");
        assert_true(sim_settle(sim, 60));
        assert_int_not_equal(sim_node(sim, "c-kafka-1")->pid, before);
        assert_well(sim);
}

static void a_node_held_before_it_exists_is_provisioned(void **state) {
        Sim *sim = *state;

        sim_hold(sim, "c-kafka-1", "not yet");
        sim_apply(sim, SPEC("512m"));
        sim_run(sim, 60 * SIM_SEC);
        assert_non_null(mr_tree_get(mr_tree_get(sim->instances, "c-kafka-1"), "unit"));
        assert_false(sim_node_is_up(sim_node(sim, "c-kafka-1")));
        sim_release(sim, "c-kafka-1");
        assert_true(sim_settle(sim, 300));
        assert_well(sim);
}

static void a_restart_is_possible_while_all_nodes_hang_in_their_start(void **state) {
        Sim *sim = *state;

        sim->start_usec = 400 * SIM_SEC;
        sim_apply(sim, SPEC("512m"));
        sim_run(sim, 130 * SIM_SEC);
        const SimNode *node = sim_node(sim, "c-zookeeper-0");
        int before = node->pid;
        assert_int_equal(node->state, SIM_STARTING);
        sim_ask_restart(sim, "c-zookeeper-0", "it hangs");
        sim_run(sim, 30 * SIM_SEC);
        assert_int_not_equal(node->pid, before);
        sim_run(sim, 700 * SIM_SEC); /* No start may be pending when the world is freed. */
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST_EMPTY(a_node_held_before_it_exists_is_provisioned),
                TEST(a_hold_is_respected),
                TEST_EMPTY(a_restart_is_possible_while_all_nodes_hang_in_their_start),
                TEST(a_node_stopped_by_hand_comes_back),
                TEST(a_restart_that_was_asked_for_happens_once),
                TEST(a_paused_cluster_is_left_as_it_is),
                TEST(an_annotation_rolls_once),
                TEST(a_new_memory_rolls_nothing_again),
                TEST_KEEPING(a_hold_outlives_the_memory),
                TEST_KEEPING(also_where_nothing_is_seen_at_first),
                TEST_KEEPING(so_does_a_restart_and_happens_once),
                TEST_KEEPING(nothing_is_done_before_it_is_noted),
                TEST_KEEPING(a_status_that_changes_keeps_nothing_waiting),
                TEST_KEEPING(what_is_asked_twice_happens_once),
                TEST_EMPTY(an_annotation_of_a_pool_rolls_its_nodes),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
