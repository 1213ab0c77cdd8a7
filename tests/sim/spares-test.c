/* The remedy replace-host. Whenever a Host gets spec.replaces, the world must show that the other
 * one is dead, and has been for long enough. */

#include "tenant-cluster.h"

#include "several-hosts.h"
#include "sim/world/clocks.h"
#include "sim/world/replicas.h"

#define AFTER_SEC 120
#define MAKE_SPARE "spec: {spareAfter: 2m}"
#define ZONE(name) "metadata: {labels: {topology.kubernetes.io/zone: " name "}}"

typedef struct World {
        Sim *sim;
        StoreSubscription *subscription;
        SimMachine *dead; /* h2, in the zone b */
        uint64_t after_sec, off_usec;
        const SimMachine *successor;
} World;

static SimMachine *machine_named(const Sim *sim, const char *name) {
        for (size_t i = 0; i < sim->n_machines; i++)
                if (mr_streq(sim->machines[i]->name, name))
                        return sim->machines[i];
        return NULL;
}

static void on_store(void *userdata, const StoreEvent *event) {
        World *world = userdata;
        Sim *sim = world->sim;
        _cleanup_(mr_tree_freep) MrTree *host =
                mr_streq(event->kind, "Host") ? mr_json_parse(event->json) : NULL;
        SimMachine *old = machine_named(sim, text_at(host, "spec.replaces")),
                   *spare = machine_named(sim, event->name);

        if (!old || spare->replaces == old)
                return;
        if (old != world->dead || old->is_replaced || !(old->is_off || old->is_isolated) ||
            sim->now - world->off_usec < world->after_sec * SIM_SEC)
                sim_violated(sim, "%s replaces %s, which was not dead for long enough", spare->name,
                             old->name);
        old->is_replaced = sim->has_cause_to_restart = true;
        spare->replaces = old;
        world->successor = spare;
}

static void run(World *world, uint64_t sec) {
        sim_run(world->sim, sec * SIM_SEC);
        assert_well(world->sim);
}

static void settle(World *world) {
        must_settle(world->sim, 1800);
        assert_well(world->sim);
}

static void add_spare(World *world, const char *zone_patch) {
        SimMachine *spare = sim_machine_add(world->sim);

        sim_machine_enrol(world->sim, spare);
        sim_patch(world->sim, "Host", spare->name, MAKE_SPARE);
        sim_patch(world->sim, "Host", spare->name, zone_patch);
}

/* The cluster is on the first `n_hosts`, and the next host is a spare in the zone b. */
static void begin(World *world, size_t n_hosts, Spec spec) {
        Sim *sim = sim_new(1);

        *world = (World){sim, .after_sec = AFTER_SEC};
        start_hosts(sim, n_hosts, false);
        add_spare(world, ZONE("b"));
        world->subscription = store_subscribe(sim->store, on_store, world);
        world->dead = sim->machines[1];
        apply_spec(sim, &spec);
        settle(world);
        assert_int_equal(sim_machine_count(sim, sim->machines[n_hosts]), 0);
}

static void end(World *world) {
        sim_clocks = (SimClocks){};
        store_unsubscribe(TAKE(world->subscription));
        sim_free(TAKE(world->sim));
}

static int set_up_world(void **state) {
        begin(*state = mr_new(World, 1), 3, (Spec){COMBINED, .voters = 3});
        return 0;
}

static int tear_down_world(void **state) {
        end(*state);
        free(*state);
        return 0;
}

static void power(World *world, bool is_on) {
        sim_machine_power(world->sim, world->dead, is_on);
        world->off_usec = world->sim->now;
}

static void assert_replaced_by(World *world, const char *name) {
        for (int i = 0; i < AFTER_SEC + 60 && !world->successor; i++)
                run(world, 1);
        if (!world->successor)
                violated_with_plan(world->sim, "no spare takes over");
        assert_well(world->sim);
        assert_string_equal(world->successor->name, name);
        run(world, 5);
        settle(world);
        assert_true(sim_machine_count(world->sim, world->successor) > 0);
        assert_int_equal(sim_machine_count(world->sim, world->dead), 0);
}

