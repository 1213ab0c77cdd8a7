/* The options of topics, by release. table.c says how the rows are made.
 *
 * `team` is edited directly too. A team gets only what cannot harm the brokers that others use:
 * levels of compression take memory, flushes and preallocation take the disk, and small segments
 * take open files and memory maps. A jitter or a dense index would make segments small. */

#include "effects.h"
#include "table.h"

#define MOST INT64_MAX
#define MIB INT64_C(1048576)
#define MINUTE INT64_C(60000)

/* clang-format off */
#define UNDECIDED {TEAM_UNDECIDED}
#define NEVER {TEAM_NEVER}
#define ANY {TEAM_WITHIN}
#define AT_LEAST(min) {TEAM_WITHIN, min}
#define BETWEEN(min, max) {TEAM_WITHIN, min, max}
#define RETAINS(min) {TEAM_WITHIN_RETENTION, min}
#define UP_TO_DEFAULT {TEAM_UP_TO_DEFAULT}
/* clang-format on */

static const Option topic_options[] = {
        {"cleanup.policy", KIND_LIST, CLEANUP("delete"), .values = "compact,delete", .team = ANY},
        {"compression.gzip.level", KIND_INT, NONE, .since = 308, .values = "-1,1,2,3,4,5,6,7,8,9",
         .team = NEVER},
        {"compression.lz4.level", KIND_INT, NONE, .since = 308, .min = 1, .max = 17, .team = NEVER},
        {"compression.type", KIND_TEXT, CODEC("producer"),
         .values = "uncompressed,zstd,lz4,snappy,gzip,producer", .team = ANY},
        {"compression.zstd.level", KIND_INT, NONE, .since = 308, .min = -131072, .max = 22,
         .team = NEVER},
        {"delete.retention.ms", KIND_LONG, RETENTION("86400000"), .min = 0, .max = MOST,
         .team = ANY},
        {"errors.deadletterqueue.group.enable", KIND_BOOLEAN, FEATURE("false"), .since = 404,
         .team = UP_TO_DEFAULT},
        {"file.delete.delay.ms", KIND_LONG, NONE, .min = 0, .max = MOST, .team = RETAINS(MINUTE)},
        {"flush.messages", KIND_LONG, NONE, .min = 1, .team = NEVER},
        {"flush.ms", KIND_LONG, NONE, .min = 0, .max = MOST, .team = NEVER},
        {"follower.replication.throttled.replicas", KIND_LIST, NONE, .team = NEVER},
        {"index.interval.bytes", KIND_INT, NONE, .min = 0, .max = MOST, .team = NEVER},
        {"internal.segment.bytes", KIND_INT, NONE, .since = 401, .team = AT_LEAST(10 * MIB)},
        {"leader.replication.throttled.replicas", KIND_LIST, NONE, .team = NEVER},
        {"local.retention.bytes", KIND_LONG, LOCAL("-2"), .min = -2, .max = MOST, .team = ANY},
        {"local.retention.ms", KIND_LONG, LOCAL("-2"), .min = -2, .max = MOST, .team = ANY},
        {"max.compaction.lag.ms", KIND_LONG, NONE, .min = 1, .team = AT_LEAST(10 * MINUTE)},
        {"max.decompressed.message.bytes", KIND_INT, SIZE("2147483639"), .since = 402, .min = 1,
         .max = 2147483639, .team = UP_TO_DEFAULT},
        {"max.message.bytes", KIND_INT, SIZE("1048588"), .min = 0, .max = MOST,
         .team = UP_TO_DEFAULT},
        {"message.downconversion.enable", KIND_BOOLEAN, FEATURE("true"), .until = 309,
         .team = UP_TO_DEFAULT},
        {"message.format.version", KIND_VERSION, NONE, .until = 309, .team = NEVER},
        {"message.timestamp.after.max.ms", KIND_LONG, SKEW("9223372036854775807"), .since = 306,
         .until = 309, .min = 0, .max = MOST, .team = RETAINS(0)},
        {"message.timestamp.after.max.ms", KIND_LONG, SKEW("3600000"), .since = 400, .min = 0,
         .max = MOST, .team = RETAINS(0)},
        {"message.timestamp.before.max.ms", KIND_LONG, SKEW("9223372036854775807"), .since = 306,
         .min = 0, .max = MOST, .team = ANY},
        {"message.timestamp.difference.max.ms", KIND_LONG, SKEW("9223372036854775807"),
         .until = 309, .min = 0, .max = MOST, .team = RETAINS(0)},
        {"message.timestamp.type", KIND_TEXT, STAMPS("CreateTime"),
         .values = "CreateTime,LogAppendTime", .team = ANY},
        {"min.cleanable.dirty.ratio", KIND_REAL, NONE, .min = 0, .max = 1, .team = ANY},
        {"min.compaction.lag.ms", KIND_LONG, RETENTION("0"), .min = 0, .max = MOST, .team = ANY},
        {"min.insync.replicas", KIND_INT, MINIMUM("1"), .min = 1, .team = ANY},
        {"preallocate", KIND_BOOLEAN, NONE, .team = UP_TO_DEFAULT},
        {"remote.copy.lag.bytes", KIND_LONG, NONE, .since = 404, .min = -1, .max = MOST,
         .team = NEVER},
        {"remote.copy.lag.ms", KIND_LONG, NONE, .since = 404, .min = -1, .max = MOST,
         .team = NEVER},
        {"remote.log.copy.disable", KIND_BOOLEAN, NONE, .since = 309, .team = UP_TO_DEFAULT},
        {"remote.log.delete.on.disable", KIND_BOOLEAN, UNTIERING("false"), .since = 309,
         .team = UP_TO_DEFAULT},
        {"remote.storage.enable", KIND_BOOLEAN, TIERED("false"), .team = UP_TO_DEFAULT},
        {"retention.bytes", KIND_LONG, RETENTION("-1"), .team = ANY},
        {"retention.ms", KIND_LONG, RETENTION("604800000"), .min = -1, .max = MOST, .team = ANY},
        {"segment.bytes", KIND_INT, NONE, .until = 400, .min = 14, .team = AT_LEAST(10 * MIB)},
        {"segment.bytes", KIND_INT, NONE, .since = 401, .min = 1048576, .team = AT_LEAST(10 * MIB)},
        {"segment.index.bytes", KIND_INT, NONE, .min = 4, .team = BETWEEN(MIB, 100 * MIB)},
        {"segment.jitter.ms", KIND_LONG, NONE, .min = 0, .max = MOST, .team = NEVER},
        {"segment.ms", KIND_LONG, NONE, .min = 1, .team = RETAINS(10 * MINUTE)},
        {"unclean.leader.election.enable", KIND_BOOLEAN, UNCLEAN("false"), .team = UP_TO_DEFAULT},
};

const Option *topic_option_find(const char *key, const KafkaVersion *version) {
        return option_search(topic_options, MR_ELEMENTS(topic_options), key, version);
}

const Option *topic_option_at(size_t i) {
        return i < MR_ELEMENTS(topic_options) ? &topic_options[i] : NULL;
}
