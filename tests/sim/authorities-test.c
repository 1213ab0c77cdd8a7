/* Authorities that are not only the cluster's: a user's own, one that outlives its cluster, and
 * what was asked of the one before. MILLRACE_SIM_TEST=NAME runs one of the tests. */

#include "base/clock.h"
#include "crypto/key.h"
#include "crypto/secret.h"
#include "tls-cluster.h"

static void add_text(MrBuf *yaml, const char *key, const char *pem) {
        mr_buf_printf(yaml, "  %s: |\n", key);
        for (const char *line = pem; *line; line += strcspn(line, "\n") + 1)
                mr_buf_printf(yaml, "    %.*s\n", (int) strcspn(line, "\n"), line);
}

static void add_secret(MrBuf *yaml, const char *name, const char *key, const char *pem) {
        mr_buf_printf(yaml,
                      "---\napiVersion: v1\nkind: Secret\nmetadata: {name: %s}\nstringData:\n",
                      name);
        add_text(yaml, key, pem);
}

/* An authority as a user would make it: each has the same name, as careless people do. */
static char *own_authority_with(const char *name, const char *others, char **ret_certificate) {
        const CertificateRequest request = {.common_name = "Our own",
                                            .now = now_realtime_sec(),
                                            .validity_days = 100,
                                            .is_authority = true};
        _cleanup_(secret_text_freep) char *key = NULL;
        _cleanup_free_ char *certificate = NULL, *public = mr_strf("%s-cert", name);
        _cleanup_buf_ MrBuf yaml = {};

        assert_int_equal(key_generate(KEY_EC_P256, &key, NULL), 0);
        assert_int_equal(certificate_issue(&request, key, NULL, NULL, &certificate, NULL), 0);
        _cleanup_free_ char *all = mr_strf("%s%s", certificate, others);
        add_secret(&yaml, public, "ca.crt", all);
        add_secret(&yaml, name, "ca.key", key);
        if (ret_certificate)
                *ret_certificate = TAKE(certificate);
        return mr_buf_take(&yaml);
}

static char *own_authority(const char *name) {
        return own_authority_with(name, "", NULL);
}

#define OWN                                                                                        \
        "  clusterCa: {generateCertificateAuthority: false}\n"                                     \
        "  clientsCa: {generateCertificateAuthority: false}\n"

/* A user replaces both of his authorities from one moment to the next. */
static void check_own_authorities(const char *yaml) {
        _cleanup_(sim_freep) Sim *sim = sim_new(5);

        sim->start_usec = 600 * SIM_MSEC;
        sim->catch_up_usec = 200 * SIM_MSEC;
        sim_start(sim);
        sim_apply(sim, yaml);
        sim_run(sim, 20 * SIM_SEC);
        for (size_t i = 0; i < sim->n_nodes; i++) /* without its authorities nothing starts */
                assert_false(sim_node_is_up(sim->nodes[i]));
        for (int i = 0; i < 2; i++) {
                _cleanup_free_ char *cluster = own_authority("c-cluster-ca"),
                                    *clients = own_authority("c-clients-ca");
                sim_apply(sim, cluster);
                sim_apply(sim, clients);
                sim_run(sim, SIM_SEC);
                assert_true(sim_settle(sim, 900));
                sim->checks_trust = true;
                sim_tls_check(sim);
                assert_well(sim);
                assert_int_equal(bundled(sim, "cluster-ca.crt"), 1);
                assert_int_equal(bundled(sim, "clients-ca.crt"), i + 1);
        }
        sim_check_settled(sim);
        assert_well(sim);
}

static void own_authorities_with_zookeeper(void **state _unused_) {
        check_own_authorities(WITH_ZOOKEEPER(OWN));
}

static void own_authorities_without_zookeeper(void **state _unused_) {
        check_own_authorities(WITHOUT_ZOOKEEPER(OWN));
}

/* With the annotation nodes keep showing what clients of the former one trust. Without it they do
 * not, because users choose the moment at which they replace an authority of their own. */
