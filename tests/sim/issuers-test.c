/* Certificates from an issuer. At every moment, all who talk to each other trust each other, and
 * take each other for super users. MILLRACE_SIM_TEST=NAME runs one of the tests. */

#include "approvals.h"
#include "sim/world/issuer.h"
#include "tls-cluster.h"

#define MINUTE (60 * SIM_SEC)
#define ISSUER(field, name)                                                                        \
        "  " field ": {generateCertificateAuthority: false, type: cert-manager, certManager: "     \
        "{issuerRef: {name: " name "}, caCertRef: {secretName: " name                              \
        "-ca, certificate: ca.crt}}}\n"
#define ACLS "    authorization: {type: simple}\n"
#define BOTH ISSUER("clusterCa", "nodes") ISSUER("clientsCa", "users")
#define EC ", millrace.io/ca-key-type: EC"
#define KRAFT(rest) WITHOUT_ZOOKEEPER_AND(GRACE("0") EC, ACLS rest)
#define PATIENT_KRAFT(rest) WITHOUT_ZOOKEEPER_AND(GRACE("wait") EC, ACLS rest)
#define DEDICATED ", millrace.io/dedicated-issuer: 'true'"
#define ZOOKEEPER(rest) WITH_ZOOKEEPER_AND(GRACE("0") EC DEDICATED, rest)
#define UNIQUE(organization)                                                                       \
        "User:CN=c-kafka-[0-9a-f]{8},O=" organization                                              \
        ";User:CN=cluster-operator-[0-9a-f]{8},O=" organization
#define ADD_ACLS "spec: {kafka: {authorization: {type: simple}}}"

static void declare(Sim *sim, const char *name) {
        sim_issuer_declare(sim, name, sim_issuer_ca(sim, name));
}

static Sim *prepare(void) {
        Sim *sim = sim_new(11);

        sim->start_usec = 600 * SIM_MSEC;
        sim->catch_up_usec = 200 * SIM_MSEC;
        sim->resync_sec = 60;
        sim->checks_trust = true;
        sim_start(sim);
        declare(sim, "nodes");
        declare(sim, "users");
        return sim;
}

static Sim *begin_with(const char *yaml) {
        Sim *sim = prepare();

        sim_apply(sim, yaml);
        settle(sim);
        return sim;
}

static char *status_text(Sim *sim, const char *kind, const char *name) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, kind, name);
        MrBuf text = {};

        mr_json_write(mr_tree_get(status, "conditions"), 0, &text);
        return mr_buf_take(&text);
}

static void assert_has(const char *text, const char *part) {
        if (!strstr(text, part))
                fail_msg("\"%s\" is not in %s", part, text);
}

static void assert_says(Sim *sim, const char *part) {
        _cleanup_free_ char *text = status_text(sim, "Kafka", "c");

        assert_has(text, part);
}

static void assert_ready(Sim *sim, const char *value) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");

        assert_string_equal(mr_tree_string(mr_tree_find(status, "conditions[Ready].status", false)),
                            value);
}

static char *certificate_of(Sim *sim, const char *secret) {
        _cleanup_free_ char *key = mr_strf("%s.crt", mr_streq(secret, "u") ? "user" : secret);

        return value_of(sim, secret, key);
}

static bool is_signed_by(Sim *sim, const char *secret, const char *authority) {
        _cleanup_free_ char *certificate = certificate_of(sim, secret);

        return certificate && certificate_is_signed_by(certificate, authority, NULL) == 1;
}

static bool has_value(Sim *sim, const char *secret, const char *key) {
        _cleanup_free_ char *value = value_of(sim, secret, key);

        return value;
}

static const char *super_users(Sim *sim, const char *node) {
        return mr_tree_get_string(mr_tree_get(sim_node(sim, node)->running, "settings"),
                                  "super.users");
}

/* The most starts that one node has had. */
static size_t most_starts(const Sim *sim) {
        size_t most = 0;

        for (size_t i = 0; i < sim->n_nodes; i++) {
                _cleanup_free_ char *line = mr_strf("%s runs", sim->nodes[i]->instance);
                size_t n = 0;
                for (const char *at = mr_buf_text(&sim->trace); (at = strstr(at, line)); at++)
                        n++;
                most = n > most ? n : most;
        }
        return most;
}

/* --- creation and renewal */

static void a_new_cluster_starts_each_node_once_and_has_no_ca_key(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(BOTH));
        _cleanup_free_ char *for_clients = value_of(sim, "c-cluster-ca-cert", "ca.crt");

        assert_int_equal(most_starts(sim), 1);
        assert_true(is_signed_by(sim, "c-p-0", sim_issuer_ca(sim, "nodes")));
        assert_true(is_signed_by(sim, "u", sim_issuer_ca(sim, "users")));
        assert_string_equal(for_clients, sim_issuer_ca(sim, "nodes"));
        assert_false(has_value(sim, "c-cluster-ca", "ca.key"));
        assert_false(has_value(sim, "c-p-0_request", "request.key"));
        assert_true(has_value(sim, "u", "user.p12"));
        assert_int_equal(sim_issuer(sim, "nodes")->n_issued, 4);
        assert_string_equal(sim_issuer(sim, "nodes")->last_names, "DNS:h1.example.com");
        assert_true(mr_matches(super_users(sim, "c-p-0"), UNIQUE("io.strimzi")));
        sim_check_settled(sim);
        assert_well(sim);
}

