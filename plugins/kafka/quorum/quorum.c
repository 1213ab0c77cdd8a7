/* The controller quorum: its kind, its members and the allowed role changes. A founder is an
 * initial voter of a dynamic quorum. */

#include "dynamic.h"

#include <inttypes.h>
#include <string.h>

#include "claim-fact.h"
#include "ids.h"
#include "plugins/kafka/cluster/look.h"
#include "plugins/kafka/cluster/moves-record.h"
#include "quorum.h"
#include "sdk/adoption.h"

/* Storage records the kind of quorum. A new version never changes it. */
static int check_claim(KafkaCluster *cluster, const char *name, const char *quorum, MrError *err) {
        const Migration *m = &cluster->migration;
        bool was_kraft = !mr_streq(quorum, "zookeeper");

        /* Migrated brokers keep their claims. */
        if (!was_kraft && cluster->is_kraft &&
            (m->is_active || m->kraft_claim || m->controllers[MODE_KRAFT] ||
             m->brokers[MODE_KRAFT])) {
                cluster->is_dynamic = false;
                return 0;
        }
        if (was_kraft != cluster->is_kraft && !cluster->resource->is_deleted)
                return mr_fail(err, MR_INVALID, "spec.zookeeper",
                               "storage %s belongs to a cluster %s ZooKeeper; put spec.zookeeper "
                               "and the annotation " KRAFT_ANNOTATION
                               " back as they were, and see 'millctl help migrate'",
                               name, was_kraft ? "without" : "with");
        cluster->is_dynamic = mr_streq(quorum, "kraft-dynamic");
        return 0;
}

/* A new quorum can change its voters from Kafka 4.1 on, if its metadata is at least that of 3.9. */
static bool founds_dynamic(const KafkaCluster *cluster) {
        const char *asked = cluster->spec->kafka->metadata_version;
        const KafkaMetadata *metadata = asked ? kafka_metadata(asked) : NULL,
                            *needed = kafka_metadata("3.9-IV0");

        return kafka_version_is_at_least(cluster->version, 4, 1) &&
               (!metadata || metadata->level >= needed->level);
}

/* The claims of existing nodes show the kind of quorum, also if their pool is gone. */
static int check_used_claims(KafkaCluster *cluster, MrError *err) {
        HOLDER_EACH (holder, cluster->holders) {
                if (!holder->fact || !holder->claim)
                        continue;
                MrClaimFact claim = mr_claim_fact(cluster->facts, holder->claim);
                const char *quorum = claim.identity.quorum;
                int r = quorum && claim.node ? check_claim(cluster, holder->claim, quorum, err) : 0;
                if (r < 0 || (quorum && cluster->is_dynamic))
                        return r;
        }
        return 0;
}

int kafka_quorum_check(KafkaCluster *cluster, MrError *err) {
        const Inherited *inherited = cluster->spec->inherited;

        cluster->is_dynamic =
                cluster->is_kraft &&
                (inherited ? mr_streq(inherited->quorum, "dynamic") : founds_dynamic(cluster));
        int used = cluster->is_kraft ? check_used_claims(cluster, err) : 0;
        if (used < 0)
                return used;
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                for (size_t k = 0; k < storage_volumes(node->storage); k++) {
                        const char *claim = kafka_claim(cluster, node, k);
                        const char *quorum = mr_claim_fact(cluster->facts, claim).identity.quorum;
                        int r = quorum ? check_claim(cluster, claim, quorum, err) : 0;
                        /* The data of a node that joined a dynamic quorum looks static until the
                         * next election. So one dynamic claim decides. */
                        if (r < 0 || (quorum && cluster->is_dynamic))
                                return r;
                }
        }
        /* Without claims, a configured voter list shows that the quorum is static. */
        cluster->is_dynamic = (cluster->is_dynamic && !kafka_told_voters(cluster)) ||
                              (cluster->is_kraft && dynamic_is_reached(cluster));
        return 0;
}

