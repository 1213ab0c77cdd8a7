#include "layout.h"

#include <string.h>

#include "environment.h"
#include "plugins/kafka/cluster/volumes.h"
#include "plugins/kafka/health/faults.h"

Replicas replicas_of(Ids ids, MrArena *arena) {
        Replicas replicas = {mr_arena_new_array(arena, int32_t, ids.n + 1)};

        MR_EACH (id, ids)
                replicas.ids[replicas.n++] = (int32_t) mr_number_or(*id, -1);
        return replicas;
}

/* Anything but a number ends the text. */
static int64_t next_number(const char **text) {
        char *end = NULL;
        int64_t number = strtoll(*text, &end, 10);

        *text = end == *text ? "" : end;
        return number;
}

static Replicas next_list(const char **text, MrArena *arena) {
        int64_t n = next_number(text);
        Replicas list = {.n = n > 0 ? strnlen(*text, (size_t) n) : 0};

        list.ids = mr_arena_new_array(arena, int32_t, list.n + 1);
        for (size_t i = 0; i < list.n; i++)
                list.ids[i] = (int32_t) next_number(text);
        return list;
}

/* Without arrays in the layout, this only counts. */
static void read_partitions(const MrTree *topics, MrArena *arena, Layout *layout) {
        layout->n = 0;
        for (size_t i = 0; i < mr_tree_size(topics); i++)
                for (const char *text = mr_tree_string(mr_tree_at(topics, i)); !mr_is_empty(text);
                     layout->n++) {
                        RebalancePartition partition = {mr_tree_key(topics, i),
                                                        (int32_t) next_number(&text)};
                        PartitionState state = {.leader = next_number(&text)};
                        state.has_leader = state.leader >= 0;
                        partition.replicas = next_list(&text, arena);
                        state.in_sync = next_list(&text, arena);
                        if (!layout->partitions)
                                continue;
                        state.sizes = mr_arena_new_array(arena, int64_t, partition.replicas.n + 1);
                        layout->partitions[layout->n] = partition;
                        layout->states[layout->n] = state;
                }
}

static int by_name(const void *a, const void *b) {
        const RebalancePartition *x = a, *y = b;
        int order = strcmp(x->topic, y->topic);

        return order ? order : (x->index > y->index) - (x->index < y->index);
}

RebalancePartition *layout_find(const Layout *layout, const char *topic, int64_t index) {
        RebalancePartition key = {topic, (int32_t) index};

        return topic ? bsearch(&key, layout->partitions, layout->n, sizeof(key), by_name) : NULL;
}

const PartitionState *layout_state(const Layout *layout, const RebalancePartition *partition) {
        return &layout->states[partition - layout->partitions];
}

/* A partition is as large as its largest replica. */
static void read_sizes(const Layout *layout, int64_t broker, const char *topic, const char *text) {
        while (!mr_is_empty(text)) {
                RebalancePartition *partition = layout_find(layout, topic, next_number(&text));
                int64_t bytes = next_number(&text);
                bytes = bytes < LAYOUT_BYTES_MAX ? bytes : LAYOUT_BYTES_MAX;
                for (size_t i = 0; partition && bytes > 0 && i < partition->replicas.n; i++) {
                        if (partition->replicas.ids[i] != broker)
                                continue;
                        layout_state(layout, partition)->sizes[i] = bytes;
                        partition->bytes = bytes > partition->bytes ? bytes : partition->bytes;
                }
        }
}

static void read_writes(const KafkaCluster *cluster, RebalancePartition *partition) {
        int64_t writes = mr_tree_get_int(mr_tree_get(cluster->view->writes, partition->topic),
                                         ID_KEY(partition->index), 0);

        partition->writes = writes < LAYOUT_BYTES_MAX ? writes : LAYOUT_BYTES_MAX;
}

bool layout_read(const KafkaCluster *cluster, Layout *ret) {
        const MrTree *topics = cluster->view->replicas;
        Layout layout = {};

        if (!topics)
                return false;
        read_partitions(topics, cluster->arena, &layout);
        layout.partitions = mr_arena_new_array(cluster->arena, RebalancePartition, layout.n + 1);
        layout.states = mr_arena_new_array(cluster->arena, PartitionState, layout.n + 1);
        read_partitions(topics, cluster->arena, &layout);
        MR_EACH (disks, cluster->view->disks) {
                const MrTree *sizes = disks->sum.sizes;
                int64_t id;
                if (mr_parse_int(disks->key, &id) < 0)
                        continue;
                for (size_t k = 0; k < mr_tree_size(sizes); k++)
                        read_sizes(&layout, id, mr_tree_key(sizes, k),
                                   mr_tree_string(mr_tree_at(sizes, k)));
        }
        for (size_t i = 0; cluster->view->writes && i < layout.n; i++)
                read_writes(cluster, &layout.partitions[i]);
        layout.disks = mr_arena_new_array(cluster->arena, BrokerDisks, cluster->n_nodes + 1);
        *ret = layout;
        return true;
}

/* A platform that does not place nodes itself has no machines among its facts. */
static const char *zone_of(const MrFacts *facts, const MrNodeFact *fact) {
        const MrTree *machine =
                fact->host ? mr_tree_get(mr_environment(facts)->machines, fact->host) : NULL;
        const char *zone =
                mr_tree_get_string(mr_machine_read(machine).labels ?: fact->learned, MR_ZONE_LABEL);

        return mr_is_empty(zone) ? NULL : zone;
}

