/* Decides whether a node may stop. Unknown state blocks the stop. */

#include "stop.h"

#include <inttypes.h>

#include "alias.h"
#include "faults.h"
#include "findings.h"
#include "internal/clocks.h"
#include "internal/remedies.h"
#include "plugins/kafka/certificates/certificates.h"
#include "plugins/kafka/cluster/relocation.h"
#include "plugins/kafka/listeners/listener.h"
#include "sessions.h"
#include "starts.h"

/* How long Java caches a DNS answer; see networkaddress.cache.ttl in "Networking Properties" of the
 * JDK. */
#define CLIENT_MEMORY_SEC 30
/* For how long one follower, or several, must get no further before their leader is suspected. */
#define STALLED_SEC 600
#define SEVERAL_STALLED_SEC 120

/* A broker that reads its log again after a crash would start all over when it is stopped. */
static const char *stop_of_starting(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        if (!fact || fact->state != MR_NODE_STARTING || fact->restarts > 0)
                return NULL;
        return mr_arena_strf(cluster->arena, "it is still starting%s%s", fact->message ? ": " : "",
                             fact->message ? fact->message : "");
}

/* A replica cannot connect to a leader whose certificate it refuses. Waiting does not help its
 * partitions, or those that the node does not serve. */
static bool is_hopeless_leader(const KafkaCluster *cluster, const char *leader) {
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (mr_streq(kafka_id_text(cluster, cluster->nodes[i].id), leader))
                        return certificates_are_refused(cluster, &cluster->nodes[i]);
        return mr_streq(leader, "-1");
}

/* Partitions that would lose too many replicas, as far as it makes sense to wait for more. */
static int64_t blocked(const KafkaCluster *cluster, const KafkaNode *node) {
        const SeenPartitions *partitions = &cluster->view->partitions;
        SeenNumbers leaders = MR_GET(partitions->blocked_led_by, ID_KEY(node->id)).numbers;
        int64_t n = mr_number_or(view_count(partitions->blocked, node->id), 1);
        const int64_t unserved =
                mr_number_or(view_count(partitions->blocked_unserved, node->id), 0);

        /* Followers may be unable to reach a former address, and then never catch up. That includes
         * this node, if a leader shares its machine. */
        if (look_former_address(cluster, node) && !certificates_are_refused(cluster, node))
                return n - unserved - mr_number_or(view_count(partitions->unfollowed, node->id), 0);
        /* Replicas on an offline volume catch up only after the restart. */
        if (!certificates_are_refused(cluster, node))
                return faults_is_offline(cluster, node, -1) ? n - unserved : n;
        MR_EACH (leader, leaders)
                if (is_hopeless_leader(cluster, leader->key))
                        n -= mr_number_or(leader->n, 0);
        return n;
}

/* One broker lags after each restart. It is a sign only if it gets no further, and lacks no more
 * partitions than this leader has without a follower. */
bool stop_may_cure_followers(const KafkaCluster *cluster, const KafkaNode *node) {
        const SeenPartitions *partitions = &cluster->view->partitions;
        int64_t n_unfollowed = mr_number_or(view_count(partitions->unfollowed, node->id), 0);
        size_t n_behind = 0;

        if (!look_node_runs(cluster, node) || n_unfollowed == 0)
                return false;
        for (size_t i = 0; i < storage_volumes(node->storage); i++)
                if (storage_volume_at(node->storage, i)->type == STORAGE_EPHEMERAL)
                        return false;
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *other = &cluster->nodes[i];
                int64_t n = mr_number_or(view_count(partitions->not_in_sync, other->id), 0);
                if (other == node || n == 0 || !view_lists_broker(cluster->view, other->id))
                        continue;
                if (n <= n_unfollowed && starts_stalled_sec(cluster, other) >= STALLED_SEC)
                        return true;
                n_behind += starts_stalled_sec(cluster, other) >= SEVERAL_STALLED_SEC;
        }
        return n_behind > 1;
}

/* Whether the node is the only one of its role, in the spec and in the cluster. Nodes that left the
 * spec may still be serving. */
static bool is_alone(const KafkaCluster *cluster, bool of_controllers, size_t n_seen) {
        KafkaNode node;
        size_t n = 0;

        for (size_t i = 0; kafka_member_at(cluster, i, &node); i++)
                n += of_controllers ? node.is_controller : node.is_broker;
        return n == 1 && n_seen <= 1;
}

/* A cached state does not show that a machine has lost power, so the broker must have answered the
 * probe. */
static bool is_known_to_run(const KafkaCluster *cluster, const KafkaNode *node) {
        return look_node_runs(cluster, node) &&
               (!mr_facts_node(cluster->facts, node->name)->is_cached ||
                view_has_answer(cluster->view, node->id));
}

