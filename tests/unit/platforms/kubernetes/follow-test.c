/* Custom resources of those namespaces that have the labels asked for. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "kubernetes/follow.h"
#include "kubernetes/pace.h"
#include "str.h"
#include "unit/platforms/kubernetes/fake-client.h"
#include "unit/platforms/kubernetes/fish.h"

typedef struct World {
        FakeClient fake;
        MrTree *settings;
        MrFollowing following;
        Follow *follow;
        MrBuf told;
} World;

static void on_seen(void *userdata, const MrKind *kind _unused_, const MrTree *resource) {
        const MrTree *metadata = mr_tree_get(resource, "metadata");

        mr_buf_printf(userdata, "seen %s/%s\n", mr_tree_get_string(metadata, "namespace"),
                      mr_tree_get_string(metadata, "name"));
}

static void on_gone(void *userdata, const MrKind *kind _unused_, const char *ns, const char *name) {
        mr_buf_printf(userdata, "gone %s/%s\n", ns, name);
}

static void on_left(void *userdata, const MrKind *kind _unused_, const char *ns, const char *name) {
        mr_buf_printf(userdata, "left %s/%s\n", ns, name);
}

static void on_listed(void *userdata, const MrKind *kind _unused_, const MrTree *namespaces) {
        mr_buf_puts(userdata, "listed");
        for (size_t i = 0; i < mr_tree_size(namespaces); i++)
                mr_buf_printf(userdata, " in %s", mr_tree_string(mr_tree_at(namespaces, i)));
        mr_buf_puts(userdata, "\n");
}

static void on_failed(void *userdata, const MrKind *kind _unused_, int r,
                      const MrError *err _unused_) {
        mr_buf_puts(userdata, r < 0 ? "failed\n" : "works\n");
}

static void on_changed(void *userdata _unused_) {
}

static int set_up(void **state) {
        World *w = mr_new(World, 1);

        fake_client_begin(&w->fake);
        w->settings = mr_tree_new_map();
        mr_tree_set_string(w->settings, "namespace_selector", "team=sea,tier=1");
        w->following = (MrFollowing){.kinds = fish_kinds,
                                     .seen = on_seen,
                                     .gone = on_gone,
                                     .left = on_left,
                                     .listed = on_listed,
                                     .failed = on_failed,
                                     .userdata = &w->told};
        *state = w;
        return 0;
}

static int tear_down(void **state) {
        World *w = *state;

        follow_free(w->follow);
        fake_client_end(&w->fake);
        mr_tree_free(w->settings);
        mr_buf_done(&w->told);
        free(w);
        return 0;
}

/* While a watch is not answered, other requests wait for its connection. */
static void end_watches(World *w) {
        for (size_t i = 0; i < 100; i++)
                fake_api_answer(w->fake.api, (FakeAnswer){.request = "watch=true", .body = "\n"});
}

static void begin(World *w) {
        MrPlatformArgs args = {.config = w->settings, .following = &w->following};

        assert_int_equal(
                follow_new(w->fake.event, w->fake.client, &args, on_changed, w, &w->follow, NULL),
                0);
}

#define NAMED(name, version)                                                                       \
        "{\"metadata\": {\"name\": \"" name "\", \"resourceVersion\": \"" version "\"}}"
#define FISH(ns, name)                                                                             \
        "{\"metadata\": {\"namespace\": \"" ns "\", \"name\": \"" name                             \
        "\", \"uid\": \"u\", \"resourceVersion\": \"2\"}}"
#define LIST(items) "{\"metadata\": {\"resourceVersion\": \"3\"}, \"items\": [" items "]}"
#define NAMESPACES "/api/v1/namespaces?labelSelector=team%3Dsea%2Ctier%3D1&"

static void wait_for(const World *w, const char *told) {
        uint64_t now = 0, end = 0;

        while (!strstr(mr_buf_text(&w->told), told)) {
                assert_true(sd_event_run(w->fake.event, SEC) >= 0);
                now = pace_now(w->fake.event, CLOCK_MONOTONIC);
                end = end ? end : now + 20 * SEC;
                if (now > end)
                        fail_msg("\"%s\" is not in \"%s\"", told, mr_buf_text(&w->told));
        }
}

