#pragma once

/* Keeps the Metadata of a whole cluster small. As a tree a partition takes about a kilobyte; packed
 * into text it takes about twenty bytes. Pure. */

#include "kafka/wire/codec.h"

/* Reduces each topic of a Metadata response to {name, error_code if any, partitions: "packed"}.
 * A topic with a single-replica partition also keeps its topic_id. */
extern const CodecFilter kafka_layout_filter;

/* The partitions of one topic, packed or not: [{partition_index, leader_id, replica_nodes,
 * isr_nodes}]. Packed ones come in the order of their index. The caller frees the list. */
MrTree *kafka_layout_partitions(const MrTree *topic);
