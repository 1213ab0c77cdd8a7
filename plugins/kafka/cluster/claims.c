/* Kafka can put a new partition on an emptied volume or broker until the process ends. So the claim
 * is deleted only on a view from after that.
 *
 * A removed broker still has the partition in the metadata. But a broker that restarts without a
 * volume creates the partition again, empty. So the status records the checksum of the broker's
 * single-replica partitions while the volume is empty, and it must be the same afterwards. */

#include "claims.h"

#include <inttypes.h>

#include "sdk/task.h"
#include "volumes.h"

#define STATUS_KEY "droppedClaims"
#define DISCARD_ANNOTATION "millrace.io/discard-claim"

/* An entry of the status is a checksum, or one of these. */
#define UNKNOWN "Unknown"
#define EMPTY "Empty"
#define KEPT "Kept" /* it stays so if the new partition moves on, because its records do not */

typedef struct Claim {
        KafkaCluster *cluster;
        MrParts *parts;
        const char *name, *node_name;
        const KafkaNode *node; /* NULL: it is not wanted */
        int64_t node_id;
        const char *state; /* its entry in the status, or NULL */
} Claim;

static bool has_node(const Claim *c) {
        const MrNodeFact *fact = mr_facts_node(c->cluster->facts, c->node_name);

        return c->node || (fact && fact->state != MR_NODE_ABSENT);
}

static const MrTree *seen(const Claim *c, const char *key) {
        return mr_tree_get(mr_tree_get(kafka_view(c->cluster), key),
                           kafka_id_text(c->cluster, c->node_id));
}

/* "0" without such partitions, NULL if unknown. */
static const char *checksum(const Claim *c) {
        const MrTree *partitions = mr_tree_get(kafka_view(c->cluster), "partitions");

        if (!partitions || !seen(c, "brokers"))
                return NULL;
        return mr_arena_strf(c->cluster->arena, "%" PRIx64,
                             (uint64_t) mr_tree_get_int(mr_tree_get(partitions, "unreplicated"),
                                                        kafka_id_text(c->cluster, c->node_id), 0));
}

static bool has_path(const Claim *c, const char *path) {
        return mr_streq(c->name, mr_arena_strf(c->cluster->arena, "data-%" PRId64 "-%s",
                                               volume_of_path(c->node, path), c->node_name));
}

static bool is_used(const Claim *c) {
        MrPairs used = volumes_in_use(c->cluster, c->node);

        for (size_t i = 0; i < used.n; i++)
                if (has_path(c, used.items[i].value))
                        return true;
        return false;
}

static bool is_final(const Claim *c) {
        return mr_streq(c->state, EMPTY) || mr_streq(c->state, KEPT);
}

static void follow_volume(Claim *c) {
        const MrTree *dirs = seen(c, "log_dirs"), *own = NULL;
        const char *sum = checksum(c);
        bool used = is_used(c);
        int64_t n = 0;

        if (used && (!c->state || is_final(c)))
                c->state = UNKNOWN;
        if (!c->state || is_final(c))
                return;
        c->cluster->needs_log_dirs = true;
        if (!sum || mr_tree_size(dirs) == 0)
                return;
        for (size_t i = 0; i < mr_tree_size(dirs); i++) {
                n += mr_tree_int(mr_tree_at(dirs, i), 0);
                own = has_path(c, mr_tree_key(dirs, i)) ? mr_tree_at(dirs, i) : own;
        }
        /* The metadata and the directories come from two requests. */
        bool agrees = n == kafka_hosted(c->cluster, c->node_id);
        if (own && mr_tree_int(own, -1) != 0)
                c->state = UNKNOWN;
        else if (own && agrees)
                c->state = sum;
        if (own || used)
                return;
        if (!mr_streq(sum, "0") && !mr_streq(sum, c->state))
                c->state = KEPT;
        else if (agrees)
                c->state = EMPTY;
}

static const char *advice(const Claim *c, const char *why) {
        return mr_arena_strf(c->cluster->arena,
                             "%s; look for partition folders on the claim (see disks.md), and if "
                             "you need none, annotate the Kafka with " DISCARD_ANNOTATION "=%s",
                             why, c->name);
}

static const char *waits_of_volume(const Claim *c) {
        if (is_used(c))
                return mr_arena_strf(c->cluster->arena, "%s uses it until it restarts",
                                     c->node_name);
        if (!checksum(c))
                return mr_arena_strf(c->cluster->arena, "%s must show its partitions first",
                                     c->node_name);
        return !c->state && mr_streq(checksum(c), "0")
                       ? NULL
                       : advice(c, "Kafka has not shown yet that it stayed empty");
}

