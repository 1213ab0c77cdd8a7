#include "disk-planner.h"

/* The rest of the free space is for producers. */
#define USABLE_PERCENT 90
#define ROOM_MAX (INT64_C(1) << 60)

int64_t disk_room(const Disk *disk) {
        return disk->usable < 0 || disk->usable > ROOM_MAX ? ROOM_MAX
                                                           : disk->usable / 100 * USABLE_PERCENT;
}

Disk *disk_find(const BrokerDisks *broker, int64_t volume) {
        for (size_t i = 0; i < broker->n_disks; i++)
                if (broker->disks[i].id == volume)
                        return &broker->disks[i];
        return NULL;
}

DiskReplica *disk_replica(const BrokerDisks *broker, const RebalancePartition *partition) {
        for (size_t low = 0, high = broker->n_replicas; partition && low < high;) {
                size_t middle = low + (high - low) / 2;
                if (broker->replicas[middle].partition == partition)
                        return &broker->replicas[middle];
                if (broker->replicas[middle].partition < partition)
                        low = middle + 1;
                else
                        high = middle;
        }
        return NULL;
}

static RebalanceBroker as_broker(const BrokerDisks *broker, const Disk *disk) {
        RebalanceBroker bin = {
                .id = disk->id,
                .capacity = disk->capacity,
                .limit = disk_room(disk),
                .leaves = disk->leaves,
                .is_closed = disk->is_closed || disk_room(disk) == 0,
        };

        for (size_t i = 0; i < broker->n_replicas; i++)
                if (broker->replicas[i].volume == disk->id)
                        bin.limit += broker->replicas[i].bytes;
        return bin;
}

/* To the planner, each disk is a broker and each replica is a partition with one replica. */
bool disk_plan(BrokerDisks *broker, bool balances, MrArena *arena) {
        RebalanceBroker *bins = mr_arena_new_array(arena, RebalanceBroker, broker->n_disks + 1);
        RebalancePartition *items =
                mr_arena_new_array(arena, RebalancePartition, broker->n_replicas + 1);

        for (size_t i = 0; i < broker->n_disks; i++)
                bins[i] = as_broker(broker, &broker->disks[i]);
        for (size_t i = 0; i < broker->n_replicas; i++) {
                DiskReplica *replica = &broker->replicas[i];
                replica->target = replica->volume;
                items[i] = (RebalancePartition){
                        .topic = replica->partition->topic,
                        .index = replica->partition->index,
                        .bytes = replica->bytes,
                        .replicas = {&replica->volume, 1},
                        .is_pinned = replica->partition->is_pinned,
                };
        }
        if (broker->n_replicas == 0)
                return true;
        rebalance_plan(&(Rebalance){bins, broker->n_disks, items, broker->n_replicas, balances},
                       arena);
        for (size_t i = 0; i < broker->n_replicas; i++)
                if (items[i].lack)
                        return false;
        for (size_t i = 0; i < broker->n_replicas; i++)
                if (items[i].reason)
                        broker->replicas[i].target = items[i].target.ids[0];
        return true;
}
