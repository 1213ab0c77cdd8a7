/* Which survivor `millctl recover-quorum` starts from, and when it refuses. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "ctl/verbs/recover/recover.h"
#include "sdk/str.h"

#define THREE "voter.0=A\nvoter.1=B\nvoter.2=C\n"
#define FOUR THREE "voter.3=D\n"
#define STATIC "voter.0=\nvoter.1=\nvoter.2=\n"
#define LOG(directory, epoch, offset)                                                              \
        "directory=" directory "\nepoch=" #epoch "\noffset=" #offset "\n"
#define DISKS(...) ((const char *[4]){__VA_ARGS__})

/* `wanted` is a part of the error, or of "from BEST to LOST-VOTER…;". */
static void assert_decides(const char *const disks[4], bool is_held, const char *wanted) {
        static const char *const ids[] = {"0", "1", "2", "3"};
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_buf_ MrBuf said = {};
        RecoveryNode nodes[4];
        Recovery recovery = {.cluster = "c", .nodes = nodes};

        for (size_t i = 0; i < 4 && disks[i]; i++) {
                _cleanup_buf_ MrBuf text = {};
                mr_buf_puts(&text, disks[i]);
                nodes[recovery.n++] = (RecoveryNode){.name = ids[i],
                                                     .id = ids[i],
                                                     .is_held = is_held,
                                                     .disk = login_pairs_read(&text, '=')};
        }
        if (recovery_decide(&recovery, &err) < 0)
                mr_buf_puts(&said, err.message);
        else
                mr_buf_printf(&said, "from %s to", recovery.best->name);
        RECOVERY_EACH (node, &recovery)
                if (node->vote && node->is_lost)
                        mr_buf_printf(&said, " %s%s", node->id, node->vote);
        mr_buf_putc(&said, ';');
        RECOVERY_EACH (node, &recovery)
                mr_tree_free(node->disk);
        if (!strstr(mr_buf_text(&said), wanted))
                fail_msg("%s", mr_buf_text(&said));
}

static void the_best_survivor_has_the_highest_epoch_then_offset(void **state _unused_) {
        assert_decides(DISKS(LOG("A", 9, 900) FOUR, LOG("B", 10, 800) FOUR, "", ""), false,
                       "from 1 to 2C 3D;");
        assert_decides(DISKS(LOG("A", 9, 900) THREE, "", "", LOG("X", 9, 1000) THREE), false,
                       "from 3 to 1B 2C;");
}

static void a_voter_with_another_disk_counts_as_lost(void **state _unused_) {
        assert_decides(DISKS(LOG("A", 1, 9) THREE, LOG("X", 1, 5) THREE, LOG("C", 0, 0)), false,
                       "from 0 to 1B 2C;");
}

static void a_quorum_with_a_majority_is_not_recovered(void **state _unused_) {
        assert_decides(DISKS(LOG("A", 1, 9) THREE, LOG("B", 1, 9) THREE, ""), false,
                       "needs no recovery");
        assert_decides(DISKS(LOG("X", 1, 9) STATIC, LOG("Y", 1, 9) STATIC, ""), false,
                       "needs no recovery");
}

static void an_interrupted_recovery_goes_on_with_a_majority(void **state _unused_) {
        assert_decides(DISKS(LOG("A", 1, 9) THREE, LOG("B", 1, 9) THREE, ""), true,
                       "from 0 to 2C;");
}

static void recovery_refuses_missing_or_foreign_logs(void **state _unused_) {
        assert_decides(DISKS("", "offset=many"), false, "no node of c has the metadata log");
        assert_decides(DISKS(LOG("A", 1, 9), ""), false, "names no voters");
        assert_decides(DISKS(LOG("A", 1, 9) "cluster=a", LOG("B", 2, 9) "cluster=b"), false,
                       "different clusters");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(the_best_survivor_has_the_highest_epoch_then_offset),
                cmocka_unit_test(a_voter_with_another_disk_counts_as_lost),
                cmocka_unit_test(a_quorum_with_a_majority_is_not_recovered),
                cmocka_unit_test(an_interrupted_recovery_goes_on_with_a_majority),
                cmocka_unit_test(recovery_refuses_missing_or_foreign_logs),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
