/* Compares the moves of a proposal with the cluster. Progress is never stored: a move is done when
 * its partition is where it should be. */

#include <inttypes.h>

#include "disks.h"
#include "elections.h"
#include "move-text.h"
#include "proposal.h"

/* A broker's copy of the metadata may show a finished move as under way for this long. */
#define LAG_SEC 60
/* A proposal does not begin if more of its partitions have changed. */
#define CHANGED_PERCENT_MAX 10

typedef struct Cursor {
        const Job *job;
        const MrTree *moves;
        size_t n_begun; /* topics */
        const char *text;
        FixedMove move;
        RebalancePartition *partition;
} Cursor;

/* Skips deleted partitions. After the last move, `text` is empty unless it is malformed. */
static bool next_move(Cursor *at) {
        do {
                while (!*at->text && at->n_begun < mr_tree_size(at->moves))
                        at->text = mr_tree_string(mr_tree_at(at->moves, at->n_begun++)) ?: "?";
                if (!move_text_read(&at->text, at->job->cluster->arena, &at->move))
                        return false;
                at->partition =
                        layout_find(&at->job->mover->layout,
                                    mr_tree_key(at->moves, at->n_begun - 1), at->move.partition);
        } while (!at->partition);
        return true;
}

int64_t replicas_added(Replicas from, Replicas to) {
        int64_t n = 0;

        for (size_t i = 0; i < to.n; i++)
                n += !replicas_have(from, to.ids[i]);
        return n;
}

/* A cancelled move can leave the replicas in another order. */
static bool are_same(Replicas a, Replicas b) {
        return a.n == b.n && replicas_added(a, b) == 0;
}

static int64_t bytes_left(const Job *job, const RebalancePartition *partition, FixedMove move) {
        if (move.broker < 0)
                return are_same(partition->replicas, move.to) ||
                                       replicas_added(partition->replicas, move.from) > 0
                               ? 0
                               : partition->bytes * replicas_added(move.from, move.to);
        const DiskReplica *replica = disk_replica(disks_of(job->mover, move.broker), partition);
        if (!replica)
                return replicas_have(partition->replicas, move.broker) ? partition->bytes : 0;
        return replica->volume == move.from.ids[0] ? replica->bytes : 0;
}

static void add_receivers(FixedMove move, size_t most, Replicas *all) {
        for (size_t i = 0; move.broker < 0 && i < move.to.n && all->n < most; i++) {
                int32_t id = move.to.ids[i];
                bool gains = i == 0 ? id != move.from.ids[0] : !replicas_have(move.from, id);
                if (gains && !replicas_have(*all, id))
                        all->ids[all->n++] = id;
        }
}

Replicas proposal_receivers(const KafkaCluster *cluster, const MrTree *proposal) {
        _cleanup_(mr_arena_freep) MrArena *scratch = mr_arena_new();
        const MrTree *moves = mr_tree_get(proposal, "moves");
        Replicas all = {.ids = mr_arena_new_array(cluster->arena, int32_t, cluster->n_nodes + 1)};
        FixedMove move;

        for (size_t i = 0; i < mr_tree_size(moves); i++)
                for (const char *text = mr_tree_string(mr_tree_at(moves, i)) ?: "";
                     move_text_read(&text, scratch, &move);)
                        add_receivers(move, cluster->n_nodes, &all);
        return all;
}

int64_t proposal_bytes_left(const Job *job, const MrTree *proposal) {
        int64_t bytes = 0;

        for (Cursor at = {job, mr_tree_get(proposal, "moves"), .text = ""}; next_move(&at);)
                bytes += bytes_left(job, at.partition, at.move);
        return bytes;
}

bool proposal_keeps(const Job *job, Move move) {
        for (size_t i = 0; i < move.to.n; i++)
                if (!replicas_have(move.from, move.to.ids[i]) &&
                    !moves_is_target(job->cluster, move.to.ids[i]))
                        return false;
        return move.from.n == move.to.n;
}

void proposal_limit(const Job *job, const RebalanceSpec *spec) {
        job->mover->rate = spec && spec->throttle > 0 ? spec->throttle : 0;
        job->mover->moves_per_broker =
                spec && spec->moves_per_broker > 0 ? spec->moves_per_broker : 0;
}

typedef enum Stage {
        STAGE_DONE,
        STAGE_DUE,
        STAGE_CHANGED, /* the partition is neither before nor after its move, and stays there */
        STAGE_STALE,   /* its target is gone */
} Stage;

