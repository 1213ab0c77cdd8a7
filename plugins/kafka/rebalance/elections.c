#include "elections.h"

#include <inttypes.h>
#include <strings.h>

#include "demotion.h"
#include "plugins/kafka/cluster/entity.h"
#include "plugins/kafka/health/probe.h"
#include "plugins/kafka/health/starts.h"
#include "plugins/kafka/health/stop.h"
#include "sdk/adoption.h"
#include "sdk/restart.h"
#include "sdk/unready.h"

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

static void elect(const Mover *mover, Election election) {
        const KafkaCluster *cluster = mover->cluster;
        MrEntity entity = kafka_setting_entity(
                (KafkaSetting){mr_arena_strf(cluster->arena, "leader/%s", election.topic),
                               kafka_id_text(cluster, election.index),
                               kafka_id_text(cluster, election.preferred)},
                kafka_id_text(cluster, election.leader), mover->parts);

        entity.is_of_procedure = true;
        entity.reason = "elect the preferred leaders";
        mr_parts_add(mover->parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
}

static bool elect_if_displaced(const Mover *mover, const RebalancePartition *partition) {
        const PartitionState *state = layout_state(&mover->layout, partition);
        int32_t preferred = partition->replicas.ids[0];

        if (state->leader == preferred || !replicas_have(state->in_sync, preferred))
                return false;
        elect(mover, (Election){partition->topic, partition->index, state->leader, preferred});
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

/* An adoption elects only for the nodes that it has taken, and not on its way back. */
static bool is_ours(const KafkaCluster *cluster, const KafkaNode *node) {
        return !cluster->is_adopting || (mr_adoption_phase(cluster->facts) <= MR_ADOPTION_ADOPTED &&
                                         mr_foreign_fact(cluster->facts, node->name).has_own);
}

/* Whether it is due to lead again after a planned stop. */
static bool is_returning(const KafkaCluster *cluster, const MrDesired *out, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        return starts_awaits_leaders(out, node) && is_ours(cluster, node) &&
               (!fact || fact->restarts == 0) && !kafka_has_effect(cluster, KAFKA_NO_ELECTIONS);
}

/* {TOPIC: [INDEX…]} that the node should lead. With `leaders`, only what one of those leads. */
static const MrTree *displaced_of(const Mover *mover, const KafkaNode *node,
                                  const Replicas *leaders) {
        SeenDisplaced displaced = MR_GET(mover->cluster->view->leaders.displaced, ID_KEY(node->id));
        MrTree *topics = mr_parts_own(mover->parts, mr_tree_new_map());
        size_t n = 0;

        MR_EACH (other, displaced.leaders) {
                const PartitionName *names = other->partitions.items;
                if (leaders && !replicas_have(*leaders, strtoll(other->key, NULL, 10)))
                        continue;
                for (size_t k = 0; k < other->partitions.n && n < ELECTIONS_MAX; k++, n++)
                        mr_tree_append(mr_tree_need_list(topics, names[k].topic ?: ""),
                                       mr_tree_new_int(mr_number_or(names[k].index, -1)));
        }
        return topics;
}

/* One step, so that a thousand topics cost one request and one event. */
static void elect_all(const Mover *mover, const KafkaNode *node, const MrTree *topics) {
        const KafkaCluster *cluster = mover->cluster;
        _cleanup_buf_ MrBuf json = {};

        mr_json_write(topics, 0, &json);
        MrEntity entity = kafka_setting_entity(
                (KafkaSetting){mr_arena_strf(cluster->arena, "leaders/%" PRId64, node->id),
                               "preferred", mr_buf_text(&json), .repairs = cluster->is_adopting},
                NULL, mover->parts);
        /* The same election after another start is no repeated step, which the core would slow. */
        MrTree *wanted = mr_parts_own(mover->parts, mr_tree_copy(entity.wanted));
        mr_tree_set_int(wanted, "since", mr_facts_node(cluster->facts, node->name)->since);
        entity.wanted = wanted;
        entity.reason = "elect the preferred leaders";
        mr_parts_add(mover->parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
}

static bool can_lead(const KafkaCluster *cluster, const MrNodeHealth *health, bool returns) {
        return (kafka_is_ready(cluster, health->node) ||
                (returns && mr_streq(health->reason, MR_HEALTH_LAGGING))) &&
               !health->has_expired && !mr_node_is_unready(cluster->facts, health->node);
}

/* A broker that returns is unready until it leads. So rolls, drains and users all wait for that. */
static void elect_node(const Mover *mover, const KafkaNode *node, Replicas demoted,
                       MrDesired *out) {
        const KafkaCluster *cluster = mover->cluster;
        MrNodeHealth *health = &out->health.items[node - cluster->nodes];
        bool returns = is_returning(cluster, out, node),
             takes_all = returns || (!kafka_elects(cluster) && was_restarted(mover, node));

        if (!can_lead(cluster, health, returns) || (cluster->is_adopting && !returns))
                return;
        const MrTree *topics = displaced_of(mover, node, takes_all ? NULL : &demoted);
        if (mr_tree_size(topics) == 0)
                return starts_note_elected(out, node);
        bool is_cached = stop_cached_address_sec(cluster, node) > 0;
        if (!is_cached)
                elect_all(mover, node, topics);
        if (!returns)
                return;
        health->reason = MR_HEALTH_RESUMING;
        mr_waitf(out->parts, (MrWait){MR_GATE_READY, node->name, .ends = MR_ENDS_BY_ITSELF}, "%s",
                 is_cached ? "leads its partitions again when clients have its new address"
                           : "does not lead its partitions again yet");
}

void elections_desire(const Mover *mover, MrDesired *out) {
        const KafkaCluster *cluster = mover->cluster;
        Replicas demoted = demotion_brokers(cluster);
        bool is_needed = !cluster->is_adopting && (demoted.n > 0 || !kafka_elects(cluster));

        for (size_t i = 0; i < cluster->n_nodes; i++)
                is_needed |= is_returning(cluster, out, &cluster->nodes[i]);
        if (!is_needed)
                return;
        mr_strings_add(cluster->arena, &kafka_probe(out)->also, "leaders");
        if (!cluster->view->leaders.displaced.items) {
                kafka_probe(out)->is_waited_for |= !cluster->view->error;
                return;
        }
        /* A plan must not have an election twice. */
        for (size_t i = 0; !mover->elects && i < cluster->n_nodes; i++)
                if (!replicas_have(demoted, cluster->nodes[i].id))
                        elect_node(mover, &cluster->nodes[i], demoted, out);
}
