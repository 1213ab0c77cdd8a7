/* Teams: namespaces that use a cluster within the rules of its owner. */

#include "approvals.h"
#include "team-shop.h"

#define MAY(operations, topic)                                                                     \
        "{resource: {type: topic, name: '" topic "'}, operations: [" operations "]},"
#define MAY_NOT(topic) "{type: deny, resource: {type: topic, name: " topic "}, operations: [All]},"
#define NAMED(name) "millrace.io/username: '" name "'"
#define RATE "producer_byte_rate"

static int rate_of(Sim *sim, const char *user) {
        return (int) mr_tree_real(mr_tree_get(sim_entity(sim, "Quota", user), RATE), 0);
}

static size_t count_rules(Sim *sim, const char *principal) {
        return mr_tree_size(mr_tree_get(sim_entity(sim, "ACL", principal), "rules"));
}

static void put_right(Sim *sim, const char *principal) {
        sim_put_entity(sim, "ACL", principal,
                       tree_of("rules: [{type: allow, operation: Read, resource: topic, pattern: "
                               "literal, name: '*', host: '*'}]"));
}

static void topics_of_one_batch_share_the_budget(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP("topics: [orders, shop.a], maxPartitions: 10"));
        write_resource(sim, T("shop.a"), "", "partitions: 4");
        write_resource(sim, T("orders"), "", "partitions: 4");
        apply(sim, T("shop.c"), "partitions: 4");
        assert_int_equal(mr_tree_size(mr_tree_get(sim->entities, "Topic")), 2);
        assert_refused(T("shop.c"), "maxPartitions of the team shop is 10, it uses 8");
        apply(sim, T("shop.a"), "partitions: 7");
        assert_refused(T("shop.a"), "adds 3");
        apply(sim, T("shop.a"), "partitions: 6");
        assert_string_equal(in_kafka(sim, "Topic", "shop.a", "partitions"), "6");
        sim_crash(sim);
        sweep(sim);
        assert_null(sim_entity(sim, "Topic", "shop.c"));
        remove_resource(sim, T("orders"));
        assert_null(sim_entity(sim, "Topic", "orders"));
        assert_accepted(T("shop.c"));
        assert_at_rest(sim);
}

static void topics_without_a_resource_count_and_are_not_imported(void **state) {
        _cleanup_buf_ MrBuf metrics = {};
        Sim *sim = *state;

        set_rules(sim, SHOP("maxPartitions: 3"));
        write_resource(sim, T("shop.a"), "millrace.io/confirm-deletion: 'false'", "partitions: 2");
        pass_time(sim);
        remove_resource(sim, T("shop.a"));
        sim_put_entity(sim, "Topic", "shop.s",
                       tree_of("{partitions: 5, config: {cleanup.policy: compact}}"));
        sim_put_entity(sim, "Topic", "shopping", tree_of("partitions: 9"));
        sim_crash(sim);
        apply(sim, T("shop.b"), "");
        sweep(sim);
        assert_refused(T("shop.b"), "it uses 7");
        assert_true(sim_is_stored(sim, TOPIC, "shopping") && !sim_is_stored(sim, TOPIC, "shop.s"));
        assert_says(KAFKA, "the team shop has 7 partitions, and maxPartitions is 3");
        sim_metrics(sim, &metrics);
        assert_true(mr_matches(metrics.data,
                               ".*team_usage[^}]*team=\"shop\",resource=\"partitions\"} 7\n.*"));
        assert_true(mr_matches(metrics.data, ".*team_limit[^}]*resource=\"partitions\"} 3\n.*"));
        assert_has(metrics.data, "resource=\"unboundedTopics\"} 1\n");
}

static void omitted_fields_count_with_the_defaults_of_the_brokers(void **state) {
        Sim *sim = *state;

        sim_patch(sim, "Kafka", "c", "spec: {kafka: {config: {num.partitions: 12}}}");
        set_rules(sim, SHOP("maxPartitions: 10, maxRetention: 1d"));
        assert_true(sim_settle(sim, 300));
        apply(sim, T("shop.a"), "partitions: 1");
        assert_refused(T("shop.a"), "604800000 ms by the brokers' default, and maxRetention");
        apply(sim, T("shop.a"), "config: {retention.ms: 86400000}");
        assert_refused(T("shop.a"), "adds 12");
        apply(sim, T("shop.a"), "partitions: 1, config: {cleanup.policy: '', retention.ms: 1}");
        assert_refused(T("shop.a"), "unlimited");
        apply(sim, T("shop.a"), "config: {retention.ms: 1, file.delete.delay.ms: 999999999999}");
        assert_refused(T("shop.a"), "beyond maxRetention");
        apply(sim, T("shop.a"), "partitions: 1, config: {cleanup.policy: compact}");
        assert_accepted(T("shop.a"));
        apply(sim, T("shop.a"), "partitions: 1, config: {retention.ms: -1}");
        assert_refused(T("shop.a"), "unlimited");
        assert_has(in_kafka(sim, "Topic", "shop.a", "config"), "compact");
}

