/* A ZooKeeper ensemble changes its size. world/ensemble.c checks the lists and elections. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "sdk/str.h"
#include "sim/world/ensemble.h"

#define KEPT "type: persistent-claim, size: 1Gi"
#define DELETED KEPT ", deleteClaim: true"

static void apply(Sim *sim, size_t members, const char *storage) {
        _cleanup_free_ char *yaml = mr_strf(
                "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\nspec:\n"
                "  kafka: {version: 3.9.1, replicas: 1, storage: {" KEPT "},\n"
                "    listeners: [{name: plain, port: 9092, type: internal, tls: false}]}\n"
                "  zookeeper: {replicas: %zu, storage: {%s}}\n",
                members, storage);

        sim_apply(sim, yaml);
}

static void scale(Sim *sim, size_t members) {
        _cleanup_free_ char *patch = mr_strf("spec: {zookeeper: {replicas: %zu}}", members);

        sim_patch(sim, "Kafka", "c", patch);
}

static char *plan_text(Sim *sim) {
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", "c");
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(plan, 0, &text);
        return mr_strdup(mr_buf_text(&text));
}

static void assert_size(Sim *sim, size_t members) {
        if (!sim_settle(sim, 900) || sim->n_nodes != members + 1) {
                printf("%s", mr_buf_text(&sim->trace));
                fail_msg("%s", sim->violation ?: plan_text(sim));
        }
        assert_null(sim->violation);
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (mr_streq(sim->nodes[i]->role, "zookeeper"))
                        assert_int_equal(sim_ensemble_listed(sim, sim->nodes[i]), members);
        size_t known = 1;
        for (const char *p =
                     mr_tree_get_string(sim_node(sim, "c-kafka-0")->configs, "zookeeper.connect");
             *p; p++)
                known += *p == ',';
        assert_int_equal(known, members);
}

static void assert_held(Sim *sim, size_t members, const char *words) {
        sim_run(sim, 60 * SIM_SEC);
        assert_size(sim, members);
        _cleanup_free_ char *text = plan_text(sim);
        if (!strstr(text, words))
                fail_msg("%s", text);
}

static Sim *begin(size_t members, const char *storage) {
        Sim *sim = sim_new(11);

        sim->start_usec = 300 * SIM_MSEC;
        sim->catch_up_usec = 100 * SIM_MSEC;
        sim->has_server_lists = true;
        sim->may_delete_data = mr_streq(storage, DELETED);
        sim_start(sim);
        apply(sim, members, storage);
        assert_size(sim, members);
        return sim;
}

static void resize(Sim *sim, size_t members) {
        scale(sim, members);
        assert_size(sim, members);
}

static void one_becomes_three_and_five_and_one_again(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(1, KEPT);
        const SimNode *broker = sim_node(sim, "c-kafka-0");
        unsigned epoch = broker->epoch;

        resize(sim, 3);
        /* One stop and one start. */
        assert_int_equal(broker->epoch - epoch, 2);
        sim->n_outages = 0;
        resize(sim, 5);
        resize(sim, 3);
        assert_int_equal(sim->n_outages, 0);
        resize(sim, 1);
        assert_int_equal(broker->epoch - epoch, 8);
        assert_int_equal(mr_tree_size(sim->claims), 6);
        resize(sim, 3);
        sim_check_settled(sim);
        assert_null(sim->violation);
}

static void a_leaving_leader_hands_over_first(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(3, KEPT);

        resize(sim, 4);
        assert_true(sim_node(sim, "c-zookeeper-3")->is_leader);
        sim->n_outages = 0;
        resize(sim, 3);
        assert_int_equal(sim->n_outages, 0);
}

static void a_leaving_member_that_only_restarts_is_waited_for(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(4, KEPT);

        sim_node_restart(sim, sim_node(sim, "c-zookeeper-3"), 20 * SIM_SEC);
        sim->n_outages = 0;
        resize(sim, 3);
        assert_int_equal(sim->n_outages, 0);
}

/* Returns false if the change ends before it has taken that many steps. */
static bool take_steps(Sim *sim, size_t n) {
        size_t end = sim->n_actions + n;

        for (int i = 0; i < 3000 && sim->n_actions < end && !sim->violation; i++)
                sim_run(sim, 20 * SIM_MSEC);
        return sim->n_actions >= end;
}

typedef enum Interruption { CRASH, REBOOT, REVERSAL } Interruption;

/* Returns false if the change has fewer than `n` steps. Otherwise it goes back to `from`. */
static bool interrupt(Sim *sim, Interruption kind, size_t from, size_t to, size_t n) {
        unsigned life = sim->life;

        sim->crash_after = kind == CRASH ? sim->n_actions + n : SIZE_MAX;
        scale(sim, to);
        if (!take_steps(sim, n))
                return false;
        for (size_t k = 0; kind == REBOOT && k < sim->n_nodes; k++)
                if (sim_node_is_up(sim->nodes[k]))
                        sim_node_restart(sim, sim->nodes[k], sim_random(sim, SIM_SEC));
        if (kind != REVERSAL)
                assert_size(sim, to);
        assert_int_equal(sim->life - life, kind == CRASH);
        resize(sim, from);
        /* A daemon limits how often it writes the same object. */
        sim_run(sim, 30 * SIM_SEC);
        return true;
}

