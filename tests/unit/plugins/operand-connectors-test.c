/* What passes over a connector write, and what they remember for the next. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <string.h>

#include "model/approvals.h"
#include "operand-fixture.h"
#include "sdk/loss.h"
#include "sdk/verdict.h"
#include "str.h"
#include "unit/stored.h"

#define CONNECT(uses)                                                                              \
        "{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: c, annotations: "  \
        "{strimzi.io/use-connector-resources: '" uses                                              \
        "'}}, spec: {replicas: 1, bootstrapServers: 'k:9092'}}\n"
#define CONFIG "config: {name: a, connector.class: C}"
#define STATUS(connector, tasks) "status: {connector: {state: " connector "}, tasks: [" tasks "]}"
#define RUNNING CONFIG ", " STATUS("RUNNING", "{id: 0, state: RUNNING}")
#define FAILED CONFIG ", " STATUS("RUNNING", "{id: 0, state: FAILED}")
#define STOPPED CONFIG ", " STATUS("STOPPED", "")
#define SECRET(value)                                                                              \
        "---\n{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {key: " value "}}"  \
        "\n"
#define PLACEHOLDER "pw: '${strimzisecrets:default/db:key}'"

/* The inputs of a pass are YAML without the outer braces. The status goes from pass to pass. */
typedef struct Pass {
        const char *spec, *annotations, *found, *others;
        int64_t after_sec;
} Pass;

typedef struct Fixture {
        World *world;
        MrDesired desired;
        MrTree *status;
        int64_t elapsed;
        const char *procedure, *approvals, *nodes;
} Fixture;

static int setup(void **state) {
        *state = mr_new(Fixture, 1);
        return 0;
}

static int teardown(void **state) {
        Fixture *f = *state;

        world_free(f->world);
        mr_tree_free(f->status);
        free(f);
        return 0;
}

static const char *text(const char *s) {
        return s ? s : "";
}

static void plan(Fixture *f, const char *yaml, const char *kind, const char *view) {
        _cleanup_(mr_tree_freep) MrTree *views = NULL;
        _cleanup_error_ MrError err = {};

        world_free(f->world);
        f->world = world_new();
        facts_free(f->world->facts);
        f->world->facts = facts_new(WORLD_NOW + f->elapsed, "test");
        if (world_read(f->world, yaml, &err) < 0 ||
            mr_yaml_read(view, strlen(view), NULL, &views, NULL, &err) < 0)
                fail_msg("%s", err.message);
        if (f->nodes)
                world_see_nodes(f->world, f->nodes);
        if (f->procedure)
                store_fact(f->world->facts, "procedure", f->procedure);
        if (f->approvals)
                facts_remember(f->world->facts, "approvals", f->approvals);
        facts_take_system(f->world->facts, mr_tree_copy(mr_tree_at(views, 0)));
        mr_tree_free(f->status);
        f->status = mr_tree_new_map();
        f->desired = (MrDesired){.status = f->status};
        if (world_desire(f->world, world_find(f->world, kind, "a"), &f->desired, &err) < 0)
                fail_msg("%s", err.message);
}

static char *status_of(const Fixture *f) {
        _cleanup_buf_ MrBuf json = {};

        if (f->status)
                mr_json_write(f->status, 0, &json);
        return f->status ? mr_buf_take(&json) : mr_strdup("{}");
}

static const MrEntity *entity_of(const Fixture *f, const char *name) {
        for (size_t i = 0; i < mr_parts_size(f->desired.parts); i++) {
                const MrPart *part = mr_parts_at(f->desired.parts, i);
                if (part->kind == MR_PART_ENTITY && mr_streq(part->entity.name, name))
                        return &part->entity;
        }
        return NULL;
}

/* Returns what is written to the connector, or NULL. */
static const MrTree *run(Fixture *f, Pass pass) {
        _cleanup_free_ char *status = status_of(f);
        _cleanup_free_ char *yaml = mr_strf("%s---\n{apiVersion: kafka.strimzi.io/v1, kind: "
                                            "KafkaConnector, metadata: {name: a, labels: "
                                            "{strimzi.io/cluster: c}, annotations: {%s}}, spec: "
                                            "{class: C, %s}, status: %s}\n%s",
                                            CONNECT("true"), text(pass.annotations),
                                            text(pass.spec), status, text(pass.others));
        _cleanup_free_ char *view =
                pass.found ? mr_strf("{entities: {Connector/a: {found: {%s}}}}", pass.found)
                           : mr_strdup("{}");

        f->elapsed += pass.after_sec;
        plan(f, yaml, "KafkaConnector", view);
        return entity_of(f, "a") ? entity_of(f, "a")->wanted : NULL;
}

