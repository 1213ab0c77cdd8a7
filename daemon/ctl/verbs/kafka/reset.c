/* millctl kafka groups reset: works out every new offset first, then commits them in one request.
 */

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "ctl/table.h"
#include "ctl/verbs/kafka/kafka.h"
#include "internal/dates.h"
#include "kafka/view/layout.h"

#define COMMIT_TRIES 60U
#define COMMIT_PAUSE_USEC 250000U

/* A share group has its own request, with other names for the same things. */
typedef struct Dialect {
        KafkaApi api;
        const char *topic, *offset, *results;
} Dialect;

static const Dialect of_consumers = {KAFKA_OFFSET_COMMIT, "name", "committed_offset", "topics"},
                     of_shares = {KAFKA_ALTER_SHARE_GROUP_OFFSETS, "topic_name", "start_offset",
                                  "responses"};

typedef struct Reset {
        Admin *admin;
        const Dialect *dialect;
        int64_t number, time_ms;
        bool is_shift;
        MrTree *survey, *request, *rows;
        MrTree *matched; /* the set of --topic values that named a partition */
        const MrTree *group;
} Reset;

static void reset_done(Reset *reset) {
        mr_tree_free(reset->survey);
        mr_tree_free(reset->request);
        mr_tree_free(reset->rows);
        mr_tree_free(reset->matched);
}

/* Offsets are clamped to the log later, so the ends are just extreme numbers. */
static int read_position(Reset *reset, const char *text, MrError *err) {
        int64_t seconds;

        reset->is_shift = *text == '+' || *text == '-';
        if (mr_streq(text, "latest"))
                reset->number = INT64_MAX;
        else if (mr_time_read(text, &seconds, NULL) >= 0)
                reset->time_ms = seconds > 0 ? seconds * 1000 : 1;
        else if (!mr_streq(text, "earliest") && mr_parse_int(text, &reset->number) < 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "--to takes earliest, latest, an offset, +N, -N or a time such as "
                               "2026-01-31T12:00:00Z, not %s",
                               text);
        return 0;
}

static bool wants_topic(const Admin *admin, const char *name) {
        MR_TREE_EACH_IN (topic, admin->options, "topic") {
                const char *text = mr_tree_string(topic);
                if (strcspn(text, ":") == strlen(name) && mr_starts_with(text, name))
                        return true;
        }
        return false;
}

static bool select_partition(Reset *reset, const char *topic, int64_t index) {
        _cleanup_free_ char *full = mr_strf("%s:%" PRId64, topic, index);
        bool is_selected = false;

        /* Otherwise a consumer would start a partition without a commit wherever it likes. */
        if (!admin_option(reset->admin, "topic"))
                return reset->is_shift
                               ? kafka_survey_number(reset->group, "committed", topic, index) >= 0
                               : mr_tree_get(mr_tree_get(reset->group, "committed"), topic) != NULL;
        MR_TREE_EACH_IN (value, reset->admin->options, "topic")
                if (mr_streq(mr_tree_string(value), topic) ||
                    mr_streq(mr_tree_string(value), full)) {
                        mr_tree_set(reset->matched, mr_tree_string(value), NULL);
                        is_selected = true;
                }
        return is_selected;
}

static int plan_partition(Reset *reset, const char *topic, int64_t index, MrTree *entry,
                          MrError *err) {
        int64_t oldest = kafka_survey_number(reset->survey, "oldest", topic, index);
        int64_t newest = kafka_survey_number(reset->survey, "newest", topic, index);
        int64_t at_time = kafka_survey_number(reset->survey, "at_time", topic, index);
        int64_t from = kafka_survey_number(reset->group, "committed", topic, index);
        int64_t to = reset->number;

        if (oldest < 0 || newest < 0)
                return mr_fail(err, MR_TRANSIENT, topic, "partition %" PRId64 " has no leader",
                               index);
        if (reset->is_shift && from < 0)
                return mr_fail(err, MR_INVALID, topic,
                               "partition %" PRId64 " has no committed offset to shift", index);
        if (reset->time_ms > 0)
                to = at_time < 0 ? newest : at_time;
        else if (reset->is_shift && __builtin_add_overflow(from, reset->number, &to))
                to = newest;
        to = to < oldest ? oldest : to > newest ? newest : to;
        mr_tree_set_int(entry, "partition_index", index);
        mr_tree_set_int(entry, reset->dialect->offset, to);

        MrTree *row = mr_tree_append(reset->rows, mr_tree_new_map());
        mr_tree_set_string(row, "topic", topic);
        mr_tree_set_int(row, "partition", index);
        admin_set_known(row, "from", from);
        mr_tree_set_int(row, "to", to);
        return 0;
}

static int plan_topic(Reset *reset, const MrTree *topic, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *partitions = kafka_layout_partitions(topic);
        const char *name = mr_tree_get_string(topic, "name");
        MrTree *entry = tree_add_named(reset->request, "topics", reset->dialect->topic, name);
        int r = 0;

        MR_TREE_EACH (partition, partitions) {
                int64_t index = mr_tree_get_int(partition, "partition_index", 0);
                if (r >= 0 && select_partition(reset, name, index))
                        r = plan_partition(reset, name, index, tree_add(entry, "partitions"), err);
        }
        return r;
}

