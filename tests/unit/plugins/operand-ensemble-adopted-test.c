/* An adopted ensemble keeps what it had, and changes to TLS and back without losing its quorum. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "operand-fixture.h"
#include "sdk/adoption.h"
#include "sdk/claim.h"
#include "sdk/fact-list.h"
#include "sdk/retained.h"
#include "str.h"
#include "unit/stored.h"

#define MEMBER(id, more) "{id: " id ", service: zk" id ".service, dataDir: /zk/" id more "}, "
#define PEER(id, more) MEMBER(id, ", server: 'z" id ":2988:3988'" more)
#define THREE PEER("0", ", dataLogDir: /log") PEER("7", ", clientPort: 2281") PEER("40", "")
#define CONNECT "z0:2181,z7:2281/kafka"
#define DISK "storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}"
#define BROKER_NODE "c-a-0"

/* Without replicas the ensemble is external. */
static char *spec_of(const char *members, int replicas, const char *traffic) {
        _cleanup_free_ char *section = mr_strf("zookeeper: {replicas: %d, " DISK "},", replicas);

        return mr_strf("apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\n"
                       "spec: {kafka: {version: 3.9.1, " LISTENERS "}, %s\n"
                       " inherited: {clusterId: MkU3OEVBNTcwNTJENDM2Qk, version: 3.9.1,\n"
                       "  quorum: zookeeper, internalTraffic: %s, listeners: {plain: PLAINTEXT},\n"
                       "  nodes: [{id: 0, service: kafka.service, logDirs: [/kafka],\n"
                       "   config: {listeners: 'PLAINTEXT://:9092'}}],\n"
                       "  zookeeper: {connect: '" CONNECT "', members: [%s],\n"
                       "   config: {quorum.auth.enableSasl: true}}}}\n%s",
                       replicas > 0 ? section : "", traffic, members, POOL("a", "1", "broker", ""));
}

/* All members that run also serve. */
static World *world_with(const char *members, int replicas, const char *traffic,
                         const MrTree *nodes) {
        _cleanup_free_ char *spec = spec_of(members, replicas, traffic);
        World *world = world_of(spec);

        for (size_t i = 0; i < mr_tree_size(nodes); i++)
                facts_add_node(world->facts, mr_tree_key(nodes, i), mr_tree_at(nodes, i));
        world_see_view(world, "zookeeper",
                       "{\"members\": {\"c-zookeeper-0\": {\"state\": \"leader\"}, "
                       "\"c-zookeeper-1\": {\"state\": \"follower\"}, "
                       "\"c-zookeeper-2\": {\"state\": \"follower\"}}}");
        return world;
}

static void restart(MrTree *node) {
        mr_tree_set_string(node, "state", "running");
        mr_tree_set(node, "settings", mr_tree_copy(mr_tree_get(node, "applied")));
}

/* Writes each node's configuration, and starts the new ones. */
static void apply(const char *members, int replicas, const char *traffic, MrTree *nodes) {
        _cleanup_(mr_tree_freep) MrTree *seen = mr_tree_copy(nodes);
        _cleanup_(world_freep) World *world = world_with(members, replicas, traffic, seen);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        PART_EACH (part, parts, MR_PART_WORKLOAD) {
                MrTree *node = mr_tree_need_map(nodes, part->workload.node);
                mr_tree_set_string(node, "owner", "Kafka/default/c");
                mr_tree_set_string(node, "role", part->workload.role);
                mr_tree_set(node, "applied", mr_pairs_tree(&part->workload.settings));
                /* The broker's listeners stay, because their last roll cannot be undone. */
                mr_tree_set_string(mr_tree_get(node, "applied"), "inherited.traffic", "inherited");
                if (!mr_tree_get(node, "state"))
                        restart(node);
        }
}

static MrTree *adopted(const char *members, int replicas) {
        MrTree *nodes = mr_tree_new_map();

        apply(members, replicas, "inherited", nodes);
        return nodes;
}

static const char *told(const MrTree *nodes, const char *node, const char *key) {
        return mr_tree_get_string(mr_tree_get(mr_tree_get(nodes, node), "applied"), key) ?: "unset";
}

