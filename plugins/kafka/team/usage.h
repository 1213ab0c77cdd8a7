#pragma once

/* What teams have in a cluster, and what their topics and users would own. */

#include "plugins/kafka/cluster/cluster.h"
#include "plugins/kafka/policy/policy.h"

/* See `could_own` in MrSharingOps. `team` may be NULL. */
void team_could_own(const Team *team, const MrResource *tenant, MrTree *names);
/* The part of a cluster's pass. */
int teams_desire(const KafkaCluster *cluster, MrDesired *out, MrError *err);
