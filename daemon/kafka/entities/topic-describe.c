/* Describes topics. Every response is reduced while it is decoded. */

#include "kafka/entities/topic.h"
#include "kafka/view/stranded.h"

#define SOURCE_TOPIC 1
#define TOPICS_A_REQUEST 500U

const CodecFilter topic_own_configs = {
        .list = "configs", .key = "config_source", .value = SOURCE_TOPIC};

bool topic_is_throttle_key(const char *key) {
        return mr_streq(key, THROTTLED_LEADERS) || mr_streq(key, THROTTLED_FOLLOWERS);
}

/* Early releases of Kafka 4 keep the options that they no longer know, and describe them without a
 * value. They refuse every change that does not delete those (KAFKA-19851). */
static bool is_removed_option(const char *key, const MrTree *entry) {
        return key && !mr_tree_get_string(entry, "value") &&
               mr_matches(key, "message\\.(format\\.version|timestamp\\.difference\\.max\\.ms|"
                               "downconversion\\.enable)");
}

void topic_set_configs(MrTree *body, const MrTree *result) {
        MrTree *config = mr_tree_set(body, "config", mr_tree_new_map());

        MR_TREE_EACH_IN (entry, result, "configs") {
                const char *key = mr_tree_get_string(entry, "name");
                if (is_removed_option(key, entry))
                        mr_tree_set_bool(mr_tree_need_map(body, "obsolete"), key, true);
                else if (!topic_is_throttle_key(key))
                        tree_carry(config, key, entry, "value");
                else if (!mr_is_empty(mr_tree_get_string(entry, "value")))
                        mr_tree_set_bool(body, "throttled", true);
        }
}

void topic_note_moves(KafkaEntities *operation, const MrTree *response) {
        MrTree *moves = mr_tree_need_map(operation->notes, "moves");

        MR_TREE_EACH_IN (topic, response, "topics")
                MR_TREE_EACH_IN (partition, topic, "partitions")
                        mr_tree_set(mr_tree_need_map(moves, mr_tree_get_string(topic, "name")),
                                    NUMBER_KEY(mr_tree_get_int(partition, "partition_index", 0)),
                                    mr_tree_share(partition));
}

const MrTree *topic_moves(const KafkaEntities *operation, const char *name) {
        return mr_tree_get(mr_tree_get(operation->notes, "moves"), name);
}

/* A user with rights on topics only cannot list reassignments, but can still manage its topics. */
static void on_moves(KafkaJob *job, const KafkaAnswer *answer) {
        if (answer->err && answer->err->kind == MR_DENIED)
                return;
        if (!entities_kind_failed(job, answer->err))
                topic_note_moves(job->owner, answer->response);
}

static void ask_moves(KafkaJob *job) {
        kafka_job_ask(job, (KafkaRequest){KAFKA_LIST_PARTITION_REASSIGNMENTS, KAFKA_CONTROLLER},
                      on_moves);
}

/* A moving partition lists its old and its new replicas. Asking before and after the metadata
 * catches a move that starts or ends in between, which would look like more replicas. */
static void ask_moves_again(KafkaJob *job) {
        if (mr_tree_size(((KafkaEntities *) job->owner)->found) > 0)
                ask_moves(job);
}

/* {NAME: body} or {NAME: {error_code}} */
static MrTree *reduce_topic(const MrTree *topic) {
        MrTree *reduced = mr_tree_new_map();
        MrTree *body = mr_tree_need_map(reduced, mr_tree_get_string(topic, "name"));
        size_t replicas = 0;

        if (kafka_error_code(topic) != KAFKA_OK) {
                tree_carry(body, "error_code", topic, "error_code");
                return reduced;
        }
        MR_TREE_EACH_IN (partition, topic, "partitions")
                if (partition_at == 0 || tree_count(partition, "replica_nodes") < replicas)
                        replicas = tree_count(partition, "replica_nodes");
        MR_TREE_EACH_IN (partition, topic, "partitions")
                tree_increase(mr_tree_need_map(body, "factors"),
                              NUMBER_KEY((int64_t) tree_count(partition, "replica_nodes")), 1);
        MR_TREE_EACH_IN (partition, topic, "partitions") {
                kafka_count_offline(partition, body);
                if (tree_count(partition, "isr_nodes") < tree_count(partition, "replica_nodes"))
                        tree_increase(body, "under_replicated", 1);
        }
        if (tree_count(body, "factors") < 2)
                mr_tree_remove(body, "factors");
        tree_carry(body, "id", topic, "topic_id");
        mr_tree_set_int(body, "partitions", (int64_t) tree_count(topic, "partitions"));
        mr_tree_set_int(body, "replicas", (int64_t) replicas);
        if (mr_tree_get_bool(topic, "is_internal", false))
                mr_tree_set_bool(body, "internal", true);
        return reduced;
}

