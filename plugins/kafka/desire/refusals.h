#pragma once

/* An upgrade waits while the new release is known not to start with the spec. The cluster
 * is then made for its present release. So no file names the new one, even after a crash, and all
 * other work goes on. */

#include "plugins/kafka/cluster/cluster.h"

/* kafka_cluster_make() with that rule. Fails instead if the spec works with neither release, if the
 * upgrade has begun, or for a downgrade. The rollback of an unfinished upgrade is not checked. */
int refusals_make_cluster(KafkaCluster *cluster, MrError *err) _must_check_;
