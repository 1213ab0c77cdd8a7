/* KafkaRebalance and autoRebalance. world/replicas.c checks every move. */

#include "tenant-cluster.h"

#include "kafka/trees.h"
#include "several-hosts.h"
#include "sim/world/replicas.h"

#define MIB (INT64_C(1) << 20)
#define KIND "KafkaRebalance"
#define ACTION "strimzi.io/rebalance"
#define AUTO_APPROVAL ANNOTATION("strimzi.io/rebalance-auto-approval", "true")
#define AUTO(more)                                                                                 \
        "spec: {cruiseControl: {autoRebalance: [{mode: remove-brokers}, {mode: add-brokers" more   \
        "}]}}"
#define SLOW "replicationThrottle: 1048576"

static void run(Sim *sim, uint64_t sec) {
        sim_run(sim, sec * SIM_SEC);
        if (sim->violation)
                fail_msg("%s", sim->violation);
}

static void settle(Sim *sim) {
        run(sim, 2);
        must_settle(sim, 900);
        run(sim, 2);
}

static void scale(Sim *sim, int n) {
        _cleanup_free_ char *patch = mr_strf("spec: {kafka: {replicas: %d}}", n);

        sim_patch(sim, "Kafka", "c", patch);
}

/* Three brokers have eight replicas each, and a fourth is empty. */
static int set_up_uneven(void **state) {
        (void) set_up_empty(state);
        apply_spec(*state, &(Spec){ZOOKEEPER, 3, 1});
        settle(*state);
        sim_add_topic(*state, (SimTopic){"logs", 6, 2, 100 * MIB});
        sim_add_topic(*state, (SimTopic){"orders", 6, 2, 100 * MIB});
        scale(*state, 4);
        settle(*state);
        return 0;
}

static int64_t n_started(const Sim *sim) {
        return mr_tree_get_int(sim->replicas, "started", 0);
}

/* `topic` may be NULL for all. */
static int count_on(const Sim *sim, int id, const char *topic) {
        int n = 0;

        MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                n += tree_has_number(mr_tree_get(partition, "on"), id) &&
                     (!topic || mr_streq(mr_tree_get_string(partition, "topic"), topic));
        return n;
}

static const char *field(Sim *sim, const char *path) {
        return stored(sim, KIND, "r", path);
}

#define assert_state(sim, name) assert_string_equal(field(sim, "status.state"), name)

static void ask(Sim *sim, const char *action) {
        _cleanup_free_ char *patch = mr_strf(ANNOTATION(ACTION, "%s"), action);

        sim_patch(sim, KIND, "r", patch);
}

static void propose(Sim *sim, const char *spec) {
        put(sim, KIND, "r", spec);
        settle(sim);
}

static void finish(Sim *sim) {
        settle(sim);
        assert_int_equal(sim_count_moving(sim), 0);
        MR_TREE_EACH_IN (rates, sim->replicas, "rates")
                assert_int_equal(mr_tree_size(rates), 0);
        MR_TREE_EACH_IN (topic, sim->entities, "Topic")
                assert_string_equal(text_at(topic, "config"), "{}");
        assert_string_equal(stored(sim, "Kafka", "c", "status.procedure"), "");
}

static void approve(Sim *sim) {
        ask(sim, "approve");
        finish(sim);
}

static void patch_status(Sim *sim, const char *kind, const char *name, const char *yaml) {
        _cleanup_(mr_tree_freep)
                MrTree *patch = tree_of(yaml),
                       *status = mr_tree_merge_patch(sim_status(sim, kind, name), patch);

        assert_int_equal(store_update_status(sim->store, kind, "default", name, status, 0, NULL),
                         1);
}