static void requests_have_rsa_keys_by_default(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(WITHOUT_ZOOKEEPER(ISSUER("clientsCa", "users")));
        _cleanup_free_ char *user = certificate_of(sim, "u");
        _cleanup_certificate_facts_ CertificateFacts facts = {};

        assert_int_equal(certificate_facts_read(user, &facts, NULL), 0);
        assert_string_equal(facts.key_kind, "RSA 3072");
        assert_false(has_value(sim, "c-trustbundle", "subjects"));
}

static void a_shortened_certificate_is_renewed_with_a_third_left(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = prepare();
        SimIssuer *issuer = sim_issuer(sim, "nodes");

        issuer->lifetime_sec = 3600;
        issuer->has_intermediate = true;
        issuer->organization = "Acme, Inc.";
        sim_apply(sim, KRAFT(BOTH));
        settle(sim);
        assert_says(sim, "ShortLifetime");
        assert_has(super_users(sim, "c-p-0"), ",O=Acme\\, Inc.");
        sim_run(sim, 38 * MINUTE);
        assert_int_equal(issuer->n_issued, 4);
        sim_run(sim, 4 * MINUTE);
        settle(sim);
        assert_int_equal(issuer->n_issued, 8);
        assert_int_equal(most_starts(sim), 2);
}

static void a_new_subject_reaches_all_nodes_first_and_the_old_one_goes(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(BOTH));

        sim_issuer(sim, "nodes")->organization = "Acme";
        sim_apply(sim, ASK("c-p-0", "force-renew",
                           "true") "---\n" ASK("c-p-1", "force-renew",
                                               "true") "---\n" ASK("c-p-2", "force-renew", "true"));
        settle(sim);
        assert_true(mr_matches(super_users(sim, "c-p-1"),
                               "User:CN=c-kafka-[0-9a-f]{8},O=Acme;"
                               "User:CN=cluster-operator-[0-9a-f]{8},O=io.strimzi"));
}

static void a_new_node_with_its_own_subject_joins_after_a_roll(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = prepare();

        sim_issuer(sim, "nodes")->names_secret = true;
        sim_apply(sim, KRAFT(BOTH));
        settle(sim);
        assert_int_equal(most_starts(sim), 1);
        sim_patch(sim, "KafkaNodePool", "p", "spec: {replicas: 4}");
        settle(sim);
        assert_has(super_users(sim, "c-p-0"), "User:CN=c-p-3,O=io.strimzi");
        assert_true(sim_node_is_up(sim_node(sim, "c-p-3")));
}

/* --- an issuer that does not serve */

static void restarts_and_repairs_go_on_while_the_issuer_is_down(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = prepare();
        SimIssuer *issuer = sim_issuer(sim, "nodes");
        _cleanup_buf_ MrBuf metrics = {};

        issuer->lifetime_sec = 5400;
        sim_apply(sim, KRAFT(BOTH));
        settle(sim);
        sim_run(sim, 58 * MINUTE);
        issuer->answer = SIM_ISSUER_DOWN;
        sim_run(sim, 10 * MINUTE);
        assert_ready(sim, "True");
        assert_says(sim, "and 3 more (unreachable): connection refused; the present certificate "
                         "expires at");
        assert_says(sim, "in less than 1 day");
        sim_metrics(sim, &metrics);
        assert_has(mr_buf_text(&metrics),
                   "issuer=\"nodes\",state=\"unreachable\",message=\"connection refused\"} 1");
        /* Without a backoff, four requests would be made every second. */
        assert_in_range(issuer->n_calls, 20, 60);

        sim_patch(sim, "KafkaNodePool", "p", "spec: {replicas: 4}");
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {config: {auto.create.topics.enable: false}}}");
        sim_run(sim, 120 * SIM_SEC);
        assert_int_equal(most_starts(sim), 2);
        sim_node_down(sim, sim_node(sim, "c-p-1"), SIM_FAILED);
        sim_run(sim, 60 * SIM_SEC);
        assert_true(sim_node_is_up(sim_node(sim, "c-p-1")));

        issuer->answer = SIM_ISSUES;
        sim_run(sim, 301 * SIM_SEC);
        settle(sim);
        assert_int_equal(issuer->n_issued, 9);
        _cleanup_free_ char *text = status_text(sim, "Kafka", "c");
        assert_null(strstr(text, "IssuerWaits"));
}

static void an_ensemble_keeps_its_leader_while_new_members_wait(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = prepare();

        sim->has_server_lists = true;
        sim_apply(sim, ZOOKEEPER(BOTH));
        settle(sim);
        size_t outages = sim->n_outages;
        sim_issuer(sim, "nodes")->answer = SIM_ISSUER_DOWN;
        sim_patch(sim, "Kafka", "c",
                  "spec: {zookeeper: {replicas: 5, config: {autopurge.purgeInterval: 2}}}");
        sim_run(sim, 3 * MINUTE);
        sim_issuer(sim, "nodes")->answer = SIM_ISSUES;
        settle(sim);
        assert_int_equal(sim->n_outages, outages);
        assert_true(sim_node_is_up(sim_node(sim, "c-zookeeper-4")));
}

