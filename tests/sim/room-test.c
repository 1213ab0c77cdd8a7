/* Pods that find no room, and drains beside them. sim/world/messages/sizes.c has the machines. */

#include "played.h"
#include "sim/world/messages/objects.h"

#define PODS "pods-dual"
#define POOL "set KafkaNodePool/dual spec."
#define RESOURCES(json) POOL "resources=" json
#define REQUESTS(cpu, memory)                                                                      \
        RESOURCES("{\"requests\":{\"cpu\":\"" cpu "\",\"memory\":\"" memory "\"}}")
#define LIMIT(memory) RESOURCES("{\"limits\":{\"memory\":\"" memory "\"}}")
#define WAIT_FOR_ROOM                                                                              \
        "set Kafka/c "                                                                             \
        "metadata.annotations[\"strimzi.io/in-place-resizing-wait-for-deferred\"]=\"true\""
#define NOWHERE                                                                                    \
        POOL "template={\"pod\":{\"affinity\":{\"nodeAffinity\":{"                                 \
             "\"requiredDuringSchedulingIgnoredDuringExecution\":{\"nodeSelectorTerms\":[{"        \
             "\"matchFields\":[{\"key\":\"metadata.name\",\"operator\":\"In\",\"values\":["        \
             "\"nowhere\"]}]}]}}}}}"
#define NODE_EACH(node) CLUSTER_EACH(node, "c-dual-0", "c-dual-1", "c-dual-2")

static Slip cluster_with(const char *steps) {
        Slip slip = slip_set_up(cluster_named(PODS), 1);

        play(&slip, PODS, POOL "jvmOptions={\"-Xmx\":\"256m\"} & " SLIP_SAFE_DRAIN);
        play(&slip, PODS, steps);
        play(&slip, PODS, "expect-recovery");
        return slip;
}

static bool has_text(const MrTree *tree, const char *words) {
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(tree, 0, &text);
        return strstr(mr_buf_text(&text), words);
}

static MrTree *set_of(Sim *sim, const char *node) {
        return mr_tree_get(objects_of(sim->kafka, SET), node);
}

static size_t count_templates(Sim *sim, const char *words) {
        size_t n = 0;

        NODE_EACH (node)
                n += has_text(mr_tree_find(set_of(sim, *node), "spec.template.spec", false), words);
        return n;
}

static size_t count_running(Sim *sim) {
        size_t n = 0;

        NODE_EACH (node)
                n += process_of(sim, *node) != NULL;
        return n;
}

static size_t count_all_starts(Sim *sim) {
        return count_starts(sim, "c-dual-0") + count_starts(sim, "c-dual-1") +
               count_starts(sim, "c-dual-2");
}

static bool status_has(Sim *sim, const char *path, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        const MrTree *part = mr_tree_find(status, path, false);

        return part && has_text(part, words);
}

/* Unlike the step "crash", this leaves the neighbours. */
static void crash(Sim *sim, const char *node) {
        sim_kafka_take_down(sim, node, false);
        mr_tree_remove(sim->kafka->kubernetes->broken, node);
}

/* The daemon sees the node without a pod. */
static void delete_pods_that_run(Slip *slip) {
        NODE_EACH (node) {
                if (!process_of(slip->sim, *node))
                        continue;
                _cleanup_free_ char *step = mr_strf("delete-pod %s-0", *node);
                sim_kubernetes_add_neighbour(slip->sim, "quota", *node);
                play(slip, PODS, step);
                mr_tree_remove(slip->sim->kafka->kubernetes->neighbours, *node);
                play(slip, PODS, "wait 30");
        }
}

