/* Times as text. The numbers are those of date(1). */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "internal/dates.h"

static void times_are_read_in_any_zone(void **state _unused_) {
        static const char *const same[] = {"2026-01-02T03:04:05Z", "2026-01-02T03:04:05z",
                                           "2026-01-02T05:34:05+02:30",
                                           "2026-01-01T23:04:05.25-04:00"};
        int64_t sec = 0, nsec = 0;

        for (size_t i = 0; i < MR_ELEMENTS(same); i++) {
                assert_int_equal(mr_time_read(same[i], &sec, &nsec), 0);
                assert_int_equal(sec, 1767323045);
        }
        assert_int_equal(nsec, 250000000);
}

static void other_text_is_no_time(void **state _unused_) {
        static const char *const cases[] = {"1970-01-02", "1970-01-02T00:00:01",
                                            "1970-01-02T00:00:01Zx", "1970-13-02T00:00:01Z", NULL};
        int64_t sec;

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++)
                assert_int_equal(mr_time_read(cases[i], &sec, NULL), -EINVAL);
}

static void times_are_written_in_utc(void **state _unused_) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        assert_string_equal(mr_time_text(arena, 1767323045, MR_TIME_RFC3339),
                            "2026-01-02T03:04:05Z");
        assert_string_equal(mr_time_text(arena, -60, MR_TIME_PROSE), "1969-12-31 23:59 UTC");
        assert_string_equal(mr_time_text(arena, INT64_MAX, MR_TIME_PROSE), "");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(times_are_read_in_any_zone),
                cmocka_unit_test(other_text_is_no_time),
                cmocka_unit_test(times_are_written_in_utc),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
