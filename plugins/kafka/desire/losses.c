/* What a cluster loses with its nodes and volumes; see sdk/loss.h. */

#include "desire.h"

#include <inttypes.h>

#include "claim-fact.h"
#include "plugins/kafka/config/minimum.h"
#include "plugins/kafka/options/options.h"
#include "plugins/kafka/quorum/dynamic.h"
#include "plugins/kafka/quorum/quorum.h"
#include "sdk/loss.h"
#include "sdk/procedure.h"
#include "sdk/stored.h"

#define MINIMUM "min.insync.replicas"
#define FACTOR "default.replication.factor"
#define USUAL_FACTOR 3 /* of Kafka's own topics */
#define NAMED_MAX 5

/* The nodes of one role. */
typedef struct Count {
        MrStrings leaving;
        size_t n_before, n_after;
} Count;

static void count(const KafkaCluster *cluster, Count *role, const char *node, bool leaves) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node);

        role->n_before += fact && fact->state != MR_NODE_ABSENT;
        role->n_after += !leaves;
        if (leaves)
                mr_strings_add(cluster->arena, &role->leaving, node);
}

static const char *names_text(MrArena *arena, const MrStrings *names) {
        const char *text = names->items[0];

        for (size_t i = 1; i < names->n && i < NAMED_MAX; i++)
                text = mr_arena_strf(arena, "%s%s%s", text, i + 1 == names->n ? " and " : ", ",
                                     names->items[i]);
        return names->n > NAMED_MAX
                       ? mr_arena_strf(arena, "%s and %zu more", text, names->n - NAMED_MAX)
                       : text;
}

/* A voter stays if its quorum cannot shrink, whatever the spec says. */
static bool is_removed(const KafkaCluster *cluster, const KafkaNode *node) {
        return node->kept_because && (!node->is_controller || dynamic_may_shrink(cluster));
}

static void state_voters(const KafkaCluster *cluster, MrParts *parts) {
        Count voters = {};

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                if (node->is_controller)
                        count(cluster, &voters, node->name, node->leaves || node->kept_because);
        }
        for (size_t i = 0; i < cluster->n_leftovers; i++)
                if (cluster->leftovers[i].was_controller &&
                    kafka_may_vote(cluster, cluster->leftovers[i].id))
                        count(cluster, &voters, cluster->leftovers[i].name, true);
        if (!dynamic_may_shrink(cluster) || voters.n_after >= voters.n_before)
                return;
        size_t spare = (voters.n_after - 1) / 2;
        mr_parts_loss(parts, MR_LOSS_TOLERANCE,
                      "%s %s the quorum, and %zu %s of %zu: the cluster %s",
                      names_text(cluster->arena, &voters.leaving),
                      voters.leaving.n == 1 ? "leaves" : "leave", voters.n_after,
                      voters.n_after == 1 ? "voter remains" : "voters remain", voters.n_before,
                      voters.n_after == 1
                              ? "stops while that controller is down, and loses its metadata with "
                                "that disk"
                      : spare == 0 ? "stops while any controller is down"
                                   : mr_arena_strf(cluster->arena,
                                                   "survives the failure of at most %zu", spare));
}

/* -1: unknown. */
static int64_t minimum_asked(const KafkaCluster *cluster) {
        const char *text = mr_pairs_get(&cluster->spec->kafka->config, MINIMUM);

        return text ? number_or(text, -1) : 1;
}

static void state_minimum(const KafkaCluster *cluster, size_t n_brokers, MrParts *parts) {
        const SeenTrees all = cluster->view->configs;
        const MrTree *configs = all.n > 0 ? all.items[0].tree : NULL;
        const MrTree *status = mr_resource_status(cluster->resource);
        int64_t now = number_or(configs ? mr_tree_get_string(configs, MINIMUM)
                                        : mr_tree_get_string(status, MINIMUM_STATUS_KEY),
                                -1),
                asked = minimum_asked(cluster);

        if (asked > 0 && asked < now)
                mr_parts_loss(parts, MR_LOSS_TOLERANCE,
                              MINIMUM " falls from %" PRId64 " to %" PRId64
                                      ": an acknowledged message may be lost with %" PRId64
                                      " disk%s",
                              now, asked, asked, asked == 1 ? "" : "s");
        else if (now > 0 && asked > now && asked >= (int64_t) n_brokers)
                mr_parts_loss(parts, MR_LOSS_TOLERANCE,
                              MINIMUM " rises from %" PRId64 " to %" PRId64
                                      ": writes with acks=all fail while any broker is down",
                              now, asked);
}

