/* A packed partition is a series of numbers: index, leader, and two lists with their length first.
 */

#include "kafka/view/layout.h"

#include "kafka/trees.h"
#include "kafka/wire/errors.h"

static void pack_number(MrBuf *text, int64_t number) {
        mr_buf_putc(text, ' ');
        mr_buf_puts(text, NUMBER_KEY(number));
}

static void pack_list(MrBuf *text, const MrTree *list) {
        pack_number(text, (int64_t) mr_tree_size(list));
        MR_TREE_EACH (item, list)
                pack_number(text, mr_tree_int(item, -1));
}

static int compare_partitions(const void *a, const void *b) {
        int64_t first = mr_tree_get_int(*(const MrTree *const *) a, "partition_index", 0);
        int64_t second = mr_tree_get_int(*(const MrTree *const *) b, "partition_index", 0);

        return (first > second) - (first < second);
}

static MrTree *pack_topic(const MrTree *topic) {
        size_t n = tree_count(topic, "partitions");
        _cleanup_free_ const MrTree **sorted = mr_new(const MrTree *, n + 1);
        _cleanup_buf_ MrBuf text = {};
        MrTree *packed = mr_tree_new_map();

        MR_TREE_EACH_IN (partition, topic, "partitions")
                sorted[partition_at] = partition;
        qsort(sorted, n, sizeof(*sorted), compare_partitions);
        for (size_t i = 0; i < n; i++) {
                pack_number(&text, mr_tree_get_int(sorted[i], "partition_index", -1));
                pack_number(&text, mr_tree_get_int(sorted[i], "leader_id", -1));
                pack_list(&text, mr_tree_get(sorted[i], "replica_nodes"));
                pack_list(&text, mr_tree_get(sorted[i], "isr_nodes"));
                if (tree_count(sorted[i], "replica_nodes") == 1)
                        tree_carry(packed, "topic_id", topic, "topic_id");
        }
        tree_carry(packed, "name", topic, "name");
        if (kafka_error_code(topic) != KAFKA_OK)
                tree_carry(packed, "error_code", topic, "error_code");
        mr_tree_set_string(packed, "partitions", mr_buf_text(&text));
        return packed;
}

const CodecFilter kafka_layout_filter = {.list = "topics", .reduce = pack_topic};

static int64_t unpack_number(const char **text) {
        char *end = NULL;
        int64_t number = strtoll(*text, &end, 10);

        *text = end;
        return number;
}

static void unpack_list(const char **text, MrTree *list) {
        for (int64_t n = unpack_number(text); n > 0; n--)
                mr_tree_append(list, mr_tree_new_int(unpack_number(text)));
}

MrTree *kafka_layout_partitions(const MrTree *topic) {
        const char *text = mr_tree_get_string(topic, "partitions");

        if (!text)
                return mr_tree_copy(mr_tree_get(topic, "partitions"));
        MrTree *partitions = mr_tree_new_list();
        while (*text) {
                MrTree *partition = mr_tree_append(partitions, mr_tree_new_map());
                mr_tree_set_int(partition, "partition_index", unpack_number(&text));
                mr_tree_set_int(partition, "leader_id", unpack_number(&text));
                unpack_list(&text, mr_tree_need_list(partition, "replica_nodes"));
                unpack_list(&text, mr_tree_need_list(partition, "isr_nodes"));
        }
        return partitions;
}
