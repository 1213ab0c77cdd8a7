/* What a reference to a Secret may yield, and where its value may go. The simulator stores specs
 * without admission, as if an earlier version had accepted them. */

#include "access-cluster.h"
#include "base/clock.h"
#include "unit/crypto/pki.h"

#define FROM(secret, key)                                                                          \
        SHARING("s",                                                                               \
                "scram-sha-512, password: {valueFrom: {secretKeyRef: {name: " secret ", key: " key \
                "}}}",                                                                             \
                "shop")
#define OWN(name, annotations, values)                                                             \
        "---\napiVersion: v1\nkind: Secret\nmetadata: {name: " name ", annotations: {" annotations \
        "}}\nstringData: {" values "}\n"
#define FOR(namespaces) "millrace.io/access-namespaces: " namespaces
#define PAUSED "annotations: {strimzi.io/pause-reconciliation: 'true'}"
#define COPY ACCESS(IN_SHOP, OF("") AS("s"))

static bool says(Sim *sim, const char *kind, const char *name, const char *part) {
        _cleanup_resource_ StoreResource stored = {};
        _cleanup_buf_ MrBuf text = {};

        assert_true(store_get(sim->store, kind, mr_streq(name, "a") ? "shop" : "default", name,
                              &stored, NULL) >= 0);
        mr_json_write(mr_tree_get(stored.tree, "status"), 0, &text);
        return strstr(mr_buf_text(&text), part);
}

static void put_password(Sim *sim, const char *ns, const char *name, const char *password) {
        StoreSecretValue value = {"password", password, strlen(password)};
        MrPair no_source = {"millrace.io/copied-from"};

        assert_true(store_secrets_put(sim->store, ns,
                                      &(StoreSecretPut){name, &value, 1, .notes = {&no_source, 1}},
                                      1, NULL) >= 0);
}

/* Starts the daemon on what 0.4 left: copies of the password, and no record of their source. */
static void upgrade(Sim *sim, const char *yaml, const char *password) {
        _cleanup_(mr_tree_freep) MrTree *status =
                mr_json_parse("{\"binding\": {\"name\": \"a\"}, \"observedGeneration\": 1}");

        sim_apply(sim, yaml);
        put_password(sim, "default", "s", password);
        put_password(sim, "shop", "a", password);
        assert_true(store_update_status(sim->store, "KafkaAccess", "shop", "a", status, 0, NULL) >=
                    0);
        sim_crash(sim);
        sim_run(sim, 10 * SIM_SEC);
}

static int refuse_value(void *userdata, const char *ns, const char *name, const char *key,
                        const void *data, size_t size) {
        if (!mr_streq(key, "ca.key") && memmem(data, size, strchr(userdata, '\n') + 1, 64))
                fail_msg("%s of the secret %s/%s has the key", key, ns, name);
        return 0;
}

static void a_copied_ca_key_goes_and_its_warning_lasts_until_a_new_key(void **state _unused_) {
        static const char *const users[] = {FROM("c-cluster-ca", "ca.key"), SCRAM("shop")};

        for (size_t i = 0; i < MR_ELEMENTS(users); i++) {
                _cleanup_(sim_freep) Sim *sim = begin(SHOP);
                _cleanup_free_ char *key = value_of(sim, "c-cluster-ca", "ca.key");
                upgrade(sim, users[i], key);
                assert_true(store_secret_each(sim->store, NULL, NULL, refuse_value, key, NULL) >=
                            0);
                change(sim, SCRAM("shop"));
                assert_copied(sim, "password", "s", "password");
                assert_true(says(sim, "KafkaUser", "s", "give that CA a new key"));
                sim_apply(sim, ASK("c-cluster-ca", "force-replace", "true"));
                settle(sim);
                sim_run(sim, 120 * SIM_SEC);
                assert_false(says(sim, "KafkaUser", "s", "AuthorityKey"));
        }
}

static void a_pause_keeps_no_copy_of_a_ca_key(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(SHOP);
        _cleanup_free_ char *key = value_of(sim, "c-cluster-ca", "ca.key");

        sim_patch(sim, "KafkaUser", "s", "metadata: {" PAUSED "}");
        upgrade(sim, ACCESS(IN_SHOP ", " PAUSED, OF("") AS("s")), key);
        assert_true(store_secret_each(sim->store, NULL, NULL, refuse_value, key, NULL) >= 0);
        assert_true(says(sim, "KafkaUser", "s", "give that CA a new key"));
}

static void no_user_of_another_cluster_gets_the_key_of_the_standalone_ca(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *settings =
                mr_json_parse("{\"bootstrap_servers\": \"k:9092\", \"clients_ca\": \"signer\"}");
        _cleanup_(sim_freep) Sim *sim = begin(CLUSTER);

        sim->standalone = settings;
        sim_crash(sim);
        change(sim, OWN("signer", "", "ca.key: canary") FROM("signer", "ca.key"));
        assert_null(value_of(sim, "s", "password"));
        assert_true(says(sim, "KafkaUser", "s", "the key of a CA cannot be a password"));
}

