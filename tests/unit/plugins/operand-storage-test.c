/* The storage of a node that is there already, when another is asked for. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "operand-fixture.h"

#define STORED(storage)                                                                            \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\nmetadata: {name: a, labels: "  \
        "{strimzi.io/cluster: c}}\nspec: {replicas: 1, roles: [broker, controller], "              \
        "storage: " storage "}\n"
#define JBOD(volumes) "{type: jbod, volumes: [" volumes "]}"
#define DISK(id, size) "{id: " id ", type: persistent-claim, size: " size "}"
#define MADE(id, more)                                                                             \
        "\"default/data-" id "-c-a-0\": {\"node\": \"c-a-0\", \"directory\": \"/d/" id "\"" more "}"

static const MrVolume *volume_of(const MrParts *parts, const char *name) {
        const MrPart *part = parts_find(parts, MR_PART_VOLUME, "c-a-0", name);

        return part ? &part->volume : NULL;
}

static void a_node_may_have_a_class_of_its_own(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(KRAFT_CLUSTER("") STORED(
                "{type: persistent-claim, size: 1Gi, class: slow, overrides: [{broker: 0, class: "
                "fast}, {broker: 1, class: other}]}"));
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_string_equal(volume_of(parts, "data")->storage_class, "fast");
}

static void what_a_disk_is_stays(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(
                KRAFT_CLUSTER("") STORED("{type: persistent-claim, size: 1Gi, class: fast}"));

        world_see_claims(world, "{\"default/data-c-a-0\": {\"node\": \"c-a-0\", \"storage_class\": "
                                "\"slow\", \"ephemeral\": true, \"size\": 5}}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_string_equal(volume_of(parts, "data")->storage_class, "slow");
        assert_true(volume_of(parts, "data")->is_ephemeral);
        assert_true(is_warned(parts, "StorageChange", "data-c-a-0 stays in class slow"));
        assert_true(is_warned(parts, "StorageChange", "data-c-a-0 stays ephemeral"));
}

static void a_disk_grows_and_does_not_shrink(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("") STORED(JBOD(DISK("0", "1Gi") ", " DISK("1", "3Gi"))));

        world_see_claims(world, "{" MADE("0", ", \"size\": 2147483648") ", " MADE(
                                        "1", ", \"size\": 2147483648") "}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_int_equal(volume_of(parts, "data-0")->size, UINT64_C(2) << 30);
        assert_int_equal(volume_of(parts, "data-1")->size, UINT64_C(3) << 30);
        assert_true(is_warned(parts, "StorageChange", "data-0-c-a-0 keeps its size of 2Gi:"));
}

static void a_volume_goes_when_no_replica_is_on_it(void **state _unused_) {
        static const struct {
                const char *log_dirs, *why; /* NULL: it goes */
        } cases[] = {
                {"{}", "not known yet"},
                {"{\"0\": {\"/d/0/kafka-log0\": 1}}", "not known yet"},
                {"{\"0\": {\"/d/1/kafka-log0\": -1}}", "not known yet"},
                {"{\"1\": {\"/d/1/kafka-log0\": 0}}", "not known yet"},
                {"{\"0\": {\"/d/1/kafka-log0\": 3}}", "3 replicas are on it"},
                {"{\"0\": {\"/d/1/kafka-log0\": 0, \"/d/10/kafka-log0\": 4}}", NULL},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(world_freep) World *world =
                        world_of(KRAFT_CLUSTER("") STORED(JBOD(DISK("0", "1Gi"))));
                _cleanup_free_ char *view = mr_strf("{\"log_dirs\": %s}", cases[i].log_dirs);
                world_see_nodes(world, "{\"c-a-0\": " TOLD("4.3.1", BOTH) "}");
                world_see_claims(world, "{" MADE("0", "") ", " MADE("1", ", \"size\": 7") "}");
                world_see_view(world, "kafka", view);
                _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
                assert_int_equal(volume_of(parts, "data-1") != NULL, cases[i].why != NULL);
                if (cases[i].why && !is_warned(parts, "StorageChange", cases[i].why))
                        fail_msg("no warning of '%s' with %s", cases[i].why, cases[i].log_dirs);
        }
}

static void the_metadata_of_a_controller_stays(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("") STORED(JBOD(DISK("0", "1Gi") ", " DISK("1", "1Gi"))));

        world_see_claims(world,
                         "{" MADE("1", ", \"directory_id\": \"AAAAAAAAAAAAAAAAAAAAAA\"") "}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_string_equal(setting_of(parts, "c-a-0", "metadata.log.dir"),
                            "@{dir:data-1}/kafka-log0");
        assert_string_equal(volume_of(parts, "data-1")->directory_id, "AAAAAAAAAAAAAAAAAAAAAA");
        assert_null(volume_of(parts, "data-0")->directory_id);
}

/* Kafka would refuse to find the log elsewhere, and without it a controller knows nothing. */
static void the_metadata_log_is_not_moved(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(KRAFT_CLUSTER("") STORED(
                JBOD(DISK("0", "1Gi") ", {id: 1, type: persistent-claim, size: 1Gi, kraftMetadata: "
                                      "shared}")));

        world_see_claims(world,
                         "{" MADE("0", ", \"directory_id\": \"AAAAAAAAAAAAAAAAAAAAAA\"") ", " MADE(
                                 "1", "") "}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_string_equal(setting_of(parts, "c-a-0", "metadata.log.dir"),
                            "@{dir:data-0}/kafka-log0");
        assert_non_null(volume_of(parts, "data-1"));
        assert_true(is_warned(parts, "StorageChange",
                              "the metadata log of c-a-0 stays on volume 0: it cannot be moved"));
}

