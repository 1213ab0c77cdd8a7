/* Requests and watches against an API server that says no, forgets, and hangs up. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "kubernetes/client/pace.h"
#include "kubernetes/client/request.h"
#include "kubernetes/client/sockets.c"
#include "kubernetes/observe/watch.c"
#include "kubernetes/observe/watches.c"
#include "str.h"
#include "unit/platforms/kubernetes/fake-client.h"

typedef struct World {
        FakeClient fake;
        Cache cache;
        size_t n_done;
        int r;
        uint64_t done_usec;
} World;

static int set_up(void **state) {
        World *w = mr_new(World, 1);

        fake_client_begin(&w->fake);
        *state = w;
        return 0;
}

static int tear_down(void **state) {
        World *w = *state;

        fake_client_end(&w->fake);
        cache_done(&w->cache);
        free(w);
        return 0;
}

static void run_until(const World *w, size_t n_done) {
        while (w->n_done < n_done)
                assert_true(sd_event_run(w->fake.event, 20 * SEC) > 0);
}

/* --- requests */

static void on_done(void *userdata, int r, const MrError *err _unused_, unsigned status _unused_,
                    MrTree *take_answer) {
        World *w = userdata;

        mr_tree_free(take_answer);
        w->r = r;
        w->n_done++;
        w->done_usec = pace_now(w->fake.event, CLOCK_MONOTONIC);
}

static void send_requests(World *w, size_t n) {
        RequestArgs args = {.method = "GET",
                            .path = "/version",
                            .timeout_sec = 30,
                            .done = on_done,
                            .userdata = w};

        for (size_t i = 0; i < n; i++)
                (void) client_request(w->fake.client, &args);
}

static void ask(World *w) {
        send_requests(w, 1);
        run_until(w, w->n_done + 1);
}

/* As fast as the server answers, however many wait. */
static void who_asks_for_much_is_answered_soon(void **state) {
        World *w = *state;

        send_requests(w, 400);
        /* Only idle turns count, so a slow machine does not look like a rate limit. */
        for (int idle_msec = 0; w->n_done < 400;) {
                idle_msec += sd_event_run(w->fake.event, 1000) <= 0;
                assert_true(idle_msec < 2000);
        }
        assert_int_equal(fake_api_heard(w->fake.api, "GET /version"), 400);
}

static void who_has_enough_is_asked_again_when_it_says(void **state) {
        World *w = *state;

        ask(w);
        uint64_t first_usec = w->done_usec;
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "/version",
                                     .status = "429 Too Many Requests\r\nRetry-After: 1",
                                     .body = "{}"});
        ask(w);
        assert_int_equal(w->r, 0);
        assert_int_equal(fake_api_heard(w->fake.api, "GET /version"), 3);
        assert_true(w->done_usec - first_usec >= SEC);
}

static void write_token(const World *w, const char *token) {
        FILE *file = fopen(w->fake.config.token_file, "we");

        assert_non_null(file);
        assert_true(fputs(token, file) >= 0);
        assert_int_equal(fclose(file), 0);
}

static void a_token_that_has_ended_is_read_again(void **state) {
        static const FakeAnswer refusal = {
                .request = "Bearer old", .status = "401 Unauthorized", .body = "{}"};
        World *w = *state;
        char path[] = "/tmp/millrace-token-XXXXXX";
        int fd = mkstemp(path);

        assert_true(fd >= 0);
        (void) close(fd);
        w->fake.config.token_file = mr_strdup(path);
        write_token(w, "old\n");
        ask(w);
        write_token(w, "new\n");
        fake_api_answer(w->fake.api, refusal);
        ask(w);
        assert_int_equal(w->r, 0);
        assert_int_equal(fake_api_heard(w->fake.api, "Bearer old\r\n"), 2);
        assert_int_equal(fake_api_heard(w->fake.api, "Bearer new\r\n"), 1);
        /* One that is refused although it is new is not tried for ever. */
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "Bearer new", .status = "401 No"});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "Bearer new", .status = "401 No"});
        ask(w);
        assert_true(w->r < 0);
        assert_int_equal(fake_api_heard(w->fake.api, "Bearer new\r\n"), 3);
}

/* --- watches */

#define OBJECT(name, version)                                                                      \
        "{\"metadata\": {\"namespace\": \"d\", \"name\": \"" name                                  \
        "\", \"resourceVersion\": \"" version "\"}}"
