/* Writes to a running pod, beside a policy that changes pods at each write. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "kubernetes/apply/pod-change.h"
#include "kubernetes/observe/observe.h"
#include "unit/platforms/kubernetes/apply/applied.h"

#define META(name) "\"metadata\": {\"namespace\": \"d\", \"name\": \"" name "\", "
#define POD_WITH(node, version, container, ready)                                                  \
        "{" META(node "-0") "\"uid\": \"u\", \"resourceVersion\": \"" version "\", "               \
                            "\"annotations\": {\"millrace.io/fingerprint\": \"f\"}, "              \
                            "\"ownerReferences\": [{\"kind\": "                                    \
                            "\"StatefulSet\", \"name\": \"" node                                   \
                            "\", \"controller\": true}]}, \"spec\": "                              \
                            "{\"containers\": [{\"name\": \"fish\", " container                    \
                            "}]}, \"status\": {\"conditions\": "                                   \
                            "[{\"type\": \"Ready\", \"status\": \"" ready "\"}]}}"
#define POD(node) POD_WITH(node, "2", "\"image\": \"a\"", "True")
#define MIRRORED(node) POD_WITH(node, "2", "\"image\": \"mirror/a\"", "True")
#define SET(node)                                                                                  \
        "{" META(node) "\"uid\": \"s\", \"resourceVersion\": \"2\"}, \"spec\": {\"template\": "    \
                       "{\"metadata\": {\"annotations\": {\"millrace.io/fingerprint\": "           \
                       "\"f\"}}}}, \"status\": "                                                   \
                       "{\"updateRevision\": \"new\"}}"
#define READ(node) "GET /api/v1/namespaces/d/pods/" node "-0"
#define TRIAL(node) "/pods/" node "-0?dryRun=All"
#define WRITE(node) "/pods/" node "-0?fieldManager"
#define LABEL "{\"labels\": {\"a\": \"b\"}}"

static void always(World *w, const char *request, const char *status, const char *body) {
        fake_api_answer(w->api, (FakeAnswer){request, status, body, .repeats = true});
}

static void once(World *w, const char *request, const char *status, const char *body) {
        fake_api_answer(w->api, (FakeAnswer){request, status, body});
}

static Object *put_n(World *w) {
        (void) put(w, "StatefulSet", SET("n"));
        always(w, READ("n"), NULL, POD("n"));
        return put(w, "Pod", POD("n"));
}

static void update(World *w, const char *body) {
        _cleanup_(mr_tree_freep) MrTree *tree = mr_json_parse(body);
        MrManifest manifest = {.kind = "Pod", .ns = "d", .name = "n-0", .body = tree};
        MrAction action = {.verb = MR_VERB_UPDATE, .manifest = &manifest, .ns = "d"};

        w->is_done = false;
        assert_int_equal(kubernetes_apply(&w->platform, &action, 1, on_applied, w, NULL), 0);
        while (!w->is_done)
                assert_true(sd_event_run(w->platform.event, 20 * SEC) > 0);
}

/* Also forgets the failures, as the passing of time would. */
static void finish_patches(World *w) {
        while (w->platform.pod_writes)
                assert_true(sd_event_run(w->platform.event, 20 * SEC) > 0);
        annotation_patches_done(&w->platform);
}

static void no_write_reaches_a_pod_whose_image_it_would_change(void **state) {
        World *w = *state;
        const Object *pod = put_n(w);

        always(w, TRIAL("n"), NULL, MIRRORED("n"));
        for (size_t i = 0; i < 5; i++) {
                pod_mark(&w->platform.cache, pod, NULL, NULL);
                if (i == 0)
                        revisions_update(&w->platform);
                else if (i == 1)
                        kubernetes_count_as(&w->platform, "d", "n", "g");
                else if (i == 2)
                        kubernetes_answer(&w->platform, "Pod", "d", "n-0", "request");
                else
                        update(w, i == 3 ? LABEL : "{\"cpu_limit\": \"1\"}");
                finish_patches(w);
                assert_int_equal(fake_api_heard(w->api, "PATCH"), i + 1);
                assert_int_equal(fake_api_heard(w->api, TRIAL("n")), i + 1);
                assert_non_null(strstr(mr_tree_get_string(pod->unwritable, "why"), "mirror/a"));
        }
        assert_int_equal(w->r, -EINPROGRESS);
}

static void count_warning(void *userdata, const MrError *err _unused_) {
        ++*(size_t *) userdata;
}

static void a_dropped_write_is_logged_once(void **state) {
        World *w = *state;
        size_t n_warnings = 0;

        (void) put_n(w);
        w->platform.warned = count_warning;
        w->platform.userdata = &n_warnings;
        always(w, TRIAL("n"), NULL, MIRRORED("n"));
        for (size_t i = 0; i < 2; i++) {
                revisions_update(&w->platform);
                finish_patches(w);
        }
        assert_int_equal(n_warnings, 1);
}

