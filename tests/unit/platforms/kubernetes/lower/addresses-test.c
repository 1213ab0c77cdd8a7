/* Where the nodes of a cluster are reached: by each other, by clients and by the daemon. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "fixture.h"
#include "model/facts.h"
#include "str.h"

static void clients_are_led_through_the_service_of_the_node(void **state _unused_) {
        static const char text[] = "@{host:n/tcp-out}:@{port:n/tcp-out} @{addr:n} @{bind:tcp-out}";
        _cleanup_world_ inside = kube_world("kubernetes"), balanced = kube_world("kubernetes"),
                        routed = kube_world("openshift"), bare = kube_world("kubernetes");

        kube_add_node(&bare, "n");
        kube_add_file(&bare, "f", text, MR_EFFECT_NONE);
        assert_string_equal(kube_file_of(&bare), "n-0.c-nodes.ns.svc:9094 n-0.c-nodes.ns.svc 9094");
        kube_add_node(&inside, "n");
        kube_add_service(&inside, MR_REACH_INSIDE, MR_ROUTING_NONE);
        kube_add_file(&inside, "f", text, MR_EFFECT_NONE);
        assert_string_equal(kube_file_of(&inside), "c-out-0.ns.svc:9094 n-0.c-nodes.ns.svc 9094");
        kube_add_node(&routed, "n");
        kube_add_service(&routed, MR_REACH_INSIDE, MR_ROUTING_ROUTE);
        kube_add_file(&routed, "f", text, MR_EFFECT_NONE);
        kube_see_host(&routed, "{\"routes\": {\"ns/c-out-0\": {\"host\": \"r.example.com\"}}}");
        assert_string_equal(kube_file_of(&routed), "r.example.com:443 n-0.c-nodes.ns.svc 9094");
        /* The balancer's address comes later, and the node waits for it. */
        kube_add_node(&balanced, "n");
        kube_add_service(&balanced, MR_REACH_BALANCER, MR_ROUTING_NONE);
        kube_add_file(&balanced, "f", text, MR_EFFECT_NONE);
        (void) kube_file_of(&balanced);
        assert_string_equal(kube_find(&balanced, "StatefulSet", "n")->pending,
                            "the address of service c-out-0");
        assert_non_null(kube_find(&balanced, "ConfigMap", "n")->pending);
        kube_see_host(&balanced, "{\"services\": {\"ns/c-out-0\": {\"host\": \"192.0.2.1\"}}}");
        assert_string_equal(kube_file_of(&balanced), "192.0.2.1:9094 n-0.c-nodes.ns.svc 9094");
        assert_null(kube_find(&balanced, "StatefulSet", "n")->pending);
}

/* They have the same name, and the route goes only after the node. */
static void a_route_is_no_address_of_its_service(void **state _unused_) {
        static const char route[] = "{\"routes\": {\"ns/c-out-0\": {\"host\": \"r.example.com\"}}}",
                          balancer[] =
                                  "{\"services\": {\"ns/c-out-0\": {\"host\": \"192.0.2.1\"}}}";
        _cleanup_world_ balanced = kube_world("openshift"), routed = kube_world("openshift");

        kube_add_node(&balanced, "n");
        kube_add_service(&balanced, MR_REACH_BALANCER, MR_ROUTING_NONE);
        kube_add_file(&balanced, "f", "@{host:n/tcp-out}", MR_EFFECT_NONE);
        kube_see_host(&balanced, route);
        kube_must_lower(&balanced);
        assert_non_null(kube_find(&balanced, "StatefulSet", "n")->pending);
        kube_add_node(&routed, "n");
        kube_add_service(&routed, MR_REACH_INSIDE, MR_ROUTING_ROUTE);
        kube_add_file(&routed, "f", "@{host:n/tcp-out}", MR_EFFECT_NONE);
        kube_see_host(&routed, balancer);
        kube_must_lower(&routed);
        assert_non_null(kube_find(&routed, "StatefulSet", "n")->pending);
}

