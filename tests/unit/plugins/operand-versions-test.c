/* Versions of the protocol between brokers and of metadata: they follow the release and never go
 * back. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "operand-fixture.h"
#include "sdk/work.h"
#include "str.h"
#include "unit/stored.h"

#define ZOOKEEPER_CLUSTER(version, config) ANNOTATED("", version, config)
#define PAUSED_CLUSTER(version) ANNOTATED("millrace.io/procedure: pause", version, "")
#define ANNOTATED(annotations, version, config)                                                    \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c, annotations: "     \
        "{" annotations "}}\n"                                                                     \
        "spec: {kafka: {version: " version ", replicas: 2, " LISTENERS ", config: {" config        \
        "}, storage: {type: persistent-claim, size: 1Gi}}, zookeeper: {replicas: 1, "              \
        "storage: {type: persistent-claim, size: 1Gi}}}\n"

#define PROTOCOL "inter.broker.protocol.version"
#define SPOKE(protocol) "\"" PROTOCOL "\": \"" protocol "\""

/* The days in which an upgrade to this release can be undone are over. */
static World *after_the_days(const char *version, const char *yaml) {
        _cleanup_free_ char *status = mr_strf("{\"upgrade\": {\"kafkaVersion\": \"%s\"}}", version);
        World *world = world_of(yaml);

        store_status(world_find(world, "Kafka", "c"), status);
        return world;
}

static void assert_protocol(const World *world, const char *expected) {
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_string_equal(setting_of(parts, "c-kafka-0", PROTOCOL), expected);
}

static void the_protocol_is_that_of_the_release(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(ZOOKEEPER_CLUSTER("3.8.1", ""));

        assert_protocol(world, "3.8");
}

/* Also when both were raised in one change: a broker that speaks the newer one is alone. */
static void the_protocol_follows_when_every_broker_runs_the_release(void **state _unused_) {
        static const char *const specs[] = {
                ZOOKEEPER_CLUSTER("3.9.1", ""),
                ZOOKEEPER_CLUSTER("3.9.1", PROTOCOL ": \"3.9\""),
        };

        for (size_t i = 0; i < MR_ELEMENTS(specs); i++) {
                _cleanup_(world_freep) World *before = after_the_days("3.9.1", specs[i]);
                _cleanup_(world_freep) World *after = after_the_days("3.9.1", specs[i]);

                world_see_nodes(
                        before,
                        "{\"c-kafka-0\": " TOLD("3.9.1", SPOKE("3.8")) ", \"c-kafka-1\": " TOLD(
                                "3.8.1", SPOKE("3.8")) "}");
                assert_protocol(before, "3.8");
                world_see_nodes(
                        after,
                        "{\"c-kafka-0\": " TOLD("3.9.1", SPOKE("3.8")) ", \"c-kafka-1\": " TOLD(
                                "3.9.1", SPOKE("3.8")) "}");
                assert_protocol(after, "3.9");
        }
}

static void a_protocol_that_was_asked_for_is_used(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(ZOOKEEPER_CLUSTER("3.9.1", PROTOCOL ": \"3.8\""));

        assert_protocol(world, "3.8");
}

static void a_protocol_the_release_does_not_speak_is_refused(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(ZOOKEEPER_CLUSTER("3.8.1", PROTOCOL ": \"3.9\""));

        assert_refused(world, "spec.kafka.config." PROTOCOL, "no protocol newer than 3.8");
}

static void the_protocol_never_goes_back(void **state _unused_) {
        _cleanup_(world_freep) World *release = world_of(ZOOKEEPER_CLUSTER("3.8.1", ""));
        _cleanup_(world_freep) World *asked =
                world_of(ZOOKEEPER_CLUSTER("3.9.1", PROTOCOL ": 3.8-IV0"));

        world_see_nodes(release, "{\"c-kafka-1\": " TOLD("3.9.1", SPOKE("3.9")) "}");
        assert_refused(release, "spec.kafka.version", "at least 3.9");
        world_see_nodes(asked, "{\"c-kafka-1\": " TOLD("3.9.1", SPOKE("3.9")) "}");
        assert_refused(asked, "spec.kafka.config." PROTOCOL, "protocol 3.9 already");
}

static const char *format_argument(const MrParts *parts, const char *node, const char *option) {
        const MrStrings *arguments =
                &mr_parts_find_workload(parts, node)->workload.prepare_arguments;

        for (size_t i = 0; i + 1 < arguments->n; i++)
                if (mr_streq(arguments->items[i], option))
                        return arguments->items[i + 1];
        return NULL;
}

