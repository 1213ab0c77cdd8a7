/* An older host, an older launcher and a missing plugin: their nodes keep running, and the work
 * goes on when the cause has gone. */

#include "played.h"
#include "sim/world/millctl.h"

#define NEW_HEAP "set KafkaNodePool/dual spec.jvmOptions={\"-Xmx\":\"700m\"}"

static Slip set_up(const char *cluster) {
        return slip_set_up(cluster_named(cluster), 1);
}

static bool tree_says(MrTree *take_tree, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *tree = take_tree;
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(tree, 0, &text);
        return strstr(mr_buf_text(&text), words);
}

/* The start and the end of a process each raise it. */
static size_t count_changes(Sim *sim) {
        size_t n = 0;

        SIM_EACH (process, sim->kafka->processes)
                n += 1 + process->has_ended;
        return n;
}

static void set_protocol(Sim *sim, int64_t protocol) {
        for (size_t i = 1; i < sim->n_machines; i++)
                sim->machines[i]->protocol = protocol;
        sim_host_changed(sim);
        sim_run(sim, 60 * SIM_SEC);
}

/* As if that release had generated something else. */
static void come_from_earlier(Sim *sim) {
        for (size_t i = 0; i < sim->n_nodes; i++)
                mr_tree_set_string(sim->nodes[i]->running, "fingerprint", "0123abcd");
        CHECK(sim, store_remember(sim->store, "version", "0.8.0", NULL) >= 0);
}

static void an_upgrade_of_the_control_host_alone_restarts_nothing(void **state _unused_) {
        CLUSTER_EACH(name, "machines-dual", "machines-zookeeper") {
                _cleanup_slip_ slip = set_up(*name);
                Sim *sim = slip.sim;
                const size_t before = count_changes(sim);
                sim_stop(sim);
                for (size_t i = 1; i < sim->n_machines; i++)
                        sim->machines[i]->protocol = 6;
                come_from_earlier(sim);
                sim_start(sim);
                sim_run(sim, 120 * SIM_SEC);
                /* The next process no longer knows of the upgrade. */
                sim_crash(sim);
                sim_run(sim, 3600 * SIM_SEC);
                CHECK(sim, tree_says(sim_status(sim, "Host", "h2"), "\"Outdated\""));
                CHECK(sim, tree_says(sim_status(sim, "Host", "h2"), "'millctl host upgrade h2'"));
                CHECK(sim, sim_user_condition(sim, "Kafka", "c", "Ready"));
                set_protocol(sim, 7);
                CHECK(sim, sim_user_condition(sim, "Host", "h2", "Ready"));
                check_whole(sim);
                CHECK(sim, count_changes(sim) == before);
        }
}

static void a_roll_waits_for_an_outdated_host(void **state _unused_) {
        _cleanup_slip_ slip = set_up("machines-dual");
        Sim *sim = slip.sim;
        const size_t before = count_changes(sim);

        set_protocol(sim, 6);
        play(&slip, "machines-dual", NEW_HEAP "; wait 120");
        CHECK(sim, plan_says(sim, "run 'millctl host upgrade h"));
        CHECK(sim, count_changes(sim) == before);
        set_protocol(sim, 7);
        check_whole(sim);
        CHECK(sim, count_changes(sim) > before);
}

static void an_outdated_host_is_not_lost_and_gets_no_node(void **state _unused_) {
        _cleanup_slip_ slip = set_up("machines-dual");
        Sim *sim = slip.sim;
        const size_t before = count_changes(sim);
        _cleanup_buf_ MrBuf said = {};

        sim_machine_enrol(sim, sim_machine_add(sim));
        sim_run(sim, 30 * SIM_SEC);
        SimMachine *spare = sim->machines[sim->n_machines - 1];
        spare->protocol = 6;
        sim_host_changed(sim);
        sim_run(sim, 60 * SIM_SEC);
        _cleanup_free_ char *move = mr_strf("move c-dual-1 %s; wait 120", spare->name);
        slip_play(&slip, move);
        CHECK(sim, tree_says(sim_status(sim, "Kafka", "c"), "has an older millrace"));
        CHECK(sim, count_changes(sim) == before);

        set_protocol(sim, 6);
        CHECK(sim, sim_millctl(sim, NULL, "host replace h2 h3 --lose-data", &said) != 0);
        CHECK(sim, strstr(mr_buf_text(&said), "h2 is not lost"));
        sim_machine_replace(sim, sim->machines[1]);
        sim_run(sim, 120 * SIM_SEC);
        CHECK(sim, count_changes(sim) == before);
}

