/* A broker that is new to the daemon may have run before: its data is set aside, or the daemon's
 * state is older than the broker. An empty broker under its id would take over its partitions, and
 * show them as empty. Data that is set aside is purged after a while, so users must hear of it. */

#include "set-aside.h"

#include <stdlib.h>

#include "claim.h"
#include "environment.h"
#include "internal/assumed.h"
#include "internal/observed.h"
#include "internal/parts-memo.h"
#include "sdk/aside.h"
#include "sdk/owner.h"
#include "sdk/records.h"

#define RECHECK_SEC 10

static bool has_our_name(const KafkaCluster *cluster, MrSetAside entry) {
        return mr_streq(entry.identity.role, "kafka") &&
               mr_streq(entry.identity.cluster,
                        mr_owner_short(mr_owner_key(cluster->arena, cluster->resource)));
}

static bool is_ours(const KafkaCluster *cluster, MrSetAside entry) {
        return has_our_name(cluster, entry) &&
               (mr_streq(entry.identity.cluster_id, cluster->id) ||
                mr_streq(entry.identity.cluster_id, cluster->zookeeper_id));
}

static bool is_listed(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrTree *all = mr_environment(cluster->facts)->aside;

        for (size_t i = 0; i < mr_tree_size(all); i++) {
                MrSetAside entry = mr_aside_read(mr_tree_at(all, i));
                for (size_t k = 0; k < storage_volumes(node->storage); k++)
                        if (mr_streq(entry.claim, kafka_claim(cluster, node, k)) &&
                            is_ours(cluster, entry) &&
                            !mr_claim_fact(cluster->facts, entry.claim).is_seen)
                                return true;
        }
        return false;
}

/* A node that is emptied or moved has passed the checks of that request. */
static bool is_new(const KafkaCluster *cluster, const KafkaNode *node) {
        const char *ns = cluster->resource->ns,
                   *home = mr_record_get(cluster->facts, MR_RECORD_HOME, ns, node->name);

        return !mr_node_exists(mr_facts_node(cluster->facts, node->name)) &&
               !mr_claim_node_had_data(cluster->facts, ns, node->name, cluster->id) &&
               !mr_record_get(cluster->facts, MR_RECORD_DISCARD, ns, node->name) &&
               mr_home_record_read(cluster->arena, home).state == MR_HOME_NORMAL;
}

static bool would_be_empty(const KafkaCluster *cluster, const KafkaNode *node, size_t volume) {
        MrClaimFact claim = mr_claim_fact(cluster->facts, kafka_claim(cluster, node, volume));

        return storage_volume_at(node->storage, volume)->type != STORAGE_EPHEMERAL &&
               (!claim.is_seen || claim.is_empty);
}

/* The first persistent claim that the node would get empty, or NULL. */
static const char *empty_claim(const KafkaCluster *cluster, const KafkaNode *node) {
        for (size_t i = 0; i < storage_volumes(node->storage); i++)
                if (would_be_empty(cluster, node, i))
                        return kafka_claim(cluster, node, i);
        return NULL;
}

/* -1: unknown. */
static int64_t only_here(const KafkaCluster *cluster, const KafkaNode *node) {
        return kafka_may_lack_topics(cluster)
                       ? -1
                       : mr_number_or(view_count(cluster->view->partitions.only_here, node->id),
                                      -1);
}

static bool has_had_data(const KafkaCluster *cluster, const KafkaNode *node) {
        for (size_t i = 0; i < storage_volumes(node->storage); i++)
                if (mr_claim_is_known(cluster->facts, cluster->resource->ns,
                                      &(MrVolume){.claim = kafka_claim(cluster, node, i),
                                                  .cluster_id = cluster->id}))
                        return true;
        return false;
}

/* Whether the quorum cannot come up without a new voter, so that no view would come. */
static bool needs_new_voter(const KafkaCluster *cluster) {
        size_t n = 0, n_old = 0;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                n += node->is_controller && !node->joins;
                n_old += node->is_controller && !node->joins && has_had_data(cluster, node);
        }
        return n_old <= n / 2;
}

/* Each node of a new cluster asks this. The key names what the answer depends on beside the facts.
 */
static bool has_old_broker(const KafkaCluster *cluster) {
        _cleanup_free_ char *key =
                mr_strf("old broker of %zu in %s", cluster->n_nodes, cluster->id ?: "");
        MrTree *memo = mr_parts_memo(cluster->parts);
        bool has = false;

        if (mr_tree_get(memo, key))
                return mr_tree_get_bool(memo, key, true);
        for (size_t i = 0; !has && i < cluster->n_nodes; i++)
                has = cluster->nodes[i].is_broker && has_had_data(cluster, &cluster->nodes[i]);
        mr_tree_set_bool(memo, key, has);
        return has;
}

/* Whether a broker with data may yet show the partitions. That includes one that has failed: it
 * would cut its log to that of an empty leader, and a new broker repairs nothing without it. */
