/* JBOD volumes are added, emptied, removed and lost. world/volumes.c checks that each copy is
 * throttled, and that no broker runs without a directory that has a replica. */

#include "approvals.h"
#include "tenant-cluster.h"

#include "aside-host.h"
#include "kafka/trees.h"
#include "several-hosts.h"
#include "sim/world/replicas.h"

#define MIB (INT64_C(1) << 20)
#define N_BROKERS 3

static void assert_safe(Sim *sim) {
        if (!sim->violation)
                return;
        fputs(mr_buf_text(&sim->trace) + (sim->trace.size > 3000 ? sim->trace.size - 3000 : 0),
              stderr);
        fail_msg("%s", sim->violation);
}

static void run(Sim *sim, uint64_t sec) {
        sim_run(sim, sec * SIM_SEC);
        assert_safe(sim);
}

/* Each digit is a volume. Those from 5 on keep their claims. */
static char *pool_yaml(const char *ids) {
        _cleanup_buf_ MrBuf list = {};

        for (; *ids; ids++)
                mr_buf_printf(&list,
                              "{id: %c, type: persistent-claim, size: 1Gi, deleteClaim: %s},", *ids,
                              *ids < '5' ? "true" : "false");
        return mr_strf(
                "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"
                "metadata: {name: b, labels: {strimzi.io/cluster: c}}\n"
                "spec: {replicas: 3, roles: [broker], storage: {type: jbod, volumes: [%s]}}\n",
                mr_buf_text(&list));
}

static void set_volumes(Sim *sim, const char *ids) {
        _cleanup_free_ char *yaml = pool_yaml(ids);

        sim_apply(sim, yaml);
}

static Sim *begin(const char *ids) {
        void *state;

        (void) set_up_empty(&state);
        Sim *sim = state;
        sim->may_delete_data = true;
        set_volumes(sim, ids);
        apply_pool(sim, "v", "controller", 1, 256);
        sim_apply(sim, "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\n"
                       "spec: {kafka: {version: 4.3.1, listeners: [{name: plain, port: 9092, type: "
                       "internal, tls: false}]}}\n");
        must_settle(sim, 300);
        sim_add_topic(sim, (SimTopic){"orders", 4, 3, 100 * MIB});
        sim_add_topic(sim, (SimTopic){"single", 6, 1, MIB});
        run(sim, 61);
        return sim;
}

static void annotate(Sim *sim, const char *pair) {
        _cleanup_free_ char *patch = mr_strf("metadata: {annotations: {millrace.io/%s}}", pair);

        sim_patch(sim, "Kafka", "c", patch);
}

static const char *phase(Sim *sim) {
        return stored(sim, "Kafka", "c", "status.procedure.phase");
}

static int64_t n_started(const Sim *sim) {
        return mr_tree_get_int(sim->replicas, "started", 0);
}

static void assert_says(MrTree *take_tree, const char *words) {
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(take_tree, 0, &text);
        mr_tree_free(take_tree);
        assert_has(mr_buf_text(&text), words);
}

static void assert_idle(Sim *sim) {
        for (int id = 0; id < N_BROKERS; id++)
                assert_int_equal(sim_count_copies(sim, id), 0);
        MR_TREE_EACH_IN (rates, sim->replicas, "disk_rates")
                assert_int_equal(mr_tree_size(rates), 0);
}

static void assert_ends_with(Sim *sim, const char *ids) {
        must_settle(sim, 900);
        run(sim, 5);
        assert_idle(sim);
        assert_string_equal(phase(sim), "");
        for (int id = 0; id < N_BROKERS; id++)
                for (int volume = 0; volume < 6; volume++) {
                        _cleanup_free_ char *claim = mr_strf("data-%d-c-b-%d", volume, id);
                        bool is_wanted = strchr(ids, '0' + volume);
                        assert_true(is_wanted || sim_count_on_volume(sim, id, volume) == 0);
                        assert_true(volume == 5 || is_wanted == !!mr_tree_get(sim->claims, claim));
                }
}

static Sim *begin_slow_removal(void) {
        Sim *sim = begin("01");

        annotate(sim, "replication-throttle: 1Mi");
        set_volumes(sim, "0");
        run(sim, 20);
        assert_int_equal(sim_count_copies(sim, 0), 2);
        return sim;
}

static void dropped_volumes_are_emptied_and_their_claims_follow_the_spec(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin("015");

        set_volumes(sim, "0");
        assert_ends_with(sim, "0");
        assert_int_equal(n_started(sim), 12);
        assert_non_null(mr_tree_get(sim->claims, "data-5-c-b-0"));
        assert_false(is_told(sim, "Flapping", ""));
        set_volumes(sim, "015");
        assert_ends_with(sim, "015");
}

