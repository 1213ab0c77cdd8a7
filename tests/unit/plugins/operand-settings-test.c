/* What a running cluster is told: options of brokers and of the whole cluster, features, quotas,
 * and who is registered. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "operand-fixture.h"
#include "str.h"

#define CONFIG(config)                                                                             \
        KRAFT_CLUSTER("version: 4.3.1, config: {" config "}, ")                                    \
        POOL("a", "2", "broker", "") POOL("b", "1", "controller", "")
#define UNCLEAN "unclean.leader.election.enable"

typedef struct Seen {
        World *world;
        MrParts *parts;
} Seen;

static void seen_done(Seen *seen) {
        mr_parts_free(seen->parts);
        world_free(seen->world);
}
#define _cleanup_seen_ _cleanup_(seen_done) Seen

static Seen see(const char *yaml, const char *nodes, const char *view) {
        Seen seen = {.world = world_of(yaml)};

        if (nodes)
                world_see_nodes(seen.world, nodes);
        if (view)
                world_see_view(seen.world, "kafka", view);
        seen.parts = parts_of(seen.world);
        return seen;
}

static const MrEntity *told(const Seen *seen, const char *scope, const char *key) {
        return parts_setting(seen->parts, scope, key);
}

static void assert_told(const Seen *seen, const char *scope, const char *key, const char *value) {
        const MrEntity *setting = told(seen, scope, key);

        if (!setting)
                fail_msg("%s%s is not told", scope, key);
        if (!mr_streq(wanted_value(setting), value))
                fail_msg("%s%s is %s, not %s", scope, key, wanted_value(setting), value);
}

/* A controller reads neither a broker's value nor, while it runs, its file. */
static void what_controllers_go_by_is_set_for_the_cluster(void **state _unused_) {
        static const char *const options[] = {(UNCLEAN ": false"),
                                              "min.insync.replicas: 2",
                                              "max.connections: 7",
                                              "max.connections.per.ip: 7",
                                              "max.connections.per.ip.overrides: \"h:7\"",
                                              "max.connection.creation.rate: 7"};

        for (size_t i = 0; i < MR_ELEMENTS(options); i++) {
                _cleanup_free_ char *yaml = mr_strf(
                        KRAFT_CLUSTER("version: 4.3.1, config: {%s}, ") POOL("a", "2", "broker", "")
                                POOL("b", "1", "controller", ""),
                        options[i]);
                _cleanup_free_ char *key = mr_strndup(options[i], strcspn(options[i], ":"));
                _cleanup_seen_ seen = see(yaml, NULL, NULL);
                assert_non_null(told(&seen, "broker/", key));
                /* Also when no value was ever set while the cluster ran. */
                _cleanup_seen_ running =
                        see(yaml, NULL, "{\"configs\": {}, \"overrides\": {\"\": {}}}");
                assert_false(told(&running, "broker/", key)->is_unknown);
                assert_null(told(&seen, "broker/0", key));
        }
}

/* An earlier version of this program set it for each broker. */
static void a_brokers_own_value_goes_once_the_clusters_is_in_force(void **state _unused_) {
#define OWN "\"0\": {\"" UNCLEAN "\": \"true\", \"log.retention.ms\": \"5\"}"
        _cleanup_seen_ before = see(CONFIG(UNCLEAN ": false, log.retention.ms: 5"), NULL,
                                    "{\"overrides\": {\"\": {}, " OWN "}}"),
                       other = see(CONFIG(UNCLEAN ": false, log.retention.ms: 5"), NULL,
                                   "{\"overrides\": {\"\": {\"" UNCLEAN "\": \"true\"}, " OWN "}}"),
                       after = see(CONFIG(UNCLEAN ": \"FALSE\", log.retention.ms: 5"), NULL,
                                   "{\"overrides\": {\"\": {\"" UNCLEAN "\": \"false\"}, " OWN
                                   "}}");

        assert_null(told(&before, "broker/0", UNCLEAN));
        assert_null(told(&other, "broker/0", UNCLEAN));
        assert_told(&other, "broker/", UNCLEAN, "false");
        assert_told(&after, "broker/", UNCLEAN, "false");
        assert_told(&after, "broker/0", UNCLEAN, NULL);
        assert_told(&after, "broker/0", "log.retention.ms", "5");
}

/* Nobody can tell a controller to forget what its file said, so Kafka's own value is set. */
static void what_went_from_the_spec_ends_for_controllers_too(void **state _unused_) {
        _cleanup_seen_ was_set = see(CONFIG(""), NULL,
                                     "{\"overrides\": {\"\": {\"" UNCLEAN "\": \"true\"}}}"),
                       was_read = see(CONFIG(""), NULL,
                                      "{\"configs\": {\"0\": {\"" UNCLEAN "\": \"true\"}}, "
                                      "\"read\": {\"0\": {\"" UNCLEAN "\": \"true\"}}}"),
                       never = see(CONFIG(""), NULL,
                                   "{\"configs\": {\"0\": {\"" UNCLEAN "\": \"false\"}}}");

        assert_told(&was_set, "broker/", UNCLEAN, "false");
        assert_told(&was_read, "broker/", UNCLEAN, "false");
        assert_false(is_warned(was_read.parts, "RestartForgets", UNCLEAN));
        assert_null(told(&never, "broker/", UNCLEAN));
}