static bool is_view_near(const KafkaCluster *cluster, const KafkaNode *node) {
        if (cluster->view->is_asked && node->is_controller && !node->joins &&
            needs_new_voter(cluster))
                return false;
        return !mr_assumed(cluster->facts) && has_old_broker(cluster);
}

bool set_aside_is_missed(const KafkaCluster *cluster, const KafkaNode *node) {
        if (!node->is_broker || !is_new(cluster, node) || only_here(cluster, node) == 0)
                return false;
        if (is_listed(cluster, node))
                return true;
        /* An adoption brings the data of its nodes. A claim that is known to be lost has its own
         * guard. */
        if (!empty_claim(cluster, node) || has_had_data(cluster, node) ||
            (cluster->is_adopting && kafka_is_adopted(cluster, node)))
                return false;
        return only_here(cluster, node) > 0 || is_view_near(cluster, node);
}

static const char *block_for_aside(const KafkaCluster *cluster, const KafkaNode *node,
                                   MrParts *parts) {
        const char *waits = mr_arena_strf(
                cluster->arena,
                "%s %s the only replica of some partitions, and its data %s; bring it back with "
                "'millctl undelete %s', or give it up with 'millctl start-empty %s'",
                node->name, only_here(cluster, node) > 0 ? "has" : "may have",
                is_listed(cluster, node) ? "is set aside" : "may be on a host that is not ready",
                node->name, node->name);

        mr_wait(parts, (MrWait){MR_GATE_SPEC, NULL, "DataSetAside", waits});
        return waits;
}

static const char *block_for_volume(const KafkaCluster *cluster, const KafkaNode *node,
                                    MrParts *parts) {
        const char *waits = mr_arena_strf(
                cluster->arena,
                "%s is new, but its id has the only replica of some partitions; its old volume may "
                "still exist, so bring that back as the claim %s, or give up its messages with "
                "'millctl start-empty %s'",
                node->name, empty_claim(cluster, node), node->name);

        mr_wait(parts, (MrWait){MR_GATE_SPEC, NULL, "VolumesMissing", waits});
        return waits;
}

static const char *await_view(const KafkaCluster *cluster, const KafkaNode *node, MrDesired *out) {
        if (out->recheck_sec == 0 || out->recheck_sec > RECHECK_SEC)
                out->recheck_sec = RECHECK_SEC;
        return mr_arena_strf(
                cluster->arena,
                "the other brokers must show first that the id of %s has no partitions; if they "
                "cannot, 'millctl start-empty %s' starts it anyway",
                node->name, node->name);
}

static void hold_back(const KafkaCluster *cluster, const KafkaNode *node, MrDesired *out) {
        MrParts *parts = out->parts;
        const char *waits;

        if (!is_listed(cluster, node) && only_here(cluster, node) < 0)
                waits = await_view(cluster, node, out);
        else if (is_listed(cluster, node) || mr_environment(cluster->facts)->is_aside_partial)
                waits = block_for_aside(cluster, node, parts);
        else
                waits = block_for_volume(cluster, node, parts);
        for (size_t i = 0; i < storage_volumes(node->storage); i++)
                if (would_be_empty(cluster, node, i))
                        mr_wait(parts, (MrWait){MR_GATE_CLAIM, kafka_claim(cluster, node, i),
                                                .message = waits});
}

static bool is_wanted(const MrParts *parts, const char *claim) {
        PART_EACH (part, parts, MR_PART_VOLUME)
                if (mr_streq(part->volume.claim, claim))
                        return true;
        return false;
}

static void warn(const KafkaCluster *cluster, MrParts *parts) {
        const MrTree *all = mr_environment(cluster->facts)->aside;
        MrSetAside predecessor = {};

        for (size_t i = 0; i < mr_tree_size(all); i++) {
                MrSetAside entry = mr_aside_read(mr_tree_at(all, i));
                if (!entry.with_cluster && is_ours(cluster, entry) &&
                    !is_wanted(parts, entry.claim))
                        mr_parts_warn(parts, "DataSetAside",
                                      "claim %s was not empty, so its data is set aside for a "
                                      "while; see 'millctl list set-aside'",
                                      entry.claim);
                if (entry.with_cluster && has_our_name(cluster, entry) &&
                    !is_ours(cluster, entry) &&
                    mr_number_or(entry.since, 0) >= mr_number_or(predecessor.since, 0))
                        predecessor = entry;
        }
        if (predecessor.id)
                mr_parts_warn(parts, "DataSetAside",
                              "this cluster does not have the data of a deleted one of its name, "
                              "which is set aside for a while; to get that back, delete this "
                              "cluster, run 'millctl undelete %s', and apply it again",
                              predecessor.id);
}

void set_aside_guard(const KafkaCluster *cluster, MrDesired *out) {
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (set_aside_is_missed(cluster, &cluster->nodes[i]) &&
                    !mr_record_get(cluster->facts, MR_RECORD_RENEW, cluster->resource->ns,
                                   cluster->nodes[i].name))
                        hold_back(cluster, &cluster->nodes[i], out);
        warn(cluster, out->parts);
}
