/* What an observation makes of all else: claims, Secrets, addresses, routes. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "kubernetes/kinds.c"
#include "kubernetes/observe/cache.c"
#include "kubernetes/observe/changes.c"
#include "kubernetes/observe/claim.c"
#include "kubernetes/observe/node.c"
#include "kubernetes/observe/observe.c"
#include "kubernetes/observe/owned.c"
#include "kubernetes/observe/state.c"
#include "unit/platforms/kubernetes/observe/observed.h"

#define IDENTITY                                                                                   \
        "\"annotations\": {\"millrace.io/identity\": "                                             \
        "\"{\\\"cluster_id\\\":\\\"id\\\",\\\"node\\\":\\\"n\\\"}\"}"

/* With the files of the node, which say what was on its disk. */
static void put_known(Cache *cache, const char *version, const char *known) {
        _cleanup_free_ char *rest = mr_strf("\"data\": {\"known\": \"%s\"}", known);

        (void) put(cache, "ConfigMap", version, "\"name\": \"n\"", rest);
}

static void claims_say_whose_they_are(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        put_set(&cache, 1);
        assert_true(put(&cache, "PersistentVolumeClaim", "1",
                        "\"name\": \"data-n\", " LABELS ", " IDENTITY
                        ", " OURS("{" LABELS_OURS "}"),
                        "\"spec\": {\"storageClassName\": \"default\", \"resources\": "
                        "{\"requests\": {\"storage\": \"1Gi\"}}}"));
        (void) look(&cache, &seen);
        const MrTree *claim = mr_tree_get(seen.claims, "d/data-n");
        assert_string_equal(mr_tree_get_string(claim, "cluster_id"), "id");
        assert_string_equal(mr_tree_get_string(claim, "node"), "n");
        assert_int_equal(mr_tree_get_int(claim, "size", 0), 1 << 30);
        /* The class was chosen by the server. */
        assert_null(mr_tree_get(claim, "storage_class"));
        const MrManifest *manifest =
                mr_manifests_find(seen.found, "PersistentVolumeClaim", "d", "data-n");
        assert_true(manifest->keep);
        assert_false(manifest->is_in_use);
        assert_string_equal(manifest->node, "n");
        assert_string_equal(manifest->owner, "Kafka/d/c");
        /* A pod that is on its way out still writes to it. */
        put_pod(&cache, "1", ", \"deletionTimestamp\": \"2026-01-02T03:04:05Z\"", "");
        (void) look(&cache, &seen);
        manifest = mr_manifests_find(seen.found, "PersistentVolumeClaim", "d", "data-n");
        assert_true(manifest->is_in_use);
}

/* Helm charts add this label, with the name of their release, to every template. */
static void an_overridden_instance_label_does_not_change_the_owner(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        assert_true(put(
                &cache, "PersistentVolumeClaim", "1",
                "\"name\": \"data-n\", \"labels\": {\"app.kubernetes.io/instance\": \"release\"}, "
                "\"annotations\": {\"millrace.io/resource\": \"Kafka/old/c\"}, " OURS(
                        "{\"f:metadata\": {\"f:labels\": {}, \"f:annotations\": {}}}"),
                "\"spec\": {}"));
        (void) look(&cache, &seen);
        assert_string_equal(mr_manifests_at(seen.found, 0)->owner, "Kafka/d/c");
        assert_string_equal(object_cluster(&cache, cache.items[0]), "c");
}

static const MrTree *claim_of(Cache *cache, MrObservation *seen) {
        (void) look(cache, seen);
        return mr_tree_get(seen->claims, "d/data-n");
}

