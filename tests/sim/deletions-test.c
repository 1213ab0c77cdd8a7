/* Deleting topics in both directions, and every case in which nothing may be deleted. */

#include "tenant-cluster.h"

#define CONFIRM(value) ANNOTATION("millrace.io/confirm-deletion", value)

static MrTree *topics(Sim *sim) {
        return mr_tree_get(sim->entities, "Topic");
}

static const char *name_of(int i) {
        static char name[16];

        (void) snprintf(name, sizeof(name), "t%d", i);
        return name;
}

static void create(Sim *sim, int n) {
        for (int i = 0; i < n; i++)
                put(sim, TOPIC, name_of(i), "");
        sweep(sim);
        assert_int_equal(mr_tree_size(topics(sim)), n);
}

static void delete_range(Sim *sim, int from, int to) {
        for (int i = from; i < to; i++) {
                sim_delete(sim, TOPIC, name_of(i));
                sim_run(sim, SIM_SEC);
        }
        sweep(sim);
}

static void each_side_follows_a_deletion_on_the_other(void **state) {
        Sim *sim = *state;

        create(sim, 4);
        sim_delete(sim, TOPIC, "t0");
        mr_tree_remove(topics(sim), "t1");
        sim_delete(sim, TOPIC, "t2");
        mr_tree_remove(topics(sim), "t2");
        sweep(sim);
        for (int i = 0; i < 4; i++) {
                assert_int_equal(sim_is_stored(sim, TOPIC, name_of(i)), i == 3);
                assert_int_equal(sim_entity(sim, "Topic", name_of(i)) != NULL, i == 3);
        }
        assert_at_rest(sim);
}

static void a_topic_goes_whenever_the_daemon_crashes(void **state) {
        Sim *sim = *state;

        for (uint64_t msec = 5; msec < 60; msec += 10) {
                put(sim, TOPIC, "t", "");
                sim_run(sim, msec * SIM_MSEC);
                sim_crash(sim);
                sim_delete(sim, TOPIC, "t");
                sweep(sim);
                assert_null(sim_entity(sim, "Topic", "t"));
                assert_false(sim_is_stored(sim, TOPIC, "t"));
        }
}

static void a_recreated_topic_stays(void **state) {
        Sim *sim = *state;

        create(sim, 1);
        sim_put_entity(sim, "Topic", "t0", mr_tree_new_map());
        delete_range(sim, 0, 1);
        assert_string_equal(in_kafka(sim, "Topic", "t0", "id"), "id-2");
}

static void a_topic_of_another_cluster_stays(void **state) {
        Sim *sim = *state;

        create(sim, 2);
        sim->cluster_id = "second";
        mr_tree_remove(topics(sim), "t1");
        sweep(sim);
        assert_unready(sim, TOPIC, "t0", "the cluster id changed from first to second");
        assert_string_equal(stored(sim, TOPIC, "t1", "status.clusterId"), "second");
        delete_range(sim, 0, 1);
        assert_int_equal(mr_tree_size(topics(sim)), 2);
}

static void a_failed_denied_or_empty_list_deletes_nothing(void **state) {
        Sim *sim = *state;

        create(sim, 2);
        sim->link_fails = 100;
        sim_kick(sim);
        sweep(sim);
        assert_ready(sim, TOPIC, "t0");
        sim->link_fails = 0;
        sim->denied_kind = "Topic";
        sweep(sim);
        assert_unready(sim, TOPIC, "t0", "denied");
        sim->denied_kind = NULL;
        mr_tree_remove(sim->entities, "Topic");
        sweep(sim);
        assert_unready(sim, TOPIC, "t0", "may have lost data");
        sim_patch(sim, TOPIC, "t0", "spec: {partitions: 2}");
        sweep(sim);
        assert_ready(sim, TOPIC, "t0");
        assert_unready(sim, TOPIC, "t1", "UnconfirmedDeletion");
}