#define LIST(metadata, items) "{\"metadata\": {" metadata "}, \"items\": [" items "]}"
#define EVENT(type, object) "{\"type\": \"" type "\", \"object\": " object "}\n"

static void on_changed(void *userdata _unused_) {
}

static Watch *watch_config_map(World *w, const char *ns, const char *name) {
        WatchArgs args = {.event = w->fake.event,
                          .client = w->fake.client,
                          .cache = &w->cache,
                          .kind = api_kind_of_manifest("ConfigMap"),
                          .ns = ns,
                          .name = name,
                          .changed = on_changed};
        Watch *watch;

        assert_int_equal(watch_new(&args, &watch, NULL), 0);
        return watch;
}

static Watch *watch_config_maps(World *w) {
        return watch_config_map(w, NULL, NULL);
}

static bool has(const World *w, const char *name) {
        return cache_find(&w->cache, api_kind_of_manifest("ConfigMap"), "d", name);
}

static void lists_come_page_by_page(void **state) {
        World *w = *state;

        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "limit=50&continue=more",
                                     .body = LIST("\"resourceVersion\": \"7\"", OBJECT("b", "3"))});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "limit=50 ",
                                                  .body = LIST("\"resourceVersion\": \"7\", "
                                                               "\"continue\": \"more\"",
                                                               OBJECT("a", "2"))});
        Watch *watch = watch_config_maps(w);
        fake_api_wait(w->fake.api, "continue=more", 1);
        /* What was seen so far is not all there is. */
        assert_int_equal(watch_state(watch, NULL), 0);
        fake_api_wait(w->fake.api, "watch=true&allowWatchBookmarks=true&resourceVersion=7&", 1);
        assert_int_equal(watch_state(watch, NULL), 1);
        assert_true(has(w, "a") && has(w, "b"));
        watch_free(watch);
}

/* One that is too large is not read to its end, as one that ends early. */
static void a_page_that_is_too_large_is_asked_for_in_parts(void **state) {
        World *w = *state;
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "limit=50 ",
                                                  .body = LIST("\"resourceVersion\": \"7\", "
                                                               "\"continue\": \"more\"",
                                                               OBJECT("a", "2"))});
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "limit=50&continue=more", .body = "{\"items\": ["});
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "limit=12&continue=more", .body = "{\"items\": ["});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "limit=3&continue=more",
                                                  .body = LIST("\"resourceVersion\": \"7\", "
                                                               "\"continue\": \"last\"",
                                                               OBJECT("b", "3"))});
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "limit=3&continue=last",
                                     .body = LIST("\"resourceVersion\": \"7\"", OBJECT("c", "3"))});
        Watch *watch = watch_config_maps(w);
        fake_api_wait(w->fake.api, "watch=true&allowWatchBookmarks=true&resourceVersion=7&", 1);
        assert_int_equal(watch_state(watch, NULL), 1);
        assert_true(has(w, "a") && has(w, "b") && has(w, "c"));
        watch_free(watch);
}

/* One object alone is never too large, so that something else is wrong. */
static void but_not_for_ever(void **state) {
        World *w = *state;

        for (int i = 0; i < 4; i++)
                fake_api_answer(w->fake.api, (FakeAnswer){.request = "limit=", .body = "no JSON"});
        Watch *watch = watch_config_maps(w);
        while (watch_state(watch, NULL) == 0)
                assert_true(sd_event_run(w->fake.event, 20 * SEC) > 0);
        assert_true(watch_state(watch, NULL) < 0);
        assert_int_equal(fake_api_heard(w->fake.api, "limit="), 4);
        assert_int_equal(fake_api_heard(w->fake.api, "limit=1 "), 1);
        fake_api_wait(w->fake.api, "limit=50 ", 2);
        watch_free(watch);
}

static void a_page_that_was_forgotten_begins_the_list_anew(void **state) {
        World *w = *state;

        fake_api_answer(w->fake.api, (FakeAnswer){.request = "limit=50 ",
                                                  .body = LIST("\"resourceVersion\": \"7\", "
                                                               "\"continue\": \"more\"",
                                                               OBJECT("a", "2"))});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "continue=more",
                                                  .status = "410 Gone",
                                                  .body = "{\"code\": 410}"});
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "limit=50 ",
                                     .body = LIST("\"resourceVersion\": \"8\"", OBJECT("b", "3"))});
        Watch *watch = watch_config_maps(w);
        fake_api_wait(w->fake.api, "resourceVersion=8&", 1);
        assert_int_equal(fake_api_heard(w->fake.api, "continue=more"), 1);
        assert_int_equal(watch_state(watch, NULL), 1);
        assert_true(has(w, "b") && !has(w, "a"));
        watch_free(watch);
}

