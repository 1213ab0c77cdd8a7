#include "survivors.h"

#include "claim.h"
#include "plugins/kafka/cluster/entity.h"
#include "plugins/kafka/cluster/set-aside.h"
#include "probe.h"
#include "records.h"

#include <inttypes.h>
#include <string.h>

/* A plan stays small. The next pass elects the rest. */
#define ELECTIONS_MAX 1000

/* A disk that seems lost may only be unmounted, so it counts until a user renews its node. */
bool survivor_may_have_data(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        const char *ns = cluster->resource->ns;
        bool is_given_up = mr_record_get(cluster->facts, MR_RECORD_RENEW, ns, node->name);

        if ((fact && fact->state == MR_NODE_UNKNOWN) ||
            (!is_given_up && set_aside_is_missed(cluster, node)))
                return true;
        for (size_t i = 0; i < storage_volumes(node->storage); i++) {
                MrVolume volume = {.node = node->name, .claim = kafka_claim(cluster, node, i)};
                if (mr_claim_is_lost(cluster->facts, ns, &volume)
                            ? !is_given_up
                            : mr_claim_fact(cluster->facts, volume.claim).is_seen ||
                                      (fact && fact->object))
                        return true;
        }
        return false;
}

static bool id_may_have_data(const KafkaCluster *cluster, int64_t id) {
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (cluster->nodes[i].id == id)
                        return survivor_may_have_data(cluster, &cluster->nodes[i]);
        return true;
}

typedef struct Copies {
        const char *topic, *index;
        Ids replicas;
        SeenNumbers ends, epochs;
        int64_t leader;
        int64_t first, best; /* the broker that Kafka would elect, and the best log; or -1 */
        bool is_any_away, is_any_unread;
} Copies;

static int64_t number_of(SeenNumbers numbers, int64_t id) {
        return mr_number_or(MR_GET(numbers, ID_KEY(id)).n, -1);
}

/* A former leader can have a long tail that nobody copied. So a later epoch counts first. */
static bool is_better(const Copies *copies, int64_t id) {
        int64_t epoch = number_of(copies->epochs, id),
                best_epoch = number_of(copies->epochs, copies->best);

        if (number_of(copies->ends, id) <= 0)
                return false;
        if (epoch >= 0 && best_epoch >= 0 && epoch != best_epoch)
                return epoch > best_epoch;
        return number_of(copies->ends, id) > number_of(copies->ends, copies->best);
}

static void copies_compare(const KafkaCluster *cluster, const KafkaNode *node, Copies *copies) {
        MR_EACH (replica, copies->replicas) {
                int64_t id = mr_number_or(*replica, -1);
                MrNumber end = MR_GET(copies->ends, ID_KEY(id)).n;
                if (id == node->id)
                        continue;
                if (!view_lists_broker(cluster->view, id))
                        copies->is_any_away |= id_may_have_data(cluster, id);
                else if (!end.is_known || !MR_FIND(copies->epochs, ID_KEY(id)))
                        copies->is_any_unread = true;
                else if (end.value < 0)
                        copies->is_any_away = true;
                else if (copies->first < 0)
                        copies->first = id;
                if (is_better(copies, id))
                        copies->best = id;
        }
}

typedef struct Cursor {
        size_t topic, partition;
} Cursor;

static bool has_replica(Ids replicas, int64_t id) {
        MR_EACH (replica, replicas)
                if (mr_number_or(*replica, -1) == id)
                        return true;
        return false;
}

/* Iterates over the partitions that depend on the broker. Start with a zeroed cursor. */
static bool next_copies(const KafkaCluster *cluster, const KafkaNode *node, Cursor *at,
                        Copies *ret) {
        for (; at->topic < cluster->view->stranded.n; *at = (Cursor){at->topic + 1}) {
                const SeenTopic *topic = &cluster->view->stranded.items[at->topic];
                while (at->partition < topic->partitions.n) {
                        const SeenPartition *partition = &topic->partitions.items[at->partition++];
                        *ret = (Copies){.topic = topic->key,
                                        .index = partition->key,
                                        .replicas = partition->replicas,
                                        .ends = partition->ends,
                                        .epochs = partition->epochs,
                                        .leader = mr_number_or(partition->leader, -1),
                                        .first = -1,
                                        .best = -1};
                        if ((ret->leader >= 0 && ret->leader != node->id) ||
                            !has_replica(ret->replicas, node->id))
                                continue;
                        copies_compare(cluster, node, ret);
                        return true;
                }
        }
        return false;
}

