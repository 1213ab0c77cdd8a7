#pragma once

/* Edits of a topic and of its cluster, each with words of its loss or NULL. */

#include "sdk/field.h"

#define POOL(name, cluster, roles, replicas, more)                                                 \
        "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"                                   \
        "metadata: {name: " name ", labels: {strimzi.io/cluster: " cluster "}}\n"                  \
        "spec: {replicas: " replicas ", roles: [" roles "], "                                      \
        "storage: {type: persistent-claim, size: 1Gi" more "}}\n---\n"
#define BROKERS(n) POOL("b", "c", "broker", n, ", deleteClaim: true")
#define CONTROLLERS(n) POOL("v", "c", "controller", n, "")
#define KAFKA(config)                                                                              \
        "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\n"                      \
        "spec: {kafka: {version: 4.3.1, config: {min.insync.replicas: 2, " config "}, "            \
        "listeners: [{name: plain, port: 9092, type: internal, tls: false}]}}\n"
#define MONTH "log.retention.ms: 2592000000"

static const MrPair topic_losses[] = {
        {"replicas: 3, config: {retention.ms: 86400000}", NULL},
        {"replicas: 3, config: {retention.ms: -1}", NULL},
        {"replicas: 3", NULL},
        {"replicas: 3, config: {retention.ms: 3600000}",
         "in topic t, messages older than 1 hour are deleted (before: 1 day)"},
        {"replicas: 3, config: {retention.bytes: 1048576}", "beyond 1.0 MiB per partition"},
        {"replicas: 3, config: {cleanup.policy: compact}", "all but the last message"},
        {"replicas: 1", "12 of the 18 copies of its partitions are deleted"},
        {"replicas: 1", "1 replica, fewer than min.insync.replicas 2"},
        {"replicas: 2", "writes with acks=all fail while one of its brokers is down"},
        {"replicas: 3, config: {min.insync.replicas: 3}", "writes with acks=all fail"},
        {"replicas: 3, config: {min.insync.replicas: 1}", "may be lost with 1 disk"},
};

static const MrPair cluster_losses[] = {
        {KAFKA(MONTH), NULL},
        {KAFKA("log.retention.hours: 720"), NULL},
        {BROKERS("4"), NULL},
        {CONTROLLERS("5"), NULL},
        {KAFKA("log.retention.hours: 24"), "older than 1 day are deleted (before: 30 days)"},
        {KAFKA(""), "older than 7 days are deleted"},
        {KAFKA(MONTH ", log.cleanup.policy: compact"), "all but the last message"},
        {BROKERS("2"), "without c-b-2, 2 brokers remain of 3: with min.insync.replicas 2"},
        {BROKERS("2"), "storage data-c-b-2 is deleted"},
        {CONTROLLERS("1"), "c-v-4 and c-v-5 leave the quorum, and 1 voter remains of 3"},
        {POOL("b", "typo", "broker", "3", ""),
         "it loses the KafkaNodePool b and its nodes, because the label "
         "strimzi.io/cluster is typo"},
};
