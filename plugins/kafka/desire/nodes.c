/* The nodes of a cluster: those in the spec, and removed ones that must stay. */

#include "plugins/kafka/quorum/dynamic.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>

#include "claim-fact.h"
#include "claim.h"
#include "desire.h"
#include "owner.h"
#include "plugins/common/nodes/pools.h"
#include "plugins/kafka/cluster/relocation.h"
#include "plugins/kafka/health/stop.h"
#include "plugins/kafka/options/options.h"
#include "plugins/kafka/policy/policy.h"
#include "plugins/kafka/quorum/quorum.h"
#include "plugins/kafka/rebalance/moves.h"
#include "sdk/adoption.h"
#include "sdk/stored.h"
#include "strays.h"

#define RESIZING_ANNOTATION "strimzi.io/in-place-resizing"
#define SECURITY_ANNOTATION "strimzi.io/internal-cluster-security"

static KafkaNode node_of_set(const KafkaCluster *cluster, int64_t id) {
        const KafkaServer *server = cluster->spec->kafka;

        return (KafkaNode){
                .name = mr_arena_strf(cluster->arena, "%s-kafka-%" PRId64, cluster->resource->name,
                                      id),
                .id = id,
                .is_broker = true,
                .storage = server->storage,
                .jvm = server->jvm,
                .resources = server->resources,
        };
}

static KafkaNode node_of_pool(const KafkaCluster *cluster, const PoolNode *node) {
        const PoolSpec *spec = node->pool->spec;
        const KafkaServer *server = cluster->spec->kafka;
        KafkaNode result = {
                .name = node->name,
                .id = node->id,
                .pool = node->pool->name,
                .storage = spec->storage,
                .jvm = spec->jvm ? spec->jvm : server->jvm,
                .resources = spec->resources ? spec->resources : server->resources,
        };

        for (size_t i = 0; i < spec->roles.n; i++) {
                result.is_broker |= mr_streq(spec->roles.items[i], "broker");
                result.is_controller |= mr_streq(spec->roles.items[i], "controller");
        }
        return result;
}

static int64_t partitions_of(const KafkaCluster *cluster, const KafkaNode *node) {
        return node->is_broker ? kafka_kept_by(cluster, node->id) : 0;
}

/* Why a node that the spec dropped must stay, or NULL. In doubt the node stays. */
static const char *reason_to_keep(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        if (!fact || fact->state == MR_NODE_ABSENT || cluster->resource->is_deleted)
                return NULL;
        int64_t n = partitions_of(cluster, node);
        if (node->is_controller && kafka_may_vote(cluster, node->id))
                return n > 0 ? mr_arena_strf(cluster->arena,
                                             "it votes among the controllers, and %s",
                                             kafka_hosted_text(cluster, node->id))
                             : "it votes among the controllers";
        if (n < 0)
                return "it is not known yet whether it hosts partitions";
        if (n > 0)
                return kafka_hosted_text(cluster, node->id);
        return moves_throttle(cluster, node->id) ? "its throttle is removed first" : NULL;
}

static void add_surplus(KafkaCluster *cluster, KafkaNode node) {
        node.kept_because = reason_to_keep(cluster, &node);
        if (!node.kept_because)
                return;
        /* A node that stays for its partitions stays a voter too. */
        node.leaves = node.is_controller && partitions_of(cluster, &node) == 0 &&
                      !moves_throttle(cluster, node.id);
        cluster->nodes[cluster->n_nodes++] = node;
}

/* "my-cluster-kafka-0" → 0 */
static int64_t id_of(const char *name) {
        const char *dash = strrchr(name, '-');

        return dash ? number_or(dash + 1, -1) : -1;
}

static int make_set(KafkaCluster *cluster, MrError *err) {
        const KafkaServer *server = cluster->spec->kafka;
        const MrNodeFact *fact;
        size_t n_seen = 0;

        if (server->replicas == MR_INT_UNSET)
                return mr_fail(err, MR_INVALID, "spec.kafka.replicas",
                               "the number of brokers is missing; set it, or add node pools");
        if (!server->storage)
                return mr_fail(err, MR_INVALID, "spec.kafka.storage",
                               "the brokers have no storage; set it, or add node pools");
        for (size_t i = 0; mr_facts_next_node(cluster->facts, cluster->resource->name, &i);)
                n_seen++;
        cluster->nodes =
                mr_arena_new_array(cluster->arena, KafkaNode, (size_t) server->replicas + n_seen);
        for (int64_t i = 0; i < server->replicas; i++)
                cluster->nodes[cluster->n_nodes++] = node_of_set(cluster, i);
        /* Their ids may have gaps, because each one goes as soon as it is empty. */
        for (size_t i = 0;
             (fact = mr_facts_next_node(cluster->facts, cluster->resource->name, &i));) {
                KafkaNode node = node_of_set(cluster, id_of(fact->node));
                if (node.id >= server->replicas && mr_streq(node.name, fact->node))
                        add_surplus(cluster, node);
        }
        return 0;
}

