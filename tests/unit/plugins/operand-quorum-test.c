/* The quorum of controllers: who founds it, joins it, gets a vote and loses it. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "operand-fixture.h"
#include "str.h"

static void a_founder_that_has_no_claim_yet_is_still_a_founder(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(
                KRAFT_CLUSTER("config: {default.replication.factor: 3, min.insync.replicas: 2}, ")
                        POOL("a", "3", "broker, controller", ""));

        /* The daemon ended after the first claim: nothing has been formatted. */
        world_see_claims(world, "{\"default/data-c-a-0\": {\"quorum\": \"kraft-dynamic\", "
                                "\"directory_id\": \"AAAAAAAAAAAAAAAAAAAAAA\"}}");
        assert_nodes(world, "c-a-0 c-a-1 c-a-2");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_int_equal(mr_parts_warnings(parts), 0);
}

static void a_new_controller_waits_until_it_is_known_who_votes(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("") POOL("a", "2", "broker, controller", ""));

        world_see_claims(world,
                         "{\"default/data-c-a-0\": {\"quorum\": \"kraft-dynamic\", "
                         "\"directory_id\": \"AAAAAAAAAAAAAAAAAAAAAA\", \"prepared\": true}}");
        assert_nodes(world, "c-a-0");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_true(is_warned(parts, "ControllerScaling",
                              "c-a-1 is not created: the voters are not known yet"));
        assert_true(is_warned(parts, "ControllerScaling", "has never been ready"));
}

/* Without a claim a node is there only once it has been made, each in its own time: its address may
 * come late. */
#define EPHEMERAL(name, replicas)                                                                  \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\nmetadata: {name: " name        \
        ", labels: {strimzi.io/cluster: c}}\nspec: {replicas: " replicas                           \
        ", roles: [broker, controller], storage: {type: ephemeral}}\n"

static const MrWorkload *workload_of(const MrParts *parts, const char *node) {
        const MrPart *part = mr_parts_find_workload(parts, node);

        if (!part)
                fail_msg("%s is not wanted", node);
        return &part->workload;
}

/* Sees the node as it was made by the parts, and nothing else of the cluster. */
static void see_made(World *world, const MrParts *parts, const char *node) {
        const MrPairs *notes = &workload_of(parts, node)->notes;
        _cleanup_buf_ MrBuf told = {};

        mr_buf_puts(&told, BOTH);
        for (size_t i = 0; i < notes->n; i++)
                mr_buf_printf(&told, ", \"%s\": \"%s\"", notes->items[i].key,
                              notes->items[i].value);
        _cleanup_free_ char *json =
                mr_strf("{\"%s\": {\"state\": \"starting\", \"owner\": \"default/c\", \"role\": "
                        "\"kafka\", \"applied\": {%s}}}",
                        node, mr_buf_text(&told));
        world_see_nodes(world, json);
}

static const char *founders_in(const MrParts *parts, const char *node) {
        const MrStrings *arguments = &workload_of(parts, node)->prepare_arguments;

        assert_string_equal(arguments->items[arguments->n - 2], "--initial-controllers");
        return arguments->items[arguments->n - 1];
}

static void founders_that_come_late_are_made(void **state _unused_) {
        static const char yaml[] = KRAFT_CLUSTER("") EPHEMERAL("a", "3");
        _cleanup_(world_freep) World *before = world_of(yaml), *world = world_of(yaml);
        _cleanup_(mr_parts_freep) MrParts *first = parts_of(before);

        see_made(world, first, "c-a-1");
        assert_nodes(world, "c-a-0 c-a-1 c-a-2");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_false(is_warned(parts, "ControllerScaling", ""));
        assert_string_equal(founders_in(parts, "c-a-2"), founders_in(first, "c-a-1"));
        /* Nothing is to be written anew of the one that is there. */
        assert_string_equal(workload_of(parts, "c-a-1")->notes.items[0].value,
                            workload_of(first, "c-a-1")->notes.items[0].value);
}

