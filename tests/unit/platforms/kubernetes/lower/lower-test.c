/* Parts become the objects of a Kubernetes API, through the front door of both platforms with one:
 * pods, what they are told, and what guards them. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "fixture.h"

#include "kubernetes/lower/lower.h"
#include "model/facts.h"
#include "str.h"
#include "unit/platforms/platform-world.h"

static void a_secret_never_gets_into_a_config_map(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        facts_add_secret(w.facts, "s", "k", "hunter2");
        kube_add_file(&w, "plain", "a=b\n", MR_EFFECT_NONE);
        kube_add_file(&w, "mixed", "password=@{secret:s/k}\n", MR_EFFECT_NONE);
        kube_add_file(&w, "whole", "@{secret:s/k}", MR_EFFECT_NONE);
        kube_must_lower(&w);
        for (size_t i = 0; i < mr_manifests_size(w.out); i++) {
                _cleanup_buf_ MrBuf text = {};
                mr_json_write(mr_manifests_at(w.out, i)->body, 0, &text);
                assert_null(strstr(mr_buf_text(&text), "hunter2"));
        }
        assert_string_equal(kube_text_at(&w, "ConfigMap", "n", "data.plain"), "a=b\n");
        assert_null(kube_text_at(&w, "ConfigMap", "n", "data.mixed"));
        /* What is nothing but a secret is mounted from where it is. */
        const MrManifest *own = kube_find(&w, "Secret", "n-files");
        assert_true(own->is_secret);
        assert_non_null(strstr(own->payload, "password=hunter2"));
        assert_null(strstr(own->payload, "whole"));
        const char *sources = "spec.template.spec.volumes[millrace-node].projected.sources";
        const MrTree *list = mr_tree_find(kube_find(&w, "StatefulSet", "n")->body, sources, false);
        assert_int_equal(mr_tree_size(list), 3);
        assert_string_equal(mr_tree_string(mr_tree_find(mr_tree_at(list, 2), "secret.name", false)),
                            "s");
}

/* Nobody owns it, and so it goes neither with its owner nor by us. */
static void an_authority_may_stay_when_its_cluster_goes(void **state _unused_) {
        for (int stays = 0; stays < 2; stays++) {
                _cleanup_world_ w = kube_world("kubernetes");
                kube_see_host(&w, "{\"live\": true}");
                mr_parts_add(w.parts, (MrPart){.kind = MR_PART_CERTIFICATE,
                                               .certificate = {.name = "ca",
                                                               .outlives = stays,
                                                               .tags = {.stays = stays}}});
                kube_must_lower(&w);
                assert_int_equal(kube_find(&w, SECRET_OBJECT, "ca")->keep, stays);
                assert_int_equal(kube_find(&w, SECRET_OBJECT, "ca-cert")->keep, stays);
        }
}

static void what_is_missing_is_waited_for(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        kube_add_file(&w, "whole", "@{secret:s/k}", MR_EFFECT_RESTART);
        kube_must_lower(&w);
        assert_string_equal(kube_find(&w, "StatefulSet", "n")->pending, "secret s");
        assert_string_equal(kube_fingerprint(&w), "pending");
        assert_null(mr_manifests_node_at(w.out, 0)->fingerprint);
        assert_null(kube_find(&w, "ConfigMap", "n")->pending);
}

static void a_name_too_long_for_its_pod_is_refused(void **state _unused_) {
        static const char name[] =
                "a123456789b123456789c123456789d123456789e123456789f123456789g1-7";
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_error_ MrError err = {};

        assert_int_equal(strlen(name), 64);
        kube_add_node(&w, name);
        assert_true(kube_lower(&w, &err) < 0);
        assert_non_null(strstr(err.message, "63 characters"));
        _cleanup_world_ shorter = kube_world("kubernetes");
        kube_add_node(&shorter, name + 1);
        kube_must_lower(&shorter);
        /* The digits are the start of what sha256sum prints. */
        assert_string_equal(kube_text_at(&shorter, "StatefulSet", name + 1, "metadata.name"),
                            "123456789b123456789c123456789d123456789e1-cf1c3c7e-7");
}

