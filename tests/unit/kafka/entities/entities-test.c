/* Faults that a real broker does not show on demand. tests/stack/admin.py has the rest. */

#include "crypto/scram.h"
#include "world.h"

static void a_lagging_broker_hides_no_topic(void **state) {
        World *world = *state;

        play(world, "Topic: {t: null}",
             "{Metadata: [" NO_TOPIC
             "], CreatePartitions: [{results: [{name: t, error_code: 37}]}]}");
        expect_words(world, "found.Topic.t.error", "not caught up");
        expect_text(mr_tree_find(world->requests, "CreatePartitions.validate_only", false), "true");
        expect_text(mr_tree_find(world->requests, "Metadata.allow_auto_topic_creation", false),
                    "false");
}

static void a_change_waits_until_reads_show_it(void **state) {
        World *world = *state;

        play(world, "[{kind: Topic, name: t, found: " BODY("old") ", wanted: " BODY("new") "}]",
             "{IncrementalAlterConfigs: [{responses: [{resource_name: t}]}], Metadata: [" TOPIC
             "], DescribeConfigs: [" CONFIG("old") ", " CONFIG("old") ", " CONFIG("new") "]}");
        expect_flow(world->result, "[{found: " BODY("new") "}]");
        assert_int_equal(fake_broker_asked(world->broker, KAFKA_DESCRIBE_CONFIGS), 3);
}

static void a_change_deletes_an_option_that_kafka_removed(void **state) {
#define OBSOLETE                                                                                   \
        "{id: " ID                                                                                 \
        ", partitions: 1, replicas: 1, config: {}, obsolete: {message.format.version: true}}"
        World *world = *state;

        play(world, "Topic: true",
             "{Metadata: [" TOPIC "], DescribeConfigs: [{results: [{resource_name: t, configs: "
             "[{name: message.format.version, value: null, config_source: 1}, "
             "{name: vendor.password, value: null, config_source: 1}]}]}]}");
        expect_flow(mr_tree_find(world->result, "found.Topic.t", false), OBSOLETE);
        play(world, "[{kind: Topic, name: t, found: " OBSOLETE ", wanted: " BODY("v") "}]",
             "{IncrementalAlterConfigs: [{responses: [{resource_name: t}]}], Metadata: [" TOPIC
             "], DescribeConfigs: [" CONFIG("v") "]}");
        expect_flow(mr_tree_find(world->requests, "IncrementalAlterConfigs.resources[0].configs",
                                 false),
                    "[{name: message.format.version, value: null, config_operation: 1}, {name: k, "
                    "value: v, config_operation: 0}]");
        expect_flow(world->result, "[{found: " BODY("v") "}]");
}

static void a_long_lag_does_not_look_like_a_deletion(void **state) {
        World *world = *state;

        world->keeps_client = true;
        play(world, "[{kind: Topic, name: t, wanted: {}}]",
             "{Metadata: [" NO_TOPIC
             "], CreatePartitions: [{results: [{name: t, error_code: 37}]}]}");
        assert_non_null(mr_tree_find(world->result, "[0].found", false));
        play(world, "Topic: true", "Metadata: [{" CLUSTER "}]");
        expect_words(world, "found.Topic.t.error", "not caught up");
        play(world, "Topic: true", "{Metadata: [" TOPIC "], DescribeConfigs: [" CONFIG("v") "]}");
        expect_words(world, "found.Topic.t.id", ID);
        world->keeps_client = false;
        play(world, "Topic: true", "Metadata: [{" CLUSTER "}]");
        expect_flow(mr_tree_get(world->result, "found"), "Topic: {}");
}

static void an_empty_answer_is_no_empty_cluster(void **state) {
        World *world = *state;

        play(world, "Topic: true", "DescribeCluster: [{}]");
        expect_words(world, "error", "no broker");
        play(world, "{Topic: true, Quota: true}", "Metadata: [{cluster_id: other, brokers: [{}]}]");
        expect_words(world, "errors.Topic", "no metadata");
        expect_flow(mr_tree_get(world->result, "found"), "Quota: {}");
        play(world, "Topic: true", "Metadata: [" TOPIC "]");
        expect_words(world, "found.Topic.t.error", "leaves it out");
}

