/* Command lines, the checks before java, and the short run that prepares storage. A shell script
 * plays java. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <ftw.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "launch/launch.h"

typedef struct Place {
        char directory[32];
        char *java, *libs, *jar, *release, *meta, *out;
} Place;

static void put(const char *path, const char *text, mode_t mode) {
        FILE *file = fopen(path, "w");

        assert_non_null(file);
        fputs(text, file);
        fclose(file);
        assert_int_equal(chmod(path, mode), 0);
}

static int setup(void **state) {
        Place *p = calloc(1, sizeof(Place));
        _cleanup_(text_free) char *bin = NULL;

        strncpy(p->directory, "/tmp/launch-java-XXXXXX", sizeof(p->directory) - 1);
        assert_non_null(mkdtemp(p->directory));
        bin = text_format("%s/bin", p->directory);
        p->java = text_format("%s/bin/java", p->directory);
        p->libs = text_format("%s/libs", p->directory);
        p->jar = text_format("%s/libs/a.jar", p->directory);
        p->release = text_format("%s/release", p->directory);
        p->meta = text_format("%s/meta.properties", p->directory);
        p->out = text_format("%s/out", p->directory);
        assert_int_equal(mkdir(bin, 0700), 0);
        assert_int_equal(mkdir(p->libs, 0700), 0);
        put(p->java, "#!/bin/sh\nexit 0\n", 0755);
        put(p->jar, "", 0644);
        *state = p;
        return 0;
}

static int drop(const char *path, const struct stat *st _unused_, int type _unused_,
                struct FTW *ftw _unused_) {
        return remove(path);
}

static int teardown(void **state) {
        Place *p = *state;

        nftw(p->directory, drop, 8, FTW_DEPTH | FTW_PHYS);
        free(p->java);
        free(p->libs);
        free(p->jar);
        free(p->release);
        free(p->meta);
        free(p->out);
        free(p);
        return 0;
}

static Launch launch_of(const Place *p) {
        return (Launch){.java = p->java,
                        .libs = p->libs,
                        .main_class = "a.Main",
                        .prepare_class = "a.Tool",
                        .prepared = p->meta};
}

static void joined(const Words *words, const char *expected) {
        _cleanup_(text_free) char *all = text_format("%s", "");

        for (size_t i = 0; i < words->n; i++) {
                char *longer = text_format("%s%s%s", all, i ? " " : "", words->items[i]);

                free(all);
                all = longer;
        }
        assert_string_equal(all, expected);
}

static void command_is(void (*make)(const Launch *, Words *, Words *), const Launch *launch,
                       const char *expected) {
        Words command = {}, owned = {};

        make(launch, &command, &owned);
        joined(&command, expected);
        assert_null(command.items[command.n]);
        for (size_t i = 0; i < owned.n; i++)
                free((void *) (uintptr_t) owned.items[i]);
        words_done(&owned);
        words_done(&command);
}

static void command_lines_are_in_order(void **state) {
        const Place *p = *state;
        Launch launch = {
                .java = p->java, .libs = "/l", .main_class = "a.Main", .prepare_class = "a.Tool"};

        words_add(&launch.options, "-Xmx1g");
        words_add(&launch.options, "-Dx=y z");
        words_add(&launch.arguments, "s.properties");
        words_add(&launch.prepare_arguments, "format");
        command_is(java_command, &launch, "java -Xmx1g -Dx=y z -cp /l/* a.Main s.properties");

        /* An archive counts only while it exists. */
        launch.archive = "/nowhere.jsa";
        command_is(java_command, &launch, "java -Xmx1g -Dx=y z -cp /l/* a.Main s.properties");
        launch.archive = "/etc/passwd";
        command_is(java_command, &launch,
                   "java -XX:SharedArchiveFile=/etc/passwd -Xshare:auto -Xmx1g -Dx=y z -cp /l/* "
                   "a.Main s.properties");
        launch.archive = NULL;
        words_add(&launch.options, "-Dcom.sun.management.jmxremote.port=9999");
        command_is(java_command, &launch,
                   "java -Xmx1g -Dx=y z -Dcom.sun.management.jmxremote.port=9999 -cp /l/* "
                   "a.Main s.properties");
        command_is(java_prepare_command, &launch,
                   "java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "
                   "-XX:+DisplayVMOutputToStderr -Dx=y z -cp /l/* a.Tool format");
        launch_done(&launch);
}