static void only_chosen_namespaces_are_our_business(void **state) {
        static const char fishes[] = LIST(FISH("lake", "carp") ", " FISH("sea", "cod"));
        World *w = *state;

        fake_api_answer(w->fake.api, (FakeAnswer){.request = "/fishes?", .body = fishes});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = NAMESPACES "limit",
                                                  .body = LIST(NAMED("sea", "1"))});
        /* Later the lake gets the labels, and the sea loses them. */
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = NAMESPACES "watch",
                                     .body = "{\"type\": \"ADDED\", \"object\": " NAMED(
                                             "lake", "4") "}\n{\"type\": \"DELETED\", \"object\": "
                                                          "" NAMED("sea", "5") "}\n"});
        begin(w);
        assert_int_equal(follow_state(w->follow, NULL, NULL), 0);
        wait_for(w, "left sea/cod\n");
        assert_int_equal(follow_state(w->follow, NULL, NULL), 1);
        assert_non_null(strstr(mr_buf_text(&w->told), "seen sea/cod\n"));
        assert_non_null(strstr(mr_buf_text(&w->told), "left lake/carp\nlisted\n"));
        assert_non_null(strstr(mr_buf_text(&w->told), "listed\nseen lake/carp\nleft sea/cod\n"));
}

/* While nobody looked, the sea has lost the labels. */
static void a_new_list_of_namespaces_replaces_the_former(void **state) {
        World *w = *state;

        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "/fishes?", .body = LIST(FISH("sea", "cod"))});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = NAMESPACES "limit",
                                                  .body = LIST(NAMED("sea", "1"))});
        fake_api_answer(
                w->fake.api,
                (FakeAnswer){.request = NAMESPACES "watch",
                             .body = "{\"type\": \"ERROR\", \"object\": {\"code\": 410}}\n"});
        begin(w);
        wait_for(w, "left sea/cod\n");
}

static void who_may_not_read_them_is_told(void **state) {
        static const char refusal[] = "{\"message\": \"namespaces is forbidden\"}";
        World *w = *state;
        _cleanup_error_ MrError err = {};

        fake_api_answer(w->fake.api, (FakeAnswer){.request = NAMESPACES "limit",
                                                  .status = "403 Forbidden",
                                                  .body = refusal});
        begin(w);
        while (follow_state(w->follow, NULL, NULL) == 0)
                assert_true(sd_event_run(w->fake.event, 20 * SEC) > 0);
        assert_true(follow_state(w->follow, NULL, &err) < 0);
        assert_non_null(strstr(err.message, "namespaces cannot be watched"));
        assert_int_equal(w->told.size, 0);
}

/* --- kinds that cannot be read */

static const MrKind crab_kind = {.group = "example.com",
                                 .versions = fish_versions,
                                 .name = "Crab",
                                 .plural = "crabs",
                                 .about_kind = "Fish",
                                 .about_label = "fish"};
static const MrKind fin_kind = {.group = "example.com",
                                .versions = fish_versions,
                                .name = "Fin",
                                .plural = "fins",
                                .owner_kind = "Fish",
                                .owner_label = "fish"};
static const MrKind *const all_kinds[] = {&fish_kind, &crab_kind, &fin_kind, NULL};

static void begin_without(World *w, const char *request, const char *status) {
        mr_tree_remove(w->settings, "namespace_selector");
        w->following.kinds = all_kinds;
        fake_api_answer(w->fake.api, (FakeAnswer){.request = request,
                                                  .status = status,
                                                  .body = "{\"message\": \"not now\"}"});
        begin(w);
}

static int wait_for_state(const World *w, MrError *err) {
        int r;

        while ((r = follow_state(w->follow, NULL, err)) == 0)
                assert_true(sd_event_run(w->fake.event, 20 * SEC) > 0);
        return r;
}

