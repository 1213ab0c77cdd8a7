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

#define NO_BUDGET                                                                                  \
        "{\"message\": \"Cannot evict pod as it would violate the pod's disruption budget.\"}"

/* How many evictions and deletions were asked for. */
static void assert_restart(World *w, const char *status, size_t evictions, size_t deletions) {
        MrAction action = {.verb = MR_VERB_RESTART, .ns = "d", .node = "n"};
        size_t evicted = fake_api_heard(w->api, EVICTION),
               deleted = fake_api_heard(w->api, "DELETE /api/v1/namespaces/d/pods/n-0");

        if (status)
                fake_api_answer(w->api, (FakeAnswer){.request = EVICTION,
                                                     .status = status,
                                                     .body = w->words ?: NO_BUDGET});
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

        w->words = "{\"message\": \"no\"}";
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
                pod->refusals.first_usec = pod->refusals.last_usec = 1;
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
                pod->refusals.first_usec = pod->refusals.last_usec = 0;
                assert_restart(w, answers[i], 1, 0);
                assert_int_equal(w->r, -EAGAIN);
                pod->refusals.first_usec -= 61 * SEC;
                assert_restart(w, answers[i], 1, 1);
                assert_int_equal(w->r, 0);
        }
}

/* Some have a budget of nothing, so that a drain is left to us. */
static void a_budget_that_allows_nothing_ever_stops_nobody(void **state) {
        World *w = *state;
        Object *pod = put(w, "Pod", READY_POD);

        assert_restart(w, "429 Too Many Requests", 1, 0);
        pod->refusals.first_usec -= 61 * SEC;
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
        pod->refusals.first_usec -= 200 * SEC;
        pod->refusals.last_usec -= 100 * SEC;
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

static void a_budget_that_keeps_drains_waiting_holds_no_restart(void **state) {
        World *w = *state;

        (void) put(
                w, "PodDisruptionBudget",
                "{\"metadata\": {\"namespace\": \"d\", \"name\": \"b\", \"uid\": \"v\", "
                "\"resourceVersion\": \"2\", \"annotations\": {\"millrace.io/closed\": \"true\"}, "
                "\"managedFields\": [{\"manager\": \"millrace\", \"operation\": \"Apply\", "
                "\"fieldsV1\": {\"f:metadata\": {\"f:annotations\": {\"f:millrace.io/closed\": "
                "{}}}, "
                "\"f:spec\": {}}}]}, \"spec\": {\"minAvailable\": 3}}");
        (void) put(w, "Pod", READY_POD);
        assert_restart(w, NULL, 0, 1);
}

static void a_pod_that_is_not_ready_is_deleted(void **state) {
        World *w = *state;

        (void) put(w, "Pod",
                   "{\"metadata\": {\"namespace\": \"d\", \"name\": \"n-0\", \"uid\": \"u\", "
                   "\"resourceVersion\": \"2\"}}");
        assert_restart(w, NULL, 0, 1);
}

/* Strimzi's Drain Cleaner answers 500. A webhook that names no code gives 400. */
static void a_pod_whose_eviction_a_webhook_denies_is_deleted_after_a_minute(void **state) {
        static const char *const answers[] = {"500 No", "400 No", "404 No"};
        World *w = *state;

        w->words = "{\"message\": \"admission webhook \\\"drain\\\" denied the request: no\"}";
        for (size_t i = 0; i < MR_ELEMENTS(answers); i++) {
                Object *pod = put(w, "Pod", READY_POD);
                assert_restart(w, answers[i], 1, 0);
                pod->refusals.first_usec -= 61 * SEC;
                assert_restart(w, answers[i], 1, 1);
                assert_int_equal(w->r, 0);
        }
}

static void a_throttled_eviction_never_becomes_a_deletion(void **state) {
        World *w = *state;
        Object *pod = put(w, "Pod", READY_POD);

        w->words = "Too many requests, please try again later.\n";
        assert_restart(w, "429 Too Many Requests", 1, 0);
        pod->refusals.first_usec -= 61 * SEC;
        assert_restart(w, "429 Too Many Requests", 1, 0);
        assert_int_equal(w->r, -EAGAIN);
}

/* The watch then reports nothing new, so the node would stay running and be restarted again. */
static void an_evicted_pod_is_observed_again(void **state) {
        World *w = *state;
        Cache *cache = &w->platform.cache;

        (void) put(w, "Pod", READY_POD);
        cache->observed.changes = mr_tree_new_map();
        assert_restart(w, "201 Created", 1, 0);
        assert_string_equal(mr_tree_key(cache->observed.changes, 0) ?: "", "Pod/d/n-0");
}

#define SERVING_POD(status)                                                                        \
        "{\"metadata\": {\"namespace\": \"d\", \"name\": \"n-0\", \"uid\": \"u\", "                \
        "\"resourceVersion\": \"3\"}, \"spec\": {\"containers\": [{\"name\": \"fish\", "           \
        "\"resources\": {\"limits\": {\"memory\": \"2Gi\"}}}, {\"name\": \"mesh\", "               \
        "\"resources\": {\"limits\": {\"memory\": \"1Gi\"}}}]}, \"status\": {" status "}}"

static void a_node_that_serves_beside_a_broken_sidecar_is_evicted(void **state) {
        World *w = *state;

        (void) put(w, "Pod",
                   SERVING_POD("\"containerStatuses\": [{\"name\": \"fish\", \"ready\": true}, "
                               "{\"name\": \"mesh\", \"ready\": false}]"));
        assert_restart(w, "429 Too Many Requests", 1, 0);
}

#define TRIAL "POST /api/v1/namespaces/d/pods?dryRun=All"
#define QUOTA(requested, used)                                                                     \
        "pods \\\"n-0\\\" is forbidden: exceeded quota: q, requested: limits.memory=" requested    \
        ",pods=1, used: limits.memory=" used ",pods=3, limited: limits.memory=10Gi,pods=3"

static void put_set_and_pod(World *w, const char *pod) {
        cache_drop(&w->platform.cache, api_kind_of_manifest("Pod"), "d", "n-0");
        fake_api_answer(w->api,
                        (FakeAnswer){.request = "GET /apis/apps/v1/namespaces/d/statefulsets/n",
                                     .body = "{\"spec\": {\"template\": {\"spec\": "
                                             "{\"containers\": [{\"image\": \"next\"}]}}}}"});
        fake_api_answer(w->api,
                        (FakeAnswer){.request = "GET /api/v1/namespaces/d/pods/n-0", .body = pod});
        (void) put(w, "Pod", pod);
}

/* The old pod has 3Gi, and the quota still counts it. */
static void a_node_stops_only_if_its_next_pod_is_admitted(void **state) {
        static const struct {
                const char *status, *message;
                bool stops;
        } cases[] = {
                {"409 No", "pods \\\"n-0\\\" already exists", true},
                {"403 No", QUOTA("3Gi", "9Gi"), true},
                {"403 No", QUOTA("4Gi", "9Gi"), true},
                {"403 No", QUOTA("4100Mi", "9Gi"), false},
                {"403 No", QUOTA("3Gi", "11Gi"), false},
                {"403 No", "violates PodSecurity", false},
                {"500 No", "failed calling webhook", false},
                {"403 No", "User \\\"m\\\" cannot create resource \\\"pods\\\"", true},
                {"422 No", "denied request: system:serviceaccount:m:m is no controller", true},
                {"400 No", "admission webhook \\\"w\\\" does not support dry run", true},
                {"422 No", "denied request: pods need the label team", false},
        };
        World *w = *state;

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_free_ char *body = mr_strf("{\"message\": \"%s\"}", cases[i].message);
                put_set_and_pod(w, SERVING_POD("\"conditions\": [{\"type\": \"Ready\", "
                                               "\"status\": \"True\"}]"));
                fake_api_answer(
                        w->api,
                        (FakeAnswer){.request = TRIAL, .status = cases[i].status, .body = body});
                assert_restart(w, cases[i].stops ? "201 Created" : NULL, cases[i].stops, 0);
                assert_int_equal(w->r, cases[i].stops ? 0 : -EAGAIN);
        }
        assert_non_null(strstr(fake_api_last(w->api, TRIAL), "\"image\":\"next\""));
}

