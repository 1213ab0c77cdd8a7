/* A machine of Kubernetes dies with the local volumes of a broker and a controller, and the remedy
 * replace-machine. MILLRACE_SIM_TEST=NAME runs one of the tests. */

#include "played.h"
#include "sim/world/clocks.h"
#include "sim/world/messages/objects.h"
#include "tenant-cluster.h"

#define AFTER "metadata: {annotations: {millrace.io/replace-machine-after: 5m}}"
#define BROKER "c-brokers-1"
#define VOTER "c-voters-4"

static void strand(Sim *sim, bool is_back) {
        sim_kubernetes_strand(sim, BROKER, is_back);
        sim_kubernetes_strand(sim, VOTER, is_back);
}

/* `machine` is what the daemon finds out, as Object.lost_machine. */
static Slip begin(const char *patch, const char *machine) {
        Slip slip = slip_set_up(cluster_named("pods-split"), 1);

        if (patch)
                sim_patch(slip.sim, "Kafka", "c", patch);
        sim_run(slip.sim, 10 * SIM_SEC);
        sim_watch_find_machine(slip.sim->kafka->kubernetes->watch, machine);
        strand(slip.sim, false);
        return slip;
}

static size_t count_gone(const Sim *sim) {
        size_t n = 0;

        SIM_EACH (disk, sim->kafka->disks)
                n += disk->is_gone;
        return n;
}

static void check_kept(Sim *sim, uint64_t sec) {
        sim_run(sim, sec * SIM_SEC);
        CHECK(sim, count_gone(sim) == 0);
}

static void check_replaced(Sim *sim, uint64_t sec) {
        sim_run(sim, sec * SIM_SEC);
        CHECK(sim, process_of(sim, BROKER) && process_of(sim, VOTER));
        check_whole(sim);
        CHECK(sim, count_gone(sim) == 2);
}

static void stranded_nodes_do_not_wait_for_each_other(void **state _unused_) {
        _cleanup_slip_ slip = begin(NULL, NULL);

        check_kept(slip.sim, 60);
        sim_kubernetes_annotate(slip.sim, BROKER, "strimzi.io/delete-pod-and-pvc");
        sim_kubernetes_annotate(slip.sim, VOTER, "strimzi.io/delete-pod-and-pvc");
        check_replaced(slip.sim, 300);
}

static void one_approval_starts_all_of_them_empty(void **state _unused_) {
        _cleanup_slip_ slip = begin(NULL, NULL);

        check_kept(slip.sim, 300);
        CHECK(slip.sim, *sim_approval(slip.sim, "Kafka", "c", "StartEmpty", "token"));
        sim_watch_find_machine(slip.sim->kafka->kubernetes->watch, "m2");
        check_kept(slip.sim, 900);
        assert_has(sim_approval(slip.sim, "Kafka", "c", "StartEmpty", "loss"),
                   BROKER " and " VOTER);
        CHECK(slip.sim, sim_approve(slip.sim, "Kafka", "c", "StartEmpty"));
        check_replaced(slip.sim, 300);
        strand(slip.sim, false);
        sim_run(slip.sim, 900 * SIM_SEC);
        CHECK(slip.sim, count_gone(slip.sim) == 2);
}

static void the_annotation_acts_after_its_time(void **state _unused_) {
        _cleanup_slip_ slip = begin(AFTER, "m2");

        check_kept(slip.sim, 290);
        check_replaced(slip.sim, 300);
}

static void the_words_of_the_scheduler_are_no_evidence(void **state _unused_) {
        for (int i = 0; i < 2; i++) {
                _cleanup_slip_ slip = begin(AFTER, i ? "" : NULL);

                check_kept(slip.sim, 1800);
                strand(slip.sim, true);
                check_whole(slip.sim);
                check_kept(slip.sim, 600);
        }
}

static void the_only_replica_in_sync_keeps_the_volumes(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("pods-split"), 1);
        Sim *sim = slip.sim;

        sim_patch(sim, "Kafka", "c", AFTER);
        sim_watch_find_machine(sim->kafka->kubernetes->watch, "m3");
        sim_kubernetes_strand(sim, "c-brokers-2", false);
        check_kept(sim, 1800);
        CHECK(sim, is_told(sim, "RemedyWaits", "single-0"));
        CHECK(sim, sim_approve(sim, "Kafka", "c", "StartEmpty"));
        check_kept(sim, 600);
}

