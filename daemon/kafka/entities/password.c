/* The SCRAM-SHA-512 credential of a user. Only the salted password is sent. */

#include <openssl/rand.h>
#include <string.h>

#include "crypto/scram.h"
#include "crypto/secret.h"
#include "kafka/entities/password.h"

#define MECHANISM_UNKNOWN 0
#define UNSUPPORTED_SASL_MECHANISM 33
#define DUPLICATE_RESOURCE 92
#define ITERATIONS_MAX 16384
#define SALT_SIZE 32
/* One hash takes a few milliseconds. Other tasks of the worker or the loop run between chunks. */
#define CHUNK_IN_WORKER 16U
#define CHUNK_ON_LOOP 4U
/* A thread finds its next chunk in the queue even while the loop is busy. */
#define CHUNKS_A_THREAD 3U

typedef struct Hash {
        EntityChange *change; /* for the loop only */
        char *password;
        uint8_t salt[SALT_SIZE], salted[SCRAM_SIZE_MAX];
        int iterations;
        bool is_made;
} Hash;

typedef struct Chunk {
        size_t n;
        Hash hashes[CHUNK_IN_WORKER];
} Chunk;

static void chunk_work(void *data) {
        Chunk *chunk = data;

        for (Hash *hash = chunk->hashes; hash < chunk->hashes + chunk->n; hash++)
                hash->is_made =
                        RAND_bytes(hash->salt, SALT_SIZE) == 1 &&
                        scram_salted_password(SCRAM_SHA_512, hash->password, hash->salt, SALT_SIZE,
                                              hash->iterations, hash->salted, NULL) >= 0;
}

static void chunk_drop(void *data) {
        Chunk *chunk = data;

        for (size_t i = 0; i < chunk->n; i++)
                secret_text_free(chunk->hashes[i].password);
        explicit_bzero(chunk, sizeof(*chunk));
        free(chunk);
}

static void set_bytes(MrTree *map, const char *key, const void *data, size_t size) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        mr_base64(data, size, &text);
        mr_tree_set_string(map, key, mr_buf_text(&text));
}

static void prepare_upsertion(EntityChange *change, int iterations, const uint8_t *salt,
                              const uint8_t *salted) {
        MrTree *entry = change->prepared = mr_tree_new_map();

        mr_tree_set_string(entry, "name", change->name);
        mr_tree_set_int(entry, "mechanism", MECHANISM_SHA_512);
        mr_tree_set_int(entry, "iterations", iterations);
        set_bytes(entry, "salt", salt, SALT_SIZE);
        set_bytes(entry, "salted_password", salted, scram_size(SCRAM_SHA_512));
}

/* Nobody knows a password for a random hash, so nothing needs hashing. */
static int prepare_void(EntityChange *change, MrError *err) {
        uint8_t bytes[SALT_SIZE + SCRAM_SIZE_MAX];

        if (RAND_bytes(bytes, sizeof(bytes)) != 1)
                return mr_fail(err, MR_TRANSIENT, NULL, "OpenSSL has no random numbers");
        prepare_upsertion(change, PASSWORD_VOID_ITERATIONS, bytes, bytes + SALT_SIZE);
        explicit_bzero(bytes, sizeof(bytes));
        return 0;
}

static int prepare(EntityChange *change, MrError *err) {
        if (!change->wanted)
                return prepare_void(change, err);
        if (mr_is_empty(mr_tree_get_string(change->wanted, "password")))
                return mr_fail(err, MR_INVALID, NULL, "the password is empty");
        int64_t iterations = mr_tree_get_int(change->wanted, "iterations", SCRAM_ITERATIONS_MIN);
        if (iterations < SCRAM_ITERATIONS_MIN || iterations > ITERATIONS_MAX)
                return mr_fail(err, MR_INVALID, "iterations", "Kafka takes %d to %d",
                               SCRAM_ITERATIONS_MIN, ITERATIONS_MAX);
        change->now = mr_tree_new_map();
        mr_tree_set_int(change->now, "iterations", iterations);
        return 0;
}

