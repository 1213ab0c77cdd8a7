/* Users that leave their cluster by a label, and names that return while a certificate is valid. */

#include "tenant-cluster.h"

#include "sim/world/clocks.h"

#define MAY                                                                                        \
        ", authorization: {type: simple, acls: [{resource: {type: topic, name: t}, operations: "   \
        "[Read]}]}"
#define TLS "authentication: {type: tls}" MAY
#define EXTERNAL "authentication: {type: tls-external}" MAY
#define SCRAM "authentication: {type: scram-sha-512}" MAY

static void make(Sim *sim, const char *name, const char *spec) {
        put(sim, USER, name, spec);
        sim_run(sim, 10 * SIM_SEC);
}

static void drop(Sim *sim, const char *name) {
        sim_delete(sim, USER, name);
        sim_run(sim, 10 * SIM_SEC);
        assert_false(sim_is_stored(sim, USER, name));
}

static void label(Sim *sim, const char *kind, const char *name, const char *value) {
        _cleanup_free_ char *patch = mr_strf("metadata: {labels: {strimzi.io/cluster: %s}}", value);

        sim_patch(sim, kind, name, patch);
}

static void approve(Sim *sim, const char *name) {
        assert_true(sim_give_approval(sim, USER, name,
                                      stored(sim, USER, name, "status.approvals[0].token")) >= 0);
        sim_run(sim, 10 * SIM_SEC);
}

static void assert_waits(Sim *sim, const char *name) {
        assert_null(sim_entity(sim, "ACL", "User:CN=ann"));
        assert_string_equal(stored(sim, USER, name, "status.approvals[0].reason"),
                            "RevokedCertificate");
        assert_unready(sim, USER, name, "may still be valid");
}

static void a_wrong_label_takes_the_access_and_the_right_one_returns_it(void **state) {
        static const char *const labels[] = {"other", "null"};
        Sim *sim = *state;

        sim_patch(sim, "Kafka", "c", ANNOTATION("millrace.io/topic-sync", "one-way"));
        put(sim, TOPIC, "t", "partitions: 1");
        make(sim, "ann", TLS);
        make(sim, "bob", SCRAM ", quotas: {producerByteRate: 1}");
        _cleanup_free_ char *password = mr_strdup(in_kafka(sim, "Password", "bob", "password"));
        for (size_t i = 0; i < MR_ELEMENTS(labels); i++) {
                sim_stop(sim);
                label(sim, USER, "ann", labels[i]);
                label(sim, USER, "bob", labels[i]);
                label(sim, TOPIC, "t", labels[i]);
                sim_start(sim);
                sim_run(sim, 45 * SIM_SEC);
                assert_null(sim_entity(sim, "ACL", "User:CN=ann"));
                assert_null(sim_entity(sim, "ACL", "User:bob"));
                assert_null(sim_entity(sim, "Password", "bob"));
                assert_null(sim_entity(sim, "Quota", "bob"));
                assert_non_null(sim_entity(sim, "Topic", "t"));
                label(sim, USER, "ann", "c");
                label(sim, USER, "bob", "c");
                label(sim, TOPIC, "t", "c");
                sweep(sim);
                assert_ready(sim, USER, "ann");
                assert_non_null(sim_entity(sim, "ACL", "User:CN=ann"));
                assert_string_equal(in_kafka(sim, "Password", "bob", "password"), password);
        }
        assert_at_rest(sim);
}

static void many_changed_labels_wait_like_deletions(void **state) {
        static const char *const names[] = {"u1", "u2", "u3", "u4", "u5"};
        Sim *sim = *state;

        for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                make(sim, names[i], SCRAM);
        for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                label(sim, USER, names[i], "other");
        sim_run(sim, 20 * SIM_SEC);
        sim_crash(sim);
        sim_run(sim, 45 * SIM_SEC);
        for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                assert_non_null(sim_entity(sim, "Password", names[i]));
        label(sim, USER, "u2", "c");
        sim_patch(sim, USER, "u3", ANNOTATION("millrace.io/confirm-deletion", "false"));
        approve(sim, "u1");
        assert_null(sim_entity(sim, "Password", "u1"));
        assert_true(sim_is_stored(sim, USER, "u1"));
        assert_ready(sim, USER, "u2");
        assert_unready(sim, USER, "u3", "other");
        assert_non_null(sim_entity(sim, "Password", "u3"));
        sim_patch(sim, USER, "u4", ANNOTATION("millrace.io/confirm-deletion", "true"));
        drop(sim, "u4");
        assert_null(sim_entity(sim, "Password", "u4"));
}

