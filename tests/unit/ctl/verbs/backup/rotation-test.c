/* Which files `millctl backup --keep` deletes. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "alloc.h"
#include "base/file.h"
#include "ctl/verbs/backup/rotation.h"
#include "str.h"
#include "unit/ctl/ctl-fixture.h"

/* Only the header counts. `mark` may be NULL. */
static void write_marked(const char *path, const char *mark) {
        _cleanup_free_ char *text = mr_strf("millrace-backup 1\n{\"%s\":\"%s\"}\n",
                                            mark ? "mark" : "host", mark ?: "h1");

        assert_int_equal(write_file_atomic(path, text, strlen(text), 0600, NULL), 0);
}

/* Returns the path of a new numbered backup. */
static char *make(const Rotation *rotation) {
        _cleanup_free_ char *mark = NULL;
        char *path = NULL;

        assert_int_equal(rotation_next(rotation, &path, &mark, NULL), 0);
        write_marked(path, mark);
        assert_int_equal(rotation_prune(rotation, stderr, NULL), 0);
        return path;
}

static bool exists(const char *path) {
        return access(path, F_OK) == 0;
}

static void the_last_ones_stay_whatever_their_dates(void **state) {
        const CtlFixture *fixture = *state;
        const Rotation rotation = {fixture->folder, "a", 2};
        _cleanup_free_ char *future =
                mr_strf("%s/millrace-000009-2099-01-01.backup", fixture->folder);

        write_marked(future, "a/millrace-000009-2099-01-01.backup");
        _cleanup_free_ char *second = make(&rotation);
        assert_says(second, "/millrace-000010-");
        assert_true(exists(future));
        _cleanup_free_ char *third = make(&rotation);
        assert_false(exists(future));
        assert_true(exists(second) && exists(third));
}

static void only_its_own_files_are_deleted(void **state) {
        CtlFixture *fixture = *state;
        const Rotation rotation = {fixture->folder, "a", 1};
        _cleanup_free_ char *manual = mr_strf("%s/millrace-000001-2020-01-01.backup",
                                              fixture->folder),
                            *copy = mr_strf("%s/millrace-000002-2020-01-01.backup",
                                            fixture->folder),
                            *text = mr_strf("%s/millrace-000003-2020-01-01.backup",
                                            fixture->folder);

        write_marked(manual, NULL);
        put(fixture, strrchr(text, '/') + 1, "notes");
        _cleanup_free_ char *neighbours = make(&(Rotation){fixture->folder, "b", 1});
        _cleanup_free_ char *own = make(&rotation);
        assert_int_equal(link(own, copy), 0);
        _cleanup_free_ char *last = make(&rotation);
        assert_false(exists(own));
        assert_true(exists(manual) && exists(copy) && exists(text) && exists(neighbours) &&
                    exists(last));
}

static void bad_input_is_named(void **state) {
        CtlFixture *fixture = *state;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_free_ char *path = NULL, *mark = NULL;

        assert_int_equal(type(fixture, "backup @ --keep 0"), CTL_USAGE);
        assert_int_equal(type(fixture, "backup @ --keep 7d"), CTL_USAGE);
        assert_true(rotation_next(&(Rotation){fixture->socket, "a", 1}, &path, &mark, NULL) < 0);
        put(fixture, "millrace-999999-2020-01-01.backup", "");
        assert_true(rotation_next(&(Rotation){fixture->folder, "a", 1}, &path, &mark, &err) < 0);
        assert_says(err.message, "the highest possible number");
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, ctl_fixture_begin, ctl_fixture_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(the_last_ones_stay_whatever_their_dates),
                TEST(only_its_own_files_are_deleted),
                TEST(bad_input_is_named),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
