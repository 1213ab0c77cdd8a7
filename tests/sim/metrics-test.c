/* The metrics of each resource, and their bounds. */

#include <inttypes.h>
#include <openssl/pem.h>

#include "tenant-cluster.h"

#define OF(kind)                                                                                   \
        "{kind=\"" kind                                                                            \
        "\",namespace=\"default\",resource_namespace=\"default\",strimzi_io_cluster=\"c\""
#define CLUSTER OF("Kafka") ",name=\"c\""

static size_t occurrences(Sim *sim, const char *part) {
        _cleanup_buf_ MrBuf text = {};
        size_t n = 0;

        sim_metrics(sim, &text);
        for (const char *at = mr_buf_text(&text); (at = strstr(at, part)); at++)
                n++;
        return n;
}

#define assert_exports(sim, line) assert_int_equal(occurrences((sim), "\n" line), 1)

static void put_topics(Sim *sim, const char *prefix, const char *cluster, int n) {
        for (int i = 0; i < n; i++) {
                _cleanup_free_ char *name = mr_strf("%s%d", prefix, i);
                _cleanup_free_ char *yaml =
                        mr_strf("apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: "
                                "{name: %s, labels: {strimzi.io/cluster: %s}}\nspec: {}\n",
                                name, cluster ? cluster : name);
                sim_apply(sim, yaml);
        }
        sweep(sim);
}

static void a_failed_node_is_named(void **state) {
        Sim *sim = *state;

        assert_exports(sim, "strimzi_resource_state" CLUSTER ",reason=\"none\"} 1\n");
        assert_exports(sim, "millrace_resource_nodes_ready" CLUSTER "} 3\n");
        assert_exports(sim, "millrace_last_backup_timestamp_seconds 0\n");
        assert_exports(sim, "strimzi_certificate_expiration_timestamp_ms" CLUSTER
                            ",cluster=\"c\",type=\"client-ca\"} 2");
        sim_node(sim, "c-kafka-1")->is_broken = true;
        sim->is_fault = true;
        sim_node_down(sim, sim_node(sim, "c-kafka-1"), SIM_FAILED);
        sim->is_fault = false;
        sweep(sim);
        assert_exports(sim, "millrace_node_ready" CLUSTER ",node=\"c-kafka-1\"} 0\n");
        assert_exports(sim, "millrace_node_ready" CLUSTER ",node=\"c-kafka-0\"} 1\n");
        assert_exports(sim, "millrace_resource_nodes_ready" CLUSTER "} 2\n");
}

static void partition_counts_go_when_the_cluster_does_not_answer(void **state) {
        Sim *sim = *state;

        assert_exports(sim, "millrace_partitions_offline" CLUSTER "} 0\n");
        sim->look_fails = 100;
        sim_run(sim, 90 * SIM_SEC);
        assert_int_equal(occurrences(sim, "millrace_partitions"), 0);
}

static void more_topics_add_no_series(void **state) {
        Sim *sim = *state;

        put_topics(sim, "a", "c", 1);
        put_topics(sim, "b", "gone", 12);
        put_topics(sim, "c", NULL, 25);
        size_t n_lines = occurrences(sim, "\n");
        put_topics(sim, "d", "c", 20);
        put_topics(sim, "e", "gone", 20);
        put_topics(sim, "f", NULL, 20);
        assert_int_equal(occurrences(sim, "\n"), n_lines);
        assert_exports(sim, "strimzi_resources" OF(TOPIC) "} 21\n");
        assert_exports(sim, "millrace_resources_not_ready" OF(TOPIC) "} 0\n");
        /* A new daemon writes no status, and must know them all the same. */
        sim_crash(sim);
        sweep(sim);
        assert_int_equal(occurrences(sim, "strimzi_io_cluster=\"gone\"} 32\n"), 2);
        assert_int_equal(occurrences(sim, "strimzi_io_cluster=\"gone\",name="), 10);
}

static void count_write(void *userdata, const StoreEvent *event _unused_) {
        ++*(size_t *) userdata;
}

static void scrapes_cause_no_write_and_no_request(void **state) {
        Sim *sim = *state;
        size_t n_writes = 0;

        put_topics(sim, "a", "c", 2);
        StoreSubscription *subscription = store_subscribe(sim->store, count_write, &n_writes);
        for (int i = 0; i < 4; i++) {
                size_t n_scheduled = sim->n_queue;
                assert_exports(sim, "strimzi_resources" OF(TOPIC) "} 2\n");
                assert_int_equal(sim->n_queue, n_scheduled);
                sweep(sim);
        }
        store_unsubscribe(subscription);
        assert_int_equal(n_writes, 0);
}

static void write_status(Sim *sim, const char *key, const char *yaml) {
        sim_write_status(sim, key, tree_of(yaml));
}

#define FAILED                                                                                     \
        "{connector: {state: FAILED}, tasks: [{state: FAILED}, {state: RUNNING}, {state: "         \
        "FAILED}]}"

static void failed_connectors_and_tasks_are_counted(void **state) {
        Sim *sim = *state;

        put(sim, "KafkaConnector", "sink", "class: a.B");
        sweep(sim);
        assert_exports(sim, "millrace_connectors_failed" OF("KafkaConnector") "} 0\n");
        write_status(sim, "KafkaConnector/default/sink", "connectorStatus: " FAILED);
        assert_exports(sim, "millrace_connectors_failed" OF("KafkaConnector") "} 1\n");
        assert_exports(sim, "millrace_connector_tasks_failed" OF("KafkaConnector") "} 2\n");
        assert_exports(sim, "strimzi_resource_state" OF("KafkaConnector") ",name=\"sink\"} 0\n");
        /* A mirror has a list of them. */
        write_status(sim, "Kafka/default/c", "connectors: [" FAILED ", " FAILED "]");
        assert_exports(sim, "millrace_connector_tasks_failed" CLUSTER "} 4\n");
}