static void a_proposal_runs_once_it_is_approved_and_the_next_is_empty(void **state) {
        Sim *sim = *state;
        int n_led[4] = {};

        propose(sim, "");
        assert_string_equal(field(sim, "status.conditions[ProposalReady].status"), "True");
        assert_string_equal(field(sim, "status.optimizationResult.dataToMoveMB"), "600");
        assert_string_equal(field(sim, "status.optimizationResult.onDemandBalancednessScoreBefore"),
                            "75");
        assert_has(stored(sim, "ConfigMap", "r", "data[\"brokerLoad.json\"]"),
                   "\"replicas\":{\"after\":6,\"before\":8,\"diff\":-2}");
        assert_at_rest(sim);
        assert_int_equal(n_started(sim), 0);
        approve(sim);
        assert_ready(sim, KIND, "r");
        assert_string_equal(field(sim, "metadata.annotations[\"" ACTION "\"]"), "");
        assert_string_equal(stored(sim, "ConfigMap", "r", "data.completedByteMovementPercentage"),
                            "100");
        MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                n_led[mr_tree_get_int(partition, "leader", atoi(text_at(partition, "on[0]")))]++;
        for (int id = 0; id < 4; id++) {
                assert_int_equal(count_on(sim, id, NULL), 6);
                assert_int_equal(n_led[id], 3);
        }
        ask(sim, "refresh");
        settle(sim);
        assert_string_equal(field(sim, "status.proposal.moves"), "{}");
        sim_delete(sim, KIND, "r");
        settle(sim);
        assert_false(sim_is_stored(sim, "ConfigMap", "r"));
}

static void only_the_approved_moves_run_after_a_topic_was_added(void **state) {
        propose(*state, "");
        sim_add_topic(*state, (SimTopic){"late", 2, 2, 900 * MIB});
        approve(*state);
        assert_state(*state, "Ready");
        assert_int_equal(count_on(*state, 3, NULL), 6);
        assert_int_equal(count_on(*state, 1, "late"), 2);
}

static void assert_stale(Sim *sim, const char *words) {
        approve(sim);
        assert_string_equal(field(sim, "status.conditions[NotReady].reason"), "StaleProposal");
        assert_unready(sim, KIND, "r", words);
        assert_int_equal(n_started(sim), 0);
        mr_tree_remove(sim->replicas, "usable");
        ask(sim, "refresh");
        settle(sim);
}

static void a_stale_or_damaged_proposal_moves_nothing(void **state) {
        Sim *sim = *state;

        propose(sim, "mode: remove-brokers, brokers: [0]");
        mr_tree_set(mr_tree_find(sim->replicas, "partitions[6]", false), "on", tree_of("[0, 2]"));
        assert_stale(sim, "the replicas of orders-0 have changed");
        mr_tree_set_int(sim->replicas, "usable", MIB);
        assert_stale(sim, "has too little disk space");
        patch_status(sim, KIND, "r", "proposal: {moves: {orders: '1:1,2>1'}}");
        assert_stale(sim, "status.proposal is damaged");
        scale(sim, 5);
        assert_stale(sim, "brokers were added");
}

static void a_running_rebalance_skips_a_topic_that_was_created_again(void **state) {
        Sim *sim = *state;

        propose(sim, SLOW
                ", mode: remove-brokers, brokers: [0], concurrentPartitionMovementsPerBroker: 2");
        ask(sim, "approve");
        run(sim, 10);
        MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                if (mr_streq(mr_tree_get_string(partition, "topic"), "orders"))
                        mr_tree_set(partition, "on", tree_of("[1, 2, 3]"));
        finish(sim);
        assert_state(sim, "Ready");
        assert_int_equal(count_on(sim, 0, NULL), 0);
        assert_int_equal(n_started(sim), 4);
}

static void a_pause_waits_for_only_one_huge_partition_of_a_broker(void **state) {
        Sim *sim = *state;

        MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                mr_tree_set_int(partition, "bytes", 40000 * MIB);
        propose(sim, "mode: add-brokers, brokers: [3]");
        ask(sim, "approve");
        run(sim, 10);
        sim_patch(sim, "Kafka", "c", ANNOTATION("millrace.io/procedure", "pause"));
        run(sim, 300);
        assert_int_equal(sim_count_moving(sim), 0);
        assert_int_equal(count_on(sim, 3, NULL), 1);
}

