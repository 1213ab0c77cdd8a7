/* The operands' tables agree with what the probes write, and with what released versions stored. */

#include "operand-health.h"

#include "io/net/four-letter.h"
#include "kafka/trees.h"
#include "kafka/view/migration.h"
#include "plugins/common/nodes/members.h"
#include "plugins/common/nodes/migration.h"
#include "plugins/kafka/cluster/moves-record.h"
#include "sdk/verdict.h"
#include "unit/kafka/kafka-fixture.h"

/* --- a cluster with every kind of trouble */

#define PARTITION(index, leader, replicas, in_sync)                                                \
        "{partition_index: " #index ", leader_id: " #leader ", replica_nodes: [" replicas          \
        "], isr_nodes: [" in_sync "]}, "
#define OPTION(name, source) "{name: " name ", value: '2', config_source: " #source "}, "

/* clang-format off */
static const char *const answers[] = {
        [KAFKA_DESCRIBE_CLUSTER] = "{controller_id: 0, brokers: [{broker_id: 2, is_fenced: true}]}",
        [KAFKA_METADATA] =
                "{cluster_id: c, controller_id: 0, "
                "brokers: [{node_id: 0, rack: a}, {node_id: 1, rack: a}], "
                "topics: [{name: __t, partitions: ["
                PARTITION(0, 0, "0, 1", "0")
                PARTITION(1, 1, "0, 1, 2", "0, 1")
                PARTITION(2, -1, "2", "")
                PARTITION(3, -1, "0, 1, 2", "") "]}]}",
        [KAFKA_DESCRIBE_CONFIGS] =
                "{results: [{resource_name: __t, configs: ["
                OPTION("min.insync.replicas", 1)
                OPTION("leader.replication.throttled.rate", 2)
                OPTION("replica.alter.log.dirs.io.max.bytes.per.second", 2)
                OPTION("num.io.threads", 4)
                OPTION("remote.log.storage.system.enable", 4)
                "{name: remote.storage.enable, value: 'true'}, "
                "{name: num.network.threads, value: '4', config_source: 2, read_only: false, "
                "is_sensitive: false, synonyms: [{name: num.network.threads, value: '2', source: 4}, "
                "{name: num.network.threads, value: '3', source: 5}]}, "
                "{name: log.roll.ms, value: '1', "
                "synonyms: [{name: log.roll.hours, value: '1', source: 4}]}]}]}",
        [KAFKA_DESCRIBE_QUORUM] =
                ("{topics: [{partitions: [{leader_id: 0, high_watermark: 5, "
                 "current_voters: [{replica_id: 0, last_fetch_timestamp: 9000}, {replica_id: 2}], "
                 "observers: [{replica_id: 1, "
                 "replica_directory_id: AAAAAAAAAAAAAAAAAAAAAQ, last_fetch_timestamp: 7}]}]}]}"),
        [KAFKA_DESCRIBE_LOG_DIRS] =
                ("{results: [{log_dir: /a, total_bytes: 9, usable_bytes: 5, "
                 "topics: [{name: __t, partitions: [{partition_size: 4}]}]}, "
                 "{log_dir: /b, error_code: 56}, {log_dir: /c, is_cordoned: true}]}"),
        [KAFKA_LIST_PARTITION_REASSIGNMENTS] =
                ("{topics: [{name: __t, partitions: "
                 "[{partition_index: 1, replicas: [0, 1, 2], removing_replicas: [2]}]}]}"),
        [KAFKA_LIST_OFFSETS] = "{topics: [{name: __t, partitions: [{offset: 3}]}]}",
};
/* clang-format on */

static MrTree *answer(FakeBroker *broker _unused_, KafkaApi api, const MrTree *request _unused_,
                      void *userdata _unused_) {
        if (api == KAFKA_API_VERSIONS)
                return NULL;
        return flow((size_t) api < MR_ELEMENTS(answers) && answers[api] ? answers[api] : "{}");
}

