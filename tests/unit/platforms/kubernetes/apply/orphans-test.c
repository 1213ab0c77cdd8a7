/* Pods of a cluster that goes as a whole: what is said to the API server, and about which. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "kubernetes/live.h"
#include "unit/platforms/kubernetes/fake-client.h"
#include "unit/platforms/kubernetes/fish.h"

#define FISHES                                                                                     \
        "{\"metadata\": {\"resourceVersion\": \"3\"}, \"items\": [{\"metadata\": {\"namespace\": " \
        "\"d\", \"name\": \"cod\", \"uid\": \"u\", \"resourceVersion\": \"2\"}}]}"
#define OWNED "{\"f:ownerReferences\": {}}"
#define SET(owner, more)                                                                           \
        "{\"apiVersion\": \"apps/v1\", \"kind\": \"StatefulSet\", \"metadata\": {\"namespace\": "  \
        "\"d\", \"name\": \"n\"" more ", \"ownerReferences\": [{\"kind\": \"Fish\", \"name\": "    \
        "\"cod\", \"uid\": \"" owner "\"}], \"managedFields\": [{\"manager\": \"millrace\", "      \
        "\"operation\": \"Apply\", \"fieldsV1\": {\"f:metadata\": " OWNED "}}]}}"
#define POD                                                                                        \
        "{\"apiVersion\": \"v1\", \"kind\": \"Pod\", \"metadata\": {\"namespace\": \"d\", "        \
        "\"name\": \"n-0\", \"uid\": \"p\"}}"
#define GOING ", \"deletionTimestamp\": \"2026-12-23T16:00:00Z\""
#define ENDED "DELETE /api/v1/namespaces/d/pods/n-0"

typedef struct World {
        FakeClient fake;
        MrPlatform platform;
        MrTree *settings;
        MrFollowing following;
        bool is_listed, is_over;
} World;

static void on_seen(void *userdata _unused_, const MrKind *kind _unused_,
                    const MrTree *resource _unused_) {
}

static void on_listed(void *userdata, const MrKind *kind _unused_,
                      const MrTree *namespaces _unused_) {
        ((World *) userdata)->is_listed = true;
}

static void on_gone(void *userdata _unused_, const MrKind *kind _unused_, const char *ns _unused_,
                    const char *name _unused_) {
}

static void on_changed(void *userdata _unused_) {
}

static void on_last(void *userdata, int r _unused_, const MrError *err _unused_,
                    unsigned status _unused_, MrTree *take_answer) {
        mr_tree_free(take_answer);
        ((World *) userdata)->is_over = true;
}

/* An API server that keeps the cluster "cod". */
static int set_up(void **state) {
        World *w = mr_new(World, 1);

        fake_client_begin(&w->fake);
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "/fishes?", .body = FISHES});
        /* While a watch is not answered, other requests wait for its connection. */
        for (size_t i = 0; i < 2; i++)
                fake_api_answer(w->fake.api, (FakeAnswer){.request = "watch=true", .body = "\n"});
        w->settings = mr_tree_new_map();
        w->following = (MrFollowing){.kinds = fish_kinds,
                                     .seen = on_seen,
                                     .gone = on_gone,
                                     .left = on_gone,
                                     .listed = on_listed,
                                     .userdata = w};
        w->platform = (MrPlatform){.event = w->fake.event, .client = w->fake.client};
        MrPlatformArgs args = {.config = w->settings, .following = &w->following};
        assert_int_equal(follow_new(w->fake.event, w->fake.client, &args, on_changed, &w->platform,
                                    &w->platform.follow, NULL),
                         0);
        w->platform.follow->collects = orphans_expect;
        while (!w->is_listed)
                assert_true(sd_event_run(w->fake.event, 20 * UINT64_C(1000000)) > 0);
        *state = w;
        return 0;
}

static int tear_down(void **state) {
        World *w = *state;

        follow_free(w->platform.follow);
        fake_client_end(&w->fake);
        cache_done(&w->platform.cache);
        mr_tree_free(w->settings);
        free(w);
        return 0;
}