static void ephemeral_founders_stay_when_their_pool_shrinks(void **state _unused_) {
        _cleanup_(world_freep) World *before = world_of(KRAFT_CLUSTER("") EPHEMERAL("a", "3")),
                                     *world = world_of(KRAFT_CLUSTER("") EPHEMERAL("a", "1"));
        _cleanup_(mr_parts_freep) MrParts *first = parts_of(before);

        see_made(world, first, "c-a-2");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        _cleanup_free_ char *all = mr_strdup(founders_in(first, "c-a-2"));
        for (char *rest = all, *one; (one = strsep(&rest, ","));)
                assert_non_null(strstr(founders_in(parts, "c-a-2"), one));
        assert_string_equal(founders_in(parts, "c-a-0"), founders_in(parts, "c-a-2"));
}

/* The daemon remembers nothing, and sees one node of three that were made. */
static void who_is_added_later_founds_nothing(void **state _unused_) {
        static const char yaml[] = KRAFT_CLUSTER("") EPHEMERAL("a", "3");
        _cleanup_(world_freep) World *before = world_of(yaml),
                                     *more = world_of(KRAFT_CLUSTER("") EPHEMERAL("a", "4")),
                                     *other = world_of(KRAFT_CLUSTER("") EPHEMERAL("b", "3"));
        _cleanup_(mr_parts_freep) MrParts *first = parts_of(before);

        see_made(more, first, "c-a-0");
        assert_nodes(more, "c-a-0 c-a-1 c-a-2");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(more);
        assert_true(is_warned(parts, "ControllerScaling",
                              "c-a-3 is not created: the voters are not known yet"));
        assert_null(strstr(founders_in(parts, "c-a-2"), "c-a-3"));
        see_made(other, first, "c-a-0");
        assert_nodes(other, "");
}

/* From then on votes may go to others, and back. */
static void nobody_founds_a_quorum_that_was_seen(void **state _unused_) {
        static const char yaml[] = KRAFT_CLUSTER("") EPHEMERAL("a", "3");
        _cleanup_(world_freep) World *before = world_of(yaml), *later = world_of(yaml);

        world_see_view(before, "kafka", "{\"quorum\": {\"voters\": {\"0\": {}, \"1\": {}}}}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(before);
        const MrPairs notes = workload_of(parts, "c-a-0")->notes;
        assert_int_equal(notes.n, 1);
        assert_string_equal(notes.items[0].key, "millrace.note.safe-defaults");
        see_made(later, parts, "c-a-0");
        assert_nodes(later, "c-a-0");
}

static void who_joined_without_a_vote_has_no_directory_of_the_quorum(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("") POOL("a", "2", "broker, controller", ""));

        world_see_nodes(world, "{\"c-a-0\": " TOLD("4.3.1", BOTH) "}");
        world_see_view(world, "kafka", "{\"quorum\": {\"voters\": {\"0\": {}}}}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_null(parts_find(parts, MR_PART_VOLUME, "c-a-1", "data")->volume.directory_id);
        assert_non_null(parts_find(parts, MR_PART_VOLUME, "c-a-0", "data")->volume.directory_id);
}

static void a_joined_controller_without_a_vote_may_go(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("") POOL("a", "1", "broker, controller", ""));

        world_see_nodes(world,
                        "{\"c-a-0\": " TOLD("4.3.1", BOTH) ", \"c-a-1\": " TOLD("4.3.1", BOTH) "}");
        world_see_view(world, "kafka",
                       "{\"partitions\": {\"hosted\": {}}, \"quorum\": "
                       "{\"voters\": {\"0\": {}}}}");
        assert_nodes(world, "c-a-0");
}

#define SPEAKS(port)                                                                               \
        BOTH ", \"controller.listener.names\": \"CONTROLPLANE-9090\", "                            \
             "\"advertised.listeners\": \"PLAIN-9092://h:1,CONTROLPLANE-9090://h:" port "\""
#define VOTER "{\"lag\": 0, \"last_caught_up_ms\": 1000}"

