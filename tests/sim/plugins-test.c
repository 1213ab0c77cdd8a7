/* Other people's plugins: a platform with a natural mistake, and an operand that reads a Kafka. */

#include "sdk/claim-fact.h"
#include "small-cluster.h"

#define NODE "w-watcher-0"
#define WATCHER "{apiVersion: example.com/v1, kind: Watcher, metadata: {name: w}, spec: {}}"

/* --- an operand whose node gets the addresses from the status of the Kafka c */

static size_t n_passes;

static int desire(const MrResource *resource, const void *spec _unused_, const MrFacts *facts,
                  MrDesired *ret, MrError *err _unused_) {
        const MrResource *kafka = mr_facts_resource(facts, "Kafka", "c");
        const MrTree *servers =
                kafka ? mr_tree_find(kafka->tree, "status.listeners[0].bootstrapServers", false)
                      : NULL;
        MrWorkload workload = {.node = NODE,
                               .role = "worker",
                               .group = "w-watcher",
                               .software = "kafka",
                               .version = "3.9.1",
                               .main_class = "Watcher",
                               .tags = {.owner = resource}};
        MrFile file = {
                .node = NODE,
                .name = "server.properties",
                .content = mr_pairs_get(&resource->labels, "access")
                                   ? "process.roles=none\nservers=@{secret:a/bootstrap.servers}\n"
                                   : "process.roles=none\n"};

        mr_pairs_set(mr_parts_arena(ret->parts), &workload.settings, "servers",
                     mr_tree_string(servers) ?: "none");
        ret->recheck_sec = mr_pairs_get(&resource->labels, "recheck") ? 10 : 0;
        n_passes++;
        mr_parts_add(ret->parts, (MrPart){.kind = MR_PART_WORKLOAD, .workload = workload});
        mr_parts_add(ret->parts, (MrPart){.kind = MR_PART_FILE, .file = file});
        return 0;
}

static const char *const versions[] = {"v1", NULL};
static const MrField fields[] = {{}};
static const MrKind kind = {.group = "example.com",
                            .versions = versions,
                            .name = "Watcher",
                            .plural = "watchers",
                            .spec = fields,
                            .spec_size = 1};
static const MrKind *const kinds[] = {&kind, NULL};
static const MrOperandOps ops = {
        .struct_size = sizeof(ops), .kinds = kinds, .has_no_health_check = true, .desire = desire};
static const MrPlugin plugin = {MR_PLUGIN_HEADER, .name = "watcher", .operand = &ops};

/* No routine pass hides a reader that is not queued. */
static Sim *sim_with_plugin(void) {
        Sim *sim = sim_new(7);

        assert_true(registry_add(sim->registry, &plugin, NULL) >= 0);
        sim->resync_sec = 86400;
        return sim;
}

static const char *servers_of_watcher(Sim *sim) {
        return mr_tree_string(
                mr_tree_find(sim_node(sim, NODE)->running, "settings.servers", false));
}