/* A node that was ready has data on its disk, and the files of the node keep that in mind. */
static void a_disk_with_data_is_known(void **state _unused_) {
        static const char claim[] = "\"name\": \"data-n\", " IDENTITY;
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        put_set(&cache, 1);
        put_known(&cache, "1", "/var/lib/fish/v2/x\\n");
        assert_null(claim_of(&cache, &seen));
        assert_true(put(&cache, "PersistentVolumeClaim", "1", claim, ""));
        assert_true(mr_claim_read(claim_of(&cache, &seen)).held_data.no);
        assert_string_equal(mr_tree_get_string(claim_of(&cache, &seen), "directory"),
                            "/var/lib/fish/v");
        put_pod(&cache, "1", "", "\"conditions\": [{\"type\": \"Ready\", \"status\": \"True\"}]");
        assert_true(mr_tree_get_bool(claim_of(&cache, &seen), "prepared", false));
        put_pod(&cache, "2", "",
                "\"containerStatuses\": [{\"name\": \"fish\", \"lastState\": {\"terminated\": "
                "{\"exitCode\": 65}}}]");
        assert_true(mr_claim_read(claim_of(&cache, &seen)).lost_data.no);
        put_known(&cache, "2", "/var/lib/fish/other/x\\n/var/lib/fish/v/x\\n");
        assert_true(mr_tree_get_bool(claim_of(&cache, &seen), "lost", false));
        cache_drop(&cache, api_kind_of_manifest("Pod"), "d", "n-0");
        assert_true(mr_claim_read(claim_of(&cache, &seen)).lost_data.no);
        cache_drop(&cache, api_kind_of_manifest("PersistentVolumeClaim"), "d", "data-n");
        assert_true(mr_tree_get_bool(claim_of(&cache, &seen), "lost", false));
}

/* What is remembered of it counts then, and the launcher looks at the disk. */
static void without_the_files_of_its_node_a_claim_says_nothing(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        put_set(&cache, 1);
        assert_true(
                put(&cache, "PersistentVolumeClaim", "1", "\"name\": \"data-n\", " IDENTITY, ""));
        assert_true(mr_tree_get_bool(claim_of(&cache, &seen), "unmarked", false));
        assert_false(mr_tree_get_bool(claim_of(&cache, &seen), "lost", true));
        put_known(&cache, "1", "");
        assert_null(mr_tree_get(claim_of(&cache, &seen), "unmarked"));
}

static void put_made(Cache *cache, const char *manifest, const char *name, const char *component) {
        _cleanup_free_ char *metadata = mr_strf(
                "\"name\": \"%s\", \"labels\": {\"app.kubernetes.io/instance\": \"c\", "
                "\"app.kubernetes.io/name\": \"%s\"}, " OURS(
                        "{\"f:metadata\": {\"f:labels\": {\"f:app.kubernetes.io/instance\": "
                        "{}, \"f:app.kubernetes.io/name\": {}}}}"),
                name, component);

        assert_true(put(cache, manifest, "1", metadata, ""));
}

static void secrets_of_a_node_go_with_it(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};
        static const struct {
                const char *name, *component;
                bool is_of_node;
        } secrets[] = {
                {"n", "fish", true},
                {"n-files", "fish", true},
                {"other", "fish", false},
                {"other-files", "fish", false},
                /* A user of that name. */
                {"o", "angler", false},
        };

        put_made(&cache, "ConfigMap", "n", "fish");
        put_made(&cache, "ConfigMap", "o", "fish");
        for (size_t i = 0; i < MR_ELEMENTS(secrets); i++)
                put_made(&cache, SECRET_OBJECT, secrets[i].name, secrets[i].component);
        (void) look(&cache, &seen);
        for (size_t i = 0; i < MR_ELEMENTS(secrets); i++) {
                const MrManifest *found =
                        mr_manifests_find(seen.found, SECRET_OBJECT, "d", secrets[i].name);
                assert_true(found->is_secret);
                assert_true(secrets[i].is_of_node == (found->node && found->owner));
        }
        assert_string_equal(mr_manifests_find(seen.found, "ConfigMap", "d", "n")->node, "n");
}

