#include "fills.h"

#include <inttypes.h>
#include <sys/param.h>

#include "environment.h"
#include "plugins/kafka/cluster/volumes.h"
#include "plugins/kafka/config/slowed.h"
#include "plugins/kafka/health/probe.h"
#include "writers.h"

#define VOLUMES "volumes"
#define TOPICS_NAMED 3
/* A volume that would be full this soon is probed closely, with the sizes of its topics. */
#define CLOSE_SEC 600
#define CLOSE_PROBE_SEC 2
/* Other volumes are probed often enough that writes of this speed cannot fill them unseen. */
#define FAST_WRITES (INT64_C(200) << 20)
#define PROBE_SEC_MIN 5
/* Twice the usual log.retention.check.interval.ms. */
#define RETENTION_MS (INT64_C(600) * 1000)

static const char *const window_keys[] = {"seconds", "minute", "tenMinutes", "hour"};

static bool are_slowed(const KafkaCluster *cluster) {
        return mr_remedy_request(cluster->facts, SLOW_REMEDY);
}

/* Slowed producers write in bursts, because Kafka averages a quota over ten seconds. */
static int64_t window_ms(const KafkaCluster *cluster, FillWindow window) {
        const int64_t lengths[] = {are_slowed(cluster) ? 9500 : 1500, 60000, 600000, 3600000};

        return lengths[window];
}

/* --- samples: {size, WINDOW: {at, free, growth}, low: {at, free, growth}, sizes, written, copied,
 * topics, byTopic}
 */

static void set_point(MrTree *point, int64_t at_ms, int64_t free_bytes, int64_t growth) {
        mr_tree_set_int(point, "at", at_ms);
        mr_tree_set_int(point, "free", free_bytes);
        mr_tree_set_int(point, "growth", growth);
}

/* Returns the length of the window if it has ended, and otherwise 0. */
static int64_t advance(const KafkaCluster *cluster, const Fill *fill, FillWindow window,
                       MrTree *samples) {
        MrTree *point = mr_tree_need_map(samples, window_keys[window]);
        const int64_t now = mr_watch(cluster->facts).view_ms,
                      elapsed = now - mr_tree_get_int(point, "at", now),
                      before = mr_tree_get_int(point, "free", fill->free);

        if (mr_tree_size(point) == 0)
                set_point(point, now, fill->free, 0);
        if (elapsed < window_ms(cluster, window))
                return 0;
        if (window == FILL_SECONDS && fill->free > before &&
            mr_tree_get_int(point, "growth", 0) > 0)
                set_point(mr_tree_need_map(samples, "low"), now, before,
                          mr_tree_get_int(point, "growth", 0));
        set_point(point, now, fill->free,
                  (int64_t) ((double) (before - fill->free) * 1000 / (double) elapsed));
        return elapsed;
}

size_t fill_fastest(const MrTree *by_topic) {
        size_t best = 0;

        MR_TREE_EACH (growth, by_topic)
                if (mr_tree_int(growth, 0) > mr_tree_int(mr_tree_at(by_topic, best), 0))
                        best = growth_at;
        return best;
}

static const char *fastest_text(MrArena *arena, MrTree *growths) {
        const char *text = NULL;

        for (int n = 0; n < TOPICS_NAMED && mr_tree_size(growths) > 0; n++) {
                const size_t best = fill_fastest(growths);
                text = mr_arena_strf(arena, "%s%s%s", text ?: "", text ? ", " : "",
                                     mr_tree_key(growths, best));
                mr_tree_remove_at(growths, best);
        }
        return text;
}

/* Maps each topic on a volume to {own, whole, n}: its bytes there, the bytes of the largest
 * replicas of the same partitions, and their number. Only producers raise `whole`. */
static MrTree *sum_topics(const KafkaCluster *cluster, const MrTree *topics) {
        const MrTree *largest = view_tree(cluster->raw_view->topic_bytes, "largest");
        MrTree *sums = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(topics); i++) {
                const MrTree *sizes = mr_tree_at(topics, i),
                             *others = mr_tree_get(largest, mr_tree_key(topics, i));
                MrTree *sum = mr_tree_need_map(sums, mr_tree_key(topics, i));
                uint64_t own = 0, whole = 0;
                for (size_t j = 0; j < mr_tree_size(sizes); j++) {
                        own += (uint64_t) mr_tree_int(mr_tree_at(sizes, j), 0);
                        whole += (uint64_t) mr_tree_get_int(others, mr_tree_key(sizes, j), 0);
                }
                mr_tree_set_int(sum, "own", (int64_t) (own & INT64_MAX));
                mr_tree_set_int(sum, "whole", (int64_t) (whole & INT64_MAX));
                mr_tree_set_int(sum, "n", (int64_t) mr_tree_size(sizes));
        }
        return sums;
}

static int64_t rise_of(const MrTree *before, const MrTree *now, const char *key) {
        return mr_tree_get_int(now, key, 0) - mr_tree_get_int(before, key, 0);
}