static void on_metadata(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaEntities *operation = job->owner;

        if (entities_kind_failed(job, answer->err))
                return;
        /* The client may have reconnected since the first request. */
        if (tree_count(answer->response, "brokers") == 0 ||
            !mr_tree_equal(mr_tree_get(answer->response, "cluster_id"),
                           mr_tree_get(operation->result, "id"))) {
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                (void) mr_fail(&err, MR_TRANSIENT, NULL,
                               "the broker has no metadata of this cluster");
                (void) entities_kind_failed(job, &err);
                return;
        }
        MR_TREE_EACH_IN (topic, answer->response, "topics") {
                const char *name = mr_tree_key(topic, 0);
                int64_t code = kafka_error_code(mr_tree_at(topic, 0));
                if (!entities_is_asked(operation, name))
                        continue;
                if (code == KAFKA_OK)
                        mr_tree_set(operation->found, name, mr_tree_share(mr_tree_at(topic, 0)));
                else if (code != KAFKA_UNKNOWN_TOPIC && code != KAFKA_INVALID_TOPIC)
                        entities_set_unreadable(operation, name, mr_tree_at(topic, 0));
        }
}

/* The next key of a map for the request that is being built; NULL when it is complete. */
static const char *next_name(KafkaJob *job, const MrTree *map, const MrTree *request) {
        if (job->cursor >= mr_tree_size(map))
                return NULL;
        if (mr_tree_size(mr_tree_at(request, 0)) < TOPICS_A_REQUEST)
                return mr_tree_key(map, job->cursor++);
        kafka_job_repeat(job, 0);
        return NULL;
}

/* Named topics are always asked for by name: a list of all hides those that are denied. */
static void ask_metadata(KafkaJob *job) {
        static const CodecFilter filter = {.list = "topics", .reduce = reduce_topic};
        const KafkaEntities *operation = job->owner;
        MrTree *body = mr_tree_new_map();

        for (const char *name; (name = next_name(job, operation->names, body));)
                tree_add_named(body, "topics", "name", name);
        mr_tree_set_bool(body, "allow_auto_topic_creation", false);
        kafka_job_ask(job, (KafkaRequest){KAFKA_METADATA, KAFKA_ANY, body, .filter = &filter},
                      on_metadata);
}

static void on_configs(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaEntities *operation = job->owner;

        if (entities_kind_failed(job, answer->err))
                return;
        MR_TREE_EACH_IN (result, answer->response, "results") {
                const char *name = mr_tree_get_string(result, "resource_name");
                MrTree *body = mr_tree_get(operation->found, name);
                if (!body)
                        continue;
                if (kafka_error_code(result) == KAFKA_OK)
                        topic_set_configs(body, result);
                else if (kafka_error_code(result) == KAFKA_UNKNOWN_TOPIC)
                        entities_set_behind(operation, name);
                else
                        entities_set_unreadable(operation, name, result);
        }
}

static void ask_configs(KafkaJob *job) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        const KafkaEntities *operation = job->owner;

        for (const char *name; (name = next_name(job, operation->found, body));)
                if (!mr_tree_get(mr_tree_get(operation->found, name), "error"))
                        configs_add_resource(body, CONFIGS_OF_TOPIC, name);
        if (mr_tree_size(body) > 0)
                kafka_job_ask(job,
                              (KafkaRequest){KAFKA_DESCRIBE_CONFIGS, KAFKA_ANY, TAKE(body),
                                             .filter = &topic_own_configs},
                              on_configs);
}

