/* What a listener is called in Kafka, and who reaches it, while an edit of it rolls through two
 * brokers. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "internal/closed.h"
#include "operand-world.h"
#include "str.h"
#include "unit/stored.h"

#define LISTENER(name, port, rest) "{name: " name ", port: " port ", " rest "},"
#define OPEN(type) "type: " type ", tls: false"
#define SCRAM(type) OPEN(type) ", authentication: {type: scram-sha-512}"
#define TLS(type) "type: " type ", tls: true"
#define PLAIN(name, port) LISTENER(name, port, OPEN("internal"))
#define ONLY(rest) LISTENER("a", "9300", rest)
#define BROKERS 2

typedef struct Cluster {
        MrTree *nodes, *status;
        const char *options;
        const char *authorization;
        World *world;
        MrParts *parts;
} Cluster;

static const char *const brokers[BROKERS] = {"c-kafka-0", "c-kafka-1"};

static void cluster_done(Cluster *cluster) {
        mr_tree_free(cluster->nodes);
        mr_tree_free(cluster->status);
        world_free(cluster->world);
}

static void plan(Cluster *cluster, const char *listeners) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_buf_ MrBuf nodes = {}, status = {};
        _cleanup_free_ char *yaml =
                mr_strf("apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\n"
                        "spec: {kafka: {replicas: 2, storage: {type: ephemeral}, listeners: [%s], "
                        "config: {%s}%s}, zookeeper: {replicas: 1, storage: {type: ephemeral}}}\n",
                        listeners, cluster->options ?: "", cluster->authorization ?: "");

        mr_json_write(cluster->nodes, 0, &nodes);
        mr_tree_set_bool(cluster->status, "safeDefaults", true);
        mr_json_write(cluster->status, 0, &status);
        mr_tree_free(cluster->status);
        world_free(cluster->world);
        cluster->world = world_new();
        cluster->status = mr_tree_new_map();
        world_see_host(cluster->world, "{\"services\": {}}");
        world_see_nodes(cluster->world, mr_buf_text(&nodes));
        if (world_read(cluster->world, yaml, &err) < 0)
                fail_msg("%s: %s", err.path, err.message);
        const Document *kafka = world_find(cluster->world, "Kafka", "c");
        MrDesired desired = {.status = cluster->status};
        store_status(kafka, mr_buf_text(&status));
        if (world_desire(cluster->world, kafka, &desired, &err) < 0)
                fail_msg("%s: %s", err.path, err.message);
        cluster->parts = desired.parts;
}

static const MrPairs *settings_of(const Cluster *cluster, size_t broker) {
        return &mr_parts_find_workload(cluster->parts, brokers[broker])->workload.settings;
}

/* Plans with these listeners, and restarts so many brokers. */
static void roll(Cluster *cluster, const char *listeners, size_t restarts) {
        plan(cluster, listeners);
        for (size_t i = 0; i < restarts; i++) {
                MrTree *node = mr_tree_need_map(cluster->nodes, brokers[i]);
                mr_tree_set_string(node, "state", "running");
                mr_tree_set_string(node, "role", "kafka");
                mr_tree_set_string(node, "owner", "Kafka/default/c");
                mr_tree_set(node, "settings", mr_pairs_tree(settings_of(cluster, i)));
                plan(cluster, listeners);
        }
        /* No broker has to restart again. */
        for (size_t i = 0; i < restarts; i++) {
                _cleanup_(mr_tree_freep) MrTree *wanted = mr_pairs_tree(settings_of(cluster, i));
                assert_true(mr_tree_equal(
                        wanted, mr_tree_get(mr_tree_get(cluster->nodes, brokers[i]), "settings")));
        }
}

static Cluster cluster_with(const char *listeners) {
        Cluster cluster = {.nodes = mr_tree_new_map(), .status = mr_tree_new_map()};

        roll(&cluster, listeners, BROKERS);
        return cluster;
}

/* --- the name in Kafka */