static void more_than_a_tenth_waits_for_a_confirmation(void **state) {
        Sim *sim = *state;

        create(sim, 50);
        delete_range(sim, 0, 5);
        assert_int_equal(mr_tree_size(topics(sim)), 45);
        delete_range(sim, 5, 10);
        assert_int_equal(mr_tree_size(topics(sim)), 45);
        sim_patch(sim, TOPIC, "t5", CONFIRM("true"));
        sim_patch(sim, TOPIC, "t6", CONFIRM("false"));
        sim_run(sim, SIM_SEC);
        assert_false(sim_is_stored(sim, TOPIC, "t5") || sim_is_stored(sim, TOPIC, "t6"));
        sim_crash(sim);
        sweep(sim);
        assert_null(sim_entity(sim, "Topic", "t5"));
        assert_int_equal(mr_tree_size(topics(sim)), 44);
        assert_unready(sim, TOPIC, "t7", "many resources were deleted at once");
}

static void a_typo_in_the_annotation_that_keeps_a_topic_deletes_nothing(void **state) {
        static const char *const typos[] = {
                ANNOTATION("strimzi.io/manged", "false"),
                ANNOTATION("strimzi.io/managed", "flase"),
                ANNOTATION("strimzi/managed", "false"),
                ANNOTATION("millrace.io/managed", "false"),
                "metadata: {labels: {strimzi.io/managed: 'false'}}",
        };
        Sim *sim = *state;
        int n = MR_ELEMENTS(typos);

        create(sim, n + 1);
        for (int i = 0; i < n; i++) {
                sim_patch(sim, TOPIC, name_of(i), typos[i]);
                delete_range(sim, i, i + 1);
                assert_unready(sim, TOPIC, name_of(i), "strimzi.io/managed is misspelled");
        }
        assert_int_equal(mr_tree_size(topics(sim)), n + 1);
        sim_patch(sim, TOPIC, name_of(n), ANNOTATION("example.com/managed", "false"));
        delete_range(sim, n, n + 1);
        assert_int_equal(mr_tree_size(topics(sim)), n);
}

static void fewer_than_five_need_none(void **state) {
        create(*state, 4);
        delete_range(*state, 0, 4);
        assert_int_equal(mr_tree_size(topics(*state)), 0);
}

static void many_missing_topics_keep_their_resources(void **state) {
        Sim *sim = *state;

        create(sim, 10);
        _cleanup_(mr_tree_freep) MrTree *all = mr_tree_copy(topics(sim));
        for (int i = 0; i < 5; i++)
                mr_tree_remove(topics(sim), name_of(i));
        sweep(sim);
        sim_patch(sim, TOPIC, "t2", ANNOTATION("strimzi.io/pause-reconciliation", "true"));
        sweep(sim);
        sim_patch(sim, TOPIC, "t2", "metadata: {annotations: null}");
        sweep(sim);
        for (int i = 0; i < 5; i++)
                assert_unready(sim, TOPIC, name_of(i), "UnconfirmedDeletion");
        /* A resource that goes because its topic was missing never takes the topic along. */
        sim_delete(sim, TOPIC, "t0");
        sim_patch(sim, TOPIC, "t0", CONFIRM("true"));
        mr_tree_set(sim->entities, "Topic", TAKE(all));
        sweep(sim);
        assert_int_equal(mr_tree_size(topics(sim)), 10);
        assert_ready(sim, TOPIC, "t1");
}

static void deletions_during_an_outage_count_as_one_burst(void **state) {
        Sim *sim = *state;

        create(sim, 12);
        sim->link_fails = 100;
        sweep(sim);
        delete_range(sim, 0, 5);
        for (int i = 5; i < 11; i++) {
                sim_delete(sim, TOPIC, name_of(i));
                sim_run(sim, 18 * SIM_SEC);
        }
        sim->link_fails = 0;
        sweep(sim);
        sweep(sim);
        for (int i = 0; i < 11; i++)
                assert_non_null(sim_entity(sim, "Topic", name_of(i)));
        assert_unready(sim, TOPIC, "t0", "many resources were deleted at once");
}

static void a_deletion_waits_for_the_cluster_unless_that_is_gone(void **state) {
        Sim *sim = *state;

        create(sim, 1);
        sim->link_fails = 100;
        delete_range(sim, 0, 1);
        assert_unready(sim, TOPIC, "t0", "the cluster cannot be read: timed out");
        sim->in_deletion = true;
        sim_delete(sim, "Kafka", "c");
        sweep(sim);
        assert_false(sim_is_stored(sim, TOPIC, "t0"));
}

