/* A relocation, its undo and its check. MILLRACE_QUICK plays fewer variants. */

#include "relocation.h"

#include "base/clock.h"
#include "unit/crypto/pki.h"

#define POOL_OF_TWO                                                                                \
        "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"                                   \
        "metadata: {name: small, labels: {strimzi.io/cluster: c}}\nspec: {replicas: 2, "           \
        "roles: [controller, broker], storage: {type: persistent-claim, size: 64Ki}}\n"

static void test_a_cluster_moves_to_the_other_platform(void **state _unused_) {
        for (int way = 0; way < 2; way++)
                for (Shape shape = COMBINED; shape <= SEPARATE; shape++) {
                        _cleanup_move_ m;
                        begin(&m, way, shape, 1);
                        drive(&m, &m.target, "AwaitingFinish");
                        const size_t n = count_running(&m, &m.source);
                        run(&m, 600);
                        CHECK(m.sim, n == (shape == COMBINED ? 3 : 6));
                        CHECK(m.sim, count_running(&m, &m.source) == n);
                        finish(&m);
                        sim_delete(m.source.sim, "Kafka", "c");
                        run(&m, 120);
                        CHECK(m.sim, !sim_is_stored(m.source.sim, "Kafka", "c"));
                        SIM_EACH (disk, m.sim->kafka->disks)
                                CHECK(m.sim, !disk->is_gone);
                }
}

static void test_the_record_of_revoked_certificates_moves_too(void **state _unused_) {
        _cleanup_buf_ MrBuf record = {};
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        sim_apply(m.source.sim,
                  "{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: ann, "
                  "labels: {strimzi.io/cluster: c}}, spec: {authentication: {type: tls}}}");
        run(&m, 10);
        sim_delete(m.source.sim, "KafkaUser", "ann");
        run(&m, 10);
        finish(&m);
        CHECK(m.sim, sim_secret(m.target.sim, "c-clients-ca-revoked", "users.json", &record));
        CHECK(m.sim, strstr(record.data, "CN=ann"));
}

static void test_a_move_ends_although_both_daemons_keep_crashing(void **state _unused_) {
        for (uint64_t seed = 0; seed < (getenv("MILLRACE_QUICK") ? 2 : 8); seed++) {
                _cleanup_move_ m;
                begin(&m, seed & 1, seed & 2 ? SEPARATE : COMBINED, seed);
                m.crash_percent = 60;
                finish(&m);
        }
}

static void test_a_crash_around_each_phase_stops_neither_a_move_nor_an_undo(void **state _unused_) {
        static const char *const phases[] = {
                "Freezing/.*HandedOver/.*/Joining .*/Copying .*/AwaitingFinish .*/ChangingVoters "
                ".*Leaving/.*/Cleaning .*/Joined",
                "/AwaitingFinish .*/Undoing .*/Returned .*None/Returned"};

        for (int i = 0; i < (getenv("MILLRACE_QUICK") ? 2 : 4); i++) {
                const bool undoes = i & 1;
                _cleanup_free_ char *pattern = mr_strf(".*%s.*", phases[undoes]);
                _cleanup_move_ m;
                begin(&m, i == 0 || i == 3, COMBINED, 1);
                m.crashes_at_phases = true;
                drive(&m, &m.target, "AwaitingFinish");
                if (undoes)
                        sim_patch(m.target.sim, "Kafka", "c", ASK("undo"));
                (undoes ? await_return : finish)(&m);
                check(m.sim, mr_matches(m.crashed_in.data, pattern), m.crashed_in.data);
        }
}

static const char *const undoable[] = {"Joining", "Copying", "AwaitingFinish"};

