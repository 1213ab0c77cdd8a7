/* Limits that change on running nodes. Most tests read the units that a host has. */

#include "tenant-cluster.h"

#include "played.h"
#include "several-hosts.h"

#define CPU "cpu_limit"
#define MEMORY "memory_limit"
#define GIB (INT64_C(1) << 30)
#define MINUTE_USEC (60 * SIM_SEC)

static void run(Sim *sim, uint64_t sec) {
        sim_run(sim, sec * SIM_SEC);
        assert_well(sim);
}

static void set_pool(Sim *sim, const char *fields) {
        _cleanup_free_ char *patch = mr_strf("spec: {%s}", fields);

        sim_patch(sim, "KafkaNodePool", "a", patch);
}

static Sim *cluster(Spec spec, const char *fields) {
        void *sim;

        (void) set_up_empty(&sim);
        apply_spec(sim, &spec);
        if (fields)
                set_pool(sim, fields);
        must_settle(sim, 900);
        run(sim, 180);
        return sim;
}

static Sim *three_nodes(const char *fields) {
        return cluster((Spec){COMBINED, 0, 3}, fields);
}

static bool has(Sim *sim, const SimNode *node, const char *key, int64_t value) {
        const MrTree *unit = mr_tree_get(mr_tree_get(sim->instances, node->instance), "unit");

        return mr_tree_get_int(unit, key, 0) == value;
}

static size_t count(Sim *sim, const char *key, int64_t value) {
        size_t n = 0;

        for (size_t i = 0; i < sim->n_nodes; i++)
                n += has(sim, sim->nodes[i], key, value);
        return n;
}

static SimNode *first(Sim *sim, const char *key, int64_t value, bool has_it) {
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (has(sim, sim->nodes[i], key, value) == has_it)
                        return sim->nodes[i];
        fail();
        return NULL;
}

/* Runs until exactly one more node has the value. Returns how long that took. */
static uint64_t await_next(Sim *sim, const char *key, int64_t value) {
        const size_t n = count(sim, key, value);
        const uint64_t begin = sim->now;

        for (int i = 0; i < 300 && count(sim, key, value) == n; i++)
                run(sim, 1);
        if (count(sim, key, value) != n + 1)
                violated_with_plan(sim, "not exactly one node has got its limit");
        assert_well(sim);
        return sim->now - begin;
}

static void assert_turns(Sim *sim, const char *key, int64_t value) {
        assert_true(await_next(sim, key, value) < MINUTE_USEC);
        while (count(sim, key, value) < sim->n_nodes)
                assert_true(await_next(sim, key, value) >= MINUTE_USEC);
        must_settle(sim, 60);
        assert_well(sim);
}

static int pids(const Sim *sim) {
        int sum = 0;

        for (size_t i = 0; i < sim->n_nodes; i++)
                sum += sim->nodes[i]->pid;
        return sum;
}

static bool says(MrTree *take_tree, const char *words) {
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(take_tree, 0, &text);
        mr_tree_free(take_tree);
        return strstr(mr_buf_text(&text), words);
}

/* The first node that gets 20m falls out of sync. */
static SimNode *starve_one(Sim *sim) {
        set_pool(sim, "resources: {limits: {cpu: 20m}}");
        await_next(sim, CPU, 20);
        SimNode *node = first(sim, CPU, 20, true);
        run(sim, 30);
        node->has_caught_up = false;
        return node;
}

static void each_kind_of_lower_limit_takes_turns_a_minute_apart(void **state _unused_) {
        static const struct {
                const char *fields, *key;
                int64_t value;
        } edits[] = {
                {"resources: {limits: {cpu: 2}}", CPU, 2000},
                {"resources: {limits: {cpu: 1}}", CPU, 1000},
                {"resources: {limits: {memory: 3Gi}}", MEMORY, 3 * GIB},
                {"resources: {requests: {cpu: 10m}}", "cpu_request", 10},
                {"resources: {requests: {memory: 1Gi}}", "memory_request", GIB},
        };
        _cleanup_(sim_freep) Sim *sim =
                three_nodes("resources: {limits: {memory: 4Gi}, requests: {memory: 2Gi}}");
        const int before = pids(sim);

        for (size_t i = 0; i < MR_ELEMENTS(edits); i++) {
                set_pool(sim, edits[i].fields);
                assert_turns(sim, edits[i].key, edits[i].value);
                run(sim, 180);
        }
        assert_int_equal(pids(sim), before);
}

static void members_of_zookeeper_take_turns_with_the_brokers(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster((Spec){ZOOKEEPER, 3, 3}, NULL);

        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {resources: {limits: {cpu: 1}}}, "
                  "zookeeper: {resources: {limits: {cpu: 1}}}}");
        assert_turns(sim, CPU, 1000);
}

