/* What is asked for and cannot be had: it is refused when it is written, or said with what to do.
 */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "operand-fixture.h"
#include "str.h"
#include "strays.h"
#include "unit/stored.h"

#define ZOOKEEPER(name, more)                                                                      \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: " name "}\n"          \
        "spec: {kafka: {version: 3.9.1, replicas: 1, " LISTENERS                                   \
        ", storage: {type: ephemeral}" more "}, "                                                  \
        "zookeeper: {replicas: 1, storage: {type: ephemeral}}}\n"
#define USER(spec)                                                                                 \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaUser\n"                                  \
        "metadata: {name: ann, labels: {strimzi.io/cluster: c}}\nspec: {" spec "}\n"
#define CONTAINERS "{\"services\": {}}"

static void assert_written(const char *more, const char *path, const char *message) {
        _cleanup_free_ char *yaml = mr_strf(ZOOKEEPER("c", "%s"), more);
        _cleanup_(world_freep) World *world = world_of(yaml);
        _cleanup_error_ MrError err = {};
        int r = document_admit(world->registry, world->documents[0], &err);

        if (!message) {
                if (r < 0)
                        fail_msg("%s: %s: %s", more, err.path, err.message);
                return;
        }
        assert_int_equal(r, -EINVAL);
        assert_string_equal(err.path, path);
        if (!strstr(err.message, message))
                fail_msg("%s: %s", more, err.message);
}

static void requests_above_limits_are_refused(void **state _unused_) {
        assert_written(", resources: {requests: {memory: 4Gi}, limits: {memory: 2Gi}}",
                       "spec.kafka.resources.requests.memory",
                       "the request of 4Gi is more than the limit of 2Gi");
        assert_written(", resources: {requests: {cpu: 1500m}, limits: {cpu: 1}}",
                       "spec.kafka.resources.requests.cpu", "1500m is more than the limit of 1");
        assert_written(", resources: {requests: {ephemeral-storage: 2Gi}, "
                       "limits: {ephemeral-storage: 1Gi}}",
                       "spec.kafka.resources.requests.ephemeral-storage", "more than the limit");
        assert_written(", resources: {requests: {memory: 2048Mi, cpu: 1}, "
                       "limits: {memory: 2Gi, cpu: 1000m}}",
                       NULL, NULL);
}

static void names_no_object_can_have_are_refused(void **state _unused_) {
        assert_written(", template: {pod: {priorityClassName: “high”}}",
                       "spec.kafka.template.pod.priorityClassName",
                       "no PriorityClass can be called \"“high”\"");
        assert_written(", template: {pod: {imagePullSecrets: [{name: my_secret}]}}",
                       "spec.kafka.template.pod.imagePullSecrets[0].name", "no Secret");
        assert_written(", template: {pod: {metadata: {labels: {team: a b}}}}",
                       "spec.kafka.template.pod.metadata.labels", "no value of a label");
        assert_written(", template: {pod: {metadata: {annotations: {team: a b}}}}", NULL, NULL);
        assert_written(", image: \"registry.example.com/kafka:4.3.1\\u00a0\"", "spec.kafka.image",
                       "no image");
        assert_written(", image: \"registry.example.com:5000/a/kafka@sha256:0123\"", NULL, NULL);
        assert_written(", template: {pod: {priorityClassName: high.example}}", NULL, NULL);
}

static void versions_kafka_never_had_are_refused(void **state _unused_) {
        static const char *const wrong[] = {"3.8-IV1", "3.10", "0.9", "3", "3.7-IV5", "newest"};
        static const char *const right[] = {"3.8",        "3.8-IV0", "3.9.1",
                                            "0.10.0-IV1", "2.8",     "0.9.0"};

        for (size_t i = 0; i < MR_ELEMENTS(wrong); i++) {
                _cleanup_free_ char *more =
                        mr_strf(", config: {inter.broker.protocol.version: \"%s\"}", wrong[i]);
                assert_written(more, "spec.kafka.config[\"inter.broker.protocol.version\"]",
                               "is not a Kafka version");
        }
        for (size_t i = 0; i < MR_ELEMENTS(right); i++) {
                _cleanup_free_ char *more =
                        mr_strf(", config: {inter.broker.protocol.version: \"%s\"}", right[i]);
                assert_written(more, NULL, NULL);
        }
}

