#pragma once

/* KafkaRebalance: a request for a proposal, and then for its moves. Its own status holds its state
 * and the moves, so the record of the procedure stays as small as one batch. */

#include "moves.h"

#define REBALANCE_KIND "KafkaRebalance"
#define REBALANCE_ANNOTATION MR_TASK_ANNOTATION
#define APPROVAL_ANNOTATION "strimzi.io/rebalance-auto-approval"
#define TEMPLATE_ANNOTATION "strimzi.io/rebalance-template"

typedef enum RebalanceMode {
        MODE_FULL,
        MODE_ADD_BROKERS,
        MODE_REMOVE_BROKERS,
        MODE_REMOVE_DISKS,
} RebalanceMode;

typedef struct BrokerVolumes {
        int64_t broker;
        MrInts volumes;
} BrokerVolumes;

typedef struct RebalanceSpec {
        int mode; /* RebalanceMode */
        MrInts brokers;
        MrList volumes; /* of BrokerVolumes */
        int balances_disks;
        const char *excluded_topics;
        int64_t throttle, moves_per_broker;
        MrStrings goals;
        MrUnread unread;
        bool needs_gain; /* no field: a plan that gains little for what it moves is an obstacle */
} RebalanceSpec;

extern const MrKind rebalance_kind;
extern const Purpose request_purpose;

int request_admit(const MrResource *resource, MrError *err);
/* Whether its goals ask only for leaders, so that no replica moves. */
bool request_is_of_leaders(const RebalanceSpec *spec);
/* Names a listed broker that the cluster lacks, or returns NULL. */
const char *request_find_unknown(const KafkaCluster *cluster, const RebalanceSpec *spec);
/* Names a field that has no effect, or returns NULL. */
const char *request_find_unused(const RebalanceSpec *spec);
/* Whether the annotation is "true". */
bool request_has(const MrResource *resource, const char *annotation);
