/* Which changes are a reason to restart a node: those of its fingerprint. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "fixture.h"
#include "model/facts.h"

static void only_what_needs_a_restart_changes_the_fingerprint(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        MrPart *soft = kube_add_file(&w, "soft", "1", MR_EFFECT_NONE),
               *hard = kube_add_file(&w, "hard", "1", MR_EFFECT_RESTART);
        kube_must_lower(&w);
        _cleanup_free_ char *first = mr_strdup(kube_fingerprint(&w));
        soft->file.content = "2";
        kube_must_lower(&w);
        assert_string_equal(kube_fingerprint(&w), first);
        assert_string_equal(mr_manifests_node_at(w.out, 0)->fingerprint, first);
        hard->file.content = "2";
        kube_must_lower(&w);
        _cleanup_free_ char *second = mr_strdup(kube_fingerprint(&w));
        assert_string_not_equal(second, first);
        /* Static settings stand in files that need none. */
        MrPart *node = mr_parts_edit(w.parts, 0);
        mr_pairs_set(mr_parts_arena(w.parts), &node->workload.settings, "a", "b");
        kube_must_lower(&w);
        _cleanup_free_ char *third = mr_strdup(kube_fingerprint(&w));
        assert_string_not_equal(third, second);
        /* What is only to be known later is found beside them. */
        mr_pairs_set(mr_parts_arena(w.parts), &node->workload.notes, "c", "d");
        kube_must_lower(&w);
        assert_string_equal(kube_fingerprint(&w), third);
        assert_string_equal(
                kube_text_at(&w, "StatefulSet", "n",
                             "spec.template.metadata.annotations[\"millrace.io/settings\"]"),
                "{\"a\":\"b\",\"c\":\"d\"}");
}

/* The facts refer to what was observed, so that stays until the next look. */
static void see_pod(KubeWorld *w, const char *running, MrTree *take_object, const char *unresized) {
        facts_free(w->facts);
        w->facts = facts_new(1, w->platform->name);
        facts_set_host(w->facts, w->host);
        mr_tree_free(w->node);
        w->node = mr_tree_new_map();
        mr_tree_set_string(w->node, "state", "running");
        mr_tree_set_string(w->node, "fingerprint", running);
        mr_tree_set_string(w->node, "unresized", unresized);
        mr_tree_set(w->node, "object", take_object);
        facts_add_node(w->facts, "n", w->node);
}

static void see_unresized(KubeWorld *w, const char *running, const char *unresized) {
        see_pod(w, running, mr_tree_new_map(), unresized);
}

static const MrManifest *see_running(KubeWorld *w, const char *running) {
        see_unresized(w, running, NULL);
        kube_must_lower(w);
        return kube_find(w, "Pod", "n-0");
}

static const char *annotation_of(const MrManifest *pod, const char *name) {
        return mr_tree_get_string(mr_tree_get(pod->body, "annotations"), name);
}

static const char *wanted_fingerprint(const KubeWorld *w) {
        return mr_manifests_node_at(w->out, 0)->fingerprint;
}

/* Where the cluster can do it. Java learns the size of its heap when it starts. */
static void other_sizes_are_no_reason_to_restart(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        MrWorkload *workload = &mr_parts_edit(w.parts, 0)->workload;
        workload->memory_limit = UINT64_C(2) << 30;
        workload->cpu_request = 500;
        workload->heap_bytes = UINT64_C(1) << 30;
        kube_must_lower(&w);
        assert_string_equal(wanted_fingerprint(&w), kube_fingerprint(&w));
        _cleanup_free_ char *former = mr_strdup(kube_fingerprint(&w));
        assert_non_null(strstr(former, " cpu_request=500m memory_limit=2Gi"));
        workload->memory_limit = UINT64_C(3) << 30;
        assert_null(see_running(&w, former));
        assert_string_equal(wanted_fingerprint(&w), kube_fingerprint(&w));
        kube_see_host(&w, "{\"resizes\": true}");
        const MrManifest *pod = see_running(&w, former);
        assert_string_equal(mr_tree_get_string(pod->body, "memory_limit"), "3Gi");
        assert_string_equal(annotation_of(pod, "millrace.io/fingerprint"), kube_fingerprint(&w));
        assert_string_equal(wanted_fingerprint(&w), former);
        /* Nor when it was refused, or something else differs, too. */
        see_unresized(&w, former, NULL);
        mr_tree_set_bool(w.node, "fixed_limits", true);
        kube_must_lower(&w);
        assert_null(kube_find(&w, "Pod", "n-0"));
        assert_string_equal(wanted_fingerprint(&w), kube_fingerprint(&w));
        workload->heap_bytes = 0;
        assert_null(see_running(&w, former));
        workload->heap_bytes = 1;
        workload->cpu_request = 0;
        see_running(&w, former);
        assert_string_equal(wanted_fingerprint(&w), kube_fingerprint(&w));
        workload->cpu_request = 500;
        assert_non_null(see_running(&w, former));
        workload->stop_timeout_sec = 31;
        see_running(&w, former);
        assert_string_equal(wanted_fingerprint(&w), kube_fingerprint(&w));
}

