#include "kafka/view/metrics.h"

#include "base/metric-label.h"
#include "kafka/trees.h"
#include "kafka/view/layout.h"
#include "kafka/view/survey.h"
#include "kafka/view/traffic.h"

#define NAMED_MAX 50U

typedef enum Metric {
        UP,
        BROKERS,
        BROKER_INFO,
        PARTITIONS,
        NEWEST,
        OLDEST,
        LEADER,
        PREFERRED,
        REPLICAS,
        IN_SYNC,
        UNDER_REPLICATED,
        MEMBERS,
        COMMITTED,
        COMMITTED_SUM,
        LAG,
        LAG_SUM,
        BROKER_BYTES,
        BROKER_MESSAGES,
        BROKER_SIZE,
        TOPIC_BYTES,
        TOPIC_MESSAGES,
        TOPIC_SIZE,
        GROUP_LAG,
        _METRIC_MAX,
} Metric;

static const struct {
        const char *name, *help;
} families[_METRIC_MAX] = {
        [UP] = {"millrace_exporter_up", "1 if the last reading of the cluster was complete."},
        [BROKERS] = {"kafka_brokers", "Live brokers."},
        [BROKER_INFO] = {"kafka_broker_info", "The id and address of a broker."},
        [PARTITIONS] = {"kafka_topic_partitions", "Partitions of a topic."},
        [NEWEST] = {"kafka_topic_partition_current_offset", "The end offset of a partition."},
        [OLDEST] = {"kafka_topic_partition_oldest_offset", "The start offset of a partition."},
        [LEADER] = {"kafka_topic_partition_leader", "The broker that leads a partition."},
        [PREFERRED] = {"kafka_topic_partition_leader_is_preferred",
                       "1 if the first replica leads."},
        [REPLICAS] = {"kafka_topic_partition_replicas", "Replicas of a partition."},
        [IN_SYNC] = {"kafka_topic_partition_in_sync_replica", "Replicas that are in sync."},
        [UNDER_REPLICATED] = {"kafka_topic_partition_under_replicated_partition",
                              "1 if a replica is out of sync."},
        [MEMBERS] = {"kafka_consumergroup_members", "Members of a group."},
        [COMMITTED] = {"kafka_consumergroup_current_offset", "The committed offset; -1 if none."},
        [COMMITTED_SUM] = {"kafka_consumergroup_current_offset_sum",
                           "The sum of a group's offsets in a topic."},
        [LAG] = {"kafka_consumergroup_lag", "Offsets not consumed yet; -1 without a commit."},
        [LAG_SUM] = {"kafka_consumergroup_lag_sum", "The sum of a group's lag in a topic."},
        [BROKER_BYTES] = {"millrace_broker_written_bytes_total",
                          "Bytes written to the partitions that a broker leads."},
        [BROKER_MESSAGES] = {"millrace_broker_written_messages_total",
                             "Messages written to the partitions that a broker leads."},
        [BROKER_SIZE] = {"millrace_broker_size_bytes", "Size of all replicas on a broker."},
        [TOPIC_BYTES] = {"millrace_topic_written_bytes_total", "Bytes written to a busy topic."},
        [TOPIC_MESSAGES] = {"millrace_topic_written_messages_total",
                            "Messages written to a busy topic."},
        [TOPIC_SIZE] = {"millrace_topic_size_bytes", "Size of one copy of a busy topic."},
        [GROUP_LAG] = {"millrace_group_lag", "Offsets that a group has not consumed yet."},
};

struct KafkaMetrics {
        MrBuf samples[_METRIC_MAX];
        const MrTree *survey; /* the one that is being added */
        bool shows_all;
};

static void put(KafkaMetrics *metrics, Metric metric, const char *labels, int64_t value) {
        mr_buf_printf(&metrics->samples[metric], "%s{%s} %" PRId64 "\n", families[metric].name,
                      labels, value);
}

static void put_known(KafkaMetrics *metrics, Metric metric, const char *labels, int64_t value) {
        if (value >= 0)
                put(metrics, metric, labels, value);
}