Survivors survivors_of(const KafkaCluster *cluster, const KafkaNode *node) {
        _cleanup_buf_ MrBuf names = {};
        char digest[MR_DIGEST_MAX];
        Survivors survivors = {.behind = mr_parts_own(cluster->parts, mr_tree_new_map())};
        Copies copies;

        for (Cursor at = {}; next_copies(cluster, node, &at, &copies);) {
                survivors.is_any_away |= copies.is_any_away;
                survivors.is_any_unread |= copies.is_any_unread;
                if (copies.best >= 0 || copies.is_any_away || copies.is_any_unread) {
                        _cleanup_free_ char *name = mr_strf("%s-%s", copies.topic, copies.index);
                        mr_tree_set_bool(survivors.behind, name, true);
                        survivors.n_behind++;
                        continue;
                }
                survivors.n_alone++;
                mr_buf_printf(&names, "%s-%s ", copies.topic, copies.index);
        }
        mr_digest(mr_buf_text(&names), names.size, digest);
        survivors.digest = mr_arena_strdup(cluster->arena, digest);
        return survivors;
}

/* The replicas as a JSON list that begins with `first`, unless that is -1. */
static const char *order_text(MrArena *arena, Ids replicas, int64_t first) {
        _cleanup_buf_ MrBuf text = {};

        if (first >= 0)
                mr_buf_printf(&text, ",%" PRId64, first);
        MR_EACH (replica, replicas)
                if (mr_number_or(*replica, -1) != first)
                        mr_buf_printf(&text, ",%" PRId64, mr_number_or(*replica, -1));
        return mr_arena_strf(arena, "[%s]", mr_buf_text(&text) + 1);
}

/* Kafka elects the first replica that runs, however short its log is. So the best goes first. */
static void add_election(const KafkaCluster *cluster, const KafkaNode *node, const Copies *copies,
                         MrParts *parts) {
        MrArena *arena = cluster->arena;
        bool is_first = copies->first == copies->best;
        KafkaSetting setting = {
                .scope = mr_arena_strf(arena, "%s/%s", is_first ? "survivor" : "reassignment",
                                       copies->topic),
                .key = mr_arena_strdup(arena, copies->index),
                .value = is_first ? kafka_id_text(cluster, copies->best)
                                  : order_text(arena, copies->replicas, copies->best),
                .repairs = true,
        };
        MrEntity entity = kafka_setting_entity(
                setting, is_first ? "-1" : order_text(arena, copies->replicas, -1), parts);

        entity.reason = mr_arena_strf(
                arena, "broker %" PRId64 " has the most recent log of %s-%s beside that of %s",
                copies->best, copies->topic, copies->index, node->name);
        mr_parts_add(parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
}

bool survivors_elect(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts) {
        size_t n = 0;
        Copies copies;

        for (Cursor at = {}; n < ELECTIONS_MAX && next_copies(cluster, node, &at, &copies);)
                if (copies.leader < 0 && copies.best >= 0) {
                        add_election(cluster, node, &copies, parts);
                        n++;
                }
        return n > 0;
}

static bool has_offline_partitions(const KafkaCluster *cluster, const KafkaNode *node) {
        const SeenPartitions *partitions = &cluster->view->partitions;

        return view_lists_broker(cluster->view, node->id) &&
               partitions->outages.offline_alone > 0 &&
               mr_number_or(view_count(partitions->not_in_sync, node->id), 0) > 0;
}

static void elect_only_replicas(const KafkaCluster *cluster, const KafkaNode *node,
                                MrParts *parts) {
        const char *id = kafka_id_text(cluster, node->id);
        MrArena *arena = cluster->arena;
        size_t n = 0;
        Copies copies;

        for (Cursor at = {}; n < ELECTIONS_MAX && next_copies(cluster, node, &at, &copies);) {

                /* A log in a directory that is offline has no end. */
                if (copies.leader >= 0 || copies.replicas.n != 1 ||
                    mr_number_or(MR_GET(copies.ends, id).n, -1) < 0)
                        continue;
                MrEntity entity = kafka_setting_entity(
                        (KafkaSetting){mr_arena_strf(arena, "survivor/%s", copies.topic),
                                       copies.index, id, .repairs = true},
                        "-1", parts);
                entity.reason = mr_arena_strf(
                        arena, "%s has the only replica, and Kafka does not elect it", node->name);
                mr_parts_add(parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
                n++;
        }
}

void survivors_elect_only_replicas(const KafkaCluster *cluster, MrDesired *out) {
        MrStrings *questions = &kafka_probe(out)->also;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                if (!has_offline_partitions(cluster, &cluster->nodes[i]))
                        continue;
                if (!mr_strings_has(questions, "stranded"))
                        mr_strings_add(cluster->arena, questions, "stranded");
                elect_only_replicas(cluster, &cluster->nodes[i], out->parts);
        }
}
