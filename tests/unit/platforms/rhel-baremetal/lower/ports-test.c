/* Which ports nodes get that share a host. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "fixture.h"
#include "model/facts.h"

static int64_t port_of(const BareWorld *w, const char *node, const char *endpoint) {
        const MrAddress *address = mr_manifests_find_address(w->out, node, endpoint);

        assert_non_null(address);
        return address->port;
}

static void the_first_node_gets_the_standard_ports(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        for (int i = 0; i < 3; i++) {
                const char *node = mr_arena_strf(mr_parts_arena(w.parts), "n%d", i);
                bare_add_endpoint(&w, node, "a", 9092);
                bare_add_endpoint(&w, node, "b", 9093);
        }
        bare_lower_well(&w);
        assert_int_equal(port_of(&w, "n0", "a"), 9092);
        assert_int_equal(port_of(&w, "n0", "b"), 9093);
        assert_int_equal(port_of(&w, "n1", "a"), 9102);
        assert_int_equal(port_of(&w, "n1", "b"), 9103);
        assert_int_equal(port_of(&w, "n2", "a"), 9112);
        assert_string_equal(mr_pairs_get(mr_manifests_remembered(w.out), "port/default/n1/a"),
                            "9092/9102");
}

static void what_was_given_once_stays(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        facts_remember(w.facts, "port/default/n0/a", "9092/9152");
        bare_add_endpoint(&w, "n0", "a", 9092);
        bare_add_endpoint(&w, "n0", "b", 9093);
        bare_add_endpoint(&w, "n1", "a", 9092);
        bare_lower_well(&w);
        assert_int_equal(port_of(&w, "n0", "a"), 9152);
        assert_int_equal(port_of(&w, "n0", "b"), 9153);
        assert_int_equal(port_of(&w, "n1", "a"), 9092);
}

static void another_standard_port_makes_it_void(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        facts_remember(w.facts, "port/default/n0/a", "9092/9152");
        facts_remember(w.facts, "port/default/n0/b", "nonsense");
        bare_add_endpoint(&w, "n0", "a", 9094);
        bare_add_endpoint(&w, "n0", "b", 9093);
        bare_lower_well(&w);
        assert_int_equal(port_of(&w, "n0", "a"), 9094);
        assert_int_equal(port_of(&w, "n0", "b"), 9093);
}

static void ports_of_others_are_taken(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        bare_see_host(&w,
                      "{\"taken_ports\": {\"9093\": \"default/x0/a\", \"9102\": \"other/n0/a\", "
                      "\"9113\": \"default/n0/gone\"}}");
        bare_add_endpoint(&w, "n0", "a", 9092);
        bare_add_endpoint(&w, "n0", "b", 9093);
        bare_lower_well(&w);
        assert_int_equal(port_of(&w, "n0", "a"), 9112);
        assert_int_equal(port_of(&w, "n0", "b"), 9113);
}

static void add_fixed_endpoint(BareWorld *w, const char *node, const char *name, int64_t port) {
        mr_parts_add(w->parts, (MrPart){
                                       .kind = MR_PART_ENDPOINT,
                                       .endpoint = {.node = node,
                                                    .name = name,
                                                    .group = "c-fish",
                                                    .port = port,
                                                    .is_fixed = true},
                               });
}

static void a_port_chosen_for_a_node_stays(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        bare_add_endpoint(&w, "n0", "a", 9092);
        bare_add_endpoint(&w, "n1", "a", 9092);
        add_fixed_endpoint(&w, "n1", "b", 9102);
        facts_remember(w.facts, "port/default/n1/b", "9102/9112");
        bare_see_host(
                &w,
                "{\"taken_ports\": {\"9102\": \"default/n1/old\", \"9112\": \"default/n1/b\"}}");
        bare_lower_well(&w);
        assert_int_equal(port_of(&w, "n0", "a"), 9092);
        assert_int_equal(port_of(&w, "n1", "b"), 9102);
        assert_int_equal(port_of(&w, "n1", "a"), 9112);
}

static void a_port_of_somebody_else_is_refused(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");
        _cleanup_error_ MrError err = {};

        bare_see_host(&w, "{\"taken_ports\": {\"9102\": \"default/n10/a\"}}");
        add_fixed_endpoint(&w, "n1", "a", 9102);
        assert_int_equal(bare_lower(&w, &err), -EINVAL);
        assert_non_null(strstr(err.message, "port 9102 of n1 is in use"));
}

static void a_port_chosen_twice_is_refused(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");
        _cleanup_error_ MrError err = {};

        add_fixed_endpoint(&w, "n0", "a", 9102);
        add_fixed_endpoint(&w, "n1", "a", 9102);
        assert_int_equal(bare_lower(&w, &err), -EINVAL);
        assert_non_null(strstr(err.message, "port 9102 of n1 is in use"));
}

static void a_chosen_port_takes_a_remembered_one(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        bare_add_endpoint(&w, "n0", "a", 9092);
        add_fixed_endpoint(&w, "n1", "a", 9102);
        facts_remember(w.facts, "port/default/n0/a", "9092/9102");
        bare_lower_well(&w);
        assert_int_equal(port_of(&w, "n1", "a"), 9102);
        assert_int_equal(port_of(&w, "n0", "a"), 9092);
}

static void ports_end_somewhere(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");
        _cleanup_error_ MrError err = {};

        bare_add_endpoint(&w, "n0", "a", 65535);
        bare_add_endpoint(&w, "n1", "a", 65535);
        assert_true(bare_lower(&w, &err) < 0);
        assert_int_equal(err.kind, MR_INVALID);
        assert_non_null(strstr(err.message, "no free ports"));
}

/* A port for metrics that is taken already moves alone. */
static void endpoints_aside_move_alone(void **state _unused_) {
        static const char *const nodes[] = {"a-0", "b-0", "b-1"};
        _cleanup_world_ w = bare_world("default");

        for (size_t i = 0; i < MR_ELEMENTS(nodes); i++) {
                bare_add_node(&w, nodes[i]);
                bare_add_endpoint(&w, nodes[i], "clients", i == 0 ? 1000 : 2000);
                mr_parts_add(w.parts, (MrPart){.kind = MR_PART_ENDPOINT,
                                               .endpoint = {.node = nodes[i],
                                                            .name = "metrics",
                                                            .group = "g",
                                                            .port = 9404,
                                                            .is_aside = true}});
        }
        bare_lower_well(&w);
        assert_int_equal(port_of(&w, "a-0", "metrics"), 9404);
        assert_int_equal(port_of(&w, "b-0", "clients"), 2000);
        assert_int_equal(port_of(&w, "b-0", "metrics"), 9414);
        assert_int_equal(port_of(&w, "b-1", "clients"), 2010);
        assert_int_equal(port_of(&w, "b-1", "metrics"), 9424);
}