static void on_seen(void *userdata, MrTree *take_view) {
        KafkaWorld *world = userdata;

        mr_tree_append(world->view, take_view);
        world->is_done = true;
}

static void probe(KafkaWorld *world, unsigned questions) {
        MrTree *views = TAKE(world->view);

        look_with(world, questions);
        mr_tree_append(views, world->view);
        world->view = views;
}

/* Lists the result of each kind of probe in `view`. The last one has failed. */
static int probe_all(void **state) {
        _cleanup_(mr_tree_freep) MrTree *controllers = flow("[{node: c-0}]");

        assert_int_equal(kafka_fixture_begin(state), 0);
        KafkaWorld *world = *state;
        FakeBroker *broker = fake_broker_new(world->event, answer, NULL);
        const KafkaAddress addresses[] = {{"127.0.0.1", fake_broker_port(broker), .node_id = 0},
                                          {"127.0.0.1", fake_broker_port(broker), .node_id = 1}};
        kafka_client_free(world->client);
        assert_int_equal(kafka_client_new(world->event, &(KafkaClientArgs){addresses, 2},
                                          &world->client, NULL),
                         0);
        world->view = mr_tree_new_list();
        probe(world, ~0U);
        probe(world, KAFKA_ASK_CONTROLLERS);
        KafkaCensus *census =
                kafka_census_of_controllers(world->client, controllers, on_seen, world);
        run(world);
        kafka_census_free(census);
        fake_broker_stop(broker);
        probe(world, 0);
        fake_broker_free(broker);
        return 0;
}

/* --- Kafka's view */

static void note_lost(const char *path, const MrTree *a _unused_, const MrTree *b _unused_,
                      void *userdata) {
        _cleanup_free_ char *part = mr_strndup(path, strcspn(path, ".["));

        mr_tree_set(userdata, mr_matches(part, "behind|stored") ? part : strrchr(path, '.') ?: path,
                    NULL);
}

static void the_table_reads_all_that_the_probes_write_except_a_few_named_keys(void **state) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *lost = mr_tree_new_map();
        const KafkaWorld *world = *state;

        MR_TREE_EACH (view, world->view) {
                _cleanup_(mr_tree_freep) MrTree *again =
                        mr_fact_write(view_fields, view_read(view, arena), mr_tree_new_map());
                mr_tree_diff(view, again, note_lost, lost);
        }
        expect_flow(lost, "{.adding_replicas, .host, .leader_epoch, .partition_index, .port, "
                          ".total, behind, stored}");
}

/* Maps each row to its key, or to null once a value was found for it. */
static void note_rows(const MrFactField *fields, const MrTree *map, MrTree *rows) {
        for (const MrFactField *row = fields; row && row->key; row++) {
                const MrTree *value = *row->key ? mr_tree_get(map, row->key) : map;
                _cleanup_free_ char *id = mr_strf("%p", (const void *) row);
                if (value || !mr_tree_get(rows, id))
                        mr_tree_set(rows, id, value ? NULL : mr_tree_new_string(row->key));
                note_rows(row->fields, row->type == MR_FACT_STRUCT ? value : NULL, rows);
                for (size_t i = 0; row->type != MR_FACT_STRUCT && i < mr_tree_size(value); i++)
                        note_rows(row->fields, mr_tree_at(value, i), rows);
        }
}

static void a_probe_writes_each_key_that_the_table_reads(void **state) {
        _cleanup_(mr_tree_freep) MrTree *rows = mr_tree_new_map();
        const KafkaWorld *world = *state;

        MR_TREE_EACH (view, world->view)
                note_rows(view_fields, view, rows);
        MR_TREE_EACH (key, rows)
                if (mr_tree_string(key))
                        fail_msg("no probe writes \"%s\"", mr_tree_string(key));
}

static void a_missing_count_is_unknown_and_an_unlisted_broker_has_none(void **state _unused_) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *tree = flow("{partitions: {hosted: {'1': x}}}");
        const ClusterView *view = view_read(tree, arena);

        assert_int_equal(mr_number_or(view_count(view->partitions.hosted, 0), -1), 0);
        assert_false(view_count(view->partitions.hosted, 1).is_known);
        assert_false(view_count(view->partitions.blocked, 0).is_known);
        assert_int_equal(view_leader(&view->quorum), -1);
}

