#include "demotion.h"

#include <inttypes.h>

#include "plugins/common/nodes/node-ids.h"
#include "proposal.h"

static int parse(const MrResource *resource, MrArena *arena, NodeIds *ret, MrError *err) {
        return node_ids_parse(arena, mr_pairs_get(&resource->annotations, DEMOTED_ANNOTATION), ret,
                              err);
}

int demotion_admit(const MrResource *resource, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        NodeIds ids;

        if (resource->kind != &kafka_kind || parse(resource, arena, &ids, NULL) >= 0)
                return 0;
        return mr_fail(err, MR_INVALID, "metadata.annotations",
                       DEMOTED_ANNOTATION " is not a list of ids; write it like \"[2, 5-7]\"");
}

static bool is_listed(NodeIds ids, int64_t id) {
        for (const NodeIdRange *range = ids.ranges; range && range < ids.ranges + ids.n; range++)
                if ((range->first <= id && id <= range->last) ||
                    (range->last <= id && id <= range->first))
                        return true;
        return false;
}

Replicas demotion_brokers(const KafkaCluster *cluster) {
        Replicas demoted = {mr_arena_new_array(cluster->arena, int32_t, cluster->n_nodes + 1)};
        NodeIds ids;

        if (parse(cluster->resource, cluster->arena, &ids, NULL) < 0)
                return demoted;
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (cluster->nodes[i].is_broker && is_listed(ids, cluster->nodes[i].id))
                        demoted.ids[demoted.n++] = (int32_t) cluster->nodes[i].id;
        return demoted;
}

/* A new topic can put a demoted broker in front again. */
static bool wants(Job *job) {
        Replicas demoted = demotion_brokers(job->cluster);
        const SeenGroups ahead = job->cluster->view->leaders.ahead;

        for (size_t i = 0; i < demoted.n; i++) {
                SeenNumbers followers = MR_GET(ahead, ID_KEY(demoted.ids[i])).numbers;
                MR_EACH (next, followers)
                        if (!replicas_have(demoted, strtoll(next->key, NULL, 10)))
                                return true;
        }
        return job->has_batch && demoted.n > 0;
}

/* Only the partitions that lose their leader get another. */
static const char *plan(Job *job) {
        Rebalance input = moves_input(job->mover, (Replicas){});
        Replicas demoted = demotion_brokers(job->cluster);

        input.only_leaders = true;
        for (size_t i = 0; i < input.n_partitions; i++)
                input.partitions[i].is_pinned =
                        !replicas_have(demoted, input.partitions[i].replicas.ids[0]);
        rebalance_plan(&input, job->cluster->arena);
        return NULL;
}

static bool keeps(const Job *job, Move move) {
        return job->is_wanted && replicas_are_reordered(move.from, move.to);
}

static int64_t bytes_left(const Job *job _unused_) {
        return 0;
}

/* A range may have gaps, as when it covers the ids of a pool. */
static const NodeIdRange *find_unused(NodeIds ids, Replicas demoted) {
        for (size_t i = 0; i < ids.n; i++) {
                bool is_used = false;
                for (size_t k = 0; k < demoted.n; k++)
                        is_used |= is_listed((NodeIds){&ids.ranges[i], 1}, demoted.ids[k]);
                if (!is_used)
                        return &ids.ranges[i];
        }
        return NULL;
}

static bool leaves_a_leader(const KafkaCluster *cluster, Replicas demoted) {
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (cluster->nodes[i].is_broker && !replicas_have(demoted, cluster->nodes[i].id))
                        return true;
        return false;
}

static void report(const Job *job) {
        const KafkaCluster *cluster = job->cluster;
        Replicas demoted = demotion_brokers(cluster);
        NodeIds ids = {};

        bool is_list = parse(cluster->resource, cluster->arena, &ids, NULL) >= 0;
        const NodeIdRange *unused = is_list ? find_unused(ids, demoted) : NULL;
        if (!is_list || (unused && demoted.n == 0))
                mr_parts_warn(job->out->parts, "Ignored",
                              DEMOTED_ANNOTATION " lists no broker of this cluster; correct it");
        else if (unused)
                mr_parts_warn(job->out->parts, "Ignored",
                              DEMOTED_ANNOTATION
                              " lists %" PRId64
                              ", which is not a broker of this cluster; correct it",
                              unused->first);
        if (demoted.n > 0 && !leaves_a_leader(cluster, demoted))
                mr_parts_warn(job->out->parts, "Ignored",
                              DEMOTED_ANNOTATION
                              " lists every broker, so no other can lead; remove some from it");
}

const Purpose demotion_purpose = {"demotion", wants, plan, keeps, bytes_left, report};