static void internal_and_unreadable_topics_do_not_hide_a_loss(void **state) {
        Sim *sim = *state;

        create(sim, 4);
        mr_tree_remove(sim->entities, "Topic");
        sim_put_entity(sim, "Topic", "__consumer_offsets", tree_of("internal: true"));
        sim_put_entity(sim, "Topic", "hidden", tree_of("error: denied"));
        sweep(sim);
        for (int i = 0; i < 4; i++)
                assert_unready(sim, TOPIC, name_of(i), "may have lost data");
}

static bool was_warned;

static void note_warning(MrPlatform *platform _unused_, const MrEvent *event) {
        was_warned |= event->is_warning && strstr(event->message, "topic t0 stays in the cluster");
}

static void a_resource_goes_although_kafka_deletes_no_topics(void **state) {
        Sim *sim = *state;

        create(sim, 1);
        sim->ops.tell = note_warning;
        sim->keeps_entities = true;
        sim_delete(sim, TOPIC, "t0");
        sim_run(sim, 3 * SIM_SEC);
        assert_false(sim_is_stored(sim, TOPIC, "t0"));
        assert_non_null(sim_entity(sim, "Topic", "t0"));
        assert_true(was_warned);
}

static void a_finalizer_lasts_while_there_is_a_topic_to_delete(void **state) {
        Sim *sim = *state;

        use_finalizers(sim);
        create(sim, 1);
        assert_true(finalizer()->is_set);
        sim_patch(sim, TOPIC, "t0", ANNOTATION("strimzi.io/managed", "false"));
        sweep(sim);
        assert_false(finalizer()->is_set);
        sim_patch(sim, TOPIC, "t0", "metadata: {annotations: null}");
        sim->link_fails = 100;
        sim_crash(sim);
        sweep(sim);
        assert_true(finalizer()->is_set);
        sim->in_deletion = true;
        sim_delete(sim, "Kafka", "c");
        sim_run(sim, 45 * SIM_SEC);
        assert_true(sim_is_stored(sim, TOPIC, "t0"));
        assert_false(finalizer()->is_set);
}

static void the_finalizer_of_an_unknown_cluster_stays(void **state) {
        Sim *sim = *state;

        use_finalizers(sim);
        sim_apply(sim, "apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: {name: t, "
                       "labels: {strimzi.io/cluster: theirs}}\n");
        sweep(sim);
        assert_int_equal(finalizer()->n_asked, 0);
}

static void a_recreated_topic_that_was_seen_stays_until_it_is_accepted(void **state) {
        Sim *sim = *state;

        create(sim, 2);
        sim_put_entity(sim, "Topic", "t0", mr_tree_new_map());
        sim_put_entity(sim, "Topic", "t1", mr_tree_new_map());
        sweep(sim);
        assert_ready(sim, TOPIC, "t0");
        assert_event(sim, TOPIC, "t1", "millrace.io/topic-id=id-4");
        assert_at_rest(sim);
        sim_patch(sim, TOPIC, "t0", ANNOTATION("millrace.io/topic-id", "id-1"));
        sim_patch(sim, TOPIC, "t1", ANNOTATION("millrace.io/topic-id", "id-4"));
        sweep(sim);
        assert_string_equal(stored(sim, TOPIC, "t1", "status.conditions[Warning]"), "");
        delete_range(sim, 0, 2);
        assert_string_equal(in_kafka(sim, "Topic", "t0", "id"), "id-3");
        assert_null(sim_entity(sim, "Topic", "t1"));
}

static void a_topic_that_the_daemon_created_again_is_its_own(void **state) {
        Sim *sim = *state;

        sim_patch(sim, "Kafka", "c", ANNOTATION("millrace.io/topic-sync", "one-way"));
        create(sim, 1);
        mr_tree_remove(topics(sim), "t0");
        sweep(sim);
        assert_string_equal(stored(sim, TOPIC, "t0", "status.topicId"), "id-2");
        delete_range(sim, 0, 1);
        assert_null(sim_entity(sim, "Topic", "t0"));
}

