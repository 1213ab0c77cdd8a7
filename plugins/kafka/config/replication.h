#pragma once

/* The replication of topics that name none, and of Kafka's own. */

#include "plugins/kafka/cluster/cluster.h"

/* Adds the factors and minimums that its spec leaves out to the chosen options of a new cluster. */
void replication_choose(KafkaCluster *cluster);
/* Whether a cluster without the mark of the safe defaults has had those options chosen. */
bool replication_was_chosen(const KafkaCluster *cluster);
void replication_record(const KafkaCluster *cluster, MrTree *status);
/* Whether a chosen factor falls once the brokers that the spec has dropped are gone. */
bool replication_will_fall(const KafkaCluster *cluster);

/* Warns about options that block writes, always or while a broker restarts. */
void kafka_warn_of_replication(const KafkaCluster *cluster, MrParts *parts);
