/* Certificate requests against a scripted API server. The conditions are cert-manager's own, from
 * pkg/controller/certificaterequests. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "kubernetes/live.h"
#include "unit/platforms/kubernetes/fake-client.h"
#include "unit/platforms/kubernetes/fish.h"

#define PATH "/apis/cert-manager.io/v1/namespaces/d/certificaterequests"
#define GET "GET " PATH "/cod-0-millrace "
#define POST "POST " PATH " "
#define DELETE "DELETE " PATH "/cod-0-millrace "
#define FISHES                                                                                     \
        "{\"metadata\": {\"resourceVersion\": \"3\"}, \"items\": [{\"metadata\": {\"namespace\": " \
        "\"d\", \"name\": \"cod\", \"uid\": \"u\", \"resourceVersion\": \"2\"}}]}"
#define CSR "Y3Ny" /* "csr" */
#define OBJECT(manager, csr, issuer, status)                                                       \
        "{\"metadata\": {\"uid\": \"r\", \"labels\": {\"app.kubernetes.io/managed-by\": "          \
        "\"" manager "\"}}, \"spec\": {\"request\": \"" csr "\", \"duration\": \"1h0m0s\", "       \
        "\"username\": \"daemon\", \"issuerRef\": {\"name\": \"" issuer "\", \"kind\": "           \
        "\"Issuer\", \"group\": \"cert-manager.io\"}}, \"status\": {" status "}}"
#define CONDITION(type, status, reason, message)                                                   \
        "{\"type\": \"" type "\", \"status\": \"" status "\", \"reason\": \"" reason               \
        "\", \"message\": \"" message "\"}"
#define APPROVED CONDITION("Approved", "True", "cert-manager.io", "approved")
#define READY APPROVED ", " CONDITION("Ready", "True", "Issued", "fetched")
#define ISSUED "\"conditions\": [" READY "], \"certificate\": \"cGVt\""
#define WITH(conditions) OBJECT("millrace", CSR, "sea", "\"conditions\": [" conditions "]")
#define PATIENCE_USEC (20 * UINT64_C(1000000))

typedef struct World {
        FakeClient fake;
        MrPlatform platform;
        MrSignRequest request;
        bool is_listed;
        size_t n_answers;
        MrSignState state;
        char *said; /* the certificate or the message */
} World;

static int set_up(void **state) {
        World *w = mr_new(World, 1);

        fake_client_begin(&w->fake);
        w->platform = (MrPlatform){.event = w->fake.event, .client = w->fake.client};
        w->request = (MrSignRequest){.ns = "d",
                                     .secret = "cod-0",
                                     .owner_kind = "Fish",
                                     .owner_name = "cod",
                                     .owner_uid = "u",
                                     .issuer = "sea",
                                     .csr = "csr",
                                     .duration_sec = 3600};
        fake_api_answer(
                w->fake.api,
                (FakeAnswer){.request = "GET " PATH, .status = "404 Not Found", .repeats = true});
        *state = w;
        return 0;
}

static int tear_down(void **state) {
        World *w = *state;

        signings_done(&w->platform);
        fake_client_end(&w->fake);
        free(w->said);
        free(w);
        return 0;
}

static void on_signed(void *userdata, const MrSignAnswer *answer) {
        World *w = userdata;

        w->n_answers++;
        w->state = answer->state;
        free(w->said);
        w->said =
                mr_strdup(answer->state == MR_SIGN_ISSUED ? answer->certificate : answer->message);
}

static void script(World *w, const char *request, const char *status, const char *body) {
        fake_api_answer(w->fake.api,
                        (FakeAnswer){.request = request, .status = status, .body = body});
}

static void assert_has(const char *text, const char *part) {
        if (!text || !strstr(text, part))
                fail_msg("'%s' lacks '%s'", text ? text : "", part);
}

static void assert_answer(World *w, MrSignState state, const char *part) {
        w->n_answers = 0;
        kubernetes_sign(&w->platform, &w->request, on_signed, w);
        assert_int_equal(w->n_answers, 0);
        while (w->n_answers == 0)
                assert_true(sd_event_run(w->fake.event, PATIENCE_USEC) > 0);
        assert_has(w->said, part);
        assert_int_equal(w->state, state);
}

static size_t heard(const World *w, const char *text) {
        return fake_api_heard(w->fake.api, text);
}

/* What it tries to create. */
static const char *created(World *w) {
        script(w, POST, "500 Internal Server Error", NULL);
        assert_answer(w, MR_SIGN_UNREACHABLE, "cannot be created");
        return fake_api_last(w->fake.api, POST);
}

