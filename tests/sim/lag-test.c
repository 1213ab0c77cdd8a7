/* Rolls with brokers that lag, and the return of leaders after a stop. */

#include "played.h"
#include "sim/world/large.h"

#define PODS "pods-dual"
#define ANNOTATE(name, value)                                                                      \
        "set Kafka/c metadata.annotations[\"millrace.io/" name "\"]=\"" value "\""
#define CLOSED ANNOTATE("roll-windows", "*\\u0020*\\u00203\\u002029\\u00202\\u0020?")
#define HEAP(mb) "set KafkaNodePool/dual spec.jvmOptions={\"-Xmx\":\"" #mb "m\"}"
#define MINIMUM_1 "set KafkaTopic/orders spec.config[\"min.insync.replicas\"]=1"
#define ADVICE "if no node can catch up with"

/* The broker falls behind in the topic "orders", and catches up nowhere from now on. */
static void lag(Sim *sim, int id) {
        SimPartition *partition = sim_kafka_partition(sim, "orders", 0);
        SimChange change = partition_unchanged(partition);

        sim_kubernetes_add_neighbour(sim, "noise",
                                     broker_process(partition->topic->cluster, id)->name);
        change.isr = sim_ids_without(&change.isr, id);
        partition_change(sim->kafka, partition, change);
}

/* `counts` has a digit for each node. */
static bool has_starts(Sim *sim, const char *counts) {
        _cleanup_free_ char *seen =
                mr_strf("%zu%zu%zu", count_starts(sim, "c-dual-0"), count_starts(sim, "c-dual-1"),
                        count_starts(sim, "c-dual-2"));

        return mr_streq(seen, counts);
}

/* The brokers that do not lead all their preferred partitions. */
static int count_displaced(Sim *sim) {
        unsigned ids = 0;

        PARTITION_EACH (partition, sim->kafka->clusters.items[0])
                if (partition->assignment.leader != partition->assignment.replicas.items[0])
                        ids |= 1U << partition->assignment.replicas.items[0];
        return __builtin_popcount(ids);
}

/* Runs until `millctl wait` would end. */
static void await_level_leaders(Sim *sim) {
        bool is_ready = false;

        sim_run(sim, SIM_SEC);
        for (int i = 0; i < 6000 && !is_ready; i++) {
                sim_run(sim, 50 * SIM_MSEC);
                CHECK(sim, count_displaced(sim) <= 1);
                _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
                is_ready = slip_is_ready(status);
        }
        CHECK(sim, is_ready && count_displaced(sim) == 0);
}

static void a_broker_that_lags_obeys_windows_and_pauses(void **state _unused_) {
        static const char *const paces[] = {CLOSED, ANNOTATE("roll-pause", "1h")};

        for (size_t i = 0; i < MR_ELEMENTS(paces); i++) {
                _cleanup_slip_ slip = slip_set_up(cluster_named(PODS), 1);
                lag(slip.sim, 1);
                play(&slip, PODS, paces[i]);
                play(&slip, PODS, HEAP(600) "; daemon; wait 120");
                CHECK(slip.sim, has_starts(slip.sim, "111"));
        }
}

static void a_broker_that_lags_waits_for_one_that_is_down_unless_the_user_asks(
        void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("pods-jbod"), 1);
        Sim *sim = slip.sim;

        lag(sim, 1);
        play(&slip, "pods-jbod",
             "down X; set KafkaNodePool/brokers spec.jvmOptions={\"-Xmx\":\"600m\"}; wait 30");
        CHECK(sim,
              count_starts(sim, "c-brokers-1") == 1 && plan_says(sim, "c-voters-3 is not ready"));
        play(&slip, "pods-jbod", "restart B");
        CHECK(sim, count_starts(sim, "c-brokers-1") == 2);
}

static void lag_holds_other_restarts_only_for_the_minimum(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named(PODS), 1);
        Sim *sim = slip.sim;

        lag(sim, 1);
        play(&slip, PODS, "restart C");
        CHECK(sim, has_starts(sim, "111") && plan_says(sim, "2 of 3 in sync, needs 2"));
        play(&slip, PODS, MINIMUM_1);
        CHECK(sim, has_starts(sim, "211"));
}

static void a_roll_waits_for_a_broker_that_has_not_caught_up_since_its_start(
        void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named(PODS), 1);
        Sim *sim = slip.sim;

        play(&slip, PODS,
             MINIMUM_1 "; delete KafkaTopic/pairs; noise B; restart B; daemon; restart C");
        CHECK(sim, has_starts(sim, "121") && plan_says(sim, "c-dual-1 is not ready"));
        play(&slip, PODS, CLOSED "; " HEAP(600) "; wait 120");
        CHECK(sim, has_starts(sim, "121"));
}

static void the_correction_of_a_harmful_change_needs_no_window(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named(PODS), 1);
        Sim *sim = slip.sim;

        lag(sim, 1);
        slip_play(&slip, HEAP(600) "; " CLOSED "; " HEAP(700));
        CHECK(sim, has_starts(sim, "121"));
        play(&slip, PODS, "wait 120");
        CHECK(sim, has_starts(sim, "131"));
}

