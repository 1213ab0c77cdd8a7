/* When the undo of an adoption may begin and end, and when a node is handed back. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "model/core-work.h"
#include "model/facts.h"
#include "reconcile/transfer/adoption/private.h"
#include "sdk/unready.h"

/* The phase began at the time 100. `json` describes the only node. If its platform knows why it is
 * not ready, the adoption must say that. */
static MrAdoptionPhase phase_after(MrAdoptionPhase phase, const char *json, bool is_back,
                                   const char *unknown, const char *no_way_back) {
        _cleanup_(mr_tree_freep) MrTree *node = mr_json_parse(json);
        const char *says = mr_tree_get_string(node, MR_UNREADY_KEY);
        _cleanup_(facts_freep) MrFacts *facts = facts_new(200, "kubernetes");
        _cleanup_(desire_freep) Desire *desire = desire_new();
        Adoption adoption = {&(MrResource){.ns = "ns", .name = "c"},
                             facts,
                             desire,
                             desire,
                             &(MrAdoption){.is_open = true,
                                           .unknown = unknown,
                                           .steps = &(MrAdoptionStep){MR_ADOPTION_RETURNING,
                                                                      .waits = no_way_back},
                                           .n_steps = no_way_back != NULL},
                             MR_TAKE_OVER_UNDO,
                             phase,
                             .n_taken = !is_back,
                             .n_returned = is_back,
                             .unknown = unknown};

        facts_add_node(facts, "a", node);
        mr_strings_add(desire->arena, &adoption.nodes, "a");
        desire->procedure =
                (MrProcedure){.kind = &adoption_work.kind, .phase = adoption.phase, .since = 100};
        adoption_advance(&adoption);
        if (says)
                assert_non_null(strstr(adoption.waits ?: "", says));
        return (MrAdoptionPhase) desire->procedure.phase;
}

static MrAdoptionPhase next_phase(const char *json) {
        return phase_after(MR_ADOPTION_RETURNING, json, true, NULL, NULL);
}

static void an_undo_waits_until_a_returned_node_exists_and_is_ready(void **state _unused_) {
        assert_int_equal(next_phase("{\"state\": \"starting\"}"), MR_ADOPTION_RETURNING);
        assert_int_equal(next_phase("{\"state\": \"starting\", \"since\": 150}"),
                         MR_ADOPTION_RETURNING);
        assert_int_equal(next_phase("{\"state\": \"running\", \"since\": 190}"),
                         MR_ADOPTION_RELEASING);
}

static void an_undo_does_not_wait_for_a_node_that_was_down_before(void **state _unused_) {
        assert_int_equal(next_phase("{\"state\": \"starting\", \"since\": 50}"),
                         MR_ADOPTION_RELEASING);
}

static void an_undo_repeats_a_phase_only_on_complete_facts(void **state _unused_) {
        assert_int_equal(phase_after(MR_ADOPTION_RELEASING, "{}", false, "being read", NULL),
                         MR_ADOPTION_RELEASING);
        assert_int_equal(phase_after(MR_ADOPTION_RELEASING, "{}", false, NULL, NULL),
                         MR_ADOPTION_RETURNING);
}

static void an_undo_takes_no_node_that_the_other_supervisor_could_not_start(void **state _unused_) {
        assert_int_equal(phase_after(MR_ADOPTION_ADOPTED, "{}", false, NULL, NULL),
                         MR_ADOPTION_RETURNING);
        assert_int_equal(phase_after(MR_ADOPTION_ADOPTED, "{}", false, NULL, "gone"),
                         MR_ADOPTION_ADOPTED);
        assert_int_equal(phase_after(MR_ADOPTION_RETURNING, "{}", false, NULL, "gone"),
                         MR_ADOPTION_MOVING);
}

static void an_undo_names_what_keeps_a_node_from_ending(void **state _unused_) {
        assert_int_equal(phase_after(MR_ADOPTION_RETURNING,
                                     "{\"state\": \"stopping\", \"since\": 50, "
                                     "\"unready\": \"its machine is lost\"}",
                                     false, NULL, NULL),
                         MR_ADOPTION_RETURNING);
}

#define TAKEN(rest) "{\"foreign\": \"taken\", \"state\": " rest "}"
#define NOT_CREATED TAKEN("\"absent\"")
#define DOWN TAKEN("\"stopped\", \"own\": true")
#define LOADING TAKEN("\"starting\", \"own\": true, \"since\": 1000")

