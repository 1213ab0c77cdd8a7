/* Changes that hide state wait, those that may lock clients out get a line, and losses get events.
 */

#include "tenant-cluster.h"

#include "approvals.h"

#define POOL(name, role, replicas)                                                                 \
        "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"                                   \
        "metadata: {name: " name ", labels: {strimzi.io/cluster: c}}\n"                            \
        "spec: {replicas: " replicas ", roles: [" role "], "                                       \
        "storage: {type: persistent-claim, size: 1Gi}}\n---\n"
#define PLAIN(more) "{name: plain, type: internal, " more "}"
#define USUAL "port: 9092, tls: false, "
#define LISTENING(listeners, more)                                                                 \
        "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\n"                      \
        "spec: {entityOperator: {topicOperator: {}}, "                                             \
        "kafka: {version: 4.3.1, listeners: [" listeners "], " more "}}\n"
#define KAFKA(more) LISTENING(PLAIN(USUAL), more)
#define TIERED(variable)                                                                           \
        KAFKA("tieredStorage: {type: custom, remoteStorageManager: {className: a.B, config: "      \
              "{bucket: old, login: /mnt/s3/key, key: '${strimzienv:KEY}'}}}, "                    \
              "template: {pod: {volumes: [{name: s3, secret: {secretName: s3}}]}, "                \
              "kafkaContainer: "                                                                   \
              "{volumeMounts: [{name: s3, mountPath: /mnt/s3}], env: [{name: KEY, " variable       \
              "}]}}")
#define FROM_SECRET "valueFrom: {secretKeyRef: {name: s3, key: key}}"
#define SECRET "{apiVersion: v1, kind: Secret, metadata: {name: s3}, stringData: {key: k}}\n---\n"
#define CONNECT(replicas, servers, group)                                                          \
        "{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: c}, spec: "        \
        "{version: 3.9.1, replicas: " replicas ", bootstrapServers: '" servers                     \
        "', groupId: " group "}}"
#define REMOTE "partitions: 1, replicas: 1, config: {remote.storage.enable: true}"
#define STOP ANNOTATION("millrace.io/stop", "default/c")
#define START "metadata: {annotations: {millrace.io/stop: null}}"
#define HOUR "spec: {kafka: {config: {log.retention.ms: 3600000}}}"

static void pass_time(Sim *sim) {
        sim_run(sim, 90 * SIM_SEC);
        assert_well(sim);
}

static void apply(Sim *sim, const char *yaml) {
        sim_apply(sim, yaml);
        pass_time(sim);
}

static void patch(Sim *sim, const char *yaml) {
        sim_patch(sim, "Kafka", "c", yaml);
        pass_time(sim);
}

static Sim *start(void **state, const char *kafka, const char *topic) {
        sim_apply(*state, SECRET POOL("b", "broker", "2") POOL("v", "controller", "1"));
        apply(*state, kafka);
        put(*state, TOPIC, "t", topic);
        pass_time(*state);
        return *state;
}

static const char *runs_with(Sim *sim, const char *node, const char *key) {
        assert_non_null(sim_node(sim, node));
        assert_non_null(sim_node(sim, node)->running);
        return mr_tree_get_string(mr_tree_get(sim_node(sim, node)->running, "settings"), key) ?: "";
}

static const char *awaited(Sim *sim, const char *kind) {
        return sim_approval(sim, kind, "c", "HideState", "loss");
}

static void approve(Sim *sim, const char *kind) {
        assert_true(sim_approve(sim, kind, "c", "HideState"));
        pass_time(sim);
        assert_string_equal(awaited(sim, kind), "");
}

static size_t losses_told(Sim *sim, const char *kind, const char *name, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *events = sim_events(sim, kind, name);
        size_t n = 0;

        for (size_t i = 0; i < mr_tree_size(events); i++) {
                const MrTree *event = mr_tree_at(events, i);
                if (mr_streq(mr_tree_get_string(event, "reason"), "Loss") &&
                    mr_streq(mr_tree_get_string(event, "type"), "Warning") &&
                    strstr(mr_tree_get_string(event, "message"), words))
                        n += (size_t) mr_tree_get_int(event, "count", 1);
        }
        return n;
}

