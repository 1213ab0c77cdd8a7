#include "cordon.h"

#include <string.h>

#include "moves.h"
#include "plugins/kafka/cluster/entity.h"
#include "plugins/kafka/options/options.h"
#include "plugins/kafka/quorum/quorum.h"
#include "sdk/stored.h"

static const char *option_of(const KafkaCluster *cluster, int64_t id) {
        const char *value = mr_tree_get_string(
                view_tree(cluster->view->overrides, kafka_id_text(cluster, id)), CORDON_OPTION);

        return mr_is_empty(value) ? NULL : value;
}

static bool is_cordoned(const KafkaCluster *cluster, int64_t id) {
        SeenDisk disks = MR_GET(cluster->view->disks, ID_KEY(id)).sum;

        return mr_streq(option_of(cluster, id), CORDON_ALL) ||
               (disks.n_cordoned > 0 && disks.n_open == 0);
}

bool cordon_refuses(const KafkaCluster *cluster, int64_t id) {
        return kafka_version_compare(cluster->version->name, "4.3.2") >= 0 &&
               is_cordoned(cluster, id);
}

/* --- the cordons of millrace */

static Replicas recorded(const KafkaCluster *cluster) {
        const MrTree *status = mr_resource_status(cluster->resource);
        const MrTree *list = mr_tree_get(status, CORDON_STATUS_KEY);
        Replicas ids = {mr_arena_new_array(cluster->arena, int32_t, mr_tree_size(list) + 1)};

        for (; ids.n < mr_tree_size(list); ids.n++)
                ids.ids[ids.n] = (int32_t) mr_tree_int(mr_tree_at(list, ids.n), -1);
        return ids;
}

static void record(int64_t id, MrDesired *out) {
        mr_tree_append(mr_tree_need_list(out->status, CORDON_STATUS_KEY), mr_tree_new_int(id));
}

static void add_step(const KafkaCluster *cluster, int64_t id, const char *value, MrDesired *out) {
        const char *key = kafka_id_text(cluster, id);
        MrEntity entity =
                kafka_setting_entity((KafkaSetting){mr_arena_strf(cluster->arena, "broker/%s", key),
                                                    CORDON_OPTION, value},
                                     option_of(cluster, id), out->parts);

        entity.reason = mr_arena_strf(cluster->arena,
                                      value ? "broker %s leaves, so it gets no new partitions"
                                            : "broker %s stays, so it gets new partitions again",
                                      key);
        mr_parts_add(out->parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
}

/* A broker that is empty keeps its cordon until it has stopped, so that nothing lands on it. */
static void follow(const KafkaCluster *cluster, int64_t id, bool is_wanted, MrDesired *out) {
        const char *seen = option_of(cluster, id);
        bool stays = moves_is_target(cluster, id) || kafka_hosted(cluster, id) > 0;

        if (view_has_answer(cluster->view, id) && is_wanted && !seen)
                add_step(cluster, id, CORDON_ALL, out);
        if (view_has_answer(cluster->view, id) && !is_wanted && stays) {
                if (!mr_streq(seen, CORDON_ALL))
                        return;
                add_step(cluster, id, NULL, out);
        }
        record(id, out);
}

static bool can_cordon(const KafkaCluster *cluster) {
        const KafkaMetadata *now = kafka_metadata_is_seen(cluster)
                                           ? kafka_metadata(kafka_metadata_now(cluster))
                                           : NULL;

        return now && now->level >= kafka_metadata("4.3-IV0")->level;
}

static void warn(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts) {
        mr_parts_warn(parts, "Cordoned",
                      "%s is cordoned, so it gets no replicas%s; to end that, delete its "
                      "option " CORDON_OPTION " with kafka-configs.sh",
                      node->name,
                      cordon_refuses(cluster, node->id)
                              ? ", and Kafka moves its partitions only if they leave it"
                              : "");
}

void cordon_desire(const KafkaCluster *cluster, Replicas leaving, bool begins, MrDesired *out) {
        Replicas ours = recorded(cluster);

        for (size_t i = 0; i < ours.n; i++)
                follow(cluster, ours.ids[i], replicas_have(leaving, ours.ids[i]), out);
        for (const KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes;
             node++) {
                if (replicas_have(ours, node->id))
                        continue;
                if (moves_is_target(cluster, node->id) && is_cordoned(cluster, node->id))
                        warn(cluster, node, out->parts);
                else if (begins && replicas_have(leaving, node->id) && can_cordon(cluster) &&
                         view_has_answer(cluster->view, node->id) && !option_of(cluster, node->id))
                        record(node->id, out);
        }
}

const char *cordon_unlifted(const KafkaCluster *cluster) {
        Replicas ours = recorded(cluster);

        for (size_t i = 0; i < ours.n; i++)
                if (moves_is_target(cluster, ours.ids[i]))
                        return mr_arena_strf(cluster->arena, "broker %s is still cordoned",
                                             kafka_id_text(cluster, ours.ids[i]));
        return NULL;
}

/* --- the cordons of users */

/* --- planning */

static bool must_move(const Rebalance *rebalance, const RebalancePartition *partition) {
        for (size_t i = 0; i < rebalance->n_brokers; i++)
                if (rebalance->brokers[i].leaves &&
                    replicas_have(partition->replicas, rebalance->brokers[i].id))
                        return true;
        return partition->factor > 0 && partition->factor != partition->replicas.n;
}

/* The planner empties whole brokers. So it gets a leaving twin of the broker, which has only the
 * replicas that must go. Returns false if there is none. */
static bool give_to_twin(const Rebalance *rebalance, int32_t id, int32_t twin, MrArena *arena) {
        bool has_any = false;

        for (size_t i = 0; i < rebalance->n_partitions; i++) {
                RebalancePartition *partition = &rebalance->partitions[i];
                const Replicas old = partition->replicas;
                if (!replicas_have(old, id))
                        continue;
                partition->is_pinned = true;
                if (!must_move(rebalance, partition))
                        continue;
                partition->replicas.ids = mr_arena_new_array(arena, int32_t, old.n);
                for (size_t k = 0; k < old.n; k++)
                        partition->replicas.ids[k] = old.ids[k] == id ? twin : old.ids[k];
                has_any = true;
        }
        return has_any;
}

void cordon_plan(const Rebalance *rebalance, MrArena *arena) {
        RebalanceBroker *brokers =
                mr_arena_new_array(arena, RebalanceBroker, 2 * rebalance->n_brokers + 1);
        _cleanup_free_ Replicas *before = mr_new(Replicas, rebalance->n_partitions + 1);
        Rebalance input = *rebalance;

        input.brokers = memcpy(brokers, rebalance->brokers, input.n_brokers * sizeof(*brokers));
        for (size_t i = 0; i < input.n_partitions; i++)
                before[i] = input.partitions[i].replicas;
        for (size_t i = 0; i < rebalance->n_brokers; i++) {
                RebalanceBroker twin = {~brokers[i].id, brokers[i].rack, .leaves = true};
                if (brokers[i].is_refused && !brokers[i].leaves &&
                    give_to_twin(rebalance, brokers[i].id, twin.id, arena))
                        brokers[input.n_brokers++] = twin;
        }
        rebalance_plan(&input, arena);
        for (size_t i = 0; i < input.n_partitions; i++) {
                input.partitions[i].replicas = before[i];
                if (input.partitions[i].lack)
                        input.partitions[i].target = before[i];
        }
}
