/* A team loses its entry, and its access only with an approval. */

#include "backups.h"
#include "team-changes.h"

#define OF_PAY "Password/pay.a ACL/User:pay.a "

/* Returns Kafka's entities. The user shop.left has no resource. */
static MrTree *settle_teams(Sim *sim) {
        set_rules(sim, BOTH);
        write_resource(sim, "KafkaTopic/shop/shop.t", "", "");
        write_resource(sim, "KafkaUser/pay/pay.a", "", SCRAM READS("pay.bills"));
        write_resource(sim, U("legacy"), "", SCRAM READS("pay.bills"));
        write_resource(sim, U("shop.left"), DECLINED, SCRAM);
        apply(sim, U("shop.tls"), TLS OWN_TOPICS ", quotas: {producerByteRate: 9}");
        remove_resource(sim, U("shop.left"));
        return mr_tree_copy(sim->entities);
}

static void remove_resources(Sim *sim) {
        remove_resource(sim, U("legacy"));
        remove_resource(sim, U("shop.tls"));
        remove_resource(sim, "KafkaTopic/shop/shop.t");
}

static void an_approval_revokes_a_removed_team_and_leaves_its_topics(void **state) {
        Sim *sim = *state;
        _cleanup_(mr_tree_freep) MrTree *before = settle_teams(sim);

        set_rules(sim, ONLY_PAY);
        assert_has(loss_of(sim, FORMER), "the passwords of legacy, shop.left; the ACLs of "
                                         "CN=shop.tls, legacy; the quotas of CN=shop.tls");
        _cleanup_free_ char *listed = mr_strdup(part_of(sim, KAFKA, "status.approvals"));
        assert_has(part_of(sim, KAFKA, "status.verdict"), "Healthy");
        assert_has(deletion_losses(sim, U("legacy")), "revokes nothing");
        assert_null(strstr(deletion_losses(sim, U("legacy")), "clients lose"));
        remove_resources(sim);
        assert_restart_changes_nothing(sim);
        assert_string_equal(part_of(sim, KAFKA, "status.approvals"), listed);
        assert_true(mr_tree_equal(sim->entities, before));

        approve(sim, FORMER);
        assert_string_equal(access_in_kafka(sim), OF_PAY);
        assert_non_null(sim_entity(sim, "Topic", "shop.t"));
        assert_no_approval();
        assert_string_equal(part_of(sim, KAFKA, "status.inForce.formerTeams"), "");
        put_password(sim, "shop.later");
        assert_restart_changes_nothing(sim);
        assert_no_approval();
}

static void a_team_that_returns_has_lost_nothing(void **state) {
        static const char *const rules[] = {NULL, "shop: [", (ONLY_PAY), "", "{shpo: {}}"};
        Sim *sim = *state;
        _cleanup_(mr_tree_freep) MrTree *before = settle_teams(sim);

        for (size_t i = 0; i < MR_ELEMENTS(rules); i++) {
                set_rules(sim, rules[i]);
                sim_crash(sim);
                sweep(sim);
        }
        assert_has(part_of(sim, KAFKA, "status.approvals"), "legacy, shop.left");
        _cleanup_free_ char *token = mr_strdup(sim_approval(sim, "Kafka", "c", FORMER, "token"));
        set_rules(sim, BOTH);
        assert_no_approval();
        sim_annotate_approval(sim, "Kafka", "c", token);
        pass_time(sim);
        set_rules(sim, NULL);
        sweep(sim);
        set_rules(sim, BOTH);
        assert_accepted(U("legacy"));
        assert_true(mr_tree_equal(sim->entities, before));
}

static void the_last_team_is_revoked_although_nothing_else_lists_users(void **state) {
        Sim *sim = *state;

        sim_patch(sim, "Kafka", "c", "spec: {entityOperator: null}");
        put_password(sim, "shop.a");
        set_rules(sim, "{" SHOP_RULES "}");
        set_rules(sim, NULL);
        assert_string_equal(part_of(sim, "ConfigMap/shop/millrace-team", "kind"), "");
        sim_crash(sim);
        sweep(sim);
        approve(sim, FORMER);
        assert_string_equal(access_in_kafka(sim), "");
}

/* As after release 0.7, and after a restore without statuses. */
static void lose_record(Sim *sim) {
        MrTree *status = sim_status(sim, "Kafka", "c");

        sim_stop(sim);
        mr_tree_remove(mr_tree_get(status, "inForce"), "formerTeams");
        mr_tree_remove(status, "approvals");
        assert_true(store_update_status(sim->store, "Kafka", "default", "c", status, 0, NULL) >= 0);
        mr_tree_free(status);
        sim_start(sim);
        sweep(sim);
}

