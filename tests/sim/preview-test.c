/* What would be done if a file were applied: the very steps that follow when it is, and nothing
 * happens before. */

#include "small-cluster.h"

static MrTree *steps_of(const MrTree *previews, const char *resource) {
        const MrTree *preview = mr_tree_element(previews, "resource", resource);

        assert_non_null(preview);
        assert_null(mr_tree_get_string(preview, "error"));
        return mr_tree_get(preview, "steps");
}

/* The first plan after it was applied. */
static MrTree *first_plan(Sim *sim, const char *name) {
        for (int i = 0; i < 1000; i++) {
                _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", name);
                if (mr_tree_size(mr_tree_get(plan, "steps")) > 0)
                        return mr_tree_copy(mr_tree_get(plan, "steps"));
                sim_run(sim, SIM_MSEC);
        }
        fail_msg("nothing was planned for %s", name);
        return NULL;
}

static void assert_same_steps(const MrTree *expected, const MrTree *found) {
        _cleanup_buf_ MrBuf a = {}, b = {};

        mr_json_write(expected, MR_JSON_PRETTY, &a);
        mr_json_write(found, MR_JSON_PRETTY, &b);
        assert_string_equal(mr_buf_text(&a), mr_buf_text(&b));
}

#define METADATA(name)                                                                             \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: " name "}\nspec:\n"   \
        "  zookeeper: {replicas: 1, storage: {type: persistent-claim, size: 1Gi}}\n"               \
        "  kafka:\n    version: 3.9.1\n"                                                           \
        "    listeners: [{name: plain, port: 9092, type: internal, tls: false}]\n"                 \
        "    storage: {type: persistent-claim, size: 1Gi}\n"

static void a_preview_is_what_follows(void **state) {
        static const struct {
                const char *name, *spec;
        } changes[] = {
                {"c", SPEC("640m")},
                {"c", METADATA("c") "    replicas: 2\n    jvmOptions: {\"-Xmx\": 640m}\n"
                                    "    config: {log.retention.ms: -1}\n"},
                {"c", METADATA("c") "    replicas: 3\n    config: {log.retention.ms: -1}\n"},
                {"d", METADATA("d") "    replicas: 1\n"},
        };
        Sim *sim = *state;

        for (size_t i = 0; i < MR_ELEMENTS(changes); i++) {
                size_t n_actions = sim->n_actions;
                _cleanup_(mr_tree_freep) MrTree *previews = sim_preview(sim, changes[i].spec);
                _cleanup_free_ char *key = mr_strf("Kafka/default/%s", changes[i].name);

                sim_run(sim, 5 * SIM_SEC);
                assert_int_equal(sim->n_actions, n_actions);
                sim_apply(sim, changes[i].spec);
                _cleanup_(mr_tree_freep) MrTree *plan = first_plan(sim, changes[i].name);
                assert_same_steps(plan, steps_of(previews, key));
                assert_true(sim_settle(sim, 600));
        }
        assert_well(sim);
}

static void what_is_so_already_changes_nothing(void **state) {
        _cleanup_(mr_tree_freep) MrTree *previews = sim_preview(*state, SPEC("512m"));

        assert_int_equal(mr_tree_size(steps_of(previews, "Kafka/default/c")), 0);
}

/* As a verb does it, the pause is in no file. */
static void a_pause_outlives_an_apply_and_is_previewed(void **state) {
        Sim *sim = *state;
        size_t n_actions = sim->n_actions;

        sim_patch(sim, "Kafka", "c",
                  "{metadata: {annotations: {strimzi.io/pause-reconciliation: 'true'}}}");
        _cleanup_(mr_tree_freep) MrTree *previews = sim_preview(sim, SPEC("640m"));
        const MrTree *steps = steps_of(previews, "Kafka/default/c");
        assert_true(mr_tree_size(steps) > 0);
        for (size_t i = 0; i < mr_tree_size(steps); i++)
                assert_non_null(
                        strstr(mr_tree_get_string(mr_tree_at(steps, i), "waits"), "is paused"));
        sim_apply(sim, SPEC("640m"));
        sim_run(sim, 300 * SIM_SEC);
        assert_int_equal(sim->n_actions, n_actions);
        assert_string_equal(condition(sim, "conditions[ReconciliationPaused].status"), "True");
}

static const MrTree *warning_of(const MrTree *previews, const char *reason) {
        const MrTree *preview = mr_tree_element(previews, "resource", "Kafka/default/c");

        return mr_tree_element(mr_tree_get(preview, "warnings"), "reason", reason);
}

#define CHANGED(brokers, members, size, more)                                                      \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\nspec:\n"          \
        "  zookeeper: {replicas: " members ", storage: {type: persistent-claim, size: 1Gi}}\n"     \
        "  kafka:\n    version: 3.9.1\n    replicas: " brokers                                     \
        "\n    jvmOptions: {\"-Xmx\": 512m}\n"                                                     \
        "    listeners: [{name: plain, port: 9092, type: internal, tls: false}]\n"                 \
        "    storage: {type: persistent-claim, size: " size "}\n" more

