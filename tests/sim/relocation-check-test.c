/* What the check of a relocation finds, and what follows after the move. */

#include "relocation.h"
#include "sim/world/messages/objects.h"

#define KAFKA_PATCH(fields) "{spec: {kafka: {" fields "}}}"
#define USER(metadata, type)                                                                       \
        "{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: ann, " metadata       \
        "labels: {strimzi.io/cluster: c}}, spec: {authentication: {type: " type "}}}"

static bool has_words(MrTree *take_tree, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *tree = take_tree;
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(tree, 0, &text);
        return strstr(mr_buf_text(&text), words);
}

static void copy_secret(const Move *m, const char *name, const char *key) {
        _cleanup_buf_ MrBuf value = {}, coded = {};

        assert_true(sim_secret(m->source.sim, name, key, &value));
        mr_base64(value.data, value.size, &coded);
        _cleanup_free_ char *yaml =
                mr_strf("{apiVersion: v1, kind: Secret, metadata: {name: %s}, data: {%s: '%s'}}",
                        name, key, coded.data);
        sim_apply(m->target.sim, yaml);
        run(m, 10);
}

static void test_the_check_names_missing_secrets_and_shows_values(void **state _unused_) {
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        sim_patch(m.target.sim, "Kafka", "c",
                  "{spec: {clientsCa: {generateCertificateAuthority: false}, kafka: {config: "
                  "{compression.type: zstd}}}}");
        sim_patch(m.target.sim, "KafkaNodePool", "p10",
                  "{spec: {template: {pod: {volumes: [{name: a, secret: {secretName: needed}}, "
                  "{name: b, secret: {secretName: spare, optional: true}}]}}}}");
        run(&m, 10);
        drive(&m, &m.source, "Checking");
        run(&m, 30);
        CHECK(m.sim,
              status_says(&m.source, "type is absent at the source, and zstd at the target"));
        CHECK(m.sim, status_says(&m.source, "it lacks the Secret c-clients-ca with the ca.key"));
        CHECK(m.sim, status_says(&m.source, "it lacks the Secret needed"));
        CHECK(m.sim, !status_says(&m.source, "Secret spare"));
        CHECK(m.sim, status_says(&m.source, "the next upgrade cannot raise the metadata version"));

        copy_secret(&m, "c-clients-ca-cert", "ca.crt");
        copy_secret(&m, "c-clients-ca", "ca.key");
        CHECK(m.sim,
              !status_says(&m.target, "of your CA") && !status_says(&m.target, "cannot sign"));
        CHECK(m.sim, status_says(&m.target, "in a ca.crt of"));
}

static void test_open_internal_ports_beside_a_restricted_listener_warn(void **state _unused_) {
        _cleanup_move_ m;

        begin_daemons(&m, true, 0, 1);
        apply_side(m.target.sim, COMBINED, true);
        sim_patch(m.target.sim, "Kafka", "c",
                  ANNOTATE("millrace.io/node-addresses", "loadbalancer"));
        run(&m, 10);
        CHECK(m.sim, is_in(&m.target, "Waiting") && !status_says(&m.target, "OpenInternalPorts"));
        sim_patch(m.target.sim, "Kafka", "c",
                  KAFKA_PATCH("listeners: [{name: tls, port: 9093, type: route, tls: true, "
                              "networkPolicyPeers: [{ipBlock: {cidr: 10.0.0.0/8}}]}]"));
        run(&m, 10);
        CHECK(m.sim, status_says(&m.target, "template.perPodService.metadata.annotations"));
        sim_patch(m.target.sim, "Kafka", "c",
                  KAFKA_PATCH("template: {perPodService: " ANNOTATE(
                          "service.beta.kubernetes.io/load-balancer-source-ranges",
                          "10.1.0.0/16") "}"));
        run(&m, 10);
        CHECK(m.sim, !status_says(&m.target, "OpenInternalPorts"));
}

#define ALLOWING(ranges)                                                                           \
        KAFKA_PATCH("listeners: [{name: tls, port: 9093, type: route, tls: true, configuration: "  \
                    "{bootstrap: {annotations: {haproxy.router.openshift.io/ip_allowlist: " ranges \
                    "}}}}]")

static bool is_outer(const Move *m) {
        RUNNING_EACH (process, m->sim->kafka)
                if (strstr(mr_tree_get_string(process->file, "advertised.listeners") ?: "",
                           "-repl"))
                        return true;
        return false;
}

static const char *allowed(const Move *m, const char *route) {
        const MrTree *object = mr_tree_get(objects_of(m->sim->kafka, "Route"), route);

        return mr_tree_get_string(mr_tree_find(object, "metadata.annotations", false),
                                  "haproxy.router.openshift.io/ip_allowlist");
}

