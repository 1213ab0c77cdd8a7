#include "pace.h"

#include <stdlib.h>
#include <string.h>

#include "cron.h"
#include "internal/clocks.h"
#include "look.h"
#include "quantity.h"

#define PREFIX "millrace.io/roll-"
#define WINDOWS_MAX 32
#define MINUTE_SEC 60
#define HOUR_SEC 3600

static const char *const causes[] = {[MR_ROLL_REQUEST] = "request",
                                     [MR_ROLL_UPGRADE] = "upgrade",
                                     [MR_ROLL_CONFIGURATION] = "configuration"};

/* --- annotations */

static MrStrings windows_of(const MrResource *kafka, const char *value, MrArena *arena) {
        const KafkaSpec *spec = kafka->spec;
        MrStrings windows = {};

        if (mr_streq(value, "maintenance"))
                return spec->maintenance_windows;
        for (const char *at = value; *(at += strspn(at, "; \n")) && windows.n <= WINDOWS_MAX;
             at += strcspn(at, ";\n"))
                mr_strings_add(arena, &windows, mr_arena_strndup(arena, at, strcspn(at, ";\n")));
        return windows;
}

static int check_windows(const MrResource *kafka, MrPair pair, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrStrings windows = windows_of(kafka, pair.value, arena);
        _cleanup_error_ MrError why = {};
        Cron cron;

        if (mr_streq(pair.value, "always"))
                return 0;
        if (windows.n == 0 || windows.n > WINDOWS_MAX)
                return mr_fail(err, MR_INVALID, "metadata.annotations",
                               "%s needs 1 to %d windows; separate cron expressions with ';', or "
                               "use maintenance with spec.maintenanceTimeWindows",
                               pair.key, WINDOWS_MAX);
        for (size_t i = 0; i < windows.n; i++)
                if (cron_parse(windows.items[i], &cron, &why) < 0)
                        return mr_fail(err, MR_INVALID, "metadata.annotations",
                                       "%s: window %zu: %s", pair.key, i + 1, why.message);
        return 0;
}

static int check_annotation(const MrResource *resource, MrPair pair, MrError *err) {
        bool is_batch = mr_starts_with(pair.key, PREFIX "batch");

        if (resource->kind != &kafka_kind)
                return mr_fail(err, MR_INVALID, "metadata.annotations",
                               "%s has no effect here; put it on the Kafka", pair.key);
        if (!mr_matches(pair.key + strlen(PREFIX),
                        "(batch|pause|windows)(\\.(request|upgrade|configuration))?"))
                return mr_fail(err, MR_INVALID, "metadata.annotations",
                               "%s is unknown; use roll-batch, roll-pause or roll-windows, alone "
                               "or followed by .request, .upgrade or .configuration",
                               pair.key);
        if (mr_starts_with(pair.key, PREFIX "windows"))
                return check_windows(resource, pair, err);
        if (mr_matches(pair.value, is_batch ? "rack|[1-9][0-9]{0,3}" : "0|[0-9]{1,4}[smh]"))
                return 0;
        return mr_fail(err, MR_INVALID, "metadata.annotations", "%s has an unknown value; use %s",
                       pair.key,
                       is_batch ? "rack, or a number of brokers" : "a time such as 90s, 5m or 1h");
}

int kafka_pace_admit(const MrResource *resource, MrError *err) {
        int r = 0;

        for (size_t i = 0; r >= 0 && i < resource->annotations.n; i++)
                if (mr_starts_with(resource->annotations.items[i].key, PREFIX))
                        r = check_annotation(resource, resource->annotations.items[i], err);
        return r;
}

static void warn_of_closed(const KafkaCluster *cluster, const char *field, MrStrings windows,
                           const char *effect, MrParts *parts) {
        const char *closed = NULL;
        bool has_other = false;
        Cron cron;

        for (size_t i = 0; i < windows.n && cron_parse(windows.items[i], &cron, NULL) >= 0; i++)
                if (cron_will_open(&cron, mr_facts_now(cluster->facts)))
                        has_other = true;
                else
                        closed = windows.items[i];
        if (closed)
                mr_parts_warn(parts, "WindowNeverOpens",
                              "%s: the window \"%s\" never opens again%s; correct its date, or "
                              "remove it",
                              field, closed, has_other ? "" : effect);
}

void kafka_warn_of_windows(const KafkaCluster *cluster, MrParts *parts) {
        const MrPairs *all = &cluster->resource->annotations;

        warn_of_closed(cluster, "spec.maintenanceTimeWindows", cluster->spec->maintenance_windows,
                       ", so certificates are renewed only after they have expired", parts);
        for (const MrPair *pair = all->items; pair && pair < all->items + all->n; pair++)
                if (mr_starts_with(pair->key, PREFIX "windows") &&
                    !mr_streq(pair->value, "maintenance"))
                        warn_of_closed(cluster, pair->key,
                                       windows_of(cluster->resource, pair->value, cluster->arena),
                                       ", so restarts never happen", parts);
}