static void no_node_gets_an_unusable_answer(void **state _unused_) {
        static const struct {
                SimAnswer answer;
                const char *says;
        } rows[] = {
                {SIM_DENIES, "(denied): the policy forbids it"},
                {SIM_DECIDES_LATER, "(pending): it needs an approval"},
                {SIM_DROPS_CLIENT_USAGE, "the extended key usage lacks clientAuth"},
                {SIM_DROPS_NAMES, "it lacks the name h1.example.com"},
                {SIM_DROPS_ORGANIZATION, "which a user could get too"},
                {SIM_TAKES_OTHER_KEY, "the key does not match the certificate"},
                {SIM_SIGNS_AS_STRANGER, "does not lead to the CA in caCertRef"},
                {SIM_MAKES_AUTHORITY, "it is the certificate of a CA"},
                {SIM_SENDS_GARBAGE, "it cannot be read as PEM"},
        };
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(BOTH));
        _cleanup_free_ char *before = certificate_of(sim, "c-p-0");

        sim_issuer(sim, "nodes")->answer = rows[0].answer;
        sim_apply(sim, ASK("c-p-0", "force-renew", "true"));
        for (size_t i = 0; i < MR_ELEMENTS(rows); i++) {
                sim_issuer(sim, "nodes")->answer = rows[i].answer;
                sim_crash(sim); /* a new daemon asks at once */
                sim_run(sim, 65 * SIM_SEC);
                assert_says(sim, rows[i].says);
        }
        _cleanup_free_ char *after = certificate_of(sim, "c-p-0");
        assert_string_equal(after, before);
        assert_int_equal(most_starts(sim), 1);
        assert_int_equal(bundled(sim, "cluster-ca.crt"), 1);
        assert_well(sim);
}

static void a_wrong_ca_has_few_certificates_issued(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(BOTH));
        SimIssuer *issuer = sim_issuer(sim, "nodes");

        sim_issuer_replace_ca(sim, "nodes");
        issuer->n_issued = issuer->n_calls = 0;
        sim_apply(sim, ASK("c-p-0", "force-renew", "true"));
        sim_run(sim, 100 * SIM_SEC);
        assert_int_equal(issuer->n_issued, 1);
        /* cert-manager may answer "pending" before each certificate. */
        for (int i = 0; i < 180; i++) {
                size_t n_calls = issuer->n_calls;
                sim_run(sim, 20 * SIM_SEC);
                if (issuer->n_calls > n_calls)
                        issuer->answer =
                                issuer->answer == SIM_ISSUES ? SIM_DECIDES_LATER : SIM_ISSUES;
        }
        assert_in_range(issuer->n_issued, 3, 6);
        issuer->answer = SIM_ISSUES;
        sim_apply(sim, ASK("c-p-0", "force-renew", "again"));
        issuer->n_issued = 0;
        sim_run(sim, 10 * SIM_SEC);
        assert_int_equal(issuer->n_issued, 1);
        declare(sim, "nodes");
        settle(sim);
        assert_true(is_signed_by(sim, "c-p-0", sim_issuer_ca(sim, "nodes")));
}

/* The kept answer is from a third CA, so only a new call helps. */
static void a_new_declared_ca_ends_the_backoff(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(BOTH));

        sim_issuer_replace_ca(sim, "users");
        sim_apply(sim, ASK("u", "force-renew", "true"));
        sim_run(sim, 400 * SIM_SEC);
        assert_int_equal(sim_issuer(sim, "users")->n_issued, 4);
        sim_issuer_replace_ca(sim, "users");
        declare(sim, "users");
        sim_run(sim, 60 * SIM_SEC);
        assert_true(is_signed_by(sim, "u", sim_issuer_ca(sim, "users")));
}

static void a_user_is_refused_another_subject(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = prepare();

        sim_issuer(sim, "users")->organization = "Acme";
        sim_apply(sim, KRAFT(BOTH));
        sim_run(sim, 60 * SIM_SEC);
        _cleanup_free_ char *text = status_text(sim, "KafkaUser", "u");
        assert_has(text, "its subject is CN=u,O=Acme, but rights are granted to CN=u");
        assert_false(has_value(sim, "u", "user.crt"));
        assert_ready(sim, "True");
        sim_delete(sim, "KafkaUser", "u");
        settle(sim);
        assert_false(has_value(sim, "u_request", "request.key"));
}

static void a_pending_request_outlasts_the_daemon(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(BOTH));
        SimIssuer *issuer = sim_issuer(sim, "nodes");

        issuer->answer = SIM_DECIDES_LATER;
        sim_apply(sim, ASK("c-p-0", "force-renew", "true"));
        sim_run(sim, 20 * SIM_SEC);
        _cleanup_free_ char *key = value_of(sim, "c-p-0_request", "request.key");
        issuer->answer = SIM_ISSUES;
        issuer->n_calls = issuer->n_polls = 0;
        sim_crash(sim);
        settle(sim);
        _cleanup_free_ char *used = value_of(sim, "c-p-0", "c-p-0.key");
        assert_string_equal(used, key);
        assert_int_equal(issuer->n_polls, 1);
}

static void a_certificate_that_ends_no_later_restarts_no_node(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = prepare();

        sim_issuer(sim, "nodes")->lifetime_sec = 5400;
        sim_apply(sim, KRAFT(BOTH));
        settle(sim);
        sim_issuer(sim, "nodes")->lifetime_sec = 600;
        sim_run(sim, 63 * MINUTE);
        assert_says(sim, "no later than the present one");
        assert_int_equal(most_starts(sim), 1);
}

