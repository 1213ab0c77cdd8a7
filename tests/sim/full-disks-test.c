/* Volumes fill up, fail and get room again. world/volumes.c behaves as Kafka does in
 * hosts/full-disk.sh. */

#include "tenant-cluster.h"

#include "kafka/trees.h"
#include "several-hosts.h"
#include "sim/world/replicas.h"
#include "sim/world/undelete.h"

#define MIB (INT64_C(1) << 20)
#define GIB (INT64_C(1) << 30)

static void run(Sim *sim, uint64_t sec) {
        sim_run(sim, sec * SIM_SEC);
        if (sim->violation)
                fail_msg("%s", sim->violation);
}

static Sim *begin(int n_brokers, const char *version) {
        _cleanup_free_ char *yaml = mr_strf(
                "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"
                "metadata: {name: b, labels: {strimzi.io/cluster: c}}\n"
                "spec: {replicas: %d, roles: [broker], storage: {type: jbod, volumes: [\n"
                "  {id: 0, type: persistent-claim, size: 1Gi},\n"
                "  {id: 1, type: persistent-claim, size: 1Gi}]}}\n"
                "---\napiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\n"
                "spec: {cruiseControl: {}, kafka: {version: %s, listeners: [{name: plain, port: "
                "9092, type: internal, tls: false}]}}\n",
                n_brokers, version);
        void *state;

        (void) set_up_empty(&state);
        Sim *sim = state;
        apply_pool(sim, "v", "controller", 1, 256);
        sim_apply(sim, yaml);
        must_settle(sim, 300);
        sim_add_topic(sim, (SimTopic){"orders", 8, 3, 100 * MIB});
        run(sim, 61);
        return sim;
}

static void assert_status(Sim *sim, const char *words, bool has) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(status, 0, &text);
        if (!!strstr(mr_buf_text(&text), words) != has)
                fail_msg("\"%s\" is %s %s", words, has ? "not in" : "in", mr_buf_text(&text));
}

/* As the host reports it. */
static void set_free(Sim *sim, const char *claim, int64_t bytes) {
        MrTree *space = mr_tree_need_map(mr_tree_get(sim->claims, claim), "space");

        mr_tree_set_int(space, "size", 100 * GIB);
        mr_tree_set_int(space, "free", bytes);
        sim_host_changed(sim);
}

static void fill(Sim *sim, const char *node) {
        _cleanup_free_ char *claim = mr_strf("data-1-%s", node);

        set_free(sim, claim, 0);
        sim_fail_volume(sim, node, 1);
}

static int pid_of(Sim *sim, const char *node) {
        return sim_node(sim, node)->pid;
}

static size_t n_restarts(const Sim *sim, const char *node) {
        _cleanup_free_ char *words = mr_strf("%s stops, and starts again", node);
        size_t n = 0;

        for (const char *at = mr_buf_text(&sim->trace); (at = strstr(at, words)); at++)
                n++;
        return n;
}

static void a_full_volume_is_named_and_its_broker_restarts_once_with_room(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(3, "4.3.1");

        mr_tree_set_int(mr_tree_get(sim->claims, "data-1-c-b-1"), "reserve", GIB);
        fill(sim, "c-b-1");
        run(sim, 90);
        assert_status(sim, "volume 1 of c-b-1 is full and offline", true);
        assert_status(sim, "millctl free-reserve c-b-1", true);
        set_free(sim, "data-1-c-b-1", 30 * MIB);
        run(sim, 90);
        assert_int_equal(n_restarts(sim, "c-b-1"), 0);
        set_free(sim, "data-1-c-b-1", GIB);
        sim_crash(sim);
        run(sim, 90);
        must_settle(sim, 300);
        assert_int_equal(n_restarts(sim, "c-b-1"), 1);
        assert_int_equal(n_restarts(sim, "c-b-0") + n_restarts(sim, "c-b-2"), 0);
        assert_status(sim, "volume 1 of", false);
        assert_status(sim, "brokerFaults", false);
}

static void a_volume_that_fails_with_room_causes_no_restart(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(3, "4.3.1");

        fill(sim, "c-b-1");
        run(sim, 90);
        set_free(sim, "data-1-c-b-1", 50 * GIB);
        run(sim, 90);
        sim_fail_volume(sim, "c-b-1", 1);
        run(sim, 120);
        assert_int_equal(n_restarts(sim, "c-b-1"), 1);
        assert_status(sim, "volume 1 of c-b-1 is offline", true);
}