#define RUN(...) run(f, (Pass){__VA_ARGS__})

static void assert_at(const MrTree *tree, const char *path, const char *expected) {
        _cleanup_buf_ MrBuf found = {};

        assert_true(mr_tree_text(mr_tree_find(tree, path, false), &found));
        assert_string_equal(mr_buf_text(&found), expected);
}

static const char *lack_of(const Fixture *f) {
        return parts_wait(f->desired.parts, MR_GATE_RESOURCE, NULL) ?: "";
}

static void only_differences_are_written(void **state) {
        Fixture *f = *state;

        const MrTree *wanted =
                RUN(.spec = "tasksMax: 2, version: '[1,2)', pause: true, config: {n: 1}");
        assert_at(wanted, "config[\"tasks.max\"]", "2");
        assert_at(wanted, "config[\"connector.plugin.version\"]", "[1,2)");
        assert_at(wanted, "state", "PAUSED");
        assert_null(RUN(.spec = "config: {tasks.max: 3}", .found = RUNNING));
        assert_true(is_warned(f->desired.parts, "NotConfigurable", "use the field tasksMax"));
        assert_string_equal(lack_of(f), "");
        assert_at(f->status, "tasksMax", "1");
        assert_non_null(RUN(.spec = "config: {password: hunter2}", .found = RUNNING));
        assert_string_equal(entity_of(f, "a")->reason, "its config differs in password");
}

static void a_failed_connector_can_only_be_stopped(void **state) {
        Fixture *f = *state;

        assert_null(RUN(.spec = "state: paused", .found = CONFIG ", " STATUS("FAILED", "")));
        assert_string_equal(lack_of(f), "the connector has failed");
        assert_at(RUN(.spec = "state: stopped", .found = CONFIG ", " STATUS("FAILED", "")), "state",
                  "STOPPED");
        assert_null(RUN(.spec = "state: stopped",
                        .found = CONFIG ", " STATUS("STOPPED", "{id: 0, state: RUNNING}")));
        assert_string_equal(lack_of(f), "task 0 is RUNNING, not STOPPED");
}

#define IDLE(type, state)                                                                          \
        CONFIG ", status: {type: " type ", connector: {state: " state "}, tasks: []}"

static void a_running_sink_needs_a_task(void **state) {
        Fixture *f = *state;

        assert_null(RUN(.found = IDLE("sink", "RUNNING")));
        assert_non_null(strstr(lack_of(f), "the sink has no task"));
        assert_null(RUN(.found = IDLE("source", "RUNNING")));
        assert_string_equal(lack_of(f), "");
        assert_null(RUN(.spec = "state: stopped", .found = IDLE("sink", "STOPPED")));
        assert_string_equal(lack_of(f), "");
        assert_null(RUN(.spec = "state: paused", .found = IDLE("sink", "PAUSED")));
        assert_string_equal(lack_of(f), "");
}

static void restarts_back_off(void **state) {
        static const char *const spec = "autoRestart: {maxRestarts: 3}";
        static const int64_t minutes[] = {0, 2, 6};
        Fixture *f = *state;

        assert_null(RUN(.spec = "autoRestart: {enabled: false}", .found = FAILED));
        for (size_t i = 0; i < MR_ELEMENTS(minutes); i++) {
                if (i > 0) {
                        assert_null(RUN(spec, .found = FAILED, .after_sec = minutes[i] * 60 - 1));
                        assert_int_equal(f->desired.recheck_sec, 1);
                }
                const MrTree *wanted = RUN(spec, .found = FAILED, .after_sec = 1);
                assert_at(wanted, "action", "restart-failed");
                _cleanup_free_ char *found =
                        mr_strf(CONFIG ", revision: %s", mr_tree_get_string(wanted, "revision"));
                assert_null(RUN(spec, .found = found));
                assert_null(RUN(spec, .found = found));
                assert_int_equal(
                        mr_tree_int(mr_tree_find(f->status, "autoRestart.count", false), 0), i + 1);
        }
        assert_at(f->status, "autoRestart.lastRestartTimestamp", "2026-09-21T14:21:21Z");
        assert_null(RUN(spec, .found = RUNNING));
        assert_non_null(mr_tree_get(f->status, "autoRestart"));
        assert_null(RUN(spec, .found = FAILED, .after_sec = 86400));
        assert_null(RUN(spec, .found = RUNNING));
        assert_null(mr_tree_get(f->status, "autoRestart"));
}

