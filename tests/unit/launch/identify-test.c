/* What the launcher reports of a volume. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/stat.h>

#include <cmocka.h>

#include "launch/identify.h"

#define CLUSTER "U3RyaW16aU1hZGVUaGlzMQ"
#define DIRECTORY "mN1x-_3kQ0aZ4c5d6e7f8g"
#define PROPERTIES "#\ncluster.id=" CLUSTER "\ndirectory.id=" DIRECTORY "\nnode.id=2\nversion=1\n"
#define STATE(version) "{\"leaderId\":0,\"leaderEpoch\":1,\"data_version\":" #version "}"

static void reports(const char *properties, const char *quorum_state, const char *part) {
        _cleanup_(text_free) char *report = identity_describe(properties, quorum_state);

        assert_non_null(report);
        assert_non_null(strstr(report, part));
}

static void ids_and_kind_of_quorum_come_from_the_files(void **state _unused_) {
        reports(PROPERTIES, STATE(0), CLUSTER "\",\"quorum\":\"kraft-static\"");
        reports(PROPERTIES, STATE(1), "\"kraft-dynamic\",\"directory_id\":\"" DIRECTORY "\"}");
        reports(PROPERTIES, NULL, "\"cluster_id\":\"" CLUSTER "\"}");
        reports("broker.id=2\ncluster.id=" CLUSTER, NULL, "true,\"quorum\":\"zookeeper\"}");
}

static void damaged_files_give_no_identity(void **state _unused_) {
        assert_null(identity_describe("", NULL));
        assert_null(identity_describe("cluster.id=short\n", NULL));
        assert_null(identity_describe("cluster.id=" CLUSTER "\"\n", NULL));
        assert_null(identity_describe(PROPERTIES, ""));
        assert_null(identity_describe(PROPERTIES, STATE(2)));
}

static void a_volume_of_another_node_is_not_taken_for_empty(void **state _unused_) {
        char volume[] = "/tmp/millrace-volume-XXXXXX";
        _cleanup_(failure_done) Failure failure = {};

        assert_non_null(mkdtemp(volume));
        _cleanup_(text_free) char *found = text_format("%s/lost+found", volume),
                                  *other = text_format("%s/kafka-log1", volume), *report = NULL,
                                  *none = NULL;
        assert_int_equal(mkdir(found, 0700), 0);
        assert_int_equal(volume_identify(volume, "kafka-log2/meta.properties", &report, &failure),
                         0);
        assert_string_equal(report, "{\"prepared\":false}");
        assert_int_equal(mkdir(other, 0700), 0);
        assert_int_equal(volume_identify(volume, "kafka-log2/meta.properties", &none, &failure),
                         -1);
        assert_non_null(strstr(failure.text, "has kafka-log1 but no kafka-log2/meta.properties"));
        assert_true(rmdir(found) == 0 && rmdir(other) == 0 && rmdir(volume) == 0);
}

static void a_volume_tells_that_its_cluster_has_aliases(void **state _unused_) {
        char volume[] = "/tmp/millrace-volume-XXXXXX";
        _cleanup_(failure_done) Failure failure = {};
        _cleanup_(launch_done) Launch launch = {};
        _cleanup_(text_free) char *before = NULL, *after = NULL;

        assert_true(mkdtemp(volume) && chdir(volume) == 0 && mkdir("data", 0700) == 0);
        assert_int_equal(mknod("data/myid", S_IFREG | 0600, 0), 0);
        assert_int_equal(volume_identify(volume, "data/myid", &before, &failure), 0);
        assert_null(strstr(before, "aliases"));
        words_add(&launch.directories, "data");
        volumes_mark_aliases(&launch);
        assert_int_equal(volume_identify(volume, "data/myid", &after, &failure), 0);
        assert_non_null(strstr(after, "{\"aliases\":\"created\",\"user\":"));
        assert_true(unlink("data/myid") == 0 && unlink("data/.aliases") == 0 &&
                    rmdir("data") == 0 && rmdir(volume) == 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(ids_and_kind_of_quorum_come_from_the_files),
                cmocka_unit_test(damaged_files_give_no_identity),
                cmocka_unit_test(a_volume_of_another_node_is_not_taken_for_empty),
                cmocka_unit_test(a_volume_tells_that_its_cluster_has_aliases),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
