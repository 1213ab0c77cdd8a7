/* Secrets in the local API, and the other kinds that only hold data. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "fixture.h"
#include "model/core-kinds.h"
#include "unit/store/one-secret.h"

static void put_secret(ApiFixture *fixture, const char *name, const char *key) {
        StoreSecretValue values[] = {{key, "secret", 6}, {"ca.crt", "cert", 4}};

        assert_int_equal(store_secret_put(fixture->store, "default", name, values, 2, NULL, NULL),
                         1);
}

static void secrets_are_shown_but_never_the_key_of_an_authority(void **state) {
        ApiFixture *fixture = *state;
        static const char *const hidden[][2] = {{"c-cluster-ca", "ca.key"},
                                                {"c-clients-ca", "ca.key"},
                                                {"other", "ca.key"},
                                                {"c-connect-rest-ca", "ca-1.key"},
                                                {"c-cluster-ca", "ca-2.key"}};

        put_secret(fixture, "my-user", "user.key");
        assert_int_equal(ask(fixture, "GET", "/api/v1/namespaces/default/secrets/my-user", NULL),
                         200);
        assert_string_equal(answer(fixture, "data.user\\.key"), "(none)");
        assert_string_equal(mr_tree_get_string(mr_tree_get(fixture->answer, "data"), "user.key"),
                            "c2VjcmV0");
        for (size_t i = 0; i < MR_ELEMENTS(hidden); i++) {
                _cleanup_free_ char *target =
                        mr_strf("/api/v1/namespaces/default/secrets/%s", hidden[i][0]);
                put_secret(fixture, hidden[i][0], hidden[i][1]);
                assert_int_equal(ask(fixture, "GET", target, NULL), 200);
                assert_null(strstr(mr_buf_text(&fixture->response.body), "c2VjcmV0"));
                assert_non_null(mr_tree_get(mr_tree_get(fixture->answer, "data"), "ca.crt"));
        }
        assert_int_equal(ask(fixture, "GET", "/api/v1/secrets", NULL), 200);
        assert_int_equal(mr_tree_size(mr_tree_get(fixture->answer, "items")), 5);
        assert_null(strstr(mr_buf_text(&fixture->response.body), "ca.key"));
        assert_int_equal(ask(fixture, "GET", "/api/v1/namespaces/default/secrets/none", NULL), 404);
        assert_int_equal(ask(fixture, "PUT", "/api/v1/namespaces/default/secrets/my-user", "{}"),
                         405);
        assert_int_equal(ask(fixture, "GET", "/api/v1/namespaces/default/secrets?watch=1", NULL),
                         200);
        char lines[8192] = "";
        (void) http_stream_take(fixture->response.stream, lines, sizeof(lines) - 1);
        assert_non_null(strstr(lines, "-cluster-ca"));
        assert_null(strstr(lines, "ca.key"));
        assert_int_equal(ask(fixture, "GET", "/api/v1/namespaces/default/pods", NULL), 404);
}

#define SECRETS "/api/v1/namespaces/default/secrets"

/* The same store, with the kinds of data. */
static void serve_data(ApiFixture *fixture) {
        api_free(fixture->api);
        assert_int_equal(api_new(fixture->store, core_kinds, "0.2.0", &api_fixture_ops,
                                 (Engine *) fixture, fixture, &fixture->api, NULL),
                         0);
}

static const char *value_of(ApiFixture *fixture, const char *key) {
        const char *text = mr_tree_get_string(mr_tree_get(fixture->answer, "data"), key);
        return text ? text : "(none)";
}