static void a_team_neither_takes_nor_deletes_a_foreign_topic(void **state) {
        Sim *sim = *state;

        annotate_cluster(sim, "millrace.io/namespaces", "shop");
        apply(sim, T("taken"), "partitions: 1");
        set_rules(sim, SHOP(""));
        write_resource(
                sim, T("pay"),
                "millrace.io/confirm-deletion: 'true', millrace.io/confirm-first-sync: 'true'",
                "partitions: 5");
        pass_time(sim);
        apply(sim, "KafkaTopic/default/pay", "partitions: 1");
        assert_accepted("KafkaTopic/default/pay");
        assert_refused(T("pay"), "the team shop has only the prefixes [shop.]");
        assert_accepted(T("taken"));
        assert_says(T("taken"), "BeyondTeamRule");
        apply(sim, T("taken"), "partitions: 2");
        remove_resource(sim, T("pay"));
        remove_resource(sim, T("taken"));
        assert_string_equal(part_of(sim, T("taken"), "kind"), "");
        assert_string_equal(in_kafka(sim, "Topic", "pay", "partitions"), "1");
        assert_string_equal(in_kafka(sim, "Topic", "taken", "partitions"), "1");
}

static void unreadable_rules_give_no_topic_back_to_a_team(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP("topics: [orders]"));
        apply(sim, T("orders"), "partitions: 1");
        set_rules(sim, SHOP(""));
        apply(sim, "KafkaTopic/default/orders", "partitions: 1");
        assert_accepted("KafkaTopic/default/orders");
        set_rules(sim, SHOP("maxUser: 1"));
        apply(sim, "KafkaTopic/default/orders", "partitions: 2");
        assert_string_equal(in_kafka(sim, "Topic", "orders", "partitions"), "2");
}

static void the_owner_hands_a_topic_to_a_team(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP(""));
        apply(sim, "KafkaTopic/default/orders", "partitions: 1");
        apply(sim, T("orders"), "partitions: 1");
        assert_string_not_equal(deletion_losses(sim, "KafkaTopic/default/orders"), "[]");
        set_rules(sim, SHOP("topics: [orders]"));
        assert_says(T("orders"), "keep this resource");
        assert_string_equal(deletion_losses(sim, "KafkaTopic/default/orders"), "[]");
        _cleanup_free_ char *id = mr_strdup(in_kafka(sim, "Topic", "orders", "id"));
        sim_patch(sim, TOPIC, "orders", ANNOTATION("strimzi.io/managed", "false"));
        pass_time(sim);
        assert_accepted(T("orders"));
        remove_resource(sim, "KafkaTopic/default/orders");
        assert_string_equal(in_kafka(sim, "Topic", "orders", "id"), id);
}

static void the_cluster_warns_of_a_namespace_that_it_has_dropped(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP(""));
        apply(sim, U("shop.a"), SCRAM);
        const char *preview =
                previewed(sim, ANNOTATED(", annotations: {millrace.io/teams: 'shpo: {}'}", "512m"));
        assert_has(preview, "the team shop loses its entry");
        assert_has(preview, "NotAccepted");
        set_rules(sim, NULL);
        sim_crash(sim);
        pass_time(sim);
        assert_says(KAFKA, "nothing is changed or renewed: shop;");
        remove_resource(sim, U("shop.a"));
        assert_null(strstr(part_of(sim, KAFKA, "status.conditions"), "NotAccepted"));
}

static void a_namesake_of_the_cluster_stops_no_team(void **state) {
        Sim *sim = *state;

        set_rules(sim, "{shop: {prefixes: [shop.]}, bad: {}}");
        sim_apply(sim, ANNOTATED(", namespace: bad, annotations: {millrace.io/teams: 'shop: {}', "
                                 "strimzi.io/pause-reconciliation: 'true'}",
                                 "512m"));
        apply(sim, T("shop.a"), "");
        assert_accepted(T("shop.a"));
        assert_string_equal(part_of(sim, T("shop.a"), "status.cluster"), "\"default/c\"");
}

