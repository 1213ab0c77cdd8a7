/* What nodes store: volumes and claims as objects of a Kubernetes API. */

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
#include "kubernetes/observe/reader.h"
#include "model/facts.h"
#include "str.h"
#include "unit/platforms/platform-world.h"

static void volumes_differ_from_node_to_node(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep) MrTree *pod = kube_json(
                "{\"templatedVolumes\": [{\"name\": \"keys\", \"secret\": {\"secretName\": "
                "\"s-{nodeId}\", \"defaultMode\": 256, \"items\": [{\"key\": "
                "\"{nodePodName}.key\", \"path\": \"{nodeID}\"}]}}]}");

        kube_add_node(&w, "n");
        mr_parts_edit(w.parts, 0)->workload.pod = pod;
        mr_parts_edit(w.parts, 0)->workload.node_id = 7;
        kube_must_lower(&w);
#define KEYS "spec.template.spec.volumes[keys].secret."
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", KEYS "secretName"), "s-7");
        assert_int_equal(kube_number_at(&w, "StatefulSet", "n", KEYS "defaultMode"), 256);
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", KEYS "items[0].key"), "n.key");
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", KEYS "items[0].path"), "{nodeID}");
        assert_int_equal(mr_manifests_warnings(w.out), 0);
}

static void assert_size_warning(KubeWorld *w, const char *claim, const char *text) {
        _cleanup_free_ char *text_of_claims = mr_strf("{\"ns/data-n\": %s}", claim);
        _cleanup_(mr_tree_freep) MrTree *claims = kube_json(text_of_claims);
        const char *reason, *message;

        facts_set_claims(w->facts, "ns", claims);
        kube_must_lower(w);
        assert_int_equal(mr_manifests_warnings(w->out), text != NULL);
        if (!text)
                return;
        mr_manifests_warning_at(w->out, 0, &reason, &message);
        assert_string_equal(reason, "DiskTooSmall");
        if (!strstr(message, text))
                fail_msg("%s is not in %s", text, message);
}

/* That asks for 2Gi. */
static void add_node_with_disk(KubeWorld *w) {
        const MrVolume volume = {
                .node = "n", .name = "data", .claim = "data-n", .size = UINT64_C(2) << 30};

        kube_add_node(w, "n");
        mr_parts_add(w->parts, (MrPart){.kind = MR_PART_VOLUME, .volume = volume});
}

static void a_disk_that_is_smaller_than_asked_for_is_told(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        add_node_with_disk(&w);
        assert_size_warning(&w, "{\"size\": 2147483648}", NULL);
        assert_size_warning(&w, "{\"capacity\": 1073741824}",
                            "data-n asks for 2Gi, but its disk has 1Gi; the expansion is pending");
        kube_see_host(&w, "{\"growths\": {\"ns/data-n\": {\"refused\": \"no room\"}}}");
        assert_size_warning(&w, "{\"capacity\": 1073741824, \"refused\": true}", "no room; lower");
        kube_see_host(&w, "{\"growths\": {\"ns/data-n\": {\"unfinished\": \"bad block\"}}}");
        assert_size_warning(&w, "{\"capacity\": 1073741824}", "does not grow: bad block");
        assert_size_warning(&w, "{\"capacity\": 2147483648}", NULL);
}

/* One that never had any asks for what the spec has: it is made anew. */
static void a_claim_that_has_lost_its_disk_grows_later(void **state _unused_) {
#define ASKED "spec.resources.requests.storage"
        _cleanup_world_ w = kube_world("kubernetes");

        add_node_with_disk(&w);
        assert_size_warning(&w, "{\"size\": 1073741824, \"prepared\": true}", NULL);
        assert_string_equal(kube_text_at(&w, "PersistentVolumeClaim", "data-n", ASKED), "1Gi");
        assert_size_warning(&w, "{\"size\": 1073741824}", NULL);
        assert_string_equal(kube_text_at(&w, "PersistentVolumeClaim", "data-n", ASKED), "2Gi");
        assert_size_warning(&w, "{\"size\": 1073741824, \"capacity\": 1073741824}", "");
        assert_string_equal(kube_text_at(&w, "PersistentVolumeClaim", "data-n", ASKED), "2Gi");
}

