/* Files are written, read and removed, and so are whole trees, whatever a service user may have
 * planted there. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "unit/host/host-fixture.h"
#include "unit/skip.h"

static HostDir base_open(const HostFixture *f) {
        HostDir dir = HOST_DIR_INIT;

        assert_int_equal(host_dir_open(f->root, "/data", true, &dir, NULL), 0);
        assert_true(dir.fd >= 0);
        return dir;
}

/* --- files */

static void a_file_is_written_once_and_whole(void **state) {
        HostFixture *f = *state;
        _cleanup_dir_ HostDir dir = base_open(f);
        _cleanup_buf_ MrBuf text = {};

        assert_int_equal(host_file_write(&dir, "x", "one\n", 4, getegid(), 0640, NULL), 1);
        assert_int_equal(host_file_write(&dir, "x", "one\n", 4, getegid(), 0640, NULL), 0);
        assert_int_equal(host_file_write(&dir, "x", "one\n", 4, getegid(), 0644, NULL), 1);
        assert_int_equal(host_file_write(&dir, "x", "two\n", 4, getegid(), 0644, NULL), 1);
        assert_int_equal(host_file_read(&dir, "x", 10, &text, NULL), 1);
        assert_string_equal(mr_buf_text(&text), "two\n");
        assert_true(
                shell_says(f, "test \"$(stat -c %a data/x)\" = 644 && test \"$(ls -A data)\" = x"));
        HostAccess own = {.uid = geteuid(), .gid = getegid(), .mode = 0600};
        assert_int_equal(host_file_write_for(&dir, "x", "two\n", 4, own, NULL), 1);
        assert_int_equal(host_file_write_for(&dir, "x", "two\n", 4, own, NULL), 0);
        assert_true(shell_says(f, "test \"$(stat -c %a data/x)\" = 600"));
        if (geteuid() == 0) {
                own.uid = own.gid = 65534;
                assert_int_equal(host_file_write_for(&dir, "x", "two\n", 4, own, NULL), 1);
                assert_true(shell_says(f, "test \"$(stat -c %u:%g:%a data/x)\" = 65534:65534:600"));
        }
        assert_int_equal(host_file_remove(&dir, "x", NULL), 1);
        assert_int_equal(host_file_remove(&dir, "x", NULL), 0);
        assert_int_equal(host_file_read(&dir, "x", 10, &text, NULL), 0);
}

static void a_link_in_place_of_a_file_is_replaced_not_followed(void **state) {
        HostFixture *f = *state;
        _cleanup_dir_ HostDir dir = base_open(f);
        _cleanup_buf_ MrBuf text = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        shell(f, "echo secret > victim && ln -s ../victim data/x && ln -s . data/loop && mkfifo "
                 "data/pipe && echo plain > data/plain");
        expect_error(host_file_read(&dir, "x", 100, &text, &err), &err, MR_INVALID,
                     "symbolic link");
        expect_error(host_file_read(&dir, "pipe", 100, &text, &err), &err, MR_INVALID,
                     "not a regular file");
        expect_error(host_file_read(&dir, "loop/x", 100, &text, &err), &err, MR_INVALID,
                     "symbolic link");
        expect_error(host_file_read(&dir, "loop/plain", 100, &text, &err), &err, MR_INVALID,
                     "symbolic link");
        expect_error(host_file_read(&dir, "../victim", 100, &text, &err), &err, MR_INVALID,
                     "cannot read");
        assert_int_equal(host_file_write(&dir, "x", "new\n", 4, getegid(), 0644, NULL), 1);
        assert_true(shell_says(f, "test ! -L data/x && test \"$(cat victim)\" = secret"));
}

static void a_file_that_is_too_large_is_not_read(void **state) {
        HostFixture *f = *state;
        _cleanup_dir_ HostDir dir = base_open(f);
        _cleanup_buf_ MrBuf text = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        assert_int_equal(host_file_write(&dir, "x", "12345", 5, getegid(), 0644, NULL), 1);
        expect_error(host_file_read(&dir, "x", 4, &text, &err), &err, MR_TRANSIENT, "too large");
}