static void no_node_restarts_for_a_ca_whose_secret_is_missing(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(""));

        sim_apply(sim, KRAFT(ISSUER("clusterCa", "typo")));
        sim_run(sim, MINUTE);
        assert_says(sim, "ca.crt of the Secret typo-ca is not used");
        assert_int_equal(most_starts(sim), 1);
}

static void a_lost_or_damaged_ca_secret_changes_no_trust(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(BOTH));

        sim_issuer_declare(sim, "nodes", "no certificate");
        sim_run(sim, 30 * SIM_SEC);
        assert_says(sim, "spec.clusterCa.certManager.caCertRef: ca.crt of the Secret nodes-ca is "
                         "not used, because the certificate cannot be read as PEM");
        sim_delete(sim, "Secret", "nodes-ca");
        sim_apply(sim, ASK("c-p-0", "force-renew", "true"));
        sim_run(sim, 60 * SIM_SEC);
        assert_says(sim, "because it does not exist");
        assert_int_equal(sim_issuer(sim, "nodes")->n_issued, 5);
        assert_int_equal(most_starts(sim), 2);
        assert_well(sim);
}

/* --- changes of the CA */

static void check_new_ca(bool is_declared_first) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(BOTH));

        sim_issuer_replace_ca(sim, "nodes");
        sim_issuer_replace_ca(sim, "users");
        if (!is_declared_first) {
                sim_apply(sim, ASK("c-p-0", "force-renew", "true"));
                sim_run(sim, 20 * SIM_SEC);
                assert_says(sim, "does not lead to the CA in caCertRef");
        }
        declare(sim, "nodes");
        declare(sim, "users");
        settle(sim);
        assert_true(is_signed_by(sim, "c-p-0", sim_issuer_ca(sim, "nodes")));
        assert_true(is_signed_by(sim, "u", sim_issuer_ca(sim, "users")));
        assert_int_equal(bundled(sim, "cluster-ca.crt"), 1);
        sim_check_settled(sim);
        assert_well(sim);
}

/* Applies the spec, and expects a procedure for as long as any restart is planned. */
static void check_rolls_are_listed(Sim *sim, const char *yaml, size_t n_rolls) {
        const size_t before = most_starts(sim);

        sim_apply(sim, yaml);
        for (int i = 0; i < 400; i++) {
                sim_run(sim, 300 * SIM_MSEC);
                _cleanup_(mr_tree_freep) MrTree *seen = sim_describe(sim, "Kafka", "c");
                const MrTree *step = mr_tree_element(mr_tree_get(seen, "steps"), "verb", "restart");
                if (mr_tree_get(step, "waits") && !mr_tree_get(seen, "procedures"))
                        fail_msg("no procedure covers: %s", mr_tree_get_string(step, "reason"));
        }
        assert_int_equal(most_starts(sim) - before, n_rolls);
        _cleanup_(mr_tree_freep) MrTree *seen = sim_describe(sim, "Kafka", "c");
        assert_null(mr_tree_get(seen, "procedures"));
}

static void each_roll_of_a_change_of_issuer_is_a_procedure(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(""));

        check_rolls_are_listed(sim, KRAFT(ISSUER("clusterCa", "nodes")), 6);
        sim_issuer(sim, "users")->organization = "Acme";
        check_rolls_are_listed(sim, KRAFT(ISSUER("clusterCa", "users")), 4);
}

static void a_new_ca_is_trusted_before_it_is_shown(void **state _unused_) {
        check_new_ca(true);
}

static void an_issuer_may_change_its_ca_before_the_secret(void **state _unused_) {
        check_new_ca(false);
}

/* The first certificate of the Secret stays, so no stage of a key replacement covers this. */
static void a_second_declared_ca_is_trusted_for_as_long_as_it_is_shown(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(BOTH));
        _cleanup_free_ char *first = mr_strdup(sim_issuer_ca(sim, "nodes"));

        sim_issuer_replace_ca(sim, "nodes");
        _cleanup_free_ char *both = mr_strf("%s%s", first, sim_issuer_ca(sim, "nodes"));
        sim_issuer_declare(sim, "nodes", both);
        sim_apply(sim, ASK("c-p-0", "force-renew", "true"));
        settle(sim);
        assert_true(is_signed_by(sim, "c-p-0", sim_issuer_ca(sim, "nodes")));
        sim_issuer_declare(sim, "nodes", first);
        sim_run(sim, 120 * SIM_SEC);
        assert_int_equal(bundled(sim, "cluster-ca.crt"), 2);
        assert_well(sim);
}

static void check_there_and_back(Sim *sim, const char *there, const char *back, const char *node,
                                 bool crashes) {
        sim_issuer(sim, "nodes")->organization = "Acme";
        sim_issuer(sim, "nodes")->has_intermediate = true;
        for (int way = 0; way < 2; way++) {
                sim_apply(sim, way == 0 ? there : back);
                sim_patch(sim, "Kafka", "c", ADD_ACLS);
                for (int i = 0; crashes && i < 15; i++) {
                        sim_run(sim, sim_random(sim, 3 * SIM_SEC));
                        sim_crash(sim);
                }
                settle(sim);
                assert_int_equal(has_value(sim, "c-cluster-ca", "ca.key"), way == 1);
                assert_int_equal(is_signed_by(sim, "u", sim_issuer_ca(sim, "users")), way == 0);
                assert_int_equal(bundled(sim, "cluster-ca.crt"), 1);
                assert_true(mr_matches(super_users(sim, node),
                                       way == 0 ? UNIQUE("Acme") : UNIQUE("io.strimzi")));
                sim_check_settled(sim);
                assert_well(sim);
        }
}