/* The former release cannot read a disk that was formatted for the new one. */
static void a_new_node_is_formatted_with_the_kept_version(void **state _unused_) {
        static const struct {
                const char *status, *view, *format;
        } cases[] = {
                {"{}", "{\"features\": {\"\": {\"metadata.version\": \"25\"}}}", "4.0-IV3"},
                {"{\"kafkaMetadataVersion\": \"4.0-IV3\", \"clusterId\": \"x\"}",
                 "{\"error\": \"down\"}", "4.0-IV3"},
                /* It has never run. */
                {"{\"kafkaMetadataVersion\": \"4.0-IV3\"}", "{\"error\": \"down\"}", "4.1-IV1"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(world_freep) World *world = world_of(
                        KRAFT_CLUSTER("version: 4.1.1, ") POOL("a", "1", "broker, controller", ""));
                store_status(world_find(world, "Kafka", "c"), cases[i].status);
                world_see_view(world, "kafka", cases[i].view);
                _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
                assert_string_equal(format_argument(parts, "c-a-0", "-r"), cases[i].format);
        }
}

static void a_short_metadata_version_is_the_newest_of_its_release(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("version: 4.1.1, metadataVersion: \"4.0\", ")
                                 POOL("a", "1", "broker, controller", ""));
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_string_equal(format_argument(parts, "c-a-0", "-r"), "4.0-IV3");
}

/* Kafka reads only the first two numbers. */
static void a_release_may_stand_for_its_metadata_version(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("version: 4.1.1, metadataVersion: 3.9.1, ")
                                 POOL("a", "1", "broker, controller", ""));
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_string_equal(format_argument(parts, "c-a-0", "-r"), "3.9-IV0");
}

static void metadata_a_release_does_not_know_is_refused(void **state _unused_) {
        _cleanup_(world_freep) World *newer =
                world_of(KRAFT_CLUSTER("version: 4.0.0, metadataVersion: \"4.1\", ")
                                 POOL("a", "1", "broker, controller", ""));
        _cleanup_(world_freep) World *older =
                world_of(KRAFT_CLUSTER("version: 4.0.0, metadataVersion: \"3.2\", ")
                                 POOL("a", "1", "broker, controller", ""));

        assert_refused(newer, "spec.kafka.metadataVersion", "one up to 4.0-IV3");
        assert_refused(older, "spec.kafka.metadataVersion", "3.3-IV3 or a newer");
}

