/* How a pod of Strimzi is reported and stopped during an adoption. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "kubernetes/foreign/shown.h"
#include "sdk/adoption.h"
#include "sdk/unready.h"
#include "unit/platforms/kubernetes/apply/applied.h"
#include "unit/platforms/kubernetes/fish.h"

#define OWNER "Fish/d/c"
#define DELETION "DELETE /api/v1/namespaces/d/pods/n-0"
#define DROP "PATCH /apis/core.strimzi.io/"
#define META                                                                                       \
        "uid: u, resourceVersion: '9', namespace: d, labels: {strimzi.io/kind: Fish, "             \
        "strimzi.io/cluster: c, app.kubernetes.io/managed-by: strimzi-x}"
#define SET                                                                                        \
        "{metadata: {name: s, " META "}, spec: {selector: {matchLabels: {strimzi.io/controller: "  \
        "strimzipodset}}, pods: [{metadata: {name: n-0}, spec: {containers: [{name: fish}]}}]}}"
#define POD(meta, status)                                                                          \
        "{metadata: {name: n-0, " META meta "}, spec: {nodeName: m1, containers: [{name: proxy}, " \
        "{name: fish}]}, status: {" status "}}"
#define DENIED "{\"message\": \"admission webhook \\\"drain\\\" denied the request: no\"}"

typedef struct Adopting {
        World *world;
        Follow follow;
        Followed kind;
        Watched *cluster;
        Inventory *inventory;
} Adopting;

static MrTree *parse(const char *yaml) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        assert_int_equal(mr_yaml_read(yaml, strlen(yaml), "test", &list, NULL, NULL), 0);
        return mr_tree_copy(mr_tree_at(list, 0));
}

static void note(const Adopting *a, const char *kind, const char *yaml) {
        _cleanup_(mr_tree_freep) MrTree *object = parse(yaml);

        inventory_note(a->inventory, kind, foreign_name(object), NULL);
        inventory_note(a->inventory, kind, foreign_name(object), object);
}

static void on_changed(void *userdata _unused_, const char *ns _unused_,
                       const char *name _unused_) {
}

static int adopting_begin(void **state) {
        static char ns[] = "d", name[] = "c", uid[] = "uid";
        Adopting *a = mr_new(Adopting, 1);

        (void) set_up(state);
        a->world = *state;
        a->follow = (Follow){.kinds = &a->kind, .n_kinds = 1};
        a->kind = (Followed){&a->follow,
                             &fish_kind,
                             {"Fish", "Fish", "/apis/example.com/v1", "fishes"},
                             .items = &a->cluster,
                             .n = 1};
        a->cluster = mr_new(Watched, 1);
        *a->cluster =
                (Watched){&a->kind,
                          ns,
                          name,
                          uid,
                          .is_shown = true,
                          .wanted_digest = 1,
                          .adoption = {MR_ADOPTION_MOVING, .is_active = true, .is_confirmed = true},
                          .held = parse("metadata: {annotations: "
                                        "{strimzi.io/pause-reconciliation: 'true'}}")};
        a->world->platform.follow = &a->follow;
        a->world->platform.changed = on_changed;
        /* While a watch stays open, other requests wait for its connection. */
        fake_api_answer(a->world->api, (FakeAnswer){"watch=true", .body = "\n", .repeats = true});
        shown_keep(&a->world->platform, a->cluster, mr_tree_new_list(), false, false);
        a->inventory = shown_inventory(&a->world->platform, OWNER);
        while (inventory_state(a->inventory, NULL) == 0)
                assert_true(sd_event_run(a->world->platform.event, 20 * SEC) > 0);
        assert_int_equal(inventory_state(a->inventory, NULL), 1);
        note(a, MR_FOREIGN_SET_KIND, SET);
        *state = a;
        return 0;
}

static int adopting_end(void **state) {
        Adopting *a = *state;

        shown_done(&a->world->platform);
        *state = a->world;
        mr_tree_free(a->cluster->held);
        free(a->cluster);
        free(a);
        return tear_down(state);
}

/* --- its state */

static void assert_reported(const Adopting *a, const char *pod, MrNodeState state,
                            const char *why) {
        _cleanup_(mr_observation_done)
                MrObservation seen = {.nodes = mr_tree_new_map(), .host = mr_tree_new_map()};

        note(a, "Pod", pod);
        shown_observe(&a->world->platform, &seen);
        const MrTree *node = mr_tree_get(seen.nodes, "d/n-0");
        assert_int_equal(mr_node_read(node).fact.state, state);
        assert_non_null(strstr(mr_tree_get_string(node, MR_UNREADY_KEY) ?: "nothing", why));
}

#define CONTAINERS(proxy, fish)                                                                    \
        "containerStatuses: [{name: proxy, ready: " proxy "}, {name: fish, ready: " fish "}]"

