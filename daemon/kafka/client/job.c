#include "kafka/client/job.h"

#include "sdk/alloc.h"

#define RETRIES_MAX 23U
#define RETRY_STEP_USEC 1000U

struct KafkaJobCall {
        KafkaJob *job;
        KafkaJobCall *next;
        KafkaCall *call;
        MrTree *body;
        int32_t target;
        const void *context;
        KafkaAnswered answered;
};

static void job_wake(KafkaJob *job) {
        (void) sd_event_source_set_time_relative(job->timer, job->delay_usec);
        (void) sd_event_source_set_enabled(job->timer, SD_EVENT_ONESHOT);
        job->delay_usec = 0;
}

static int on_timer(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        KafkaJob *job = userdata;

        while (job->next && job->next->run) {
                if (job->stage != job->next)
                        job->cursor = 0;
                job->stage = job->next++;
                job->stage->run(job);
                if (job->n_holds > 0)
                        return 0;
                if (job->next == job->stage) {
                        job_wake(job);
                        return 0;
                }
        }
        job->watch = kafka_call_cancel(job->watch);
        job->finished(job);
        return 0;
}

static void on_client_freed(const MrError *err, int64_t code _unused_,
                            const MrTree *response _unused_, void *userdata) {
        KafkaJob *job = userdata;

        job->watch = NULL;
        kafka_job_done(job);
        if (job->aborted)
                job->aborted(job, err);
}

void kafka_job_start(KafkaJob *job, const KafkaStage *stages) {
        job->stage = NULL;
        job->next = stages;
        job->watch = kafka_client_watch(job->client, on_client_freed, job);
        /* This fails only on a loop that has ended, where no callback could run anyway. */
        if (!job->timer)
                (void) sd_event_add_time(kafka_client_event(job->client), &job->timer,
                                         CLOCK_MONOTONIC, 0, 1, on_timer, job);
        job_wake(job);
}

void kafka_job_done(KafkaJob *job) {
        while (job->calls) {
                KafkaJobCall *call = job->calls;
                job->calls = call->next;
                kafka_call_cancel(call->call);
                mr_tree_free(call->body);
                free(call);
        }
        job->watch = kafka_call_cancel(job->watch);
        job->timer = sd_event_source_disable_unref(job->timer);
}

void kafka_job_hold(KafkaJob *job) {
        job->n_holds++;
}

void kafka_job_release(KafkaJob *job) {
        if (--job->n_holds == 0)
                job_wake(job);
}

static void on_reply(const MrError *err, int64_t code, const MrTree *response, void *userdata) {
        _cleanup_free_ KafkaJobCall *call = userdata;
        KafkaJobCall **link = &call->job->calls;

        while (*link != call)
                link = &(*link)->next;
        *link = call->next;
        call->answered(call->job, &(KafkaAnswer){err, call->body, response, call->target,
                                                 call->context, code});
        mr_tree_free(call->body);
        kafka_job_release(call->job);
}

void kafka_job_ask(KafkaJob *job, KafkaRequest request, KafkaAnswered answered) {
        kafka_job_ask_with(job, request, answered, NULL);
}

void kafka_job_ask_with(KafkaJob *job, KafkaRequest request, KafkaAnswered answered,
                        const void *context) {
        KafkaJobCall *call = mr_new(KafkaJobCall, 1);

        request.conversation = job;
        request.reply = on_reply;
        request.userdata = call;
        *call = (KafkaJobCall){
                .job = job,
                .next = job->calls,
                .body = mr_tree_share(request.take_body),
                .target = request.target,
                .answered = answered,
                .context = context,
        };
        call->call = kafka_client_call(job->client, &request);
        job->calls = call;
        kafka_job_hold(job);
}

void kafka_job_repeat(KafkaJob *job, uint64_t delay_usec) {
        if (!job->next)
                return;
        job->next = job->stage;
        job->delay_usec = delay_usec;
}

bool kafka_job_retry(KafkaJob *job) {
        if (job->next == job->stage)
                return true;
        if (job->cursor >= RETRIES_MAX)
                return false;
        job->cursor++;
        kafka_job_repeat(job, (uint64_t) job->cursor * job->cursor * RETRY_STEP_USEC);
        return true;
}

void kafka_job_stop(KafkaJob *job) {
        job->next = NULL;
}
