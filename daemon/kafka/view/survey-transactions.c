/* The open transactions of a survey. A partition can remember thousands of producers, so they are
 * read only where the last stable offset is behind the end. */

#include "kafka/view/layout.h"
#include "kafka/view/survey-private.h"

#define PARTITIONS_A_ROUND 500U

static MrTree *keep_open(const MrTree *partition) {
        MrTree *kept = mr_tree_new_map(), *open = mr_tree_need_map(kept, "open");

        tree_carry(kept, "partition_index", partition, "partition_index");
        tree_carry(kept, "error_code", partition, "error_code");
        MR_TREE_EACH_IN (producer, partition, "active_producers") {
                int64_t offset = mr_tree_get_int(producer, "current_txn_start_offset", -1);
                if (offset >= 0)
                        mr_tree_set(open, NUMBER_KEY(offset), mr_tree_copy(producer));
        }
        return kept;
}

static void on_producers(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaSurvey *survey = job->owner;
        MrTree *all = mr_tree_need_map(survey->result, "transactions");

        (void) survey_call_failed(survey, answer);
        MR_TREE_EACH_IN (topic, answer->response, "topics") {
                const char *name = mr_tree_get_string(topic, "name");
                MR_TREE_EACH_IN (partition, topic, "partitions")
                        if (!survey_entry_failed(survey, name, partition))
                                tree_carry(mr_tree_need_map(all, name),
                                           NUMBER_KEY(mr_tree_get_int(partition, "partition_index",
                                                                      0)),
                                           partition, "open");
        }
}

int64_t kafka_survey_unstable(const MrTree *result, const char *topic, int64_t partition) {
        int64_t newest = kafka_survey_number(result, "newest", topic, partition),
                stable = kafka_survey_number(result, "stable", topic, partition);

        return newest < 0 || stable < 0 ? -1 : newest > stable ? newest - stable : 0;
}

const MrTree *kafka_survey_open(const MrTree *result, const char *topic, int64_t partition) {
        return mr_tree_get(mr_tree_get(mr_tree_get(result, "transactions"), topic),
                           NUMBER_KEY(partition));
}

static size_t add_topic(const KafkaSurvey *survey, MrTree *bodies, const MrTree *topic) {
        _cleanup_(mr_tree_freep) MrTree *partitions = kafka_layout_partitions(topic);
        const char *name = mr_tree_get_string(topic, "name");
        size_t n = 0;

        MR_TREE_EACH (partition, partitions) {
                int64_t index = mr_tree_get_int(partition, "partition_index", 0);
                if (kafka_survey_unstable(survey->result, name, index) <= 0)
                        continue;
                mr_tree_append(mr_tree_need_list(survey_topic_at_leader(bodies, name, partition),
                                                 "partition_indexes"),
                               mr_tree_new_int(index));
                n++;
        }
        return n;
}

void survey_describe_producers(KafkaJob *job) {
        static const CodecFilter filter = {"partitions", .reduce = keep_open};
        _cleanup_(mr_tree_freep) MrTree *bodies = mr_tree_new_map();
        KafkaSurvey *survey = job->owner;
        const MrTree *topics = mr_tree_get(survey->result, "topics");

        for (size_t n = 0; n < PARTITIONS_A_ROUND && job->cursor < mr_tree_size(topics);)
                n += add_topic(survey, bodies, mr_tree_at(topics, job->cursor++));
        if (job->cursor < mr_tree_size(topics))
                kafka_job_repeat(job, 0);
        survey_ask(survey, (KafkaRequest){KAFKA_DESCRIBE_PRODUCERS, .filter = &filter}, bodies,
                   on_producers);
}
