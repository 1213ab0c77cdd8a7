#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "alloc.h"
#include "quantity.h"

static void a_size_is_written_in_each_style(void **state _unused_) {
        static const struct {
                uint64_t bytes;
                const char *prose, *column, *quantity;
        } rows[] = {
                {0, "0 bytes", "0", "0"},
                {1023, "1023 bytes", "1023", "1023"},
                {1024, "1.0 KiB", "1.0Ki", "1Ki"},
                {1610612736, "1.5 GiB", "1.5Gi", "1536Mi"},
                {100000000000, "93.1 GiB", "93.1Gi", "100G"},
                {UINT64_MAX, "16384.0 PiB", "16384.0Pi", "18446744073709551615"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(rows); i++) {
                assert_string_equal(MR_FORMAT_SIZE(rows[i].bytes, MR_SIZE_PROSE), rows[i].prose);
                assert_string_equal(MR_FORMAT_SIZE(rows[i].bytes, MR_SIZE_COLUMN), rows[i].column);
                assert_string_equal(MR_FORMAT_SIZE(rows[i].bytes, MR_SIZE_QUANTITY),
                                    rows[i].quantity);
        }
}

static void a_duration_is_read_as_seconds(void **state _unused_) {
        static const struct {
                const char *text;
                int64_t seconds;
        } good[] = {{"90", 90},
                    {"30s", 30},
                    {"5m", 300},
                    {"1h30m", 5400},
                    {"1d", 86400},
                    {"0", 0},
                    {"000000000002h", 7200}};
        static const char *const bad[] = {"x", "5x", "m", "-1", "-1s", "1h5", "99999999999s"};
        int64_t seconds;

        for (size_t i = 0; i < MR_ELEMENTS(good); i++) {
                assert_int_equal(mr_parse_duration(good[i].text, MR_DAY_SEC, &seconds), 0);
                assert_int_equal(seconds, good[i].seconds);
        }
        for (size_t i = 0; i < MR_ELEMENTS(bad); i++)
                assert_int_equal(mr_parse_duration(bad[i], MR_DAY_SEC, &seconds), -EINVAL);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_size_is_written_in_each_style),
                cmocka_unit_test(a_duration_is_read_as_seconds),
        };
        return cmocka_run_group_tests(tests, NULL, NULL);
}
