/* Deleting topics that have messages, and replacing what millrace has not written. */

#include "approvals.h"
#include "tenant-cluster.h"

#define DELETE "DeleteInCluster"
#define IDLE "{messages: 1000, bytes: 12288}"
#define WRITTEN "{messages: 1000, bytes: 12288, written: true}"
#define READ "{messages: 1000, bytes: 12288, groups: {shop: null}}"
#define SCRAM "authentication: {type: scram-sha-512}"

static const char *name_of(int i) {
        static char name[16];

        (void) snprintf(name, sizeof(name), "t%d", i);
        return name;
}

static void use(Sim *sim, int i, const char *usage) {
        sim_put_entity(sim, "Usage", name_of(i), tree_of(usage));
}

static void create(Sim *sim, int n, const char *usage) {
        for (int i = 0; i < n; i++) {
                put(sim, TOPIC, name_of(i), "");
                use(sim, i, usage);
        }
        sweep(sim);
}

static bool exists(Sim *sim, int i) {
        return sim_entity(sim, "Topic", name_of(i));
}

static void delete_topic(Sim *sim, int i, int seconds) {
        sim_delete(sim, TOPIC, name_of(i));
        sim_run(sim, (uint64_t) seconds * SIM_SEC);
}

static const char *loss_of(Sim *sim, int i) {
        return sim_approval(sim, TOPIC, name_of(i), DELETE, "loss");
}

static void a_topic_goes_when_its_clients_have_left(void **state) {
        Sim *sim = *state;

        create(sim, 3, IDLE);
        use(sim, 0, WRITTEN);
        use(sim, 1, READ);
        for (int i = 0; i < 3; i++)
                delete_topic(sim, i, 60);
        assert_true(exists(sim, 0) && exists(sim, 1) && !exists(sim, 2));
        assert_has(stored(sim, TOPIC, "t1", "status.conditions[Ready]"), "read by the group shop");
        assert_string_equal(loss_of(sim, 0), "");
        use(sim, 0, IDLE);
        use(sim, 1, IDLE);
        sweep(sim);
        assert_false(exists(sim, 0) || exists(sim, 1) || sim_is_stored(sim, TOPIC, "t0"));
}

static void five_minutes_of_use_need_an_approval_even_after_a_restart(void **state) {
        Sim *sim = *state;

        create(sim, 1, READ);
        delete_topic(sim, 0, 200);
        sim_crash(sim);
        sim_run(sim, 80 * SIM_SEC);
        assert_string_equal(loss_of(sim, 0), "");
        sweep(sim);
        assert_has(loss_of(sim, 0), "1000 messages, 12.0 KiB, read by the group shop");
        use(sim, 0, IDLE);
        sim_run(sim, 700 * SIM_SEC);
        assert_true(exists(sim, 0));
        assert_true(sim_approve(sim, TOPIC, "t0", DELETE));
        sweep(sim);
        assert_false(exists(sim, 0));
}

static void a_check_that_fails_counts_as_use(void **state) {
        Sim *sim = *state;

        create(sim, 1, "{error: a partition has no leader}");
        delete_topic(sim, 0, 400);
        assert_true(exists(sim, 0));
        assert_has(loss_of(sim, 0), "a partition has no leader");
}

static void a_topic_that_proves_empty_no_longer_counts(void **state) {
        Sim *sim = *state;

        create(sim, 60, "{error: a partition has no leader}");
        for (int i = 0; i < 6; i++) {
                delete_topic(sim, i, 20);
                use(sim, i, "{messages: 0}");
                sim_run(sim, 20 * SIM_SEC);
                assert_false(exists(sim, i));
        }
}

