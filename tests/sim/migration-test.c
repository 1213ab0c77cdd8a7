/* A cluster leaves ZooKeeper, or returns to it. world/migration.c checks the order of the steps. */

#include "approvals.h"
#include "sim/world/migration.h"
#include "small-cluster.h"

#define STORAGE "storage: {type: persistent-claim, size: 1Gi}"
#define POOL(name, role, rest)                                                                     \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaNodePool\nmetadata: {name: " name        \
        ", labels: {strimzi.io/cluster: c}}\nspec: {roles: [" role "], " rest "}\n"
#define BROKERS POOL("kafka", "broker", "replicas: 2, " STORAGE)
#define CONTROLLERS(n) POOL("controller", "controller", "replicas: " n ", " STORAGE)
#define ASK(value) "metadata: {annotations: {strimzi.io/kraft: " value "}}"
#define TICK (50 * SIM_MSEC)

static Sim *cluster(uint64_t seed, const char *controllers) {
        Sim *sim = sim_new(seed);

        sim->start_usec = 600 * SIM_MSEC;
        sim->catch_up_usec = 200 * SIM_MSEC;
        sim_migration_init(sim);
        sim_start(sim);
        sim_apply(sim, SPEC("512m"));
        assert_true(sim_settle(sim, 300));
        sim_apply(sim, BROKERS);
        sim_apply(sim, controllers);
        return sim;
}

static int with_pools(void **state) {
        *state = cluster(7, CONTROLLERS("1"));
        return 0;
}

static void patch(Sim *sim, const char *yaml) {
        sim_patch(sim, "Kafka", "c", yaml);
}

static char *plan_text(Sim *sim) {
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", "c");
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(plan, 0, &text);
        return mr_strdup(mr_buf_text(&text));
}

/* A phase of the procedure, or a state. */
static bool is_in(Sim *sim, const char *name) {
        return mr_streq(condition(sim, "procedure.phase"), name) ||
               mr_streq(condition(sim, "kafkaMetadataState"), name);
}

/* `mishap` happens once as each phase begins, and once within it. It may be NULL. */
static void reach_despite(Sim *sim, const char *name, void (*mishap)(Sim *sim)) {
        _cleanup_(mr_tree_freep) MrTree *seen = mr_tree_new_map();
        uint64_t again = UINT64_MAX;

        for (uint64_t i = 0; i < 12000 && !sim->violation && !is_in(sim, name); i++) {
                bool is_new = !mr_tree_get(seen, condition(sim, "procedure.phase"));
                mr_tree_set(seen, condition(sim, "procedure.phase"), NULL);
                again = is_new ? i + 1 + sim_random(sim, 30) : again;
                if (mishap && (is_new || i == again))
                        mishap(sim);
                sim_run(sim, TICK);
        }
        if (!sim->violation && is_in(sim, name))
                return;
        printf("%s%s\n", mr_buf_text(&sim->trace), plan_text(sim));
        fail_msg("seed %d: not in %s: %s", (int) sim->seed, name,
                 sim->violation ?: condition(sim, "procedure.phase"));
}

static void reach(Sim *sim, const char *yaml, const char *name) {
        patch(sim, yaml);
        reach_despite(sim, name, NULL);
}

static int pids(const Sim *sim) {
        int sum = 0;

        for (size_t i = 0; i < sim->n_nodes; i++)
                sum += sim->nodes[i]->pid;
        return sum;
}

/* No node starts or stops, and the plan says why. */
static void assert_waits(Sim *sim, const char *words) {
        int before = pids(sim);

        sim_run(sim, 20 * SIM_SEC);
        assert_well(sim);
        _cleanup_free_ char *text = plan_text(sim);
        if (!strstr(text, words))
                fail_msg("no \"%s\" in %s", words, text);
        assert_int_equal(pids(sim), before);
}

static void set_status(Sim *sim, MrTree *take_status) {
        sim_stop(sim);
        assert_true(store_update_status(sim->store, "Kafka", "default", "c", take_status, 0,
                                        NULL) >= 0);
        mr_tree_free(take_status);
        sim_start(sim);
}

static void drop_from_status(Sim *sim, const char *key) {
        MrTree *status = sim_status(sim, "Kafka", "c");

        mr_tree_remove(status, key);
        set_status(sim, status);
}

static void lose_record(Sim *sim) {
        drop_from_status(sim, "procedure");
}