static void test_ranges_for_clients_do_not_shut_the_nodes_out(void **state _unused_) {
        _cleanup_move_ m;

        begin_daemons(&m, false, 0, 1);
        Sim *pods = m.source.sim;
        apply_side(pods, COMBINED, false);
        sim_patch(pods, "Kafka", "c", ANNOTATE("millrace.io/node-addresses", "null"));
        sim_patch(pods, "Kafka", "c", ALLOWING("10.0.0.0/8"));
        CHECK(m.sim, sim_kafka_calm(m.sim, 30, 600));
        sim_patch(pods, "Kafka", "c", ANNOTATE("millrace.io/node-addresses", "route"));
        run(&m, 120);
        CHECK(m.sim, status_says(&m.source, "NodesExcluded") && !is_outer(&m));
        sim_patch(pods, "Kafka", "c", ALLOWING("192.0.2.0/24"));
        CHECK(m.sim, sim_kafka_calm(m.sim, 60, 900));
        CHECK(m.sim, !status_says(&m.source, "NodesExcluded") && is_outer(&m));
        sim_patch(pods, "Kafka", "c", ALLOWING("10.0.0.0/8"));
        run(&m, 20);
        CHECK(m.sim, mr_streq(allowed(&m, "c-kafka-tls-bootstrap"), "10.0.0.0/8"));
        CHECK(m.sim, mr_streq(allowed(&m, "c-p0-0-repl"), "192.0.2.0/24"));
}

static void test_a_user_that_was_copied_with_its_finalizer_is_no_backup(void **state _unused_) {
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        /* The simulated Kafka takes no password. */
        sim_apply(m.source.sim, USER("", "tls"));
        sim_apply(m.target.sim, USER("finalizers: [millrace.io/user], ", "scram-sha-512"));
        run(&m, 60);
        CHECK(m.sim,
              has_words(sim_status(m.target.sim, "KafkaUser", "ann"), "comes with the hand-over"));
        drive(&m, &m.target, "Joining");
        run(&m, 2);
        CHECK(m.sim, !has_words(sim_status(m.target.sim, "KafkaUser", "ann"), "Secret ann"));
}

static void test_the_claims_of_a_deleted_source_name_the_cluster_that_has_left(
        void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *kept = NULL;
        _cleanup_move_ m;

        begin(&m, false, COMBINED, 1);
        finish(&m);
        sim_delete(m.source.sim, "Kafka", "c");
        run(&m, 60);
        assert_int_equal(engine_list_kept(m.source.sim->engine, "default", &kept, NULL), 0);
        assert_int_equal(mr_tree_size(kept), 3);
        MR_TREE_EACH (claim, kept)
                CHECK(m.sim,
                      mr_streq(mr_tree_get_string(claim, "handedOverCluster"), cluster_of(&m)->id));
}

static int64_t level(const Move *m) {
        return mr_tree_get_int(cluster_of(m)->features, "metadata.version", 0);
}

static void test_an_upgrade_after_a_move_waits_calmly_for_the_old_controllers(
        void **state _unused_) {
        _cleanup_move_ m;

        begin(&m, false, COMBINED, 1);
        finish(&m);
        Sim *target = m.target.sim;
        const int64_t before = level(&m);
        CHECK(m.sim,
              has_words(sim_preview(target,
                                    "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: "
                                    "{name: c}, spec: {kafka: {version: 4.4.0, listeners: [{name: "
                                    "tls, port: 9093, type: internal, tls: true}]}}}"),
                        "Kafka remembers the removed controllers 0, 1, 2"));
        sim_patch(target, "Kafka", "c", KAFKA_PATCH("version: 4.4.0, metadataVersion: '4.4'"));
        run(&m, 300);
        const size_t n_writes = m.n_writes;
        run(&m, 300);
        report(&m);
        CHECK(m.sim, m.n_writes == n_writes && level(&m) == before);
        CHECK(m.sim, status_says(&m.target, "metadata.version does not rise"));
        CHECK(m.sim, sim_user_condition(target, "Kafka", "c", "Ready"));

        apply_pool(target, "again", "controller", 0);
        run(&m, 300);
        CHECK(m.sim, level(&m) > before && !status_says(&m.target, "RemovedControllers"));
        sim_patch(target, "KafkaNodePool", "again0", "{spec: {replicas: 0}}");
        run(&m, 300);
        CHECK(m.sim, count_running(&m, &m.target) == 3);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(
                        test_the_claims_of_a_deleted_source_name_the_cluster_that_has_left),
                cmocka_unit_test(test_the_check_names_missing_secrets_and_shows_values),
                cmocka_unit_test(test_open_internal_ports_beside_a_restricted_listener_warn),
                cmocka_unit_test(test_ranges_for_clients_do_not_shut_the_nodes_out),
                cmocka_unit_test(test_a_user_that_was_copied_with_its_finalizer_is_no_backup),
                cmocka_unit_test(test_an_upgrade_after_a_move_waits_calmly_for_the_old_controllers),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
