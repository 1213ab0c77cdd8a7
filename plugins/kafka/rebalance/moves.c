#include "moves.h"

#include "cordon.h"
#include "demotion.h"
#include "disks.h"
#include "elections.h"
#include "factor.h"
#include "imbalance.h"
#include "limits.h"
#include "lowered.h"
#include "plugins/kafka/cluster/relocation.h"
#include "plugins/kafka/health/faults.h"
#include "plugins/kafka/health/probe.h"
#include "plugins/kafka/health/starts.h"
#include "scale-down.h"
#include "scale-up.h"

#define NAMED_MAX 10

/* The most urgent comes first. */
static const Purpose *const purposes[] = {
        &relocation_purpose,   &demotion_purpose, &factor_purpose,  &scale_down_purpose,
        &disk_removal_purpose, &scale_up_purpose, &request_purpose, &imbalance_purpose,
};

#define N_PURPOSES MR_ELEMENTS(purposes)

/* --- for purposes */

bool moves_is_target(const KafkaCluster *cluster, int64_t id) {
        for (const KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes;
             node++)
                if (node->id == id)
                        return node->is_broker && !node->kept_because && !node->sheds_broker_role;
        return false;
}

Rebalance moves_input(const Mover *mover, Replicas leaving) {
        const KafkaCluster *cluster = mover->cluster;
        RebalanceBroker *brokers =
                mr_arena_new_array(cluster->arena, RebalanceBroker, cluster->n_nodes);
        Replicas demoted = demotion_brokers(cluster);

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                brokers[i] = layout_broker(cluster, &mover->layout, &cluster->nodes[i]);
                brokers[i].is_demoted = replicas_have(demoted, brokers[i].id);
                brokers[i].leaves = replicas_have(leaving, brokers[i].id);
                brokers[i].is_refused = cordon_refuses(cluster, brokers[i].id);
                brokers[i].is_closed |=
                        brokers[i].is_refused || !moves_is_target(cluster, brokers[i].id);
        }
        return (Rebalance){brokers, cluster->n_nodes, mover->layout.partitions, mover->layout.n};
}

const char *moves_obstacle(const Mover *mover) {
        return moves_lack(&(Rebalance){.partitions = mover->layout.partitions,
                                       .n_partitions = mover->layout.n},
                          mover->cluster->arena);
}

static bool has_lack(const RebalancePartition *partition, RebalanceLack lack) {
        return partition->lack == lack;
}

static bool is_weakened(const RebalancePartition *partition, RebalanceLack lack _unused_) {
        return partition->is_weakened;
}

/* The topics with such a partition, or NULL. */
static const char *name_topics(const Rebalance *planned,
                               bool (*is_named)(const RebalancePartition *, RebalanceLack),
                               RebalanceLack lack, MrArena *arena) {
        _cleanup_buf_ MrBuf topics = {};
        const char *last = NULL;

        for (size_t i = 0, n = 0; i < planned->n_partitions && n <= NAMED_MAX; i++) {
                const RebalancePartition *partition = &planned->partitions[i];
                if (!is_named(partition, lack) || mr_streq(partition->topic, last))
                        continue;
                if (n++ == NAMED_MAX)
                        mr_buf_puts(&topics, " and other topics");
                else
                        mr_buf_printf(&topics, "%s%s", last ? ", " : "", partition->topic);
                last = partition->topic;
        }
        return last ? mr_arena_strdup(arena, mr_buf_text(&topics)) : NULL;
}

const char *moves_lack(const Rebalance *planned, MrArena *arena) {
        static const char *const texts[][2] = {
                [REBALANCE_LACKS_BROKERS] = {"too few brokers", "lower the replication factor"},
                [REBALANCE_LACKS_RACKS] = {"too few racks", "move them by hand"},
                [REBALANCE_LACKS_SPACE] = {"too little disk space", "enlarge the disks"},
        };

        for (RebalanceLack lack = REBALANCE_LACKS_BROKERS; lack < MR_ELEMENTS(texts); lack++) {
                const char *topics = name_topics(planned, has_lack, lack, arena);
                if (topics)
                        return mr_arena_strf(
                                arena,
                                "%s would remain for the replicas of %s; %s, or keep more brokers",
                                texts[lack][0], topics, texts[lack][1]);
        }
        return NULL;
}

