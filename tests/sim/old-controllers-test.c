/* A broker that registers with a controller older than Kafka 3.9 lacks its features there. */

#include "played.h"

static bool has_old_controller(const Sim *sim) {
        RUNNING_EACH (process, sim->kafka)
                if (process->is_voter && mr_starts_with(process->version, "3.8"))
                        return true;
        return false;
}

/* Returns how many processes had started when the last old controller ended. */
static size_t upgrade(Slip *slip, const char *name, const char *from) {
        SlipCluster cluster = *cluster_named(name);
        _cleanup_free_ char *yaml = mr_strdup(cluster.yaml);

        memcpy(strstr(yaml, "version: 4.3.1") + strlen("version: "), from, strlen("4.3.1"));
        cluster.yaml = yaml;
        *slip = slip_set_up(&cluster, 1);
        sim_patch(slip->sim, "Kafka", "c",
                  "spec: {kafka: {version: 4.3.1, metadataVersion: '4.3'}}");
        for (int i = 0; i < 6000 && has_old_controller(slip->sim); i++)
                sim_run(slip->sim, 100 * SIM_MSEC);
        const size_t n = slip->sim->kafka->processes.n;
        check_whole(slip->sim);
        return n;
}

static void each_broker_starts_after_the_last_old_controller(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-dual", "hosts-jbod") {
                _cleanup_slip_ slip;
                const size_t n = upgrade(&slip, *name, "3.8.1");
                Sim *sim = slip.sim;

                RUNNING_EACH (process, sim->kafka) {
                        CHECK(sim, mr_streq(process->version, "4.3.1"));
                        CHECK(sim, !process->is_broker || process_at + 1 >= n);
                        CHECK(sim, count_starts(sim, process->name) <= 2U + process->is_broker);
                }
                CHECK(sim, mr_tree_get(sim->kafka->clusters.items[0]->features, "group.version"));
        }
}

static void an_upgrade_from_kafka_3_9_restarts_each_node_once(void **state _unused_) {
        _cleanup_slip_ slip;

        (void) upgrade(&slip, "hosts-dual", "3.9.1");
        RUNNING_EACH (process, slip.sim->kafka)
                CHECK(slip.sim, count_starts(slip.sim, process->name) == 2);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(each_broker_starts_after_the_last_old_controller),
                cmocka_unit_test(an_upgrade_from_kafka_3_9_restarts_each_node_once),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
