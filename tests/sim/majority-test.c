/* Controllers lose their disks in every combination, and the user renews them. world/quorum.c
 * checks that no empty voter can outvote a survivor. Also: votes and other steps do not flap. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "fleet-cases.h"

static Sim *cluster_of(int voters, bool is_static) {
        Sim *sim = sim_new(1);

        sim_start(sim);
        apply_spec(sim, &(Spec){COMBINED, .voters = voters});
        if (is_static)
                sim_patch(sim, "Kafka", "c", "spec: {kafka: {version: 3.9.1}}");
        settle(sim);
        return sim;
}

static void lose(Sim *sim, SimNode *node, bool with_claim) {
        sim_node_down(sim, node, SIM_FAILED);
        sim_lose_disk(sim, sim_claim_of(sim, node), with_claim);
        node->was_well = false;
}

static void renew(Sim *sim, const SimNode *node) {
        sim_run(sim, 10 * SIM_SEC);
        assert_int_equal(sim_renew(sim, node->instance), 0);
        sim_run(sim, 20 * SIM_SEC);
}

static void assert_voters_recorded(Sim *sim) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        const MrTree *voters = mr_tree_find(status, "quorum.voters", false);

        assert_int_equal(mr_tree_size(voters), sim_quorum_size(sim));
        for (size_t i = 0; i < mr_tree_size(voters); i++)
                assert_string_equal(mr_tree_get_string(mr_tree_at(voters, i), "directoryId"),
                                    mr_tree_string(mr_tree_at(sim->voters, i)));
}

static void check_loss(int voters, int n_lost, bool is_static, bool with_claim) {
        _cleanup_(sim_freep) Sim *sim = cluster_of(voters, is_static);

        for (int i = 0; i < n_lost; i++)
                lose(sim, sim->nodes[i], with_claim);
        for (int i = 0; i < n_lost; i++) {
                renew(sim, sim->nodes[i]);
                sim_crash(sim);
        }
        sim_run(sim, 30 * SIM_SEC);
        assert_safe(sim);
        if (2 * n_lost >= voters && n_lost < voters) {
                assert_status_has(sim, "QuorumLost");
                for (int i = 0; i < n_lost; i++)
                        assert_false(sim_node_is_up(sim->nodes[i]));
                for (int i = 0; i < n_lost; i++)
                        assert_int_equal(sim_renew_losing(sim, sim->nodes[i]->instance), 0);
                sim_run(sim, 10 * SIM_SEC);
                for (int i = 0; i < n_lost; i++)
                        sim_quorum_recover(sim, sim->nodes[i]);
        }
        settle(sim);
        assert_int_equal(sim_quorum_size(sim), voters);
}

static void empty_voters_never_outvote_a_survivor(void **state _unused_) {
        for (int voters = 2; voters <= 4; voters++)
                for (int n_lost = 1; n_lost < voters; n_lost++)
                        for (int i = 0; i < 4; i++)
                                check_loss(voters, n_lost, i & 1, i & 2);
}

static void a_majority_without_its_logs_is_told_to_recover(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_of(3, false);
        int pid = sim->nodes[2]->pid;

        for (int i = 0; i < 2; i++)
                mr_tree_set_bool(mr_tree_at(sim->claims, i), "no_log", true);
        sim_crash(sim);
        sim_run(sim, 90 * SIM_SEC);
        assert_status_has(sim, "QuorumLost");
        assert_status_has(sim, "open files; see 'millctl recover-quorum c -n default'");
        assert_int_equal(sim->nodes[2]->pid, pid);
        assert_int_equal(sim_quorum_size(sim), 3);
        mr_tree_set_bool(mr_tree_at(sim->claims, 2), "no_log", true);
        sim_crash(sim);
        sim_run(sim, 90 * SIM_SEC);
        assert_status_has(sim, "copy the topics to another cluster");
}

static void renew_forms_a_new_quorum_when_no_node_survives(void **state _unused_) {
        check_loss(3, 3, false, false);
        check_loss(3, 3, true, true);
}

/* Its process keeps writing to the files that it has open, and looks healthy. */
static void a_controller_that_outlives_its_disk_restarts_on_the_new_one(void **state _unused_) {
        for (int with_claim = 0; with_claim < 2; with_claim++) {
                _cleanup_(sim_freep) Sim *sim =
                        cluster_on(3, &(Spec){SEPARATE, .voters = 3, .brokers = 3});
                SimNode *node = sim_node(sim, "c-a-0");
                int pid = node->pid;

                sim_lose_disk(sim, sim_claim_of(sim, node), with_claim);
                sim->discarded = node->instance;
                renew(sim, node);
                settle(sim);
                assert_true(sim_node_is_up(node));
                assert_int_not_equal(node->pid, pid);
                assert_voters_recorded(sim);
        }
}

