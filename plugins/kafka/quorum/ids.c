#include "ids.h"

#include <inttypes.h>

#include "claim.h"
#include "environment.h"
#include "plugins/common/nodes/pools.h"
#include "plugins/kafka/adoption/inherited.h"
#include "quorum.h"

#define REASON "NodeIdInUse"
#define NAMED_MAX 6

static MrClaimFact claim_of(const KafkaCluster *cluster, const IdHolder *holder) {
        return mr_claim_fact(cluster->facts, holder->claim);
}

static bool exists(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        return fact && fact->state != MR_NODE_ABSENT;
}

/* A node has neither unit nor claim for a moment when it moves or is discarded. This record ends
 * only with its removal. */
static bool is_moving(const KafkaCluster *cluster, const KafkaNode *node) {
        const char *ns = cluster->resource->ns;

        return mr_claim_node_had_data(cluster->facts, ns, node->name, cluster->id) ||
               mr_claim_node_had_data(cluster->facts, ns, node->name, cluster->zookeeper_id);
}

/* Whether the node has run under its id. A lost disk counts: sdk/claim.h guards that start. */
static bool has_run(const KafkaCluster *cluster, const KafkaNode *node) {
        const char *ns = cluster->resource->ns;

        for (size_t i = 0; i < storage_volumes(node->storage); i++) {
                MrVolume volume = {.claim = kafka_claim(cluster, node, i),
                                   .cluster_id = cluster->id};
                if (mr_claim_may_have_data(mr_claim_fact(cluster->facts, volume.claim)) ||
                    mr_claim_is_known(cluster->facts, ns, &volume))
                        return true;
        }
        return exists(cluster, node) || is_moving(cluster, node);
}

/* --- data that the spec does not use */

/* A cluster may run beside the claims of a former cluster of its name. */
static bool has_our_data(const KafkaCluster *cluster, const IdHolder *holder) {
        const char *id = holder->claim ? claim_of(cluster, holder).identity.cluster_id : NULL;

        return id && (mr_streq(id, cluster->id) || mr_streq(id, cluster->zookeeper_id));
}

bool ids_is_unused(const KafkaCluster *cluster, const IdHolder *holder) {
        IdHolders same = holders_of_id(cluster->holders, holder->id);

        if (!has_our_data(cluster, holder) || holder_yields_to(cluster->holders, holder))
                return false;
        HOLDER_EACH (other, same) {
                const KafkaNode *node = kafka_node_of_holder(cluster, other);
                bool is_used = node && has_run(cluster, node);
                /* Another disk has replaced it. */
                if (other == holder ? is_used : !holder->fact && (is_used || other->fact))
                        return false;
        }
        return true;
}

/* A broker that was scaled down has left a claim that nobody needs. */
static bool is_shown_empty(const KafkaCluster *cluster, int64_t id) {
        return kafka_hosted(cluster, id) == 0 &&
               (kafka_uses_zookeeper(cluster) || !kafka_may_vote(cluster, id));
}

/* Some platforms cannot tell a new claim from one with data. A claim with the id that this
 * resource derives may be from a first pass that was interrupted. */
static bool is_from_before(const KafkaCluster *cluster, const IdHolder *holder) {
        char id[MR_KAFKA_ID_MAX];

        if (!has_our_data(cluster, holder))
                return false;
        cluster_derive_id(cluster->resource, id);
        return claim_of(cluster, holder).held_data.yes ||
               !mr_streq(claim_of(cluster, holder).identity.cluster_id, id);
}

bool ids_has_retained_data(const KafkaCluster *cluster) {
        HOLDER_EACH (holder, cluster->holders)
                if (!(holder->fact && mr_node_told(holder->fact)) &&
                    is_from_before(cluster, holder))
                        return true;
        return false;
}

static const char *describe(const IdHolder *holder) {
        return holder->fact ? holder->node : holder->claim;
}

/* `has_claims`: some are without a node, and can be discarded. */
static const char *advice(const KafkaCluster *cluster, const IdHolder *first, bool has_claims) {
        const char *reuse = mr_arena_strf(
                cluster->arena,
                "apply each pool as it was, such as %s with the label " CLUSTER_LABEL "=%s",
                holder_pool(first, cluster->resource->name, cluster->arena),
                cluster->resource->name);

        if (!has_claims)
                return reuse;
        if (mr_environment(cluster->facts)->has_services)
                return mr_arena_strf(cluster->arena, "%s, or delete those claims", reuse);
        return mr_arena_strf(
                cluster->arena,
                "%s, or delete those claims one by one, as with 'millctl delete-data %s "
                "-n %s'",
                reuse, first->node, cluster->resource->ns);
}

