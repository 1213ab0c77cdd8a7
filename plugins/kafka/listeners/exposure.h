#pragma once

/* What the options of a cluster expose to its clients. They are read from server.properties, so
 * custom and inherited listeners count alike. */

#include "plugins/kafka/cluster/cluster.h"

typedef struct ClusterExposure {
        unsigned bits;       /* see Exposure in advisories.h */
        MrStrings unchecked; /* a warning for each listener that does not check tokens in full */
        const char *refusal; /* the first of them with which the release does not start */
        const char *no_signature; /* one of them that is about unsigned tokens */
        bool reads_keys;          /* Kafka's validator does, from a URL */
} ClusterExposure;

/* `name` is that of the listener in Kafka. It reads only the cluster's arena, spec and version. */
void exposure_add_listener(const KafkaCluster *cluster, const MrPairs *properties, const char *name,
                           ClusterExposure *exposure);
void exposure_add_node(const KafkaCluster *cluster, const MrPairs *properties,
                       ClusterExposure *exposure);
void exposure_warn(const KafkaCluster *cluster, const ClusterExposure *exposure, MrParts *parts);
