/* Slips with node pools and storage types. No two processes get one id, no second quorum forms, no
 * claim goes, and undoing the slip restores the cluster. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "fleet-cases.h"
#include "sim/world/messages/objects.h"

#define KEPT "{type: persistent-claim, size: 1Gi}"
#define DELETED "{type: persistent-claim, size: 1Gi, deleteClaim: true}"
#define EPHEMERAL "{type: ephemeral}"
#define JBOD(second)                                                                               \
        "{type: jbod, volumes: [{id: 0, type: persistent-claim, size: 1Gi}, {id: 1, " second "}]}"
#define POOL_OF(cluster, name, replicas, roles, storage)                                           \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"                              \
        "metadata: {name: " name ", labels: {strimzi.io/cluster: " cluster "}}\n"                  \
        "spec: {replicas: " replicas ", roles: [" roles "], storage: " storage "}\n"
#define POOL(...) POOL_OF("c", __VA_ARGS__)
#define NEXT_IDS(name, ids)                                                                        \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\nmetadata: {name: " name        \
        ", labels: {strimzi.io/cluster: c}, annotations: {strimzi.io/next-node-ids: '" ids "'}}\n" \
        "spec: {replicas: 1, roles: [broker], storage: " KEPT "}\n"
#define LISTENER "listeners: [{name: plain, port: 9092, type: internal, tls: false}]"
#define KRAFT(version)                                                                             \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\n"                 \
        "spec: {kafka: {version: " version ", " LISTENER "}}\n"
#define WITH_ZOOKEEPER(replicas, storage, of_zookeeper)                                            \
        "---\napiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\n"            \
        "spec: {kafka: {version: 3.9.1, replicas: " replicas ", storage: " storage ", " LISTENER   \
        "}, zookeeper: {replicas: 1, storage: " of_zookeeper "}}\n"
#define TWO_POOLS(storage) POOL("a", "1", "controller", storage) POOL("b", "2", "broker", storage)

static const char *const kraft[] = {KRAFT("3.9.1"), KRAFT("4.3.1")};

static Sim *cluster_of(const char *pools, const char *kafka) {
        _cleanup_free_ char *all = mr_strf("%s%s", pools, kafka);
        Sim *sim = sim_new(3);

        sim->start_usec = 600 * SIM_MSEC;
        sim->catch_up_usec = 200 * SIM_MSEC;
        sim_start(sim);
        sim_apply(sim, all);
        settle(sim);
        return sim;
}

static void run(Sim *sim, int64_t sec) {
        sim_run(sim, (uint64_t) sec * SIM_SEC);
        assert_safe(sim);
}

/* `expected` has the names of all units, sorted. */
static void assert_units(const Sim *sim, const char *expected) {
        _cleanup_buf_ MrBuf names = {};

        for (size_t i = 0; i < mr_tree_size(sim->instances); i++)
                mr_buf_printf(&names, "%s%s", i > 0 ? " " : "", mr_tree_key(sim->instances, i));
        assert_string_equal(mr_buf_text(&names), expected);
}

static bool status_has(Sim *sim, const char *text) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        _cleanup_buf_ MrBuf json = {};

        mr_json_write(status, 0, &json);
        return strstr(mr_buf_text(&json), text);
}

static bool is_ready(Sim *sim) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");

        return mr_streq(mr_tree_string(mr_tree_find(status, "conditions[Ready].status", false)),
                        "True");
}

/* It changes when a node restarts. */
static int64_t sum_of_pids(const Sim *sim) {
        int64_t sum = 0;

        for (size_t i = 0; i < sim->n_nodes; i++)
                sum += sim->nodes[i]->pid;
        return sum;
}

static void delete_pools(Sim *sim) {
        sim_delete(sim, "KafkaNodePool", "a");
        sim_delete(sim, "KafkaNodePool", "b");
}

static void delete_cluster(Sim *sim, bool has_pools) {
        sim->in_deletion = true;
        sim_delete(sim, "Kafka", "c");
        if (has_pools)
                delete_pools(sim);
        run(sim, 120);
        sim->in_deletion = false;
        assert_units(sim, "");
}

/* --- while the nodes run */