/* Crashes after each write to Kafka or the host, and after each change of the phase. */
static void crash_until_done(Sim *sim, MrBuf *phases) {
        for (int i = 0; !mr_ends_with(mr_buf_text(phases), "Planning  "); i++) {
                if (i == 20000)
                        violated_with_plan(sim, mr_buf_text(phases));
                assert_safe(sim);
                sim->crash_after = sim->n_actions + 1;
                sim_run(sim, 10 * SIM_MSEC);
                assert_false(sim_count_copies(sim, 0) && sim_count_copies(sim, 1));
                _cleanup_free_ char *now = mr_strf(" %s ", phase(sim));
                if (mr_ends_with(mr_buf_text(phases), now) || (phases->size == 0 && !*phase(sim)))
                        continue;
                mr_buf_puts(phases, now + (phases->size > 0));
                sim_crash(sim);
        }
        sim->crash_after = SIZE_MAX;
}

static void a_volume_is_replaced_broker_by_broker_despite_crashes(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin("0");
        _cleanup_buf_ MrBuf phases = {};

        set_volumes(sim, "1");
        crash_until_done(sim, &phases);
        assert_has(phases.data, " Planning Throttling Moving Cleaning Planning Throttling ");
        assert_ends_with(sim, "1");
        assert_int_equal(n_started(sim), 18);
}

static void a_copy_that_hangs_is_reported_and_a_slow_one_is_not(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_slow_removal();
        const char *message = "status.conditions[Reconciling].message";

        mr_tree_set_int(sim->replicas, "stalled_pid", sim_node(sim, "c-b-0")->pid);
        annotate(sim, "replication-throttle: 100Ki");
        run(sim, 130);
        assert_has(stored(sim, "Kafka", "c", message), "moving partitions at up to ");
        annotate(sim, "replication-throttle: 50Mi");
        run(sim, 30);
        assert_has(stored(sim, "Kafka", "c", message), "c-b-0 has not switched to a complete copy");
        annotate(sim, "procedure: cancel");
        run(sim, 30);
        assert_idle(sim);
}

static void a_volume_that_returns_cancels_the_copies_despite_crashes(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_slow_removal();
        _cleanup_buf_ MrBuf phases = {};

        assert_has(stored(sim, "Kafka", "c", "status.conditions[Reconciling].message"),
                   " MiB of 603.0 MiB done");
        set_volumes(sim, "01");
        crash_until_done(sim, &phases);
        assert_has(phases.data, " Cancelling Cleaning ");
        assert_ends_with(sim, "01");
        assert_int_equal(sim_count_on_volume(sim, 0, 1), 2);
}

static void copies_end_before_their_target_is_full(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_slow_removal();

        mr_tree_set_int(sim->replicas, "usable", 120 * MIB);
        run(sim, 20);
        assert_idle(sim);
        assert_says(sim_plan(sim, "Kafka", "c"), "volumes of c-b-0 have too little space");
        mr_tree_remove(sim->replicas, "usable");
        annotate(sim, "replication-throttle: null");
        run(sim, 61);
        assert_ends_with(sim, "0");
}

static void a_preview_of_a_replaced_volume_shows_the_bytes(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin("0");
        _cleanup_free_ char *yaml = pool_yaml("1");

        assert_says(sim_preview(sim, yaml), "GiB to other volumes: 402.0 MiB on c-b-0, ");
        assert_ends_with(sim, "0");
}

static Sim *drop_volume_without_record(void) {
        Sim *sim = begin("01");

        annotate(sim, "scale-down: manual");
        set_volumes(sim, "0");
        run(sim, 30);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        mr_tree_remove(status, "specifiedVolumes");
        assert_int_equal(store_update_status(sim->store, "Kafka", "default", "c", status, 0, NULL),
                         1);
        sim_crash(sim);
        annotate(sim, "scale-down: null");
        run(sim, 90);
        assert_int_equal(n_started(sim), 0);
        return sim;
}

static void a_removal_without_a_record_can_be_approved(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = drop_volume_without_record();

        assert_true(sim_approve(sim, "Kafka", "c", "EmptyVolume"));
        run(sim, 10);
        assert_ends_with(sim, "01");
        assert_int_equal(sim_count_on_volume(sim, 2, 1), 0);
}

static void a_removal_from_before_the_upgrade_waits_and_keeps_its_claims(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = drop_volume_without_record();

        assert_says(sim_plan(sim, "Kafka", "c"), "millrace.io/scale-down=automatic");
        annotate(sim, "scale-down: automatic");
        assert_ends_with(sim, "01");
        assert_int_equal(sim_count_on_volume(sim, 2, 1), 0);
}

