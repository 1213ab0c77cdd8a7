/* The reserve of a pod's volume. scenarios/filling-disk.sh has a real one. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "launch/launch.h"

#define MIB (INT64_C(1) << 20)
#define GIB (INT64_C(1) << 30)

static void a_reserve_needs_room_and_shrinks_only_on_request(void **state _unused_) {
        static const struct {
                int64_t size, available, present, keep, bytes;
        } rows[] = {
                {2000 * MIB, 1900 * MIB, 0, -1, 100 * MIB},
                {1000 * GIB, 900 * GIB, 0, -1, GIB},
                {2000 * MIB, 450 * MIB, 0, -1, 0},
                {2000 * MIB, 0, 100 * MIB, -1, 100 * MIB},
                {2000 * MIB, 0, 100 * MIB, 50 * MIB, 50 * MIB},
                {2000 * MIB, 0, 0, 50 * MIB, 0},
                {2000 * MIB, 50 * MIB, 50 * MIB, 50 * MIB, 50 * MIB}, /* it was just halved */
                {2000 * MIB, GIB, 50 * MIB, 0, 100 * MIB},            /* a forgotten annotation */
        };

        for (size_t i = 0; i < MR_ELEMENTS(rows); i++)
                assert_int_equal(reserve_size(rows[i].size, rows[i].available, rows[i].present,
                                              rows[i].keep),
                                 rows[i].bytes);
}

static void a_directory_of_the_machine_gets_none(void **state _unused_) {
        char volume[] = "/tmp/millrace-reserve-XXXXXX";
        _cleanup_(launch_done) Launch launch = {};

        assert_non_null(mkdtemp(volume));
        _cleanup_(text_free) char *directory = text_format("%s/kafka-log0", volume);
        words_add(&launch.directories, directory);
        reserves_tend(&launch);
        assert_int_equal(rmdir(volume), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_reserve_needs_room_and_shrinks_only_on_request),
                cmocka_unit_test(a_directory_of_the_machine_gets_none),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