/* Kafka has forms of its own: what means the same is told in its words, and is no change. */
static void values_are_compared_by_their_type(void **state _unused_) {
        static const struct {
                const char *key, *asked, *reported;
                bool is_same;
        } cases[] = {
                {"log.cleaner.io.max.bytes.per.second", "10485760", "1.048576E7", true},
                {"log.cleaner.io.max.bytes.per.second", "10485761", "1.048576E7", false},
                {"log.cleaner.io.max.bytes.per.second", "1.7976931348623157E308",
                 "1.7976931348623157E308", true},
                {"log.cleaner.min.cleanable.ratio", "0.50", "0.5", true},
                {"log.cleaner.min.cleanable.ratio", ".0005", "5.0E-4", true},
                {"log.cleaner.min.cleanable.ratio", "0.5d", "0.5", true},
                {"log.cleaner.min.cleanable.ratio", "0.5", "0.51", false},
                {"log.retention.ms", " 007 ", "7", true},
                {"log.retention.ms", "70", "7", false},
                {"log.preallocate", "TRUE", "true", true},
                {"log.preallocate", "TRUE", "false", false},
                {"log.cleanup.policy", "compact , delete", "compact,delete", true},
                {"log.cleanup.policy", "compact", "compact,delete", false},
                {"compression.type", " gzip", "gzip", true},
                {"num.io.threads", "08", "8", true},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_free_ char *yaml =
                        mr_strf(KRAFT_CLUSTER("version: 4.3.1, config: {%s: \"%s\"}, ")
                                        POOL("a", "1", "broker, controller", ""),
                                cases[i].key, cases[i].asked);
                _cleanup_free_ char *view = mr_strf("{\"configs\": {\"0\": {\"%s\": \"%s\"}}}",
                                                    cases[i].key, cases[i].reported);
                _cleanup_seen_ seen = see(yaml, NULL, view);
                const MrEntity *setting = told(&seen, "broker/0", cases[i].key);
                assert_non_null(setting);
                if (mr_streq(wanted_value(setting), cases[i].reported) != cases[i].is_same)
                        fail_msg("%s: %s is told for %s", cases[i].key, wanted_value(setting),
                                 cases[i].reported);
        }
}

/* One that starts reads its file, and nobody takes a connection that goes down. */
static void only_brokers_that_run_are_told(void **state _unused_) {
        _cleanup_seen_ seen =
                see(CONFIG("log.retention.ms: 5"),
                    "{\"c-a-0\": {\"state\": \"starting\"}, \"c-a-1\": " TOLD("4.3.1", BROKER) "}",
                    NULL);

        assert_null(told(&seen, "broker/0", "log.retention.ms"));
        assert_told(&seen, "broker/1", "log.retention.ms", "5");
}

/* --- features */

/* As `kafka-storage format` of each release has them. */
static void an_upgraded_cluster_gets_the_features_of_a_new_one(void **state _unused_) {
        static const char *const names[] = {"transaction.version", "group.version",
                                            "eligible.leader.replicas.version", "share.version",
                                            "streams.version"};
        static const struct {
                const char *metadata, *levels[MR_ELEMENTS(names)];
        } cases[] = {
                {"21", {NULL, NULL, NULL, NULL, NULL}}, {"25", {"2", "1", NULL, NULL, NULL}},
                {"27", {"2", "1", "1", NULL, NULL}},    {"29", {"2", "1", "1", "1", "1"}},
                {"30", {"2", "1", "1", "1", "1"}},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_free_ char *view =
                        mr_strf("{\"features\": {\"\": {\"metadata.version\": \"%s\"}}}",
                                cases[i].metadata);
                _cleanup_seen_ seen = see(KRAFT_CLUSTER("version: 4.3.1, ")
                                                  POOL("a", "1", "broker, controller", ""),
                                          "{\"c-a-0\": " TOLD("4.3.1", BOTH) "}", view);
                for (size_t k = 0; k < MR_ELEMENTS(names); k++) {
                        const MrEntity *setting = told(&seen, "feature/", names[k]);
                        if (!mr_streq(setting ? wanted_value(setting) : NULL, cases[i].levels[k]))
                                fail_msg("%s with metadata %s", names[k], cases[i].metadata);
                }
                assert_null(told(&seen, "feature/", "kraft.version"));
        }
}

