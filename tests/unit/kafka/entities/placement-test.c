/* The choice of replicas. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "kafka/entities/placement.h"
#include "kafka/trees.h"
#include "unit/kafka/kafka-fixture.h"

#define BROKERS                                                                                    \
        "{'0': {node_id: 0, rack: a}, '1': {node_id: 1, rack: a}, '2': {node_id: 2, rack: b, "     \
        "load: 9}, '3': {node_id: 3, rack: c, load: 5}}"

static void expect(int leader, const char *replicas, const char *in_sync, size_t n,
                   const char *wanted) {
        _cleanup_free_ char *text = mr_strf("{leader_id: %d, replica_nodes: %s, isr_nodes: %s}",
                                            leader, replicas, in_sync);
        _cleanup_(mr_tree_freep) MrTree *brokers = flow(BROKERS), *partition = flow(text);
        _cleanup_(mr_tree_freep) MrTree *chosen = placement_resize(brokers, partition, n);

        expect_text(chosen, wanted);
}

static void racks_count_before_load(void **state _unused_) {
        expect(0, "[0]", "[0]", 4, "[0,3,2,1]");
        expect(0, "[0]", "[0]", 5, "null");
        expect(0, "[0,1,2]", "[0,1,2]", 2, "[0,2]");
        expect(0, "[0,2,3]", "[0,2,3]", 2, "[0,3]");
}

static void leaders_stay_and_lagging_replicas_go(void **state _unused_) {
        expect(0, "[0,1,3]", "[0,1]", 2, "[0,1]");
        expect(2, "[0,2,3]", "[0,2,3]", 1, "[2]");
        expect(3, "[2,0,3]", "[0,2,3]", 2, "[2,3]");
        expect(1, "[7,0,1]", "[0,1]", 2, "[0,1]");
}

static void new_replicas_spread_evenly(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *brokers =
                flow("{'1': {node_id: 1}, '2': {node_id: 2}, '3': {node_id: 3, load: 6}}");
        _cleanup_(mr_tree_freep) MrTree *partition = flow("{replica_nodes: [0]}");

        for (size_t i = 0; i < 30; i++)
                mr_tree_free(placement_resize(brokers, partition, 3));
        MR_TREE_EACH (broker, brokers)
                assert_int_equal(mr_tree_get_int(broker, "load", 0), 22);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(racks_count_before_load),
                cmocka_unit_test(leaders_stay_and_lagging_replicas_go),
                cmocka_unit_test(new_replicas_spread_evenly),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
