/* Steps that an API server may refuse for good. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "unit/platforms/kubernetes/apply/applied.h"

static void update(World *w, const char *kind, const char *name, const char *body,
                   const char *payload) {
        _cleanup_(mr_tree_freep) MrTree *tree = NULL;

        assert_int_equal(mr_json_read(body, strlen(body), "test", &tree, NULL), 0);
        MrManifest manifest = {
                .kind = kind, .ns = "d", .name = name, .body = tree, .payload = payload};
        MrAction action = {.verb = MR_VERB_UPDATE, .manifest = &manifest, .ns = "d"};
        w->is_done = false;
        assert_int_equal(kubernetes_apply(&w->platform, &action, 1, on_applied, w, NULL), 0);
        while (!w->is_done)
                assert_true(sd_event_run(w->platform.event, 20 * SEC) > 0);
}

/* --- sizes of pods */

#define POD                                                                                        \
        "{\"apiVersion\": \"v1\", \"kind\": \"Pod\", \"metadata\": {\"namespace\": \"d\", "        \
        "\"name\": \"n-0\", \"uid\": \"u\", \"resourceVersion\": \"2\"}, \"spec\": "               \
        "{\"containers\": [{\"name\": \"fish\"}]}}"

static void admit_writes(World *w) {
        fake_api_answer(w->api, (FakeAnswer){.request = "/pods/n-0", .body = POD, .repeats = true});
}

static void resize(World *w) {
        update(w, "Pod", "n-0",
               "{\"cpu_request\": \"1\", \"memory_limit\": \"3Gi\", \"annotations\": "
               "{\"millrace.io/fingerprint\": \"digest a=1\"}}",
               NULL);
}

static void a_pod_gets_other_sizes_and_a_note_of_them(void **state) {
        World *w = *state;

        (void) put(w, "Pod", POD);
        admit_writes(w);
        fake_api_answer(
                w->api,
                (FakeAnswer){.request = "/resize?dryRun=All",
                             .body = "{\"spec\": {\"containers\": [{\"name\": \"fish\", "
                                     "\"resources\": {\"limits\": {\"memory\": \"3Gi\"}}}]}}"});
        resize(w);
        assert_int_equal(w->r, 0);
        const char *resized = fake_api_last(w->api, "PATCH /api/v1/namespaces/d/pods/n-0/resize?f");
        assert_non_null(strstr(resized, "application/strategic-merge-patch+json"));
        assert_non_null(strstr(resized, "{\"containers\":[{\"name\":\"fish\",\"resources\":"
                                        "{\"limits\":{\"memory\":\"3Gi\"},\"requests\":"
                                        "{\"cpu\":\"1\",\"memory\":\"3Gi\"}}}]}"));
        assert_non_null(strstr(fake_api_last(w->api, "/pods/n-0?"),
                               "{\"millrace.io/fingerprint\":\"digest a=1\"}"));
}

/* What others have changed meanwhile is not written. */
static void a_pod_gets_back_what_it_has_lost(void **state) {
        World *w = *state;

        (void) put(
                w, "Pod",
                "{\"apiVersion\": \"v1\", \"kind\": \"Pod\", \"metadata\": {\"namespace\": \"d\", "
                "\"name\": \"n-0\", \"uid\": \"u\", \"resourceVersion\": \"2\", \"labels\": "
                "{\"a\": "
                "\"1\", \"b\": \"2\"}, \"annotations\": {\"millrace.io/fingerprint\": \"digest "
                "memory_limit=3Gi\"}}}");
        admit_writes(w);
        update(w, "Pod", "n-0",
               "{\"memory_limit\": \"3Gi\", \"labels\": {\"a\": \"1\", \"b\": \"3\", \"c\": "
               "\"4\"}, "
               "\"annotations\": {\"millrace.io/fingerprint\": \"digest memory_limit=3Gi\"}}",
               NULL);
        assert_int_equal(w->r, 0);
        assert_int_equal(fake_api_heard(w->api, "n-0?fieldManager"), 1);
        assert_non_null(strstr(fake_api_last(w->api, "PATCH /api/v1/namespaces/d/pods/n-0?"),
                               "{\"metadata\":{\"labels\":{\"b\":\"3\",\"c\":\"4\"}}}"));
}