static void test_an_undo_brings_everything_back(void **state _unused_) {
        for (int way = 0; way < 2; way++)
                for (size_t i = 0; i < 2 * MR_ELEMENTS(undoable);
                     i += getenv("MILLRACE_QUICK") ? 5 : 1) {
                        _cleanup_move_ m;
                        begin(&m, way, COMBINED, i);
                        drive(&m, &m.target, undoable[i / 2]);
                        m.sim->kafka->is_slow = i == 2;
                        run(&m, i == 2 ? 60 : 0);
                        m.crash_percent = i % 2 * 60;
                        sim_patch(m.target.sim, "Kafka", "c", ASK("undo"));
                        drive(&m, &m.target, "Returned");
                        m.sim->kafka->is_slow = false;
                        await_return(&m);
                        MR_TREE_EACH (options, cluster_of(&m)->configs)
                                CHECK(m.sim,
                                      !mr_tree_get(options, "leader.replication.throttled.rate"));
                }
}

static void test_the_source_takes_a_cluster_back_only_with_an_approval(void **state _unused_) {
        for (int way = 0; way < 2; way++) {
                _cleanup_move_ m;
                begin(&m, way, COMBINED, 1);
                drive(&m, &m.target, "Copying");
                m.sim->kafka->is_slow = true;
                run(&m, 30);
                sim_stop(m.target.sim);
                split(&m, true);
                sim_patch(m.source.sim, "Kafka", "c", ASK("undo"));
                run(&m, 120);
                CHECK(m.sim, is_in(&m.source, "HandedOver") && status_says(&m.source, "TakeBack"));
                slip_step(&m.source, (char[]){"approve Kafka/c"});
                m.sim->kafka->is_slow = false;
                drive(&m, &m.source, "Returning");
                run(&m, 300);
                split(&m, false);
                sim_start(m.target.sim);
                drive(&m, &m.source, "None");
                drive(&m, &m.target, "Returned");
                check_all_on(&m, &m.source);
        }
}

static void test_a_take_back_names_the_topics_that_only_the_lost_target_has(void **state _unused_) {
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        drive(&m, &m.target, "AwaitingFinish");
        sim_stop(m.target.sim);
        split(&m, true);
        sim_patch(m.source.sim, "Kafka", "c", ASK("undo"));
        run(&m, 120);
        CHECK(m.sim, status_says(&m.source, "partitions of orders are in sync only at the target"));
        slip_step(&m.source, (char[]){"approve Kafka/c"});
        run(&m, 120);
        CHECK(m.sim,
              status_says(&m.source, "partitions of orders are only on brokers of the target"));
        split(&m, false);
        sim_start(m.target.sim);
        await_return(&m);
}

static void test_a_blocker_keeps_the_source_from_freezing(void **state _unused_) {
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        sim_patch(m.target.sim, "Kafka", "c",
                  "{spec: {kafka: {version: 4.2.0, config: {log.retention.hours: 1}, listeners: "
                  "[{name: tls, port: 9093, type: "
                  "internal, tls: true}]}}}");
        run(&m, 10);
        drive(&m, &m.source, "Checking");
        run(&m, 120);
        CHECK(m.sim, status_says(&m.source, "spec.kafka.version is 4.3.1 at the source"));
        CHECK(m.sim, status_says(&m.source, "clients outside cannot reach its listener tls"));
        CHECK(m.sim, status_says(&m.source, "log.retention.hours is absent at the source, and 1"));
        hand_over(&m);
        CHECK(m.sim, m.hand_over.size == 0 && count_running(&m, &m.target) == 0);
}

static void test_the_check_names_old_certificates_and_too_little_room(void **state _unused_) {
        _cleanup_move_ m;

        begin_daemons(&m, true, 0, 1);
        apply_pool(m.source.sim, "p", "controller, broker", 0);
        apply_kafka(m.source.sim, false, "clusterCa: {validityDays: 20, renewalDays: 5},");
        CHECK(m.sim, sim_kafka_calm(m.sim, 30, 600));
        sim_apply(m.target.sim, POOL_OF_TWO);
        apply_kafka(m.target.sim, true, "");
        drive(&m, &m.source, "Checking");
        run(&m, 120);
        CHECK(m.sim, status_says(&m.source, "its certificates expire within 30 days"));
        CHECK(m.sim, status_says(&m.source, "orders has 3 replicas, and the target has 2 brokers"));
        CHECK(m.sim, status_says(&m.source, "and the target's volumes only 128.0 KiB"));
}