static void partitions_with_different_factors_are_counted(void **state) {
        World *world = *state;

        play(world, "Topic: true",
             "{Metadata: [{" CLUSTER ", topics: [{name: t, partitions: [{replica_nodes: [0]}, "
             "{replica_nodes: [0, 1]}, {replica_nodes: [1]}]}]}], DescribeConfigs: [" CONFIG(
                     "v") "]}");
        expect_flow(mr_tree_find(world->result, "found.Topic.t.factors", false),
                    "{'1': 2, '2': 1}");
}

static void a_move_reports_its_target(void **state) {
        World *world = *state;

        play(world, "Topic: true",
             "{Metadata: [" TOPIC "], DescribeConfigs: [" CONFIG(
                     "v") "], ListPartitionReassignments: [{}, {topics: [{name: t, partitions: "
                          "[{replicas: [0, 1, 2], adding_replicas: [1, 2], removing_replicas: "
                          "[0]}]}]}]}");
        expect_flow(mr_tree_find(world->result, "found.Topic.t", false),
                    "{id: " ID ", partitions: 1, replicas: 2, moving: 1, config: {k: v}}");
}

static void a_throttle_is_set_before_a_move_and_a_failure_stops_it(void **state) {
        World *world = *state;

        play(world,
             "[{kind: Topic, name: t, found: {id: " ID
             ", replicas: 1}, wanted: {replicas: 2, throttle: 9}}]",
             "{Metadata: [{brokers: [{node_id: 0}, {node_id: 1}], topics: [{name: t, topic_id: " ID
             ", partitions: [{replica_nodes: [0], isr_nodes: [0]}]}]}], IncrementalAlterConfigs: "
             "[{responses: "
             "[{resource_name: t, error_code: 29}]}]}");
        expect_words(world, "[0].error", "AUTHORIZATION");
        expect_flow(mr_tree_find(world->requests, "IncrementalAlterConfigs.resources[0].configs",
                                 false),
                    "[{name: follower.replication.throttled.replicas, value: '0:1', "
                    "config_operation: 0}, {name: leader.replication.throttled.replicas, value: "
                    "'0:0', config_operation: 0}]");
        assert_null(mr_tree_get(world->requests, "AlterPartitionReassignments"));
}

static void results_are_paired_by_name(void **state) {
        World *world = *state;

        play(world,
             "[{kind: Topic, name: a, wanted: {}}, {kind: Topic, name: b, wanted: {}}, {kind: "
             "Topic, name: c, wanted: {}}]",
             "CreateTopics: [{topics: [{name: b, error_code: 89}, {name: a, error_code: 37}]}]");
        expect_flow(world->result, "[{error: the broker answers INVALID_PARTITIONS (37), invalid: "
                                   "true}, {error: the broker answers THROTTLING_QUOTA_EXCEEDED "
                                   "(89)}, {error: the broker's answer leaves it out}]");
}

static void a_write_follows_the_controller(void **state) {
        World *world = *state;

        play(world, "[{kind: Password, name: a}, {kind: Password, name: a}]",
             "AlterUserScramCredentials: [{results: [{user: a}]}, {results: [{user: a}]}, "
             "{results: [{user: a}]}, {results: [{user: a, error_code: "
             "41}]}, {results: [{user: a, error_code: 91}]}]");
        expect_text(world->result, "[{},{}]");
        assert_int_equal(fake_broker_asked(world->broker, KAFKA_ALTER_USER_SCRAM_CREDENTIALS), 5);
}

static void create_many(World *world, const char *script, const char *outcome) {
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < 3000; i++)
                mr_buf_printf(&text, "- {kind: Topic, name: t%zu, wanted: {}}\n", i);
        play(world, mr_buf_text(&text), script);
        assert_int_equal(mr_tree_size(world->result), 3000);
        MR_TREE_EACH (result, world->result)
                assert_non_null(mr_tree_get(result, outcome));
}

static void a_request_that_is_too_large_is_split(void **state) {
        World *world = *state;

        create_many(world, "{}", "found");
        assert_in_range(fake_broker_asked(world->broker, KAFKA_CREATE_TOPICS), 30, 80);
}

#define LAGS                                                                                       \
        "{Metadata: [{" CLUSTER "}], CreatePartitions: [{results: [{name: t2999, error_code: "     \
        "37}, {name: t, error_code: 37}]}]}"