static void no_pod_changes_while_an_older_launcher_is_pinned(void **state _unused_) {
        CLUSTER_EACH(step, "upgrade r:5000/l:0.8.0", "upgrade r/l:v0.8.1-2@sha256:12") {
                _cleanup_slip_ slip = set_up("pods-dual");
                Sim *sim = slip.sim;
                const size_t before = count_changes(sim);
                play(&slip, "pods-dual", *step);
                CHECK(sim, tree_says(sim_status(sim, "Kafka", "c"), "MILLRACE_LAUNCHER_IMAGE"));
                play(&slip, "pods-dual", NEW_HEAP "; wait 120");
                CHECK(sim, count_changes(sim) == before);
                play(&slip, "pods-dual", "restart A; wait 120");
                CHECK(sim, count_changes(sim) == before);
                slip_play(&slip, "upgrade r/l:0.10.0");
                check_whole(sim);
                CHECK(sim, count_changes(sim) > before);
        }
}

/* `missing` is the name of a plugin, or NULL. */
static void restart_without(Sim *sim, const char *missing) {
        sim_stop(sim);
        registry_free(sim->registry);
        sim->registry = registry_new();
        for (size_t i = 0; i < sim->plugins.n; i++) {
                const MrPlugin *plugin = sim->plugins.items[i];
                if (plugin->operand && !mr_streq(plugin->name, missing))
                        assert_true(registry_add(sim->registry, plugin, NULL) >= 0);
        }
        sim_start(sim);
        sim_run(sim, 600 * SIM_SEC);
}

static void a_missing_plugin_removes_nothing(void **state _unused_) {
        CLUSTER_EACH(name, "hosts-zookeeper", "machines-zookeeper", "pods-zookeeper")
        CLUSTER_EACH(plugin, "kafka", "zookeeper") {
                _cleanup_slip_ slip = set_up(*name);
                Sim *sim = slip.sim;
                const size_t before = count_changes(sim);
                restart_without(sim, *plugin);
                CHECK(sim, count_changes(sim) == before);
                restart_without(sim, NULL);
                check_whole(sim);
                CHECK(sim, count_changes(sim) == before);
        }
}

static void a_plugin_that_returns_after_an_upgrade_restarts_nothing(void **state _unused_) {
        _cleanup_slip_ slip = set_up("hosts-dual");
        Sim *sim = slip.sim;
        const size_t before = count_changes(sim);

        come_from_earlier(sim);
        restart_without(sim, "kafka");
        restart_without(sim, "kafka");
        restart_without(sim, NULL);
        check_whole(sim);
        CHECK(sim, count_changes(sim) == before);
}

static void a_drain_ends_when_the_node_of_a_missing_plugin_is_stopped(void **state _unused_) {
        static const char advice[] = "systemctl stop kafka@c-dual-1.service";
        _cleanup_slip_ slip = set_up("machines-dual");
        Sim *sim = slip.sim;
        SimMachine *machine = sim_home_of(sim, "c-dual-1");

        restart_without(sim, "kafka");
        sim_machine_drain(sim, machine, true);
        sim_run(sim, 60 * SIM_SEC);
        CHECK(sim, !sim_user_condition(sim, "Host", machine->name, "Drained"));
        CHECK(sim, tree_says(sim_status(sim, "Host", machine->name), advice));
        CHECK(sim, tree_says(sim_user_ok_to_stop(sim, machine), advice));
        play(&slip, "machines-dual", "stop c-dual-1");
        CHECK(sim, sim_user_condition(sim, "Host", machine->name, "Drained"));
        CHECK(sim, sim_user_may_stop(sim, machine));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(an_upgrade_of_the_control_host_alone_restarts_nothing),
                cmocka_unit_test(a_roll_waits_for_an_outdated_host),
                cmocka_unit_test(an_outdated_host_is_not_lost_and_gets_no_node),
                cmocka_unit_test(no_pod_changes_while_an_older_launcher_is_pinned),
                cmocka_unit_test(a_missing_plugin_removes_nothing),
                cmocka_unit_test(a_plugin_that_returns_after_an_upgrade_restarts_nothing),
                cmocka_unit_test(a_drain_ends_when_the_node_of_a_missing_plugin_is_stopped),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
