/* What spec.kafka.config is told to be wrong with, before a broker reads it. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "operand-fixture.h"
#include "str.h"

static const char *const versions[] = {"3.8.0", "3.9.1", "4.0.0", "4.3.1"};

static char *cluster(const char *version, const char *replicas, const char *config) {
        return mr_strf("apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\n"
                       "spec: {kafka: {version: %s, config: {%s}, " LISTENERS
                       "}}\n" POOL("a", "%s", "broker, controller", ""),
                       version, config, replicas);
}

/* NULL: it is accepted. */
static void assert_verdict(const char *version, const char *config, const char *message) {
        _cleanup_free_ char *yaml = cluster(version, "1", config);
        _cleanup_(world_freep) World *world = world_new();
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        int r = world_read(world, yaml, &err);
        if (r >= 0)
                r = document_admit(world->registry, world_find(world, "Kafka", "c"), &err);
        if (r < 0 && !message)
                fail_msg("%s: %s: %s", version, config, err.message);
        if (message && (r >= 0 || !mr_streq(err.message, message)))
                fail_msg("%s: %s: %s instead of %s", version, config,
                         r < 0 ? err.message : "nothing", message);
}

static void values_are_what_brokers_take(void **state _unused_) {
        static const struct {
                const char *config, *message;
        } cases[] = {
                {"num.partitions: 1", NULL},
                {"num.partitions: \" 12 \"", NULL},
                {"num.partitions: 0", "0 is below the minimum 1; use at least that"},
                {"num.partitions: 2147483648",
                 "2147483648 is above the maximum 2147483647; use at most that"},
                {"min.insync.replicas: two",
                 "must be an integer, is \"two\"; write a whole number"},
                {"log.retention.hours: 7d",
                 "must be an integer, is \"7d\"; write a number of hours"},
                {"log.retention.bytes: 1Gi",
                 "must be an integer, is \"1Gi\"; write a number of bytes"},
                {"log.retention.ms: -1", NULL},
                {"auto.create.topics.enable: nope",
                 "must be a boolean, is \"nope\"; write true or false"},
                {"auto.create.topics.enable: \"FALSE\"", NULL},
                {"compression.type: brotli", "\"brotli\" is not one of the possible values; use "
                                             "one of uncompressed, zstd, lz4, "
                                             "snappy, gzip, producer"},
                {"log.cleanup.policy: \"compact, delete\"", NULL},
                {"log.cleanup.policy: \"compact,keep\"",
                 "\"keep\" is not one of the possible values; use one of compact, delete"},
                {"compression.gzip.level: 0", "\"0\" is not one of the possible values; use one of "
                                              "-1, 1, 2, 3, 4, 5, 6, 7, 8, 9"},
                {"log.cleaner.min.cleanable.ratio: 0.25", NULL},
                {"log.cleaner.min.cleanable.ratio: 1.5",
                 "1.5 is out of bounds; use a value from 0 to 1"},
                {"log.cleaner.min.cleanable.ratio: half",
                 "must be a number, is \"half\"; write one such as 0.5"},
                {"listener.name.plain-9092.max.connections: many",
                 "must be an integer, is \"many\"; write a whole number"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++)
                for (size_t v = 0; v < MR_ELEMENTS(versions); v++)
                        assert_verdict(versions[v], cases[i].config, cases[i].message);
}

static void what_is_not_known_here_passes(void **state _unused_) {
        assert_verdict("4.3.1", "my.plugin.replicas: two", NULL);
        assert_verdict("4.3.1", "num.partitions: \"${env:PARTITIONS}\"", NULL);
        /* Left out with a warning, so nobody reads it. */
        assert_verdict("4.3.1", "node.id: x", NULL);
}

static void releases_differ(void **state _unused_) {
        assert_verdict("3.9.1", "log.segment.bytes: 1024", NULL);
        assert_verdict("4.0.0", "log.segment.bytes: 1024",
                       "1024 is below the minimum 1048576; use at least that");
        assert_verdict("3.9.1", "log.message.downconversion.enable: x",
                       "must be a boolean, is \"x\"; write true or false");
        assert_verdict("4.0.0", "log.message.downconversion.enable: x", NULL);
}

static size_t count_wrong(const World *world, const char *version, const char *key, char *values,
                          bool starts) {
        size_t n = 0;

        for (const char *value; (value = strsep(&values, " \n")) && *value;) {
                _cleanup_free_ char *config = mr_strf("%s: '%s'", key, value),
                                    *yaml = cluster(version, "1", config);
                _cleanup_(mr_tree_freep) MrTree *trees = NULL;
                _cleanup_(document_freep) Document *document = NULL;
                assert_int_equal(mr_yaml_read(yaml, strlen(yaml), "test", &trees, NULL, NULL), 0);
                assert_int_equal(document_read(world->registry, mr_tree_copy(mr_tree_at(trees, 0)),
                                               NULL, &document, NULL),
                                 0);
                if ((document_admit(world->registry, document, NULL) >= 0) == starts)
                        continue;
                print_error("Kafka %s %s %s\n", version, starts ? "takes" : "refuses", config);
                n++;
        }
        return n;
}

static void a_single_value_is_refused_if_kafka_refuses_it(void **state _unused_) {
        _cleanup_free_ char *path =
                mr_strf("%s/tests/golden/kafka/starts.tsv", getenv("MILLRACE_SOURCE") ?: ".");
        _cleanup_(world_freep) World *world = world_new();
        FILE *file = fopen(path, "re");
        size_t n_wrong = 0, n_rows = 0;
        char line[1024];

        assert_non_null(file);
        while (fgets(line, sizeof(line), file)) {
                char *rest = line, *releases = strsep(&rest, "\t"), *key = strsep(&rest, "\t"),
                     *taken = strsep(&rest, "\t");
                for (const char *version; *line != '#' && (version = strsep(&releases, " "));
                     n_rows++) {
                        _cleanup_free_ char *good = mr_strdup(taken), *bad = mr_strdup(rest);
                        n_wrong += count_wrong(world, version, key, good, true) +
                                   count_wrong(world, version, key, bad, false);
                }
        }
        (void) fclose(file);
        assert_true(n_rows > 100);
        assert_int_equal(n_wrong, 0);
}

static void a_value_that_kafka_does_not_read_passes(void **state _unused_) {
        assert_verdict("4.3.1", "log.retention.hours: 0, log.retention.ms: 1000", NULL);
        assert_verdict("4.3.1",
                       "max.connections.per.ip: 0, max.connections.per.ip.overrides: 'a:1, b:2'",
                       NULL);
        assert_verdict("3.9.1", "group.streams.session.timeout.ms: 1", NULL);
}

#define TIERS "remote.log.storage.system.enable: true, remote.log.storage.manager.class.name: a.B, "

static void tiered_storage_has_limits_of_its_own(void **state _unused_) {
        assert_verdict("4.3.1", "log.local.retention.ms: -1", NULL);
        assert_verdict("4.3.1", TIERS "log.local.retention.ms: 3600000, log.retention.hours: 1",
                       NULL);
        assert_verdict("4.3.1", TIERS "log.local.retention.ms: -1",
                       "keeps more than the whole retention; use at most 604800000, or raise "
                       "log.retention.ms");
        assert_verdict("4.3.1", "remote.log.storage.system.enable: true",
                       "needs the class of a plugin; use spec.kafka.tieredStorage");
        assert_verdict("4.3.1", "remote.log.manager.task.retry.jitter: 0.5", NULL);
        assert_verdict("4.3.1", "remote.log.manager.task.retry.jitter: 0.8",
                       "Kafka refuses this value at its start; use at most 0.5");
}

#define TOPIC(name, cluster, spec)                                                                 \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: {name: " name           \
        ", labels: {strimzi.io/cluster: " cluster "}}\nspec: {" spec "}\n"

static void assert_topic(const char *topics, const char *reason, const char *message) {
        _cleanup_free_ char *kafka = cluster("4.3.1", "1", ""),
                            *yaml = mr_strf("%s%s", kafka, topics);
        _cleanup_(world_freep) World *world = world_of(yaml);
        _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();

        assert_int_equal(world_parts(world, world_find(world, "KafkaTopic", "t"), parts, NULL), 0);
        assert_int_equal(is_warned(parts, reason, message ?: ""), message != NULL);
}

static void a_topic_is_warned_without_a_running_cluster(void **state _unused_) {
        assert_topic(TOPIC("t", "c", "topicName: x_y") TOPIC("x.y", "c", ""), "NameCollision",
                     "x_y beside x.y");
        assert_topic(TOPIC("t", "c", "topicName: x_y") TOPIC("x.y", "d", ""), "NameCollision",
                     NULL);
        assert_topic(TOPIC("t", "c", "config: {remote.storage.enable: true}"), "InvalidOption",
                     "the spec of the Kafka c has no tiered storage");
        assert_topic(TOPIC("t", "c", "topicName: __consumer_offsets, partitions: 60"),
                     "InternalTopic", "set it to 50");
        assert_topic(TOPIC("t", "c", "topicName: __consumer_offsets, partitions: 50"),
                     "InternalTopic", NULL);
}

/* It stays in force, and can be deleted. */
static void what_an_earlier_release_took_goes_on(void **state _unused_) {
        _cleanup_free_ char *yaml = cluster("4.3.1", "1", ONE_REPLICA ", num.partitions: 0");
        _cleanup_(world_freep) World *world = world_of(yaml);
        Document *document = world->documents[0];
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_true(is_warned(parts, "InvalidOption",
                              "spec.kafka.config[\"num.partitions\"]: 0 is below the minimum 1"));
        assert_int_equal(document_admit(world->registry, document, NULL), -EINVAL);
        document->resource.is_deleted = true;
        assert_int_equal(document_admit(world->registry, document, NULL), 0);
}

static void assert_warning(const char *replicas, const char *config, const char *message) {
        _cleanup_free_ char *yaml = cluster("4.3.1", replicas, config);
        _cleanup_(world_freep) World *world = world_of(yaml);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        if (is_warned(parts, "Replication", message ? message : "") != (message != NULL))
                fail_msg("%s brokers, %s: %s", replicas, config, message ? message : "a warning");
}

static void replication_that_cannot_work_is_told(void **state _unused_) {
        static const struct {
                const char *brokers, *config, *message; /* NULL: none */
        } cases[] = {
                {"1", ONE_REPLICA, NULL},
                {"1", "", NULL},
                {"1", "offsets.topic.replication.factor: 3",
                 "offsets.topic.replication.factor is 3, more than there are brokers, so consumer "
                 "groups fail; set it to 1"},
                /* Kafka asks for no more replicas in sync than there are. */
                {"1", ONE_REPLICA ", min.insync.replicas: 2", NULL},
                {"1",
                 "offsets.topic.replication.factor: 1, transaction.state.log.replication.factor: "
                 "1, "
                 "share.coordinator.state.topic.replication.factor: 1",
                 NULL},
                {"3", "default.replication.factor: 2, min.insync.replicas: 3",
                 "min.insync.replicas is 3, more than default.replication.factor, which is 2, so "
                 "writes with acks=all fail while a broker restarts; set the first to 1"},
                {"3", "default.replication.factor: 3, min.insync.replicas: 2", NULL},
                {"3", "default.replication.factor: 4, min.insync.replicas: 2",
                 "default.replication.factor is 4, more than there are brokers"},
                {"3", "default.replication.factor: 3, min.insync.replicas: 3",
                 "are both 3, so writes with acks=all fail while a broker restarts; set the first "
                 "to 2"},
                {"3", "min.insync.replicas: 1", NULL},
                {"3", "default.replication.factor: 3", NULL},
                {"3", "default.replication.factor: \"${env:N}\", min.insync.replicas: 2", NULL},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++)
                assert_warning(cases[i].brokers, cases[i].config, cases[i].message);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(values_are_what_brokers_take),
                cmocka_unit_test(what_is_not_known_here_passes),
                cmocka_unit_test(releases_differ),
                cmocka_unit_test(tiered_storage_has_limits_of_its_own),
                cmocka_unit_test(a_single_value_is_refused_if_kafka_refuses_it),
                cmocka_unit_test(a_value_that_kafka_does_not_read_passes),
                cmocka_unit_test(a_topic_is_warned_without_a_running_cluster),
                cmocka_unit_test(what_an_earlier_release_took_goes_on),
                cmocka_unit_test(replication_that_cannot_work_is_told),
        };

        return cmocka_run_group_tests_name("options of brokers", tests, NULL, NULL);
}