static void workers_hold_up_only_the_topics_of_their_own_team(void **state) {
        static const char *const teams[] = {"pay", "shop"};
        Sim *sim = *state;

        set_rules(sim, "{shop: {prefixes: [shop.]}, pay: {}}");
        for (size_t i = 0; i < MR_ELEMENTS(teams); i++) {
                _cleanup_free_ char *key = mr_strf("KafkaConnect/%s/k", teams[i]);
                write_resource(sim, key, "",
                               "replicas: 0, bootstrapServers: 'other:9092', groupId: g, "
                               "configStorageTopic: c, "
                               "statusStorageTopic: s, offsetStorageTopic: shop.a");
                apply(sim, T("shop.a"), "config: {cleanup.policy: compact}");
                remove_resource(sim, T("shop.a"));
                assert_int_equal(sim_entity(sim, "Topic", "shop.a") != NULL, i);
        }
}

static void workers_of_a_team_hold_up_no_topic_of_the_owner(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP(""));
        write_resource(sim, "KafkaConnect/shop/k", "",
                       "replicas: 0, bootstrapServers: 'other:9092', groupId: g, "
                       "configStorageTopic: c, statusStorageTopic: s, offsetStorageTopic: own");
        apply(sim, "KafkaTopic/default/own", "config: {cleanup.policy: compact}");
        assert_non_null(sim_entity(sim, "Topic", "own"));
        remove_resource(sim, "KafkaTopic/default/own");
        assert_null(sim_entity(sim, "Topic", "own"));
}

static void a_team_cannot_lift_the_replication_throttle(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP(""));
        apply(sim, T("shop.a"), "replicas: 1");
        annotate_cluster(sim, "strimzi.io/pause-reconciliation", "true");
        write_resource(sim, T("shop.a"), "millrace.io/replication-throttle: '0'", "replicas: 2");
        pass_time(sim);
        assert_string_equal(in_kafka(sim, "Topic", "shop.a", "throttle"), "52428800");
}

static void users_get_the_default_quota_and_stay_within_their_number(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP("maxUsers: 2, quotas: {producerByteRate: 100}"));
        write_resource(sim, U("shop.a"), "millrace.io/confirm-deletion: 'false'", SCRAM);
        write_resource(sim, U("shop.b"), "", SCRAM ", quotas: {producerByteRate: 50}");
        apply(sim, U("shop.c"), SCRAM);
        assert_refused(U("shop.c"), "maxUsers of the team shop is 2, and it has 2");
        assert_int_equal(rate_of(sim, "shop.a"), 100);
        apply(sim, U("shop.b"), SCRAM ", quotas: {producerByteRate: 0}");
        assert_refused(U("shop.b"), "allow 100");
        assert_int_equal(rate_of(sim, "shop.b"), 50);
        apply(sim, U("shop.b"), "authentication: {type: tls-external}");
        assert_int_equal(rate_of(sim, "CN=shop.b"), 100);
        remove_resource(sim, U("shop.a"));
        sim_crash(sim);
        sweep(sim);
        assert_null(sim_entity(sim, "Password", "shop.c"));
        remove_resource(sim, U("shop.b"));
        assert_accepted(U("shop.c"));
        assert_at_rest(sim);
}

static void a_team_cannot_lift_the_default_quota_of_the_cluster(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP("quotas: {consumerByteRate: 5000}"));
        apply(sim, U("shop.old"), SCRAM ", quotas: {producerByteRate: 2000}");
        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {quotas: {type: kafka, producerByteRate: 1000, consumerByteRate: "
                  "1000}}}");
        apply(sim, U("shop.a"), SCRAM ", quotas: {producerByteRate: 1001}");
        assert_refused(U("shop.a"), "the Kafka gives each user 1000");
        apply(sim, U("shop.a"), SCRAM ", quotas: {producerByteRate: 1000, consumerByteRate: 5000}");
        assert_accepted(U("shop.a"));
        sweep(sim);
        assert_accepted(U("shop.old"));
        assert_int_equal(rate_of(sim, "shop.old"), 2000);
        assert_string_equal(text_at(mr_tree_get(sim->quotas, ""), RATE), "1000");
        assert_says(U("shop.old"), "BeyondTeamRule");
        assert_true(mr_ends_with(sim_approval(sim, "Kafka", "c", "TeamRule", "loss"),
                                 "rules, producerByteRate of shop.old becomes 1000"));
        assert_true(sim_approve(sim, "Kafka", "c", "TeamRule"));
        sweep(sim);
        assert_int_equal(rate_of(sim, "shop.old"), 1000);
        assert_refused(U("shop.old"), "the Kafka gives each user 1000");
}

