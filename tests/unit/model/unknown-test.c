/* A fact that nobody reported is unknown, and never reads as 0 or false. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "claim-fact.h"
#include "environment.h"
#include "model/facts.h"
#include "node-fact.h"

static void assert_unknown(const MrTree *map) {
        MrClaimFact claim = mr_claim_read(map);

        assert_false(mr_truth_is_known(claim.held_data));
        assert_false(mr_truth_is_known(claim.lost_data));
        assert_false(mr_truth_is_known(claim.ephemeral));
        assert_false(claim.identity.node_id.is_known);
        assert_false(claim.size.is_known);
        assert_int_equal(mr_space_fill(claim.space), MR_FILL_UNKNOWN);
        assert_true(mr_claim_may_have_data(claim));
        assert_false(mr_claim_has_data(claim));
}

static void a_member_that_a_platform_forgets_is_unknown(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *map = mr_claim_write(&(MrClaimFact){});

        assert_unknown(map);
}

static void a_value_of_the_wrong_type_is_unknown(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *map = mr_json_parse(
                "{\"prepared\": 1, \"lost\": \"no\", \"ephemeral\": [], \"node_id\": \"0\", "
                "\"size\": null, \"space\": {\"size\": 9000}, \"content\": \"new\"}");

        assert_unknown(map);
        assert_int_equal(mr_claim_read(map).content, MR_CONTENT_UNREADABLE);
}

static void yes_no_unknown_and_zero_all_reach_the_reader(void **state _unused_) {
        static const MrTruth all[] = {{}, {.yes = true}, {.no = true}};

        for (size_t i = 0; i < 9; i++) {
                const MrClaimFact told = {.held_data = all[i / 3],
                                          .lost_data = all[i % 3],
                                          .identity.node_id = mr_number(0)};
                _cleanup_(mr_tree_freep) MrTree *map = mr_claim_write(&told);
                MrClaimFact read = mr_claim_read(map);
                assert_memory_equal(&read.held_data, &told.held_data, sizeof(MrTruth));
                assert_memory_equal(&read.lost_data, &told.lost_data, sizeof(MrTruth));
                assert_int_equal(mr_number_or(read.identity.node_id, -1), 0);
        }
}

static void a_node_in_a_state_that_nobody_knows_is_not_absent(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *maps = mr_json_parse("[{}, {\"state\": \"frozen\"}]");

        for (size_t i = 0; i < 2; i++) {
                MrNodeFact node = mr_node_read(mr_tree_at(maps, i)).fact;
                assert_int_equal(node.state, MR_NODE_UNKNOWN);
                assert_non_null(node.message);
        }
        assert_int_equal(mr_node_read(NULL).fact.state, MR_NODE_ABSENT);
}

static void the_clock_and_packet_filter_of_a_silent_machine_are_unknown(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *map =
                mr_fact_write(mr_machine_fields, &(MrMachine){.offline = "why"}, mr_tree_new_map());

        assert_false(mr_machine_read(map).clock_sec.is_known);
        assert_false(mr_truth_is_known(mr_machine_read(map).packet_filter));
}

static void an_older_plugin_reads_a_claim_under_the_released_keys(void **state _unused_) {
        const MrClaimFact claim = {.identity = {.cluster_id = "i",
                                                .role = "r",
                                                .quorum = "q",
                                                .directory_id = "d",
                                                .node_id = mr_number(3)},
                                   .node = "n",
                                   .directory = "/d",
                                   .held_data = mr_truth(true),
                                   .lost_data = mr_truth(true),
                                   .is_blank = true,
                                   .ephemeral = mr_truth(true),
                                   .storage_class = "s",
                                   .assigned_class = "a",
                                   .size = mr_number(5)};
        _cleanup_(mr_tree_freep) MrTree *written = mr_claim_write(&claim);
        _cleanup_(mr_tree_freep) MrTree *released = mr_json_parse(
                "{\"cluster_id\": \"i\", \"role\": \"r\", \"quorum\": \"q\", \"directory_id\": "
                "\"d\", \"node_id\": 3, \"node\": \"n\", \"directory\": \"/d\", \"prepared\": "
                "true, \"lost\": true, \"blank\": true, \"ephemeral\": true, \"storage_class\": "
                "\"s\", \"class\": \"a\", \"size\": 5}");

        assert_true(mr_tree_equal(written, released));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_member_that_a_platform_forgets_is_unknown),
                cmocka_unit_test(a_value_of_the_wrong_type_is_unknown),
                cmocka_unit_test(yes_no_unknown_and_zero_all_reach_the_reader),
                cmocka_unit_test(a_node_in_a_state_that_nobody_knows_is_not_absent),
                cmocka_unit_test(the_clock_and_packet_filter_of_a_silent_machine_are_unknown),
                cmocka_unit_test(an_older_plugin_reads_a_claim_under_the_released_keys),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
