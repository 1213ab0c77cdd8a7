/* Random faults of machines, with the safety rules as invariants. A schedule is a few faults and
 * changes, then the repair of all faults, after which every node must become healthy. Schedules
 * follow each other in one world, so their faults also hit the rolls and moves of earlier ones.
 *
 * MILLRACE_SIM_SCHEDULES=N runs as many, from the world MILLRACE_SIM_FIRST on. MILLRACE_SIM_SEED=S
 * runs that one world and prints all that happens. */

#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <time.h>

#include <cmocka.h>

#include "several-hosts.h"

#define DEFAULT_SCHEDULES 200
#define SCHEDULES_A_WORLD 20

typedef struct World {
        Sim *sim;
        Spec spec;
        /* Since the cluster was last at rest: */
        SimNode *emptied; /* its disk was lost */
        SimMachine *lost; /* it stays off until it is replaced */
        bool has_drained;
} World;

static bool is_in_service(const SimMachine *machine) {
        return machine->index == 0 || (machine->is_enrolled && !machine->is_replaced);
}

static SimMachine *some_machine(const World *world) {
        for (;;) {
                Sim *sim = world->sim;
                SimMachine *machine = sim->machines[sim_random(sim, sim->n_machines)];
                if (is_in_service(machine) && machine != world->lost)
                        return machine;
        }
}

static bool has_all_nodes(const World *world) {
        const Spec *spec = &world->spec;

        return world->sim->n_nodes ==
               (size_t) spec->voters + (spec->shape == COMBINED ? 0 : (size_t) spec->brokers);
}

/* No cluster survives the loss of a majority of its copies, so a schedule destroys only one. */
static bool may_destroy(const World *world) {
        const Sim *sim = world->sim;

        for (size_t i = 0; i < sim->n_nodes; i++)
                if (!sim->nodes[i]->was_well)
                        return false;
        return !world->emptied && !world->lost && !world->has_drained && has_all_nodes(world);
}

/* --- faults */

static void toggle_power(World *world) {
        SimMachine *machine = some_machine(world);

        sim_machine_power(world->sim, machine, machine->is_off);
}

static void toggle_link(World *world) {
        SimMachine *machine = some_machine(world);
        const bool cuts = !machine->is_cut && !machine->is_isolated;

        sim_machine_connect(world->sim, machine, cuts, cuts && sim_chance(world->sim, 50));
}

static void crash_daemon(World *world) {
        Sim *sim = world->sim;

        if (sim->engine && sim_chance(sim, 60))
                sim_crash(sim);
        else
                sim->crash_after = sim->n_actions + 1 + sim_random(sim, 6);
}

static void fail_calls(World *world) {
        Sim *sim = world->sim;

        sim->observe_fails = (unsigned) sim_random(sim, 30);
        sim->apply_fails = (unsigned) sim_random(sim, 30);
        sim_note(sim, "fault: %u %% of answers are damaged, %u %% of steps fail",
                 sim->observe_fails, sim->apply_fails);
}

static void lose_disk(World *world) {
        Sim *sim = world->sim;

        if (!may_destroy(world))
                return;
        SimNode *node = world->emptied = sim->nodes[sim_random(sim, sim->n_nodes)];
        sim_note(sim, "fault: %s loses its disk", node->instance);
        sim_node_down(sim, node, node->machine->is_off ? SIM_DOWN : SIM_FAILED);
        sim_lose_disk(sim, sim_claim_of(sim, node), false);
        sim_nodes_review(sim);
}

static bool has_two_copies(const Sim *sim, const SimMachine *machine) {
        size_t voters = 0, brokers = 0;

        for (size_t i = 0; i < sim->n_nodes; i++) {
                voters += sim->nodes[i]->machine == machine && sim_node_votes(sim, sim->nodes[i]);
                brokers += sim->nodes[i]->machine == machine &&
                           sim_node_has_role(sim, sim->nodes[i], "broker");
        }
        return voters > 1 || brokers > 1;
}

static void lose_host(World *world) {
        SimMachine *machine = some_machine(world);

        if (!may_destroy(world) || machine->index == 0 || has_two_copies(world->sim, machine))
                return;
        if (!machine->is_off)
                sim_machine_power(world->sim, machine, false);
        world->lost = machine;
}

/* --- what a user does, which needs the daemon */

static void replace_host(World *world) {
        if (!world->lost)
                lose_host(world);
        if (!world->lost || world->lost->is_replaced || !world->sim->engine)
                return;
        world->sim->has_cause_to_restart = true;
        sim_machine_replace(world->sim, world->lost);
}

static void revive_host(World *world) {
        if (world->lost && world->lost->is_replaced && world->lost->is_off)
                sim_machine_power(world->sim, world->lost, true);
}

