/* Topics in both directions. The first tests follow the table of the three-way sync: a name says
 * which of base, resource and topic exist. Those about deletion are in deletions-test.c. */

#include <unistd.h>

#include "base/log.h"
#include "reconcile/offline.h"
#include "tenant-cluster.h"

static MrTree *config_of(Sim *sim) {
        return mr_tree_get(sim_entity(sim, "Topic", "t"), "config");
}

static void create(Sim *sim, const char *spec) {
        put(sim, TOPIC, "t", spec);
        sim_run(sim, 3 * SIM_SEC);
        assert_ready(sim, TOPIC, "t");
}

static void nothing_anywhere_changes_nothing(void **state) {
        assert_at_rest(*state);
}

static void a_topic_alone_gets_a_resource(void **state) {
        static const char *const names[] = {"a.b", "a_b", "A_b", "_", "__consumer_offsets"};
        _cleanup_resources_ StoreResources all = {};
        Sim *sim = *state;

        for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                sim_put_entity(sim, "Topic", names[i],
                               tree_of("{partitions: 4, config: {x: '1'}}"));
        sweep(sim);
        assert_string_equal(
                stored(sim, TOPIC, "a.b", "spec"),
                "{\"config\":{\"x\":1},\"partitions\":4,\"replicas\":1,\"topicName\":\"a.b\"}");
        assert_int_equal(store_list(sim->store, TOPIC, NULL, &all, NULL), 0);
        assert_int_equal(all.n, 4);
        for (size_t i = 0; i < all.n; i++)
                assert_ready(sim, TOPIC, all.items[i].name);
        assert_int_equal(sim->n_entity_changes, 0);
        assert_at_rest(sim);
}

static void a_resource_alone_gets_a_topic(void **state) {
        Sim *sim = *state;

        create(sim, "partitions: 3, config: {x: 1, policy: [compact, delete], text: '@{port:a}'}");
        assert_string_equal(in_kafka(sim, "Topic", "t", "partitions"), "3");
        assert_string_equal(in_kafka(sim, "Topic", "t", "config"),
                            "{\"policy\":\"compact,delete\",\"text\":\"@{port:a}\",\"x\":\"1\"}");
        assert_string_equal(stored(sim, TOPIC, "t", "status.topicId"), "id-1");
        assert_string_equal(stored(sim, TOPIC, "t", "spec.replicas"), "");
        assert_at_rest(sim);
}

static void an_option_that_is_null_gets_a_warning(void **state) {
        create(*state, "config: {cleanup.policy: null}");
        assert_has(stored(*state, TOPIC, "t", "status.conditions[Warning].message"),
                   "spec.config[\"cleanup.policy\"]: null counts as not set");
}

static bool status_lags(const MrPlatform *platform _unused_, const char *kind,
                        const char *ns _unused_, const char *name _unused_) {
        return !mr_streq(kind, TOPIC);
}

static void a_change_waits_until_the_platform_has_its_status(void **state) {
        Sim *sim = *state;

        sim->ops.has_status = status_lags;
        create(sim, "config: {x: 1}");
        put(sim, TOPIC, "t", "config: {x: 2}");
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", "config.x"), "1");
        assert_under_way(sim, "t", "Updating");
        sim->ops.has_status = NULL;
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", "config.x"), "2");
        assert_ready(sim, TOPIC, "t");
}

static void a_new_topic_stays_ready_while_a_broker_lags(void **state) {
        Sim *sim = *state;

        create(sim, "partitions: 3");
        sim_put_entity(sim, "Topic", "t", tree_of("{error: not caught up, behind: true}"));
        sweep(sim);
        assert_ready(sim, TOPIC, "t");
        sim_crash(sim);
        sweep(sim);
        assert_ready(sim, TOPIC, "t");
        sim_put_entity(sim, "Topic", "t", tree_of("error: denied"));
        sweep(sim);
        assert_unready(sim, TOPIC, "t", "denied");
}

