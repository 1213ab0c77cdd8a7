/* Topics and users that a platform stores: their finalizer comes before Kafka has them. */

#include "tenant-cluster.h"

#define OF_TOPIC "strimzi.io/topic-operator"
#define SCRAM "authentication: {type: scram-sha-512}, quotas: {producerByteRate: 1}"

static void report(Sim *sim, const char *kind, const char *name, const char *spec,
                   const char *held_by) {
        _cleanup_free_ char *yaml = tenant_yaml(kind, name, spec);
        _cleanup_(mr_tree_freep) MrTree *resource = tree_of(yaml);
        MrTree *metadata = mr_tree_get(resource, "metadata");

        mr_tree_set_string(metadata, "namespace", "default");
        mr_tree_set_string(metadata, "uid", name);
        if (held_by)
                mr_tree_append(mr_tree_need_list(metadata, "finalizers"),
                               mr_tree_new_string(held_by));
        assert_true(store_put_platform_resource(sim->store, resource, NULL, NULL) >= 0);
}

static void report_deletion(Sim *sim, const char *name) {
        assert_true(store_delete_platform_resource(sim->store, TOPIC, "default", name, NULL) >= 0);
}

static void a_topic_is_created_after_its_finalizer(void **state) {
        Sim *sim = *state;

        use_finalizers(sim);
        report(sim, TOPIC, "t", "", NULL);
        sweep(sim);
        assert_true(finalizer()->is_set);
        assert_null(sim_entity(sim, "Topic", "t"));
        assert_under_way(sim, "t", "gets its finalizer first");
        report(sim, TOPIC, "t", "", OF_TOPIC);
        sweep(sim);
        assert_ready(sim, TOPIC, "t");
        report_deletion(sim, "t");
        sim_run(sim, SIM_SEC);
        assert_under_way(sim, "t", "Deleting");
}

static void a_user_is_created_after_its_finalizer(void **state) {
        Sim *sim = *state;

        use_finalizers(sim);
        report(sim, USER, "u", SCRAM, NULL);
        sweep(sim);
        assert_true(finalizer()->is_set);
        assert_int_equal(sim->n_entity_changes, 0);
        assert_unready(sim, USER, "u", "gets its finalizer first");
        report(sim, USER, "u", SCRAM, "millrace.io/user");
        sweep(sim);
        assert_ready(sim, USER, "u");
}

static void a_deletion_without_a_status_takes_only_the_topic_as_specified(void **state) {
        static const char *const names[] = {"made", "other", "unheld"};
        Sim *sim = *state;

        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                sim_put_entity(sim, "Topic", names[i],
                               tree_of("{partitions: 3, config: {x: '1'}}"));
                report(sim, TOPIC, names[i],
                       i == 1 ? "partitions: 3" : "partitions: 3, config: {x: 1}",
                       i == 2 ? NULL : OF_TOPIC);
                report_deletion(sim, names[i]);
        }
        sim_crash(sim);
        sweep(sim);
        assert_null(sim_entity(sim, "Topic", "made"));
        assert_non_null(sim_entity(sim, "Topic", "other"));
        assert_non_null(sim_entity(sim, "Topic", "unheld"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TENANT_TEST(a_topic_is_created_after_its_finalizer),
                TENANT_TEST(a_user_is_created_after_its_finalizer),
                TENANT_TEST(a_deletion_without_a_status_takes_only_the_topic_as_specified),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