static void a_volume_that_stayed_online_while_full_causes_no_restart(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(3, "4.3.1");

        set_free(sim, "data-1-c-b-1", 0);
        run(sim, 90);
        assert_status(sim, "volume 1 of c-b-1 is full;", true);
        set_free(sim, "data-1-c-b-1", 50 * GIB);
        run(sim, 90);
        sim_fail_volume(sim, "c-b-1", 1);
        run(sim, 120);
        assert_int_equal(n_restarts(sim, "c-b-1"), 0);
        assert_status(sim, "volume 1 of c-b-1 is offline", true);
}

static void a_volume_of_unknown_fill_returns_when_its_claim_has_grown(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(3, "4.3.1");

        mr_tree_set_int(mr_tree_get(sim->claims, "data-1-c-b-1"), "capacity", GIB);
        sim_host_changed(sim);
        sim_fail_volume(sim, "c-b-1", 1);
        run(sim, 90);
        assert_status(sim, "if it is full, raise the size of its storage", true);
        assert_int_equal(n_restarts(sim, "c-b-1"), 0);
        mr_tree_set_int(mr_tree_get(sim->claims, "data-1-c-b-1"), "capacity", 2 * GIB);
        sim_host_changed(sim);
        run(sim, 90);
        assert_int_equal(n_restarts(sim, "c-b-1"), 1);
}

/* Replicas grow alike, so their volumes fill up together. */
static void brokers_whose_volumes_filled_together_all_return(void **state _unused_) {
        static const char *const nodes[] = {"c-b-0", "c-b-1", "c-b-2"};
        _cleanup_(sim_freep) Sim *sim = begin(3, "4.3.1");

        for (size_t i = 0; i < MR_ELEMENTS(nodes); i++)
                fill(sim, nodes[i]);
        run(sim, 90);
        set_free(sim, "data-1-c-b-0", GIB);
        set_free(sim, "data-1-c-b-1", GIB);
        set_free(sim, "data-1-c-b-2", GIB);
        run(sim, 300);
        for (size_t i = 0; i < MR_ELEMENTS(nodes); i++)
                assert_int_equal(n_restarts(sim, nodes[i]), 1);
        must_settle(sim, 300);
}

static void the_restart_waits_for_partitions_that_its_other_volume_serves(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(3, "4.3.1");

        fill(sim, "c-b-1");
        sim_fail_volume(sim, "c-b-2", 0);
        run(sim, 90);
        set_free(sim, "data-1-c-b-1", GIB);
        run(sim, 90);
        assert_int_equal(n_restarts(sim, "c-b-1"), 0);
        assert_status(sim, "volume 1 of c-b-1 has room again", true);
        sim_node_restart(sim, sim_node(sim, "c-b-2"), SIM_SEC);
        run(sim, 120);
        assert_int_equal(n_restarts(sim, "c-b-1"), 1);
}

/* Kafka does not start with a full volume, so the other volume would go offline too. */
static void a_requested_restart_waits_until_the_full_volume_has_room(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(3, "4.3.1");
        _cleanup_buf_ MrBuf text = {};

        fill(sim, "c-b-1");
        run(sim, 90);
        sim_ask_restart(sim, "c-b-1", "a test");
        run(sim, 90);
        set_free(sim, "data-1-c-b-1", 30 * MIB);
        run(sim, 90);
        assert_int_equal(n_restarts(sim, "c-b-1"), 0);
        _cleanup_(mr_tree_freep) MrTree *described = sim_describe(sim, "Kafka", "c");
        mr_json_write(described, 0, &text);
        assert_non_null(strstr(mr_buf_text(&text), "is full, and the broker would not start"));
        set_free(sim, "data-1-c-b-1", 64 * MIB);
        run(sim, 90);
        must_settle(sim, 300);
        assert_int_equal(n_restarts(sim, "c-b-1"), 1);
}

static void a_full_volume_does_not_keep_a_stopped_broker_down(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(3, "4.3.1");

        fill(sim, "c-b-1");
        run(sim, 90);
        int pid = pid_of(sim, "c-b-1");
        sim_node_down(sim, sim_node(sim, "c-b-1"), SIM_FAILED);
        sim_ask_restart(sim, "c-b-1", "a test");
        run(sim, 90);
        assert_true(sim_node_answers(sim_node(sim, "c-b-1")));
        assert_int_not_equal(pid_of(sim, "c-b-1"), pid);
}