static void check_replaced_pools(const char *kafka, bool has_view) {
        _cleanup_(sim_freep) Sim *sim = cluster_of(TWO_POOLS(DELETED), kafka);
        int64_t pids = sum_of_pids(sim);

        delete_pools(sim);
        sim->look_fails = has_view ? 0 : 100;
        if (!has_view)
                sim_crash(sim);
        run(sim, 5);
        sim_apply(sim, POOL("dual", "1", "controller, broker", DELETED));
        run(sim, 200);
        assert_units(sim, "c-a-0 c-b-1 c-b-2");
        assert_int_equal(mr_tree_size(sim->claims), 3);
        assert_status_has(sim, "a new quorum would lack the data of c-a-0, c-b-1, c-b-2");
        assert_int_equal(is_ready(sim), has_view);

        sim->look_fails = 0;
        sim_delete(sim, "KafkaNodePool", "dual");
        sim_apply(sim, TWO_POOLS(DELETED));
        settle(sim);
        assert_int_equal(sum_of_pids(sim), pids);
}

static void pools_that_replace_all_others_found_no_second_cluster(void **state _unused_) {
        for (size_t i = 0; i < 4; i++)
                check_replaced_pools(kraft[i & 1], i & 2);
}

static Sim *with_renamed_brokers(void) {
        Sim *sim = cluster_of(TWO_POOLS(DELETED), KRAFT("4.3.1"));

        sim_delete(sim, "KafkaNodePool", "b");
        run(sim, 5);
        sim_apply(sim, POOL("x", "2", "broker", DELETED));
        run(sim, 120);
        return sim;
}

static void a_renamed_pool_of_brokers_gets_free_ids(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = with_renamed_brokers();

        assert_units(sim, "c-a-0 c-b-1 c-b-2 c-x-3 c-x-4");
        assert_true(is_ready(sim));
        assert_status_has(sim, "put the pool back");
}

static void no_node_restarts_while_a_broker_without_a_pool_is_down(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = with_renamed_brokers();
        SimNode *down = sim_node(sim, "c-b-1"), *other = sim_node(sim, "c-a-0");
        int pid = other->pid;

        down->is_broken = true;
        sim_node_down(sim, down, SIM_FAILED);
        run(sim, 30);
        assert_false(is_ready(sim));
        sim_ask_restart(sim, "c-a-0", "a test");
        run(sim, 120);
        assert_int_equal(other->pid, pid);
        down->is_broken = false;
        run(sim, 900);
        assert_true(sim_node_is_up(down));
        assert_int_not_equal(other->pid, pid);
}

static void a_broker_without_a_pool_starts_again_on_its_own_host(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(1);

        start_hosts(sim, 3, false);
        sim_apply(sim, TWO_POOLS(KEPT) POOL("x", "1", "broker", KEPT) KRAFT("4.3.1"));
        settle(sim);
        sim_delete(sim, "KafkaNodePool", "b");
        for (size_t i = 1; i <= 2; i++) {
                SimNode *node = sim_node(sim, i == 1 ? "c-b-1" : "c-b-2");
                run(sim, 10);
                sim_node_down(sim, node, SIM_FAILED);
                run(sim, 120);
                assert_true(sim_node_is_up(node));
        }
}

static void the_ids_of_a_host_that_has_never_answered_are_not_free(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(1);

        start_hosts(sim, 3, false);
        sim_apply(sim, TWO_POOLS(KEPT) KRAFT("4.3.1"));
        settle(sim);
        SimNode *far = sim_node(sim, "c-b-1");
        far = far->machine->index > 0 ? far : sim_node(sim, "c-b-2");
        sim_machine_connect(sim, far->machine, true, false);
        sim_delete(sim, "KafkaNodePool", "b");
        sim_crash(sim);
        run(sim, 200);
        sim_apply(sim, POOL("x", "2", "broker", KEPT));
        run(sim, 300);
        sim_machine_connect(sim, far->machine, false, false);
        run(sim, 300);
        assert_units(sim, "c-a-0 c-b-1 c-b-2 c-x-3 c-x-4");
}

static void the_first_pool_gets_no_id_of_the_running_brokers(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_of("", WITH_ZOOKEEPER("1", DELETED, KEPT));

        sim_apply(sim, POOL("brokers", "1", "broker", DELETED));
        run(sim, 60);
        assert_units(sim, "c-brokers-1 c-kafka-0 c-zookeeper-0");
        assert_status_has(sim, "need a pool named kafka");
        sim_node_down(sim, sim_node(sim, "c-kafka-0"), SIM_DOWN);
        run(sim, 200);
        assert_true(sim_node_is_up(sim_node(sim, "c-kafka-0")));
}