static void a_name_that_returns_waits_for_an_approval(void **state) {
        Sim *sim = *state;

        make(sim, "ann", TLS);
        drop(sim, "ann");
        sim_crash(sim);
        make(sim, "ann", EXTERNAL);
        assert_waits(sim, "ann");
        drop(sim, "ann");
        make(sim, "eve", "");
        sim_patch(sim, USER, "eve", ANNOTATION("millrace.io/username", "CN=ann"));
        sim_patch(sim, USER, "eve", "spec: {" SCRAM "}");
        sweep(sim);
        assert_waits(sim, "eve");
        drop(sim, "eve");
        make(sim, "ann", TLS);
        assert_waits(sim, "ann");
        approve(sim, "ann");
        assert_non_null(sim_entity(sim, "ACL", "User:CN=ann"));
        assert_at_rest(sim);
}

static void another_authentication_revokes_the_certificate(void **state) {
        Sim *sim = *state;

        make(sim, "ann", TLS);
        make(sim, "ann", EXTERNAL);
        assert_ready(sim, USER, "ann");
        make(sim, "ann", SCRAM);
        assert_ready(sim, USER, "ann");
        make(sim, "ann", TLS);
        assert_waits(sim, "ann");
}

static void a_second_resource_does_not_inherit_the_certificate(void **state) {
        Sim *sim = *state;

        make(sim, "ann", TLS);
        make(sim, "eve", "");
        sim_patch(sim, USER, "eve", ANNOTATION("millrace.io/username", "CN=ann"));
        sim_patch(sim, USER, "eve", "spec: {" EXTERNAL "}");
        sim_run(sim, 10 * SIM_SEC);
        drop(sim, "ann");
        sweep(sim);
        assert_waits(sim, "eve");
}

static void a_certificate_without_acls_is_recorded_too(void **state) {
        static const char *const specs[] = {"authentication: {type: tls}",
                                            "authentication: {type: tls-external}"};
        static const char *const names[] = {"ann", "bob"};
        Sim *sim = *state;

        for (size_t i = 0; i < MR_ELEMENTS(specs); i++) {
                use_finalizers(sim);
                make(sim, names[i], specs[i]);
                assert_true(finalizer()->is_set);
                drop(sim, names[i]);
                make(sim, names[i], TLS);
                assert_unready(sim, USER, names[i], "may still be valid");
        }
}

static void a_short_certificate_does_not_hide_an_external_one(void **state) {
        Sim *sim = *state;

        make(sim, "ann", EXTERNAL);
        make(sim, "ann", "authentication: {type: tls, validityDays: 2, renewalDays: 1}" MAY);
        drop(sim, "ann");
        make(sim, "ann", TLS);
        assert_unready(sim, USER, "ann", "expires in 365");
}

static void a_declined_deletion_revokes_nothing(void **state) {
        Sim *sim = *state;

        make(sim, "ann", TLS);
        sim_patch(sim, USER, "ann", ANNOTATION("millrace.io/confirm-deletion", "false"));
        drop(sim, "ann");
        make(sim, "ann", TLS);
        assert_ready(sim, USER, "ann");
}

static void the_wait_ends_with_the_certificate(void **state) {
        Sim *sim = *state;

        make(sim, "ann", "authentication: {type: tls, validityDays: 2, renewalDays: 1}" MAY);
        drop(sim, "ann");
        make(sim, "ann", TLS);
        sim_stop(sim);
        sim_run(sim, 47 * 3600 * SIM_SEC);
        sim_start(sim);
        sweep(sim);
        assert_waits(sim, "ann");
        sim_run(sim, 2 * 3600 * SIM_SEC);
        assert_non_null(sim_entity(sim, "ACL", "User:CN=ann"));
}

static void the_wait_ends_with_the_ca(void **state) {
        Sim *sim = *state;

        make(sim, "ann", TLS);
        drop(sim, "ann");
        make(sim, "ann", TLS);
        sim_apply(sim, "apiVersion: v1\nkind: Secret\nmetadata: {name: c-clients-ca, annotations: "
                       "{strimzi.io/force-replace: 'true'}}\n");
        sim_run(sim, 900 * SIM_SEC);
        assert_waits(sim, "ann");
        assert_true(sim_give_approval(sim, "Kafka", "c",
                                      stored(sim, "Kafka", "c", "status.approvals[0].token")) >= 0);
        sim_run(sim, 900 * SIM_SEC);
        assert_non_null(sim_entity(sim, "ACL", "User:CN=ann"));
}

static void a_wrong_clock_does_not_end_the_wait(void **state) {
        static const SimClocks wrong[] = {{.daemon = 3 * 86400},
                                          {.daemon = 3 * 86400, .world = 3 * 86400}};
        Sim *sim = *state;

        make(sim, "ann", "authentication: {type: tls, validityDays: 2, renewalDays: 1}" MAY);
        drop(sim, "ann");
        for (size_t i = 0; i < MR_ELEMENTS(wrong); i++) {
                sim_clocks = wrong[i];
                make(sim, "ann", EXTERNAL);
                sim_kick(sim);
                sim_run(sim, 120 * SIM_SEC);
                sim_clocks = (SimClocks){};
                sim_run(sim, 120 * SIM_SEC);
                assert_waits(sim, "ann");
                drop(sim, "ann");
        }
}

