#pragma once

/* The effects that the rows of the option tables name. The argument is Kafka's default.
 *
 * NONE is for tuning, and for options that Kafka reads only when it creates a topic. It is also for
 * those that decide how soon Kafka deletes what the retention or the cleanup policy has given up.
 * Kafka ignores the message format from the protocol version 3.0 on. */

#include "plugins/common/effect.h"

/* clang-format off */
#define UNDECLARED {EFFECT_UNDECLARED}
#define NONE {EFFECT_NONE}
#define EFFECT(kind, when, words, usual, what) {EFFECT_##kind, WHEN_##when, what, usual, words}
/* clang-format on */

/* --- The user names a loss. */

/* The plan has exact words for these three: see retention.h, and the users of MINIMUM_OPTION. */
#define RETENTION(usual) EFFECT(LOSS, LOWER, NULL, usual, "messages are deleted sooner")
#define CLEANUP(usual) EFFECT(LOSS, GAINS, NULL, usual, "more messages are deleted")
#define MINIMUM(usual) EFFECT(LOSS, LOWER, NULL, usual, "acknowledged messages have fewer copies")

#define OFFSETS(usual)                                                                             \
        EFFECT(LOSS, LOWER, NULL, usual, "the offsets of idle groups are deleted sooner")
#define PRODUCERS(usual)                                                                           \
        EFFECT(LOSS, LOWER, NULL, usual,                                                           \
               "idle producers are forgotten sooner, so a late retry may be stored twice")
#define TRANSACTIONS(usual)                                                                        \
        EFFECT(LOSS, LOWER, NULL, usual,                                                           \
               "idle transactional ids are deleted sooner, and their producers then fail")
#define DELIVERIES(usual)                                                                          \
        EFFECT(LOSS, LOWER, NULL, usual, "share groups skip a message after fewer attempts")
#define UNCLEAN(usual)                                                                             \
        EFFECT(LOSS, GAINS, "true", usual,                                                         \
               "a replica that is out of sync may lead, which loses acknowledged messages")
#define TIERED(usual)                                                                              \
        EFFECT(LOSS, LOSES, "true", usual, "all messages that are only in remote storage are lost")
#define UNTIERING(usual)                                                                           \
        EFFECT(LOSS, GAINS, "true", usual,                                                         \
               "remote segments are deleted when remote.storage.enable is turned off")

/* --- State is hidden. tiered-change.c holds these options back. */

#define REMOTE(usual) EFFECT(HIDES, CHANGED, NULL, usual, "remote segments can no longer be read")
#define REMOTE_ON(usual)                                                                           \
        EFFECT(HIDES, LOSES, "true", usual, "remote segments can no longer be read")

/* --- Clients may be locked out, or only a plugin knows. */

/* Kafka drops a local segment early only after it has copied it (UnifiedLog.deletableSegments). */
#define LOCAL(usual)                                                                               \
        EFFECT(CLIENTS, LOWER, NULL, usual, "more messages are read from remote storage")
#define SIZE(usual) EFFECT(CLIENTS, LOWER, NULL, usual, "clients that send more are refused")
#define LIMIT(usual)                                                                               \
        EFFECT(CLIENTS, LOWER, NULL, usual, "clients beyond this limit wait or are refused")
#define CEILING(usual) EFFECT(CLIENTS, LOWER, NULL, usual, "clients that ask for more are refused")
#define FLOOR(usual) EFFECT(CLIENTS, HIGHER, NULL, usual, "clients that ask for less are refused")
#define SKEW(usual)                                                                                \
        EFFECT(CLIENTS, LOWER, NULL, usual,                                                        \
               "messages with a timestamp further from the broker's clock are refused")
#define TOKENS(usual) EFFECT(CLIENTS, LOWER, NULL, usual, "delegation tokens expire sooner")
#define FEATURE(usual) EFFECT(CLIENTS, LOSES, "true", usual, "clients that rely on it may fail")
#define CHOICES(usual)                                                                             \
        EFFECT(CLIENTS, LOSES, NULL, usual, "clients that need a removed one are refused")
#define CODEC(usual)                                                                               \
        EFFECT(CLIENTS, GAINS, "gzip,snappy,lz4,zstd", usual,                                      \
               "consumers without this codec cannot read new messages")
#define STAMPS(usual)                                                                              \
        EFFECT(CLIENTS, CHANGED, NULL, usual,                                                      \
               "consumers and the retention see other timestamps in new messages")
#define CLEANER(usual)                                                                             \
        EFFECT(CLIENTS, CHANGED, NULL, usual,                                                      \
               "it decides whether any topic is compacted, also Kafka's own")
#define ACCESS(usual)                                                                              \
        EFFECT(CLIENTS, CHANGED, NULL, usual, "clients that rely on the former value may fail")
#define TOKEN_KEY(usual)                                                                           \
        EFFECT(CLIENTS, CHANGED, NULL, usual, "existing delegation tokens stop working")
#define PLUGIN(usual)                                                                              \
        EFFECT(CLIENTS, CHANGED, NULL, usual, "millrace cannot tell what the plugin then does")
