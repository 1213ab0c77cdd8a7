/* The daemon's state goes back in time, and no review tells it so. */

#include "approvals.h"
#include "tenant-cluster.h"

#include "sim/world/serial.h"
#include "store/private.h"
#include "store/recovery.h"

#define DIFFERS "KafkaDiffers"
#define SCRAM "authentication: {type: scram-sha-512}"
#define GIVEN                                                                                      \
        "authentication: {type: scram-sha-512, password: {valueFrom: {secretKeyRef: {name: mine, " \
        "key: k}}}}"
#define TLS "authentication: {type: tls}"
#define MAY(operation)                                                                             \
        ", authorization: {type: simple, acls: [{resource: {type: topic, name: t}, operations: "   \
        "[" operation "]}]}"
#define QUOTA ", quotas: {producerByteRate: 1}"
#define MINE(value, annotations)                                                                   \
        "{apiVersion: v1, kind: Secret, metadata: {name: mine, annotations: {" annotations         \
        "}}, stringData: {k: " value "}}"
#define RETENTION "config[\"retention.ms\"]"
#define SET_HOURS(hours) "spec: {kafka: {config: {log.retention.hours: " hours "}}}"

static void settle(Sim *sim) {
        assert_true(sim_settle(sim, 600));
        assert_well(sim);
}

static void copy_database(sqlite3 *from, sqlite3 *to) {
        sqlite3_backup *backup = sqlite3_backup_init(to, "main", from, "main");

        assert_int_equal(sqlite3_backup_step(backup, -1), SQLITE_DONE);
        assert_int_equal(sqlite3_backup_finish(backup), SQLITE_OK);
}

static Store *snapshot(Sim *sim) {
        Store *copy = NULL;

        assert_int_equal(store_open(STORE_IN_MEMORY, &copy, NULL), 0);
        copy_database(sim->store->db, copy->db);
        return copy;
}

/* The hosts report no serial, as on Kubernetes. A second start must not forget a wait. */
static void go_back(Sim *sim, Store *take_snapshot) {
        sim_stop(sim);
        copy_database(take_snapshot->db, sim->store->db);
        store_free(take_snapshot);
        *sim_serial(NULL) = -1;
        sim_start(sim);
        sweep(sim);
        sim_crash(sim);
        sweep(sim);
}

static void approve(Sim *sim, const char *kind, const char *name, const char *reason) {
        assert_true(sim_approve(sim, kind, name, reason));
        sweep(sim);
        settle(sim);
        assert_ready(sim, kind, name);
        assert_string_equal(stored(sim, kind, name, "status.approvals"), "");
}

static void change(Sim *sim, const char *kind, const char *name, const char *spec) {
        put(sim, kind, name, spec);
        sim_run(sim, 35 * SIM_SEC);
        assert_ready(sim, kind, name);
}

static void remove_from_status(Sim *sim, const char *name, const char *key) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, USER, name);

        mr_tree_remove(mr_tree_get(status, "manages"), key);
        assert_true(store_update_status(sim->store, USER, "default", name, status, 0, NULL) >= 0);
}

/* --- topics */

static int set_up_one_way(void **state) {
        int r = set_up_tenants(state);

        sim_patch(*state, "Kafka", "c", ANNOTATION("millrace.io/topic-sync", "one-way"));
        return r;
}

static MrTree *config_of(Sim *sim) {
        return mr_tree_get(sim_entity(sim, "Topic", "t"), "config");
}

static void no_old_option_loses_messages_unasked(void **state) {
        static const char *const cases[][2] = {
                {"config: {retention.ms: 60000}", "config: {retention.ms: -1}"},
                {"config: {retention.ms: 60000}", ""},
                {"", "config: {retention.ms: -1}"},
                {"config: {retention.bytes: 1000}", "config: {retention.bytes: 2000}"},
                {"config: {local.retention.ms: 1000}", "config: {local.retention.ms: 2000}"},
                {"", "config: {cleanup.policy: compact}"},
                {"config: {cleanup.policy: compact, retention.ms: 1}",
                 "config: {retention.ms: -1}"},
                {"config: {unclean.leader.election.enable: true}", ""},
        };
        Sim *sim = *state;

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                change(sim, TOPIC, "t", cases[i][0]);
                _cleanup_(mr_tree_freep) MrTree *old = mr_tree_copy(config_of(sim));
                Store *copy = snapshot(sim);
                change(sim, TOPIC, "t", cases[i][1]);
                _cleanup_(mr_tree_freep) MrTree *newer = mr_tree_copy(config_of(sim));
                go_back(sim, copy);
                assert_true(mr_tree_equal(config_of(sim), newer));
                assert_unready(sim, TOPIC, "t", "could lose its messages");
                approve(sim, TOPIC, "t", DIFFERS);
                assert_true(mr_tree_equal(config_of(sim), old));
        }
}

