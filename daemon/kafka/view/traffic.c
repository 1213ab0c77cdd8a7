#include <string.h>

#include "kafka/view/layout.h"
#include "kafka/view/survey.h"
#include "kafka/view/traffic-private.h"

#define ROWS_MAX 500U
#define HISTORY_MAX 120U

/* The work on one survey. */
typedef struct Tally {
        const MrTree *survey;
        int64_t now_ms, span_ms;
        MrTree *brokers; /* {ID: {leaders, size, bytes, messages}}, the last two of this interval */
} Tally;

KafkaTraffic *kafka_traffic_new(void) {
        KafkaTraffic *traffic = mr_new(KafkaTraffic, 1);

        traffic->written = mr_tree_new_map();
        traffic->history = mr_tree_new_list();
        return traffic;
}

static void free_topics(KafkaTraffic *traffic) {
        for (size_t i = 0; i < mr_tree_size(traffic->places); i++)
                free(traffic->topics[i].partitions);
        free(traffic->topics);
        mr_tree_free(traffic->places);
}

KafkaTraffic *kafka_traffic_free(KafkaTraffic *traffic) {
        if (!traffic)
                return NULL;
        free_topics(traffic);
        mr_tree_free(traffic->written);
        mr_tree_free(traffic->trends);
        mr_tree_free(traffic->history);
        free(traffic);
        return NULL;
}

size_t kafka_traffic_size(const KafkaTraffic *traffic) {
        return traffic->n_partitions;
}

typedef struct Ranked {
        MrTree *row;
        double value;
} Ranked;

static int compare_ranked(const void *a, const void *b) {
        const Ranked *first = a, *second = b;
        int64_t first_size = mr_tree_get_int(first->row, "size", 0),
                second_size = mr_tree_get_int(second->row, "size", 0);

        if (first->value != second->value)
                return first->value > second->value ? -1 : 1;
        if (first_size != second_size)
                return first_size > second_size ? -1 : 1;
        return strcmp(mr_tree_get_string(first->row, "name"),
                      mr_tree_get_string(second->row, "name"));
}

MrTree *kafka_traffic_top(const MrTree *rows, const char *key, size_t n) {
        _cleanup_free_ Ranked *ranked = mr_new(Ranked, mr_tree_size(rows) + 1);
        MrTree *top = mr_tree_new_list();

        MR_TREE_EACH (row, rows)
                ranked[row_at] = (Ranked){row, mr_tree_real(mr_tree_get(row, key), 0)};
        qsort(ranked, mr_tree_size(rows), sizeof(*ranked), compare_ranked);
        for (size_t i = 0; i < n && i < mr_tree_size(rows); i++)
                mr_tree_append(top, mr_tree_copy(ranked[i].row));
        return top;
}

static void add_written(MrTree *sums, KafkaWritten written) {
        tree_increase(sums, "bytes", written.bytes);
        tree_increase(sums, "messages", written.messages);
}

static KafkaWritten written_of(const MrTree *sums) {
        return (KafkaWritten){mr_tree_get_int(sums, "bytes", 0),
                              mr_tree_get_int(sums, "messages", 0)};
}

/* `sums` has what was written in this interval, if that is known. */
static void set_rates(const Tally *tally, const MrTree *sums, MrTree *row) {
        KafkaWritten written = written_of(sums);

        if (!mr_tree_get(sums, "bytes") || tally->span_ms <= 0)
                return;
        traffic_set_rate(row, "bytesPerSecond",
                         (double) written.bytes * 1000 / (double) tally->span_ms);
        traffic_set_rate(row, "messagesPerSecond",
                         (double) written.messages * 1000 / (double) tally->span_ms);
}

static void set_written(MrTree *row, KafkaWritten written) {
        mr_tree_set_int(row, "bytesWritten", written.bytes);
        mr_tree_set_int(row, "messagesWritten", written.messages);
}

/* Adds the replicas of a topic to their brokers, and gives each log the size of its leader's. */
static void read_sizes(Tally *tally, const char *topic, KafkaLog *logs, size_t n) {
        const MrTree *disks = mr_tree_get(tally->survey, "disks");

        MR_TREE_EACH (disk, disks) {
                const char *text = mr_tree_get_string(mr_tree_get(disk, "sizes"), topic),
                           *id = mr_tree_key(disks, disk_at);
                int64_t broker = strtoll(id, NULL, 10);
                for (char *end = NULL; !mr_is_empty(text); text = end) {
                        int64_t index = strtoll(text, &end, 10), size = strtoll(end, &end, 10);
                        tree_increase(mr_tree_need_map(tally->brokers, id), "size", size);
                        if (index >= 0 && (size_t) index < n && logs[index].leader == broker)
                                logs[index].size = size;
                }
        }
}

