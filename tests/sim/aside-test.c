/* A host sets the data of removed claims aside, and a user brings it back. */

#include "tenant-cluster.h"

#include "aside-host.h"
#include "sim/world/undelete.h"
#include "slips/slips.h"
#include "store/records.h"

#define DELETED "storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}"

static const char spec[] =
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\nspec:\n"
        "  kafka: {version: 3.9.1, replicas: 3, " DELETED ",\n"
        "    listeners: [{name: plain, port: 9092, type: internal, tls: false}]}\n"
        "  zookeeper: {replicas: 1, " DELETED "}\n";

static void run(Sim *sim, uint64_t sec) {
        sim_run(sim, sec * SIM_SEC);
        if (sim->violation)
                fail_msg("%s", sim->violation);
}

static void create(Sim *sim) {
        sim->in_deletion = false;
        sim_apply(sim, spec);
        run(sim, 40);
}

static Sim *begin(HostKind kind) {
        void *state;

        (void) set_up_empty(&state);
        Sim *sim = state;
        aside_host_begin(sim, kind);
        sim->may_delete_data = true;
        create(sim);
        assert_ready(sim, "Kafka", "c");
        return sim;
}

static void delete (Sim *sim) {
        sim->in_deletion = true;
        sim_delete(sim, "Kafka", "c");
        run(sim, 30);
}

static void assert_refused(Sim *sim, const char *name, const char *words) {
        _cleanup_error_ MrError err = {};

        assert_true(sim_undelete(sim, name, &err) < 0);
        assert_has(err.message, words);
}

static size_t n_secrets(Sim *sim) {
        _cleanup_(mr_tree_freep) MrTree *all = NULL;

        assert_true(store_secret_list(sim->store, NULL, &all, NULL) >= 0);
        return mr_tree_size(all);
}

/* What clients know the cluster by. */
static char *identity(Sim *sim) {
        _cleanup_buf_ MrBuf text = {};

        assert_true(sim_secret(sim, "c-cluster-ca-cert", "ca.crt", &text));
        assert_true(sim_secret(sim, "c-clients-ca-cert", "ca.crt", &text));
        return mr_buf_take(&text);
}

static char *id_on_disk(const Sim *sim) {
        return mr_strdup(mr_tree_get_string(
                mr_tree_get(mr_tree_get(sim->claims, "data-c-kafka-0"), "identity"), "cluster_id"));
}

static void a_deleted_cluster_comes_back_whole_despite_crashes(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(HOST_SETS_ASIDE);
        _cleanup_free_ char *before = identity(sim), *id = id_on_disk(sim);

        sim->in_deletion = true;
        sim_delete(sim, "Kafka", "c");
        for (int i = 0; sim_is_stored(sim, "Kafka", "c"); i++) {
                assert_true(i < 3000);
                sim->crash_after = sim->n_actions + 1;
                sim_run(sim, 10 * SIM_MSEC);
        }
        sim->crash_after = SIZE_MAX;
        run(sim, 60);
        assert_int_equal(mr_tree_size(sim->claims), 0);
        for (int i = 0; i < 3; i++) {
                aside_host()->restores_until = aside_host()->n_restored + 2;
                assert_true(sim_undelete(sim, "c", NULL) < 0);
                sim_crash(sim);
                run(sim, 1);
        }
        assert_int_equal(sim_undelete(sim, "c", NULL), 0);
        create(sim);
        assert_ready(sim, "Kafka", "c");
        _cleanup_free_ char *after = identity(sim), *same_id = id_on_disk(sim);
        assert_string_equal(after, before);
        assert_string_equal(same_id, id);
}

static void the_record_of_revoked_certificates_is_set_aside_with_its_ca(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(HOST_SETS_ASIDE);
        _cleanup_buf_ MrBuf record = {};

        put(sim, USER, "ann", "authentication: {type: tls}");
        run(sim, 10);
        sim_delete(sim, USER, "ann");
        run(sim, 10);
        delete (sim);
        assert_false(sim_secret(sim, "c-clients-ca-revoked", "users.json", &record));
        assert_int_equal(sim_undelete(sim, "c", NULL), 0);
        assert_true(sim_secret(sim, "c-clients-ca-revoked", "users.json", &record));
}

static void a_deleted_cluster_leaves_no_record_of_its_nodes(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(HOST_SETS_ASIDE);

        /* An earlier deletion has left this one. */
        assert_true(store_record_set(sim->store, MR_RECORD_RUN, "other", "n-0", "1", NULL) >= 0);
        delete (sim);
        for (MrRecordType type = 0; type < _MR_RECORD_TYPE_MAX; type++) {
                _cleanup_records_ StoreRecords left = {};
                assert_true(store_records(sim->store, (RecordQuery){type}, &left, NULL) >= 0);
                RECORD_EACH (record, left)
                        fail_msg("%s is left", record->key);
        }
}