static void a_missing_request_is_created(void **state) {
        World *w = *state;
        const char *sent = created(w);

        assert_has(sent, "\"labels\":{\"app.kubernetes.io/managed-by\":\"millrace\"}");
        assert_has(sent, "\"name\":\"cod-0-millrace\"");
        assert_has(sent, "\"spec\":{\"duration\":\"3600s\",\"issuerRef\":{\"group\":"
                         "\"cert-manager.io\",\"kind\":\"Issuer\",\"name\":\"sea\"},\"request\":"
                         "\"" CSR "\",\"usages\":[\"digital signature\",\"key encipherment\","
                         "\"client auth\"]}");
        w->request.is_server = true;
        w->request.issuer_kind = "VaultIssuer";
        w->request.issuer_group = "example.com";
        sent = created(w);
        assert_has(sent, "\"server auth\",\"client auth\"]");
        assert_has(sent, "{\"group\":\"example.com\",\"kind\":\"VaultIssuer\"");
}

static void a_prompt_denial_is_the_first_answer(void **state) {
        World *w = *state;

        script(w, GET, "404 Not Found", NULL);
        script(w, POST, "201 Created", "{}");
        script(w, GET, NULL, WITH(CONDITION("Denied", "True", "policy", "too long")));
        assert_answer(w, MR_SIGN_DENIED, "too long");
}

static void a_call_ends_if_somebody_keeps_deleting_its_request(void **state) {
        World *w = *state;

        fake_api_answer(w->fake.api, (FakeAnswer){.request = POST, .body = "{}", .repeats = true});
        assert_answer(w, MR_SIGN_PENDING, "was just created");
}

static void on_seen(void *userdata _unused_, const MrKind *kind _unused_,
                    const MrTree *resource _unused_) {
}

static void on_listed(void *userdata, const MrKind *kind _unused_,
                      const MrTree *namespaces _unused_) {
        ((World *) userdata)->is_listed = true;
}

static void on_changed(void *userdata _unused_) {
}

static void only_a_resource_on_the_api_server_owns_its_request(void **state) {
        World *w = *state;
        _cleanup_(mr_tree_freep) MrTree *settings = mr_tree_new_map();
        MrFollowing following = {
                .kinds = fish_kinds, .seen = on_seen, .listed = on_listed, .userdata = w};
        MrPlatformArgs args = {.config = settings, .following = &following};

        assert_null(strstr(created(w), "ownerReferences"));
        script(w, "/fishes?", NULL, FISHES);
        /* While a watch is not answered, other requests wait for its connection. */
        for (size_t i = 0; i < 2; i++)
                script(w, "watch=true", NULL, "\n");
        assert_int_equal(follow_new(w->fake.event, w->fake.client, &args, on_changed, w,
                                    &w->platform.follow, NULL),
                         0);
        while (!w->is_listed)
                assert_true(sd_event_run(w->fake.event, PATIENCE_USEC) > 0);
        assert_has(created(w), "\"kind\":\"Fish\",\"name\":\"cod\",\"uid\":\"u\"}]");
        follow_free(TAKE(w->platform.follow));
}

static void the_longest_secret_gets_a_valid_name(void **state) {
        World *w = *state;
        char secret[254] = {};

        w->request.secret = memset(secret, 'a', sizeof(secret) - 1);
        _cleanup_(mr_tree_freep) MrTree *sent = mr_json_parse(strchr(created(w), '{'));
        assert_true(mr_is_object_name(mr_tree_string(mr_tree_find(sent, "metadata.name", false))));
}

static void an_open_request_stays_and_says_what_it_waits_for(void **state) {
        static const char *const cases[][2] = {
                {OBJECT("millrace", CSR, "sea", ""), "cod-0-millrace is not approved yet"},
                {WITH(APPROVED), "no issuer has answered"},
                {WITH(APPROVED ", " CONDITION("Ready", "False", "Pending", "no Ready issuer")),
                 "is pending: no Ready issuer"},
        };
        World *w = *state;

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                script(w, GET, NULL, cases[i][0]);
                assert_answer(w, MR_SIGN_PENDING, cases[i][1]);
        }
        assert_int_equal(heard(w, ""), MR_ELEMENTS(cases));
}

static void a_refused_request_is_quoted_and_deleted(void **state) {
        static const char *const cases[][2] = {
                {WITH(CONDITION("Denied", "True", "policy", "too long") ", " CONDITION(
                         "Ready", "False", "Denied", "denied by an approval controller")),
                 "was denied: too long"},
                {WITH(CONDITION("Denied", "True", "policy", "")), "was denied: policy"},
                {WITH(APPROVED ", " CONDITION("InvalidRequest", "True", "BadConfig", "bad name")),
                 "is invalid: bad name"},
                {WITH(APPROVED ", " CONDITION("Ready", "False", "Failed", "sealed")),
                 "has failed: sealed"},
                {WITH(READY), "has no certificate"},
        };
        World *w = *state;

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                script(w, GET, NULL, cases[i][0]);
                assert_answer(w, MR_SIGN_DENIED, cases[i][1]);
                assert_int_equal(heard(w, DELETE), i + 1);
        }
}

