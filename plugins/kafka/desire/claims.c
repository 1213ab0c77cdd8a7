/* Kafka can put a new partition on an emptied volume or broker until the process ends. So only the
 * disk can show that such a claim is empty. A platform that sets data aside looks itself. Any other
 * reads the claim first, and one that is not empty needs an approval. */

#include "desire.h"

#include <inttypes.h>
#include <string.h>

#include "claim-fact.h"
#include "environment.h"
#include "plugins/kafka/cluster/set-aside.h"
#include "plugins/kafka/cluster/volumes.h"
#include "sdk/approval.h"
#include "sdk/aside.h"
#include "sdk/stored.h"

#define STATUS_KEY "droppedClaims"
#define DISCARD_ANNOTATION "millrace.io/discard-claim"

/* The entries of the status. Version 0.2 also wrote checksums and "Unknown", and kept those. */
#define EMPTY "Empty"
#define KEPT "Kept"
#define SPENT "Spent" /* the annotation that names it was meant for an earlier claim */

#define READING_SEC 120 /* after that, a claim counts as unreadable */

typedef struct Claim {
        KafkaCluster *cluster;
        MrDesired *out;
        const char *name, *node_name;
        MrClaimFact found;
        const KafkaNode *node; /* NULL: it is not wanted */
        int64_t node_id;
        bool is_discarded; /* by the annotation */
        bool was_kept;     /* by version 0.2 */
} Claim;

static bool has_node(const Claim *c) {
        const MrNodeFact *fact = mr_facts_node(c->cluster->facts, c->node_name);

        return c->node || (fact && fact->state != MR_NODE_ABSENT);
}

static bool is_used(const Claim *c) {
        if (!c->node)
                return has_node(c);
        MrPairs used = volumes_in_use(c->cluster, c->node);
        for (size_t i = 0; i < used.n; i++)
                if (mr_streq(c->name, mr_arena_strf(c->cluster->arena, "data-%" PRId64 "-%s",
                                                    volume_of_path(c->node, used.items[i].value),
                                                    c->node_name)))
                        return true;
        return false;
}

static const char *ask(const Claim *c, const char *reason, const char *loss) {
        const char *waits = mr_approval_wait(
                c->out->parts, c->cluster->facts,
                (MrApproval){"DeleteClaim", c->name, c->found.uid,
                             mr_arena_strf(c->cluster->arena, "claim %s would be deleted, and %s",
                                           c->name, loss)});

        if (waits)
                mr_parts_warn(c->out->parts, reason, "claim %s is kept: %s", c->name, loss);
        return waits;
}

/* --- what the disk shows */

static bool is_of_pool(const Claim *c, const KafkaNode *node) {
        const char *dash = strrchr(node->name, '-');
        size_t n = dash ? (size_t) (dash - node->name) + 1 : 0;

        return strncmp(c->node_name, node->name, n) == 0 && !strchr(c->node_name + n, '-');
}

/* The wanted node that is most like the claim's, or NULL. */
static const KafkaNode *similar_node(const Claim *c) {
        const KafkaCluster *cluster = c->cluster;
        const KafkaNode *broker = NULL;

        for (size_t i = 0; !c->node && i < cluster->n_nodes; i++) {
                if (is_of_pool(c, &cluster->nodes[i]))
                        return &cluster->nodes[i];
                if (!broker || cluster->nodes[i].is_broker)
                        broker = &cluster->nodes[i];
        }
        return c->node ? c->node : broker;
}

