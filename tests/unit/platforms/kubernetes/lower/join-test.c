/* Objects that all nodes share, while some of them run as before and others as wanted. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "fixture.h"

/* NULL: the wanted object serves both. */
static MrTree *join(const KubeWorld *w, const char *kind, const char *wanted, const char *found) {
        _cleanup_(mr_tree_freep) MrTree *now = kube_json(wanted), *before = kube_json(found);

        return w->platform->platform->join(&(MrManifest){.kind = kind, .body = now},
                                           &(MrManifest){.kind = kind, .body = before});
}

/* `expected` is what stands at spec.KEY; joining once more changes nothing. */
static void assert_joined(const char *kind, const char *key, const char *wanted, const char *found,
                          const char *expected) {
        _cleanup_free_ char *now = mr_strf("{\"spec\": {\"%s\": %s}}", key, wanted),
                            *before = mr_strf("{\"spec\": {\"%s\": %s}}", key, found);
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep) MrTree *both = join(&w, kind, now, before);
        _cleanup_buf_ MrBuf text = {}, whole = {};

        mr_json_write(mr_tree_get(mr_tree_get(both, "spec"), key), 0, &text);
        assert_string_equal(mr_buf_text(&text), expected);
        mr_json_write(both, 0, &whole);
        _cleanup_(mr_tree_freep) MrTree *again = join(&w, kind, now, mr_buf_text(&whole));
        assert_true(mr_tree_equal(again, both));
}

static void nobody_is_shut_out(void **state _unused_) {
        assert_joined("NetworkPolicy", "ingress", "[\"z\", \"x\"]", "[\"x\", \"y\"]",
                      "[\"x\",\"y\",\"z\"]");
        assert_joined("NetworkPolicy", "ingress", "[\"z\"]", "null", "[\"z\"]");
}

#define RULE(from, port) "{" from "\"ports\":[{\"port\":" port "}]}"
#define FROM(peers) "\"from\":[" peers "],"
#define NOBODY "{\"podSelector\":{\"matchLabels\":{\"millrace.io/closed\":\"true\"}}}"

static void assert_strict(const char *wanted, const char *found, const char *expected) {
#define POLICY                                                                                     \
        "{\"metadata\":{\"annotations\":{\"millrace.io/"                                           \
        "strict-ports\":\"7,11,20:old,21:new\"}},\"spec\":{\"ingress\":[%s]}}"
        _cleanup_free_ char *now = mr_strf(POLICY, wanted), *before = mr_strf(POLICY, found),
                            *text = mr_strf(POLICY, expected);
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep) MrTree *both = join(&w, "NetworkPolicy", now, before),
                                        *again = join(&w, "NetworkPolicy", now, text),
                                        *body = kube_json(text);

        assert_true(mr_tree_equal(both, body));
        assert_true(mr_tree_equal(again, body));
}

static void a_strict_port_admits_only_the_peers_of_both(void **state _unused_) {
        assert_strict(RULE("", "11"), RULE(FROM("1"), "11"), RULE(FROM("1"), "11"));
        assert_strict(RULE(FROM("1"), "11"), RULE("", "11"), RULE(FROM("1"), "11"));
        assert_strict(RULE(FROM("1,2"), "7"), RULE(FROM("2,3"), "7"), RULE(FROM("2"), "7"));
        assert_strict(RULE(FROM("1"), "7"), RULE(FROM("2"), "7"), RULE(FROM(NOBODY), "7"));
        assert_strict(RULE(FROM("1"), "1"), RULE("", "1"), RULE("", "1") "," RULE(FROM("1"), "1"));
}

static void a_strict_port_may_admit_the_peers_of_one_spec(void **state _unused_) {
        assert_strict(RULE(FROM("1"), "20"), RULE(FROM("2"), "20"), RULE(FROM("2"), "20"));
        assert_strict(RULE(FROM("1"), "21"), RULE("", "21"), RULE(FROM("1"), "21"));
}