static void a_protocol_of_zookeeper_needs_that(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(KRAFT_CLUSTER(
                "version: 3.9.1, config: {inter.broker.protocol.version: \"2.8\"}, "));
        _cleanup_error_ MrError err = {};

        assert_int_equal(document_admit(world->registry, world->documents[0], &err), -EINVAL);
        assert_non_null(strstr(err.message, "2.8 applies only with ZooKeeper"));
}

static void options_that_do_not_go_together_are_refused(void **state _unused_) {
        assert_written(", config: {replica.lag.time.max.ms: 400}",
                       "spec.kafka.config[\"replica.lag.time.max.ms\"]",
                       "replica.fetch.wait.max.ms is 500 (Kafka's default), more than "
                       "replica.lag.time.max.ms, which is 400; lower");
        assert_written(", config: {group.consumer.session.timeout.ms: 90000}",
                       "spec.kafka.config[\"group.consumer.session.timeout.ms\"]",
                       "group.consumer.max.session.timeout.ms, which is 60000");
        assert_written(", config: {queued.max.request.bytes: -1, connections.max.idle.ms: -1, "
                       "group.consumer.session.timeout.ms: 90000, "
                       "group.consumer.max.session.timeout.ms: 90000}",
                       NULL, NULL);
}

static void a_heap_close_to_the_limit_is_a_warning(void **state _unused_) {
#define HEAP(limit, heap)                                                                          \
        ZOOKEEPER("c", ", resources: {limits: {memory: " limit "}}, jvmOptions: {-Xmx: " heap "}")
        static const struct {
                const char *spec;
                bool warns;
        } cases[] = {
                {HEAP("260Mi", "256m"), true},
                {HEAP("1Gi", "768m"), false},
                {HEAP("8Gi", "7g"), false},
                {HEAP("8Gi", "8000m"), true},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(world_freep) World *world = world_of(cases[i].spec);
                _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
                assert_int_equal(is_warned(parts, "HeapTooLarge", "is too close to"),
                                 cases[i].warns);
        }
}

static void a_stored_limit_of_one_byte_reaches_no_node(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(HEAP("768m", "256m"));
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_true(is_warned(parts, "IgnoredOption", "limits.memory is ignored"));
        for (size_t i = 0; i < mr_parts_size(parts); i++)
                if (mr_parts_at(parts, i)->kind == MR_PART_WORKLOAD)
                        assert_int_equal(mr_parts_at(parts, i)->workload.memory_limit, 0);
}

static void a_heap_without_room_is_told_once(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(ZOOKEEPER("c", ", resources: {limits: {memory: 2Gi}}, "
                                        "jvmOptions: {-Xmx: 4g}"));
        _cleanup_(world_freep) World *fits =
                world_of(ZOOKEEPER("c", ", resources: {limits: {memory: 2Gi}}, "
                                        "jvmOptions: {-Xmx: 1g}"));
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        _cleanup_(mr_parts_freep) MrParts *good = parts_of(fits);

        assert_true(is_warned(parts, "HeapTooLarge",
                              "a heap of 4Gi does not fit into the memory limit of 2Gi"));
        assert_false(is_warned(good, "HeapTooLarge", ""));
}

static void several_volumes_need_metadata_that_know_them(void **state _unused_) {
        static const char disks[] =
                "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"
                "metadata: {name: a, labels: {strimzi.io/cluster: c}}\n"
                "spec: {replicas: 1, roles: [controller, broker], storage: {type: jbod, volumes: "
                "[{id: 0, type: ephemeral}, {id: 1, type: ephemeral}]}}\n";
        _cleanup_free_ char *old =
                mr_strf("%s%s", KRAFT_CLUSTER("version: 3.9.1, metadataVersion: 3.7-IV1, "), disks);
        _cleanup_free_ char *new =
                mr_strf("%s%s", KRAFT_CLUSTER("version: 3.9.1, metadataVersion: 3.7-IV2, "), disks);
        _cleanup_(world_freep) World *refused = world_of(old);
        _cleanup_(world_freep) World *taken = world_of(new);

        assert_refused(refused, "spec.kafka.metadataVersion", "c-a-0 has 2 volumes");
        mr_parts_free(parts_of(taken));
}

static void ids_above_those_kafka_reserves_are_allowed(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of("apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\n"
                         "spec: {kafka: {version: 3.9.1, " LISTENERS "}, "
                         "zookeeper: {replicas: 1, storage: {type: ephemeral}}}\n" POOL(
                                 "a", "2", "broker", "strimzi.io/next-node-ids: \"[1000,1001]\""));
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_null(setting_of(parts, "c-a-1000", "reserved.broker.max.id"));
        assert_string_equal(setting_of(parts, "c-a-1001", "reserved.broker.max.id"), "1001");
}

