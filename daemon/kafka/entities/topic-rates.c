/* The rates of a replication throttle. They are options of the brokers, which an administrator may
 * have set, too. Such a rate is never replaced or removed.
 *
 * This is for changes without a procedure, which have no place for a record. So the value itself
 * says who set it: our rates end in three digits that no round number has. */

#include "kafka/entities/topic.h"

#define MARK 613
#define MARK_MODULUS 1000
#define SOURCE_DYNAMIC_BROKER 2
#define SOURCE_DYNAMIC_DEFAULT 3

static const char *const rate_keys[] = {"leader.replication.throttled.rate",
                                        "follower.replication.throttled.rate"};

static bool is_foreign(const MrTree *entry) {
        const char *value = mr_tree_get_string(entry, "value");
        int64_t source = mr_tree_get_int(entry, "config_source", 0), rate;

        if (source != SOURCE_DYNAMIC_BROKER)
                return source == SOURCE_DYNAMIC_DEFAULT;
        return !value || mr_parse_int(value, &rate) < 0 || rate % MARK_MODULUS != MARK;
}

/* notes.rate is the rate that is being set; absent while rates are removed. */
static const char *rate_of(const KafkaEntities *operation) {
        return mr_tree_get_string(operation->notes, "rate");
}

/* A user with rights on topics only cannot have set a rate, and may still delete its topics. */
static void on_answer(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaEntities *operation = job->owner;

        if (answer->err && answer->err->kind == MR_DENIED && !operation->current[0]->wanted)
                return;
        topic_fail_where(operation,
                         rate_of(operation) ? topic_sets_throttle : topic_clears_throttle,
                         answer->err);
}

static int check_read(const MrTree *response, KafkaFailure *failure) {
        return kafka_failure_check(mr_tree_at(mr_tree_get(response, "results"), 0), failure);
}

static int check_written(const MrTree *response, KafkaFailure *failure) {
        return kafka_failure_check(mr_tree_at(mr_tree_get(response, "responses"), 0), failure);
}

static void on_rates_read(KafkaJob *job, const KafkaAnswer *answer) {
        if (answer->err)
                return on_answer(job, answer);
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        const MrTree *configs = mr_tree_find(answer->response, "results[0].configs", false);
        MrTree *resource = configs_add_resource(
                body, CONFIGS_OF_BROKER,
                mr_tree_find_string(answer->request, "resources[0].resource_name"));

        for (size_t i = 0; i < MR_ELEMENTS(rate_keys); i++)
                if (!is_foreign(mr_tree_element(configs, "name", rate_keys[i])))
                        configs_add_change(resource, rate_keys[i], rate_of(job->owner));
        if (tree_count(resource, "configs") > 0)
                kafka_job_ask(job,
                              (KafkaRequest){KAFKA_INCREMENTAL_ALTER_CONFIGS, answer->target,
                                             TAKE(body), .check = check_written},
                              on_answer);
}

static void write_rates(KafkaJob *job) {
        const KafkaEntities *operation = job->owner;

        MR_TREE_EACH_IN (broker, operation->notes, "brokers") {
                int32_t id = (int32_t) mr_tree_get_int(broker, "node_id", 0);
                MrTree *body = mr_tree_new_map();
                (void) configs_add_resource(body, CONFIGS_OF_BROKER, NUMBER_KEY(id));
                kafka_job_ask(job,
                              (KafkaRequest){KAFKA_DESCRIBE_CONFIGS, id, body, .check = check_read},
                              on_rates_read);
        }
}

static bool any_clears_throttle(const KafkaEntities *operation) {
        for (size_t i = 0; i < operation->n_current; i++)
                if (topic_clears_throttle(operation->current[i]))
                        return true;
        return false;
}

static void on_brokers(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaEntities *operation = job->owner;

        on_answer(job, answer);
        MR_TREE_EACH_IN (broker, answer->response, "brokers")
                tree_carry(tree_add(operation->notes, "brokers"), "node_id", broker, "broker_id");
}

/* The moves of deleted topics end with them. */
static void on_other_moves(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaEntities *operation = job->owner;

        on_answer(job, answer);
        if (answer->err)
                return;
        topic_note_moves(operation, answer->response);
        for (size_t i = 0; i < operation->n_current; i++)
                mr_tree_remove(mr_tree_get(operation->notes, "moves"), operation->current[i]->name);
        kafka_job_ask(job, (KafkaRequest){KAFKA_DESCRIBE_CLUSTER, KAFKA_ANY}, on_brokers);
}

void topic_read_other_moves(KafkaJob *job) {
        if (any_clears_throttle(job->owner))
                kafka_job_ask(job,
                              (KafkaRequest){KAFKA_LIST_PARTITION_REASSIGNMENTS, KAFKA_CONTROLLER},
                              on_other_moves);
}

void topic_clear_rates(KafkaJob *job) {
        const KafkaEntities *operation = job->owner;

        if (tree_count(operation->notes, "moves") == 0 && any_clears_throttle(operation))
                write_rates(job);
}

/* A broker has one rate for all topics, so the lowest of this operation counts. */
void topic_set_rates(KafkaJob *job) {
        KafkaEntities *operation = job->owner;
        int64_t rate = 0;

        for (size_t i = 0; i < operation->n_current; i++) {
                const EntityChange *change = operation->current[i];
                int64_t wanted = mr_tree_get_int(change->wanted, "throttle", 0);
                if (topic_sets_throttle(change) && (rate == 0 || wanted < rate))
                        rate = wanted;
        }
        if (rate == 0)
                return;
        mr_tree_set_string(operation->notes, "rate", NUMBER_KEY(rate - rate % MARK_MODULUS + MARK));
        write_rates(job);
}