static void a_missing_volume_is_dropped_only_after_renew(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin("01");

        sim_node_down(sim, sim_node(sim, "c-b-1"), SIM_FAILED);
        sim_lose_disk(sim, "data-1-c-b-1", true);
        run(sim, 5);
        set_volumes(sim, "0");
        run(sim, 90);
        assert_false(sim_node_is_up(sim_node(sim, "c-b-1")));
        assert_says(sim_plan(sim, "Kafka", "c"), "data-1-c-b-1 has lost its data");
        MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                mr_tree_remove(mr_tree_get(partition, "dirs"), "1");
        assert_int_equal(sim_renew(sim, "c-b-1"), 0);
        assert_ends_with(sim, "0");
}

static void a_partition_that_is_created_during_a_removal_moves_too(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_slow_removal();

        sim_add_topic(sim, (SimTopic){"late", 3, 1, MIB});
        run(sim, 2);
        assert_int_equal(sim_count_on_volume(sim, 0, 1), 3);
        annotate(sim, "replication-throttle: null");
        assert_ends_with(sim, "0");
}

static bool has_claim(const Sim *sim, const char *name) {
        return mr_tree_get(sim->claims, name) != NULL;
}

/* Runs until the broker's process is told to end. It then has a partition that no view showed. */
static MrTree *create_at_stop(Sim *sim, const char *name, bool crashes) {
        int id = sim_node(sim, name)->id;

        for (int i = 0; sim_node(sim, name) && !sim_node(sim, name)->by_us; i++) {
                assert_true(i < 300000);
                sim_run(sim, SIM_MSEC);
        }
        sim_add_topic(sim, (SimTopic){"late", 1, 1, MIB});
        MrTree *all = mr_tree_get(sim->replicas, "partitions"),
               *on = mr_tree_set(mr_tree_element(all, "topic", "late"), "on", mr_tree_new_list());
        mr_tree_append(on, mr_tree_new_int(id));
        if (crashes)
                sim_crash(sim);
        run(sim, 90);
        return on;
}

static Sim *drop_volume_with_records(HostKind kind, bool crashes) {
        Sim *sim = begin("01");

        mr_tree_set_bool(aside_host_begin(sim, kind)->full, "data-1-c-b-0", true);
        set_volumes(sim, "0");
        create_at_stop(sim, "c-b-0", crashes);
        assert_false(has_claim(sim, "data-1-c-b-1") || has_claim(sim, "data-1-c-b-2"));
        return sim;
}

static void a_dropped_volume_with_records_stays_until_an_approval(void **state _unused_) {
        for (int crashes = 0; crashes < 2; crashes++) {
                _cleanup_(sim_freep) Sim *sim = drop_volume_with_records(HOST_READS, crashes);
                assert_true(has_claim(sim, "data-1-c-b-0"));
                assert_says(sim_status(sim, "Kafka", "c"),
                            "claim data-1-c-b-0 is kept: it is not empty");
                assert_true(sim_approve(sim, "Kafka", "c", "DeleteClaim"));
                assert_ends_with(sim, "0");
        }
}

static void a_host_sets_a_dropped_volume_with_records_aside_and_warns(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = drop_volume_with_records(HOST_SETS_ASIDE, false);

        assert_ends_with(sim, "0");
        assert_says(sim_status(sim, "Kafka", "c"), "claim data-1-c-b-0 was not empty");
}

static void discard_claim_does_not_release_a_later_claim_of_that_name(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = drop_volume_with_records(HOST_READS, false);

        annotate(sim, "discard-claim: data-1-c-b-1");
        run(sim, 30);
        assert_true(has_claim(sim, "data-1-c-b-0"));
        annotate(sim, "discard-claim: data-1-c-b-0");
        assert_ends_with(sim, "0");
        set_volumes(sim, "01");
        assert_ends_with(sim, "01");
        sim_crash(sim);
        set_volumes(sim, "0");
        run(sim, 120);
        assert_false(has_claim(sim, "data-1-c-b-1"));
        assert_string_equal(sim_approval(sim, "Kafka", "c", "DeleteClaim", "subject"),
                            "data-1-c-b-0");
        assert_true(has_claim(sim, "data-1-c-b-0"));
}

static void a_claim_that_the_last_version_kept_outlasts_the_upgrade(void **state _unused_) {
        static const char *const states[] = {"Kept", "Unknown", "bec7c5b4c8f99"};

        for (size_t i = 0; i < MR_ELEMENTS(states); i++) {
                _cleanup_(sim_freep) Sim *sim = drop_volume_with_records(HOST_READS, false);
                _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
                mr_tree_set_string(mr_tree_need_map(status, "droppedClaims"), "data-1-c-b-0",
                                   states[i]);
                assert_int_equal(
                        store_update_status(sim->store, "Kafka", "default", "c", status, 0, NULL),
                        1);
                aside_host()->kind = HOST_SETS_ASIDE;
                sim_crash(sim);
                run(sim, 60);
                assert_true(has_claim(sim, "data-1-c-b-0"));
                assert_true(sim_approve(sim, "Kafka", "c", "DeleteClaim"));
                assert_ends_with(sim, "0");
        }
}

