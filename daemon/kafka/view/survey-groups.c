/* The groups of a survey. Each broker lists and describes the groups that it coordinates. */

#include <string.h>

#include "kafka/view/survey-private.h"
#include "kafka/wire/wire.h"

#define GROUPS_A_ROUND 100U

static void on_listed(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaSurvey *survey = job->owner;

        (void) survey_call_failed(survey, answer);
        MR_TREE_EACH_IN (listed, answer->response, "groups") {
                const char *id = mr_tree_get_string(listed, "group_id");
                const char *type = mr_tree_get_string(listed, "group_type");
                if (!survey->args.wants_group(survey->args.userdata, id) ||
                    (survey->args.only_active &&
                     mr_matches(mr_tree_get_string(listed, "group_state") ?: "", "Empty|Dead")))
                        continue;
                MrTree *group = mr_tree_need_map(mr_tree_need_map(survey->result, "groups"), id);
                tree_carry(group, "state", listed, "group_state");
                mr_tree_set_string(group, "type", mr_is_empty(type) ? "classic" : type);
                mr_tree_set_int(group, "coordinator", answer->target);
                if (type && strcasecmp(type, "share") == 0)
                        mr_tree_need_map(group, "lags");
        }
}

void survey_list_groups(KafkaJob *job) {
        _cleanup_(mr_tree_freep) MrTree *bodies = mr_tree_new_map();
        KafkaSurvey *survey = job->owner;

        MR_TREE_EACH_IN (broker, survey->result, "brokers")
                mr_tree_need_map(bodies, NUMBER_KEY(mr_tree_get_int(broker, "node_id", -1)));
        if (survey->args.wants_group)
                survey_ask(survey, (KafkaRequest){KAFKA_LIST_GROUPS}, bodies, on_listed);
}

/* The group that an entry of a response is about. NULL if the entry is an error. */
static MrTree *group_of(KafkaSurvey *survey, const MrTree *entry) {
        const char *id = mr_tree_get_string(entry, "group_id");

        if (kafka_error_code(entry) == KAFKA_GROUP_NOT_FOUND ||
            survey_entry_failed(survey, id, entry))
                return NULL;
        return mr_tree_get(mr_tree_get(survey->result, "groups"), id);
}

/* Assigns a partition to the member that was added last. */
static void assign(KafkaSurvey *survey, MrTree *group, const char *topic, int64_t partition) {
        if (!mr_tree_get(mr_tree_get(survey->result, "topics"), topic))
                return;
        survey_set_number(group, "assigned", topic, partition,
                          (int64_t) tree_count(group, "members") - 1);
        mr_tree_set(survey->consumed, topic, NULL);
}

static bool read_assigned_topic(KafkaSurvey *survey, MrTree *group, WireReader *reader) {
        int64_t n = 0, partition = 0;
        WireReader name;

        if (wire_read_int(reader, 2, &n, NULL) < 0 || n < 0 ||
            wire_read_span(reader, (size_t) n, &name, NULL) < 0 ||
            wire_read_int(reader, 4, &n, NULL) < 0)
                return false;
        _cleanup_free_ char *topic = mr_strndup((const char *) name.at, name.left);
        for (; n > 0 && wire_read_int(reader, 4, &partition, NULL) >= 0; n--)
                assign(survey, group, topic, partition);
        return n == 0;
}

/* Clients write these bytes, and the broker does not check them. Every version starts with its
 * number and the list of topics. */
static void read_classic_assignment(KafkaSurvey *survey, MrTree *group, const char *base64) {
        _cleanup_buf_ MrBuf bytes = {};
        int64_t version = 0, n = 0;

        if (mr_unbase64(base64, strlen(base64), &bytes) < 0)
                return;
        WireReader reader = WIRE_READER(bytes.data, bytes.size);
        if (wire_read_int(&reader, 2, &version, NULL) < 0 ||
            wire_read_int(&reader, 4, &n, NULL) < 0)
                return;
        while (n > 0 && read_assigned_topic(survey, group, &reader))
                n--;
}

static void add_member(KafkaSurvey *survey, MrTree *group, const MrTree *described,
                       const MrTree *member) {
        MrTree *kept = tree_add(group, "members");

        tree_carry(kept, "id", member, "member_id");
        tree_carry(kept, "client", member, "client_id");
        tree_carry(kept, "host", member, "client_host");
        if (mr_streq(mr_tree_get_string(described, "protocol_type"), "consumer"))
                read_classic_assignment(survey, group,
                                        mr_tree_get_string(member, "member_assignment"));
        MR_TREE_EACH_IN (topic, mr_tree_get(member, "assignment"), "topic_partitions")
                MR_TREE_EACH_IN (partition, topic, "partitions")
                        assign(survey, group, mr_tree_get_string(topic, "topic_name"),
                               mr_tree_int(partition, 0));
}

