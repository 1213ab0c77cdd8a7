/* Settings of a running system as manifests. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "model/facts.h"
#include "plugins/kafka/cluster/entity.c"
#include "reconcile/entities.h"
#include "str.h"

typedef struct World {
        MrParts *parts;
        MrFacts *facts;
        MrManifests *wanted, *found;
        MrTree *view;
} World;

static void world_done(World *w) {
        mr_parts_free(w->parts);
        facts_free(w->facts);
        mr_manifests_free(w->wanted);
        mr_manifests_free(w->found);
        mr_tree_free(w->view);
}
#define _cleanup_world_ _cleanup_(world_done) World

static World world(const char *view) {
        World w = {
                .parts = mr_parts_new(),
                .facts = facts_new(1, "paper"),
                .wanted = mr_manifests_new(),
                .found = mr_manifests_new(),
        };

        if (view) {
                assert_int_equal(mr_json_read(view, strlen(view), "view", &w.view, NULL), 0);
                facts_set_view(w.facts, "kafka", w.view);
        }
        return w;
}

static void want(World *w, const char *scope, const char *key, const char *value) {
        kafka_add_setting(view_read(w->view, mr_parts_arena(w->parts)),
                          (KafkaSetting){scope, key, value}, w->parts);
}

static const char *value_of(const MrManifest *manifest) {
        return mr_tree_get_string(manifest->body, "value");
}

static void lower(World *w) {
        Loading loading = {
                .ns = "default",
                .parts = w->parts,
                .facts = w->facts,
                .wanted = w->wanted,
                .arena = mr_manifests_arena(w->wanted),
        };

        entities_lower(&loading, w->wanted, w->found);
}

#define VIEW                                                                                       \
        "{\"configs\": {\"0\": {\"a\": \"1\", \"none\": null}, \"1\": {\"a\": \"2\"}}, "           \
        "\"overrides\": {\"0\": {\"a\": \"1\"}}}"

static void what_could_not_be_asked_is_not_planned(void **state _unused_) {
        _cleanup_world_ w = world(NULL);

        want(&w, "broker/0", "a", "2");
        lower(&w);
        assert_int_equal(mr_manifests_size(w.wanted) + mr_manifests_size(w.found), 0);
}

static void unknown_nodes_and_keys_are_not_planned(void **state _unused_) {
        _cleanup_world_ w = world(VIEW);

        want(&w, "broker/7", "a", "2");
        want(&w, "broker/0", "b", "2");
        lower(&w);
        assert_int_equal(mr_manifests_size(w.wanted) + mr_manifests_size(w.found), 0);
}

static void accept_write(World *w, const char *key, const char *value) {
        _cleanup_free_ char *name = mr_strf("broker/0/%s", key);

        mr_tree_set(
                mr_tree_need_map(mr_tree_need_map(w->view, VIEW_ACCEPTED), "Setting"), name,
                mr_tree_copy(body_of(&(KafkaSetting){"broker/0", key, value}, value, w->parts)));
}

static void what_was_accepted_is_waited_for(void **state _unused_) {
        _cleanup_world_ w =
                world("{\"configs\": {\"0\": {\"a\": \"1\", \"b\": \"1\", \"c\": \"1\"}}, "
                      "\"overrides\": {\"0\": {\"c\": \"1\"}}}");

        accept_write(&w, "a", "2");
        accept_write(&w, "b", "3");
        accept_write(&w, "c", NULL);
        want(&w, "broker/0", "a", "2");
        want(&w, "broker/0", "b", "2");
        want(&w, "broker/0", "c", NULL);
        lower(&w);
        assert_int_equal(mr_manifests_size(w.wanted), 3);
        assert_string_equal(mr_manifests_at(w.wanted, 0)->pending,
                            "it was accepted, but is not in effect on all nodes yet");
        assert_null(mr_manifests_at(w.wanted, 1)->pending);
        assert_non_null(mr_manifests_at(w.wanted, 2)->pending);
}

static void what_differs(void **state _unused_) {
        _cleanup_world_ w = world(VIEW);

        want(&w, "broker/0", "a", "2");
        lower(&w);
        const MrManifest *wanted = mr_manifests_find(w.wanted, "Setting", "default", "broker/0/a");
        const MrManifest *found = mr_manifests_find(w.found, "Setting", "default", "broker/0/a");
        assert_string_equal(wanted->probe, "kafka");
        assert_string_equal(mr_tree_get_string(wanted->body, "scope"), "broker/0");
        assert_string_equal(mr_tree_get_string(wanted->body, "key"), "a");
        assert_string_equal(mr_tree_get_string(wanted->body, "value"), "2");
        assert_string_equal(value_of(found), "1");
        assert_true(wanted->keep);
}

static void what_holds_already(void **state _unused_) {
        _cleanup_world_ w = world(VIEW);

        want(&w, "broker/1", "a", "2");
        lower(&w);
        assert_int_equal(mr_manifests_size(w.wanted), 1);
        assert_true(mr_tree_equal(mr_manifests_at(w.wanted, 0)->body,
                                  mr_manifests_at(w.found, 0)->body));
}

static void back_to_the_file_from_what_was_set(void **state _unused_) {
        _cleanup_world_ w = world(VIEW);

        want(&w, "broker/0", "a", NULL);
        want(&w, "broker/1", "a", NULL);
        lower(&w);
        assert_int_equal(mr_manifests_size(w.wanted), 1);
        assert_string_equal(mr_manifests_at(w.wanted, 0)->name, "broker/0/a");
        assert_null(value_of(mr_manifests_at(w.wanted, 0)));
        assert_string_equal(value_of(mr_manifests_at(w.found, 0)), "1");
}

static void a_first_value(void **state _unused_) {
        _cleanup_world_ w = world(VIEW);

        want(&w, "broker/0", "none", "5");
        lower(&w);
        assert_string_equal(value_of(mr_manifests_at(w.wanted, 0)), "5");
        assert_null(value_of(mr_manifests_at(w.found, 0)));
}

static void a_key_that_is_listed_once_it_is_set(void **state _unused_) {
        _cleanup_world_ w = world(VIEW);
        KafkaSetting late = {"broker/0", "late", "5", .may_be_unlisted = true};

        kafka_add_setting(view_read(w.view, mr_parts_arena(w.parts)), late, w.parts);
        late.scope = "broker/7";
        kafka_add_setting(view_read(w.view, mr_parts_arena(w.parts)), late, w.parts);
        lower(&w);
        assert_int_equal(mr_manifests_size(w.wanted), 1);
        assert_string_equal(mr_manifests_at(w.wanted, 0)->name, "broker/0/late");
        assert_null(value_of(mr_manifests_at(w.found, 0)));
}

/* A broker's own value may hide it. */
static void the_default_of_all_is_what_was_set_for_all(void **state _unused_) {
        _cleanup_world_ w = world("{\"configs\": {\"0\": {\"a\": \"1\"}}, \"overrides\": "
                                  "{\"\": {\"a\": \"2\"}, \"0\": {\"a\": \"1\"}}}"),
                        unknown = world(VIEW);

        want(&w, "broker/", "a", "3");
        lower(&w);
        assert_int_equal(mr_manifests_size(w.wanted), 1);
        assert_string_equal(value_of(mr_manifests_at(w.found, 0)), "2");
        want(&unknown, "broker/", "a", "3");
        lower(&unknown);
        assert_int_equal(mr_manifests_size(unknown.wanted), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(what_could_not_be_asked_is_not_planned),
                cmocka_unit_test(unknown_nodes_and_keys_are_not_planned),
                cmocka_unit_test(what_was_accepted_is_waited_for),
                cmocka_unit_test(what_differs),
                cmocka_unit_test(what_holds_already),
                cmocka_unit_test(back_to_the_file_from_what_was_set),
                cmocka_unit_test(a_first_value),
                cmocka_unit_test(a_key_that_is_listed_once_it_is_set),
                cmocka_unit_test(the_default_of_all_is_what_was_set_for_all),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
