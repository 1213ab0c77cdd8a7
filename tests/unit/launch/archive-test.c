/* When a node in a pod gets the class-data archive of its image, and with which class path. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <ftw.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "launch/archive.h"

typedef struct Image {
        char root[32]; /* also the run directory */
        char *libs;
} Image;

static void touch(const char *path) {
        FILE *file = fopen(path, "w");

        assert_non_null(file);
        fclose(file);
}

static int setup(void **state) {
        Image *image = calloc(1, sizeof(Image));

        *image = (Image){.root = "/tmp/launch-archive-XXXXXX"};
        assert_non_null(mkdtemp(image->root));
        assert_true(chdir(image->root) == 0 && mkdir("db", 0700) == 0 &&
                    mkdir("db/libs", 0700) == 0);
        image->libs = text_format("%s/db/libs", image->root);
        touch("db/db.jsa");
        touch("db/libs/a.jar");
        *state = image;
        return clearenv();
}

static int drop(const char *path, const struct stat *st _unused_, int type _unused_,
                struct FTW *ftw _unused_) {
        return remove(path);
}

static int teardown(void **state) {
        Image *image = *state;

        nftw(image->root, drop, 8, FTW_DEPTH | FTW_PHYS);
        free(image->libs);
        free(image);
        return 0;
}

/* Whether a start has both the archive and a class path that names each jar. */
static bool starts_with_archive(const Image *image, const char *run_directory, const char *option) {
        _cleanup_(launch_done) Launch launch = {.libs = image->libs, .main_class = "a.Main"};
        _cleanup_(words_done) Words command = {};
        _cleanup_(owned_done) Words owned = {};
        _cleanup_(text_free) char *wanted =
                text_format("-XX:SharedArchiveFile=%s/db/db.jsa", image->root);

        words_add(&launch.other_java, "/usr/bin/java");
        words_add(&launch.options, option);
        archive_choose(run_directory, &launch);
        java_command(&launch, &command, &owned);
        bool has_archive = strcmp(command.items[1], wanted) == 0;
        assert_string_equal(strrchr(command.items[command.n - 2], '/'),
                            has_archive ? "/a.jar" : "/*");
        return has_archive;
}

static void an_image_without_an_archive_starts_as_before(void **state) {
        assert_int_equal(unlink("db/db.jsa"), 0);
        assert_false(starts_with_archive(*state, ".", "-Xmx1g"));
}

static void a_start_that_never_became_ready_is_repeated_without_the_archive(void **state) {
        assert_true(starts_with_archive(*state, ".", "-Xmx1g"));
        assert_false(starts_with_archive(*state, ".", "-Xmx1g"));
        assert_false(starts_with_archive(*state, ".", "-Xmx1g"));
        archive_confirm(".");
        assert_true(starts_with_archive(*state, ".", "-Xmx1g"));
}

static void a_start_that_cannot_be_noted_has_no_archive(void **state) {
        assert_false(starts_with_archive(*state, "missing", "-Xmx1g"));
}

static void a_user_who_sets_up_sharing_or_a_class_path_gets_no_archive(void **state) {
        static const char *const options[] = {"-Xshare:on", "-XX:ArchiveClassesAtExit=/a",
                                              "-XX:+AutoCreateSharedArchive", "-XX:AOTCache=/a"};
        static const char *const variables[] = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS",
                                                "_JAVA_OPTIONS", "CLASSPATH"};

        for (size_t i = 0; i < MR_ELEMENTS(options); i++)
                assert_false(starts_with_archive(*state, ".", options[i]));
        for (size_t i = 0; i < MR_ELEMENTS(variables); i++) {
                assert_int_equal(setenv(variables[i], "-Xshare:on", 1), 0);
                assert_false(starts_with_archive(*state, ".", "-Xmx1g"));
                assert_int_equal(unsetenv(variables[i]), 0);
        }
        assert_true(starts_with_archive(*state, ".", "-Xmx1g"));
}

static void the_class_path_begins_with_that_of_kafkas_scripts(void **state _unused_) {
        static const char *const names[] = {"kafka_2.13.jar", "connect-file-4.jar", "Z.jar",
                                            "kafka-raft.jar", "a.jar.asc"};

        assert_int_equal(chdir("db/libs"), 0);
        for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                touch(names[i]);
        _cleanup_(text_free) char *path = archive_class_path(".");
        assert_string_equal(
                path, "./Z.jar:./a.jar:./kafka-raft.jar:./kafka_2.13.jar:./connect-file-4.jar");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(an_image_without_an_archive_starts_as_before),
                TEST(a_start_that_never_became_ready_is_repeated_without_the_archive),
                TEST(a_start_that_cannot_be_noted_has_no_archive),
                TEST(a_user_who_sets_up_sharing_or_a_class_path_gets_no_archive),
                TEST(the_class_path_begins_with_that_of_kafkas_scripts),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