static void a_running_pod_first_gets_only_what_is_higher(void **state _unused_) {
        static const struct {
                uint64_t cpu_limit, memory_gib, heap_bytes;
                const char *sizes; /* of the running pod */
                bool restarts, holds_template;
        } edits[] = {
                {500, 1, 1, " cpu_limit=500m cpu_request=10m memory_limit=2Gi", false, true},
                {0, 2, 1, " cpu_limit=1000 cpu_request=10m memory_limit=2Gi", true, true},
                {20, 0, 1, " cpu_limit=20m cpu_request=10m memory_limit=64Ti", true, true},
                {500, 0, 1, " cpu_limit=500m cpu_request=10m memory_limit=64Ti", true, true},
                {500, 3, 0, " cpu_limit=500m cpu_request=10m memory_limit=2Gi", true, true},
                {500, 2, 0, " cpu_limit=500m cpu_request=10m memory_limit=2Gi", false, false},
        };
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        kube_see_host(&w, "{\"resizes\": true}");
        MrWorkload *workload = &mr_parts_edit(w.parts, 0)->workload;
        workload->cpu_limit = 20;
        workload->cpu_request = 10;
        workload->memory_limit = UINT64_C(2) << 30;
        kube_must_lower(&w);
        _cleanup_free_ char *former = mr_strdup(kube_fingerprint(&w));
        for (size_t i = 0; i < MR_ELEMENTS(edits); i++) {
                workload->cpu_limit = edits[i].cpu_limit;
                workload->memory_limit = edits[i].memory_gib << 30;
                workload->heap_bytes = edits[i].heap_bytes;
                const char *own = annotation_of(see_running(&w, former), "millrace.io/fingerprint");
                assert_string_equal(strchr(own, ' '), edits[i].sizes);
                assert_int_equal(strcmp(wanted_fingerprint(&w), former) != 0, edits[i].restarts);
                assert_int_equal(kube_find(&w, "StatefulSet", "n")->restarts,
                                 edits[i].holds_template);
        }
        see_unresized(&w, former, NULL);
        mr_tree_set_bool(w.node, "fixed_limits", true);
        kube_must_lower(&w);
        assert_null(kube_find(&w, "Pod", "n-0"));
}

/* The server refuses that, and whatever comes after it would wait for ever. */
static void the_quality_of_a_pod_stays_while_it_runs(void **state _unused_) {
        static const struct {
                uint64_t cpu_limit, cpu_request, memory_limit;
                bool changes;
        } sizes[] = {
                {0, 0, 0, false},     {0, 500, 0, false}, {0, 600, 0, true},   {500, 500, 0, true},
                {500, 500, 1, false}, {600, 0, 2, true},  {600, 600, 2, true}, {600, 500, 2, false},
        };
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_free_ char *former = NULL;

        kube_add_node(&w, "n");
        kube_see_host(&w, "{\"resizes\": true}");
        MrWorkload *workload = &mr_parts_edit(w.parts, 0)->workload;
        workload->heap_bytes = 1;
        for (size_t i = 0; i < MR_ELEMENTS(sizes); i++) {
                workload->cpu_limit = sizes[i].cpu_limit;
                workload->cpu_request = sizes[i].cpu_request;
                workload->memory_limit = sizes[i].memory_limit << 30;
                const MrManifest *pod = see_running(&w, former);
                assert_int_equal(pod != NULL, sizes[i].changes);
                /* Its set first: by that is known what to do when this is refused. */
                if (pod)
                        assert_true(pod->rank > kube_find(&w, "StatefulSet", "n")->rank);
                free(former);
                former = mr_strdup(kube_fingerprint(&w));
        }
}