static void extras_are_libraries_but_no_agents(void **state _unused_) {
        static const char *const names[] = {"b.jar", "a.jar", "jmx_prometheus_javaagent-1.0.1.jar",
                                            "notes.txt", "c:d.jar"};
        char folder[] = "/tmp/launch-extras-XXXXXX";
        Launch launch = {.libs = "/l", .main_class = "a.Main"};

        assert_non_null(mkdtemp(folder));
        for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++) {
                _cleanup_(text_free) char *path = text_format("%s/%s", folder, names[i]);
                FILE *file = fopen(path, "we");
                assert_non_null(file);
                fclose(file);
        }
        launch.extras = folder;
        _cleanup_(text_free) char *wanted =
                text_format("java -cp /l/*:%s/a.jar:%s/b.jar a.Main", folder, folder);
        command_is(java_command, &launch, wanted);
        launch.extras = "/nowhere";
        command_is(java_command, &launch, "java -cp /l/* a.Main");
        for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++) {
                _cleanup_(text_free) char *path = text_format("%s/%s", folder, names[i]);
                assert_int_equal(unlink(path), 0);
        }
        assert_int_equal(rmdir(folder), 0);
}

static void check_fails(const Launch *launch, const char *expected) {
        _cleanup_(failure_done) Failure failure = {};

        assert_int_equal(java_check(launch, &failure), -1);
        assert_int_equal(failure.code, LAUNCH_NO_SOFTWARE);
        if (!strstr(failure.text, expected))
                fail_msg("'%s' is not in '%s'", expected, failure.text);
}

static void a_missing_or_wrong_java_is_named(void **state) {
        const Place *p = *state;
        _cleanup_(failure_done) Failure failure = {};
        Launch launch = launch_of(p);

        assert_int_equal(java_check(&launch, &failure), 0);
        put(p->release, "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"17.0.15\"\n", 0644);
        assert_int_equal(java_check(&launch, &failure), 0);
        put(p->release, "JAVA_VERSION=\"11.0.2\"\n", 0644);
        check_fails(&launch, "is java 11, and 17 is needed; install a Java 17 runtime");
        put(p->release, "JAVA_VERSION=\"1.8.0_312\"\n", 0644);
        check_fails(&launch, "17 is needed");

        launch.java = "/nowhere/java";
        check_fails(&launch, "java not found at /nowhere/java; install a Java 17 runtime or set "
                             "'java' in /etc/millrace/hostd.yaml");
        launch.java = p->libs;
        check_fails(&launch, "is not a program that can be run");
        launch.java = p->jar;
        check_fails(&launch, "is not a program that can be run");
}

static void an_installed_java_that_fits_is_named(void **state) {
        const Place *p = *state;
        _cleanup_(text_free) char *link = text_format("%s/jre-17", p->directory),
                                  *remedy = text_format("; set 'java: %s/bin/java' in", link);
        Launch launch = launch_of(p);

        assert_int_equal(symlink(".", link), 0);
        launch.java = "/nowhere/java";
        launch.runtimes = p->directory;
        put(p->release, "JAVA_VERSION=\"11.0.2\"\n", 0644);
        check_fails(&launch, "; install a Java 17 runtime");
        put(p->release, "JAVA_VERSION=\"17.0.15\"\n", 0644);
        check_fails(&launch, remedy);
}

