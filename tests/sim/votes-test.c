/* Controllers that come and go: each gets its vote once it follows the others, and gives it back
 * before it ends, one after the other, wherever the daemon ends. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "sdk/str.h"
#include "sim/world/sim.h"

#define SPEC(controllers)                                                                          \
        "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"                                   \
        "metadata: {name: a, labels: {strimzi.io/cluster: c}}\n"                                   \
        "spec: {replicas: 2, roles: [broker], storage: {type: persistent-claim, size: 1Gi}}\n"     \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"                              \
        "metadata: {name: b, labels: {strimzi.io/cluster: c}}\n"                                   \
        "spec: {replicas: " controllers                                                            \
        ", roles: [controller], storage: {type: persistent-claim, size: 1Gi}}\n"                   \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\nspec:\n"          \
        "  kafka:\n    version: 4.3.1\n"                                                           \
        "    listeners: [{name: plain, port: 9092, type: internal, tls: false}]\n"

static Sim *begin(void) {
        Sim *sim = sim_new(5);

        sim->start_usec = 600 * SIM_MSEC;
        sim->catch_up_usec = 200 * SIM_MSEC;
        sim_start(sim);
        return sim;
}

static void settle(Sim *sim, const char *what) {
        if (sim->violation || sim_settle(sim, 600))
                return;
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", "c");
        _cleanup_buf_ MrBuf text = {};
        mr_json_write(plan, MR_JSON_PRETTY, &text);
        sim_violated(sim, "%s: it does not come to rest: %s", what, mr_buf_text(&text));
}

static void expect_voters(Sim *sim, const char *const *ids) {
        size_t n = 0;

        for (; ids[n] && !sim->violation; n++)
                if (!mr_tree_get(sim->voters, ids[n]))
                        sim_violated(sim, "controller %s does not vote", ids[n]);
        if (!sim->violation && sim_quorum_size(sim) != n)
                sim_violated(sim, "%zu controllers vote, not %zu", sim_quorum_size(sim), n);
}

#define EXPECT_VOTERS(sim, ...) expect_voters(sim, (const char *const[]){__VA_ARGS__, NULL})

static void expect_gone(Sim *sim, const char *node) {
        if (!sim->violation && sim_node(sim, node))
                sim_violated(sim, "%s is still there", node);
}

/* Ids are the lowest that are free; 0 and 1 are the brokers. */
static void grow(Sim *sim) {
        sim_apply(sim, SPEC("3"));
        settle(sim, "three controllers");
        EXPECT_VOTERS(sim, "2", "3", "4");
}

static void shrink(Sim *sim) {
        sim_apply(sim, SPEC("1"));
        settle(sim, "one controller again");
        EXPECT_VOTERS(sim, "2");
        expect_gone(sim, "c-b-3");
        expect_gone(sim, "c-b-4");
}

static void live(Sim *sim) {
        sim_apply(sim, SPEC("1"));
        settle(sim, "one controller");
        EXPECT_VOTERS(sim, "2");
        grow(sim);
        shrink(sim);
        if (!sim->violation)
                sim_check_settled(sim);
}

static void fail_with(const Sim *sim, const char *where) {
        printf("%s", mr_buf_text(&sim->trace));
        fail_msg("%s: %s", where, sim->violation);
}

static void controllers_come_and_go(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin();

        live(sim);
        if (sim->violation)
                fail_with(sim, "without a crash");
        assert_int_equal(sim->n_votes, 4);
        /* What is left of those that went is taken again. */
        grow(sim);
        if (sim->violation)
                fail_with(sim, "grown again");
        assert_int_equal(sim->n_votes, 6);
}

/* A controller that is down when another goes: the one that is left over may be all there is. */
static void no_vote_is_taken_while_others_are_needed(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin();

        sim_apply(sim, SPEC("3"));
        settle(sim, "three controllers");
        sim_hold(sim, "c-b-2", "a test");
        sim_node_down(sim, sim_node(sim, "c-b-2"), SIM_DOWN);
        sim_run(sim, 60 * SIM_SEC);
        sim_apply(sim, SPEC("2"));
        sim_run(sim, 120 * SIM_SEC);
        EXPECT_VOTERS(sim, "2", "3", "4");
        sim_release(sim, "c-b-2");
        sim_run(sim, 120 * SIM_SEC);
        settle(sim, "two controllers");
        EXPECT_VOTERS(sim, "2", "3");
        expect_gone(sim, "c-b-4");
        if (sim->violation)
                fail_with(sim, "with one that is down");
}

static void vanish(Sim *sim, const char *node) {
        sim_node_remove(sim, node);
        mr_tree_remove(sim->instances, node);
}

