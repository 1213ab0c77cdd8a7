/* No broker starts empty under an id that has the only replica of a partition, unless the user asks
 * for that and has not taken it back. */

#include "tenant-cluster.h"

#include "sim/world/messages/objects.h"
#include "slips/slips.h"

#define BROKERS(n) "set KafkaNodePool/brokers spec.replicas=" #n
#define LAST "c-brokers-2"
#define DISCARD "strimzi.io/delete-pod-and-pvc"

static Slip set_up_cluster(const char *name) {
        const SlipCluster *one = slip_clusters;

        while (!mr_streq(one->name, name))
                one++;
        return slip_set_up(one, 1);
}

static void play(Slip *slip, const char *steps) {
        slip_play(slip, steps);
        if (slip->sim->violation)
                fail_msg("%s%s", mr_buf_text(&slip->sim->trace), slip->sim->violation);
}

static bool runs(const Slip *slip, const char *node) {
        SIM_EACH (process, slip->sim->kafka->processes)
                if (mr_streq(process->name, node) && !process->has_ended)
                        return true;
        return false;
}

/* Kafka still has broker 2 as the only replica of the topic "single". The daemon has no trace of
 * it.
 */
static Slip forget_broker(const char *cluster) {
        Slip slip = set_up_cluster(cluster);

        SIM_EACH (disk, slip.sim->kafka->disks)
                disk->is_given_up |= mr_streq(disk->node, LAST);
        play(&slip, "set Kafka/c metadata.annotations[\"strimzi.io/skip-broker-scaledown-check\"]="
                    "\"true\"; " BROKERS(2) "; approve Kafka/c; wait 30");
        assert_null(sim_kafka_disk(slip.sim, LAST, 0));
        return slip;
}

static void assert_waits_for_request(Slip *slip) {
        assert_false(runs(slip, LAST));
        assert_null(sim_kafka_disk(slip->sim, LAST, 0));
        assert_has(stored(slip->sim, "Kafka", "c", "status.verdict.state"), "Offline");
        assert_event(slip->sim, "Kafka", "c", "its old volume may still exist");
        play(slip, "renew " LAST "; wait 30");
        assert_true(runs(slip, LAST));
        assert_ready(slip->sim, "Kafka", "c");
}

static void a_new_broker_with_an_only_replica_waits_for_start_empty(void **state) {
        _cleanup_(slip_done) Slip slip = forget_broker(*state);

        play(&slip, BROKERS(3) "; wait 60");
        assert_waits_for_request(&slip);
}

static void it_also_waits_when_it_is_added_to_a_stopped_cluster(void **state) {
        _cleanup_(slip_done) Slip slip = forget_broker(*state);

        play(&slip, "stop-cluster; wait 60; " BROKERS(3) "; start-cluster; wait 90");
        assert_waits_for_request(&slip);
}

static void it_also_waits_when_it_is_added_while_the_daemon_is_down(void **state) {
        _cleanup_(slip_done) Slip slip = forget_broker(*state);

        sim_stop(slip.sim);
        slip_step(&slip, (char[]){BROKERS(3)});
        sim_start(slip.sim);
        play(&slip, "wait 60");
        assert_waits_for_request(&slip);
}

static void it_also_waits_while_the_running_brokers_do_not_answer(void **state) {
        _cleanup_(slip_done) Slip slip = forget_broker(*state);

        play(&slip,
             "wait 40; freeze c-brokers-0 & freeze c-brokers-1; wait 20; " BROKERS(3) "; wait 20");
        assert_null(sim_kafka_disk(slip.sim, LAST, 0));
}

static void it_also_waits_while_all_other_brokers_have_failed(void **state) {
        _cleanup_(slip_done) Slip slip = forget_broker(*state);

        play(&slip, "down c-brokers-0; down c-brokers-1; wait 60; " BROKERS(3) "; wait 60");
        assert_null(sim_kafka_disk(slip.sim, LAST, 0));
        play(&slip, "heal c-brokers-0; heal c-brokers-1; wait 120");
        assert_waits_for_request(&slip);
}