static const MrNodeWanted *node_of(KubeWorld *w) {
        kube_must_lower(w);
        return mr_manifests_node_at(w->out, 0);
}

/* It may find a machine that has room, unless it is to wait for that. */
static void a_node_that_does_not_get_its_sizes_restarts(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");
        const char *reason, *message;

        kube_add_node(&w, "n");
        kube_must_lower(&w);
        _cleanup_free_ char *same = mr_strdup(kube_fingerprint(&w));
        see_unresized(&w, same, "Deferred: no room");
        assert_non_null(strstr(node_of(&w)->restart, "Deferred"));
        assert_int_equal(mr_manifests_warnings(w.out), 0);
        mr_parts_edit(w.parts, 0)->workload.waits_for_room = true;
        assert_null(node_of(&w)->restart);
        assert_int_equal(mr_manifests_warnings(w.out), 1);
        mr_manifests_warning_at(w.out, 0, &reason, &message);
        assert_string_equal(reason, "ResizeDeferred");
        see_unresized(&w, same, "Infeasible");
        assert_non_null(strstr(node_of(&w)->restart, "Infeasible"));
        /* What is to be other sizes again is asked for first. */
        see_unresized(&w, "other", "Infeasible");
        assert_null(node_of(&w)->restart);
}

static void a_pod_is_not_resized_before_a_machine_has_admitted_it(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        kube_see_host(&w, "{\"resizes\": true}");
        mr_parts_edit(w.parts, 0)->workload.cpu_request = 10;
        kube_must_lower(&w);
        _cleanup_free_ char *former = mr_strdup(kube_fingerprint(&w));
        mr_parts_edit(w.parts, 0)->workload.cpu_request = 64000;
        for (int is_admitted = 0; is_admitted < 2; is_admitted++) {
                see_unresized(&w, former, NULL);
                mr_tree_set_string(w.node, "state", "starting");
                if (is_admitted)
                        mr_tree_need_map(w.node, "granted");
                kube_must_lower(&w);
                assert_int_equal(kube_find(&w, "Pod", "n-0") != NULL, is_admitted);
                assert_string_equal(wanted_fingerprint(&w), former);
        }
}

static void an_upgrade_restarts_no_pod_for_its_init_containers(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep) MrTree *asked =
                kube_json("{\"env\": [{\"name\": \"A\", \"value\": \"1\"}, {\"name\": \"B\", "
                          "\"value\": \"\"}], "
                          "\"volumeMounts\": [{\"name\": \"v\", \"mountPath\": \"/v\", "
                          "\"readOnly\": false}]}");

        kube_add_node(&w, "n");
        kube_must_lower(&w);
        _cleanup_free_ char *
                former = mr_strdup(kube_fingerprint(&w)),
               *host = mr_strf("{\"sets\": {\"ns/n\": {\"fingerprint\": \"%s\", \"init\": {"
                               "\"env\": [{\"name\": \"B\"}, {\"name\": \"A\", \"value\": \"1\"}], "
                               "\"volumeMounts\": [{\"name\": \"v\", \"mountPath\": \"/v\"}]}}}}",
                               former);
        mr_parts_edit(w.parts, 0)->workload.init = asked;
        kube_see_host(&w, host);
        kube_must_lower(&w);
        assert_string_equal(kube_fingerprint(&w), former);
        mr_tree_set_string(mr_tree_find(asked, "env[0]", false), "value", "2");
        kube_must_lower(&w);
        assert_string_not_equal(kube_fingerprint(&w), former);
}

