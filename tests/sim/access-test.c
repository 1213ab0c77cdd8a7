/* KafkaAccess: the Secret of an application follows its cluster and its user. The expected keys and
 * listeners come from the source of Strimzi's Access Operator, which however prefers no TLS. */

#include "access-cluster.h"

#include <sys/mman.h>
#include <unistd.h>

#include "sim/world/millctl.h"

static void a_password_comes_with_the_address_and_the_ca(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(SHOP);

        assert_keys(sim, "a",
                    CONNECTION "password provider sasl.jaas.config sasl.mechanism saslMechanism "
                               "security.protocol securityProtocol ssl.truststore.crt type user "
                               "username");
        assert_listener(sim, "scram");
        assert_value(sim, "security.protocol", "SASL_SSL");
        assert_value(sim, "username", "s");
        assert_copied(sim, "password", "s", "password");
        assert_copied(sim, "ssl.truststore.crt", "c-cluster-ca-cert", "ca.crt");
        assert_status(sim, "binding.name", "a");
        assert_status(sim, "conditions[Ready].status", "True");
        sim_check_settled(sim);
        assert_well(sim);
}

static void the_secret_has_only_the_keys_of_its_user_and_listener(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(SHOP SHARING("t", "tls", "sh*"));

        change(sim, ACCESS(IN_SHOP, OF("") AS("t")));
        assert_keys(sim, "a",
                    CONNECTION "provider security.protocol securityProtocol ssl.keystore.crt "
                               "ssl.keystore.key ssl.truststore.crt type");
        assert_listener(sim, "tls");
        assert_copied(sim, "ssl.keystore.key", "t", "user.key");
        change(sim, ACCESS(IN_SHOP, OF("")));
        assert_keys(sim, "a",
                    CONNECTION
                    "provider security.protocol securityProtocol ssl.truststore.crt type");
        assert_listener(sim, "tls");
        change(sim, ACCESS(IN_SHOP, OF(", listener: plain")));
        assert_keys(sim, "a", CONNECTION "provider security.protocol securityProtocol type");
        assert_listener(sim, "plain");
        change(sim, ACCESS(IN_SHOP, OF(", listener: aout") AS("s")));
        assert_value(sim, "security.protocol", "SASL_PLAINTEXT");
        assert_listener(sim, "aout");
}

static void a_new_secret_prefers_tls_if_it_can_log_in_there(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(CLUSTER ACCESS(IN_SHOP, OF("")));

        assert_listener(sim, "plain");
        assert_true(store_delete(sim->store, "KafkaAccess", "shop", "a", NULL) >= 0);
        sim_patch(
                sim, "Kafka", "c",
                "spec: {kafka: {listeners: [{name: plain, port: 9092, type: internal, tls: false}, "
                "{name: tls, port: 9093, type: internal, tls: true}]}}");
        settle(sim);
        change(sim, ACCESS(IN_SHOP, OF("")));
        assert_listener(sim, "tls");
}

static void the_secret_follows_a_new_password_and_new_brokers(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(SHOP);
        _cleanup_(mr_tree_freep) MrTree *before = in_shop(sim, "a");

        change(sim, ASK("s", "force-renew", "true"));
        assert_copied(sim, "password", "s", "password");
        sim_patch(sim, "KafkaNodePool", "p", "spec: {replicas: 4}");
        settle(sim);
        assert_listener(sim, "scram");
        _cleanup_(mr_tree_freep) MrTree *after = in_shop(sim, "a");
        assert_string_not_equal(mr_tree_get_string(before, "password"),
                                mr_tree_get_string(after, "password"));
        assert_string_not_equal(mr_tree_get_string(before, "bootstrap.servers"),
                                mr_tree_get_string(after, "bootstrap.servers"));
}

static void a_copy_exists_only_while_its_user_consents(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(CLUSTER SCRAM("shops"));

        change(sim, ACCESS(IN_SHOP, OF("") AS("s")));
        assert_keys(sim, "a", "");
        assert_status(sim, "conditions[Ready].reason", "NotShared");
        change(sim, SCRAM("shop"));
        assert_copied(sim, "password", "s", "password");
        change(sim, SCRAM("web"));
        assert_keys(sim, "a", "");
        change(sim, SCRAM("shop"));
        assert_copied(sim, "password", "s", "password");
        sim_delete(sim, "KafkaUser", "s");
        sim_run(sim, 10 * SIM_SEC);
        assert_keys(sim, "a", "");
        assert_status(sim, "conditions[Ready].reason", "MissingKubernetesResource");
}