/* Metadata that lacks the broker has every partition that was created while the broker ran. */
static const char *waits_of_broker(const Claim *c) {
        int64_t n = kafka_kept_by(c->cluster, c->node_id);
        MrArena *arena = c->cluster->arena;

        if (!c->node && has_node(c))
                return mr_arena_strf(arena, "%s is removed first", c->node_name);
        for (size_t i = 0; i < c->cluster->n_nodes; i++)
                if (c->cluster->nodes[i].id == c->node_id && &c->cluster->nodes[i] != c->node)
                        return advice(c, "another node has the id of its broker");
        for (size_t i = 0; !c->node && i < c->cluster->voters.n; i++)
                if (c->cluster->voters.items[i].id == c->node_id)
                        return "it votes among the controllers";
        if (n < 0 || seen(c, "brokers"))
                return mr_arena_strf(arena, "Kafka must show first that broker %" PRId64 " is gone",
                                     c->node_id);
        if (n == 0)
                return NULL;
        const char *why = mr_arena_strf(
                arena,
                "broker %" PRId64 " is gone, but %s; put the broker back and remove it again, or "
                "delete those topics",
                c->node_id, kafka_hosted_topics(c->cluster, c->node_id));
        mr_parts_warn(c->parts, "ScaleDownPreventionCheck", "claim %s is kept: %s", c->name, why);
        return why;
}

/* Why the claim must stay, or NULL. */
static const char *judge(Claim *c) {
        bool is_of_broker = c->node && c->node->is_broker;
        bool is_idle = c->node ? !is_used(c) : !has_node(c);

        if (is_of_broker)
                follow_volume(c);
        if (is_idle &&
            mr_streq(mr_pairs_get(&c->cluster->resource->annotations, DISCARD_ANNOTATION), c->name))
                c->state = EMPTY;
        if (is_idle && mr_streq(c->state, EMPTY))
                return NULL;
        if (!mr_streq(c->state, KEPT))
                return is_of_broker ? waits_of_volume(c) : waits_of_broker(c);
        const char *why = advice(c, "it may hold the only records of a partition that was created "
                                    "just before the restart");
        mr_parts_warn(c->parts, "StorageChange", "claim %s is kept: %s", c->name, why);
        return why;
}

static bool is_specified(const Claim *c) {
        for (size_t i = 0; c->node && i < storage_volumes(c->node->storage); i++)
                if (mr_streq(kafka_claim(c->cluster, c->node, i), c->name))
                        return !storage_volume_at(c->node->storage, i)->is_dropped;
        return false;
}

/* The controllers of a migration have no partitions, and a rollback needs their claims gone. An
 * empty claim goes with its node. If the node went first, the claim still needs a verdict. */
static bool needs_verdict(const Claim *c, const MrTree *claim) {
        const KafkaCluster *cluster = c->cluster;
        bool is_empty =
                mr_tree_get_bool(claim, "lost", false) || mr_tree_get_bool(claim, "blank", false);
        const char *id = mr_tree_get_string(claim, "cluster_id");

        return id && (mr_streq(id, cluster->id) || mr_streq(id, cluster->zookeeper_id)) &&
               mr_streq(mr_tree_get_string(claim, "role"), "kafka") && !(is_empty && has_node(c)) &&
               (!cluster->migration.is_active ||
                mr_streq(mr_tree_get_string(claim, "quorum"), "zookeeper"));
}

void claims_judge(KafkaCluster *cluster, MrDesired *out) {
        if (cluster->resource->is_deleted)
                return;
        _cleanup_(mr_tree_freep) MrTree *stored = NULL;
        MrPairs claims =
                storage_claims(cluster->arena, cluster->facts,
                               mr_arena_strf(cluster->arena, "%s-", cluster->resource->name));
        MrNodeHealth *items =
                mr_arena_new_array(cluster->arena, MrNodeHealth, out->health.n + claims.n + 1);

        for (size_t i = 0; i < out->health.n; i++)
                items[i] = out->health.items[i];
        out->health.items = items;
        for (size_t i = 0; i < claims.n; i++) {
                Claim c = {cluster, out->parts, claims.items[i].key, claims.items[i].value};
                const MrTree *claim = mr_facts_claim(cluster->facts, c.name);
                for (size_t k = 0; !c.node && k < cluster->n_nodes; k++)
                        if (mr_streq(cluster->nodes[k].name, c.node_name))
                                c.node = &cluster->nodes[k];
                if (is_specified(&c) || !needs_verdict(&c, claim))
                        continue;
                stored = stored ?: mr_status_stored(cluster->facts, cluster->resource);
                c.node_id = mr_tree_get_int(claim, "node_id", -1);
                c.state = mr_tree_get_string(mr_tree_get(stored, STATUS_KEY), c.name);
                const char *why = judge(&c);
                if (c.state)
                        mr_tree_set_string(mr_tree_need_map(out->status, STATUS_KEY), c.name,
                                           c.state);
                items[out->health.n++] = (MrNodeHealth){
                        .node = mr_arena_strdup(cluster->arena, c.name),
                        .is_ready = true,
                        .may_lose_data = !why,
                        .only_here = why,
                };
        }
}