/* The dry run, and then the write. */
static void refuse_resize(World *w, const char *status, const char *body) {
        for (size_t i = 0; i < 2; i++)
                fake_api_answer(w->api, (FakeAnswer){"/resize?", status, body});
}

static void one_that_may_not_is_left_as_it_is(void **state) {
        static const char *const refusals[] = {"404 Not Found", "403 Forbidden", "422 No"};
        World *w = *state;
        Object *pod = put(w, "Pod", POD);

        admit_writes(w);
        for (size_t i = 0; i < MR_ELEMENTS(refusals); i++) {
                pod->is_refused = false;
                refuse_resize(w, refusals[i], "{\"message\": \"no\"}");
                resize(w);
                assert_true(w->r < 0);
                assert_true(pod->is_refused);
        }
        assert_int_equal(fake_api_heard(w->api, "n-0?fieldManager"), 0);
        /* A server that is not well says nothing of the pod. */
        pod->is_refused = false;
        fake_api_answer(w->api, (FakeAnswer){.request = "/resize?", .status = "500 No"});
        resize(w);
        assert_true(w->r < 0);
        assert_false(pod->is_refused);
}

static void one_that_goes_on_is_noted_as_if_it_were_new(void **state) {
        World *w = *state;

        (void) put(w, "Pod", POD);
        admit_writes(w);
        /* Each observation that does not show it yet asks for it. */
        kubernetes_count_as(&w->platform, "d", "n", "digest a=1");
        kubernetes_count_as(&w->platform, "d", "n", "digest a=1");
        fake_api_wait(w->api, "n-0?fieldManager", 1);
        assert_int_equal(fake_api_heard(w->api, "GET"), 1);
        assert_non_null(strstr(fake_api_last(w->api, "PATCH /api/v1/namespaces/d/pods/n-0"),
                               "{\"metadata\":{\"annotations\":"
                               "{\"millrace.io/fingerprint\":\"digest a=1\"}}}"));
        annotation_patches_done(&w->platform);
}

/* --- restarts */

/* Its set would make another one. */
static void a_pod_that_fails_with_the_image_of_somebody_is_replaced(void **state) {
        static const char pod[] =
                "{\"apiVersion\": \"v1\", \"kind\": \"Pod\", \"metadata\": {\"namespace\": \"d\", "
                "\"name\": \"n-0\", \"uid\": \"u\", \"resourceVersion\": \"%d\", "
                "\"managedFields\": "
                "[{\"fieldsV1\": {\"f:spec\": {\"f:containers\": "
                "{\"k:{\\\"name\\\":\\\"fish\\\"}\": "
                "{\"f:image\": {}%s}}}}}]}, \"spec\": {\"containers\": [{\"name\": \"fish\", "
                "\"image\": \"other\"}]}, \"status\": {\"phase\": \"Failed\"}}";
        World *w = *state;
        _cleanup_free_ char *as_made = mr_strf(pod, 2, ", \"f:name\": {}"),
                            *changed = mr_strf(pod, 3, "");
        MrAction action = {.verb = MR_VERB_START, .ns = "d", .node = "n"};
        const char *const pods[] = {as_made, changed};

        (void) put(w, "StatefulSet",
                   "{\"apiVersion\": \"apps/v1\", \"kind\": \"StatefulSet\", \"metadata\": "
                   "{\"namespace\": \"d\", \"name\": \"n\", \"uid\": \"v\", \"resourceVersion\": "
                   "\"2\"}, "
                   "\"spec\": {\"template\": {\"spec\": {\"containers\": [{\"name\": \"fish\", "
                   "\"image\": \"ours\"}]}}}}");
        for (size_t i = 0; i < MR_ELEMENTS(pods); i++) {
                (void) put(w, "Pod", pods[i]);
                w->is_done = false;
                assert_int_equal(kubernetes_apply(&w->platform, &action, 1, on_applied, w, NULL),
                                 0);
                while (!w->is_done)
                        assert_true(sd_event_run(w->platform.event, 20 * SEC) > 0);
                assert_int_equal(fake_api_heard(w->api, "DELETE"), i);
        }
}