static void metadata_never_goes_back(void **state _unused_) {
        _cleanup_(world_freep) World *release = world_of(
                KRAFT_CLUSTER("version: 4.0.0, ") POOL("a", "1", "broker, controller", ""));
        _cleanup_(world_freep) World *asked =
                world_of(KRAFT_CLUSTER("version: 4.1.1, metadataVersion: \"4.0\", ")
                                 POOL("a", "1", "broker, controller", ""));

        world_see_view(release, "kafka", "{\"features\": {\"\": {\"metadata.version\": \"27\"}}}");
        assert_refused(release, "spec.kafka.version", "has version 4.1-IV1");
        world_see_view(asked, "kafka", "{\"features\": {\"\": {\"metadata.version\": \"27\"}}}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(asked);
        assert_true(is_warned(parts, "MetadataVersion", "stays at version 4.1-IV1"));
}

static void metadata_follows_when_every_node_runs_the_release(void **state _unused_) {
        static const struct {
                const char *state, *version, *level, *expected;
        } cases[] = {
                {"running", "4.1.1", "25", "27"}, {"starting", "4.1.1", "25", NULL},
                {"failed", "4.1.1", "25", NULL},  {"running", "4.0.2", "25", NULL},
                {"running", "4.1.1", "27", NULL},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(world_freep) World *world =
                        after_the_days("4.1.1", KRAFT_CLUSTER("version: 4.1.1, ")
                                                        POOL("a", "1", "broker, controller", ""));
                _cleanup_free_ char *nodes =
                        mr_strf("{\"c-a-0\": {\"state\": \"%s\", \"version\": \"%s\", "
                                "\"applied\": {" BOTH "}}}",
                                cases[i].state, cases[i].version);
                _cleanup_free_ char *view = mr_strf(
                        "{\"features\": {\"\": {\"metadata.version\": \"%s\"}}}", cases[i].level);
                world_see_nodes(world, nodes);
                world_see_view(world, "kafka", view);
                _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
                const MrEntity *part = parts_setting(parts, "feature/", "metadata.version");
                assert_int_equal(part != NULL, cases[i].expected != NULL);
                if (part)
                        assert_string_equal(wanted_value(part), cases[i].expected);
        }
}

/* Before 4.0 nobody can see who is registered, so one that left then is still there. */
static void metadata_wait_until_who_left_is_not_registered(void **state _unused_) {
        static const char *const registered[] = {"", ", \"3\": \"fenced\""};

        for (size_t i = 0; i < MR_ELEMENTS(registered); i++) {
                _cleanup_(world_freep) World *world =
                        after_the_days("4.1.1", KRAFT_CLUSTER("version: 4.1.1, ")
                                                        POOL("a", "1", "broker, controller", ""));
                _cleanup_free_ char *view = mr_strf(
                        "{\"features\": {\"\": {\"metadata.version\": \"25\"}}, \"partitions\": "
                        "{\"hosted\": {}}, \"registrations\": {\"\": {\"0\": \"active\"%s}}}",
                        registered[i]);
                world_see_nodes(world, "{\"c-a-0\": " TOLD("4.1.1", BOTH) "}");
                world_see_view(world, "kafka", view);
                _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
                assert_int_equal(!parts_setting(parts, "feature/", "metadata.version"), i == 1);
                assert_int_equal(!parts_setting(parts, "registration/", "3"), i == 0);
        }
}

static void a_pause_keeps_the_protocol_of_the_old_release(void **state _unused_) {
        _cleanup_(world_freep) World *world = after_the_days("3.9.1", PAUSED_CLUSTER("3.9.1"));

        world_see_nodes(world,
                        "{\"c-kafka-0\": " TOLD("3.9.1", SPOKE("3.8")) ", \"c-kafka-1\": " TOLD(
                                "3.9.1", SPOKE("3.8")) "}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_string_equal(setting_of(parts, "c-kafka-0", PROTOCOL), "3.8");
        assert_true(is_warned(parts, "ProcedureWaits", "the protocol does not rise"));
        assert_string_equal(mr_work_declared(parts)->work->kind.name, "Upgrade");
}

static void a_stopped_broker_does_not_hide_an_upgrade(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(PAUSED_CLUSTER("3.9.1"));

        world_see_nodes(world,
                        "{\"c-kafka-0\": {\"state\": \"stopped\", \"owner\": \"default/c\", "
                        "\"role\": \"kafka\", \"applied\": {" SPOKE(
                                "3.9") "}}, \"c-kafka-1\": " TOLD("3.9.0", SPOKE("3.9")) "}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_non_null(mr_work_declared(parts));
        assert_string_equal(mr_work_declared(parts)->work->kind.name, "Upgrade");
}

static void brokers_and_zookeeper_stay_while_the_new_release_lacks_a_jar(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(
                "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\n"
                "spec: {kafka: {version: 3.9.1, replicas: 1, storage: {type: ephemeral}, " LISTENERS
                ", config: {inter.broker.protocol.version: '3.9'}, authorization: {type: opa, url: "
                "'http://opa'}}, zookeeper: {replicas: 1, storage: {type: ephemeral}}}");

        world_see_nodes(world, "{\"c-kafka-0\": " TOLD("3.8.1", "") "}");
        world_see_host(
                world,
                "{\"distributions\": [{\"software\": \"kafka\", \"version\": \"3.8.1\", \"libs\": "
                "[\"opa-authorizer.jar\"]}, "
                "{\"software\": \"kafka\", \"version\": \"3.9.1\", \"libs\": [\"a.jar\"]}]}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_true(is_warned(parts, "UpgradeWaits", "has no jar opa-authorizer"));
        assert_string_equal(setting_of(parts, "c-kafka-0", "inter.broker.protocol.version"), "3.8");
        assert_string_equal(mr_parts_find_workload(parts, "c-kafka-0")->workload.version, "3.8.1");
        assert_string_equal(mr_parts_find_workload(parts, "c-zookeeper-0")->workload.version,
                            "3.8.1");
}

static void an_upgrade_whose_spec_suits_neither_release_is_refused(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(
                "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\n"
                "spec: {kafka: {version: 4.4.0, listeners: [{name: t, port: 9094, type: internal, "
                "tls: true, authentication: {type: custom, sasl: true, listenerConfig: "
                "{sasl.enabled.mechanisms: OAUTHBEARER, "
                "oauthbearer.sasl.server.callback.handler.class: "
                "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler}}"
                "}]}}\n" POOL("a", "1", "broker, controller", ""));

        world_see_nodes(world, "{\"c-a-0\": " TOLD("4.3.2", BOTH) "}");
        assert_refused(world, "spec.kafka.version", "set sasl.oauthbearer.jwks.endpoint.url");
}

static void metadata_that_kafka_4_cannot_read_rises_first(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(
                KRAFT_CLUSTER("version: 4.3.2, ") POOL("a", "1", "broker, controller", ""));

        world_see_nodes(world, "{\"c-a-0\": " TOLD("3.9.1", BOTH) "}");
        world_see_view(world, "kafka", "{\"features\": {\"\": {\"metadata.version\": \"4\"}}}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_true(is_warned(parts, "UpgradeWaits", "3.3-IV3"));
        assert_string_equal(wanted_value(parts_setting(parts, "feature/", "metadata.version")),
                            "21");
}

/* Two nodes with OPA. The spec asks for Kafka 4.2.1, which alone lacks the jar. */
static World *world_without_a_jar(const char *nodes) {
        World *world = world_of(
                KRAFT_CLUSTER("version: 4.2.1, authorization: {type: custom, authorizerClass: "
                              "org.openpolicyagent.kafka.OpaAuthorizer}, ")
                        POOL("a", "2", "broker, controller", ""));

        world_see_nodes(world, nodes);
        world_see_host(world, "{\"distributions\": [{\"software\": \"kafka\", \"version\": "
                              "\"4.2.1\", \"libs\": [\"a.jar\"]}]}");
        return world;
}

#define RUNNING(a, b) "{\"c-a-0\": " TOLD(a, BOTH) ", \"c-a-1\": " TOLD(b, BOTH) "}"

static void a_fault_during_an_upgrade_takes_no_node_back(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_without_a_jar(RUNNING("4.2.1", "4.1.2"));

        assert_refused(world, "spec.kafka.version", "has no jar opa-authorizer");
}

static void a_downgrade_that_would_not_start_is_refused(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_without_a_jar(RUNNING("4.3.1", "4.3.1"));

        assert_refused(world, "spec.kafka.version", "has no jar opa-authorizer");
}

static void a_rollback_never_turns_into_an_upgrade(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_without_a_jar(RUNNING("4.3.1", "4.2.1"));
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_string_equal(mr_parts_find_workload(parts, "c-a-0")->workload.version, "4.2.1");
        assert_string_equal(mr_parts_find_workload(parts, "c-a-1")->workload.version, "4.2.1");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(the_protocol_is_that_of_the_release),
                cmocka_unit_test(the_protocol_follows_when_every_broker_runs_the_release),
                cmocka_unit_test(a_protocol_that_was_asked_for_is_used),
                cmocka_unit_test(a_protocol_the_release_does_not_speak_is_refused),
                cmocka_unit_test(the_protocol_never_goes_back),
                cmocka_unit_test(a_new_node_is_formatted_with_the_kept_version),
                cmocka_unit_test(a_short_metadata_version_is_the_newest_of_its_release),
                cmocka_unit_test(metadata_a_release_does_not_know_is_refused),
                cmocka_unit_test(metadata_never_goes_back),
                cmocka_unit_test(metadata_follows_when_every_node_runs_the_release),
                cmocka_unit_test(metadata_wait_until_who_left_is_not_registered),
                cmocka_unit_test(a_release_may_stand_for_its_metadata_version),
                cmocka_unit_test(a_pause_keeps_the_protocol_of_the_old_release),
                cmocka_unit_test(a_stopped_broker_does_not_hide_an_upgrade),
                cmocka_unit_test(brokers_and_zookeeper_stay_while_the_new_release_lacks_a_jar),
                cmocka_unit_test(an_upgrade_whose_spec_suits_neither_release_is_refused),
                cmocka_unit_test(metadata_that_kafka_4_cannot_read_rises_first),
                cmocka_unit_test(a_fault_during_an_upgrade_takes_no_node_back),
                cmocka_unit_test(a_downgrade_that_would_not_start_is_refused),
                cmocka_unit_test(a_rollback_never_turns_into_an_upgrade),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
