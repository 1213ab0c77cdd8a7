/* Changes the replication factor of topics by reassignment, and sets and removes its throttle.
 *
 * notes:    {brokers: as in placement.h, layouts: {TOPIC: its Metadata}, moves}
 * prepared: {partitions: [reassignment], throttle: {KEY: list of replicas, or null to remove it}}
 */

#include "kafka/entities/placement.h"
#include "kafka/entities/topic.h"

static int64_t wanted_rate(const EntityChange *change) {
        return mr_tree_get_int(change->wanted, "throttle", 0);
}

static bool wants_other_factor(const EntityChange *change) {
        return !mr_tree_equal(mr_tree_get(change->now, "replicas"),
                              mr_tree_get(change->found, "replicas"));
}

static bool wants_plan(const EntityChange *change) {
        return wants_other_factor(change) ||
               (mr_tree_get(change->found, "moving") && wanted_rate(change) > 0);
}

static bool wants_no_throttle(const EntityChange *change) {
        return mr_tree_get_bool(change->found, "throttled", false) &&
               !mr_tree_get(change->found, "moving") &&
               !mr_tree_get_bool(change->wanted, "throttled", false);
}

static bool is_involved(const EntityChange *change) {
        return !change->error.message && (wants_plan(change) || wants_no_throttle(change));
}

static const MrTree *throttle_of(const EntityChange *change) {
        return change->error.message ? NULL : mr_tree_get(change->prepared, "throttle");
}

bool topic_sets_throttle(const EntityChange *change) {
        return mr_tree_get_string(throttle_of(change), THROTTLED_LEADERS);
}

bool topic_clears_throttle(const EntityChange *change) {
        if (!change->wanted)
                return !change->error.message &&
                       mr_tree_get_bool(change->found, "throttled", false);
        return throttle_of(change) && !topic_sets_throttle(change);
}

void topic_fail_where(KafkaEntities *operation, bool (*applies)(const EntityChange *change),
                      const MrError *err) {
        for (size_t i = 0; err && i < operation->n_current; i++)
                if (applies(operation->current[i]))
                        entity_change_fail(operation->current[i], err);
}

/* {BROKER: number of replicas} */
static MrTree *reduce_to_load(const MrTree *topic) {
        MrTree *load = mr_tree_new_map();

        MR_TREE_EACH_IN (partition, topic, "partitions")
                MR_TREE_EACH_IN (replica, partition, "replica_nodes")
                        tree_increase(load, NUMBER_KEY(mr_tree_int(replica, -1)), 1);
        return load;
}

static void on_load(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaEntities *operation = job->owner;
        MrTree *brokers = mr_tree_need_map(operation->notes, "brokers");

        topic_fail_where(operation, is_involved, answer->err);
        MR_TREE_EACH_IN (broker, answer->response, "brokers")
                mr_tree_set(brokers, NUMBER_KEY(mr_tree_get_int(broker, "node_id", -1)),
                            mr_tree_copy(broker));
        MR_TREE_EACH_IN (load, answer->response, "topics")
                MR_TREE_EACH (n, load)
                        tree_increase(mr_tree_get(brokers, mr_tree_key(load, n_at)), "load",
                                      mr_tree_int(n, 0));
}

static void on_moves(KafkaJob *job, const KafkaAnswer *answer) {
        topic_fail_where(job->owner, is_involved, answer->err);
        topic_note_moves(job->owner, answer->response);
}

static const MrTree *layout_of(const KafkaEntities *operation, const EntityChange *change) {
        return mr_tree_get(mr_tree_get(operation->notes, "layouts"), change->name);
}

