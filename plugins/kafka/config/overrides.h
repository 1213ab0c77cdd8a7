#pragma once

/* Overrides of retention and cleanup on running brokers. No step lets a broker delete what both the
 * old and the new spec keep. */

#include "plugins/kafka/cluster/cluster.h"
#include "plugins/kafka/options/retention.h"

#define OVERRIDES_STATUS_KEY "specifiedRetention"

/* Adds the settings for the options of retention.h, and states what they lose. */
void overrides_add_settings(const KafkaCluster *cluster, MrParts *parts);
/* Keeps a value in a broker's next file while its change waits for an approval. `restart` has the
 * node's static settings. */
void overrides_keep_in_file(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *file,
                            MrPairs *restart);
/* Records the values that the spec has had, for as long as a broker may use them. */
void overrides_record(const KafkaCluster *cluster, MrTree *status);
/* The value that a running broker uses. NULL: it is unknown. */
const char *overrides_value_now(const KafkaCluster *cluster, const KafkaNode *node,
                                const Retention *option);
/* The value in the file of a running broker, if `next` keeps less than that and than any override.
 * Otherwise NULL. */
const char *overrides_value_lost(const KafkaCluster *cluster, const KafkaNode *node,
                                 const Retention *option, const char *next);
