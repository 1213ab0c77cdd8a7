/* Slows the producers while a volume would soon be full.
 *
 * Kafka mutes a connection until its bytes of the last ten seconds fit the quota, and a higher
 * quota does not end that. So the rate falls by halves, with time between them. It falls faster,
 * or below the floor, only if a broker would exit otherwise.
 *
 * The request is {rate, inForce, users, own, growth, free, cause, claim, topics}. `users` is the
 * set of those who are slowed, and is absent for all. `growth` is Kafka's before the first try, and
 * `free` has the free bytes of each volume that has caused a try. The last three are for people. */

#include <inttypes.h>
#include <sys/param.h>

#include "fills.h"
#include "plugins/kafka/config/slowed.h"
#include "plugins/kafka/health/probe.h"
#include "plugins/kafka/health/sessions.h"
#include "rates.h"
#include "sdk/verdict.h"
#include "writers.h"

/* The time that a volume is to have left: any, and one that is low. */
#define HORIZON_SEC 180
#define LOW_HORIZON_SEC 600
/* With less, halves are too slow. */
#define URGENT_SEC 90
/* With less, the first step may mute a client beyond its timeout, and a later one spares nobody. */
#define DESPERATE_SEC 45
/* With less, the rate goes below the floor. */
#define LAST_SEC 300
/* A volume takes the writes to its own broker, and the replicas of about two others. */
#define COPIES 3
#define MARGIN_MAX (INT64_C(256) << 20)
/* How long a volume that Kafka does not serve keeps the producers slow, for its broker's start. */
#define START_SEC 600
/* Longer than FILL_MINUTE, whose growth a new daemon does not know before. */
#define CALM_SEC 90
#define IDLE_SEC 120
/* At the lowest rate, one large request mutes its client for almost this long. */
#define MUTE_SEC 1200

static int64_t rate_of(const MrTree *request) {
        return mr_tree_get_int(request, "rate", 0);
}

static int64_t power_below(int64_t rate) {
        int64_t power = SLOW_RATE_MIN;

        while (power <= rate / 2)
                power *= 2;
        return power;
}

/* At this rate, the largest message mutes its client for less than request.timeout.ms. */
static int64_t floor_of(const KafkaCluster *cluster) {
        const char *text = mr_pairs_get(&cluster->spec->kafka->config, "message.max.bytes");
        int64_t bytes;

        if (!text || mr_parse_int(text, &bytes) < 0)
                bytes = 0;
        return power_below(MAX(bytes, INT64_C(1) << 20) / 16);
}

static int64_t horizon_of(const Fill *fill) {
        return fill_is_low(fill) ? LOW_HORIZON_SEC : HORIZON_SEC;
}

/* Slowed producers still write, and each new connection gets one request through. */
static int64_t room_of(const Fill *fill) {
        return MAX(fill->free - MIN(fill->size / 20, MARGIN_MAX), 0);
}

/* --- slower */

/* Quotas do not help against another program that fills the disk. Indexes add to the messages. */
static int64_t growth_of(const Fill *fill) {
        return MIN(fill->growth[FILL_SECONDS], fill->written + fill->written / 4);
}

static int64_t left_sec(const Fill *fill) {
        return growth_of(fill) > 0 ? fill->free / growth_of(fill) : INT64_MAX;
}

static bool fills_up(const RemedyRun *run, const Fill *fill) {
        const int64_t growth = growth_of(fill), rate = rate_of(run->request);

        if (growth <= 0 || fill->is_steady || growth < fill->growth[FILL_SECONDS] / 2 ||
            !fill->topics)
                return false;
        if (rate == 0)
                return left_sec(fill) < (fill_left_sec(fill, FILL_TEN_MINUTES) / 2 < LOW_HORIZON_SEC
                                                 ? horizon_of(fill)
                                                 : HORIZON_SEC);
        return fill->written >= rate / 4 &&
               room_of(fill) / growth < (rate > floor_of(run->cluster)
                                                 ? horizon_of(fill)
                                                 : MIN(horizon_of(fill), LAST_SEC));
}

