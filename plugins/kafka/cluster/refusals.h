#pragma once

/* A change of the release waits while the new one is known not to start with the spec. The cluster
 * is then made for its present release. So no file names the new one, even after a crash, and all
 * other work goes on. */

#include "cluster.h"

/* kafka_cluster_make() with that rule. Fails if the spec works with neither release. */
int refusals_make_cluster(KafkaCluster *cluster, MrError *err) _must_check_;
