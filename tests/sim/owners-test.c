/* A Kafka and a resource of another kind with the same name never touch each other's objects. */

#include "sdk/owner.h"
#include "small-cluster.h"

#define WORKERS_MAX 3
#define WORKERS(spec) "apiVersion: example.com/v1\nkind: Workers\nmetadata: {name: c}\nspec: " spec

typedef struct WorkersSpec {
        int64_t replicas;
        const char *group;
} WorkersSpec;

/* Only the first worker has storage, so both places of the owner are covered. */
static void add_worker(const MrResource *resource, const char *node, int id, MrParts *parts) {
        MrWorkload workload = {.node = node,
                               .node_id = id,
                               .role = "worker",
                               .group = "c-worker",
                               .software = "kafka",
                               .version = "3.9.1",
                               .main_class = "Worker",
                               .tags = {.owner = resource}};
        MrFile file = {
                .node = node, .name = "server.properties", .content = "process.roles=none\n"};
        MrVolume volume = {.node = node,
                           .name = "data",
                           .claim = "data-c-worker-0",
                           .cluster = mr_owner_key(mr_parts_arena(parts), resource),
                           .cluster_id = "workers",
                           .role = "worker"};

        mr_parts_add(parts, (MrPart){.kind = MR_PART_WORKLOAD, .workload = workload});
        mr_parts_add(parts, (MrPart){.kind = MR_PART_FILE, .file = file});
        if (id == 0)
                mr_parts_add(parts, (MrPart){.kind = MR_PART_VOLUME, .volume = volume});
}

static int desire_workers(const MrResource *resource, const void *data,
                          const MrFacts *facts _unused_, MrDesired *ret, MrError *err _unused_) {
        const WorkersSpec *spec = data;
        MrArena *arena = mr_parts_arena(ret->parts);

        for (int i = 0; i < WORKERS_MAX; i++) {
                const char *node = mr_arena_strf(arena, "c-%s-%d", spec->group, i);
                mr_health_add(ret->parts, &ret->health, node);
                mr_grant(ret->parts, MR_GATE_STOP, node);
                if (i < spec->replicas)
                        add_worker(resource, node, i, ret->parts);
        }
        return 0;
}

static const MrField fields[] = {
        MR_INT("replicas", WorkersSpec, replicas, .max = WORKERS_MAX, .doc = "Number of nodes."),
        MR_STRING("group", WorkersSpec, group, .fallback = "worker", .doc = "Part of their names."),
        {},
};
static const char *const versions[] = {"v1", NULL};
static const MrKind kind = {.group = "example.com",
                            .versions = versions,
                            .name = "Workers",
                            .plural = "workers",
                            .spec = fields,
                            .spec_size = sizeof(WorkersSpec)};
static const MrKind *const kinds[] = {&kind, NULL};
static const MrOperandOps ops = {
        .struct_size = sizeof(ops), .kinds = kinds, .desire = desire_workers};
static const MrPlugin plugin = {MR_PLUGIN_HEADER, .name = "workers", .operand = &ops};

static Sim *sim_with_kafka(void) {
        Sim *sim = sim_new(7);

        assert_true(registry_add(sim->registry, &plugin, NULL) >= 0);
        sim_start(sim);
        sim_apply(sim, SPEC("512m"));
        assert_true(sim_settle(sim, 300));
        return sim;
}

/* The units, files, processes and claims of one of the two resources. */
static MrTree *objects_of(Sim *sim, bool of_workers) {
        static const char *const keys[] = {"instances", "claims"};
        _cleanup_(mr_tree_freep) MrTree *all = sim_host_observe(sim);
        MrTree *objects = mr_tree_new_map();

        for (size_t k = 0; k < MR_ELEMENTS(keys); k++) {
                const MrTree *map = mr_tree_get(all, keys[k]);
                for (size_t i = 0; i < mr_tree_size(map); i++)
                        if ((strstr(mr_tree_key(map, i), "worker") != NULL) == of_workers)
                                mr_tree_set(objects, mr_tree_key(map, i),
                                            mr_tree_copy(mr_tree_at(map, i)));
        }
        return objects;
}