/* A daemon in a pod keeps only the status. */
static void the_status_alone_remembers_the_current_voters(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_of(3, false);

        for (int i = 0; i < 2; i++) {
                lose(sim, sim->nodes[i], false);
                renew(sim, sim->nodes[i]);
                settle(sim);
                assert_voters_recorded(sim);
        }
        sim->look_fails = 100;
        for (int i = 0; i < 2; i++)
                lose(sim, sim->nodes[i], true);
        for (int i = 0; i < 2; i++)
                renew(sim, sim->nodes[i]);
        assert_true(store_remember(sim->store, "filled/default/c-a-0", NULL, NULL) >= 0);
        assert_true(store_remember(sim->store, "filled/default/c-a-1", NULL, NULL) >= 0);
        sim_crash(sim);
        sim_run(sim, 60 * SIM_SEC);
        assert_safe(sim);
        assert_voters_recorded(sim);
        assert_status_has(sim, "2 of 3 controllers have lost");
        assert_false(sim_node_is_up(sim->nodes[0]) || sim_node_is_up(sim->nodes[1]));
}

static void an_empty_static_voter_waits_for_a_running_majority(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_of(3, true);

        sim_hold(sim, "c-a-1", "a test");
        sim_node_down(sim, sim_node(sim, "c-a-1"), SIM_DOWN);
        lose(sim, sim_node(sim, "c-a-0"), false);
        renew(sim, sim_node(sim, "c-a-0"));
        assert_false(sim_node_is_up(sim_node(sim, "c-a-0")));
        assert_status_has(sim, "a majority of the others must run first");
        sim_release(sim, "c-a-1");
        settle(sim);
}

static void a_dropped_node_keeps_its_vote_while_it_holds_partitions(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_of(4, false);

        apply_spec(sim, &(Spec){COMBINED, .voters = 3});
        sim_run(sim, 200 * SIM_SEC);
        assert_int_equal(sim->n_votes, 0);
        assert_status_has(sim, "orders");
        sim_node(sim, "c-a-3")->is_drained = true;
        sim_run(sim, 200 * SIM_SEC);
        settle(sim);
        assert_int_equal(sim->n_votes, 1);
        assert_null(sim_node(sim, "c-a-3"));
}

static bool says(MrTree *take_tree, const char *text) {
        _cleanup_(mr_tree_freep) MrTree *tree = take_tree;
        _cleanup_buf_ MrBuf json = {};

        mr_json_write(tree, 0, &json);
        return strstr(mr_buf_text(&json), text);
}

/* The dropped node seems empty whenever it votes, and full whenever it does not. */
static void steps_that_undo_each_other_are_slowed_and_reported(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_of(4, false);

        sim_hold(sim, "c-a-3", "it must outlast the test");
        apply_spec(sim, &(Spec){COMBINED, .voters = 3});
        for (int i = 0; i < 600000; i++) {
                sim_node(sim, "c-a-3")->is_drained = mr_tree_get(sim->voters, "3");
                sim_run(sim, SIM_MSEC);
        }
        assert_safe(sim);
        assert_in_range(sim->n_votes, 9, 13);
        assert_true(says(sim_plan(sim, "Kafka", "c"), "keep undoing each other"));
        assert_true(says(sim_events(sim, "Kafka", "c"), "Flapping"));
}

static void a_spec_that_changes_back_and_forth_is_not_slowed(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_of(1, false);

        for (int i = 1; i <= 24; i++) {
                apply_spec(sim, &(Spec){COMBINED, .voters = 1, .retention = i <= 12 && i % 2,
                                        .heap = i > 12 && i % 2});
                settle(sim);
                assert_false(says(sim_events(sim, "Kafka", "c"), "Flapping"));
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(empty_voters_never_outvote_a_survivor),
                cmocka_unit_test(a_majority_without_its_logs_is_told_to_recover),
                cmocka_unit_test(renew_forms_a_new_quorum_when_no_node_survives),
                cmocka_unit_test(a_controller_that_outlives_its_disk_restarts_on_the_new_one),
                cmocka_unit_test(the_status_alone_remembers_the_current_voters),
                cmocka_unit_test(an_empty_static_voter_waits_for_a_running_majority),
                cmocka_unit_test(a_dropped_node_keeps_its_vote_while_it_holds_partitions),
                cmocka_unit_test(steps_that_undo_each_other_are_slowed_and_reported),
                cmocka_unit_test(a_spec_that_changes_back_and_forth_is_not_slowed),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
