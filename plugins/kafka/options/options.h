#pragma once

/* Broker options: which ones millrace reserves, and which ones are dynamic. */

#include "plugins/kafka/cluster/cluster.h"

#define CORDON_OPTION "cordoned.log.dirs"
#define CORDON_ALL "*"

/* Whether millrace sets this option and ignores the user's value. */
bool option_is_forbidden(const KafkaServer *server, const char *key);
/* Changes without a restart in this release. */
bool option_is_dynamic(const char *key, const KafkaVersion *version);
/* Some limits can be given to a single listener. "listener.name.plain-9092.max.connections" →
 * "max.connections"; every other key is returned as it is. */
const char *option_of_listener(const char *key);
/* Normalizes numbers, booleans and lists, and removes their whitespace. */
const char *option_canonical(MrArena *arena, const char *key, const char *value);
/* Like option_canonical(), but returns `reported` (may be NULL) if it has the same meaning. Kafka
 * reformats values: "10485760" comes back as "1.048576E7". Callers can then compare strings. A key
 * without a row, such as a quota, is compared as a number. */
const char *option_as_reported(MrArena *arena, const char *key, const char *value,
                               const char *reported);

/* The whole number in `text`, which may be NULL. */
int64_t number_or(const char *text, int64_t otherwise);
/* NULL for MR_INT_UNSET. */
const char *option_of_number(MrArena *arena, int64_t number);
/* Returns false for a value that the broker resolves, such as ${env:…}. */
bool option_read_number(const MrPairs *config, const char *key, int64_t usual, int64_t *ret);
/* Whether a key of the config lists throttled replicas. Reassignments own those keys. */
bool topic_is_throttle(const char *field);
