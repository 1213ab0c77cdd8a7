/* Drains of Kubernetes on clusters whose spec says nothing about them. sim/world/rules.c checks
 * meanwhile that the clients stay served. */

#include "played.h"
#include "sim/world/messages/objects.h"

#define PODS "pods-dual"
#define ANNOTATE(key, value) "set Kafka/c metadata.annotations[\"" key "\"]=\"" value "\""
#define TURN_OFF ANNOTATE("millrace.io/safe-drain", "false")
#define TURN_ON "set Kafka/c metadata.annotations[\"millrace.io/safe-drain\"]"
#define PAUSE ANNOTATE("strimzi.io/pause-reconciliation", "true")
#define BUDGET(n)                                                                                  \
        "set Kafka/c spec.kafka.template={\"podDisruptionBudget\":{\"maxUnavailable\":" #n "}}"
#define MISSING_INPUT                                                                              \
        "set Kafka/c "                                                                             \
        "spec.kafka.logging={\"type\":\"external\",\"valueFrom\":{\"configMapKeyRef\":"            \
        "{\"name\":\"missing\",\"key\":\"k\"}}}"
#define EVICT_EACH "evict A; expect-evicted; evict B; expect-evicted; evict C; expect-evicted"
#define CAUGHT_UP "millrace.io/caught-up"

static MrTree *find(const MrTree *tree, const char *path) {
        return mr_tree_find(tree, path, false);
}

static bool has_text(const MrTree *tree, const char *words) {
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(tree, 0, &text);
        return strstr(mr_buf_text(&text), words);
}

static bool status_has(Sim *sim, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");

        return has_text(status, words);
}

static const MrTree *budgets_of(Sim *sim) {
        return objects_of(sim->kafka, "PodDisruptionBudget");
}

static bool is_plain(Sim *sim) {
        return mr_tree_size(budgets_of(sim)) == 1 && !has_text(budgets_of(sim), CAUGHT_UP) &&
               mr_tree_get(find(mr_tree_at(budgets_of(sim), 0), "spec"), "minAvailable");
}

static size_t count_all_starts(Sim *sim) {
        return sim->kafka->processes.n;
}

/* As AKS checks them before an upgrade, for a group of three. */
static void check_budgets(Sim *sim) {
        MR_TREE_EACH (budget, budgets_of(sim)) {
                const int64_t least = mr_tree_int(find(budget, "spec.minAvailable"), 0);
                CHECK(sim, mr_tree_int(find(budget, "spec.maxUnavailable"), 1) > 0);
                CHECK(sim, !find(budget, "spec.unhealthyPodEvictionPolicy"));
                CHECK(sim, least <= 2 || least <= evictions_count_pods(sim->kafka, budget));
        }
}

/* The first broker returns and lags. Returns whether a drain then takes the second. */
static bool is_second_taken(Slip *slip, const char *name) {
        play(slip, name, "noise A & evict A; wait 30; evict B; wait 30");
        check_budgets(slip->sim);
        return !sim_kubernetes_held_drain(slip->sim);
}

static void try_again(Sim *sim) {
        sim_watch_try_pods(sim->kafka->kubernetes->watch);
        sim_run(sim, 60 * SIM_SEC);
}

static void a_drain_waits_for_the_replicas_and_then_ends(void **state _unused_) {
        CLUSTER_EACH(name, PODS, "pods-jbod", "pods-zookeeper") {
                _cleanup_slip_ slip = slip_set_up(cluster_named(*name), 1);
                check_budgets(slip.sim);
                CHECK(slip.sim, !is_second_taken(&slip, *name));
                play(&slip, *name, "heal A; expect-evicted; evict C; expect-evicted");
                if (!mr_streq(*name, PODS))
                        play(&slip, *name, "evict X & evict Y & evict Z; expect-evicted");
        }
}

#define POOL(name, n, roles)                                                                       \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"                              \
        "metadata: {name: " name ", labels: {strimzi.io/cluster: c}}\nspec: {replicas: " #n        \
        ", roles: [" roles "], storage: {type: persistent-claim, size: 1Gi}}\n"
#define KAFKA(api, kafka, more)                                                                    \
        "---\napiVersion: kafka.strimzi.io/" api "\nkind: Kafka\nmetadata: {name: c}\n"            \
        "spec: {kafka: {" kafka "listeners: [{name: plain, port: 9092, type: internal, "           \
        "tls: false}]}" more "}\n"
