#include "volumes.h"

#include <inttypes.h>
#include <string.h>

#include "sdk/approval.h"
#include "sdk/stored.h"

/* A platform names a directory after its volume, "data-1", or its claim, "data-1-NODE". The path
 * still tells that when the claim is gone. An earlier match is in the path of a storage class. */
int64_t volume_of_path(const KafkaNode *node, const char *path) {
        int64_t id = -1;

        for (int64_t i = 0; inherited_path(node->entry, i); i++)
                if (mr_streq(path, inherited_path(node->entry, i)))
                        return node->storage->type == STORAGE_JBOD ? i : -1;
        for (const char *at = path; (at = strstr(at, "data-")); at++) {
                const char *digits = at + strlen("data-"),
                           *end = digits + strspn(digits, "0123456789");
                if (at > path && strchr("/_", at[-1]) && end > digits &&
                    (*end == '/' || (*end == '-' && mr_below(end + 1, node->name))))
                        id = strtoll(digits, NULL, 10);
        }
        return id <= INT32_MAX ? id : -1;
}

MrPairs volumes_in_use(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        MrPairs paths = {};

        for (int runs = 0; fact && node->storage->type == STORAGE_JBOD && runs < 2; runs++) {
                const char *list =
                        mr_tree_get_string(runs ? fact->settings : fact->applied, "log.dirs");
                for (; !mr_is_empty(list); list += strspn(list, ",")) {
                        const char *path = mr_arena_strf(cluster->arena, "%.*s",
                                                         (int) strcspn(list, ","), list);
                        int64_t id = volume_of_path(node, path);
                        if (id >= 0)
                                mr_pairs_set(cluster->arena, &paths, kafka_id_text(cluster, id),
                                             path);
                        list += strlen(path);
                }
        }
        return paths;
}

static const char *key_of(const KafkaCluster *cluster, const KafkaNode *node, const char *id) {
        return mr_arena_strf(cluster->arena, "%s/%s", node->pool ?: "kafka", id);
}

/* Data moves only off a volume that the status has known as a part of the spec. That rules out an
 * old backup, and a removal that began under a version that did not move data. */
void volume_recall(const KafkaCluster *cluster, const KafkaNode *node, Storage *volume) {
        const MrTree *status = mr_resource_status(cluster->resource);
        const char *mode = mr_pairs_get(&cluster->resource->annotations, SCALE_DOWN_ANNOTATION),
                   *policy = mr_tree_get_string(
                           mr_tree_get(status, SPECIFIED_VOLUMES_KEY),
                           key_of(cluster, node, kafka_id_text(cluster, volume->id)));

        volume->delete_claim = mr_streq(policy, "Delete");
        volume->is_emptied = mode ? mr_streq(mode, "automatic") : policy != NULL;
}

/* From the next pass on, an approved volume counts as one that the spec has had. */
static bool is_approved(const KafkaCluster *cluster, const Storage *volume, const char *key) {
        if (cluster->view->error ||
            mr_pairs_get(&cluster->resource->annotations, SCALE_DOWN_ANNOTATION))
                return false;
        const char *loss = mr_arena_strf(
                cluster->arena,
                "millrace has no record that the spec ever had volume %" PRId64
                "; its replicas would move to other volumes, and its claims would stay unused",
                volume->id);
        return !mr_approval_wait(cluster->parts, cluster->facts,
                                 (MrApproval){"EmptyVolume", key, .loss = loss});
}

/* An entry lasts while a node uses the volume, because an emptied one may get a new partition. */
void volumes_record(const KafkaCluster *cluster, MrTree *status) {
        const MrTree *stored = mr_resource_status(cluster->resource);
        _cleanup_(mr_tree_freep) MrTree *entries = mr_tree_new_map();
        const MrTree *old = mr_tree_get(stored, SPECIFIED_VOLUMES_KEY);

        for (const KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes;
             node++) {
                MrPairs used = volumes_in_use(cluster, node);
                for (size_t i = 0; node->is_broker && i < used.n; i++) {
                        const char *key = key_of(cluster, node, used.items[i].key);
                        if (!mr_tree_get(entries, key))
                                mr_tree_set_string(entries, key, mr_tree_get_string(old, key));
                }
                for (size_t i = 0; node->is_broker && i < node->storage->volumes.n; i++) {
                        const Storage *volume = storage_volume_at(node->storage, i);
                        const char *id = kafka_id_text(cluster, volume->id),
                                   *key = key_of(cluster, node, id);
                        if (volume->is_dropped && !mr_tree_get(old, key) &&
                            is_approved(cluster, volume, key))
                                mr_tree_set_string(entries, key, "Retain");
                        else if (volume->is_dropped)
                                mr_tree_set_string(entries, key, mr_tree_get_string(old, key));
                        else if (mr_pairs_get(&used, id) || mr_tree_get(old, key))
                                mr_tree_set_string(entries, key,
                                                   volume->delete_claim > 0 ? "Delete" : "Retain");
                }
        }
        if (mr_tree_size(entries) > 0)
                mr_tree_set(status, SPECIFIED_VOLUMES_KEY, TAKE(entries));
}