/* millctl sends so many resources in several requests. */
static void the_plan_of_a_large_file_shows_a_revocation(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(SHOP);
        const int fd = memfd_create("edit", MFD_CLOEXEC);
        _cleanup_free_ char *line = mr_strf("plan -f /proc/self/fd/%d", fd);
        _cleanup_buf_ MrBuf out = {};

        dprintf(fd, "%s", SCRAM("web"));
        for (int i = 0; i < 300; i++)
                dprintf(fd,
                        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\n"
                        "metadata: {name: t%d, labels: {strimzi.io/cluster: c}}\nspec: {}\n",
                        i);
        dprintf(fd, "%s", ACCESS(IN_SHOP, OF("") AS("s")));
        assert_int_equal(sim_millctl(sim, NULL, line, &out), 0);
        (void) close(fd);
        assert_non_null(strstr(mr_buf_text(&out), "millrace.io/access-namespaces"));
}

static void count_write_in_shop(void *userdata, const StoreEvent *event) {
        *(size_t *) userdata += mr_streq(event->kind, "Secret") && mr_streq(event->ns, "shop");
}

static void the_secret_outlasts_a_declined_deletion_of_its_user(void **state _unused_) {
        static const char *const users[] = {SCRAM("shop"), SHARING("s", "tls", "shop")};
        _cleanup_(sim_freep) Sim *sim = begin(SHOP);

        for (size_t i = 0; i < MR_ELEMENTS(users); i++) {
                size_t n_writes = 0;
                change(sim, users[i]);
                StoreSubscription *writes =
                        store_subscribe(sim->store, count_write_in_shop, &n_writes);
                for (int n = 0; n < 2; n++) {
                        sim_patch(
                                sim, "KafkaUser", "s",
                                "metadata: {annotations: {millrace.io/confirm-deletion: 'false'}}");
                        sim_delete(sim, "KafkaUser", "s");
                        sim_run(sim, 10 * SIM_SEC);
                        assert_status(sim, "conditions[Ready].reason", "MissingKubernetesResource");
                        if (n > 0)
                                break;
                        change(sim, users[i]);
                        assert_status(sim, "conditions[Ready].status", "True");
                }
                store_unsubscribe(writes);
                assert_int_equal(n_writes, 0);
                assert_true(store_secret_remove(sim->store, "default", "s", NULL) > 0);
                sim_run(sim, 10 * SIM_SEC);
                assert_keys(sim, "a", "");
        }
}

static void a_wrong_listener_keeps_the_secret_but_delays_no_revocation(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(SHOP);

        change(sim, ACCESS(IN_SHOP, OF(", listener: tls") AS("s") ", secretName: b"));
        assert_status(sim, "conditions[Ready].reason", "NoListener");
        assert_listener(sim, "scram");
        assert_keys(sim, "b", "");
        change(sim, SCRAM(""));
        assert_keys(sim, "a", "");
}

static void credentials_go_with_their_user_although_nothing_else_changes(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim =
                begin(CLUSTER SHARING("t", "tls", "shop") ACCESS(IN_SHOP, OF("") AS("t")));

        assert_copied(sim, "ssl.keystore.key", "t", "user.key");
        change(sim, SHARING("t", "tls-external", "shop"));
        assert_value(sim, "ssl.keystore.key", "none");
        assert_listener(sim, "tls");
}