static void topics_settle_soon_after_a_lagging_broker_has_caught_up(void **state) {
        static const char *const names[] = {"a", "b", "c"};
        MrTree *real[MR_ELEMENTS(names)];
        Sim *sim = *state;

        for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                put(sim, TOPIC, names[i], "partitions: 1");
        sweep(sim);
        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                real[i] = mr_tree_copy(sim_entity(sim, "Topic", names[i]));
                sim_put_entity(sim, "Topic", names[i],
                               tree_of("{error: not caught up, behind: true}"));
        }
        sim_crash(sim);
        assert_false(sim_settle(sim, 5));
        for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                sim_put_entity(sim, "Topic", names[i], real[i]);
        assert_true(sim_settle(sim, 4));
}

static void both_without_a_base_are_merged(void **state) {
        Sim *sim = *state;

        sim_put_entity(sim, "Topic", "t", tree_of("{partitions: 5, config: {a: k, c: k}}"));
        create(sim, "partitions: 2, config: {b: r, c: r}");
        assert_string_equal(stored(sim, TOPIC, "t", "spec"),
                            "{\"config\":{\"a\":\"k\",\"b\":\"r\",\"c\":\"r\"},\"partitions\":5}");
        assert_string_equal(in_kafka(sim, "Topic", "t", "config"),
                            stored(sim, TOPIC, "t", "spec.config"));
        assert_event(sim, TOPIC, "t", "partitions is 2 in the resource and 5 in Kafka; Kafka wins");
        assert_at_rest(sim);
}

static void all_three_are_merged_and_the_resource_wins(void **state) {
        Sim *sim = *state;

        create(sim, "config: {a: o, b: o, c: o, d: o, e: o}");
        sim_patch(sim, TOPIC, "t", "spec: {config: {a: r, c: r, d: null}}");
        mr_tree_set_string(config_of(sim), "b", "k");
        mr_tree_set_string(config_of(sim), "c", "k");
        mr_tree_remove(config_of(sim), "e");
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", "config"),
                            "{\"a\":\"r\",\"b\":\"k\",\"c\":\"r\"}");
        assert_string_equal(in_kafka(sim, "Topic", "t", "config"),
                            stored(sim, TOPIC, "t", "spec.config"));
        assert_event(sim, TOPIC, "t", "c is r in the resource and k in Kafka; the resource wins");
        assert_event(sim, TOPIC, "t", "changed in Kafka: b: o → k, e: o → not set");
        assert_at_rest(sim);
}

/* The list is then the same as before the write. The delays put a sweep at every distance. */
static void a_write_that_a_tool_undoes_is_noticed(void **state) {
        Sim *sim = *state;

        create(sim, "config: {x: 1}");
        for (uint64_t delay = 0; delay < 31 * SIM_SEC; delay += 700 * SIM_MSEC) {
                size_t before = sim->n_link_requests;
                while (sim->n_link_requests == before)
                        sim_run(sim, 100 * SIM_MSEC);
                sim_run(sim, delay);
                sim_patch(sim, TOPIC, "t", "spec: {config: {x: 2}}");
                sim_run(sim, 200 * SIM_MSEC);
                assert_string_equal(in_kafka(sim, "Topic", "t", "config.x"), "2");
                mr_tree_set_string(config_of(sim), "x", "1");
                sweep(sim);
                sweep(sim);
                assert_string_equal(stored(sim, TOPIC, "t", "spec.config.x"), "1");
        }
}

static void another_spelling_is_no_change(void **state) {
        Sim *sim = *state;

        sim_put_entity(sim, "Topic", "t", tree_of("config: {a: '0.5', b: 'x,y', c: 'true'}"));
        create(sim, "config: {a: '0.50', b: 'x, y', c: 'TRUE'}");
        assert_int_equal(sim->n_entity_changes, 0);
        assert_string_equal(stored(sim, TOPIC, "t", "metadata.generation"), "1");
}

static void assert_one_way(Sim *sim) {
        sweep(sim);
        mr_tree_set_string(config_of(sim), "a", "k");
        mr_tree_set_string(config_of(sim), "b", "k");
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", "config"), "{\"a\":\"r\"}");
        mr_tree_remove(mr_tree_get(sim->entities, "Topic"), "t");
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", "config"), "{\"a\":\"r\"}");
}