/* Nothing else is planned by it. */
static void a_kind_that_cannot_be_read_stops_no_other(void **state) {
        World *w = *state;

        begin_without(w, "/crabs?", "500 No");
        assert_int_equal(wait_for_state(w, NULL), 1);
        wait_for(w, "failed\n");
        /* It is tried again, and told then. */
        wait_for(w, "works\nlisted\n");
        assert_int_equal(follow_state(w->follow, NULL, NULL), 1);
}

/* The rights of an earlier installation do not cover newer kinds. */
static void nor_does_one_that_has_no_tenants(void **state) {
        static const MrKind *const kinds[] = {&fish_kind, &crab_kind, NULL};
        World *w = *state;

        mr_tree_remove(w->settings, "namespace_selector");
        w->following.kinds = kinds;
        for (size_t i = 0; i < 100; i++)
                fake_api_answer(w->fake.api, (FakeAnswer){.request = "/fishes?",
                                                          .status = "403 Forbidden",
                                                          .body = "{}"});
        begin(w);
        assert_int_equal(wait_for_state(w, NULL), 1);
}

static void but_those_that_need_it(void **state) {
        World *w = *state;
        _cleanup_error_ MrError err = {};

        begin_without(w, "/fins?", "500 No");
        assert_true(wait_for_state(w, &err) < 0);
        assert_string_equal(err.message,
                            "fins cannot be watched: the API server answers 500: not now");
        /* Soon it can be read. */
        while (follow_state(w->follow, NULL, NULL) <= 0)
                assert_true(sd_event_run(w->fake.event, 20 * SEC) > 0);
}

/* One that owns some fins, of which only the first were shown, would lose the others. */
static void part_of_a_list_is_not_acted_on(void **state) {
        World *w = *state;

        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "/fins?&limit=50 ",
                                     .body = "{\"metadata\": {\"resourceVersion\": \"3\", "
                                             "\"continue\": \"more\"}, \"items\": [" FISH(
                                                     "sea", "left") "]}"});
        end_watches(w);
        begin_without(w, "continue=more", "403 Forbidden");
        assert_true(wait_for_state(w, NULL) < 0);
        assert_non_null(strstr(mr_buf_text(&w->told), "seen sea/left\n"));
}

/* --- which are there */

#define LABELLED(ns, name, label, value)                                                           \
        "{\"metadata\": {\"namespace\": \"" ns "\", \"name\": \"" name                             \
        "\", \"uid\": \"v\", \"resourceVersion\": \"2\", \"labels\": {\"" label "\": \"" value     \
        "\"}}}"

/* Or those that are only not known to be ours yet would be taken for gone. */
static void parts_are_listed_after_their_owners(void **state) {
        World *w = *state;

        mr_tree_set_string(w->settings, "selector", "team=sea");
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "/crabs?",
                                     .body = LIST(LABELLED("sea", "hermit", "fish", "cod"))});
        begin_without(w, "/fishes?", "500 No");
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "/fishes?",
                                     .body = LIST(LABELLED("sea", "cod", "team", "sea"))});
        wait_for(w, "seen sea/cod\n");
        assert_true(
                mr_starts_with(mr_buf_text(&w->told), "seen sea/cod\nseen sea/hermit\nlisted\n"));
}

static void each_namespace_has_its_own_list(void **state) {
        World *w = *state;
        MrTree *namespaces = mr_tree_need_list(w->settings, "namespaces");

        mr_tree_remove(w->settings, "namespace_selector");
        mr_tree_append(namespaces, mr_tree_new_string("sea"));
        mr_tree_append(namespaces, mr_tree_new_string("lake"));
        mr_tree_append(namespaces, mr_tree_new_string("pond"));
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "/sea/fishes?", .body = LIST(FISH("sea", "cod"))});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "/lake/fishes?",
                                                  .body = LIST(FISH("lake", "carp"))});
        fake_api_answer(
                w->fake.api,
                (FakeAnswer){.request = "/pond/fishes?", .status = "403 Forbidden", .body = "{}"});
        begin(w);
        wait_for(w, "listed");
        /* The end of one says nothing of another that is being read again. */
        watched_sink.begins(&w->follow->kinds[0], "lake");
        watched_sink.ends(&w->follow->kinds[0], "sea");
        assert_null(strstr(mr_buf_text(&w->told), "gone"));
        /* What is in the one that is refused is not known to be gone. */
        assert_non_null(strstr(mr_buf_text(&w->told), "listed in sea in lake\n"));
}

