#include "scale-down.h"

#include <inttypes.h>

#include "cordon.h"
#include "internal/assumed.h"
#include "plugins/kafka/quorum/dynamic.h"
#include "proposal.h"
#include "scale-up.h"
#include "sdk/approval.h"
#include "sdk/stored.h"

#define REASON "ScaleDownPreventionCheck"

typedef struct ScaleDown {
        const MrTree *specified;
        Replicas leaving; /* the brokers to empty */
} ScaleDown;

static const char *mode_of(const MrResource *resource) {
        return mr_pairs_get(&resource->annotations, SCALE_DOWN_ANNOTATION);
}

int scale_down_admit(const MrResource *resource, MrError *err) {
        static const char *const keys[] = {SCALE_DOWN_ANNOTATION, MR_PROCEDURE_ANNOTATION};

        /* Data would move although the user has asked to hold it. */
        for (size_t i = 0; resource->kind != &kafka_kind && i < MR_ELEMENTS(keys); i++)
                if (mr_pairs_get(&resource->annotations, keys[i]))
                        return mr_fail(err, MR_INVALID, "metadata.annotations",
                                       "%s has no effect on a %s; set it on the Kafka", keys[i],
                                       resource->kind->name);
        if (!mode_of(resource) || mr_matches(mode_of(resource), "manual|automatic"))
                return mr_procedure_admit(resource, err);
        return mr_fail(err, MR_INVALID, "metadata.annotations",
                       SCALE_DOWN_ANNOTATION " has an unknown value; use manual or automatic");
}

/* --- which brokers are emptied */

static const char *entry_of(const KafkaCluster *cluster, const KafkaNode *node) {
        return node->pool ? mr_arena_strf(cluster->arena, "%s/%" PRId64, node->pool, node->id)
                          : kafka_id_text(cluster, node->id);
}

const char *scale_down_find_specified(const KafkaCluster *cluster, const MrTree *specified,
                                      int64_t id) {
        const char *end = mr_arena_strf(cluster->arena, "/%" PRId64, id);

        for (size_t i = 0; i < mr_tree_size(specified); i++) {
                const char *entry = mr_tree_string(mr_tree_at(specified, i));
                if (entry && (mr_ends_with(entry, end) || mr_streq(entry, end + 1)))
                        return entry;
        }
        return NULL;
}

/* Data moves only off a node that the status has known as a part of the spec, in the same pool.
 * Then a user has lowered `replicas`. That rules out an old backup, a lost pool, and a scale-down
 * that began under a version that did not move data. */
static bool is_specified(const Job *job, const KafkaNode *node) {
        const ScaleDown *s = job->own;

        return (!node->kept_because && !node->sheds_broker_role) ||
               mr_tree_has_string(s->specified, entry_of(job->cluster, node));
}

/* An empty broker stays specified until it is gone, because the next view may show a partition. */
static void keep_specified(const Job *job, const KafkaLeftover *leftover) {
        const ScaleDown *s = job->own;
        const char *entry = scale_down_find_specified(job->cluster, s->specified, leftover->id);

        if (entry && kafka_kept_by(job->cluster, leftover->id) == 0)
                mr_tree_append(mr_tree_need_list(job->out->status, MR_SPECIFIED_KEY),
                               mr_tree_new_string(entry));
}

/* A voter of a quorum that cannot shrink could not leave afterwards. */
static bool can_leave(const KafkaCluster *cluster, const KafkaNode *node) {
        return node->sheds_broker_role || (node->kept_because && node->is_broker &&
                                           (!node->is_controller || dynamic_may_shrink(cluster)));
}

/* An approved broker counts as one that the spec has had. */
static bool is_approved(const KafkaCluster *cluster, const KafkaNode *node) {
        if (mode_of(cluster->resource) || !can_leave(cluster, node) ||
            kafka_kept_by(cluster, node->id) <= 0)
                return false;
        const char *loss = mr_arena_strf(
                cluster->arena,
                "millrace has no record that the spec ever had the broker %s; its partitions would "
                "move to other brokers, and the broker would be removed",
                node->name);
        return !mr_approval_wait(cluster->parts, cluster->facts,
                                 (MrApproval){"EmptyBroker", node->name, .loss = loss});
}