/* Of a preview, or of the present plan for NULL. */
static bool plan_says(Sim *sim, const char *yaml, const char *key, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *plan =
                yaml ? sim_preview(sim, yaml) : sim_plan(sim, "Kafka", "c");
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(mr_tree_get(yaml ? mr_tree_at(plan, 0) : plan, key), 0, &text);
        return strstr(mr_buf_text(&text), words);
}

static void assert_tiered(Sim *sim, const char *node) {
        assert_string_equal(runs_with(sim, node, "rsm.config.bucket"), "old");
        assert_string_not_equal(runs_with(sim, node, "millrace.mount:/mnt/s3/key"), "");
        assert_has(runs_with(sim, node,
                             "rlmm.config.remote.log.metadata.common.client.ssl.keystore.location"),
                   node);
}

static void nodes_keep_their_tiered_storage_until_the_approval(void **state) {
        Sim *sim = start(state, TIERED(FROM_SECRET), REMOTE);
        size_t n_actions = sim->n_actions;
        int pid = sim_node(sim, "c-b-1")->pid;

        apply(sim, KAFKA(""));
        assert_has(awaited(sim, "Kafka"), "remote storage is on for t");
        sim_write_status(sim, "Kafka/default/c", mr_tree_new_map());
        sim_crash(sim);
        pass_time(sim);
        assert_int_equal(sim->n_actions, n_actions);

        _cleanup_buf_ MrBuf certificate = {};
        sim_lose_secret(sim, "c-b-0");
        sim_node_down(sim, sim_node(sim, "c-b-0"), SIM_FAILED);
        pass_time(sim);
        assert_true(sim_secret(sim, "c-b-0", "c-b-0.crt", &certificate));
        assert_tiered(sim, "c-b-0");

        sim_ask_restart(sim, "c-b-1", "a test");
        apply(sim, POOL("b", "broker", "3"));
        assert_int_not_equal(sim_node(sim, "c-b-1")->pid, pid);
        assert_tiered(sim, "c-b-1");
        assert_tiered(sim, "c-b-3");
        assert_int_equal(losses_told(sim, "Kafka", "c", ""), 0);

        approve(sim, "Kafka");
        for (size_t i = 0; i < sim->n_nodes; i++)
                assert_string_equal(runs_with(sim, sim->nodes[i]->instance, "rsm.config.bucket"),
                                    "");
        assert_int_equal(losses_told(sim, "Kafka", "c", "tiered storage is turned off"), 1);
}

#define WITH_KEY(bucket, key)                                                                      \
        KAFKA("tieredStorage: {type: custom, remoteStorageManager: {className: a.B, config: "      \
              "{bucket: " bucket ", secret.key: " key "}}}")

static void a_secret_option_restarts_brokers_and_is_not_recorded(void **state) {
        Sim *sim = start(state, WITH_KEY("old", "hunter2"), REMOTE);
        size_t n_actions = sim->n_actions;

        assert_null(strstr(runs_with(sim, "c-b-0", "rsm.config.secret.key"), "hunter2"));
        apply(sim, WITH_KEY("new", "hunter2"));
        assert_int_equal(sim->n_actions, n_actions);
        apply(sim, WITH_KEY("new", "other"));
        assert_event(sim, "Kafka", "c", "put rsm.config.secret.key back");
        assert_int_equal(sim->n_actions, n_actions);
        assert_true(plan_says(sim, WITH_KEY("old", "other"), "steps", "restart"));
        approve(sim, "Kafka");
        assert_string_equal(runs_with(sim, "c-b-0", "rsm.config.bucket"), "new");
}

