/* Creates, configures, grows and deletes topics. */

#include "kafka/entities/topic.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

#define BROKER_DEFAULT (-1)

static char *without_blanks(const char *text) {
        MrBuf buf = {};

        for (; *text; text++)
                if (!isspace((unsigned char) *text))
                        mr_buf_putc(&buf, *text);
        return mr_buf_take(&buf);
}

/* Kafka parses a value and reports it in its own spelling. */
static bool is_same_value(const char *wanted, const char *reported) {
        if (!wanted || !reported || mr_streq(wanted, reported))
                return mr_streq(wanted, reported);
        _cleanup_free_ char *text = without_blanks(wanted);
        char *end = NULL, *other_end = NULL;
        int64_t a, b;

        if (mr_streq(reported, "true") || mr_streq(reported, "false"))
                return strcasecmp(text, reported) == 0;
        if (mr_parse_int(reported, &b) == 0)
                return mr_parse_int(text, &a) == 0 && a == b;
        return mr_streq(text, reported) ||
               (*text && *reported && strtod(text, &end) == strtod(reported, &other_end) && !*end &&
                !*other_end);
}

static int prepare_number(EntityChange *change, const char *key, int64_t max, MrError *err) {
        const MrTree *value = mr_tree_get(change->wanted, key);

        if (mr_tree_type(value) != MR_TREE_NULL &&
            (mr_tree_int(value, 0) < 1 || mr_tree_int(value, 0) > max))
                return mr_fail(err, MR_INVALID, key, "must be a number from 1 to %" PRId64, max);
        tree_carry(change->now, key, change->wanted, key);
        return 0;
}

static int prepare_config(EntityChange *change, MrError *err) {
        const MrTree *wanted = mr_tree_get(change->wanted, "config");
        MrTree *config = mr_tree_set(change->now, "config", mr_tree_new_map());

        if (mr_tree_type(wanted) != MR_TREE_NULL && mr_tree_type(wanted) != MR_TREE_MAP)
                return mr_fail(err, MR_INVALID, "config", "must be a map");
        MR_TREE_EACH (value, wanted) {
                _cleanup_buf_ MrBuf text = {};
                const char *key = mr_tree_key(wanted, value_at);
                const char *found = mr_tree_get_string(mr_tree_get(change->found, "config"), key);
                if (!mr_tree_text(value, &text))
                        return mr_fail(err, MR_INVALID, key,
                                       "must be a string, a number or a boolean");
                if (!topic_is_throttle_key(key))
                        mr_tree_set_string(config, key,
                                           is_same_value(mr_buf_text(&text), found)
                                                   ? found
                                                   : mr_buf_text(&text));
        }
        return 0;
}

static int prepare(EntityChange *change, MrError *err) {
        int64_t before = mr_tree_get_int(change->found, "partitions", 0);
        int64_t after = mr_tree_get_int(change->wanted, "partitions", before);

        if (!change->wanted && !mr_tree_get_string(change->found, "id"))
                return mr_fail(err, MR_INVALID, NULL,
                               "a topic is deleted by its id, which is not known");
        if (!change->wanted)
                return 0;
        change->now = change->found ? mr_tree_copy(change->found) : mr_tree_new_map();
        mr_tree_remove(change->now, "obsolete");
        if (prepare_number(change, "partitions", INT32_MAX, err) < 0 ||
            prepare_number(change, "replicas", INT16_MAX, err) < 0)
                return -EINVAL;
        if (after < before)
                return mr_fail(err, MR_INVALID, NULL,
                               "Kafka cannot reduce the partitions of a topic from %" PRId64
                               " to %" PRId64 "; keep them, or create a new topic",
                               before, after);
        return prepare_config(change, err);
}