/* Services find a node by its labels, and so does its set. */
static void what_others_take_from_a_pod_comes_back(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        mr_pairs_set(mr_parts_arena(w.parts), &mr_parts_edit(w.parts, 0)->workload.pod_tags.labels,
                     "node", "n");
        kube_must_lower(&w);
        _cleanup_free_ char *same = mr_strdup(kube_fingerprint(&w));
        see_pod(&w, same,
                kube_json("{\"labels\": {\"node\": \"other\", \"team\": \"red\"}, \"annotations\": "
                          "{\"millrace.io/version\": \"0.9.0\"}, \"memory_limit\": \"2Gi\"}"),
                NULL);
        kube_must_lower(&w);
        const MrManifest *pod = kube_find(&w, "Pod", "n-0");
        const MrTree *labels = mr_tree_get(pod->body, "labels");
        assert_string_equal(mr_tree_get_string(labels, "node"), "n");
        assert_string_equal(mr_tree_get_string(labels, "app.kubernetes.io/managed-by"), "millrace");
        assert_string_equal(mr_tree_get_string(labels, "team"), "red");
        assert_string_equal(annotation_of(pod, "millrace.io/version"), "0.9.0");
        assert_string_equal(annotation_of(pod, "millrace.io/fingerprint"), same);
        assert_string_equal(wanted_fingerprint(&w), same);
        assert_null(mr_manifests_node_at(w.out, 0)->restart);
        /* As it is then nothing is missing; and another pod will have all of it. */
        see_pod(&w, same, mr_tree_copy(pod->body), NULL);
        kube_must_lower(&w);
        assert_null(kube_find(&w, "Pod", "n-0"));
        assert_null(see_running(&w, "another"));
}

static void a_node_with_another_image_restarts(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        kube_must_lower(&w);
        _cleanup_free_ char *same = mr_strdup(kube_fingerprint(&w));
        see_pod(&w, same, kube_json("{\"image\": \"r/evil:1\"}"), NULL);
        assert_string_equal(node_of(&w)->restart,
                            "another client has given its container the image r/evil:1");
        /* It was put back by hand. */
        see_pod(&w, same, kube_json("{\"image\": \"apache/kafka:1.0.0\"}"), NULL);
        assert_null(node_of(&w)->restart);
}

/* Some file systems grow only when they are mounted. */
static void a_node_whose_disk_has_grown_restarts_in_the_end(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep) MrTree *claims = kube_json("{\"ns/data-n\": {\"growing\": 21}}"),
                                        *others = kube_json("{\"ns/data-n\": {}}");

        kube_add_node(&w, "n");
        mr_parts_add(w.parts, (MrPart){.kind = MR_PART_VOLUME,
                                       .volume = {.node = "n", .name = "data", .claim = "data-n"}});
        kube_must_lower(&w);
        _cleanup_free_ char *same = mr_strdup(kube_fingerprint(&w));
        see_unresized(&w, same, NULL);
        facts_set_claims(w.facts, "ns", claims);
        assert_string_equal(node_of(&w)->restart, "the file system of data-n grows when it starts");
        assert_int_equal(node_of(&w)->restart_sec, 170);
        facts_set_claims(w.facts, "ns", others);
        assert_null(node_of(&w)->restart);
}

static void another_launcher_is_no_reason_to_restart(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        kube_must_lower(&w);
        _cleanup_free_ char *first = mr_strdup(kube_fingerprint(&w));
        kube_see_host(&w, "{\"launcher_image\": \"r/l:2\", \"launcher_arch\": \"arm64\"}");
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n",
                                         "spec.template.spec.nodeSelector[\"kubernetes.io/arch\"]")
                                    ?: "",
                            "arm64");
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", INIT "image"), "r/l:2");
        assert_string_equal(kube_fingerprint(&w), first);
}

#define EVICTABLE "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes"

static void a_running_pod_is_marked_for_the_autoscaler_without_a_restart(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        kube_must_lower(&w);
        _cleanup_free_ char *same = mr_strdup(kube_fingerprint(&w));
        assert_string_equal(annotation_of(see_running(&w, same), EVICTABLE) ?: "", "millrace-run");
        assert_string_equal(wanted_fingerprint(&w), same);
}

static void the_long_default_for_a_stop_restarts_no_pod(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        MrWorkload *workload = &mr_parts_edit(w.parts, 0)->workload;
        mr_strings_add(mr_parts_arena(w.parts), &workload->duties, "data");
        workload->stop_timeout_sec = 300;
        kube_must_lower(&w);
        _cleanup_free_ char *former = mr_strdup(kube_fingerprint(&w));
        workload->stop_timeout_sec = 900;
        kube_must_lower(&w);
        assert_string_equal(kube_fingerprint(&w), former);
        const MrTree *pod =
                mr_tree_find(kube_find(&w, "StatefulSet", "n")->body, "spec.template.spec", false);
        assert_int_equal(mr_tree_get_int(pod, "terminationGracePeriodSeconds", 0), 900);
}

