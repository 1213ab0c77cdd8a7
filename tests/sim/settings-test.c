/* Settings of a running cluster that are refused, or that reach nobody. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "sdk/str.h"
#include "sim/world/sim.h"

#include "base/clock.h"
#include "unit/crypto/pki.h"

#define SPEC(controllers, more)                                                                    \
        "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"                                   \
        "metadata: {name: a, labels: {strimzi.io/cluster: c}}\n"                                   \
        "spec: {replicas: 2, roles: [broker], storage: {type: persistent-claim, size: 1Gi}}\n"     \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"                              \
        "metadata: {name: b, labels: {strimzi.io/cluster: c}}\n"                                   \
        "spec: {replicas: " controllers                                                            \
        ", roles: [controller], storage: {type: persistent-claim, size: 1Gi}}\n"                   \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\nspec:\n"          \
        "  kafka:\n    version: 4.3.1\n    " more "\n"                                             \
        "    listeners: [{name: plain, port: 9092, type: internal, tls: false}]\n"

static size_t count_events(Sim *sim, const char *reason, const char *message) {
        _cleanup_(mr_tree_freep) MrTree *events = sim_events(sim, "Kafka", "c");
        size_t n = 0;

        for (size_t i = 0; i < mr_tree_size(events); i++)
                n += mr_streq(mr_tree_get_string(mr_tree_at(events, i), "reason"), reason) &&
                     strstr(mr_tree_get_string(mr_tree_at(events, i), "message"), message);
        return n;
}

static void assert_well(const Sim *sim) {
        if (sim->violation)
                fail_msg("%s%s", mr_buf_text(&sim->trace), sim->violation);
}

/* Neither what is told with it, nor what comes after it. */
static void a_refused_setting_holds_back_nothing_else(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(7);

        sim_start(sim);
        sim_apply(sim, SPEC("1", "config: {}"));
        assert_true(sim_settle(sim, 600));
        sim->refuses = "producer_byte_rate";
        sim->refusal = MR_INVALID;
        sim->n_refusals = SIZE_MAX;
        sim_apply(sim,
                  SPEC("3", "quotas: {type: kafka, producerByteRate: 5, consumerByteRate: 6}"));
        sim_run(sim, 120 * SIM_SEC);
        assert_int_equal(sim_quorum_size(sim), 3);
        assert_string_equal(mr_tree_get_string(mr_tree_get(sim->quotas, ""), "consumer_byte_rate"),
                            "6");
        assert_true(count_events(sim, "Failed", "setting quota//producer_byte_rate: refused") > 0);
        assert_null(mr_tree_get_string(mr_tree_get(sim->quotas, ""), "producer_byte_rate"));
        assert_int_equal(count_events(sim, "SpecChanged", "quotas added"), 1);
        sim_apply(sim,
                  SPEC("1", "quotas: {type: kafka, producerByteRate: 5, consumerByteRate: 6}"));
        sim_run(sim, 120 * SIM_SEC);
        assert_int_equal(sim_quorum_size(sim), 1);
        assert_null(sim_node(sim, "c-b-4"));
        sim->n_refusals = 0;
        assert_true(sim_settle(sim, 600));
        assert_string_equal(mr_tree_get_string(mr_tree_get(sim->quotas, ""), "producer_byte_rate"),
                            "5");
        assert_well(sim);
}

static bool has_error(Sim *sim) {
        return cache_get_key(sim->engine->cache, "Kafka/default/c")->error;
}

static void a_past_failure_of_the_platform_keeps_no_later_error(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(7);

        sim_start(sim);
        sim_apply(sim, SPEC("1", "quotas: {type: kafka, producerByteRate: 5}"));
        assert_true(sim_settle(sim, 600));
        sim->apply_fails = 100;
        sim->fails_at_once = true;
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {config: {queued.max.requests: 400}}}");
        sim_run(sim, 10 * SIM_SEC);
        assert_true(has_error(sim));
        /* The step leaves the plan, and has never succeeded. */
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {config: null}}");
        assert_true(sim_settle(sim, 600));

        sim->apply_fails = 0;
        sim->refuses = "producer_byte_rate";
        sim->refusal = MR_INVALID;
        sim->n_refusals = SIZE_MAX;
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {quotas: {producerByteRate: 6}}}");
        sim_run(sim, 15 * SIM_SEC);
        assert_true(has_error(sim));
        /* Only the certificate of a new node succeeds, and the plan does not become empty. */
        sim->hangs = "c-a-3";
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {quotas: {producerByteRate: 5}}}");
        sim_patch(sim, "KafkaNodePool", "a", "spec: {replicas: 3}");
        sim_run(sim, 10 * SIM_SEC);
        assert_false(has_error(sim));
        assert_well(sim);
}