static void label(Sim *sim, const char *name, const char *cluster) {
        _cleanup_free_ char *yaml =
                mr_strf("{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: %s, "
                        "namespace: shop, "
                        "labels: {strimzi.io/cluster: %s}, annotations: {" NAMED(
                                "shop.x") "}}, spec: {" SCRAM "}}",
                        name, cluster);

        sim_apply(sim, yaml);
        pass_time(sim);
}

static void two_resources_for_one_user_do_not_shed_its_quota(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP("quotas: {producerByteRate: 100}"));
        write_resource(sim, U("shop.x"), "millrace.io/confirm-deletion: 'false'", SCRAM);
        pass_time(sim);
        remove_resource(sim, U("shop.x"));
        label(sim, "a", "c");
        label(sim, "a", "none");
        write_resource(sim, U("b"), NAMED("shop.x") ", millrace.io/confirm-deletion: 'true'",
                       SCRAM ", quotas: {producerByteRate: 50}");
        pass_time(sim);
        label(sim, "a", "c");
        remove_resource(sim, U("b"));
        assert_non_null(sim_entity(sim, "Password", "shop.x"));
        assert_in_range(rate_of(sim, "shop.x"), 1, 100);
}

static void a_user_has_no_access_before_its_quota(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP("quotas: {producerByteRate: 100}"));
        sim->refuses = "CN=shop.a";
        apply(sim, U("shop.a"), "authentication: {type: tls-external}" ACLS(MAY("Read", "shop.t")));
        assert_true(sim->n_refusals > 0);
        assert_int_equal(count_rules(sim, "User:CN=shop.a"), 0);
}

#define READER(type) "authentication: {type: " type "}" ACLS(MAY("Read", "shop.t"))

/* A topic without ACLs is open to everyone here. */
static void rename_on_lenient_nodes(Sim *sim, const char *rules) {
        sim->has_cause_to_restart = true;
        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {config: {allow.everyone.if.no.acl.found: true}}}");
        set_rules(sim, rules);
        assert_true(sim_settle(sim, 300));
        apply(sim, U("shop.a"), READER("tls"));
        write_resource(sim, U("shop.a"), "", READER("scram-sha-512"));
        for (int i = 0; i < 2000; i++) {
                assert_true(count_rules(sim, "User:CN=shop.a") + count_rules(sim, "User:shop.a"));
                sim_run(sim, 10 * SIM_MSEC);
        }
}

static void assert_renamed(Sim *sim) {
        assert_accepted(U("shop.a"));
        assert_int_equal(count_rules(sim, "User:shop.a"), 1);
        assert_null(sim_entity(sim, "ACL", "User:CN=shop.a"));
        assert_null(sim_entity(sim, "Quota", "CN=shop.a"));
        assert_string_equal(part_of(sim, U("shop.a"), "status.manages.formerAcls"), "");
}

static void a_renamed_user_opens_no_topic(void **state) {
        rename_on_lenient_nodes(*state, SHOP("maxUsers: 1"));
        assert_renamed(*state);
}

static void a_former_name_has_no_right_while_the_new_one_waits_for_its_quota(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP("quotas: {producerByteRate: 100}"));
        write_resource(sim, U("shop.b"), NAMED("shop.a"), "quotas: {producerByteRate: 50}");
        rename_on_lenient_nodes(sim, SHOP("quotas: {producerByteRate: 100}"));
        assert_null(strstr(json_text(sim_entity(sim, "ACL", "User:CN=shop.a")), "allow"));
        remove_resource(sim, U("shop.b"));
        pass_time(sim);
        assert_renamed(sim);
}