static void a_directory_others_can_write_is_refused(void **state) {
        HostFixture *f = *state;
        HostDir dir = HOST_DIR_INIT;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        shell(f, "mkdir open group owned && chmod 777 open && chmod 775 group");
        expect_error(host_dir_open(f->root, "/open", false, &dir, &err), &err, MR_DENIED,
                     "chmod go-w");
        expect_error(host_dir_open(f->root, "/group", false, &dir, &err), &err, MR_DENIED,
                     "chmod go-w");
        need_root();
        shell(f, "chown nobody owned");
        expect_error(host_dir_open(f->root, "/owned", false, &dir, &err), &err, MR_DENIED,
                     "chown root");
        assert_int_equal(dir.fd, -1);
}

static void advice_follows_the_error(void **state) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        (void) state;
        expect_error(host_path_fail(&err, ENOSPC, "write", "/d", "x"), &err, MR_TRANSIENT,
                     "cannot write /d/x: No space left on device; the disk is full");
        expect_error(host_path_fail(&err, EROFS, "write", "/d", "x"), &err, MR_TRANSIENT,
                     "mount it writable; a new storage class also needs ReadWritePaths");
        expect_error(host_path_fail(&err, EACCES, "write", "/d", NULL), &err, MR_DENIED,
                     "cannot write /d: Permission denied");
        expect_error(host_path_fail(&err, ELOOP, "open", "/d", "x"), &err, MR_INVALID,
                     "symbolic link");
}

static void a_full_disk_leaves_the_old_file(void **state) {
        HostFixture *f = *state;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_free_ char *large = mr_malloc(1 << 20);

        need_root();
        shell(f, "mkdir data");
        if (!shell_says(f, "mount -t tmpfs -o size=64k,mode=755 tiny data 2>/dev/null"))
                skip_because("it cannot mount a tmpfs");
        memset(large, 'x', 1 << 20);
        {
                _cleanup_dir_ HostDir dir = base_open(f);

                assert_int_equal(host_file_write(&dir, "x", "old\n", 4, getegid(), 0644, NULL), 1);
                int r = host_file_write(&dir, "x", large, 1 << 20, getegid(), 0644, &err);
                expect_error(r, &err, MR_TRANSIENT, "the disk is full");
                assert_true(shell_says(
                        f, "test \"$(cat data/x)\" = old && test \"$(ls -A data)\" = x"));
                shell(f, "mount -o remount,ro data");
                r = host_file_write(&dir, "x", "new\n", 4, getegid(), 0644, &err);
                expect_error(r, &err, MR_TRANSIENT, "read-only");
        }
        shell(f, "umount data");
}

/* --- removal */

static void a_tree_is_removed_without_following_links(void **state) {
        HostFixture *f = *state;
        _cleanup_dir_ HostDir dir = base_open(f);

        shell(f, "mkdir -p keep data/t/a/b && echo precious > keep/file && ln -s \"$PWD/keep\" "
                 "data/t/link && "
                 "ln -s \"$PWD/keep/file\" data/t/a/link && ln keep/file data/t/a/hard && mkfifo "
                 "data/t/pipe && echo x > data/t/a/b/c");
        assert_int_equal(host_tree_remove(&dir, "t", NULL), 1);
        assert_int_equal(host_tree_remove(&dir, "t", NULL), 0);
        assert_true(
                shell_says(f, "test \"$(cat keep/file)\" = precious && test -z \"$(ls -A data)\""));
}

static void a_very_deep_tree_is_removed(void **state) {
        HostFixture *f = *state;
        _cleanup_dir_ HostDir dir = base_open(f);

        shell(f, "mkdir data/t && cd data/t && for i in $(seq 1000); do mkdir d && echo x > f && "
                 "cd -P d; done");
        assert_int_equal(host_tree_remove(&dir, "t", NULL), 1);
        assert_true(shell_says(f, "test -z \"$(ls -A data)\""));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, host_fixture_begin, host_fixture_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(a_file_is_written_once_and_whole),
                TEST(a_link_in_place_of_a_file_is_replaced_not_followed),
                TEST(a_file_that_is_too_large_is_not_read),
                TEST(a_directory_others_can_write_is_refused),
                TEST(advice_follows_the_error),
                TEST(a_full_disk_leaves_the_old_file),
                TEST(a_tree_is_removed_without_following_links),
                TEST(a_very_deep_tree_is_removed),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
