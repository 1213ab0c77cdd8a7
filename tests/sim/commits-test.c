/* No generated commit refuses an application, lets one in or deletes a message, unless one of its
 * two sets of resources says so. See commits/commits.h.
 *
 *      MILLRACE_COMMIT='hosts-dual …'  plays one case, and prints its events
 *      MILLRACE_COMMITS=500            plays so many
 *      MILLRACE_COMMITS=list           prints the first thousand
 *      MILLRACE_COMMITS=-              plays the lines of the standard input
 *      MILLRACE_SIM_SEED=17            draws other cases, orders of documents and timings */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "commits/commits.h"

#define N_CASES "20"
#define N_LISTED 1000

static void test_applications_notice_no_change_that_both_sets_allow(void **state _unused_) {
        const char *one = getenv("MILLRACE_COMMIT"),
                   *amount = getenv("MILLRACE_COMMITS") ?: N_CASES;
        const SlipOptions options = {strtoull(getenv("MILLRACE_SIM_SEED") ?: "1", NULL, 10), one};
        const size_t n = mr_streq(amount, "list") ? N_LISTED : strtoull(amount, NULL, 10);
        _cleanup_free_ char *input = NULL;
        size_t n_failed = 0;

        if (one)
                return assert_true(commits_pass(one, options));
        assert_true(n > 0 || mr_streq(amount, "-"));
        for (size_t size = 0; n == 0 && getline(&input, &size, stdin) > 0;) {
                input[strcspn(input, "\n")] = '\0';
                n_failed += !commits_pass(input, options);
        }
        for (size_t i = 0; i < n; i++) {
                _cleanup_free_ char *line = commits_draw(options.seed << 32 | i);
                if (mr_streq(amount, "list"))
                        printf("%s\n", line);
                else
                        n_failed += !commits_pass(line, options);
        }
        assert_int_equal(n_failed, 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_applications_notice_no_change_that_both_sets_allow),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