static void an_edit_that_fits_no_machine_costs_one_node_until_its_revert(void **state _unused_) {
        static const struct {
                const char *before, *edit, *mark;
        } cases[] = {
                {REQUESTS("1", "1Gi"), REQUESTS("1", "30Gi"), "30Gi"},
                {REQUESTS("1", "1Gi"), REQUESTS("64", "1Gi"), "\"64\""},
                {LIMIT("1Gi"), LIMIT("30Gi"), "30Gi"},
                {"kubernetes 32; " LIMIT("1Gi"), LIMIT("30Gi"), "30Gi"},
                {REQUESTS("1", "1Gi"), NOWHERE, "nowhere"},
                {REQUESTS("1", "1Gi"),
                 POOL
                 "template={\"initContainer\":{\"env\":[{\"name\":\"NOWHERE\",\"value\":\"x\"}]}}",
                 "NOWHERE"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_slip_ slip = cluster_with(cases[i].before);
                Sim *sim = slip.sim;
                _cleanup_(mr_tree_freep) MrTree *pool =
                        mr_tree_copy(mr_tree_get(slip.documents, "KafkaNodePool/dual"));
                play(&slip, PODS, cases[i].edit);
                play(&slip, PODS, "wait 60; daemon; wait 150");
                CHECK(sim, count_templates(sim, cases[i].mark) == 1 && count_running(sim) == 2);
                CHECK(sim, status_has(sim, "conditions[Drainable].status", "False"));
                CHECK(sim, status_has(sim, "conditions[Ready].message", "Unschedulable"));
                delete_pods_that_run(&slip);
                CHECK(sim, count_templates(sim, cases[i].mark) == 1 && count_running(sim) == 2);
                const size_t before = count_all_starts(sim);
                slip_apply(&slip, pool);
                sim_run(sim, 3 * SIM_SEC);
                CHECK(sim, count_templates(sim, cases[i].mark) == 0);
                play(&slip, PODS, "expect-recovery");
                CHECK(sim, count_all_starts(sim) == before + 1);
        }
}

static void a_deferred_resize_reaches_the_templates_when_it_is_granted(void **state _unused_) {
        _cleanup_slip_ slip = cluster_with(WAIT_FOR_ROOM " & " REQUESTS("1", "1Gi"));
        Sim *sim = slip.sim;

        sim_kubernetes_add_neighbour(sim, "crowd", NULL);
        play(&slip, PODS, REQUESTS("1", "8Gi") "; wait 200");
        CHECK(sim, count_templates(sim, "8Gi") == 0);
        CHECK(sim,
              status_has(sim, "verdict", "WaitingForYou") && status_has(sim, "verdict", "room"));
        CHECK(sim, status_has(sim, "conditions[Drainable].status", "True"));
        crash(sim, "c-dual-1");
        play(&slip, PODS, "wait 30; evict A; expect-evicted");
        delete_pods_that_run(&slip);
        CHECK(sim, count_templates(sim, "8Gi") == 0 && count_running(sim) == 3);
        const size_t before = count_all_starts(sim);
        mr_tree_remove(sim->kafka->kubernetes->neighbours, "");
        play(&slip, PODS, "expect-recovery");
        CHECK(sim, count_templates(sim, "8Gi") == 3 && count_all_starts(sim) == before);
}

static void a_deferred_resize_yields_to_a_pod_on_the_same_machine(void **state _unused_) {
        CLUSTER_EACH(first, WAIT_FOR_ROOM " & " LIMIT("1Gi"), LIMIT("1Gi")) {
                _cleanup_slip_ slip = cluster_with(*first);
                Sim *sim = slip.sim;
                const size_t n = strstr(*first, "deferred") ? 3 : 2;
                sim_kubernetes_add_neighbour(sim, "crowd", NULL);
                sim_kubernetes_add_neighbour(sim, "sharing", NULL);
                play(&slip, PODS, LIMIT("8Gi") "; wait 60");
                CHECK(sim, status_has(sim, "conditions", "claims all room") == (n == 3));
                CHECK(sim, status_has(sim, "conditions[Drainable].status", "False"));
                delete_pods_that_run(&slip);
                CHECK(sim, count_running(sim) == n && count_templates(sim, "8Gi") == 3 - n);
                mr_tree_remove(sim->kafka->kubernetes->neighbours, "");
                play(&slip, PODS, "wait 60; expect-recovery");
                CHECK(sim, count_templates(sim, "8Gi") == 3);
        }
}

static void a_return_reaches_the_templates_that_release_0_7_has_raised(void **state _unused_) {
        static const char *const former[] = {REQUESTS("1", "1Gi"),
                                             RESOURCES("{\"requests\":{\"cpu\":\"1\"}}")};

        for (size_t i = 0; i < MR_ELEMENTS(former); i++) {
                _cleanup_slip_ slip = cluster_with(WAIT_FOR_ROOM);
                Sim *sim = slip.sim;
                play(&slip, PODS, former[i]);
                sim_kubernetes_add_neighbour(sim, "crowd", NULL);
                play(&slip, PODS, "expect-recovery; " REQUESTS("1", "8Gi"));
                NODE_EACH (node) {
                        MrTree *set = set_of(sim, *node);
                        mr_tree_set_string(
                                mr_tree_find(set,
                                             "spec.template.spec.containers[0].resources.requests",
                                             false),
                                "memory", "8Gi");
                        object_changed(sim->kafka, SET, set, NULL);
                }
                sim_run(sim, 30 * SIM_SEC);
                CHECK(sim, status_has(sim, "conditions", "CannotStart"));
                CHECK(sim,
                      status_has(sim, "conditions[Drainable].message", "could not start again"));
                _cleanup_free_ char *step = mr_strdup(former[i]);
                slip_step(&slip, step);
                sim_run(sim, 3 * SIM_SEC);
                CHECK(sim, count_templates(sim, "8Gi") == 0);
                play(&slip, PODS, "expect-recovery");
        }
}

static void nodes_that_lack_memory_get_their_templates_one_at_a_time(void **state _unused_) {
        CLUSTER_EACH(before, LIMIT("1Gi"), "kubernetes 32; " LIMIT("1Gi")) {
                _cleanup_slip_ slip = cluster_with(*before);
                Sim *sim = slip.sim;
                sim_kubernetes_add_neighbour(sim, "hunger", NULL);
                char step[] = LIMIT("30Gi");
                NODE_EACH (node)
                        crash(sim, *node);
                sim_run(sim, 15 * SIM_SEC);
                slip_step(&slip, step);
                sim_run(sim, 3 * SIM_SEC);
                CHECK(sim, count_templates(sim, "30Gi") == 1);
                play(&slip, PODS, "wait 200");
                CHECK(sim, count_templates(sim, "30Gi") == 1);
                CHECK(sim, plan_says(sim, "must first find a machine with room"));
                play(&slip, PODS, LIMIT("3Gi"));
                CHECK(sim, count_templates(sim, "3Gi") == 3);
                play(&slip, PODS, "expect-recovery");
        }
}

static void a_stopped_cluster_starts_with_a_request_that_fits_no_machine(void **state _unused_) {
        _cleanup_slip_ slip = cluster_with(LIMIT("1Gi"));
        Sim *sim = slip.sim;

        play(&slip, PODS,
             "stop-cluster; " LIMIT(
                     "30Gi") " & " POOL "jvmOptions={\"-Xmx\":\"20g\"}; start-cluster; wait 200");
        CHECK(sim, count_templates(sim, "30Gi") == 1 && count_running(sim) == 2);
        NODE_EACH (node)
                CHECK(sim,
                      !process_of(sim, *node) ||
                              !has_text(mr_tree_get(objects_of(sim->kafka, "ConfigMap"), *node),
                                        "Xmx20"));
        play(&slip, PODS, "stop-cluster; " LIMIT("22Gi") "; start-cluster; wait 30");
        CHECK(sim, count_templates(sim, "22Gi") == 3 && count_running(sim) == 3);
}

static void a_higher_limit_alone_reaches_all_templates_without_a_turn(void **state _unused_) {
        CLUSTER_EACH(release, "kubernetes 34", "kubernetes 32") {
                _cleanup_slip_ slip = cluster_with(RESOURCES(
                        "{\"requests\":{\"memory\":\"1Gi\"},\"limits\":{\"memory\":\"2Gi\"}}"));
                play(&slip, PODS, *release);
                play(&slip, PODS,
                     "down A; " RESOURCES("{\"requests\":{\"memory\":\"1Gi\"},\"limits\":{"
                                          "\"memory\":\"30Gi\"}}"));
                CHECK(slip.sim, count_templates(slip.sim, "30Gi") == 3);
        }
}

static void a_lower_request_warns_until_the_restart_frees_the_room(void **state _unused_) {
        _cleanup_slip_ slip = cluster_with(REQUESTS("1", "2Gi"));
        Sim *sim = slip.sim;

        CHECK(sim, !status_has(sim, "conditions", "RestartFreesRoom"));
        play(&slip, PODS, REQUESTS("1", "1Gi") "; wait 200; expect-recovery");
        CHECK(sim, status_has(sim, "conditions", "RestartFreesRoom"));
        play(&slip, PODS, "quota; restart");
        CHECK(sim, status_has(sim, "conditions", "raise that quota"));
        CHECK(sim, !status_has(sim, "conditions", "delete the pod") && count_running(sim) == 3);
        mr_tree_remove(sim->kafka->kubernetes->neighbours, "");
        play(&slip, PODS, "wait 200; expect-recovery");
        CHECK(sim, !status_has(sim, "conditions", "RestartFreesRoom"));
}

static void try_next_pods(Sim *sim) {
        sim_watch_try_pods(sim->kafka->kubernetes->watch);
        sim_run(sim, 30 * SIM_SEC);
}

static void a_drain_waits_while_the_next_pod_would_be_refused(void **state _unused_) {
        _cleanup_slip_ slip = cluster_with("full-quota");
        Sim *sim = slip.sim;
        const size_t before = count_all_starts(sim);

        try_next_pods(sim);
        CHECK(sim, status_has(sim, "conditions[Drainable].status", "True"));
        play(&slip, PODS, "quota");
        try_next_pods(sim);
        play(&slip, PODS, "evict A");
        CHECK(sim, status_has(sim, "conditions[Drainable].message", "next pod is not admitted"));
        CHECK(sim, status_has(sim, "conditions", "CannotStart"));
        CHECK(sim, count_running(sim) == 3 && count_all_starts(sim) == before);
        mr_tree_remove(sim->kafka->kubernetes->neighbours, "");
        try_next_pods(sim);
        play(&slip, PODS, "expect-evicted; expect-recovery");
        CHECK(sim, !status_has(sim, "conditions", "CannotStart"));
}

static void no_advice_deletes_a_pod_whose_successor_is_refused(void **state _unused_) {
        _cleanup_slip_ slip = cluster_with("quota");
        Sim *sim = slip.sim;

        try_next_pods(sim);
        play(&slip, PODS, "terminate A");
        CHECK(sim, plan_says(sim, "keep its pod") && !plan_says(sim, "delete the pod"));
        mr_tree_remove(sim->kafka->kubernetes->neighbours, "");
        try_next_pods(sim);
        CHECK(sim, plan_says(sim, "delete the pod"));
}

#define SPLIT "pods-jbod"

static void keep_away(Slip *slip, const char *node) {
        _cleanup_free_ char *step = mr_strf("quota %s & evict %s", node, node);

        play(slip, SPLIT, step);
}

static void a_controller_is_evicted_beside_a_broker_that_stays_away(void **state _unused_) {
        CLUSTER_EACH(first, SLIP_SAFE_DRAIN, "wait 1") {
                const SlipCluster *cluster = cluster_named(SPLIT);
                _cleanup_slip_ slip = slip_set_up(cluster, 1);
                Sim *sim = slip.sim;
                play(&slip, SPLIT, *first);
                keep_away(&slip, cluster->brokers[1]);
                keep_away(&slip, cluster->voters[1]);
                CHECK(sim, !pod_of(sim->kafka, cluster->brokers[1]) &&
                                   !pod_of(sim->kafka, cluster->voters[1]));
                keep_away(&slip, cluster->brokers[2]);
                keep_away(&slip, cluster->voters[2]);
                CHECK(sim,
                      process_of(sim, cluster->brokers[2]) && process_of(sim, cluster->voters[2]));
        }
}

/* Returns the most budgets that a pod has in the end. */
static size_t watch_budgets(Sim *sim, int sec) {
        size_t most = 0;

        for (int i = 0; i < sec * 200; i++) {
                sim_run(sim, 5 * SIM_MSEC);
                most = 0;
                MR_TREE_EACH (pod, objects_of(sim->kafka, POD)) {
                        const size_t n = evictions_count_budgets(sim->kafka, pod);
                        CHECK(sim, n > 0);
                        most = n > most ? n : most;
                }
        }
        return most;
}

/* A budget that allows no eviction covers all nodes, as each budget did up to 0.7. */
static void no_pod_is_without_a_budget_while_the_budgets_are_joined_or_split(
        void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named(SPLIT), 1);
        Sim *sim = slip.sim;
        const MrTree *budgets = objects_of(sim->kafka, "PodDisruptionBudget");
        char add[] =
                "set Kafka/c spec.kafka.template={\"podDisruptionBudget\":{\"maxUnavailable\":0}}",
             revert[] = "set Kafka/c spec.kafka.template";

        play(&slip, SPLIT, SLIP_SAFE_DRAIN);
        CHECK(sim, mr_tree_size(budgets) == 4);
        slip_step(&slip, add);
        CHECK(sim, watch_budgets(sim, 10) == 1 && mr_tree_size(budgets) == 1);
        slip_step(&slip, revert);
        CHECK(sim, watch_budgets(sim, 10) == 1 && mr_tree_size(budgets) == 4);
}

