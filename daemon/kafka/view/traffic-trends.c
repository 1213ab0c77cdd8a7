/* The parts of a report of traffic that need minutes: where lag and free space are heading. */

#include "kafka/view/survey.h"
#include "kafka/view/traffic-private.h"

#define LAG_WINDOW_MS 60000
/* Twice Kafka's default interval of retention, so that the window has its deletions too. */
#define DISK_WINDOW_MS 600000
#define DISK_SPAN_MIN_MS 30000
#define FULL_MAX_SEC (30 * 86400)
/* Other files on a disk grow in bursts, so their rate says nothing about the next days. Several
 * brokers may share a disk, so a small share of its growth counts as a broker's own. */
#define FOREIGN_MAX_SEC 3600
#define OWN_SHARE 10

typedef struct Slope {
        double per_second;
        int64_t span_ms; /* 0: this is the first value */
} Slope;

/* A trend keeps two earlier values, a window apart. So it spans one to two windows. */
static Slope follow(MrTree *trend, const MrTree *before, int64_t value, int64_t now_ms,
                    int64_t window_ms) {
        int64_t next_ms = mr_tree_get_int(before, "next_ms", now_ms);
        bool shifts = now_ms - next_ms >= window_ms;
        int64_t first_ms = shifts ? next_ms : mr_tree_get_int(before, "first_ms", now_ms),
                first = mr_tree_get_int(before, shifts ? "next" : "first", value);

        mr_tree_set_int(trend, "first_ms", first_ms);
        mr_tree_set_int(trend, "first", first);
        mr_tree_set_int(trend, "next_ms", shifts ? now_ms : next_ms);
        mr_tree_set_int(trend, "next", shifts ? value : mr_tree_get_int(before, "next", value));
        if (now_ms <= first_ms)
                return (Slope){};
        return (Slope){((double) value - (double) first) * 1000 / (double) (now_ms - first_ms),
                       now_ms - first_ms};
}

void traffic_set_rate(MrTree *row, const char *key, double rate) {
        if (rate > -1e15 && rate < 1e15)
                mr_tree_set(
                        row, key,
                        mr_tree_new_real((double) (int64_t) (rate * 100 + (rate < 0 ? -0.5 : 0.5)) /
                                         100));
}

/* A broker is in trouble when the first of its disks is full. */
void traffic_add_disks(const KafkaTraffic *traffic, const MrTree *survey, MrTree *trends,
                       MrTree *broker) {
        const char *id = NUMBER_KEY(mr_tree_get_int(broker, "id", -1));
        const MrTree *paths = mr_tree_get(mr_tree_get(survey, "space"), id);
        _cleanup_free_ char *logs = mr_strf("logs %s", id);
        Slope own = follow(mr_tree_need_map(trends, logs), mr_tree_get(traffic->trends, logs),
                           mr_tree_get_int(broker, "size", 0), traffic->read_ms, DISK_WINDOW_MS);

        MR_TREE_EACH (space, paths) {
                _cleanup_free_ char *key = mr_strf("disk %s %s", id, mr_tree_key(paths, space_at));
                int64_t available = mr_tree_get_int(space, "free", 0);
                Slope slope =
                        follow(mr_tree_need_map(trends, key), mr_tree_get(traffic->trends, key),
                               available, traffic->read_ms, DISK_WINDOW_MS);
                tree_increase(broker, "capacity", mr_tree_get_int(space, "size", 0));
                tree_increase(broker, "available", available);
                if (slope.span_ms < DISK_SPAN_MIN_MS || slope.per_second >= 0 || available < 0)
                        continue;
                double left = (double) available / -slope.per_second;
                if (left > FOREIGN_MAX_SEC && own.per_second * OWN_SHARE < -slope.per_second)
                        continue;
                if (left < (double) mr_tree_get_int(broker, "secondsUntilFull", FULL_MAX_SEC))
                        mr_tree_set_int(broker, "secondsUntilFull", (int64_t) left);
        }
}

/* Returns whether the sum is complete. Only a leader tells where a partition ends. */
static bool add_lag(const MrTree *survey, const MrTree *group, MrTree *row) {
        const MrTree *topics = mr_tree_get(group, "committed");
        bool is_complete = mr_tree_size(topics) > 0;

        MR_TREE_EACH (commits, topics) {
                const char *topic = mr_tree_key(topics, commits_at);
                const MrTree *ends = mr_tree_get(mr_tree_get(survey, "newest"), topic);
                for (size_t i = 0; i < mr_tree_size(commits); i++)
                        is_complete = is_complete && mr_tree_get(ends, mr_tree_key(commits, i));
                for (size_t i = 0; i < mr_tree_size(ends); i++) {
                        int64_t index = -1;
                        (void) !mr_parse_int(mr_tree_key(ends, i), &index);
                        int64_t lag = kafka_survey_unread(survey, group, topic, index);
                        if (lag >= 0)
                                tree_increase(row, "lag", lag);
                        else
                                is_complete = false;
                }
        }
        return is_complete;
}

MrTree *traffic_group_rows(const KafkaTraffic *traffic, const MrTree *survey, MrTree *trends) {
        const MrTree *groups = mr_tree_get(survey, "groups");
        MrTree *rows = mr_tree_new_list();

        MR_TREE_EACH (group, groups) {
                MrTree *row = mr_tree_append(rows, mr_tree_new_map());
                mr_tree_set_string(row, "name", mr_tree_key(groups, group_at));
                tree_carry(row, "state", group, "state");
                if (mr_tree_get(group, "members"))
                        mr_tree_set_int(row, "members", (int64_t) tree_count(group, "members"));
                /* Otherwise a group would seem to catch up when a partition goes offline. */
                if (!add_lag(survey, group, row))
                        continue;
                _cleanup_free_ char *key = mr_strf("lag %s", mr_tree_key(groups, group_at));
                Slope slope =
                        follow(mr_tree_need_map(trends, key), mr_tree_get(traffic->trends, key),
                               mr_tree_get_int(row, "lag", 0), traffic->read_ms, LAG_WINDOW_MS);
                if (slope.span_ms > 0)
                        traffic_set_rate(row, "lagPerSecond", slope.per_second);
        }
        return rows;
}