static void warnings_are_counted_by_their_escaped_reason(void **state) {
        write_status(*state, "Kafka/default/c",
                     "conditions: [&a {type: Warning, reason: \"a\\\"b\\\\c\\n\"}, *a]");
        assert_exports(*state,
                       "millrace_resource_warnings" CLUSTER ",reason=\"a\\\"b\\\\c\\n\"} 2\n");
}

/* In pods, a ZooKeeper node may have the id and the directory of a broker. */
static void a_broker_reports_the_disk_that_the_platform_cannot_measure(void **state) {
        static const char *const nodes[] = {"c-kafka-0", "c-zookeeper-0"};
        Sim *sim = *state;
        _cleanup_(mr_tree_freep) MrTree *view = tree_of(
                "space: {'0': {/d-2/log: {size: 9, free: 1}, /d/log: {size: 100, free: 30}}}");
        _cleanup_(mr_tree_freep) MrTree *claims =
                tree_of("{default/data-c-kafka-0: &a {directory: /d, capacity: 110}, "
                        "default/data-c-zookeeper-0: *a}");
        _cleanup_(facts_freep) MrFacts *facts = facts_new(0, "kubernetes");
        _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
        _cleanup_(mr_manifests_freep) MrManifests *wanted = mr_manifests_new();
        MrArena *arena = mr_parts_arena(parts);
        MrProbe probe = {.name = "kafka", .protocol = "kafka"};

        mr_strings_add(arena, &probe.nodes, nodes[0]);
        for (size_t i = 0; i < MR_ELEMENTS(nodes); i++)
                mr_parts_add(parts, (MrPart){.kind = MR_PART_VOLUME,
                                             .volume = {.node = nodes[i],
                                                        .claim = mr_arena_strf(arena, "data-%s",
                                                                               nodes[i])}});
        facts_set_view(facts, "kafka", view);
        facts_set_claims(facts, "default", claims);
        meter_note_pass(cache_get_key(sim->engine->cache, "Kafka/default/c"),
                        &(Desire){.parts = parts, .wanted = wanted, .probes = {&probe, 1}}, facts);
        assert_exports(sim, "millrace_claim_used_bytes" CLUSTER
                            ",node=\"c-kafka-0\",claim=\"data-c-kafka-0\"} 70\n");
        assert_int_equal(occurrences(sim, "millrace_claim_available_bytes{"), 1);
}

static void a_certificate_has_its_expiry_without_a_probe(void **state) {
        Sim *sim = *state;

        sim->start_usec = 100 * SIM_SEC;
        sim_apply(sim, SPEC("512m"));
        sim_run(sim, 10 * SIM_SEC);
        assert_exports(sim, "millrace_certificate_expiration_timestamp_seconds" CLUSTER
                            ",node=\"c-kafka-0\",port=\"tcp-replication\"} 1");
}

static void assert_exports_expiry(Sim *sim, const char *user) {
        _cleanup_buf_ MrBuf pem = {};
        struct tm tm;

        assert_true(store_secret_get(sim->store, "default", user, "user.crt", &pem, NULL) > 0);
        BIO *bio = BIO_new_mem_buf(pem.data, (int) pem.size);
        X509 *certificate = PEM_read_bio_X509(bio, NULL, NULL, NULL);
        assert_true(ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &tm));
        X509_free(certificate);
        BIO_free(bio);
        _cleanup_free_ char *line =
                mr_strf("\nmillrace_user_certificate_expiration_timestamp_seconds" OF(
                                USER) ",name=\"%s\"} %" PRId64 "\n",
                        user, (int64_t) timegm(&tm));
        assert_int_equal(occurrences(sim, line), 1);
        assert_int_equal(occurrences(sim, "\nmillrace_user_certificate"), 1);
}

static void the_user_whose_certificate_expires_first_is_named_even_if_paused(void **state) {
        Sim *sim = *state;

        put(sim, USER, "a", "authentication: {type: tls}");
        put(sim, USER, "b", "authentication: {type: tls, validityDays: 40, renewalDays: 20}");
        put(sim, USER, "c", "authentication: {type: scram-sha-512}");
        sweep(sim);
        assert_exports_expiry(sim, "b");
        sim_patch(sim, USER, "b", ANNOTATION("strimzi.io/pause-reconciliation", "true"));
        sweep(sim);
        sim_crash(sim);
        sweep(sim);
        assert_exports_expiry(sim, "b");
}

static void a_pool_counts_as_settled(void **state) {
        put(*state, "KafkaNodePool", "kafka",
            "replicas: 2, roles: [broker], storage: {type: persistent-claim, size: 1Gi}");
        sim_apply(*state, SPEC("512m"));
        assert_true(sim_settle(*state, 300));
        assert_exports(*state, "millrace_resources 2\n");
        assert_exports(*state, "millrace_resources_settled 2\n");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(a_failed_node_is_named),
                TEST_EMPTY(a_pool_counts_as_settled),
                TEST_EMPTY(a_certificate_has_its_expiry_without_a_probe),
                TEST(a_broker_reports_the_disk_that_the_platform_cannot_measure),
                TEST(partition_counts_go_when_the_cluster_does_not_answer),
                TENANT_TEST(the_user_whose_certificate_expires_first_is_named_even_if_paused),
                TENANT_TEST(more_topics_add_no_series),
                TENANT_TEST(scrapes_cause_no_write_and_no_request),
                TEST(failed_connectors_and_tasks_are_counted),
                TEST(warnings_are_counted_by_their_escaped_reason),
        };

        return cmocka_run_group_tests_name("metrics", tests, NULL, NULL);
}