/* The annotation that applies to a cause. A request ignores the general windows, so that a user can
 * always restart a node. */
static MrPair find_annotation(const KafkaCluster *cluster, const char *name, MrRollCause cause) {
        const MrPairs *all = &cluster->resource->annotations;
        const char *key = mr_arena_strf(cluster->arena, PREFIX "%s.%s", name, causes[cause]);

        if (!mr_pairs_get(all, key) && !(cause == MR_ROLL_REQUEST && mr_streq(name, "windows")))
                key = mr_arena_strf(cluster->arena, PREFIX "%s", name);
        MrPair pair = {key, mr_pairs_get(all, key)};
        return pair.value && check_annotation(cluster->resource, pair, NULL) >= 0 ? pair
                                                                                  : (MrPair){};
}

/* Looks an hour ahead. */
static int64_t closed_sec(MrStrings windows, int64_t now) {
        int64_t sec = HOUR_SEC;
        Cron cron;

        for (size_t i = 0; i < windows.n && cron_parse(windows.items[i], &cron, NULL) >= 0; i++)
                for (int64_t at = now; at < now + sec; at += MINUTE_SEC - at % MINUTE_SEC)
                        if (cron_is_open(&cron, at))
                                sec = at - now;
        return sec;
}

static MrPace read_pace(const KafkaCluster *cluster, MrRollCause cause) {
        const char *batch = find_annotation(cluster, "batch", cause).value,
                   *pause = find_annotation(cluster, "pause", cause).value;
        MrPair windows = find_annotation(cluster, "windows", cause);
        MrPace pace = {};
        int64_t pause_sec;

        if (batch)
                pace.batch = mr_streq(batch, "rack") ? INT64_MAX : strtoll(batch, NULL, 10);
        if (pause && mr_parse_duration(pause, MR_DAY_SEC, &pause_sec) >= 0)
                pace.pause_sec = pause_sec;
        if (windows.value && !mr_streq(windows.value, "always")) {
                MrStrings all = windows_of(cluster->resource, windows.value, cluster->arena);
                pace.closed_sec = closed_sec(all, mr_facts_now(cluster->facts))
                                          ?: closed_sec(all, mr_facts_latest(cluster->facts));
                pace.closed = mr_arena_strf(cluster->arena, "no window of %s is open", windows.key);
        }
        return pace;
}

/* --- batches */

/* `ids` is " ID ID…". */
static MrStrings nodes_of(const KafkaCluster *cluster, const char *ids) {
        MrStrings nodes = {};

        for (const char *at = ids; (at = strchr(at, ' ')); at++) {
                int64_t id = strtoll(at, NULL, 10);
                for (size_t i = 0; i < cluster->n_nodes; i++)
                        if (cluster->nodes[i].id == id)
                                mr_strings_add(cluster->arena, &nodes, cluster->nodes[i].name);
        }
        return nodes;
}

static MrRollLimit limit_of_quorum(const KafkaCluster *cluster) {
        int64_t majority = (int64_t) cluster->quorum->voters.n / 2 + 1;
        MrRollLimit limit = {.spare = look_others_caught_up(cluster, &(KafkaNode){.id = -1}) -
                                      majority};

        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (cluster->nodes[i].is_controller)
                        mr_strings_add(cluster->arena, &limit.nodes, cluster->nodes[i].name);
        return limit;
}

/* Racks and limits come from one view, so they agree even while a roll changes the racks. */
static void add_batches(const KafkaCluster *cluster, MrRoll *roll) {
        const SeenPartitions *partitions = &cluster->view->partitions;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const char *rack = MR_GET(partitions->racks, ID_KEY(cluster->nodes[i].id)).rack;
                if (rack)
                        mr_pairs_set(cluster->arena, &roll->racks, cluster->nodes[i].name,
                                     mr_arena_strdup(cluster->arena, rack));
        }
        roll->limits =
                mr_arena_new_array(cluster->arena, MrRollLimit, partitions->in_one_rack.n + 1);
        roll->limits[roll->n_limits++] = limit_of_quorum(cluster);
        MR_EACH (shared, partitions->in_one_rack)
                roll->limits[roll->n_limits++] =
                        (MrRollLimit){nodes_of(cluster, shared->key), mr_number_or(shared->n, 0)};
}

const MrRoll *kafka_pace(const KafkaCluster *cluster) {
        MrRoll *roll = mr_arena_new_array(cluster->arena, MrRoll, 1);

        roll->version = cluster->version->name;
        for (MrRollCause cause = 0; cause < _MR_ROLL_CAUSE_MAX; cause++) {
                roll->paces[cause] = read_pace(cluster, cause);
                if (roll->paces[cause].batch > 1 && !roll->limits)
                        add_batches(cluster, roll);
        }
        return roll;
}
