/* What a pod learns only on the machine it runs on: its labels, addresses and ports. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "fixture.h"
#include "str.h"

static void labels_of_the_machine_reach_the_pod(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        kube_add_file(&w, "f", "zone=@{label:topology.kubernetes.io/zone}\nown=@{variable:OWN}\n",
                      MR_EFFECT_RESTART);
        kube_add_file(&w, "g", "@{file:f} @{file:g}", MR_EFFECT_RESTART);
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "ConfigMap", "n", "data.f"),
                            "zone=@{variable:MILLRACE_ZONE}\nown=@{variable:OWN}\n");
        assert_string_equal(kube_text_at(&w, "ConfigMap", "n", "data.g"),
                            "/run/millrace/f /etc/millrace/node/g");
        const char *launch = kube_text_at(&w, "ConfigMap", "n", "data.launch");
        assert_non_null(strstr(launch, "\nfill f\nvariable MILLRACE_ZONE\nvariable OWN\n"));
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", CONTAINER "env[0].name"),
                            "MILLRACE_ZONE");
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n",
                                         CONTAINER "env[0].valueFrom.fieldRef.fieldPath"),
                            "metadata.labels['topology.kubernetes.io/zone']");
        assert_null(
                mr_tree_find(kube_find(&w, "StatefulSet", "n")->body, CONTAINER "env[1]", false));
        assert_int_equal(mr_manifests_warnings(w.out), 0);
}

static void add_account(KubeWorld *w) {
        mr_parts_add(w->parts, (MrPart){.kind = MR_PART_ACCOUNT,
                                        .account = {.name = "c",
                                                    .tags = {.instance = "c"},
                                                    .binding = "c-init",
                                                    .binding_tags = {.instance = "c"}}});
}

#define BINDING "ClusterRoleBinding", "c-init"
#define VOLUME "spec.template.spec.volumes[millrace-api].projected.sources"

/* Only the container that asks gets a token, and only an account with such a node a right. */
static void assert_asks(const KubeWorld *w, const char *what) {
        const MrTree *set = kube_find(w, "StatefulSet", "n")->body;
        const MrTree *binding = kube_find(w, BINDING)->body;

        assert_string_equal(kube_text_at(w, "StatefulSet", "n", INIT "name"), "place");
        assert_string_equal(kube_text_at(w, "StatefulSet", "n", INIT "command[2]"), what);
        assert_null(mr_tree_find(set, INIT "command[3]", false));
        assert_string_equal(
                kube_text_at(w, "StatefulSet", "n", INIT "volumeMounts[millrace-api].mountPath"),
                "/var/run/secrets/kubernetes.io/serviceaccount");
        assert_null(mr_tree_find(set, CONTAINER "volumeMounts[millrace-api]", false));
        assert_int_equal(mr_tree_size(mr_tree_find(set, VOLUME, false)), 2);
        assert_non_null(strstr(kube_text_at(w, "ConfigMap", "n", "data.launch"),
                               "\nplace /run/millrace/place\n"));
        assert_string_equal(mr_tree_string(mr_tree_find(binding, "subjects[0].name", false)), "c");
        assert_null(mr_tree_find(binding, "metadata.namespace", false));
}

static void assert_asks_nothing(const KubeWorld *w) {
        assert_string_equal(kube_text_at(w, "StatefulSet", "n", INIT "name"), "launcher");
        assert_null(kube_find(w, BINDING));
        assert_null(mr_tree_find(kube_find(w, "StatefulSet", "n")->body, VOLUME, false));
        assert_null(strstr(kube_text_at(w, "ConfigMap", "n", "data.launch"), "place"));
}

static void labels_no_pod_is_told_are_asked_for(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes"), told = kube_world("kubernetes");

        kube_add_node(&w, "n");
        add_account(&w);
        kube_add_file(&w, "f", "[@{label:example.com/shelf}@{label:example.com/shelf}]",
                      MR_EFFECT_RESTART);
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "ConfigMap", "n", "data.f"),
                            "[@{variable:MILLRACE_LABEL_EXAMPLE_COM_SHELF}"
                            "@{variable:MILLRACE_LABEL_EXAMPLE_COM_SHELF}]");
        assert_asks(&w, "MILLRACE_LABEL_EXAMPLE_COM_SHELF=label:example.com/shelf");
        assert_int_equal(mr_manifests_warnings(w.out), 0);