static size_t add_creation(EntityChange *change, MrTree *request) {
        MrTree *topic = tree_add_named(request, "topics", "name", change->name);
        const MrTree *config = mr_tree_get(change->now, "config");

        mr_tree_set_int(topic, "num_partitions",
                        mr_tree_get_int(change->now, "partitions", BROKER_DEFAULT));
        mr_tree_set_int(topic, "replication_factor",
                        mr_tree_get_int(change->now, "replicas", BROKER_DEFAULT));
        MR_TREE_EACH (value, config)
                mr_tree_set(tree_add_named(topic, "configs", "name", mr_tree_key(config, value_at)),
                            "value", mr_tree_copy(value));
        return 1 + mr_tree_size(config) + (size_t) mr_tree_get_int(change->now, "partitions", 1);
}

/* Too few brokers is no fault of the topic: they may still be starting. */
static int check_placed(const MrTree *result, MrError *err) {
        int r = kafka_error_check_in(result, err);

        if (kafka_error_code(result) == KAFKA_INVALID_REPLICATION_FACTOR)
                err->kind = MR_TRANSIENT;
        return r;
}

static int take_creation(EntityChange *change, const MrTree *result, MrError *err) {
        /* A request that was repeated after a broken connection finds its own topic. */
        change->may_be_done = kafka_error_code(result) == KAFKA_TOPIC_EXISTS;
        int r = check_placed(result, err);
        if (r < 0)
                return r;
        tree_carry(change->now, "id", result, "topic_id");
        /* The rest of the result is empty for a user who may not describe configurations. */
        if (mr_tree_get_int(result, "num_partitions", 0) <= 0) {
                change->needs_reading = true;
                return 0;
        }
        tree_carry(change->now, "partitions", result, "num_partitions");
        tree_carry(change->now, "replicas", result, "replication_factor");
        MR_TREE_EACH_IN (entry, result, "configs")
                tree_carry(mr_tree_get(change->now, "config"), mr_tree_get_string(entry, "name"),
                           entry, "value");
        return 0;
}

static size_t add_deletion(EntityChange *change, MrTree *request) {
        tree_add_named(request, "topics", "topic_id", mr_tree_get_string(change->found, "id"));
        return 1;
}

/* With ZooKeeper, a topic that is half deleted still has its id but no longer its name. */
static int take_deletion(EntityChange *change, const MrTree *result, MrError *err) {
        change->may_be_done = kafka_error_code(result) == KAFKA_UNKNOWN_TOPIC;
        change->is_kept = kafka_error_code(result) == KAFKA_DELETION_DISABLED;
        return kafka_error_check_in(result, err);
}

static size_t add_configs(EntityChange *change, MrTree *request) {
        const MrTree *found = mr_tree_get(change->found, "config"),
                     *wanted = mr_tree_get(change->now, "config");
        const MrTree *obsolete = mr_tree_get(change->found, "obsolete");

        if (!obsolete &&
            (mr_tree_equal(found, wanted) || mr_tree_size(found) + mr_tree_size(wanted) == 0))
                return 0;
        MrTree *resource = configs_add_resource(request, CONFIGS_OF_TOPIC, change->name);
        MR_TREE_EACH (value, obsolete)
                if (!mr_tree_get(wanted, mr_tree_key(obsolete, value_at)))
                        configs_add_change(resource, mr_tree_key(obsolete, value_at), NULL);
        MR_TREE_EACH (value, wanted)
                if (!mr_tree_equal(value, mr_tree_get(found, mr_tree_key(wanted, value_at))))
                        configs_add_change(resource, mr_tree_key(wanted, value_at),
                                           mr_tree_string(value));
        MR_TREE_EACH (value, found)
                if (!mr_tree_get(wanted, mr_tree_key(found, value_at)))
                        configs_add_change(resource, mr_tree_key(found, value_at), NULL);
        change->needs_reading = true;
        return tree_count(resource, "configs");
}

static size_t add_partitions(EntityChange *change, MrTree *request) {
        int64_t more = mr_tree_get_int(change->now, "partitions", 0) -
                       mr_tree_get_int(change->found, "partitions", 0);

        if (more <= 0)
                return 0;
        tree_carry(tree_add_named(request, "topics", "name", change->name), "count", change->now,
                   "partitions");
        return (size_t) more;
}