static void only_openshift_has_routes_and_assigns_users(void **state _unused_) {
        static const char user[] = "spec.template.spec.securityContext.runAsUser";
        _cleanup_world_ k = kube_world("kubernetes"), o = kube_world("openshift");
        const char *reason, *message;

        kube_add_node(&k, "n");
        kube_add_service(&k, MR_REACH_INSIDE, MR_ROUTING_ROUTE);
        kube_must_lower(&k);
        assert_null(kube_find(&k, "Route", "c-out-0"));
        assert_int_equal(mr_manifests_warnings(k.out), 1);
        mr_manifests_warning_at(k.out, 0, &reason, &message);
        assert_string_equal(reason, "NoRoutes");
        assert_int_equal(kube_number_at(&k, "StatefulSet", "n", user), 1000);
        kube_add_node(&o, "n");
        kube_add_service(&o, MR_REACH_INSIDE, MR_ROUTING_ROUTE);
        kube_must_lower(&o);
        assert_string_equal(kube_text_at(&o, "Route", "c-out-0", "spec.tls.termination"),
                            "passthrough");
        assert_int_equal(mr_manifests_warnings(o.out), 0);
        assert_int_equal(kube_number_at(&o, "StatefulSet", "n", user), -1);
}

static void a_set_of_one_waits_for_nobody(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        kube_must_lower(&w);
        assert_int_equal(kube_number_at(&w, "StatefulSet", "n", "spec.replicas"), 1);
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", "spec.updateStrategy.type"),
                            "OnDelete");
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", "spec.podManagementPolicy"),
                            "Parallel");
        /* Without rights and without a way to get them. */
        const MrTree *container = mr_tree_find(kube_find(&w, "StatefulSet", "n")->body,
                                               "spec.template.spec.containers[0]", false);
        assert_false(mr_tree_get_bool(mr_tree_get(container, "securityContext"),
                                      "allowPrivilegeEscalation", true));
        assert_int_equal(mr_tree_int(mr_tree_find(container, "ports[0].containerPort", false), 0),
                         9094);
}

static void quantities_are_written_short(void **state _unused_) {
        static const struct {
                uint64_t bytes;
                const char *text;
        } cases[] = {{UINT64_C(100) << 30, "100Gi"},
                     {UINT64_C(1) << 40, "1Ti"},
                     {UINT64_C(5000000000), "5G"},
                     {UINT64_C(100000000000), "100G"},
                     {1025, "1025"}};

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_world_ w = kube_world("kubernetes");
                mr_parts_add(w.parts, (MrPart){.kind = MR_PART_VOLUME,
                                               .volume = {.node = "n",
                                                          .name = "data",
                                                          .claim = "data-n",
                                                          .role = "db",
                                                          .size = cases[i].bytes}});
                kube_must_lower(&w);
                assert_string_equal(kube_text_at(&w, "PersistentVolumeClaim", "data-n",
                                                 "spec.resources.requests.storage"),
                                    cases[i].text);
                /* Data stays unless its deletion was asked for. */
                assert_true(kube_find(&w, "PersistentVolumeClaim", "data-n")->keep);
        }
}

/* On a pod they say what it is, on a claim what its user says. */
static void common_names_in_a_template(void **state _unused_) {
        static const char json[] = "{\"metadata\": {\"labels\": {\"app.kubernetes.io/name\": "
                                   "\"mine\", \"app.kubernetes.io/managed-by\": \"me\", \"a\": "
                                   "\"b\"}}}";
        _cleanup_(mr_tree_freep) MrTree *template = NULL;
        _cleanup_(mr_tree_freep) MrTree *pod = mr_tree_new_map(), *claim = mr_tree_new_map();

        assert_int_equal(mr_json_read(json, strlen(json), "template", &template, NULL), 0);
        const MrTags tags = {.component = "db", .template = template};
        object_set_tags(NULL, pod, &tags);
        object_set_tags(NULL, claim, &tags);
        object_set_common(claim, &tags, COMMON_LABELS);
        const MrTree *of_pod = mr_tree_get(pod, "labels"), *of_claim = mr_tree_get(claim, "labels");
        assert_string_equal(mr_tree_get_string(of_pod, "a"), "b");
        assert_string_equal(mr_tree_get_string(of_pod, "app.kubernetes.io/name"), "db");
        assert_string_equal(mr_tree_get_string(of_claim, "app.kubernetes.io/name"), "mine");
        assert_string_equal(mr_tree_get_string(of_claim, "app.kubernetes.io/managed-by"),
                            "millrace");
}