static void the_claim_of_a_missing_controller_stays_while_it_votes(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin();

        sim_apply(sim, SPEC("3"));
        sim_patch(sim, "KafkaNodePool", "b", "spec: {storage: {deleteClaim: true}}");
        settle(sim, "three controllers");
        vanish(sim, "c-b-4");
        sim_patch(sim, "KafkaNodePool", "b", "spec: {replicas: 2}");
        sim_crash(sim);
        for (int i = 0; i < 60000 && sim->n_data_removed == 0 && !sim->violation; i++) {
                sim->may_delete_data = !mr_tree_get(sim->voters, "4");
                sim_run(sim, SIM_MSEC);
        }
        settle(sim, "two controllers");
        EXPECT_VOTERS(sim, "2", "3");
        if (sim->violation)
                fail_with(sim, "with a missing controller");
        assert_int_equal(sim->n_data_removed, 1);
}

static void a_controller_without_its_disk_votes_until_it_is_removed(void **state _unused_) {
        for (int has_unit = 0; has_unit < 2; has_unit++) {
                _cleanup_(sim_freep) Sim *sim = begin();

                grow(sim);
                sim_node_down(sim, sim_node(sim, "c-b-4"), SIM_FAILED);
                sim_lose_disk(sim, "data-c-b-4", true);
                sim_run(sim, 120 * SIM_SEC);
                EXPECT_VOTERS(sim, "2", "3", "4");
                if (!has_unit)
                        vanish(sim, "c-b-4");
                sim_patch(sim, "KafkaNodePool", "b", "spec: {replicas: 2}");
                sim_run(sim, 120 * SIM_SEC);
                EXPECT_VOTERS(sim, "2", "3");
                if (sim->violation)
                        fail_with(sim, "without a disk");
        }
}

static void controllers_that_a_restore_left_out_vote_again_when_they_return(void **state _unused_) {
        static const char pool[] = "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"
                                   "metadata: {name: d, labels: {strimzi.io/cluster: c}}\n"
                                   "spec: {replicas: 2, roles: [controller],\n"
                                   "  storage: {type: persistent-claim, size: 1Gi}}\n";
        _cleanup_(sim_freep) Sim *sim = begin();

        grow(sim);
        sim_apply(sim, pool);
        settle(sim, "five controllers");
        sim_stop(sim);
        sim_delete(sim, "KafkaNodePool", "d");
        vanish(sim, "c-d-5");
        vanish(sim, "c-d-6");
        sim_start(sim);
        sim_run(sim, 120000 * SIM_MSEC);
        EXPECT_VOTERS(sim, "2", "3", "4");
        sim_apply(sim, pool);
        settle(sim, "five controllers again");
        EXPECT_VOTERS(sim, "2", "3", "4", "5", "6");
        if (sim->violation)
                fail_with(sim, "after a partial restore");
        assert_int_equal(sim->n_data_removed, 0);
}

/* One that never came up has no vote, and the cluster does not wait for it to get one. */
static void one_that_does_not_come_up_gets_no_vote(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin();

        sim_apply(sim, SPEC("1"));
        settle(sim, "one controller");
        sim_need_node(sim, "c-b-3", "kafka")->is_broken = true;
        sim_apply(sim, SPEC("2"));
        sim_run(sim, 120 * SIM_SEC);
        EXPECT_VOTERS(sim, "2");
        sim_node(sim, "c-b-3")->is_broken = false;
        settle(sim, "two controllers");
        EXPECT_VOTERS(sim, "2", "3");
        if (sim->violation)
                fail_with(sim, "with one that is broken");
}

static bool is_tried(const Sim *whole, size_t k) {
        const char *what = whole->happened[whole->sequence[k - 1]].what;

        return k % 6 == 0 || mr_streq(what, "update Setting") || mr_streq(what, "start") ||
               mr_streq(what, "remove Unit") || getenv("MILLRACE_SIM_SEEDS");
}

static void crash_after(size_t k, bool cut) {
        _cleanup_(sim_freep) Sim *sim = begin();
        _cleanup_free_ char *where = mr_strf("the daemon ends after step %zu", k);

        sim->crash_after = k;
        sim->cut_batch = cut;
        live(sim);
        if (sim->violation)
                fail_with(sim, where);
        assert_int_equal(sim->crash_after, SIZE_MAX);
}

static void the_daemon_may_end_after_each_step(void **state _unused_) {
        _cleanup_(sim_freep) Sim *whole = begin();
        size_t first;

        sim_apply(whole, SPEC("1"));
        settle(whole, "one controller");
        first = whole->n_actions;
        grow(whole);
        shrink(whole);
        if (whole->violation)
                fail_with(whole, "without a crash");
        for (size_t k = first + 1; k <= whole->n_actions; k++)
                if (is_tried(whole, k))
                        crash_after(k, k & 1);
}

#define POOL(name, replicas, roles)                                                                \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"                              \
        "metadata: {name: " name ", labels: {strimzi.io/cluster: c}}\n"                            \
        "spec: {replicas: " replicas ", roles: [" roles                                            \
        "], storage: {type: persistent-claim, size: 1Gi}}\n"

static void assert_settles(Sim *sim, const char *yaml) {
        if (yaml)
                sim_apply(sim, yaml);
        settle(sim, "a change");
        if (sim->violation)
                fail_with(sim, "a change");
}

static size_t count_restarts(const Sim *sim) {
        for (size_t i = 0; i < sim->n_happened; i++)
                if (mr_streq(sim->happened[i].what, "restart"))
                        return sim->happened[i].n;
        return 0;
}

