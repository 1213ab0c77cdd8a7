/* Workers get Kafka 4 only after their connectors run with the names of filters that it reads. */

#include "small-cluster.h"

#define CONNECT(version)                                                                           \
        "{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: c, annotations: "  \
        "{strimzi.io/use-connector-resources: 'true'}}, spec: {version: " version                  \
        ", bootstrapServers: 'k:1', replicas: 2}}"
#define CONNECTOR(option)                                                                          \
        "{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnector, metadata: {name: staff, labels: " \
        "{strimzi.io/cluster: c}}, spec: {class: Source, config: {transforms: drop, "              \
        "transforms.drop.type: "                                                                   \
        "org.apache.kafka.connect.transforms.ReplaceField$Value, transforms.drop." option          \
        ": salary}}}"

static size_t count_starts(const Sim *sim) {
        size_t n = 0;

        for (const char *at = mr_buf_text(&sim->trace); (at = strstr(at, " starts\n")); at++)
                n++;
        return n;
}

/* Runs for a while, and then compares the starts of workers and the status. */
static void check(Sim *sim, size_t n_starts, const char *words) {
        _cleanup_buf_ MrBuf json = {};

        sim_run(sim, 200 * SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "KafkaConnect", "c");
        mr_json_write(status, 0, &json);
        assert_well(sim);
        if (count_starts(sim) != n_starts ||
            !strstr(mr_buf_text(&json), words ?: "UpgradeWaits") != !words)
                fail_msg("%zu starts: %s", count_starts(sim), mr_buf_text(&json));
}

static void an_upgrade_waits_until_connect_has_the_new_name(void **state) {
        Sim *sim = *state;

        sim_apply(sim, CONNECT("3.9.1") "\n---\n" CONNECTOR("blacklist"));
        check(sim, 2, NULL);
        sim_apply(sim, CONNECT("4.3.1"));
        check(sim, 2, "rename transforms.drop.blacklist to transforms.drop.exclude");
        sim->refuses = "staff";
        sim->refusal = MR_TRANSIENT;
        sim_apply(sim, CONNECTOR("exclude"));
        check(sim, 2, "the workers stay on Kafka 3.9.1");
        sim->refusal = MR_INVALID;
        sim_crash(sim);
        check(sim, 2, "the connector staff first has to run with");
        sim->refuses = NULL;
        sim_apply(sim, CONNECTOR("exclude: pay, note"));
        check(sim, 4, NULL);
}

/* Reads often fail while a worker restarts. */
static void a_failed_read_does_not_take_an_upgrade_back(void **state) {
        Sim *sim = *state;

        sim->start_usec = 30 * SIM_SEC;
        sim_apply(sim, CONNECT("3.9.1") "\n---\n" CONNECTOR("exclude"));
        check(sim, 2, NULL);
        sim->start_usec = 90 * SIM_SEC;
        sim_apply(sim, CONNECT("4.3.1"));
        sim_run(sim, 10 * SIM_SEC);
        sim->link_fails = 100;
        sim_run(sim, 70 * SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "KafkaConnect", "c");
        assert_null(mr_tree_element(mr_tree_get(status, "conditions"), "reason", "UpgradeWaits"));
        sim->link_fails = 0;
        sim_run(sim, 200 * SIM_SEC);
        check(sim, 4, NULL);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST_EMPTY(an_upgrade_waits_until_connect_has_the_new_name),
                TEST_EMPTY(a_failed_read_does_not_take_an_upgrade_back),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
