/* Makes a proposal. Balancing a large cluster takes about a second, so it runs in a thread. */

#include "proposal.h"

#include <inttypes.h>
#include <string.h>

#include "cordon.h"
#include "disks.h"
#include "limits.h"
#include "move-text.h"
#include "plugins/kafka/health/probe.h"
#include "skew.h"
#include "user-pattern.h"

/* An API server stores objects of up to 1.5 MiB. */
#define TEXT_MAX ((size_t) 512 * 1024)
#define EXCLUDED_MAX 100
#define MIB (INT64_C(1) << 20)

typedef struct Load {
        int64_t bytes, replicas, leaders;
        int64_t writes; /* of the partitions that it leads */
} Load;

/* A proposal in the making. */
typedef struct Draft {
        Rebalance input;
        BrokerDisks *disks; /* for each broker; NULL: replicas move between brokers */
        int64_t *leaders;   /* for each partition, as now */
        const char *excluded;
        bool needs_gain;
        MrTree *made;
        MrBuf text;  /* the moves of the current topic */
        size_t size; /* of the earlier topics */
        Load between, within;
} Draft;

static bool has_id(MrInts ids, int64_t id) {
        for (size_t i = 0; i < ids.n; i++)
                if (ids.items[i] == id)
                        return true;
        return false;
}

static int64_t mib_of(int64_t bytes) {
        return (bytes + MIB / 2) / MIB;
}

/* --- the moves */

static MrTree *result_of(const Draft *draft) {
        return mr_tree_need_map(draft->made, "optimizationResult");
}

static MrTree *proposal_of(const Draft *draft) {
        return mr_tree_need_map(draft->made, "proposal");
}

/* A topic also stays if its match fails. */
static void pin_excluded(const Draft *draft) {
        MrTree *names = mr_tree_need_list(result_of(draft), "excludedTopics");
        RebalancePartition *all = draft->input.partitions;

        for (size_t i = 0; draft->excluded && i < draft->input.n_partitions; i++) {
                bool is_first = i == 0 || !mr_streq(all[i].topic, all[i - 1].topic);
                all[i].is_pinned =
                        is_first ? mr_pattern_match(draft->excluded, all[i].topic, NULL) != 0
                                 : all[i - 1].is_pinned;
                if (is_first && all[i].is_pinned && mr_tree_size(names) < EXCLUDED_MAX)
                        mr_tree_append(names, mr_tree_new_string(all[i].topic));
        }
}

/* Returns false if the proposal is full. */
static bool write_move(Draft *draft, FixedMove move) {
        if (draft->size + draft->text.size > TEXT_MAX) {
                mr_tree_set_bool(proposal_of(draft), "partial", true);
                return false;
        }
        move_text_write(move, &draft->text);
        return true;
}

static void add_disk_moves(Draft *draft, const RebalancePartition *partition) {
        for (size_t i = 0; i < draft->input.n_brokers; i++) {
                DiskReplica *replica = disk_replica(&draft->disks[i], partition);
                if (!replica || replica->target == replica->volume ||
                    !write_move(draft, (FixedMove){partition->index,
                                                   draft->input.brokers[i].id,
                                                   {&replica->volume, 1},
                                                   {&replica->target, 1}}))
                        continue;
                draft->within.replicas++;
                draft->within.bytes += replica->bytes;
        }
}

static void add_move(Draft *draft, RebalancePartition *partition) {
        int64_t n = replicas_added(partition->replicas, partition->target);

        if (!write_move(draft, (FixedMove){partition->index, -1, partition->replicas,
                                           partition->target})) {
                partition->reason = REBALANCE_STAYS;
                return;
        }
        draft->between.replicas += n;
        draft->between.bytes += n * partition->bytes;
}

static void add_moves(Draft *draft) {
        MrTree *moves = mr_tree_need_map(proposal_of(draft), "moves");
        RebalancePartition *all = draft->input.partitions;

        for (size_t i = 0, n = draft->input.n_partitions; i < n; i++) {
                if (draft->disks)
                        add_disk_moves(draft, &all[i]);
                else if (all[i].reason)
                        add_move(draft, &all[i]);
                if (draft->text.size == 0 ||
                    (i + 1 < n && mr_streq(all[i].topic, all[i + 1].topic)))
                        continue;
                mr_tree_set_string(moves, all[i].topic, mr_buf_text(&draft->text));
                /* The server repeats each key in its list of managed fields. */
                draft->size += draft->text.size + 2 * (strlen(all[i].topic) + sizeof("\"f:\":{},"));
                mr_buf_done(&draft->text);
        }
        mr_tree_set_int(proposal_of(draft), "bytes", draft->between.bytes + draft->within.bytes);
}

/* --- the numbers */