static void most_of_the_controllers_keep_their_volumes(void **state _unused_) {
        _cleanup_slip_ slip = begin(AFTER, "m2");

        sim_kubernetes_strand(slip.sim, "c-voters-3", false);
        check_kept(slip.sim, 600);
        (void) sim_approve(slip.sim, "Kafka", "c", "StartEmpty");
        sim_kubernetes_annotate(slip.sim, "c-voters-3", "strimzi.io/delete-pod-and-pvc");
        sim_kubernetes_annotate(slip.sim, VOTER, "strimzi.io/delete-pod-and-pvc");
        check_kept(slip.sim, 900);
}

static void a_second_failure_is_left_to_a_person(void **state _unused_) {
        _cleanup_slip_ slip = begin(AFTER, "m2");

        sim_kafka_take_down(slip.sim, "c-voters-3", false);
        check_kept(slip.sim, 1800);
        sim_kafka_heal(slip.sim, "c-voters-3");
        check_replaced(slip.sim, 600);
}

static void a_machine_that_flaps_is_left_alone(void **state _unused_) {
        _cleanup_slip_ slip = begin(AFTER, "m2");

        for (int i = 0; i < 8; i++) {
                check_kept(slip.sim, i % 2 ? 90 : 240);
                strand(slip.sim, i % 2 == 0);
        }
}

static void a_jump_of_the_clock_neither_hastens_nor_delays_it(void **state _unused_) {
        for (int sign = -1; sign <= 1; sign += 2) {
                _cleanup_slip_ slip = begin(AFTER, "m2");

                check_kept(slip.sim, 100);
                sim_clocks.daemon = sign * 7200;
                check_kept(slip.sim, 190);
                sim_run(slip.sim, 200 * SIM_SEC);
                sim_clocks = (SimClocks){};
                CHECK(slip.sim, count_gone(slip.sim) > 0);
                check_replaced(slip.sim, 300);
        }
}

static void a_crash_at_any_step_replaces_each_volume_once(void **state _unused_) {
        for (unsigned i = 0; i < 12; i++) {
                _cleanup_slip_ slip = begin(
                        "metadata: {annotations: {millrace.io/replace-machine-after: 30s}}", "m2");
                Sim *sim = slip.sim;

                for (int k = 0; k < 900 && !*stored(sim, "Kafka", "c", "status.remedies"); k++)
                        sim_run(sim, 100 * SIM_MSEC);
                const unsigned last = sim->batches + i;
                for (int k = 0; k < 900 && sim->batches < last; k++)
                        sim_run(sim, 100 * SIM_MSEC);
                sim_crash(sim);
                check_replaced(sim, 300);
        }
}

/* With a second broker stopped, the partitions would take no writes. */
static void a_slow_broker_is_not_stopped_meanwhile(void **state _unused_) {
        _cleanup_slip_ slip = begin(AFTER, "m2");
        Sim *sim = slip.sim;
        const SimProcess *slow = process_of(sim, "c-brokers-0");

        sim_patch(sim, "Kafka", "c",
                  "metadata: {annotations: {millrace.io/stop-slow-broker: 'true'}}");
        sim->kafka->slow_ids = 1U << 0;
        check_kept(sim, 290);
        for (int i = 0; i < 300 && !process_of(sim, BROKER); i++)
                sim_run(sim, SIM_SEC);
        CHECK(sim, !slow->has_ended && process_of(sim, BROKER));
        sim->kafka->slow_ids = 0;
        check_replaced(sim, 900);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(stranded_nodes_do_not_wait_for_each_other),
                cmocka_unit_test(one_approval_starts_all_of_them_empty),
                cmocka_unit_test(the_annotation_acts_after_its_time),
                cmocka_unit_test(the_words_of_the_scheduler_are_no_evidence),
                cmocka_unit_test(the_only_replica_in_sync_keeps_the_volumes),
                cmocka_unit_test(most_of_the_controllers_keep_their_volumes),
                cmocka_unit_test(a_second_failure_is_left_to_a_person),
                cmocka_unit_test(a_machine_that_flaps_is_left_alone),
                cmocka_unit_test(a_jump_of_the_clock_neither_hastens_nor_delays_it),
                cmocka_unit_test(a_crash_at_any_step_replaces_each_volume_once),
                cmocka_unit_test(a_slow_broker_is_not_stopped_meanwhile),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
