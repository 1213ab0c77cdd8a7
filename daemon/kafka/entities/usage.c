/* Describes how much topics hold, and whether clients use them. */

#include <strings.h>

#include "base/clock.h"
#include "internal/tenants.h"
#include "kafka/entities/private.h"
#include "kafka/view/layout.h"

/* Other reads and writes wait meanwhile. */
#define TIMEOUT_USEC (5 * UINT64_C(1000000))

/* The survey would report the error of one topic for all. */
static void on_metadata(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaEntities *operation = job->owner;

        if (entities_kind_failed(job, answer->err))
                return;
        MrTree *topics = mr_tree_get(
                mr_tree_set(operation->notes, "metadata", mr_tree_copy(answer->response)),
                "topics");
        for (size_t i = mr_tree_size(topics); i-- > 0;)
                if (kafka_error_code(mr_tree_at(topics, i)) != 0)
                        mr_tree_remove_at(topics, i);
}

static void ask_metadata(KafkaJob *job) {
        const KafkaEntities *operation = job->owner;
        MrTree *body = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(operation->names); i++)
                tree_add_named(body, "topics", "name", mr_tree_key(operation->names, i));
        mr_tree_set_bool(body, "allow_auto_topic_creation", false);
        kafka_job_ask(
                job,
                (KafkaRequest){KAFKA_METADATA, KAFKA_ANY, body, .filter = &kafka_layout_filter},
                on_metadata);
}

/* A group that rebalances has no assignments, and a Streams group does not show them. Then its
 * commits count. */
static bool reads(const MrTree *group, const char *topic) {
        const bool is_assigned =
                mr_tree_get(group, "members") &&
                strcasecmp(mr_tree_get_string(group, "state") ?: "", "Stable") == 0;

        return mr_tree_get(mr_tree_get(group, "assigned"), topic) ||
               (!is_assigned && mr_tree_get(mr_tree_get(group, "committed"), topic));
}

/* Returns whether each partition has answered. */
static bool add_offsets(const MrTree *survey, const char *name, MrTree *usage) {
        _cleanup_(mr_tree_freep) MrTree *partitions =
                kafka_layout_partitions(mr_tree_get(mr_tree_get(survey, "topics"), name));
        const MrTree *recent = mr_tree_get(mr_tree_get(survey, "at_time"), name);
        const int64_t latest_ms = (now_realtime_sec() + MR_USAGE_SEC) * 1000;

        MR_TREE_EACH (partition, partitions) {
                const int64_t index = mr_tree_get_int(partition, "partition_index", 0),
                              oldest = kafka_survey_number(survey, "oldest", name, index),
                              newest = kafka_survey_number(survey, "newest", name, index);
                if (oldest < 0 || newest < 0 ||
                    (newest > oldest && !mr_tree_get(recent, NUMBER_KEY(index)))) {
                        mr_tree_remove(usage, "messages");
                        return false;
                }
                tree_increase(usage, "messages", newest > oldest ? newest - oldest : 0);
                tree_increase(usage, "end", newest);
                /* A timestamp in the future says nothing about the time of the write. */
                if (kafka_survey_number(survey, "at_time", name, index) >= 0 &&
                    kafka_survey_number(survey, "times", name, index) < latest_ms)
                        mr_tree_set_bool(usage, "written", true);
        }
        return mr_tree_size(partitions) > 0;
}

static void on_survey(void *userdata, MrTree *take_result) {
        KafkaEntities *operation = userdata;
        const MrTree *survey = mr_tree_set(operation->notes, "survey", take_result),
                     *groups = mr_tree_get(survey, "groups");
        const char *of_groups = mr_tree_get_string(survey, "groups_problem");

        operation->survey = kafka_survey_free(operation->survey);
        for (size_t i = 0; i < mr_tree_size(operation->names); i++) {
                const char *name = mr_tree_key(operation->names, i);
                MrTree *usage = mr_tree_need_map(operation->found, name);
                mr_tree_set_string(
                        usage, "error",
                        add_offsets(survey, name, usage)
                                ? of_groups
                                : "its offsets cannot be read, as when a partition has no leader");
                MR_TREE_EACH (group, groups)
                        if (reads(group, name))
                                mr_tree_set(mr_tree_need_map(usage, "groups"),
                                            mr_tree_key(groups, group_at), NULL);
        }
        kafka_job_release(&operation->job);
}

static bool wants_all(void *userdata _unused_, const char *name _unused_) {
        return true;
}

static void ask_survey(KafkaJob *job) {
        KafkaEntities *operation = job->owner;

        kafka_job_hold(job);
        operation->survey = kafka_survey_new(
                job->client,
                &(KafkaSurveyArgs){.wants_group = wants_all,
                                   .wants_topic = wants_all,
                                   .only_active = true,
                                   .time_ms = (now_realtime_sec() - MR_USAGE_SEC) * 1000,
                                   .metadata = mr_tree_get(operation->notes, "metadata"),
                                   .timeout_usec = TIMEOUT_USEC,
                                   .done = on_survey,
                                   .userdata = operation});
}

/* The size is only shown, so a failure leaves it out. */
static void on_sizes(KafkaJob *job, const KafkaAnswer *answer) {
        const KafkaEntities *operation = job->owner;

        MR_TREE_EACH_IN (directory, answer->response, "results")
                MR_TREE_EACH_IN (topic, directory, "topics")
                        MR_TREE_EACH_IN (partition, topic, "partitions")
                                if (!mr_tree_get_bool(partition, "is_future_key", false))
                                        tree_increase(
                                                mr_tree_get(operation->found,
                                                            mr_tree_get_string(topic, "name")),
                                                "bytes",
                                                mr_tree_get_int(partition, "partition_size", 0));
}

static void ask_sizes(KafkaJob *job) {
        const KafkaEntities *operation = job->owner;
        _cleanup_(mr_tree_freep) MrTree *bodies = mr_tree_new_map();
        int64_t leader;

        MR_TREE_EACH (topic, mr_tree_find(operation->notes, "survey.topics", false)) {
                const char *name = mr_tree_get_string(topic, "name");
                if (mr_tree_get_int(mr_tree_get(operation->found, name), "messages", 0) == 0)
                        continue;
                _cleanup_(mr_tree_freep) MrTree *partitions = kafka_layout_partitions(topic);
                MR_TREE_EACH (partition, partitions) {
                        MrTree *body = mr_tree_need_map(
                                       bodies,
                                       NUMBER_KEY(mr_tree_get_int(partition, "leader_id", -1))),
                               *last = mr_tree_at(mr_tree_get(body, "topics"),
                                                  tree_count(body, "topics") - 1);
                        if (!mr_streq(mr_tree_get_string(last, "topic"), name))
                                last = tree_add_named(body, "topics", "topic", name);
                        mr_tree_append(mr_tree_need_list(last, "partitions"),
                                       mr_tree_copy(mr_tree_get(partition, "partition_index")));
                }
        }
        MR_TREE_EACH (body, bodies)
                if (mr_parse_int(mr_tree_key(bodies, body_at), &leader) >= 0)
                        kafka_job_ask(job,
                                      (KafkaRequest){KAFKA_DESCRIBE_LOG_DIRS, (int32_t) leader,
                                                     mr_tree_share(body),
                                                     .timeout_usec = TIMEOUT_USEC},
                                      on_sizes);
}

static const KafkaStage describe[] = {{ask_metadata}, {ask_survey}, {ask_sizes}, {}};

const EntityKind entity_usage = {.name = MR_USAGE, .describe = describe};
