/* Events and conditions name what the user changed, once. */

#include "small-cluster.h"

static size_t count_events(Sim *sim, const char *reason) {
        _cleanup_(mr_tree_freep) MrTree *events = sim_events(sim, "Kafka", "c");
        size_t n = 0;

        for (size_t i = 0; i < mr_tree_size(events); i++)
                n += mr_streq(mr_tree_get_string(mr_tree_at(events, i), "reason"), reason);
        return n;
}

static void a_change_is_one_event(void **state) {
        Sim *sim = *state;

        mr_tree_free(sim_preview(sim, SPEC("700m")));
        sim_apply(sim, SPEC("640m"));
        assert_true(sim_settle(sim, 600));
        assert_int_equal(count_events(sim, "SpecChanged"), 1);
        assert_int_equal(count_events(sim, "Updated"), 0);
        assert_true(is_told(sim, "SpecChanged", "heap 512m → 640m"));
        assert_true(is_told(sim, "Restarted", "restart c-kafka-0: heap 512m → 640m"));
        assert_true(is_told(sim, "Restarted", "restart c-kafka-1: heap 512m → 640m"));
}

static void a_restart_names_only_its_cause(void **state) {
        Sim *sim = *state;

        sim_apply(sim, SPEC("640m}\n    config: {background.threads: 12"));
        assert_true(sim_settle(sim, 600));
        assert_true(is_told(sim, "SpecChanged", "background.threads: not set → 12, heap"));
        assert_true(is_told(sim, "Restarted", "restart c-kafka-0: heap 512m → 640m"));
}

static void a_dynamic_setting_is_one_event(void **state) {
        Sim *sim = *state;

        sim_apply(sim, SPEC("512m}\n    config: {log.retention.ms: -1"));
        assert_true(sim_settle(sim, 600));
        assert_true(is_told(sim, "SpecChanged", "log.retention.ms: not set → -1"));
        assert_int_equal(count_events(sim, "Updated") + count_events(sim, "Restarted"), 0);
}

static void a_dynamic_setting_reaches_a_held_broker(void **state) {
        Sim *sim = *state;

        sim_apply(sim, SPEC("512m}\n    config: {log.retention.ms: 4"));
        assert_true(sim_settle(sim, 600));
        sim_hold(sim, "c-kafka-1", "maintenance");
        sim_apply(sim, SPEC("512m}\n    config: {log.retention.ms: 5"));
        sim_run(sim, 60 * SIM_SEC);
        assert_string_equal(
                mr_tree_get_string(sim_node(sim, "c-kafka-1")->configs, "log.retention.ms"), "5");
}

static void a_held_node_restarts_for_all_it_missed(void **state) {
        Sim *sim = *state;

        sim_hold(sim, "c-kafka-1", "maintenance");
        sim_apply(sim, SPEC("640m"));
        sim_run(sim, 60 * SIM_SEC);
        sim_apply(sim, SPEC("700m"));
        sim_run(sim, 60 * SIM_SEC);
        sim_release(sim, "c-kafka-1");
        assert_true(sim_settle(sim, 600));
        assert_true(is_told(sim, "Restarted", "c-kafka-0: heap 640m → 700m"));
        assert_true(
                is_told(sim, "Restarted", "c-kafka-1: heap 512m → 640m, then heap 640m → 700m"));
}

static void a_requested_restart_keeps_its_reason(void **state) {
        Sim *sim = *state;

        sim_ask_restart(sim, "c-zookeeper-0", "a new kernel");
        sim_apply(sim, SPEC("640m"));
        assert_true(sim_settle(sim, 600));
        assert_true(is_told(sim, "Restarted", "c-zookeeper-0: asked for: a new kernel"));
}

static void a_deleted_file_was_removed(void **state) {
        Sim *sim = *state;

        mr_tree_remove(mr_tree_get(mr_tree_get(sim->instances, "c-kafka-0"), "files"),
                       "server.properties");
        sim_host_changed(sim);
        sim_run(sim, 10 * SIM_SEC);
        assert_true(is_told(sim, "Repaired", "c-kafka-0/server.properties: it was removed"));
}

/* As for data.known of a ConfigMap. */
static void bookkeeping_is_no_event(void **state) {
        Sim *sim = *state;
        MrTree *instance = mr_tree_get(sim->instances, "c-kafka-0");
        _cleanup_(mr_tree_freep) MrTree *before = sim_events(sim, "Kafka", "c"), *after = NULL;

        mr_tree_set_string(mr_tree_get(instance, "unit"), "known", "other");
        sim_host_changed(sim);
        sim_run(sim, 10 * SIM_SEC);
        assert_null(mr_tree_get(mr_tree_get(instance, "unit"), "known"));
        after = sim_events(sim, "Kafka", "c");
        assert_true(mr_tree_equal(before, after));
}

static void ready_nodes_are_counted(void **state) {
        Sim *sim = *state;

        assert_string_equal(condition(sim, "conditions[NodesReady].message"), "3/3");
        sim_node_down(sim, sim_node(sim, "c-kafka-1"), SIM_DOWN);
        sim_run(sim, 2 * SIM_SEC);
        assert_string_equal(condition(sim, "conditions[NodesReady].message"), "2/3");
        assert_string_equal(condition(sim, "conditions[NodesReady].status"), "False");
}