static bool voters_seen(const KafkaCluster *cluster) {
        return cluster->quorum->voters.n > 0;
}

bool kafka_may_vote(const KafkaCluster *cluster, int64_t id) {
        return !voters_seen(cluster) || MR_FIND(cluster->quorum->voters, ID_KEY(id));
}

static const char *told(const KafkaCluster *cluster, const KafkaNode *node, const char *key) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        return fact ? mr_tree_get_string(mr_node_told(fact), key) : NULL;
}

/* Whether the node had this role before the current spec. */
static bool had_role(const KafkaCluster *cluster, const KafkaNode *node, const char *role) {
        const char *roles = told(cluster, node, "process.roles");

        return roles && strstr(roles, role);
}

static bool was_told_roles(const KafkaCluster *cluster, const KafkaNode *node) {
        return told(cluster, node, "process.roles") != NULL;
}

const char *kafka_told_voters(const KafkaCluster *cluster) {
        const char *voters = NULL;

        for (size_t i = 0; i < cluster->n_nodes && !voters; i++)
                voters = told(cluster, &cluster->nodes[i], "controller.quorum.voters");
        HOLDER_EACH (holder, cluster->holders)
                if (!voters && holder->fact && !holder->is_presumed)
                        voters = mr_tree_get_string(mr_node_told(holder->fact),
                                                    "controller.quorum.voters");
        return voters;
}

static bool voters_name(const char *voters, int64_t id) {
        _cleanup_free_ char *first = mr_strf("%" PRId64 "@", id),
                            *later = mr_strf(",%" PRId64 "@", id);

        return mr_starts_with(voters, first) || strstr(voters, later);
}

/* Whether every existing node was created with this directory in its list of founders. */
static bool is_told_of(const KafkaCluster *cluster, const char *directory) {
        const char *owner = cluster_key(cluster->arena, cluster->resource);
        const MrNodeFact *fact;

        for (size_t i = 0;
             (fact = mr_facts_next_node(cluster->facts, cluster->resource->name, &i));) {
                const char *founders = mr_tree_get_string(fact->applied, FOUNDERS);
                if (mr_streq(fact->owner, owner) && mr_streq(fact->role, "kafka") &&
                    mr_node_told(fact) && !(founders && strstr(founders, directory)))
                        return false;
        }
        return true;
}

/* Whether the node's data exists but the node does not. */
static bool is_left_behind(const KafkaCluster *cluster, const KafkaNode *node) {
        return !was_told_roles(cluster, node) && kafka_metadata_claim(cluster, node).held_data.yes;
}

/* The founders are fixed when the first node is created. Once the quorum has been observed, every
 * new controller joins instead. */
static bool is_founder(const KafkaCluster *cluster, const KafkaNode *node) {
        const char *directory = kafka_directory_id(cluster, node);

        if (!directory || cluster->spec->inherited || voters_seen(cluster) ||
            kafka_has_effect(cluster, KAFKA_JOINS) || !is_told_of(cluster, directory))
                return false;
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (is_left_behind(cluster, &cluster->nodes[i]))
                        return false;
        return !ids_has_retained_data(cluster);
}

/* The value of FOUNDERS. NULL if it is not needed: every founder has a claim that records its
 * directory id, or the cluster has one node. */
static const char *list_founders(const KafkaCluster *cluster) {
        const char *list = "";
        bool has_ephemeral = false;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                if (!node->is_controller || !is_founder(cluster, node))
                        continue;
                list = mr_arena_strf(cluster->arena, "%s%s%s:%s", list, *list ? " " : "",
                                     node->name, kafka_directory_id(cluster, node));
                has_ephemeral |=
                        storage_volume_at(node->storage, node->metadata)->type == STORAGE_EPHEMERAL;
        }
        return has_ephemeral && cluster->n_nodes > 1 ? list : NULL;
}

void kafka_note_founders(const KafkaCluster *cluster, MrPairs *notes) {
        if (cluster->founders)
                mr_pairs_set(cluster->arena, notes, FOUNDERS, cluster->founders);
}