static void a_ca_key_is_no_password_under_another_name(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(CLUSTER);
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_free_ char *key = value_of(sim, "c-clients-ca", "ca.key");

        sim_apply(sim, pki_secret(&(Pki){arena}, "twin", "tls.key", key));
        change(sim, FROM("twin", "tls.key"));
        assert_null(value_of(sim, "s", "password"));
        assert_true(says(sim, "KafkaUser", "s", "the key of a CA cannot be a password"));
}

static bool hosts_have(const Sim *sim, const char *part) {
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(sim->contents, 0, &text);
        return strstr(mr_buf_text(&text), part);
}

/* The value becomes the key of a CA only when ca.key joins it, so the nodes have a copy by then. */
static void nodes_lose_their_copy_of_a_ca_key(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim =
                begin(CLUSTER OWN("d-cluster-ca", "", "k: PRIVATE KEY-----canary"));

        sim_patch(sim, "Kafka", "c", "spec: {kafka: {config: {a: '${strimzienv:K}'}}}");
        sim_patch(sim, "KafkaNodePool", "p",
                  "spec: {template: {kafkaContainer: {env: [{name: K, "
                  "valueFrom: {secretKeyRef: {name: d-cluster-ca, key: k}}}]}}}");
        settle(sim);
        assert_true(hosts_have(sim, "canary"));
        sim_patch(sim, "Secret", "d-cluster-ca", "stringData: {ca.key: PRIVATE KEY-----canary}");
        sim_run(sim, 200 * SIM_SEC);
        assert_well(sim);
        assert_false(hosts_have(sim, "canary"));
        assert_true(says(sim, "Kafka", "c", "give the CA a new key"));
}

static void assert_not_shared(Sim *sim) {
        assert_keys(sim, "a", "");
        assert_status(sim, "conditions[Ready].reason", "NotShared");
}

static void a_password_crosses_only_while_its_secret_consents(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(SHOP);

        change(sim, OWN("db", "", "k: one") FROM("db", "k"));
        assert_not_shared(sim);
        change(sim, OWN("db", FOR("shop"), "k: one"));
        assert_value(sim, "password", "one");
        change(sim, OWN("db", "", "k: one"));
        assert_not_shared(sim);
        change(sim, ACCESS("namespace: default", OF("") AS("s")));
        _cleanup_free_ char *at_home = value_of(sim, "a", "password");
        assert_string_equal(at_home, "one");
}

static void a_password_keeps_its_source_when_the_reference_goes(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(CLUSTER OWN("db", "", "k: one") FROM("db", "k"));

        change(sim, OWN("open", FOR("shop"), "k: two") FROM("open", "absent") COPY);
        assert_not_shared(sim);
        change(sim, SCRAM("shop"));
        assert_not_shared(sim);
        change(sim, ASK("s", "force-renew", "true"));
        assert_copied(sim, "password", "s", "password");
}

static void an_old_copy_follows_only_its_own_secret_and_key(void **state _unused_) {
        static const char *const ends[] = {FROM("db", "other"),
                                           OWN("next", "", "k: two") FROM("next", "k"),
                                           OWN("db", FOR("web"), "k: two")};

        for (size_t i = 0; i < MR_ELEMENTS(ends); i++) {
                _cleanup_(sim_freep) Sim *sim = begin(SHOP);
                upgrade(sim, OWN("db", "", "k: one") FROM("db", "k"), "one");
                sim_crash(sim);
                change(sim, OWN("db", "", "k: two, other: three"));
                assert_value(sim, "password", "two");
                assert_status(sim, "conditions[Ready].status", "True");
                assert_true(says(sim, "KafkaAccess", "a", "default/db, which is not shared"));
                change(sim, ends[i]);
                assert_not_shared(sim);
        }
}

static void a_reference_that_changed_during_the_upgrade_needs_consent(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(SHOP);

        upgrade(sim, OWN("db", "", "k: two") FROM("db", "k"), "one");
        assert_not_shared(sim);
}

static void an_old_copy_follows_a_password_that_changed_during_the_upgrade(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim =
                begin(CLUSTER OWN("db", FOR("shop"), "k: one") FROM("db", "k") COPY);

        upgrade(sim, OWN("db", "", "k: two"), "one");
        assert_value(sim, "password", "two");
        assert_true(says(sim, "KafkaAccess", "a", "older than that rule"));
}

static void a_secret_with_the_users_name_consents_and_gives_a_jaas_line(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(CLUSTER OWN("s", "", "password: one") SCRAM("shop"));

        change(sim, COPY);
        assert_not_shared(sim);
        change(sim, OWN("s", FOR("shop"), "k: 'a\"b'") FROM("s", "k"));
        assert_value(sim, "sasl.jaas.config",
                     "org.apache.kafka.common.security.scram.ScramLoginModule required "
                     "username=\"s\" password=\"a\\\"b\";");
}

