/* Which claims a refused spec keeps, and which stops a voter without its log holds up. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "internal/resources.h"
#include "model/protections.h"
#include "operand-world.h"
#include "sdk/str.h"

#define KAFKA(more) "{kind: Kafka, metadata: {name: c}, spec: {" more "}}"
#define JBOD(first, second) "kafka: {storage: {volumes: [{" first "}, {" second "}]}}"
#define GOES "deleteClaim: true"
#define STAYS "deleteClaim: false"

static MrTree *parse(const char *yaml) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        assert_true(mr_yaml_read(yaml, strlen(yaml), NULL, &list, NULL, NULL) >= 0);
        return mr_tree_copy(mr_tree_at(list, 0));
}

static void each_volume_has_its_own_protection(void **state _unused_) {
        static const MrPair volumes[] = {
                {"data-0-c-kafka-7", "spec.kafka.storage.volumes[0].deleteClaim"},
                {"data-1-c-kafka-7", "spec.kafka.storage.volumes[1].deleteClaim"},
                {"data-c-zookeeper-0", "spec.zookeeper.storage.deleteClaim"}};
        static const struct {
                const char *refused;
                bool keeps[3];
        } cases[] = {
                {KAFKA(JBOD("id: 1, " STAYS, "id: 0, " GOES)), {false, true, false}},
                {KAFKA(JBOD("id: 0", "id: 1, " GOES)), {true, false, false}},
                {KAFKA(JBOD("id: 0, " GOES, STAYS)), {false, true, false}},
                {KAFKA("zookeeper: {storage: {" STAYS "}}"), {false, false, true}},
                {KAFKA("zookeeper: {storage: {type: persistent-claim, volumes: []}}"),
                 {false, false, true}},
                {KAFKA("kafka: 3, zookeeper: {storage: []}"), {false, false, false}},
        };
        _cleanup_(world_freep) World *world = world_new();

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(mr_tree_freep) MrTree *valid = parse(KAFKA(
                        JBOD("id: 0, " GOES, "id: 1, " GOES) ", zookeeper: {storage: {" GOES "}}"));
                _cleanup_(mr_tree_freep) MrTree *refused = parse(cases[i].refused);
                _cleanup_(mr_tree_freep) MrTree *storages =
                        mr_storages_of(registry_find(world->registry, "Kafka"), refused);
                (void) protections_add(world->registry, valid, refused);
                for (size_t k = 0; k < MR_ELEMENTS(volumes); k++) {
                        assert_int_equal(mr_storages_keep(storages, volumes[k].key),
                                         cases[i].keeps[k]);
                        assert_int_equal(
                                !mr_tree_bool(mr_tree_find(valid, volumes[k].value, false), true),
                                cases[i].keeps[k]);
                }
        }
}

static MrTree *topic_with(const char *managed) {
        _cleanup_free_ char *yaml = mr_strf(
                "{kind: KafkaTopic, metadata: {annotations: {strimzi.io/managed: '%s'}}}", managed);

        return parse(yaml);
}

/* A valid topic is not deleted with any of these values, so a refused one is not either. */
static void a_switch_protects_in_any_spelling(void **state _unused_) {
        static const struct {
                const char *valid, *refused, *result;
        } cases[] = {{"true", "False", "false"}, {"true", "no", "no"}, {"false", "no", "false"}};
        _cleanup_(world_freep) World *world = world_new();

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(mr_tree_freep) MrTree *valid = topic_with(cases[i].valid);
                _cleanup_(mr_tree_freep) MrTree *refused = topic_with(cases[i].refused);
                (void) protections_add(world->registry, valid, refused);
                const MrTree *annotations = mr_tree_find(valid, "metadata.annotations", false);
                assert_string_equal(mr_tree_string(mr_tree_at(annotations, 0)), cases[i].result);
                assert_false(protections_add(world->registry, valid, refused));
        }
}

#define NODE(id, more)                                                                             \
        "\"c-v-" #id                                                                               \
        "\":{\"state\":\"running\",\"settings\":{\"metadata.log.dir\":\"/d/log\"}" more "}"
#define NODES(first, second) "{" NODE(0, first) "," NODE(1, second) "," NODE(2, "") "}"
#define FAILS ",\"fails_check\":true"
#define LAPSED FAILS ",\"passed_check\":true"
#define NO_LOG(directory)                                                                          \
        "{\"default/data-c-v-0\":{\"prepared\":true,\"no_log\":true,\"directory\":\"" directory    \
        "\"}}"
#define POOL(name, spec)                                                                           \
        "---\n{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: " name       \
        ", labels: {strimzi.io/cluster: c}}, spec: {storage: {type: persistent-claim, size: "      \
        "1Gi}, " spec "}}\n"

static const char cluster[] =
        "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: c}, spec: {kafka: "
        "{version: 4.3.1, listeners: [{name: plain, port: 9092, type: internal, tls: "
        "false}]}}}\n" POOL("v", "replicas: 3, roles: [controller]")
                POOL("w", "replicas: 1, roles: [broker]");

/* The leader sees all three voters caught up. */
static JudgedNodes health_of(World *world, const char *nodes, const char *claims) {
        JudgedNodes health;

        assert_true(world_read(world, cluster, NULL) >= 0);
        world_see_nodes(world, nodes);
        world_see_claims(world, claims);
        world_see_view(world, "kafka",
                       "{\"quorum\":{\"leader\":2,\"voters\":{\"0\":{\"lag\":0},\"1\":{\"lag\":0},"
                       "\"2\":{\"lag\":0}}}}");
        assert_true(world_health(world, world_find(world, "Kafka", "c"), &health, NULL) >= 0);
        return health;
}

static void assert_second_voter(const char *nodes, const char *claims, bool may_stop) {
        _cleanup_(world_freep) World *world = world_new();
        JudgedNodes health = health_of(world, nodes, claims);

        assert_string_equal(health.items[0].stop_blocker ?: "", "");
        assert_string_equal(
                health.items[1].stop_blocker ?: "",
                may_stop ? ""
                         : "only 1 of the other controllers have caught up, the quorum needs 2");
}

static void a_voter_without_its_log_does_not_count(void **state _unused_) {
        assert_second_voter(NODES("", ""), NO_LOG("/d"), false);
        assert_second_voter(NODES("", ""), NO_LOG("/another-volume"), true);
}

static void no_voter_stops_when_two_fail_a_check_that_they_passed(void **state _unused_) {
        static const char *const cases[] = {
                NODES(LAPSED, LAPSED),
                "{" NODE(0, LAPSED) "," NODE(1, LAPSED) "," NODE(2, FAILS) "}"};

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(world_freep) World *world = world_new();
                JudgedNodes health = health_of(world, cases[i], "{}");
                for (size_t k = 0; k < 3; k++)
                        assert_non_null(
                                strstr(health.items[k].stop_blocker ?: "", "the quorum needs 2"));
        }
}

static void a_voter_that_alone_fails_its_check_does_not_count(void **state _unused_) {
        assert_second_voter(NODES(FAILS, ""), "{}", false);
        assert_second_voter(NODES(FAILS, FAILS), "{}", true);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(each_volume_has_its_own_protection),
                cmocka_unit_test(a_switch_protects_in_any_spelling),
                cmocka_unit_test(a_voter_without_its_log_does_not_count),
                cmocka_unit_test(no_voter_stops_when_two_fail_a_check_that_they_passed),
                cmocka_unit_test(a_voter_that_alone_fails_its_check_does_not_count),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