static void two_followers_cause_advice_only_if_their_lag_lasts(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named(PODS), 1);
        Sim *sim = slip.sim;

        play(&slip, PODS, "stuck A; restart A");
        CHECK(sim, plan_says(sim, "would lose too many replicas") && !plan_says(sim, ADVICE));
        play(&slip, PODS, "wait 120");
        CHECK(sim, plan_says(sim, ADVICE));
}

static void lag_holds_the_stop_of_a_host_only_for_the_minimum(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("machines-dual"), 1);
        Sim *sim = slip.sim;
        const SimMachine *machine = sim_home_of(sim, "c-dual-0");

        play(&slip, "machines-dual", "delete KafkaTopic/pairs");
        sim_kafka_lag(sim, "c-dual-1", 3600 * SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *before = sim_user_ok_to_stop(sim, machine);
        CHECK(sim, strstr(mr_tree_string(mr_tree_find(before, "waits[0]", false)) ?: "",
                          "2 of 3 in sync, needs 2"));
        play(&slip, "machines-dual", MINIMUM_1);
        _cleanup_(mr_tree_freep) MrTree *after = sim_user_ok_to_stop(sim, machine);
        CHECK(sim, after && mr_tree_size(mr_tree_get(after, "waits")) == 0);
}

static void a_broker_leads_again_before_an_adoption_takes_the_next(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up_foreign(1);
        Sim *sim = slip.sim;

        slip_adopt(&slip, 1);
        for (int i = 0; i < 1200; i++) {
                sim_run(sim, 100 * SIM_MSEC);
                CHECK(sim, count_displaced(sim) <= 1);
        }
        CHECK(sim, has_starts(sim, "222") && count_displaced(sim) == 0);
}

static void a_stuck_leader_with_one_follower_gets_advice(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named(PODS), 1);
        Sim *sim = slip.sim;

        play(&slip, PODS, "delete KafkaTopic/orders; stuck B; restart B");
        CHECK(sim, plan_says(sim, "would lose too many replicas") && !plan_says(sim, ADVICE));
        play(&slip, PODS, "wait 600");
        CHECK(sim, plan_says(sim, ADVICE " c-dual-1"));
}

static void a_follower_that_lags_behind_all_leaders_causes_no_advice(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named(PODS), 1);
        Sim *sim = slip.sim;

        play(&slip, PODS, "noise B; restart B; restart A & restart C; wait 600");
        CHECK(sim, has_starts(sim, "121") && !plan_says(sim, ADVICE));
}

static void a_broker_leads_again_before_the_next_stops_and_before_the_roll_ends(
        void **state _unused_) {
        CLUSTER_EACH(name, "hosts-dual", "hosts-zookeeper", PODS) {
                const SlipCluster *cluster = cluster_named(*name);
                _cleanup_slip_ slip = slip_set_up(cluster, 1);
                slip_step(&slip, (char[]){"restart"});
                await_level_leaders(slip.sim);
                for (size_t i = 0; i < 3; i++)
                        CHECK(slip.sim, count_starts(slip.sim, cluster->brokers[i]) == 2);
        }
}

static void a_broker_leads_again_after_the_maintenance_of_its_host(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("machines-dual"), 1);
        Sim *sim = slip.sim;
        const char *host = sim_home_of(sim, "c-dual-1")->name;

        sim_patch(sim, "Host", host, "spec: {maintenance: true}");
        sim_run(sim, 60 * SIM_SEC);
        CHECK(sim, count_displaced(sim) == 1);
        sim_patch(sim, "Host", host, "spec: {maintenance: false}");
        await_level_leaders(sim);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_broker_that_lags_obeys_windows_and_pauses),
                cmocka_unit_test(
                        a_broker_that_lags_waits_for_one_that_is_down_unless_the_user_asks),
                cmocka_unit_test(lag_holds_other_restarts_only_for_the_minimum),
                cmocka_unit_test(a_roll_waits_for_a_broker_that_has_not_caught_up_since_its_start),
                cmocka_unit_test(the_correction_of_a_harmful_change_needs_no_window),
                cmocka_unit_test(two_followers_cause_advice_only_if_their_lag_lasts),
                cmocka_unit_test(lag_holds_the_stop_of_a_host_only_for_the_minimum),
                cmocka_unit_test(a_broker_leads_again_before_an_adoption_takes_the_next),
                cmocka_unit_test(a_stuck_leader_with_one_follower_gets_advice),
                cmocka_unit_test(a_follower_that_lags_behind_all_leaders_causes_no_advice),
                cmocka_unit_test(
                        a_broker_leads_again_before_the_next_stops_and_before_the_roll_ends),
                cmocka_unit_test(a_broker_leads_again_after_the_maintenance_of_its_host),
        };

        return cmocka_run_group_tests_name("lag", tests, NULL, NULL);
}
