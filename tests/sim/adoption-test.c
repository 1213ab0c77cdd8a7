/* A KRaft cluster in a user's own units is adopted. world/messages/origins.c checks each step. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "sim/world/large.h"
#include "sim/world/messages/origins.h"
#include "slips/slips.h"

#define ASK(request) "set Kafka/c metadata.annotations[\"millrace.io/take-over\"]=\"" request "\""
#define OLD_METADATA 20

static int set_up(void **state) {
        Slip *slip = *state = mr_new(Slip, 1);

        *slip = slip_set_up_foreign(1);
        return 0;
}

static int tear_down(void **state) {
        Slip *slip = *state;
        const int r = slip->sim->violation ? -1 : 0;

        if (r < 0 || getenv("MILLRACE_SIM_SEED"))
                printf("%s", mr_buf_text(&slip->sim->trace));
        slip_done(slip);
        free(slip);
        return r;
}

static char *status_text(Sim *sim, const char *path) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        MrBuf text = {};

        mr_buf_puts(&text, "");
        if (mr_tree_find(status, path, false))
                mr_json_write(mr_tree_find(status, path, false), 0, &text);
        return mr_buf_take(&text);
}

static void assert_says(Sim *sim, const char *path, const char *part) {
        _cleanup_free_ char *text = status_text(sim, path);

        if (!strstr(text, part))
                fail_msg("status.%s lacks \"%s\": %s", path, part, text);
}

static int64_t metadata_level(const Sim *sim) {
        return mr_tree_get_int(sim->kafka->clusters.items[0]->features, "metadata.version", 0);
}

static void assert_runs(Sim *sim, size_t n_taken, size_t n_starts) {
        assert_int_equal(sim_origins_count(sim, "taken"), n_taken);
        assert_int_equal(sim->kafka->processes.n, 3 + n_starts);
        for (size_t i = 0; i < sim->n_nodes; i++)
                assert_true(sim_hosts_is_well(sim, sim->nodes[i]));
}

static void assert_released(Sim *sim, size_t n_starts) {
        assert_runs(sim, 0, n_starts);
        assert_int_equal(sim_origins_count(sim, "recorded"), 0);
        assert_int_equal(mr_tree_size(sim->claims) + mr_tree_size(sim->instances), 0);
        assert_int_equal(metadata_level(sim), OLD_METADATA);
}

static void each_node_restarts_once_and_the_days_begin_after_finish(void **state) {
        Slip *slip = *state;

        slip_play(slip, "revert");
        assert_says(slip->sim, "procedure.phase", "Adopted");
        assert_int_equal(metadata_level(slip->sim), OLD_METADATA);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(slip->sim, "Kafka", "c");
        assert_null(mr_tree_get(status, "upgrade"));
        slip_play(slip, ASK("finish"));
        assert_runs(slip->sim, 3, 3);
        assert_int_equal(sim_origins_count(slip->sim, "finished"), 3);
        assert_int_equal(metadata_level(slip->sim), OLD_METADATA);
        assert_says(slip->sim, "upgrade.undoUntil", "Z");
        /* The first file is applied again. */
        slip_play(slip, "revert; " ASK("undo"));
        assert_runs(slip->sim, 3, 3);
}

static void nothing_happens_without_start(void **state) {
        Slip *slip = *state;

        slip_play(slip, "set KafkaNodePool/dual & " ASK("finish") "; " ASK("undo"));
        assert_says(slip->sim, "conditions", "NotAdopted");
        assert_released(slip->sim, 0);
}

static void undo_after_one_node_restarts_only_that_node(void **state) {
        Slip *slip = *state;

        slip_adopt(slip, 1);
        slip_play(slip, ASK("undo"));
        assert_released(slip->sim, 2);
}

static void deleting_the_resource_hands_all_nodes_back(void **state) {
        Slip *slip = *state;

        slip_play(slip, "revert; delete Kafka/c");
        assert_released(slip->sim, 6);
        assert_false(sim_is_stored(slip->sim, "Kafka", "c"));
}

static void a_foreign_node_that_is_down_is_not_started_and_stops_the_adoption(void **state) {
        Slip *slip = *state;

        slip_adopt(slip, 1);
        slip_play(slip,
                  sim_origin_running(slip->sim, "c-dual-0") ? "down c-dual-0" : "down c-dual-1");
        sim_run(slip->sim, 900 * SIM_SEC);
        assert_int_equal(sim_origins_count(slip->sim, "taken"), 1);
        assert_says(slip->sim, "procedure.progress.message", "is not ready");
}

static void approve_first(Sim *sim) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        const MrTree *approval = mr_tree_at(mr_tree_get(status, "approvals"), 0);

        assert_true(sim_give_approval(sim, "Kafka", "c", mr_tree_get_string(approval, "token")) >=
                    0);
        sim_run(sim, 120 * SIM_SEC);
}