static void clients_of_an_own_authority_have_time_when_asked(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(5);
        _cleanup_free_ char *first = own_authority("c-cluster-ca"),
                            *second = own_authority("c-cluster-ca"),
                            *clients = own_authority("c-clients-ca");

        sim->resync_sec = 1800;
        sim_start(sim);
        sim_apply(sim, first);
        sim_apply(sim, clients);
        sim_apply(sim, WITHOUT_ZOOKEEPER_AND(GRACE("2d"), OWN));
        assert_true(sim_settle(sim, 900));
        sim->checks_trust = true;
        _cleanup_free_ char *shown = value_of(sim, "c-p-0", "c-p-0.crt");
        sim_apply(sim, second);
        settle(sim);
        _cleanup_free_ char *meanwhile = value_of(sim, "c-p-0", "c-p-0.crt");
        assert_string_equal(meanwhile, shown);
        assert_int_equal(bundled(sim, "cluster-ca.crt"), 2);
        sim_check_settled(sim);
        sim->now += 48 * 3600 * SIM_SEC;
        sim_run(sim, 1800 * SIM_SEC);
        settle(sim);
        _cleanup_free_ char *then = value_of(sim, "c-p-0", "c-p-0.crt");
        assert_string_not_equal(then, shown);
        assert_int_equal(bundled(sim, "cluster-ca.crt"), 1);
}

/* The user's ca.crt has only the new certificate, while nodes still show the former one. */
static void a_kafka_access_has_both_certificates_of_an_own_authority(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(5);
        _cleanup_free_ char *former = NULL, *present = NULL;
        _cleanup_free_ char *first = own_authority_with("c-cluster-ca", "", &former),
                            *second = own_authority_with("c-cluster-ca", "", &present),
                            *clients = own_authority("c-clients-ca");

        sim_start(sim);
        sim_apply(sim, first);
        sim_apply(sim, clients);
        sim_apply(sim, WITHOUT_ZOOKEEPER_AND(GRACE("2d"), OWN));
        sim_apply(sim, "apiVersion: access.strimzi.io/v1alpha1\nkind: KafkaAccess\n"
                       "metadata: {name: a}\nspec: {kafka: {name: c}}\n");
        assert_true(sim_settle(sim, 900));
        sim->checks_trust = true;
        sim_apply(sim, second);
        settle(sim);
        _cleanup_free_ char *trusted = value_of(sim, "a", "ssl.truststore.crt");
        assert_non_null(strstr(trusted, former));
        assert_non_null(strstr(trusted, present));
}

/* Nodes keep what they show while ca.crt has the former certificate, too, and change when it goes.
 */
static void clients_of_an_own_authority_have_time_by_its_file(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(5);
        _cleanup_free_ char *former = NULL, *present = NULL;
        _cleanup_free_ char *first = own_authority_with("c-cluster-ca", "", &former),
                            *second = own_authority_with("c-cluster-ca", former, &present),
                            *clients = own_authority("c-clients-ca");
        _cleanup_buf_ MrBuf alone = {};

        sim_start(sim);
        sim_apply(sim, first);
        sim_apply(sim, clients);
        sim_apply(sim, WITHOUT_ZOOKEEPER_AND("", OWN));
        assert_true(sim_settle(sim, 900));
        sim->checks_trust = true;
        sim_apply(sim, second);
        settle(sim);
        _cleanup_free_ char *meanwhile = value_of(sim, "c-p-0", "c-p-0.crt");
        assert_int_equal(certificate_is_signed_by(meanwhile, former, NULL), 1);
        assert_int_equal(bundled(sim, "cluster-ca.crt"), 2);
        add_secret(&alone, "c-cluster-ca-cert", "ca.crt", present);
        sim_apply(sim, mr_buf_text(&alone));
        settle(sim);
        _cleanup_free_ char *then = value_of(sim, "c-p-0", "c-p-0.crt");
        assert_int_equal(certificate_is_signed_by(then, present, NULL), 1);
        assert_int_equal(bundled(sim, "cluster-ca.crt"), 1);
}

