/* Sends changes in batches, one request at a time, and gives each change its own result. */

#include "kafka/entities/private.h"

/* A KRaft controller refuses a request that makes more than 10,000 records. */
#define RECORDS_MAX 5000U
#define ENTRIES_MAX 1000U
#define TIMEOUT_USEC ((KAFKA_WRITE_TIMEOUT_MS + 5000ULL) * 1000)

/* With ZooKeeper a former controller reports its state in each result, not at the top. */
static int check_controller(const MrTree *response, KafkaFailure *failure) {
        MR_TREE_EACH (list, response)
                if (kafka_error_code(mr_tree_at(list, 0)) == KAFKA_NOT_CONTROLLER)
                        return kafka_failure_check(mr_tree_at(list, 0), failure);
        return kafka_failure_check(response, failure);
}

/* Kafka refuses some requests as a whole, for their size or for one entry. It then repeats the same
 * error in every result. */
static bool is_refused_whole(const MrError *err, const MrTree *results) {
        const MrTree *first = mr_tree_at(results, 0);
        int64_t code = kafka_error_code(first);

        if (err)
                return err->kind == MR_INVALID;
        MR_TREE_EACH (result, results)
                if (kafka_error_code(result) != code ||
                    !mr_streq(mr_tree_get_string(result, "error_message"),
                              mr_tree_get_string(first, "error_message")))
                        return false;
        return code == KAFKA_POLICY_VIOLATION || code == KAFKA_INVALID_REQUEST ||
               code == KAFKA_SERVER_ERROR;
}

static int judge(const EntityWrite *write, EntityChange *change, const MrTree *result,
                 MrError *err) {
        if (!result)
                return mr_fail(err, MR_TRANSIENT, NULL, "the broker's answer leaves it out");
        if (write->harmless != KAFKA_OK && kafka_error_code(result) == write->harmless)
                return 0;
        return write->take ? write->take(change, result, err) : kafka_error_check_in(result, err);
}

static const char *text_at(const MrTree *tree, const char *path) {
        return path ? mr_tree_find_string(tree, path) : NULL;
}

static void take_results(KafkaEntities *operation, const EntityWrite *write,
                         const KafkaAnswer *answer) {
        _cleanup_(mr_tree_freep) MrTree *places = mr_tree_new_map();
        const MrTree *results = mr_tree_get(answer->response, write->results);

        MR_TREE_EACH (result, results)
                mr_tree_set_int(places, text_at(result, write->result_key), (int64_t) result_at);
        MR_TREE_EACH_IN (entry, answer->request, write->entries) {
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                EntityChange *change =
                        operation->current[mr_tree_int(mr_tree_at(operation->owners, entry_at), 0)];
                const char *key = text_at(entry, write->entry_key);
                size_t at = key ? (size_t) mr_tree_get_int(places, key, -1) : entry_at;
                if (answer->err)
                        entity_change_fail(change, answer->err);
                else if (judge(write, change, mr_tree_at(results, at), &err) < 0)
                        entity_change_fail(change, &err);
                else if (!change->error.message)
                        operation->last_written = change;
        }
}

static void on_written(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaEntities *operation = job->owner;
        const EntityWrite *write = job->stage->argument;
        const MrError *err = answer->err;
        size_t n = job->cursor - operation->batch_start;

        kafka_job_repeat(job, 0);
        bool is_refused = is_refused_whole(err, mr_tree_get(answer->response, write->results));
        if (is_refused && n > 1) {
                operation->batch_max = n / 2;
                job->cursor = operation->batch_start;
                return;
        }
        if (!is_refused && operation->batch_max > 0)
                operation->batch_max = n + n / 2 + 1;
        /* Further batches would each wait for the same timeout. */
        if (err && !is_refused && answer->code == KAFKA_OK)
                (void) mr_fail(&operation->unreachable, err->kind, err->path, "%s", err->message);
        take_results(operation, write, answer);
}

static bool has_room(const KafkaEntities *operation, size_t n_records) {
        size_t n = operation->job.cursor - operation->batch_start;

        return n_records < RECORDS_MAX && mr_tree_size(operation->owners) < ENTRIES_MAX &&
               (operation->batch_max == 0 || n < operation->batch_max);
}

static MrTree *next_batch(KafkaEntities *operation, const EntityWrite *write) {
        _cleanup_(mr_tree_freep) MrTree *names = mr_tree_new_map();
        MrTree *request = mr_tree_new_map();
        KafkaJob *job = &operation->job;
        size_t n_records = 0;

        mr_tree_free(operation->owners);
        operation->owners = mr_tree_new_list();
        for (; job->cursor < operation->n_current; job->cursor++) {
                EntityChange *change = operation->current[job->cursor];
                if (mr_tree_size(operation->owners) == 0)
                        operation->batch_start = job->cursor;
                /* Kafka refuses a name that a request has twice. */
                if (!has_room(operation, n_records) || mr_tree_get(names, change->name))
                        break;
                if (!change->error.message || write->despite_failure)
                        n_records += write->add(change, request);
                while (mr_tree_size(operation->owners) < tree_count(request, write->entries)) {
                        mr_tree_append(operation->owners, mr_tree_new_int((int64_t) job->cursor));
                        mr_tree_set(names, change->name, NULL);
                }
        }
        return request;
}

void entities_write(KafkaJob *job) {
        KafkaEntities *operation = job->owner;
        const EntityWrite *write = job->stage->argument;
        _cleanup_(mr_tree_freep) MrTree *body = next_batch(operation, write);

        if (mr_tree_size(operation->owners) == 0) {
                operation->batch_max = 0;
                return;
        }
        if (operation->unreachable.message) {
                take_results(operation, write, &(KafkaAnswer){&operation->unreachable, body});
                return kafka_job_repeat(job, 0);
        }
        KafkaRequest request = {
                .api = write->api,
                .target = write->target ? write->target(job) : KAFKA_CONTROLLER,
                .take_body = TAKE(body),
                .timeout_usec = TIMEOUT_USEC,
                .check = check_controller,
                .filter = write->filter,
        };
        kafka_job_ask(job, request, on_written);
}