static void a_node_runs_whatever_its_sidecar_does(void **state) {
        assert_reported(*state, POD("", CONTAINERS("false", "true")), MR_NODE_RUNNING,
                        "its container proxy is not ready");
        assert_reported(*state, POD("", CONTAINERS("true", "false")), MR_NODE_STARTING, "nothing");
}

static void a_pod_that_cannot_end_names_its_lost_machine(void **state) {
        assert_reported(*state,
                        POD(", deletionTimestamp: '2026-01-01T00:00:00Z'",
                            "conditions: [{type: Ready, status: 'False'}, "
                            "{type: ContainersReady, status: 'True'}]"),
                        MR_NODE_STOPPING, "kubectl delete node m1");
}

static void a_node_that_has_moved_keeps_the_cause_that_its_own_pod_gives(void **state) {
        const Adopting *a = *state;
        _cleanup_(mr_observation_done)
                MrObservation seen = {.nodes = parse("d/n-1: {state: stopping, unready: lost}"),
                                      .host = mr_tree_new_map()};

        note(a, "ConfigMap",
             "metadata: {name: n-1-saved-uid, resourceVersion: '9', annotations: "
             "{millrace.io/copy-of: n-1}}");
        shown_observe(&a->world->platform, &seen);
        const MrTree *node = mr_tree_get(seen.nodes, "d/n-1");
        assert_int_equal(mr_node_read(node).foreign.state, MR_FOREIGN_TAKEN);
        assert_string_equal(mr_tree_get_string(node, MR_UNREADY_KEY) ?: "", "lost");
}

/* --- its stop */

static int take(const Adopting *a, const char *status, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        const MrAction action = {.verb = MR_VERB_UPDATE,
                                 .ns = "d",
                                 .node = "n-0",
                                 .manifest = &(MrManifest){.kind = MR_FOREIGN_NODE,
                                                           .ns = "d",
                                                           .name = "n-0",
                                                           .owner = OWNER,
                                                           .body = body}};
        World *w = a->world;

        mr_tree_set_int(body, MR_TRANSFER_KEY, MR_NODE_TAKE);
        fake_api_answer(w->api, (FakeAnswer){EVICTION, status, words, .repeats = true});
        fake_api_answer(w->api, (FakeAnswer){"PATCH /", .body = "{}", .repeats = true});
        w->is_done = false;
        assert_int_equal(kubernetes_apply(&w->platform, &action, 1, on_applied, w, NULL), 0);
        while (!w->is_done)
                assert_true(sd_event_run(w->platform.event, 20 * SEC) > 0);
        return w->r;
}

/* Returns the result of an attempt a minute after the first. */
static int take_twice(const Adopting *a, const char *status, const char *words) {
        note(a, "Pod", POD("", ""));
        assert_int_equal(take(a, status, words), -EAGAIN);
        assert_int_equal(fake_api_heard(a->world->api, DROP), 0);
        inventory_refusals(a->inventory, "u")->first_usec -= 61 * SEC;
        return take(a, status, words);
}

static void a_pod_whose_eviction_a_webhook_denies_is_deleted_after_a_minute(void **state) {
        const Adopting *a = *state;

        assert_int_equal(take_twice(a, "500 No", DENIED), 0);
        assert_int_equal(fake_api_heard(a->world->api, DROP), 1);
        assert_non_null(strstr(fake_api_last(a->world->api, DELETION), "\"uid\":\"u\""));
}

static void a_throttled_eviction_stops_nothing(void **state) {
        const Adopting *a = *state;

        assert_int_equal(take_twice(a, "429 No", "Too many requests, please try again later.\n"),
                         -EAGAIN);
        assert_int_equal(fake_api_heard(a->world->api, DROP), 0);
        assert_int_equal(fake_api_heard(a->world->api, DELETION), 0);
}

static void an_evicted_pod_is_not_deleted(void **state) {
        const Adopting *a = *state;

        note(a, "Pod", POD("", ""));
        assert_int_equal(take(a, "201 Created", "{}"), 0);
        assert_int_equal(fake_api_heard(a->world->api, EVICTION "?dryRun=All"), 1);
        assert_int_equal(fake_api_heard(a->world->api, EVICTION), 2);
        assert_int_equal(fake_api_heard(a->world->api, DELETION), 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, adopting_begin, adopting_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(a_node_runs_whatever_its_sidecar_does),
                TEST(a_pod_that_cannot_end_names_its_lost_machine),
                TEST(a_node_that_has_moved_keeps_the_cause_that_its_own_pod_gives),
                TEST(a_pod_whose_eviction_a_webhook_denies_is_deleted_after_a_minute),
                TEST(a_throttled_eviction_stops_nothing),
                TEST(an_evicted_pod_is_not_deleted),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