static void other_drift_is_reverted_meanwhile(void **state) {
        Sim *sim = *state;

        change(sim, TOPIC, "t",
               "config: {retention.ms: 60000, retention.bytes: 900, segment.ms: 5}");
        mr_tree_set_string(config_of(sim), "retention.ms", "-1");
        mr_tree_set_string(config_of(sim), "retention.bytes", "1");
        mr_tree_set_string(config_of(sim), "segment.ms", "6");
        sweep(sim);
        assert_string_equal(
                in_kafka(sim, "Topic", "t", "config"),
                "{\"retention.bytes\":\"900\",\"retention.ms\":\"-1\",\"segment.ms\":\"5\"}");
        assert_has(sim_approval(sim, TOPIC, "t", DIFFERS, "loss"), "(retention.ms: -1 → 60000)");
        change(sim, TOPIC, "t", "config: {retention.ms: -1}");
        change(sim, TOPIC, "t", "config: {retention.ms: 1}");
        assert_at_rest(sim);
}

static void an_approval_covers_no_other_value(void **state) {
        Sim *sim = *state;

        change(sim, TOPIC, "t", "config: {retention.ms: 60000}");
        mr_tree_set_string(config_of(sim), "retention.ms", "-1");
        sweep(sim);
        _cleanup_free_ char *token = mr_strdup(sim_approval(sim, TOPIC, "t", DIFFERS, "token"));
        put(sim, TOPIC, "t", "config: {retention.ms: 1}");
        sim_annotate_approval(sim, TOPIC, "t", token);
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", RETENTION), "-1");
}

static void edits_never_wait_whenever_the_daemon_crashes(void **state) {
        Sim *sim = *state;
        int retention = 1000;

        change(sim, TOPIC, "t", "config: {retention.ms: 1000}");
        sim_apply(sim, MINE("first", ""));
        change(sim, USER, "ann", GIVEN MAY("Read"));
        for (uint64_t msec = 5; msec < 80; msec += 5) {
                for (int n = 0; n < 2; n++) {
                        _cleanup_free_ char *spec = mr_strf("config: {retention.ms: %d}",
                                                            --retention),
                                            *secret = mr_strf(MINE("p%d", ""), retention);
                        put(sim, TOPIC, "t", spec);
                        sim_apply(sim, secret);
                        sim_run(sim, msec * SIM_MSEC);
                        sim_crash(sim);
                }
                settle(sim);
                assert_ready(sim, TOPIC, "t");
                assert_ready(sim, USER, "ann");
                _cleanup_free_ char *last = mr_strf("p%d", retention);
                assert_string_equal(in_kafka(sim, "Topic", "t", RETENTION), last + 1);
                assert_string_equal(in_kafka(sim, "Password", "ann", "password"), last);
        }
}

static void a_two_way_topic_takes_the_newer_value_unless_it_was_edited(void **state) {
        Sim *sim = *state;

        change(sim, TOPIC, "t", "config: {retention.ms: 60000}");
        Store *copy = snapshot(sim);
        change(sim, TOPIC, "t", "config: {retention.ms: 70000}");
        go_back(sim, copy);
        assert_string_equal(stored(sim, TOPIC, "t", "spec." RETENTION), "70000");
        put(sim, TOPIC, "t", "config: {retention.ms: 1}");
        mr_tree_set_string(config_of(sim), "retention.ms", "-1");
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", RETENTION), "-1");
        approve(sim, TOPIC, "t", DIFFERS);
        assert_string_equal(in_kafka(sim, "Topic", "t", RETENTION), "1");
}

