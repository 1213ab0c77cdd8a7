/* Membership of a running cluster: adds and removes voters one at a time, and unregisters removed
 * nodes. */

#include <inttypes.h>
#include <string.h>

#include "claim-fact.h"
#include "dynamic.h"
#include "internal/assumed.h"
#include "plugins/common/nodes/pools.h"
#include "plugins/kafka/adoption/inherited.h"
#include "plugins/kafka/cluster/entity.h"
#include "plugins/kafka/cluster/look.h"
#include "plugins/kafka/cluster/relocation.h"
#include "quorum.h"
#include "removed-controllers.h"

/* A broker whose controllers have all left is fenced, and hangs at its shutdown. So the source
 * first stops each broker that has no vote. The leader goes last. */
static int64_t relocation_next_voter(const KafkaCluster *cluster) {
        const Relocation *r = cluster->relocation;
        int64_t next = -1, id;

        if (!relocation_work(cluster) || r->foreign_voters == 0 || r->own_voters == 0)
                return -1;
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (cluster->nodes[i].is_controller && !look_node_runs(cluster, &cluster->nodes[i]))
                        return -1;
        MR_EACH (broker, r->foreign)
                if (relocation_is_target(cluster) &&
                    view_lists_broker(cluster->view, broker->value) &&
                    !kafka_may_vote(cluster, broker->value))
                        return -1;
        MR_EACH (voter, cluster->quorum->voters)
                if (mr_parse_int(voter->key, &id) == 0 && !relocation_is_own(cluster, id) &&
                    (next < 0 || next == view_leader(cluster->quorum) ||
                     (id != view_leader(cluster->quorum) && mr_number_or(voter->lag, -1) != 0)))
                        next = id;
        return next;
}

#define CAUGHT_UP 1000 /* records; the leader itself waits for the rest */

static void add_setting(const KafkaCluster *cluster, const char *scope, const char *key,
                        const char *value, MrParts *parts) {
        kafka_add_setting(cluster->raw_view,
                          (KafkaSetting){scope, key, value, .may_be_unlisted = true,
                                         .repairs = cluster->is_adopting},
                          parts);
}

/* "CONTROLPLANE-9090://h1:9090" of a controller that runs; NULL when that is not known. */
static const char *listener_of(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        return fact ? dynamic_listener(cluster, fact->settings) : NULL;
}

/* Kafka lists a removed node or disk as an observer for minutes, and would give it a vote that
 * nobody can cast. So the entry must come from the process that runs now. */
static bool is_of_this_process(const KafkaCluster *cluster, const KafkaNode *node,
                               SeenMember observer) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        return fact && (fact->state == MR_NODE_RUNNING || fact->state == MR_NODE_STARTING) &&
               (fact->since == 0 || mr_number_or(observer.last_fetch_ms, 0) / 1000 > fact->since);
}

/* Adds the next joining controller that has caught up. Returns false if all of them vote. */
static bool add_vote(const KafkaCluster *cluster, MrParts *parts) {

        bool waits = false;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                if (!node->is_controller || !node->joins || kafka_vote_of(cluster, node->id))
                        continue;
                /* A dropped node gets a vote back only if partitions are known to keep it. */
                if (node->kept_because && kafka_kept_by(cluster, node->id) <= 0)
                        continue;
                SeenMember seen = MR_GET(cluster->view->observers, ID_KEY(node->id));
                const char *directory = seen.directory, *listener = listener_of(cluster, node);
                int64_t lag = mr_number_or(seen.lag, -1);
                waits = true;
                if (!directory || !listener || lag < 0 || lag > CAUGHT_UP ||
                    !is_of_this_process(cluster, node, seen) || look_has_lost_log(cluster, node))
                        continue;
                add_setting(cluster, "voter/",
                            mr_arena_strf(cluster->arena, "%" PRId64 "/%s", node->id, directory),
                            listener, parts);
                return true;
        }
        return waits;
}

/* Removes a voter only if the remaining ones have a majority. */
static bool take_vote_of(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts) {
        const char *vote = kafka_vote_of(cluster, node->id);

        if (!vote || !kafka_majority_after(cluster, node))
                return false;
        add_setting(cluster, "voter/", vote, NULL, parts);
        return true;
}

/* A missing disk may only be unmounted, and a node without a vote cannot help to elect a leader.
 * So only the node's process shows that its disk was replaced. If the disk with the vote follows
 * too, the observer is a clone. */
static bool has_replaced_disk(const KafkaCluster *cluster, const KafkaNode *node) {
        SeenMember seen = MR_GET(cluster->view->observers, ID_KEY(node->id));

        return node->joins && dynamic_follows_with_another(cluster, node) &&
               is_of_this_process(cluster, node, seen) && mr_number_or(seen.lag, -1) >= 0 &&
               look_lags(cluster, node);
}

/* Ephemeral storage cannot return, and the next pod of a founder may format it with the old id.
 * A container that only restarts keeps it. */