static void annotations_and_the_spec_make_it_one_way(void **state) {
        Sim *sim = *state;

        create(sim, "config: {a: r}");
        sim_patch(sim, TOPIC, "t", ANNOTATION("millrace.io/topic-sync", "one-way"));
        assert_one_way(sim);
        sim_patch(sim, TOPIC, "t", "metadata: {annotations: null}");
        sim_patch(sim, "Kafka", "c", ANNOTATION("millrace.io/topic-sync", "one-way"));
        sim_put_entity(sim, "Topic", "other", mr_tree_new_map());
        assert_one_way(sim);
        sim_patch(sim, "Kafka", "c",
                  "{metadata: {annotations: null}, spec: {entityOperator: null}}");
        assert_one_way(sim);
        assert_false(sim_is_stored(sim, TOPIC, "other"));
}

static void a_file_takes_over_an_import_and_is_one_way(void **state) {
        _cleanup_free_ char *yaml = tenant_yaml(TOPIC, "t", "config: {a: r}");
        _cleanup_(mr_tree_freep) MrTree *object = tree_of(yaml);
        Sim *sim = *state;

        sim_put_entity(sim, "Topic", "t", mr_tree_new_map());
        sweep(sim);
        assert_ready(sim, TOPIC, "t");
        assert_int_equal(store_put_file(sim->store, "/t.yaml", &(StoreFilePut){object}, 1, NULL),
                         0);
        assert_one_way(sim);
}

static void what_kafka_cannot_do_is_refused(void **state) {
        Sim *sim = *state;

        create(sim, "partitions: 3");
        put(sim, TOPIC, "t", "partitions: 2, config: {a: r}");
        sweep(sim);
        assert_unready(sim, TOPIC, "t", "set spec.partitions to 3 or more");
        assert_string_equal(in_kafka(sim, "Topic", "t", "config.a"), "r");
        put(sim, TOPIC, "t", "topicName: u");
        sweep(sim);
        assert_unready(sim, TOPIC, "t", "set spec.topicName back to t");
        assert_null(sim_entity(sim, "Topic", "u"));
        create(sim, "partitions: 4");
}

static void replicas_of_a_paused_cluster_move_with_a_throttle(void **state) {
        Sim *sim = *state;

        sim_patch(sim, "Kafka", "c", ANNOTATION("strimzi.io/pause-reconciliation", "true"));
        create(sim, "partitions: 3, replicas: 1");
        sim_patch(sim, TOPIC, "t", ANNOTATION("millrace.io/replication-throttle", "1Mi"));
        create(sim, "partitions: 3, replicas: 2");
        assert_string_equal(in_kafka(sim, "Topic", "t", "throttle"), "1048576");
        mr_tree_set_int(sim_entity(sim, "Topic", "t"), "moving", 1);
        sim_run(sim, 3 * SIM_SEC);
        assert_string_equal(stored(sim, TOPIC, "t", "status.replicasChange.message"),
                            "2 of 3 partitions done");
        mr_tree_remove(sim_entity(sim, "Topic", "t"), "moving");
        sim_crash(sim);
        sweep(sim);
        assert_string_equal(in_kafka(sim, "Topic", "t", "throttled"), "");
        assert_string_equal(stored(sim, TOPIC, "t", "status.replicasChange"), "");
        /* The throttle of another tool stays. */
        mr_tree_set_bool(sim_entity(sim, "Topic", "t"), "throttled", true);
        assert_at_rest(sim);
}

static void the_older_of_two_resources_wins(void **state) {
        Sim *sim = *state;

        put(sim, TOPIC, "t", "config: {by: t}");
        put(sim, TOPIC, "a", "topicName: t, config: {by: a}");
        sweep(sim);
        sim_crash(sim);
        sweep(sim);
        assert_unready(sim, TOPIC, "a", "KafkaTopic/default/t manages the topic t already");
        assert_string_equal(in_kafka(sim, "Topic", "t", "config.by"), "t");
        sim_delete(sim, TOPIC, "t");
        sweep(sim);
        assert_ready(sim, TOPIC, "a");
        assert_string_equal(in_kafka(sim, "Topic", "t", "id"), "id-1");
}