static void a_failed_node_goes_back_and_a_retry_needs_an_approval(void **state) {
        Slip *slip = *state;
        Sim *sim = slip->sim;

        sim->kafka->fails_own_units = true;
        slip_play(slip, "revert; daemon");
        assert_says(sim, "conditions", "AdoptionFailed");
        sim->kafka->fails_own_units = false;
        sim_run(sim, 900 * SIM_SEC);
        assert_runs(sim, 0, 1);
        approve_first(sim);
        assert_runs(sim, 3, 4);
}

static void a_node_that_catches_up_slowly_is_not_handed_back(void **state) {
        Slip *slip = *state;
        Sim *sim = slip->sim;

        slip_adopt(slip, 1);
        /* With this, the leader starves each follower that is out of sync. */
        sim->kafka->is_slow = true;
        mr_tree_set_string(sim_kafka_partition(sim, "orders", 0)->topic->config,
                           "leader.replication.throttled.replicas", "0:0,0:1,0:2");
        sim_run(sim, 900 * SIM_SEC);
        assert_says(sim, "procedure.progress.message", "if it gets no further, go back with");
        sim->kafka->is_slow = false;
        sim_run(sim, 120 * SIM_SEC);
        assert_runs(sim, 3, 3);
}

static void an_adoption_finishes_while_a_replica_lags(void **state) {
        Slip *slip = *state;

        slip_play(slip, "revert");
        for (size_t i = 0; i < slip->sim->n_nodes; i++)
                sim_kafka_lag(slip->sim, slip->sim->nodes[i]->instance, 3600 * SIM_SEC);
        slip_play(slip, "wait 70; " ASK("finish"));
        assert_says(slip->sim, "conditions", "not in sync");
        assert_int_equal(sim_origins_count(slip->sim, "finished"), 3);
}

static void an_upgrade_waits_for_finish_and_does_not_block_undo(void **state) {
        Slip *slip = *state;

        slip_play(slip, "revert; set Kafka/c spec.kafka.version=\"4.3.1\"");
        assert_runs(slip->sim, 3, 3);
        slip_play(slip, ASK("undo"));
        assert_released(slip->sim, 6);
}

static void scaling_waits_for_finish_and_does_not_block_undo(void **state) {
        Slip *slip = *state;

        slip_play(slip, "revert; " SLIP_ADD_POOL("\"broker\""));
        assert_runs(slip->sim, 3, 3);
        slip_play(slip, ASK("undo"));
        assert_released(slip->sim, 6);
}

/* The daemon crashes after each step of the host, and whenever the phase changes. */
static void run_with_crashes(Sim *sim, const char *request, const char *phases) {
        _cleanup_free_ char *last = status_text(sim, "procedure.phase"),
                            *patch = mr_strf("metadata: {annotations: {millrace.io/take-over: %s}}",
                                             request);
        _cleanup_buf_ MrBuf seen = {};

        sim_patch(sim, "Kafka", "c", patch);
        sim->cut_batch = true;
        for (int i = 0; i < 3000 && !sim->violation; i++) {
                sim->crash_after = sim->n_actions + 1;
                /* The first phase may have nothing to do. */
                sim_run(sim, (i < 40 ? 1 : 40) * SIM_MSEC);
                _cleanup_free_ char *phase = status_text(sim, "procedure.phase");
                if (mr_streq(phase, last))
                        continue;
                mr_buf_puts(&seen, phase);
                free(last);
                last = TAKE(phase);
                sim_crash(sim);
        }
        assert_string_equal(mr_buf_text(&seen), phases);
}

static void crashes_around_every_phase_cause_no_further_restart(void **state) {
        static const char forward[] = "\"Preparing\"\"Moving\"\"Settling\"\"Adopted\"";
        Slip *slip = *state;
        Sim *sim = slip->sim;

        slip_play(slip, "set KafkaNodePool/dual & " ASK("inspect"));
        sim->kafka->fails_own_units = true;
        run_with_crashes(sim, "start", "\"Preparing\"\"Moving\"\"Failed\"");
        run_with_crashes(sim, "undo", "\"Returning\"\"Releasing\"");
        assert_released(sim, 1);
        sim->kafka->fails_own_units = false;
        run_with_crashes(sim, "start", forward);
        run_with_crashes(sim, "undo", "\"Returning\"\"Releasing\"");
        assert_released(sim, 7);
        run_with_crashes(sim, "start", forward);
        run_with_crashes(sim, "finish", "\"Finishing\"");
        assert_runs(sim, 3, 10);
        assert_int_equal(sim_origins_count(sim, "finished"), 3);
}

