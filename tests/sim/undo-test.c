/* Without a pin, an upgrade of Kafka can be undone for seven days. */

#include "base/clock.h"
#include "played.h"
#include "sim/world/clocks.h"

#define SET "set Kafka/c spec.kafka."
#define NOTE "set Kafka/c metadata.annotations"
#define PROTOCOL "inter.broker.protocol.version"
#define DAY 24
#define HOUR_SEC INT64_C(3600)

/* The cluster is made with the release `from`, and then gets the one of its row. */
static Slip upgraded(const char *name, const char *from) {
        static SlipCluster cluster;
        static char yaml[4096];

        cluster = *cluster_named(name);
        (void) snprintf(yaml, sizeof(yaml), "%s", cluster.yaml);
        char *version = strstr(yaml, "{version: ") + strlen("{version: ");
        _cleanup_free_ char *step = mr_strf(SET "version=\"%.5s\"", version);
        memcpy(version, from, strlen("4.3.1"));
        cluster.yaml = yaml;

        Slip slip = slip_set_up(&cluster, 1);
        play(&slip, name, step);
        check_whole(slip.sim);
        return slip;
}

static void change(Slip *slip, const char *steps) {
        play(slip, "hosts-dual", steps);
        check_whole(slip->sim);
}

static void pass_hours(Sim *sim, int n) {
        for (int i = 0; i < n; i++) {
                sim->now += (HOUR_SEC - 10) * SIM_SEC;
                sim->kafka->served_usec = sim->now;
                sim_run(sim, 10 * SIM_SEC);
        }
        check_whole(sim);
}

static int64_t level(const Sim *sim) {
        return mr_tree_get_int(sim->kafka->clusters.items[0]->features, "metadata.version", 0);
}

static bool speaks(Sim *sim, const char *protocol) {
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (sim_node_has_role(sim, sim->nodes[i], "broker") &&
                    !mr_streq(mr_tree_get_string(mr_tree_get(sim->nodes[i]->running, "settings"),
                                                 PROTOCOL),
                              protocol))
                        return false;
        return true;
}

static bool all_run(Sim *sim, const char *version) {
        RUNNING_EACH (process, sim->kafka)
                if (!mr_streq(process->version, version))
                        return false;
        return true;
}

static bool status_has(Sim *sim, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(status, 0, &text);
        return strstr(mr_buf_text(&text), words);
}

/* What `millctl wait` asks for. */
static bool is_in_force(Sim *sim) {
        return sim_user_condition(sim, "Kafka", "c", "Ready") && plan_says(sim, "\"steps\":[]") &&
               plan_says(sim, "\"waits\":[]");
}

static void the_metadata_version_rises_after_seven_days(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-dual", "pods-dual") {
                _cleanup_slip_ slip = upgraded(*name, "3.9.1");
                Sim *sim = slip.sim;
                const size_t n = sim->kafka->processes.n;
                char date[TIME_TEXT_MAX];

                time_text(sim_true_sec() + HOUR_SEC * 7 * DAY, date);
                date[strlen("2026-01-01")] = 0;
                CHECK(sim, all_run(sim, "4.3.1") && is_in_force(sim) && status_has(sim, date));
                pass_hours(sim, 3 * DAY);
                sim_crash(sim);
                pass_hours(sim, 4 * DAY - 1);
                CHECK(sim, level(sim) == 21 && status_has(sim, date));
                pass_hours(sim, 2);
                CHECK(sim, level(sim) == 30 && sim->kafka->processes.n == n);
                CHECK(sim, is_in_force(sim) && !status_has(sim, "undoUntil"));
        }
}

static void a_downgrade_needs_only_the_version(void **state _unused_) {
        _cleanup_slip_ slip = upgraded("hosts-jbod", "3.9.1");
        Sim *sim = slip.sim;

        change(&slip, "set KafkaNodePool/brokers spec.replicas=4");
        pass_hours(sim, 6 * DAY);
        change(&slip, SET "version=\"3.9.1\"");
        CHECK(sim, all_run(sim, "3.9.1") && is_in_force(sim) && !status_has(sim, "undoUntil"));
        change(&slip, SET "version=\"4.3.1\"");
        pass_hours(sim, 6 * DAY);
        CHECK(sim, level(sim) == 21);
}

static void a_second_upgrade_and_a_lost_status_begin_the_days_anew(void **state _unused_) {
        _cleanup_slip_ slip = upgraded("hosts-dual", "3.9.1");
        Sim *sim = slip.sim;

        pass_hours(sim, 6 * DAY);
        change(&slip, SET "version=\"4.4.0\"");
        pass_hours(sim, 6 * DAY);
        CHECK(sim, level(sim) == 21);
        _cleanup_(mr_tree_freep) MrTree *empty = mr_tree_new_map();
        sim_stop(sim);
        CHECK(sim, store_update_status(sim->store, "Kafka", "default", "c", empty, 0, NULL) >= 0);
        sim_start(sim);
        pass_hours(sim, 6 * DAY);
        CHECK(sim, level(sim) == 21);
        pass_hours(sim, DAY + 2);
        CHECK(sim, level(sim) > 30);
}