#define QUOTAS(spec, key, used, hard)                                                              \
        "{\"items\": [{\"metadata\": {\"name\": \"second\"}, \"spec\": {" spec "}, \"status\": "   \
        "{\"used\": {\"" key "\": \"" used "\"}, \"hard\": {\"" key "\": \"" hard "\"}}}]}"
#define CLASS(test)                                                                                \
        "\"scopeSelector\": {\"matchExpressions\": [{\"scopeName\": \"PriorityClass\", "           \
        "\"operator\": \"" test "\", \"values\": [\"high\"]}]}"
#define READY_SERVING_POD                                                                          \
        SERVING_POD("\"conditions\": [{\"type\": \"Ready\", \"status\": \"True\"}]")

static void put_template(World *w, const char *set) {
        cache_drop(&w->platform.cache, api_kind_of_manifest("Pod"), "d", "n-0");
        (void) put(w, "Pod", READY_SERVING_POD);
        fake_api_answer(w->api, (FakeAnswer){.request = "/statefulsets/n", .body = set});
}

/* The server names a quota that has room. The pod grows by 1Gi, and its sidecar is injected. */
static void a_node_stops_only_if_every_quota_has_room(void **state) {
        static const struct {
                const char *status, *body;
                bool stops;
                const char *request;
        } cases[] = {
                {NULL, QUOTAS("", "limits.memory", "9Gi", "10Gi"), true},
                {NULL, QUOTAS("", "limits.memory", "9500Mi", "10Gi"), false},
                {NULL, QUOTAS("", "memory", "9Gi", "10Gi"), false},
                {NULL, QUOTAS("", "count/pods", "3", "3"), true},
                {NULL, QUOTAS("", "pods", "3", "2"), false},
                {NULL, QUOTAS("", "services", "3", "2"), true},
                {NULL, QUOTAS("\"scopes\": [\"Terminating\"]", "pods", "3", "2"), true},
                {NULL, QUOTAS("\"scopes\": [\"NotBestEffort\"]", "pods", "3", "2"), false},
                {NULL, QUOTAS(CLASS("In"), "pods", "3", "3"), false},
                {NULL, QUOTAS(CLASS("NotIn"), "pods", "3", "2"), true},
                {"403 No", "{}", true},
                {"500 No", "{}", false},
                {NULL,
                 "{\"items\": [{\"status\": {\"total\": {\"used\": {\"pods\": \"3\"}, \"hard\": "
                 "{\"pods\": \"2\"}}}}]}",
                 false, "/appliedclusterresourcequotas"},
        };
        World *w = *state;

        fake_api_answer(w->api, (FakeAnswer){.request = "GET /api/v1/namespaces/d/pods/n-0",
                                             .body = READY_SERVING_POD,
                                             .repeats = true});
        fake_api_answer(w->api,
                        (FakeAnswer){TRIAL, "403 No", "{\"message\": \"" QUOTA("4Gi", "9Gi") "\"}",
                                     .repeats = true});
        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                put_template(w, "{\"spec\": {\"template\": {\"spec\": {\"priorityClassName\": "
                                "\"high\", \"containers\": "
                                "[{\"name\": \"fish\", \"resources\": {\"limits\": {\"memory\": "
                                "\"3Gi\"}}}]}}}}");
                fake_api_answer(w->api, (FakeAnswer){cases[i].request ?: "/resourcequotas",
                                                     cases[i].status, cases[i].body});
                assert_restart(w, cases[i].stops ? "201 Created" : NULL, cases[i].stops, 0);
        }
}