static int plan(Reset *reset, const char *id, MrError *err) {
        reset->group = mr_tree_get(mr_tree_get(reset->survey, "groups"), id);
        mr_tree_set_string(reset->request, "group_id", id);
        if (mr_tree_size(reset->admin->problems) > 0)
                return mr_fail(err, MR_TRANSIENT, id,
                               "not all offsets could be read, so none was changed");
        const bool is_share = mr_tree_get(reset->group, "lags"),
                   wants_share = admin_option(reset->admin, "share");
        if (wants_share && reset->group && !is_share)
                return mr_fail(err, MR_INVALID, id, "this is not a share group; leave out --share");
        reset->dialect = is_share || wants_share ? &of_shares : &of_consumers;
        if (tree_count(reset->group, "members") > 0)
                return mr_fail(err, MR_CONFLICT, id,
                               "the group has members; stop its consumers first");
        MR_TREE_EACH_IN (topic, reset->survey, "topics")
                if (plan_topic(reset, topic, err) < 0)
                        return -EINVAL;
        MR_TREE_EACH_IN (value, reset->admin->options, "topic")
                if (!mr_tree_get(reset->matched, mr_tree_string(value)))
                        return mr_fail(err, MR_INVALID, mr_tree_string(value),
                                       "no such topic or partition");
        if (mr_tree_size(reset->rows) == 0)
                return mr_fail(err, MR_INVALID, id,
                               "the group has no offsets; name its topics with --topic");
        return 0;
}

static int check_coordinator(const MrTree *response, KafkaFailure *failure) {
        return kafka_failure_check(mr_tree_find(response, "coordinators[0]", false), failure);
}

static int check_commits(const MrTree *response, KafkaFailure *failure) {
        const Dialect *dialect =
                mr_tree_get(response, of_shares.results) ? &of_shares : &of_consumers;

        if (kafka_error_code(response) != KAFKA_OK)
                return kafka_failure_check(response, failure);
        MR_TREE_EACH_IN (topic, response, dialect->results)
                MR_TREE_EACH_IN (partition, topic, "partitions")
                        if (kafka_error_code(partition) != KAFKA_OK)
                                return mr_error_within(
                                        &failure->err, kafka_failure_check(partition, failure),
                                        "%s", mr_tree_get_string(topic, dialect->topic));
        return 0;
}

static int commit_once(Reset *reset, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *found = NULL, *response = NULL;
        MrTree *body = mr_tree_new_map();

        mr_tree_set(body, "coordinator_keys", mr_tree_copy(reset->admin->words));
        int r = admin_call(
                reset->admin,
                (KafkaRequest){KAFKA_FIND_COORDINATOR, KAFKA_ANY, body, .check = check_coordinator},
                &found, err);
        if (r < 0)
                return r;
        int32_t node = (int32_t) mr_tree_find_int(found, "coordinators[0].node_id", 0);
        return admin_call(reset->admin,
                          (KafkaRequest){reset->dialect->api, node, mr_tree_share(reset->request),
                                         .check = check_commits},
                          &response, err);
}

/* The first group of a cluster waits for Kafka to create the topic of offsets. */
static int commit(Reset *reset, MrError *err) {
        int r = commit_once(reset, err);

        for (size_t i = 0; r == -EAGAIN && reset->admin->code != KAFKA_OK && i < COMMIT_TRIES;
             i++) {
                if (i == 0)
                        fputs("Waiting for the group's coordinator.\n", reset->admin->ctl->errors);
                mr_error_done(err);
                usleep(COMMIT_PAUSE_USEC);
                r = commit_once(reset, err);
        }
        if (r < 0 && tree_count(reset->request, "topics") > 1)
                admin_problem(reset->admin, NULL,
                              "some topics may have been reset; check with groups describe");
        return r;
}

int admin_groups_reset(Admin *admin, MrError *err) {
        _cleanup_(reset_done) Reset reset = {
                .admin = admin,
                .request = mr_tree_new_map(),
                .rows = mr_tree_new_list(),
                .matched = mr_tree_new_map(),
        };
        bool is_confirmed = ctl_is_confirmed(admin->ctl);

        int r = read_position(&reset, admin_option(admin, "to"), err);
        if (r >= 0)
                r = admin_survey(admin, admin_names,
                                 admin_option(admin, "topic") ? wants_topic : NULL, reset.time_ms,
                                 &reset.survey, err);
        if (r >= 0)
                r = plan(&reset, admin_word(admin, 0), err);
        if (r >= 0 && is_confirmed) {
                admin_report(admin);
                r = commit(&reset, err);
        }
        if (r < 0)
                return r;
        MR_TREE_EACH (row, reset.rows)
                admin_set_result(admin, mr_tree_append(admin->rows, mr_tree_copy(row)),
                                 is_confirmed || admin->ctl->options.dry_run ? "reset"
                                                                             : "needs --yes");
        return 0;
}