static void on_members(KafkaJob *job, const KafkaAnswer *answer) {
        (void) survey_call_failed(job->owner, answer);
        MR_TREE_EACH_IN (described, answer->response, "groups") {
                MrTree *group = group_of(job->owner, described);
                if (!group)
                        continue;
                /* It may have begun to rebalance since it was listed. */
                tree_carry(group, "state", described, "group_state");
                mr_tree_need_list(group, "members");
                MR_TREE_EACH_IN (member, described, "members")
                        add_member(job->owner, group, described, member);
        }
}

static void keep_commits(KafkaSurvey *survey, MrTree *group, const MrTree *topic) {
        const bool is_share = mr_tree_get(group, "lags");
        const char *name = mr_tree_get_string(topic, is_share ? "topic_name" : "name");

        if (!mr_tree_get(mr_tree_get(survey->result, "topics"), name))
                return;
        MR_TREE_EACH_IN (partition, topic, "partitions") {
                int64_t offset = mr_tree_get_int(
                                partition, is_share ? "start_offset" : "committed_offset", -1),
                        index = mr_tree_get_int(partition, "partition_index", 0),
                        lag = mr_tree_get_int(partition, "lag", -1);
                if (survey_entry_failed(survey, name, partition) || offset < 0)
                        continue;
                survey_set_number(group, "committed", name, index, offset);
                if (lag >= 0)
                        survey_set_number(group, "lags", name, index, lag);
                mr_tree_set(survey->consumed, name, NULL);
        }
}

static void on_commits(KafkaJob *job, const KafkaAnswer *answer) {
        (void) survey_call_failed(job->owner, answer);
        MR_TREE_EACH_IN (fetched, answer->response, "groups") {
                MrTree *group = group_of(job->owner, fetched);
                MR_TREE_EACH_IN (topic, group ? fetched : NULL, "topics")
                        keep_commits(job->owner, group, topic);
        }
}

static void add_id(MrTree *bodies, const char *broker, const char *list, const char *id) {
        mr_tree_append(mr_tree_need_list(mr_tree_need_map(bodies, broker), list),
                       mr_tree_new_string(id));
}

/* Streams groups describe their members with a request that this client does not have. Kafka
 * reports the members of share groups from 4.1, and their lag from 4.2. */
void survey_describe_groups(KafkaJob *job) {
        _cleanup_(mr_tree_freep) MrTree *classic = mr_tree_new_map();
        _cleanup_(mr_tree_freep) MrTree *consumer = mr_tree_new_map();
        _cleanup_(mr_tree_freep) MrTree *commits = mr_tree_new_map();
        _cleanup_(mr_tree_freep) MrTree *share = mr_tree_new_map(), *lags = mr_tree_new_map();
        KafkaSurvey *survey = job->owner;
        const MrTree *groups = mr_tree_get(survey->result, "groups");

        for (size_t n = 0; n < GROUPS_A_ROUND && job->cursor < mr_tree_size(groups); n++) {
                const char *id = mr_tree_key(groups, job->cursor);
                const MrTree *group = mr_tree_at(groups, job->cursor++);
                const char *type = mr_tree_get_string(group, "type");
                const char *broker = NUMBER_KEY(mr_tree_get_int(group, "coordinator", -1));
                const bool is_share = mr_tree_get(group, "lags");
                if (strcasecmp(type, "classic") == 0)
                        add_id(classic, broker, "groups", id);
                if (is_share || strcasecmp(type, "consumer") == 0)
                        add_id(is_share ? share : consumer, broker, "group_ids", id);
                tree_add_named(mr_tree_need_map(is_share ? lags : commits, broker), "groups",
                               "group_id", id);
        }
        if (job->cursor < mr_tree_size(groups))
                kafka_job_repeat(job, 0);
        survey_ask(survey, (KafkaRequest){KAFKA_DESCRIBE_GROUPS}, classic, on_members);
        survey_ask(survey, (KafkaRequest){KAFKA_CONSUMER_GROUP_DESCRIBE}, consumer, on_members);
        survey_ask(survey, (KafkaRequest){KAFKA_OFFSET_FETCH}, commits, on_commits);
        survey_ask(survey, (KafkaRequest){KAFKA_SHARE_GROUP_DESCRIBE, .is_optional = true}, share,
                   on_members);
        survey_ask(survey, (KafkaRequest){KAFKA_DESCRIBE_SHARE_GROUP_OFFSETS, .is_optional = true},
                   lags, on_commits);
}
