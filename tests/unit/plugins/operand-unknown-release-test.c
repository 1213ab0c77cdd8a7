/* Releases of Kafka that millrace does not know. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "node-version.h"
#include "operand-fixture.h"
#include "str.h"

#define INSTALLED(release)                                                                         \
        "{\"distributions\": [{\"software\": \"kafka\", \"version\": \"" release "\"}]}"
#define PODS "{\"services\": {}}"
#define HEAD(kind)                                                                                 \
        "---\napiVersion: kafka.strimzi.io/v1beta2\nkind: " kind "\nmetadata: {name: c}\n"
#define WORKERS                                                                                    \
        HEAD("KafkaConnect")                                                                       \
        "spec: {%s, bootstrapServers: 'k:1'}\n" HEAD(                                              \
                "KafkaMirrorMaker2") "spec: {%s, connectCluster: b, clusters: [{alias: a, "        \
                                     "bootstrapServers: 'a:1'}, {alias: b, bootstrapServers: "     \
                                     "'b:1'}], mirrors: [{sourceCluster: a, targetCluster: b, "    \
                                     "sourceConnector: {}}]}\n"
#define CLUSTER KRAFT_CLUSTER("%s, ") POOL("a", "1", "broker, controller", "")
#define RUNS(release)                                                                              \
        "{\"c-a-0\": {\"state\": \"running\", \"owner\": \"Kafka/default/c\", \"role\": "          \
        "\"kafka\", \"version\": \"" release "\", \"applied\": {" BOTH "}}}"

static World *world_with(const char *fields, const char *host) {
        _cleanup_free_ char *yaml = mr_strf(CLUSTER WORKERS, fields, fields, fields);
        World *world = world_of(yaml);

        world_see_host(world, host);
        return world;
}

/* `expected` is the release of the nodes, or a part of the error. */
static void assert_all_kinds(const char *fields, const char *host, bool is_accepted,
                             const char *expected) {
        static const char *const kinds[] = {"Kafka", "KafkaConnect", "KafkaMirrorMaker2"};
        _cleanup_(world_freep) World *world = world_with(fields, host);

        for (size_t i = 0; i < MR_ELEMENTS(kinds); i++) {
                _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                const char *release = NULL;
                int r = world_parts(world, world_find(world, kinds[i], "c"), parts, &err);
                PART_EACH (part, parts, MR_PART_WORKLOAD)
                        release = part->workload.version;
                if (is_accepted ? r < 0 || !mr_streq(release, expected)
                                : r >= 0 || !strstr(err.message, expected))
                        fail_msg("%s with %s: %s", kinds[i], fields, err.message ?: release ?: "");
                assert_int_equal(is_warned(parts, "UnknownRelease", "newer than this millrace"),
                                 mr_streq(expected, "4.99.0"));
        }
}

static void a_release_that_exists_is_accepted(void **state _unused_) {
        assert_all_kinds("version: 4.3.99", INSTALLED("4.3.99"), true, "4.3.99");
        assert_all_kinds("version: 4.2.0.redhat-00001", INSTALLED("4.2.0.redhat-00001"), true,
                         "4.2.0.redhat-00001");
        assert_all_kinds("version: 4.99.0",
                         "{\"services\": {}, \"images\": {\"kafka\": {\"4.99.0\": \"i\"}}}", true,
                         "4.99.0");
        assert_all_kinds("version: 4.3.99, image: 'r:5000/k:1.2.0-kafka-4.3.99@sha256:0'", PODS,
                         true, "4.3.99");
}

static void a_typo_is_refused(void **state _unused_) {
        assert_all_kinds("version: 4.3.99, image: 'k:4.3.99'", INSTALLED("4.3.2"), false,
                         "run 'millctl install kafka 4.3.99 --all-hosts'");
        assert_all_kinds(
                "version: 4.2.0.redhat-00001", INSTALLED("4.3.2"), false,
                "run 'millctl install kafka 4.2.0.redhat-00001 --from ARCHIVE --all-hosts'");
        assert_all_kinds("version: 4.3.99", PODS, false, "has no image");
        assert_all_kinds("version: 4.3.99, image: 'k:4.3.990-14.3.99'", PODS, false,
                         "has no image");
        assert_all_kinds("version: 4.3.99, image: 'r:5000/4.3.99:a'", PODS, false, "has no image");
}