#define CHANGED(type, name, uid, version)                                                          \
        "{\"type\": \"" type                                                                       \
        "\", \"object\": {\"metadata\": {\"namespace\": \"sea\", \"name\": \"" name                \
        "\", \"uid\": \"" uid "\", \"resourceVersion\": \"" version "\"}}}\n"

/* The answer to a write may tell of the next one of its name before the watch tells of the end of
 * the former one. */
static void the_end_of_the_former_one_is_not_that_of_the_next(void **state) {
        World *w = *state;
        _cleanup_(mr_tree_freep) MrTree *next = NULL;
        static const char text[] = "{\"metadata\": {\"namespace\": \"sea\", \"name\": \"cod\", "
                                   "\"uid\": \"w\", \"resourceVersion\": \"6\"}}";

        mr_tree_remove(w->settings, "namespace_selector");
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "/fishes?", .body = LIST(FISH("sea", "cod"))});
        begin(w);
        wait_for(w, "listed\n");
        assert_int_equal(mr_json_read(text, strlen(text), "test", &next, NULL), 0);
        follow_take(follow_find(w->follow, "Fish", "sea", "cod"), next);
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "resourceVersion=3&",
                                                  .body = CHANGED("DELETED", "cod", "u", "5")
                                                          CHANGED("ADDED", "eel", "x", "7")});
        fake_api_cut(w->fake.api);
        wait_for(w, "seen sea/eel\n");
        assert_null(strstr(mr_buf_text(&w->told), "gone"));
}

/* --- data, by its name */

static const MrKind pearl_kind = {.group = "",
                                  .versions = fish_versions,
                                  .name = "Pearl",
                                  .plural = "pearls",
                                  .is_data = true};
static const MrKind *const with_data[] = {&fish_kind, &pearl_kind, NULL};

static void on_concerned(void *userdata _unused_, const char *ns _unused_,
                         const char *name _unused_) {
}

/* What we made ourselves is known otherwise, and counts as missing here. */
static void all_data_is_known_before_it_counts(void **state) {
        const char *names[] = {"Pearl/sea/black", "Pearl/sea/white", "Pearl/sea/ours"};
        World *w = *state;
        MrStrings wanted = {.items = names, .n = MR_ELEMENTS(names)};

        mr_tree_remove(w->settings, "namespace_selector");
        w->following.kinds = with_data;
        end_watches(w);
        begin(w);
        w->follow->concerns = on_concerned;
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "/pearls/white ", .body = FISH("sea", "white")});
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "/pearls/ours ",
                                     .body = LABELLED("sea", "ours", "app.kubernetes.io/managed-by",
                                                      "millrace")});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "/pearls/black ", .status = "404 No"});
        while (references_set(w->follow, "Fish/sea/cod", &wanted, NULL) == 0)
                /* What asks has its own turn each time. */
                for (int i = 0; i < 5; i++)
                        assert_true(sd_event_run(w->fake.event, SEC / 100) >= 0);
        assert_non_null(strstr(mr_buf_text(&w->told), "seen sea/white\n"));
        assert_non_null(strstr(mr_buf_text(&w->told), "gone sea/black\n"));
        assert_non_null(strstr(mr_buf_text(&w->told), "gone sea/ours\n"));
}

static void on_held(void *userdata _unused_, int r, const MrError *err _unused_,
                    unsigned status _unused_, MrTree *take_answer) {
        assert_int_equal(r, 0);
        mr_tree_free(take_answer);
}