/* `words` of the warning that says why. NULL: there is none. */
static void assert_left_alone(World *world, const char *words) {
        run(world, 3 * AFTER_SEC);
        assert_null(world->successor);
        assert_string_equal(stored(world->sim, "Kafka", "c", "status.remedies"), "");
        if (words && !is_told(world->sim, "RemedyWaits", words))
                violated_with_plan(world->sim, words);
        assert_well(world->sim);
}

static void assert_step_waits(World *world, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(world->sim, "Kafka", "c");

        if (!strstr(text_at(plan, "steps[0]"), words))
                violated_with_plan(world->sim, words);
        assert_well(world->sim);
}

static bool is_fenced(Sim *sim, const char *node) {
        return mr_tree_get(mr_tree_get(mr_tree_get(sim->instances, node), "files"), "fence");
}

/* --- it acts */

static void a_spare_replaces_a_dead_host_of_each_shape(void **state _unused_) {
        static const Spec specs[] = {{COMBINED, .voters = 3}, {SEPARATE, 3, 3}, {ZOOKEEPER, 3, 3}};

        for (size_t i = 0; i < MR_ELEMENTS(specs); i++) {
                _cleanup_(end) World world = {};
                begin(&world, 3, specs[i]);
                assert_string_equal(
                        stored(world.sim, "Host", "h4", "status.conditions[Ready].reason"),
                        "Spare");
                power(&world, false);
                assert_replaced_by(&world, "h4");
                assert_true(is_told(world.sim, "ReplacingHost", "h4 replaces the dead host h2"));
                assert_string_equal(stored(world.sim, "Host", "h4", "spec.spareAfter"), "");
                power(&world, true);
                run(&world, 60);
                settle(&world);
                assert_int_equal(mr_tree_size(mr_tree_get(world.dead->relics, "instances")), 0);
                assert_true(mr_tree_size(mr_tree_get(world.dead->relics, "claims")) > 0);
                assert_string_equal(stored(world.sim, "Kafka", "c", "status.remedies"), "");
        }
}

static void the_fence_does_not_wait_for_a_roll(void **state) {
        World *world = *state;

        world->sim->has_cause_to_restart = true;
        power(world, false);
        run(world, 30);
        sim_patch(world->sim, "Kafka", "c",
                  ANNOTATION("millrace.io/roll-windows", "* * * * * ? 2199"));
        apply_pool(world->sim, "a", "controller, broker", 3, 1);
        run(world, AFTER_SEC + 60);
        assert_non_null(world->successor);
        assert_true(is_fenced(world->sim, "c-a-0") && is_fenced(world->sim, "c-a-2"));
}

static void a_spare_gets_no_new_node_and_no_drained_one(void **state) {
        World *world = *state;

        world->sim->has_cause_to_restart = true;
        apply_pool(world->sim, "b", "broker", 2, 0);
        settle(world);
        sim_machine_drain(world->sim, world->sim->machines[2], true);
        run(world, 120);
        assert_int_equal(sim_machine_count(world->sim, world->sim->machines[3]), 0);
}

static void the_zone_chooses_the_spare(void **state) {
        World *world = *state;

        sim_patch(world->sim, "Host", "h4", ZONE("a"));
        power(world, false);
        assert_left_alone(world, "keeps the zones apart");
        sim_patch(world->sim, "Kafka", "c",
                  ANNOTATION("millrace.io/disabled-remedies", "replace-host"));
        add_spare(world, ZONE("d"));
        add_spare(world, ZONE("b"));
        run(world, 30);
        assert_null(world->successor);
        sim_patch(world->sim, "Kafka", "c", ANNOTATION("millrace.io/disabled-remedies", ""));
        assert_replaced_by(world, "h6");
}

static void a_spare_in_a_free_zone_serves_and_keeps_it(void **state) {
        World *world = *state;

        sim_patch(world->sim, "Host", "h4", ZONE("d"));
        power(world, false);
        assert_replaced_by(world, "h4");
        assert_string_equal(stored(world->sim, "Host", "h4", "status.zone"), "d");
}

/* --- crashes and clocks */

/* The first crashes come between the record and the step, and the others after each step on a host.
 */
