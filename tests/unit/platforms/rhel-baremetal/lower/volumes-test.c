/* The volumes of nodes on a host: whose data they hold, and whether their disks suffice. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "fixture.h"
#include "model/facts.h"
#include "str.h"

static void a_volume_has_an_identity(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        bare_add_node(&w, "n");
        bare_add_volume(&w, "n", "data-n");
        bare_lower_well(&w);
        const MrManifest *volume = mr_manifests_find(w.out, "Volume", "default", "data-n");
        assert_true(volume->keep);
        assert_string_equal(
                mr_tree_string(mr_tree_find(volume->body, "identity.cluster_id", false)), "id");
        assert_int_equal(mr_tree_get_int(volume->body, "size", 0), 1024);
        assert_false(mr_tree_get_bool(volume->body, "delete", true));
        assert_non_null(strstr(volume->payload, "\"size\":1024"));
        assert_non_null(strstr(volume->payload, "\"class\":\"fish\""));
}

#define OURS                                                                                       \
        "\"cluster\": \"default/c\", \"cluster_id\": \"id\", \"role\": \"fish\", \"node_id\": 3"

static void see_claims(BareWorld *w, const char *json) {
        mr_tree_free(w->claims);
        assert_int_equal(mr_json_read(json, strlen(json), "claims", &w->claims, NULL), 0);
        facts_set_claims(w->facts, "default", w->claims);
}

static const char *why_pending(BareWorld *w) {
        bare_lower_well(w);
        const MrNodeWanted *node = mr_manifests_node_at(w->out, 0);
        const MrManifest *unit = mr_manifests_find(w->out, "Unit", "default", "n");

        /* A node that must not start has no fingerprint to restart for, and its unit waits. */
        assert_true(!node->pending == !unit->pending && !node->pending == !!node->fingerprint);
        return node->pending ? node->pending : "";
}

static MrVolume *known_volume(BareWorld *w) {
        bare_add_node(w, "n");
        MrVolume *volume = bare_add_volume(w, "n", "data-n");
        volume->marker = "log/meta";
        return volume;
}

static void an_empty_disk_of_a_new_node_is_welcome(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        known_volume(&w);
        assert_string_equal(why_pending(&w), "");
        see_claims(&w, "{\"default/data-n\": {" OURS ", \"prepared\": false, \"lost\": false}}");
        assert_string_equal(why_pending(&w), "");
        assert_string_equal(mr_pairs_get(mr_manifests_remembered(w.out), "claim/default/data-n"),
                            "n id made");
}

static void an_empty_disk_of_a_known_node_stops_it(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        known_volume(&w);
        see_claims(&w, "{\"default/data-n\": {" OURS ", \"prepared\": true, \"lost\": true}}");
        assert_non_null(strstr(why_pending(&w), "the disk of a known node is empty: data-n"));
        assert_non_null(strstr(why_pending(&w), "millctl start-empty n"));
}

static void a_disk_that_is_gone_is_as_good_as_empty(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        known_volume(&w);
        facts_remember(w.facts, "claim/default/data-n", "n prepared");
        assert_non_null(strstr(why_pending(&w), "the disk of a known node is empty"));
        assert_non_null(mr_manifests_find(w.out, "Volume", "default", "data-n")->pending);
        facts_remember(w.facts, "claim/default/data-n", "n made");
        assert_string_equal(why_pending(&w), "");
}

/* What says that data was there may be gone with it. */
static void a_disk_that_tells_nothing_is_judged_by_what_is_remembered(void **state _unused_) {
        static const struct {
                const char *remembered;
                bool stops;
        } cases[] = {
                {"n prepared", true},          {"n id prepared", true}, {"n id made", false},
                {"n another prepared", false}, {"n idprepared", false}, {"n", false},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_world_ w = bare_world("default");
                known_volume(&w);
                facts_remember(w.facts, "claim/default/data-n", cases[i].remembered);
                assert_int_equal(*why_pending(&w) != '\0', cases[i].stops);
                see_claims(&w, "{\"default/data-n\": {" OURS ", \"unmarked\": true}}");
                assert_int_equal(*why_pending(&w) != '\0', cases[i].stops);
                assert_null(mr_pairs_get(mr_manifests_remembered(w.out), "claim/default/data-n"));
                facts_remember(w.facts, "renew/default/n", "");
                assert_string_equal(why_pending(&w), "");
                const MrManifest *volume = mr_manifests_find(w.out, "Volume", "default", "data-n");
                assert_int_equal(strstr(volume->payload, "\"anew\":true") != NULL, cases[i].stops);
        }
}