static void workers_of_connect_take_turns(void **state _unused_) {
        void *empty;

        (void) set_up_empty(&empty);
        _cleanup_(sim_freep) Sim *sim = empty;
        sim_apply(sim, "{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: c}, "
                       "spec: {version: 3.9.1, bootstrapServers: 'k:1', replicas: 3}}");
        run(sim, 300);
        assert_int_equal(sim->n_nodes, 3);
        sim_patch(sim, "KafkaConnect", "c", "spec: {resources: {limits: {cpu: 1}}}");
        assert_turns(sim, CPU, 1000);
}

static void restarts_that_bring_a_lower_limit_keep_the_minute_too(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = three_nodes(NULL);

        sim->has_cause_to_restart = true;
        set_pool(sim, "jvmOptions: {-Xmx: 400m}, resources: {limits: {memory: 1Gi}}");
        assert_turns(sim, MEMORY, GIB);
}

static void the_cluster_stays_ready_and_its_plan_names_the_minute(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = three_nodes(NULL);

        set_pool(sim, "resources: {limits: {cpu: 1}}");
        await_next(sim, CPU, 1000);
        run(sim, 10);
        assert_true(says(sim_plan(sim, "Kafka", "c"), "must first stay ready for a minute"));
        assert_string_equal(condition(sim, "verdict.state"), "Changing");
        assert_string_equal(condition(sim, "conditions[Reconciling].message"), "1 of 3 nodes done");
        while (count(sim, CPU, 1000) < 3) {
                assert_string_equal(ready(sim), "True");
                run(sim, 1);
        }
}

static void the_first_node_that_fails_stops_the_others_until_the_revert(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = three_nodes(NULL);

        starve_one(sim);
        run(sim, 900);
        assert_true(says(sim_status(sim, "Kafka", "c"), "put the former ones back"));
        sim_crash(sim);
        run(sim, 900);
        assert_int_equal(count(sim, CPU, 20), 1);
        set_pool(sim, "resources: null");
        run(sim, 2);
        assert_int_equal(count(sim, CPU, 0), 3);
}

static void the_status_names_the_limit_under_which_the_only_node_fails(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim =
                cluster((Spec){COMBINED, 0, 1}, "resources: {limits: {cpu: 2, memory: 4Gi}}");

        sim->look_fails = 1000;
        run(sim, 120);
        assert_false(says(sim_status(sim, "Kafka", "c"), "its limit"));
        sim->look_fails = 0;
        run(sim, 120);
        set_pool(sim, "resources: {limits: {cpu: 20m}}");
        await_next(sim, CPU, 20);
        sim->look_fails = 1000;
        for (int i = 0; i < 2; i++) {
                run(sim, 120);
                assert_true(says(sim_status(sim, "Kafka", "c"), "its limit of 20m of CPU; if so"));
                sim_crash(sim);
        }
}

static void the_minute_begins_again_when_the_node_recovers(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = three_nodes(NULL);
        SimNode *node = starve_one(sim);

        run(sim, 20);
        node->has_caught_up = true;
        assert_true(await_next(sim, CPU, 20) >= MINUTE_USEC);
}

static void a_new_daemon_does_not_shorten_the_minute(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = three_nodes(NULL);

        set_pool(sim, "resources: {limits: {cpu: 1}}");
        await_next(sim, CPU, 1000);
        sim_crash(sim);
        assert_true(await_next(sim, CPU, 1000) >= MINUTE_USEC);
}

static void a_node_that_is_down_starts_with_its_former_limit(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = three_nodes(NULL);

        starve_one(sim);
        SimNode *other = first(sim, CPU, 20, false);
        sim->is_fault = true;
        sim_node_down(sim, other, SIM_FAILED);
        sim->is_fault = false;
        run(sim, 300);
        assert_int_equal(other->state, SIM_RUNNING);
        assert_int_equal(count(sim, CPU, 20), 1);
}

static void a_higher_limit_waits_for_no_health_and_no_other_part_of_its_edit(
        void **state _unused_) {
        static const char *const edits[] = {
                "resources: {limits: {cpu: 2}}",
                "resources: {limits: {cpu: 2, memory: 3Gi}}",
                "resources: {limits: {cpu: 2}}, jvmOptions: {-Xmx: 400m}",
        };

        for (size_t i = 0; i < MR_ELEMENTS(edits); i++) {
                _cleanup_(sim_freep) Sim *sim =
                        three_nodes("resources: {limits: {cpu: 1, memory: 4Gi}}");
                const int before = pids(sim);
                sim->look_fails = 100;
                run(sim, 120);
                set_pool(sim, edits[i]);
                run(sim, 5);
                assert_int_equal(count(sim, CPU, 2000), 3);
                assert_int_equal(count(sim, MEMORY, 4 * GIB), 3);
                assert_int_equal(pids(sim), before);
                sim->has_cause_to_restart = true;
                sim->look_fails = 0;
                must_settle(sim, 900);
                sim_check_fingerprints(sim);
                assert_well(sim);
        }
}