static void a_request_is_lowered_only_to_a_size_above_the_capacity(void **state _unused_) {
#define GROWTH(words) "\"growths\": {\"ns/data-n\": {" words "}}"
        static const struct {
                int capacity; /* GiB, of a claim that requests 9 */
                const char *host, *request, *text;
        } cases[] = {
                {1, "{}", "2Gi", "the expansion is pending"},
                {1, "{" GROWTH("\"failed\": \"too large\"") "}", "2Gi", "answers: too large"},
                {1, "{" GROWTH("\"refused\": \"422\"") "}", "2Gi",
                 "of 9Gi: 422; put that size back"},
                {2, "{}", "9Gi", "such as 3Gi"},
                {3, "{}", "9Gi", "such as 4Gi"},
                {2, "{\"lowers_claims\": false}", "9Gi", "put that size back"},
                {8, "{}", "9Gi", "put that size back"},
                {9, "{}", "9Gi", "put that size back"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_world_ w = kube_world("kubernetes");
                _cleanup_free_ char *claims = mr_strf(
                        "{\"ns/data-n\": {\"size\": %lld, \"capacity\": %lld, \"refused\": %s}}",
                        9LL << 30, (long long) cases[i].capacity << 30,
                        strstr(cases[i].host, "refused") ? "true" : "false");
                const char *reason, *message;

                add_node_with_disk(&w);
                kube_see_host(&w, cases[i].host);
                facts_set_claims(w.facts, "ns", w.node = kube_json(claims));
                kube_must_lower(&w);
                assert_string_equal(kube_text_at(&w, "PersistentVolumeClaim", "data-n", ASKED),
                                    cases[i].request);
                mr_manifests_warning_at(w.out, 0, &reason, &message);
                if (!strstr(message, cases[i].text))
                        fail_msg("%s is not in %s", cases[i].text, message);
        }
}

/* The server would refuse it, and all that comes after it. */
static void a_claim_keeps_what_cannot_change(void **state _unused_) {
#define CLASS "spec.storageClassName"
#define SELECTOR "spec.selector.matchLabels.disk"
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep) MrTree *storage = kube_json("{\"selector\": {\"disk\": \"new\"}}"),
                                        *claims = NULL;
        const MrVolume volume = {.node = "n",
                                 .name = "data",
                                 .claim = "data-n",
                                 .size = 1 << 30,
                                 .storage_class = "fast",
                                 .storage = storage};

        kube_add_node(&w, "n");
        mr_parts_add(w.parts, (MrPart){.kind = MR_PART_VOLUME, .volume = volume});
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "PersistentVolumeClaim", "data-n", CLASS), "fast");
        assert_string_equal(kube_text_at(&w, "PersistentVolumeClaim", "data-n", SELECTOR), "new");
        claims = kube_json("{\"ns/data-n\": {\"size\": 1073741824, \"capacity\": 1073741824, "
                           "\"class\": \"default\"}}");
        facts_set_claims(w.facts, "ns", claims);
        kube_must_lower(&w);
        assert_null(kube_text_at(&w, "PersistentVolumeClaim", "data-n", CLASS));
        assert_null(kube_text_at(&w, "PersistentVolumeClaim", "data-n", SELECTOR));
        assert_int_equal(mr_manifests_warnings(w.out), 2);
}

static void a_claim_keeps_the_class_nobody_names_any_more(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep) MrTree *claims =
                kube_json("{\"ns/data-n\": {\"size\": 1073741824, \"capacity\": 1073741824, "
                          "\"class\": \"fast\", \"storage_class\": \"fast\"}}");

        kube_add_node(&w, "n");
        mr_parts_add(w.parts,
                     (MrPart){.kind = MR_PART_VOLUME,
                              .volume = {.node = "n", .claim = "data-n", .size = 1 << 30}});
        facts_set_claims(w.facts, "ns", claims);
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "PersistentVolumeClaim", "data-n", CLASS), "fast");
        assert_int_equal(mr_manifests_warnings(w.out), 0);
}