/* `topics` is NULL if the probe did not ask. A new replica raises `whole` by all that it will copy,
 * so a topic whose replicas have changed counts as copied for one sample. */
static void compare_topics(const KafkaCluster *cluster, const MrTree *topics, int64_t elapsed_ms,
                           MrTree *samples) {
        _cleanup_(mr_tree_freep) MrTree *growths = mr_tree_new_map(),
                                        *sums = sum_topics(cluster, topics);
        const MrTree *last = mr_tree_get(samples, "sizes");
        double written = 0, copied = 0;

        for (size_t i = 0; last && i < mr_tree_size(sums); i++) {
                const MrTree *now = mr_tree_at(sums, i),
                             *before = mr_tree_get(last, mr_tree_key(sums, i));
                const int64_t own = MAX(rise_of(before, now, "own"), 0),
                              whole = MAX(rise_of(before, now, "whole"), 0),
                              bytes = rise_of(before, now, "n") == 0 ? MIN(own, whole) : 0;
                if (bytes > 0)
                        mr_tree_set_int(growths, mr_tree_key(sums, i),
                                        (int64_t) ((double) bytes * 1000 / (double) elapsed_ms));
                written += (double) bytes;
                copied += (double) (own - bytes);
        }
        mr_tree_set_int(samples, "written", (int64_t) (written * 1000 / (double) elapsed_ms));
        mr_tree_set_int(samples, "copied", (int64_t) (copied * 1000 / (double) elapsed_ms));
        mr_tree_set(samples, "byTopic", mr_tree_copy(growths));
        mr_tree_set_string(samples, "topics", fastest_text(cluster->arena, growths));
        mr_tree_remove(samples, "sizes");
        if (topics)
                mr_tree_set(samples, "sizes", TAKE(sums));
}

static void take_sample(const KafkaCluster *cluster, const Fill *fill, const MrTree *topics,
                        MrTree *samples) {
        mr_tree_set_int(samples, "size", fill->size);
        for (FillWindow window = 0; window < _FILL_WINDOW_MAX; window++) {
                const int64_t elapsed_ms = advance(cluster, fill, window, samples);
                if (window == FILL_SECONDS && elapsed_ms > 0)
                        compare_topics(cluster, topics, elapsed_ms, samples);
        }
}

/* A low point says nothing about much faster writes, as after producers have got their speed back.
 */
static void read_samples(const KafkaCluster *cluster, const MrTree *samples, Fill *fill) {
        const MrTree *low = mr_tree_get(samples, "low");

        for (FillWindow window = 0; window < _FILL_WINDOW_MAX; window++)
                fill->growth[window] =
                        mr_tree_get_int(mr_tree_get(samples, window_keys[window]), "growth", 0);
        fill->written = mr_tree_get_int(samples, "written", 0);
        fill->copied = mr_tree_get_int(samples, "copied", 0);
        fill->growth[FILL_SECONDS] -= fill->copied;
        fill->topics = mr_arena_strdup(cluster->arena, mr_tree_get_string(samples, "topics"));
        fill->by_topic = mr_tree_get(samples, "byTopic");
        fill->is_steady =
                low &&
                mr_watch(cluster->facts).now_ms - mr_tree_get_int(low, "at", 0) < RETENTION_MS &&
                fill->free > mr_tree_get_int(low, "free", 0) / 2 &&
                fill->growth[FILL_SECONDS] / 3 < mr_tree_get_int(low, "growth", 0);
}

static const SeenSpace *space_of(const KafkaCluster *cluster, const KafkaNode *node, size_t i) {
        const SeenSpaces all = MR_GET(cluster->raw_view->space, ID_KEY(node->id));

        MR_EACH (space, all.paths)
                if (space->free.is_known &&
                    (node->storage->type != STORAGE_JBOD ||
                     volume_of_path(node, space->key) == storage_volume_at(node->storage, i)->id))
                        return space;
        return NULL;
}

/* The kubelet evicts a pod whose ephemeral volume exceeds its limit, but Kafka reports the whole
 * file system. 0: there is no such limit. */
static int64_t limit_of(const KafkaCluster *cluster, const KafkaNode *node, size_t i) {
        const Storage *volume = storage_volume_at(node->storage, i);

        return volume->type == STORAGE_EPHEMERAL && mr_environment(cluster->facts)->has_services
                       ? (int64_t) MIN(volume->size_limit, INT64_MAX)
                       : 0;
}

static int64_t room_within(int64_t limit, const MrTree *topics) {
        for (size_t i = 0; i < mr_tree_size(topics); i++)
                for (size_t j = 0; j < mr_tree_size(mr_tree_at(topics, i)); j++)
                        limit -= MIN(MAX(mr_tree_int(mr_tree_at(mr_tree_at(topics, i), j), 0), 0),
                                     limit);
        return limit;
}

