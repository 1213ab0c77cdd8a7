/* What the engine tells: events for what was done, warnings for what waits for long, and a status
 * that says ready only when it is so. */

#include <sys/wait.h>
#include <unistd.h>

#include "engine/loop/private.h"
#include "small-cluster.h"

static void a_settled_cluster_is_ready_and_quiet(void **state) {
        Sim *sim = *state;

        assert_string_equal(ready(sim), "True");
        sim_check_settled(sim);
        assert_well(sim);
}

static void a_restart_of_the_daemon_changes_no_status(void **state) {
        Sim *sim = *state;
        _cleanup_(mr_tree_freep) MrTree *before = sim_status(sim, "Kafka", "c");

        sim_crash(sim);
        for (int i = 0; i < 1000; i++) {
                sim_run(sim, SIM_MSEC);
                _cleanup_(mr_tree_freep) MrTree *now = sim_status(sim, "Kafka", "c");
                assert_true(mr_tree_equal(before, now));
        }
        sim_check_settled(sim);
        assert_well(sim);
}

static int lower_and_die(const MrPlatformOps *ops _unused_, const char *ns _unused_,
                         const MrParts *parts _unused_, const MrFacts *facts _unused_,
                         MrManifests *ret _unused_, MrError *err _unused_) {
        _exit(EXIT_FAILURE);
}

static void start_with_state(Sim *sim, const char *path) {
        sim_crash(sim);
        sim->engine->args.state = path;
}

/* In a child, whose platform ends the process as the watchdog would. */
static bool survives_a_start(const char *path) {
        int status;
        pid_t pid = fork();

        if (pid == 0) {
                /* sd-event refuses a loop from before a fork. */
                Sim *own = sim_new(7);
                own->ops.lower = lower_and_die;
                sim_start(own);
                sim_apply(own, SPEC("512m"));
                start_with_state(own, path);
                sim_run(own, 5 * SIM_SEC);
                _exit(EXIT_SUCCESS);
        }
        assert_int_equal(waitpid(pid, &status, 0), pid);
        return status == 0;
}

static void a_spec_that_ends_the_daemon_twice_is_left_alone_until_it_changes(void **state) {
        char folder[] = "/tmp/engine-status-XXXXXX";
        Sim *sim = *state;

        assert_non_null(mkdtemp(folder));
        _cleanup_free_ char *path = mr_strf("%s/state.db", folder),
                            *counts = mr_strf("%s.passes", path);
        assert_false(survives_a_start(path));
        assert_false(survives_a_start(path));
        assert_true(survives_a_start(path));
        start_with_state(sim, path);
        sim_run(sim, 60 * SIM_SEC);
        assert_true(strstr(condition(sim, "conditions[Ready].message"), "ended twice") != NULL);
        sim_apply(sim, SPEC("640m"));
        assert_true(sim_settle(sim, 300));
        sim_crash(sim);
        assert_int_equal(unlink(counts), 0);
        assert_int_equal(rmdir(folder), 0);
}

static void a_plan_is_not_empty_before_the_first_pass(void **state) {
        Sim *sim = *state;

        sim_run(sim, SIM_SEC);
        sim_apply(sim, SPEC("512m"));
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", "c");
        assert_string_equal(mr_tree_get_string(plan, "error"), "it was not planned yet");
}

static void what_was_done_is_told(void **state) {
        Sim *sim = *state;

        assert_true(is_told(sim, "Issued", "secret c-cluster-ca"));
        assert_true(is_told(sim, "Started", "c-kafka-0"));
        sim_apply(sim, SPEC("640m"));
        assert_true(sim_settle(sim, 300));
        assert_true(is_told(sim, "Restarted", "heap 512m → 640m"));
        sim_node_down(sim, sim_node(sim, "c-kafka-1"), SIM_FAILED);
        assert_true(sim_settle(sim, 300));
        assert_true(is_told(sim, "Repaired", "start c-kafka-1: it failed"));
        assert_well(sim);
}

/* The service manager had started it again before anybody looked. */
static void what_ended_while_the_daemon_was_away_is_told(void **state) {
        Sim *sim = *state;
        SimNode *node = sim_node(sim, "c-kafka-1");

        node->restarts++;
        sim_node_restart(sim, node, SIM_MSEC);
        sim_crash(sim);
        assert_true(sim_settle(sim, 300));
        assert_true(is_told(sim, "Repaired", "c-kafka-1 ended by itself and was started again"));
        assert_true(is_told(sim, "Repaired", "while millraced was not running; see the log of "));
        assert_false(is_told(sim, "Repaired", "c-kafka-0"));
        sim_crash(sim);
        assert_true(sim_settle(sim, 300));
        assert_false(is_told(sim, "Repaired", ""));
        assert_well(sim);
}