/* It would tell clients a name that leads nowhere, or to somebody else. */
static void a_route_that_is_refused_is_no_address(void **state _unused_) {
        static const char refused[] =
                "{\"live\": true, \"routes\": {\"ns/c-out-0\": {\"named\": \"own.example.com\", "
                "\"asked\": \"own.example.com\", \"refused\": \"Taken: by x\"}}}";
        _cleanup_world_ w = kube_world("openshift");
        const char *reason, *message;

        kube_add_node(&w, "n");
        kube_add_service(&w, MR_REACH_INSIDE, MR_ROUTING_ROUTE);
        kube_add_file(&w, "f", "@{host:n/tcp-out}", MR_EFFECT_NONE);
        for (int i = 0; i < 2; i++) {
                mr_parts_edit(w.parts, 2)->service.host = i == 0 ? NULL : "own.example.com";
                kube_see_host(&w, refused);
                kube_must_lower(&w);
                assert_true(mr_starts_with(kube_find(&w, "StatefulSet", "n")->pending,
                                           "a router to admit"));
                assert_int_equal(mr_manifests_warnings(w.out), 1);
                mr_manifests_warning_at(w.out, 0, &reason, &message);
                assert_string_equal(reason, "RouteRefused");
                assert_string_equal(message, "route c-out-0 does not lead to c-out-0: Taken: by x");
        }
        kube_see_host(&w, "{}");
        assert_string_equal(kube_file_of(&w), "own.example.com");
        assert_null(kube_find(&w, "StatefulSet", "n")->pending);
        assert_int_equal(mr_manifests_warnings(w.out), 0);
}

/* The first contact is in every certificate: one that were known after the start would end it. */
static void a_new_node_waits_for_what_leads_to_all(void **state _unused_) {
        _cleanup_world_ balanced = kube_world("kubernetes"), port = kube_world("kubernetes");

        kube_add_node(&balanced, "n");
        kube_add_service(&balanced, MR_REACH_BALANCER, MR_ROUTING_NONE);
        mr_parts_edit(balanced.parts, 2)->service.node = NULL;
        kube_must_lower(&balanced);
        assert_string_equal(kube_find(&balanced, "StatefulSet", "n")->pending,
                            "the address of service c-out-0");
        kube_see_host(&balanced, "{\"services\": {\"ns/c-out-0\": {\"host\": \"192.0.2.1\"}}}");
        kube_must_lower(&balanced);
        assert_null(kube_find(&balanced, "StatefulSet", "n")->pending);
        /* Machines have addresses of their own, which nobody assigns to a service. */
        kube_add_node(&port, "n");
        kube_add_service(&port, MR_REACH_NODE_PORT, MR_ROUTING_NONE);
        mr_parts_edit(port.parts, 2)->service.node = NULL;
        kube_must_lower(&port);
        assert_null(kube_find(&port, "StatefulSet", "n")->pending);
}

static void a_whole_name_has_the_domain(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        mr_parts_edit(w.parts, 1)->endpoint.with_domain = true;
        kube_add_file(&w, "f", "@{host:n/tcp-out} @{addr:n}", MR_EFFECT_NONE);
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "ConfigMap", "n", "data.f"),
                            "n-0.c-nodes.ns.svc.cluster.local n-0.c-nodes.ns.svc");
        kube_see_host(&w, "{\"domain\": \"corp.example\"}");
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "ConfigMap", "n", "data.f"),
                            "n-0.c-nodes.ns.svc.corp.example n-0.c-nodes.ns.svc");
}

static void the_first_contact_has_an_address(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        kube_add_service(&w, MR_REACH_BALANCER, MR_ROUTING_NONE);
        mr_parts_edit(w.parts, 2)->service.node = NULL;
        kube_must_lower(&w);
        assert_null(mr_manifests_find_address(w.out, "c-out-0", "tcp-out"));
        kube_see_host(&w, "{\"services\": {\"ns/c-out-0\": {\"host\": \"lb.example.com\"}}}");
        kube_must_lower(&w);
        const MrAddress *address = mr_manifests_find_address(w.out, "c-out-0", "tcp-out");
        assert_non_null(address);
        assert_string_equal(address->host, "lb.example.com");
}

/* The server would refuse another one, and all that comes after it. */
static void a_load_balancer_keeps_its_class(void **state _unused_) {
        static const struct {
                const char *seen, *wanted, *class;
                size_t n_warnings;
        } cases[] = {
                {"{}", "a", "a", 0},
                {"{\"class\": \"\"}", "a", NULL, 1},
                {"{\"class\": \"a\", \"asked_class\": \"a\"}", "a", "a", 0},
                {"{\"class\": \"a\", \"asked_class\": \"a\"}", "b", "a", 1},
                {"{\"class\": \"a\", \"asked_class\": \"a\"}", NULL, "a", 0},
                {"{\"class\": \"a\"}", NULL, NULL, 0},
        };
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_service(&w, MR_REACH_BALANCER, MR_ROUTING_NONE);
        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(mr_tree_freep) MrTree *options = mr_tree_new_map();
                _cleanup_free_ char *host =
                        mr_strf("{\"services\": {\"ns/c-out-0\": %s}}", cases[i].seen);
                mr_tree_set_string(options, "class", cases[i].wanted);
                mr_parts_edit(w.parts, 0)->service.options = options;
                kube_see_host(&w, host);
                kube_must_lower(&w);
                const char *class =
                        kube_text_at(&w, "Service", "c-out-0", "spec.loadBalancerClass");
                if (!mr_streq(class, cases[i].class))
                        fail_msg("%zu: %s", i, class ? class : "none");
                assert_int_equal(mr_manifests_warnings(w.out), cases[i].n_warnings);
        }
}