static void a_full_volume_does_not_block_a_discard(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(3, "4.3.1");

        fill(sim, "c-b-1");
        run(sim, 90);
        int pid = pid_of(sim, "c-b-1");
        sim->discarded = "c-b-1";
        assert_int_equal(sim_discard(sim, "c-b-1"), 0);
        run(sim, 120);
        assert_int_not_equal(pid_of(sim, "c-b-1"), pid);
        assert_status(sim, "is full", false);
}

static void free_reserve_says_that_the_reserve_is_already_freed(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(3, "4.3.1");
        _cleanup_error_ MrError freed = {}, kept = {};

        mr_tree_set_int(mr_tree_get(sim->claims, "data-0-c-b-1"), "reserve", GIB);
        set_free(sim, "data-0-c-b-1", 50 * GIB);
        set_free(sim, "data-1-c-b-1", 5 * GIB);
        run(sim, 5);
        assert_true(sim_free_reserve(sim, "c-b-1", &freed) < 0);
        assert_non_null(strstr(freed.message, "data-1-c-b-1 is already freed"));
        mr_tree_set_int(mr_tree_get(sim->claims, "data-1-c-b-1"), "reserve", GIB);
        sim_host_changed(sim);
        run(sim, 5);
        assert_true(sim_free_reserve(sim, "c-b-1", &kept) < 0);
        assert_non_null(strstr(kept.message, "no reserve is freed"));
}

static void shrink_to_three(Sim *sim) {
        sim_patch(sim, "KafkaNodePool", "b", "spec: {replicas: 3}");
        for (int sec = 0; sec < 150 && sim_node(sim, "c-b-3"); sec += 10)
                run(sim, 10);
}

static void new_replicas_go_to_the_volume_with_room(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(4, "4.3.1");

        for (int id = 0; id < 3; id++)
                sim_limit_volume(sim, id, 1, 50 * MIB);
        shrink_to_three(sim);
        assert_null(sim_node(sim, "c-b-3"));
        for (int id = 0; id < 3; id++)
                assert_int_equal(sim_count_on_volume(sim, id, 0), 5);
        assert_int_equal(mr_tree_get_int(sim->replicas, "started", 0), 6);
}

static void new_replicas_spread_over_equal_volumes(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(4, "4.3.1");

        shrink_to_three(sim);
        for (int id = 0; id < 3; id++)
                assert_int_equal(sim_count_on_volume(sim, id, 0), 4);
}

static void a_topic_with_a_very_long_name_moves_too(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(4, "4.3.1");
        _cleanup_free_ char *name = mr_strf("t%0213d", 0);

        sim_add_topic(sim, (SimTopic){name, 4, 1, MIB});
        run(sim, 2);
        shrink_to_three(sim);
        assert_null(sim_node(sim, "c-b-3"));
}

static void a_replica_that_fits_only_the_sum_of_the_volumes_stays(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(4, "4.3.1");

        sim_add_topic(sim, (SimTopic){"large", 4, 1, 10 * GIB});
        run(sim, 2);
        for (int i = 0; i < 6; i++)
                sim_limit_volume(sim, i / 2, i % 2, 8 * GIB);
        shrink_to_three(sim);
        assert_status(sim, "too little disk space would remain for the replicas of large", true);
}

static void a_move_is_cancelled_before_the_volume_that_kafka_chose_is_full(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(4, "4.3.1");

        sim_patch(sim, "Kafka", "c",
                  "metadata: {annotations: {millrace.io/replication-throttle: 1Mi}}");
        for (int id = 0; id < 3; id++)
                sim_limit_volume(sim, id, 1, 50 * MIB);
        mr_tree_set_bool(sim->replicas, "forgets_directories", true);
        shrink_to_three(sim);
        assert_non_null(sim_node(sim, "c-b-3"));
        mr_tree_remove(sim->replicas, "forgets_directories");
        sim_patch(sim, "Kafka", "c",
                  "metadata: {annotations: {millrace.io/replication-throttle: 50Mi}}");
        shrink_to_three(sim);
        assert_null(sim_node(sim, "c-b-3"));
}

