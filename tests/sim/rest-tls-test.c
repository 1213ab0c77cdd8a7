/* Mutual TLS for Connect's REST API. At each start of a worker, the world checks that all workers
 * can forward to each other. MILLRACE_SIM_TEST=NAME runs one of the tests. */

#include "sim/world/workers.h"
#include "small-cluster.h"

#define DAY (86400 * SIM_SEC)
#define CONNECT(annotations, replicas)                                                             \
        "{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: c, annotations: "  \
        "{" annotations "}}, spec: {version: 3.9.1, bootstrapServers: 'k:1', replicas: " replicas  \
        "}}"
#define ON "millrace.io/rest-mtls: 'true'"
#define OFF "millrace.io/rest-mtls: 'false'"

typedef struct Files {
        MrBuf certificate, trust;
} Files;

static void files_done(Files *files) {
        mr_buf_done(&files->certificate);
        mr_buf_done(&files->trust);
}
#define _cleanup_files_ _cleanup_(files_done) Files

static Files files_of(Sim *sim) {
        Files files = {};

        assert_true(sim_secret(sim, "c-connect-admin", "admin.crt", &files.certificate));
        assert_true(sim_secret(sim, "c-connect-rest-ca-cert", "ca.crt", &files.trust));
        return files;
}

static size_t count_admitting(const Sim *sim, const char *certificate, const char *trust) {
        size_t n = 0;

        for (size_t i = 0; i < sim->n_nodes; i++)
                n += sim->nodes[i]->running && sim_worker_admits(sim->nodes[i], certificate, trust);
        return n;
}

static bool status_has(Sim *sim, const char *text) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "KafkaConnect", "c");
        _cleanup_buf_ MrBuf json = {};

        mr_json_write(status, 0, &json);
        return strstr(mr_buf_text(&json), text);
}

static size_t count_starts(const Sim *sim) {
        size_t n = 0;

        for (const char *at = mr_buf_text(&sim->trace); (at = strstr(at, " starts\n")); at++)
                n++;
        return n;
}

static void settle(Sim *sim) {
        sim_run(sim, SIM_SEC);
        if (sim_settle(sim, 600))
                return;
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "KafkaConnect", "c");
        _cleanup_buf_ MrBuf text = {};
        mr_json_write(plan, 0, &text);
        fprintf(stderr, "%s\n%s\n", mr_buf_text(&sim->trace), mr_buf_text(&text));
        fail_msg("the workers do not settle: %s", sim->violation ?: "see the plan");
}

/* Returns how many processes have started for it. */
static size_t apply(Sim *sim, const char *yaml) {
        size_t before = count_starts(sim);

        sim_apply(sim, yaml);
        settle(sim);
        return count_starts(sim) - before;
}

static void assert_locked(Sim *sim) {
        _cleanup_files_ files = files_of(sim);

        assert_int_equal(count_admitting(sim, NULL, NULL), 0);
        assert_int_equal(count_admitting(sim, NULL, files.trust.data), 0);
        assert_int_equal(count_admitting(sim, files.certificate.data, files.trust.data),
                         sim->n_nodes);
        assert_true(status_has(sim, "\"url\":\"https://h1.example.com:8083\""));
        assert_false(status_has(sim, "RestApiOpen"));
}

static void assert_open(Sim *sim) {
        assert_int_equal(count_admitting(sim, NULL, NULL), sim->n_nodes);
        assert_true(status_has(sim, "\"url\":\"http://h1.example.com:8083\""));
        for (size_t i = 0; i < mr_tree_size(sim->instances); i++)
                assert_null(mr_tree_get(mr_tree_get(mr_tree_at(sim->instances, i), "files"),
                                        "rest.pem"));
}

static void new_workers_start_with_tls(void **state) {
        assert_int_equal(apply(*state, CONNECT(ON, "2")), 2);
        assert_locked(*state);
        assert_int_equal(apply(*state, CONNECT(ON, "3")), 1);
        assert_locked(*state);
        sim_check_settled(*state);
}

static bool plan_warns(Sim *sim, const char *yaml) {
        _cleanup_(mr_tree_freep) MrTree *previews = sim_preview(sim, yaml);

        return mr_tree_element(mr_tree_get(mr_tree_at(previews, 0), "warnings"), "reason",
                               "RestApiOpen");
}

static void running_workers_switch_tls_on_and_off(void **state) {
        Sim *sim = *state;

        apply(sim, CONNECT("", "3"));
        assert_false(sim_secret(sim, "c-connect-rest-ca", "ca.key", &(MrBuf){}));
        assert_int_equal(apply(sim, CONNECT(ON, "3")), 5);
        assert_locked(sim);
        _cleanup_files_ first = files_of(sim);
        assert_false(plan_warns(sim, CONNECT(ON, "4")));
        assert_true(plan_warns(sim, CONNECT("", "3")));
        assert_true(plan_warns(sim, CONNECT(OFF, "3")));
        assert_int_equal(apply(sim, CONNECT("", "3")), 5);
        assert_false(status_has(sim, "RestApiOpen"));
        assert_open(sim);
        sim_check_settled(sim);
        apply(sim, CONNECT(ON, "3"));
        assert_int_equal(count_admitting(sim, first.certificate.data, first.trust.data), 3);
}

static void a_single_worker_restarts_once_for_tls(void **state) {
        apply(*state, CONNECT("", "1"));
        assert_int_equal(apply(*state, CONNECT(ON, "1")), 1);
        assert_locked(*state);
        assert_int_equal(apply(*state, CONNECT(OFF, "1")), 1);
        assert_open(*state);
}

