#include "limits.h"

#include <inttypes.h>

#include "plugins/kafka/policy/policy.h"
#include "request.h"
#include "throttle.h"
#include "user-pattern.h"

#define CONFIG "spec.cruiseControl.config"
#define EXCLUDED "topics.excluded.from.partition.movement"
#define INTERVAL "anomaly.detection.interval.ms"
#define DEFAULT_IMBALANCE_SEC 900
/* A lower rate was probably meant in megabytes. */
#define PLAUSIBLE_RATE 10240
/* A throttled copy advances in bursts, about ten seconds apart. */
#define WATCH_SEC 60

static const MrTree *config_of(const KafkaCluster *cluster) {
        return mr_tree_find(cluster->resource->tree, CONFIG, false);
}

const char *limits_excluded_topics(const KafkaCluster *cluster) {
        const char *pattern = mr_tree_get_string(config_of(cluster), EXCLUDED);

        return mr_is_empty(pattern) ? NULL : pattern;
}

/* 0 if it is absent or no number of milliseconds. */
static int64_t interval_sec(const KafkaCluster *cluster) {
        _cleanup_buf_ MrBuf text = {};
        int64_t ms;

        (void) mr_tree_text(mr_tree_get(config_of(cluster), INTERVAL), &text);
        return mr_parse_int(mr_buf_text(&text), &ms) >= 0 && ms > 0 ? ms / 1000 : 0;
}

int64_t limits_imbalance_sec(const KafkaCluster *cluster) {
        return interval_sec(cluster) ?: DEFAULT_IMBALANCE_SEC;
}

/* These are warnings, because earlier versions have accepted any value. */
static void warn_of_config(const KafkaCluster *cluster, MrParts *parts) {
        const char *pattern = limits_excluded_topics(cluster);
        const MrTree *config = config_of(cluster);
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_buf_ MrBuf others = {};

        for (size_t i = 0; i < mr_tree_size(config); i++) {
                const char *key = mr_tree_key(config, i);
                if (!mr_streq(key, EXCLUDED) && !mr_streq(key, POLICY_THROTTLE_OPTION) &&
                    !mr_streq(key, INTERVAL))
                        mr_buf_printf(&others, "%s%s", others.size > 0 ? ", " : "", key);
        }
        if (others.size > 0)
                mr_parts_warn(parts, "CruiseControl",
                              CONFIG ": no effect of %s; millrace plans moves itself, and reads "
                                     "only " INTERVAL ", " POLICY_THROTTLE_OPTION " and " EXCLUDED,
                              mr_buf_text(&others));
        if (mr_tree_get(config, POLICY_THROTTLE_OPTION) &&
            policy_default_throttle(cluster->resource) == 0)
                mr_parts_warn(parts, "CruiseControl",
                              CONFIG ": " POLICY_THROTTLE_OPTION
                                     " has no effect; give a positive number of bytes a second");
        if (mr_tree_get(config, INTERVAL) && interval_sec(cluster) == 0)
                mr_parts_warn(parts, "CruiseControl",
                              CONFIG ": " INTERVAL
                                     " has no effect; give 1000 or more milliseconds");
        if (pattern && mr_pattern_match(pattern, "", &err) < 0)
                mr_parts_warn(parts, "CruiseControl",
                              CONFIG ": " EXCLUDED
                                     " excludes every topic until it is corrected: %s",
                              err.message);
}

const char *limits_doubt(const MrResource *resource, MrArena *arena) {
        int64_t rate = resource->kind == &rebalance_kind
                               ? ((const RebalanceSpec *) resource->spec)->throttle
                               : (int64_t) policy_throttle(&(KafkaPolicy){}, resource);

        if (rate <= 0 || rate >= PLAUSIBLE_RATE)
                return NULL;
        return mr_arena_strf(arena,
                             "the throttle of the %s %s is %" PRId64
                             " bytes a second; a copy does not end at a rate below that of its "
                             "producers, and restarts wait for it; for 10 MiB/s, write 10485760",
                             resource->kind->name, resource->name, rate);
}

void limits_warn(const KafkaCluster *cluster, MrParts *parts) {
        const MrResource *const *tasks;
        size_t n =
                mr_facts_members(cluster->facts, REBALANCE_KIND, cluster->resource->name, &tasks);

        warn_of_config(cluster, parts);
        for (size_t i = 0; i <= n; i++) {
                const char *doubt =
                        limits_doubt(i < n ? tasks[i] : cluster->resource, cluster->arena);
                if (doubt)
                        mr_parts_warn(parts, LIMITS_REASON, "%s", doubt);
        }
}

static const char *rate_text(MrArena *arena, int64_t rate) {
        return rate >= THROTTLE_UNLIMITED
                       ? "without a limit"
                       : mr_arena_strf(arena, "at up to %s/s", mr_size_text(arena, rate));
}

const char *limits_rate_text(const Mover *mover) {
        MrArena *arena = mover->cluster->arena;
        const char *own = rate_text(arena, mr_number_or(mover->record->rate, 0));
        ForeignRate other = throttle_foreign(mover);

        if (!other.option)
                return own;
        if (!*other.broker)
                return mr_arena_strf(arena, "%s, the cluster-wide %s", rate_text(arena, other.rate),
                                     other.option);
        return mr_arena_strf(arena, "%s, but broker %s keeps its own %s of %s/s", own, other.broker,
                             other.option, mr_size_text(arena, other.rate));
}

/* The bytes that the new replicas of the batch still lack. */
static int64_t backlog_of(const Mover *mover) {
        int64_t bytes = 0;

        for (size_t i = 0; i < batch_size(mover); i++) {
                const Move move = batch_move(mover, i);
                for (size_t k = 0; move.partition && k < move.partition->replicas.n; k++) {
                        const PartitionState *state = layout_state(&mover->layout, move.partition);
                        int32_t id = move.partition->replicas.ids[k];
                        if (!replicas_have(move.from, id) && !replicas_have(state->in_sync, id))
                                bytes += move.partition->bytes - state->sizes[k];
                }
        }
        return bytes;
}

/* Returns by how many bytes a second the backlog grew between the last two samples. */
static int64_t sample_growth(const Mover *mover, Backlog *last) {
        int64_t now = mr_facts_now(mover->cluster->facts), bytes = backlog_of(mover),
                since = mr_number_or(last->since, 0), before = mr_number_or(last->bytes, 0);
        bool has_sample = since > 0 && since <= now && before > 0;

        if (has_sample && now - since < WATCH_SEC)
                return mr_number_or(last->growth, 0);
        if (bytes == 0) {
                *last = (Backlog){};
                return 0;
        }
        int64_t growth = has_sample ? (bytes - before) / (now - since) : 0;
        *last = (Backlog){mr_number(bytes), mr_number(now), mr_number(growth)};
        return growth;
}

void limits_watch(const Mover *mover) {
        Backlog *last = &mover->record->batch.backlog;

        /* The throttle is not what stops a copy to a broker that is down. */
        if (mover->unready || mover->lags)
                *last = (Backlog){};
        else if (sample_growth(mover, last) > 0)
                mr_parts_warn(mover->parts, LIMITS_REASON,
                              "producers write faster than the partitions are copied %s; the move "
                              "does not end, and restarts wait for it; raise that throttle",
                              limits_rate_text(mover));
}