static void a_strict_balancer_keeps_its_source_ranges(void **state _unused_) {
#define BALANCER(annotations, ranges)                                                              \
        "{\"metadata\":{\"annotations\":{" annotations                                             \
        "}},\"spec\":{\"type\":\"LoadBalancer\"," ranges                                           \
        "\"ports\":[{\"port\":1,\"targetPort\":\"a\"}]}}"
        static const char narrow[] =
                BALANCER("\"internal\":\"true\"", "\"loadBalancerSourceRanges\":[\"10.0.0.0/8\"],");
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep)
                MrTree *before = kube_json(narrow),
                       *both = join(&w, "Service",
                                    BALANCER("\"millrace.io/strict-ports\":\"1:old\"", ""), narrow);

        assert_true(mr_tree_equal(both, before));
}

static void a_closed_service_stays_closed_during_the_roll(void **state _unused_) {
#define SELECTING(labels, type) "{\"spec\": {\"selector\": {" labels "}, \"type\": \"" type "\"}}"
#define CLOSED(type) SELECTING("\"millrace.io/closed\": \"true\"", type)
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep) MrTree *closed = kube_json(CLOSED("NodePort")),
                                        *inside = join(&w, "Service", CLOSED("ClusterIP"),
                                                       SELECTING("", "NodePort")),
                                        *reverted = join(&w, "Service", SELECTING("", "NodePort"),
                                                         CLOSED("NodePort"));

        assert_true(mr_tree_equal(inside, closed));
        assert_true(mr_tree_equal(reverted, closed));
}

#define PORT(name, port, target)                                                                   \
        "{\"name\":\"" name "\",\"port\":" port ",\"targetPort\":" target "}"

static void assert_ports(const char *wanted, const char *found, const char *expected) {
        assert_joined("Service", "ports", wanted, found, expected);
}

static void a_port_that_is_not_wanted_stays_beside_a_new_one(void **state _unused_) {
        assert_ports("[" PORT("a", "1", "\"a\"") "," PORT("c", "3", "\"c\"") "]",
                     "[" PORT("a", "1", "\"a\"") "," PORT("b", "2", "\"b\"") "]",
                     "[" PORT("a", "1", "\"a\"") "," PORT("b", "2", "\"b\"") "," PORT("c", "3",
                                                                                      "\"c\"") "]");
}

/* No two ports have one name. Both lead to where each pod has a port of that name. */
static void a_name_goes_on_to_another_port(void **state _unused_) {
        assert_ports("[" PORT("a", "2", "\"a\"") "]", "[" PORT("a", "1", "\"a\"") "]",
                     "[" PORT("a-1", "1", "\"a\"") "," PORT("a", "2", "\"a\"") "]");
}

/* No two entries have one port. Those that run as before do not know the new name. */
static void a_port_gets_another_name(void **state _unused_) {
        assert_ports("[" PORT("b", "1", "\"b\"") "]", "[" PORT("a", "1", "\"a\"") "]",
                     "[" PORT("b", "1", "1") "]");
}

/* Clients stay at their port, and old pods have its new name on the other one. */
static void two_names_change_places(void **state _unused_) {
        assert_ports("[" PORT("a", "2", "\"a\"") "," PORT("b", "1", "\"b\"") "]",
                     "[" PORT("a", "1", "\"a\"") "," PORT("b", "2", "\"b\"") "]",
                     "[" PORT("b", "1", "1") "," PORT("a", "2", "2") "]");
}

#define SERVICE(type, port)                                                                        \
        "{\"spec\": {\"ports\": [{\"name\": \"a\", \"nodePort\": 30000, \"port\": " port           \
        "}], \"type\": \"" type "\"}}"

