/* Stops a slow broker for a while. A demotion would not help, because the broker would stay in sync
 * and writes with acks=all would still wait for it. After a restart it would be back in sync within
 * seconds. The request is {node, stops, isLoad}, and each try is one stop. */

#include <inttypes.h>

#include "internal/tenant-notes.h"
#include "plugins/kafka/cluster/look.h"
#include "plugins/kafka/health/findings.h"
#include "remedies.h"
#include "sdk/approval.h"

#define CONSENT_ANNOTATION "millrace.io/stop-slow-broker"
#define FIRST_STOP_SEC INT64_C(600)
#define TRIES 6

typedef struct Slow {
        const KafkaNode *stopped; /* that the request names; may be NULL */
        const KafkaNode *first;   /* of the other slow brokers; may be NULL */
        size_t n;                 /* of those */
} Slow;

static Slow slow_of(const RemedyRun *run) {
        const KafkaCluster *cluster = run->cluster;
        const char *stopped = mr_tree_get(run->request, "stops")
                                      ? mr_tree_get_string(run->request, "node")
                                      : NULL;
        Slow slow = {};

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                if (mr_streq(node->name, stopped))
                        slow.stopped = node;
                else if (kafka_is_slow(cluster, node) && slow.n++ == 0)
                        slow.first = node;
        }
        return slow;
}

static int64_t stop_sec(int64_t tries) {
        return FIRST_STOP_SEC << (tries < 1 ? 0 : tries > TRIES ? TRIES - 1 : tries - 1);
}

/* The gates let a broker stop for a restart also if nothing can stand in for it. */
static const char *why_needed(const KafkaCluster *cluster, const KafkaNode *node) {
        const SeenPartitions *partitions = &cluster->view->partitions;

        if (!partitions->are_known)
                return "the state of the partitions is unknown";
        if (mr_tree_size(view_tree(partitions->no_spare, ID_KEY(node->id))) > 0 ||
            mr_number_or(view_count(partitions->only_here, node->id), 0) > 0)
                return "some of its partitions have no replica to spare";
        if (node->is_controller && !kafka_majority_without(cluster, node))
                return "the quorum needs its vote";
        for (size_t i = 0; i < storage_volumes(node->storage); i++)
                if (storage_volume_at(node->storage, i)->type == STORAGE_EPHEMERAL)
                        return "it would lose its ephemeral storage";
        return cluster->is_adopting ? "the adoption ends first" : NULL;
}

/* A slow broker serves better than none. */
static bool is_missed(const KafkaCluster *cluster, const KafkaNode *stopped) {
        const SeenPartitions *partitions = &cluster->view->partitions;

        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (&cluster->nodes[i] != stopped && !look_node_runs(cluster, &cluster->nodes[i]))
                        return true;
        return mr_tree_size(partitions->unwell.offline) +
                       mr_tree_size(partitions->unwell.below_minimum) >
               0;
}

static RemedyFinding follow_stop(RemedyRun *run, Slow slow) {
        const KafkaCluster *cluster = run->cluster;
        const KafkaNode *node = slow.stopped;
        const bool is_well = look_node_runs(cluster, node) && !kafka_is_slow(cluster, node),
                   is_over = remedy_has_lasted(run, "stopped", true, stop_sec(run->tries)),
                   has_recovered = remedy_has_lasted(run, "well", is_well, 120);

        if (slow.first) {
                mr_tree_set_bool(run->request, "isLoad", true);
                run->action = mr_arena_strf(cluster->arena,
                                            "%s runs again, because %s has turned slow too; the "
                                            "cause is probably load, so add brokers",
                                            node->name, slow.first->name);
        } else if (is_over || has_recovered || is_missed(cluster, node)) {
                run->action = mr_arena_strf(cluster->arena, "%s is tried again", node->name);
        } else {
                return (RemedyFinding){REMEDY_WORKS, "a broker is slow"};
        }
        mr_tree_remove(run->request, "stops");
        return (RemedyFinding){REMEDY_WORKS, "a broker is slow"};
}

static const char *lacks_consent(const RemedyRun *run, const KafkaNode *node, const char *action) {
        const KafkaCluster *cluster = run->cluster;

        if (mr_streq(mr_pairs_get(&cluster->resource->annotations, CONSENT_ANNOTATION), "true"))
                return NULL;
        return mr_approval_wait(
                cluster->parts, cluster->facts,
                (MrApproval){
                        "StopSlowBroker", node->name, ID_KEY(run->tries),
                        mr_arena_strf(cluster->arena,
                                      "%s, and its partitions have one replica fewer meanwhile",
                                      action)});
}

static RemedyFinding find(RemedyRun *run) {
        const KafkaCluster *cluster = run->cluster;
        const Slow slow = slow_of(run);

        if (slow.stopped)
                return follow_stop(run, slow);
        mr_tree_remove(run->request, "stops");
        if (!slow.first)
                return (RemedyFinding){REMEDY_GONE};
        if (mr_tree_get(run->request, "isLoad"))
                return (RemedyFinding){REMEDY_WORKS, "brokers are slow"};
        MrTree *request = mr_parts_own(cluster->parts, mr_tree_new_map());
        mr_tree_set_string(request, "node", slow.first->name);
        mr_tree_set_bool(request, "stops", true);
        const char *action = mr_arena_strf(cluster->arena,
                                           "the slow broker %s stops for %" PRId64 " minutes",
                                           slow.first->name, stop_sec(run->tries + 1) / 60),
                   *obstacle = slow.n > 1                       ? "other brokers are slow too"
                               : is_missed(cluster, slow.first) ? "the cluster has another fault"
                                                                : why_needed(cluster, slow.first);
        return (RemedyFinding){
                REMEDY_NEEDED, mr_arena_strf(cluster->arena, "%s is slow", slow.first->name),
                request, action,
                obstacle || run->tries >= TRIES ? obstacle
                                                : lacks_consent(run, slow.first, action)};
}

static void act(RemedyRun *run) {
        const KafkaCluster *cluster = run->cluster;
        const char *node = mr_tree_get_string(run->request, "node");

        if (node && mr_tree_get(run->request, "stops") && mr_tree_equal(run->saved, run->request))
                mr_pairs_set(cluster->arena, &mr_parts_notes(cluster->parts)->stops, node,
                             "it is slow; see the remedy " SLOW_BROKER_REMEDY);
}

/* Relapses count until the brokers have been fast for an hour. */
const Remedy slow_broker_remedy = {
        SLOW_BROKER_REMEDY, "StoppingSlowBroker", .gone_sec = 3600,
        .tries = TRIES,     .find = find,         .act = act,
};