static void a_cancelled_copy_restarts_its_broker_only_before_kafka_4_2(void **state _unused_) {
        for (int is_old = 0; is_old < 2; is_old++) {
                _cleanup_(sim_freep) Sim *sim = begin(3, is_old ? "3.9.1" : "4.3.1");
                sim_apply(sim, "apiVersion: kafka.strimzi.io/v1\nkind: KafkaRebalance\n"
                               "metadata: {name: r, labels: {strimzi.io/cluster: c}, annotations: "
                               "{strimzi.io/rebalance-auto-approval: 'true'}}\n"
                               "spec: {mode: remove-disks, replicationThrottle: 102400, "
                               "moveReplicasOffVolumes: [{brokerId: 1, volumeIds: [1]}]}\n");
                run(sim, 30);
                assert_int_equal(sim_count_copies(sim, 1), 1); /* at this rate, one fills a batch */
                int pid = pid_of(sim, "c-b-1");
                sim_patch(sim, "KafkaRebalance", "r",
                          "metadata: {annotations: {strimzi.io/rebalance: stop}}");
                for (int i = 0; sim_count_copies(sim, 1) > 0; i++) {
                        assert_true(i < 60000);
                        sim_run(sim, SIM_MSEC);
                }
                sim_crash(sim);
                run(sim, 300);
                must_settle(sim, 300);
                assert_int_equal(pid_of(sim, "c-b-1") != pid, is_old);
                assert_int_equal(n_restarts(sim, "c-b-1"), is_old);
                assert_int_equal(n_restarts(sim, "c-b-0") + n_restarts(sim, "c-b-2"), 0);
        }
}

static void a_scale_down_empties_a_running_broker_with_a_failed_disk(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(4, "4.3.1");

        sim_fail_volume(sim, "c-b-3", 1);
        run(sim, 90);
        shrink_to_three(sim);
        assert_null(sim_node(sim, "c-b-3"));
}

static void remove_brokers_empties_a_broker_with_a_failed_disk(void **state _unused_) {
        for (int is_down = 0; is_down < 2; is_down++) {
                _cleanup_(sim_freep) Sim *sim = begin(4, "4.3.1");
                sim_fail_volume(sim, "c-b-3", 1);
                sim_node(sim, "c-b-3")->is_broken = true;
                if (is_down)
                        sim_node_down(sim, sim_node(sim, "c-b-3"), SIM_FAILED);
                sim_apply(sim, "apiVersion: kafka.strimzi.io/v1\nkind: KafkaRebalance\n"
                               "metadata: {name: r, labels: {strimzi.io/cluster: c}, annotations: "
                               "{strimzi.io/rebalance-auto-approval: 'true'}}\n"
                               "spec: {mode: remove-brokers, brokers: [3]}\n");
                for (int sec = 0;
                     !mr_streq(stored(sim, "KafkaRebalance", "r", "status.state"), "Ready");
                     sec += 10) {
                        assert_true(sec < 400);
                        run(sim, 10);
                }
                assert_true(sim_node(sim, "c-b-3")->is_drained);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_full_volume_is_named_and_its_broker_restarts_once_with_room),
                cmocka_unit_test(a_volume_that_fails_with_room_causes_no_restart),
                cmocka_unit_test(a_volume_that_stayed_online_while_full_causes_no_restart),
                cmocka_unit_test(a_volume_of_unknown_fill_returns_when_its_claim_has_grown),
                cmocka_unit_test(brokers_whose_volumes_filled_together_all_return),
                cmocka_unit_test(the_restart_waits_for_partitions_that_its_other_volume_serves),
                cmocka_unit_test(a_requested_restart_waits_until_the_full_volume_has_room),
                cmocka_unit_test(a_full_volume_does_not_keep_a_stopped_broker_down),
                cmocka_unit_test(a_full_volume_does_not_block_a_discard),
                cmocka_unit_test(free_reserve_says_that_the_reserve_is_already_freed),
                cmocka_unit_test(new_replicas_go_to_the_volume_with_room),
                cmocka_unit_test(new_replicas_spread_over_equal_volumes),
                cmocka_unit_test(a_topic_with_a_very_long_name_moves_too),
                cmocka_unit_test(a_replica_that_fits_only_the_sum_of_the_volumes_stays),
                cmocka_unit_test(a_move_is_cancelled_before_the_volume_that_kafka_chose_is_full),
                cmocka_unit_test(a_cancelled_copy_restarts_its_broker_only_before_kafka_4_2),
                cmocka_unit_test(a_scale_down_empties_a_running_broker_with_a_failed_disk),
                cmocka_unit_test(remove_brokers_empties_a_broker_with_a_failed_disk),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