static int64_t next_rate(const RemedyRun *run, const Fill *fill) {
        const int64_t rate = rate_of(run->request), growth = growth_of(fill),
                      bearable = room_of(fill) / URGENT_SEC;

        /* One client may have written all of it. At a third of that, it is mute for 25 seconds. */
        if (rate == 0 && left_sec(fill) >= DESPERATE_SEC)
                return power_below(MAX(fill->written / 5 * 3, floor_of(run->cluster)));
        if (rate > 0 && left_sec(fill) >= DESPERATE_SEC)
                return power_below(rate / 2);
        if (rate == 0)
                return power_below(MAX(MIN(fill->written / 2, bearable / COPIES),
                                       MIN(floor_of(run->cluster), fill->free / URGENT_SEC)));
        return power_below(
                MAX(MIN(rate / 2, (int64_t) ((double) rate * (double) bearable / (double) growth)),
                    rate / 8));
}

static const char *time_text(MrArena *arena, int64_t sec) {
        return sec < 120 ? mr_arena_strf(arena, "%" PRId64 " s", sec)
                         : mr_arena_strf(arena, "%" PRId64 " minutes", sec / 60);
}

static const char *limit_text(const KafkaCluster *cluster, const MrTree *request) {
        const MrTree *users = mr_tree_get(request, "users");

        return mr_arena_strf(
                cluster->arena,
                "%s%s limited to %s/s on each broker, and the transactions and records "
                "of one that offers more may fail",
                users ? mr_names_text(cluster->arena, users) : "each producer",
                mr_tree_size(users) > 1 ? " are each" : " is",
                mr_size_text(cluster->arena, rate_of(request)));
}

/* Once all producers are slowed, they stay so. */
static void choose_users(const RemedyRun *run, const Fill *worst, const Fills *fills,
                         MrTree *request) {
        const KafkaCluster *cluster = run->cluster;
        const int64_t before = rate_of(run->request);
        bool is_enough =
                worst->is_seen && rates_may_single_out(run) &&
                (before == 0 || (mr_tree_get(request, "users") &&
                                 left_sec(worst) >= DESPERATE_SEC && before > SLOW_RATE_MIN));

        MR_EACH (fill, *fills)
                if (is_enough && fills_up(run, fill))
                        is_enough = writers_add(cluster, fill, room_of(fill) / LAST_SEC,
                                                mr_tree_need_map(request, "users"));
        if (!is_enough)
                mr_tree_remove(request, "users");
}

static const char *obstacle_of(const KafkaCluster *cluster) {
        const Quotas *quotas = cluster->spec->kafka->quotas;

        if ((quotas && quotas->type == QUOTAS_STRIMZI) ||
            mr_pairs_get(&cluster->spec->kafka->config, "client.quota.callback.class"))
                return "a quota plugin replaces Kafka's own quotas; set its limit for volumes";
        return kafka_forbidden(cluster, MR_CHANGE_SETTINGS);
}

static RemedyFinding ask(const RemedyRun *run, const Fill *worst, const Fills *fills) {
        const KafkaCluster *cluster = run->cluster;
        MrArena *arena = cluster->arena;
        MrTree *request = mr_parts_own(cluster->parts, run->request ? mr_tree_copy(run->request)
                                                                    : mr_tree_new_map());
        const int64_t rate = worst->is_seen ? next_rate(run, worst) : floor_of(cluster);
        const char *cause =
                worst->is_seen
                        ? mr_arena_strf(arena,
                                        "the volume %s had %s left, and these topics grew most: %s",
                                        worst->claim, time_text(arena, left_sec(worst)),
                                        worst->topics)
                        : mr_arena_strf(arena, "the volume %s was full", worst->claim);

        choose_users(run, worst, fills, request);
        mr_tree_set_int(request, "rate", rate);
        mr_tree_set_string(request, "cause", cause);
        mr_tree_set_string(request, "claim", worst->claim);
        mr_tree_set_string(request, "topics", worst->topics);
        if (!mr_tree_get(request, "growth") && worst->is_seen)
                mr_tree_set_int(request, "growth", growth_of(worst));
        MR_EACH (fill, *fills)
                if (fill == worst || fills_up(run, fill))
                        mr_tree_set_int(mr_tree_need_map(request, "free"), fill->claim, fill->free);
        return (RemedyFinding){
                REMEDY_NEEDED,
                mr_arena_strf(arena, "the volume %s is %s", worst->claim,
                              worst->is_seen ? "filling up" : "full"),
                request,
                mr_arena_strf(arena, "%s; %s", cause, limit_text(cluster, request)),
                obstacle_of(cluster),
                .is_last = rate_of(run->request) == SLOW_RATE_MIN &&
                           !mr_tree_get(run->request, "users"),
        };
}