static void a_renamed_pool_of_controllers_leaves_the_quorum_alone(void **state _unused_) {
        for (size_t i = 0; i < MR_ELEMENTS(kraft); i++) {
                _cleanup_(sim_freep) Sim *sim = cluster_of(POOL("a", "3", "controller", KEPT)
                                                                   POOL("b", "1", "broker", KEPT),
                                                           kraft[i]);
                int64_t pids = sum_of_pids(sim);
                sim_delete(sim, "KafkaNodePool", "a");
                run(sim, 5);
                sim_apply(sim, POOL("x", "3", "controller", KEPT));
                run(sim, 200);
                assert_false(status_has(sim, "millctl recover-quorum"));
                assert_status_has(sim, "apply each pool as it was, such as a ");
                assert_units(sim, "c-a-0 c-a-1 c-a-2 c-b-3");
                assert_int_equal(sim_quorum_size(sim), 3);
                assert_int_equal(sum_of_pids(sim), pids);
        }
}

static void a_typo_in_the_label_of_the_only_pool_starts_nothing(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim =
                cluster_of(POOL("b", "1", "broker", DELETED), WITH_ZOOKEEPER("3", DELETED, KEPT));
        int64_t pids = sum_of_pids(sim);

        sim_apply(sim, POOL_OF("typo", "b", "1", "broker", DELETED));
        run(sim, 100);
        sim_crash(sim);
        run(sim, 100);
        assert_units(sim, "c-b-0 c-zookeeper-0");
        assert_status_has(sim, "did you mean c?");
        assert_status_has(sim, "h1.example.com:9092");
        assert_true(is_ready(sim));
        sim_apply(sim, POOL("b", "1", "broker", DELETED));
        settle(sim);
        assert_int_equal(sum_of_pids(sim), pids);
        assert_false(status_has(sim, "NodeIdInUse"));
}

static void pods_without_a_pool_are_probed_and_keep_their_services(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(3);

        sim_kafka_init(sim, SIM_KUBERNETES);
        sim_start(sim);
        sim_apply(sim, POOL("b", "1", "broker", DELETED) WITH_ZOOKEEPER("3", DELETED, KEPT));
        sim_apply(sim, "{apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: {name: t, "
                       "labels: {strimzi.io/cluster: c}}, spec: {partitions: 1, replicas: 1}}");
        run(sim, 120);
        _cleanup_(mr_tree_freep) MrTree *services = mr_tree_copy(objects_of(sim->kafka, "Service"));
        sim_apply(sim, POOL_OF("typo", "b", "1", "broker", DELETED));
        sim_crash(sim);
        run(sim, 120);
        assert_status_has(sim, "c-b-0 hosts 1 partition,");
        assert_true(is_ready(sim));
        assert_int_equal(mr_tree_size(objects_of(sim->kafka, "StatefulSet")), 2);
        assert_true(mr_tree_equal(services, objects_of(sim->kafka, "Service")));
}

static void next_node_ids_passes_over_a_broker_without_a_pool(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_of(TWO_POOLS(KEPT), KRAFT("4.3.1"));

        sim_delete(sim, "KafkaNodePool", "b");
        sim_apply(sim, NEXT_IDS("x", "[1-2, 7]"));
        run(sim, 60);
        assert_units(sim, "c-a-0 c-b-1 c-b-2 c-x-7");
}

static void the_id_of_a_drained_broker_is_reused_only_on_request(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_of(TWO_POOLS(KEPT), KRAFT("4.3.1"));

        sim_node(sim, "c-b-2")->is_drained = true;
        sim_apply(sim, POOL("b", "1", "broker", KEPT));
        run(sim, 120);
        sim_apply(sim, POOL("x", "1", "broker", KEPT));
        settle(sim);
        sim_apply(sim, NEXT_IDS("z", "[2]"));
        settle(sim);
        assert_units(sim, "c-a-0 c-b-1 c-x-3 c-z-2");
}

/* --- a cluster that is applied again */

static Sim *applied_again(const char *pools, const char *kafka) {
        Sim *sim = cluster_of(TWO_POOLS(KEPT), kafka);

        delete_cluster(sim, true);
        sim_crash(sim);
        sim_apply(sim, pools);
        sim_apply(sim, kafka);
        run(sim, 60);
        assert_false(is_ready(sim));
        return sim;
}

