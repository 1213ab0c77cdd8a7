/* Which node restarts or starts next, and what the others wait for. */

#include "world.h"

#include "fact-keys.h"
#include "internal/clocks.h"
#include "model/facts-unready.h"
#include "sdk/restart.h"

static void one_node_restarts_at_a_time(void **state _unused_) {
        _cleanup_world_ *w = running("012");

        assert_plan(w, "update unit zk, restart zk, update unit a?, restart a?, update unit b?, "
                       "restart b?");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "a")->waits, "zk comes first");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "b")->waits, "zk comes first");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "zk")->reason, "old → new");
}

static void the_operand_says_who_is_next(void **state _unused_) {
        _cleanup_world_ *w = running("12");

        w->health[1].order = 2;
        w->health[2].order = 1;
        assert_plan(w, "update unit b, restart b, update unit a?, restart a?");
}

static void a_node_that_is_not_ready_goes_first(void **state _unused_) {
        _cleanup_world_ *w = running("012");

        w->health[2].is_ready = false;
        assert_plan(w, "update unit b, restart b, update unit zk?, restart zk?, update unit a?, "
                       "restart a?");
}

static void a_closed_gate_stops_the_roll(void **state _unused_) {
        _cleanup_world_ *w = running("12");

        w->health[1].may_stop = false;
        w->health[1].stop_blocker = "12 partitions are not in sync";
        assert_plan(w, "update unit a?, restart a?, update unit b?, restart b?");
        assert_string_equal(step_of(w, MR_VERB_UPDATE, "unit a")->waits,
                            "12 partitions are not in sync");
        w->health[1].stop_blocker = NULL;
        make(w);
        assert_string_equal(step_of(w, MR_VERB_RESTART, "a")->waits, "it may not stop now");
}

/* Nothing tells when it does. */
static void what_passes_by_itself_is_looked_at_when_it_has(void **state _unused_) {
        _cleanup_world_ *w = running("1");

        w->health[1].may_stop = false;
        w->health[1].passes_sec = 12;
        make(w);
        assert_int_equal(plan_ready(w->plan), 0);
        assert_int_equal(plan_recheck(w->plan), 12);
}

/* A broker that has caught up with some of its partitions serves those. */
static void the_gate_holds_for_what_runs_and_is_not_ready(void **state _unused_) {
        _cleanup_world_ *w = running("2");

        w->health[2].is_ready = false;
        w->health[2].may_stop = false;
        assert_plan(w, "update unit b?, restart b?");
}

static void the_first_failure_stops_the_roll(void **state _unused_) {
        _cleanup_world_ *w = running("2");

        w->health[1].is_ready = false;
        w->health[1].waits = "is not registered";
        assert_plan(w, "update unit b?, restart b?");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "b")->waits,
                            "a is not ready: is not registered");
}

static void a_failed_node_is_started_and_stops_the_roll(void **state _unused_) {
        _cleanup_world_ *w = running("");

        w->facts = facts_free(w->facts);
        w->facts = facts_new(NOW, "paper");
        see(w, "zk", "running", "new", NOW - 1000);
        see(w, "a", "failed", NULL, NOW - 1000);
        see(w, "b", "running", "old", NOW - 1000);
        assert_plan(w, "start a, restart b?");
        assert_string_equal(step_of(w, MR_VERB_START, "a")->reason, "it failed");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "b")->waits, "a is not ready: failed");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "b")->reason,
                            "it runs with an older configuration");
}

/* Nobody may connect to it, so others may wait for it for ever. */
static void whoever_has_expired_waits_for_nobody(void **state _unused_) {
        _cleanup_world_ *w = running("012");

        w->health[2].has_expired = true;
        w->health[0].is_ready = w->health[1].is_ready = false;
        assert_plan(w, "update unit b, restart b, update unit zk?, restart zk?, update unit a?, "
                       "restart a?");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "b")->reason,
                            "old → new; the certificate it uses has expired or lacks its name");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "zk")->waits, "b comes first");
        w->health[1].has_expired = true;
        assert_plan(w, "update unit a, restart a, update unit b?, restart b?, update unit zk?, "
                       "restart zk?");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "b")->waits, "a comes first");
}

