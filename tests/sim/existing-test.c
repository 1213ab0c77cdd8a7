/* Creating never overwrites, CAs stay with the data, and users get new credentials on request. */

#include "approvals.h"
#include "sim/world/secrets.h"
#include "tenant-cluster.h"

#define TLS "authentication: {type: tls}"
#define SCRAM "authentication: {type: scram-sha-512}"
#define CONSENT ANNOTATION("millrace.io/new-secrets", "true")
#define RENEW(value)                                                                               \
        "{apiVersion: v1, kind: Secret, metadata: {name: ann, annotations: "                       \
        "{strimzi.io/force-renew: '" value "'}}}"
#define RESTORED(name)                                                                             \
        "{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: " name                \
        ", labels: {strimzi.io/cluster: c}, finalizers: [millrace.io/user]}, spec: {" SCRAM "}}"

static char *value_of(Sim *sim, const char *name, const char *key) {
        _cleanup_buf_ MrBuf value = {};

        (void) sim_secret(sim, name, key, &value);
        return mr_strdup(mr_buf_text(&value));
}

static bool has_value(Sim *sim, const char *name, const char *key, const char *expected) {
        _cleanup_free_ char *value = value_of(sim, name, key);

        return mr_streq(value, expected);
}

static void settle(Sim *sim) {
        bool is_settled = sim_settle(sim, 900);

        assert_well(sim);
        assert_true(is_settled);
}

static void delete_resource(Sim *sim, const char *kind, const char *name) {
        sim->in_deletion = true;
        sim_delete(sim, kind, name);
        sweep(sim);
        assert_false(sim_is_stored(sim, kind, name));
        sim->in_deletion = false;
}

static void discard(Sim *sim, const char *node) {
        sim->may_delete_data = true;
        assert_int_equal(sim_discard(sim, node), 0);
        sweep(sim);
}

static void the_cas_go_with_the_last_storage(void **state) {
        Sim *sim = *state;
        _cleanup_free_ char *key = value_of(sim, "c-cluster-ca", "ca.key");

        delete_resource(sim, "Kafka", "c");
        discard(sim, "c-kafka-0");
        sim_crash(sim);
        sweep(sim);
        discard(sim, "c-zookeeper-0");
        assert_true(has_value(sim, "c-cluster-ca", "ca.key", key));
        discard(sim, "c-kafka-1");
        _cleanup_(mr_tree_freep) MrTree *left = sim_back_up_secrets(sim);
        assert_int_equal(mr_tree_size(left), 0);
}

static void data_without_its_ca_waits_for_consent(void **state) {
        Sim *sim = *state;
        size_t n_actions = sim->n_actions;

        sim_lose_all_secrets(sim);
        sweep(sim);
        assert_unready(sim, "Kafka", "c",
                       "has data of this cluster, but the Secret c-cluster-ca is missing");
        assert_int_equal(sim->n_actions, n_actions);
        sim_patch(sim, "Kafka", "c", CONSENT);
        settle(sim);
        assert_null(strstr(stored(sim, "Kafka", "c", "metadata.annotations"), "new-secrets"));
}

static void an_approval_gives_new_cas_once(void **state) {
        Sim *sim = *state;

        sim_lose_all_secrets(sim);
        sweep(sim);
        assert_true(sim_approve(sim, "Kafka", "c", "NewSecrets"));
        /* The world knows no maker of them now, so its rule lets the daemon make them again. */
        mr_tree_remove(sim->makers, "default/c-cluster-ca");
        mr_tree_remove(sim->makers, "default/c-clients-ca");
        settle(sim);
        size_t n_actions = sim->n_actions;
        sim_lose_all_secrets(sim);
        sweep(sim);
        assert_unready(sim, "Kafka", "c", "millctl approve");
        assert_int_equal(sim->n_actions, n_actions);
}