#define POOL(name, replicas, role)                                                                 \
        "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"                                   \
        "metadata: {name: " name ", labels: {strimzi.io/cluster: c}}\n"                            \
        "spec: {replicas: " replicas ", roles: [" role "], storage: {type: ephemeral}}\n---\n"

static void a_pool_counts_only_its_own_nodes(void **state) {
        Sim *sim = *state;

        sim_apply(sim,
                  POOL("a", "2", "broker")
                          POOL("a-1", "1", "controller") "apiVersion: kafka.strimzi.io/v1\nkind: "
                                                         "Kafka\nmetadata: {name: c}\n"
                                                         "spec:\n  kafka:\n    version: 4.3.1\n"
                                                         "    listeners: [{name: plain, port: "
                                                         "9092, type: internal, tls: false}]\n");
        assert_true(sim_settle(sim, 600));
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "KafkaNodePool", "a");
        assert_string_equal(
                mr_tree_string(mr_tree_find(status, "conditions[NodesReady].message", false)),
                "2/2");
}

static void a_real_warning_comes_before_shared_host(void **state) {
        Sim *sim = *state;

        sim_hold(sim, "c-kafka-1", "maintenance");
        sim_apply(sim, SPEC("640m"));
        sim_run(sim, 1500 * SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        const MrTree *all = mr_tree_get(status, "conditions");
        assert_non_null(mr_tree_element(all, "reason", "RestartHeldUp"));
        assert_string_equal(mr_tree_get_string(mr_tree_at(all, mr_tree_size(all) - 1), "reason"),
                            "SharedHost");
}

static void answer_nothing(MrPlatform *platform _unused_, const char *kind _unused_,
                           const char *ns _unused_, const char *name _unused_,
                           const char *annotation _unused_) {
}

static void assert_first_step_waits(Sim *sim, const char *words) {
        sim_kick(sim);
        sim_run(sim, 10 * SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", "c");
        const MrTree *first = mr_tree_at(mr_tree_get(plan, "steps"), 0);
        assert_non_null(strstr(mr_tree_get_string(first, "waits"), words));
}

static void a_pause_ends_by_what_the_platform_offers(void **state) {
        Sim *sim = *state;

        sim_apply(sim,
                  ANNOTATED(", annotations: {strimzi.io/pause-reconciliation: 'true'}", "640m"));
        assert_first_step_waits(sim, "'millctl resume' ends that");
        sim->ops.answer = answer_nothing;
        assert_first_step_waits(sim, "removing the annotation strimzi.io/pause-reconciliation");
}

#define REFUSED ", annotations: {millrace.io/refused: 'true'}"

static void a_refused_spec_is_not_applied(void **state) {
        Sim *sim = *state;
        size_t before = sim->n_actions;

        sim_apply(sim, ANNOTATED(REFUSED, "640m"));
        sim_run(sim, 120 * SIM_SEC);
        assert_int_equal(sim->n_actions, before);
        assert_non_null(strstr(condition(sim, "conditions[ReconciliationPaused].message"),
                               "its spec is refused"));
        sim_apply(sim, SPEC("640m"));
        assert_true(sim_settle(sim, 600));
        assert_true(is_told(sim, "Restarted", "heap 512m → 640m"));
}

static bool lacks_member(void *userdata _unused_, const char *key) {
        return mr_streq(key, "Kafka/default/c");
}

static void a_cluster_waits_for_a_pool_that_the_store_lacks(void **state) {
        Sim *sim = *state;
        size_t before = sim->n_actions;

        sim->engine->args.lacks_member = lacks_member;
        sim_apply(sim, SPEC("640m"));
        assert_first_step_waits(sim, "one of its pools is refused");
        assert_int_equal(sim->n_actions, before);
}

static void a_refused_pool_is_not_applied(void **state) {
        Sim *sim = *state;

        sim_apply(sim,
                  POOL("a", "2", "broker")
                          POOL("b", "1",
                               "controller") "apiVersion: kafka.strimzi.io/v1\nkind: "
                                             "Kafka\nmetadata: {name: c}\n"
                                             "spec: {kafka: {version: 4.3.1, listeners: [{name: "
                                             "plain, port: 9092, type: internal, tls: false}]}}\n");
        assert_true(sim_settle(sim, 600));
        size_t before = sim->n_actions;
        sim_patch(sim, "KafkaNodePool", "a",
                  "{metadata: {name: a" REFUSED "}, spec: {replicas: 3}}");
        sim_run(sim, 120 * SIM_SEC);
        assert_int_equal(sim->n_actions, before);
        assert_non_null(strstr(condition(sim, "conditions[ReconciliationPaused].message"),
                               "one of its pools is refused"));
        assert_well(sim);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(a_change_is_one_event),
                TEST(a_restart_names_only_its_cause),
                TEST(a_dynamic_setting_is_one_event),
                TEST(a_held_node_restarts_for_all_it_missed),
                TEST(a_requested_restart_keeps_its_reason),
                TEST(a_deleted_file_was_removed),
                TEST(ready_nodes_are_counted),
                TEST_EMPTY(a_pool_counts_only_its_own_nodes),
                TEST(a_real_warning_comes_before_shared_host),
                TEST(a_pause_ends_by_what_the_platform_offers),
                TEST(a_refused_spec_is_not_applied),
                TEST(a_cluster_waits_for_a_pool_that_the_store_lacks),
                TEST_EMPTY(a_refused_pool_is_not_applied),
                TEST(bookkeeping_is_no_event),
                TEST_EMPTY(a_dynamic_setting_reaches_a_held_broker),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
