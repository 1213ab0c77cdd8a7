#include "base/clock.h"
#include "kafka/view/layout.h"
#include "kafka/view/survey-private.h"
#include "kafka/view/view.h"

#define PARTITIONS_A_ROUND 2000U
#define PROBLEMS_MAX 10U
#define TIME_NEWEST (-1)
#define TIME_OLDEST (-2)
#define AS_CONSUMER (-1)
#define READ_COMMITTED 1

typedef struct Position {
        const char *name;
        int64_t time; /* 0: the one of the arguments */
        int64_t isolation;
} Position;

int64_t kafka_survey_number(const MrTree *holder, const char *map, const char *topic,
                            int64_t partition) {
        return mr_tree_get_int(mr_tree_get(mr_tree_get(holder, map), topic), NUMBER_KEY(partition),
                               -1);
}

void survey_set_number(MrTree *holder, const char *map, const char *topic, int64_t partition,
                       int64_t number) {
        mr_tree_set_int(mr_tree_need_map(mr_tree_need_map(holder, map), topic),
                        NUMBER_KEY(partition), number);
}

int64_t kafka_survey_lag(const MrTree *result, const MrTree *group, const char *topic,
                         int64_t partition) {
        int64_t newest = kafka_survey_number(result, "newest", topic, partition);
        int64_t committed = kafka_survey_number(group, "committed", topic, partition);

        /* A share group finishes messages in any order, so its offsets do not give its lag. */
        if (mr_tree_get(group, "lags"))
                return kafka_survey_number(group, "lags", topic, partition);
        if (newest < 0 || committed < 0)
                return -1;
        return newest > committed ? newest - committed : 0;
}

int64_t kafka_survey_unread(const MrTree *result, const MrTree *group, const char *topic,
                            int64_t partition) {
        int64_t oldest = kafka_survey_number(result, "oldest", topic, partition),
                newest = kafka_survey_number(result, "newest", topic, partition);

        if (kafka_survey_number(group, "committed", topic, partition) >= 0 ||
            mr_tree_get(group, "lags") || !mr_tree_get(mr_tree_get(group, "committed"), topic))
                return kafka_survey_lag(result, group, topic, partition);
        return oldest < 0 || newest < 0 ? -1 : newest > oldest ? newest - oldest : 0;
}

static void note_problem(KafkaSurvey *survey, const MrError *err) {
        _cleanup_free_ char *text = mr_error_text(err);

        if (tree_count(survey->result, "problems") < PROBLEMS_MAX)
                mr_tree_set(mr_tree_need_map(survey->result, "problems"), text, NULL);
}

bool survey_call_failed(KafkaSurvey *survey, const KafkaAnswer *answer) {
        if (!answer->err)
                return false;
        note_problem(survey, answer->err);
        if (answer->code == KAFKA_OK && answer->err->kind != MR_INVALID)
                mr_tree_set(survey->silent, NUMBER_KEY(answer->target), NULL);
        return true;
}

bool survey_entry_failed(KafkaSurvey *survey, const char *name, const MrTree *entry) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        int r = kafka_error_check_in(entry, &err);
        if (r >= 0)
                return false;
        (void) mr_error_within(&err, r, "%s", name);
        note_problem(survey, &err);
        return true;
}

void survey_ask(KafkaSurvey *survey, KafkaRequest request, const MrTree *bodies,
                KafkaAnswered answered) {
        MR_TREE_EACH (body, bodies) {
                const char *broker = mr_tree_key(bodies, body_at);
                int64_t id;
                if (mr_tree_get(survey->silent, broker) || mr_parse_int(broker, &id) < 0 || id < 0)
                        continue;
                request.target = (int32_t) id;
                request.take_body = mr_tree_share(body);
                request.timeout_usec = survey->args.timeout_usec;
                kafka_job_ask(&survey->job, request, answered);
        }
}