static void a_port_of_machines_stays_with_its_name(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep) MrTree *both =
                join(&w, "Service", SERVICE("LoadBalancer", "2"), SERVICE("LoadBalancer", "1"));
        const MrTree *ports = mr_tree_get(mr_tree_get(both, "spec"), "ports");

        assert_null(join(&w, "Service", SERVICE("NodePort", "2"), SERVICE("NodePort", "1")));
        assert_int_equal(mr_tree_size(ports), 2);
        assert_null(mr_tree_get(mr_tree_at(ports, 0), "nodePort"));
        assert_int_equal(mr_tree_get_int(mr_tree_at(ports, 1), "nodePort", 0), 30000);
}

static void a_balancer_stays_until_nobody_is_behind_it(void **state _unused_) {
        static const char balanced[] = SERVICE("LoadBalancer", "1"),
                          open[] = SERVICE("NodePort", "1");
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep) MrTree *both = join(&w, "Service", open, balanced),
                                        *before = kube_json(balanced);

        assert_true(mr_tree_equal(both, before));
        assert_null(join(&w, "Service", open, SERVICE("ClusterIP", "1")));
}

static void a_bootstrap_route_keeps_its_host_during_a_roll(void **state _unused_) {
        assert_joined("Route", "host", "\"new\"", "\"old\"", "\"old\"");
        assert_joined("TLSRoute", "hostnames", "[\"new\"]", "[\"old\"]", "[\"old\"]");
}

static void all_else_changes_at_once(void **state _unused_) {
        _cleanup_world_ w = kube_world("openshift");

        assert_null(join(&w, "Route", "{\"spec\": {}}", "{\"spec\": {}}"));
}

static bool is_in_the_way(const char *found, const char *wanted) {
        _cleanup_world_ w = kube_world("openshift");
        _cleanup_(mr_tree_freep) MrTree *before = kube_json(found), *body = kube_json(wanted);

        return w.platform->platform->is_in_the_way(&(MrManifest){.kind = "Route", .body = before},
                                                   &(MrManifest){.kind = "Route", .body = body});
}

static void a_name_is_led_to_one_place(void **state _unused_) {
        static const char a[] = "{\"spec\": {\"host\": \"a\"}}", none[] = "{\"spec\": {}}",
                          ip[] = "{\"spec\": {\"loadBalancerIP\": \"192.0.2.1\"}}";

        assert_true(is_in_the_way(a, a));
        assert_true(is_in_the_way(ip, ip));
        assert_false(is_in_the_way(a, none));
        assert_false(is_in_the_way(none, none));
}

static void a_port_of_the_machines_leads_to_one_service(void **state _unused_) {
#define PORTS(...) "{\"spec\": {\"ports\": [" __VA_ARGS__ "]}}"
#define OPEN(number) "{\"port\": 9094, \"nodePort\": " number "}"
        assert_true(is_in_the_way(PORTS(OPEN("32000")), PORTS(OPEN("32001") ", " OPEN("32000"))));
        assert_false(is_in_the_way(PORTS(OPEN("32000")), PORTS(OPEN("32001"))));
        assert_false(is_in_the_way(PORTS("{\"port\": 9094}"), PORTS("{\"port\": 9094}")));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(nobody_is_shut_out),
                cmocka_unit_test(a_strict_port_admits_only_the_peers_of_both),
                cmocka_unit_test(a_strict_port_may_admit_the_peers_of_one_spec),
                cmocka_unit_test(a_strict_balancer_keeps_its_source_ranges),
                cmocka_unit_test(a_closed_service_stays_closed_during_the_roll),
                cmocka_unit_test(a_port_that_is_not_wanted_stays_beside_a_new_one),
                cmocka_unit_test(a_name_goes_on_to_another_port),
                cmocka_unit_test(a_port_gets_another_name),
                cmocka_unit_test(two_names_change_places),
                cmocka_unit_test(a_port_of_machines_stays_with_its_name),
                cmocka_unit_test(a_balancer_stays_until_nobody_is_behind_it),
                cmocka_unit_test(a_bootstrap_route_keeps_its_host_during_a_roll),
                cmocka_unit_test(all_else_changes_at_once),
                cmocka_unit_test(a_name_is_led_to_one_place),
                cmocka_unit_test(a_port_of_the_machines_leads_to_one_service),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