/* A rebalance ends with the election of the preferred leaders. */
static int64_t leader_of(const Draft *draft, size_t i, bool is_after) {
        const RebalancePartition *partition = &draft->input.partitions[i];

        if (!is_after || partition->replicas.n == 0)
                return draft->leaders[i];
        return (partition->reason ? partition->target : partition->replicas).ids[0];
}

static Load load_of(const Draft *draft, int32_t id, bool is_after) {
        Load load = {};

        for (size_t i = 0; i < draft->input.n_partitions; i++) {
                const RebalancePartition *partition = &draft->input.partitions[i];
                bool leads = leader_of(draft, i, is_after) == id;
                if (replicas_have(is_after && partition->reason ? partition->target
                                                                : partition->replicas,
                                  id))
                        load = (Load){load.bytes + partition->bytes, load.replicas + 1,
                                      load.leaders + leads,
                                      load.writes + leads * partition->writes};
        }
        return load;
}

/* The percentage of the bytes that could stay if each open broker had the same amount. */
static int64_t score_of(const Draft *draft, const Load *loads) {
        const RebalanceBroker *brokers = draft->input.brokers;
        int64_t total = 0, excess = 0, n = 0;

        for (size_t i = 0; i < draft->input.n_brokers; i++) {
                total += brokers[i].is_closed && !brokers[i].leaves ? 0 : loads[i].bytes;
                n += !brokers[i].is_closed && !brokers[i].leaves;
        }
        for (size_t i = 0; n > 0 && i < draft->input.n_brokers; i++)
                if (brokers[i].leaves)
                        excess += loads[i].bytes;
                else if (!brokers[i].is_closed && loads[i].bytes > total / n)
                        excess += loads[i].bytes - total / n;
        return total > 0 ? 100 - (int64_t) (100 * (double) excess / (double) total) : 100;
}

static void add_change(MrTree *broker, const char *key, int64_t before, int64_t after) {
        MrTree *change = mr_tree_need_map(broker, key);

        mr_tree_set_int(change, "before", before);
        mr_tree_set_int(change, "after", after);
        mr_tree_set_int(change, "diff", after - before);
}

static void add_loads(const Draft *draft) {
        const Rebalance *input = &draft->input;
        _cleanup_free_ Load *before = mr_new(Load, input->n_brokers + 1),
                            *after = mr_new(Load, input->n_brokers + 1);
        MrTree *result = result_of(draft),
               *closed = mr_tree_need_list(result, "excludedBrokersForReplicaMove"),
               *followers = mr_tree_need_list(result, "excludedBrokersForLeadership");

        for (size_t i = 0; i < input->n_brokers; i++) {
                int32_t id = input->brokers[i].id;
                _cleanup_free_ char *key = mr_strf("%" PRId32, id);
                MrTree *broker = mr_tree_need_map(mr_tree_need_map(draft->made, "brokerLoad"), key);
                before[i] = load_of(draft, id, false);
                after[i] = load_of(draft, id, true);
                add_change(broker, "diskUsedMB", mib_of(before[i].bytes), mib_of(after[i].bytes));
                add_change(broker, "replicas", before[i].replicas, after[i].replicas);
                add_change(broker, "leaders", before[i].leaders, after[i].leaders);
                add_change(broker, "leaderWritesKB", before[i].writes / 1024,
                           after[i].writes / 1024);
                if (input->brokers[i].is_closed)
                        mr_tree_append(closed, mr_tree_new_int(id));
                if (input->brokers[i].is_closed || input->brokers[i].is_demoted)
                        mr_tree_append(followers, mr_tree_new_int(id));
        }
        mr_tree_set_int(result, "onDemandBalancednessScoreBefore", score_of(draft, before));
        mr_tree_set_int(result, "onDemandBalancednessScoreAfter", score_of(draft, after));
}

static MrTree *finish(Draft *draft) {
        MrTree *result = result_of(draft);

        add_moves(draft);
        add_loads(draft);
        for (size_t i = 0; i < draft->input.n_partitions; i++)
                draft->between.leaders += leader_of(draft, i, false) != leader_of(draft, i, true);
        proposal_set_brokers(proposal_of(draft), &draft->input);
        mr_tree_set_int(result, "numReplicaMovements", draft->between.replicas);
        mr_tree_set_int(result, "dataToMoveMB", mib_of(draft->between.bytes));
        mr_tree_set_int(result, "numLeaderMovements", draft->between.leaders);
        mr_tree_set_int(result, "numIntraBrokerReplicaMovements", draft->within.replicas);
        mr_tree_set_int(result, "intraBrokerDataToMoveMB", mib_of(draft->within.bytes));
        /* A plan rests on one view of all partitions, and does not judge the number of brokers. */
        mr_tree_set_int(result, "recentWindows", 1);
        mr_tree_set_int(result, "monitoredPartitionsPercentage", 100);
        mr_tree_set_string(result, "provisionStatus", "UNDECIDED");
        mr_tree_set_string(result, "provisionRecommendation", "");
        return draft->made;
}

