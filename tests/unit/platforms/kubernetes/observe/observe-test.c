/* What an observation makes of pods and their sets. */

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
#include "unit/platforms/kubernetes/observe/observed.h"

static void assert_state(Cache *cache, const char *state) {
        _cleanup_(mr_observation_done) MrObservation seen = {};

        assert_string_equal(mr_tree_get_string(look(cache, &seen), "state"), state);
}

static void a_node_is_as_its_pod(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        assert_null(look(&cache, &seen));
        put_set(&cache, 0);
        assert_state(&cache, "stopped");
        cache_done(&cache);
        put_set(&cache, 1);
        assert_state(&cache, "starting");
        put_pod(&cache, "1", "", "\"phase\": \"Pending\"");
        assert_state(&cache, "starting");
        put_pod(&cache, "2", "",
                "\"phase\": \"Running\", \"startTime\": \"2026-01-02T03:04:05Z\", "
                "\"podIP\": \"10.0.0.9\", \"conditions\": [{\"type\": "
                "\"Ready\", \"status\": \"True\", \"lastTransitionTime\": "
                "\"2026-01-02T03:04:06Z\"}], \"containerStatuses\": [{\"name\": \"fish\", "
                "\"restartCount\": 2}]");
        const MrTree *node = look(&cache, &seen);
        assert_string_equal(mr_tree_get_string(node, "state"), "running");
        assert_int_equal(mr_tree_get_int(node, "since", 0), 1767323046);
        assert_int_equal(mr_tree_get_int(node, "restarts", 0), 2);
        assert_string_equal(mr_tree_get_string(node, "address"), "10.0.0.9");
        assert_int_equal(mr_tree_get_int(node, "moved", 0), 1767323045);
        assert_string_equal(mr_tree_get_string(node, "fingerprint"), "old");
        assert_string_equal(mr_tree_get_string(node, "owner"), "Kafka/d/c");
        assert_string_equal(mr_tree_get_string(node, "role"), "fish");
        assert_string_equal(mr_tree_get_string(node, "where"), "pod n-0");
        assert_string_equal(mr_tree_get_string(node, "run"), "u");
        put_pod(&cache, "3", ", \"deletionTimestamp\": \"2026-01-02T03:04:07Z\"", "");
        assert_state(&cache, "stopping");
        cache_drop(&cache, api_kind_of_manifest("StatefulSet"), "d", "n");
        assert_state(&cache, "stopping");
}

static bool has_other_clock_at(const char *start) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};
        _cleanup_free_ char *status =
                mr_strf("\"startTime\": \"%s\", \"conditions\": [{\"type\": \"PodScheduled\", "
                        "\"status\": \"True\", \"lastTransitionTime\": \"2026-01-02T03:04:06Z\"}]",
                        start);

        put_set(&cache, 1);
        put_pod(&cache, "1", "", status);
        return mr_tree_get(look(&cache, &seen), "other_clock");
}

static void a_pod_shows_that_its_machine_has_another_clock(void **state _unused_) {
        assert_false(has_other_clock_at("2026-01-02T03:05:00Z"));
        assert_true(has_other_clock_at("2025-01-02T03:04:06Z"));
        assert_true(has_other_clock_at("2027-01-02T03:04:06Z"));
}

static void a_set_that_may_make_no_pod_says_why(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};
        static const char *const notes[] = {"exceeded quota: a", "exceeded quota: b"};

        put_set(&cache, 1);
        assert_null(mr_tree_get(look(&cache, &seen), "message"));
        for (size_t i = 0; i < MR_ELEMENTS(notes); i++) {
                _cleanup_free_ char *name = mr_strf("\"name\": \"n.18%zu\"", i);
                _cleanup_free_ char *rest =
                        mr_strf("\"regarding\": {\"kind\": \"StatefulSet\", \"name\": \"n\"}, "
                                "\"note\": \"%s\"",
                                notes[i]);
                assert_true(put(&cache, "Event", "1", name, rest));
                const char *message = mr_tree_get_string(look(&cache, &seen), "message");
                assert_true(mr_starts_with(message, notes[i]) && strstr(message, "if you cannot"));
        }
        assert_string_equal(object_cluster(&cache, cache.items[0]), "c");
        put_pod(&cache, "1", "", "\"phase\": \"Pending\"");
        assert_null(mr_tree_get(look(&cache, &seen), "message"));
}