static void an_own_certificate_is_trusted_by_its_ca(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(CLUSTER);
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        Pki pki = {arena, now_realtime_sec()};
        Pem root = pki_ca(&pki, "root", NULL), other = pki_ca(&pki, "other", NULL),
            leaf = pki_make(&pki, (PkiOrder){"kafka", &root, PKI_LEAF});
        const char *both = mr_arena_strf(arena, "%s%s", leaf.key, leaf.crt);

        sim->checks_trust = false;
        sim_apply(sim, pki_secret(&pki, "served", "pem", both, "ca.crt", other.crt));
        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {listeners: [{name: own, port: 9096, type: internal, tls: true, "
                  "configuration: {brokerCertChainAndKey: {secretName: served, certificate: pem, "
                  "key: pem}}}]}}");
        settle(sim);
        change(sim, ACCESS(IN_SHOP, OF("")));
        assert_false(says(sim, "Kafka", "c", "PRIVATE KEY"));
        assert_value(sim, "ssl.truststore.crt", leaf.crt);
        assert_true(says(sim, "KafkaAccess", "a", "UnknownAuthority"));
        const char *unrelated =
                mr_arena_strf(arena, "%s%s", pki_ca(&pki, "clients", &other).crt, other.crt);
        change(sim, pki_secret(&pki, "served", "pem", both, "ca.crt", unrelated));
        assert_value(sim, "ssl.truststore.crt", leaf.crt);
        change(sim, pki_secret(&pki, "served", "pem", both, "ca.crt", root.crt));
        assert_value(sim, "ssl.truststore.crt", root.crt);
        assert_false(says(sim, "KafkaAccess", "a", "UnknownAuthority"));
}

/* The nodes have the values before ca.key joins them, as they have at an upgrade from 0.5. */
static void only_certificates_stay_mounted_after_the_next_restart(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(CLUSTER OWN(
                "d-cluster-ca", "", "key.jwk: canary, ca.crt: '-----BEGIN CERTIFICATE-----shown'"));

        sim_patch(sim, "KafkaNodePool", "p",
                  "spec: {template: {pod: {volumes: [{name: v, secret: {secretName: d-cluster-ca, "
                  "items: [{key: key.jwk, path: k}, {key: ca.crt, path: c}]}}]}, "
                  "kafkaContainer: {volumeMounts: [{name: v, mountPath: /mnt/v}]}}}");
        settle(sim);
        sim_patch(sim, "Secret", "d-cluster-ca", "stringData: {ca.key: k}");
        sim_run(sim, 200 * SIM_SEC);
        assert_true(hosts_have(sim, "canary"));
        assert_true(says(sim, "Kafka", "c", "next restart"));
        assert_true(engine_restart(sim->engine, "default", "c", NULL, NULL, NULL) >= 0);
        sim_run(sim, 200 * SIM_SEC);
        assert_well(sim);
        assert_false(hosts_have(sim, "canary"));
        assert_true(hosts_have(sim, "-----shown"));
}

static void a_password_that_is_the_key_store_of_a_ca_is_replaced(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim =
                begin(SHOP OWN("d-cluster-ca", "", "ca.key: k, ca.p12: store"));

        upgrade(sim, FROM("d-cluster-ca", "ca.p12"), "c3RvcmU=");
        _cleanup_free_ char *password = value_of(sim, "s", "password");
        assert_string_not_equal(password, "c3RvcmU=");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_copied_ca_key_goes_and_its_warning_lasts_until_a_new_key),
                cmocka_unit_test(a_pause_keeps_no_copy_of_a_ca_key),
                cmocka_unit_test(no_user_of_another_cluster_gets_the_key_of_the_standalone_ca),
                cmocka_unit_test(a_ca_key_is_no_password_under_another_name),
                cmocka_unit_test(nodes_lose_their_copy_of_a_ca_key),
                cmocka_unit_test(a_password_crosses_only_while_its_secret_consents),
                cmocka_unit_test(a_password_keeps_its_source_when_the_reference_goes),
                cmocka_unit_test(an_old_copy_follows_only_its_own_secret_and_key),
                cmocka_unit_test(a_reference_that_changed_during_the_upgrade_needs_consent),
                cmocka_unit_test(an_old_copy_follows_a_password_that_changed_during_the_upgrade),
                cmocka_unit_test(a_secret_with_the_users_name_consents_and_gives_a_jaas_line),
                cmocka_unit_test(an_own_certificate_is_trusted_by_its_ca),
                cmocka_unit_test(only_certificates_stay_mounted_after_the_next_restart),
                cmocka_unit_test(a_password_that_is_the_key_store_of_a_ca_is_replaced),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