static void a_kraft_cluster_goes_to_an_issuer_and_back(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(""));

        check_there_and_back(sim, KRAFT(BOTH), KRAFT(""), "c-p-0", false);
}

static void the_way_to_an_issuer_and_back_outlasts_crashes(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(""));

        check_there_and_back(sim, KRAFT(BOTH), KRAFT(""), "c-p-0", true);
}

static void a_cluster_with_zookeeper_goes_to_an_issuer_and_back(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(ZOOKEEPER(""));

        sim_patch(sim, "Kafka", "c", ADD_ACLS);
        settle(sim);
        check_there_and_back(sim, ZOOKEEPER(BOTH), ZOOKEEPER(""), "c-kafka-0", false);
}

static void clients_get_both_cas_and_a_faulty_issuer_can_be_taken_back(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(PATIENT_KRAFT(""));
        _cleanup_free_ char *own = value_of(sim, "c-cluster-ca-cert", "ca.crt");

        sim_issuer(sim, "nodes")->answer = SIM_DENIES;
        sim_apply(sim, PATIENT_KRAFT(ISSUER("clusterCa", "nodes")));
        sim_run(sim, 120 * SIM_SEC);
        _cleanup_free_ char *both = value_of(sim, "c-cluster-ca-cert", "ca.crt");
        _cleanup_free_ char *node = certificate_of(sim, "c-p-0");
        assert_has(both, own);
        assert_has(both, sim_issuer_ca(sim, "nodes"));
        assert_says(sim, "CertificateGracePeriod");
        assert_says(sim, "(denied)");

        sim_apply(sim, PATIENT_KRAFT(""));
        settle(sim);
        _cleanup_free_ char *own_now = value_of(sim, "c-cluster-ca-cert", "ca.crt"),
                            *node_now = certificate_of(sim, "c-p-0");
        assert_string_equal(own_now, own);
        assert_string_equal(node_now, node);
        assert_false(has_value(sim, "c-p-0_request", "request.key"));
        assert_int_equal(bundled(sim, "cluster-ca.crt"), 1);
}

/* Clients would lose their connections either way, so the nodes' expiry decides. */
static void a_renewal_waits_for_clients_until_its_last_tenth(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = prepare();

        sim_issuer(sim, "nodes")->lifetime_sec = 3600;
        sim_apply(sim, PATIENT_KRAFT(BOTH));
        settle(sim);
        sim_issuer_replace_ca(sim, "nodes");
        declare(sim, "nodes");
        sim_run(sim, 53 * MINUTE);
        assert_false(is_signed_by(sim, "c-p-0", sim_issuer_ca(sim, "nodes")));
        sim_run(sim, 4 * MINUTE);
        assert_true(is_signed_by(sim, "c-p-0", sim_issuer_ca(sim, "nodes")));
        assert_well(sim);
}

static void an_issuer_that_signs_nothing_can_be_taken_back_after_the_grace(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(""));
        _cleanup_free_ char *nodes = value_of(sim, "c-cluster-ca-cert", "ca.crt"),
                            *users = value_of(sim, "c-clients-ca-cert", "ca.crt");

        sim_issuer(sim, "nodes")->answer = sim_issuer(sim, "users")->answer = SIM_DENIES;
        sim_apply(sim, KRAFT(BOTH));
        sim_run(sim, 2 * MINUTE);
        assert_says(sim, "(denied)");
        sim_apply(sim, KRAFT(""));
        settle(sim);
        assert_true(is_signed_by(sim, "c-p-0", nodes));
        assert_true(is_signed_by(sim, "u", users));
}

static void a_certificate_is_renewed_before_its_chain_expires(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = prepare();
        SimIssuer *issuer = sim_issuer(sim, "nodes");

        issuer->has_intermediate = true;
        sim_issuer_renew_intermediate(sim, "nodes", 900);
        sim_apply(sim, KRAFT(BOTH));
        settle(sim);
        sim_run(sim, 11 * MINUTE);
        assert_says(sim, "the issuer's CA may be about to expire");
        sim_issuer_renew_intermediate(sim, "nodes", 86400);
        sim_run(sim, 3 * MINUTE);
        assert_int_equal(most_starts(sim), 2);
        assert_well(sim);
}

#define NEW_NAME                                                                                   \
        "spec: {kafka: {listeners: [{name: tls, port: 9093, type: internal, tls: true, "           \
        "authentication: {type: tls}, configuration: {brokers: [{broker: 0, advertisedHost: "      \
        "new.example.com}]}}]}}"