static bool is_on(const MrTree *settings, const char *key) {
        return mr_streq(mr_tree_get_string(settings, key), "true");
}

/* The rules of ZooKeeper's guide, "Upgrading existing non-TLS cluster with no downtime". */
static bool reaches(const MrTree *from, const MrTree *member) {
        if (mr_tree_get(from, "zookeeper.connect"))
                return mr_tree_get(member, is_on(from, "zookeeper.ssl.client.enable")
                                                   ? "secureClientPort"
                                                   : "clientPort");
        return is_on(member, "portUnification") ||
               is_on(from, "sslQuorum") == is_on(member, "sslQuorum");
}

/* Any node may crash, and then starts with what it was told. */
static void assert_connected(const MrTree *nodes) {
        static const char *const keys[] = {"settings", "applied"};

        for (size_t a = 0; a < 2 * mr_tree_size(nodes); a++)
                for (size_t b = 0; b < 2 * mr_tree_size(nodes); b++) {
                        const MrTree *to = mr_tree_get(mr_tree_at(nodes, b / 2), keys[b % 2]);
                        if (a / 2 != b / 2 && mr_tree_get(to, "dataDir"))
                                assert_true(reaches(
                                        mr_tree_get(mr_tree_at(nodes, a / 2), keys[a % 2]), to));
                }
}

static MrTree *find_outdated(const MrTree *nodes, size_t first) {
        for (size_t i = 0; i < mr_tree_size(nodes); i++) {
                MrTree *node = mr_tree_at(nodes, (first + i) % mr_tree_size(nodes));
                if (!mr_tree_equal(mr_tree_get(node, "settings"), mr_tree_get(node, "applied")))
                        return node;
        }
        return NULL;
}

/* Restarts at most `limit` nodes, in an order that depends on it. Returns those of members. */
static int roll(const char *members, const char *traffic, size_t limit, MrTree *nodes) {
        for (int n = 0;; limit--) {
                for (int pass = 0; pass < 2; pass++) {
                        apply(members, (int) mr_tree_size(nodes) - 1, traffic, nodes);
                        assert_connected(nodes);
                }
                MrTree *node = find_outdated(nodes, limit);
                if (!node || limit == 0)
                        return n;
                n += node != mr_tree_get(nodes, BROKER_NODE);
                restart(node);
        }
}

static void adopted_members_keep_their_ids_ports_and_directories(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_with(THREE, 3, "inherited", NULL);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        const char *first = "c-zookeeper-0";

        assert_string_equal(setting_of(parts, first, "server.40"), "z40:2988:3988");
        assert_string_equal(setting_of(parts, first, "quorum.auth.enableSasl"), "true");
        assert_string_equal(setting_of(parts, first, "dataLogDir"), "@{dir:data-1}");
        assert_string_equal(mr_pairs_get(&mr_parts_origin(parts, first)->directories, "data-1"),
                            "/log");
        assert_false(parts_find(parts, MR_PART_VOLUME, first, "data")->volume.delete_claim);
        assert_int_equal(parts_find(parts, MR_PART_ENDPOINT, "c-zookeeper-1", "tcp-plain-clients")
                                 ->endpoint.port,
                         2281);
        assert_string_equal(setting_of(parts, BROKER_NODE, "zookeeper.connect"), CONNECT);
}

static void an_ensemble_gets_tls_in_three_rolls(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *nodes = adopted(THREE, 3);

        assert_int_equal(roll(THREE, "mtls", 50, nodes), 9);
        assert_string_equal(told(nodes, "c-zookeeper-1", "clientPort"), "unset");
        assert_string_equal(told(nodes, "c-zookeeper-1", "portUnification"), "unset");
        assert_string_equal(told(nodes, "c-zookeeper-1", "sslQuorum"), "true");
        assert_true(
                mr_ends_with(told(nodes, BROKER_NODE, "zookeeper.connect"), "/tcp-clients}/kafka"));
}

