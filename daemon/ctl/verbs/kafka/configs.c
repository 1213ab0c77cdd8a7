/* millctl kafka: the options of topics and groups */

#include "kafka/configs.h"
#include "ctl/verbs/kafka/kafka.h"

/* Before 4.0, a broker calls each request about a group's options invalid. */
static bool is_refused(Admin *admin, const MrTree *result) {
        const char *name = mr_tree_get_string(result, "resource_name") ?: admin_word(admin, 0),
                   *message = mr_tree_get_string(result, "error_message");

        if (mr_streq(admin->command->noun, "groups") &&
            kafka_error_code(result) == KAFKA_INVALID_REQUEST) {
                _cleanup_free_ char *why = mr_strf("the broker calls the request invalid%s%s; "
                                                   "groups have options only from Kafka 4.0",
                                                   message ? ": " : "", message ?: "");
                admin_problem(admin, name, why);
                return true;
        }
        return admin_refused(admin, name, result);
}

static int list_options(Admin *admin, int64_t type, MrError *err) {
        static const char *const sources[] = {"unknown", "topic",   "broker",     "cluster",
                                              "file",    "default", [8] = "group"};
        _cleanup_(mr_tree_freep) MrTree *response = NULL, *sorted = mr_tree_new_map();
        MrTree *body = mr_tree_new_map();

        configs_add_resource(body, type, admin_word(admin, 0));
        int r = admin_call(admin, (KafkaRequest){KAFKA_DESCRIBE_CONFIGS, KAFKA_ANY, body},
                           &response, err);
        const MrTree *result = mr_tree_at(mr_tree_get(response, "results"), 0);
        if (r < 0 || is_refused(admin, result))
                return r;
        MR_TREE_EACH_IN (entry, result, "configs")
                mr_tree_set(sorted, mr_tree_get_string(entry, "name"), mr_tree_share(entry));
        MR_TREE_EACH (entry, sorted) {
                MrTree *row = admin_row(admin, "key", mr_tree_key(sorted, entry_at));
                size_t source = (size_t) mr_tree_get_int(entry, "config_source", 0);
                tree_carry(row, "value", entry, "value");
                mr_tree_set_string(row, "source",
                                   source < MR_ELEMENTS(sources) && sources[source]
                                           ? sources[source]
                                           : sources[0]);
        }
        return 0;
}

int admin_topics_config(Admin *admin, MrError *err) {
        return list_options(admin, CONFIGS_OF_TOPIC, err);
}

int admin_groups_config(Admin *admin, MrError *err) {
        return list_options(admin, CONFIGS_OF_GROUP, err);
}

static MrTree *alteration_of(const Admin *admin, const MrTree *patch) {
        MrTree *body = mr_tree_new_map();

        mr_tree_set_bool(body, "validate_only", admin->ctl->options.dry_run);
        MR_TREE_EACH (word, admin->words) {
                if (mr_tree_element(mr_tree_get(body, "resources"), "resource_name",
                                    mr_tree_string(word)))
                        continue;
                MrTree *resource =
                        configs_add_resource(body, CONFIGS_OF_GROUP, mr_tree_string(word));
                for (size_t i = 0; i < mr_tree_size(patch); i++)
                        configs_add_change(resource, mr_tree_key(patch, i),
                                           mr_tree_string(mr_tree_at(patch, i)));
        }
        return body;
}

/* The group need not exist, because its first member already uses the options. */
int admin_groups_alter(Admin *admin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *patch = mr_tree_new_map(), *response = NULL;

        int r = admin_settings(admin, patch, err);
        if (r < 0)
                return r;
        if (mr_tree_size(patch) == 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "give --set KEY=VALUE or --unset KEY; groups config shows the keys");
        admin_report(admin);
        r = admin_call(admin,
                       (KafkaRequest){KAFKA_INCREMENTAL_ALTER_CONFIGS, KAFKA_ANY,
                                      alteration_of(admin, patch)},
                       &response, err);
        MR_TREE_EACH_IN (result, response, "responses")
                if (!is_refused(admin, result))
                        admin_set_result(admin,
                                         admin_row(admin, "name",
                                                   mr_tree_get_string(result, "resource_name")),
                                         "altered");
        return r;
}