/* --- faster */

static bool has_caused_try(const RemedyRun *run, const Fill *fill) {
        return mr_tree_get(mr_tree_get(run->request, "free"), fill->claim);
}

/* A small volume may never have room for minutes of the former speed. */
static bool has_room(const RemedyRun *run, const Fill *fill) {
        const int64_t gained =
                fill->free - mr_tree_get_int(mr_tree_get(run->request, "free"), fill->claim, 0);

        return room_of(fill) / (2 * horizon_of(fill)) >=
                       mr_tree_get_int(run->request, "growth", INT64_MAX) ||
               gained >= fill->size / (fill->free > fill->size / 4 * 3 ? 20 : 4);
}

/* The rate that the volume bears. Below the floor, quiet producers may only be muted. */
static int64_t higher_rate(const RemedyRun *run, const Fill *fill, int64_t calm_sec) {
        const int64_t rate = rate_of(run->request),
                      bearable = room_of(fill) / (2 * horizon_of(fill));

        if (!fill->is_steady && bearable / 2 <= MAX(fill->growth[FILL_MINUTE], 0))
                return rate;
        return power_below(
                MAX(bearable / COPIES,
                    rate >= floor_of(run->cluster) || calm_sec >= MUTE_SEC ? 2 * rate : rate));
}

static void raise_to(RemedyRun *run, int64_t rate) {
        for (int64_t step = rate_of(run->request); step < rate && run->tries > 1; step *= 2)
                run->tries--;
        mr_tree_set_int(run->request, "rate", rate);
        run->action = mr_arena_strf(run->cluster->arena, "%s; %s",
                                    mr_tree_get_string(run->request, "cause") ?: "a disk was full",
                                    limit_text(run->cluster, run->request));
}

/* No volume needs a lower rate. The quotas end when there is room, or when they hold no producer
 * back any more. */
static RemedyNeed relax(RemedyRun *run, const Fills *fills) {
        const int64_t rate = rate_of(run->request),
                      calm_sec = remedy_lasted_sec(
                              run, mr_arena_strf(run->cluster->arena, "calm %" PRId64, rate), true);
        bool is_roomy = true, is_idle = rate >= floor_of(run->cluster), is_any_lost = false;
        int64_t higher = INT64_MAX;

        MR_EACH (fill, *fills) {
                is_any_lost |= !fill->is_seen && has_caused_try(run, fill);
                is_idle &= fill->written < rate / 4;
                if (!fill->is_seen || !has_caused_try(run, fill) || has_room(run, fill))
                        continue;
                is_roomy = false;
                is_idle &= room_of(fill) > 0;
                higher = MIN(higher, higher_rate(run, fill, calm_sec));
        }
        if (is_any_lost && remedy_lasted_sec(run, "lost", true) < START_SEC)
                return REMEDY_WORKS;
        if (is_roomy || remedy_lasted_sec(run, "idle", is_idle) >= IDLE_SEC)
                return REMEDY_GONE;
        if (higher > rate && calm_sec >= CALM_SEC && !run->is_held)
                raise_to(run, higher);
        return REMEDY_WORKS;
}

/* --- the row */

static void ask_for_quotas(const RemedyRun *run) {
        if (!mr_strings_has(&kafka_probe(run->out)->also, "producers"))
                mr_strings_add(run->cluster->arena, &kafka_probe(run->out)->also, "producers");
}

