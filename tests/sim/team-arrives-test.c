/* A team gets a user whose password is in use. */

#include "team-changes.h"

static void an_existing_password_stays_until_the_team_names_one(void **state) {
        Sim *sim = *state;

        put_password(sim, "legacy");
        set_rules(sim, BOTH);
        apply(sim, U("legacy"), SCRAM OWN_TOPICS);
        sim_run(sim, 400 * SIM_SEC);
        assert_says(U("legacy"), "\"reason\":\"" EXISTING "\"");
        assert_has(loss_of(sim, EXISTING), "shop/legacy would replace the password that legacy");
        assert_has(part_of(sim, KAFKA, "status.verdict"), "Healthy");
        assert_restart_changes_nothing(sim);
        assert_string_equal(published(sim, "legacy"), "");
        assert_string_equal(access_in_kafka(sim), "Password/legacy ");
        assert_password("legacy", "by-hand");

        put_secret(sim, "shop", "by-hand");
        apply(sim, U("legacy"), FROM("s") OWN_TOPICS);
        assert_accepted(U("legacy"));
        assert_password("legacy", "by-hand");
        assert_no_approval();
}

static void only_the_owner_approves_a_generated_password(void **state) {
        Sim *sim = *state;

        put_password(sim, "legacy");
        set_rules(sim, BOTH);
        apply(sim, U("legacy"), SCRAM);
        _cleanup_free_ char *own =
                mr_strf("millrace.io/approve: %s, millrace.io/new-secrets: 'true'",
                        sim_approval(sim, "Kafka", "c", EXISTING, "token"));
        write_resource(sim, U("legacy"), own, SCRAM);
        sweep(sim);
        assert_password("legacy", "by-hand");
        approve(sim, EXISTING);
        assert_accepted(U("legacy"));
        assert_password("legacy", published(sim, "legacy"));
        assert_no_approval();
}

static void a_waiting_user_takes_nothing_with_it(void **state) {
        static const char *const specs[] = {SCRAM OWN_TOPICS, FROM("missing") OWN_TOPICS};
        Sim *sim = *state;

        set_rules(sim, BOTH);
        write_resource(sim, "KafkaUser/default/legacy", DECLINED, SCRAM OWN_TOPICS);
        pass_time(sim);
        remove_resource(sim, "KafkaUser/default/legacy");
        const size_t n_changes = sim->n_entity_changes;
        for (size_t i = 0; i < MR_ELEMENTS(specs); i++) {
                apply(sim, U("legacy"), specs[i]);
                assert_has(deletion_losses(sim, U("legacy")), "legacy keeps its password and ACLs");
                remove_resource(sim, U("legacy"));
                apply(sim, U("legacy"), specs[i]);
                apply(sim, U("legacy"), SCRAM);
                assert_says(U("legacy"), EXISTING);
                remove_resource(sim, U("legacy"));
        }
        assert_int_equal(sim->n_entity_changes, n_changes);
        assert_no_approval();
}

static void a_renamed_user_brings_no_generated_password_along(void **state) {
        Sim *sim = *state;

        put_password(sim, "legacy");
        set_rules(sim, BOTH);
        apply(sim, U("shop.a"), SCRAM);
        write_resource(sim, U("shop.a"), "millrace.io/username: legacy", SCRAM);
        sweep(sim);
        assert_password("legacy", "by-hand");
        assert_password("shop.a", published(sim, "shop.a"));
        approve(sim, EXISTING);
        assert_accepted(U("shop.a"));
        assert_password("legacy", published(sim, "shop.a"));
        assert_string_equal(access_in_kafka(sim), "Password/legacy ");
}

static void a_user_that_waits_for_a_roll_takes_no_password_over(void **state) {
        Sim *sim = *state;

        put_password(sim, "legacy");
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {authorization: {superUsers: [legacy]}}}");
        assert_true(sim_settle(sim, 300));
        set_rules(sim, BOTH);
        annotate_cluster(sim, "millrace.io/roll-windows", "* * 2 29 2 ?");
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {authorization: {superUsers: [root]}}}");
        apply(sim, U("legacy"), SCRAM);
        assert_says(U("legacy"), "after the roll");
        annotate_cluster(sim, "millrace.io/roll-windows", NULL);
        sim_run(sim, 300 * SIM_SEC);
        assert_says(U("legacy"), EXISTING);
        assert_password("legacy", "by-hand");
}