static void an_offline_plan_for_hosts_only_warns(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_with("version: 4.3.99", "{}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_true(is_warned(parts, "UnknownRelease", "unless it is installed"));
}

static void a_running_release_is_accepted_unless_it_loses_its_image(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_with("version: 4.3.99", PODS);

        world_see_nodes(world, RUNS("4.3.99"));
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_true(is_wanted(parts, "c-a-0"));

        _cleanup_(world_freep) World *lost = world_with("version: 4.3.99", PODS);
        MrTree *nodes = lost->trees[lost->n_trees++] = mr_json_parse(RUNS("4.3.99"));
        mr_node_set_applied_image(mr_tree_at(nodes, 0), "own:4.3.99");
        facts_add_node(lost->facts, "c-a-0", mr_tree_at(nodes, 0));
        assert_refused(lost, "spec.kafka.version", "has no image");
}

static void a_newer_minor_keeps_its_metadata_version(void **state _unused_) {
        static const struct {
                const char *fields, *nodes, *level, *raised, *format;
        } cases[] = {
                {"version: 4.3.99, metadataVersion: 4.3-IV0", RUNS("4.3.99"), "29", "30",
                 "4.3-IV0"},
                {"version: 4.99.0", RUNS("4.99.0"), "29", NULL, "4.2-IV1"},
                {"version: 4.99.0, metadataVersion: 4.3-IV0", RUNS("4.99.0"), "29", "30",
                 "4.3-IV0"},
                {"version: 4.99.0, metadataVersion: 4.99-IV0", RUNS("4.99.0"), "29", NULL,
                 "4.2-IV1"},
                {"version: 4.99.0", RUNS("4.99.0"), "200", NULL, "4.4-IV2"},
                {"version: 4.99.0, metadataVersion: 4.3-IV0", RUNS("4.99.0"), "200", NULL,
                 "4.4-IV2"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(world_freep) World *world =
                        world_with(cases[i].fields, INSTALLED("4.3.2"));
                _cleanup_free_ char *view = mr_strf(
                        "{\"features\": {\"\": {\"metadata.version\": \"%s\"}}}", cases[i].level);
                world_see_nodes(world, cases[i].nodes);
                world_see_view(world, "kafka", view);
                _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
                const MrEntity *raise = parts_setting(parts, "feature/", "metadata.version");
                MrStrings format =
                        mr_parts_find_workload(parts, "c-a-0")->workload.prepare_arguments;
                assert_string_equal(raise ? wanted_value(raise) : "", cases[i].raised ?: "");
                assert_true(mr_is_among(cases[i].format, format.items, format.n));
        }
}

static void advisories_follow_the_numbers_of_a_release(void **state _unused_) {
        static const MrPair cases[] = {
                {"version: 4.2.0.redhat-00001", "upgrade to 4.2.2"},
                {"version: 4.1.99", "upgrade to 4.2.2"},
                {"version: 4.2.2.redhat-00001", NULL},
                {"version: 4.2.10", NULL},
                {"version: 4.10.0", NULL},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(world_freep) World *world = world_with(cases[i].key, "{}");
                _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
                assert_int_equal(is_warned(parts, "VulnerableRelease", cases[i].value ?: ""),
                                 cases[i].value != NULL);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_release_that_exists_is_accepted),
                cmocka_unit_test(a_typo_is_refused),
                cmocka_unit_test(an_offline_plan_for_hosts_only_warns),
                cmocka_unit_test(a_running_release_is_accepted_unless_it_loses_its_image),
                cmocka_unit_test(a_newer_minor_keeps_its_metadata_version),
                cmocka_unit_test(advisories_follow_the_numbers_of_a_release),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
