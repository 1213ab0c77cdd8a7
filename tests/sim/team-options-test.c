/* What a team may set in its topics, and what stays when the rules are tighter. */

#include "team-shop.h"

#define TOPIC_A T("shop.a")

static void configure(Sim *sim, const char *key, const char *config) {
        _cleanup_free_ char *spec = mr_strf("partitions: 1, config: {%s}", config);

        apply(sim, key, spec);
}

/* The rule at the end of a message, as an entry of the team shop. */
static char *entry_from(const char *message) {
        const char *rule = strstr(message, "topicOptions: {");

        assert_non_null(rule);
        return mr_strf(SHOP("%.*s"), (int) (strstr(rule, "}}") + 2 - rule), rule);
}

static void ordinary_options_need_no_rule(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP(""));
        configure(sim, TOPIC_A,
                  "retention.ms: -1, retention.bytes: 5, cleanup.policy: [compact, delete], "
                  "delete.retention.ms: 1, min.compaction.lag.ms: 1, min.cleanable.dirty.ratio: "
                  "0.01, max.compaction.lag.ms: 600000, compression.type: zstd, "
                  "message.timestamp.type: LogAppendTime, message.timestamp.after.max.ms: 1, "
                  "min.insync.replicas: 1, segment.ms: 600000, segment.bytes: 10485760, "
                  "max.message.bytes: 1048588, unclean.leader.election.enable: false");
        assert_accepted(TOPIC_A);
        assert_null(strstr(part_of(sim, TOPIC_A, "status"), "TeamRule"));
        assert_null(strstr(part_of(sim, KAFKA, "status"), "TeamRule"));
}

static void each_refusal_prints_the_rule_that_ends_it(void **state) {
        static const MrPair cases[] = {
                {"compression.zstd.level: 22", "may not set it"},
                {"compression.gzip.level: '+9'", "may not set it"},
                {"flush.messages: 1", "{flush.messages: {min: 1, max: 1}}"},
                {"flush.ms: 9223372036854775807", "max: 9223372036854775807}"},
                {"max.message.bytes: 104857600", "1048588 or less, as on the brokers"},
                {"max.message.bytes: ' 104857600 '", "as on the brokers"},
                {"segment.jitter.ms: 604800000", "may not set it"},
                {"segment.ms: 1", "600000 or more"},
                {"segment.bytes: 1048576", "10485760 or more"},
                {"segment.index.bytes: 2147483647", "between 1048576 and"},
                {"max.compaction.lag.ms: 1", "600000 or more"},
                {"index.interval.bytes: 0", "may not set it"},
                {"preallocate: 'TRUE'", "only to false"},
                {"unclean.leader.election.enable: true", "only to false"},
                {"of.a.plugin: x", "{of.a.plugin: {}}"},
        };
        Sim *sim = *state;

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                set_rules(sim, SHOP(""));
                configure(sim, TOPIC_A, cases[i].key);
                assert_refused(TOPIC_A, cases[i].value);
                assert_true(i > 0 || !sim_entity(sim, "Topic", "shop.a"));
                _cleanup_free_ char *rules =
                        entry_from(part_of(sim, TOPIC_A, "status.conditions[Ready]"));
                set_rules(sim, rules);
                assert_accepted(TOPIC_A);
                configure(sim, TOPIC_A, "");
        }
}

static void a_malformed_value_asks_for_no_rule(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP(""));
        configure(sim, TOPIC_A, "segment.bytes: 100Mi");
        assert_refused(TOPIC_A, "must be an integer");
        assert_null(strstr(part_of(sim, TOPIC_A, "status"), "topicOptions"));
        assert_null(sim_entity(sim, "Topic", "shop.a"));
}