static void a_node_on_an_unknown_host_counts_for_the_restart_rules(void **state) {
        Slip *slip = *state;

        slip_play(slip, "set KafkaNodePool/dual & set Kafka/c spec.inherited.nodes[2].service "
                        "spec.inherited.nodes[2].logDirs "
                        "spec.inherited.nodes[2].address=\"h1.example.com\"; " ASK("finish"));
        assert_runs(slip->sim, 2, 2);
        assert_int_equal(sim_origins_count(slip->sim, "finished"), 2);
        slip_play(slip, "down c-dual-2; restart c-dual-0");
        sim_run(slip->sim, 900 * SIM_SEC);
        assert_int_equal(slip->sim->kafka->processes.n, 5);
        sim_kafka_heal(slip->sim, "c-dual-2");
        sim_run(slip->sim, 120 * SIM_SEC);
        assert_runs(slip->sim, 2, 4);
}

static void a_shorter_retention_needs_one_approval_before_any_node_moves(void **state) {
        Slip *slip = *state;

        slip_play(slip, "set KafkaNodePool/dual & set Kafka/c spec.kafka.config");
        assert_runs(slip->sim, 0, 0);
        assert_says(slip->sim, "approvals", "older than 7 days are deleted (before: 30 days)");
        approve_first(slip->sim);
        assert_runs(slip->sim, 3, 3);
}

static void a_retention_that_is_shortened_midway_stops_the_adoption(void **state) {
        Slip *slip = *state;

        slip_adopt(slip, 1);
        slip_play(slip, "set Kafka/c spec.kafka.config");
        assert_int_equal(sim_origins_count(slip->sim, "taken"), 1);
        slip_play(slip, "revert");
        assert_int_equal(sim_origins_count(slip->sim, "taken"), 3);
}

/* The KafkaTopic of "orders" asks for 60 days, but the adoption holds that back. So the simulator
 * reports a loss if the crashed broker starts with one day. */
static void a_moved_broker_keeps_its_retention_until_the_approval(void **state) {
        Slip *slip = *state;

        slip_play(slip, "revert; set Kafka/c spec.kafka.config[\"log.retention.ms\"]=86400000; "
                        "crash c-dual-2; wait 120");
        assert_says(slip->sim, "approvals", "older than 1 day are deleted (before: 30 days)");
        assert_runs(slip->sim, 3, 4);
        slip_play(slip, ASK("undo"));
        assert_released(slip->sim, 7);
}

static void the_finish_waits_for_the_approval_of_a_shorter_retention(void **state) {
        Slip *slip = *state;

        slip_play(slip,
                  "revert; set Kafka/c spec.kafka.config[\"log.retention.ms\"]=86400000; " ASK(
                          "finish") "; wait 120");
        assert_says(slip->sim, "procedure.phase", "Adopted");
        assert_says(slip->sim, "conditions",
                    "does not finish yet: the spec changes log.retention.ms");
        approve_first(slip->sim);
        slip_play(slip, "wait 120");
        assert_int_equal(sim_origins_count(slip->sim, "finished"), 3);
}

static void a_shorter_retention_in_hours_takes_effect_after_the_approval(void **state) {
        Slip *slip = *state;

        slip_play(slip, "revert; set KafkaTopic/orders spec.config[\"retention.ms\"]; "
                        "set Kafka/c spec.kafka.config={\"log.retention.hours\":24}; wait 120");
        _cleanup_free_ char *before = sim_wishes_unmet(slip->sim);
        assert_non_null(before);
        approve_first(slip->sim);
        slip_play(slip, "wait 120");
        assert_null(sim_wishes_unmet(slip->sim));
}

static const char *adopted_directory(const Sim *sim) {
        return mr_tree_get_string(mr_tree_get(sim->claims, "data-c-dual-1"), "directory");
}

/* own-units.md says when the old directory may be deleted. */
static void start_empty_keeps_an_adopted_directory_and_delete_data_leaves_it(void **state) {
        Slip *slip = *state;

        slip_play(slip, "revert; " ASK("finish") "; wipe c-dual-1; renew c-dual-1");
        assert_true(sim_hosts_is_well(slip->sim, sim_node(slip->sim, "c-dual-1")));
        assert_string_equal(adopted_directory(slip->sim), "/srv/c-dual-1");
        slip_play(slip, "discard c-dual-1");
        assert_true(sim_hosts_is_well(slip->sim, sim_node(slip->sim, "c-dual-1")));
        assert_false(mr_streq(adopted_directory(slip->sim), "/srv/c-dual-1"));
}

