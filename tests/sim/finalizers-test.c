/* Topics and users that a platform stores: their finalizer comes before Kafka has them. */

#include "approvals.h"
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

/* As after a crash or a restore: no daemon has seen the resource before its deletion. */
static void delete_unseen(Sim *sim, const char *name, const char *spec, const char *held_by) {
        sim_put_entity(sim, "Topic", name, tree_of("{partitions: 3, config: {x: '1'}}"));
        report(sim, TOPIC, name, spec, held_by);
        report_deletion(sim, name);
        sim_crash(sim);
        sweep(sim);
}

static void a_deletion_without_a_status_waits_for_an_approval(void **state) {
        Sim *sim = *state;

        delete_unseen(sim, "t", "config: {x: 1}", OF_TOPIC);
        sim_crash(sim);
        sweep(sim);
        assert_non_null(sim_entity(sim, "Topic", "t"));
        assert_unready(sim, TOPIC, "t", "no status shows that this resource has managed it");
        assert_true(sim_give_approval(sim, TOPIC, "t",
                                      sim_approval(sim, TOPIC, "t", "DeleteInCluster", "token")) >=
                    0);
        sweep(sim);
        assert_null(sim_entity(sim, "Topic", "t"));
        assert_string_equal(stored(sim, TOPIC, "t", "metadata.name"), "");
}

static void a_deletion_without_a_status_keeps_the_topics_of_others(void **state) {
        static const char *const names[] = {"differs", "unheld", "duplicate"};
        Sim *sim = *state;

        delete_unseen(sim, "differs", "partitions: 3", OF_TOPIC);
        delete_unseen(sim, "unheld", "config: {x: 1}", NULL);
        put(sim, TOPIC, "owner", "topicName: duplicate, config: {x: 1}");
        delete_unseen(sim, "duplicate", "config: {x: 1}", OF_TOPIC);
        assert_int_equal(sim->n_entity_changes, 0);
        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                assert_non_null(sim_entity(sim, "Topic", names[i]));
                assert_string_equal(stored(sim, TOPIC, names[i], "metadata.deletionTimestamp"), "");
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TENANT_TEST(a_topic_is_created_after_its_finalizer),
                TENANT_TEST(a_user_is_created_after_its_finalizer),
                TENANT_TEST(a_deletion_without_a_status_waits_for_an_approval),
                TENANT_TEST(a_deletion_without_a_status_keeps_the_topics_of_others),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