static void test_the_check_refuses_zookeeper_and_a_static_quorum(void **state _unused_) {
        static const char *const cases[][2] = {
                {"hosts-zookeeper", "the source: it uses ZooKeeper"},
                {"hosts-static", "the source: its quorum is static"}};

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_move_ m;
                begin_daemons(&m, true, 0, 1);
                sim_apply(m.source.sim, cluster_named(cases[i][0])->yaml);
                CHECK(m.sim, sim_kafka_calm(m.sim, 30, 600));
                apply_side(m.target.sim, COMBINED, true);
                drive(&m, &m.source, "Checking");
                run(&m, 120);
                CHECK(m.sim, is_in(&m.source, "Checking") && status_says(&m.source, cases[i][1]));
        }
}

static void test_the_check_estimates_the_copy_at_the_target_s_throttle(void **state _unused_) {
        int64_t bytes = 0;
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        m.sim->kafka->has_producer = false;
        sim_patch(m.target.sim, "Kafka", "c", ANNOTATE("millrace.io/replication-throttle", "4Ki"));
        /* A blocker keeps the estimate in the status. */
        sim_patch(m.target.sim, "Kafka", "c", "{spec: {kafka: {version: 4.2.0}}}");
        run(&m, 10);
        drive(&m, &m.source, "Checking");
        run(&m, 120);
        PARTITION_EACH (partition, cluster_of(&m))
                SIM_EACH (log, partition->logs)
                        bytes += (int64_t) messages_count(&log->messages) * SIM_MESSAGE_BYTES;
        _cleanup_(mr_tree_freep) MrTree *relocation = relocation_of(&m.source);
        assert_true(bytes > 0);
        assert_int_equal(mr_tree_get_int(relocation, "bytes", -1), bytes);
        /* Three brokers receive side by side. */
        assert_int_equal(mr_tree_get_int(relocation, "seconds", -1), bytes / 3 / 4096);
}

static void test_a_description_does_not_depend_on_a_password(void **state _unused_) {
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        sim_patch(m.target.sim, "Kafka", "c",
                  "{spec: {kafka: {config: {my.password: a, my.login: 'x password=\"a\";'}}}}");
        run(&m, 10);
        _cleanup_(mr_tree_freep) MrTree *before = relocation_of(&m.target);
        sim_patch(m.target.sim, "Kafka", "c",
                  "{spec: {kafka: {config: {my.password: b, my.login: 'x password=\"b\";'}}}}");
        run(&m, 10);
        _cleanup_(mr_tree_freep) MrTree *after = relocation_of(&m.target);
        CHECK(m.sim, status_says(&m.target, "spec.kafka.config.my.login"));
        CHECK(m.sim, mr_tree_equal(before, after));
}

static void test_a_deleted_source_stops_and_starts_again_only_with_approvals(
        void **state _unused_) {
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        mr_buf_puts(&m.hand_over, "the user never applies it");
        drive(&m, &m.source, "HandedOver");
        sim_delete(m.source.sim, "Kafka", "c");
        run(&m, 120);
        CHECK(m.sim, count_running(&m, &m.source) == 3);
        m.sim->kafka->checks_service = false;
        CHECK(m.sim, sim_approve(m.source.sim, "Kafka", "c", "StopNodes"));
        run(&m, 300);
        CHECK(m.sim, count_running(&m, &m.source) == 0);
        CHECK(m.sim, !sim_is_stored(m.source.sim, "Kafka", "c"));

        apply_side(m.source.sim, COMBINED, false);
        run(&m, 60);
        sim_patch(m.source.sim, "Kafka", "c", ASK("undo"));
        run(&m, 120);
        CHECK(m.sim, is_in(&m.source, "Left") && count_running(&m, &m.source) == 0);
        CHECK(m.sim, sim_approve(m.source.sim, "Kafka", "c", "StartNodes"));
        await_return(&m);
}