static void a_variable_that_only_the_spec_had_must_come_back(void **state) {
        Sim *sim = start(state, TIERED("value: hunter2"), REMOTE);
        size_t n_actions = sim->n_actions;

        assert_null(strstr(runs_with(sim, "c-b-0", "millrace.note.tiered-storage"), "hunter2"));
        assert_true(plan_says(sim, TIERED("value: other"), "risks", "other variables"));
        assert_false(plan_says(sim, TIERED("value: hunter2"), "risks", "other variables"));
        apply(sim, KAFKA(""));
        assert_event(sim, "Kafka", "c", "put KEY back");
        assert_int_equal(sim->n_actions, n_actions);
        approve(sim, "Kafka");
        assert_string_equal(runs_with(sim, "c-b-0", "rsm.config.bucket"), "");
}

static void unused_tiered_storage_goes_at_once(void **state) {
        Sim *sim = start(state, TIERED(FROM_SECRET), "partitions: 1, replicas: 1");

        apply(sim, KAFKA(""));
        assert_string_equal(runs_with(sim, "c-b-1", "rsm.config.bucket"), "");
        assert_false(is_told(sim, "HideState", ""));
}

static void the_partitions_of_the_metadata_wait_without_remote_topics(void **state) {
        Sim *sim = start(state, TIERED(FROM_SECRET), "partitions: 1, replicas: 1");

        patch(sim,
              "spec: {kafka: {config: {rlmm.config.remote.log.metadata.topic.num.partitions: 5}}}");
        assert_has(awaited(sim, "Kafka"), "from 50 to 5");
}

static void a_step_does_not_name_a_field_that_waits(void **state) {
        Sim *sim = start(state, TIERED(FROM_SECRET), REMOTE);
        const char *edit = KAFKA("config: {auto.create.topics.enable: false}");

        assert_true(plan_says(sim, edit, "steps", "auto.create.topics.enable"));
        assert_false(plan_says(sim, edit, "steps", "tieredStorage"));
        assert_true(plan_says(sim, edit, "warnings", "HideState"));
}

static void tiered_storage_on_retained_storage_gets_a_line(void **state) {
        sim_apply(*state, SECRET POOL("b", "broker", "2") POOL("v", "controller", "1"));
        assert_false(plan_says(*state, TIERED(FROM_SECRET), "risks", "retained"));
        Sim *sim = start(state, TIERED(FROM_SECRET), REMOTE);

        assert_false(plan_says(sim, TIERED(FROM_SECRET), "risks", "retained"));
        sim->n_muted++;
        sim_delete(sim, "Kafka", "c");
        pass_time(sim);
        assert_true(plan_says(sim, TIERED(FROM_SECRET), "risks", "retained"));
        assert_false(plan_says(sim, KAFKA(""), "risks", "retained"));
}

static void a_stopped_cluster_is_compared_too(void **state) {
        Sim *sim = start(state, TIERED(FROM_SECRET), REMOTE);

        sim->n_muted++;
        patch(sim, STOP);
        assert_null(sim_node(sim, "c-b-0")->running);
        patch(sim, HOUR);
        patch(sim, "spec: {kafka: {tieredStorage: null, listeners: [" PLAIN(
                           "port: 9095, tls: false") "]}}");
        assert_true(
                plan_says(sim, NULL, "losses", "older than 1 hour are deleted (before: 7 days)"));
        assert_true(plan_says(sim, NULL, "risks", "port changes from 9092 to 9095"));
        assert_has(awaited(sim, "Kafka"), "turned off");
        assert_int_equal(losses_told(sim, "Kafka", "c", ""), 0);
        patch(sim, START);
        assert_tiered(sim, "c-b-0");
        assert_int_equal(losses_told(sim, "Kafka", "c", "older than 1 hour"), 1);
}