/* Its class does not exist, and the spec is corrected. */
static void a_claim_that_never_had_a_disk_is_told_and_follows_the_spec(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *claims =
                kube_json("{\"ns/data-n\": {\"size\": 1073741824, \"class\": \"fats\", "
                          "\"storage_class\": \"fats\"}}");
        _cleanup_(mr_tree_freep)
                MrTree *early = kube_json("{\"state\": \"starting\"}"),
                       *late = kube_json("{\"state\": \"starting\", \"since\": -100}");
        const char *reason, *message;
        _cleanup_world_ w = kube_world("kubernetes");

        mr_parts_add(w.parts, (MrPart){.kind = MR_PART_VOLUME,
                                       .volume = {.node = "n",
                                                  .claim = "data-n",
                                                  .size = 1 << 30,
                                                  .storage_class = "fast"}});
        kube_add_node(&w, "n");
        facts_set_claims(w.facts, "ns", claims);
        facts_add_node(w.facts, "n", early);
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "PersistentVolumeClaim", "data-n", CLASS), "fast");
        assert_int_equal(mr_manifests_warnings(w.out), 0);
        assert_int_equal(mr_manifests_find_node(w.out, "n")->restart_sec, 30);

        facts_free(w.facts);
        w.facts = facts_new(1, "kubernetes");
        facts_set_claims(w.facts, "ns", claims);
        facts_add_node(w.facts, "n", late);
        kube_must_lower(&w);
        assert_int_equal(mr_manifests_warnings(w.out), 1);
        mr_manifests_warning_at(w.out, 0, &reason, &message);
        assert_string_equal(reason, "NoDisk");
        assert_non_null(strstr(message, "data-n gets no disk of storage class fats"));
        assert_int_equal(mr_manifests_find_node(w.out, "n")->restart_sec, 0);

        /* No change of the spec helps a restored claim. */
        mr_tree_set_string(mr_tree_at(claims, 0), "source", "pv-1");
        facts_set_claims(w.facts, "ns", claims);
        kube_must_lower(&w);
        mr_manifests_warning_at(w.out, 0, &reason, &message);
        assert_non_null(strstr(message, "data-n waits for the volume or snapshot pv-1"));

        /* The recreated claim gets the full time again. */
        mr_tree_set_int(mr_tree_at(claims, 0), "unbound_since", 1);
        facts_set_claims(w.facts, "ns", claims);
        kube_must_lower(&w);
        assert_int_equal(mr_manifests_warnings(w.out), 0);
}

static void a_claim_with_a_disk_gets_other_attributes(void **state _unused_) {
        static const struct {
                const char *claim, *storage, *attributes;
        } cases[] = {
                {"{}", "{\"volumeAttributesClass\": \"gold\"}", "gold"},
                {"{\"size\": 1}", "{\"volumeAttributesClass\": \"gold\"}", "gold"},
                {"{\"size\": 1, \"prepared\": true}", "{\"volumeAttributesClass\": \"gold\"}",
                 NULL},
                {"{\"size\": 1, \"prepared\": true, \"attributes\": \"tin\"}",
                 "{\"volumeAttributesClass\": \"gold\"}", "tin"},
                {"{\"size\": 1, \"capacity\": 1}", "{\"volumeAttributesClass\": \"gold\"}", "gold"},
                {"{\"size\": 1, \"capacity\": 1, \"attributes\": \"tin\"}", "{}", "tin"},
        };
        _cleanup_world_ w = kube_world("kubernetes");
        const MrVolume volume = {.node = "n", .name = "data", .claim = "data-n", .size = 1};

        kube_add_node(&w, "n");
        mr_parts_add(w.parts, (MrPart){.kind = MR_PART_VOLUME, .volume = volume});
        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_free_ char *text = mr_strf("{\"ns/data-n\": %s}", cases[i].claim);
                _cleanup_(mr_tree_freep) MrTree *storage = kube_json(cases[i].storage),
                                                *claims = kube_json(text);
                mr_parts_edit(w.parts, mr_parts_size(w.parts) - 1)->volume.storage = storage;
                facts_set_claims(w.facts, "ns", claims);
                kube_must_lower(&w);
                const char *attributes = kube_text_at(&w, "PersistentVolumeClaim", "data-n",
                                                      "spec.volumeAttributesClassName");
                if (!mr_streq(attributes, cases[i].attributes))
                        fail_msg("%zu: %s", i, attributes ? attributes : "none");
        }
}

