/* Workers of Connect and mirrors: what depends on facts, and input that must do no harm. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "artifacts.h"
#include "operand-world.h"
#include "str.h"
#include "strays.h"

#define HOST "{\"distributions\": []}"
#define PODS "{\"services\": {}}"
#define HEAD(kind, name)                                                                           \
        "---\n{apiVersion: kafka.strimzi.io/v1, kind: " kind ", metadata: {name: " name "}, "
#define CONNECT(name, fields) HEAD("KafkaConnect", name) "spec: {replicas: 1, " fields "}}\n"
#define FOREIGN "bootstrapServers: 'k:9092', "
#define SECRET(data)                                                                               \
        "---\n{apiVersion: v1, kind: Secret, metadata: {name: s}, stringData: {" data "}}\n"
#define KAFKA                                                                                      \
        HEAD("Kafka", "a")                                                                         \
        "spec: {kafka: {listeners: [{name: t, port: 9093, type: internal, tls: true}]}}}\n"
#define BROKER(n, port)                                                                            \
        "\"a-b-" n "\": {\"owner\": \"Kafka/default/a\", \"applied\": {\"advertised.listeners\": " \
        "\"P-19093://h" n ":1,T-9093://h" n ":" port "\"}}"

typedef struct Run {
        World *world;
        MrDesired desired;
        MrError err;
        int r;
} Run;

static void run_done(Run *run) {
        world_free(run->world);
        mr_error_done(&run->err);
}
#define _cleanup_run_ _cleanup_(run_done) Run

/* The parts of the last document. */
static Run run_of(const char *host, const char *nodes, const char *yaml) {
        Run run = {.world = world_new()};

        if (world_read(run.world, yaml, &run.err) < 0)
                fail_msg("%s: %s", run.err.path, run.err.message);
        world_see_host(run.world, host);
        world_see_nodes(run.world, nodes);
        run.r = world_desire(run.world, run.world->documents[run.world->n_documents - 1],
                             &run.desired, &run.err);
        return run;
}

static const MrFile *file_of(const Run *run, const char *name) {
        if (run->r < 0)
                fail_msg("%s", run->err.message);
        const MrPart *part = parts_find(run->desired.parts, MR_PART_FILE, "c-connect-0", name);
        return part ? &part->file : NULL;
}

static const MrWorkload *worker_of(const Run *run) {
        return &mr_parts_find_workload(run->desired.parts, "c-connect-0")->workload;
}

static void assert_has(const char *text, const char *part) {
        if (!text || !strstr(text, part))
                fail_msg("no \"%s\" in: %s", part, text ? text : "nothing");
}

static void assert_option(const Run *run, const char *line) {
        _cleanup_free_ char *whole = mr_strf("\n%s\n", line);

        assert_has(file_of(run, "connect.properties")->content, whole);
}

static size_t warnings_of(const Run *run, const char *wanted) {
        const char *reason, *message;
        size_t n = 0;

        for (size_t i = 0; i < mr_parts_warnings(run->desired.parts); i++) {
                mr_parts_warning_at(run->desired.parts, i, &reason, &message);
                n += mr_streq(reason, wanted);
        }
        return n;
}

static void a_host_gets_the_brokers_for_the_service(void **state _unused_) {
        static const char yaml[] =
                KAFKA CONNECT("c", "bootstrapServers: 'a-kafka-bootstrap.default.svc:9093, x:1'"),
                          nodes[] = "{" BROKER("0", "9093") "," BROKER("1", "9103") "}";
        _cleanup_run_ host = run_of(HOST, nodes, yaml), pods = run_of(PODS, nodes, yaml),
                      early = run_of(HOST, "{}", yaml);

        assert_option(&host, "bootstrap.servers=h0:9093,h1:9103,x:1");
        assert_option(&pods, "bootstrap.servers=a-kafka-bootstrap.default.svc:9093,x:1");
        /* So a new broker restarts no worker. */
        assert_null(strstr(mr_pairs_get(&worker_of(&host)->settings, "bootstrap.servers"), "h0"));
        assert_int_equal(file_of(&host, "connect.properties")->effect, MR_EFFECT_NONE);
        assert_int_equal(early.r, -EAGAIN);
        assert_has(early.err.message, "no broker with a listener of port 9093");
}

