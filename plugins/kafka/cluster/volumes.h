#pragma once

/* Which JBOD volumes a node uses, and what the spec said of those that it has dropped. */

#include "cluster.h"

#define SPECIFIED_VOLUMES_KEY "specifiedVolumes"

/* The id of the volume with this log directory, or -1. */
int64_t volume_of_path(const KafkaNode *node, const char *path);
/* The log directories of the node's process and of its files, by the id of their volume. */
MrPairs volumes_in_use(const KafkaCluster *cluster, const KafkaNode *node);
/* For a dropped volume, sets `delete_claim` as the spec last had it, and `is_emptied`. */
void volume_recall(const KafkaCluster *cluster, const KafkaNode *node, Storage *volume);
void volumes_record(const KafkaCluster *cluster, MrTree *status);