/* The annotation of a resource from a file stays. */
static void an_annotation_is_served_once(void **state) {
        static const char *const asked = "strimzi.io/restart: includeTasks",
                                 *const done = RUNNING
                                 ", revision: 0 strimzi.io/restart=includeTasks, answer: {}";
        Fixture *f = *state;

        assert_at(RUN(.annotations = asked, .found = RUNNING), "action", "restart-all");
        assert_int_equal(f->desired.answered.n, 0);
        assert_null(RUN(.annotations = asked, .found = done));
        assert_true(mr_strings_has(&f->desired.answered, "strimzi.io/restart"));
        assert_null(RUN(.annotations = asked, .found = RUNNING));
        assert_null(RUN(.found = done));
        assert_non_null(RUN(.annotations = asked, .found = done));
}

static void a_refused_request_is_tried_again(void **state) {
        static const char
                *const asked = "strimzi.io/restart-task: '7'",
                       *const refused = RUNNING
                       ", revision: 0 strimzi.io/restart-task=7, answer: {refused: Unknown}";
        Fixture *f = *state;

        assert_null(RUN(.annotations = "strimzi.io/restart-task: ../x", .found = RUNNING));
        assert_true(is_warned(f->desired.parts, "RequestRefused", "number of a task"));
        assert_null(RUN(.annotations = asked, .found = refused));
        assert_true(is_warned(f->desired.parts, "RequestRefused", "Unknown"));
        assert_int_equal(f->desired.answered.n, 0);
        assert_at(RUN(.annotations = asked, .found = refused, .after_sec = 60), "task", "7");
}

#define OFFSETS(json)                                                                              \
        "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: m}, data: {offsets.json: " json   \
        "}}\n"

static void offsets_go_through_config_maps(void **state) {
        static const char
                *const spec = "state: stopped, listOffsets: {toConfigMap: {name: m}}, "
                              "alterOffsets: {fromConfigMap: {name: m}}",
                       *const list = "strimzi.io/connector-offsets: list",
                       *const alter = "strimzi.io/connector-offsets: alter",
                       *const listed = STOPPED
                       ", revision: 0 strimzi.io/connector-offsets=list, answer: {offsets: {}}";
        Fixture *f = *state;

        assert_null(RUN(spec, list, listed));
        assert_at(entity_of(f, "m")->wanted, "[\"offsets.json\"]", "{}\n");
        assert_int_equal(f->desired.answered.n, 0);
        assert_null(RUN(spec, list, listed, OFFSETS("\"{}\\n\"")));
        assert_null(entity_of(f, "m"));
        assert_int_equal(f->desired.answered.n, 1);
        assert_null(RUN(spec, alter, STOPPED, OFFSETS("'{'")));
        assert_true(is_warned(f->desired.parts, "RequestRefused", "needs the key offsets.json"));
        assert_at(RUN(spec, alter, STOPPED, OFFSETS("'{\"offsets\": [1]}'")), "offsets.offsets[0]",
                  "1");
}

static void secrets_are_masked_and_followed(void **state) {
        static const char *const spec = "config: {" PLACEHOLDER "}",
                                 *const failed =
                                         "config: {name: a, connector.class: C, " PLACEHOLDER
                                         "}, " STATUS(
                                                 "FAILED, trace: \"A\\nCaused by: B: hunter2\\n\"",
                                                 "");
        Fixture *f = *state;

        assert_null(RUN(spec, NULL, failed, SECRET("hunter2")));
        assert_string_equal(lack_of(f), "the connector has failed: B: [hidden]");
        _cleanup_free_ char *status = status_of(f);
        assert_null(strstr(status, "hunter2"));
        assert_null(RUN(spec, NULL, failed, SECRET("another")));
        _cleanup_free_ char *later = status_of(f);
        assert_null(strstr(later, "hunter2"));
        assert_at(RUN(spec, NULL, failed, SECRET("another"), 3), "action", "restart-all");
}

#define MIRROR(annotations)                                                                        \
        "{apiVersion: kafka.strimzi.io/v1, kind: KafkaMirrorMaker2, metadata: {name: a, "          \
        "annotations: {" annotations "}}, "                                                        \
        "spec: {replicas: 1, target: {alias: t, bootstrapServers: 't:9092'}, mirrors: [{source: "  \
        "{alias: s, "                                                                              \
        "bootstrapServers: 's:9092'}, sourceConnector: {tasksMax: 2}, checkpointConnector: {}}]}}"