/* One pass in the turn of the only node. It updates `data`, the stored record. */
static bool is_handed_back(MrTree *data, int64_t now, const char *json) {
        _cleanup_(mr_tree_freep) MrTree *node = mr_json_parse(json);
        _cleanup_(facts_freep) MrFacts *facts = facts_new(now, "kubernetes");
        _cleanup_(desire_freep) Desire *desire = desire_new();
        Adoption adoption = {&(MrResource){.ns = "ns", .name = "c"},
                             facts,
                             desire,
                             desire,
                             &(MrAdoption){.is_open = true},
                             MR_TAKE_OVER_START,
                             MR_ADOPTION_MOVING,
                             .node = "a",
                             .n_taken = 1};

        facts_add_node(facts, "a", node);
        mr_strings_add(desire->arena, &adoption.nodes, "a");
        mr_parts_add(desire->parts, (MrPart){MR_PART_WORKLOAD, .workload = {.node = "a"}});
        desire->procedure =
                (MrProcedure){.kind = &adoption_work.kind, .phase = adoption.phase, .data = data};
        adoption_advance(&adoption);
        return desire->procedure.phase == MR_ADOPTION_FAILED;
}

static void a_node_without_objects_is_handed_back_after_two_minutes(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *data = mr_tree_new_map();

        assert_false(is_handed_back(data, 1000, NOT_CREATED));
        assert_int_equal(mr_tree_get_int(data, "taken", 0), 1000);
        assert_false(is_handed_back(data, 1119, NOT_CREATED));
        assert_true(is_handed_back(data, 1120, NOT_CREATED));
}

static void an_unready_node_is_handed_back_after_ten_minutes(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *data = mr_json_parse("{\"taken\": 1000}");

        /* The clock is set back for one pass. */
        assert_false(is_handed_back(data, 1, DOWN));
        assert_false(is_handed_back(data, 1599, DOWN));
        assert_true(is_handed_back(data, 1600, DOWN));
}

static void the_time_until_a_hand_back_begins_again_after_loading(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *data = mr_json_parse("{\"taken\": 1000}");

        assert_false(is_handed_back(data, 1599, LOADING));
        assert_false(is_handed_back(data, 2000, DOWN));
        assert_false(is_handed_back(data, 2599, DOWN));
        assert_true(is_handed_back(data, 2600, DOWN));
}

static void a_node_gets_ten_minutes_to_find_a_machine(void **state _unused_) {
        static const char unplaced[] = TAKEN("\"failed\", \"own\": true, \"unplaced\": true");
        _cleanup_(mr_tree_freep) MrTree *data = mr_tree_new_map();

        assert_false(is_handed_back(data, 1000, unplaced));
        assert_false(is_handed_back(data, 1599, unplaced));
        assert_true(is_handed_back(data, 1600, unplaced));
        mr_tree_remove(data, "taken");
        assert_true(is_handed_back(data, 1000, TAKEN("\"failed\", \"own\": true")));
}

static void a_node_on_a_silent_host_has_not_failed(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *data = mr_json_parse("{\"taken\": 1000}");

        assert_false(
                is_handed_back(data, 1600, TAKEN("\"unknown\", \"own\": true, \"restarts\": 2")));
        assert_false(is_handed_back(data, 1601, DOWN));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_node_gets_ten_minutes_to_find_a_machine),
                cmocka_unit_test(a_node_on_a_silent_host_has_not_failed),
                cmocka_unit_test(an_undo_waits_until_a_returned_node_exists_and_is_ready),
                cmocka_unit_test(an_undo_does_not_wait_for_a_node_that_was_down_before),
                cmocka_unit_test(an_undo_repeats_a_phase_only_on_complete_facts),
                cmocka_unit_test(an_undo_takes_no_node_that_the_other_supervisor_could_not_start),
                cmocka_unit_test(an_undo_names_what_keeps_a_node_from_ending),
                cmocka_unit_test(a_node_without_objects_is_handed_back_after_two_minutes),
                cmocka_unit_test(an_unready_node_is_handed_back_after_ten_minutes),
                cmocka_unit_test(the_time_until_a_hand_back_begins_again_after_loading),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
