/* status.upgrade counts the days of one release. Without a record for the spec's release they begin
 * anew, so a lost status, a second upgrade and a downgrade can only prolong them. A record without
 * an end says that no days are left to wait: they are over, or a pin has taken their place. */

#include "undo.h"

#include "internal/clocks.h"
#include "internal/dates.h"
#include "plugins/kafka/cluster/pace.h"
#include "stored.h"

#include <stdlib.h>

#define KEY "upgrade"
#define REASON "UpgradeNotFinal"
#define UNDOABLE "the upgrade to Kafka %s can be undone %s; then it becomes final: "
#define DAYS 7
#define TICK_SEC INT64_C(3600)
#define WINDOW_RECHECK_SEC 60

typedef struct Undo {
        UndoFormats formats;
        bool is_over;
        bool defers;
        int64_t end, counted; /* seconds since the epoch; 0: the days have not begun */
} Undo;

static const MrTree *stored(const KafkaCluster *cluster) {
        return mr_tree_get(mr_resource_status(cluster->resource), KEY);
}

const char *undo_kept(const KafkaCluster *cluster) {
        return mr_tree_get_string(stored(cluster), "keeps");
}

const char *undo_deferred(const KafkaCluster *cluster) {
        return cluster->undo && cluster->undo->defers ? cluster->undo->formats.next : NULL;
}

/* The record is renewed every hour. A longer gap may be a clock that has jumped, even while the
 * daemon was down, so it does not count. */
static void count(Undo *undo, int64_t now) {
        const int64_t gap = now - undo->counted;

        if (llabs(gap) > 2 * TICK_SEC)
                undo->end += gap;
        if (llabs(gap) > 2 * TICK_SEC || gap >= TICK_SEC)
                undo->counted = now;
}

/* Nobody applies anything at the end of the days, so the restarts begin only in a window. */
static bool is_window_open(const KafkaCluster *cluster) {
        if (cluster->is_kraft)
                return true;
        const MrPace *paces = kafka_pace(cluster)->paces,
                     *pace = &paces[paces[MR_ROLL_UPGRADE].closed ? MR_ROLL_UPGRADE
                                                                  : MR_ROLL_CONFIGURATION];

        return pace->closed ? pace->closed_sec == 0
                            : !cluster_renewal_postponed(cluster->resource, cluster->facts);
}

static bool is_below(const char *version, const char *needed) {
        return kafka_metadata(version)->level < kafka_metadata(needed)->level;
}

/* Whether the user asks for something that needs the rise: a migration, a dynamic quorum or
 * Kafka 4. Each of them rules out the former release anyway. */
static bool is_needed(const KafkaCluster *cluster, const char *now) {
        const MrPairs *annotations = &cluster->resource->annotations;

        if (!cluster->is_kraft)
                return cluster->idle_pool && !kafka_version_is_old(cluster->version) &&
                       mr_streq(mr_pairs_get(annotations, KRAFT_ANNOTATION), "migration");
        return (is_below(now, "3.9-IV0") && kafka_version_is_at_least(cluster->version, 4, 1) &&
                mr_streq(mr_pairs_get(annotations, QUORUM_ANNOTATION), "dynamic")) ||
               (is_below(now, "3.3-IV3") &&
                !mr_starts_with(cluster->spec->kafka->version ?: cluster->version->name, "3."));
}

static void announce(KafkaCluster *cluster, const Undo *undo) {
        const char *until =
                undo->end ? mr_arena_strf(cluster->arena, "until %s",
                                          mr_time_text(cluster->arena, undo->end, MR_TIME_RFC3339))
                          : "for seven days after the last node has restarted";
        const char *now = undo->formats.now, *next = undo->formats.next;

        if (cluster->is_kraft)
                kafka_note(cluster, REASON,
                           UNDOABLE "the metadata version rises from %s to %s; to decide that "
                                    "later, set spec.kafka.metadataVersion: %s",
                           cluster->version->name, until, now, next, now);
        else
                kafka_note(cluster, REASON,
                           UNDOABLE
                           "the brokers restart once more, in a window if the cluster has any, and "
                           "their protocol rises from %s to %s; to decide that later, set "
                           "inter.broker.protocol.version: \"%s\" in spec.kafka.config",
                           cluster->version->name, until, now, next, now);
}

bool undo_settle(KafkaCluster *cluster, UndoFormats formats) {
        const MrTree *record = stored(cluster);
        const int64_t now = mr_facts_now(cluster->facts);
        const bool is_steady = formats.is_rolled_out && !cluster->is_adopting;
        Undo *undo = cluster->undo = mr_arena_new_array(cluster->arena, Undo, 1);

        *undo = (Undo){formats, .is_over = formats.is_pinned};
        if (mr_streq(mr_tree_get_string(record, "kafkaVersion"), cluster->version->name)) {
                undo->end = mr_tree_get_int(record, "endSeconds", 0);
                undo->counted = mr_tree_get_int(record, "countedSeconds", 0);
                undo->is_over |= undo->end == 0;
        }
        if (undo->is_over)
                return false;
        if (undo->end) {
                count(undo, now);
                undo->is_over = now - mr_facts_jump(cluster->facts) >= undo->end && is_steady &&
                                is_window_open(cluster);
        } else if (is_steady) {
                undo->counted = now;
                undo->end = now + mr_facts_days_sec(cluster->facts, DAYS);
        }
        undo->defers = !undo->is_over && !is_needed(cluster, formats.now);
        if (undo->defers)
                announce(cluster, undo);
        return undo->defers;
}

void undo_record(const KafkaCluster *cluster, MrDesired *out) {
        const Undo *undo = cluster->undo;

        if (!undo || !(undo->is_over || undo->end))
                return;
        MrTree *record = mr_tree_set(out->status, KEY, mr_tree_new_map());
        mr_tree_set_string(record, "kafkaVersion", cluster->version->name);
        mr_tree_set_string(record, "keeps", undo->formats.now);
        if (undo->is_over)
                return;
        mr_tree_set_string(record, "undoUntil",
                           mr_time_text(cluster->arena, undo->end, MR_TIME_RFC3339));
        mr_tree_set_int(record, "endSeconds", undo->end);
        mr_tree_set_int(record, "countedSeconds", undo->counted);

        const int64_t tick = undo->counted + TICK_SEC,
                      next = (tick < undo->end ? tick : undo->end) - mr_facts_now(cluster->facts),
                      left = next > 0 ? next : WINDOW_RECHECK_SEC;
        if (out->recheck_sec == 0 || left < out->recheck_sec)
                out->recheck_sec = left;
}
