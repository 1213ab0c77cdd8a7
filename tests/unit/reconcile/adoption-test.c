/* When the undo of an adoption may end. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "model/adoption-kind.h"
#include "model/facts.h"
#include "reconcile/adoption/private.h"

/* The undo began at the time 100, and has handed back its only node. */
static MrAdoptionPhase next_phase(const char *json) {
        _cleanup_(mr_tree_freep) MrTree *node = mr_json_parse(json);
        _cleanup_(facts_freep) MrFacts *facts = facts_new(200, "kubernetes");
        _cleanup_(desire_freep) Desire *desire = desire_new();
        Adoption adoption = {&(MrResource){.ns = "ns", .name = "c"},
                             facts,
                             desire,
                             desire,
                             &(MrAdoption){.is_open = true},
                             MR_TAKE_OVER_UNDO,
                             MR_ADOPTION_RETURNING,
                             .n_returned = 1};

        facts_add_node(facts, "a", node);
        mr_strings_add(desire->arena, &adoption.nodes, "a");
        desire->procedure =
                (MrProcedure){.kind = &adoption_kind, .phase = adoption.phase, .since = 100};
        adoption_advance(&adoption);
        return (MrAdoptionPhase) desire->procedure.phase;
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

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(an_undo_waits_until_a_returned_node_exists_and_is_ready),
                cmocka_unit_test(an_undo_does_not_wait_for_a_node_that_was_down_before),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
