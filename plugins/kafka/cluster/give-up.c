/* Whether the user gives up the partitions of a broker that leaves.
 *
 * Strimzi's annotation says so for a lower `replicas`. It is often left in a file, so it does not
 * cover a broker whose pool is gone, or one whose partitions are unknown. Those need an approval.
 */

#include "cluster.h"

#include <inttypes.h>

#include "claim-fact.h"
#include "internal/assumed.h"
#include "plugins/common/nodes/pools.h"
#include "sdk/approval.h"
#include "sdk/loss.h"
#include "sdk/stored.h"

#define SKIP_ANNOTATION "strimzi.io/skip-broker-scaledown-check"

static const char *name_in(const KafkaCluster *cluster, const char *pool, int64_t id) {
        return mr_arena_strf(cluster->arena, "%s-%s-%" PRId64, cluster->resource->name, pool, id);
}

/* Without pools, spec.kafka is the pool "kafka". The status tells whether a pool of that name had
 * the broker. */
static bool has_pool(const KafkaCluster *cluster, const char *node, int64_t id) {
        const MrResource *const *pools;
        size_t n = mr_facts_members(cluster->facts, POOL_KIND, cluster->resource->name, &pools);

        for (size_t i = 0; i < n; i++)
                if (mr_streq(node, name_in(cluster, pools[i]->name, id)))
                        return true;
        if (n > 0 || !mr_streq(node, name_in(cluster, "kafka", id)))
                return false;
        const MrTree *specified =
                mr_tree_get(mr_resource_status(cluster->resource), MR_SPECIFIED_KEY);
        return !specified || mr_tree_has_string(specified, kafka_id_text(cluster, id)) ||
               !mr_facts_node(cluster->facts, node) ||
               mr_facts_node(cluster->facts, node)->state == MR_NODE_ABSENT;
}

/* The node with this id, or NULL if it is gone. Of two, it takes one without a pool. */
static const char *find_node(const KafkaCluster *cluster, int64_t id) {
        const char *end = mr_arena_strf(cluster->arena, "-%" PRId64, id), *found = NULL;
        const MrNodeFact *fact;

        for (size_t i = 0;
             (fact = mr_facts_next_node(cluster->facts, cluster->resource->name, &i));)
                if (fact->state != MR_NODE_ABSENT && mr_streq(fact->role, "kafka") &&
                    mr_ends_with(fact->node, end) &&
                    mr_streq(fact->owner, cluster_key(cluster->arena, cluster->resource)) &&
                    (!found || !has_pool(cluster, fact->node, id)))
                        found = fact->node;
        return found;
}

/* A broker that is gone has left its claims. */
static bool has_claim_without_pool(const KafkaCluster *cluster, int64_t id) {
        MrPairs claims =
                storage_cluster_claims(cluster->arena, cluster->facts, cluster->resource->name);

        for (size_t i = 0; i < claims.n; i++) {
                MrClaimFact claim = mr_claim_fact(cluster->facts, claims.items[i].key);
                if (mr_number_or(claim.identity.node_id, -1) == id &&
                    mr_streq(claim.identity.role, "kafka") &&
                    !has_pool(cluster, claims.items[i].value, id))
                        return true;
        }
        return false;
}

int64_t kafka_kept_by(const KafkaCluster *cluster, int64_t id) {
        int64_t n = kafka_hosted(cluster, id);

        if (n == 0 || cluster->resource->is_deleted ||
            !mr_streq(mr_pairs_get(&cluster->resource->annotations, SKIP_ANNOTATION), "true"))
                return n;
        const char *node = find_node(cluster, id);
        if (!node)
                return n < 0 || has_claim_without_pool(cluster, id) ? n : 0;
        if (mr_assumed(cluster->facts) && has_pool(cluster, node, id)) {
                mr_parts_loss(cluster->parts, MR_LOSS_MESSAGES,
                              "the broker %s goes without a move of its partitions, so those with "
                              "no other replica are lost",
                              node);
                return 0;
        }
        if (n > 0 && has_pool(cluster, node, id))
                return 0;
        const char *loss = mr_arena_strf(
                cluster->arena, "%s would be removed without a move of its partitions, although %s",
                node,
                n < 0 ? "it is not known which it hosts"
                      : mr_arena_strf(cluster->arena, "its node pool is gone and %s",
                                      kafka_hosted_topics(cluster, id)));
        return mr_approval_wait(cluster->parts, cluster->facts,
                                (MrApproval){"RemoveBroker", node, .loss = loss})
                       ? n
                       : 0;
}