static void assert_binds(const Cluster *cluster, const char *id, const char *endpoint) {
        _cleanup_free_ char *item = mr_strf(",%s://0.0.0.0:@{bind:tcp-%s}", id, endpoint);

        for (size_t i = 0; i < BROKERS; i++)
                if (!strstr(mr_pairs_get(settings_of(cluster, i), "listeners"), item))
                        fail_msg("%s lacks %s", mr_pairs_get(settings_of(cluster, i), "listeners"),
                                 item);
}

static void a_listener_keeps_its_name_in_kafka(void **state _unused_) {
        _cleanup_(cluster_done) Cluster cluster = cluster_with(PLAIN("a", "9300"));

        roll(&cluster, PLAIN("b", "9300"), 1);
        assert_binds(&cluster, "A-9300", "b");
        roll(&cluster, PLAIN("b", "9300"), BROKERS);
        roll(&cluster, PLAIN("b", "9301"), 1);
        assert_binds(&cluster, "A-9300", "b");
        roll(&cluster, PLAIN("b", "9301"), BROKERS);
        roll(&cluster, PLAIN("c", "9301"), BROKERS);
        assert_binds(&cluster, "A-9300", "c");
        roll(&cluster, PLAIN("a", "9300"), BROKERS);
        assert_binds(&cluster, "A-9300", "a");
}

static void the_name_in_kafka_stays_with_the_port(void **state _unused_) {
        _cleanup_(cluster_done) Cluster cluster =
                cluster_with(PLAIN("a", "9300") PLAIN("b", "9301"));

        roll(&cluster, PLAIN("a", "9301") PLAIN("b", "9300") PLAIN("c", "9302"), BROKERS);
        assert_binds(&cluster, "B-9301", "a");
        assert_binds(&cluster, "A-9300", "b");
        assert_binds(&cluster, "C-9302", "c");
}

static void no_two_listeners_have_one_name(void **state _unused_) {
        _cleanup_(cluster_done) Cluster cluster = cluster_with(PLAIN("a", "9300"));

        roll(&cluster, PLAIN("a", "9301"), BROKERS);
        roll(&cluster,
             PLAIN("b", "9301") PLAIN("a", "9300")
                     LISTENER("replication", "9302", "type: internal, tls: true"),
             BROKERS);
        assert_binds(&cluster, "A-9300", "b");
        assert_binds(&cluster, "A-9300-2", "a");
        assert_binds(&cluster, "REPLICATION-9302", "replication");
}

static void a_listener_with_another_protocol_is_new(void **state _unused_) {
        _cleanup_(cluster_done) Cluster cluster = cluster_with(PLAIN("a", "9300"));

        roll(&cluster, LISTENER("b", "9300", SCRAM("internal")), BROKERS);
        assert_binds(&cluster, "B-9300", "b");
}

#define REAUTH(id) "listener.name." id ".connections.max.reauth.ms"

static void assert_option(Cluster *cluster, const char *options, const char *key,
                          const char *value) {
        cluster->options = options;
        roll(cluster, PLAIN("a", "9301"), BROKERS);
        assert_binds(cluster, "A-9300", "a");
        assert_string_equal(mr_pairs_get(settings_of(cluster, 0), key) ?: "", value);
}

static void an_option_of_a_listener_applies_under_either_name(void **state _unused_) {
        _cleanup_(cluster_done) Cluster cluster = cluster_with(PLAIN("a", "9300"));

        assert_option(&cluster, REAUTH("a-9300") ": 1", REAUTH("a-9300"), "1");
        assert_option(&cluster, REAUTH("a-9301") ": 2", REAUTH("a-9300"), "2");
        assert_option(&cluster, REAUTH("a-9301") ": 3, " REAUTH("a-9300") ": 4", REAUTH("a-9300"),
                      "3");
}

