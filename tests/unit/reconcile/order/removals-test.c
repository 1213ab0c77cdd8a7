/* What is removed, and what that waits for: nodes that nobody wants, data that is given up, and
 * whole clusters. */

#include "world.h"

static void what_a_node_of_a_smaller_cluster_holds_is_not_removed(void **state _unused_) {
        _cleanup_world_ *w = running("");

        find(w, "Unit", "c", "c", "old", 3);
        find(w, "File", "c/f", "c", "old", 2);
        find(w, "Volume", "data-c", "c", "old", 1);
        assert_plan(w, "remove unit c?, remove file c/f?");
        assert_string_equal(
                step_of(w, MR_VERB_REMOVE, "unit c")->waits,
                "the data of c must be moved to other nodes first; set the replicas back");
}

static void a_node_its_operand_lets_go_is_removed(void **state _unused_) {
        _cleanup_world_ *w = running("");

        find(w, "Unit", "c", "c", "old", 3);
        find(w, "File", "c/f", "c", "old", 2);
        find(w, "Volume", "data-c", "c", "old", 1);
        w->health[3] = (Checked){.node = "c", .is_ready = true, .may_stop = true};
        w->n_checked = 4;
        assert_plan(w, "remove unit c, remove file c/f");
        assert_true(step_of(w, MR_VERB_REMOVE, "unit c")->is_gated);
        w->health[3] = (Checked){.node = "c", .stop_blocker = "it hosts 2 partitions"};
        assert_plan(w, "remove unit c?, remove file c/f?");
        assert_string_equal(step_of(w, MR_VERB_REMOVE, "unit c")->waits, "it hosts 2 partitions");
        w->health[3] = (Checked){.node = "c", .is_ready = true, .may_stop = true};
        mr_pairs_set(w->arena, &w->holds, "c", "maintenance");
        assert_plan(w, "remove unit c?, remove file c/f?");
}

static void hold_data(World *w, const char *claim, const char *node) {
        MrTree *of_claim = w->trees[w->n_trees++] = mr_tree_new_map();
        MrTree *all = w->trees[w->n_trees++] = mr_tree_new_map();
        _cleanup_free_ char *key = mr_strf("default/%s", claim);

        find(w, "Volume", claim, node, "same", 1);
        want(w, "Volume", claim, node, "same", 1);
        for (int i = 0; i < 2; i++) {
                const MrManifest *volume =
                        mr_manifests_find(i ? w->wanted : w->found, "Volume", "default", claim);
                mr_tree_set_string(mr_tree_need_map(volume->body, "identity"), "cluster_id", "x");
        }
        mr_tree_set_bool(of_claim, "prepared", true);
        mr_tree_set(all, key, mr_tree_copy(of_claim));
        facts_set_claims(w->facts, "default", all);
}

/* It is stopped, and loses its claims in a later plan; nobody else restarts meanwhile. */
static void data_is_given_up_in_a_turn_of_its_own(void **state _unused_) {
        _cleanup_world_ *w = running("12");

        hold_data(w, "data-a", "a");
        mr_pairs_set(w->arena, &w->discards, "a", "a test");
        w->health[1].may_lose_data = true;
        assert_plan(w, "stop a, remove volume data-a?, update unit b?, restart b?");
        assert_true(step_of(w, MR_VERB_STOP, "a")->is_gated);
        assert_string_equal(step_of(w, MR_VERB_STOP, "a")->reason, "its data is discarded: a test");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "b")->waits, "a comes first");
}

static void data_stays_while_something_would_be_lost(void **state _unused_) {
        _cleanup_world_ *w = running("");

        hold_data(w, "data-a", "a");
        mr_pairs_set(w->arena, &w->discards, "a", "a test");
        w->health[1].discard_blocker = "3 partitions are only here";
        assert_plan(w, "stop a?, remove volume data-a?");
        assert_string_equal(step_of(w, MR_VERB_STOP, "a")->waits, "3 partitions are only here");
        w->health[1].may_lose_data = true;
        w->health[2].is_ready = false;
        assert_plan(w, "stop a?, remove volume data-a?");
        w->health[2].is_ready = true;
        w->health[1].may_stop = false;
        assert_plan(w, "stop a?, remove volume data-a?");
        w->health[1].may_stop = true;
        mr_pairs_set(w->arena, &w->holds, "a", "maintenance");
        assert_plan(w, "stop a?, remove volume data-a?");
        w->holds = (MrPairs){};
        assert_plan(w, "stop a, remove volume data-a?");
        w->n_checked = 0;
        assert_plan(w, "stop a?, remove volume data-a?");
}

static void a_node_without_its_data_begins_anew(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        want_node(w, 1, "new", NULL);
        see(w, "a", "stopped", NULL, NOW - 1);
        want(w, "Volume", "data-a", "a", "new", 1);
        mr_pairs_set(w->arena, &w->discards, "a", "a test");
        w->health[1].may_lose_data = true;
        assert_plan(w, "create volume data-a, start a?");
        assert_true(step_of(w, MR_VERB_START, "a")->begins_anew);
        assert_string_equal(step_of(w, MR_VERB_START, "a")->reason,
                            "its data was discarded: a test");
}

