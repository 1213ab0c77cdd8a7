#include "kafka/view/writes.h"

#include "kafka/trees.h"
#include "kafka/view/survey.h"

/* A burst in a log that is seconds old is no rate. */
#define SPAN_MIN_MS 60000

int64_t kafka_writes_of(const MrTree *survey, KafkaWindow window, const char *topic,
                        int64_t partition, int64_t bytes) {
        int64_t oldest = kafka_survey_number(survey, "oldest", topic, partition),
                newest = kafka_survey_number(survey, "newest", topic, partition),
                first = kafka_survey_number(survey, "at_time", topic, partition),
                first_ms = kafka_survey_number(survey, "times", topic, partition),
                span_ms = window.window_ms;

        if (oldest < 0 || newest < 0 ||
            !mr_tree_get(mr_tree_get(mr_tree_get(survey, "at_time"), topic), NUMBER_KEY(partition)))
                return -1;
        if (first < 0 || first >= newest || oldest >= newest || bytes <= 0)
                return 0;
        first = first > oldest ? first : oldest;
        /* The log is younger than the window, or its retention is shorter. A producer's clock may
         * be ahead: by a little it is still a new log, and by more its time says nothing. */
        if (first == oldest && first_ms > window.now_ms - span_ms &&
            first_ms < window.now_ms + SPAN_MIN_MS)
                span_ms = window.now_ms - first_ms;
        span_ms = span_ms > SPAN_MIN_MS ? span_ms : SPAN_MIN_MS;
        return (int64_t) ((double) bytes * (double) (newest - first) / (double) (newest - oldest) *
                          1000 / (double) span_ms);
}

typedef struct Estimate {
        const MrTree *survey;
        KafkaWindow window;
        MrTree *writes;
        size_t n_replicas, n_unknown;
} Estimate;

/* `sizes` is " INDEX BYTES …". The largest replica counts. */
static void add_topic(Estimate *estimate, const char *topic, const char *sizes) {
        for (char *end = NULL; !mr_is_empty(sizes); sizes = end) {
                int64_t index = strtoll(sizes, &end, 10), bytes = strtoll(end, &end, 10);
                if (end == sizes)
                        return;
                int64_t rate =
                        kafka_writes_of(estimate->survey, estimate->window, topic, index, bytes);
                estimate->n_replicas++;
                estimate->n_unknown += rate < 0;
                if (rate >
                    mr_tree_get_int(mr_tree_get(estimate->writes, topic), NUMBER_KEY(index), 0))
                        mr_tree_set_int(mr_tree_need_map(estimate->writes, topic),
                                        NUMBER_KEY(index), rate);
        }
}

MrTree *kafka_view_writes(const MrTree *survey, KafkaWindow window, const MrTree *disks) {
        Estimate estimate = {survey, window, mr_tree_new_map()};

        MR_TREE_EACH (broker, disks) {
                const MrTree *topics = mr_tree_get(broker, "sizes");
                MR_TREE_EACH (sizes, topics)
                        add_topic(&estimate, mr_tree_key(topics, sizes_at), mr_tree_string(sizes));
        }
        if (estimate.n_unknown * 10 <= estimate.n_replicas)
                return estimate.writes;
        mr_tree_free(estimate.writes);
        return mr_tree_new_map();
}
