#include "batch.h"

#include <inttypes.h>

#include "cordon.h"
#include "disks.h"
#include "limits.h"
#include "lowered.h"
#include "plugins/kafka/cluster/entity.h"
#include "proposal.h"
#include "room.h"
#include "throttle.h"

/* The record holds a whole batch, and a restart waits for its end. A broker sends or receives five
 * large replicas in a batch, or 25 small ones. */
#define MOVES_MAX 100
#define BROKER_COST_MAX 25
#define LARGE_COST 5
#define LARGE_BYTES (INT64_C(16) << 20)
/* Leaders of this topic coordinate consumer groups. It moves last, and its replicas count as large.
 */
#define OFFSETS_TOPIC "__consumer_offsets"
/* A broker's copy of the metadata can lag for many seconds. A throttle that no view has shown yet
 * may still appear, so its absence counts only after a longer time. */
#define UNSEEN_SEC 60
#define SETTLE_SEC 2
#define RESTART_SEC 120
#define REORDER_SEC 30

static int64_t phase_sec(const Mover *mover) {
        return mr_facts_now(mover->cluster->facts) - mover->procedure->since;
}

bool batch_empties(const Mover *mover, const KafkaNode *node) {
        for (size_t i = 0; i < mover->emptied.n; i++)
                if (mover->emptied.items[i] == node->id)
                        return true;
        return node->kept_because;
}

bool batch_is_lost(const Mover *mover, const KafkaNode *node) {
        const KafkaCluster *cluster = mover->cluster;
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        return batch_empties(mover, node) && fact && fact->state != MR_NODE_RUNNING &&
               !view_lists_broker(cluster->view, node->id) &&
               (fact->restarts > 0 || mr_facts_now(cluster->facts) - fact->since > RESTART_SEC);
}

/* All steps of a phase have the same reason, so that a plan shows them as one line. */
static const char *reason_of(const Mover *mover) {
        static const char *const verbs[] = {
                [BATCH_THROTTLING] = "throttle",
                [BATCH_MOVING] = "carry out",
                [BATCH_CANCELLING] = "cancel",
                [BATCH_CLEANING] = "clean up after",
        };
        size_t phase = mover->procedure->phase,
               n = batch_size(mover) + mover->record->batch.disks.n;

        if (n == 0 || phase == BATCH_PLANNING)
                return NULL;
        return mr_arena_strf(mover->cluster->arena, "%s the move of %zu partition%s%s",
                             verbs[phase], n, n == 1 ? "" : "s",
                             batch_is_of_disks(mover) ? " between volumes" : "");
}