static bool drops_ephemeral_disk(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        return node->joins && kafka_vote_of(cluster, node->id) &&
               storage_volume_at(node->storage, node->metadata)->type == STORAGE_EPHEMERAL &&
               (!fact || fact->state == MR_NODE_ABSENT || fact->state == MR_NODE_STOPPING ||
                fact->state == MR_NODE_STOPPED);
}

/* Removes the vote of a replaced disk. The new one cannot vote before that. */
static bool take_lost_vote(const KafkaCluster *cluster, MrParts *parts) {
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (has_replaced_disk(cluster, &cluster->nodes[i]) ||
                    drops_ephemeral_disk(cluster, &cluster->nodes[i]))
                        return take_vote_of(cluster, &cluster->nodes[i], parts);
        return false;
}

static bool dismiss(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts) {
        if (!inherited_is_secured(cluster)) {
                mr_waitf(parts, (MrWait){MR_GATE_SPEC, .reason = "ControllerScaling"},
                         "%s stays a voter, because inherited options name it; " SECURE_FIRST,
                         node->name);
                return false;
        }
        if (node->leaves && inherited_joins_by_itself(cluster, node)) {
                mr_waitf(parts,
                         (MrWait){MR_GATE_SPEC, .reason = "ControllerScaling",
                                  .ends = MR_ENDS_BY_ITSELF},
                         "%s stays a voter until it has restarted without " OPTION_AUTO_JOIN,
                         node->name);
                return false;
        }
        return !dynamic_is_needed(cluster, node) && take_vote_of(cluster, node, parts);
}

/* Removes one leaving voter. Called after all new voters have joined. */
static void take_vote(const KafkaCluster *cluster, MrParts *parts) {
        const KafkaNode foreign = {.id = relocation_next_voter(cluster)};

        if (foreign.id >= 0 && take_vote_of(cluster, &foreign, parts))
                return;
        for (size_t i = cluster->n_nodes; i-- > 0;)
                if (cluster->nodes[i].leaves && dismiss(cluster, &cluster->nodes[i], parts))
                        return;
        for (size_t i = 0; i < cluster->n_leftovers; i++) {
                const KafkaLeftover *leftover = &cluster->leftovers[i];
                KafkaNode node = kafka_leftover_node(leftover);
                if (node.is_controller && dismiss(cluster, &node, parts))
                        return;
        }
}

static bool is_member(const KafkaCluster *cluster, const char *id) {
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (mr_streq(kafka_id_text(cluster, cluster->nodes[i].id), id))
                        return true;
        for (size_t i = 0; i < cluster->n_leftovers; i++)
                if (mr_streq(kafka_id_text(cluster, cluster->leftovers[i].id), id))
                        return true;
        return false;
}

/* A controller can vanish before it has left the quorum. Its claim shows that it was ours. */
static bool take_vanished_vote(const KafkaCluster *cluster, MrParts *parts) {
        MrPairs claims =
                storage_cluster_claims(cluster->arena, cluster->facts, cluster->resource->name);

        for (size_t i = 0; i < claims.n; i++) {
                MrClaimFact claim = mr_claim_fact(cluster->facts, claims.items[i].key);
                KafkaNode node = {.name = claims.items[i].value,
                                  .id = mr_number_or(claim.identity.node_id, -1)};
                if (kafka_vote_of(cluster, node.id) &&
                    mr_streq(claim.identity.cluster_id, cluster->id) &&
                    mr_streq(claim.identity.role, "kafka") &&
                    !is_member(cluster, kafka_id_text(cluster, node.id)))
                        return take_vote_of(cluster, &node, parts);
        }
        return false;
}

/* The same for one whose disk is gone too. The status shows that it was ours. */
static bool take_diskless_vote(const KafkaCluster *cluster, MrParts *parts) {
        for (size_t i = 0; i < cluster->voters.n; i++) {
                const KafkaNode node = {.id = cluster->voters.items[i].id};
                if (cluster->voters.items[i].had_data && look_lags(cluster, &node) &&
                    !is_member(cluster, kafka_id_text(cluster, node.id)))
                        return take_vote_of(cluster, &node, parts);
        }
        return false;
}

static bool had_controller(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        const char *roles = fact ? mr_tree_get_string(mr_node_told(fact), "process.roles") : NULL;

        return roles && strstr(roles, "controller");
}

/* A controller that was removed, or a node that is only a broker by now. One that runs would
 * register again at once. */
static bool is_controller_gone(const KafkaCluster *cluster, const char *id) {
        int64_t number;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                if (mr_streq(kafka_id_text(cluster, node->id), id) &&
                    (node->is_controller || had_controller(cluster, node)))
                        return false;
        }
        for (size_t i = 0; i < cluster->n_leftovers; i++)
                if (mr_streq(kafka_id_text(cluster, cluster->leftovers[i].id), id))
                        return false;
        return mr_parse_int(id, &number) == 0 && !kafka_may_vote(cluster, number);
}