static void three_become_five_and_three_without_a_restart(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin();

        assert_settles(sim, SPEC("3"));
        assert_settles(sim, SPEC("5"));
        assert_int_equal(sim_quorum_size(sim), 5);
        sim_patch(sim, "KafkaNodePool", "b",
                  "{metadata: {annotations: {strimzi.io/remove-node-ids: '[2, 6]'}}, spec: "
                  "{replicas: 3}}");
        assert_settles(sim, NULL);
        EXPECT_VOTERS(sim, "3", "4", "5");
        sim_check_settled(sim);
        assert_null(sim->violation);
        assert_int_equal(count_restarts(sim), 0);
}

static void a_removed_combined_node_restarts_no_other(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin();

        assert_settles(sim, SPEC("4") POOL("b", "4", "broker, controller"));
        sim_node(sim, "c-b-5")->is_drained = true;
        sim_run(sim, 90 * SIM_SEC);
        assert_settles(sim, POOL("b", "3", "broker, controller"));
        assert_null(sim_node(sim, "c-b-5"));
        assert_int_equal(count_restarts(sim), 0);
}

static void brokers_restart_once_if_they_know_too_few_controllers(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin();

        assert_settles(sim, SPEC("1"));
        assert_settles(sim, SPEC("2"));
        assert_int_equal(count_restarts(sim), 0);
        assert_settles(sim, SPEC("3"));
        assert_int_equal(count_restarts(sim), 2);
        assert_settles(sim, SPEC("1"));
        assert_int_equal(count_restarts(sim), 2);
}

static Sim *begin_static(void) {
        Sim *sim = begin();

        sim_apply(sim, SPEC("1"));
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {version: 3.9.1}}");
        assert_settles(sim, NULL);
        return sim;
}

/* Returns false if that takes fewer steps. */
static bool convert_and_replace(size_t steps_to_crash) {
        _cleanup_(sim_freep) Sim *sim = begin_static();

        sim_patch(sim, "Kafka", "c", "metadata: {annotations: {millrace.io/quorum: dynamic}}");
        assert_settles(sim, POOL("b", "0", "controller") POOL("x", "3", "controller"));
        assert_true(sim->is_static);
        assert_int_equal(sim->n_nodes, 3);
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {version: 4.3.1}}");
        sim->cut_batch = true;
        sim->crash_after = sim->n_actions + steps_to_crash;
        for (int i = 0; i < 3000 && !sim->violation && mr_tree_get(sim->voters, "2"); i++)
                sim_run(sim, 100 * SIM_MSEC);
        if (mr_tree_get(mr_tree_get(sim_node(sim, "c-a-0")->running, "settings"),
                        "controller.quorum.voters"))
                sim_violated(sim, "a broker loses the only controller that it knows");
        assert_settles(sim, NULL);
        EXPECT_VOTERS(sim, "3", "4", "5");
        expect_gone(sim, "c-b-2");
        assert_null(sim->violation);
        return sim->crash_after == SIZE_MAX;
}

static void a_static_quorum_becomes_dynamic_and_is_replaced_despite_crashes(void **state _unused_) {
        size_t n = 1;

        while (convert_and_replace(n))
                n += getenv("MILLRACE_QUICK") ? 17 : 1;
        assert_true(n > 30);
}

static void a_quorum_converted_by_hand_restarts_no_node(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_static();

        assert_settles(sim, SPEC("1"));
        assert_true(sim->is_static);
        size_t before = count_restarts(sim);
        sim->is_static = false;
        sim_check_settled(sim);
        assert_int_equal(count_restarts(sim), before);
        sim_patch(sim, "Kafka", "c", "metadata: {annotations: {millrace.io/quorum: dynamic}}");
        assert_settles(sim, NULL);
        /* The claims still say static. */
        sim_patch(sim, "Kafka", "c", "metadata: {annotations: null}");
        assert_settles(sim, SPEC("2"));
        assert_int_equal(sim_quorum_size(sim), 2);
        assert_int_equal(count_restarts(sim), before + 3);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(controllers_come_and_go),
                cmocka_unit_test(no_vote_is_taken_while_others_are_needed),
                cmocka_unit_test(the_claim_of_a_missing_controller_stays_while_it_votes),
                cmocka_unit_test(a_controller_without_its_disk_votes_until_it_is_removed),
                cmocka_unit_test(controllers_that_a_restore_left_out_vote_again_when_they_return),
                cmocka_unit_test(one_that_does_not_come_up_gets_no_vote),
                cmocka_unit_test(the_daemon_may_end_after_each_step),
                cmocka_unit_test(three_become_five_and_three_without_a_restart),
                cmocka_unit_test(a_removed_combined_node_restarts_no_other),
                cmocka_unit_test(brokers_restart_once_if_they_know_too_few_controllers),
                cmocka_unit_test(a_static_quorum_becomes_dynamic_and_is_replaced_despite_crashes),
                cmocka_unit_test(a_quorum_converted_by_hand_restarts_no_node),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