void batch_write(const Mover *mover, const char *scope, const char *key, const char *seen,
                 const char *value) {
        MrEntity entity =
                kafka_setting_entity((KafkaSetting){scope, key, value}, seen, mover->parts);

        entity.is_of_procedure = true;
        entity.reason = reason_of(mover);
        mr_parts_add(mover->parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
}

/* --- the record */

static Ids ids_of(Replicas replicas, MrArena *arena) {
        Ids ids = {.items = mr_arena_new_array(arena, MrNumber, replicas.n + 1)};

        for (; ids.n < replicas.n; ids.n++)
                ids.items[ids.n] = mr_number(replicas.ids[ids.n]);
        return ids;
}

size_t batch_size(const Mover *mover) {
        return mover->record->batch.moves.n;
}

Move batch_move(const Mover *mover, size_t i) {
        const MoveRecord *entry = &mover->record->batch.moves.items[i];
        MrArena *arena = mover->cluster->arena;

        return (Move){layout_find(&mover->layout, entry->topic, mr_number_or(entry->partition, -1)),
                      replicas_of(entry->from, arena), replicas_of(entry->to, arena),
                      entry->volumes};
}

/* --- choosing a batch */

/* A move needs a leader to copy from, and ends only when all its targets are in sync. NULL: it can
 * begin and end. */
static const char *why_stuck(const Mover *mover, const RebalancePartition *partition, Replicas to) {
        const PartitionState *state = layout_state(&mover->layout, partition);
        bool can_end = state->has_leader;

        for (size_t i = 0; i < to.n; i++) {
                if (cordon_refuses(mover->cluster, to.ids[i]))
                        return "would be on a cordoned broker, and Kafka refuses such a move";
                can_end &= !replicas_have(partition->replicas, to.ids[i]) ||
                           replicas_have(state->in_sync, to.ids[i]);
        }
        return can_end ? NULL : "has no leader, or a replica is out of sync";
}

/* Adds to the cost of the brokers that are only in `these`. Returns their highest cost. */
static int64_t charge(MrTree *costs, Replicas these, Replicas others, int64_t cost) {
        int64_t highest = 0;

        for (size_t i = 0; i < these.n; i++) {
                if (replicas_have(others, these.ids[i]))
                        continue;
                _cleanup_free_ char *id = mr_strf("%" PRId32, these.ids[i]);
                int64_t sum = mr_tree_get_int(costs, id, 0) + cost;
                mr_tree_set_int(costs, id, sum);
                highest = sum > highest ? sum : highest;
        }
        return highest;
}

/* What the batch asks of each broker so far. */
typedef struct Load {
        MrTree *costs, *sent, *received, *due;
        int64_t bytes_max;
} Load;

/* The first copy of a broker may have any size. */
static bool fits(const Load *load, int64_t bytes, int64_t more) {
        return bytes == 0 || more == 0 || bytes + more <= load->bytes_max;
}

static void add_if_room(Mover *mover, const RebalancePartition *partition, const Load *load) {
        MrTree *costs = load->costs;
        int64_t cost = partition->bytes >= LARGE_BYTES || mr_streq(partition->topic, OFFSETS_TOPIC)
                               ? LARGE_COST
                               : 1;
        Replicas from = partition->replicas, to = partition->target;
        int64_t most = mover->moves_per_broker > 0 ? mover->moves_per_broker * LARGE_COST
                                                   : BROKER_COST_MAX;
        MoveRecord entry = {partition->topic, mr_number(partition->index)};
        MrArena *arena = mover->cluster->arena;
        const char *leader = ID_KEY(layout_state(&mover->layout, partition)->leader);
        int64_t sent = mr_tree_get_int(load->sent, leader, 0),
                sends = partition->bytes * replicas_added(from, to);

        if (charge(costs, from, to, 0) + cost > most || charge(costs, to, from, 0) + cost > most ||
            !fits(load, sent, sends) ||
            !fits(load, charge(load->received, to, from, 0), partition->bytes) ||
            !room_reserve(mover, (Move){partition, from, to}, load->due, &entry))
                return;
        mr_tree_set_int(load->sent, leader, sent + sends);
        (void) charge(load->received, to, from, partition->bytes);
        (void) charge(costs, from, to, cost);
        (void) charge(costs, to, from, cost);
        entry.from = ids_of(from, arena);
        entry.to = ids_of(to, arena);
        *MR_APPEND(arena, mover->record->batch.moves) = entry;
        throttle_record(mover, partition);
}

const char *batch_begin(Mover *mover) {
        _cleanup_(mr_tree_freep) MrTree *costs = mr_tree_new_map(), *due = mr_tree_new_map(),
                                        *sent = mr_tree_new_map(), *received = mr_tree_new_map();
        const Load load = {costs, sent, received, due, throttle_batch_bytes(mover)};
        _cleanup_(mr_tree_freep) MrTree *offline = lowered_offline(&mover->layout);
        const RebalancePartition *stuck = NULL;
        const char *because = NULL;
        bool has_moves = false;

        for (int of_offsets = 0; of_offsets < 2 && batch_size(mover) == 0; of_offsets++)
                for (size_t i = 0; i < mover->layout.n && batch_size(mover) < MOVES_MAX; i++) {
                        const RebalancePartition *partition = &mover->layout.partitions[i];
                        if (!partition->reason ||
                            mr_streq(partition->topic, OFFSETS_TOPIC) != of_offsets)
                                continue;
                        has_moves = true;
                        const char *why = why_stuck(mover, partition, partition->target);
                        if (!why && mr_tree_get(offline, partition->topic) &&
                            throttle_lowers(mover, partition, partition->target))
                                why = "needs a lower min.insync.replicas, and another partition of "
                                      "its topic has no leader";
                        if (why) {
                                stuck = partition;
                                because = why;
                        } else {
                                add_if_room(mover, partition, &load);
                        }
                }
        const char *left_out = batch_size(mover) == 0 ? disk_batch_record(mover) : NULL;
        if (batch_size(mover) > 0 || batch_is_of_disks(mover)) {
                throttle_adapt(mover);
                mr_run_enter(&mover->run, BATCH_THROTTLING);
                return NULL;
        }
        if (left_out)
                return left_out;
        if (has_moves && !stuck)
                return "the target brokers have too little disk space";
        return stuck ? mr_arena_strf(mover->cluster->arena, "%s-%" PRId32 " %s", stuck->topic,
                                     stuck->index, because)
                     : "no partition has to move";
}

/* --- the phases */

static const SeenPartition *reassignment_of(const Mover *mover,
                                            const RebalancePartition *partition) {
        return view_reassignment(mover->cluster->view, partition->topic, partition->index);
}

/* A reassignment with another target belongs to another client. */
static bool is_under_way(const Mover *mover, Move move) {
        const SeenPartition *seen = move.partition ? reassignment_of(mover, move.partition) : NULL;

        if (!seen)
                return false;
        Replicas all = replicas_of(seen->replicas, mover->cluster->arena),
                 removing = replicas_of(seen->removing, mover->cluster->arena);

        for (size_t i = 0; i < move.to.n; i++)
                if (!replicas_have(all, move.to.ids[i]) || replicas_have(removing, move.to.ids[i]))
                        return false;
        return all.n == move.to.n + removing.n;
}

/* A partition that has changed since the plan is left to the next one. */
static bool may_start(const Mover *mover, Move move) {
        return move.partition && !mover->unready && !replicas_equal(move.from, move.to) &&
               !reassignment_of(mover, move.partition) &&
               replicas_equal(move.partition->replicas, move.from) &&
               !why_stuck(mover, move.partition, move.to);
}

static const char *text_of(const Mover *mover, Replicas replicas) {

        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < replicas.n; i++)
                mr_buf_printf(&text, "%s%" PRId32, i > 0 ? "," : "", replicas.ids[i]);
        return mr_arena_strf(mover->cluster->arena, "[%s]", mr_buf_text(&text));
}