/* What the claim may hold, or NULL. Sets `ret_waits` while that is not known yet. */
static const char *read_content(const Claim *c, const char **ret_waits) {
        MrContent content = c->found.content;
        const char *message = c->found.content_message;
        const KafkaNode *like = similar_node(c);
        int64_t now = mr_facts_now(c->cluster->facts),
                left = mr_number_or(c->found.content_since, now) + READING_SEC - now;
        MrArena *arena = c->cluster->arena;

        if (content == MR_CONTENT_NOT_OFFERED || c->found.is_blank ||
            (like && !like->is_broker && is_of_pool(c, like)))
                return NULL;
        if (like)
                mr_parts_inspect(c->out->parts, c->name, like->name);
        if (content == MR_CONTENT_EMPTY)
                return NULL;
        if (content == MR_CONTENT_DATA)
                return mr_arena_strf(arena, "it is not empty: it has %s", message ?: "data");
        if (content != MR_CONTENT_UNREAD || !like || left <= 0)
                return mr_arena_strf(arena, "it may have data, because it cannot be read: %s",
                                     message ?: "its reader does not run");
        if (c->out->recheck_sec == 0 || left < c->out->recheck_sec)
                c->out->recheck_sec = left;
        *ret_waits = "it is read first, to see whether it is empty";
        return NULL;
}

/* --- what Kafka shows */

static bool has_voter(const Claim *c) {
        for (size_t i = 0; !c->node && i < c->cluster->voters.n; i++)
                if (c->cluster->voters.items[i].id == c->node_id)
                        return true;
        return false;
}

static bool shares_id(const Claim *c) {
        for (size_t i = 0; i < c->cluster->n_nodes; i++)
                if (c->cluster->nodes[i].id == c->node_id && &c->cluster->nodes[i] != c->node)
                        return true;
        return false;
}

/* Metadata that lacks the broker has every partition that was created while the broker ran. The
 * broker can still come back for those, so its claim stays in place. */
static const char *waits_of_broker(const Claim *c) {
        int64_t n = kafka_kept_by(c->cluster, c->node_id);
        MrArena *arena = c->cluster->arena;

        if (n < 0 || view_lists_broker(c->cluster->view, c->node_id))
                return mr_arena_strf(arena, "Kafka must show first that broker %" PRId64 " is gone",
                                     c->node_id);
        if (n == 0)
                return NULL;
        return ask(c, "ScaleDownPreventionCheck",
                   mr_arena_strf(arena,
                                 "broker %" PRId64 " is gone, but %s; put the broker back and "
                                 "remove it again",
                                 c->node_id, kafka_hosted_topics(c->cluster, c->node_id)));
}

/* Why the claim must stay, or NULL. */
static const char *judge(const Claim *c) {
        const char *waits = NULL;

        if (is_used(c))
                return mr_arena_strf(c->cluster->arena,
                                     c->node ? "%s uses it until it restarts"
                                             : "%s is removed first",
                                     c->node_name);
        if (c->found.kept.yes)
                return "deleteClaim is not set";
        if (c->is_discarded)
                return NULL;
        if (shares_id(c))
                return ask(c, "StorageChange", "another node has the id of its broker");
        if (has_voter(c))
                return "it votes among the controllers";
        if (c->was_kept)
                return ask(c, "StorageChange",
                           "it may hold the only records of a partition that was created just "
                           "before the restart");
        const char *loss = read_content(c, &waits);
        bool is_of_volume = c->node && c->node->is_broker;
        /* If Kafka still has the partitions, the advice to put the broker back says more. */
        if (loss && (is_of_volume || kafka_kept_by(c->cluster, c->node_id) <= 0))
                return ask(c, "StorageChange", loss);
        return waits || is_of_volume ? waits : waits_of_broker(c);
}

/* --- all claims */

static bool is_specified(const Claim *c) {
        for (size_t i = 0; c->node && i < storage_volumes(c->node->storage); i++)
                if (mr_streq(kafka_claim(c->cluster, c->node, i), c->name))
                        return !storage_volume_at(c->node->storage, i)->is_dropped;
        return false;
}

/* The controllers of a migration have no partitions, and a rollback needs their claims gone. An
 * empty claim goes with its node. If the node went first, the claim still needs a verdict. */