static void the_change_to_tls_can_be_reversed_after_any_restart(void **state _unused_) {
        for (size_t n = 0; n < 14; n++) {
                _cleanup_(mr_tree_freep) MrTree *nodes = adopted(THREE, 3);
                roll(THREE, "mtls", n, nodes);
                roll(THREE, "inherited", n / 2, nodes);
                roll(THREE, "mtls", n / 3, nodes);
                roll(THREE, "inherited", 50, nodes);
                assert_string_equal(told(nodes, "c-zookeeper-2", "secureClientPort"), "unset");
                assert_string_equal(told(nodes, BROKER_NODE, "zookeeper.connect"), CONNECT);
        }
}

static void the_change_to_tls_waits_for_a_member_that_is_down(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *nodes = adopted(THREE, 3);

        mr_tree_set_string(mr_tree_get(nodes, "c-zookeeper-2"), "state", "failed");
        assert_int_equal(roll(THREE, "mtls", 50, nodes), 0);
}

static void a_standalone_server_gets_tls_in_two_restarts(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *nodes = adopted(MEMBER("1", ""), 1);

        assert_int_equal(roll(MEMBER("1", ""), "mtls", 50, nodes), 2);
        assert_string_equal(told(nodes, "c-zookeeper-0", "clientPort"), "unset");
        assert_string_equal(told(nodes, "c-zookeeper-0", "server.1"), "unset");
}

static MrParts *grown(const char *members, const MrTree *nodes) {
        _cleanup_(world_freep) World *world = world_with(members, 5, "inherited", nodes);

        store_status(world_find(world, "Kafka", "c"), "{\"quorum\": {\"zookeeperSizes\": [1, 3]}}");
        return parts_of(world);
}

static void a_new_member_gets_the_id_after_the_highest(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *nodes = adopted(THREE, 3);
        _cleanup_(mr_parts_freep) MrParts *parts = grown(THREE, nodes);

        assert_non_null(setting_of(parts, "c-zookeeper-3", "server.41"));
        assert_null(setting_of(parts, "c-zookeeper-3", "sslQuorum"));
}

static void a_standalone_server_becomes_a_quorum_before_it_gets_peers(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *nodes = adopted(MEMBER("1", ""), 1);
        _cleanup_(mr_parts_freep) MrParts *parts = grown(MEMBER("1", ""), nodes);

        assert_non_null(setting_of(parts, "c-zookeeper-0", "server.1"));
        assert_false(is_wanted(parts, "c-zookeeper-1"));
}

