/* What the engine promises beside the order of steps: deletions end, failures back off, what others
 * change is put right, and nobody waits without need. */

#include "small-cluster.h"
#include "world/debug-log.h"

static void a_deletion_ends_and_keeps_the_data(void **state) {
        Sim *sim = *state;

        sim->in_deletion = true;
        sim_delete(sim, "Kafka", "c");
        sim_run(sim, 30 * SIM_SEC);
        assert_well(sim);
        assert_false(sim_is_stored(sim, "Kafka", "c"));
        assert_int_equal(mr_tree_size(sim->instances), 0);
        assert_int_equal(mr_tree_size(sim->claims), 3);
}

#define POOL                                                                                       \
        "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"                                   \
        "metadata: {name: p, labels: {strimzi.io/cluster: k}}\n"                                   \
        "spec: {replicas: 1, roles: [controller, broker], "                                        \
        "storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}}\n---\n"                  \
        "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: k}\n"                      \
        "spec: {kafka: {version: 4.3.1, listeners: "                                               \
        "[{name: plain, port: 9092, type: internal, tls: false}]}}\n"

/* A cluster without its pools would not know what it consists of, nor which data may go. */
static void a_pool_lasts_as_long_as_its_cluster(void **state) {
        Sim *sim = *state;

        sim_apply(sim, POOL);
        assert_true(sim_settle(sim, 300));
        assert_non_null(sim_node(sim, "k-p-0"));
        sim->in_deletion = sim->may_delete_data = true;
        sim_delete(sim, "KafkaNodePool", "p");
        sim_delete(sim, "Kafka", "k");
        sim_run(sim, 30 * SIM_SEC);
        assert_well(sim);
        assert_false(sim_is_stored(sim, "Kafka", "k") || sim_is_stored(sim, "KafkaNodePool", "p"));
        assert_null(sim_node(sim, "k-p-0"));
        assert_null(mr_tree_get(sim->claims, "data-k-p-0"));
}

/* The nodes go even when the pool went first, and the claims remember what it said of them. */
static void a_cluster_whose_pools_are_gone(void **state) {
        Sim *sim = *state;

        sim_apply(sim, POOL);
        assert_true(sim_settle(sim, 300));
        sim_delete(sim, "KafkaNodePool", "p");
        sim_run(sim, 10 * SIM_SEC);
        assert_false(sim_is_stored(sim, "KafkaNodePool", "p"));
        assert_int_equal(sim_node(sim, "k-p-0")->state, SIM_RUNNING);
        sim->in_deletion = sim->may_delete_data = true;
        sim_delete(sim, "Kafka", "k");
        sim_run(sim, 90 * SIM_SEC);
        assert_well(sim);
        assert_false(sim_is_stored(sim, "Kafka", "k"));
        assert_null(sim_node(sim, "k-p-0"));
        assert_null(mr_tree_get(sim->claims, "data-k-p-0"));
}

/* A deletion that cannot be carried out yet stays one. */
static void a_deletion_survives_failures_and_crashes(void **state) {
        Sim *sim = *state;

        sim->in_deletion = true;
        sim->apply_fails = 100;
        sim->fails_at_once = true;
        sim_delete(sim, "Kafka", "c");
        sim_run(sim, 60 * SIM_SEC);
        assert_true(sim_is_stored(sim, "Kafka", "c"));
        sim_crash(sim);
        sim_run(sim, 5 * SIM_SEC);
        assert_true(sim_is_stored(sim, "Kafka", "c"));
        sim->apply_fails = 0;
        sim_run(sim, 120 * SIM_SEC);
        assert_false(sim_is_stored(sim, "Kafka", "c"));
        assert_well(sim);
}

