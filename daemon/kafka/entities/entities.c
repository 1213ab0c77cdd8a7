/* The table of kinds, and the describe operation. */

#include <string.h>

#include "kafka/entities/private.h"

/* A new user gets its limits before its rights, and can log in only when it has both. */
static const EntityKind *const kinds[] = {&entity_topic,    &entity_quota,   &entity_acl,
                                          &entity_password, &entity_setting, &entity_usage,
                                          &entity_limits};

const EntityKind *entity_kind_at(size_t i) {
        return i < MR_ELEMENTS(kinds) ? kinds[i] : NULL;
}

const EntityKind *entity_kind_find(const char *name) {
        for (size_t i = 0; i < MR_ELEMENTS(kinds); i++)
                if (mr_streq(kinds[i]->name, name))
                        return kinds[i];
        return NULL;
}

KafkaEntities *entities_new(KafkaClient *client, const MrTree *input, KafkaEntitiesDone done,
                            void *userdata) {
        KafkaEntities *operation = mr_new(KafkaEntities, 1);

        *operation = (KafkaEntities){
                .job = {.client = client, .owner = operation},
                .input = mr_tree_copy(input),
                .done = done,
                .userdata = userdata,
        };
        return operation;
}

void entity_wipe(const MrTree *text) {
        const char *bytes = mr_tree_string(text);

        if (bytes)
                explicit_bzero((char *) (uintptr_t) bytes, strlen(bytes));
}

KafkaEntities *kafka_entities_free(KafkaEntities *operation) {
        if (!operation)
                return NULL;
        kafka_job_done(&operation->job);
        kafka_entities_free(operation->reading);
        kafka_survey_free(operation->survey);
        if (operation->worker)
                worker_cancel(operation->worker, operation);
        for (size_t i = 0; i < operation->n_changes; i++) {
                EntityChange *change = &operation->changes[i];
                entity_wipe(mr_tree_get(change->wanted, "password"));
                entity_wipe(mr_tree_get(change->prepared, "salted_password"));
                mr_tree_free(change->now);
                mr_tree_free(change->prepared);
                mr_error_done(&change->error);
        }
        free(operation->changes);
        free(operation->current);
        mr_error_done(&operation->unreachable);
        mr_tree_free(operation->input);
        mr_tree_free(operation->result);
        mr_tree_free(operation->notes);
        mr_tree_free(operation->found);
        mr_tree_free(operation->brokers);
        mr_tree_free(operation->owners);
        free(operation);
        return NULL;
}

void entities_run(KafkaEntities *operation, const KafkaStage *stages) {
        mr_tree_free(operation->notes);
        operation->notes = mr_tree_new_map();
        kafka_job_start(&operation->job, stages);
}

bool entities_is_asked(const KafkaEntities *operation, const char *name) {
        return name && (!operation->names || mr_tree_get(operation->names, name));
}

void entities_ask_each(KafkaJob *job, void (*ask)(KafkaJob *job, const char *name)) {
        const KafkaEntities *operation = job->owner;

        if (!operation->names || mr_tree_size(operation->names) > ENTITY_FEW)
                return ask(job, NULL);
        for (size_t i = 0; i < mr_tree_size(operation->names); i++)
                ask(job, mr_tree_key(operation->names, i));
}

bool entities_kind_failed(KafkaJob *job, const MrError *err) {
        KafkaEntities *operation = job->owner;

        if (!err)
                return false;
        tree_set_error(mr_tree_get(operation->result, "errors"), operation->kind->name, err);
        operation->found = mr_tree_free(operation->found);
        kafka_job_stop(job);
        return true;
}

void entities_set_unreadable(KafkaEntities *operation, const char *name, const MrTree *result) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (kafka_error_check_in(result, &err) >= 0)
                (void) mr_fail(&err, MR_TRANSIENT, NULL, "the broker's answer leaves it out");
        tree_set_error(mr_tree_set(operation->found, name, mr_tree_new_map()), "error", &err);
}

static void describe_next_kind(KafkaJob *job) {
        KafkaEntities *operation = job->owner;
        MrTree *found = mr_tree_get(operation->result, "found");

        if (operation->found) {
                entities_hide_stale(operation);
                mr_tree_set(found, operation->kind->name, TAKE(operation->found));
        }
        while (found && operation->step < mr_tree_size(operation->input)) {
                const char *name = mr_tree_key(operation->input, operation->step);
                const MrTree *names = mr_tree_at(operation->input, operation->step++);
                operation->kind = entity_kind_find(name);
                operation->names = mr_tree_bool(names, false) ? NULL : names;
                if (!operation->kind || !operation->kind->describe)
                        mr_tree_set_string(mr_tree_get(operation->result, "errors"), name,
                                           "Kafka has no such kind of entity");
                else if (operation->names && !mr_tree_key(names, 0))
                        mr_tree_need_map(found, name);
                else {
                        operation->found = mr_tree_new_map();
                        return entities_run(operation, operation->kind->describe);
                }
        }
        operation->done(operation->userdata, TAKE(operation->result));
}

static void on_cluster(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaEntities *operation = job->owner;
        MrTree *result = operation->result;

        if (answer->err)
                return tree_set_error(result, "error", answer->err);
        /* A broker that has just started knows nothing yet. That is not an empty cluster. */
        if (tree_count(answer->response, "brokers") == 0) {
                mr_tree_set_string(result, "error", "no broker is registered with the cluster");
                return;
        }
        operation->brokers = mr_tree_copy(mr_tree_get(answer->response, "brokers"));
        tree_carry(result, "id", answer->response, "cluster_id");
        mr_tree_need_map(result, "found");
        mr_tree_need_map(result, "errors");
}

static void ask_cluster(KafkaJob *job) {
        kafka_job_ask(job, (KafkaRequest){KAFKA_DESCRIBE_CLUSTER, KAFKA_ANY}, on_cluster);
}

KafkaEntities *kafka_entities_describe(KafkaClient *client, const MrTree *query,
                                       KafkaEntitiesDone done, void *userdata) {
        static const KafkaStage stages[] = {{ask_cluster}, {}};
        KafkaEntities *operation = entities_new(client, query, done, userdata);

        operation->result = mr_tree_new_map();
        operation->job.finished = describe_next_kind;
        entities_run(operation, stages);
        return operation;
}