static void a_host_asks_for_real_names_that_look_like_those_of_services(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(BOTH));

        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {listeners: [{name: tls, port: 9093, type: internal, tls: true, "
                  "configuration: {bootstrap: {alternativeNames: [kafka, kafka.svc.example.com, "
                  "c-all.default.svc.example.com, kafka.default.svc]}}}]}}");
        settle(sim);
        assert_string_equal(sim_issuer(sim, "nodes")->last_names,
                            "DNS:h1.example.com, DNS:kafka, DNS:kafka.svc.example.com, "
                            "DNS:c-all.default.svc.example.com, DNS:kafka.default.svc");
}

#define LISTENER_WITH(configuration)                                                               \
        "spec: {kafka: {listeners: [{name: tls, port: 9093, type: internal, tls: true, "           \
        "authentication: {type: tls}, configuration: {" configuration "}}]}}"

static Sim *begin_with_certificates_of_0_4(void) {
        Sim *sim = begin_with(KRAFT(BOTH));

        sim_stop(sim);
        for (size_t i = 0; i < sim->n_nodes; i++)
                assert_true(store_secret_annotate(sim->store, "default", sim->nodes[i]->instance,
                                                  "all-names", NULL, NULL) >= 0);
        sim_start(sim);
        return sim;
}

static void a_name_that_0_4_left_out_waits_for_the_renewal(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with_certificates_of_0_4();
        const SimIssuer *issuer = sim_issuer(sim, "nodes");
        size_t before = issuer->n_issued;

        sim_patch(sim, "Kafka", "c",
                  LISTENER_WITH("bootstrap: {alternativeNames: [kafka, kafka.svc.example.com]}"));
        settle(sim);
        assert_int_equal(issuer->n_issued, before);
        assert_int_equal(most_starts(sim), 1);
        assert_says(sim, "lacks the name kafka");
        sim_apply(sim, ASK("c-p-0", "force-renew", "true"));
        settle(sim);
        assert_int_equal(issuer->n_issued, before + 1);
        assert_has(issuer->last_names, "DNS:kafka, DNS:kafka.svc.example.com");
        sim_patch(sim, "Kafka", "c",
                  LISTENER_WITH("brokers: [{broker: 1, advertisedHost: new.svc.example.com}]"));
        settle(sim);
        assert_has(issuer->last_names, "DNS:new.svc.example.com");
}

static void a_node_advertises_no_name_that_its_certificate_lacks(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(BOTH));

        sim_issuer(sim, "nodes")->answer = SIM_DENIES;
        sim_patch(sim, "Kafka", "c", NEW_NAME);
        sim_run(sim, MINUTE);
        assert_int_equal(most_starts(sim), 1);
        sim_issuer(sim, "nodes")->answer = SIM_ISSUES;
        settle(sim);
        assert_int_equal(most_starts(sim), 2);
        assert_has(sim_issuer(sim, "nodes")->last_names, "new.example.com");
}

/* The certificates are due after 335 days, and overdue after 350. */
static void a_name_that_is_never_signed_lets_no_certificate_expire(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(BOTH));
        static const int days[] = {340, 11, 20};

        sim_issuer(sim, "nodes")->refused_name = "new.example.com";
        sim_patch(sim, "Kafka", "c", NEW_NAME);
        for (size_t i = 0; i < MR_ELEMENTS(days); i++) {
                sim->now += (uint64_t) days[i] * 24 * 60 * MINUTE;
                sim_tls_check(sim);
                sim_run(sim, 5 * MINUTE);
                assert_well(sim);
        }
        assert_says(sim, "lacks the name new.example.com");
        sim_issuer(sim, "nodes")->refused_name = NULL;
        sim_run(sim, 90 * MINUTE);
        settle(sim);
}

#define ACCESS                                                                                     \
        "apiVersion: access.strimzi.io/v1alpha1\nkind: KafkaAccess\n"                              \
        "metadata: {name: a}\nspec: {kafka: {name: c, listener: tls}}\n"

static void clients_get_a_new_name_only_when_its_broker_has_it(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(BOTH) "---\n" ACCESS);
        _cleanup_free_ char *before = value_of(sim, "a", "bootstrap.servers");

        assert_non_null(before);
        sim_issuer(sim, "nodes")->answer = SIM_DENIES;
        sim_patch(sim, "Kafka", "c",
                  LISTENER_WITH("advertisedHostTemplate: 'b{nodeId}.example.com'"));
        sim_run(sim, MINUTE);
        _cleanup_free_ char *held = value_of(sim, "a", "bootstrap.servers");
        assert_string_equal(held, before);
        sim_issuer(sim, "nodes")->answer = SIM_ISSUES;
        settle(sim);
        _cleanup_free_ char *after = value_of(sim, "a", "bootstrap.servers");
        assert_true(mr_matches(after, "(b[012]\\.example\\.com:[0-9]+,?){3}"));
}

static void a_new_name_does_not_end_the_grace_period(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(PATIENT_KRAFT(BOTH));

        sim_issuer_replace_ca(sim, "nodes");
        declare(sim, "nodes");
        sim_run(sim, MINUTE);
        sim_patch(sim, "Kafka", "c", NEW_NAME);
        sim_run(sim, MINUTE);
        assert_false(is_signed_by(sim, "c-p-0", sim_issuer_ca(sim, "nodes")));
        assert_int_equal(most_starts(sim), 2);
}

static void the_way_back_from_a_root_of_version_1_leaves_clients_their_time(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = prepare();

        sim_issuer(sim, "nodes")->has_intermediate = sim_issuer(sim, "nodes")->has_old_root = true;
        sim_issuer_replace_ca(sim, "nodes");
        declare(sim, "nodes");
        sim_apply(sim, PATIENT_KRAFT(BOTH));
        settle(sim);
        _cleanup_free_ char *before = certificate_of(sim, "c-p-0");
        sim_apply(sim, PATIENT_KRAFT(""));
        sim_run(sim, MINUTE);
        assert_well(sim);
        _cleanup_free_ char *after = certificate_of(sim, "c-p-0");
        assert_string_equal(after, before);
        assert_int_equal(bundled(sim, "cluster-ca.crt"), 2);
}

