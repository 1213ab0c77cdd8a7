/* Reads passwords from each broker. A KRaft broker can lose passwords when it replays the deletion
 * of another user, in ScramDelta.apply(). So no broker's answer stands for the others. */

#include "base/clock.h"
#include "kafka/entities/password.h"
#include "kafka/view/view.h"

#define BROKER_TIMEOUT_USEC 5000000U
/* Kafka drops a dead broker much sooner. One that only the daemon cannot reach gets the deletion
 * from the controller. */
#define DELETION_WAIT_USEC (60 * INT64_C(1000000))

/* Keys of the client's memory. */
#define DELETED "deleted passwords" /* NAME → deadline */
#define HAS_QUORUM "has quorum"

/* Keys of the notes. */
#define ANSWERED "answered" /* a set of ids */
#define SILENT "silent"     /* ID → error */
#define RESULTS "results"   /* of the last answer */
#define PASSWORDS "passwords"

static MrTree *memory_of(const KafkaEntities *operation) {
        return kafka_client_unseen(operation->job.client);
}

void password_await_absence(KafkaEntities *operation, const char *name, bool is_awaited) {
        MrTree *deleted = mr_tree_need_map(memory_of(operation), DELETED);

        if (is_awaited)
                mr_tree_set_int(deleted, name, (int64_t) now_usec() + DELETION_WAIT_USEC);
        else
                mr_tree_remove(deleted, name);
}

/* NAME → iterations. Sorting thousands of names takes long, and most brokers answer alike. */
static const MrTree *passwords_in(KafkaEntities *operation, const MrTree *response) {
        if (mr_tree_get(operation->notes, RESULTS) &&
            mr_tree_equal(mr_tree_get(operation->notes, RESULTS), mr_tree_get(response, "results")))
                return mr_tree_get(operation->notes, PASSWORDS);
        MrTree *passwords = mr_tree_set(operation->notes, PASSWORDS, mr_tree_new_map());
        mr_tree_set(operation->notes, RESULTS, mr_tree_share(mr_tree_get(response, "results")));
        MR_TREE_EACH_IN (result, response, "results") {
                const char *user = mr_tree_get_string(result, "user");
                if (!entities_is_asked(operation, user) ||
                    kafka_error_code(result) == KAFKA_RESOURCE_NOT_FOUND)
                        continue;
                if (kafka_error_code(result) != KAFKA_OK)
                        entities_set_unreadable(operation, user, result);
                MR_TREE_EACH_IN (info, result, "credential_infos")
                        if (mr_tree_get_int(info, "mechanism", 0) == MECHANISM_SHA_512)
                                tree_carry(passwords, user, info, "iterations");
        }
        return passwords;
}

/* The result must not depend on the order of the answers. 0 stands for no password. */
static void compare(MrTree *body, const char *broker, int64_t iterations) {
        int64_t others = mr_tree_get_int(body, "iterations", 0);

        if (mr_tree_get(body, "error") || iterations == others)
                return;
        if (iterations == 0)
                mr_tree_set(mr_tree_need_map(body, PASSWORD_LACKING), broker, NULL);
        else
                mr_tree_set_bool(body, PASSWORD_DIFFERS, true);
        if (iterations > others)
                mr_tree_set_int(body, "iterations", iterations);
        if (mr_tree_get(body, PASSWORD_DIFFERS))
                mr_tree_remove(body, PASSWORD_LACKING);
}

static void on_described(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaEntities *operation = job->owner;
        const char *broker = NUMBER_KEY(answer->target);

        if (answer->err)
                return tree_set_error(mr_tree_need_map(operation->notes, SILENT), broker,
                                      answer->err);
        const MrTree *passwords = passwords_in(operation, answer->response);
        MrTree *answered = mr_tree_need_map(operation->notes, ANSWERED);
        MR_TREE_EACH (iterations, passwords) {
                const char *name = mr_tree_key(passwords, iterations_at);
                if (mr_tree_get(operation->found, name))
                        continue;
                MrTree *body = mr_tree_need_map(operation->found, name);
                mr_tree_set(body, "iterations", mr_tree_copy(iterations));
                if (mr_tree_size(answered) > 0)
                        mr_tree_set(body, PASSWORD_LACKING, mr_tree_copy(answered));
        }
        MR_TREE_EACH (body, operation->found)
                compare(body, broker,
                        mr_tree_get_int(passwords, mr_tree_key(operation->found, body_at), 0));
        mr_tree_set(answered, broker, NULL);
}

