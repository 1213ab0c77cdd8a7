#include "imbalance.h"

#include <inttypes.h>
#include <string.h>

#include "internal/remedies.h"
#include "move-text.h"
#include "plugins/kafka/config/slowed.h"
#include "proposal.h"
#include "scale-up.h"
#include "sdk/quantity.h"
#include "sdk/verdict.h"

#define RESULT_KEY "imbalance"
#define MOVED_SEC (7 * MR_DAY_SEC)
/* About 8,000 partitions. The status must stay far below what an API server stores. */
#define MOVED_TEXT_MAX ((size_t) 128 * 1024)

/* --- when it may run */

/* A user empties a broker before its removal, and would not want it filled again. */
static const char *find_emptying(const KafkaCluster *cluster, const MrDesired *out) {
        for (const MrTaskReport *task = out->tasks; task; task = task->next) {
                const RebalanceSpec *spec = task->resource->spec;
                for (size_t i = 0; spec->mode == MODE_REMOVE_BROKERS && i < spec->brokers.n; i++)
                        if (moves_is_target(cluster, spec->brokers.items[i]))
                                return mr_arena_strf(cluster->arena,
                                                     "the KafkaRebalance %s keeps broker %" PRId64
                                                     " empty; remove one of them",
                                                     task->resource->name, spec->brokers.items[i]);
        }
        return NULL;
}

const char *imbalance_obstacle(const KafkaCluster *cluster, const MrDesired *out) {
        if (cluster_renewal_postponed(cluster->resource, cluster->facts))
                return "no window of spec.maintenanceTimeWindows is open";
        if (mr_work_request(&moves_work, cluster->resource) != MR_WORK_GO)
                return "moves are paused or cancelled; run 'millctl procedure resume'";
        return auto_template_lack(cluster, IMBALANCE_MODE) ?: find_emptying(cluster, out);
}

const char *imbalance_unhealthy(const KafkaCluster *cluster) {
        const MrTree *findings = mr_parts_findings(cluster->parts);

        if (mr_remedy_request(cluster->facts, SLOW_REMEDY))
                return "a disk is filling";
        for (size_t i = 0; i < mr_tree_size(findings); i++)
                if (mr_tree_get_int(mr_tree_at(findings, i), "verdict", 0) > MR_VERDICT_CHANGING)
                        return "the cluster is not healthy";
        return NULL;
}

const MrTree *imbalance_result(const KafkaCluster *cluster) {
        return mr_tree_get(mr_parts_watch(cluster->parts), RESULT_KEY);
}

/* Returns false, for wants(). */
static bool end_run(const Job *job, const char *outcome, bool counts) {
        MrTree *result = mr_tree_need_map(mr_parts_watch(job->cluster->parts), RESULT_KEY);

        mr_tree_set_string(result, IMBALANCE_OUTCOME, outcome);
        mr_tree_set_bool(result, "counts", counts);
        return false;
}

static const MrTree *stored(const KafkaCluster *cluster, const char *path) {
        return mr_tree_find(mr_resource_status(cluster->resource), path, false);
}

/* The record of a batch is in the same status as the request, so none begins before that is saved.
 */
static bool is_asked(const KafkaCluster *cluster) {
        const MrTree *request = mr_tree_get(
                mr_tree_get(stored(cluster, MR_REMEDIES_KEY), IMBALANCE_REMEDY), "request");

        return request && !mr_tree_get(request, IMBALANCE_OUTCOME) &&
               auto_has_mode(cluster, IMBALANCE_MODE);
}

/* All other purposes come first, and cancel its batch. A window that closes lets the batch end. */
static bool wants(Job *job) {
        const KafkaCluster *cluster = job->cluster;

        if (!is_asked(cluster))
                return false;
        for (const Job *other = job->mover->jobs; other < job; other++)
                if (other->is_wanted)
                        return end_run(job, "other moves came first", false);
        if (job->mover->procedure->request == MR_WORK_UNDO)
                return end_run(job, "an undo has cancelled it", false);
        if (job->has_batch)
                proposal_limit(job, auto_template(cluster, IMBALANCE_MODE));
        const char *obstacle = job->has_batch ? NULL : imbalance_obstacle(cluster, job->out);
        return !obstacle || end_run(job, obstacle, false);
}

/* --- what has moved before */

static void note_move(RebalancePartition *partition, Replicas from, Replicas to) {
        partition->shuns = from;
        partition->target = to;
}