static void options_of_brokers_restart_no_controllers(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(KRAFT_CLUSTER(
                "version: 4.3.1, config: {group.max.size: 100, queued.max.requests: "
                "400}, ") POOL("a", "1", "controller", "") POOL("b", "1", "broker", ""));
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_null(setting_of(parts, "c-a-0", "group.max.size"));
        assert_string_equal(setting_of(parts, "c-b-1", "group.max.size"), "100");
        assert_string_equal(setting_of(parts, "c-a-0", "queued.max.requests"), "400");
}

static void what_a_pool_hides_is_told(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(KRAFT_CLUSTER(
                "version: 4.3.1, template: {pod: {affinity: {nodeAffinity: {}}, "
                "metadata: {labels: {team: a}}}}, "
                "resources: {limits: {memory: 4Gi}}, ") "---\napiVersion: "
                                                        "kafka.strimzi.io/v1\nkind: KafkaNodePool\n"
                                                        "metadata: {name: a, labels: "
                                                        "{strimzi.io/cluster: c}}\n"
                                                        "spec: {replicas: 1, roles: [controller, "
                                                        "broker], storage: {type: ephemeral}, "
                                                        "resources: {requests: {memory: 2Gi}}, "
                                                        "template: {pod: {tolerations: [], "
                                                        "metadata: {labels: {unit: b}}}}}\n");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_true(is_warned(parts, "HiddenByPool",
                              "spec.template.pod of the pool a replaces spec.kafka.template.pod, "
                              "whose affinity, metadata.labels.team has no"));
        assert_true(is_warned(parts, "HiddenByPool", "spec.kafka.resources, whose limits has no"));
}

/* --- names of what is made */

/* Its node has a name of 64 characters. */
#define LONG "a-pool-that-has-a-name-of-no-fewer-than-sixty-letters-in-all"

static void names_have_less_room_in_containers(void **state _unused_) {
#define CLUSTER(pool) KRAFT_CLUSTER("version: 4.3.1, ") POOL(pool, "1", "controller, broker", "")
        _cleanup_(world_freep) World *host = world_of(CLUSTER(LONG));
        _cleanup_(world_freep) World *container = world_of(CLUSTER(LONG));
        _cleanup_(world_freep) World *running = world_of(CLUSTER(LONG));
        _cleanup_(world_freep) World *dotted = world_of(CLUSTER("my.pool"));

        mr_parts_free(parts_of(host));
        world_see_host(container, CONTAINERS);
        assert_refused(container, "metadata.name", "characters, and the limit is 63");
        world_see_host(running, CONTAINERS);
        world_see_nodes(running, "{\"c-" LONG "-0\": " TOLD("4.3.1", BOTH) "}");
        mr_parts_free(parts_of(running));
        world_see_host(dotted, CONTAINERS);
        assert_refused(dotted, "metadata.name", "may not contain dots");
}

/* --- what is looked for in the wrong place */

static void a_pool_of_another_cluster_is_named(void **state _unused_) {
        _cleanup_(world_freep) World *typo = world_of(KRAFT_CLUSTER(
                "version: 4.3.1, ") "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"
                                    "metadata: {name: a, labels: {strimzi.io/cluster: cc}}\n"
                                    "spec: {replicas: 1, roles: [broker], storage: {type: "
                                    "ephemeral}}\n");

        assert_refused(typo, "spec.kafka", "=cc, and there is no such cluster; did you mean c?");
}

static void a_pool_of_another_namespace_is_named(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(KRAFT_CLUSTER("version: 4.3.1, "));
        _cleanup_(world_freep) World *other =
                world_of(KRAFT_CLUSTER("version: 4.3.1, ") POOL("a", "1", "broker", ""));
        Document *pool = other->documents[1];

        pool->resource.ns = "elsewhere";
        facts_add_stranger(world->facts, &pool->resource);
        assert_refused(world, "spec.kafka",
                       "the pool a is in the namespace elsewhere, the cluster in default");
}

static void an_annotation_that_hides_zookeeper_is_named(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of("apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\n"
                         "metadata: {name: c, annotations: {strimzi.io/kraft: enabled}}\n"
                         "spec: {kafka: {version: 3.9.1, " LISTENERS "}, "
                         "zookeeper: {replicas: 1, storage: {type: ephemeral}}}\n");

        assert_refused(world, "spec.kafka", "remove the annotation, or add a KafkaNodePool");
}