static bool is_warned(Sim *sim, const char *reason, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        const MrTree *conditions = mr_tree_get(status, "conditions");

        for (size_t i = 0; i < mr_tree_size(conditions); i++) {
                const MrTree *condition = mr_tree_at(conditions, i);
                if (mr_streq(mr_tree_get_string(condition, "type"), "Warning") &&
                    mr_streq(mr_tree_get_string(condition, "reason"), reason) &&
                    strstr(mr_tree_get_string(condition, "message"), words))
                        return true;
        }
        return false;
}

/* A roll whose first broker does not come up again. */
static void a_restart_that_waits_for_long_becomes_a_warning(void **state) {
        Sim *sim = *state;

        sim_node(sim, "c-kafka-1")->is_broken = true;
        sim_apply(sim, SPEC("640m"));
        sim_run(sim, 540 * SIM_SEC);
        assert_true(is_told(sim, "Waiting", "restart c-kafka-0"));
        assert_false(is_warned(sim, "RestartHeldUp", ""));
        sim_run(sim, 120 * SIM_SEC);
        assert_true(is_warned(sim, "RestartHeldUp",
                              "the restart of c-kafka-0 has waited for more than 10 minutes: "
                              "c-kafka-1 is not ready"));
        assert_true(is_told(sim, "RestartHeldUp", "c-kafka-1 is not ready"));
        sim_node(sim, "c-kafka-1")->is_broken = false;
        assert_true(sim_settle(sim, 300));
        assert_false(is_warned(sim, "RestartHeldUp", ""));
        assert_well(sim);
}

/* A pass that fails says nothing against what earlier ones found out. */
static void what_is_known_stays_known(void **state) {
        Sim *sim = *state;

        assert_string_equal(condition(sim, "operatorLastSuccessfulVersion"), MILLRACE_VERSION);
        sim->apply_fails = 100;
        sim->fails_at_once = true;
        sim_apply(sim, SPEC("640m"));
        sim_run(sim, 60 * SIM_SEC);
        assert_string_equal(ready(sim), "False");
        assert_string_equal(condition(sim, "kafkaVersion"), "3.9.1");
        assert_string_equal(condition(sim, "listeners[0].name"), "plain");
        assert_string_equal(condition(sim, "operatorLastSuccessfulVersion"), MILLRACE_VERSION);
}

static const Tracked *tracked_cluster(const Sim *sim) {
        const Tracked *tracked = cache_get_key(sim->engine->cache, "Kafka/default/c");

        assert_non_null(tracked);
        return tracked;
}

/* The reason stands in the status of a resource that has none yet, and is logged once. */
static void a_first_pass_that_fails_says_why(void **state) {
        Sim *sim = *state;

        sim->apply_fails = 100;
        sim->fails_at_once = true;
        sim_apply(sim, SPEC("512m"));
        sim_run(sim, 60 * SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c"),
                                        *events = sim_events(sim, "Kafka", "c");
        assert_string_equal(ready(sim), "False");
        assert_string_equal(condition(sim, "conditions[Ready].reason"), "Error");
        assert_non_null(mr_tree_find(status, "conditions[Ready].message", false));
        assert_int_equal(mr_tree_get_int(status, "observedGeneration", 0), 1);
        for (size_t i = 0; i < mr_tree_size(events); i++)
                assert_int_equal(mr_tree_get_int(mr_tree_at(events, i), "count", 0), 1);
}

static void count_errors(void *userdata, const StoreEvent *event) {
        *(size_t *) userdata += event->is_status_only &&
                                mr_streq(condition(sim_now, "conditions[Ready].reason"), "Error");
}

static void a_corrected_spec_without_steps_loses_its_error_at_once(void **state) {
        Sim *sim = *state;
        size_t n_errors = 0, n_actions = sim->n_actions;

        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {logging: {type: external, "
                  "valueFrom: {configMapKeyRef: {name: missing, key: k}}}}}");
        sim_run(sim, 2 * SIM_SEC);
        assert_string_equal(condition(sim, "conditions[Ready].reason"), "Error");
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {logging: null}}");
        StoreSubscription *subscription = store_subscribe(sim->store, count_errors, &n_errors);
        sim_run(sim, SIM_SEC);
        store_unsubscribe(subscription);
        assert_int_equal(n_errors, 0);
        assert_string_equal(ready(sim), "True");
        assert_int_equal(sim->n_actions, n_actions);
}

/* Clients are served while brokers restart one by one: that is no reason for an alarm. */
static void a_planned_change_leaves_it_ready(void **state) {
        Sim *sim = *state;
        size_t n_updating = 0;

        assert_string_equal(condition(sim, "conditions[Reconciling].status"), "False");
        sim_apply(sim, SPEC("640m"));
        for (int i = 0; i < 3000 && (i < 100 || !tracked_cluster(sim)->is_settled); i++) {
                sim_run(sim, 10 * SIM_MSEC);
                assert_string_equal(ready(sim), "True");
                if (!mr_streq(condition(sim, "conditions[Reconciling].reason"), "Updating"))
                        continue;
                n_updating += mr_streq(condition(sim, "conditions[Reconciling].message"),
                                       "2 of 3 nodes done");
        }
        assert_true(n_updating > 0);
        assert_true(sim_settle(sim, 300));
        assert_string_equal(condition(sim, "conditions[Reconciling].status"), "False");
        assert_well(sim);
}

#define MIRROR(replicas, heap)                                                                     \
        "{apiVersion: kafka.strimzi.io/v1beta2, kind: KafkaMirrorMaker, metadata: {name: m},\n"    \
        " spec: {replicas: " replicas ", include: t, jvmOptions: {-Xmx: " heap "},\n"              \
        "  consumer: {bootstrapServers: 'a:9092', groupId: g},\n"                                  \
        "  producer: {bootstrapServers: 'b:9092'}}}\n"

static bool mirror_says(Sim *sim, const char *path, const char *value) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "KafkaMirrorMaker", "m");

        return mr_streq(mr_tree_string(mr_tree_find(status, path, false)), value);
}