static void secrets_are_written_and_read_like_those_made_here(void **state) {
        ApiFixture *fixture = *state;

        serve_data(fixture);
        put_secret(fixture, "my-user", "user.key");
        assert_int_equal(ask(fixture, "POST", SECRETS,
                             "apiVersion: v1\nkind: Secret\nmetadata: {name: own, labels: {a: b}}\n"
                             "data:\n  a.crt: |\n    c2Vj\n    cmV0\nstringData: {b: text, "
                             "ca.key: PRIVATE}\n"),
                         201);
        assert_null(strstr(mr_buf_text(&fixture->response.body), "PRIVATE"));
        assert_null(strstr(mr_buf_text(&fixture->response.body), "stringData"));
        assert_int_equal(ask(fixture, "GET", SECRETS "/own", NULL), 200);
        assert_string_equal(answer(fixture, "apiVersion"), "v1");
        assert_string_equal(value_of(fixture, "a.crt"), "c2VjcmV0");
        assert_string_equal(value_of(fixture, "b"), "dGV4dA==");
        assert_string_equal(value_of(fixture, "ca.key"), "(none)");
        assert_int_equal(ask(fixture, "GET", SECRETS, NULL), 200);
        assert_int_equal(mr_tree_size(mr_tree_get(fixture->answer, "items")), 2);
        assert_int_equal(ask(fixture, "GET", SECRETS "?labelSelector=a%3Db", NULL), 200);
        assert_int_equal(mr_tree_size(mr_tree_get(fixture->answer, "items")), 1);
        assert_int_equal(ask_as(fixture, true, "PATCH", SECRETS "/own",
                                "application/merge-patch+json",
                                "{\"stringData\": {\"b\": \"new\"}}"),
                         200);
        assert_string_equal(value_of(fixture, "b"), "bmV3");
        assert_int_equal(ask_as(fixture, true, "PATCH", SECRETS "/own?dryRun=All",
                                "application/merge-patch+json", "{}"),
                         200);
        assert_string_equal(value_of(fixture, "b"), "bmV3");
        assert_string_equal(value_of(fixture, "ca.key"), "(none)");
        assert_int_equal(ask(fixture, "GET", SECRETS "?watch=1&resourceVersion=1", NULL), 410);
        assert_int_equal(ask(fixture, "DELETE", SECRETS "/own", NULL), 200);
}

static void secrets_made_here_are_written_by_nobody_else(void **state) {
        ApiFixture *fixture = *state;
        static const char values[] = "{apiVersion: v1, kind: Secret, metadata: {name: my-user}, "
                                     "stringData: {user.key: mine}}";

        serve_data(fixture);
        put_secret(fixture, "my-user", "user.key");
        put_secret(fixture, "c-cluster-ca", "ca.key");
        assert_int_equal(ask(fixture, "PUT", SECRETS "/my-user", values), 409);
        assert_int_equal(ask(fixture, "POST", SECRETS, values), 409);
        assert_int_equal(ask_as(fixture, true, "PATCH", SECRETS "/my-user",
                                "application/apply-patch+yaml", values),
                         409);
        assert_int_equal(ask(fixture, "DELETE", SECRETS "/my-user", NULL), 409);
        /* An authority may be brought. */
        assert_int_equal(ask_as(fixture, true, "PATCH", SECRETS "/c-cluster-ca",
                                "application/apply-patch+yaml",
                                "{apiVersion: v1, kind: Secret, metadata: {name: c-cluster-ca}}"),
                         201);
}

static void the_credentials_of_a_user_can_be_deleted(void **state) {
        static const char *const keys[] = {"user.crt", "sasl.jaas.config"};
        ApiFixture *fixture = *state;

        serve_data(fixture);
        for (size_t i = 0; i < MR_ELEMENTS(keys); i++) {
                put_secret(fixture, "ann", keys[i]);
                assert_int_equal(ask(fixture, "DELETE", SECRETS "/ann?dryRun=All", NULL), 200);
                assert_int_equal(ask(fixture, "GET", SECRETS "/ann", NULL), 200);
                assert_int_equal(ask(fixture, "DELETE", SECRETS "/ann", NULL), 200);
                assert_int_equal(ask(fixture, "GET", SECRETS "/ann", NULL), 404);
        }
        put_secret(fixture, "c-cluster-ca", "ca.key");
        assert_int_not_equal(ask(fixture, "DELETE", SECRETS "/c-cluster-ca", NULL), 200);
        assert_int_equal(ask(fixture, "GET", SECRETS "/c-cluster-ca", NULL), 200);
}

