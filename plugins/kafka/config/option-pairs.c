/* Values that their option's definition allows, but that stop a broker from starting. Many do so
 * only beside another option, or its default. From Kafka's KafkaConfig.validateValues, LogConfig
 * and the configurations of the coordinators. tests/golden/kafka/starts.tsv has Kafka's answers.
 * With the pairs in `harmful` a broker starts, but fails its clients. */

#include "option-check.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#include "internal/kafka-rules.h"
#include "plugins/kafka/options/options.h"
#include "plugins/kafka/options/retention.h"
#include "providers.h"

#define MIB (INT64_C(1) << 20)
#define BUFFER "log.cleaner.dedupe.buffer.size"
#define THREADS "log.cleaner.threads"

/* `low` may not exceed `high`. */
typedef struct Pair {
        const char *low;
        int64_t usual_low; /* Kafka's default */
        const char *high;
        int64_t usual_high;
        bool may_be_off; /* a value below 1 disables `high` */
        bool must_differ;
        bool needs_kraft;
        int64_t slack;    /* by which it may, all the same */
        const char *harm; /* ", so …" */
} Pair;

/* clang-format off */
#define BETWEEN(type, name, min, usual, max)                                    \
        {"group." type ".min." name, min, "group." type "." name, usual},       \
        {"group." type "." name, usual, "group." type ".max." name, max}
#define GROUP(type)                                                             \
        BETWEEN(type, "heartbeat.interval.ms", 5000, 5000, 15000),              \
        BETWEEN(type, "session.timeout.ms", 45000, 45000, 60000),               \
        BETWEEN(type, "assignment.interval.ms", 0, 1000, 15000)
#define HEARTBEAT(type)                                                         \
        {"group." type ".heartbeat.interval.ms", 5000,                          \
         "group." type ".session.timeout.ms", 45000, .must_differ = true,       \
         .harm = ", so members expire between their heartbeats, or no broker starts"}
/* clang-format on */

static const Pair pairs[] = {
        {"replica.fetch.wait.max.ms", 500, "replica.socket.timeout.ms", 30000},
        {"replica.fetch.wait.max.ms", 500, "replica.lag.time.max.ms", 30000},
        {"socket.request.max.bytes", 104857600, "queued.max.request.bytes", -1, .may_be_off = true},
        {"connection.failed.authentication.delay.ms", 100, "connections.max.idle.ms", 600000,
         .may_be_off = true, .must_differ = true},
        {"log.cleaner.min.compaction.lag.ms", 0, "log.cleaner.max.compaction.lag.ms", INT64_MAX},
        {"offsets.commit.required.acks", -1, "offsets.topic.replication.factor", 3},
        GROUP("consumer"),
        GROUP("share"),
        GROUP("streams"),
        BETWEEN("share", "delivery.count.limit", 2, 5, 10),
        BETWEEN("share", "partition.max.record.locks", 100, 2000, 4000),
        BETWEEN("share", "record.lock.duration.ms", 15000, 30000, 60000),
        {"group.share.max.size", 200, "group.share.max.share.sessions", 2000},
        {"group.streams.num.standby.replicas", 0, "group.streams.max.standby.replicas", 2},
        {"group.streams.num.warmup.replicas", 2, "group.streams.max.warmup.replicas", 20},
        {"group.streams.min.task.offset.interval.ms", 15000,
         "group.streams.task.offset.interval.ms", 60000},
};