static void a_change_of_a_listener_gets_a_line(void **state) {
        static const MrPair cases[] = {
                {LISTENING(PLAIN("port: 9095, tls: false"), ""), "port changes from 9092 to 9095"},
                {LISTENING(PLAIN("port: 9092, tls: true"), ""), "tls changes from false to true"},
                {LISTENING(PLAIN(USUAL "authentication: {type: scram-sha-512}"), ""),
                 "from none to scram-sha-512"},
                {LISTENING(PLAIN(USUAL "networkPolicyPeers: [{ipBlock: {cidr: 10.0.0.0/8}}]"), ""),
                 "networkPolicyPeers changes"},
                {LISTENING(
                         PLAIN(USUAL "configuration: {brokers: [{broker: 0, advertisedHost: a}]}"),
                         ""),
                 "brokers.0.advertisedHost"},
                {LISTENING("{name: other, type: internal, " USUAL "}", ""), "plain is removed"},
                {LISTENING(
                        PLAIN(USUAL "configuration: {brokers: [{broker: 9, advertisedHost: a}]}"),
                        "")},
                {LISTENING(PLAIN(USUAL) ", {name: b, type: internal, port: 9093, tls: true}", "")},
        };
        Sim *sim = start(state, KAFKA(""), "partitions: 1, replicas: 1");

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++)
                if (plan_says(sim, cases[i].key, "risks", cases[i].value ?: "locked out") !=
                    !!cases[i].value)
                        fail_msg("%s", cases[i].key);
        apply(sim, cases[0].key);
        assert_false(plan_says(sim, cases[0].key, "risks", "locked out"));
        assert_int_equal(losses_told(sim, "Kafka", "c", ""), 0);
}

static void a_loss_is_told_once_and_only_if_it_happens(void **state) {
        Sim *sim = start(state, KAFKA(""), "partitions: 1, replicas: 1");

        sim->refuses = "log.retention.ms";
        sim->refusal = MR_TRANSIENT;
        sim->n_refusals = SIZE_MAX;
        patch(sim, HOUR);
        patch(sim, "spec: {kafka: {config: null}}");
        assert_int_equal(losses_told(sim, "Kafka", "c", ""), 0);
        sim->refuses = NULL;

        put(sim, TOPIC, "t", "partitions: 1, replicas: 1, config: {retention.ms: 60000}");
        patch(sim, HOUR);
        apply(sim, POOL("v", "controller", "3"));
        apply(sim, POOL("v", "controller", "1"));
        assert_int_equal(losses_told(sim, TOPIC, "t", "older than 1 minute"), 1);
        assert_int_equal(losses_told(sim, "Kafka", "c", "older than 1 hour"), 1);
        assert_int_equal(losses_told(sim, "Kafka", "c", "the quorum"), 1);
        sim_crash(sim);
        pass_time(sim);
        assert_int_equal(losses_told(sim, "Kafka", "c", "") + losses_told(sim, TOPIC, "t", ""), 0);
}

static void workers_with_connectors_keep_their_group(void **state) {
        Sim *sim = *state;

        apply(sim, CONNECT("2", "k:1", "typo"));
        apply(sim, CONNECT("2", "k:1", "old"));
        assert_string_equal(runs_with(sim, "c-connect-1", "group.id"), "old");
        sim_put_entity(sim, "Connector", "a", mr_tree_new_map());
        pass_time(sim);
        apply(sim, CONNECT("2", "other:1", "new"));
        assert_has(awaited(sim, "KafkaConnect"), "group.id changes from old to new");
        assert_string_equal(runs_with(sim, "c-connect-1", "bootstrap.servers"), "k:1");

        sim->n_muted++;
        apply(sim, CONNECT("0", "k:1", "old"));
        assert_string_equal(awaited(sim, "KafkaConnect"), "");
        apply(sim, CONNECT("3", "k:1", "new"));
        assert_string_equal(runs_with(sim, "c-connect-2", "group.id"), "old");
        apply(sim, "{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: d}, "
                   "spec: {version: 3.9.1, replicas: 1, bootstrapServers: 'k:1', groupId: old}}");
        assert_event(sim, "KafkaConnect", "d", "already uses old");
        approve(sim, "KafkaConnect");
        assert_string_equal(runs_with(sim, "c-connect-0", "group.id"), "new");
        assert_string_equal(runs_with(sim, "c-connect-2", "group.id"), "new");
        assert_int_equal(losses_told(sim, "KafkaConnect", "c", "group.id"), 1);
}

