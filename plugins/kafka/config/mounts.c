#include "mounts.h"

#include <string.h>

#include "environment.h"
#include "node-notes.h"
#include "plugins/common/java/variables.h"
#include "plugins/kafka/cluster/objects.h"
#include "plugins/kafka/listeners/template.h"

/* The pod template, with this node's templated volumes among the others. The caller frees. */
static MrTree *pod_of(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrTree *asked = kafka_template(cluster, node, "pod"),
                     *templated = mr_tree_get(asked, "templatedVolumes");
        MrTree *pod = mr_tree_size(asked) > 0 ? mr_tree_copy(asked) : mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(templated); i++) {
                _cleanup_buf_ MrBuf text = {};
                mr_json_write(mr_tree_at(templated, i), 0, &text);
                mr_tree_append(mr_tree_need_list(pod, "volumes"),
                               mr_json_parse(template_host(cluster->arena, mr_buf_text(&text),
                                                           node->id, node->name)));
        }
        return pod;
}

static bool is_within(const char *path, const char *directory) {
        return path && (mr_streq(path, directory) || mr_below(path, directory));
}

static bool names_directory(const MrTree *tree, const char *directory) {
        for (size_t i = 0; i < mr_tree_size(tree); i++)
                if (names_directory(mr_tree_at(tree, i), directory))
                        return true;
        return is_within(mr_tree_string(tree), directory);
}

static bool is_used_by(MrMachine machine, const char *directory) {
        return names_directory(machine.storage_classes, directory) ||
               names_directory(machine.distributions, directory);
}

/* Whether it has data, software or the files of an adopted node. */
static bool is_needed(const KafkaCluster *cluster, const char *directory) {
        const MrEnvironment *environment = mr_environment(cluster->facts);

        for (size_t i = 0; i < mr_tree_size(environment->machines); i++)
                if (is_used_by(mr_machine_read(mr_tree_at(environment->machines, i)), directory))
                        return true;
        return is_used_by(environment->host, directory) ||
               names_directory(mr_tree_find(cluster->resource->tree, "spec.inherited", false),
                               directory);
}

static bool has_place(const KafkaCluster *cluster, const char *path) {
        const char *hidden = mr_mount_directory(cluster->arena, path);

        if (hidden && !is_needed(cluster, hidden))
                return true;
        java_warn(cluster->parts, "MountUnavailable",
                  "%s is not mounted: on a host it needs a directory in /mnt that has no data or "
                  "software of the nodes; change mountPath",
                  path);
        return false;
}

/* Repeats the files that the node has from this mount. Returns whether there are any. */
static bool keep_mount(const KafkaCluster *cluster, const KafkaNode *node, const char *path,
                       MrPairs *settings) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        const MrTree *told = fact && path ? mr_node_told(fact) : NULL;
        MrArena *arena = cluster->arena;
        bool has_any = false;

        if (!told)
                return false;
        const char *start = mr_arena_strf(arena, MR_NODE_MOUNT "%.*s",
                                          (int) strlen(path) - mr_ends_with(path, "/"), path);
        for (size_t i = 0; i < mr_tree_size(told); i++) {
                const char *key = mr_tree_key(told, i), *file = mr_tree_get_string(told, key);
                if (!file || !is_within(key, start))
                        continue;
                mr_pairs_set(arena, settings, mr_arena_strdup(arena, key),
                             mr_arena_strdup(arena, file));
                has_any = true;
        }
        return has_any;
}

static void add_mount(const KafkaCluster *cluster, const KafkaNode *node, const MrTree *asked,
                      Workspace *space, MrPairs *settings) {
        Workspace own = workspace_of(cluster->resource, cluster->facts, cluster->parts);
        _cleanup_(mr_tree_freep) MrTree *pod = pod_of(cluster, node);
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        MrArena *arena = cluster->arena;

        if (workspace_add_mount(&own, pod, asked, &err) < 0)
                java_warn(cluster->parts, "MountUnavailable", "%s", err.message);
        bool fits = true;
        for (size_t i = 0; fits && i < own.links.n; i++)
                fits = has_place(cluster, own.links.items[i].key);
        if ((!fits || own.links.n == 0 || own.lacks_files) &&
            keep_mount(cluster, node, mr_tree_get_string(asked, "mountPath"), settings))
                return;
        for (size_t i = 0; fits && i < own.links.n; i++) {
                MrPair link = own.links.items[i];
                mr_pairs_set(arena, settings, mr_arena_strf(arena, MR_NODE_MOUNT "%s", link.key),
                             link.value);
                mr_pairs_set(arena, &space->loose_files, link.value,
                             mr_pairs_get(&own.loose_files, link.value));
        }
}

void mounts_add(const KafkaCluster *cluster, const KafkaNode *node, Workspace *space,
                MrPairs *settings) {
        const MrTree *mounts =
                mr_tree_get(kafka_template(cluster, node, "kafkaContainer"), "volumeMounts");

        for (size_t i = 0; i < mr_tree_size(mounts); i++)
                add_mount(cluster, node, mr_tree_at(mounts, i), space, settings);
}