static void a_paused_or_unmanaged_topic_is_left_alone(void **state) {
        Sim *sim = *state;

        create(sim, "");
        sim_patch(sim, TOPIC, "t", ANNOTATION("strimzi.io/pause-reconciliation", "true"));
        put(sim, TOPIC, "t", "partitions: 2");
        sweep(sim);
        assert_has(stored(sim, TOPIC, "t", "status.conditions[ReconciliationPaused]"), "True");
        sim_patch(sim, TOPIC, "t", "metadata: {annotations: null}");
        sim_patch(sim, TOPIC, "t", ANNOTATION("strimzi.io/managed", "false"));
        sweep(sim);
        assert_has(stored(sim, TOPIC, "t", "status.conditions[Unmanaged]"), "True");
        sim_delete(sim, TOPIC, "t");
        sweep(sim);
        assert_int_equal(sim->n_entity_changes, 1);
}

static void other_namespaces_need_the_consent_of_the_cluster(void **state) {
        Sim *sim = *state;

        sim_apply(sim, "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata: {name: "
                       "t, namespace: team-a, labels: {strimzi.io/cluster: c}}\n");
        sweep(sim);
        assert_null(sim_entity(sim, "Topic", "t"));
        sim_patch(sim, "Kafka", "c", ANNOTATION("millrace.io/namespaces", "ops, team-*"));
        sweep(sim);
        assert_non_null(sim_entity(sim, "Topic", "t"));
        assert_false(sim_is_stored(sim, TOPIC, "t"));
}

static void put_many(Sim *sim, const char *prefix, int n, const char *spec) {
        for (int i = 0; i < n; i++) {
                _cleanup_free_ char *name = mr_strf("%s%d", prefix, i);
                put(sim, TOPIC, name, spec);
        }
        sim_run(sim, SIM_SEC / 2);
}

static void many_topics_share_requests_and_keep_their_own_results(void **state) {
        Sim *sim = *state;

        sim_run(sim, SIM_SEC);
        size_t n_requests = sim->n_link_requests;
        sim->refuses = "t7";
        sim->refusal = MR_TRANSIENT;
        put_many(sim, "t", 300, "");
        assert_int_equal(sim->n_link_requests - n_requests, 2);
        assert_int_equal(sim->n_entity_changes, 299);
        sweep(sim);
        assert_unready(sim, TOPIC, "t7", "topic t7: refused by a policy\",\"reason\":\"KafkaError");
        sim->refuses = NULL;
        assert_true(sim_settle(sim, 30));
}

/* Only a read by name may show that a known topic is gone. */
static void only_many_new_topics_are_looked_up_in_a_list(void **state) {
        Sim *sim = *state;

        sweep(sim);
        sim_put_entity(sim, "Topic", "t5", tree_of("partitions: 4"));
        put_many(sim, "t", 200, "");
        assert_int_equal(sim->n_named_entities, 0);
        assert_int_equal(sim->n_entity_changes, 199);
        assert_ready(sim, TOPIC, "t5");
        assert_string_equal(in_kafka(sim, "Topic", "t5", "partitions"), "4");

        put_many(sim, "t", 200, "config: {x: 1}");
        assert_int_equal(sim->n_named_entities, 200);
        put_many(sim, "fewer-than-exist-", 150, "");
        assert_int_equal(sim->n_named_entities, 350);
}

static void many_creations_share_log_entries_that_name_them(void **state) {
        Sim *sim = *state;
        FILE *log = tmpfile();
        int original = dup(STDERR_FILENO);
        size_t n_entries = 0, n_names = 0;
        char line[4096];

        sweep(sim);
        sim->refuses = "t7";
        assert_true(log && dup2(fileno(log), STDERR_FILENO) >= 0);
        log_set_level(LOG_INFO);
        put_many(sim, "t", 120, "");
        log_set_level(LOG_EMERG);
        assert_true(dup2(original, STDERR_FILENO) >= 0 && close(original) == 0);
        assert_int_equal(fseek(log, 0, SEEK_SET), 0);
        while (fgets(line, sizeof(line), log)) {
                const char *at = strstr(line, ": create topic ");
                n_entries += at != NULL;
                while (at && (at = strstr(at + 1, "topic t")))
                        n_names++;
        }
        assert_int_equal(fclose(log), 0);
        assert_int_equal(n_entries, 3);
        assert_int_equal(n_names, 119);
}

