/* Long work ends in the large profile, and pages nobody while it is healthy. MILLRACE_QUICK plays
 * the first few cases, and MILLRACE_SIM_TEST those that match its pattern. */

#include "played.h"
#include "sim/world/large.h"
#include "sim/world/messages/origins.h"
#include "sim/world/migration.h"

#define ROLL "set Kafka/c spec.kafka.config[\"auto.create.topics.enable\"]=false"
#define REBALANCE                                                                                  \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaRebalance\nspec: {}\n"                   \
        "metadata: {name: r, labels: {strimzi.io/cluster: c}, "                                    \
        "annotations: {strimzi.io/rebalance-auto-approval: 'true'}}\n"
#define CONTROLLERS                                                                                \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaNodePool\n"                              \
        "metadata: {name: controller, labels: {strimzi.io/cluster: c}}\n"                          \
        "spec: {roles: [controller], replicas: 3, storage: {type: persistent-claim, size: 1Gi}}\n"

#define AWAIT(sim, holds)                                                                          \
        do {                                                                                       \
                for (int sec = 0; sec < slip_patience_sec(sim) && !(sim)->violation && !(holds);   \
                     sec += 10)                                                                    \
                        sim_run(sim, 10 * SIM_SEC);                                                \
                CHECK(sim, holds);                                                                 \
        } while (0)

static void step(Slip *slip, const char *text) {
        _cleanup_free_ char *copy = mr_strdup(text);

        slip_step(slip, copy);
}

/* With a single replica, each restart is an outage. So that topic goes. */
static Sim *enlarge(Slip *slip) {
        Sim *sim = slip->sim;
        SimKafkaTopic *single = sim_kafka_partition(sim, "single", 0)->topic;

        step(slip, "delete KafkaTopic/single");
        mr_tree_remove(slip->original, "KafkaTopic/single");
        single->is_deleted = single->is_given_up = true;
        sim_large_begin(sim);
        sim_run(sim, 10 * SIM_SEC);
        sim->kafka->served_usec = sim->now;
        sim->kafka->checks_service = sim->kafka->checks_truth = true;
        sim_alerts_begin(sim);
        return sim;
}

static bool says(Sim *sim, const char *kind, const char *name, const char *path,
                 const char *value) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, kind, name);

        return mr_streq(mr_tree_string(mr_tree_find(status, path, false)), value);
}

static bool describe_says(Sim *sim, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *answer = sim_describe(sim, "Kafka", "c"),
                                        *status = sim_status(sim, "Kafka", "c");
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(answer, 0, &text);
        mr_json_write(status, 0, &text);
        return strstr(mr_buf_text(&text), words);
}

static void check_no_page(Sim *sim) {
        _cleanup_free_ char *fired = sim_alerts_fired(sim);

        if (*fired)
                sim_violated(sim, "Patience: a healthy change fires %s", fired);
        CHECK(sim, true);
}

static void check_page(Sim *sim, const char *alert) {
        _cleanup_free_ char *fired = sim_alerts_fired(sim);

        sim_note(sim, "alerts: %s", fired);
        CHECK(sim, strstr(fired, alert));
}

static size_t count_led(Sim *sim, const char *node) {
        size_t n = 0;

        PARTITION_EACH (partition, sim->kafka->clusters.items[0])
                n += partition->assignment.leader == process_of(sim, node)->id;
        return n;
}

static size_t count_replicas(Sim *sim, int id) {
        size_t n = 0;

        PARTITION_EACH (partition, sim->kafka->clusters.items[0])
                n += !partition->topic->is_passing && sim_ids_has(&partition->assignment.isr, id);
        return n;
}

static const SimProcess *catching_up(Sim *sim) {
        RUNNING_EACH (process, sim->kafka)
                if (process_catches_up(sim->kafka, process))
                        return process;
        return NULL;
}

static size_t count_new_processes(Sim *sim, size_t n_before) {
        return sim->kafka->processes.n - n_before;
}

static void a_roll_ends_with_even_leaders(void **state) {
        const SlipCluster *cluster = cluster_named(*state);
        _cleanup_slip_ slip = slip_set_up(cluster, 1);
        Sim *sim = enlarge(&slip);
        const size_t n = sim->kafka->processes.n;

        step(&slip, ROLL);
        AWAIT(sim, says(sim, "Kafka", "c", "verdict.state", "Healthy") &&
                           count_new_processes(sim, n) >= 3);
        CHECK(sim, sim_kafka_calm(sim, 40, 600));
        CHECK(sim, count_new_processes(sim, n) == 3);
        check_no_page(sim);
        for (size_t i = 0; i < 3; i++)
                CHECK(sim, count_led(sim, cluster->brokers[i]) >= 3);
}

static void an_adoption_ends(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up_foreign(1);
        Sim *sim = enlarge(&slip);

        MR_TREE_EACH (document, slip.original)
                slip_apply(&slip, document);
        AWAIT(sim, count_new_processes(sim, 3) == 3);
        CHECK(sim, slip_calm(sim, true));
        step(&slip, "finish");
        AWAIT(sim, sim_origins_count(sim, "finished") == 3);
        check_no_page(sim);
}

