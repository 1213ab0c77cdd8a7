#pragma once

/* Operations on entities against a broker that answers from a script. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "kafka/entities/entities.h"
#include "kafka/trees.h"
#include "kafka/wire/errors.h"
#include "unit/kafka/kafka-fixture.h"

#define ID "bWlsbHJhY2UtdGVzdC0wMQ"
#define CLUSTER "cluster_id: c, brokers: [{}]"
#define TOPIC                                                                                      \
        "{" CLUSTER ", topics: [{name: t, topic_id: " ID                                           \
        ", partitions: [{replica_nodes: [0], isr_nodes: [0]}]}]}"
#define NO_TOPIC "{" CLUSTER ", topics: [{name: t, error_code: 3}]}"
#define CONFIG(value)                                                                              \
        "{results: [{resource_name: t, configs: [{name: k, value: " value ", config_source: "      \
        "1}]}]}"
#define BODY(value) "{id: " ID ", partitions: 1, replicas: 1, config: {k: " value "}}"

typedef struct World {
        sd_event *event;
        FakeBroker *broker;
        KafkaClient *client;
        Worker *worker;
        KafkaEntities *operation;
        MrTree *script;   /* {REQUEST: [answer, …]}; the last answer repeats; null hangs up */
        MrTree *requests; /* {REQUEST: the last body} */
        MrTree *result;
        bool keeps_client;
} World;

/* Like a KRaft controller with num.partitions=100. */
static inline MrTree *create_topics(const MrTree *request) {
        MrTree *answer = mr_tree_new_map();

        MR_TREE_EACH_IN (topic, request, "topics") {
                MrTree *result =
                        tree_add_named(answer, "topics", "name", mr_tree_get_string(topic, "name"));
                mr_tree_set_int(result, "error_code", tree_count(request, "topics") > 100 ? 44 : 0);
                mr_tree_set_int(result, "num_partitions", 100);
        }
        return answer;
}

static inline MrTree *handle(FakeBroker *broker, KafkaApi api, const MrTree *request,
                             void *userdata) {
        World *world = userdata;
        MrTree *answers = mr_tree_get(world->script, kafka_message(api)->name);
        _cleanup_free_ char *cluster =
                mr_strf("{cluster_id: c, controller_id: 0, brokers: [{host: 127.0.0.1, port: %u}]}",
                        fake_broker_port(broker));

        mr_tree_set(world->requests, kafka_message(api)->name, mr_tree_copy(request));
        if (api == KAFKA_API_VERSIONS)
                return NULL;
        if (!answers)
                return api == KAFKA_CREATE_TOPICS      ? create_topics(request)
                       : api == KAFKA_DESCRIBE_CLUSTER ? flow(cluster)
                                                       : mr_tree_new_map();
        MrTree *answer = mr_tree_copy(mr_tree_at(answers, 0));
        if (mr_tree_size(answers) > 1)
                mr_tree_remove_at(answers, 0);
        if (mr_tree_type(answer) == MR_TREE_MAP)
                return answer;
        fake_broker_hang_up(broker);
        return mr_tree_free(answer);
}

static inline int begin(void **state) {
        World *world = *state = mr_new(World, 1);

        sd_event_new(&world->event);
        world->broker = fake_broker_new(world->event, handle, world);
        world->requests = mr_tree_new_map();
        return worker_new(world->event, &world->worker, NULL);
}

static inline int end(void **state) {
        World *world = *state;

        worker_free(world->worker);
        fake_broker_free(world->broker);
        sd_event_unref(world->event);
        mr_tree_free(world->script);
        mr_tree_free(world->requests);
        mr_tree_free(world->result);
        free(world);
        return 0;
}

static inline void on_done(void *userdata, MrTree *take_result) {
        World *world = userdata;

        assert_non_null(world->operation);
        world->result = take_result;
        world->operation = kafka_entities_free(world->operation);
        if (!world->keeps_client)
                world->client = kafka_client_free(world->client);
}

/* A list is changed, a map is described. */
static inline void start(World *world, const char *text, const char *script) {
        _cleanup_(mr_tree_freep) MrTree *input = flow(text);
        KafkaAddress address = {"127.0.0.1", fake_broker_port(world->broker), NULL, -1};

        world->result = mr_tree_free(world->result);
        mr_tree_free(world->script);
        world->script = flow(script);
        if (!world->client)
                assert_int_equal(kafka_client_new(world->event, &(KafkaClientArgs){&address, 1},
                                                  &world->client, NULL),
                                 0);
        world->operation =
                mr_tree_type(input) == MR_TREE_LIST
                        ? kafka_entities_change(world->client, world->worker, input, on_done, world)
                        : kafka_entities_describe(world->client, input, on_done, world);
}

static inline void play(World *world, const char *text, const char *script) {
        for (start(world, text, script); world->operation;)
                assert_true(sd_event_run(world->event, 60 * 1000 * 1000) >= 0);
}

static inline void expect_words(const World *world, const char *path, const char *words) {
        const char *text = mr_tree_string(mr_tree_find(world->result, path, false));

        if (!text || !strstr(text, words))
                expect_text(world->result, words);
}