typedef bool (*HolderFilter)(const KafkaCluster *cluster, const IdHolder *holder);

/* "data-c-a-0, data-c-a-1: PROBLEM; ADVICE", or NULL if the filter selects none. */
static const char *list(const KafkaCluster *cluster, HolderFilter filter, const char *problem) {
        const IdHolder *first = NULL;
        _cleanup_buf_ MrBuf names = {};
        size_t n = 0;

        HOLDER_EACH (holder, cluster->holders) {
                if (!filter(cluster, holder))
                        continue;
                first = first && (holder->fact || !first->fact) ? first : holder;
                if (n++ < NAMED_MAX)
                        mr_buf_printf(&names, "%s%s", n > 1 ? ", " : "", describe(holder));
        }
        if (n > NAMED_MAX)
                mr_buf_printf(&names, " and %zu more", n - NAMED_MAX);
        return first ? mr_arena_strf(cluster->arena, "%s %s; %s", problem, mr_buf_text(&names),
                                     advice(cluster, first, !first->fact))
                     : NULL;
}

const char *ids_unused_text(const KafkaCluster *cluster) {
        return list(cluster, ids_is_unused, "no node pool has the data of");
}

/* --- what keeps all new nodes waiting */

/* Its pool is gone, and so is the node. Kafka may miss its data. */
static bool is_abandoned(const KafkaCluster *cluster, const IdHolder *holder) {
        if (holder->fact || holder->is_presumed || is_shown_empty(cluster, holder->id))
                return false;
        const char *name = cluster->resource->name,
                   *pool = holder_pool(holder, name, cluster->arena);
        const MrResource *const *pools;
        size_t n = mr_facts_members(cluster->facts, POOL_KIND, name, &pools);

        for (size_t i = 0; i < n; i++)
                if (mr_streq(pools[i]->name, pool))
                        return false;
        return (n > 0 || !mr_streq(pool, "kafka")) && ids_is_unused(cluster, holder);
}

/* A node with something to lose that the spec does not have. */
static bool is_without_pool(const KafkaCluster *cluster, const IdHolder *holder) {
        return holder->fact && !kafka_node_of_holder(cluster, holder) &&
               (holder->claim || holder->fact->state == MR_NODE_RUNNING ||
                holder->fact->state == MR_NODE_UNKNOWN);
}

static bool has_data(const KafkaCluster *cluster, const IdHolder *holder) {
        return is_without_pool(cluster, holder) || is_from_before(cluster, holder);
}

static bool is_outside_spec(const KafkaCluster *cluster, const IdHolder *holder) {
        return is_without_pool(cluster, holder) ||
               (ids_is_unused(cluster, holder) && is_from_before(cluster, holder));
}

static bool has_directory_id(const KafkaCluster *cluster, const IdHolder *holder) {
        MrPairs claims = storage_claims(cluster->arena, cluster->facts, holder->node);

        for (size_t i = 0; i < claims.n; i++)
                if (mr_streq(claims.items[i].value, holder->node) &&
                    mr_claim_fact(cluster->facts, claims.items[i].key).identity.directory_id)
                        return true;
        return false;
}

/* Whether the controllers of the spec would form a quorum of their own. A dynamic quorum has its
 * voters in its log, so one former controller is enough. A static one believes its files, and only
 * the claims of its voters have a directory id. */
static bool would_found(const KafkaCluster *cluster) {
        size_t n_kept = 0, n_former = 0, n_dropped = 0, n_promoted = 0;

        for (size_t i = 0; i < cluster->n_nodes; i++)
                n_kept += cluster->nodes[i].is_controller && has_run(cluster, &cluster->nodes[i]);
        if (cluster->is_dynamic || kafka_told_voters(cluster))
                return n_kept == 0;
        HOLDER_EACH (holder, cluster->holders) {
                if (holder->is_presumed || !has_our_data(cluster, holder))
                        continue;
                const KafkaNode *node = kafka_node_of_holder(cluster, holder);
                bool voted = has_directory_id(cluster, holder), votes = node && node->is_controller;
                n_former += voted;
                n_dropped += voted && !votes;
                n_promoted += !voted && votes;
        }
        n_kept -= n_former > 0 && n_promoted <= n_kept ? n_promoted : 0;
        return n_kept <= n_dropped || 2 * n_kept <= kafka_controllers(cluster);
}

