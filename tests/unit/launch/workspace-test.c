/* The working directory of a node, its links and variables. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <ftw.h>
#include <stdio.h>
#include <string.h>

#include "launch/launch.h"

typedef struct Place {
        char directory[40]; /* of the node, and its run directory */
        Launch launch;
} Place;

static void put(const Place *p, const char *name, const char *text) {
        _cleanup_(text_free) char *path = text_format("%s/%s", p->directory, name);
        FILE *file = fopen(path, "we");

        assert_non_null(file);
        assert_true(fputs(text, file) >= 0);
        assert_int_equal(fclose(file), 0);
}

static int setup(void **state) {
        Place *p = calloc(1, sizeof(Place));

        strncpy(p->directory, "/tmp/launch-workspace-XXXXXX", sizeof(p->directory) - 1);
        assert_non_null(mkdtemp(p->directory));
        put(p, "f", "two\nlines");
        *state = p;
        return 0;
}

static int remove_entry(const char *path, const struct stat *status _unused_, int type _unused_,
                        struct FTW *walk _unused_) {
        return remove(path);
}

static int teardown(void **state) {
        Place *p = *state;
        int r = chdir("/") | nftw(p->directory, remove_entry, 8, FTW_DEPTH | FTW_PHYS);

        launch_done(&p->launch);
        free(p);
        return r;
}

/* Returns the exit code. */
static int enter(Place *p, const char *workspace) {
        _cleanup_(failure_done) Failure failure = {};

        if (workspace)
                put(p, "workspace", workspace);
        return workspace_enter(p->directory, p->directory, &p->launch, &failure) < 0 ? failure.code
                                                                                     : 0;
}

static void without_the_file_nothing_changes(void **state) {
        _cleanup_(text_free) char *before = getcwd(NULL, 0);

        assert_int_equal(enter(*state, NULL), 0);
        _cleanup_(text_free) char *after = getcwd(NULL, 0);
        assert_string_equal(before, after);
}

static void files_appear_at_paths_and_as_variables(void **state) {
        Place *p = *state;
        _cleanup_(text_free) char *lines = text_format(
                "link %s/f a/b/c\nvariable %s/f WORKSPACE_TEST\n", p->directory, p->directory);
        _cleanup_(text_free) char *text = NULL;
        size_t size;

        assert_int_equal(enter(p, "link /nowhere a/b/c\n"), 0);
        assert_int_equal(enter(p, lines), 0);
        assert_int_equal(file_read("../work/a/b/c", &text, &size), 1);
        assert_string_equal(text, "two\nlines");
        assert_null(getenv("WORKSPACE_TEST"));
        assert_string_equal(p->launch.assignments.items[0], "WORKSPACE_TEST=two\nlines");
}

static void a_variable_gets_its_expanded_value(void **state) {
        Place *p = *state;

        put(p, "f.expanded", "one-two");
        assert_int_equal(enter(p, "variable ../f B\n"), 0);
        assert_string_equal(p->launch.assignments.items[0], "B=one-two");
}

static void a_key_store_is_private_and_needs_pem(void **state) {
        struct stat status;

        put(*state, "pem", "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n");
        assert_int_equal(enter(*state, "store ../pem s.jks\n"), 0);
        assert_int_equal(stat("../work/s.jks", &status), 0);
        assert_int_equal(status.st_mode & 0777, 0600);
        assert_int_equal(enter(*state, "store ../f s.jks\n"), LAUNCH_BAD_FILE);
        assert_int_equal(enter(*state, "store absent s.jks\n"), LAUNCH_BAD_FILE);
        assert_int_equal(enter(*state, "store ../pem absent/s.jks\n"), LAUNCH_NO_STORAGE);
}

static void wrong_lines_stop_the_node(void **state) {
        static const char *const lines[] = {"link",
                                            "link /a",
                                            "link /a ",
                                            "copy /a b",
                                            "store /a",
                                            " ",
                                            "variable ../f LD_PRELOAD",
                                            "variable ../f JAVA_TOOL_OPTIONS"};

        for (size_t i = 0; i < MR_ELEMENTS(lines); i++)
                assert_int_equal(enter(*state, lines[i]), LAUNCH_BAD_FILE);
        assert_int_equal(enter(*state, "link /a first\ncopy /a b"), LAUNCH_BAD_FILE);
        _cleanup_(text_free) char *work = text_format("%s/work", ((Place *) *state)->directory);
        assert_int_equal(access(work, F_OK), -1);
        assert_int_equal(enter(*state, "link /a ../f"), LAUNCH_NO_STORAGE);
        assert_int_equal(enter(*state, "variable absent V"), LAUNCH_NO_STORAGE);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test_setup_teardown(without_the_file_nothing_changes, setup, teardown),
                cmocka_unit_test_setup_teardown(files_appear_at_paths_and_as_variables, setup,
                                                teardown),
                cmocka_unit_test_setup_teardown(a_variable_gets_its_expanded_value, setup,
                                                teardown),
                cmocka_unit_test_setup_teardown(a_key_store_is_private_and_needs_pem, setup,
                                                teardown),
                cmocka_unit_test_setup_teardown(wrong_lines_stop_the_node, setup, teardown),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