static void what_waits_for_its_disk_may_still_start(void **state _unused_) {
        static const char *const messages[] = {
                "0/1 nodes are available: pod has unbound immediate PersistentVolumeClaims.",
                "persistentvolumeclaim \\\"data-n\\\" is being deleted. not found",
        };

        for (size_t i = 0; i < MR_ELEMENTS(messages); i++) {
                _cleanup_(cache_done) Cache cache = {};
                _cleanup_(mr_observation_done) MrObservation seen = {};
                _cleanup_free_ char *status =
                        mr_strf("\"conditions\": [{\"type\": \"PodScheduled\", \"status\": "
                                "\"False\", \"reason\": \"Unschedulable\", \"message\": \"%s\"}]",
                                messages[i]);

                put_set(&cache, 1);
                put_pod(&cache, "1", "", status);
                const MrTree *node = look(&cache, &seen);
                assert_string_equal(mr_tree_get_string(node, "state"), "starting");
                assert_non_null(strstr(mr_tree_get_string(node, "message"), "waits for a claim"));
        }
}

static void what_cannot_start_has_failed(void **state _unused_) {
        static const struct {
                const char *status, *message;
        } cases[] = {
                {"\"containerStatuses\": [{\"name\": \"fish\", \"state\": {\"waiting\": "
                 "{\"reason\": \"A\", \"message\": \"b\"}}}]",
                 "A: b"},
                {"\"containerStatuses\": [{\"name\": \"fish\", \"state\": {\"waiting\": "
                 "{\"reason\": \"A\", \"message\": \"b\"}}, \"lastState\": {\"terminated\": "
                 "{\"message\": \"the port is taken\"}}}]",
                 "A: b"},
                {"\"initContainerStatuses\": [{\"state\": {\"waiting\": {\"reason\": \"A\"}}}]",
                 "A"},
                {"\"conditions\": [{\"type\": \"PodScheduled\", \"status\": \"False\", "
                 "\"reason\": \"Unschedulable\", \"message\": \"none fits\"}]",
                 "Unschedulable: none fits"},
                {"\"phase\": \"Failed\", \"reason\": \"Evicted\", \"message\": \"full\"",
                 "Evicted: full"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(cache_done) Cache cache = {};
                _cleanup_(mr_observation_done) MrObservation seen = {};
                put_set(&cache, 1);
                put_pod(&cache, "1", "", cases[i].status);
                const MrTree *node = look(&cache, &seen);
                assert_string_equal(mr_tree_get_string(node, "state"), "failed");
                assert_string_equal(mr_tree_get_string(node, "message"), cases[i].message);
                assert_int_equal(mr_tree_get_bool(node, "unplaced", false),
                                 mr_starts_with(cases[i].message, "Unschedulable"));
        }
}

/* The pod and its log may be gone when the user reads of it. */
static void a_node_that_starts_again_says_why_it_ended(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        put_set(&cache, 1);
        put_pod(&cache, "1", "",
                "\"containerStatuses\": [{\"name\": \"fish\", \"state\": {\"running\": {}}, "
                "\"lastState\": {\"terminated\": {\"exitCode\": 1, \"message\": \"no port\"}}}]");
        const MrTree *node = look(&cache, &seen);
        assert_string_equal(mr_tree_get_string(node, "state"), "starting");
        assert_string_equal(mr_tree_get_string(node, "message") ?: "", "it ended before: no port");
}

static void a_crash_has_its_own_cause_and_not_that_of_a_probe(void **state _unused_) {
#define SEE_LOG "; see 'kubectl logs -n d n-0 -c fish --previous'"
        static const struct {
                int code;
                const char *reason, *message, *cause;
        } cases[] = {
                {69, "Error", "the port is taken", "the port is taken"},
                {1, "Error", "", "it exited with status 1" SEE_LOG},
                {1, "Error", "waiting for port 9091", "it exited with status 1" SEE_LOG},
                {1, "Error", "the node hangs: it is frozen", "it exited with status 1" SEE_LOG},
                {137, "Error", "the node hangs: it is frozen", "the node hangs: it is frozen"},
                {137, "Error", "the node has lost its metadata log, and runs",
                 "it was killed by signal 9" SEE_LOG},
                {3, "Error", "",
                 "it exited with status 3, as Java does when its heap is full" SEE_LOG},
                {137, "OOMKilled", "INFO started",
                 "it ran out of memory; lower -Xmx or raise resources.limits.memory"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(cache_done) Cache cache = {};
                _cleanup_(mr_observation_done) MrObservation seen = {};
                _cleanup_free_ char *expected = mr_strf("CrashLoopBackOff: %s", cases[i].cause);
                _cleanup_free_ char *status = mr_strf(
                        "\"containerStatuses\": [{\"name\": \"fish\", \"state\": {\"waiting\": "
                        "{\"reason\": \"CrashLoopBackOff\"}}, \"lastState\": {\"terminated\": "
                        "{\"exitCode\": %d, \"reason\": \"%s\", \"message\": \"%s\"}}}]",
                        cases[i].code, cases[i].reason, cases[i].message);
                put_set(&cache, 1);
                put_pod(&cache, "1", "", status);
                assert_string_equal(mr_tree_get_string(look(&cache, &seen), "message"), expected);
        }
}

static void a_finalizer_is_named_when_only_it_keeps_the_pod(void **state _unused_) {
#define DELETED(grace)                                                                             \
        ", \"finalizers\": [\"a/b\"], \"deletionTimestamp\": \"2026-01-02T03:04:07Z\", "           \
        "\"deletionGracePeriodSeconds\": " grace
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        put_set(&cache, 1);
        put_pod(&cache, "1", DELETED("30"),
                "\"containerStatuses\": [{\"name\": \"fish\", \"state\": {\"terminated\": "
                "{\"exitCode\": 143}}}]");
        assert_null(mr_tree_get(look(&cache, &seen), "message"));
        put_pod(&cache, "2", DELETED("0"), "\"phase\": \"Failed\"");
        assert_non_null(
                strstr(mr_tree_get_string(look(&cache, &seen), "unready") ?: "", "finalizer a/b"));
}

static bool advises_new_claims(const char *refusal) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};
        _cleanup_free_ char *rest =
                mr_strf("\"spec\": {\"volumes\": [{\"name\": \"v\", \"persistentVolumeClaim\": "
                        "{\"claimName\": \"data-n\"}}]}, \"status\": {\"conditions\": [{\"type\": "
                        "\"PodScheduled\", \"status\": \"False\", \"message\": \"%s\"}]}",
                        refusal);

        put_set(&cache, 1);
        assert_true(put(&cache, "Pod", "1",
                        "\"name\": \"n-0\", \"ownerReferences\": [{\"kind\": \"StatefulSet\", "
                        "\"name\": \"n\", \"controller\": true}]",
                        rest));
        return strstr(mr_tree_get_string(look(&cache, &seen), "message") ?: "",
                      "-n d statefulset n strimzi.io/delete-pod-and-pvc=true");
}