static void the_pin_of_an_scc_goes_if_the_next_pod_passes_only_without_it(void **state) {
        World *w = *state;

        for (int passes = 0; passes < 2; passes++) {
                put_template(w, "{\"spec\": {\"template\": {\"metadata\": {\"annotations\": "
                                "{\"openshift.io/required-scc\": \"a\"}}}}}");
                fake_api_answer(w->api, (FakeAnswer){"required-scc", "403 No", "{}"});
                fake_api_answer(w->api, (FakeAnswer){TRIAL, passes ? NULL : "403 No", "{}"});
                assert_restart(w, NULL, 0, 0);
                assert_int_equal(w->r, passes ? -EINPROGRESS : -EAGAIN);
                assert_int_equal(cache_pod(&w->platform.cache, "d", "n")->is_unpinned, passes);
        }
}

static void a_node_that_is_down_restarts_without_a_trial_of_its_next_pod(void **state) {
        World *w = *state;

        put_set_and_pod(w, SERVING_POD(""));
        assert_restart(w, NULL, 0, 1);
        assert_int_equal(fake_api_heard(w->api, TRIAL), 0);
}

int main(void) {
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
        const struct CMUnitTest tests[] = {
                TEST(a_pod_whose_eviction_a_webhook_denies_is_deleted_after_a_minute),
                TEST(a_throttled_eviction_never_becomes_a_deletion),
                TEST(an_evicted_pod_is_observed_again),
                TEST(a_node_that_serves_beside_a_broken_sidecar_is_evicted),
                TEST(a_node_stops_only_if_its_next_pod_is_admitted),
                TEST(a_node_stops_only_if_every_quota_has_room),
                TEST(the_pin_of_an_scc_goes_if_the_next_pod_passes_only_without_it),
                TEST(a_node_that_is_down_restarts_without_a_trial_of_its_next_pod),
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
                TEST(a_budget_that_keeps_drains_waiting_holds_no_restart),
                TEST(a_pod_that_is_not_ready_is_deleted),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