/* The list is not answered, and nobody waits for it. */
static void whether_one_is_there_is_known_at_once(void **state) {
        World *w = *state;

        for (int i = 0; i < 2; i++) {
                fake_api_answer(w->fake.api,
                                (FakeAnswer){.request = "GET /api/v1/namespaces/d/configmaps/a ",
                                             .status = i == 0 ? "404 Not Found" : NULL,
                                             .body = OBJECT("a", "2")});
                fake_api_answer(w->fake.api, (FakeAnswer){.request = "limit=50", .stays = true});
                Watch *watch = watch_config_map(w, "d", "a");
                assert_int_equal(watch_state(watch, NULL), 0);
                fake_api_wait(w->fake.api, "fieldSelector=metadata.name%3Da&limit=50",
                              1 + (size_t) i);
                assert_int_equal(watch_state(watch, NULL), 1);
                assert_int_equal(has(w, "a"), i);
                watch_free(watch);
        }
}

/* Nothing may have happened for however long, and no server promises to say so. */
static void a_quiet_watch_is_left_alone(void **state) {
        World *w = *state;
        int enabled = SD_EVENT_ONESHOT;

        Watch *watch = watch_config_maps(w);
        while (!watch->has_begun)
                assert_true(sd_event_run(w->fake.event, 20 * SEC) > 0);
        assert_true(sd_event_source_get_enabled(watch->timer, &enabled) >= 0);
        assert_int_equal(enabled, SD_EVENT_OFF);
        watch_free(watch);
}

static void all_are_silent(const World *w) {
        for (CurlSocket *socket = w->fake.client->loop.sockets; socket; socket = socket->next)
                socket->input_usec -= SILENT_USEC;
}

static void a_silent_server_is_asked_whether_it_is_there(void **state) {
        World *w = *state;
        Client *client = w->fake.client;
        Watch *watch = watch_config_maps(w);

        while (!watch->has_begun)
                assert_true(sd_event_run(w->fake.event, 20 * SEC) > 0);
        all_are_silent(w);
        assert_int_equal(on_silence(NULL, 0, client), 0);
        while (client->ping)
                assert_true(sd_event_run(w->fake.event, 20 * SEC) > 0);
        assert_int_equal(fake_api_heard(w->fake.api, "GET /version"), 1);
        assert_int_equal(watch_state(watch, NULL), 1);
        assert_int_equal(fake_api_heard(w->fake.api, "watch=true"), 1);
        /* As when there is no answer to that. */
        all_are_silent(w);
        sockets_suspect(client, &(Request){.timeout_sec = PING_SEC});
        fake_api_wait(w->fake.api, "watch=true", 2);
        watch_free(watch);
}

/* From a copy of what it kept before: its objects have older versions. */
static void a_server_that_was_restored_is_believed(void **state) {
        World *w = *state;

        fake_api_answer(w->fake.api, (FakeAnswer){.request = "limit=",
                                                  .body = LIST("\"resourceVersion\": \"40\"",
                                                               OBJECT("a", "39"))});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "resourceVersion=40&",
                                                  .body = EVENT("ERROR", "{\"code\": 410}")});
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "limit=",
                                     .body = LIST("\"resourceVersion\": \"4\"", OBJECT("a", "2"))});
        Watch *watch = watch_config_maps(w);
        fake_api_wait(w->fake.api, "resourceVersion=4&", 1);
        assert_int_equal(
                cache_find(&w->cache, api_kind_of_manifest("ConfigMap"), "d", "a")->version, 2);
        watch_free(watch);
}

/* It would accept a watch from a version that it has yet to reach, and stay silent. */
static void a_server_that_was_away_is_asked_for_a_new_list(void **state) {
        World *w = *state;

        fake_api_answer(w->fake.api, (FakeAnswer){.request = "limit=",
                                                  .body = LIST("\"resourceVersion\": \"40\"",
                                                               OBJECT("a", "39"))});
        for (int i = 0; i < 2; i++)
                fake_api_answer(w->fake.api, (FakeAnswer){"resourceVersion=40&", "502 No", "{}"});
        Watch *watch = watch_config_maps(w);
        fake_api_wait(w->fake.api, "resourceVersion=40&", 2);
        while (watch_state(watch, NULL) <= 0)
                assert_true(sd_event_run(w->fake.event, 20 * SEC) > 0);
        assert_false(has(w, "a"));
        watch_free(watch);
}