/* Brokers become ready with these, unless the two must differ. */
static const Pair harmful[] = {
        {"message.max.bytes", MIB + BATCH_OVERHEAD, "socket.request.max.bytes", 100 * MIB,
         .slack = BATCH_OVERHEAD, .harm = HARM_OF_REQUEST},
        {"message.max.bytes", MIB + BATCH_OVERHEAD, "log.segment.bytes", 1024 * MIB,
         .slack = BATCH_OVERHEAD, .harm = HARM_OF_SEGMENT},
        {"group.min.session.timeout.ms", 6000, "group.max.session.timeout.ms", 1800000,
         .harm = ", so no consumer can join a classic group"},
        {"broker.heartbeat.interval.ms", 2000, "broker.session.timeout.ms", 9000,
         .harm = ", so the controller fences the brokers between their heartbeats",
         .needs_kraft = true, .must_differ = true},
        HEARTBEAT("consumer"),
        HEARTBEAT("share"),
        HEARTBEAT("streams"),
};

/* The value of `key` must match, unless Kafka reads another option in its place. */
typedef struct Form {
        const char *key, *pattern, *advice;
        const char *unless[2];
} Form;

#define NOT_ZERO "[^0].*", "use at least 1, or -1 for no limit"
#define NOT_NEGATIVE "[^-].*", "use at least 0"
#define CODEC "[0-4]", "use the number of a codec, from 0 to 4"

static const Form forms[] = {
        {"connections.max.idle.ms", NOT_ZERO},
        {"group.coordinator.rebalance.protocols", ".*classic.*", "add classic"},
        {THREADS, "[^0].*", "use at least 1"},
        {"log.flush.interval.ms", NOT_NEGATIVE},
        {"log.flush.scheduler.interval.ms", NOT_NEGATIVE, {"log.flush.interval.ms"}},
        {"log.retention.hours", NOT_ZERO, {"log.retention.ms", "log.retention.minutes"}},
        {"log.retention.minutes", NOT_ZERO, {"log.retention.ms"}},
        {"log.retention.ms", NOT_ZERO},
        {"log.roll.jitter.ms", NOT_NEGATIVE},
        {"log.roll.ms", "[^-0].*", "use at least 1"},
        {"max.connections.per.ip",
         "[^0].*",
         "use at least 1, or set max.connections.per.ip.overrides",
         {"max.connections.per.ip.overrides"}},
        {"max.connections.per.ip.overrides",
         "([][a-z0-9%._:[:space:]-]*: *[-+]?[0-9]+[[:space:]]*(,+|$))*",
         "write HOST:NUMBER, with commas between them"},
        {"metrics.recording.level", "info|debug|trace", "use INFO, DEBUG or TRACE"},
        {"offsets.commit.required.acks", "-1|[^-].*", "use at least -1"},
        {"offsets.topic.compression.codec", CODEC},
        {"remote.log.manager.task.retry.jitter", "[-+]?0*(\\.([0-4][0-9]*|50*)?)?[df]?|.*e.*",
         "use at most 0.5"},
        {"share.coordinator.snapshot.update.records.per.snapshot", "[0-4]?[0-9]{1,2}|500",
         "use at most 500"},
        {"share.coordinator.state.topic.compression.codec", CODEC},
};

static int fail_at(const char *key, int r, MrError *err) {
        return mr_error_within(err, r, "[\"%s\"]", key);
}

static int check_form(const Form *form, const MrPairs *config, MrError *err) {
        const char *text = mr_pairs_get(config, form->key);

        if (!text || providers_are_used(text) || strstr(text, "@{"))
                return 0;
        for (size_t i = 0; i < MR_ELEMENTS(form->unless) && form->unless[i]; i++)
                if (!mr_is_empty(mr_pairs_get(config, form->unless[i])))
                        return 0;
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        char *value = mr_arena_strdup(arena, option_canonical(arena, form->key, text));
        for (char *c = value; *c; c++)
                *c = (char) tolower((unsigned char) *c);
        if (mr_matches(value, form->pattern))
                return 0;
        return fail_at(form->key,
                       mr_fail(err, MR_INVALID, NULL, "Kafka refuses this value at its start; %s",
                               form->advice),
                       err);
}