static void a_single_volume_does_not_become_a_jbod(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(KRAFT_CLUSTER(
                "config: {" ONE_REPLICA "}, ") STORED(JBOD("{id: 0, type: persistent-claim, size: "
                                                           "9Gi, class: new, deleteClaim: true}")));

        world_see_claims(world, "{\"default/data-c-a-0\": {\"node\": \"c-a-0\", \"size\": 7, "
                                "\"storage_class\": \"slow\", \"directory_id\": "
                                "\"AAAAAAAAAAAAAAAAAAAAAA\"}}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        const MrVolume *volume = volume_of(parts, "data");
        assert_null(volume_of(parts, "data-0"));
        assert_int_equal(volume->size, 7);
        assert_string_equal(volume->storage_class, "slow");
        assert_string_equal(volume->directory_id, "AAAAAAAAAAAAAAAAAAAAAA");
        assert_false(volume->is_ephemeral);
        assert_true(volume->delete_claim);
        assert_string_equal(setting_of(parts, "c-a-0", "log.dirs"), "@{dir:data}/kafka-log0");
        assert_true(is_warned(parts, "StorageChange",
                              "the storage of c-a-0 stays a single volume and no jbod"));
        assert_int_equal(mr_parts_warnings(parts), 1);
}

static void a_jbod_does_not_become_a_single_volume(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("") STORED("{type: persistent-claim, size: 9Gi}"));

        world_see_claims(world, "{" MADE("0", ", \"size\": 7") ", " MADE("3", ", \"size\": 8") "}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_null(volume_of(parts, "data"));
        assert_int_equal(volume_of(parts, "data-0")->size, 7);
        assert_int_equal(volume_of(parts, "data-3")->size, 8);
        assert_string_equal(setting_of(parts, "c-a-0", "log.dirs"),
                            "@{dir:data-0}/kafka-log0,@{dir:data-3}/kafka-log0");
        assert_true(is_warned(parts, "StorageChange", "the storage of c-a-0 stays a jbod"));
}

static void a_claim_of_an_earlier_life_is_none_of_ours(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(KRAFT_CLUSTER("config: {" ONE_REPLICA "}, ")
                                                               STORED(JBOD(DISK("0", "1Gi"))));

        world_see_claims(world, "{\"default/data-1-c-a-0\": {\"directory\": \"/d/1\"}}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_null(volume_of(parts, "data-1"));
        assert_int_equal(mr_parts_warnings(parts), 0);
}

static void of_two_marked_volumes_the_first_has_the_metadata(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(KRAFT_CLUSTER("") STORED(
                JBOD("{id: 2, type: ephemeral, kraftMetadata: shared}, {id: 1, type: ephemeral, "
                     "kraftMetadata: shared}")));
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_string_equal(setting_of(parts, "c-a-0", "metadata.log.dir"),
                            "@{dir:data-2}/kafka-log0");
}

#define TIERED "tieredStorage: {type: custom, remoteStorageManager: {className: a.B}}, "
#define HAS_TIERS                                                                                  \
        ", \"remote.log.storage.system.enable\": \"true\", "                                       \
        "\"remote.log.storage.manager.class.name\": \"a.B\", "                                     \
        "\"remote.log.storage.manager.impl.prefix\": \"rsm.config.\", "                            \
        "\"remote.log.metadata.manager.impl.prefix\": \"rlmm.config.\", "                          \
        "\"remote.log.metadata.manager.class.name\": \"org.apache.kafka.server.log.remote."        \
        "metadata.storage.TopicBasedRemoteLogMetadataManager\""
#define TIERED_FACTOR "rlmm.config.remote.log.metadata.topic.replication.factor"

static void scaling_with_tiered_storage_changes_no_restart_setting(void **state _unused_) {
        static const struct {
                int brokers;
                const char *config, *told, *recorded;
        } cases[] = {
                {2, "", ", \"" TIERED_FACTOR "\": \"1\"", "1"},
                {3, "", ", \"" TIERED_FACTOR "\": \"2\"", "2"},
                {2, "", "", "none"},
                {3, TIERED_FACTOR ": 2", "", "2"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_free_ char *yaml =
                        mr_strf(KRAFT_CLUSTER("config: {%s}, " TIERED)
                                        POOL("a", "%d", "broker, controller", ""),
                                cases[i].config, cases[i].brokers);
                _cleanup_free_ char *nodes =
                        mr_strf("{\"c-a-0\": " TOLD("4.3.2", BOTH HAS_TIERS "%s") "}",
                                cases[i].told, cases[i].told);
                _cleanup_(world_freep) World *world = world_of(yaml);
                world_see_nodes(world, nodes);
                _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
                assert_string_equal(setting_of(parts, "c-a-0", TIERED_FACTOR) ?: "none",
                                    cases[i].recorded);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_node_may_have_a_class_of_its_own),
                cmocka_unit_test(what_a_disk_is_stays),
                cmocka_unit_test(a_disk_grows_and_does_not_shrink),
                cmocka_unit_test(a_volume_goes_when_no_replica_is_on_it),
                cmocka_unit_test(the_metadata_of_a_controller_stays),
                cmocka_unit_test(the_metadata_log_is_not_moved),
                cmocka_unit_test(a_single_volume_does_not_become_a_jbod),
                cmocka_unit_test(a_jbod_does_not_become_a_single_volume),
                cmocka_unit_test(a_claim_of_an_earlier_life_is_none_of_ours),
                cmocka_unit_test(of_two_marked_volumes_the_first_has_the_metadata),
                cmocka_unit_test(scaling_with_tiered_storage_changes_no_restart_setting),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