/* Nor another first family of addresses, nor one alone while the policy says two. */
static void a_service_keeps_its_families(void **state _unused_) {
#define SEEN(has, asked, policy)                                                                   \
        "{\"families\": " has ", \"asked_families\": " asked ", \"asked_policy\": \"" policy "\"}"
#define BOTH "[\"IPv4\", \"IPv6\"]"
        static const struct {
                const char *seen, *options, *policy, *first, *second;
                size_t n_warnings;
        } cases[] = {
                {"{}", "{\"ipFamilies\": [\"IPv6\"]}", NULL, "IPv6", NULL, 0},
                {"{\"families\": [\"IPv4\"]}", "{\"ipFamilies\": [\"IPv6\"]}", NULL, NULL, NULL, 1},
                {SEEN("[\"IPv4\"]", "[\"IPv4\"]", "SingleStack"),
                 "{\"ipFamilies\": [\"IPv6\", \"IPv4\"], \"ipFamilyPolicy\": \"PreferDualStack\"}",
                 "PreferDualStack", "IPv4", NULL, 1},
                {SEEN(BOTH, BOTH, "PreferDualStack"),
                 "{\"ipFamilies\": [\"IPv6\"], \"ipFamilyPolicy\": \"SingleStack\"}",
                 "PreferDualStack", "IPv4", "IPv6", 1},
                {SEEN(BOTH, BOTH, "PreferDualStack"), "{\"ipFamilies\": [\"IPv4\"]}", "SingleStack",
                 "IPv4", "IPv6", 0},
                {SEEN(BOTH, BOTH, "PreferDualStack"),
                 "{\"ipFamilies\": [\"IPv4\"], \"ipFamilyPolicy\": \"PreferDualStack\"}",
                 "PreferDualStack", "IPv4", "IPv6", 0},
        };
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_service(&w, MR_REACH_NODE_PORT, MR_ROUTING_NONE);
        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(mr_tree_freep) MrTree *options = kube_json(cases[i].options);
                _cleanup_free_ char *host =
                        mr_strf("{\"services\": {\"ns/c-out-0\": %s}}", cases[i].seen);
                mr_parts_edit(w.parts, 0)->service.options = options;
                kube_see_host(&w, host);
                kube_must_lower(&w);
                const char *policy = kube_text_at(&w, "Service", "c-out-0", "spec.ipFamilyPolicy"),
                           *first = kube_text_at(&w, "Service", "c-out-0", "spec.ipFamilies[0]"),
                           *second = kube_text_at(&w, "Service", "c-out-0", "spec.ipFamilies[1]");
                if (!mr_streq(policy, cases[i].policy) || !mr_streq(first, cases[i].first) ||
                    !mr_streq(second, cases[i].second))
                        fail_msg("%zu: %s %s %s", i, policy ? policy : "none",
                                 first ? first : "none", second ? second : "none");
                assert_int_equal(mr_manifests_warnings(w.out), cases[i].n_warnings);
        }
}

static void each_port_of_a_service_for_all_has_an_address(void **state _unused_) {
        static const MrServicePort ports[] = {{.name = "tcp-a", .port = 9092},
                                              {.name = "tcp-b", .port = 9093}};
        _cleanup_world_ w = kube_world("kubernetes"), open = kube_world("kubernetes");

        kube_add_service(&w, MR_REACH_INSIDE, MR_ROUTING_NONE);
        MrService *service = &mr_parts_edit(w.parts, 0)->service;
        service->node = NULL;
        service->ports = ports;
        service->n_ports = MR_ELEMENTS(ports);
        kube_must_lower(&w);
        for (size_t i = 0; i < MR_ELEMENTS(ports); i++) {
                const MrAddress *address =
                        mr_manifests_find_address(w.out, "c-out-0", ports[i].name);
                assert_non_null(address);
                assert_string_equal(address->host, "c-out-0.ns.svc");
                assert_int_equal(address->port, ports[i].port);
        }
        /* Every machine listens there. */
        kube_add_service(&open, MR_REACH_NODE_PORT, MR_ROUTING_NONE);
        mr_parts_edit(open.parts, 0)->service.node = NULL;
        kube_must_lower(&open);
        assert_null(mr_manifests_find_address(open.out, "c-out-0", "tcp-out"));
        kube_see_host(&open, "{\"services\": {\"ns/c-out-0\": {\"port\": 31000}}}");
        kube_must_lower(&open);
        const MrAddress *address = mr_manifests_find_address(open.out, "c-out-0", "tcp-out");
        assert_non_null(address);
        assert_null(address->host);
        assert_int_equal(address->port, 31000);
}