/* Strimzi needs this annotation for in-place resizing. millrace always tries it. */
static void note_resizing(KafkaCluster *cluster, const MrResource *resource) {
        const char *value = mr_pairs_get(&resource->annotations, RESIZING_ANNOTATION);

        if (value && strcasecmp(value, "true") != 0)
                kafka_note(cluster, "InPlaceResizing",
                           "annotation " RESIZING_ANNOTATION
                           ": %s of %s %s has no effect: resources always change in place where "
                           "that is possible",
                           value, resource->kind->name, resource->name);
}

static bool has_type(const MrTree *security, const char *part, const char *usual) {
        return mr_streq(mr_tree_get_string(mr_tree_get(security, part), "type") ?: usual, usual);
}

static void note_security(KafkaCluster *cluster) {
        const char *value = mr_pairs_get(&cluster->resource->annotations, SECURITY_ANNOTATION);
        _cleanup_(mr_tree_freep) MrTree *security = mr_json_parse(value ?: "{}");

        if (mr_tree_type(security) == MR_TREE_MAP && has_type(security, "encryption", "tls") &&
            has_type(security, "authentication", "mtls"))
                return;
        kafka_note(cluster, "Ignored",
                   "annotation " SECURITY_ANNOTATION
                   " has no effect: millrace's nodes use mutual TLS among themselves; remove it");
        if (!cluster->spec->inherited)
                mr_adoption_refuse(
                        cluster->parts,
                        "the annotation " SECURITY_ANNOTATION
                        " turns off mutual TLS, so millrace's nodes could not talk to the others; "
                        "return to mutual TLS first, or take the cluster over while it is stopped");
}

static void note_annotations(KafkaCluster *cluster) {
        const char *switched = mr_pairs_get(&cluster->resource->annotations, POOLS_ANNOTATION);
        const MrResource *const *pools;
        size_t n = mr_facts_members(cluster->facts, POOL_KIND, cluster->resource->name, &pools);

        /* With this annotation Strimzi 0.45 ignored the pools and used spec.kafka. */
        if (switched && strcasecmp(switched, "enabled") != 0)
                kafka_note(cluster, "NodePools",
                           "metadata.annotations.\"" POOLS_ANNOTATION
                           "\": %s has no effect: existing node pools are always used",
                           switched);
        note_security(cluster);
        policy_warn_of_patterns(cluster->resource, cluster->parts);
        note_resizing(cluster, cluster->resource);
        for (size_t i = 0; i < n; i++) {
                note_resizing(cluster, pools[i]);
                const char *problem = pool_ids_problem(pools[i], cluster->arena);
                if (problem)
                        kafka_note(cluster, "NodeIds", "%s", problem);
        }
}

/* Whether a node exists, and the quorum has never been seen. */
static bool is_founding(const KafkaCluster *cluster) {
        size_t cursor = 0;

        return !cluster->resource->is_deleted && cluster->quorum->voters.n == 0 &&
               !mr_tree_get(mr_resource_status(cluster->resource), MR_QUORUM_KEY) &&
               mr_facts_next_node_of(cluster->facts, cluster->resource, &cursor);
}

static bool is_claim_of_founder(const KafkaCluster *cluster, const char *name) {
        const MrClaimFact claim = mr_claim_fact(cluster->facts, name);

        return claim.identity.directory_id && !claim.held_data.yes &&
               mr_streq(claim.identity.quorum, "kraft-dynamic") &&
               mr_streq(claim.identity.cluster,
                        mr_owner_short(cluster_key(cluster->arena, cluster->resource)));
}

