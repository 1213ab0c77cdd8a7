/* millctl kafka topics */

#include "ctl/verbs/kafka/kafka.h"
#include "ctl/verbs/kafka/own-topics.h"
#include "kafka/view/layout.h"

#define PAGES_MAX 10000U

int admin_topics_list(Admin *admin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *found = NULL;

        int r = admin_describe(admin, "Topic", &found, err);
        if (r < 0)
                return r;
        admin_note_missing(admin, found);
        MR_TREE_EACH (topic, found) {
                const char *name = mr_tree_key(found, topic_at);
                if (mr_tree_get(topic, "error"))
                        admin_problem(admin, name, mr_tree_get_string(topic, "error"));
                if (!mr_tree_get(topic, "internal") || admin_option(admin, "all") ||
                    admin_word(admin, 0))
                        mr_tree_set_string(mr_tree_append(admin->rows, mr_tree_copy(topic)), "name",
                                           name);
        }
        return 0;
}

/* {TOPIC: {PARTITION: [replicas that are out of sync but may lead]}}. Only KRaft has them. */
static int read_eligible(Admin *admin, MrTree *eligible, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();

        MR_TREE_EACH (word, admin->words)
                tree_add_named(body, "topics", "name", mr_tree_string(word));
        for (size_t i = 0; i < PAGES_MAX; i++) {
                _cleanup_(mr_tree_freep) MrTree *page = NULL;
                KafkaRequest request = {KAFKA_DESCRIBE_TOPIC_PARTITIONS, KAFKA_ANY,
                                        mr_tree_copy(body), .is_optional = true};
                int r = admin_call(admin, request, &page, err);
                MR_TREE_EACH_IN (topic, page, "topics")
                        MR_TREE_EACH_IN (partition, topic, "partitions")
                                tree_carry(mr_tree_need_map(eligible,
                                                            mr_tree_get_string(topic, "name")),
                                           NUMBER_KEY(mr_tree_get_int(partition, "partition_index",
                                                                      0)),
                                           partition, "eligible_leader_replicas");
                if (tree_count(page, "next_cursor") == 0)
                        return r;
                tree_carry(body, "cursor", page, "next_cursor");
        }
        return mr_fail(err, MR_TRANSIENT, NULL, "the broker's list of partitions does not end");
}

static void add_partitions(Admin *admin, const MrTree *survey, const MrTree *topic,
                           const MrTree *eligible) {
        _cleanup_(mr_tree_freep) MrTree *partitions = kafka_layout_partitions(topic);
        const char *name = mr_tree_get_string(topic, "name");

        MR_TREE_EACH (partition, partitions) {
                int64_t index = mr_tree_get_int(partition, "partition_index", 0);
                int64_t leader = mr_tree_get_int(partition, "leader_id", -1);
                if (admin_option(admin, "unhealthy") && leader >= 0 &&
                    tree_count(partition, "isr_nodes") == tree_count(partition, "replica_nodes"))
                        continue;
                MrTree *row = admin_row(admin, "topic", name);
                mr_tree_set_int(row, "partition", index);
                admin_set_known(row, "leader", leader);
                tree_carry(row, "replicas", partition, "replica_nodes");
                tree_carry(row, "inSync", partition, "isr_nodes");
                tree_carry(row, "eligible", mr_tree_get(eligible, name), NUMBER_KEY(index));
                admin_set_known(row, "start", kafka_survey_number(survey, "oldest", name, index));
                admin_set_known(row, "end", kafka_survey_number(survey, "newest", name, index));
        }
}

int admin_topics_describe(Admin *admin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *survey = NULL, *eligible = mr_tree_new_map();

        int r = admin_survey(admin, NULL, admin_names, 0, &survey, err);
        if (r < 0)
                return r;
        if (admin_option(admin, "output"))
                r = read_eligible(admin, eligible, err);
        admin_note_missing(admin, mr_tree_get(survey, "topics"));
        MR_TREE_EACH_IN (topic, survey, "topics")
                add_partitions(admin, survey, topic, eligible);
        return r;
}

static int edit_number(const Admin *admin, const char *name, MrTree *patch, MrError *err) {
        const char *text = admin_option(admin, name);
        int64_t number = 0;
        uint64_t bytes;

        if (!text)
                return 0;
        if (mr_streq(name, "throttle") && mr_parse_bytes(text, &bytes) == 0)
                number = (int64_t) bytes;
        else if (mr_parse_int(text, &number) < 0)
                number = 0;
        if (number < 1)
                return mr_fail(err, MR_INVALID, NULL, "--%s takes a number above 0, not %s", name,
                               text);
        mr_tree_set_int(patch, name, number);
        return 0;
}

static int edit_topic(const Admin *admin, const MrTree *found, MrTree **ret, MrError *err) {
        static const char *const numbers[] = {"partitions", "replicas", "throttle"};
        _cleanup_(mr_tree_freep) MrTree *patch = mr_tree_new_map();

        int r = admin_settings(admin, mr_tree_need_map(patch, "config"), err);
        for (size_t i = 0; r >= 0 && i < MR_ELEMENTS(numbers); i++)
                r = edit_number(admin, numbers[i], patch, err);
        for (size_t i = 0; r >= 0 && i < tree_count(patch, "config"); i++)
                if (mr_ends_with(mr_tree_key(mr_tree_get(patch, "config"), i),
                                 ".throttled.replicas"))
                        r = mr_fail(err, MR_INVALID, NULL,
                                    "the throttled replicas cannot be set by hand; use --throttle");
        mr_tree_set(patch, "throttled", NULL);
        *ret = mr_tree_merge_patch(mr_tree_copy(found), patch);
        return r;
}