static void a_full_record_forgets_no_certificate(void **state) {
        Sim *sim = *state;
        char name[16];

        make(sim, "ann", "authentication: {type: tls, validityDays: 2, renewalDays: 1}" MAY);
        drop(sim, "ann");
        for (int i = 0; i < 2600; i++) {
                (void) snprintf(name, sizeof(name), "u%d", i);
                put(sim, USER, name, "authentication: {type: tls-external}");
        }
        sim_run(sim, 10 * SIM_SEC);
        for (int i = 0; i < 2600; i++) {
                (void) snprintf(name, sizeof(name), "u%d", i);
                sim_delete(sim, USER, name);
        }
        sweep(sim);
        for (int i = 0; i < 2600; i++) {
                (void) snprintf(name, sizeof(name), "u%d", i);
                assert_false(sim_is_stored(sim, USER, name));
        }
        make(sim, "ann", TLS);
        assert_waits(sim, "ann");
        assert_unready(sim, USER, "ann", "too many former users");
        make(sim, "bob", SCRAM);
        assert_ready(sim, USER, "bob");
        approve(sim, "ann");
        assert_non_null(sim_entity(sim, "ACL", "User:CN=ann"));
}

static void a_paused_or_stopped_cluster_still_records(void **state) {
        Sim *sim = *state;

        make(sim, "ann", TLS);
        make(sim, "bob", "authentication: {type: tls}");
        sim_patch(sim, "Kafka", "c", ANNOTATION("strimzi.io/pause-reconciliation", "true"));
        drop(sim, "ann");
        make(sim, "ann", TLS);
        assert_waits(sim, "ann");
        sim_patch(sim, "Kafka", "c", ANNOTATION("strimzi.io/pause-reconciliation", "false"));
        sim->in_deletion = true;
        sim_patch(sim, "Kafka", "c", ANNOTATION("millrace.io/stop", "default/c"));
        sim_run(sim, 60 * SIM_SEC);
        assert_false(sim_node_is_up(sim_node(sim, "c-kafka-0")));
        drop(sim, "bob");
}

static void delete_cluster(Sim *sim) {
        sim->in_deletion = sim->may_delete_data = true;
        sim_delete(sim, "Kafka", "c");
        sweep(sim);
        assert_false(sim_is_stored(sim, "Kafka", "c"));
}

static void the_record_lasts_as_long_as_the_ca(void **state) {
        _cleanup_(mr_tree_freep) MrTree *secrets = NULL;
        Sim *sim = *state;

        make(sim, "ann", TLS);
        drop(sim, "ann");
        delete_cluster(sim);
        sim_crash(sim);
        sim->in_deletion = false;
        sim_apply(sim, SPEC("512m") "  entityOperator: {userOperator: {}}\n");
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {authorization: {type: simple}}}");
        assert_true(sim_settle(sim, 300));
        make(sim, "ann", TLS);
        assert_waits(sim, "ann");
        drop(sim, "ann");
        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {storage: {deleteClaim: true}}, zookeeper: {storage: "
                  "{deleteClaim: true}}}");
        sweep(sim);
        delete_cluster(sim);
        assert_true(store_secret_list(sim->store, NULL, &secrets, NULL) >= 0);
        assert_int_equal(mr_tree_size(secrets), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TENANT_TEST(a_wrong_label_takes_the_access_and_the_right_one_returns_it),
                TENANT_TEST(many_changed_labels_wait_like_deletions),
                TENANT_TEST(a_name_that_returns_waits_for_an_approval),
                TENANT_TEST(another_authentication_revokes_the_certificate),
                TENANT_TEST(a_second_resource_does_not_inherit_the_certificate),
                TENANT_TEST(a_certificate_without_acls_is_recorded_too),
                TENANT_TEST(a_short_certificate_does_not_hide_an_external_one),
                TENANT_TEST(a_declined_deletion_revokes_nothing),
                TENANT_TEST(a_wrong_clock_does_not_end_the_wait),
                TENANT_TEST(a_full_record_forgets_no_certificate),
                TENANT_TEST(a_paused_or_stopped_cluster_still_records),
                TENANT_TEST(the_record_lasts_as_long_as_the_ca),
                TENANT_TEST(the_wait_ends_with_the_ca),
                TENANT_TEST(the_wait_ends_with_the_certificate),
        };

        return cmocka_run_group_tests_name("revoked", tests, NULL, NULL);
}