static void a_team_becomes_no_other_principal(void **state) {
        static const MrPair attempts[] = {
                {NAMED("admin"), "only the prefixes"},
                {NAMED("CN=shop.a,O=bank"), "only the prefixes"},
                {NAMED("root"), "super user"},
                {NAMED("CN=root"), "super user"},
                {NAMED("CN=c-kafka-0123abcd"), "super user"},
                {NAMED("CN=shop.audit"), "the namespace default manages"},
                {NAMED("CN=shop.manual"), "in Kafka allow Read"},
                {NAMED("shop.manual"), "in Kafka allow Read"},
        };
        Sim *sim = *state;

        set_rules(sim, "{shop: {prefixes: [shop., c-], users: [root]}}");
        apply(sim, U("shop.a"), SCRAM ACLS(""));
        apply(sim, "KafkaUser/default/shop.audit",
              "authentication: {type: tls}" ACLS(MAY("Read", "*")));
        put_right(sim, "User:shop.manual");
        _cleanup_(mr_tree_freep) MrTree *before = mr_tree_copy(sim->entities);
        for (size_t i = 0; i < MR_ELEMENTS(attempts); i++) {
                write_resource(sim, U("shop.a"), attempts[i].key, SCRAM ACLS(""));
                pass_time(sim);
                assert_refused(U("shop.a"), attempts[i].value);
                assert_accepted("KafkaUser/default/shop.audit");
                assert_true(mr_tree_equal(before, sim->entities));
        }
        remove_resource(sim, U("shop.a"));
        assert_null(sim_entity(sim, "Password", "shop.a"));
        assert_int_equal(count_rules(sim, "User:shop.manual"), 1);
}

static bool has_certificate(Sim *sim, const char *name) {
        _cleanup_buf_ MrBuf text = {};

        return cache_secret(sim->engine->cache, "shop", name, "user.crt", &text);
}

static void the_clients_ca_signs_only_the_names_of_the_team(void **state) {
        Sim *sim = *state;

        annotate_cluster(sim, "millrace.io/namespaces", "shop");
        apply(sim, U("old"), "authentication: {type: tls-external}" ACLS(""));
        set_rules(sim, SHOP("maxUsers: 1"));
        annotate_cluster(sim, "millrace.io/namespaces", NULL);
        apply(sim, U("shop.z"), "authentication: {type: tls}");
        apply(sim, U("shop.a"), "authentication: {type: tls}");
        apply(sim, U("old"), "authentication: {type: tls}" ACLS(""));
        sim_crash(sim);
        sweep(sim);
        assert_accepted(U("shop.z"));
        assert_refused(U("shop.a"), "maxUsers");
        set_rules(sim, "shop: [");
        set_rules(sim, NULL);
        sweep(sim);
        assert_true(has_certificate(sim, "shop.z"));
        assert_false(has_certificate(sim, "shop.a") || has_certificate(sim, "old"));
}

static void a_certificate_is_renewed_while_its_namespace_is_accepted(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP(""));
        apply(sim, U("shop.a"), "authentication: {type: tls}");
        annotate_cluster(sim, "millrace.io/namespaces", "shop");
        set_rules(sim, NULL);
        assert_int_equal(store_secret_remove(sim->store, "shop", "shop.a", NULL), 1);
        sweep(sim);
        assert_accepted(U("shop.a"));
        assert_true(has_certificate(sim, "shop.a"));
}

static void a_refused_user_hides_no_stray(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP(""));
        apply(sim, U("legacy"), SCRAM ACLS(""));
        put_right(sim, "User:legacy");
        sweep(sim);
        assert_refused(U("legacy"), "only the prefixes");
        assert_says(KAFKA, "no resource manages these entries of the cluster: ACL User:legacy");
}

static void a_foreign_user_that_a_team_leaves_behind_stays_in_the_approval(void **state) {
        Sim *sim = *state;

        annotate_cluster(sim, "millrace.io/namespaces", "shop");
        write_resource(sim, U("legacy"), "millrace.io/confirm-deletion: 'false'",
                       SCRAM ACLS(MAY("Read", "*")));
        pass_time(sim);
        set_rules(sim, SHOP(""));
        remove_resource(sim, U("legacy"));
        set_rules(sim, "shop: [");
        sim_crash(sim);
        set_rules(sim, SHOP(""));
        assert_says(KAFKA, "not theirs: legacy in shop");
        assert_true(sim_approve(sim, "Kafka", "c", "TeamRule"));
        pass_time(sim);
        assert_int_equal(count_rules(sim, "User:legacy"), 0);
        assert_says(KAFKA, "not theirs: legacy in shop");
        apply(sim, "KafkaUser/default/legacy", SCRAM);
        assert_true(sim_approve(sim, USER, "legacy", "FirstSync"));
        pass_time(sim);
        assert_null(strstr(part_of(sim, KAFKA, "status.conditions"), "not theirs"));
        assert_at_rest(sim);
}

