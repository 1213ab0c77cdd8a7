#pragma once

/* The names of listeners in Kafka. A new listener is called NAME-PORT. A broker tells a client only
 * of the brokers that have a listener of the same name, so a new name would split the cluster in
 * two for as long as the roll takes. A listener therefore keeps its name in Kafka when the spec
 * renames it or changes its port. */

#include "plugins/common/in-force.h"
#include "plugins/kafka/cluster/cluster.h"

/* A listener that a broker runs, with the name and port of the spec that it came from. */
typedef struct RunningListener {
        const char *id, *protocol;
        const char *name;
        int64_t port;
} RunningListener;

/* A list of RunningListener. It lacks the listeners between nodes, and inherited ones. */
MrList listeners_running(const KafkaCluster *cluster, const InForce *one);

/* Replaces cluster->spec by a copy in which listeners have `kept`, if any needs it. The
 * options of that copy use the kept names. */
void listeners_keep_ids(KafkaCluster *cluster);
/* Adds the kept names to a broker's restart settings, where the next pass finds them. */
void listeners_record_ids(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *settings);
