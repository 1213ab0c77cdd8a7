/* The draft of a spec: its text, and the plan for an edited text. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "fixture.h"

#define DRAFT "/apis/millrace.io/v1/namespaces/default/kafkas/a/draft"

static void a_draft_says_whether_its_text_has_secrets(void **state) {
        ApiFixture *fixture = *state;

        assert_int_equal(ask(fixture, "GET", DRAFT, NULL), 404);
        assert_int_equal(ask(fixture, "POST", KAFKAS, KAFKA), 201);
        assert_int_equal(ask(fixture, "GET", DRAFT, NULL), 200);
        assert_string_equal(answer(fixture, "text"), "spec:\n  size: 1\n");
        assert_false(mr_tree_get_bool(fixture->answer, "hasSecrets", true));
        assert_int_equal(ask_as(fixture, true, "PATCH", KAFKAS "/a", "application/merge-patch+json",
                                "{\"spec\": {\"db.password\": \"hunter2\"}}"),
                         200);
        assert_int_equal(ask(fixture, "GET", DRAFT, NULL), 200);
        assert_true(mr_tree_get_bool(fixture->answer, "hasSecrets", false));
}

static void a_draft_is_planned_as_the_whole_spec_and_not_stored(void **state) {
        ApiFixture *fixture = *state;

        assert_int_equal(ask(fixture, "POST", KAFKAS, KAFKA), 201);
        int64_t version = store_version(fixture->store);
        assert_int_equal(ask(fixture, "POST", DRAFT, "spec: {color: red}"), 200);
        assert_string_equal(answer(fixture, "spec.color"), "red");
        assert_string_equal(answer(fixture, "plans[0].metadata.labels.x"), "w");
        assert_null(mr_tree_find(fixture->answer, "plans[0].spec.size", false));
        assert_int_equal(store_version(fixture->store), version);
}

static void a_bad_draft_is_refused(void **state) {
        static const char *const texts[] = {"",
                                            "spec: [",
                                            "spec: 1",
                                            "spec: {}\nmetadata: {}",
                                            "spec: {bad: 1}",
                                            "spec: {typo: 1}"};
        ApiFixture *fixture = *state;

        assert_int_equal(ask(fixture, "POST", KAFKAS, KAFKA), 201);
        for (size_t i = 0; i < MR_ELEMENTS(texts); i++) {
                unsigned status = ask(fixture, "POST", DRAFT, texts[i]);
                assert_true(status == 400 || status == 422);
        }
}

static unsigned save(ApiFixture *fixture, const char *uid, const char *generation) {
        _cleanup_free_ char *target = mr_strf(
                "/apis/millrace.io/v1/namespaces/default/kafkas/a/spec?uid=%s&generation=%s", uid,
                generation);

        return ask(fixture, "PUT", target, "spec: {size: 2}");
}

static void a_draft_is_saved_only_over_the_spec_that_it_began_with(void **state) {
        ApiFixture *fixture = *state;

        assert_int_equal(ask(fixture, "POST", KAFKAS, KAFKA), 201);
        _cleanup_free_ char *uid = mr_strdup(answer(fixture, "metadata.uid"));
        assert_int_equal(save(fixture, uid, "x"), 400);
        assert_int_equal(save(fixture, "other", "1"), 409);
        assert_int_equal(save(fixture, uid, "1"), 200);
        assert_int_equal(save(fixture, uid, "1"), 409);
        assert_int_equal(save(fixture, uid, "2"), 200);
        assert_string_equal(answer(fixture, "text"), "spec:\n  size: 2\n");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                API_TEST(a_draft_says_whether_its_text_has_secrets),
                API_TEST(a_draft_is_planned_as_the_whole_spec_and_not_stored),
                API_TEST(a_bad_draft_is_refused),
                API_TEST(a_draft_is_saved_only_over_the_spec_that_it_began_with),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