static void a_user_with_another_label_frees_its_name_but_not_its_certificate(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP("users: [old], maxUsers: 1"));
        apply(sim, U("old"), "authentication: {type: tls}");
        sim_apply(sim, "{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, spec: {}, metadata: "
                       "{name: old, namespace: shop, labels: {strimzi.io/cluster: none}}}");
        apply(sim, U("shop.a"), SCRAM);
        pass_time(sim);
        assert_non_null(sim_entity(sim, "Password", "shop.a"));
        set_rules(sim, "{shop: {}, pay: {users: [old]}}");
        apply(sim, "KafkaUser/pay/old", "authentication: {type: tls-external}" ACLS(""));
        assert_says("KafkaUser/pay/old", "former user CN=old may still be valid");
}

static void a_refused_namesake_does_not_keep_a_deleted_user_alive(void **state) {
        Sim *sim = *state;

        set_rules(sim, SHOP(""));
        apply(sim, "KafkaUser/default/shop.a", SCRAM ACLS(MAY("Read", "*")));
        apply(sim, U("shop.a"), SCRAM ACLS(MAY("Read", "*")));
        remove_resource(sim, "KafkaUser/default/shop.a");
        assert_null(sim_entity(sim, "Password", "shop.a"));
        assert_int_equal(count_rules(sim, "User:shop.a"), 0);
}

static void a_record_from_another_cluster_gives_no_right(void **state) {
        Sim *sim = *state;

        put_right(sim, "User:admin");
        apply(sim, U("admin"), SCRAM);
        sim_write_status(sim, U("admin"),
                         tree_of("{cluster: shop/own, username: admin, manages: {scram: admin, "
                                 "acls: 'User:admin'}}"));
        set_rules(sim, SHOP(""));
        sim_crash(sim);
        sweep(sim);
        assert_refused(U("admin"), "only the prefixes");
        assert_null(sim_entity(sim, "Password", "admin"));
        remove_resource(sim, U("admin"));
        assert_int_equal(count_rules(sim, "User:admin"), 1);
}

static void excess_rights_stay_until_the_owner_approves(void **state) {
        Sim *sim = *state;

        annotate_cluster(sim, "millrace.io/namespaces", "shop");
        apply(sim, U("shop.a"), SCRAM ACLS(MAY("Read", "*") MAY("Write", "shop.t") MAY_NOT("pay")));
        apply(sim, T("shop.t"), "partitions: 5");
        const size_t n_changes = sim->n_entity_changes;
        set_rules(sim, SHOP("maxPartitions: 1, maxUsers: 0, maxRetention: 1h, quotas: "
                            "{producerByteRate: 9}"));
        assert_accepted(U("shop.a"));
        assert_says(U("shop.a"), "BeyondTeamRule");
        assert_accepted(T("shop.t"));
        assert_says(T("shop.t"), "BeyondTeamRule");
        apply(sim, U("shop.a"), SCRAM ACLS(MAY("Read", "*") MAY("Write", "shop.t")));
        assert_int_equal(sim->n_entity_changes, n_changes);
        apply(sim, T("shop.t"), "partitions: 5, config: {retention.ms: 86400000}");
        assert_has(in_kafka(sim, "Topic", "shop.t", "config"), "86400000");
        assert_has(sim_approval(sim, "Kafka", "c", "TeamRule", "loss"),
                   "shop.a loses allow Read on topic \"*\"; producerByteRate of shop.a becomes 9");

        write_resource(sim, U("shop.a"), "strimzi.io/pause-reconciliation: 'true'",
                       SCRAM ACLS(MAY("Read", "*") MAY("Write", "shop.t")));
        assert_true(sim_approve(sim, "Kafka", "c", "TeamRule"));
        pass_time(sim);
        assert_int_equal(count_rules(sim, "User:shop.a"), 2);
        assert_int_equal(rate_of(sim, "shop.a"), 9);
        assert_string_equal(part_of(sim, KAFKA, "status.approvals"), "");
        apply(sim, U("shop.a"), SCRAM ACLS(MAY("Read", "*") MAY("Write", "shop.t")));
        assert_refused(U("shop.a"), "would allow Read");
        apply(sim, U("shop.a"), SCRAM ACLS(MAY("Write", "shop.t")));
        assert_int_equal(count_rules(sim, "User:shop.a"), 1);
        assert_at_rest(sim);
}

