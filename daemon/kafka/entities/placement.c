#include "kafka/entities/placement.h"

#include "kafka/trees.h"

/* Criteria in order of importance. The candidate with the highest rank is chosen. */
typedef struct Rank {
        int64_t criteria[5];
} Rank;

static bool rank_is_above(const Rank *a, const Rank *b) {
        for (size_t i = 0; i < MR_ELEMENTS(a->criteria); i++)
                if (a->criteria[i] != b->criteria[i])
                        return a->criteria[i] > b->criteria[i];
        return false;
}

static MrTree *broker_of(const MrTree *brokers, const MrTree *replica) {
        return mr_tree_get(brokers, NUMBER_KEY(mr_tree_int(replica, -1)));
}

static int64_t count_in_rack(const MrTree *brokers, const MrTree *replicas, const MrTree *broker) {
        int64_t n = 0;

        MR_TREE_EACH (replica, replicas)
                n += mr_streq(mr_tree_get_string(broker_of(brokers, replica), "rack"),
                              mr_tree_get_string(broker, "rack"));
        return n;
}

static bool add_replica(MrTree *brokers, MrTree *replicas) {
        MrTree *chosen = NULL;
        Rank best = {};

        MR_TREE_EACH (broker, brokers) {
                if (tree_has_number(replicas, mr_tree_get_int(broker, "node_id", -1)))
                        continue;
                Rank rank = {{-count_in_rack(brokers, replicas, broker),
                              -mr_tree_get_int(broker, "load", 0)}};
                if (!chosen || rank_is_above(&rank, &best)) {
                        chosen = broker;
                        best = rank;
                }
        }
        if (!chosen)
                return false;
        mr_tree_append(replicas, mr_tree_copy(mr_tree_get(chosen, "node_id")));
        tree_increase(chosen, "load", 1);
        return true;
}

static void drop_replica(MrTree *brokers, const MrTree *partition, MrTree *replicas) {
        size_t chosen = 0;
        Rank best = {};

        MR_TREE_EACH (replica, replicas) {
                const MrTree *broker = broker_of(brokers, replica);
                int64_t id = mr_tree_int(replica, -1);
                Rank rank = {{
                        id != mr_tree_get_int(partition, "leader_id", -1),
                        !tree_has_number(mr_tree_get(partition, "isr_nodes"), id),
                        count_in_rack(brokers, replicas, broker),
                        replica_at > 0, /* the first one is the preferred leader */
                        mr_tree_get_int(broker, "load", 0),
                }};
                if (!rank_is_above(&best, &rank)) {
                        chosen = replica_at;
                        best = rank;
                }
        }
        tree_increase(broker_of(brokers, mr_tree_at(replicas, chosen)), "load", -1);
        mr_tree_remove_at(replicas, chosen);
}

MrTree *placement_resize(MrTree *brokers, const MrTree *partition, size_t n_replicas) {
        MrTree *replicas = mr_tree_new_list();

        MR_TREE_EACH_IN (replica, partition, "replica_nodes")
                mr_tree_append(replicas, mr_tree_copy(replica));
        while (mr_tree_size(replicas) > n_replicas)
                drop_replica(brokers, partition, replicas);
        while (mr_tree_size(replicas) < n_replicas)
                if (!add_replica(brokers, replicas))
                        return mr_tree_free(replicas);
        return replicas;
}