static void new_claims_are_advised_only_if_a_volume_ties_the_pod(void **state _unused_) {
        assert_true(advises_new_claims("2 node(s) had volume node affinity conflict"));
        assert_true(advises_new_claims("2 node(s) didn't match PersistentVolume's node affinity"));
        assert_false(advises_new_claims("2 node(s) didn't match Pod's node affinity/selector"));
        assert_false(advises_new_claims("3 Insufficient memory"));
}

/* As a service mesh adds them, also in front of ours. */
static void what_others_put_into_a_pod_does_not_fail_it(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        put_set(&cache, 1);
        put_pod(&cache, "1", "",
                "\"containerStatuses\": [{\"name\": \"mesh\", \"restartCount\": 9, \"state\": "
                "{\"waiting\": {\"reason\": \"CrashLoopBackOff\"}}}, {\"name\": \"fish\", "
                "\"state\": {\"running\": {}}}], \"initContainerStatuses\": [{\"state\": "
                "{\"waiting\": {\"reason\": \"CrashLoopBackOff\"}}}]");
        const MrTree *node = look(&cache, &seen);
        assert_string_equal(mr_tree_get_string(node, "state"), "starting");
        assert_int_equal(mr_tree_get_int(node, "restarts", 0), 0);
}

/* By the container that has asked for it. */
static void a_pod_says_what_it_learned(void **state _unused_) {
#define PLACE(code)                                                                                \
        "\"initContainerStatuses\": [{\"name\": \"place\", \"state\": {\"terminated\": "           \
        "{\"exitCode\": " code ", \"message\": \"A=m7\\nB=\\nodd\\n\"}}}]"
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        put_set(&cache, 1);
        put_pod(&cache, "1", "", PLACE("0"));
        const MrTree *learned = mr_tree_get(look(&cache, &seen), "learned");
        assert_int_equal(mr_tree_size(learned), 2);
        assert_string_equal(mr_tree_get_string(learned, "A"), "m7");
        assert_string_equal(mr_tree_get_string(learned, "B"), "");
        put_pod(&cache, "2", "", PLACE("1"));
        assert_null(mr_tree_get(look(&cache, &seen), "learned"));
}

