#include "ping.h"

#include "base/clock.h"
#include "io/free-later.h"
#include "kafka/client/job.h"
#include "kafka/trees.h"
#include "kafka/view/view.h"
#include "response-times.h"

#define SEC UINT64_C(1000000)
/* ZooKeeper needs 20 s to drop a broker, and the verdict must follow within 30. The odd length
 * keeps the rounds out of step with a fault that repeats. */
#define INTERVAL_USEC (4618 * SEC / 1000)
#define BROKER_TIMEOUT_USEC (3 * SEC)
#define QUORUM_TIMEOUT_USEC (5 * SEC)
/* Longer than a broker's default session, with KRaft and with ZooKeeper. */
#define OUT_OF_REACH_USEC (30 * SEC)

struct Ping {
        KafkaJob job; /* its client is a reference, and NULL while nothing runs */
        const LookMeans *means;
        void (*changed)(void *userdata);
        void *userdata;
        MrTree *result, *next;
        MrTree *silent_since;  /* {ID: usec} */
        MrTree *round, *times; /* see response-times.h */
        int32_t witness;       /* a broker that has answered in this round */
        uint64_t began_usec;
};

/* A broker that is cut off still lists itself, so only what all of them list counts. */
static void on_brokers(KafkaJob *job, const KafkaAnswer *answer) {
        Ping *ping = job->owner;

        if (answer->target >= 0)
                mr_tree_set_bool(mr_tree_get(ping->next, "answers"), NUMBER_KEY(answer->target),
                                 !answer->err);
        /* A refused connection says nothing about the speed. */
        const int64_t msec = (int64_t) (now_usec() - ping->began_usec) / 1000;
        if (answer->target >= 0 && (!answer->err || msec > SLOW_MSEC))
                mr_tree_set_int(ping->round, NUMBER_KEY(answer->target), msec);
        if (answer->err)
                return;
        const MrTree *by_others = mr_tree_get(ping->next, "listed");
        MrTree *listed = mr_tree_new_map();
        MR_TREE_EACH_IN (broker, answer->response, "brokers") {
                const char *id = NUMBER_KEY(mr_tree_get_int(broker, "broker_id", -1));
                if (!by_others || mr_tree_get(by_others, id))
                        mr_tree_set(listed, id, NULL);
        }
        if (!by_others || answer->target < ping->witness)
                ping->witness = answer->target;
        mr_tree_set(ping->next, "listed", listed);
}

static void ask_broker(KafkaJob *job, int32_t id) {
        kafka_job_ask(
                job,
                (KafkaRequest){KAFKA_DESCRIBE_CLUSTER, id, .timeout_usec = BROKER_TIMEOUT_USEC},
                on_brokers);
}

static void ask_listed(KafkaJob *job) {
        const MrTree *listed = mr_tree_get(((Ping *) job->owner)->result, "listed");
        int64_t id;

        for (size_t i = 0; i < mr_tree_size(listed); i++)
                if (mr_parse_int(mr_tree_key(listed, i), &id) == 0 && id >= 0)
                        ask_broker(job, (int32_t) id);
}

static void ask_any(KafkaJob *job) {
        if (!mr_tree_get(((Ping *) job->owner)->next, "listed"))
                ask_broker(job, KAFKA_ANY);
}

static void on_quorum(KafkaJob *job, const KafkaAnswer *answer) {
        if (answer->err && answer->err->kind != MR_DENIED)
                mr_tree_set_bool(((Ping *) job->owner)->next, "quorum_fails", true);
}

static void ask_quorum(KafkaJob *job) {
        const Ping *ping = job->owner;

        if (!mr_tree_get(ping->next, "listed"))
                return;
        KafkaRequest request = kafka_quorum_request();
        request.target = ping->witness;
        request.timeout_usec = QUORUM_TIMEOUT_USEC;
        kafka_job_ask(job, request, on_quorum);
}

static void end_round(Ping *ping) {
        kafka_job_done(&ping->job);
        ping->job.client = kafka_client_free(ping->job.client);
        ping->next = mr_tree_free(ping->next);
        ping->round = mr_tree_free(ping->round);
}

/* A broker that was not asked yet is taken to answer, or each new one would count twice. */
static void settle_answers(MrTree *next) {
        const MrTree *listed = mr_tree_get(next, "listed");
        MrTree *answers = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(listed); i++)
                mr_tree_set_bool(answers, mr_tree_key(listed, i),
                                 mr_tree_get_bool(mr_tree_get(next, "answers"),
                                                  mr_tree_key(listed, i), true));
        mr_tree_set(next, "answers", answers);
}