static void a_new_cluster_takes_the_name_and_is_never_overwritten(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(HOST_SETS_ASIDE);
        _cleanup_free_ char *first = identity(sim);

        delete (sim);
        _cleanup_free_ char *id =
                mr_strdup(mr_tree_get_string(mr_tree_at(aside_host()->aside, 0), "id"));
        create(sim);
        assert_ready(sim, "Kafka", "c");
        _cleanup_free_ char *second = identity(sim);
        assert_string_not_equal(second, first);
        assert_refused(sim, "c", "nothing is restored over it");
        delete (sim);
        assert_refused(sim, "c", "more than once");
        assert_refused(sim, "d", "nothing that is set aside");
        assert_int_equal(sim_undelete(sim, id, NULL), 0);
        create(sim);
        _cleanup_free_ char *third = identity(sim);
        assert_string_equal(third, first);
}

static void discarding_the_wrong_restore_keeps_the_right_one(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(HOST_SETS_ASIDE);
        static const char *const nodes[] = {"c-kafka-0", "c-kafka-1", "c-kafka-2", "c-zookeeper-0"};
        _cleanup_free_ char *before = identity(sim);

        delete (sim);
        create(sim);
        delete (sim);
        _cleanup_free_ char *right = mr_strdup(
                                    mr_tree_get_string(mr_tree_at(aside_host()->aside, 0), "id")),
                            *wrong = mr_strdup(
                                    mr_tree_get_string(mr_tree_at(aside_host()->aside, 7), "id"));
        assert_true(sim_discard(sim, "c-kafka-0") < 0);
        assert_int_equal(sim_undelete(sim, wrong, NULL), 0);
        run(sim, 1);
        assert_refused(sim, right, "millctl delete-data -n default c-");
        for (size_t i = 0; i < MR_ELEMENTS(nodes); i++) {
                assert_int_equal(sim_discard(sim, nodes[i]), 0);
                run(sim, 1);
                assert_true(sim_discard(sim, nodes[i]) < 0); /* the user repeats the command */
        }
        assert_int_equal(mr_tree_size(aside_host()->aside), 4);
        assert_int_equal(sim_undelete(sim, right, NULL), 0);
        create(sim);
        assert_ready(sim, "Kafka", "c");
        _cleanup_free_ char *after = identity(sim);
        assert_string_equal(after, before);
}

static void a_discard_by_id_purges_only_that_data(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(HOST_SETS_ASIDE);
        _cleanup_free_ char *before = identity(sim);

        delete (sim);
        create(sim);
        delete (sim);
        _cleanup_free_ char *id =
                mr_strdup(mr_tree_get_string(mr_tree_at(aside_host()->aside, 7), "id"));
        assert_int_equal(sim_discard(sim, id), 0);
        run(sim, 1);
        assert_int_equal(sim_undelete(sim, "c", NULL), 0);
        _cleanup_free_ char *after = identity(sim);
        assert_string_equal(after, before);
}

/* The caller frees the entry. */
static MrTree *hide_aside(Sim *sim, const char *claim) {
        MrTree *all = aside_host()->aside, *hidden = NULL;

        for (size_t i = mr_tree_size(all); i-- > 0;)
                if (mr_streq(mr_tree_get_string(mr_tree_at(all, i), "claim"), claim)) {
                        hidden = mr_tree_copy(mr_tree_at(all, i));
                        mr_tree_remove_at(all, i);
                }
        sim_host_changed(sim);
        sim_crash(sim);
        run(sim, 1);
        return hidden;
}

static void a_node_whose_claim_was_purged_does_not_start_empty(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(HOST_SETS_ASIDE);

        delete (sim);
        mr_tree_free(hide_aside(sim, "data-c-kafka-1"));
        assert_int_equal(mr_tree_size(aside_host()->aside), 3);
        assert_int_equal(sim_undelete(sim, "c", NULL), 0);
        create(sim);
        assert_true(sim_node_is_up(sim_node(sim, "c-kafka-0")));
        assert_false(sim_node(sim, "c-kafka-1") && sim_node_is_up(sim_node(sim, "c-kafka-1")));
}

static bool is_up(Sim *sim, const char *node) {
        return sim_node(sim, node) && sim_node_is_up(sim_node(sim, node));
}

static void keep_warning(void *userdata, int r _unused_, const MrError *err _unused_,
                         const MrTree *answer) {
        mr_buf_puts(userdata, mr_tree_get_string(answer, "warning") ?: "");
}

static void an_undelete_names_the_claims_that_it_lacks_and_can_be_finished(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(HOST_SETS_ASIDE);
        _cleanup_free_ char *before = identity(sim);
        _cleanup_buf_ MrBuf warning = {};

        delete (sim);
        MrTree *away = hide_aside(sim, "data-c-kafka-1");
        assert_true(engine_undelete(sim->engine, "default", "c", keep_warning, &warning, NULL) >=
                    0);
        run(sim, 1);
        create(sim);
        assert_false(is_up(sim, "c-kafka-1"));
        mr_tree_append(aside_host()->aside, away);
        sim_host_changed(sim);
        run(sim, 5);
        assert_int_equal(sim_undelete(sim, "c", NULL), 0);
        run(sim, 60);
        assert_ready(sim, "Kafka", "c");
        assert_has(mr_buf_text(&warning), "data-c-kafka-1");
        _cleanup_free_ char *after = identity(sim);
        assert_string_equal(after, before);
}