static void on_layouts(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaEntities *operation = job->owner;

        topic_fail_where(operation, is_involved, answer->err);
        MR_TREE_EACH_IN (topic, answer->response, "topics")
                mr_tree_set(mr_tree_need_map(operation->notes, "layouts"),
                            mr_tree_get_string(topic, "name"), mr_tree_share(topic));
        for (size_t i = 0; i < operation->n_current; i++) {
                EntityChange *change = operation->current[i];
                const MrTree *layout = layout_of(operation, change);
                if (!is_involved(change) || kafka_error_check_in(layout, &change->error) < 0)
                        continue;
                if (!mr_tree_equal(mr_tree_get(layout, "topic_id"),
                                   mr_tree_get(change->found, "id")))
                        (void) mr_fail(&change->error, MR_CONFLICT, NULL,
                                       "the topic was deleted and created again");
                else if ((int64_t) tree_count(layout, "partitions") <
                                 mr_tree_get_int(change->now, "partitions", 0) &&
                         !kafka_job_retry(job))
                        (void) mr_fail(&change->error, MR_TRANSIENT, NULL,
                                       "the broker does not know the new partitions yet");
        }
}

void topic_read_layout(KafkaJob *job) {
        static const CodecFilter load = {.list = "topics", .reduce = reduce_to_load};
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        const KafkaEntities *operation = job->owner;

        for (size_t i = 0; i < operation->n_current; i++)
                if (is_involved(operation->current[i]))
                        tree_add_named(body, "topics", "name", operation->current[i]->name);
        if (mr_tree_size(body) == 0)
                return;
        kafka_job_ask(job, (KafkaRequest){KAFKA_METADATA, KAFKA_ANY, TAKE(body)}, on_layouts);
        if (job->cursor > 0)
                return;
        kafka_job_ask(job, (KafkaRequest){KAFKA_METADATA, KAFKA_ANY, .filter = &load}, on_load);
        kafka_job_ask(job, (KafkaRequest){KAFKA_LIST_PARTITION_REASSIGNMENTS, KAFKA_CONTROLLER},
                      on_moves);
}

typedef struct Planner {
        EntityChange *change;
        MrTree *brokers;
        const MrTree *moves;
        MrBuf leaders, followers; /* "PARTITION:BROKER,…" */
} Planner;

static void planner_done(Planner *planner) {
        mr_buf_done(&planner->leaders);
        mr_buf_done(&planner->followers);
}

/* Any old replica may become the source of the copy. The new ones are its followers. */
static void list_throttled(Planner *planner, const MrTree *partition, const MrTree *move,
                           const MrTree *replicas) {
        MR_TREE_EACH (replica, replicas) {
                int64_t id = mr_tree_int(replica, -1);
                bool is_old = tree_has_number(mr_tree_get(partition, "replica_nodes"), id) &&
                              !tree_has_number(mr_tree_get(move, "adding_replicas"), id);
                MrBuf *list = is_old ? &planner->leaders : &planner->followers;
                mr_buf_printf(list, "%s%" PRId64 ":%" PRId64, list->size > 0 ? "," : "",
                              mr_tree_get_int(partition, "partition_index", 0), id);
        }
}

static int plan_partition(Planner *planner, const MrTree *partition, MrError *err) {
        int64_t index = mr_tree_get_int(partition, "partition_index", 0);
        const MrTree *move = mr_tree_get(planner->moves, NUMBER_KEY(index));
        size_t wanted = (size_t) mr_tree_get_int(planner->change->now, "replicas", 0);
        size_t n = move ? tree_count(move, "replicas") : tree_count(partition, "replica_nodes");
        MrTree *replicas = NULL; /* stays NULL to cancel a move */

        if (!wants_other_factor(planner->change) ||
            n - tree_count(move, "removing_replicas") == wanted) {
                list_throttled(planner, partition, move, mr_tree_get(move, "replicas"));
                return 0;
        }
        if (n - tree_count(move, "adding_replicas") != wanted) {
                /* Without a leader it is unknown which replica has all the data. */
                if (mr_tree_get_int(partition, "leader_id", -1) < 0)
                        return mr_fail(err, MR_TRANSIENT, NULL,
                                       "partition %" PRId64
                                       " has no leader; its replicas can change once it has one",
                                       index);
                replicas = placement_resize(planner->brokers, partition, wanted);
                if (!replicas)
                        return mr_fail(err, MR_TRANSIENT, NULL,
                                       "%zu replicas need as many running brokers, and the cluster "
                                       "has %zu",
                                       wanted, mr_tree_size(planner->brokers));
        }
        list_throttled(planner, partition, move, replicas);
        MrTree *entry = tree_add(planner->change->prepared, "partitions");
        mr_tree_set_int(entry, "partition_index", index);
        mr_tree_set(entry, "replicas", replicas);
        return 0;
}