/* A frozen broker stays in sync until its session ends. One that outlasts its session is only out
 * of the daemon's reach. If `node` is silent too, the fault may be the probe's. */
static bool may_be_frozen(const KafkaCluster *cluster, const KafkaNode *other,
                          const KafkaNode *node) {
        return view_has_answer(cluster->view, node->id) &&
               !view_has_answer(cluster->view, other->id) && !kafka_is_out_of_reach(cluster, other);
}

/* Finds a broker that is down but still registered. No other check covers a held broker. */
const char *stop_uncounted_loss(const KafkaCluster *cluster, const KafkaNode *node) {
        KafkaNode other;

        for (size_t i = 0; kafka_member_at(cluster, i, &other); i++) {
                if (other.id == node->id || !other.is_broker ||
                    !view_lists_broker(cluster->view, other.id))
                        continue;
                const char *fault = !is_known_to_run(cluster, &other)      ? "has gone down"
                                    : may_be_frozen(cluster, &other, node) ? "does not answer"
                                                                           : NULL;
                if (fault)
                        return mr_arena_strf(cluster->arena,
                                             "%s %s, and the cluster does not know it yet",
                                             other.name, fault);
        }
        /* No platform of this daemon sees the nodes of the other side of a relocation. */
        MR_EACH (id, cluster->relocation->foreign)
                if (view_lists_broker(cluster->view, id->value) &&
                    may_be_frozen(cluster, &(KafkaNode){.id = id->value}, node))
                        return mr_arena_strf(cluster->arena,
                                             "broker %" PRId64 " does not answer, and the cluster "
                                             "does not know it yet",
                                             id->value);
        return NULL;
}

/* During an adoption, clients may have cached the address of the foreign process. */
static bool is_reached_directly(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrList *listeners = &cluster->spec->kafka->listeners;
        const char *aliases =
                !mr_has_effect(cluster->facts, cluster->parts, MR_EFFECT_FOREIGN_NODES)
                        ? mr_node_aliases(cluster->facts, node->name)
                        : NULL;

        for (size_t i = 0; !mr_streq(aliases, MR_ALIASES_ADOPTED) && i < listeners->n; i++) {
                const Listener *listener = (const Listener *) listeners->items + i;
                if (!listener_is(listener, LISTENER_OWN_SERVICES) &&
                    (!aliases || listener_is_pinned(cluster->arena, listener, node)))
                        return true;
        }
        return false;
}

/* A client that lost a broker has cached its old address. If leadership moved to that broker now,
 * the client would wait ten seconds for a connection timeout. */
int64_t stop_cached_address_sec(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        int64_t age = fact ? mr_facts_age(cluster->facts, fact->moved) : INT64_MAX;

        /* The node's clock may be ahead. Tolerate only a bounded skew. */
        if (!node->is_broker || age < -CLIENT_MEMORY_SEC || age > CLIENT_MEMORY_SEC ||
            !is_reached_directly(cluster, node))
                return 0;
        return CLIENT_MEMORY_SEC - age + 1;
}

static const char *cached_address(const KafkaCluster *cluster, const KafkaNode *node,
                                  int64_t *ret_passes_sec) {
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *other = &cluster->nodes[i];
                if (other == node || stop_cached_address_sec(cluster, other) == 0)
                        continue;
                *ret_passes_sec = stop_cached_address_sec(cluster, other);
                return mr_arena_strf(
                        cluster->arena,
                        "clients may look for %s at its former address for half a minute",
                        other->name);
        }
        return NULL;
}

static const char *stop_of_broker(const KafkaCluster *cluster, const KafkaNode *node,
                                  int64_t *ret_passes_sec) {
        const SeenPartitions *partitions = &cluster->view->partitions;

        /* A single broker cannot hand over its partitions, so there is nothing to wait for. */
        if (is_alone(cluster, false, cluster->view->brokers.n))
                return NULL;
        /* The refused certificate may be why the probe failed. */
        if (!partitions->are_known && certificates_are_refused(cluster, node))
                return NULL;
        if (cluster->view->error)
                return mr_arena_strf(cluster->arena, "the state of the partitions is unknown: %s",
                                     cluster->view->error);
        if (cluster->view->brokers.items && !view_lists_broker(cluster->view, node->id))
                return NULL;
        if (!partitions->are_known)
                return "the state of the partitions is unknown";
        const char *lost = stop_uncounted_loss(cluster, node);
        if (lost)
                return lost;
        const char *first =
                mr_tree_string(mr_tree_at(view_tree(partitions->blocking, ID_KEY(node->id)), 0));
        int64_t n = blocked(cluster, node);
        if (n <= 0 && certificates_are_refused(cluster, node))
                return NULL;
        if (n <= 0)
                return sessions_lapse(cluster, node)
                               ?: cached_address(cluster, node, ret_passes_sec);
        return mr_arena_strf(cluster->arena,
                             "%" PRId64 " partitions would lose too many replicas%s%s", n,
                             first ? ": " : "", first ? first : "");
}

