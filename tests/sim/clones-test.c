/* Two daemons with one identity. One is the whole engine, and its rival is only the real fleet.
 * The machines follow hostd's real rule. Each daemon has a first machine of its own. */

#include "tenant-cluster.h"

#include "base/file.h"
#include "host/hostd/holder.h"
#include "several-hosts.h"
#include "sim/world/hold.h"
#include "sim/world/serial.h"

#include "sim/world/fleet.h"

#include "rhel-baremetal/fleet/fleet.h"
#include "rhel-baremetal/transport/link.h"

#define N_MACHINES 3
#define BRAIN "{\"id\": \"a\"}"
#define NAMES_RIVAL "another millraced with this identity, on "

typedef struct Hostd {
        HostHolder holder;
        MrTree *request; /* with which the holder answers a challenge; NULL: its link is dead */
        bool is_older, follows_successor;
        bool hides_from_rival, hides_from_engine;
} Hostd;

static struct {
        Hostd hostds[N_MACHINES];
        Fleet *fleet;
        MrTree *config; /* names the folder with the mark of a restore; may be NULL */
        bool is_observing, acts;
        size_t n_acts; /* its observations that succeeded */
        uint64_t n_lives;
} rival;

static int ask(Hostd *hostd, const MrTree *request) {
        const HostCaller caller = {mr_tree_get_string(request, "token"), sim_now->now};

        return host_holder_ask(&hostd->holder, caller, mr_tree_get(request, "brain"), request,
                               NULL);
}

static int hold(const Contender *process, const SimMachine *machine, MrTree **ret_other) {
        _cleanup_(mr_tree_freep) MrTree *request = tree_of("{brain: " BRAIN "}");
        Hostd *hostd = &rival.hostds[machine->index];

        if (process->userdata == &rival ? hostd->hides_from_rival : hostd->hides_from_engine)
                return -EAGAIN;
        mr_tree_set_string(request, "token", process->token);
        mr_tree_set_string(request, "name", process->userdata == &rival ? "rival" : "engine");
        mr_tree_set_int(request, "started", process->started);
        mr_tree_set_bool(request, "yields", process->yields || process->is_restored);
        const int r = machine->index == 0 || hostd->is_older || hostd->follows_successor
                              ? 0
                              : ask(hostd, request);
        assert_true(r >= 0);
        if (r > 0) {
                *ret_other = mr_tree_copy(hostd->holder.daemon);
                assert_true(!hostd->request || ask(hostd, hostd->request) == 0);
        }
        if (r > 0 || process->yields || process->is_restored)
                return LINK_NOT_HELD;
        mr_tree_free(hostd->request);
        hostd->request = TAKE(request);
        return hostd->follows_successor ? -EOWNERDEAD : 0;
}

static const char *holder_of(size_t i) {
        return mr_tree_get_string(rival.hostds[i].holder.daemon, "name") ?: "nobody";
}

/* After a power cut, the connections linger. */
static void end_links(const char *name, bool is_power_cut) {
        for (size_t i = 0; i < N_MACHINES; i++) {
                if (!mr_streq(holder_of(i), name))
                        continue;
                rival.hostds[i].request = mr_tree_free(rival.hostds[i].request);
                if (!is_power_cut)
                        host_holder_drop(&rival.hostds[i].holder);
        }
}

/* --- the rival */

static void rival_observed(void *userdata _unused_, int r, const MrError *err _unused_,
                           MrObservation *observation) {
        rival.is_observing = false;
        rival.acts = r >= 0;
        rival.n_acts += rival.acts;
        if (r >= 0)
                mr_observation_done(observation);
}

static void rival_changed(void *userdata _unused_, const char *ns _unused_,
                          const char *name _unused_) {
}

static void rival_observe(Sim *sim, void *data _unused_) {
        if (sim->is_ending)
                return;
        sim_at(sim, SIM_SEC / 2, rival_observe, NULL);
        if (!rival.fleet || rival.is_observing)
                return;
        rival.is_observing = fleet_observe(rival.fleet, rival_observed, NULL, NULL) >= 0;
        rival.acts &= rival.is_observing;
}