static void new_rules_prune_and_import_nothing(void **state) {
        static const char *const rules[] = {"{shop: {prefixes: [other.]}}",
                                            "{shop: {prefix: 1}}",
                                            "shop: [",
                                            "",
                                            "{pay: {}}",
                                            NULL};
        Sim *sim = *state;

        annotate_cluster(sim, "millrace.io/stray-users", "prune");
        set_rules(sim, SHOP("quotas: {producerByteRate: 9}"));
        apply(sim, U("shop.a"), SCRAM ACLS(MAY("Read", "shop.t")));
        apply(sim, T("shop.t"), "");
        const size_t n_changes = sim->n_entity_changes;
        for (size_t i = 0; i < MR_ELEMENTS(rules); i++) {
                set_rules(sim, rules[i]);
                sweep(sim);
                sim_crash(sim);
                sweep(sim);
                /* The first rules have no ceiling, so the default quota ends. */
                assert_int_equal(sim->n_entity_changes, n_changes + 1);
                assert_false(sim_is_stored(sim, TOPIC, "shop.t"));
                assert_string_equal(sim_approval(sim, "Kafka", "c", "Prune", "loss"), "");
        }
        set_rules(sim, SHOP(""));
        assert_accepted(U("shop.a"));
        assert_accepted(T("shop.t"));
}

static void unreadable_rules_stop_only_the_growth_of_other_namespaces(void **state) {
        Sim *sim = *state;

        annotate_cluster(sim, "millrace.io/namespaces", "free");
        set_rules(sim, SHOP("quotas: {producerByteRate: 9}"));
        apply(sim, U("shop.a"), SCRAM ACLS(MAY("Read", "shop.t")));
        apply(sim, T("shop.t"), "");
        set_rules(sim, SHOP("maxUser: 1, reads: [pay.bills]"));
        assert_says(KAFKA, "InvalidTeamRules");
        apply(sim, "KafkaTopic/pay/p", "");
        assert_string_equal(part_of(sim, "KafkaTopic/pay/p", "status.cluster"), "");
        assert_accepted(KAFKA);
        assert_accepted(T("shop.t"));
        assert_accepted(U("shop.a"));
        apply(sim, "KafkaTopic/free/f", "");
        assert_refused("KafkaTopic/free/f", "unreadable");
        apply(sim, "KafkaTopic/default/own", "");
        assert_accepted("KafkaTopic/default/own");

        sim_apply(sim, "{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: shop}, "
                       "stringData: {k: renewed}}");
        apply(sim, U("shop.a"),
              "authentication: {type: scram-sha-512, password: {valueFrom: {secretKeyRef: {name: "
              "s, key: k}}}}" ACLS(MAY("Read, Write", "shop.t")));
        assert_refused(U("shop.a"), "unreadable");
        assert_string_equal(in_kafka(sim, "Password", "shop.a", "password"), "renewed");
        assert_int_equal(count_rules(sim, "User:shop.a"), 1);
        assert_int_equal(rate_of(sim, "shop.a"), 9);
        remove_resource(sim, U("shop.a"));
        assert_null(sim_entity(sim, "Password", "shop.a"));
        remove_resource(sim, T("shop.t"));
        assert_non_null(sim_entity(sim, "Topic", "shop.t"));
        set_rules(sim, SHOP(""));
        assert_null(sim_entity(sim, "Topic", "shop.t"));
}

static void the_cluster_names_each_fault_of_its_rules(void **state) {
        static const MrPair faults[] = {
                {"default: {}", "own namespace"},
                {"team-*: {}", "is not a namespace"},
                {"a: {prefixes: [shop]}", "ends with"},
                {"a: {prefixes: [__]}", "ends with"},
                {"a: {groups: [\"*\"]}", "without '*'"},
                {"a: {topics: [__consumer_offsets]}", "the state of all teams"},
                {"a: {streams: [b-]}", "outside the team's prefixes"},
                {"a: {maxRetention: 1w}", "such as 12h"},
                {"a: {minReplicas: 3, maxReplicas: 2}", "a.minReplicas: is above maxReplicas"},
                {"a: {topicOptions: {flush.ms: 5}}", "must be bounds"},
                {"a: {topicOptions: {flush.ms: {least: 5}}}", "least"},
                {"a: {topicOptions: {flush.ms: {min: 5, max: 4}}}", "is above max"},
                {"a: {quotas: {producerByteRate: 0}}", "above 0"},
                {"{a: {prefixes: [x.]}, b: {prefixes: [x_y.]}}", "overlaps"},
                {"{a: {prefixes: [x.], groups: [x.a]}, b: {topics: [x.b]}}", "overlaps"},
                {"{a: {users: [u], topics: [u]}, b: {users: [CN=u]}}", "overlaps"},
                {"{a: {maxUser: 1}, b: {maxUsers: -1}}", "b.maxUsers"},
        };
        Sim *sim = *state;

        for (size_t i = 0; i < MR_ELEMENTS(faults); i++) {
                set_rules(sim, faults[i].key);
                assert_says(KAFKA, faults[i].value);
        }
}