/* Kafka numbers the partitions of a topic from 0 without a gap, and they come in that order. */
static KafkaLog *read_logs(Tally *tally, const char *name, const MrTree *partitions) {
        KafkaLog *logs = mr_new(KafkaLog, mr_tree_size(partitions) + 1);

        MR_TREE_EACH (partition, partitions)
                logs[partition_at] = (KafkaLog){
                        mr_tree_get_int(partition, "leader_id", -1),
                        kafka_survey_number(tally->survey, "oldest", name, (int64_t) partition_at),
                        kafka_survey_number(tally->survey, "newest", name, (int64_t) partition_at),
                        -1,
                };
        read_sizes(tally, name, logs, mr_tree_size(partitions));
        return logs;
}

static MrTree *step_topic(Tally *tally, const MrTree *found, const TrafficTopic *before,
                          TrafficTopic *topic) {
        _cleanup_(mr_tree_freep) MrTree *partitions = kafka_layout_partitions(found),
                                        *sums = mr_tree_new_map();
        const char *name = mr_tree_get_string(found, "name");
        _cleanup_free_ KafkaLog *logs = read_logs(tally, name, partitions);
        MrTree *row = mr_tree_new_map();

        topic->n = mr_tree_size(partitions);
        topic->partitions = mr_new(KafkaRate, topic->n + 1);
        mr_tree_set_string(row, "name", name);
        mr_tree_set_int(row, "partitions", (int64_t) topic->n);
        for (size_t i = 0; i < topic->n; i++) {
                MrTree *broker = mr_tree_need_map(tally->brokers, NUMBER_KEY(logs[i].leader));
                KafkaWritten written;
                if (i < before->n)
                        topic->partitions[i] = before->partitions[i];
                tree_increase(broker, "leaders", 1);
                if (logs[i].size >= 0)
                        tree_increase(row, "size", logs[i].size);
                if (!kafka_rate_step(&topic->partitions[i], logs[i], tally->now_ms, &written))
                        continue;
                add_written(sums, written);
                add_written(broker, written);
        }
        set_rates(tally, sums, row);
        add_written(sums, before->written);
        topic->written = written_of(sums);
        set_written(row, topic->written);
        return row;
}

static MrTree *step_topics(KafkaTraffic *traffic, Tally *tally) {
        const MrTree *found = mr_tree_get(tally->survey, "topics");
        TrafficTopic *topics = mr_new(TrafficTopic, mr_tree_size(found) + 1);
        MrTree *rows = mr_tree_new_list(), *places = mr_tree_new_map();

        traffic->n_partitions = 0;
        MR_TREE_EACH (topic, found) {
                const char *name = mr_tree_key(found, topic_at);
                int64_t place = mr_tree_get_int(traffic->places, name, -1);
                TrafficTopic before = place < 0 ? (TrafficTopic){} : traffic->topics[place];
                mr_tree_append(rows, step_topic(tally, topic, &before, &topics[topic_at]));
                mr_tree_set_int(places, name, (int64_t) topic_at);
                traffic->n_partitions += topics[topic_at].n;
        }
        free_topics(traffic);
        traffic->topics = topics;
        traffic->places = places;
        return rows;
}

static MrTree *broker_row(KafkaTraffic *traffic, const Tally *tally, int64_t id, MrTree *total) {
        MrTree *row = mr_tree_new_map(), *sums = mr_tree_need_map(tally->brokers, NUMBER_KEY(id)),
               *ever = mr_tree_need_map(traffic->written, NUMBER_KEY(id));

        mr_tree_set_int(row, "id", id);
        mr_tree_set_int(row, "leaders", mr_tree_get_int(sums, "leaders", 0));
        if (!mr_tree_get(sums, "leaders"))
                add_written(sums, (KafkaWritten){});
        set_rates(tally, sums, row);
        if (mr_tree_get(sums, "bytes"))
                add_written(total, written_of(sums));
        add_written(ever, written_of(sums));
        set_written(row, written_of(ever));
        if (mr_tree_get(mr_tree_get(tally->survey, "disks"), NUMBER_KEY(id)))
                mr_tree_set_int(row, "size", mr_tree_get_int(sums, "size", 0));
        return row;
}

