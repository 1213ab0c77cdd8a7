#pragma once

/* With eligible leader replicas, an offline partition has no replica in sync. Kafka remembers who
 * may lead it, and forgets that at each write of min.insync.replicas: for the topic, or for all
 * topics at a cluster-wide write. The partition then stays offline until an unclean election. */

#include "plugins/kafka/cluster/cluster.h"

#define MINIMUM_OPTION "min.insync.replicas"
#define MINIMUM_STATUS_KEY "minInsyncReplicas"

typedef struct MinimumWrite {
        const char *topic;            /* NULL: the write is cluster-wide */
        const char *value;            /* NULL: the option is removed */
        SeenOutages outages;          /* of the partitions that it covers */
        const char *metadata_version; /* may be NULL */
        bool is_users;                /* the spec has changed; otherwise millrace undoes a drift */
        bool is_standalone;           /* nothing would elect an only replica afterwards */
} MinimumWrite;

/* What the write waits for, or NULL. Adds the approval or the warning. */
const char *minimum_waits(MinimumWrite write, const MrFacts *facts, MrParts *parts);
/* Holds back the cluster-wide setting in `out`, and records what Kafka has from the spec. */
void minimum_guard(const KafkaCluster *cluster, MrDesired *out);
