#pragma once

/* The releases of Kafka this program knows, and what follows from a release. */

#include <stdbool.h>
#include <stdint.h>

#include "alloc.h"
#include "facts.h"

typedef struct KafkaVersion {
        const char *name; /* "3.9.1" */
        int major, minor;
        const char *metadata_version; /* of a new KRaft cluster: "3.9-IV0" */
        const char *protocol;         /* inter-broker protocol with ZooKeeper: "3.9" */
} KafkaVersion;

/* A KRaft metadata version and its feature level. */
typedef struct KafkaMetadata {
        const char *name; /* "4.3-IV0" */
        int64_t level;
} KafkaMetadata;

/* "4.3-IV0", or "4.3" and "4.3.1" for the newest of 4.3; NULL when it is unknown. */
const KafkaMetadata *kafka_metadata(const char *name);
/* Whether Kafka would lower the metadata of a cluster from one level to another. */
bool kafka_metadata_can_return(int64_t from, int64_t to);
/* Whether there is this version of the protocol between brokers, "3.9" or "3.9-IV0". */
bool kafka_protocol_exists(const char *name);
/* The name of a level, also of one that is not known: "level 40". */
const char *kafka_metadata_name(MrArena *arena, int64_t level);

/* The release called `name`; for NULL the default, 3.9.1 with ZooKeeper and 4.3.2 without. NULL
 * when it is unknown. */
const KafkaVersion *kafka_version(const char *name, bool with_zookeeper);
/* The releases, oldest first; NULL beyond the last. They are one array, so their pointers compare
 * by age. */
const KafkaVersion *kafka_version_at(size_t i);
/* For sets of releases. 0 for NULL. */
uint64_t kafka_version_bit(const KafkaVersion *version);
bool kafka_version_is_at_least(const KafkaVersion *version, int major, int minor);
/* An old release runs only on hosts, so that its cluster can be upgraded. */
bool kafka_version_is_old(const KafkaVersion *version);
/* The names of all releases but the old ones, for a message. */
const char *kafka_versions_text(MrArena *arena);