#define NO_BINDINGS "\"absent\": {\"ClusterRoleBinding\": {\"\": true}}"
        kube_see_host(&w, "{" NO_BINDINGS
                          ", \"unreadable\": {\"ClusterRoleBinding\": {\"ns\": \"403\"}}}");
        kube_must_lower(&w);
        assert_non_null(kube_find(&w, BINDING));
        kube_see_host(&w, "{" NO_BINDINGS "}");
        kube_must_lower(&w);
        assert_null(kube_find(&w, BINDING));
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", INIT "name"), "place");
        assert_int_equal(mr_manifests_warnings(w.out), 1);
        kube_add_node(&told, "n");
        add_account(&told);
        kube_add_file(&told, "f", "@{label:topology.kubernetes.io/zone}", MR_EFFECT_RESTART);
        kube_must_lower(&told);
        assert_asks_nothing(&told);
}

/* A cluster that does not tell is asked, and a node need not start anew when it begins to tell. */
static void labels_an_older_cluster_does_not_tell_are_asked_for(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        add_account(&w);
        kube_add_file(&w, "f", "@{label:topology.kubernetes.io/zone}", MR_EFFECT_RESTART);
        kube_must_lower(&w);
        assert_asks_nothing(&w);
        _cleanup_free_ char *first = mr_strdup(kube_fingerprint(&w));
        kube_see_host(&w, "{\"tells_labels\": false}");
        kube_must_lower(&w);
        assert_asks(&w, "MILLRACE_ZONE=label:topology.kubernetes.io/zone");
        assert_string_equal(kube_fingerprint(&w), first);
        assert_non_null(strstr(kube_text_at(&w, "ConfigMap", "n", "data.launch"),
                               "\nneeded MILLRACE_ZONE "));
}

#define ZONE "topology.kubernetes.io/zone"
#define ASKED "[\"millrace-place\", \"/run/millrace/place\", \"MILLRACE_ZONE=label:" ZONE "\"]"
#define SET_ASKS "\"account\": \"c\", \"set_place\": " ASKED
#define POD_ASKS "\"account\": \"c\", \"pod_place\": " ASKED
#define BOTH_ASK SET_ASKS ", \"pod_place\": " ASKED
#define NO_POD "{\"state\": \"starting\"}"
#define POD(state, labels) "{\"state\": \"" state "\", \"object\": {\"labels\": {" labels "}}}"
#define UNTOLD POD("running", "")
#define TOLD POD("running", "\"" ZONE "\": \"a\"")

static void see(KubeWorld *w, bool tells, const char *set, const char *node) {
        _cleanup_free_ char *host = mr_strf("{\"tells_labels\": %s, \"sets\": {\"ns/n\": {%s}}}",
                                            tells ? "true" : "false", set);

        kube_see_host(w, host);
        facts_add_node(w->facts, "n", w->node = kube_json(node));
        kube_must_lower(w);
}

static void a_pod_keeps_what_it_needs_when_the_version_changes(void **state _unused_) {
        static const struct {
                const char *set, *node;
                bool tells, has_line, has_container, has_binding;
        } cases[] = {
                {BOTH_ASK, UNTOLD, true, true, true, true},
                {SET_ASKS, NO_POD, true, true, true, true},
                /* Release 0.6 has taken it away. */
                {POD_ASKS, UNTOLD, true, true, true, true},
                {BOTH_ASK, TOLD, true, false, false, true},
                {POD_ASKS, TOLD, true, false, false, true},
                {"", TOLD, true, false, false, false},
                {BOTH_ASK, POD("failed", ""), true, false, false, true},
                /* A rollback. */
                {"", TOLD, false, false, true, true},
                {SET_ASKS, NO_POD, false, true, true, true},
                {BOTH_ASK, UNTOLD, false, true, true, true},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_world_ w = kube_world("kubernetes");
                kube_add_node(&w, "n");
                add_account(&w);
                kube_add_file(&w, "f", "@{label:" ZONE "}", MR_EFFECT_RESTART);
                see(&w, cases[i].tells, cases[i].set, cases[i].node);
                const bool has_line =
                        strstr(kube_text_at(&w, "ConfigMap", "n", "data.launch"), "\nplace ");
                if (has_line != cases[i].has_line ||
                    mr_streq(kube_text_at(&w, "StatefulSet", "n", INIT "name"), "place") !=
                            cases[i].has_container ||
                    !kube_find(&w, BINDING) == cases[i].has_binding)
                        fail_msg("case %zu", i);
        }
}

static void the_binding_outlasts_the_rack_and_the_node_of_a_pod_that_asks(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        add_account(&w);
        see(&w, true, POD_ASKS, UNTOLD);
        assert_non_null(kube_find(&w, BINDING));
        kube_see_host(&w,
                      "{\"sets\": {\"ns/m\": {\"account\": \"d\"}, \"ns2/n\": {" POD_ASKS "}}}");
        kube_must_lower(&w);
        assert_null(kube_find(&w, BINDING));
}

