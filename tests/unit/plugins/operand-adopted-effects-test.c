/* An edit during an adoption meets the same guards as any other. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "operand-fixture.h"
#include "procedure.h"
#include "sdk/adoption.h"
#include "sdk/loss.h"
#include "str.h"
#include "unit/stored.h"

#define TIERED(bucket)                                                                             \
        KRAFT_CLUSTER("version: 4.3.1, tieredStorage: {type: custom, remoteStorageManager: "       \
                      "{className: a.B, config: {bucket: " bucket "}}}, ")                         \
        BROKERS
#define PLAIN KRAFT_CLUSTER("version: 4.3.1, ") BROKERS
#define BROKERS POOL("a", "2", "broker, controller", "")
#define CONNECT(group)                                                                             \
        "{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: c}, spec: "        \
        "{version: 4.3.1, replicas: 1, bootstrapServers: 'k:1', groupId: " group "}}"
#define BUCKET "rsm.config.bucket"
#define STORE "rlmm.config.remote.log.metadata.common.client.ssl.keystore.location"

static World *adopting(const char *spec) {
        World *world = world_of(spec);

        world_see_host(world, "{\"services\": {}}");
        store_fact(world->facts, MR_PROCEDURE_KEY,
                   "{\"kind\": \"Adoption\", \"phase\": \"Moving\"}");
        return world;
}

/* Both brokers have the old bucket. The first `n_moved` are millrace's, and Strimzi runs the rest.
 */
static MrParts *edit_tiers(const char *spec, size_t n_moved) {
        _cleanup_(world_freep) World *first = adopting(TIERED("old")), *world = adopting(spec);
        _cleanup_(mr_parts_freep) MrParts *before = parts_of(first);
        _cleanup_(mr_tree_freep) MrTree *nodes = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < 2; i++) {
                const char *name = i == 0 ? "c-a-0" : "c-a-1";
                MrTree *node = mr_tree_set(nodes, name, mr_json_parse(TOLD("4.3.1", ""))),
                       *told = mr_tree_set(
                               node, "applied",
                               mr_pairs_tree(
                                       &mr_parts_find_workload(before, name)->workload.settings));
                mr_tree_set_string(node, "foreign", i < n_moved ? "taken" : "runs");
                if (i >= n_moved)
                        mr_tree_set_string(told, STORE, "/tmp/kafka/cluster.keystore.p12");
        }
        mr_json_write(nodes, 0, &text);
        world_see_nodes(world, mr_buf_text(&text));
        return parts_of(world);
}

static void another_bucket_stops_the_adoption_before_the_first_move(void **state _unused_) {
        _cleanup_(mr_parts_freep) MrParts *same = edit_tiers(TIERED("old"), 0),
                                          *other = edit_tiers(TIERED("new"), 0);

        assert_int_equal(mr_parts_adoption(same)->problems.n, 0);
        assert_null(mr_parts_losses(same));
        assert_int_equal(mr_parts_adoption(other)->problems.n, 1);
        assert_true(is_warned(other, MR_HIDE_STATE, "from old to new"));
}

static void adopted_brokers_keep_their_tiered_storage_until_the_approval(void **state _unused_) {
        for (size_t n_moved = 1; n_moved <= 2; n_moved++) {
                _cleanup_(mr_parts_freep) MrParts *parts = edit_tiers(PLAIN, n_moved);
                assert_true(is_warned(parts, MR_HIDE_STATE, "turned off"));
                assert_string_equal(setting_of(parts, "c-a-0", BUCKET), "old");
                assert_string_equal(setting_of(parts, "c-a-1", BUCKET), "old");
                assert_null(strstr(setting_of(parts, "c-a-1", STORE), "/tmp/kafka"));
        }
}

/* The parts of `spec` after a pass over `first`, which leaves only its status. */
static MrParts *edit(const char *first, const char *spec) {
        _cleanup_(world_freep) World *before = adopting(first), *world = adopting(spec);
        _cleanup_(mr_tree_freep) MrTree *status = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        store_status(before->documents[0], "{}");
        assert_int_equal(world_status(before, before->documents[0], status, NULL), 0);
        mr_json_write(status, 0, &text);
        store_status(world->documents[0], mr_buf_text(&text));
        MrParts *parts = mr_parts_new();
        assert_int_equal(world_parts(world, world->documents[0], parts, NULL), 0);
        return parts;
}

static void adopted_workers_keep_their_group_until_the_approval(void **state _unused_) {
        _cleanup_(mr_parts_freep) MrParts *parts = edit(CONNECT("old"), CONNECT("new"));

        assert_true(is_warned(parts, MR_HIDE_STATE, "group.id changes from old to new"));
        assert_string_equal(setting_of(parts, "c-connect-0", "group.id"), "old");
}

static void a_changed_listener_gets_its_caution(void **state _unused_) {
        _cleanup_(mr_parts_freep) MrParts *parts = edit(
                PLAIN, "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\nspec: "
                       "{kafka: {version: 4.3.1, listeners: [{name: plain, port: 9095, type: "
                       "internal, tls: false}]}}\n" BROKERS);
        const char *message = mr_tree_get_string(mr_tree_at(mr_parts_losses(parts), 0), "message");

        assert_non_null(strstr(message ?: "", "port changes from 9092 to 9095"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(another_bucket_stops_the_adoption_before_the_first_move),
                cmocka_unit_test(adopted_brokers_keep_their_tiered_storage_until_the_approval),
                cmocka_unit_test(adopted_workers_keep_their_group_until_the_approval),
                cmocka_unit_test(a_changed_listener_gets_its_caution),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
