#include "kafka-fixture.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/clock.h"
#include "kafka/view/view.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

MrTree *json(const char *text) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        MrTree *tree = NULL;

        if (mr_json_read(text, strlen(text), "test", &tree, &err) < 0)
                fail_msg("%s: %s", err.message, text);
        return tree;
}

void expect_text(const MrTree *tree, const char *wanted) {
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(tree, 0, &text);
        assert_string_equal(mr_buf_text(&text), wanted);
}

static MrTree *answer_brokers(const KafkaWorld *world, const char *id_key) {
        _cleanup_free_ char *text =
                mr_strf("{\"cluster_id\":\"c\",\"controller_id\":1,\"brokers\":[]}");
        MrTree *answer = json(text);

        for (int i = 0; i < 3 && !world->is_empty; i++) {
                MrTree *broker = mr_tree_append(mr_tree_get(answer, "brokers"), mr_tree_new_map());
                mr_tree_set_int(broker, id_key, i);
                mr_tree_set_string(broker, "host", "127.0.0.1");
                mr_tree_set_int(broker, "port", fake_broker_port(world->broker));
        }
        return answer;
}

static MrTree *answer_metadata(const KafkaWorld *world) {
        MrTree *answer = answer_brokers(world, "node_id");
        _cleanup_free_ char *topics =
                mr_strf("[{\"name\":\"t\",\"error_code\":%d,\"partitions\":[{\"partition_index\":0,"
                        "\"leader_id\":0,\"replica_nodes\":[0,1,2],\"isr_nodes\":[0,1]}]},"
                        "{\"name\":\"gone\",\"error_code\":3,\"partitions\":[]}]",
                        world->topic_error);

        mr_tree_set(answer, "topics", json(topics));
        return answer;
}

/* What is set for the whole cluster, also where every broker has a value of its own. */
static MrTree *answer_defaults(void) {
        return json("{\"results\":[{\"resource_name\":\"\",\"error_code\":0,\"configs\":["
                    "{\"name\":\"min.insync.replicas\",\"value\":\"3\",\"config_source\":3}]}]}");
}

static MrTree *answer_configs(const KafkaWorld *world, const MrTree *request) {
        const MrTree *resources = mr_tree_get(request, "resources");
        MrTree *answer = json("{\"results\":[]}");

        for (size_t i = 0; i < mr_tree_size(resources); i++) {
                const MrTree *resource = mr_tree_at(resources, i);
                const char *name = mr_tree_get_string(resource, "resource_name");
                bool is_topic = mr_tree_get_int(resource, "resource_type", 0) == 2;
                if (mr_is_empty(name)) {
                        mr_tree_free(answer);
                        return answer_defaults();
                }
                if (mr_tree_get_int(resource, "resource_type", 0) == 8) {
                        mr_tree_append(mr_tree_get(answer, "results"),
                                       json("{\"error_code\":0,\"configs\":["
                                            "{\"name\":\"root\",\"value\":\"INFO\"},"
                                            "{\"name\":\"kafka.log\",\"value\":\"DEBUG\"}]}"));
                        continue;
                }
                _cleanup_free_ char *text = mr_strf(
                        "{\"resource_name\":\"%s\",\"error_code\":%d,\"configs\":["
                        "{\"name\":\"min.insync.replicas\",\"value\":\"2\",\"config_source\":2},"
                        "{\"name\":\"broker.rack\",\"value\":\"r\",\"read_only\":true},"
                        "{\"name\":\"listener.name.a-1.max.connections\",\"value\":\"7\","
                        "\"read_only\":true},"
                        "{\"name\":\"a.password\",\"value\":null,\"is_sensitive\":true},"
                        "{\"name\":\"log.roll.ms\",\"value\":\"4\",\"config_source\":4},"
                        "{\"name\":\"num.io.threads\",\"value\":\"8\",\"config_source\":5}]}",
                        name,
                        mr_streq(name, "gone") ? 3
                        : is_topic             ? world->minimum_error
                                               : 0);
                mr_tree_append(mr_tree_get(answer, "results"), json(text));
        }
        return answer;
}

static MrTree *answer_quotas(const KafkaWorld *world) {
        _cleanup_free_ char *text =
                mr_strf("{\"error_code\":%d,\"entries\":[{\"entity\":[{\"entity_type\":\"user\","
                        "\"entity_name\":null}],\"values\":["
                        "{\"key\":\"consumer_byte_rate\",\"value\":1024},"
                        "{\"key\":\"controller_mutation_rate\",\"value\":0.5}]}]}",
                        world->quota_error);
        return json(text);
}

static MrTree *answer_quorum(const KafkaWorld *world) {
        _cleanup_free_ char *text =
                mr_strf("{\"topics\":[{\"partitions\":[{\"error_code\":%d,\"leader_id\":1,\"leader_"
                        "epoch\":2,"
                        "\"high_watermark\":5,\"current_voters\":[{\"replica_id\":1,"
                        "\"replica_directory_id\":\"AAAAAAAAAAAAAAAAAAAAAQ\","
                        "\"log_end_offset\":5},{\"replica_id\":2,\"replica_directory_id\":"
                        "\"AAAAAAAAAAAAAAAAAAAAAA\",\"log_end_offset\":5}],"
                        "\"observers\":[{\"replica_id\":3,\"replica_directory_id\":"
                        "\"AAAAAAAAAAAAAAAAAAAAAw\",\"log_end_offset\":2},{\"replica_id\":4,"
                        "\"replica_directory_id\":\"AAAAAAAAAAAAAAAAAAAAAA\","
                        "\"log_end_offset\":2}]}]}]}",
                        world->quorum_error);
        return json(text);
}

