#pragma once

/* How a cluster treats its topics and users. The settings come from its Kafka resource or, for a
 * cluster that millrace does not run, from the standalone section of millraced.yaml. */

#include "plugins/kafka/spec/kafka.h"
#include "str.h"

#define POLICY_THROTTLE_OPTION "default.replication.throttle"

#define TOPIC_ENTITY "Topic"
#define TOPIC_PARTITIONS "partitions"
#define TOPIC_REPLICAS "replicas"
#define TOPIC_POLICY "cleanup.policy"
#define TOPIC_NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"
#define ACL_ENTITY "ACL"
#define PASSWORD_ENTITY "Password"
#define QUOTA_ENTITY "Quota"
#define PRINCIPAL_PREFIX "User:"

typedef struct Team Team;

typedef struct KafkaPolicy {
        const MrResource *kafka; /* NULL: standalone, or missing */
        const char *cluster;     /* its name; may be NULL when standalone */
        const char *missing;     /* why there is no cluster; NULL: there is one */
        const char *unnamed;     /* see MR_UNNAMED_FACT; may be NULL */
        MrPairs brokers;         /* spec.kafka.config of `kafka`, with what millrace has added */
        bool has_chosen_minimum; /* it has added a min.insync.replicas above 1 */
        const Team *team;        /* whose rules limit the tenant; NULL: none */
        bool is_two_way, prunes, has_acls;
        bool has_manual_users;     /* it was adopted from hosts, where users had no resources */
        const char *ignored_users; /* shell patterns with commas between them; may be NULL */
        const char *alterable; /* options of topics: ALL, NONE or a list with commas; NULL: ALL */
        const char *secret_prefix;
        const char *authority; /* signs certificates of users; NULL: none is configured */
        int64_t validity_days, renewal_days, password_length;
} KafkaPolicy;

/* The options of `spec`, and those of `chosen` that it lacks. */
MrPairs kafka_options_join(MrArena *arena, MrPairs spec, MrPairs chosen);
/* Either source may be NULL. */
KafkaPolicy policy_of(const MrResource *kafka, const MrTree *standalone, MrArena *arena);
/* Also records the cluster in the status. */
int policy_of_tenant(const MrResource *tenant, const MrFacts *facts, MrDesired *out,
                     KafkaPolicy *ret, MrError *err);
/* Bytes per second for moving the replicas of a topic; 0: no limit. */
uint64_t policy_throttle(const KafkaPolicy *policy, const MrResource *topic);
/* How often the cluster is compared with its topics and users; 0: the core decides. */
int64_t policy_interval_ms(const MrResource *kafka);
/* Any value of the annotation but "two-way" counts as one-way, the side that changes no resource.
 * So does a topic without the annotation that a GitOps tool tracks. */
bool policy_allows_two_way(const MrResource *resource);
bool policy_list_has(const char *patterns, const char *name);
/* Whether an option of an existing topic may be changed. */
bool policy_may_alter(const KafkaPolicy *policy, const char *option);
/* Checks the annotations that a policy is read from. */
int policy_admit(const MrResource *resource, MrError *err);
/* A new set of the namespaces and patterns that it accepts without rules for teams. */
MrTree *policy_accepted(const MrResource *kafka);
/* See MrTenantOps. */
bool policy_serves(const MrResource *kafka, const MrKind *kind, const char *ns);
void policy_warn_of_patterns(const MrResource *kafka, MrParts *parts);
MrStrings policy_lists(const MrResource *kafka, MrArena *arena);
/* Whether a user has chosen the rate. */
bool policy_has_throttle(const MrResource *resource);
/* The rate in spec.cruiseControl.config of a Kafka, which may be NULL. 0: it has none. */
uint64_t policy_default_throttle(const MrResource *kafka);