/* The platform first reads a claim that has no identity, and then checks the voters itself. */
static bool is_being_read(const KafkaCluster *cluster) {
        HOLDER_EACH (holder, cluster->holders)
                if (holder->is_presumed && !holder->fact && kafka_node_of_holder(cluster, holder))
                        return true;
        return false;
}

/* Why not even a node with data may be created, or NULL. */
static const char *all_wait(const KafkaCluster *cluster) {
        const char *why = NULL;

        if (!kafka_uses_zookeeper(cluster) && would_found(cluster) && !is_being_read(cluster))
                why = list(cluster, is_outside_spec, "a new quorum would lack the data of")
                              ?: list(cluster, has_data,
                                      "these controllers are not the quorum that has written");
        /* spec.kafka.replicas counts again when the last pool is gone, which is seldom meant. */
        if (!why && cluster->n_nodes > 0 && !cluster->nodes[0].pool)
                why = list(cluster, is_without_pool, "no node pool has");
        return why;
}

/* --- what keeps one node waiting */

static bool is_in_the_way(const KafkaCluster *cluster, const KafkaNode *node,
                          const IdHolder *holder) {
        bool is_own = mr_streq(holder->node, node->name);

        if (holder->fact)
                return !is_own;
        if (!has_run(cluster, node))
                return (holder->is_presumed || has_our_data(cluster, holder)) &&
                       !is_shown_empty(cluster, node->id);
        /* Nothing tells which of two disks ran last. That matters if the spec wants both. */
        const KafkaNode *other = is_own ? NULL : kafka_node_of_holder(cluster, holder);
        return other && has_run(cluster, other);
}

static const char *one_waits(const KafkaCluster *cluster, const KafkaNode *node) {
        IdHolders same = holders_of_id(cluster->holders, node->id);

        HOLDER_EACH (holder, same)
                if (is_in_the_way(cluster, node, holder))
                        return mr_arena_strf(cluster->arena,
                                             "%s is not created: its id belongs to %s; %s",
                                             node->name, describe(holder),
                                             advice(cluster, holder, !holder->fact));
        return NULL;
}

/* Returns whether the node may stay in the cluster. `all` and `empty` say why no node, or no empty
 * one, is created. */
static bool admit(KafkaCluster *cluster, const KafkaNode *node, const char *all,
                  const char *empty) {
        if (exists(cluster, node))
                return !holder_yields_to(cluster->holders,
                                         holders_get(cluster->holders, node->name));
        if (cluster->is_adopting && kafka_is_adopted(cluster, node))
                return true;
        const char *common = is_moving(cluster, node) ? NULL
                             : has_run(cluster, node) ? all
                                                      : all ?: empty,
                   *why = common ? mr_arena_strf(cluster->arena, "new nodes wait: %s", common)
                                 : one_waits(cluster, node);

        if (!why && !inherited_is_adopted(node->entry) && !has_run(cluster, node)) {
                why = inherited_node_waits(cluster, node);
                if (why)
                        kafka_wait(cluster, MR_ENDS_WITH_CAUSE, "InheritedOptions", "%s", why);
                return !why;
        }
        if (!why)
                return true;
        kafka_wait(cluster, MR_ENDS_WITH_CAUSE, REASON, "%s", why);
        cluster->lacks = cluster->lacks ?: why;
        return false;
}

void ids_settle(KafkaCluster *cluster) {
        if (cluster->resource->is_deleted)
                return;
        KafkaNode *admitted = mr_arena_new_array(cluster->arena, KafkaNode, cluster->n_nodes + 1);
        const char *all = all_wait(cluster),
                   *empty = list(cluster, is_abandoned, "no node pool has the data of");
        size_t n = 0;

        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (admit(cluster, &cluster->nodes[i], all, empty))
                        admitted[n++] = cluster->nodes[i];
        cluster->nodes = admitted;
        cluster->n_nodes = n;
}

const char *ids_conflict(const KafkaCluster *cluster, const char *node) {
        const IdHolder *own = holders_get(cluster->holders, node);
        IdHolders same = holders_of_id(cluster->holders, own ? own->id : -1);

        HOLDER_EACH (other, same)
                if (other != own && other->fact && !other->is_presumed &&
                    other->fact->state != MR_NODE_HELD)
                        return mr_arena_strf(cluster->arena,
                                             "%s has the id %" PRId64 " too, and could take its "
                                             "place; see \"Two nodes with one id\" in recovery.md",
                                             other->node, own->id);
        return NULL;
}