static void what_may_be_empty_begins_anew(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        known_volume(&w)->may_be_empty = true;
        see_claims(&w, "{\"default/data-n\": {" OURS ", \"prepared\": true, \"lost\": true}}");
        assert_string_equal(why_pending(&w), "");
        assert_non_null(strstr(mr_manifests_find(w.out, "Volume", "default", "data-n")->payload,
                               "\"anew\":true"));
}

static void a_node_that_was_renewed_begins_anew(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        known_volume(&w);
        see_claims(&w, "{\"default/data-n\": {" OURS ", \"prepared\": true, \"lost\": true}}");
        facts_remember(w.facts, "renew/default/m", "");
        assert_non_null(strstr(why_pending(&w), "is empty"));
        facts_remember(w.facts, "renew/default/n", "");
        assert_string_equal(why_pending(&w), "");
        assert_non_null(strstr(mr_manifests_find(w.out, "Volume", "default", "data-n")->payload,
                               "\"anew\":true"));
}

static void data_that_is_there_is_remembered(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        known_volume(&w);
        see_claims(&w, "{\"default/data-n\": {" OURS ", \"prepared\": true, \"lost\": false}}");
        assert_string_equal(why_pending(&w), "");
        assert_string_equal(mr_pairs_get(mr_manifests_remembered(w.out), "claim/default/data-n"),
                            "n id prepared");
        assert_null(
                strstr(mr_manifests_find(w.out, "Volume", "default", "data-n")->payload, "anew"));
}