static void a_listener_is_found_by_the_address_of_a_broker(void **state _unused_) {
        static const char nodes[] = "{" BROKER("0", "9093") "," BROKER("1", "9103") "}";
        _cleanup_run_ ours = run_of(HOST, nodes, KAFKA CONNECT("c", "bootstrapServers: 'h1:9103'")),
                      other = run_of(HOST, nodes, KAFKA CONNECT("c", "bootstrapServers: 'h1:910'"));
        _cleanup_buf_ MrBuf text = {};

        parts_write(ours.desired.parts, &text);
        assert_has(text.data, "the listener t of the Kafka a needs TLS");
        assert_int_equal(warnings_of(&other, "NoListener"), 0);
}

static void one_cluster_has_a_group(void **state _unused_) {
#define RUNS(name)                                                                                 \
        "{\"" name "-connect-0\": {\"owner\": \"KafkaConnect/default/" name "\", "                 \
        "\"applied\": {\"group.id\": \"g\"}}}"
#define OWN(name, servers, group)                                                                  \
        CONNECT(name, "bootstrapServers: '" servers "', config: {group.id: " group "}, "           \
                      "configStorageTopic: " name "c, offsetStorageTopic: " name                   \
                      "o, statusStorageTopic: " name "s")
        static const struct {
                const char *nodes, *yaml, *refused;
        } cases[] = {
                {"{}", OWN("b", "k:1", "g") OWN("c", "j:1,k:1", "g"), "spec.groupId"},
                {"{}", OWN("b", "a-kafka-bootstrap:1", "g") OWN("c", "a-kafka-bootstrap:2", "g"),
                 "spec.groupId"},
                {"{}", OWN("b", "k:1", "g") OWN("c", "j:1", "g"), NULL},
                {"{}", OWN("b", "k:1", "g") OWN("c", "k:1", "h"), NULL},
                {"{}", OWN("d", "k:1", "g") OWN("c", "k:1", "g"), NULL},
                {RUNS("d"), OWN("d", "k:1", "g") OWN("c", "k:1", "g"), "spec.groupId"},
                {RUNS("c"), OWN("b", "k:1", "g") OWN("c", "k:1", "g"), NULL},
                {"{}", CONNECT("b", FOREIGN "groupId: b") CONNECT("c", FOREIGN "groupId: c"),
                 "spec.configStorageTopic"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_run_ run = run_of(PODS, cases[i].nodes, cases[i].yaml);
                if (!mr_streq(run.err.path, cases[i].refused))
                        fail_msg("case %zu: %s", i, run.r < 0 ? run.err.message : "not refused");
        }
}

static void running_workers_keep_their_group_across_namespaces(void **state _unused_) {
#define WORKER(ns, name, servers)                                                                  \
        "\"" ns "/" name "-connect-0\": {\"owner\": \"KafkaConnect/" ns "/" name                   \
        "\", \"applied\": {\"group.id\": \"g\", \"bootstrap.servers\": \"" servers "\"}}"
        static const struct {
                const char *nodes;
                int r;
                size_t warnings;
        } cases[] = {
                {"{}", 0, 0},
                {"{" WORKER("shop", "d", "k.x:1") "}", -EAGAIN, 0},
                {"{" WORKER("shop", "d", "k.x:1") "," WORKER("default", "c", "j.x:1") "}", -EAGAIN,
                 0},
                {"{" WORKER("shop", "d", "k.x:1") "," WORKER("default", "c", "k.x:1") "}", 0, 1},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(mr_tree_freep) MrTree *nodes = mr_json_parse(cases[i].nodes);
                _cleanup_run_ run = run_of(
                        PODS, "{}",
                        CONNECT("d, namespace: shop", "bootstrapServers: 'k.x:1', groupId: g")
                                OWN("c", "k.x:1", "g"));
                facts_set_all_nodes(run.world->facts, nodes);
                assert_int_equal(
                        world_desire(run.world, run.world->documents[1], &run.desired, &run.err),
                        cases[i].r);
                assert_int_equal(warnings_of(&run, "SharedGroup"), cases[i].warnings);
        }
}

static void a_worker_beyond_the_replicas_may_go(void **state _unused_) {
        _cleanup_run_ run = run_of(
                PODS, "{\"c-connect-0\": {}, \"c-connect-1\": {}, \"c-connect-1-connect-2\": {}}",
                CONNECT("c", FOREIGN "groupId: g"));
        const JudgedNodes nodes = desired_nodes(&run.desired), *health = &nodes;

        assert_int_equal(health->n, 2);
        assert_string_equal(health->items[1].node, "c-connect-1");
        assert_true(health->items[1].may_stop && health->items[1].is_ready);
}

static void text_of_users_stays_text(void **state _unused_) {
#define LOGIN                                                                                      \
        "authentication: {type: plain, username: 'u\" x=\"@{lib}', passwordSecret: {secretName: "  \
        "s, password: p}}"
        _cleanup_run_ run = run_of(
                HOST, "{}",
                SECRET("p: fine")
                        CONNECT("c", FOREIGN LOGIN
                                ", config: {a: \"b\\nplugin.path=/\", c: '@{secret:s/p}', "
                                "listeners: x, ssl.key.password: z,"
                                " ssl.protocol: TLSv1.3, scheduled.rebalance.max.delay.ms: 5}"));
        _cleanup_run_ quote =
                run_of(HOST, "{}", SECRET("p: 'se\"same'") CONNECT("c", FOREIGN LOGIN));
        const char *options = file_of(&run, "connect.properties")->content;

        assert_has(options, "username=\"u\\\\\" x=\\\\\"");
        assert_has(options, "@@{lib}");
        assert_option(&run, "c=@@{secret:s/p}");
        assert_option(&run, "a=b\\nplugin.path=/");
        assert_option(&run, "ssl.protocol=TLSv1.3");
        assert_option(&run, "scheduled.rebalance.max.delay.ms=5");
        assert_int_equal(warnings_of(&run, "IgnoredOption"), 2);
        assert_int_equal(quote.r, -EINVAL);
        assert_null(strstr(quote.err.message, "same"));
}

static void placeholders_become_files_on_a_host(void **state _unused_) {
        static const char yaml[] = SECRET("p: x, q: z") CONNECT(
                "c", FOREIGN "config: {config.providers: mine, config.providers.mine.class: "
                             "io.strimzi.kafka.KubernetesSecretConfigProvider,"
                             " a: '${mine:s:p} ${strimzisecrets:default/s:q} ${mine:other/s:p} "
                             "${mine:../s:p} ${mine:s:..} ${mine:s'}");
        _cleanup_run_ host = run_of(HOST, "{}", yaml), pods = run_of(PODS, "{}", yaml);

        assert_string_equal(file_of(&host, "workspace")->content,
                            "link @{file:secret_s_q} default/s/q\nlink @{file:secret_s_p} s/p\n");
        assert_int_equal(file_of(&host, "secret_s_p")->effect, MR_EFFECT_RELOAD);
        assert_option(&host, "config.providers.mine.class=org.apache.kafka.common.config.provider."
                             "DirectoryConfigProvider");
        assert_int_equal(warnings_of(&host, "PlaceholderUnresolved"), 1);
        /* In pods, the rights of the account decide what a placeholder may read. */
        assert_null(file_of(&pods, "secret_s_p"));
        assert_true(mr_tree_get_bool(worker_of(&pods)->pod, "automountServiceAccountToken", false));
}

static void mounts_stay_in_their_directories(void **state _unused_) {
#define MOUNTS(mounts)                                                                             \
        CONNECT("c", FOREIGN "template: {pod: {volumes: [{name: v, secret: {secretName: s}}]}, "   \
                             "connectContainer: {volumeMounts: [" mounts "]}}")
        _cleanup_run_ run =
                run_of(HOST, "{}",
                       SECRET("p: x") MOUNTS("{name: v, mountPath: /mnt/a/}, {name: v, mountPath: "
                                             "/mnt/one, subPath: p}, {name: v, mountPath: /etc},"
                                             "{name: v, mountPath: /mnt/../etc}, {name: v, "
                                             "mountPath: \"/mnt/a\\nlink\"}"));
        _cleanup_run_ missing = run_of(HOST, "{}", MOUNTS("{name: v, mountPath: /mnt/a}"));

        assert_string_equal(file_of(&run, "workspace")->content,
                            "link @{file:secret_s_p} /mnt/a/p\nlink @{file:secret_s_p} /mnt/one\n");
        assert_int_equal(warnings_of(&run, "MountUnavailable"), 1);
        assert_int_equal(missing.r, -EAGAIN);
}

static void variables_load_no_code_on_a_host(void **state _unused_) {
        _cleanup_run_ run = run_of(
                HOST, "{}",
                CONNECT("c", FOREIGN
                        "template: {connectContainer: {env: [{name: A, value: b},"
                        " {name: JAVA_TOOL_OPTIONS, value: x}, {name: LD_PRELOAD, value: x}]}}"));

        assert_string_equal(file_of(&run, "workspace")->content,
                            "variable @{file:variable_env_A} A\n");
        assert_int_equal(warnings_of(&run, "IgnoredOption"), 2);
}

static void images_of_a_plugin_share_its_directory(void **state _unused_) {
        _cleanup_run_ run =
                run_of(PODS, "{}",
                       CONNECT("c", FOREIGN
                               "plugins: [{name: my_db, artifacts: [{type: image, reference: a},"
                               " {type: image, reference: b}, {type: image, reference: a}]}]"));
        const MrTree *volumes = mr_tree_get(worker_of(&run)->pod, "volumes"),
                     *mounts = mr_tree_get(worker_of(&run)->container, "volumeMounts");

        assert_int_equal(mr_tree_size(volumes), 2);
        for (size_t i = 0; i < 2; i++) {
                const MrTree *volume = mr_tree_at(volumes, i),
                             *mount = mr_tree_element(mounts, "name",
                                                      mr_tree_get_string(volume, "name"));
                assert_string_equal(mr_tree_string(mr_tree_find(volume, "image.reference", false)),
                                    i == 0 ? "a" : "b");
                assert_has(mr_tree_get_string(mount, "mountPath"), "/opt/kafka/plugins/my_db/");
        }
}

#define BUILD(artifact) "build: {plugins: [{name: db, artifacts: [" artifact "]}]}"

static void a_build_becomes_artifacts_on_a_host(void **state _unused_) {
        static const char yaml[] =
                CONNECT("c", FOREIGN BUILD("{type: tgz, url: 'https://h/@{lib}', sha512sum: ab}"));
        _cleanup_run_ host = run_of(HOST, "{}", yaml);
        _cleanup_run_ pods = run_of(PODS, "{}", yaml);

        assert_option(&host, "plugin.path=/opt/kafka/plugins,@{artifacts}");
        const MrTree *set = mr_artifacts_of(host.desired.parts, worker_of(&host))->set;
        assert_string_equal(mr_tree_string(mr_tree_find(set, "artifacts[0].url", false)),
                            "https://h/@{lib}");
        assert_option(&pods, "plugin.path=/opt/kafka/plugins");
}

#define OUTPUT(fields)                                                                             \
        CONNECT("c", FOREIGN "build: {output: {type: docker, " fields "}, plugins: [{name: db, "   \
                             "artifacts: [{type: jar, url: 'http://h'}]}]}")

static void options_of_kaniko_become_those_of_buildah(void **state _unused_) {
        _cleanup_run_ run =
                run_of(PODS, "{}",
                       OUTPUT("image: a, additionalKanikoOptions: [--insecure, --reproducible]"));
        const MrImageBuild *image = mr_artifacts_of(run.desired.parts, worker_of(&run))->image;

        assert_true(mr_strings_has(&image->push_options, "--tls-verify=false"));
        assert_int_equal(image->build_options.n, 0);
        assert_int_equal(warnings_of(&run, "Ignored"), 1);
}

/* These go into a script as they are. */
static void a_wrong_output_is_refused(void **state _unused_) {
        static const char *const cases[] = {
                OUTPUT("image: 'a b'"),
                OUTPUT("image: '-a'"),
                OUTPUT("image: a, additionalBuildOptions: [--log-level=debug]"),
                OUTPUT("image: a, additionalBuildOptions: ['--retry=$(a)']"),
                OUTPUT("image: a, additionalBuildOptions: [--retry]"),
                OUTPUT("image: a, additionalPushOptions: ['--creds=me:s3cr']"),
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_run_ run = {.world = world_new()};
                assert_true(world_read(run.world, cases[i], &run.err) < 0);
                assert_has(run.err.path, "spec.build.output.");
                assert_null(strstr(run.err.message, "s3cr"));
        }
}

static void a_wrong_artifact_is_refused(void **state _unused_) {
        static const char *const cases[] = {
                CONNECT("c", FOREIGN BUILD("{type: jar}")),
                CONNECT("c", FOREIGN BUILD("{type: jar, url: 'file:///secret'}")),
                CONNECT("c", FOREIGN BUILD("{type: other, url: 'http://h', fileName: ../a}")),
                CONNECT("c", FOREIGN BUILD("{type: maven, group: a, artifact: b}")),
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_run_ run = {.world = world_new()};
                assert_true(world_read(run.world, cases[i], &run.err) < 0);
                assert_has(run.err.path, "spec.build.plugins[0].artifacts[0]");
                assert_null(strstr(run.err.message, "secret"));
        }
}

/* The options are those that Strimzi 1.2 sends for this spec, except the placeholders and the
 * safer defaults. */
static void a_mirror_has_the_options_of_strimzi(void **state _unused_) {
        static const char expected[] =
                "connector.class: org.apache.kafka.connect.mirror.MirrorSourceConnector\n"
                "consumer.isolation.level: read_committed\n"
                "groups: c.*\n"
                "name: s->t.MirrorSourceConnector\n"
                "producer.override.max.request.size: \"33554432\"\n"
                "replication.factor: \"-1\"\n"
                "source.cluster.alias: s\n"
                "source.cluster.bootstrap.servers: s:9093\n"
                "source.cluster.security.protocol: SSL\n"
                "source.cluster.ssl.keystore.certificate.chain: ${strimzidir:node:secret_u_c}\n"
                "source.cluster.ssl.keystore.key: ${strimzidir:node:secret_u_k}\n"
                "source.cluster.ssl.keystore.type: PEM\n"
                "source.cluster.x.y: a@{b}\n"
                "sync.topic.configs.enabled: \"false\"\n"
                "target.cluster.alias: t\n"
                "target.cluster.bootstrap.servers: t:9092\n"
                "target.cluster.security.protocol: PLAINTEXT\n"
                "tasks.max: \"3\"\n"
                "topics: a.*\n"
                "topics.exclude: b.*\n";
        _cleanup_run_ run = run_of(
                PODS, "{}",
                HEAD("KafkaMirrorMaker2",
                     "m") "spec: {target: {alias: t, bootstrapServers: 't:9092'}, mirrors: "
                          "[{source: {alias: s, bootstrapServers: 's:9093',"
                          " config: {x.y: 'a@{b}'}, authentication: {type: tls, certificateAndKey: "
                          "{secretName: u, certificate: c, key: k}}},"
                          " topicsPattern: a.*, topicsExcludePattern: b.*, groupsPattern: c.*,"
                          " sourceConnector: {tasksMax: 3, config: {replication.factor: -1}}}]}}");
        _cleanup_(mr_tree_freep) MrTree *wanted = NULL;
        const MrTree *config = NULL;

        for (size_t i = 0; i < mr_parts_size(run.desired.parts); i++)
                if (mr_parts_at(run.desired.parts, i)->kind == MR_PART_ENTITY)
                        config = mr_tree_get(mr_parts_at(run.desired.parts, i)->entity.wanted,
                                             "config");
        assert_int_equal(mr_yaml_read(expected, strlen(expected), NULL, &wanted, NULL, NULL), 0);
        _cleanup_buf_ MrBuf ours = {}, theirs = {};
        mr_yaml_write(config, &ours);
        mr_yaml_write(mr_tree_at(wanted, 0), &theirs);
        assert_string_equal(mr_buf_text(&ours), mr_buf_text(&theirs));
}

#define COPY(name, from, to)                                                                       \
        HEAD("KafkaMirrorMaker2", name)                                                            \
        "spec: {replicas: 1, target: {alias: t, bootstrapServers: '" to                            \
        "'}, mirrors: [{source: {alias: s, bootstrapServers: '" from                               \
        "'}, sourceConnector: {config: {replication.policy.class: "                                \
        "org.apache.kafka.connect.mirror.IdentityReplicationPolicy}}}]}}\n"

static void a_stored_loop_keeps_its_workers_and_gets_a_warning(void **state _unused_) {
        static const struct {
                const char *yaml;
                size_t warnings;
                bool is_refused;
        } cases[] = {
                {COPY("m", "k:1", "k:1"), 1, true},
                {KAFKA COPY("m", "h0:9103", "a-kafka-bootstrap:9093"), 1, true},
                {KAFKA COPY("m", "h0:9113", "a-kafka-bootstrap:9093"), 0},
                {KAFKA COPY("back", "k:1", "a-kafka-bootstrap:9093") COPY("m", "h0:9103", "k:1"),
                 1},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_run_ run = run_of(HOST, "{" BROKER("0", "9103") "}", cases[i].yaml);
                assert_non_null(mr_parts_find_workload(run.desired.parts, "m-mirrormaker2-0"));
                assert_int_equal(warnings_of(&run, "MirrorLoop"), cases[i].warnings);
                assert_int_equal(!mr_parts_next(run.desired.parts, MR_PART_ENTITY, &(size_t){0}),
                                 cases[i].is_refused);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_host_gets_the_brokers_for_the_service),
                cmocka_unit_test(a_listener_is_found_by_the_address_of_a_broker),
                cmocka_unit_test(one_cluster_has_a_group),
                cmocka_unit_test(running_workers_keep_their_group_across_namespaces),
                cmocka_unit_test(a_worker_beyond_the_replicas_may_go),
                cmocka_unit_test(text_of_users_stays_text),
                cmocka_unit_test(placeholders_become_files_on_a_host),
                cmocka_unit_test(mounts_stay_in_their_directories),
                cmocka_unit_test(variables_load_no_code_on_a_host),
                cmocka_unit_test(images_of_a_plugin_share_its_directory),
                cmocka_unit_test(a_build_becomes_artifacts_on_a_host),
                cmocka_unit_test(options_of_kaniko_become_those_of_buildah),
                cmocka_unit_test(a_wrong_output_is_refused),
                cmocka_unit_test(a_wrong_artifact_is_refused),
                cmocka_unit_test(a_mirror_has_the_options_of_strimzi),
                cmocka_unit_test(a_stored_loop_keeps_its_workers_and_gets_a_warning),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