static void an_old_deletion_waits_if_the_topic_has_changed(void **state) {
        Sim *sim = *state;

        change(sim, TOPIC, "t", "config: {retention.ms: 60000}");
        sim_delete(sim, TOPIC, "t");
        Store *copy = snapshot(sim);
        sim_patch(sim, TOPIC, "t", ANNOTATION("millrace.io/confirm-deletion", "false"));
        sweep(sim);
        change(sim, TOPIC, "t", "config: {retention.ms: -1}");
        go_back(sim, copy);
        assert_non_null(sim_entity(sim, "Topic", "t"));
        assert_has(sim_approval(sim, TOPIC, "t", "DeleteInCluster", "loss"), "60000 → -1");
        assert_true(sim_approve(sim, TOPIC, "t", "DeleteInCluster"));
        sweep(sim);
        assert_null(sim_entity(sim, "Topic", "t"));
}

/* --- users */

static size_t count_entities(Sim *sim) {
        size_t n = 0;

        for (size_t i = 0; i < mr_tree_size(sim->entities); i++)
                n += mr_tree_size(mr_tree_at(sim->entities, i));
        return n;
}

static void delete_ann(Sim *sim) {
        sim_delete(sim, USER, "ann");
        sweep(sim);
        assert_false(sim_is_stored(sim, USER, "ann"));
}

static void a_deleted_user_returns_only_after_an_approval(void **state) {
        static const char *const specs[] = {SCRAM MAY("Read") QUOTA, SCRAM, TLS MAY("Read")};
        Sim *sim = *state;

        for (size_t i = 0; i < 2 * MR_ELEMENTS(specs); i++) {
                /* The last one has the name of the certificate before it. */
                if (i + 1 == 2 * MR_ELEMENTS(specs)) {
                        put(sim, USER, "ann", specs[i / 2]);
                        sweep(sim);
                        approve(sim, USER, "ann", "RevokedCertificate");
                }
                change(sim, USER, "ann", specs[i / 2]);
                size_t n = count_entities(sim);
                /* Release 0.6 has no such record. */
                if (i % 2) {
                        remove_from_status(sim, "ann", "aclsSeenIn");
                        remove_from_status(sim, "ann", "scramSeenIn");
                        remove_from_status(sim, "ann", "scramIterations");
                }
                Store *copy = snapshot(sim);
                delete_ann(sim);
                go_back(sim, copy);
                assert_int_equal(count_entities(sim), 0);
                assert_unready(sim, USER, "ann", "if it is an old copy of a deleted user");
                approve(sim, USER, "ann", DIFFERS);
                assert_int_equal(count_entities(sim), n);
                delete_ann(sim);
        }
}

static void unreadable_acls_let_no_password_return(void **state) {
        Sim *sim = *state;

        change(sim, USER, "ann", SCRAM MAY("Read"));
        Store *copy = snapshot(sim);
        delete_ann(sim);
        sim->denied_kind = "ACL";
        go_back(sim, copy);
        sim->denied_kind = NULL;
        sweep(sim);
        assert_int_equal(count_entities(sim), 0);
        delete_ann(sim);
}

static void a_user_is_created_in_another_cluster_and_after_its_own_edits(void **state) {
        Sim *sim = *state;

        change(sim, USER, "ann", TLS MAY("Read"));
        change(sim, USER, "ann", TLS ", authorization: {type: simple, acls: []}");
        change(sim, USER, "ann", TLS MAY("Write"));
        change(sim, USER, "ann", "");
        change(sim, USER, "ann", SCRAM MAY("Read"));
        mr_tree_remove(sim->entities, "ACL");
        mr_tree_remove(sim->entities, "Password");
        sim->cluster_id = "second";
        sweep(sim);
        assert_int_equal(count_entities(sim), 2);
}

static const char *password_in_kafka(Sim *sim) {
        return in_kafka(sim, "Password", "ann", "password");
}

static void go_back_before_a_new_password(Sim *sim, const char *newer) {
        Store *copy = snapshot(sim);

        sim_apply(sim, newer);
        sweep(sim);
        assert_ready(sim, USER, "ann");
        _cleanup_free_ char *password = mr_strdup(password_in_kafka(sim));
        go_back(sim, copy);
        assert_string_equal(password_in_kafka(sim), password);
        assert_unready(sim, USER, "ann", "which may be newer");
}

/* Only the controller has ann's password afterwards. */
static void lose_password(Sim *sim) {
        sim_put_entity(sim, "StoredPassword", "ann", mr_tree_new_map());
        mr_tree_remove(sim->entities, "Password");
}