static void it_is_held_whatever_its_status_becomes(void **state) {
        World *w = *state;

        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "/fishes?", .body = LIST(FISH("sea", "cod"))});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = NAMESPACES "limit",
                                                  .body = LIST(NAMED("sea", "1"))});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "PATCH", .body = FISH("sea", "cod")});
        /* While a watch is not answered, other requests wait for its connection. */
        for (size_t i = 0; i < 2; i++)
                fake_api_answer(w->fake.api, (FakeAnswer){.request = "watch=true", .body = "\n"});
        begin(w);
        wait_for(w, "seen sea/cod\n");
        assert_non_null(
                watched_add_finalizer(follow_find(w->follow, "Fish", "sea", "cod"), on_held, NULL));
        fake_api_wait(w->fake.api, "PATCH", 1);
        const char *patch = fake_api_last(w->fake.api, "PATCH");
        assert_non_null(strstr(patch, "\"path\":\"/metadata/finalizers\",\"value\":null"));
        assert_null(strstr(patch, "resourceVersion"));
}

/* What it keeps there has to go first. */
static void it_is_let_go_when_that_was_asked_for(void **state) {
        World *w = *state;
        _cleanup_(mr_tree_freep) MrTree *status = mr_tree_new_map();

        mr_tree_remove(w->settings, "namespace_selector");
        fake_api_answer(
                w->fake.api,
                (FakeAnswer){
                        .request = "/fishes?",
                        .body = LIST("{\"metadata\": {\"namespace\": \"sea\", \"name\": \"cod\", "
                                     "\"uid\": \"u\", \"resourceVersion\": \"2\", "
                                     "\"finalizers\": [\"" FINALIZER "\"]}}")});
        end_watches(w);
        begin(w);
        wait_for(w, "seen sea/cod\n");
        Watched *kept = follow_find(w->follow, "Fish", "sea", "cod");
        mr_tree_set_string(status, "mood", "wet");
        watched_want_status(kept, status);
        /* Others are not looked at for that. */
        assert_int_equal(w->follow->writes.due[WRITE_AT_ONCE].n, 1);
        fake_api_wait(w->fake.api, "PATCH", 1);
        assert_int_equal(w->follow->writes.due[WRITE_AT_ONCE].n, 0);
        const char *patch = fake_api_last(w->fake.api, "PATCH");
        assert_non_null(strstr(patch, "/cod/status?"));
        /* Another one of its name may be there by now. */
        assert_non_null(
                strstr(patch, "\"op\":\"test\",\"path\":\"/metadata/uid\",\"value\":\"u\""));
        watched_release(kept);
        fake_api_wait(w->fake.api, "/metadata/finalizers", 1);
}

/* --- writes for tenants */

#define CRABS 200U

static void on_concerns(void *userdata, const char *ns, const char *name) {
        mr_buf_printf(&((World *) userdata)->told, "woken %s/%s\n", ns, name);
}

static Watched *crab(const World *w, unsigned i) {
        _cleanup_free_ char *name = mr_strf("c%u", i);

        return follow_find(w->follow, "Crab", "sea", name);
}

static void want_ready(Watched *watched, const char *ready) {
        _cleanup_(mr_tree_freep) MrTree *status = mr_tree_new_map();
        MrTree *condition =
                mr_tree_append(mr_tree_need_list(status, "conditions"), mr_tree_new_map());

        mr_tree_set_string(condition, "type", "Ready");
        mr_tree_set_string(condition, "status", ready);
        watched_want_status(watched, status);
}

static void begin_with_crabs(World *w) {
        _cleanup_buf_ MrBuf list = {};

        mr_buf_puts(&list, "{\"metadata\": {\"resourceVersion\": \"3\"}, \"items\": [");
        for (unsigned i = 0; i < CRABS; i++)
                mr_buf_printf(&list, "%s" FISH("sea", "c%u"), i > 0 ? "," : "", i);
        mr_buf_puts(&list, "]}");
        mr_tree_remove(w->settings, "namespace_selector");
        w->following.kinds = all_kinds;
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "/crabs?", .body = list.data});
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "/fishes?", .body = LIST(FISH("sea", "cod"))});
        end_watches(w);
        begin(w);
        w->follow->concerns = on_concerns;
        w->follow->concerned = w;
        assert_int_equal(wait_for_state(w, NULL), 1);
}

