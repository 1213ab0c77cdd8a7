/* Restarts: who has a say in them, and what is done when that is not told. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "unit/platforms/kubernetes/apply/applied.h"

/* How many evictions and deletions were asked for. */
static void assert_restart(World *w, const char *status, size_t evictions, size_t deletions) {
        MrAction action = {.verb = MR_VERB_RESTART, .ns = "d", .node = "n"};
        size_t evicted = fake_api_heard(w->api, EVICTION),
               deleted = fake_api_heard(w->api, "DELETE /api/v1/namespaces/d/pods/n-0");

        if (status)
                fake_api_answer(w->api, (FakeAnswer){.request = EVICTION,
                                                     .status = status,
                                                     .body = w->words ? w->words
                                                                      : "{\"message\": \"no\"}"});
        w->is_done = false;
        assert_int_equal(kubernetes_apply(&w->platform, &action, 1, on_applied, w, NULL), 0);
        while (!w->is_done)
                assert_true(sd_event_run(w->platform.event, 20 * SEC) > 0);
        assert_int_equal(fake_api_heard(w->api, EVICTION) - evicted, evictions);
        assert_int_equal(fake_api_heard(w->api, "DELETE /api/v1/namespaces/d/pods/n-0") - deleted,
                         deletions);
}

static void a_node_that_runs_restarts_when_its_budget_allows_it(void **state) {
        World *w = *state;
        Object *pod = put(w, "Pod", READY_POD);

        assert_restart(w, "429 Too Many Requests", 1, 0);
        assert_true(w->r < 0);
        assert_restart(w, "201 Created", 1, 0);
        assert_int_equal(w->r, 0);
        assert_non_null(
                strstr(fake_api_last(w->api, EVICTION), "{\"preconditions\":{\"uid\":\"u\"}}"));
        assert_true(pod->is_deleting);
}

static void the_first_eviction_of_a_batch_decides_for_all_its_pods(void **state) {
        static const char *const answers[] = {"429 Too Many Requests", "201 Created"};
        MrAction actions[] = {{.verb = MR_VERB_RESTART, .ns = "d", .node = "n"},
                              {.verb = MR_VERB_RESTART, .ns = "d", .node = "m"}};
        char other[] = READY_POD;
        World *w = *state;

        *strstr(other, "n-0") = 'm';
        (void) put(w, "Pod", READY_POD);
        (void) put(w, "Pod", other);
        for (size_t i = 0; i < MR_ELEMENTS(answers); i++) {
                fake_api_answer(
                        w->api,
                        (FakeAnswer){.request = EVICTION, .status = answers[i], .body = "{}"});
                w->is_done = false;
                assert_int_equal(kubernetes_apply(&w->platform, actions, 2, on_applied, w, NULL),
                                 0);
                while (!w->is_done)
                        assert_true(sd_event_run(w->platform.event, 20 * SEC) > 0);
                assert_int_equal(fake_api_heard(w->api, "DELETE /api/v1/namespaces/d/pods/m-0"), i);
        }
        assert_int_equal(fake_api_heard(w->api, "POST /api/v1/namespaces/d/pods/m-0/eviction"), 0);
}

/* However long that of its set is, which holds when a whole cluster ends. */
static void it_has_the_time_a_restart_may_take(void **state) {
        World *w = *state;

        (void) put(w, "StatefulSet",
                   "{\"apiVersion\": \"apps/v1\", \"kind\": \"StatefulSet\", \"metadata\": "
                   "{\"namespace\": \"d\", \"name\": \"n\", \"uid\": \"v\", \"resourceVersion\": "
                   "\"2\", \"annotations\": {\"millrace.io/stop-seconds\": \"300\"}, "
                   "\"managedFields\": [{\"manager\": \"millrace\", \"operation\": \"Apply\", "
                   "\"fieldsV1\": {\"f:metadata\": {\"f:annotations\": "
                   "{\"f:millrace.io/stop-seconds\": {}}}}}]}}");
        (void) put(w, "Pod", READY_POD);
        assert_restart(w, "201 Created", 1, 0);
        assert_non_null(strstr(fake_api_last(w->api, EVICTION), "\"gracePeriodSeconds\":300"));
}