static void a_crash_at_any_step_replaces_once(void **state _unused_) {
        for (size_t n = 0, n_early = 4;; n++) {
                _cleanup_(end) World world = {};
                begin(&world, 3, (Spec){COMBINED, .voters = 3});
                Sim *sim = world.sim;
                const unsigned life = sim->life;
                sim_patch(sim, "Host", "h4", "spec: {spareAfter: 3s}");
                world.after_sec = 3;
                power(&world, false);
                if (n >= n_early)
                        sim->crash_after = sim->n_actions + n - n_early + 1;
                for (int i = 0; i < 6000 && !*stored(sim, "Kafka", "c", "status.remedies"); i++)
                        sim_run(sim, 10 * SIM_MSEC);
                sim_run(sim, n * 100 * SIM_MSEC * (n < n_early));
                if (n < n_early)
                        sim_crash(sim);
                assert_replaced_by(&world, "h4");
                if (sim->life == life) {
                        assert_true(n > n_early + 3);
                        return;
                }
        }
}

static void a_new_daemon_begins_the_time_again(void **state) {
        World *world = *state;

        power(world, false);
        run(world, AFTER_SEC - 10);
        sim_crash(world->sim);
        world->off_usec = world->sim->now;
        assert_replaced_by(world, "h4");
}

static void a_jump_of_the_clock_neither_hastens_nor_delays_it(void **state _unused_) {
        for (int sign = -1; sign <= 1; sign += 2) {
                _cleanup_(end) World world = {};
                begin(&world, 3, (Spec){COMBINED, .voters = 3});
                power(&world, false);
                run(&world, 40);
                sim_clocks.daemon = sign * 7200;
                run(&world, AFTER_SEC);
                assert_non_null(world.successor);
                sim_clocks.daemon = 0;
                assert_replaced_by(&world, "h4");
        }
}

/* --- it does not act */

static void a_flapping_host_is_left_alone(void **state) {
        World *world = *state;

        for (int i = 0; i < 6; i++) {
                power(world, false);
                run(world, AFTER_SEC - 15);
                power(world, true);
                run(world, 20);
        }
        assert_null(world->successor);
        settle(world);
}

/* Its nodes then fail for a moment, which is no long death either. */
static void a_cut_link_is_left_alone(void **state) {
        World *world = *state;

        sim_machine_connect(world->sim, world->dead, true, false);
        assert_left_alone(world, "Kafka does not confirm that c-a-1 is gone");
        power(world, false);
        run(world, 60);
        power(world, true);
        assert_left_alone(world, NULL);
}

static void a_host_in_maintenance_is_left_alone(void **state) {
        World *world = *state;

        world->dead->is_maintained = true;
        sim_patch(world->sim, "Host", "h2", "spec: {maintenance: true}");
        run(world, 30);
        power(world, false);
        assert_left_alone(world, NULL);
}

static void a_refused_host_is_left_alone(void **state) {
        World *world = *state;

        world->dead->has_other_key = true;
        power(world, false);
        assert_left_alone(world, "it is not dead");
}

/* The quorum outlives both, so only their number keeps the spare back. */
static void two_dead_hosts_are_left_alone_until_one_returns(void **state _unused_) {
        _cleanup_(end) World world = {};

        begin(&world, 5, (Spec){COMBINED, .voters = 5});
        power(&world, false);
        sim_machine_power(world.sim, world.sim->machines[2], false);
        assert_left_alone(&world, "host h3 is offline too");
        sim_machine_power(world.sim, world.sim->machines[2], true);
        world.off_usec = world.sim->now;
        assert_replaced_by(&world, "h6");
}

static void the_only_copy_of_a_partition_keeps_its_host(void **state) {
        World *world = *state;

        sim_add_topic(world->sim, (SimTopic){"single", 3, 1, 1000});
        power(world, false);
        assert_left_alone(world, "is in sync on no other broker: single-");
}

static void a_pause_keeps_it_back(void **state) {
        World *world = *state;

        sim_patch(world->sim, "Kafka", "c", ANNOTATION("strimzi.io/pause-reconciliation", "true"));
        power(world, false);
        assert_left_alone(world, NULL);
        sim_patch(world->sim, "Kafka", "c", ANNOTATION("strimzi.io/pause-reconciliation", "false"));
        assert_replaced_by(world, "h4");
}

static void a_held_node_keeps_it_back_until_it_gives_up(void **state) {
        World *world = *state;

        sim_hold(world->sim, "c-a-1", "its disk is checked");
        power(world, false);
        run(world, 1200);
        assert_step_waits(world, "c-a-1 is held");
        assert_null(world->successor);
        assert_true(is_told(world->sim, "RemedyExhausted", "after 3 tries"));
        sim_release(world->sim, "c-a-1");
        assert_replaced_by(world, "h4");
}

