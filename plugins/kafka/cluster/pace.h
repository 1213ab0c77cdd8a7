#pragma once

/* The annotations millrace.io/roll-batch, roll-pause and roll-windows, and which brokers the
 * partitions and the quorum can spare together. */

#include "cluster.h"
#include "sdk/roll.h"

int kafka_pace_admit(const MrResource *resource, MrError *err);
const MrRoll *kafka_pace(const KafkaCluster *cluster);
void kafka_warn_of_windows(const KafkaCluster *cluster, MrParts *parts);
