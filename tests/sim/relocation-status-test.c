/* What a user reads on both sides of a relocation, and how the source is deleted. MILLRACE_QUICK
 * plays fewer variants. */

#include "relocation.h"

#define STALL_SEC 630

static bool is_judged(const Slip *side, const char *state, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(side->sim, "Kafka", "c");
        const MrTree *verdict = mr_tree_get(status, "verdict");
        const char *is = mr_tree_get_string(verdict, "state"),
                   *message = mr_tree_get_string(verdict, "message");

        sim_note(side->sim, "the verdict is %s: %s", is, message);
        return mr_streq(is, state) && (strstr(message, words) ||
                                       strstr(mr_tree_get_string(verdict, "details") ?: "", words));
}

static bool offers_finish(const Slip *side) {
        _cleanup_(mr_tree_freep) MrTree *answer = sim_describe(side->sim, "Kafka", "c");

        return status_says(side, "procedure finish") ||
               mr_tree_get_bool(mr_tree_at(mr_tree_get(answer, "procedures"), 0), "awaitsFinish",
                                false);
}

static void test_during_a_cut_no_side_advises_a_deletion_or_a_finish(void **state _unused_) {
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        drive(&m, &m.target, "AwaitingFinish");
        split(&m, true);
        run(&m, 90);
        CHECK(m.sim, !offers_finish(&m.target) && status_says(&m.target, "check the link"));
        CHECK(m.sim, is_judged(&m.source, "Offline", "on the other side of the relocation"));
        CHECK(m.sim, is_judged(&m.target, "WritesRefused", "check the link"));
        CHECK(m.sim, !status_says(&m.source, "delete"));
        split(&m, false);
        drive(&m, &m.target, "AwaitingFinish");
        CHECK(m.sim, offers_finish(&m.target));
}

static void test_a_move_that_stands_still_waits_for_the_user(void **state _unused_) {
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        drive(&m, &m.target, "Joining");
        sim_stop(m.source.sim);
        run(&m, 120);
        CHECK(m.target.sim, is_judged(&m.target, "Changing", "the nodes join"));
        sim_crash(m.target.sim);
        run(&m, STALL_SEC - 120);
        CHECK(m.target.sim, is_judged(&m.target, "WaitingForYou", "the other daemon runs"));
        if (getenv("MILLRACE_QUICK"))
                return;
        sim_stop(m.target.sim);
        sim_start(m.source.sim);
        run(&m, STALL_SEC);
        CHECK(m.sim, is_judged(&m.source, "WaitingForYou", "the other daemon runs"));

        /* A slow copy does not stand still. */
        m.sim->kafka->is_slow = true;
        sim_start(m.target.sim);
        run(&m, STALL_SEC);
        CHECK(m.sim, is_judged(&m.source, "Changing", "0 of 9 replicas have moved"));
        CHECK(m.sim, is_judged(&m.target, "Changing", "0 of 9 replicas have moved"));
}

static void test_progress_has_one_total_in_both_directions(void **state _unused_) {
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        for (int undoes = 0; undoes < (getenv("MILLRACE_QUICK") ? 1 : 2); undoes++) {
                m.sim->kafka->is_slow = true;
                if (undoes)
                        sim_patch(m.target.sim, "Kafka", "c", ASK("undo"));
                drive(&m, &m.target, undoes ? "Returned" : "Copying");
                run(&m, 30);
                CHECK(m.sim, status_says(&m.source, " 0 of 9 replicas"));
                CHECK(m.sim, status_says(&m.target, " 0 of 9 replicas"));
                m.sim->kafka->is_slow = false;
                run(&m, 40);
                CHECK(m.sim, undoes || status_says(&m.source, " 9 of 9 replicas"));
        }
}

static void test_a_source_with_safe_drain_asks_nothing_of_the_user(void **state _unused_) {
        _cleanup_move_ m;

        begin(&m, false, COMBINED, 1);
        sim_patch(m.source.sim, "Kafka", "c", ANNOTATE("millrace.io/safe-drain", "'true'"));
        run(&m, 30);
        drive(&m, &m.target, "AwaitingFinish");
        sim_kubernetes_drain(m.sim, "c-p0-1");
        run(&m, 30);
        CHECK(m.sim, is_judged(&m.source, "Changing", "the target manages the cluster"));
        CHECK(m.sim, !status_says(&m.source, "SafeDrainIgnored"));
        CHECK(m.sim, count_running(&m, &m.source) == 3 && count_starts(m.sim, "c-p0-1") == 1);
        finish(&m);
}

static void delete_source(bool way) {
        _cleanup_move_ m;

        begin(&m, way, COMBINED, 1);
        drive(&m, &m.target, "AwaitingFinish");
        sim_patch(m.target.sim, "Kafka", "c", ASK("finish"));
        drive(&m, &m.source, "Leaving");
        sim_delete(m.source.sim, "Kafka", "c");
        sim_delete(m.source.sim, "KafkaNodePool", "p0");
        sim_delete(m.source.sim, "KafkaTopic", "orders");
        bool asks = false;
        for (int i = 0; i < 600 && count_running(&m, &m.source) > 0; i++) {
                run(&m, 1);
                asks |= sim_is_stored(m.source.sim, "Kafka", "c") &&
                        (status_says(&m.source, "StopNodes") ||
                         status_says(&m.source, "WaitingForYou"));
        }
        run(&m, 10);
        CHECK(m.sim, !sim_is_stored(m.source.sim, "Kafka", "c"));
        CHECK(m.sim, !sim_is_stored(m.source.sim, "KafkaNodePool", "p0"));
        CHECK(m.sim, !sim_is_stored(m.source.sim, "KafkaTopic", "orders"));
        CHECK(m.sim, !asks);
        check_all_on(&m, &m.target);
}

static void test_one_deletion_removes_a_source_that_still_leaves(void **state _unused_) {
        delete_source(true);
        if (!getenv("MILLRACE_QUICK"))
                delete_source(false);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_during_a_cut_no_side_advises_a_deletion_or_a_finish),
                cmocka_unit_test(test_a_move_that_stands_still_waits_for_the_user),
                cmocka_unit_test(test_progress_has_one_total_in_both_directions),
                cmocka_unit_test(test_a_source_with_safe_drain_asks_nothing_of_the_user),
                cmocka_unit_test(test_one_deletion_removes_a_source_that_still_leaves),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
