/* Writes settings, with one request at a time for each scope. Kafka accepts or refuses a request as
 * a whole, so the changes of a refused request are sent again one by one. */

#include <string.h>

#include "kafka/entities/private.h"
#include "kafka/entities/subjects.h"

static const char *wanted(const EntityChange *change, const char *field) {
        return mr_tree_get_string(change->wanted, field);
}

static int prepare(EntityChange *change, MrError *err) {
        if (!kafka_subject_of_scope(wanted(change, "scope")) || mr_is_empty(wanted(change, "key")))
                return mr_fail(err, MR_INVALID, NULL, "a setting needs a known scope and a key");
        change->now = mr_tree_copy(change->wanted);
        return 0;
}

/* The notes have the scopes whose request was refused. */
static void on_written(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaEntities *operation = job->owner;
        size_t first = operation->batch_start;

        if (answer->code != KAFKA_OK && job->cursor - first > 1) {
                mr_tree_set_bool(operation->notes, wanted(operation->current[first], "scope"),
                                 true);
                job->cursor = first;
        }
        for (size_t i = first; answer->err && i < job->cursor; i++)
                entity_change_fail(operation->current[i], answer->err);
        if (job->cursor < operation->n_current)
                kafka_job_repeat(job, 0);
}

/* Neighbors share a request. A plan is sorted by name, so that is the whole scope. */
static void write_next(KafkaJob *job) {
        _cleanup_(mr_tree_freep) MrTree *values = mr_tree_new_map();
        KafkaEntities *operation = job->owner;
        const char *scope = wanted(operation->current[job->cursor], "scope"), *key, *value;
        const KafkaSubjectRow *row = kafka_subject_of_scope(scope);
        bool is_alone = !row->alter || mr_tree_get(operation->notes, scope);

        operation->batch_start = job->cursor;
        do {
                key = wanted(operation->current[job->cursor], "key");
                value = wanted(operation->current[job->cursor], "value");
                mr_tree_set(values, key, mr_tree_new_string(value));
        } while (++job->cursor < operation->n_current && !is_alone &&
                 mr_streq(wanted(operation->current[job->cursor], "scope"), scope));
        KafkaRequest request = row->alter             ? row->alter(strchr(scope, '/') + 1, values)
                               : value && row->create ? row->create(key, value)
                                                      : row->remove(key);
        kafka_job_ask(job, request, on_written);
}

static const KafkaStage writing[] = {{write_next}, {}};

const EntityKind entity_setting = {
        .name = "Setting",
        .prepare = prepare,
        .create = writing,
        .alter = writing,
};