static void failures_back_off_and_are_reported(void **state) {
        Sim *sim = *state;

        sim->apply_fails = 100;
        sim->fails_at_once = true;
        sim_apply(sim, SPEC("640m"));
        unsigned before = sim->batches;
        sim_run(sim, 300 * SIM_SEC);
        /* A second, twice as long each time, and then regularly. */
        assert_in_range(sim->batches - before, 5, 40);
        assert_string_equal(ready(sim), "False");
        assert_true(is_told(sim, "Failed", "the disk is full"));
        sim->apply_fails = 0;
        assert_true(sim_settle(sim, 300));
        assert_string_equal(ready(sim), "True");
        assert_well(sim);
}

static void an_observation_that_fails_stops_everything(void **state) {
        Sim *sim = *state;

        sim->observe_fails = 100;
        sim_node_down(sim, sim_node(sim, "c-kafka-1"), SIM_FAILED);
        unsigned batches = sim->batches, before = sim->observations;
        sim_run(sim, 300 * SIM_SEC);
        assert_int_equal(sim->batches, batches);
        assert_in_range(sim->observations - before, 5, 30);
        sim->observe_fails = 0;
        assert_true(sim_settle(sim, 300));
        assert_well(sim);
}

static void a_namespace_that_is_not_seen_stops_no_other(void **state) {
        Sim *sim = *state;
        MrTree *files = mr_tree_get(mr_tree_get(sim->instances, "c-kafka-0"), "files");

        mr_tree_set_string(files, "server.properties", "edited");
        sim->unseen = "default";
        sim_host_changed(sim);
        sim_run(sim, 60 * SIM_SEC);
        assert_string_equal(mr_tree_get_string(files, "server.properties"), "edited");
        assert_string_equal(ready(sim), "False");
        assert_true(is_told(sim, "Failed", "namespace default cannot be observed: no right"));
        sim->unseen = "other";
        assert_true(sim_settle(sim, 60));
        assert_string_not_equal(mr_tree_get_string(files, "server.properties"), "edited");
        assert_string_equal(ready(sim), "True");
        assert_well(sim);
}

typedef int (*Lower)(const MrPlatformOps *ops, const char *ns, const MrParts *parts,
                     const MrFacts *facts, MrManifests *ret, MrError *err);
static Lower lower_of_host;

/* As on Kubernetes, where clusters share no ports. */
static int lower_without_ports(const MrPlatformOps *ops, const char *ns, const MrParts *parts,
                               const MrFacts *facts, MrManifests *ret, MrError *err) {
        int r = lower_of_host(ops, ns, parts, facts, ret, err);
        const MrPairs *pairs = mr_manifests_remembered(ret);

        for (size_t i = 0; i < pairs->n; i++)
                if (mr_starts_with(pairs->items[i].key, "port/"))
                        pairs->items[i].key = mr_arena_strf(mr_manifests_arena(ret), "own-%s",
                                                            pairs->items[i].key);
        return r;
}

/* The host reports changes for all clusters at once, so the steps of the new one hang here. */
static void a_new_cluster_queues_no_other(void **state) {
        Sim *sim = *state;
        _cleanup_free_ char *spec = mr_strdup(SPEC("512m"));

        sim_run(sim, 5 * SIM_SEC);
        lower_of_host = sim->ops.lower;
        sim->ops.lower = lower_without_ports;
        sim->hangs = "d-";
        strstr(spec, "name: c")[strlen("name: ")] = 'd';
        _cleanup_free_ char *log = sim_log_of(sim, LOG_DEBUG, spec, 2 * SIM_SEC);
        _cleanup_(mr_buf_wipe) MrBuf authority = {};
        assert_true(sim_secret(sim, "d-cluster-ca-cert", "ca.crt", &authority));
        assert_non_null(strstr(log, "Kafka/default/d is queued"));
        assert_null(strstr(log, "Kafka/default/c is queued"));
}

#define LOGGED_TOPIC                                                                               \
        "apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\n"                                      \
        "metadata: {name: t, labels: {strimzi.io/cluster: c}}\nspec: {}\n---\n"