static void other_pool_names_wait_until_the_former_ones_are_back(void **state _unused_) {
        for (size_t i = 0; i < MR_ELEMENTS(kraft); i++) {
                _cleanup_(sim_freep) Sim *sim =
                        applied_again(POOL("x", "1", "controller, broker", KEPT), kraft[i]);
                assert_units(sim, "");
                assert_status_has(sim, "data-c-a-0, data-c-b-1, data-c-b-2");
                sim_delete(sim, "KafkaNodePool", "x");
                sim_apply(sim, TWO_POOLS(KEPT));
                settle(sim);
                assert_units(sim, "c-a-0 c-b-1 c-b-2");
        }
}

static void other_pool_names_wait_until_the_claims_are_discarded(void **state _unused_) {
        static const char *const nodes[] = {"c-a-0", "c-b-1", "c-b-2"};

        for (size_t i = 0; i < MR_ELEMENTS(kraft); i++) {
                _cleanup_(sim_freep) Sim *sim =
                        applied_again(POOL("x", "1", "controller, broker", KEPT), kraft[i]);
                sim->may_delete_data = true;
                for (size_t k = 0; k < MR_ELEMENTS(nodes); k++) {
                        _cleanup_free_ char *advice = mr_strf("millctl delete-data %s", nodes[k]);
                        assert_units(sim, "");
                        assert_status_has(sim, advice);
                        assert_int_equal(sim_discard(sim, nodes[k]), 0);
                        run(sim, 20);
                }
                settle(sim);
                assert_true(is_ready(sim));
                assert_int_equal(mr_tree_size(sim->claims), 1);
        }
}

static void brokers_under_another_pool_name_wait_beside_their_controllers(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = applied_again(
                POOL("a", "1", "controller", KEPT) POOL("x", "2", "broker", KEPT), KRAFT("4.3.1"));

        assert_units(sim, "c-a-0");
        assert_status_has(sim, "data-c-b-1, data-c-b-2");
}

static void brokers_under_another_pool_name_wait_beside_zookeeper(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_of("", WITH_ZOOKEEPER("1", KEPT, KEPT));

        delete_cluster(sim, false);
        sim_apply(sim, POOL("x", "1", "broker", KEPT) WITH_ZOOKEEPER("1", KEPT, KEPT));
        run(sim, 60);
        assert_units(sim, "c-zookeeper-0");
        assert_status_has(sim, "data-c-kafka-0");
        sim_delete(sim, "KafkaNodePool", "x");
        settle(sim);
        assert_units(sim, "c-kafka-0 c-zookeeper-0");
}

static void a_static_quorum_comes_back_only_with_its_voters(void **state _unused_) {
        static const char *const slips[] = {
                POOL("a", "3", "controller", KEPT) POOL("b", "2", "broker", KEPT),
                POOL("a", "1", "broker", KEPT) POOL("b", "2", "controller", KEPT),
        };

        for (size_t i = 0; i < MR_ELEMENTS(slips); i++) {
                _cleanup_(sim_freep) Sim *sim = applied_again(slips[i], KRAFT("3.9.1"));
                assert_units(sim, "");
                sim_apply(sim, TWO_POOLS(KEPT));
                settle(sim);
                assert_units(sim, "c-a-0 c-b-1 c-b-2");
        }
}

static void brokers_that_come_back_with_other_volumes_do_not_start_empty(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim =
                applied_again(POOL("a", "1", "controller", KEPT)
                                      POOL("b", "2", "broker", JBOD("type: ephemeral")),
                              KRAFT("4.3.1"));

        assert_units(sim, "c-a-0");
        assert_status_has(sim, "its id belongs to data-c-b-1");
}

static void a_renewed_controller_founds_no_quorum_beside_kept_brokers(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_of(TWO_POOLS(KEPT), KRAFT("3.9.1"));

        delete_cluster(sim, true);
        sim_lose_disk(sim, "data-c-a-0", true);
        sim_crash(sim);
        run(sim, 10);
        sim_apply(sim, TWO_POOLS(KEPT) KRAFT("3.9.1"));
        run(sim, 60);
        assert_int_equal(sim_renew(sim, "c-a-0"), 0);
        run(sim, 120);
        assert_false(sim_node_is_up(sim_node(sim, "c-a-0")));
        assert_status_has(sim, "millctl recover-quorum");
}