static bool is_up(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        return fact && (fact->state == MR_NODE_RUNNING || fact->state == MR_NODE_STARTING);
}

/* A controller with a refused certificate keeps the others from catching up and may hide their
 * lag. So check only that they run. */
static const char *stop_of_ended_controller(const KafkaCluster *cluster, const KafkaNode *node) {
        int64_t total = 0, n = 0;
        KafkaNode other;

        for (size_t i = 0; kafka_member_at(cluster, i, &other); i++) {
                total += other.is_controller;
                n += other.is_controller && other.id != node->id && is_up(cluster, &other) &&
                     !look_may_lack_log(cluster, &other, node);
        }
        if (n >= total / 2 + 1 || (total == 2 && n == 1))
                return NULL;
        return mr_arena_strf(cluster->arena,
                             "only %" PRId64
                             " of the other controllers run, the quorum needs %" PRId64,
                             n, total / 2 + 1);
}

static bool other_controllers_run(const KafkaCluster *cluster, const KafkaNode *node) {
        KafkaNode other;

        for (size_t i = 0; kafka_member_at(cluster, i, &other); i++)
                if (other.id != node->id && other.is_controller &&
                    (!look_node_runs(cluster, &other) || look_may_lack_log(cluster, &other, node)))
                        return false;
        return true;
}

static const char *stop_of_controller(const KafkaCluster *cluster, const KafkaNode *node) {
        MrArena *arena = cluster->arena;
        const SeenMembers voters = cluster->quorum->voters;
        int64_t total = (int64_t) voters.n;

        if (is_alone(cluster, true, voters.n))
                return look_has_lost_only_log(cluster, node)
                               ? "its open files are the only copy of the metadata"
                               : NULL;
        if (certificates_are_refused(cluster, node))
                return stop_of_ended_controller(cluster, node);
        if (cluster->view->error || total == 0)
                return mr_arena_strf(arena, "the state of the controller quorum is unknown: %s",
                                     cluster->view->error ?: "no voters");
        if (!MR_FIND(voters, ID_KEY(node->id)))
                return NULL;
        int64_t n = look_others_caught_up(cluster, node);
        /* Two controllers always lose the majority, so a healthy peer is enough. That does not
         * hold while a third is down and has lost its vote. */
        if (n >= total / 2 + 1 || (total == 2 && n == 1 && other_controllers_run(cluster, node)))
                return NULL;
        return mr_arena_strf(arena,
                             "only %" PRId64
                             " of the other controllers have caught up, the quorum needs %" PRId64,
                             n, total / 2 + 1);
}

const char *kafka_hosted_text(const KafkaCluster *cluster, int64_t id) {
        if (!mr_streq(mr_pairs_get(&cluster->resource->annotations, SCALE_DOWN_ANNOTATION),
                      "manual"))
                return mr_arena_strf(cluster->arena, "%s, which must move off broker %" PRId64,
                                     kafka_hosted_topics(cluster, id), id);
        return mr_arena_strf(cluster->arena,
                             "%s; move %s off broker %" PRId64 " with kafka-reassign-partitions.sh",
                             kafka_hosted_topics(cluster, id),
                             kafka_hosted(cluster, id) == 1 ? "it" : "them", id);
}

/* The slow broker would get more partitions to lead, and could be the one that makes the minimum.
 * A node that needs a repair does not wait. */
static const char *slow_peer(const KafkaCluster *cluster, const KafkaNode *node) {
        if (kafka_is_slow(cluster, node) || !kafka_is_ready(cluster, node->name) ||
            certificates_are_refused(cluster, node))
                return NULL;
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (kafka_is_slow(cluster, &cluster->nodes[i]) &&
                    !mr_remedy_is_off(cluster->resource, SLOW_BROKER_REMEDY))
                        return mr_arena_strf(cluster->arena,
                                             "%s is slow; restart it first, or annotate the Kafka "
                                             "with " MR_REMEDIES_OFF_ANNOTATION
                                             "=" SLOW_BROKER_REMEDY,
                                             cluster->nodes[i].name);
        return NULL;
}

const char *stop_waits(const KafkaCluster *cluster, const KafkaNode *node,
                       int64_t *ret_passes_sec) {
        const char *waits = NULL;

        *ret_passes_sec = 0;
        if (!look_node_runs(cluster, node))
                return stop_of_starting(cluster, node);
        if (node->is_broker)
                waits = stop_of_broker(cluster, node, ret_passes_sec);
        if (!waits && node->is_controller)
                waits = stop_of_controller(cluster, node);
        return waits ?: slow_peer(cluster, node);
}