static void the_debug_log_says_why_a_resource_is_queued_and_what_it_waits_for(void **state) {
        static const char *const lines[] = {
                "Kafka/default/c is queued because it was stored.",
                "Kafka/default/c waits for its steps to end.",
                "Kafka/default/c is queued because the platform reported a change.",
                "Kafka/default/c waits for a new observation.",
                "Kafka/default/c is queued because a probe has ended.",
                "Kafka/default/c: update unit c-kafka-0 waits: ",
                "KafkaTopic/default/t is queued because it was stored.",
                "KafkaTopic/default/t waits for its cluster to answer a read.",
        };
        _cleanup_free_ char *debug =
                sim_log_of(*state, LOG_DEBUG, LOGGED_TOPIC SPEC("640m"), 60 * SIM_SEC);
        _cleanup_free_ char *info = sim_log_of(*state, LOG_INFO, SPEC("512m"), 60 * SIM_SEC);

        for (size_t i = 0; i < MR_ELEMENTS(lines); i++)
                if (!strstr(debug, lines[i]))
                        fail_msg("the log lacks \"%s\"", lines[i]);
        assert_non_null(strstr(info, "the spec changed"));
        assert_null(strstr(info, "is queued"));
}

static void a_file_that_was_edited_is_put_back(void **state) {
        Sim *sim = *state;
        MrTree *files = mr_tree_get(mr_tree_get(sim->instances, "c-kafka-0"), "files");

        mr_tree_set_string(files, "server.properties", "edited");
        sim_host_changed(sim);
        sim_run(sim, 2 * SIM_SEC);
        assert_string_not_equal(mr_tree_get_string(files, "server.properties"), "edited");
        assert_true(is_told(sim, "Repaired", "file c-kafka-0/server.properties"));
        assert_int_equal(sim_node(sim, "c-kafka-0")->state, SIM_RUNNING);
        assert_well(sim);
}

/* Nobody tells of it, as when a watch has lost something. */
static void a_full_pass_finds_what_nobody_told(void **state) {
        Sim *sim = *state;
        MrTree *files = mr_tree_get(mr_tree_get(sim->instances, "c-kafka-0"), "files");

        sim->resync_sec = 600;
        sim_crash(sim);
        sim_run(sim, 300 * SIM_SEC);
        mr_tree_set_string(files, "server.properties", "edited");
        sim_run(sim, 200 * SIM_SEC);
        assert_string_equal(mr_tree_get_string(files, "server.properties"), "edited");
        sim_run(sim, 200 * SIM_SEC);
        assert_string_not_equal(mr_tree_get_string(files, "server.properties"), "edited");
        assert_well(sim);
}

/* As often as it may, and at the end all the same. */
static void a_quarrel_is_bounded(void **state) {
        Sim *sim = *state;
        MrTree *files = mr_tree_get(mr_tree_get(sim->instances, "c-kafka-0"), "files");
        unsigned n = 0;

        for (unsigned i = 0; i < 300; i++) {
                const char *text = mr_tree_get_string(files, "server.properties");
                n += !mr_streq(text, "edited");
                mr_tree_set_string(files, "server.properties", "edited");
                sim_host_changed(sim);
                sim_run(sim, SIM_SEC);
        }
        /* Five, and one in thirty seconds. */
        assert_in_range(n, 12, 16);
        assert_string_equal(mr_tree_get_string(files, "server.properties"), "edited");
        assert_true(sim_settle(sim, 60));
        assert_string_not_equal(mr_tree_get_string(files, "server.properties"), "edited");
        assert_well(sim);
}