static void new_pools_in_place_of_zookeeper_start_nothing(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_of("", WITH_ZOOKEEPER("1", DELETED, DELETED));

        sim_apply(sim, POOL("x", "1", "controller, broker", KEPT) KRAFT("3.9.1"));
        run(sim, 120);
        assert_units(sim, "c-kafka-0 c-zookeeper-0");
        assert_status_has(sim, "put spec.zookeeper");
}

/* --- the type of storage */

static void check_stays_persistent(const char *before, const char *after, const char *claim) {
        _cleanup_(sim_freep) Sim *sim = cluster_of("", before);
        _cleanup_free_ char *warning = mr_strf("storage %s stays a persistent claim", claim);
        size_t n_claims = mr_tree_size(sim->claims);
        int64_t pids = sum_of_pids(sim);

        sim_apply(sim, after);
        run(sim, 120);
        assert_int_equal(sum_of_pids(sim), pids);
        assert_status_has(sim, warning);
        delete_cluster(sim, false);
        sim_apply(sim, after);
        settle(sim);
        assert_status_has(sim, warning);
        delete_cluster(sim, false);
        assert_int_equal(mr_tree_size(sim->claims), n_claims);
}

static void the_claim_of_a_broker_never_becomes_ephemeral(void **state _unused_) {
        check_stays_persistent(WITH_ZOOKEEPER("1", KEPT, KEPT),
                               WITH_ZOOKEEPER("1", EPHEMERAL, KEPT), "data-c-kafka-0");
        check_stays_persistent(WITH_ZOOKEEPER("1", JBOD("type: persistent-claim, size: 1Gi"), KEPT),
                               WITH_ZOOKEEPER("1", JBOD("type: ephemeral"), KEPT),
                               "data-1-c-kafka-0");
}

static void the_claim_of_a_zookeeper_server_never_becomes_ephemeral(void **state _unused_) {
        check_stays_persistent(WITH_ZOOKEEPER("1", KEPT, KEPT),
                               WITH_ZOOKEEPER("1", KEPT, EPHEMERAL), "data-c-zookeeper-0");
        check_stays_persistent(WITH_ZOOKEEPER("1", KEPT, KEPT),
                               WITH_ZOOKEEPER("1", EPHEMERAL, EPHEMERAL), "data-c-zookeeper-0");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(pools_that_replace_all_others_found_no_second_cluster),
                cmocka_unit_test(a_renamed_pool_of_brokers_gets_free_ids),
                cmocka_unit_test(no_node_restarts_while_a_broker_without_a_pool_is_down),
                cmocka_unit_test(a_broker_without_a_pool_starts_again_on_its_own_host),
                cmocka_unit_test(the_ids_of_a_host_that_has_never_answered_are_not_free),
                cmocka_unit_test(the_first_pool_gets_no_id_of_the_running_brokers),
                cmocka_unit_test(a_renamed_pool_of_controllers_leaves_the_quorum_alone),
                cmocka_unit_test(a_typo_in_the_label_of_the_only_pool_starts_nothing),
                cmocka_unit_test(pods_without_a_pool_are_probed_and_keep_their_services),
                cmocka_unit_test(next_node_ids_passes_over_a_broker_without_a_pool),
                cmocka_unit_test(the_id_of_a_drained_broker_is_reused_only_on_request),
                cmocka_unit_test(other_pool_names_wait_until_the_former_ones_are_back),
                cmocka_unit_test(other_pool_names_wait_until_the_claims_are_discarded),
                cmocka_unit_test(brokers_under_another_pool_name_wait_beside_their_controllers),
                cmocka_unit_test(brokers_under_another_pool_name_wait_beside_zookeeper),
                cmocka_unit_test(a_static_quorum_comes_back_only_with_its_voters),
                cmocka_unit_test(brokers_that_come_back_with_other_volumes_do_not_start_empty),
                cmocka_unit_test(a_renewed_controller_founds_no_quorum_beside_kept_brokers),
                cmocka_unit_test(new_pools_in_place_of_zookeeper_start_nothing),
                cmocka_unit_test(the_claim_of_a_broker_never_becomes_ephemeral),
                cmocka_unit_test(the_claim_of_a_zookeeper_server_never_becomes_ephemeral),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