/* Its gate and a hold count as before, and while it waits it holds up nobody. */
static void whoever_has_expired_keeps_the_other_rules(void **state _unused_) {
        _cleanup_world_ *w = running("12");

        w->health[2].has_expired = true;
        w->health[2].may_stop = false;
        w->health[2].stop_blocker = "3 partitions";
        assert_plan(w, "update unit b?, restart b?, update unit a, restart a");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "b")->waits, "3 partitions");
        w->health[2].may_stop = true;
        mr_pairs_set(w->arena, &w->holds, "b", "a test");
        assert_plan(w, "update unit b?, restart b?, update unit a, restart a");
}

/* What could be told while its certificate was good cannot be reached any more. */
static void whoever_has_expired_restarts_with_the_configuration_it_has(void **state _unused_) {
        _cleanup_world_ *w = running("");

        assert_plan(w, "");
        w->health[2].has_expired = true;
        w->health[0].is_ready = w->health[1].is_ready = false;
        assert_plan(w, "restart b");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "b")->reason,
                            "it cannot be reached to reload its files; the certificate it uses has "
                            "expired or lacks its name");
        w->health[1].has_expired = true;
        assert_plan(w, "restart a, restart b?");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "b")->waits, "a comes first");
}

static void want_again(World *w, int64_t sec) {
        mr_manifests_free(w->wanted);
        w->wanted = mr_manifests_new();
        for (size_t i = 0; i < 3; i++) {
                want(w, "Unit", names[i], names[i], "new", 3);
                mr_manifests_add_node(w->wanted,
                                      (MrNodeWanted){.node = names[i],
                                                     .ns = "default",
                                                     .fingerprint = "new",
                                                     .restart = i ? "its disk has grown" : NULL,
                                                     .restart_sec = i ? sec : 0});
        }
}

/* The same rules hold for what is no matter of its configuration. */
static void a_node_restarts_for_what_its_platform_says(void **state _unused_) {
        _cleanup_world_ *w = running("");

        want_again(w, 40);
        assert_plan(w, "");
        assert_int_equal(plan_recheck(w->plan), 40);
        want_again(w, 0);
        assert_plan(w, "restart a, restart b?");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "a")->reason, "its disk has grown");
        w->health[1].may_stop = false;
        assert_plan(w, "restart a?, restart b?");
}

static void see_late(World *w, const char *state, int64_t since, int64_t restarts) {
        MrTree *late = mr_tree_new_map();

        w->facts = facts_free(w->facts);
        w->facts = facts_new(NOW, "paper");
        see(w, "zk", "running", "new", NOW - 1000);
        see(w, "b", "running", "old", NOW - 1000);
        mr_tree_set_string(late, "state", state);
        mr_tree_set_string(late, "fingerprint", "new");
        mr_tree_set_int(late, "since", since);
        mr_tree_set_int(late, "restarts", restarts);
        facts_add_node(w->facts, "a", w->trees[w->n_trees++] = late);
        w->health[1].is_ready = false;
}

/* One at a time: others get the time it takes to start. */
static void whoever_has_expired_gives_others_time_to_start(void **state _unused_) {
        _cleanup_world_ *w = running("2");

        w->health[2].has_expired = true;
        see_late(w, "starting", NOW - 20, 0);
        assert_plan(w, "update unit b?, restart b?");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "b")->waits, "a is not ready: starting");
        assert_int_equal(plan_recheck(w->plan), 10);
        see_late(w, "running", NOW - 29, 0);
        assert_plan(w, "update unit b?, restart b?");
        see_late(w, "starting", NOW - 30, 0);
        assert_plan(w, "update unit b, restart b");
        see_late(w, "starting", NOW - 3, 1);
        assert_plan(w, "update unit b, restart b");
        w->health[2].has_expired = false;
        assert_plan(w, "update unit b?, restart b?");
}

static void an_expiry_is_not_urgent_beside_a_node_with_another_clock(void **state _unused_) {
        _cleanup_world_ *w = running("2");

        w->health[2].has_expired = true;
        see_late(w, "starting", NOW - 3000, 1);
        mr_tree_set_bool(w->trees[w->n_trees - 1], MR_OTHER_CLOCK_KEY, true);
        assert_plan(w, "update unit b?, restart b?");
        assert_non_null(strstr(step_of(w, MR_VERB_RESTART, "b")->waits, "synchronize the clocks"));
}

