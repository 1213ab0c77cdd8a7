#pragma once

/* Where the replicas of a running cluster are, from the part "replicas" of its view. */

#include "disk-planner.h"
#include "plugins/kafka/cluster/cluster.h"

/* Larger sizes count as this one, so that sums cannot overflow. */
#define LAYOUT_BYTES_MAX (INT64_C(1) << 44)

typedef struct PartitionState {
        Replicas in_sync;
        int64_t *sizes; /* for each replica; 0: its broker did not tell */
        int64_t leader;
        bool has_leader;
} PartitionState;

typedef struct Layout {
        RebalancePartition *partitions; /* by topic and index */
        PartitionState *states;         /* for each of them */
        size_t n;
        BrokerDisks *disks; /* for each node; see layout_disks() */
} Layout;

/* Memory is from the cluster's arena. Returns false if the view lacks that part. */
bool layout_read(const KafkaCluster *cluster, Layout *ret);
/* NULL: it does not exist. */
RebalancePartition *layout_find(const Layout *layout, const char *topic, int64_t index);
const PartitionState *layout_state(const Layout *layout, const RebalancePartition *partition);
/* The rack or zone and the disks of a broker, for the planner. */
RebalanceBroker layout_broker(const KafkaCluster *cluster, const Layout *layout,
                              const KafkaNode *node);
/* The JBOD volumes of a broker and their replicas. They are read at the first call. */
BrokerDisks *layout_disks(const KafkaCluster *cluster, const Layout *layout, const KafkaNode *node);
Replicas replicas_of(Ids ids, MrArena *arena);
