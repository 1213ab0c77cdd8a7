/* The stop and start of a whole cluster. MILLRACE_QUICK plays the first few cases, and
 * MILLRACE_SIM_TEST those that match its pattern. */

#include "played.h"
#include "sim/world/large.h"
#include "sim/world/messages/objects.h"
#include "sim/world/millctl.h"

#define N_QUICK 12
#define DAY_USEC (86400 * SIM_SEC)
#define ANNOTATE(key, value) "set Kafka/c metadata.annotations[\"" key "\"]" value
#define NEW_TOPIC "set KafkaTopic/single metadata.name=\"new\""
#define EPHEMERAL_POOL                                                                             \
        "set KafkaNodePool/dual metadata.name=\"more\" spec.replicas=1 "                           \
        "spec.roles=[\"broker\"] spec.storage={\"type\":\"ephemeral\"}"

typedef struct Case {
        const char *cluster;
        Slip slip;
} Case;

static Sim *go(void **state, const char *steps) {
        Case *c = *state;

        play(&c->slip, c->cluster, steps);
        return c->slip.sim;
}

static bool says(Sim *sim, const char *path, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(mr_tree_find(status, path, false), 0, &text);
        sim_note(sim, "%s: %s", path, mr_buf_text(&text));
        return strstr(mr_buf_text(&text), words);
}

static size_t count_running(Sim *sim) {
        size_t n = 0;

        SIM_EACH (process, sim->kafka->processes)
                n += !process->has_ended || process->exits_usec > sim->now;
        return n;
}

static void check_stopped(Sim *sim) {
        CHECK(sim, count_running(sim) == 0);
        CHECK(sim, says(sim, "verdict.state", "Stopped"));
        CHECK(sim, plan_says(sim, "\"steps\":[]"));
}

static void check_serves(Sim *sim) {
        check_whole(sim);
        CHECK(sim, says(sim, "verdict.state", "Healthy"));
        MR_TREE_EACH (instance, sim->instances)
                CHECK(sim, mr_tree_get_bool(instance, "enabled", false));
}

static void check_alerts(Sim *sim, const char *expected) {
        _cleanup_free_ char *fired = sim_alerts_fired(sim);

        sim_note(sim, "alerts: %s", fired);
        CHECK(sim, expected ? !!strstr(fired, expected) : !*fired);
}

static void check_order(Sim *sim) {
        SIM_EACH (voter, sim->kafka->processes)
                SIM_EACH (broker, sim->kafka->processes)
                        CHECK(sim, !voter->is_voter || broker->is_voter ||
                                           (broker->ended_usec < voter->ended_usec &&
                                            broker->exits_usec <= voter->ended_usec));
}

static void set_power(Sim *sim, size_t first, bool is_on) {
        for (size_t i = first; i < sim->n_machines; i++)
                sim_machine_power(sim, sim->machines[i], is_on);
        sim_run(sim, 60 * SIM_SEC);
}

static void start_by_hand(Sim *sim, SimNode *node) {
        mr_tree_set_bool(mr_tree_get(sim->instances, node->instance), "enabled", true);
        sim_node_start(sim, node);
}

/* A host with a node, but without the daemon. */
static SimMachine *other_host(Sim *sim) {
        return sim->nodes[sim->nodes[0]->machine == sim->machines[0]]->machine;
}

static void it_stops_in_order_and_each_node_starts_once(void **state) {
        Sim *sim = go(state, "wait 1");
        const size_t n = count_running(sim), before = sim->kafka->processes.n;

        check_stopped(go(state, "stop-cluster"));
        check_order(sim);
        set_power(sim, 0, false);
        set_power(sim, 0, true);
        check_stopped(go(state, "daemon; wait 400"));
        for (size_t i = 0; i < sim->n_machines; i++)
                CHECK(sim, sim_user_may_stop(sim, sim->machines[i]));
        check_serves(go(state, "start-cluster"));
        CHECK(sim, sim->kafka->processes.n == before + n);
        PARTITION_EACH (partition, sim->kafka->clusters.items[0])
                CHECK(sim, partition->assignment.leader == partition->assignment.replicas.items[0]);
}