/* Before it is applied, and as long as it is so. */
static void what_will_not_happen_is_said_with_the_reason(void **state) {
        static const struct {
                const char *spec, *reason, *words;
        } changes[] = {
                {CHANGED("1", "1", "1Gi", ""), "ScaleDownPreventionCheck",
                 "c-kafka-1 stays: it hosts 12 partitions"},
                {CHANGED("2", "1", "1Gi, class: other", ""), "StorageChange",
                 "would leave its data behind"},
                {CHANGED("2", "1", "1Gi", "    rack: {topologyKey: nowhere}\n"), "RackUnknown",
                 "the host has no label nowhere"},
                {CHANGED("2", "1", "1Gi", "    config: {broker.id: 9}\n"), "ForbiddenOption",
                 "spec.kafka.config.broker.id is set by millrace"},
                {CHANGED("2", "1", "1Gi", "    template: {pod: {priorityClassName: high}}\n"),
                 "Ignored", "spec.kafka.template.pod.priorityClassName ignored here"},
        };
        Sim *sim = *state;

        for (size_t i = 0; i < MR_ELEMENTS(changes); i++)
                for (int times = 0; times < 2; times++) {
                        _cleanup_(mr_tree_freep) MrTree *previews =
                                sim_preview(sim, changes[i].spec);
                        const char *message = mr_tree_get_string(
                                warning_of(previews, changes[i].reason), "message");
                        if (!message || !strstr(message, changes[i].words))
                                fail_msg("%s: %s", changes[i].words, message ? message : "(none)");
                        assert_int_equal(mr_tree_size(steps_of(previews, "Kafka/default/c")), 0);
                        sim_apply(sim, changes[i].spec);
                        assert_true(sim_settle(sim, 60));
                }
        assert_well(sim);
}

static void a_preview_announces_a_larger_ensemble(void **state) {
        _cleanup_(mr_tree_freep) MrTree *previews =
                sim_preview(*state, CHANGED("2", "3", "1Gi", ""));
        const char *message =
                mr_tree_get_string(warning_of(previews, "ZooKeeperScaling"), "message");

        assert_true(message && strstr(message, "goes to 3 members"));
        assert_null(sim_node(*state, "c-zookeeper-1"));
}

/* A cluster at rest is looked at once a minute. */
static void what_a_broker_has_got_since_the_last_look_counts(void **state) {
        Sim *sim = *state;
        SimNode *node = sim_node(sim, "c-kafka-1");

        for (int i = 0; i < 3; i++) {
                node->is_drained = true;
                sim_run(sim, 75 * SIM_SEC);
                node->is_drained = false;
                _cleanup_(mr_tree_freep) MrTree *stays =
                        sim_preview(sim, CHANGED("1", "1", "1Gi", ""));
                assert_non_null(warning_of(stays, "ScaleDownPreventionCheck"));
                assert_int_equal(mr_tree_size(steps_of(stays, "Kafka/default/c")), 0);
        }
        node->is_drained = true;
        sim_run(sim, 15 * SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *goes = sim_preview(sim, CHANGED("1", "1", "1Gi", ""));
        assert_null(warning_of(goes, "ScaleDownPreventionCheck"));
        assert_string_equal(
                mr_tree_get_string(mr_tree_at(steps_of(goes, "Kafka/default/c"), 0), "verb"),
                "stop");
}

/* Its Secret is made here, so no file of the user's is what the cluster refers to. */
static void a_new_authority_is_previewed(void **state) {
        _cleanup_(mr_tree_freep) MrTree *previews =
                sim_preview(*state, "apiVersion: v1\nkind: Secret\nmetadata: {name: c-cluster-ca, "
                                    "annotations: {strimzi.io/force-replace: 'true'}}\n");
        const MrTree *step = mr_tree_at(steps_of(previews, "Kafka/default/c"), 0);

        assert_string_equal(mr_tree_get_string(step, "subject"), "secret c-cluster-ca");
        assert_string_equal(mr_tree_get_string(step, "reason"),
                            "requested by the annotation strimzi.io/force-replace");
}

#define OWN_CERTIFICATE                                                                            \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\nspec:\n"          \
        "  zookeeper: {replicas: 1, storage: {type: persistent-claim, size: 1Gi}}\n"               \
        "  kafka:\n    version: 3.9.1\n    replicas: 2\n"                                          \
        "    storage: {type: persistent-claim, size: 1Gi}\n"                                       \
        "    listeners:\n    - name: tls\n      port: 9093\n      type: internal\n"                \
        "      tls: true\n      configuration:\n"                                                  \
        "        brokerCertChainAndKey: {secretName: own, certificate: a.crt, key: a.key}\n"
#define SECRET(name)                                                                               \
        "apiVersion: v1\nkind: Secret\nmetadata: {name: " name                                     \
        "}\nstringData: {a.crt: certificate, a.key: key}\n"

/* Whoever refers to data is concerned by it; and that there can be no plan is an answer, too. */
static void a_secret_is_tried_with_the_cluster_that_needs_it(void **state) {
        Sim *sim = *state;

        sim_apply(sim, OWN_CERTIFICATE);
        sim_run(sim, SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *own = sim_preview(sim, SECRET("own")),
                                        *other = sim_preview(sim, SECRET("other"));
        const MrTree *preview = mr_tree_element(own, "resource", "Kafka/default/c");
        assert_non_null(strstr(mr_tree_get_string(preview, "error"), "is not PEM"));
        assert_int_equal(mr_tree_size(mr_tree_get(preview, "steps")), 0);
        assert_int_equal(mr_tree_size(own), 1);
        assert_int_equal(mr_tree_size(other), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(a_preview_is_what_follows),
                TEST(what_is_so_already_changes_nothing),
                TEST(a_pause_outlives_an_apply_and_is_previewed),
                TEST(what_will_not_happen_is_said_with_the_reason),
                TEST(a_preview_announces_a_larger_ensemble),
                TEST(what_a_broker_has_got_since_the_last_look_counts),
                TEST(a_new_authority_is_previewed),
                TEST(a_secret_is_tried_with_the_cluster_that_needs_it),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