static void test_no_host_of_a_frozen_source_is_ok_to_stop(void **state _unused_) {
        _cleanup_buf_ MrBuf text = {};
        _cleanup_move_ m;

        begin_daemons(&m, true, 3, 1);
        begin_clusters(&m, COMBINED);
        CHECK(m.sim, sim_user_may_stop(m.sim, m.sim->machines[1]));
        drive(&m, &m.target, "AwaitingFinish");
        _cleanup_(mr_tree_freep) MrTree *answer = sim_user_ok_to_stop(m.sim, m.sim->machines[1]);
        mr_json_write(answer, 0, &text);
        check(m.sim, strstr(mr_buf_text(&text), "handed over"), mr_buf_text(&text));
        finish(&m);
}

static void begin_again(Move *m) {
        m->is_annotated = false;
        mr_buf_done(&m->hand_over);
        memcpy(m->writers, (char[sizeof(m->writers)]){"S"}, sizeof(m->writers));
        finish(m);
}

static void test_a_hand_over_works_only_for_its_target(void **state _unused_) {
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        drive(&m, &m.target, "Copying");
        sim_delete(m.target.sim, "Kafka", "c");
        await_return(&m);
        CHECK(m.sim, !sim_is_stored(m.target.sim, "Kafka", "c"));
        apply_side(m.target.sim, COMBINED, true);
        run(&m, 300);
        CHECK(m.sim, count_running(&m, &m.target) == 0);
        CHECK(m.sim, status_says(&m.target, "the Secret c-hand-over cannot be used"));
        check_all_on(&m, &m.source);
        begin_again(&m);
}

static void bring_own_ca(Move *m) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        Pki pki = {arena, now_realtime_sec()};
        const Pem ca = pki_ca(&pki, "company", NULL);
        Sim *const daemons[] = {m->source.sim, m->target.sim};

        for (size_t i = 0; i < MR_ELEMENTS(daemons); i++) {
                sim_apply(daemons[i], pki_secret(&pki, "c-cluster-ca-cert", "ca.crt", ca.crt));
                sim_apply(daemons[i], pki_secret(&pki, "c-cluster-ca", "ca.key", ca.key));
        }
        m->fields = "clusterCa: {generateCertificateAuthority: false},";
}

static void begin_with_kept_claims(Move *m) {
        begin_clusters(m, COMBINED);
        run(m, 5);
        sim_patch(m->target.sim, "KafkaNodePool", "p10", "{spec: {storage: {deleteClaim: false}}}");
        drive(m, &m->target, "AwaitingFinish");
}

static void apply_beside_undone_claims(Move *m, bool joins) {
        _cleanup_buf_ MrBuf key = {};

        sim_delete(m->target.sim, "Kafka", "c");
        await_return(m);
        CHECK(m->sim, !sim_is_stored(m->target.sim, "Kafka", "c"));
        CHECK(m->sim, m->fields || !sim_secret(m->target.sim, "c-cluster-ca", "ca.key", &key));
        apply_kafka(m->target.sim, joins, m->fields ?: "");
        run(m, 120);
        CHECK(m->sim, is_in(&m->target, "Waiting") && count_running(m, &m->target) == 0);
        CHECK(m->sim, status_says(&m->target, "delete this Kafka, then its claims"));
}

/* The user's CA stays, so the nodes could connect to the source. */
static void test_the_claims_of_an_undone_target_start_no_node(void **state _unused_) {
        for (int is_into_pods = 0; is_into_pods < 2; is_into_pods++) {
                _cleanup_move_ m;
                begin_daemons(&m, is_into_pods, 0, 1);
                bring_own_ca(&m);
                begin_with_kept_claims(&m);
                apply_beside_undone_claims(&m, true);
                apply_beside_undone_claims(&m, false);
                CHECK(m.sim, sim_approve(m.target.sim, "Kafka", "c", "StartNodes"));
                run(&m, 10);
                sim_patch(m.target.sim, "Kafka", "c",
                          ANNOTATE("millrace.io/new-secrets", "'true'"));
                /* The nodes now join the source, so the invariants no longer hold. */
                sim_run(m.sim, 10 * SIM_SEC);
                assert_true(count_starts(m.sim, "c-p10-10") > 1);
        }
}