static void no_follower_is_throttled_when_writes_begin_to_wait_for_it(void **state) {
        Sim *sim = *state;

        propose(sim, SLOW);
        approve(sim);
        assert_int_equal(n_started(sim), 6);
        assert_int_equal(mr_tree_get_int(sim->replicas, "stalled", -1), 0);
}

static void passing_lag_holds_back_only_its_own_partitions(void **state) {
        Sim *sim = *state;

        propose(sim, "mode: remove-brokers, brokers: [0]");
        sim_node(sim, "c-kafka-0")->unwell_since = sim->now;
        ask(sim, "approve");
        run(sim, 120);
        assert_int_equal(count_on(sim, 0, NULL), 0);
}

/* Each new topic changes the count of the partitions that are not in sync. */
static void probes_slow_down_while_a_broker_catches_up(void **state) {
        Sim *sim = *state;
        const Tracked *tracked = cache_get_key(sim->engine->cache, "Kafka/default/c");
        int n_probed = 0;

        sim->catch_up_usec = 1200 * SIM_SEC;
        sim_ask_restart(sim, "c-kafka-0", "a test");
        run(sim, 90);
        for (int i = 0; i < 40; i++) {
                uint64_t last = views_since(monitor_views(tracked));
                sim_add_topic(sim, (SimTopic){NUMBER_KEY(i), 1, 3, MIB});
                run(sim, 1);
                n_probed += views_since(monitor_views(tracked)) != last;
        }
        assert_in_range(n_probed, 5, 10);
}

static void an_approval_does_not_count_for_a_later_proposal(void **state) {
        propose(*state, "");
        sim_patch(*state, KIND, "r",
                  "spec: {excludedTopics: logs}\n" ANNOTATION(ACTION, "approve"));
        settle(*state);
        assert_state(*state, "ProposalReady");
        assert_string_equal(field(*state, "status.conditions[Warning].reason"),
                            "InvalidAnnotation");
        assert_int_equal(n_started(*state), 0);
}

static void add_brokers_fills_only_those_and_spares_excluded_topics(void **state) {
        scale(*state, 5);
        propose(*state, "mode: add-brokers, brokers: [4], excludedTopics: '(?!ord).*|order'");
        assert_string_equal(field(*state, "status.optimizationResult.excludedTopics"),
                            "[\"logs\"]");
        approve(*state);
        assert_int_equal(count_on(*state, 3, NULL), 0);
        assert_int_equal(count_on(*state, 4, "logs"), 0);
        assert_int_equal(count_on(*state, 4, "orders"), 3);
}

static void remove_brokers_is_ready_only_when_they_are_empty(void **state) {
        propose(*state, "mode: remove-brokers, brokers: [9]");
        assert_unready(*state, KIND, "r", "the cluster has no broker 9");
        propose(*state, "mode: remove-brokers, brokers: [0, 1, 2]");
        assert_unready(*state, KIND, "r", "too few brokers would remain");
        propose(*state, "mode: remove-brokers, brokers: [0]");
        sim_add_topic(*state, (SimTopic){"late", 1, 2, MIB});
        approve(*state);
        assert_state(*state, "ProposalReady");
        assert_int_equal(count_on(*state, 0, NULL), 1);
        approve(*state);
        assert_state(*state, "Ready");
        assert_int_equal(count_on(*state, 0, NULL), 0);
}

static void a_proposal_warns_if_it_leaves_racks_less_even(void **state) {
        Sim *sim = *state;

        scale(sim, 5);
        settle(sim);
        sim_add_topic(sim, (SimTopic){"wide", 2, 4, MIB});
        mr_tree_set(sim->replicas, "racks", tree_of("{'0': a, '1': a, '2': a, '3': b, '4': b}"));
        propose(sim, "mode: remove-brokers, brokers: [4]");
        assert_state(sim, "ProposalReady");
        assert_has(field(sim, "status.conditions[Warning].message"), "more replicas of wide");
}