static void features_are_not_touched_before_all_run_the_release(void **state _unused_) {
#define FEATURES(more) "{\"features\": {\"\": {\"metadata.version\": \"30\"" more "}}}"
        _cleanup_seen_ early = see(KRAFT_CLUSTER("version: 4.3.1, ")
                                           POOL("a", "1", "broker, controller", ""),
                                   "{\"c-a-0\": " TOLD("4.2.0", BOTH) "}", FEATURES("")),
                       done = see(KRAFT_CLUSTER("version: 4.3.1, ")
                                          POOL("a", "1", "broker, controller", ""),
                                  "{\"c-a-0\": " TOLD("4.3.1", BOTH) "}",
                                  FEATURES(", \"group.version\": \"1\", \"share.version\": \"2\""));

        assert_null(told(&early, "feature/", "group.version"));
        assert_null(told(&done, "feature/", "group.version"));
        assert_null(told(&done, "feature/", "share.version"));
        assert_non_null(told(&done, "feature/", "streams.version"));
}

/* --- quotas */

static void assert_quota(const char *yaml, const char *message) {
        _cleanup_(world_freep) World *world = world_of(yaml);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_int_equal(is_warned(parts, "InvalidQuota", message ? message : ""), message != NULL);
        assert_int_equal(parts_setting(parts, "quota/", "producer_byte_rate") == NULL,
                         message != NULL);
}

/* It was taken once, and Kafka refuses it with every try. */
static void a_quota_of_nothing_is_left_out(void **state _unused_) {
#define QUOTAS(type, rate)                                                                         \
        KRAFT_CLUSTER("quotas: {type: " type ", producerByteRate: " rate "}, ")                    \
        POOL("a", "1", "broker, controller", "")
        assert_quota(QUOTAS("kafka", "0"),
                     "spec.kafka.quotas.producerByteRate: Kafka refuses a quota");
        assert_quota(QUOTAS("kafka", "1"), NULL);
        assert_quota(QUOTAS("strimzi", "0"), NULL);
        assert_quota(
                "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\n"
                "spec: {kafka: {replicas: 1, quotas: {type: kafka, producerByteRate: 0}, " LISTENERS
                ", storage: {type: ephemeral}}, zookeeper: {replicas: 1, storage: {type: "
                "ephemeral}}}\n",
                NULL);
}

/* --- registrations */

static void controllers_that_are_gone_are_registered_no_more(void **state _unused_) {
#define MEMBERS(level)                                                                             \
        "{\"features\": {\"\": {\"metadata.version\": \"" level "\"}}, \"quorum\": {\"voters\": "  \
        "{\"2\": {}, \"5\": {}}}}"
        static const char *const levels[] = {MEMBERS("32"), MEMBERS("33")};

        for (size_t i = 0; i < MR_ELEMENTS(levels); i++) {
                _cleanup_(world_freep) World *world =
                        world_of(KRAFT_CLUSTER("version: 4.4.0, ") POOL("a", "2", "broker", "")
                                         POOL("b", "1", "controller", ""));
                world_see_nodes(world, "{\"c-a-0\": " TOLD("4.4.0", BROKER) ", \"c-a-1\": " TOLD(
                                               "4.4.0", BOTH) "}");
                world_see_view(world, "kafka", levels[i]);
                /* 0 is only a broker by now; 1 and 2 run, and 5 votes. */
                world_see_view(world, "controllers",
                               "{\"controllers\": {\"\": {\"0\": \"registered\", \"1\": "
                               "\"registered\", \"2\": \"registered\", \"3\": \"registered\", "
                               "\"5\": \"registered\"}}}");
                Seen seen = {.world = world, .parts = parts_of(world)};
                static const bool is_gone[] = {true, false, false, true, false, false};
                for (size_t id = 0; id < MR_ELEMENTS(is_gone); id++) {
                        _cleanup_free_ char *key = mr_strf("controller-%zu", id);
                        assert_int_equal(told(&seen, "registration/", key) != NULL,
                                         i == 1 && is_gone[id]);
                }
                mr_parts_free(seen.parts);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(what_controllers_go_by_is_set_for_the_cluster),
                cmocka_unit_test(a_brokers_own_value_goes_once_the_clusters_is_in_force),
                cmocka_unit_test(what_went_from_the_spec_ends_for_controllers_too),
                cmocka_unit_test(values_are_compared_by_their_type),
                cmocka_unit_test(only_brokers_that_run_are_told),
                cmocka_unit_test(an_upgraded_cluster_gets_the_features_of_a_new_one),
                cmocka_unit_test(features_are_not_touched_before_all_run_the_release),
                cmocka_unit_test(a_quota_of_nothing_is_left_out),
                cmocka_unit_test(controllers_that_are_gone_are_registered_no_more),
        };

        return cmocka_run_group_tests_name("what a running cluster is told", tests, NULL, NULL);
}