static void a_broker_neither_stops_nor_loses_data_while_a_count_is_missing(void **state _unused_) {
        static const char *const keys[] = {"hosted", "blocked_counts", "only_here", "not_in_sync",
                                           "offline"};

        for (size_t i = 0; i < MR_ELEMENTS(keys); i++) {
                _cleanup_free_ char *view =
                        mr_strf("{" REGISTERED ", \"partitions\": {\"%s\": %s}}", keys[i],
                                i == 0 ? "{}" : "null");
                _cleanup_(case_freep) Case *c =
                        judge(ZOOKEEPER_CLUSTER("3", "1"), "{" THREE_BROKERS "}", view, NULL);
                assert_int_equal(of(c, "c-kafka-0")->may_stop, i == 0);
                assert_int_equal(of(c, "c-kafka-0")->may_lose_data, i == 0);
                assert_int_equal(of(c, "c-kafka-0")->is_ready, !mr_streq(keys[i], "not_in_sync"));
        }
}

static MrParts *parts_of(Case *c) {
        MrDesired desired = {};

        assert_int_equal(world_desire(c->world, world_find(c->world, "Kafka", "c"), &desired, NULL),
                         0);
        return desired.parts;
}

static void remote_topics_fail_if_a_broker_says_that_it_lacks_tiered_storage(
        void **state _unused_) {
        static const char *const values[] = {"\"false\"", "\"true\"", "null"};

        for (size_t i = 0; i < 2 * MR_ELEMENTS(values); i++) {
                _cleanup_free_ char *view =
                        mr_strf("{" REGISTERED ", \"partitions\": {}, %s\"fixed\": "
                                "{\"1\": {\"remote.log.storage.system.enable\": %s}}}",
                                i % 2 ? "" : "\"remote_topics\": {\"t\": true}, ", values[i / 2]);
                _cleanup_(case_freep) Case *c =
                        judge(ZOOKEEPER_CLUSTER("3", "1"), "{" THREE_BROKERS "}", view, NULL);
                const MrTree *finding = mr_tree_at(mr_parts_findings(parts_of(c)), 1);
                assert_int_equal(finding != NULL, i == 0);
                if (finding)
                        assert_says(mr_tree_get_string(finding, "message"),
                                    "segments of t cannot be read, because broker 1 ");
        }
}

static void a_hanging_transaction_gives_a_warning_with_its_command(void **state _unused_) {
        _cleanup_(case_freep) Case *c =
                judge(ZOOKEEPER_CLUSTER("3", "1"), "{" THREE_BROKERS "}",
                      "{" REGISTERED ", \"partitions\": {}, "
                      "\"hanging\": [{\"topic\": \"t\", \"index\": 2, \"offset\": 5}]}",
                      NULL);
        _cleanup_buf_ MrBuf text = {};

        parts_write(parts_of(c), &text);
        assert_says(mr_buf_text(&text), "abort -c c -n default --partition 2 --offset 5 --yes t'");
}

/* --- ZooKeeper's view */

static void each_answer_of_zookeeper_gives_its_state(void **state _unused_) {
        static const struct {
                const char *answer;
                MemberState state;
        } cases[] = {
                {"Mode: leader\n", MEMBER_LEADER},
                {"Mode: standalone\n", MEMBER_STANDALONE},
                {"Mode: follower\n", MEMBER_FOLLOWER},
                {"Mode: observer\n", MEMBER_OBSERVER},
                {"Mode: read-only\n", MEMBER_LOOKING},
                {"This ZooKeeper instance is not currently serving requests\n", MEMBER_LOOKING},
                {"", MEMBER_UNKNOWN},
        };
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(mr_tree_freep) MrTree *tree = mr_tree_new_map();
                mr_tree_set(mr_tree_need_map(tree, "members"), "a",
                            four_letter_parse(cases[i].answer));
                EnsembleView view = members_read(tree, arena);
                assert_int_equal(MR_GET(view.members, "a").state, cases[i].state);
                assert_int_equal(MR_GET(view.members, "b").state, MEMBER_UNKNOWN);
        }
}