/* One wrong change makes a request wrong. */
static bool is_refused(const KafkaWorld *world, const MrTree *request) {
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(request, 0, &text);
        return !world->refuses || strstr(mr_buf_text(&text), world->refuses);
}

static MrTree *answer_change(KafkaWorld *world, const MrTree *request, const char *list) {
        _cleanup_free_ char *text =
                mr_strf("{\"%s\":[{\"error_code\":%d,\"error_message\":\"no\"}]}", list,
                        is_refused(world, request) ? world->alter_error : 0);

        mr_tree_free(world->last);
        world->last = mr_tree_copy(request);
        return json(text);
}

static MrTree *answer_alone(KafkaWorld *world, const MrTree *request) {
        _cleanup_free_ char *text = mr_strf("{\"error_code\":%d,\"error_message\":\"%s\"}",
                                            is_refused(world, request) ? world->alter_error : 0,
                                            world->message ? world->message : "no");

        mr_tree_free(world->last);
        world->last = mr_tree_copy(request);
        return json(text);
}

static MrTree *handle(FakeBroker *broker, KafkaApi api, const MrTree *request, void *userdata) {
        KafkaWorld *world = userdata;

        (void) broker;
        switch (api) {
        case KAFKA_DESCRIBE_CLUSTER:
                return answer_brokers(world, "broker_id");
        case KAFKA_METADATA:
                return answer_metadata(world);
        case KAFKA_DESCRIBE_CONFIGS:
                return world->is_silent ? NULL : answer_configs(world, request);
        case KAFKA_DESCRIBE_QUORUM:
                return answer_quorum(world);
        case KAFKA_INCREMENTAL_ALTER_CONFIGS:
                return answer_change(world, request, "responses");
        case KAFKA_DESCRIBE_CLIENT_QUOTAS:
                return answer_quotas(world);
        case KAFKA_ALTER_CLIENT_QUOTAS:
                return answer_change(world, request, "entries");
        case KAFKA_UPDATE_FEATURES:
        case KAFKA_UNREGISTER_CONTROLLER:
        case KAFKA_UNREGISTER_BROKER:
        case KAFKA_ADD_RAFT_VOTER:
        case KAFKA_REMOVE_RAFT_VOTER:
                return answer_alone(world, request);
        case KAFKA_LIST_PARTITION_REASSIGNMENTS:
                return flow(world->reassignments ?: "{}");
        case KAFKA_LIST_GROUPS:
        case KAFKA_LIST_OFFSETS:
                return mr_tree_new_map();
        case KAFKA_DESCRIBE_LOG_DIRS:
                return answer_change(world, request, "results");
        default:
                return NULL;
        }
}

int kafka_fixture_begin(void **state) {
        KafkaWorld *world = mr_new(KafkaWorld, 1);

        sd_event_new(&world->event);
        world->broker = fake_broker_new(world->event, handle, world);
        KafkaAddress address = {
                .host = "127.0.0.1", .port = fake_broker_port(world->broker), .node_id = -1};
        KafkaClientArgs args = {.addresses = &address, .n_addresses = 1};
        assert_int_equal(kafka_client_new(world->event, &args, &world->client, NULL), 0);
        *state = world;
        return 0;
}

int kafka_fixture_end(void **state) {
        KafkaWorld *world = *state;

        kafka_client_free(world->client);
        fake_broker_free(world->broker);
        sd_event_unref(world->event);
        mr_tree_free(world->view);
        mr_tree_free(world->last);
        free(world->error);
        free(world);
        return 0;
}

void run(KafkaWorld *world) {
        for (world->is_done = false; !world->is_done;)
                assert_true(sd_event_run(world->event, 10 * 1000 * 1000) > 0);
}

static void on_seen(void *userdata, MrTree *take_view) {
        KafkaWorld *world = userdata;

        mr_tree_free(world->view);
        world->view = take_view;
        world->is_done = true;
}

/* A view gives each broker 3 s. If this process stood still for so long, it looks again. */
void look_with(KafkaWorld *world, unsigned questions) {
        for (int i = 0; i < 3; i++) {
                uint64_t begun;

                /* The timers count from the last turn of the loop. */
                assert_true(sd_event_now(world->event, CLOCK_MONOTONIC, &begun) >= 0);
                KafkaView *view = kafka_view_new(world->client, questions, on_seen, world);
                run(world);
                kafka_view_free(view);
                if (now_usec() - begun < 3000000)
                        return;
        }
        fail_msg("each look waits for a timeout");
}

MrTree *flow(const char *text) {
        _cleanup_(mr_tree_freep) MrTree *documents = NULL;

        if (mr_yaml_read(text, strlen(text), NULL, &documents, NULL, NULL) < 0)
                fail_msg("not YAML: %s", text);
        return mr_tree_copy(mr_tree_at(documents, 0));
}

void expect_flow(const MrTree *tree, const char *wanted) {
        _cleanup_(mr_tree_freep) MrTree *parsed = flow(wanted);
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(parsed, 0, &text);
        expect_text(tree, mr_buf_text(&text));
}