static void a_copied_or_blocked_request_stops_no_node(void **state) {
        Sim *sim = go(state, ANNOTATE("millrace.io/stop", "=\"other/c\""));

        CHECK(sim,
              count_running(sim) == 3 && says(sim, "conditions", "does not name this cluster"));
        go(state, ANNOTATE("millrace.io/stop", "=\"default/d\""));
        CHECK(sim, count_running(sim) == 3);
        go(state, "hold c-dual-0; stop-cluster");
        CHECK(sim, count_running(sim) == 3 && says(sim, "verdict", "millctl release c-dual-0"));
        go(state, ANNOTATE("strimzi.io/pause-reconciliation", "=\"true\"") "; release c-dual-0");
        CHECK(sim, count_running(sim) == 3 && says(sim, "conditions[Ready]", "True"));
        check_stopped(go(state, ANNOTATE("strimzi.io/pause-reconciliation", "=\"false\"")));
}

static void a_stop_names_the_secret_that_the_start_lacks(void **state) {
        Sim *sim = go(state, "set Kafka/c spec.kafka.listeners=[{\"name\":\"own\",\"port\":9094,"
                             "\"type\":\"internal\",\"tls\":true,\"configuration\":{"
                             "\"brokerCertChainAndKey\":{\"secretName\":\"late\","
                             "\"certificate\":\"c\",\"key\":\"k\"}}}]; stop-cluster");

        check_stopped(sim);
        CHECK(sim, says(sim, "verdict", "cannot start again yet: secret late"));
}

static void ephemeral_data_keeps_it_running(void **state) {
        Sim *sim = go(state, EPHEMERAL_POOL "; stop-cluster");

        CHECK(sim, count_running(sim) == 4 && says(sim, "verdict", "would lose its ephemeral"));
}

static void ephemeral_data_counts_after_its_pool_is_deleted(void **state) {
        Sim *sim = go(state, EPHEMERAL_POOL "; " NEW_TOPIC " spec.replicas=4; "
                                            "delete KafkaNodePool/more; stop-cluster");

        CHECK(sim, says(sim, "conditions", "would lose its ephemeral") && count_running(sim) == 4);
}

/* Failed probes keep the rolling restart from replacing the pod. */
static void ephemeral_data_counts_after_an_edit(void **state) {
        Sim *sim = go(state, EPHEMERAL_POOL "; stop-cluster");

        sim->look_fails = 100;
        go(state, "wait 120; set KafkaNodePool/more "
                  "spec.storage={\"type\":\"persistent-claim\",\"size\":\"1Gi\"}");
        CHECK(sim, says(sim, "conditions", "would lose its ephemeral") && count_running(sim) == 4);
}

static void a_lost_status_starts_no_node(void **state) {
        Sim *sim = go(state, "stop-cluster; hold c-dual-0");
        MrTree *status = sim_status(sim, "Kafka", "c");

        mr_tree_remove(status, "stopPhase");
        sim_write_status(sim, "Kafka/default/c", status);
        check_stopped(go(state, "daemon; wait 400"));
}

/* The sum over all budgets. OpenShift pages if a budget has fewer healthy pods. */
static int64_t count_needed_pods(Sim *sim) {
        int64_t n = 0;

        MR_TREE_EACH (budget, objects_of(sim->kafka, "PodDisruptionBudget"))
                n += mr_tree_int(mr_tree_find(budget, "spec.minAvailable", false), 0);
        return n;
}

static void its_budget_needs_no_pod_until_the_start(void **state) {
        Sim *sim = go(state, "stop-cluster");

        CHECK(sim, count_needed_pods(sim) == 0);
        CHECK(sim, count_needed_pods(go(state, "start-cluster")) == 2);
}

static bool prints(Sim *sim, const char *line, int code, const char *words) {
        _cleanup_buf_ MrBuf out = {};

        return sim_millctl(sim, NULL, line, &out) == code && strstr(mr_buf_text(&out), words);
}

static void a_refused_stop_leaves_no_request_and_a_timeout_keeps_it(void **state) {
        Sim *sim = go(state, "wait 1");

        CHECK(sim, prints(sim, "pause kafka c", 0, "paused"));
        CHECK(sim, prints(sim, "stop kafka c", 1, "has no request to stop"));
        CHECK(sim, prints(sim, "resume kafka c", 0, "resumed"));
        CHECK(sim, count_running(go(state, "wait 1; hold A")) == 3);
        CHECK(sim, prints(sim, "stop kafka c --timeout 2s", 3, "The request to stop stands"));
        check_stopped(go(state, "release A"));
}