static void a_foreign_disk_stops_its_node(void **state _unused_) {
        static const struct {
                const char *claim, *why;
        } cases[] = {
                {"\"cluster\": \"default/d\", \"cluster_id\": \"id\", \"role\": \"fish\", "
                 "\"node_id\": 3",
                 "data-n holds data of cluster default/d with id id"},
                {"\"cluster\": \"default/c\", \"cluster_id\": \"ie\", \"role\": \"fish\", "
                 "\"node_id\": 3",
                 "data-n holds data of cluster default/c with id ie"},
                {"\"cluster\": \"default/c\", \"cluster_id\": \"id\", \"role\": \"bird\", "
                 "\"node_id\": 0",
                 "data-n holds data of bird 0, not of fish 3"},
                {"\"cluster\": \"default/c\", \"cluster_id\": \"id\", \"role\": \"fish\", "
                 "\"node_id\": 0",
                 "data-n holds data of fish 0, not of fish 3"},
                {"\"path\": \"/x\"", "the data of data-n has no identity"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_world_ w = bare_world("default");
                _cleanup_free_ char *json = mr_strf("{\"default/data-n\": {%s}}", cases[i].claim);
                known_volume(&w)->may_be_empty = true;
                facts_remember(w.facts, "renew/default/n", "");
                see_claims(&w, json);
                if (!strstr(why_pending(&w), cases[i].why))
                        fail_msg("'%s' is not in '%s'", cases[i].why, why_pending(&w));
        }
}

static bool is_warned_of(const BareWorld *w, const char *what, const char *text) {
        for (size_t i = 0; i < mr_manifests_warnings(w->out); i++) {
                const char *reason, *message;
                mr_manifests_warning_at(w->out, i, &reason, &message);
                if (mr_streq(reason, what) && strstr(message, text))
                        return true;
        }
        return false;
}

static bool is_warned(const BareWorld *w, const char *text) {
        return is_warned_of(w, "DiskTooSmall", text);
}

static void a_disk_that_is_too_small_is_told(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        bare_add_node(&w, "n");
        bare_add_volume(&w, "n", "data-0-n")->size = UINT64_C(100) << 30;
        bare_add_volume(&w, "n", "data-1-n")->size = UINT64_C(10) << 30;
        bare_see_host(&w, "{\"storage\": {\"directory\": {\"size\": 64424509440}}}");
        see_claims(&w, "{\"default/data-0-n\": {" OURS ", \"capacity\": 53687091200}, "
                       "\"default/data-1-n\": {" OURS ", \"capacity\": 10500000000}}");
        bare_lower_well(&w);
        assert_true(is_warned(&w, "data-0-n asks for 100.0 GiB, but its disk has 50.0 GiB"));
        assert_false(is_warned(&w, "data-1-n asks"));
        assert_true(is_warned(&w, "ask for 110.0 GiB, but the disk of storage class directory has "
                                  "60.0 GiB"));
}

static void a_full_disk_is_told(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        bare_add_node(&w, "n");
        bare_add_volume(&w, "n", "data-0-n");
        bare_add_volume(&w, "n", "data-1-n");
        bare_see_host(&w, "{\"storage\": {\"directory\": {\"size\": 1000000, \"free\": 20000}}}");
        see_claims(&w, "{\"default/data-0-n\": {" OURS ", \"capacity\": 1000, \"used\": 980}, "
                       "\"default/data-1-n\": {" OURS ", \"capacity\": 1000, \"used\": 981}}");
        bare_lower_well(&w);
        assert_false(is_warned_of(&w, "DiskFull", "data-0-n"));
        assert_true(
                is_warned_of(&w, "DiskFull", "the disk of data-1-n is nearly full, and a node"));
        assert_false(is_warned_of(&w, "DiskFull", "storage class"));
}

static void a_full_disk_of_a_class_is_told(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        bare_add_node(&w, "n");
        bare_add_volume(&w, "n", "data-0-n")->size = 0;
        bare_see_host(&w, "{\"storage\": {\"directory\": {\"size\": 1000000, \"free\": 19999}}}");
        bare_lower_well(&w);
        assert_true(is_warned_of(&w, "DiskFull", "the disk of storage class directory is nearly"));
}

static void what_exceeds_its_limit_is_told(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");
        MrVolume *volumes[] = {bare_add_volume(&w, "n", "data-0-n"), NULL, NULL};

        bare_add_node(&w, "n");
        volumes[0]->is_ephemeral = true;
        volumes[0]->size = UINT64_C(1) << 30;
        volumes[1] = bare_add_volume(&w, "n", "data-1-n");
        volumes[1]->is_ephemeral = true;
        volumes[1]->size = UINT64_C(3) << 30;
        volumes[2] = bare_add_volume(&w, "n", "data-2-n");
        volumes[2]->size = UINT64_C(1) << 30;
        see_claims(&w, "{\"default/data-0-n\": {" OURS ", \"used\": 2147483648}, "
                       "\"default/data-1-n\": {" OURS ", \"used\": 2147483648}, "
                       "\"default/data-2-n\": {" OURS ", \"used\": 2147483648}}");
        bare_lower_well(&w);
        assert_true(is_warned_of(&w, "SizeLimitExceeded",
                                 "data-0-n holds 2.0 GiB, more than its sizeLimit of 1.0 GiB"));
        assert_false(is_warned_of(&w, "SizeLimitExceeded", "data-1-n"));
        assert_false(is_warned_of(&w, "SizeLimitExceeded", "data-2-n"));
}

static void a_limit_nobody_can_watch_is_told(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");
        MrVolume *volumes[] = {bare_add_volume(&w, "n", "data-0-n"), NULL, NULL};

        bare_add_node(&w, "n");
        volumes[0]->is_ephemeral = true;
        volumes[1] = bare_add_volume(&w, "n", "data-1-n");
        volumes[1]->is_ephemeral = true;
        volumes[1]->size = 0;
        volumes[2] = bare_add_volume(&w, "n", "data-2-n");
        see_claims(&w, "{\"default/data-0-n\": {" OURS ", \"used\": null}, "
                       "\"default/data-1-n\": {" OURS ", \"used\": null}, "
                       "\"default/data-2-n\": {" OURS ", \"used\": null}}");
        bare_lower_well(&w);
        assert_true(is_warned_of(&w, "SizeLimitUnknown", "data-0-n has too many files"));
        assert_false(is_warned_of(&w, "SizeLimitUnknown", "data-1-n"));
        assert_false(is_warned_of(&w, "SizeLimitUnknown", "data-2-n"));
        assert_false(is_warned_of(&w, "SizeLimitExceeded", "data-"));
}

static void only_some_volumes_go_with_their_node(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        bare_add_volume(&w, "n", "a")->delete_claim = true;
        bare_add_volume(&w, "n", "b")->is_ephemeral = true;
        bare_lower_well(&w);
        assert_false(mr_manifests_find(w.out, "Volume", "default", "a")->keep);
        assert_false(mr_manifests_find(w.out, "Volume", "default", "b")->keep);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_volume_has_an_identity),
                cmocka_unit_test(an_empty_disk_of_a_new_node_is_welcome),
                cmocka_unit_test(an_empty_disk_of_a_known_node_stops_it),
                cmocka_unit_test(a_disk_that_is_gone_is_as_good_as_empty),
                cmocka_unit_test(a_disk_that_tells_nothing_is_judged_by_what_is_remembered),
                cmocka_unit_test(what_may_be_empty_begins_anew),
                cmocka_unit_test(a_node_that_was_renewed_begins_anew),
                cmocka_unit_test(data_that_is_there_is_remembered),
                cmocka_unit_test(a_foreign_disk_stops_its_node),
                cmocka_unit_test(a_disk_that_is_too_small_is_told),
                cmocka_unit_test(what_exceeds_its_limit_is_told),
                cmocka_unit_test(a_limit_nobody_can_watch_is_told),
                cmocka_unit_test(a_full_disk_is_told),
                cmocka_unit_test(a_full_disk_of_a_class_is_told),
                cmocka_unit_test(only_some_volumes_go_with_their_node),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