/* --- the records, with the keys of version 0.2 */

static void a_record_of_moves_is_written_back_as_it_was_stored(void **state _unused_) {
        static const char *const records[] = {
                "{notes: {}, lowered: {}, moved: 0}",
                ("{purpose: scale-down, rate: 2, firstRate: 1, rateSince: 9, batch: {seen: true, "
                 "moves: [{topic: t, partition: 0, from: [1, 0], to: [0, 2], volumes: {'2': 0}}], "
                 "topics: {t: {a: {value: '0:1'}, b: {value: '', before: '2'}}}, rates: {'0': "
                 "true}, backlog: {bytes: 5, since: 9, growth: 0}}}"),
                "{batch: {disks: [{topic: t, partition: 0, broker: 0, from: 1, to: 0}]}}",
                "{lowered: {t: {value: '1', before: '2'}}, notes: {a: {}, b: {lacks: {}}}}",
                ("{notes: {a: {summary: s, weakness: w, targets: [0], volumes: 1, planned: 9, "
                 "session: s, electing: 9, lacks: {t: why}, unready: u, unreadySince: 9}}}"),
        };
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        for (size_t i = 0; i < MR_ELEMENTS(records); i++) {
                _cleanup_(mr_tree_freep) MrTree *stored = flow(records[i]);
                MovesRecord record = moves_record_read(stored, arena);
                _cleanup_(mr_tree_freep) MrTree *again = moves_record_tree(&record);
                expect_flow(again, records[i]);
        }
}

static void a_record_of_a_migration_is_written_back_as_it_was_stored(void **state _unused_) {
        const char *text = "{clusterId: c, kafkaVersion: 3.9.1, elected: 9, metadata: {}}";
        _cleanup_(mr_tree_freep) MrTree *stored = flow(text), *again = mr_tree_new_map();
        MigrationRecord record;

        mr_fact_read(migration_record_fields, stored, &record);
        expect_flow(mr_fact_write(migration_record_fields, &record, again), text);
}

static void an_index_stays_sorted_when_keys_come_and_go(void **state _unused_) {
        static const char *const keys[] = {"b", "d", "a", "c", "b"};
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_buf_ MrBuf text = {};
        SeenNumbers index = {};

        for (size_t i = 0; i < MR_ELEMENTS(keys); i++)
                MR_NEED(arena, index, keys[i])->n.value++;
        MR_DROP(index, "c");
        MR_DROP(index, "bb");
        MR_EACH (item, index)
                mr_buf_printf(&text, "%s%" PRId64, item->key, item->n.value);
        assert_string_equal(mr_buf_text(&text), "a1b2d1");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(the_table_reads_all_that_the_probes_write_except_a_few_named_keys),
                cmocka_unit_test(a_probe_writes_each_key_that_the_table_reads),
                cmocka_unit_test(a_missing_count_is_unknown_and_an_unlisted_broker_has_none),
                cmocka_unit_test(a_broker_neither_stops_nor_loses_data_while_a_count_is_missing),
                cmocka_unit_test(remote_topics_fail_if_a_broker_says_that_it_lacks_tiered_storage),
                cmocka_unit_test(a_hanging_transaction_gives_a_warning_with_its_command),
                cmocka_unit_test(each_answer_of_zookeeper_gives_its_state),
                cmocka_unit_test(a_record_of_moves_is_written_back_as_it_was_stored),
                cmocka_unit_test(a_record_of_a_migration_is_written_back_as_it_was_stored),
                cmocka_unit_test(an_index_stays_sorted_when_keys_come_and_go),
        };

        return cmocka_run_group_tests(tests, probe_all, kafka_fixture_end);
}