static void add_broker(KafkaMetrics *metrics, const char *outer, const MrTree *broker) {
        _cleanup_free_ char *address = mr_strf("%s:%" PRId64, mr_tree_get_string(broker, "host"),
                                               mr_tree_get_int(broker, "port", 0));
        _cleanup_free_ char *first = metric_label_add(outer, "address", address);
        _cleanup_free_ char *labels =
                metric_label_add(first, "id", NUMBER_KEY(mr_tree_get_int(broker, "node_id", -1)));

        put(metrics, BROKER_INFO, labels, 1);
}

static void add_partition(KafkaMetrics *metrics, const char *outer, const char *topic,
                          const MrTree *partition) {
        int64_t index = mr_tree_get_int(partition, "partition_index", 0);
        int64_t leader = mr_tree_get_int(partition, "leader_id", -1);
        const MrTree *replicas = mr_tree_get(partition, "replica_nodes");
        size_t n_in_sync = tree_count(partition, "isr_nodes");
        _cleanup_free_ char *labels = metric_label_add(outer, "partition", NUMBER_KEY(index));

        put_known(metrics, NEWEST, labels,
                  kafka_survey_number(metrics->survey, "newest", topic, index));
        put_known(metrics, OLDEST, labels,
                  kafka_survey_number(metrics->survey, "oldest", topic, index));
        put_known(metrics, LEADER, labels, leader);
        put(metrics, PREFERRED, labels,
            leader >= 0 && leader == mr_tree_int(mr_tree_at(replicas, 0), -1));
        put(metrics, REPLICAS, labels, (int64_t) mr_tree_size(replicas));
        put(metrics, IN_SYNC, labels, (int64_t) n_in_sync);
        put(metrics, UNDER_REPLICATED, labels, n_in_sync < mr_tree_size(replicas));
}

static void add_topic(KafkaMetrics *metrics, const char *outer, const MrTree *topic) {
        const char *name = mr_tree_get_string(topic, "name");
        _cleanup_(mr_tree_freep) MrTree *partitions = kafka_layout_partitions(topic);
        _cleanup_free_ char *labels = metric_label_add(outer, "topic", name);

        put(metrics, PARTITIONS, labels, (int64_t) mr_tree_size(partitions));
        MR_TREE_EACH (partition, partitions)
                add_partition(metrics, labels, name, partition);
}

static void add_consumed(KafkaMetrics *metrics, const char *outer, const MrTree *group,
                         const char *topic) {
        _cleanup_(mr_tree_freep) MrTree *partitions =
                kafka_layout_partitions(mr_tree_get(mr_tree_get(metrics->survey, "topics"), topic));
        _cleanup_free_ char *of_topic = metric_label_add(outer, "topic", topic);
        uint64_t committed_sum = 0, lag_sum = 0; /* unsigned: a client can commit any number */

        MR_TREE_EACH (partition, partitions) {
                int64_t index = mr_tree_get_int(partition, "partition_index", 0);
                int64_t committed = kafka_survey_number(group, "committed", topic, index);
                int64_t lag = kafka_survey_lag(metrics->survey, group, topic, index);
                if (!metrics->shows_all && kafka_survey_number(group, "assigned", topic, index) < 0)
                        continue;
                _cleanup_free_ char *labels =
                        metric_label_add(of_topic, "partition", NUMBER_KEY(index));
                put(metrics, COMMITTED, labels, committed);
                if (lag >= 0 || committed < 0)
                        put(metrics, LAG, labels, lag);
                committed_sum += committed > 0 ? (uint64_t) committed : 0;
                lag_sum += lag > 0 ? (uint64_t) lag : 0;
        }
        put(metrics, COMMITTED_SUM, of_topic, (int64_t) committed_sum);
        put(metrics, LAG_SUM, of_topic, (int64_t) lag_sum);
}

static void add_group(KafkaMetrics *metrics, const char *outer, const char *id,
                      const MrTree *group) {
        _cleanup_free_ char *labels = metric_label_add(outer, "consumergroup", id);
        const MrTree *committed = mr_tree_get(group, "committed");

        if (mr_tree_get(group, "members"))
                put(metrics, MEMBERS, labels, (int64_t) tree_count(group, "members"));
        for (size_t i = 0; i < mr_tree_size(committed); i++)
                if (metrics->shows_all ||
                    mr_tree_get(mr_tree_get(group, "assigned"), mr_tree_key(committed, i)))
                        add_consumed(metrics, labels, group, mr_tree_key(committed, i));
}

