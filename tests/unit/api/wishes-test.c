/* What the daemon is asked to do or to tell through the local API: holds, renewals, restarts, a
 * second copy, views. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "fixture.h"

static void holds_are_put_listed_and_released(void **state) {
        ApiFixture *fixture = *state;
        static const char holds[] = "/apis/millrace.io/v1/namespaces/default/holds";

        assert_int_equal(ask(fixture, "PUT", "/apis/millrace.io/v1/namespaces/default/holds/n-0",
                             "{reason: disk}"),
                         201);
        assert_int_equal(ask(fixture, "PUT", "/apis/millrace.io/v1/namespaces/default/holds/n-0",
                             "{reason: disk}"),
                         200);
        assert_int_equal(
                ask(fixture, "PUT", "/apis/millrace.io/v1/namespaces/default/holds/n-1", NULL),
                201);
        assert_int_equal(
                ask(fixture, "PUT", "/apis/millrace.io/v1/namespaces/default/holds/A%20b", NULL),
                400);
        assert_int_equal(ask(fixture, "GET", holds, NULL), 200);
        assert_string_equal(answer(fixture, "items[0].reason"), "disk");
        assert_int_equal(
                ask(fixture, "DELETE", "/apis/millrace.io/v1/namespaces/default/holds/n-0", NULL),
                200);
        assert_int_equal(
                ask(fixture, "DELETE", "/apis/millrace.io/v1/namespaces/default/holds/n-0", NULL),
                404);
        assert_int_equal(ask(fixture, "POST", holds, "{}"), 405);
        assert_int_equal(ask(fixture, "GET", "/apis/millrace.io/v1/holds", NULL), 200);
        assert_int_equal(mr_tree_size(mr_tree_get(fixture->answer, "items")), 1);
}

static void a_node_is_renewed(void **state) {
        ApiFixture *fixture = *state;
        static const char discards[] = "/apis/millrace.io/v1/namespaces/default/discards";
        static const char renewals[] = "/apis/millrace.io/v1/namespaces/default/renewals";

        assert_int_equal(ask(fixture, "POST", renewals, "{node: n-0, reason: why}"), 202);
        assert_int_equal(fixture->renewals, 1);
        assert_int_equal(ask(fixture, "POST", discards, "{node: n-0}"), 202);
        assert_int_equal(fixture->discards, 1);
        assert_int_equal(fixture->renewals, 1);
        assert_int_equal(ask(fixture, "POST", discards, "{node: nobody}"), 422);
        assert_int_equal(ask(fixture, "GET", discards, NULL), 405);
        assert_int_equal(ask(fixture, "POST", renewals, "{cluster: c}"), 400);
        assert_int_equal(ask(fixture, "POST", renewals, "{node: nobody}"), 422);
        assert_int_equal(ask(fixture, "GET", renewals, NULL), 405);
        assert_int_equal(fixture->losing_renewals, 0);
        assert_int_equal(ask(fixture, "POST", renewals, "{node: n-0, loseData: true}"), 202);
        assert_int_equal(fixture->losing_renewals, 1);
}

static void the_second_copy_is_refreshed(void **state) {
        ApiFixture *fixture = *state;
        static const char backups[] = "/apis/millrace.io/v1/backups";

        assert_int_equal(ask(fixture, "POST", backups, NULL), 200);
        assert_int_equal(ask(fixture, "GET", backups, NULL), 405);
        assert_int_equal(
                ask(fixture, "POST", "/apis/millrace.io/v1/namespaces/default/backups", NULL), 404);
}

static void restarts_are_asked_for(void **state) {
        ApiFixture *fixture = *state;
        static const char restarts[] = "/apis/millrace.io/v1/namespaces/default/restarts";

        assert_int_equal(ask(fixture, "POST", restarts, "{node: n-0, reason: why}"), 202);
        assert_int_equal(ask(fixture, "POST", restarts, "{cluster: c}"), 202);
        assert_int_equal(fixture->restarts, 2);
        assert_int_equal(ask(fixture, "POST", restarts, "{cluster: c, node: n-0}"), 400);
        assert_int_equal(ask(fixture, "POST", restarts, "{}"), 400);
        assert_int_equal(ask(fixture, "POST", restarts, "{node: nobody}"), 422);
        assert_int_equal(ask(fixture, "GET", restarts, NULL), 405);
}

static void views_come_from_the_passes(void **state) {
        ApiFixture *fixture = *state;

        assert_int_equal(ask(fixture, "POST", KAFKAS, KAFKA), 201);
        assert_int_equal(
                ask(fixture, "GET", "/apis/millrace.io/v1/namespaces/default/kafkas/a/plan", NULL),
                200);
        assert_string_equal(answer(fixture, "of"), "Kafka/default/a");
        assert_int_equal(ask(fixture, "GET",
                             "/apis/millrace.io/v1/namespaces/default/kafkas/a/describe", NULL),
                         501);
        assert_int_equal(
                ask(fixture, "GET", "/apis/millrace.io/v1/namespaces/default/kafkas/b/plan", NULL),
                404);
        assert_int_equal(ask(fixture, "GET",
                             "/apis/millrace.io/v1/namespaces/default/nothings/b/plan", NULL),
                         404);
        assert_int_equal(
                ask(fixture, "GET", "/apis/millrace.io/v1/namespaces/default/things", NULL), 200);
}

/* It is as it would be kept, and is not kept. */
static void a_preview_writes_nothing(void **state) {
        ApiFixture *fixture = *state;
        static const char previews[] = "/apis/millrace.io/v1/previews";

        assert_int_equal(ask(fixture, "POST", previews, "{items: [" KAFKA "]}"), 200);
        assert_string_equal(answer(fixture, "items[0].metadata.namespace"), "default");
        assert_int_equal(ask(fixture, "GET", KAFKAS "/a", NULL), 404);
        assert_int_equal(ask(fixture, "POST", KAFKAS, KAFKA), 201);
        _cleanup_free_ char *uid = mr_strdup(answer(fixture, "metadata.uid"));
        int64_t version = store_version(fixture->store);
        assert_int_equal(ask(fixture, "POST", previews,
                             "{items: [{apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, "
                             "metadata: {name: a}, spec: {size: 2}}]}"),
                         200);
        assert_string_equal(answer(fixture, "items[0].metadata.uid"), uid);
        assert_int_equal(mr_tree_get_int(mr_tree_find(fixture->answer, "items[0].metadata", false),
                                         "generation", 0),
                         2);
        assert_int_equal(store_version(fixture->store), version);
        assert_int_equal(ask(fixture, "POST", previews,
                             "{items: [{apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, "
                             "metadata: {name: a}, spec: {bad: 1}}]}"),
                         422);
        assert_int_equal(ask(fixture, "GET", previews, NULL), 405);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                API_TEST(holds_are_put_listed_and_released), API_TEST(a_node_is_renewed),
                API_TEST(the_second_copy_is_refreshed),      API_TEST(restarts_are_asked_for),
                API_TEST(views_come_from_the_passes),        API_TEST(a_preview_writes_nothing),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