static void a_value_that_names_a_listener_gets_the_kept_name(void **state _unused_) {
#define EARLY "early.start.listeners"
#define REMOTE "remote.log.metadata.manager.listener.name"
        _cleanup_(cluster_done) Cluster cluster = cluster_with(PLAIN("a", "9300"));

        assert_option(&cluster, EARLY ": 'REPLICATION-9091, a-9301'", EARLY,
                      "REPLICATION-9091,A-9300");
        assert_option(&cluster, EARLY ": 'REPLICATION-9091, A-9300'", EARLY,
                      "REPLICATION-9091, A-9300");
        assert_option(&cluster, REMOTE ": A-9301", REMOTE, "A-9300");
}

/* --- the bootstrap address */

static void assert_told(const Cluster *cluster, const char *service) {
        _cleanup_free_ char *host = mr_strf("@{host:c-kafka-%s/", service);
        const char *servers = mr_tree_string(
                mr_tree_find(cluster->status, "listeners[0].bootstrapServers", false));

        if (!mr_starts_with(servers, host))
                fail_msg("clients are told %s", servers);
}

static void clients_get_a_new_address_when_the_certificates_have_it(void **state _unused_) {
        _cleanup_(cluster_done) Cluster cluster = cluster_with(ONLY(TLS("internal")));

        roll(&cluster, ONLY(TLS("cluster-ip")), 0);
        roll(&cluster, ONLY(TLS("cluster-ip")), 1);
        assert_told(&cluster, "bootstrap");
        roll(&cluster, ONLY(TLS("cluster-ip")), BROKERS);
        assert_told(&cluster, "a-bootstrap");
        roll(&cluster, LISTENER("b", "9300", TLS("cluster-ip")), 1);
        assert_told(&cluster, "a-bootstrap");
        roll(&cluster, LISTENER("b", "9300", TLS("cluster-ip")), BROKERS);
        assert_told(&cluster, "b-bootstrap");
        roll(&cluster, LISTENER("b", "9300", TLS("internal")), 0);
        assert_told(&cluster, "bootstrap");
}

/* The core has expanded the references of a real status. */
static void publish(Cluster *cluster, const char *host) {
        mr_tree_set_string(mr_tree_find(cluster->status, "listeners[0].addresses[0]", false),
                           "host", host);
}

static size_t certificates_with(const Cluster *cluster, const char *host) {
        size_t n = 0;

        PART_EACH (part, cluster->parts, MR_PART_CERTIFICATE)
                n += mr_strings_has(&part->certificate.names, host);
        return n;
}

static void assert_keeps_host(const char *before, const char *after) {
        _cleanup_(cluster_done) Cluster cluster = cluster_with(before);

        publish(&cluster, "old.example.org");
        for (size_t restarts = 0; restarts <= BROKERS; restarts++) {
                roll(&cluster, after, restarts);
                assert_int_equal(certificates_with(&cluster, "old.example.org"), BROKERS);
        }
}

static void a_new_certificate_has_the_address_that_clients_are_told(void **state _unused_) {
        assert_keeps_host(ONLY(TLS("cluster-ip")), ONLY(TLS("nodeport")));
        assert_keeps_host(ONLY(TLS("loadbalancer")), LISTENER("b", "9300", TLS("loadbalancer")));
}

static const char *bootstrap_ports(const Cluster *cluster) {
        PART_EACH (part, cluster->parts, MR_PART_SERVICE)
                if (mr_streq(part->service.name, "c-kafka-b-bootstrap"))
                        return mr_pairs_get(&part->service.tags.annotations,
                                            MR_STRICT_PORTS_ANNOTATION)
                                       ?: "";
        return "no Service";
}

static void the_service_of_a_renamed_listener_reaches_old_pods(void **state _unused_) {
        _cleanup_(cluster_done) Cluster cluster = cluster_with(ONLY(OPEN("nodeport")));
        _cleanup_(cluster_done) Cluster anonymous = cluster_with(ONLY(OPEN("internal")));

        roll(&cluster, LISTENER("b", "9300", OPEN("nodeport")), 0);
        assert_string_equal(bootstrap_ports(&cluster), "9300:number");
        roll(&cluster, LISTENER("b", "9300", OPEN("nodeport")), BROKERS);
        assert_string_equal(bootstrap_ports(&cluster), "");
        roll(&anonymous, LISTENER("b", "9300", SCRAM("nodeport")), 0);
        assert_string_equal(bootstrap_ports(&anonymous), "");
}

