#include "view.h"

#include <inttypes.h>
#include <stdio.h>

#include "str.h"

const MrFactField id_fields[] = {{"", .type = MR_FACT_NUMBER}, {}};
const MrFactField number_fields[] = {MR_FACT("", SeenNumber, n), {}};
const MrFactField truth_fields[] = {MR_FACT("", SeenTruth, is), {}};
static const MrFactField tree_fields[] = {MR_FACT("", SeenTree, tree), {}};
static const MrFactField rack_fields[] = {MR_FACT("", SeenBroker, rack), {}};
static const MrFactField broker_fields[] = {MR_FACT("rack", SeenBroker, rack), {}};
static const MrFactField group_fields[] = {MR_FACT_INDEX("", SeenGroup, numbers, number_fields),
                                           {}};

static const MrFactField voter_fields[] = {
        MR_FACT("lag", SeenMember, lag),
        MR_FACT("last_caught_up_ms", SeenMember, last_caught_up_ms),
        MR_FACT("silent", SeenMember, is_silent),
        {},
};

static const MrFactField observer_fields[] = {
        MR_FACT("lag", SeenMember, lag),
        MR_FACT("last_fetch_ms", SeenMember, last_fetch_ms),
        MR_FACT("directory", SeenMember, directory),
        {},
};

static const MrFactField quorum_fields[] = {
        MR_FACT("leader", SeenQuorum, leader),
        MR_FACT("high_watermark", SeenQuorum, high_watermark),
        MR_FACT_INDEX("voters", SeenQuorum, voters, voter_fields),
        {},
};

const MrFactField outage_fields[] = {
        MR_FACT("offline_alone", SeenOutages, offline_alone),
        MR_FACT("offline_shared", SeenOutages, offline_shared),
        MR_FACT("under_replicated", SeenOutages, under_replicated),
        MR_FACT("below_minimum", SeenOutages, below_minimum),
        {},
};

static const MrFactField unwell_fields[] = {
        MR_FACT("offline", SeenUnwell, offline),
        MR_FACT("below_minimum", SeenUnwell, below_minimum),
        MR_FACT("under_replicated", SeenUnwell, under_replicated),
        {},
};

static const MrFactField partitions_fields[] = {
        MR_FACT("offline", SeenPartitions, offline),
        MR_FACT_NESTED("", SeenPartitions, outages, outage_fields),
        MR_FACT_NESTED("unwell", SeenPartitions, unwell, unwell_fields),
        MR_FACT_INDEX("hosted", SeenPartitions, hosted, number_fields),
        MR_FACT_INDEX("not_in_sync", SeenPartitions, not_in_sync, number_fields),
        MR_FACT_INDEX("only_here", SeenPartitions, only_here, number_fields),
        MR_FACT_INDEX("blocked_counts", SeenPartitions, blocked, number_fields),
        MR_FACT_INDEX("blocked_unserved", SeenPartitions, blocked_unserved, number_fields),
        MR_FACT_INDEX("unfollowed", SeenPartitions, unfollowed, number_fields),
        MR_FACT_INDEX("blocked_led_by", SeenPartitions, blocked_led_by, group_fields),
        MR_FACT_INDEX("topics", SeenPartitions, topics, tree_fields),
        MR_FACT_INDEX("no_spare", SeenPartitions, no_spare, tree_fields),
        MR_FACT_INDEX("only_here_names", SeenPartitions, only_here_names, tree_fields),
        MR_FACT_INDEX("blocking", SeenPartitions, blocking, tree_fields),
        MR_FACT("below_three", SeenPartitions, below_three),
        MR_FACT_INDEX("factors", SeenPartitions, factors, number_fields),
        MR_FACT_INDEX("in_one_rack", SeenPartitions, in_one_rack, number_fields),
        MR_FACT_INDEX("racks", SeenPartitions, racks, rack_fields),
        {},
};

static const MrFactField space_fields[] = {
        MR_FACT("size", SeenSpace, size),
        MR_FACT("free", SeenSpace, free),
        {},
};

static const MrFactField spaces_fields[] = {MR_FACT_INDEX("", SeenSpaces, paths, space_fields), {}};

static const MrFactField disk_fields[] = {
        MR_FACT("open", SeenDisk, n_open),
        MR_FACT("cordoned", SeenDisk, n_cordoned),
        MR_FACT("total", SeenDisk, total),
        MR_FACT("usable", SeenDisk, usable),
        MR_FACT("sizes", SeenDisk, sizes),
        MR_FACT("futures", SeenDisk, futures),
        {},
};

static const MrFactField disks_fields[] = {
        MR_FACT_NESTED("", SeenDisks, sum, disk_fields),
        MR_FACT_INDEX("dirs", SeenDisks, dirs, disk_fields),
        {},
};

static const MrFactField partition_fields[] = {
        MR_FACT("leader", SeenPartition, leader),
        MR_FACT_ITEMS("replicas", SeenPartition, replicas, id_fields),
        MR_FACT_ITEMS("removing_replicas", SeenPartition, removing, id_fields),
        MR_FACT_INDEX("ends", SeenPartition, ends, number_fields),
        MR_FACT_INDEX("epochs", SeenPartition, epochs, number_fields),
        {},
};

static const MrFactField topic_fields[] = {
        MR_FACT_INDEX("", SeenTopic, partitions, partition_fields), {}};

static const MrFactField name_fields[] = {
        MR_FACT("topic", PartitionName, topic),
        MR_FACT("index", PartitionName, index),
        {},
};