static void what_is_going_is_not_found(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        assert_true(put(&cache, "ConfigMap", "1",
                        "\"name\": \"n\", \"deletionTimestamp\": \"2026-01-02T03:04:07Z\"", ""));
        (void) look(&cache, &seen);
        assert_int_equal(mr_manifests_size(seen.found), 0);
        assert_true(mr_tree_get_bool(seen.host, "live", false));
}

static void assigned_addresses_are_facts(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        assert_true(put(&cache, "Service", "1", "\"name\": \"s\"",
                        "\"spec\": {\"ports\": [{\"nodePort\": 31234}]}, \"status\": "
                        "{\"loadBalancer\": {\"ingress\": [{\"ip\": \"192.0.2.1\"}]}}"));
        (void) look(&cache, &seen);
        const MrTree *service = mr_tree_get(mr_tree_get(seen.host, "services"), "d/s");
        assert_string_equal(mr_tree_get_string(service, "host"), "192.0.2.1");
        assert_int_equal(mr_tree_get_int(service, "port", 0), 31234);
}

#define ROUTER(host, admitted)                                                                     \
        "{\"host\": \"" host                                                                       \
        "\", \"conditions\": [{\"type\": \"Admitted\", \"status\": \"" admitted                    \
        "\", \"reason\": \"Taken\", \"message\": \"by x\"}]}"

static void assert_route(const char *routers, const char *host, const char *refused) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};
        _cleanup_free_ char *rest = mr_strf("\"status\": {\"ingress\": [%s]}", routers);

        assert_true(put(&cache, "Route", "1", "\"name\": \"r\"", rest));
        (void) look(&cache, &seen);
        const MrTree *route = mr_tree_get(mr_tree_get(seen.host, "routes"), "d/r");
        assert_null(mr_tree_get(mr_tree_get(seen.host, "services"), "d/r"));
        assert_true(mr_streq(mr_tree_get_string(route, "host"), host));
        assert_true(mr_streq(mr_tree_get_string(route, "refused"), refused));
}

static void one_router_that_admits_a_route_is_enough(void **state _unused_) {
        assert_route("", NULL, NULL);
        assert_route("{\"host\": \"a\"}", NULL, NULL);
        assert_route(ROUTER("a", "True"), "a", NULL);
        assert_route(ROUTER("a", "False"), NULL, "Taken: by x");
        assert_route(ROUTER("a", "False") ", " ROUTER("b", "True"), "b", NULL);
        assert_route(ROUTER("a", "True") ", " ROUTER("b", "False"), "a", NULL);
}

static void an_answer_about_an_earlier_host_does_not_count(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        assert_true(put(&cache, "Route", "1", "\"name\": \"r\"",
                        "\"spec\": {\"host\": \"b\"}, "
                        "\"status\": {\"ingress\": [" ROUTER("a", "True") "]}"));
        (void) look(&cache, &seen);
        const MrTree *route = mr_tree_get(mr_tree_get(seen.host, "routes"), "d/r");
        assert_string_equal(mr_tree_get_string(route, "named"), "b");
        assert_null(mr_tree_get(route, "host"));
}

static int64_t growing_since(Cache *cache, const char *version, const char *since) {
        _cleanup_(mr_observation_done) MrObservation seen = {};
        _cleanup_free_ char *status =
                mr_strf("\"status\": {\"conditions\": [{\"type\": \"FileSystemResizePending\", "
                        "\"status\": \"True\", \"lastTransitionTime\": \"%s\"}]}",
                        since);

        (void) put(cache, "PersistentVolumeClaim", version, "\"name\": \"data-n\"", status);
        (void) look(cache, &seen);
        return mr_tree_get_int(mr_tree_get(seen.claims, "d/data-n"), "growing", 0);
}