static void a_rebalance_ends(void **state) {
        _cleanup_slip_ slip = slip_set_up(cluster_named(*state), 1);
        Sim *sim = enlarge(&slip);

        slip_play(&slip, "set KafkaNodePool/dual spec.replicas=4");
        sim_apply(sim, REBALANCE);
        AWAIT(sim, says(sim, "KafkaRebalance", "r", "state", "Ready") ||
                           says(sim, "KafkaRebalance", "r", "state", "NotReady"));
        CHECK(sim, says(sim, "KafkaRebalance", "r", "state", "Ready"));
        CHECK(sim, count_replicas(sim, 3) >= 6);
        check_no_page(sim);
}

static void add_topic(Sim *sim) {
        MrTree *topics = mr_tree_get(sim->migration, "topics");
        _cleanup_free_ char *name = mr_strf("t%zu", mr_tree_size(topics));

        mr_tree_set_string(topics, name, "1");
}

static void keep_adding_topics(Sim *sim, void *data _unused_) {
        add_topic(sim);
        if (!sim->is_ending)
                sim_at(sim, 5 * SIM_MINUTE, keep_adding_topics, NULL);
}

/* Only the world without messages has migrations. */
static void a_migration_ends(void **state) {
        _cleanup_slip_ slip = {sim_new(1), slip_documents(cluster_named(*state)),
                               mr_tree_new_map()};
        Sim *sim = slip.sim;

        sim_migration_init(sim);
        sim_start(sim);
        MR_TREE_EACH (document, slip.original)
                slip_apply(&slip, document);
        CHECK(sim, sim_settle(sim, 300));
        for (int i = 0; i < 600; i++)
                add_topic(sim);
        keep_adding_topics(sim, NULL);
        sim_large_begin(sim);
        sim_alerts_begin(sim);
        sim_apply(sim, CONTROLLERS);
        sim_patch(sim, "Kafka", "c", "metadata: {annotations: {strimzi.io/kraft: migration}}");
        AWAIT(sim, says(sim, "Kafka", "c", "kafkaMetadataState", "KRaftPostMigration"));
        sim_patch(sim, "Kafka", "c", "metadata: {annotations: {strimzi.io/kraft: enabled}}");
        AWAIT(sim, says(sim, "Kafka", "c", "kafkaMetadataState", "KRaft"));
        check_no_page(sim);
}

/* A controller fails, so that no client notices. */
static void a_second_fault_in_a_roll_pages(void **state) {
        _cleanup_slip_ slip = slip_set_up(cluster_named(*state), 1);
        Sim *sim = enlarge(&slip);

        step(&slip, ROLL);
        AWAIT(sim, catching_up(sim));
        sim_kafka_take_down(sim, cluster_named(*state)->voters[0], false);
        sim_run(sim, 18 * SIM_MINUTE);
        check_page(sim, "MillraceAtRisk");
}

static void a_roll_that_stands_still_pages(void **state) {
        _cleanup_slip_ slip = slip_set_up(cluster_named(*state), 1);
        Sim *sim = enlarge(&slip);

        step(&slip, ROLL);
        AWAIT(sim, catching_up(sim));
        sim_kubernetes_add_neighbour(sim, "noise", catching_up(sim)->name);
        sim_run(sim, 45 * SIM_MINUTE);
        check_page(sim, "MillraceAtRisk");
}

static void a_broker_recovers_after_the_users_short_timeout(void **state) {
        _cleanup_slip_ slip = slip_set_up(cluster_named(*state), 1);

        slip_play(&slip, "set Kafka/c spec.kafka.template.pod.terminationGracePeriodSeconds=60");

        Sim *sim = enlarge(&slip);
        const size_t n = sim->kafka->processes.n;

        step(&slip, "restart c-dual-0");
        AWAIT(sim, count_new_processes(sim, n) == 1);
        sim_run(sim, SIM_RECOVERY_USEC / 2);
        CHECK(sim, describe_says(sim, "loading logs: ") && describe_says(sim, "StopTimedOut"));
        AWAIT(sim, says(sim, "Kafka", "c", "verdict.state", "Healthy"));
        CHECK(sim, count_new_processes(sim, n) == 1);
}

#define N_QUICK 2
#define ON(test, cluster)                                                                          \
        {                                                                                          \
#test " on " cluster, test, .initial_state = (char[]) {                            \
                        cluster                                                                    \
                }                                                                                  \
        }

int main(void) {
        const struct CMUnitTest tests[] = {
                ON(a_roll_ends_with_even_leaders, "machines-dual"),
                cmocka_unit_test(an_adoption_ends),
                ON(a_second_fault_in_a_roll_pages, "hosts-static"),
                ON(a_roll_ends_with_even_leaders, "pods-zookeeper"),
                ON(a_rebalance_ends, "hosts-dual"),
                ON(a_rebalance_ends, "pods-dual"),
                ON(a_migration_ends, "hosts-pool"),
                ON(a_roll_that_stands_still_pages, "pods-dual"),
                ON(a_broker_recovers_after_the_users_short_timeout, "hosts-dual"),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return _cmocka_run_group_tests("patience", tests,
                                       getenv("MILLRACE_QUICK") ? N_QUICK : MR_ELEMENTS(tests),
                                       NULL, NULL);
}
