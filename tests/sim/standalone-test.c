/* Topics and users of a cluster that the daemon does not run. */

#include "approvals.h"
#include "tenant-cluster.h"

#define STANDALONE_TEST(f) cmocka_unit_test_setup_teardown(f, set_up_empty, tear_down_standalone)
#define QUOTA "quotas: {producerByteRate: 1}"
#define EXTERNAL "authentication: {type: tls-external}, "

/* The subject is CN=operator,O=Example. The simulated link reads neither key nor trust. */
static const char login[] = "apiVersion: v1\nkind: Secret\nmetadata: {name: login}\nstringData:\n"
                            "  ca.crt: x\n  entity-operator.key: x\n  entity-operator.crt: |\n"
                            "    -----BEGIN CERTIFICATE-----\n"
                            "    MIIBRzCB7QIUNqrN+ZHYIbApPWTZpvWmwxYFmjUwCgYIKoZIzj0EAwIwJTEQMA4G\n"
                            "    A1UECgwHRXhhbXBsZTERMA8GA1UEAwwIb3BlcmF0b3IwIBcNMjYxMjI1MTgzMTE5\n"
                            "    WhgPMjEyNjEyMDExODMxMTlaMCUxEDAOBgNVBAoMB0V4YW1wbGUxETAPBgNVBAMM\n"
                            "    CG9wZXJhdG9yMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE+OA95FzWGRy5+01M\n"
                            "    fbuBzxbZLfYuniil7+vBzhGqwciQJLNAfJAIgFO4osu4/D8Mg1mlMFrpzaYQ7WJG\n"
                            "    EPQ31DAKBggqhkjOPQQDAgNJADBGAiEAhyimUs3P4oh4sXw0rJ3PrIxzweE5Hss5\n"
                            "    s9dtcxUyKkICIQD/EJ6YC9idDoyv8l4vphhijKEYLujlWDtYuhjSgNC7pw==\n"
                            "    -----END CERTIFICATE-----\n";

static MrTree *settings;

static void start(Sim *sim, const char *yaml) {
        sim->standalone = settings = tree_of(yaml);
        mr_tree_set_string(settings, "bootstrap_servers", "kafka:9092");
        sim_crash(sim);
        sim_run(sim, SIM_SEC);
}

static int tear_down_standalone(void **state) {
        int r = tear_down(state);

        settings = mr_tree_free(settings);
        return r;
}

static void replicas_change_without_a_kafka_resource(void **state) {
        Sim *sim = *state;

        start(sim, "{}");
        put(sim, TOPIC, "t", "partitions: 3, replicas: 1");
        sweep(sim);
        put(sim, TOPIC, "t", "partitions: 3, replicas: 2");
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", "replicas"), "2");
        assert_string_equal(in_kafka(sim, "Topic", "t", "throttled"), "true");
        mr_tree_remove(sim_entity(sim, "Topic", "t"), "moving");
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", "throttled"), "");
}

static void the_daemon_keeps_the_rights_of_its_certificate(void **state) {
        static const char *const names[] = {"operator", "CN=operator", "CN=operator,O=Example"};
        Sim *sim = *state;

        start(sim, "{trust_secret: login, certificate_secret: login}");
        put(sim, USER, "operator", EXTERNAL QUOTA);
        sweep(sim);
        sim_apply(sim, login);
        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                _cleanup_free_ char *patch =
                        mr_strf(ANNOTATION("millrace.io/username", "%s"), names[i]);
                sim_put_entity(sim, "Quota", names[i], tree_of("producer_byte_rate: 9"));
                sim_patch(sim, USER, "operator", patch);
                sweep(sim);
                assert_unready(sim, USER, "operator", "millraced itself logs in as");
        }
        sim_delete(sim, USER, "operator");
        sweep(sim);
        assert_false(sim_is_stored(sim, USER, "operator"));
        assert_int_equal(sim->n_entity_changes, 0);
        assert_null(sim_strays(sim));
        put(sim, USER, "operator2", EXTERNAL QUOTA);
        sweep(sim);
        assert_ready(sim, USER, "operator2");
}

static void a_topic_is_deleted_without_a_finalizer(void **state) {
        Sim *sim = *state;

        use_finalizers(sim);
        start(sim, "finalizers: false");
        finalizer()->is_set = true;
        put(sim, TOPIC, "t", "");
        sweep(sim);
        assert_ready(sim, TOPIC, "t");
        assert_false(finalizer()->is_set);
        sim_delete(sim, TOPIC, "t");
        sweep(sim);
        assert_null(sim_entity(sim, "Topic", "t"));
}

/* The brokers' default is unknown, so it may be the shorter one. */
static void a_foreign_retention_and_a_vanished_user_wait(void **state) {
        Sim *sim = *state;

        start(sim, "{}");
        put(sim, TOPIC, "t", "");
        put(sim, USER, "ann", "authentication: {type: scram-sha-512}");
        sweep(sim);
        mr_tree_set_string(mr_tree_get(sim_entity(sim, "Topic", "t"), "config"), "retention.ms",
                           "5");
        mr_tree_remove(sim->entities, "Password");
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", "config"), "{\"retention.ms\":\"5\"}");
        assert_null(sim_entity(sim, "Password", "ann"));
        assert_true(sim_approve(sim, TOPIC, "t", "KafkaDiffers"));
        assert_true(sim_approve(sim, USER, "ann", "KafkaDiffers"));
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", "config"), "{}");
        assert_ready(sim, USER, "ann");
}

static void only_alterable_options_change(void **state) {
        Sim *sim = *state;

        start(sim, "alterable_topic_config: 'x, a'");
        put(sim, TOPIC, "t", "config: {a: old, b: old, c: old}");
        sweep(sim);
        put(sim, TOPIC, "t", "partitions: 2, config: {a: new, b: new}");
        sweep(sim);
        assert_ready(sim, TOPIC, "t");
        assert_string_equal(in_kafka(sim, "Topic", "t", "config"),
                            "{\"a\":\"new\",\"b\":\"old\",\"c\":\"old\"}");
        assert_string_equal(in_kafka(sim, "Topic", "t", "partitions"), "2");
        assert_event(sim, TOPIC, "t", "b is set only when the topic is created");
        mr_tree_set_string(settings, "alterable_topic_config", "NONE");
        put(sim, TOPIC, "t", "partitions: 2, config: {a: newer}");
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", "config.a"), "new");
}

static void a_pattern_ignores_whole_names(void **state) {
        Sim *sim = *state;

        sim_put_entity(sim, "ACL", "User:SVC-1", tree_of("rules: []"));
        sim_put_entity(sim, "Quota", "old", mr_tree_new_map());
        sim_put_entity(sim, "Quota", "older", mr_tree_new_map());
        /* The match of this name reaches the limit of steps. */
        sim_put_entity(sim, "Quota", "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa",
                       mr_tree_new_map());
        start(sim, "ignored_users_pattern: '(?i)svc-\\d+|old|(a|aa)+[bc]'");
        sweep(sim);
        assert_string_equal(sim_strays(sim),
                            "no resource manages these entries of the cluster: quota older");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                STANDALONE_TEST(replicas_change_without_a_kafka_resource),
                STANDALONE_TEST(the_daemon_keeps_the_rights_of_its_certificate),
                STANDALONE_TEST(a_topic_is_deleted_without_a_finalizer),
                STANDALONE_TEST(a_foreign_retention_and_a_vanished_user_wait),
                STANDALONE_TEST(only_alterable_options_change),
                STANDALONE_TEST(a_pattern_ignores_whole_names),
        };

        return cmocka_run_group_tests_name("standalone", tests, NULL, NULL);
}
