#include "survivors.h"

#include "claim.h"
#include "plugins/kafka/config/entity.h"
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

        if (fact && fact->state == MR_NODE_UNKNOWN)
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
        const MrTree *replicas;
        int64_t leader;
        int64_t first, best; /* the broker that Kafka would elect, and the longest log; or -1 */
        bool is_any_away, is_any_unread;
} Copies;

static void copies_compare(const KafkaLook *look, const KafkaNode *node, const MrTree *ends,
                           Copies *copies) {
        int64_t longest = 0;

        for (size_t i = 0; i < mr_tree_size(copies->replicas); i++) {
                int64_t id = mr_tree_int(mr_tree_at(copies->replicas, i), -1);
                const char *key = kafka_id_text(look->cluster, id);
                int64_t end = mr_tree_get_int(ends, key, -1);
                if (id == node->id)
                        continue;
                if (!mr_tree_get(mr_tree_get(look->view, "brokers"), key))
                        copies->is_any_away |= id_may_have_data(look->cluster, id);
                else if (!mr_tree_get(ends, key))
                        copies->is_any_unread = true;
                else if (end < 0)
                        copies->is_any_away = true;
                else if (copies->first < 0)
                        copies->first = id;
                if (end > longest) {
                        longest = end;
                        copies->best = id;
                }
        }
}

typedef struct Cursor {
        size_t topic, partition;
} Cursor;

static bool has_replica(const MrTree *replicas, int64_t id) {
        for (size_t i = 0; i < mr_tree_size(replicas); i++)
                if (mr_tree_int(mr_tree_at(replicas, i), -1) == id)
                        return true;
        return false;
}

/* Iterates over the partitions that depend on the broker. Start with a zeroed cursor. */
static bool next_copies(const KafkaLook *look, const KafkaNode *node, Cursor *at, Copies *ret) {
        const MrTree *all = mr_tree_get(look->view, "stranded"), *topic, *partition;

        for (; (topic = mr_tree_at(all, at->topic)); *at = (Cursor){at->topic + 1})
                while ((partition = mr_tree_at(topic, at->partition++))) {
                        *ret = (Copies){.topic = mr_tree_key(all, at->topic),
                                        .index = mr_tree_key(topic, at->partition - 1),
                                        .replicas = mr_tree_get(partition, "replicas"),
                                        .leader = mr_tree_get_int(partition, "leader", -1),
                                        .first = -1,
                                        .best = -1};
                        if ((ret->leader >= 0 && ret->leader != node->id) ||
                            !has_replica(ret->replicas, node->id))
                                continue;
                        copies_compare(look, node, mr_tree_get(partition, "ends"), ret);
                        return true;
                }
        return false;
}

Survivors survivors_of(const KafkaLook *look, const KafkaNode *node) {
        _cleanup_buf_ MrBuf names = {};
        char digest[MR_DIGEST_MAX];
        Survivors survivors = {};
        Copies copies;

        for (Cursor at = {}; next_copies(look, node, &at, &copies);) {
                survivors.is_any_away |= copies.is_any_away;
                survivors.is_any_unread |= copies.is_any_unread;
                if (copies.best >= 0 || copies.is_any_away || copies.is_any_unread) {
                        survivors.n_behind++;
                        continue;
                }
                survivors.n_alone++;
                mr_buf_printf(&names, "%s-%s ", copies.topic, copies.index);
        }
        mr_digest(mr_buf_text(&names), names.size, digest);
        survivors.digest = mr_arena_strdup(look->cluster->arena, digest);
        return survivors;
}

/* The replicas as a JSON list that begins with `first`, unless that is -1. */
static const char *order_text(MrArena *arena, const MrTree *replicas, int64_t first) {
        _cleanup_buf_ MrBuf text = {};

        if (first >= 0)
                mr_buf_printf(&text, ",%" PRId64, first);
        for (size_t i = 0; i < mr_tree_size(replicas); i++)
                if (mr_tree_int(mr_tree_at(replicas, i), -1) != first)
                        mr_buf_printf(&text, ",%" PRId64, mr_tree_int(mr_tree_at(replicas, i), -1));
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
        };
        MrEntity entity = kafka_setting_entity(
                setting, is_first ? "-1" : order_text(arena, copies->replicas, -1), parts);

        entity.reason = mr_arena_strf(
                arena, "broker %" PRId64 " has the longest log of %s-%s beside that of %s",
                copies->best, copies->topic, copies->index, node->name);
        mr_parts_add(parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
}

bool survivors_elect(const KafkaLook *look, const KafkaNode *node, MrParts *parts) {
        size_t n = 0;
        Copies copies;

        for (Cursor at = {}; n < ELECTIONS_MAX && next_copies(look, node, &at, &copies);)
                if (copies.leader < 0 && copies.best >= 0) {
                        add_election(look->cluster, node, &copies, parts);
                        n++;
                }
        return n > 0;
}

static bool has_offline_partitions(const KafkaLook *look, const KafkaNode *node) {
        const MrTree *partitions = look_partitions(look);

        return look_has_broker(look, node) && mr_tree_get(partitions, "offline_alone") &&
               mr_tree_get(mr_tree_get(partitions, "not_in_sync"),
                           kafka_id_text(look->cluster, node->id));
}

static void elect_only_replicas(const KafkaLook *look, const KafkaNode *node, MrParts *parts) {
        const char *id = kafka_id_text(look->cluster, node->id);
        MrArena *arena = look->cluster->arena;
        size_t n = 0;
        Copies copies;

        for (Cursor at = {}; n < ELECTIONS_MAX && next_copies(look, node, &at, &copies);) {
                const MrTree *seen =
                        mr_tree_get(mr_tree_get(mr_tree_get(look->view, "stranded"), copies.topic),
                                    copies.index);
                /* A log in a directory that is offline has no end. */
                if (copies.leader >= 0 || mr_tree_size(copies.replicas) != 1 ||
                    mr_tree_get_int(mr_tree_get(seen, "ends"), id, -1) < 0)
                        continue;
                MrEntity entity = kafka_setting_entity(
                        (KafkaSetting){mr_arena_strf(arena, "survivor/%s", copies.topic),
                                       copies.index, id},
                        "-1", parts);
                entity.reason = mr_arena_strf(
                        arena, "%s has the only replica, and Kafka does not elect it", node->name);
                mr_parts_add(parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
                n++;
        }
}

void survivors_elect_only_replicas(const KafkaCluster *cluster, MrDesired *out) {
        MrStrings *questions = &out->probes.items[0].also;
        KafkaLook look = kafka_look(cluster);

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                if (!has_offline_partitions(&look, &cluster->nodes[i]))
                        continue;
                if (!mr_strings_has(questions, "stranded"))
                        mr_strings_add(cluster->arena, questions, "stranded");
                elect_only_replicas(&look, &cluster->nodes[i], out->parts);
        }
}