static void data_is_kept_and_leaves_at_once(void **state) {
        Sim *sim = *state;
        size_t actions = sim->n_actions;

        sim_apply(sim, "apiVersion: v1\nkind: Secret\nmetadata: {name: own}\n"
                       "stringData: {a: b}\n---\napiVersion: v1\nkind: ConfigMap\n"
                       "metadata: {name: texts}\n---\napiVersion: storage.k8s.io/v1\n"
                       "kind: StorageClass\nmetadata: {name: fast}\nprovisioner: p\n");
        sim_run(sim, 2 * SIM_SEC);
        sim_crash(sim);
        assert_true(sim_settle(sim, 60));
        assert_int_equal(sim->n_actions, actions);
        sim_check_settled(sim);
        assert_true(sim_is_stored(sim, "Secret", "own"));
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "ConfigMap", "texts");
        assert_int_equal(mr_tree_size(status), 0);
        sim_delete(sim, "Secret", "own");
        sim_delete(sim, "ConfigMap", "texts");
        sim_delete(sim, "StorageClass", "fast");
        sim_run(sim, 2 * SIM_SEC);
        assert_false(sim_is_stored(sim, "Secret", "own") ||
                     sim_is_stored(sim, "ConfigMap", "texts") ||
                     sim_is_stored(sim, "StorageClass", "fast"));
        assert_int_equal(sim->n_actions, actions);
        assert_well(sim);
}

/* An authority somebody wrote signs what follows. */
static void what_was_written_is_used(void **state) {
        Sim *sim = *state;
        _cleanup_(mr_buf_wipe) MrBuf made = {}, used = {}, yaml = {};
        _cleanup_(mr_tree_freep) MrTree *secret = mr_tree_new_map();
        const char *const names[] = {"c-cluster-ca", "c-cluster-ca-cert"};
        const char *const keys[] = {"ca.key", "ca.crt"};

        for (size_t i = 0; i < 2; i++) {
                mr_buf_clear(&made);
                assert_true(sim_secret(sim, names[i], keys[i], &made));
                mr_buf_clear(&yaml);
                mr_tree_set_string(secret, "apiVersion", "v1");
                mr_tree_set_string(secret, "kind", "Secret");
                mr_tree_set_string(mr_tree_need_map(secret, "metadata"), "name", names[i]);
                mr_tree_set(secret, "stringData", mr_tree_new_map());
                mr_tree_set_string(mr_tree_get(secret, "stringData"), keys[i], mr_buf_text(&made));
                mr_yaml_write(secret, &yaml);
                sim_apply(sim, mr_buf_text(&yaml));
                assert_true(sim_secret(sim, names[i], keys[i], &used));
        }
        size_t actions = sim->n_actions;
        sim_run(sim, 5 * SIM_SEC);
        sim_check_settled(sim);
        assert_int_equal(sim->n_actions, actions);
        sim_lose_secret(sim, "c-kafka-0");
        assert_true(sim_settle(sim, 300));
        assert_well(sim);
}

/* Nothing is under way, and what was seen last still holds. */
static void become_quiet(Sim *sim) {
        for (int i = 0; i < 20000; i++) {
                sim_run(sim, SIM_MSEC);
                if (sim_is_quiet(sim))
                        return;
        }
        fail();
}

/* How often the host is looked at until something is done to it. */
static unsigned looks_before_acting(Sim *sim, unsigned batches, unsigned observations) {
        for (int i = 0; i < 20000 && sim->batches == batches; i++)
                sim_run(sim, SIM_MSEC / 10);
        assert_true(sim->batches > batches);
        return sim->observations - observations;
}

#define SMALL(name)                                                                                \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: " name "}\nspec:\n"   \
        "  zookeeper: {replicas: 1, storage: {type: persistent-claim, size: 1Gi}}\n"               \
        "  kafka:\n    version: 3.9.1\n    replicas: 1\n"                                          \
        "    listeners: [{name: plain, port: 9092, type: internal, tls: false}]\n"                 \
        "    storage: {type: persistent-claim, size: 1Gi}\n"
#define OTHER SMALL("d")