static void assert_settled(Sim *sim, const char *state) {
        reach_despite(sim, state, NULL);
        assert_true(sim_settle(sim, 300));
        sim_check_settled(sim);
        assert_well(sim);
        assert_string_equal(condition(sim, "procedure.phase"), "");
        assert_true(!sim_node(sim, "c-zookeeper-0") == mr_streq(state, "KRaft"));
        assert_true(!sim_node(sim, "c-controller-2") == mr_streq(state, "ZooKeeper"));
        assert_non_null(mr_tree_get(sim->claims, "data-c-zookeeper-0"));
}

static void migrate(Sim *sim) {
        reach(sim, ASK("migration"), "KRaftPostMigration");
        reach(sim, ASK("enabled"), "KRaft");
}

static void there_and_back_and_there(Sim *sim, void (*mishap)(Sim *sim)) {
        static const MrPair legs[] = {
                {ASK("migration"), "KRaftPostMigration"},
                {ASK("rollback"), "RevertingBrokers"},
                {ASK("disabled"), "ZooKeeper"},
                {ASK("migration"), "KRaftPostMigration"},
                {ASK("enabled"), "KRaft"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(legs); i++) {
                patch(sim, legs[i].key);
                reach_despite(sim, legs[i].value, mishap);
        }
        assert_settled(sim, "KRaft");
}

static void the_annotations_lead_through_the_states_of_strimzi(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster(1, CONTROLLERS("3"));

        assert_waits(sim, "run only with the annotation");
        reach(sim, ASK("migration"), "KRaftMigration");
        reach(sim, ASK("migration"), "KRaftDualWriting");
        reach(sim, ASK("migration"), "KRaftPostMigration");
        patch(sim, ASK("disabled"));
        assert_waits(sim, "cannot be undone");
        reach(sim, ASK("rollback"), "KRaftDualWriting");
        sim_run(sim, 5 * SIM_SEC);
        sim_delete(sim, "KafkaNodePool", "controller");
        assert_waits(sim, "to disabled");
        patch(sim, ASK("disabled"));
        assert_settled(sim, "ZooKeeper");
        assert_int_equal(sim->n_data_removed, 3);
        sim_apply(sim, CONTROLLERS("3"));
        reach(sim, ASK("migration"), "KRaftPostMigration");
        reach(sim, ASK("enabled"), "PreKRaft");
        patch(sim, ASK("rollback"));
        reach_despite(sim, "RemovingZooKeeper", NULL);
        patch(sim, ASK("enabled"));
        assert_settled(sim, "KRaft");
}

static void a_migration_survives_crashes_in_every_phase(void **state) {
        there_and_back_and_there(*state, sim_crash);
}

static void a_migration_survives_the_loss_of_its_record_in_every_phase(void **state) {
        there_and_back_and_there(*state, lose_record);
}

static void a_controller_restarts_until_it_has_registered(void **state) {
        Sim *sim = *state;

        mr_tree_set_int(sim->migration, "timeouts", 2);
        reach(sim, ASK("migration"), "CopyingMetadata");
        sim_run(sim, 60 * SIM_SEC);
        assert_waits(sim, "c-controller-2 has not registered");
        reach_despite(sim, "KRaftPostMigration", NULL);
}

static void registered_controllers_keep_running_beside_one_that_is_not(void **state _unused_) {
        static const char *const names[] = {"c-controller-2", "c-controller-3", "c-controller-4"};
        _cleanup_(sim_freep) Sim *sim = cluster(1, CONTROLLERS("3"));
        int before[MR_ELEMENTS(names)], n_restarted = 0;

        mr_tree_set_int(sim->migration, "timeouts", 1);
        reach(sim, ASK("migration"), "CopyingMetadata");
        for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                before[i] = sim_node(sim, names[i])->pid;
        reach_despite(sim, "KRaftPostMigration", NULL);
        for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                n_restarted += sim_node(sim, names[i])->pid != before[i];
        assert_int_equal(n_restarted, 1);
}

static void every_phase_before_the_approval_can_be_cancelled(void **state) {
        static const char *const phases[] = {"Checking", "StartingControllers", "CopyingMetadata",
                                             "SwitchingBrokers", "AwaitingApproval"};
        Sim *sim = *state;

        for (size_t i = 0; i < MR_ELEMENTS(phases); i++) {
                patch(sim, "metadata: {annotations: {millrace.io/procedure: null}}");
                reach(sim, ASK("migration"), phases[i]);
                sim_run(sim, i * 300 * SIM_MSEC);
                patch(sim, "metadata: {annotations: {millrace.io/procedure: cancel}}");
                assert_settled(sim, "ZooKeeper");
                assert_int_equal(mr_tree_size(mr_tree_get(sim->migration, "znodes")), 1);
        }
}

static void a_restored_status_does_not_bring_zookeeper_back(void **state) {
        reach(*state, ASK("migration"), "CopyingMetadata");
        MrTree *old = sim_status(*state, "Kafka", "c");

        migrate(*state);
        patch(*state, ASK("migration"));
        set_status(*state, old);
        assert_settled(*state, "KRaft");
}

static void an_old_spec_is_refused_even_after_a_deletion(void **state) {
        Sim *sim = *state;

        migrate(sim);
        patch(sim, ASK("null"));
        assert_waits(sim, "cannot go back");
        sim->in_deletion = true;
        sim_delete(sim, "Kafka", "c");
        sim_run(sim, 60 * SIM_SEC);
        assert_int_equal(sim->n_nodes, 0);
        sim->in_deletion = false;
        sim_apply(sim, SPEC("512m"));
        assert_waits(sim, "has migrated to KRaft");
        patch(sim, "spec: {zookeeper: null, kafka: {version: null}}");
        sim_apply(sim, BROKERS "---\n" CONTROLLERS("1"));
        assert_waits(sim, "set the version that it last ran to stay");
        patch(sim, "spec: {kafka: {version: 3.9.1}}");
        assert_settled(sim, "KRaft");
}

static void a_spec_without_a_version_does_not_upgrade_a_migrated_cluster(void **state) {
        Sim *sim = *state;

        migrate(sim);
        patch(sim, "spec: {zookeeper: null, kafka: {version: null}}");
        assert_true(sim_settle(sim, 300));
        sim_crash(sim);
        assert_true(sim_settle(sim, 300));
        assert_string_equal(condition(sim, "kafkaVersion"), "3.9.1");
        assert_int_equal(mr_tree_size(sim->instances), 3);
        for (size_t i = 0; i < mr_tree_size(sim->instances); i++)
                assert_string_equal(
                        mr_tree_get_string(mr_tree_get(mr_tree_at(sim->instances, i), "unit"),
                                           "version"),
                        "3.9.1");
}

static void a_migration_without_its_pools_asks_for_them(void **state) {
        reach(*state, ASK("migration"), "KRaftPostMigration");
        sim_delete(*state, "KafkaNodePool", "controller");
        sim_delete(*state, "KafkaNodePool", "kafka");
        assert_waits(*state, "its node pools are missing");
}

static void a_migrated_broker_does_not_start_on_a_vanished_disk(void **state) {
        migrate(*state);
        sim_node_down(*state, sim_node(*state, "c-kafka-1"), SIM_FAILED);
        sim_lose_disk(*state, "data-c-kafka-1", true);
        assert_waits(*state, "has lost its data");
}

static void a_missing_topic_stops_the_migration_until_the_user_accepts_that(void **state) {
        Sim *sim = *state;
        MrTree *topics = mr_tree_get(sim->migration, "topics");

        reach(sim, ASK("migration"), "SwitchingBrokers");
        mr_tree_remove(topics, "orders");
        mr_tree_set_string(topics, "new", "1");
        patch(sim, ASK("enabled"));
        sim_run(sim, 20 * SIM_SEC);
        assert_waits(sim, "step: topic orders is missing; if");
        _cleanup_free_ char *text = plan_text(sim);
        _cleanup_free_ char *yaml =
                mr_strf("metadata: {annotations: {millrace.io/accept-metadata: %.8s}}",
                        strrchr(text, '=') + 1);
        reach(sim, yaml, "KRaft");
}

static void an_approval_lets_a_migration_go_on_without_a_topic(void **state) {
        Sim *sim = *state;

        reach(sim, ASK("migration"), "SwitchingBrokers");
        mr_tree_remove(mr_tree_get(sim->migration, "topics"), "orders");
        sim_run(sim, 20 * SIM_SEC);
        assert_true(sim_approve(sim, "Kafka", "c", "MetadataDiffers"));
        reach(sim, ASK("enabled"), "KRaft");
}

static void a_topic_that_millrace_deletes_does_not_stop_a_migration(void **state) {
        Sim *sim = *state;

        sim_apply(sim, "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata: {name: "
                       "orders, labels: {strimzi.io/cluster: c}}\nspec: {replicas: 1}\n");
        reach(sim, ASK("migration"), "CopyingMetadata");
        assert_non_null(sim_entity(sim, "Topic", "orders"));
        sim_delete(sim, "KafkaTopic", "orders");
        for (int i = 0; i < 1000 && sim_entity(sim, "Topic", "orders"); i++)
                sim_run(sim, TICK);
        assert_null(sim_entity(sim, "Topic", "orders"));
        mr_tree_remove(mr_tree_get(sim->migration, "topics"), "orders");
        reach_despite(sim, "KRaftPostMigration", NULL);
}

static MrTree *add_topics(Sim *sim, const char *suffix) {
        MrTree *topics = mr_tree_get(sim->migration, "topics");

        for (int i = 0; i < 600; i++) {
                _cleanup_free_ char *name = mr_strf("t%d%s", i, suffix);
                mr_tree_set_string(topics, name, "1");
        }
        return topics;
}

static void among_many_topics_only_those_that_a_step_lost_are_named(void **state) {
        Sim *sim = *state;
        MrTree *topics = add_topics(sim, "");

        reach(sim, ASK("migration"), "CopyingMetadata");
        (void) add_topics(sim, "-new");
        reach_despite(sim, "SwitchingBrokers", NULL);
        mr_tree_set_string(topics, "t7", "2");
        mr_tree_remove(topics, "t599-new");
        sim_run(sim, 20 * SIM_SEC);
        _cleanup_free_ char *token = mr_strdup(condition(sim, "approvals[0].token"));
        mr_tree_remove(topics, "t8");
        sim_crash(sim);
        assert_waits(sim, "step: topic t599-new is missing, topic t7 has changed; if");
        assert_true(sim_give_approval(sim, "Kafka", "c", token) >= 0);
        reach_despite(sim, "AwaitingApproval", NULL);
}

/* Records of 0.4 have such groups from 500 topics on. */
static void names_that_are_too_large_for_a_status_are_compared_in_groups(void **state) {
        Sim *sim = *state;
        _cleanup_free_ char *suffix = mr_strf("%1000d", 0);
        MrTree *topics = add_topics(sim, suffix);

        reach(sim, ASK("migration"), "CopyingMetadata");
        mr_tree_set_string(topics, "orders", "changed");
        sim_run(sim, 20 * SIM_SEC);
        assert_waits(sim, "topic in group #");
        assert_true(sim_approve(sim, "Kafka", "c", "MetadataDiffers"));
        reach_despite(sim, "SwitchingBrokers", NULL);
}

static void passing_lag_does_not_hold_a_phase(void **state) {
        Sim *sim = *state;

        sim_run(sim, 5 * SIM_SEC);
        sim_node(sim, "c-kafka-0")->unwell_since = sim->now;
        reach(sim, ASK("migration"), "CopyingMetadata");
}

static void the_controllers_stay_while_zookeeper_lags(void **state) {
        Sim *sim = *state;

        reach(sim, ASK("migration"), "KRaftPostMigration");
        mr_tree_set_int(sim->migration, "lag", 1000);
        reach(sim, ASK("rollback"), "KRaftDualWriting");
        patch(sim, ASK("disabled"));
        sim_run(sim, 5 * SIM_SEC);
        assert_waits(sim, "ZooKeeper lacks the latest metadata");
}

static void failed_probes_do_not_end_the_wait_for_zookeeper(void **state) {
        Sim *sim = *state;

        reach(sim, ASK("migration"), "KRaftPostMigration");
        mr_tree_set_int(sim->migration, "lag", 100000);
        reach(sim, ASK("rollback"), "KRaftDualWriting");
        patch(sim, ASK("disabled"));
        sim->look_fails = 30;
        sim_run(sim, 120 * SIM_SEC);
        assert_true(is_in(sim, "RevertingBrokers"));
        assert_non_null(mr_tree_get(sim->claims, "data-c-controller-2"));
}

static void controllers_that_stay_down_go_only_with_an_approval(void **state) {
        Sim *sim = *state;

        reach(sim, ASK("migration"), "KRaftPostMigration");
        reach(sim, ASK("rollback"), "KRaftDualWriting");
        sim_run(sim, 20 * SIM_SEC);
        sim_node(sim, "c-controller-2")->is_broken = true;
        sim_node_down(sim, sim_node(sim, "c-controller-2"), SIM_FAILED);
        mr_tree_set_int(sim->migration, "lag", -100000);
        patch(sim, ASK("disabled"));
        sim_run(sim, 30 * SIM_SEC);
        assert_waits(sim, "do not report where their log ends");
        assert_true(sim_approve(sim, "Kafka", "c", "RemoveControllers"));
        assert_settled(sim, "ZooKeeper");
}

static void a_failed_listing_does_not_skip_the_comparison_of_a_rollback(void **state) {
        Sim *sim = *state;

        reach(sim, ASK("migration"), "KRaftPostMigration");
        reach(sim, ASK("rollback"), "KRaftDualWriting");
        sim_run(sim, 20 * SIM_SEC);
        mr_tree_remove(mr_tree_get(sim->migration, "topics"), "orders");
        mr_tree_set_bool(sim->migration, "unlisted", true);
        patch(sim, ASK("disabled"));
        assert_waits(sim, "the metadata cannot be listed");
        mr_tree_remove(sim->migration, "unlisted");
        assert_waits(sim, "topic orders is missing");
        assert_true(is_in(sim, "RevertingBrokers"));
}

static void a_new_broker_prepares_its_disk_with_zookeeper(void **state) {
        Sim *sim = *state;

        reach(sim, ASK("migration"), "KRaftPostMigration");
        sim_patch(sim, "KafkaNodePool", "kafka", "spec: {replicas: 3}");
        reach_despite(sim, "SwitchingBrokers", NULL);
        assert_non_null(strstr(mr_tree_get_string(sim->contents, "c-kafka-3/server.properties"),
                               "zookeeper.connect="));
        reach_despite(sim, "AwaitingApproval", NULL);
}

static void controllers_that_lost_their_disks_leave_only_the_way_back(void **state) {
        Sim *sim = *state;

        reach(sim, ASK("migration"), "KRaftPostMigration");
        sim_node_down(sim, sim_node(sim, "c-controller-2"), SIM_FAILED);
        sim_lose_disk(sim, "data-c-controller-2", false);
        sim_run(sim, 5 * SIM_SEC);
        assert_true(sim_renew(sim, "c-controller-2") >= 0);
        assert_waits(sim, "would erase the metadata in ZooKeeper");
        reach(sim, "metadata: {annotations: {millrace.io/procedure: cancel}}", "RevertingBrokers");
        sim_node_down(sim, sim_node(sim, "c-kafka-0"), SIM_FAILED);
        sim_node_down(sim, sim_node(sim, "c-kafka-1"), SIM_FAILED);
        assert_settled(sim, "ZooKeeper");
}

static void an_unmounted_disk_of_the_controller_begins_no_rollback(void **state) {
        Sim *sim = *state;

        reach(sim, ASK("migration"), "CopyingMetadata");
        MrTree *claim = mr_tree_copy(mr_tree_get(sim->claims, "data-c-controller-2"));
        sim_node_down(sim, sim_node(sim, "c-controller-2"), SIM_DOWN);
        sim_lose_disk(sim, "data-c-controller-2", true);
        sim_run(sim, 60 * SIM_SEC);
        mr_tree_set(sim->claims, "data-c-controller-2", claim);
        sim_host_changed(sim);
        assert_string_equal(condition(sim, "procedure.phase"), "CopyingMetadata");
        reach_despite(sim, "AwaitingApproval", NULL);
}

static void a_rollback_waits_until_a_missing_disk_is_given_up(void **state) {
        Sim *sim = *state;

        reach(sim, ASK("migration"), "CopyingMetadata");
        sim_node_down(sim, sim_node(sim, "c-controller-2"), SIM_DOWN);
        sim_lose_disk(sim, "data-c-controller-2", true);
        patch(sim, ASK("disabled"));
        sim_run(sim, 5 * SIM_SEC);
        assert_waits(sim, "the disk of c-controller-2 is missing");
        assert_true(sim_renew(sim, "c-controller-2") >= 0);
        reach_despite(sim, "ZooKeeper", NULL);
}

static void the_znodes_of_a_forgotten_migration_are_removed(void **state) {
        static const char *const requests[] = {ASK("rollback"), ASK("migration")};
        Sim *sim = *state;
        MrTree *znodes = mr_tree_get(sim->migration, "znodes");

        for (size_t i = 0; i < MR_ELEMENTS(requests); i++) {
                assert_null(mr_tree_get(znodes, "/migration"));
                mr_tree_set_string(mr_tree_need_map(znodes, "/migration"), "data", "{}");
                patch(sim, requests[i]);
                sim_run(sim, 10 * SIM_SEC);
        }
        reach_despite(sim, "AwaitingApproval", NULL);
}

static void no_broker_restarts_right_after_the_controllers_are_gone(void **state) {
        Sim *sim = *state;

        reach(sim, ASK("migration"), "SwitchingBrokers");
        reach(sim, ASK("disabled"), "RemovingControllers");
        sim_run(sim, 10 * SIM_SEC);
        assert_null(sim_node(sim, "c-controller-2"));
        assert_true(is_in(sim, "RemovingControllers"));
}

static void a_claim_that_outlived_a_rollback_blocks_the_next_try(void **state) {
        Sim *sim = *state;

        reach(sim, ASK("migration"), "CopyingMetadata");
        sim_hold(sim, "c-controller-2", "for the test");
        reach(sim, ASK("disabled"), "RemovingControllers");
        sim_release(sim, "c-controller-2");
        assert_settled(sim, "ZooKeeper");
        patch(sim, ASK("migration"));
        assert_waits(sim, "data-c-controller-2 has outdated metadata");
        assert_true(sim_discard(sim, "c-controller-2") >= 0);
        reach_despite(sim, "AwaitingApproval", NULL);
}

static void other_changes_wait_during_a_migration(void **state) {
        reach(*state, ASK("migration"), "KRaftPostMigration");
        patch(*state, "spec: {kafka: {version: 3.9.0}}");
        assert_waits(*state, "the change to Kafka 3.9.0 waits");
        sim_patch(*state, "KafkaNodePool", "kafka", "spec: {replicas: 1}");
        assert_waits(*state, "c-kafka-1 stays");
        assert_true(is_told(*state, "ProcedureWaits", "the scale-down waits"));
        patch(*state, "spec: {zookeeper: null}");
        assert_waits(*state, "still needs ZooKeeper");
}

static void a_request_from_before_the_upgrade_starts_nothing(void **state) {
        patch(*state, ASK("migration"));
        drop_from_status(*state, "mayMigrate");
        assert_waits(*state, "under an earlier millrace");
        patch(*state, ASK("null"));
        assert_waits(*state, "run only with the annotation");
        reach(*state, ASK("migration"), "KRaftMigration");
}

static void an_authorizer_that_needs_zookeeper_starts_no_migration(void **state) {
        patch(*state, "spec: {kafka: {authorization: {type: custom, "
                      "authorizerClass: kafka.security.authorizer.AclAuthorizer}}}");
        sim_run(*state, 300 * SIM_SEC);
        patch(*state, ASK("migration"));
        assert_waits(*state, "stays with ZooKeeper: AclAuthorizer needs ZooKeeper");
}

static void unfit_specs_start_no_migration(void **state) {
        patch(*state, ASK("enabled"));
        assert_waits(*state, "still has the metadata");
        patch(*state, ASK("migration") "\nspec: {kafka: {metadataVersion: 3.8-IV0}}");
        assert_waits(*state, "must match the Kafka version");
        patch(*state, "spec: {kafka: {version: null}}");
        assert_waits(*state, "set spec.kafka.version");
        sim_apply(*state,
                  POOL("controller", "controller", "replicas: 1, storage: {type: ephemeral}"));
        assert_waits(*state, "persistent storage");
        sim_delete(*state, "KafkaNodePool", "kafka");
        assert_waits(*state, "name it kafka");
        sim_apply(*state, POOL("kafka", "broker, controller", "replicas: 2, " STORAGE));
        assert_waits(*state, "cannot be controllers");
}

static bool lacks_status(const MrPlatform *platform _unused_, const char *kind _unused_,
                         const char *ns _unused_, const char *name _unused_) {
        return false;
}

static void no_node_changes_until_the_api_server_has_the_phase(void **state) {
        Sim *sim = *state;

        sim->ops.has_status = lacks_status;
        patch(sim, ASK("migration"));
        assert_waits(sim, "must store status.procedure");
        assert_true(is_in(sim, "Checking"));
        sim->ops.has_status = NULL;
        reach_despite(sim, "CopyingMetadata", NULL);
        sim->ops.has_status = lacks_status;
        assert_waits(sim, "must store status.procedure");
}

static void a_crash_while_the_controllers_go_does_not_block_the_next_try(void **state) {
        Sim *sim = *state;

        reach(sim, ASK("migration"), "KRaftPostMigration");
        reach(sim, ASK("rollback"), "RevertingBrokers");
        patch(sim, ASK("disabled"));
        for (int i = 0; i < 100000 && sim_node(sim, "c-controller-2"); i++)
                sim_run(sim, SIM_MSEC);
        sim_crash(sim);
        assert_settled(sim, "ZooKeeper");
        reach(sim, ASK("migration"), "KRaftPostMigration");
}

#define FINISH "metadata: {annotations: {millrace.io/procedure: finish}}"

/* A tool that keeps the resource as it is in Git sets the annotation again and again. */
static void a_finish_that_is_left_in_git_does_not_finish_a_migration(void **state) {
        patch(*state, ASK("migration"));
        for (int i = 0; i < 30; i++) {
                patch(*state, FINISH);
                sim_run(*state, 2 * SIM_SEC);
        }
        assert_true(is_in(*state, "ZooKeeper"));
        assert_waits(*state, "a finish was asked for too early");
}

static bool has_field(Sim *sim, const char *map, const char *key) {
        _cleanup_resource_ StoreResource stored = {};

        assert_int_equal(store_get(sim->store, "Kafka", "default", "c", &stored, NULL), 0);
        return mr_tree_get(mr_tree_find(stored.tree, map, false), key);
}

#define HAS_REQUEST(sim) has_field(sim, "metadata.annotations", "millrace.io/procedure")

/* Kubernetes reports a cluster as new at the end of its adoption. */
static void a_used_finish_is_removed_from_a_resource_that_is_stored_again(void **state) {
        _cleanup_resource_ StoreResource stored = {};
        Sim *sim = *state;

        reach(sim, ASK("migration"), "KRaftPostMigration");
        patch(sim, FINISH);
        for (int i = 0; i < 1000000 && has_field(sim, "status", "procedure"); i++)
                sim_run(sim, SIM_MSEC);
        assert_true(HAS_REQUEST(sim));
        assert_int_equal(store_get(sim->store, "Kafka", "default", "c", &stored, NULL), 0);
        assert_true(store_remove(sim->store, "Kafka", "default", "c", NULL) >= 0);
        assert_true(store_create(sim->store, stored.tree, NULL, NULL) >= 0);
        assert_true(store_update_status(sim->store, "Kafka", "default", "c",
                                        mr_tree_get(stored.tree, "status"), 0, NULL) >= 0);
        assert_settled(sim, "KRaft");
        assert_false(HAS_REQUEST(sim));
}

static void a_finished_migration_gets_its_controller_back_with_the_old_spec(void **state) {
        Sim *sim = *state;

        reach(sim, ASK("migration"), "KRaftPostMigration");
        patch(sim, FINISH);
        assert_settled(sim, "KRaft");
        assert_false(HAS_REQUEST(sim));
        sim_stop(sim);
        sim_node_remove(sim, "c-controller-2");
        mr_tree_remove(sim->instances, "c-controller-2");
        sim_start(sim);
        sim_run(sim, 60 * SIM_SEC);
        assert_settled(sim, "KRaft");
}

static void the_migration_of_a_later_version_keeps_its_record(void **state) {
        MrTree *status = sim_status(*state, "Kafka", "c");

        mr_tree_set(status, "procedure",
                    mr_json_parse("{\"kind\": \"Migration\", \"version\": 2, \"phase\": \"New\"}"));
        set_status(*state, status);
        patch(*state, ASK("migration"));
        assert_waits(*state, "cannot continue status.procedure");
        assert_true(is_in(*state, "New"));
}

static void live_a_day(uint64_t seed) {
        static const char *const wishes[] = {ASK("migration"), ASK("migration"), ASK("rollback"),
                                             ASK("disabled"), ASK("null")};
        _cleanup_(sim_freep) Sim *sim = cluster(seed, CONTROLLERS("3"));

        patch(sim, ASK("migration"));
        for (int i = 0; i < 12 && !sim->violation; i++) {
                sim_run(sim, sim_random(sim, 6 * SIM_SEC));
                if (sim_chance(sim, 35))
                        patch(sim, wishes[sim_random(sim, MR_ELEMENTS(wishes))]);
                else
                        sim_fault(sim);
        }
        sim->observe_fails = sim->apply_fails = sim->look_fails = 0;
        sim->crash_after = SIZE_MAX;
        for (size_t i = 0; i < sim->n_nodes; i++)
                sim->nodes[i]->is_broken = sim->nodes[i]->is_masked = false;
        for (size_t i = 0; i < sim->n_nodes; i++)
                sim_release(sim, sim->nodes[i]->instance);
        sim_host_changed(sim);
        patch(sim, ASK("migration"));
        sim_run(sim, 90 * SIM_SEC);
        /* A controller that was held during a rollback has left its claim. */
        for (int id = 2; id < 5 && is_in(sim, "ZooKeeper"); id++) {
                _cleanup_free_ char *node = mr_strf("c-controller-%d", id);
                (void) sim_discard(sim, node);
        }
        reach_despite(sim, "AwaitingApproval", NULL);
        patch(sim, ASK("enabled"));
        assert_settled(sim, "KRaft");
}

/* MILLRACE_SIM_SEED is the first day, and MILLRACE_SIM_SEEDS their number. */
static void random_requests_and_faults_end_in_kraft(void **state _unused_) {
        uint64_t first = strtoull(getenv("MILLRACE_SIM_SEED") ?: "1", NULL, 10),
                 n = strtoull(getenv("MILLRACE_SIM_SEEDS")
                                      ?: getenv("MILLRACE_QUICK") ? "2"
                                                                  : "12",
                              NULL, 10);

        for (uint64_t seed = first; seed < first + n; seed++)
                live_a_day(seed);
}

#define WITH_POOLS(f) cmocka_unit_test_setup_teardown(f, with_pools, tear_down)

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(the_annotations_lead_through_the_states_of_strimzi),
                WITH_POOLS(a_migration_survives_crashes_in_every_phase),
                WITH_POOLS(a_migration_survives_the_loss_of_its_record_in_every_phase),
                WITH_POOLS(a_controller_restarts_until_it_has_registered),
                cmocka_unit_test(registered_controllers_keep_running_beside_one_that_is_not),
                WITH_POOLS(every_phase_before_the_approval_can_be_cancelled),
                WITH_POOLS(a_restored_status_does_not_bring_zookeeper_back),
                WITH_POOLS(an_old_spec_is_refused_even_after_a_deletion),
                WITH_POOLS(a_spec_without_a_version_does_not_upgrade_a_migrated_cluster),
                WITH_POOLS(a_migration_without_its_pools_asks_for_them),
                WITH_POOLS(a_migrated_broker_does_not_start_on_a_vanished_disk),
                WITH_POOLS(an_unmounted_disk_of_the_controller_begins_no_rollback),
                WITH_POOLS(a_rollback_waits_until_a_missing_disk_is_given_up),
                WITH_POOLS(a_missing_topic_stops_the_migration_until_the_user_accepts_that),
                WITH_POOLS(an_approval_lets_a_migration_go_on_without_a_topic),
                WITH_POOLS(a_topic_that_millrace_deletes_does_not_stop_a_migration),
                WITH_POOLS(among_many_topics_only_those_that_a_step_lost_are_named),
                WITH_POOLS(names_that_are_too_large_for_a_status_are_compared_in_groups),
                WITH_POOLS(passing_lag_does_not_hold_a_phase),
                WITH_POOLS(the_controllers_stay_while_zookeeper_lags),
                WITH_POOLS(failed_probes_do_not_end_the_wait_for_zookeeper),
                WITH_POOLS(controllers_that_stay_down_go_only_with_an_approval),
                WITH_POOLS(a_failed_listing_does_not_skip_the_comparison_of_a_rollback),
                WITH_POOLS(a_new_broker_prepares_its_disk_with_zookeeper),
                WITH_POOLS(controllers_that_lost_their_disks_leave_only_the_way_back),
                WITH_POOLS(the_znodes_of_a_forgotten_migration_are_removed),
                WITH_POOLS(no_broker_restarts_right_after_the_controllers_are_gone),
                WITH_POOLS(a_claim_that_outlived_a_rollback_blocks_the_next_try),
                WITH_POOLS(a_crash_while_the_controllers_go_does_not_block_the_next_try),
                WITH_POOLS(other_changes_wait_during_a_migration),
                WITH_POOLS(a_request_from_before_the_upgrade_starts_nothing),
                WITH_POOLS(an_authorizer_that_needs_zookeeper_starts_no_migration),
                WITH_POOLS(unfit_specs_start_no_migration),
                WITH_POOLS(no_node_changes_until_the_api_server_has_the_phase),
                cmocka_unit_test(random_requests_and_faults_end_in_kraft),
                WITH_POOLS(a_finish_that_is_left_in_git_does_not_finish_a_migration),
                WITH_POOLS(a_used_finish_is_removed_from_a_resource_that_is_stored_again),
                WITH_POOLS(a_finished_migration_gets_its_controller_back_with_the_old_spec),
                WITH_POOLS(the_migration_of_a_later_version_keeps_its_record),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