static int64_t factor_asked(const KafkaCluster *cluster) {
        return number_or(mr_pairs_get(&cluster->spec->kafka->config, FACTOR), 1);
}

static const char *brokers_text(const KafkaCluster *cluster, size_t n) {
        if (n == 1)
                return "the cluster stops while that broker is down, and loses its messages with "
                       "that disk";
        /* What millrace has chosen falls with the brokers. */
        if (!mr_pairs_get(&cluster->chosen, MINIMUM) && minimum_asked(cluster) >= (int64_t) n)
                return mr_arena_strf(cluster->arena,
                                     "with " MINIMUM " %" PRId64
                                     ", writes with acks=all fail while any broker is down",
                                     minimum_asked(cluster));
        if (!mr_pairs_get(&cluster->chosen, FACTOR) && factor_asked(cluster) > (int64_t) n)
                return mr_arena_strf(cluster->arena,
                                     "no topic can have more than %zu replicas, but " FACTOR
                                     " is %" PRId64,
                                     n, factor_asked(cluster));
        return mr_arena_strf(cluster->arena, "no topic can have more than %zu replicas", n);
}

/* An annotation can turn off the check that keeps a broker with partitions. */
static void state_unmoved(const KafkaCluster *cluster, const KafkaLeftover *leftover,
                          MrParts *parts) {
        if (kafka_hosted(cluster, leftover->id) > 0 && kafka_kept_by(cluster, leftover->id) == 0)
                mr_parts_loss(parts, MR_LOSS_COPIES, "%s is removed although %s", leftover->name,
                              kafka_hosted_topics(cluster, leftover->id));
}

static void state_brokers(const KafkaCluster *cluster, MrParts *parts) {
        Count brokers = {};

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                if (node->is_broker)
                        count(cluster, &brokers, node->name,
                              node->sheds_broker_role || is_removed(cluster, node));
        }
        for (size_t i = 0; i < cluster->n_leftovers; i++) {
                if (!cluster->leftovers[i].was_broker)
                        continue;
                count(cluster, &brokers, cluster->leftovers[i].name, true);
                state_unmoved(cluster, &cluster->leftovers[i], parts);
        }
        state_minimum(cluster, brokers.n_after, parts);
        if (brokers.n_after == 0 || brokers.n_after >= brokers.n_before)
                return;
        const int64_t n = (int64_t) brokers.n_after;
        const char *text = mr_arena_strf(cluster->arena, "without %s, %" PRId64 " %s of %zu: %s",
                                         names_text(cluster->arena, &brokers.leaving), n,
                                         n == 1 ? "broker remains" : "brokers remain",
                                         brokers.n_before, brokers_text(cluster, brokers.n_after));
        /* A broker goes only when it is empty, so each partition keeps its replicas. */
        if (n >= USUAL_FACTOR && n >= factor_asked(cluster) && n > minimum_asked(cluster))
                mr_parts_caution(parts, text);
        else
                mr_parts_loss(parts, MR_LOSS_TOLERANCE, "%s", text);
}

/* These are still wanted, so the plan has no step for them yet. */
static void state_volumes(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts) {
        for (size_t i = 0; i < storage_volumes(node->storage); i++) {
                const Storage *volume = storage_volume_at(node->storage, i);
                const char *name = kafka_claim(cluster, node, i);
                int64_t used = mr_number_or(mr_claim_fact(cluster->facts, name).used, -1);
                bool is_deleted = volume->delete_claim > 0 || volume->type == STORAGE_EPHEMERAL;
                if (!volume->is_dropped && !(is_deleted && is_removed(cluster, node)))
                        continue;
                mr_parts_loss(parts, MR_LOSS_COPIES,
                              "storage %s is %s once the cluster needs "
                              "nothing on it%s%s",
                              name, is_deleted ? "deleted" : "detached",
                              used < 0 ? "" : "; it holds ",
                              used < 0 ? "" : mr_size_text(cluster->arena, used));
        }
}

void losses_state(const KafkaCluster *cluster, MrParts *parts) {
        if (cluster->resource->is_deleted)
                return;
        state_voters(cluster, parts);
        state_brokers(cluster, parts);
        for (size_t i = 0; i < cluster->n_nodes; i++)
                state_volumes(cluster, &cluster->nodes[i], parts);
}