static void keep_roles(KafkaCluster *cluster, KafkaNode *node) {
        if (had_role(cluster, node, "controller") && !node->is_controller &&
            kafka_may_vote(cluster, node->id)) {
                node->is_controller = true;
                node->leaves = cluster->is_dynamic;
                if (node->leaves)
                        kafka_wait(cluster, MR_ENDS_BY_ITSELF, "RoleChange",
                                   "%s stays a controller while it votes", node->name);
                else
                        kafka_wait(cluster, MR_ENDS_WITH_CAUSE, "RoleChange",
                                   "%s stays a controller: " STATIC_ADVICE, node->name);
        }
        if (had_role(cluster, node, "broker") && !node->is_broker &&
            (kafka_kept_by(cluster, node->id) != 0 || moves_throttle(cluster, node->id))) {
                node->is_broker = node->sheds_broker_role = true;
                kafka_wait(cluster, MR_ENDS_BY_ITSELF, "RoleChange", "%s stays a broker: %s",
                           node->name,
                           kafka_kept_by(cluster, node->id) < 0
                                   ? "it is not known yet whether it hosts partitions"
                           : kafka_kept_by(cluster, node->id) == 0
                                   ? "its throttle is removed first"
                                   : "it hosts partitions; if they do not move, annotate "
                                     "the Kafka with millrace.io/scale-down=automatic");
        }
        if (was_told_roles(cluster, node) && !had_role(cluster, node, "controller") &&
            node->is_controller) {
                node->is_controller = false;
                node->is_broker = true;
                kafka_wait(cluster, MR_ENDS_WITH_CAUSE, "RoleChange",
                           "%s stays a broker only: a broker cannot become a controller; add "
                           "controllers in another pool",
                           node->name);
        }
}

const char *kafka_vote_of(const KafkaCluster *cluster, int64_t id) {
        const MrTree *voters = view_tree(cluster->view->votes, "");
        const char *prefix = mr_arena_strf(cluster->arena, "%" PRId64 "/", id);

        for (size_t i = 0; i < mr_tree_size(voters); i++)
                if (mr_starts_with(mr_tree_key(voters, i), prefix))
                        return mr_arena_strdup(cluster->arena, mr_tree_key(voters, i));
        return NULL;
}

/* The directory is compared because a new voter stays listed as an observer for a while. */
bool dynamic_follows_with_another(const KafkaCluster *cluster, const KafkaNode *node) {
        const char *vote = kafka_vote_of(cluster, node->id),
                   *directory = MR_GET(cluster->view->observers, ID_KEY(node->id)).directory;

        return vote && directory && !mr_ends_with(vote, directory);
}

/* Whether the controller lacks the disk of its voter entry: the disk is missing or empty, or the
 * quorum lists it as an observer. That decides how it formats a disk, and removes no vote. */
static bool has_new_disk(const KafkaCluster *cluster, const KafkaNode *node) {
        MrClaimFact claim = kafka_metadata_claim(cluster, node);
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        /* The disk of a machine that is offline is unknown, not gone. */
        if (fact && fact->state == MR_NODE_UNKNOWN)
                return false;
        if (claim.lost_data.yes || dynamic_follows_with_another(cluster, node))
                return true;
        if (!claim.is_seen)
                return !fact || fact->state != MR_NODE_RUNNING;
        /* For a node that is up, the observer check above decides. */
        bool is_up = fact && (fact->state == MR_NODE_RUNNING || fact->state == MR_NODE_STARTING);
        return !is_up && !claim.identity.directory_id && !claim.held_data.yes;
}

/* During an adoption, only the quorum can show that a controller has started with a new disk. */
static bool rejoins(const KafkaCluster *cluster, const KafkaNode *node) {
        return cluster->is_dynamic && voters_seen(cluster) && node->entry &&
               !mr_node_is_foreign(cluster->facts, node->name) &&
               (!kafka_may_vote(cluster, node->id) || dynamic_follows_with_another(cluster, node));
}