static void java_may_be_elsewhere(void **state) {
        const Place *p = *state;
        Launch launch = launch_of(p);
        const char *java = launch.java;

        words_add(&launch.other_java, "/nowhere/java");
        words_add(&launch.other_java, java);
        java_find(&launch);
        assert_ptr_equal(launch.java, java);
        launch.java = "/nowhere/else/java";
        java_find(&launch);
        assert_ptr_equal(launch.java, java);
        launch.other_java.n = 1;
        launch.java = "/nowhere/else/java";
        java_find(&launch);
        assert_string_equal(launch.java, "/nowhere/else/java");
        words_done(&launch.other_java);
}

/* Its JAVA_HOME counts where its java may be elsewhere at all: on a host one place is named. */
static void an_image_says_where_its_java_is(void **state) {
        const Place *p = *state;
        Launch launch = launch_of(p);

        setenv("JAVA_HOME", p->directory, 1);
        launch.java = "/bin/sh";
        java_find(&launch);
        assert_string_equal(launch.java, "/bin/sh");
        words_add(&launch.other_java, "/bin/sh");
        java_find(&launch);
        assert_string_equal(launch.java, p->java);

        launch.java = "/bin/sh";
        setenv("JAVA_HOME", "/nowhere", 1);
        java_find(&launch);
        assert_string_equal(launch.java, "/bin/sh");
        unsetenv("JAVA_HOME");
        launch_done(&launch);
}

/* There is no hostd.yaml in a pod. */
static void an_image_without_java_is_told_of(void **state) {
        const Place *p = *state;
        Launch launch = launch_of(p);

        words_add(&launch.other_java, "/nowhere/java");
        launch.java = "/nowhere/else/java";
        check_fails(&launch, "java not found at /nowhere/else/java; name an image with Java 17");
        launch.java = p->java;
        unlink(p->jar);
        check_fails(&launch, "holds no jars; name an image");
        launch.libs = "/nowhere/libs";
        check_fails(&launch, "cannot open /nowhere/libs: No such file or directory; name an image");
        launch_done(&launch);
}

static void a_missing_distribution_is_named(void **state) {
        const Place *p = *state;
        Launch launch = launch_of(p);

        unlink(p->jar);
        check_fails(&launch, "holds no jars");
        launch.libs = "/nowhere/libs";
        check_fails(&launch, "cannot open /nowhere/libs: No such file or directory; the "
                             "distribution is missing");
}

static void prepare_fails(const Place *p, const char *script, const char *expected) {
        _cleanup_(failure_done) Failure failure = {};
        Launch launch = launch_of(p);

        put(p->java, script, 0755);
        assert_int_equal(java_prepare(&launch, &failure), -1);
        assert_int_equal(failure.code, LAUNCH_NOT_PREPARED);
        if (!strstr(failure.text, expected))
                fail_msg("'%s' is not in '%s'", expected, failure.text);
}

static void preparing_is_checked(void **state) {
        const Place *p = *state;
        _cleanup_(failure_done) Failure failure = {};
        _cleanup_(text_free) char *script = text_format("#!/bin/sh\ntouch %s\n", p->meta);
        Launch launch = launch_of(p);

        prepare_fails(p, "#!/bin/sh\nexit 3\n", "a.Tool failed with exit code 3");
        prepare_fails(p, "#!/bin/sh\nkill -9 $$\n", "a.Tool was killed by signal 9");
        prepare_fails(p, "#!/bin/sh\nexit 0\n", "is still missing");
        put(p->java, script, 0755);
        assert_int_equal(java_prepare(&launch, &failure), 0);
        assert_true(storage_is_prepared(&launch));
}