static void a_watch_goes_on_from_the_last_bookmark(void **state) {
        static const char events[] =
                EVENT("ADDED", OBJECT("a", "2")) EVENT("BOOKMARK", OBJECT("", "9"));
        World *w = *state;

        fake_api_answer(w->fake.api, (FakeAnswer){.request = "watch=true", .body = events});
        Watch *watch = watch_config_maps(w);
        fake_api_wait(w->fake.api, "resourceVersion=9&", 1);
        assert_int_equal(fake_api_heard(w->fake.api, "limit="), 1);
        assert_int_equal(watch_state(watch, NULL), 1);
        assert_true(has(w, "a"));
        assert_int_equal(w->cache.n, 1);
        watch_free(watch);
}

static void check_forgotten(World *w, FakeAnswer forgotten) {
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "limit=",
                                     .body = LIST("\"resourceVersion\": \"4\"", OBJECT("a", "2"))});
        fake_api_answer(w->fake.api, forgotten);
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "limit=",
                                                  .body = LIST("\"resourceVersion\": \"40\"",
                                                               OBJECT("b", "39"))});
        Watch *watch = watch_config_maps(w);
        fake_api_wait(w->fake.api, "resourceVersion=40&", 1);
        assert_int_equal(fake_api_heard(w->fake.api, "limit="), 2);
        assert_int_equal(watch_state(watch, NULL), 1);
        assert_true(has(w, "b") && !has(w, "a"));
        watch_free(watch);
}

static void what_the_server_has_forgotten_is_listed_anew(void **state) {
        check_forgotten(*state, (FakeAnswer){.request = "resourceVersion=4&",
                                             .body = EVENT("ERROR", "{\"code\": 410}")});
}

static void also_when_it_says_so_at_once(void **state) {
        check_forgotten(*state, (FakeAnswer){.request = "resourceVersion=4&",
                                             .status = "410 Gone",
                                             .body = "{\"code\": 410}"});
}

static Watch *watch_routes(World *w) {
        WatchArgs args = {.event = w->fake.event,
                          .client = w->fake.client,
                          .cache = &w->cache,
                          .kind = api_kind_of_manifest("TLSRoute"),
                          .changed = on_changed};
        Watch *watch;

        assert_int_equal(watch_new(&args, &watch, NULL), 0);
        return watch;
}

static void wait_until_synced(const World *w, const Watch *watch) {
        while (watch_state(watch, NULL) == 0)
                assert_true(sd_event_run(w->fake.event, 20 * SEC) > 0);
        assert_int_equal(watch_state(watch, NULL), 1);
}

/* Those of one version are those of another. */
static void a_kind_is_taken_in_the_version_there_is(void **state) {
#define ROUTES(version) "/apis/gateway.networking.k8s.io/" version "/tlsroutes?"
        static const char missing[] = "404 Not Found";
        World *w = *state;
        const ApiKind *kind = api_kind_of_manifest("TLSRoute");

        fake_api_answer(w->fake.api, (FakeAnswer){.request = ROUTES("v1"), .status = missing});
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = ROUTES("v1alpha3"), .status = missing});
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = ROUTES("v1alpha2"),
                                     .body = LIST("\"resourceVersion\": \"4\"", OBJECT("a", "2"))});
        Watch *watch = watch_routes(w);
        assert_ptr_equal(watches_served_kind(&watch, 1, kind), &watch->served);
        wait_until_synced(w, watch);
        assert_false(watches_are_without(&watch, 1, "TLSRoute"));
        assert_string_equal(api_version(watches_served_kind(&watch, 1, kind)),
                            "gateway.networking.k8s.io/v1alpha2");
        assert_string_equal(
                mr_tree_get_string(cache_find(&w->cache, kind, "d", "a")->body, "apiVersion"),
                "gateway.networking.k8s.io/v1");
        /* The server was brought up to date, and has only the last one now. */
        for (int i = 0; i < 2; i++)
                fake_api_answer(w->fake.api,
                                (FakeAnswer){.request = ROUTES("v1alpha2"), .status = missing});
        fake_api_wait(w->fake.api,
                      ROUTES("v1") "labelSelector=app.kubernetes.io%2Fmanaged-by%3Dmillrace&watch",
                      1);
        assert_string_equal(api_version(watches_served_kind(&watch, 1, kind)),
                            "gateway.networking.k8s.io/v1");
        watch_free(watch);
}

