/* No node restarts with TLS options that would cut it off from its peers. */

#include "played.h"

#define SET(section, key, value) "set Kafka/c spec." section ".config[\"" key "\"]=\"" value "\""
#define WAITS "no node restarts with the new TLS options"

typedef struct Change {
        const char *cluster, *old, *wanted, *advice, *both;
} Change;

#define CHANGE(cluster, section, key, old, wanted)                                                 \
        {                                                                                          \
                cluster, SET(section, key, old), SET(section, key, wanted),                        \
                        "first set " key " to " old "," wanted ", wait",                           \
                        SET(section, key, old "," wanted)                                          \
        }

static void play_out(Slip *slip, const char *name, const char *steps) {
        size_t n = slip->sim->kafka->processes.n;

        play(slip, name, steps);
        check_whole(slip->sim);
        CHECK(slip->sim, slip->sim->kafka->processes.n >= n + 3 && !plan_says(slip->sim, WAITS));
}

static void a_change_waits_until_a_step_has_allowed_both_values(void **state _unused_) {
        static const Change changes[] = {
                CHANGE("hosts-dual", "kafka", "ssl.enabled.protocols", "TLSv1.2", "TLSv1.3"),
                CHANGE("pods-jbod", "kafka", "ssl.cipher.suites", "TLS_AES_128_GCM_SHA256",
                       "TLS_AES_256_GCM_SHA384"),
                CHANGE("hosts-zookeeper", "zookeeper", "ssl.quorum.enabledProtocols", "TLSv1.2",
                       "TLSv1.3"),
        };

        for (const Change *one = changes; one < changes + MR_ELEMENTS(changes); one++) {
                _cleanup_slip_ slip = slip_set_up(cluster_named(one->cluster), 1);
                play_out(&slip, one->cluster, one->old);
                size_t n = slip.sim->kafka->processes.n;
                play(&slip, one->cluster, one->wanted);
                CHECK(slip.sim, slip.sim->kafka->processes.n == n);
                /* A node that starts for another reason keeps the old value, so the wait stays. */
                play(&slip, one->cluster,
                     cluster_named(one->cluster)->voters[0] ? "crash X; restart Y; wait 120"
                                                            : "crash A; restart B; wait 120");
                CHECK(slip.sim, slip.sim->kafka->processes.n == n + 2);
                CHECK(slip.sim, plan_says(slip.sim, WAITS) && plan_says(slip.sim, one->advice));
                play_out(&slip, one->cluster, one->both);
                play_out(&slip, one->cluster, one->wanted);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_change_waits_until_a_step_has_allowed_both_values),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
