/* The space that a host holds back, on real directories. */

#include "unit/host/host-fixture.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "host/common/reserve.h"

#define MIB (INT64_C(1) << 20)
#define GIB (INT64_C(1) << 30)

static void the_reserve_follows_the_data_and_never_crowds_a_disk(void **state _unused_) {
        static const struct {
                HostReserveInput input; /* size, free, data, present, most */
                int64_t bytes;
        } rows[] = {
                {{1000 * GIB, 900 * GIB, 0, 0, 4 * GIB}, 64 * MIB},
                {{1000 * GIB, 900 * GIB, GIB, 64 * MIB, 4 * GIB}, GIB},
                {{1000 * GIB, 500 * GIB, 500 * GIB, GIB, 4 * GIB}, 4 * GIB},
                {{20 * GIB, 10 * GIB, 10 * GIB, 0, 4 * GIB}, GIB},
                {{1000 * GIB, 0, 990 * GIB, 4 * GIB, 4 * GIB}, 4 * GIB}, /* a full disk keeps it */
                {{1000 * GIB, 4 * GIB, 990 * GIB, 0, 4 * GIB}, 0},       /* it was just freed */
                {{1000 * GIB, 8 * GIB, 0, 0, 4 * GIB}, 0}, /* data set aside would be purged */
                {{1000 * GIB, 900 * GIB, 9 * GIB, 4 * GIB, GIB}, GIB},
                {{1000 * GIB, 900 * GIB, 9 * GIB, 4 * GIB, 0}, 0},
        };

        for (size_t i = 0; i < MR_ELEMENTS(rows); i++)
                assert_int_equal(host_reserve_size(rows[i].input), rows[i].bytes);
}

static void claims_share_a_reserve_that_is_freed_and_goes_with_the_last(void **state) {
        _cleanup_(mr_tree_freep)
                MrTree *none = mr_tree_new_map(),
                       *claims = mr_json_parse("{\"data-a-0\": {\"path\": \"/data/data-a-0\"}}");
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        HostFixture *f = *state;
        HostIdentity identity;
        HostStep step = claim_step(f, &identity);

        need_root();
        assert_true(host_claim_create(f->root, f->config, &step, NULL) >= 0);
        shell(f, "head -c 1048576 /dev/zero >data/" HOST_RESERVE_NAME " && sync -f data");
        f->config->reserve_mib = 1;
        host_reserves_tend(f->root, f->config, claims);
        assert_true(mr_tree_get_int(mr_tree_at(claims, 0), "reserve", 0) > 0);
        for (step.size = 4096; step.size <= 8192; step.size *= 2) {
                assert_int_equal(host_reserve_free(f->root, &step, NULL), 0);
                shell(f, "test $(stat -c %%s data/" HOST_RESERVE_NAME ") = 4096");
        }
        step.size = 0;
        assert_int_equal(host_reserve_free(f->root, &step, NULL), 0);
        shell(f, "test \"$(ls -A data)\" = data-a-0 && echo x >data/" HOST_RESERVE_NAME);
        host_reserves_tend(f->root, f->config, none);
        shell(f, "test \"$(ls -A data)\" = data-a-0");
        step.claim = "data-b-0";
        expect_error(host_reserve_free(f->root, &step, &err), &err, MR_INVALID, "no such claim");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(the_reserve_follows_the_data_and_never_crowds_a_disk),
                cmocka_unit_test_setup_teardown(
                        claims_share_a_reserve_that_is_freed_and_goes_with_the_last,
                        host_fixture_begin, host_fixture_end),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
