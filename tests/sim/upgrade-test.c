/* A newer millrace takes over what an older one has started: nothing restarts because of it, and
 * what is changed later still does. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/build-id.h"
#include "played.h"
#include "sdk/str.h"
#include "several-hosts.h"
#include "sim/world/messages/objects.h"

#define SPEC(heap)                                                                                 \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\nspec:\n"          \
        "  kafka:\n"                                                                               \
        "    version: 3.9.1\n    replicas: 3\n    jvmOptions: {\"-Xmx\": " heap "}\n"              \
        "    listeners: [{name: plain, port: 9092, type: internal, tls: false}]\n"                 \
        "    storage: {type: persistent-claim, size: 1Gi}\n"                                       \
        "  zookeeper: {replicas: 1, storage: {type: persistent-claim, size: 1Gi}}\n"

static int set_up(void **state) {
        Sim *sim = sim_new(7);

        sim_start(sim);
        sim_apply(sim, SPEC("512m"));
        *state = sim;
        return sim_settle(sim, 600) ? 0 : -1;
}

static int tear_down(void **state) {
        sim_free(*state);
        return 0;
}

static int pids(const Sim *sim) {
        int sum = 0;

        for (size_t i = 0; i < sim->n_nodes; i++)
                sum += sim->nodes[i]->pid;
        return sum;
}

/* As if another version had written what the nodes were started with. */
static void came_from(Sim *sim, const char *version) {
        assert_true(store_remember(sim->store, "version", version, NULL) >= 0);
        for (size_t i = 0; i < sim->n_nodes; i++)
                mr_tree_set_string(sim->nodes[i]->running, "fingerprint", "0123abcd");
        sim_crash(sim);
}

static void nothing_restarts(void **state) {
        Sim *sim = *state;
        int before = pids(sim);

        came_from(sim, "0.0.1");
        assert_true(sim_settle(sim, 300));
        sim_crash(sim);
        assert_true(sim_settle(sim, 300));
        assert_int_equal(pids(sim), before);
        assert_null(sim->violation);
}

/* As the former version would have let them go on, which wrote something else in its turn. */
static void nor_with_the_version_after_that(void **state) {
        Sim *sim = *state;
        int before = pids(sim);

        came_from(sim, "0.0.1");
        assert_true(sim_settle(sim, 300));
        for (size_t i = 0; i < sim->n_nodes; i++) {
                _cleanup_free_ char *key = mr_strf("counts/default/%s", sim->nodes[i]->instance);
                assert_true(store_remember(sim->store, key, "0123abcd 4567cdef", NULL) > 0);
        }
        came_from(sim, "0.0.2");
        assert_true(sim_settle(sim, 300));
        sim_run(sim, 300 * SIM_SEC);
        assert_int_equal(pids(sim), before);
}

/* A masked node has no wanted fingerprint. It delays no other, and adopts its own later. */
static void nor_does_a_masked_node(void **state) {
        Sim *sim = *state;
        int before = pids(sim);

        sim->host_facts = "{\"masked\": [\"c-kafka-0\"]}";
        came_from(sim, "0.0.1");
        sim_run(sim, 300 * SIM_SEC);
        assert_int_equal(pids(sim), before);
        sim->host_facts = NULL;
        sim_host_changed(sim);
        sim_run(sim, 300 * SIM_SEC);
        assert_true(sim_settle(sim, 300));
        assert_int_equal(pids(sim), before);
        assert_null(sim->violation);
}

static void a_change_does(void **state) {
        Sim *sim = *state;
        SimNode *zookeeper = sim_node(sim, "c-zookeeper-0"), *broker = sim_node(sim, "c-kafka-2");
        int kept = zookeeper->pid, before = broker->pid;

        came_from(sim, "0.0.1");
        assert_true(sim_settle(sim, 300));
        sim_apply(sim, SPEC("640m"));
        assert_true(sim_settle(sim, 900));
        assert_int_not_equal(broker->pid, before);
        assert_int_equal(zookeeper->pid, kept);
        assert_null(sim->violation);
}

/* The same program knows what it has written. */
static void another_configuration_does(void **state) {
        Sim *sim = *state;
        int before = sim_node(sim, "c-kafka-0")->pid;

        sim_crash(sim);
        assert_true(sim_settle(sim, 300));
        for (size_t i = 0; i < sim->n_nodes; i++)
                mr_tree_set_string(sim->nodes[i]->running, "fingerprint", "0123abcd");
        sim_crash(sim);
        assert_true(sim_settle(sim, 900));
        assert_int_not_equal(sim_node(sim, "c-kafka-0")->pid, before);
}

static void another_build_of_this_version_restarts_no_node(void **state) {
        static const char *const others[] = {MILLRACE_VERSION, MILLRACE_VERSION "+0123456789ab"};
        Sim *sim = *state;
        int before = pids(sim);

        for (size_t i = 0; i < MR_ELEMENTS(others); i++) {
                for (size_t k = 0; k < sim->n_nodes; k++) {
                        _cleanup_free_ char *key =
                                mr_strf("counts/default/%s", sim->nodes[k]->instance);
                        assert_true(store_remember(sim->store, key, NULL, NULL) >= 0);
                }
                came_from(sim, others[i]);
                assert_true(sim_settle(sim, 900));
                assert_int_equal(pids(sim), before);
        }
}