static bool wants(Job *job) {
        const KafkaCluster *cluster = job->cluster;
        const char *mode = mode_of(cluster->resource);
        ScaleDown *s = job->own = mr_arena_new_array(cluster->arena, ScaleDown, 1);

        s->specified = mr_tree_get(mr_resource_status(cluster->resource), MR_SPECIFIED_KEY);
        s->leaving.ids = mr_arena_new_array(cluster->arena, int32_t, cluster->n_nodes + 1);
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                bool is_known = is_specified(job, node) || is_approved(cluster, node);
                if (is_known)
                        mr_tree_append(mr_tree_need_list(job->out->status, MR_SPECIFIED_KEY),
                                       mr_tree_new_string(entry_of(cluster, node)));
                if (can_leave(cluster, node) && kafka_kept_by(cluster, node->id) != 0 &&
                    (mode ? mr_streq(mode, "automatic") : is_known))
                        s->leaving.ids[s->leaving.n++] = (int32_t) node->id;
        }
        for (size_t i = 0; i < cluster->n_leftovers; i++)
                keep_specified(job, &cluster->leftovers[i]);
        if (job->has_batch)
                proposal_limit(job, auto_template(cluster, "remove-brokers"));
        return s->leaving.n > 0;
}

/* --- planning */

static int64_t bytes_left(const Job *job) {
        const Layout *layout = &job->mover->layout;
        const ScaleDown *s = job->own;
        int64_t bytes = 0;

        for (size_t i = 0; i < layout->n; i++)
                for (size_t k = 0; k < s->leaving.n; k++)
                        if (replicas_have(layout->partitions[i].replicas, s->leaving.ids[k]))
                                bytes += layout->partitions[i].bytes;
        return bytes;
}

static const char *summarize(const Job *job) {
        const KafkaCluster *cluster = job->cluster;
        _cleanup_buf_ MrBuf text = {};

        for (const KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes;
             node++) {
                int64_t bytes = 0, n = 0;
                for (size_t i = 0; i < job->mover->layout.n; i++) {
                        const RebalancePartition *partition = &job->mover->layout.partitions[i];
                        if (replicas_have(partition->target, node->id) &&
                            !replicas_have(partition->replicas, node->id)) {
                                bytes += partition->bytes;
                                n++;
                        }
                }
                if (n > 0)
                        mr_buf_printf(&text, "%s%s in %" PRId64 " replica%s to %s",
                                      text.size > 0 ? ", " : "",
                                      mr_size_text(cluster->arena, bytes), n, n == 1 ? "" : "s",
                                      node->name);
        }
        return mr_arena_strf(cluster->arena, "the scale-down moves %s: %s",
                             mr_size_text(cluster->arena, bytes_left(job)), mr_buf_text(&text));
}

/* The summary is made again only for other targets, so that its warning does not change with each
 * batch. */
static void record_summary(const Job *job, const Rebalance *planned) {
        const KafkaCluster *cluster = job->cluster;
        Notes *notes = job->notes;
        Ids targets = {.items = mr_arena_new_array(cluster->arena, MrNumber, cluster->n_nodes + 1)};

        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (moves_is_target(cluster, cluster->nodes[i].id))
                        targets.items[targets.n++] = mr_number(cluster->nodes[i].id);
        if (notes->targets.items && replicas_equal(replicas_of(targets, cluster->arena),
                                                   replicas_of(notes->targets, cluster->arena)))
                return;
        notes->targets = targets;
        notes->summary = summarize(job);
        notes->weakness = moves_weakness(planned, cluster->arena);
}

/* Each batch has a plan of its own, so new topics are included. */
static const char *plan(Job *job) {
        const ScaleDown *s = job->own;
        Rebalance input = moves_input(job->mover, s->leaving);

        proposal_limit(job, auto_template(job->cluster, "remove-brokers"));
        cordon_plan(&input, job->cluster->arena);
        const char *obstacle = moves_obstacle(job->mover);
        if (!obstacle)
                record_summary(job, &input);
        return obstacle;
}