static void a_deleted_topic_names_its_way_back(void **state) {
        static const char advice[] =
                "annotate -n default kafkatopics single strimzi.io/managed=false";
        Sim *sim = go(state, "stop-cluster; delete KafkaTopic/single");
        const MrTree *topic = mr_tree_get(((Case *) *state)->slip.original, "KafkaTopic/single");
        _cleanup_error_ MrError err = {};

        CHECK(sim, store_apply(sim->store, topic, NULL, &err) < 0 && strstr(err.message, advice));
        CHECK(sim, prints(sim, advice, 0, "annotated"));
        CHECK(sim, !sim_is_stored(go(state, "wait 1"), "KafkaTopic", "single"));
        const SimPartition *before = sim_kafka_partition(sim, "single", 0);
        check_serves(go(state, "revert"));
        CHECK(sim, before && !before->topic->is_deleted);
}

static void the_last_combined_node_says_what_it_waits_for(void **state) {
        Sim *sim = go(state, "large");

        CHECK(sim, prints(sim, "stop kafka c", 0, "up to 5 minutes for the quorum"));
}

static void an_outage_after_a_start_by_hand_is_no_stop(void **state) {
        Sim *sim = go(state, "stop-cluster; start-by-hand 0; kill A & kill B & kill C; " NEW_TOPIC);

        CHECK(sim, prints(sim, "describe kafka c", 0, "Offline"));
        CHECK(sim, prints(sim, "describe kafkatopic new", 0, "does not answer"));
}

static void a_start_by_hand_shows_while_each_pass_fails(void **state) {
        Sim *sim = go(state, "stop-cluster; set Kafka/c spec.kafka.version=\"3.9.1\"");

        CHECK(sim, says(sim, "verdict.state", "Stopped"));
        for (size_t i = 0; i < sim->n_nodes; i++)
                start_by_hand(sim, sim->nodes[i]);
        CHECK(sim, count_running(go(state, "wait 60")) == 3);
        CHECK(sim, !says(sim, "verdict.state", "Stopped"));
        CHECK(sim, prints(sim, "stop kafka c", 1, "Kafka 3.9.1 cannot read"));
        check_serves(go(state, "set Kafka/c spec.kafka.version=\"4.3.1\""));
}

static void a_stop_takes_a_start_back_while_each_pass_fails(void **state) {
        Sim *sim = go(state, "stop-cluster; set Kafka/c spec.kafka.version=\"3.9.1\"");

        CHECK(sim, prints(sim, "start kafka c", 1, "takes it back"));
        CHECK(sim, !says(sim, "verdict.state", "Stopped"));
        CHECK(sim, prints(sim, "stop kafka c", 0, "is asked to stop"));
        CHECK(sim, says(sim, "verdict.state", "Stopped"));
}

static void a_start_without_one_host_says_that_clients_are_served(void **state) {
        Sim *sim = go(state, "delete KafkaTopic/single & delete KafkaTopic/pairs; stop-cluster");

        sim_machine_power(sim, other_host(sim), false);
        CHECK(sim,
              prints(go(state, "wait 60"), "start kafka c --timeout 1m", 3, "they are served"));
}

static void it_pages_nobody(void **state) {
        Sim *sim = go(state, SLIP_SAFE_DRAIN);

        sim_alerts_begin(sim);
        check_stopped(go(state, "stop-cluster; " NEW_TOPIC "; wait 2000"));
        CHECK(sim, !says(sim, "conditions", "NotReady") && count_needed_pods(sim) == 0);
        check_serves(go(state, "start-cluster; expect-applied"));
        check_alerts(sim, NULL);
}

static bool exports(Sim *sim, const char *words) {
        _cleanup_buf_ MrBuf text = {};

        sim_metrics(sim, &text);
        return strstr(mr_buf_text(&text), words);
}

static void only_its_own_connectors_are_excused(void **state) {
        static const char unready[] = "strimzi_resource_state{kind=\"KafkaConnector\"";
        Sim *sim = go(state, "stop-cluster");

        sim_apply(sim,
                  "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaConnect\nmetadata: {name: w}\n"
                  "spec: {replicas: 0, bootstrapServers: 'c-kafka-bootstrap.other:9092'}\n---\n"
                  "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaConnector\nspec: {class: a.B}\n"
                  "metadata: {name: sink, labels: {strimzi.io/cluster: w}}\n");
        CHECK(sim, exports(go(state, "wait 1"), unready));
        sim_patch(sim, "KafkaConnect", "w", "spec: {bootstrapServers: 'c-kafka-bootstrap:9092'}");
        CHECK(sim, !exports(go(state, "wait 1"), unready));
        CHECK(sim, exports(go(state, "start-cluster"), unready));
}