const char *moves_weakness(const Rebalance *planned, MrArena *arena) {
        const char *topics = name_topics(planned, is_weakened, REBALANCE_LACKS_NOTHING, arena);

        return topics ? mr_arena_strf(arena,
                                      "the brokers that stay are uneven over the racks, so the "
                                      "loss of a rack will take more replicas of %s than now; keep "
                                      "as many brokers in each rack",
                                      topics)
                      : NULL;
}

/* --- between batches */

/* It also sets `lags`. A demotion copies nothing, and its brokers may be too slow to answer. */
static const char *find_unready(Mover *mover, const MrHealth *health, bool demotes) {
        const KafkaCluster *cluster = mover->cluster;
        const Replicas demoted = demotes ? demotion_brokers(cluster) : (Replicas){};

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                /* A controller that leaves is unready once it has lost its vote. */
                if (node->leaves || batch_is_lost(mover, node) || replicas_have(demoted, node->id))
                        continue;
                /* A broker with a failed disk does not become ready. It gets no replicas, and no
                 * partition moves that would wait for it. */
                if (faults_is_offline(cluster, node, -1))
                        continue;
                if (!starts_is_working(cluster, health, i))
                        return mr_arena_strf(cluster->arena, "%s is not ready", node->name);
                mover->lags |= !kafka_is_ready(cluster, node->name);
                if (node->is_broker && !demotes && !MR_FIND(cluster->view->disks, ID_KEY(node->id)))
                        return mr_arena_strf(cluster->arena, "%s does not report its disks",
                                             node->name);
        }
        return NULL;
}

static bool is_current(const Mover *mover, const Purpose *purpose) {
        return mr_streq(mover->record->purpose, purpose->name);
}

static void count_bytes(const Purpose *purpose, const Job *job) {
        MrProcedure *procedure = job->mover->procedure;
        int64_t moved = mr_number_or(job->mover->record->moved, 0);

        procedure->bytes_done =
                is_current(job->mover, purpose) && moved > 0 && moved < INT64_MAX / 2 ? moved : 0;
        procedure->bytes_left = purpose->bytes_left(job);
}

/* Returns what the purpose waits for, or NULL if the record has changed. */
static const char *try_purpose(const Purpose *purpose, Job *job) {
        const ClusterView *view = job->cluster->view;
        _cleanup_(mr_tree_freep) MrTree *before = moves_record_tree(job->mover->record);
        Mover *mover = job->mover;
        const char *unready =
                purpose == &demotion_purpose ? mover->unready_to_demote : mover->unready;

        if (unready)
                return unready;
        if (view->reassignments.n > 0)
                return mr_arena_strf(job->cluster->arena, "another reassignment of %s ends first",
                                     view->reassignments.items[0].key);
        mover->rate = 0;
        mover->moves_per_broker = 0;
        job->obstacle = purpose->plan(job);
        _cleanup_(mr_tree_freep) MrTree *after = moves_record_tree(mover->record);
        if (job->obstacle || !mr_tree_equal(before, after))
                return job->obstacle;
        if (job->waits)
                return job->waits;
        const char *waits =
                mr_work_pause(&moves_work, job->cluster->resource) ?: batch_begin(mover);
        if (!waits && !is_current(mover, purpose)) {
                mover->record->purpose = purpose->name;
                mover->record->moved = (MrNumber){};
        }
        return waits;
}

