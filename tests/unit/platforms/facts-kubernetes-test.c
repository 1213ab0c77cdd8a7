/* The objects that lowering makes come back as all the facts that safety depends on. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "kubernetes/live.h"
#include "unit/platforms/kubernetes/lower/fixture.h"
#include "vital.h"

/* Adds what an API server and a kubelet would. */
static void put(Cache *cache, const char *kind, const MrTree *body, const char *added) {
        _cleanup_(mr_tree_freep) MrTree
                *patch = kube_json(added),
                *common = kube_json(
                        "{\"metadata\": {\"namespace\": \"ns\", \"uid\": \"u\", "
                        "\"resourceVersion\": \"1\", \"labels\": {\"app.kubernetes.io/instance\": "
                        "\"c\"}, \"managedFields\": [{\"manager\": \"millrace\", \"operation\": "
                        "\"Apply\", \"fieldsV1\": {\"f:metadata\": {\"f:labels\": {}}}}]}}");
        _cleanup_(mr_tree_freep) MrTree *object =
                mr_tree_merge_patch(mr_tree_merge_patch(mr_tree_copy(body), common), patch);

        cache_put(cache, api_kind_of_manifest(kind), object);
}

static void kubernetes_reports_every_fact_that_safety_depends_on(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};
        MrWorkload workload = {.node = "n",
                               .role = "db",
                               .group = "c-db",
                               .software = "db",
                               .version = "1.0.0",
                               .main_class = "a.Main",
                               .service = "c-nodes"};
        const MrVolume volume = {.node = "n",
                                 .name = "data",
                                 .claim = "data-n",
                                 .cluster = "ns/c",
                                 .cluster_id = "id",
                                 .role = "db",
                                 .quorum = "q",
                                 .marker = "m",
                                 .size = 1 << 30};

        mr_pairs_set(mr_parts_arena(w.parts), &workload.settings, "a", "b");
        mr_parts_add(w.parts, (MrPart){.kind = MR_PART_WORKLOAD, .workload = workload});
        mr_parts_add(w.parts, (MrPart){.kind = MR_PART_VOLUME, .volume = volume});
        kube_must_lower(&w);
        const MrTree *set = kube_find(&w, "StatefulSet", "n")->body;
        put(&cache, "StatefulSet", set, "{\"spec\": {\"replicas\": 1}}");
        put(&cache, "PersistentVolumeClaim", kube_find(&w, "PersistentVolumeClaim", "data-n")->body,
            "{\"status\": {\"capacity\": {\"storage\": \"1Gi\"}}}");
        put(&cache, "Pod", mr_tree_find(set, "spec.template", false),
            "{\"metadata\": {\"name\": \"n-0\", \"ownerReferences\": [{\"kind\": \"StatefulSet\", "
            "\"name\": \"n\", \"controller\": true}]}, \"status\": {\"podIP\": \"192.0.2.1\", "
            "\"conditions\": [{\"type\": \"Ready\", \"status\": \"True\", \"lastTransitionTime\": "
            "\"2026-01-02T03:04:05Z\"}]}}");
        observation_update(&cache, NULL, &seen);
        assert_all_vital(seen.nodes, seen.claims);
        assert_true(mr_environment_read(seen.host).has_services);
        assert_true(mr_environment_read(seen.host).stores_secrets);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(kubernetes_reports_every_fact_that_safety_depends_on),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