static void one_that_is_being_made_has_not(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};

        put_set(&cache, 1);
        put_pod(&cache, "1", "",
                "\"initContainerStatuses\": [{\"state\": {\"running\": {}}}], "
                "\"containerStatuses\": [{\"state\": {\"waiting\": {\"reason\": "
                "\"PodInitializing\"}}}]");
        assert_state(&cache, "starting");
}

static bool is_taken(const char *version, int generation, int observed) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_free_ char *metadata = mr_strf("\"name\": \"n\", \"generation\": %d", generation);
        _cleanup_free_ char *rest =
                observed ? mr_strf("\"status\": {\"observedGeneration\": %d}", observed)
                         : mr_strdup("");

        assert_true(put(&cache, "StatefulSet", version, metadata, rest));
        return cache_set(&cache, "d", "n")->is_taken;
}

static void a_set_is_taken_when_its_controller_saw_it(void **state _unused_) {
        assert_false(is_taken("1", 1, 0));
        assert_true(is_taken("2", 1, 1));
        assert_false(is_taken("3", 2, 1));
}

/* Whose turn it is when something of it changes. */
static void a_pod_is_of_the_cluster_of_its_set(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};

        put_pod(&cache, "1", "", "\"phase\": \"Pending\"");
        assert_null(object_cluster(&cache, cache_pod(&cache, "d", "n")));
        put_set(&cache, 1);
        assert_string_equal(object_cluster(&cache, cache_pod(&cache, "d", "n")), "c");
        assert_string_equal(object_cluster(&cache, cache_set(&cache, "d", "n")), "c");
        /* One of nobody's. */
        assert_true(put(&cache, "Pod", "2", "\"name\": \"m-0\"", ""));
        assert_null(object_cluster(&cache, cache_pod(&cache, "d", "m")));
}

static const char *runs_with(Cache *cache, MrObservation *seen) {
        return mr_tree_get_string(look(cache, seen), "fingerprint");
}

static void a_pod_says_which_sizes_it_has(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        put_set(&cache, 1);
        assert_true(put(&cache, "Pod", "1",
                        "\"name\": \"n-0\", \"ownerReferences\": [{\"kind\": \"StatefulSet\", "
                        "\"name\": \"n\", \"controller\": true}], \"annotations\": "
                        "{\"millrace.io/fingerprint\": \"old cpu_limit=1 memory_limit=2Gi\"}",
                        ""));
        assert_string_equal(runs_with(&cache, &seen), "old cpu_limit=1 memory_limit=2Gi");
        const MrManifest *pod = mr_manifests_find(seen.found, "Pod", "d", "n-0");
        assert_string_equal(mr_tree_get_string(pod->body, "cpu_limit"), "1");
        assert_string_equal(mr_tree_get_string(pod->body, "memory_limit"), "2Gi");
        assert_string_equal(pod->node, "n");
        /* The server would not change them. */
        cache_find(&cache, api_kind_of_manifest("Pod"), "d", "n-0")->is_refused = true;
        cache_touch(&cache, cache_pod(&cache, "d", "n"));
        assert_true(mr_tree_get_bool(look(&cache, &seen), "fixed_limits", false));
}

/* One whose set was made since, and one that nobody can tell anything of. */
static void a_pod_without_its_fingerprint_is_as_its_set_or_restarts(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};
        static const char pod[] = "\"name\": \"n-0\", \"labels\": {\"controller-revision-hash\": "
                                  "\"n-1\"}%s";
        _cleanup_free_ char *ours = mr_strf(pod,
                                            ", \"ownerReferences\": [{\"kind\": \"StatefulSet\", "
                                            "\"name\": \"n\", \"controller\": true}]"),
                            *others = mr_strf(pod, "");

        put_set(&cache, 1);
        assert_true(put(&cache, "Pod", "1", others, ""));
        assert_null(runs_with(&cache, &seen));
        assert_true(put(&cache, "Pod", "2", ours, ""));
        assert_string_equal(runs_with(&cache, &seen), "unknown");
        assert_true(put(&cache, "StatefulSet", "6", "\"name\": \"n\"",
                        "\"spec\": {\"template\": {\"metadata\": {\"annotations\": "
                        "{\"millrace.io/fingerprint\": \"new\"}}}}, \"status\": "
                        "{\"updateRevision\": \"n-1\"}"));
        assert_string_equal(runs_with(&cache, &seen), "new");
}