/* "KEY=VALUE KEY …" of all settings with this scope. */
static char *members_of(const MrParts *parts, const char *scope) {
        _cleanup_buf_ MrBuf out = {};

        for (size_t i = 0; i < mr_parts_size(parts); i++) {
                const MrPart *part = mr_parts_at(parts, i);
                if (!mr_streq(setting_field(part, "scope"), scope))
                        continue;
                mr_buf_printf(&out, "%s%s%s%s", out.size > 0 ? " " : "", setting_field(part, "key"),
                              setting_field(part, "value") ? "=" : "",
                              setting_field(part, "value") ? setting_field(part, "value") : "");
        }
        return mr_buf_take(&out);
}

static void assert_members(const World *world, const char *scope, const char *expected) {
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        _cleanup_free_ char *members = members_of(parts, scope);

        assert_string_equal(members ? members : "", expected);
}

#define THREE                                                                                      \
        "{\"c-a-0\": " TOLD("4.3.1", SPEAKS("2")) ", \"c-a-1\": " TOLD(                            \
                "4.3.1", SPEAKS("3")) ", \"c-a-2\": " TOLD("4.3.1", SPEAKS("4")) "}"

/* Of a cluster that is to have this many controllers and has three. */
static void assert_votes(const char *yaml, const char *view, const char *expected) {
        _cleanup_(world_freep) World *world = world_of(yaml);

        world_see_nodes(world, THREE);
        world_see_view(world, "kafka", view);
        assert_nodes(world, "c-a-0 c-a-1 c-a-2");
        assert_members(world, "voter/", expected);
}

static void who_follows_gets_a_vote(void **state _unused_) {
        static const char yaml[] = KRAFT_CLUSTER("") POOL("a", "3", "broker, controller", "");

        assert_votes(yaml,
                     "{\"quorum\": {\"leader\": 0, \"voters\": {\"0\": " VOTER "}}, "
                     "\"voters\": {\"\": {\"0/d0\": \"votes\"}}, "
                     "\"observers\": {\"1\": {\"directory\": \"d1\", \"lag\": 100000}}}",
                     "");
        assert_votes(yaml,
                     "{\"quorum\": {\"leader\": 0, \"voters\": {\"0\": " VOTER "}}, "
                     "\"voters\": {\"\": {\"0/d0\": \"votes\"}}, "
                     "\"observers\": {\"1\": {\"directory\": \"d1\", \"lag\": 3}, "
                     "\"2\": {\"directory\": \"d2\", \"lag\": 0}}}",
                     "1/d1=CONTROLPLANE-9090://h:3");
}

static void a_former_node_with_the_same_id_gets_no_vote(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *nodes = mr_json_parse(THREE);
        _cleanup_buf_ MrBuf text = {};

        mr_tree_set_int(mr_tree_get(nodes, "c-a-1"), "since", 100);
        mr_json_write(nodes, 0, &text);
        for (int sec = 100; sec <= 101; sec++) {
                _cleanup_(world_freep) World *world =
                        world_of(KRAFT_CLUSTER("") POOL("a", "3", "broker, controller", ""));
                _cleanup_free_ char *view =
                        mr_strf("{\"quorum\": {\"leader\": 0, \"voters\": {\"0\": " VOTER "}}, "
                                "\"voters\": {\"\": {\"0/d0\": \"votes\"}}, \"observers\": {\"1\": "
                                "{\"directory\": \"d1\", \"lag\": 0, \"last_fetch_ms\": %d}}}",
                                sec * 1000);
                world_see_nodes(world, text.data);
                world_see_view(world, "kafka", view);
                assert_nodes(world, "c-a-0 c-a-1 c-a-2");
                assert_members(world, "voter/", sec > 100 ? "1/d1=CONTROLPLANE-9090://h:3" : "");
        }
}