static void tenants_wait_in_a_queue_that_others_bypass(void **state) {
        World *w = *state;
        const WriteQueue *queue;

        begin_with_crabs(w);
        queue = &w->follow->writes;
        for (unsigned i = 0; i < CRABS; i++)
                want_ready(crab(w, i), "True");
        want_ready(follow_find(w->follow, "Fish", "sea", "cod"), "True");
        while (queue->sent.n == 0)
                assert_true(sd_event_run(w->fake.event, SEC) >= 0);
        assert_non_null(follow_find(w->follow, "Fish", "sea", "cod")->request);
        assert_true(queue->due[WRITE_STATUS].n > CRABS / 2);
        fake_api_wait(w->fake.api, "/c199/status?", 1);
}

static void the_progress_of_a_cluster_yields_to_other_writes(void **state) {
        _cleanup_(mr_tree_freep) MrTree *creating = mr_json_parse(
                "{\"conditions\": [{\"type\": \"Ready\", \"reason\": \"Creating\"}]}");
        World *w = *state;

        begin_with_crabs(w);
        for (unsigned i = 0; i < CRABS; i++)
                want_ready(crab(w, i), "True");
        while (!client_is_busy(w->fake.client))
                assert_true(sd_event_run(w->fake.event, SEC) >= 0);
        watched_want_status(follow_find(w->follow, "Fish", "sea", "cod"), creating);
        fake_api_wait(w->fake.api, "/c190/status?", 1);
        assert_int_equal(fake_api_heard(w->fake.api, "/cod/status?"), 0);
        fake_api_wait(w->fake.api, "/cod/status?", 1);
}

/* Such a status is soon outdated, and costs the server as much as the final one. */
static void few_of_many_new_tenants_report_their_progress(void **state) {
        _cleanup_(mr_tree_freep) MrTree *creating = mr_json_parse(
                "{\"conditions\": [{\"type\": \"Ready\", \"reason\": \"Creating\"}]}");
        World *w = *state;

        begin_with_crabs(w);
        for (unsigned i = 0; i < CRABS; i++)
                watched_want_status(crab(w, i), creating);
        assert_true(crab(w, 100)->not_before_usec >= crab(w, 0)->not_before_usec + 100 * SEC);
        want_ready(crab(w, 100), "True");
        fake_api_wait(w->fake.api, "/c100/status?", 1);
}

static void statuses_go_before_finalizers(void **state) {
        World *w = *state;

        begin_with_crabs(w);
        for (unsigned i = 0; i < CRABS; i++)
                watched_hold(crab(w, i));
        want_ready(crab(w, CRABS - 1), "True");
        fake_api_wait(w->fake.api, "/c199/status?", 1);
        assert_true(fake_api_heard(w->fake.api, "/metadata/finalizers") < CRABS / 2);
        fake_api_wait(w->fake.api, "/c198?", 1);
}

static void an_awaited_status_is_written_at_once(void **state) {
        World *w = *state;

        begin_with_crabs(w);
        fake_api_answer(
                w->fake.api,
                (FakeAnswer){.request = "/c1/status?",
                             .body = "{\"metadata\": {\"namespace\": \"sea\", \"name\": "
                                     "\"c1\", \"uid\": \"u\", \"resourceVersion\": \"4\"}}"});
        want_ready(crab(w, 1), "False");
        assert_int_equal(w->follow->writes.delayed.n, 1);
        assert_false(watched_await_status(crab(w, 1)));
        assert_int_equal(w->follow->writes.delayed.n, 0);
        wait_for(w, "woken sea/c1\n");
        assert_true(watched_await_status(crab(w, 1)));
        assert_null(crab(w, 1)->wanted);
        /* A status that the server refuses does not block the tenant. */
        want_ready(crab(w, 2), "False");
        assert_false(watched_await_status(crab(w, 2)));
        wait_for(w, "woken sea/c2\n");
        assert_true(watched_await_status(crab(w, 2)));
}

