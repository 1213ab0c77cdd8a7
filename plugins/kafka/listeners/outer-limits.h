#pragma once

/* Who may reach the load balancers or Routes between nodes. They get the limits of a client
 * listener of the same type, or a cloud would make them public. */

#include "plugins/kafka/cluster/cluster.h"

/* A map with "type", and perhaps "class", "loadBalancerSourceRanges", "labels" and "annotations".
 * `type` is that of a listener. Nodes keep the map with which they got these addresses, because a
 * later edit for clients could cut the link. It is NULL if they got them before 0.9. */
const MrTree *outer_limits(const KafkaCluster *cluster, const char *type);
void outer_limits_record(const KafkaCluster *cluster, const char *type, MrPairs *settings);
/* Those that apply beside a template, whose own values win. */
const MrTree *outer_limits_beside(const KafkaCluster *cluster, const MrTree *limits,
                                  const MrTree *template);
/* Whether they have ranges, and none of those has the address of the node or of its machine. */
bool outer_limits_exclude(const KafkaCluster *cluster, const MrTree *limits,
                          const MrNodeFact *node);
/* Whether a listener's configuration, a template or such a map keeps someone out. */
bool outer_restricts(const MrTree *tree);