static void no_key_of_an_authority_somebody_wrote_is_shown(void **state) {
        ApiFixture *fixture = *state;

        serve_data(fixture);
        assert_int_equal(ask(fixture, "POST", SECRETS,
                             "{apiVersion: v1, kind: Secret, metadata: {name: c-cluster-ca}, "
                             "stringData: {ca-1.key: OLD, ca.key: NEW}}\n"),
                         201);
        assert_int_equal(ask(fixture, "GET", SECRETS "/c-cluster-ca", NULL), 200);
        assert_null(strstr(mr_buf_text(&fixture->response.body), ".key"));
}

static void assert_stored(ApiFixture *fixture, const char *field, const char *expected) {
        _cleanup_resource_ StoreResource stored = {};

        assert_int_equal(store_get(fixture->store, "Secret", "default", "own", &stored, NULL), 0);
        const char *key = mr_tree_get_string(mr_tree_get(stored.tree, field), "ca.key");
        assert_string_equal(key ? key : "(none)", expected);
}

#define OWN(values) "{apiVersion: v1, kind: Secret, metadata: {name: own}, " values "}"

static void writing_a_secret_back_keeps_its_hidden_ca_key(void **state) {
        static const char apply[] = "application/apply-patch+yaml";
        ApiFixture *fixture = *state;

        serve_data(fixture);
        assert_int_equal(ask_as(fixture, true, "PATCH", SECRETS "/own", apply,
                                OWN("stringData: {ca.key: OLD}")),
                         201);
        assert_int_equal(ask_as(fixture, true, "PATCH", SECRETS "/own", apply, OWN("data: {}")),
                         200);
        assert_stored(fixture, "stringData", "OLD");
        assert_int_equal(ask(fixture, "PUT", SECRETS "/own", OWN("stringData: null")), 200);
        assert_stored(fixture, "stringData", "OLD");
        assert_int_equal(ask(fixture, "PUT", SECRETS "/own", OWN("data: {ca.key: TkVX}")), 200);
        assert_stored(fixture, "stringData", "(none)");
        assert_stored(fixture, "data", "TkVX");
}

/* Who asks for something by an annotation hides nothing by it. */
static void a_secret_without_values_hides_nothing(void **state) {
        ApiFixture *fixture = *state;
        static const char wish[] = "{apiVersion: v1, kind: Secret, metadata: {name: my-user, "
                                   "annotations: {wish: '1'}}}";

        serve_data(fixture);
        put_secret(fixture, "my-user", "user.key");
        put_secret(fixture, "c-cluster-ca", "ca.key");
        assert_int_equal(
                store_secret_annotate(fixture->store, "default", "my-user", "noted", "x", NULL), 1);
        assert_int_equal(ask_as(fixture, true, "PATCH", SECRETS "/my-user",
                                "application/apply-patch+yaml", wish),
                         201);
        assert_int_equal(ask(fixture, "GET", SECRETS "/my-user", NULL), 200);
        assert_string_equal(value_of(fixture, "user.key"), "c2VjcmV0");
        assert_string_equal(value_of(fixture, "ca.crt"), "Y2VydA==");
        assert_string_equal(answer(fixture, "type"), "Opaque");
        assert_string_equal(answer(fixture, "metadata.annotations.noted"), "x");
        assert_string_equal(answer(fixture, "metadata.annotations.wish"), "1");
        assert_int_equal(ask(fixture, "GET", SECRETS, NULL), 200);
        assert_int_equal(mr_tree_size(mr_tree_get(fixture->answer, "items")), 2);
        assert_null(strstr(mr_buf_text(&fixture->response.body), "ca.key"));
        /* It can be taken back, and what was made stays. */
        assert_int_equal(ask(fixture, "DELETE", SECRETS "/my-user", NULL), 200);
        assert_int_equal(ask(fixture, "GET", SECRETS "/my-user", NULL), 200);
        assert_string_equal(value_of(fixture, "user.key"), "c2VjcmV0");
}