static void a_certificate_arrives_even_if_its_request_cannot_be_deleted(void **state) {
        World *w = *state;

        script(w, GET, NULL, OBJECT("millrace", CSR, "sea", ISSUED));
        script(w, DELETE, "500 Internal Server Error", NULL);
        assert_answer(w, MR_SIGN_ISSUED, "pem");
        assert_has(fake_api_last(w->fake.api, DELETE), "\"preconditions\":{\"uid\":\"r\"}");
}

static void a_request_with_another_csr_or_issuer_is_replaced(void **state) {
        static const char *const cases[] = {OBJECT("millrace", "b2xk", "sea", ISSUED),
                                            OBJECT("millrace", CSR, "lake", ISSUED)};
        World *w = *state;

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                script(w, GET, NULL, cases[i]);
                script(w, DELETE, NULL, "{}");
                assert_has(created(w), CSR);
                assert_int_equal(heard(w, DELETE), i + 1);
        }
}

static void a_foreign_request_is_left_alone(void **state) {
        World *w = *state;

        script(w, GET, NULL, OBJECT("Helm", CSR, "sea", ISSUED));
        assert_answer(w, MR_SIGN_UNREACHABLE, "millrace did not make it");
        assert_int_equal(heard(w, ""), 1);
}

static void a_missing_crd_is_named(void **state) {
        script(*state, POST, "404 Not Found", "404 page not found");
        assert_answer(*state, MR_SIGN_UNREACHABLE, "cert-manager is not installed");
}

static void only_a_missing_right_names_the_role(void **state) {
        World *w = *state;

        script(w, GET, "403 Forbidden", "{\"message\": \"User \\\"d\\\" cannot get resource\"}");
        assert_answer(w, MR_SIGN_UNREACHABLE, "the Role millrace-cert-manager");
        script(w, POST, "403 Forbidden", "{\"message\": \"exceeded quota: small\"}");
        assert_answer(w, MR_SIGN_UNREACHABLE, "exceeded quota: small");
        assert_null(strstr(w->said, "Role"));
}

static bool never(void *userdata _unused_) {
        return false;
}

static void a_replica_that_does_not_lead_writes_nothing(void **state) {
        World *w = *state;

        client_guard_writes(w->fake.client, never, NULL);
        assert_answer(w, MR_SIGN_UNREACHABLE, "another replica may lead");
        script(w, GET, NULL, OBJECT("millrace", "b2xk", "sea", ""));
        assert_answer(w, MR_SIGN_UNREACHABLE, "another replica may lead");
        assert_int_equal(heard(w, ""), heard(w, GET));
}

static void many_calls_take_turns_and_each_is_answered_once(void **state) {
        World *w = *state;
        const size_t n = 200;

        for (size_t i = 0; i < n; i++) {
                _cleanup_free_ char *secret = mr_strf("user-%zu", i);
                w->request.secret = secret;
                kubernetes_sign(&w->platform, &w->request, on_signed, w);
        }
        while (w->n_answers < n / 2) {
                assert_true(sd_event_run(w->fake.event, PATIENCE_USEC) > 0);
                assert_true(heard(w, "GET ") <= w->n_answers + 8);
        }
        signings_done(&w->platform);
        assert_int_equal(w->n_answers, n);
        assert_has(w->said, "the daemon stops");
}

int main(void) {
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
        const struct CMUnitTest tests[] = {
                TEST(a_missing_request_is_created),
                TEST(a_prompt_denial_is_the_first_answer),
                TEST(a_call_ends_if_somebody_keeps_deleting_its_request),
                TEST(only_a_resource_on_the_api_server_owns_its_request),
                TEST(the_longest_secret_gets_a_valid_name),
                TEST(an_open_request_stays_and_says_what_it_waits_for),
                TEST(a_refused_request_is_quoted_and_deleted),
                TEST(a_certificate_arrives_even_if_its_request_cannot_be_deleted),
                TEST(a_request_with_another_csr_or_issuer_is_replaced),
                TEST(a_foreign_request_is_left_alone),
                TEST(a_missing_crd_is_named),
                TEST(only_a_missing_right_names_the_role),
                TEST(a_replica_that_does_not_lead_writes_nothing),
                TEST(many_calls_take_turns_and_each_is_answered_once),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
