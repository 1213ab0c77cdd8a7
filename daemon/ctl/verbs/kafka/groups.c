/* millctl kafka groups: list, describe and delete */

#include "ctl/verbs/kafka/kafka.h"
#include "kafka/view/layout.h"

static int read_groups(Admin *admin, MrTree **ret, MrError *err) {
        int r = admin_survey(admin, admin_names, NULL, 0, ret, err);

        if (r >= 0)
                admin_note_missing(admin, mr_tree_get(*ret, "groups"));
        return r;
}

/* Adds a row for each partition that is assigned, or whose topic has a commit of the group. */
static void add_topic(MrTree *rows, const MrTree *survey, const char *id, const MrTree *topic) {
        const MrTree *group = mr_tree_get(mr_tree_get(survey, "groups"), id);
        const char *name = mr_tree_get_string(topic, "name");

        if (!mr_tree_get(mr_tree_get(group, "committed"), name) &&
            !mr_tree_get(mr_tree_get(group, "assigned"), name))
                return;
        _cleanup_(mr_tree_freep) MrTree *partitions = kafka_layout_partitions(topic);
        MR_TREE_EACH (partition, partitions) {
                int64_t index = mr_tree_get_int(partition, "partition_index", 0);
                int64_t committed = kafka_survey_number(group, "committed", name, index);
                const MrTree *member =
                        mr_tree_at(mr_tree_get(group, "members"),
                                   (size_t) kafka_survey_number(group, "assigned", name, index));
                if (!member && !mr_tree_get(mr_tree_get(group, "committed"), name))
                        continue;
                MrTree *row = mr_tree_append(rows, mr_tree_new_map());
                mr_tree_set_string(row, "group", id);
                mr_tree_set_string(row, "topic", name);
                mr_tree_set_int(row, "partition", index);
                admin_set_known(row, "committed", committed);
                admin_set_known(row, "end", kafka_survey_number(survey, "newest", name, index));
                admin_set_known(row, "lag", kafka_survey_unread(survey, group, name, index));
                tree_carry(row, "member", member, "id");
                tree_carry(row, "client", member, "client");
                tree_carry(row, "host", member, "host");
        }
}

int admin_groups_describe(Admin *admin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *survey = NULL;

        int r = read_groups(admin, &survey, err);
        const MrTree *groups = mr_tree_get(survey, "groups");
        for (size_t i = 0; i < mr_tree_size(groups); i++)
                MR_TREE_EACH_IN (topic, survey, "topics")
                        add_topic(admin->rows, survey, mr_tree_key(groups, i), topic);
        return r;
}

static void add_summary(Admin *admin, const MrTree *survey, const char *id, const MrTree *group) {
        _cleanup_(mr_tree_freep) MrTree *details = mr_tree_new_list();
        MrTree *row = admin_row(admin, "name", id), *topics = mr_tree_need_list(row, "topics");

        tree_carry(row, "state", group, "state");
        tree_carry(row, "type", group, "type");
        tree_carry(row, "coordinator", group, "coordinator");
        if (mr_tree_get(group, "members"))
                mr_tree_set_int(row, "members", (int64_t) tree_count(group, "members"));
        MR_TREE_EACH_IN (topic, survey, "topics") {
                size_t before = mr_tree_size(details);
                add_topic(details, survey, id, topic);
                if (mr_tree_size(details) > before)
                        mr_tree_append(topics, mr_tree_copy(mr_tree_get(topic, "name")));
        }
        MR_TREE_EACH (detail, details)
                if (mr_tree_get(detail, "lag"))
                        tree_increase(row, "lag", mr_tree_get_int(detail, "lag", 0));
                else if (mr_tree_get(detail, "committed"))
                        return mr_tree_remove(row, "lag"); /* a partial sum would look too good */
}

int admin_groups_list(Admin *admin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *survey = NULL;

        int r = read_groups(admin, &survey, err);
        const MrTree *groups = mr_tree_get(survey, "groups");
        MR_TREE_EACH (group, groups)
                add_summary(admin, survey, mr_tree_key(groups, group_at), group);
        return r;
}

static int delete_group(Admin *admin, const char *id, const MrTree *group, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *response = NULL;
        int32_t coordinator = (int32_t) mr_tree_get_int(group, "coordinator", 0);
        MrTree *body = mr_tree_new_map();

        mr_tree_append(mr_tree_need_list(body, "groups_names"), mr_tree_new_string(id));
        int r = admin_call(admin, (KafkaRequest){KAFKA_DELETE_GROUPS, coordinator, body}, &response,
                           err);
        if (r >= 0 && !admin_refused(admin, id, mr_tree_at(mr_tree_get(response, "results"), 0)))
                mr_tree_set_string(admin_row(admin, "name", id), "result", "deleted");
        return r;
}

int admin_groups_delete(Admin *admin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *survey = NULL;

        int r = read_groups(admin, &survey, err);
        const MrTree *groups = mr_tree_get(survey, "groups");
        MR_TREE_EACH (group, groups)
                if (tree_count(group, "members") > 0)
                        admin_problem(admin, mr_tree_key(groups, group_at),
                                      "the group has members; stop its consumers first");
        if (mr_tree_size(admin->problems) > 0)
                return r;
        if (r >= 0)
                admin_report(admin);
        for (size_t i = 0; r >= 0 && i < mr_tree_size(groups); i++)
                if (admin->ctl->options.dry_run)
                        admin_set_result(admin, admin_row(admin, "name", mr_tree_key(groups, i)),
                                         "deleted");
                else
                        r = delete_group(admin, mr_tree_key(groups, i), mr_tree_at(groups, i), err);
        return r;
}