static void a_deleted_cluster_leaves_no_request(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = prepare();

        sim_issuer(sim, "nodes")->answer = SIM_ISSUER_DOWN;
        sim_apply(sim, KRAFT(BOTH));
        sim_run(sim, 20 * SIM_SEC);
        assert_true(has_value(sim, "c-p-0_request", "request.key"));
        assert_ready(sim, "False");
        sim->in_deletion = true;
        sim_delete(sim, "Kafka", "c");
        sim_run(sim, 20 * SIM_SEC);
        assert_false(sim_is_stored(sim, "Kafka", "c"));
        assert_false(has_value(sim, "c-p-0_request", "request.key"));
        assert_null(sim->violation);
}

/* --- shared CAs */

/* Declares the CAs that follow the certificate in this secret. */
static void declare_chain_of(Sim *sim, const char *name, const char *secret) {
        _cleanup_free_ char *chain = certificate_of(sim, secret);

        sim_issuer_declare(sim, name, strstr(chain + 1, "-----BEGIN"));
}

static void a_declared_root_gets_a_warning_and_can_be_dropped(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = prepare();

        sim_issuer(sim, "nodes")->has_intermediate = sim_issuer(sim, "users")->has_intermediate =
                true;
        sim_apply(sim, KRAFT(BOTH));
        settle(sim);
        assert_says(sim, "spec.clusterCa.certManager.caCertRef: the issuer signs with");
        assert_says(sim, "spec.clientsCa.certManager.caCertRef: the issuer signs with");
        declare_chain_of(sim, "nodes", "c-p-0");
        declare_chain_of(sim, "users", "u");
        settle(sim);
        _cleanup_free_ char *text = status_text(sim, "Kafka", "c");
        assert_null(strstr(text, "WideTrust"));
        assert_has(sim_approval(sim, "Kafka", "c", "DropFormerCA", "loss"),
                   "no user's Secret depends on it");
        assert_true(sim_approve(sim, "Kafka", "c", "DropFormerCA"));
        settle(sim);
        for (size_t i = 0; i < sim->n_nodes; i++) {
                const MrTree *loaded = sim->nodes[i]->loaded;
                assert_null(strstr(mr_tree_get_string(loaded, "clients-ca.crt"),
                                   sim_issuer_ca(sim, "users")));
                assert_null(strstr(mr_tree_get_string(loaded, "cluster-ca.crt"),
                                   sim_issuer_ca(sim, "nodes")));
        }
        sim_check_settled(sim);
}

static void a_dropped_ca_is_no_way_back_from_an_issuer(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(WITHOUT_ZOOKEEPER(""));
        _cleanup_free_ char *stolen = value_of(sim, "c-clients-ca-cert", "ca.crt");

        sim_apply(sim, WITHOUT_ZOOKEEPER_AND(GRACE("0") EC, ISSUER("clientsCa", "users")));
        settle(sim);
        free(TAKE(sim->lazy_user));
        assert_true(sim_approve(sim, "Kafka", "c", "DropFormerCA"));
        settle(sim);
        sim_apply(sim, WITHOUT_ZOOKEEPER(""));
        settle(sim);
        assert_false(is_signed_by(sim, "u", stolen));
        assert_null(strstr(mr_tree_get_string(sim->nodes[0]->loaded, "clients-ca.crt"), stolen));
}

static void a_cluster_that_would_admit_strangers_is_refused(void **state _unused_) {
        static const struct {
                const char *yaml, *says;
        } rows[] = {
                {WITHOUT_ZOOKEEPER(BOTH), "without spec.kafka.authorization"},
                {WITH_ZOOKEEPER(BOTH), "ZooKeeper admits every certificate"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(rows); i++) {
                _cleanup_(sim_freep) Sim *sim = prepare();
                sim_apply(sim, rows[i].yaml);
                sim_run(sim, 10 * SIM_SEC);
                assert_says(sim, rows[i].says);
                assert_int_equal(sim->n_nodes, 0);
        }
}

/* Any Strimzi on the same CA has a certificate with that subject. */
static void no_node_trusts_a_shared_ca_while_the_usual_subjects_are_super_users(
        void **state _unused_) {
        static const char *const specs[] = {KRAFT(ISSUER("clusterCa", "nodes")),
                                            KRAFT(ISSUER("clientsCa", "users"))};

        for (size_t i = 0; i < MR_ELEMENTS(specs); i++) {
                _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(""));
                const char *ca = sim_issuer_ca(sim, i == 0 ? "nodes" : "users");
                size_t n_trusting = 0;
                sim_apply(sim, specs[i]);
                for (size_t k = 0; k < 1200; k++) {
                        const SimNode *node = sim->nodes[k % 3];
                        const char *trust = mr_tree_get_string(
                                node->loaded, i == 0 ? "cluster-ca.crt" : "clients-ca.crt");
                        if (node->running && trust && strstr(trust, ca) && ++n_trusting)
                                assert_true(mr_matches(super_users(sim, node->instance),
                                                       UNIQUE("io.strimzi")));
                        sim_run(sim, 100 * SIM_MSEC);
                }
                assert_true(n_trusting > 0);
                assert_well(sim);
        }
}

static void authorization_stays_until_the_shared_ca_is_no_longer_trusted(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(BOTH));

        sim_apply(sim, WITHOUT_ZOOKEEPER(""));
        sim_run(sim, 30 * SIM_SEC);
        assert_says(sim, "the nodes still trust the issuer's CA");
        sim_apply(sim, KRAFT(""));
        settle(sim);
        sim_apply(sim, WITHOUT_ZOOKEEPER(""));
        settle(sim);
        assert_null(super_users(sim, "c-p-0"));
}

