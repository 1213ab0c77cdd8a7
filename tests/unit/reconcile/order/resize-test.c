/* The order in which pods get other limits. sim/limits-test.c has the units of hosts. */

#include "world.h"

#include "model/facts-stored.h"
#include "model/limits.h"
#include "sdk/restart.h"

/* A node whose pod has the CPU limit `has`, and whose spec has `wants`. */
typedef struct Pod {
        uint64_t has, wants;
        bool restarts;
        const char *state; /* NULL: running */
} Pod;

static void add_objects(MrManifests *to, const char *node, uint64_t of_set, uint64_t of_pod,
                        bool restarts) {
        _cleanup_free_ char *set = mr_strf(
                "{\"spec\": {\"containers\": [{\"resources\": {\"cpu\": %d}}]}}", (int) of_set);
        MrManifest object = {.kind = "Set", .ns = "default", .name = node, .node = node};

        object.restarts = restarts;
        object.body = mr_json_parse(set);
        mr_manifests_add(to, object);
        object.kind = "Pod";
        object.rank = 1;
        object.restarts = false;
        object.body = limits_write((Limits){.cpu_limit = of_pod}, mr_tree_new_map());
        mr_manifests_add(to, object);
}

/* As the lowering does, it raises the limit of a pod that has to restart to lose it, and only a
 * template with a higher limit needs no restart. */
static void add_pod(World *w, MrParts *parts, size_t i, Pod pod) {
        const bool relaxes = pod.has > 0 && (pod.wants == 0 || pod.wants > pod.has);

        want_node(w, i, pod.restarts ? "new" : "old", NULL);
        mr_parts_add(parts, (MrPart){.kind = MR_PART_WORKLOAD,
                                     .workload = {.node = names[i], .cpu_limit = pod.wants}});
        add_objects(w->found, names[i], pod.has, pod.has, true);
        add_objects(w->wanted, names[i], pod.wants,
                    !pod.restarts ? pod.wants
                    : relaxes     ? 1000000
                                  : pod.has,
                    !relaxes || pod.wants == 0);
        see(w, names[i], pod.state ?: "running", "old", NOW - 10);
        limits_write((Limits){.cpu_limit = pod.has}, mr_tree_need_map(w->trees[i], MR_LIMITS_KEY));
        w->health[i].is_ready = !pod.state;
}

/* Each node has stayed ready for a minute without a limit. */
static World *pods(MrParts *parts, Pod zk, Pod a, Pod b) {
        World *w = world_new();
        _cleanup_(mr_tree_freep) MrTree *proven =
                mr_json_parse("{\"zk\": {}, \"a\": {}, \"b\": {}}");

        w->parts = parts;
        add_pod(w, parts, 0, zk);
        add_pod(w, parts, 1, a);
        add_pod(w, parts, 2, b);
        facts_store(w->facts, PROVEN_LIMITS_FACT, proven);
        return w;
}

#define _cleanup_parts_ _cleanup_(mr_parts_freep) MrParts

static void a_template_gets_the_lower_limit_only_with_its_pod(void **state _unused_) {
        _cleanup_parts_ *parts = mr_parts_new();
        _cleanup_world_ *w = pods(parts, (Pod){}, (Pod){0, 20}, (Pod){0, 20});

        assert_plan(w, "update set a, update pod a, update set b?, update pod b?");
        w->health[1].order = 1;
        assert_plan(w, "update set a?, update pod a?, update set b, update pod b");
        w->health[2].may_stop = false;
        assert_plan(w, "update set a?, update pod a?, update set b?, update pod b?");
}

static void a_lower_limit_waits_for_a_restart_but_not_for_a_held_node(void **state _unused_) {
        _cleanup_parts_ *parts = mr_parts_new();
        _cleanup_world_ *w = pods(parts, (Pod){.restarts = true}, (Pod){0, 20}, (Pod){0, 20});

        assert_plan(w, "update set a?, update pod a?, update set b?, update pod b?, restart zk");
        mr_pairs_set(w->arena, &w->holds, "zk", "repair");
        mr_pairs_set(w->arena, &w->holds, "a", "repair");
        assert_plan(w, "update set a?, update pod a?, update set b, update pod b, restart zk?");
}

