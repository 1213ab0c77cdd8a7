/* Writes of statuses and finalizers, and their order. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "unit/platforms/kubernetes/resources/followed.h"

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
                                     "\"generation\": 7, \"finalizers\": [\"" FINALIZER "\"]}}")});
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
        /* So may an older version, after a restore of etcd. */
        assert_non_null(strstr(patch, "\"path\":\"/metadata/generation\",\"value\":7"));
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

static void the_progress_of_clusters_has_a_common_rate(void **state) {
        _cleanup_(mr_tree_freep) MrTree *creating = mr_json_parse(
                "{\"conditions\": [{\"type\": \"Ready\", \"reason\": \"Creating\"}]}");
        World *w = *state;
        size_t n = 0;

        begin_with_crabs(w);
        Watched *cod = follow_find(w->follow, "Fish", "sea", "cod");
        watched_want_status(cod, creating);
        /* The loop does not run, so its time stands still. */
        for (; n < 100 && watched_begin_write(cod); n++)
                client_cancel(w->fake.client, TAKE(cod->request));
        assert_in_range(n, 3, 10);
        want_ready(cod, "True");
        assert_true(watched_begin_write(cod));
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

static void a_finalizer_goes_before_ready_and_after_a_failure(void **state) {
        World *w = *state;

        begin_with_crabs(w);
        want_ready(crab(w, 1), "True");
        watched_hold(crab(w, 1));
        want_ready(crab(w, 2), "False");
        watched_hold(crab(w, 2));
        fake_api_wait(w->fake.api, "/c1/status?", 1);
        assert_true(fake_api_heard(w->fake.api, "/c1?") > 0);
        fake_api_wait(w->fake.api, "/c2?", 1);
        assert_true(fake_api_heard(w->fake.api, "/c2/status?") > 0);
}

static void note_finalizers(void *userdata, const MrKind *kind _unused_, const MrTree *resource) {
        mr_buf_printf(userdata, "%zu finalizers\n",
                      mr_tree_size(mr_tree_find(resource, "metadata.finalizers", false)));
}

/* Deletes a tenant that has our finalizer. Returns the reports that the core receives. */
static const char *vanish(World *w, Watched *watched, const char *more_metadata) {
        _cleanup_free_ char *json =
                mr_strf("{\"metadata\": {\"namespace\": \"sea\", \"name\": \"%s\", \"uid\": \"u\", "
                        "\"resourceVersion\": \"4\", \"finalizers\": [\"" FINALIZER "\"]%s}}",
                        watched->name, more_metadata);
        _cleanup_(mr_tree_freep) MrTree *resource = mr_json_parse(json);

        mr_buf_done(&w->told);
        follow_take(watched, resource);
        mr_tree_set_string(mr_tree_get(resource, "metadata"), "resourceVersion", "5");
        watched_sink.remove(watched->of, resource);
        return mr_buf_text(&w->told);
}

static void only_a_new_finalizer_can_be_missed_by_a_deletion(void **state) {
        World *w = *state;

        w->following.seen = note_finalizers;
        begin_with_crabs(w);
        for (unsigned i = 1; i <= 2; i++)
                crab(w, i)->request = watched_add_finalizer(crab(w, i), on_held, NULL);
        assert_string_equal(vanish(w, crab(w, 1), ""), "1 finalizers\n0 finalizers\ngone sea/c1\n");
        /* This one was removed by hand. */
        assert_string_equal(
                vanish(w, crab(w, 2), ", \"deletionTimestamp\": \"2026-01-02T00:00:00Z\""),
                "1 finalizers\ngone sea/c2\n");
        assert_string_equal(vanish(w, crab(w, 3), ""), "1 finalizers\ngone sea/c3\n");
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
        /* One that records rights does, and its retries keep their distance. */
        _cleanup_(mr_tree_freep) MrTree *record = mr_json_parse("{\"manages\": {\"acls\": \"c\"}}");
        watched_want_status(crab(w, 2), record);
        assert_false(watched_await_status(crab(w, 2)));
        assert_int_not_equal(crab(w, 2)->not_before_usec, 0);
}

static void tenants_are_written_in_the_stored_version_while_it_is_served(void **state) {
        _cleanup_(mr_tree_freep) MrTree *stored =
                mr_json_parse("{\"Crab\": \"/apis/example.com/v2\"}");
        World *w = *state;

        begin_with_crabs(w);
        w->follow->stored = stored;
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "/v2/", .status = "404 No"});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "/v1/namespaces/sea/crabs/c1/",
                                                  .body = FISH("sea", "c1")});
        want_ready(crab(w, 1), "True");
        fake_api_wait(w->fake.api, "/v1/namespaces/sea/crabs/c1/", 1);
        while (crab(w, 1)->request)
                assert_true(sd_event_run(w->fake.event, SEC) >= 0);
        want_ready(crab(w, 2), "True");
        fake_api_wait(w->fake.api, "/crabs/c2/", 1);
        assert_int_equal(fake_api_heard(w->fake.api, "/v2/"), 1);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(it_is_held_whatever_its_status_becomes),
                TEST(it_is_let_go_when_that_was_asked_for),
                TEST(tenants_wait_in_a_queue_that_others_bypass),
                TEST(the_progress_of_a_cluster_yields_to_other_writes),
                TEST(the_progress_of_clusters_has_a_common_rate),
                TEST(few_of_many_new_tenants_report_their_progress),
                TEST(a_finalizer_goes_before_ready_and_after_a_failure),
                TEST(only_a_new_finalizer_can_be_missed_by_a_deletion),
                TEST(an_awaited_status_is_written_at_once),
                TEST(tenants_are_written_in_the_stored_version_while_it_is_served),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