/* Without the right to alter a topic, the broker's word has to do. */
static void on_confirmed(KafkaJob *job, const KafkaAnswer *answer) {
        if (entities_kind_failed(job, answer->err))
                return;
        MR_TREE_EACH_IN (result, answer->response, "results") {
                const char *name = mr_tree_get_string(result, "name");
                int64_t code = kafka_error_code(result);
                if (code == KAFKA_INVALID_PARTITIONS)
                        entities_set_behind(job->owner, name);
                else if (code != KAFKA_UNKNOWN_TOPIC && code != KAFKA_INVALID_TOPIC &&
                         code != KAFKA_TOPIC_DENIED)
                        entities_set_unreadable(job->owner, name, result);
        }
}

/* Only writes reach the controller. A dry run of growing a topic to no partitions changes nothing,
 * and its error tells whether the topic exists. */
static void confirm_missing(KafkaJob *job) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        const KafkaEntities *operation = job->owner;

        for (const char *name; (name = next_name(job, operation->names, body));)
                if (!mr_tree_get(operation->found, name))
                        mr_tree_set_int(tree_add_named(body, "topics", "name", name), "count", 0);
        if (mr_tree_size(body) == 0)
                return;
        mr_tree_set_bool(body, "validate_only", true);
        kafka_job_ask(job, (KafkaRequest){KAFKA_CREATE_PARTITIONS, KAFKA_CONTROLLER, TAKE(body)},
                      on_confirmed);
}

static void complete(KafkaJob *job) {
        KafkaEntities *operation = job->owner;

        MR_TREE_EACH (body, operation->found) {
                const char *name = mr_tree_key(operation->found, body_at);
                const MrTree *moves = topic_moves(operation, name), *move = mr_tree_at(moves, 0);
                if (mr_tree_get(body, "error"))
                        continue;
                if (!mr_tree_get(body, "config"))
                        entities_set_unreadable(operation, name, NULL);
                else if (move) {
                        mr_tree_set_int(body, "moving", (int64_t) mr_tree_size(moves));
                        mr_tree_set_int(body, "replicas",
                                        (int64_t) (tree_count(move, "replicas") -
                                                   tree_count(move, "removing_replicas")));
                }
        }
}

const KafkaStage topic_describe[] = {
        {ask_moves},
        {ask_metadata},
        {ask_moves_again},
        {ask_configs},
        {confirm_missing},
        {complete},
        {},
};

/* --- the kind Limits */

static void on_limits(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaEntities *operation = job->owner;

        if (entities_kind_failed(job, answer->err))
                return;
        MR_TREE_EACH_IN (result, answer->response, "results") {
                const char *name = mr_tree_get_string(result, "resource_name");
                if (!mr_tree_get(operation->found, name))
                        continue;
                MrTree *body = mr_tree_set(operation->found, name, mr_tree_new_map());
                MR_TREE_EACH_IN (entry, result, "configs")
                        tree_carry(body, mr_tree_get_string(entry, "name"), entry, "value");
                if (kafka_error_code(result) != KAFKA_OK &&
                    kafka_error_code(result) != KAFKA_UNKNOWN_TOPIC)
                        entities_set_unreadable(operation, name, result);
        }
}

static void ask_limits(KafkaJob *job) {
        static const char *const keys[] = {"cleanup.policy",        "delete.retention.ms",
                                           "max.compaction.lag.ms", "max.message.bytes",
                                           "min.compaction.lag.ms", "retention.bytes",
                                           "retention.ms"};
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map(), *list = mr_tree_new_list();
        const KafkaEntities *operation = job->owner;

        for (size_t i = 0; i < MR_ELEMENTS(keys); i++)
                mr_tree_append(list, mr_tree_new_string(keys[i]));
        for (const char *name; (name = next_name(job, operation->found, body));)
                mr_tree_set(configs_add_resource(body, CONFIGS_OF_TOPIC, name),
                            "configuration_keys", mr_tree_share(list));
        if (mr_tree_size(body) > 0)
                kafka_job_ask(job, (KafkaRequest){KAFKA_DESCRIBE_CONFIGS, KAFKA_ANY, TAKE(body)},
                              on_limits);
}

const EntityKind entity_limits = {
        .name = "Limits",
        .describe = (const KafkaStage[]){{ask_metadata}, {ask_limits}, {}},
};