static void a_rule_replaces_only_the_bounds_that_it_names(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP("topicOptions: {segment.ms: {max: 900000}, compression.zstd.level: "
                            "{max: 9}, segment.bytes: {}}"));
        configure(sim, TOPIC_A, "segment.ms: 1");
        assert_refused(TOPIC_A, "between 600000 and 900000");
        configure(sim, TOPIC_A, "compression.zstd.level: 10");
        assert_refused(TOPIC_A, "9 or less");
        configure(sim, TOPIC_A, "compression.zstd.level: -5, segment.bytes: 1048576");
        assert_accepted(TOPIC_A);
        set_rules(sim, SHOP("topicOptions: {min.insync.replicas: {max: 2}, segment.ms: "
                            "{min: 86400000}}"));
        configure(sim, TOPIC_A, "min.insync.replicas: 3");
        assert_refused(TOPIC_A, "2 or less");
        configure(sim, TOPIC_A, "segment.ms: 600000");
        assert_refused(TOPIC_A, "86400000 or more");
}

static void the_brokers_bound_the_size_of_messages(void **state) {
        Sim *sim = *state;

        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {config: {message.max.bytes: 5000000, "
                  "max.decompressed.message.bytes: 9000000}}}");
        set_rules(sim, SHOP(""));
        assert_true(sim_settle(sim, 300));
        configure(sim, TOPIC_A, "max.decompressed.message.bytes: 9000001");
        assert_refused(TOPIC_A, "9000000 or less");
        configure(sim, TOPIC_A, "max.message.bytes: 5000000");
        assert_accepted(TOPIC_A);
}

/* As 0.7 left them: the topics have the values, and the rules do not. */
static void apply_before_the_rules(Sim *sim) {
        annotate_cluster(sim, "millrace.io/topic-sync", "one-way");
        annotate_cluster(sim, "millrace.io/namespaces", "shop");
        configure(sim, TOPIC_A, "max.message.bytes: 9000000, flush.messages: 5");
        configure(sim, T("shop.b"), "flush.messages: 7, preallocate: true");
        set_rules(sim, SHOP("topicOptions: {flush.ms: {min: 9}}"));
        annotate_cluster(sim, "millrace.io/namespaces", NULL);
}

static void an_applied_value_stays_and_cannot_grow(void **state) {
        Sim *sim = *state;

        apply_before_the_rules(sim);
        assert_accepted(TOPIC_A);
        assert_says(TOPIC_A, "BeyondTeamRule");
        /* The team's first size comes with the next probe. */
        sim_kick(sim);
        sweep(sim);
        assert_at_rest(sim);
        configure(sim, TOPIC_A, "max.message.bytes: 9000001, flush.messages: 5");
        assert_refused(TOPIC_A, "max.message.bytes");
        configure(sim, TOPIC_A, "max.message.bytes: 8000000, flush.messages: 5, retention.ms: -1");
        assert_accepted(TOPIC_A);
        configure(sim, TOPIC_A, "max.message.bytes: 9000000, flush.messages: 5");
        assert_refused(TOPIC_A, "max.message.bytes");
        configure(sim, T("shop.c"), "flush.messages: 5");
        assert_refused(T("shop.c"), "flush.messages");
}

static void an_applied_value_returns_with_its_topic(void **state) {
        Sim *sim = *state;

        apply_before_the_rules(sim);
        mr_tree_remove(mr_tree_get(sim->entities, "Topic"), "shop.a");
        remove_resource(sim, T("shop.b"));
        assert_null(sim_entity(sim, "Topic", "shop.b"));
        sim_crash(sim);
        sweep(sim);
        assert_has(in_kafka(sim, "Topic", "shop.a", "config"), "9000000");
        configure(sim, T("shop.b"), "flush.messages: 7, preallocate: true");
        assert_accepted(T("shop.b"));
        assert_says(T("shop.b"), "BeyondTeamRule");
}

static void the_cluster_prints_the_rule_that_allows_all_applied_values(void **state) {
        Sim *sim = *state;

        apply_before_the_rules(sim);
        assert_says(KAFKA, "in shop.a and shop.b");
        assert_says(KAFKA, "topicOptions: {flush.messages: {min: 5, max: 7}, flush.ms: {min: 9}, "
                           "max.message.bytes: {max: 9000000}, preallocate: {}}");
        _cleanup_free_ char *rules = entry_from(part_of(sim, KAFKA, "status.conditions"));
        set_rules(sim, rules);
        assert_null(strstr(part_of(sim, KAFKA, "status"), "BeyondTeamRule"));
        assert_null(strstr(part_of(sim, KAFKA, "status"), "keptOptions"));
        assert_null(strstr(part_of(sim, TOPIC_A, "status"), "BeyondTeamRule"));
}

static void a_status_from_another_cluster_allows_nothing(void **state) {
        _cleanup_(mr_tree_freep) MrTree *status =
                tree_of("{topicName: shop.a, topicId: x, clusterId: other, sync: {agreed: "
                        "{flush.messages: '1'}}}");
        Sim *sim = *state;

        set_rules(sim, SHOP(""));
        sim_stop(sim);
        write_resource(sim, TOPIC_A, "", "config: {flush.messages: 1}");
        assert_true(store_update_status(sim->store, TOPIC, "shop", "shop.a", status, 0, NULL) >= 0);
        sim_start(sim);
        sweep(sim);
        assert_refused(TOPIC_A, "flush.messages");
}

static void the_owner_bounds_replicas(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP("minReplicas: 3"));
        apply(sim, TOPIC_A, "");
        assert_refused(TOPIC_A, "is 2 by the brokers' default, and minReplicas");
        apply(sim, TOPIC_A, "replicas: 1");
        set_rules(sim, SHOP("minReplicas: 2, maxReplicas: 2"));
        apply(sim, TOPIC_A, "replicas: 3");
        assert_refused(TOPIC_A, "maxReplicas of the team shop is 2");
        apply(sim, TOPIC_A, "replicas: 2");
        assert_accepted(TOPIC_A);
        set_rules(sim, SHOP("maxReplicas: 1"));
        assert_accepted(TOPIC_A);
        assert_says(TOPIC_A, "BeyondTeamRule");
        apply(sim, TOPIC_A, "replicas: 3");
        assert_refused(TOPIC_A, "maxReplicas");
}

