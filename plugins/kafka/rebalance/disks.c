#include "disks.h"

#include <inttypes.h>

#include "plugins/kafka/health/faults.h"
#include "throttle.h"

/* A restart waits for the end of a batch, and Kafka copies to a disk one replica at a time. */
#define MOVES_MAX 100
#define BROKER_BYTES_MAX (INT64_C(4) << 30)
#define STALL_SEC 120
/* A complete copy can be this far behind its producers. */
#define LAG_BYTES (INT64_C(1) << 20)

typedef struct DiskMove {
        const KafkaNode *node; /* NULL: it was removed */
        const BrokerDisks *broker;
        const DiskReplica *replica; /* NULL: its broker does not show it */
        int64_t from, to;
} DiskMove;

BrokerDisks *disks_of(const Mover *mover, int64_t broker) {
        const KafkaNode *node = kafka_broker_of_id(mover->cluster, broker);

        return node && mover->layout.disks
                       ? layout_disks(mover->cluster, &mover->layout, node)
                       : mr_arena_new_array(mover->cluster->arena, BrokerDisks, 1);
}

bool batch_is_of_disks(const Mover *mover) {
        return mover->record->batch.disks.items;
}

static DiskMove move_of(const Mover *mover, const DiskMoveRecord *entry) {
        int64_t id = mr_number_or(entry->broker, -1);
        const BrokerDisks *broker = disks_of(mover, id);

        return (DiskMove){
                kafka_broker_of_id(mover->cluster, id),
                broker,
                disk_replica(broker, layout_find(&mover->layout, entry->topic,
                                                 mr_number_or(entry->partition, -1))),
                mr_number_or(entry->from, NO_VOLUME),
                mr_number_or(entry->to, NO_VOLUME),
        };
}

static bool is_unfinished(DiskMove move) {
        return move.replica && move.replica->volume == move.from && move.from != move.to;
}

/* The bytes that the batch has yet to write to a volume. */
static int64_t bytes_due(const Mover *mover, const BrokerDisks *broker, int64_t volume) {
        int64_t bytes = 0;

        MR_EACH (entry, mover->record->batch.disks) {
                DiskMove move = move_of(mover, entry);
                if (move.broker == broker && move.to == volume && is_unfinished(move))
                        bytes += move.replica->bytes - move.replica->copied;
        }
        return bytes;
}

static void record(const Mover *mover, const KafkaNode *node, const DiskReplica *replica) {
        *MR_APPEND(mover->cluster->arena, mover->record->batch.disks) = (DiskMoveRecord){
                .topic = replica->partition->topic,
                .partition = mr_number(replica->partition->index),
                .broker = mr_number(node->id),
                .from = mr_number(replica->volume),
                .to = mr_number(replica->target),
        };
}

static const char *record_broker(const Mover *mover, const KafkaNode *node,
                                 const BrokerDisks *broker) {
        MrArena *arena = mover->cluster->arena;
        const char *why = NULL;
        int64_t bytes = 0;

        for (size_t i = 0;
             i < broker->n_replicas && bytes < BROKER_BYTES_MAX &&
             bytes < throttle_batch_bytes(mover) && mover->record->batch.disks.n < MOVES_MAX;
             i++) {
                const DiskReplica *replica = &broker->replicas[i];
                const Disk *to = disk_find(broker, replica->target);
                if (replica->target == replica->volume)
                        continue;
                if (replica->future != NO_VOLUME)
                        why = mr_arena_strf(arena, "another move of %s on %s ends first",
                                            replica->partition->topic, node->name);
                else if (!to || to->is_closed ||
                         bytes_due(mover, broker, to->id) + replica->bytes > disk_room(to))
                        why = mr_arena_strf(arena, "volume %" PRId32 " of %s is full or not in use",
                                            replica->target, node->name);
                else {
                        record(mover, node, replica);
                        bytes += replica->bytes;
                }
        }
        return why;
}

const char *disk_batch_record(const Mover *mover) {
        const char *why = NULL;

        for (size_t i = 0; i < mover->cluster->n_nodes; i++)
                why = record_broker(mover, &mover->cluster->nodes[i], &mover->layout.disks[i])
                              ?: why;
        return why;
}

