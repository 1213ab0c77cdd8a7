/* Which clusters get aliases, and what they consist of. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "fixture.h"

#include "model/manifests.h"
#include "procedure.h"
#include "sdk/adoption.h"
#include "sdk/alias.h"
#include "unit/stored.h"

#define ALIAS "n.c-nodes.ns.svc"
#define POD "n-0.c-nodes.ns.svc"
#define CONTEXT "spec.template.spec.securityContext."
#define ON "\"aliases\": true, \"absent\": {}"
#define FORBIDDEN_IN(ns) "\"absent\": {\"EndpointSlice\": {\"" ns "\": true}}"
#define ASSIGNED "\"services\": {\"ns/n-alias\": {\"addresses\": [\"10.0.0.7\", \"fd00::7\"]}}"

static KubeWorld voter_on(const char *platform, const char *host) {
        KubeWorld w = kube_world(platform);

        kube_add_node(&w, "n");
        mr_parts_edit(w.parts, 0)->workload.votes = true;
        mr_parts_add(w.parts, (MrPart){.kind = MR_PART_SERVICE, .service = {.name = "c-nodes"}});
        mr_parts_add(w.parts, (MrPart){.kind = MR_PART_VOLUME,
                                       .volume = {.node = "n",
                                                  .name = "data",
                                                  .claim = "data-n",
                                                  .marker = "m",
                                                  .role = "db",
                                                  .cluster = "Db/ns/c"}});
        kube_add_file(&w, "f", "@{addr:n} @{host:n/tcp-out}", MR_EFFECT_RESTART);
        kube_see_host(&w, host);
        return w;
}

static KubeWorld voter(const char *host) {
        return voter_on("kubernetes", host);
}

static void adopt(KubeWorld *w) {
        store_fact(w->facts, MR_PROCEDURE_KEY, "{\"kind\": \"Adoption\", \"phase\": \"Moving\"}");
}

static void an_alias_has_a_slice_for_each_ip_family(void **state _unused_) {
        _cleanup_world_ w = voter("{" ON ", " ASSIGNED "}");

        assert_string_equal(kube_file_of(&w), ALIAS " " ALIAS);
        assert_int_equal(kube_number_at(&w, "Service", "n-alias", "spec.ports[0].port"), 9094);
        assert_string_equal(
                kube_text_at(&w, "EndpointSlice", "n-alias-ipv4", "endpoints[0].addresses[0]"),
                "10.0.0.7");
        assert_string_equal(kube_text_at(&w, "EndpointSlice", "n-alias-ipv6", "addressType"),
                            "IPv6");
        assert_string_equal(manifests_find_reserved(w.out, "n", MR_WHOLE_NODE)->host, POD);
}

static void a_new_cluster_gets_no_aliases_without_the_right(void **state _unused_) {
        _cleanup_world_ w = voter("{\"aliases\": true, " FORBIDDEN_IN("ns") "}");

        assert_string_equal(kube_file_of(&w), POD " " POD);
        assert_null(kube_find(&w, "Service", "n-alias"));
        assert_int_equal(mr_manifests_warnings(w.out), 0);
}

static void a_right_counts_only_in_its_namespace(void **state _unused_) {
        _cleanup_world_ w = voter("{\"aliases\": true, " FORBIDDEN_IN("other") ", " ASSIGNED "}");

        assert_string_equal(kube_file_of(&w), ALIAS " " ALIAS);
        assert_non_null(kube_find(&w, "EndpointSlice", "n-alias-ipv4"));
        assert_int_equal(mr_manifests_warnings(w.out), 0);
}

static void slices_that_are_hidden_stay_wanted(void **state _unused_) {
        _cleanup_world_ w =
                voter("{\"unreadable\": {\"EndpointSlice\": {\"ns\": \"403\"}}, " FORBIDDEN_IN(
                        "ns") ", " ASSIGNED "}");

        facts_add_node(w.facts, "n",
                       w.node = kube_json("{\"state\": \"running\", \"aliases\": \"created\"}"));
        assert_string_equal(kube_file_of(&w), ALIAS " " ALIAS);
        assert_non_null(kube_find(&w, "EndpointSlice", "n-alias-ipv4"));
        assert_int_equal(mr_manifests_warnings(w.out), 1);
}

static void only_a_new_cluster_on_openshift_gets_aliases_by_default(void **state _unused_) {
        static const struct {
                const char *platform, *host, *claims, *names;
        } cases[] = {
                {"openshift", "{\"absent\": {}}", NULL, ALIAS " " ALIAS},
                {"openshift", "{\"absent\": {}}", "{\"ns/data-n\": {}}", POD " " POD},
                {"openshift", "{\"absent\": {}, \"aliases\": false}", NULL, POD " " POD},
                {"kubernetes", "{\"absent\": {}}", NULL, POD " " POD},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_world_ w = voter_on(cases[i].platform, cases[i].host);
                if (cases[i].claims)
                        facts_set_claims(w.facts, "ns", w.node = kube_json(cases[i].claims));
                assert_string_equal(kube_file_of(&w), cases[i].names);
        }
}

static void the_launcher_learns_of_aliases_without_a_restart(void **state _unused_) {
        static const char variable[] =
                "spec.template.spec.containers[0].env[MILLRACE_ALIASES].value";
        _cleanup_world_ created = voter("{" ON "}");
        _cleanup_world_ adopted = voter("{" ON "}");

        adopt(&adopted);
        assert_string_equal(kube_file_of(&created), kube_file_of(&adopted));
        assert_string_equal(kube_text_at(&created, "StatefulSet", "n", variable), "created");
        assert_null(mr_tree_find(kube_find(&adopted, "StatefulSet", "n")->body, variable, false));
        assert_string_equal(mr_manifests_find_node(created.out, "n")->fingerprint,
                            mr_manifests_find_node(adopted.out, "n")->fingerprint);
}

static void any_remaining_object_keeps_the_names_of_a_cluster(void **state _unused_) {
        static const struct {
                const char *host, *node, *claims, *names;
        } cases[] = {
                {"{" ON "}", "{\"state\": \"running\"}", NULL, POD " " POD},
                {"{" ON "}", NULL, "{\"ns/data-n\": {}}", POD " " POD},
                {"{" ON ", \"services\": {\"ns/c-nodes\": {}}}", NULL, NULL, POD " " POD},
                {"{}", "{\"state\": \"running\", \"aliases\": \"created\"}", NULL, ALIAS " " ALIAS},
                {"{}", NULL, "{\"ns/data-n\": {\"aliases\": \"adopted\"}}", ALIAS " " ALIAS},
                {"{\"services\": {\"ns/c-nodes\": {\"aliases\": \"created\"}}}", NULL, NULL,
                 ALIAS " " ALIAS},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_world_ w = voter(cases[i].host);
                if (cases[i].node)
                        facts_add_node(w.facts, "n", w.node = kube_json(cases[i].node));
                if (cases[i].claims)
                        facts_set_claims(w.facts, "ns", w.node = kube_json(cases[i].claims));
                assert_string_equal(kube_file_of(&w), cases[i].names);
        }
}

static void a_volume_that_is_read_gives_aliases_only_to_a_cluster_without_nodes(
        void **state _unused_) {
        for (int has_node = 0; has_node < 2; has_node++) {
                _cleanup_world_ w = voter("{\"readers\": {\"ns/data-n\": {\"state\": \"done\"}}}");
                _cleanup_(mr_tree_freep) MrTree *claims =
                        kube_json("{\"ns/data-n\": {\"aliases\": \"created\", \"quorum\": \"q\"}}");

                facts_set_claims(w.facts, "ns", claims);
                if (has_node)
                        facts_add_node(w.facts, "n",
                                       w.node = kube_json("{\"state\": \"running\"}"));
                assert_string_equal(kube_file_of(&w), has_node ? POD " " POD : ALIAS " " ALIAS);
        }
}

static void a_pinned_endpoint_keeps_the_name_that_its_user_knows(void **state _unused_) {
        _cleanup_world_ w = voter("{" ON "}");

        mr_parts_pin_endpoint(w.parts, "tcp-out");
        assert_string_equal(kube_file_of(&w), ALIAS " " POD);
        adopt(&w);
        assert_string_equal(kube_file_of(&w), ALIAS " " ALIAS);
}

static void an_adoption_waits_until_the_slices_exist(void **state _unused_) {
        _cleanup_world_ w = voter("{" ASSIGNED "}");
        MrAdoption *adoption = mr_parts_adoption(w.parts);

        adopt(&w);
        kube_must_lower(&w);
        _cleanup_(mr_manifests_freep) MrManifests *found = TAKE(w.out);
        adoption->observed = found;
        adoption->n_steps = 0;
        kube_must_lower(&w);
        assert_int_equal(adoption->n_steps, 0);
        mr_manifests_remove(found, "EndpointSlice", "ns", "n-alias-ipv6");
        kube_must_lower(&w);
        assert_int_equal(adoption->n_steps, 1);
        assert_string_equal(adoption->steps[0].waits, "the alias of n");
}

static void a_deferred_alias_never_leads_to_a_foreign_pod(void **state _unused_) {
        _cleanup_world_ w = voter("{" ASSIGNED "}");
        MrAdoption *adoption = mr_parts_adoption(w.parts);

        adopt(&w);
        mr_parts_defer_alias(w.parts, "n");
        kube_must_lower(&w);
        _cleanup_(mr_manifests_freep) MrManifests *found = TAKE(w.out);
        adoption->observed = found;
        adoption->n_steps = 0;
        facts_add_node(w.facts, "n", w.node = kube_json("{\"foreign\": \"runs\"}"));
        kube_must_lower(&w);
        assert_null(kube_find(&w, "EndpointSlice", "n-alias-ipv4"));
        assert_int_equal(adoption->n_steps, 2);
        assert_int_equal(adoption->steps[0].verb, MR_VERB_REMOVE);
        const MrTree *selector =
                mr_tree_find(kube_find(&w, "Service", "n-alias")->body, "spec.selector", false);
        assert_string_equal(mr_tree_get_string(selector, "statefulset.kubernetes.io/pod-name"),
                            "n-0");
}

static void an_alias_never_takes_the_name_of_a_pod(void **state _unused_) {
        _cleanup_world_ w = voter("{" ON "}");
        _cleanup_error_ MrError err = {};

        kube_add_node(&w, "n-0");
        assert_string_equal(kube_file_of(&w), POD " " POD);
        adopt(&w);
        assert_true(kube_lower(&w, &err) < 0);
        assert_non_null(strstr(err.message, "n-0 would have the DNS name"));
}

static void an_adopted_node_keeps_the_ids_that_its_template_omits(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *pod = kube_json("{\"securityContext\": {\"fsGroup\": 7}}");
        _cleanup_world_ w = voter("{" ASSIGNED "}");

        mr_parts_edit(w.parts, 0)->workload.pod = pod;
        facts_set_claims(w.facts, "ns",
                         w.node = kube_json("{\"ns/data-n\": {\"user\": 1001, \"group\": 0}}"));
        kube_must_lower(&w);
        assert_int_equal(kube_number_at(&w, "StatefulSet", "n", CONTEXT "runAsUser"), 1000);
        adopt(&w);
        kube_must_lower(&w);
        assert_int_equal(kube_number_at(&w, "StatefulSet", "n", CONTEXT "runAsUser"), 1001);
        assert_int_equal(kube_number_at(&w, "StatefulSet", "n", CONTEXT "fsGroup"), 7);
}

static void the_variables_of_a_user_follow_that_of_the_aliases(void **state _unused_) {
        _cleanup_world_ w = voter("{" ON "}");

        mr_parts_edit(w.parts, 0)->workload.container = w.node =
                kube_json("{\"env\": [{\"name\": \"A\"}]}");
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n",
                                         "spec.template.spec.containers[0].env[1].name"),
                            "A");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(the_variables_of_a_user_follow_that_of_the_aliases),
                cmocka_unit_test(an_alias_has_a_slice_for_each_ip_family),
                cmocka_unit_test(a_new_cluster_gets_no_aliases_without_the_right),
                cmocka_unit_test(a_right_counts_only_in_its_namespace),
                cmocka_unit_test(slices_that_are_hidden_stay_wanted),
                cmocka_unit_test(only_a_new_cluster_on_openshift_gets_aliases_by_default),
                cmocka_unit_test(the_launcher_learns_of_aliases_without_a_restart),
                cmocka_unit_test(any_remaining_object_keeps_the_names_of_a_cluster),
                cmocka_unit_test(
                        a_volume_that_is_read_gives_aliases_only_to_a_cluster_without_nodes),
                cmocka_unit_test(a_pinned_endpoint_keeps_the_name_that_its_user_knows),
                cmocka_unit_test(an_adoption_waits_until_the_slices_exist),
                cmocka_unit_test(a_deferred_alias_never_leads_to_a_foreign_pod),
                cmocka_unit_test(an_alias_never_takes_the_name_of_a_pod),
                cmocka_unit_test(an_adopted_node_keeps_the_ids_that_its_template_omits),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