static void keep_metadata(KafkaSurvey *survey, const MrTree *metadata) {
        const KafkaSurveyArgs *args = &survey->args;

        tree_carry(survey->result, "brokers", metadata, "brokers");
        MR_TREE_EACH_IN (topic, metadata, "topics") {
                const char *name = mr_tree_get_string(topic, "name");
                if (name && (!args->wants_topic || args->wants_topic(args->userdata, name)) &&
                    !survey_entry_failed(survey, name, topic))
                        mr_tree_set(mr_tree_need_map(survey->result, "topics"), name,
                                    mr_tree_share(topic));
        }
}

static void on_metadata(KafkaJob *job, const KafkaAnswer *answer) {
        if (survey_call_failed(job->owner, answer))
                return kafka_job_stop(job);
        keep_metadata(job->owner, answer->response);
}

static void ask_metadata(KafkaJob *job) {
        kafka_job_ask(job,
                      (KafkaRequest){KAFKA_METADATA, KAFKA_ANY, .filter = &kafka_layout_filter},
                      on_metadata);
}

static void drop_unused_topics(KafkaJob *job) {
        KafkaSurvey *survey = job->owner;
        MrTree *topics = mr_tree_get(survey->result, "topics");

        mr_tree_set_string(survey->result, "groups_problem",
                           mr_tree_key(mr_tree_get(survey->result, "problems"), 0));
        for (size_t i = mr_tree_size(topics); !survey->args.wants_topic && i > 0; i--)
                if (!mr_tree_get(survey->consumed, mr_tree_key(topics, i - 1)))
                        mr_tree_remove_at(topics, i - 1);
}

static void on_offsets(KafkaJob *job, const KafkaAnswer *answer) {
        const Position *position = job->stage->argument;
        KafkaSurvey *survey = job->owner;

        (void) survey_call_failed(survey, answer);
        MR_TREE_EACH_IN (topic, answer->response, "topics") {
                const char *name = mr_tree_get_string(topic, "name");
                MR_TREE_EACH_IN (partition, topic, "partitions") {
                        int64_t index = mr_tree_get_int(partition, "partition_index", 0);
                        if (survey_entry_failed(survey, name, partition))
                                continue;
                        survey_set_number(survey->result, position->name, name, index,
                                          mr_tree_get_int(partition, "offset", -1));
                        if (position->time == 0)
                                survey_set_number(survey->result, "times", name, index,
                                                  mr_tree_get_int(partition, "timestamp", -1));
                }
        }
}

MrTree *survey_topic_at_leader(MrTree *bodies, const char *name, const MrTree *partition) {
        MrTree *body =
                mr_tree_need_map(bodies, NUMBER_KEY(mr_tree_get_int(partition, "leader_id", -1)));
        MrTree *last = mr_tree_at(mr_tree_get(body, "topics"), tree_count(body, "topics") - 1);

        return mr_streq(mr_tree_get_string(last, "name"), name)
                       ? last
                       : tree_add_named(body, "topics", "name", name);
}

/* Adds each partition to the request for its leader. Returns their number. */
static size_t add_topic(MrTree *bodies, const MrTree *topic, int64_t time) {
        _cleanup_(mr_tree_freep) MrTree *partitions = kafka_layout_partitions(topic);
        const char *name = mr_tree_get_string(topic, "name");

        MR_TREE_EACH (partition, partitions) {
                MrTree *entry =
                        tree_add(survey_topic_at_leader(bodies, name, partition), "partitions");
                tree_carry(entry, "partition_index", partition, "partition_index");
                mr_tree_set_int(entry, "timestamp", time);
        }
        return mr_tree_size(partitions);
}