static void add_out_of_reach(Ping *ping) {
        _cleanup_(mr_tree_freep) MrTree *before = ping->silent_since;
        const MrTree *answers = mr_tree_get(ping->result, "answers");
        const int64_t now = (int64_t) now_usec();

        ping->silent_since = mr_tree_new_map();
        for (size_t i = 0; i < mr_tree_size(answers); i++) {
                const char *id = mr_tree_key(answers, i);
                if (mr_tree_get_bool(answers, id, true))
                        continue;
                const int64_t since = mr_tree_get_int(before, id, now);
                mr_tree_set_int(ping->silent_since, id, since);
                if (now - since >= (int64_t) OUT_OF_REACH_USEC)
                        mr_tree_set(mr_tree_need_map(ping->result, "out_of_reach"), id, NULL);
        }
}

/* Requests that wait for the controllers hold up the others on their connection. A broker that
 * never answers may only be out of the daemon's reach. */
static void add_slow(Ping *ping) {
        const MrTree *listed = mr_tree_get(ping->result, "listed");

        for (size_t i = mr_tree_size(ping->times); i-- > 0;)
                if (!mr_tree_get(listed, mr_tree_key(ping->times, i)) ||
                    mr_tree_get(mr_tree_get(ping->result, "out_of_reach"),
                                mr_tree_key(ping->times, i)))
                        mr_tree_remove_at(ping->times, i);
        if (!mr_tree_get(ping->result, "quorum_fails"))
                response_times_add(ping->times, ping->round);
        MrTree *slow = response_times_slow(ping->times);
        if (slow)
                mr_tree_set(ping->result, "slow", slow);
}

static void conclude(KafkaJob *job) {
        Ping *ping = job->owner;
        _cleanup_(mr_tree_freep) MrTree *before = ping->result;

        ping->result = TAKE(ping->next);
        if (!mr_tree_get(ping->result, "listed") && mr_tree_get(before, "listed"))
                tree_carry(ping->result, "listed", before, "listed");
        settle_answers(ping->result);
        add_out_of_reach(ping);
        add_slow(ping);
        if (before && !mr_tree_equal(before, ping->result))
                ping->changed(ping->userdata);
}

static void rest(KafkaJob *job) {
        uint64_t passed = now_usec() - ((Ping *) job->owner)->began_usec;

        if (job->cursor++ == 0)
                kafka_job_repeat(job, passed < INTERVAL_USEC ? INTERVAL_USEC - passed : 0);
}

/* Each round asks for the client again, so it follows new addresses and certificates. */
static void next_round(KafkaJob *job) {
        Ping *ping = job->owner;

        end_round(ping);
        ping_wake(ping);
}

void ping_wake(Ping *ping) {
        static const KafkaStage stages[] = {{ask_listed}, {ask_any}, {ask_quorum},
                                            {conclude},   {rest},    {}};

        if (ping->job.client)
                return;
        ping->job = (KafkaJob){clients_find(ping->means->clients, "kafka", NULL), ping, next_round};
        if (!ping->job.client) {
                ping->result = tree_free_later(ping->means->event, ping->result);
                ping->times = mr_tree_free(ping->times);
                return;
        }
        ping->began_usec = now_usec();
        ping->times = ping->times ?: mr_tree_new_map();
        ping->round = mr_tree_new_map();
        ping->next = mr_tree_new_map();
        mr_tree_need_map(ping->next, "answers");
        kafka_job_start(&ping->job, stages);
}

MrTree *ping_result(const Ping *ping) {
        return ping->result;
}

MrTree *ping_response_times(const Ping *ping) {
        return response_times_medians(ping->times);
}

void ping_add_response_times(const Ping *ping, MrTree *report) {
        _cleanup_(mr_tree_freep) MrTree *times = ping_response_times(ping);
        MrTree *brokers = mr_tree_get(report, "brokers");

        for (size_t i = 0; i < mr_tree_size(brokers); i++) {
                MrTree *broker = mr_tree_at(brokers, i);
                tree_carry(broker, "responseMilliseconds", times,
                           NUMBER_KEY(mr_tree_get_int(broker, "id", -1)));
        }
}

Ping *ping_new(const LookMeans *means, void (*changed)(void *userdata), void *userdata) {
        Ping *ping = mr_new(Ping, 1);

        *ping = (Ping){.means = means, .changed = changed, .userdata = userdata};
        return ping;
}

Ping *ping_free(Ping *ping) {
        if (!ping)
                return NULL;
        end_round(ping);
        mr_tree_free(ping->result);
        mr_tree_free(ping->silent_since);
        mr_tree_free(ping->times);
        free(ping);
        return NULL;
}
