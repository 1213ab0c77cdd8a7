/* Each gate holds its step, and the status shows its waits for as long as it does. */

#include "world.h"

#include "internal/peers.h"
#include "model/drains.h"
#include "reconcile/order/drain.h"
#include "reconcile/order/machine-stop.h"
#include "reconcile/readiness.h"
#include "reconcile/status/judge.h"
#include "records.h"
#include "sdk/empty.h"
#include "sdk/work.h"

#define PASSING "the disks are being checked"
#define LASTING "a user must replace the disk"
#define CLAIM "data-a"

static World *with_roll(MrParts *parts _unused_) {
        return running("1");
}

static World *with_starting_node(MrParts *parts _unused_) {
        World *w = running("");

        see(w, "a", "starting", "new", NOW - 1000);
        mr_pairs_set(w->arena, &w->restarts, "a", "it hangs");
        return w;
}

static void add_claim(World *w, bool is_wanted) {
        MrTree *claims = w->trees[w->n_trees++] = mr_tree_new_map();

        mr_tree_set_bool(mr_tree_need_map(claims, "default/" CLAIM), "prepared", true);
        facts_set_claims(w->facts, "default", claims);
        find(w, is_wanted ? "Volume" : "Claim", CLAIM, "a", "data", 1);
        if (is_wanted)
                want(w, "Volume", CLAIM, "a", "data", 1);
}

static World *with_discard(MrParts *parts _unused_) {
        World *w = running("");

        add_claim(w, true);
        mr_pairs_set(w->arena, &w->discards, "a", "its disk is bad");
        w->health[1].may_lose_data = true;
        return w;
}

static World *with_unwanted_claim(MrParts *parts _unused_) {
        World *w = running("");

        add_claim(w, false);
        return w;
}

static World *with_unwanted_node(MrParts *parts _unused_) {
        World *w = running("");

        find(w, "Unit", "c", "c", "old", 3);
        see(w, "c", "running", "old", NOW - 1000);
        w->health[w->n_checked++] = (Checked){.node = "c", .is_ready = true, .may_stop = true};
        return w;
}

static World *with_replacement(MrParts *parts) {
        World *w = world_new();

        mr_manifests_add_node(w->wanted,
                              (MrNodeWanted){.node = "a", .ns = "default", .replaces_lost = true});
        mr_parts_start_empty(parts, (MrEmptyStart){"a"});
        w->n_checked = 0;
        return w;
}

typedef struct Row {
        MrGate gate;
        const char *subject;
        World *(*world)(MrParts *parts);
        MrVerb verb;
        const char *step; /* the subject of the step that is held; NULL: the gate holds none */
} Row;

static const Row rows[] = {
        {MR_GATE_READY, "b", with_roll, MR_VERB_RESTART, "a"},
        {MR_GATE_STOP, "a", with_roll, MR_VERB_RESTART, "a"},
        {MR_GATE_STOP, "a", with_discard, MR_VERB_STOP, "a"},
        {MR_GATE_STOP, "c", with_unwanted_node, MR_VERB_REMOVE, "unit c"},
        {MR_GATE_INTERRUPT, "a", with_starting_node, MR_VERB_RESTART, "a"},
        {MR_GATE_DISCARD, "a", with_discard, MR_VERB_STOP, "a"},
        {MR_GATE_START, "a", with_replacement, MR_VERB_START, "a"},
        {MR_GATE_REPLACE, "a", with_replacement, MR_VERB_START, "a"},
        {MR_GATE_EMPTY_START, "a", with_replacement, MR_VERB_START, "a"},
        {MR_GATE_CLAIM, CLAIM, with_unwanted_claim, MR_VERB_REMOVE, "claim " CLAIM},
        {MR_GATE_RESOURCE, NULL, with_roll},
        {MR_GATE_SPEC, NULL, with_roll},
};

