/* The parts of a view that moving replicas needs. Pure. */

#include "kafka/view/view.h"

#include "kafka/trees.h"
#include "kafka/wire/errors.h"

#define SOURCE_TOPIC 1

/* A future replica is a second copy on its way to another disk of the same broker. */
static void add_sizes(MrTree *sizes, const MrTree *topic, bool of_futures) {
        const char *name = mr_tree_get_string(topic, "name");
        _cleanup_buf_ MrBuf text = {};

        if (!name)
                return;
        if (mr_tree_get(sizes, name))
                mr_buf_puts(&text, mr_tree_get_string(sizes, name));
        MR_TREE_EACH_IN (partition, topic, "partitions")
                if (mr_tree_get_bool(partition, "is_future_key", false) == of_futures)
                        mr_buf_printf(&text, " %" PRId64 " %" PRId64,
                                      mr_tree_get_int(partition, "partition_index", -1),
                                      mr_tree_get_int(partition, "partition_size", 0));
        if (text.size > 0)
                mr_tree_set_string(sizes, name, mr_buf_text(&text));
}

static void add_space(MrTree *sums, const MrTree *dir) {
        if (kafka_error_code(dir) != KAFKA_OK)
                return;
        if (mr_tree_get_bool(dir, "is_cordoned", false))
                return tree_increase(sums, "cordoned", 1);
        tree_increase(sums, "open", 1);
        if (mr_tree_get_int(dir, "total_bytes", -1) <= 0)
                return;
        tree_increase(sums, "total", mr_tree_get_int(dir, "total_bytes", 0));
        tree_increase(sums, "usable", mr_tree_get_int(dir, "usable_bytes", 0));
}

void kafka_view_sizes(const MrTree *describe_log_dirs, const char *broker, MrTree *view) {
        MrTree *disks = mr_tree_need_map(mr_tree_need_map(view, "disks"), broker);

        MR_TREE_EACH_IN (dir, describe_log_dirs, "results") {
                const char *path = mr_tree_get_string(dir, "log_dir");
                MR_TREE_EACH_IN (topic, dir, "topics")
                        add_sizes(mr_tree_need_map(disks, "sizes"), topic, false);
                add_space(disks, dir);
                if (!path)
                        continue;
                MrTree *own = mr_tree_need_map(mr_tree_need_map(disks, "dirs"), path);
                add_space(own, dir);
                if (tree_count(describe_log_dirs, "results") == 1)
                        continue;
                MR_TREE_EACH_IN (topic, dir, "topics") {
                        add_sizes(mr_tree_need_map(own, "sizes"), topic, false);
                        add_sizes(mr_tree_need_map(own, "futures"), topic, true);
                }
        }
}

void kafka_view_space(const MrTree *describe_log_dirs, const char *broker, MrTree *view) {
        MrTree *paths = mr_tree_need_map(mr_tree_need_map(view, "space"), broker);

        MR_TREE_EACH_IN (dir, describe_log_dirs, "results") {
                const char *path = mr_tree_get_string(dir, "log_dir");
                if (path && kafka_error_code(dir) == KAFKA_STORAGE_ERROR)
                        mr_tree_set_bool(
                                mr_tree_need_map(mr_tree_need_map(view, "offline_dirs"), broker),
                                path, true);
                if (!path || mr_tree_get_int(dir, "total_bytes", -1) <= 0)
                        continue;
                tree_carry(mr_tree_need_map(paths, path), "size", dir, "total_bytes");
                tree_carry(mr_tree_need_map(paths, path), "free", dir, "usable_bytes");
        }
}

static void add_bytes(MrTree *topics, const MrTree *topic) {
        MrTree *sizes = mr_tree_need_map(topics, mr_tree_get_string(topic, "name") ?: "");

        MR_TREE_EACH_IN (partition, topic, "partitions") {
                const char *key = NUMBER_KEY(mr_tree_get_int(partition, "partition_index", -1));
                const int64_t bytes = mr_tree_get_int(partition, "partition_size", 0);
                if (bytes >= mr_tree_get_int(sizes, key, 0))
                        mr_tree_set_int(sizes, key, bytes);
        }
}

void kafka_view_topic_bytes(const MrTree *describe_log_dirs, const char *broker, MrTree *view) {
        MrTree *all = mr_tree_need_map(view, "topic_bytes"), *paths = mr_tree_need_map(all, broker);

        MR_TREE_EACH_IN (dir, describe_log_dirs, "results") {
                MrTree *own = mr_tree_need_map(paths, mr_tree_get_string(dir, "log_dir") ?: "");
                MR_TREE_EACH_IN (topic, dir, "topics") {
                        add_bytes(own, topic);
                        add_bytes(mr_tree_need_map(all, "largest"), topic);
                }
        }
}

void kafka_view_reassignments(const MrTree *response, const char *broker _unused_, MrTree *view) {
        MrTree *all = mr_tree_need_map(view, "reassignments");

        MR_TREE_EACH_IN (topic, response, "topics")
                MR_TREE_EACH_IN (partition, topic, "partitions")
                        mr_tree_set(mr_tree_need_map(all, mr_tree_get_string(topic, "name")),
                                    NUMBER_KEY(mr_tree_get_int(partition, "partition_index", -1)),
                                    mr_tree_copy(partition));
}

void kafka_view_topic_options(const MrTree *result, MrTree *view) {
        MR_TREE_EACH_IN (entry, result, "configs")
                if (mr_tree_get_int(entry, "config_source", 0) == SOURCE_TOPIC)
                        mr_tree_set_string(
                                mr_tree_need_map(mr_tree_need_map(view, "topic_options"),
                                                 mr_tree_get_string(result, "resource_name")),
                                mr_tree_get_string(entry, "name"),
                                mr_tree_get_string(entry, "value"));
}

void kafka_view_replicas(const MrTree *metadata, const MrTree *minimums, MrTree *view) {
        MrTree *all = mr_tree_need_map(view, "replicas");

        mr_tree_set(view, "minimums", mr_tree_copy(minimums));
        MR_TREE_EACH_IN (topic, metadata, "topics")
                if (mr_tree_get_string(topic, "name"))
                        tree_carry(all, mr_tree_get_string(topic, "name"), topic, "partitions");
}
