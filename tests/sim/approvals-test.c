/* What waits for the user is listed with a token, which approves exactly that, once. */

#include "approvals.h"
#include "store/private.h"
#include "tenant-cluster.h"

#define DELETION "DeleteInCluster"
#define token_of(sim, name) sim_approval(sim, TOPIC, name, DELETION, "token")

/* The deletion of an imported topic waits. `token` is in the resource from the start. */
static void put_imported(Sim *sim, const char *name, const char *token) {
        _cleanup_free_ char *yaml = mr_strf(
                "apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: {name: %s, labels: "
                "{strimzi.io/cluster: c, millrace.io/imported: \"true\"}, annotations: "
                "{millrace.io/approve: \"%s\"}}\nspec: {}\n",
                name, token);

        sim_apply(sim, yaml);
        sweep(sim);
}

static void delete_imported(Sim *sim, const char *name, const char *token) {
        put_imported(sim, name, token);
        sim_delete(sim, TOPIC, name);
        sweep(sim);
        assert_non_null(sim_entity(sim, "Topic", name));
}

static void a_token_lasts_through_time_and_a_restart(void **state) {
        Sim *sim = *state;

        delete_imported(sim, "t", "");
        _cleanup_free_ char *token = mr_strdup(token_of(sim, "t"));
        assert_has(sim_approval(sim, TOPIC, "t", DELETION, "loss"),
                   "topic t (0 messages) would be deleted");
        assert_unready(sim, TOPIC, "t", "millctl approve kafkatopic t a");
        sim_run(sim, 600 * SIM_SEC);
        sim_crash(sim);
        sweep(sim);
        sim_annotate_approval(sim, TOPIC, "t", token);
        sweep(sim);
        assert_null(sim_entity(sim, "Topic", "t"));
        assert_false(sim_is_stored(sim, TOPIC, "t"));
}

static void a_token_approves_no_other_resource(void **state) {
        Sim *sim = *state;

        delete_imported(sim, "t", "");
        delete_imported(sim, "u", "");
        sim_annotate_approval(sim, TOPIC, "u", token_of(sim, "t"));
        sweep(sim);
        assert_non_null(sim_entity(sim, "Topic", "u"));
        assert_true(sim_approve(sim, TOPIC, "u", DELETION));
        sweep(sim);
        assert_null(sim_entity(sim, "Topic", "u"));
        assert_non_null(sim_entity(sim, "Topic", "t"));
}

static void a_token_approves_nothing_for_a_resource_that_is_applied_again(void **state) {
        Sim *sim = *state;

        delete_imported(sim, "t", "");
        _cleanup_free_ char *token = mr_strdup(token_of(sim, "t"));
        sim_annotate_approval(sim, TOPIC, "t", token);
        sweep(sim);
        delete_imported(sim, "t", token);
        assert_string_not_equal(token_of(sim, "t"), token);
}

/* --- the waits that also have an annotation or a verb of their own */

static void a_recreated_topic_is_accepted_once(void **state) {
        Sim *sim = *state;

        put(sim, TOPIC, "t", "");
        sweep(sim);
        sim_put_entity(sim, "Topic", "t", mr_tree_new_map());
        sweep(sim);
        _cleanup_free_ char *token =
                mr_strdup(sim_approval(sim, TOPIC, "t", "TopicRecreated", "token"));
        assert_true(sim_approve(sim, TOPIC, "t", "TopicRecreated"));
        sweep(sim);
        assert_string_equal(stored(sim, TOPIC, "t", "status.approvals"), "");
        assert_string_equal(stored(sim, TOPIC, "t", "status.sync.recreated"), "");
        sim_put_entity(sim, "Topic", "t", mr_tree_new_map());
        sweep(sim);
        assert_string_equal(stored(sim, TOPIC, "t", "status.sync.recreated"), "true");
        assert_string_not_equal(sim_approval(sim, TOPIC, "t", "TopicRecreated", "token"), token);
}