static void a_deleted_pod_returns_with_its_former_limit(void **state _unused_) {
        _cleanup_parts_ *parts = mr_parts_new();
        _cleanup_world_ *w = pods(parts, (Pod){}, (Pod){20, 20}, (Pod){0, 20, false, "starting"});

        mr_tree_remove(w->trees[2], "fingerprint");
        make(w);
        assert_non_null(step_of(w, MR_VERB_UPDATE, "set b")->waits);
}

static void a_pod_that_cannot_be_placed_or_created_gets_less_at_once(void **state _unused_) {
        _cleanup_parts_ *parts = mr_parts_new();
        _cleanup_world_ *w = pods(parts, (Pod){20, 20}, (Pod){0, 20, false, "failed"},
                                  (Pod){0, 20, false, "starting"});

        mr_tree_remove(w->trees[2], "fingerprint");
        mr_tree_set_string(w->trees[2], "message", "exceeded quota");
        assert_plan(w, "update set a, update pod a, update set b, update pod b, start a");
}

static void a_revert_restarts_the_suffering_node_first(void **state _unused_) {
        _cleanup_parts_ *parts = mr_parts_new();
        _cleanup_world_ *w = pods(parts, (Pod){20, 0, true}, (Pod){}, (Pod){20, 0, true});

        w->health[2].is_ready = false;
        w->health[2].reason = MR_HEALTH_LAGGING;
        assert_plan(w, "update set b, restart b, update set zk?, restart zk?, update pod b, "
                       "update pod zk");
}

static void a_template_loses_its_limit_only_in_its_turn_but_the_pod_is_relieved(
        void **state _unused_) {
        _cleanup_parts_ *parts = mr_parts_new();
        _cleanup_world_ *w = pods(parts, (Pod){}, (Pod){}, (Pod){20, 0, true});

        for (size_t i = 0; i < 3; i++)
                w->health[i].is_ready = w->health[i].may_stop = false;
        assert_plan(w, "update set b?, restart b?, update pod b");
        assert_non_null(strstr(plan_at(w->plan, 1)->waits, "if its CPU limit keeps b from"));
}

static void a_template_gets_a_higher_limit_while_its_restart_waits(void **state _unused_) {
        _cleanup_parts_ *parts = mr_parts_new();
        _cleanup_world_ *w = pods(parts, (Pod){}, (Pod){}, (Pod){20, 500, true});

        w->health[2].may_stop = false;
        assert_plan(w, "restart b?, update set b, update pod b");
}

static void a_revert_ends_a_start_only_if_the_node_starves(void **state _unused_) {
        _cleanup_parts_ *parts = mr_parts_new(), *others = mr_parts_new();
        _cleanup_world_ *w = pods(parts, (Pod){}, (Pod){}, (Pod){20, 0, true, "starting"}),
                        *large = pods(others, (Pod){}, (Pod){}, (Pod){8000, 0, true, "starting"});

        assert_plan(w, "update set b, restart b, update pod b");
        assert_plan(large, "update set b?, restart b?, update pod b");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_template_gets_the_lower_limit_only_with_its_pod),
                cmocka_unit_test(a_lower_limit_waits_for_a_restart_but_not_for_a_held_node),
                cmocka_unit_test(a_deleted_pod_returns_with_its_former_limit),
                cmocka_unit_test(a_pod_that_cannot_be_placed_or_created_gets_less_at_once),
                cmocka_unit_test(a_revert_restarts_the_suffering_node_first),
                cmocka_unit_test(
                        a_template_loses_its_limit_only_in_its_turn_but_the_pod_is_relieved),
                cmocka_unit_test(a_template_gets_a_higher_limit_while_its_restart_waits),
                cmocka_unit_test(a_revert_ends_a_start_only_if_the_node_starves),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