static void a_cordoned_broker_gets_nothing(void **state) {
        Sim *sim = *state;

        propose(sim, "mode: remove-brokers, brokers: [0]");
        mr_tree_set(sim->replicas, "cordoned", tree_of("[3]"));
        assert_stale(sim, "cordoned");
        approve(sim);
        assert_int_equal(count_on(sim, 0, NULL) + count_on(sim, 3, NULL), 0);
}

static void a_stop_or_a_deletion_cancels_the_limited_batch(void **state) {
        Sim *sim = *state;

        for (int deletes = 0; deletes < 2; deletes++) {
                propose(sim, SLOW ", concurrentPartitionMovementsPerBroker: 2");
                ask(sim, "approve");
                run(sim, 30);
                assert_int_equal(sim_count_moving(sim), 2);
                assert_in_range(atoi(field(sim, "status.progress.percent")), 1, 33);
                assert_in_range(atoi(stored(sim, "ConfigMap", "r",
                                            "data.estimatedTimeToCompletionInMinutes")),
                                4, 7);
                assert_ready(sim, "Kafka", "c");
                if (deletes)
                        sim_delete(sim, KIND, "r");
                else
                        ask(sim, "stop");
                finish(sim);
                assert_state(sim, deletes ? "" : "Stopped");
                assert_int_equal(count_on(sim, 3, NULL), 0);
                if (deletes)
                        continue;
                ask(sim, "refresh");
                settle(sim);
        }
}

static bool may_lack_tasks(void *userdata _unused_, const char *kind, const char *ns _unused_,
                           const char *name _unused_) {
        return mr_streq(kind, KIND);
}

/* So it is for a daemon that starts without the right to list them. */
static void the_batch_of_a_task_that_cannot_be_read_runs_to_its_end(void **state) {
        Sim *sim = *state;

        propose(sim, SLOW ", concurrentPartitionMovementsPerBroker: 2");
        ask(sim, "approve");
        run(sim, 30);
        sim->engine->args.may_lack = may_lack_tasks;
        sim_delete(sim, KIND, "r");
        run(sim, 30);
        assert_int_equal(sim_count_moving(sim), 2);
        finish(sim);
        assert_int_equal(count_on(sim, 3, NULL), 2);
}

/* Crashes after each write, and after each change of the phase or of the state at `path`. */
static void crash_until(Sim *sim, const char *kind, const char *name, const char *path,
                        const char *end) {
        _cleanup_buf_ MrBuf seen = {};

        for (int i = 0;
             !strstr(mr_buf_text(&seen), "Moving") || !mr_streq(stored(sim, kind, name, path), end);
             i++) {
                assert_in_range(i, 0, 30000);
                sim->crash_after = sim->n_actions + 1;
                sim_run(sim, 20 * SIM_MSEC);
                _cleanup_free_ char *now =
                        mr_strf("(%s %s)", stored(sim, kind, name, path),
                                stored(sim, "Kafka", "c", "status.procedure.phase"));
                if (mr_ends_with(mr_buf_text(&seen), now))
                        continue;
                mr_buf_puts(&seen, now);
                sim_crash(sim);
        }
        sim->crash_after = SIZE_MAX;
        finish(sim);
}

static void a_crash_around_every_phase_of_a_rebalance_repeats_no_move(void **state) {
        put(*state, KIND, "r", "mode: remove-brokers, brokers: [0]");
        sim_patch(*state, KIND, "r", AUTO_APPROVAL);
        crash_until(*state, KIND, "r", "status.state", "Ready");
        assert_int_equal(count_on(*state, 0, NULL), 0);
        assert_int_equal(n_started(*state), 8);
}