/* Sets `shuns` in the layout, and `target` without a reason. */
static void read_moved(const Job *job) {
        const MrTree *moved = stored(job->cluster, AUTO_STATUS_KEY ".moved");
        FixedMove move;

        for (size_t i = 0; i < mr_tree_size(moved); i++)
                for (const char *text = mr_tree_string(mr_tree_at(moved, i)) ?: "";
                     move_text_read(&text, job->cluster->arena, &move);) {
                        RebalancePartition *partition = layout_find(
                                &job->mover->layout, mr_tree_key(moved, i), move.partition);
                        if (partition)
                                note_move(partition, move.from, move.to);
                }
}

/* The stored moves of partitions that still exist, and those of the batch. The caller frees it. */
static MrTree *moved_with_batch(const Job *job) {
        const Layout *layout = &job->mover->layout;
        MrTree *moved = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};
        size_t size = 0;

        read_moved(job);
        for (size_t i = 0; i < batch_size(job->mover); i++) {
                const Move move = batch_move(job->mover, i);
                if (move.partition && replicas_added(move.from, move.to) > 0)
                        note_move(&layout->partitions[move.partition - layout->partitions],
                                  move.from, move.to);
        }
        for (size_t i = 0; i < layout->n && size < MOVED_TEXT_MAX; i++) {
                const RebalancePartition *one = &layout->partitions[i];
                if (one->shuns.n > 0)
                        move_text_write((FixedMove){one->index, -1, one->shuns, one->target},
                                        &text);
                if (text.size == 0 || (i + 1 < layout->n && mr_streq(one->topic, one[1].topic)))
                        continue;
                mr_tree_set_string(moved, one->topic, mr_buf_text(&text));
                size += text.size + 2 * strlen(one->topic);
                mr_buf_done(&text);
        }
        return moved;
}

static void report_moved(const Job *job) {
        const int64_t now = mr_facts_now(job->cluster->facts),
                      at = mr_tree_int(stored(job->cluster, AUTO_STATUS_KEY ".movedAt"), 0);
        const MrTree *moved = stored(job->cluster, AUTO_STATUS_KEY ".moved");
        MrTree *status = mr_tree_need_map(job->out->status, AUTO_STATUS_KEY);

        if (job->has_batch && job->mover->layout.partitions) {
                mr_tree_set(status, "moved", moved_with_batch(job));
                mr_tree_set_int(status, "movedAt", job->mover->procedure->since);
        } else if (moved && at > now - MOVED_SEC) {
                mr_tree_set(status, "moved", mr_tree_copy(moved));
                mr_tree_set_int(status, "movedAt", at < now ? at : now);
        }
}

/* --- moving */

/* A new daemon plans again. The rest of a run that has begun need not be worth it by itself. */
static const char *plan(Job *job) {
        const KafkaCluster *cluster = job->cluster;
        const RebalanceSpec *template = auto_template(cluster, IMBALANCE_MODE);
        RebalanceSpec spec = template ? *template : (RebalanceSpec){};

        job->waits = imbalance_unhealthy(cluster);
        if (job->waits)
                return NULL;
        if (!job->notes->planned.is_known) {
                job->notes->planned = mr_number(mr_facts_now(cluster->facts));
                return NULL;
        }
        spec.mode = MODE_FULL;
        spec.balances_disks = false;
        spec.needs_gain = !mr_streq(job->mover->record->purpose, imbalance_purpose.name);
        read_moved(job);
        const MrTree *made = proposal_make(job, auto_plan_key(job, IMBALANCE_MODE), &spec);
        const char *obstacle = mr_tree_get_string(made, "obstacle");
        if (obstacle) {
                job->waits = obstacle;
                (void) end_run(job, obstacle, false);
        }
        if (!made || obstacle)
                return NULL;
        const Replay replay = proposal_replay(job, mr_tree_get(made, "proposal"), true);
        proposal_limit(job, template);
        if (replay.stale || replay.is_done)
                (void) end_run(job, replay.stale ?: "its moves are done", true);
        return NULL;
}

static bool keeps(const Job *job, Move move) {
        return job->is_wanted && proposal_keeps(job, move);
}

static int64_t bytes_left(const Job *job) {
        return proposal_bytes_left(job, mr_tree_get(mr_computed(job->cluster->facts,
                                                                auto_plan_key(job, IMBALANCE_MODE)),
                                                    "proposal"));
}

static void report(const Job *job) {
        if (!auto_has_mode(job->cluster, IMBALANCE_MODE))
                return;
        const char *lack = auto_template_lack(job->cluster, IMBALANCE_MODE);
        if (lack)
                mr_parts_warn(job->out->parts, "RebalanceTemplate", "%s", lack);
        if (job->has_batch || (is_asked(job->cluster) && !imbalance_result(job->cluster)))
                (void) auto_report_mode(job, IMBALANCE_MODE);
        report_moved(job);
}

const Purpose imbalance_purpose = {"automatic rebalance", wants, plan, keeps, bytes_left, report};