static void a_password_that_a_broker_lost_returns_whenever_the_daemon_crashes(void **state) {
        Sim *sim = *state;

        sim_apply(sim, MINE("first", ""));
        change(sim, USER, "ann", GIVEN QUOTA);
        for (uint64_t msec = 0; msec < 200; msec += 10) {
                lose_password(sim);
                sim_crash(sim);
                sim_run(sim, msec * SIM_MSEC);
                sim_crash(sim);
                sweep(sim);
                assert_string_equal(password_in_kafka(sim), "first");
                assert_ready(sim, USER, "ann");
                assert_string_equal(stored(sim, USER, "ann", "status.approvals"), "");
        }
        assert_at_rest(sim);
}

static size_t n_requests;

static void count_request(Sim *sim _unused_, const char *name _unused_) {
        n_requests++;
}

static void the_controller_is_asked_once_for_each_loss_and_not_in_a_pause(void **state) {
        Sim *sim = *state;

        change(sim, USER, "ann", SCRAM MAY("Read"));
        sim_patch(sim, USER, "ann", ANNOTATION("strimzi.io/pause-reconciliation", "true"));
        sweep(sim);
        sim->on_entity_change = count_request;
        mr_tree_remove(sim->entities, "Password");
        mr_tree_remove(sim->entities, "ACL");
        sweep(sim);
        assert_int_equal(n_requests, 0);
        sim_patch(sim, USER, "ann", ANNOTATION("strimzi.io/pause-reconciliation", "false"));
        sweep(sim);
        sim_crash(sim);
        sweep(sim);
        assert_int_equal(n_requests, 1);
        assert_int_equal(count_entities(sim), 0);
        approve(sim, USER, "ann", DIFFERS);
        mr_tree_remove(sim->entities, "ACL");
        lose_password(sim);
        sweep(sim);
        assert_ready(sim, USER, "ann");
}

static void a_lost_password_lets_no_refused_one_in(void **state) {
        Sim *sim = *state;

        sim_apply(sim, MINE("the-first-long-password", ""));
        change(sim, USER, "ann", GIVEN);
        go_back_before_a_new_password(sim, MINE("the-second-long-password", ""));
        lose_password(sim);
        sweep(sim);
        sim_crash(sim);
        sweep(sim);
        assert_null(sim_entity(sim, "Password", "ann"));
}

static void lose_password_on_one_broker(Sim *sim) {
        mr_tree_set(sim_entity(sim, "Password", "ann"), "lacking", tree_of("{'1': null}"));
}

static void a_broker_gets_a_lost_password_if_the_controller_or_most_brokers_have_it(void **state) {
        Sim *sim = *state;

        change(sim, USER, "ann", SCRAM);
        sim_put_entity(sim, "StoredPassword", "ann", mr_tree_new_map());
        lose_password_on_one_broker(sim);
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Password", "ann", "lacking"), "");
        assert_event(sim, USER, "ann", "broker 1 has lost it");
        assert_at_rest(sim);
        mr_tree_remove(sim->entities, "StoredPassword");
        lose_password_on_one_broker(sim);
        sweep(sim);
        sweep(sim);
        assert_string_not_equal(in_kafka(sim, "Password", "ann", "lacking"), "");
        approve(sim, USER, "ann", DIFFERS);
        assert_string_equal(in_kafka(sim, "Password", "ann", "lacking"), "");
        lose_password_on_one_broker(sim);
        mr_tree_set_bool(sim_entity(sim, "Password", "ann"), "most_have", true);
        sweep(sim);
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Password", "ann", "lacking"), "");
        assert_ready(sim, USER, "ann");
}

static void a_loss_on_one_broker_lets_no_older_password_in(void **state) {
        Sim *sim = *state;

        sim_apply(sim, MINE("the-first-long-password", ""));
        change(sim, USER, "ann", GIVEN);
        go_back_before_a_new_password(sim, MINE("the-second-long-password", ""));
        sim_put_entity(sim, "StoredPassword", "ann", mr_tree_new_map());
        lose_password_on_one_broker(sim);
        sweep(sim);
        assert_string_equal(password_in_kafka(sim), "the-second-long-password");
        sim_apply(sim, MINE("the-second-long-password", ""));
        sweep(sim);
        assert_ready(sim, USER, "ann");
        assert_string_equal(in_kafka(sim, "Password", "ann", "lacking"), "");
}