static Fill fill_at(const KafkaCluster *cluster, const KafkaNode *node, size_t i) {
        const MrWatch watch = mr_watch(cluster->facts);
        const SeenSpace *space = space_of(cluster, node, i);
        const MrTree *topics =
                space ? mr_tree_get(view_tree(cluster->raw_view->topic_bytes, ID_KEY(node->id)),
                                    space->key)
                      : NULL;
        Fill fill = {node, kafka_claim(cluster, node, i), .limit = limit_of(cluster, node, i)};

        fill.fact = mr_claim_fact(cluster->facts, fill.claim);
        if (!space || (fill.limit > 0 && !topics))
                return fill;
        fill.is_seen = true;
        fill.size = mr_number_or(space->size, 0);
        fill.free = space->free.value;
        if (fill.limit > 0) {
                fill.size = MIN(fill.size, fill.limit);
                fill.free = MIN(fill.free, room_within(fill.limit, topics));
        }
        MrTree *all = mr_tree_need_map(mr_parts_watch(cluster->parts), VOLUMES),
               *samples = mr_tree_get(all, fill.claim);
        if (!samples) {
                const MrTree *last = mr_tree_get(mr_tree_get(watch.last, VOLUMES), fill.claim);
                /* An enlarged volume gets new samples. On ZFS, the size always varies a little.
                 */
                if (mr_tree_get_int(last, "size", 0) < fill.size - fill.size / 10)
                        last = NULL;
                samples =
                        mr_tree_set(all, fill.claim, last ? mr_tree_copy(last) : mr_tree_new_map());
                if (watch.view_ms > 0)
                        take_sample(cluster, &fill, topics, samples);
        }
        read_samples(cluster, samples, &fill);
        return fill;
}

Fills fills_of(const KafkaCluster *cluster) {
        Fills fills = {};
        size_t n = 0;

        for (size_t i = 0; i < cluster->n_nodes; i++)
                n += storage_volumes(cluster->nodes[i].storage);
        Fill *items = mr_arena_new_array(cluster->arena, Fill, n);
        for (const KafkaNode *node = cluster->nodes;
             node && node < cluster->nodes + cluster->n_nodes; node++)
                for (size_t i = 0; node->is_broker && i < storage_volumes(node->storage); i++)
                        items[fills.n++] = fill_at(cluster, node, i);
        fills.items = items;
        return fills;
}

int64_t fill_left_sec(const Fill *fill, FillWindow window) {
        return fill->growth[window] > 0 ? fill->free / fill->growth[window] : INT64_MAX;
}

bool fill_is_low(const Fill *fill) {
        return fill->free < fill->size / 4;
}

bool fill_is_lost(const Fill *fill) {
        return !fill->is_seen && mr_space_fill(fill->fact.space) >= MR_FILL_TIGHT;
}

/* --- warnings */

/* A burst that has ended must not keep a warning for a whole long window. */
static const char *time_left_text(const Fill *fill) {
        if (fill_left_sec(fill, FILL_MINUTE) < 600 && !fill->is_steady)
                return "ten minutes";
        if (fill_left_sec(fill, FILL_TEN_MINUTES) < 7200)
                return "two hours";
        return fill_left_sec(fill, FILL_HOUR) < 86400 &&
                               fill_left_sec(fill, FILL_TEN_MINUTES) / 4 < 86400
                       ? "a day"
                       : NULL;
}

static void warn(const KafkaCluster *cluster, const Fill *fill) {
        if (mr_fill(fill->size, fill->free) >= MR_FILL_NEARLY_FULL)
                mr_parts_warn(cluster->parts, "DiskFull",
                              "the disk of %s is nearly full, and a node exits when it cannot "
                              "write: raise the size of its storage, or lower the retention of "
                              "topics",
                              fill->claim);
        else if (time_left_text(fill))
                mr_parts_warn(cluster->parts, "DiskFilling",
                              "the disk of %s is full within %s at the current rate, and a node "
                              "exits when it cannot write: raise the size of its storage, or lower "
                              "the retention of topics",
                              fill->claim, time_left_text(fill));
}

void fills_watch(const KafkaCluster *cluster, MrDesired *out) {
        const Fills fills = fills_of(cluster);
        int64_t probe_sec = are_slowed(cluster) ? PROBE_SEC_MIN : INT32_MAX;
        bool is_close = false, needs_topics = are_slowed(cluster);

        MR_EACH (fill, fills) {
                needs_topics |= fill->limit > 0;
                if (!fill->is_seen)
                        continue;
                is_close |= fill->free / CLOSE_SEC < fill->growth[FILL_SECONDS] + fill->copied &&
                            !fill->is_steady;
                probe_sec = MIN(probe_sec, MAX(fill->free / FAST_WRITES, PROBE_SEC_MIN));
                /* A host watches its disks itself, also those of other nodes. */
                if (mr_environment(cluster->facts)->has_services)
                        warn(cluster, fill);
        }
        if (is_close || needs_topics)
                mr_strings_add(cluster->arena, &kafka_probe(out)->also, "topic_bytes");
        if (is_close || are_slowed(cluster))
                writers_ask(cluster, out);
        mr_tree_set_int(mr_parts_watch(cluster->parts), MR_WATCH_PROBE_KEY,
                        is_close && !are_slowed(cluster) ? CLOSE_PROBE_SEC : probe_sec);
}