static void toggle_drain(World *world) {
        SimMachine *machine = some_machine(world);

        if (!world->sim->engine || !machine->is_enrolled)
                return;
        world->has_drained = world->sim->has_cause_to_restart = true;
        sim_machine_drain(world->sim, machine, !machine->is_drained);
}

static void change_spec(World *world) {
        Sim *sim = world->sim;

        if (!sim->engine)
                return;
        if (sim_chance(sim, 70)) {
                world->spec.heap = (world->spec.heap + 64) % 512;
                sim->has_cause_to_restart = true;
        } else
                world->spec.retention++;
        apply_spec(sim, &world->spec);
}

static void ask_before_reboot(World *world) {
        (void) sim_user_may_stop(world->sim, some_machine(world));
        (void) sim_user_condition(world->sim, "Kafka", "c", "Ready");
}

static void (*const events[])(World *world) = {
        toggle_power, toggle_power, toggle_power, toggle_link, toggle_link, toggle_link,
        crash_daemon, crash_daemon, fail_calls,   lose_disk,   lose_host,   replace_host,
        revive_host,  toggle_drain, toggle_drain, change_spec, change_spec, ask_before_reboot,
};

/* --- the repair */

static void repair_machines(World *world) {
        Sim *sim = world->sim;

        sim_note(sim, "--- the repair begins");
        sim->observe_fails = sim->apply_fails = 0;
        sim->crash_after = SIZE_MAX;
        for (size_t i = 0; i < sim->n_machines; i++) {
                SimMachine *machine = sim->machines[i];
                if (!is_in_service(machine) || machine == world->lost)
                        continue;
                if (machine->is_cut)
                        sim_machine_connect(sim, machine, false, false);
                if (machine->is_off)
                        sim_machine_power(sim, machine, true);
        }
        if (world->lost)
                replace_host(world);
}

static void end_drains(World *world) {
        Sim *sim = world->sim;

        for (size_t i = 0; i < sim->n_machines; i++)
                if (sim->machines[i]->is_drained && sim->machines[i]->is_enrolled) {
                        sim_run(sim, sim_random(sim, 2 * SIM_SEC));
                        sim_machine_drain(sim, sim->machines[i], false);
                }
}

/* The user repeats the command until it is accepted. */
static void discard_lost_disk(World *world) {
        Sim *sim = world->sim;

        sim->discarded = world->emptied->instance;
        for (int i = 0; i < 30 && !sim->violation; i++) {
                const char *claim = sim_claim_of(sim, world->emptied);
                if (!claim || !mr_tree_get_bool(mr_tree_get(sim->claims, claim), "lost", false))
                        return;
                int r = sim_discard(sim, world->emptied->instance);
                sim_note(sim, "user: discard %s: %d", world->emptied->instance, r);
                if (r >= 0)
                        return;
                sim_run(sim, 5 * SIM_SEC);
        }
}

/* A replaced host that came back must have lost its units. The user then deletes its Host. */
static void forget_lost_host(World *world) {
        Sim *sim = world->sim;
        SimMachine *lost = world->lost;
        const MrTree *relics = mr_tree_get(lost->relics, "instances");

        if (!lost->is_off && sim_machine_is_reachable(sim, lost)) {
                sim_run(sim, 40 * SIM_SEC);
                must_settle(sim, 300);
                for (size_t i = 0; i < mr_tree_size(relics); i++)
                        if (mr_tree_get(mr_tree_at(relics, i), "unit"))
                                violated_with_plan(sim, "a replaced host keeps a node");
        }
        if (sim_machine_count(sim, lost) > 0)
                violated_with_plan(sim, "a node stays on a replaced host");
        lost->is_enrolled = false;
        sim_delete(sim, "Host", lost->name);
        must_settle(sim, 300);
}

static bool is_healthy(const World *world) {
        const Sim *sim = world->sim;

        for (size_t i = 0; i < sim->n_nodes; i++)
                if (sim->nodes[i]->unwell_since > 0)
                        return false;
        return has_all_nodes(world);
}

static void must_recover(World *world) {
        Sim *sim = world->sim;
        const uint64_t limit = sim->now + 600 * SIM_SEC;

        while (!sim->violation && !is_healthy(world) && sim->now < limit)
                sim_run(sim, 20 * SIM_MSEC);
        if (!sim->violation && !is_healthy(world))
                violated_with_plan(sim, "the cluster does not recover");
}

static void must_rest(World *world) {
        Sim *sim = world->sim;

        must_settle(sim, 600);
        if (world->lost && !sim->violation)
                forget_lost_host(world);
        sim_check_fingerprints(sim);
        sim->has_cause_to_restart = false;
        sim->discarded = NULL;
        *world = (World){sim, world->spec};
}