static void see_starting(World *w, int64_t since) {
        w->facts = facts_free(w->facts);
        w->facts = facts_new(NOW, "paper");
        see(w, "zk", "running", "new", NOW - 1000);
        see(w, "a", "starting", "old", since);
        see(w, "b", "running", "new", NOW - 1000);
        w->health[1].is_ready = false;
}

static void only_a_repair_skips_the_wait_for_leaders(void **state _unused_) {
        _cleanup_world_ *w = running("");

        w->facts = facts_free(w->facts);
        w->facts = facts_new(NOW, "paper");
        see(w, "zk", "running", "new", NOW - 1000);
        see(w, "a", "running", "new", NOW - 5);
        see(w, "b", "running", "old", NOW - 1000);
        w->health[1].is_ready = false;
        w->health[1].reason = MR_HEALTH_RESUMING;
        assert_plan(w, "restart b?");
        w->health[2].has_expired = true;
        assert_plan(w, "restart b");
        w->health[1].reason = MR_HEALTH_CATCHING_UP;
        assert_plan(w, "restart b?");
}

static void a_starting_node_is_left_alone(void **state _unused_) {
        _cleanup_world_ *w = running("");

        see_starting(w, NOW - 20000);
        assert_plan(w, "restart a?");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "a")->waits,
                            "it is still starting, and may be recovering its storage; 'millctl "
                            "restart a' restarts it anyway");
}

static void a_starting_node_is_restarted_for_a_person_after_a_while(void **state _unused_) {
        _cleanup_world_ *w = running("");

        mr_pairs_set(w->arena, &w->restarts, "a", "it hangs");
        see_starting(w, NOW - 20);
        assert_plan(w, "restart a?");
        assert_int_equal(plan_recheck(w->plan), 100);
        see_starting(w, NOW - 121);
        assert_plan(w, "restart a");
}

/* A wrong configuration may keep all nodes from becoming ready; a person gets the right one to
 * them. */
static void nodes_that_do_not_come_up_do_not_wait_for_each_other(void **state _unused_) {
        _cleanup_world_ *w = running("");

        w->facts = facts_free(w->facts);
        w->facts = facts_new(NOW, "paper");
        for (size_t i = 0; i < 3; i++) {
                see(w, names[i], i == 0 ? "running" : "starting", "old", NOW - 200);
                w->health[i].is_ready = i == 0;
                if (i > 0)
                        mr_pairs_set(w->arena, &w->restarts, names[i], "they hang");
        }
        assert_plan(w, "restart a, restart b?, restart zk?");
}

static void a_stopping_node_is_let_stop(void **state _unused_) {
        _cleanup_world_ *w = running("");

        w->facts = facts_free(w->facts);
        w->facts = facts_new(NOW, "paper");
        see(w, "zk", "running", "new", NOW - 1000);
        see(w, "a", "stopping", "old", NOW - 1);
        see(w, "b", "running", "new", NOW - 1000);
        w->health[1].is_ready = false;
        assert_plan(w, "restart a?");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "a")->waits, "it is stopping");
}

static void a_node_stopped_by_hand_gets_grace(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        want_node(w, 1, "new", NULL);
        see(w, "a", "stopped", NULL, NOW - 10);
        assert_plan(w, "start a?");
        assert_non_null(strstr(step_of(w, MR_VERB_START, "a")->waits,
                               "stopped by hand, starts again in 20 s"));
        assert_int_equal(plan_recheck(w->plan), 20);
}

static void a_node_stopped_by_hand_is_started_after_the_grace(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        want_node(w, 1, "new", NULL);
        see(w, "a", "stopped", NULL, NOW - 30);
        assert_plan(w, "start a");
        assert_string_equal(step_of(w, MR_VERB_START, "a")->reason,
                            "it was stopped by hand; 'millctl hold a' keeps it down");
        assert_true(step_of(w, MR_VERB_START, "a")->is_repair);
}

static void answer_nothing(MrPlatform *platform _unused_, const char *kind _unused_,
                           const char *ns _unused_, const char *name _unused_,
                           const char *annotation _unused_) {
}