static void nodes_are_told_the_way_out(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep) MrTree *own =
                kube_json("{\"env\": [{\"name\": \"NO_PROXY\", \"value\": \"mine\"}]}");

        kube_add_node(&w, "n");
        kube_see_host(&w, "{\"proxies\": {\"HTTPS_PROXY\": \"http://p\", \"NO_PROXY\": \"all\"}}");
        mr_parts_edit(w.parts, 0)->workload.container = own;
        kube_must_lower(&w);
        assert_string_equal(
                kube_text_at(&w, "StatefulSet", "n", CONTAINER "env[HTTPS_PROXY].value"),
                "http://p");
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", CONTAINER "env[NO_PROXY].value"),
                            "mine");
        assert_null(
                mr_tree_find(kube_find(&w, "StatefulSet", "n")->body, CONTAINER "env[2]", false));
        const char *launch = kube_text_at(&w, "ConfigMap", "n", "data.launch");
        assert_non_null(strstr(launch, "\nenvironment NO_PROXY\nenvironment HTTPS_PROXY\n"));
}

#define SPREAD "spec.template.spec.topologySpreadConstraints"

static void nodes_of_a_group_are_kept_apart(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep) MrTree *asked = NULL;

        kube_add_node(&w, "n");
        kube_must_lower(&w);
        assert_null(mr_tree_find(kube_find(&w, "StatefulSet", "n")->body, SPREAD, false));
        MrGuard guard = {.group = "c-db", .max_unavailable = 1};
        mr_pairs_set(mr_parts_arena(w.parts), &guard.selector, "group", "c-db");
        mr_parts_add(w.parts, (MrPart){.kind = MR_PART_GUARD, .guard = guard});
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", SPREAD "[0].topologyKey"),
                            "kubernetes.io/hostname");
        assert_string_equal(
                kube_text_at(&w, "StatefulSet", "n", SPREAD "[0].labelSelector.matchLabels.group"),
                "c-db");
        static const char mine[] = "{\"topologySpreadConstraints\": [{\"topologyKey\": \"mine\"}]}";
        assert_int_equal(mr_json_read(mine, strlen(mine), NULL, &asked, NULL), 0);
        mr_parts_edit(w.parts, 0)->workload.pod = asked;
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", SPREAD "[0].topologyKey"), "mine");
        assert_null(mr_tree_find(kube_find(&w, "StatefulSet", "n")->body, SPREAD "[1]", false));
}

/* The collector would not ask whether its nodes can be spared. */
static void a_part_that_is_deleted_takes_nothing_with_it(void **state _unused_) {
        static const MrKind pools = {.name = "Pool"}, clusters = {.name = "Cluster"};
        const MrResource pool = {.kind = &pools, .api_version = "v1", .name = "p", .uid = "1"},
                         cluster = {
                                 .kind = &clusters, .api_version = "v1", .name = "c", .uid = "2"};
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        mr_parts_edit(w.parts, 0)->workload.tags = (MrTags){.owner = &pool, .whole = &cluster};
        kube_must_lower(&w);
        assert_string_equal(
                kube_text_at(&w, "StatefulSet", "n", "metadata.ownerReferences[0].kind"),
                "Cluster");
        assert_null(mr_tree_find(kube_find(&w, "StatefulSet", "n")->body,
                                 "metadata.ownerReferences[1]", false));
}

#define SECURITY "spec.template.spec.securityContext"

