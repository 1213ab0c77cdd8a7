/* A cluster with spec.inherited, and what is frozen during an adoption. */

#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "operand-fixture.h"
#include "sdk/adoption.h"
#include "sdk/procedure.h"
#include "sdk/retained.h"
#include "str.h"
#include "unit/stored.h"

#define ID "MkU3OEVBNTcwNTJENDM2Qg"
#define ENTRY(id)                                                                                  \
        "{id: " id ", service: k.service, logDirs: [/srv/" id                                      \
        "], config: {listeners: 'APPS://h" id                                                      \
        ":9091,QUORUM://:9093', ssl.keystore.location: /etc/" id ".p12}}"
#define SECURE "quorum: static", "quorum: static, internalTraffic: mtls"
#define LAGGING(counts)                                                                            \
        "{\"brokers\": {\"0\": {}, \"1\": {}}, \"partitions\": {\"not_in_sync\": {" counts "}}}"
#define OVERRIDES                                                                                  \
        "{\"cluster_id\": \"" ID                                                                   \
        "\", \"features\": {\"\": {\"metadata.version\": \"19\"}}, \"quotas\": {\"\": "            \
        "{\"producer_byte_rate\": \"9\"}}, \"configs\": {\"0\": {\"message.max.bytes\": \"9\"}}, " \
        "\"overrides\": {\"\": {\"message.max.bytes\": \"9\", \"min.insync.replicas\": \"2\"}}}"

static const char spec[] =
        "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\nspec:\n"
        "  kafka: {version: 3.9.1, authorization: {type: simple}, config: {message.max.bytes: 5},\n"
        "    listeners: [{name: apps, port: 9092, type: internal, tls: true}]}\n"
        "  inherited: {clusterId: " ID
        ", version: 3.9.1, quorum: static, listeners: {apps: APPS},\n"
        "    config: {inter.broker.listener.name: APPS, controller.listener.names: QUORUM,\n"
        "      listener.security.protocol.map: 'APPS:SSL,QUORUM:PLAINTEXT', super.users: "
        "'User:a',\n"
        "      controller.quorum.voters: '0@h0:9093,1@h1:9093'},\n"
        "    secretConfig: [ssl.keystore.password],\n"
        "    nodes: [" ENTRY("0") ", " ENTRY("1") "]}\n" POOL("a", "2", "broker, controller",
                                                              "") "#more";

static World *edited(const char *from, const char *to) {
        const char *at = strstr(spec, from);
        _cleanup_free_ char *yaml =
                mr_strf("%.*s%s%s", (int) (at - spec), spec, to, at + strlen(from));

        return world_of(yaml);
}

static void adopt(World *world) {
        store_fact(world->facts, MR_PROCEDURE_KEY,
                   "{\"kind\": \"Adoption\", \"phase\": \"Moving\"}");
}

/* Lets a node run with what these parts give it. */
static void run(World *world, const char *node, const MrParts *parts) {
        const MrPairs *pairs = &mr_parts_find_workload(parts, node)->workload.settings;
        _cleanup_(mr_tree_freep) MrTree *nodes = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};
        MrTree *fact = mr_tree_set(nodes, node, mr_json_parse(TOLD("3.9.1", "")));

        for (size_t i = 0; i < 2 * pairs->n; i++)
                mr_tree_set_string(mr_tree_need_map(fact, i % 2 ? "settings" : "applied"),
                                   pairs->items[i / 2].key, pairs->items[i / 2].value);
        mr_json_write(nodes, 0, &text);
        world_see_nodes(world, mr_buf_text(&text));
}

/* An edit of the spec after the adoption. */
static World *later(const char *from, const char *to) {
        _cleanup_(world_freep) World *first = world_of(spec);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(first);
        World *world = edited(from, to);

        run(world, "c-a-0", parts);
        run(world, "c-a-1", parts);
        world_see_claims(world, "{\"default/data-c-a-0\": {\"cluster_id\": \"" ID
                                "\", \"prepared\": true}}");
        return world;
}