/* The status of these kinds has no operatorLastSuccessfulVersion. */
static void workers_stay_ready_during_a_roll(void **state) {
        Sim *sim = *state;
        size_t n_updating = 0;

        /* MirrorMaker 1 has no readiness probe, so a worker counts as back once it runs. */
        sim->catch_up_usec = 0;
        sim_apply(sim, MIRROR("2", "512m"));
        sim_run(sim, 100 * SIM_MSEC);
        assert_true(mirror_says(sim, "conditions[Ready].reason", "Creating"));
        sim_run(sim, 30 * SIM_SEC);
        sim_apply(sim, MIRROR("2", "640m"));
        for (int i = 0; i < 500; i++) {
                sim_run(sim, 20 * SIM_MSEC);
                assert_true(mirror_says(sim, "conditions[Ready].status", "True"));
                n_updating += mirror_says(sim, "conditions[Reconciling].reason", "Updating");
        }
        assert_true(n_updating > 0);
        assert_true(mirror_says(sim, "conditions[Reconciling].status", "False"));
}

static void a_change_ends_when_no_worker_is_left(void **state) {
        Sim *sim = *state;

        sim_apply(sim, MIRROR("2", "512m"));
        sim_run(sim, 100 * SIM_MSEC);
        assert_true(mirror_says(sim, "conditions[Reconciling].status", "True"));
        sim_apply(sim, MIRROR("0", "512m"));
        sim_run(sim, 30 * SIM_SEC);
        assert_true(mirror_says(sim, "conditions[Reconciling].status", "False"));
}

/* A change whose first broker does not come up is a failure, and so is a broker that dies. */
static void what_fails_during_a_change_is_not_ready(void **state) {
        Sim *sim = *state;

        sim_node_down(sim, sim_node(sim, "c-kafka-0"), SIM_FAILED);
        sim->start_usec = 30 * SIM_SEC;
        sim_run(sim, SIM_SEC);
        assert_string_equal(ready(sim), "False");
        sim->start_usec = 600 * SIM_MSEC;
        assert_true(sim_settle(sim, 300));
        sim_node(sim, "c-kafka-1")->is_broken = true;
        sim_apply(sim, SPEC("640m"));
        sim_run(sim, 600 * SIM_SEC);
        assert_string_equal(ready(sim), "False");
        assert_string_equal(condition(sim, "conditions[Reconciling].status"), "True");
}

/* They would come and go with each try, and be told each time. */
static void warnings_stay_while_something_fails(void **state) {
        Sim *sim = *state;

        sim_patch(sim, "Kafka", "c", "spec: {kafka: {config: {min.insync.replicas: 2}}}");
        assert_true(sim_settle(sim, 300));
        assert_true(is_warned(sim, "Replication", ""));
        sim->apply_fails = 100;
        sim->fails_at_once = true;
        sim_node_down(sim, sim_node(sim, "c-kafka-1"), SIM_FAILED);
        for (int i = 0; i < 60; i++) {
                sim_run(sim, SIM_SEC);
                assert_true(is_warned(sim, "Replication", ""));
        }
        assert_string_equal(ready(sim), "False");
}