/* Where an API server keeps the objects, there may be no millctl. */
static void advice_names_what_the_platform_offers(void **state _unused_) {
        static const MrPlatformOps annotated = {.answer = answer_nothing};
        _cleanup_world_ *w = world_new();

        w->platform = &annotated;
        want_node(w, 1, "new", NULL);
        see(w, "a", "stopped", NULL, NOW - 30);
        assert_plan(w, "start a");
        assert_string_equal(step_of(w, MR_VERB_START, "a")->reason,
                            "it was stopped by hand; the annotation "
                            "strimzi.io/pause-reconciliation: \"true\" on its resource keeps it "
                            "down");
}

static void a_hold_keeps_a_node_down_and_up(void **state _unused_) {
        _cleanup_world_ *w = running("12");

        mr_pairs_set(w->arena, &w->holds, "a", "a disk is replaced");
        assert_plan(w, "update unit a?, restart a?, update unit b, restart b");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "a")->waits,
                            "it is held: a disk is replaced");
}

/* An administrator who edits its files finds them as he left them. */
static void what_drifts_on_a_held_node_is_left_alone(void **state _unused_) {
        _cleanup_world_ *w = running("");

        mr_pairs_set(w->arena, &w->holds, "a", "a test");
        want(w, "File", "a/f", "a", "new", 2);
        find(w, "File", "a/f", "a", "edited", 2);
        want(w, "File", "a/g", "a", "new", 2);
        find(w, "File", "a/h", "a", "old", 2);
        want(w, "File", "b/f", "b", "new", 2);
        assert_plan(w, "update file a/f?, create file a/g?, create file b/f, remove file a/h?");
        assert_string_equal(step_of(w, MR_VERB_UPDATE, "file a/f")->waits, "it is held: a test");
        w->holds = (MrPairs){};
        assert_plan(w, "update file a/f, create file a/g, create file b/f, remove file a/h");
}

static void what_expires_is_renewed_on_a_held_node(void **state _unused_) {
        _cleanup_world_ *w = running("");

        mr_pairs_set(w->arena, &w->holds, "a", "a test");
        mr_manifests_add(w->wanted, (MrManifest){
                                            .kind = "File",
                                            .ns = "default",
                                            .name = "a/a.pem",
                                            .node = "a",
                                            .owner = OWNER,
                                            .rank = 2,
                                            .body = body_of("new"),
                                            .expires = true,
                                    });
        find(w, "File", "a/a.pem", "a", "old", 2);
        want(w, "File", "a/f", "a", "new", 2);
        assert_plan(w, "update file a/a.pem, create file a/f?");
}

static void a_held_node_that_is_down_stays_down_and_stops_nobody(void **state _unused_) {
        _cleanup_world_ *w = running("");

        w->facts = facts_free(w->facts);
        w->facts = facts_new(NOW, "paper");
        see(w, "zk", "running", "new", NOW - 1000);
        see(w, "a", "held", NULL, NOW - 1000);
        see(w, "b", "running", "old", NOW - 1000);
        w->health[1].is_ready = false;
        assert_plan(w, "start a?, restart b");
        assert_string_equal(step_of(w, MR_VERB_START, "a")->waits,
                            "it is held: its unit is masked");
}

static void a_restart_that_was_asked_for(void **state _unused_) {
        _cleanup_world_ *w = running("");

        mr_pairs_set(w->arena, &w->restarts, "b", "new kernel");
        assert_plan(w, "restart b");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "b")->reason, "asked for: new kernel");
        w->health[0].is_ready = false;
        assert_plan(w, "restart b?");
}

static void an_unknown_fingerprint_restarts_nobody(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        want_node(w, 0, NULL, "secret x");
        want_node(w, 1, "new", NULL);
        see(w, "zk", "running", "old", NOW - 1000);
        see(w, "a", "running", NULL, NOW - 1000);
        assert_plan(w, "");
}

static void a_held_node_is_not_called_stopped_by_hand(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        want_node(w, 1, "new", NULL);
        see(w, "a", "stopped", NULL, NOW - 30);
        mr_pairs_set(w->arena, &w->holds, "a", "maintenance");
        assert_plan(w, "start a?");
        assert_string_equal(step_of(w, MR_VERB_START, "a")->reason, "it is stopped");
}

#define SIDECAR "its sidecar crashes"

static void see_unready(World *w, size_t i) {
        see(w, names[i], "running", "old", NOW - 1000);
        mr_tree_set_string(w->trees[w->n_trees - 1], "unready", SIDECAR);
        w->health[i].is_ready = false;
        w->health[i].waits = SIDECAR;
        w->health[i].reason = HEALTH_WORKS_UNREADY;
}