/* What was seen last is good enough to make something, and not to take anything down. */
static void what_is_new_does_not_wait_for_a_look(void **state) {
        Sim *sim = *state;

        become_quiet(sim);
        unsigned batches = sim->batches, observations = sim->observations;
        sim_apply(sim, OTHER);
        assert_int_equal(looks_before_acting(sim, batches, observations), 0);
        assert_true(sim_settle(sim, 300));
        become_quiet(sim);
        batches = sim->batches;
        observations = sim->observations;
        assert_well(sim);
        sim_delete(sim, "Kafka", "d");
        assert_int_equal(looks_before_acting(sim, batches, observations), 1);
}

/* A request that is never answered holds up the cluster it is for, and no other one. */
static void nobody_waits_for_what_hangs(void **state) {
        Sim *sim = *state;

        sim->ops.is_parallel = true;
        sim->hangs = "d-";
        sim_apply(sim, OTHER);
        sim_run(sim, 5 * SIM_SEC);
        assert_null(sim_node(sim, "d-kafka-0"));
        sim_node_down(sim, sim_node(sim, "c-kafka-1"), SIM_FAILED);
        sim_run(sim, 5 * SIM_SEC);
        assert_int_equal(sim_node(sim, "c-kafka-1")->state, SIM_RUNNING);
        assert_well(sim);
}

/* However many they are. */
static void nobody_waits_for_many_that_hang(void **state) {
        Sim *sim = *state;

        sim->ops.is_parallel = true;
        sim->hangs = "d";
        for (int i = 0; i < 17; i++) {
                _cleanup_free_ char *yaml = mr_strf(SMALL("d%d"), i);
                sim_apply(sim, yaml);
        }
        sim_run(sim, 20 * SIM_SEC);
        sim_node_down(sim, sim_node(sim, "c-kafka-1"), SIM_FAILED);
        sim_run(sim, 5 * SIM_SEC);
        assert_int_equal(sim_node(sim, "c-kafka-1")->state, SIM_RUNNING);
        assert_well(sim);
}

/* When something on the host may be another, it is looked at first. */
static void what_is_new_after_a_change_waits_for_a_look(void **state) {
        Sim *sim = *state;

        become_quiet(sim);
        unsigned batches = sim->batches, observations = sim->observations;
        sim_kick(sim);
        sim_apply(sim, OTHER);
        assert_int_equal(looks_before_acting(sim, batches, observations), 1);
        assert_true(sim_settle(sim, 300));
        assert_well(sim);
}

/* The user deletes a cluster and its claims, and applies it again. */
static void a_new_cluster_sees_a_change_that_concerned_no_resource(void **state) {
        Sim *sim = *state;

        sim->in_deletion = true;
        sim_delete(sim, "Kafka", "c");
        sim_run(sim, 30 * SIM_SEC);
        assert_false(sim_is_stored(sim, "Kafka", "c"));
        unsigned batches = sim->batches, observations = sim->observations;
        sim_platform_changed(sim, "c");
        sim_apply(sim, SMALL("c"));
        assert_int_equal(looks_before_acting(sim, batches, observations), 1);
}

/* --- data that a platform has to read first */

static char turns[16];     /* whose they were, by the last letter of their keys */
static uint64_t data_usec; /* after so long it is there */
static bool is_asked, is_there;

static void bring_data(Sim *sim, void *data _unused_) {
        is_there = true;
        sim_platform_changed(sim, "d");
}

static int read_slowly(MrPlatform *platform _unused_, const char *sake,
                       const MrStrings *names _unused_, MrError *err _unused_) {
        size_t n = strlen(turns);

        if (n + 1 < sizeof(turns))
                turns[n] = sake[strlen(sake) - 1];
        if (!mr_ends_with(sake, "/d"))
                return 1;
        if (!is_asked)
                sim_at(sim_now, data_usec, bring_data, NULL);
        is_asked = true;
        return is_there;
}

/* Both are due, the new one first, and what it refers to is not known yet. */
static void begin_reading(Sim *sim, uint64_t usec) {
        become_quiet(sim);
        data_usec = usec;
        is_asked = is_there = false;
        memset(turns, 0, sizeof(turns));
        sim->ops.follow = read_slowly;
        sim_apply(sim, OTHER);
        sim_kick(sim);
}