static const char *unresized(Cache *cache, MrObservation *seen, const char *version,
                             const char *condition) {
        _cleanup_free_ char *status = mr_strf("\"conditions\": [{%s}]", condition);

        put_pod(cache, version, "", status);
        return mr_tree_get_string(look(cache, seen), "unresized");
}

/* It was to get them, and the machine does not give them. */
static void a_pod_says_why_it_has_other_sizes(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        put_set(&cache, 1);
        assert_string_equal(unresized(&cache, &seen, "1",
                                      "\"type\": \"PodResizePending\", \"status\": \"True\", "
                                      "\"reason\": \"Deferred\""),
                            "Deferred");
        assert_string_equal(unresized(&cache, &seen, "2",
                                      "\"type\": \"PodResizeInProgress\", \"status\": \"True\", "
                                      "\"reason\": \"Error\", \"message\": \"it uses more\""),
                            "Error: it uses more");
        /* It is about to have them. */
        assert_null(unresized(&cache, &seen, "3",
                              "\"type\": \"PodResizeInProgress\", \"status\": \"True\""));
}

static void the_verdict_on_an_earlier_resize_does_not_count(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};
        static const char status[] =
                "\"conditions\": [{\"type\": \"PodResizePending\", \"status\": \"True\", "
                "\"reason\": \"Infeasible\", \"observedGeneration\": 2}]";

        put_set(&cache, 1);
        put_pod(&cache, "1", ", \"generation\": 2", status);
        assert_non_null(mr_tree_get(look(&cache, &seen), "unresized"));
        put_pod(&cache, "2", ", \"generation\": 3", status);
        assert_null(mr_tree_get(look(&cache, &seen), "unresized"));
}

static void annotations_ask(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};
        _cleanup_buf_ MrBuf text = {};

        put_set(&cache, 1);
        assert_null((look(&cache, &seen), seen.asks));
        assert_true(put(&cache, "StatefulSet", "6",
                        "\"name\": \"n\", \"annotations\": {\"strimzi.io/manual-rolling-update\": "
                        "\"true\", \"strimzi.io/force-renew\": \"false\", \"a\": \"b\"}",
                        ""));
        (void) look(&cache, &seen);
        mr_json_write(seen.asks, 0, &text);
        assert_string_equal(mr_buf_text(&text),
                            "[{\"annotations\":{\"strimzi.io/manual-rolling-update\":\"true\"},"
                            "\"kind\":\"StatefulSet\",\"name\":\"n\",\"node\":\"n\","
                            "\"ns\":\"d\",\"target\":2,\"uid\":\"u\"}]");
        /* Who is on the way out is asked nothing. */
        assert_true(put(&cache, "StatefulSet", "7",
                        "\"name\": \"n\", \"deletionTimestamp\": \"2026-01-02T03:04:05Z\", "
                        "\"annotations\": {\"strimzi.io/manual-rolling-update\": \"true\"}",
                        ""));
        assert_null((look(&cache, &seen), seen.asks));
}

#define NOT_READY(reason) "{\"type\": \"Ready\", \"status\": \"False\"" reason "}"
#define OWN_READY "{\"name\": \"fish\", \"ready\": true}"
#define CONTAINERS_READY ", {\"type\": \"ContainersReady\", \"status\": \"True\"}"

static void a_node_runs_whatever_else_keeps_its_pod_unready(void **state _unused_) {
        static const struct {
                const char *conditions, *containers, *cause;
        } cases[] = {
                {NOT_READY(""), OWN_READY ", {\"name\": \"mesh\", \"ready\": false}", "mesh"},
                {NOT_READY(", \"reason\": \"ReadinessGatesNotReady\", \"message\": \"gate a/b\"")
                         CONTAINERS_READY,
                 OWN_READY, "gate a/b"},
                {NOT_READY("") CONTAINERS_READY, OWN_READY, "machine m does not report"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(cache_done) Cache cache = {};
                _cleanup_(mr_observation_done) MrObservation seen = {};
                _cleanup_free_ char *status =
                        mr_strf("\"conditions\": [%s], \"containerStatuses\": [%s]",
                                cases[i].conditions, cases[i].containers);

                put_set(&cache, 1);
                put_pod(&cache, "1", "", status);
                const MrTree *node = look(&cache, &seen);
                assert_string_equal(mr_tree_get_string(node, "state"), "running");
                assert_non_null(strstr(mr_tree_get_string(node, "unready"), cases[i].cause));
        }
}

/* A busy machine may fail to run the readiness probe in time. */
static void a_node_runs_once_its_startup_probe_has_passed(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};

        put_set(&cache, 1);
        put_pod(&cache, "1", "",
                "\"containerStatuses\": [{\"name\": \"fish\", \"started\": true}]");
        assert_state(&cache, "starting");
        assert_true(put(&cache, "Pod", "2", "\"name\": \"n-0\"",
                        "\"spec\": {\"containers\": [{\"name\": \"fish\", \"startupProbe\": {}}]}, "
                        "\"status\": {\"containerStatuses\": [{\"name\": \"fish\", "
                        "\"started\": true}]}"));
        assert_state(&cache, "running");
}

