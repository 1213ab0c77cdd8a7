/* Which clusters get the safe defaults, and the replication that those give them. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "operand-fixture.h"
#include "str.h"
#include "unit/stored.h"

#define MARKED BOTH ", \"millrace.note.safe-defaults\": \"true\""
#define FACTOR(n) ", \"default.replication.factor\": \"" #n "\""
#define ONE_NODE(settings) "{\"c-a-0\": " TOLD("4.3.1", settings) "}"
#define THREE_NODES(settings)                                                                      \
        "{\"c-a-0\": " TOLD("4.3.1", settings) ", \"c-a-1\": " TOLD(                               \
                "4.3.1", settings) ", \"c-a-2\": " TOLD("4.3.1", settings) "}"
#define CLAIM(more) "{\"default/data-c-a-0\": {" more "}}"
#define WITH_DATA "\"prepared\": true, \"cluster\": \"default/c\""
#define VIEW(more)                                                                                 \
        "{\"brokers\": {\"0\": {}, \"1\": {}, \"2\": {}}, \"partitions\": {\"total\": 5, "         \
        "\"hosted\": {\"0\": 5}, \"not_in_sync\": {}, \"only_here\": {}, \"blocked_counts\": {}, " \
        "\"blocked_led_by\": {}, \"blocking\": {}, \"offline\": 0" more "}}"
#define RUN "{\"clusterId\": \"AAAAAAAAAAAAAAAAAAAAAA\"}"

typedef struct Case {
        const char *name;
        int brokers;
        const char *config, *nodes, *claims, *view, *status;
        /* In the file of the first node: default.replication.factor, min.insync.replicas and
         * offsets.topic.replication.factor. A dash stands for no line. */
        const char *expected;
} Case;

static void add_option(const char *file, const char *key, MrBuf *out) {
        _cleanup_free_ char *start = mr_strf("\n%s=", key);
        const char *line = strstr(file, start);

        mr_buf_printf(out, "%c", line ? line[strlen(start)] : '-');
}

static MrParts *check(Case one) {
        _cleanup_free_ char *yaml =
                mr_strf("apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}"
                        "\nspec: {kafka: {version: 4.3.1, config: {%s}, " LISTENERS
                        "}}\n" POOL("a", "%d", "broker, controller", ""),
                        one.config ?: "", one.brokers);
        _cleanup_(world_freep) World *world = world_of(yaml);
        _cleanup_buf_ MrBuf found = {};

        world_see_nodes(world, one.nodes ?: "{}");
        world_see_claims(world, one.claims ?: "{}");
        if (one.view)
                world_see_view(world, "kafka", one.view);
        store_status(world_find(world, "Kafka", "c"), one.status ?: "{}");
        MrParts *parts = parts_of(world);
        const char *file =
                parts_find(parts, MR_PART_FILE, "c-a-0", "server.properties")->file.content;
        add_option(file, "default.replication.factor", &found);
        add_option(file, "min.insync.replicas", &found);
        add_option(file, "offsets.topic.replication.factor", &found);
        if (!mr_streq(mr_buf_text(&found), one.expected))
                fail_msg("%s: %s instead of %s", one.name, mr_buf_text(&found), one.expected);
        return parts;
}

static void check_all(const Case *cases, size_t n) {
        for (size_t i = 0; i < n; i++)
                mr_parts_free(check(cases[i]));
}

static void a_new_cluster_follows_its_brokers(void **state _unused_) {
        static const Case cases[] = {
                {"one", 1, .expected = "111"},
                {"two", 2, .expected = "212"},
                {"three", 3, .expected = "32-"},
                {"five", 5, .expected = "32-"},
                {"a lower factor", 3, "default.replication.factor: 2", .expected = "21-"},
                {"one copy of offsets", 3, "offsets.topic.replication.factor: 1",
                 .expected = "311"},
                {"an own minimum", 3, "min.insync.replicas: 1", .expected = "31-"},
        };

        check_all(cases, MR_ELEMENTS(cases));
}

static void only_a_cluster_that_began_empty_is_new(void **state _unused_) {
        static const Case cases[] = {
                {"a node of 0.8", 1, .nodes = ONE_NODE(BOTH), .expected = "---"},
                {"a marked node", 1, .nodes = ONE_NODE(MARKED), .expected = "111"},
                {"a claim of 0.8", 1, .claims = CLAIM(WITH_DATA), .expected = "---"},
                {"a marked claim", 1, .claims = CLAIM(WITH_DATA ", \"safe_defaults\": true"),
                 .expected = "111"},
                {"a claim of a restore", 1, .claims = CLAIM("\"unread\": true"), .expected = "---"},
                {"an empty claim", 1, .claims = CLAIM("\"prepared\": false"), .expected = "111"},
                {"a claim of the cluster c-a", 1,
                 .claims = CLAIM("\"prepared\": true, \"cluster\": \"default/c-a\""),
                 .expected = "111"},
                {"hosts that do not answer", 1, .status = RUN, .expected = "---"},
                {"the same with a mark", 1, .status = "{\"safeDefaults\": true}",
                 .expected = "111"},
                {"a restore whose metadata has a minimum", 3, .claims = CLAIM(WITH_DATA),
                 .view = "{\"configs\": {\"0\": {\"min.insync.replicas\": \"2\"}}}",
                 .expected = "32-"},
                {"the next pass of that restore", 3, .claims = CLAIM(WITH_DATA),
                 .status = "{\"clusterId\": \"A\", \"defaultConfig\": {\"min.insync.replicas\": "
                           "\"2\"}}",
                 .expected = "32-"},
                {"the same minimum in a known cluster of 0.8", 3, .claims = CLAIM(WITH_DATA),
                 .status = RUN, .view = "{\"configs\": {\"0\": {\"min.insync.replicas\": \"2\"}}}",
                 .expected = "---"},
        };

        check_all(cases, MR_ELEMENTS(cases));
}

