/* What `millctl recover-quorum` concludes from the objects of a node that it cannot enter. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "ctl/verbs/recover/pod.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

/* The log is on the first of two claims, whose path is a prefix of the other's. */
#define SET                                                                                        \
        "{kind: StatefulSet, spec: {template: {metadata: {annotations: {millrace.io/settings: "    \
        "'{\"metadata.log.dir\": \"/d-1/log\"}'}}, spec: {initContainers: [{name: launcher}], "    \
        "containers: [{name: kafka, env: [{name: A, value: hidden}], startupProbe: {}, "           \
        "volumeMounts: [{name: a, mountPath: /d-1}, {name: b, mountPath: /d-10}]}], volumes: ["    \
        "{name: a, persistentVolumeClaim: {claimName: first}}, "                                   \
        "{name: b, persistentVolumeClaim: {claimName: second}}]}}}}, "
#define CLAIM(name) "{kind: PersistentVolumeClaim, metadata: {name: " name "}}, "
#define KNOWN(text) "{kind: ConfigMap, data: {known: '" text "'}}, "
#define ENDED(code, message)                                                                       \
        "{kind: Pod, status: {containerStatuses: [{name: kafka, lastState: {terminated: "          \
        "{exitCode: " code ", message: '" message "'}}}]}}, "
#define WHOLE SET CLAIM("first") CLAIM("second")
#define BOTH_KNOWN KNOWN("/d-1/log/meta.properties /d-10/log/meta.properties")

static PodObjects objects_of(const char *items) {
        _cleanup_free_ char *yaml = mr_strf("{items: [%s]}", items);
        _cleanup_(mr_tree_freep) MrTree *documents = NULL;

        assert_true(mr_yaml_read(yaml, strlen(yaml), "test", &documents, NULL, NULL) >= 0);
        return pod_objects_read(mr_tree_copy(mr_tree_at(documents, 0)));
}

static bool lacks_log(const char *items) {
        _cleanup_(pod_objects_done) PodObjects objects = objects_of(items);

        return pod_lacks_log(&objects);
}

static void a_node_whose_metadata_claim_is_gone_empty_or_new_has_no_log(void **state _unused_) {
        assert_true(lacks_log(""));
        assert_true(lacks_log(SET CLAIM("second") BOTH_KNOWN));
        assert_true(lacks_log(WHOLE BOTH_KNOWN ENDED("65", "/d-1/log/meta.properties is missing")));
        assert_true(lacks_log(WHOLE KNOWN("/d-10/log/meta.properties")));
}

static void a_node_that_is_down_for_another_reason_may_have_the_log(void **state _unused_) {
        assert_false(lacks_log(CLAIM("first")));
        assert_false(lacks_log(WHOLE));
        assert_false(lacks_log(SET CLAIM("first") BOTH_KNOWN));
        assert_false(lacks_log(WHOLE BOTH_KNOWN ENDED("1", "the volume of /d-1/log is full")));
        assert_false(
                lacks_log(WHOLE BOTH_KNOWN ENDED("65", "/d-10/log/meta.properties is missing")));
}

static void the_patch_for_a_sleeping_pod_has_no_value_of_the_environment(void **state _unused_) {
        _cleanup_(pod_objects_done) PodObjects objects = objects_of(SET);
        _cleanup_free_ char *patch = pod_sleeper_patch(&objects);

        assert_non_null(strstr(patch, "/initContainers/1/startupProbe"));
        assert_null(strstr(patch, "hidden"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_node_whose_metadata_claim_is_gone_empty_or_new_has_no_log),
                cmocka_unit_test(a_node_that_is_down_for_another_reason_may_have_the_log),
                cmocka_unit_test(the_patch_for_a_sleeping_pod_has_no_value_of_the_environment),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