/* --- what is missing */

static void assert_lacks(World *world, const char *kind, const char *name, const char *message) {
        _cleanup_error_ MrError err = {};
        MrDesired desired = {};

        assert_int_equal(world_desire(world, world_find(world, kind, name), &desired, &err), 0);
        const char *lacks = parts_wait(desired.parts, MR_GATE_RESOURCE, NULL);
        if (!message)
                assert_null(lacks);
        else if (!lacks || !strstr(lacks, message))
                fail_msg("%s: %s", message, lacks ? lacks : "nothing is missing");
}

static void a_user_lacks_what_it_asks_for_and_has_not(void **state _unused_) {
        static const struct {
                const char *spec, *lacks;
        } cases[] = {
                {"authentication: {type: tls}", NULL},
                {"authentication: {type: scram-sha-512}", NULL},
                {"authentication: {type: tls}, authorization: {type: simple, acls: []}",
                 "the cluster does not use ACLs"},
                {"quotas: {requestPercentage: 5}", NULL},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_free_ char *yaml =
                        mr_strf("%s" USER("%s"), ZOOKEEPER("c", ""), cases[i].spec);
                _cleanup_(world_freep) World *world = world_of(yaml);
                assert_lacks(world, "KafkaUser", "ann", cases[i].lacks);
        }
}

static void a_user_before_its_cluster_lacks_that(void **state _unused_) {
        _cleanup_(world_freep) World *alone = world_of(USER("authentication: {type: tls}"));
        _cleanup_(world_freep) World *typo =
                world_of(ZOOKEEPER("cc", "") USER("authentication: {type: tls}"));

        assert_lacks(alone, "KafkaUser", "ann",
                     "there is no Kafka c in this namespace yet; check the label");
        assert_lacks(typo, "KafkaUser", "ann", "yet, only cc; the label strimzi.io/cluster names");
}

#define OWN_AUTHORITY                                                                              \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\n"                 \
        "spec: {clusterCa: {generateCertificateAuthority: false}, "                                \
        "kafka: {version: 3.9.1, replicas: 1, " LISTENERS ", storage: {type: ephemeral}}, "        \
        "zookeeper: {replicas: 1, storage: {type: ephemeral}}}\n"

static void secrets_of_an_own_authority_are_named(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(OWN_AUTHORITY);

        assert_lacks(world, "Kafka", "c",
                     "create the Secret c-cluster-ca-cert with ca.crt, and c-cluster-ca with "
                     "ca.key");
        facts_add_secret(world->facts, "c-cluster-ca-cert", "ca.crt", "x");
        /* Its key may be kept elsewhere once everything is signed. */
        assert_lacks(world, "Kafka", "c", NULL);
}

/* --- upgrades, and images */

static void what_has_no_way_back_is_told_before(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER("version: 4.3.1, metadataVersion: 4.3-IV0, ")
                                 POOL("a", "1", "broker, controller", ""));
        _cleanup_(world_freep) World *asked =
                world_of(KRAFT_CLUSTER("version: 4.3.1, metadataVersion: \"3.9\", ")
                                 POOL("a", "1", "broker, controller", ""));
        /* Kafka could lower 4.2 to 4.1, but millrace does not. */
        _cleanup_(world_freep) World *returns = world_of(
                KRAFT_CLUSTER("version: 4.2.1, ") POOL("a", "1", "broker, controller", ""));
        _cleanup_(world_freep) World *protocol = world_of(ZOOKEEPER("c", ""));
        static const char view[] = "{\"features\": {\"\": {\"metadata.version\": \"21\"}}}";

        world_see_view(world, "kafka", view);
        world_see_view(asked, "kafka", view);
        world_see_view(returns, "kafka", "{\"features\": {\"\": {\"metadata.version\": \"27\"}}}");
        world_see_nodes(
                protocol,
                "{\"c-kafka-0\": " TOLD("3.8.1", "\"inter.broker.protocol.version\": \"3.8\"") "}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        _cleanup_(mr_parts_freep) MrParts *stays = parts_of(asked);
        _cleanup_(mr_parts_freep) MrParts *back = parts_of(returns);
        _cleanup_(mr_parts_freep) MrParts *twice = parts_of(protocol);
        assert_true(is_warned(parts, "NoWayBack",
                              "go from version 3.9-IV0 to 4.3-IV0, and no release before 4.3 can"));
        assert_true(is_warned(parts, "NoWayBack", "set spec.kafka.metadataVersion: 3.9-IV0"));
        assert_false(is_warned(stays, "NoWayBack", ""));
        assert_false(is_warned(back, "NoWayBack", ""));
        assert_true(is_warned(back, "UpgradeNotFinal", "rises from 4.1-IV1 to 4.2-IV1"));
        assert_true(is_warned(twice, "UpgradeNotFinal", "protocol rises from 3.8 to 3.9"));
        store_status(world_find(protocol, "Kafka", "c"),
                     "{\"upgrade\": {\"kafkaVersion\": \"3.9.1\"}}");
        _cleanup_(mr_parts_freep) MrParts *due = parts_of(protocol);
        assert_true(is_warned(due, "NoWayBack", "to speak protocol 3.9 instead of 3.8"));
}