#define KEEPS(msec) "config: {retention.ms: " msec "}"
#define RETENTION "config[\"retention.ms\"]"

/* The topic keeps its messages for ever, and has no resource. */
static void put_unknown_topic(Sim *sim) {
        sim_patch(sim, "Kafka", "c", ANNOTATION("millrace.io/topic-sync", "one-way"));
        put(sim, TOPIC, "t", KEEPS("-1"));
        sweep(sim);
        sim_patch(sim, TOPIC, "t", ANNOTATION("millrace.io/confirm-deletion", "false"));
        sim_delete(sim, TOPIC, "t");
        sweep(sim);
}

static void a_first_sync_is_approved_for_the_listed_values_only(void **state) {
        Sim *sim = *state;

        put_unknown_topic(sim);
        put(sim, TOPIC, "t", KEEPS("60000"));
        sweep(sim);
        assert_has(sim_approval(sim, TOPIC, "t", "FirstSync", "loss"), "-1 → 60000");
        sim_patch(sim, TOPIC, "t", "spec: {" KEEPS("6") "}");
        assert_true(sim_approve(sim, TOPIC, "t", "FirstSync"));
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", RETENTION), "-1");
        assert_true(sim_approve(sim, TOPIC, "t", "FirstSync"));
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", RETENTION), "6");
}

static void a_token_that_came_too_late_does_not_approve_the_same_loss_later(void **state) {
        Sim *sim = *state;

        put_unknown_topic(sim);
        put(sim, TOPIC, "t", KEEPS("60000"));
        sweep(sim);
        _cleanup_free_ char *token = mr_strdup(sim_approval(sim, TOPIC, "t", "FirstSync", "token"));
        sim_patch(sim, TOPIC, "t", "spec: {" KEEPS("70000") "}");
        sweep(sim);
        sim_annotate_approval(sim, TOPIC, "t", token);
        sweep(sim);
        sim_patch(sim, TOPIC, "t", "spec: {" KEEPS("60000") "}");
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", RETENTION), "-1");
}

static void put_strays(Sim *sim) {
        for (char name[] = "a"; *name < 'f'; (*name)++)
                sim_put_entity(sim, "Password", name, mr_tree_new_map());
        sweep(sim);
}

static void a_pruning_is_approved_once(void **state) {
        Sim *sim = *state;

        sim_patch(sim, "Kafka", "c", ANNOTATION("millrace.io/stray-users", "prune"));
        put_strays(sim);
        assert_has(sim_approval(sim, "Kafka", "c", "Prune", "loss"), "password a, password b");
        assert_true(sim_approve(sim, "Kafka", "c", "Prune"));
        sweep(sim);
        assert_null(sim_entity(sim, "Password", "a"));
        assert_string_equal(stored(sim, "Kafka", "c", "status.approvals"), "");
        put_strays(sim);
        sim_crash(sim);
        sweep(sim);
        assert_non_null(sim_entity(sim, "Password", "a"));
}

/* --- deletions */

/* The daemon cannot observe the host, so the cluster gets no pass and goes on answering. */
static void a_topic_that_is_deleted_with_its_cluster_stays_in_the_storage(void **state) {
        Sim *sim = *state;

        put(sim, TOPIC, "t", "");
        sweep(sim);
        sim->in_deletion = true;
        sim->observe_fails = 100;
        sim_kick(sim);
        sim_run(sim, SIM_SEC);
        sim_delete(sim, "Kafka", "c");
        sim_delete(sim, TOPIC, "t");
        sweep(sim);
        sim->observe_fails = 0;
        sim_run(sim, 300 * SIM_SEC);
        assert_false(sim_is_stored(sim, TOPIC, "t"));
        assert_non_null(sim_entity(sim, "Topic", "t"));
}

/* --- requests */

#define DISCARD "strimzi.io/delete-pod-and-pvc"