/* kubectl delete --cascade=orphan: the collector takes its finalizer off before ours is. */
static void who_is_deleted_alone_takes_nothing_along(void **state) {
#define GOING(type, version, finalizers)                                                           \
        "{\"type\": \"" type "\", \"object\": {\"metadata\": {\"namespace\": \"sea\", \"name\": "  \
        "\"cod\", \"uid\": \"u\", \"resourceVersion\": \"" version                                 \
        "\", \"deletionTimestamp\": \"2026-01-02T03:04:05Z\", \"finalizers\": [" finalizers        \
        "]}}}\n"
        static const char events[] = GOING("MODIFIED", "5", "\"orphan\", \"" FINALIZER "\"")
                GOING("MODIFIED", "6", "\"" FINALIZER "\"") GOING("DELETED", "7", "");
        World *w = *state;

        mr_tree_remove(w->settings, "namespace_selector");
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "/fishes?", .body = LIST(FISH("sea", "cod"))});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "resourceVersion=3&", .body = events});
        begin(w);
        fake_api_wait(w->fake.api, "resourceVersion=7&", 1);
        assert_string_equal(mr_buf_text(&w->told),
                            "seen sea/cod\nlisted\nleft sea/cod\nleft sea/cod\n");
}

/* A daemon that begins just then knows nothing of it, and must not keep it for ever. */
static void nor_is_it_held_by_who_comes_later(void **state) {
        World *w = *state;

        mr_tree_remove(w->settings, "namespace_selector");
        fake_api_answer(
                w->fake.api,
                (FakeAnswer){
                        .request = "/fishes?",
                        .body = LIST("{\"metadata\": {\"namespace\": \"sea\", \"name\": \"cod\", "
                                     "\"uid\": \"u\", \"resourceVersion\": \"2\", "
                                     "\"deletionTimestamp\": \"2026-01-02T03:04:05Z\", "
                                     "\"finalizers\": [\"orphan\", \"" FINALIZER "\"]}}")});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "PATCH", .body = FISH("sea", "cod")});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "watch=true", .body = "\n"});
        begin(w);
        fake_api_wait(w->fake.api, "PATCH", 1);
        assert_non_null(strstr(fake_api_last(w->fake.api, "PATCH"),
                               "\"op\":\"add\",\"path\":\"/metadata/finalizers\","
                               "\"value\":[\"orphan\"]"));
}

int main(void) {
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
        const struct CMUnitTest tests[] = {
                TEST(only_chosen_namespaces_are_our_business),
                TEST(a_new_list_of_namespaces_replaces_the_former),
                TEST(who_may_not_read_them_is_told),
                TEST(a_kind_that_cannot_be_read_stops_no_other),
                TEST(nor_does_one_that_has_no_tenants),
                TEST(but_those_that_need_it),
                TEST(part_of_a_list_is_not_acted_on),
                TEST(parts_are_listed_after_their_owners),
                TEST(each_namespace_has_its_own_list),
                TEST(the_end_of_the_former_one_is_not_that_of_the_next),
                TEST(all_data_is_known_before_it_counts),
                TEST(it_is_held_whatever_its_status_becomes),
                TEST(it_is_let_go_when_that_was_asked_for),
                TEST(tenants_wait_in_a_queue_that_others_bypass),
                TEST(the_progress_of_a_cluster_yields_to_other_writes),
                TEST(few_of_many_new_tenants_report_their_progress),
                TEST(statuses_go_before_finalizers),
                TEST(an_awaited_status_is_written_at_once),
                TEST(who_is_deleted_alone_takes_nothing_along),
                TEST(nor_is_it_held_by_who_comes_later),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