#define RESOURCES(json) "set KafkaNodePool/dual spec.resources=" json
#define REQUEST "\"requests\":{\"memory\":\"1Gi\"}"

static size_t count_starved(Sim *sim, const char *name) {
        size_t n = 0;

        for (size_t i = 0; i < 3; i++)
                n += process_of(sim, cluster_named(name)->brokers[i])->is_starved;
        return n;
}

static const char *starved_node(Sim *sim, const char *name) {
        for (size_t i = 0; i < 3; i++)
                if (process_of(sim, cluster_named(name)->brokers[i])->is_starved)
                        return cluster_named(name)->brokers[i];
        fail();
        return NULL;
}

static size_t count_all_starts(Sim *sim) {
        return count_starts(sim, "c-dual-0") + count_starts(sim, "c-dual-1") +
               count_starts(sim, "c-dual-2");
}

/* The world's own checks count the nodes that are away, and the clients that are not served. */
static void a_limit_that_starves_reaches_one_node_and_its_revert_ends_that(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-dual", "pods-dual") {
                _cleanup_slip_ slip = slip_set_up(cluster_named(*name), 1);
                Sim *sim = slip.sim;
                play(&slip, *name, RESOURCES("{" REQUEST "}") "; expect-recovery");
                const size_t before = count_all_starts(sim);
                play(&slip, *name,
                     RESOURCES("{" REQUEST ",\"limits\":{\"cpu\":\"20m\"}}") "; wait 200; daemon; "
                                                                             "wait 200");
                CHECK(sim, count_starved(sim, *name) == 1 && count_all_starts(sim) == before);
                CHECK(sim, plan_says(sim, "put the former ones back"));
                play(&slip, *name, RESOURCES("{" REQUEST "}") "; expect-recovery");
                CHECK(sim, count_starved(sim, *name) == 0);
                CHECK(sim, count_all_starts(sim) == before + mr_starts_with(*name, "pods"));
        }
}

/* Its template keeps the limit until its turn, so the pod may return with it. */
static void a_revert_ends_the_starving_of_a_pod_that_is_deleted_meanwhile(void **state _unused_) {
        static const char *const around[][2] = {
                {"", " & wait 10 & " RESOURCES("{" REQUEST "}")},
                {RESOURCES("{" REQUEST "}") " & ", ""},
        };

        for (size_t i = 0; i < MR_ELEMENTS(around); i++) {
                _cleanup_slip_ slip = slip_set_up(cluster_named("pods-dual"), 1);
                Sim *sim = slip.sim;
                play(&slip, "pods-dual",
                     RESOURCES("{" REQUEST "}") "; expect-recovery; " RESOURCES(
                             "{" REQUEST ",\"limits\":{\"cpu\":\"20m\"}}") "; wait 200");
                const char *node = starved_node(sim, "pods-dual");
                const size_t of_others = count_all_starts(sim) - count_starts(sim, node);
                _cleanup_free_ char *story = mr_strf("%sdelete-pod %s-0%s; expect-recovery",
                                                     around[i][0], node, around[i][1]);
                play(&slip, "pods-dual", story);
                CHECK(sim, count_starved(sim, "pods-dual") == 0);
                CHECK(sim, count_all_starts(sim) - count_starts(sim, node) == of_others);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(each_kind_of_lower_limit_takes_turns_a_minute_apart),
                cmocka_unit_test(members_of_zookeeper_take_turns_with_the_brokers),
                cmocka_unit_test(workers_of_connect_take_turns),
                cmocka_unit_test(restarts_that_bring_a_lower_limit_keep_the_minute_too),
                cmocka_unit_test(the_cluster_stays_ready_and_its_plan_names_the_minute),
                cmocka_unit_test(the_first_node_that_fails_stops_the_others_until_the_revert),
                cmocka_unit_test(the_status_names_the_limit_under_which_the_only_node_fails),
                cmocka_unit_test(the_minute_begins_again_when_the_node_recovers),
                cmocka_unit_test(a_new_daemon_does_not_shorten_the_minute),
                cmocka_unit_test(a_node_that_is_down_starts_with_its_former_limit),
                cmocka_unit_test(a_higher_limit_waits_for_no_health_and_no_other_part_of_its_edit),
                cmocka_unit_test(a_limit_that_starves_reaches_one_node_and_its_revert_ends_that),
                cmocka_unit_test(a_revert_ends_the_starving_of_a_pod_that_is_deleted_meanwhile),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
