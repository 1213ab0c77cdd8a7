/* Reduces Metadata and DescribeQuorum to what decides whether a broker may stop. Pure. */

#include "kafka/view/view.h"

#include <string.h>

#include "kafka/trees.h"
#include "kafka/view/layout.h"
#include "kafka/view/stranded.h"

/* Older releases report this for a directory without an id. */
#define NO_DIRECTORY "AAAAAAAAAAAAAAAAAAAAAA"

/* More partitions than this are counted, not named. */
#define NAMED_MAX 10
/* A replica of the metadata log fetches twice a second. */
#define SILENT_MSEC 5000
/* 52 bits fit a number in any reader of JSON. */

typedef struct Partition {
        const char *topic;
        const MrTree *tree;
        const MrTree *move; /* its reassignment, or NULL */
        size_t n_leaving;   /* replicas in sync that the reassignment removes */
        int64_t index;
        size_t n_replicas, n_in_sync;
        int64_t minimum;
} Partition;

static void count(MrTree *map, const char *id) {
        mr_tree_set_int(map, id, mr_tree_get_int(map, id, 0) + 1);
}

/* A stop must not take a partition below min.insync.replicas. If the topic has no spare replica
 * that is unavoidable, so the stop only waits until all replicas are in sync. */
static bool blocks(const Partition *partition, bool is_in_sync) {
        /* A reassignment may end during the stop, so only replicas that stay count. */
        if (partition->n_leaving > 0 && is_in_sync &&
            (int64_t) (partition->n_in_sync - partition->n_leaving) <= partition->minimum)
                return true;
        if ((int64_t) partition->n_replicas <= partition->minimum)
                return is_in_sync && partition->n_in_sync < partition->n_replicas;
        if ((int64_t) partition->n_in_sync < partition->minimum)
                return true;
        return (int64_t) partition->n_in_sync == partition->minimum && is_in_sync;
}

static void name_blocking(MrTree *partitions, const char *id, const Partition *partition,
                          bool is_in_sync) {
        MrTree *list = mr_tree_need_list(mr_tree_need_map(partitions, "blocking"), id);

        const char *leader = NUMBER_KEY(mr_tree_get_int(partition->tree, "leader_id", -1));

        count(mr_tree_need_map(partitions, "blocked_counts"), id);
        count(mr_tree_need_map(mr_tree_need_map(partitions, "blocked_led_by"), id),
              is_in_sync ? leader : "-1");
        if (mr_tree_size(list) >= NAMED_MAX)
                return;
        _cleanup_free_ char *text =
                mr_strf("%s-%lld: %zu of %zu in sync, needs %lld", partition->topic,
                        (long long) partition->index, partition->n_in_sync, partition->n_replicas,
                        (long long) partition->minimum);
        mr_tree_append(list, mr_tree_new_string(text));
}

/* Keeps the first names in sort order, because Kafka lists topics in no stable order. */
static void name_topic(MrTree *partitions, const char *key, const char *id, const char *topic) {
        MrTree *names = mr_tree_need_map(mr_tree_need_map(partitions, key), id);

        count(names, topic);
        if (mr_tree_size(names) > NAMED_MAX)
                mr_tree_remove_at(names, NAMED_MAX);
}

/* Without a leader, any replica may be the one with all messages. The in-sync set does not tell
 * which: since Kafka 4.1 it is empty then. */
static void add_only_here(MrTree *partitions, const Partition *partition, int64_t id) {
        int64_t leader = mr_tree_get_int(partition->tree, "leader_id", -1);

        if (!kafka_partition_is_stranded(partition->tree) || (leader >= 0 && leader != id))
                return;
        _cleanup_free_ char *name = mr_strf("%s-%" PRId64, partition->topic, partition->index);
        count(mr_tree_need_map(partitions, "only_here"), NUMBER_KEY(id));
        name_topic(partitions, "only_here_names", NUMBER_KEY(id), name);
}