static const MrFactField leader_fields[] = {MR_FACT_ITEMS("", SeenLeader, partitions, name_fields),
                                            {}};

static const MrFactField displaced_fields[] = {
        MR_FACT_INDEX("", SeenDisplaced, leaders, leader_fields), {}};

static const MrFactField leaders_fields[] = {
        MR_FACT_INDEX("ahead", SeenLeaders, ahead, group_fields),
        MR_FACT_INDEX("displaced", SeenLeaders, displaced, displaced_fields),
        {},
};

const MrFactField view_fields[] = {
        MR_FACT("error", ClusterView, error),
        MR_FACT("cluster_id", ClusterView, cluster_id),
        MR_FACT("controller", ClusterView, controller),
        MR_FACT_INDEX("brokers", ClusterView, brokers, broker_fields),
        MR_FACT_NESTED("quorum", ClusterView, quorum, quorum_fields),
        MR_FACT_INDEX("observers", ClusterView, observers, observer_fields),
        MR_FACT_NESTED("partitions", ClusterView, partitions, partitions_fields),
        MR_FACT_NESTED("leaders", ClusterView, leaders, leaders_fields),
        MR_FACT_INDEX("configs", ClusterView, configs, tree_fields),
        MR_FACT_INDEX("overrides", ClusterView, overrides, tree_fields),
        MR_FACT_INDEX("beneath", ClusterView, beneath, tree_fields),
        MR_FACT_INDEX("read", ClusterView, read, tree_fields),
        MR_FACT_INDEX("usual", ClusterView, usual, tree_fields),
        MR_FACT_INDEX("hidden", ClusterView, hidden, tree_fields),
        MR_FACT_INDEX("fixed", ClusterView, fixed, tree_fields),
        MR_FACT_INDEX("rates", ClusterView, rates, tree_fields),
        MR_FACT_INDEX("disk_rates", ClusterView, disk_rates, tree_fields),
        MR_FACT_INDEX("loggers", ClusterView, loggers, tree_fields),
        MR_FACT_INDEX("quotas", ClusterView, quotas, tree_fields),
        MR_FACT_INDEX("features", ClusterView, features, tree_fields),
        MR_FACT_INDEX("voters", ClusterView, votes, tree_fields),
        MR_FACT_INDEX("registrations", ClusterView, registrations, tree_fields),
        MR_FACT_INDEX("controllers", ClusterView, controllers, tree_fields),
        MR_FACT_INDEX("offline_dirs", ClusterView, offline_dirs, tree_fields),
        MR_FACT_INDEX("log_dirs", ClusterView, log_dirs, group_fields),
        MR_FACT_INDEX("space", ClusterView, space, spaces_fields),
        MR_FACT_INDEX("disks", ClusterView, disks, disks_fields),
        MR_FACT_INDEX("stranded", ClusterView, stranded, topic_fields),
        MR_FACT_INDEX("reassignments", ClusterView, reassignments, topic_fields),
        MR_FACT("writers", ClusterView, writers),
        MR_FACT_INDEX("topic_bytes", ClusterView, topic_bytes, tree_fields),
        MR_FACT("producers", ClusterView, producers),
        MR_FACT("replicas", ClusterView, replicas),
        MR_FACT("minimums", ClusterView, minimums),
        MR_FACT("topic_options", ClusterView, topic_options),
        MR_FACT("remote_topics", ClusterView, remote_topics),
        MR_FACT("writes", ClusterView, writes),
        MR_FACT_INDEX("migrating", ClusterView, migrating, truth_fields),
        {},
};

const ClusterView *view_read(const MrTree *tree, MrArena *arena) {
        ClusterView *view = mr_arena_new_array(arena, ClusterView, 1);
        SeenPartitions *partitions = &view->partitions;

        mr_fact_read_all(view_fields, tree, arena, view);
        view->is_asked = tree;
        if (!tree)
                view->error = "it has not been asked yet";
        partitions->are_known = partitions->offline.is_known && partitions->not_in_sync.items &&
                                partitions->blocked.items && partitions->only_here.items;
        return view;
}

const char *view_key(char text[ID_KEY_MAX], int64_t id) {
        (void) snprintf(text, ID_KEY_MAX, "%" PRId64, id);
        return text;
}

MrNumber view_count(SeenNumbers counts, int64_t id) {
        const SeenNumber *count = MR_FIND(counts, ID_KEY(id));

        return count ? count->n : (MrNumber){.is_known = counts.items};
}

const MrTree *view_tree(SeenTrees trees, const char *key) {
        return MR_GET(trees, key).tree;
}

bool view_lists_broker(const ClusterView *view, int64_t id) {
        return MR_FIND(view->brokers, ID_KEY(id));
}

bool view_has_answer(const ClusterView *view, int64_t id) {
        return view_tree(view->configs, ID_KEY(id));
}

MrNumber view_feature(const ClusterView *view, const char *name) {
        const char *text = mr_tree_get_string(view_tree(view->features, ""), name);
        int64_t level;

        return text && mr_parse_int(text, &level) == 0 ? mr_number(level) : (MrNumber){};
}

const SeenPartition *view_reassignment(const ClusterView *view, const char *topic, int64_t index) {
        const SeenTopic *seen = MR_FIND(view->reassignments, topic);

        return seen ? MR_FIND(seen->partitions, ID_KEY(index)) : NULL;
}

int64_t view_leader(const SeenQuorum *quorum) {
        return mr_number_or(quorum->leader, -1);
}
