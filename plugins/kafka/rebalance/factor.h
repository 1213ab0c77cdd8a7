#pragma once

/* Changes replication factors: those that KafkaTopics request, and those of Kafka's own topics. */

#include "moves.h"

/* The status stores the name of each purpose, so it never changes. */
#define FACTOR_PURPOSE "change of replication factors"
/* A field of the status. See follow_internal(). */
#define FACTOR_STATUS_KEY "internalTopics"

/* What a KafkaTopic asks of its cluster. */
typedef struct FactorRequest {
        const char *topic;
        MrNumber replicas, rate;
        bool is_minimum; /* a partition with more replicas keeps them */
} FactorRequest;

/* The caller frees it. */
MrTree *factor_request_tree(FactorRequest request);

/* Adds the number of brokers to the cluster's notice, which must exist. */
void factor_tell_tenants(const KafkaCluster *cluster);
/* For a topic's pass: why the cluster ignores its request, or NULL. */
const char *factor_lacks_brokers(const MrFacts *facts, const char *topic, int64_t replicas,
                                 MrArena *arena);

extern const Purpose factor_purpose;