static void add_replica(MrTree *partitions, const Partition *partition, int64_t id) {
        const char *text = NUMBER_KEY(id);
        bool is_in_sync = tree_has_number(mr_tree_get(partition->tree, "isr_nodes"), id);

        count(mr_tree_need_map(partitions, "hosted"), text);
        name_topic(partitions, "topics", text, partition->topic);
        if ((int64_t) partition->n_replicas <= partition->minimum)
                name_topic(partitions, "no_spare", text, partition->topic);
        if (!is_in_sync && !tree_has_number(mr_tree_get(partition->move, "adding_replicas"), id))
                count(mr_tree_need_map(partitions, "not_in_sync"), text);
        add_only_here(partitions, partition, id);
        if (is_in_sync && partition->n_in_sync == 1 && partition->n_replicas > 1 &&
            mr_tree_get_int(partition->tree, "leader_id", -1) == id)
                count(mr_tree_need_map(partitions, "unfollowed"), text);
        if (!blocks(partition, is_in_sync))
                return;
        name_blocking(partitions, text, partition, is_in_sync);
        if (!is_in_sync || mr_tree_get_int(partition->tree, "leader_id", -1) < 0)
                count(mr_tree_need_map(partitions, "blocked_unserved"), text);
}

/* Records how many of its replicas in one rack the partition can spare at once. */
static void add_racks(MrTree *partitions, const Partition *partition, const MrTree *racks) {
        _cleanup_(mr_tree_freep) MrTree *by_rack = mr_tree_new_map();
        int64_t spare = (int64_t) partition->n_in_sync - (int64_t) partition->n_leaving -
                        (partition->minimum > 1 ? partition->minimum : 1);

        MR_TREE_EACH_IN (replica, partition->tree, "replica_nodes") {
                const char *id = NUMBER_KEY(mr_tree_int(replica, -1)),
                           *rack = mr_tree_get_string(racks, id);
                if (rack)
                        count(mr_tree_need_map(by_rack, rack), id);
        }
        MR_TREE_EACH (ids, by_rack) {
                _cleanup_buf_ MrBuf key = {};
                if (mr_tree_size(ids) < 2)
                        continue;
                for (size_t i = 0; i < mr_tree_size(ids); i++)
                        mr_buf_printf(&key, " %s", mr_tree_key(ids, i));
                MrTree *all = mr_tree_need_map(partitions, "in_one_rack");
                if (spare <= mr_tree_get_int(all, mr_buf_text(&key), spare))
                        mr_tree_set_int(all, mr_buf_text(&key), spare);
        }
}

static void count_troubles(MrTree *partitions, const Partition *partition) {
        const char *worst = NULL;

        /* As in Kafka's own metric, replicas that are being added are not missing. */
        if (partition->n_in_sync + tree_count(partition->move, "adding_replicas") <
            partition->n_replicas)
                count(partitions, worst = "under_replicated");
        if (partition->n_in_sync < partition->n_replicas &&
            (int64_t) partition->n_in_sync < partition->minimum)
                count(partitions, worst = "below_minimum");
        if (mr_tree_get_int(partition->tree, "leader_id", -1) < 0)
                count(partitions, worst = "offline");
        if (worst)
                count(mr_tree_need_map(mr_tree_need_map(partitions, "unwell"), worst),
                      partition->topic);
}

static void add_partition(MrTree *partitions, const char *topic, const MrTree *tree,
                          int64_t minimum, const MrTree *moves) {
        const MrTree *replicas = mr_tree_get(tree, "replica_nodes");
        Partition partition = {
                .topic = topic,
                .tree = tree,
                .index = mr_tree_get_int(tree, "partition_index", -1),
                .n_replicas = mr_tree_size(replicas),
                .n_in_sync = mr_tree_size(mr_tree_get(tree, "isr_nodes")),
                .minimum = minimum,
        };

        partition.move = moves ? mr_tree_get(moves, NUMBER_KEY(partition.index)) : NULL;
        MR_TREE_EACH_IN (id, partition.move, "removing_replicas")
                partition.n_leaving +=
                        tree_has_number(mr_tree_get(tree, "isr_nodes"), mr_tree_int(id, -1));
        count(partitions, "total");
        if (partition.n_replicas < 3)
                count(partitions, "below_three");
        if (mr_starts_with(topic, "__") &&
            (int64_t) partition.n_replicas <
                    mr_tree_get_int(mr_tree_get(partitions, "factors"), topic, INT64_MAX))
                mr_tree_set_int(mr_tree_need_map(partitions, "factors"), topic,
                                (int64_t) partition.n_replicas);
        count_troubles(partitions, &partition);
        kafka_count_offline(tree, partitions);
        for (size_t i = 0; i < partition.n_replicas; i++)
                add_replica(partitions, &partition, mr_tree_int(mr_tree_at(replicas, i), -1));
        if (mr_tree_get(partitions, "racks"))
                add_racks(partitions, &partition, mr_tree_get(partitions, "racks"));
}

