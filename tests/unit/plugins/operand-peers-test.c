/* Whom listeners, bridges and JMX admit on hosts, in a new resource and in one from before 0.9. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "operand-fixture.h"
#include "str.h"

#define KAFKA(fields)                                                                              \
        "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\n"                      \
        "spec: {kafka: {listeners: [{name: a, port: 9092, tls: true, " fields                      \
        "}]}}\n" POOL("p", "1", "controller, broker", "")
#define BRIDGE(annotations)                                                                        \
        "apiVersion: kafka.strimzi.io/v1\nkind: KafkaBridge\nmetadata: {name: c, annotations: "    \
        "{" annotations "}}\n"                                                                     \
        "spec: {replicas: 1, bootstrapServers: 'h1:9092', http: {port: 9092}}\n"
#define NETWORKS(list) "millrace.io/allowed-networks: '" list "'"
#define LOGIN "type: internal, authentication: {type: scram-sha-512}"
#define SELECTOR ", networkPolicyPeers: [{podSelector: {}}]"
#define MIXED ", networkPolicyPeers: [{podSelector: {}}, {ipBlock: {cidr: 192.0.2.0/24}}]"
#define OLD_NODES                                                                                  \
        "{\"c-p-0\": " TOLD("4.3.2",                                                               \
                            BOTH) ", \"c-bridge-0\": {\"state\": \"running\", "                    \
                                  "\"owner\": \"KafkaBridge/default/c\", \"role\": \"connect\"}}"

/* `peers` NULL: the port is open to all. */
static void assert_admits(const char *yaml, bool is_old, const char *peers, bool is_advised) {
        _cleanup_(world_freep) World *world = world_of(yaml);
        _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_buf_ MrBuf text = {};
        size_t n = 0;

        if (is_old)
                world_see_nodes(world, OLD_NODES);
        if (world_parts(world, world->documents[0], parts, &err) < 0)
                fail_msg("%s: %s", err.path, err.message);
        PART_EACH (part, parts, MR_PART_ENDPOINT) {
                if (part->endpoint.port != 9092)
                        continue;
                n++;
                assert_int_equal(part->endpoint.is_guarded, peers != NULL);
                for (size_t i = 0; i < part->endpoint.peers.n; i++)
                        mr_buf_printf(&text, "%s%s", i > 0 ? " " : "",
                                      part->endpoint.peers.items[i]);
        }
        assert_int_equal(n, 1);
        assert_string_equal(mr_buf_text(&text), peers ?: "");
        assert_int_equal(is_warned(parts, "FormerDefaults", "any address may"), is_advised);
}

static void a_default_closes_only_what_is_new(void **state _unused_) {
        static const struct {
                const char *yaml, *of_new, *of_old;
        } cases[] = {
                {KAFKA("type: internal"), "machines", NULL},
                {KAFKA("type: cluster-ip"), "machines", NULL},
                {KAFKA("type: internal, authentication: {type: custom, sasl: false}"), "machines",
                 NULL},
                {KAFKA("type: internal" SELECTOR), "machines", NULL},
                {KAFKA("type: internal" MIXED), "machines 192.0.2.0/24", "machines 192.0.2.0/24"},
                {KAFKA("type: nodeport"), NULL, NULL},
                {KAFKA(LOGIN), NULL, NULL},
                {KAFKA(LOGIN SELECTOR), "", NULL},
                {KAFKA(LOGIN MIXED), "192.0.2.0/24", "192.0.2.0/24"},
                {BRIDGE(""), "machines", NULL},
                {BRIDGE(NETWORKS("10.0.0.0/8, typo,fd00::/8")), "machines 10.0.0.0/8 fd00::/8",
                 "machines 10.0.0.0/8 fd00::/8"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                assert_admits(cases[i].yaml, false, cases[i].of_new, false);
                assert_admits(cases[i].yaml, true, cases[i].of_old,
                              cases[i].of_new && !cases[i].of_old);
        }
}

#define WITH_JMX(options)                                                                          \
        "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\nspec: {kafka: "        \
        "{" options "listeners: [{name: a, port: 9092, tls: true, " LOGIN                          \
        "}]}}\n" POOL("p", "1", "controller, broker", "")
#define NO_PASSWORD WITH_JMX("jmxOptions: {}, ")
#define PASSWORD WITH_JMX("jmxOptions: {authentication: {type: password}}, ")
#define STARTED_FOR_ROOT                                                                           \
        "{\"c-p-0\": " TOLD("4.3.2", BOTH ", \"millrace.note.jmx-for-root\": \"true\"") "}"

static void jmx_without_a_password_is_for_root_until_the_node_restarts(void **state _unused_) {
        static const struct {
                const char *yaml, *nodes;
                bool is_guarded, is_noted, is_advised;
        } cases[] = {
                {NO_PASSWORD, NULL, .is_guarded = true, .is_noted = true},
                {NO_PASSWORD, OLD_NODES, .is_advised = true},
                {PASSWORD},
                {PASSWORD, OLD_NODES},
                {PASSWORD, STARTED_FOR_ROOT, .is_guarded = true},
                {WITH_JMX(""), STARTED_FOR_ROOT, .is_guarded = true},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(world_freep) World *world = world_of(cases[i].yaml);
                if (cases[i].nodes)
                        world_see_nodes(world, cases[i].nodes);
                _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
                const MrPart *port = parts_find(parts, MR_PART_ENDPOINT, "c-p-0", "jmx");
                const MrPairs *notes = &mr_parts_find_workload(parts, "c-p-0")->workload.notes;
                assert_int_equal(port->endpoint.is_guarded && port->endpoint.loopback_only,
                                 cases[i].is_guarded);
                assert_int_equal(mr_pairs_get(notes, "millrace.note.jmx-for-root") != NULL,
                                 cases[i].is_noted);
                assert_int_equal(
                        is_warned(parts, "FormerDefaults",
                                  "spec.kafka.jmxOptions.authentication: {type: password}"),
                        cases[i].is_advised);
                assert_false(is_warned(parts, "JmxWithoutAuthentication", ""));
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_default_closes_only_what_is_new),
                cmocka_unit_test(jmx_without_a_password_is_for_root_until_the_node_restarts),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
