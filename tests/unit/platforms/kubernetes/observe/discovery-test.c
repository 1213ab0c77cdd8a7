/* The facts that the platform fetches from the API server at its start. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <unistd.h>

#include <cmocka.h>

#include "kubernetes/client/pace.h"
#include "kubernetes/lower/lower.h"
#include "kubernetes/observe/discovery.h"
#include "unit/platforms/kubernetes/fake-client.h"

#define GROUP "GET /apis/example.com/v1 "
#define FISHES "{\"groupVersion\": \"example.com/v1\", \"resources\": [{\"kind\": \"Fish\"}]}"

static const char *const versions[] = {"v1beta2", "v1", NULL};
static const MrKind fish = {.group = "example.com", .versions = versions, .name = "Fish"},
                    crab = {.group = "example.com", .versions = versions, .name = "Crab"};

static void on_answered(void *userdata _unused_) {
}

/* Returns the host facts. `n` is the expected number of requests like the first answer's. */
static MrTree *discover(const FakeAnswer *answers, size_t n) {
        FakeClient fake = {};
        Discovery *discovery;

        fake_client_begin(&fake);
        for (size_t i = 0; i < n; i++)
                fake_api_answer(fake.api, answers[i]);
        DiscoveryArgs args = {.event = fake.event,
                              .client = fake.client,
                              .host = mr_tree_new_map(),
                              .kinds = (const MrKind *const[]){&fish, &crab, NULL},
                              .answered = on_answered};
        assert_int_equal(discovery_new(&args, &discovery, NULL), 0);
        while (!discovery_is_done(discovery))
                assert_true(sd_event_run(fake.event, 20 * SEC) > 0);
        assert_int_equal(fake_api_heard(fake.api, answers[0].request), n);
        assert_int_equal(fake_api_heard(fake.api, "GET /version"), 1);
        discovery_free(discovery);
        fake_client_end(&fake);
        return args.host;
}

static void only_served_kinds_prefer_v1_and_errors_are_retried(void **state _unused_) {
        const FakeAnswer answers[] = {{.request = GROUP, .status = "500 No"},
                                      {.request = GROUP, .status = "401 No"},
                                      {.request = GROUP, .body = FISHES}};
        _cleanup_(mr_tree_freep) MrTree *host = discover(answers, MR_ELEMENTS(answers));
        const MrTree *preferred = mr_tree_get(host, KUBE_KEY(preferred));

        assert_string_equal(mr_tree_get_string(preferred, "Fish"), "example.com/v1");
        assert_null(mr_tree_get(preferred, "Crab"));
}

static void a_missing_or_forbidden_version_is_not_waited_for(void **state _unused_) {
        static const char *const statuses[] = {"404 No", "403 No"};

        for (size_t i = 0; i < MR_ELEMENTS(statuses); i++) {
                _cleanup_(mr_tree_freep) MrTree *host =
                        discover(&(FakeAnswer){.request = GROUP, .status = statuses[i]}, 1);
                assert_null(mr_tree_get(host, KUBE_KEY(preferred)));
        }
}

static void the_features_are_those_of_the_emulated_version(void **state _unused_) {
        static const char *const bodies[] = {
                "{\"major\": \"1\", \"minor\": \"35\", \"emulationMajor\": \"1\", "
                "\"emulationMinor\": \"34\"}",
                "{\"major\": \"1\", \"minor\": \"35+\"}"};

        for (size_t i = 0; i < MR_ELEMENTS(bodies); i++) {
                _cleanup_(mr_tree_freep) MrTree *host =
                        discover(&(FakeAnswer){.request = "GET /version", .body = bodies[i]}, 1);
                assert_int_equal(mr_tree_get_bool(host, KUBE_KEY(tells_labels), !i), i);
        }
}

static void a_new_kind_that_is_listed_late_prefers_v1(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *host = mr_tree_new_map();
        FakeClient fake = {};
        Discovery *discovery;

        fake_client_begin(&fake);
        DiscoveryArgs args = {.event = fake.event,
                              .client = fake.client,
                              .host = host,
                              .kinds = (const MrKind *const[]){&fish, NULL},
                              .answered = on_answered};
        assert_int_equal(discovery_new(&args, &discovery, NULL), 0);
        discovery_repeat(discovery);
        while (!discovery_is_done(discovery))
                assert_true(sd_event_run(fake.event, 20 * SEC) > 0);
        assert_null(mr_tree_get(host, KUBE_KEY(preferred)));
        fake_api_answer(fake.api, (FakeAnswer){.request = GROUP, .body = FISHES});
        while (!mr_tree_get(host, KUBE_KEY(preferred)))
                assert_true(sd_event_run(fake.event, 20 * SEC) > 0);
        discovery_free(discovery);
        fake_client_end(&fake);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(only_served_kinds_prefer_v1_and_errors_are_retried),
                cmocka_unit_test(a_missing_or_forbidden_version_is_not_waited_for),
                cmocka_unit_test(the_features_are_those_of_the_emulated_version),
                cmocka_unit_test(a_new_kind_that_is_listed_late_prefers_v1),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
