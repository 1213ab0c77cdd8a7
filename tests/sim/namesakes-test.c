/* Topics and users in the namespace "shop", while several clusters have the name in their label. */

#include "tenant-cluster.h"

#define NAMESAKE(ns)                                                                               \
        ANNOTATED(", namespace: " ns ", annotations: {millrace.io/namespaces: '*'}", "512m")       \
        "  entityOperator: {topicOperator: {}, userOperator: {}}\n"
#define TENANTS                                                                                    \
        "apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\n"                                      \
        "metadata: {name: t, namespace: shop, labels: {strimzi.io/cluster: c}}\n---\n"             \
        "apiVersion: kafka.strimzi.io/v1\nkind: KafkaUser\n"                                       \
        "metadata: {name: t, namespace: shop, labels: {strimzi.io/cluster: c}}\n"                  \
        "spec: {authentication: {type: scram-sha-512}}\n"

static void assert_both(Sim *sim, const char *cluster, const char *words) {
        static const char *const kinds[] = {TOPIC, USER};

        sim_run(sim, 45 * SIM_SEC);
        for (size_t i = 0; i < MR_ELEMENTS(kinds); i++) {
                _cleanup_resource_ StoreResource resource = {};
                assert_true(store_get(sim->store, kinds[i], "shop", "t", &resource, NULL) >= 0);
                assert_string_equal(text_at(resource.tree, "status.cluster"), cluster);
                assert_has(text_at(resource.tree, "status.conditions[Ready]"), words);
        }
}

static void begin(Sim *sim) {
        sim_patch(sim, "Kafka", "c", ANNOTATION("millrace.io/namespaces", "shop"));
        sim_apply(sim, TENANTS);
        assert_both(sim, "default/c", "True");
}

static void a_namesake_does_not_take_the_tenants(void **state) {
        Sim *sim = *state;

        begin(sim);
        sim_apply(sim, NAMESAKE("a-team"));
        assert_both(sim, "default/c", "True");
        sim_apply(sim, NAMESAKE("shop"));
        assert_both(sim, "default/c", "True");
        sim_crash(sim);
        assert_both(sim, "default/c", "True");
}

static void a_namesake_does_not_take_tenants_that_lost_their_cluster(void **state) {
        Sim *sim = *state;

        begin(sim);
        sim_apply(sim, NAMESAKE("shop"));
        sim_patch(sim, "Kafka", "c", ANNOTATION("millrace.io/namespaces", "other"));
        assert_both(sim, "default/c", "default/c, which no longer accepts this namespace");
        sim_patch(sim, "Kafka", "c", ANNOTATION("millrace.io/namespaces", "shop"));
        assert_both(sim, "default/c", "True");
        sim->in_deletion = true;
        sim_delete(sim, "Kafka", "c");
        assert_both(sim, "default/c", "default/c, which is gone");
}

static void a_new_tenant_with_two_candidates_waits_and_names_both(void **state) {
        Sim *sim = *state;

        sim_apply(sim, NAMESAKE("a-team"));
        sim_patch(sim, "Kafka", "c", ANNOTATION("millrace.io/namespaces", "shop"));
        sim_apply(sim, TENANTS);
        assert_both(sim, "", "a-team/c and default/c");
        sim_apply(sim, ANNOTATED(", namespace: a-team", "512m"));
        assert_both(sim, "default/c", "True");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TENANT_TEST(a_namesake_does_not_take_the_tenants),
                TENANT_TEST(a_namesake_does_not_take_tenants_that_lost_their_cluster),
                TENANT_TEST(a_new_tenant_with_two_candidates_waits_and_names_both),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
