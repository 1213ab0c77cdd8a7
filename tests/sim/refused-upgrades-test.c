/* An upgrade waits while the new release would not start. */

#include "played.h"

#define SET "set Kafka/c spec.kafka."
#define OPTION(key, value)                                                                         \
        SET "listeners[1].authentication.listenerConfig[\"" key "\"]=\"" value "\""
#define HANDLER(package)                                                                           \
        OPTION("oauthbearer.sasl.server.callback.handler.class",                                   \
               "org.apache.kafka.common.security.oauthbearer." package                             \
               "OAuthBearerValidatorCallbackHandler")
#define EXPECT(claim) OPTION("sasl.oauthbearer.expected." claim, "x")
#define KEYS(url) OPTION("sasl.oauthbearer.jwks.endpoint.url", url)
#define TOKENS                                                                                     \
        SET "listeners=[{\"name\":\"plain\",\"port\":9092,\"type\":\"internal\",\"tls\":false},"   \
            "{\"name\":\"o\",\"port\":9095,\"type\":\"internal\",\"tls\":false,"                   \
            "\"authentication\":{\"type\":\"custom\",\"sasl\":true,"                               \
            "\"listenerConfig\":{\"sasl.enabled.mechanisms\":\"OAUTHBEARER\",\"sasl.oauthbearer."  \
            "jwks.endpoint.url\":\"file:/keys\"}}}] & "

static size_t count_on(Sim *sim, const char *version) {
        size_t n = 0;

        SIM_EACH (process, sim->kafka->processes)
                n += mr_streq(process->version, version);
        return n;
}

static void play_out(Slip *slip, const char *name, const char *steps) {
        play(slip, name, steps);
        check_whole(slip->sim);
}

/* The steps start no process, and the plan says what to set. */
static void check_waits(Slip *slip, const char *name, const char *steps, const char *words) {
        size_t n = slip->sim->kafka->processes.n;

        play(slip, name, steps);
        CHECK(slip->sim, slip->sim->kafka->processes.n == n);
        CHECK(slip->sim,
              plan_says(slip->sim, "the nodes stay on Kafka") && plan_says(slip->sim, words));
}

static void nodes_are_repaired_on_the_old_release_while_an_upgrade_waits(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-dual", "pods-dual") {
                _cleanup_slip_ slip = slip_set_up(cluster_named(*name), 1);
                play_out(&slip, *name, TOKENS HANDLER(""));
                check_waits(&slip, *name,
                            SET "version=\"4.4.0\" spec.kafka.metadataVersion=\"4.4\" "
                                "spec.kafka.image=\"new\"",
                            "set sasl.oauthbearer.expected.issuer and");
                size_t n = count_on(slip.sim, "4.3.1");
                play(&slip, *name, "crash B; restart C; " EXPECT("issuer") "; wait 120");
                CHECK(slip.sim,
                      count_on(slip.sim, "4.3.1") == n + 5 && count_on(slip.sim, "4.4.0") == 0);
                CHECK(slip.sim, plan_says(slip.sim, "set sasl.oauthbearer.expected.audience in"));
                play_out(&slip, *name, EXPECT("audience"));
                CHECK(slip.sim, count_on(slip.sim, "4.4.0") == 3);
        }
}

static void pods_keep_their_own_image_until_oauth_suits_kafka_4(void **state _unused_) {
        const char *name = "pods-jbod";
        _cleanup_slip_ slip = slip_set_up(cluster_named(name), 1);

        play_out(&slip, name, TOKENS HANDLER("secured.") " spec.kafka.image=\"old\"");
        check_waits(&slip, name, SET "version=\"4.3.1\" spec.kafka.image=\"new\"",
                    "names a class of Kafka 3");
        play(&slip, name, KEYS("file:/keys?a") "; " HANDLER("") "; wait 120");
        CHECK(slip.sim, count_on(slip.sim, "4.3.1") == 0 && plan_says(slip.sim, "allowed.urls"));
        play_out(&slip, name, KEYS("file:/keys"));
        CHECK(slip.sim, count_on(slip.sim, "4.3.1") == 6);
}

static void an_upgrade_waits_for_an_inherited_option(void **state _unused_) {
        const char *name = "machines-adopted";
        _cleanup_slip_ slip = slip_set_up(cluster_named(name), 1);

        play_out(&slip, name, "set Kafka/c spec.inherited.config[\"log.segment.bytes\"]=\"65536\"");
        check_waits(&slip, name, SET "version=\"4.3.1\"", "65536 is below the minimum 1048576");
        play_out(&slip, name,
                 "set Kafka/c spec.inherited.config[\"log.segment.bytes\"]=\"1048576\"");
        CHECK(slip.sim, count_on(slip.sim, "4.3.1") == 3);
}

static void pods_that_name_the_default_image_keep_running(void **state _unused_) {
        const char *name = "pods-dual";
        _cleanup_slip_ slip = slip_set_up(cluster_named(name), 1);

        play_out(&slip, name,
                 TOKENS HANDLER("") " spec.kafka.image=\"docker.io/apache/kafka:4.3.1\"");
        check_waits(&slip, name,
                    SET "version=\"4.4.0\" spec.kafka.image=\"docker.io/apache/kafka:4.4.0\"",
                    "set sasl.oauthbearer.expected.issuer and");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(nodes_are_repaired_on_the_old_release_while_an_upgrade_waits),
                cmocka_unit_test(pods_keep_their_own_image_until_oauth_suits_kafka_4),
                cmocka_unit_test(an_upgrade_waits_for_an_inherited_option),
                cmocka_unit_test(pods_that_name_the_default_image_keep_running),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