#define LOGIN(user)                                                                                \
        ", authentication: {type: scram-sha-512, username: " user                                  \
        ", passwordSecret: {secretName: s3, password: key}}"

static void workers_start_with_their_old_servers_while_the_group_waits(void **state) {
        Sim *sim = *state;

        apply(sim, SECRET CONNECT("1", "k:1", "old" LOGIN("u")));
        sim_put_entity(sim, "Connector", "a", mr_tree_new_map());
        pass_time(sim);
        int pid = sim_node(sim, "c-connect-0")->pid;
        apply(sim, CONNECT("2", "other:1", "new" LOGIN("u")));
        assert_string_equal(runs_with(sim, "c-connect-1", "bootstrap.servers"), "k:1");
        apply(sim, CONNECT("2", "other:1", "new" LOGIN("v")));
        assert_event(sim, "KafkaConnect", "c", "authentication wait too");
        assert_int_equal(sim_node(sim, "c-connect-0")->pid, pid);
        approve(sim, "KafkaConnect");
        assert_string_equal(runs_with(sim, "c-connect-1", "bootstrap.servers"), "other:1");
}

#define WORKERS(name)                                                                              \
        "--- {apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: " name         \
        ", annotations: {strimzi.io/use-connector-resources: 'true'}}, spec: {version: 3.9.1, "    \
        "replicas: 1, bootstrapServers: '" name ":1'}}\n"
#define CONNECTOR(class, config) "class: " class ", config: {" config "}"

static void a_connector_tells_of_its_lost_offsets(void **state) {
        static const MrPair cases[] = {{"a.Sink", "consumer.override.group.id"},
                                       {"a.Source", "offsets.storage.topic"},
                                       {"io.debezium.A", "topic.prefix"},
                                       {"io.debezium.A", "slot.name"},
                                       {"io.debezium.A", "schema.history.internal.kafka.topic"},
                                       {"MirrorSource", "source.cluster.alias"}};
        Sim *sim = *state;

        apply(sim, WORKERS("c"));
        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                const char *key = cases[i].value;
                _cleanup_free_ char *old = mr_strf(CONNECTOR("%s", "%s: a"), cases[i].key, key),
                                    *next = mr_strf(CONNECTOR("%s", "%s: b"), cases[i].key, key),
                                    *yaml = tenant_yaml("KafkaConnector", key, next);
                put(sim, "KafkaConnector", key, old);
                pass_time(sim);
                assert_true(plan_says(sim, yaml, "losses", "its offsets"));
                apply(sim, yaml);
                assert_int_equal(losses_told(sim, "KafkaConnector", key, "from a to b"), 1);
                assert_false(plan_says(sim, yaml, "losses", "its offsets"));
        }
}

#define RESOURCE(version, kind, spec)                                                              \
        "{apiVersion: kafka.strimzi.io/" version ", kind: " kind ", metadata: {name: c}, "         \
        "spec: {version: 3.9.1, replicas: 1, " spec "}}"
#define LEGACY(group)                                                                              \
        RESOURCE("v1beta2", "KafkaMirrorMaker",                                                    \
                 "include: t, producer: {bootstrapServers: 'c:1'}, "                               \
                 "consumer: {bootstrapServers: 'd:1', groupId: " group "}")
#define MIRROR(config)                                                                             \
        RESOURCE("v1", "KafkaMirrorMaker2",                                                        \
                 "target: {alias: c, bootstrapServers: 'c:1'}, mirrors: [{source: {alias: d, "     \
                 "bootstrapServers: 'd:1'}, sourceConnector: {config: {" config "}}}]")

