/* Controllers and ZooKeeper servers elect leaders. A majority of empty voters founds a new cluster,
 * whatever exists elsewhere. */

#include "private.h"
#include "sim/world/clocks.h"

#define FIRST_LEVEL_WITH_ELR 26

const MrTree *quorum_voters(const SimProcess *process) {
        const SimCluster *own = process->home->cluster;

        return own && own->voters ? own->voters : process->listed ?: process->home->founders;
}

static bool is_up(const SimProcess *process) {
        return !process->has_ended && !process->failure && !process->is_frozen &&
               !process->is_cut_off;
}

/* With db.autocreate=false, an empty ZooKeeper server only follows. */
static bool abstains(const SimProcess *process) {
        return !process->home->cluster &&
               mr_streq(mr_tree_get_string(process->file, "db.autocreate"), "false");
}

static bool has_vote(const SimProcess *process, const SimProcess *candidate) {
        const MrTree *vote = mr_tree_get(quorum_voters(candidate), NUMBER_KEY(process->id));
        const char *directory = mr_tree_get_string(vote, "directory");

        if (!vote || !is_up(process) || !process->is_voter ||
            process->uses_zookeeper != candidate->uses_zookeeper)
                return false;
        if (process->uses_zookeeper)
                return mr_streq(process->owner, candidate->owner);
        if (!mr_streq(process->home->cluster_id, candidate->home->cluster_id) ||
            (directory && !mr_streq(directory, process->home->directory)))
                return false;
        /* A voter of a dynamic quorum tells the others its new address. And only an election needs
         * the address: LeaderState counts the fetches of a voter by its id. */
        return (directory && process->home->cluster) ||
               (process->cluster && process->cluster->leader == candidate) ||
               process_listens(process, mr_tree_get_string(vote, "address"));
}

/* Nobody votes for a candidate that lacks its log. */
static bool has_majority(const SimKafka *kafka, const SimProcess *candidate, bool needs_files) {
        SimIds ids = {};

        RUNNING_EACH (process, kafka)
                if (has_vote(process, candidate) && !abstains(process) &&
                    !(needs_files && process->lost_files_usec > 0) &&
                    (!process->home->cluster || process->home->cluster == candidate->home->cluster))
                        sim_ids_add(&ids, process->id);
        return 2 * ids.n > mr_tree_size(quorum_voters(candidate));
}

static bool can_lead(const SimKafka *kafka, const SimProcess *process) {
        /* The servers of ZooKeeper do not verify each other's names. */
        if (process->is_refused && !process->uses_zookeeper)
                return false;
        return is_up(process) && has_vote(process, process) && !abstains(process) &&
               has_majority(kafka, process, false);
}

size_t quorum_count_if_working(const SimKafka *kafka, const SimCluster *cluster) {
        RUNNING_EACH (process, kafka)
                if (process->home && process->home->cluster == cluster &&
                    can_lead(kafka, process) && has_majority(kafka, process, true))
                        return mr_tree_size(quorum_voters(process));
        return 0;
}

SimProcess *quorum_voter(const SimKafka *kafka, const SimCluster *cluster, const char *id) {
        RUNNING_EACH (process, kafka)
                if (process->cluster == cluster && process->id == atoi(id) &&
                    has_vote(process, cluster->leader))
                        return process;
        return NULL;
}

static SimCluster *found(SimKafka *kafka, const SimProcess *process) {
        SimCluster *cluster = SIM_APPEND(kafka->clusters, SimCluster);
        const SimDisk *disk = process->home;

        *cluster = (SimCluster){
                .owner = mr_strdup(process->owner),
                .is_zookeeper = process->uses_zookeeper,
                .voters = process->listed ? NULL : mr_tree_copy(disk->founders),
                .fetched = mr_tree_new_map(),
                .features = mr_tree_new_map(),
                .configs = mr_tree_new_map(),
                .quotas = mr_tree_new_map(),
        };
        model_changed(kafka, "%s founds cluster number %zu", process->name, kafka->clusters.n);
        if (cluster->is_zookeeper) {
                model_new_id(kafka, cluster->id);
                return cluster;
        }
        memcpy(cluster->id, disk->cluster_id, sizeof(cluster->id));
        mr_tree_set_int(cluster->features, "metadata.version", disk->level);
        if (cluster->voters)
                mr_tree_set_int(cluster->features, "kraft.version", 1);
        if (disk->level < FIRST_LEVEL_WITH_ELR)
                return cluster;
        mr_tree_set_int(cluster->features, ELR_FEATURE, 1);
        mr_tree_set_string(mr_tree_need_map(cluster->configs, ""), MINIMUM,
                           mr_tree_get_string(process->file, MINIMUM) ?: "1");
        return cluster;
}

static void join(SimProcess *process, SimCluster *cluster) {
        process->cluster = cluster;
        process->fetched_ms = 1000 * sim_world_sec();
        if (process->is_voter || !process->uses_zookeeper) {
                process->home->cluster = cluster;
                process->home->is_of_voter = process->is_voter;
                return;
        }
        for (size_t i = 0; i < process->n_dirs; i++) {
                SimDisk *disk = process->dirs[i].disk;
                if (!*disk->cluster_id)
                        memcpy(disk->cluster_id, cluster->id, sizeof(cluster->id));
                if (!mr_streq(disk->cluster_id, cluster->id))
                        process->failure = "ZooKeeper has another cluster id";
        }
}