/* The founders that claims and nodes have recorded. */
static MrStrings recorded_founders(const KafkaCluster *cluster) {
        MrArena *arena = cluster->arena;
        const MrPairs claims = storage_claims(arena, cluster->facts, cluster->resource->name);
        const char *prefix = mr_arena_strf(arena, "%s-", cluster->resource->name);
        const MrNodeFact *fact;
        MrStrings names = {};

        for (size_t i = 0; i < claims.n; i++)
                if (is_claim_of_founder(cluster, claims.items[i].key))
                        mr_strings_add(arena, &names, claims.items[i].value);
        for (size_t i = 0; (fact = mr_facts_next_node_of(cluster->facts, cluster->resource, &i));) {
                char *rest = mr_arena_strdup(arena, mr_tree_get_string(fact->applied, FOUNDERS));
                for (char *entry; (entry = strsep(&rest, " "));)
                        if (mr_starts_with(entry, prefix) &&
                            mr_matches(entry + strlen(prefix), "[^:]+-[0-9]{1,9}:.+"))
                                mr_strings_add(arena, &names, strsep(&entry, ":"));
        }
        return names;
}

/* The other founders count on one that does not exist yet, even if its pool has shrunk. */
static void add_founder(KafkaCluster *cluster, const char *name) {
        const IdHolder holder = {name, id_of(name)};

        if (kafka_node_of_id(cluster, holder.id))
                return;
        const MrResource *pool =
                mr_facts_resource(cluster->facts, POOL_KIND,
                                  holder_pool(&holder, cluster->resource->name, cluster->arena));
        if (!pool || !mr_streq(mr_pairs_get(&pool->labels, CLUSTER_LABEL), cluster->resource->name))
                return;
        KafkaNode node = node_of_pool(
                cluster, &(PoolNode){.pool = pool,
                                     .id = holder.id,
                                     .name = mr_arena_strdup(cluster->arena, holder.node)});
        node.kept_because = "the first quorum needs it, and has not formed yet";
        if (node.is_controller)
                cluster->nodes[cluster->n_nodes++] = node;
}

static void make_pools(KafkaCluster *cluster) {
        const char *name = cluster->resource->name;
        PoolNodes wanted = pool_nodes(name, cluster->facts, cluster->arena);
        PoolNodes surplus = pool_surplus(name, cluster->facts, cluster->arena);
        MrStrings founders = is_founding(cluster) ? recorded_founders(cluster) : (MrStrings){};

        note_annotations(cluster);
        kafka_note_hidden(cluster);
        cluster->nodes = mr_arena_new_array(cluster->arena, KafkaNode,
                                            wanted.n + surplus.n + founders.n + 1);
        for (size_t i = 0; i < wanted.n; i++)
                cluster->nodes[cluster->n_nodes++] = node_of_pool(cluster, &wanted.items[i]);
        for (size_t i = 0; i < surplus.n; i++)
                add_surplus(cluster, node_of_pool(cluster, &surplus.items[i]));
        for (size_t i = 0; i < founders.n; i++)
                add_founder(cluster, founders.items[i]);
}

static int fail_without_nodes(const KafkaCluster *cluster, MrError *err) {
        const char *stray = kafka_orphan_pool(cluster);

        if (stray)
                return mr_fail(err, MR_INVALID, "spec.kafka", "the cluster has no nodes: %s",
                               stray);
        if (cluster->migration.is_active)
                return mr_fail(err, MR_INVALID, "spec",
                               "the cluster is migrating to KRaft, and its node pools are missing; "
                               "apply them again with the same names");
        if (cluster->spec->zookeeper)
                return mr_fail(err, MR_INVALID, "spec.kafka",
                               "the cluster has no nodes: the annotation " KRAFT_ANNOTATION
                               ": enabled turns ZooKeeper off; remove the annotation, or add a "
                               "KafkaNodePool with the label " CLUSTER_LABEL ": %s",
                               cluster->resource->name);
        return mr_fail(err, MR_INVALID, "spec.kafka",
                       "the cluster has no nodes; add a KafkaNodePool with the label " CLUSTER_LABEL
                       ": %s, or spec.zookeeper",
                       cluster->resource->name);
}

int kafka_nodes_make(KafkaCluster *cluster, MrError *err) {
        const MrResource *const *pools;

        if (mr_facts_members(cluster->facts, POOL_KIND, cluster->resource->name, &pools) > 0) {
                make_pools(cluster);
                return 0;
        }
        if (!cluster->is_kraft)
                return make_set(cluster, err);
        if (relocation_is_deleted(cluster))
                return 0;
        return fail_without_nodes(cluster, err);
}