static void a_waiting_secret_keeps_no_former_user_and_follows_the_ca(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(SHOP SHARING("t", "tls", "shop"));

        change(sim, ACCESS(IN_SHOP, OF(", listener: scram") AS("t")));
        assert_status(sim, "conditions[Ready].reason", "NoListener");
        assert_value(sim, "password", "none");
        assert_listener(sim, "scram");
        sim_apply(sim, ASK("c-cluster-ca", "force-replace", "true"));
        sim_run(sim, 60 * SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *values = in_shop(sim, "a");
        _cleanup_free_ char *authority = value_of(sim, "c-cluster-ca-cert", "ca.crt");
        assert_authority(sim, "c-cluster-ca-cert", "cluster-ca v1");
        assert_non_null(strstr(mr_tree_get_string(values, "ssl.truststore.crt"), authority));
}

static void a_renamed_or_deleted_resource_leaves_no_secret(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(SHOP);

        change(sim, ACCESS(IN_SHOP, OF("") ", secretName: b"));
        assert_keys(sim, "a", "");
        assert_keys(sim, "b", CONNECTION "provider security.protocol securityProtocol type");
        assert_status(sim, "binding.name", "b");
        assert_true(store_delete(sim->store, "KafkaAccess", "shop", "a", NULL) >= 0);
        sim_run(sim, 10 * SIM_SEC);
        assert_keys(sim, "b", "");
}

static void the_secret_of_another_resource_is_neither_changed_nor_deleted(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(CLUSTER SCRAM(""));
        _cleanup_free_ char *before = value_of(sim, "s", "sasl.jaas.config");

        change(sim, ACCESS("namespace: default", OF("") ", secretName: s"));
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "KafkaAccess", "a");
        assert_non_null(
                strstr(mr_tree_string(mr_tree_find(status, "conditions[Ready].message", false)),
                       "the Secret s exists and does not belong to this resource"));
        change(sim, ACCESS("namespace: default", OF("") AS("nobody") ", secretName: s"));
        sim_delete(sim, "KafkaAccess", "a");
        settle(sim);
        _cleanup_free_ char *after = value_of(sim, "s", "sasl.jaas.config");
        assert_string_equal(after, before);
        assert_false(sim_is_stored(sim, "KafkaAccess", "a"));
}

#define WITH_LISTENER(more)                                                                        \
        "spec: {kafka: {listeners: [{name: scram, port: 9095, type: internal, tls: true, "         \
        "authentication: {type: scram-sha-512}" more "}]}}"

static size_t brokers_without(Sim *sim, const char *listener) {
        size_t n = 0;

        for (size_t i = 0; i < sim->n_nodes; i++)
                n += !strstr(mr_tree_string(mr_tree_find(sim->nodes[i]->running,
                                                         "settings.listeners", false))
                                     ?: listener,
                             listener);
        return n;
}

static void the_secret_moves_to_a_new_listener_only_when_asked(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(SHOP);
        int n_waits = 0;

        sim_patch(sim, "Kafka", "c",
                  WITH_LISTENER("}, {name: first, port: 9096, type: internal, tls: true, "
                                "authentication: {type: scram-sha-512}"));
        for (sim_run(sim, SIM_SEC); brokers_without(sim, "FIRST-9096") > 0; sim_run(sim, SIM_SEC)) {
                assert_listener(sim, "scram");
                assert_true(++n_waits < 900);
        }
        assert_true(n_waits > 1);
        settle(sim);
        sim_run(sim, 20 * SIM_SEC);
        assert_listener(sim, "scram");
        change(sim, ACCESS(IN_SHOP, OF(", listener: first") AS("s")));
        assert_listener(sim, "first");
        assert_status(sim, "conditions[Ready].status", "True");
}

static void the_secret_keeps_a_listener_until_the_roll_changes_it(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(SHOP);

        sim_patch(
                sim, "Kafka", "c",
                "spec: {kafka: {listeners: [{name: scram, port: 9095, type: internal, tls: false, "
                "authentication: {type: scram-sha-512}}]}}");
        sim_run(sim, SIM_SEC);
        assert_value(sim, "security.protocol", "SASL_SSL");
        assert_status(sim, "conditions[Ready].status", "False");
        settle(sim);
        sim_run(sim, 20 * SIM_SEC);
        assert_value(sim, "security.protocol", "SASL_PLAINTEXT");
}