static void a_server_without_evictions_is_asked_for_a_deletion(void **state) {
        static const char *const answers[] = {"404 Not Found", "405 No"};
        World *w = *state;

        for (size_t i = 0; i < MR_ELEMENTS(answers); i++) {
                (void) put(w, "Pod", READY_POD);
                assert_restart(w, answers[i], 1, 1);
                assert_int_equal(w->r, 0);
        }
}

/* It has not asked the budget, and a deletion would not either. */
static void a_server_that_is_not_well_is_asked_again(void **state) {
        static const char *const answers[] = {"500 No", "502 No", "504 No", "400 No", "422 No"};
        World *w = *state;
        Object *pod = put(w, "Pod", READY_POD);

        for (size_t i = 0; i < MR_ELEMENTS(answers); i++) {
                assert_restart(w, answers[i], 1, 0);
                assert_int_equal(w->r, -EAGAIN);
                /* However long that goes on. */
                pod->refused_usec = pod->refused_last_usec = 1;
        }
        assert_restart(w, "409 Conflict", 1, 0);
        assert_int_equal(w->r, -ESTALE);
        assert_false(pod->is_deleting);
        assert_restart(w, "201 Created", 1, 0);
        assert_int_equal(w->r, 0);
}

/* No right to it, or several budgets: a minute is enough to see that it stays so. */
static void an_eviction_that_is_never_decided_is_a_deletion_in_the_end(void **state) {
        static const char *const answers[] = {"403 Forbidden", "500 No"};
        World *w = *state;

        w->words = "{\"message\": \"This pod has more than one PodDisruptionBudget, which ...\"}";
        for (size_t i = 0; i < MR_ELEMENTS(answers); i++) {
                Object *pod = put(w, "Pod", READY_POD);
                pod->refused_usec = pod->refused_last_usec = 0;
                assert_restart(w, answers[i], 1, 0);
                assert_int_equal(w->r, -EAGAIN);
                pod->refused_usec -= 61 * SEC;
                assert_restart(w, answers[i], 1, 1);
                assert_int_equal(w->r, 0);
        }
}

/* Some have a budget of nothing, so that a drain is left to us. */
static void a_budget_that_allows_nothing_ever_stops_nobody(void **state) {
        World *w = *state;
        Object *pod = put(w, "Pod", READY_POD);

        assert_restart(w, "429 Too Many Requests", 1, 0);
        pod->refused_usec -= 61 * SEC;
        assert_restart(w, "429 Too Many Requests", 1, 1);
        assert_int_equal(w->r, 0);
        (void) put(w, "Pod", READY_POD);
        (void) put(
                w, "PodDisruptionBudget",
                "{\"apiVersion\": \"policy/v1\", \"kind\": \"PodDisruptionBudget\", \"metadata\": "
                "{\"namespace\": \"d\", \"name\": \"b\", \"uid\": \"v\", \"resourceVersion\": "
                "\"2\", \"managedFields\": [{\"manager\": \"millrace\", \"operation\": "
                "\"Apply\", \"fieldsV1\": {\"f:spec\": {\"f:maxUnavailable\": {}}}}]}, "
                "\"spec\": {\"maxUnavailable\": 0}}");
        assert_restart(w, NULL, 0, 1);
}

#define BUDGET(ns, n)                                                                              \
        "{\"apiVersion\": \"policy/v1\", \"kind\": \"PodDisruptionBudget\", \"metadata\": "        \
        "{\"namespace\": \"" ns                                                                    \
        "\", \"name\": \"b\", \"uid\": \"v\", \"resourceVersion\": \"2\", "                        \
        "\"managedFields\": [{\"manager\": \"millrace\", \"operation\": \"Apply\", \"fieldsV1\": " \
        "{\"f:spec\": {\"f:maxUnavailable\": {}}}}]}, \"spec\": {\"maxUnavailable\": " n "}}"

static void nor_does_one_of_another_namespace(void **state) {
        World *w = *state;

        (void) put(w, "Pod", READY_POD);
        (void) put(w, "PodDisruptionBudget", BUDGET("e", "0"));
        (void) put(w, "PodDisruptionBudget", BUDGET("d", "1"));
        assert_restart(w, "201 Created", 1, 0);
}

