#include "ctl/only-copies.h"

#include <signal.h>
#include <string.h>

#include "ctl/verbs/kafka/kafka.h"
#include "kafka/view/layout.h"

/* A node's name ends with its id. */
void only_copies_add_id(MrTree *ids, const MrTree *node) {
        const char *dash = strrchr(mr_tree_get_string(node, "name") ?: "", '-');

        if (dash && mr_streq(mr_tree_get_string(node, "role"), "kafka"))
                mr_tree_set_bool(ids, dash + 1, true);
}

static size_t count_lost(const MrTree *partition, const char *member, const MrTree *ids) {
        size_t n = 0;

        MR_TREE_EACH_IN (id, partition, member)
                n += mr_tree_get(ids, NUMBER_KEY(mr_tree_int(id, -1))) != NULL;
        return n;
}

/* NULL if another node has all of the partition. KRaft may empty the set of replicas in sync. */
static const char *partition_risk(const MrTree *partition, const MrTree *ids) {
        size_t n = count_lost(partition, "replica_nodes", ids);

        if (n > 0 && n == tree_count(partition, "replica_nodes"))
                return "no other replica";
        if (n > 0 && count_lost(partition, "isr_nodes", ids) == tree_count(partition, "isr_nodes"))
                return "no other replica in sync";
        return NULL;
}

static void header_add(Table *table) {
        static const char *const header[] = {"CLUSTER", "TOPIC", "PARTITION", "RISK"};

        table_init(table, MR_ELEMENTS(header));
        for (size_t i = 0; i < MR_ELEMENTS(header); i++)
                table_add(table, header[i]);
}

static void topic_note(Table *table, const char *cluster, const MrTree *topic, const MrTree *ids) {
        _cleanup_(mr_tree_freep) MrTree *partitions = kafka_layout_partitions(topic);

        MR_TREE_EACH (partition, partitions) {
                if (!partition_risk(partition, ids))
                        continue;
                if (table->n_cells == 0)
                        header_add(table);
                table_add(table, cluster);
                table_add(table, mr_tree_get_string(topic, "name"));
                table_add(table, NUMBER_KEY(mr_tree_get_int(partition, "partition_index", 0)));
                table_add(table, partition_risk(partition, ids));
        }
}

static int metadata_read(Ctl *ctl, const char *ns, const char *name, MrTree **ret, MrError *err) {
        _cleanup_(admin_done) Admin admin = {.ctl = ctl, .options = mr_tree_new_map()};

        ctl->options.ns = ns;
        mr_tree_append(mr_tree_need_list(admin.options, "cluster"), mr_tree_new_string(name));
        int r = admin_connect(&admin, err);
        return r < 0 ? r
                     : admin_call(&admin,
                                  (KafkaRequest){KAFKA_METADATA, KAFKA_ANY,
                                                 .filter = &kafka_layout_filter},
                                  ret, err);
}

int only_copies_find(Ctl *ctl, const MrTree *described, const MrTree *ids, Table *table,
                     MrError *err) {
        const char *ns = mr_tree_get_string(described, "namespace"),
                   *name = mr_tree_get_string(described, "name"), *selected = ctl->options.ns;
        _cleanup_free_ char *cluster = mr_strf("%s/%s", ns, name);
        _cleanup_(mr_tree_freep) MrTree *metadata = NULL;

        sighandler_t before = signal(SIGPIPE, SIG_IGN);
        int r = metadata_read(ctl, ns, name, &metadata, err);
        (void) signal(SIGPIPE, before);
        ctl->options.ns = selected;
        MR_TREE_EACH_IN (topic, metadata, "topics")
                topic_note(table, cluster, topic, ids);
        return r;
}
