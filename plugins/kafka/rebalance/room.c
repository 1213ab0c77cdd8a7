#include "room.h"

#include <inttypes.h>
#include <string.h>

#include "disks.h"

/* Volumes whose room differs by less than this part count as equally empty. */
#define SIMILAR_PART 10
/* Kafka takes no directory for a replica with a longer name (KAFKA-4893), and chooses one itself.
 */
#define NAMEABLE_MAX 215

/* A new replica of a move. */
typedef struct Arrival {
        int32_t broker;
        const BrokerDisks *disks;
        int64_t bytes; /* yet to be written */
} Arrival;

/* Returns false if that target has its replica already. */
static bool arrival_at(const Mover *mover, Move move, size_t i, Arrival *ret) {
        const PartitionState *state = layout_state(&mover->layout, move.partition);
        int32_t id = move.to.ids[i];

        if (replicas_have(move.from, id) || replicas_have(state->in_sync, id))
                return false;
        *ret = (Arrival){id, disks_of(mover, id), move.partition->bytes};
        for (size_t k = 0; k < move.partition->replicas.n; k++)
                if (move.partition->replicas.ids[k] == id)
                        ret->bytes -= state->sizes[k];
        return true;
}

/* --- what is due: {"BROKER/VOLUME": {bytes, replicas}}; without a disk, the whole broker */

static MrTree *due_on(const Mover *mover, MrTree *due, Arrival arrival, const Disk *disk) {
        return mr_tree_need_map(due, mr_arena_strf(mover->cluster->arena, "%" PRId32 "/%" PRId32,
                                                   arrival.broker, disk ? disk->id : NO_VOLUME));
}

/* The free bytes after the arrival. A new batch leaves a part to producers. */
static int64_t left_on(const Mover *mover, MrTree *due, Arrival arrival, const Disk *disk) {
        SeenDisk all = MR_GET(mover->cluster->view->disks, ID_KEY(arrival.broker)).sum;
        int64_t usable = disk ? disk->usable : mr_number_or(all.usable, -1);

        if (usable < 0 || (disk && mover->procedure->phase == BATCH_PLANNING))
                usable = disk_room(&(Disk){.usable = usable});
        return usable - mr_tree_get_int(due_on(mover, due, arrival, disk), "bytes", 0) -
               arrival.bytes;
}

static void book(const Mover *mover, MrTree *due, Arrival arrival, const Disk *disk) {
        MrTree *sums = due_on(mover, due, arrival, disk);

        mr_tree_set_int(sums, "bytes", mr_tree_get_int(sums, "bytes", 0) + arrival.bytes);
        mr_tree_set_int(sums, "replicas", mr_tree_get_int(sums, "replicas", 0) + 1);
}

/* --- choosing */

static int64_t replicas_on(const Mover *mover, MrTree *due, Arrival arrival, const Disk *disk) {
        return disk->n_replicas + mr_tree_get_int(due_on(mover, due, arrival, disk), "replicas", 0);
}

/* Among the volumes with about the most room, the one with the fewest replicas. So empty partitions
 * are spread too. NULL: none has room. */
static const Disk *choose(const Mover *mover, MrTree *due, Arrival arrival) {
        const Disk *all = arrival.disks->disks, *end = all + arrival.disks->n_disks, *best = NULL;
        int64_t most = 0;

        for (const Disk *disk = all; disk < end; disk++)
                if (!disk->is_closed && left_on(mover, due, arrival, disk) > most)
                        most = left_on(mover, due, arrival, disk);
        for (const Disk *disk = all; disk < end; disk++)
                if (!disk->is_closed &&
                    left_on(mover, due, arrival, disk) >= most - most / SIMILAR_PART &&
                    (!best || replicas_on(mover, due, arrival, disk) <
                                      replicas_on(mover, due, arrival, best)))
                        best = disk;
        return best;
}

bool room_reserve(const Mover *mover, Move move, MrTree *due, MoveRecord *entry) {
        Arrival arrival;

        for (int books = 0; books < 2; books++)
                for (size_t i = 0; i < move.to.n; i++) {
                        if (!arrival_at(mover, move, i, &arrival))
                                continue;
                        bool has_choice = arrival.disks->n_disks > 1;
                        const Disk *disk = has_choice ? choose(mover, due, arrival) : NULL;
                        if (has_choice ? !disk : left_on(mover, due, arrival, NULL) < 0)
                                return false;
                        if (books)
                                book(mover, due, arrival, disk);
                        if (books && disk)
                                MR_NEED(mover->cluster->arena, entry->volumes,
                                        kafka_id_text(mover->cluster, arrival.broker))
                                        ->n = mr_number(disk->id);
                }
        return true;
}

/* --- a batch under way */

static const Disk *chosen_disk(Move move, Arrival arrival) {
        return disk_find(arrival.disks,
                         mr_number_or(MR_GET(move.volumes, ID_KEY(arrival.broker)).n, NO_VOLUME));
}

/* A broker forgets the chosen volume when it restarts, so the replica's real place counts. */
bool room_suffices(const Mover *mover) {
        _cleanup_(mr_tree_freep) MrTree *due = mr_tree_new_map();
        Arrival arrival;

        for (size_t i = 0; i < batch_size(mover); i++) {
                Move move = batch_move(mover, i);
                for (size_t k = 0; move.partition && k < move.to.n; k++) {
                        if (!arrival_at(mover, move, k, &arrival))
                                continue;
                        const DiskReplica *replica = disk_replica(arrival.disks, move.partition);
                        const Disk *disk = replica ? disk_find(arrival.disks, replica->volume)
                                                   : chosen_disk(move, arrival);
                        if ((disk && disk->is_offline) || left_on(mover, due, arrival, disk) < 0)
                                return false;
                        book(mover, due, arrival, disk);
                }
        }
        return true;
}

/* Kafka notes the directory of a replica that it does not have yet. Steps run in the order of their
 * names, so this comes before the reassignment. */
void room_announce(const Mover *mover, Move move) {
        MrArena *arena = mover->cluster->arena;
        const char *name =
                mr_arena_strf(arena, "%s-%" PRId32, move.partition->topic, move.partition->index);
        Arrival arrival;

        for (size_t i = 0; i < move.to.n && strlen(name) <= NAMEABLE_MAX; i++) {
                const Disk *disk =
                        arrival_at(mover, move, i, &arrival) ? chosen_disk(move, arrival) : NULL;
                if (disk)
                        batch_write(mover,
                                    mr_arena_strf(arena, "directory/%" PRId32, arrival.broker),
                                    name, NULL, disk->path);
        }
}
