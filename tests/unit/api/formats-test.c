/* JSON patches, protobuf and selectors, with the input that kubectl does not send. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "api/formats/formats.h"
#include "fixture.h"

static void json_patches_follow_rfc_6902(void **state _unused_) {
        /* Each case is an operation, and the result unless it fails. */
        static const char text[] =
                "- [{op: add, path: /l/1, value: 9}, {l: [1, 9, 2], a/~: {}}]\n"
                "- [{op: add, path: /l/-, value: 9}, {l: [1, 2, 9], a/~: {}}]\n"
                "- [{op: replace, path: /l/0, value: 9}, {l: [9, 2], a/~: {}}]\n"
                "- [{op: remove, path: /a~1~0}, {l: [1, 2]}]\n"
                "- [{op: move, from: /l/0, path: /l/1}, {l: [2, 1], a/~: {}}]\n"
                "- [{op: copy, from: /l/0, path: /a~1~0/b}, {l: [1, 2], a/~: {b: 1}}]\n"
                "- [{op: test, path: /l/1, value: 2}, {l: [1, 2], a/~: {}}]\n"
                "- [{op: test, path: /l/1, value: 3}]\n"
                "- [{op: add, path: /l/3, value: 9}]\n"
                "- [{op: add, path: /l/01, value: 9}]\n"
                "- [{op: add, path: /l/0/a, value: 9}]\n"
                "- [{op: add, path: /b~, value: 9}]\n"
                "- [{op: add, path: /b}]\n"
                "- [{op: remove, path: /l/-}]\n"
                "- [{op: replace, path: /b, value: 9}]\n"
                "- [{op: move, from: /l, path: /l/0}]\n"
                "- [{path: /l}]\n";
        _cleanup_(mr_tree_freep) MrTree *documents = NULL;

        assert_int_equal(mr_yaml_read(text, strlen(text), NULL, &documents, NULL, NULL), 0);
        const MrTree *cases = mr_tree_at(documents, 0);
        for (size_t i = 0; i < mr_tree_size(cases); i++) {
                _cleanup_(mr_tree_freep) MrTree *target = mr_json_parse("{\"l\":[1,2],\"a/~\":{}}"),
                                                *patch = mr_tree_new_list();
                const MrTree *wanted = mr_tree_at(mr_tree_at(cases, i), 1);
                mr_tree_append(patch, mr_tree_copy(mr_tree_at(mr_tree_at(cases, i), 0)));
                int r = json_patch_apply(target, patch, NULL);
                if (wanted ? r < 0 || !mr_tree_equal(target, wanted) : r >= 0)
                        fail_msg("case %zu", i + 1);
        }
}

static void a_json_patch_cannot_double_an_object_without_end(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *target = mr_json_parse("{\"l\":[1]}"),
                                        *patch = mr_tree_new_list();

        for (int i = 0; i < 20; i++)
                mr_tree_append(
                        patch,
                        mr_json_parse("{\"op\":\"copy\",\"from\":\"/l\",\"path\":\"/l/-\"}"));
        assert_true(json_patch_apply(target, patch, NULL) < 0);
}

static void patches_cannot_grow_an_object_until_it_is_unreadable(void **state) {
        assert_int_equal(ask(*state, "POST", KAFKAS, KAFKA), 201);
        for (int i = 0; i < 2; i++) {
                _cleanup_free_ char *patch =
                        mr_strf("{\"spec\":{\"k%d\":\"%*s\"}}", i, 2200000, "");
                assert_int_equal(ask_as(*state, true, "PATCH", KAFKAS "/a",
                                        "application/merge-patch+json", patch),
                                 i == 0 ? 200 : 413);
        }
        assert_int_equal(ask(*state, "GET", KAFKAS, NULL), 200);
}

static void a_protobuf_message_is_read_only_when_it_is_whole(void **state _unused_) {
        static const char message[] =
                "k8s\0\012\010\022\006Secret\022\010\022\006\012\001k\022\001\377";
        _cleanup_(mr_tree_freep) MrTree *secret = NULL;

        for (size_t size = 0; size < sizeof(message) - 1; size++)
                assert_true(protobuf_read(message, size, &secret, NULL) < 0);
        assert_int_equal(protobuf_read(message, sizeof(message) - 1, &secret, NULL), 0);
        assert_string_equal(mr_tree_string(mr_tree_find(secret, "data.k", false)), "/w==");
}

static void selectors_have_the_operators_of_kubernetes(void **state) {
        static const struct {
                const char *text;
                int n; /* -1: refused */
        } cases[] = {{"x", 1},       {"!x", 0},    {"z", 0},           {"x!=w", 0},
                     {"z!=w", 1},    {"x=", 0},    {"x+in+(v,+w)", 1}, {"x+notin+(w)", 0},
                     {"x==w,!z", 1}, {"x=w,z", 0}, {"!x=w", -1},       {"x+w", -1},
                     {"=w", -1},     {",", -1},    {"x+in+w", -1}};
        ApiFixture *fixture = *state;

        assert_int_equal(ask(fixture, "POST", KAFKAS, KAFKA), 201);
        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_free_ char *target = mr_strf(KAFKAS "?labelSelector=%s", cases[i].text);
                assert_int_equal(ask(fixture, "GET", target, NULL), cases[i].n < 0 ? 400 : 200);
                assert_int_equal(mr_tree_size(mr_tree_get(fixture->answer, "items")),
                                 cases[i].n > 0);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                API_TEST(json_patches_follow_rfc_6902),
                API_TEST(a_json_patch_cannot_double_an_object_without_end),
                API_TEST(patches_cannot_grow_an_object_until_it_is_unreadable),
                API_TEST(a_protobuf_message_is_read_only_when_it_is_whole),
                API_TEST(selectors_have_the_operators_of_kubernetes),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
