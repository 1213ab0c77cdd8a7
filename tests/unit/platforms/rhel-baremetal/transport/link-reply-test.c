/* The step that hostd names in an error becomes a number. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "rhel-baremetal/transport/link-reply.c"

static void check(const char *path, size_t failed, const char *rest) {
        _cleanup_error_ MrError err = {};

        (void) mr_fail(&err, MR_INVALID, path, "it is wrong");
        MrResults results = reply_results(&err, 2);
        assert_int_equal(results.n_done, 2);
        assert_int_equal(results.failed, failed);
        assert_true(mr_streq(err.path, rest));
}

static void the_step_in_the_path_is_the_one_that_failed(void **state _unused_) {
        check("steps[13].properties.jvm_options[0]", 13, "properties.jvm_options[0]");
        check("steps[3]", 3, NULL);
}

static void without_a_step_in_the_path_the_next_one_failed(void **state _unused_) {
        check(NULL, 2, NULL);
        check("version", 2, "version");
}

static void a_batch_that_a_slow_stop_has_ended_is_not_complete(void **state _unused_) {
        size_t n_done = 0;

        assert_int_equal(reply_read_outcome("{\"done\": 2, \"error\": null, \"stopping\": true}",
                                            &n_done, NULL),
                         -EINPROGRESS);
        assert_int_equal(n_done, 2);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_batch_that_a_slow_stop_has_ended_is_not_complete),
                cmocka_unit_test(the_step_in_the_path_is_the_one_that_failed),
                cmocka_unit_test(without_a_step_in_the_path_the_next_one_failed),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
