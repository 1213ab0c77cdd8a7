/* Which time the daemon goes by. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <unistd.h>

#include <cmocka.h>

#include "io/clocks.h"
#include "sdk/str.h"

/* `ahead` has the hosts' clocks against the daemon's. The first is that of the control host. */
static Clocks compared(const char *ahead) {
        _cleanup_(mr_tree_freep) MrTree *list = mr_json_parse(ahead), *machines = mr_tree_new_map();
        Clocks clocks = {};

        for (size_t i = 0; i < mr_tree_size(list); i++) {
                _cleanup_free_ char *name = mr_strf("h%zu", i);
                MrTree *machine = mr_tree_need_map(machines, name);
                mr_tree_set_bool(machine, MR_MACHINE_KEY(is_local), i == 0);
                if (mr_tree_type(mr_tree_at(list, i)) != MR_TREE_NULL)
                        mr_tree_set(machine, MR_MACHINE_KEY(clock_sec),
                                    mr_tree_copy(mr_tree_at(list, i)));
        }
        clocks_compare(&clocks, &(MrEnvironment){.machines = machines});
        return clocks;
}

static void expect(const char *ahead, int64_t early, int64_t late) {
        _cleanup_(clocks_done) Clocks clocks = compared(ahead);
        const ClockReading now = clocks_read(&clocks);

        assert_int_equal(now.early - now.own, early);
        assert_int_equal(now.late - now.own, late);
        assert_int_equal(clocks_agree(&clocks), early == 0 && late == 0);
}

static void five_minutes_are_no_difference(void **state _unused_) {
        expect("[0, 300, 300]", 0, 0);
        expect("[0, 301, 301]", 301, 301);
}

static void three_clocks_outvote_a_wrong_one(void **state _unused_) {
        expect("[0, -9000, -9001]", -9000, -9000);
        expect("[0, 2, 9000]", 0, 0);
}

static void both_sides_of_a_tie_count(void **state _unused_) {
        expect("[0, -9000]", -9000, 0);
        expect("[0, 9000]", 0, 9000);
        expect("[0, 0, 9000, 9000]", 0, 9000);
}

static void an_offline_host_has_no_vote(void **state _unused_) {
        expect("[0, null, 9000]", 0, 9000);
}

static void a_jump_shows_before_the_next_comparison(void **state _unused_) {
        _cleanup_(clocks_done) Clocks clocks = compared("[0, 0, 0]");

        clocks.boot_sec -= 9000;
        const ClockReading now = clocks_read(&clocks);
        assert_in_range(now.own - now.late, 8999, 9001);
}

static void time_that_passes_is_no_jump(void **state _unused_) {
        _cleanup_(clocks_done) Clocks clocks = compared("[0, 9000, 9000]");

        sleep(4);
        const ClockReading now = clocks_read(&clocks);
        assert_int_equal(now.late - now.own, 9000);
}

static void clocks_do_not_agree_before_a_comparison(void **state _unused_) {
        assert_false(clocks_agree(&(Clocks){}));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(five_minutes_are_no_difference),
                cmocka_unit_test(three_clocks_outvote_a_wrong_one),
                cmocka_unit_test(both_sides_of_a_tie_count),
                cmocka_unit_test(an_offline_host_has_no_vote),
                cmocka_unit_test(a_jump_shows_before_the_next_comparison),
                cmocka_unit_test(time_that_passes_is_no_jump),
                cmocka_unit_test(clocks_do_not_agree_before_a_comparison),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