#define NODES(n) "replicas: " #n ", storage: {type: persistent-claim, size: 1Gi}"
#define KRAFT KAFKA("v1", "", "")
#define ZOOKEEPER(n)                                                                               \
        KAFKA("v1beta2", "version: 3.9.1, " NODES(n) ", ", ", zookeeper: {" NODES(n) "}")

/* Each has a topic on all its brokers, which needs them all. */
static void a_cluster_without_a_spare_node_holds_no_drain(void **state _unused_) {
        static const struct {
                const char *yaml;
                int n_brokers;
        } rows[] = {
                {POOL("dual", 1, "controller, broker") KRAFT, 1},
                {POOL("dual", 2, "controller, broker") KRAFT, 2},
                {POOL("brokers", 3, "broker") POOL("voters", 1, "controller") KRAFT, 3},
                {POOL("brokers", 1, "broker") POOL("voters", 2, "controller") KRAFT, 1},
                {ZOOKEEPER(1), 1},
                {ZOOKEEPER(2), 2},
        };

        for (size_t i = 0; i < MR_ELEMENTS(rows); i++) {
                _cleanup_slip_ slip = slip_set_up_empty(
                        &(SlipCluster){"small", SIM_KUBERNETES, .yaml = rows[i].yaml}, 1);
                Sim *sim = slip.sim;
                MR_TREE_EACH (document, slip.original)
                        if (!mr_streq(mr_tree_get_string(document, "kind"), "KafkaTopic"))
                                slip_apply(&slip, document);
                CHECK(sim, sim_settle(sim, 600) && sim_kafka_calm(sim, 5, 60));
                _cleanup_free_ char *all = mr_strf("%d", rows[i].n_brokers);
                mr_tree_set_string(sim_topic_create(sim->kafka, sim->kafka->clusters.items[0],
                                                    "all", 1, rows[i].n_brokers)
                                           ->config,
                                   "min.insync.replicas", all);
                CHECK(sim, has_text(budgets_of(sim), CAUGHT_UP));
                for (int round = 0; round < 2; round++) {
                        const MrTree *sets = objects_of(sim->kafka, SET);
                        MR_TREE_EACH (set, sets)
                                sim_kubernetes_drain(sim, object_name(set));
                        play(&slip, PODS, "expect-evicted");
                }
        }
}

static void a_change_that_waits_for_the_user_holds_no_drain(void **state _unused_) {
        CLUSTER_EACH(edit, "set KafkaNodePool/brokers spec.replicas=2",
                     ANNOTATE("millrace.io/scale-down",
                              "manual") " & set KafkaNodePool/brokers spec.replicas=2",
                     "set KafkaNodePool/voters spec.replicas=1", MISSING_INPUT) {
                _cleanup_slip_ slip = slip_set_up(cluster_named("pods-jbod"), 1);
                play(&slip, "pods-jbod", *edit);
                play(&slip, "pods-jbod",
                     EVICT_EACH "; evict X & evict Y & evict Z; expect-evicted");
        }
}

static void a_drain_goes_on_when_the_daemon_returns(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named(PODS), 1);

        play(&slip, PODS, "evict A & evict B & evict C & no-daemon 120; expect-evicted");
}

static void the_spec_can_choose_the_plain_budget(void **state _unused_) {
        CLUSTER_EACH(choice, TURN_OFF, BUDGET(2)) {
                _cleanup_slip_ slip = slip_set_up(cluster_named(PODS), 1);
                CHECK(slip.sim, !is_plain(slip.sim));
                play(&slip, PODS, *choice);
                CHECK(slip.sim, is_plain(slip.sim) && !status_has(slip.sim, "SafeDrainIgnored"));
        }
}

static void a_stopped_cluster_has_budgets_that_policies_accept(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("pods-jbod"), 1);

        play(&slip, "pods-jbod", "stop-cluster; expect-stopped");
        check_budgets(slip.sim);
        CHECK(slip.sim, !has_text(budgets_of(slip.sim), "\"minAvailable\""));
        play(&slip, "pods-jbod", "start-cluster; expect-recovery");
        CHECK(slip.sim, !is_second_taken(&slip, "pods-jbod"));
}

static void a_paused_cluster_is_drained_in_turns(void **state _unused_) {
        CLUSTER_EACH(edit, "wait 1", "set KafkaNodePool/dual spec.replicas=5",
                     "set KafkaNodePool/dual spec.replicas=2") {
                _cleanup_slip_ slip = slip_set_up(cluster_named(PODS), 1);
                play(&slip, PODS, PAUSE);
                play(&slip, PODS, *edit);
                CHECK(slip.sim, !is_second_taken(&slip, PODS));
                play(&slip, PODS, "heal A; expect-evicted; evict C; expect-evicted");
        }
}