static void an_adopted_node_gets_its_former_options_and_no_others(void **state _unused_) {
        _cleanup_(world_freep) World *world = edited(SECURE);

        adopt(world);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_string_equal(
                strchr(parts_find(parts, MR_PART_FILE, "c-a-0", "server.properties")->file.content,
                       '\n') +
                        1,
                "advertised.listeners=APPS://h0:9091\n"
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n"
                "controller.listener.names=QUORUM\n"
                "controller.quorum.voters=0@h0:9093,1@h1:9093\n"
                "inter.broker.listener.name=APPS\n"
                "listener.security.protocol.map=APPS:SSL,QUORUM:PLAINTEXT\n"
                "listeners=APPS://h0:9091,QUORUM://:9093\n"
                "log.dirs=@{dir:data}\n"
                "message.max.bytes=5\n"
                "metadata.log.dir=@{dir:data}\n"
                "node.id=0\n"
                "process.roles=broker,controller\n"
                "ssl.keystore.location=/etc/0.p12\n"
                "ssl.keystore.password=@{secret:c-inherited/ssl.keystore.password}\n"
                "super.users=User:a\n");
        assert_string_equal(mr_pairs_get(&mr_parts_origin(parts, "c-a-0")->directories, "data"),
                            "/srv/0");
        assert_null(mr_parts_find_workload(parts, "c-a-0")->workload.prepare_class);
        assert_true(mr_starts_with(setting_of(parts, "c-a-0", "ssl.keystore.password"), "(hidden"));
        assert_int_equal(mr_parts_adoption(parts)->problems.n, 0);
}

