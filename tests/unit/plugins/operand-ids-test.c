/* Which ids the nodes of pools get, keep and give back. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "operand-fixture.h"
#include "sdk/str.h"

#define RUNNING "{\"state\": \"running\"}"

static void next_ids_are_taken_in_their_order(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(KRAFT_CLUSTER("") POOL(
                "a", "5", "broker", "strimzi.io/next-node-ids: \"[100-102, 7]\"")
                                                               POOL("b", "1", "controller", ""));

        assert_nodes(world, "c-a-0 c-a-7 c-a-100 c-a-101 c-a-102 c-b-1");
}

static void a_range_may_run_downwards(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(KRAFT_CLUSTER("") POOL(
                "a", "2", "broker, controller", "strimzi.io/next-node-ids: \" [ 20 - 10 ] \""));

        assert_nodes(world, "c-a-19 c-a-20");
}

static void next_ids_that_others_have_are_passed_over(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(KRAFT_CLUSTER("") POOL(
                "a", "2", "broker, controller", "") POOL("b", "2", "broker",
                                                         "strimzi.io/next-node-"
                                                         "ids: \"[0-3]\""));

        world_see_nodes(world, "{\"c-a-0\": " RUNNING ", \"c-a-1\": " RUNNING "}");
        assert_nodes(world, "c-a-0 c-a-1 c-b-2 c-b-3");
}

static void remove_ids_go_first(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(KRAFT_CLUSTER("") POOL(
                "a", "2", "broker", "strimzi.io/remove-node-ids: \"[9, 1, 0-5]\"")
                                                               POOL("b", "1", "controller", ""));

        world_see_nodes(world,
                        "{\"c-a-0\": " RUNNING ", \"c-a-1\": " RUNNING ", \"c-a-2\": " RUNNING
                        ", \"c-a-4\": " RUNNING ", \"c-b-3\": " RUNNING "}");
        world_see_view(world, "kafka", "{\"partitions\": {\"hosted\": {\"4\": 1}}}");
        assert_nodes(world, "c-a-2 c-a-4 c-b-3");
}

static void ids_may_be_any_number(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("") POOL("a", "2", "broker, controller", ""));

        world_see_nodes(world, "{\"c-a-5000\": " RUNNING ", \"c-a-1-7\": " RUNNING
                               ", \"c-a-01\": " RUNNING "}");
        assert_nodes(world, "c-a-0 c-a-5000");
}

static void a_surplus_node_keeps_its_id_to_itself(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(KRAFT_CLUSTER("") POOL(
                "a", "1", "broker, controller", "") POOL("b", "2", "broker", ""));

        world_see_nodes(world, "{\"c-a-0\": " RUNNING ", \"c-b-1\": " RUNNING
                               ", \"c-a-2\": " TOLD("4.3.1", BROKER) "}");
        world_see_view(world, "kafka", "{\"partitions\": {\"hosted\": {\"2\": 4}}}");
        assert_nodes(world, "c-a-0 c-b-1 c-b-3 c-a-2");
}

static void storage_that_outlived_its_node_is_taken_again(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("") POOL("a", "3", "broker, controller", ""));

        world_see_nodes(world, "{\"c-a-0\": " RUNNING ", \"c-a-1\": " RUNNING "}");
        world_see_claims(world, "{\"default/data-c-a-4\": {}, \"default/data-c-a-0\": {}}");
        assert_nodes(world, "c-a-0 c-a-1 c-a-4");
}

static void it_is_found_on_every_volume_among_other_claims(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("") POOL("a", "4", "broker, controller", ""));

        world_see_claims(world, "{\"a/data-c-a-1\": {}, \"default/data-0-b-a-2\": {}, "
                                "\"default/data-0-c-a-5\": {}, \"default/data-0-d-a-3\": {}, "
                                "\"default/data-1-c-a-6\": {}, \"default/data-10-c-a-7\": {}, "
                                "\"default/data-1x-c-a-4\": {}, \"default/data-c-a-8\": {}}");
        assert_nodes(world, "c-a-5 c-a-6 c-a-7 c-a-8");
}

static void storage_left_over_displaces_no_node(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("") POOL("a", "2", "broker, controller", ""));

        world_see_nodes(world, "{\"c-a-1\": " RUNNING ", \"c-a-2\": " RUNNING "}");
        world_see_claims(world, "{\"default/data-c-a-0\": {}}");
        assert_nodes(world, "c-a-1 c-a-2");
}

static void ids_that_are_no_list_are_reported(void **state _unused_) {
        static const char *const wrong[] = {"1, 2", "[1",    "[1,]", "[a]",
                                            "[1-]", "[1 2]", "[] x", "[12345678901]"};

        for (size_t i = 0; i < MR_ELEMENTS(wrong); i++) {
                _cleanup_free_ char *yaml =
                        mr_strf("%s", KRAFT_CLUSTER("") POOL("a", "1", "broker, controller",
                                                             "strimzi.io/next-node-ids: \"@\""));
                char *at = strchr(yaml, '@');
                _cleanup_free_ char *text =
                        mr_strf("%.*s%s%s", (int) (at - yaml), yaml, wrong[i], at + 1);
                _cleanup_(world_freep) World *world = world_of(text);
                _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
                if (!is_warned(parts, "NodeIds", "strimzi.io/next-node-ids of pool a"))
                        fail_msg("'%s' was taken for a list", wrong[i]);
                assert_true(is_wanted(parts, "c-a-0"));
        }
}

static void an_empty_list_is_a_list(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("config: {" ONE_REPLICA "}, ") POOL(
                        "a", "1", "broker, controller", "strimzi.io/remove-node-ids: \"[ ]\""));
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_int_equal(mr_parts_warnings(parts), 0);
}

static const char *cluster_id_of(const MrParts *parts) {
        return parts_find(parts, MR_PART_VOLUME, "c-a-0", "data")->volume.cluster_id;
}

static void the_cluster_id_comes_from_a_claim_or_else_from_the_status(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("") "status: {clusterId: SSSSSSSSSSSSSSSSSSSSSS}\n" POOL(
                        "a", "1", "controller, broker", ""));
        _cleanup_(mr_parts_freep) MrParts *restored = parts_of(world);

        assert_string_equal(cluster_id_of(restored), "SSSSSSSSSSSSSSSSSSSSSS");
        world_see_claims(world,
                         "{\"default/data-c-a-0\": {\"cluster_id\": \"DDDDDDDDDDDDDDDDDDDDDD\"}}");
        _cleanup_(mr_parts_freep) MrParts *with_data = parts_of(world);
        assert_string_equal(cluster_id_of(with_data), "DDDDDDDDDDDDDDDDDDDDDD");
}

static bool formats_as_founder(const char *claims) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("") POOL("a", "3", "controller, broker", ""));

        world_see_claims(world, claims);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        return parts_find(parts, MR_PART_VOLUME, "c-a-0", "data")->volume.directory_id;
}

static void an_empty_claim_founds_a_new_quorum_and_joins_an_old_one(void **state _unused_) {
        assert_true(formats_as_founder("{\"default/data-c-a-0\": {\"empty\": true}}"));
        assert_false(formats_as_founder("{\"default/data-c-a-0\": {\"empty\": true}, "
                                        "\"default/data-c-a-1\": {\"prepared\": true}, "
                                        "\"default/data-c-a-2\": {\"prepared\": true}}"));
}

/* --- ids that are held outside the spec */