/* The pod is of 03:04:05: it has to start again for what happened later. */
static void a_claim_whose_file_system_waits_for_a_start_says_so(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};

        put_set(&cache, 1);
        assert_int_equal(growing_since(&cache, "1", "2026-01-02T03:04:07Z"), 0);
        put_pod(&cache, "1", "", "\"phase\": \"Running\"");
        assert_int_equal(growing_since(&cache, "2", "2026-01-02T03:04:07Z"), 1767323047);
        assert_int_equal(growing_since(&cache, "3", "2026-01-02T03:04:03Z"), 0);
}

/* The kubelet refuses the mount of a volume whose file system it fails to grow. */
static void a_file_system_that_failed_to_grow_asks_for_no_restart(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        put_set(&cache, 1);
        put_pod(&cache, "1", "", "\"phase\": \"Running\"");
        assert_true(put(&cache, "PersistentVolumeClaim", "1", "\"name\": \"data-n\"",
                        "\"status\": {\"conditions\": [{\"type\": \"FileSystemResizePending\", "
                        "\"status\": \"True\", \"lastTransitionTime\": \"2026-01-02T03:04:07Z\"}, "
                        "{\"type\": \"NodeResizeError\", \"status\": \"True\"}]}"));
        (void) look(&cache, &seen);
        assert_int_equal(mr_tree_get_int(mr_tree_get(seen.claims, "d/data-n"), "growing", 0), 0);
}

static void put_resize_event(Cache *cache, const char *name, const char *uid, const char *note) {
        _cleanup_free_ char *metadata = mr_strf("\"name\": \"%s\"", name),
                            *rest = mr_strf("\"regarding\": {\"uid\": \"%s\"}, \"note\": \"%s\"",
                                            uid, note);

        assert_true(put(cache, "ResizeEvent", "1", metadata, rest));
}

/* It updates the observation, as the daemon does. */
static const char *provider_words(Cache *cache, MrObservation *seen) {
        observation_update(cache, NULL, seen);
        return mr_tree_get_string(mr_tree_get(mr_tree_get(seen->host, "growths"), "d/data-n"),
                                  "failed");
}

static void the_newest_event_of_a_claim_quotes_its_provider(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        assert_true(put(&cache, "PersistentVolumeClaim", "1", "\"name\": \"data-n\"", ""));
        const char *uid =
                cache_find(&cache, api_kind_of_manifest("PersistentVolumeClaim"), "d", "data-n")
                        ->uid;
        put_resize_event(&cache, "data-n.1", "former", "of a former claim");
        assert_null(provider_words(&cache, &seen));
        put_resize_event(&cache, "data-n.2", uid, "too large");
        put_resize_event(&cache, "data-n.3", uid, "no quota");
        assert_string_equal(provider_words(&cache, &seen), "no quota");
        cache_drop(&cache, api_kind_of_manifest("ResizeEvent"), "d", "data-n.3");
        assert_string_equal(provider_words(&cache, &seen), "too large");
}

static const char *zone_of_node(Cache *cache, MrObservation *seen) {
        observation_update(cache, NULL, seen);
        return mr_tree_get_string(mr_tree_get(mr_tree_get(seen->nodes, "d/n"), "learned"),
                                  "topology.kubernetes.io/zone");
}

static void a_node_has_the_zone_of_its_endpoint_or_its_pod(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        put_set(&cache, 1);
        put_pod(&cache, "1", "", "");
        assert_false(put(&cache, "ZoneSlice", "1", "\"name\": \"c-brokers-x\"",
                         "\"endpoints\": [{\"targetRef\": {\"name\": \"n-0\"}}]"));
        assert_null(zone_of_node(&cache, &seen));
        assert_true(put(&cache, "ZoneSlice", "2", "\"name\": \"c-brokers-x\"",
                        "\"endpoints\": [{\"zone\": \"a\", \"targetRef\": {\"name\": \"m-0\"}}, "
                        "{\"zone\": \"b\", \"targetRef\": {\"name\": \"n-0\"}}]"));
        assert_string_equal(zone_of_node(&cache, &seen), "b");
        put_pod(&cache, "2", ", \"labels\": {\"topology.kubernetes.io/zone\": \"c\"}", "");
        assert_string_equal(zone_of_node(&cache, &seen), "c");
}