/* The messages of all conditions, once a change has taken too long. */
static char *status_of(World *w, MrParts *parts) {
        static const MrKind kind = {.name = "Cluster"};
        static const MrPlatformOps platform = {};
        _cleanup_(mr_tree_freep) MrTree *tree = mr_tree_new_map();
        const Document document = {.tree = tree, .resource = {.kind = &kind, .tree = tree}};
        const Desire desire = {.arena = w->arena,
                               .parts = parts,
                               .wanted = w->wanted,
                               .found = w->found,
                               .health = w->all};
        NodeStates *nodes = node_states_new(&desire, w->facts);
        const Judgement judgement = judge_cluster(&(JudgeInput){.arena = w->arena,
                                                                .platform = &platform,
                                                                .kind = &kind,
                                                                .document = &document,
                                                                .last.was_ready = true,
                                                                .nodes = nodes,
                                                                .pace.is_stalled = true,
                                                                .desire = &desire,
                                                                .plan = w->plan,
                                                                .facts = w->facts});
        _cleanup_buf_ MrBuf text = {};

        for (const Condition *one = judgement.conditions.first; one; one = one->next)
                mr_buf_printf(&text, "%s\n", one->message ?: "");
        node_states_free(nodes);
        return mr_buf_take(&text);
}

/* The waits are added as by checks that know nothing of each other, and a grant follows them. */
static void check_row(const Row *row, size_t n_waits) {
        _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
        _cleanup_world_ *w = row->world(parts);
        const MrWait waits[] = {{row->gate, row->subject, "Checking", PASSING},
                                {row->gate, row->subject, "BadDisk", LASTING, MR_ENDS_BY_USER}};

        for (size_t i = 0; i < n_waits; i++)
                mr_wait(parts, waits[i]);
        add_checks(w, parts);
        mr_grant(parts, row->gate, row->subject);
        make_with(w, parts);
        if (row->step && (step_of(w, row->verb, row->step)->waits != NULL) != (n_waits > 0))
                fail_msg("gate %d with %zu waits: %s", row->gate, n_waits,
                         step_of(w, row->verb, row->step)->waits ?: "the step goes ahead");

        _cleanup_free_ char *status = status_of(w, parts);
        const char *passing = strstr(status, PASSING), *lasting = strstr(status, LASTING);
        if (!passing != (n_waits < 1) || !lasting != (n_waits < 2) ||
            (lasting && row->gate != MR_GATE_SPEC && lasting > passing))
                fail_msg("gate %d with %zu waits has the status:\n%s", row->gate, n_waits, status);
}

static void each_gate_holds_its_step_and_shows_all_its_waits(void **state _unused_) {
        for (MrGate gate = MR_GATE_READY; gate < _MR_GATE_MAX; gate++) {
                size_t n = 0;
                for (const Row *row = rows; row < rows + MR_ELEMENTS(rows); row++)
                        for (size_t n_waits = 0; row->gate == gate && n_waits <= 2; n_waits++, n++)
                                check_row(row, n_waits);
                if (n == 0)
                        fail_msg("gate %d has no row in this test", gate);
        }
}

/* Three running workloads of one guard, each on its own machine. Only zk and b are checked. */
static void add_unchecked_node(World *w, MrParts *parts) {
        for (size_t i = 0; i < 3; i++) {
                mr_tree_set_string(w->trees[i], "host", names[i]);
                facts_add_node(w->facts, names[i], w->trees[i]);
                mr_parts_add(parts, (MrPart){MR_PART_WORKLOAD,
                                             .workload = {.node = names[i], .group = "c"}});
        }
        mr_parts_add(parts, (MrPart){MR_PART_GUARD, .guard = {"c", 1}});
        mr_parts_guard_drains(parts);
        w->health[1] = w->health[--w->n_checked];
        add_checks(w, parts);
}

static void check_stop(bool is_granted, const char *blocker, const char *expected) {
        _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
        _cleanup_world_ *w = running("1");

        add_unchecked_node(w, parts);
        if (is_granted)
                mr_grant(parts, MR_GATE_STOP, "a");
        mr_wait(parts, (MrWait){MR_GATE_STOP, "a", .message = blocker});
        make_with(w, parts);
        drain_judge(parts, w->facts, &w->all);
        _cleanup_(mr_tree_freep) MrTree *machines = machine_stops(
                &(PlanInput){
                        .wanted = w->wanted, .facts = w->facts, .health = &w->all, .parts = parts},
                parts, w->plan);

        assert_string_equal(step_of(w, MR_VERB_RESTART, "a")->waits ?: "", expected);
        expected = *expected ? mr_arena_strf(w->arena, "a must keep running: %s", expected) : "";
        assert_string_equal(mr_parts_drain(parts, "c")->wait.message ?: "", expected);
        assert_string_equal(mr_tree_string(mr_tree_find(machines, "a.waits[0]", false)) ?: "",
                            expected);
}

