/* The names in a listener's own certificate. */

#include "tenant-cluster.h"

#include "base/clock.h"
#include "several-hosts.h"
#include "sim/world/replicas.h"
#include "unit/crypto/pki.h"

#define NAMES "ListenerCertificateNames"
#define THREE_HOSTS "subjectAltName=DNS:h1.example.com,DNS:h2.example.com,DNS:h3.example.com"
#define MORE_BROKERS                                                                               \
        "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\nmetadata: {name: b, labels: "       \
        "{strimzi.io/cluster: c}}\nspec: {replicas: 1, roles: [broker], " STORAGE "}\n"

static void settle(Sim *sim) {
        sim_run(sim, 2 * SIM_SEC);
        must_settle(sim, 900);
        sim_run(sim, 2 * SIM_SEC);
        if (sim->violation)
                fail_msg("%s", sim->violation);
}

static const char *warning(Sim *sim, const char *kind, const char *name, const char *reason) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, kind, name);

        return text_at(mr_tree_element(mr_tree_get(status, "conditions"), "reason", reason),
                       "message");
}

static const char *previewed(Sim *sim, const char *yaml, const char *reason) {
        _cleanup_(mr_tree_freep) MrTree *all = sim_preview(sim, yaml);
        const MrTree *one = mr_tree_element(all, "resource", "Kafka/default/c");

        return text_at(mr_tree_element(mr_tree_get(one, "warnings"), "reason", reason), "message");
}

static void supply(Sim *sim, const char *names) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        Pki pki = {arena, now_realtime_sec()};
        Pem pair = pki_make(&pki, (PkiOrder){"own", NULL, names});

        sim_apply(sim, pki_secret(&pki, "own", "crt", pair.crt, "key", pair.key));
}

static Sim *start_with(const char *patch) {
        Sim *sim = sim_new(3);

        start_hosts(sim, 3, false);
        supply(sim, THREE_HOSTS);
        apply_spec(sim, &(Spec){COMBINED, .voters = 3});
        sim_patch(sim, "Kafka", "c", patch);
        settle(sim);
        return sim;
}

static void a_host_that_the_certificate_lacks_is_named_and_blocks_nothing(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = start_with(
                "spec: {kafka: {listeners: [{name: own, port: 9093, type: internal, tls: true, "
                "configuration: {brokerCertChainAndKey: {secretName: own, certificate: crt, "
                "key: key}}}]}}");
        const char *lack = "lacks h4.example.com (c-b-3), so";

        sim_add_topic(sim, (SimTopic){"orders", 12, 2, 1 << 20});
        sim_machine_enrol(sim, sim_machine_add(sim));
        settle(sim);
        assert_string_equal(warning(sim, "Kafka", "c", NAMES), "");
        assert_has(previewed(sim, MORE_BROKERS, NAMES), lack);
        sim_apply(sim, MORE_BROKERS);
        put(sim, "KafkaRebalance", "to", "mode: add-brokers, brokers: [3]");
        settle(sim);
        assert_ready(sim, "Kafka", "c");
        assert_has(warning(sim, "Kafka", "c", NAMES), lack);
        assert_has(warning(sim, "KafkaRebalance", "to", NAMES), lack);

        sim_patch(sim, "KafkaRebalance", "to", ANNOTATION("strimzi.io/rebalance", "approve"));
        settle(sim);
        assert_ready(sim, "KafkaRebalance", "to");
        put(sim, "KafkaRebalance", "away", "mode: remove-brokers, brokers: [3]");
        settle(sim);
        assert_has(stored(sim, "KafkaRebalance", "away", "status.proposal.moves"), "orders");
        assert_string_equal(warning(sim, "KafkaRebalance", "away", NAMES), "");

        supply(sim, THREE_HOSTS ",DNS:h4.example.com");
        settle(sim);
        assert_string_equal(warning(sim, "Kafka", "c", NAMES), "");
}

/* The keytab has only its version and the hosts h1 to h3.example.com. */
static void a_host_that_the_keytab_lacks_is_named(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = start_with("{}");

        sim->has_cause_to_restart = true;
        sim_machine_enrol(sim, sim_machine_add(sim));
        sim_apply(sim, "apiVersion: v1\nkind: Secret\nmetadata: {name: k}\ndata: {keytab: "
                       "BQIADmgxLmV4YW1wbGUuY29tAA5oMi5leGFtcGxlLmNvbQAOaDMuZXhhbXBsZS5jb20=}");
        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {listeners: [{name: k, port: 9097, type: internal, tls: false, "
                  "authentication: {type: custom, sasl: true, listenerConfig: "
                  "{gssapi.sasl.jaas.config: 'Module required keyTab=\"/mnt/k/keytab\";'}}}], "
                  "template: {pod: {volumes: [{name: k, secret: {secretName: k}}]}, "
                  "kafkaContainer: {volumeMounts: [{name: k, mountPath: /mnt/k}]}}}}");
        settle(sim);
        assert_string_equal(warning(sim, "Kafka", "c", "KerberosNames"), "");
        assert_non_null(strstr(previewed(sim, MORE_BROKERS, "KerberosNames"), "h4.example.com"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_host_that_the_certificate_lacks_is_named_and_blocks_nothing),
                cmocka_unit_test(a_host_that_the_keytab_lacks_is_named),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
