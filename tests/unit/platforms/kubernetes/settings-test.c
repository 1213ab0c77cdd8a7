/* Settings of the platforms with a Kubernetes API: which images there are. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "str.h"
#include "unit/platforms/platform-world.h"

#define KAFKA "STRIMZI_KAFKA_IMAGES"
#define CONNECT "STRIMZI_KAFKA_CONNECT_IMAGES"
#define LAUNCHER "MILLRACE_LAUNCHER_IMAGE"
#define POLICIES "STRIMZI_NETWORK_POLICY_GENERATION"
#define BUDGETS "STRIMZI_POD_DISRUPTION_BUDGET_GENERATION"
#define RELEASE "STRIMZI_KUBERNETES_VERSION"
#define DOMAIN "KUBERNETES_SERVICE_DNS_DOMAIN"
#define POD "KUBERNETES_SERVICE_HOST"
#define PULL_POLICY "STRIMZI_IMAGE_PULL_POLICY"
#define PULL_SECRETS "STRIMZI_IMAGE_PULL_SECRETS"

static int read_settings(const char *json, MrTree *host, MrError *err) {
        const MrPlatformOps *ops = platform_load("kubernetes")->platform;
        _cleanup_(mr_tree_freep) MrTree *config = NULL;

        if (json)
                assert_int_equal(mr_json_read(json, strlen(json), NULL, &config, NULL), 0);
        return ops->settings(ops, config, host, err);
}

static void assert_host(const char *json, const char *expected) {
        _cleanup_(mr_tree_freep) MrTree *host = mr_tree_new_map();
        _cleanup_error_ MrError err = {};
        _cleanup_buf_ MrBuf text = {};

        if (read_settings(json, host, &err) < 0)
                fail_msg("%s", err.message);
        /* There are services here, and none is known yet. */
        assert_int_equal(mr_tree_type(mr_tree_get(host, "services")), MR_TREE_MAP);
        mr_tree_remove(host, "services");
        mr_json_write(host, 0, &text);
        assert_string_equal(mr_buf_text(&text), expected);
}

static void assert_refused(const char *json, const char *path, const char *message) {
        _cleanup_(mr_tree_freep) MrTree *host = mr_tree_new_map();
        _cleanup_error_ MrError err = {};

        assert_true(read_settings(json, host, &err) < 0);
        if (path)
                assert_string_equal(err.path, path);
        if (!strstr(err.message, message))
                fail_msg("%s is not in %s", message, err.message);
}

static int clear(void **state _unused_) {
        unsetenv(KAFKA);
        unsetenv(CONNECT);
        unsetenv(LAUNCHER);
        unsetenv(POLICIES);
        unsetenv(BUDGETS);
        unsetenv(PULL_POLICY);
        unsetenv(PULL_SECRETS);
        unsetenv(RELEASE);
        unsetenv(DOMAIN);
        unsetenv(POD);
        unsetenv("HTTP_PROXY");
        unsetenv("HTTPS_PROXY");
        unsetenv("NO_PROXY");
        return 0;
}

static void of_the_file(void **state _unused_) {
        assert_host(NULL, "{}");
        assert_host("{\"images\": {\"db\": {\"1.0\": \"r/db:1\"}}, \"launcher_image\": \"r/l:2\"}",
                    "{\"images\":{\"db\":{\"1.0\":\"r/db:1\"}},\"launcher_image\":\"r/l:2\"}");
        assert_refused("{\"images\": {\"db\": \"r/db\"}}", "platform_config.images",
                       "db must be a map from versions");
        assert_refused("{\"images\": {\"db\": {\"1.0\": 1}}}", "platform_config.images",
                       "db must be a map from versions");
        assert_refused("{\"image\": {}}", "platform_config.image", "images");
}

static void of_the_environment(void **state _unused_) {
        setenv(KAFKA, "4.2.0=r/kafka:a\n  4.3.1=r/kafka:b\n", 1);
        setenv(CONNECT, "4.3.1=r/connect:b", 1);
        setenv(LAUNCHER, "r/l:3", 1);
        assert_host(NULL,
                    "{\"images\":{\"kafka\":{\"4.2.0\":\"r/kafka:a\",\"4.3.1\":\"r/kafka:b\"},"
                    "\"kafka-connect\":{\"4.3.1\":\"r/connect:b\"}},\"launcher_image\":\"r/l:3\"}");
        /* It wins over the file, version by version. */
        assert_host("{\"images\": {\"kafka\": {\"4.3.1\": \"own\", \"4.3.2\": \"own\"}}}",
                    "{\"images\":{\"kafka\":{\"4.2.0\":\"r/kafka:a\",\"4.3.1\":\"r/kafka:b\","
                    "\"4.3.2\":\"own\"},\"kafka-connect\":{\"4.3.1\":\"r/connect:b\"}},"
                    "\"launcher_image\":\"r/l:3\"}");
}

static void a_variable_that_says_nothing_counts_for_nothing(void **state _unused_) {
        setenv(KAFKA, " \n", 1);
        setenv(LAUNCHER, "", 1);
        assert_host("{\"launcher_image\": \"r/l:2\"}", "{\"launcher_image\":\"r/l:2\"}");
}