#define NODE(state, applied)                                                                       \
        "{\"state\": \"" state "\", \"owner\": \"default/c\", \"role\": \"kafka\", "               \
        "\"applied\": {" applied "}}"
#define CLAIM(name, flags)                                                                         \
        "\"default/data-" name "\": {\"cluster\": \"default/c\", \"role\": \"kafka\", "            \
        "\"cluster_id\": \"DDDDDDDDDDDDDDDDDDDDDD\", \"size\": 1024, " flags "}"
#define DATA "\"prepared\": true"
#define CONTROLLER_0 "\"c-a-0\": " TOLD("4.3.1", BOTH)
#define A_AND_B(more)                                                                              \
        KRAFT_CLUSTER("") POOL("a", "1", "broker, controller", "") POOL("b", "1", "broker", "") more

static void assert_with(const char *yaml, const char *nodes, const char *claims,
                        const char *expected) {
        _cleanup_(world_freep) World *world = world_of(yaml);

        world_see_nodes(world, nodes);
        world_see_claims(world, claims);
        assert_nodes(world, expected);
}

static void only_a_claim_that_may_have_data_holds_its_id(void **state _unused_) {
        static const char *const nodes = "{" CONTROLLER_0 "}";

        assert_with(A_AND_B(""), nodes, "{" CLAIM("c-a-1", DATA) "}", "c-a-0 c-b-2");
        assert_with(A_AND_B(""), nodes, "{" CLAIM("c-a-1", "\"unmarked\": true") "}",
                    "c-a-0 c-b-2");
        assert_with(A_AND_B(""), nodes, "{" CLAIM("c-a-1", DATA ", \"lost\": true") "}",
                    "c-a-0 c-b-1");
        assert_with(A_AND_B(""), nodes, "{" CLAIM("c-a-1", "\"prepared\": false") "}",
                    "c-a-0 c-b-1");
}