/* They are on the way of the pod, and a namespace with a quota wants to know of each. */
static void what_runs_before_has_as_much_as_the_process(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        add_account(&w);
        kube_add_file(&w, "f", "@{label:example.com/shelf}", MR_EFFECT_RESTART);
        mr_parts_edit(w.parts, 0)->workload.memory_limit = UINT64_C(2) << 30;
        mr_parts_edit(w.parts, 0)->workload.cpu_request = 500;
        kube_must_lower(&w);
        for (size_t i = 0; i < 2; i++) {
                _cleanup_free_ char *memory = mr_strf(
                        "spec.template.spec.initContainers[%zu].resources.limits.memory", i);
                _cleanup_free_ char *cpu =
                        mr_strf("spec.template.spec.initContainers[%zu].resources.requests.cpu", i);
                assert_string_equal(kube_text_at(&w, "StatefulSet", "n", memory), "2Gi");
                assert_string_equal(kube_text_at(&w, "StatefulSet", "n", cpu), "500m");
        }
}

static void ports_of_machines_are_reached_at_the_machine(void **state _unused_) {
        static const char text[] = "@{host:n/tcp-out}:@{port:n/tcp-out}";
        static const MrServicePort port = {.name = "tcp-out", .port = 9094, .node_port = 32000};
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep) MrTree *dns = kube_json("{\"preferredNodePortAddressType\": "
                                                         "\"InternalDNS\"}"),
                                        *ip = kube_json("{\"preferredNodePortAddressType\": "
                                                        "\"InternalIP\"}");

        kube_add_node(&w, "n");
        kube_add_service(&w, MR_REACH_NODE_PORT, MR_ROUTING_NONE);
        add_account(&w);
        kube_add_file(&w, "f", text, MR_EFFECT_NONE);
        kube_add_file(&w, "g", "@{file:f}", MR_EFFECT_NONE);
        /* The port comes with the service. */
        (void) kube_file_of(&w);
        assert_string_equal(kube_find(&w, "StatefulSet", "n")->pending,
                            "the address of service c-out-0");
        mr_parts_edit(w.parts, 2)->service.ports = &port;
        assert_string_equal(kube_file_of(&w), "@{variable:MILLRACE_ADDRESS}:32000");
        assert_null(kube_find(&w, "StatefulSet", "n")->pending);
        assert_asks(&w, "MILLRACE_ADDRESS=address:");
        assert_string_equal(kube_text_at(&w, "ConfigMap", "n", "data.g"), "/run/millrace/f");
        assert_null(mr_manifests_find_address(w.out, "n", "tcp-out"));
        mr_parts_edit(w.parts, 2)->service.options = dns;
        assert_string_equal(kube_file_of(&w), "@{variable:MILLRACE_INTERNAL_DNS}:32000");
        assert_asks(&w, "MILLRACE_INTERNAL_DNS=address:InternalDNS");
        /* A pod is told the inner address of its machine. */
        mr_parts_edit(w.parts, 2)->service.options = ip;
        assert_string_equal(kube_file_of(&w), "@{variable:MILLRACE_INTERNAL_IP}:32000");
        assert_asks_nothing(&w);
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n",
                                         CONTAINER "env[0].valueFrom.fieldRef.fieldPath"),
                            "status.hostIP");
}

static void where_another_node_is_only_that_node_learns(void **state _unused_) {
        static const MrServicePort port = {.name = "tcp-out", .port = 9094, .node_port = 32000};
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        kube_add_service(&w, MR_REACH_NODE_PORT, MR_ROUTING_NONE);
        mr_parts_edit(w.parts, 2)->service.ports = &port;
        mr_parts_edit(w.parts, 2)->service.node = "m";
        kube_add_node(&w, "m");
        kube_add_file(&w, "f", "@{host:m/tcp-out}", MR_EFFECT_NONE);
        kube_must_lower(&w);
        assert_string_equal(kube_find(&w, "StatefulSet", "n")->pending, "the address of m/tcp-out");
        assert_null(kube_find(&w, "StatefulSet", "m")->pending);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(labels_of_the_machine_reach_the_pod),
                cmocka_unit_test(labels_no_pod_is_told_are_asked_for),
                cmocka_unit_test(labels_an_older_cluster_does_not_tell_are_asked_for),
                cmocka_unit_test(a_pod_keeps_what_it_needs_when_the_version_changes),
                cmocka_unit_test(the_binding_outlasts_the_rack_and_the_node_of_a_pod_that_asks),
                cmocka_unit_test(what_runs_before_has_as_much_as_the_process),
                cmocka_unit_test(ports_of_machines_are_reached_at_the_machine),
                cmocka_unit_test(where_another_node_is_only_that_node_learns),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