static void a_password_that_only_the_controller_has_is_deleted_too(void **state) {
        static const char *const edits[] = {"spec: {authentication: {type: tls}}",
                                            ANNOTATION("millrace.io/username", "anna"), NULL};
        Sim *sim = *state;

        for (size_t i = 0; i < MR_ELEMENTS(edits); i++) {
                change(sim, USER, "ann", SCRAM);
                sim_stop(sim);
                lose_password(sim);
                if (edits[i])
                        sim_patch(sim, USER, "ann", edits[i]);
                else
                        sim_delete(sim, USER, "ann");
                sim_start(sim);
                sweep(sim);
                assert_null(sim_entity(sim, "StoredPassword", "ann"));
                if (!edits[i])
                        break;
                assert_at_rest(sim);
                delete_ann(sim);
        }
        assert_false(sim_is_stored(sim, USER, "ann"));
}

static void stop_deletion_halfway(Sim *sim) {
        sim_put_entity(sim, "Password", "ann", tree_of("{password: random, iterations: 4609}"));
}

static void a_deletion_that_stops_halfway_is_undone_only_by_a_newer_spec(void **state) {
        Sim *sim = *state;

        sim_apply(sim, MINE("first", ""));
        change(sim, USER, "ann", GIVEN);
        Store *copy = snapshot(sim);
        sim->refuses = "ann";
        sim_patch(sim, USER, "ann", ANNOTATION("millrace.io/username", "anna"));
        sim_run(sim, 5 * SIM_SEC);
        sim_stop(sim);
        sim->refuses = NULL;
        stop_deletion_halfway(sim);
        sim_patch(sim, USER, "ann", "metadata: {annotations: {millrace.io/username: null}}");
        sim_start(sim);
        sweep(sim);
        assert_string_equal(password_in_kafka(sim), "first");
        stop_deletion_halfway(sim);
        go_back(sim, copy);
        assert_string_equal(password_in_kafka(sim), "random");
}

/* The passwords are fixed, because two random ones may get the same number of iterations. */
static void a_restored_password_waits_for_an_approval_or_another_one(void **state) {
        Sim *sim = *state;

        sim_apply(sim, MINE("the-first-long-password", ""));
        change(sim, USER, "ann", GIVEN);
        go_back_before_a_new_password(sim, MINE("the-second-long-password", ""));
        approve(sim, USER, "ann", DIFFERS);
        assert_string_equal(password_in_kafka(sim), "the-first-long-password");
        go_back_before_a_new_password(sim, MINE("the-second-long-password", ""));
        sim_apply(sim, MINE("the-second-long-password", ""));
        sweep(sim);
        assert_ready(sim, USER, "ann");
        go_back_before_a_new_password(sim, MINE("the-third-long-password", ""));
        sim_apply(sim, MINE("the-fourth-long-password", ""));
        sweep(sim);
        assert_string_equal(password_in_kafka(sim), "the-fourth-long-password");
        assert_at_rest(sim);
}

static void a_secret_that_went_back_under_the_daemon_is_no_edit(void **state) {
        Sim *sim = *state;

        sim_apply(sim, MINE("the-second-long-password", ""));
        change(sim, USER, "ann", GIVEN);
        sim_apply(sim, MINE("the-first-long-password", "millrace.io/restored: 'true'"));
        sweep(sim);
        sim_stop(sim);
        sim_apply(sim, MINE("the-first-long-password", ""));
        sim_start(sim);
        sweep(sim);
        assert_string_equal(password_in_kafka(sim), "the-second-long-password");
        approve(sim, USER, "ann", DIFFERS);
        assert_string_equal(password_in_kafka(sim), "the-first-long-password");
}

static void a_password_of_0_6_stays_and_its_successor_is_noticed(void **state) {
        Sim *sim = *state;

        sim_apply(sim, MINE("the-first-long-password", ""));
        change(sim, USER, "ann", GIVEN);
        sim_stop(sim);
        remove_from_status(sim, "ann", "scramIterations");
        mr_tree_set_int(sim_entity(sim, "Password", "ann"), "iterations", 4096);
        Store *copy = snapshot(sim);
        size_t n_changes = sim->n_entity_changes;
        sim_start(sim);
        sweep(sim);
        assert_ready(sim, USER, "ann");
        assert_int_equal(sim->n_entity_changes, n_changes);
        sim_apply(sim, MINE("the-second-long-password", ""));
        sweep(sim);
        go_back(sim, copy);
        assert_string_equal(password_in_kafka(sim), "the-second-long-password");
        assert_unready(sim, USER, "ann", "which may be newer");
}