static const MrAddress *address_with(KubeWorld *w, const char *node, const char *observed) {
        _cleanup_(mr_tree_freep) MrTree *seen = NULL;

        assert_int_equal(mr_json_read(observed, strlen(observed), NULL, &seen, NULL), 0);
        facts_add_node(w->facts, node, seen);
        kube_must_lower(w);
        return mr_manifests_find_address(w->out, node, "tcp-out");
}

/* The name is what its certificate is compared with, and known in pods alone. */
static void a_pod_is_reached_where_it_was_seen(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes"), outside = kube_world("kubernetes");

        kube_add_node(&w, "n");
        kube_must_lower(&w);
        assert_null(mr_manifests_find_address(w.out, "n", "tcp-out")->at);
        const MrAddress *address =
                address_with(&w, "n", "{\"state\": \"running\", \"address\": \"10.0.0.9\"}");
        assert_string_equal(address->host, "n-0.c-nodes.ns.svc");
        assert_string_equal(address->at, "10.0.0.9");
        assert_int_equal(address->port, 9094);
        kube_add_node(&outside, "n");
        kube_add_service(&outside, MR_REACH_BALANCER, MR_ROUTING_NONE);
        kube_see_host(&outside, "{\"services\": {\"ns/c-out-0\": {\"host\": \"lb.example.com\"}}}");
        address =
                address_with(&outside, "n", "{\"state\": \"running\", \"address\": \"10.0.0.9\"}");
        assert_string_equal(address->host, "lb.example.com");
        assert_string_equal(address->at, "10.0.0.9");
        assert_int_equal(address->at_port, 9094);
}

/* People are told where a node port is; the node itself learns it. */
static void a_node_port_is_where_its_pod_runs(void **state _unused_) {
        static const char seen[] =
                "{\"state\": \"running\", \"address\": \"10.0.0.9\", \"machine\": "
                "\"10.0.0.7\", \"learned\": {\"MILLRACE_ADDRESS\": \"192.0.2.7\"}}";
        _cleanup_world_ w = kube_world("kubernetes"), w2 = kube_world("kubernetes");

        kube_add_node(&w, "n");
        kube_add_service(&w, MR_REACH_NODE_PORT, MR_ROUTING_NONE);
        kube_see_host(&w, "{\"services\": {\"ns/c-out-0\": {\"port\": 31000}}}");
        kube_must_lower(&w);
        assert_null(mr_manifests_find_address(w.out, "n", "tcp-out"));
        const MrAddress *address = address_with(&w, "n", seen);
        assert_string_equal(address->host, "192.0.2.7");
        assert_true(address->is_passing);
        assert_int_equal(address->port, 31000);
        assert_int_equal(address->at_port, 9094);
        kube_add_node(&w2, "n");
        kube_add_service(&w2, MR_REACH_NODE_PORT, MR_ROUTING_NONE);
        kube_see_host(&w2, "{}");
        assert_null(address_with(&w2, "n", seen));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_whole_name_has_the_domain),
                cmocka_unit_test(the_first_contact_has_an_address),
                cmocka_unit_test(a_load_balancer_keeps_its_class),
                cmocka_unit_test(a_route_is_no_address_of_its_service),
                cmocka_unit_test(a_service_keeps_its_families),
                cmocka_unit_test(each_port_of_a_service_for_all_has_an_address),
                cmocka_unit_test(a_pod_is_reached_where_it_was_seen),
                cmocka_unit_test(a_node_port_is_where_its_pod_runs),
                cmocka_unit_test(clients_are_led_through_the_service_of_the_node),
                cmocka_unit_test(a_route_that_is_refused_is_no_address),
                cmocka_unit_test(a_new_node_waits_for_what_leads_to_all),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