static World *with_unready_node(const char *state_of_other) {
        World *w = running("");

        facts_free(w->facts);
        w->facts = facts_new(NOW, "paper");
        see(w, "zk", state_of_other, "new", NOW - 1000);
        see_unready(w, 1);
        return w;
}

static void nodes_that_only_their_platform_calls_unready_restart_in_turn(void **state _unused_) {
        _cleanup_world_ *w = with_unready_node("running"), *busy = with_unready_node("stopping");

        see_unready(w, 2);
        assert_plan(w, "restart a, restart b?");
        w->health[1].may_stop = false;
        assert_plan(w, "restart a?, restart b?");
        see_unready(busy, 2);
        assert_plan(busy, "restart a?, restart b?");
}

/* The change may be what has broken the first node's pod. */
static void a_node_that_its_platform_calls_unready_stops_the_roll(void **state _unused_) {
        _cleanup_world_ *w = with_unready_node("running");

        mr_tree_set_string(w->trees[w->n_trees - 1], "fingerprint", "new");
        see(w, "b", "running", "old", NOW - 1000);
        assert_plan(w, "restart b?");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "b")->waits, "a is not ready: " SIDECAR);
}

static void no_request_restarts_a_starting_node_that_the_others_need(void **state _unused_) {
        _cleanup_world_ *w = running("");

        w->health[1].interrupt_blocker = "it votes";
        mr_pairs_set(w->arena, &w->restarts, "a", "it hangs");
        see_starting(w, NOW - 121);
        assert_plan(w, "restart a?");
        assert_string_equal(step_of(w, MR_VERB_RESTART, "a")->waits, "it votes");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(no_request_restarts_a_starting_node_that_the_others_need),
                cmocka_unit_test(nodes_that_only_their_platform_calls_unready_restart_in_turn),
                cmocka_unit_test(a_node_that_its_platform_calls_unready_stops_the_roll),
                cmocka_unit_test(a_held_node_is_not_called_stopped_by_hand),
                cmocka_unit_test(one_node_restarts_at_a_time),
                cmocka_unit_test(the_operand_says_who_is_next),
                cmocka_unit_test(a_node_that_is_not_ready_goes_first),
                cmocka_unit_test(a_closed_gate_stops_the_roll),
                cmocka_unit_test(the_gate_holds_for_what_runs_and_is_not_ready),
                cmocka_unit_test(the_first_failure_stops_the_roll),
                cmocka_unit_test(a_failed_node_is_started_and_stops_the_roll),
                cmocka_unit_test(whoever_has_expired_waits_for_nobody),
                cmocka_unit_test(whoever_has_expired_restarts_with_the_configuration_it_has),
                cmocka_unit_test(whoever_has_expired_keeps_the_other_rules),
                cmocka_unit_test(a_node_restarts_for_what_its_platform_says),
                cmocka_unit_test(whoever_has_expired_gives_others_time_to_start),
                cmocka_unit_test(an_expiry_is_not_urgent_beside_a_node_with_another_clock),
                cmocka_unit_test(only_a_repair_skips_the_wait_for_leaders),
                cmocka_unit_test(a_starting_node_is_left_alone),
                cmocka_unit_test(a_starting_node_is_restarted_for_a_person_after_a_while),
                cmocka_unit_test(nodes_that_do_not_come_up_do_not_wait_for_each_other),
                cmocka_unit_test(a_stopping_node_is_let_stop),
                cmocka_unit_test(a_node_stopped_by_hand_gets_grace),
                cmocka_unit_test(a_node_stopped_by_hand_is_started_after_the_grace),
                cmocka_unit_test(advice_names_what_the_platform_offers),
                cmocka_unit_test(a_hold_keeps_a_node_down_and_up),
                cmocka_unit_test(what_drifts_on_a_held_node_is_left_alone),
                cmocka_unit_test(a_held_node_that_is_down_stays_down_and_stops_nobody),
                cmocka_unit_test(a_restart_that_was_asked_for),
                cmocka_unit_test(what_passes_by_itself_is_looked_at_when_it_has),
                cmocka_unit_test(an_unknown_fingerprint_restarts_nobody),
                cmocka_unit_test(what_expires_is_renewed_on_a_held_node),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