/* --- claims */

#define CLAIM                                                                                      \
        "{\"apiVersion\": \"v1\", \"kind\": \"PersistentVolumeClaim\", \"metadata\": "             \
        "{\"namespace\": \"d\", \"name\": \"data\", \"uid\": \"u\", \"resourceVersion\": \"2\"}}"

#define SIZED(version, size)                                                                       \
        "{\"apiVersion\": \"v1\", \"kind\": \"PersistentVolumeClaim\", \"metadata\": "             \
        "{\"namespace\": \"d\", \"name\": \"data\", \"uid\": \"u\", \"resourceVersion\": "         \
        "\"" version                                                                               \
        "\", \"managedFields\": [{\"manager\": \"millrace\", \"operation\": \"Apply\", "           \
        "\"fieldsV1\": {\"f:spec\": {}}}]}, \"spec\": {\"resources\": {\"requests\": "             \
        "{\"storage\": \"" size "\"}}}, \"status\": {\"capacity\": {\"storage\": \"1Gi\"}}}"
#define WRITE "/persistentvolumeclaims/data?"

static void lower_request(World *w, size_t n_refusals, const char *answer) {
        for (size_t i = 0; i < n_refusals; i++)
                fake_api_answer(w->api, (FakeAnswer){WRITE, "422 No", "{\"message\": \"never\"}"});
        if (answer)
                fake_api_answer(w->api, (FakeAnswer){.request = WRITE, .body = answer});
        update(w, "PersistentVolumeClaim", "data",
               "{\"metadata\": {\"labels\": {\"new\": \"label\"}}, \"spec\": {\"resources\": "
               "{\"requests\": {\"storage\": \"2Gi\"}}}}",
               NULL);
}

static void a_claim_whose_size_is_refused_gets_its_other_changes(void **state) {
        World *w = *state;
        const Object *claim = put(w, "PersistentVolumeClaim", SIZED("2", "9Gi"));

        lower_request(w, 2, NULL);
        assert_true(w->r < 0);
        assert_null(claim->size_refusal);
        lower_request(w, 1, SIZED("3", "9Gi"));
        assert_int_equal(w->r, 0);
        assert_non_null(strstr(fake_api_last(w->api, WRITE), "\"storage\":\"9Gi\""));
        assert_non_null(strstr(fake_api_last(w->api, WRITE), "\"new\":\"label\""));
        assert_non_null(strstr(claim->size_refusal, "never"));
        lower_request(w, 0, SIZED("4", "2Gi"));
        assert_null(claim->size_refusal);
        assert_int_equal(fake_api_heard(w->api, "DELETE"), 0);
}

/* Each write conflicts, and each read shows a newer claim with this uid. */
static void update_with_conflicts(World *w, const char *uid) {
        _cleanup_free_ char *found =
                mr_strf("{\"metadata\": {\"namespace\": \"d\", \"name\": \"data\", \"uid\": "
                        "\"%s\", \"resourceVersion\": \"5\"}}",
                        uid);

        put(w, "PersistentVolumeClaim", CLAIM);
        for (size_t i = 0; i < 6; i++) {
                fake_api_answer(w->api,
                                (FakeAnswer){.request = "PATCH ", .status = "409 Conflict"});
                fake_api_answer(w->api, (FakeAnswer){.request = "GET ", .body = found});
        }
        update(w, "PersistentVolumeClaim", "data",
               "{\"metadata\": {\"annotations\": {\"millrace.io/resource\": \"Fish/d/cod\"}}}",
               NULL);
        assert_true(w->r < 0);
}

static void an_update_of_a_claim_is_retried_three_times(void **state) {
        World *w = *state;

        update_with_conflicts(w, "u");
        assert_int_equal(fake_api_heard(w->api, "PATCH "), 4);
        assert_non_null(strstr(fake_api_last(w->api, "PATCH "), "\"resourceVersion\":\"5\""));
}