static void what_is_new_goes_on_as_soon_as_it_can(void **state) {
        Sim *sim = *state;

        begin_reading(sim, 5 * SIM_MSEC);
        sim_run(sim, 200 * SIM_MSEC);
        assert_true(mr_starts_with(turns, "dcd"));
        assert_true(sim_settle(sim, 300));
        assert_well(sim);
}

static void nobody_waits_for_long_until_it_can(void **state) {
        Sim *sim = *state;

        begin_reading(sim, 10 * SIM_SEC);
        sim_run(sim, 200 * SIM_MSEC);
        assert_true(mr_starts_with(turns, "dc"));
        assert_null(sim_node(sim, "d-kafka-0"));
        assert_true(sim_settle(sim, 300));
        assert_non_null(sim_node(sim, "d-kafka-0"));
        assert_well(sim);
}

static void a_pass_reads_no_records_of_other_clusters(void **state) {
        Sim *sim = *state;

        sim_apply(sim, OTHER);
        assert_true(sim_settle(sim, 300));
        _cleanup_(facts_freep) MrFacts *own = sim_facts(sim, "Kafka", "c"),
                                       *other = sim_facts(sim, "Kafka", "d");
        for (size_t i = 0; i < 2; i++) {
                const char *key = i ? "claim/default/data-c-kafka-0" : "signs/default/c-cluster-ca";
                assert_non_null(mr_facts_remembered(own, key));
                assert_null(mr_facts_remembered(other, key));
        }
}

static void a_new_cluster_is_urgent_until_it_has_its_keys(void **state) {
        Sim *sim = *state;

        become_quiet(sim);
        sim_apply(sim, OTHER);
        const List *jobs = workqueue_jobs(sim->engine->queue);
        while (!jobs->first)
                sim_run(sim, SIM_MSEC / 10);
        const Tracked *other = cache_resources(sim->engine->cache)->items[1];
        const WorkJob *job = LIST_ITEM(WorkJob, entry, jobs->first);
        assert_string_equal(job->key, other->key);
        assert_false(job->is_of_platform);
        assert_int_equal(workqueue_priority(other), PRIORITY_NEW);
        assert_true(sim_settle(sim, 300));
        assert_int_equal(workqueue_priority(other), PRIORITY_NORMAL);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(a_deletion_ends_and_keeps_the_data),
                TEST_EMPTY(a_pool_lasts_as_long_as_its_cluster),
                TEST_EMPTY(a_cluster_whose_pools_are_gone),
                TEST(a_deletion_survives_failures_and_crashes),
                TEST(failures_back_off_and_are_reported),
                TEST(an_observation_that_fails_stops_everything),
                TEST(what_is_new_does_not_wait_for_a_look),
                TEST(what_is_new_after_a_change_waits_for_a_look),
                TEST(a_new_cluster_sees_a_change_that_concerned_no_resource),
                TEST(nobody_waits_for_what_hangs),
                TEST(nobody_waits_for_many_that_hang),
                TEST(what_is_new_goes_on_as_soon_as_it_can),
                TEST(nobody_waits_for_long_until_it_can),
                TEST(a_pass_reads_no_records_of_other_clusters),
                TEST(a_new_cluster_is_urgent_until_it_has_its_keys),
                TEST(a_namespace_that_is_not_seen_stops_no_other),
                TEST(a_file_that_was_edited_is_put_back),
                TEST(a_full_pass_finds_what_nobody_told),
                TEST(a_quarrel_is_bounded),
                TEST(data_is_kept_and_leaves_at_once),
                TEST(what_was_written_is_used),
                TEST(a_new_cluster_queues_no_other),
                TEST(the_debug_log_says_why_a_resource_is_queued_and_what_it_waits_for),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
