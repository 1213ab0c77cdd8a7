/* A team's wrong label, refused resource or large topic reaches no neighbor. */

#include "team-shop.h"

#define OWN_TEST(f) cmocka_unit_test_setup_teardown(f, set_up_tenants, tear_down_all)
#define MAY(operations) "{resource: {type: topic, name: '*'}, operations: [" operations "]},"
#define SETTING "standalone.namespaces"

/* Those of the standalone cluster, and what a platform has refused. */
static MrTree *settings, *refusals;

static int tear_down_all(void **state) {
        int r = tear_down(state);

        settings = mr_tree_free(settings);
        refusals = mr_tree_free(refusals);
        return r;
}

/* --- the standalone cluster. The simulator gives it the entities of the Kafka. */

static void start_standalone(Sim *sim, const char *yaml) {
        sim_stop(sim);
        mr_tree_free(settings);
        sim->standalone = settings = tree_of(yaml);
        mr_tree_set_string(settings, "bootstrap_servers", "kafka:9092");
        sim_start(sim);
        pass_time(sim);
}

static void apply_with(Sim *sim, const char *kind, const char *metadata, const char *spec) {
        _cleanup_free_ char *yaml =
                mr_strf("{apiVersion: kafka.strimzi.io/v1, kind: %s, metadata: {%s}, spec: {%s}}",
                        kind, metadata, spec);

        sim_apply(sim, yaml);
        pass_time(sim);
}

static size_t count_rules(Sim *sim, const char *principal) {
        return mr_tree_size(mr_tree_get(sim_entity(sim, "ACL", principal), "rules"));
}

static void a_wrong_label_does_not_lead_to_the_standalone_cluster(void **state) {
        Sim *sim = *state;

        annotate_cluster(sim, "millrace.io/topic-sync", "one-way");
        set_rules(sim, SHOP(""));
        start_standalone(sim, "{namespace: keys, namespaces: [old]}");
        sim_put_entity(sim, "Topic", "pay", tree_of("partitions: 1"));
        apply_with(sim, USER, "name: spy, namespace: shop", SCRAM ACLS(MAY("All")));
        apply_with(sim, TOPIC, "name: pay, namespace: shop, labels: {strimzi.io/cluster: cc}", "");
        apply_with(sim, TOPIC, "name: stray, namespace: default", "");
        sim_crash(sim);
        sweep(sim);
        assert_has(part_of(sim, U("spy"), "status.conditions[Ready]"), SETTING);
        assert_has(part_of(sim, T("pay"), "status.conditions[Ready]"), SETTING);
        assert_has(part_of(sim, T("pay"), "status.conditions[Ready].status"), "False");
        assert_false(sim_entity(sim, "ACL", "User:spy") || sim_entity(sim, "Password", "spy") ||
                     sim_entity(sim, "Topic", "stray"));
        remove_resource(sim, T("pay"));
        assert_non_null(sim_entity(sim, "Topic", "pay"));
        apply_with(sim, TOPIC, "name: a, namespace: old", "");
        apply_with(sim, TOPIC, "name: b, namespace: keys", "");
        assert_accepted("KafkaTopic/old/a");
        assert_accepted("KafkaTopic/keys/b");
        set_rules(sim, "unreadable");
        assert_null(sim_entity(sim, "Topic", "stray"));
        set_rules(sim, NULL);
        assert_accepted("KafkaTopic/default/stray");
}

static void the_standalone_cluster_still_renews_and_revokes(void **state) {
        static const char ann[] = "name: ann, namespace: shop";
        Sim *sim = *state;

        annotate_cluster(sim, "millrace.io/topic-sync", "one-way");
        start_standalone(sim, "{}");
        apply_with(sim, USER, ann, SCRAM ACLS(MAY("Read, Write")));
        apply_with(sim, USER, "name: bob, namespace: shop", SCRAM);
        apply_with(sim, TOPIC, "name: t, namespace: shop", "partitions: 1");
        set_rules(sim, SHOP(""));
        assert_accepted(U("ann"));
        assert_says(U("ann"), "BeyondTeamRule");
        assert_says(T("t"), SETTING);

        mr_tree_remove(mr_tree_get(sim->entities, "Topic"), "t");
        sweep(sim);
        assert_accepted(T("t"));
        apply_with(sim, TOPIC, "name: t, namespace: shop", "partitions: 2");
        assert_refused(T("t"), SETTING);
        apply_with(sim, USER, ann, SCRAM ACLS(MAY("Read, Write, Alter")));
        assert_refused(U("ann"), SETTING);
        assert_int_equal(count_rules(sim, "User:ann"), 2);
        apply_with(sim, USER, ann, SCRAM ACLS(MAY("Read")));
        assert_int_equal(count_rules(sim, "User:ann"), 1);
        remove_resource(sim, U("ann"));
        assert_false(sim_entity(sim, "ACL", "User:ann") || sim_entity(sim, "Password", "ann"));

        sim_put_entity(sim, "Password", "root", tree_of("iterations: 4096"));
        apply_with(sim, USER,
                   "name: bob, namespace: shop, annotations: {millrace.io/username: root}", SCRAM);
        remove_resource(sim, U("bob"));
        assert_string_equal(in_kafka(sim, "Password", "root", "iterations"), "4096");

        start_standalone(sim, "{namespaces: [shop]}");
        assert_string_equal(in_kafka(sim, "Topic", "t", "partitions"), "2");
        assert_null(strstr(part_of(sim, T("t"), "status"), "TeamRule"));
}

