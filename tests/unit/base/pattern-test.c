/* Regular expressions of users. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "alloc.h"
#include "base/pattern.h"
#include "str.h"
#include "user-pattern.h"

static void patterns_match_as_in_go_and_java(void **state _unused_) {
        static const struct {
                const char *pattern, *match, *mismatch;
        } cases[] = {
                {"der", "orders", "dr"},
                {"^$", "", "a"},
                {"^(a|bc|)d$", "bcd", "bd"},
                {"^__.*|-dlq$", "x-dlq", "x__-dlq2"},
                {"\\Aa\\.\\d{2,3}\\z", "a.123", "a.1234"},
                {"^[\\w-]+?$", "a_b-C", "a.b"},
                {"^[^a-c\\s]\\D$", "dx", "bx"},
                {"(?i)^(?:ab){2,}$", "aBAbab", "AB"},
                {"^[]a]{x$", "]{x", "b{x"},
                {"^(?!orders-).*", "logs", "orders-1"},
                {"^[\\w-.]+$", "a-b.c", "a,b"},
                {"^[\\\\w-z]$", "x", "-"},
                {"^(a|b)\\1$", "aa", "ab"},
                {"^[[:alpha:]]\\b", "a-", "ab"},
                {"^.$", "ä", "ab"},
                {"b$",
                 "\xff"
                 "b",
                 "b\n"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(pattern_freep) Pattern *pattern = NULL;
                assert_int_equal(pattern_new(cases[i].pattern, &pattern, NULL), 0);
                if (pattern_search(pattern, cases[i].match) != 1 ||
                    pattern_search(pattern, cases[i].mismatch) != 0)
                        fail_msg("%s", cases[i].pattern);
        }
}

static void bad_patterns_are_refused(void **state _unused_) {
        static const char *const cases[] = {"*",
                                            "(a",
                                            "a)",
                                            "[a",
                                            "[z-a]",
                                            "a\\",
                                            "(a)\\2",
                                            "a{3,2}",
                                            "a**",
                                            "(((a|b){99}){99}){99}",
                                            "a{99999999999}"};

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                Pattern *pattern = NULL;
                if (pattern_new(cases[i], &pattern, NULL) >= 0)
                        fail_msg("%s", cases[i]);
        }
}

static void a_pattern_of_java_matches_a_whole_name(void **state _unused_) {
        assert_int_equal(mr_pattern_match("a|ab", "ab", NULL), 1);
        assert_int_equal(mr_pattern_match("a|b", "ab", NULL), 0);
        assert_int_equal(mr_pattern_match("\\Qa.b\\E[a-z][0-9]\\[\\[x", "a.bc1[[x", NULL), 1);
        assert_true(mr_pattern_match("a)(b", "ab", NULL) < 0);
        /* Only Java knows these. */
        assert_true(mr_pattern_match("[a-z&&[^b]]", "a", NULL) < 0);
        assert_true(mr_pattern_match("[a-c[x-z]]", "a", NULL) < 0);
}

static void a_match_ends_at_the_limit(void **state _unused_) {
        static const char
                slow[] = "(a|aa)+[bc]",
                name[] = "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";
        _cleanup_(pattern_freep) Pattern *pattern = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        assert_int_equal(pattern_new(slow, &pattern, NULL), 0);
        assert_int_equal(pattern_search(pattern, name), -E2BIG);
        assert_int_equal(pattern_search(pattern, "aab"), 1);
        assert_true(mr_pattern_match(slow, name, &err) < 0);
        assert_non_null(strstr(err.message, "too many steps"));
}

static void more_patterns_than_are_kept_match_their_own_texts(void **state _unused_) {
        for (int i = 0; i < 6000; i++) {
                _cleanup_free_ char *pattern = mr_strf("a+%d", i % 3000),
                                    *own = mr_strf("aa%d", i % 3000), *other = mr_strf("b%d", i);
                assert_true(mr_matches(own, pattern));
                assert_false(mr_matches(other, pattern));
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(patterns_match_as_in_go_and_java),
                cmocka_unit_test(bad_patterns_are_refused),
                cmocka_unit_test(a_pattern_of_java_matches_a_whole_name),
                cmocka_unit_test(more_patterns_than_are_kept_match_their_own_texts),
                cmocka_unit_test(a_match_ends_at_the_limit),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