static void the_plan_a_drain_and_ok_to_stop_all_need_the_grant(void **state _unused_) {
        check_stop(false, NULL, "its plugin has not checked whether it may stop");
        check_stop(true, LASTING, LASTING);
        check_stop(true, NULL, "");
}

static void no_data_is_discarded_without_a_grant(void **state _unused_) {
        _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
        _cleanup_world_ *w = with_discard(parts);

        mr_grant(parts, MR_GATE_STOP, "a");
        make_with(w, parts);
        assert_string_equal(step_of(w, MR_VERB_STOP, "a")->waits,
                            "it is not known whether other nodes have its data");
}

static void waits_end_at_a_time_only_if_each_does(void **state _unused_) {
        _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();

        mr_wait(parts, (MrWait){MR_GATE_STOP, "a", .message = "1", .seconds = 5});
        mr_wait(parts, (MrWait){MR_GATE_STOP, "a", .message = "2", .seconds = 9});
        mr_wait(parts, (MrWait){MR_GATE_STOP, "a", .message = "1", .seconds = 5});
        assert_int_equal(mr_waiting(parts, MR_GATE_STOP, "a")->seconds, 9);
        for (int i = 3; i <= 5; i++)
                mr_waitf(parts, (MrWait){MR_GATE_STOP, "a"}, "%d", i);
        assert_int_equal(mr_waiting(parts, MR_GATE_STOP, "a")->seconds, 0);
        assert_string_equal(mr_waiting(parts, MR_GATE_STOP, "a")->message, "1; 2; 3; and 2 more");
        assert_null(mr_waiting(parts, MR_GATE_STOP, "b"));
        assert_null(mr_waiting(parts, MR_GATE_START, "a"));
}

static void outdate(World *w, const char *host) {
        facts_set_host(w->facts, w->trees[w->n_trees++] = mr_json_parse(host));
}

static void a_node_keeps_its_files_while_an_outdated_host_holds_the_roll(void **state _unused_) {
        _cleanup_world_ *w = running("1");

        mr_manifests_add(w->wanted, (MrManifest){.kind = "File",
                                                 .ns = "default",
                                                 .name = "f",
                                                 .machine = "h2",
                                                 .body = body_of("new")});
        outdate(w, "{\"machines\": {\"h2\": {\"outdated\": \"upgrade it\"}}}");
        assert_plan(w, "create file f?, update unit a?, restart a?");
}

static void a_deletion_that_lacks_something_waits_for_an_outdated_launcher(void **state _unused_) {
        _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
        _cleanup_world_ *w = world_new();

        find(w, "Unit", "a", "a", "old", 3);
        outdate(w, "{\"outdated\": \"upgrade it\"}");
        w->is_deleted = true;
        mr_wait(parts, (MrWait){MR_GATE_RESOURCE, .message = LASTING});
        make_with(w, parts);
        assert_string_equal(step_of(w, MR_VERB_REMOVE, "what is left")->waits,
                            "upgrade it; " LASTING);
}

static void a_stopped_cluster_gets_its_first_fence(void **state _unused_) {
        static const MrStage stages[] = {{"Down", .flags = MR_EFFECT_OUTAGE | MR_EFFECT_NODES_DOWN},
                                         {}};
        static const MrWork stop = {MR_WORK("Stop", 0, "the stop", stages)};
        _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
        _cleanup_world_ *w = world_new();

        (void) mr_work_declare(parts, &(MrResource){.kind = &(MrKind){}}, &stop, 0);
        want(w, "File", "a/" MR_FENCE_FILE, "a", "new", 2);
        make_with(w, parts);
        assert_null(step_of(w, MR_VERB_CREATE, "file a/" MR_FENCE_FILE)->waits);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(each_gate_holds_its_step_and_shows_all_its_waits),
                cmocka_unit_test(the_plan_a_drain_and_ok_to_stop_all_need_the_grant),
                cmocka_unit_test(no_data_is_discarded_without_a_grant),
                cmocka_unit_test(waits_end_at_a_time_only_if_each_does),
                cmocka_unit_test(a_stopped_cluster_gets_its_first_fence),
                cmocka_unit_test(a_node_keeps_its_files_while_an_outdated_host_holds_the_roll),
                cmocka_unit_test(a_deletion_that_lacks_something_waits_for_an_outdated_launcher),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
