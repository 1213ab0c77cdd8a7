#pragma once

/* A change of tiered storage that would hide remote segments waits for an approval. Meanwhile each
 * node gets the options that the brokers have, and what the plugin may need of their templates.
 * Both are read from the nodes' settings, so a daemon without state does the same. */

#include "plugins/kafka/cluster/cluster.h"

/* Sets `kept_tiers` while a change waits. Fails if the nodes cannot keep what they have. */
int tiered_settle(KafkaCluster *cluster, MrError *err) _must_check_;
/* It changes nothing unless a change waits. */
void tiered_keep_options(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *options,
                         MrParts *parts);
/* These two record what a later change needs to know. */
void tiered_note_templates(const KafkaCluster *cluster, const KafkaNode *node,
                           MrWorkload *workload);
void tiered_record(const KafkaCluster *cluster, MrTree *status);