/* Nobody waits for what the server does not know any more. */
static void a_kind_may_be_taken_away(void **state) {
        World *w = *state;

        fake_api_answer(w->fake.api, (FakeAnswer){.request = "limit=",
                                                  .body = LIST("\"resourceVersion\": \"4\"", "")});
        for (int i = 0; i < 4; i++)
                fake_api_answer(w->fake.api,
                                (FakeAnswer){.request = "/tlsroutes", .status = "404 Not Found"});
        Watch *watch = watch_routes(w);
        fake_api_wait(w->fake.api, "limit=", 4);
        wait_until_synced(w, watch);
        assert_true(watches_are_without(&watch, 1, "TLSRoute"));
        /* It is asked for again when something of it could be written, and not before. */
        watch_note_written(watch, api_kind_of_manifest("Route"));
        assert_int_equal(sd_event_run(w->fake.event, SEC / 10), 0);
        watch_note_written(watch, api_kind_of_manifest("TLSRoute"));
        while (watches_are_without(&watch, 1, "TLSRoute"))
                assert_true(sd_event_run(w->fake.event, 20 * SEC) > 0);
        watch_free(watch);
}

/* --- several of them */

#define REFUSED(what)                                                                              \
        (FakeAnswer) {                                                                             \
                .request = what, .status = "403 Forbidden", .body = "{\"message\": \"no\"}"        \
        }

static Watch *watch_namespace(World *w, const char *ns) {
        return watch_config_map(w, ns, NULL);
}

static int wait_for_state(const World *w, Watch *const *watches, MrTree *unseen, MrError *err) {
        int r;

        while ((r = watches_state(watches, 2, unseen, err)) == 0)
                assert_true(sd_event_run(w->fake.event, 20 * SEC) > 0);
        return r;
}

static void a_namespace_that_is_refused_stops_no_other(void **state) {
        World *w = *state;
        _cleanup_(mr_tree_freep) MrTree *unseen = mr_tree_new_map(), *later = mr_tree_new_map();

        /* While a connection of this kind is open, no other is made. */
        for (int i = 0; i < 100; i++)
                fake_api_answer(w->fake.api, (FakeAnswer){.request = "resourceVersion=1&"});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "/d/configmaps?",
                                                  .body = LIST("\"resourceVersion\": \"4\"",
                                                               OBJECT("old", "2"))});
        fake_api_answer(w->fake.api, REFUSED("resourceVersion=4&"));
        fake_api_answer(w->fake.api, REFUSED("/d/configmaps?"));
        Watch *watches[] = {watch_namespace(w, "a"), watch_namespace(w, "d")};
        fake_api_wait(w->fake.api, "/d/configmaps?", 3);
        assert_int_equal(wait_for_state(w, watches, unseen, NULL), 1);
        assert_int_equal(mr_tree_size(unseen), 1);
        assert_string_equal(mr_tree_get_string(unseen, "d"),
                            "configmaps cannot be watched: the API server answers 403: no");
        /* When it is seen again, what was known of it from before does not count. */
        fake_api_wait(w->fake.api, "/d/configmaps?", 5);
        assert_int_equal(wait_for_state(w, watches, later, NULL), 1);
        assert_int_equal(mr_tree_size(later), 0);
        assert_false(has(w, "old"));
        watch_free(watches[0]);
        watch_free(watches[1]);
}

static void an_optional_kind_that_answers_503_stops_no_other(void **state) {
        World *w = *state;

        fake_api_answer(w->fake.api, (FakeAnswer){.request = "resourceVersion=1&"});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "/tlsroutes?",
                                                  .status = "503 Service Unavailable",
                                                  .body = "{\"message\": \"down\"}",
                                                  .repeats = true});
        Watch *watches[] = {watch_routes(w), watch_namespace(w, "a")};
        assert_int_equal(wait_for_state(w, watches, NULL, NULL), 1);
        _cleanup_(mr_tree_freep) MrTree *unreadable = watches_unreadable(watches, 2);
        assert_int_equal(mr_tree_size(unreadable), 1);
        assert_string_equal(mr_tree_get_string(mr_tree_get(unreadable, "TLSRoute"), ""),
                            "tlsroutes cannot be watched: the API server answers 503: down");
        assert_false(watches_are_without(watches, 2, "TLSRoute"));
        watch_free(watches[0]);
        watch_free(watches[1]);
}