static int take_partitions(EntityChange *change, const MrTree *result, MrError *err) {
        int r = check_placed(result, err);

        /* The topic has grown since it was described, perhaps by a repeat of this request. */
        if (kafka_error_code(result) == KAFKA_INVALID_PARTITIONS) {
                change->may_be_done = true;
                err->kind = MR_CONFLICT;
        }
        return r;
}

/* Keys that this change did not touch may have been changed by another client. */
static bool is_config_visible(const MrTree *keys, const EntityChange *change, const MrTree *seen) {
        MR_TREE_EACH (value, keys) {
                const char *key = mr_tree_key(keys, value_at);
                const char *now = mr_tree_get_string(mr_tree_get(change->now, "config"), key);
                if (!mr_streq(now, mr_tree_get_string(mr_tree_get(change->found, "config"), key)) &&
                    !is_same_value(now, mr_tree_get_string(mr_tree_get(seen, "config"), key)))
                        return false;
        }
        return true;
}

static bool is_visible(const EntityChange *change, const MrTree *seen) {
        static const char *const keys[] = {"id", "partitions", "replicas"};

        if (!change->now)
                return !mr_tree_equal(mr_tree_get(change->found, "id"), mr_tree_get(seen, "id"));
        for (size_t i = 0; i < MR_ELEMENTS(keys); i++) {
                const MrTree *value = mr_tree_get(change->now, keys[i]);
                if (value && !mr_tree_equal(value, mr_tree_get(seen, keys[i])))
                        return false;
        }
        return seen &&
               mr_tree_equal(mr_tree_get(change->now, "throttled"),
                             mr_tree_get(seen, "throttled")) &&
               is_config_visible(mr_tree_get(change->now, "config"), change, seen) &&
               is_config_visible(mr_tree_get(change->found, "config"), change, seen);
}

static const EntityWrite creations = {
        .api = KAFKA_CREATE_TOPICS,
        .entries = "topics",
        .results = "topics",
        .entry_key = "name",
        .result_key = "name",
        .add = add_creation,
        .take = take_creation,
        .filter = &topic_own_configs,
};

static const EntityWrite deletions = {
        .api = KAFKA_DELETE_TOPICS,
        .entries = "topics",
        .results = "responses",
        .entry_key = "topic_id",
        .result_key = "topic_id",
        .add = add_deletion,
        .take = take_deletion,
        .harmless = KAFKA_UNKNOWN_TOPIC_ID,
};

static const EntityWrite configs = {
        .api = KAFKA_INCREMENTAL_ALTER_CONFIGS,
        .entries = "resources",
        .results = "responses",
        .entry_key = "resource_name",
        .result_key = "resource_name",
        .add = add_configs,
};

static const EntityWrite partitions = {
        .api = KAFKA_CREATE_PARTITIONS,
        .entries = "topics",
        .results = "results",
        .entry_key = "name",
        .result_key = "name",
        .add = add_partitions,
        .take = take_partitions,
};

static const KafkaStage creating[] = {{entities_write, &creations}, {}};
/* A topic's throttle keys are the only record that broker rates need cleaning up. So the keys are
 * set before the rates and removed after them, and a crash in between leaves nothing behind. */
static const KafkaStage removing[] = {
        {topic_read_other_moves}, {topic_clear_rates}, {entities_write, &deletions}, {}};
static const KafkaStage altering[] = {
        {entities_write, &configs},
        {entities_write, &partitions},
        {topic_read_layout},
        {topic_plan_moves},
        {topic_clear_rates},
        {entities_write, &topic_throttles},
        {topic_set_rates},
        {entities_write, &topic_reassignments},
        {},
};

const EntityKind entity_topic = {
        .name = "Topic",
        .describe = topic_describe,
        .prepare = prepare,
        .create = creating,
        .alter = altering,
        .remove = removing,
        .is_visible = is_visible,
        .confirms_absence = true,
};