static void the_minimum_rises_only_when_every_topic_has_three_replicas(void **state _unused_) {
        static const Case cases[] = {
                {"no view", 3, .nodes = THREE_NODES(MARKED),
                 .status = "{\"clusterId\": \"A\", \"defaultConfig\": {\"min.insync.replicas\": "
                           "\"1\"}}",
                 .expected = "31-"},
                {"no view and no record", 3, .nodes = THREE_NODES(MARKED), .status = RUN,
                 .expected = "32-"},
                {"a short topic", 3, .nodes = THREE_NODES(MARKED), .status = RUN,
                 .view = VIEW(", \"below_three\": 1"), .expected = "31-"},
                {"a replica that lags", 3, .nodes = THREE_NODES(MARKED), .status = RUN,
                 .view = VIEW(", \"under_replicated\": 1"), .expected = "31-"},
                {"neither", 3, .nodes = THREE_NODES(MARKED), .status = RUN, .view = VIEW(""),
                 .expected = "32-"},
                {"a short topic afterwards", 3, .nodes = THREE_NODES(MARKED),
                 .status = "{\"defaultConfig\": {\"min.insync.replicas\": \"2\"}}",
                 .view = VIEW(", \"below_three\": 1"), .expected = "32-"},
                {"a scale-down that has not ended", 1, .nodes = THREE_NODES(MARKED FACTOR(3)),
                 .view = VIEW(""), .expected = "32-"},
                {"one that has", 1, .nodes = ONE_NODE(MARKED FACTOR(3)), .expected = "111"},
        };

        check_all(cases, MR_ELEMENTS(cases));
}

static void an_older_cluster_gets_one_warning_with_all_lines(void **state _unused_) {
        _cleanup_(mr_parts_freep) MrParts *parts =
                check((Case){"of 0.8", 3, .nodes = THREE_NODES(BOTH), .expected = "---"});
        size_t n = 0;

        for (size_t i = 0; i < mr_parts_warnings(parts); i++) {
                const char *reason, *message;
                mr_parts_warning_at(parts, i, &reason, &message);
                n += mr_streq(reason, "FormerDefaults");
        }
        assert_int_equal(n, 1);
        assert_true(is_warned(parts, "FormerDefaults", "config.default.replication.factor: 3"));
        assert_true(is_warned(parts, "FormerDefaults", "config.min.insync.replicas: 2"));
        assert_true(is_warned(parts, "FormerDefaults", "listeners[0].networkPolicyPeers"));
}

static void a_grown_cluster_is_told_what_holds_its_minimum(void **state _unused_) {
        _cleanup_(mr_parts_freep) MrParts *parts =
                check((Case){"grown", 3, .nodes = THREE_NODES(MARKED), .status = RUN,
                             .view = VIEW(", \"below_three\": 1"), .expected = "31-"});

        assert_true(is_warned(parts, "Replication", "fewer than three replicas"));
}

static void the_mark_of_0_9_gives_no_later_default(void **state _unused_) {
        static const struct {
                const char *nodes, *claims, *status;
                bool is_newest;
        } cases[] = {
                {.is_newest = true},
                {ONE_NODE(MARKED)},
                {ONE_NODE(BOTH ", \"millrace.note.safe-defaults\": \"2\""), .is_newest = true},
                {.claims = CLAIM(WITH_DATA ", \"safe_defaults\": true")},
                {.claims = CLAIM(WITH_DATA ", \"safe_defaults\": true, \"defaults_generation\": 2"),
                 .is_newest = true},
                {.status = "{\"safeDefaults\": true}"},
                {.status = "{\"safeDefaults\": true, \"defaultsGeneration\": 2}",
                 .is_newest = true},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(world_freep) World *world = world_of(
                        "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\n"
                        "spec: {kafka: {version: 4.3.1, listeners: [{name: a, port: 9092, type: "
                        "internal, tls: true, authentication: {type: scram-sha-512}}]}}\n" POOL(
                                "a", "1", "broker, controller", ""));
                world_see_nodes(world, cases[i].nodes ?: "{}");
                world_see_claims(world, cases[i].claims ?: "{}");
                store_status(world_find(world, "Kafka", "c"), cases[i].status ?: "{}");
                _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
                const MrPart *file = parts_find(parts, MR_PART_FILE, "c-a-0", "server.properties");
                assert_int_equal(!!strstr(file->file.content, "reauth"), cases[i].is_newest);
                assert_int_equal(is_warned(parts, "FormerDefaults", "reauth"), !cases[i].is_newest);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_new_cluster_follows_its_brokers),
                cmocka_unit_test(only_a_cluster_that_began_empty_is_new),
                cmocka_unit_test(the_mark_of_0_9_gives_no_later_default),
                cmocka_unit_test(the_minimum_rises_only_when_every_topic_has_three_replicas),
                cmocka_unit_test(a_grown_cluster_is_told_what_holds_its_minimum),
                cmocka_unit_test(an_older_cluster_gets_one_warning_with_all_lines),
        };

        return cmocka_run_group_tests_name("safe defaults", tests, NULL, NULL);
}