static void workers_tell_of_lost_offsets(void **state) {
        static const struct {
                const char *kind, *old, *next;
        } cases[] = {
                {"KafkaMirrorMaker", LEGACY("a"), LEGACY("b")},
                {"KafkaConnect", CONNECT("1", "k:1", "g, config: {consumer.group.id: a}"),
                 CONNECT("1", "k:1", "g, config: {consumer.group.id: b}")},
        };
        Sim *sim = *state;

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                apply(sim, cases[i].old);
                assert_false(plan_says(sim, cases[i].old, "risks", "not known"));
                assert_true(plan_says(sim, cases[i].next, "losses", " offsets"));
                apply(sim, cases[i].next);
                assert_int_equal(losses_told(sim, cases[i].kind, "c", "from a to b"), 1);
                assert_false(plan_says(sim, cases[i].next, "losses", " offsets"));
        }
}

static void a_first_topic_for_the_offsets_of_a_mirror_waits(void **state) {
        Sim *sim = *state;

        apply(sim, MIRROR(""));
        apply(sim, MIRROR("offsets.storage.topic: own"));
        assert_has(awaited(sim, "KafkaMirrorMaker2"), "may lose its offsets");
        assert_int_equal(losses_told(sim, "KafkaMirrorMaker2", "c", ""), 0);
        approve(sim, "KafkaMirrorMaker2");
        assert_int_equal(losses_told(sim, "KafkaMirrorMaker2", "c", "to own"), 1);
}

static void connectors_of_two_clusters_form_a_circle(void **state) {
        Sim *sim = *state;

        sim_apply(sim, WORKERS("c") WORKERS("d"));
        put(sim, "KafkaConnector", "out",
            CONNECTOR("MirrorSource", "source.cluster.bootstrap.servers: 'd:1'"));
        sim_run(sim, 30 * SIM_SEC);
        assert_true(
                plan_says(sim,
                          "{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnector, metadata: "
                          "{name: back, labels: {strimzi.io/cluster: d}}, spec: {" CONNECTOR(
                                  "MirrorSource", "source.cluster.bootstrap.servers: 'c:1'") "}}",
                          "risks", "default/out copies in the other direction"));
}

/* It is paused, because the simulation cannot run two quorums. */
#define BACKUP                                                                                     \
        "--- {apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, metadata: {name: backup, "        \
        "namespace: far, annotations: {strimzi.io/pause-reconciliation: 'true'}}, "                \
        "spec: {kafka: {version: 3.9.1, replicas: 1, config: {log.retention.hours: 720}, "         \
        "listeners: [" PLAIN(USUAL) "], storage: {type: persistent-claim, size: 1Gi}}, "           \
                                    "zookeeper: {replicas: 1, storage: {type: persistent-claim, "  \
                                    "size: 1Gi}}}}\n"
#define OF_SOURCE "'c-kafka-bootstrap.default.svc:9092'"
#define OF_BACKUP "'backup-kafka-bootstrap.far.svc:9092'"

#define SYNC "sync.topic.configs.enabled"
#define TEN_DAYS "864000000"
#define CUT "to backup, where messages older than 10 days"

static const char *on_broker(Sim *sim) {
        return mr_tree_get_string(sim_node(sim, "c-b-0")->configs, "log.retention.ms") ?: "";
}

/* Gives the running connectors the options of a daemon before 0.9. */
static void forget_defaults(Sim *sim, const char *connector) {
        MrTree *config = mr_tree_get(sim_entity(sim, "Connector", connector), "config");

        assert_non_null(mr_tree_get(config, SYNC));
        mr_tree_remove(config, SYNC);
        sweep(sim);
        pass_time(sim);
}

