/* Resources in the local API: made, read, changed, listed and deleted. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "fixture.h"

static int64_t answer_int(ApiFixture *fixture, const char *path) {
        return mr_tree_int(mr_tree_find(fixture->answer, path, false), -1);
}

static void a_resource_is_created_read_changed_and_deleted(void **state) {
        ApiFixture *fixture = *state;

        assert_int_equal(ask(fixture, "POST", KAFKAS, KAFKA), 201);
        assert_string_equal(answer(fixture, "metadata.resourceVersion"), "1");
        assert_int_equal(ask(fixture, "POST", KAFKAS, KAFKA), 409);
        assert_string_equal(answer(fixture, "reason"), "AlreadyExists");
        assert_int_equal(ask(fixture, "GET", KAFKAS "/a", NULL), 200);
        assert_int_equal(answer_int(fixture, "spec.size"), 1);
        assert_int_equal(ask(fixture, "PUT", KAFKAS "/a",
                             "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: a}, "
                             "spec: {size: 2}}"),
                         200);
        assert_int_equal(answer_int(fixture, "metadata.generation"), 2);
        assert_int_equal(ask(fixture, "DELETE", KAFKAS "/a", NULL), 200);
        assert_string_not_equal(answer(fixture, "metadata.deletionTimestamp"), "(none)");
        assert_int_equal(store_remove(fixture->store, "Kafka", "default", "a", NULL), 0);
        assert_int_equal(ask(fixture, "DELETE", KAFKAS "/a", NULL), 404);
        assert_string_equal(answer(fixture, "reason"), "NotFound");
        assert_string_equal(answer(fixture, "kind"), "Status");
}

static void a_failure_names_its_cause(void **state) {
        ApiFixture *fixture = *state;

        assert_int_equal(ask(fixture, "GET", KAFKAS "/a", NULL), 404);
        assert_string_equal(answer(fixture, "details.cause"), "Absent");
        assert_int_equal(ask(fixture, "GET", "/api/v1/namespaces/default/secrets/a", NULL), 404);
        assert_string_equal(answer(fixture, "details.cause"), "Absent");
        assert_int_equal(ask(fixture, "POST", KAFKAS, KAFKA), 201);
        assert_int_equal(store_remove(fixture->store, "Kafka", "default", "a", NULL), 0);
        assert_int_equal(store_put_platform_resource(fixture->store, fixture->answer, NULL, NULL),
                         1);
        assert_int_equal(ask(fixture, "GET", KAFKAS "/a/nothing", NULL), 404);
        assert_string_equal(answer(fixture, "details.cause"), "(none)");
        assert_int_equal(ask_as(fixture, true, "PATCH", KAFKAS "/a", "application/merge-patch+json",
                                "{\"spec\":{\"size\":2}}"),
                         403);
        assert_string_equal(answer(fixture, "details.cause"), "ReadOnlyCopy");
}

static void an_object_is_answered_in_the_version_asked_for(void **state) {
        ApiFixture *fixture = *state;

        assert_int_equal(ask(fixture, "POST", KAFKAS, KAFKA), 201);
        assert_int_equal(
                ask(fixture, "GET", "/apis/kafka.strimzi.io/v1/namespaces/default/kafkas/a", NULL),
                200);
        assert_string_equal(answer(fixture, "apiVersion"), "kafka.strimzi.io/v1");
        assert_int_equal(
                ask(fixture, "GET", "/apis/kafka.strimzi.io/v3/namespaces/default/kafkas/a", NULL),
                404);
}

static void a_conflict_is_told(void **state) {
        ApiFixture *fixture = *state;

        assert_int_equal(ask(fixture, "POST", KAFKAS, KAFKA), 201);
        assert_int_equal(ask(fixture, "PUT", KAFKAS "/a",
                             "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: a, "
                             "resourceVersion: '7'}}"),
                         409);
        assert_string_equal(answer(fixture, "reason"), "Conflict");
}

static void a_merge_patch_changes_what_it_names(void **state) {
        ApiFixture *fixture = *state;
        static const char type[] = "application/merge-patch+json";

        assert_int_equal(ask(fixture, "POST", KAFKAS, KAFKA), 201);
        assert_int_equal(
                ask_as(fixture, true, "PATCH", KAFKAS "/a", type,
                       "{\"metadata\":{\"annotations\":{\"p\":\"true\"}},\"spec\":{\"m\":3}}"),
                200);
        assert_int_equal(answer_int(fixture, "spec.size"), 1);
        assert_int_equal(answer_int(fixture, "spec.m"), 3);
        assert_string_equal(answer(fixture, "metadata.annotations.p"), "true");
        assert_string_equal(answer(fixture, "metadata.labels.x"), "w");
        assert_int_equal(
                ask_as(fixture, true, "PATCH", KAFKAS "/a", type, "{\"spec\":{\"bad\":1}}"), 422);
        assert_int_equal(ask_as(fixture, true, "PATCH", KAFKAS "/b", type, "{}"), 404);
        assert_int_equal(ask_as(fixture, true, "PATCH", KAFKAS "/a",
                                "application/strategic-merge-patch+json", "{}"),
                         415);
        assert_int_equal(ask_as(fixture, true, "PATCH", KAFKAS "/a", type,
                                "{\"metadata\":{\"name\":\"z\"}}"),
                         400);
}

static void applying_creates_or_replaces(void **state) {
        ApiFixture *fixture = *state;
        static const char type[] = "application/apply-patch+yaml";

        assert_int_equal(ask_as(fixture, true, "PATCH", KAFKAS "/a", type, KAFKA), 201);
        assert_int_equal(ask_as(fixture, true, "PATCH", KAFKAS "/a", type, KAFKA), 200);
        assert_string_equal(answer(fixture, "metadata.resourceVersion"), "1");
        assert_int_equal(ask_as(fixture, true, "PATCH", KAFKAS "/a", type,
                                "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: "
                                "a}, spec: {m: 1}}"),
                         200);
        assert_int_equal(answer_int(fixture, "spec.size"), -1);
        assert_int_equal(answer_int(fixture, "metadata.generation"), 2);
        assert_int_equal(ask(fixture, "DELETE", KAFKAS "/a", NULL), 200);
        assert_int_equal(ask_as(fixture, true, "PATCH", KAFKAS "/a", type, KAFKA), 409);
        assert_non_null(strstr(answer(fixture, "message"), "is being deleted"));
}

static void applying_leaves_alone_what_a_patch_has_set(void **state) {
        ApiFixture *fixture = *state;
        static const char apply[] = "application/apply-patch+yaml",
                          patch[] = "application/merge-patch+json";

        assert_int_equal(ask_as(fixture, true, "PATCH", KAFKAS "/a", apply, KAFKA), 201);
        assert_int_equal(ask_as(fixture, true, "PATCH", KAFKAS "/a", patch,
                                "{\"metadata\":{\"annotations\":{\"p\":\"true\"}}}"),
                         200);
        assert_int_equal(ask_as(fixture, true, "PATCH", KAFKAS "/a", apply,
                                "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: "
                                "a}, spec: {size: 2}}"),
                         200);
        assert_int_equal(answer_int(fixture, "spec.size"), 2);
        assert_string_equal(answer(fixture, "metadata.annotations.p"), "true");
        assert_string_equal(answer(fixture, "metadata.labels.x"), "(none)");
}

static void what_is_wrong_is_told_with_its_place(void **state) {
        ApiFixture *fixture = *state;

        assert_int_equal(ask(fixture, "POST", KAFKAS,
                             "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata:\n  name: "
                             "a\nspec:\n  bad: 1\n"),
                         422);
        assert_string_equal(answer(fixture, "message"), "spec.bad: it is bad; make it good");
        assert_string_equal(answer(fixture, "details.causes[0].field"), "spec.bad");
        assert_int_equal(answer_int(fixture, "details.line"), 6);
        assert_int_equal(store_version(fixture->store), 0);
}

static void warnings_are_told_and_the_resource_is_stored(void **state) {
        ApiFixture *fixture = *state;

        assert_int_equal(ask(fixture, "POST", KAFKAS,
                             "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: a}, "
                             "spec: {odd: 1}}"),
                         201);
        assert_int_equal(fixture->response.n_warnings, 1);
        assert_string_equal(fixture->response.warnings[0], "spec.odd: it is 'odd'");
}

static void a_dry_run_stores_nothing(void **state) {
        ApiFixture *fixture = *state;

        assert_int_equal(ask(fixture, "POST", KAFKAS "?dryRun=All", KAFKA), 201);
        assert_int_equal(store_version(fixture->store), 0);
}

static void bodies_that_are_no_such_object_are_refused(void **state) {
        ApiFixture *fixture = *state;
        static const char *const bodies[] = {
                "",
                "[]",
                "a: b: c",
                "\t",
                "1",
                "{}\n---\n{}",
                "{kind: Kafka}",
                "{metadata: 3}",
                "{apiVersion: kafka.strimzi.io/v9, kind: Kafka, metadata: {name: a}}",
                "{apiVersion: kafka.strimzi.io, kind: Kafka, metadata: {name: a}}",
                "{apiVersion: kafka/v1, kind: Kafka, metadata: {name: a}}",
                "{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: a}}",
                ("{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: a, namespace: "
                 "other}}"),
        };

        for (size_t i = 0; i < MR_ELEMENTS(bodies); i++) {
                assert_int_equal(ask(fixture, "POST", KAFKAS, bodies[i]), 400);
                assert_string_equal(answer(fixture, "status"), "Failure");
        }
        assert_int_equal(
                ask(fixture, "POST", KAFKAS, "{apiVersion: kafka.strimzi.io/v1, kind: Kafka}"),
                422);
        assert_int_equal(
                ask(fixture, "POST", KAFKAS,
                    "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: ../../x}}"),
                422);
        assert_int_equal(store_version(fixture->store), 0);
}

static void lists_select_by_namespace_label_and_name(void **state) {
        ApiFixture *fixture = *state;
        static const char all[] = "/apis/kafka.strimzi.io/v1beta2/kafkas";

        assert_int_equal(ask(fixture, "POST", KAFKAS, KAFKA), 201);
        assert_int_equal(ask(fixture, "POST", KAFKAS,
                             "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: b}}"),
                         201);
        assert_int_equal(ask(fixture, "POST",
                             "/apis/kafka.strimzi.io/v1beta2/namespaces/team/kafkas", KAFKA),
                         201);
        assert_int_equal(ask(fixture, "GET", all, NULL), 200);
        assert_string_equal(answer(fixture, "kind"), "KafkaList");
        assert_string_equal(answer(fixture, "metadata.resourceVersion"), "3");
        assert_string_equal(answer(fixture, "items[1].apiVersion"), "kafka.strimzi.io/v1beta2");
        assert_int_equal(mr_tree_size(mr_tree_get(fixture->answer, "items")), 3);
        assert_int_equal(ask(fixture, "GET", KAFKAS "?labelSelector=x%3Dw", NULL), 200);
        assert_int_equal(mr_tree_size(mr_tree_get(fixture->answer, "items")), 1);
        assert_int_equal(ask(fixture, "GET", KAFKAS "?fieldSelector=metadata.name%3Db", NULL), 200);
        assert_string_equal(answer(fixture, "items[0].metadata.name"), "b");
        assert_int_equal(mr_tree_size(mr_tree_get(fixture->answer, "items")), 1);
        assert_int_equal(ask(fixture, "GET", KAFKAS "?labelSelector=x%20in%20(y", NULL), 400);
        assert_int_equal(ask(fixture, "GET", KAFKAS "?labelSelector=x%3E1", NULL), 400);
        assert_int_equal(ask(fixture, "GET", KAFKAS "?fieldSelector=spec.size%3D1", NULL), 400);
}

static void the_status_is_written_apart(void **state) {
        ApiFixture *fixture = *state;

        assert_int_equal(ask(fixture, "POST", KAFKAS, KAFKA), 201);
        assert_int_equal(
                ask(fixture, "PUT", KAFKAS "/a/status", "{spec: {size: 9}, status: {x: 1}}"), 200);
        assert_int_equal(answer_int(fixture, "status.x"), 1);
        assert_int_equal(answer_int(fixture, "spec.size"), 1);
        assert_int_equal(answer_int(fixture, "metadata.generation"), 1);
        assert_int_equal(ask_as(fixture, true, "PATCH", KAFKAS "/a/status",
                                "application/merge-patch+json", "{\"status\":{\"y\":2}}"),
                         200);
        assert_int_equal(answer_int(fixture, "status.x"), 1);
        assert_int_equal(answer_int(fixture, "status.y"), 2);
        assert_int_equal(ask(fixture, "PUT", KAFKAS "/a/status",
                             "{metadata: {resourceVersion: '1'}, status: {z: 1}}"),
                         409);
        assert_int_equal(ask(fixture, "PUT", KAFKAS "/a/status", "{}"), 400);
        assert_int_equal(ask(fixture, "PUT", KAFKAS "/b/status", "{status: {}}"), 404);
        assert_int_equal(ask(fixture, "DELETE", KAFKAS "/a/status", NULL), 405);
}

static void a_resource_of_a_file_is_forbidden_to_change(void **state) {
        ApiFixture *fixture = *state;
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        assert_int_equal(mr_yaml_read(KAFKA, strlen(KAFKA), NULL, &list, NULL, NULL), 0);
        StoreFilePut put = {.object = mr_tree_at(list, 0)};
        assert_int_equal(store_put_file(fixture->store, "/etc/k.yaml", &put, 1, NULL), 0);
        assert_int_equal(ask(fixture, "DELETE", KAFKAS "/a", NULL), 403);
        assert_non_null(strstr(answer(fixture, "message"), "/etc/k.yaml"));
        assert_int_equal(ask(fixture, "PUT", KAFKAS "/a", KAFKA), 403);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                API_TEST(a_resource_is_created_read_changed_and_deleted),
                API_TEST(an_object_is_answered_in_the_version_asked_for),
                API_TEST(a_failure_names_its_cause),
                API_TEST(a_conflict_is_told),
                API_TEST(a_merge_patch_changes_what_it_names),
                API_TEST(applying_creates_or_replaces),
                API_TEST(applying_leaves_alone_what_a_patch_has_set),
                API_TEST(what_is_wrong_is_told_with_its_place),
                API_TEST(warnings_are_told_and_the_resource_is_stored),
                API_TEST(a_dry_run_stores_nothing),
                API_TEST(bodies_that_are_no_such_object_are_refused),
                API_TEST(lists_select_by_namespace_label_and_name),
                API_TEST(the_status_is_written_apart),
                API_TEST(a_resource_of_a_file_is_forbidden_to_change),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
