#pragma once

/* Finds values in spec.kafka.config with which a broker would not start. Options that Kafka does
 * not know belong to plugins, and references (${env:…}) are resolved by the broker: both pass. */

#include "plugins/kafka/cluster/cluster.h"
#include "plugins/kafka/options/table.h"

/* The default limit of a message is so much above 1 MiB, the smallest size of a segment. */
#define BATCH_OVERHEAD 12
#define HARM_OF_REQUEST ", so a broker drops the connection of a producer that sends such a message"
#define HARM_OF_SEGMENT ", so Kafka refuses a message that is larger than a segment"

/* Strips the listener prefix from "listener.name.plain-9092.max.connections". */
const char *option_without_listener(const char *key);
/* Checks one value against the row of its option. The error has no path. */
int option_check_value(const Option *option, const char *text, MrError *err);
/* Checks all options of a node, also inherited ones. The error's path names one. */
int options_check_file(const MrPairs *options, const KafkaVersion *version, MrError *err);
/* Refuses such values in a new spec, and a version that does not support ZooKeeper. */
int kafka_admit(const MrResource *resource, const KafkaSpec *spec, MrError *err);
/* Warns about such a value that an earlier millrace accepted, and about options that a broker
 * ignores or that do harm together. */
void options_warn(const KafkaCluster *cluster, MrParts *parts);
/* Keeps ready nodes from restarting into such a value. */
void options_hold_restarts(const KafkaCluster *cluster);
/* option-pairs.c: refuses what a row of the table cannot show. The error's path names an option. */
int option_pairs_check(const MrPairs *config, const KafkaVersion *version,
                       MrError *err) _must_check_;
/* The same for tiered storage. `has_plugin`: the spec has tieredStorage. */
int option_tiers_check(const MrPairs *config, bool has_plugin, MrError *err) _must_check_;
/* Warns of values with which a broker starts, but fails its clients. */
void option_pairs_warn(const MrPairs *config, bool is_kraft, MrParts *parts);