static void a_template_adds_to_what_a_namespace_may_insist_on(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep) MrTree *disks =
                kube_json("{\"securityContext\": {\"fsGroup\": 0, \"runAsUser\": 1001}}");
        _cleanup_(mr_tree_freep) MrTree *root =
                kube_json("{\"securityContext\": {\"runAsUser\": 0}}");

        kube_add_node(&w, "n");
        mr_parts_edit(w.parts, 0)->workload.pod = disks;
        kube_must_lower(&w);
        assert_int_equal(kube_number_at(&w, "StatefulSet", "n", SECURITY ".fsGroup"), 0);
        assert_int_equal(kube_number_at(&w, "StatefulSet", "n", SECURITY ".runAsUser"), 1001);
        assert_int_equal(kube_number_at(&w, "StatefulSet", "n", SECURITY ".runAsGroup"), -1);
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", SECURITY ".seccompProfile.type"),
                            "RuntimeDefault");
        const MrTree *body = kube_find(&w, "StatefulSet", "n")->body;
        assert_true(mr_tree_get_bool(mr_tree_find(body, SECURITY, false), "runAsNonRoot", false));
        mr_parts_edit(w.parts, 0)->workload.pod = root;
        kube_must_lower(&w);
        body = kube_find(&w, "StatefulSet", "n")->body;
        assert_null(mr_tree_find(body, SECURITY ".runAsNonRoot", false));
}

static void policies_and_budgets_are_made_unless_switched_off(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        mr_parts_add(w.parts, (MrPart){.kind = MR_PART_GUARD, .guard = {.group = "c-db"}});
        mr_parts_add(w.parts, (MrPart){.kind = MR_PART_FIREWALL, .firewall = {.name = "c-net"}});
        kube_must_lower(&w);
        assert_non_null(kube_find(&w, "PodDisruptionBudget", "c-db"));
        assert_non_null(kube_find(&w, "NetworkPolicy", "c-net"));
        kube_see_host(&w, "{\"disruption_budgets\": false}");
        kube_must_lower(&w);
        assert_null(kube_find(&w, "PodDisruptionBudget", "c-db"));
        assert_non_null(kube_find(&w, "NetworkPolicy", "c-net"));
        kube_see_host(&w, "{\"network_policies\": false}");
        kube_must_lower(&w);
        assert_non_null(kube_find(&w, "PodDisruptionBudget", "c-db"));
        assert_null(kube_find(&w, "NetworkPolicy", "c-net"));
}

static void outside_of_a_pod_a_cluster_has_to_be_named(void **state _unused_) {
        const MrPlugin *platform = platform_load("kubernetes");
        _cleanup_error_ MrError err = {};
        MrPlatformArgs args = {};
        MrPlatform *opened;

        assert_int_equal(unsetenv("KUBERNETES_SERVICE_HOST"), 0);
        assert_int_equal(platform->platform->open(platform->platform, &args, &opened, &err),
                         -EINVAL);
        assert_string_equal(err.path, "platform_config.kubeconfig");
}

static void an_unknown_setting_is_refused(void **state _unused_) {
        const MrPlugin *platform = platform_load("openshift");
        _cleanup_(mr_tree_freep) MrTree *config = mr_tree_new_map();
        _cleanup_error_ MrError err = {};
        MrPlatformArgs args = {.config = config};
        MrPlatform *opened;

        mr_tree_set_string(config, "kubeconfg", "/x");
        assert_int_equal(platform->platform->open(platform->platform, &args, &opened, &err),
                         -EINVAL);
        assert_string_equal(err.path, "platform_config.kubeconfg");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(common_names_in_a_template),
                cmocka_unit_test(nodes_are_told_the_way_out),
                cmocka_unit_test(a_part_that_is_deleted_takes_nothing_with_it),
                cmocka_unit_test(a_template_adds_to_what_a_namespace_may_insist_on),
                cmocka_unit_test(nodes_of_a_group_are_kept_apart),
                cmocka_unit_test(policies_and_budgets_are_made_unless_switched_off),
                cmocka_unit_test(a_secret_never_gets_into_a_config_map),
                cmocka_unit_test(an_authority_may_stay_when_its_cluster_goes),
                cmocka_unit_test(what_is_missing_is_waited_for),
                cmocka_unit_test(a_name_too_long_for_its_pod_is_refused),
                cmocka_unit_test(only_openshift_has_routes_and_assigns_users),
                cmocka_unit_test(a_set_of_one_waits_for_nobody),
                cmocka_unit_test(quantities_are_written_short),
                cmocka_unit_test(outside_of_a_pod_a_cluster_has_to_be_named),
                cmocka_unit_test(an_unknown_setting_is_refused),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