static void delete_all(Sim *sim) {
        sim->in_deletion = true;
        sim->checks_trust = false;
        sim_delete(sim, "KafkaUser", "u");
        sim_delete(sim, "KafkaNodePool", "p");
        sim_delete(sim, "Kafka", "c");
        sim_run(sim, 120 * SIM_SEC);
        assert_false(sim_is_stored(sim, "Kafka", "c"));
        sim->may_delete_data = true;
        for (char node[] = "c-p-0"; node[4] < '3'; node[4]++) {
                assert_int_equal(sim_discard(sim, node), 0);
                sim_run(sim, 10 * SIM_SEC);
        }
        sim->in_deletion = sim->may_delete_data = false;
}

/* Secrets that only ask for something stay when their cluster goes, and ask nothing of the next. */
static void what_was_asked_of_another_cluster_is_done(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(WITHOUT_ZOOKEEPER(""));

        sim_apply(sim, ASK("c-cluster-ca", "force-replace", "true"));
        sim_apply(sim, ASK("c-clients-ca-cert", "force-renew", "true"));
        settle(sim);
        assert_authority(sim, "c-cluster-ca-cert", "cluster-ca v1");
        delete_all(sim);
        sim_apply(sim, WITHOUT_ZOOKEEPER(""));
        sim_run(sim, 20 * SIM_SEC);
        _cleanup_free_ char *clients = value_of(sim, "c-clients-ca-cert", "ca.crt");
        settle(sim);
        assert_authority(sim, "c-cluster-ca-cert", "cluster-ca v0");
        _cleanup_free_ char *clients_now = value_of(sim, "c-clients-ca-cert", "ca.crt");
        assert_string_equal(clients_now, clients);
        /* It still asks of this one when it says something else. */
        sim_apply(sim, ASK("c-cluster-ca", "force-replace", "again"));
        settle(sim);
        assert_authority(sim, "c-cluster-ca-cert", "cluster-ca v1");
}

/* With generateSecretOwnerReference: false an authority does not go with its cluster. */
static void an_authority_outlives_its_cluster(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim =
                begin(WITHOUT_ZOOKEEPER("  clusterCa: {generateSecretOwnerReference: false}\n"));
        _cleanup_free_ char *cluster = value_of(sim, "c-cluster-ca-cert", "ca.crt"),
                            *clients = value_of(sim, "c-clients-ca-cert", "ca.crt"),
                            *key = value_of(sim, "c-cluster-ca", "ca.key");

        delete_all(sim);
        assert_null(value_of(sim, "c-clients-ca-cert", "ca.crt"));
        assert_null(value_of(sim, "c-p-0", "c-p-0.crt"));
        _cleanup_free_ char *left = value_of(sim, "c-cluster-ca-cert", "ca.crt");
        assert_string_equal(left, cluster);
        sim_apply(sim, WITHOUT_ZOOKEEPER("  clusterCa: {generateSecretOwnerReference: false}\n"));
        settle(sim);
        _cleanup_free_ char *cluster_now = value_of(sim, "c-cluster-ca-cert", "ca.crt"),
                            *clients_now = value_of(sim, "c-clients-ca-cert", "ca.crt"),
                            *key_now = value_of(sim, "c-cluster-ca", "ca.key");
        assert_string_equal(cluster_now, cluster);
        assert_string_equal(key_now, key);
        assert_string_not_equal(clients_now, clients);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(own_authorities_with_zookeeper),
                cmocka_unit_test(own_authorities_without_zookeeper),
                cmocka_unit_test(clients_of_an_own_authority_have_time_when_asked),
                cmocka_unit_test(a_kafka_access_has_both_certificates_of_an_own_authority),
                cmocka_unit_test(clients_of_an_own_authority_have_time_by_its_file),
                cmocka_unit_test(what_was_asked_of_another_cluster_is_done),
                cmocka_unit_test(an_authority_outlives_its_cluster),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