/* What the format tool prints may be a salted password. */
static void output_is_dropped_and_the_environment_is_small(void **state) {
        const Place *p = *state;
        _cleanup_(failure_done) Failure failure = {};
        _cleanup_(text_free) char *script =
                text_format("#!/bin/sh\necho secret\nout=$(readlink /proc/$$/fd/1)\necho $out > "
                            "%s\nenv >> %s\ntouch %s\n",
                            p->out, p->out, p->meta);
        _cleanup_(text_free) char *seen = NULL;
        Launch launch = launch_of(p);
        size_t size;

        put(p->java, script, 0755);
        setenv("MILLRACE_TEST_SECRET", "x", 1);
        assert_int_equal(java_prepare(&launch, &failure), 0);
        assert_int_equal(file_read(p->out, &seen, &size), 1);
        assert_non_null(strstr(seen, "/dev/null"));
        assert_non_null(strstr(seen, "PATH="));
        assert_null(strstr(seen, "MILLRACE_TEST_SECRET"));
        assert_null(strstr(seen, "NOTIFY_SOCKET"));
}

static Launch image_of(const Place *p) {
        Launch launch = launch_of(p);

        words_add(&launch.other_java, "/nowhere/java");
        return launch;
}

static void java_inherits_the_environment_of_a_container(void **state) {
        const Place *p = *state;
        _cleanup_(failure_done) Failure failure = {};
        _cleanup_(text_free) char *script = text_format("#!/bin/sh\nenv >%s\n", p->meta);
        _cleanup_(text_free) char *seen = NULL;
        _cleanup_(launch_done) Launch launch = image_of(p);
        size_t size;

        put(p->java, script, 0755);
        setenv("AWS_ROLE_ARN", "sink", 1);
        setenv("LANG", "POSIX", 1);
        assert_int_equal(java_prepare(&launch, &failure), 0);
        assert_int_equal(file_read(p->meta, &seen, &size), 1);
        assert_non_null(strstr(seen, "AWS_ROLE_ARN=sink\n"));
        assert_non_null(strstr(seen, "LANG=POSIX\n"));
}

static void variables_of_an_image_extend_the_command(void **state) {
        const Place *p = *state;
        _cleanup_(launch_done) Launch image = image_of(p), host = launch_of(p);

        image.libs = host.libs = "/l";
        words_add(&image.options, "-Da=spec");
        words_add(&image.environment, "KAFKA_HEAP_OPTS");
        setenv("CLASSPATH", "/mnt/auth/*", 1);
        setenv("KAFKA_HEAP_OPTS", "-Xmx1g", 1);
        setenv("KAFKA_OPTS", " -Da=image word --add-opens  a/b=ALL", 1);
        image_adapt(p->directory, &image);
        image_adapt(p->directory, &host);
        command_is(java_command, &image,
                   "java -Da=image --add-opens a/b=ALL -Da=spec -cp /mnt/auth/*:/l/* a.Main");
        command_is(java_command, &host, "java -cp /l/* a.Main");
        unsetenv("CLASSPATH");
        unsetenv("KAFKA_HEAP_OPTS");
        unsetenv("KAFKA_OPTS");
}

static void touch(const char *directory, const char *name) {
        _cleanup_(text_free) char *path = text_format("%s/%s", directory, name);

        put(path, "", 0644);
}

static void a_supplied_jar_is_used_unless_the_image_has_it(void **state) {
        const Place *p = *state;
        _cleanup_(failure_done) Failure failure = {};
        _cleanup_(launch_done) Launch lacks = image_of(p), has = image_of(p);
        _cleanup_(text_free) char *store = text_format("%s/gills", p->directory);
        _cleanup_(text_free) char *wanted =
                text_format("java -cp %s/*:%s/supplied/gills/* a.Main", p->libs, p->directory);

        assert_int_equal(mkdir(store, 0700), 0);
        touch(store, "gills-1.jar");
        assert_int_equal(image_supply(p->directory, "absent,gills", p->directory, &failure), 0);
        image_adapt(p->directory, &lacks);
        command_is(java_command, &lacks, wanted);
        _cleanup_(text_free) char *found = jar_find(&lacks, "gills");
        assert_non_null(found);
        touch(p->libs, "gills-2.jar");
        image_adapt(p->directory, &has);
        assert_int_equal(has.supplied.n, 0);
}

