#pragma once

/* Disks of hosts that are unmounted, as for fsck. They keep their data. */

#include "kafka.h"

/* Stops the node, and takes its disks away. sim_kafka_heal() brings them back. */
void sim_mounts_remove(Sim *sim, const char *node);
void sim_mounts_restore(Sim *sim, const char *node);
/* Whether the newest cluster has a quorum, and each partition with three replicas takes writes. */
bool sim_mounts_cluster_serves(const Sim *sim);