static void on_quorum(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaEntities *operation = job->owner;

        if (answer->response)
                mr_tree_set_bool(memory_of(operation), HAS_QUORUM, true);
        else if (!answer->err)
                operation->brokers = mr_tree_free(operation->brokers);
}

/* With ZooKeeper, each broker would answer from there, with a request for each user. */
static void choose_brokers(KafkaJob *job) {
        KafkaEntities *operation = job->owner;

        if (mr_tree_size(operation->brokers) < 2 || mr_tree_get(memory_of(operation), HAS_QUORUM))
                return;
        KafkaRequest request = kafka_quorum_request();
        request.timeout_usec = BROKER_TIMEOUT_USEC;
        kafka_job_ask(job, request, on_quorum);
}

static void ask_brokers(KafkaJob *job) {
        const KafkaEntities *operation = job->owner;
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        KafkaRequest request = {KAFKA_DESCRIBE_USER_SCRAM_CREDENTIALS, KAFKA_ANY};

        for (size_t i = 0; i < mr_tree_size(operation->names); i++)
                tree_add_named(body, "users", "name", mr_tree_key(operation->names, i));
        if (mr_tree_size(operation->brokers) < 2) {
                request.take_body = TAKE(body);
                return kafka_job_ask(job, request, on_described);
        }
        request.timeout_usec = BROKER_TIMEOUT_USEC;
        MR_TREE_EACH (broker, operation->brokers) {
                request.target = (int32_t) mr_tree_get_int(broker, "broker_id", KAFKA_ANY);
                request.take_body = mr_tree_share(body);
                kafka_job_ask(job, request, on_described);
        }
}

/* Returns false when the wait for this deletion has ended. Only a broker that lags is worth
 * another read soon, because each read waits for a silent one. */
static bool hide_deleted(KafkaEntities *operation, const char *name) {
        const char *silent = mr_tree_key(mr_tree_get(operation->notes, SILENT), 0);

        if (silent) {
                _cleanup_free_ char *text = mr_strf(
                        "broker %s does not answer, and may still have the deleted password",
                        silent);
                mr_tree_set_string(mr_tree_set(operation->found, name, mr_tree_new_map()), "error",
                                   text);
        } else if (mr_tree_get(operation->found, name))
                entities_set_behind(operation, name);
        return mr_tree_get(operation->found, name);
}

static void conclude(KafkaJob *job) {
        KafkaEntities *operation = job->owner;
        MrTree *deleted = mr_tree_get(memory_of(operation), DELETED);
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (!mr_tree_get(operation->notes, ANSWERED))
                (void) mr_fail(
                        &err, MR_TRANSIENT, NULL, "%s",
                        mr_tree_string(mr_tree_at(mr_tree_get(operation->notes, SILENT), 0)));
        if (entities_kind_failed(job, err.message ? &err : NULL))
                return;
        MR_TREE_EACH (body, operation->found)
                if (mr_tree_get(body, PASSWORD_LACKING) &&
                    2 * tree_count(body, PASSWORD_LACKING) <=
                            tree_count(operation->notes, ANSWERED))
                        mr_tree_set_bool(body, PASSWORD_MOST_HAVE, true);
        for (size_t i = mr_tree_size(deleted); i-- > 0;) {
                const char *name = mr_tree_key(deleted, i);
                if ((int64_t) now_usec() > mr_tree_int(mr_tree_at(deleted, i), 0) ||
                    (entities_is_asked(operation, name) && !hide_deleted(operation, name)))
                        mr_tree_remove_at(deleted, i);
        }
}

const KafkaStage password_describing[] = {{choose_brokers}, {ask_brokers}, {conclude}, {}};