static void a_new_broker_gets_its_share_despite_a_crash_around_every_phase(void **state) {
        sim_patch(*state, "Kafka", "c", AUTO(""));
        settle(*state);
        assert_int_equal(n_started(*state), 0);
        scale(*state, 5);
        crash_until(*state, "Kafka", "c", "status.autoRebalance.state", "Idle");
        assert_int_equal(count_on(*state, 4, NULL), 6);
        assert_int_equal(count_on(*state, 3, NULL), 0);
        scale(*state, 4);
        run(*state, 2);
        assert_has(stored(*state, "Kafka", "c", "status.autoRebalance"),
                   "[{\"brokers\":[4],\"mode\":\"remove-brokers\"}],\"state\":"
                   "\"RebalanceOnScaleDown\"");
}

static void a_scale_up_waits_for_its_template_and_follows_it(void **state) {
        sim_patch(*state, "Kafka", "c", AUTO(", template: {name: r}"));
        scale(*state, 5);
        settle(*state);
        assert_event(*state, "Kafka", "c", "the template of add-brokers is missing");
        assert_int_equal(n_started(*state), 0);
        sim_apply(*state,
                  "apiVersion: kafka.strimzi.io/v1\nkind: KafkaRebalance\nspec: {excludedTopics: "
                  "logs}\n"
                  "metadata: {name: r, annotations: {strimzi.io/rebalance-template: 'true'}}");
        finish(*state);
        assert_int_equal(count_on(*state, 4, "orders"), 3);
        assert_state(*state, "");
}

static void an_upgrade_or_a_takeover_starts_no_move(void **state) {
        Sim *sim = *state;

        sim_stop(sim);
        sim_patch(sim, "Kafka", "c", AUTO(""));
        patch_status(sim, "Kafka", "c", "specifiedNodes: null");
        put(sim, KIND, "r", "");
        sim_patch(sim, KIND, "r", AUTO_APPROVAL);
        sim_start(sim);
        finish(sim);
        assert_state(sim, "Stopped");
        patch_status(sim, KIND, "r",
                     "{state: null, handled: null, sessionId: x, conditions: [{type: Ready, "
                     "status: 'True'}]}");
        sim_crash(sim);
        finish(sim);
        assert_state(sim, "Ready");
        assert_int_equal(n_started(sim), 0);
}

static void a_config_map_of_the_same_name_is_neither_changed_nor_deleted(void **state) {
        sim_apply(*state, "{apiVersion: v1, kind: ConfigMap, metadata: {name: r}, data: {a: b}}");
        propose(*state, "");
        assert_string_equal(field(*state, "status.conditions[Warning].reason"), "ForeignConfigMap");
        sim_delete(*state, KIND, "r");
        settle(*state);
        assert_string_equal(stored(*state, "ConfigMap", "r", "data"), "{\"a\":\"b\"}");
}

static void a_plan_that_is_too_large_for_a_status_is_proposed_in_part(void **state) {
        for (int i = 0; i < 1100; i++) {
                _cleanup_free_ char *name = mr_strf("%-249d", i);
                sim_add_topic(*state, (SimTopic){name, 1, 2, 0});
        }
        propose(*state, "mode: remove-brokers, brokers: [0]");
        assert_unready(*state, KIND, "r", "a further proposal will have the rest");
        assert_in_range(atoi(field(*state, "status.optimizationResult.numReplicaMovements")), 900,
                        1099);
}

static void a_node_that_loses_its_broker_role_is_emptied(void **state) {
        Sim *sim = *state;

        apply_spec(sim, &(Spec){SEPARATE, 2, 1});
        apply_pool(sim, "x", "controller, broker", 2, 0);
        settle(sim);
        sim_add_topic(sim, (SimTopic){"orders", 4, 2, MIB});
        run(sim, 61);
        sim_stop(sim);
        apply_pool(sim, "x", "controller", 2, 0);
        patch_status(sim, "Kafka", "c", "specifiedNodes: null");
        sim_start(sim);
        run(sim, 30);
        assert_int_equal(n_started(sim), 0);
        apply_pool(sim, "x", "controller, broker", 2, 0);
        settle(sim);
        apply_pool(sim, "x", "controller", 2, 0);
        finish(sim);
        assert_int_equal(count_on(sim, 3, NULL) + count_on(sim, 4, NULL), 0);
        assert_false(sim_node_has_role(sim, sim_node(sim, "c-x-3"), "broker"));
}