static void an_adoption_freezes_the_size_and_tls_of_the_ensemble(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *nodes = adopted(THREE, 3);
        _cleanup_(world_freep) World *world = world_with(THREE, 5, "mtls", nodes);

        store_status(world_find(world, "Kafka", "c"), "{\"quorum\": {\"zookeeperSizes\": [3]}}");
        store_fact(world->facts, MR_PROCEDURE_KEY,
                   "{\"kind\": \"Adoption\", \"phase\": \"Adopted\"}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_false(is_wanted(parts, "c-zookeeper-3"));
        assert_null(setting_of(parts, "c-zookeeper-0", "secureClientPort"));
}

static void a_member_cannot_lose_its_id_or_its_log_by_an_edit(void **state _unused_) {
        static const char *const lists[] = {PEER("0", "") PEER("7", "") PEER("40", ""),
                                            PEER("0", ", dataLogDir: /log") PEER("40", "")
                                                    PEER("7", ""),
                                            PEER("0", ", dataLogDir: /log") PEER("7", "")};
        _cleanup_(mr_tree_freep) MrTree *nodes = adopted(THREE, 3);

        for (size_t i = 0; i < MR_ELEMENTS(lists); i++) {
                _cleanup_(world_freep) World *world = world_with(lists[i], 3, "inherited", nodes);
                assert_refused(world, NULL, "put the list back");
        }
}

static void only_a_member_without_data_may_give_up_its_directories(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *nodes = adopted(THREE, 3);
        _cleanup_(world_freep) World *world =
                world_with("{id: 0}, " PEER("7", "") PEER("40", ""), 3, "inherited", nodes);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_null(mr_parts_origin(parts, "c-zookeeper-0"));
        assert_true(mr_starts_with(setting_of(parts, "c-zookeeper-1", "server.0"), "@{addr:"));
        world_see_claims(world, "{\"default/data-c-zookeeper-0\": {\"prepared\": true}}");
        assert_refused(world, NULL, "put the list back");
}

static void brokers_keep_their_link_to_an_external_ensemble(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *nodes = adopted("", 0);
        _cleanup_(world_freep) World *world = world_with("", 3, "inherited", NULL);

        assert_int_equal(roll("", "mtls", 50, nodes), 0);
        assert_string_equal(told(nodes, BROKER_NODE, "zookeeper.connect"), CONNECT);
        assert_string_equal(told(nodes, BROKER_NODE, "zookeeper.ssl.client.enable"), "unset");
        assert_refused(world, NULL, "would start an empty ensemble");
}

#define MOVED                                                                                      \
        PEER("0", ", dataLogDir: /log")                                                            \
        MEMBER("7", ", clientPort: 2281, host: h9, server: 'z9:2988:3988'") PEER("40", "")

static void a_member_states_the_address_that_binds_it_to_its_host(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *nodes = adopted(THREE, 3);
        _cleanup_(world_freep) World *world = world_with(THREE, 3, "inherited", nodes);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        _cleanup_buf_ MrBuf hosts = {};
        const MrAddress *address;

        for (size_t i = 0; (address = mr_parts_address_at(parts, i)); i++)
                if (mr_streq(address->node, "c-zookeeper-1"))
                        mr_buf_puts(&hosts, address->host);
        assert_string_equal(mr_buf_text(&hosts), "z7");
}

static void the_others_keep_the_address_of_a_member_until_it_has_moved(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *nodes = adopted(THREE, 3);

        mr_tree_set_string(mr_tree_get(nodes, "c-zookeeper-1"), "host", "h7");
        apply(MOVED, 3, "inherited", nodes);
        assert_string_equal(told(nodes, "c-zookeeper-0", "server.7"), "z7:2988:3988");
        mr_tree_remove(nodes, "c-zookeeper-1");
        apply(MOVED, 3, "inherited", nodes);
        assert_string_equal(told(nodes, "c-zookeeper-0", "server.7"), "z9:2988:3988");
        assert_string_equal(told(nodes, "c-zookeeper-1", "server.7"), "z9:2988:3988");
}

static bool may_move(const char *traffic, MrTree *nodes) {
        mr_tree_set_string(mr_tree_get(nodes, "c-zookeeper-1"), "host", "h7");
        _cleanup_(world_freep) World *world = world_with(MOVED, 3, traffic, nodes);
        JudgedNodes health;

        assert_int_equal(world_health(world, world_find(world, "Kafka", "c"), &health, NULL), 0);
        MR_EACH (item, health)
                if (mr_streq(item->node, "c-zookeeper-1"))
                        return item->may_lose_data;
        return false;
}

static void a_member_stays_while_the_brokers_use_the_inherited_list(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *nodes = adopted(THREE, 3);

        assert_false(may_move("inherited", nodes));
        (void) roll(THREE, "mtls", 100, nodes);
        assert_true(may_move("mtls", nodes));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(adopted_members_keep_their_ids_ports_and_directories),
                cmocka_unit_test(an_ensemble_gets_tls_in_three_rolls),
                cmocka_unit_test(the_change_to_tls_can_be_reversed_after_any_restart),
                cmocka_unit_test(the_change_to_tls_waits_for_a_member_that_is_down),
                cmocka_unit_test(a_standalone_server_gets_tls_in_two_restarts),
                cmocka_unit_test(a_new_member_gets_the_id_after_the_highest),
                cmocka_unit_test(a_standalone_server_becomes_a_quorum_before_it_gets_peers),
                cmocka_unit_test(an_adoption_freezes_the_size_and_tls_of_the_ensemble),
                cmocka_unit_test(a_member_cannot_lose_its_id_or_its_log_by_an_edit),
                cmocka_unit_test(only_a_member_without_data_may_give_up_its_directories),
                cmocka_unit_test(brokers_keep_their_link_to_an_external_ensemble),
                cmocka_unit_test(a_member_states_the_address_that_binds_it_to_its_host),
                cmocka_unit_test(the_others_keep_the_address_of_a_member_until_it_has_moved),
                cmocka_unit_test(a_member_stays_while_the_brokers_use_the_inherited_list),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