#define SOURCE "s->t.MirrorSourceConnector"

static void a_mirror_owns_its_connectors(void **state) {
        Fixture *f = *state;

        plan(f, MIRROR(""), "KafkaMirrorMaker2", "{unknown: it is down}");
        assert_null(entity_of(f, SOURCE));
        assert_string_equal(lack_of(f),
                            SOURCE ": it is down; s->t.MirrorCheckpointConnector: it is down");
        plan(f, MIRROR("strimzi.io/restart-connector: typo"), "KafkaMirrorMaker2",
             "{entities: {Connector/old: {found: {}}, 'Connector/s->t.MirrorCheckpointConnector': "
             "{unknown: it hangs}}}");
        assert_at(entity_of(f, SOURCE)->wanted, "config[\"source.cluster.alias\"]", "s");
        assert_null(entity_of(f, "s->t.MirrorCheckpointConnector"));
        assert_null(entity_of(f, "old")->wanted);
        assert_true(is_warned(f->desired.parts, "RequestRefused", "strimzi.io/restart-connector"));
}

/* The spec of MIRROR() meets a source connector that runs with these options. */
static void meet(Fixture *f, const char *source, const char *target, const char *servers,
                 const char *more) {
        _cleanup_free_ char *view =
                mr_strf("{entities: {'Connector/%s->%s.MirrorSourceConnector': {found: {config: {"
                        "connector.class: org.apache.kafka.connect.mirror.MirrorSourceConnector, "
                        "source.cluster.alias: %s, target.cluster.alias: %s, "
                        "source.cluster.bootstrap.servers: '%s', %s}}}}}",
                        source, target, source, target, servers, more);

        plan(f, MIRROR(""), "KafkaMirrorMaker2", view);
}

static void a_mirror_keeps_its_aliases_until_the_approval(void **state) {
        Fixture *f = *state;

        meet(f, "s", "old", "other:9092", "");
        assert_true(is_warned(f->desired.parts, "HideState", ""));
        assert_null(entity_of(f, "s->old.MirrorSourceConnector"));
        plan(f, MIRROR(""), "KafkaMirrorMaker2",
             "{entities: {'Connector/old->t.MirrorSourceConnector': {found: {config: {"
             "connector.class: org.apache.kafka.connect.mirror.MirrorSourceConnector, "
             "source.cluster.alias: s, target.cluster.alias: t}}}}}");
        assert_true(is_warned(f->desired.parts, "HideState", "the name of a connector"));
        meet(f, "s", "old", "s:9092", "");
        assert_true(is_warned(f->desired.parts, "HideState", "target.cluster.alias changes"));
        assert_null(entity_of(f, SOURCE));
        meet(f, "old", "t", "s:9092", "");
        assert_true(is_warned(f->desired.parts, "HideState", "from old to s"));
        assert_null(entity_of(f, SOURCE));
        const MrTree *kept = entity_of(f, "old->t.MirrorSourceConnector")->wanted;
        assert_at(kept, "config[\"source.cluster.alias\"]", "old");
        assert_at(kept, "config[\"tasks.max\"]", "2");

        _cleanup_free_ char *given = mr_strf("{\"advice\": \"\", \"given\": \"%s\"}",
                                             (*approvals_of_parts(f->desired.parts))->token);
        f->approvals = given;
        meet(f, "old", "t", "s:9092", "");
        assert_non_null(entity_of(f, SOURCE)->wanted);
        assert_null(entity_of(f, "old->t.MirrorSourceConnector")->wanted);
}

static void a_mirror_keeps_the_options_that_name_its_topics(void **state) {
        static const char *const keys[] = {"replication.policy.class",
                                           "replication.policy.separator",
                                           "offset-syncs.topic.location", "offsets.storage.topic"};
        Fixture *f = *state;

        for (size_t i = 0; i < MR_ELEMENTS(keys); i++) {
                _cleanup_free_ char *option = mr_strf("%s: old", keys[i]);
                meet(f, "s", "t", "s:9092", option);
                assert_true(is_warned(f->desired.parts, "HideState", keys[i]));
                const MrTree *config = mr_tree_get(entity_of(f, SOURCE)->wanted, "config");
                assert_string_equal(mr_tree_get_string(config, keys[i]), "old");
        }
}

