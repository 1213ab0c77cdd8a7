/* What a pass remembers is in the last saved status, and nowhere else. */

#include "played.h"

#define SET "set Kafka/c spec.kafka."
#define MINIMUM "min.insync.replicas"

/* --- a daemon that restarts */

/* Times and random ids differ. */
static void remove_times(MrTree *tree) {
        for (size_t i = mr_tree_size(tree); i-- > 0;)
                if (mr_matches(mr_tree_key(tree, i) ?: "-",
                               ".*(Time|At|Seconds|Until)|since|directoryId|message|certificates|"
                               "brokerStarts"))
                        mr_tree_remove_at(tree, i);
                else
                        remove_times(mr_tree_at(tree, i));
}

static void note_status(void *userdata, const StoreEvent *event _unused_) {
        *(bool *) userdata = true;
}

/* The daemon restarts whenever a pass has stored something. It keeps running for a moment, or it
 * would never see Kafka. */
static void run(Sim *sim, int seconds, bool restarts) {
        bool has_stored = false;
        StoreSubscription *subscription = store_subscribe(sim->store, note_status, &has_stored);

        for (int i = 0; i < seconds; i += 3) {
                sim_run(sim, 3 * SIM_SEC);
                if (has_stored && restarts) {
                        sim_crash(sim);
                        has_stored = false;
                }
        }
        store_unsubscribe(subscription);
}

/* The statuses after each step, and how many processes have started. The caller frees it. */
static char *outcome(const char *cluster, const char *steps, bool restarts) {
        _cleanup_slip_ slip = slip_set_up(cluster_named(cluster), 1);
        _cleanup_free_ char *copy = mr_strdup(steps);
        _cleanup_buf_ MrBuf text = {};
        Sim *sim = slip.sim;

        for (char *rest = copy, *step; (step = strsep(&rest, ";"));) {
                slip_step(&slip, step + strspn(step, " "));
                run(sim, 90, restarts);
                _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
                mr_tree_remove(status, "conditions");
                if (mr_tree_get(status, "clusterId"))
                        mr_tree_set_bool(status, "clusterId", true);
                remove_times(status);
                mr_json_write(status, 0, &text);
                mr_buf_printf(&text, " %zu processes\n", sim->kafka->processes.n);
        }
        check_whole(sim);
        return mr_strdup(text.data);
}

static void a_daemon_that_restarts_does_what_a_running_one_does(void **state _unused_) {
        static const char *const stories[][2] = {
                {"hosts-dual", "down c-dual-0; down c-dual-1; down c-dual-2; heal"},
                {"pods-dual",
                 SET "config[\"auto.create.topics.enable\"]=false; " SET "version=\"4.4.0\""},
                {"hosts-jbod", "set KafkaNodePool/brokers spec.replicas=4; "
                               "set KafkaNodePool/brokers spec.replicas=3"},
                {"hosts-zookeeper", "restart; stop-cluster; start-cluster"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(stories); i++) {
                _cleanup_free_ char *running = outcome(stories[i][0], stories[i][1], false),
                                    *restarted = outcome(stories[i][0], stories[i][1], true);
                if (!mr_streq(running, restarted))
                        printf("running:\n%srestarted:\n%s", running, restarted);
                assert_true(mr_streq(running, restarted));
        }
}

/* --- unknown facts */

static bool status_is(Sim *sim, const char *path, const char *value) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");

        return mr_streq(mr_tree_find_string(status, path), value);
}

static void an_outage_erases_no_record(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-static"), 1);
        Sim *sim = slip.sim;

        play(&slip, "hosts-static",
             "down c-brokers-0 & down c-brokers-1 & down c-brokers-2 & down c-voters-3 & "
             "down c-voters-4 & down c-voters-5; wait 60");
        _cleanup_(mr_tree_freep) MrTree *pool = sim_status(sim, "KafkaNodePool", "brokers");
        const char *id = sim->kafka->clusters.items[0]->id;
        CHECK(sim, status_is(sim, "clusterId", id));
        CHECK(sim, mr_streq(mr_tree_get_string(pool, "clusterId"), id));
}

static void a_metadata_version_rises_in_the_status_only_when_kafka_shows_it(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-dual"), 1);
        Sim *sim = slip.sim;

        play(&slip, "hosts-dual", SET "version=\"4.4.0\"");
        _cleanup_(mr_tree_freep) MrTree *before = sim_status(sim, "Kafka", "c");
        const char *version = mr_tree_get_string(before, "kafkaMetadataVersion");
        play(&slip, "hosts-dual",
             "down c-dual-0 & down c-dual-1 & down c-dual-2; wait 60; " SET
             "metadataVersion=\"4.4\"");
        CHECK(sim,
              mr_starts_with(version, "4.3") && status_is(sim, "kafkaMetadataVersion", version));
}

/* A cluster without topics gets the minimum 2. */
static Slip with_minimum(const char *name) {
        Slip slip = slip_set_up_empty(cluster_named(name), 1);

        sim_apply(slip.sim, cluster_named(name)->yaml);
        CHECK(slip.sim, sim_kafka_calm(slip.sim, SLIP_LAST_CALM_SEC, SLIP_PATIENCE_SEC));
        CHECK(slip.sim, status_is(slip.sim, "defaultConfig[\"" MINIMUM "\"]", "2"));
        return slip;
}

static void a_lost_status_lowers_no_minimum(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-dual", "hosts-zookeeper") {
                _cleanup_slip_ slip = with_minimum(*name);
                Sim *sim = slip.sim;
                const size_t n_actions = sim->n_actions;
                char step[] = "forget Kafka/c";

                slip_step(&slip, step);
                sim_run(sim, 60 * SIM_SEC);
                CHECK(sim, sim->n_actions == n_actions);
                CHECK(sim, status_is(sim, "defaultConfig[\"" MINIMUM "\"]", "2"));
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_daemon_that_restarts_does_what_a_running_one_does),
                cmocka_unit_test(an_outage_erases_no_record),
                cmocka_unit_test(a_metadata_version_rises_in_the_status_only_when_kafka_shows_it),
                cmocka_unit_test(a_lost_status_lowers_no_minimum),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