static bool keeps(const Job *job, Move move) {
        const ScaleDown *s = job->own;

        for (size_t k = 0; k < move.from.n; k++)
                if (!replicas_have(move.to, move.from.ids[k]) &&
                    !replicas_have(s->leaving, move.from.ids[k]) &&
                    !cordon_refuses(job->cluster, move.from.ids[k]))
                        return false;
        return proposal_keeps(job, move);
}

/* --- warnings */

static void warn_of_node(const Job *job, const KafkaNode *node) {
        const KafkaCluster *cluster = job->cluster;
        const ScaleDown *s = job->own;
        bool is_leaving = job->is_wanted && replicas_have(s->leaving, node->id);
        MrParts *parts = job->mover->parts;

        if (is_leaving && job->obstacle)
                mr_waitf(parts, (MrWait){MR_GATE_SPEC, .reason = REASON}, "%s stays: %s; %s",
                         node->name, kafka_hosted_topics(cluster, node->id), job->obstacle);
        else if (mr_assumed(cluster->facts) && node->sheds_broker_role && !is_leaving)
                mr_waitf(parts, (MrWait){MR_GATE_SPEC, .reason = REASON},
                         "%s stays a broker while it hosts partitions", node->name);
        else if (!node->kept_because)
                return;
        else if (mr_assumed(cluster->facts) &&
                 (is_leaving || (node->leaves && dynamic_may_shrink(cluster))))
                mr_remark(cluster->facts, MR_LATER, "%s is removed", node->name);
        else if (is_leaving)
                mr_waitf(parts, (MrWait){MR_GATE_SPEC, .reason = REASON},
                         "%s is removed once millrace has moved its partitions", node->name);
        else if (replicas_have(s->leaving, node->id) && kafka_kept_by(cluster, node->id) > 0 &&
                 job->mover->procedure->request == MR_WORK_UNDO)
                mr_waitf(parts, (MrWait){MR_GATE_SPEC, .reason = REASON},
                         "%s stays: %s; to resume the scale-down, run "
                         "'millctl procedure resume'",
                         node->name, kafka_hosted_topics(cluster, node->id));
        else if (node->leaves && dynamic_may_shrink(cluster))
                mr_waitf(parts, (MrWait){MR_GATE_SPEC, .reason = REASON},
                         "%s leaves the quorum first, and is then removed", node->name);
        else if (can_leave(cluster, node) && kafka_kept_by(cluster, node->id) > 0 &&
                 !mode_of(cluster->resource) && !is_specified(job, node))
                mr_waitf(parts, (MrWait){MR_GATE_SPEC, .reason = REASON},
                         "%s stays: %s; to let millrace move them, annotate the Kafka "
                         "with " SCALE_DOWN_ANNOTATION "=automatic",
                         node->name, node->kept_because);
        else
                mr_waitf(parts, (MrWait){MR_GATE_SPEC, .reason = REASON}, "%s stays: %s",
                         node->name, node->kept_because);
}

static void warn(const Job *job) {
        const char *summary = job->notes ? job->notes->summary : NULL;
        const ScaleDown *s = job->own;

        if (job->is_wanted)
                auto_report(job, "remove-brokers", s->leaving);
        for (size_t i = 0; i < job->cluster->n_nodes; i++)
                warn_of_node(job, &job->cluster->nodes[i]);
        if (summary && !job->obstacle)
                mr_parts_warn(job->mover->parts, REASON, "%s", summary);
        if (job->notes && job->notes->weakness && !job->obstacle)
                mr_parts_warn(job->mover->parts, UNEVEN_RACKS, "%s", job->notes->weakness);
}

/* A cordon can keep topics from being created, so it waits for a plan that works. */
static void report(const Job *job) {
        const ScaleDown *s = job->own;

        cordon_desire(job->cluster, job->is_wanted && !job->obstacle ? s->leaving : (Replicas){},
                      job->has_batch, job->out);
        warn(job);
}

const Purpose scale_down_purpose = {"scale-down", wants, plan, keeps, bytes_left, report};