static Stage set_volume(const Job *job, const RebalancePartition *partition, FixedMove move) {
        const BrokerDisks *broker = disks_of(job->mover, move.broker);
        DiskReplica *replica = disk_replica(broker, partition);
        const Disk *to = disk_find(broker, move.to.ids[0]);

        if (replica && replica->volume == move.to.ids[0])
                return STAGE_DONE;
        if (replica ? replica->volume != move.from.ids[0]
                    : !replicas_have(partition->replicas, move.broker))
                return STAGE_CHANGED;
        if (!replica || !to || to->is_closed)
                return STAGE_STALE;
        replica->target = to->id;
        return STAGE_DUE;
}

static Stage set_target(Job *job, RebalancePartition *partition, FixedMove move) {
        Replicas now = partition->replicas;

        if (replicas_equal(now, move.to))
                return STAGE_DONE;
        if (are_same(now, move.from) || are_same(now, move.to)) {
                partition->target = move.to;
                partition->reason = REBALANCE_BYTES;
                return proposal_keeps(job, (Move){partition, now, move.to}) ? STAGE_DUE
                                                                            : STAGE_STALE;
        }
        bool may_lag = replicas_added(now, move.from) + replicas_added(now, move.to) == 0 &&
                       job->mover->procedure->since > mr_facts_now(job->cluster->facts) - LAG_SEC;
        if (!may_lag)
                return STAGE_CHANGED;
        job->waits = "Kafka does not show the end of the last moves yet";
        return STAGE_DUE;
}

static bool has_room(const Layout *layout, const RebalanceBroker *broker) {
        int64_t before = 0, after = 0;

        for (const RebalancePartition *p = layout->partitions; p < layout->partitions + layout->n;
             p++) {
                before += p->bytes * replicas_have(p->replicas, broker->id);
                after += p->bytes * replicas_have(p->reason ? p->target : p->replicas, broker->id);
        }
        return broker->limit == 0 || after <= before || after <= broker->limit;
}

static const char *check_brokers(const Job *job, const MrTree *proposal) {
        Rebalance input = moves_input(job->mover, (Replicas){});
        _cleanup_(mr_tree_freep) MrTree *now = mr_tree_new_map();

        proposal_set_brokers(now, &input);
        if (!mr_tree_equal(mr_tree_get(now, "brokers"), mr_tree_get(proposal, "brokers")))
                return "brokers were added, removed or cordoned";
        if (!mr_tree_equal(mr_tree_get(now, "demoted"), mr_tree_get(proposal, "demoted")))
                return "other brokers are demoted now";
        for (size_t i = 0; i < input.n_brokers; i++)
                if (!has_room(&job->mover->layout, &input.brokers[i]))
                        return mr_arena_strf(job->cluster->arena,
                                             "broker %" PRId32 " has too little disk space",
                                             input.brokers[i].id);
        return NULL;
}

/* Returns why the proposal is stale, or NULL. */
static const char *set_targets(Job *job, const MrTree *proposal, bool has_begun, bool *has_work) {
        Cursor at = {job, mr_tree_get(proposal, "moves"), .text = ""};
        const RebalancePartition *changed = NULL;
        size_t n = 0, n_changed = 0;

        for (; next_move(&at); n++) {
                Stage stage = at.move.broker < 0 ? set_target(job, at.partition, at.move)
                                                 : set_volume(job, at.partition, at.move);
                if (stage == STAGE_STALE)
                        return mr_arena_strf(job->cluster->arena,
                                             "a broker or volume for the move of %s-%" PRId32
                                             " is no longer in use",
                                             at.partition->topic, at.partition->index);
                if (stage == STAGE_CHANGED && n_changed++ == 0)
                        changed = at.partition;
                *has_work |= stage == STAGE_DUE;
        }
        if (*at.text || mr_tree_type(at.moves) != MR_TREE_MAP)
                return "status.proposal is damaged";
        if (!changed || has_begun || 100 * n_changed <= CHANGED_PERCENT_MAX * n)
                return NULL;
        return mr_arena_strf(job->cluster->arena, "the replicas of %s-%" PRId32 " have changed",
                             changed->topic, changed->index);
}

Replay proposal_replay(Job *job, const MrTree *proposal, bool has_begun) {
        bool has_work = false;
        const char *stale = set_targets(job, proposal, has_begun, &has_work);

        stale = check_brokers(job, proposal) ?: stale;
        if (stale || !has_work)
                job->waits = "its result is being recorded";
        job->mover->elects = !stale && !has_work && elections_end_proposal(job);
        if (stale || has_work)
                job->notes->electing = (MrNumber){};
        return (Replay){stale, !stale && !has_work && !job->mover->elects};
}