/* --- the thread */

static void *duplicate(const void *items, size_t size, MrArena *arena) {
        void *copy = mr_arena_alloc(arena, size + 1);

        return size > 0 ? memcpy(copy, items, size) : copy;
}

/* `to` is the copy of the draft's partitions. */
static BrokerDisks *copy_disks(const Draft *draft, const RebalancePartition *to, MrArena *arena) {
        BrokerDisks *all = duplicate(draft->disks, draft->input.n_brokers * sizeof(*all), arena);

        for (size_t i = 0; i < draft->input.n_brokers; i++) {
                all[i].disks = duplicate(all[i].disks, all[i].n_disks * sizeof(Disk), arena);
                all[i].replicas =
                        duplicate(all[i].replicas, all[i].n_replicas * sizeof(DiskReplica), arena);
                for (size_t k = 0; k < all[i].n_replicas; k++)
                        all[i].replicas[k].partition =
                                to + (all[i].replicas[k].partition - draft->input.partitions);
        }
        return all;
}

static void *copy_draft(const void *input, MrArena *arena) {
        Draft *draft = duplicate(input, sizeof(Draft), arena);
        const RebalancePartition *from = draft->input.partitions;
        RebalancePartition *to =
                mr_arena_new_array(arena, RebalancePartition, draft->input.n_partitions + 1);
        RebalanceBroker *brokers =
                duplicate(draft->input.brokers, draft->input.n_brokers * sizeof(*brokers), arena);

        for (size_t i = 0; i < draft->input.n_brokers; i++)
                brokers[i].rack = mr_arena_strdup(arena, brokers[i].rack);
        for (size_t i = 0; i < draft->input.n_partitions; i++) {
                to[i] = from[i];
                to[i].topic = i > 0 && from[i].topic == from[i - 1].topic
                                      ? to[i - 1].topic
                                      : mr_arena_strdup(arena, from[i].topic);
                to[i].replicas.ids = duplicate(from[i].replicas.ids,
                                               from[i].replicas.n * sizeof(int32_t), arena);
                if (from[i].shuns.n > 0)
                        to[i].shuns.ids = duplicate(from[i].shuns.ids,
                                                    from[i].shuns.n * sizeof(int32_t), arena);
        }
        if (draft->disks)
                draft->disks = copy_disks(draft, to, arena);
        draft->leaders =
                duplicate(draft->leaders, draft->input.n_partitions * sizeof(int64_t), arena);
        draft->input.brokers = brokers;
        draft->input.partitions = to;
        draft->excluded = mr_arena_strdup(arena, draft->excluded);
        return draft;
}

/* If the moves are not worth it, other leaders alone may be. */
static const char *plan_for_gain(Rebalance *input, MrArena *arena) {
        for (;; input->only_leaders = true) {
                cordon_plan(input, arena);
                if (skew_is_worth_it(input))
                        return moves_lack(input, arena);
                if (input->only_leaders)
                        return "no plan gains enough for the data that it moves";
        }
}

/* Returns the obstacle, or NULL. */
static const char *plan(Draft *draft, MrArena *arena) {
        if (draft->needs_gain)
                return plan_for_gain(&draft->input, arena);
        if (!draft->disks) {
                cordon_plan(&draft->input, arena);
                return moves_lack(&draft->input, arena);
        }
        for (size_t i = 0; i < draft->input.n_brokers; i++)
                if (!disk_plan(&draft->disks[i], draft->input.balances, arena))
                        return mr_arena_strf(arena,
                                             "no other volume of broker %" PRId32
                                             " has room for the replicas; add or enlarge one",
                                             draft->input.brokers[i].id);
        return NULL;
}

static MrTree *plan_draft(void *copy, MrArena *arena) {
        Draft *draft = copy;

        draft->made = mr_tree_new_map();
        pin_excluded(draft);
        mr_tree_set_string(draft->made, "obstacle", plan(draft, arena));
        mr_tree_set_string(proposal_of(draft), "weakness", moves_weakness(&draft->input, arena));
        return finish(draft);
}

/* --- the pass */

void proposal_set_brokers(MrTree *proposal, const Rebalance *input) {
        MrTree *open = mr_tree_need_list(proposal, "brokers");

        for (const RebalanceBroker *b = input->brokers; b < input->brokers + input->n_brokers;
             b++) {
                if (!b->is_closed)
                        mr_tree_append(open, mr_tree_new_int(b->id));
                if (b->is_demoted)
                        mr_tree_append(mr_tree_need_list(proposal, "demoted"),
                                       mr_tree_new_int(b->id));
        }
}