static void a_reader_follows_the_status_of_another_resource(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_with_plugin();

        sim_start(sim);
        sim_apply(sim, WATCHER);
        sim_run(sim, 60 * SIM_SEC);
        assert_string_equal(servers_of_watcher(sim), "none");
        sim_apply(sim, SPEC("512m"));
        sim_run(sim, 180 * SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        const char *servers =
                mr_tree_string(mr_tree_find(status, "listeners[0].bootstrapServers", false));
        assert_non_null(servers);
        assert_string_equal(servers_of_watcher(sim), servers);
        const int pid = sim_node(sim, NODE)->pid;
        sim_crash(sim);
        sim_run(sim, 180 * SIM_SEC);
        assert_int_equal(sim_node(sim, NODE)->pid, pid);
}

static void a_node_follows_the_secret_of_a_kafka_access(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_with_plugin();

        sim_start(sim);
        sim_apply(sim, SPEC("512m"));
        sim_run(sim, 180 * SIM_SEC);
        sim_apply(sim, "{apiVersion: example.com/v1, kind: Watcher, metadata: {name: w, labels: "
                       "{access: a}}, spec: {}}");
        sim_run(sim, 900 * SIM_SEC);
        assert_true(!sim_node(sim, NODE) || !sim_node(sim, NODE)->running);
        sim_apply(sim, "{apiVersion: access.strimzi.io/v1alpha1, kind: KafkaAccess, metadata: "
                       "{name: a}, spec: {kafka: {name: c}}}");
        sim_run(sim, 20 * SIM_SEC);
        assert_true(sim_node(sim, NODE) && sim_node(sim, NODE)->running);
        const int pid = sim_node(sim, NODE)->pid;
        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {listeners: [{name: plain, port: 9300, type: internal, tls: "
                  "false}]}}");
        sim_run(sim, 600 * SIM_SEC);
        assert_int_not_equal(sim_node(sim, NODE)->pid, pid);
}

static void a_resource_without_tenants_gets_its_recheck(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_with_plugin();

        sim_start(sim);
        sim_apply(sim, "{apiVersion: example.com/v1, kind: Watcher, metadata: {name: w, labels: "
                       "{recheck: a}}, spec: {}}");
        sim_run(sim, 900 * SIM_SEC);
        n_passes = 0;
        sim_run(sim, 100 * SIM_SEC);
        assert_true(n_passes >= 9);
}

/* --- a platform that spoils its observations */

static struct {
        MrPlatformOps real;
        void (*spoil)(MrObservation *seen);
        MrObserved done;
        size_t n_starts;
} flawed;

static void on_observed(void *userdata, int r, const MrError *err, MrObservation *take_seen) {
        if (r >= 0 && flawed.spoil)
                flawed.spoil(take_seen);
        flawed.done(userdata, r, err, take_seen);
}

static int observe(MrPlatform *platform, MrObserved done, void *userdata, MrError *err) {
        flawed.done = done;
        return flawed.real.observe(platform, on_observed, userdata, err);
}

static int apply(MrPlatform *platform, const MrAction *actions, size_t n, MrApplied done,
                 void *userdata, MrError *err) {
        for (size_t i = 0; i < n; i++)
                flawed.n_starts += actions[i].verb == MR_VERB_START;
        return flawed.real.apply(platform, actions, n, done, userdata, err);
}

static Sim *sim_with_flaw(void (*spoil)(MrObservation *seen)) {
        Sim *sim = sim_with_plugin();

        flawed = (typeof(flawed)){sim->ops, spoil};
        sim->plugin.name = "other";
        sim->ops.observe = observe;
        sim->ops.apply = apply;
        sim_start(sim);
        return sim;
}

static void mend(Sim *sim) {
        flawed.spoil = NULL;
        sim_host_changed(sim);
        sim_run(sim, 120 * SIM_SEC);
}

static void expect_in_status(Sim *sim, const char *of, const char *name, const char *words,
                             bool is_there) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, of, name);
        _cleanup_buf_ MrBuf json = {};

        mr_json_write(status, 0, &json);
        if (!strstr(mr_buf_text(&json), words) == is_there)
                fail_msg("\"%s\" is %s: %s", words, is_there ? "missing" : "there",
                         mr_buf_text(&json));
}

static void misname_the_node(MrObservation *seen) {
        const MrTree *node = mr_tree_get(seen->nodes, "default/" NODE);

        if (node)
                mr_tree_set(seen->nodes, NODE, mr_tree_copy(node));
        mr_tree_remove(seen->nodes, "default/" NODE);
}

static void starts_without_effect_are_slowed_and_named(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_with_flaw(misname_the_node);

        sim_apply(sim, WATCHER);
        sim_run(sim, 300 * SIM_SEC);
        assert_in_range(flawed.n_starts, 5, 15);
        expect_in_status(sim, "Watcher", "w", "reports no running node of this name", true);
        mend(sim);
        expect_in_status(sim, "Watcher", "w", "reports no running node", false);
}

static void omit_whether_claims_had_data(MrObservation *seen) {
        for (size_t i = 0; i < mr_tree_size(seen->claims); i++) {
                _cleanup_free_ char *key = mr_strdup(mr_tree_key(seen->claims, i));
                MrClaimFact claim = mr_claim_read(mr_tree_at(seen->claims, i));
                claim.held_data = (MrTruth){};
                mr_tree_set(seen->claims, key, mr_claim_write(&claim));
        }
}

static void an_omitted_fact_is_a_warning(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_with_flaw(omit_whether_claims_had_data);

        sim_apply(sim, SPEC("512m"));
        sim_run(sim, 120 * SIM_SEC);
        expect_in_status(sim, "Kafka", "c",
                         "the platform other does not report prepared of the claim", true);
        mend(sim);
        expect_in_status(sim, "Kafka", "c", "PlatformOmitsFact", false);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_reader_follows_the_status_of_another_resource),
                cmocka_unit_test(a_node_follows_the_secret_of_a_kafka_access),
                cmocka_unit_test(a_resource_without_tenants_gets_its_recheck),
                cmocka_unit_test(starts_without_effect_are_slowed_and_named),
                cmocka_unit_test(an_omitted_fact_is_a_warning),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