/* The last topics of a flood may come in a small write of their own. */
static void a_flood_of_topics_does_not_wait_for_the_broker(void **state) {
        World *world = *state;

        world->keeps_client = true;
        create_many(world, LAGS, "found");
        play(world, "[{kind: Topic, name: t, wanted: {}}]", LAGS);
        assert_int_equal(fake_broker_asked(world->broker, KAFKA_METADATA), 0);
        world->keeps_client = false;
        play(world, "Topic: true", LAGS);
        expect_words(world, "found.Topic.t7.error", "not caught up");
        expect_words(world, "found.Topic.t.error", "not caught up");
}

static void a_broken_cluster_gets_only_the_first_batch(void **state) {
        World *world = *state;

        create_many(world, "CreateTopics: [null]", "error");
        expect_flow(mr_tree_find(world->requests, "CreateTopics.topics[0].name", false), "t0");
}

static void malformed_changes_send_nothing(void **state) {
        World *world = *state;

        play(world,
             "[{kind: Topic, name: t, found: {}}, {kind: Topic, name: t, found: " BODY(
                     "v") ", wanted: 1}, {kind: Quota, wanted: {a: 1}}, {kind: Quota, name: a, "
                          "wanted: {a: 0}}, {kind: ACL, name: 'User:a', found: {rules: [{type: "
                          "allow}]}}, {kind: Password, name: a, wanted: {}}, {kind: Thing, name: "
                          "a}, 7]",
             "{}");
        assert_int_equal(mr_tree_size(world->result), 8);
        MR_TREE_EACH (result, world->result)
                assert_true(mr_tree_get_bool(result, "invalid", false));
        assert_int_equal(fake_broker_accepted(world->broker), 0);
}

#define SET_PASSWORD "[{kind: Password, name: a, wanted: {password: correct horse}}]"
#define PASSWORD_SET                                                                               \
        "{AlterUserScramCredentials: [{results: [{user: a}]}], DescribeUserScramCredentials: "     \
        "[{results: [{user: a, credential_infos: [{mechanism: 2, iterations: 4096}]}]}]}"

static void a_password_is_neither_sent_nor_returned(void **state) {
        World *world = *state;
        _cleanup_buf_ MrBuf text = {};

        world->worker = worker_free(world->worker);
        play(world, SET_PASSWORD, PASSWORD_SET);
        expect_flow(world->result, "[{found: {iterations: 4096}}]");
        mr_json_write(world->requests, 0, &text);
        assert_null(strstr(mr_buf_text(&text), "correct"));
        const MrTree *sent =
                mr_tree_find(world->requests, "AlterUserScramCredentials.upsertions[0]", false);
        assert_int_equal(strlen(mr_tree_get_string(sent, "salted_password")), 88);
}

static void repair(World *world, int code) {
        _cleanup_free_ char *script = mr_strf(
                "{AlterUserScramCredentials: [{results: [{user: a, error_code: %d}]}, {results: "
                "[{user: a}]}], DescribeUserScramCredentials: [{results: [{user: a, "
                "credential_infos: [{mechanism: 2, iterations: 4096}]}]}]}",
                code);

        play(world, "[{kind: Password, name: a, wanted: {password: p, only_if_stored: true}}]",
             script);
        const MrTree *last = mr_tree_get(world->requests, "AlterUserScramCredentials");
        assert_int_equal(tree_count(last, "upsertions"), code == 92);
}

static void a_password_is_repaired_only_if_the_controller_has_one(void **state) {
        World *world = *state;

        repair(world, 92); /* DUPLICATE_RESOURCE */
        expect_flow(world->result, "[{found: {iterations: 4096}}]");
        repair(world, KAFKA_RESOURCE_NOT_FOUND);
        expect_flow(world->result, "[{answer: {}}]");
        repair(world, 33); /* UNSUPPORTED_SASL_MECHANISM, with ZooKeeper */
        expect_flow(world->result, "[{answer: {}}]");
        repair(world, 31);
        expect_words(world, "[0].error", "CLUSTER_AUTHORIZATION_FAILED");
        repair(world, KAFKA_OK);
        expect_words(world, "[0].error", "accepted an invalid deletion");
}

