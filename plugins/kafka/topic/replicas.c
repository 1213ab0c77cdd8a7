/* A change of a topic's replication factor. The procedure of its Kafka carries it out; see
 * rebalance/factor.h. Where there can be no procedure, the change is direct: one write of the
 * entity reassigns all partitions. status.replicasChange has a sessionId only in the first case. */

#include "topic.h"

#include <inttypes.h>

#include "plugins/kafka/rebalance/factor.h"
#include "sdk/request.h"
#include "sdk/stored.h"

#define POLL_SEC 2
#define SESSION "procedure"
/* A node that is away for longer may never return, and fewer replicas may be the remedy. */
#define UNREADY_SEC 300
/* Exact in every JSON parser, and more than any network carries. */
#define RATE_MAX (UINT64_C(1) << 40)

bool topic_is_in_procedure(const MrTree *status) {
        return mr_streq(mr_tree_get_string(mr_tree_get(status, "replicasChange"), "sessionId"),
                        SESSION);
}

static bool has_move(const MovesRecord *record, const char *topic) {
        MR_EACH (move, record->batch.moves)
                if (mr_streq(move->topic, topic))
                        return true;
        return false;
}

static bool has_procedure(const ReplicasChange *change, const MovesRecord *record) {
        Notes notes = MR_GET(record->notes, FACTOR_PURPOSE);

        /* Nothing may move during other work, such as a migration. */
        if (mr_facts_stored(change->facts, MR_PROCEDURE_KEY) &&
            !mr_procedure_data(change->facts, &moves_work.kind))
                return true;
        return change->policy->kafka && !mr_facts_remembered(change->facts, MR_PROCEDURE_UNSAVED) &&
               (!notes.unready ||
                mr_number_or(notes.unready_since, 0) > mr_facts_now(change->facts) - UNREADY_SEC);
}

static MrTree *report(const ReplicasChange *change, int64_t target, bool is_pending) {
        MrTree *progress = mr_tree_need_map(change->out->status, "replicasChange");

        mr_tree_set_int(progress, "targetReplicas", target);
        mr_tree_set_string(progress, "state", is_pending ? "pending" : "ongoing");
        change->out->recheck_sec = POLL_SEC;
        return progress;
}

static void report_done(const ReplicasChange *change, int64_t n_done, MrTree *progress) {
        _cleanup_free_ char *text = mr_strf("%" PRId64 " of %" PRId64 " partitions done", n_done,
                                            mr_tree_get_int(change->found, TOPIC_PARTITIONS, 0));

        mr_tree_set_string(progress, "message", text);
}

static void keep_replicas(const ReplicasChange *change) {
        mr_tree_set_int(change->wanted, TOPIC_REPLICAS,
                        mr_tree_get_int(change->found, TOPIC_REPLICAS, 0));
}

static const char *follow_direct(const ReplicasChange *change, bool begins, bool has_batch) {
        int64_t moving = mr_tree_get_int(change->found, "moving", 0);
        uint64_t throttle = policy_throttle(change->policy, change->resource);

        if (!begins && moving == 0 && !mr_tree_get(change->found, "throttled"))
                return NULL;
        MrTree *progress =
                report(change, mr_tree_get_int(change->wanted, TOPIC_REPLICAS, 0), begins);
        if (begins) {
                if (throttle > 0)
                        mr_tree_set_int(change->wanted, "throttle", (int64_t) throttle);
                /* Two reassignments would overwrite each other's targets and throttles. */
                return has_batch ? "the cluster is moving partitions; spec.replicas changes when "
                                   "that ends or is paused"
                                 : NULL;
        }
        report_done(change, mr_tree_get_int(change->found, TOPIC_PARTITIONS, 0) - moving, progress);
        if (moving == 0)
                mr_tree_remove(change->wanted, "throttled");
        return NULL;
}

static void request(const ReplicasChange *change, int64_t target) {
        FactorRequest body = {change->name, mr_number(target)};
        uint64_t rate = policy_throttle(change->policy, change->resource);

        if (policy_has_throttle(change->resource) && !change->policy->team)
                body.rate = mr_number((int64_t) (rate == 0 || rate > RATE_MAX ? RATE_MAX : rate));
        change->out->request = mr_parts_own(change->out->parts, factor_request_tree(body));
}

static const char *follow_procedure(const ReplicasChange *change, bool differs,
                                    const MovesRecord *record) {
        const MrTree *found = change->found, *factors = mr_tree_get(found, "factors");
        MrArena *arena = mr_parts_arena(change->out->parts);
        int64_t moving = mr_tree_get_int(found, "moving", 0),
                last = mr_tree_find_int(change->old, "replicasChange.targetReplicas", 0),
                target = mr_tree_find_int(change->resource->tree, "spec.replicas", last);
        const char *lack =
                factor_lacks_brokers(change->facts, change->name, target, arena)
                        ?: mr_tree_get_string(MR_GET(record->notes, FACTOR_PURPOSE).lacks,
                                              change->name);
        bool is_in_batch =
                mr_streq(record->purpose, FACTOR_PURPOSE) && has_move(record, change->name);

        if (!differs && !factors && !is_in_batch)
                return NULL;
        bool is_pending = differs && !is_in_batch && (!factors || moving > 0 || lack);
        MrTree *progress = report(change, target, is_pending);
        mr_tree_set_string(progress, "sessionId", SESSION);
        /* A batch must know the new partitions and options, so those are written first. */
        if (change->sending->n > differs) {
                keep_replicas(change);
                return NULL;
        }
        request(change, target);
        if (is_pending && lack)
                mr_wait(change->out->parts,
                        (MrWait){MR_GATE_RESOURCE, NULL, "Updating", mr_arena_strdup(arena, lack)});
        if (is_pending)
                return lack ? mr_arena_strdup(arena, lack)
                       : moves_record_has_batch(record)
                               ? "the cluster is moving partitions, and its current batch ends "
                                 "first"
                               : "its Kafka moves the replicas in their turn; see "
                                 "'millctl procedure status' for that Kafka";
        keep_replicas(change);
        int64_t n = factors ? mr_tree_get_int(factors, mr_arena_strf(arena, "%" PRId64, target), 0)
                    : differs ? 0
                              : mr_tree_get_int(found, TOPIC_PARTITIONS, 0);
        report_done(change, n > moving ? n - moving : 0, progress);
        return NULL;
}

const char *topic_change_replicas(const ReplicasChange *change) {
        bool differs = mr_strings_has(change->sending, TOPIC_REPLICAS),
             has_begun = mr_tree_get(change->old, "replicasChange");

        /* A reassignment that another tool began keeps its throttle: only ours is in the status. */
        if (!change->found || (!differs && !has_begun))
                return NULL;
        MovesRecord record = moves_record_stored(change->facts, mr_parts_arena(change->out->parts));
        bool has_batch = moves_record_has_batch(&record);
        if ((has_begun && !topic_is_in_procedure(change->old)) ||
            (differs && !has_batch && !has_procedure(change, &record)))
                return follow_direct(change, differs, has_batch);
        return follow_procedure(change, differs, &record);
}