static void storage_of_the_machine_is_passed_on(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep) MrTree *resources =
                kube_json("{\"limits\": {\"ephemeral-storage\": \"2Gi\", \"memory\": \"9Gi\"}}");

        kube_add_node(&w, "n");
        mr_parts_edit(w.parts, 0)->workload.resources = resources;
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n",
                                         CONTAINER "resources.limits.ephemeral-storage"),
                            "2Gi");
        assert_null(kube_text_at(&w, "StatefulSet", "n", CONTAINER "resources.limits.memory"));
}

static void the_advice_for_a_lost_disk_is_an_annotation(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep) MrTree *claims =
                kube_json("{\"ns/data-n\": {\"prepared\": true, \"lost\": true}}");

        add_node_with_disk(&w);
        facts_set_claims(w.facts, "ns", claims);
        kube_must_lower(&w);
        const MrManifest *claim = mr_manifests_find(w.out, "PersistentVolumeClaim", "ns", "data-n");
        assert_non_null(strstr(claim->pending, "StatefulSet n with strimzi.io/delete-pod-and-pvc"));
        assert_null(strstr(claim->pending, "millctl"));
        /* The annotation makes this request. */
        facts_remember(w.facts, "discard/ns/n", "");
        kube_must_lower(&w);
        assert_null(mr_manifests_find(w.out, "PersistentVolumeClaim", "ns", "data-n")->pending);
}

static void each_quorum_needs_the_volumes_of_its_own_majority(void **state _unused_) {
        static const char *const nodes[] = {"a", "b", "c"};
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep) MrTree *claims =
                kube_json("{\"ns/a\": {\"prepared\": true, \"quorum\": \"q\"},"
                          " \"ns/b\": {\"prepared\": true, \"quorum\": \"q\"}}");
        const char *reason, *message;
        size_t last = 0;

        for (size_t i = 0; i < MR_ELEMENTS(nodes); i++) {
                const MrVolume volume = {.node = nodes[i],
                                         .name = "data",
                                         .claim = nodes[i],
                                         .size = 1,
                                         .marker = "m"};
                last = mr_parts_size(w.parts);
                kube_add_node(&w, nodes[i]);
                mr_parts_edit(w.parts, last)->workload.votes = true;
                mr_parts_add(w.parts, (MrPart){.kind = MR_PART_VOLUME, .volume = volume});
        }
        kube_see_host(&w, "{\"readers\": {\"ns/a\": {\"state\": \"done\"}}}");
        facts_set_claims(w.facts, "ns", claims);
        kube_must_lower(&w);
        assert_int_equal(mr_manifests_warnings(w.out), 0);

        mr_parts_edit(w.parts, last)->workload.role = "other";
        kube_must_lower(&w);
        assert_int_equal(mr_manifests_warnings(w.out), 1);
        mr_manifests_warning_at(w.out, 0, &reason, &message);
        assert_non_null(strstr(message, "only 0 of 1 voters have their data"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(volumes_differ_from_node_to_node),
                cmocka_unit_test(a_disk_that_is_smaller_than_asked_for_is_told),
                cmocka_unit_test(a_claim_that_has_lost_its_disk_grows_later),
                cmocka_unit_test(a_request_is_lowered_only_to_a_size_above_the_capacity),
                cmocka_unit_test(a_claim_keeps_what_cannot_change),
                cmocka_unit_test(a_claim_keeps_the_class_nobody_names_any_more),
                cmocka_unit_test(a_claim_that_never_had_a_disk_is_told_and_follows_the_spec),
                cmocka_unit_test(a_claim_with_a_disk_gets_other_attributes),
                cmocka_unit_test(each_quorum_needs_the_volumes_of_its_own_majority),
                cmocka_unit_test(storage_of_the_machine_is_passed_on),
                cmocka_unit_test(the_advice_for_a_lost_disk_is_an_annotation),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