static const Object *put(World *w, const char *manifest, const char *name, const char *json) {
        const ApiKind *kind = api_kind_of_manifest(manifest);
        _cleanup_(mr_tree_freep) MrTree *object = NULL;

        assert_int_equal(mr_json_read(json, strlen(json), "test", &object, NULL), 0);
        cache_put(&w->platform.cache, kind, object);
        return cache_find(&w->platform.cache, kind, "d", name);
}

/* How often the pod was told to end, once a request that was made later is answered. */
static size_t told(World *w, const char *set) {
        (void) put(w, "Pod", "n-0", POD);
        orphans_look(&w->platform, put(w, "StatefulSet", "n", set));
        (void) client_request(w->fake.client, &(RequestArgs){.method = "GET",
                                                             .path = "/version",
                                                             .timeout_sec = 20,
                                                             .done = on_last,
                                                             .userdata = w});
        while (!w->is_over)
                assert_true(sd_event_run(w->fake.event, 20 * UINT64_C(1000000)) > 0);
        return fake_api_heard(w->fake.api, ENDED);
}

static void who_goes_with_its_cluster_has_half_a_minute(void **state) {
        World *w = *state;

        /* Another one has the name by now. */
        assert_int_equal(told(w, SET("before", GOING)), 1);
        assert_non_null(strstr(fake_api_last(w->fake.api, ENDED), "\"gracePeriodSeconds\":30"));
        assert_non_null(strstr(fake_api_last(w->fake.api, ENDED), "\"uid\":\"p\""));
}

/* Somebody has deleted a set, which is made again, or a cluster that we take down in order. */
static void who_goes_alone_has_its_time(void **state) {
        assert_int_equal(told(*state, SET("u", GOING)), 0);
}

static void who_stays_is_left_alone(void **state) {
        assert_int_equal(told(*state, SET("before", "")), 0);
}

/* The watch reports the cluster's deletion before anything happens to the set. */
static size_t told_early(World *w, const char *set, const char *finalizer, bool is_gone) {
        Followed *kind = follow_find(w->platform.follow, "Fish", "d", "cod")->of;
        _cleanup_free_ char *text =
                mr_strf("{\"metadata\": {\"namespace\": \"d\", \"name\": \"cod\", \"uid\": \"u\", "
                        "\"resourceVersion\": \"4\", \"finalizers\": [\"%s\"]" GOING "}}",
                        finalizer);
        _cleanup_(mr_tree_freep) MrTree *cluster = mr_json_parse(text);

        (void) put(w, "Pod", "n-0", POD);
        (void) put(w, "StatefulSet", "n", set);
        watched_sink.put(kind, cluster);
        if (is_gone)
                watched_sink.remove(kind, cluster);
        return told(w, set);
}

static void a_pod_ends_as_soon_as_its_cluster_is_gone(void **state) {
        assert_int_equal(told_early(*state, SET("u", ""), "a.io/b", true), 1);
}

static void a_pod_ends_as_soon_as_a_foreground_deletion_begins(void **state) {
        assert_int_equal(told_early(*state, SET("u", ""), "foregroundDeletion", false), 1);
}

static void a_pod_stays_while_a_finalizer_holds_its_cluster(void **state) {
        assert_int_equal(told_early(*state, SET("u", ""), "a.io/b", false), 0);
}

static void an_orphaned_pod_stays(void **state) {
        assert_int_equal(told_early(*state, SET("u", ""), "orphan", true), 0);
}

static void the_pod_of_another_cluster_stays(void **state) {
        assert_int_equal(told_early(*state, SET("other", ""), "a.io/b", true), 0);
}

int main(void) {
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
        const struct CMUnitTest tests[] = {
                TEST(who_goes_with_its_cluster_has_half_a_minute),
                TEST(who_goes_alone_has_its_time),
                TEST(who_stays_is_left_alone),
                TEST(a_pod_ends_as_soon_as_its_cluster_is_gone),
                TEST(a_pod_ends_as_soon_as_a_foreground_deletion_begins),
                TEST(a_pod_stays_while_a_finalizer_holds_its_cluster),
                TEST(an_orphaned_pod_stays),
                TEST(the_pod_of_another_cluster_stays),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
