/* The change operation. For each kind it removes, creates, alters, and then reads back. */

#include "internal/tenant-notes.h"
#include "kafka/entities/private.h"

/* Removals come first, so that one operation can delete and recreate a name. */
typedef enum Phase { PHASE_REMOVE, PHASE_CREATE, PHASE_ALTER, PHASE_READ, _PHASE_MAX } Phase;

/* A broker needs seconds to make the logs of so many topics, and shows nothing newer meanwhile. */
#define CREATIONS_MANY 100U

void entity_change_fail(EntityChange *change, const MrError *err) {
        if (!change->error.message)
                (void) mr_fail(&change->error, err->kind, err->path, "%s", err->message);
}

/* Returns false while the broker's copy of the entity is behind. */
static bool take_reading(const EntityKind *kind, EntityChange *change, const MrTree *seen) {
        if (mr_tree_get(change->now, "error")) {
                mr_tree_free(change->now);
                change->now = seen ? mr_tree_copy(seen) : NULL;
        }
        if (mr_tree_get(seen, "error"))
                return !mr_tree_get(seen, MR_ENTITY_BEHIND);
        if (!kind->is_visible(change, seen))
                return change->may_be_done && !change->found &&
                       seen; /* another client created it */
        if (change->now && seen) {
                mr_tree_free(change->now);
                change->now = mr_tree_copy(seen);
        }
        if (change->may_be_done)
                mr_error_done(&change->error);
        return true;
}

/* The answer to a creation has the whole entity. In a flood of them, waiting for the broker would
 * only hold back the next write. */
static bool is_worth_waiting(const KafkaEntities *operation) {
        size_t n_created = 0;

        for (size_t i = 0; i < operation->n_current; i++) {
                const EntityChange *change = operation->current[i];
                if (change->found || change->needs_reading || change->may_be_done)
                        return true;
        }
        for (size_t i = 0; i < operation->n_changes; i++)
                n_created += !operation->changes[i].found &&
                             mr_streq(operation->changes[i].kind, operation->kind->name);
        return !operation->kind->confirms_absence ||
               n_created + entities_count_fresh(operation) < CREATIONS_MANY;
}

static void on_read(void *userdata, MrTree *take_result) {
        _cleanup_(mr_tree_freep) MrTree *result = take_result;
        KafkaEntities *operation = userdata;
        const MrTree *found = mr_tree_get(mr_tree_get(result, "found"), operation->kind->name);
        size_t n = 0;

        operation->reading = kafka_entities_free(operation->reading);
        for (size_t i = 0; found && i < operation->n_current; i++) {
                EntityChange *change = operation->current[i];
                if (!take_reading(operation->kind, change, mr_tree_get(found, change->name)))
                        operation->current[n++] = change;
        }
        operation->n_current = n;
        if (!found || (n > 0 && !kafka_job_retry(&operation->job)))
                entities_note_unseen(operation, true);
        kafka_job_release(&operation->job);
}

/* A broker forwards writes to the controller but answers reads from its own copy. Without this wait
 * the next describe could look as if another client had undone the change. Brokers apply writes in
 * order, so the last write stands for those before it. */
static void read_back(KafkaJob *job) {
        _cleanup_(mr_tree_freep) MrTree *query = mr_tree_new_map();
        KafkaEntities *operation = job->owner;

        if (operation->unreachable.message || !is_worth_waiting(operation))
                return entities_note_unseen(operation, true);
        if (job->cursor == 0)
                entities_note_unseen(operation, false);
        for (size_t i = 0; i < operation->n_current; i++)
                mr_tree_set(mr_tree_need_map(query, operation->kind->name),
                            operation->current[i]->name, NULL);
        kafka_job_hold(job);
        operation->reading = kafka_entities_describe(job->client, query, on_read, operation);
}

static bool is_in_phase(const KafkaEntities *operation, const EntityChange *change, Phase phase) {
        if (!mr_streq(change->kind, operation->kind->name))
                return false;
        if (change->error.message)
                return phase == PHASE_READ && change->may_be_done;
        if (phase == PHASE_READ)
                return change->needs_reading || change == operation->last_written;
        if (change->is_together)
                return phase == PHASE_ALTER;
        if (!change->wanted)
                return phase == PHASE_REMOVE;
        return phase == (change->found ? PHASE_ALTER : PHASE_CREATE);
}