static void rival_start(Sim *sim) {
        _cleanup_(mr_tree_freep) MrTree *hosts = mr_tree_new_list();
        struct Wire *wires[N_MACHINES];

        for (size_t i = 0; i < N_MACHINES; i++) {
                _cleanup_free_ char *text =
                        mr_strf("{metadata: {name: %s}, spec: {machineId: '%s', hostKey: k%zu}}",
                                sim->machines[i]->name, sim->machines[i]->id, i);
                mr_tree_append(hosts, tree_of(text));
                wires[i] = sim->machines[i]->wire;
        }
        rival.fleet = fleet_new(&(MrPlatformArgs){
                .config = rival.config, .changed = rival_changed, .userdata = &rival});
        fleet_set_machines(rival.fleet, hosts);
        for (size_t i = 0; i < N_MACHINES; i++)
                sim->machines[i]->wire = wires[i];
        if (rival.n_lives++ == 0)
                rival_observe(sim, NULL);
}

static char *mark_path(void) {
        return mr_strf("%s/restored", mr_tree_get_string(rival.config, "brain"));
}

static void rival_restore(Sim *sim) {
        char folder[] = "/tmp/clones-test-XXXXXX";

        assert_non_null(mkdtemp(folder));
        rival.config = mr_tree_new_map();
        mr_tree_set_string(rival.config, "brain", folder);
        _cleanup_free_ char *mark = mark_path();
        assert_int_equal(write_file_atomic(mark, "1\n", 2, 0600, NULL), 0);
        rival_start(sim);
}

static void rival_stop(bool is_power_cut) {
        rival.fleet = fleet_free(rival.fleet);
        rival.is_observing = rival.acts = false;
        end_links("rival", is_power_cut);
}

/* --- the engine */

static void stop(Sim *sim, bool is_power_cut) {
        sim_stop(sim);
        end_links("engine", is_power_cut);
}

static void run_sec(Sim *sim, uint64_t sec) {
        sim_run(sim, sec * SIM_SEC);
}

static bool acts(const Sim *sim) {
        return !observer_trouble(sim->engine->observer);
}

static bool status_says(Sim *sim, const char *kind, const char *name, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, kind, name);
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(status, 0, &text);
        return strstr(text.data, words);
}

/* The engine gets work for Kafka and for the hosts, and does none of it. */
static void assert_writes_nothing(Sim *sim) {
        const size_t n_actions = sim->n_actions, n_changes = sim->n_entity_changes;
        const int64_t own = *sim_serial(sim->machines[0]), other = *sim_serial(sim->machines[1]);

        put(sim, TOPIC, "t", "partitions: 1, replicas: 1");
        apply_spec(sim, &(Spec){.shape = COMBINED, .voters = 3, .heap = 1});
        sim->has_cause_to_restart = true;
        run_sec(sim, 120);
        assert_int_equal(sim->n_actions, n_actions);
        assert_int_equal(sim->n_entity_changes, n_changes);
        assert_int_equal(*sim_serial(sim->machines[0]), own);
        assert_int_equal(*sim_serial(sim->machines[1]), other);
}

static void start_as_second(Sim *sim) {
        stop(sim, false);
        rival_start(sim);
        run_sec(sim, 2);
        sim_start(sim);
}

static int begin(void **state) {
        Sim *sim = *state = sim_new(7);

        memset(&rival, 0, sizeof(rival));
        sim_hold_machine = hold;
        start_hosts(sim, N_MACHINES, false);
        apply_spec(sim, &(Spec){.shape = COMBINED, .voters = 3});
        return sim_settle(sim, 300) ? 0 : -1;
}

static int end(void **state) {
        fleet_free(rival.fleet);
        if (rival.config) {
                _cleanup_free_ char *mark = mark_path();
                (void) unlink(mark);
                (void) rmdir(mr_tree_get_string(rival.config, "brain"));
                mr_tree_free(rival.config);
        }
        for (size_t i = 0; i < N_MACHINES; i++) {
                host_holder_drop(&rival.hostds[i].holder);
                mr_tree_free(rival.hostds[i].request);
        }
        assert_well(*state);
        sim_free(*state);
        return 0;
}

/* --- the tests */

static void the_second_daemon_writes_nothing_and_names_the_first(void **state) {
        Sim *sim = *state;

        start_as_second(sim);
        assert_writes_nothing(sim);
        assert_true(status_says(sim, "Kafka", "c", NAMES_RIVAL "rival"));
        assert_true(status_says(sim, "Host", sim->machines[1]->name, "shut that one down"));
        assert_true(rival.acts);
}