static void a_slip_in_the_inherited_section_is_refused(void **state _unused_) {
        static const char *const slips[][3] = {
                {"inherited:", "forgotten:", "put it back"},
                {"/srv/0", "/srv/x", "from /srv/0 to /srv/x"},
                {ENTRY("0") ", ", "", "from /srv/0 to none"},
                {"{apps: APPS}", "{}", "from APPS to APPS-9092"},
                {"QUORUM:PLAINTEXT", "QUORUM:SSL", "the internal listeners"},
                {"MkU3", "AAAA", "put that id back"},
                {"tls: true", "tls: false", "inherited with SSL"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(slips); i++) {
                _cleanup_(world_freep) World *world = later(slips[i][0], slips[i][1]);
                assert_refused(world, NULL, slips[i][2]);
        }
}

static void pods_refuse_the_inherited_section(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(spec);

        world_see_host(world, "{\"services\": {}, \"images\": {}}");
        assert_refused(world, "spec.inherited", "pods cannot use");
}

static void a_spec_that_does_not_describe_the_cluster_stops_the_adoption(void **state _unused_) {
        static const char *const cases[][4] = {
                {"", "", "{\"brokers\": {\"7\": {}}}", "the broker 7"},
                {"", "", "{\"quorum\": {\"voters\": {\"8\": {}}}}", "the controller 8"},
                {"", "", "{\"cluster_id\": \"other\"}", "the cluster other"},
                {"replicas: 2", "replicas: 1", "{}", "the node 1"},
                {"/srv/0", "/srv/0, /srv/b", "{}", "does not match"},
                {"3.9.1", "4.3.1", "{}", "run Kafka 3.9.1"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(world_freep) World *world = edited(cases[i][0], cases[i][1]);
                adopt(world);
                world_see_view(world, "kafka", cases[i][2]);
                _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
                assert_int_equal(mr_parts_adoption(parts)->problems.n, 1);
                assert_non_null(strstr(mr_parts_adoption(parts)->problems.items[0], cases[i][3]));
        }
}

static bool writes(const World *world, const char *scope, const char *key) {
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        const MrEntity *setting = parts_setting(parts, scope, key);

        return setting && !setting->is_unknown && !mr_tree_equal(setting->found, setting->wanted);
}

static void the_metadata_version_rises_only_after_the_adoption(void **state _unused_) {
        _cleanup_(world_freep) World *world = later("", "");

        store_status(world_find(world, "Kafka", "c"),
                     "{\"upgrade\": {\"kafkaVersion\": \"3.9.1\"}}");
        world_see_view(world, "kafka", OVERRIDES);
        assert_true(writes(world, "feature/", "metadata.version"));
        adopt(world);
        assert_false(writes(world, "feature/", "metadata.version"));
}

static void overrides_from_before_the_adoption_stay_until_the_spec_changes_them(
        void **state _unused_) {
        _cleanup_(world_freep) World *during = later("", "");
        _cleanup_(mr_tree_freep) MrTree *status = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        world_see_view(during, "kafka", OVERRIDES);
        assert_true(writes(during, "quota/", "producer_byte_rate"));
        adopt(during);
        assert_int_equal(world_status(during, world_find(during, "Kafka", "c"), status, NULL), 0);
        mr_json_write(status, 0, &text);
        for (int changes = 0; changes < 2; changes++) {
                _cleanup_(world_freep) World *after =
                        later("bytes: 5", changes ? "bytes: 6" : "bytes: 5");
                world_see_view(after, "kafka", OVERRIDES);
                store_status(world_find(after, "Kafka", "c"), mr_buf_text(&text));
                assert_int_equal(writes(after, "broker/0", "message.max.bytes"), changes);
                assert_false(writes(after, "broker/", "min.insync.replicas"));
                assert_false(writes(after, "quota/", "producer_byte_rate"));
        }
}

static void each_roll_to_mutual_tls_ends_before_the_next_begins(void **state _unused_) {
        static const char *const rolls[][2] = {
                {"QUORUM,CONTROLPLANE-9090", "APPS"},
                {"CONTROLPLANE-9090,QUORUM", "REPLICATION-9091"},
                {"CONTROLPLANE-9090", "REPLICATION-9091"},
        };
        _cleanup_(world_freep) World *old = world_of(spec);
        World *worlds[6];
        MrParts *parts[8] = {parts_of(old), parts_of(old)};

        /* The nodes restart in turns, so each runs with one of the last two plans. */
        for (size_t i = 0; i < MR_ELEMENTS(worlds); i++) {
                worlds[i] = edited(SECURE);
                run(worlds[i], "c-a-0", parts[i + 1]);
                run(worlds[i], "c-a-1", parts[i]);
                _cleanup_(world_freep) World *lagging = edited(SECURE);
                run(lagging, "c-a-0", parts[i + 1]);
                run(lagging, "c-a-1", parts[i]);
                world_see_view(lagging, "kafka", LAGGING("\"1\": 5"));
                _cleanup_(mr_parts_freep) MrParts *early = parts_of(lagging);
                assert_string_equal(setting_of(early, "c-a-0", "controller.listener.names"),
                                    rolls[i > 0 ? (i - 1) / 2 : 0][0]);
                world_see_view(worlds[i], "kafka", LAGGING(""));
                const MrParts *next = parts[i + 2] = parts_of(worlds[i]);
                assert_string_equal(setting_of(next, "c-a-0", "controller.listener.names"),
                                    rolls[i / 2][0]);
                assert_string_equal(setting_of(next, "c-a-0", "inter.broker.listener.name"),
                                    rolls[i / 2][1]);
                assert_true(mr_starts_with(setting_of(next, "c-a-0", "super.users"),
                                           "User:a;User:CN=c-kafka,"));
                assert_null(setting_of(next, "c-a-0", "ssl.keystore.password"));
                assert_non_null(
                        setting_of(next, "c-a-0", "listener.name.apps.ssl.keystore.password"));
        }
        run(old, "c-a-0", parts[7]);
        assert_refused(old, "spec.inherited.internalTraffic", "cannot go back");
        for (size_t i = 0; i < MR_ELEMENTS(parts); i++)
                mr_parts_free(parts[i]);
        for (size_t i = 0; i < MR_ELEMENTS(worlds); i++)
                world_free(worlds[i]);
}

static void a_later_broker_needs_a_key_store_and_gets_the_inherited_names(void **state _unused_) {
        _cleanup_(world_freep) World *without = later("#more", POOL("b", "1", "broker", ""));
        _cleanup_(world_freep) World *with =
                later("}}]}\n", "}}, {id: 2, config: {ssl.keystore.location: /etc/2.p12}}]}\n" POOL(
                                        "b", "1", "broker", ""));
        _cleanup_(mr_parts_freep) MrParts *waiting = parts_of(without), *parts = parts_of(with);

        assert_false(is_wanted(waiting, "c-b-2"));
        assert_true(is_warned(waiting, "InheritedOptions", "ssl.keystore.location"));
        assert_string_equal(setting_of(parts, "c-b-2", "listeners"),
                            "APPS://0.0.0.0:@{bind:tcp-apps}");
        assert_null(mr_parts_origin(parts, "c-b-2"));
}

static void a_node_on_another_host_than_its_options_is_reported(void **state _unused_) {
        _cleanup_(world_freep) World *world = edited("id: 0,", "id: 0, host: h0,");

        world_see_nodes(world, "{\"c-a-0\": {\"state\": \"failed\", \"host\": \"h9\"}}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_true(is_warned(parts, "InheritedOptions", "c-a-0 is on h9 now"));
}

static void a_new_controller_is_told_all_it_needs_and_that_brokers_need_none(
        void **state _unused_) {
        _cleanup_(world_freep) World *world = later("replicas: 2", "replicas: 3");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_false(is_wanted(parts, "c-a-2"));
        assert_true(is_warned(parts, "InheritedOptions", "a pool that has only the role broker"));
        assert_true(is_warned(parts, "InheritedOptions", "internalTraffic: mtls"));
        assert_true(is_warned(parts, "InheritedOptions", "millrace.io/quorum=dynamic"));
}

/* The spec with internalTraffic: mtls and more documents, after the first roll. */
static World *opened(const char *more) {
        _cleanup_(world_freep) World *first = later(SECURE);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(first);
        const char *at = strstr(spec, "quorum: static");
        _cleanup_free_ char *yaml =
                mr_strf("%.*sinternalTraffic: mtls, %s\n%s", (int) (at - spec), spec, at, more);
        World *world = world_of(yaml);

        run(world, "c-a-0", parts);
        run(world, "c-a-1", parts);
        return world;
}

static void the_move_to_mutual_tls_does_not_wait_for_a_node_that_waits_for_it(
        void **state _unused_) {
        _cleanup_(world_freep) World *world = opened(POOL("b", "1", "broker, controller", ""));

        world_see_view(world, "kafka", LAGGING(""));
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_string_equal(setting_of(parts, "c-a-0", "inter.broker.listener.name"),
                            "REPLICATION-9091");
}

static void an_inherited_certificate_gets_a_warning_before_it_expires(void **state _unused_) {
        for (int64_t days = 29; days < 32; days += 2) {
                _cleanup_(world_freep) World *world = later("", "");
                _cleanup_free_ char *view =
                        mr_strf("{\"c-a-1\": {\"tcp-apps\": {\"not_after\": %" PRId64 "}}}",
                                mr_facts_now(world->facts) + days * 86400);
                world_see_view(world, "tls", view);
                _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
                assert_int_equal(is_warned(parts, "InheritedCertificate",
                                           "APPS of c-a-1 expires within 30 days"),
                                 days == 29);
        }
}

static bool states_host(const MrParts *parts, const char *node, const char *host) {
        const MrAddress *address;

        for (size_t i = 0; (address = mr_parts_address_at(parts, i)); i++)
                if (mr_streq(address->node, node) && mr_streq(address->host, host))
                        return true;
        return false;
}

static void the_platform_is_told_each_host_that_inherited_listeners_name(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                later("listeners: 'APPS://h0:9091,", "advertised.listeners: 'APPS://outer:9091', "
                                                     "listeners: 'APPS://inner:9091,");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_true(states_host(parts, "c-a-0", "outer"));
        assert_true(states_host(parts, "c-a-0", "inner"));
}

static void a_controller_moves_only_after_the_move_to_mutual_tls(void **state _unused_) {
        _cleanup_(world_freep) World *world = edited("id: 0,", "id: 0, host: h9,");
        JudgedNodes health = {};

        world_see_nodes(world, "{\"c-a-0\": {\"state\": \"running\", \"host\": \"h0\"}}");
        assert_int_equal(world_health(world, world_find(world, "Kafka", "c"), &health, NULL), 0);
        assert_false(health.items[0].may_lose_data);
        assert_non_null(strstr(health.items[0].discard_blocker, "internalTraffic: mtls"));
}

#define WITH(option) "config: {inter.broker", "config: {" option ", inter.broker"
#define AUTO_JOIN "controller.quorum.auto.join.enable"

static const char *file_of(const MrParts *parts) {
        return parts_find(parts, MR_PART_FILE, "c-a-0", "server.properties")->file.content;
}

static size_t workload_at(const MrParts *parts, const char *node) {
        size_t i = 0;

        while (mr_parts_at(parts, i) != mr_parts_find_workload(parts, node))
                i++;
        return i;
}

static void no_node_joins_the_quorum_by_itself(void **state _unused_) {
        _cleanup_(world_freep) World *world = edited(WITH(AUTO_JOIN ": 'true'"));
        _cleanup_(mr_parts_freep) MrParts *adopted = parts_of(world);

        assert_null(strstr(file_of(adopted), AUTO_JOIN));
        /* A node that runs with the option does not restart for that. */
        mr_pairs_set(mr_parts_arena(adopted),
                     &mr_parts_edit(adopted, workload_at(adopted, "c-a-0"))->workload.settings,
                     AUTO_JOIN, "true");
        run(world, "c-a-0", adopted);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_null(strstr(file_of(parts), AUTO_JOIN));
        assert_string_equal(setting_of(parts, "c-a-0", AUTO_JOIN), "true");
}

static void an_inherited_cordon_names_only_present_directories(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                edited("logDirs: [/srv/0], config: {",
                       "logDirs: [/srv/0, /srv/x], config: {cordoned.log.dirs: '/srv/x,/srv/0', ");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_string_equal(setting_of(parts, "c-a-0", "cordoned.log.dirs"), "/srv/0");
}

static void new_tls_options_of_the_listener_between_brokers_wait(void **state _unused_) {
#define PROTOCOLS "listener.name.apps.ssl.enabled.protocols"
        _cleanup_(world_freep) World *first = edited(WITH(PROTOCOLS ": TLSv1.2")),
                                     *world = edited(WITH(PROTOCOLS ": TLSv1.3"));
        _cleanup_(mr_parts_freep) MrParts *old = parts_of(first);

        run(world, "c-a-0", old);
        run(world, "c-a-1", old);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_string_equal(setting_of(parts, "c-a-0", PROTOCOLS), "TLSv1.2");
        assert_true(is_warned(parts, "TlsChange", "set " PROTOCOLS " to TLSv1.2,TLSv1.3"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(no_node_joins_the_quorum_by_itself),
                cmocka_unit_test(an_inherited_cordon_names_only_present_directories),
                cmocka_unit_test(new_tls_options_of_the_listener_between_brokers_wait),
                cmocka_unit_test(a_node_on_another_host_than_its_options_is_reported),
                cmocka_unit_test(an_adopted_node_gets_its_former_options_and_no_others),
                cmocka_unit_test(a_slip_in_the_inherited_section_is_refused),
                cmocka_unit_test(pods_refuse_the_inherited_section),
                cmocka_unit_test(a_spec_that_does_not_describe_the_cluster_stops_the_adoption),
                cmocka_unit_test(the_metadata_version_rises_only_after_the_adoption),
                cmocka_unit_test(
                        overrides_from_before_the_adoption_stay_until_the_spec_changes_them),
                cmocka_unit_test(each_roll_to_mutual_tls_ends_before_the_next_begins),
                cmocka_unit_test(a_later_broker_needs_a_key_store_and_gets_the_inherited_names),
                cmocka_unit_test(a_new_controller_is_told_all_it_needs_and_that_brokers_need_none),
                cmocka_unit_test(the_move_to_mutual_tls_does_not_wait_for_a_node_that_waits_for_it),
                cmocka_unit_test(an_inherited_certificate_gets_a_warning_before_it_expires),
                cmocka_unit_test(the_platform_is_told_each_host_that_inherited_listeners_name),
                cmocka_unit_test(a_controller_moves_only_after_the_move_to_mutual_tls),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