static void the_users_tell_of_a_team_that_the_cluster_has_not_recorded(void **state) {
        Sim *sim = *state;
        _cleanup_(mr_tree_freep) MrTree *before = settle_teams(sim);

        set_rules(sim, ONLY_PAY);
        lose_record(sim);
        assert_has(loss_of(sim, FORMER),
                   "the passwords of legacy; the ACLs of CN=shop.tls, legacy");
        assert_true(mr_tree_equal(sim->entities, before));
        approve(sim, FORMER);
        assert_string_equal(access_in_kafka(sim),
                            "Password/pay.a Password/shop.left ACL/User:pay.a ");
        assert_restart_changes_nothing(sim);
        assert_no_approval();
}

static void a_copied_status_revokes_nothing(void **state) {
        Sim *sim = *state;
        _cleanup_(mr_tree_freep) MrTree *before = settle_teams(sim);

        apply(sim, "KafkaUser/copy/legacy", SCRAM READS("pay.bills"));
        sim_write_status(sim, "KafkaUser/copy/legacy",
                         mr_json_parse(part_of(sim, U("legacy"), "status")));
        assert_restart_changes_nothing(sim);
        assert_no_approval();
        assert_says(KAFKA, "renewed: copy;");
        remove_resource(sim, "KafkaUser/copy/legacy");
        assert_true(mr_tree_equal(sim->entities, before));
}

static void an_old_state_revokes_nothing(void **state) {
        Sim *sim = *state;
        _cleanup_(mr_tree_freep) MrTree *before = settle_teams(sim);

        set_rules(sim, ONLY_PAY);
        assert_true(sim_approve(sim, "Kafka", "c", FORMER));
        Store *backup = back_up(sim);
        set_rules(sim, BOTH);
        put_back(sim, backup);
        sim_start(sim);
        sweep(sim);
        assert_true(mr_tree_equal(sim->entities, before));
}

static void a_paused_cluster_revokes_nothing(void **state) {
        Sim *sim = *state;
        _cleanup_(mr_tree_freep) MrTree *before = settle_teams(sim);

        set_rules(sim, ONLY_PAY);
        annotate_cluster(sim, "strimzi.io/pause-reconciliation", "true");
        (void) sim_approve(sim, "Kafka", "c", FORMER);
        sweep(sim);
        assert_true(mr_tree_equal(sim->entities, before));
}

static void a_renamed_team_keeps_the_users_that_it_takes_over(void **state) {
        Sim *sim = *state;

        mr_tree_free(settle_teams(sim));
        _cleanup_free_ char *password = mr_strdup(published(sim, "legacy"));
        set_rules(sim,
                  "{store: {prefixes: [shop.], users: [legacy], reads: [pay.bills]}, " PAY "}");
        assert_says(KAFKA,
                    "former team shop still have ACLs on names of pay and store: CN=shop.tls");
        remove_resources(sim);
        put_secret(sim, "store", password);
        write_resource(sim, "KafkaUser/store/shop.new", "", SCRAM);
        apply(sim, "KafkaUser/store/legacy", FROM("s"));
        assert_null(strstr(loss_of(sim, FORMER), "legacy"));
        approve(sim, FORMER);
        assert_string_equal(access_in_kafka(sim),
                            "Password/legacy Password/pay.a Password/shop.new "
                            "ACL/User:legacy ACL/User:pay.a ");
        assert_password("legacy", password);
        assert_null(strstr(part_of(sim, KAFKA, "status.conditions"), "former team"));
}

static void new_acls_do_not_save_a_former_teams_password(void **state) {
        Sim *sim = *state;

        mr_tree_free(settle_teams(sim));
        set_rules(sim, "{store: {prefixes: [shop.]}, " PAY "}");
        apply(sim, "KafkaUser/store/shop.left", "authorization: {type: simple, acls: []}");
        approve(sim, FORMER);
        assert_null(sim_entity(sim, "Password", "shop.left"));
}