#define LISTENER                                                                                   \
        "{name: plain, port: 9092, type: internal, tls: true, authentication: {type: custom, "     \
        "sasl: true, listenerConfig: {sasl.enabled.mechanisms: OAUTHBEARER}, "                     \
        "secrets: [{secretName: s, key: k}]}}"
#define SECRET(value)                                                                              \
        "apiVersion: v1\nkind: Secret\nmetadata: {name: s}\nstringData: {k: " value "}\n"

static void refer_to_a_secret(Sim *sim) {
        _cleanup_free_ char *spec = mr_strdup(SPEC("512m"));
        char *at = strstr(spec, "{name: plain");
        _cleanup_free_ char *custom =
                mr_strf("%.*s" LISTENER "%s", (int) (at - spec), spec, strchr(at, '}') + 1);

        sim_apply(sim, SECRET("old"));
        sim_apply(sim, custom);
        assert_true(sim_settle(sim, 900));
}

/* Also a change of what the spec only refers to, made while nobody was there. */
static void so_does_a_secret(void **state) {
        Sim *sim = *state;

        refer_to_a_secret(sim);
        int before = sim_node(sim, "c-kafka-0")->pid;
        came_from(sim, "0.0.1");
        sim_apply(sim, SECRET("new"));
        assert_true(sim_settle(sim, 900));
        assert_int_not_equal(sim_node(sim, "c-kafka-0")->pid, before);
}

/* --- a program without a memory of its own, as in a pod */

static void keep_fingerprint(MrPlatform *platform _unused_, const char *ns _unused_,
                             const char *node, const char *fingerprint) {
        mr_tree_set_string(sim_node(sim_now, node)->running, "fingerprint", fingerprint);
}

static void forget_all(Sim *sim) {
        (void) store_remember(sim->store, "version", NULL, NULL);
        for (size_t i = 0; i < sim->n_nodes; i++) {
                _cleanup_free_ char *key = mr_strf("counts/default/%s", sim->nodes[i]->instance);
                (void) store_remember(sim->store, key, NULL, NULL);
        }
        sim_crash(sim);
}

/* The status is kept elsewhere, and so is what the nodes run with. */
static void came_without_memory(Sim *sim, const char *key, const char *value) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");

        sim->ops.count_as = keep_fingerprint;
        mr_tree_remove(status, key);
        mr_tree_set_string(status, key, value);
        assert_true(store_update_status(sim->store, "Kafka", "default", "c", status, 0, NULL) >= 0);
        for (size_t i = 0; i < sim->n_nodes; i++)
                mr_tree_set_string(sim->nodes[i]->running, "fingerprint", "0123abcd cpu_limit=1");
        forget_all(sim);
        assert_true(sim_settle(sim, 900));
}

static void the_status_tells_who_was_here(void **state) {
        Sim *sim = *state;
        int before = pids(sim), broker = sim_node(sim, "c-kafka-2")->pid;

        came_without_memory(sim, "operatorLastSuccessfulVersion", "0.0.1");
        forget_all(sim);
        sim_check_settled(sim);
        assert_int_equal(pids(sim), before);
        sim_apply(sim, SPEC("640m"));
        assert_true(sim_settle(sim, 900));
        assert_int_not_equal(sim_node(sim, "c-kafka-2")->pid, broker);
        assert_null(sim->violation);
}

static void and_that_it_was_this_version(void **state) {
        Sim *sim = *state;
        int before = sim_node(sim, "c-kafka-0")->pid;

        came_without_memory(sim, "operatorLastSuccessfulVersion", MILLRACE_VERSION);
        assert_int_not_equal(sim_node(sim, "c-kafka-0")->pid, before);
}

static void a_status_of_another_build_restarts_no_node(void **state) {
        Sim *sim = *state;
        int before = pids(sim);

        came_without_memory(sim, "operatorLastSuccessfulBuild", "0123456789ab");
        assert_int_equal(pids(sim), before);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        assert_string_equal(mr_tree_get_string(status, "operatorLastSuccessfulBuild"), build_id());
}

static void a_status_without_a_build_is_no_upgrade(void **state) {
        Sim *sim = *state;
        int before = sim_node(sim, "c-kafka-0")->pid;

        came_without_memory(sim, "operatorLastSuccessfulBuild", NULL);
        assert_int_not_equal(sim_node(sim, "c-kafka-0")->pid, before);
}

static void bring_secret(Sim *sim, void *data _unused_) {
        sim_apply(sim, SECRET("old"));
}

/* Data is told of when it was asked for, and that may take longer than all else. */
static int follow(MrPlatform *platform _unused_, const char *sake _unused_, const MrStrings *names,
                  MrError *err _unused_) {
        if (names->n == 0 || sim_is_stored(sim_now, "Secret", "s"))
                return 1;
        sim_at(sim_now, 2 * SIM_SEC, bring_secret, NULL);
        return 0;
}