static void of_other_changes_only_another_source_waits(void **state) {
        Fixture *f = *state;

        meet(f, "s", "t", "s:9092,more:9092", "replication.policy.separator: '.'");
        assert_null(mr_parts_losses(f->desired.parts));
        meet(f, "s", "t", "s:9092,more:9092", "topics: a");
        assert_false(is_warned(f->desired.parts, "HideState", ""));
        assert_null(mr_tree_element(mr_parts_losses(f->desired.parts), "reason", "Messages"));
        meet(f, "other", "t", "other:9092", "");
        assert_non_null(entity_of(f, SOURCE));
        assert_non_null(mr_parts_losses(f->desired.parts));
        meet(f, "s", "t", "other:9092", "");
        assert_true(is_warned(f->desired.parts, "HideState", "another Kafka"));
}

static void a_mirror_keeps_its_target_while_its_group_waits(void **state) {
        Fixture *f = *state;

        f->nodes = "{\"a-mirrormaker2-0\": {\"owner\": \"KafkaMirrorMaker2/default/a\", "
                   "\"applied\": {\"group.id\": \"old\", \"bootstrap.servers\": \"old:1\", "
                   "\"security.protocol\": \"PLAINTEXT\"}}}";
        meet(f, "s", "t", "s:9092", "target.cluster.bootstrap.servers: 'old:1'");
        assert_true(is_warned(f->desired.parts, "HideState", "group.id"));
        assert_null(entity_of(f, SOURCE));
        assert_null(entity_of(f, "s->t.MirrorCheckpointConnector"));
}

static void a_mirror_names_its_failed_connector_for_the_verdict(void **state) {
        Fixture *f = *state;

        plan(f, MIRROR(""), "KafkaMirrorMaker2",
             "{entities: {'Connector/" SOURCE "': {found: {status: {name: '" SOURCE "', "
             "connector: {state: RUNNING}, tasks: [{id: 0, state: FAILED}]}}}}}");
        const MrTree *finding = mr_tree_at(mr_parts_findings(f->desired.parts), 0);
        assert_int_equal(mr_tree_get_int(finding, "verdict", -1), MR_VERDICT_FAILED);
        assert_at(finding, "message", SOURCE " has failed");
}

static void only_mirrors_restart_unasked(void **state) {
        static const struct {
                const char *class, *spec;
                bool restarts;
        } cases[] = {
                {"C", "", false},
                {"org.apache.kafka.connect.mirror.MirrorSourceConnector", "", true},
                {"MirrorCheckpointConnector", "", true},
                {"MirrorHeartbeat", "", true},
                {"MirrorSourceConnector", "autoRestart: {enabled: false}", false},
        };
        Fixture *f = *state;

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_free_ char *yaml = mr_strf(
                        "%s---\n{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnector, metadata: "
                        "{name: a, labels: {strimzi.io/cluster: c}}, spec: {class: %s, %s}}",
                        CONNECT("true"), cases[i].class, cases[i].spec);
                _cleanup_free_ char *view = mr_strf(
                        "{entities: {Connector/a: {found: {config: {name: a, connector.class: "
                        "%s}, " STATUS("RUNNING", "{id: 0, state: FAILED}") "}}}}",
                        cases[i].class);
                plan(f, yaml, "KafkaConnector", view);
                const MrEntity *entity = entity_of(f, "a");
                assert_string_equal((entity ? mr_tree_get_string(entity->wanted, "action") : NULL)
                                            ?: "",
                                    cases[i].restarts ? "restart-failed" : "");
        }
}

#define STORED(option) "{entities: {'Connector/" SOURCE "': {found: {config: {" option "}}}}}"

static void an_adoption_rewrites_a_mirror_only_if_it_needs_the_old_workers(void **state) {
        static const char portable[] = STORED(PLACEHOLDER),
                          local[] = STORED("store: /tmp/kafka/clusters/s.truststore.p12");
        static const struct {
                const char *phase, *view;
                bool is_written;
        } cases[] = {{"Moving", local, false},
                     {"Adopted", local, true},
                     {"Adopted", portable, false},
                     {NULL, portable, true}};
        Fixture *f = *state;

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_free_ char *record =
                        cases[i].phase ? mr_strf("{\"kind\": \"Adoption\", \"phase\": \"%s\"}",
                                                 cases[i].phase)
                                       : NULL;
                f->procedure = record;
                plan(f, MIRROR(""), "KafkaMirrorMaker2", cases[i].view);
                assert_int_equal(entity_of(f, SOURCE) != NULL, cases[i].is_written);
        }
}