static void chunk_keep(const Chunk *chunk) {
        for (size_t i = 0; i < chunk->n; i++) {
                const Hash *hash = &chunk->hashes[i];
                if (hash->is_made)
                        prepare_upsertion(hash->change, hash->iterations, hash->salt, hash->salted);
                else
                        (void) mr_fail(&hash->change->error, MR_TRANSIENT, NULL,
                                       "OpenSSL cannot hash the password");
        }
}

/* The next passwords of the operation, or NULL if none is left. */
static Chunk *chunk_next(KafkaEntities *operation, size_t max) {
        Chunk *chunk = NULL;

        while ((!chunk || chunk->n < max) && operation->hashing.next < operation->n_changes) {
                EntityChange *change = &operation->changes[operation->hashing.next++];
                if (!mr_streq(change->kind, entity_password.name) || !change->wanted ||
                    change->error.message)
                        continue;
                chunk = chunk ? chunk : mr_new(Chunk, 1);
                chunk->hashes[chunk->n++] = (Hash){
                        .change = change,
                        .password = mr_strdup(mr_tree_get_string(change->wanted, "password")),
                        .iterations = (int) mr_tree_get_int(change->now, "iterations", 0),
                };
        }
        return chunk;
}

static void hash_in_worker(KafkaEntities *operation);

static void chunk_done(void *data, void *userdata) {
        KafkaEntities *operation = userdata;

        chunk_keep(data);
        operation->hashing.n_chunks--;
        hash_in_worker(operation);
        if (operation->hashing.n_chunks > 0 || !operation->hashing.is_awaited)
                return;
        operation->hashing.is_awaited = false;
        kafka_job_release(&operation->job);
}

/* Begins with the operation, so that Kafka handles quotas and ACLs meanwhile. */
static void hash_in_worker(KafkaEntities *operation) {
        size_t most = operation->worker ? worker_threads(operation->worker) * CHUNKS_A_THREAD : 0;

        for (; operation->hashing.n_chunks < most; operation->hashing.n_chunks++) {
                size_t first = operation->hashing.next;
                Chunk *chunk = chunk_next(operation, CHUNK_IN_WORKER);
                WorkerTask task = {chunk_work, chunk_done, chunk_drop, chunk, operation};
                if (!chunk)
                        return;
                if (worker_run(operation->worker, task, NULL) < 0) {
                        operation->hashing.next = first;
                        return chunk_drop(chunk);
                }
        }
}

/* The loop hashes the passwords that no thread has taken. */
static void await_hashes(KafkaJob *job) {
        KafkaEntities *operation = job->owner;

        if (operation->hashing.n_chunks > 0) {
                operation->hashing.is_awaited = true;
                kafka_job_repeat(job, 0);
                return kafka_job_hold(job);
        }
        Chunk *chunk = chunk_next(operation, CHUNK_ON_LOOP);
        if (!chunk)
                return;
        chunk_work(chunk);
        chunk_keep(chunk);
        chunk_drop(chunk);
        kafka_job_repeat(job, 0);
}

/* The entry is shared, so wiping the change leaves no copy of the hash. */
static size_t add_upsertion(EntityChange *change, MrTree *request) {
        mr_tree_append(mr_tree_need_list(request, "upsertions"), mr_tree_share(change->prepared));
        return 1;
}

static size_t add_deletion(EntityChange *change, MrTree *request) {
        mr_tree_set_int(tree_add_named(request, "deletions", "name", change->name), "mechanism",
                        MECHANISM_SHA_512);
        return 1;
}

/* Only a write reaches the controller's own list of credentials. Kafka refuses this pair of
 * deletions in any case, and so writes nothing:
 *
 *      KRaft has the credential        DUPLICATE_RESOURCE
 *      KRaft does not have it          RESOURCE_NOT_FOUND
 *      ZooKeeper                       UNSUPPORTED_SASL_MECHANISM
 *
 * A real deletion would be fatal for a controller whose snapshot lacks the credential. */