static void an_update_skips_a_claim_that_was_replaced_meanwhile(void **state) {
        World *w = *state;

        update_with_conflicts(w, "another");
        assert_int_equal(fake_api_heard(w->api, "PATCH "), 1);
        assert_non_null(strstr(fake_api_last(w->api, "PATCH "), "\"resourceVersion\":\"2\""));
}

/* --- a server that does not answer */

/* An admission may keep all of them waiting. */
static void it_is_asked_for_one_thing_first(void **state) {
        World *w = *state;
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        MrManifest manifest = {.kind = "ConfigMap", .ns = "d", .name = "files", .body = body};
        MrAction actions[6];

        for (size_t i = 0; i < MR_ELEMENTS(actions); i++)
                actions[i] = (MrAction){.verb = MR_VERB_UPDATE, .manifest = &manifest, .ns = "d"};
        fake_api_answer(w->api, (FakeAnswer){.request = "PATCH", .body = "{}"});
        for (size_t i = 0; i < MR_ELEMENTS(actions); i++)
                fake_api_answer(w->api, (FakeAnswer){.request = "PATCH", .stays = true});
        assert_int_equal(
                kubernetes_apply(&w->platform, actions, MR_ELEMENTS(actions), on_applied, w, NULL),
                0);
        fake_api_wait(w->api, "PATCH", 2);
        run_for(w, SEC / 5);
        assert_false(w->is_done);
        /* And when that was answered, for two. */
        assert_int_equal(w->platform.batches->n_running, 2);
        batches_done(&w->platform);
}

static void a_change_passes_the_objects_of_new_clusters(void **state) {
        World *w = *state;
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        MrManifest manifest = {.kind = "ConfigMap", .ns = "d", .name = "new", .body = body};
        MrAction actions[10];

        for (size_t i = 0; i < MR_ELEMENTS(actions); i++)
                actions[i] = (MrAction){.verb = MR_VERB_CREATE, .manifest = &manifest, .ns = "d"};
        for (size_t i = 0; i < 100; i++)
                assert_int_equal(kubernetes_apply(&w->platform, actions, MR_ELEMENTS(actions),
                                                  on_applied, w, NULL),
                                 0);
        fake_api_wait(w->api, "/new?", 1);
        MrManifest old = {.kind = "ConfigMap", .ns = "d", .name = "old", .body = body};
        MrAction change = {.verb = MR_VERB_UPDATE, .manifest = &old, .ns = "d"};
        assert_int_equal(kubernetes_apply(&w->platform, &change, 1, on_applied, w, NULL), 0);
        fake_api_wait(w->api, "/old?", 1);
        assert_true(fake_api_heard(w->api, "/new?") < 50);
        batches_done(&w->platform);
}

/* --- what a step waits for */

#define SET(version, generation, seen)                                                             \
        "{\"apiVersion\": \"apps/v1\", \"kind\": \"StatefulSet\", \"metadata\": {\"namespace\": "  \
        "\"d\", \"name\": \"n\", \"uid\": \"v\", \"resourceVersion\": \"" version "\", "           \
        "\"generation\": " generation "}, \"status\": {\"observedGeneration\": " seen "}}"

/* It would make another pod of the old kind. */
static void no_pod_ends_before_the_controller_knows_the_set(void **state) {
        World *w = *state;
        MrAction action = {.verb = MR_VERB_RESTART, .ns = "d", .node = "n"};

        (void) put(w, "StatefulSet", SET("2", "2", "1"));
        (void) put(w, "Pod", READY_POD);
        fake_api_answer(w->api,
                        (FakeAnswer){.request = EVICTION, .status = "201 Created", .body = "{}"});
        assert_int_equal(kubernetes_apply(&w->platform, &action, 1, on_applied, w, NULL), 0);
        run_for(w, SEC / 5);
        assert_int_equal(fake_api_heard(w->api, ""), 0);
        (void) put(w, "StatefulSet", SET("3", "2", "2"));
        batches_look(&w->platform);
        while (!w->is_done)
                assert_true(sd_event_run(w->platform.event, 20 * SEC) > 0);
        assert_int_equal(w->r, 0);
        assert_int_equal(fake_api_heard(w->api, EVICTION), 1);
}