/* Between two drains it may have allowed something. */
static void only_a_budget_that_refuses_on_end_is_passed_over(void **state) {
        World *w = *state;
        Object *pod = put(w, "Pod", READY_POD);

        assert_restart(w, "429 Too Many Requests", 1, 0);
        pod->refused_usec -= 200 * SEC;
        pod->refused_last_usec -= 100 * SEC;
        assert_restart(w, "429 Too Many Requests", 1, 0);
        assert_int_equal(w->r, -EAGAIN);
}

static void a_budget_of_another_cluster_says_nothing(void **state) {
        World *w = *state;

        (void) put(w, "Pod", READY_POD);
        (void) put(
                w, "PodDisruptionBudget",
                "{\"apiVersion\": \"policy/v1\", \"kind\": \"PodDisruptionBudget\", \"metadata\": "
                "{\"namespace\": \"d\", \"name\": \"b\", \"uid\": \"v\", \"resourceVersion\": "
                "\"2\", \"labels\": {\"app.kubernetes.io/instance\": \"other\"}, "
                "\"managedFields\": "
                "[{\"manager\": \"millrace\", \"operation\": \"Apply\", \"fieldsV1\": "
                "{\"f:metadata\": {\"f:labels\": {\"f:app.kubernetes.io/instance\": {}}}, "
                "\"f:spec\": "
                "{\"f:maxUnavailable\": {}}}}]}, \"spec\": {\"maxUnavailable\": 0}}");
        assert_restart(w, "201 Created", 1, 0);
}

#define POD_OF(group, version)                                                                     \
        "{\"metadata\": {\"namespace\": \"d\", \"name\": \"n-0\", \"uid\": \"u\", "                \
        "\"resourceVersion\": \"" version "\", \"labels\": {\"group\": \"" group                   \
        "\"}}, \"status\": {\"conditions\": [{\"type\": \"Ready\", \"status\": \"True\"}]}}"

static void a_zero_budget_applies_only_to_its_own_pods(void **state) {
        World *w = *state;

        (void) put(w, "PodDisruptionBudget",
                   "{\"metadata\": {\"namespace\": \"d\", \"name\": \"b\", \"uid\": \"v\", "
                   "\"resourceVersion\": \"2\", \"managedFields\": [{\"manager\": \"millrace\", "
                   "\"operation\": \"Apply\", \"fieldsV1\": {\"f:spec\": {}}}]}, \"spec\": "
                   "{\"maxUnavailable\": 0, \"selector\": {\"matchLabels\": {\"group\": "
                   "\"quorum\"}}}}");
        (void) put(w, "Pod", POD_OF("brokers", "3"));
        assert_restart(w, "429 Too Many Requests", 1, 0);
        (void) put(w, "Pod", POD_OF("quorum", "4"));
        assert_restart(w, NULL, 0, 1);
}

static void a_pod_that_is_not_ready_is_deleted(void **state) {
        World *w = *state;

        (void) put(w, "Pod",
                   "{\"metadata\": {\"namespace\": \"d\", \"name\": \"n-0\", \"uid\": \"u\", "
                   "\"resourceVersion\": \"2\"}}");
        assert_restart(w, NULL, 0, 1);
}

int main(void) {
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
        const struct CMUnitTest tests[] = {
                TEST(a_node_that_runs_restarts_when_its_budget_allows_it),
                TEST(it_has_the_time_a_restart_may_take),
                TEST(the_first_eviction_of_a_batch_decides_for_all_its_pods),
                TEST(a_server_without_evictions_is_asked_for_a_deletion),
                TEST(a_server_that_is_not_well_is_asked_again),
                TEST(an_eviction_that_is_never_decided_is_a_deletion_in_the_end),
                TEST(a_budget_that_allows_nothing_ever_stops_nobody),
                TEST(nor_does_one_of_another_namespace),
                TEST(only_a_budget_that_refuses_on_end_is_passed_over),
                TEST(a_budget_of_another_cluster_says_nothing),
                TEST(a_zero_budget_applies_only_to_its_own_pods),
                TEST(a_pod_that_is_not_ready_is_deleted),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