static void a_takeover_with_an_older_state_opens_the_review(void **state) {
        Sim *sim = *state;
        _cleanup_(mr_tree_freep) MrTree *review = NULL;

        start_as_second(sim);
        assert_writes_nothing(sim);
        *sim_serial(sim->machines[1]) += 5;
        const size_t n_changes = sim->n_entity_changes;
        rival_stop(true);
        run_sec(sim, 20);
        assert_true(acts(sim));
        run_sec(sim, 60);
        assert_int_equal(sim_review(sim, NULL, &review), 0);
        assert_true(mr_tree_get_bool(review, "wentBack", false));
        assert_int_equal(sim->n_entity_changes, n_changes);
        assert_false(status_says(sim, "Kafka", "c", NAMES_RIVAL));
}

static void restarts_of_the_winner_and_of_hostd_hand_nothing_over(void **state) {
        Sim *sim = *state;

        rival_start(sim);
        for (uint64_t i = 0; i < 8; i++) {
                sim_run(sim, 15 * SIM_SEC + i * SIM_SEC / 4);
                stop(sim, false);
                run_sec(sim, 3);
                sim_start(sim);
                run_sec(sim, 1);
                assert_true(acts(sim));
                run_sec(sim, 15);
                end_links("engine", false);
                run_sec(sim, 3);
                sim_kick(sim);
        }
        assert_int_equal(rival.n_acts, 0);
}

static void a_power_cut_raises_no_alarm(void **state) {
        Sim *sim = *state;

        stop(sim, true);
        sim_start(sim);
        for (int i = 0; i < 80 && !acts(sim); i++) {
                assert_null(observer_error(sim->engine->observer));
                sim_run(sim, SIM_SEC / 4);
        }
        assert_true(acts(sim));
        run_sec(sim, 2);
        assert_string_equal(holder_of(1), "engine");
        assert_string_equal(holder_of(2), "engine");
}

static void split_hosts(Sim *sim, bool is_engine_first) {
        stop(sim, false);
        rival.hostds[1].hides_from_rival = rival.hostds[2].hides_from_engine = true;
        for (int turn = 0; turn < 2; turn++) {
                if (is_engine_first == (turn == 0))
                        sim_start(sim);
                else
                        rival_start(sim);
                run_sec(sim, 5);
        }
        assert_true(acts(sim) && rival.acts);
        rival.hostds[1].hides_from_rival = rival.hostds[2].hides_from_engine = false;
        run_sec(sim, 20);
        for (int i = 0; i < 60; i++, run_sec(sim, 1)) {
                assert_int_equal(acts(sim), is_engine_first);
                assert_int_equal(rival.acts, !is_engine_first);
        }
        assert_string_equal(holder_of(1), is_engine_first ? "engine" : "rival");
        assert_string_equal(holder_of(2), holder_of(1));
}

static void the_earlier_daemon_gets_all_of_split_hosts(void **state) {
        split_hosts(*state, true);
}

static void the_later_daemon_frees_its_part_and_stops_writing(void **state) {
        split_hosts(*state, false);
        assert_writes_nothing(*state);
}

static void daemons_that_start_together_agree_on_one(void **state) {
        Sim *sim = *state;

        for (int i = 0; i < 12; i++) {
                stop(sim, false);
                rival_stop(false);
                rival_start(sim);
                sim_run(sim, SIM_SEC / 2 - sim->now % (SIM_SEC / 2));
                rival.hostds[1 + i % 2].hides_from_rival = true;
                rival.hostds[2 - i % 2].hides_from_engine = true;
                sim_start(sim);
                sim_run(sim, SIM_SEC * 3 / 4);
                rival.hostds[1 + i % 2].hides_from_rival = false;
                rival.hostds[2 - i % 2].hides_from_engine = false;
                run_sec(sim, 10);
                assert_true(acts(sim) != rival.acts);
                assert_string_equal(holder_of(1), acts(sim) ? "engine" : "rival");
                assert_string_equal(holder_of(2), holder_of(1));
        }
}