static void reassign(const Mover *mover, Move move, bool cancels) {
        if (!cancels)
                room_announce(mover, move);
        batch_write(mover,
                    mr_arena_strf(mover->cluster->arena, "reassignment/%s", move.partition->topic),
                    kafka_id_text(mover->cluster, move.partition->index),
                    text_of(mover, cancels ? move.to : move.from),
                    cancels ? NULL : text_of(mover, move.to));
}

const char *batch_throttle(MrRun *run) {
        Mover *mover = run->own;

        if (!throttle_set(mover))
                return MR_RUN_BUSY;
        mover->record->batch.is_seen = true;
        return NULL;
}

const char *batch_follow(MrRun *run) {
        Mover *mover = run->own;
        size_t n = disk_batch_follow(mover, false);

        for (size_t i = 0; i < batch_size(mover); i++) {
                Move move = batch_move(mover, i);
                if (may_start(mover, move))
                        reassign(mover, move, false);
                else if (!is_under_way(mover, move))
                        continue;
                n++;
        }
        if (n == 0)
                return NULL;
        throttle_adapt(mover);
        (void) throttle_set(mover);
        limits_watch(mover);
        const char *but = mover->unready ?: disk_batch_stall(mover);
        mover->procedure->activity =
                mr_arena_strf(mover->cluster->arena, "moving partitions %s%s%s",
                              limits_rate_text(mover), but ? ", but " : "", but ?: "");
        return MR_RUN_BUSY;
}

/* Cancelling deletes the new replicas, which may be the only ones with all records by now. */
static bool can_go_back(const Mover *mover, Move move) {
        const PartitionState *state = layout_state(&mover->layout, move.partition);
        int64_t minimum = mr_tree_get_int(mover->cluster->view->minimums, move.partition->topic, 1);
        size_t n = 0;

        for (size_t i = 0; i < move.from.n; i++)
                n += replicas_have(state->in_sync, move.from.ids[i]);
        return n > 0 && (n == state->in_sync.n || n == move.from.n || (int64_t) n >= minimum);
}