/* Lower case scales the Kafka (k) or the workers (w) down. Upper case deletes. */
static void step(Sim *sim, char what) {
        bool on_kafka = what == 'k' || what == 'K';
        _cleanup_(mr_tree_freep) MrTree *before = objects_of(sim, on_kafka);
        size_t n = sim->n_nodes;

        sim->in_deletion = what == 'K';
        if (what == 'k') {
                sim_node(sim, "c-kafka-1")->is_drained = true;
                sim_patch(sim, "Kafka", "c", "spec: {kafka: {replicas: 1}}");
        } else if (what == 'w')
                sim_apply(sim, WORKERS("{replicas: 2}"));
        else
                sim_delete(sim, on_kafka ? "Kafka" : "Workers", "c");
        sim_run(sim, 120 * SIM_SEC);
        assert_well(sim);
        assert_int_equal(n - sim->n_nodes, what == 'k' || what == 'w' ? 1 : 2);
        _cleanup_(mr_tree_freep) MrTree *after = objects_of(sim, on_kafka);
        assert_true(mr_tree_equal(before, after));
}

static void scaling_and_deleting_in_every_order(void **state _unused_) {
        static const char *const orders[] = {"kKwW", "kwKW", "kwWK", "wkKW", "wkWK", "wWkK"};

        for (size_t i = 0; i < MR_ELEMENTS(orders); i++) {
                _cleanup_(sim_freep) Sim *sim = sim_with_kafka();
                sim_apply(sim, WORKERS("{replicas: 3}"));
                sim_run(sim, 120 * SIM_SEC);
                assert_int_equal(sim->n_nodes, 6);
                for (const char *what = orders[i]; *what; what++)
                        step(sim, *what);
        }
}

static void a_node_of_another_kind_is_not_taken_over(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_with_kafka();
        size_t n_actions = sim->n_actions;

        sim_apply(sim, WORKERS("{replicas: 2, group: kafka}"));
        sim_run(sim, 60 * SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Workers", "c");
        const char *why = mr_tree_string(mr_tree_find(status, "conditions[Ready].message", false));
        assert_true(why && strstr(why, "already belongs to Kafka/default/c"));
        sim_delete(sim, "Workers", "c");
        sim_run(sim, 60 * SIM_SEC);
        assert_false(sim_is_stored(sim, "Workers", "c"));
        assert_int_equal(sim->n_actions, n_actions);
        assert_well(sim);
}

/* The identity of a claim is immutable, so it must stay as version 0.1 wrote it. */
static void claims_of_a_kafka_keep_the_short_owner(void **state) {
        const Sim *sim = *state;
        const MrTree *claim = mr_tree_get(sim->claims, "data-c-kafka-0");

        assert_string_equal(mr_tree_get_string(mr_tree_get(claim, "identity"), "cluster"),
                            "default/c");
}

#define CONNECT(ns, kafka)                                                                         \
        "{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: w, namespace: " ns \
        "}, spec: {version: 3.9.1, replicas: 0, bootstrapServers: '" kafka ":1'}}"

static bool shares_group(Sim *sim) {
        _cleanup_buf_ MrBuf text = {};

        sim_run(sim, 10000 * SIM_MSEC);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "KafkaConnect", "w");
        mr_json_write(mr_tree_find(status, "conditions[Ready]", false), 0, &text);
        return strstr(mr_buf_text(&text), "the KafkaConnect shop/w already uses connect-cluster");
}

static void connect_does_not_join_the_group_of_another_namespace(void **state) {
        Sim *sim = *state;

        sim_apply(sim, CONNECT("shop", "a.example.com"));
        sim_run(sim, 10000 * SIM_MSEC);
        sim_apply(sim, CONNECT("default", "b.example.com"));
        assert_false(shares_group(sim));
        sim_apply(sim, CONNECT("default", "a.example.com"));
        assert_true(shares_group(sim));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(scaling_and_deleting_in_every_order),
                cmocka_unit_test(a_node_of_another_kind_is_not_taken_over),
                TEST_EMPTY(connect_does_not_join_the_group_of_another_namespace),
                TEST(claims_of_a_kafka_keep_the_short_owner),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