static void a_cluster_that_is_applied_over_its_old_data_starts_and_warns(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(HOST_SETS_ASIDE);

        delete (sim);
        create(sim);
        assert_ready(sim, "Kafka", "c");
        assert_event(sim, "Kafka", "c",
                     mr_tree_get_string(mr_tree_at(aside_host()->aside, 0), "id"));
}

/* Broker 2 had the only replica of the topic "single". It is removed, and wanted again. */
static Slip remove_and_add_broker(void) {
        const SlipCluster *one = slip_clusters;

        while (!mr_streq(one->name, "hosts-static"))
                one++;
        Slip slip = slip_set_up(one, 1);
        Sim *sim = slip.sim;
        mr_tree_set_bool(aside_host_begin(sim, HOST_SETS_ASIDE)->full, "data-c-brokers-2", true);
        sim_kafka_disk(sim, "c-brokers-2", 0)->is_given_up = true;
        slip_play(&slip, "set Kafka/c metadata.annotations[\"strimzi.io/skip-broker-scaledown-check"
                         "\"]=\"true\"; set KafkaNodePool/brokers spec.replicas=2");
        run(sim, 30);
        assert_int_equal(mr_tree_size(aside_host()->aside), 1);
        slip_play(&slip, "set KafkaNodePool/brokers spec.replicas=3");
        assert_false(is_up(sim, "c-brokers-2"));
        assert_has(stored(sim, "Kafka", "c", "status.verdict.state"), "Offline");
        assert_event(sim, "Kafka", "c", "millctl undelete c-brokers-2");
        return slip;
}

static void a_broker_waits_for_the_only_replica_that_is_set_aside(void **state _unused_) {
        _cleanup_(slip_done) Slip slip = remove_and_add_broker();

        assert_int_equal(sim_undelete(slip.sim, "c-brokers-2", NULL), 0);
        run(slip.sim, 60);
        assert_ready(slip.sim, "Kafka", "c");
        assert_int_equal(mr_tree_size(aside_host()->aside), 0);
}

static void a_broker_starts_without_its_set_aside_data_on_request(void **state _unused_) {
        _cleanup_(slip_done) Slip slip = remove_and_add_broker();

        assert_int_equal(sim_renew(slip.sim, "c-brokers-2"), 0);
        run(slip.sim, 60);
        assert_true(is_up(slip.sim, "c-brokers-2"));
        assert_int_equal(mr_tree_size(aside_host()->aside), 1);
}

static void the_cas_go_when_their_data_is_gone_and_its_time_is_over(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(HOST_SETS_ASIDE);

        delete (sim);
        assert_int_equal(n_secrets(sim), 4);
        /* As when the disk is not mounted. */
        while (mr_tree_size(aside_host()->aside) > 0)
                mr_tree_remove_at(aside_host()->aside, 0);
        sim_host_changed(sim);
        run(sim, 30);
        assert_int_equal(n_secrets(sim), 4);
        run(sim, 600);
        sim_crash(sim);
        run(sim, 1);
        assert_int_equal(n_secrets(sim), 0);
}

static void a_discard_of_kept_storage_sets_nothing_aside(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(HOST_SETS_ASIDE);
        static const char *const nodes[] = {"c-kafka-0", "c-kafka-1", "c-kafka-2", "c-zookeeper-0"};

        mr_tree_set_bool(aside_host()->full, "data-c-kafka-0", true);
        delete (sim);
        assert_int_equal(sim_undelete(sim, "c", NULL), 0);
        for (size_t i = 0; i < MR_ELEMENTS(nodes); i++) {
                assert_int_equal(sim_discard(sim, nodes[i]), 0);
                run(sim, 1);
        }
        assert_int_equal(mr_tree_size(sim->claims) + mr_tree_size(aside_host()->aside), 0);
        assert_int_equal(n_secrets(sim), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_deleted_cluster_comes_back_whole_despite_crashes),
                cmocka_unit_test(a_deleted_cluster_leaves_no_record_of_its_nodes),
                cmocka_unit_test(a_new_cluster_takes_the_name_and_is_never_overwritten),
                cmocka_unit_test(discarding_the_wrong_restore_keeps_the_right_one),
                cmocka_unit_test(the_record_of_revoked_certificates_is_set_aside_with_its_ca),
                cmocka_unit_test(a_discard_by_id_purges_only_that_data),
                cmocka_unit_test(a_node_whose_claim_was_purged_does_not_start_empty),
                cmocka_unit_test(an_undelete_names_the_claims_that_it_lacks_and_can_be_finished),
                cmocka_unit_test(a_cluster_that_is_applied_over_its_old_data_starts_and_warns),
                cmocka_unit_test(a_broker_waits_for_the_only_replica_that_is_set_aside),
                cmocka_unit_test(a_broker_starts_without_its_set_aside_data_on_request),
                cmocka_unit_test(the_cas_go_when_their_data_is_gone_and_its_time_is_over),
                cmocka_unit_test(a_discard_of_kept_storage_sets_nothing_aside),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