/* A broker that restarts takes no connection just after the look. */
static void what_passes_by_itself_is_no_failure(void **state _unused_) {
        static const size_t refusals[] = {1, 3};

        for (size_t i = 0; i < MR_ELEMENTS(refusals); i++) {
                _cleanup_(sim_freep) Sim *sim = sim_new(8);
                sim_start(sim);
                sim_apply(sim, SPEC("1", "config: {log.retention.ms: 4}"));
                assert_true(sim_settle(sim, 600));
                sim->refuses = "log.retention.ms";
                sim->refusal = MR_TRANSIENT;
                sim->n_refusals = refusals[i];
                sim_apply(sim, SPEC("1", "config: {log.retention.ms: 5}"));
                assert_true(sim_settle(sim, 600));
                assert_int_equal(sim->n_refusals, 0);
                assert_int_equal(count_events(sim, "Failed", "log.retention.ms") > 0, i > 0);
                assert_int_equal(count_events(sim, "SpecChanged", "log.retention.ms: 4 → 5"), 1);
                /* A setting that succeeds on a retry gets its own event. */
                assert_true(count_events(sim, "Updated", "log.retention.ms") > 0);
                assert_well(sim);
        }
}

/* The broker that restarts for the one refuses the connection for the other. */
static void a_static_and_a_dynamic_option_together_do_not_fail(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(8);

        sim_start(sim);
        sim_apply(sim, SPEC("1", "config: {log.retention.ms: 4}"));
        assert_true(sim_settle(sim, 600));
        sim->refuses = "log.retention.ms";
        sim->refusal = MR_TRANSIENT;
        sim->n_refusals = 1;
        sim_apply(sim, SPEC("1", "config: {log.retention.ms: 5, queued.max.requests: 400}"));
        assert_true(sim_settle(sim, 600));
        assert_int_equal(sim->n_refusals, 0);
        assert_true(count_events(sim, "Restarted", "queued.max.requests") >= 2);
        assert_int_equal(count_events(sim, "Failed", ""), 0);
        assert_string_equal(mr_tree_get_string(sim_node(sim, "c-a-0")->configs, "log.retention.ms"),
                            "5");
        assert_well(sim);
}

#define MOUNT                                                                                      \
        "template: {pod: {volumes: [{name: v, secret: {secretName: s}}]}, kafkaContainer: "        \
        "{volumeMounts: [{name: v, mountPath: /mnt/k}]}}"
#define KEYTAB(base64) "apiVersion: v1\nkind: Secret\nmetadata: {name: s}\ndata: {k: " base64 "}\n"

static void assert_mounted(Sim *sim, const char *content, bool restarts) {
        int pid = sim_node(sim, "c-a-0")->pid;

        assert_true(sim_settle(sim, 600));
        bool is_there =
                mr_tree_find(mr_tree_get(sim->instances, "c-a-0"), "files.secret_s_k", false);
        assert_string_equal(is_there ? mr_tree_get_string(sim->contents, "c-a-0/secret_s_k") : "",
                            content);
        assert_int_equal(sim_node(sim, "c-a-0")->pid != pid, restarts);
        assert_well(sim);
}

static void a_missing_secret_of_a_mount_neither_blocks_nor_restarts(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(7);

        sim_start(sim);
        sim_apply(sim, SPEC("1", ""));
        assert_true(sim_settle(sim, 600));
        sim_apply(sim, SPEC("1", MOUNT));
        assert_mounted(sim, "", false);
        sim_apply(sim, KEYTAB("BQIA"));
        assert_mounted(sim, "BQIA", true);
        sim_apply(sim, KEYTAB("BQIAAP8="));
        assert_mounted(sim, "BQIAAP8=", false);
        sim_delete(sim, "Secret", "s");
        assert_mounted(sim, "BQIAAP8=", false);
        sim_apply(sim, SPEC("1", MOUNT "\n    config: {queued.max.requests: 400}"));
        assert_mounted(sim, "BQIAAP8=", true);
        sim_apply(sim, SPEC("1", "config: {queued.max.requests: 400}"));
        assert_mounted(sim, "", true);
}

static bool has_option(const Sim *sim, const char *line) {
        return strstr(mr_tree_get_string(sim->contents, "c-a-0/server.properties"), line);
}

static void a_deleted_certificate_holds_back_only_what_needs_a_restart(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(7);
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const Pki pki = {arena, now_realtime_sec()};
        const Pem pair = pki_make(&pki, (PkiOrder){"own", NULL, PKI_LEAF});

        sim_start(sim);
        sim_apply(sim, SPEC("1", ""));
        sim_apply(sim, pki_secret(&pki, "s", "c", pair.crt, "k", pair.key));
        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {listeners: [{name: own, port: 9093, type: internal, tls: true, "
                  "configuration: {brokerCertChainAndKey: {secretName: s, certificate: c, key: "
                  "k}}}]}}");
        assert_true(sim_settle(sim, 600));
        sim_delete(sim, "Secret", "s");
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {config: {message.max.bytes: 5000}}}");
        sim_run(sim, 10 * SIM_SEC);
        assert_true(has_option(sim, "message.max.bytes=5000"));
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {config: {queued.max.requests: 400}}}");
        sim_run(sim, 10 * SIM_SEC);
        assert_false(has_option(sim, "queued.max.requests=400"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_refused_setting_holds_back_nothing_else),
                cmocka_unit_test(a_past_failure_of_the_platform_keeps_no_later_error),
                cmocka_unit_test(what_passes_by_itself_is_no_failure),
                cmocka_unit_test(a_static_and_a_dynamic_option_together_do_not_fail),
                cmocka_unit_test(a_missing_secret_of_a_mount_neither_blocks_nor_restarts),
                cmocka_unit_test(a_deleted_certificate_holds_back_only_what_needs_a_restart),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