static void restore_without_status(Sim *sim, const char *secret) {
        sim_patch(sim, USER, "ann", ANNOTATION("millrace.io/confirm-deletion", "false"));
        delete_ann(sim);
        sim_apply(sim, secret);
        sim_apply(sim, "{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: ann, "
                       "labels: {strimzi.io/cluster: c}, finalizers: [millrace.io/user]}, spec: "
                       "{" GIVEN "}}");
        sweep(sim);
}

static void a_backup_without_a_status_replaces_no_other_password(void **state) {
        Sim *sim = *state;

        sim_apply(sim, MINE("the-second-long-password", ""));
        change(sim, USER, "ann", GIVEN);
        restore_without_status(sim, MINE("the-second-long-password", ""));
        assert_ready(sim, USER, "ann");
        restore_without_status(sim, MINE("the-first-long-password", ""));
        assert_string_equal(password_in_kafka(sim), "the-second-long-password");
        assert_unready(sim, USER, "ann", "put that one or a new one into the Secret mine");
}

/* --- with a review */

static void an_accepted_review_needs_no_second_approval(void **state) {
        _cleanup_(mr_tree_freep)
                MrTree *review = NULL,
                       *all = tree_of(
                               "[Kafka/default/c, KafkaTopic/default/t, KafkaUser/default/ann]");
        Sim *sim = *state;

        sim_patch(sim, "Kafka", "c", SET_HOURS("1"));
        change(sim, TOPIC, "t", "config: {retention.ms: 60000}");
        change(sim, USER, "ann", SCRAM MAY("Read"));
        settle(sim);
        Store *copy = snapshot(sim);
        assert_true(store_mark_restored(copy, 1, NULL) >= 0);
        sim_patch(sim, "Kafka", "c", SET_HOURS("720"));
        change(sim, TOPIC, "t", "config: {retention.ms: -1}");
        delete_ann(sim);
        settle(sim);
        go_back(sim, copy);
        assert_int_equal(count_entities(sim), 1);
        assert_int_equal(sim_review(sim, all, &review), 0);
        settle(sim);
        assert_string_equal(
                text_at(sim_node(sim, "c-kafka-0")->running, "settings[\"log.retention.hours\"]"),
                "1");
        assert_string_equal(in_kafka(sim, "Topic", "t", RETENTION), "60000");
        assert_int_equal(count_entities(sim), 3);
}

#define TEST_ONE_WAY(f) cmocka_unit_test_setup_teardown(f, set_up_one_way, tear_down)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST_ONE_WAY(no_old_option_loses_messages_unasked),
                TEST_ONE_WAY(other_drift_is_reverted_meanwhile),
                TEST_ONE_WAY(an_approval_covers_no_other_value),
                TEST_ONE_WAY(edits_never_wait_whenever_the_daemon_crashes),
                TENANT_TEST(a_two_way_topic_takes_the_newer_value_unless_it_was_edited),
                TEST_ONE_WAY(an_old_deletion_waits_if_the_topic_has_changed),
                TENANT_TEST(a_deleted_user_returns_only_after_an_approval),
                TENANT_TEST(unreadable_acls_let_no_password_return),
                TENANT_TEST(a_user_is_created_in_another_cluster_and_after_its_own_edits),
                TENANT_TEST(a_password_that_a_broker_lost_returns_whenever_the_daemon_crashes),
                TENANT_TEST(the_controller_is_asked_once_for_each_loss_and_not_in_a_pause),
                TENANT_TEST(a_lost_password_lets_no_refused_one_in),
                TENANT_TEST(
                        a_broker_gets_a_lost_password_if_the_controller_or_most_brokers_have_it),
                TENANT_TEST(a_loss_on_one_broker_lets_no_older_password_in),
                TENANT_TEST(a_password_that_only_the_controller_has_is_deleted_too),
                TENANT_TEST(a_deletion_that_stops_halfway_is_undone_only_by_a_newer_spec),
                TENANT_TEST(a_restored_password_waits_for_an_approval_or_another_one),
                TENANT_TEST(a_secret_that_went_back_under_the_daemon_is_no_edit),
                TENANT_TEST(a_password_of_0_6_stays_and_its_successor_is_noticed),
                TENANT_TEST(a_backup_without_a_status_replaces_no_other_password),
                TEST_ONE_WAY(an_accepted_review_needs_no_second_approval),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests_name("drift", tests, NULL, NULL);
}