static int check_pair(const Pair *pair, const MrPairs *config, MrError *err) {
        bool has_low = mr_pairs_get(config, pair->low), has_high = mr_pairs_get(config, pair->high);
        int64_t low, high;

        if (!option_read_number(config, pair->low, pair->usual_low, &low) ||
            !option_read_number(config, pair->high, pair->usual_high, &high) || low < high ||
            (low == high && !pair->must_differ) ||
            (pair->slack && low > 0 && low - pair->slack <= high) || (pair->may_be_off && high < 1))
                return 0;
        int r = mr_fail(err, MR_INVALID, NULL,
                        "%s is %" PRId64 "%s, %s %s, which is %" PRId64
                        "%s%s; lower the first or raise the other",
                        pair->low, low, has_low ? "" : " (Kafka's default)",
                        low == high ? "as much as" : "more than", pair->high, high,
                        has_high ? "" : " (Kafka's default)", pair->harm ?: "");
        return fail_at(has_low ? pair->low : pair->high, r, err);
}

static int check_cleaner(const MrPairs *config, MrError *err) {
        int64_t size, threads;

        if (!option_read_number(config, BUFFER, 128 * MIB, &size) ||
            !option_read_number(config, THREADS, 1, &threads) || threads < 1 ||
            size / threads > MIB)
                return 0;
        int r = mr_fail(err, MR_INVALID, NULL,
                        "each cleaner thread needs more than 1 MiB; raise " BUFFER
                        " or lower " THREADS);
        return fail_at(mr_pairs_get(config, BUFFER) ? BUFFER : THREADS, r, err);
}

/* A local limit of -2 leaves the matter to the general one. */
static int check_local(const MrPairs *config, const char *key, const char *general, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        int64_t local, all;

        if (!option_read_number(config, key, -2, &local) ||
            mr_parse_int(retention_in(arena, retention_of_broker(general), config) ?: "", &all) <
                    0 ||
            all < 0 || (local != -1 && local <= all))
                return 0;
        int r = mr_fail(err, MR_INVALID, NULL,
                        "keeps more than the whole retention; use at most %" PRId64 ", or raise %s",
                        all, general);
        return fail_at(key, r, err);
}

int option_tiers_check(const MrPairs *config, bool has_plugin, MrError *err) {
        if (!has_plugin &&
            strcasecmp(mr_pairs_get(config, TIERED_STORAGE_OPTION) ?: "", "true") != 0)
                return 0;
        if (!has_plugin && !mr_pairs_get(config, "remote.log.storage.manager.class.name"))
                return fail_at(TIERED_STORAGE_OPTION,
                               mr_fail(err, MR_INVALID, NULL,
                                       "needs the class of a plugin; use spec.kafka.tieredStorage"),
                               err);
        return check_local(config, "log.local.retention.ms", RETENTION_TIME, err)
                       ?: check_local(config, "log.local.retention.bytes", "log.retention.bytes",
                                      err);
}

int option_pairs_check(const MrPairs *config, const KafkaVersion *version, MrError *err) {
        int r = check_cleaner(config, err);

        for (size_t i = 0; r >= 0 && i < MR_ELEMENTS(forms); i++)
                if (option_find(forms[i].key, version))
                        r = check_form(&forms[i], config, err);
        for (size_t i = 0; r >= 0 && i < MR_ELEMENTS(pairs); i++)
                if (option_find(pairs[i].low, version) && option_find(pairs[i].high, version))
                        r = check_pair(&pairs[i], config, err);
        return r;
}

void option_pairs_warn(const MrPairs *config, bool is_kraft, MrParts *parts) {
        for (size_t i = 0; i < MR_ELEMENTS(harmful); i++) {
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                if ((is_kraft || !harmful[i].needs_kraft) &&
                    check_pair(&harmful[i], config, &err) < 0)
                        mr_parts_warn(parts,
                                      harmful[i].must_differ ? "InvalidOption" : "RiskyOption",
                                      "spec.kafka.config%s: %s", err.path, err.message);
        }
}