static size_t add_question(EntityChange *change, MrTree *request) {
        if (!mr_tree_get_bool(change->wanted, "only_if_stored", false))
                return 0;
        add_deletion(change, request);
        mr_tree_set_int(tree_add_named(request, "deletions", "name", change->name), "mechanism",
                        MECHANISM_UNKNOWN);
        return 0;
}

static int take_answer(EntityChange *change, const MrTree *result, MrError *err) {
        int64_t code = kafka_error_code(result);

        if (code == DUPLICATE_RESOURCE)
                return 0;
        change->is_declined =
                code == KAFKA_RESOURCE_NOT_FOUND || code == UNSUPPORTED_SASL_MECHANISM;
        return kafka_error_check_in(result, err)
                       ?: mr_fail(err, MR_TRANSIENT, NULL, "Kafka accepted an invalid deletion");
}

/* A password that no broker shows is deleted only as a precaution. A cluster that refuses such
 * writes has most likely refused its creation too. */
static int take_void(EntityChange *change, const MrTree *result, MrError *err) {
        int r = kafka_error_check_in(result, err);

        change->is_declined = r < 0 && change->found && mr_tree_size(change->found) == 0 &&
                              (err->kind == MR_DENIED || err->kind == MR_INVALID);
        return r;
}

static void await_brokers(KafkaJob *job) {
        KafkaEntities *operation = job->owner;

        for (size_t i = 0; i < operation->n_current; i++) {
                EntityChange *change = operation->current[i];
                if (change->error.message)
                        continue;
                password_await_absence(operation, change->name, !change->wanted);
                if (change->wanted)
                        continue;
                change->needs_reading = true;
                change->now = entities_behind();
        }
}

static bool is_visible(const EntityChange *change, const MrTree *seen) {
        return change->wanted ? mr_tree_equal(change->now, seen) : !seen;
}

static const EntityWrite upsertions = {
        .api = KAFKA_ALTER_USER_SCRAM_CREDENTIALS,
        .entries = "upsertions",
        .results = "results",
        .entry_key = "name",
        .result_key = "user",
        .add = add_upsertion,
};

static const EntityWrite voids = {
        .api = KAFKA_ALTER_USER_SCRAM_CREDENTIALS,
        .entries = "upsertions",
        .results = "results",
        .entry_key = "name",
        .result_key = "user",
        .add = add_upsertion,
        .take = take_void,
};

static const EntityWrite deletions = {
        .api = KAFKA_ALTER_USER_SCRAM_CREDENTIALS,
        .entries = "deletions",
        .results = "results",
        .entry_key = "name",
        .result_key = "user",
        .add = add_deletion,
        .harmless = KAFKA_RESOURCE_NOT_FOUND,
};

static const EntityWrite questions = {
        .api = KAFKA_ALTER_USER_SCRAM_CREDENTIALS,
        .entries = "deletions",
        .results = "results",
        .entry_key = "name",
        .result_key = "user",
        .add = add_question,
        .take = take_answer,
};

static const KafkaStage setting[] = {{await_hashes},
                                     {entities_write, &questions},
                                     {entities_write, &upsertions},
                                     {await_brokers},
                                     {}};
/* A KRaft controller may have lost the password with a snapshot. As a standby it would fail on the
 * deletion. As the leader it would refuse the deletion, and the brokers would keep the password. So
 * each controller gets a password first. Kafka refuses both changes in one request. */
static const KafkaStage removing[] = {
        {entities_write, &voids}, {entities_write, &deletions}, {await_brokers}, {}};

const EntityKind entity_password = {
        .name = PASSWORD_KIND,
        .describe = password_describing,
        .prepare = prepare,
        .begin = hash_in_worker,
        .create = setting,
        .alter = setting,
        .remove = removing,
        .is_visible = is_visible,
};