/* --- refused resources */

static void add_refused(void *userdata _unused_, MrTree *refused) {
        for (size_t i = 0; i < mr_tree_size(refusals); i++)
                mr_tree_set(refused, mr_tree_key(refusals, i),
                            mr_tree_copy(mr_tree_at(refusals, i)));
}

static void refuse(Sim *sim, const char *yaml) {
        mr_tree_free(refusals);
        refusals = tree_of(yaml);
        sim->engine->args.add_refused = add_refused;
}

#define WRITTEN(ns, name, cluster, more)                                                           \
        ns "/" name ": {metadata: {namespace: " ns ", name: " name                                 \
           ", labels: {strimzi.io/cluster: " cluster "}}, " more "},"

static void a_refused_resource_holds_back_only_what_it_could_own(void **state) {
        static const char *const users[] = {"shop.a", "shop.b", "admin", "other", "old"};
        Sim *sim = *state;

        annotate_cluster(sim, "millrace.io/stray-users", "prune");
        set_rules(sim, SHOP(""));
        /* clang-format off */
        refuse(sim, "{KafkaUser/" WRITTEN("shop", "shop.a", "c", "status: {username: old}")
                    "KafkaUser/" WRITTEN("shop", "admin", "c", "")
                    "KafkaUser/" WRITTEN("default", "other", "elsewhere", "")
                    "KafkaTopic/" WRITTEN("default", "t", "c", "spec: {topicName: 2024}")
                    "Kafka/" WRITTEN("shop", "c", "c", "") "}");
        /* clang-format on */
        for (size_t i = 0; i < MR_ELEMENTS(users); i++) {
                sim_put_entity(sim, "Password", users[i], tree_of("iterations: 4096"));
                sweep(sim);
                assert_int_equal(sim_entity(sim, "Password", users[i]) != NULL, i == 0 || i == 4);
        }
        sim_put_entity(sim, "Topic", "2024", tree_of("partitions: 1"));
        sim_put_entity(sim, "Topic", "free", tree_of("partitions: 1"));
        sweep(sim);
        assert_true(sim_is_stored(sim, TOPIC, "free") && !sim_is_stored(sim, TOPIC, "2024"));
        assert_says(KAFKA, "accept KafkaTopic/default/t and KafkaUser/shop/shop.a, it neither");
        assert_says(KAFKA, "password old, password shop.a, topic 2024");
        refuse(sim, "{}");
        sweep(sim);
        assert_true(sim_is_stored(sim, TOPIC, "2024") && !sim_entity(sim, "Password", "old"));
        assert_null(strstr(part_of(sim, KAFKA, "status"), "UnmanagedEntries"));
}

static void an_unreadable_file_or_a_refused_cluster_holds_back_all(void **state) {
        static const MrPair cases[] = {
                {"/etc/users.yaml", "{/etc/users.yaml: null}"},
                {KAFKA, "{Kafka/" WRITTEN("default", "c", "c", "") "}"},
        };
        Sim *sim = *state;

        annotate_cluster(sim, "millrace.io/stray-users", "prune");
        sim_put_entity(sim, "Password", "ann", tree_of("iterations: 4096"));
        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                refuse(sim, cases[i].value);
                sweep(sim);
                assert_non_null(sim_entity(sim, "Password", "ann"));
                assert_says(KAFKA, cases[i].key);
        }
}

/* --- quotas */

static void the_default_rate_of_mutations_does_not_bind_the_daemon(void **state) {
        static const char key[] = "controller_mutation_rate";
        Sim *sim = *state;
        MrTree *own = mr_tree_get(sim->quotas, "CN=cluster-operator,O=io.strimzi");

        assert_string_equal(text_at(own, key), "null");
        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {quotas: {type: kafka, controllerMutationRate: 1}}}");
        assert_true(sim_settle(sim, 60));
        assert_string_equal(text_at(own, key), "1000000");
        mr_tree_set_string(own, key, "50");
        assert_at_rest(sim);
        assert_string_equal(text_at(own, key), "50");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                OWN_TEST(a_wrong_label_does_not_lead_to_the_standalone_cluster),
                OWN_TEST(the_standalone_cluster_still_renews_and_revokes),
                OWN_TEST(a_refused_resource_holds_back_only_what_it_could_own),
                OWN_TEST(an_unreadable_file_or_a_refused_cluster_holds_back_all),
                OWN_TEST(the_default_rate_of_mutations_does_not_bind_the_daemon),
        };

        return cmocka_run_group_tests_name("team-neighbors", tests, NULL, NULL);
}