/* The process of c-a-1 began at second 100, and its vote is that of the disk d1. */
static void only_a_process_with_another_disk_ends_a_vote(void **state _unused_) {
#define DOWN "{\"lag\": 9, \"last_caught_up_ms\": -1}"
#define FOLLOWS(directory, lag, sec)                                                               \
        "\"1\": {\"directory\": \"" directory "\", \"lag\": " lag ", \"last_fetch_ms\": " sec "00" \
        "0}"
        static const struct {
                const char *state, *vote, *other, *observer, *expected;
        } cases[] = {
                {"running", DOWN, VOTER, FOLLOWS("new", "0", "101"), "1/d1"},
                {"starting", DOWN, VOTER, FOLLOWS("new", "5000", "101"), "1/d1"},
                {"failed", DOWN, VOTER, "", ""},
                {"starting", DOWN, VOTER, "", ""},
                {"running", DOWN, VOTER, FOLLOWS("d1", "0", "101"), ""},
                /* Kafka lists an observer for five minutes after its end. */
                {"stopped", DOWN, VOTER, FOLLOWS("new", "0", "101"), ""},
                {"starting", DOWN, VOTER, FOLLOWS("new", "0", "99"), ""},
                {"starting", DOWN, VOTER, FOLLOWS("new", "-1", "101"), ""},
                /* The observer is a clone, or the rest would have no majority. */
                {"running", VOTER, VOTER, FOLLOWS("new", "0", "101"), ""},
                {"running", DOWN, DOWN, FOLLOWS("new", "0", "101"), ""},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(world_freep) World *world =
                        world_of(KRAFT_CLUSTER("") POOL("a", "3", "broker, controller", ""));
                _cleanup_(mr_tree_freep) MrTree *nodes = mr_json_parse(THREE);
                _cleanup_buf_ MrBuf text = {};
                _cleanup_free_ char *view = mr_strf(
                        "{\"quorum\": {\"leader\": 0, \"voters\": {\"0\": " VOTER ", \"1\": %s, "
                        "\"2\": %s}}, \"voters\": {\"\": {\"0/d0\": \"votes\", \"1/d1\": "
                        "\"votes\", \"2/d2\": \"votes\"}}, \"observers\": {%s}}",
                        cases[i].vote, cases[i].other, cases[i].observer);
                mr_tree_set_int(mr_tree_get(nodes, "c-a-1"), "since", 100);
                mr_tree_set_string(mr_tree_get(nodes, "c-a-1"), "state", cases[i].state);
                mr_json_write(nodes, 0, &text);
                world_see_nodes(world, text.data);
                world_see_view(world, "kafka", view);
                assert_members(world, "voter/", cases[i].expected);
        }
}

static void an_ephemeral_disk_loses_its_vote_with_its_pod(void **state _unused_) {
        for (int ends = 0; ends < 2; ends++) {
                _cleanup_(world_freep) World *world =
                        world_of(KRAFT_CLUSTER("") EPHEMERAL("a", "3"));
                _cleanup_(mr_tree_freep) MrTree *nodes = mr_json_parse(THREE);
                _cleanup_buf_ MrBuf text = {};

                mr_tree_set_string(mr_tree_get(nodes, "c-a-1"), "state",
                                   ends ? "stopping" : "failed");
                mr_json_write(nodes, 0, &text);
                world_see_nodes(world, text.data);
                world_see_view(world, "kafka",
                               "{\"quorum\": {\"leader\": 0, \"voters\": {\"0\": " VOTER
                               ", \"1\": " DOWN ", \"2\": " VOTER "}}, \"voters\": {\"\": "
                               "{\"0/d0\": \"votes\", \"1/d1\": \"votes\", \"2/d2\": "
                               "\"votes\"}}}");
                assert_members(world, "voter/", ends ? "1/d1" : "");
        }
}

static void who_leaves_loses_its_vote_first(void **state _unused_) {
        static const char yaml[] = KRAFT_CLUSTER("") POOL("a", "2", "broker, controller", "");

#define VIEW(one)                                                                                  \
        "{\"partitions\": {\"hosted\": {}}, \"quorum\": {\"leader\": 0, \"voters\": "              \
        "{\"0\": " VOTER ", \"1\": " one ", \"2\": " VOTER "}}, "                                  \
        "\"voters\": {\"\": {\"0/d0\": \"votes\", \"1/d1\": \"votes\", \"2/d2\": \"votes\"}}}"
        assert_votes(yaml, VIEW(VOTER), "2/d2");
        /* Without a majority of the others it keeps it. */
        assert_votes(yaml, VIEW("{\"lag\": -1, \"last_caught_up_ms\": -1}"), "");
}