static bool warns_of_clients(const char *from, const char *to, const char *text) {
        _cleanup_free_ char *yaml = mr_strf(
                KRAFT_CLUSTER("version: %s, ") POOL("a", "1", "broker, controller", ""), to);
        _cleanup_free_ char *nodes = mr_strf("{\"c-a-0\": " TOLD("%s", "") "}", from);
        _cleanup_(world_freep) World *world = world_of(yaml);

        world_see_nodes(world, nodes);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        return is_warned(parts, "OldClients", text);
}

static void an_upgrade_to_4_warns_of_old_clients(void **state _unused_) {
        assert_true(warns_of_clients("3.9.1", "4.3.1", ", run 'millctl kafka old-clients -n"));
        assert_true(warns_of_clients("3.9.0", "4.3.1", "go to the latest 3.9"));
        assert_true(warns_of_clients("3.9.2", "4.0.0", "Choose a later release"));
        assert_false(warns_of_clients("3.8.1", "3.9.1", ""));
        assert_false(warns_of_clients("4.2.1", "4.3.1", ""));
}

static void metrics_nobody_serves_are_told(void **state _unused_) {
#define SHOWN(error) "{\"c-kafka-0\": {\"tcp-prometheus\": {\"error\": \"" error "\"}}}"
        static const struct {
                const char *view;
                bool is_warned;
        } cases[] = {
                {"{}", false},
                {SHOWN("TLS failed: wrong version number"), false},
                {SHOWN("cannot connect: Connection refused"), true},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(world_freep) World *world = world_of(
                        ZOOKEEPER("c", ", metricsConfig: {type: jmxPrometheusExporter, valueFrom: "
                                       "{configMapKeyRef: {name: m, key: k, optional: true}}}"));
                world_see_host(world, CONTAINERS);
                world_see_view(world, "tls", cases[i].view);
                _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
                assert_int_equal(is_warned(parts, "MetricsUnavailable",
                                           "their image has no jmx_prometheus_javaagent jar"),
                                 cases[i].is_warned);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(requests_above_limits_are_refused),
                cmocka_unit_test(names_no_object_can_have_are_refused),
                cmocka_unit_test(versions_kafka_never_had_are_refused),
                cmocka_unit_test(a_protocol_of_zookeeper_needs_that),
                cmocka_unit_test(options_that_do_not_go_together_are_refused),
                cmocka_unit_test(a_heap_close_to_the_limit_is_a_warning),
                cmocka_unit_test(a_stored_limit_of_one_byte_reaches_no_node),
                cmocka_unit_test(a_heap_without_room_is_told_once),
                cmocka_unit_test(several_volumes_need_metadata_that_know_them),
                cmocka_unit_test(ids_above_those_kafka_reserves_are_allowed),
                cmocka_unit_test(options_of_brokers_restart_no_controllers),
                cmocka_unit_test(what_a_pool_hides_is_told),
                cmocka_unit_test(names_have_less_room_in_containers),
                cmocka_unit_test(a_pool_of_another_cluster_is_named),
                cmocka_unit_test(a_pool_of_another_namespace_is_named),
                cmocka_unit_test(an_annotation_that_hides_zookeeper_is_named),
                cmocka_unit_test(a_user_lacks_what_it_asks_for_and_has_not),
                cmocka_unit_test(a_user_before_its_cluster_lacks_that),
                cmocka_unit_test(secrets_of_an_own_authority_are_named),
                cmocka_unit_test(what_has_no_way_back_is_told_before),
                cmocka_unit_test(an_upgrade_to_4_warns_of_old_clients),
                cmocka_unit_test(metrics_nobody_serves_are_told),
        };

        return cmocka_run_group_tests_name("what cannot be had", tests, NULL, NULL);
}
