/* Finds the partitions that depend on one broker or lag, and where their copies end. Pure. */

#include "kafka/view/stranded.h"

#include "kafka/trees.h"
#include "kafka/view/layout.h"
#include "kafka/wire/errors.h"

/* Only this replica id gets an answer from a broker that does not lead. */
#define AS_DEBUGGER (-2)

bool kafka_partition_is_stranded(const MrTree *partition) {
        return mr_tree_get_int(partition, "leader_id", -1) < 0 ||
               tree_count(partition, "isr_nodes") < 2;
}

void kafka_count_offline(const MrTree *partition, MrTree *counts) {
        if (mr_tree_get_int(partition, "leader_id", 0) < 0 &&
            tree_count(partition, "isr_nodes") == 0)
                tree_increase(counts,
                              tree_count(partition, "replica_nodes") == 1 ? "offline_alone"
                                                                          : "offline_shared",
                              1);
}

MrTree *kafka_view_stranded(const MrTree *metadata) {
        MrTree *all = mr_tree_new_map();

        MR_TREE_EACH_IN (topic, metadata, "topics") {
                _cleanup_(mr_tree_freep) MrTree *partitions = kafka_layout_partitions(topic);
                const char *name = mr_tree_get_string(topic, "name");
                MR_TREE_EACH (partition, partitions) {
                        if (!name || !kafka_partition_is_stranded(partition))
                                continue;
                        MrTree *entry = mr_tree_need_map(
                                mr_tree_need_map(all, name),
                                NUMBER_KEY(mr_tree_get_int(partition, "partition_index", -1)));
                        tree_carry(entry, "leader", partition, "leader_id");
                        tree_carry(entry, "replicas", partition, "replica_nodes");
                }
        }
        return all;
}

static int64_t index_at(const MrTree *topic, size_t i) {
        int64_t index;

        return mr_parse_int(mr_tree_key(topic, i), &index) == 0 ? index : -1;
}

MrTree *kafka_ends_request(const MrTree *stranded, int64_t broker, int64_t timestamp) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();

        MR_TREE_EACH (topic, stranded) {
                MrTree *asked = NULL;
                MR_TREE_EACH (partition, topic) {
                        if (mr_tree_get_int(partition, "leader", -1) == broker ||
                            !tree_has_number(mr_tree_get(partition, "replicas"), broker))
                                continue;
                        asked = asked
                                        ?: tree_add_named(body, "topics", "name",
                                                          mr_tree_key(stranded, topic_at));
                        MrTree *entry = tree_add(asked, "partitions");
                        mr_tree_set_int(entry, "partition_index", index_at(topic, partition_at));
                        mr_tree_set_int(entry, "timestamp", timestamp);
                }
        }
        if (mr_tree_size(body) == 0)
                return NULL;
        mr_tree_set_int(body, "replica_id", AS_DEBUGGER);
        return TAKE(body);
}

static MrTree *partition_of(MrTree *stranded, const MrTree *topic, const MrTree *result) {
        return mr_tree_get(mr_tree_get(stranded, mr_tree_get_string(topic, "name") ?: ""),
                           NUMBER_KEY(mr_tree_get_int(result, "partition_index", -1)));
}

void kafka_view_ends(const MrTree *list_offsets, int64_t broker, MrTree *stranded) {
        MR_TREE_EACH_IN (topic, list_offsets, "topics")
                MR_TREE_EACH_IN (result, topic, "partitions") {
                        MrTree *partition = partition_of(stranded, topic, result);
                        int64_t code = kafka_error_code(result);
                        if (partition && (code == KAFKA_OK || code == KAFKA_STORAGE_ERROR))
                                mr_tree_set_int(
                                        mr_tree_need_map(partition, "ends"), NUMBER_KEY(broker),
                                        code == KAFKA_OK ? mr_tree_get_int(result, "offset", -1)
                                                         : -1);
                }
}

void kafka_view_epochs(const MrTree *list_offsets, int64_t broker, MrTree *stranded) {
        MR_TREE_EACH_IN (topic, list_offsets, "topics")
                MR_TREE_EACH_IN (result, topic, "partitions") {
                        MrTree *partition = partition_of(stranded, topic, result);
                        if (partition)
                                mr_tree_set_int(
                                        mr_tree_need_map(partition, "epochs"), NUMBER_KEY(broker),
                                        kafka_error_code(result) == KAFKA_OK
                                                ? mr_tree_get_int(result, "leader_epoch", -1)
                                                : -1);
                }
}

static void add_lagging(MrTree *all, const char *topic, const MrTree *partition,
                        const MrTree *brokers) {
        const int64_t leader = mr_tree_get_int(partition, "leader_id", -1),
                      index = mr_tree_get_int(partition, "partition_index", -1);

        MR_TREE_EACH_IN (replica, partition, "replica_nodes") {
                const int64_t id = mr_tree_int(replica, -1);
                if (tree_has_number(mr_tree_get(partition, "isr_nodes"), id) || leader < 0 ||
                    !mr_tree_get(brokers, NUMBER_KEY(id)))
                        continue;
                MrTree *ids = mr_tree_need_list(
                        mr_tree_need_map(mr_tree_need_map(all, topic), NUMBER_KEY(index)),
                        "replicas");
                if (mr_tree_size(ids) == 0)
                        mr_tree_append(ids, mr_tree_new_int(leader));
                mr_tree_append(ids, mr_tree_new_int(id));
        }
}

MrTree *kafka_view_lagging(const MrTree *metadata, const MrTree *brokers) {
        MrTree *all = mr_tree_new_map();

        MR_TREE_EACH_IN (topic, metadata, "topics") {
                _cleanup_(mr_tree_freep) MrTree *partitions = kafka_layout_partitions(topic);
                MR_TREE_EACH (partition, partitions)
                        add_lagging(all, mr_tree_get_string(topic, "name") ?: "", partition,
                                    brokers);
        }
        return all;
}

static void add_behind(MrTree *sums, MrTree *unknown, const MrTree *partition) {
        const MrTree *ids = mr_tree_get(partition, "replicas"),
                     *ends = mr_tree_get(partition, "ends");
        const int64_t goal =
                mr_tree_get_int(ends, NUMBER_KEY(mr_tree_int(mr_tree_at(ids, 0), -1)), -1);

        for (size_t i = 1; i < mr_tree_size(ids); i++) {
                const int64_t id = mr_tree_int(mr_tree_at(ids, i), -1),
                              end = mr_tree_get_int(ends, NUMBER_KEY(id), -1);
                if (goal < 0 || end < 0)
                        mr_tree_set_bool(unknown, NUMBER_KEY(id), true);
                else
                        tree_increase(sums, NUMBER_KEY(id), goal > end ? goal - end : 0);
        }
}

MrTree *kafka_view_behind(const MrTree *lagging) {
        _cleanup_(mr_tree_freep) MrTree *unknown = mr_tree_new_map();
        MrTree *sums = mr_tree_new_map();

        MR_TREE_EACH (topic, lagging)
                MR_TREE_EACH (partition, topic)
                        add_behind(sums, unknown, partition);
        for (size_t i = 0; i < mr_tree_size(unknown); i++)
                mr_tree_remove(sums, mr_tree_key(unknown, i));
        return sums;
}