MrTree *kafka_view_partitions(const MrTree *metadata, const MrTree *minimums,
                              const MrTree *reassignments) {
        static const char *const maps[] = {"hosted",         "not_in_sync",    "only_here",
                                           "blocked_counts", "blocked_led_by", "blocking"};
        static const char *const counts[] = {"total", "under_replicated", "offline"};
        const MrTree *topics = mr_tree_get(metadata, "topics");
        MrTree *partitions = mr_tree_new_map();

        for (size_t i = 0; i < MR_ELEMENTS(counts); i++)
                mr_tree_set_int(partitions, counts[i], 0);
        for (size_t i = 0; i < MR_ELEMENTS(maps); i++)
                (void) mr_tree_need_map(partitions, maps[i]);
        MR_TREE_EACH_IN (broker, metadata, "brokers")
                if (!mr_is_empty(mr_tree_get_string(broker, "rack")))
                        tree_carry(mr_tree_need_map(partitions, "racks"),
                                   NUMBER_KEY(mr_tree_get_int(broker, "node_id", -1)), broker,
                                   "rack");
        MR_TREE_EACH (topic, topics) {
                _cleanup_(mr_tree_freep) MrTree *list = kafka_layout_partitions(topic);
                const char *name = mr_tree_get_string(topic, "name");
                int64_t minimum = name ? mr_tree_get_int(minimums, name, 1) : 1;
                for (size_t k = 0; name && k < mr_tree_size(list); k++)
                        add_partition(partitions, name, mr_tree_at(list, k), minimum,
                                      mr_tree_get(reassignments, name));
        }
        return partitions;
}

/* The leader reports the present as its own fetch time, so no other clock takes part. */
static bool is_silent(const MrTree *voters, const MrTree *replica) {
        MR_TREE_EACH (voter, voters) {
                int64_t now = mr_tree_get_int(voter, "last_fetch_timestamp", -1);
                if (now > 0 &&
                    now - SILENT_MSEC > mr_tree_get_int(replica, "last_fetch_timestamp", -1))
                        return true;
        }
        return false;
}

MrTree *kafka_view_quorum(const MrTree *describe_quorum) {
        const MrTree *topic = mr_tree_at(mr_tree_get(describe_quorum, "topics"), 0);
        const MrTree *partition = mr_tree_at(mr_tree_get(topic, "partitions"), 0);
        const MrTree *list = mr_tree_get(partition, "current_voters");
        MrTree *quorum = mr_tree_new_map(), *voters = mr_tree_need_map(quorum, "voters");
        int64_t leader = mr_tree_get_int(partition, "leader_id", -1), end = 0;

        mr_tree_set_int(quorum, "leader", leader);
        mr_tree_set_int(quorum, "leader_epoch", mr_tree_get_int(partition, "leader_epoch", -1));
        for (size_t i = 0; i < mr_tree_size(list); i++)
                if (mr_tree_get_int(mr_tree_at(list, i), "replica_id", -2) == leader)
                        end = mr_tree_get_int(mr_tree_at(list, i), "log_end_offset", 0);
        MR_TREE_EACH (voter, list) {
                int64_t offset = mr_tree_get_int(voter, "log_end_offset", -1);
                _cleanup_free_ char *id =
                        mr_strf("%lld", (long long) mr_tree_get_int(voter, "replica_id", -1));
                MrTree *entry = mr_tree_need_map(voters, id);
                /* A voter that has never fetched has no offset. */
                mr_tree_set_int(entry, "lag", offset < 0 ? -1 : offset < end ? end - offset : 0);
                mr_tree_set_int(entry, "last_caught_up_ms",
                                mr_tree_get_int(voter, "last_caught_up_timestamp", -1));
                if (is_silent(list, voter))
                        mr_tree_set_bool(entry, "silent", true);
        }
        return quorum;
}

MrTree *kafka_view_log_dirs(const MrTree *describe_log_dirs) {
        const MrTree *results = mr_tree_get(describe_log_dirs, "results");
        MrTree *dirs = mr_tree_new_map();

        MR_TREE_EACH (result, results) {
                const MrTree *topics = mr_tree_get(result, "topics");
                const char *path = mr_tree_get_string(result, "log_dir");
                int64_t n = 0;
                for (size_t k = 0; k < mr_tree_size(topics); k++)
                        n += (int64_t) mr_tree_size(
                                mr_tree_get(mr_tree_at(topics, k), "partitions"));
                if (path)
                        mr_tree_set_int(dirs, path,
                                        mr_tree_get_int(result, "error_code", 0) ? -1 : n);
        }
        return dirs;
}