static void a_recreated_cluster_without_nodes_is_offline(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("pods-zookeeper"), 1);
        Sim *sim = slip.sim;
        const MrTree *kafka = mr_tree_get(slip.original, "Kafka/c");

        play(&slip, "pods-zookeeper", "delete Kafka/c; daemon; quota");
        slip_apply(&slip, kafka);
        sim_run(sim, 60 * SIM_SEC);
        CHECK(sim, status_has(sim, "verdict.state", "Offline"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(an_edit_that_fits_no_machine_costs_one_node_until_its_revert),
                cmocka_unit_test(a_deferred_resize_reaches_the_templates_when_it_is_granted),
                cmocka_unit_test(a_deferred_resize_yields_to_a_pod_on_the_same_machine),
                cmocka_unit_test(a_return_reaches_the_templates_that_release_0_7_has_raised),
                cmocka_unit_test(nodes_that_lack_memory_get_their_templates_one_at_a_time),
                cmocka_unit_test(a_stopped_cluster_starts_with_a_request_that_fits_no_machine),
                cmocka_unit_test(a_higher_limit_alone_reaches_all_templates_without_a_turn),
                cmocka_unit_test(a_lower_request_warns_until_the_restart_frees_the_room),
                cmocka_unit_test(a_drain_waits_while_the_next_pod_would_be_refused),
                cmocka_unit_test(no_advice_deletes_a_pod_whose_successor_is_refused),
                cmocka_unit_test(a_controller_is_evicted_beside_a_broker_that_stays_away),
                cmocka_unit_test(no_pod_is_without_a_budget_while_the_budgets_are_joined_or_split),
                cmocka_unit_test(a_recreated_cluster_without_nodes_is_offline),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