static void a_check_that_has_passed_is_told_from_a_wrong_probe(void **state _unused_) {
        static const struct {
                int timeout, unready_since;
                bool has_passed;
        } cases[] = {{5, 3, true}, {5, 1, false}, {1, 3, false}};

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(cache_done) Cache cache = {};
                _cleanup_(mr_observation_done) MrObservation seen = {};
                _cleanup_free_ char *pod = mr_strf(
                        "\"spec\": {\"containers\": [{\"name\": \"fish\", \"startupProbe\": {}, "
                        "\"readinessProbe\": {\"timeoutSeconds\": %d}}]}, \"status\": "
                        "{\"conditions\": [{\"type\": \"ContainersReady\", \"status\": \"False\", "
                        "\"lastTransitionTime\": \"2026-01-0%dT00:00:00Z\"}], "
                        "\"containerStatuses\": [{\"name\": \"fish\", \"started\": true, "
                        "\"state\": {\"running\": {\"startedAt\": \"2026-01-02T00:00:00Z\"}}}]}",
                        cases[i].timeout, cases[i].unready_since);
                put_set(&cache, 1);
                assert_true(put(&cache, "Pod", "1", "\"name\": \"n-0\"", pod));
                assert_int_equal(mr_tree_get_bool(look(&cache, &seen), "passed_check", false),
                                 cases[i].has_passed);
        }
}

/* The pod was created on the second day, and its container began on the third. */
static void a_container_that_was_ready_runs_although_its_kubelet_forgets(void **state _unused_) {
        static const struct {
                const char *unready_since;
                const char *state;
                int64_t since;
        } cases[] = {{"04T00:00:00", "running", 1767398400},
                     {"03T00:00:02", "starting", 1767398402},
                     {"01T00:00:00", "starting", 1767323045}};

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(cache_done) Cache cache = {};
                _cleanup_(mr_observation_done) MrObservation seen = {};
                _cleanup_free_ char *status = mr_strf(
                        "\"conditions\": [{\"type\": \"ContainersReady\", \"status\": \"False\", "
                        "\"lastTransitionTime\": \"2026-01-%sZ\"}], "
                        "\"containerStatuses\": [{\"name\": \"fish\", \"started\": false, "
                        "\"state\": {\"running\": {\"startedAt\": \"2026-01-03T00:00:00Z\"}}}]",
                        cases[i].unready_since);
                put_set(&cache, 1);
                put_pod(&cache, "1", "", status);
                const MrTree *node = look(&cache, &seen);
                assert_string_equal(mr_tree_get_string(node, "state"), cases[i].state);
                assert_int_equal(mr_tree_get_int(node, "since", 0), cases[i].since);
                assert_true(mr_tree_get_bool(node, "unprobed", false));
        }
}

static void a_pod_that_cannot_end_on_a_lost_machine_names_the_way_out(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        put_set(&cache, 1);
        put_pod(&cache, "1", ", \"deletionTimestamp\": \"2026-01-02T03:04:07Z\"",
                "\"conditions\": [" NOT_READY("") CONTAINERS_READY "]");
        const MrTree *node = look(&cache, &seen);
        assert_string_equal(mr_tree_get_string(node, "state"), "stopping");
        assert_non_null(strstr(mr_tree_get_string(node, "unready") ?: "", "kubectl delete node m"));
}

#define RESIZER(manager, time)                                                                     \
        "{\"manager\": \"" manager "\", \"subresource\": \"resize\", "                             \
        "\"time\": \"2026-01-0" time "T00:00:00Z\"}"
#define DEFERRED                                                                                   \
        "\"conditions\": [{\"type\": \"PodResizePending\", \"status\": \"True\", "                 \
        "\"reason\": \"Deferred\"}]"