/* --- a new authentication */

/* `expected` has the closed Services, and then the policy's strict ports. */
static void assert_closed(const Cluster *cluster, const char *expected) {
        _cleanup_buf_ MrBuf text = {};

        PART_EACH (part, cluster->parts, MR_PART_SERVICE)
                if (mr_pairs_get(&part->service.selector, MR_CLOSED_LABEL))
                        mr_buf_printf(&text, "%s ", part->service.name + strlen("c-kafka-"));
        PART_EACH (part, cluster->parts, MR_PART_FIREWALL)
                mr_buf_puts(&text, mr_pairs_get(&part->firewall.tags.annotations,
                                                MR_STRICT_PORTS_ANNOTATION)
                                           ?: "");
        assert_string_equal(mr_buf_text(&text), expected);
}

static void a_new_service_does_not_expose_an_anonymous_broker(void **state _unused_) {
        _cleanup_(cluster_done) Cluster cluster = cluster_with(ONLY(OPEN("internal")));

        roll(&cluster, ONLY(SCRAM("loadbalancer")), 0);
        assert_closed(&cluster, "a-bootstrap a-0 a-1 9300");
        roll(&cluster, ONLY(SCRAM("loadbalancer")), 1);
        assert_closed(&cluster, "a-bootstrap a-1 9300");
        roll(&cluster, ONLY(SCRAM("loadbalancer")), BROKERS);
        assert_closed(&cluster, "");
}

static void an_old_service_does_not_expose_an_anonymous_broker(void **state _unused_) {
        static const char outside[] = ONLY(TLS("nodeport") ", authentication: {type: tls}");
        _cleanup_(cluster_done) Cluster cluster = cluster_with(outside);

        roll(&cluster, ONLY(TLS("internal")), 1);
        assert_closed(&cluster, "a-bootstrap 9300");
        roll(&cluster, outside, 0);
        assert_closed(&cluster, "a-0 9300");
        roll(&cluster, ONLY(TLS("internal")), BROKERS);
        assert_closed(&cluster, "");
}

static void a_new_type_or_authentication_alone_closes_no_service(void **state _unused_) {
        _cleanup_(cluster_done) Cluster cluster = cluster_with(ONLY(OPEN("internal")));

        roll(&cluster, ONLY(OPEN("nodeport")), 1);
        assert_closed(&cluster, "");
        roll(&cluster, ONLY(OPEN("nodeport")), BROKERS);
        roll(&cluster, ONLY(SCRAM("nodeport")), 1);
        assert_closed(&cluster, "9300");
}

#define BALANCER(login, configuration)                                                             \
        ONLY(login("loadbalancer") ", configuration: {" configuration "}")
#define RANGES "loadBalancerSourceRanges: [10.0.0.0/8]"

static void assert_closed_by(const char *before, const char *after, const char *expected) {
        _cleanup_(cluster_done) Cluster cluster = cluster_with(before);

        roll(&cluster, after, 1);
        assert_closed(&cluster, expected);
        roll(&cluster, after, BROKERS);
        assert_closed(&cluster, "");
}

static void a_wider_service_does_not_expose_an_anonymous_broker(void **state _unused_) {
        static const char closed[] = "a-bootstrap a-1 9300";

        assert_closed_by(BALANCER(OPEN, RANGES), BALANCER(SCRAM, ""), closed);
        assert_closed_by(BALANCER(SCRAM, ""), BALANCER(OPEN, RANGES), closed);
        assert_closed_by(BALANCER(OPEN, "bootstrap: {annotations: {internal: x}}"),
                         BALANCER(SCRAM, ""), closed);
        assert_closed_by(ONLY(OPEN("nodeport")), BALANCER(SCRAM, ""), closed);
        assert_closed_by(BALANCER(OPEN, RANGES), BALANCER(SCRAM, RANGES), "9300");
}

/* --- a new authorizer */