static void what_belongs_to_no_namespace(void **state) {
        ApiFixture *fixture = *state;
        static const char classes[] = "/apis/storage.k8s.io/v1/storageclasses";

        serve_data(fixture);
        assert_int_equal(ask(fixture, "POST", classes,
                             "{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: "
                             "{name: fast}, provisioner: p}"),
                         201);
        assert_string_equal(answer(fixture, "metadata.namespace"), "(none)");
        assert_int_equal(ask(fixture, "GET", "/apis/storage.k8s.io/v1/storageclasses/fast", NULL),
                         200);
        assert_string_equal(answer(fixture, "provisioner"), "p");
        assert_int_equal(
                ask(fixture, "GET", "/apis/storage.k8s.io/v1/storageclasses/fast/status", NULL),
                404);
        assert_int_equal(ask(fixture, "GET", classes, NULL), 200);
        assert_int_equal(mr_tree_size(mr_tree_get(fixture->answer, "items")), 1);
        assert_int_equal(ask(fixture, "GET", "/api/v1", NULL), 200);
        assert_string_equal(answer(fixture, "resources[0].name"), "secrets");
        assert_int_equal(ask(fixture, "GET", "/apis", NULL), 200);
        assert_string_equal(answer(fixture, "groups[0].name"), "storage.k8s.io");
        assert_int_equal(
                ask(fixture, "POST", "/api/v1/namespaces/default/configmaps",
                    "{apiVersion: v1, kind: ConfigMap, metadata: {name: c}, data: {a: b}}"),
                201);
        assert_string_equal(value_of(fixture, "a"), "b");
        assert_int_equal(ask(fixture, "POST", "/api/v1/namespaces/default/configmaps",
                             "{apiVersion: v2, kind: ConfigMap, metadata: {name: c}}"),
                         400);
}

#define OWN_CA(values) "{apiVersion: v1, kind: Secret, metadata: {name: d-cluster-ca}, " values "}"

static void the_secret_of_a_ca_shows_only_certificates_and_keeps_the_rest(void **state) {
        _cleanup_resource_ StoreResource stored = {};
        ApiFixture *fixture = *state;

        serve_data(fixture);
        assert_int_equal(
                ask(fixture, "POST", SECRETS,
                    OWN_CA("data: {key.der: MAAB, ca.p12: MAAC}, "
                           "stringData: {ca.key: k, ca.crt: '-----BEGIN CERTIFICATE-----'}")),
                201);
        assert_int_equal(mr_tree_size(mr_tree_get(fixture->answer, "data")), 1);
        assert_string_not_equal(value_of(fixture, "ca.crt"), "(none)");
        assert_int_equal(
                ask(fixture, "PUT", SECRETS "/d-cluster-ca", OWN_CA("data: {ca.p12: MAAD}")), 200);
        assert_int_equal(
                store_get(fixture->store, "Secret", "default", "d-cluster-ca", &stored, NULL), 0);
        assert_non_null(mr_tree_get(mr_tree_get(stored.tree, "stringData"), "ca.key"));
        assert_non_null(mr_tree_get(mr_tree_get(stored.tree, "data"), "key.der"));
        assert_string_equal(mr_tree_get_string(mr_tree_get(stored.tree, "data"), "ca.p12"), "MAAD");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                API_TEST(secrets_are_shown_but_never_the_key_of_an_authority),
                API_TEST(secrets_are_written_and_read_like_those_made_here),
                API_TEST(secrets_made_here_are_written_by_nobody_else),
                API_TEST(writing_a_secret_back_keeps_its_hidden_ca_key),
                API_TEST(a_secret_without_values_hides_nothing),
                API_TEST(the_credentials_of_a_user_can_be_deleted),
                API_TEST(no_key_of_an_authority_somebody_wrote_is_shown),
                API_TEST(what_belongs_to_no_namespace),
                API_TEST(the_secret_of_a_ca_shows_only_certificates_and_keeps_the_rest),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
