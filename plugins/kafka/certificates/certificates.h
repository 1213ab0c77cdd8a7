#pragma once

/* CAs, certificates and trust bundles: the files each node gets, and how a running node picks up a
 * change. */

#include "plugins/kafka/cluster/cluster.h"

/* Adds the parts that all nodes share. */
void certificates_add(const KafkaCluster *cluster, MrParts *parts);
/* Adds to the tags of one of the two CAs how long it is kept and trusted. */
void certificates_annotate_authority(const KafkaCluster *cluster, MrCertificate *authority);
/* Certificate and files of one node, and the settings that make it read them again. */
void certificates_add_node(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts);
/* Keeps unusable key pairs and the issuers of trusted certificates out of the files. Call it after
 * adding all nodes. */
void certificates_check(const KafkaCluster *cluster, MrParts *parts);
/* Whether brokers keep their former pair, because the listener's own is incomplete or refused. */
bool certificates_hold_pair(const KafkaCluster *cluster, const Listener *listener);
/* Whether a broker may still present an earlier certificate than the listener's own, or an own one
 * that the listener no longer has. */
bool certificates_may_show_former(const KafkaCluster *cluster, const Listener *listener);
/* Adds a TLS probe of the listeners that can reload. If a node is late to become ready, also probes
 * the internal ports of all nodes. `probes` must have room for one more. */
void certificates_add_probe(const KafkaCluster *cluster, bool is_anybody_late, MrProbes *probes);
/* Whether the node presented a certificate that has expired or lacks its name. It then needs a
 * restart, because millrace cannot connect to request a reload. */
bool certificates_are_refused(const KafkaCluster *cluster, const KafkaNode *node);
/* The address that the node runs under, if the certificate that it presents lacks it. Or NULL. */
const char *certificates_lacked_name(const KafkaCluster *cluster, const KafkaNode *node);
