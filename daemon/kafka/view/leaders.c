/* The part `leaders` of a view. Pure. */

#include "kafka/view/view.h"

#include "kafka/trees.h"
#include "kafka/view/layout.h"

/* For each pair of brokers. A later view has the rest. */
#define DISPLACED_MAX 1000

static void add_partition(MrTree *leaders, const char *topic, const MrTree *partition) {
        const MrTree *replicas = mr_tree_get(partition, "replica_nodes");
        int64_t leader = mr_tree_get_int(partition, "leader_id", -1),
                preferred = mr_tree_int(mr_tree_at(replicas, 0), -1);

        for (size_t i = 1; i < mr_tree_size(replicas); i++)
                tree_increase(
                        mr_tree_need_map(mr_tree_need_map(leaders, "ahead"),
                                         NUMBER_KEY(mr_tree_int(mr_tree_at(replicas, i - 1), -1))),
                        NUMBER_KEY(mr_tree_int(mr_tree_at(replicas, i), -1)), 1);
        if (leader < 0 || leader == preferred ||
            !tree_has_number(mr_tree_get(partition, "isr_nodes"), preferred))
                return;
        MrTree *list = mr_tree_need_list(
                mr_tree_need_map(mr_tree_need_map(leaders, "displaced"), NUMBER_KEY(preferred)),
                NUMBER_KEY(leader));
        if (mr_tree_size(list) == DISPLACED_MAX)
                return;
        MrTree *entry = mr_tree_append(list, mr_tree_new_map());
        mr_tree_set_string(entry, "topic", topic);
        tree_carry(entry, "index", partition, "partition_index");
}

MrTree *kafka_view_leaders(const MrTree *metadata) {
        MrTree *leaders = mr_tree_new_map();

        (void) mr_tree_need_map(leaders, "displaced");
        MR_TREE_EACH_IN (topic, metadata, "topics") {
                _cleanup_(mr_tree_freep) MrTree *partitions = kafka_layout_partitions(topic);
                const char *name = mr_tree_get_string(topic, "name");
                for (size_t i = 0; name && i < mr_tree_size(partitions); i++)
                        add_partition(leaders, name, mr_tree_at(partitions, i));
        }
        return leaders;
}