static void test_the_claims_of_a_finished_move_start_their_nodes_again(void **state _unused_) {
        for (int is_into_pods = 0; is_into_pods < 2; is_into_pods++) {
                _cleanup_move_ m;
                begin_daemons(&m, is_into_pods, 0, 1);
                begin_with_kept_claims(&m);
                finish(&m);
                m.sim->kafka->checks_service = false;
                sim_delete(m.target.sim, "Kafka", "c");
                run(&m, 300);
                CHECK(m.sim, count_running(&m, &m.target) == 0);
                apply_kafka(m.target.sim, true, "");
                run(&m, 120);
                CHECK(m.sim, count_running(&m, &m.target) == 3);
        }
}

static void test_the_claims_of_an_undone_target_block_the_next_move(void **state _unused_) {
        for (int is_into_pods = 0; is_into_pods < 2; is_into_pods++) {
                _cleanup_move_ m;
                begin_daemons(&m, is_into_pods, 0, 1);
                begin_with_kept_claims(&m);
                apply_beside_undone_claims(&m, true);
                sim_delete(m.target.sim, "Kafka", "c");
                run(&m, 30);
                CLUSTER_EACH(claim, "data-c-p10-10", "data-c-p10-11", "data-c-p10-12") {
                        if (is_into_pods)
                                sim_kubernetes_delete_claim(m.sim, *claim);
                        else
                                CHECK(m.sim, sim_discard(m.sim, *claim + strlen("data-")) == 0);
                        run(&m, 10);
                }
                apply_side(m.target.sim, COMBINED, true);
                begin_again(&m);
        }
}

static void test_a_malformed_annotation_freezes_nothing(void **state _unused_) {
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        CLUSTER_EACH(patch, ANNOTATE("millrace.io/hand-over", "'true'"),
                     ANNOTATE("millrace.io/hand-over", "eyJub2RlcyI6WzEse31dLCJrZXkiOjF9")) {
                sim_patch(m.source.sim, "Kafka", "c", *patch);
                run(&m, 60);
                CHECK(m.sim, is_in(&m.source, "Checking"));
                CHECK(m.sim, status_says(&m.source, "describes no target"));
        }
        sim_ask_restart(m.source.sim, "c-p0-1", "a test");
        run(&m, 60);
        CHECK(m.sim, count_starts(m.sim, "c-p0-1") == 2);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_a_cluster_moves_to_the_other_platform),
                cmocka_unit_test(test_the_record_of_revoked_certificates_moves_too),
                cmocka_unit_test(test_a_move_ends_although_both_daemons_keep_crashing),
                cmocka_unit_test(test_a_crash_around_each_phase_stops_neither_a_move_nor_an_undo),
                cmocka_unit_test(test_an_undo_brings_everything_back),
                cmocka_unit_test(test_the_source_takes_a_cluster_back_only_with_an_approval),
                cmocka_unit_test(test_a_take_back_names_the_topics_that_only_the_lost_target_has),
                cmocka_unit_test(test_a_blocker_keeps_the_source_from_freezing),
                cmocka_unit_test(test_the_check_names_old_certificates_and_too_little_room),
                cmocka_unit_test(test_the_check_refuses_zookeeper_and_a_static_quorum),
                cmocka_unit_test(test_the_check_estimates_the_copy_at_the_target_s_throttle),
                cmocka_unit_test(test_a_description_does_not_depend_on_a_password),
                cmocka_unit_test(test_a_deleted_source_stops_and_starts_again_only_with_approvals),
                cmocka_unit_test(test_no_host_of_a_frozen_source_is_ok_to_stop),
                cmocka_unit_test(test_a_hand_over_works_only_for_its_target),
                cmocka_unit_test(test_the_claims_of_an_undone_target_start_no_node),
                cmocka_unit_test(test_the_claims_of_a_finished_move_start_their_nodes_again),
                cmocka_unit_test(test_the_claims_of_an_undone_target_block_the_next_move),
                cmocka_unit_test(test_a_malformed_annotation_freezes_nothing),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
