/* An old state has a shorter default retention than the brokers have in their files. */

#include "played.h"
#include "sim/world/serial.h"

#define CONFIG(options) "set Kafka/c spec.kafka.config={" options "}"
#define HOURS(n) CONFIG("\"log.retention.hours\":" n)
#define HOUR_MS INT64_C(3600000)

static int64_t retention_of(Sim *sim, const char *broker, const char *topic) {
        const SimPartition *partition = topic ? sim_kafka_partition(sim, topic, 0) : NULL;

        return options_retention_ms(
                options_of(process_of(sim, broker), partition ? partition->topic : NULL));
}

static void check_brokers(Sim *sim, int64_t hours) {
        sim_run(sim, 200 * SIM_SEC);
        CLUSTER_EACH(broker, "c-dual-0", "c-dual-1", "c-dual-2")
        CHECK(sim, retention_of(sim, *broker, NULL) == hours * HOUR_MS);
}

/* One broker is down, so only its unit shows what it had. */
static void an_old_default_reaches_no_broker_or_topic_unasked(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up(cluster_named("hosts-dual"), 1);
        Sim *sim = slip.sim;

        slip_play(&slip, HOURS("1") "; expect-recovery; snapshot");
        check_brokers(sim, 1);
        slip_play(&slip, HOURS("2400") "; expect-recovery");
        slip_play(&slip, "set KafkaTopic/orders spec.config[\"retention.ms\"]; expect-recovery");
        /* A serial would open the review. */
        *sim_serial(NULL) = -1;
        slip_play(&slip, "crash c-dual-1 & go-back");
        check_brokers(sim, 2400);
        CLUSTER_EACH(broker, "c-dual-0", "c-dual-1", "c-dual-2")
        CHECK(sim, mr_streq(mr_tree_get_string(process_of(sim, *broker)->file, "log.retention.ms"),
                            "8640000000"));
        /* Its old 60 days are more than the old default, and less than the brokers keep. */
        CHECK(sim, retention_of(sim, "c-dual-0", "orders") == 2400 * HOUR_MS);
        CHECK(sim, sim_approve(sim, "Kafka", "c", "RetentionOverride"));
        check_brokers(sim, 1);
        CHECK(sim, retention_of(sim, "c-dual-0", "orders") == 2400 * HOUR_MS);
        CHECK(sim, sim_approve(sim, "KafkaTopic", "orders", "KafkaDiffers"));
        sim_run(sim, 10 * SIM_SEC);
        CHECK(sim, retention_of(sim, "c-dual-0", "orders") == 1440 * HOUR_MS);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(an_old_default_reaches_no_broker_or_topic_unasked),
        };

        return cmocka_run_group_tests_name("drift-defaults", tests, NULL, NULL);
}