KafkaMetrics *kafka_metrics_new(void) {
        return mr_new(KafkaMetrics, 1);
}

/* Strimzi's dashboards select a cluster by these two labels. */
void kafka_metrics_add(KafkaMetrics *metrics, const char *ns, const char *cluster,
                       const MrTree *survey, bool shows_all) {
        _cleanup_free_ char *first = metric_label_add("", "namespace", ns);
        _cleanup_free_ char *labels = metric_label_add(first, "strimzi_io_cluster", cluster);
        const MrTree *brokers = mr_tree_get(survey, "brokers"),
                     *groups = mr_tree_get(survey, "groups");

        metrics->survey = survey;
        metrics->shows_all = shows_all;
        put(metrics, UP, labels, brokers && !mr_tree_get(survey, "problems"));
        if (brokers)
                put(metrics, BROKERS, labels, (int64_t) mr_tree_size(brokers));
        MR_TREE_EACH (broker, brokers)
                add_broker(metrics, labels, broker);
        MR_TREE_EACH_IN (topic, survey, "topics")
                add_topic(metrics, labels, topic);
        MR_TREE_EACH (group, groups)
                add_group(metrics, labels, mr_tree_key(groups, group_at), group);
}

/* `first` is followed by the metrics of messages and of size. */
static void add_writes(KafkaMetrics *metrics, Metric first, char *take_labels, const MrTree *row) {
        put_known(metrics, first, take_labels, mr_tree_get_int(row, "bytesWritten", -1));
        put_known(metrics, first + 1, take_labels, mr_tree_get_int(row, "messagesWritten", -1));
        put_known(metrics, first + 2, take_labels, mr_tree_get_int(row, "size", -1));
        free(take_labels);
}

/* Topics are ranked by their sum, not by their rate, so that the set of series rarely changes. */
void kafka_metrics_add_traffic(KafkaMetrics *metrics, const char *ns, const char *cluster,
                               const MrTree *report) {
        _cleanup_(mr_tree_freep) MrTree *topics =
                kafka_traffic_top(mr_tree_get(report, "topics"), "bytesWritten", NAMED_MAX);
        _cleanup_(mr_tree_freep) MrTree *groups =
                kafka_traffic_top(mr_tree_get(report, "groups"), "lag", NAMED_MAX);
        _cleanup_free_ char *first = metric_label_add("", "namespace", ns);
        _cleanup_free_ char *second = metric_label_add(first, "resource_namespace", ns);
        _cleanup_free_ char *outer = metric_label_add(second, "strimzi_io_cluster", cluster);

        MR_TREE_EACH_IN (row, report, "brokers")
                add_writes(metrics, BROKER_BYTES,
                           metric_label_add(outer, "broker",
                                            NUMBER_KEY(mr_tree_get_int(row, "id", -1))),
                           row);
        MR_TREE_EACH (row, topics)
                add_writes(metrics, TOPIC_BYTES,
                           metric_label_add(outer, "topic", mr_tree_get_string(row, "name")), row);
        MR_TREE_EACH (row, groups) {
                _cleanup_free_ char *labels =
                        metric_label_add(outer, "consumergroup", mr_tree_get_string(row, "name"));
                put_known(metrics, GROUP_LAG, labels, mr_tree_get_int(row, "lag", -1));
        }
}

void kafka_metrics_finish(KafkaMetrics *take_metrics, MrBuf *out) {
        for (size_t i = 0; i < _METRIC_MAX; i++) {
                MrBuf *samples = &take_metrics->samples[i];
                if (samples->size == 0)
                        continue;
                mr_buf_printf(out, "# HELP %s %s\n# TYPE %s %s\n", families[i].name,
                              families[i].help, families[i].name,
                              mr_ends_with(families[i].name, "_total") ? "counter" : "gauge");
                mr_buf_append(out, samples->data, samples->size);
                mr_buf_done(samples);
        }
        free(take_metrics);
}