static void a_dropped_write_is_made_when_the_policy_has_gone(void **state) {
        World *w = *state;
        const Object *pod = put_n(w);

        once(w, TRIAL("n"), NULL, MIRRORED("n"));
        always(w, "PATCH", NULL, POD("n"));
        for (size_t i = 0; i < 3; i++) {
                assert_int_equal(fake_api_heard(w->api, WRITE("n")), 0);
                revisions_update(&w->platform);
                finish_patches(w);
                assert_int_equal(pod->unwritable != NULL, i == 0);
        }
        assert_non_null(strstr(fake_api_last(w->api, WRITE("n")), "revision-hash\":\"new\""));
}

static void a_set_records_its_first_unwritable_pod_until_one_is_written(void **state) {
        static const char recorded[] =
                "{" META("n") "\"uid\": \"s\", \"resourceVersion\": \"3\", \"annotations\": "
                              "{\"millrace.io/unwritable-pod\": \"former\"}}}";
        World *w = *state;

        pod_mark(&w->platform.cache, put_n(w), NULL, "a policy");
        revisions_update(&w->platform);
        fake_api_wait(w->api, "unwritable-pod\":\"u\"", 1);
        finish_patches(w);

        /* A new daemon finds the successor of that pod. */
        cache_done(&w->platform.cache);
        const Object *pod = put_n(w), *set = put(w, "StatefulSet", recorded);
        pod_mark(&w->platform.cache, pod, NULL, "a policy");
        assert_string_equal(set->first_unwritable, "former");

        always(w, "PATCH", NULL, POD("n"));
        update(w, LABEL);
        fake_api_wait(w->api, "unwritable-pod\":null", 1);
        finish_patches(w);
}

static void a_change_by_another_client_marks_no_pod(void **state) {
        World *w = *state;
        const Object *pod = put_n(w);

        once(w, TRIAL("n"), NULL, POD_WITH("n", "3", "\"image\": \"other\"", "True"));
        update(w, LABEL);
        assert_int_equal(w->r, -ESTALE);
        assert_null(pod->unwritable);
}

/* The server refuses a policy's change of an immutable field. */
static void a_pod_that_takes_no_write_at_all_is_marked(void **state) {
        World *w = *state;
        const Object *pod = put_n(w);

        always(w, "PATCH", "422 No", "{\"message\": \"pod updates may not change fields\"}");
        update(w, LABEL);
        assert_int_equal(w->r, -EINPROGRESS);
        assert_non_null(pod->unwritable);
}

static void a_resize_that_would_change_more_is_not_made(void **state) {
        World *w = *state;
        const Object *pod = put_n(w);

        once(w, TRIAL("n"), NULL, POD("n"));
        once(w, "/resize?dryRun=All", NULL,
             POD_WITH("n", "2", "\"image\": \"a\", \"resources\": {\"limits\": {\"cpu\": \"20m\"}}",
                      "True"));
        update(w, "{\"cpu_limit\": \"1\"}");
        assert_true(w->r < 0 && pod->is_refused);
        assert_int_equal(fake_api_heard(w->api, "PATCH"), 2);
}

static void put_two_without_dry_runs(World *w, const char *other) {
        (void) put_n(w);
        (void) put(w, "StatefulSet", SET("m"));
        (void) put(w, "Pod", other);
        always(w, READ("m"), NULL, other);
        always(w, "dryRun=All", "400 No", "{\"message\": \"does not support dry run\"}");
}

static void without_dry_runs_one_pod_shows_the_policy_for_all(void **state) {
        World *w = *state;

        put_two_without_dry_runs(w, POD("m"));
        always(w, WRITE("n"), NULL, MIRRORED("n"));
        always(w, WRITE("m"), NULL, MIRRORED("m"));
        revisions_update(&w->platform);
        finish_patches(w);
        assert_int_equal(fake_api_heard(w->api, "-0?fieldManager"), 1);
}

static void without_dry_runs_harmless_writes_reach_all_pods(void **state) {
        World *w = *state;

        put_two_without_dry_runs(w, POD("m"));
        always(w, WRITE("n"), NULL, POD("n"));
        always(w, WRITE("m"), NULL, POD("m"));
        revisions_update(&w->platform);
        finish_patches(w);
        assert_int_equal(fake_api_heard(w->api, "-0?fieldManager"), 2);
}

static void without_dry_runs_no_pod_is_written_while_another_is_down(void **state) {
        World *w = *state;

        put_two_without_dry_runs(w, POD_WITH("m", "2", "\"image\": \"a\"", "False"));
        update(w, LABEL);
        assert_int_equal(w->r, -EAGAIN);
        assert_int_equal(fake_api_heard(w->api, WRITE("n")), 0);
}

#define SPEC(container) "{\"spec\": {\"containers\": [{\"name\": \"fish\"" container "}]}}"
#define SIZES(limits, requests)                                                                    \
        ", \"resources\": {\"limits\": {" limits "}, \"requests\": {" requests "}}"