static void slow_stops_keep_their_order_and_page_nobody(void **state) {
        Sim *sim = go(state, "large");

        sim_alerts_begin(sim);
        check_stopped(go(state, "stop-cluster; wait 900"));
        check_order(sim);
        go(state, "start-cluster");
        CHECK(sim, count_running(sim) == 6);
        check_alerts(sim, NULL);
}

static void a_start_without_the_control_host_lasts(void **state) {
        Sim *sim = go(state, "stop-cluster");
        const size_t before = sim->kafka->processes.n;

        set_power(sim, 0, false);
        set_power(sim, 1, true);
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (sim->nodes[i]->machine != sim->machines[0])
                        start_by_hand(sim, sim->nodes[i]);
        sim_run(sim, 60 * SIM_SEC);
        sim_machine_power(sim, sim->machines[0], true);
        check_serves(go(state, "wait 60"));
        CHECK(sim, sim->kafka->processes.n == before + sim->n_nodes);
        CHECK(sim, says(sim, "conditions", "was started after its stop"));
        check_stopped(go(state, "start-cluster; stop-cluster"));
}

static void a_host_that_missed_the_stop_follows(void **state) {
        Sim *sim = go(state, "wait 1");

        sim_machine_power(sim, other_host(sim), false);
        check_stopped(go(state, "wait 60; stop-cluster"));
        CHECK(sim, says(sim, "verdict", "out of reach"));
        sim_machine_power(sim, other_host(sim), true);
        check_stopped(go(state, "wait 60"));
        check_serves(go(state, "start-cluster"));
}

static void a_start_without_one_host_shows_the_fault(void **state) {
        Sim *sim = go(state, "stop-cluster");

        sim_machine_power(sim, other_host(sim), false);
        sim_alerts_begin(sim);
        go(state, "wait 60; start-cluster; wait 420");
        CHECK(sim, count_running(sim) == 2 && says(sim, "verdict", "out of reach"));
        check_alerts(sim, "MillraceNodeDown");
        sim_machine_power(sim, other_host(sim), true);
        check_serves(go(state, "wait 60"));
}

static void a_pause_does_not_hide_a_start_that_stands_still(void **state) {
        Sim *sim = go(state, "stop-cluster");

        sim->look_fails = 100;
        go(state,
           "start-cluster; " ANNOTATE("strimzi.io/pause-reconciliation", "=\"true\"") "; wait 900");
        CHECK(sim, says(sim, "stopPhase", "Starting") && exports(sim, "nodes_ready{"));
}

static void an_old_backup_neither_stops_nor_starts_it(void **state) {
        Sim *sim = go(state, "backup; stop-cluster; restore");

        CHECK(sim, count_running(sim) == 0 && plan_says(sim, "needs your review"));
        go(state, "accept; stop-cluster; backup; start-cluster; restore");
        CHECK(sim, count_running(sim) == 3 && says(sim, "stopPhase", "StartedByHand"));
}

static void a_start_renews_what_has_expired(void **state) {
        Sim *sim = go(state, "stop-cluster");
        const size_t before = sim->kafka->processes.n;
        _cleanup_buf_ MrBuf old = {}, new = {};

        CHECK(sim, sim_secret(sim, "c-cluster-ca-cert", "ca.crt", &old));
        sim_stop(sim);
        sim->now += 4000 * DAY_USEC;
        sim_start(sim);
        check_stopped(go(state, "wait 10"));
        check_serves(go(state, "start-cluster"));
        CHECK(sim, sim_secret(sim, "c-cluster-ca-cert", "ca.crt", &new));
        CHECK(sim, !mr_streq(old.data, new.data));
        CHECK(sim, sim->kafka->processes.n == before + count_running(sim));
}

static void edits_wait_for_the_start(void **state) {
        Sim *sim = go(state, "stop-cluster");
        const size_t before = sim->n_actions;

        _cleanup_(mr_tree_freep) MrTree *previews =
                sim_preview(sim, "{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: "
                                 "{name: more, labels: {strimzi.io/cluster: c}}, spec: {replicas: "
                                 "1, roles: [broker], storage: {type: ephemeral}}}");
        const MrTree *waits = mr_tree_get(mr_tree_at(previews, 0), "waits");
        CHECK(sim, strstr(mr_tree_string(mr_tree_at(waits, 0)) ?: "", "the cluster is stopped"));
        check_stopped(go(state, "set KafkaNodePool/brokers spec.replicas=4; restart; discard B"));
        check_stopped(go(state, "set Kafka/c spec.kafka.version=\"3.9.1\""));
        go(state, "start-cluster");
        CHECK(sim, sim->n_actions == before && says(sim, "verdict", "Kafka 3.9.1 cannot read"));
        check_serves(go(state, "set Kafka/c spec.kafka.version=\"4.3.1\""));
        CHECK(sim, count_running(sim) == 7);
}