static void an_approval_gives_a_restored_user_new_credentials(void **state) {
        Sim *sim = *state;

        sim_put_entity(sim, "Password", "ann", tree_of("password: old"));
        sim_apply(sim, RESTORED("ann"));
        sweep(sim);
        assert_true(sim_approve(sim, USER, "ann", "NewSecrets"));
        sweep(sim);
        assert_ready(sim, USER, "ann");
}

static void a_user_named_like_a_written_secret_is_refused_and_can_be_deleted(void **state) {
        static const char *const specs[] = {TLS, SCRAM};
        Sim *sim = *state;

        sim_apply(
                sim,
                "{apiVersion: v1, kind: Secret, metadata: {name: web}, stringData: {token: abc}}");
        for (size_t i = 0; i < MR_ELEMENTS(specs); i++) {
                put(sim, USER, "web", specs[i]);
                sweep(sim);
                assert_unready(sim, USER, "web", "the Secret web");
                delete_resource(sim, USER, "web");
                assert_true(has_value(sim, "web", "token", "abc"));
        }
}

static void assert_new_password(Sim *sim, char **password) {
        sweep(sim);
        assert_false(has_value(sim, "ann", "password", *password));
        free(*password);
        *password = value_of(sim, "ann", "password");
        _cleanup_free_ char *jaas = value_of(sim, "ann", "sasl.jaas.config");
        assert_has(jaas, *password);
        assert_ready(sim, USER, "ann");
        assert_string_equal(in_kafka(sim, "Password", "ann", "password"), *password);
        assert_at_rest(sim);
}

static void deleting_or_renewing_a_secret_makes_one_new_password(void **state) {
        _cleanup_free_ char *password = mr_strdup("");
        Sim *sim = *state;

        put(sim, USER, "ann", SCRAM);
        assert_new_password(sim, &password);
        sim_lose_secret(sim, "ann");
        assert_new_password(sim, &password);
        sim->link_fails = 100;
        sweep(sim);
        sim_lose_secret(sim, "ann");
        sweep(sim);
        sim->link_fails = 0;
        assert_new_password(sim, &password);
        sim_apply(sim, RENEW("true"));
        assert_new_password(sim, &password);
        sim_apply(sim, RENEW("again"));
        assert_new_password(sim, &password);
}

static void an_upgrade_ignores_an_old_request_for_a_password(void **state) {
        _cleanup_free_ char *password = mr_strdup("");
        Sim *sim = *state;

        put(sim, USER, "ann", SCRAM);
        assert_new_password(sim, &password);
        sim_stop(sim);
        assert_int_equal(store_remember(sim->store, "renews-passwords", NULL, NULL), 1);
        assert_int_equal(store_secret_annotate(sim->store, "default", "ann",
                                               "millrace.io/renewable", NULL, NULL),
                         1);
        sim_apply(sim, RENEW("true"));
        sim_start(sim);
        sweep(sim);
        assert_true(has_value(sim, "ann", "password", password));
        sim_stop(sim);
        sim_apply(sim, RENEW("again"));
        sim_start(sim);
        assert_new_password(sim, &password);
}

static void a_restored_user_waits_for_its_secret_only_if_kafka_knows_it(void **state) {
        Sim *sim = *state;

        sim_put_entity(sim, "Password", "ann", tree_of("password: old"));
        sim_apply(sim, RESTORED("ann"));
        sim_apply(sim, RESTORED("copy"));
        sweep(sim);
        sim_crash(sim);
        sweep(sim);
        assert_ready(sim, USER, "copy");
        assert_unready(sim, USER, "ann", "the Secret ann is missing");
        assert_string_equal(in_kafka(sim, "Password", "ann", "password"), "old");
        sim_patch(sim, USER, "ann", CONSENT);
        sweep(sim);
        assert_ready(sim, USER, "ann");
}

/* --- actions of an administrator, in random order */

static void apply_cluster_again(Sim *sim) {
        delete_resource(sim, "Kafka", "c");
        sim_apply(sim, SPEC("512m"));
}

