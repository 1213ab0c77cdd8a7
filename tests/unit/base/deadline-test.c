#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#define now_usec test_usec
#include "base/deadline.h"
#include "macros.h"

static uint64_t now;

uint64_t test_usec(void) {
        return now;
}

static void a_deadline_is_due_at_its_time_and_no_earlier(void **state _unused_) {
        now = 100;
        const Deadline deadline = deadline_in(10);
        now = 109;
        assert_false(deadline_is_due(deadline));
        assert_int_equal(deadline_left_usec(deadline), 1);
        now = 110;
        assert_true(deadline_is_due(deadline));
        now = 111;
        assert_int_equal(deadline_left_usec(deadline), 0);
}

static void extending_a_deadline_never_shortens_it(void **state _unused_) {
        Deadline deadline = deadline_in(10);

        deadline_extend(&deadline, deadline_in(9));
        assert_int_equal(deadline_left_usec(deadline), 10);
        deadline_extend(&deadline, deadline_in(11));
        assert_int_equal(deadline_left_usec(deadline), 11);
}

static void a_break_starts_a_watched_deadline_again(void **state _unused_) {
        Deadline deadline = {};

        for (now = 100; now < 130; now++)
                assert_int_equal(deadline_watch(&deadline, now != 112, 10),
                                 now == 110 || now == 111 || now >= 123);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_deadline_is_due_at_its_time_and_no_earlier),
                cmocka_unit_test(extending_a_deadline_never_shortens_it),
                cmocka_unit_test(a_break_starts_a_watched_deadline_again),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