/* A list that is too long for a string of the protocol becomes "all replicas". */
static const char *list_text(const MrBuf *list) {
        return list->size > INT16_MAX ? "*" : mr_buf_text(list);
}

static void plan_throttle(EntityChange *change, const char *leaders, const char *followers) {
        MrTree *throttle = mr_tree_need_map(change->prepared, "throttle");

        mr_tree_set(throttle, THROTTLED_LEADERS, mr_tree_new_string(leaders));
        mr_tree_set(throttle, THROTTLED_FOLLOWERS, mr_tree_new_string(followers));
        if (leaders)
                mr_tree_set_bool(change->now, "throttled", true);
        else
                mr_tree_remove(change->now, "throttled");
}

static void plan_topic(KafkaEntities *operation, EntityChange *change) {
        _cleanup_(planner_done) Planner planner = {
                .change = change,
                .brokers = mr_tree_get(operation->notes, "brokers"),
                .moves = topic_moves(operation, change->name),
        };
        const MrTree *layout = layout_of(operation, change);

        change->prepared = mr_tree_new_map();
        change->needs_reading = true;
        MR_TREE_EACH_IN (partition, layout, "partitions")
                if (plan_partition(&planner, partition, &change->error) < 0)
                        return;
        if (tree_count(change->prepared, "partitions") > 0)
                mr_tree_set_int(change->now, "moving",
                                (int64_t) tree_count(change->prepared, "partitions"));
        if (wanted_rate(change) > 0 && planner.followers.size > 0)
                plan_throttle(change, list_text(&planner.leaders), list_text(&planner.followers));
        else if (wants_no_throttle(change) && !planner.moves)
                plan_throttle(change, NULL, NULL);
}

void topic_plan_moves(KafkaJob *job) {
        KafkaEntities *operation = job->owner;

        for (size_t i = 0; i < operation->n_current; i++)
                if (is_involved(operation->current[i]))
                        plan_topic(operation, operation->current[i]);
}

static size_t add_throttle(EntityChange *change, MrTree *request) {
        const MrTree *throttle = throttle_of(change);

        if (!throttle)
                return 0;
        MrTree *resource = configs_add_resource(request, CONFIGS_OF_TOPIC, change->name);
        MR_TREE_EACH (value, throttle)
                configs_add_change(resource, mr_tree_key(throttle, value_at),
                                   mr_tree_string(value));
        return mr_tree_size(throttle);
}

static size_t add_reassignment(EntityChange *change, MrTree *request) {
        size_t n = tree_count(change->prepared, "partitions");

        if (n > 0)
                tree_carry(tree_add_named(request, "topics", "name", change->name), "partitions",
                           change->prepared, "partitions");
        return n;
}

/* A move may finish just before it is cancelled. The next describe then shows the other factor. */
static int take_reassignment(EntityChange *change _unused_, const MrTree *result, MrError *err) {
        MR_TREE_EACH_IN (partition, result, "partitions")
                if (kafka_error_code(partition) != KAFKA_OK &&
                    kafka_error_code(partition) != KAFKA_NO_REASSIGNMENT) {
                        int r = kafka_error_check_in(partition, err);
                        /* A retry makes a new plan from the brokers that run then. */
                        err->kind = MR_TRANSIENT;
                        return r;
                }
        return 0;
}

const EntityWrite topic_throttles = {
        .api = KAFKA_INCREMENTAL_ALTER_CONFIGS,
        .entries = "resources",
        .results = "responses",
        .entry_key = "resource_name",
        .result_key = "resource_name",
        .add = add_throttle,
};

const EntityWrite topic_reassignments = {
        .api = KAFKA_ALTER_PARTITION_REASSIGNMENTS,
        .entries = "topics",
        .results = "responses",
        .entry_key = "name",
        .result_key = "name",
        .add = add_reassignment,
        .take = take_reassignment,
};