static void a_supplied_agent_is_found_last_and_is_no_library(void **state) {
        const Place *p = *state;
        _cleanup_(failure_done) Failure failure = {};
        _cleanup_(launch_done) Launch launch = image_of(p);
        _cleanup_(text_free) char *store = text_format("%s/spy", p->directory);

        assert_int_equal(mkdir(store, 0700), 0);
        touch(store, "spy-1.jar");
        assert_int_equal(image_supply_agent(p->directory, "spy", p->directory, &failure), 0);
        image_adapt(p->directory, &launch);
        assert_int_equal(launch.supplied.n, 0);
        _cleanup_(text_free) char *supplied = jar_find(&launch, "spy");
        assert_non_null(strstr(supplied, "/supplied-agents/spy/spy-1.jar"));
        touch(p->libs, "spy-2.jar");
        _cleanup_(text_free) char *own = jar_find(&launch, "spy");
        assert_non_null(strstr(own, "/spy-2.jar"));
}

static void only_native_libraries_are_removed(void **state) {
        const Place *p = *state;

        touch(p->libs, "libzstd-jni-1.5.6-123.so");
        touch(p->libs, "liblz4-java-123.so.lck");
        image_remove_libraries(p->libs);
        _cleanup_(owned_done) Words left = paths_matching(p->libs, "*");
        joined(&left, p->jar);
}

static void the_bridge_needs_java_21_from_release_1_on(void **state) {
        const Place *p = *state;
        _cleanup_(failure_done) Failure failure = {};
        Launch launch = launch_of(p);

        put(p->release, "JAVA_VERSION=\"17.0.15\"\n", 0644);
        touch(p->libs, "kafka-bridge-0.33.1.jar");
        assert_int_equal(java_check(&launch, &failure), 0);
        touch(p->libs, "kafka-bridge-1.1.0.jar");
        check_fails(&launch, "is java 17, and 21 is needed; install a Java 21 runtime");
        put(p->release, "JAVA_VERSION=\"21.0.1\"\n", 0644);
        assert_int_equal(java_check(&launch, &failure), 0);
}

static void a_temporary_directory_is_made_or_replaced(void **state) {
        Place *p = *state;
        _cleanup_(text_free) char *absent = text_format("-Djava.io.tmpdir=%s/a/b", p->directory),
                                  *impossible = text_format("-Djava.io.tmpdir=%s/a", p->jar);
        _cleanup_(launch_done) Launch launch = {};

        words_add(&launch.options, absent);
        options_check_temporary(&launch);
        assert_string_equal(launch.options.items[0], absent);
        assert_int_equal(access(strchr(absent, '/'), W_OK), 0);
        words_add(&launch.options, impossible);
        options_check_temporary(&launch);
        assert_string_equal(launch.options.items[launch.options.n - 1], "-Djava.io.tmpdir=/tmp");
}

#define T(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

int main(void) {
        const struct CMUnitTest tests[] = {
                T(command_lines_are_in_order),
                T(extras_are_libraries_but_no_agents),
                T(a_missing_or_wrong_java_is_named),
                T(an_installed_java_that_fits_is_named),
                T(java_may_be_elsewhere),
                T(an_image_says_where_its_java_is),
                T(an_image_without_java_is_told_of),
                T(a_missing_distribution_is_named),
                T(preparing_is_checked),
                T(a_temporary_directory_is_made_or_replaced),
                T(output_is_dropped_and_the_environment_is_small),
                T(java_inherits_the_environment_of_a_container),
                T(variables_of_an_image_extend_the_command),
                T(a_supplied_agent_is_found_last_and_is_no_library),
                T(a_supplied_jar_is_used_unless_the_image_has_it),
                T(only_native_libraries_are_removed),
                T(the_bridge_needs_java_21_from_release_1_on),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