static void ask_offsets(KafkaJob *job) {
        _cleanup_(mr_tree_freep) MrTree *bodies = mr_tree_new_map();
        const Position *position = job->stage->argument;
        KafkaSurvey *survey = job->owner;
        const MrTree *topics = mr_tree_get(survey->result, "topics");
        int64_t time = position->time != 0 ? position->time : survey->args.time_ms;

        if (time == 0)
                return;
        for (size_t n = 0; n < PARTITIONS_A_ROUND && job->cursor < mr_tree_size(topics);)
                n += add_topic(bodies, mr_tree_at(topics, job->cursor++), time);
        if (job->cursor < mr_tree_size(topics))
                kafka_job_repeat(job, 0);
        MR_TREE_EACH (body, bodies) {
                mr_tree_set_int(body, "replica_id", AS_CONSUMER);
                mr_tree_set_int(body, "isolation_level", position->isolation);
        }
        survey_ask(survey, (KafkaRequest){KAFKA_LIST_OFFSETS}, bodies, on_offsets);
}

static void on_sizes(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaSurvey *survey = job->owner;

        if (survey_call_failed(survey, answer))
                return;
        kafka_view_sizes(answer->response, NUMBER_KEY(answer->target), survey->result);
        kafka_view_space(answer->response, NUMBER_KEY(answer->target), survey->result);
}

static void ask_sizes(KafkaJob *job) {
        _cleanup_(mr_tree_freep) MrTree *bodies = mr_tree_new_map();
        KafkaSurvey *survey = job->owner;

        if (!survey->args.wants_sizes)
                return;
        mr_tree_set_int(survey->result, "sized_ms", (int64_t) (now_usec() / 1000));
        MR_TREE_EACH_IN (broker, survey->result, "brokers")
                mr_tree_set(mr_tree_need_map(bodies,
                                             NUMBER_KEY(mr_tree_get_int(broker, "node_id", -1))),
                            "topics", NULL);
        survey_ask(survey, (KafkaRequest){KAFKA_DESCRIBE_LOG_DIRS}, bodies, on_sizes);
}

static void finish(KafkaJob *job) {
        KafkaSurvey *survey = job->owner;

        survey->args.done(survey->args.userdata, TAKE(survey->result));
}

KafkaSurvey *kafka_survey_new(KafkaClient *client, const KafkaSurveyArgs *args) {
        static const Position newest = {"newest", TIME_NEWEST}, oldest = {"oldest", TIME_OLDEST},
                              at_time = {"at_time"},
                              stable = {"stable", TIME_NEWEST, READ_COMMITTED};
        /* The ends of the logs are read after the commits, so that no group seems to be ahead. */
        static const KafkaStage stages[] = {
                {ask_metadata},         {survey_list_groups},    {survey_describe_groups},
                {drop_unused_topics},   {ask_offsets, &newest},  {ask_sizes},
                {ask_offsets, &oldest}, {ask_offsets, &at_time}, {},
        };
        /* The stable offsets are read after the ends, so that plain writes leave no gap. */
        static const KafkaStage of_transactions[] = {{ask_metadata},
                                                     {ask_offsets, &newest},
                                                     {ask_offsets, &stable},
                                                     {survey_describe_producers},
                                                     {}};
        const KafkaStage *first = args->wants_transactions ? of_transactions : stages;
        KafkaSurvey *survey = mr_new(KafkaSurvey, 1);

        *survey = (KafkaSurvey){
                .job = {.client = client, .owner = survey, .finished = finish},
                .args = *args,
                .result = mr_tree_new_map(),
                .consumed = mr_tree_new_map(),
                .silent = mr_tree_new_map(),
        };
        if (args->metadata)
                keep_metadata(survey, args->metadata);
        kafka_job_start(&survey->job, args->metadata ? first + 1 : first);
        return survey;
}

KafkaSurvey *kafka_survey_free(KafkaSurvey *survey) {
        if (!survey)
                return NULL;
        kafka_job_done(&survey->job);
        mr_tree_free(survey->result);
        mr_tree_free(survey->consumed);
        mr_tree_free(survey->silent);
        free(survey);
        return NULL;
}