static void the_plan_warns_when_a_team_gets_a_former_teams_names(void **state) {
        static const struct {
                const char *names;
                bool warns;
        } cases[] = {{"prefixes: [shop.]", true},
                     {"prefixes: [shop.eu.]", true},
                     {"topics: [shop.t]", true},
                     {"prefixes: [shopping.]", false},
                     {"groups: [shop.g]", false}};
        Sim *sim = *state;

        set_rules(sim, "{" SHOP_RULES "}");
        apply(sim, U("shop.a"), SCRAM OWN_TOPICS);
        for (size_t i = 0; i < 2 * MR_ELEMENTS(cases); i++) {
                _cleanup_free_ char *yaml = mr_strf(
                        ANNOTATED(", annotations: {millrace.io/teams: 'next: {%s}'}", "512m"),
                        cases[i % MR_ELEMENTS(cases)].names);
                if (i == MR_ELEMENTS(cases))
                        set_rules(sim, NULL);
                const char *preview = previewed(sim, yaml);
                assert_has(preview, "the passwords of shop.a; the ACLs of shop.a");
                assert_int_equal(!!strstr(preview, "ACLs on names of next: shop.a"),
                                 cases[i % MR_ELEMENTS(cases)].warns);
        }
}

static void the_plan_warns_of_acls_that_no_record_explains(void **state) {
        static const char yaml[] = ANNOTATED(
                ", annotations: {millrace.io/teams: 'next: {prefixes: [shop.]}'}", "512m");
        Sim *sim = *state;

        write_resource(sim, "KafkaUser/default/left", DECLINED, SCRAM OWN_TOPICS);
        write_resource(sim, "KafkaUser/default/managed", "", SCRAM OWN_TOPICS);
        sweep(sim);
        remove_resource(sim, "KafkaUser/default/left");
        assert_has(previewed(sim, yaml), "users without a KafkaUser have ACLs: left;");
        set_rules(sim, "next: {prefixes: [shop.]}");
        assert_null(strstr(previewed(sim, yaml), "without a KafkaUser"));
}

static void a_team_moves_to_another_namespace_while_strays_are_pruned(void **state) {
        Sim *sim = *state;

        annotate_cluster(sim, "millrace.io/stray-users", "prune");
        set_rules(sim, BOTH);
        apply(sim, U("shop.a"), SCRAM OWN_TOPICS);
        _cleanup_free_ char *password = mr_strdup(published(sim, "shop.a"));
        set_rules(sim, "store: {prefixes: [shop.]}");
        put_secret(sim, "store", password);
        apply(sim, "KafkaUser/store/shop.a", FROM("s") OWN_TOPICS);
        const size_t n_changes = sim->n_entity_changes;
        remove_resource(sim, U("shop.a"));
        sweep(sim);
        assert_accepted("KafkaUser/store/shop.a");
        assert_password("shop.a", password);
        assert_in_range(sim->n_entity_changes, n_changes, n_changes + 1);
        assert_no_approval();
}

static void the_owner_keeps_some_users_of_a_former_team(void **state) {
        Sim *sim = *state;

        put_password(sim, "shop.root");
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {authorization: {superUsers: [shop.root]}}}");
        assert_true(sim_settle(sim, 300));
        mr_tree_free(settle_teams(sim));
        set_rules(sim, ONLY_PAY);
        annotate_cluster(sim, "millrace.io/ignored-users", "shop.left");
        apply(sim, "KafkaUser/default/shop.tls", TLS OWN_TOPICS);
        approve(sim, FORMER);
        assert_string_equal(access_in_kafka(sim),
                            "Password/pay.a Password/shop.left Password/shop.root "
                            "ACL/User:CN=shop.tls ACL/User:pay.a Quota/CN=shop.tls ");
}

static void an_approval_outlasts_failures_and_covers_no_further_user(void **state) {
        Sim *sim = *state;

        mr_tree_free(settle_teams(sim));
        set_rules(sim, ONLY_PAY);
        sim->refuses = "legacy";
        sim->link_fails = 100;
        sweep(sim);
        approve(sim, FORMER);
        assert_says(KAFKA, "is approved, and waits until millrace can read");
        sim->link_fails = 0;
        sim_run(sim, 300 * SIM_SEC);
        sim_crash(sim);
        sweep(sim);
        assert_string_equal(access_in_kafka(sim), "Password/legacy " OF_PAY);
        sim->refuses = NULL;
        sweep(sim);
        assert_string_equal(access_in_kafka(sim), OF_PAY);

        put_password(sim, "legacy");
        sweep(sim);
        assert_has(loss_of(sim, FORMER), "the passwords of legacy");
        assert_password("legacy", "by-hand");
}