/* Stopped for that, by a daemon that did not get further: it is not started in between at once. */
static void a_node_that_is_to_give_its_data_up_stays_down_for_a_while(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        want_node(w, 1, "new", NULL);
        see(w, "a", "stopped", NULL, NOW - 1);
        hold_data(w, "data-a", "a");
        mr_pairs_set(w->arena, &w->discards, "a", "a test");
        w->health[1].discard_blocker = "nothing is known yet";
        assert_plan(w, "remove volume data-a?, start a?");
        w->health[1].may_lose_data = true;
        assert_plan(w, "remove volume data-a");
}

static void a_failed_pod_is_stopped_before_its_data_goes(void **state _unused_) {
        _cleanup_world_ *w = world_new();
        _cleanup_(mr_tree_freep) MrTree *pod =
                mr_json_parse("{\"state\": \"failed\", \"object\": {}}");

        want_node(w, 1, "new", NULL);
        facts_add_node(w->facts, "a", pod);
        hold_data(w, "data-a", "a");
        mr_pairs_set(w->arena, &w->discards, "a", "a test");
        w->health[1].may_lose_data = true;
        assert_plan(w, "stop a, remove volume data-a?");
}

static void storage_in_use_waits_for_its_node(void **state _unused_) {
        _cleanup_world_ *w = running("1");
        MrManifest volume = {.kind = "Volume",
                             .ns = "default",
                             .name = "data-1-a",
                             .node = "a",
                             .owner = OWNER,
                             .rank = 1,
                             .is_in_use = true};

        MrTree *claims = w->trees[w->n_trees++] = mr_tree_new_map();

        mr_tree_need_map(claims, "default/data-1-a");
        facts_set_claims(w->facts, "default", claims);
        volume.body = body_of("old");
        mr_manifests_add(w->found, volume);
        assert_plan(w, "update unit a, restart a, remove volume data-1-a?");
        assert_string_equal(step_of(w, MR_VERB_REMOVE, "volume data-1-a")->waits,
                            "a uses it until it restarts");
        volume.is_in_use = false;
        volume.body = body_of("old");
        mr_manifests_add(w->found, volume);
        assert_plan(w, "update unit a, restart a, remove volume data-1-a");
}

static void what_a_wanted_node_no_longer_needs_goes(void **state _unused_) {
        _cleanup_world_ *w = running("");

        find(w, "File", "a/f", "a", "old", 2);
        assert_plan(w, "remove file a/f");
}

/* Kafka 3.9 refers to log4j.properties, Kafka 4 to another file. */
static void files_go_after_the_process_that_uses_them(void **state _unused_) {
        _cleanup_world_ *w = running("12");

        find(w, "File", "a/f", "a", "old", 2);
        find(w, "File", "b/f", "b", "old", 2);
        assert_plan(w, "update unit a, restart a, update unit b?, restart b?, remove file b/f?, "
                       "remove file a/f?");
        assert_string_equal(step_of(w, MR_VERB_REMOVE, "file b/f")->waits,
                            "b uses it until it restarts");
}

static void what_others_own_is_left_alone(void **state _unused_) {
        _cleanup_world_ *w = running("");

        mr_manifests_add(w->found, (MrManifest){.kind = "Unit",
                                                .ns = "default",
                                                .name = "x",
                                                .owner = "default/x",
                                                .body = body_of("x")});
        mr_manifests_add(
                w->found,
                (MrManifest){.kind = "Unit", .ns = "default", .name = "y", .body = body_of("y")});
        assert_plan(w, "");
}

static void a_deletion_goes_backwards_and_keeps_the_data(void **state _unused_) {
        _cleanup_world_ *w = running("");

        for (size_t i = 0; i < 2; i++) {
                _cleanup_free_ char *claim = mr_strf("data-%s", names[i]);
                want(w, "Volume", claim, names[i], "x", 1);
                find(w, "Volume", claim, names[i], "x", 1);
        }
        want(w, "Secret", "ca", NULL, "x", -20);
        find(w, "Secret", "ca", NULL, "x", -20);
        want(w, "File", "missing", NULL, "x", 2);
        w->is_deleted = true;
        assert_plan(w, "remove unit b, remove unit a, remove unit zk, remove secret ca");
}

static void a_deletion_takes_the_data_when_the_spec_says_so(void **state _unused_) {
        _cleanup_world_ *w = running("");

        find(w, "Volume", "data-a", "a", "x", 1);
        mr_manifests_add(w->wanted, (MrManifest){.kind = "Volume",
                                                 .ns = "default",
                                                 .name = "data-a",
                                                 .node = "a",
                                                 .rank = 1,
                                                 .body = body_of("x")});
        w->is_deleted = true;
        assert_plan(w, "remove unit b, remove unit a, remove volume data-a, remove unit zk");
}

