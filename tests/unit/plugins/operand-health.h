#pragma once

/* Clusters "c" as YAML, what is seen of their nodes as JSON, and the health their operands make of
 * both. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "operand-world.h"
#include "str.h"

#define ZOOKEEPER_CLUSTER(replicas, members)                                                       \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\n"                 \
        "spec: {kafka: {replicas: " replicas                                                       \
        ", listeners: [{name: plain, port: 9092, type: internal, tls: false}], "                   \
        "storage: {type: ephemeral}}, zookeeper: {replicas: " members                              \
        ", storage: {type: ephemeral}}}\n"
#define KRAFT_CLUSTER(pools)                                                                       \
        "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\n"                      \
        "spec: {kafka: {listeners: [{name: plain, port: 9092, type: internal, tls: "               \
        "false}]}}\n" pools
#define POOL(name, replicas, roles)                                                                \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\nmetadata: {name: " name        \
        ", labels: {strimzi.io/cluster: c}}\nspec: {replicas: " replicas ", roles: [" roles        \
        "], storage: {type: ephemeral}}\n"
#define RUNNING "{\"state\": \"running\"}"
#define THREE_BROKERS                                                                              \
        "\"c-kafka-0\": " RUNNING ", \"c-kafka-1\": " RUNNING ", \"c-kafka-2\": " RUNNING
#define THREE_MEMBERS                                                                              \
        "\"c-zookeeper-0\": " RUNNING ", \"c-zookeeper-1\": " RUNNING                              \
        ", \"c-zookeeper-2\": " RUNNING
#define REGISTERED "\"brokers\": {\"0\": {}, \"1\": {}, \"2\": {}}"
/* One broker, and three controllers of which 2 leads. */
#define CONTROLLERS                                                                                \
        "{\"c-a-0\": " RUNNING ", \"c-b-1\": " RUNNING ", \"c-b-2\": " RUNNING                     \
        ", \"c-b-3\": " RUNNING "}"
#define QUORUM(voters)                                                                             \
        "{\"brokers\": {\"0\": {}}, \"partitions\": {}, \"quorum\": {\"leader\": 2, \"voters\": "  \
        "{" voters "}}}"

typedef struct Case {
        World *world;
        JudgedNodes health;
} Case;

/* What the two probes saw; NULL: nobody has looked yet. */
static inline Case *judge(const char *yaml, const char *nodes, const char *kafka,
                          const char *zookeeper) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        Case *result = mr_new(Case, 1);

        result->world = world_new();
        if (world_read(result->world, yaml, &err) < 0)
                fail_msg("%s: %s", err.path, err.message);
        world_see_nodes(result->world, nodes);
        if (kafka)
                world_see_view(result->world, "kafka", kafka);
        if (zookeeper)
                world_see_view(result->world, "zookeeper", zookeeper);
        if (world_health(result->world, world_find(result->world, "Kafka", "c"), &result->health,
                         &err) < 0)
                fail_msg("%s", err.message);
        return result;
}

static inline void case_freep(Case **c) {
        world_free((*c)->world);
        free(*c);
}

static inline const Judged *of(const Case *c, const char *node) {
        for (size_t i = 0; i < c->health.n; i++)
                if (mr_streq(c->health.items[i].node, node))
                        return &c->health.items[i];
        fail_msg("%s was not judged", node);
        return NULL;
}

static inline void assert_says(const char *text, const char *part) {
        if (!text || !strstr(text, part))
                fail_msg("\"%s\" lacks \"%s\"", text ? text : "(nothing)", part);
}