static void crashes_and_second_thoughts_never_break_forwarding(void **state) {
        static const char *const specs[] = {CONNECT(ON, "3"), CONNECT(OFF, "3")};
        Sim *sim = *state;

        apply(sim, CONNECT("", "3"));
        for (size_t i = 0; i < 60 && !sim->violation; i++) {
                sim_apply(sim, specs[sim_random(sim, MR_ELEMENTS(specs))]);
                sim_run(sim, sim_random(sim, 12 * SIM_SEC));
                if (sim_chance(sim, 20))
                        sim_crash(sim);
                SimNode *node = sim->nodes[sim_random(sim, sim->n_nodes)];
                if (sim_chance(sim, 30) && node->state == SIM_RUNNING)
                        sim_node_restart(sim, node, 100 * SIM_MSEC);
        }
        apply(sim, specs[0]);
        assert_locked(sim);
}

static void a_held_worker_keeps_the_api_open_and_the_status_says_so(void **state) {
        Sim *sim = *state;

        apply(sim, CONNECT("", "2"));
        sim_hold(sim, "c-connect-1", "a test");
        sim_apply(sim, CONNECT(ON, "2"));
        sim_run(sim, 120 * SIM_SEC);
        assert_true(status_has(sim, "RestApiOpen"));
        sim_release(sim, "c-connect-1");
        settle(sim);
        assert_locked(sim);
}

static void a_typo_opens_no_api(void **state) {
        static const char *const typos[] = {CONNECT("millrace.io/rest-mtls: ture", "2"),
                                            CONNECT("millrace.io/rest-mtls: ''", "2"),
                                            CONNECT("millrace.io/rest-tls: 'true'", "2")};
        Sim *sim = *state;

        sim_apply(sim, typos[0]);
        sim_run(sim, 60 * SIM_SEC);
        assert_int_equal(sim->n_nodes, 0);
        for (size_t i = 0; i < MR_ELEMENTS(typos); i++) {
                apply(sim, CONNECT(ON, "2"));
                sim_apply(sim, typos[i]);
                sim_run(sim, 60 * SIM_SEC);
                assert_true(status_has(sim, "does not say whether the REST API needs"));
        }
        assert_int_equal(count_starts(sim), 2);
        assert_int_equal(count_admitting(sim, NULL, NULL), 0);
}

static void certificates_of_the_api_renew_before_they_end(void **state) {
        Sim *sim = *state;

        apply(sim, CONNECT(ON, "2"));
        for (size_t i = 0; i < 40; i++) {
                sim->now += 20 * DAY;
                assert_locked(sim);
                sim_run(sim, 60 * SIM_SEC);
                settle(sim);
        }
}

static void workers_get_new_certificates_after_theirs_have_ended(void **state) {
        Sim *sim = *state;

        apply(sim, CONNECT(ON, "2"));
        sim_stop(sim);
        sim->now += 400 * DAY;
        sim->refuses_ended = true;
        sim_start(sim);
        sim_run(sim, 120 * SIM_SEC);
        settle(sim);
        assert_locked(sim);
}

static void a_new_ca_key_shuts_out_old_copies(void **state) {
        Sim *sim = *state;

        apply(sim, CONNECT(ON ", millrace.io/ca-grace-period: '0'", "2"));
        _cleanup_files_ old = files_of(sim);
        apply(sim, "{apiVersion: v1, kind: Secret, metadata: {name: c-connect-rest-ca, "
                   "annotations: {strimzi.io/force-replace: 'true'}}}");
        assert_locked(sim);
        _cleanup_files_ new = files_of(sim);
        assert_int_equal(count_admitting(sim, old.certificate.data, new.trust.data), 0);
}

static void the_secrets_of_the_api_go_with_the_resource(void **state) {
        static const char *const values[][2] = {{"c-connect-rest-ca", "ca.key"},
                                                {"c-connect-rest-trust", "rest-ca.crt"},
                                                {"c-connect-admin", "admin.key"},
                                                {"c-connect-0-rest", "worker.key"},
                                                {"c-connect-1-rest", "worker.key"}};
        _cleanup_(mr_buf_wipe) MrBuf value = {};
        Sim *sim = *state;

        apply(sim, CONNECT(ON, "2"));
        for (size_t i = 0; i < MR_ELEMENTS(values); i++)
                assert_true(sim_secret(sim, values[i][0], values[i][1], &value));
        apply(sim, CONNECT(OFF, "1"));
        sim_delete(sim, "KafkaConnect", "c");
        settle(sim);
        for (size_t i = 0; i < MR_ELEMENTS(values); i++)
                if (sim_secret(sim, values[i][0], values[i][1], &value))
                        fail_msg("%s stays", values[i][0]);
        apply(sim, CONNECT(ON, "2"));
        assert_locked(sim);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST_EMPTY(new_workers_start_with_tls),
                TEST_EMPTY(running_workers_switch_tls_on_and_off),
                TEST_EMPTY(a_single_worker_restarts_once_for_tls),
                TEST_EMPTY(crashes_and_second_thoughts_never_break_forwarding),
                TEST_EMPTY(a_held_worker_keeps_the_api_open_and_the_status_says_so),
                TEST_EMPTY(a_typo_opens_no_api),
                TEST_EMPTY(certificates_of_the_api_renew_before_they_end),
                TEST_EMPTY(workers_get_new_certificates_after_theirs_have_ended),
                TEST_EMPTY(a_new_ca_key_shuts_out_old_copies),
                TEST_EMPTY(the_secrets_of_the_api_go_with_the_resource),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