/* As an earlier release has left it. */
static Slip plain_cluster(void) {
        Slip slip = slip_set_up(cluster_named(PODS), 1);

        play(&slip, PODS, TURN_OFF "; " EVICT_EACH "; expect-recovery");
        CHECK(slip.sim, !has_text(objects_of(slip.sim->kafka, POD), CAUGHT_UP));
        return slip;
}

static void a_pause_adds_no_label_and_no_budget(void **state _unused_) {
        _cleanup_slip_ slip = plain_cluster();

        play(&slip, PODS, PAUSE "; " TURN_ON "; wait 30");
        CHECK(slip.sim, is_plain(slip.sim));
        CHECK(slip.sim, !has_text(objects_of(slip.sim->kafka, POD), CAUGHT_UP));
}

static void the_plain_budget_stays_while_a_pod_cannot_get_its_label(void **state _unused_) {
        CLUSTER_EACH(neighbour, "mirror", "no-patch") {
                _cleanup_slip_ slip = plain_cluster();
                Sim *sim = slip.sim;
                const size_t before = count_all_starts(sim);
                sim_kubernetes_add_neighbour(sim, *neighbour, NULL);
                play(&slip, PODS, TURN_ON "; wait 60; daemon; wait 60");
                try_again(sim);
                CHECK(sim, is_plain(sim) && count_all_starts(sim) == before);
                CHECK(sim, status_has(sim, "SafeDrainIgnored") && plan_says(sim, "\"steps\":[]"));
                play(&slip, PODS, EVICT_EACH "; expect-recovery");
                mr_tree_remove(sim->kafka->kubernetes->neighbours, "");
                try_again(sim);
                CHECK(sim, !is_plain(sim) && !status_has(sim, "SafeDrainIgnored"));
        }
}

static void a_right_that_is_lost_later_holds_no_drain(void **state _unused_) {
        CLUSTER_EACH(neighbour, "no-patch", "no-create") {
                _cleanup_slip_ slip = slip_set_up(cluster_named(PODS), 1);
                sim_kubernetes_add_neighbour(slip.sim, *neighbour, NULL);
                try_again(slip.sim);
                play(&slip, PODS, EVICT_EACH);
                try_again(slip.sim);
                CHECK(slip.sim, is_plain(slip.sim) && status_has(slip.sim, "SafeDrainIgnored"));
        }
}

static bool is_shown_as(Sim *sim, const char *node, const char *state, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *described = sim_describe(sim, "Kafka", "c");
        const MrTree *own = mr_tree_element(mr_tree_get(described, "nodes"), "name", node);

        return mr_streq(mr_tree_get_string(own, "state"), state) && has_text(own, words);
}

static void a_node_on_a_silent_machine_is_not_shown_as_running(void **state _unused_) {
        CLUSTER_EACH(fault, "wait 1", "freeze c-dual-1") {
                _cleanup_slip_ slip = slip_set_up(cluster_named(PODS), 1);
                Sim *sim = slip.sim;
                const size_t before = count_all_starts(sim);
                sim_kubernetes_add_neighbour(sim, "silence", "c-dual-1");
                play(&slip, PODS, *fault);
                sim_run(sim, 120 * SIM_SEC);
                CHECK(sim, is_shown_as(sim, "c-dual-1", "unknown", "does not report"));
                CHECK(sim, is_shown_as(sim, "c-dual-0", "running", ""));
                CHECK(sim, status_has(sim, "does not report") && count_all_starts(sim) == before);
                play(&slip, PODS, "heal c-dual-1; expect-recovery");
                CHECK(sim, is_shown_as(sim, "c-dual-1", "running", ""));
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_drain_waits_for_the_replicas_and_then_ends),
                cmocka_unit_test(a_cluster_without_a_spare_node_holds_no_drain),
                cmocka_unit_test(a_change_that_waits_for_the_user_holds_no_drain),
                cmocka_unit_test(a_drain_goes_on_when_the_daemon_returns),
                cmocka_unit_test(the_spec_can_choose_the_plain_budget),
                cmocka_unit_test(a_stopped_cluster_has_budgets_that_policies_accept),
                cmocka_unit_test(a_paused_cluster_is_drained_in_turns),
                cmocka_unit_test(a_pause_adds_no_label_and_no_budget),
                cmocka_unit_test(the_plain_budget_stays_while_a_pod_cannot_get_its_label),
                cmocka_unit_test(a_right_that_is_lost_later_holds_no_drain),
                cmocka_unit_test(a_node_on_a_silent_machine_is_not_shown_as_running),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