static const char *begin_batch(MrRun *run) {
        Mover *mover = run->own;
        Job *jobs = mover->jobs;
        MrProcedure *procedure = mover->procedure;
        const char *waits = "";

        if (!lowered_restore(mover)) {
                procedure->activity = "restoring min.insync.replicas after a move";
                return MR_RUN_BUSY;
        }
        procedure->is_blocked = true;
        for (size_t i = 0; waits && i < N_PURPOSES; i++) {
                if (!jobs[i].is_wanted)
                        continue;
                /* The layout has the plan of another purpose. */
                if (*waits)
                        (void) layout_read(mover->cluster, &mover->layout);
                waits = try_purpose(purposes[i], &jobs[i]);
                if (waits && !procedure->is_blocked)
                        continue;
                count_bytes(purposes[i], &jobs[i]);
                procedure->is_blocked = jobs[i].obstacle;
                procedure->activity =
                        waits ? mr_arena_strf(mover->cluster->arena, "the %s waits: %s",
                                              purposes[i]->name, waits)
                              : "moving partitions";
        }
        return MR_RUN_BUSY;
}

/* --- the procedure */

/* A partition that only gains replicas lists them from the start of its move. */
static bool is_unfinished(const Mover *mover, Move move) {
        return move.partition && (!replicas_equal(move.partition->replicas, move.to) ||
                                  view_reassignment(mover->cluster->view, move.partition->topic,
                                                    move.partition->index));
}

static bool keeps_batch(const Purpose *purpose, const Job *job) {
        for (size_t i = 0; i < batch_size(job->mover); i++) {
                Move move = batch_move(job->mover, i);
                if (is_unfinished(job->mover, move) && !purpose->keeps(job, move))
                        return false;
        }
        return disk_batch_keeps(job->mover, job->is_wanted);
}

static const char *(*const stages[])(MrRun *run) = {
        [BATCH_PLANNING] = begin_batch, [BATCH_THROTTLING] = batch_throttle,
        [BATCH_MOVING] = batch_follow,  [BATCH_CANCELLING] = batch_cancel,
        [BATCH_CLEANING] = batch_clean,
};

static const MrDriver driver = {&moves_work, stages};

/* A batch also turns back when its purpose no longer wants it, and when it cannot succeed. */
static void judge_batch(Mover *mover) {
        size_t phase = mover->procedure->phase;
        bool is_kept = false;

        mover->procedure->activity = "moving partitions";
        for (size_t i = 0; i < N_PURPOSES; i++)
                if (mover->jobs[i].has_batch) {
                        count_bytes(purposes[i], &mover->jobs[i]);
                        is_kept = keeps_batch(purposes[i], &mover->jobs[i]);
                }
        mover->elects = phase == BATCH_CLEANING && elections_end_batch(mover);
        batch_count(mover);
        if (moves_work.stages[phase].back != phase)
                mover->run.undoes = mover->run.undoes || !is_kept || batch_fails(mover);
}

static void advance(Mover *mover) {
        MrProcedure *procedure = mover->procedure;

        /* The view of an earlier preview may have the partitions, but not the volumes. */
        if (!mover->layout.partitions ||
            (mover->cluster->needs_log_dirs && !mover->cluster->view->log_dirs.items)) {
                procedure->activity = "reading the sizes of partitions";
                procedure->lacks_view = !mover->cluster->view->error;
                return;
        }
        if (procedure->phase != BATCH_PLANNING)
                judge_batch(mover);
        (void) mr_run_stage(&mover->run);
}

/* Returns why it may not begin, or NULL. */
static const char *begin_or_end(Mover *mover, bool is_wanted) {
        MrProcedure *procedure = mover->procedure;

        if (procedure->kind == &moves_work.kind) {
                if (procedure->phase == BATCH_PLANNING && !is_wanted && !lowered_remain(mover))
                        mr_run_enter(&mover->run, MR_STAGE_END);
                return NULL;
        }
        const char *obstacle = is_wanted ? mr_run_obstacle(&mover->run) : NULL;
        if (is_wanted && !obstacle && !procedure->kind && !procedure->foreign &&
            !mover->cluster->view->error)
                mr_run_enter(&mover->run, BATCH_PLANNING);
        return obstacle;
}

static void open_notes(const Purpose *purpose, Job *job, const char *obstacle) {
        MrProcedure *procedure = job->mover->procedure;

        if (job->is_wanted && obstacle)
                mr_parts_warn(job->mover->parts, "ProcedureWaits", "the %s waits: %s",
                              purpose->name, obstacle);
        if (procedure->kind != &moves_work.kind)
                job->is_wanted = false;
        else if (job->is_wanted)
                (void) MR_NEED(job->cluster->arena, job->mover->record->notes, purpose->name);
        else
                MR_DROP(job->mover->record->notes, purpose->name);
}

