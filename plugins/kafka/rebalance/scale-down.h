#pragma once

/* Empties the brokers that a lower `replicas` has dropped. It never removes one: desire/nodes.c
 * does that, and only when Kafka shows it empty. */

#include "moves.h"

extern const Purpose scale_down_purpose, disk_removal_purpose;

int scale_down_admit(const MrResource *resource, MrError *err);
/* The entry of status.specifiedNodes with this id, in any pool, or NULL. */
const char *scale_down_find_specified(const KafkaCluster *cluster, const MrTree *specified,
                                      int64_t id);
