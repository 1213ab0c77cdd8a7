/* Topics and users of a cluster whose nodes millrace has not adopted yet. */

#include "sdk/adoption.h"
#include "tenant-cluster.h"

static MrPlatformOps usual;

static int lower_as_open(const MrPlatformOps *ops, const char *ns, const MrParts *parts,
                         const MrFacts *facts, MrManifests *ret, MrError *err) {
        int r = usual.lower(ops, ns, parts, facts, ret, err);

        mr_parts_adoption(parts)->is_open = true;
        return r;
}

static void open_adoption(Sim *sim) {
        put(sim, TOPIC, "old", "");
        sweep(sim);
        assert_ready(sim, TOPIC, "old");
        usual = sim->ops;
        sim->ops.lower = lower_as_open;
        sim_crash(sim);
        sweep(sim);
        assert_unready(sim, TOPIC, "old", "until millrace has adopted all nodes");
        sim->n_entity_changes = 0;
}

static void nothing_is_written_imported_or_pruned_while_nodes_move(void **state) {
        Sim *sim = *state;

        open_adoption(sim);
        sim_patch(sim, "Kafka", "c", ANNOTATION("millrace.io/take-over", "start"));
        sim_patch(sim, "Kafka", "c", ANNOTATION("millrace.io/stray-users", "prune"));
        sweep(sim);
        assert_string_equal(stored(sim, "Kafka", "c", "status.procedure.phase"), "Moving");
        sim_put_entity(sim, "Topic", "stray", tree_of("config: {retention.ms: '5'}"));
        sim_put_entity(sim, "Quota", "eve", tree_of("producer_byte_rate: 9"));
        put(sim, USER, "ann", "quotas: {producerByteRate: 1}");
        sim_delete(sim, TOPIC, "old");
        sweep(sim);
        assert_int_equal(sim->n_entity_changes, 0);
        assert_false(sim_is_stored(sim, TOPIC, "stray"));
        assert_unready(sim, USER, "ann", "until millrace has adopted all nodes");

        sim->ops.lower = usual.lower;
        sim_kick(sim);
        sweep(sim);
        assert_ready(sim, USER, "ann");
        assert_ready(sim, TOPIC, "stray");
        assert_null(sim_entity(sim, "Topic", "old"));
        assert_null(sim_entity(sim, "Quota", "eve"));
        /* The import has changed nothing. */
        assert_int_equal(sim->n_entity_changes, 3);
}

static void a_deleted_topic_stays_in_a_cluster_that_is_not_adopted(void **state) {
        Sim *sim = *state;

        open_adoption(sim);
        sim_delete(sim, TOPIC, "old");
        sweep(sim);
        assert_false(sim_is_stored(sim, TOPIC, "old"));
        assert_non_null(sim_entity(sim, "Topic", "old"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TENANT_TEST(nothing_is_written_imported_or_pruned_while_nodes_move),
                TENANT_TEST(a_deleted_topic_stays_in_a_cluster_that_is_not_adopted),
        };

        return cmocka_run_group_tests_name("tenants-waiting", tests, NULL, NULL);
}