#define RESTORED "velero.io/restore-name"
#define LABEL(key) "spec.template.metadata.labels[\"" key "\"]"

static void the_labels_of_a_backup_restart_no_node(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");
        MrResource owner = {};
        MrArena *arena = mr_parts_arena(w.parts);

        kube_add_node(&w, "n");
        MrTags *tags = &mr_parts_edit(w.parts, 0)->workload.pod_tags;
        /* As release 0.6 has labelled the pod. */
        mr_pairs_set(arena, &tags->labels, RESTORED, "first");
        kube_must_lower(&w);
        _cleanup_free_ char *former = mr_strdup(kube_fingerprint(&w));
        *tags = (MrTags){.owner = &owner};
        kube_must_lower(&w);
        _cleanup_free_ char *plain = mr_strdup(kube_fingerprint(&w));
        assert_string_not_equal(former, plain);

        see_pod(&w, former, kube_json("{\"labels\": {\"" RESTORED "\": \"first\"}}"), NULL);
        kube_must_lower(&w);
        assert_string_equal(wanted_fingerprint(&w), former);
        mr_pairs_set(arena, &owner.labels, RESTORED, "first");
        mr_pairs_set(arena, &owner.labels, "argocd.argoproj.io/instance", "a");
        (void) see_running(&w, former);
        assert_string_equal(wanted_fingerprint(&w), former);

        mr_pairs_set(arena, &owner.labels, "velero.io/exclude-from-backup", "true");
        (void) see_running(&w, plain);
        assert_string_equal(wanted_fingerprint(&w), plain);
        assert_null(kube_text_at(&w, "StatefulSet", "n", LABEL(RESTORED)));
        assert_non_null(
                kube_text_at(&w, "StatefulSet", "n", LABEL("velero.io/exclude-from-backup")));
}

/* Release 0.8 could not use a lookahead, and so inherited the label. */
static void a_pattern_that_now_excludes_a_label_restarts_no_node(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");
        MrResource owner = {};

        kube_add_node(&w, "n");
        mr_pairs_set(mr_parts_arena(w.parts), &owner.labels, "cost", "a");
        mr_pairs_set(mr_parts_arena(w.parts), &owner.labels, "team", "b");
        mr_pairs_set(mr_parts_arena(w.parts), &owner.labels, "argocd.argoproj.io/instance", "c");
        mr_parts_edit(w.parts, 0)->workload.pod_tags.owner = &owner;
        kube_must_lower(&w);
        _cleanup_free_ char *former = mr_strdup(kube_fingerprint(&w));
        kube_see_host(&w, "{\"labels_exclusion\": \"(?!team).*\"}");
        (void) see_running(&w, former);
        assert_string_equal(wanted_fingerprint(&w), former);
        assert_null(kube_text_at(&w, "StatefulSet", "n", LABEL("cost")));
        assert_non_null(kube_text_at(&w, "StatefulSet", "n", LABEL("team")));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_pattern_that_now_excludes_a_label_restarts_no_node),
                cmocka_unit_test(the_labels_of_a_backup_restart_no_node),
                cmocka_unit_test(the_long_default_for_a_stop_restarts_no_pod),
                cmocka_unit_test(a_running_pod_is_marked_for_the_autoscaler_without_a_restart),
                cmocka_unit_test(other_sizes_are_no_reason_to_restart),
                cmocka_unit_test(a_running_pod_first_gets_only_what_is_higher),
                cmocka_unit_test(a_node_that_does_not_get_its_sizes_restarts),
                cmocka_unit_test(a_pod_is_not_resized_before_a_machine_has_admitted_it),
                cmocka_unit_test(an_upgrade_restarts_no_pod_for_its_init_containers),
                cmocka_unit_test(the_quality_of_a_pod_stays_while_it_runs),
                cmocka_unit_test(what_others_take_from_a_pod_comes_back),
                cmocka_unit_test(a_node_with_another_image_restarts),
                cmocka_unit_test(a_node_whose_disk_has_grown_restarts_in_the_end),
                cmocka_unit_test(another_launcher_is_no_reason_to_restart),
                cmocka_unit_test(only_what_needs_a_restart_changes_the_fingerprint),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
