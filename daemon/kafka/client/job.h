#pragma once

/* A conversation of several round trips, as a list of stages. A stage sends any number of requests.
 * The next stage starts when all of them are answered. */

#include "kafka/client/client.h"

typedef struct KafkaJob KafkaJob;
typedef struct KafkaJobCall KafkaJobCall;

typedef struct KafkaStage {
        void (*run)(KafkaJob *job); /* NULL ends a list */
        const void *argument;
} KafkaStage;

/* `request` is the body that was sent. The rest is as for KafkaCallReply. */
typedef struct KafkaAnswer {
        const MrError *err;
        const MrTree *request, *response;
        int32_t target;
        const void *context;
        int64_t code;
} KafkaAnswer;

typedef void (*KafkaAnswered)(KafkaJob *job, const KafkaAnswer *answer);

struct KafkaJob {
        KafkaClient *client; /* borrowed; freeing it cancels the job */
        void *owner;
        /* Runs from the loop after the last stage. It may free the job or start further stages. */
        void (*finished)(KafkaJob *job);
        /* Runs instead if the client is freed first. May be NULL. */
        void (*aborted)(KafkaJob *job, const MrError *err);
        const KafkaStage *stage; /* the current one */
        size_t cursor;           /* free for the current stage; starts at 0 */

        const KafkaStage *next;
        uint64_t delay_usec;
        sd_event_source *timer;
        KafkaJobCall *calls;
        KafkaCall *watch;
        size_t n_holds;
};

/* Set client, owner and finished first. No stage runs before the loop does. */
void kafka_job_start(KafkaJob *job, const KafkaStage *stages);
/* Cancels all requests. No callback follows. */
void kafka_job_done(KafkaJob *job);
/* Ignores the request's own reply and userdata. */
void kafka_job_ask(KafkaJob *job, KafkaRequest request, KafkaAnswered answered);
/* The same with a context for the answer. */
void kafka_job_ask_with(KafkaJob *job, KafkaRequest request, KafkaAnswered answered,
                        const void *context);
/* Runs the current stage once more, this long after its last answer. Keeps the cursor. */
void kafka_job_repeat(KafkaJob *job, uint64_t delay_usec);
/* Repeats with a growing delay, counting in the cursor. False after about four seconds. */
bool kafka_job_retry(KafkaJob *job);
/* Skips the remaining stages. */
void kafka_job_stop(KafkaJob *job);
/* A hold delays the next stage like an unanswered request. */
void kafka_job_hold(KafkaJob *job);
void kafka_job_release(KafkaJob *job);