static void expect_hash(const MrTree *sent) {
        _cleanup_free_ char *password = mr_strf("of-%s", mr_tree_get_string(sent, "name"));
        const char *salt_text = mr_tree_get_string(sent, "salt");
        _cleanup_buf_ MrBuf salt = {}, text = {};
        uint8_t salted[SCRAM_SIZE_MAX];

        assert_true(mr_unbase64(salt_text, strlen(salt_text), &salt) >= 0);
        assert_int_equal(scram_salted_password(SCRAM_SHA_512, password, salt.data, salt.size,
                                               SCRAM_ITERATIONS_MIN, salted, NULL),
                         0);
        mr_base64(salted, sizeof(salted), &text);
        assert_string_equal(mr_tree_get_string(sent, "salted_password"), mr_buf_text(&text));
}

/* There are more chunks than the worker gets at a time, and changes between them that need no
 * hash. */
static void passwords_are_hashed_before_their_turn_and_not_mixed_up(void **state) {
        World *world = *state;
        _cleanup_buf_ MrBuf text = {};

        worker_use_cores(world->worker);
        size_t n = worker_threads(world->worker) * 50;
        for (size_t i = 0; i < n; i++)
                mr_buf_printf(&text,
                              "- {kind: Password, name: u%zu, wanted: {password: of-u%zu}}\n"
                              "- {kind: Password, name: empty, wanted: {}}\n"
                              "- {kind: Quota, name: u%zu, wanted: {producer_byte_rate: 1}}\n",
                              i, i, i);
        start(world, mr_buf_text(&text), "{}");
        assert_true(worker_is_busy(world->worker));
        while (world->operation)
                assert_true(sd_event_run(world->event, 60 * 1000 * 1000) >= 0);
        const MrTree *request = mr_tree_get(world->requests, "AlterUserScramCredentials");
        assert_int_equal(tree_count(request, "upsertions"), n);
        MR_TREE_EACH_IN (sent, request, "upsertions")
                expect_hash(sent);
}

static void an_operation_can_be_cancelled_at_any_point(void **state) {
        World *world = *state;

        for (size_t turns = 0; !world->result; turns++) {
                start(world, SET_PASSWORD, PASSWORD_SET);
                for (size_t i = 0; i < turns && world->operation; i++)
                        assert_true(sd_event_run(world->event, 60 * 1000 * 1000) >= 0);
                if (world->operation)
                        on_done(world, NULL);
                fake_broker_free(world->broker);
                world->broker = fake_broker_new(world->event, handle, world);
        }
        expect_flow(world->result, "[{found: {iterations: 4096}}]");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test_setup_teardown(a_long_lag_does_not_look_like_a_deletion, begin,
                                                end),
                cmocka_unit_test_setup_teardown(a_lagging_broker_hides_no_topic, begin, end),
                cmocka_unit_test_setup_teardown(a_change_waits_until_reads_show_it, begin, end),
                cmocka_unit_test_setup_teardown(a_change_deletes_an_option_that_kafka_removed,
                                                begin, end),
                cmocka_unit_test_setup_teardown(an_empty_answer_is_no_empty_cluster, begin, end),
                cmocka_unit_test_setup_teardown(partitions_with_different_factors_are_counted,
                                                begin, end),
                cmocka_unit_test_setup_teardown(a_move_reports_its_target, begin, end),
                cmocka_unit_test_setup_teardown(
                        a_throttle_is_set_before_a_move_and_a_failure_stops_it, begin, end),
                cmocka_unit_test_setup_teardown(results_are_paired_by_name, begin, end),
                cmocka_unit_test_setup_teardown(a_write_follows_the_controller, begin, end),
                cmocka_unit_test_setup_teardown(a_request_that_is_too_large_is_split, begin, end),
                cmocka_unit_test_setup_teardown(a_broken_cluster_gets_only_the_first_batch, begin,
                                                end),
                cmocka_unit_test_setup_teardown(a_flood_of_topics_does_not_wait_for_the_broker,
                                                begin, end),
                cmocka_unit_test_setup_teardown(malformed_changes_send_nothing, begin, end),
                cmocka_unit_test_setup_teardown(a_password_is_neither_sent_nor_returned, begin,
                                                end),
                cmocka_unit_test_setup_teardown(
                        passwords_are_hashed_before_their_turn_and_not_mixed_up, begin, end),
                cmocka_unit_test_setup_teardown(
                        a_password_is_repaired_only_if_the_controller_has_one, begin, end),
                cmocka_unit_test_setup_teardown(an_operation_can_be_cancelled_at_any_point, begin,
                                                end),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