static int compare_ids(const void *a, const void *b) {
        return (*(const int64_t *) a > *(const int64_t *) b) -
               (*(const int64_t *) a < *(const int64_t *) b);
}

static void add_brokers(KafkaTraffic *traffic, const Tally *tally, MrTree *trends, MrTree *report) {
        size_t n = tree_count(tally->survey, "brokers");
        _cleanup_(mr_tree_freep) MrTree *sums = mr_tree_new_map();
        _cleanup_free_ int64_t *ids = mr_new(int64_t, n + 1);
        MrTree *total = mr_tree_need_map(report, "total"),
               *rows = mr_tree_need_list(report, "brokers");

        MR_TREE_EACH_IN (broker, tally->survey, "brokers")
                ids[broker_at] = mr_tree_get_int(broker, "node_id", -1);
        qsort(ids, n, sizeof(*ids), compare_ids);
        for (size_t i = 0; i < n; i++) {
                MrTree *row = mr_tree_append(rows, broker_row(traffic, tally, ids[i], sums));
                traffic_add_disks(traffic, tally->survey, trends, row);
                if (mr_tree_get(row, "size"))
                        tree_increase(total, "size", mr_tree_get_int(row, "size", 0));
        }
        set_rates(tally, sums, total);
}

static void add_history(KafkaTraffic *traffic, MrTree *report) {
        MrTree *point =
                mr_tree_append(traffic->history, mr_tree_copy(mr_tree_get(report, "total")));

        tree_carry(point, "time", report, "time");
        if (mr_tree_size(traffic->history) > HISTORY_MAX)
                mr_tree_remove_at(traffic->history, 0);
        mr_tree_set(report, "history", mr_tree_copy(traffic->history));
}

/* No request fails for such a partition, but the sums lack its size and lag. */
static void note_offline(const Tally *tally, MrTree *report) {
        int64_t n = mr_tree_get_int(mr_tree_get(tally->brokers, "-1"), "leaders", 0);

        if (n == 0)
                return;
        _cleanup_free_ char *text = mr_strf("%" PRId64 " %s no leader", n,
                                            n == 1 ? "partition has" : "partitions have");
        mr_tree_set_string(report, "problem", text);
}

MrTree *kafka_traffic_add(KafkaTraffic *traffic, const MrTree *survey, int64_t time_sec) {
        _cleanup_(mr_tree_freep) MrTree *brokers = mr_tree_new_map();
        int64_t now_ms = mr_tree_get_int(survey, "sized_ms", 0);
        Tally tally = {survey, now_ms, traffic->read_ms > 0 ? now_ms - traffic->read_ms : 0,
                       brokers};
        MrTree *report = mr_tree_new_map();

        mr_tree_set_int(report, "time", time_sec);
        if (!mr_tree_get(survey, "brokers"))
                return report;
        traffic->read_ms = now_ms;
        MrTree *trends = mr_tree_new_map(), *total = mr_tree_need_map(report, "total");
        _cleanup_(mr_tree_freep) MrTree *topics = step_topics(traffic, &tally),
                                        *groups = traffic_group_rows(traffic, survey, trends);
        add_brokers(traffic, &tally, trends, report);
        mr_tree_free(traffic->trends);
        traffic->trends = trends;
        MR_TREE_EACH (group, groups)
                if (mr_tree_get(group, "lag"))
                        tree_increase(total, "lag", mr_tree_get_int(group, "lag", 0));
        mr_tree_set(report, "topics", kafka_traffic_top(topics, "bytesPerSecond", ROWS_MAX));
        mr_tree_set(report, "groups", kafka_traffic_top(groups, "lag", ROWS_MAX));
        add_history(traffic, report);
        note_offline(&tally, report);
        mr_tree_set_int(total, "topics", (int64_t) mr_tree_size(topics));
        mr_tree_set_int(total, "groups", (int64_t) mr_tree_size(groups));
        if (tally.span_ms == 0)
                mr_tree_set_string(report, "pending", "the rates need a second reading");
        return report;
}