#define ACLS(super_users) ", authorization: {type: simple, superUsers: [" super_users "]}"

static void new_clients_wait_until_all_brokers_have_the_authorizer(void **state _unused_) {
        _cleanup_(cluster_done) Cluster cluster = cluster_with(BALANCER(OPEN, RANGES));
        const char *strict = "";

        cluster.authorization = ACLS("");
        roll(&cluster, BALANCER(OPEN, ""), 0);
        assert_closed(&cluster, "9300:old");
        PART_EACH (part, cluster.parts, MR_PART_SERVICE)
                strict = mr_pairs_get(&part->service.tags.annotations, MR_STRICT_PORTS_ANNOTATION)
                                 ?: strict;
        assert_string_equal(strict, "9300:old");
        roll(&cluster, BALANCER(OPEN, ""), BROKERS);
        assert_closed(&cluster, "");
        cluster.authorization = NULL;
        roll(&cluster, BALANCER(OPEN, RANGES), 1);
        assert_closed(&cluster, "9300:new");
}

static void a_new_service_does_not_expose_a_broker_without_the_authorizer(void **state _unused_) {
        _cleanup_(cluster_done) Cluster cluster = cluster_with(ONLY(OPEN("nodeport")));

        cluster.authorization = ACLS("");
        roll(&cluster, BALANCER(OPEN, ""), 0);
        roll(&cluster, BALANCER(OPEN, ""), 0);
        assert_closed(&cluster, "a-bootstrap a-0 a-1 9300:old");
}

static void assert_peers_are(Cluster *cluster, const char *authorization, const char *expected) {
        cluster->authorization = authorization;
        roll(cluster, BALANCER(OPEN, ""), 1);
        assert_closed(cluster, expected);
        roll(cluster, BALANCER(OPEN, ""), BROKERS);
        assert_closed(cluster, "");
}

static void the_peers_of_the_spec_with_more_rights_apply_during_a_roll(void **state _unused_) {
        _cleanup_(cluster_done) Cluster cluster = cluster_with(BALANCER(OPEN, ""));

        assert_peers_are(&cluster, ACLS("ann"), "9300:old");
        assert_peers_are(&cluster, ACLS("ann, bob"), "9300:new");
        assert_peers_are(&cluster, ACLS("bob, ann"), "");
        assert_peers_are(&cluster, ACLS("bob, eve"), "9300:old");
        assert_peers_are(&cluster, ACLS("bob"), "9300:old");
        cluster.options = "allow.everyone.if.no.acl.found: true";
        assert_peers_are(&cluster, ACLS("bob"), "9300:new");
        cluster.options = NULL;
        assert_peers_are(&cluster, ACLS("bob"), "9300:old");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_listener_keeps_its_name_in_kafka),
                cmocka_unit_test(the_name_in_kafka_stays_with_the_port),
                cmocka_unit_test(no_two_listeners_have_one_name),
                cmocka_unit_test(a_listener_with_another_protocol_is_new),
                cmocka_unit_test(an_option_of_a_listener_applies_under_either_name),
                cmocka_unit_test(a_value_that_names_a_listener_gets_the_kept_name),
                cmocka_unit_test(clients_get_a_new_address_when_the_certificates_have_it),
                cmocka_unit_test(a_new_certificate_has_the_address_that_clients_are_told),
                cmocka_unit_test(the_service_of_a_renamed_listener_reaches_old_pods),
                cmocka_unit_test(a_new_service_does_not_expose_an_anonymous_broker),
                cmocka_unit_test(an_old_service_does_not_expose_an_anonymous_broker),
                cmocka_unit_test(a_new_type_or_authentication_alone_closes_no_service),
                cmocka_unit_test(a_wider_service_does_not_expose_an_anonymous_broker),
                cmocka_unit_test(new_clients_wait_until_all_brokers_have_the_authorizer),
                cmocka_unit_test(a_new_service_does_not_expose_a_broker_without_the_authorizer),
                cmocka_unit_test(the_peers_of_the_spec_with_more_rights_apply_during_a_roll),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
