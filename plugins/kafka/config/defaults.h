#pragma once

/* Broker options that are the defaults of topics. One commit may move a value between a topic and
 * the brokers, so each side gives up its value only when the other has one:
 *
 * - The cluster records the defaults that its brokers run, and topic/defaults.c waits for those.
 * - A topic names the defaults that it still needs, and defaults-wait.c waits for those. */

#include "plugins/kafka/cluster/cluster.h"
#include "plugins/kafka/options/retention.h"

/* The subject in MrNotes.unwritten of all options of retention.h, which take effect only
 * together. Any other default has its topic_key. */
#define DEFAULTS_RETENTION "retention"
#define DEFAULTS_REASON "TopicDefault"
#define DEFAULTS_EARLY_TEXT                                                                        \
        "a retention that shortens through a default waits 30 seconds for the rest of the commit"

/* The values that brokers run, or may run when they are back. */
MrStrings defaults_running(const KafkaCluster *cluster, const Retention *option);
/* Writes MR_DEFAULTS_PATH. An option is left out while it has Kafka's default everywhere. */
void defaults_record(const KafkaCluster *cluster, MrTree *status);

/* defaults-wait.c. Keeps the present values in a broker's next file while their change waits. */
void defaults_keep_in_file(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *file);
/* Holds back the settings and restarts in `out` that would change them. */
void defaults_guard(const KafkaCluster *cluster, MrDesired *out);