/* One that is left is a majority of itself, if it has everything. */
static void of_two_controllers_one_may_leave(void **state _unused_) {
        static const char yaml[] = KRAFT_CLUSTER("") POOL("a", "1", "broker, controller", ""),
                          nodes[] = "{\"c-a-0\": " TOLD("4.3.1", SPEAKS("2")) ", \"c-a-1\": " TOLD(
                                  "4.3.1", SPEAKS("3")) "}";

        for (int is_late = 0; is_late < 2; is_late++) {
                _cleanup_(world_freep) World *world = world_of(yaml);
                _cleanup_free_ char *view =
                        mr_strf("{\"partitions\": {\"hosted\": {}}, \"quorum\": {\"leader\": 1, "
                                "\"voters\": {\"0\": %s, \"1\": " VOTER "}}, "
                                "\"voters\": {\"\": {\"0/d0\": \"votes\", \"1/d1\": \"votes\"}}}",
                                is_late ? "{\"lag\": 9, \"last_caught_up_ms\": -1}" : VOTER);
                world_see_nodes(world, nodes);
                world_see_view(world, "kafka", view);
                assert_members(world, "voter/", is_late ? "" : "1/d1");
        }
}

static void a_broker_that_is_gone_is_not_registered(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("") POOL("a", "1", "broker, controller", ""));

        world_see_nodes(world, "{\"c-a-0\": " TOLD("4.3.1", BOTH) ", \"c-b-5\": " TOLD("4.3.1",
                                                                                       BROKER) "}");
        world_see_view(world, "kafka",
                       "{\"partitions\": {\"hosted\": {\"8\": 1}}, \"quorum\": {\"leader\": 0, "
                       "\"voters\": {\"0\": " VOTER "}}, \"registrations\": {\"\": {\"0\": "
                       "\"fenced\", \"5\": \"fenced\", \"7\": \"fenced\", \"8\": "
                       "\"fenced\"}}}");
        assert_members(world, "registration/", "7");
}

static void old_metadata_means_a_static_quorum(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("version: 4.1.1, metadataVersion: \"3.8\", ")
                                 POOL("a", "1", "broker, controller", ""));
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_string_equal(parts_find(parts, MR_PART_VOLUME, "c-a-0", "data")->volume.quorum,
                            "kraft-static");
}

/* As one of Kafka 4.0 does, which was founded static: without claims only its nodes tell. */
static void a_static_quorum_without_claims_stays_one(void **state _unused_) {
        static const char told[] = "{\"c-a-0\": " TOLD(
                "4.0.1", BOTH ", \"controller.quorum.voters\": \"0@c-a-0:9090\"") "}";
        _cleanup_(world_freep) World *world = world_of(KRAFT_CLUSTER("") EPHEMERAL("a", "1"));

        world_see_nodes(world, told);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_non_null(setting_of(parts, "c-a-0", "controller.quorum.voters"));
        assert_null(setting_of(parts, "c-a-0", "controller.quorum.bootstrap.servers"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(ephemeral_founders_stay_when_their_pool_shrinks),
                cmocka_unit_test(a_founder_that_has_no_claim_yet_is_still_a_founder),
                cmocka_unit_test(a_new_controller_waits_until_it_is_known_who_votes),
                cmocka_unit_test(founders_that_come_late_are_made),
                cmocka_unit_test(who_is_added_later_founds_nothing),
                cmocka_unit_test(nobody_founds_a_quorum_that_was_seen),
                cmocka_unit_test(who_joined_without_a_vote_has_no_directory_of_the_quorum),
                cmocka_unit_test(a_joined_controller_without_a_vote_may_go),
                cmocka_unit_test(who_follows_gets_a_vote),
                cmocka_unit_test(a_former_node_with_the_same_id_gets_no_vote),
                cmocka_unit_test(only_a_process_with_another_disk_ends_a_vote),
                cmocka_unit_test(an_ephemeral_disk_loses_its_vote_with_its_pod),
                cmocka_unit_test(who_leaves_loses_its_vote_first),
                cmocka_unit_test(of_two_controllers_one_may_leave),
                cmocka_unit_test(a_broker_that_is_gone_is_not_registered),
                cmocka_unit_test(old_metadata_means_a_static_quorum),
                cmocka_unit_test(a_static_quorum_without_claims_stays_one),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
