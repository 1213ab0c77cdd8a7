/* millctl kafka brokers, quorum and log-dirs */

#include "ctl/verbs/kafka/kafka.h"
#include "kafka/view/layout.h"
#include "kafka/view/view.h"

/* Copies the maps of a list in the order of their number `key`. */
static MrTree *sorted_by(const MrTree *list, const char *key) {
        MrTree *sorted = mr_tree_new_map();

        MR_TREE_EACH (item, list) {
                _cleanup_free_ char *place =
                        mr_strf("%011" PRId64 " %zu", mr_tree_get_int(item, key, 0), item_at);
                mr_tree_set(sorted, place, mr_tree_copy(item));
        }
        return sorted;
}

static MrTree *count_leaders(const MrTree *metadata) {
        MrTree *leaders = mr_tree_new_map();

        MR_TREE_EACH_IN (topic, metadata, "topics") {
                _cleanup_(mr_tree_freep) MrTree *partitions = kafka_layout_partitions(topic);
                MR_TREE_EACH (partition, partitions)
                        tree_increase(leaders,
                                      NUMBER_KEY(mr_tree_get_int(partition, "leader_id", -1)), 1);
        }
        return leaders;
}

int admin_brokers(Admin *admin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *metadata = NULL;

        int r = admin_call(
                admin, (KafkaRequest){KAFKA_METADATA, KAFKA_ANY, .filter = &kafka_layout_filter},
                &metadata, err);
        _cleanup_(mr_tree_freep) MrTree *brokers =
                sorted_by(mr_tree_get(metadata, "brokers"), "node_id");
        _cleanup_(mr_tree_freep) MrTree *counts = kafka_view_partitions(metadata, NULL, NULL);
        _cleanup_(mr_tree_freep) MrTree *leaders = count_leaders(metadata);
        MR_TREE_EACH (broker, brokers) {
                const char *id = NUMBER_KEY(mr_tree_get_int(broker, "node_id", -1));
                MrTree *row = admin_row(admin, "host", mr_tree_get_string(broker, "host"));
                tree_carry(row, "id", broker, "node_id");
                tree_carry(row, "port", broker, "port");
                tree_carry(row, "rack", broker, "rack");
                tree_carry(row, "cluster", metadata, "cluster_id");
                mr_tree_set_int(row, "leaders", mr_tree_get_int(leaders, id, 0));
                mr_tree_set_int(row, "replicas",
                                mr_tree_get_int(mr_tree_get(counts, "hosted"), id, 0));
                mr_tree_set_int(row, "outOfSync",
                                mr_tree_get_int(mr_tree_get(counts, "not_in_sync"), id, 0));
        }
        return r;
}

static void add_replicas(Admin *admin, const MrTree *quorum, const char *list, const char *role) {
        _cleanup_(mr_tree_freep) MrTree *replicas =
                sorted_by(mr_tree_get(quorum, list), "replica_id");
        int64_t committed = mr_tree_get_int(quorum, "high_watermark", 0);

        MR_TREE_EACH (replica, replicas) {
                bool leads =
                        mr_streq(role, "voter") && mr_tree_equal(mr_tree_get(replica, "replica_id"),
                                                                 mr_tree_get(quorum, "leader_id"));
                int64_t end = mr_tree_get_int(replica, "log_end_offset", -1);
                MrTree *row = admin_row(admin, "role", leads ? "leader" : role);
                tree_carry(row, "id", replica, "replica_id");
                tree_carry(row, "directory", replica, "replica_directory_id");
                tree_carry(row, "epoch", quorum, "leader_epoch");
                admin_set_known(row, "end", end);
                if (end >= 0)
                        mr_tree_set_int(row, "lag", end < committed ? committed - end : 0);
        }
}

int admin_quorum(Admin *admin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *response = NULL;

        int r = admin_call(admin, kafka_quorum_request(), &response, err);
        if (r >= 0 && !response)
                return mr_fail(err, MR_INVALID, NULL,
                               "this cluster uses ZooKeeper and has no KRaft quorum");
        const MrTree *quorum = mr_tree_find(response, "topics[0].partitions[0]", false);
        add_replicas(admin, quorum, "current_voters", "voter");
        add_replicas(admin, quorum, "observers", "observer");
        return r;
}

static void add_directory(Admin *admin, int32_t broker, const MrTree *directory) {
        MrTree *row = admin_row(admin, "path", mr_tree_get_string(directory, "log_dir"));
        const char *state =
                mr_tree_get_bool(directory, "is_cordoned", false) ? "cordoned" : "online";

        mr_tree_set_int(row, "broker", broker);
        mr_tree_set_string(row, "state",
                           kafka_error_code(directory) == KAFKA_OK ? state : "offline");
        if (kafka_error_code(directory) != KAFKA_OK)
                return;
        admin_set_known(row, "freeBytes", mr_tree_get_int(directory, "usable_bytes", -1));
        admin_set_known(row, "totalBytes", mr_tree_get_int(directory, "total_bytes", -1));
        mr_tree_set_int(row, "replicas", 0);
        mr_tree_set_int(row, "usedBytes", 0);
        MR_TREE_EACH_IN (topic, directory, "topics")
                if (admin_names(admin, mr_tree_get_string(topic, "name")))
                        MR_TREE_EACH_IN (partition, topic, "partitions") {
                                tree_increase(row, "replicas", 1);
                                tree_increase(row, "usedBytes",
                                              mr_tree_get_int(partition, "partition_size", 0));
                        }
}

int admin_log_dirs(Admin *admin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *cluster = NULL;

        int r = admin_call(admin, (KafkaRequest){KAFKA_DESCRIBE_CLUSTER, KAFKA_ANY}, &cluster, err);
        _cleanup_(mr_tree_freep) MrTree *brokers =
                sorted_by(mr_tree_get(cluster, "brokers"), "broker_id");
        MR_TREE_EACH (broker, brokers) {
                _cleanup_(mr_tree_freep) MrTree *response = NULL;
                _cleanup_error_ MrError own = MR_ERROR_INIT;
                int32_t id = (int32_t) mr_tree_get_int(broker, "broker_id", 0);
                _cleanup_free_ char *name = mr_strf("broker %d", id);
                if (admin_call(admin, (KafkaRequest){KAFKA_DESCRIBE_LOG_DIRS, id}, &response,
                               &own) < 0)
                        admin_problem(admin, name, own.message);
                MR_TREE_EACH_IN (directory, response, "results")
                        add_directory(admin, id, directory);
        }
        return r;
}