#define RETENTION(spec, ms) spec "    config: {log.retention.ms: " ms "}\n"
#define BROKERS                                                                                    \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\nspec:\n"          \
        "  zookeeper: {replicas: 1, storage: {type: persistent-claim, size: 1Gi}}\n"               \
        "  kafka:\n    version: 3.9.1\n    replicas: 2\n"                                          \
        "    listeners: [{name: plain, port: 9092, type: internal, tls: false}]\n"                 \
        "    storage: {type: persistent-claim, size: 1Gi}\n"

/* What was altered is not in force before it has been read back. */
static void nothing_is_ready_on_an_old_view(void **state) {
        Sim *sim = *state;
        size_t n_outdated = 0;

        sim_apply(sim, RETENTION(BROKERS, "1000000"));
        assert_true(sim_settle(sim, 300));
        sim_apply(sim, RETENTION(BROKERS, "2000000"));
        for (int i = 0; i < 20000; i++) {
                sim_run(sim, SIM_MSEC);
                const Tracked *tracked = tracked_cluster(sim);
                if (!sim_is_quiet(sim) || !sim_is_outdated(tracked))
                        continue;
                n_outdated++;
                assert_false(tracked->is_settled);
                assert_string_equal(condition(sim, "conditions[Reconciling].status"), "True");
        }
        assert_true(n_outdated > 0);
        assert_true(sim_settle(sim, 300));
        assert_string_equal(ready(sim), "True");
        assert_string_equal(
                mr_tree_get_string(sim_node(sim, "c-kafka-1")->configs, "log.retention.ms"),
                "2000000");
        assert_well(sim);
}

/* One step for each thing that is waited for. */
static void everything_that_is_waited_for_is_told(void **state) {
        Sim *sim = *state;

        sim_lose_disk(sim, "data-c-kafka-0", false);
        sim_lose_disk(sim, "data-c-kafka-1", false);
        sim_node_down(sim, sim_node(sim, "c-kafka-0"), SIM_FAILED);
        sim_node_down(sim, sim_node(sim, "c-kafka-1"), SIM_FAILED);
        sim_run(sim, 60 * SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        const char *text = mr_tree_string(mr_tree_find(status, "conditions[Ready].message", false));
        if (!text || !strstr(text, "; update volume data-c-kafka-1 waits: "))
                fail_msg("%s", text);
        assert_well(sim);
}

static int follow_nothing(MrPlatform *platform _unused_, const char *referrer _unused_,
                          const MrStrings *names _unused_, MrError *err _unused_) {
        return 1;
}

/* An API server delivers the documents of one file through separate watches. */
static void a_pool_that_arrives_a_moment_later_causes_no_error(void **state) {
        Sim *sim = *state;

        sim->ops.follow = follow_nothing;
        sim_apply(sim, "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\n"
                       "spec: {kafka: {version: 3.9.1, listeners: "
                       "[{name: plain, port: 9092, type: internal, tls: false}]}}\n");
        sim_run(sim, 300 * SIM_MSEC);
        sim_apply(sim,
                  "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"
                  "metadata: {name: p, labels: {strimzi.io/cluster: c}}\n"
                  "spec: {replicas: 1, roles: [controller, broker], storage: {type: ephemeral}}\n");
        assert_true(sim_settle(sim, 300));
        assert_false(is_told(sim, "Failed", ""));
        sim_delete(sim, "KafkaNodePool", "p");
        sim_run(sim, 300 * SIM_MSEC);
        assert_false(is_told(sim, "Failed", ""));
        sim_run(sim, SIM_SEC);
        assert_true(is_told(sim, "Failed", "the cluster has no nodes"));
        assert_string_equal(ready(sim), "False");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(a_settled_cluster_is_ready_and_quiet),
                TEST(a_restart_of_the_daemon_changes_no_status),
                TEST(a_spec_that_ends_the_daemon_twice_is_left_alone_until_it_changes),
                TEST_EMPTY(a_plan_is_not_empty_before_the_first_pass),
                TEST(what_was_done_is_told),
                TEST(what_ended_while_the_daemon_was_away_is_told),
                TEST(a_restart_that_waits_for_long_becomes_a_warning),
                TEST(what_is_known_stays_known),
                TEST_EMPTY(a_first_pass_that_fails_says_why),
                TEST_EMPTY(a_pool_that_arrives_a_moment_later_causes_no_error),
                TEST(a_corrected_spec_without_steps_loses_its_error_at_once),
                TEST(a_planned_change_leaves_it_ready),
                TEST_EMPTY(workers_stay_ready_during_a_roll),
                TEST_EMPTY(a_change_ends_when_no_worker_is_left),
                TEST(what_fails_during_a_change_is_not_ready),
                TEST(warnings_stay_while_something_fails),
                TEST_EMPTY(nothing_is_ready_on_an_old_view),
                TEST(everything_that_is_waited_for_is_told),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