MrTree *kafka_view_features(const MrTree *api_versions) {
        /* A broker that has not read the metadata log yet answers with placeholders. */
        const MrTree *list = mr_tree_get_int(api_versions, "finalized_features_epoch", -1) >= 0
                                     ? mr_tree_get(api_versions, "finalized_features")
                                     : NULL;
        MrTree *all = mr_tree_new_map(), *features = mr_tree_need_map(all, "");

        MR_TREE_EACH (feature, list) {
                const char *name = mr_tree_get_string(feature, "name");
                _cleanup_free_ char *level = mr_strf(
                        "%lld", (long long) mr_tree_get_int(feature, "max_version_level", 0));
                if (name)
                        mr_tree_set_string(features, name, level);
        }
        return all;
}

static const MrTree *quorum_partition(const MrTree *describe_quorum) {
        const MrTree *topic = mr_tree_at(mr_tree_get(describe_quorum, "topics"), 0);

        return mr_tree_at(mr_tree_get(topic, "partitions"), 0);
}

static const char *directory_of(const MrTree *replica) {
        const char *directory = mr_tree_get_string(replica, "replica_directory_id");

        return mr_is_empty(directory) || mr_streq(directory, NO_DIRECTORY) ? NULL : directory;
}

/* A replaced disk stays listed for minutes. The current one has the newest fetch time. */
static bool is_former(const MrTree *replicas, const MrTree *replica) {
        int64_t id = mr_tree_get_int(replica, "replica_id", -1),
                asked = mr_tree_get_int(replica, "last_fetch_timestamp", -1);

        MR_TREE_EACH (other, replicas)
                if (mr_tree_get_int(other, "replica_id", -1) == id &&
                    mr_tree_get_int(other, "last_fetch_timestamp", -1) > asked)
                        return true;
        return false;
}

void kafka_view_members(const MrTree *describe_quorum, MrTree *view) {
        const MrTree *partition = quorum_partition(describe_quorum),
                     *voters = mr_tree_get(partition, "current_voters"),
                     *observers = mr_tree_get(partition, "observers");
        MrTree *voting = mr_tree_need_map(mr_tree_need_map(view, "voters"), ""),
               *following = mr_tree_need_map(view, "observers");
        int64_t end = mr_tree_get_int(partition, "high_watermark", 0);

        MR_TREE_EACH (voter, voters) {
                _cleanup_free_ char *key =
                        mr_strf("%lld/%s", (long long) mr_tree_get_int(voter, "replica_id", -1),
                                directory_of(voter));
                if (directory_of(voter))
                        mr_tree_set_string(voting, key, "votes");
        }
        MR_TREE_EACH (observer, observers) {
                _cleanup_free_ char *id =
                        mr_strf("%lld", (long long) mr_tree_get_int(observer, "replica_id", -1));
                int64_t offset = is_silent(voters, observer)
                                         ? -1
                                         : mr_tree_get_int(observer, "log_end_offset", -1);
                if (is_former(voters, observer) || is_former(observers, observer))
                        continue;
                MrTree *entry = mr_tree_need_map(following, id);
                mr_tree_set_string(entry, "directory", directory_of(observer));
                if (mr_tree_get_int(observer, "last_fetch_timestamp", -1) > 0)
                        tree_carry(entry, "last_fetch_ms", observer, "last_fetch_timestamp");
                mr_tree_set_int(entry, "lag", offset < 0 ? -1 : offset < end ? end - offset : 0);
        }
}

MrTree *kafka_view_registrations(const MrTree *describe_cluster) {
        const MrTree *brokers = mr_tree_get(describe_cluster, "brokers");
        MrTree *result = mr_tree_new_map(), *all = mr_tree_need_map(result, "");

        MR_TREE_EACH (broker, brokers) {
                _cleanup_free_ char *id =
                        mr_strf("%lld", (long long) mr_tree_get_int(broker, "broker_id", -1));
                if (mr_tree_get_bool(broker, "is_fenced", false))
                        mr_tree_set_string(all, id, "fenced");
        }
        return result;
}

MrTree *kafka_view_controllers(const MrTree *describe_cluster) {
        const MrTree *controllers = mr_tree_get(describe_cluster, "brokers");
        MrTree *result = mr_tree_new_map(), *all = mr_tree_need_map(result, "");

        for (size_t i = 0; i < mr_tree_size(controllers); i++) {
                _cleanup_free_ char *id =
                        mr_strf("%lld", (long long) mr_tree_get_int(mr_tree_at(controllers, i),
                                                                    "broker_id", -1));
                mr_tree_set_string(all, id, "registered");
        }
        return result;
}