/* As a restore on an API server does it: the resource comes back with the status of the backup. */
static void restore(Sim *sim, const char *name, const char *status) {
        _cleanup_(mr_tree_freep) MrTree *tree = status ? tree_of(status) : NULL;

        put(sim, TOPIC, name, "partitions: 2");
        if (tree)
                assert_true(store_update_status(sim->store, TOPIC, "default", name, tree, 0,
                                                NULL) >= 0);
}

#define OLD_STATUS(name, id)                                                                       \
        "{topicName: " name ", topicId: " id                                                       \
        ", clusterId: first, sync: {agreed: {partitions: '2', replicas: '1'}}}"

static void resources_from_an_old_backup_delete_no_topic(void **state) {
        Sim *sim = *state;

        for (int i = 0; i < 4; i++)
                sim_put_entity(sim, "Topic", name_of(i),
                               tree_of("{partitions: 6, config: {a: k}}"));
        _cleanup_(mr_tree_freep) MrTree *before = mr_tree_copy(topics(sim));
        restore(sim, "t0", OLD_STATUS("t0", "id-1"));
        restore(sim, "t1", NULL);
        restore(sim, "t2", OLD_STATUS("t2", "stale"));
        sim_crash(sim);
        sweep(sim);
        for (int i = 0; i < 4; i++) {
                assert_ready(sim, TOPIC, name_of(i));
                assert_string_equal(stored(sim, TOPIC, name_of(i), "spec.partitions"), "6");
        }
        assert_at_rest(sim);
        delete_range(sim, 2, 3);
        assert_true(mr_tree_equal(before, topics(sim)));
}

static void a_backup_with_many_topics_that_are_gone_deletes_no_resource(void **state) {
        Sim *sim = *state;

        sim_put_entity(sim, "Topic", "newer", mr_tree_new_map());
        for (int i = 0; i < 5; i++) {
                _cleanup_free_ char *status = mr_strf(OLD_STATUS("%s", "stale"), name_of(i));
                restore(sim, name_of(i), status);
        }
        sim_crash(sim);
        sweep(sim);
        for (int i = 0; i < 5; i++)
                assert_unready(sim, TOPIC, name_of(i), "UnconfirmedDeletion");
        assert_int_equal(sim->n_entity_changes, 0);
}

/* --- the Secrets of users */

static void put_users(Sim *sim) {
        for (int i = 0; i < 6; i++)
                put(sim, USER, name_of(i),
                    i % 2 ? "authentication: {type: tls}, quotas: {producerByteRate: 1}"
                          : "authentication: {type: scram-sha-512}");
        sweep(sim);
}

/* Valid until the next call. */
static const char *credential_of(Sim *sim, int i) {
        static char text[4096];
        _cleanup_buf_ MrBuf value = {};

        (void) sim_secret(sim, name_of(i), i % 2 ? "user.crt" : "password", &value);
        (void) snprintf(text, sizeof(text), "%s", mr_buf_text(&value));
        return text;
}

static void users_return_with_their_credentials_after_a_declined_deletion(void **state) {
        Sim *sim = *state;

        for (int is_unreachable = 0; is_unreachable < 2; is_unreachable++) {
                _cleanup_(mr_tree_freep) MrTree *before = mr_tree_new_map();
                put_users(sim);
                sim->link_fails = is_unreachable ? 100 : 0;
                for (int i = 0; i < 6; i++) {
                        mr_tree_set_string(before, name_of(i), credential_of(sim, i));
                        sim_delete(sim, USER, name_of(i));
                }
                sweep(sim);
                for (int i = 0; i < 6; i++)
                        sim_patch(sim, USER, name_of(i), CONFIRM("false"));
                sweep(sim);
                assert_false(sim_is_stored(sim, USER, "t0"));
                sim->link_fails = 0;
                sim_crash(sim);
                put_users(sim);
                for (int i = 0; i < 6; i++) {
                        assert_ready(sim, USER, name_of(i));
                        assert_string_equal(credential_of(sim, i),
                                            mr_tree_get_string(before, name_of(i)));
                }
                assert_string_equal(in_kafka(sim, "Password", "t0", "password"),
                                    credential_of(sim, 0));
        }
}