static int edit_new(Admin *admin, const MrTree *found, MrTree **ret, MrError *err) {
        if (found)
                return mr_fail(err, MR_INVALID, NULL,
                               "the topic exists; change it with topics alter");
        return edit_topic(admin, NULL, ret, err);
}

static int edit_existing(Admin *admin, const MrTree *found, MrTree **ret, MrError *err) {
        int r = found ? edit_topic(admin, found, ret, err)
                      : mr_fail(err, MR_INVALID, NULL, "not found");

        /* A real change gets this refusal when it is sent. */
        if (r >= 0 && admin->ctl->options.dry_run &&
            mr_tree_get_int(*ret, "partitions", 0) < mr_tree_get_int(found, "partitions", 0))
                return mr_fail(err, MR_INVALID, NULL,
                               "Kafka cannot reduce the partitions of a topic; keep them, or "
                               "create a new topic");
        return r;
}

static int edit_away(Admin *admin _unused_, const MrTree *found, MrTree **ret _unused_,
                     MrError *err) {
        if (mr_tree_get(found, "internal"))
                return mr_fail(err, MR_INVALID, NULL, "Kafka needs this internal topic");
        return found ? 0 : mr_fail(err, MR_INVALID, NULL, "not found");
}

static int change(Admin *admin, AdminEdit edit, const char *result, MrError *err) {
        int r = admin_guard_own_topics(admin, edit == edit_existing, err);

        return r < 0 ? r : admin_change(admin, "Topic", edit, result, err);
}

int admin_topics_create(Admin *admin, MrError *err) {
        return change(admin, edit_new, "created", err);
}

int admin_topics_alter(Admin *admin, MrError *err) {
        return change(admin, edit_existing, "altered", err);
}

int admin_topics_delete(Admin *admin, MrError *err) {
        return change(admin, edit_away, "deleted", err);
}

#define ELECTION_UNCLEAN 1

static void add_election(MrTree *body, const MrTree *topic) {
        _cleanup_(mr_tree_freep) MrTree *partitions = kafka_layout_partitions(topic);
        MrTree *entry = tree_add_named(body, "topic_partitions", "topic",
                                       mr_tree_get_string(topic, "name"));

        MR_TREE_EACH (partition, partitions)
                mr_tree_append(mr_tree_need_list(entry, "partitions"),
                               mr_tree_copy(mr_tree_get(partition, "partition_index")));
}

static void add_elected(Admin *admin, const char *topic, const MrTree *result) {
        _cleanup_free_ char *name =
                mr_strf("%s:%" PRId64, topic, mr_tree_get_int(result, "partition_id", 0));

        if (kafka_error_code(result) == KAFKA_ELECTION_NOT_NEEDED ||
            admin_refused(admin, name, result))
                return;
        MrTree *row = admin_row(admin, "topic", topic);
        tree_carry(row, "partition", result, "partition_id");
        mr_tree_set_string(row, "result", "elected");
}

static void add_candidates(Admin *admin, const MrTree *topic) {
        _cleanup_(mr_tree_freep) MrTree *partitions = kafka_layout_partitions(topic);

        MR_TREE_EACH (partition, partitions) {
                int64_t leader = mr_tree_get_int(partition, "leader_id", -1),
                        preferred = mr_tree_int(
                                mr_tree_at(mr_tree_get(partition, "replica_nodes"), 0), -1);
                if (admin_option(admin, "unclean") ? leader >= 0 : leader == preferred)
                        continue;
                MrTree *row = admin_row(admin, "topic", mr_tree_get_string(topic, "name"));
                tree_carry(row, "partition", partition, "partition_index");
                admin_set_result(admin, row, "elected");
        }
}

/* Kafka has no dry run of an election, so this lists the partitions that need one. */
static int preview_elections(Admin *admin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *metadata = NULL, *found = mr_tree_new_map();

        int r = admin_call(
                admin, (KafkaRequest){KAFKA_METADATA, KAFKA_ANY, .filter = &kafka_layout_filter},
                &metadata, err);
        if (r < 0)
                return r;
        MR_TREE_EACH_IN (topic, metadata, "topics") {
                const char *name = mr_tree_get_string(topic, "name");
                if (!name || !admin_names(admin, name))
                        continue;
                mr_tree_set_bool(found, name, true);
                add_candidates(admin, topic);
        }
        admin_note_missing(admin, found);
        return 0;
}

int admin_topics_elect(Admin *admin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *survey = NULL, *response = NULL, *body = mr_tree_new_map();

        if (admin->ctl->options.dry_run)
                return preview_elections(admin, err);
        /* A survey asks the leaders, which an unclean election must do without. */
        bool is_unclean = admin_option(admin, "unclean"),
             is_for_all = is_unclean && mr_tree_size(admin->words) == 0;
        int r = is_for_all ? 0 : admin_survey(admin, NULL, admin_names, 0, &survey, err);
        if (r < 0)
                return r;
        admin_note_missing(admin, mr_tree_get(survey, "topics"));
        MR_TREE_EACH_IN (topic, survey, "topics")
                add_election(body, topic);
        if (is_for_all)
                mr_tree_set(body, "topic_partitions", mr_tree_new_null());
        if (is_unclean && mr_tree_size(body) > 0)
                mr_tree_set_int(body, "election_type", ELECTION_UNCLEAN);
        if (mr_tree_size(body) == 0)
                return 0;
        admin_report(admin);
        r = admin_call(admin, (KafkaRequest){KAFKA_ELECT_LEADERS, KAFKA_CONTROLLER, TAKE(body)},
                       &response, err);
        MR_TREE_EACH_IN (topic, response, "replica_election_results")
                MR_TREE_EACH_IN (result, topic, "partition_result")
                        add_elected(admin, mr_tree_get_string(topic, "topic"), result);
        return r;
}