/* Kafka does not list a broker that is down. Zones stand in for racks that the spec lacks. */
static const char *rack_of(const KafkaCluster *cluster, const KafkaNode *node) {
        SeenBroker seen = MR_GET(cluster->view->brokers, ID_KEY(node->id));
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        if (!fact)
                return seen.rack;
        const char *rack =
                seen.key ? seen.rack : mr_tree_get_string(mr_node_told(fact), "broker.rack");
        return rack ?: zone_of(cluster->facts, fact);
}

/* A replica must fit on one volume, and one that the spec has dropped takes none. */
static void limit_to_volumes(const BrokerDisks *volumes, RebalanceBroker *broker) {
        int64_t sum = 0;

        for (const Disk *disk = volumes->disks; disk < volumes->disks + volumes->n_disks; disk++) {
                int64_t room = disk->is_closed ? 0 : disk_room(disk);
                sum = sum < broker->limit ? sum + room : sum;
                broker->largest = room >= broker->largest ? room + 1 : broker->largest;
        }
        if (volumes->n_disks > 0 && sum < broker->limit)
                broker->limit = sum + 1;
}

RebalanceBroker layout_broker(const KafkaCluster *cluster, const Layout *layout,
                              const KafkaNode *node) {
        SeenDisks disks = MR_GET(cluster->view->disks, ID_KEY(node->id));
        int64_t usable = mr_number_or(disks.sum.usable, -1);
        RebalanceBroker broker = {
                .id = (int32_t) node->id,
                .rack = rack_of(cluster, node),
                .capacity = mr_number_or(disks.sum.total, 0),
                .is_closed = disks.sum.n_open == 0 || faults_is_offline(cluster, node, -1),
        };

        if (usable < 0)
                return broker;
        /* A limit of 0 would be none. */
        broker.limit = disk_room(&(Disk){.usable = usable}) + 1;
        if (disks.dirs.n > 1)
                limit_to_volumes(layout_disks(cluster, layout, node), &broker);
        for (size_t i = 0; i < layout->n; i++)
                if (replicas_have(layout->partitions[i].replicas, node->id))
                        broker.limit += layout->partitions[i].bytes;
        return broker;
}

/* --- the volumes of a broker */

/* `all` has an entry for each partition of the layout. */
static void read_volume(const Layout *layout, const MrTree *sizes, int32_t id, bool is_future,
                        DiskReplica *all) {
        for (size_t i = 0; i < mr_tree_size(sizes); i++)
                for (const char *text = mr_tree_string(mr_tree_at(sizes, i)); !mr_is_empty(text);) {
                        const RebalancePartition *partition =
                                layout_find(layout, mr_tree_key(sizes, i), next_number(&text));
                        int64_t bytes = next_number(&text);
                        if (!partition)
                                continue;
                        DiskReplica *replica = &all[partition - layout->partitions];
                        bytes = bytes < 0 ? 0 : bytes < LAYOUT_BYTES_MAX ? bytes : LAYOUT_BYTES_MAX;
                        if (is_future) {
                                replica->future = id;
                                replica->copied = bytes;
                        } else
                                *replica = (DiskReplica){partition, bytes, id, NO_VOLUME,
                                                         .target = id};
                }
}

static bool is_in_spec(const KafkaNode *node, int64_t id) {
        for (size_t i = 0; i < node->storage->volumes.n; i++)
                if (storage_volume_at(node->storage, i)->id == id)
                        return !storage_volume_at(node->storage, i)->is_dropped;
        return false;
}

BrokerDisks *layout_disks(const KafkaCluster *cluster, const Layout *layout,
                          const KafkaNode *node) {
        SeenDisks seen = MR_GET(cluster->view->disks, ID_KEY(node->id));
        BrokerDisks *broker = &layout->disks[node - cluster->nodes];
        size_t n = 0;

        if (broker->disks || node->storage->type != STORAGE_JBOD)
                return broker;
        _cleanup_(mr_arena_freep) MrArena *scratch = mr_arena_new();
        DiskReplica *all = mr_arena_new_array(scratch, DiskReplica, layout->n + 1);
        broker->disks = mr_arena_new_array(cluster->arena, Disk, seen.dirs.n + 1);
        MR_EACH (dir, seen.dirs) {
                int32_t id = (int32_t) volume_of_path(node, dir->key);
                if (id < 0 || disk_find(broker, id))
                        continue;
                broker->disks[broker->n_disks++] = (Disk){
                        .id = id,
                        .path = dir->key,
                        .capacity = mr_number_or(dir->total, 0),
                        .usable = mr_number_or(dir->usable, -1),
                        .is_offline = faults_is_offline(cluster, node, id),
                        .is_closed = dir->n_open == 0 || !is_in_spec(node, id),
                };
                read_volume(layout, seen.dirs.n > 1 ? dir->sizes : seen.sum.sizes, id, false, all);
        }
        for (size_t i = 0; i < broker->n_disks; i++)
                read_volume(layout, MR_GET(seen.dirs, broker->disks[i].path).futures,
                            broker->disks[i].id, true, all);
        for (size_t i = 0; i < layout->n; i++)
                if (all[i].partition && replicas_have(all[i].partition->replicas, node->id))
                        all[n++] = all[i];
        for (size_t i = 0; i < n; i++)
                disk_find(broker, all[i].volume)->n_replicas++;
        broker->replicas = mr_arena_new_array(cluster->arena, DiskReplica, n + 1);
        broker->n_replicas = n;
        memcpy(broker->replicas, all, n * sizeof(*all));
        return broker;
}