const char *batch_cancel(MrRun *run) {
        Mover *mover = run->own;
        size_t n = 0;

        mover->procedure->activity = "cancelling the moves of partitions";
        throttle_yield(mover);
        n += disk_batch_follow(mover, true);
        for (size_t i = 0; i < batch_size(mover); i++) {
                Move move = batch_move(mover, i);
                if (!is_under_way(mover, move))
                        continue;
                n++;
                if (can_go_back(mover, move))
                        reassign(mover, move, true);
                else
                        mover->procedure->activity = mr_arena_strf(
                                mover->cluster->arena,
                                "cancelling waits: too few former replicas of %s-%" PRId32
                                " are in sync",
                                move.partition->topic, move.partition->index);
        }
        return n == 0 ? NULL : MR_RUN_BUSY;
}

/* Whether Kafka lists the replicas as during the move, or as after its cancel. The target comes
 * first. The rest keeps its order with ZooKeeper, but KRaft sorts it by id. */
static bool is_listed_as(Move move, bool is_cancelled) {
        const Replicas now = move.partition->replicas;
        size_t n = 0;

        for (size_t i = 0; i < move.to.n; i++)
                if ((!is_cancelled || replicas_have(move.from, move.to.ids[i])) &&
                    (n == now.n || now.ids[n++] != move.to.ids[i]))
                        return false;
        return now.n == n + (size_t) replicas_added(move.to, move.from) &&
               replicas_added(now, move.from) == 0;
}

/* A cancel leaves the old replicas in the order of the target, so with another preferred leader.
 * Returns true if nothing is left to wait for, such as a view that lags or a cordon being lifted.
 */
static bool restore_order(const Mover *mover, Move move) {
        if (!move.partition || reassignment_of(mover, move.partition) ||
            replicas_added(move.from, move.to) == 0 ||
            replicas_equal(move.partition->replicas, move.from) ||
            replicas_equal(move.partition->replicas, move.to))
                return true;
        if (!is_listed_as(move, true))
                return !is_listed_as(move, false);
        if (!why_stuck(mover, move.partition, move.from))
                reassign(mover, (Move){move.partition, move.partition->replicas, move.from}, false);
        return false;
}

static bool restore_orders(const Mover *mover) {
        bool is_done = true;

        if (phase_sec(mover) < 0 || phase_sec(mover) >= REORDER_SEC)
                return true;
        for (size_t i = 0; i < batch_size(mover); i++)
                is_done &= restore_order(mover, batch_move(mover, i));
        return is_done;
}

const char *batch_clean(MrRun *run) {
        Mover *mover = run->own;
        MrProcedure *procedure = mover->procedure;
        int64_t sec = mover->record->batch.is_seen ? SETTLE_SEC : UNSEEN_SEC;
        bool is_ordered = restore_orders(mover);

        procedure->activity = is_ordered ? "removing the throttles of a batch"
                                         : "restoring the order of replicas after a cancel";
        /* The clock may have been set back. */
        if (!throttle_remove(mover) || mover->elects || !is_ordered ||
            (phase_sec(mover) >= 0 && phase_sec(mover) < sec))
                return MR_RUN_BUSY;
        mover->record->moved = mr_number(procedure->bytes_done);
        lowered_keep(mover);
        mover->record->batch = (BatchRecord){};
        return NULL;
}

void batch_count(const Mover *mover) {
        MrProcedure *procedure = mover->procedure;
        int64_t copied = disk_batch_count(mover);

        for (size_t i = 0; i < batch_size(mover); i++) {
                Move move = batch_move(mover, i);
                for (size_t k = 0; move.partition && k < move.partition->replicas.n; k++) {
                        int64_t bytes = layout_state(&mover->layout, move.partition)->sizes[k];
                        if (replicas_have(move.from, move.partition->replicas.ids[k]))
                                continue;
                        copied += bytes;
                        if (move.partition->replicas.n > move.to.n &&
                            procedure->bytes_left >= bytes)
                                procedure->bytes_left -= bytes;
                }
        }
        procedure->bytes_done += copied;
        if (procedure->phase == BATCH_MOVING && phase_sec(mover) > 0)
                procedure->bytes_per_sec = copied / phase_sec(mover);
}

bool batch_fails(Mover *mover) {
        return !room_suffices(mover) || (mover->procedure->phase == BATCH_THROTTLING &&
                                         (mover->unready || throttle_is_held(mover)));
}
