/* The side that manages the cluster takes the replicas off the other side's nodes. */

#include "plugins/kafka/cluster/relocation.h"

#include <string.h>

#include "cordon.h"
#include "moves.h"
#include "plugins/kafka/cluster/entity.h"

static const char *const throttled[] = {"leader.replication.throttled.replicas",
                                        "follower.replication.throttled.replicas"};

/* --- what a lost target has left */

static bool lists_foreign(const KafkaCluster *cluster, const char *replicas) {
        for (const char *at = replicas; at && (at = strchr(at, ':')); at++)
                if (!relocation_is_own(cluster, strtoll(at + 1, NULL, 10)))
                        return true;
        return false;
}

static bool waits_for_lost_broker(const KafkaCluster *cluster, const SeenPartition *partition) {
        Replicas removing = replicas_of(partition->removing, cluster->arena);

        MR_EACH (id, partition->replicas)
                if (!replicas_have(removing, id->value) && !relocation_is_own(cluster, id->value) &&
                    !view_lists_broker(cluster->view, id->value))
                        return true;
        return false;
}

static void unset(const KafkaCluster *cluster, const char *kind, const char *name, const char *key,
                  const char *seen) {
        KafkaSetting setting = {mr_arena_strf(cluster->arena, "%s/%s", kind, name), key};
        MrEntity entity = kafka_setting_entity(setting, seen, cluster->parts);

        entity.reason = "the target has left it";
        mr_parts_add(cluster->parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
}

typedef void (*Remainder)(const KafkaCluster *cluster, const char *kind, const char *name,
                          const char *key, const char *seen);

/* Returns their number. `found` may be NULL. */
static size_t find_remainders(const KafkaCluster *cluster, Remainder found) {
        const ClusterView *view = cluster->view;
        size_t n = 0;

        MR_EACH (topic, view->reassignments)
                MR_EACH (partition, topic->partitions)
                        if (waits_for_lost_broker(cluster, partition) && ++n && found)
                                found(cluster, "reassignment", topic->key, partition->key,
                                      "under way");
        MR_EACH (broker, view->rates)
                for (size_t i = 0; i < mr_tree_size(broker->tree); i++)
                        if (++n && found)
                                found(cluster, "broker", broker->key, mr_tree_key(broker->tree, i),
                                      mr_tree_string(mr_tree_at(broker->tree, i)));
        for (size_t i = 0; i < mr_tree_size(view->topic_options); i++) {
                const MrTree *options = mr_tree_at(view->topic_options, i);
                if (!lists_foreign(cluster, mr_tree_get_string(options, throttled[0])) &&
                    !lists_foreign(cluster, mr_tree_get_string(options, throttled[1])))
                        continue;
                for (size_t k = 0; k < MR_ELEMENTS(throttled); k++)
                        if (mr_tree_get(options, throttled[k]) && ++n && found)
                                found(cluster, "topic", mr_tree_key(view->topic_options, i),
                                      throttled[k], mr_tree_get_string(options, throttled[k]));
        }
        return n;
}

void relocation_clean_up(const KafkaCluster *cluster) {
        MovesRecord record = moves_record_stored(cluster->facts, cluster->arena);

        if (cluster->relocation->is_seen && !moves_record_has_batch(&record))
                (void) find_remainders(cluster, unset);
}

/* --- replicas */

static bool wants(Job *job) {
        const KafkaCluster *cluster = job->cluster;

        if (relocation_phase(cluster) != RELOCATION_RETURNING &&
            !relocation_is_between(cluster, RELOCATION_COPYING, RELOCATION_CLEANING))
                return false;
        return cluster->relocation->is_seen ? cluster->relocation->foreign_replicas > 0
                                            : job->mover->procedure->kind != NULL;
}

static int64_t bytes_left(const Job *job) {
        const Layout *layout = &job->mover->layout;
        int64_t bytes = 0;

        for (size_t i = 0; i < layout->n; i++)
                MR_EACH (id, job->cluster->relocation->foreign)
                        if (replicas_have(layout->partitions[i].replicas, id->value))
                                bytes += layout->partitions[i].bytes;
        return bytes;
}

/* The racks of the other side mean nothing here, so its brokers count as part of one of ours. */
static const char *plan(Job *job) {
        const KafkaCluster *cluster = job->cluster;
        const Ids foreign = cluster->relocation->foreign;
        Rebalance input = moves_input(job->mover, (Replicas){});
        RebalanceBroker *brokers =
                mr_arena_new_array(cluster->arena, RebalanceBroker, input.n_brokers + foreign.n);
        const char *rack = NULL;

        if (!cluster->relocation->is_seen)
                job->waits = "the quorum has no leader";
        else if (relocation_phase(cluster) == RELOCATION_RETURNING &&
                 find_remainders(cluster, NULL) > 0)
                job->waits = "the target's throttles and reassignments are removed first";
        if (job->waits)
                return NULL;
        for (size_t i = 0; i < input.n_brokers; i++) {
                brokers[i] = input.brokers[i];
                rack = rack ?: brokers[i].rack;
        }
        MR_EACH (id, foreign)
                brokers[input.n_brokers++] = (RebalanceBroker){(int32_t) id->value, rack,
                                                               .leaves = true, .is_closed = true};
        input.brokers = brokers;
        cordon_plan(&input, cluster->arena);
        return moves_obstacle(job->mover);
}

static bool keeps(const Job *job, Move move) {
        for (size_t i = 0; i < move.to.n; i++)
                if (!replicas_have(move.from, move.to.ids[i]) &&
                    !moves_is_target(job->cluster, move.to.ids[i]))
                        return false;
        return job->is_wanted;
}

const Purpose relocation_purpose = {"relocation", wants, plan, keeps, bytes_left};