static const MrTree *registered_controllers(const KafkaCluster *cluster) {
        return view_tree(view_read(mr_facts_view(cluster->facts, "controllers"), cluster->arena)
                                 ->controllers,
                         "");
}

const char *removed_controllers(const KafkaCluster *cluster) {
        const MrTree *seen = registered_controllers(cluster);
        const char *ids = NULL, *id;

        for (size_t i = 0; (id = mr_tree_key(seen, i)); i++)
                if (is_controller_gone(cluster, id))
                        ids = ids ? mr_arena_strf(cluster->arena, "%s, %s", ids, id) : id;
        return ids;
}

/* Kafka does not raise a feature above what a registered controller supports. */
static void unregister_controllers(const KafkaCluster *cluster, MrParts *parts) {
        const MrTree *seen = registered_controllers(cluster);

        for (size_t i = 0; look_may_unregister_controllers(cluster) && i < mr_tree_size(seen); i++)
                if (is_controller_gone(cluster, mr_tree_key(seen, i)))
                        add_setting(cluster, "registration/",
                                    mr_arena_strf(cluster->arena, "controller-%s",
                                                  mr_tree_key(seen, i)),
                                    "removed", parts);
}

/* An adoption only moves the vote of a lost disk to its replacement. A voter that the spec takes
 * for a new node would look like such a disk. */
static void repair_votes(const KafkaCluster *cluster, MrParts *parts) {
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (!kafka_is_adopted(cluster, &cluster->nodes[i]))
                        return;
        if (cluster->is_dynamic && !take_lost_vote(cluster, parts))
                (void) add_vote(cluster, parts);
}

static bool may_change_members(const KafkaCluster *cluster) {
        return !cluster->resource->is_deleted && !cluster->view->error &&
               !kafka_forbidden(cluster, voters_work.changes) &&
               !kafka_has_effect(cluster, KAFKA_KEEPS_MEMBERS);
}

size_t kafka_voters_stage(const KafkaCluster *cluster) {
        if (!dynamic_may_shrink(cluster) || !may_change_members(cluster))
                return MR_STAGE_END;
        bool adds = false, removes = relocation_next_voter(cluster) >= 0;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                adds |= node->is_controller && node->joins && !node->kept_because &&
                        !kafka_vote_of(cluster, node->id);
                removes |= node->leaves && kafka_vote_of(cluster, node->id);
        }
        return adds ? VOTERS_ADDING : removes ? VOTERS_REMOVING : MR_STAGE_END;
}

static bool asks_for_controllers(const KafkaCluster *cluster) {
        const MrResource *const *pools;
        size_t n = mr_facts_members(cluster->facts, POOL_KIND, cluster->resource->name, &pools);

        for (size_t i = 0; i < n; i++) {
                const MrTree *spec = mr_tree_get(pools[i]->tree, "spec");
                if (mr_tree_get_int(spec, "replicas", 0) > 0 &&
                    mr_tree_has_string(mr_tree_get(spec, "roles"), "controller"))
                        return true;
        }
        return false;
}

/* An even number of voters is half a step, so a pause waits for an odd one. The vote of a lost disk
 * moves in the same two halves. A pause holds the second only if the quorum was even before. */
static void change_voters(const KafkaCluster *cluster, MrParts *parts) {
        const char *paused = mr_work_pause(&voters_work, cluster->resource);
        size_t n_voters = mr_tree_size(view_tree(cluster->view->votes, ""));

        if (n_voters > 0 && !dynamic_may_shrink(cluster))
                return mr_waitf(
                        parts, (MrWait){MR_GATE_SPEC, .reason = "ControllerScaling"},
                        "the voters do not change: no controller would remain; %s",
                        cluster->lacks && asks_for_controllers(cluster)
                                ? "new controllers can only join present ones, so keep the new "
                                  "pool and put the pools of the present controllers back; once "
                                  "the new ones vote, repeat the rest of the change"
                                : "take the change of the node pools back, or add a new pool of "
                                  "controllers");
        if (take_lost_vote(cluster, parts) || take_vanished_vote(cluster, parts) ||
            take_diskless_vote(cluster, parts))
                return;
        if (paused && kafka_voters_stage(cluster) != MR_STAGE_END && n_voters % 2 == 1)
                mr_waitf(parts, (MrWait){MR_GATE_SPEC, .reason = "ProcedureWaits"},
                         "the voters do not change: %s", paused);
        else if (!add_vote(cluster, parts))
                take_vote(cluster, parts);
}

void kafka_add_members(const KafkaCluster *cluster, MrParts *parts) {
        if (!cluster->is_kraft || cluster->resource->is_deleted || cluster->view->error)
                return;
        if (cluster->is_adopting)
                return repair_votes(cluster, parts);
        if (!may_change_members(cluster))
                return;
        if (cluster->is_dynamic)
                change_voters(cluster, parts);
        kafka_unregister_brokers(cluster, parts);
        unregister_controllers(cluster, parts);
}
