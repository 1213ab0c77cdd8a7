/* The effects of work come from its table alone. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "internal/effects.h"
#include "model/facts.h"
#include "reconcile/work.h"
#include "sdk/stored.h"
#include "sdk/verdict.h"

static const MrKind resource_kind = {.name = "Cache"};

static void a_procedure_takes_an_undo_for_a_cancel_and_ignores_a_finish(void **state _unused_) {
        static const struct {
                const char *value;
                MrWorkRequest request;
        } rows[] = {{"cancel", MR_WORK_UNDO},
                    {"undo", MR_WORK_UNDO},
                    {"finish", MR_WORK_FINISH},
                    {"pause", MR_WORK_PAUSE},
                    {"typo", MR_WORK_PAUSE}};
        _cleanup_(desire_freep) Desire *desire = desire_new();
        MrResource resource = {.kind = &resource_kind};

        for (size_t i = 0; i < MR_ELEMENTS(rows); i++) {
                mr_pairs_set(desire->arena, &resource.annotations, MR_PROCEDURE_ANNOTATION,
                             rows[i].value);
                assert_int_equal(mr_procedure_request(&resource), rows[i].request);
        }
}

static void work_that_keeps_nodes_down_wins_over_work_that_starts_them(void **state _unused_) {
        enum { CHECKING, DOWN, RETURNING };
        static const MrStage stages[] = {
                {"Checking", "it checks", .flags = MR_STAGE_LOCKS},
                {"Down", "it is down", .flags = MR_EFFECT_OUTAGE | MR_EFFECT_NODES_DOWN},
                {"Returning", "it returns", .flags = MR_EFFECT_OUTAGE},
                {}};
        static const MrWork first = {MR_WORK("First", 0, "the first", stages)},
                            second = {MR_WORK("Second", 0, "the second", stages)};
        static const struct {
                size_t first, second;
                const char *outage;
                bool is_down;
        } rows[] = {{CHECKING, CHECKING, "none", false},
                    {RETURNING, CHECKING, "it returns", false},
                    {RETURNING, DOWN, "it is down", true},
                    {DOWN, RETURNING, "it is down", true}};
        _cleanup_(facts_freep) MrFacts *facts = facts_new(0, "kubernetes");
        _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
        const MrResource resource = {.kind = &resource_kind};

        for (size_t i = 0; i < MR_ELEMENTS(rows); i++) {
                (void) mr_work_declare(parts, &resource, &first, rows[i].first);
                (void) mr_work_declare(parts, &resource, &second, rows[i].second);
                assert_string_equal(mr_effects(parts).outage ?: "none", rows[i].outage);
                assert_int_equal(mr_effects(parts).keeps_nodes_down, rows[i].is_down);
                assert_int_equal(mr_has_effect(facts, parts, MR_EFFECT_NODES_DOWN),
                                 rows[i].is_down);
        }
}

static void a_start_by_hand_ends_the_outage_before_the_next_verdict(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *status = mr_tree_new_map();

        mr_tree_set_string(mr_tree_need_map(status, MR_VERDICT_KEY), "state", "Stopped");
        assert_true(mr_effects_of_status(status).keeps_nodes_down);
        mr_tree_set_string(status, "stopPhase", "StartedByHand");
        assert_false(mr_effects_of_status(status).keeps_nodes_down);
}

int main(void) {
        const struct CMUnitTest tests[] = {

                cmocka_unit_test(a_procedure_takes_an_undo_for_a_cancel_and_ignores_a_finish),
                cmocka_unit_test(work_that_keeps_nodes_down_wins_over_work_that_starts_them),
                cmocka_unit_test(a_start_by_hand_ends_the_outage_before_the_next_verdict),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