/* A running static quorum cannot take a new controller. In a dynamic quorum, the new controller
 * starts as an observer. */
static bool may_be_made(KafkaCluster *cluster, KafkaNode *node, const char *voters) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        bool is_there = fact && fact->state != MR_NODE_ABSENT;

        if (!node->is_controller)
                return true;
        if (cluster->is_adopting && kafka_is_adopted(cluster, node)) {
                node->joins = rejoins(cluster, node);
                return true;
        }
        if (!cluster->is_dynamic)
                return is_there || !voters || voters_name(voters, node->id);
        if (voters_seen(cluster)) {
                node->joins = !kafka_may_vote(cluster, node->id) || has_new_disk(cluster, node);
                return true;
        }
        node->joins = kafka_has_effect(cluster, KAFKA_JOINS);
        if (node->joins || inherited_is_adopted(node->entry))
                return true;
        /* The voters are unknown, so a node with a claim keeps its role. */
        MrClaimFact claim = kafka_metadata_claim(cluster, node);
        node->joins = claim.is_empty ? !is_founder(cluster, node)
                                     : claim.is_seen && !claim.identity.directory_id;
        return claim.is_seen || is_there || kafka_had_data(cluster, node) ||
               is_founder(cluster, node);
}

bool kafka_is_joining(const KafkaCluster *cluster, const KafkaNode *node) {
        for (size_t i = 0; !voters_seen(cluster) && i < cluster->voters.n; i++)
                if (cluster->voters.items[i].id == node->id)
                        return node->joins && has_new_disk(cluster, node);
        return node->joins;
}

/* Up to 0.5, a founder could start before the others had their claims, and then waits for them.
 * That looks like a quorum that is down after a loss of the status, where new founders would erase
 * the metadata. Only the user can tell the two apart. */
static void leave_out(KafkaCluster *cluster, const KafkaNode *node) {
        kafka_wait(cluster, MR_ENDS_WITH_CAUSE, "ControllerScaling", "%s is not created: %s%s",
                   node->name, cluster->is_dynamic ? "the voters are not known yet" : STATIC_ADVICE,
                   cluster->is_dynamic && cluster->voters.n == 0
                           ? "; if this lasts and the cluster has never been ready, see 'millctl "
                             "explain ControllerScaling'"
                           : "");
}

void kafka_roles_settle(KafkaCluster *cluster) {
        const char *voters = kafka_told_voters(cluster);
        size_t n = 0;

        if (!cluster->is_kraft)
                return;
        kafka_voters_settle(cluster);
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                KafkaNode *node = &cluster->nodes[i];
                keep_roles(cluster, node);
                if (node->kept_because && node->is_controller && !cluster->is_dynamic)
                        kafka_wait(cluster, MR_ENDS_WITH_CAUSE, "ControllerScaling", STATIC_ADVICE);
                if (!may_be_made(cluster, node, voters)) {
                        leave_out(cluster, node);
                        continue;
                }
                if (kafka_is_joining(cluster, node) &&
                    !kafka_metadata_claim(cluster, node).is_unread &&
                    !look_has_lost_log(cluster, node) &&
                    !kafka_has_effect(cluster, KAFKA_KEEPS_MEMBERS))
                        kafka_note(cluster, "ControllerScaling",
                                   "%s does not vote yet: it becomes a voter once it has caught up",
                                   node->name);
                cluster->nodes[n++] = *node;
        }
        cluster->n_nodes = n;
        if (!cluster->is_dynamic)
                return;
        cluster->founders = list_founders(cluster);
        for (size_t i = 0; i < n; i++) {
                KafkaNode *node = &cluster->nodes[i];
                node->founds = node->is_controller && !cluster->spec->inherited && !node->joins &&
                               kafka_directory_id(cluster, node) && !kafka_must_join(cluster, node);
        }
}
