/* When a drain may take a node, and how the steps that say so are planned. */

#include "world.h"

#include "model/drains.h"
#include "reconcile/order/drain.h"
#include "sdk/restart.h"

/* zk has a guard of its own. a and b share the guard "c". */
static MrParts *parts_of(World *w, const char *state_of_a) {
        MrParts *parts = mr_parts_new();

        for (size_t i = 0; i < 3; i++) {
                const char *group = i == 0 ? "z" : "c";
                mr_parts_add(parts, (MrPart){MR_PART_WORKLOAD, .workload = {.node = names[i],
                                                                            .role = group,
                                                                            .group = group}});
                if (i < 2)
                        mr_parts_add(parts, (MrPart){MR_PART_GUARD, .guard = {group, 1}});
                see_at(w, names[i], i == 1 ? state_of_a : "running", "1", 0, 0);
        }
        return parts;
}

/* `expected` is "WAITS; EXEMPT…", and WAITS is "-" if a drain may go on. */
static void assert_verdict(World *w, const char *state_of_a, const char *expected) {
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(w, state_of_a);
        _cleanup_buf_ MrBuf text = {};

        mr_parts_guard_drains(parts);
        add_checks(w, parts);
        drain_judge(parts, w->facts, &w->all);

        const MrDrain *drain = mr_parts_drain(parts, "c");
        mr_buf_printf(&text, "%s;", drain->wait.message ?: "-");
        for (size_t i = 0; i < drain->exempt.n; i++)
                mr_buf_printf(&text, " %s", drain->exempt.items[i]);
        assert_string_equal(mr_buf_text(&text), expected);
}

static void lag(World *w, size_t i) {
        w->health[i].is_ready = false;
        w->health[i].waits = "it lags";
}

static void a_resource_that_does_not_ask_gets_no_verdict(void **state _unused_) {
        _cleanup_world_ *w = world_new();
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(w, "running");

        add_checks(w, parts);
        drain_judge(parts, w->facts, &w->all);
        assert_null(mr_parts_drain(parts, "c"));
}

static void a_node_of_another_guard_holds_no_drain(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        lag(w, 0);
        assert_verdict(w, "running", "-;");
}

static void a_node_that_may_not_stop_holds_a_drain(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        w->health[2].may_stop = false;
        w->health[2].stop_blocker = "it is needed";
        assert_verdict(w, "running", "b must keep running: it is needed;");
}

static void the_only_node_that_lags_may_go_itself(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        lag(w, 1);
        assert_verdict(w, "running", "a is not ready: it lags; a");
}

static void a_node_that_lags_and_is_needed_stays(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        lag(w, 1);
        w->health[1].may_stop = false;
        assert_verdict(w, "running", "a is not ready: it lags;");
}

static void of_two_nodes_that_lag_none_may_go(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        lag(w, 1);
        lag(w, 2);
        assert_verdict(w, "running", "a is not ready: it lags;");
}

static void a_failed_node_may_go_although_another_lags(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        lag(w, 1);
        lag(w, 2);
        assert_verdict(w, "failed", "a is not ready: it lags; a");
}

static void beside_another_a_failed_node_keeps_needed_ephemeral_data(void **state _unused_) {
        _cleanup_world_ *w = world_new();
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(w, "failed");

        lag(w, 1);
        lag(w, 2);
        mr_parts_add(parts, (MrPart){MR_PART_VOLUME, .volume = {"a", .is_ephemeral = true}});
        mr_parts_guard_drains(parts);
        add_checks(w, parts);
        drain_judge(parts, w->facts, &w->all);
        assert_int_equal(mr_parts_drain(parts, "c")->exempt.n, 0);
}

static void later_lag_holds_no_drain_and_exempts_no_node(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        lag(w, 1);
        w->health[1].reason = MR_HEALTH_LAGGING;
        assert_verdict(w, "running", "-;");
}

static void an_impaired_node_holds_no_drain(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        lag(w, 1);
        w->health[1].reason = MR_HEALTH_IMPAIRED;
        assert_verdict(w, "running", "-;");
}

/* Plans an update of a guard that waits so. */
static const Step *plan_guard(World *w, const char *waits) {
        const PlanInput input = {.wanted = w->wanted, .found = w->found, .facts = w->facts};

        want(w, "Budget", "c", NULL, "new", 0);
        find(w, "Budget", "c", NULL, "old", 0);
        mr_manifests_gate_drains(w->wanted, mr_manifests_at(w->wanted, 0), waits);
        assert_int_equal(plan_make(&input, &w->plan, NULL), 0);
        return plan_at(w->plan, 0);
}

static void a_guard_closes_on_any_view(void **state _unused_) {
        _cleanup_world_ *w = world_new();
        const Step *step = plan_guard(w, "a lags");

        assert_false(step->is_gated);
        assert_string_equal(step->reason, "drains wait: a lags");
}

static void a_guard_opens_only_on_a_fresh_view(void **state _unused_) {
        _cleanup_world_ *w = world_new();

        assert_true(plan_guard(w, NULL)->is_gated);
}

static void a_guard_stays_as_it_is_until_the_first_probe(void **state _unused_) {
        _cleanup_world_ *w = world_new();
        const MrProbes probes = {&(MrProbe){.name = "p"}, 1};

        assert_non_null(plan_guard(w, "a is unknown"));
        drain_await_views(&probes, &(PlanInput){.wanted = w->wanted, .facts = w->facts}, w->plan);
        assert_int_equal(plan_size(w->plan), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_resource_that_does_not_ask_gets_no_verdict),
                cmocka_unit_test(a_node_of_another_guard_holds_no_drain),
                cmocka_unit_test(a_node_that_may_not_stop_holds_a_drain),
                cmocka_unit_test(the_only_node_that_lags_may_go_itself),
                cmocka_unit_test(a_node_that_lags_and_is_needed_stays),
                cmocka_unit_test(of_two_nodes_that_lag_none_may_go),
                cmocka_unit_test(a_failed_node_may_go_although_another_lags),
                cmocka_unit_test(beside_another_a_failed_node_keeps_needed_ephemeral_data),
                cmocka_unit_test(later_lag_holds_no_drain_and_exempts_no_node),
                cmocka_unit_test(an_impaired_node_holds_no_drain),
                cmocka_unit_test(a_guard_closes_on_any_view),
                cmocka_unit_test(a_guard_opens_only_on_a_fresh_view),
                cmocka_unit_test(a_guard_stays_as_it_is_until_the_first_probe),
        };
        return cmocka_run_group_tests(tests, NULL, NULL);
}