static void a_lost_password_returns_while_its_deletion_waits(void **state) {
        Sim *sim = *state;

        put_users(sim);
        for (int i = 0; i < 6; i++)
                sim_delete(sim, USER, name_of(i));
        sweep(sim);
        _cleanup_free_ char *approvals = mr_strdup(stored(sim, USER, "t0", "status.approvals"));
        mr_tree_remove(mr_tree_get(sim->entities, "Password"), "t0");
        mr_tree_set(sim_entity(sim, "Password", "t2"), "lacking", tree_of("{'1': null}"));
        sim_put_entity(sim, "StoredPassword", "t0", mr_tree_new_map());
        sim_put_entity(sim, "StoredPassword", "t2", mr_tree_new_map());
        /* The controller lacks this password too, so another client has deleted it. */
        mr_tree_remove(mr_tree_get(sim->entities, "Password"), "t4");
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Password", "t0", "password"), credential_of(sim, 0));
        assert_string_equal(in_kafka(sim, "Password", "t2", "lacking"), "");
        assert_null(sim_entity(sim, "Password", "t4"));
        assert_string_equal(stored(sim, USER, "t0", "status.approvals"), approvals);
        sim_stop(sim);
        mr_tree_remove(mr_tree_get(sim->entities, "Password"), "t0");
        sim_patch(sim, USER, "t0", CONFIRM("true"));
        sim_start(sim);
        sweep(sim);
        assert_false(sim_is_stored(sim, USER, "t0"));
        assert_null(sim_entity(sim, "Password", "t0"));
        assert_null(sim_entity(sim, "StoredPassword", "t0"));
}

static void an_approved_deletion_takes_the_secrets_of_users(void **state) {
        Sim *sim = *state;

        put_users(sim);
        for (int i = 0; i < 6; i++)
                sim_delete(sim, USER, name_of(i));
        sweep(sim);
        sweep(sim);
        for (int i = 0; i < 6; i++) {
                assert_string_not_equal(credential_of(sim, i), "");
                sim_patch(sim, USER, name_of(i), CONFIRM("true"));
                sim_run(sim, 5 * SIM_SEC);
                assert_false(sim_is_stored(sim, USER, name_of(i)));
                assert_string_equal(credential_of(sim, i), "");
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TENANT_TEST(each_side_follows_a_deletion_on_the_other),
                TENANT_TEST(a_topic_goes_whenever_the_daemon_crashes),
                TENANT_TEST(a_recreated_topic_stays),
                TENANT_TEST(a_topic_of_another_cluster_stays),
                TENANT_TEST(a_failed_denied_or_empty_list_deletes_nothing),
                TENANT_TEST(more_than_a_tenth_waits_for_a_confirmation),
                TENANT_TEST(a_typo_in_the_annotation_that_keeps_a_topic_deletes_nothing),
                TENANT_TEST(deletions_during_an_outage_count_as_one_burst),
                TENANT_TEST(fewer_than_five_need_none),
                TENANT_TEST(many_missing_topics_keep_their_resources),
                TENANT_TEST(a_deletion_waits_for_the_cluster_unless_that_is_gone),
                TENANT_TEST(internal_and_unreadable_topics_do_not_hide_a_loss),
                TENANT_TEST(a_resource_goes_although_kafka_deletes_no_topics),
                TENANT_TEST(a_finalizer_lasts_while_there_is_a_topic_to_delete),
                TENANT_TEST(the_finalizer_of_an_unknown_cluster_stays),
                TENANT_TEST(a_recreated_topic_that_was_seen_stays_until_it_is_accepted),
                TENANT_TEST(a_topic_that_the_daemon_created_again_is_its_own),
                TENANT_TEST(resources_from_an_old_backup_delete_no_topic),
                TENANT_TEST(a_backup_with_many_topics_that_are_gone_deletes_no_resource),
                TENANT_TEST(users_return_with_their_credentials_after_a_declined_deletion),
                TENANT_TEST(a_lost_password_returns_while_its_deletion_waits),
                TENANT_TEST(an_approved_deletion_takes_the_secrets_of_users),
        };

        return cmocka_run_group_tests_name("deletions", tests, NULL, NULL);
}
