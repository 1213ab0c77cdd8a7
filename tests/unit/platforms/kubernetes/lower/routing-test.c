/* Which host a node advertises while the host of its Route changes, or Routes cannot be read. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "fixture.h"
#include "str.h"

#define NAMED(host) "\"named\": \"" host "\", \"asked\": \"" host "\""
#define ADMITTED(host) NAMED(host) ", \"host\": \"" host "\""
#define REFUSED(host) NAMED(host) ", \"refused\": \"Taken\""
#define ROUTE(fields) "\"ns/c-out-0\": {" fields "}"
#define SPARE(fields) ", \"ns/c-out-0-spare\": {" fields "}"
#define IN_USE(host) "\"services\": {\"ns/c-out-0\": {\"recorded\": \"Route/" host "\"}}"
#define SEEN(host, routes) "{\"live\": true, " IN_USE(host) ", \"routes\": {" routes "}}"
#define OUTAGE "\"unreadable\": {\"Route\": {\"\": \"it is down\"}}"

static KubeWorld world_with(const char *host) {
        KubeWorld w = kube_world("openshift");

        kube_add_node(&w, "n");
        kube_add_service(&w, MR_REACH_INSIDE, MR_ROUTING_ROUTE);
        kube_add_file(&w, "f", "@{host:n/tcp-out}", MR_EFFECT_NONE);
        mr_parts_edit(w.parts, 2)->service.host = host;
        return w;
}

static const char *advertised(KubeWorld *w, const char *seen) {
        kube_see_host(w, seen);
        return kube_file_of(w);
}

static const char *asked_by(const KubeWorld *w, const char *route) {
        return kube_text_at(w, "Route", route, "spec.host");
}

static void assert_warning(const KubeWorld *w, const char *expected) {
        const char *reason, *message;

        assert_int_equal(mr_manifests_warnings(w->out), 1);
        mr_manifests_warning_at(w->out, 0, &reason, &message);
        assert_string_equal(reason, expected);
}

static void a_node_keeps_its_host_until_a_router_admits_the_new_one(void **state _unused_) {
        _cleanup_world_ w = world_with("new");

        assert_string_equal(advertised(&w, SEEN("old", ROUTE(ADMITTED("old")))), "old");
        assert_string_equal(asked_by(&w, "c-out-0"), "old");
        assert_string_equal(asked_by(&w, "c-out-0-spare"), "new");
        assert_warning(&w, "RoutePending");
        assert_string_equal(
                advertised(&w, SEEN("old", ROUTE(ADMITTED("old")) SPARE(REFUSED("new")))), "old");
        assert_string_equal(asked_by(&w, "c-out-0"), "old");
        assert_warning(&w, "RouteRefused");
        assert_string_equal(
                advertised(&w, SEEN("old", ROUTE(ADMITTED("old")) SPARE(ADMITTED("new")))), "new");
        assert_string_equal(asked_by(&w, "c-out-0"), "new");
        assert_string_equal(advertised(&w, SEEN("new", ROUTE(ADMITTED("new")))), "new");
        assert_null(kube_find(&w, "Route", "c-out-0-spare"));
}

static void a_route_drops_its_host_only_when_a_spare_has_it(void **state _unused_) {
        _cleanup_world_ w = world_with(NULL);

        assert_string_equal(advertised(&w, SEEN("old", ROUTE(ADMITTED("old")))), "old");
        assert_string_equal(asked_by(&w, "c-out-0"), "old");
        assert_string_equal(asked_by(&w, "c-out-0-spare"), "old");
        assert_false(mr_manifests_find_node(w.out, "n")->is_moving);
        assert_string_equal(
                advertised(&w, SEEN("old", ROUTE(ADMITTED("old")) SPARE(REFUSED("old")))), "old");
        assert_null(asked_by(&w, "c-out-0"));
        assert_true(mr_manifests_find_node(w.out, "n")->is_moving);
}

static void a_host_that_an_earlier_release_dropped_stays_with_a_warning(void **state _unused_) {
        _cleanup_world_ w = world_with(NULL);

        kube_see_host(&w, "{\"live\": true, \"routes\": {" ROUTE(
                                  "\"named\": \"left\", \"host\": \"left\"") "}}");
        assert_string_equal(kube_file_of(&w), "left");
        assert_false(mr_manifests_find_node(w.out, "n")->is_moving);
        assert_warning(&w, "HostNotInSpec");
}

static void a_node_keeps_its_host_while_routes_cannot_be_read(void **state _unused_) {
        _cleanup_world_ w = world_with(NULL);

        assert_string_equal(advertised(&w, "{\"live\": true, " IN_USE("old") ", " OUTAGE "}"),
                            "old");
        assert_null(kube_find(&w, "StatefulSet", "n")->pending);
        assert_warning(&w, "Unreadable");
}

static void a_node_keeps_its_host_while_tlsroutes_are_absent(void **state _unused_) {
        _cleanup_world_ w = world_with("new");

        mr_parts_edit(w.parts, 2)->service.routing = MR_ROUTING_GATEWAY;
        assert_string_equal(advertised(&w, "{\"live\": true, \"absent\": {\"TLSRoute\": {\"\": "
                                           "true}}, \"services\": {\"ns/c-out-0\": {\"recorded\": "
                                           "\"TLSRoute/old\"}}}"),
                            "old");
}

static const char *warning_of(const KubeWorld *w) {
        const char *reason, *message;

        assert_int_equal(mr_manifests_warnings(w->out), 1);
        assert_true(mr_manifests_warning_at(w->out, 0, &reason, &message));
        return message;
}

#define BY(routers) ", \"routers\": [" routers "]"

static void a_new_host_needs_every_router_of_the_old_one(void **state _unused_) {
        _cleanup_world_ w = world_with("new");

        assert_string_equal(
                advertised(&w, SEEN("old", ROUTE(ADMITTED("old") BY("\"default\", \"shard\""))
                                                   SPARE(ADMITTED("new") BY("\"shard\"")))),
                "old");
        assert_string_equal(asked_by(&w, "c-out-0"), "old");
        assert_non_null(strstr(warning_of(&w), "router default"));
}

static void a_node_whose_host_is_taken_from_it_waits_for_the_user(void **state _unused_) {
        _cleanup_world_ w = world_with("old");

        assert_string_equal(advertised(&w, SEEN("old", ROUTE(REFUSED("old")))), "old");
        assert_non_null(strstr(warning_of(&w), "Taken"));
}

static void a_node_without_an_admitted_host_says_what_it_misses(void **state _unused_) {
        _cleanup_world_ w = world_with("new");

        w.node = kube_json("{\"state\": \"running\"}");
        facts_add_node(w.facts, "n", w.node);
        (void) advertised(&w, "{\"live\": true, \"routes\": {" ROUTE(NAMED("new")) "}}");
        assert_string_equal(kube_find(&w, "StatefulSet", "n")->pending,
                            "a router to admit new for route c-out-0");
        assert_non_null(strstr(warning_of(&w), "n gets no other change"));
}

static const char *shown(KubeWorld *w, const char *seen) {
        kube_see_host(w, seen);
        kube_must_lower(w);
        return mr_manifests_find_address(w->out, "c-out-0", "tcp-out")->host;
}

static void clients_are_told_the_old_bootstrap_host_until_the_roll_ends(void **state _unused_) {
        _cleanup_world_ w = kube_world("openshift");

        kube_add_service(&w, MR_REACH_INSIDE, MR_ROUTING_ROUTE);
        mr_parts_edit(w.parts, 0)->service.node = NULL;
        mr_parts_edit(w.parts, 0)->service.host = "new";
        MrManifest found = {.kind = "Service"};
        assert_string_equal(shown(&w, SEEN("old", ROUTE(ADMITTED("old")))), "old");
        _cleanup_(mr_tree_freep) MrTree *before = found.body =
                mr_tree_copy(kube_find(&w, "Service", "c-out-0")->body);
        assert_string_equal(shown(&w, SEEN("old", ROUTE(ADMITTED("old")) SPARE(ADMITTED("new")))),
                            "old");
        _cleanup_(mr_tree_freep) MrTree *in_roll =
                w.platform->platform->join(kube_find(&w, "Service", "c-out-0"), &found);
        assert_true(mr_tree_equal(in_roll, before));
        assert_string_equal(shown(&w, SEEN("new", ROUTE(ADMITTED("new")))), "new");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_new_host_needs_every_router_of_the_old_one),
                cmocka_unit_test(a_node_whose_host_is_taken_from_it_waits_for_the_user),
                cmocka_unit_test(a_node_without_an_admitted_host_says_what_it_misses),
                cmocka_unit_test(clients_are_told_the_old_bootstrap_host_until_the_roll_ends),
                cmocka_unit_test(a_node_keeps_its_host_until_a_router_admits_the_new_one),
                cmocka_unit_test(a_route_drops_its_host_only_when_a_spare_has_it),
                cmocka_unit_test(a_host_that_an_earlier_release_dropped_stays_with_a_warning),
                cmocka_unit_test(a_node_keeps_its_host_while_tlsroutes_are_absent),
                cmocka_unit_test(a_node_keeps_its_host_while_routes_cannot_be_read),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