/* The other cluster is paused. A new daemon does not know whose nodes the dead host has. */
static void another_cluster_on_the_host_must_agree(void **state) {
        World *world = *state;
        _cleanup_(mr_tree_freep) MrTree *seen = mr_tree_new_map();

        sim_apply(world->sim,
                  "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\n"
                  "metadata: {name: d, annotations: {strimzi.io/pause-reconciliation: 'true'}}\n"
                  "spec: {kafka: {version: 4.3.1, listeners: [{name: plain, port: 9092, "
                  "type: internal, tls: false}]}}\n");
        sim_host_observe_instance(world->sim, "c-a-1", seen);
        MrTree *other = mr_tree_set(mr_tree_get(world->dead->relics, "instances"), "d-a-0",
                                    mr_tree_copy(mr_tree_at(seen, 0)));
        mr_tree_set_string(mr_tree_get(other, "unit"), "owner", "Kafka/default/d");
        mr_tree_remove(mr_tree_get(other, "unit"), "volumes");
        sim_wire_signal(world->sim, world->dead);
        run(world, 60);
        assert_has(stored(world->sim, "Host", "h2", "status.nodes"), "d-a-0");
        power(world, false);
        for (int i = 0; i < 2; i++) {
                run(world, 2 * AFTER_SEC);
                assert_step_waits(world, "Kafka/default/d has nodes on h2 too");
                sim_crash(world->sim);
        }
        assert_null(world->successor);
}

/* --- with the other remedies */

static void a_host_dies_while_the_brokers_are_levelled(void **state _unused_) {
        _cleanup_(end) World world = {};

        begin(&world, 4, (Spec){SEPARATE, 3, 3});
        Sim *sim = world.sim;
        sim_patch(sim, "Host", "h4", ZONE("a"));
        sim_add_topic(sim, (SimTopic){"logs", 12, 3, INT64_C(400) << 20});
        apply_spec(sim, &(Spec){SEPARATE, 4, 3});
        sim_patch(sim, "Kafka", "c",
                  "spec: {cruiseControl: {config: {anomaly.detection.interval.ms: 60000}, "
                  "autoRebalance: [{mode: imbalance}]}}");
        for (int i = 0; i < 300 && sim_count_moving(sim) == 0; i++)
                run(&world, 1);
        assert_true(sim_count_moving(sim) > 0);
        power(&world, false);
        assert_replaced_by(&world, "h5");
        assert_int_equal(sim_count_moving(sim), 0);
        assert_int_equal(mr_tree_get_int(sim->replicas, "started", 0), 6);
}

#define WORLD_TEST(f) cmocka_unit_test_setup_teardown(f, set_up_world, tear_down_world)

int main(void) {
        static const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_spare_replaces_a_dead_host_of_each_shape),
                WORLD_TEST(the_fence_does_not_wait_for_a_roll),
                WORLD_TEST(a_spare_gets_no_new_node_and_no_drained_one),
                WORLD_TEST(the_zone_chooses_the_spare),
                WORLD_TEST(a_spare_in_a_free_zone_serves_and_keeps_it),
                WORLD_TEST(a_new_daemon_begins_the_time_again),
                cmocka_unit_test(a_jump_of_the_clock_neither_hastens_nor_delays_it),
                WORLD_TEST(a_flapping_host_is_left_alone),
                WORLD_TEST(a_cut_link_is_left_alone),
                WORLD_TEST(a_host_in_maintenance_is_left_alone),
                WORLD_TEST(a_refused_host_is_left_alone),
                cmocka_unit_test(two_dead_hosts_are_left_alone_until_one_returns),
                WORLD_TEST(the_only_copy_of_a_partition_keeps_its_host),
                WORLD_TEST(a_pause_keeps_it_back),
                WORLD_TEST(a_held_node_keeps_it_back_until_it_gives_up),
                WORLD_TEST(another_cluster_on_the_host_must_agree),
                cmocka_unit_test(a_host_dies_while_the_brokers_are_levelled),
                cmocka_unit_test(a_crash_at_any_step_replaces_once),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