static MrTree *take_outcomes(KafkaEntities *operation) {
        MrTree *outcomes = mr_tree_new_list();

        for (size_t i = 0; i < operation->n_changes; i++) {
                EntityChange *change = &operation->changes[i];
                MrTree *outcome = mr_tree_append(outcomes, mr_tree_new_map());
                if (change->is_declined) {
                        mr_tree_need_map(outcome, MR_ENTITY_ANSWER);
                        continue;
                }
                if (change->error.message)
                        tree_set_error(outcome, "error", &change->error);
                else if (change->now)
                        mr_tree_set(outcome, "found", TAKE(change->now));
                if (change->error.kind == MR_INVALID)
                        mr_tree_set_bool(outcome, "invalid", true);
                if (change->error.kind == MR_DENIED)
                        mr_tree_set_bool(outcome, "denied", true);
                if (change->is_kept)
                        mr_tree_set_bool(outcome, "kept", true);
        }
        return outcomes;
}

static void start_next_phase(KafkaJob *job) {
        static const KafkaStage reading[] = {{read_back}, {}};
        KafkaEntities *operation = job->owner;

        while ((operation->kind = entity_kind_at(operation->step / _PHASE_MAX))) {
                const EntityKind *kind = operation->kind;
                const KafkaStage *stages[] = {kind->remove, kind->create, kind->alter, reading};
                Phase phase = (Phase) (operation->step++ % _PHASE_MAX);
                operation->n_current = 0;
                for (size_t i = 0; i < operation->n_changes; i++)
                        if (is_in_phase(operation, &operation->changes[i], phase))
                                operation->current[operation->n_current++] = &operation->changes[i];
                if (operation->n_current > 0)
                        return entities_run(operation, stages[phase]);
        }
        operation->done(operation->userdata, take_outcomes(operation));
}

/* A malformed `wanted` must not pass for an absent one, which would remove the entity. */
static int read_body(const MrTree *input, const char *key, const MrTree **ret, MrError *err) {
        const MrTree *body = mr_tree_get(input, key);

        if (mr_tree_type(body) == MR_TREE_MAP)
                *ret = body;
        else if (mr_tree_type(body) != MR_TREE_NULL)
                return mr_fail(err, MR_INVALID, key, "must be a map");
        return 0;
}

static int change_prepare(EntityChange *change, const MrTree *input, MrError *err) {
        change->kind = mr_tree_get_string(input, "kind");
        change->name = mr_tree_get_string(input, "name");
        change->is_together = mr_tree_get(input, MR_TOGETHER);
        const EntityKind *kind = entity_kind_find(change->kind);

        int r = read_body(input, "wanted", &change->wanted, err);
        if (r >= 0)
                r = read_body(input, "found", &change->found, err);
        if (r < 0)
                return r;
        if (!kind || !kind->prepare)
                return mr_fail(err, MR_INVALID, NULL, "Kafka has no such kind of entity");
        if (mr_is_empty(change->name))
                return mr_fail(err, MR_INVALID, NULL, "the name is empty");
        if (mr_tree_get_string(change->found, "error"))
                return mr_fail(err, MR_TRANSIENT, NULL, "%s",
                               mr_tree_get_string(change->found, "error"));
        return kind->prepare(change, err);
}

KafkaEntities *kafka_entities_change(KafkaClient *client, Worker *worker, const MrTree *changes,
                                     KafkaEntitiesDone done, void *userdata) {
        KafkaEntities *operation = entities_new(client, changes, done, userdata);

        operation->worker = worker;
        operation->n_changes = mr_tree_size(changes);
        operation->changes = mr_new(EntityChange, operation->n_changes + 1);
        operation->current = mr_new(EntityChange *, operation->n_changes + 1);
        MR_TREE_EACH (input, operation->input) {
                EntityChange *change = &operation->changes[input_at];
                (void) change_prepare(change, input, &change->error);
        }
        for (size_t i = 0; entity_kind_at(i); i++)
                if (entity_kind_at(i)->begin)
                        entity_kind_at(i)->begin(operation);
        operation->job.finished = start_next_phase;
        entities_run(operation, NULL);
        return operation;
}