static void the_secret_follows_a_listener_that_keeps_its_name_in_kafka(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(SHOP);

        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {listeners: [{name: scram, port: 9096, type: internal, tls: true, "
                  "authentication: {type: scram-sha-512}}]}}");
        sim_run(sim, SIM_SEC);
        settle(sim);
        sim_run(sim, 20 * SIM_SEC);
        assert_int_equal(brokers_without(sim, "SCRAM-9095://0.0.0.0:9"), 0);
        assert_listener(sim, "scram");
        assert_status(sim, "conditions[Ready].status", "True");
}

/* Lets time pass. In each moment, the application's Secret must have the issuer of each node. */
static void assert_trusted_for(Sim *sim, int sec) {
        for (int i = 0; i < sec * 5; i++) {
                sim_run(sim, SIM_SEC / 5);
                _cleanup_(mr_tree_freep) MrTree *values = in_shop(sim, "a");
                _cleanup_free_ char *shown = value_of(sim, "c-p-0", "c-p-0.crt");
                assert_true(certificate_memo_is_signed_by(
                        sim->memo, shown, mr_tree_get_string(values, "ssl.truststore.crt")));
        }
        assert_well(sim);
}

static void nodes_switch_to_a_new_ca_only_when_the_secret_has_it(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(SHOP);
        _cleanup_free_ char *before = value_of(sim, "c-p-0", "c-p-0.crt");

        change(sim, ACCESS(IN_SHOP ", annotations: {strimzi.io/pause-reconciliation: 'true'}",
                           OF("") AS("s")));
        sim_apply(sim, ASK("c-cluster-ca", "force-replace", "true"));
        assert_trusted_for(sim, 120);
        sim_crash(sim);
        assert_trusted_for(sim, 60);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        _cleanup_buf_ MrBuf text = {};
        mr_json_write(mr_tree_get(status, "conditions"), 0, &text);
        if (!strstr(mr_buf_text(&text), "the Secret of KafkaAccess/shop/a"))
                fail_msg("%s", mr_buf_text(&text));

        sim_apply(sim, ACCESS(IN_SHOP, OF("") AS("s")));
        assert_trusted_for(sim, 200);
        _cleanup_free_ char *after = value_of(sim, "c-p-0", "c-p-0.crt");
        assert_string_not_equal(after, before);
        assert_int_equal(bundled(sim, "cluster-ca.crt"), 1);
        assert_copied(sim, "ssl.truststore.crt", "c-cluster-ca-cert", "ca.crt");
}

static void a_resource_without_a_secret_holds_up_no_new_ca(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(CLUSTER SCRAM(""));
        _cleanup_free_ char *before = value_of(sim, "c-p-0", "c-p-0.crt");

        change(sim, ACCESS(IN_SHOP, OF("") AS("s")));
        sim_apply(sim, ASK("c-cluster-ca", "force-replace", "true"));
        sim_run(sim, 200 * SIM_SEC);
        _cleanup_free_ char *after = value_of(sim, "c-p-0", "c-p-0.crt");
        assert_string_not_equal(after, before);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_password_comes_with_the_address_and_the_ca),
                cmocka_unit_test(the_secret_has_only_the_keys_of_its_user_and_listener),
                cmocka_unit_test(a_new_secret_prefers_tls_if_it_can_log_in_there),
                cmocka_unit_test(the_secret_follows_a_new_password_and_new_brokers),
                cmocka_unit_test(a_copy_exists_only_while_its_user_consents),
                cmocka_unit_test(the_plan_of_a_large_file_shows_a_revocation),
                cmocka_unit_test(the_secret_outlasts_a_declined_deletion_of_its_user),
                cmocka_unit_test(a_wrong_listener_keeps_the_secret_but_delays_no_revocation),
                cmocka_unit_test(credentials_go_with_their_user_although_nothing_else_changes),
                cmocka_unit_test(a_waiting_secret_keeps_no_former_user_and_follows_the_ca),
                cmocka_unit_test(a_renamed_or_deleted_resource_leaves_no_secret),
                cmocka_unit_test(the_secret_of_another_resource_is_neither_changed_nor_deleted),
                cmocka_unit_test(the_secret_moves_to_a_new_listener_only_when_asked),
                cmocka_unit_test(the_secret_keeps_a_listener_until_the_roll_changes_it),
                cmocka_unit_test(the_secret_follows_a_listener_that_keeps_its_name_in_kafka),
                cmocka_unit_test(nodes_switch_to_a_new_ca_only_when_the_secret_has_it),
                cmocka_unit_test(a_resource_without_a_secret_holds_up_no_new_ca),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