static void add_server(BareWorld *w, const char *node) {
        bare_add_endpoint(w, node, "control", 9090);
        bare_add_endpoint(w, node, "peers", 9091);
        mr_parts_add(w->parts, (MrPart){.kind = MR_PART_ENDPOINT,
                                        .endpoint = {.node = node,
                                                     .name = "clients",
                                                     .group = "g",
                                                     .port = 9092,
                                                     .is_external = true}});
}

static void assert_ports(BareWorld *w, const char *node, int64_t control, int64_t clients) {
        bare_lower_well(w);
        assert_int_equal(port_of(w, node, "control"), control);
        assert_int_equal(port_of(w, node, "peers"), control + 1);
        assert_int_equal(port_of(w, node, "clients"), clients);
}

static void internal_ports_of_a_new_node_avoid_other_programs(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        add_server(&w, "n0");
        add_server(&w, "n1");
        bare_see_host(&w, "{\"listening\": {\"22\": true, \"9092\": true}}");
        assert_ports(&w, "n0", 9090, 9092);
        bare_see_host(&w, "{\"listening\": {\"9090\": true}}");
        assert_ports(&w, "n0", 19090, 9092);
        assert_ports(&w, "n1", 9100, 9102);
        bare_see_host(&w, "{\"listening\": {\"9090\": true, \"9100\": true, \"19091\": true}}");
        assert_ports(&w, "n0", 19100, 9092);
        assert_ports(&w, "n1", 19110, 9102);
}

static void an_existing_node_keeps_its_ports_with_lost_or_old_state(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *node = mr_json_parse("{\"state\": \"running\"}");
        _cleanup_world_ w = bare_world("default");

        add_server(&w, "n0");
        facts_add_node(w.facts, "n0", node);
        bare_see_host(&w,
                      "{\"listening\": {\"9090\": true}, \"first_ports\": {\"default/n0\": 9091}}");
        assert_ports(&w, "n0", 9090, 9092);
        bare_see_host(&w, "{\"first_ports\": {\"default/n0\": 19101}}");
        assert_ports(&w, "n0", 19100, 9092);
        facts_remember(w.facts, "port/default/n0/control", "9090/9090");
        facts_remember(w.facts, "port/default/n0/peers", "9091/9091");
        assert_ports(&w, "n0", 19100, 9092);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(the_first_node_gets_the_standard_ports),
                cmocka_unit_test(internal_ports_of_a_new_node_avoid_other_programs),
                cmocka_unit_test(an_existing_node_keeps_its_ports_with_lost_or_old_state),
                cmocka_unit_test(what_was_given_once_stays),
                cmocka_unit_test(another_standard_port_makes_it_void),
                cmocka_unit_test(ports_of_others_are_taken),
                cmocka_unit_test(a_port_chosen_for_a_node_stays),
                cmocka_unit_test(a_port_chosen_twice_is_refused),
                cmocka_unit_test(a_port_of_somebody_else_is_refused),
                cmocka_unit_test(a_chosen_port_takes_a_remembered_one),
                cmocka_unit_test(ports_end_somewhere),
                cmocka_unit_test(endpoints_aside_move_alone),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