static void a_password_that_only_the_controller_has_goes_too(void **state) {
        Sim *sim = *state;

        mr_tree_free(settle_teams(sim));
        set_rules(sim, ONLY_PAY);
        sim_put_entity(sim, "StoredPassword", "legacy", mr_tree_new_map());
        mr_tree_remove(mr_tree_get(sim->entities, "Password"), "legacy");
        sweep(sim);
        approve(sim, FORMER);
        assert_null(sim_entity(sim, "StoredPassword", "legacy"));
}

static void acls_that_are_off_go_when_they_return(void **state) {
        Sim *sim = *state;

        mr_tree_free(settle_teams(sim));
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {authorization: null}}");
        sim_run(sim, 300 * SIM_SEC);
        sim->denied_kind = "ACL";
        set_rules(sim, ONLY_PAY);
        sim_crash(sim);
        sweep(sim);
        assert_has(loss_of(sim, FORMER), "keeps all rights until ACLs are on");
        approve(sim, FORMER);
        assert_null(sim_entity(sim, "Password", "legacy"));
        assert_no_approval();

        sim->denied_kind = NULL;
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {authorization: {type: simple}}}");
        sim_run(sim, SIM_SEC);
        assert_says(KAFKA, "have all rights: User:pay.a\"");
        sim_run(sim, 300 * SIM_SEC);
        assert_string_equal(access_in_kafka(sim), OF_PAY);
        assert_no_approval();
        assert_has(part_of(sim, KAFKA, "status.verdict"), "Healthy");
}

static void the_approval_says_which_rights_a_certificate_keeps(void **state) {
        Sim *sim = *state;

        mr_tree_free(settle_teams(sim));
        set_rules(sim, NULL);
        assert_null(strstr(loss_of(sim, FORMER), "certificate"));
        sim_put_entity(sim, "ACL", "User:*",
                       tree_of("{rules: [{resource: topic, name: news, pattern: literal, "
                               "operation: Read, type: allow, host: '*'}]}"));
        sweep(sim);
        assert_has(loss_of(sim, FORMER), "A certificate keeps the rights of User:*");
        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {config: {allow.everyone.if.no.acl.found: true}}}");
        sim_run(sim, 300 * SIM_SEC);
        assert_has(loss_of(sim, FORMER), "is then open to everyone");
        assert_has(loss_of(sim, FORMER), "A certificate keeps the rights of User:*");
}

static void a_declined_deletion_says_that_access_stays(void **state) {
        Sim *sim = *state;

        set_rules(sim, BOTH);
        write_resource(sim, U("shop.a"), DECLINED, SCRAM);
        apply(sim, U("shop.b"), SCRAM);
        assert_has(deletion_losses(sim, U("shop.a")), "revokes nothing");
        assert_string_equal(deletion_losses(sim, U("shop.b")),
                            "[{\"message\":\"clients lose the credentials or rights of shop.b\","
                            "\"reason\":\"Trust\"}]");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TENANT_TEST(an_approval_revokes_a_removed_team_and_leaves_its_topics),
                TENANT_TEST(a_team_that_returns_has_lost_nothing),
                TENANT_TEST(the_last_team_is_revoked_although_nothing_else_lists_users),
                TENANT_TEST(the_users_tell_of_a_team_that_the_cluster_has_not_recorded),
                TENANT_TEST(a_copied_status_revokes_nothing),
                TENANT_TEST(an_old_state_revokes_nothing),
                TENANT_TEST(a_paused_cluster_revokes_nothing),
                TENANT_TEST(a_renamed_team_keeps_the_users_that_it_takes_over),
                TENANT_TEST(new_acls_do_not_save_a_former_teams_password),
                TENANT_TEST(the_plan_warns_when_a_team_gets_a_former_teams_names),
                TENANT_TEST(the_plan_warns_of_acls_that_no_record_explains),
                TENANT_TEST(a_team_moves_to_another_namespace_while_strays_are_pruned),
                TENANT_TEST(the_owner_keeps_some_users_of_a_former_team),
                TENANT_TEST(an_approval_outlasts_failures_and_covers_no_further_user),
                TENANT_TEST(a_password_that_only_the_controller_has_goes_too),
                TENANT_TEST(acls_that_are_off_go_when_they_return),
                TENANT_TEST(the_approval_says_which_rights_a_certificate_keeps),
                TENANT_TEST(a_declined_deletion_says_that_access_stays),
        };

        return cmocka_run_group_tests_name("team-leaves", tests, NULL, NULL);
}
