/* A look at a cluster: what is seen of it, and that half a look is none. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "kafka/view/stranded.h"
#include "kafka/view/view.h"
#include "sdk/alloc.h"
#include "sdk/str.h"
#include "unit/kafka/kafka-fixture.h"

static void on_seen(void *userdata, MrTree *take_view) {
        KafkaWorld *world = userdata;

        mr_tree_free(world->view);
        world->view = take_view;
        world->is_done = true;
}

static void look(KafkaWorld *world) {
        look_with(world, 0);
}

static void a_cluster_with_kraft(void **state) {
        KafkaWorld *world = *state;

        look(world);
        mr_tree_remove(world->view, "brokers");
        expect_text(
                world->view,
                "{\"cluster_id\":\"c\",\"configs\":{"
                "\"0\":{\"listener.name.a-1.max.connections\":\"7\",\"log.roll.ms\":\"4\",\"min."
                "insync.replicas\":\"2\","
                "\"num.io.threads\":\"8\"},"
                "\"1\":{\"listener.name.a-1.max.connections\":\"7\",\"log.roll.ms\":\"4\",\"min."
                "insync.replicas\":\"2\","
                "\"num.io.threads\":\"8\"},"
                "\"2\":{\"listener.name.a-1.max.connections\":\"7\",\"log.roll.ms\":\"4\",\"min."
                "insync.replicas\":\"2\","
                "\"num.io.threads\":\"8\"}},\"controller\":1,"
                "\"observers\":{\"3\":{\"directory\":\"AAAAAAAAAAAAAAAAAAAAAw\",\"lag\":3},"
                "\"4\":{\"lag\":3}},"
                "\"overrides\":{\"\":{\"min.insync.replicas\":\"3\"},"
                "\"0\":{\"min.insync.replicas\":\"2\"},\"1\":{\"min.insync."
                "replicas\":\"2\"},"
                "\"2\":{\"min.insync.replicas\":\"2\"}},"
                "\"partitions\":{\"blocked_counts\":{\"0\":1,\"1\":1},"
                "\"blocked_led_by\":{\"0\":{\"0\":1},\"1\":{\"0\":1}},"
                "\"blocking\":{\"0\":[\"t-0: 2 of 3 in sync, needs 2\"],\"1\":[\"t-0: 2 of 3 in "
                "sync, needs 2\"]},"
                "\"hosted\":{\"0\":1,\"1\":1,\"2\":1},\"not_in_sync\":{\"2\":1},\"offline\":0,"
                "\"only_here\":{},\"topics\":{\"0\":{\"t\":1},\"1\":{\"t\":1},\"2\":{\"t\":1}},"
                "\"total\":1,"
                "\"under_replicated\":1,\"unwell\":{\"under_replicated\":{\"t\":1}}},"
                "\"quorum\":{\"leader\":1,\"leader_epoch\":2,\"voters\":{\"1\":{\"lag\":0,"
                "\"last_caught_up_ms\":-1},\"2\":{\"lag\":0,\"last_caught_up_ms\":-1}}},"
                "\"read\":{\"0\":{\"log.roll.ms\":\"4\"},\"1\":{\"log.roll.ms\":\"4\"},\"2\":{"
                "\"log.roll.ms\":\"4\"}},"
                "\"voters\":{\"\":{\"1/AAAAAAAAAAAAAAAAAAAAAQ\":\"votes\"}}}");
}

/* A controller that began anew: its former disk is listed for minutes, whether the new one votes
 * yet or not. */