/* With the prefix, the Secret of the user "nn" is that of "ann". */
static void add_user_with_taken_secret(Sim *sim) {
        sim_patch(sim, "Kafka", "c", "spec: {entityOperator: {userOperator: {secretPrefix: a}}}");
        put(sim, USER, "nn", sim_chance(sim, 50) ? TLS : SCRAM);
        sweep(sim);
        assert_unready(sim, USER, "nn",
                       "the Secret ann is needed, but already belongs to KafkaUser/default/ann");
        delete_resource(sim, USER, "nn");
        sim_patch(sim, "Kafka", "c", "spec: {entityOperator: null}");
}

static void add_user_named_like_kept_ca(Sim *sim) {
        delete_resource(sim, "Kafka", "c");
        put(sim, USER, "c-clients-ca", TLS);
        sim_patch(sim, USER, "c-clients-ca", "metadata: {labels: {strimzi.io/cluster: d}}");
        sweep(sim);
        assert_unready(sim, USER, "c-clients-ca", "already belongs to Kafka/default/c");
        delete_resource(sim, USER, "c-clients-ca");
        sim_apply(sim, SPEC("512m"));
}

static void restore_in_any_order(Sim *sim) {
        _cleanup_(mr_tree_freep) MrTree *backup = sim_back_up_secrets(sim);

        sim_lose_all_secrets(sim);
        while (mr_tree_size(backup) > 0) {
                size_t i = sim_random(sim, mr_tree_size(backup));
                sim_run(sim, (1 + sim_random(sim, 20)) * SIM_SEC);
                sim_restore_secret(sim, mr_tree_key(backup, i), mr_tree_at(backup, i));
                mr_tree_remove_at(backup, i);
        }
}

static void no_action_changes_a_ca_or_a_password(void **state) {
        static void (*const actions[])(Sim * sim) = {
                apply_cluster_again, add_user_with_taken_secret, add_user_named_like_kept_ca,
                restore_in_any_order, sim_crash};
        static const char *const names[] = {"ann", "c-cluster-ca", "c-cluster-ca-cert",
                                            "c-clients-ca", "c-clients-ca-cert"};
        Sim *sim = *state;

        put(sim, USER, "ann", SCRAM);
        settle(sim);
        _cleanup_(mr_tree_freep) MrTree *before = sim_back_up_secrets(sim);
        for (size_t i = 0; i < 20; i++) {
                actions[i < MR_ELEMENTS(actions) ? i : sim_random(sim, MR_ELEMENTS(actions))](sim);
                sweep(sim);
                settle(sim);
                _cleanup_(mr_tree_freep) MrTree *now = sim_back_up_secrets(sim);
                for (size_t k = 0; k < MR_ELEMENTS(names); k++)
                        assert_true(mr_tree_equal(mr_tree_get(before, names[k]),
                                                  mr_tree_get(now, names[k])));
                assert_string_equal(in_kafka(sim, "Password", "ann", "password"),
                                    text_at(before, "ann.password"));
        }
}

static void the_simulator_notices_a_removed_ca(void **state) {
        Sim *sim = *state;

        assert_int_equal(store_secret_remove(sim->store, "default", "c-cluster-ca", NULL), 1);
        assert_non_null(sim->violation);
        assert_has(sim->violation, "the CA c-cluster-ca is removed");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(the_cas_go_with_the_last_storage),
                TEST(data_without_its_ca_waits_for_consent),
                TEST(an_approval_gives_new_cas_once),
                TENANT_TEST(an_approval_gives_a_restored_user_new_credentials),
                TENANT_TEST(a_user_named_like_a_written_secret_is_refused_and_can_be_deleted),
                TENANT_TEST(deleting_or_renewing_a_secret_makes_one_new_password),
                TENANT_TEST(an_upgrade_ignores_an_old_request_for_a_password),
                TENANT_TEST(a_restored_user_waits_for_its_secret_only_if_kafka_knows_it),
                TENANT_TEST(no_action_changes_a_ca_or_a_password),
                TEST(the_simulator_notices_a_removed_ca),
        };

        return cmocka_run_group_tests_name("existing", tests, NULL, NULL);
}