static Rebalance input_of(const Job *job, const RebalanceSpec *spec) {
        Rebalance input = moves_input(job->mover, (Replicas){});
        RebalanceBroker *brokers =
                mr_arena_new_array(job->cluster->arena, RebalanceBroker, input.n_brokers + 1);
        size_t n = 0;

        for (size_t i = 0; i < input.n_brokers; i++) {
                RebalanceBroker broker = input.brokers[i];
                broker.leaves =
                        spec->mode == MODE_REMOVE_BROKERS && has_id(spec->brokers, broker.id);
                broker.only_gives =
                        spec->mode == MODE_ADD_BROKERS && !has_id(spec->brokers, broker.id);
                if (job->cluster->nodes[i].is_broker)
                        brokers[n++] = broker;
        }
        input.brokers = brokers;
        input.n_brokers = n;
        input.balances = spec->mode == MODE_FULL || spec->mode == MODE_ADD_BROKERS;
        input.only_leaders = request_is_of_leaders(spec);
        return input;
}

/* Returns what is wrong with the spec, or NULL. */
static const char *add_disks(const Job *job, const RebalanceSpec *spec, Draft *draft) {
        const BrokerVolumes *listed = spec->volumes.items;
        MrArena *arena = job->cluster->arena;
        bool has_several = false;

        for (size_t i = 0; spec->mode == MODE_REMOVE_DISKS && i < spec->volumes.n; i++)
                for (size_t k = 0; k < listed[i].volumes.n; k++) {
                        Disk *disk = disk_find(disks_of(job->mover, listed[i].broker),
                                               listed[i].volumes.items[k]);
                        if (!disk)
                                return mr_arena_strf(arena,
                                                     "broker %" PRId64
                                                     " has no JBOD volume %" PRId64
                                                     "; correct spec.moveReplicasOffVolumes",
                                                     listed[i].broker, listed[i].volumes.items[k]);
                        disk->leaves = true;
                }
        draft->disks = mr_arena_new_array(arena, BrokerDisks, draft->input.n_brokers + 1);
        for (size_t i = 0; i < draft->input.n_brokers; i++) {
                draft->disks[i] = *disks_of(job->mover, draft->input.brokers[i].id);
                has_several |= draft->disks[i].n_disks > 1;
        }
        return has_several ? NULL : "no broker has several volumes; add one, or use another mode";
}

/* The offsets of all partitions are costly, so the probe asks for them only now. */
static bool has_writes(Job *job) {
        mr_strings_add(job->cluster->arena, &kafka_probe(job->out)->also, "writes");
        job->waits = "the writes of partitions are being estimated";
        return job->cluster->view->writes;
}

const MrTree *proposal_make(Job *job, const char *key, const RebalanceSpec *spec) {
        const KafkaCluster *cluster = job->cluster;
        bool is_of_disks = spec->mode == MODE_REMOVE_DISKS ||
                           (spec->mode == MODE_FULL && spec->balances_disks);

        if (mr_computed(cluster->facts, key))
                return mr_computed(cluster->facts, key);
        Draft *draft = mr_arena_new_array(cluster->arena, Draft, 1);
        *draft = (Draft){input_of(job, spec),
                         .excluded = spec->excluded_topics ?: limits_excluded_topics(cluster),
                         .needs_gain = spec->needs_gain,
                         .made = mr_parts_own(job->out->parts, mr_tree_new_map())};
        if (mr_tree_set_string(draft->made, "obstacle",
                               is_of_disks ? add_disks(job, spec, draft)
                                           : request_find_unknown(cluster, spec)))
                return draft->made;
        if (!is_of_disks && draft->input.balances && !has_writes(job))
                return NULL;
        draft->leaders = mr_arena_new_array(cluster->arena, int64_t, job->mover->layout.n + 1);
        for (size_t i = 0; i < job->mover->layout.n; i++)
                draft->leaders[i] = job->mover->layout.states[i].leader;
        if (!job->out->computation.key)
                job->out->computation = (MrComputation){key, draft, copy_draft, plan_draft};
        job->waits = "its moves are being planned";
        return NULL;
}

bool proposal_is_needed(const Job *job, const RebalanceSpec *spec) {
        const BrokerVolumes *listed = spec->volumes.items;

        for (size_t i = 0; spec->mode == MODE_REMOVE_DISKS && i < spec->volumes.n; i++) {
                const BrokerDisks *broker = disks_of(job->mover, listed[i].broker);
                for (size_t k = 0; k < broker->n_replicas; k++)
                        if (has_id(listed[i].volumes, broker->replicas[k].volume))
                                return true;
        }
        for (size_t i = 0; spec->mode == MODE_REMOVE_BROKERS && i < spec->brokers.n; i++)
                if (kafka_hosted(job->cluster, spec->brokers.items[i]) > 0)
                        return true;
        return false;
}