static void the_fifth_in_ten_minutes_asks_whatever_the_pace(void **state) {
        Sim *sim = *state;

        create(sim, 60, IDLE);
        for (int i = 0; i < 7; i++) {
                delete_topic(sim, i, 60);
                sim_crash(sim);
        }
        sweep(sim);
        for (int i = 0; i < 7; i++)
                assert_int_equal(exists(sim, i), i >= 4);
        assert_has(loss_of(sim, 6), "five or more with messages");
        sim_run(sim, 600 * SIM_SEC);
        delete_topic(sim, 7, 45);
        assert_true(exists(sim, 4) && !exists(sim, 7));
}

static void those_still_pending_ask_with_the_fifth(void **state) {
        Sim *sim = *state;

        create(sim, 60, IDLE);
        use(sim, 0, WRITTEN);
        for (int i = 0; i < 5; i++)
                delete_topic(sim, i, 20);
        assert_has(loss_of(sim, 0), "five or more with messages");
        assert_has(loss_of(sim, 0), "it is in use");
}

static void empty_and_confirmed_topics_do_not_count(void **state) {
        Sim *sim = *state;

        create(sim, 120, IDLE);
        for (int i = 0; i < 12; i++) {
                if (i < 4)
                        use(sim, i, "{messages: 0, groups: {shop: null}}");
                else if (i < 8)
                        sim_patch(sim, TOPIC, name_of(i),
                                  ANNOTATION("millrace.io/confirm-deletion", "true"));
                if (i == 4)
                        use(sim, i, WRITTEN);
                delete_topic(sim, i, 20);
                assert_false(exists(sim, i));
        }
}

static void a_token_covers_only_the_reasons_that_it_showed(void **state) {
        Sim *sim = *state;

        create(sim, 5, IDLE);
        for (int i = 0; i < 5; i++)
                delete_topic(sim, i, i < 4 ? 0 : 45);
        _cleanup_free_ char *token = mr_strdup(sim_approval(sim, TOPIC, "t0", DELETE, "token"));
        assert_true(*token);
        use(sim, 0, WRITTEN);
        sim_annotate_approval(sim, TOPIC, "t0", token);
        sweep(sim);
        assert_true(exists(sim, 0));
        assert_has(loss_of(sim, 0), "it is in use");
}

static void applying_the_resource_again_ends_the_wait(void **state) {
        Sim *sim = *state;

        create(sim, 1, WRITTEN);
        for (int seconds = 30; seconds < 500; seconds += 400) {
                delete_topic(sim, 0, seconds);
                put(sim, TOPIC, "t0", "");
                sweep(sim);
                assert_ready(sim, TOPIC, "t0");
        }
        use(sim, 0, IDLE);
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t0", "id"), "id-1");
}

static void users_are_counted_over_ten_minutes(void **state) {
        Sim *sim = *state;

        for (int i = 0; i < 14; i++)
                put(sim, USER, name_of(i), SCRAM);
        sweep(sim);
        for (int i = 0; i < 14; i++) {
                sim_delete(sim, USER, name_of(i));
                sim_run(sim, 15 * SIM_SEC);
                if (i == 2)
                        sim_crash(sim);
        }
        assert_int_equal(mr_tree_size(mr_tree_get(sim->entities, "Password")), 10);
}

/* --- what millrace did not write */

#define RETENTION "config[\"retention.ms\"]"

static void an_old_file_asks_before_it_shortens_a_retention_from_kafka(void **state) {
        Sim *sim = *state;

        put(sim, TOPIC, "t", "config: {retention.ms: 1000}");
        sweep(sim);
        mr_tree_set_string(mr_tree_get(sim_entity(sim, "Topic", "t"), "config"), "retention.ms",
                           "9000");
        sweep(sim);
        assert_string_equal(stored(sim, TOPIC, "t", "spec." RETENTION), "9000");
        sim_crash(sim);
        put(sim, TOPIC, "t", "config: {retention.ms: 1000}");
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", RETENTION), "9000");
        assert_true(sim_approve(sim, TOPIC, "t", "KafkaDiffers"));
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", RETENTION), "1000");
        put(sim, TOPIC, "t", "config: {retention.ms: 500}");
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", RETENTION), "500");
}