#define TARGET(brokers)                                                                            \
        "{apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, metadata: {name: t, namespace: "      \
        "far}, "                                                                                   \
        "spec: {kafka: {replicas: " brokers ", storage: {type: ephemeral}, listeners: [{name: "    \
        "plain, port: 9092, type: internal, tls: false}]}, zookeeper: {replicas: 1, storage: "     \
        "{type: ephemeral}}}}\n---\n"
#define COPIER(config)                                                                             \
        "{apiVersion: kafka.strimzi.io/v1, kind: KafkaMirrorMaker2, metadata: {name: a}, spec: "   \
        "{replicas: 1, target: {alias: t, bootstrapServers: 't-kafka-bootstrap.far:9092'}, "       \
        "mirrors: [{source: {alias: s, bootstrapServers: 's:9092'}, sourceConnector: {config: "    \
        "{" config "}}}]}}"
#define ALIASED "source.cluster.alias: s, target.cluster.alias: t"

/* `expected` has the isolation, the sync of options and the factor. */
static void assert_defaults(Fixture *f, const char *yaml, const char *view, const char *expected) {
        plan(f, yaml, "KafkaMirrorMaker2", view);
        const MrTree *config = mr_tree_get(entity_of(f, SOURCE)->wanted, "config");
        _cleanup_free_ char *all =
                mr_strf("%s %s %s", mr_tree_get_string(config, "consumer.isolation.level") ?: "-",
                        mr_tree_get_string(config, "sync.topic.configs.enabled") ?: "-",
                        mr_tree_get_string(config, "replication.factor") ?: "-");

        assert_string_equal(all, expected);
}

static void a_new_mirror_gets_the_safe_options_that_its_spec_lacks(void **state) {
        Fixture *f = *state;

        assert_defaults(f, TARGET("3") COPIER(""), "{}", "read_committed false 3");
        assert_false(is_warned(f->desired.parts, "FormerDefaults", ""));
        assert_defaults(f, TARGET("2") COPIER(""), "{}", "read_committed false 2");
        assert_defaults(f, COPIER(""), "{}", "read_committed false 2");
        assert_defaults(f,
                        TARGET("3") COPIER("source.consumer.isolation.level: read_uncommitted, "
                                           "sync.topic.configs.enabled: true, "
                                           "replication.factor: 1"),
                        "{}", "- true 1");
        assert_defaults(f, COPIER(""),
                        STORED(ALIASED ", consumer.isolation.level: read_committed, "
                                       "sync.topic.configs.enabled: 'false', "
                                       "replication.factor: '3'"),
                        "read_committed false 3");
}

static void an_older_mirror_keeps_its_options_and_gets_the_lines(void **state) {
        static const char *const lines[] = {
                "spec.mirrors[0].sourceConnector.config.consumer.isolation.level: read_committed",
                "sync.topic.configs.enabled: false", "replication.factor: 3"};
        Fixture *f = *state;

        assert_defaults(f, TARGET("3") COPIER(""), STORED(ALIASED), "- - -");
        for (size_t i = 0; i < MR_ELEMENTS(lines); i++)
                assert_true(is_warned(f->desired.parts, "FormerDefaults", lines[i]));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(only_differences_are_written),
                TEST(a_failed_connector_can_only_be_stopped),
                TEST(a_running_sink_needs_a_task),
                TEST(restarts_back_off),
                TEST(an_annotation_is_served_once),
                TEST(a_refused_request_is_tried_again),
                TEST(offsets_go_through_config_maps),
                TEST(secrets_are_masked_and_followed),
                TEST(a_mirror_owns_its_connectors),
                TEST(a_new_mirror_gets_the_safe_options_that_its_spec_lacks),
                TEST(an_older_mirror_keeps_its_options_and_gets_the_lines),
                TEST(a_mirror_keeps_its_aliases_until_the_approval),
                TEST(a_mirror_keeps_the_options_that_name_its_topics),
                TEST(of_other_changes_only_another_source_waits),
                TEST(a_mirror_keeps_its_target_while_its_group_waits),
                TEST(an_adoption_rewrites_a_mirror_only_if_it_needs_the_old_workers),
                TEST(a_mirror_names_its_failed_connector_for_the_verdict),
                TEST(only_mirrors_restart_unasked),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