static void run_schedule(World *world) {
        Sim *sim = world->sim;
        static const uint64_t pauses[] = {30 * SIM_MSEC,  100 * SIM_MSEC, 300 * SIM_MSEC,
                                          300 * SIM_MSEC, SIM_SEC,        SIM_SEC,
                                          5 * SIM_SEC,    25 * SIM_SEC};

        /* A quick node is in sync at the first probe. A slow one runs for a while before that. */
        sim->catch_up_usec = sim_chance(sim, 50) ? 5 * SIM_MSEC : 100 * SIM_MSEC;
        for (uint64_t n = 2 + sim_random(sim, 3); n > 0 && !sim->violation; n--) {
                events[sim_random(sim, MR_ELEMENTS(events))](world);
                sim_run(sim, sim_random(sim, pauses[sim_random(sim, MR_ELEMENTS(pauses))]));
        }
        repair_machines(world);
        end_drains(world);
        if (world->emptied)
                discard_lost_disk(world);
        if (world->emptied || world->lost || sim_chance(sim, 20))
                must_rest(world);
        else
                must_recover(world);
}

static bool run_world(uint64_t seed, bool prints_all) {
        _cleanup_(sim_freep) Sim *sim = sim_new(seed);
        static const Shape shapes[] = {COMBINED, SEPARATE, COMBINED, ZOOKEEPER};
        World world = {sim, {shapes[seed % MR_ELEMENTS(shapes)], .brokers = 3, .voters = 3}};
        const size_t n_hosts = 3 + sim_random(sim, 3);

        /* The daemon polls while it waits for a node, so quick nodes make a schedule cheap. */
        sim->start_usec = 200 * SIM_MSEC;
        sim->catch_up_usec = 100 * SIM_MSEC;
        if (n_hosts == 5 && sim_chance(sim, 30))
                world.spec.voters = 5;
        start_hosts(sim, n_hosts, sim_chance(sim, 30));
        apply_spec(sim, &world.spec);
        if (sim_chance(sim, 50))
                must_settle(sim, 300);
        for (int i = 0; i < SCHEDULES_A_WORLD && !sim->violation; i++) {
                sim_note(sim, "=== schedule %d", i);
                run_schedule(&world);
        }
        must_rest(&world);
        if (!sim->violation)
                sim_check_settled(sim);
        if (prints_all)
                printf("%s", mr_buf_text(&sim->trace));
        if (sim->violation)
                print_error("MILLRACE_SIM_SEED=%" PRIu64 ": %s\n", seed, sim->violation);
        return !sim->violation;
}

static uint64_t setting(const char *name, uint64_t otherwise) {
        const char *text = getenv(name);

        return text ? strtoull(text, NULL, 10) : otherwise;
}

static void schedules_keep_the_safety_rules(void **state _unused_) {
        const uint64_t one = setting("MILLRACE_SIM_SEED", 0),
                       first = one ? one : setting("MILLRACE_SIM_FIRST", 1),
                       wanted = one ? 1 : setting("MILLRACE_SIM_SCHEDULES", DEFAULT_SCHEDULES);
        uint64_t n = 0, n_failed = 0;

        for (; n * SCHEDULES_A_WORLD < wanted && n_failed < 20; n++)
                n_failed += !run_world(first + n, one != 0);
        print_message("%" PRIu64 " schedules in %" PRIu64 " worlds, %.1f a second of CPU\n",
                      n * SCHEDULES_A_WORLD, n,
                      (double) n * SCHEDULES_A_WORLD * CLOCKS_PER_SEC / (double) clock());
        assert_int_equal(n_failed, 0);
}

/* The new host loses power between the node's unit and its start. The safety rules forbid a second
 * stop, because that host is not drained. */
static void a_moved_node_that_starts_at_boot_keeps_its_new_data(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(1);
        const char *node = "c-zookeeper-1";

        start_hosts(sim, 4, false);
        apply_spec(sim, &(Spec){ZOOKEEPER, .brokers = 3, .voters = 3});
        must_settle(sim, 300);
        SimMachine *from = sim_node(sim, node)->machine;
        const size_t begin = sim->trace.size;
        sim->has_cause_to_restart = true;
        sim_machine_drain(sim, from, true);
        for (int i = 0;
             i < 60000 && !strstr(mr_buf_text(&sim->trace) + begin, "unit.write c-zookeeper-1");
             i++)
                sim_run(sim, SIM_MSEC);
        assert_non_null(sim_node(sim, node));
        SimMachine *to = sim_node(sim, node)->machine;
        assert_true(to && to != from);
        sim_machine_power(sim, to, false);
        sim_run(sim, SIM_SEC);
        sim_machine_power(sim, to, true);
        must_settle(sim, 600);
        if (sim->violation)
                fail_msg("%s", sim->violation);
        assert_ptr_equal(sim_node(sim, node)->machine, to);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_moved_node_that_starts_at_boot_keeps_its_new_data),
                cmocka_unit_test(schedules_keep_the_safety_rules),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
