/* Traffic from a series of surveys. The tests play a log, so they know what was written. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "kafka/trees.h"
#include "kafka/view/metrics.h"
#include "kafka/view/rates.h"
#include "kafka/view/traffic.h"
#include "unit/kafka/kafka-fixture.h"

typedef struct Played {
        KafkaRate rate;
        KafkaLog log;
        int64_t now_ms;
} Played;

/* Writes, and returns the bytes that the next reading finds; -1 if it finds none. */
static int64_t write_and_read(Played *played, int64_t messages, int64_t each) {
        KafkaWritten written;

        played->log.newest += messages;
        played->log.size += messages * each;
        played->now_ms += 15000;
        if (!kafka_rate_step(&played->rate, played->log, played->now_ms, &written))
                return -1;
        assert_int_equal(written.messages, messages);
        return written.bytes;
}

static void retention_and_a_new_leader_do_not_hide_writes(void **state _unused_) {
        Played played = {};

        assert_int_equal(write_and_read(&played, 1000, 10), -1);
        assert_int_equal(write_and_read(&played, 100, 200), 20000);
        played.log.oldest = 500;
        played.log.size -= 5000;
        assert_int_equal(write_and_read(&played, 100, 200), 20000);
        played.log.leader = 1;
        played.log.size += 5000;
        assert_int_equal(write_and_read(&played, 100, 200), 20000);
        assert_int_equal(write_and_read(&played, 100, 20), 2000);
}

static void an_old_size_of_messages_expires(void **state _unused_) {
        Played played = {};
        int64_t found = 0;

        (void) write_and_read(&played, 0, 0);
        (void) write_and_read(&played, 100, 10);
        for (int i = 0; i < 21; i++) {
                played.log.oldest = played.log.newest;
                played.log.size = 0;
                found = write_and_read(&played, 100, 200);
        }
        assert_int_equal(found, 20000);
}

static void compaction_does_not_hide_writes(void **state _unused_) {
        Played played = {};

        (void) write_and_read(&played, 1000, 100);
        (void) write_and_read(&played, 100, 100);
        played.log.size -= 90000;
        assert_int_equal(write_and_read(&played, 100, 100), 10000);
        played.log.size -= 5000;
        assert_int_equal(write_and_read(&played, 100, 100), 10000);
}

static void a_topic_that_was_made_again_has_no_rate_at_first(void **state _unused_) {
        Played played = {};

        (void) write_and_read(&played, 1000, 100);
        played.log = (KafkaLog){};
        assert_int_equal(write_and_read(&played, 10, 100), -1);
        assert_int_equal(write_and_read(&played, 10, 100), 1000);
}

/* Each second, t-0 on broker 10 gets 10 messages of 100 bytes, and the group reads 4. Broker 2
 * follows it, and leads the idle u-0. */
static MrTree *survey_at(int sec) {
        _cleanup_free_ char *text = mr_strf(
                "sized_ms: %d\nbrokers: [{node_id: 10}, {node_id: 2}]\n"
                "topics: {t: {name: t, partitions: ' 0 10 2 10 2 2 10 2'},\n"
                "         u: {name: u, partitions: ' 0 2 1 2 1 2'}}\n"
                "oldest: {t: {'0': 0}, u: {'0': 0}}\nnewest: {t: {'0': %d}, u: {'0': 5}}\n"
                "disks: {'10': {sizes: {t: ' 0 %d'}}, '2': {sizes: {t: ' 0 7', u: ' 0 900000'}}}\n"
                "space: {'10': {/a: {size: 900000, free: %d}, /b: {size: 100, free: 50}},\n"
                "        '2': {/a: {size: 100, free: 50}}}\n"
                "groups: {g: {members: [{}], committed: {t: {'0': %d}}}, new: {}}",
                sec * 1000, sec * 10, sec * 1000, 500000 - sec * 1000, sec * 4);

        return flow(text);
}

static MrTree *report_at(KafkaTraffic *traffic, int sec) {
        _cleanup_(mr_tree_freep) MrTree *survey = survey_at(sec);

        return kafka_traffic_add(traffic, survey, sec);
}

static int64_t number(const MrTree *report, const char *path) {
        return mr_tree_int(mr_tree_find(report, path, false), -1);
}

static void a_report_has_brokers_topics_and_groups(void **state _unused_) {
        KafkaTraffic *traffic = kafka_traffic_new();
        _cleanup_(mr_tree_freep) MrTree *first = report_at(traffic, 10),
                                        *lost = kafka_traffic_add(traffic, NULL, 20),
                                        *report = report_at(traffic, 50);

        kafka_traffic_free(traffic);
        assert_non_null(mr_tree_get(first, "pending"));
        assert_int_equal(number(first, "total.bytesPerSecond"), -1);
        assert_null(mr_tree_get(lost, "brokers"));
        assert_null(mr_tree_get(report, "pending"));
        assert_int_equal(number(report, "total.bytesPerSecond"), 1000);
        assert_int_equal(number(report, "total.size"), 950007);
        assert_int_equal(number(report, "brokers[0].bytesPerSecond"), 0);
        assert_int_equal(number(report, "brokers[0].secondsUntilFull"), -1);
        assert_int_equal(number(report, "brokers[1].id"), 10);
        assert_int_equal(number(report, "brokers[1].messagesPerSecond"), 10);
        assert_int_equal(number(report, "brokers[1].secondsUntilFull"), 450);
        assert_int_equal(number(report, "topics[0].bytesWritten"), 40000);
        assert_int_equal(number(report, "topics[0].size"), 50000);
        assert_int_equal(number(report, "groups[0].lag"), 300);
        assert_int_equal(number(report, "groups[0].lagPerSecond"), 6);
        assert_int_equal(number(report, "groups[1].lag"), -1);
        assert_int_equal(number(report, "history[1].time"), 50);
}