#define MAY(operation)                                                                             \
        ", authorization: {type: simple, acls: [{resource: {type: topic, name: t}, operations: "   \
        "[" operation "]}]}"

/* Leaves a password and a rule in Kafka that no resource has. */
static void make_by_hand(Sim *sim) {
        put(sim, USER, "bob", SCRAM MAY("Read"));
        sweep(sim);
        sim_put_entity(sim, "ACL", "User:ann", mr_tree_copy(sim_entity(sim, "ACL", "User:bob")));
        sim_put_entity(sim, "Password", "ann", tree_of("{password: by-hand, iterations: 4096}"));
        sweep(sim);
}

static void a_new_user_asks_before_it_replaces_a_password_or_rules(void **state) {
        Sim *sim = *state;

        make_by_hand(sim);
        const size_t n_changes = sim->n_entity_changes;
        put(sim, USER, "ann", SCRAM MAY("Write"));
        sweep(sim);
        sim_crash(sim);
        sweep(sim);
        assert_int_equal(sim->n_entity_changes, n_changes);
        assert_has(sim_approval(sim, USER, "ann", "FirstSync", "loss"), "replace its password");
        assert_has(sim_approval(sim, USER, "ann", "FirstSync", "loss"), "remove these rules");
        assert_true(sim_approve(sim, USER, "ann", "FirstSync"));
        sweep(sim);
        assert_ready(sim, USER, "ann");
        assert_string_not_equal(in_kafka(sim, "Password", "ann", "password"), "by-hand");
}

static void a_user_that_never_wrote_deletes_nothing(void **state) {
        Sim *sim = *state;

        make_by_hand(sim);
        const size_t n_changes = sim->n_entity_changes;
        put(sim, USER, "ann", SCRAM MAY("Write"));
        sweep(sim);
        sim_delete(sim, USER, "ann");
        sweep(sim);
        assert_false(sim_is_stored(sim, USER, "ann"));
        assert_int_equal(sim->n_entity_changes, n_changes);
}

static void a_user_that_changes_neither_asks_nothing(void **state) {
        Sim *sim = *state;

        make_by_hand(sim);
        sim_apply(sim, "{apiVersion: v1, kind: Secret, metadata: {name: mine}, stringData: {k: "
                       "by-hand}}");
        put(sim, USER, "ann",
            "authentication: {type: scram-sha-512, password: {valueFrom: {secretKeyRef: {name: "
            "mine, key: k}}}}" MAY("Read, Write"));
        sweep(sim);
        assert_ready(sim, USER, "ann");
        assert_string_equal(in_kafka(sim, "Password", "ann", "password"), "by-hand");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TENANT_TEST(a_topic_goes_when_its_clients_have_left),
                TENANT_TEST(five_minutes_of_use_need_an_approval_even_after_a_restart),
                TENANT_TEST(a_check_that_fails_counts_as_use),
                TENANT_TEST(a_topic_that_proves_empty_no_longer_counts),
                TENANT_TEST(the_fifth_in_ten_minutes_asks_whatever_the_pace),
                TENANT_TEST(those_still_pending_ask_with_the_fifth),
                TENANT_TEST(empty_and_confirmed_topics_do_not_count),
                TENANT_TEST(a_token_covers_only_the_reasons_that_it_showed),
                TENANT_TEST(applying_the_resource_again_ends_the_wait),
                TENANT_TEST(users_are_counted_over_ten_minutes),
                TENANT_TEST(an_old_file_asks_before_it_shortens_a_retention_from_kafka),
                TENANT_TEST(a_new_user_asks_before_it_replaces_a_password_or_rules),
                TENANT_TEST(a_user_that_never_wrote_deletes_nothing),
                TENANT_TEST(a_user_that_changes_neither_asks_nothing),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