static void assert_backup_is_kept(void **state, const char *mirror, const char *connector) {
        static const char *const edits[] = {
                KAFKA("config: {log.retention.ms: " TEN_DAYS "}"),
                "{apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: {name: t, labels: "
                "{strimzi.io/cluster: c}}, spec: {partitions: 1, replicas: 1, config: "
                "{retention.ms: " TEN_DAYS "}}}"};
        Sim *sim = start(state, KAFKA("config: {log.retention.ms: 86400000}"),
                         "partitions: 1, replicas: 1");

        apply(sim, mirror);
        for (size_t i = 0; i < MR_ELEMENTS(edits); i++)
                assert_false(plan_says(sim, edits[i], "losses", "to backup"));
        forget_defaults(sim, connector);
        for (size_t i = 0; i < MR_ELEMENTS(edits); i++) {
                assert_true(plan_says(sim, edits[i], "losses", CUT));
                apply(sim, edits[i]);
        }
        assert_has(sim_approval(sim, "Kafka", "c", "MirroredRetention", "loss"), CUT);
        assert_null(strstr(on_broker(sim), TEN_DAYS));
        assert_null(strstr(in_kafka(sim, "Topic", "t", "config"), TEN_DAYS));
        assert_true(sim_approve(sim, "Kafka", "c", "MirroredRetention"));
        assert_true(sim_approve(sim, TOPIC, "t", "MirroredRetention"));
        pass_time(sim);
        assert_has(on_broker(sim), TEN_DAYS);
        assert_has(in_kafka(sim, "Topic", "t", "config"), TEN_DAYS);
}

static void no_mirror_of_another_namespace_cuts_a_backup_unasked(void **state) {
        assert_backup_is_kept(
                state,
                BACKUP "--- {apiVersion: kafka.strimzi.io/v1, kind: KafkaMirrorMaker2, "
                       "metadata: {name: m, namespace: far}, spec: {version: 3.9.1, replicas: 1, "
                       "target: {alias: dr, bootstrapServers: 'w:1'}, "
                       "mirrors: [{source: {alias: main, bootstrapServers: " OF_SOURCE "}, "
                       "sourceConnector: {config: {target.cluster.bootstrap.servers: " OF_BACKUP
                       "}}}]}}",
                "main->dr.MirrorSourceConnector");
}

static void no_connector_cuts_a_backup_unasked(void **state) {
        assert_backup_is_kept(
                state,
                BACKUP WORKERS("w") "--- {apiVersion: kafka.strimzi.io/v1, kind: "
                                    "KafkaConnector, metadata: {name: m, labels: "
                                    "{strimzi.io/cluster: w}}, spec: {class: MirrorSource, "
                                    "config: {source.cluster.alias: main, "
                                    "source.cluster.bootstrap.servers: " OF_SOURCE
                                    ", target.cluster.bootstrap.servers: " OF_BACKUP "}}}",
                "m");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST_EMPTY(nodes_keep_their_tiered_storage_until_the_approval),
                TEST_EMPTY(a_secret_option_restarts_brokers_and_is_not_recorded),
                TEST_EMPTY(a_variable_that_only_the_spec_had_must_come_back),
                TEST_EMPTY(unused_tiered_storage_goes_at_once),
                TEST_EMPTY(the_partitions_of_the_metadata_wait_without_remote_topics),
                TEST_EMPTY(a_step_does_not_name_a_field_that_waits),
                TEST_EMPTY(tiered_storage_on_retained_storage_gets_a_line),
                TEST_EMPTY(workers_start_with_their_old_servers_while_the_group_waits),
                TEST_EMPTY(a_stopped_cluster_is_compared_too),
                TEST_EMPTY(a_change_of_a_listener_gets_a_line),
                TEST_EMPTY(a_connector_tells_of_its_lost_offsets),
                TEST_EMPTY(workers_tell_of_lost_offsets),
                TEST_EMPTY(a_first_topic_for_the_offsets_of_a_mirror_waits),
                TEST_EMPTY(connectors_of_two_clusters_form_a_circle),
                TEST_EMPTY(no_mirror_of_another_namespace_cuts_a_backup_unasked),
                TEST_EMPTY(no_connector_cuts_a_backup_unasked),
                TEST_EMPTY(a_loss_is_told_once_and_only_if_it_happens),
                TEST_EMPTY(workers_with_connectors_keep_their_group),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
