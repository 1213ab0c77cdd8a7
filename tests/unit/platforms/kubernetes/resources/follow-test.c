/* Custom resources of those namespaces that have the labels asked for. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "unit/platforms/kubernetes/resources/followed.h"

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
        end_watches(w);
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

#define HELD_FISH(name)                                                                            \
        "{\"metadata\": {\"namespace\": \"sea\", \"name\": \"" name "\", \"uid\": \"u\", "         \
        "\"resourceVersion\": \"2\", \"finalizers\": [\"example.com/net\"]}}"

/* Resources share their list of finalizers, which must outlive the watches of one version. */
static void finalizers_outlive_a_change_of_the_version(void **state) {
        static const char *const versions[] = {"v1", "v2", NULL};
        static const MrKind kind = {
                .group = "example.com", .versions = versions, .name = "Fish", .plural = "fishes"};
        static const MrKind *const kinds[] = {&kind, NULL};
        World *w = *state;

        mr_tree_remove(w->settings, "namespace_selector");
        w->following.kinds = kinds;
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "/v1/fishes?&limit",
                                                  .body = LIST(HELD_FISH("cod"))});
        fake_api_answer(
                w->fake.api,
                (FakeAnswer){.request = "/v1/fishes?", .status = "404 No", .repeats = true});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "/v2/fishes?&limit",
                                                  .body = LIST(HELD_FISH("eel")),
                                                  .repeats = true});
        begin(w);
        wait_for(w, "seen sea/eel\n");
        assert_true(mr_tree_has_string(follow_find(w->follow, "Fish", "sea", "eel")->finalizers,
                                       "example.com/net"));
}

/* --- kinds that cannot be read */

static void begin_without(World *w, const char *request, const char *status) {
        mr_tree_remove(w->settings, "namespace_selector");
        w->following.kinds = all_kinds;
        fake_api_answer(w->fake.api, (FakeAnswer){.request = request,
                                                  .status = status,
                                                  .body = "{\"message\": \"not now\"}"});
        end_watches(w);
        begin(w);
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
        begin_without(w, "continue=more", "403 Forbidden");
        assert_true(wait_for_state(w, NULL) < 0);
        assert_non_null(strstr(mr_buf_text(&w->told), "seen sea/left\n"));
}

/* After a restore of etcd, the watches of the objects may be back before this one. */
static void no_plan_is_made_from_a_spec_whose_watch_is_broken(void **state) {
        static const FakeAnswer breaks[] = {{"watch=true", "502 No", "{}"},
                                            {"watch=true", "410 Gone", "{\"code\": 410}"}};
        World *w = *state;

        mr_tree_remove(w->settings, "namespace_selector");
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = "&limit", .body = LIST(FISH("sea", "cod"))});
        for (size_t i = 0; i < MR_ELEMENTS(breaks); i++)
                fake_api_answer(w->fake.api, breaks[i]);
        begin(w);
        wait_for(w, "listed\n");
        while (watch_state(w->follow->kinds[0].watches[0], NULL) > 0)
                assert_true(sd_event_run(w->fake.event, 20 * SEC) > 0);
        while (follow_state(w->follow, NULL, NULL) <= 0)
                assert_true(sd_event_run(w->fake.event, 20 * SEC) > 0);
        assert_non_null(strstr(mr_buf_text(&w->told), "gone sea/cod\n"));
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
        fake_api_answer(
                w->fake.api,
                (FakeAnswer){.request = "/pearls/ours ",
                             .body = "{\"metadata\": {\"resourceVersion\": \"2\", \"labels\": "
                                     "{\"app.kubernetes.io/managed-by\": \"millrace\"}, "
                                     "\"annotations\": {\"millrace.io/kept\": \"{}\"}}}"});
        fake_api_answer(w->fake.api, (FakeAnswer){.request = "/pearls/black ", .status = "404 No"});
        while (references_set(w->follow, "Fish/sea/cod", &wanted, NULL) == 0)
                /* What asks has its own turn each time. */
                for (int i = 0; i < 5; i++)
                        assert_true(sd_event_run(w->fake.event, SEC / 100) >= 0);
        assert_non_null(strstr(mr_buf_text(&w->told), "seen sea/white\n"));
        assert_non_null(strstr(mr_buf_text(&w->told), "gone sea/black\n"));
        assert_non_null(strstr(mr_buf_text(&w->told), "gone sea/ours\n"));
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
        const struct CMUnitTest tests[] = {
                TEST(only_chosen_namespaces_are_our_business),
                TEST(a_new_list_of_namespaces_replaces_the_former),
                TEST(who_may_not_read_them_is_told),
                TEST(finalizers_outlive_a_change_of_the_version),
                TEST(a_kind_that_cannot_be_read_stops_no_other),
                TEST(nor_does_one_that_has_no_tenants),
                TEST(but_those_that_need_it),
                TEST(part_of_a_list_is_not_acted_on),
                TEST(no_plan_is_made_from_a_spec_whose_watch_is_broken),
                TEST(parts_are_listed_after_their_owners),
                TEST(each_namespace_has_its_own_list),
                TEST(the_end_of_the_former_one_is_not_that_of_the_next),
                TEST(all_data_is_known_before_it_counts),
                TEST(who_is_deleted_alone_takes_nothing_along),
                TEST(nor_is_it_held_by_who_comes_later),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