static void a_discard_that_is_left_in_a_file_spares_the_next_cluster(void **state) {
        Sim *sim = *state;

        /* In a new store, no annotation triggers at first sight anyway. */
        sim->store->is_new = false;
        sim->in_deletion = true;
        sim_delete(sim, "Kafka", "c");
        sweep(sim);
        sim->in_deletion = false;
        sim_apply(sim, ANNOTATED(", annotations: {" DISCARD ": c-kafka-1}", "512m"));
        assert_true(sim_settle(sim, 300));
        sweep(sim);
        assert_int_equal(sim->n_data_removed, 0);
}

static void removing_an_annotation_withdraws_its_request(void **state) {
        Sim *sim = *state;
        size_t n_actions = sim->n_actions;

        sim_patch(sim, "Kafka", "c",
                  "metadata: {annotations: {strimzi.io/pause-reconciliation: 'true', "
                  "strimzi.io/manual-rolling-update: 'true', " DISCARD ": c-kafka-1}}");
        sweep(sim);
        assert_has(stored(sim, "Kafka", "c", "status.requests"), "discard");
        /* As 0.5 stored it. */
        assert_true(
                store_remember(sim->store, "restart/default/c-kafka-0",
                               "the annotation strimzi.io/manual-rolling-update (rolling restart)",
                               NULL) >= 0);
        sim_patch(sim, "Kafka", "c", "metadata: {annotations: null}");
        sweep(sim);
        assert_string_equal(stored(sim, "Kafka", "c", "status.requests"), "");
        assert_int_equal(sim->n_actions, n_actions);
}

static int withdraw(Sim *sim, const char *yaml) {
        _cleanup_(mr_tree_freep) MrTree *what = tree_of(yaml), *withdrawn = NULL;

        int r = sim_withdraw(sim, what, &withdrawn);
        return r < 0 ? r : (int) mr_tree_size(withdrawn);
}

#define PAUSE(value) ANNOTATION("strimzi.io/pause-reconciliation", value)

static void a_command_withdraws_requests(void **state) {
        Sim *sim = *state;
        size_t n_actions = sim->n_actions;

        sim_patch(sim, "Kafka", "c", PAUSE("true"));
        sim_ask_restart(sim, "c-kafka-0", "a slip");
        sim_ask_restart(sim, "c-kafka-1", "a slip");
        assert_int_equal(sim_discard(sim, "c-kafka-1"), 0);
        sweep(sim);
        assert_int_equal(withdraw(sim, "node: c-kafka-1"), 2);
        assert_true(withdraw(sim, "node: c-kafka-1") < 0);
        assert_int_equal(withdraw(sim, "{kind: Kafka, name: c}"), 1);
        sim_patch(sim, "Kafka", "c", PAUSE("false"));
        sim_crash(sim);
        sweep(sim);
        assert_int_equal(sim->n_actions, n_actions);
}

/* The cluster cannot be read, so the approvals are not used yet when they are withdrawn. */
static void an_unused_approval_can_be_withdrawn(void **state) {
        static const char *const names[] = {"command", "annotation", "removed", "kept"};
        Sim *sim = *state;

        for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                delete_imported(sim, names[i], "");
        sim->link_fails = 100;
        sweep(sim);
        assert_int_equal(sim_give_approval(sim, TOPIC, "command", token_of(sim, "command")), 0);
        assert_int_equal(sim_give_approval(sim, TOPIC, "kept", token_of(sim, "kept")), 0);
        assert_true(sim_approve(sim, TOPIC, "annotation", DELETION));
        assert_true(sim_approve(sim, TOPIC, "removed", DELETION));
        sweep(sim);
        assert_int_equal(withdraw(sim, "{kind: KafkaTopic, name: command}"), 1);
        assert_int_equal(withdraw(sim, "{kind: KafkaTopic, name: annotation}"), 1);
        sim_patch(sim, TOPIC, "removed", "metadata: {annotations: null}");
        sim->link_fails = 0;
        sim_crash(sim);
        sweep(sim);
        for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                assert_int_equal(sim_entity(sim, "Topic", names[i]) == NULL,
                                 mr_streq(names[i], "kept"));
}