static void assert_creating(Sim *sim, const char *name) {
        assert_string_equal(stored(sim, TOPIC, name, "status.conditions[Ready].reason"),
                            "Creating");
}

/* Without that status, a resource that is deleted at once would leave its topic behind. */
static void statuses_are_stored_before_their_topics_are_created(void **state) {
        Sim *sim = *state;

        sweep(sim);
        int64_t version = store_version(sim->store);
        sim->on_entity_change = assert_creating;
        put_many(sim, "t", 500, "");
        /* The resource, "Creating" and "Ready". */
        assert_int_equal(store_version(sim->store) - version, 3 * 500);
}

static void a_preview_shows_the_change_and_makes_none(void **state) {
        _cleanup_free_ char *yaml = tenant_yaml(TOPIC, "t", "partitions: 6");
        Sim *sim = *state;

        create(sim, "partitions: 3");
        sim_run(sim, 15 * SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *preview = sim_preview(sim, yaml);
        assert_string_equal(text_at(mr_tree_at(preview, 0), "steps[0].reason"),
                            "partitions: 3 → 6");
        assert_at_rest(sim);
}

static void an_invalid_change_waits_for_a_new_spec_or_a_long_time(void **state) {
        Sim *sim = *state;

        create(sim, "replicas: 1");
        sim->refuses = "t";
        sim->refusal = MR_INVALID;
        put(sim, TOPIC, "t", "replicas: 2, config: {a: bad}");
        sim_run(sim, 500 * SIM_SEC);
        assert_unready(sim, TOPIC, "t", "KafkaError");
        assert_int_equal(sim->n_refusals, 1);
        sim_run(sim, 200 * SIM_SEC);
        assert_int_equal(sim->n_refusals, 2);
        sim->refuses = NULL;
        create(sim, "replicas: 1, config: {a: good}");
        assert_string_equal(in_kafka(sim, "Topic", "t", "config.a"), "good");
}

static void a_watched_namespace_is_accepted_for_its_kind_only(void **state) {
        Sim *sim = *state;

        sim_apply(sim, "apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: {name: t, "
                       "namespace: shop, labels: {strimzi.io/cluster: c}}\n");
        sim_apply(
                sim,
                "apiVersion: kafka.strimzi.io/v1\nkind: KafkaUser\nmetadata: {name: u, namespace: "
                "shop, labels: {strimzi.io/cluster: c}}\nspec: {quotas: {producerByteRate: 1}}\n");
        sim_patch(sim, "Kafka", "c",
                  "spec: {entityOperator: {topicOperator: {watchedNamespace: shop}}}");
        sweep(sim);
        assert_non_null(sim_entity(sim, "Topic", "t"));
        assert_null(sim_entity(sim, "Quota", "u"));
        sim_patch(sim, "Kafka", "c",
                  "spec: {entityOperator: {userOperator: {watchedNamespace: shop}}}");
        sweep(sim);
        assert_non_null(sim_entity(sim, "Quota", "u"));
}

static void fail_to_grow(Sim *sim) {
        create(sim, "partitions: 3");
        sim->refuses = "t";
        sim->refusal = MR_INVALID;
        put(sim, TOPIC, "t", "partitions: 6");
        sim_run(sim, 3 * SIM_SEC);
}

static void describe_says_what_a_topic_waits_for(void **state) {
        Sim *sim = *state;

        fail_to_grow(sim);
        _cleanup_(mr_tree_freep) MrTree *described = sim_describe(sim, TOPIC, "t");
        assert_string_equal(text_at(described, "error"), "topic t: refused by a policy");
        assert_has(text_at(described, "steps"), "partitions: 3 → 6");
}

static void a_bundle_replays_the_pass_of_a_topic(void **state) {
        _cleanup_(mr_tree_freep) MrTree *read = NULL;
        _cleanup_buf_ MrBuf text = {};
        Sim *sim = *state;

        fail_to_grow(sim);
        _cleanup_(mr_tree_freep) MrTree *record = sim_record(sim, TOPIC, "t");
        mr_json_write(record, 0, &text);
        assert_int_equal(mr_json_read(text.data, text.size, NULL, &read, NULL), 0);
        _cleanup_(mr_tree_freep) MrTree *steps = sim_replay(sim, read);
        assert_true(mr_tree_equal(steps, mr_tree_get(record, "steps")));
        assert_string_equal(text_at(mr_tree_at(steps, 0), "reason"), "partitions: 3 → 6");
        assert_true(mr_tree_get_bool(record, "faithful", false));
}

static void an_offline_plan_creates_the_topic(void **state) {
        _cleanup_free_ char *yaml = tenant_yaml(TOPIC, "t", "partitions: 6");
        _cleanup_(document_freep) Document *cluster = NULL, *topic = NULL;
        _cleanup_buf_ MrBuf out = {};
        Sim *sim = *state;

        assert_true(document_read(sim->registry, tree_of(SPEC("512m")), NULL, &cluster, NULL) >= 0);
        assert_true(document_read(sim->registry, tree_of(yaml), NULL, &topic, NULL) >= 0);
        OfflineArgs args = {.registry = sim->registry,
                            .platform = &sim->plugin,
                            .documents = (Document *[]){cluster, topic},
                            .n_documents = 2};
        assert_true(offline_plan(&args, &out, NULL, NULL) >= 0);
        assert_has(mr_buf_text(&out), "create   topic t");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TENANT_TEST(nothing_anywhere_changes_nothing),
                TENANT_TEST(a_topic_alone_gets_a_resource),
                TENANT_TEST(a_resource_alone_gets_a_topic),
                TENANT_TEST(an_option_that_is_null_gets_a_warning),
                TENANT_TEST(a_change_waits_until_the_platform_has_its_status),
                TENANT_TEST(a_new_topic_stays_ready_while_a_broker_lags),
                TENANT_TEST(topics_settle_soon_after_a_lagging_broker_has_caught_up),
                TENANT_TEST(both_without_a_base_are_merged),
                TENANT_TEST(all_three_are_merged_and_the_resource_wins),
                TENANT_TEST(a_write_that_a_tool_undoes_is_noticed),
                TENANT_TEST(another_spelling_is_no_change),
                TENANT_TEST(annotations_and_the_spec_make_it_one_way),
                TENANT_TEST(a_file_takes_over_an_import_and_is_one_way),
                TENANT_TEST(what_kafka_cannot_do_is_refused),
                TENANT_TEST(replicas_of_a_paused_cluster_move_with_a_throttle),
                TENANT_TEST(the_older_of_two_resources_wins),
                TENANT_TEST(a_paused_or_unmanaged_topic_is_left_alone),
                TENANT_TEST(other_namespaces_need_the_consent_of_the_cluster),
                TENANT_TEST(many_topics_share_requests_and_keep_their_own_results),
                TENANT_TEST(only_many_new_topics_are_looked_up_in_a_list),
                TENANT_TEST(many_creations_share_log_entries_that_name_them),
                TENANT_TEST(statuses_are_stored_before_their_topics_are_created),
                TENANT_TEST(a_preview_shows_the_change_and_makes_none),
                TENANT_TEST(an_invalid_change_waits_for_a_new_spec_or_a_long_time),
                TENANT_TEST(a_watched_namespace_is_accepted_for_its_kind_only),
                TENANT_TEST(describe_says_what_a_topic_waits_for),
                TENANT_TEST(a_bundle_replays_the_pass_of_a_topic),
                TENANT_TEST(an_offline_plan_creates_the_topic),
        };

        return cmocka_run_group_tests_name("topics", tests, NULL, NULL);
}