static void offline_and_older_hosts_block_nothing(void **state) {
        Sim *sim = *state;

        rival.hostds[1].is_older = true;
        start_as_second(sim);
        run_sec(sim, 10);
        assert_false(acts(sim));
        rival.hostds[2].hides_from_engine = true;
        run_sec(sim, 20);
        assert_true(acts(sim));
        rival.hostds[1].hides_from_engine = true;
        stop(sim, false);
        sim_start(sim);
        run_sec(sim, 20);
        assert_true(acts(sim));
}

/* Kafka may answer although no sshd does. */
static void a_refused_daemon_stays_so_while_no_host_answers(void **state) {
        Sim *sim = *state;

        start_as_second(sim);
        run_sec(sim, 10);
        sim_machine_connect(sim, sim->machines[1], true, false);
        sim_machine_connect(sim, sim->machines[2], true, false);
        assert_writes_nothing(sim);
        assert_true(status_says(sim, "Kafka", "c", "restart this millraced if the other is gone"));
}

static void a_clone_whose_logins_are_slow_waits_for_them(void **state) {
        Sim *sim = *state;

        rival.hostds[1].hides_from_engine = rival.hostds[2].hides_from_engine = true;
        start_as_second(sim);
        run_sec(sim, 10);
        assert_int_equal(observer_seen(sim->engine->observer), 0);
        rival.hostds[2].hides_from_engine = false;
        assert_writes_nothing(sim);
}

static void a_daemon_of_an_older_term_writes_nothing(void **state) {
        Sim *sim = *state;

        rival.hostds[2].follows_successor = true;
        sim_kick(sim);
        run_sec(sim, 1);
        assert_writes_nothing(sim);
        assert_true(status_says(sim, "Host", sim->machines[0]->name, "it is left alone"));
        assert_int_equal(engine_health(sim->engine, true, NULL), -EOWNERDEAD);
}

static void a_drill_gets_no_host_even_when_the_control_host_reboots(void **state) {
        Sim *sim = *state;

        rival_restore(sim);
        run_sec(sim, 60);
        assert_true(acts(sim));
        stop(sim, true);
        run_sec(sim, 60);
        rival_stop(false);
        rival_start(sim);
        run_sec(sim, 60);
        sim_start(sim);
        run_sec(sim, 20);
        assert_true(acts(sim));
        assert_int_equal(rival.n_acts, 0);
}

static void a_drill_waits_until_a_host_answers(void **state) {
        Sim *sim = *state;

        for (size_t i = 0; i < N_MACHINES; i++)
                rival.hostds[i].hides_from_rival = true;
        rival_restore(sim);
        run_sec(sim, 120);
        rival.hostds[0].hides_from_rival = rival.hostds[2].hides_from_rival = false;
        run_sec(sim, 60);
        assert_int_equal(rival.n_acts, 0);
}

static void a_restore_after_a_power_cut_takes_over_for_good(void **state) {
        Sim *sim = *state;

        stop(sim, true);
        rival.hostds[2].hides_from_rival = true;
        rival_restore(sim);
        run_sec(sim, 20);
        assert_true(rival.acts);
        assert_string_equal(holder_of(1), "rival");
        rival_stop(false);
        rival_start(sim);
        run_sec(sim, 2);
        assert_true(rival.acts);
        rival_stop(false);
        sim_start(sim);
}

#define CLONE_TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void) {
        const struct CMUnitTest tests[] = {
                CLONE_TEST(the_second_daemon_writes_nothing_and_names_the_first),
                CLONE_TEST(a_takeover_with_an_older_state_opens_the_review),
                CLONE_TEST(restarts_of_the_winner_and_of_hostd_hand_nothing_over),
                CLONE_TEST(a_power_cut_raises_no_alarm),
                CLONE_TEST(the_earlier_daemon_gets_all_of_split_hosts),
                CLONE_TEST(the_later_daemon_frees_its_part_and_stops_writing),
                CLONE_TEST(daemons_that_start_together_agree_on_one),
                CLONE_TEST(offline_and_older_hosts_block_nothing),
                CLONE_TEST(a_refused_daemon_stays_so_while_no_host_answers),
                CLONE_TEST(a_clone_whose_logins_are_slow_waits_for_them),
                CLONE_TEST(a_daemon_of_an_older_term_writes_nothing),
                CLONE_TEST(a_drill_gets_no_host_even_when_the_control_host_reboots),
                CLONE_TEST(a_drill_waits_until_a_host_answers),
                CLONE_TEST(a_restore_after_a_power_cut_takes_over_for_good),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
