/* The order of steps, and what each says: what is made and changed, of nodes and of what they
 * share. The rules are at the top of order/order.c. */

#include "world.h"

static void nothing_to_do(void **state _unused_) {
        _cleanup_world_ *w = running("");

        assert_plan(w, "");
        assert_int_equal(plan_ready(w->plan), 0);
        assert_int_equal(plan_recheck(w->plan), 0);
}

static void what_is_shared_comes_first_and_nodes_start_together(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        for (size_t i = 0; i < 3; i++)
                want_node(w, i, "new", NULL);
        want(w, "Unit", "a", "a", "new", 3);
        want(w, "File", "a/f", "a", "new", 2);
        want(w, "Volume", "data-a", "a", "new", 1);
        want(w, "Unit", "zk", "zk", "new", 3);
        want(w, "Secret", "ca", NULL, "new", -20);
        want(w, "Secret", "leaf", NULL, "new", -10);
        want(w, "Distribution", "d", NULL, "new", 0);
        assert_plan(w, "create secret ca, create secret leaf, create distribution d, create unit "
                       "zk, create volume data-a, "
                       "create file a/f, create unit a, start zk, start a, start b");
        assert_int_equal(plan_ready(w->plan), plan_size(w->plan));
        assert_string_equal(step_of(w, MR_VERB_START, "a")->reason, "it does not run yet");
}

static void what_is_pending_waits_and_says_so(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        want_node(w, 1, NULL, "secret x");
        mr_manifests_add(w->wanted, (MrManifest){
                                            .kind = "File",
                                            .ns = "default",
                                            .name = "a/f",
                                            .node = "a",
                                            .pending = "secret x",
                                            .body = body_of("x"),
                                    });
        assert_plan(w, "create file a/f?, start a?");
        assert_string_equal(step_of(w, MR_VERB_START, "a")->waits, "secret x");
}

static void drift_of_a_running_node_is_repaired_in_place(void **state _unused_) {
        _cleanup_world_ *w = running("");

        want(w, "File", "a/f", "a", "new", 2);
        want(w, "File", "b/f", "b", "new", 2);
        find(w, "File", "b/f", "b", "edited", 2);
        assert_plan(w, "create file a/f, update file b/f");
        assert_true(step_of(w, MR_VERB_UPDATE, "file b/f")->is_repair);
        assert_string_equal(step_of(w, MR_VERB_UPDATE, "file b/f")->reason, "edited → new");
}

static void limit(MrManifests *manifests, int64_t bytes) {
        MrTree *body = mr_tree_new_map();

        mr_tree_set_int(mr_tree_need_map(body, "properties"), "memory_limit", bytes);
        mr_manifests_add(manifests, (MrManifest){.kind = "Unit",
                                                 .ns = "default",
                                                 .name = "a",
                                                 .node = "a",
                                                 .owner = OWNER,
                                                 .rank = 3,
                                                 .body = body,
                                                 .restarts = true});
}

/* Every kind of change, for a node that runs: what it means is part of the step. */
static void each_step_says_what_it_means_for_what_runs(void **state _unused_) {
        _cleanup_world_ *w = running("2");
        _cleanup_buf_ MrBuf text = {};

        limit(w->wanted, 2000);
        limit(w->found, 1000);
        want(w, "File", "a/quiet", "a", "new", 2);
        find(w, "File", "a/quiet", "a", "old", 2);
        mr_manifests_add(w->wanted, (MrManifest){.kind = "File",
                                                 .ns = "default",
                                                 .name = "a/log",
                                                 .node = "a",
                                                 .rank = 2,
                                                 .body = body_of("new"),
                                                 .reloads = true});
        find(w, "File", "a/log", "a", "old", 2);
        mr_manifests_add(w->wanted, (MrManifest){.kind = "Setting",
                                                 .ns = "default",
                                                 .name = "broker/0/k",
                                                 .rank = -5,
                                                 .body = body_of("2"),
                                                 .probe = "kafka"});
        find(w, "Setting", "broker/0/k", NULL, "1", -5);
        make(w);
        plan_print_text(w->plan, &text);
        assert_string_equal(mr_buf_text(&text),
                            "update   setting broker/0/k: 1 → 2 (alter)\n"
                            "update   file a/log: old → new (reload)\n"
                            "update   file a/quiet: old → new\n"
                            "update   unit a: memory limit 1000 → 2000 (live limit)\n"
                            "update   unit b: old → new (roll)\n"
                            "restart  b: old → new\n");
        assert_int_equal(step_of(w, MR_VERB_RESTART, "b")->outcome, OUTCOME_ROLL);
}

static void for_what_does_not_run_nothing_changes(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        want_node(w, 1, "new", NULL);
        limit(w->wanted, 2000);
        limit(w->found, 1000);
        make(w);
        assert_int_equal(step_of(w, MR_VERB_UPDATE, "unit a")->outcome, OUTCOME_NONE);
        assert_null(outcome_name(OUTCOME_NONE));
}

static void the_plan_prints_itself(void **state _unused_) {
        _cleanup_world_ *w = running("0");
        _cleanup_buf_ MrBuf text = {};
        _cleanup_(mr_tree_freep) MrTree *tree = NULL;

        w->health[0].may_stop = false;
        w->health[0].stop_blocker = "so";
        make(w);
        plan_print_text(w->plan, &text);
        assert_string_equal(mr_buf_text(&text),
                            "update   unit zk: old → new (roll)\n         waits: so\n"
                            "restart  zk: old → new\n         waits: so\n");
        tree = plan_to_tree(w->plan);
        assert_int_equal(mr_tree_size(tree), 2);
        assert_string_equal(mr_tree_get_string(mr_tree_at(tree, 1), "verb"), "restart");
        assert_string_equal(mr_tree_get_string(mr_tree_at(tree, 1), "waits"), "so");
}

/* The texts are those of 0.5. */
static void only_a_request_for_the_node_interrupts_its_recovery(void **state _unused_) {
        static const char *const cases[][3] = {
                {"why (rolling restart)", "waiting for port 9091; loading logs: 2 of 9",
                 "restart a?"},
                {"why (rolling restart)", "waiting for port 9091; loading logs: 0 of 9",
                 "restart a"},
                {"why", "waiting for port 9091; loading logs: 2 of 9", "restart a"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_world_ *w = world_new();
                MrTree *node = w->trees[w->n_trees++] =
                        mr_json_parse("{\"state\": \"starting\", \"since\": 1}");
                mr_tree_set_string(node, "message", cases[i][1]);
                facts_add_node(w->facts, "a", node);
                want_node(w, 1, "new", NULL);
                mr_pairs_set(w->arena, &w->restarts, "a", cases[i][0]);
                assert_plan(w, cases[i][2]);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(nothing_to_do),
                cmocka_unit_test(what_is_shared_comes_first_and_nodes_start_together),
                cmocka_unit_test(what_is_pending_waits_and_says_so),
                cmocka_unit_test(drift_of_a_running_node_is_repaired_in_place),
                cmocka_unit_test(each_step_says_what_it_means_for_what_runs),
                cmocka_unit_test(for_what_does_not_run_nothing_changes),
                cmocka_unit_test(the_plan_prints_itself),
                cmocka_unit_test(only_a_request_for_the_node_interrupts_its_recovery),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