static void a_deletion_takes_nodes_that_are_no_longer_in_the_spec(void **state _unused_) {
        _cleanup_world_ *w = running("");

        find(w, "Unit", "c", "c", "old", 3);
        find(w, "Volume", "data-c", "c", "old", 1);
        w->is_deleted = true;
        make(w);
        assert_null(step_of(w, MR_VERB_REMOVE, "unit c")->waits);
        assert_int_equal(plan_size(w->plan), 4);
}

/* What a spec no longer names still ends before that which it needs. */
static void nodes_nobody_wants_end_in_the_order_they_were_told(void **state _unused_) {
        static const struct {
                const char *node;
                int order;
        } seen[] = {{"a-broker", 1}, {"b-broker", 1}, {"controller", 0}, {"zz-keeper", 0}};
        _cleanup_world_ *w = world_new();

        for (size_t i = 0; i < MR_ELEMENTS(seen); i++) {
                find(w, "Unit", seen[i].node, seen[i].node, "old", 3);
                see_at(w, seen[i].node, "running", "old", NOW - 1000, seen[i].order);
        }
        w->is_deleted = true;
        assert_plan(w, "remove unit b-broker, remove unit a-broker, remove unit zz-keeper, "
                       "remove unit controller");
}

static void linger(World *w, const char *unit) {
        mr_manifests_add(w->found, (MrManifest){.kind = "Unit",
                                                .ns = "default",
                                                .name = unit,
                                                .node = unit,
                                                .owner = OWNER,
                                                .rank = 3,
                                                .lingers = true,
                                                .body = body_of("old")});
}

/* Where nodes end after what they were made of, that which they need stays until they have. */
static void what_ending_nodes_need_waits_for_their_end(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        find(w, "Secret", "ca", NULL, "x", -20);
        see_at(w, "broker", "running", "old", NOW - 1000, 1);
        see_at(w, "keeper", "running", "old", NOW - 1000, 0);
        linger(w, "broker");
        linger(w, "keeper");
        w->is_deleted = true;
        make(w);
        assert_null(step_of(w, MR_VERB_REMOVE, "unit broker")->waits);
        assert_string_equal(step_of(w, MR_VERB_REMOVE, "unit keeper")->waits, "broker ends first");
        assert_string_equal(step_of(w, MR_VERB_REMOVE, "secret ca")->waits, "broker ends first");
}

static void what_has_been_removed_may_still_be_ending(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        find(w, "Unit", "keeper", "keeper", "old", 3);
        find(w, "Secret", "ca", NULL, "x", -20);
        see_at(w, "broker", "stopping", "old", NOW - 1000, 1);
        see_at(w, "keeper", "running", "old", NOW - 1000, 0);
        w->is_deleted = true;
        make(w);
        assert_string_equal(step_of(w, MR_VERB_REMOVE, "unit keeper")->waits, "broker ends first");
        assert_string_equal(step_of(w, MR_VERB_REMOVE, "secret ca")->waits, "broker ends first");
        w->is_deleted = false;
        make(w);
        assert_null(step_of(w, MR_VERB_REMOVE, "secret ca")->waits);
}

static void a_deletion_of_a_cluster_that_never_had_nodes(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        find(w, "Unit", "c", "c", "old", 3);
        find(w, "Secret", "s", NULL, "old", -5);
        w->is_deleted = true;
        assert_plan(w, "remove unit c, remove secret s");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(what_a_node_of_a_smaller_cluster_holds_is_not_removed),
                cmocka_unit_test(a_node_its_operand_lets_go_is_removed),
                cmocka_unit_test(data_is_given_up_in_a_turn_of_its_own),
                cmocka_unit_test(data_stays_while_something_would_be_lost),
                cmocka_unit_test(a_node_without_its_data_begins_anew),
                cmocka_unit_test(a_node_that_is_to_give_its_data_up_stays_down_for_a_while),
                cmocka_unit_test(a_failed_pod_is_stopped_before_its_data_goes),
                cmocka_unit_test(storage_in_use_waits_for_its_node),

                cmocka_unit_test(what_a_wanted_node_no_longer_needs_goes),
                cmocka_unit_test(files_go_after_the_process_that_uses_them),
                cmocka_unit_test(what_others_own_is_left_alone),
                cmocka_unit_test(a_deletion_goes_backwards_and_keeps_the_data),
                cmocka_unit_test(a_deletion_takes_the_data_when_the_spec_says_so),
                cmocka_unit_test(a_deletion_takes_nodes_that_are_no_longer_in_the_spec),
                cmocka_unit_test(nodes_nobody_wants_end_in_the_order_they_were_told),
                cmocka_unit_test(what_ending_nodes_need_waits_for_their_end),
                cmocka_unit_test(what_has_been_removed_may_still_be_ending),
                cmocka_unit_test(a_deletion_of_a_cluster_that_never_had_nodes),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