static void zookeeper_and_other_clusters_hold_no_id(void **state _unused_) {
        assert_with(A_AND_B(""),
                    "{" CONTROLLER_0 ", \"c-connect-1\": {\"state\": \"unknown\"}, \"c-d-a-1\": "
                    "{\"state\": \"running\", \"owner\": \"default/c-d\", \"role\": \"kafka\"}}",
                    "{\"default/data-c-zookeeper-1\": {\"role\": \"zookeeper\", " DATA "}}",
                    "c-a-0 c-b-1");
}

/* The pool comes from another cluster, or from an old backup. */
static void the_status_of_a_pool_takes_no_id_from_a_node_or_a_claim(void **state _unused_) {
        static const char *const nodes = "{" CONTROLLER_0 "}";

        assert_with(A_AND_B("status: {nodeIds: [0]}\n"), nodes, "{}", "c-a-0 c-b-1");
        assert_with(A_AND_B("status: {nodeIds: [5]}\n"), nodes, "{}", "c-a-0 c-b-5");
        assert_with(A_AND_B("status: {nodeIds: [5]}\n"), nodes, "{" CLAIM("c-a-5", DATA) "}",
                    "c-a-0 c-b-1");
        assert_with(A_AND_B("status: {nodeIds: [5]}\n"), nodes, "{" CLAIM("c-b-3", DATA) "}",
                    "c-a-0 c-b-3");
}

static void of_two_claims_with_one_id_the_spec_may_use_only_one(void **state _unused_) {
        static const char *const nodes = "{" CONTROLLER_0 "}";
        static const char *const claims = "{" CLAIM("c-b-1", DATA) ", " CLAIM("c-x-1", DATA) "}";

        assert_with(A_AND_B(""), nodes, claims, "c-a-0 c-b-1");
        assert_with(A_AND_B(POOL("x", "1", "broker", "")), nodes, claims, "c-a-0");
}

static void next_node_ids_waits_for_a_claim_that_kafka_has_not_shown_empty(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("") POOL("a", "1", "broker, controller", "")
                                 POOL("b", "1", "broker", "strimzi.io/next-node-ids: \"[1]\""));

        world_see_nodes(world, "{" CONTROLLER_0 "}");
        world_see_claims(world, "{" CLAIM("c-a-0", DATA) ", " CLAIM("c-a-1", DATA) "}");
        assert_nodes(world, "c-a-0");
        world_see_view(world, "kafka",
                       "{\"partitions\": {\"hosted\": {\"1\": 2}}, \"quorum\": {\"voters\": "
                       "{\"0\": {}}}}");
        assert_nodes(world, "c-a-0");
}

static Judged health_of_twins(const char *nodes, const char *node) {
        _cleanup_(world_freep) World *world = world_of(A_AND_B(""));
        JudgedNodes health;

        world_see_nodes(world, nodes);
        world_see_claims(world, "{" CLAIM("c-b-1", DATA) ", " CLAIM("c-x-1", DATA) "}");
        assert_int_equal(world_health(world, world_find(world, "Kafka", "c"), &health, NULL), 0);
        for (size_t i = 0; i < health.n; i++)
                if (mr_streq(health.items[i].node, node))
                        return (Judged){.may_stop = health.items[i].may_stop,
                                        .start_waits = health.items[i].start_waits ? "yes" : NULL};
        fail_msg("%s has no health", node);
        return (Judged){};
}

#define TWINS(b, x)                                                                                \
        "{" CONTROLLER_0 ", \"c-b-1\": " NODE(b, BROKER) ", \"c-x-1\": " NODE(x, BROKER) "}"

static void of_two_brokers_with_one_id_the_one_that_runs_stays(void **state _unused_) {
        assert_true(health_of_twins(TWINS("starting", "running"), "c-b-1").may_stop);
        assert_false(health_of_twins(TWINS("starting", "running"), "c-x-1").may_stop);
        assert_true(health_of_twins(TWINS("running", "failed"), "c-x-1").may_stop);
        assert_false(health_of_twins(TWINS("running", "failed"), "c-b-1").may_stop);
}

static void of_two_stopped_brokers_with_one_id_none_starts(void **state _unused_) {
        assert_non_null(health_of_twins(TWINS("stopped", "stopped"), "c-b-1").start_waits);
        assert_non_null(health_of_twins(TWINS("stopped", "stopped"), "c-x-1").start_waits);
        assert_null(health_of_twins(TWINS("stopped", "held"), "c-b-1").start_waits);
}