/* What a batch borrows. */
typedef struct Writes {
        MrTree *body;
        MrManifest manifests[4];
        MrAction actions[4];
} Writes;

static void writes_done(Writes *writes) {
        mr_tree_free(writes->body);
}

static void write_all(World *w, Writes *writes, const char *const *kinds, size_t n) {
        mr_tree_free(writes->body);
        writes->body = mr_tree_new_map();
        for (size_t i = 0; i < n; i++) {
                writes->manifests[i] = (MrManifest){.kind = kinds[i],
                                                    .ns = "d",
                                                    .name = "x",
                                                    .rank = api_kind_of_manifest(kinds[i])->rank,
                                                    .body = writes->body};
                writes->actions[i] = (MrAction){
                        .verb = MR_VERB_UPDATE, .manifest = &writes->manifests[i], .ns = "d"};
        }
        w->is_done = false;
        assert_int_equal(kubernetes_apply(&w->platform, writes->actions, n, on_applied, w, NULL),
                         0);
        while (!w->is_done && !w->platform.is_over)
                assert_true(sd_event_run(w->platform.event, 20 * SEC) > 0);
}

static void nothing_follows_what_has_failed(void **state) {
        static const char *const one_by_one[] = {"Service", "StatefulSet"};
        static const char *const together[] = {"ConfigMap", "ConfigMap", "ConfigMap"};
        _cleanup_(writes_done) Writes writes = {};
        World *w = *state;

        fake_api_answer(w->api, (FakeAnswer){.request = "PATCH", .status = "500 No", .body = "{}"});
        write_all(w, &writes, one_by_one, 2);
        assert_true(w->r < 0);
        assert_int_equal(w->n_done, 0);
        assert_int_equal(fake_api_heard(w->api, "PATCH"), 1);
        /* Of several, the first one counts, whichever was answered first. */
        fake_api_answer(w->api, (FakeAnswer){.request = "PATCH", .body = "{}"});
        for (int i = 0; i < 2; i++)
                fake_api_answer(w->api,
                                (FakeAnswer){.request = "PATCH", .status = "500 No", .body = "{}"});
        write_all(w, &writes, together, 3);
        assert_true(w->r < 0);
        assert_int_equal(w->n_done, 1);
}

static int end_at_first_patch(sd_event_source *source _unused_, void *userdata) {
        World *w = userdata;

        w->platform.is_over = fake_api_heard(w->api, "PATCH") > 0;
        return 0;
}

/* In the middle of something another replica may lead. */
static void nothing_begins_when_it_is_over(void **state) {
        static const char *const kinds[] = {"Service", "StatefulSet"};
        _cleanup_(writes_done) Writes writes = {};
        World *w = *state;
        MrAction action = {.verb = MR_VERB_RESTART, .ns = "d", .node = "n"};

        fake_api_answer(w->api, (FakeAnswer){.request = "PATCH", .stays = true});
        assert_true(sd_event_add_post(w->platform.event, NULL, end_at_first_patch, w) >= 0);
        write_all(w, &writes, kinds, 2);
        fake_api_cut(w->api);
        while (w->platform.batches->n_running > 0)
                assert_true(sd_event_run(w->platform.event, 20 * SEC) > 0);
        run_for(w, SEC / 5);
        assert_int_equal(fake_api_heard(w->api, "PATCH"), 1);
        assert_int_equal(kubernetes_apply(&w->platform, &action, 1, on_applied, w, NULL), -EAGAIN);
        batches_done(&w->platform);
}

static void a_resize_that_a_quota_refuses_leads_to_no_restart(void **state) {
        World *w = *state;
        const Object *pod = put(w, "Pod", POD);

        admit_writes(w);
        refuse_resize(w, "403 Forbidden", "{\"message\": \"exceeded quota: q\"}");
        resize(w);
        assert_true(w->r < 0);
        assert_false(pod->is_refused);
}