static void put_file(Sim *sim, const char *token) {
        _cleanup_free_ char *yaml = tenant_yaml(TOPIC, "t", KEEPS("60000"));
        _cleanup_(mr_tree_freep) MrTree *object = tree_of(yaml);

        mr_tree_set_string(mr_tree_need_map(mr_tree_get(object, "metadata"), "annotations"),
                           MR_APPROVE_ANNOTATION, token);
        assert_true(store_put_file(sim->store, "/t.yaml", &(StoreFilePut){object}, 1, NULL) >= 0);
}

/* A store in memory loses the status, and gives the file's resource the same uid again. */
static void a_token_in_a_file_approves_nothing_after_a_start_without_a_state_file(void **state) {
        Sim *sim = *state;

        put_unknown_topic(sim);
        put_file(sim, "");
        sweep(sim);
        _cleanup_free_ char *token = mr_strdup(sim_approval(sim, TOPIC, "t", "FirstSync", "token")),
                            *uid = mr_strdup(stored(sim, TOPIC, "t", "metadata.uid"));
        sim_stop(sim);
        assert_true(store_delete_file_resource(sim->store, TOPIC, "default", "t", NULL) >= 0);
        assert_true(store_remove(sim->store, TOPIC, "default", "t", NULL) >= 0);
        put_file(sim, token);
        sim_start(sim);
        sweep(sim);
        assert_string_equal(stored(sim, TOPIC, "t", "metadata.uid"), uid);
        assert_string_equal(in_kafka(sim, "Topic", "t", RETENTION), "-1");
        assert_int_equal(sim_give_approval(sim, TOPIC, "t",
                                           sim_approval(sim, TOPIC, "t", "FirstSync", "token")),
                         0);
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", RETENTION), "60000");
}

static void the_waits_of_a_step_add_up(void **state) {
        Sim *sim = *state;

        sim_hold(sim, "c-kafka-1", "a new disk");
        sim_ask_restart(sim, "c-kafka-1", "a new kernel");
        sim_patch(sim, "Kafka", "c", ANNOTATION("strimzi.io/pause-reconciliation", "true"));
        sweep(sim);
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", "c");
        assert_has(text_at(plan, "steps[0].waits"), "is paused");
        assert_has(text_at(plan, "steps[0].waits"), "it is held: a new disk");
        assert_string_equal(text_at(plan, "steps[0].waitsFor[0].reason"), "Paused");
        assert_string_equal(text_at(plan, "steps[0].waitsFor[1].kind"), "hold");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TENANT_TEST(a_token_lasts_through_time_and_a_restart),
                TENANT_TEST(a_token_approves_no_other_resource),
                TENANT_TEST(a_recreated_topic_is_accepted_once),
                TENANT_TEST(a_first_sync_is_approved_for_the_listed_values_only),
                TENANT_TEST(a_token_that_came_too_late_does_not_approve_the_same_loss_later),
                TENANT_TEST(a_pruning_is_approved_once),
                TENANT_TEST(a_topic_that_is_deleted_with_its_cluster_stays_in_the_storage),
                TEST(a_discard_that_is_left_in_a_file_spares_the_next_cluster),
                TEST(removing_an_annotation_withdraws_its_request),
                TEST(a_command_withdraws_requests),
                TENANT_TEST(an_unused_approval_can_be_withdrawn),
                TENANT_TEST(a_token_in_a_file_approves_nothing_after_a_start_without_a_state_file),
                TEST(the_waits_of_a_step_add_up),
                TENANT_TEST(a_token_approves_nothing_for_a_resource_that_is_applied_again),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
