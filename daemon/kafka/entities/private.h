#pragma once

/* What the kinds of entities share. An operation handles one kind after the other, each as the
 * stages of its row. */

#include "kafka/client/job.h"
#include "kafka/entities/entities.h"
#include "kafka/trees.h"
#include "kafka/view/survey.h"
#include "kafka/wire/errors.h"
#include "sdk/tenant.h"

/* Up to this many names are asked for one by one. For more, listing all is cheaper. */
#define ENTITY_FEW 16U

typedef struct EntityChange {
        const char *kind, *name;
        const MrTree *found, *wanted;
        /* The body after the writes so far. NULL: it does not exist. {error}: only a read tells. */
        MrTree *now;
        MrTree *prepared; /* what one stage leaves for the next */
        MrError error;
        bool is_together;   /* see MR_TOGETHER */
        bool needs_reading; /* `now` is an estimate */
        bool may_be_done;   /* the error is void if the entity turns out to be like `now` */
        bool is_kept;       /* the error says that the cluster removes no such entity */
        bool is_declined;   /* the error is no failure: the condition of the change is not met */
} EntityChange;

typedef struct EntityKind {
        const char *name;
        const KafkaStage *describe; /* NULL: a view has them */
        /* Validates a change before anything is sent, and sets `now`. */
        int (*prepare)(EntityChange *change, MrError *err);
        /* Starts work that needs no request, when all changes are prepared. May be NULL. */
        void (*begin)(KafkaEntities *operation);
        const KafkaStage *create, *alter, *remove;
        /* Whether a described body (NULL: none) shows the change. */
        bool (*is_visible)(const EntityChange *change, const MrTree *seen);
        bool confirms_absence; /* a describe by name checks with the controller */
} EntityKind;

struct KafkaEntities {
        KafkaJob job;
        Worker *worker;
        KafkaEntitiesDone done;
        void *userdata;
        MrTree *input, *result;
        size_t step;
        const EntityKind *kind; /* the current one */
        MrTree *notes;          /* a map for the current stages */

        /* describe */
        const MrTree *names; /* NULL: all */
        MrTree *found;       /* of the current kind */
        MrTree *brokers;     /* as DescribeCluster lists them */
        KafkaSurvey *survey; /* of a usage */

        /* change */
        EntityChange *changes;
        size_t n_changes;
        EntityChange **current; /* those that the current stages work on */
        size_t n_current;
        size_t batch_start, batch_max;
        MrTree *owners; /* for each entry of the request under way, its index in `current` */
        EntityChange *last_written;
        MrError unreachable;
        KafkaEntities *reading;
        struct {
                size_t next;     /* the first change that is in no chunk yet */
                size_t n_chunks; /* in the worker */
                bool is_awaited; /* the job is held until they are done */
        } hashing;
};

/* One kind of request that carries many changes: the argument of the stage entities_write(). */
typedef struct EntityWrite {
        KafkaApi api;
        const char *entries, *results; /* the lists of the request and the response */
        /* The path of the text that pairs a result with its entry. NULL: they have the same order.
         */
        const char *entry_key, *result_key;
        /* Appends any number of entries. Returns how many metadata records they make. */
        size_t (*add)(EntityChange *change, MrTree *request);
        /* Judges one result. NULL: by its error code. */
        int (*take)(EntityChange *change, const MrTree *result, MrError *err);
        int64_t harmless; /* the error code that means there was nothing to do */
        const CodecFilter *filter;
        int32_t (*target)(const KafkaJob *job); /* NULL: the controller */
        bool despite_failure; /* also for a change that failed in an earlier stage */
} EntityWrite;

extern const EntityKind entity_topic, entity_acl, entity_password, entity_quota, entity_setting,
        entity_usage, entity_limits;

/* NULL beyond the end, and for an unknown name. */
const EntityKind *entity_kind_at(size_t i);
const EntityKind *entity_kind_find(const char *name);
KafkaEntities *entities_new(KafkaClient *client, const MrTree *input, KafkaEntitiesDone done,
                            void *userdata);
void entities_run(KafkaEntities *operation, const KafkaStage *stages);

/* For describe. */
bool entities_is_asked(const KafkaEntities *operation, const char *name);
/* Calls `ask` for each of a few names, or once with NULL for all. */
void entities_ask_each(KafkaJob *job, void (*ask)(KafkaJob *job, const char *name));
/* If `err` is set, marks the current kind as unreadable and returns true. */
bool entities_kind_failed(KafkaJob *job, const MrError *err);
void entities_set_unreadable(KafkaEntities *operation, const char *name, const MrTree *result);

/* For change. */
void entities_write(KafkaJob *job);
void entity_change_fail(EntityChange *change, const MrError *err);
/* Overwrites a string node before it is freed. */
void entity_wipe(const MrTree *text);

/* acl-denials.c. `before` has all ACLs: {PRINCIPAL: {rules}}. */
bool acl_has_denial_together(const EntityChange *change);
void acl_find_lone_denials(KafkaEntities *operation, const MrTree *before);
bool acl_is_lone_denial(const EntityChange *change, const MrTree *rule);

/* lag.c: the body of an entity that a broker does not show as it was written. */
MrTree *entities_behind(void);
/* lag.c; all for the current kind */
void entities_set_behind(KafkaEntities *operation, const char *name);
/* Remembers or forgets the state before each successful change. */
void entities_note_unseen(KafkaEntities *operation, bool is_unseen);
/* How many changes of the last few seconds the broker has not shown yet. */
size_t entities_count_fresh(const KafkaEntities *operation);
void entities_hide_stale(KafkaEntities *operation);