static void a_stuck_resize_of_an_autoscaler_is_no_reason_to_restart(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        put_set(&cache, 1);
        put_pod(&cache, "1",
                ", \"managedFields\": [" RESIZER("millrace", "1") ", " RESIZER("vpa", "2") "]",
                DEFERRED);
        assert_null(mr_tree_get(look(&cache, &seen), "unresized"));
        put_pod(&cache, "2",
                ", \"managedFields\": [" RESIZER("millrace", "3") ", " RESIZER("vpa", "2") "]",
                DEFERRED);
        assert_non_null(mr_tree_get(look(&cache, &seen), "unresized"));
}

#define ENDED_FULL                                                                                 \
        "\"lastState\": {\"terminated\": {\"exitCode\": 1, \"message\": \"the volume of "          \
        "/var/lib/fish/v/log is full: 4096 of 1000000000 bytes are free\"}}"

static void a_claim_is_full_while_its_node_keeps_exiting_on_it(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        put_set(&cache, 1);
        assert_true(put(&cache, "PersistentVolumeClaim", "1", "\"name\": \"data-n\"", ""));
        put_pod(&cache, "1", "", "\"containerStatuses\": [{\"name\": \"fish\", " ENDED_FULL "}]");
        (void) look(&cache, &seen);
        const MrTree *space = mr_tree_get(mr_tree_get(seen.claims, "d/data-n"), "space");
        assert_int_equal(mr_tree_get_int(space, "size", 0), 1000000000);
        assert_int_equal(mr_tree_get_int(space, "free", 0), 4096);
        put_pod(&cache, "2", "",
                "\"containerStatuses\": [{\"name\": \"fish\", \"ready\": true, " ENDED_FULL "}]");
        (void) look(&cache, &seen);
        assert_int_equal(mr_tree_size(mr_tree_get(mr_tree_get(seen.claims, "d/data-n"), "space")),
                         0);
}

static bool put_probe(Cache *cache, int minute, const char *uid, const char *output) {
        _cleanup_free_ char *name = mr_strf("\"name\": \"n-0.%d\"", 9 - minute);
        _cleanup_free_ char *rest = mr_strf(
                "\"regarding\": {\"name\": \"n-0\", \"uid\": \"%s\"}, \"deprecatedLastTimestamp\": "
                "\"2026-01-02T03:0%d:00Z\", \"note\": \"Startup probe failed: %s\\n\"",
                uid, minute, output);

        return put(cache, "ProbeEvent", "1", name, rest);
}

static void a_starting_pod_says_how_many_logs_its_process_has_loaded(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        put_set(&cache, 1);
        put_pod(&cache, "1", "",
                "\"containerStatuses\": [{\"name\": \"fish\", \"state\": {\"running\": "
                "{\"startedAt\": \"2026-01-02T03:02:00Z\"}}}]");
        assert_false(put_probe(&cache, 0, "u", "connection refused"));
        assert_true(put_probe(&cache, 1, "u", "loading logs: 8 of 9"));
        assert_true(put_probe(&cache, 5, "earlier", "loading logs: 7 of 9"));
        assert_null(mr_tree_get(look(&cache, &seen), "message"));
        assert_true(put_probe(&cache, 3, "u", "waiting for port 1; loading logs: 1 of 9"));
        assert_true(put_probe(&cache, 4, "u", "waiting for port 1; loading logs: 2 of 9"));
        assert_string_equal(mr_tree_get_string(look(&cache, &seen), "message"),
                            "loading logs: 2 of 9");
}

/* The grace period ends at 03:04:05. */
static int64_t killed_after(Cache *cache, const char *version, int code, const char *time) {
        _cleanup_(mr_observation_done) MrObservation seen = {};
        _cleanup_free_ char *status =
                mr_strf("\"containerStatuses\": [{\"name\": \"fish\", \"state\": {\"terminated\": "
                        "{\"exitCode\": %d, \"finishedAt\": \"2026-01-02T%sZ\"}}}]",
                        code, time);

        put_pod(cache, version,
                ", \"deletionTimestamp\": \"2026-01-02T03:04:05Z\", "
                "\"deletionGracePeriodSeconds\": 900",
                status);
        assert_int_equal(mr_tree_get_int(look(cache, &seen), "since", 0), 1767323045 - 900);
        cache_drop(cache, api_kind_of_manifest("Pod"), "d", "n-0");
        return mr_tree_get_int(look(cache, &seen), "killed", 0);
}