/* All clocks agree, and the daemon has not seen them jump. */
static void a_wrong_clock_does_not_shorten_the_days(void **state _unused_) {
        _cleanup_slip_ slip = upgraded("hosts-dual", "3.9.1");
        Sim *sim = slip.sim;

        sim_stop(sim);
        sim_clocks = (SimClocks){HOUR_SEC * 30 * DAY, HOUR_SEC * 30 * DAY};
        sim_start(sim);
        pass_hours(sim, 3 * DAY);
        sim_clocks = (SimClocks){};
        pass_hours(sim, 4 * DAY - 1);
        CHECK(sim, level(sim) == 21);
        pass_hours(sim, 6);
        CHECK(sim, level(sim) == 30);
}

static void a_pin_and_a_dynamic_quorum_act_at_once(void **state _unused_) {
        static const struct {
                const char *from, *steps;
                int64_t level;
        } cases[] = {
                {"3.9.1", SET "metadataVersion=\"4.0\"", 25},
                {"3.9.1", SET "metadataVersion=\"3.9\"; " SET "metadataVersion", 30},
                {"3.8.1", NOTE "[\"millrace.io/quorum\"]=\"dynamic\"", 30},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_slip_ slip = upgraded("hosts-dual", cases[i].from);
                change(&slip, cases[i].steps);
                CHECK(slip.sim, level(slip.sim) == cases[i].level && is_in_force(slip.sim));
        }
}

#define CLOSED "'* * * 1 1 ? 2099'"
#define OPEN "'* * * * * ?'"
#define MAINTENANCE(window) "spec: {maintenanceTimeWindows: [" window "]}"
#define ROLL(window) "metadata: {annotations: {millrace.io/roll-windows.upgrade: " window "}}"

static void with_zookeeper_the_rise_is_announced_and_keeps_the_windows(void **state _unused_) {
        static const char *const windows[][2] = {
                {MAINTENANCE(CLOSED), MAINTENANCE(OPEN)},
                {ROLL(CLOSED), ROLL(OPEN)},
        };

        for (size_t i = 0; i < MR_ELEMENTS(windows); i++) {
                _cleanup_slip_ slip = upgraded("hosts-zookeeper", "3.8.1");
                Sim *sim = slip.sim;
                const size_t n = sim->kafka->processes.n;

                CHECK(sim, speaks(sim, "3.8") && status_has(sim, "the brokers restart once more"));
                sim_patch(sim, "Kafka", "c", windows[i][0]);
                pass_hours(sim, 8 * DAY);
                CHECK(sim, sim->kafka->processes.n == n && is_in_force(sim));
                sim_patch(sim, "Kafka", "c", windows[i][1]);
                pass_hours(sim, 1);
                CHECK(sim, speaks(sim, "3.9") && is_in_force(sim));
        }
}

static void with_zookeeper_a_downgrade_works_and_a_migration_does_not_wait(void **state _unused_) {
        _cleanup_slip_ slip = upgraded("hosts-pool", "3.8.1");
        Sim *sim = slip.sim;

        change(&slip, SET "version=\"3.8.1\"");
        CHECK(sim, all_run(sim, "3.8.1") && is_in_force(sim));
        change(&slip, SET "version=\"3.9.1\"");
        CHECK(sim, speaks(sim, "3.8"));
        sim_apply(sim, "{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: v, "
                       "labels: {strimzi.io/cluster: c}}, spec: {replicas: 3, roles: [controller], "
                       "storage: {type: persistent-claim, size: 1Gi}}}");
        sim_patch(sim, "Kafka", "c", "metadata: {annotations: {strimzi.io/kraft: migration}}");
        for (int i = 0; i < 900 && !status_has(sim, "KRaftMigration"); i++)
                sim_run(sim, SIM_SEC);
        CHECK(sim, status_has(sim, "KRaftMigration") && speaks(sim, "3.9"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(the_metadata_version_rises_after_seven_days),
                cmocka_unit_test(a_downgrade_needs_only_the_version),
                cmocka_unit_test(a_second_upgrade_and_a_lost_status_begin_the_days_anew),
                cmocka_unit_test(a_pin_and_a_dynamic_quorum_act_at_once),
                cmocka_unit_test(with_zookeeper_the_rise_is_announced_and_keeps_the_windows),
                cmocka_unit_test(with_zookeeper_a_downgrade_works_and_a_migration_does_not_wait),
                cmocka_unit_test(a_wrong_clock_does_not_shorten_the_days),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
