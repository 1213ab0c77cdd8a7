#pragma once

/* The part `stranded` of a view; see view.h. Pure. */

#include "sdk/tree.h"

/* Whether a partition of Metadata has no leader, or no replica that could take over from it. */
bool kafka_partition_is_stranded(const MrTree *partition);
/* Counts a partition of Metadata in `offline_alone` or `offline_shared`, if it is one of those. */
void kafka_count_offline(const MrTree *partition, MrTree *counts);
/* The caller frees it. */
MrTree *kafka_view_stranded(const MrTree *metadata);

/* Timestamps of ListOffsets. With the end of a log, Kafka reports the partition's present leader
 * epoch. Only the record with the greatest timestamp comes with the epoch that wrote it. */
#define KAFKA_LOG_END (-1)
#define KAFKA_NEWEST_RECORD (-3)

/* The body of a ListOffsets request for the copies on a broker, or NULL if it has none. */
MrTree *kafka_ends_request(const MrTree *stranded, int64_t broker, int64_t timestamp);
void kafka_view_ends(const MrTree *list_offsets, int64_t broker, MrTree *stranded);
void kafka_view_epochs(const MrTree *list_offsets, int64_t broker, MrTree *stranded);

/* The partitions with a follower that is out of sync, for kafka_ends_request() and
 * kafka_view_ends(). Their `replicas` are the leader, and then those followers. Only brokers whose
 * ids are keys of `brokers` count. The caller frees the map. */
MrTree *kafka_view_lagging(const MrTree *metadata, const MrTree *brokers);
/* Sums their ends up as {ID: messages behind}. A broker with an unknown end is left out, because a
 * partial sum would pass for progress. The caller frees the map. */
MrTree *kafka_view_behind(const MrTree *lagging);