static void objects_stay_known_when_their_right_is_lost(void **state) {
        World *w = *state;
        const ApiKind *kind = api_kind_of_manifest("TLSRoute");

        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "limit=",
                                     .body = LIST("\"resourceVersion\": \"4\"", OBJECT("a", "2"))});
        fake_api_answer(w->fake.api, REFUSED("resourceVersion=4&"));
        fake_api_answer(w->fake.api, REFUSED("limit="));
        Watch *watch = watch_routes(w);
        while (!watch_is_forbidden(watch))
                assert_true(sd_event_run(w->fake.event, 20 * SEC) > 0);
        _cleanup_(mr_tree_freep) MrTree *unreadable = watches_unreadable(&watch, 1);
        const MrTree *where = mr_tree_get(unreadable, "TLSRoute");
        assert_non_null(cache_find(&w->cache, kind, "d", "a"));
        assert_int_equal(mr_tree_size(where), 1);
        assert_non_null(strstr(mr_tree_get_string(where, "d"), "list and watch tlsroutes"));
        assert_false(watches_are_without(&watch, 1, "TLSRoute"));

        watches_retry_forbidden(&watch, 1);
        assert_int_equal(watch_state(watch, NULL), 0);
        wait_until_synced(w, watch);
        _cleanup_(mr_tree_freep) MrTree *absent = watches_absent(&watch, 1);
        assert_int_equal(mr_tree_size(absent), 0);
        watch_free(watch);
}

static void where_all_is_refused_nothing_is_known(void **state) {
        World *w = *state;
        _cleanup_error_ MrError err = {};

        fake_api_answer(w->fake.api, REFUSED("/a/configmaps?"));
        fake_api_answer(w->fake.api, REFUSED("/d/configmaps?"));
        Watch *watches[] = {watch_namespace(w, "a"), watch_namespace(w, "d")};
        assert_true(wait_for_state(w, watches, NULL, &err) < 0);
        assert_int_equal(err.kind, MR_DENIED);
        assert_non_null(strstr(err.message, "configmaps cannot be watched"));
        watch_free(watches[0]);
        watch_free(watches[1]);
}

static void a_refused_secret_shows_its_fields_but_no_value(void **state _unused_) {
        static const char body[] =
                "{\"message\": \"hunter2\", \"details\": {\"causes\": ["
                "{\"field\": \"metadata.labels\", \"message\": \"too long\"}, "
                "{\"field\": \"data[k]\", \"reason\": \"Bad\", \"message\": \"hunter2\"}]}}";
        Request *request =
                request_new(&(RequestArgs){.method = "PATCH", .path = "/", .is_secret = true});
        _cleanup_(mr_tree_freep) MrTree *answer = NULL;
        _cleanup_error_ MrError err = {};

        assert_int_equal(request_take(request, 422, body, strlen(body)), 0);
        assert_true(request_answer(request, 422, &answer, &err) < 0);
        request_free(request);
        assert_string_equal(err.message,
                            "the API server answers 422: metadata.labels: too long; data[k]: Bad");
}

int main(void) {
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
        const struct CMUnitTest tests[] = {
                TEST(who_asks_for_much_is_answered_soon),
                TEST(who_has_enough_is_asked_again_when_it_says),
                TEST(a_token_that_has_ended_is_read_again),
                TEST(lists_come_page_by_page),
                TEST(a_page_that_is_too_large_is_asked_for_in_parts),
                TEST(but_not_for_ever),
                TEST(a_page_that_was_forgotten_begins_the_list_anew),
                TEST(whether_one_is_there_is_known_at_once),
                TEST(a_watch_goes_on_from_the_last_bookmark),
                TEST(a_quiet_watch_is_left_alone),
                TEST(a_silent_server_is_asked_whether_it_is_there),
                TEST(a_server_that_was_restored_is_believed),
                TEST(a_server_that_was_away_is_asked_for_a_new_list),
                TEST(what_the_server_has_forgotten_is_listed_anew),
                TEST(also_when_it_says_so_at_once),
                TEST(a_kind_is_taken_in_the_version_there_is),
                TEST(a_kind_may_be_taken_away),
                TEST(a_namespace_that_is_refused_stops_no_other),
                TEST(an_optional_kind_that_answers_503_stops_no_other),
                TEST(objects_stay_known_when_their_right_is_lost),
                TEST(where_all_is_refused_nothing_is_known),
                cmocka_unit_test(a_refused_secret_shows_its_fields_but_no_value),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