static void note_unready(Mover *mover, const MrHealth *health, bool has_batch) {
        const char *cordon = cordon_unlifted(mover->cluster);
        const bool demotes = has_batch && is_current(mover, &demotion_purpose);

        mover->unready_to_demote = find_unready(mover, health, true) ?: cordon;
        mover->unready = find_unready(mover, health, demotes) ?: cordon;
}

void moves_desire(const KafkaCluster *cluster, MrDesired *out) {
        MrProcedure *procedure = &out->procedure;
        MovesRecord record = {};
        Job jobs[N_PURPOSES];
        Mover mover = {cluster, procedure, out->parts, &record, .jobs = jobs};
        bool is_wanted = false;

        if (cluster->resource->is_deleted || kafka_has_effect(cluster, KAFKA_FROZEN))
                return;
        if (cluster->is_adopting)
                return elections_desire(&mover, out);
        mover.run = mr_run_make(&driver, cluster->resource, cluster->facts, out->parts, procedure,
                                &mover);
        limits_warn(cluster, out->parts);
        /* A procedure of another kind may have the record, or have just ended. */
        if (!procedure->data)
                *procedure = mr_procedure_read(&moves_work.kind, cluster->resource, cluster->facts,
                                               out->parts);
        if (procedure->kind == &moves_work.kind)
                record = moves_record_read(procedure->data, cluster->arena);
        bool has_layout = layout_read(cluster, &mover.layout);
        for (size_t i = 0; i < N_PURPOSES; i++) {
                jobs[i] = (Job){cluster, &mover, out};
                jobs[i].has_batch = procedure->kind == &moves_work.kind &&
                                    procedure->phase != BATCH_PLANNING &&
                                    is_current(&mover, purposes[i]);
                jobs[i].is_wanted = purposes[i]->wants(&jobs[i]);
                /* Only that purpose knows the brokers of the other side. */
                if (jobs[i].is_wanted && relocation_work(cluster) &&
                    purposes[i] != &relocation_purpose) {
                        jobs[i].is_wanted = false;
                        mr_waitf(out->parts, (MrWait){MR_GATE_SPEC, .reason = "ProcedureWaits"},
                                 "the %s waits: %s", purposes[i]->name,
                                 relocation_work(cluster)->reason);
                }
                if (jobs[i].is_wanted && mover.run.undoes) {
                        jobs[i].is_wanted = false;
                        mr_waitf(out->parts, (MrWait){MR_GATE_SPEC, .reason = "ProcedureWaits"},
                                 "the %s is cancelled; to continue, run "
                                 "'millctl procedure resume'",
                                 purposes[i]->name);
                }
                is_wanted |= jobs[i].is_wanted;
        }
        if (has_layout)
                note_unready(&mover, &out->health, procedure->phase != BATCH_PLANNING);
        const char *obstacle = begin_or_end(&mover, is_wanted);
        for (size_t i = 0; i < N_PURPOSES; i++)
                open_notes(purposes[i], &jobs[i], obstacle);
        /* Notes move while others are added. */
        for (size_t i = 0; i < N_PURPOSES; i++)
                jobs[i].notes = jobs[i].is_wanted ? MR_FIND(record.notes, purposes[i]->name) : NULL;
        if (procedure->kind == &moves_work.kind) {
                mr_strings_add(cluster->arena, &kafka_probe(out)->also, "replicas");
                advance(&mover);
                if (has_layout && procedure->phase == BATCH_CANCELLING)
                        disk_batch_note_cancel(&mover, out->status);
        }
        elections_desire(&mover, out);
        for (size_t i = 0; i < N_PURPOSES; i++)
                if (purposes[i]->report)
                        purposes[i]->report(&jobs[i]);
        auto_report_state(cluster, out);
        if (procedure->kind == &moves_work.kind)
                procedure->data = mr_parts_own(out->parts, moves_record_tree(&record));
}