static void too_many_replicas_do_not_concern_the_cluster(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP(""));
        apply(sim, TOPIC_A, "replicas: 1");
        _cleanup_free_ char *before = mr_strdup(part_of(sim, KAFKA, "status.conditions"));
        apply(sim, TOPIC_A, "replicas: 9");
        sweep(sim);
        assert_has(part_of(sim, TOPIC_A, "status.conditions[Ready]"), "\"False\"");
        assert_says(TOPIC_A, "too few brokers");
        assert_string_equal(part_of(sim, KAFKA, "status.conditions"), before);
        assert_string_equal(part_of(sim, KAFKA, "status.procedure"), "");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TENANT_TEST(ordinary_options_need_no_rule),
                TENANT_TEST(each_refusal_prints_the_rule_that_ends_it),
                TENANT_TEST(a_malformed_value_asks_for_no_rule),
                TENANT_TEST(a_rule_replaces_only_the_bounds_that_it_names),
                TENANT_TEST(the_brokers_bound_the_size_of_messages),
                TENANT_TEST(an_applied_value_stays_and_cannot_grow),
                TENANT_TEST(an_applied_value_returns_with_its_topic),
                TENANT_TEST(the_cluster_prints_the_rule_that_allows_all_applied_values),
                TENANT_TEST(a_status_from_another_cluster_allows_nothing),
                TENANT_TEST(the_owner_bounds_replicas),
                TENANT_TEST(too_many_replicas_do_not_concern_the_cluster),
        };

        return cmocka_run_group_tests_name("team-options", tests, NULL, NULL);
}