static void a_removed_brokers_claim_goes_unasked_only_if_it_was_read(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin("0");

        aside_host_begin(sim, HOST_READS)->unread = "data-0-c-b-4";
        sim_patch(sim, "KafkaNodePool", "b", "spec: {replicas: 5}");
        must_settle(sim, 300);
        run(sim, 2);
        sim_patch(sim, "KafkaNodePool", "b", "spec: {replicas: 3}");
        run(sim, 90);
        assert_false(has_claim(sim, "data-0-c-b-5"));
        assert_has(sim_approval(sim, "Kafka", "c", "DeleteClaim", "loss"),
                   "data-0-c-b-4 would be deleted, and it may have data");
        assert_true(has_claim(sim, "data-0-c-b-4"));
}

static void a_partition_created_just_before_a_broker_leaves_keeps_its_claim(void **state _unused_) {
        for (int crashes = 0; crashes < 2; crashes++) {
                _cleanup_(sim_freep) Sim *sim = begin("0");
                sim_patch(sim, "KafkaNodePool", "b", "spec: {replicas: 4}");
                must_settle(sim, 300);
                run(sim, 2);
                sim_patch(sim, "KafkaNodePool", "b", "spec: {replicas: 3}");
                create_at_stop(sim, "c-b-4", crashes);
                assert_true(has_claim(sim, "data-0-c-b-4"));
                assert_says(sim_status(sim, "Kafka", "c"),
                            "is gone, but it hosts 1 partition of late");
                sim_patch(sim, "KafkaNodePool", "b", "spec: {replicas: 4}");
                must_settle(sim, 300);
                assert_int_equal(sim->n_data_removed, 0);
                sim_patch(sim, "KafkaNodePool", "b", "spec: {replicas: 3}");
                assert_ends_with(sim, "0");
                assert_int_equal(n_started(sim), 1);
                assert_false(has_claim(sim, "data-0-c-b-4"));
        }
}

static void random_volumes_crashes_and_failures_lose_no_replica(void **state _unused_) {
        static const char *const sets[] = {"0", "01", "1", "12", "2", "012"};

        for (uint64_t seed = 0; seed < (getenv("MILLRACE_QUICK") ? 2 : 12); seed++) {
                _cleanup_(sim_freep) Sim *sim = begin("01");
                sim->random = seed;
                sim->apply_fails = sim->look_fails = 15;
                for (int i = 0; i < 30; i++) {
                        if (sim_chance(sim, 25))
                                set_volumes(sim, sets[sim_random(sim, MR_ELEMENTS(sets))]);
                        if (sim_chance(sim, 40))
                                sim_crash(sim);
                        if (sim_count_copies(sim, 0) > 0 && sim_chance(sim, 20))
                                sim_node_down(sim, sim_node(sim, "c-b-0"), SIM_FAILED);
                        run(sim, sim_random(sim, 6));
                }
                sim->apply_fails = sim->look_fails = 0;
                set_volumes(sim, "3");
                assert_ends_with(sim, "3");
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(dropped_volumes_are_emptied_and_their_claims_follow_the_spec),
                cmocka_unit_test(a_volume_is_replaced_broker_by_broker_despite_crashes),
                cmocka_unit_test(a_copy_that_hangs_is_reported_and_a_slow_one_is_not),
                cmocka_unit_test(a_volume_that_returns_cancels_the_copies_despite_crashes),
                cmocka_unit_test(copies_end_before_their_target_is_full),
                cmocka_unit_test(a_preview_of_a_replaced_volume_shows_the_bytes),
                cmocka_unit_test(a_removal_from_before_the_upgrade_waits_and_keeps_its_claims),
                cmocka_unit_test(a_removal_without_a_record_can_be_approved),
                cmocka_unit_test(a_missing_volume_is_dropped_only_after_renew),
                cmocka_unit_test(a_partition_that_is_created_during_a_removal_moves_too),
                cmocka_unit_test(a_dropped_volume_with_records_stays_until_an_approval),
                cmocka_unit_test(a_host_sets_a_dropped_volume_with_records_aside_and_warns),
                cmocka_unit_test(discard_claim_does_not_release_a_later_claim_of_that_name),
                cmocka_unit_test(a_claim_that_the_last_version_kept_outlasts_the_upgrade),
                cmocka_unit_test(a_removed_brokers_claim_goes_unasked_only_if_it_was_read),
                cmocka_unit_test(a_partition_created_just_before_a_broker_leaves_keeps_its_claim),
                cmocka_unit_test(random_volumes_crashes_and_failures_lose_no_replica),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