static void the_cluster_says_what_does_not_separate_teams(void **state) {
        Sim *sim = *state;

        annotate_cluster(sim, "millrace.io/namespaces", "shop, pay");
        apply(sim, U("root"), SCRAM);
        put_right(sim, "User:*");
        put_right(sim, "User:ANONYMOUS");
        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {config: {allow.everyone.if.no.acl.found: true}}}");
        set_rules(sim, SHOP(""));
        sweep(sim);
        assert_says(KAFKA, "accepted without limits: pay;");
        assert_says(KAFKA, "not theirs: root in shop");
        assert_says(KAFKA, "ACLs for User:*");
        assert_says(KAFKA, "the rights of ANONYMOUS");
        assert_says(KAFKA, "each team can use all that has no ACL");
        assert_says(KAFKA, "with CVE-2026-112375, a team");
        apply(sim, U("shop.a"), SCRAM ACLS(MAY_NOT("pay")));
        assert_refused(U("shop.a"), "would deny");
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {quotas: {type: strimzi}}}");
        set_rules(sim, SHOP("quotas: {producerByteRate: 9}"));
        assert_says(KAFKA, "a plugin for quotas replaces");
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {authorization: null}}");
        sweep(sim);
        assert_says(KAFKA, "the brokers use no ACLs");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TENANT_TEST(topics_of_one_batch_share_the_budget),
                TENANT_TEST(topics_without_a_resource_count_and_are_not_imported),
                TENANT_TEST(omitted_fields_count_with_the_defaults_of_the_brokers),
                TENANT_TEST(a_team_neither_takes_nor_deletes_a_foreign_topic),
                TENANT_TEST(unreadable_rules_give_no_topic_back_to_a_team),
                TENANT_TEST(the_owner_hands_a_topic_to_a_team),
                TENANT_TEST(the_cluster_warns_of_a_namespace_that_it_has_dropped),
                TENANT_TEST(a_namesake_of_the_cluster_stops_no_team),
                TENANT_TEST(workers_hold_up_only_the_topics_of_their_own_team),
                TENANT_TEST(workers_of_a_team_hold_up_no_topic_of_the_owner),
                TENANT_TEST(a_team_cannot_lift_the_replication_throttle),
                TENANT_TEST(users_get_the_default_quota_and_stay_within_their_number),
                TENANT_TEST(a_team_cannot_lift_the_default_quota_of_the_cluster),
                TENANT_TEST(two_resources_for_one_user_do_not_shed_its_quota),
                TENANT_TEST(a_user_has_no_access_before_its_quota),
                TENANT_TEST(a_renamed_user_opens_no_topic),
                TENANT_TEST(a_former_name_has_no_right_while_the_new_one_waits_for_its_quota),
                TENANT_TEST(a_team_becomes_no_other_principal),
                TENANT_TEST(the_clients_ca_signs_only_the_names_of_the_team),
                TENANT_TEST(a_certificate_is_renewed_while_its_namespace_is_accepted),
                TENANT_TEST(a_refused_user_hides_no_stray),
                TENANT_TEST(a_foreign_user_that_a_team_leaves_behind_stays_in_the_approval),
                TENANT_TEST(a_user_with_another_label_frees_its_name_but_not_its_certificate),
                TENANT_TEST(a_refused_namesake_does_not_keep_a_deleted_user_alive),
                TENANT_TEST(a_record_from_another_cluster_gives_no_right),
                TENANT_TEST(excess_rights_stay_until_the_owner_approves),
                TENANT_TEST(new_rules_prune_and_import_nothing),
                TENANT_TEST(unreadable_rules_stop_only_the_growth_of_other_namespaces),
                TENANT_TEST(the_cluster_names_each_fault_of_its_rules),
                TENANT_TEST(the_cluster_says_what_does_not_separate_teams),
        };

        return cmocka_run_group_tests_name("teams", tests, NULL, NULL);
}
