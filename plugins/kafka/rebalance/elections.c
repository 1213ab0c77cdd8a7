#include "elections.h"

#include <strings.h>

#include "demotion.h"
#include "plugins/kafka/config/entity.h"
#include "plugins/kafka/health/probe.h"

/* Kafka may refuse an election, which must not hold anything back for long. */
#define BATCH_SEC 20
#define PROPOSAL_SEC 120
/* A broker that has just started may take this long to catch up. */
#define RESTART_SEC 3600
/* A plan stays small. The next pass elects the rest. */
#define ELECTIONS_MAX 1000

typedef struct Election {
        const char *topic;
        int64_t index, leader, preferred;
} Election;

static void elect(const Mover *mover, Election election, bool is_of_procedure) {
        const KafkaCluster *cluster = mover->cluster;
        MrEntity entity = kafka_setting_entity(
                (KafkaSetting){mr_arena_strf(cluster->arena, "leader/%s", election.topic),
                               kafka_id_text(cluster, election.index),
                               kafka_id_text(cluster, election.preferred)},
                kafka_id_text(cluster, election.leader), mover->parts);

        entity.is_of_procedure = is_of_procedure;
        entity.reason = "elect the preferred leaders";
        mr_parts_add(mover->parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
}

static bool elect_if_displaced(const Mover *mover, const RebalancePartition *partition) {
        const PartitionState *state = layout_state(&mover->layout, partition);
        int32_t preferred = partition->replicas.ids[0];

        if (state->leader == preferred || !replicas_have(state->in_sync, preferred))
                return false;
        elect(mover, (Election){partition->topic, partition->index, state->leader, preferred},
              true);
        return true;
}

/* The clock may have been set back. */
static bool is_within(const Mover *mover, int64_t since, int64_t sec) {
        int64_t now = mr_facts_now(mover->cluster->facts);

        return since <= now && since > now - sec;
}

bool elections_end_batch(const Mover *mover) {
        bool waits = false;

        if (!is_within(mover, mover->procedure->since, BATCH_SEC))
                return false;
        for (size_t i = 0; i < batch_size(mover); i++) {
                Move move = batch_move(mover, i);
                if (move.partition && move.to.n > 0 && move.from.n > 0 &&
                    move.from.ids[0] != move.to.ids[0] &&
                    replicas_equal(move.partition->replicas, move.to))
                        waits |= elect_if_displaced(mover, move.partition);
        }
        return waits;
}

bool elections_end_proposal(Job *job) {
        const Mover *mover = job->mover;
        int64_t since = mr_number_or(job->notes->electing, mr_facts_now(job->cluster->facts));
        size_t n = 0;

        for (size_t i = 0; i < mover->layout.n && n < ELECTIONS_MAX; i++)
                n += is_within(mover, since, PROPOSAL_SEC) &&
                     elect_if_displaced(mover, &mover->layout.partitions[i]);
        if (n > 0) {
                job->notes->electing = mr_number(since);
                job->waits = "the preferred leaders are being elected";
        }
        return n > 0;
}

/* --- outside a procedure */

static bool kafka_elects(const KafkaCluster *cluster) {
        const char *value =
                mr_pairs_get(&cluster->spec->kafka->config, "auto.leader.rebalance.enable");

        return !value || strcasecmp(value, "false") != 0;
}

/* Users turn Kafka's elections off to keep leaders away from a broker that crashes. */
static bool was_restarted(const Mover *mover, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(mover->cluster->facts, node->name);

        return fact && fact->restarts == 0 && is_within(mover, fact->since, RESTART_SEC);
}

static size_t elect_node(const Mover *mover, const KafkaNode *node, Replicas demoted, size_t most) {
        const KafkaCluster *cluster = mover->cluster;
        SeenDisplaced displaced = MR_GET(cluster->view->leaders.displaced, ID_KEY(node->id));
        bool takes_all = !kafka_elects(cluster) && was_restarted(mover, node);
        size_t n = 0;

        MR_EACH (other, displaced.leaders) {
                const PartitionName *names = other->partitions.items;
                int64_t leader = strtoll(other->key, NULL, 10);
                if (!takes_all && !replicas_have(demoted, leader))
                        continue;
                for (size_t k = 0; k < other->partitions.n && n < most; k++, n++)
                        elect(mover,
                              (Election){names[k].topic, mr_number_or(names[k].index, -1), leader,
                                         node->id},
                              false);
        }
        return n;
}

void elections_desire(const Mover *mover, MrDesired *out) {
        const KafkaCluster *cluster = mover->cluster;
        Replicas demoted = demotion_brokers(cluster);
        size_t n = 0;

        if (demoted.n == 0 && kafka_elects(cluster))
                return;
        mr_strings_add(cluster->arena, &kafka_probe(out)->also, "leaders");
        kafka_probe(out)->is_waited_for |=
                !cluster->view->error && !cluster->view->leaders.displaced.items;
        /* A plan must not have an election twice. */
        for (size_t i = 0; !mover->elects && i < cluster->n_nodes; i++)
                if (out->health.items[i].is_ready && !replicas_have(demoted, cluster->nodes[i].id))
                        n += elect_node(mover, &cluster->nodes[i], demoted, ELECTIONS_MAX - n);
}