#define CPU(amount) "\"cpu\": \"" amount "\""
#define GIB "\"memory\": \"1Gi\""
#define RESTARTS(name)                                                                             \
        ", \"resizePolicy\": [{\"resourceName\": \"" name                                          \
        "\", \"restartPolicy\": \"RestartContainer\"}]"

static void only_the_sizes_that_were_asked_for_may_differ(void **state _unused_) {
        static const struct {
                const char *before, *patch, *tried;
                bool is_harmless;
        } cases[] = {
                {SPEC(""), "{}", SPEC(SIZES(CPU("1"), "")), false},
                {SPEC(""), SPEC(SIZES(CPU("1000m"), "")), SPEC(SIZES(CPU("1"), CPU("1"))), true},
                {SPEC(""), SPEC(SIZES(CPU("1"), "")), SPEC(SIZES(CPU("1") "," GIB, "")), false},
                {SPEC(SIZES(GIB, CPU("1"))), SPEC(SIZES(CPU("2"), "")),
                 SPEC(SIZES(CPU("2") "," GIB, CPU("1"))), true},
                {SPEC(RESTARTS("cpu")), SPEC(SIZES(CPU("2"), "")),
                 SPEC(RESTARTS("cpu") SIZES(CPU("2"), "")), false},
                {SPEC(RESTARTS("memory")), SPEC(SIZES(CPU("2"), "")),
                 SPEC(RESTARTS("memory") SIZES(CPU("2"), "")), true},
                {"{\"spec\": {\"initContainers\": [{\"name\": \"mesh\", \"image\": \"a\"}]}}", "{}",
                 "{\"spec\": {\"initContainers\": [{\"name\": \"mesh\", \"image\": \"b\"}]}}",
                 false},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(mr_tree_freep) MrTree *before = mr_json_parse(cases[i].before),
                                                *patch = mr_json_parse(cases[i].patch),
                                                *tried = mr_json_parse(cases[i].tried);
                _cleanup_free_ char *why = pod_change_beyond(before, patch, tried);
                assert_true(before && patch && tried);
                assert_int_equal(!why, cases[i].is_harmless);
        }
}

static void a_failed_pod_is_replaced_once_for_each_template(void **state) {
        static const struct {
                const char *revision, *owned, *volume;
                bool is_replaced;
        } cases[] = {
                {"old", ", \"f:spec\": {}", "data", true},
                {"new", ", \"f:spec\": {}", "other", false},
                {"new", "", "other", true}, /* it got that revision while it ran */
                {"new", "", "data", false}, /* and it has ephemeral storage */
        };
        MrAction action = {.verb = MR_VERB_START, .ns = "d", .node = "n"};
        World *w = *state;
        const Object *set = put(w, "StatefulSet", SET("n"));

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                size_t deleted = fake_api_heard(w->api, "DELETE");
                _cleanup_free_ char *pod = mr_strf(
                        "{" META("n-0") "\"uid\": \"u\", \"resourceVersion\": \"%zu\", \"labels\": "
                                        "{\"controller-revision-hash\": \"%s\"}, \"annotations\": "
                                        "{\"millrace.io/fingerprint\": \"f\"}, \"managedFields\": "
                                        "[{\"fieldsV1\": "
                                        "{\"f:metadata\": {\"f:labels\": "
                                        "{\"f:controller-revision-hash\": {}}}%s}}]}, "
                                        "\"spec\": {\"volumes\": [{\"name\": \"%s\", \"emptyDir\": "
                                        "{}}]}, "
                                        "\"status\": {\"phase\": \"Failed\"}}",
                        i + 1, cases[i].revision, cases[i].owned, cases[i].volume);
                assert_false(pod_lacks_revision(set, put(w, "Pod", pod)));
                w->is_done = false;
                assert_int_equal(kubernetes_apply(&w->platform, &action, 1, on_applied, w, NULL),
                                 0);
                while (!w->is_done)
                        assert_true(sd_event_run(w->platform.event, 20 * SEC) > 0);
                assert_int_equal(fake_api_heard(w->api, "DELETE") - deleted, cases[i].is_replaced);
        }
}

int main(void) {
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
        const struct CMUnitTest tests[] = {
                TEST(no_write_reaches_a_pod_whose_image_it_would_change),
                TEST(a_dropped_write_is_logged_once),
                TEST(a_dropped_write_is_made_when_the_policy_has_gone),
                TEST(a_set_records_its_first_unwritable_pod_until_one_is_written),
                TEST(a_change_by_another_client_marks_no_pod),
                TEST(a_pod_that_takes_no_write_at_all_is_marked),
                TEST(a_resize_that_would_change_more_is_not_made),
                TEST(without_dry_runs_one_pod_shows_the_policy_for_all),
                TEST(without_dry_runs_harmless_writes_reach_all_pods),
                TEST(without_dry_runs_no_pod_is_written_while_another_is_down),
                TEST(only_the_sizes_that_were_asked_for_may_differ),
                TEST(a_failed_pod_is_replaced_once_for_each_template),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