static void interrupt_each_change(Interruption kind) {
        static const size_t sizes[] = {1, 2, 3, 4, 5, 4, 3, 2, 1};
        _cleanup_(sim_freep) Sim *sim = begin(1, DELETED);
        bool is_quick = getenv("MILLRACE_QUICK");

        sim->cut_batch = true;
        for (size_t i = 1; i < MR_ELEMENTS(sizes); i++) {
                size_t n = is_quick ? 9 : 1;
                while (interrupt(sim, kind, sizes[i - 1], sizes[i], n))
                        n += is_quick ? 99 : kind == CRASH ? 1 : 3;
                assert_size(sim, sizes[i]);
        }
        assert_int_equal(mr_tree_size(sim->claims), 2);
}

static void the_daemon_may_crash_after_every_step(void **state _unused_) {
        interrupt_each_change(CRASH);
}

static void a_change_can_be_reversed_halfway(void **state _unused_) {
        interrupt_each_change(REVERSAL);
}

static void a_change_goes_on_after_a_reboot(void **state _unused_) {
        interrupt_each_change(REBOOT);
}

static void a_new_member_that_does_not_start_restarts_no_node(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(1, KEPT);
        int pid = sim_node(sim, "c-zookeeper-0")->pid, broker = sim_node(sim, "c-kafka-0")->pid;

        sim_need_node(sim, "c-zookeeper-1", "zookeeper")->is_broken = true;
        scale(sim, 3);
        sim_run(sim, 90 * SIM_SEC);
        assert_null(sim_node(sim, "c-zookeeper-2"));
        resize(sim, 1);
        assert_int_equal(sim_node(sim, "c-zookeeper-0")->pid, pid);
        assert_int_equal(sim_node(sim, "c-kafka-0")->pid, broker);
}

static void no_member_leaves_while_one_that_stays_is_down(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(3, DELETED);

        sim_hold(sim, "c-zookeeper-0", "a test");
        sim_node_down(sim, sim_node(sim, "c-zookeeper-0"), SIM_DOWN);
        scale(sim, 1);
        sim_run(sim, 90 * SIM_SEC);
        assert_true(sim_node(sim, "c-zookeeper-2")->has_caught_up);
        assert_int_equal(sim_ensemble_listed(sim, sim_node(sim, "c-zookeeper-0")), 3);
        sim_release(sim, "c-zookeeper-0");
        assert_size(sim, 1);
}

static void a_change_from_before_an_upgrade_waits_for_the_user(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(1, KEPT);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        size_t steps = sim->n_actions;

        sim_stop(sim);
        mr_tree_remove(status, "quorum");
        assert_int_equal(store_update_status(sim->store, "Kafka", "default", "c", status, 0, NULL),
                         1);
        scale(sim, 3);
        sim_start(sim);
        assert_held(sim, 1, "no record of that number");
        resize(sim, 1);
        assert_int_equal(sim->n_actions, steps);
        resize(sim, 3);
}

static void retained_data_is_not_outnumbered_by_a_larger_spec(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(1, KEPT);

        sim->in_deletion = true;
        sim_delete(sim, "Kafka", "c");
        assert_true(sim_settle(sim, 120));
        assert_int_equal(sim->n_nodes, 0);
        sim->in_deletion = false;
        sim->n_elections = 0;
        apply(sim, 3, KEPT);
        assert_held(sim, 1, "keeps its 1 members");
}

static void a_pause_ends_the_step_and_begins_no_other(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(1, KEPT);

        scale(sim, 3);
        assert_true(take_steps(sim, 9));
        sim_patch(sim, "Kafka", "c", "metadata: {annotations: {millrace.io/procedure: pause}}");
        assert_held(sim, 2, "it is paused");
        sim_patch(sim, "Kafka", "c", "metadata: {annotations: null}");
        assert_size(sim, 3);
}

static void one_ephemeral_member_is_not_restarted_to_grow(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(1, "type: ephemeral");

        scale(sim, 3);
        assert_held(sim, 1, "can lose their data");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(one_becomes_three_and_five_and_one_again),
                cmocka_unit_test(a_leaving_leader_hands_over_first),
                cmocka_unit_test(a_leaving_member_that_only_restarts_is_waited_for),
                cmocka_unit_test(the_daemon_may_crash_after_every_step),
                cmocka_unit_test(a_change_can_be_reversed_halfway),
                cmocka_unit_test(a_change_goes_on_after_a_reboot),
                cmocka_unit_test(a_new_member_that_does_not_start_restarts_no_node),
                cmocka_unit_test(no_member_leaves_while_one_that_stays_is_down),
                cmocka_unit_test(a_change_from_before_an_upgrade_waits_for_the_user),
                cmocka_unit_test(retained_data_is_not_outnumbered_by_a_larger_spec),
                cmocka_unit_test(a_pause_ends_the_step_and_begins_no_other),
                cmocka_unit_test(one_ephemeral_member_is_not_restarted_to_grow),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