static void start_empty_adds_a_broker_to_brokers_that_have_all_failed(void **state) {
        _cleanup_(slip_done) Slip slip = set_up_cluster(*state);

        play(&slip,
             "down c-brokers-0; down c-brokers-1; down " LAST "; wait 60; " BROKERS(4) "; wait 60");
        assert_false(runs(&slip, "c-brokers-6"));
        play(&slip, "renew c-brokers-6; wait 10; approve Kafka/c; wait 60");
        assert_true(runs(&slip, "c-brokers-6"));
}

/* After a restore of etcd, the controller of sets can make a pod for a set that is gone. */
static void it_also_waits_when_it_has_a_pod_without_a_set(void **state) {
        Slip before = set_up_cluster(*state);
        MrTree *pod = mr_tree_copy(pod_of(before.sim->kafka, LAST));

        slip_done(&before);
        _cleanup_(slip_done) Slip slip = forget_broker(*state);
        mr_tree_remove(pod, "status");
        mr_tree_remove(pod, "sim");
        pod = object_add(slip.sim->kafka, POD, pod);
        mr_tree_set_string(mr_tree_need_map(pod, "sim"), "node", LAST);
        object_changed(slip.sim->kafka, POD, pod, NULL);
        play(&slip, BROKERS(3) "; wait 60");
        assert_waits_for_request(&slip);
}

static void a_new_broker_without_partitions_starts_with_a_stopped_cluster(void **state) {
        _cleanup_(slip_done) Slip slip = set_up_cluster(*state);

        play(&slip, "stop-cluster; wait 60; " BROKERS(4) "; start-cluster; wait 90");
        assert_true(runs(&slip, "c-brokers-6"));
        assert_ready(slip.sim, "Kafka", "c");
}

static bool is_requested(const Slip *slip) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(slip->sim, "Kafka", "c");

        return mr_tree_get(status, "requests");
}

static void removing_the_annotation_of_a_set_withdraws_its_discard(void **state) {
        _cleanup_(slip_done) Slip slip = set_up_cluster(*state);

        play(&slip, "annotate " LAST "; wait 30");
        assert_true(is_requested(&slip));
        slip.sim->ops.answer(NULL, "StatefulSet", "default", LAST, DISCARD);
        play(&slip, "wait 10");
        assert_false(is_requested(&slip));
}

static void a_withdrawn_discard_does_not_return_with_the_next_daemon(void **state) {
        _cleanup_(slip_done) Slip slip = set_up_cluster(*state);

        play(&slip, "annotate " LAST "; wait 30; withdraw " LAST);
        sim_crash(slip.sim);
        play(&slip, "wait 30");
        assert_false(is_requested(&slip));
}

#define ON(test, cluster)                                                                          \
        { .name = #test " in " cluster, .test_func = (test), .initial_state = (cluster) }
#define ON_BOTH(test) ON(test, "hosts-static"), ON(test, "pods-jbod")

int main(void) {
        const struct CMUnitTest tests[] = {
                ON_BOTH(a_new_broker_with_an_only_replica_waits_for_start_empty),
                ON_BOTH(it_also_waits_when_it_is_added_to_a_stopped_cluster),
                ON_BOTH(it_also_waits_when_it_is_added_while_the_daemon_is_down),
                ON_BOTH(it_also_waits_while_the_running_brokers_do_not_answer),
                ON_BOTH(it_also_waits_while_all_other_brokers_have_failed),
                ON_BOTH(start_empty_adds_a_broker_to_brokers_that_have_all_failed),
                ON(it_also_waits_when_it_has_a_pod_without_a_set, "pods-jbod"),
                ON_BOTH(a_new_broker_without_partitions_starts_with_a_stopped_cluster),
                ON(removing_the_annotation_of_a_set_withdraws_its_discard, "pods-jbod"),
                ON(a_withdrawn_discard_does_not_return_with_the_next_daemon, "pods-jbod"),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
