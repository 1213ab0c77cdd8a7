/* Claims as the API server has them agree with those that are wanted, or nothing is done. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "kubernetes/kinds.c"
#include "kubernetes/observe/cache.c"
#include "kubernetes/observe/changes.c"
#include "kubernetes/observe/claim.c"
#include "kubernetes/observe/node.c"
#include "kubernetes/observe/observe.c"
#include "kubernetes/observe/owned.c"
#include "kubernetes/observe/state.c"
#include "reconcile/identity.h"
#include "unit/platforms/kubernetes/lower/fixture.h"
#include "unit/platforms/kubernetes/observe/observed.h"

#define ANNOTATED(id)                                                                              \
        "\"name\": \"data-m\", " LABELS ", \"annotations\": {\"millrace.io/identity\": "           \
        "\"{\\\"cluster_id\\\":\\\"" id "\\\",\\\"quorum\\\":\\\"zookeeper\\\"}\"}, " OURS(        \
                "{\"f:metadata\": {\"f:labels\": {\"f:app.kubernetes.io/instance\": {}}, "         \
                "\"f:annotations\": {\"f:millrace.io/identity\": {}}}}")

static int check(const KubeWorld *w, const char *metadata, MrError *err) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        assert_true(put(&cache, "PersistentVolumeClaim", "1", metadata, ""));
        (void) look(&cache, &seen);
        return identity_check(w->out, seen.found, "Kafka/d/c", err);
}

static void storage_of_another_cluster_is_not_taken(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const MrVolume volume = {.node = "n",
                                 .name = "data",
                                 .claim = "data-n",
                                 .cluster = "d/c",
                                 .cluster_id = "mine",
                                 .quorum = "zookeeper",
                                 .size = 1 << 30};

        kube_add_node(&w, "n");
        mr_parts_add(w.parts, (MrPart){.kind = MR_PART_VOLUME, .volume = volume});
        kube_must_lower(&w);
        assert_int_equal(check(&w, ANNOTATED("mine"), NULL), 0);
        assert_true(check(&w, ANNOTATED("other"), &err) < 0);
        assert_non_null(strstr(err.message, "data-m belongs to the cluster with id other"));
}

static void assert_owner(const char *annotations, const char *expected) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};
        _cleanup_free_ char *metadata =
                mr_strf("\"name\": \"n\", " LABELS ", \"annotations\": {%s}, " OURS(
                                "{\"f:metadata\": {\"f:labels\": {}, \"f:annotations\": {}}}"),
                        annotations);

        assert_true(put(&cache, "PersistentVolumeClaim", "1", metadata, ""));
        assert_true(put(&cache, "StatefulSet", "1", metadata, ""));
        assert_string_equal(mr_tree_get_string(look(&cache, &seen), "owner"), expected);
        assert_string_equal(mr_manifests_find(seen.found, "PersistentVolumeClaim", "d", "n")->owner,
                            expected);
}

static void the_kind_of_the_owner_is_read_back(void **state _unused_) {
        assert_owner("", "Kafka/d/c");
        assert_owner("\"millrace.io/resource\": \"Workers/d/c\"", "Workers/d/c");
        assert_owner("\"millrace.io/resource\": \"Workers/restored-from/c\"", "Workers/d/c");
}

static void a_claim_is_in_use_and_has_data_only_if_the_pod_mounts_it(void **state _unused_) {
        for (int mounts = 0; mounts < 2; mounts++) {
                _cleanup_(cache_done) Cache cache = {};
                _cleanup_(mr_observation_done) MrObservation seen = {};
                _cleanup_free_ char *pod = mr_strf(
                        "\"spec\": {\"volumes\": [{\"name\": \"v\", \"persistentVolumeClaim\": "
                        "{\"claimName\": \"%s\"}}]}, \"status\": {\"conditions\": [{\"type\": "
                        "\"Ready\", \"status\": \"True\"}]}",
                        mounts ? "data-n" : "other");
                put_set(&cache, 1);
                assert_true(put(&cache, "Pod", "1",
                                "\"name\": \"n-0\", \"ownerReferences\": [{\"kind\": "
                                "\"StatefulSet\", \"name\": \"n\", \"controller\": true}]",
                                pod));
                assert_true(put(&cache, "PersistentVolumeClaim", "1",
                                "\"name\": \"data-n\", " LABELS
                                ", \"annotations\": {\"millrace.io/identity\": "
                                "\"{\\\"node\\\":\\\"n\\\"}\"}, " OURS("{" LABELS_OURS "}"),
                                ""));
                (void) look(&cache, &seen);
                assert_int_equal(
                        mr_manifests_find(seen.found, "PersistentVolumeClaim", "d", "data-n")
                                ->is_in_use,
                        mounts);
                assert_int_equal(
                        mr_tree_get_bool(mr_tree_get(seen.claims, "d/data-n"), "prepared", false),
                        mounts);
        }
}

static void put_reader(Cache *cache, const char *version, const char *uid, const char *end) {
        _cleanup_free_ char *metadata = mr_strf(
                "\"name\": \"data-n-reader\", " LABELS
                ", \"annotations\": {\"millrace.io/reads\": \"%s\"}, " OURS("{" LABELS_OURS "}"),
                uid);
        _cleanup_free_ char *rest =
                mr_strf("\"status\": {\"containerStatuses\": [{\"name\": \"launcher\", \"state\": "
                        "{\"terminated\": {%s}}}]}",
                        end);

        assert_true(put(cache, "Pod", version, metadata, rest));
}

static const char *fact_of(Cache *cache, MrObservation *seen, const char *key) {
        (void) look(cache, seen);
        return mr_tree_get_string(mr_tree_get(seen->claims, "d/data-n"), key);
}

#define REPORT(json) "\"exitCode\": 0, \"message\": \"{" json "}\""
#define IS_EMPTY REPORT("\\\"empty\\\": true")

static void a_claim_is_empty_only_if_its_own_reader_says_so_while_it_is_unused(
        void **state _unused_) {
        static const char *const cases[][3] = {
                {"2", REPORT("\\\"prepared\\\": false"), "unread"},
                {"3", REPORT("\\\"empty\\\": false"), "data"},
                {"4", REPORT("\\\"empty\\\": \\\"true\\\""), "unreadable"},
                {"5", "\"exitCode\": 2, \"message\": \"usage\"", "unreadable"},
                {"6", IS_EMPTY, "empty"},
        };
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        assert_true(put(&cache, "PersistentVolumeClaim", "1",
                        "\"name\": \"data-n\", " LABELS
                        ", \"annotations\": {\"millrace.io/identity\": "
                        "\"{\\\"node\\\":\\\"n\\\"}\"}, " OURS("{" LABELS_OURS "}"),
                        "\"spec\": {\"volumeName\": \"pv\"}"));
        assert_string_equal(fact_of(&cache, &seen, "content"), "unread");
        _cleanup_free_ char *uid = mr_strdup(fact_of(&cache, &seen, "uid"));
        put_reader(&cache, "1", "of-an-earlier-claim", IS_EMPTY);
        assert_string_equal(fact_of(&cache, &seen, "content"), "unread");
        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                put_reader(&cache, cases[i][0], uid, cases[i][1]);
                assert_string_equal(fact_of(&cache, &seen, "content"), cases[i][2]);
        }
        put_set(&cache, 1);
        assert_string_equal(fact_of(&cache, &seen, "content"), "unread");
}

static void a_restored_claim_has_the_aliases_that_its_reader_reports(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        assert_true(put(&cache, "PersistentVolumeClaim", "1", "\"name\": \"data-n\"",
                        "\"spec\": {\"volumeName\": \"pv\"}"));
        put_reader(&cache, "1",
                   cache_find(&cache, api_kind_of_manifest("PersistentVolumeClaim"), "d", "data-n")
                           ->uid,
                   REPORT("\\\"aliases\\\": \\\"created\\\", \\\"prepared\\\": true"));
        assert_string_equal(fact_of(&cache, &seen, "aliases"), "created");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_restored_claim_has_the_aliases_that_its_reader_reports),
                cmocka_unit_test(
                        a_claim_is_empty_only_if_its_own_reader_says_so_while_it_is_unused),
                cmocka_unit_test(a_claim_is_in_use_and_has_data_only_if_the_pod_mounts_it),
                cmocka_unit_test(the_kind_of_the_owner_is_read_back),
                cmocka_unit_test(storage_of_another_cluster_is_not_taken),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