/* A broker without a session reports the quotas as they were when it lost that. */
static bool knows_quotas(const KafkaCluster *cluster) {
        return cluster->raw_view->producers && !sessions_unknown_to_view(cluster);
}

/* A status may be lost or old. So each new daemon looks once for quotas that it has no record of,
 * and takes them up as a request without a cause, which ends. */
static void look_for_leftovers(RemedyRun *run) {
        const KafkaCluster *cluster = run->cluster;

        if (!run->request && !mr_tree_get(run->watched, "clean") && rates_are_lowered(cluster) &&
            !obstacle_of(cluster))
                run->request = mr_parts_own(cluster->parts, mr_tree_new_map());
        if (!run->request && (knows_quotas(cluster) || mr_tree_get(run->watched, "clean")))
                mr_tree_set_bool(run->watch, "clean", true);
        else if (mr_watch(cluster->facts).now_ms > 0)
                ask_for_quotas(run);
}

/* Its broker would fill the freed reserve again at once. */
static bool awaits_reserve(const RemedyRun *run, const Fill *fill) {
        const int64_t rate = rate_of(run->request);

        return fill_is_lost(fill) && mr_number_or(fill->fact.reserve, 0) > 0 &&
               !mr_tree_get(mr_remedy_request(run->cluster->facts, MR_RESERVE_REMEDY),
                            fill->claim) &&
               remedy_lasted_sec(run, fill->claim, true) < START_SEC &&
               (rate == 0 || rate > floor_of(run->cluster));
}

/* The labels are those of the last try, so that an alert does not change with each sample. */
static void note_for_metrics(const RemedyRun *run, const Fill *fill) {
        MrTree *note = mr_tree_need_map(mr_parts_watch(run->cluster->parts), MR_WATCH_FILLING_KEY);
        const int64_t left =
                MIN(fill_left_sec(fill, FILL_SECONDS), fill_left_sec(fill, FILL_MINUTE));

        mr_tree_set_string(mr_tree_need_map(note, "labels"), "claim", fill->claim);
        mr_tree_set_string(mr_tree_get(note, "labels"), "topics",
                           mr_tree_get_string(run->request, "topics"));
        mr_tree_set_int(note, "seconds", fill->is_seen ? MIN(left, 86400) : 0);
}

static RemedyFinding find(RemedyRun *run) {
        const Fills fills = fills_of(run->cluster);
        const Fill *worst = NULL;
        bool is_any_seen = false;

        look_for_leftovers(run);
        MR_EACH (fill, fills) {
                is_any_seen |= fill->is_seen;
                if ((awaits_reserve(run, fill) || fills_up(run, fill)) &&
                    (!worst || !fill->is_seen ||
                     (worst->is_seen && left_sec(fill) < left_sec(worst))))
                        worst = fill;
                if (mr_streq(fill->claim, mr_tree_get_string(run->request, "claim")))
                        note_for_metrics(run, fill);
        }
        if (worst) {
                ask_for_quotas(run);
                return ask(run, worst, &fills);
        }
        if (!run->request || rate_of(run->request) == 0)
                return (RemedyFinding){REMEDY_GONE};
        const RemedyNeed need = is_any_seen ? relax(run, &fills) : REMEDY_UNKNOWN;
        if (need == REMEDY_GONE)
                mr_tree_set_bool(run->watch, "isOver", true);
        return (RemedyFinding){need, "a volume is low"};
}

/* The record of an old backup must not slow producers that have room. */
static void act(RemedyRun *run) {
        const int64_t rate = rate_of(run->saved);

        if (rate > 0 && !mr_tree_get(run->watch, "isOver") && !obstacle_of(run->cluster) &&
            rates_lower(run, rate))
                mr_tree_set_int(run->request, "inForce", rate);
}

static bool end(RemedyRun *run) {
        ask_for_quotas(run);
        return rates_restore(run) && knows_quotas(run->cluster);
}

const Remedy slow_remedy = {
        .name = SLOW_REMEDY,
        .reason = "ProducersSlowed",
        .lasts_sec = 3,
        .rest_sec = 20,
        .gone_sec = 20,
        .tries = 30,
        .find = find,
        .act = act,
        .end = end,
};