/* Kafka takes a full disk offline, with all replicas on it. So a copy ends before that. */
bool disk_batch_keeps(const Mover *mover, bool is_wanted) {
        MR_EACH (entry, mover->record->batch.disks) {
                DiskMove move = move_of(mover, entry);
                const Disk *to = disk_find(move.broker, move.to);
                if (is_unfinished(move) &&
                    (!is_wanted || !to || to->is_closed ||
                     (to->usable >= 0 && bytes_due(mover, move.broker, move.to) > to->usable)))
                        return false;
        }
        return true;
}

static void send_to(const Mover *mover, DiskMove move, int64_t from, int64_t to) {
        const Disk *source = disk_find(move.broker, from), *target = disk_find(move.broker, to);
        const RebalancePartition *partition = move.replica->partition;
        MrArena *arena = mover->cluster->arena;

        if (source && target)
                batch_write(mover, mr_arena_strf(arena, "directory/%" PRId64, move.node->id),
                            mr_arena_strf(arena, "%s-%" PRId32, partition->topic, partition->index),
                            source->path, target->path);
}

/* A broker resumes its copies when it starts. */
static bool is_awaited(const Mover *mover, DiskMove move) {
        if (!move.node || batch_is_lost(mover, move.node) ||
            MR_FIND(mover->cluster->view->disks, ID_KEY(move.node->id)))
                return false;
        mover->procedure->activity = mr_arena_strf(
                mover->cluster->arena, "the moves between the disks of %s wait until it answers",
                move.node->name);
        return true;
}

/* A move to the present volume cancels a copy. If the copy has just ended, that request starts one
 * in the other direction, which is cancelled in turn. */
static bool follow(const Mover *mover, DiskMove move, bool cancels) {
        const DiskReplica *replica = move.replica;

        if (!replica)
                return is_awaited(mover, move);
        if (replica->future == NO_VOLUME) {
                if (cancels || mover->unready || !is_unfinished(move))
                        return false;
                send_to(mover, move, move.from, move.to);
                return true;
        }
        /* A copy to a third volume belongs to another client. */
        if (replica->future != move.to && replica->future != move.from)
                return false;
        if (cancels)
                send_to(mover, move, replica->future, replica->volume);
        return true;
}

size_t disk_batch_follow(const Mover *mover, bool cancels) {
        size_t n = 0;

        MR_EACH (entry, mover->record->batch.disks)
                n += follow(mover, move_of(mover, entry), cancels);
        return n;
}

void disk_batch_note_cancel(const Mover *mover, MrTree *status) {
        MR_EACH (entry, mover->record->batch.disks) {
                DiskMove move = move_of(mover, entry);
                if (move.replica && move.replica->future != NO_VOLUME &&
                    (move.replica->future == move.to || move.replica->future == move.from))
                        faults_note_cancelled_copy(mover->cluster, move.node, status);
        }
}

/* A race in Kafka can keep a broker from switching to complete copies until it restarts. Its other
 * copies then never begin. */
const char *disk_batch_stall(const Mover *mover) {
        const KafkaNode *node = NULL;

        if (mr_facts_now(mover->cluster->facts) - mover->procedure->since < STALL_SEC)
                return NULL;
        MR_EACH (entry, mover->record->batch.disks) {
                DiskMove move = move_of(mover, entry);
                if (!is_unfinished(move) || move.replica->future != move.to)
                        continue;
                if (move.replica->bytes - move.replica->copied <= LAG_BYTES)
                        node = move.node;
                else if (move.replica->copied > 0)
                        return NULL;
        }
        return node ? mr_arena_strf(mover->cluster->arena,
                                    "%s has not switched to a complete copy; if that lasts, see 'A "
                                    "copy that does not end' in troubleshooting.md",
                                    node->name)
                    : NULL;
}

int64_t disk_batch_count(const Mover *mover) {
        int64_t copied = 0;

        MR_EACH (entry, mover->record->batch.disks) {
                DiskMove move = move_of(mover, entry);
                if (!move.replica)
                        continue;
                copied += is_unfinished(move) ? move.replica->copied : move.replica->bytes;
                if (mover->procedure->bytes_left >= move.replica->copied)
                        mover->procedure->bytes_left -= move.replica->copied;
        }
        return copied;
}