static void renew_password(Sim *sim, const char *name) {
        assert_int_equal(store_secret_remove(sim->store, "shop", name, NULL), 1);
        sim_crash(sim);
        sweep(sim);
}

static void a_team_changes_its_own_password_unasked(void **state) {
        Sim *sim = *state;

        put_password(sim, "legacy");
        set_rules(sim, BOTH);
        put_secret(sim, "shop", "by-hand");
        apply(sim, U("legacy"), FROM("s"));
        write_resource(sim, U("legacy"), DECLINED, SCRAM);
        pass_time(sim);
        renew_password(sim, "legacy");
        assert_string_not_equal(published(sim, "legacy"), "by-hand");
        assert_password("legacy", published(sim, "legacy"));
        remove_resource(sim, U("legacy"));
        apply(sim, U("legacy"), SCRAM);
        assert_accepted(U("legacy"));
        assert_no_approval();
}

static void a_password_that_was_set_later_is_not_the_teams_own(void **state) {
        Sim *sim = *state;

        set_rules(sim, BOTH);
        apply(sim, U("shop.a"), SCRAM OWN_TOPICS);
        put_password(sim, "shop.a");
        renew_password(sim, "shop.a");
        assert_password("shop.a", "by-hand");
        apply(sim, U("shop.a"), SCRAM);
        assert_null(sim_entity(sim, "ACL", "User:shop.a"));
        approve(sim, EXISTING);
        assert_accepted(U("shop.a"));
        assert_password("shop.a", published(sim, "shop.a"));
}

static void a_certificate_follows_the_owners_password_of_that_name(void **state) {
        Sim *sim = *state;

        set_rules(sim, BOTH);
        write_resource(sim, "KafkaUser/default/legacy", DECLINED, SCRAM OWN_TOPICS);
        pass_time(sim);
        apply(sim, U("legacy"), TLS OWN_TOPICS);
        assert_refused(U("legacy"), "to hand the user over");
        remove_resource(sim, "KafkaUser/default/legacy");
        pass_time(sim);
        assert_accepted(U("legacy"));
}

static void a_user_goes_on_when_its_namesake_loses_an_excess_right(void **state) {
        Sim *sim = *state;

        set_rules(sim, BOTH);
        write_resource(sim, "KafkaUser/default/legacy", DECLINED, SCRAM READS("secrets"));
        pass_time(sim);
        remove_resource(sim, "KafkaUser/default/legacy");
        apply(sim, U("legacy"), TLS OWN_TOPICS);
        assert_refused(U("legacy"), "in Kafka allow Read");
        approve(sim, "TeamRule");
        pass_time(sim);
        assert_accepted(U("legacy"));
}

static void a_renamed_team_learns_which_resource_is_in_its_way(void **state) {
        Sim *sim = *state;

        set_rules(sim, BOTH);
        put_secret(sim, "shop", "by-hand");
        put_secret(sim, "store", "by-hand");
        apply(sim, U("shop.a"), FROM("s"));
        set_rules(sim, "{store: {prefixes: [shop.]}}");
        apply(sim, "KafkaUser/store/shop.a", FROM("s"));
        assert_refused("KafkaUser/store/shop.a", "to delete that KafkaUser");
        remove_resource(sim, U("shop.a"));
        pass_time(sim);
        assert_accepted("KafkaUser/store/shop.a");
        assert_password("shop.a", "by-hand");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TENANT_TEST(an_existing_password_stays_until_the_team_names_one),
                TENANT_TEST(only_the_owner_approves_a_generated_password),
                TENANT_TEST(a_waiting_user_takes_nothing_with_it),
                TENANT_TEST(a_renamed_user_brings_no_generated_password_along),
                TENANT_TEST(a_user_that_waits_for_a_roll_takes_no_password_over),
                TENANT_TEST(a_team_changes_its_own_password_unasked),
                TENANT_TEST(a_password_that_was_set_later_is_not_the_teams_own),
                TENANT_TEST(a_certificate_follows_the_owners_password_of_that_name),
                TENANT_TEST(a_user_goes_on_when_its_namesake_loses_an_excess_right),
                TENANT_TEST(a_renamed_team_learns_which_resource_is_in_its_way),
        };

        return cmocka_run_group_tests_name("team-arrives", tests, NULL, NULL);
}