static bool may_remove_broker_since(int64_t since) {
        _cleanup_(world_freep) World *world =
                world_of("apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\n"
                         "spec: {kafka: {replicas: 1, storage: {type: ephemeral}, " LISTENERS "}, "
                         "zookeeper: {replicas: 1, storage: {type: ephemeral}}}\n");
        _cleanup_free_ char *nodes =
                mr_strf("{\"c-b-1\": {\"state\": \"running\", \"owner\": \"default/c\", "
                        "\"role\": \"kafka\", \"since\": %lld}}",
                        (long long) since);
        JudgedNodes health;

        world_see_nodes(world, nodes);
        world_see_view(world, "kafka",
                       "{\"brokers\": {\"1\": {}}, \"partitions\": {\"hosted\": {}}}");
        assert_int_equal(world_health(world, world_find(world, "Kafka", "c"), &health, NULL), 0);
        for (size_t i = 0; i < health.n; i++)
                if (mr_streq(health.items[i].node, "c-b-1"))
                        return health.items[i].may_stop;
        fail_msg("c-b-1 has no health");
        return false;
}

static void a_broker_that_has_just_started_does_not_show_a_cluster_empty(void **state _unused_) {
        assert_false(may_remove_broker_since(WORLD_NOW - 2));
        assert_true(may_remove_broker_since(WORLD_NOW - 600));
}

/* --- the type of storage */

static bool is_ephemeral_with(const char *nodes, const char *claims) {
        _cleanup_(world_freep) World *world = world_of(
                KRAFT_CLUSTER("") "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"
                                  "metadata: {name: a, labels: {strimzi.io/cluster: c}}\nspec: "
                                  "{replicas: 1, roles: [controller, broker], storage: {type: "
                                  "ephemeral}}\n");

        world_see_nodes(world, nodes);
        world_see_claims(world, claims);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        return parts_find(parts, MR_PART_VOLUME, "c-a-0", "data")->volume.is_ephemeral;
}

static void a_claim_that_does_not_report_its_type_is_persistent(void **state _unused_) {
        assert_false(is_ephemeral_with("{" CONTROLLER_0 "}",
                                       "{" CLAIM("c-a-0", DATA ", \"node\": \"c-a-0\"") "}"));
        assert_false(is_ephemeral_with("{}", "{" CLAIM("c-a-0", "\"unmarked\": true") "}"));
        assert_true(is_ephemeral_with("{}", "{" CLAIM("c-a-0", "\"blank\": true") "}"));
}

static void a_node_that_runs_beside_its_former_claim_stays_ephemeral(void **state _unused_) {
        assert_true(is_ephemeral_with("{" CONTROLLER_0 "}",
                                      "{" CLAIM("c-a-0", "\"unmarked\": true") "}"));
}

/* Node 1 is between two hosts, so it has neither a unit nor a claim. */
static void a_pool_with_a_surplus_node_keeps_the_one_that_moves(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(A_AND_B("status: {nodeIds: [1]}\n"));

        world_see_nodes(world, "{" CONTROLLER_0 ", \"c-b-2\": " RUNNING "}");
        world_see_view(world, "kafka", "{\"partitions\": {\"hosted\": {\"1\": 1}}}");
        facts_remember(world->facts, "filled/default/c-b-1", "id");
        assert_nodes(world, "c-a-0 c-b-1");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(an_empty_claim_founds_a_new_quorum_and_joins_an_old_one),
                cmocka_unit_test(the_cluster_id_comes_from_a_claim_or_else_from_the_status),
                cmocka_unit_test(next_ids_are_taken_in_their_order),
                cmocka_unit_test(a_range_may_run_downwards),
                cmocka_unit_test(next_ids_that_others_have_are_passed_over),
                cmocka_unit_test(remove_ids_go_first),
                cmocka_unit_test(ids_may_be_any_number),
                cmocka_unit_test(a_surplus_node_keeps_its_id_to_itself),
                cmocka_unit_test(storage_that_outlived_its_node_is_taken_again),
                cmocka_unit_test(it_is_found_on_every_volume_among_other_claims),
                cmocka_unit_test(storage_left_over_displaces_no_node),
                cmocka_unit_test(ids_that_are_no_list_are_reported),
                cmocka_unit_test(an_empty_list_is_a_list),
                cmocka_unit_test(a_broker_that_has_just_started_does_not_show_a_cluster_empty),
                cmocka_unit_test(only_a_claim_that_may_have_data_holds_its_id),
                cmocka_unit_test(zookeeper_and_other_clusters_hold_no_id),
                cmocka_unit_test(the_status_of_a_pool_takes_no_id_from_a_node_or_a_claim),
                cmocka_unit_test(of_two_claims_with_one_id_the_spec_may_use_only_one),
                cmocka_unit_test(next_node_ids_waits_for_a_claim_that_kafka_has_not_shown_empty),
                cmocka_unit_test(of_two_brokers_with_one_id_the_one_that_runs_stays),
                cmocka_unit_test(of_two_stopped_brokers_with_one_id_none_starts),
                cmocka_unit_test(a_claim_that_does_not_report_its_type_is_persistent),
                cmocka_unit_test(a_node_that_runs_beside_its_former_claim_stays_ephemeral),
                cmocka_unit_test(a_pool_with_a_surplus_node_keeps_the_one_that_moves),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
