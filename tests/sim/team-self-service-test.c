/* What a team does and sees without asking the owner of its cluster. */

#include "teams.h"

#define KAFKA "Kafka/default/c"
#define APP "KafkaUser/shop/shop.app"
#define SUMMARY "ConfigMap/shop/millrace-team"
#define SHOP(more) "{shop: {prefixes: [shop.], " more "}}"
#define MAY(operation, resource)                                                                   \
        SCRAM ACLS("{resource: {" resource "}, operations: [" operation "]}")
#define OWN_GROUPS "type: group, name: shop., patternType: prefix"

#define assert_says(key, words) assert_has(part_of(sim, key, "status.conditions"), words)
#define assert_granted(operation)                                                                  \
        assert_string_equal(in_kafka(sim, "ACL", "User:shop.app", "rules[0].operation"), operation)
#define assert_summary(words) assert_has(part_of(sim, SUMMARY, "data"), words)

static void a_team_may_delete_only_its_own_groups(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP("groups: [old]"));
        apply(sim, APP, MAY("Delete", "type: group, name: old, patternType: prefix"));
        assert_says(APP, "and the groups [old]");
        apply(sim, APP, MAY("Delete", "type: topic, name: shop.a"));
        assert_says(APP, "Delete for groups");
        assert_granted("");
        apply(sim, APP, MAY("Delete", OWN_GROUPS));
        assert_granted("Delete");
        apply(sim, APP, MAY("Delete", "type: group, name: old"));
        assert_string_equal(in_kafka(sim, "ACL", "User:shop.app", "rules[0].name"), "old");
}

static void a_team_keeps_an_older_transactional_id(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP("groups: [till], transactionalIds: [other]"));
        apply(sim, APP, MAY("Write", "type: transactionalId, name: till"));
        assert_says(APP, "and the transactionalIds [other]");
        set_rules(sim, SHOP("transactionalIds: [till]"));
        assert_granted("Write");
        set_rules(sim, "{a: {transactionalIds: [till]}, b: {transactionalIds: [till]}}");
        assert_says(KAFKA, "b.transactionalIds");
        set_rules(sim, "{a: {prefixes: [a.]}, b: {transactionalIds: [a.till]}}");
        assert_says(KAFKA, "a.till");
}

static void a_team_sets_the_options_of_groups_only_if_its_entry_allows_that(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP(""));
        apply(sim, APP, MAY("AlterConfigs", OWN_GROUPS));
        assert_says(APP, "groupOptions: true");
        assert_granted("");
        set_rules(sim, SHOP("groupOptions: true"));
        assert_granted("AlterConfigs");
        assert_null(strstr(part_of(sim, KAFKA, "status.conditions"), "dead letters"));
        set_rules(sim, SHOP("groupOptions: false"));
        assert_granted("AlterConfigs");
        assert_has(part_of(sim, KAFKA, "status.approvals"), "shop.app loses allow AlterConfigs");
        set_rules(sim, SHOP("groupOptions: true"));
        apply(sim, APP, MAY("AlterConfigs", "type: topic, name: shop.a"));
        assert_says(APP, "a team has only");
}

static void a_team_reads_its_usage_and_no_other_topic_is_written(void **state) {
        Sim *sim = *state;

        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {quotas: {type: kafka, consumerByteRate: 77}}}");
        set_rules(sim, "{shop: {prefixes: [shop.], maxPartitions: 10}, pay: {prefixes: [pay.]}}");
        assert_summary("\"default.c\":\"rules:\\n  maxPartitions: 10\\n");
        assert_summary("defaultQuotas:\\n  consumerByteRate: 77\\n");
        assert_null(strstr(part_of(sim, SUMMARY, "data"), "pay"));
        apply(sim, "KafkaTopic/shop/shop.a", "partitions: 2");
        sweep(sim);
        assert_summary("  partitions: 2\\n");
        _cleanup_free_ char *topic = mr_strdup(part_of(sim, "KafkaTopic/shop/shop.a", "metadata")),
                            *other = mr_strdup(
                                    part_of(sim, "ConfigMap/pay/millrace-team", "metadata"));
        assert_has(topic, "resourceVersion");
        assert_has(other, "resourceVersion");
        apply(sim, "KafkaTopic/shop/shop.b", "partitions: 3");
        assert_summary("  partitions: 5\\n");
        sim_crash(sim);
        sweep(sim);
        assert_string_equal(part_of(sim, "KafkaTopic/shop/shop.a", "metadata"), topic);
        assert_string_equal(part_of(sim, "ConfigMap/pay/millrace-team", "metadata"), other);
        assert_at_rest(sim);
}

static void the_summary_lasts_as_long_as_the_entry(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP("maxUsers: 3"));
        /* Its user makes the cluster remember the team when the entry is gone. */
        apply(sim, APP, SCRAM);
        set_rules(sim, SHOP("maxUser: 4"));
        assert_summary("maxUsers: 3");
        set_rules(sim, NULL);
        assert_string_equal(part_of(sim, SUMMARY, "kind"), "");
        set_rules(sim, SHOP("maxUsers: 4"));
        remove_resource(sim, SUMMARY);
        sim_run(sim, 700 * SIM_SEC);
        assert_summary("maxUsers: 4");
        sim_patch(sim, "Kafka", "c", "metadata: {annotations: {millrace.io/teams: 'pay: {}'}}");
        sim_crash(sim);
        pass_time(sim);
        assert_string_equal(part_of(sim, SUMMARY, "kind"), "");
        set_rules(sim, SHOP(""));
        remove_resource(sim, KAFKA);
        assert_string_equal(part_of(sim, SUMMARY, "kind"), "");
}

static void a_config_map_of_someone_else_keeps_its_keys_and_stays(void **state) {
        Sim *sim = *state;

        sim_apply(sim, "{apiVersion: v1, kind: ConfigMap, metadata: {name: millrace-team, "
                       "namespace: shop}, data: {mine: x}}");
        set_rules(sim, SHOP(""));
        assert_summary("rules:");
        set_rules(sim, NULL);
        assert_string_equal(part_of(sim, SUMMARY, "data"), "{\"mine\":\"x\"}");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TENANT_TEST(a_team_may_delete_only_its_own_groups),
                TENANT_TEST(a_team_keeps_an_older_transactional_id),
                TENANT_TEST(a_team_sets_the_options_of_groups_only_if_its_entry_allows_that),
                TENANT_TEST(a_team_reads_its_usage_and_no_other_topic_is_written),
                TENANT_TEST(the_summary_lasts_as_long_as_the_entry),
                TENANT_TEST(a_config_map_of_someone_else_keeps_its_keys_and_stays),
        };

        return cmocka_run_group_tests_name("team-self-service", tests, NULL, NULL);
}