#define OFF(ids) "mode: remove-disks, moveReplicasOffVolumes: [{brokerId: 1, volumeIds: [" ids "]}]"

static void a_volume_is_emptied_and_then_gets_its_share_again(void **state) {
        Sim *sim = *state;

        put(sim, "KafkaNodePool", "b",
            "replicas: 3, roles: [controller, broker], storage: {type: jbod, volumes: ["
            "{id: 0, type: persistent-claim, size: 1Gi}, {id: 1, type: persistent-claim, size: "
            "1Gi}]}");
        put(sim, "Kafka", "c",
            "kafka: {version: 4.3.1, listeners: [{name: a, port: 9092, type: internal, tls: "
            "false}]}");
        settle(sim);
        sim_add_topic(sim, (SimTopic){"orders", 4, 3, 100 * MIB});
        propose(sim, OFF("7"));
        assert_unready(sim, KIND, "r", "broker 1 has no JBOD volume 7");
        propose(sim, OFF("0, 1"));
        assert_unready(sim, KIND, "r", "no other volume of broker 1 has room");
        propose(sim, OFF("1") ", " SLOW);
        assert_string_equal(field(sim, "status.optimizationResult.intraBrokerDataToMoveMB"), "200");
        ask(sim, "approve");
        run(sim, 10);
        assert_int_equal(sim_count_copies(sim, 1), 2);
        propose(sim, OFF("1") ", replicationThrottle: 0");
        assert_int_equal(sim_count_on_volume(sim, 1, 1), 2);
        ask(sim, "approve");
        crash_until(sim, KIND, "r", "status.state", "Ready");
        assert_int_equal(sim_count_on_volume(sim, 1, 1), 0);
        assert_int_equal(sim_count_on_volume(sim, 0, 1), 2);
        propose(sim, "mode: full, rebalanceDisk: true");
        approve(sim);
        assert_state(sim, "Ready");
        assert_int_equal(sim_count_on_volume(sim, 1, 1), 2);
}

static void random_requests_scaling_and_crashes_end_in_balance(void **state _unused_) {
        static const char *const actions[] = {"approve", "approve", "approve", "refresh", "stop"},
                                 *const specs[] = {"", "mode: remove-brokers, brokers: [1]", SLOW};

        for (uint64_t seed = 0; seed < (getenv("MILLRACE_QUICK") ? 1 : 6); seed++) {
                void *made;
                (void) set_up_uneven(&made);
                _cleanup_(sim_freep) Sim *sim = made;
                sim_patch(sim, "Kafka", "c", AUTO(""));
                sim->random = seed;
                sim->apply_fails = sim->look_fails = 10;
                for (int i = 0; i < 30; i++) {
                        if (i == 0 || sim_chance(sim, 15))
                                put(sim, KIND, "r", specs[sim_random(sim, MR_ELEMENTS(specs))]);
                        else if (sim_chance(sim, 15))
                                scale(sim, 3 + (int) sim_random(sim, 3));
                        else
                                ask(sim, actions[sim_random(sim, MR_ELEMENTS(actions))]);
                        if (sim_chance(sim, 30))
                                sim_crash(sim);
                        run(sim, sim_random(sim, 5));
                }
                sim->apply_fails = sim->look_fails = 0;
                scale(sim, 4);
                propose(sim, "mode: full");
                sim_patch(sim, KIND, "r", AUTO_APPROVAL);
                ask(sim, "refresh");
                finish(sim);
                for (int id = 0; id < 4; id++)
                        assert_int_equal(count_on(sim, id, NULL), 6);
        }
}