static void an_undo_waits_until_a_removed_unit_is_restored(void **state) {
        Slip *slip = *state;

        slip_play(slip, "revert; vanish c-dual-2; undo");
        assert_runs(slip->sim, 3, 3);
        assert_says(slip->sim, "conditions", "c-dual-2.service is missing");
        slip_play(slip, "heal c-dual-2");
        assert_released(slip->sim, 6);
}

static void a_node_whose_unit_is_removed_is_not_taken(void **state) {
        Slip *slip = *state;
        Sim *sim = slip->sim;

        slip_adopt(slip, 1);
        sim_origin_vanish(sim, sim_origin_running(sim, "c-dual-0") ? "c-dual-0" : "c-dual-1");
        slip_play(slip, "wait 60");
        assert_runs(sim, 1, 1);
        assert_says(sim, "conditions", ".service is missing");
        slip_play(slip, "undo");
        assert_released(sim, 2);
}

static void a_failed_node_goes_back_although_the_unit_of_another_is_removed(void **state) {
        Slip *slip = *state;
        Sim *sim = slip->sim;

        slip_adopt(slip, 1);
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (!sim_origin_running(sim, sim->nodes[i]->instance))
                        sim_origin_vanish(sim, sim->nodes[i]->instance);
        sim->kafka->fails_own_units = true;
        sim_run(sim, 120 * SIM_SEC);
        assert_says(sim, "conditions", "AdoptionFailed");
        assert_runs(sim, 1, 2);
}

static void a_discard_waits_for_finish_and_keeps_no_node_down(void **state) {
        Slip *slip = *state;

        slip_play(slip, "revert; down c-dual-1; discard c-dual-1; heal c-dual-1; restart c-dual-1");
        assert_runs(slip->sim, 3, 5);
        assert_string_equal(adopted_directory(slip->sim), "/srv/c-dual-1");
        slip_play(slip, "finish");
        assert_false(mr_streq(adopted_directory(slip->sim), "/srv/c-dual-1"));
}

static void start_empty_ends_a_discard_that_waits_for_finish(void **state) {
        Slip *slip = *state;

        slip_play(slip, "revert; wipe c-dual-1; discard c-dual-1; renew c-dual-1; finish");
        assert_int_equal(sim_origins_count(slip->sim, "finished"), 3);
        assert_true(sim_hosts_is_well(slip->sim, sim_node(slip->sim, "c-dual-1")));
        assert_string_equal(adopted_directory(slip->sim), "/srv/c-dual-1");
}

static void a_lost_disk_is_replaced_during_an_adoption(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *slips = mr_json_parse(
                "[\"hosts-adopted; wipe c-dual-1; revert\","
                "\"hosts-adopted-dynamic; wipe c-dual-1; revert\","
                "\"hosts-adopted; down c-dual-1; down c-dual-2; wipe c-dual-2; heal c-dual-1; "
                "lose-data c-dual-2; revert\"]");

        assert_int_equal(slips_run(slips, (SlipOptions){1}), 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(each_node_restarts_once_and_the_days_begin_after_finish),
                TEST(nothing_happens_without_start),
                TEST(undo_after_one_node_restarts_only_that_node),
                TEST(deleting_the_resource_hands_all_nodes_back),
                TEST(a_foreign_node_that_is_down_is_not_started_and_stops_the_adoption),
                TEST(a_failed_node_goes_back_and_a_retry_needs_an_approval),
                TEST(a_node_that_catches_up_slowly_is_not_handed_back),
                TEST(an_adoption_finishes_while_a_replica_lags),
                TEST(an_upgrade_waits_for_finish_and_does_not_block_undo),
                TEST(scaling_waits_for_finish_and_does_not_block_undo),
                TEST(crashes_around_every_phase_cause_no_further_restart),
                TEST(a_node_on_an_unknown_host_counts_for_the_restart_rules),
                TEST(a_shorter_retention_needs_one_approval_before_any_node_moves),
                TEST(a_retention_that_is_shortened_midway_stops_the_adoption),
                TEST(a_moved_broker_keeps_its_retention_until_the_approval),
                TEST(the_finish_waits_for_the_approval_of_a_shorter_retention),
                TEST(a_shorter_retention_in_hours_takes_effect_after_the_approval),
                TEST(start_empty_keeps_an_adopted_directory_and_delete_data_leaves_it),
                TEST(an_undo_waits_until_a_removed_unit_is_restored),
                TEST(a_node_whose_unit_is_removed_is_not_taken),
                TEST(a_failed_node_goes_back_although_the_unit_of_another_is_removed),
                TEST(a_discard_waits_for_finish_and_keeps_no_node_down),
                TEST(start_empty_ends_a_discard_that_waits_for_finish),
                cmocka_unit_test(a_lost_disk_is_replaced_during_an_adoption),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