static void what_is_learned_late_is_no_news(void **state) {
        Sim *sim = *state;

        refer_to_a_secret(sim);
        int before = pids(sim);
        sim->ops.follow = follow;
        assert_true(store_remove(sim->store, "Secret", "default", "s", NULL) >= 0);
        came_without_memory(sim, "operatorLastSuccessfulVersion", "0.0.1");
        assert_true(sim_is_stored(sim, "Secret", "s"));
        assert_int_equal(pids(sim), before);
        assert_null(sim->violation);
}

static void nor_does_a_pod_that_a_policy_keeps_from_being_written(void **state _unused_) {
        const SlipCluster *cluster = cluster_named("pods-dual");
        _cleanup_slip_ slip = slip_set_up(cluster, 1);
        Sim *sim = slip.sim;

        play(&slip, cluster->name, "mirror");
        sim_stop(sim);
        for (size_t i = 0; i < 3; i++) {
                MrTree *pod = pod_of(sim->kafka, cluster->brokers[i]);
                mr_tree_set_string(mr_tree_get(mr_tree_get(pod, "metadata"), "annotations"),
                                   "millrace.io/fingerprint", "0123abcd");
                object_changed(sim->kafka, POD, pod, NULL);
        }
        assert_true(store_remember(sim->store, "version", "0.0.1", NULL) >= 0);
        sim_start(sim);
        sim_run(sim, 10 * SIM_SEC);
        sim_kick(sim); /* as the real platform does when it has marked a pod */
        sim_run(sim, 10 * SIM_SEC);
        for (size_t i = 0; i < 3; i++) {
                _cleanup_free_ char *key = mr_strf("counts/default/%s", cluster->brokers[i]);
                assert_true(store_remember(sim->store, key, NULL, NULL) > 0);
        }
        play(&slip, cluster->name, "daemon; wait 30");
        for (size_t i = 0; i < 3; i++)
                CHECK(sim, count_starts(sim, cluster->brokers[i]) == 1);
        CHECK(sim, plan_says(sim, "\"steps\":[]"));
}

#define KRAFT(version)                                                                             \
        "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\nspec: {kafka: "        \
        "{" version "listeners: [{name: plain, port: 9092, type: internal, tls: false}]}}\n"

/* Only the units still tell the release. Newer ones are installed. */
static void stopped_nodes_on_several_hosts_keep_their_release_without_a_status(void **state) {
        Sim *sim = *state = sim_new(7);

        start_hosts(sim, 3, false);
        apply_pool(sim, "a", "controller, broker", 3, 0);
        sim_apply(sim, KRAFT("version: 3.9.2, "));
        assert_true(sim_settle(sim, 600));
        for (size_t i = 0; i < sim->n_nodes; i++)
                sim_node_down(sim, sim->nodes[i], SIM_FAILED);
        sim_write_status(sim, "Kafka/default/c", mr_tree_new_map());
        sim_apply(sim, KRAFT(""));
        sim_crash(sim);
        assert_true(sim_settle(sim, 900));
        assert_int_equal(sim->n_nodes, 3);
        for (size_t i = 0; i < sim->n_nodes; i++)
                assert_string_equal(
                        mr_tree_get_string(
                                mr_tree_get(mr_tree_get(sim->instances, sim->nodes[i]->instance),
                                            "unit"),
                                "version"),
                        "3.9.2");
        assert_null(sim->violation);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test_setup_teardown(nothing_restarts, set_up, tear_down),
                cmocka_unit_test_setup_teardown(nor_with_the_version_after_that, set_up, tear_down),
                cmocka_unit_test_setup_teardown(a_change_does, set_up, tear_down),
                cmocka_unit_test_setup_teardown(so_does_a_secret, set_up, tear_down),
                cmocka_unit_test_setup_teardown(another_configuration_does, set_up, tear_down),
                cmocka_unit_test_setup_teardown(the_status_tells_who_was_here, set_up, tear_down),
                cmocka_unit_test_setup_teardown(what_is_learned_late_is_no_news, set_up, tear_down),
                cmocka_unit_test_setup_teardown(and_that_it_was_this_version, set_up, tear_down),
                cmocka_unit_test_setup_teardown(nor_does_a_masked_node, set_up, tear_down),
                cmocka_unit_test_setup_teardown(another_build_of_this_version_restarts_no_node,
                                                set_up, tear_down),
                cmocka_unit_test_setup_teardown(a_status_of_another_build_restarts_no_node, set_up,
                                                tear_down),
                cmocka_unit_test_setup_teardown(a_status_without_a_build_is_no_upgrade, set_up,
                                                tear_down),
                cmocka_unit_test(nor_does_a_pod_that_a_policy_keeps_from_being_written),
                cmocka_unit_test_teardown(
                        stopped_nodes_on_several_hosts_keep_their_release_without_a_status,
                        tear_down),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