static void a_disk_that_is_gone_follows_nobody(void **state _unused_) {
#define REPLICA(directory, asked)                                                                  \
        "{\"replica_id\": 2, \"replica_directory_id\": \"" directory                               \
        "\", \"log_end_offset\": 5, \"last_fetch_timestamp\": " asked "}"
#define QUORUM(voters, observers)                                                                  \
        "{\"topics\": [{\"partitions\": [{\"high_watermark\": 5, \"current_voters\": [" voters     \
        "], \"observers\": [" observers "]}]}]}"
        static const struct {
                const char *quorum, *follows;
        } cases[] = {
                {QUORUM("", REPLICA("new", "200") ", " REPLICA("old", "100")), "new"},
                {QUORUM("", REPLICA("old", "100") ", " REPLICA("new", "200")), "new"},
                {QUORUM(REPLICA("new", "200"), REPLICA("old", "100")), NULL},
                {QUORUM(REPLICA("old", "100"), REPLICA("new", "200")), "new"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(mr_tree_freep) MrTree *quorum = NULL, *view = mr_tree_new_map();
                assert_int_equal(
                        mr_json_read(cases[i].quorum, strlen(cases[i].quorum), "q", &quorum, NULL),
                        0);
                kafka_view_members(quorum, view);
                const char *follows = mr_tree_get_string(
                        mr_tree_get(mr_tree_get(view, "observers"), "2"), "directory");
                assert_true(mr_streq(follows, cases[i].follows));
        }
}

static void an_observer_that_no_longer_fetches_has_not_caught_up(void **state _unused_) {
#define LEADER "{\"replica_id\": 1, \"last_fetch_timestamp\": 60000}"
        _cleanup_(mr_tree_freep)
                MrTree *silent = mr_json_parse(QUORUM(LEADER, REPLICA("d", "50000"))),
                       *live = mr_json_parse(QUORUM(LEADER, REPLICA("d", "59500"))),
                       *view = mr_tree_new_map();

        kafka_view_members(silent, view);
        const MrTree *seen = mr_tree_get(mr_tree_get(view, "observers"), "2");
        assert_int_equal(mr_tree_get_int(seen, "lag", 0), -1);
        kafka_view_members(live, view);
        assert_int_equal(mr_tree_get_int(seen, "lag", -1), 0);
        assert_int_equal(mr_tree_get_int(seen, "last_fetch_ms", 0), 59500);
}

static void a_silent_observer_is_listed_although_kafka_3_8_names_no_directory(
        void **state _unused_) {
        _cleanup_(mr_tree_freep)
                MrTree *quorum = mr_json_parse(QUORUM(
                               LEADER, "{\"replica_id\": 2, \"last_fetch_timestamp\": 50000}")),
                       *view = mr_tree_new_map();

        kafka_view_members(quorum, view);
        const MrTree *seen = mr_tree_get(mr_tree_get(view, "observers"), "2");
        assert_int_equal(mr_tree_get_int(seen, "lag", 0), -1);
        assert_null(mr_tree_get(seen, "directory"));
}

static void a_cluster_with_zookeeper_has_no_quorum(void **state) {
        KafkaWorld *world = *state;

        fake_broker_unlearn(world->broker, KAFKA_DESCRIBE_QUORUM);
        look(world);
        assert_null(mr_tree_get(world->view, "quorum"));
        assert_null(mr_tree_get(world->view, "error"));
        assert_int_equal(mr_tree_size(mr_tree_get(world->view, "brokers")), 3);
}

static void a_replica_that_is_being_added_is_not_missing(void **state) {
        KafkaWorld *world = *state;

        world->reassignments =
                "topics: [{name: t, partitions: [{partition_index: 0, adding_replicas: [2]}]}]";
        look(world);
        expect_text(mr_tree_find(world->view, "partitions.not_in_sync", false), "{}");
        expect_text(mr_tree_find(world->view, "partitions.under_replicated", false), "0");
        expect_flow(mr_tree_find(world->view, "partitions.blocked_counts", false),
                    "{'0': 1, '1': 1}");
}

static void a_replica_stays_missing_if_reassignments_cannot_be_listed(void **state) {
        KafkaWorld *world = *state;

        world->reassignments = "error_code: 31";
        look(world);
        expect_flow(mr_tree_find(world->view, "partitions.not_in_sync", false), "'2': 1");
}

static void expect_error(KafkaWorld *world, const char *text) {
        look(world);
        const char *error = mr_tree_get_string(world->view, "error");
        assert_non_null(error);
        if (!strstr(error, text))
                fail_msg("%s", error);
        assert_int_equal(mr_tree_size(world->view), 1);
}

static void half_a_look_is_no_look(void **state) {
        KafkaWorld *world = *state;

        world->minimum_error = 29;
        expect_error(world, "TOPIC_AUTHORIZATION_FAILED");
        world->minimum_error = 0;
        world->topic_error = 5;
        expect_error(world, "LEADER_NOT_AVAILABLE");
        world->topic_error = 0;
        world->quorum_error = 41;
        expect_error(world, "NOT_CONTROLLER");
        world->quorum_error = 0;
        look(world);
        assert_null(mr_tree_get(world->view, "error"));
        world->is_empty = true;
        expect_error(world, "no broker is registered");
}

static void freed_while_it_looks(void **state) {
        KafkaWorld *world = *state;

        world->is_silent = true;
        KafkaView *view = kafka_view_new(world->client, 0, on_seen, world);
        while (fake_broker_asked(world->broker, KAFKA_DESCRIBE_CONFIGS) == 0)
                assert_true(sd_event_run(world->event, 60 * 1000 * 1000) > 0);
        kafka_view_free(view);
        world->is_silent = false;
        world->client = kafka_client_free(world->client);
        assert_false(world->is_done);
}

static void the_client_freed_first_ends_the_look(void **state) {
        KafkaWorld *world = *state;
        KafkaView *view = kafka_view_new(world->client, 0, on_seen, world);

        world->client = kafka_client_free(world->client);
        assert_true(world->is_done);
        assert_non_null(strstr(mr_tree_get_string(world->view, "error"), "closed"));
        kafka_view_free(view);
}

static void loggers_and_quotas_when_asked_for(void **state) {
        KafkaWorld *world = *state;

        look(world);
        assert_null(mr_tree_get(world->view, "loggers"));
        assert_null(mr_tree_get(world->view, "quotas"));
        look_with(world, KAFKA_ASK_LOGGERS | KAFKA_ASK_QUOTAS);
        assert_null(mr_tree_get(world->view, "error"));
        expect_text(mr_tree_find(world->view, "loggers.1", false),
                    "{\"kafka.log\":\"DEBUG\",\"root\":\"INFO\"}");
        expect_text(mr_tree_get(world->view, "quotas"),
                    "{\"\":{\"consumer_byte_rate\":\"1024\",\"controller_mutation_rate\":\"0.5\","
                    "\"producer_byte_rate\":null,\"request_percentage\":null}}");
        world->quota_error = 31;
        look_with(world, KAFKA_ASK_QUOTAS);
        assert_non_null(
                strstr(mr_tree_get_string(world->view, "error"), "CLUSTER_AUTHORIZATION_FAILED"));
}

/* They do not know the requests a look at brokers begins with. */
static void controllers_tell_who_is_registered(void **state) {
        KafkaWorld *world = *state;

        fake_broker_unlearn(world->broker, KAFKA_METADATA);
        look_with(world, KAFKA_ASK_CONTROLLERS);
        expect_text(world->view,
                    "{\"controllers\":{\"\":{\"0\":\"registered\",\"1\":\"registered\","
                    "\"2\":\"registered\"}}}");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, kafka_fixture_begin, kafka_fixture_end)

static void a_backlog_is_known_only_with_all_its_offsets(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *metadata =
                flow("topics: [{name: t, partitions: [{partition_index: 0, leader_id: 0, "
                     "replica_nodes: [1, 0, 2], isr_nodes: [0]}, {partition_index: 1, leader_id: "
                     "0, replica_nodes: [1, 0, 2], isr_nodes: [0]}]}]");
        _cleanup_(mr_tree_freep) MrTree *brokers = flow("{'0': {}, '1': {}, '2': {}}");
        _cleanup_(mr_tree_freep) MrTree *lagging = kafka_view_lagging(metadata, brokers);

        for (int id = 0; id < 3; id++) {
                _cleanup_free_ char *text =
                        mr_strf("topics: [{name: t, partitions: [{partition_index: 0, offset: %d}, "
                                "{partition_index: 1, offset: %d, error_code: %d}]}]",
                                id ? 10 : 50, id ? 7 : 9, id == 2 ? 6 : 0);
                _cleanup_(mr_tree_freep) MrTree *answer = flow(text);
                kafka_view_ends(answer, id, lagging);
        }
        _cleanup_(mr_tree_freep) MrTree *behind = kafka_view_behind(lagging);
        expect_flow(behind, "'1': 42");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_backlog_is_known_only_with_all_its_offsets),
                TEST(a_cluster_with_kraft),
                cmocka_unit_test(a_disk_that_is_gone_follows_nobody),
                cmocka_unit_test(an_observer_that_no_longer_fetches_has_not_caught_up),
                cmocka_unit_test(a_silent_observer_is_listed_although_kafka_3_8_names_no_directory),
                TEST(a_cluster_with_zookeeper_has_no_quorum),
                TEST(a_replica_that_is_being_added_is_not_missing),
                TEST(a_replica_stays_missing_if_reassignments_cannot_be_listed),
                TEST(half_a_look_is_no_look),
                TEST(freed_while_it_looks),
                TEST(the_client_freed_first_ends_the_look),
                TEST(loggers_and_quotas_when_asked_for),
                TEST(controllers_tell_who_is_registered),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