static void a_group_with_an_offline_partition_has_no_trend(void **state _unused_) {
        KafkaTraffic *traffic = kafka_traffic_new();
        _cleanup_(mr_tree_freep) MrTree *survey = survey_at(20);

        mr_tree_free(report_at(traffic, 10));
        mr_tree_set(mr_tree_find(survey, "groups.g.committed", false), "u", flow("{'0': 1}"));
        mr_tree_remove(mr_tree_get(survey, "newest"), "t");
        _cleanup_(mr_tree_freep) MrTree *report = kafka_traffic_add(traffic, survey, 20);
        kafka_traffic_free(traffic);
        assert_int_equal(number(report, "groups[0].lag"), 4);
        assert_null(mr_tree_find(report, "groups[0].lagPerSecond", false));
}

static void a_partition_without_a_commit_counts_as_unread(void **state _unused_) {
        KafkaTraffic *traffic = kafka_traffic_new();
        _cleanup_(mr_tree_freep) MrTree *survey = survey_at(10);

        mr_tree_set_int(mr_tree_find(survey, "oldest.t", false), "1", 500);
        mr_tree_set_int(mr_tree_find(survey, "newest.t", false), "1", 9500);
        _cleanup_(mr_tree_freep) MrTree *report = kafka_traffic_add(traffic, survey, 10);
        kafka_traffic_free(traffic);
        assert_int_equal(number(report, "groups[0].lag"), 60 + 9000);
}

/* The journal and the metadata log write a little, also on the disk of an idle broker. */
static void an_idle_broker_is_not_full_in_some_days(void **state _unused_) {
        KafkaTraffic *traffic = kafka_traffic_new();

        for (int sec = 10; sec <= 50; sec += 40) {
                _cleanup_(mr_tree_freep) MrTree *survey = survey_at(sec);
                mr_tree_set_int(mr_tree_get(mr_tree_get(mr_tree_get(survey, "space"), "2"), "/a"),
                                "free", 1000000000 - sec * 1000);
                _cleanup_(mr_tree_freep) MrTree *report = kafka_traffic_add(traffic, survey, sec);
                assert_int_equal(number(report, "brokers[0].secondsUntilFull"), -1);
        }
        kafka_traffic_free(traffic);
}

static void reports_and_metrics_are_bounded(void **state _unused_) {
        KafkaTraffic *traffic = kafka_traffic_new();
        KafkaMetrics *metrics = kafka_metrics_new();
        _cleanup_buf_ MrBuf text = {};
        size_t n = 0;

        for (int sec = 1; sec < 200; sec++)
                mr_tree_free(report_at(traffic, sec));
        _cleanup_(mr_tree_freep) MrTree *survey = survey_at(200);
        for (int i = 0; i < 600; i++)
                mr_tree_set_string(mr_tree_need_map(mr_tree_get(survey, "topics"), NUMBER_KEY(i)),
                                   "name", NUMBER_KEY(i));
        _cleanup_(mr_tree_freep) MrTree *report = kafka_traffic_add(traffic, survey, 200);
        kafka_traffic_free(traffic);
        kafka_metrics_add_traffic(metrics, "ns", "c", report);
        kafka_metrics_finish(metrics, &text);
        assert_int_equal(tree_count(report, "topics"), 500);
        assert_int_equal(number(report, "total.topics"), 602);
        assert_int_equal(tree_count(report, "history"), 120);
        for (const char *at = text.data; (at = strstr(at, "\nmillrace_topic_written_bytes")); at++)
                n++;
        assert_int_equal(n, 50);
        assert_non_null(strstr(text.data, "topic=\"t\"} 199000\n"));
        assert_non_null(strstr(text.data, "broker=\"10\"} 199000\n"));
        assert_non_null(strstr(text.data, "consumergroup=\"g\"} 1200\n"));
        assert_non_null(strstr(text.data, "# TYPE millrace_broker_written_bytes_total counter\n"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(retention_and_a_new_leader_do_not_hide_writes),
                cmocka_unit_test(an_old_size_of_messages_expires),
                cmocka_unit_test(compaction_does_not_hide_writes),
                cmocka_unit_test(a_topic_that_was_made_again_has_no_rate_at_first),
                cmocka_unit_test(a_report_has_brokers_topics_and_groups),
                cmocka_unit_test(a_group_with_an_offline_partition_has_no_trend),
                cmocka_unit_test(a_partition_without_a_commit_counts_as_unread),
                cmocka_unit_test(an_idle_broker_is_not_full_in_some_days),
                cmocka_unit_test(reports_and_metrics_are_bounded),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
