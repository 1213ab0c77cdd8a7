/* Topics and users whose entries in Kafka are older than millrace's adoption of the cluster. */

#include "model/facts-stored.h"
#include "operand-health.h"
#include "sdk/procedure.h"
#include "sdk/tenant.h"

#define DOCUMENT(kind, name, rest)                                                                 \
        "---\n{apiVersion: kafka.strimzi.io/v1, kind: " kind ", metadata: {name: " name            \
        ", labels: {strimzi.io/cluster: c}}, " rest "}\n"
#define KAFKA_WITH(more)                                                                           \
        DOCUMENT("Kafka", "c",                                                                     \
                 "spec: {" more                                                                    \
                 "kafka: {listeners: [{name: a, port: 9092, type: internal, tls: false}]}}")
#define FROM_STRIMZI KAFKA_WITH("")
#define FROM_HOSTS                                                                                 \
        KAFKA_WITH("inherited: {clusterId: x, version: 4.3.1, quorum: static, nodes: [{id: 0, "    \
                   "service: k.service, logDirs: [/d]}]}, ")
#define ANN(more) DOCUMENT("KafkaUser", "ann", "spec: {authentication: {type: scram-sha-512}}" more)
#define READY(value)                                                                               \
        ", status: {username: ann, secret: ann, conditions: [{type: Ready, status: '" value "'}]}"
#define HAS_PASSWORD "\"Password/ann\": {\"found\": {}}"

static World *world_with(const char *yaml, const char *entities, bool is_adopting) {
        _cleanup_free_ char *view = mr_strf("{\"entities\": {%s}}", entities);
        _cleanup_error_ MrError err = {};
        World *world = world_new();

        if (world_read(world, yaml, &err) < 0)
                fail_msg("%s: %s", err.path, err.message);
        facts_take_system(world->facts, mr_json_parse(view));
        MrTree *record = mr_json_parse("{\"kind\": \"Adoption\", \"phase\": \"Adopted\"}");
        world->trees[world->n_trees++] = record;
        if (is_adopting)
                facts_store(world->facts, MR_PROCEDURE_KEY, record);
        return world;
}

/* For the tenant, which is the second document. */
static bool writes_to_kafka(World *world) {
        _cleanup_(mr_tree_freep) MrTree *status = mr_tree_new_map();
        MrDesired desired = {.status = status};

        assert_int_equal(world_desire(world, world->documents[1], &desired, NULL), 0);
        PART_EACH (part, desired.parts, MR_PART_ENTITY)
                if (part->entity.pending || !mr_tree_equal(part->entity.wanted, part->entity.found))
                        return true;
        return false;
}

static void a_password_is_written_unless_strimzi_has_applied_it(void **state _unused_) {
        static const struct {
                const char *yaml, *entities, *password;
                bool is_adopting, writes;
        } cases[] = {
                {FROM_STRIMZI ANN(READY("True")), HAS_PASSWORD, "old", true, false},
                {FROM_STRIMZI ANN(READY("True")), HAS_PASSWORD, "edited", true, true},
                {FROM_STRIMZI ANN(READY("True")), HAS_PASSWORD, "old", false, true},
                {FROM_STRIMZI ANN(READY("True")), "", "old", true, true},
                {FROM_STRIMZI ANN(READY("False")), HAS_PASSWORD, "old", true, true},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(world_freep) World *world =
                        world_with(cases[i].yaml, cases[i].entities, cases[i].is_adopting);
                facts_add_secret(world->facts, "ann", "password", cases[i].password);
                facts_add_secret(world->facts, "ann", "sasl.jaas.config",
                                 "ScramLoginModule required username=\"ann\" password=\"old\";");
                if (writes_to_kafka(world) != cases[i].writes)
                        fail_msg("case %zu", i);
        }
}

static void an_adoption_holds_a_change_that_strimzi_left_undone(void **state _unused_) {
        static const char yaml
                [] = FROM_STRIMZI DOCUMENT(
                        "KafkaTopic", "t",
                        "spec: {config: {flush.ms: 5}}, status: {topicName: t, topicId: x}"),
            topic[] =
                    "\"Topic/t\": {\"found\": {\"id\": \"x\", \"partitions\": 1, \"replicas\": 1}}";
        _cleanup_(world_freep) World *during = world_with(yaml, topic, true),
                                     *after = world_with(yaml, topic, false);

        assert_false(writes_to_kafka(during));
        assert_true(writes_to_kafka(after));
}

static void a_new_resource_neither_replaces_nor_deletes_a_manual_password(void **state _unused_) {
        _cleanup_(world_freep) World *known = world_with(FROM_HOSTS ANN(""), HAS_PASSWORD, false),
                                     *fresh = world_with(FROM_HOSTS ANN(""), "", false);

        assert_true(writes_to_kafka(fresh));
        assert_false(writes_to_kafka(known));
        known->documents[1]->resource.is_deleted = true;
        assert_false(writes_to_kafka(known));
}

static void users_of_a_cluster_from_hosts_are_reported_and_never_pruned(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_with(FROM_HOSTS, "", false);
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrResource kafka = world->documents[0]->resource;
        const MrTenantOps *ops = registry_operand_of(world->registry, kafka.kind)->tenants;
        MrStrings listed = ops->lists(&kafka, arena);

        assert_true(mr_strings_has(&listed, "Password"));
        mr_pairs_set(arena, &kafka.annotations, "millrace.io/stray-users", "prune");
        assert_int_equal(ops->stray(&(MrStray){&kafka, .kind = "Password", .name = "ann"}, NULL),
                         MR_STRAY_REPORT);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_password_is_written_unless_strimzi_has_applied_it),
                cmocka_unit_test(an_adoption_holds_a_change_that_strimzi_left_undone),
                cmocka_unit_test(a_new_resource_neither_replaces_nor_deletes_a_manual_password),
                cmocka_unit_test(users_of_a_cluster_from_hosts_are_reported_and_never_pruned),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