static void a_kill_after_the_grace_period_outlasts_its_pod(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};

        put_set(&cache, 1);
        assert_int_equal(killed_after(&cache, "1", 137, "03:00:00"), 0);
        assert_int_equal(killed_after(&cache, "2", 137, "03:04:06"), 1767323046);
        assert_int_equal(killed_after(&cache, "3", 143, "03:04:04"), 0);
}

#define LONG "settlement-reports-of-the-north-region-brokers-zone-a-12"
#define SHORT "settlement-reports-of-the-north-region-b-855c266d-12"

static void a_set_with_a_shortened_name_is_its_node(void **state _unused_) {
        _cleanup_(cache_done) Cache cache = {};
        _cleanup_(mr_observation_done) MrObservation seen = {};

        assert_true(put(&cache, "Pod", "1",
                        "\"name\": \"" SHORT "-0\", \"labels\": {\"n\": \"" LONG "\"}, "
                        "\"ownerReferences\": [{\"kind\": \"StatefulSet\", \"name\": \"" SHORT
                        "\", \"controller\": true}]",
                        ""));
        observation_update(&cache, NULL, &seen);
        assert_string_equal(mr_tree_key(seen.nodes, 0), "d/" LONG);
        assert_true(put(&cache, "StatefulSet", "2", "\"name\": \"" SHORT "\"",
                        "\"spec\": {\"selector\": {\"matchLabels\": {\"n\": \"" LONG "\"}}}"));
        assert_true(put(&cache, "Pod", "3", "\"name\": \"" SHORT "-0\"",
                        "\"status\": {\"podIP\": \"10.0.0.9\"}"));
        observation_update(&cache, NULL, &seen);
        assert_int_equal(mr_tree_size(seen.nodes), 1);
        assert_non_null(mr_manifests_find(seen.found, "StatefulSet", "d", LONG));
        cache_drop(&cache, api_kind_of_manifest("Pod"), "d", SHORT "-0");
        observation_update(&cache, NULL, &seen);
        assert_null(mr_tree_get(mr_tree_get(seen.nodes, "d/" LONG), "address"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_starting_pod_says_how_many_logs_its_process_has_loaded),
                cmocka_unit_test(a_kill_after_the_grace_period_outlasts_its_pod),
                cmocka_unit_test(a_node_runs_whatever_else_keeps_its_pod_unready),
                cmocka_unit_test(a_node_runs_once_its_startup_probe_has_passed),
                cmocka_unit_test(a_check_that_has_passed_is_told_from_a_wrong_probe),
                cmocka_unit_test(a_container_that_was_ready_runs_although_its_kubelet_forgets),
                cmocka_unit_test(a_pod_that_cannot_end_on_a_lost_machine_names_the_way_out),
                cmocka_unit_test(a_stuck_resize_of_an_autoscaler_is_no_reason_to_restart),
                cmocka_unit_test(a_claim_is_full_while_its_node_keeps_exiting_on_it),
                cmocka_unit_test(a_node_is_as_its_pod),
                cmocka_unit_test(a_pod_shows_that_its_machine_has_another_clock),
                cmocka_unit_test(what_cannot_start_has_failed),
                cmocka_unit_test(a_node_that_starts_again_says_why_it_ended),
                cmocka_unit_test(a_crash_has_its_own_cause_and_not_that_of_a_probe),
                cmocka_unit_test(a_finalizer_is_named_when_only_it_keeps_the_pod),
                cmocka_unit_test(new_claims_are_advised_only_if_a_volume_ties_the_pod),
                cmocka_unit_test(a_set_that_may_make_no_pod_says_why),
                cmocka_unit_test(what_waits_for_its_disk_may_still_start),
                cmocka_unit_test(what_others_put_into_a_pod_does_not_fail_it),
                cmocka_unit_test(one_that_is_being_made_has_not),
                cmocka_unit_test(a_pod_says_what_it_learned),
                cmocka_unit_test(a_set_is_taken_when_its_controller_saw_it),
                cmocka_unit_test(a_pod_is_of_the_cluster_of_its_set),
                cmocka_unit_test(a_pod_says_which_sizes_it_has),
                cmocka_unit_test(a_pod_without_its_fingerprint_is_as_its_set_or_restarts),
                cmocka_unit_test(a_pod_says_why_it_has_other_sizes),
                cmocka_unit_test(the_verdict_on_an_earlier_resize_does_not_count),
                cmocka_unit_test(annotations_ask),
                cmocka_unit_test(a_set_with_a_shortened_name_is_its_node),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
