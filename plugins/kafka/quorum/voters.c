/* Keeps empty voters from outvoting a survivor, which is any node that still has the metadata log.
 * Kafka lists the voters only while they have a leader, so status.quorum records them. */

#include "plugins/kafka/cluster/look.h"

#include "claim.h"
#include "ids.h"
#include "quorum.h"
#include "sdk/stored.h"

#include <string.h>

static bool has_data(const KafkaCluster *cluster, const KafkaNode *node) {
        return mr_claim_has_data(kafka_metadata_claim(cluster, node));
}

/* The disk of a machine that is offline is unknown, not gone. So is a claim without a marker. */
static bool may_have_data(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        MrClaimFact claim = kafka_metadata_claim(cluster, node);

        return (fact && fact->state == MR_NODE_UNKNOWN) ||
               (!claim.held_data.no && claim.lost_data.no);
}

static KafkaVoter *voter_find(const KafkaVoters *voters, int64_t id) {
        for (size_t i = 0; i < voters->n; i++)
                if (voters->items[i].id == id)
                        return &voters->items[i];
        return NULL;
}

bool kafka_had_data(const KafkaCluster *cluster, const KafkaNode *node) {
        const KafkaVoter *voter = voter_find(&cluster->voters, node->id);

        return (voter && voter->had_data) ||
               mr_claim_node_had_data(cluster->facts, cluster->resource->ns, node->name,
                                      cluster->id);
}

static bool is_emptied(const KafkaCluster *cluster, const KafkaNode *node) {
        return node->is_controller && !may_have_data(cluster, node) &&
               kafka_had_data(cluster, node);
}

/* --- the record */

static KafkaVoters voters_recorded(const KafkaCluster *cluster) {
        const MrTree *record = mr_tree_get(mr_resource_status(cluster->resource), MR_QUORUM_KEY);
        const MrTree *list = mr_tree_get(record, "voters");
        KafkaVoters voters = {
                .items = mr_arena_new_array(cluster->arena, KafkaVoter, mr_tree_size(list) + 1),
                .n = mr_tree_size(list),
                .starts_empty = mr_tree_get_bool(record, "startsEmpty", false),
        };

        for (size_t i = 0; i < voters.n; i++) {
                const MrTree *entry = mr_tree_at(list, i);
                const char *directory = mr_tree_get_string(entry, "directoryId");
                voters.items[i] = (KafkaVoter){
                        .id = mr_tree_get_int(entry, "nodeId", -1),
                        .directory = directory ? mr_arena_strdup(cluster->arena, directory) : NULL,
                        .had_data = mr_tree_get_bool(entry, "hadData", false),
                };
        }
        return voters;
}

static KafkaVoters voters_current(const KafkaCluster *cluster) {
        const SeenMembers seen = cluster->quorum->voters;
        KafkaVoters recorded = voters_recorded(cluster), voters = {};
        int64_t id;

        if (view_leader(cluster->quorum) < 0 || seen.n == 0)
                return recorded;
        voters.items = mr_arena_new_array(cluster->arena, KafkaVoter, seen.n);
        for (size_t i = 0; i < seen.n; i++) {
                if (mr_parse_int(seen.items[i].key, &id) < 0)
                        continue;
                const char *vote = cluster->is_dynamic ? kafka_vote_of(cluster, id) : NULL;
                const KafkaVoter *before = voter_find(&recorded, id);
                voters.items[voters.n++] = (KafkaVoter){
                        .id = id,
                        .directory = vote ? strchr(vote, '/') + 1 : NULL,
                        .had_data = before && before->had_data,
                };
        }
        return voters;
}

void kafka_voters_record(const KafkaCluster *cluster, MrTree *status) {
        for (size_t i = 0; i < cluster->voters.n; i++) {
                const KafkaVoter *voter = &cluster->voters.items[i];
                MrTree *list = mr_tree_need_list(mr_tree_need_map(status, MR_QUORUM_KEY), "voters"),
                       *entry = mr_tree_append(list, mr_tree_new_map());
                mr_tree_set_int(entry, "nodeId", voter->id);
                mr_tree_set_string(entry, "directoryId", voter->directory);
                mr_tree_set_bool(entry, "hadData", voter->had_data);
        }
        if (cluster->voters.starts_empty)
                mr_tree_set_bool(mr_tree_need_map(status, MR_QUORUM_KEY), "startsEmpty", true);
}

/* --- the rule */

/* Without a record, every controller counts as a voter. */
static bool votes(const KafkaCluster *cluster, const KafkaNode *node) {
        return cluster->voters.n == 0 ? node->is_controller
                                      : voter_find(&cluster->voters, node->id) != NULL;
}

static size_t count_voters(const KafkaCluster *cluster) {
        return cluster->voters.n > 0 ? cluster->voters.n : kafka_controllers(cluster);
}

/* A node without a pool has the metadata log too, and so has a claim without a node. */
static bool has_survivor_outside_spec(const KafkaCluster *cluster) {
        HOLDER_EACH (holder, cluster->holders)
                if (ids_is_unused(cluster, holder) ||
                    (holder->fact && holder->fact->state == MR_NODE_UNKNOWN))
                        return !cluster->migration.is_active;
        return false;
}