static void a_quota_that_refuses_an_ample_limit_leaves_it_to_the_restart(void **state) {
        static const char *const bodies[] = {"{\"cpu_limit\": \"1000\"}",
                                             "{\"memory_limit\": \"64Ti\"}"};
        World *w = *state;
        Object *pod = put(w, "Pod", POD);

        admit_writes(w);
        for (size_t i = 0; i < MR_ELEMENTS(bodies); i++) {
                pod->is_refused = false;
                refuse_resize(w, "403 Forbidden", "{\"message\": \"exceeded quota: q\"}");
                update(w, "Pod", "n-0", bodies[i], NULL);
                assert_true(pod->is_refused);
        }
}

/* With its former requests, a Guaranteed pod would become Burstable, which the server refuses. */
static void a_limit_without_a_request_is_the_request_too_unless_it_is_ample(void **state) {
        static const char *const cases[][2] = {
                {"{\"cpu_limit\": \"2\", \"memory_limit\": \"3Gi\"}",
                 "\"requests\":{\"cpu\":\"2\",\"memory\":\"3Gi\"}"},
                {"{\"cpu_limit\": \"2\", \"cpu_request\": \"1\"}", "\"requests\":{\"cpu\":\"1\"}"},
                {"{\"cpu_limit\": \"1000\", \"memory_limit\": \"3Gi\"}",
                 "\"requests\":{\"memory\":\"3Gi\"}"},
                {"{\"cpu_limit\": \"2\", \"memory_limit\": \"64Ti\"}",
                 "\"requests\":{\"cpu\":\"2\"}"},
        };
        World *w = *state;

        (void) put(w, "Pod", POD);
        admit_writes(w);
        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                update(w, "Pod", "n-0", cases[i][0], NULL);
                assert_non_null(strstr(fake_api_last(w->api, "/resize?"), cases[i][1]));
        }
}

/* Routers give a host to the oldest Route, even if another project had it first. */
static void a_route_that_serves_nobody_asks_for_another_host_as_a_new_one(void **state) {
        World *w = *state;

        (void) put(w, "Route",
                   "{\"metadata\": {\"namespace\": \"d\", \"name\": \"r\", \"uid\": \"u\", "
                   "\"resourceVersion\": \"2\"}, \"spec\": {\"host\": \"a\"}}");
        update(w, "Route", "r", "{\"spec\": {\"host\": \"a\"}}", NULL);
        assert_int_equal(fake_api_heard(w->api, "DELETE "), 0);
        update(w, "Route", "r", "{\"spec\": {\"host\": \"b\"}}", NULL);
        assert_int_equal(fake_api_heard(w->api, "DELETE "), 1);
}

int main(void) {
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
        const struct CMUnitTest tests[] = {
                TEST(a_resize_that_a_quota_refuses_leads_to_no_restart),
                TEST(a_quota_that_refuses_an_ample_limit_leaves_it_to_the_restart),
                TEST(a_limit_without_a_request_is_the_request_too_unless_it_is_ample),
                TEST(a_route_that_serves_nobody_asks_for_another_host_as_a_new_one),
                TEST(a_pod_gets_other_sizes_and_a_note_of_them),
                TEST(a_pod_gets_back_what_it_has_lost),
                TEST(one_that_may_not_is_left_as_it_is),
                TEST(one_that_goes_on_is_noted_as_if_it_were_new),
                TEST(a_pod_that_fails_with_the_image_of_somebody_is_replaced),
                TEST(a_claim_whose_size_is_refused_gets_its_other_changes),
                TEST(an_update_of_a_claim_is_retried_three_times),
                TEST(an_update_skips_a_claim_that_was_replaced_meanwhile),
                TEST(it_is_asked_for_one_thing_first),
                TEST(a_change_passes_the_objects_of_new_clusters),
                TEST(no_pod_ends_before_the_controller_knows_the_set),
                TEST(nothing_follows_what_has_failed),
                TEST(nothing_begins_when_it_is_over),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