static void lead(SimKafka *kafka, SimProcess *process, SimCluster *cluster) {
        join(process, cluster);
        cluster->leader = process;
        cluster->epoch++;
        /* A new controller gives every broker a new session. */
        SIM_EACH (broker, cluster->brokers)
                broker->heard_usec = kafka->sim->now;
        model_changed(kafka, "%s leads the quorum", process->name);
}

static bool knows_address_of(const SimProcess *process, const SimProcess *other) {
        _cleanup_free_ char *list =
                mr_strdup(mr_tree_get_string(process->file, "controller.quorum.bootstrap.servers"));

        MR_TREE_EACH (voter, process->listed)
                if (process_listens(other, mr_tree_get_string(voter, "address")))
                        return true;
        for (char *rest = list, *address; (address = strsep(&rest, ","));)
                if (process_listens(other, address))
                        return true;
        return false;
}

static bool reaches(const SimKafka *kafka, const SimProcess *process, const SimCluster *cluster) {
        const SimCluster *own = process->home->cluster;

        if (!cluster->leader || process->uses_zookeeper != cluster->is_zookeeper ||
            (process->is_voter && own && own != cluster))
                return false;
        if (cluster->is_zookeeper)
                return mr_streq(process->owner, cluster->owner);
        if (!mr_streq(process->home->cluster_id, cluster->id))
                return false;
        if ((own == cluster && cluster->voters) || has_vote(process, cluster->leader))
                return true;
        RUNNING_EACH (other, kafka)
                if (other->is_voter && other->cluster == cluster &&
                    knows_address_of(process, other))
                        return true;
        return false;
}

static void follow_leaders(SimKafka *kafka) {
        RUNNING_EACH (process, kafka)
                SIM_EACH (cluster, kafka->clusters)
                        if (is_up(process) && !process->cluster && reaches(kafka, process, cluster))
                                join(process, cluster);
}

static void note_fetches(const SimKafka *kafka, SimCluster *cluster) {
        const MrTree *voters = quorum_voters(cluster->leader);

        for (size_t i = 0; i < mr_tree_size(voters); i++)
                if (quorum_voter(kafka, cluster, mr_tree_key(voters, i)))
                        mr_tree_set_int(cluster->fetched, mr_tree_key(voters, i),
                                        1000 * sim_world_sec());
        RUNNING_EACH (process, kafka)
                if (process->cluster == cluster && is_up(process))
                        process->fetched_ms = 1000 * sim_world_sec();
}

void quorum_review(SimKafka *kafka) {
        SIM_EACH (cluster, kafka->clusters)
                if (cluster->leader && !can_lead(kafka, cluster->leader)) {
                        model_changed(kafka, "%s loses the quorum", cluster->leader->name);
                        cluster->leader = NULL;
                }
        RUNNING_EACH (process, kafka)
                process_check_files(kafka, process);
        RUNNING_EACH (process, kafka)
                if (is_up(process) && process->home->cluster && !process->home->cluster->leader &&
                    can_lead(kafka, process))
                        lead(kafka, process, process->home->cluster);
        follow_leaders(kafka);
        RUNNING_EACH (process, kafka)
                if (is_up(process) && !process->home->cluster && can_lead(kafka, process)) {
                        lead(kafka, process, found(kafka, process));
                        follow_leaders(kafka);
                }
        SIM_EACH (cluster, kafka->clusters)
                if (cluster->leader)
                        note_fetches(kafka, cluster);
}

static const char *state_of(const SimProcess *process) {
        if (!process->cluster || !process->cluster->leader)
                return "none";
        if (process->cluster->leader == process)
                return "leader";
        return has_vote(process, process) ? "follower" : "observer";
}

MrTree *sim_kafka_see_zookeeper(SimKafka *kafka, const MrProbe *probe) {
        MrTree *view = mr_tree_new_map(), *members = mr_tree_need_map(view, "members");

        for (size_t i = 0; i < probe->nodes.n; i++) {
                const SimProcess *process = process_find(kafka, probe->nodes.items[i]);
                MrTree *member = mr_tree_need_map(members, probe->nodes.items[i]);
                if (process && process->is_frozen)
                        mr_tree_set_string(member, "error", "it does not answer");
                else if (process && process->is_refused)
                        mr_tree_set_string(member, "error", "hostname mismatch");
                else if (process && process->is_ready)
                        mr_tree_set_string(member, "state", state_of(process));
                else
                        mr_tree_set_string(member, "error", "connection refused");
        }
        return view;
}

/* Only the id of the cluster, and the brokers that have a session. */
MrTree *sim_kafka_see_znodes(SimKafka *kafka, const MrProbe *probe) {
        const SimProcess *process = process_find(kafka, probe->nodes.items[0]);
        MrTree *view = mr_tree_new_map();

        if (!process || !is_up(process) || !process->cluster || !process->cluster->leader) {
                mr_tree_set_string(view, "error", "it does not answer");
                return view;
        }
        MrTree *znodes = mr_tree_need_map(view, "znodes");
        _cleanup_free_ char *id =
                mr_strf("{\"version\":\"1\",\"id\":\"%s\"}", process->cluster->id);

        mr_tree_set_string(mr_tree_need_map(znodes, "/cluster/id"), "data", id);
        SIM_EACH (broker, process->cluster->brokers) {
                _cleanup_free_ char *path = mr_strf("/brokers/ids/%d", broker->id);
                if (!broker->is_fenced)
                        mr_tree_set_string(mr_tree_need_map(znodes, path), "data", "{}");
        }
        return view;
}