/* The status goes with a deleted cluster. If the cluster comes back without the disk of a
 * controller, the records of the claims say which ones had data. */
static void recall_voters(const KafkaCluster *cluster, KafkaVoters *voters) {
        KafkaVoter *items = mr_arena_new_array(cluster->arena, KafkaVoter, cluster->n_nodes + 1);
        bool is_any_lost = false;
        size_t n = 0;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                MrVolume volume = {.claim = kafka_claim(cluster, node, node->metadata),
                                   .cluster_id = cluster->id};
                if (!node->is_controller ||
                    !mr_claim_is_known(cluster->facts, cluster->resource->ns, &volume))
                        continue;
                items[n++] = (KafkaVoter){.id = node->id, .had_data = true};
                is_any_lost |= mr_claim_is_lost(cluster->facts, cluster->resource->ns, &volume);
        }
        if (is_any_lost && ids_has_retained_data(cluster))
                *voters = (KafkaVoters){.items = items, .n = n};
}

/* One of two controllers may restart without a majority, and then copies the log. */
static bool is_lost(const KafkaCluster *cluster, const KafkaNode *node) {
        return is_emptied(cluster, node) ||
               (look_has_lost_only_log(cluster, node) && kafka_controllers(cluster) > 2);
}

static void note_loss(KafkaCluster *cluster) {
        size_t n_lost = 0, n = count_voters(cluster);

        for (size_t i = 0; i < cluster->n_nodes; i++)
                n_lost +=
                        votes(cluster, &cluster->nodes[i]) && is_lost(cluster, &cluster->nodes[i]);
        if (n_lost == 0 || 2 * n_lost < n || !cluster->voters.has_survivor)
                return;
        /* A recovery reads only the nodes of the spec. */
        const char *unused = ids_unused_text(cluster);
        cluster->voters.loss = mr_arena_strf(
                cluster->arena,
                "%zu of %zu controllers have lost the metadata log, and empty ones could erase it "
                "on the other nodes; bring their disks back, or see 'millctl recover-quorum %s -n "
                "%s'%s%s",
                n_lost, n, cluster->resource->name, cluster->resource->ns,
                unused ? ". Before that: " : "", unused ?: "");
        kafka_wait(cluster, MR_ENDS_WITH_CAUSE, "QuorumLost", "%s", cluster->voters.loss);
}

void kafka_voters_settle(KafkaCluster *cluster) {
        KafkaVoters *voters = &cluster->voters;
        bool is_any_left = has_survivor_outside_spec(cluster), is_any_renewed = false;

        *voters = voters_current(cluster);
        if (voters->n == 0 && !cluster->migration.is_active)
                recall_voters(cluster, voters);
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                KafkaVoter *voter = voter_find(voters, node->id);
                if (voter && has_data(cluster, node))
                        voter->had_data = true;
                is_any_left |= may_have_data(cluster, node);
                is_any_renewed |= kafka_had_data(cluster, node) &&
                                  mr_claim_may_begin_anew(cluster->facts, cluster->resource->ns,
                                                          &(MrVolume){.node = node->name});
        }
        /* After a total loss, the first renewed node must not count as a survivor. */
        voters->starts_empty |= !is_any_left && is_any_renewed;
        voters->has_survivor = is_any_left && !voters->starts_empty;
        note_loss(cluster);
}

bool kafka_must_join(const KafkaCluster *cluster, const KafkaNode *node) {
        return !has_data(cluster, node) &&
               (kafka_had_data(cluster, node) || !votes(cluster, node)) &&
               (cluster->voters.has_survivor || kafka_majority_without(cluster, node));
}

/* Only a broker can report the quorum. If none runs, the processes of the voters must do. */
static bool others_are_a_majority(const KafkaCluster *cluster, const KafkaNode *node) {
        size_t n = 0;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *other = &cluster->nodes[i];
                if (other == node || !look_node_runs(cluster, other))
                        continue;
                if (other->is_broker)
                        return kafka_majority_without(cluster, node);
                n += votes(cluster, other) && has_data(cluster, other);
        }
        return 2 * n > count_voters(cluster);
}

/* ZooKeeper records that the copy is done, so a new quorum would overwrite it with its empty log.
 */
static bool has_lost_copy(const KafkaCluster *cluster) {
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (cluster->nodes[i].is_controller && may_have_data(cluster, &cluster->nodes[i]))
                        return false;
        return cluster->migration.brokers[MODE_BOTH] || cluster->migration.brokers[MODE_KRAFT];
}

const char *kafka_format_waits(const KafkaCluster *cluster, const KafkaNode *node) {
        if (node->is_controller && node->mode == MODE_BOTH && has_lost_copy(cluster))
                return "empty controllers would erase the metadata in ZooKeeper; roll the "
                       "migration back";
        if (!cluster->voters.has_survivor || !is_emptied(cluster, node))
                return NULL;
        if (cluster->voters.loss || others_are_a_majority(cluster, node))
                return cluster->voters.loss;
        /* Once it has formatted a disk, note_loss() would count it as a voter with its log. */
        return cluster->is_dynamic
                       ? "an empty controller gets its vote only from a working quorum, so a "
                         "majority of the others must run first"
                       : "an empty controller of a static quorum votes at once, so a majority of "
                         "the others must run first";
}