static void one_ca_in_both_roles_and_a_cluster_issuer_get_warnings(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim =
                begin_with(KRAFT(ISSUER("clusterCa", "nodes") ISSUER("clientsCa", "nodes")));

        assert_says(sim, "have the same CA");
        sim_patch(sim, "Kafka", "c",
                  "spec: {clusterCa: {certManager: {issuerRef: {kind: ClusterIssuer}}}}");
        settle(sim);
        assert_says(sim, "a ClusterIssuer signs for all namespaces");
        assert_int_equal(most_starts(sim), 1);
}

static void a_recorded_pass_has_no_key_of_a_request(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_with(KRAFT(BOTH));
        _cleanup_buf_ MrBuf text = {};

        sim_issuer(sim, "nodes")->answer = SIM_ISSUER_DOWN;
        sim_apply(sim, ASK("c-p-0", "force-renew", "true"));
        sim_run(sim, 10 * SIM_SEC);
        _cleanup_free_ char *key = value_of(sim, "c-p-0_request", "request.key");
        _cleanup_(mr_tree_freep) MrTree *record = sim_record(sim, "Kafka", "c"),
                                        *steps = sim_replay(sim, record);
        _cleanup_free_ char *line = mr_strndup(strchr(key, '\n') + 1, 64);
        mr_json_write(record, 0, &text);
        assert_null(strstr(mr_buf_text(&text), line));
        mr_buf_clear(&text);
        mr_json_write(steps, 0, &text);
        assert_has(mr_buf_text(&text), "from the issuer nodes: connection refused");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_new_cluster_starts_each_node_once_and_has_no_ca_key),
                cmocka_unit_test(requests_have_rsa_keys_by_default),
                cmocka_unit_test(a_shortened_certificate_is_renewed_with_a_third_left),
                cmocka_unit_test(a_new_subject_reaches_all_nodes_first_and_the_old_one_goes),
                cmocka_unit_test(a_new_node_with_its_own_subject_joins_after_a_roll),
                cmocka_unit_test(restarts_and_repairs_go_on_while_the_issuer_is_down),
                cmocka_unit_test(an_ensemble_keeps_its_leader_while_new_members_wait),
                cmocka_unit_test(no_node_gets_an_unusable_answer),
                cmocka_unit_test(a_wrong_ca_has_few_certificates_issued),
                cmocka_unit_test(a_new_declared_ca_ends_the_backoff),
                cmocka_unit_test(a_declared_root_gets_a_warning_and_can_be_dropped),
                cmocka_unit_test(a_dropped_ca_is_no_way_back_from_an_issuer),
                cmocka_unit_test(a_user_is_refused_another_subject),
                cmocka_unit_test(a_pending_request_outlasts_the_daemon),
                cmocka_unit_test(a_certificate_that_ends_no_later_restarts_no_node),
                cmocka_unit_test(no_node_restarts_for_a_ca_whose_secret_is_missing),
                cmocka_unit_test(a_lost_or_damaged_ca_secret_changes_no_trust),
                cmocka_unit_test(a_new_ca_is_trusted_before_it_is_shown),
                cmocka_unit_test(an_issuer_may_change_its_ca_before_the_secret),
                cmocka_unit_test(a_second_declared_ca_is_trusted_for_as_long_as_it_is_shown),
                cmocka_unit_test(a_kraft_cluster_goes_to_an_issuer_and_back),
                cmocka_unit_test(the_way_to_an_issuer_and_back_outlasts_crashes),
                cmocka_unit_test(a_cluster_with_zookeeper_goes_to_an_issuer_and_back),
                cmocka_unit_test(clients_get_both_cas_and_a_faulty_issuer_can_be_taken_back),
                cmocka_unit_test(a_renewal_waits_for_clients_until_its_last_tenth),
                cmocka_unit_test(an_issuer_that_signs_nothing_can_be_taken_back_after_the_grace),
                cmocka_unit_test(a_certificate_is_renewed_before_its_chain_expires),
                cmocka_unit_test(a_name_that_0_4_left_out_waits_for_the_renewal),
                cmocka_unit_test(a_node_advertises_no_name_that_its_certificate_lacks),
                cmocka_unit_test(a_host_asks_for_real_names_that_look_like_those_of_services),
                cmocka_unit_test(clients_get_a_new_name_only_when_its_broker_has_it),
                cmocka_unit_test(a_name_that_is_never_signed_lets_no_certificate_expire),
                cmocka_unit_test(a_new_name_does_not_end_the_grace_period),
                cmocka_unit_test(the_way_back_from_a_root_of_version_1_leaves_clients_their_time),
                cmocka_unit_test(a_deleted_cluster_leaves_no_request),
                cmocka_unit_test(each_roll_of_a_change_of_issuer_is_a_procedure),
                cmocka_unit_test(a_cluster_that_would_admit_strangers_is_refused),
                cmocka_unit_test(
                        no_node_trusts_a_shared_ca_while_the_usual_subjects_are_super_users),
                cmocka_unit_test(authorization_stays_until_the_shared_ca_is_no_longer_trusted),
                cmocka_unit_test(one_ca_in_both_roles_and_a_cluster_issuer_get_warnings),
                cmocka_unit_test(a_recorded_pass_has_no_key_of_a_request),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