static void a_list_that_cannot_be_read(void **state _unused_) {
        static const char *const bad[] = {"4.3.1", "=r/kafka", "4.3.1="};

        for (size_t i = 0; i < MR_ELEMENTS(bad); i++) {
                setenv(KAFKA, bad[i], 1);
                assert_refused(NULL, NULL, "is not of the form VERSION=IMAGE");
        }
}

static void what_is_made_is_switched(void **state _unused_) {
        assert_host("{\"network_policies\": true, \"disruption_budgets\": true}", "{}");
        assert_host("{\"network_policies\": false, \"disruption_budgets\": false}",
                    "{\"disruption_budgets\":false,\"network_policies\":false}");
        setenv(POLICIES, "FALSE", 1);
        setenv(BUDGETS, "true", 1);
        assert_host("{\"disruption_budgets\": false}",
                    "{\"disruption_budgets\":true,\"network_policies\":false}");
        setenv(BUDGETS, "yes", 1);
        assert_refused(NULL, NULL, BUDGETS ": \"yes\" is neither true nor false");
}

static void how_images_are_pulled(void **state _unused_) {
        assert_host("{\"image_pull_policy\": \"Never\", \"image_pull_secrets\": [\"a\"]}",
                    "{\"image_pull_policy\":\"Never\",\"image_pull_secrets\":[\"a\"]}");
        assert_refused("{\"image_pull_policy\": \"Often\"}", "platform_config.image_pull_policy",
                       "Always, IfNotPresent or Never");
        setenv(PULL_POLICY, "ALWAYS", 1);
        setenv(PULL_SECRETS, "b, c", 1);
        assert_host("{\"image_pull_policy\": \"Never\", \"image_pull_secrets\": [\"a\"]}",
                    "{\"image_pull_policy\":\"Always\",\"image_pull_secrets\":[\"b\",\"c\"]}");
        setenv(PULL_POLICY, "often", 1);
        assert_refused(NULL, NULL, PULL_POLICY ": \"often\" is not Always");
}

/* Since when pods are told where they are, and get other sizes while they run. */
static void which_release_it_is(void **state _unused_) {
        setenv(RELEASE, "major=1\nminor=35\ngitVersion=v1.35.2", 1);
        assert_host(NULL, "{\"lowers_claims\":true,\"resizes\":true,\"tells_labels\":true}");
        setenv(RELEASE, "major=1\nminor=34+\n", 1);
        assert_host(NULL, "{\"lowers_claims\":true,\"resizes\":true,\"tells_labels\":false}");
        setenv(RELEASE, "major=1\nminor=32\n", 1);
        assert_host(NULL, "{\"lowers_claims\":true,\"resizes\":false,\"tells_labels\":false}");
        setenv(RELEASE, "major=1\nminor=31\n", 1);
        assert_host(NULL, "{\"lowers_claims\":false,\"resizes\":false,\"tells_labels\":false}");
        setenv(RELEASE, "major=2\nminor=0\n", 1);
        assert_host(NULL, "{\"lowers_claims\":true,\"resizes\":true,\"tells_labels\":true}");
        setenv(RELEASE, "1.34", 1);
        assert_refused(NULL, NULL, RELEASE ": \"1.34\" does not read major=1");
}

static void the_domain_of_the_cluster(void **state _unused_) {
        assert_host("{\"domain\": \"corp.example\"}", "{\"domain\":\"corp.example\"}");
        assert_refused("{\"domain\": \".corp\"}", "platform_config.domain", "domain");
        setenv(DOMAIN, "other.example", 1);
        assert_host("{\"domain\": \"corp.example\"}", "{\"domain\":\"other.example\"}");
}

/* What a shell or a host is told is about itself. */
static void proxies_are_those_of_a_deployment(void **state _unused_) {
        setenv("HTTPS_PROXY", "http://proxy:3128", 1);
        setenv("NO_PROXY", ".svc,10.0.0.0/8", 1);
        assert_host(NULL, "{}");
        setenv(POD, "10.0.0.1", 1);
        assert_host(NULL, "{\"proxies\":{\"HTTPS_PROXY\":\"http://proxy:3128\","
                          "\"NO_PROXY\":\".svc,10.0.0.0/8\"}}");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test_setup_teardown(of_the_file, clear, clear),
                cmocka_unit_test_setup_teardown(of_the_environment, clear, clear),
                cmocka_unit_test_setup_teardown(the_domain_of_the_cluster, clear, clear),
                cmocka_unit_test_setup_teardown(proxies_are_those_of_a_deployment, clear, clear),
                cmocka_unit_test_setup_teardown(a_variable_that_says_nothing_counts_for_nothing,
                                                clear, clear),
                cmocka_unit_test_setup_teardown(a_list_that_cannot_be_read, clear, clear),
                cmocka_unit_test_setup_teardown(what_is_made_is_switched, clear, clear),
                cmocka_unit_test_setup_teardown(how_images_are_pulled, clear, clear),
                cmocka_unit_test_setup_teardown(which_release_it_is, clear, clear),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