static int zone_of(const Sim *sim, int64_t id) {
        _cleanup_free_ char *node = mr_strf("c-kafka-%d", (int) id);

        return (int) (sim_home_of(sim, node)->index % 3);
}

static void assert_spread_over_zones(const Sim *sim) {
        MR_TREE_EACH_IN (partition, sim->replicas, "partitions") {
                unsigned zones = 0;
                MR_TREE_EACH_IN (id, partition, "on")
                        zones |= 1U << zone_of(sim, mr_tree_int(id, -1));
                assert_int_equal(zones, 7);
        }
}

/* Each partition begins in all three zones. Level brokers would need two replicas in one zone. */
static void moves_keep_the_zones_of_hosts_without_a_rack(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(1);

        start_hosts(sim, 5, false);
        apply_spec(sim, &(Spec){ZOOKEEPER, 3, 1});
        settle(sim);
        sim_add_topic(sim, (SimTopic){"orders", 10, 3, 100 * MIB});
        assert_spread_over_zones(sim);
        scale(sim, 5);
        settle(sim);
        put(sim, KIND, "r", "");
        settle(sim);
        ask(sim, "approve");
        settle(sim);
        assert_state(sim, "Ready");
        assert_true(count_on(sim, 3, NULL) > 0 && count_on(sim, 4, NULL) > 0);
        assert_spread_over_zones(sim);
        sim->discarded = "c-kafka-4";
        scale(sim, 4);
        run(sim, 120);
        assert_int_equal(count_on(sim, 4, NULL), 0);
        assert_spread_over_zones(sim);
}

#define UNEVEN(f) cmocka_unit_test_setup_teardown(f, set_up_uneven, tear_down)

int main(void) {
        const struct CMUnitTest tests[] = {
                UNEVEN(a_proposal_runs_once_it_is_approved_and_the_next_is_empty),
                UNEVEN(only_the_approved_moves_run_after_a_topic_was_added),
                UNEVEN(a_stale_or_damaged_proposal_moves_nothing),
                UNEVEN(a_running_rebalance_skips_a_topic_that_was_created_again),
                UNEVEN(a_pause_waits_for_only_one_huge_partition_of_a_broker),
                UNEVEN(no_follower_is_throttled_when_writes_begin_to_wait_for_it),
                UNEVEN(passing_lag_holds_back_only_its_own_partitions),
                UNEVEN(probes_slow_down_while_a_broker_catches_up),
                UNEVEN(an_approval_does_not_count_for_a_later_proposal),
                UNEVEN(add_brokers_fills_only_those_and_spares_excluded_topics),
                UNEVEN(remove_brokers_is_ready_only_when_they_are_empty),
                UNEVEN(a_proposal_warns_if_it_leaves_racks_less_even),
                UNEVEN(a_cordoned_broker_gets_nothing),
                UNEVEN(a_stop_or_a_deletion_cancels_the_limited_batch),
                UNEVEN(the_batch_of_a_task_that_cannot_be_read_runs_to_its_end),
                UNEVEN(a_crash_around_every_phase_of_a_rebalance_repeats_no_move),
                UNEVEN(a_new_broker_gets_its_share_despite_a_crash_around_every_phase),
                UNEVEN(a_scale_up_waits_for_its_template_and_follows_it),
                UNEVEN(an_upgrade_or_a_takeover_starts_no_move),
                UNEVEN(a_config_map_of_the_same_name_is_neither_changed_nor_deleted),
                UNEVEN(a_plan_that_is_too_large_for_a_status_is_proposed_in_part),
                cmocka_unit_test_setup_teardown(a_node_that_loses_its_broker_role_is_emptied,
                                                set_up_empty, tear_down),
                cmocka_unit_test_setup_teardown(a_volume_is_emptied_and_then_gets_its_share_again,
                                                set_up_empty, tear_down),
                cmocka_unit_test(moves_keep_the_zones_of_hosts_without_a_rack),
                cmocka_unit_test(random_requests_scaling_and_crashes_end_in_balance),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