static void a_deletion_follows_the_last_wish_for_the_claims(void **state) {
        Sim *sim = go(state, "stop-cluster; set KafkaNodePool/dual spec.storage.deleteClaim=false; "
                             "delete Kafka/c");

        CHECK(sim, !sim_is_stored(sim, "Kafka", "c"));
        check_serves(go(state, "revert; approve Kafka/c"));
}

static int set_up(void **state) {
        Case *c = *state;

        c->slip = slip_set_up(cluster_named(c->cluster), 1);
        c->slip.sim->kafka->checks_service = c->slip.sim->kafka->checks_truth = true;
        return 0;
}

static int tear_down(void **state) {
        slip_done(&((Case *) *state)->slip);
        return 0;
}

#define ON(test, cluster)                                                                          \
        {                                                                                          \
#test " on " cluster, test, set_up, tear_down, &(Case) {                           \
                        cluster                                                                    \
                }                                                                                  \
        }

int main(void) {
        const struct CMUnitTest tests[] = {
                ON(it_stops_in_order_and_each_node_starts_once, "machines-split"),
                ON(it_stops_in_order_and_each_node_starts_once, "pods-zookeeper"),
                ON(a_copied_or_blocked_request_stops_no_node, "hosts-dual"),
                ON(ephemeral_data_keeps_it_running, "pods-dual"),
                ON(it_pages_nobody, "pods-dual"),
                ON(its_budget_needs_no_pod_until_the_start, "pods-dual"),
                ON(a_refused_stop_leaves_no_request_and_a_timeout_keeps_it, "hosts-dual"),
                ON(a_deleted_topic_names_its_way_back, "hosts-dual"),
                ON(only_its_own_connectors_are_excused, "pods-dual"),
                ON(a_start_without_the_control_host_lasts, "machines-dual"),
                ON(a_host_that_missed_the_stop_follows, "machines-dual"),
                ON(a_start_renews_what_has_expired, "hosts-zookeeper"),
                ON(a_start_renews_what_has_expired, "pods-dual"),
                ON(it_stops_in_order_and_each_node_starts_once, "routes-dual"),
                ON(it_stops_in_order_and_each_node_starts_once, "machines-adopted"),
                ON(slow_stops_keep_their_order_and_page_nobody, "machines-split"),
                ON(slow_stops_keep_their_order_and_page_nobody, "pods-zookeeper"),
                ON(a_start_without_one_host_shows_the_fault, "machines-dual"),
                ON(a_start_without_one_host_says_that_clients_are_served, "machines-dual"),
                ON(an_outage_after_a_start_by_hand_is_no_stop, "hosts-dual"),
                ON(a_start_by_hand_shows_while_each_pass_fails, "hosts-dual"),
                ON(a_stop_takes_a_start_back_while_each_pass_fails, "hosts-dual"),
                ON(the_last_combined_node_says_what_it_waits_for, "hosts-dual"),
                ON(an_old_backup_neither_stops_nor_starts_it, "hosts-dual"),
                ON(ephemeral_data_counts_after_its_pool_is_deleted, "pods-dual"),
                ON(ephemeral_data_counts_after_an_edit, "pods-dual"),
                ON(a_lost_status_starts_no_node, "hosts-dual"),
                ON(a_pause_does_not_hide_a_start_that_stands_still, "hosts-dual"),
                ON(edits_wait_for_the_start, "hosts-jbod"),
                ON(a_stop_names_the_secret_that_the_start_lacks, "hosts-dual"),
                ON(a_stop_names_the_secret_that_the_start_lacks, "pods-dual"),
                ON(a_deletion_follows_the_last_wish_for_the_claims, "hosts-dual"),
                ON(a_deletion_follows_the_last_wish_for_the_claims, "pods-dual"),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return _cmocka_run_group_tests("cluster stop", tests,
                                       getenv("MILLRACE_QUICK") ? N_QUICK : MR_ELEMENTS(tests),
                                       NULL, NULL);
}