static void a_claim_that_may_not_grow_says_so(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};
        _cleanup_(mr_tree_freep) MrTree *sent = mr_tree_new_map(), *body = NULL;

        assert_true(put(&cache, "PersistentVolumeClaim", "1", "\"name\": \"data-n\"",
                        "\"status\": {\"capacity\": {\"storage\": \"1Gi\"}}"));
        (void) look(&cache, &seen);
        assert_null(mr_tree_get(mr_tree_get(seen.claims, "d/data-n"), "refused"));
        Object *claim =
                cache_find(&cache, api_kind_of_manifest("PersistentVolumeClaim"), "d", "data-n");
        mr_tree_set_string(sent, "size", "2Gi");
        claim->size_refusal = mr_strdup("no room");
        cache_sent(&cache, claim, sent);
        (void) look(&cache, &seen);
        const MrTree *fact = mr_tree_get(seen.claims, "d/data-n");
        assert_true(mr_tree_get_bool(fact, "refused", false));
        assert_int_equal(mr_tree_get_int(fact, "capacity", 0), 1 << 30);
        /* It is not asked for again and again. */
        body = object_body(claim);
        assert_true(mr_tree_equal(body, sent));
}

static void paths_of_the_api(void **state _unused_) {
        _cleanup_free_ char *all = api_path(api_kind_of_manifest("StatefulSet"), NULL, NULL),
                            *one = api_path(api_kind_of_manifest(SECRET_OBJECT), "d", "n");

        assert_string_equal(all, "/apis/apps/v1/statefulsets");
        assert_string_equal(one, "/api/v1/namespaces/d/secrets/n");
        assert_string_equal(api_version(api_kind_of_manifest("StatefulSet")), "apps/v1");
        assert_string_equal(api_version(api_kind_of_manifest("Pod")), "v1");
        assert_null(api_kind_of_manifest("Secret"));
}

#define CLAIMED                                                                                    \
        "{\"host\": \"a\", \"conditions\": [{\"type\": \"Admitted\", \"status\": \"False\", "      \
        "\"reason\": \"HostAlreadyClaimed\", \"message\": \"by x\"}]}"

static void a_host_that_one_router_gives_to_another_route_is_refused(void **state _unused_) {
        assert_route(CLAIMED ", " ROUTER("a", "True"), NULL, "HostAlreadyClaimed: by x");
        assert_route(ROUTER("a", "True") ", " CLAIMED, NULL, "HostAlreadyClaimed: by x");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_host_that_one_router_gives_to_another_route_is_refused),
                cmocka_unit_test(an_overridden_instance_label_does_not_change_the_owner),
                cmocka_unit_test(claims_say_whose_they_are),
                cmocka_unit_test(a_disk_with_data_is_known),
                cmocka_unit_test(without_the_files_of_its_node_a_claim_says_nothing),
                cmocka_unit_test(secrets_of_a_node_go_with_it),
                cmocka_unit_test(what_is_going_is_not_found),
                cmocka_unit_test(assigned_addresses_are_facts),
                cmocka_unit_test(one_router_that_admits_a_route_is_enough),
                cmocka_unit_test(an_answer_about_an_earlier_host_does_not_count),
                cmocka_unit_test(a_file_system_that_failed_to_grow_asks_for_no_restart),
                cmocka_unit_test(the_newest_event_of_a_claim_quotes_its_provider),
                cmocka_unit_test(a_node_has_the_zone_of_its_endpoint_or_its_pod),
                cmocka_unit_test(a_claim_that_may_not_grow_says_so),
                cmocka_unit_test(a_claim_whose_file_system_waits_for_a_start_says_so),
                cmocka_unit_test(paths_of_the_api),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