static bool needs_verdict(const Claim *c) {
        const KafkaCluster *cluster = c->cluster;
        bool is_empty = c->found.lost_data.yes || c->found.is_blank;
        const char *id = c->found.identity.cluster_id;

        return id && (mr_streq(id, cluster->id) || mr_streq(id, cluster->zookeeper_id)) &&
               mr_streq(c->found.identity.role, "kafka") && !(is_empty && has_node(c)) &&
               (!cluster->migration.is_active || mr_streq(c->found.identity.quorum, "zookeeper"));
}

static Claim claim_of(KafkaCluster *cluster, MrDesired *out, const MrPair *pair) {
        Claim c = {cluster, out, pair->key, pair->value, mr_claim_fact(cluster->facts, pair->key)};

        c.node_id = mr_number_or(c.found.identity.node_id, -1);
        for (size_t i = 0; !c.node && i < cluster->n_nodes; i++)
                if (mr_streq(cluster->nodes[i].name, c.node_name))
                        c.node = &cluster->nodes[i];
        return c;
}

static bool is_kept_state(const char *state) {
        return state && !mr_streq(state, EMPTY) && !mr_streq(state, SPENT);
}

/* Returns the claim that the annotation releases, or NULL. It is spent once that claim is gone, or
 * is in the spec. */
static const char *follow_annotation(KafkaCluster *cluster, MrDesired *out, const MrPairs *claims,
                                     const MrTree *stored) {
        const char *name = mr_pairs_get(&cluster->resource->annotations, DISCARD_ANNOTATION),
                   *node = name ? mr_pairs_get(claims, name) : NULL;

        if (mr_is_empty(name))
                return NULL;
        if (node && !mr_streq(mr_tree_get_string(stored, name), SPENT)) {
                Claim c = claim_of(cluster, out, &(MrPair){name, node});
                if (!is_specified(&c) || c.node->kept_because)
                        return name;
        }
        mr_tree_set_string(mr_tree_need_map(out->status, STATUS_KEY), name, SPENT);
        return NULL;
}

/* The claim may be on a machine that does not answer. */
static void carry_unseen(const KafkaCluster *cluster, MrDesired *out, const MrTree *stored) {
        if (!mr_environment(cluster->facts)->is_aside_partial)
                return;
        for (size_t i = 0; i < mr_tree_size(stored); i++)
                if (is_kept_state(mr_tree_string(mr_tree_at(stored, i))) &&
                    !mr_claim_fact(cluster->facts, mr_tree_key(stored, i)).is_seen)
                        mr_tree_set_string(mr_tree_need_map(out->status, STATUS_KEY),
                                           mr_tree_key(stored, i), KEPT);
}

void claims_judge(KafkaCluster *cluster, MrDesired *out) {
        if (cluster->resource->is_deleted)
                return;
        const MrTree *status = mr_resource_status(cluster->resource);
        const MrTree *stored = mr_tree_get(status, STATUS_KEY);
        MrPairs claims =
                storage_cluster_claims(cluster->arena, cluster->facts, cluster->resource->name);
        const char *discarded = follow_annotation(cluster, out, &claims, stored);

        for (size_t i = 0; i < claims.n; i++) {
                Claim c = claim_of(cluster, out, &claims.items[i]);
                if (is_specified(&c) || !needs_verdict(&c))
                        continue;
                c.is_discarded = mr_streq(discarded, c.name);
                c.was_kept = is_kept_state(mr_tree_get_string(stored, c.name)) && !is_used(&c);
                if (c.was_kept)
                        mr_tree_set_string(mr_tree_need_map(out->status, STATUS_KEY), c.name, KEPT);
                mr_grant(out->parts, MR_GATE_CLAIM, c.name);
                mr_wait(out->parts, (MrWait){MR_GATE_CLAIM, c.name, .message = judge(&c)});
        }
        carry_unseen(cluster, out, stored);
        set_aside_guard(cluster, out);
}
